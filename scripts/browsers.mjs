// Loads, draws, drags, searches, shares and exports in Firefox and WebKit, on the site and in the
// single file. Saves a screenshot after each check in target/browsers/. `./dev browsers` installs
// the tools.
//
//   xvfb-run -a node scripts/browsers.mjs [firefox] [webkit]
//
// Playwright drives only its own builds of these browsers, so this script uses WebDriver.
import assert from "node:assert/strict";
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import path from "node:path";
import { pathToFileURL } from "node:url";
import { serve } from "../e2e/support/server.mjs";

const require = createRequire(path.resolve(".tools/selenium/package.json"));
const { Builder, until } = require("selenium-webdriver");
const { DriverService } = require("selenium-webdriver/remote");

const OUTPUT = path.resolve("target/browsers");
const TIMEOUT_MS = 120_000;
const POLL_MS = 1000;
const ENGINES = {
  firefox: {
    command: "geckodriver",
    capabilities: { browserName: "firefox", "moz:firefoxOptions": { args: ["-headless"] } },
  },
  webkit: { command: "WebKitWebDriver", capabilities: { browserName: "MiniBrowser" } },
};

const testId = (id) => `[data-testid=${id}]`;
const find = (driver, css) =>
  driver.wait(until.elementLocated({ css }), TIMEOUT_MS, undefined, POLL_MS);
const idle = (driver) => driver.executeScript(() => window.leaseline.idle());
const verdict = (driver) => find(driver, testId("verdict")).getAttribute("data-verdict");

async function open(driver, url) {
  // Without this step, a URL that differs only in its fragment would not load the page again.
  await driver.get("about:blank");
  await driver.get(url);
  await find(driver, "html[data-leaseline=ready]");
  await idle(driver);
}

/** Clicks an element, after opening the menu that contains the element. */
async function press(driver, css) {
  const element = await find(driver, css);
  const menu = await driver.executeScript(
    (element) => element.closest("[popover]:not(:popover-open)")?.id,
    element,
  );
  if (menu) await find(driver, `[popovertarget=${menu}]`).click();
  await element.click();
  await idle(driver);
}

/** Returns an element's center and size. WebKit's driver cannot aim at an SVG group by itself. */
const measure = (driver, element) =>
  driver.executeScript((element) => {
    const { x, y, width, height } = element.getBoundingClientRect();
    return { x: Math.round(x + width / 2), y: Math.round(y + height / 2), width, height };
  }, element);

/** Drags horizontally by `distance` pixels, starting `offset` pixels from an element's center. */
async function drag(driver, css, distance, offset = 0) {
  const step = { origin: "pointer", x: Math.round(distance / 2), y: 0 };
  const { x, y } = await measure(driver, find(driver, css));
  await driver
    .actions()
    .move({ x: x + offset, y })
    .press()
    .move(step)
    .move(step)
    .release()
    .perform();
  await idle(driver);
}

/** Clicks a button and returns the file it offers. WebDriver cannot answer WebKit's Save dialog. */
async function download(driver, css) {
  await driver.executeScript(() => {
    const [createObjectURL, blobs] = [URL.createObjectURL, new Map()];
    URL.createObjectURL = (blob) => {
      const url = createObjectURL(blob);
      blobs.set(url, blob);
      return url;
    };
    window.offeredFile = new Promise((resolve) => {
      HTMLAnchorElement.prototype.click = function () {
        const reader = new FileReader();
        reader.onload = () => resolve(reader.result);
        reader.readAsDataURL(blobs.get(this.href));
      };
    });
  });
  await press(driver, css);
  const dataUrl = await driver.executeScript(() => window.offeredFile);
  return Buffer.from(dataUrl.split(",")[1], "base64");
}

/** Returns the checks, in order, for a URL that shows `paused-holder` without fencing. */
const playgroundChecks = (driver, url) => ({
  async load() {
    await open(driver, url);
    assert.equal(await verdict(driver), "harmful");
  },
  async draw() {
    await drag(driver, testId("line-B"), -150, -100);
    await find(driver, testId("pause-B-1"));
    await press(driver, testId("undo"));
  },
  async drag() {
    const { width } = await measure(driver, find(driver, testId("pause-A-1-body")));
    await drag(driver, testId("pause-A-1-end"), -0.75 * width);
    assert.equal(await verdict(driver), "harmless");
  },
  async search() {
    await find(driver, `${testId("answer")}[data-answer=unprotected]`);
    await press(driver, testId("answer"));
    await find(driver, "[data-testid^=remedy-][data-answer=protected]");
    await press(driver, testId("playground"));
  },
  async share() {
    const pauseEnd = () => find(driver, testId("pause-A-1-end")).getAttribute("aria-valuenow");
    const dragged = await pauseEnd();
    await press(driver, testId("share"));
    const link = await find(driver, testId("share-link")).getAttribute("value");
    // Otherwise the saved draft could stand in for a broken link.
    await driver.executeScript(() => localStorage.clear());
    await open(driver, new URL(link, url).href);
    assert.equal(await pauseEnd(), dragged);
  },
  async export() {
    const button = testId("share-download");
    await press(driver, testId("share"));
    await press(driver, testId("tab-notes"));
    assert.match(String(await download(driver, button)), /^<svg.*Paused holder/s);
    await press(driver, testId("tab-slides"));
    assert.equal((await download(driver, button)).toString("latin1", 1, 4), "PNG");
  },
});

