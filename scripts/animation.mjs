// Records the README's animation and the link preview from the page in dist/. A longer pause loses
// money, a check before the write does not help, and with fencing both deposits land.
//
//   node scripts/animation.mjs
import assert from "node:assert/strict";
import { createRequire } from "node:module";
import { idle, launch, ready } from "../e2e/support/browser.mjs";
import { mouse } from "../e2e/support/input.mjs";
import { center, deselect, outcome, pointAt, verdict } from "../e2e/support/leaseline.mjs";
import { serve } from "../e2e/support/server.mjs";

const sharp = createRequire(new URL("../.tools/sharp/", import.meta.url))("sharp");

const FILE = "docs/drag.gif";
const PREVIEW = { file: "www/preview.png", width: 1200, height: 630 };
const VIEWPORT = { width: 1366, height: 650 };

/** Draws a mouse pointer in the page, because screenshots omit the real pointer. */
function showPointer() {
  const pointer = document.createElement("div");
  pointer.id = "pointer";
  pointer.innerHTML =
    '<svg width="20" height="28"><path d="M1 1v21l5-5 4 9 4-2-4-8h7z" stroke="#fff" stroke-width="1.5"/></svg>';
  pointer.style.cssText = "position: fixed; top: 0; left: 0; z-index: 1000; pointer-events: none";
  document.documentElement.append(pointer);
  addEventListener("pointermove", ({ x, y }) => (pointer.style.translate = `${x}px ${y}px`), true);
}

const [server, browser] = await Promise.all([serve(), launch()]);
try {
  const page = await browser.newPage({
    viewport: VIEWPORT,
    deviceScaleFactor: 1.25,
    reducedMotion: "reduce",
  });
  await page.goto(`${server.url}?scenario=two-deposits&theme=light`);
  await ready(page);
  await mouse.shift(page, page.getByTestId("pause-A-1-end"), -11);
  await page.evaluate(showPointer);

  const clip = { x: 0, y: 0, ...VIEWPORT };
  const [frames, delay] = [[], []];
  const record = async (milliseconds) => {
    await idle(page);
    frames.push(await page.screenshot({ clip }));
    delay.push(milliseconds);
  };
  let at = await center(page.getByTestId("pause-A-1-end"));
  const glide = async (to, frameCount, milliseconds) => {
    for (let frame = 1; frame <= frameCount; frame++) {
      await page.mouse.move(
        at.x + ((to.x - at.x) * frame) / frameCount,
        at.y + ((to.y - at.y) * frame) / frameCount,
      );
      await record(milliseconds);
    }
    at = to;
  };

  const press = async (id) => {
    await glide(await center(page.getByTestId(id)), 8, 50);
    await record(400);
    await page.mouse.click(at.x, at.y);
    await idle(page);
  };

  await glide(at, 1, 1800);
  await page.mouse.down();
  await glide({ ...(await pointAt(page, "A", 16.9)), y: at.y }, 24, 90);
  await page.mouse.up();
  await idle(page);
  await page.locator("[data-testid=strip]:not(.is-pending)").waitFor();
  await record(2500);
  assert.equal(await verdict(page), "harmful", "the pause must lose money");

  const still = await page.screenshot({ clip, style: "#pointer { display: none }" });
  const background = await page.evaluate(() => getComputedStyle(document.body).backgroundColor);
  await sharp(still)
    .resize(PREVIEW.width, PREVIEW.height, { fit: "contain", background })
    .png({ palette: true, dither: 0 })
    .toFile(PREVIEW.file);

  await press("head-A.write#1");
  await press("check-first");
  await record(3000);
  assert.equal(await verdict(page), "harmful", "the check must not help");
  await press("check-first");
  await deselect(page);

  await press("fencing");
  await page.getByTestId("answer").filter({ hasText: "Protected" }).waitFor();
  await page.locator("[data-testid=strip-unfenced]:not(.is-pending)").waitFor();
  await record(6000);
  assert.equal(await outcome(page, "A"), "rejected", "the fence must stop A's write");

  const { size } = await sharp(frames, { join: { animated: true } })
    .gif({ delay, colors: 128, dither: 0 })
    .toFile(FILE);
  console.log(`${FILE}: ${frames.length} frames, ${Math.round(size / 1000)} kB`);
} finally {
  await Promise.all([browser.close(), server.close()]);
}
