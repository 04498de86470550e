// Takes the lock on every server, and prints the key's lifetime and the library's settings.

import { createRequire } from "node:module";
import { setTimeout } from "node:timers/promises";

const require = createRequire(import.meta.url);
const { Redis } = require("ioredis");

export const { default: Redlock } = require("redlock");
export const clients = process.argv.slice(2).map((address) => new Redis(`redis://${address}`));
export const key = "report";
await Promise.all(clients.map((client) => client.ping()));

export async function work() {
  console.log(`expires in ${await clients[0].ttl(key)} s`);
  await setTimeout(4000);
  console.log(`held after 4 s ${(await clients[0].exists(key)) === 1}`);
}

// template: Take the lock

console.log(`released ${(await clients[0].exists(key)) === 0}`);
for (const name of ["retryCount", "retryDelay", "retryJitter", "automaticExtensionThreshold"]) {
  console.log(`${name} ${redlock.settings[name]}`);
}
process.exit();
