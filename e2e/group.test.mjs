// Replica groups: pauses, clock drift, partitions and read modes.
import assert from "node:assert/strict";
import { test } from "node:test";
import { idle, useBrowser } from "./support/browser.mjs";
import { mouse } from "./support/input.mjs";
import {
  deselect,
  drag,
  fill,
  period,
  pixelsPerSecond,
  placeAndSelect,
  pointAt,
  press,
  seconds,
  select,
  verdict,
} from "./support/leaseline.mjs";

const open = useBrowser();

/** Opens a scenario of the gallery with a group of replicas. */
async function openGroup(t, name, { view = "simple", ...options } = {}) {
  const page = await open(t, { query: `?scenario=${name}&view=${view}`, ...options });
  await page.getByTestId("group-settings").waitFor();
  return page;
}

test("a shorter leader pause, a quorum read or an earlier read prevents the stale read", async (t) => {
  const page = await openGroup(t, "leader-paused");
  assert.equal(await verdict(page), "harmful");
  const scale = await pixelsPerSecond(page, "pause-A-1", 1.3975);
  await drag(page, page.getByTestId("pause-A-1-end"), { x: -0.5 * scale.x, y: 0 }, async () => {
    assert.equal(await verdict(page), "harmless", "while dragging");
  });
  await press(page, "undo");
  assert.equal(await verdict(page), "harmful");
  await page.getByTestId("reads").selectOption("read-index");
  await idle(page);
  assert.equal(await verdict(page), "harmless");
  await press(page, "undo");
  await drag(page, page.getByTestId("hold-reader-1"), { x: -0.4 * scale.x, y: 0 });
  assert.equal(await verdict(page), "harmless", "sent at 1.1 s; confirmed at 1.24 s");
});

test("a faster follower clock makes the read stale", async (t) => {
  const page = await openGroup(t, "drift-within-allowance", { searches: true });
  assert.equal(await verdict(page), "harmless");
  await select(page, "name-B");
  await fill(page, "clock-speed", "130");
  assert.equal(await verdict(page), "harmful");
  await press(page, "check-design");
  await page.getByTestId("ways").waitFor();
  assert.equal(
    await page.getByTestId("ways").getByTestId("way").count(),
    5,
    "one row per read mode",
  );
});

test("a replica's pause is added by a click or a key, and removed", async (t) => {
  const page = await openGroup(t, "drift-within-allowance");
  const pause = page.getByTestId("pause-B-1");
  await placeAndSelect(page, "pause", "B", 0.1);
  await fill(page, "pause-length", "0.3");
  const [start, end] = await period(page, "pause-B-1");
  assert.equal((end - start).toFixed(3), "0.300");
  await press(page, "remove");
  assert.equal(await pause.count(), 0);
  await page.getByTestId("line-B").press("p");
  await idle(page);
  assert.equal(await pause.count(), 1);
  await page.getByTestId("pause-B-1-body").press("Delete");
  await idle(page);
  assert.equal(await pause.count(), 0);
});

test("dragging a promise's end changes the clock rate, and dragging the lease's end shortens it", async (t) => {
  const page = await openGroup(t, "drift-within-allowance");
  assert.equal(await verdict(page), "harmless");
  const scale = (await pointAt(page, "A", 1)).x - (await pointAt(page, "A", 0)).x;
  const value = async (tab, field) => {
    await press(page, "code");
    await press(page, tab);
    const percent = await page.getByTestId(field).inputValue();
    return percent;
  };
  await drag(page, page.getByTestId("scale-end-B"), { x: -0.18 * scale, y: 0 }, async () => {
    assert.equal(await verdict(page), "harmful", "while dragging");
  });
  const faster = Number(await value("tab-B", "clock-speed")) - 100;
  assert.ok(faster > 25 && faster < 35, `${faster} %`);
  await drag(page, page.getByTestId("scale-end-A"), { x: -0.2 * scale, y: 0 });
  assert.ok(Number(await value("tab-Group", "allowance")) > 30);
  assert.equal(
    await verdict(page),
    "harmless",
    "a lease that allows for the drift expires in time",
  );
});

test("Ctrl+Z undoes an edit in a duration field, and the search result updates", async (t) => {
  const page = await openGroup(t, "leader-paused", { searches: true });
  const field = page.getByTestId("election-timeout");
  await field.fill("3");
  await field.press("Enter");
  await idle(page);
  assert.equal(await verdict(page), "harmless");
  await field.press("ControlOrMeta+z");
  await idle(page);
  assert.equal(await field.inputValue(), "1");
  assert.equal(await verdict(page), "harmful");
  await page.locator("[data-testid=answer][data-answer=unprotected]").waitFor();
});

test("a pause dropped near the lease check snaps to just after it", async (t) => {
  const page = await openGroup(t, "leader-paused");
  const scale = await pixelsPerSecond(page, "pause-A-1", 1.3975);
  const start = () => seconds(page, "pause-A-1-start");
  await drag(page, page.getByTestId("pause-A-1-body"), { x: 0.1 * scale.x, y: 0 });
  assert.equal(await start(), 0.35);
  await drag(page, page.getByTestId("pause-A-1-body"), { x: -0.09 * scale.x, y: 0 });
  assert.equal(await start(), 0.2525);
});

test("adds, drags and removes a leader transfer", async (t) => {
  const page = await openGroup(t, "leader-paused");
  const mark = page.getByTestId("transfer-1");
  await placeAndSelect(page, "transfer", "B", 0.05);
  await fill(page, "transfer-at", "0.1");
  await deselect(page);
  await mouse.shift(page, mark, 0.05);
  await select(page, "transfer-1");
  const moved = Number(await page.getByTestId("transfer-at").inputValue());
  assert.ok(moved > 0.1 && moved < 0.2, `${moved}`);
  await press(page, "remove");
  assert.equal(await mark.count(), 0);
});

test("a partition is dragged with Messages on, and the legend explains the marks", async (t) => {
  const page = await openGroup(t, "fast-follower-clock", { view: "detailed" });
  assert.equal(await verdict(page), "harmful");
  await mouse.shift(page, page.getByTestId("fault-2").locator("[data-grip=body]"), 0.5);
  assert.equal(await verdict(page), "harmless");
  await press(page, "key");
  assert.match(await page.getByTestId("legend").innerText(), /lease or promise/);
});
