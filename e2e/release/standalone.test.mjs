// "Download as one HTML file": the file works from disk, offline and in a sandboxed frame.
import assert from "node:assert/strict";
import { mkdtemp, readFile, rm, stat, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { test } from "node:test";
import { pathToFileURL } from "node:url";
import { idle, ready, useBrowser } from "../support/browser.mjs";
import { taskState } from "../support/course.mjs";
import { drag, press, openFile, share } from "../support/leaseline.mjs";

const open = useBrowser({ searches: true });
const TITLE = `</title></script><!-- "Zoë" $& \${x}`;

/** Downloads the file from the open Share dialog and returns its URL. */
async function download(page, directory, contents) {
  await page.getByTestId("share-contents").selectOption(contents);
  await idle(page);
  const [saved] = await Promise.all([
    page.waitForEvent("download"),
    page.getByTestId("share-html").click(),
  ]);
  const file = path.join(directory, `${contents}.html`);
  await saved.saveAs(file);
  const { size } = await stat(file);
  assert.ok(size < 1_900_000, `the file has ${size} bytes`);
  return pathToFileURL(file).href;
}

test("a downloaded scenario works offline, and its exercise works in a sandbox", async (t) => {
  const directory = await mkdtemp(path.join(tmpdir(), "leaseline-"));
  t.after(() => rm(directory, { recursive: true }));
  const guide = await readFile(new URL("../../docs/guides/exercises.md", import.meta.url), "utf8");
  const exercise = { ...JSON.parse(/```json\n(.*?)```/s.exec(guide)[1]), title: TITLE };
  const page = await open(t);
  await openFile(page, {
    name: "a.json",
    mimeType: "application/json",
    buffer: Buffer.from(JSON.stringify(exercise)),
  });
  await share(page, "offline");
  const url = await download(page, directory, "scenario");

  await page.context().setOffline(true);
  await page.goto(url);
  await ready(page);
  assert.equal(await page.title(), TITLE);
  await page.locator("[data-answer=protected]").first().waitFor();
  assert.equal(page.workers().length, 1, "the search runs in a worker");
  await share(page, "link");
  await page.getByTestId("share-contents").selectOption("scenario");
  await idle(page);
  assert.match(await page.getByTestId("share-link").inputValue(), /^scenario\.html#1\./);
  await press(page, "tab-notes");
  assert.match(await page.getByTestId("notes-steps").innerText(), /only a picture/);
  await press(page, "tab-offline");
  await download(page, directory, "lesson");

  const platform = path.join(directory, "platform.html");
  await writeFile(
    platform,
    '<iframe sandbox="allow-scripts" allow="clipboard-write *" src="lesson.html?lesson=42" width="1300" height="900"></iframe>',
  );
  await page.goto(pathToFileURL(platform).href);
  const frame = page.frames()[1];
  await ready(frame);
  await drag(frame, frame.locator('[data-control="/clients/0/pauses/0/for"]'), { x: 250, y: 0 });
  assert.equal(await taskState(frame), "solved");
  assert.equal(await frame.getByText(/playground/i).count(), 0);
  await press(frame, "copy-solution");
  assert.match(await frame.getByTestId("solution-link").inputValue(), /^lesson\.html#1\./);
});
