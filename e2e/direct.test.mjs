// Dragging messages, steps and faults; zooming and panning.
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
  pixelsPerSecond,
  place,
  press,
  select,
  verdict,
} from "./support/leaseline.mjs";

const open = useBrowser();
/** Returns the time at which a client's write was accepted or rejected, in seconds. */
const decisionTime = async (page, client) => {
  const entry = page.getByTestId("writes").getByRole("button", { name: ` ${client}, token` });
  return Number(/at ([\d.]+)/.exec(await entry.innerText())[1]);
};

test("dragging a write's mark delays it, and one undo reverts it", async (t) => {
  const page = await open(t);
  const scale = await pixelsPerSecond(page, "pause-A-1", 11);
  const before = await decisionTime(page, "B");
  await drag(page, page.getByTestId("head-B.write#1"), { x: 2 * scale.x, y: 0 });
  assert.equal(await decisionTime(page, "B"), before + 2);
  await select(page, "head-B.write#1");
  assert.equal(await page.getByTestId("message-delay").inputValue(), "2");
  await press(page, "undo");
  assert.equal(await decisionTime(page, "B"), before);
});

test("a long network delay makes a write stale without any pause", async (t) => {
  const page = await open(t, { query: "?scenario=paused-holder&variant=fencing%20off" });
  await page.getByTestId("pause-A-1-body").focus();
  await page.keyboard.press("Delete");
  await idle(page);
  assert.equal(await verdict(page), "safe");
  await select(page, "head-A.write#1");
  await fill(page, "message-delay", "4");
  assert.equal(await verdict(page), "violated", "the network has delayed it past expiry");
  await press(page, "undo");
  assert.equal(await verdict(page), "safe");
});

test("a message can be dropped or duplicated", async (t) => {
  const page = await open(t);
  await select(page, "head-B.write#1");
  await press(page, "message-lost");
  assert.equal(await outcome(page, "B"), null, "it never arrived");
  await press(page, "undo");
  await select(page, "head-B.write#1");
  await press(page, "message-again");
  assert.equal(await page.getByTestId("message-B.write#1.again").count(), 1);
  await press(page, "undo");
  assert.equal(await page.getByTestId("message-B.write#1.again").count(), 0);
});

test("dragging a write later extends the preceding work", async (t) => {
  const page = await open(t);
  const scale = await pixelsPerSecond(page, "pause-A-1", 11);
  const before = await decisionTime(page, "B");
  await drag(page, page.getByTestId("hold-B-3"), { x: 3 * scale.x, y: 0 });
  assert.equal(await decisionTime(page, "B"), before + 3);
  await select(page, "name-B");
  assert.equal(await page.getByTestId("step-2-length").inputValue(), "3.4");
  await press(page, "undo");
  assert.equal(await decisionTime(page, "B"), before);
});

test("Escape cancels a drag", async (t) => {
  const page = await open(t);
  const before = await decisionTime(page, "B");
  const from = await center(page.getByTestId("hold-B-3"));
  await page.mouse.move(from.x, from.y);
  await page.mouse.down();
  await page.mouse.move(from.x + 120, from.y, { steps: 4 });
  await idle(page);
  await page.keyboard.press("Escape");
  await idle(page);
  await page.mouse.up();
  await idle(page);
  assert.equal(await decisionTime(page, "B"), before);
  assert.ok(await page.getByTestId("undo").isDisabled());
});

test("a client's steps are changed and removed in its popover", async (t) => {
  const page = await open(t);
  const before = await decisionTime(page, "B");
  await select(page, "name-B");
  await fill(page, "step-2-length", "1.4");
  assert.equal(await decisionTime(page, "B"), before + 1);
  await page.getByTestId("step-remove").nth(1).click();
  await idle(page);
  assert.equal(await decisionTime(page, "B"), before - 0.4);
  await press(page, "undo");
  await press(page, "undo");
  assert.equal(await decisionTime(page, "B"), before);
});

test("dragging the circle at the start of a line moves the client's start", async (t) => {
  const page = await open(t);
  const scale = await pixelsPerSecond(page, "pause-A-1", 11);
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

test("crashes and lock service faults appear on their lanes", async (t) => {
  const page = await open(t);
  await place(page, "crash", "B", 5);
  await place(page, "restart-without-state", "B", 18);
  assert.equal(await page.getByTestId("fault-1").count(), 1);
  assert.equal(await page.getByTestId("fault-2").count(), 1);
  await press(page, "remove");
  assert.equal(await page.getByTestId("fault-2").count(), 0);
});

test("a slow link and a clock jump are added, selected and removed", async (t) => {
  const page = await open(t);
  const drawing = () => page.getByTestId("timeline").textContent();
  for (const [tool, field, label] of [
    ["slow", "fault-start", /slow/i],
    ["clock-jump", "jump-at", /clock/i],
  ]) {
    await place(page, tool, "B", 6);
    assert.equal(Number.parseFloat(await page.getByTestId(field).inputValue()), 6, tool);
    assert.match(await drawing(), label);
    await press(page, "remove");
    assert.doesNotMatch(await drawing(), label);
  }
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
  await page.evaluate((text) => {
    const clipboardData = new DataTransfer();
    clipboardData.setData("text/plain", text);
    document.body.dispatchEvent(new ClipboardEvent("paste", { bubbles: true, clipboardData }));
  }, JSON.stringify(scenario));
  await idle(page);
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

test("enters and leaves presentation mode", async (t) => {
  const page = await open(t);
  await press(page, "present");
  assert.ok(await page.getByTestId("presentation").isVisible());
  assert.equal(await page.getByTestId("event-table").count(), 0);
  await press(page, "fencing");
  assert.equal(await verdict(page), "violated");
  await press(page, "leave");
  assert.equal(await page.getByTestId("event-table").count(), 1);
});
