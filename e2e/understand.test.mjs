// Explanations of a run: causes and effects, suggestions, comparisons, code and events.
import assert from "node:assert/strict";
import { test } from "node:test";
import { idle, PHONE, useBrowser } from "./support/browser.mjs";
import { drag, edit, center, outcome, press, reveal } from "./support/leaseline.mjs";

const open = useBrowser();
const highlighted = (page, role) => page.locator(`.stage [data-light="${role}"]`);

test("hovering over a mark describes it and highlights its causes and effects", async (t) => {
  const page = await open(t);
  const { x, y } = await center(page.getByTestId("head-A.write#1"));
  await page.mouse.move(x, y);
  await idle(page);
  assert.ok((await highlighted(page, "self").count()) > 0);
  assert.ok((await highlighted(page, "cause").count()) > 0);
  assert.equal(await page.getByTestId("step-A-5").getAttribute("data-light"), "cause", "the write step");
  assert.equal(await page.getByTestId("write-B-1").getAttribute("data-light"), null, "B's write is unrelated");
  assert.match(await page.getByTestId("current-event").innerText(), /write/i);
  await page.mouse.move(5, 5);
  await idle(page);
  assert.equal(await page.locator("[data-light]").count(), 0);
});

test("after a drag, highlighting is suppressed until the pointer leaves the handle", async (t) => {
  const page = await open(t);
  const handle = page.getByTestId("pause-A-1-end");
  await drag(page, handle, { x: -40, y: 0 });
  const { x, y } = await center(handle);
  await page.mouse.move(x + 1, y);
  await idle(page);
  assert.equal(await highlighted(page, "self").count(), 0);
  await page.mouse.move(5, 5);
  await page.mouse.move(x, y);
  await idle(page);
  assert.ok((await highlighted(page, "self").count()) > 0);
});

test("a click expands grouped requests, and Escape collapses them", async (t) => {
  const page = await open(t, { query: "?scenario=stop-before-expiry" });
  const shown = async () => {
    const names = await page.locator(".fold").evaluateAll((folds) => folds.map((element) => element.dataset.testid));
    return names.sort().join(" ");
  };
  assert.equal(await shown(), "fold-A fold-B fold-storage");
  await press(page, "fold-storage");
  assert.equal(await shown(), "fold-A fold-B");
  assert.equal(await page.locator("[data-testid^=write-A-]").count(), 11);
  await page.keyboard.press("Escape");
  await idle(page);
  assert.equal(await shown(), "fold-A fold-B fold-storage");
});

test("clicking a sentence in the causal chain highlights its marks", async (t) => {
  const page = await open(t);
  await page.locator(".chain button").last().click();
  await idle(page);
  assert.ok((await highlighted(page, "self").count()) > 0);
});

test("marks can be navigated chronologically and edited by keyboard", async (t) => {
  const page = await open(t);
  await page.getByTestId("playhead").focus();
  await page.keyboard.press("m");
  await idle(page);
  const first = await page.evaluate(() => document.activeElement.dataset.testid);
  await page.keyboard.press("m");
  await idle(page);
  const second = await page.evaluate(() => document.activeElement.dataset.testid);
  assert.notEqual(first, second);
  await page.keyboard.press("Shift+M");
  await idle(page);
  assert.equal(await page.evaluate(() => document.activeElement.dataset.testid), first);
  await page.getByTestId("hold-B-3").focus();
  await page.keyboard.press("]");
  await idle(page);
  assert.equal(await page.getByTestId("step-work-before").inputValue(), "0.5");
  await press(page, "undo");
  assert.equal(await page.getByTestId("step-work-before").inputValue(), "0.4");
});

test("a truncated run is flagged and can be extended", async (t) => {
  const page = await open(t);
  assert.equal(await page.getByTestId("cut-off").count(), 0);
  for (const [row, field, seconds] of [["Lock service", "ttl", "60"], ["Pause of A", "pause-length", "90"]]) {
    await edit(page, row);
    await page.getByTestId(field).fill(seconds);
    await page.getByTestId(field).press("Enter");
    await idle(page);
  }
  assert.match(await page.getByTestId("cut-off").innerText(), /cut off at 22(\.0)?\ss, before A and B/);
  await press(page, "run-on");
  assert.equal(await page.getByTestId("cut-off").count(), 0);
  assert.equal(await outcome(page, "A"), "rejected");
});

test("the code of each process shows the executing line with its values", async (t) => {
  const page = await open(t);
  await press(page, "open-code");
  const lines = await page.locator(".code .lit").allInnerTexts();
  assert.ok(lines.some((line) => /token < highest/.test(line) && /33 < 34/.test(line)), lines.join("\n"));
  await page.locator(".chain button").first().click();
  await idle(page);
  const now = await page.locator(".code .lit").allInnerTexts();
  assert.ok(now.some((line) => /token 33, holder A/.test(line)), now.join("\n"));
});

