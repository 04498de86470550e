// Measures load time in Chromium with and without throttling (1.6 Mbit/s, 150 ms round trip, 4x CPU
// slowdown). Prints the timings without asserting on them. Build the page first.
//
//   node scripts/loading.mjs [QUERY]…      e.g. "?scenario=paused-holder"
import { DESKTOP, launch } from "../e2e/support/browser.mjs";
import { serve } from "../e2e/support/server.mjs";

const VISITS = 5;
const SLOW = { offline: false, latency: 150, downloadThroughput: 1_638_400 / 8, uploadThroughput: 750_000 / 8 };

/** Loads the page uncached and returns the milliseconds until first paint and until ready. */
async function visit(browser, url, slow) {
  const context = await browser.newContext({ viewport: DESKTOP, serviceWorkers: "block" });
  const page = await context.newPage();
  const control = await context.newCDPSession(page);
  if (slow) {
    await control.send("Network.enable");
    await control.send("Network.emulateNetworkConditions", SLOW);
    await control.send("Emulation.setCPUThrottlingRate", { rate: 4 });
  }
  await page.goto(url, { waitUntil: "commit" });
  const times = await page.evaluate(async () => {
    const frame = () => new Promise(requestAnimationFrame);
    while (document.documentElement.dataset.leaseline !== "ready") await frame();
    const ready = performance.now();
    const painted = () => performance.getEntriesByName("first-contentful-paint");
    while (painted().length === 0) await frame();
    return { seen: painted()[0].startTime, ready };
  });
  await context.close();
  return times;
}

const median = (values) => [...values].sort((a, b) => a - b)[Math.floor(values.length / 2)];
const queries = process.argv.slice(2);
const server = await serve(undefined, { gzip: true });
const browser = await launch();
for (const query of queries.length > 0 ? queries : ["", "?scenario=paused-holder"]) {
  for (const slow of [true, false]) {
    const visits = [];
    for (let n = 0; n < VISITS; n++) visits.push(await visit(browser, server.url + query, slow));
    const [seen, ready] = ["seen", "ready"].map((key) => (median(visits.map((times) => times[key])) / 1000).toFixed(1));
    console.log(`${query || "first visit"}, ${slow ? "slow" : "fast"}: first paint after ${seen} s, ready after ${ready} s`);
  }
}
await browser.close();
await server.close();
