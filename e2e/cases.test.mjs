// The page of real incidents: plain HTML that opens each case as a timeline.
import assert from "node:assert/strict";
import { readdirSync } from "node:fs";
import { test } from "node:test";
import { barriers } from "./support/axe.mjs";
import { PHONE, ready, useBrowser } from "./support/browser.mjs";
import { verdict } from "./support/leaseline.mjs";

const open = useBrowser();

test("the menu leads to the incidents, and each of them opens as a timeline", async (t) => {
  const page = await open(t);
  await page.getByTestId("gallery").selectOption({ label: "Public reports, simulated" });
  await page.waitForURL("**/cases.html");
  const cases = page.getByRole("article");
  const files = ["cases", "group"].flatMap((folder) => readdirSync(`scenarios/${folder}`));
  assert.equal(await cases.count(), files.length);
  const one = cases.filter({ hasText: "Cleaning up deletes the next holder's lock" });
  await one.getByRole("link", { name: "What happened" }).click();
  await ready(page);
  assert.equal(await verdict(page), "violated");
  const opened = page.getByTestId("gallery").locator("option:checked");
  assert.match(await opened.textContent(), /^Cleaning up deletes/);
});

for (const colorScheme of ["light", "dark"]) {
  test(`axe finds nothing on the page of incidents, ${colorScheme}, and a phone shows all of it`, async (t) => {
    const page = await open(t, { colorScheme, viewport: PHONE });
    await page.goto(new URL("cases.html", page.url()).href);
    assert.deepEqual(await barriers(page), []);
    assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth));
  });
}
