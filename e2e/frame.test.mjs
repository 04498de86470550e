// The page in an iframe: it needs no host script or storage and never changes its URL.
import assert from "node:assert/strict";
import { test } from "node:test";
import { useBrowser } from "./support/browser.mjs";
import { overflow } from "./support/layout.mjs";
import { drag, press, verdict } from "./support/leaseline.mjs";

const open = useBrowser();
const openHost = (t, options) => open(t, { ...options, isHost: true });

/** Replaces the page's content with an iframe and returns the frame once it is ready. */
async function mountFrame(page, query, attributes = {}, hash = "") {
  const src = new URL(`./${query}${hash}`, page.url()).href;
  await page.evaluate(
    ([url, more]) => {
      const frame = document.createElement("iframe");
      for (const [name, value] of Object.entries({ width: "640", height: "560", ...more }))
        frame.setAttribute(name, value);
      frame.src = url;
      document.body.replaceChildren(frame);
    },
    [src, attributes],
  );
  const frame = await (await page.waitForSelector("iframe")).contentFrame();
  await frame.waitForFunction(() => document.documentElement.dataset.leaseline === "ready");
  return frame;
}

const settle = (frame) => frame.evaluate(() => window.leaseline.idle());

// The label and the wiring of the switch exist only in the page.
test("the switch of an embedded billing job or Raft read cures it, and brings the harm back", async (t) => {
  const page = await openHost(t);
  for (const [scenario, name] of [
    ["billing-cron", "Idempotency keys"],
    ["leader-paused", "ReadIndex"],
  ]) {
    const frame = await mountFrame(page, `?ui=min&scenario=${scenario}`);
    for (const expected of ["harmless", "harmful"]) {
      await frame.getByRole("switch", { name }).click();
      await settle(frame);
      assert.equal(await verdict(frame), expected, scenario);
    }
  }
});

test("a frame of any size shows the drawing and the verdict, and does not scroll", async (t) => {
  const page = await openHost(t);
  for (const [scenario, width, height] of [
    ["paused-holder", 760, 420],
    ["paused-holder&variant=fencing%20off", 640, 560],
    ["paused-holder", 320, 300],
    ["leader-paused", 390, 400],
    ["billing-twice", 900, 150],
  ]) {
    const frame = await mountFrame(page, `?ui=min&scenario=${scenario}`, {
      width: String(width),
      height: String(height),
    });
    const where = `${scenario} in ${width}×${height} px`;
    assert.ok(await frame.getByTestId("timeline").isVisible(), where);
    assert.ok(await frame.getByTestId("verdict").isVisible(), where);
    assert.deepEqual(await overflow(frame), { x: 0, y: 0 }, where);
  }
});

test("a frame asks a learning platform for the height that its drawing needs", async (t) => {
  const page = await openHost(t);
  await page.evaluate(() =>
    addEventListener(
      "message",
      ({ data }) => data.subject === "lti.frameResize" && (window.wanted = data.height),
    ),
  );
  await mountFrame(page, "?ui=min&scenario=leader-paused", { height: "200" });
  await page.waitForFunction(() => window.wanted > 400);
});

test("on a slide, clicker keys go to the deck instead of the handle that was just dragged", async (t) => {
  const page = await openHost(t);
  const frame = await mountFrame(page, "?ui=min&scenario=paused-holder", { width: "900" });
  await page.evaluate(() => {
    window.calls = [];
    addEventListener(
      "message",
      ({ data }) => typeof data === "string" && calls.push(JSON.parse(data)),
    );
    frames[0].postMessage("slide:start", "*");
  });
  const handle = frame.getByTestId("pause-A-1-end");
  const value = () => settle(frame).then(() => handle.getAttribute("aria-valuenow"));
  const before = await value();
  for (const [key, code] of [
    ["PageDown", 34],
    ["ArrowLeft", 37],
  ]) {
    await handle.click();
    await page.keyboard.press(key);
    assert.equal(await value(), before, key);
    await page.waitForFunction(
      (code) => calls.some(({ method, args }) => method === "triggerKey" && args[0] === code),
      code,
    );
  }
  await handle.press("Tab");
  await handle.press("ArrowLeft");
  assert.notEqual(await value(), before, "keyboard users can still move the handle");
});

test("a frame in an opaque sandbox works, without storage", async (t) => {
  const page = await openHost(t);
  const frame = await mountFrame(page, "?ui=min&scenario=paused-holder", {
    sandbox: "allow-scripts",
  });
  assert.equal(await verdict(frame), "harmless");
  await frame.getByTestId("fencing").click();
  await settle(frame);
  assert.equal(await verdict(frame), "harmful");
  await frame.getByTestId("reset").click();
  await settle(frame);
  assert.equal(await verdict(frame), "harmless");
});

