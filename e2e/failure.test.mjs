// Recovery from an internal error.
import assert from "node:assert/strict";
import { test } from "node:test";
import { useBrowser } from "./support/browser.mjs";
import { period, press, setPauseLength } from "./support/leaseline.mjs";

const open = useBrowser();

test("an internal error preserves the scenario and offers a reload", async (t) => {
  const page = await open(t, { expectErrors: true });
  await press(page, "fencing");
  await setPauseLength(page, "3");
  // Make a DOM call fail once.
  await page.evaluate(() => {
    const set = Element.prototype.setAttribute;
    Element.prototype.setAttribute = function (name, value) {
      if (name !== "data-verdict") return set.call(this, name, value);
      Element.prototype.setAttribute = set;
      throw new Error("refused");
    };
  });
  await page.getByTestId("pause-length").fill("11");
  const card = page.locator(".failure");
  await card.waitFor();
  assert.match(await card.innerText(), /not in your scenario/);
  const file = await card.getByRole("link", { name: "Save the scenario" }).getAttribute("href");
  const saved = JSON.parse(decodeURIComponent(file.slice(file.indexOf(",") + 1)));
  assert.equal(saved.clients[0].pauses[0].for, "3s");
  await card.getByRole("link", { name: "Reload the page" }).click();
  await page.waitForFunction(() => document.documentElement.dataset.leaseline === "ready");
  assert.deepEqual(await period(page, "pause-A-1"), [4.2, 7.2], "the draft is there");
});
