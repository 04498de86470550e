// Makes a release build load sooner: see "Loading" in docs/development/decisions.md. Called by
// scripts/first-paint.mjs.
import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { buildSync, transformSync } from "esbuild";
import { isServedByTrunk, linkedFiles } from "./hosting.mjs";

const BUNDLE_OPTIONS = { bundle: true, format: "esm", minify: true };

// A browser that cannot run the app must still parse the script that says so.
const minify = (source, loader) =>
  transformSync(source, { minify: true, loader, target: "es2018" }).code;

/** Writes an xz copy of the module `wasm` in `dir`, and a decoder for www/standalone.js. */
export function compressModule(dir, wasm) {
  // The decoder checks CRC32 and allocates the whole dictionary. `lc` and `pb` suit WebAssembly.
  const options = ["--check=crc32", "--lzma2=preset=9e,dict=4MiB,lc=4,pb=0"];
  execFileSync("xz", [...options, "--keep", path.join(dir, wasm)]);

  const stdin = { contents: 'export { XzReadableStream } from "xz-decompress";', resolveDir: "." };
  buildSync({ ...BUNDLE_OPTIONS, stdin, outfile: path.join(dir, "xz.js") });
}

/** Writes the polyfill that www/browser.js loads where the Popover API is missing. */
export function bundlePolyfill(dir) {
  const stdin = { contents: 'import "@oddbird/popover-polyfill";', resolveDir: "." };
  buildSync({ ...BUNDLE_OPTIONS, stdin, outfile: path.join(dir, "popover.js") });
}

/** Minifies the style sheets and scripts in `dir` that `html` links to. */
export function minifyLinkedFiles(html, dir) {
  for (const name of linkedFiles(html)) {
    const file = path.join(dir, name);
    const type = path.extname(name).slice(1);
    if (type === "css" || type === "js") writeFileSync(file, minify(readFileSync(file), type));
  }
}

/** Returns `html` with its inline scripts minified. */
export function minifyInlineScripts(html) {
  // `trunk serve --release` searches its reload script for placeholders, including their quotes.
  const minifyInline = (script) => (isServedByTrunk(script) ? script : minify(script, "js"));
  return html.replace(/(?<=<script>)[\s\S]*?(?=<\/script>)/g, minifyInline);
}

/** Bundles www/start/load.js for the page's `bindings` and `wasm` in `dir`. Returns the bundle's name. */
export function bundleLoader(dir, { bindings, wasm }) {
  const { metafile } = buildSync({
    ...BUNDLE_OPTIONS,
    entryPoints: ["www/start/load.js"],
    entryNames: "[name]-[hash]",
    outdir: dir,
    alias: { "page-bindings": path.resolve(dir, bindings) },
    define: { BINDINGS_URL: JSON.stringify(bindings), MODULE_URL: JSON.stringify(wasm) },
    metafile: true,
  });
  const [output] = Object.keys(metafile.outputs);
  return path.basename(output);
}

/** Adds a script to `html` that starts downloading the xz copy of the module `wasm`. */
export function startDownloadEarly(html, wasm) {
  // The name has a content hash, so a cached copy is never outdated. With `force-cache`, frames that
  // start together share one download, whatever cache headers the host sends.
  const script = `<script>window.leaselineDownload = fetch("${wasm}.xz", { cache: "force-cache" });</script>`;
  // A script that follows a style sheet would wait for the style sheet.
  const firstStyleSheet = /<link\b[^>]*rel="stylesheet"/;
  if (!firstStyleSheet.test(html)) throw new Error("index.html has no style sheet");
  return html.replace(firstStyleSheet, (link) => script + link);
}
