// What happens while the WebAssembly is still on its way.
import assert from "node:assert/strict";
import { test } from "node:test";
import { fakeRenderTime, idle, ready, useBrowser } from "./support/browser.mjs";
import { center } from "./support/leaseline.mjs";

const open = useBrowser();
const SECONDARY = /\/secondary-/;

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
    const picture = new DOMParser().parseFromString(await (await fetch(image.src)).text(), "image/svg+xml").documentElement;
    const { x, y, width, height } = image.getBoundingClientRect();
    picture.style.cssText = `position: fixed; left: ${x}px; top: ${y}px; width: ${width}px; height: ${height}px`;
    const box = document.body.appendChild(picture).querySelector("[data-testid=pause-A-1]").getBoundingClientRect();
    picture.remove();
    return { x: box.x + box.width / 2, y: box.y + box.height / 2 };
  });
  await hold(page, middleOfPause, 100);
  await page.mouse.up();
  await start();
  await page.waitForFunction(([end, before]) => Number(end.ariaValueNow) > Number(before) + 1, [await pauseEnd(page).elementHandle(), before]);
});

test("the first drags need only the primary module, and the workbench waits for the rest", async (t) => {
  const page = await open(t, { firstVisit: true });
  await page.addInitScript(fakeRenderTime, 20);
  let blockingRequests = 0;
  await page.route(SECONDARY, (route) => {
    if (route.request().resourceType() !== "xhr") return; // The background download never finishes.
    blockingRequests++;
    return route.continue();
  });
  const start = await reloadToPlaceholder(page);
  const before = await pauseEnd(page).getAttribute("aria-valuenow");
  await hold(page, await center(pauseEnd(page)), 50);
  await page.mouse.up();
  await start();
  await page.waitForFunction(([end, before]) => end.ariaValueNow !== before, [await pauseEnd(page).elementHandle(), before]);
  await idle(page);
  await hold(page, await center(pauseEnd(page)), 450);
  await page.mouse.up();
  await solved(page);
  assert.equal(blockingRequests, 0);
  await page.getByTestId("leave-lesson").click();
  await page.getByTestId("gallery").waitFor();
  assert.equal(blockingRequests, 1);
});

test("a visit without a profile loads the complete module and nothing else", async (t) => {
  const page = await open(t, { firstVisit: true });
  for (const query of ["?lesson=two-holders&step=2&ui=min", "?scenario=paused-holder&variant=fencing+off&ui=min"]) {
    await page.goto(new URL(query, page.url()).href);
    await ready(page);
    const modules = await page.evaluate(() => performance.getEntriesByType("resource").map(({ name }) => name).filter((name) => name.includes(".wasm")));
    assert.match(modules.join(" "), /^\S+_bg\.wasm\.xz$/);
  }
});

test("a lost secondary module is reported, and a refused primary module is replaced", async (t) => {
  const page = await open(t, { firstVisit: true, expectErrors: true });
  await page.route(SECONDARY, (route) => route.abort());
  await page.reload();
  await ready(page);
  await page.getByTestId("leave-lesson").click();
  await page.getByText("Leaseline could not finish loading.").waitFor();
  await page.route(/\.xz$/, (route) => route.fulfill({ status: 404, body: "not found" }));
  await page.reload();
  await ready(page);
});
