// How a release build downloads its compressed module.
import assert from "node:assert/strict";
import { test } from "node:test";
import { launch, ready, useBrowser } from "../support/browser.mjs";
import { serve } from "../support/server.mjs";

const open = useBrowser();

test("frames that start together download one module, once", async (t) => {
  const queries = [
    "scenario=paused-holder",
    "scenario=write-in-flight",
    "scenario=leader-paused",
    "lesson=two-holders",
    "lesson=two-holders&step=2",
  ];
  const frames = queries.map((query) => `<iframe src="./?ui=min&${query}"></iframe>`);
  // Playwright's routes turn the browser's cache off, so a server must provide the host page.
  const server = await serve(undefined, {
    overrides: { "notes.html": `<!doctype html><link rel="icon" href="data:,">${frames.join("")}` },
  });
  const browser = await launch();
  t.after(async () => {
    await browser.close();
    await server.close();
  });
  const page = await browser.newPage();
  await page.goto(`${server.url}notes.html`);
  assert.equal(page.mainFrame().childFrames().length, queries.length);
  for (const frame of page.mainFrame().childFrames()) await ready(frame);
  const modules = server.requests.filter((path) => path.includes(".wasm"));
  assert.match(modules.join(" "), /^\S+\/leaseline-web-\w+\.wasm\.xz$/);
});

test("a scenario with its search downloads the module once, and at most 1.5 MB", async (t) => {
  const server = await serve(undefined, { gzip: true });
  const browser = await launch();
  t.after(async () => {
    await browser.close();
    await server.close();
  });
  const page = await browser.newPage();
  await page.goto(`${server.url}?scenario=two-deposits`);
  await page.locator("#app .strip:not(.is-pending)").first().waitFor();
  assert.equal(page.workers().length, 1);
  assert.equal(server.requests.filter((path) => path.includes(".wasm")).length, 1);
  assert.ok(server.bytesSent() <= 1_530_000, `${server.bytesSent()} bytes`);
});

test("the page starts from the plain module if the xz file is missing or damaged", async (t) => {
  const page = await open(t, { expectErrors: true });
  const firstHalf = async (route) => {
    const body = await (await route.fetch()).body();
    return route.fulfill({ body: body.subarray(0, body.length / 2) });
  };
  const failures = [
    (route) => route.fulfill({ status: 404, body: "not found" }),
    (route) => route.fulfill({ body: "" }),
    (route) => route.abort(),
    firstHalf,
  ];
  for (const failure of failures) {
    await page.route(/\.xz$/, failure, { times: 1 });
    await Promise.all([page.waitForResponse(/leaseline-web-\w+\.wasm$/), page.reload()]);
    await ready(page);
  }
});
