// The playground's handles and switches for settings. The lessons' tests cover the same controls in
// tasks, and src/app/control/tests.rs covers the values that each handle produces.
import assert from "node:assert/strict";
import { test } from "node:test";
import { idle, useBrowser } from "./support/browser.mjs";
import { swipe } from "./support/input.mjs";
import { center, drag, period, pixelsPerSecond, press } from "./support/leaseline.mjs";

const open = useBrowser();

test("the lease's end sets the TTL", async (t) => {
  const page = await open(t, { query: "?scenario=two-holders", hasTouch: true });
  const knob = page.getByTestId("control-service-ttl");
  const ttl = () => knob.getAttribute("data-value");
  const [start, end] = await period(page, "pause-A-1");
  const twoSecondsEarlier = async () => {
    const scale = await pixelsPerSecond(page, "pause-A-1", end - start);
    return { x: -2 * scale.x, y: 0 };
  };

  await press(page, "messages");
  await drag(page, knob, await twoSecondsEarlier());
  assert.equal(await ttl(), "8s", "with Messages on");
  await press(page, "undo");
  assert.equal(await ttl(), "10s", "a drag is one undo step");

  await press(page, "messages");
  const earlier = await twoSecondsEarlier();
  await drag(page, knob, earlier, async () => {
    assert.equal(await ttl(), "8s", "while dragging");
    await page.keyboard.press("Escape");
  });
  assert.equal(await ttl(), "10s", "Escape cancels the drag");

  await swipe(page, await center(knob), earlier);
  assert.equal(await ttl(), "8s", "by touch");

  // On a slow machine, several keys arrive between two renders.
  await knob.evaluate((handle) => {
    for (const key of ["ArrowRight", "ArrowRight", "ArrowRight", "ArrowLeft"])
      handle.dispatchEvent(new KeyboardEvent("keydown", { key, bubbles: true }));
  });
  await idle(page);
  assert.equal(await ttl(), "8.2s", "every key counts");

  for (const [key, value] of [
    ["ArrowRight", "8.3s"],
    ["Shift+ArrowLeft", "7.3s"],
    ["End", "never"],
  ]) {
    await page.keyboard.press(key);
    await idle(page);
    assert.equal(await ttl(), value, key);
  }
});
