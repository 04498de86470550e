// Puts the opening scenario's drawing and the first lesson's first step into the built index.html, so
// that there is something to see and to read before the WebAssembly arrives; then the gallery's
// pictures beside it and its content security policy into it. trunk runs this after each build (Trunk.toml); the command line draws, with the
// page's own code.
import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { writeCases } from "./cases.mjs";
import { writeCards } from "./cards.mjs";
import { addressed, nameExplorer, nameGallery, protect, writeWorker } from "./hosting.mjs";

const SCENARIO = "paused-holder";

const stop = (why) => {
  console.error(`first-paint: ${why}`);
  process.exit(1);
};

const staging = process.env.TRUNK_STAGING_DIR ?? stop("TRUNK_STAGING_DIR is not set; trunk sets it");
const file = path.join(staging, "index.html");
let html = readFileSync(file, "utf8");
const put = (name, text) => {
  const place = `<!-- ${name} -->`;
  if (html.split(place).length !== 2) stop(`index.html must hold ${place} once`);
  // A function, because `$` in a replacement string means something.
  html = html.replace(place, () => text);
};

const stdio = ["ignore", "pipe", "inherit"];
const run = (program, args) => {
  try {
    return execFileSync(program, args, { encoding: "utf8", stdio, maxBuffer: 1e9 });
  } catch (error) {
    return stop(error.message);
  }
};

// The command line, built as the build around it: `trunk serve` wants it soon, and whoever builds
// the published page has run the tests, which need the other profile.
const profile = process.env.TRUNK_PROFILE === "release" ? "dev" : "serve";
const messages = run("cargo", ["build", "--bin", "leaseline", "--bin", "first-lesson", "--profile", profile, "--message-format", "json-render-diagnostics"]);
const artifacts = messages.trim().split("\n").map((line) => JSON.parse(line));
const executable = (name) =>
  artifacts.find((message) => message.executable && message.target.name === name)?.executable ?? stop(`cargo did not build ${name}`);
const leaseline = (...args) => run(executable("leaseline"), args);

// Two drawings, of which the style sheet shows the one that fits: on a narrow screen time runs down.
const draw = (width) => {
  const svg = leaseline("svg", SCENARIO, "--at", "verdict", "--width", String(width));
  const start = svg.indexOf("<svg");
  if (start < 0) stop("the command line printed no picture");
  // The picture stands alone and brings its styles; here the page's own style sheet does that.
  return svg.slice(start).replace(/<style\b[^>]*>[\s\S]*?<\/style>/g, "").trim();
};
put("first-paint", `<div class="ll-wide">${draw(1034)}</div><div class="ll-narrow">${draw(390)}</div>`);

put("first-lesson", run(executable("first-lesson"), []).trim());

const gallery = JSON.parse(leaseline("pictures", path.join(staging, "pictures")));
const page = nameExplorer(nameGallery(html, gallery), staging);
// The page works at any address; only previews on other sites want to be told it.
writeFileSync(file, protect(addressed(page, process.env.LEASELINE_HOME)));
writeCases(staging, leaseline);
writeCards(staging);
// Last: its version is made of the other files.
writeWorker(staging);
