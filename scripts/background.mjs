// Adds the gallery's pictures and the chapter to a site that `trunk serve` is already serving.
// Started by scripts/first-paint.mjs after every rebuild, through scripts/supervise.mjs.
//
//   node scripts/background.mjs DIST
import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { constants, setPriority, tmpdir } from "node:os";
import path from "node:path";
import { writeChapter } from "./chapter.mjs";
import { listFiles } from "./hosting.mjs";
import { buildPrograms, run } from "./programs.mjs";

const [dist] = process.argv.slice(2);

// The browser and the next rebuild come first.
setPriority(constants.priority.PRIORITY_LOW);
const executable = buildPrograms("--quiet", "--profile", "background");

const scratch = mkdtempSync(path.join(tmpdir(), "leaseline-"));
process.on("exit", () => rmSync(scratch, { recursive: true }));
run(executable("leaseline"), ["pictures", path.join(scratch, "pictures")]);
writeChapter(scratch, executable("chapter"));

const isFirstTime = !existsSync(path.join(dist, "pictures"));
// Trunk may be replacing the site again by now, so write to it as little as possible.
for (const file of listFiles(scratch)) {
  const source = path.join(scratch, file);
  const target = path.join(dist, file);
  const isCurrent = existsSync(target) && readFileSync(target).equals(readFileSync(source));
  if (!isCurrent) cpSync(source, target);
}

if (isFirstTime) console.log("The chapter and the pictures for embeds are ready.");
