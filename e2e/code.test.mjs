// The wiring of the code panel and of Attack. What the edits and notes say is tested natively.
import assert from "node:assert/strict";
import { test } from "node:test";
import { idle, PHONE, useBrowser } from "./support/browser.mjs";
import { choose, drag, fill, press, verdict } from "./support/leaseline.mjs";

const open = useBrowser();
const query = "?scenario=two-deposits";
const text = (page, testId) => page.getByTestId(testId).innerText();

test("on a phone, a student adds a check, attacks it, and breaks an assumption of fencing", async (t) => {
  const page = await open(t, { query, viewport: PHONE, searches: true });
  await press(page, "code");
  await press(page, "add-check");
  assert.equal(await verdict(page), "safe");
  const drawing = await page.getByTestId("timeline").boundingBox();
  const panel = await page.getByTestId("code-panel").boundingBox();
  assert.ok(drawing.y >= 0 && drawing.y + drawing.height <= panel.y, "the drawing stays in view");

  await press(page, "attack");
  assert.match(await text(page, "step-6"), /lost/);
  await press(page, "fencing");
  await press(page, "break-durable-fence");
  assert.equal(await verdict(page), "violated");
});

test("the notes follow a drag, and the keyboard's focus follows a moved step", async (t) => {
  const page = await open(t, { query: `${query}&code=1` });
  await drag(page, page.getByTestId("pause-A-1-end"), { x: -400, y: 0 }, async () => {
    assert.match(await text(page, "step-5"), /accepted/);
  });
  await page.getByTestId("step-5").hover();
  await page.getByTestId("spotlight").waitFor();

  await page.getByTestId("step-6").getByRole("button").focus();
  for (const key of ["Enter", "Tab", "Enter", "Enter"]) {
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
  assert.match(await text(page, "verdict"), /^Client 1.s late write overwrote newer data/);
});

test("a figure with controls shows only the code", async (t) => {
  const page = await open(t, { query: `${query}&ui=min&code=1&controls=fencing` });
  assert.match(await text(page, "step-5"), /write\(x \+ 50, token\)/);
  const inputs = page.getByTestId("code-panel").locator("input, select, button:not([role=tab])");
  assert.equal(await inputs.count(), 0);
});
