// Runs the tests of several files in one process, a few at a time. Unlike `node --test`, this lets
// all files share their browsers (support/pool.mjs).
//
//   node [--test-name-pattern=PATTERN] e2e/run.mjs FILE…
import { availableParallelism } from "node:os";
import { describe } from "node:test";
import { pathToFileURL } from "node:url";

const files = process.argv.slice(2);
if (files.length === 0) throw new Error("name the test files, for example e2e/*.test.mjs");

// A test often waits for a frame or a timer, so it takes three to keep two processors busy.
const concurrency = Math.max(3, availableParallelism() - 1);

describe("in the browser", { concurrency }, async () => {
  for (const file of files) await import(pathToFileURL(file));
});
