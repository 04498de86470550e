// One browser and one server for each test file, and a new page for each test. Nothing waits for a
// fixed time: the page signals when it is ready and when nothing is pending.
import assert from "node:assert/strict";
import { after, before } from "node:test";
import { chromium } from "playwright-core";
import { serve } from "./server.mjs";

export const DESKTOP = { width: 1440, height: 1000 };
export const PHONE = { width: 390, height: 844 };

/** What a visit leaves in the browser's storage that ended with the workbench as it opens. */
const LEFT = { name: "leaseline.draft.1", value: '{"draft":1,"of":"paused-holder"}' };

const ARGUMENTS = [
  "--no-sandbox",
  "--disable-gpu",
  "--no-first-run",
  "--disable-background-networking",
  "--disable-component-update",
  "--disable-sync",
  "--font-render-hinting=none",
];

export function launch() {
  return chromium.launch({ executablePath: process.env.CHROMIUM ?? "/usr/bin/chromium", args: ARGUMENTS });
}

/** In the page: nobody tries other schedules of the scenario. That would keep a processor busy all the time. */
function searchNothing() {
  const ask = () => {};
  Object.defineProperty(window, "leaselineExplorer", { get: () => () => ask, set: () => {} });
}

/** Starts the browser and the server before this file's tests and stops them after. Tests of the design's answer
    need a page that `searches`. */
export function useBrowser(usual = {}) {
  const shared = {};
  before(async () => {
    shared.server = await serve();
    shared.browser = await launch();
  });
  after(async () => {
    await shared.browser?.close();
    await shared.server?.close();
  });
  /** Opens the page for one test, which fails if the page complains or asks another host; a test
      that breaks the page on purpose `complains`. The page was visited before, and left in the
      workbench, unless this is the `firstVisit`. */
  return async function open(t, { query = "", hash = "", complains = false, firstVisit = false, searches = usual.searches, ...context } = {}) {
    const { origin } = new URL(shared.server.url);
    const storageState = { cookies: [], origins: firstVisit ? [] : [{ origin, localStorage: [LEFT] }] };
    const opened = await shared.browser.newContext({ viewport: DESKTOP, serviceWorkers: "block", storageState, ...context });
    const page = await opened.newPage();
    const complaints = watch(page, origin);
    if (!searches) await opened.addInitScript(searchNothing);
    t.after(async () => {
      await opened.close();
      if (complains) assert.notDeepEqual(complaints, [], "the page was to complain");
      else assert.deepEqual(complaints, [], "the page complained, or asked another host");
    });
    await page.goto(shared.server.url + query + hash, { waitUntil: "load" });
    await ready(page);
    return page;
  };
}

/** Collects errors and warnings of the console, failed requests, and requests to other hosts. */
function watch(page, origin) {
  const complaints = [];
  page.on("console", (message) => {
    if (/Service Worker registration blocked/.test(message.text())) return; // by the tests themselves
    if (["error", "warning"].includes(message.type())) complaints.push(`${message.type()}: ${message.text()}`);
  });
  page.on("pageerror", (error) => complaints.push(`uncaught: ${error}`));
  page.on("request", (request) => {
    const url = new URL(request.url());
    if (url.origin !== origin && !["blob:", "data:"].includes(url.protocol)) complaints.push(`request to ${url}`);
  });
  page.on("response", (response) => {
    if (response.status() >= 400) complaints.push(`${response.status()} for ${response.url()}`);
  });
  page.on("requestfailed", (request) => {
    // A reload aborts pending requests, which is no failure.
    const why = request.failure()?.errorText;
    if (why !== "net::ERR_ABORTED") complaints.push(`failed (${why}): ${request.url()}`);
  });
  return complaints;
}

export async function ready(page) {
  await page.waitForFunction(() => document.documentElement.dataset.leaseline === "ready");
  await idle(page);
}

/** The page's address, as the page itself sees it. */
export const address = async (page) => new URL(await page.evaluate(() => location.href));

/** Returns once the page has nothing pending. */
export async function idle(page) {
  await page.evaluate(() => window.leaseline.idle());
}
