// Opening scenarios from files and text, and editing them in the form.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { idle, ready, useBrowser } from "./support/browser.mjs";
import { fill, press, select, verdict, openFile } from "./support/leaseline.mjs";

const open = useBrowser();
const TOKENS = readFileSync("scenarios/tokens-33-34.json", "utf8");
const title = (page) => page.locator("#title").innerText();

/** Dispatches a drop or paste event with the given text or file. */
const dispatchData = (page, event, { text, file }) =>
  page.evaluate(
    ({ event, text, file }) => {
      const data = new DataTransfer();
      if (text) data.setData("text/plain", text);
      if (file) data.items.add(new File([file], "mine.json", { type: "application/json" }));
      const options = { bubbles: true, cancelable: true };
      const domEvent =
        event === "drop"
          ? new DragEvent("drop", { ...options, dataTransfer: data })
          : new ClipboardEvent("paste", { ...options, clipboardData: data });
      document.body.dispatchEvent(domEvent);
    },
    { event, text, file },
  );

test("rejects a file that is not UTF-8 and keeps the current scenario", async (t) => {
  const page = await open(t);
  const before = await page.locator("#title").textContent();
  const text = '{ "leaseline": 1, "title": "B\u00f6rse", "clients": [] }';
  const file = {
    name: "latin1.json",
    mimeType: "application/json",
    buffer: Buffer.from(text, "latin1"),
  };
  await openFile(page, file);
  await page.getByText("is not UTF-8").waitFor();
  assert.equal(await page.locator("#title").textContent(), before);
});

test("opens a file from the picker, and undo restores the previous scenario", async (t) => {
  const page = await open(t);
  const before = await title(page);
  await openFile(page, "scenarios/tokens-33-34.json");
  await page.waitForFunction(
    (previous) => document.querySelector("#title").innerText !== previous,
    before,
  );
  assert.equal(await title(page), JSON.parse(TOKENS).title);
  await press(page, "undo");
  assert.equal(await title(page), before);
});

test("opens a dropped file, pasted text and a pasted link", async (t) => {
  const page = await open(t);
  const before = await title(page);
  await dispatchData(page, "drop", { file: TOKENS });
  await page.waitForFunction(
    (previous) => document.querySelector("#title").innerText !== previous,
    before,
  );
  await press(page, "undo");
  await dispatchData(page, "paste", { text: TOKENS });
  await idle(page);
  assert.equal(await title(page), JSON.parse(TOKENS).title);
  const link = await page.evaluate(() => location.href);
  await press(page, "undo");
  await dispatchData(page, "paste", { text: link });
  await idle(page);
  assert.equal(await title(page), JSON.parse(TOKENS).title);
});

test("a scenario with a start timestamp uses wall-clock times", async (t) => {
  const page = await open(t);
  const scenario = JSON.parse(readFileSync("scenarios/paused-holder.json", "utf8"));
  scenario.began = "2026-12-01T03:00:00Z";
  scenario.clients[0].pauses = [{ at: "03:00:04.2", for: "11s" }];
  await dispatchData(page, "paste", { text: JSON.stringify(scenario) });
  await idle(page);
  assert.equal(await verdict(page), "harmless");
  const texts = await page.getByTestId("timeline").locator("text").allTextContents();
  assert.ok(texts.includes("03:00:10"), `the axis: ${texts}`);
  await page.getByTestId("pause-A-1-body").focus();
  await page.keyboard.press("ArrowRight");
  await idle(page);
  const valueText = await page.getByTestId("pause-A-1-body").getAttribute("aria-valuetext");
  assert.match(valueText, /03:00:04\.3/);
});

test("times from a log can be typed in", async (t) => {
  const page = await open(t, { query: "?scenario=kubernetes-split-brain" });
  await select(page, "pause-controller-1-1-body");
  await fill(page, "pause-start", "E1201 23:59:50.300000 1 leaderelection.go:330] error");
  await fill(page, "pause-end", "00:00:20.3");
  assert.equal(await page.getByTestId("pause-length").inputValue(), "30");
});

test("an embedded page ignores drop and paste", async (t) => {
  const page = await open(t, { query: "?ui=min" });
  const before = await page.locator(".frame-title").innerText();
  for (const event of ["drop", "paste"]) {
    await dispatchData(page, event, { text: TOKENS });
    await idle(page);
    assert.equal(await page.locator(".frame-title").innerText(), before, event);
  }
});

test("an invalid file opens in the editor with its errors, and the drawing is unchanged", async (t) => {
  const page = await open(t);
  const before = await title(page);
  const broken = TOKENS.replace('"token"', '"tokens"');
  await dispatchData(page, "paste", { text: broken });
  await idle(page);
  assert.equal(await title(page), before);
  const text = page.getByTestId("text").getByRole("textbox");
  assert.equal(await text.inputValue(), broken.trim(), "nothing is lost");
  const problem = page.getByTestId("text").locator("li button").first();
  assert.match(await problem.innerText(), /^Line \d+: resources\[0\]/);
  await problem.click();
  const selected = await text.evaluate((element) =>
    element.value.slice(element.selectionStart, element.selectionEnd),
  );
  assert.equal(selected, '"tokens"');
  await page.keyboard.type('"none"');
  await idle(page);
  assert.match(await page.getByTestId("text").innerText(), /No errors/);
  await press(page, "text-show");
  assert.equal(await title(page), JSON.parse(TOKENS).title);
  assert.equal(await page.getByTestId("text").count(), 0);
});

// Only a browser has tabs that share a storage.
test("what was edited in two tabs is listed under Open after both are closed", async (t) => {
  const page = await open(t, { query: "?page=check" });
  const tabs = [];
  for (const ttl of ["7", "8"]) {
    const tab = await page.context().newPage();
    await tab.goto(new URL("?scenario=paused-holder", page.url()).href);
    await ready(tab);
    await fill(tab, "ttl", `1${ttl}`);
    await fill(tab, "ttl", ttl);
    tabs.push(tab);
  }
  for (const tab of tabs) await tab.close();

  for (const [index, ttl] of ["8", "7"].entries()) {
    await press(page, "open");
    assert.equal(await page.getByTestId("saved").count(), 2);
    await page.getByTestId("saved").nth(index).click();
    await idle(page);
    assert.equal(parseFloat(await page.getByTestId("ttl").inputValue()), Number(ttl));
  }
  await press(page, "open");
  await page.getByTestId("delete-saved").first().click();
  await page.getByTestId("saved").nth(1).waitFor({ state: "detached" });

  await page.keyboard.press("Escape");
  await page.evaluate(() => {
    Storage.prototype.setItem = () => {
      throw new DOMException("full", "QuotaExceededError");
    };
  });
  await fill(page, "ttl", "30");
  assert.ok(await page.getByTestId("unsaved").isVisible());
  await press(page, "open");
  assert.equal(await page.getByTestId("saved").count(), 1, "a full storage loses nothing");
});
