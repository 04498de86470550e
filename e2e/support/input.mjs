// Mouse, keyboard and touch input behind one interface: press a button, drag a handle by a number
// of seconds, fill in a field, choose an option.
import assert from "node:assert/strict";
import { idle } from "./browser.mjs";
import { drag, center } from "./leaseline.mjs";

export const mouse = {
  async press(page, locator) {
    await locator.click();
    await idle(page);
  },
  async drag(page, handle, seconds, scale) {
    await drag(page, handle, { x: seconds * scale.x, y: seconds * scale.y });
  },
  async fill(page, field, value) {
    await field.fill(value);
    await idle(page);
  },
  async choose(page, menu, value) {
    await menu.selectOption(value);
    await idle(page);
  },
};

/** Presses Tab until the element has focus. Fails if it is unreachable. */
async function tabTo(page, locator) {
  const element = await locator.elementHandle();
  const hasFocus = () => element.evaluate((element) => element === document.activeElement);
  for (let n = 0; n < 60 && !(await hasFocus()); n++) await page.keyboard.press("Tab");
  assert.ok(await hasFocus(), `the Tab key does not reach ${locator}`);
}

export const keyboard = {
  async press(page, locator) {
    await tabTo(page, locator);
    await page.keyboard.press("Enter");
    await idle(page);
  },
  async drag(page, handle, seconds) {
    await tabTo(page, handle);
    const [steps, rest] = [Math.trunc(seconds), Math.round((seconds % 1) * 10)];
    const key = seconds > 0 ? "ArrowRight" : "ArrowLeft";
    for (let n = 0; n < Math.abs(steps); n++) await page.keyboard.press(`Shift+${key}`);
    for (let n = 0; n < Math.abs(rest); n++) await page.keyboard.press(key);
    await idle(page);
  },
  async fill(page, field, value) {
    await tabTo(page, field);
    await page.keyboard.press("Control+a");
    await page.keyboard.type(value);
    await idle(page);
  },
  async choose(page, menu, value) {
    await tabTo(page, menu);
    const label = await menu.locator(`option[value="${value}"]`).innerText();
    await page.keyboard.type(label);
    await idle(page);
  },
};

/** Drags on the screen with a finger. */
export async function swipe(page, from, by) {
  const session = await page.context().newCDPSession(page);
  const send = (type, at) => session.send("Input.dispatchTouchEvent", { type, touchPoints: at ? [at] : [] });
  await send("touchStart", from);
  const steps = 8;
  for (let step = 1; step <= steps; step++) {
    await send("touchMove", { x: from.x + (by.x * step) / steps, y: from.y + (by.y * step) / steps });
  }
  await send("touchEnd");
  await session.detach();
  await idle(page);
}

export const touch = {
  async press(page, locator) {
    await locator.tap();
    await idle(page);
  },
  async drag(page, handle, seconds, scale) {
    await swipe(page, await center(handle), { x: seconds * scale.x, y: seconds * scale.y });
  },
  fill: mouse.fill,
  choose: mouse.choose,
};
