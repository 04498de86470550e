// Makes a release build load sooner: see "Loading" in docs/development/decisions.md. Called by
// scripts/first-paint.mjs.
import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { buildSync, transformSync } from "esbuild";

const BUNDLE_OPTIONS = { bundle: true, format: "esm", minify: true };

const minify = (source, loader) => transformSync(source, { minify: true, loader }).code;

/** The decoder checks CRC32 and allocates the whole `dictionary`. `lc` and `pb` suit WebAssembly. */
const xz = (input, dictionary) =>
  execFileSync("xz", ["--check=crc32", `--lzma2=preset=9e,dict=${dictionary},lc=4,pb=0`], {
    input,
    maxBuffer: input.length,
  });

/**
 * Writes an xz copy of the page's module `wasm` in `dir`. For www/standalone.js, also writes a decoder
 * and an xz file of that module followed by the explorer's. They share the engine, so together they
 * compress better.
 */
export function compressModules(dir, wasm) {
  const page = readFileSync(path.join(dir, wasm));
  writeFileSync(path.join(dir, `${wasm}.xz`), xz(page, "2MiB"));

  const explorer = readdirSync(dir).find((file) => /^explorer-\w+_bg\.wasm$/.test(file));
  const both = Buffer.concat([page, readFileSync(path.join(dir, explorer))]);
  const hash = createHash("sha256").update(both).digest("hex").slice(0, 16);
  writeFileSync(path.join(dir, `modules-${hash}.xz`), xz(both, "8MiB"));

  const stdin = { contents: 'export { XzReadableStream } from "xz-decompress";', resolveDir: "." };
  buildSync({ ...BUNDLE_OPTIONS, stdin, outfile: path.join(dir, "xz.js") });
}

/** Minifies the style sheets and scripts that `html` links to. Returns it with minified inline scripts. */
export function minifyPage(html, dir) {
  for (const [, url, type] of html.matchAll(
    /<(?:link rel="stylesheet" href|script src)="([^"]+\.(css|js))"/g,
  )) {
    const file = path.join(dir, path.posix.basename(url));
    writeFileSync(file, minify(readFileSync(file), type));
  }
  // `trunk serve --release` searches its reload script for placeholders, including their quotes.
  const minifyInline = (script) => (script.includes("{{__TRUNK_") ? script : minify(script, "js"));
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
    define: { MODULE_URL: JSON.stringify(wasm) },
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
  const firstStyleSheet = '<link rel="stylesheet"';
  if (!html.includes(firstStyleSheet)) throw new Error("index.html has no style sheet");
  return html.replace(firstStyleSheet, (link) => script + link);
}
