// Records the README's animation from the page in dist/: a drag that solves the first lesson step.
//
//   node scripts/animation.mjs
import assert from "node:assert/strict";
import { createRequire } from "node:module";
import { idle, launch, ready } from "../e2e/support/browser.mjs";
import { handle, taskState } from "../e2e/support/course.mjs";
import { center } from "../e2e/support/leaseline.mjs";
import { serve } from "../e2e/support/server.mjs";

const sharp = createRequire(new URL("../.tools/sharp/", import.meta.url))("sharp");

const FILE = "docs/drag.gif";
const VIEWPORT = { width: 840, height: 520 };
const DRAG_PIXELS = 340;
const DRAG_FRAMES = 32;

/** Draws a mouse pointer in the page, because screenshots omit the real pointer. */
function showPointer() {
  const pointer = document.createElement("div");
  pointer.innerHTML = '<svg width="20" height="28"><path d="M1 1v21l5-5 4 9 4-2-4-8h7z" stroke="#fff" stroke-width="1.5"/></svg>';
  pointer.style.cssText = "position: fixed; top: 0; left: 0; z-index: 1000; pointer-events: none";
  document.documentElement.append(pointer);
  addEventListener("pointermove", ({ x, y }) => (pointer.style.translate = `${x}px ${y}px`), true);
}

const [server, browser] = await Promise.all([serve(), launch()]);
try {
  const page = await browser.newPage({ viewport: VIEWPORT, deviceScaleFactor: 1.5, reducedMotion: "reduce" });
  await page.goto(`${server.url}?lesson=two-holders&ui=min&theme=light`);
  await ready(page);
  await page.evaluate(showPointer);

  const timeline = await page.getByTestId("timeline").boundingBox();
  const clip = { x: 0, y: 0, width: VIEWPORT.width, height: timeline.y + timeline.height };
  const [frames, delay] = [[], []];
  const record = async (milliseconds) => {
    await idle(page);
    frames.push(await page.screenshot({ clip }));
    delay.push(milliseconds);
  };
  const { x, y } = await center(handle(page, "/clients/0/pauses/0/for"));
  await page.mouse.move(x, y);
  await record(1500);
  await page.mouse.down();
  for (let frame = 1; frame <= DRAG_FRAMES; frame++) {
    await page.mouse.move(x + (DRAG_PIXELS * frame) / DRAG_FRAMES, y);
    await record(90);
  }
  await page.mouse.up();
  await page.mouse.move(VIEWPORT.width - 60, y); // Uncover the labels.
  await record(3500);
  assert.equal(await taskState(page), "solved", "the drag must lose a deposit");

  const { size } = await sharp(frames, { join: { animated: true } }).gif({ delay, colors: 64, dither: 0 }).toFile(FILE);
  console.log(`${FILE}: ${frames.length} frames, ${Math.round(size / 1000)} kB`);
} finally {
  await Promise.all([browser.close(), server.close()]);
}
