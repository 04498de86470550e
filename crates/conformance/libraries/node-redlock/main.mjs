// The driver for node-redlock, with one ioredis client for each server.

import assert from "node:assert";
import { options, report, require, serve, settings } from "../common/driver.mjs";

const { Redis } = require("ioredis");
const { default: Redlock, ExecutionError } = require("redlock");

// Without a listener, ioredis prints each failed attempt to connect.
const servers = settings.address
  .split(",")
  .map((address) => new Redis(`redis://${address}`).on("error", () => {}));
const redlock = new Redlock(
  servers,
  options("retryCount", "retryDelay", "retryJitter", "automaticExtensionThreshold"),
);
const keys = [settings.lock];
const duration = Number(settings.duration ?? 5000);

// A running program would already have open connections, and the servers would know its scripts.
await Promise.all(servers.map((server) => server.ping()));
const warmUp = await redlock.acquire([`warm-up-${process.pid}`], 60_000);
await (await warmUp.extend(60_000)).release();

/** Takes the lock with `acquire`. Returns the functions that check and release it. */
async function acquire() {
  const lock = await redlock.acquire(keys, duration);
  return { isHeld: () => Date.now() < lock.expiration, release: () => lock.release() };
}

/** Like `acquire`, but with `using` and a routine that runs until the release. */
function using() {
  return new Promise((resolve, reject) => {
    const result = redlock.using(keys, duration, (signal) => {
      signal.addEventListener("abort", () => report(`event lost # ${signal.error.name}`));
      return new Promise((finish) => {
        const release = () => {
          finish();
          return result;
        };
        resolve({ isHeld: () => !signal.aborted, release });
      });
    });
    result.catch(reject);
  });
}

let hold;

await serve({
  async acquire() {
    try {
      hold = await (settings.method === "acquire" ? acquire() : using());
      return "granted";
    } catch (error) {
      assert(error instanceof ExecutionError, error);
      return `denied # ${error.name}`;
    }
  },

  isHeld: () => hold.isHeld(),

  // The error only says that the lock has expired.
  release: () => hold.release().catch((error) => assert(error instanceof ExecutionError, error)),

  async inject(fault) {
    assert.equal(fault, "evict");
    await servers[0].del(keys);
  },
});
