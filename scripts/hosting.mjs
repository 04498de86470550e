// Prepares the build for static hosting.
import { createHash } from "node:crypto";
import { cpSync, existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";

/** Inserts the index of placeholder images into the page's inline script. */
export function injectGallery(html, gallery) {
  const marker = "{/* gallery */}";
  if (html.split(marker).length !== 2)
    throw new Error(`index.html must contain ${marker} exactly once`);
  // Escape `<` so that the data cannot close the script element.
  return html.replace(marker, () => JSON.stringify(gallery).replace(/</g, "\\u003c"));
}

/** Makes the Open Graph URLs absolute if `home`, the site's public URL, is set. */
export function setPreviewUrls(html, home) {
  if (!home) return html;
  const url = new URL(home);
  if (!url.pathname.endsWith("/"))
    throw new Error(`the page's URL must end in /, and ${home} does not`);
  const image = '<meta property="og:image" content="';
  if (!html.includes(image)) throw new Error("index.html has no og:image");
  return html.replace(
    image,
    () => `<meta property="og:url" content="${url.href}">\n  ${image}${url.href}`,
  );
}

/** Collects the listed incidents for the Examples page, which downloads them on demand. */
export function writeIncidents(dir) {
  const read = (file) => JSON.parse(readFileSync(file, "utf8"));
  const documents = Object.entries(read("scripts/incidents.json")).flatMap(([group, names]) =>
    names.map((name) => ({ group, file: read(`scenarios/cases/${name}.json`) })),
  );
  writeFileSync(path.join(dir, "incidents.json"), JSON.stringify(documents));
}

/**
 * Reads the comment that Trunk makes from `pattern_script` in Trunk.toml. Returns its text as `marker`,
 * and the file names of wasm-bindgen's script and of the module as `bindings` and `wasm`.
 */
export function findStartup(html) {
  const found = /<!-- (?<marker>startup (?<bindings>\S+) (?<wasm>\S+)) -->/.exec(html);
  if (!found) throw new Error("Trunk did not write the `pattern_script` of Trunk.toml");
  return found.groups;
}

/** Returns the names of the files that `html` loads with a link or script tag that contains `filter`. */
export function linkedFiles(html, filter = "") {
  return [...html.matchAll(/<(?:link|script)\b[^>]*\s(?:href|src)="([^"]+)"[^>]*>/g)]
    .filter(([tag]) => tag.includes(filter))
    .map(([, url]) => path.posix.basename(url));
}

/** Throws an error that names those of `files` that are not in `dir`. */
export function requireFiles(dir, files) {
  const missing = files.filter((file) => !existsSync(path.join(dir, file)));
  if (missing.length > 0) {
    throw new Error(`the build refers to files that it lacks: ${missing.join(", ")}`);
  }
}

/**
 * Lists the files in `dir` that www/standalone.js packs into a single HTML file. `html` is the page
 * as Trunk wrote it. Throws if one of the files is missing.
 */
export function writeStandaloneManifest(dir, html, { isRelease }) {
  const { bindings, wasm } = findStartup(html);
  const [icon] = linkedFiles(html, 'rel="icon"');
  const styles = linkedFiles(html, 'rel="stylesheet"');
  const scripts = ["slides.js", ...linkedFiles(html, "<script")];
  const cards = listFiles(dir).filter((file) => file.startsWith("cards/"));
  const data = [icon, "standalone.js", ...cards];
  const manifest = { icon, styles, scripts, bindings, wasm, data };
  if (isRelease) {
    manifest.xzDecoder = "xz.js";
    data.push("popover.js");
  }

  requireFiles(dir, Object.values(manifest).flat());
  writeFileSync(path.join(dir, "standalone.json"), JSON.stringify(manifest));
}

/** Copies a file or a directory, except for the lock file that Trunk 0.22 leaves in a build. */
export function copyForPublishing(source, target) {
  const filter = (file) => path.basename(file) !== ".trunk-lock";
  cpSync(source, target, { recursive: true, dereference: true, filter });
}

/** Returns the sorted paths of all files under `dir`, relative to `dir`. */
export function listFiles(dir) {
  return readdirSync(dir, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) =>
      path.relative(dir, path.join(entry.parentPath, entry.name)).replaceAll(path.sep, "/"),
    )
    .sort();
}

/** Returns whether `html` contains the reload script that `trunk serve` adds. */
export const isServedByTrunk = (html) => html.includes("{{__TRUNK_");

/**
 * Adds a content security policy as a meta tag, because GitHub Pages cannot set headers. Inline
 * scripts are allowed by hash, except under `trunk serve`, which rewrites its reload script in
 * every response.
 */
export function addContentSecurityPolicy(html) {
  const scripts = [...html.matchAll(/<script\b(?![^>]*\ssrc=)[^>]*>([\s\S]*?)<\/script>/g)];
  const hashes = scripts.map(
    ([, text]) => `'sha256-${createHash("sha256").update(text).digest("base64")}'`,
  );
  const inlineSources = isServedByTrunk(html) ? "'unsafe-inline'" : hashes.join(" ");
  const policy = [
    "default-src 'none'",
    `script-src 'self' 'wasm-unsafe-eval' ${inlineSources}`.trim(),
    // The page has no inline styles, but accessibility and print tools inject them.
    "style-src 'self' 'unsafe-inline'",
    "img-src 'self' data: blob:",
    "connect-src 'self'",
    "frame-src 'self'",
    "base-uri 'none'",
    "form-action 'none'",
  ].join("; ");
  const meta = `<meta http-equiv="Content-Security-Policy" content="${policy}">`;
  const charset = /<meta charset="?utf-8"?\s*\/?>/i;
  if (!charset.test(html)) throw new Error("index.html must begin with its <meta charset>");
  return html.replace(charset, (found) => `${found}\n  ${meta}`);
}
