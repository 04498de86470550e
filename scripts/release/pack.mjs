// Packs finished builds into release/, replacing its contents. See `./dev release`.
//
//   node scripts/release/pack.mjs [--cli-only] [--profile debug]
import { mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import path from "node:path";
import { parseArgs } from "node:util";
import { copyForPublishing } from "../hosting.mjs";
import {
  CLI_FOLDER,
  EXECUTABLE,
  FILES,
  RELEASE_DIR,
  TAR,
  VERSION,
  emptyDirectory,
  run,
  sha256,
} from "./files.mjs";
import { thirdPartyNotices, npmNotices } from "./notices.mjs";

const { values: options } = parseArgs({
  options: { "cli-only": { type: "boolean" }, profile: { type: "string", default: "release" } },
});
const { packages, target_directory: targetDirectory } = JSON.parse(
  run("cargo", ["metadata", "--locked", "--format-version=1"]),
);
const staging = emptyDirectory();

/** Fills a staging folder with the licenses and with `contents`, which maps names to source paths. */
function stage(folder, notices, contents) {
  const directory = path.join(staging, folder);
  const licenses = { "LICENSE-MIT": "LICENSE-MIT", "LICENSE-APACHE": "LICENSE-APACHE" };
  for (const [name, source] of Object.entries({ ...contents, ...licenses })) {
    copyForPublishing(source, path.join(directory, name));
  }
  writeFileSync(path.join(directory, path.basename(FILES.notices)), notices);
  return directory;
}

function packCli() {
  const notices = thirdPartyNotices(packages, ["--package=leaseline-cli"]);
  stage(CLI_FOLDER, notices, {
    [EXECUTABLE]: path.join(targetDirectory, options.profile, EXECUTABLE),
    docs: "docs",
  });
  run(TAR, ["-acf", FILES.cli, CLI_FOLDER], { cwd: staging });
}

function packSite(notices) {
  stage("leaseline", notices, {
    ".": "dist",
    docs: "docs",
    "README.txt": "scripts/release/site-readme.txt",
  });
  run("zip", ["-qrX9", FILES.site, "leaseline"], { cwd: staging });
}

function packNpm(notices) {
  const directory = stage("npm", notices, { ".": "npm", site: "dist" });
  const manifest = { ...JSON.parse(readFileSync("npm/package.json")), version: VERSION };
  writeFileSync(path.join(directory, "package.json"), `${JSON.stringify(manifest, null, 2)}\n`);
  run("npm", ["pack", "--loglevel=warn", "--pack-destination", RELEASE_DIR], { cwd: directory });
}

rmSync(RELEASE_DIR, { recursive: true, force: true });
mkdirSync(RELEASE_DIR);
packCli();
if (!options["cli-only"]) {
  const notices =
    thirdPartyNotices(packages, ["--package=leaseline-web", "--target=wasm32-unknown-unknown"]) +
    npmNotices();
  packSite(notices);
  packNpm(notices);
  run(process.execPath, ["scripts/standalone.mjs", "dist", FILES.course]);
  // The course is not an archive, so its notices are a separate file.
  writeFileSync(FILES.notices, notices);
}

let checksums = "";
for (const name of readdirSync(RELEASE_DIR).sort()) {
  const file = path.join(RELEASE_DIR, name);
  checksums += `${sha256(file)}  ${name}\n`;
  console.log(`${(statSync(file).size / 1e6).toFixed(2).padStart(6)} MB  ${name}`);
}
writeFileSync(FILES.checksums, checksums);
