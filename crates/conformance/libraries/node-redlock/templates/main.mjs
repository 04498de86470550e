// Takes the lock on every server, and prints the key's lifetime and the library's settings.

import { createRequire } from "node:module";
import { setTimeout as sleep } from "node:timers/promises";

const require = createRequire(import.meta.url);
const { Redis } = require("ioredis");

export const { default: Redlock } = require("redlock");
export const clients = process.argv.slice(2).map((address) => new Redis(`redis://${address}`));
export const key = "report";
await Promise.all(clients.map((client) => client.ping()));
// with: retry_loop
// Another holder keeps the lock for longer than its duration.
await Promise.all(clients.map((client) => client.set(key, "rival", "PXAT", Date.now() + 5000)));
// end

export async function work() {
  console.log(`expires in ${await clients[0].ttl(key)} s`);
  await sleep(4000);
  console.log(`held after 4 s ${(await clients[0].exists(key)) === 1}`);
  // with: retry_loop
  // Losing the lock after the work must not look like a failed job.
  await Promise.all(clients.map((client) => client.del(key)));
  // end
}

// template: Take the lock

console.log(`released ${(await clients[0].exists(key)) === 0}`);
for (const name of ["retryCount", "retryDelay", "retryJitter", "automaticExtensionThreshold"]) {
  console.log(`${name} ${redlock.settings[name]}`);
}
process.exit();