test("without workers, the search runs on the main thread and restarts after a crash", async (t) => {
  const page = await openHost(t, { searches: true, expectErrors: true });
  const frame = await mountFrame(page, "?scenario=paused-holder&variant=fencing%20off", {
    sandbox: "allow-scripts",
    width: "1200",
  });
  await frame.locator("[data-testid=answer][data-answer=unprotected]").waitFor();
  await press(frame, "answer");
  await frame.locator("[data-testid^=remedy-][data-answer=protected]").first().waitFor();
  assert.equal(page.workers().length, 0);

  const crash = page.waitForEvent("console", (message) => message.type() === "error");
  // Wreck the search's memory. If the page shared it, the page would crash too.
  // Zeros lead to no access out of bounds, whose trap can take Chromium down with it.
  await frame.evaluate(async () => {
    const { default: init } = await import(`./${window.leaselineBindings}#1`);
    const { memory } = await init();
    new Uint8Array(memory.buffer).fill(0);
  });
  // The first new scenario crashes the search. The next one starts another.
  await press(frame, "playground");
  await press(frame, "fencing");
  await crash;
  await press(frame, "add-client");
  await frame.locator("[data-answer=protected]").first().waitFor();
});

test("a frame never changes its URL, and its link to the full page preserves edits", async (t) => {
  const page = await openHost(t);
  const frame = await mountFrame(page, "?ui=min&scenario=paused-holder");
  const before = frame.url();
  for (let edit = 0; edit < 3; edit++) {
    await frame.getByTestId("fencing").click();
    await settle(frame);
  }
  assert.equal(await frame.evaluate(() => location.href), before);
  const fullPageUrl = await frame.getByTestId("open").getAttribute("href");
  assert.match(new URL(fullPageUrl).hash, /^#1\./);
  assert.equal(new URL(fullPageUrl).search, "");
  await page.goto("about:blank");
  await page.goto(fullPageUrl);
  await page.waitForFunction(() => document.documentElement.dataset.leaseline === "ready");
  assert.equal(await verdict(page), "harmful");
});

/** Mounts a `<lease-timeline>` and records its events in `window.changes`. */
async function mountElement(page, attributes) {
  await page.evaluate(async (attributes) => {
    window.changes = [];
    document.addEventListener("leaseline-change", ({ detail }) => window.changes.push(detail));
    document.body.innerHTML = `<lease-timeline ${attributes} loading="eager"></lease-timeline>`;
    const script = document.createElement("script");
    script.src = "embed.js";
    document.head.append(script);
  }, attributes);
  await page.waitForFunction(() => document.querySelector("lease-timeline").hasAttribute("live"));
  const inner = await page.evaluateHandle(() =>
    document.querySelector("lease-timeline").shadowRoot.querySelector("iframe"),
  );
  const frame = await inner.asElement().contentFrame();
  await page.waitForFunction(() => window.changes.length > 0);
  await settle(frame);
  return frame;
}

test("an exercise fits in a frame and notifies the host page when solved", async (t) => {
  const page = await openHost(t, { viewport: { width: 760, height: 900 } });
  const frame = await mountElement(
    page,
    'lesson="two-holders" step="1" style="width: 760px; margin: -8px"',
  );
  const height = await frame.evaluate(() => document.documentElement.scrollHeight);
  assert.ok(height <= 520, `${height} px high`);
  assert.equal((await page.evaluate(() => window.changes.at(-1))).solved, false);
  const fullPageUrl = new URL(await frame.getByTestId("open").getAttribute("href"));
  assert.equal(fullPageUrl.search, "?lesson=two-holders&step=1");
  const scale = (await frame.locator(".pause").first().boundingBox()).width / 3;
  const solved = () => frame.getByTestId("task").getAttribute("data-solved");
  await drag(frame, frame.getByTestId("pause-A-1-end"), { x: 6 * scale, y: 0 }, async () => {
    assert.equal(await solved(), "false", "judged once the pointer is up");
    assert.equal(
      (await page.evaluate(() => window.changes.at(-1))).solved,
      false,
      "not reported until the drag ends",
    );
  });
  await page.waitForFunction(() => window.changes.at(-1).solved);
});

test("the element loads the real page, resizes, follows the theme and reports changes", async (t) => {
  const page = await openHost(t, { colorScheme: "light" });
  const frame = await mountElement(page, 'scenario="paused-holder"');
  const hidden = (await overflow(frame)).y;
  assert.ok(hidden <= 1, `${hidden} px do not fit`);
  await page.evaluate(() => (document.body.style.color = "white"));
  await frame.waitForFunction(() => document.documentElement.dataset.theme === "dark");
  await frame.getByTestId("fencing").click();
  await page.waitForFunction(() => window.changes.at(-1).verdict === "harmful");
  const last = await page.evaluate(() => window.changes.at(-1));
  assert.ok(last.findings.includes("stale-write-accepted"));
});
