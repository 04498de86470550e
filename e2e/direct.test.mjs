// Dragging pauses, messages, steps and faults; zooming and panning.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { idle, useBrowser } from "./support/browser.mjs";
import { mouse } from "./support/input.mjs";
import {
  center,
  choose,
  deselect,
  drag,
  fill,
  outcome,
  paste,
  pixelsPerSecond,
  place,
  placeAndSelect,
  press,
  select,
} from "./support/leaseline.mjs";

const open = useBrowser();
/** Returns the time at which a client's write was accepted or rejected, in seconds. */
const decisionTime = async (page, client) => {
  if (await page.getByTestId("code-panel").isVisible()) await press(page, "open-writes");
  const row = page.getByTestId("write-row").filter({ hasText: `${client} writes` });
  return Number.parseFloat(await row.first().locator(".time").innerText());
};

test("shortening the pause gets the late write accepted during the drag", async (t) => {
  const page = await open(t);
  const headline = () => page.getByTestId("verdict").innerText();
  const before = await headline();
  assert.equal(await outcome(page, "A"), "rejected");
  assert.equal(await outcome(page, "B"), "accepted");
  for (const part of ["lane-A", "lane-B", "lane-service", "lane-storage", "message-A.write#1"]) {
    assert.ok(await page.getByTestId(part).first().isVisible(), part);
  }

  // A pauses at 4.2 s for 11 s. If the pause is 8 s shorter, A resumes before its lease expires.
  const scale = await pixelsPerSecond(page, "pause-A-1", 11);
  await drag(page, page.getByTestId("pause-A-1-end"), { x: -8 * scale.x, y: 0 }, async () => {
    assert.equal(await outcome(page, "A"), "accepted", "before the button is released");
    assert.notEqual(await headline(), before);
  });
  assert.equal(await outcome(page, "A"), "accepted");
  await press(page, "undo");
  assert.equal(await headline(), before, "one undo reverts the whole drag");
  await press(page, "redo");
  assert.equal(await outcome(page, "A"), "accepted");
});

test("a write is delayed by a drag, and delayed, dropped or duplicated in its code", async (t) => {
  const page = await open(t);
  const scale = await pixelsPerSecond(page, "pause-A-1", 11);
  const before = await decisionTime(page, "B");
  await drag(page, page.getByTestId("head-B.write#1"), { x: 2 * scale.x, y: 0 });
  assert.equal(await decisionTime(page, "B"), before + 2);
  await select(page, "head-B.write#1");
  assert.equal(await page.getByTestId("message-delay").inputValue(), "2");
  await fill(page, "message-delay", "1");
  assert.equal(await decisionTime(page, "B"), before + 1);
  await press(page, "message-again");
  assert.equal(await page.getByTestId("message-B.write#1.again").count(), 1);
  await press(page, "undo");
  assert.equal(await page.getByTestId("message-B.write#1.again").count(), 0);
  await select(page, "head-B.write#1");
  await press(page, "message-dropped");
  assert.equal(await outcome(page, "B"), null, "it never arrived");
});

test("a client's start and steps are dragged, and changed or removed in its popover", async (t) => {
  const page = await open(t);
  const scale = await pixelsPerSecond(page, "pause-A-1", 11);
  const before = await decisionTime(page, "B");
  await drag(page, page.getByTestId("hold-B-3"), { x: 3 * scale.x, y: 0 });
  await select(page, "name-B");
  assert.equal(await page.getByTestId("step-2-value").inputValue(), "3.4", "the work grows");
  await fill(page, "step-2-value", "1.4");
  assert.equal(await decisionTime(page, "B"), before + 1);
  await select(page, "name-B");
  await page.getByTestId("step-2").getByRole("button").click();
  await press(page, "step-remove");
  assert.equal(await decisionTime(page, "B"), before - 0.4);

  await drag(page, page.getByTestId("hold-B-1"), { x: 2 * scale.x, y: 0 });
  await select(page, "name-B");
  assert.equal(await page.getByTestId("client-starts").inputValue(), "3.7");
});

test("writes and reads are added and removed on the timeline", async (t) => {
  const page = await open(t, { query: "?scenario=paused-holder&variant=no%20pause" });
  for (const [kind, added] of [
    ["write", "head-A.write#2"],
    ["read", "head-A.read#1"],
  ]) {
    await place(page, kind, "A", 2);
    assert.equal(await page.getByTestId(added).count(), 1, kind);
    await select(page, `head-A.${kind}#1`);
    await press(page, "remove");
    assert.equal(await page.getByTestId(added).count(), 0, kind);
  }
  assert.equal(await outcome(page, "A"), "accepted", "the original write remains");
});

