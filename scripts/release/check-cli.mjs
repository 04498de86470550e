// Tries the command line archive in release/. Needs only Node, so it runs on every platform.
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { test } from "node:test";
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

test("the command line tool runs, searches and draws with nothing on PATH", () => {
  const cwd = emptyDirectory();
  run(TAR, ["-xf", FILES.cli], { cwd });
  const unpacked = (name) => path.join(cwd, CLI_FOLDER, name);
  const leaseline = (...args) => run(unpacked(EXECUTABLE), args, { cwd, env: { PATH: "" } });
  assert.equal(leaseline("--version").trim(), `leaseline ${VERSION}`);
  const json = (...args) => JSON.parse(leaseline(...args, "--json"));
  assert.deepEqual(
    json("run", "paused-holder").writes.map((write) => write.outcome),
    ["accepted", "rejected"],
  );
  assert.equal(json("explore", "paused-holder", "--variant", "fencing off").rating, "unprotected");
  leaseline("svg", "paused-holder", "-o", "figure.svg");
  assert.match(readFileSync(path.join(cwd, "figure.svg"), "utf8"), /<svg/);
  assert.match(readFileSync(unpacked("THIRD-PARTY-LICENSES.txt"), "utf8"), /^clap v/m);
});

test("every file matches its checksum", () => {
  const lines = readFileSync(FILES.checksums, "utf8")
    .trim()
    .split("\n")
    .map((line) => line.split("  "));
  const names = readdirSync(RELEASE_DIR).filter((name) => name !== path.basename(FILES.checksums));
  assert.deepEqual(
    lines,
    names.sort().map((name) => [sha256(path.join(RELEASE_DIR, name)), name]),
  );
});
