// Records the README's animation from the page in dist/: a pause is drawn on A's line, the storage
// rejects A's late write, and then accepts it once fencing is off.
//
//   node scripts/animation.mjs
import assert from "node:assert/strict";
import { createRequire } from "node:module";
import { idle, launch, ready } from "../e2e/support/browser.mjs";
import { center, deselect, outcome, pointAt, verdict } from "../e2e/support/leaseline.mjs";
import { serve } from "../e2e/support/server.mjs";

const sharp = createRequire(new URL("../.tools/sharp/", import.meta.url))("sharp");

const FILE = "docs/drag.gif";
const VIEWPORT = { width: 960, height: 720 };
/** The start and end of the pause, in seconds. */
const PAUSE = [5, 15];

/** Draws a mouse pointer in the page, because screenshots omit the real pointer. */
function showPointer() {
  const pointer = document.createElement("div");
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
    deviceScaleFactor: 1.5,
    reducedMotion: "reduce",
  });
  await page.goto(`${server.url}?scenario=paused-holder&variant=no%20pause&theme=light`);
  await ready(page);
  await page.evaluate(showPointer);

  // From the headline to the tools.
  const [headline, card] = await Promise.all(
    [".headline", "#timeline"].map((part) => page.locator(part).boundingBox()),
  );
  const clip = {
    x: 0,
    y: headline.y,
    width: VIEWPORT.width,
    height: card.y + card.height + 12 - headline.y,
  };
  const [frames, delay] = [[], []];
  const record = async (milliseconds) => {
    await idle(page);
    frames.push(await page.screenshot({ clip }));
    delay.push(milliseconds);
  };
  let at = await pointAt(page, "A", PAUSE[0]);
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

  await glide(at, 1, 1800);
  await page.mouse.down();
  await glide(await pointAt(page, "A", PAUSE[1]), 30, 90);
  await page.mouse.up();
  await idle(page);
  await deselect(page); // Uncover the drawing.
  await record(2500);
  assert.equal(await outcome(page, "A"), "rejected", "the pause must make A's write stale");

  await glide(await center(page.getByTestId("fencing").locator("> *").first()), 10, 50);
  await record(400);
  await page.mouse.click(at.x, at.y);
  await record(3500);
  assert.equal(await verdict(page), "violated", "without fencing, the write must do harm");

  const { size } = await sharp(frames, { join: { animated: true } })
    .gif({ delay, colors: 64, dither: 0 })
    .toFile(FILE);
  console.log(`${FILE}: ${frames.length} frames, ${Math.round(size / 1000)} kB`);
} finally {
  await Promise.all([browser.close(), server.close()]);
}
