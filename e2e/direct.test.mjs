// Dragging messages, steps and faults; zooming and panning.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { idle, useBrowser } from "./support/browser.mjs";
import { drag, center, outcome, press, reveal, pixelsPerSecond, verdict } from "./support/leaseline.mjs";

const open = useBrowser();
const fill = async (page, testId, value) => {
  await page.getByTestId(testId).fill(value);
  await page.getByTestId(testId).press("Enter");
  await idle(page);
};
/** Returns the time at which a client's write was accepted or rejected, in seconds. */
const decisionTime = async (page, client) => {
  await press(page, "open-events");
  const rows = await page.getByTestId("event-table").locator("tbody tr").allInnerTexts();
  const row = rows.find((text) => new RegExp(`(accepts|rejects|refuses) ${client}’s write`, "i").test(text));
  assert.ok(row, `no decision about ${client}'s write in ${rows.join("\n")}`);
  return Number.parseFloat(row);
};

test("dragging an arrowhead delays the message, and one undo reverts it", async (t) => {
  const page = await open(t);
  const scale = await pixelsPerSecond(page, "pause-A-1", 11);
  const before = await decisionTime(page, "B");
  await drag(page, page.getByTestId("head-B.write#1"), { x: 2 * scale.x, y: 0 });
  assert.equal(await decisionTime(page, "B"), before + 2);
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
  const head = page.getByTestId("head-A.write#1");
  await head.click({ force: true });
  await idle(page);
  await fill(page, "message-delay", "4");
  assert.equal(await verdict(page), "violated", "the network has delayed it past expiry");
  await press(page, "undo");
  assert.equal(await verdict(page), "safe");
});

test("a message can be dropped or duplicated", async (t) => {
  const page = await open(t);
  await page.getByTestId("head-B.write#1").click({ force: true });
  await idle(page);
  await press(page, "message-lost");
  assert.equal(await outcome(page, "B"), null, "it never arrived");
  await press(page, "undo");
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
  assert.equal(await page.getByTestId("step-work-before").inputValue(), "3.4");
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

test("inserts and removes a step", async (t) => {
  const page = await open(t);
  const before = await decisionTime(page, "B");
  await page.getByTestId("hold-B-3").click({ force: true });
  await idle(page);
  await press(page, "step-insert");
  assert.equal(await decisionTime(page, "B"), before + 1);
  await press(page, "step-remove");
  await press(page, "undo");
  await press(page, "undo");
  assert.equal(await decisionTime(page, "B"), before);
});

test("adds, moves, resizes and deletes a partition", async (t) => {
  const page = await open(t);
  const scale = await pixelsPerSecond(page, "pause-A-1", 11);
  await page.locator(".chain button").first().click();
  await page.getByTestId("add").selectOption("partition");
  await idle(page);
  const bar = page.getByTestId("fault-1");
  assert.equal(await bar.count(), 1);
  assert.equal(await page.getByTestId("fault-start").inputValue(), "0.5", "at the playhead");
  await drag(page, bar.locator("[data-grip=body]"), { x: 2 * scale.x, y: 0 });
  assert.equal(await page.getByTestId("fault-start").inputValue(), "2.5");
  await drag(page, bar.locator("[data-grip=end]"), { x: 3 * scale.x, y: 0 });
  assert.equal(await page.getByTestId("fault-length").inputValue(), "5");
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
  await page.locator(".chain button").first().click();
  await page.getByTestId("add").selectOption("crash");
  await idle(page);
  await page.getByTestId("add").selectOption("restart-without-state");
  await idle(page);
  assert.equal(await page.getByTestId("fault-1").count(), 1);
  assert.equal(await page.getByTestId("fault-2").count(), 1);
  await press(page, "fault-remove");
  assert.equal(await page.getByTestId("fault-2").count(), 0);
});

test("pins a pause to a step and unpins it", async (t) => {
  const page = await open(t);
  await reveal(page, "pause-pin");
  await page.getByTestId("pause-pin").selectOption("check#1");
  await idle(page);
  assert.equal(await outcome(page, "A"), "rejected");
  await fill(page, "pause-start", "1");
  assert.equal(await page.getByTestId("pause-pin").inputValue(), "");
  await press(page, "undo");
  assert.equal(await page.getByTestId("pause-pin").inputValue(), "check#1");
  await page.getByTestId("pause-clock").selectOption("stops");
  await idle(page);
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
  await page.getByTestId("playhead").focus();
  await page.keyboard.press("+");
  await idle(page);
  assert.equal(await page.getByTestId("fit").count(), 1);
  await press(page, "pan-back");
  await page.getByTestId("playhead").focus();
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
    const [from, to] = [await center(page.getByTestId("hold-B-1")), await center(page.getByTestId("hold-B-3"))];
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
