// Lends browsers to tests.
//
// In a new browser context, most of the cost of opening the page is starting a renderer process and
// compiling the WebAssembly. So a browser keeps one context for each kind of device, with a blank
// tab that holds on to the process and the compiled modules. Every test gets a new tab and new storage.
import { readdirSync } from "node:fs";
import { chromium } from "playwright-core";
import { serve, SITE } from "./server.mjs";

/** The path of an empty page on the site under test. */
export const BLANK_PAGE = "blank.html";

/** Only ends a test that hangs. On a busy machine, an unoptimized search can outlast the default 30 s. */
const HANG_TIMEOUT_MS = 120_000;

const ARGUMENTS = [
  "--no-sandbox",
  "--disable-gpu",
  "--no-first-run",
  "--disable-background-networking",
  "--disable-component-update",
  "--disable-sync",
  "--font-render-hinting=none",
];

export function launch(moreArguments = []) {
  const executablePath = process.env.HEADLESS_SHELL ?? process.env.CHROMIUM ?? "/usr/bin/chromium";
  return chromium.launch({ executablePath, args: [...ARGUMENTS, ...moreArguments] });
}

/** A browser and its server. One test uses it at a time, because its contexts share a clipboard. */
class Station {
  /** The blank tabs, by the kind of device. */
  #keepers = new Map();

  static async start() {
    const station = new Station();
    const blank = '<!doctype html><link rel="icon" href="data:,"><body>';
    station.server = await serve(SITE, { overrides: { [BLANK_PAGE]: blank } });
    station.browser = await launch(["--process-per-site"]);
    return station;
  }

  /** Returns `{ context, giveBack }`. Until it is given back, the same device gets another context. */
  async context(device, storage) {
    const key = JSON.stringify(device);
    const keeper = this.#keepers.get(key) ?? (await this.#openKeeper(device));
    this.#keepers.delete(key);
    await keeper.evaluate((storage) => {
      localStorage.clear();
      Object.assign(localStorage, storage);
    }, storage);

    const context = keeper.context();
    const giveBack = async () => {
      if (this.#keepers.has(key)) return context.close();
      for (const page of context.pages()) if (page !== keeper) await page.close();
      await context.unrouteAll();
      await context.clearPermissions();
      await context.setOffline(false);
      this.#keepers.set(key, keeper);
    };
    return { context, giveBack };
  }

  async #openKeeper(device) {
    const context = await this.browser.newContext(device);
    context.setDefaultTimeout(HANG_TIMEOUT_MS);
    const keeper = await context.newPage();
    await keeper.goto(this.server.url + BLANK_PAGE);
    // Within a process, Chromium reuses the machine code of a module that is still alive.
    const modules = readdirSync(SITE).filter((file) => file.endsWith(".wasm"));
    await keeper.evaluate(async (files) => {
      const compile = (file) => WebAssembly.compileStreaming(fetch(file));
      window.modules = await Promise.all(files.map(compile));
    }, modules);
    return keeper;
  }
}

const stations = new Set();
const idleStations = [];
/** What each running test has borrowed. */
const loans = new WeakMap();

async function startLoan(t) {
  const station = idleStations.pop() ?? (await Station.start());
  stations.add(station);
  const loan = { station, cleanups: [] };
  loans.set(t, loan);
  t.after(async () => {
    for (const cleanup of loan.cleanups) await cleanup();
    idleStations.push(station);
  });
  return loan;
}

/**
 * Returns `{ context, url }`: a browser context that only test `t` uses, and the site's URL.
 *
 * `device` has Playwright's `hasTouch` and `isMobile`. `storage` has the contents of `localStorage`,
 * and `initScript`, if given, runs in every page and frame.
 */
export async function borrowContext(t, { device, storage, initScript }) {
  const { station, cleanups } = loans.get(t) ?? (await startLoan(t));
  const { context, giveBack } = await station.context(device, storage);
  if (initScript) {
    const script = await context.addInitScript(initScript);
    cleanups.push(() => script.dispose());
  }
  cleanups.push(giveBack);
  return { context, url: station.server.url };
}

/** Closes all browsers and servers. */
export async function closePool() {
  for (const { browser, server } of stations) await Promise.all([browser.close(), server.close()]);
  stations.clear();
}
