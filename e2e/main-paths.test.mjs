// One test for each main path. `./dev test` runs only this file, and `--full` adds the others.
import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { test } from "node:test";
import { currentUrl, idle, PHONE, ready, useBrowser } from "./support/browser.mjs";
import { COURSE, solve } from "./support/course.mjs";
import { mouse } from "./support/input.mjs";
import { drag, press, select, verdict, share } from "./support/leaseline.mjs";

const open = useBrowser();
const BANK = "?scenario=two-deposits";

test("the first visit opens lesson 1, and later visits resume where the user left off", async (t) => {
  const page = await open(t, { firstVisit: true });
  const homeUrl = page.url();
  const revisit = async () => {
    await page.goto("about:blank");
    await page.goto(homeUrl);
    await ready(page);
  };
  const step = () => page.getByTestId("lesson").getAttribute("data-step").then(Number);
  assert.equal(await step(), 1);
  await solve(page, mouse, COURSE[0].steps[0]);
  await page.getByTestId("lesson-next").click();
  await idle(page);
  await revisit();
  assert.equal(await step(), 2);
  await press(page, "leave-lesson");
  const scenario = await page.locator("#title").innerText();
  await revisit();
  assert.equal(await page.getByTestId("lesson").count(), 0);
  assert.equal(await page.locator("#title").innerText(), scenario);
});

test("a drawn pause loses a deposit, and the exported picture says so", async (t) => {
  const page = await open(t, { query: BANK });
  await select(page, "pause-A-1-body");
  await press(page, "remove");
  assert.equal(await verdict(page), "harmless");
  await mouse.draw(page, "A", 2, 16);
  assert.equal(await verdict(page), "harmful");

  await share(page, "notes");
  const [file] = await Promise.all([
    page.waitForEvent("download"),
    page.getByTestId("share-download").click(),
  ]);
  assert.match(await readFile(await file.path(), "utf8"), /^<svg.*\$20 lost/s);
});

test("on a phone, a student adds a check, attacks it, and breaks an assumption of fencing", async (t) => {
  const page = await open(t, {
    query: `${BANK}&variant=short%20pause`,
    viewport: PHONE,
    searches: true,
  });
  await press(page, "code");
  await press(page, "add-check");
  assert.equal(await verdict(page), "harmless");
  const drawing = await page.getByTestId("timeline").boundingBox();
  const panel = await page.getByTestId("code-panel").boundingBox();
  assert.ok(drawing.y >= 0 && drawing.y + drawing.height <= panel.y, "the drawing stays in view");

  await press(page, "attack");
  assert.equal(await verdict(page), "harmful");
  await press(page, "fencing");
  await press(page, "break-durable-fence");
  assert.equal(await verdict(page), "harmful");
});

test("Share copies a link that opens", async (t) => {
  const page = await open(t, { permissions: ["clipboard-read", "clipboard-write"] });
  await press(page, "fencing");
  await press(page, "share");
  await press(page, "share-link-copy");
  const link = await page.getByTestId("share-link").inputValue();
  assert.equal(await page.evaluate(() => navigator.clipboard.readText()), link);
  assert.match(await page.getByTestId("copy-result").innerText(), /copied/i);
  assert.equal(new URL(link).hash, (await currentUrl(page)).hash);
  await page.keyboard.press("Escape");
  assert.equal(await page.getByTestId("sheet").count(), 0);
  const reader = await open(t, { hash: new URL(link).hash });
  assert.equal(await verdict(reader), "harmful");
});

test("a figure that is embedded in the chapter can be dragged", async (t) => {
  const page = await open(t, { isHost: true });
  await page.goto(new URL("chapter.html", page.url()).href);
  const figure = page.locator("lease-timeline").nth(1);
  await figure.scrollIntoViewIfNeeded();
  await figure.locator("iframe").waitFor();
  const frame = await (await figure.locator("iframe").elementHandle()).contentFrame();
  assert.equal(await verdict(frame), "harmful");
  await drag(frame, frame.locator("[data-control]"), { x: -320, y: 0 });
  assert.equal(await verdict(frame), "harmless");
});

test("with a fence the design is protected; without it a remedy is applied in one step", async (t) => {
  const page = await open(t, { searches: true });
  const answer = (value) => page.locator(`[data-testid=answer][data-answer=${value}]`).waitFor();
  await answer("protected");
  await press(page, "fencing");
  await answer("unprotected");
  await press(page, "answer");
  const remedy = page.locator("[data-testid^=remedy-][data-answer=protected]").first();
  await remedy.getByRole("button", { name: "Apply" }).click();
  await answer("protected");
  await press(page, "playground");
  assert.equal(await verdict(page), "harmless");
  await press(page, "undo");
  assert.equal(await verdict(page), "harmful");
});
