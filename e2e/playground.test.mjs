// The playground as a new user meets it: a calm first screen, and gestures that work at the first
// attempt. In the opening scenario, A holds the lease from 0.5 s to 10.5 s and pauses from 4.2 s to
// 15.2 s. B gets the lease at 11 s, and its write arrives at 12 s.
import assert from "node:assert/strict";
import { test } from "node:test";
import { PHONE, currentUrl, idle, ready, useBrowser } from "./support/browser.mjs";
import { keyboard, mouse, swipe, touch } from "./support/input.mjs";
import {
  center,
  deselect,
  fill,
  outcome,
  period,
  pointAt,
  press,
  seconds,
  select,
  verdict,
} from "./support/leaseline.mjs";
import { holdTimers, releaseTimers } from "./support/time.mjs";

const open = useBrowser();
const OPENING = "?scenario=paused-holder";
const NO_PAUSE = `${OPENING}&variant=no%20pause`;
const LAPTOP = { viewport: { width: 1366, height: 650 } };
const TOUCH_PHONE = { viewport: PHONE, hasTouch: true, isMobile: true };
const POINTERS = [
  ["by mouse", mouse, LAPTOP],
  ["by touch", touch, TOUCH_PHONE],
];

const pauseCount = (page) => page.locator("[data-testid^=pause-][data-testid$=-body]").count();
const isUnedited = (page) => page.getByTestId("undo").isDisabled();
const status = (page) => page.getByTestId("status").innerText();
const writes = (page) => page.getByTestId("write-row").allInnerTexts();

/** Asserts a pause's start and end to within `tolerance` seconds, which is a pixel or two on a phone. */
async function assertPeriod(page, pause, expected, tolerance = 0.25) {
  const actual = await period(page, pause);
  assert.ok(
    actual.every((time, index) => Math.abs(time - expected[index]) <= tolerance),
    `${pause} is at ${actual}, not ${expected}`,
  );
}