test("adds, moves, resizes and deletes a partition", async (t) => {
  const page = await open(t);
  const scale = await pixelsPerSecond(page, "pause-A-1", 11);
  const bar = page.getByTestId("fault-1");
  const times = async () => {
    await select(page, "fault-1");
    const values = await Promise.all(
      ["fault-start", "fault-length"].map((id) => page.getByTestId(id).inputValue()),
    );
    await deselect(page);
    return values.map(Number);
  };
  await press(page, "tool-partition");
  await mouse.draw(page, "B", 3, 5);
  assert.deepEqual(await times(), [3, 2]);
  await drag(page, bar.locator("[data-grip=body]"), { x: 2 * scale.x, y: 0 });
  assert.deepEqual(await times(), [5, 2]);
  await drag(page, bar.locator("[data-grip=end]"), { x: 3 * scale.x, y: 0 });
  assert.deepEqual(await times(), [5, 5]);
  assert.equal(await bar.getAttribute("tabindex"), "0", "the keyboard reaches it");
  await bar.focus();
  await page.keyboard.press("Delete");
  await idle(page);
  assert.equal(await bar.count(), 0);
  for (let n = 0; n < 4; n++) await press(page, "undo");
  assert.ok(await page.getByTestId("undo").isDisabled(), "each was one step");
});

test("each other kind of fault is added, selected and removed", async (t) => {
  const page = await open(t);
  const drawing = () => page.getByTestId("timeline").textContent();
  for (const [tool, field, label] of [
    ["crash", "fault-start", /crashes/],
    ["restart-without-state", "fault-start", /restart/],
    ["slow", "fault-start", /slow/i],
    ["clock-jump", "jump-at", /clock/i],
  ]) {
    await placeAndSelect(page, tool, "B", 6);
    if (tool === "clock-jump") await select(page, "control-clients-1-clock-steps-0-by");
    assert.equal(Number.parseFloat(await page.getByTestId(field).inputValue()), 6, tool);
    assert.match(await drawing(), label);
    await press(page, "remove");
    assert.doesNotMatch(await drawing(), label);
  }

  await placeAndSelect(page, "crash", "B", 6);
  await press(page, "fault-clean");
  assert.match(await drawing(), /shuts down/);
});

test("pins a pause to a step and unpins it", async (t) => {
  const page = await open(t);
  await select(page, "pause-A-1-body");
  await choose(page, "pause-pin", "check#1");
  assert.equal(await outcome(page, "A"), "rejected");
  await fill(page, "pause-start", "1");
  assert.equal(await page.getByTestId("pause-pin").inputValue(), "");
  await press(page, "undo");
  await select(page, "pause-A-1-body");
  assert.equal(await page.getByTestId("pause-pin").inputValue(), "check#1");
  await choose(page, "pause-clock", "stops");
  assert.equal(await page.getByTestId("pause-clock").inputValue(), "stops");
});

test("zooms, pans and fits the time axis", async (t) => {
  const page = await open(t);
  const scale = async () => (await pixelsPerSecond(page, "pause-A-1", 11)).x;
  const fittedScale = await scale();
  const at = await center(page.getByTestId("pause-A-1-body"));
  await page.mouse.move(at.x, at.y);
  await page.keyboard.down("Control");
  await page.mouse.wheel(0, -70);
  await page.keyboard.up("Control");
  await idle(page);
  assert.ok((await scale()) > fittedScale * 1.2);
  await press(page, "fit");
  assert.ok(Math.abs((await scale()) - fittedScale) < 0.2);
  await page.keyboard.press("Escape");
  await page.getByTestId("time-axis").focus();
  await page.keyboard.press("+");
  await idle(page);
  assert.equal(await page.getByTestId("fit").count(), 1);
  await press(page, "pan-back");
  await page.keyboard.press("Escape");
  await page.getByTestId("time-axis").focus();
  await page.keyboard.press("0");
  await idle(page);
  assert.equal(await page.getByTestId("fit").count(), 0);
  await page.mouse.wheel(0, 200);
  await idle(page);
  assert.equal(await page.getByTestId("fit").count(), 0, "a wheel alone scrolls the page");
});

test("long idle periods can be collapsed", async (t) => {
  const page = await open(t);
  const scenario = JSON.parse(readFileSync("scenarios/paused-holder.json", "utf8"));
  scenario.until = "1830s";
  scenario.clients[0].pauses[0].for = "1800s";
  delete scenario.expect;
  delete scenario.variants;
  await paste(page, JSON.stringify(scenario));
  assert.equal(await page.getByTestId("collapse").count(), 1);
  const distance = async () => {
    const [from, to] = [
      await center(page.getByTestId("hold-B-1")),
      await center(page.getByTestId("hold-B-3")),
    ];
    return to.x - from.x;
  };
  const before = await distance();
  await press(page, "collapse");
  assert.ok((await distance()) > 10 * before, "the active period expands");
  assert.match(await page.getByTestId("timeline").innerHTML(), /class="break"/);
});
