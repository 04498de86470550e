// Replica groups: pauses, clock drift, partitions and read modes.
import assert from "node:assert/strict";
import { test } from "node:test";
import { idle, PHONE, useBrowser } from "./support/browser.mjs";
import { touch } from "./support/input.mjs";
import { drag, center, press, pixelsPerSecond, verdict } from "./support/leaseline.mjs";

const open = useBrowser();

/** Opens a scenario of the gallery with a group of replicas. */
async function openGroup(t, name, options) {
  const page = await open(t, { query: `?scenario=${name}`, ...options });
  await page.getByTestId("group").waitFor();
  return page;
}

test("a shorter leader pause or a quorum read prevents the stale read", async (t) => {
  const page = await openGroup(t, "leader-paused");
  assert.equal(await verdict(page), "violated");
  const scale = await pixelsPerSecond(page, "pause-A-1", 1.3975);
  await drag(page, page.getByTestId("pause-A-1-end"), { x: -0.5 * scale.x, y: 0 }, async () => {
    assert.equal(await verdict(page), "safe", "while dragging");
  });
  await press(page, "undo");
  assert.equal(await verdict(page), "violated");
  await page.getByTestId("reads").selectOption("read-index");
  await idle(page);
  assert.equal(await verdict(page), "safe");
});

test("on a phone time runs down, and the leader's pause is dragged by touch", async (t) => {
  const page = await openGroup(t, "leader-paused", { viewport: PHONE, hasTouch: true, isMobile: true });
  assert.equal(await verdict(page), "violated");
  const scale = await pixelsPerSecond(page, "pause-A-1", 1.3975);
  assert.ok(scale.y > 100 && Math.abs(scale.x) < 1, `a second is ${scale.x}, ${scale.y}`);
  // A tap selects it, so that swiping can scroll.
  await touch.press(page, page.getByTestId("pause-A-1-body"));
  await touch.drag(page, page.getByTestId("pause-A-1-end"), -0.5, scale);
  assert.equal(await verdict(page), "safe");
});

test("a faster follower clock makes the read stale", async (t) => {
  const page = await openGroup(t, "drift-within-allowance");
  assert.equal(await verdict(page), "safe");
  const clock = page.getByRole("slider", { name: /^B’s clock/ });
  await clock.fill("30");
  await idle(page);
  assert.equal(await verdict(page), "violated");
  assert.equal(await page.getByTestId("ways").getByTestId("way").count(), 5, "one row per read mode");
});

test("adds and removes a replica's pause by mouse, keyboard and menu", async (t) => {
  const page = await openGroup(t, "drift-within-allowance");
  const pause = page.getByTestId("pause-B-1");
  const lane = await center(page.getByTestId("lane-B"));
  await page.mouse.dblclick(lane.x, lane.y);
  await idle(page);
  assert.equal(await pause.count(), 1);
  await page.getByTestId("pause-B-1-body").focus();
  await page.keyboard.press("Delete");
  await idle(page);
  assert.equal(await pause.count(), 0);
  await page.getByTestId("add").selectOption("pause B");
  await idle(page);
  assert.equal(await pause.count(), 1);
  await page.getByTestId("pause-length").fill("0.3");
  await page.getByTestId("pause-length").press("Enter");
  await idle(page);
  await press(page, "pause-remove");
  assert.equal(await pause.count(), 0);
  await page.getByTestId("playhead").focus();
  await page.keyboard.press("p");
  await idle(page);
  assert.equal(await page.locator("[data-testid^=pause-][data-testid$=-body]").count(), 1);
});

test("a read that is sent before the newer value was confirmed may miss it", async (t) => {
  const page = await openGroup(t, "leader-paused");
  const scale = await pixelsPerSecond(page, "pause-A-1", 1.3975);
  const handle = page.getByTestId("hold-reader-1");
  await drag(page, handle, { x: -0.4 * scale.x, y: 0 });
  assert.equal(await verdict(page), "safe", "sent at 1.1 s; confirmed at 1.24 s");
  await press(page, "undo");
  assert.equal(await verdict(page), "violated");
  await page.getByTestId("election-timeout").fill("3");
  await idle(page);
  assert.equal(await verdict(page), "safe", "no new leader is elected while A is paused");
});

