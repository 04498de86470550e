// Makes a release build start sooner: see "Loading" in docs/decisions.md. Writes the directory start/
// and leaves the complete module in place, for offline use and for single-file downloads.
import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { build, transformSync } from "esbuild";
import { profile } from "./profile.mjs";
import { instrument, split } from "./wasm.mjs";

/** The script and the preload hints with which Trunk starts the complete module. */
const TRUNK_STARTUP = /<script type="module">\s*import init[\s\S]*?<\/script>\s*(<link rel="(module)?preload"[^>]*>)+/;

const minify = (source, options) => transformSync(source, { minify: true, ...options }).code;
const xz = (input) => execFileSync("xz", ["--check=crc32", "--lzma2=preset=9e,dict=2MiB,lc=4,pb=0"], { input, maxBuffer: 1e9 });

/** Bundles www/start/load.js with the script that wasm-bindgen generated. */
async function bundleLoader(bindings, secondaryUrl) {
  // The public `init` cannot add imports. Bundling fails if wasm-bindgen renames these functions.
  const contents = `${bindings}\nexport { __wbg_get_imports as getImports, __wbg_finalize_init as finalizeInit };`;
  const setup = (bundler) => {
    bundler.onResolve({ filter: /^page-bindings$/ }, ({ path }) => ({ path, namespace: "bindings" }));
    bundler.onLoad({ filter: /./, namespace: "bindings" }, () => ({ contents }));
  };
  const { outputFiles } = await build({
    entryPoints: ["www/start/load.js"],
    define: { SECONDARY_URL: JSON.stringify(secondaryUrl) },
    plugins: [{ name: "bindings", setup }],
    bundle: true,
    format: "esm",
    minify: true,
    write: false,
  });
  return outputFiles[0].contents;
}

/** Writes xz copies of the complete modules in `dir`, and their decoder, for www/standalone.js. */
export async function compressModules(dir) {
  for (const file of readdirSync(dir).filter((file) => file.endsWith(".wasm"))) {
    writeFileSync(path.join(dir, `${file}.xz`), xz(readFileSync(path.join(dir, file))));
  }
  const stdin = { contents: 'export { XzReadableStream } from "xz-decompress";', resolveDir: "." };
  await build({ stdin, bundle: true, format: "esm", minify: true, outfile: path.join(dir, "xz.js") });
}

/** Splits the build in `dir`, whose page is `html`. Returns the page that loads the parts. */
export async function splitPage(html, dir, scenarios) {
  if (!TRUNK_STARTUP.test(html)) throw new Error("index.html does not have Trunk's startup script");
  const files = readdirSync(dir);
  const read = (file) => readFileSync(path.join(dir, file));
  mkdirSync(path.join(dir, "start"));
  const write = (name, extension, contents) => {
    const url = `start/${name}-${createHash("sha256").update(contents).digest("hex").slice(0, 16)}.${extension}`;
    writeFileSync(path.join(dir, url), contents);
    return url;
  };

  const complete = files.find((file) => /^leaseline-web-.*\.wasm$/.test(file));
  const profiles = await profile(dir, { "": html, [complete]: instrument(read(complete)) }, scenarios);
  const { primaries, secondary } = split(read(complete), Object.values(profiles).map((names) => new Set(names)));
  const urls = Object.fromEntries(Object.keys(profiles).map((name, index) => [name, write(name, "wasm.xz", xz(primaries[index]))]));
  const bindings = read(complete.replace("_bg.wasm", ".js"));
  const loader = write("load", "js", await bundleLoader(bindings, write("secondary", "wasm", secondary)));

  for (const file of files.filter((file) => /-[0-9a-f]{8,}\.(css|js)$/.test(file) && html.includes(file))) {
    writeFileSync(path.join(dir, file), minify(read(file), { loader: path.extname(file).slice(1) }));
  }
  const choose = minify(readFileSync("www/start/choose.js"), { define: { MODULE_URLS: JSON.stringify({ ...urls, complete }) }, format: "iife" });
  return html
    .replace(/(?<=<script>)[\s\S]*?(?=<\/script>)/g, (script) => minify(script))
    .replace(TRUNK_STARTUP, `<script type="module" src="${loader}"></script>`)
    // A script that follows a style sheet would wait for the style sheet.
    .replace('<link rel="stylesheet"', (link) => `<script>${choose}</script>${link}`);
}
