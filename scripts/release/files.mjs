// The files of a release, and helpers that the packer and the checks share.
import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";

const IS_WINDOWS = process.platform === "win32";
const SYSTEM = { darwin: "macos", win32: "windows" }[process.platform] ?? process.platform;

export const VERSION = readFileSync("Cargo.toml", "utf8").match(
  /^\[workspace\.package\]\s+version = "(.+)"/m,
)[1];
export const RELEASE_DIR = path.resolve(process.env.LEASELINE_RELEASE_DIR ?? "release");
export const CLI_FOLDER = `leaseline-${VERSION}-${SYSTEM}-${process.arch}`;
export const EXECUTABLE = IS_WINDOWS ? "leaseline.exe" : "leaseline";
/** Windows' own tar handles zip files, unlike the tar that Git puts on PATH. */
export const TAR = IS_WINDOWS ? path.join(process.env.SystemRoot, "System32", "tar.exe") : "tar";

const inRelease = (name) => path.join(RELEASE_DIR, name);
export const FILES = {
  site: inRelease(`leaseline-${VERSION}-site.zip`),
  course: inRelease(`leaseline-${VERSION}-course.html`),
  cli: inRelease(`${CLI_FOLDER}.${IS_WINDOWS ? "zip" : "tar.gz"}`),
  npm: inRelease(`lease-timeline-${VERSION}.tgz`),
  notices: inRelease("THIRD-PARTY-LICENSES.txt"),
  checksums: inRelease("SHA256SUMS"),
};

/** Runs a program and returns its output. Throws if the program fails. */
export const run = (program, args, options) =>
  execFileSync(program, args, {
    encoding: "utf8",
    stdio: ["ignore", "pipe", "inherit"],
    maxBuffer: 1e8,
    ...options,
  });

export const sha256 = (file) => createHash("sha256").update(readFileSync(file)).digest("hex");

/** Creates a directory outside the repository that is removed when the process exits. */
export function emptyDirectory() {
  const directory = mkdtempSync(path.join(tmpdir(), "leaseline-"));
  process.on("exit", () => rmSync(directory, { recursive: true, force: true }));
  return directory;
}
