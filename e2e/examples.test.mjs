// The Examples page: the gallery and the real incidents.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { axeViolationsInBothThemes } from "./support/axe.mjs";
import { PHONE, idle, ready, useBrowser } from "./support/browser.mjs";
import { press, verdict } from "./support/leaseline.mjs";

const open = useBrowser();
const EXAMPLES = { query: "?page=examples" };
const cards = (page) => page.locator("[data-testid^=example-]");

async function search(page, text) {
  await page.getByTestId("search").fill(text);
  await idle(page);
}

test("a search narrows the examples, and says when it finds nothing", async (t) => {
  const page = await open(t, EXAMPLES);
  await cards(page).first().locator("svg").waitFor();
  const total = await cards(page).count();
  await search(page, "KUBERNETES split");
  assert.ok(await page.getByTestId("example-kubernetes-split-brain").isVisible());
  assert.equal(await page.getByTestId("example-paused-holder").count(), 0);
  await search(page, "xylophone");
  assert.equal(await cards(page).count(), 0);
  assert.ok(await page.getByText("Nothing mentions “xylophone”").isVisible());
  await search(page, "");
  assert.equal(await cards(page).count(), total);
});

test("every chosen incident is listed, and opens by a click or by its link", async (t) => {
  const page = await open(t, EXAMPLES);
  const files = Object.values(JSON.parse(readFileSync("scripts/incidents.json", "utf8"))).flat();
  assert.equal(await page.locator("[data-testid^=example-incident-]").count(), files.length);
  await search(page, "pinniped releases its lease");
  const link = await cards(page)
    .first()
    .evaluate((card) => card.href);
  const assertOpened = async () => {
    await ready(page);
    assert.match(await page.locator("#title").innerText(), /^The leader releases/);
    assert.equal(await verdict(page), "harmful");
  };
  await cards(page).first().click();
  await assertOpened();
  await page.evaluate(() => localStorage.clear());
  await page.goto("about:blank");
  await page.goto(link);
  await assertOpened();
});

test("the gallery remains if the incidents cannot be loaded", async (t) => {
  const page = await open(t, { expectErrors: true });
  await page.route("**/incidents.json", (route) => route.abort());
  await press(page, "gallery");
  assert.ok(await page.getByText("The incidents could not be loaded").isVisible());
  assert.ok(await page.getByTestId("example-paused-holder").isVisible());
});

test("the page passes axe and fits a phone", async (t) => {
  const page = await open(t, { query: "?page=examples", viewport: PHONE });
  assert.deepEqual(await axeViolationsInBothThemes(page), []);
  assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth));

  await page.getByRole("button", { name: "Real incidents" }).click();
  const offset = await page.evaluate(() => scrollY);
  assert.ok(offset > PHONE.height);
  await press(page, "example-incident-1");
  await page.goBack();
  await idle(page);
  assert.equal(await page.evaluate(() => scrollY), offset, "Back returns to the same card");
});
