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
    ["start", "end"].map((which) =>
      page.getByTestId(`${pause}-${which}`).evaluate((element) => {
        const { left, right, top, bottom } = element.getBoundingClientRect();
        return { x: (left + right) / 2, y: (top + bottom) / 2 };
      }),
    ),
  );
  return { x: (end.x - start.x) / duration, y: (end.y - start.y) / duration };
}

/** Drags an element of a page or a frame with the mouse; `during` runs before the release. */
export async function drag(page, locator, by, during = async () => {}) {
  const { mouse } = page.page?.() ?? page;
  const from = await center(locator);
  await mouse.move(from.x, from.y);
  await mouse.down();
  // Every move costs a frame, so three moves stand for the start, the middle and the end.
  for (const part of [0.1, 0.5, 1]) await mouse.move(from.x + by.x * part, from.y + by.y * part);
  await idle(page);
  await during();
  await mouse.up();
  await idle(page);
}

/** Returns the value of a handle in the drawing, in seconds. */
export const seconds = async (page, testId) =>
  Number(await page.getByTestId(testId).first().getAttribute("aria-valuenow"));

/** Returns the times at which a pause starts and ends. */
export const period = (page, pause) =>
  Promise.all(["start", "end"].map((edge) => seconds(page, `${pause}-${edge}`)));

/** Returns the point on a lane's line at a time. The time axis must show the whole run. */
export async function pointAt(page, lane, time) {
  const line = page.getByTestId(`line-${lane}`);
  await line.scrollIntoViewIfNeeded();
  const { x, y, width, height } = await line.boundingBox();
  const part = time / Number(await page.getByTestId("time-axis").getAttribute("aria-valuemax"));
  return width > height
    ? { x: x + part * width, y: y + height / 2 }
    : { x: x + width / 2, y: y + part * height };
}

/** Opens the menu or `<details>` that contains the element. */
export async function reveal(page, testId) {
  const opener = await page
    .getByTestId(testId)
    .first()
    .evaluateHandle((element) => {
      const menu = element.closest("[popover]:not(:popover-open)");
      if (menu) return document.querySelector(`[popovertarget=${menu.id}]`);
      const fold = (element.closest("summary")?.parentElement ?? element).parentElement.closest(
        "details:not([open])",
      );
      return fold?.querySelector("summary");
    });
  if (!opener.asElement()) return;
  await opener.click();
  await idle(page);
  // A menu can contain a fold.
  await reveal(page, testId);
}

/** Clicks an element and waits until the page is idle. */
export async function press(page, testId) {
  await reveal(page, testId);
  await page.getByTestId(testId).click();
  await idle(page);
}

/** Opens a tab of the Share dialog: "link", "notes", "slides" or "offline". */
export async function share(page, tab) {
  await press(page, "share");
  await press(page, `tab-${tab}`);
}

/** Opens a file as a user would pick it. `file` is a path, or has a name, a MIME type and a buffer. */
export async function openFile(page, file) {
  await press(page, "open");
  await page.getByTestId("open-file").setInputFiles(file);
  await idle(page);
}

/** Types a value into a field and confirms it. */
export async function fill(page, testId, value) {
  await reveal(page, testId);
  await page.getByTestId(testId).fill(value);
  await page.getByTestId(testId).press("Enter");
  await idle(page);
}

/** Chooses an option of a `<select>`. */
export async function choose(page, testId, option) {
  await reveal(page, testId);
  await page.getByTestId(testId).selectOption(option);
  await idle(page);
}

/** Closes the popover, if there is one. It may cover a part of the drawing. */
export async function deselect(page) {
  if ((await page.getByTestId("selected").count()) === 0) return;
  await page.keyboard.press("Escape");
  await idle(page);
}

/** Opens the popover of an item or a lane, such as `pause-A-1-body` or `name-storage`. */
export async function select(page, testId) {
  await deselect(page);
  await page.getByTestId(testId).first().click();
  await idle(page);
}

/** Sets the length of A's first pause in its popover, which stays open. */
export async function setPauseLength(page, length) {
  await select(page, "pause-A-1-body");
  await fill(page, "pause-length", length);
}

/** Chooses a tool and clicks a lane with it at a time. */
export async function place(page, tool, lane, time) {
  await deselect(page);
  await press(page, `tool-${tool}`);
  const { x, y } = await pointAt(page, lane, time);
  await page.mouse.click(x, y);
  await idle(page);
}

/** Like `place`, and then opens the settings of the new pause or fault, which has the focus. */
export async function placeAndSelect(page, tool, lane, time) {
  await place(page, tool, lane, time);
  await page.keyboard.press("Enter");
  await idle(page);
}

/** Pastes a text onto the page, which loads it as a scenario. */
export async function paste(page, text) {
  await page.evaluate((text) => {
    const clipboardData = new DataTransfer();
    clipboardData.setData("text/plain", text);
    document.body.dispatchEvent(new ClipboardEvent("paste", { bubbles: true, clipboardData }));
  }, text);
  await idle(page);
}

/** Opens a gallery scenario from the Examples page. */
export async function openExample(page, name) {
  await press(page, "gallery");
  await press(page, `example-${name}`);
}
