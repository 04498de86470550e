// Trunk's post-build hook. Prerenders the default scenario and the first lesson step into
// index.html, so they show before the WebAssembly loads. Also generates the gallery images and the
// content security policy.
import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { writeCases } from "./cases.mjs";
import { writeCards } from "./cards.mjs";
import { setPreviewUrls, hashExplorerFiles, injectGallery, addContentSecurityPolicy, writeStandaloneManifest } from "./hosting.mjs";

const SCENARIO = "paused-holder";

const fail = (reason) => {
  console.error(`first-paint: ${reason}`);
  process.exit(1);
};

const staging = process.env.TRUNK_STAGING_DIR ?? fail("TRUNK_STAGING_DIR is not set; trunk sets it");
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
  const profile = process.env.TRUNK_PROFILE === "release" ? "dev" : "serve";
  const messages = run("cargo", ["build", "--bin", "leaseline", "--bin", "first-lesson", "--profile", profile, "--message-format", "json-render-diagnostics"]);
  const artifact = messages.trim().split("\n").map((line) => JSON.parse(line)).find((message) => message.executable);
  return path.dirname(artifact?.executable ?? fail("cargo built no program"));
}

// `./dev test` has already built the programs, with features that would force a rebuild here.
const programDirectory = process.env.LEASELINE_PROGRAM_DIR ?? buildPrograms();
const executable = (name) => path.join(programDirectory, name);
const leaseline = (...args) => run(executable("leaseline"), args);

// CSS picks the wide or the narrow drawing. In the narrow one, time runs downward.
const draw = (width) => {
  const svg = leaseline("svg", SCENARIO, "--at", "verdict", "--width", String(width));
  const start = svg.indexOf("<svg");
  if (start < 0) fail("the command line printed no picture");
  // Strip the embedded styles, which the page already has.
  return svg.slice(start).replace(/<style\b[^>]*>[\s\S]*?<\/style>/g, "").trim();
};
inject("first-paint", `<div class="ll-wide">${draw(1034)}</div><div class="ll-narrow">${draw(390)}</div>`);

inject("first-lesson", run(executable("first-lesson"), []).trim());

const gallery = JSON.parse(leaseline("pictures", path.join(staging, "pictures")));
let page = hashExplorerFiles(injectGallery(html, gallery), staging);
// Splitting needs Chromium and the npm packages, so only `./dev` asks for it.
if (process.env.LEASELINE_SPLIT) {
  const { compressModules, splitPage } = await import("./split/index.mjs");
  page = await splitPage(page, staging, Object.keys(gallery));
  await compressModules(staging);
}
// Only link previews need the public URL.
writeFileSync(file, addContentSecurityPolicy(setPreviewUrls(page, process.env.LEASELINE_HOME)));
writeCases(staging, leaseline);
writeCards(staging);
writeStandaloneManifest(staging);
