// The lessons: read, answered and solved, as a student would.
import assert from "node:assert/strict";
import { test } from "node:test";
import { readFileSync } from "node:fs";
import { axeViolations } from "./support/axe.mjs";
import { currentUrl, idle, useBrowser, PHONE } from "./support/browser.mjs";
import { touch, keyboard, mouse } from "./support/input.mjs";
import { drag, edit, press } from "./support/leaseline.mjs";

const open = useBrowser();
const step = (page) => page.getByTestId("lesson").getAttribute("data-step").then(Number);
const isSolved = async (page) => (await page.getByTestId("task").getAttribute("data-solved")) === "true";
const title = (page) => page.getByRole("heading", { level: 1 }).innerText();
const lesson = (name, n = 1) => ({ query: `?lesson=${name}&step=${n}` });
/** Returns pixels per second as `{ x, y }`, measured on a pause of `duration` seconds. */
async function measureScale(page, duration) {
  const { width, height } = await page.locator(".pause").first().boundingBox();
  return width > height ? { x: width / duration, y: 0 } : { x: 0, y: height / duration };
}

test("lesson 1 from the first to the last step, with one wrong answer and a drag", async (t) => {
  const page = await open(t, lesson("two-holders"));
  assert.equal(await title(page), "Can two programs hold the same lock?");
  assert.equal(await page.getByTestId("write-A-1").count(), 0, "the future is hidden");
  await press(page, "lesson-next");
  await press(page, "lesson-next");
  assert.match((await currentUrl(page)).search, /lesson=two-holders&step=3$/);
  assert.equal(await page.getByTestId("grant-2").count(), 1);
  assert.equal(await page.getByTestId("write-A-1").count(), 0);
  assert.match(await page.getByTestId("open-question").textContent(), /A’s write/, "a marker shows where it will arrive");
  await press(page, "answer-1");
  assert.equal(await step(page), 4);
  assert.match(await page.getByTestId("truth").innerText(), /You answered.*no time has passed.*B’s change is lost/s);
  await press(page, "lesson-back");
  await press(page, "answer-3");
  assert.match(await page.getByTestId("truth").innerText(), /^Right: /);
  assert.equal(await page.getByTestId("write-A-1").count(), 1);
  await press(page, "lesson-next");
  assert.equal(await isSolved(page), false);
  assert.equal(await page.getByTestId("pause-A-1-start").count(), 0, "only the end of the pause has a handle");
  await press(page, "show-hint");
  assert.match(await page.getByTestId("hint").innerText(), /11\.0/);
  const end = page.getByTestId("pause-A-1-end");
  const scale = await measureScale(page, 11);
  await drag(page, end, { x: -6 * scale.x, y: 0 }, async () => assert.equal(await isSolved(page), true, "evaluated while dragging"));
  assert.equal(await isSolved(page), true);
  assert.match(await page.getByRole("status").innerText(), /^Solved\./);
  await press(page, "lesson-next");
  assert.equal(await title(page), "What if a lock never expired?");
  await page.goBack();
  await idle(page);
  assert.equal(await step(page), 5, "Back returns to the previous step");
});

const LESSONS = ["two-holders", "crashed-holder", "renew-every-third", "check-then-write", "two-holders-fenced",
  "stop-before-expiry", "billing-twice", "forgotten-counter", "old-leader"];

// Solutions by lesson and step: a drag (in seconds), a field value or a menu choice.
const TASKS = {
  "two-holders": { 5: { drag: "end", by: -6, duration: 11 } },
  "crashed-holder": { 4: { field: "6" } },
  "renew-every-third": { 2: { field: "3" }, 3: { field: "20" } },
  "check-then-write": { 2: { drag: "body", by: -2.5, duration: 12 } },
  "two-holders-fenced": { 6: { drag: "end", by: 6, duration: 3 } },
  "stop-before-expiry": { 2: { field: "1" }, 4: { choice: "cancel" } },
  "forgotten-counter": { 2: { choice: "restart" } },
  "old-leader": { 6: { field: "1" } },
};

async function solve(page, input, { field, choice, drag: part, by, duration }) {
  assert.equal(await isSolved(page), false);
  if (field) await input.fill(page, page.getByTestId("task-field"), field);
  if (choice) await input.choose(page, page.getByTestId("task-field"), choice);
  if (part) {
    await input.drag(page, page.getByTestId(`pause-A-1-${part}`), by, await measureScale(page, duration));
  }
  assert.equal(await isSolved(page), true);
}