/** Runs in the page. Counts the words and controls in the window, and the areas that scroll. */
function measureClutter() {
  const isInWindow = (element) => {
    const { top, bottom, width, height } = element.getBoundingClientRect();
    return (
      Math.min(width, height) > 1 &&
      bottom > 0 &&
      top < innerHeight &&
      element.checkVisibility({ visibilityProperty: true })
    );
  };
  const elements = [...document.querySelectorAll("body *")].filter(isInWindow);
  const ownText = (element) =>
    [...element.childNodes].filter((node) => node instanceof Text).map((node) => node.data);
  const scrolls = (element) => {
    const { overflowX, overflowY } = getComputedStyle(element);
    const overflows = (mode, excess) => ["auto", "scroll"].includes(mode) && excess > 1;
    return (
      overflows(overflowX, element.scrollWidth - element.clientWidth) ||
      overflows(overflowY, element.scrollHeight - element.clientHeight)
    );
  };
  return {
    words: elements
      .flatMap(ownText)
      .join(" ")
      .match(/\p{L}[\p{L}’'-]*/gu).length,
    controls: elements.filter((element) => element.matches("a, button, input, select, summary"))
      .length,
    scrolling: elements.filter(scrolls).map((element) => element.className),
  };
}

test("the first screen has at most 150 words and 26 controls, and nothing in it scrolls", async (t) => {
  const page = await open(t, {
    query: "?page=playground",
    firstVisit: true,
    viewport: { width: 1366, height: 768 },
    searches: true,
  });
  await page.locator(".strip:not(.is-pending) .harm").waitFor();
  const { words, controls, scrolling } = await page.evaluate(measureClutter);
  assert.ok(words > 50 && words <= 150, `${words} words`);
  assert.ok(controls > 10 && controls <= 26, `${controls} controls`);
  assert.deepEqual(scrolling, []);
});

test("on a laptop, the headline, the toolbar, every lane and every row are in view", async (t) => {
  const page = await open(t, { query: "?scenario=two-deposits" });
  const drawing = page.getByTestId("timeline");
  const rows = page.getByTestId("write-row");
  const isWhollyVisible = (element) =>
    new Promise((resolve) => {
      new IntersectionObserver(([entry]) => resolve(entry.intersectionRatio > 0.99)).observe(
        element,
      );
    });
  for (const { clients, ...viewport } of [
    { clients: 3, width: 1366, height: 650 },
    { clients: 3, width: 1280, height: 600 },
    { clients: 5, width: 1536, height: 730 },
    { clients: 5, width: 1440, height: 790 },
  ]) {
    await page.setViewportSize(viewport);
    for (let count = await rows.count(); count < clients; count++) await press(page, "add-client");
    await idle(page);
    assert.equal(await rows.count(), clients);
    const parts = [page.getByTestId("verdict"), page.locator(".toolbar"), drawing];
    for (const part of [...parts, ...(await rows.all())]) {
      assert.ok(await part.evaluate(isWhollyVisible), `${part} at ${viewport.width} px`);
    }
  }

  const before = await drawing.boundingBox();
  await page.getByTestId("open-writes").focus();
  for (const panel of ["story", "code-panel"]) {
    await page.keyboard.press("ArrowRight");
    await page.getByTestId(panel).waitFor();
    assert.deepEqual(await drawing.boundingBox(), before, panel);
  }
});

for (const [method, input, screen] of POINTERS) {
  const { width, height } = screen.viewport;
  const tap = (page, testId) => input.press(page, page.getByTestId(testId));

  test(`the headline, the drawing and the tools are visible and stay put at ${width}×${height}`, async (t) => {
    const page = await open(t, { query: OPENING, ...screen });
    for (const part of ["[data-testid=verdict]", "[data-testid=timeline]", ".tools"]) {
      const box = await page.locator(part).boundingBox();
      assert.ok(
        box.x >= 0 && box.y >= 0 && box.x + box.width <= width && box.y + box.height <= height,
        `${part}: ${JSON.stringify(box)}`,
      );
    }
    const parts = page
      .locator(
        ".toolbar :is(select, input, button), .tools button, [data-testid=time-axis], [data-testid^=line-]",
      )
      .filter({ visible: true });
    const positions = () =>
      parts.evaluateAll((all) =>
        all.map((part) => {
          const { x, y, width, height } = part.getBoundingClientRect();
          return `${part.dataset.testid}: ${[x + scrollX, y + scrollY, width, height].map(Math.round)}`;
        }),
      );
    const before = await positions();
    for (const testId of [
      "fencing",
      "pause-A-1-body",
      "remove",

      "fencing",
      "tool-crash",
    ]) {
      await tap(page, testId);
      assert.deepEqual(await positions(), before, `after ${testId}`);
    }
  });

  for (const view of ["simple", "detailed"]) {
    test(`pause B, and delay its write, ${method} in the ${view} view`, async (t) => {
      const page = await open(t, { query: `${OPENING}&view=${view}`, ...screen });
      await input.draw(page, "B", 6, 18, async () => {
        assert.equal(
          await outcome(page, "A"),
          "accepted",
          "the run updates while the pause is drawn",
        );
      });
      await assertPeriod(page, "pause-B-1", [6, 18]);
      await tap(page, "undo");
      assert.ok(await isUnedited(page), "a stroke is one undo step");

      await input.shift(page, page.getByTestId("head-B.write#1"), 6);
      assert.ok(Math.abs((await seconds(page, "head-B.write#1")) - 18) <= 0.25);
      assert.equal(await outcome(page, "A"), "accepted", "A's write now arrives first");
      assert.equal(await pauseCount(page), 1);
    });
  }

  test(`pause A twice, then move, shorten and remove a pause, ${method}`, async (t) => {
    const page = await open(t, { query: NO_PAUSE, ...screen });
    await input.draw(page, "A", 3, 6);
    await input.draw(page, "A", 9, 17);
    await assertPeriod(page, "pause-A-1", [3, 6]);
    await assertPeriod(page, "pause-A-2", [9, 17]);
    await input.shift(page, page.getByTestId("pause-A-2-body"), -2);
    await assertPeriod(page, "pause-A-2", [7, 15], 0.35);
    await input.shift(page, page.getByTestId("pause-A-2-end"), -3);
    await tap(page, "pause-A-1-body");
    await tap(page, "remove");
    assert.equal(await pauseCount(page), 1);
    await assertPeriod(page, "pause-A-1", [7, 12], 0.45);
  });

  test(`a lane gets a pause ${method} without a drag, unless that closes a popover`, async (t) => {
    const page = await open(t, { query: OPENING, ...screen });
    await tap(page, "pause-A-1-body");
    const at = await pointAt(page, "A", 19);
    await input.pressAt(page, at);
    assert.equal(await page.getByTestId("selected").count(), 0);
    assert.ok(await isUnedited(page));
    await input.pressAt(page, at);
    assert.equal(await pauseCount(page), 2);
    assert.equal(await page.getByTestId("selected").count(), 0, "the result stays in view");
  });

  test(`in an embed, only a drag adds a pause ${method}`, async (t) => {
    const page = await open(t, { query: `${NO_PAUSE}&ui=min`, ...screen });
    await input.pressAt(page, await pointAt(page, "A", 6));
    assert.equal(await pauseCount(page), 0);
    await input.draw(page, "A", 6, 16);
    assert.equal(await outcome(page, "A"), "rejected");
    await tap(page, "pause-A-1-body");
    await tap(page, "remove");
    assert.equal(await pauseCount(page), 0);
  });
}

test("nothing can be drawn in a read-only embed", async (t) => {
  const page = await open(t, { query: `${NO_PAUSE}&ui=min` });
  const [from, to] = [await pointAt(page, "A", 6), await pointAt(page, "A", 16)];
  await page.goto(`${page.url()}&edit=0`);
  await ready(page);
  await mouse.stroke(page, from, to);
  assert.equal(await pauseCount(page), 0);
});

test("hovering a lane says what a drag will do, and Escape cancels the drag", async (t) => {
  const page = await open(t, { query: OPENING });
  const { x, y } = await pointAt(page, "B", 6);
  const drawing = await page.getByTestId("timeline").elementHandle();
  await page.mouse.move(x, y);
  assert.match(await page.getByTestId("ghost").textContent(), /pause B/);
  assert.ok(await drawing.evaluate((svg) => svg.isConnected), "the drawing is not rebuilt");
  await mouse.draw(page, "B", 6, 18, async () => {
    assert.equal(await pauseCount(page), 2);
    await page.keyboard.press("Escape");
    await idle(page);
    assert.equal(await pauseCount(page), 1);
  });
  assert.equal(await pauseCount(page), 1);
  assert.ok(await isUnedited(page));
});

/** How long a finger must rest before it draws (src/ui/timeline/drag.rs). */
const LONG_PRESS_MS = 350;

/** Swipes upward from a point, and asserts that this scrolls the page and does nothing else. */
async function assertSwipeScrolls(page, from) {
  const before = await page.evaluate(() => scrollY);
  await page.evaluate(
    () =>
      void (window.scrollEnded = new Promise((resolve) => addEventListener("scrollend", resolve))),
  );
  // On a busy machine, the finger could rest long enough to make a long press.
  await holdTimers(page, LONG_PRESS_MS);
  await swipe(page, from, { x: 0, y: -60 });
  await releaseTimers(page);
  assert.ok(await isUnedited(page));
  assert.equal(await page.getByTestId("selected").count(), 0);
  await page.waitForFunction((before) => scrollY > before, before);
  await page.evaluate(() => window.scrollEnded.then(() => scrollTo(0, 0)));
}

test("a vertical swipe over a lane or a pause scrolls the page", async (t) => {
  const page = await open(t, {
    query: OPENING,
    ...TOUCH_PHONE,
    viewport: { ...PHONE, height: 600 },
  });
  await assertSwipeScrolls(page, await pointAt(page, "B", 6));
  await assertSwipeScrolls(page, await center(page.getByTestId("pause-A-1-body")));
});

test("every gesture has a keyboard equivalent, and its result is announced", async (t) => {
  const page = await open(t, { query: OPENING });
  const announces = async (pattern, action) => {
    const before = await status(page);
    await action();
    await idle(page);
    assert.notEqual(await status(page), before);
    assert.match(await status(page), pattern);
  };
  const activate = (testId) => () => keyboard.press(page, page.getByTestId(testId));
  const moveBy = (testId, change) => async () =>
    keyboard.slide(page, page.getByTestId(testId), (await seconds(page, testId)) + change);
  const isFocused = (selector) =>
    page.evaluate((selector) => Boolean(document.activeElement.closest(selector)), selector);

  await announces(/B.*pause|pause.*B/i, activate("line-B"));
  assert.equal(await pauseCount(page), 2);
  assert.ok(await isFocused("[data-testid=pause-B-1]"), "the new pause has the focus");
  await page.keyboard.press("Enter");
  await idle(page);
  assert.ok(await isFocused("[data-testid=selected]"), "the popover has the focus");
  await page.keyboard.press("Escape");
  await idle(page);
  assert.ok(await isFocused(".stage"), "the focus returns to the drawing");
  await announces(/B.s pause/, moveBy("pause-B-1-body", 0.2));
  await announces(/B.s pause lasts/, moveBy("pause-B-1-end", 0.2));
  await announces(/removed/i, () => page.keyboard.press("Delete"));
  assert.equal(await pauseCount(page), 1);
  await announces(/B starts/, moveBy("hold-B-1", 0.2));
  await announces(/B/, moveBy("hold-B-3", 0.2));
  for (const key of ["Enter", "Escape"]) {
    await page.keyboard.press(key);
    await idle(page);
  }
  assert.ok(await isFocused("[data-testid=hold-B-3]"), "the focus returns to a step's handle");
  await announces(/B.*delayed/, moveBy("head-B.write#1", 0.2));
  await announces(/TTL|lease/i, moveBy("control-service-ttl", -0.2));
  await announces(/A.s stale write landed/, activate("fencing"));
  await announces(/\bC\b/, activate("add-client"));
  await activate("name-storage")();
  assert.ok(await isFocused("[data-testid=tab-Storage]"));
});

test("an invalid value is explained in place and loses nothing", async (t) => {
  const page = await open(t, { query: OPENING });
  await select(page, "name-B");
  await fill(page, "name", "A");
  assert.equal(await page.getByTestId("name").inputValue(), "A");
  assert.equal(await page.getByTestId("name").getAttribute("aria-invalid"), "true");
  assert.match(await page.getByTestId("code-panel").getByTestId("error").innerText(), /\bA\b/);
  assert.equal(await outcome(page, "B"), "accepted");
  assert.ok(await isUnedited(page));
  await fill(page, "name", "A 2");
  assert.equal(await page.getByTestId("error").count(), 0);
  assert.equal(await outcome(page, "A 2"), "accepted");

  await deselect(page);
  await fill(page, "ttl", "soon");
  assert.equal(await page.getByTestId("ttl").inputValue(), "soon");
  assert.match(await page.locator(".toolbar").getByRole("alert").innerText(), /number of seconds/);
  assert.equal(await page.getByTestId("control-service-ttl").getAttribute("data-value"), "10s");
});

test("the fencing switch says why it cannot be turned on, and offers something that works", async (t) => {
  const page = await open(t, { query: "?scenario=kubernetes-split-brain" });
  await press(page, "fencing");
  assert.equal(await page.getByTestId("fencing").getAttribute("aria-checked"), "false");
  assert.match(await page.getByTestId("no-fencing").innerText(), /token/);
  assert.ok(await isUnedited(page));
  await press(page, "fencing-alternative");
  assert.notEqual(await verdict(page), "harmful");
  assert.equal(await page.getByTestId("no-fencing").count(), 0);
});

test("settings open in the column, or else next to their item, and from a row, which lights up its arrow", async (t) => {
  const viewport = { width: 1366, height: 650 };
  const page = await open(t, { query: "?scenario=two-deposits&variant=fenced", viewport });
  const box = (id) => page.getByTestId(id).boundingBox();
  await select(page, "head-A.write#1");
  const drawing = await box("timeline");
  assert.ok(drawing.y + drawing.height <= viewport.height);
  assert.ok((await box("selected")).x >= drawing.x + drawing.width);
  for (const id of ["check-first", "start-over", "message-again", "message-dropped"]) {
    const before = await box(id);
    await press(page, id);
    assert.deepEqual(await box(id), before, id);
  }
  await press(page, "reset");

  await page.setViewportSize({ width: 1000, height: 900 });
  for (const testId of ["pause-A-1-body", "head-B.write#1"]) {
    await select(page, testId);
    const [item, popover] = await Promise.all(
      [testId, "selected"].map((id) => page.getByTestId(id).boundingBox()),
    );
    const gap = (start, size) =>
      Math.max(
        item[start] - popover[start] - popover[size],
        popover[start] - item[start] - item[size],
      );
    const distance = Math.max(gap("x", "width"), gap("y", "height"));
    assert.ok(distance >= 0 && distance < 40, `${testId}: ${distance} px`);
  }

  await deselect(page);
  const row = page.getByTestId("write-row").nth(1);
  await row.hover();
  const glow = await page.getByTestId("spotlight").locator("path").boundingBox();
  const arrow = await page.getByTestId("message-A.write#1").first().boundingBox();
  assert.ok(Math.abs(glow.x + glow.width / 2 - arrow.x - arrow.width / 2) < 2, "A's arrow glows");
  await mouse.press(page, row);
  assert.match(await page.getByTestId("effect").innerText(), /^(Accepted|Rejected) at /);
  assert.equal(await page.getByTestId("selected").getByRole("heading").innerText(), "A’s write");
});

test("each of the four places has a URL, Back works, and edits are kept", async (t) => {
  const page = await open(t, { query: OPENING });
  const LANDMARKS = {
    playground: "writes",
    "check-design": "results",
    gallery: "examples",
    learn: "lesson",
  };
  const assertAt = async (link) => {
    await page.getByTestId(LANDMARKS[link]).waitFor();
    await idle(page);
    assert.equal(await page.getByTestId(link).getAttribute("aria-current"), "page");
  };
  await mouse.draw(page, "B", 6, 18);
  const urls = new Map();
  for (const link of Object.keys(LANDMARKS)) {
    await press(page, link);
    await assertAt(link);
    urls.set(link, (await currentUrl(page)).href);
  }
  for (const link of ["gallery", "check-design", "playground"]) {
    await page.goBack();
    await assertAt(link);
  }
  await assertPeriod(page, "pause-B-1", [6, 18]);
  for (const link of ["answer", "gallery", "learn", "playground"]) await press(page, link);
  assert.equal(await pauseCount(page), 2, "the links keep the edit too");

  for (const [link, url] of urls) {
    await page.goto("about:blank");
    await page.goto(url);
    await assertAt(link);
  }
});

test("fencing is switched, a client is added, and lanes are renamed", async (t) => {
  const page = await open(t, { query: OPENING, ...TOUCH_PHONE });
  const tap = (testId) => touch.press(page, page.getByTestId(testId));
  await tap("fencing");
  assert.deepEqual([await verdict(page), await outcome(page, "A")], ["harmful", "accepted"]);
  await tap("add-client");
  assert.equal((await writes(page)).length, 3);

  // The textbook figure, with new lane names.
  await tap("more");
  await tap("new");
  await tap("fencing");
  await touch.draw(page, "A", 3, 15);
  for (const [lane, name] of [
    ["B", "Клиент 2"],
    ["storage", "File store"],
    ["A", "Client 1"],
  ]) {
    await tap(`name-${lane}`);
    await fill(page, "name", name);
    // A client's sheet covers the lower lanes.
    await deselect(page);
  }
  assert.match(
    await page.getByTestId("verdict").innerText(),
    /^Harmless: File store rejected Client 1’s late write/,
  );
});

test("a pause is drawn on a Raft replica, and a client is added", async (t) => {
  const page = await open(t, { query: "?scenario=leader-paused", ...LAPTOP });
  await mouse.draw(page, "C", 0.5, 1.8);
  await assertPeriod(page, "pause-C-1", [0.5, 1.8], 0.03);
  assert.equal(await verdict(page), "harmless", "without C, no new leader is elected");
  await press(page, "add-client");
  assert.equal(await page.getByTestId("lane-D").count(), 1);
});
