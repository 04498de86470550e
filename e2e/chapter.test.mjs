// The chapter, as a reader scrolls through it.
import assert from "node:assert/strict";
import { test } from "node:test";
import { useBrowser } from "./support/browser.mjs";
import { verdict } from "./support/leaseline.mjs";
import { stopFrameClock } from "./support/time.mjs";

const open = useBrowser();

/** Opens the chapter from the course's first screen. */
async function openChapter(t, options) {
  const page = await open(t, { query: "?lesson=two-holders", ...options });
  await page.addInitScript(() => {
    window.shifts = [];
    new PerformanceObserver((list) => window.shifts.push(...list.getEntries())).observe({
      type: "layout-shift",
      buffered: true,
    });
  });
  await page.getByTestId("read-chapter").click();
  await page.waitForURL(/chapter/);
  return page;
}

/** Scrolls to a figure, and returns its frame once it runs. */
async function scrollTo(page, index) {
  const figure = page.locator("lease-timeline").nth(index);
  await figure.evaluate((element) => element.scrollIntoView({ block: "center" }));
  await figure.and(page.locator("[live]")).waitFor();
  return (await figure.locator("iframe").elementHandle()).contentFrame();
}

test("figures load when they are near, without moving the text", async (t) => {
  const page = await openChapter(t, { reducedMotion: "reduce" });
  assert.ok(page.frames().length <= 3, `${page.frames().length - 1} figures have loaded`);
  const size = () =>
    page.evaluate(() => [
      document.documentElement.scrollWidth,
      document.documentElement.scrollHeight,
    ]);
  const before = await size();
  for (const index of [1, 8]) assert.equal(await verdict(await scrollTo(page, index)), "harmful");
  assert.deepEqual(await size(), before);
  assert.equal(await page.evaluate(() => window.shifts.length), 0);
});

test("Tab reaches a figure that has yet to load, and its suggested handle comes first", async (t) => {
  const page = await openChapter(t, { reducedMotion: "no-preference" });
  const figure = page.locator("lease-timeline").nth(5);
  await figure.locator("figure").focus();
  const frame = await scrollTo(page, 5);
  assert.equal(await verdict(frame), "harmful", "the figure is complete");
  await page.keyboard.press("Tab");
  const focused = await frame.evaluate(() => document.activeElement.dataset.control);
  assert.equal(focused, "/resources/0/fence_on");
  assert.equal(await frame.getByRole("switch").count(), 0);
});

test("with autoplay, a figure hides its ending until it comes into view and plays", async (t) => {
  const page = await openChapter(t, { reducedMotion: "no-preference" });
  const figure = page.locator("lease-timeline").nth(4);
  await figure.evaluate((element) => {
    element.toggleAttribute("autoplay");
    // The element reads the attribute when it is inserted.
    element.parentNode.insertBefore(element, element.nextSibling);
    element.load();
  });
  await figure.and(page.locator("[live]")).waitFor();
  const frame = await (await figure.locator("iframe").elementHandle()).contentFrame();
  assert.doesNotMatch(await frame.locator(".frame").innerText(), /rejected/);
  await stopFrameClock(frame);
  await scrollTo(page, 4);
  await frame.locator(".stage.is-playing").click({ position: { x: 20, y: 10 } });
  await frame.evaluate(() => window.leaseline.idle());
  assert.match(
    await frame.locator(".frame").innerText(),
    /rejected/,
    "a press shows the whole run",
  );
});

test("every figure prints as a picture", async (t) => {
  const page = await openChapter(t, { reducedMotion: "no-preference" });
  await page.emulateMedia({ media: "print" });
  for (const picture of await page.locator("lease-timeline + img").all()) {
    await picture.scrollIntoViewIfNeeded();
    await picture.evaluate((image) => image.decode());
    assert.ok(await picture.isVisible());
  }
});
