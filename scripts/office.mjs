// Renders figures with programs that are not browsers, and compares each result with Chromium's. The
// pictures are saved side by side in target/embeds/. `./dev embeds office` installs the programs.
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { launch } from "../e2e/support/browser.mjs";
import { runCli } from "../e2e/support/programs.mjs";

const FIGURES = {
  lock: "two-deposits",
  fence: "paused-holder",
  charges: "billing-twice",
  raft: "leader-paused",
};
/** Each command converts figure.svg to figure.png. */
const CONVERTERS = {
  LibreOffice: ["soffice", "--headless", "--convert-to", "png", "figure.svg"],
  Inkscape: ["inkscape", "figure.svg", "--export-filename=figure.png"],
  librsvg: ["rsvg-convert", "figure.svg", "--output", "figure.png"],
};
/** The share of a picture that may differ. Fonts and hatching are never quite the same. */
const TOLERANCE = 0.01;

/** Returns, for each image but the first, the share of it whose color is far from the first one's. */
async function differences() {
  // A coarse grid ignores antialiasing, and shifts by a pixel.
  const [width, height] = [96, 54];
  const cellsOf = async (image) => {
    await image.decode();
    const context = new OffscreenCanvas(width, height).getContext("2d");
    context.imageSmoothingQuality = "high";
    context.drawImage(image, 0, 0, width, height);
    return context.getImageData(0, 0, width, height).data;
  };
  const [expected, ...others] = await Promise.all([...document.images].map(cellsOf));
  const isFar = (value, index) => Math.abs(value - expected[index]) > 64;
  return others.map(
    (cells) => cells.filter((value, index) => isFar(value, index)).length / cells.length,
  );
}

const dataUrl = (type, bytes) => `data:image/${type};base64,${bytes.toString("base64")}`;
const browser = await launch();
const dir = mkdtempSync(path.join(tmpdir(), "leaseline-office-"));
mkdirSync("target/embeds", { recursive: true });
try {
  const page = await browser.newPage({ viewport: { width: 1560, height: 600 } });
  for (const [name, scenario] of Object.entries(FIGURES)) {
    const svg = runCli("svg", scenario, "--width", "760");
    writeFileSync(path.join(dir, "figure.svg"), svg);
    await page.setContent(`<img src="${dataUrl("svg+xml", Buffer.from(svg))}">`);
    const pictures = { Chromium: await page.locator("img").screenshot() };
    for (const [converter, [program, ...args]] of Object.entries(CONVERTERS)) {
      rmSync(path.join(dir, "figure.png"), { force: true });
      execFileSync(program, args, { cwd: dir, stdio: "pipe" });
      pictures[converter] = readFileSync(path.join(dir, "figure.png"));
    }

    const panels = Object.entries(pictures).map(
      ([by, png]) =>
        `<div style="display: inline-block; width: 770px">${by}<br><img src="${dataUrl("png", png)}"></div>`,
    );
    await page.setContent(panels.join(""));
    const shares = await page.evaluate(differences);
    await page.screenshot({ path: `target/embeds/office-${name}.png`, fullPage: true });
    for (const [index, converter] of Object.keys(CONVERTERS).entries()) {
      const isAlike = shares[index] <= TOLERANCE;
      const percent = (100 * shares[index]).toFixed(1);
      console.log(`${name}, ${converter}: ${isAlike ? "" : "FAILED: "}${percent}% differs`);
      if (!isAlike) process.exitCode = 1;
    }
  }
} finally {
  rmSync(dir, { recursive: true });
  await browser.close();
}
