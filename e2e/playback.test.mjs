// Playback in the playground and in lessons, and presenting with a clicker.
import assert from "node:assert/strict";
import { test } from "node:test";
import { idle, useBrowser } from "./support/browser.mjs";
import { drag, press, verdict } from "./support/leaseline.mjs";
import { fireTimers, holdTimers, stopFrameClock } from "./support/time.mjs";

const open = useBrowser();
const caption = (page) => page.getByTestId("caption").textContent();
const drawing = (page) => page.getByTestId("timeline").textContent();

async function click(page, key, times = 1) {
  for (let count = 0; count < times; count++) {
    await page.keyboard.press(key);
    await idle(page);
  }
}

test("playback hides the ending, announces each event, and ends on the whole run", async (t) => {
  const page = await open(t, { reducedMotion: "reduce" });
  const before = await page.getByTestId("play").boundingBox();
  assert.equal(await page.getByTestId("caption").getAttribute("aria-live"), "polite");
  // With reduced motion, a timer of more than a second leads from each event to the next.
  await holdTimers(page, 1000);
  const nextCaption = async () => {
    await fireTimers(page);
    await idle(page);
    return caption(page);
  };
  await press(page, "play");
  assert.match(await nextCaption(), /A gets the lock/);
  await press(page, "play");
  assert.deepEqual(await page.getByTestId("play").boundingBox(), before, "the button stays put");
  assert.match(await drawing(page), /until \d/);
  assert.doesNotMatch(await page.locator("main").innerText(), /rejected|Protected/);

  await press(page, "play");
  const captions = [];
  for (let text; (text = await nextCaption()); ) {
    assert.ok(!captions.includes(text), `playback is stuck at “${text}”`);
    captions.push(text);
  }
  assert.match(captions.join("\n"), /A’s write is rejected/);
  assert.equal(await page.getByTestId("playhead").count(), 0);
  assert.match(await drawing(page), /rejected/);
});

test("a lesson step plays until a key or a press on the drawing ends it", async (t) => {
  const page = await open(t, { query: "?lesson=two-holders&step=1" });
  const button = () => page.getByTestId("play").getAttribute("aria-label");
  assert.equal(await button(), "Play", "the first screen is ready");
  await stopFrameClock(page);
  for (const interrupt of [
    () => page.keyboard.press("Shift"),
    () => page.getByTestId("timeline").click({ position: { x: 5, y: 5 } }),
  ]) {
    await press(page, "play");
    assert.equal(await page.locator("[data-control]").count(), 0);
    await interrupt();
    await idle(page);
    assert.equal(await button(), "Play");
    assert.equal(await page.locator("[data-control]").count(), 1);
  }
});

test("a clicker goes from event to event, and never edits", async (t) => {
  const page = await open(t, { reducedMotion: "reduce" });
  await press(page, "present");
  assert.doesNotMatch(await page.locator("main").innerText(), /rejected/);
  await click(page, "PageDown", 2);
  assert.equal(await caption(page), "A is paused, but its lease keeps running.");
  await click(page, "ArrowLeft");
  assert.equal(await caption(page), "A gets the lock and token 33.");

  await click(page, "PageDown", 7);
  const end = page.getByTestId("pause-A-1-end");
  await drag(page, end, { x: -20, y: 0 });
  const [length, outcome] = [await end.getAttribute("aria-valuenow"), await verdict(page)];
  for (const key of ["PageDown", "ArrowRight", "ArrowDown"]) await click(page, key, 3);
  assert.deepEqual(
    [await end.getAttribute("aria-valuenow"), await verdict(page)],
    [length, outcome],
  );

  await press(page, "fencing");
  assert.equal(await page.getByTestId("fencing").getAttribute("aria-checked"), "false");
  assert.equal(await page.getByTestId("writes").count(), 0);
  await press(page, "leave");
  assert.equal(await page.getByTestId("writes").count(), 1);
});

const PRESENTED = [
  { scenario: "paused-holder", viewport: { width: 1920, height: 1080 }, minimum: 24 },
  { scenario: "paused-holder", viewport: { width: 1024, height: 768 }, minimum: 18 },
  // One of the tallest drawings.
  { scenario: "leader-paused", viewport: { width: 1920, height: 1080 }, minimum: 24 },
];
for (const { scenario, viewport, minimum } of PRESENTED) {
  test(`presented labels of ${scenario} measure at least ${minimum} px at ${viewport.width}×${viewport.height}`, async (t) => {
    const page = await open(t, {
      query: `?scenario=${scenario}`,
      viewport,
      reducedMotion: "reduce",
    });
    await press(page, "present");
    await click(page, "PageDown", 8);
    const sizes = await page
      .locator("[data-testid=timeline] text")
      .evaluateAll((labels) =>
        labels.map(
          (label) => parseFloat(getComputedStyle(label).fontSize) * label.getScreenCTM().a,
        ),
      );
    assert.ok(Math.min(...sizes) >= minimum, `${Math.min(...sizes)} px`);
    const box = await page.getByTestId("timeline").boundingBox();
    const footer = await page.locator(".presenting > footer").boundingBox();
    assert.ok(box.y + box.height <= footer.y + 1, "the whole drawing is on the screen");
  });
}
