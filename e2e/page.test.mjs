// The page as a whole: layout and accessibility.
import assert from "node:assert/strict";
import { test } from "node:test";
import { axeViolationsInBothThemes } from "./support/axe.mjs";
import { DESKTOP, PHONE, idle, useBrowser } from "./support/browser.mjs";
import { overflow } from "./support/layout.mjs";
import { placeAndSelect, press, select, verdict } from "./support/leaseline.mjs";

const open = useBrowser();
/** Grows the viewport to fit the page, because axe flags targets covered by the bottom bar. */
async function fitViewport(page) {
  const height = await page.evaluate(() => document.documentElement.scrollHeight);
  await page.setViewportSize({ ...page.viewportSize(), height });
}

// Others rely on these names, so they must not change; docs/development/decisions.md lists them.
const TEST_IDS = `timeline lane-A lane-service lane-storage pause-A-1 pause-A-1-start pause-A-1-end step-A-3
  message-A.write#1 grant-1 grant-2 write-A-1 control-service-ttl verdict answer fencing service ttl gallery
  check-design variant reset undo redo share save-json`;

test("each public test id appears exactly once", async (t) => {
  const page = await open(t, { query: "?scenario=paused-holder", searches: true });
  const assertUnique = async (names) => {
    for (const name of names.split(/\s+/))
      assert.equal(await page.getByTestId(name).count(), 1, name);
  };
  // The playhead appears after a click on the axis. An edit puts it away, and brings "Reset".
  await press(page, "time-axis");
  await assertUnique("playhead");
  await press(page, "fencing");
  await assertUnique(`${TEST_IDS} writes`);
  await press(page, "messages");
  await select(page, "name-storage");
  await assertUnique(`${TEST_IDS} message-A.acquire#1.reply resource-check`);
  assert.equal(await page.getByTestId("grant-2").getAttribute("data-token"), "34");
  assert.equal(await page.getByTestId("write-A-1").getAttribute("data-outcome"), "accepted");
  assert.equal(await page.getByTestId("verdict").getAttribute("data-verdict"), "harmful");
  await press(page, "check-design");
  await page.getByTestId("availability").waitFor();
  await assertUnique("answer availability figure-failover questionnaire show-design");
});

for (const [device, viewport] of [
  ["desktop", DESKTOP],
  ["phone", PHONE],
]) {
  test(`axe reports no violations: ${device}`, async (t) => {
    const page = await open(t, { viewport, searches: true });
    const violations = async () => {
      await fitViewport(page);
      return axeViolationsInBothThemes(page);
    };
    assert.deepEqual(await violations(), []);
    await press(page, "fencing");
    assert.equal(await verdict(page), "harmful");
    assert.deepEqual(await violations(), [], "when harmful");
    await press(page, "check-design");
    await page.locator("[data-testid=results][aria-busy=false]").waitFor();
    await page.locator("details").evaluateAll((folds) => {
      for (const fold of folds) fold.open = true;
    });
    await idle(page);
    assert.deepEqual(await violations(), [], "the report");
  });
}

test("axe reports no violations in any panel", async (t) => {
  const page = await open(t);
  const assertAccessible = async (where) =>
    assert.deepEqual(await axeViolationsInBothThemes(page), [], where);
  await press(page, "more");
  await assertAccessible("more");
  await press(page, "open-text");
  await page.getByTestId("text").getByRole("textbox").fill("{");
  await assertAccessible("text");
  await press(page, "close-text");
  await placeAndSelect(page, "slow", "B", 6);
  await assertAccessible("a fault is selected");
  for (const item of ["pause-A-1-body", "name-B", "head-B.write#1"]) {
    await select(page, item);
    if (!item.startsWith("head")) await press(page, "more-settings");
    await assertAccessible(`${item} is selected`);
  }
  await press(page, "share");
  await press(page, "tab-notes");
  await assertAccessible("Share");
  await page.keyboard.press("Escape");
  await press(page, "open");
  await assertAccessible("Open");
  await page.keyboard.press("Escape");
  await press(page, "present");
  await assertAccessible("presenting");

  await page.evaluate(() => (document.querySelector("[data-testid=leave]").style.color = "black"));
  assert.match(
    (await axeViolationsInBothThemes(page)).join(),
    /^dark theme: color-contrast/,
    "black on dark is detected",
  );
});

test("axe reports no violations in any tab on a phone", async (t) => {
  const page = await open(t, { viewport: PHONE });
  await press(page, "open-story");
  await press(page, "code");
  for (const tab of ["A", "Storage", "Lock"]) {
    await press(page, `tab-${tab}`);
    await fitViewport(page);
    assert.deepEqual(await axeViolationsInBothThemes(page), [], tab);
  }
});

test("nothing is wider than the window", async (t) => {
  // Long names of variants and of a resource.
  const page = await open(t, { query: "?scenario=external-api", searches: true });
  const resize = async (width) => {
    await page.setViewportSize({ width, height: 900 });
    await idle(page);
  };
  const assertFits = async (where, widths = [1440, 1024, 390, 320]) => {
    for (const width of widths) {
      await resize(width);
      assert.equal((await overflow(page)).x, 0, `${where} at ${width} px`);
    }
  };
  await assertFits("as opened");
  await press(page, "open-story");
  await assertFits("the story");
  await press(page, "code");
  await assertFits("the code");
  const tabs = await page.locator(".code-panel .card-head [role=tab]").all();
  assert.ok(tabs.length > 0, "a phone has tabs");
  for (const tab of tabs) {
    await tab.click();
    await assertFits(await tab.innerText(), [390, 320]);
  }
  await press(page, "check-design");
  await page.locator("[data-testid=results][aria-busy=false]").waitFor();
  await assertFits("the report");
});
