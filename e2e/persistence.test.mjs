// An edit is saved as soon as it is made. These tests hold back the page's timers and suppress its
// unload events, so anything that relies on either one fails every time.
import assert from "node:assert/strict";
import { test } from "node:test";
import { currentUrl, idle, ready, useBrowser } from "./support/browser.mjs";
import { openExample, period } from "./support/leaseline.mjs";
import { holdTimers, releaseTimers } from "./support/time.mjs";

const open = useBrowser();
const GALLERY = { query: "?scenario=paused-holder" };
const field = (page) => page.getByTestId("pause-length");
const pauseLength = (page) =>
  period(page, "pause-A-1").then(([start, end]) => String(+(end - start).toFixed(3)));
const title = (page, text) =>
  page.locator("#title", { hasText: text }).waitFor({ state: "attached" });

/** Leaves the page no later chance to save: holds back its timers and suppresses its unload events. */
async function freeze(page) {
  await holdTimers(page);
  await page.evaluate(() => {
    for (const type of ["beforeunload", "pagehide", "visibilitychange"]) {
      addEventListener(type, (event) => event.stopImmediatePropagation(), { capture: true });
    }
  });
}

/** Opens the pause's popover without waiting until the page is idle, which held timers prevent. */
const openPopover = (page) => page.getByTestId("pause-A-1-body").click();

/** Sets the pause to each length in turn. With timers held, at most the first reaches the URL. */
async function edit(page, ...lengths) {
  await openPopover(page);
  for (const length of lengths) {
    await field(page).fill(length);
    await field(page).press("Enter");
  }
}

async function lengthAfterReload(page) {
  await page.reload();
  await ready(page);
  return pauseLength(page);
}

async function newTab(page, url) {
  const tab = await page.context().newPage();
  await tab.goto(url);
  await ready(tab);
  return tab;
}

for (const [name, options] of Object.entries({ "the home page": {}, "a gallery URL": GALLERY })) {
  test(`edits survive a reload of ${name}`, async (t) => {
    const page = await open(t, options);
    await freeze(page);
    await edit(page, "3", "4");
    assert.equal(await lengthAfterReload(page), "4");
    assert.equal(
      await page.evaluate(
        () => Object.keys(sessionStorage).filter((key) => key.includes("entry")).length,
      ),
      0,
      "the log is cleaned up",
    );
  });
}

test("edits to a shared link survive a reload and do not affect the link", async (t) => {
  const author = await open(t);
  await edit(author, "7");
  await idle(author);
  const link = await currentUrl(author);
  const page = await open(t, { hash: link.hash });
  await freeze(page);
  await edit(page, "3", "4");
  assert.equal(await lengthAfterReload(page), "4");
  assert.equal(await pauseLength(await newTab(page, link.href)), "7");
});

test("each tab keeps its own edits", async (t) => {
  const first = await open(t);
  const second = await newTab(first, first.url());
  await Promise.all([first, second].map(freeze));
  await edit(first, "3", "4");
  await edit(second, "5", "6");
  assert.equal(await lengthAfterReload(first), "4");
  assert.equal(await lengthAfterReload(second), "6");
});

test("a typed value survives closing the tab before Enter is pressed", async (t) => {
  const page = await open(t);
  const home = page.url();
  await freeze(page);
  await openPopover(page);
  await field(page).fill("4");
  await page.close();
  assert.equal(await pauseLength(await newTab(page, home)), "4");
});

test("an arrow-key edit survives a reload", async (t) => {
  const page = await open(t, GALLERY);
  await freeze(page);
  await page.getByTestId("pause-A-1-end").press("ArrowRight");
  assert.equal(await lengthAfterReload(page), "11.1");
});

test("edits survive Back and Forward", async (t) => {
  const page = await open(t, { query: "?scenario=any-ttl" });
  await openExample(page, "paused-holder");
  const entries = await page.evaluate(() => history.length);
  await freeze(page);
  await edit(page, "3", "4");
  await page.evaluate(() => history.go(-2)); // past the Examples page
  await title(page, "No TTL");
  await releaseTimers(page);
  await idle(page);
  assert.equal((await currentUrl(page)).search, "?scenario=any-ttl");
  await page.evaluate(() => history.go(2));
  await title(page, "Paused holder");
  assert.equal(await pauseLength(page), "4");
  assert.equal(await page.evaluate(() => history.length), entries);
});

test("a burst of edits is throttled, and survives a browser that drops history updates", async (t) => {
  const page = await open(t, GALLERY);
  await freeze(page);
  await page.evaluate(() => {
    window.updates = 0;
    history.replaceState = () => window.updates++;
  });
  await edit(page, "1", "2", "3", "4");
  assert.ok((await page.evaluate(() => window.updates)) <= 1);
  await releaseTimers(page);
  assert.equal(await lengthAfterReload(page), "4");
  assert.match((await currentUrl(page)).hash, /^#1\./, "the URL catches up");
});

test("edits survive a reload when storage is full", async (t) => {
  const page = await open(t, GALLERY);
  await freeze(page);
  await page.evaluate(() => {
    Storage.prototype.setItem = () => {
      throw new DOMException("full", "QuotaExceededError");
    };
  });
  await edit(page, "3", "4");
  assert.equal(await lengthAfterReload(page), "4");
});

test("an edit survives a panic while it is rendered, even if another tab saves later", async (t) => {
  const page = await open(t, { expectErrors: true });
  const other = await newTab(page, page.url());
  await freeze(page);
  await page.evaluate(() => {
    const { setAttribute } = Element.prototype;
    Element.prototype.setAttribute = function (name, value) {
      if (name === "data-verdict") throw new Error("injected failure");
      setAttribute.call(this, name, value);
    };
  });
  await page.getByTestId("fencing").click();
  await edit(other, "3");
  const reload = page.getByRole("link", { name: "Reload the page" });
  await Promise.all([page.waitForEvent("load"), reload.click()]);
  await ready(page);
  assert.equal(await page.getByTestId("verdict").getAttribute("data-verdict"), "harmful");
});

test("history entries from earlier releases still load", async (t) => {
  const page = await open(t);
  await page.evaluate(() => history.replaceState('{"draft":1,"of":"any-ttl","base":null}', ""));
  await page.reload();
  await title(page, "No TTL");
});
