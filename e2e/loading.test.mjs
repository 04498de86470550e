// What happens while the WebAssembly is still on its way.
import assert from "node:assert/strict";
import { test } from "node:test";
import { launch, ready, useBrowser } from "./support/browser.mjs";
import { center } from "./support/leaseline.mjs";
import { serve } from "./support/server.mjs";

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

async function hold(page, { x, y }, distance) {
  await page.mouse.move(x, y);
  await page.mouse.down();
  await page.mouse.move(x + distance, y, { steps: 3 });
}

const pauseEnd = (page) => page.getByTestId("pause-A-1-end").first();
const solved = (page) => page.locator("[data-testid=task][data-state=solved]").waitFor();

test("a drag that begins before the app is ready continues afterward", async (t) => {
  const page = await open(t, { firstVisit: true });
  const start = await reloadToPlaceholder(page);
  const knob = await center(pauseEnd(page));
  await hold(page, knob, 50);
  await start();
  await page.mouse.move(knob.x + 500, knob.y);
  await page.mouse.up();
  await solved(page);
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

test("an early drag on an embed's picture moves the pause", async (t) => {
  const page = await open(t, { query: "?scenario=paused-holder&variant=fencing+off&ui=min" });
  const before = await pauseEnd(page).getAttribute("aria-valuenow");
  const start = await reloadToPlaceholder(page);
  const middleOfPause = await page.locator("#first-paint img").evaluate(async (image) => {
    await image.decode();
    const picture = new DOMParser().parseFromString(
      await (await fetch(image.src)).text(),
      "image/svg+xml",
    ).documentElement;
    const { x, y, width, height } = image.getBoundingClientRect();
    picture.style.cssText = `position: fixed; left: ${x}px; top: ${y}px; width: ${width}px; height: ${height}px`;
    const box = document.body
      .appendChild(picture)
      .querySelector("[data-testid=pause-A-1]")
      .getBoundingClientRect();
    picture.remove();
    return { x: box.x + box.width / 2, y: box.y + box.height / 2 };
  });
  await hold(page, middleOfPause, 100);
  await page.mouse.up();
  await start();
  await page.waitForFunction(
    ([end, before]) => Number(end.ariaValueNow) > Number(before) + 1,
    [await pauseEnd(page).elementHandle(), before],
  );
});

test("frames that start together download one module, once", async (t) => {
  const queries = [
    "scenario=paused-holder",
    "scenario=write-in-flight",
    "scenario=leader-paused",
    "lesson=two-holders",
    "lesson=two-holders&step=2",
  ];
  const frames = queries.map((query) => `<iframe src="./?ui=min&${query}"></iframe>`);
  // Playwright's routes turn the browser's cache off, so a server must provide the host page.
  const server = await serve(undefined, {
    overrides: { "notes.html": `<!doctype html><link rel="icon" href="data:,">${frames.join("")}` },
  });
  const browser = await launch();
  t.after(async () => {
    await browser.close();
    await server.close();
  });
  const page = await browser.newPage();
  await page.goto(`${server.url}notes.html`);
  assert.equal(page.mainFrame().childFrames().length, queries.length);
  for (const frame of page.mainFrame().childFrames()) await ready(frame);
  const modules = server.requests.filter((path) => path.includes(".wasm"));
  assert.match(modules.join(" "), /^\S+\/leaseline-web-\w+\.wasm\.xz$/);
});

test("the page starts from the plain module if the xz file is missing or damaged", async (t) => {
  const page = await open(t, { expectErrors: true });
  const firstHalf = async (route) => {
    const body = await (await route.fetch()).body();
    return route.fulfill({ body: body.subarray(0, body.length / 2) });
  };
  const failures = [
    (route) => route.fulfill({ status: 404, body: "not found" }),
    (route) => route.fulfill({ body: "" }),
    (route) => route.abort(),
    firstHalf,
  ];
  for (const failure of failures) {
    await page.route(/\.xz$/, failure, { times: 1 });
    await Promise.all([page.waitForResponse(/leaseline-web-\w+\.wasm$/), page.reload()]);
    await ready(page);
  }
});
