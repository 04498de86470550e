// One browser and one server for each test file, and a new page for each test. Nothing waits for a
// fixed time: the page signals when it is ready and when nothing is pending.
import assert from "node:assert/strict";
import { after, before } from "node:test";
import { chromium } from "playwright-core";
import { serve } from "./server.mjs";

export const DESKTOP = { width: 1440, height: 1000 };
export const PHONE = { width: 390, height: 844 };

/** The stored draft of a returning visitor, which opens the playground instead of a lesson. */
const SAVED_DRAFT = { name: "leaseline.draft.1", value: '{"draft":1,"of":"paused-holder"}' };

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
  const executablePath = process.env.HEADLESS_SHELL ?? process.env.CHROMIUM ?? "/usr/bin/chromium";
  return chromium.launch({ executablePath, args: ARGUMENTS });
}

/** Init script that stubs out the schedule search, which would keep a CPU busy. */
export function disableSearch() {
  const send = () => {};
  Object.defineProperty(window, "leaselineExplorer", { get: () => () => send, set: () => {} });
}

/** Runs a browser and a server for this file's tests. `searches` enables the schedule search. */
export function useBrowser(defaults = {}) {
  const shared = {};
  before(async () => {
    shared.server = await serve();
    shared.browser = await launch();
  });
  after(async () => {
    await shared.browser?.close();
    await shared.server?.close();
  });
  /** Opens the page for one test. Errors and cross-origin requests fail the test unless
      `expectErrors` is set. Simulates a returning visitor unless `firstVisit` is set. */
  return async function open(
    t,
    {
      query = "",
      hash = "",
      expectErrors = false,
      firstVisit = false,
      searches = defaults.searches,
      ...context
    } = {},
  ) {
    const { origin } = new URL(shared.server.url);
    const storageState = {
      cookies: [],
      origins: firstVisit ? [] : [{ origin, localStorage: [SAVED_DRAFT] }],
    };
    const browserContext = await shared.browser.newContext({
      viewport: DESKTOP,
      storageState,
      ...context,
    });
    const page = await browserContext.newPage();
    const errors = collectErrors(page, origin);
    if (!searches) await browserContext.addInitScript(disableSearch);
    t.after(async () => {
      await browserContext.close();
      if (expectErrors) assert.notDeepEqual(errors, [], "expected the page to report an error");
      else assert.deepEqual(errors, [], "unexpected errors or cross-origin requests");
    });
    await page.goto(shared.server.url + query + hash, { waitUntil: "load" });
    await ready(page);
    return page;
  };
}

/** Collects console errors and warnings, failed requests and cross-origin requests. */
function collectErrors(page, origin) {
  const errors = [];
  page.on("console", (message) => {
    if (["error", "warning"].includes(message.type()))
      errors.push(`${message.type()}: ${message.text()}`);
  });
  page.on("pageerror", (error) => errors.push(`uncaught: ${error}`));
  page.on("request", (request) => {
    const url = new URL(request.url());
    if (url.origin !== origin && !["blob:", "data:", "file:"].includes(url.protocol))
      errors.push(`request to ${url}`);
  });
  page.on("response", (response) => {
    if (response.status() >= 400) errors.push(`${response.status()} for ${response.url()}`);
  });
  page.on("requestfailed", (request) => {
    // A reload aborts pending requests, which is not a failure.
    const reason = request.failure()?.errorText;
    if (reason !== "net::ERR_ABORTED") errors.push(`failed (${reason}): ${request.url()}`);
  });
  return errors;
}

export async function ready(page) {
  await page.waitForFunction(() => document.documentElement.dataset.leaseline === "ready");
  await idle(page);
}

/** Returns the page's current `location`. */
export const currentUrl = async (page) => new URL(await page.evaluate(() => location.href));

/** Returns once the page has nothing pending. */
export async function idle(page) {
  await page.evaluate(() => window.leaseline.idle());
}
