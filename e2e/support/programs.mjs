// Runs the project's native programs. `./dev test` has built them already; otherwise Cargo does.
import { execFileSync } from "node:child_process";
import path from "node:path";

const OPTIONS = { encoding: "utf8", stdio: ["ignore", "pipe", "inherit"], maxBuffer: 1e8 };

function run(file, cargoTarget, args) {
  const directory = process.env.LEASELINE_PROGRAM_DIR;
  if (directory) return execFileSync(path.join(directory, file), args, OPTIONS);
  return execFileSync("cargo", ["run", "--quiet", ...cargoTarget, "--", ...args], OPTIONS);
}

/** Runs the `leaseline` command and returns its output. */
export const runCli = (...args) => run("leaseline", ["--bin", "leaseline"], args);

/** Runs a Cargo example and returns its output. */
export const runExample = (name) => run(`examples/${name}`, ["--example", name], []);
