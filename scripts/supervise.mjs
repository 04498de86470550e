// Runs scripts/background.mjs for as long as Trunk lives, one job at a time. Of the jobs that wait
// for their turn, only the latest runs.
//
//   node scripts/supervise.mjs TRUNK_PID DIST
import { spawn } from "node:child_process";
import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { setTimeout as delay } from "node:timers/promises";

const POLL_MS = 300;
const [trunk, dist] = process.argv.slice(2);
// Each file holds the id of a supervisor.
const LATEST = path.join(tmpdir(), `leaseline-${trunk}.latest`);
const RUNNING = path.join(tmpdir(), `leaseline-${trunk}.running`);

function isAlive(pid) {
  try {
    return process.kill(Number(pid), 0);
  } catch {
    return false;
  }
}

const read = (file) => (existsSync(file) ? Number(readFileSync(file, "utf8")) : undefined);

writeFileSync(LATEST, `${process.pid}`);
while (isAlive(read(RUNNING))) {
  await delay(POLL_MS);
  if (read(LATEST) !== process.pid || !isAlive(trunk)) process.exit();
}
writeFileSync(RUNNING, `${process.pid}`);

// The job gets its own process group, so that one signal also reaches cargo and rustc.
const options = { stdio: "inherit", detached: true };
const job = spawn(process.execPath, ["scripts/background.mjs", dist], options);
const stop = () => process.kill(-job.pid);
for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) process.on(signal, stop);
setInterval(() => isAlive(trunk) || stop(), POLL_MS);
job.on("exit", () => {
  rmSync(RUNNING, { force: true });
  if (read(LATEST) === process.pid) rmSync(LATEST);
  process.exit();
});
