// Prepares the build for static hosting. Called by scripts/first-paint.mjs.
import { createHash } from "node:crypto";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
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

/** Lists the files that www/standalone.js packs into a single HTML file. */
export function writeStandaloneManifest(dir) {
  const html = readFileSync(path.join(dir, "index.html"), "utf8");
  const linked = (pattern) =>
    [...html.matchAll(pattern)].map(([, url]) => path.posix.basename(url));
  const files = listFiles(dir);
  const find = (pattern) => {
    const found = files.filter((file) => pattern.test(file));
    if (found.length === 0) throw new Error(`the build has no file that matches ${pattern}`);
    return found;
  };
  const [bindings, wasm] = find(/^leaseline-web-\w+\.(js|wasm)$/);
  const manifest = {
    icon: find(/^icon.*\.svg$/)[0],
    styles: linked(/<link rel="stylesheet" href="([^"]+)"/g),
    scripts: ["slides.js", ...linked(/<script src="([^"]+)"/g)],
    bindings,
    wasm,
    // Only a release build compresses its module.
    xzDecoder: files.find((file) => file === "xz.js"),
    data: [/^icon.*\.svg$/, /^standalone\.js$/, /^cards\//]
      .flatMap(find)
      .concat(files.filter((file) => file === "popover.js")),
  };
  writeFileSync(path.join(dir, "standalone.json"), JSON.stringify(manifest));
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
