// Helpers for tests of the page.
import assert from "node:assert/strict";
import { idle } from "./browser.mjs";

export const verdict = (page) => page.getByTestId("verdict").getAttribute("data-verdict");
/** Returns the outcome of a client's nth write: accepted, rejected, deduplicated or null. */
export async function outcome(page, client, n = 1) {
  const write = page.getByTestId(`write-${client}-${n}`);
  return (await write.count()) === 0 ? null : write.first().getAttribute("data-outcome");
}

/** Scrolls an element into view and returns its center. */
export async function center(locator) {
  await locator.scrollIntoViewIfNeeded();
  const box = await locator.boundingBox();
  assert.ok(box, `${locator} is not on the screen`);
  return { x: box.x + box.width / 2, y: box.y + box.height / 2 };
}

/** Returns pixels per second as `{ x, y }`, measured on a pause of `duration` seconds. */
export async function pixelsPerSecond(page, pause, duration) {
  // Avoid `center`, which could scroll between the two measurements.
  const [start, end] = await Promise.all(
    ["start", "end"].map((which) => page.getByTestId(`${pause}-${which}`).evaluate((element) => {
      const { left, right, top, bottom } = element.getBoundingClientRect();
      return { x: (left + right) / 2, y: (top + bottom) / 2 };
    })),
  );
  return { x: (end.x - start.x) / duration, y: (end.y - start.y) / duration };
}

/** Drags an element with the mouse; `during` runs before the release. */
export async function drag(page, locator, by, during = async () => {}) {
  const from = await center(locator);
  await page.mouse.move(from.x, from.y);
  await page.mouse.down();
  // Every move costs a frame, so three moves stand for the start, the middle and the end.
  for (const part of [0.1, 0.5, 1]) await page.mouse.move(from.x + by.x * part, from.y + by.y * part);
  await idle(page);
  await during();
  await page.mouse.up();
  await idle(page);
}

/** Opens the menu or `<details>` that contains the element. */
export async function reveal(page, testId) {
  const opener = await page.getByTestId(testId).first().evaluate((element) => {
    const menu = element.closest("[popover]:not(:popover-open)");
    const fold = element.closest("details:not([open])");
    if (menu) return `[popovertarget=${menu.id}]`;
    return fold && `[data-testid="${fold.dataset.testid}"] > summary`;
  });
  if (opener) await page.locator(opener).first().click();
}

/** Selects an item to edit in the bar below the timeline, such as "Storage" or "Client A". */
export async function edit(page, label) {
  await page.getByTestId("selected").selectOption({ label });
  await idle(page);
}

/** Clicks an element and waits until the page is idle. */
export async function press(page, testId) {
  await reveal(page, testId);
  await page.getByTestId(testId).click();
  await idle(page);
}
