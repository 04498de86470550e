// The opening scenario: A pauses for longer than its lease, B takes over, A's write is late.
import assert from "node:assert/strict";
import { test } from "node:test";
import { idle, PHONE, useBrowser } from "./support/browser.mjs";
import { swipe } from "./support/input.mjs";
import { center, drag, outcome, pixelsPerSecond, press, verdict } from "./support/leaseline.mjs";

const open = useBrowser();

/** A pauses at 4.2 s for 11 s. If the pause is 8 s shorter, A resumes before its lease expires. */
const PAUSE = "pause-A-1";
const DURATION = 11;
const SHORTEN_BY = 8;

const shorteningOffset = async (page) => {
  const scale = await pixelsPerSecond(page, PAUSE, DURATION);
  return { x: -scale.x * SHORTEN_BY, y: -scale.y * SHORTEN_BY };
};

test("the late write is shown as rejected", async (t) => {
  const page = await open(t);
  assert.equal(await verdict(page), "safe");
  assert.equal(await outcome(page, "A"), "rejected");
  assert.equal(await outcome(page, "B"), "accepted");
  assert.equal(await page.getByTestId("grant-1").first().getAttribute("data-token"), "33");
  assert.equal(await page.getByTestId("grant-2").first().getAttribute("data-token"), "34");
  for (const part of ["lane-A", "lane-B", "lane-service", "lane-storage", "message-A.write#1"]) {
    assert.ok(await page.getByTestId(part).first().isVisible(), part);
  }
});

test("shortening the pause gets the write accepted during the drag", async (t) => {
  const page = await open(t);
  const before = await page.getByTestId("verdict").innerText();
  await drag(page, page.getByTestId(`${PAUSE}-end`), await shorteningOffset(page), async () => {
    assert.equal(await outcome(page, "A"), "accepted", "before the button is released");
    assert.notEqual(await page.getByTestId("verdict").innerText(), before);
  });
  assert.equal(await outcome(page, "A"), "accepted");
  assert.equal(await verdict(page), "safe");
  await press(page, "undo");
  assert.equal(await outcome(page, "A"), "rejected", "one undo reverts the whole drag");
  assert.equal(await page.getByTestId("verdict").innerText(), before);
  await press(page, "redo");
  assert.equal(await outcome(page, "A"), "accepted");
});

test("without fencing the same pause is unsafe, and a shorter one is safe", async (t) => {
  const page = await open(t);
  await press(page, "fencing");
  assert.equal(await verdict(page), "violated");
  assert.match(await page.getByTestId("verdict").innerText(), /^A’s stale write landed/);
  assert.equal(await outcome(page, "A"), "accepted");
  await drag(page, page.getByTestId(`${PAUSE}-end`), await shorteningOffset(page), async () => {
    assert.equal(await verdict(page), "safe", "before the button is released");
  });
  assert.equal(await verdict(page), "safe");
  await press(page, "undo");
  assert.equal(await verdict(page), "violated");
  await press(page, "undo");
  assert.equal(await verdict(page), "safe");
  assert.equal(await outcome(page, "A"), "rejected");
});

test("Escape cancels a drag and leaves nothing to undo", async (t) => {
  const page = await open(t);
  await drag(page, page.getByTestId(`${PAUSE}-end`), await shorteningOffset(page), async () => {
    assert.equal(await outcome(page, "A"), "accepted");
    await page.keyboard.press("Escape");
    await idle(page);
    assert.equal(await outcome(page, "A"), "rejected");
  });
  assert.equal(await outcome(page, "A"), "rejected");
  assert.ok(await page.getByTestId("undo").isDisabled());
});

test("the pause's end is a slider that the keyboard moves", async (t) => {
  const page = await open(t);
  const end = page.getByTestId(`${PAUSE}-end`);
  assert.equal(await end.getAttribute("role"), "slider");
  await end.focus();
  const read = async () => Number(await end.getAttribute("aria-valuenow"));
  const initial = await read();
  const presses = 200;
  for (let n = 0; n < presses && (await outcome(page, "A")) !== "accepted"; n++) {
    await page.keyboard.press("Shift+ArrowLeft");
    await idle(page);
  }
  assert.equal(await outcome(page, "A"), "accepted");
  assert.ok((await read()) < initial);
  assert.ok(
    await end.evaluate((element) => element === document.activeElement),
    "focus stays on the handle",
  );
});

test("on a phone the pause is dragged by touch", async (t) => {
  const page = await open(t, { viewport: PHONE, hasTouch: true, isMobile: true });
  const handle = page.getByTestId(`${PAUSE}-end`);
  await handle.scrollIntoViewIfNeeded();
  const by = await shorteningOffset(page);
  await swipe(page, await center(handle), by);
  assert.equal(await outcome(page, "A"), "accepted");
});

test("the URL selects a gallery variant", async (t) => {
  const page = await open(t, { query: "?scenario=paused-holder&variant=fencing%20off" });
  assert.equal(await verdict(page), "violated");
});
