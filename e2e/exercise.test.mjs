// An exercise from writing to grading, without a terminal.
import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { test } from "node:test";
import { deflateRawSync, inflateRawSync } from "node:zlib";
import { useBrowser } from "./support/browser.mjs";
import { drag, press } from "./support/leaseline.mjs";

const open = useBrowser({ searches: true });

function tamper(link, change) {
  const [base, payload] = link.split("#1.");
  const json = JSON.parse(inflateRawSync(Buffer.from(payload, "base64url")));
  change(json);
  return `${base}#1.${deflateRawSync(JSON.stringify(json)).toString("base64url")}`;
}

test("a teacher turns a figure into an exercise, hands it out and grades the solutions", async (t) => {
  const teacher = await open(t, { query: "?scenario=two-deposits&variant=short%20pause" });
  await press(teacher, "new-exercise");
  await teacher.getByLabel("Get a stale write rejected").check();
  assert.ok(await teacher.getByTestId("create-exercise").isDisabled(), "nothing checks tokens");
  await teacher.getByLabel("Cause harm").check();
  await teacher.getByLabel("Title").fill("Lose a deposit");
  await press(teacher, "create-exercise");

  const [editor, bar] = [teacher.locator("#source-text"), teacher.getByTestId("exercise")];
  await press(teacher, "exercise-edit");
  const text = await editor.inputValue();
  await editor.fill(text.replace('"harmful"', '"harmless"'));
  await bar.getByText("does not solve the task").waitFor();
  await press(teacher, "exercise-share");
  await teacher.getByTestId("not-ready").waitFor();
  assert.equal(await teacher.getByTestId("share-link").count(), 0);
  await teacher.keyboard.press("Escape");
  await editor.fill(text.replace('"lesson": {', '"lesson": { "lang": "en-GB",'));
  await bar.getByText("Your answers solve every task").waitFor();
  await press(teacher, "exercise-share");
  const { search, hash } = new URL(await teacher.getByTestId("share-link").inputValue());
  await teacher.keyboard.press("Escape");

  const student = await open(t, {
    query: search,
    hash,
    permissions: ["clipboard-read", "clipboard-write"],
  });
  assert.equal(await student.getByTestId("show-me").count(), 0);
  assert.equal(await student.title(), "Lose a deposit");
  assert.equal(await student.locator("html").getAttribute("lang"), "en-GB");
  const scale = (await student.locator(".pause").first().boundingBox()).width / 3;
  const handIn = async (seconds, button) => {
    await drag(student, student.getByRole("slider").first(), { x: seconds * scale, y: 0 });
    await press(student, button);
    return student.evaluate(() => navigator.clipboard.readText());
  };
  const wrong = await handIn(1, "copy-attempt");
  const right = await handIn(8, "copy-solution");
  const tampered = tamper(wrong, (json) => (json.resources[0].initial = 0));

  await press(teacher, "exercise-grade");
  await teacher
    .getByTestId("grade-input")
    .fill(`Bo ${wrong}\nCy, ${tampered}\nDee ${right.slice(0, -9)}\nZoë\t${right}`);
  const [download] = await Promise.all([
    teacher.waitForEvent("download"),
    teacher.getByTestId("grade-csv").click(),
  ]);
  const results = await teacher.getByTestId("grades").locator("td:nth-child(2)").allTextContents();
  assert.deepEqual(results, ["Not solved", "Tampered", "Damaged", "Solved"]);
  assert.match(await readFile(await download.path(), "utf8"), /^"Zoë",solved,1,1,/m);
});
