// Editing the selected pause and the settings without dragging.
import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { test } from "node:test";
import { currentUrl, idle, ready, useBrowser } from "./support/browser.mjs";
import {
  center,
  choose,
  drag,
  fill,
  openExample,
  outcome,
  period,
  press,
  seconds,
  select,
  setPauseLength,
  verdict,
} from "./support/leaseline.mjs";

const open = useBrowser();
const status = (page) => page.getByTestId("status").innerText();
const sliderValue = async (locator) => Number(await locator.getAttribute("aria-valuenow"));

test("the popover's fields edit the pause, one undo step each", async (t) => {
  const page = await open(t);
  await select(page, "pause-A-1-body");
  await fill(page, "pause-length", "3");
  assert.equal(await outcome(page, "A"), "accepted");
  assert.equal(await sliderValue(page.getByTestId("pause-A-1-end")), 7.2);
  await fill(page, "pause-start", "1");
  assert.equal(await sliderValue(page.getByTestId("pause-A-1-start")), 1);
  await press(page, "undo");
  assert.equal(await sliderValue(page.getByTestId("pause-A-1-start")), 4.2);
  await press(page, "undo");
  assert.equal(await outcome(page, "A"), "rejected");
  assert.ok(await page.getByTestId("undo").isDisabled());

  await select(page, "pause-A-1-body");
  await choose(page, "pause-cause", "vm-migration");
  assert.match(await page.getByTestId("timeline").innerHTML(), /VM migration/);
});

test("the TTL is a field in the toolbar, and each lane's name opens its settings", async (t) => {
  const page = await open(t);
  await fill(page, "ttl", "20");
  assert.equal(await outcome(page, "A"), "accepted", "the lease outlives the pause");
  await select(page, "name-service");
  assert.equal(await page.getByTestId("lock-ttl").inputValue(), "20");
  await fill(page, "lock-ttl", "5");
  assert.equal(await page.getByTestId("ttl").inputValue(), "5");
  await press(page, "undo");
  await press(page, "undo");
  assert.equal(await page.getByTestId("ttl").inputValue(), "10");

  await select(page, "name-service");
  await press(page, "name-A");
  assert.equal(await page.getByTestId("lock-ttl").count(), 0, "another name replaces the popover");
  await fill(page, "client-starts", "1");
  assert.equal(await seconds(page, "hold-A-1"), 1);
});

test("the fencing switch is undone and redone by keyboard, and agrees with the resource's check", async (t) => {
  const page = await open(t);
  await press(page, "fencing");
  await page.keyboard.press("ControlOrMeta+z");
  await idle(page);
  assert.equal(await verdict(page), "harmless");
  await page.keyboard.press("ControlOrMeta+Shift+z");
  await idle(page);
  assert.equal(await verdict(page), "harmful");
  assert.match(await status(page), /Redone/);

  await select(page, "name-storage");
  assert.equal(await page.getByTestId("resource-check").inputValue(), "none");
  await choose(page, "resource-check", "token");
  assert.equal(await page.getByTestId("fencing").getAttribute("aria-checked"), "true");
  await choose(page, "resource-check", "token-equal");
  assert.equal(await outcome(page, "B"), "accepted");
  assert.equal(await outcome(page, "A"), "rejected");
});

