// The lesson player: feedback, animations, layout and accessibility.
import assert from "node:assert/strict";
import { test } from "node:test";
import { axeViolations } from "./support/axe.mjs";
import { idle, ready, useBrowser, PHONE } from "./support/browser.mjs";
import { COURSE, handle, taskState } from "./support/course.mjs";
import { overflow } from "./support/layout.mjs";
import { drag, press } from "./support/leaseline.mjs";
import { stopFrameClock } from "./support/time.mjs";

const open = useBrowser();
const lesson = (name, step = 1) => ({
  query: `?lesson=${name}&step=${step}`,
  reducedMotion: "reduce",
});
const step = (page) => page.getByTestId("lesson").getAttribute("data-step").then(Number);
const focused = (page) =>
  page.evaluate(() => document.activeElement.dataset.testid ?? document.activeElement.id);

async function key(page, name) {
  await page.keyboard.press(name);
  await idle(page);
}

test("a word lights up its shape, the balance follows a drag, and success waits for the release", async (t) => {
  const page = await open(t, lesson("two-holders"));
  await page.locator(".points", { hasText: "pause" }).hover();
  await idle(page);
  const [light, pause] = await Promise.all(
    [".spotlight", ".pause"].map((shape) => page.locator(shape).first().boundingBox()),
  );
  for (const side of ["x", "y", "width"]) assert.ok(Math.abs(light[side] - pause[side]) < 10, side);
  await page.mouse.move(0, 0);
  await idle(page);
  assert.equal(await page.getByTestId("spotlight").count(), 0);

  await drag(page, handle(page, "/clients/0/pauses/0/for"), { x: 340, y: 0 }, async () => {
    assert.match(await page.getByTestId("data-summary").innerText(), /should be \$170/);
    assert.equal(await page.getByTestId("result").count(), 0);
  });
  assert.match(await page.getByRole("status").innerText(), /^Solved\. A's lock ran out/);
});

// Only a browser knows which of two boxes is on top.
test("the hint after a failed attack is not covered", async (t) => {
  const page = await open(t, lesson("two-holders-fenced", 5));
  await press(page, "attack");
  await page.getByTestId("result").getByText("Not yet.").click({ trial: true });
});

// Only a browser computes what a screen reader gets, and only the page has the worker's answer.
test("a screen reader hears each task, each new outcome and a changed rating", async (t) => {
  const page = await open(t, lesson("two-holders-fenced", 2));
  await press(page, "lesson-skip");
  assert.equal(await page.title(), "Who can stop a stale write? · Leaseline");
  const description = await page.evaluate(() =>
    document.activeElement.ariaDescribedByElements.map((part) => part.innerText).join(" "),
  );
  assert.match(description, /^From now on, .* After which event/);

  assert.match(await page.getByTestId("transcript").textContent(), /A still thinks it holds/);

  const spoken = page.getByTestId("spoken-outcome");
  await handle(page, "/clients/0/pauses/0/for").focus();
  const heard = new Set();
  for (let second = 0; second < 7; second++) {
    await key(page, "PageDown");
    heard.add(await spoken.textContent());
  }
  const [silence, harm, luck] = heard;
  assert.equal(silence, "");
  assert.match(harm, /^Harmful\. .*\$120; should be \$170\.$/);
  assert.match(luck, /late, but accepted\. Final balance: \$170/);

  const playground = await open(t, { query: "?scenario=paused-holder", searches: true });
  await playground.locator("[data-answer=protected]").waitFor();
  await press(playground, "fencing");
  await playground
    .getByTestId("spoken-answer")
    .getByText("Design: Unprotected")
    .waitFor({ state: "attached" });
});

for (const [button, number] of [
  ["show-me", 1],
  ["attack", 4],
]) {
  for (const reducedMotion of ["no-preference", "reduce"]) {
    test(`${button} changes the pause frame by frame, unless motion is reduced: ${reducedMotion}`, async (t) => {
      const page = await open(t, { ...lesson("two-holders", number), reducedMotion });
      // Frames are 200 ms apart on this clock, however fast the machine is.
      await page.evaluate(() => {
        const request = requestAnimationFrame;
        let now = 0;
        window.widths = new Set();
        window.requestAnimationFrame = (callback) =>
          request(() => {
            window.widths.add(document.querySelector(".pause")?.getBBox().width);
            callback((now += 200));
          });
      });
      await press(page, button);
      assert.equal((await page.evaluate(() => window.widths.size)) > 2, reducedMotion !== "reduce");
      assert.deepEqual([await taskState(page), await focused(page)], ["solved", "lesson-next"]);
    });
  }
}

for (const [input, skip] of [
  ["a key", (page) => page.keyboard.press("ArrowRight")],
  [
    "a press on the drawing",
    (page) => page.locator(".drawing-top").click({ position: { x: 8, y: 8 } }),
  ],
]) {
  test(`${input} ends an attack, and only its result is announced`, async (t) => {
    const page = await open(t, { ...lesson("two-holders", 4), reducedMotion: "no-preference" });
    await stopFrameClock(page);
    await page.getByTestId("attack").click();
    assert.match(await page.getByTestId("attack-line").innerText(), /^Attack 1: /);
    assert.equal(await page.getByRole("status").innerText(), "");
    await skip(page);
    await idle(page);
    assert.equal(await taskState(page), "solved");
    assert.match(await page.getByRole("status").innerText(), /^Solved\. /);
  });
}

test("arrow keys move between steps and answers, and only chosen answers are revealed", async (t) => {
  const page = await open(t, lesson("check-then-write", 3));
  await page.getByTestId("lesson-skip").focus();
  await key(page, "ArrowRight");
  assert.deepEqual([await step(page), await focused(page)], [4, "lesson-text"]);
  await page.locator(".answer").first().focus();
  await key(page, "ArrowDown");
  assert.equal(
    await focused(page),
    await page.locator(".answer").nth(1).getAttribute("data-testid"),
  );
  const revealed = () =>
    Promise.all([/, wrong$/, /, right$/].map((name) => page.getByRole("button", { name }).count()));
  await press(page, "answer-1");
  assert.deepEqual(await revealed(), [1, 0]);
  await press(page, "answer-3");
  assert.deepEqual(await revealed(), [1, 1]);
});

test("a presented lesson has larger text, and a clicker plays each task before it goes on", async (t) => {
  const page = await open(t, lesson("two-holders"));
  const size = () =>
    page
      .getByTestId("lesson")
      .evaluate((element) => parseFloat(getComputedStyle(element).fontSize));
  const before = await size();
  await press(page, "lessons");
  await press(page, "present-lesson");
  assert.ok((await size()) > 1.2 * before);
  await page.getByRole("slider").first().focus(); // as after a drag
  for (const [name, ...expected] of [
    ["PageDown", 1, "solved"],
    [" ", 2, "open"],
    ["ArrowRight", 2, "solved"],
    ["PageUp", 1, "solved"],
  ]) {
    await key(page, name);
    assert.deepEqual([await step(page), await taskState(page)], expected, name);
  }
  await press(page, "leave-lesson");
  assert.equal(await size(), before);
});

test("a recap card opens its lesson", async (t) => {
  const page = await open(t, lesson("two-holders-fenced", 7));
  await press(page, "recap-1");
  assert.equal(await page.getByRole("heading", { level: 1 }).innerText(), COURSE[1].title);
});

test("every step fits the embed snippet's frame, before and after Show me", async (t) => {
  const embedded = (name) => `?ui=min&lesson=${name}`;
  const page = await open(t, {
    query: embedded(COURSE[0].name),
    reducedMotion: "reduce",
    viewport: { width: 760, height: 660 },
  });
  const pressIfPresent = (selector) =>
    page.evaluate((selector) => {
      document.querySelector(selector)?.click();
      return window.leaseline.idle();
    }, selector);
  for (const { name, steps } of COURSE) {
    await page.goto(new URL(embedded(name), page.url()).href);
    await ready(page);
    for (let number = 1; number <= steps.length; number++) {
      for (const button of [".show-me", ".lesson-next, .lesson-skip"]) {
        assert.deepEqual(await overflow(page), { x: 0, y: 0 }, `${name}, step ${number}`);
        await pressIfPresent(button);
      }
    }
  }
});

test("on a phone, the feedback appears between the drawing and Next", async (t) => {
  const page = await open(t, {
    ...lesson("two-holders", 2),
    viewport: { ...PHONE, height: 660 },
    hasTouch: true,
  });
  await press(page, "show-me");
  const [drawing, text, next] = await Promise.all(
    ["timeline", "result", "lesson-next"].map((id) => page.getByTestId(id).boundingBox()),
  );
  assert.ok(drawing.y >= 0 && drawing.y + drawing.height <= text.y);
  assert.ok(text.y + text.height <= next.y && next.y + next.height <= 660);
});

test("each kind of task passes axe", async (t) => {
  for (const [name, number, button, screen] of [
    ["two-holders", 2, "show-me", {}],
    ["two-holders-fenced", 1, "answer-1", { viewport: PHONE, hasTouch: true }],
    ["two-holders-fenced", 3, "answer-1", { colorScheme: "dark" }],
    ["challenges", 2, "attack", { viewport: PHONE, colorScheme: "dark" }],
    ["two-holders-fenced", 6, "lesson-skip", {}],
  ]) {
    await t.test(`${name}, step ${number}`, async (t) => {
      const page = await open(t, { ...lesson(name, number), ...screen });
      await press(page, button);
      assert.deepEqual(await axeViolations(page), []);
      assert.equal((await overflow(page)).x, 0);
    });
  }
});
