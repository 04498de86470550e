// The Messages switch.
import assert from "node:assert/strict";
import { test } from "node:test";
import { currentUrl, ready, useBrowser } from "./support/browser.mjs";
import { choose, press } from "./support/leaseline.mjs";

const open = useBrowser();
const hidesMessages = (scope) =>
  scope
    .getByTestId("timeline")
    .first()
    .evaluate((svg) => !svg.querySelector(".hair"));

test("the view survives a reload and carries over to links, images and embeds", async (t) => {
  const page = await open(t, { query: "?scenario=paused-holder" });
  assert.equal(await hidesMessages(page), true, "the default");
  await press(page, "messages");
  await page.reload();
  await ready(page);
  assert.equal(await hidesMessages(page), false);

  await press(page, "share");
  assert.match(await page.getByTestId("share-link").inputValue(), /\?view=detailed#1\./);
  assert.equal(await hidesMessages(page.getByTestId("share-preview")), false);
  assert.match(await page.getByTestId("picture-footer").textContent(), /rejected/);
  await press(page, "tab-slides");
  for (const [theme, paper] of [
    ["dark", "rgb(22, 24, 27)"],
    ["light", "rgb(255, 255, 255)"],
  ]) {
    await page.emulateMedia({ colorScheme: theme === "dark" ? "light" : "dark" });
    await choose(page, "figure-theme", theme);
    const preview = page.getByTestId("share-preview");
    assert.equal(await preview.evaluate((it) => getComputedStyle(it).backgroundColor), paper);
  }
  await page.keyboard.press("Escape");

  await press(page, "messages");
  assert.equal((await currentUrl(page)).search, "?scenario=paused-holder");
});

test("an embed switches views, and its link to the full page follows", async (t) => {
  const page = await open(t, {
    query: "?scenario=paused-holder&ui=min",
    viewport: { width: 640, height: 600 },
  });
  await press(page, "messages");
  assert.equal(await hidesMessages(page), false);
  assert.match(await page.getByTestId("open").getAttribute("href"), /view=detailed/);
});
