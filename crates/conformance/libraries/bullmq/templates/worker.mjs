// Runs one job, which adds 1 to a counter. See "Real pauses" in the libraries' README.

import { createRequire } from "node:module";

const require = createRequire(import.meta.url);
export const { Queue, Worker } = require("bullmq");
const { Redis } = require("ioredis");
const { Pool } = require("pg");

const UNIQUE_VIOLATION = "23505";
const { DATABASE, READ, WRITE } = process.env;
const db = new Pool({ connectionString: DATABASE });
const connection = new Redis(`redis://${process.argv[2]}`, { maxRetriesPerRequest: null });
const queueName = "report";
let stopAt = process.env.STOP_AT;

function reach(point) {
  if (point !== stopAt) return;
  stopAt = "";
  console.log(String(process.pid));
  process.kill(process.pid, "SIGSTOP");
}

async function add(key) {
  reach("before-read");
  const { body, version } = (await db.query(READ, ["example"])).rows[0];
  reach("before-write");
  const guards = version === undefined ? [] : [version, key];
  const { rowCount } = await db.query(WRITE, ["example", Number(body) + 1, ...guards]);
  if (rowCount === 0) return add(key);
  reach("after-write");
}

export async function processor(job) {
  try {
    await add(`${queueName}:${job.id}:${job.timestamp}`);
  } catch (error) {
    if (error.code !== UNIQUE_VIOLATION) {
      console.error(error);
      process.exit(1);
    }
  }
  // Closing waits for this job's acknowledgment.
  worker.close().then(() => process.exit());
}

// Only the first worker submits the job.
if (stopAt) await new Queue(queueName, { connection }).add("job", {});

// template: Create the worker
