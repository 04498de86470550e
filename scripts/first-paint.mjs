// Trunk's post-build hook. Prerenders the default scenario and the first lesson step into
// index.html, so they show before the WebAssembly loads. Also adds the script that starts the app,
// the gallery images and the content security policy, and compresses a release build.
//
// Prerendering needs a native build of the engine, which takes about as long as the page's own. So
// `trunk serve` goes without placeholders, and leaves the pictures to scripts/background.mjs.
import { execSync, spawn, spawnSync } from "node:child_process";
import { cpSync, existsSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { writeCards } from "./cards.mjs";
import { CHAPTER_FILES, writeChapter, writePendingChapter } from "./chapter.mjs";
import {
  setPreviewUrls,
  injectGallery,
  addContentSecurityPolicy,
  findStartup,
  isServedByTrunk,
  linkedFiles,
  requireFiles,
  writeIncidents,
  writeStandaloneManifest,
} from "./hosting.mjs";
import { buildPrograms, run } from "./programs.mjs";

const SCENARIO = "two-deposits";
const IS_RELEASE = process.env.TRUNK_PROFILE === "release";

const fail = (reason) => {
  console.error(`first-paint: ${reason}`);
  process.exit(1);
};

const staging =
  process.env.TRUNK_STAGING_DIR ?? fail("TRUNK_STAGING_DIR is not set; trunk sets it");
const file = path.join(staging, "index.html");
const trunkHtml = readFileSync(file, "utf8");
let html = trunkHtml;
const inject = (name, text) => {
  const marker = `<!-- ${name} -->`;
  if (html.split(marker).length !== 2) fail(`index.html must contain ${marker} exactly once`);
  // Use a function, because `$` is special in a replacement string.
  html = html.replace(marker, () => text);
};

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

/** Fills in the placeholders, and writes the gallery's pictures and the chapter. */
function prerender() {
  const executable = buildPrograms();
  const leaseline = (...args) => run(executable("leaseline"), args);

  // The page has its own title.
  const scenario = JSON.parse(readFileSync(`scenarios/${SCENARIO}.json`, "utf8"));
  const untitled = JSON.stringify({ ...scenario, title: "" });
  // CSS picks the wide or the narrow drawing.
  const draw = (width) => {
    const svg = run(executable("leaseline"), ["svg", "-", "--width", String(width)], untitled);
    const start = svg.indexOf("<svg");
    if (start < 0) fail("the command line printed no picture");
    // Strip the source and the styles, which the page already has.
    return svg
      .slice(start)
      .replace(/<(style|metadata)\b[^>]*>[\s\S]*?<\/\1>/g, "")
      .trim();
  };
  inject(
    "first-paint",
    `<div class="ll-wide">${draw(1284)}</div><div class="ll-narrow">${draw(390)}</div>`,
  );

  inject("first-lesson", run(executable("first-lesson"), [staging]).trim());

  const gallery = JSON.parse(leaseline("pictures", path.join(staging, "pictures")));
  html = injectGallery(html, gallery);
  writeChapter(staging, executable("chapter"));
}

/** Starts scripts/background.mjs. Until it is done, the previous build's pictures and chapter stay. */
function prerenderInBackground() {
  const dist = process.env.TRUNK_DIST_DIR;
  const files = ["pictures", ...CHAPTER_FILES];
  if (files.every((name) => existsSync(path.join(dist, name)))) {
    for (const name of files) {
      cpSync(path.join(dist, name), path.join(staging, name), { recursive: true });
    }
  } else {
    console.log("The chapter and the pictures for embeds are being built in the background.");
    writePendingChapter(staging);
  }
  // Trunk is this process's parent. The job ends when Trunk does.
  const stdio = ["ignore", "inherit", "inherit"];
  spawn(process.execPath, ["scripts/supervise.mjs", `${process.ppid}`, dist], { stdio }).unref();
}

function withoutPlaceholders(page) {
  const bare = page.replace(/<!-- placeholders -->[\s\S]*<!-- \/placeholders -->/, "");
  return bare === page ? fail("index.html must mark its placeholders") : bare;
}

const { marker, bindings, wasm } = findStartup(html);
requireFiles(staging, [bindings, wasm, ...linkedFiles(html)]);

if (IS_RELEASE) prepareReleaseTools();

const isPrerendered = IS_RELEASE || !isServedByTrunk(html);
if (isPrerendered) prerender();
else prerenderInBackground();

if (IS_RELEASE) {
  // A static import would make `trunk serve` need the npm packages.
  const {
    bundleLoader,
    bundlePolyfill,
    compressModule,
    minifyInlineScripts,
    minifyLinkedFiles,
    startDownloadEarly,
  } = await import("./startup.mjs");
  compressModule(staging, wasm);
  inject(
    marker,
    `<script type="module" src="${bundleLoader(staging, { bindings, wasm })}"></script>`,
  );
  bundlePolyfill(staging);
  minifyLinkedFiles(trunkHtml, staging);
  html = minifyInlineScripts(startDownloadEarly(html, wasm));
} else {
  inject(
    marker,
    `<script type="module">
      import init, { startPage } from "./${bindings}";
      window.leaselineBindings = "${bindings}";
      init({ module_or_path: "${wasm}" }).then(startPage).catch(window.leaselineFailed);
    </script>`,
  );
}

// The <lease-timeline> element shows its own picture. Every figure has its own URL, so each would
// download the placeholders again.
const frame = withoutPlaceholders(html);
writeFileSync(path.join(staging, "frame.html"), addContentSecurityPolicy(frame));
// Only link previews need the public URL.
const index = setPreviewUrls(isPrerendered ? html : frame, process.env.LEASELINE_HOME);
writeFileSync(file, addContentSecurityPolicy(index));
writeIncidents(staging);
writeCards(staging);
writeStandaloneManifest(staging, trunkHtml, { isRelease: IS_RELEASE });
