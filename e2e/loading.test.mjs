// What happens while the WebAssembly is still on its way.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import path from "node:path";
import { test } from "node:test";
import { ready, useBrowser } from "./support/browser.mjs";
import { holdFinger } from "./support/input.mjs";
import { center } from "./support/leaseline.mjs";
import { SITE } from "./support/server.mjs";

const open = useBrowser();

/** Reloads the page as far as its placeholder. Returns a function that lets the app start. */
async function reloadToPlaceholder(page) {
  let release;
  const released = new Promise((resolve) => (release = resolve));
  await page.route(/\.wasm/, (route) => released.then(() => route.fallback()));
  await page.reload({ waitUntil: "domcontentloaded" });
  return () => {
    release();
    return ready(page);
  };
}

const pauseEnd = (page) => page.getByTestId("pause-A-1-end").first();
const solved = (page) => page.locator("[data-testid=task][data-state=solved]").waitFor();

async function holdMouse(page, { x, y }) {
  await page.mouse.move(x, y);
  await page.mouse.down();
  return { move: (to) => page.mouse.move(to.x, to.y), release: () => page.mouse.up() };
}

for (const [pointer, hold] of Object.entries({ mouse: holdMouse, touch: holdFinger })) {
  test(`a ${pointer} drag changes the balance before the app is ready, and continues afterward`, async (t) => {
    const page = await open(t, { firstVisit: true, hasTouch: pointer === "touch" });
    const start = await reloadToPlaceholder(page);
    const { x, y } = await center(pauseEnd(page));
    const drag = await hold(page, { x, y });
    await drag.move({ x: x + 350, y });
    await page.locator(".drawing-outcome").getByText("$150").waitFor();
    const before = await center(pauseEnd(page));

    await start();
    assert.ok(Math.abs((await center(pauseEnd(page))).x - before.x) < 1);
    await drag.move({ x: x + 220, y });
    await drag.release();
    await page.locator(".drawing-outcome").getByText("$120").waitFor();
    await solved(page);
  });
}

test("the handle stays in place when the app takes over from a scaled picture", async (t) => {
  const page = await open(t, { firstVisit: true });
  const handle = page.locator("[data-testid=pause-A-1-end]:visible .knob-target");
  for (const width of [340, 700, 1024, 1280]) {
    await page.setViewportSize({ width, height: 800 });
    const start = await reloadToPlaceholder(page);
    const before = await center(handle);
    await start();
    const after = await center(handle);
    assert.ok(Math.hypot(after.x - before.x, after.y - before.y) < 1, `at ${width} px`);
    // A phone would widen its window to fit the overflow.
    assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), width);
  }
});

test("early keys and clicks are replayed in order", async (t) => {
  const page = await open(t, { firstVisit: true });
  const start = await reloadToPlaceholder(page);
  await pauseEnd(page).press("ArrowRight");
  await page.getByTestId("lessons").click();
  await start();
  await page.getByRole("button", { name: "How long should a lease last?" }).waitFor();
  assert.ok(Number(await pauseEnd(page).getAttribute("aria-valuenow")) > 3);
});

test("the HTML contains a prerendered timeline", () => {
  const html = readFileSync(path.join(SITE, "index.html"), "utf8");
  assert.doesNotMatch(html, /<!-- first-paint -->/);
  assert.match(html, /<svg[\s\S]*?33[\s\S]*?34[\s\S]*?<\/svg>/);
  assert.doesNotMatch(
    html,
    /\sstyle=/,
    "no inline style: a strict content security policy forbids it",
  );
});

test("the first lesson step is prerendered without a layout shift", async (t) => {
  const page = await open(t, { firstVisit: true });
  const text = page.locator(".lesson-text > p").first();
  const snapshot = async () => [
    await page.locator(".lesson-head").innerText(),
    await text.innerText(),
    await text.boundingBox(),
  ];
  const drawn = await snapshot();
  await page.route(/\.wasm/, () => {}); // never responds
  await page.reload({ waitUntil: "domcontentloaded" });
  assert.deepEqual(await snapshot(), drawn);
});

test("a failed download is reported above the placeholder, which no longer invites a drag", async (t) => {
  const page = await open(t, { expectErrors: true, firstVisit: true });
  await page.route(/leaseline-web.*\.wasm/, (route) => route.abort());
  await page.evaluate(() => localStorage.clear());
  await page.goto(page.url().split("?")[0]);
  assert.match(await page.getByRole("alert").innerText(), /could not load\. Check your connection/);
  assert.ok(await page.locator("#first-paint .first-wide svg").isVisible());
  assert.doesNotMatch(await page.locator("body").innerText(), /Drag me|Loading/);
});

/** Returns the placeholder content shown while the WebAssembly is loading. */
async function loadingPlaceholder(page, query, hash = "") {
  await page.route(/\.wasm/, () => {}); // never responds
  await page.goto("about:blank");
  await page.goto(new URL(`${query}${hash}`, page.home).href, { waitUntil: "domcontentloaded" });
  const first = page.locator("#first-paint");
  const picture = first.locator("img");
  const seen = {
    title: await first.locator("h1").allInnerTexts(),
    drawing: await first.locator("svg").count(),
    picture:
      (await picture.count()) === 0
        ? null
        : new URL(await picture.getAttribute("src"), page.home).href,
  };
  if (seen.picture) {
    await picture.evaluate((image) => image.decode());
    assert.ok(
      await picture.evaluate(
        (image) => image.naturalWidth > 0 && image.getBoundingClientRect().height > 100,
      ),
    );
  }
  return seen;
}

test("the loading placeholder shows the scenario named in the URL or nothing", async (t) => {
  const page = await open(t);
  page.home = page.url().split(/[?#]/)[0];
  const pictureOf = (file) => `${page.home}pictures/${file}`;
  const flagship = { title: ["A pauses between read and write"], drawing: 2, picture: null };
  assert.deepEqual(await loadingPlaceholder(page, "?ui=min"), { ...flagship, title: [] });
  assert.deepEqual(await loadingPlaceholder(page, "?scenario=two-deposits"), flagship);
  const off = await loadingPlaceholder(page, "?scenario=paused-holder&variant=fencing%20off");
  assert.deepEqual(off, {
    title: ["Paused holder, late write"],
    drawing: 0,
    picture: pictureOf("paused-holder.fencing-off.svg"),
  });
  const other = await loadingPlaceholder(page, "?ui=none&scenario=write-in-flight");
  assert.deepEqual(other, { title: [], drawing: 0, picture: pictureOf("write-in-flight.svg") });
  const nothing = { title: [], drawing: 0, picture: null };
  for (const [query, hash] of [
    ["?scenario=nobody"],
    ["?scenario=toString"],
    ["?variant=nobody"],
    ["?scenario=any-ttl", "#1.abc"],
    ["", "#1.abc"],
  ]) {
    assert.deepEqual(await loadingPlaceholder(page, query, hash), nothing, query + (hash ?? ""));
  }
});
