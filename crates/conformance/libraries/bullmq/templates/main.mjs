// Runs one job, and prints the lifetime of its lock and the worker's options.

import { once } from "node:events";
import { createRequire } from "node:module";

const require = createRequire(import.meta.url);
export const { Queue, Worker } = require("bullmq");
const { Redis } = require("ioredis");

const connection = new Redis(`redis://${process.argv[2]}`, { maxRetriesPerRequest: null });
const queueName = "report";
export const processor = (job) => connection.ttl(`bull:${queueName}:${job.id}:lock`);
await new Queue(queueName, { connection }).add("job", {});

// template: Create the worker

const [, seconds] = await once(worker, "completed");
console.log(`expires in ${seconds} s`);
for (const name of ["lockRenewTime", "stalledInterval", "skipLockRenewal"]) {
  console.log(`${name} ${worker.opts[name]}`);
}
process.exit();
