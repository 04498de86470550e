// The wiring of the code panel and of Attack. What the edits and notes say is tested natively.
import assert from "node:assert/strict";
import { test } from "node:test";
import { idle, useBrowser } from "./support/browser.mjs";
import { choose, drag, fill, press } from "./support/leaseline.mjs";

const open = useBrowser();
const query = "?scenario=two-deposits";
const text = (page, testId) => page.getByTestId(testId).innerText();

test("the notes follow a drag, and the keyboard's focus follows a moved step", async (t) => {
  const page = await open(t, { query: `${query}&code=1` });
  await drag(page, page.getByTestId("pause-A-1-end"), { x: -400, y: 0 }, async () => {
    assert.match(await text(page, "step-5"), /accepted/);
  });
  await page.getByTestId("step-5").hover();
  await page.getByTestId("spotlight").waitFor();

  await page.getByTestId("step-6").getByRole("button").focus();
  for (const key of ["Enter", "Tab", "Tab", "Enter", "Enter"]) {
    await page.keyboard.press(key);
    await idle(page);
  }
  await press(page, "tab-B");
  assert.match(await text(page, "step-4"), /release/);
});

test("a lecturer makes the classic figure", async (t) => {
  const page = await open(t, { query });
  await press(page, "name-A");
  await fill(page, "name", "Client 1");
  await press(page, "tab-B");
  await fill(page, "name", "Client 2");
  await press(page, "tab-Storage");
  await choose(page, "resource-holds", "text");
  await press(page, "edit-title");
  await page.keyboard.type("Figure 8\n");
  await idle(page);
  assert.equal(await text(page, "edit-title"), "Figure 8");
  assert.match(await text(page, "verdict"), /^Harmful: Client 1.s late write overwrote newer data/);
});

test("a figure with controls shows only the code", async (t) => {
  const page = await open(t, { query: `${query}&ui=min&code=1&controls=fencing` });
  assert.match(await text(page, "step-5"), /write\(x \+ 50\)/);
  const inputs = page.getByTestId("code-panel").locator("input, select, button:not([role=tab])");
  assert.equal(await inputs.count(), 0);
});
