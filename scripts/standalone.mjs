// Writes the whole course as one HTML file, from a release build of the site.
//
//   node scripts/standalone.mjs DIST OUT.html
import { readFile, writeFile } from "node:fs/promises";
import path from "node:path";
import { pack } from "../www/standalone.js";

/** The size that docs/guides/sharing.md promises. */
const MAX_BYTES = 1_900_000;

const fail = (reason) => {
  console.error(`standalone: ${reason}`);
  process.exit(1);
};

const [dist, output] = process.argv.slice(2);
if (!dist || !output) fail("usage: node scripts/standalone.mjs DIST OUT.html");
const read = async (name) => new Blob([await readFile(path.join(dist, name))]);
const file = await pack(read).catch((error) => fail(error.message));
await writeFile(output, file.stream());
if (file.size >= MAX_BYTES)
  fail(`${output} has ${file.size} bytes, but a release build must stay under ${MAX_BYTES}`);
console.log(`${output}: ${file.size} bytes`);
