// The page of real incidents: plain HTML that opens each case as a timeline.
import assert from "node:assert/strict";
import { readdirSync } from "node:fs";
import { test } from "node:test";
import { axeViolationsInBothThemes } from "./support/axe.mjs";
import { PHONE, ready, useBrowser } from "./support/browser.mjs";
import { verdict } from "./support/leaseline.mjs";

const open = useBrowser();

test("the menu links to the incidents page, whose cases open as timelines", async (t) => {
  const page = await open(t);
  await page.getByTestId("gallery").selectOption({ label: "Public reports, simulated" });
  await page.waitForURL("**/cases.html");
  const cases = page.getByRole("article");
  const files = ["cases", "group"].flatMap((dir) => readdirSync(`scenarios/${dir}`));
  assert.equal(await cases.count(), files.length);
  const incident = cases.filter({ hasText: "Cleaning up deletes the next holder's lock" });
  await incident.getByRole("link", { name: "What happened" }).click();
  await ready(page);
  assert.equal(await verdict(page), "violated");
  const opened = page.getByTestId("gallery").locator("option:checked");
  assert.match(await opened.textContent(), /^Cleaning up deletes/);
});

test("the incidents page passes axe and fits a phone", async (t) => {
  const page = await open(t, { viewport: PHONE });
  await page.goto(new URL("cases.html", page.url()).href);
  assert.deepEqual(await axeViolationsInBothThemes(page), []);
  assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth));
});
