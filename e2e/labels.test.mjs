// Measures the text of every drawing as the browser renders it. The layout only estimates text
// widths, and it does not see the HTML controls that lie on top of the drawing.
import assert from "node:assert/strict";
import { test } from "node:test";
import { idle, PHONE, useBrowser } from "./support/browser.mjs";
import { COURSE } from "./support/course.mjs";

const open = useBrowser();
const SIZES = { laptop: { width: 1366, height: 700 }, phone: PHONE };

/** Runs in the page. Describes each label that is clipped, covered or overlaps another label. */
async function findDefects() {
  await window.leaseline.idle();
  const TOLERANCE = 1;
  const svg = document.querySelector(".stage svg.ll");
  const isRendered = (element) =>
    !element || (getComputedStyle(element).display !== "none" && isRendered(element.parentElement));
  // `checkVisibility` overlooks `display: none` on SVG groups.
  const isVisible = (element) =>
    element.checkVisibility({ visibilityProperty: true }) && isRendered(element);
  const pen = document.createElement("canvas").getContext("2d");

  // A text element's own box includes the line spacing, so take the height from the glyphs.
  const measure = (element) => {
    const name = element.firstChild?.nodeValue ?? "";
    const { fontWeight, fontSize, fontFamily } = getComputedStyle(element);
    pen.font = `${fontWeight} ${fontSize} ${fontFamily}`;
    const ink = pen.measureText(name);
    const { x, y, width } = element.getBBox();
    const baseline = y + ink.fontBoundingBoxAscent;
    const [from, to] = [
      new DOMPoint(x, baseline - ink.actualBoundingBoxAscent),
      new DOMPoint(x + width, baseline + ink.actualBoundingBoxDescent),
    ].map((corner) => corner.matrixTransform(element.getScreenCTM()));
    return { name, box: new DOMRect(from.x, from.y, to.x - from.x, to.y - from.y) };
  };
  const intersection = (a, b) => ({
    width: Math.min(a.right, b.right) - Math.max(a.left, b.left),
    height: Math.min(a.bottom, b.bottom) - Math.max(a.top, b.top),
  });

  const labels = [...svg.querySelectorAll("text")]
    .filter(isVisible)
    .map(measure)
    .filter(({ name }) => name);
  const covers = [...document.querySelectorAll(".stage :is(button:not(:empty), .knob-body)")]
    .filter(isVisible)
    .map((element) => ({
      name: element.textContent || "a knob",
      box: element.getBoundingClientRect(),
    }));
  const defects = labels.length > 0 ? [] : ["there are no labels"];
  const frame = svg.getBoundingClientRect();
  labels.forEach(({ name, box }, index) => {
    const inside = intersection(box, frame);
    const lost = Math.max(Math.abs(box.width) - inside.width, Math.abs(box.height) - inside.height);
    if (lost > TOLERANCE || box.right > innerWidth + TOLERANCE)
      defects.push(`“${name}” is clipped`);
    for (const other of [...labels.slice(0, index), ...covers]) {
      const { width, height } = intersection(box, other.box);
      if (Math.min(width, height) > TOLERANCE) defects.push(`“${name}” overlaps “${other.name}”`);
    }
  });
  return defects.map(
    (defect) => `${defect} (${svg.matches(".is-simple") ? "Simple" : "Detailed"})`,
  );
}

for (const [size, viewport] of Object.entries(SIZES)) {
  test(`no label overlaps or is clipped on a ${size}`, async (t) => {
    const page = await open(t, { query: "?page=examples", viewport, reducedMotion: "reduce" });
    const defects = [];
    const check = async (name) =>
      defects.push(...(await page.evaluate(findDefects)).map((defect) => `${name}: ${defect}`));
    // Other tests cover real input. A scripted click saves the waits for scrolling and hit testing.
    const click = (selector) =>
      page.evaluate((selector) => document.querySelector(selector).click(), selector);

    const links = await page
      .locator("[data-testid^=example-]")
      .evaluateAll((cards) => cards.map(({ search }) => search));
    // The incidents' links have a fragment instead.
    const scenarios = links
      .filter(Boolean)
      .map((search) => new URLSearchParams(search).get("scenario"));
    assert.ok(scenarios.includes("leader-paused"));
    for (const scenario of scenarios) {
      await click("[data-testid=gallery]");
      await click(`[data-testid=example-${scenario}]`);
      await check(scenario);
      await click(".view-switch [aria-pressed=false]");
      await check(scenario);
    }

    await click("[data-testid=learn]");
    for (const [lesson, { steps }] of COURSE.entries()) {
      await click(`#lesson-list li:nth-child(${lesson + 1}) button`);
      await idle(page);
      for (const [index, step] of steps.entries()) {
        if (step.recap) continue;
        const name = `step ${lesson + 1}.${index + 1}`;
        await click(`[data-testid=step-${index + 1}]`);
        await check(name);
        // The solution moves the labels, and usually adds some. Challenges withhold their solutions.
        if (step.task?.answer && (await page.getByTestId("show-me").count()) > 0) {
          await click("[data-testid=show-me]");
          await check(`${name}, solved`);
        }
      }
    }
    assert.ok(defects.length === 0, defects.join("\n"));

    await page.addStyleTag({ content: ".ll text { font-size: 60px !important; }" });
    const provoked = (await page.evaluate(findDefects)).join();
    assert.ok(/overlaps/.test(provoked) && /clipped/.test(provoked), "oversized text is detected");
  });
}
