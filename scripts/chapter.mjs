// Builds the chapter's page from its Markdown. Called by scripts/first-paint.mjs.
import { execFileSync } from "node:child_process";
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { addContentSecurityPolicy } from "./hosting.mjs";

const FOLDER = "docs/chapter";
const MARKDOWN = "leases-and-fencing.md";
/** The files that `writeChapter` writes. */
export const CHAPTER_FILES = ["chapter.html", MARKDOWN, "figs"];

/** Gives each figure its size, so that the text does not move when the picture arrives. */
function reserveSpace(html) {
  return html.replace(/<img src="([^"]+)"/g, (start, file) => {
    const [size] = /width="[\d.]+" height="[\d.]+"/.exec(
      readFileSync(path.join(FOLDER, file), "utf8"),
    );
    return `${start} ${size}`;
  });
}

/**
 * Writes chapter.html, its figures and its Markdown into `dir`. `converter` is the program that
 * turns Markdown into HTML.
 */
export function writeChapter(dir, converter) {
  const input = readFileSync(path.join(FOLDER, MARKDOWN));
  const body = execFileSync(converter, { input, encoding: "utf8" });
  const downloads = [...body.matchAll(/<img src="([^"]+)"/g)].map(
    ([, file], index) => `<a href="${file}" download>${index + 1}</a>`,
  );
  const styles = ["www/tokens.css", "www/chapter/chapter.css"]
    .map((file) => readFileSync(file, "utf8"))
    .join("");
  const html = readFileSync("www/chapter/page.html", "utf8")
    .replace("/* styles */", () => styles)
    .replace("<!-- chapter -->", () =>
      reserveSpace(body).replaceAll("<code", '<code translate="no"'),
    )
    .replace("<!-- figures -->", downloads.join(", "));
  writeFileSync(path.join(dir, "chapter.html"), addContentSecurityPolicy(html));
  cpSync(FOLDER, dir, { recursive: true });
}

/** Writes a chapter.html that reloads itself until `writeChapter` has replaced it. */
export function writePendingChapter(dir) {
  const html = `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<meta http-equiv="refresh" content="5">
<link rel="icon" href="data:,">
<title>Leaseline</title>
<body style="max-width: 36em; margin: 20vh auto 0; padding: 16px; font: 16px/1.5 system-ui">
<p>The chapter is still being built. It will appear here when it is ready.</p>
<p><a href="./">Back to Leaseline</a></p>
`;
  writeFileSync(path.join(dir, "chapter.html"), html);
}