test("the event table can be filtered", async (t) => {
  const page = await open(t);
  await press(page, "open-events");
  const rows = () => page.getByTestId("event-table").locator("tbody tr").allInnerTexts();
  const all = await rows();
  await page.getByTestId("filter-kind").selectOption("storage");
  await idle(page);
  const storage = await rows();
  assert.ok(storage.length > 0 && storage.length < all.length);
  assert.ok(storage.every((row) => /accepted|rejected/.test(row)));
  await page.getByTestId("filter-kind").selectOption("pauses and faults");
  await idle(page);
  assert.deepEqual((await rows()).map((row) => /is paused|resumes/.test(row)), [true, true]);
  await page.getByTestId("filter-kind").selectOption("");
  await page.getByTestId("filter-process").selectOption("1");
  await idle(page);
  assert.ok((await rows()).every((row) => /Client\sB/.test(row)));
  await page.getByTestId("filter-process").selectOption("");
  await page.getByTestId("filter-text").fill("RESUMES");
  await idle(page);
  assert.deepEqual((await rows()).map((row) => /resumes/.test(row)), [true]);
  await page.getByTestId("filter-text").fill("");
  await idle(page);
  assert.deepEqual(await rows(), all);
});

test("compared runs share an axis, and their differences are marked", async (t) => {
  const page = await open(t);
  const compare = async (label) => {
    const options = page.getByTestId("compare").locator("option", { hasText: label });
    await page.getByTestId("compare").selectOption(await options.first().getAttribute("value"));
    await idle(page);
  };
  await compare(/^variant: .*fencing/i);
  const beside = page.getByTestId("beside");
  assert.equal(await beside.getByTestId("verdict").getAttribute("data-verdict"), "violated");
  const timelines = page.getByTestId("timeline");
  assert.equal(await timelines.count(), 2);
  assert.equal(await page.locator(".differs").count(), 2, "A's write, in both");
  const left = await timelines.evaluateAll((all) => all.map((element) => element.querySelector(".axis").getBoundingClientRect().left));
  assert.equal(left[0], left[1]);
  const { x, y } = await center(beside.getByTestId("write-B-1"));
  await page.mouse.move(x, y);
  await idle(page);
  assert.equal(await page.locator("[data-light]").count(), 0, "its records are those of another run");
  await page.getByTestId("pause-length").fill("3");
  await page.getByTestId("pause-length").press("Enter");
  await idle(page);
  await compare(/previous/);
  assert.match(await beside.innerText(), /The previous run/);
  await compare(/original/);
  const outlines = page.getByTestId("as-written");
  assert.equal(await outlines.locator("rect").count(), 1, "the pause as it was");
  const previous = await outlines.locator("rect").boundingBox();
  const now = await page.getByTestId("pause-A-1-body").first().boundingBox();
  assert.ok(previous.width > 3 * now.width);
  assert.ok((await outlines.locator("circle").count()) > 0, "and A's rejected write");
  await compare("Compare with…");
  assert.equal(await beside.count() + (await outlines.count()), 0);
});

test("a drag outlines the original position", async (t) => {
  const page = await open(t);
  await drag(page, page.getByTestId("pause-A-1-end"), { x: -200, y: 0 }, async () => {
    assert.equal(await page.getByTestId("as-written").locator("rect").count(), 1);
  });
  assert.equal(await page.getByTestId("as-written").count(), 0);
});

test("tapping the late write describes it and highlights the pause as a cause", async (t) => {
  const page = await open(t, { viewport: PHONE, hasTouch: true, isMobile: true });
  const write = await center(page.getByTestId("write-A-1"));
  await page.touchscreen.tap(write.x, write.y);
  await idle(page);
  assert.match(await page.getByTestId("current-event").innerText(), /rejects A’s write/);
  const lights = await page.getByTestId("pause-A-1").evaluate((element) => element.dataset.light);
  assert.equal(lights, "cause");
  assert.equal(await page.getByTestId("grant-1").first().getAttribute("data-light"), "cause", "it carries its token");
  assert.equal(await page.getByTestId("grant-2").first().getAttribute("data-light"), null);
});

test("shows each process's clocks at the playhead", async (t) => {
  const page = await open(t, { query: "?scenario=paused-holder&t=10s" });
  await press(page, "open-state");
  assert.equal(await page.getByTestId("clocks").count(), 0);
  await press(page, "open-clocks");
  const clockText = (name) => page.getByTestId(`clock-${name}`).innerText();
  assert.match(await clockText("A"), /10\.0\ss\s+10\.0\ss$/);
  await reveal(page, "pause-clock");
  await page.getByTestId("pause-clock").selectOption("stops");
  await idle(page);
  assert.match(await clockText("A"), /4\.2\ss\s*5\.8\ss behind\s+10\.0\ss$/, "the monotonic clock stands still");
  assert.match(await clockText("B"), /10\.0\ss\s+10\.0\ss$/);
});
