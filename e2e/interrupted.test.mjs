// The dragged or focused element disappears or moves.
import assert from "node:assert/strict";
import { test } from "node:test";
import { idle, useBrowser } from "./support/browser.mjs";
import {
  center,
  drag,
  openExample,
  place,
  press,
  seconds,
  select,
  setPauseLength,
} from "./support/leaseline.mjs";

const open = useBrowser();
const focused = (page) => page.evaluate(() => document.activeElement?.dataset.testid);

test("switching scenarios works regardless of the selection", async (t) => {
  const page = await open(t, { query: "?scenario=one-identity-two-processes" });
  await openExample(page, "paused-holder");
  await select(page, "pause-A-1-body");
  await page.evaluate(() => history.go(-2));
  await page.waitForFunction(() => location.search.includes("one-identity"));
  await idle(page);
  assert.ok(await page.getByTestId("timeline").isVisible());
  assert.equal(await page.getByTestId("selected").count(), 0);
});

test("Escape cancels dragging an unselected pause, which keeps keyboard focus", async (t) => {
  const page = await open(t);
  await select(page, "head-B.write#1");
  const body = page.getByTestId("pause-A-1-body");
  const initial = await body.getAttribute("aria-valuenow");
  await drag(page, body, { x: 60, y: 0 }, async () => {
    assert.notEqual(await body.getAttribute("aria-valuenow"), initial);
    await page.keyboard.press("Escape");
    await idle(page);
  });
  assert.equal(await body.getAttribute("aria-valuenow"), initial);
  assert.ok(await page.getByTestId("undo").isDisabled(), "there is nothing to undo");
  assert.equal(await focused(page), "pause-A-1-body");
  await page.keyboard.press("ArrowLeft");
  await idle(page);
  assert.notEqual(await body.getAttribute("aria-valuenow"), initial);
});

test("a layout change cancels a drag", async (t) => {
  const page = await open(t, { query: "?scenario=paused-holder&view=detailed" });
  const end = page.getByTestId("pause-A-1-end");
  const at = await center(end);
  await page.mouse.move(at.x, at.y);
  await page.mouse.down();
  await page.mouse.move(at.x - 60, at.y);
  await page.mouse.move(at.x - 120, at.y);
  await idle(page);
  await page.setViewportSize({ width: 600, height: 900 });
  await page.waitForFunction(
    () => document.querySelector('[data-testid="timeline"]').width.baseVal.value <= 600,
  );
  // The drag is canceled in an effect, which can run later than the render.
  await idle(page);
  await page.mouse.up();
  await idle(page);
  assert.equal(await end.getAttribute("aria-valuenow"), "15.2");
});

test("navigating back to another scenario cancels a drag", async (t) => {
  const page = await open(t, { query: "?scenario=billing-twice" });
  const length = () => page.getByTestId("pause-cron-1-1-end").getAttribute("aria-valuenow");
  const original = await length();
  await openExample(page, "paused-holder");
  const at = await center(page.getByTestId("pause-A-1-end"));
  await page.mouse.move(at.x, at.y);
  await page.mouse.down();
  await page.mouse.move(at.x - 60, at.y);
  await idle(page);
  await page.evaluate(() => history.go(-2));
  await page.getByTestId("lane-cron-1").waitFor();
  await page.mouse.move(at.x - 120, at.y);
  await page.mouse.up();
  await idle(page);
  assert.equal(await length(), original);
});

test("Delete removes a newly added pause", async (t) => {
  const page = await open(t);
  await place(page, "pause", "A", 18);
  assert.equal(await page.getByTestId("pause-A-2").count(), 1);
  await page.keyboard.press("Delete");
  await idle(page);
  assert.equal(await page.getByTestId("pause-A-2").count(), 0);
  assert.equal(await page.getByTestId("pause-A-1").count(), 1);
});

test("focus moves to the drawing when zooming hides the focused item", async (t) => {
  const page = await open(t);
  await page.getByTestId("pause-A-1-end").focus();
  await page.keyboard.press("m");
  await idle(page);
  for (let n = 0; n < 3; n += 1) {
    await page.keyboard.press("+");
    await idle(page);
  }
  assert.ok(await page.evaluate(() => document.activeElement.closest(".stage") !== null));
  const zoomed = await page.getByTestId("timeline").textContent();
  await page.keyboard.press("0");
  await idle(page);
  assert.notEqual(await page.getByTestId("timeline").textContent(), zoomed);
});

test("the current event's time and number match the event table", async (t) => {
  const page = await open(t, { query: "?scenario=paused-holder&t=15.3s" });
  const line = async () => (await page.locator(".now").innerText()).replace(/\s+/g, " ");
  await press(page, "open-story");
  await press(page, "all-events");
  const rows = await page.getByTestId("event-table").locator(".time").allInnerTexts();
  const times = [...new Set(rows)];
  const assertConsistent = async () => {
    const [, time, n] = (await line()).match(/^([\d.]+ s) .* event (\d+) of \d+$/) ?? [];
    assert.equal(times[Number(n) - 1]?.replace(/\s/g, " "), time, await line());
  };
  await assertConsistent();
  const axis = await center(page.getByTestId("playhead"));
  await page.mouse.click(axis.x - 73, axis.y);
  await page.mouse.move(5, 5);
  await idle(page);
  await assertConsistent();
  await page.locator(".event-list button").first().click();
  await idle(page);
  await assertConsistent();
});

test("a fault added at the playhead starts at a rounded time", async (t) => {
  const page = await open(t);
  await press(page, "tool-crash");
  const axis = await center(page.getByTestId("time-axis"));
  await page.mouse.click(axis.x - 73, axis.y);
  await idle(page);
  const playhead = await seconds(page, "playhead");
  await page.getByTestId("line-B").press("Enter");
  await idle(page);

  await select(page, "fault-1");
  const shown = await page.getByTestId("fault-start").inputValue();
  assert.match(shown, /^\d+(\.\d)?$/);
  assert.ok(Math.abs(shown - playhead) <= 0.05, shown);
});

test("an out-of-range number shows the range and reverts partial input", async (t) => {
  const page = await open(t);
  await select(page, "pause-A-1-body");
  const field = page.getByTestId("pause-length");
  await field.focus();
  await field.fill("");
  await field.pressSequentially("2592001");
  await idle(page);
  assert.match(await page.locator(".allowed:visible").innerText(), /from [\d.]+ up to 30 days/);
  await field.press("Enter");
  await field.blur();
  await idle(page);
  assert.equal(await field.inputValue(), "11");
  assert.equal(await page.getByTestId("pause-A-1-end").getAttribute("aria-valuenow"), "15.2");
  assert.equal(await page.getByTestId("undo").isDisabled(), true);

  await field.fill("0");
  await idle(page);
  assert.equal(await field.getAttribute("aria-invalid"), "true", "too short");
});

test("a pause that outlasts the run is labeled with its full duration", async (t) => {
  const page = await open(t);
  await setPauseLength(page, "40");
  assert.match(await page.getByTestId("timeline").textContent(), /\b40(\.0)?\ss/);
  assert.match(await page.getByTestId("pause-A-1-body").getAttribute("aria-valuetext"), /lasts 40/);
});
