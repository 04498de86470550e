// The course, played as a student would.
import assert from "node:assert/strict";
import { test } from "node:test";
import { currentUrl, idle, ready, useBrowser, PHONE } from "./support/browser.mjs";
import {
  COURSE,
  handle,
  oneStepOfEachKind,
  openStep,
  solve,
  taskState,
} from "./support/course.mjs";
import { clicks, touch, keyboard, mouse } from "./support/input.mjs";
import { labelDefects, LAPTOP, overflow } from "./support/layout.mjs";
import { press } from "./support/leaseline.mjs";

const open = useBrowser();
const step = (page) => page.getByTestId("lesson").getAttribute("data-step").then(Number);
const title = (page) => page.getByRole("heading", { level: 1 }).innerText();
const lesson = (name, n = 1) => ({ query: `?lesson=${name}&step=${n}`, reducedMotion: "reduce" });
const box = (page, id) => page.getByTestId(id).boundingBox();

test("every task of the course can be solved by clicks alone, and fits a laptop", async (t) => {
  const page = await open(t, { ...lesson(COURSE[0].name), viewport: LAPTOP, searches: true });
  const assertFits = async (current, when) => {
    if (!current.recap) assert.deepEqual(await labelDefects(page, when), []);
    assert.deepEqual(await overflow(page), { x: 0, y: 0 }, when);
  };
  for (const { name, title: question, steps } of COURSE) {
    if (name === "stop-before-expiry") {
      // The course has ended in the playground. Its last step lists the topics.
      await press(page, "learn");
      await page.getByRole("navigation", { name: "Going further" }).getByText(question).click();
      await idle(page);
    }
    assert.equal(await title(page), question);
    for (const [index, current] of steps.entries()) {
      assert.equal(await step(page), index + 1, name);
      await t.test(`${name}, step ${index + 1}`, async () => {
        await assertFits(current, "at the start");
        if (!current.task) return;
        const drawing = await box(page, "timeline");
        const skip = await box(page, "lesson-skip");
        await solve(page, clicks, current);
        await assertFits(current, "when solved");
        const { x, y } = await box(page, "timeline");
        assert.deepEqual([x, y], [drawing.x, drawing.y], "an answer does not move the drawing");
        const next = await box(page, "lesson-next");
        assert.ok(skip.x + skip.width < next.x, "Skip is not where Next appears");
      });
      await mouse.press(page, page.getByTestId("lesson-next"));
    }
  }
  assert.equal(
    await page.getByTestId("lesson").count(),
    0,
    "the last step leads to the playground",
  );
  await press(page, "learn");
  assert.equal(await page.locator(".score", { hasText: "finished" }).count(), COURSE.length);
});

for (const [method, input, screen] of [
  ["by keyboard only", keyboard, { viewport: LAPTOP }],
  ["on a phone", touch, { viewport: PHONE, hasTouch: true, isMobile: true }],
]) {
  test(`one task of each kind can be solved ${method}`, async (t) => {
    const page = await open(t, { ...lesson(COURSE[0].name), ...screen, searches: true });
    for (const sample of oneStepOfEachKind()) {
      await openStep(page, sample.lesson, sample.number);
      await idle(page);
      const name = `step ${sample.lesson}.${sample.number}: ${sample.kinds.join(", ")}`;
      await t.test(name, async () => {
        await solve(page, input, sample.step);
        const { y, height } = await page.getByTestId("result").boundingBox();
        assert.ok(y > 0 && y + height <= screen.viewport.height, "the feedback is in view");
        for (const answer of await page.locator(".answers .answer").all()) {
          const box = await answer.boundingBox();
          const isClear = box.y >= y + height || box.y + box.height <= y;
          assert.ok(isClear && box.y + box.height <= screen.viewport.height, "so is each answer");
        }
      });
    }
    const last = await step(page);
    await input.press(page, page.getByTestId("lesson-next"));
    assert.notEqual(await step(page), last, "Next leads on");
  });
}

test("the URL and the browser's history follow the steps and the list of lessons", async (t) => {
  const page = await open(t, lesson("two-holders", 99));
  assert.equal(await step(page), 4, "a link past a lesson's end opens its last step");
  await press(page, "lesson-skip");
  assert.match((await currentUrl(page)).search, /lesson=crashed-holder&step=1$/);
  await page.goBack();
  await idle(page);
  assert.deepEqual([await title(page), await step(page)], [COURSE[0].title, 4]);
  await press(page, "lessons");
  await mouse.press(page, page.getByRole("button", { name: COURSE[8].title }));
  assert.match((await currentUrl(page)).search, /lesson=old-leader&step=1$/);
});

test("a gallery scenario that shares a lesson's name keeps its variants and links to the lesson", async (t) => {
  const page = await open(t, { query: "?scenario=crashed-holder&variant=ttl%20never" });
  assert.equal(await page.getByTestId("verdict").getAttribute("data-progress"), "false");
  await press(page, "open-lesson");
  assert.equal(await title(page), COURSE[1].title);
});

test("answers can be given in the drawing, and the menu remembers them", async (t) => {
  const page = await open(t, lesson("two-holders-fenced", 1));
  await mouse.drop(page, page.getByTestId("guard"), page.getByTestId("answer-1"));
  await mouse.drop(
    page,
    page.getByTestId("placed-guard"),
    page.getByRole("button", { name: "Put “Check” on Storage" }),
  );
  assert.equal(await taskState(page), "solved", "a placed guard can be moved");
  await press(page, "step-3");
  await press(page, "instant-3");
  assert.equal(await taskState(page), "solved");
  await page.reload();
  await ready(page);
  assert.equal(await page.getByTestId("score-two-holders-fenced").textContent(), "2 of 6");
});

test("in a short frame, the answers in the drawing shrink with it", async (t) => {
  const query = "?lesson=two-holders-fenced&step=1&ui=min";
  const page = await open(t, { query, viewport: { width: 760, height: 420 } });
  const [drawing, answers] = await page.locator(".stage > svg").all();
  assert.deepEqual(await answers.boundingBox(), await drawing.boundingBox());
});

test("the second half of a double-click does not press a button that has just appeared", async (t) => {
  const page = await open(t, lesson("crashed-holder", 1));
  await press(page, "show-me");
  await press(page, "lesson-next");
  await page
    .getByTestId("lesson-skip")
    .evaluate((button) =>
      button.dispatchEvent(new MouseEvent("click", { bubbles: true, detail: 2 })),
    );
  await idle(page);
  assert.deepEqual([await step(page), await taskState(page)], [2, "open"]);
});

test("leaving a lesson opens the edited scenario in the playground", async (t) => {
  const page = await open(t, lesson("crashed-holder", 2));
  await keyboard.slide(page, handle(page, "/service/ttl"), 6);
  await press(page, "leave-lesson");
  assert.equal(await page.getByTestId("ttl").inputValue(), "6");
  await press(page, "open-lesson");
  assert.deepEqual([await step(page), await taskState(page)], [2, "solved"]);
});
