// Trunk's post-build hook. Prerenders the default scenario and the first lesson step into
// index.html, so they show before the WebAssembly loads. Also adds the script that starts the app,
// the gallery images and the content security policy, and compresses a release build.
import { execFileSync, execSync, spawnSync } from "node:child_process";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { writeCards } from "./cards.mjs";
import { writeChapter } from "./chapter.mjs";
import {
  setPreviewUrls,
  hashExplorerFiles,
  injectGallery,
  addContentSecurityPolicy,
  writeIncidents,
  writeStandaloneManifest,
} from "./hosting.mjs";

const SCENARIO = "paused-holder";
const IS_RELEASE = process.env.TRUNK_PROFILE === "release";

const fail = (reason) => {
  console.error(`first-paint: ${reason}`);
  process.exit(1);
};

const staging =
  process.env.TRUNK_STAGING_DIR ?? fail("TRUNK_STAGING_DIR is not set; trunk sets it");
const file = path.join(staging, "index.html");
let html = readFileSync(file, "utf8");
const inject = (name, text) => {
  const marker = `<!-- ${name} -->`;
  if (html.split(marker).length !== 2) fail(`index.html must contain ${marker} exactly once`);
  // Use a function, because `$` is special in a replacement string.
  html = html.replace(marker, () => text);
};

const stdio = ["ignore", "pipe", "inherit"];
const run = (program, args) => {
  try {
    return execFileSync(program, args, { encoding: "utf8", stdio, maxBuffer: 1e9 });
  } catch (error) {
    return fail(error.message);
  }
};

/** Builds the native programs that render the pictures, and returns their directory. */
function buildPrograms() {
  const profile = IS_RELEASE ? "dev" : "serve";
  const messages = run("cargo", [
    "build",
    "--bin",
    "leaseline",
    "--bin",
    "first-lesson",
    "--bin",
    "chapter",
    "--profile",
    profile,
    "--message-format",
    "json-render-diagnostics",
  ]);
  const artifact = messages
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line))
    .find((message) => message.executable);
  return path.dirname(artifact?.executable ?? fail("cargo built no program"));
}

/** Checks for xz and installs missing npm packages. Only a release build needs them. */
function prepareReleaseTools() {
  if (spawnSync("xz", ["--version"]).error) {
    fail(
      "a release build needs xz. Debian, Ubuntu: apt-get install xz-utils. macOS: brew install xz.",
    );
  }
  const hasPackages = spawnSync("npm ls --include=dev", { shell: true }).status === 0;
  if (!hasPackages) execSync("npm ci --include=dev --no-audit --no-fund", { stdio: "inherit" });
}

if (IS_RELEASE) prepareReleaseTools();

// `./dev test` has already built the programs, with features that would force a rebuild here.
const programDirectory = process.env.LEASELINE_PROGRAM_DIR ?? buildPrograms();
const executable = (name) => path.join(programDirectory, name);
const leaseline = (...args) => run(executable("leaseline"), args);

// CSS picks the wide or the narrow drawing.
const draw = (width) => {
  const svg = leaseline("svg", SCENARIO, "--width", String(width));
  const start = svg.indexOf("<svg");
  if (start < 0) fail("the command line printed no picture");
  // Strip the embedded styles, which the page already has.
  return svg
    .slice(start)
    .replace(/<style\b[^>]*>[\s\S]*?<\/style>/g, "")
    .trim();
};
inject(
  "first-paint",
  `<div class="ll-wide">${draw(1284)}</div><div class="ll-narrow">${draw(390)}</div>`,
);

inject("first-lesson", run(executable("first-lesson"), []).trim());

const gallery = JSON.parse(leaseline("pictures", path.join(staging, "pictures")));
html = hashExplorerFiles(injectGallery(html, gallery), staging);

const wasm =
  readdirSync(staging).find((name) => /^leaseline-web-\w+_bg\.wasm$/.test(name)) ??
  fail("trunk built no page module");
const bindings = wasm.replace("_bg.wasm", ".js");
if (IS_RELEASE) {
  // A static import would make `trunk serve` need the npm packages.
  const { bundleLoader, compressModules, minifyPage, startDownloadEarly } = await import(
    "./startup.mjs"
  );
  compressModules(staging);
  inject(
    "startup",
    `<script type="module" src="${bundleLoader(staging, { bindings, wasm })}"></script>`,
  );
  html = minifyPage(startDownloadEarly(html, wasm), staging);
} else {
  inject(
    "startup",
    `<script type="module">import init from "./${bindings}"; init({ module_or_path: "${wasm}" }).catch(window.leaselineFailed);</script>`,
  );
}

// Only link previews need the public URL.
writeFileSync(file, addContentSecurityPolicy(setPreviewUrls(html, process.env.LEASELINE_HOME)));
// The <lease-timeline> element shows its own picture. Every figure has its own URL, so each would
// download the placeholders again.
const frame = html.replace(/<!-- placeholders -->[\s\S]*<!-- \/placeholders -->/, "");
if (frame === html) fail("index.html must mark its placeholders");
writeFileSync(path.join(staging, "frame.html"), addContentSecurityPolicy(frame));
writeIncidents(staging);
writeCards(staging);
writeChapter(staging, { converter: executable("chapter"), home: process.env.LEASELINE_HOME });
writeStandaloneManifest(staging);
