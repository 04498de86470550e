// The driver protocol, and writes to PostgreSQL.

import { createRequire } from "node:module";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";

/** Loads one of the suite's packages. Unlike `import`, this searches NODE_PATH. */
export const require = createRequire(import.meta.url);

export const settings = Object.fromEntries(
  process.argv.slice(2).map((argument) => argument.split(/=(.*)/, 2)),
);

/** Returns those of the named settings that are set, as a library's options. */
export function options(...names) {
  const present = names.filter((name) => name in settings);
  return Object.fromEntries(present.map((name) => [name, JSON.parse(settings[name])]));
}

export function report(line) {
  process.stdout.write(`${line}\n`);
}

/**
 * Executes commands until the input ends.
 *
 * `client` has the methods `acquire()`, which returns the line to print, and `release()`. It may
 * also have `isHeld()` and `inject(fault)`.
 */
export async function serve(client) {
  const { Client } = require("pg");
  const db = new Client(`postgres://postgres@${settings.storage}`);
  await db.connect();
  await db.query("INSERT INTO report (id) VALUES ($1) ON CONFLICT DO NOTHING", [settings.lock]);
  report("ready");
  for await (const line of createInterface({ input: process.stdin })) {
    report(await execute(client, db, line.split(" ")));
  }
  process.exit(0);
}

async function execute(client, db, [command, argument, _token, key]) {
  switch (command) {
    case "acquire":
      return client.acquire();
    case "check":
      return client.isHeld() ? "held" : "not-held";
    case "write":
      return (await write(db, argument, key)) ? "accepted" : "rejected";
    case "release":
      await client.release();
      return "done";
    case "fault":
      await client.inject(argument);
      return "done";
    case "work":
      await work(Number(argument));
      return "done";
    default:
      throw new Error(`unknown command ${command}`);
  }
}

/** Sleeps in short slices, so that the time spent in a pause does not count. */
async function work(milliseconds) {
  for (let left = milliseconds; left > 0; ) {
    const start = performance.now();
    await sleep(Math.min(left, 100));
    left -= Math.min(performance.now() - start, 200);
  }
}

async function write(db, value, key) {
  const { rowCount } =
    settings.check === "idempotency-key"
      ? await db.query("INSERT INTO charge (key, note) VALUES ($1, $2) ON CONFLICT DO NOTHING", [
          `${settings.lock}/${key}`,
          value,
        ])
      : await db.query("UPDATE report SET body = $1 WHERE id = $2", [value, settings.lock]);
  return rowCount === 1;
}