test("announces one status message per commit and none during a drag", async (t) => {
  const page = await open(t);
  await page.evaluate(() => {
    window.announcements = [];
    const observer = new MutationObserver(() =>
      window.announcements.push(document.querySelector("[data-testid=status]").textContent),
    );
    observer.observe(document.querySelector("[data-testid=status]"), {
      characterData: true,
      childList: true,
      subtree: true,
    });
  });
  const from = await center(page.getByTestId("pause-A-1-end"));
  await page.mouse.move(from.x, from.y);
  await page.mouse.down();
  for (let step = 1; step <= 10; step++) await page.mouse.move(from.x - 30 * step, from.y);
  await idle(page);
  assert.deepEqual(await page.evaluate(() => window.announcements), []);
  await page.mouse.up();
  await idle(page);
  const announcements = await page.evaluate(() => window.announcements);
  assert.equal(announcements.length, 1, announcements.join(" | "));
  assert.match(announcements[0], /^A['’]s pause lasts \S+\ss\. ./);
});

test("the playhead appears on the time axis, is dragged and stepped, and the story follows", async (t) => {
  const page = await open(t);
  const playhead = page.getByTestId("playhead");
  assert.equal(await playhead.count(), 0, "at rest");
  await drag(page, page.getByTestId("time-axis"), { x: 100, y: 0 });
  const dragged = await sliderValue(playhead);
  assert.ok(dragged > 12 && dragged < 15, `${dragged}`);
  await press(page, "open-story");
  await press(page, "all-events");
  await press(page, "previous-event");
  await press(page, "all-events");
  assert.ok((await sliderValue(playhead)) < dragged);
  await page.locator(".event-list button").first().click();
  await idle(page);
  assert.equal(await sliderValue(playhead), 0.5);
  await playhead.focus();
  await page.keyboard.press("Home");
  await page.keyboard.press(".");
  await idle(page);
  assert.equal(await sliderValue(playhead), 0.4);
  await page.keyboard.press("Escape");
  await idle(page);
  assert.equal(await playhead.count(), 0, "Escape puts it away");
  assert.ok(await page.getByTestId("undo").isDisabled(), "nothing was edited");
});

test("an edit survives a reload, and Reset restores the original", async (t) => {
  const page = await open(t, { query: "?scenario=paused-holder&variant=fencing%20off" });
  await setPauseLength(page, "3");
  assert.equal((await currentUrl(page)).search, "", "the URL no longer names the gallery scenario");
  await page.reload();
  await page.waitForFunction(() => document.documentElement.dataset.leaseline === "ready");
  assert.deepEqual(await period(page, "pause-A-1"), [4.2, 7.2]);
  await press(page, "reset");
  assert.deepEqual(await period(page, "pause-A-1"), [4.2, 15.2]);
  assert.equal(await verdict(page), "harmful", "the variant that was edited");
});

test("a scenario too large for a link survives a reload despite edits in another tab", async (t) => {
  const page = await open(t);
  const label = (n) => createHash("sha256").update(`${n}`).digest("base64url").slice(0, 40);
  const steps = Array.from({ length: 900 }, (_, n) => ({
    work: "1s",
    label: `s${label(n)}`.slice(0, 40),
  }));
  const text = JSON.stringify({ leaseline: 1, title: "Large", clients: [{ name: "A", steps }] });
  await press(page, "open-text");
  await page.locator("#source-text").fill(text);
  await press(page, "text-show");
  assert.equal((await currentUrl(page)).hash, "", "no link can hold it");
  const other = await page.context().newPage();
  await other.goto(new URL("?scenario=any-ttl", await currentUrl(page)).href);
  await ready(other);
  await setPauseLength(other, "3");
  await other.close();
  await page.reload();
  await ready(page);
  assert.equal(await page.locator("#title").textContent(), "Large");
});

test("F6 cycles through regions, and closing a dialog restores focus", async (t) => {
  const page = await open(t);
  const within = (selector) =>
    page.evaluate((css) => Boolean(document.activeElement.closest(css)), selector);
  await page.getByTestId("undo").evaluate(() => document.activeElement.blur());
  for (const part of [".top", ".intro", ".toolbar", ".stage", ".column"]) {
    await page.keyboard.press("F6");
    assert.ok(await within(part), part);
  }
  await page.keyboard.press("Shift+F6");
  assert.ok(await within(".stage"));
  await page.getByTestId("share").focus();
  await page.keyboard.press("Enter");
  await idle(page);
  assert.ok(await within("[role=dialog]"), "the card has the focus");
  await page.keyboard.press("Escape");
  await idle(page);
  assert.ok(await within("[data-testid=share]"));
});

test("Back works after pasting a link into the address bar", async (t) => {
  const page = await open(t, { query: "?scenario=any-ttl" });
  await setPauseLength(page, "3");
  const { hash } = await currentUrl(page);
  await openExample(page, "tokens-33-34");
  await page.evaluate((link) => (location.hash = link), hash);
  await page.waitForFunction(
    () => document.getElementById("title")?.textContent === "No TTL is long enough",
  );
  await idle(page);
  await page.goBack();
  await idle(page);
  assert.equal((await currentUrl(page)).search, "?scenario=tokens-33-34");
  assert.notEqual(await page.locator("#title").textContent(), "No TTL is long enough");
});

test("shortcuts are scoped to the timeline and can be listed and disabled", async (t) => {
  const page = await open(t, { query: "?scenario=paused-holder&t=15.3s" });
  const playhead = page.getByTestId("playhead");
  const initial = await sliderValue(playhead);
  await page.getByTestId("undo").evaluate(() => document.activeElement.blur());
  await page.keyboard.press("j");
  await idle(page);
  assert.equal(await sliderValue(playhead), initial, "outside");
  await playhead.focus();
  await page.keyboard.press("j");
  await idle(page);
  assert.ok((await sliderValue(playhead)) < initial, "inside");
  await page.keyboard.press("?");
  await page.getByTestId("help").waitFor();
  await page.keyboard.press("Escape");
  await page.getByTestId("help").waitFor({ state: "detached" });
  await playhead.focus();
  await page.keyboard.press("?");
  await page.getByTestId("help").getByRole("checkbox").uncheck();
  await page.getByTestId("help").getByRole("button", { name: "Close" }).click();
  const stepped = await sliderValue(playhead);
  await playhead.focus();
  await page.keyboard.press("j");
  await idle(page);
  assert.equal(await sliderValue(playhead), stepped, "switched off");
  const focused = () => page.evaluate(() => document.activeElement.dataset.testid);
  await page.keyboard.press("Alt+ArrowDown");
  const first = await focused();
  assert.match(first, /^(head|hold|fault)-/, "marks are reachable without character shortcuts");
  await page.keyboard.press("Alt+ArrowDown");
  assert.notEqual(await focused(), first);
  await page.keyboard.press("Alt+ArrowUp");
  assert.equal(await focused(), first);
});
