// Scenario links in the URL, the clipboard and the browser history.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { deflateRawSync } from "node:zlib";
import { currentUrl, idle, ready, useBrowser } from "./support/browser.mjs";
import { openExample, outcome, press, verdict } from "./support/leaseline.mjs";
import { runExample } from "./support/programs.mjs";

const open = useBrowser();
const fragment = async (page) => (await currentUrl(page)).hash;

/** Returns the same malicious links that the native tests use. */
const hostileLinks = () => JSON.parse(runExample("hostile_links"));

test("the URL updates on every edit and restores the scenario", async (t) => {
  const page = await open(t, { query: "?scenario=paused-holder&theme=dark" });
  assert.equal(await fragment(page), "");
  await press(page, "fencing");
  await press(page, "undo");
  assert.equal(await fragment(page), "", "undoing all edits restores the gallery URL");
  assert.equal((await currentUrl(page)).searchParams.get("scenario"), "paused-holder");
  await press(page, "redo");
  const { href } = await currentUrl(page);
  assert.match(href, /\?theme=dark#1\.[\w-]+$/, "the fragment replaces the scenario parameter");
  await page.goto("about:blank");
  await page.goto(href);
  await ready(page);
  assert.equal(await verdict(page), "harmful");
  assert.equal(await outcome(page, "A"), "accepted");
  await press(page, "fencing");
  assert.notEqual((await currentUrl(page)).href, href);
});

test("malicious links show an error and leave the page usable", async (t) => {
  const page = await open(t, { query: "?scenario=tokens-33-34", hash: "#1.abc" });
  assert.match(await page.getByRole("alert").first().innerText(), /could not be opened/, "on load");
  let slowest = [0, ""];
  for (const { name, link } of hostileLinks()) {
    // Browsers remove control characters from URLs; the rest is tried anyway.
    const elapsed = await page.evaluate(async (hash) => {
      const start = performance.now();
      location.hash = hash;
      await new Promise((resolve) => addEventListener("hashchange", resolve, { once: true }));
      await window.leaseline.idle();
      return performance.now() - start;
    }, link);
    if (elapsed > slowest[0]) slowest = [elapsed, name];
    assert.match(await page.getByRole("alert").first().innerText(), /could not be opened/, name);
    assert.equal(await verdict(page), "harmless", name);
  }
  console.log(
    `the slowest response, to ${slowest[1]}: ${slowest[0].toFixed(0)} ms, two frames included`,
  );
  await press(page, "fencing");
  assert.equal(await verdict(page), "harmful");
  await idle(page);
});

test("a run that is too long to draw shows its beginning and a part of its writes", async (t) => {
  const file = JSON.parse(
    readFileSync(new URL("../crates/verify/hostile/endless-rejected-writes.json", import.meta.url)),
  );
  const link = deflateRawSync(JSON.stringify({ ...file, until: "2s" })).toString("base64url");
  const page = await open(t, { hash: `#1.${link}` });
  assert.match(await page.getByTestId("too-long").textContent(), /too long to draw/);
  await press(page, "all-writes");
  const rowCount = await page.getByTestId("write-row").count();
  assert.ok(rowCount >= 200 && rowCount < 210, `${rowCount} rows`);
  const elements = await page.evaluate(() => document.querySelectorAll("*").length);
  assert.ok(elements < 30_000, `${elements} elements`);
});

test("Back returns to the previous scenario with its edits", async (t) => {
  const page = await open(t);
  const title = () => page.locator("h1#title").innerText();
  const first = await title();
  await openExample(page, "tokens-33-34");
  const second = await title();
  await press(page, "fencing");
  await openExample(page, "one-invoice");
  const third = await title();
  const navigate = async (method) => {
    await page[method]();
    await page.getByTestId("examples").waitFor();
    await page[method]();
    await idle(page);
    return title();
  };
  assert.equal(await navigate("goBack"), second);
  assert.ok(await page.getByTestId("reset").isVisible(), "it was edited");
  assert.equal(await navigate("goBack"), first);
  assert.equal(await navigate("goForward"), second);
  assert.equal(await navigate("goForward"), third);
});
