// "Check my design": from the first screen to both answers.
import assert from "node:assert/strict";
import { test } from "node:test";
import { PHONE, idle, useBrowser } from "./support/browser.mjs";
import { press } from "./support/leaseline.mjs";

const open = useBrowser({ searches: true });

test("a new visitor gets both answers for their own settings, and the schedule behind a figure", async (t) => {
  const page = await open(t, { firstVisit: true, viewport: PHONE });
  await press(page, "check-design");
  await page.getByTestId("design-lock").selectOption("controller-runtime");
  await page.getByLabel("RenewDeadline").fill("107");
  await page.keyboard.press("Enter");
  await page.getByTestId("design-error").getByText("leaseDuration must be greater than renewDeadline").waitFor();
  await page.getByLabel("LeaseDuration").fill("137s");
  await page.getByLabel("RetryPeriod").fill("26 s");
  await page.getByTestId("design-guard").selectOption("version");
  await press(page, "show-design");

  await page.locator("[data-testid=answer][data-answer=protected]").waitFor();
  const show = page.getByTestId("figure-failover").getByRole("button");
  await show.waitFor();
  const figures = page.getByTestId("availability").locator("ul");
  const [before, title] = [await figures.textContent(), await page.locator("#title").textContent()];
  assert.match(await page.getByTestId("figure-failover").innerText(), /up to \d/);

  await show.click();
  await idle(page);
  await page.getByTestId("worst-case").waitFor();
  assert.match(await page.getByTestId("timeline").textContent(), /crash/);
  assert.equal(await figures.textContent(), before);
  await press(page, "close-worst-case");
  assert.equal(await page.locator("#title").textContent(), title);

  await press(page, "compare-ttls");
  const current = page.getByTestId("ttl-chart").locator("[aria-current] td").first();
  assert.ok(before.includes(await current.textContent()), "the chart agrees with the figure");
});
