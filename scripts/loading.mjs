// Measures load time in Chromium with and without throttling (1.6 Mbit/s, 150 ms round trip, 4x CPU
// slowdown). Without a QUERY, it also measures the memory of the chapter's figures. It prints the
// results without asserting on them. Build the page first.
//
//   node scripts/loading.mjs [--baseline DIST] [QUERY]…      e.g. "?scenario=paused-holder"
//
// With a baseline, visits alternate between the two builds, so that both see the same machine load.
import { readFileSync } from "node:fs";
import path from "node:path";
import { parseArgs } from "node:util";
import { DESKTOP, PHONE, launch } from "../e2e/support/browser.mjs";
import { holdFinger } from "../e2e/support/input.mjs";
import { serve } from "../e2e/support/server.mjs";

const VISITS = 5;
const QUERIES = [
  "",
  "?scenario=paused-holder&ui=min",
  "?scenario=two-deposits",
  "?lesson=two-holders&step=2&ui=min",
];
const SLOW = {
  offline: false,
  latency: 150,
  downloadThroughput: 1_638_400 / 8,
  uploadThroughput: 750_000 / 8,
};

/** Starts to load the page uncached. */
async function load(browser, url, { slow, hasTouch = false }) {
  const context = await browser.newContext({ viewport: hasTouch ? PHONE : DESKTOP, hasTouch });
  const page = await context.newPage();
  const control = await context.newCDPSession(page);
  if (slow) {
    await control.send("Network.enable");
    await control.send("Network.emulateNetworkConditions", SLOW);
    await control.send("Emulation.setCPUThrottlingRate", { rate: 4 });
  }
  await page.goto(url, { waitUntil: "commit" });
  return page;
}

/** Drags the first lesson's pause as soon as it shows. Returns the milliseconds until the balance changes. */
async function firstDrag(browser, url, hasTouch) {
  const page = await load(browser, url, { slow: true, hasTouch });
  const handle = await page.waitForFunction(() =>
    [...document.querySelectorAll(".knob-target")]
      .map((it) => it.getBoundingClientRect().toJSON())
      .find((box) => box.width > 0),
  );
  const { x, y, width, height } = await handle.jsonValue();
  const from = { x: x + width / 2, y: y + height / 2 };
  const to = { x: page.viewportSize().width - 10, y: from.y };
  if (hasTouch) {
    await (await holdFinger(page, from)).move(to);
  } else {
    await page.mouse.move(from.x, from.y);
    await page.mouse.down();
    await page.mouse.move(to.x, to.y);
  }
  const changedAt = await page.waitForFunction(
    () =>
      document.querySelector(".drawing-outcome").textContent.includes("$150") && performance.now(),
  );
  const milliseconds = await changedAt.jsonValue();
  await page.context().close();
  return milliseconds;
}

/**
 * Returns the milliseconds until first paint, until the app is ready and until the strip of outcomes
 * shows, if there is one, and the bytes that the server has sent by then.
 */
async function visit(browser, server, query, slow) {
  const bytesBefore = server.bytesSent();
  const page = await load(browser, server.url + query, { slow });
  const times = await page.evaluate(async () => {
    const frame = () => new Promise(requestAnimationFrame);
    while (document.documentElement?.dataset.leaseline !== "ready") await frame();
    const ready = performance.now();
    await frame();
    while (document.querySelector(".strip.is-pending")) await frame();
    const strip = document.querySelector(".strip") && performance.now();
    const painted = () => performance.getEntriesByName("first-contentful-paint");
    while (painted().length === 0) await frame();
    return { "first paint": painted()[0].startTime, ready, strip };
  });
  await page.context().close();
  return { ...times, download: server.bytesSent() - bytesBefore };
}

/** Returns the proportional set size of the renderer processes in megabytes. Needs Linux. */
async function memory(browser) {
  const session = await browser.newBrowserCDPSession();
  const { processInfo } = await session.send("SystemInfo.getProcessInfo");
  const kilobytes = ({ id }) =>
    Number(/^Pss:\s+(\d+)/m.exec(readFileSync(`/proc/${id}/smaps_rollup`, "utf8"))[1]);
  return (
    processInfo
      .filter(({ type }) => type === "renderer")
      .reduce((sum, renderer) => sum + kilobytes(renderer), 0) / 1024
  );
}

/** Scrolls through the chapter, and returns the megabytes that each further figure adds. */
async function memoryPerFigure(browser, url) {
  const page = await browser.newPage({ viewport: { width: 1366, height: 768 } });
  await page.goto(`${url}chapter.html`);
  const live = page.locator("[live]");
  await live.first().waitFor();
  const before = { figures: await live.count(), megabytes: await memory(browser) };
  for (const figure of await page.locator("lease-timeline").all()) {
    await figure.scrollIntoViewIfNeeded();
    await figure.and(live).waitFor();
  }
  return ((await memory(browser)) - before.megabytes) / ((await live.count()) - before.figures);
}

const median = (values) => [...values].sort((a, b) => a - b)[Math.floor(values.length / 2)];
const seconds = (milliseconds) => `${(milliseconds / 1000).toFixed(2)} s`;
const megabytes = (bytes) => `${(bytes / 1e6).toFixed(2)} MB`;

const { values: options, positionals: queries } = parseArgs({
  options: { baseline: { type: "string" } },
  allowPositionals: true,
});
const servers = [await serve(undefined, { gzip: true })];
if (options.baseline) servers.push(await serve(path.resolve(options.baseline), { gzip: true }));
const browser = await launch();

/** Prints the median of each value that `measure` returns for a server, and the baseline's. */
async function report(title, measure) {
  const samples = servers.map(() => []);
  for (let n = 0; n < VISITS; n++) {
    for (const [index, server] of servers.entries()) samples[index].push(await measure(server));
  }
  console.log(title);
  for (const name of Object.keys(samples[0][0])) {
    const [value, baseline] = samples.map((all) => median(all.map((sample) => sample[name])));
    if (!value) continue;
    const format = name === "download" ? megabytes : seconds;
    const comparison = baseline
      ? `, ${(value / baseline).toFixed(2)} of the baseline's ${format(baseline)}`
      : "";
    console.log(`  ${name}: ${format(value)}${comparison}`);
  }
}

if (queries.length === 0 || queries.includes("")) {
  await report("first visit, slow, until a drag changes the balance", async ({ url }) => ({
    mouse: await firstDrag(browser, url, false),
    touch: await firstDrag(browser, url, true),
  }));
}
for (const query of queries.length > 0 ? queries : QUERIES) {
  for (const slow of [true, false]) {
    const title = `${query || "first visit"}, ${slow ? "slow" : "fast"}`;
    await report(title, (server) => visit(browser, server, query, slow));
  }
}
if (queries.length === 0 && process.platform === "linux") {
  console.log(
    `chapter: ${(await memoryPerFigure(browser, servers[0].url)).toFixed(0)} MB for each figure`,
  );
}
await browser.close();
for (const server of servers) await server.close();
