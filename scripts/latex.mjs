// Builds the LaTeX handout from the embedding guide with each SVG converter, and checks that every
// label reaches the PDF at a readable size. `./dev embeds latex` installs the tools.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { runCli } from "../e2e/support/programs.mjs";

const MIN_POINTS = 8;
// pdftohtml rounds font sizes to whole numbers, so they are measured on a magnified page.
const ZOOM = 3;
const [SVG, PDF] = ["paused-holder.svg", "paused-holder.pdf"];
const CONVERTERS = { "rsvg-convert": ["-f", "pdf", "-o", PDF, SVG], cairosvg: [SVG, "-o", PDF] };
const FIGURES = ["paused-holder", "leader-paused"].flatMap((name) =>
  ["simple", "detailed"].map((view) => [name, "--view", view]),
);

const dir = mkdtempSync(path.join(tmpdir(), "leaseline-latex-"));
const run = (command, ...args) => execFileSync(command, args, { cwd: dir, encoding: "utf8" });
const captures = (text, pattern) => [...text.matchAll(pattern)].map((match) => match[1]);
/** Drops what text extraction does not preserve: ligatures, spaces and punctuation. */
const letters = (text) => text.normalize("NFKC").replace(/&\w+;|\W/g, "");

/** Builds the handout and returns the size of its smallest text, in points. */
function checkHandout(converter, figure) {
  const svg = runCli("svg", ...figure, "--width", "12cm");
  writeFileSync(path.join(dir, SVG), svg);
  run(converter, ...CONVERTERS[converter]);
  assert.doesNotMatch(run("pdflatex", "-interaction=nonstopmode", "handout"), /Overfull|too large/);
  const text = letters(run("pdftotext", "-raw", "handout.pdf", "-"));
  const missing = captures(svg, /<text [^>]*>([^<]+)/g).filter(
    (label) => !text.includes(letters(label)),
  );
  assert.deepEqual(missing, [], `${converter} lost labels of ${figure.join(" ")}`);
  const xml = run("pdftohtml", "-xml", "-stdout", "-i", "-zoom", String(ZOOM), "handout.pdf");
  return Math.min(...captures(xml, /<fontspec [^>]*size="(\d+)"/g)) / ZOOM;
}

try {
  const [source] = captures(
    readFileSync("docs/guides/embedding.md", "utf8"),
    /```latex\n([^`]+)```/g,
  );
  writeFileSync(path.join(dir, "handout.tex"), source);
  for (const converter of Object.keys(CONVERTERS)) {
    const points = Math.min(...FIGURES.map((figure) => checkHandout(converter, figure)));
    assert.ok(
      Number.isFinite(points) && points >= MIN_POINTS,
      `${converter}: the smallest label is ${points} pt`,
    );
    console.log(
      `latex: ${FIGURES.length} figures, smallest label ${points.toFixed(1)} pt (${converter}, pdflatex)`,
    );
  }
} finally {
  rmSync(dir, { recursive: true });
}
