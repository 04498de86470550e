// Links to scenarios: in the address, in the clipboard, in the browser's history.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { test } from "node:test";
import { address, idle, ready, useBrowser } from "./support/browser.mjs";
import { outcome, press, verdict } from "./support/leaseline.mjs";

const open = useBrowser();
const fragment = async (page) => (await address(page)).hash;

/** The hostile links that the native tests use, made by the same code. */
function hostileLinks() {
  const args = ["run", "--quiet", "--example", "hostile_links"];
  return JSON.parse(execFileSync("cargo", args, { encoding: "utf8", stdio: ["ignore", "pipe", "inherit"] }));
}

test("the address follows every edit, and opens as what it showed", async (t) => {
  const page = await open(t, { query: "?scenario=paused-holder&theme=dark" });
  assert.equal(await fragment(page), "");
  await press(page, "fencing");
  const { href } = await address(page);
  assert.match(href, /\?theme=dark#1\.[\w-]+$/, "no scenario is named beside the link");
  await page.goto("about:blank");
  await page.goto(href);
  await ready(page);
  assert.equal(await verdict(page), "violated");
  assert.equal(await outcome(page, "A"), "accepted");
  await press(page, "fencing");
  assert.notEqual((await address(page)).href, href);
});

test("undoing all edits leads the address back to the gallery's scenario", async (t) => {
  const page = await open(t);
  await press(page, "fencing");
  assert.match(await fragment(page), /^#1\./);
  await press(page, "undo");
  assert.equal(await fragment(page), "");
  assert.equal((await address(page)).searchParams.get("scenario"), "paused-holder");
});

test("Share copies a link that opens", async (t) => {
  const page = await open(t, { permissions: ["clipboard-read", "clipboard-write"] });
  await press(page, "fencing");
  await press(page, "share");
  await press(page, "share-copy");
  const link = await page.getByTestId("share-link").inputValue();
  assert.equal(await page.evaluate(() => navigator.clipboard.readText()), link);
  assert.match(await page.getByTestId("copy-result").innerText(), /copied/i);
  assert.equal(new URL(link).hash, await fragment(page));
  await page.keyboard.press("Escape");
  assert.equal(await page.getByTestId("sheet").count(), 0);
});

test("a link pasted into the address of an open page is opened", async (t) => {
  const page = await open(t, { query: "?scenario=paused-holder" });
  await press(page, "fencing");
  const link = await fragment(page);
  await press(page, "undo");
  assert.equal(await verdict(page), "safe");
  await page.evaluate((hash) => location.assign(hash), link);
  await page.waitForFunction(() => document.querySelector('[data-testid="verdict"]').dataset.verdict === "violated");
});

test("hostile links are answered, and the page stays usable", async (t) => {
  const page = await open(t);
  let slowest = [0, ""];
  for (const { name, link } of hostileLinks()) {
    // Browsers remove control characters from addresses; the rest is tried anyway.
    const took = await page.evaluate(async (hash) => {
      const began = performance.now();
      location.hash = hash;
      await new Promise((resolve) => addEventListener("hashchange", resolve, { once: true }));
      await window.leaseline.idle();
      return performance.now() - began;
    }, link);
    if (took > slowest[0]) slowest = [took, name];
    assert.match(await page.getByRole("alert").first().innerText(), /could not be opened/, name);
    assert.equal(await verdict(page), "safe", name);
  }
  console.log(`the slowest answer, to ${slowest[1]}: ${slowest[0].toFixed(0)} ms, two frames included`);
  await press(page, "fencing");
  assert.equal(await verdict(page), "violated");
  await idle(page);
});

test("a page opened with a damaged link shows its scenario and says what is wrong", async (t) => {
  const page = await open(t, { query: "?scenario=tokens-33-34", hash: "#1.abc" });
  assert.match(await page.getByRole("alert").first().innerText(), /could not be opened/);
  assert.equal(await verdict(page), "safe");
});

test("the browser's Back button returns to the scenario before, with its edits", async (t) => {
  const page = await open(t);
  const title = () => page.locator("h1#title").innerText();
  const first = await title();
  await page.getByTestId("gallery").selectOption("tokens-33-34");
  await idle(page);
  const second = await title();
  await press(page, "fencing");
  await page.getByTestId("gallery").selectOption("external-api");
  await idle(page);
  const travel = async (way) => {
    await page[way]();
    await idle(page);
    return title();
  };
  assert.equal(await travel("goBack"), second);
  assert.ok(await page.getByTestId("reset").isVisible(), "it was edited");
  assert.equal(await travel("goBack"), first);
  assert.equal(await travel("goForward"), second);
  assert.equal(await travel("goForward"), "A payment is charged twice at a third-party API");
});
