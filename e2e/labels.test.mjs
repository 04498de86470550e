// Labels as the browser renders them. Native tests check the whole gallery with estimated text widths,
// and lessons.test.mjs checks the course on a laptop.
import assert from "node:assert/strict";
import { test } from "node:test";
import { PHONE, useBrowser } from "./support/browser.mjs";
import { COURSE, openStep } from "./support/course.mjs";
import { click, galleryDefects, labelDefects, LAPTOP } from "./support/layout.mjs";

const open = useBrowser();

test("no label overlaps or is clipped in each kind of drawing", async (t) => {
  const page = await open(t, { viewport: LAPTOP, reducedMotion: "reduce" });
  const scenarios = ["paused-holder", "one-invoice", "leader-paused"];
  assert.deepEqual(await galleryDefects(page, scenarios), [], "on a laptop");
  await page.setViewportSize(PHONE);
  assert.deepEqual(await galleryDefects(page, scenarios), [], "on a phone");

  await page.addStyleTag({ content: ".ll text { font-size: 60px !important; }" });
  const provoked = (await labelDefects(page, "oversized text")).join();
  assert.ok(/overlaps/.test(provoked) && /clipped/.test(provoked), "oversized text is detected");
});

test("no label of the course overlaps or is clipped on a phone", async (t) => {
  const page = await open(t, { firstVisit: true, viewport: PHONE, reducedMotion: "reduce" });
  const defects = [];
  for (const [lesson, { steps }] of COURSE.entries()) {
    for (const [index, step] of steps.entries()) {
      if (step.recap) continue;
      const name = `step ${lesson + 1}.${index + 1}`;
      await openStep(page, lesson + 1, index + 1);
      defects.push(...(await labelDefects(page, name)));
      // The solution moves the labels, and usually adds some. Challenges withhold their solutions.
      if (step.task?.answer && (await page.getByTestId("show-me").count()) > 0) {
        await click(page, "[data-testid=show-me]");
        defects.push(...(await labelDefects(page, `${name}, solved`)));
      }
    }
  }
  assert.deepEqual(defects, []);
});
