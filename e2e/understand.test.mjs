// Explanations of a run: causes and effects, suggestions, comparisons, code and events.
import assert from "node:assert/strict";
import { test } from "node:test";
import { idle, useBrowser } from "./support/browser.mjs";
import { outcome, press, seconds } from "./support/leaseline.mjs";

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
  assert.ok((await rows()).every((row) => /\ssB /.test(row)));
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
