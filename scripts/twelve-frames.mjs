// Measures CPU and memory use in Chromium for a page with twelve <lease-timeline> elements. Prints
// the results without asserting on them. Build the page first.
//
//   node scripts/twelve-frames.mjs
import { readdirSync, readFileSync } from "node:fs";
import { cpus, totalmem } from "node:os";
import { DESKTOP, launch } from "../e2e/support/browser.mjs";
import { serve } from "../e2e/support/server.mjs";

const COUNT = 12;
const TEXT = `<p>${"A paragraph of the notes goes here. ".repeat(60)}</p>`;
const report = (label, value) => console.log(`  ${`${label}:`.padEnd(46)}${value}`);

// The first twelve scenarios of the gallery; a variant's picture has a second dot in its name.
const scenarios = readdirSync(new URL("../dist/pictures/", import.meta.url))
  .filter((file) => file.split(".").length === 2)
  .map((file) => file.replace(/\.svg$/, ""))
  .slice(0, COUNT);

/** Returns a host page whose timelines use the given `loading` mode. */
const notes = (loading) => {
  const element = (name) =>
    `<lease-timeline scenario="${name}" loading="${loading}"><a href="./?scenario=${name}"><img src="pictures/${name}.svg" alt="${name}" width="760"></a></lease-timeline>`;
  return `<!doctype html><html lang="en"><meta charset="utf-8"><title>Notes</title>
    <script src="embed.js" async></script><body>${scenarios.map((name) => TEXT + element(name)).join("\n")}</body></html>`;
};

/** Formats the total proportional set size (PSS) of the renderer processes. */
async function memory(browser) {
  const session = await browser.newBrowserCDPSession();
  const { processInfo } = await session.send("SystemInfo.getProcessInfo");
  await session.detach();
  const sizes = processInfo.filter(({ type }) => type === "renderer").map(({ id }) => {
    try {
      return Number(/^Pss:\s+(\d+) kB/m.exec(readFileSync(`/proc/${id}/smaps_rollup`, "utf8"))[1]);
    } catch {
      return NaN;
    }
  });
  const sum = sizes.reduce((total, size) => total + size, 0);
  return Number.isNaN(sum) ? "unavailable" : `${(sum / 1024).toFixed(0)} MB in ${sizes.length} process(es)`;
}

/** Opens the host page in a fresh browser, waits for all images and calls `callback`. */
async function measure(server, loading, callback) {
  const browser = await launch();
  try {
    const context = await browser.newContext({ viewport: DESKTOP });
    const page = await context.newPage();
    const cdp = await context.newCDPSession(page);
    await cdp.send("Performance.enable", { timeDomain: "threadTicks" });
    let wasmFetches = 0;
    page.on("response", (response) => {
      wasmFetches += response.url().endsWith(".wasm.xz") ? 1 : 0;
    });
    await page.route("**/notes.html", (route) => route.fulfill({ contentType: "text/html", body: notes(loading) }));
    await page.goto(`${server.url}notes.html`, { waitUntil: "commit" });
    await page.waitForFunction(
      (count) => customElements.get("lease-timeline") && document.images.length === count && [...document.images].every((image) => image.complete),
      COUNT,
    );
    const metric = async (name) => {
      const { metrics } = await cdp.send("Performance.getMetrics");
      return `${(metrics.find((entry) => entry.name === name).value * 1000).toFixed(1)} ms`;
    };
    await callback({ browser, page, metric, wasmFetches: () => wasmFetches });
  } finally {
    await browser.close();
  }
}

/** Waits two animation frames for pending rendering. */
const waitForPaint = (page) =>
  page.evaluate(() => new Promise((resolve) => requestAnimationFrame(() => requestAnimationFrame(resolve))));
/** Waits until every timeline that has started loading is live. */
const waitUntilLive = (page) =>
  page.waitForFunction(() => {
    const all = [...document.querySelectorAll("lease-timeline")];
    return all.every((timeline) => !timeline.shadowRoot.querySelector("iframe") || timeline.hasAttribute("live"));
  });
const liveCount = (page) => page.locator("lease-timeline[live]").count();

const server = await serve();
try {
  console.log(`${cpus().length} x ${cpus()[0].model.trim()}, ${(totalmem() / 2 ** 30).toFixed(0)} GB; window of ${DESKTOP.width} x ${DESKTOP.height}`);
  console.log(`${COUNT} timelines, each a picture until it is touched`);
  await measure(server, "touch", async ({ browser, page, metric, wasmFetches }) => {
    await waitForPaint(page);
    const first = await page.evaluate(() => performance.getEntriesByName("first-contentful-paint")[0]?.startTime ?? NaN);
    report("first paint", `${first.toFixed(0)} ms after the start of loading`);
    report("script until all pictures are drawn", await metric("ScriptDuration"));
    report("all work of the main thread until then", await metric("TaskDuration"));
    report("timelines that fetched the WebAssembly", wasmFetches());
    report("memory", await memory(browser));
  });
  console.log(`${COUNT} timelines, loaded lazily`);
  await measure(server, "lazy", async ({ browser, page, wasmFetches }) => {
    await waitForPaint(page);
    await waitUntilLive(page);
    report("live before any scrolling", `${await liveCount(page)}; WebAssembly fetches: ${wasmFetches()}`);
    report("memory", await memory(browser));
    for (let n = 0; n < COUNT; n += 1) {
      const timeline = page.locator("lease-timeline").nth(n);
      await timeline.scrollIntoViewIfNeeded();
      await page.locator(`lease-timeline >> nth=${n}`).and(page.locator("[live]")).waitFor();
    }
    await waitUntilLive(page);
    report("live after scrolling to the end", `${await liveCount(page)}; WebAssembly fetches: ${wasmFetches()}`);
    report("memory", await memory(browser));
  });
} finally {
  await server.close();
}
