// Builds and runs the native programs that the page's build needs: `leaseline` draws the pictures,
// `first-lesson` prerenders the first screen, and `chapter` converts the chapter's Markdown.
import { execFileSync } from "node:child_process";
import path from "node:path";

const PROGRAMS = ["leaseline", "first-lesson", "chapter"];

/** Runs a program and returns its output. If it fails, prints why and ends this process. */
export function run(program, args, input = "") {
  const stdio = ["pipe", "pipe", "inherit"];
  try {
    return execFileSync(program, args, { encoding: "utf8", stdio, input, maxBuffer: 1e9 });
  } catch (error) {
    console.error(error.message);
    return process.exit(1);
  }
}

/** Builds the programs, and returns a function that gives a program's path. */
export function buildPrograms(...cargoOptions) {
  // `./dev test` has already built them, with features that would force a rebuild here.
  const directory = process.env.LEASELINE_PROGRAM_DIR ?? compile(cargoOptions);
  return (name) => path.join(directory, name);
}

/** Compiles the programs and returns their directory. */
function compile(cargoOptions) {
  const messages = run("cargo", [
    "build",
    ...PROGRAMS.flatMap((name) => ["--bin", name]),
    "--message-format",
    "json-render-diagnostics",
    ...cargoOptions,
  ]);
  const { executable } = messages
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line))
    .find((message) => message.executable);
  return path.dirname(executable);
}
