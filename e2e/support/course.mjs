// The built-in lessons, and a student who solves their tasks from the answers in the files.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { click } from "./layout.mjs";
import { press } from "./leaseline.mjs";

const NAMES = [
  "two-holders",
  "crashed-holder",
  "renew-every-third",
  "check-then-write",
  "two-holders-fenced",
  "stop-before-expiry",
  "billing-twice",
  "forgotten-counter",
  "old-leader",
  "lease-reads",
  "challenges",
];

/** The lessons in teaching order, as `{ name, title, steps }`. */
export const COURSE = NAMES.map((name, index) => {
  const file = `${String(index + 1).padStart(2, "0")}-${name}.json`;
  const { title, lesson } = JSON.parse(
    readFileSync(new URL(`../../scenarios/course/${file}`, import.meta.url), "utf8"),
  );
  return { name, title: title.replaceAll("'", "’"), steps: lesson.steps };
});

export const taskState = (page) => page.getByTestId("task").getAttribute("data-state");
export const handle = (page, pointer) => page.locator(`[data-control="${pointer}"]`);
const option = (page, group, name) =>
  page.getByRole("group", { name: group, exact: true }).getByRole("button", { name, exact: true });

/** Goes from any lesson to a step, without loading the page again. Both numbers count from 1. */
export async function openStep(page, lesson, step) {
  const current = await page.getByRole("heading", { level: 1 }).innerText();
  if (current !== COURSE[lesson - 1].title) {
    await press(page, "lessons");
    await page
      .locator("#lesson-list li button")
      .nth(lesson - 1)
      .click();
  }
  await click(page, `[data-testid=step-${step}]`);
}

/** Names the kinds of input that a step's tasks need. A handle's kind is the key that it sets. */
function kindsOfInput({ task: first, then = [] }) {
  const kindOfControl = ({ path, options }) => (options ? "switch" : path.split("/").at(-1));
  return [first, ...then].flatMap((task) => {
    const kinds = task.answer ? task.controls.map(kindOfControl) : [];
    if (task.ask?.some(({ lane }) => lane)) kinds.push("guard");
    else if (task.ask) kinds.push(task.label ? "choice" : "question");
    if (task.playhead) kinds.push("playhead");
    if (task.attack) kinds.push("attack");
    return kinds;
  });
}

/** Returns the first step with each kind of input, as `{ lesson, number, step, kinds }`. */
export function oneStepOfEachKind() {
  const seen = new Set();
  const sample = [];
  for (const [lesson, { steps }] of COURSE.entries()) {
    for (const [index, step] of steps.entries()) {
      const kinds = step.task ? kindsOfInput(step).filter((kind) => !seen.has(kind)) : [];
      if (kinds.length > 0) sample.push({ lesson: lesson + 1, number: index + 1, step, kinds });
      for (const kind of kinds) seen.add(kind);
    }
  }
  return sample;
}

/** Converts a file's value to a slider's: seconds, percent, or the far end for any other value. */
function sliderValue(value) {
  if (typeof value === "number") return value / 10_000;
  if (/\dms$/.test(value)) return parseFloat(value) / 1000;
  return /\ds$/.test(value) ? parseFloat(value) : Infinity;
}

/** Gives each wrong answer and then the right one. */
async function answerQuestion(page, input, { ask, label }) {
  const give = (choice) => {
    const target = page.getByTestId(`answer-${ask.indexOf(choice) + 1}`);
    if (choice.lane) return input.drop(page, page.getByTestId("guard"), target);
    return input.press(page, label ? option(page, label, choice.answer) : target);
  };
  for (const choice of ask.filter(({ right }) => !right)) {
    await give(choice);
    assert.equal(
      await page.getByTestId("result").innerText(),
      `Not yet. ${choice.reply.replaceAll("'", "’")}`,
    );
  }
  await give(ask.find(({ right }) => right));
}

/** Moves the handles and flips the switches that the task's answer changes. */
async function setControls(page, input, { controls, answer }) {
  const isInAnswer = ([pointer, value]) => (answer[pointer] ?? null) === value;
  for (const { path, label, options } of controls) {
    const chosen = options?.find(({ value, set }) =>
      Object.entries(set ?? { [path]: value }).every(isInAnswer),
    );
    if (chosen && (await page.getByRole("switch", { name: label }).count())) {
      const toggle = page.getByRole("switch", { name: label });
      if ((await toggle.isChecked()) !== (chosen.label === "on")) await input.press(page, toggle);
    } else if (chosen) await input.press(page, option(page, label, chosen.label));
    // Two controls can share one handle, which has the pointer of only one of them.
    if (!options && path in answer && (await handle(page, path).count())) {
      await input.slide(page, handle(page, path), sliderValue(answer[path]));
    }
  }
}

/** Solves every task of the open step with one of the input methods in `input.mjs`. */
export async function solve(page, input, { task: first, then = [] }) {
  for (const [index, task] of [first, ...then].entries()) {
    assert.equal(await page.getByTestId("task").getAttribute("data-stage"), String(index + 1));
    assert.notEqual(await taskState(page), "solved");
    assert.equal(
      await page.getByTestId("task-field").count(),
      0,
      "every control is in the drawing",
    );
    if (task.ask) await answerQuestion(page, input, task);
    if (task.answer) await setControls(page, input, task);
    if (task.playhead)
      await input.slide(page, page.getByTestId("playhead"), sliderValue(task.playhead.min));
    if (task.attack || task.expect?.protected) await input.press(page, page.getByTestId("attack"));
  }
  assert.equal(await taskState(page), "solved", await page.getByTestId("task").innerText());
}
