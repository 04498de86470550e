// The home URL on first and later visits.
import assert from "node:assert/strict";
import { test } from "node:test";
import { idle, ready, useBrowser } from "./support/browser.mjs";
import { press } from "./support/leaseline.mjs";

const open = useBrowser();
const heading = (page) => page.locator(".lesson-head").innerText();

test("the first visit opens lesson 1, and later visits resume where the user left off", async (t) => {
  const page = await open(t, { firstVisit: true });
  const homeUrl = page.url();
  const revisit = async () => {
    await page.goto("about:blank");
    await page.goto(homeUrl);
    await ready(page);
  };
  const step = () => page.getByTestId("lesson").getAttribute("data-step");
  assert.equal(await step(), "1");
  await page.getByTestId("lesson-next").click();
  await idle(page);
  await revisit();
  assert.equal(await step(), "2");
  await press(page, "leave-lesson");
  const title = await page.locator("#title").innerText();
  await revisit();
  assert.equal(await page.getByTestId("lesson").count(), 0);
  assert.equal(await page.locator("#title").innerText(), title);
});

test("the first lesson step is prerendered without a layout shift", async (t) => {
  const page = await open(t, { firstVisit: true });
  const text = page.locator(".lesson-text > p").first();
  const snapshot = async () => [
    await heading(page),
    await text.innerText(),
    await text.boundingBox(),
  ];
  const drawn = await snapshot();
  await page.route(/\.wasm/, () => {}); // never responds
  await page.reload({ waitUntil: "domcontentloaded" });
  assert.deepEqual(await snapshot(), drawn);
});