/** Gives a wrong answer and then the right one, and continues. */
async function answer(page, input, ask) {
  const currentStep = await step(page);
  const give = (n) => input.press(page, page.getByTestId(`answer-${n + 1}`));
  const [wrong, right] = [ask.findIndex((option) => !option.right), ask.findIndex((option) => option.right)];
  await give(wrong);
  if (ask.filter((option) => option.right).length > 1) {
    assert.equal(await page.getByTestId("reply").count(), ask.length, "all replies are worth reading");
  } else {
    if (ask[wrong].variant) {
      assert.match(await page.getByTestId("reply").innerText(), /^No\. /, "the run in which it fails is shown");
    } else {
      assert.match(await page.getByTestId("truth").innerText(), /^You answered: /);
      await input.press(page, page.getByTestId("lesson-back"));
    }
    assert.equal(await step(page), currentStep);
    await give(right);
  }
  if ((await step(page)) === currentStep) await input.press(page, page.getByTestId("lesson-next"));
  else assert.match(await page.getByTestId("truth").innerText(), /^Right: /);
}

const INPUT_METHODS = [
  ["with a mouse", mouse, {}],
  ["by keyboard only", keyboard, {}],
  ["on a phone", touch, { viewport: PHONE, hasTouch: true, isMobile: true }],
];
for (const [method, input, screen] of INPUT_METHODS) {
  test(`all nine lessons, ${method}: each question answered and each task solved`, async (t) => {
    const page = await open(t, { ...lesson(LESSONS[0]), ...screen });
    for (const name of LESSONS) {
      const file = new URL(`../scenarios/${name}.json`, import.meta.url);
      const scenario = JSON.parse(readFileSync(file, "utf8"));
      assert.equal(await title(page), scenario.title.replaceAll("'", "’"));
      for (const [n, { ask, task }] of scenario.lesson.steps.entries()) {
        assert.equal(await step(page), n + 1, name);
        if (ask) await answer(page, input, ask);
        if (task) await solve(page, input, TASKS[name][n + 1]);
        if (!ask) await input.press(page, page.getByTestId("lesson-next"));
      }
    }
    assert.equal(await page.getByTestId("lesson").count(), 0, "the last step leads to the workbench");
  });
}

test("arrow keys navigate steps and answers, and focus follows", async (t) => {
  const page = await open(t, lesson("two-holders", 2));
  const focused = () => page.evaluate(() => document.activeElement.dataset.testid ?? document.activeElement.id);
  await page.getByTestId("lesson-next").focus();
  await page.keyboard.press("ArrowRight");
  await idle(page);
  assert.deepEqual([await step(page), await focused()], [3, "lesson-text"], "the new text is read aloud");
  await page.getByTestId("answer-1").focus();
  await page.keyboard.press("ArrowDown");
  assert.equal(await focused(), "answer-2");
});

test("an answer can be given in the drawing", async (t) => {
  const page = await open(t, lesson("two-holders-fenced", 3));
  await press(page, "mark-4");
  assert.equal(await step(page), 4);
  assert.match(await page.getByTestId("truth").innerText(), /^Right: 12\.0 s/);
});

test("leaving a lesson opens the edited scenario in the workbench", async (t) => {
  const page = await open(t, lesson("crashed-holder", 4));
  await page.getByTestId("task-field").fill("6");
  await idle(page);
  await press(page, "leave-lesson");
  await edit(page, "Lock service");
  assert.equal(await page.getByTestId("ttl").inputValue(), "6");
  await press(page, "open-lesson");
  assert.equal(await step(page), 4, "resumes at the same step");
  assert.equal(await isSolved(page), true);
});

test("the list of lessons opens each of them", async (t) => {
  const page = await open(t);
  await press(page, "lessons");
  await page.getByRole("button", { name: "May a leader answer from memory?" }).click();
  await idle(page);
  assert.equal(await title(page), "May a leader answer from memory?");
  assert.match((await currentUrl(page)).search, /lesson=old-leader&step=1$/);
});

test("lessons pass axe on a desktop, in dark mode and on a phone", async (t) => {
  const screens = [{}, { colorScheme: "dark" }, { viewport: PHONE, hasTouch: true }];
  for (const screen of screens) {
    const page = await open(t, { ...lesson("two-holders", 3), ...screen });
    for (let n = 3; n <= 5; n++) {
      assert.deepEqual(await axeViolations(page), [], `step ${n}`);
      const overflow = await page.evaluate(() => document.documentElement.scrollWidth - innerWidth);
      assert.ok(overflow <= 0, `${overflow} px wider than the window`);
      if (n < 5) await press(page, "lesson-next");
    }
  }
});
