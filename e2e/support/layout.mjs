// Measures a drawing's text as the browser renders it. The layout only estimates text widths, and it
// does not see the HTML controls that lie on top of the drawing.

export const LAPTOP = { width: 1366, height: 700 };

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
  return defects;
}

/** Returns a line for each label that is clipped, covered or overlaps another, starting with `where`. */
export async function labelDefects(page, where) {
  return (await page.evaluate(findDefects)).map((defect) => `${where}: ${defect}`);
}

/** Returns how far the page can scroll in each direction, in pixels. */
export const overflow = (page) =>
  page.evaluate(() => {
    const { scrollWidth, scrollHeight } = document.documentElement;
    return { x: scrollWidth - innerWidth, y: scrollHeight - innerHeight };
  });

/** Clicks by script, which saves the waits for scrolling and hit testing. Other tests cover real input. */
export const click = (page, selector) =>
  page.evaluate((selector) => document.querySelector(selector).click(), selector);

/** Opens each of the gallery's `scenarios` with Messages off and on, and returns the defects of their labels. */
export async function galleryDefects(page, scenarios) {
  const defects = [];
  for (const scenario of scenarios) {
    await click(page, "[data-testid=gallery]");
    await click(page, `[data-testid=example-${scenario}]`);
    defects.push(...(await labelDefects(page, scenario)));
    await click(page, "[data-testid=messages]");
    defects.push(...(await labelDefects(page, scenario)));
  }
  return defects;
}
