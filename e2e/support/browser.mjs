// Opens the page for a test. Nothing waits for a fixed time: the page signals when it is ready and
// when nothing is pending.
import assert from "node:assert/strict";
import { after } from "node:test";
import { BLANK_PAGE, borrowContext, closePool } from "./pool.mjs";

export { launch } from "./pool.mjs";

export const DESKTOP = { width: 1440, height: 1000 };
export const PHONE = { width: 390, height: 844 };

/** The storage of a returning visitor, who gets the playground instead of a lesson. */
const SAVED_DRAFT = { "leaseline.draft.1": '{"draft":1,"of":"paused-holder"}' };

/** Init script that stubs out the schedule search, which would keep a CPU busy. */
export function disableSearch() {
  const send = () => {};
  Object.defineProperty(window, "leaselineExplorer", { get: () => () => send, set: () => {} });
}

/** Returns the `open` function for a file's tests. `searches` enables the schedule search. */
export function useBrowser(defaults = {}) {
  after(closePool);
  /** Opens the page for one test. Errors and cross-origin requests fail the test unless
      `expectErrors` is set. Simulates a returning visitor unless `firstVisit` is set. With
      `isHost`, opens an empty page of the same site instead, for a test to put frames in. */
  return async function open(
    t,
    {
      query = "",
      hash = "",
      expectErrors = false,
      firstVisit = false,
      isHost = false,
      searches = defaults.searches,
      viewport = DESKTOP,
      hasTouch = false,
      isMobile = false,
      permissions,
      ...media
    } = {},
  ) {
    const { context, url } = await borrowContext(t, {
      device: { hasTouch, isMobile },
      storage: firstVisit ? {} : SAVED_DRAFT,
      initScript: searches ? null : disableSearch,
    });
    if (permissions) await context.grantPermissions(permissions);
    const page = await context.newPage();
    await page.setViewportSize(viewport);
    await page.emulateMedia(media);
    const errors = collectErrors(page, new URL(url).origin);
    t.after(() => {
      if (expectErrors) assert.notDeepEqual(errors, [], "expected the page to report an error");
      else assert.deepEqual(errors, [], "unexpected errors or cross-origin requests");
    });
    await page.goto(url + (isHost ? BLANK_PAGE : query + hash));
    if (!isHost) await ready(page);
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