/** Returns the checks for parts of the page that the engines treat differently. */
const layoutChecks = (driver, home) => ({
  async labels() {
    await open(driver, `${home}?scenario=renewal-thread-lives-on&t=10s`);
    const { width } = await find(driver, testId("variant")).getRect();
    assert.ok(width < 160, `a menu with a short choice is ${width} px wide`);
  },
  async workerless() {
    await open(driver, `${home}?page=examples`);
    await driver.executeScript(() => delete window.Worker);
    await press(driver, testId("example-two-deposits"));
    await find(driver, ".strip:not(.is-pending)");
    const isIsolated = await driver.executeScript(`
      const url = new URL(leaselineBindings, location.href).href;
      return Promise.all([import(url + "#1"), import(url + "#2")]).then(([a, b]) => a !== b);`);
    assert.ok(isIsolated, "a restarted search would reuse the crashed instance");
  },
  async lesson() {
    await open(driver, `${home}?lesson=two-holders`);
    await drag(driver, "[role=slider]", 450);
    await find(driver, ".task[data-state=solved]");
  },
  async switch() {
    await open(driver, `${home}?lesson=challenges&step=1`);
    const option = await find(driver, ".lane-switch [aria-pressed=false]");
    const [button, slot] = [
      await measure(driver, option),
      await measure(driver, find(driver, ".lane-switch foreignObject")),
    ];
    assert.ok(Math.abs(button.y - slot.y) < slot.height / 2, "the switch is not on its lane");
    await driver.actions().move({ x: button.x, y: button.y }).click().perform();
    await idle(driver);
    assert.equal(await option.getAttribute("aria-pressed"), "true");
  },
});

/** Runs checks until one fails, because each check builds on the previous check. */
async function runChecks(driver, group, checks) {
  for (const [name, check] of Object.entries(checks)) {
    const error = await check().catch((error) => error);
    console.log(`${group}, ${name}: ${error ? `FAILED: ${error}` : "ok"}`);
    writeFileSync(
      path.join(OUTPUT, `${group}-${name}.png`),
      await driver.takeScreenshot(),
      "base64",
    );
    if (error) {
      process.exitCode = 1;
      return;
    }
  }
}

async function testEngine(name, home) {
  const { command, capabilities } = ENGINES[name];
  const port = await require("selenium-webdriver/net/portprober").findFreePort("127.0.0.1");
  const service = new DriverService(command, {
    hostname: "127.0.0.1",
    port,
    args: [`--port=${port}`],
  });
  let driver;
  try {
    driver = await new Builder()
      .usingServer(await service.start())
      .withCapabilities(capabilities)
      .build();
    console.log(`${name} ${(await driver.getCapabilities()).getBrowserVersion()}`);
    await driver.manage().setTimeouts({ script: TIMEOUT_MS });
    await driver.manage().window().setRect({ width: 1440, height: 1000 });
    const url = `${home}?scenario=paused-holder&variant=fencing%20off`;
    await runChecks(driver, `${name}-site`, playgroundChecks(driver, url));
    await runChecks(driver, `${name}-layout`, layoutChecks(driver, home));
    const file = path.join(OUTPUT, `${name}.html`);
    await runChecks(driver, `${name}-file`, {
      async download() {
        await open(driver, url);
        await press(driver, testId("share"));
        await press(driver, testId("tab-offline"));
        writeFileSync(file, await download(driver, testId("share-html")));
      },
      ...playgroundChecks(driver, pathToFileURL(file).href),
    });
  } finally {
    await driver?.quit();
    await service.kill();
  }
}

const chosen = process.argv.length > 2 ? process.argv.slice(2) : Object.keys(ENGINES);
for (const name of chosen)
  assert.ok(Object.hasOwn(ENGINES, name), `unknown browser ${name}; expected firefox or webkit`);
rmSync(OUTPUT, { recursive: true, force: true });
mkdirSync(OUTPUT, { recursive: true });
const server = await serve();
try {
  for (const name of chosen) await testEngine(name, server.url);
} finally {
  await server.close();
}
