// The page as a whole: layout, accessibility, first paint.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { axeViolationsInBothThemes } from "./support/axe.mjs";
import { DESKTOP, PHONE, useBrowser } from "./support/browser.mjs";
import { edit, press, verdict } from "./support/leaseline.mjs";

const open = useBrowser();
/** Grows the viewport to fit the page, because axe flags targets covered by the bottom bar. */
async function fitViewport(page) {
  const height = await page.evaluate(() => document.documentElement.scrollHeight);
  await page.setViewportSize({ ...page.viewportSize(), height });
}

// Others rely on these names, so they must not change; docs/decisions.md lists them.
const TEST_IDS = `timeline lane-A lane-service lane-storage pause-A-1 pause-A-1-start pause-A-1-end step-A-3
  message-A.write#1 message-A.acquire#1.reply grant-1 grant-2 write-A-1 verdict findings fencing gallery
  variant playhead event-table storage-data reset undo redo share embed export`;
const TEST_IDS_BY_LANE = { "Lock service": ["service", "ttl"], Storage: ["resource-check"] };

test("each public test id appears exactly once", async (t) => {
  const page = await open(t, { query: "?scenario=paused-holder" });
  // "Reset" appears after an edit.
  await press(page, "fencing");
  for (const name of TEST_IDS.split(/\s+/)) assert.equal(await page.getByTestId(name).count(), 1, name);
  for (const [row, names] of Object.entries(TEST_IDS_BY_LANE)) {
    await edit(page, row);
    for (const name of names) assert.equal(await page.getByTestId(name).count(), 1, name);
  }
  assert.equal(await page.getByTestId("grant-2").getAttribute("data-token"), "34");
  assert.equal(await page.getByTestId("write-A-1").getAttribute("data-outcome"), "accepted");
  assert.equal(await page.getByTestId("verdict").getAttribute("data-verdict"), "violated");
});

for (const [device, viewport] of [["desktop", DESKTOP], ["phone", PHONE]]) {
  test(`axe reports no violations: ${device}`, async (t) => {
    const page = await open(t, { viewport, searches: true });
    const violations = async () => {
      await fitViewport(page);
      return axeViolationsInBothThemes(page);
    };
    assert.deepEqual(await violations(), []);
    await press(page, "fencing");
    assert.equal(await verdict(page), "violated");
    assert.deepEqual(await violations(), [], "when unsafe");
  });
}

test("axe reports no violations in any panel", async (t) => {
  const page = await open(t);
  const assertAccessible = async (where) => assert.deepEqual(await axeViolationsInBothThemes(page), [], where);
  await press(page, "open-setup");
  await page.locator("details.fold").evaluateAll((folds) => folds.forEach((fold) => (fold.open = true)));
  await assertAccessible("setup");
  await press(page, "open-setup");
  await press(page, "more");
  await assertAccessible("more");
  await press(page, "open-text");
  await page.getByTestId("text").getByRole("textbox").fill("{");
  await assertAccessible("text");
  await page.getByTestId("text").getByRole("button", { name: "Close" }).click();
  await page.getByTestId("add").selectOption("slow");
  await assertAccessible("a fault is selected");
  await page.getByTestId("hold-B-3").click({ force: true });
  await assertAccessible("a step is selected");
  await page.getByTestId("head-B.write#1").click({ force: true });
  await assertAccessible("a message is selected");
  for (const card of ["share", "embed"]) {
    await press(page, card);
    await assertAccessible(card);
    await page.getByTestId("sheet").getByRole("button", { name: "Close" }).click();
  }
  await press(page, "present");
  await assertAccessible("presenting");

  await page.evaluate(() => (document.querySelector("h1").style.color = "black"));
  assert.match((await axeViolationsInBothThemes(page)).join(), /^dark theme: color-contrast/, "black on dark is detected");
});

test("axe reports no violations in any tab on a phone", async (t) => {
  const page = await open(t, { viewport: PHONE });
  for (const tab of ["Code", "State", "Events", "Findings"]) {
    await page.getByRole("tab", { name: tab }).click();
    await fitViewport(page);
    assert.deepEqual(await axeViolationsInBothThemes(page), [], tab);
  }
});

for (const width of [1440, 1024, 390, 320]) {
  test(`nothing is wider than a window of ${width} px`, async (t) => {
    // Long names of variants and of a resource.
    const page = await open(t, { viewport: { width, height: 900 }, query: "?scenario=external-api", searches: true });
    const assertFits = async (where) => {
      const overflow = await page.evaluate(() => {
        const { scrollWidth, clientWidth } = document.documentElement;
        return scrollWidth - clientWidth;
      });
      assert.ok(overflow <= 0, `${where}: ${overflow} px too wide`);
    };
    await assertFits("as opened");
    assert.ok(await page.getByTestId("timeline").isVisible());
    assert.ok(await page.getByTestId("verdict").isVisible());
    const tabs = page.locator(".tabs button");
    for (const tab of await tabs.all()) {
      await tab.click();
      await assertFits(await tab.innerText());
    }
    await press(page, "open-setup");
    await page.locator("details.fold").evaluateAll((folds) => folds.forEach((fold) => (fold.open = true)));
    await assertFits("the whole setup");
  });
}

test("the HTML contains a prerendered timeline", () => {
  const html = readFileSync("dist/index.html", "utf8");
  assert.doesNotMatch(html, /<!-- first-paint -->/);
  assert.match(html, /<svg[\s\S]*?33[\s\S]*?34[\s\S]*?<\/svg>/);
  assert.doesNotMatch(html, /\sstyle=/, "no inline style: a strict content security policy forbids it");
});
