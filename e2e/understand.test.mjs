// Explanations of a run: causes and effects, suggestions, comparisons, code and events.
import assert from "node:assert/strict";
import { test } from "node:test";
import { idle, useBrowser } from "./support/browser.mjs";
import { outcome, press, seconds, setPauseLength } from "./support/leaseline.mjs";

const open = useBrowser();
const highlighted = (page, role) => page.locator(`.stage [data-light="${role}"]`);

test("a click expands grouped requests, and Escape collapses them", async (t) => {
  const page = await open(t, { query: "?scenario=stop-before-expiry&view=detailed" });
  const arrows = () => page.locator("[data-testid^=message-]").count();
  const folded = await arrows();
  await page.getByTestId("fold").last().click();
  await idle(page);
  assert.ok((await arrows()) > folded);
  await page.keyboard.press("Escape");
  await idle(page);
  assert.equal(await arrows(), folded);
});

test("clicking a sentence of the story highlights its causes", async (t) => {
  const page = await open(t);
  await page.getByTestId("head-A.write#1").hover();
  await idle(page);
  assert.equal(await page.locator("[data-light]").count(), 0, "hovering fades nothing");
  await press(page, "open-story");
  await page.getByRole("button", { name: /rejects A’s write/ }).click();
  await idle(page);
  assert.ok((await highlighted(page, "self").count()) > 0);
  const light = (testId) => page.getByTestId(testId).first().getAttribute("data-light");
  assert.equal(await light("pause-A-1"), "cause");
  assert.equal(await light("grant-1"), "cause", "the write carries its token");
  assert.equal(await light("write-B-1"), null, "B's write is unrelated");
});

test("marks can be navigated chronologically and edited by keyboard", async (t) => {
  const page = await open(t);
  await page.getByTestId("time-axis").focus();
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
  assert.equal(await seconds(page, "hold-B-3"), 11.8);
  await press(page, "undo");
  assert.equal(await seconds(page, "hold-B-3"), 11.7);
});

test("a truncated run is flagged and can be extended", async (t) => {
  const page = await open(t);
  await press(page, "open-text");
  const editor = page.locator("#source-text");
  await editor.fill((await editor.inputValue()).replace('"22s"', '"11s"'));
  await press(page, "text-show");
  assert.match(
    await page.getByTestId("cut-off").innerText(),
    /cut off at 11(\.0)?\ss, before A and B/,
  );
  await press(page, "run-on");
  assert.equal(await page.getByTestId("cut-off").count(), 0);
  assert.equal(await outcome(page, "A"), "rejected");
});

test("the event table can be filtered", async (t) => {
  const page = await open(t);
  await press(page, "open-story");
  await press(page, "all-events");
  const rows = () => page.getByTestId("event-table").locator("li").allTextContents();
  const all = await rows();
  assert.match(all.join("\n"), /15\.3.*33 < 34/);
  await page.getByTestId("filter-kind").selectOption("storage");
  await idle(page);
  const storage = await rows();
  assert.ok(storage.length > 0 && storage.length < all.length);
  assert.ok(storage.every((row) => /accepts|rejects/.test(row)));
  await page.getByTestId("filter-kind").selectOption("pauses and faults");
  await idle(page);
  assert.deepEqual(
    (await rows()).map((row) => /is paused|resumes/.test(row)),
    [true, true],
  );
  await page.getByTestId("filter-kind").selectOption("");
  await page.getByTestId("filter-process").selectOption("1");
  await idle(page);
  assert.ok((await rows()).every((row) => /Client\sB/.test(row)));
  await page.getByTestId("filter-process").selectOption("");
  await page.getByTestId("filter-text").fill("RESUMES");
  await idle(page);
  assert.deepEqual(
    (await rows()).map((row) => /resumes/.test(row)),
    [true],
  );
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
  const left = await timelines.evaluateAll((all) =>
    all.map((element) => element.querySelector(".axis").getBoundingClientRect().left),
  );
  assert.ok(Math.abs(left[0] - left[1]) < 0.5, `${left}`);
  await setPauseLength(page, "3");
  await compare(/previous/);
  assert.match(await beside.innerText(), /The previous run/);
  await compare(/original/);
  const outlines = page.getByTestId("as-written");
  assert.equal(await outlines.locator("rect").count(), 1, "the pause as it was");
  const previous = await outlines.locator("rect").boundingBox();
  const now = await page.getByTestId("pause-A-1-body").first().boundingBox();
  assert.ok(previous.width > 3 * now.width);
  assert.ok((await outlines.locator("circle").count()) > 0, "and A's rejected write");
  await compare(/^Compare$/);
  assert.equal((await beside.count()) + (await outlines.count()), 0);
});