test("delaying a partition prevents an election before the read", async (t) => {
  const page = await openGroup(t, "fast-follower-clock");
  assert.equal(await verdict(page), "violated");
  const width = await page.getByTestId("fault-2").evaluate((element) => element.getBoundingClientRect().width);
  // The cut lasts from 0.25 s to the end, at 1.4 s.
  const scale = width / 1.15;
  const pill = page.getByTestId("fault-2").locator(".pill");
  await drag(page, pill, { x: 0.5 * scale, y: 0 });
  assert.equal(await verdict(page), "safe");
  await press(page, "undo");
  assert.equal(await verdict(page), "violated");
});

test("dragging a promise's end changes the clock rate, and dragging the lease's end shortens it", async (t) => {
  const page = await openGroup(t, "drift-within-allowance");
  assert.equal(await verdict(page), "safe");
  // From 0.25 s to the end, at 1.4 s.
  const scale = await page.getByTestId("fault-2").evaluate((element) => element.getBoundingClientRect().width / 1.15);
  const value = (name) => page.getByRole("slider", { name }).inputValue();
  await drag(page, page.getByTestId("scale-end-B"), { x: -0.18 * scale, y: 0 }, async () => {
    assert.equal(await verdict(page), "violated", "while dragging");
  });
  const faster = Number(await value(/^B’s clock/));
  assert.ok(faster > 25 && faster < 35, `${faster} %`);
  await drag(page, page.getByTestId("scale-end-A"), { x: -0.2 * scale, y: 0 });
  assert.ok(Number(await value(/^drift allowance/)) > 30);
  assert.equal(await verdict(page), "safe", "a lease that allows for the drift expires in time");
});

test("Ctrl+Z undoes an edit in a duration field, and the search result updates", async (t) => {
  const page = await openGroup(t, "leader-paused", { searches: true });
  const field = page.getByTestId("election-timeout");
  await field.fill("3");
  await field.press("Enter");
  await idle(page);
  assert.equal(await verdict(page), "safe");
  await field.press("Control+z");
  await idle(page);
  assert.equal(await field.inputValue(), "1");
  assert.equal(await verdict(page), "violated");
  await page.locator("[data-testid=answer][data-answer=unsafe]").waitFor();
});

test("a pause dropped near the lease check snaps to just after it", async (t) => {
  const page = await openGroup(t, "leader-paused");
  const scale = await pixelsPerSecond(page, "pause-A-1", 1.3975);
  const start = () => page.getByTestId("pause-start").inputValue();
  await drag(page, page.getByTestId("pause-A-1-body"), { x: 0.1 * scale.x, y: 0 });
  assert.equal(await start(), "0.35");
  await drag(page, page.getByTestId("pause-A-1-body"), { x: -0.09 * scale.x, y: 0 });
  assert.equal(await start(), "0.2525");
});

test("the legend explains replica group marks", async (t) => {
  const page = await openGroup(t, "term-as-token");
  await press(page, "key");
  assert.match(await page.getByTestId("legend").innerText(), /lower terms are rejected/);
});

test("adds, drags and removes a leader transfer", async (t) => {
  const page = await openGroup(t, "leader-paused");
  await page.getByTestId("add").selectOption("transfer B");
  await idle(page);
  const at = page.getByTestId("transfer-at");
  const mark = page.getByTestId("transfer-1");
  // At the playhead A is paused.
  await at.fill("0.1");
  await at.press("Enter");
  await idle(page);
  const scale = await pixelsPerSecond(page, "pause-A-1", 1.3975);
  await drag(page, mark.locator(".pill"), { x: 0.05 * scale.x, y: 0 });
  const moved = Number(await at.inputValue());
  assert.ok(moved > 0.1 && moved < 0.2, `${moved}`);
  await press(page, "transfer-remove");
  assert.equal(await mark.count(), 0);
});
