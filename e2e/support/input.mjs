// Mouse, keyboard and touch input behind one interface: press a button, slide a handle until it
// reaches a value, and drop a piece on a target. Pointers also draw on lanes.
import assert from "node:assert/strict";
import { idle } from "./browser.mjs";
import { center, pointAt } from "./leaseline.mjs";

/** Calls `nudge` with 1 (right) or -1 (left) until a slider reaches or passes `target`. The second
    argument of `nudge` estimates how many more of the previous nudge it takes to get there. */
async function approach(slider, target, nudge) {
  const read = () =>
    slider.evaluateAll(async ([element]) => {
      // Waiting until the page is idle would also wait for each key press to be committed.
      await new Promise((resolve) => requestAnimationFrame(() => requestAnimationFrame(resolve)));
      if (!element?.isConnected) return [];
      return [element.ariaValueNow, element.ariaValueMax, element.dataset.direction ?? 1].map(
        Number,
      );
    });
  let [value, max, direction] = await read();
  const goal = Math.min(target, max);
  const sign = Math.sign(goal - value);
  for (let n = 0, stride = Infinity; sign * (goal - value) > 0; n++) {
    assert.ok(n < 60, `${slider} is stuck at ${value} on its way to ${goal}`);
    await nudge(sign * direction, Math.abs(goal - value) / stride);
    const [next] = await read();
    // A key press can finish a stage, which removes the stage's slider.
    if (next === undefined) return;
    [stride, value] = [Math.abs(next - value) || Infinity, next];
  }
}

/** Builds the gestures of a pointer. `hold` presses it at a point and returns `{ move, release }`. */
const gestures = (hold) => ({
  hold,
  async slide(page, slider, target) {
    const at = await center(slider);
    const pointer = await hold(page, at);
    let steps = 1;
    await approach(slider, target, (side, remaining) => {
      steps = remaining * steps >= 5 ? 4 : 1;
      at.x += (side * steps * page.viewportSize().width) / 40;
      return pointer.move(at);
    });
    await pointer.release();
    await idle(page);
  },
  /** Drags between two points; `during` runs before the release. */
  async stroke(page, from, to, during = async () => {}) {
    const pointer = await hold(page, from);
    for (const part of [0.2, 0.5, 1])
      await pointer.move({
        x: from.x + (to.x - from.x) * part,
        y: from.y + (to.y - from.y) * part,
      });
    await idle(page);
    await during();
    await pointer.release();
    await idle(page);
  },
  /** Drags along a lane from one time to another. */
  async draw(page, lane, from, to, during) {
    await this.stroke(page, await pointAt(page, lane, from), await pointAt(page, lane, to), during);
  },
  /** Drags a handle along the time axis by some seconds. */
  async shift(page, handle, seconds) {
    const [zero, offset] = [await pointAt(page, "A", 0), await pointAt(page, "A", seconds)];
    const from = await center(handle);
    await this.stroke(page, from, { x: from.x + offset.x - zero.x, y: from.y + offset.y - zero.y });
  },
  /** Clicks or taps a point. */
  async pressAt(page, at) {
    await (await hold(page, at)).release();
    await idle(page);
  },
  async drop(page, piece, target) {
    await target.scrollIntoViewIfNeeded();
    const pointer = await hold(page, await center(piece));
    await pointer.move(await center(target));
    await pointer.release();
    await idle(page);
  },
});

async function holdMouse(page, { x, y }) {
  await page.mouse.move(x, y);
  await page.mouse.down();
  return { move: (to) => page.mouse.move(to.x, to.y), release: () => page.mouse.up() };
}

export const mouse = {
  ...gestures(holdMouse),
  async press(page, locator) {
    await locator.click();
    await idle(page);
  },
};

/** A mouse that never drags. It moves a handle by clicking on the handle's row. */
export const clicks = {
  press: mouse.press,
  async slide(page, slider, target) {
    let steps = 1;
    let clickCount = 0;
    await approach(slider, target, async (side, remaining) => {
      // A handle with few positions stays put until a click is far enough away.
      if (remaining === 0 && clickCount++ > 0) steps += 1;
      else steps = remaining * steps >= 5 ? 4 : 1;
      const { x, y } = await center(slider.locator(".knob-target, .hit").last());
      await mouse.pressAt(page, { x: x + (side * steps * page.viewportSize().width) / 40, y });
    });
  },
  drop: (page, _piece, target) => mouse.press(page, target),
};

/** Presses Tab or Shift+Tab until the element has focus. Fails if it is unreachable. */
async function tabTo(page, locator) {
  const element = await locator.elementHandle();
  const nextKey = () =>
    element.evaluate((element) => {
      const position = document.activeElement.compareDocumentPosition(element);
      return position && (position & Node.DOCUMENT_POSITION_PRECEDING ? "Shift+Tab" : "Tab");
    });
  for (let n = 0, key; (key = await nextKey()); n++) {
    assert.ok(n < 60, `the Tab key does not reach ${locator}`);
    await page.keyboard.press(key);
  }
}

export const keyboard = {
  async press(page, locator) {
    await tabTo(page, locator);
    await page.keyboard.press("Enter");
    await idle(page);
  },
  async slide(page, slider, target) {
    await tabTo(page, slider);
    let steps = 1;
    await approach(slider, target, (side, remaining) => {
      steps = remaining * steps >= 10 ? 10 : 1;
      return page.keyboard.press(
        `${steps > 1 ? "Shift+" : ""}${side > 0 ? "ArrowRight" : "ArrowLeft"}`,
      );
    });
    await idle(page);
  },
  drop: (page, _piece, target) => keyboard.press(page, target),
};

/** Puts a finger on the screen and returns `{ move, release }`. */
export async function holdFinger(page, from) {
  const session = await page.context().newCDPSession(page);
  const send = (type, at) =>
    session.send("Input.dispatchTouchEvent", { type, touchPoints: at ? [at] : [] });
  await send("touchStart", from);
  return {
    move: (to) => send("touchMove", to),
    release: () => send("touchEnd").then(() => session.detach()),
  };
}

/** Drags on the screen with a finger. */
export async function swipe(page, from, by) {
  const finger = await holdFinger(page, from);
  const steps = 8;
  for (let step = 1; step <= steps; step++) {
    await finger.move({ x: from.x + (by.x * step) / steps, y: from.y + (by.y * step) / steps });
  }
  await finger.release();
  await idle(page);
}

export const touch = {
  ...gestures(holdFinger),
  async press(page, locator) {
    await locator.tap();
    await idle(page);
  },
};
