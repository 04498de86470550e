// Builds the chapter's page from its Markdown. Called by scripts/first-paint.mjs.
import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { addContentSecurityPolicy } from "./hosting.mjs";

export const CHAPTER = "www/chapter/leases-and-fencing.md";
/** The files that `writeChapter` writes. */
export const CHAPTER_FILES = ["chapter.html", path.basename(CHAPTER)];

/** Returns the chapter's Markdown with its figures loaded from `home`, a URL that ends in a slash. */
export function chapterFor(home) {
  const markdown = readFileSync(CHAPTER, "utf8");
  const script = '<script src="embed.js">';
  if (markdown.split(script).length !== 2)
    throw new Error(`${CHAPTER} must contain ${script} exactly once`);
  return markdown.replace(script, () => `<script src="${home}embed.js">`);
}

/** Adds a picture to each figure, for readers without JavaScript. */
function addPictures(html) {
  return html.replace(/<lease-timeline ([^>]*)>/g, (tag, attributes) => {
    const attribute = (name) => new RegExp(`\\b${name}="([^"]*)"`).exec(attributes)?.[1];
    const variant = attribute("variant")?.replace(/[^a-z\d]/gi, "-");
    const file = [attribute("scenario"), variant, "svg"].filter(Boolean).join(".");
    return `<noscript><img src="pictures/${file}" alt="${attribute("label")}"></noscript>${tag}`;
  });
}

/**
 * Writes chapter.html and the Markdown for teachers into `dir`. `converter` is the program that
 * turns Markdown into HTML, and `home` is the site's public URL, if it is known.
 */
export function writeChapter(dir, { converter, home = "" }) {
  const body = execFileSync(converter, { input: chapterFor(""), encoding: "utf8" });
  const styles = ["www/tokens.css", "www/chapter/chapter.css"]
    .map((file) => readFileSync(file, "utf8"))
    .join("");
  const html = readFileSync("www/chapter/page.html", "utf8")
    .replace("/* styles */", () => styles)
    .replace("<!-- chapter -->", () => addPictures(body));
  writeFileSync(path.join(dir, "chapter.html"), addContentSecurityPolicy(html));
  writeFileSync(path.join(dir, path.basename(CHAPTER)), chapterFor(home));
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
