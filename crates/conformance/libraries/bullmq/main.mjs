// The driver for one job and a BullMQ worker. The processor runs from `acquire` until `release`.

import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { options, report, require, serve, settings } from "../common/driver.mjs";

const { Queue, Worker } = require("bullmq");

const [host, port] = settings.address.split(":");
const connection = { host, port: Number(port) };

let onStart;
let finish;

function processor() {
  // Once its processor has returned, the worker can get the job again without an `acquire`.
  if (onStart) onStart();
  else report("event granted");
  onStart = undefined;
  return new Promise((resolve) => {
    finish = resolve;
  });
}

const worker = new Worker(settings.lock, processor, {
  connection,
  autorun: false,
  ...options("lockDuration", "lockRenewTime", "stalledInterval", "skipLockRenewal", "concurrency"),
});
// The worker emits this event after every failed extension.
worker.once("lockRenewalFailed", () => report("event lost # lockRenewalFailed"));
// Without a listener, the worker prints each error.
worker.on("error", () => {});
await worker.waitUntilReady();

async function addJob() {
  const queue = new Queue(settings.lock, { connection });
  await queue.add("job", {});
  await queue.close();
}

// With `job_delay`, the job arrives that long after the worker has started.
if (settings.identity === "A" && !settings.job_delay) await addJob();

await serve({
  acquire() {
    return new Promise((resolve) => {
      onStart = () => resolve("granted");
      if (worker.isRunning()) return;
      worker.run();
      if (settings.identity === "A" && settings.job_delay) {
        sleep(Number(settings.job_delay)).then(addJob);
      }
    });
  },

  async release() {
    // `once` rejects on an `error` event, which is how the worker reports a missing lock.
    const outcome = once(worker, "completed").catch(() => {});
    finish();
    await outcome;
  },
});
