// "Check my design": from the first screen to both answers.
import assert from "node:assert/strict";
import { test } from "node:test";
import { PHONE, idle, useBrowser } from "./support/browser.mjs";
import { press } from "./support/leaseline.mjs";

const open = useBrowser({ searches: true });
const finished = (page) => page.locator("[data-testid=results][aria-busy=false]").waitFor();

test("a new visitor gets settings that survive a 60 s outage, and hands the report on", async (t) => {
  const page = await open(t, {
    firstVisit: true,
    permissions: ["clipboard-read", "clipboard-write"],
  });
  await press(page, "check-design");
  const outage = page.getByTestId("figure-outage_tolerance");
  await outage.getByRole("textbox").pressSequentially("60");
  await page.getByTestId("work-answer").getByText("You need 60").waitFor();
  await page.getByTestId("apply-settings").click();
  await outage.getByLabel("meets your need").waitFor();
  assert.notEqual(await page.getByLabel("RenewDeadline").inputValue(), "10s");

  await finished(page);
  await press(page, "copy-markdown");
  const markdown = await page.evaluate(() => navigator.clipboard.readText());
  assert.match(markdown, /\| 60 s \(met\) \|/);
  const { search, hash } = new URL(/\(<(.*)>\)/.exec(markdown)[1]);
  const colleague = await open(t, { query: search, hash });
  assert.equal(await colleague.getByTestId("need-outage_tolerance").inputValue(), "60");
});

test("a new visitor gets both answers for their own settings, and the schedule behind a figure", async (t) => {
  const page = await open(t, { firstVisit: true, viewport: PHONE });
  await press(page, "check-design");
  await page.getByTestId("design-lock").selectOption("controller-runtime");
  await page.getByLabel("RenewDeadline").fill("107");
  await page
    .getByTestId("design-error")
    .getByText("leaseDuration must be greater than renewDeadline")
    .waitFor();
  await page.getByLabel("LeaseDuration").fill("137s");
  await page.getByLabel("RetryPeriod").fill("26 s");
  await page.getByTestId("design-guard").selectOption("version");

  await page.locator("[data-testid=answer][data-answer=protected]").waitFor();
  await page.getByRole("button", { name: "See the report" }).click();
  const { y, height } = await page.locator(".summaries").boundingBox();
  assert.ok(y >= 0 && y + height <= PHONE.height, `the answers span ${y} to ${y + height}`);

  const show = page.getByTestId("figure-failover").getByRole("button");
  await finished(page);
  const figures = page.getByTestId("availability").locator("ul");
  const before = await figures.textContent();
  assert.match(await page.getByTestId("figure-failover").innerText(), /LeaseDuration/);

  await show.click();
  await idle(page);
  await page.getByTestId("worst-case").waitFor();
  assert.match(await page.getByTestId("timeline").textContent(), /crash/);
  await press(page, "close-worst-case");
  await press(page, "check-design");
  await show.click();
  // The report is about the user's design again, even without "Back to my report".
  await press(page, "check-design");
  await finished(page);
  assert.equal(await figures.textContent(), before);
  assert.match(await page.getByLabel("LeaseDuration").inputValue(), /^137/);

  await press(page, "show-design");
  await page.locator("[data-testid=timeline] .pause").first().waitFor();
});

test("a design that the questions cannot describe is summarized, and the questions can replace it", async (t) => {
  const page = await open(t, { query: "?scenario=leader-paused&page=check", searches: false });
  assert.equal(await page.getByTestId("design-lock").count(), 0);
  await press(page, "new-design");
  assert.ok(await page.getByTestId("design-lock").isVisible());
  await press(page, "undo");
  await press(page, "show-design");
  assert.ok(await page.getByTestId("group-settings").isVisible());
});

// Only a browser has a clipboard, and decides what a phone shows first.
test("a user of any library copies code, keeps it after Apply, and shares the answers", async (t) => {
  const page = await open(t, {
    firstVisit: true,
    permissions: ["clipboard-read", "clipboard-write"],
  });
  await press(page, "check-design");
  await page.getByTestId("design-lock").selectOption("system-job-queue");
  await page.getByLabel("It renews every").fill("15");
  await press(page, "design-effect");
  const fix = page.getByTestId("remedy-idempotency-key");
  await fix.getByText("Code", { exact: true }).click();
  await fix.getByTestId("copy-code").click();
  await fix.getByText("Copied").waitFor();
  assert.match(await page.evaluate(() => navigator.clipboard.readText()), /Idempotency-Key/);

  await fix.getByRole("button", { name: "Apply" }).click();
  await page.getByTestId("design-code").getByText("Idempotency-Key").waitFor();
  assert.equal(await page.getByLabel("It renews every").inputValue(), "15s");

  await finished(page);
  await press(page, "copy-markdown");
  const markdown = await page.evaluate(() => navigator.clipboard.readText());
  const { search, hash } = new URL(/\(<(.*)>\)/.exec(markdown)[1]);
  const phone = await open(t, { query: search, hash, viewport: PHONE, searches: false });
  const { y, height } = await phone.locator(".summaries").boundingBox();
  assert.ok(y + height <= PHONE.height, `the answers end at ${y + height}`);
});
