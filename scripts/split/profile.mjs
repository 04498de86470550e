// Finds the functions that each kind of visit calls up to the end of its first drag, by running the
// page in Chromium. A function that is missed here only makes a visitor wait for the secondary module.
import { DESKTOP, PHONE, disableSearch, fakeRenderTime, idle, launch, ready } from "../../e2e/support/browser.mjs";
import { COURSE } from "../../e2e/support/course.mjs";
import { swipe } from "../../e2e/support/input.mjs";
import { center } from "../../e2e/support/leaseline.mjs";
import { serve } from "../../e2e/support/server.mjs";

const firstHandle = (page) => page.locator("[data-control], [data-place][data-grip=end]").first();

/** Drags a handle far in both directions, so that the verdict changes. */
async function drag(page, handle = firstHandle(page)) {
  const box = (await handle.count()) > 0 && (await handle.boundingBox());
  if (!box) return;
  const [x, y] = [box.x + box.width / 2, box.y + box.height / 2];
  await page.mouse.move(x, y);
  await page.mouse.down();
  for (const offset of [-400, -200, -50, 100, 200, 300, 400, 600]) {
    await page.mouse.move(x + offset, y);
    await page.evaluate(() => new Promise(requestAnimationFrame));
  }
  await page.mouse.up();
  await idle(page);
}

const dragPause = (page) => drag(page, page.getByTestId("pause-A-1-body"));

/** Drags with synthetic events, as www/start/replay.js does. The app fails to capture such a pointer. */
const replayDrag = (page) => firstHandle(page).evaluate((handle) => {
  const { x, y } = handle.getBoundingClientRect();
  const stage = handle.closest(".stage");
  for (const [target, type, offset] of [[handle, "pointerdown", 0], [stage, "pointermove", 20], [stage, "pointerup", 20]]) {
    const init = { clientX: x + offset, clientY: y, buttons: 1, pointerId: -2, pointerType: "mouse", bubbles: true };
    target.dispatchEvent(new PointerEvent(type, init));
  }
});

/** Steps the first handle through its values, because some explanations apply only in a narrow range. */
async function sweep(page) {
  await firstHandle(page).evaluate(async (handle) => {
    for (const key of ["Home", ...Array(140).fill("ArrowRight")]) {
      handle.dispatchEvent(new KeyboardEvent("keydown", { key, bubbles: true }));
      await new Promise((resolve) => setTimeout(resolve));
    }
  });
  await idle(page);
}

/** Points at one mark of each kind. */
async function hover(page) {
  await page.evaluate(async () => {
    for (const element of document.querySelectorAll("[data-testid$=A-1], [data-testid=grant-1], [data-testid^=mark-], [data-testid$='A.write#1']")) {
      for (const type of ["pointerover", "pointerenter", "mouseenter", "pointermove", "mouseleave", "pointerleave"]) {
        element.dispatchEvent(new PointerEvent(type, { bubbles: true, pointerType: "mouse" }));
        await new Promise((resolve) => setTimeout(resolve));
      }
    }
  });
}

/** Does what visitors do in passing: hovers, scrolls, presses a key, and touches the phone layout. */
async function browse(page) {
  await hover(page);
  await firstHandle(page).hover();
  await page.mouse.move(0, 0);
  await firstHandle(page).hover();
  await page.mouse.wheel(0, 1);
  await firstHandle(page).press("ArrowRight");
  await page.setViewportSize(PHONE);
  await idle(page);
  await firstHandle(page).scrollIntoViewIfNeeded();
  await swipe(page, await center(firstHandle(page)), { x: 10, y: 10 });
  await page.setViewportSize(DESKTOP);
  await page.evaluate(() => postMessage("a message for another script"));
  await idle(page);
}

/** Makes timers fire immediately, so that their code is recorded however soon the visit ends. */
const rushTimers = (page) => page.evaluate(() => {
  const { setTimeout } = window;
  window.setTimeout = (callback) => setTimeout(callback);
});

/** Runs in the page, and reads the flags that `instrument` added. */
function calledFunctions() {
  const flags = Object.entries(window.wasmExports).filter(([name, flag]) => name.startsWith("called:") && flag.value);
  return flags.map(([name]) => name.slice("called:".length)).join();
}

/** Returns functions that load a URL, act on it, and return the names of the functions that ran. */
async function newVisitor(browser, home, renderTime) {
  const page = await browser.newPage({ viewport: DESKTOP });
  await page.addInitScript(disableSearch);
  await page.addInitScript(fakeRenderTime, renderTime);
  await page.addInitScript(() => addEventListener("TrunkApplicationStarted", ({ detail }) => (window.wasmExports = detail.wasm)));
  const record = async (navigation, ...actions) => {
    await navigation;
    await ready(page);
    for (const action of actions) await action(page);
    return (await page.evaluate(calledFunctions)).split(",");
  };
  const visit = (query, ...actions) => record(page.goto(home + query), ...actions);
  return { visit, revisit: async (query, ...actions) => [await visit(query), await record(page.reload(), ...actions)].flat() };
}

async function profileVisits(browser, home, scenarios) {
  // Slow devices take a different path through Yew's scheduler. Profile both paths, so that the
  // result does not depend on the speed of the build machine.
  const [fast, slow] = [await newVisitor(browser, home, 0), await newVisitor(browser, home, 20)];
  const { visit } = fast;
  const visitThoroughly = async (query, lastDrag) => [
    await fast.revisit(query, browse, replayDrag, drag, sweep, rushTimers, lastDrag),
    await slow.revisit(query, replayDrag, drag, rushTimers, lastDrag),
  ].flat();
  const firstLesson = [await visitThoroughly("", drag), await visit(`?lesson=${COURSE[0].name}&ui=min`, drag)].flat();
  const bare = await visit("?scenario=paused-holder&ui=none&theme=dark&t=5s&edit=0");
  const defaultEmbed = [await visitThoroughly("?ui=min", dragPause), bare].flat();
  const defaultWorkbench = await visitThoroughly("?scenario=paused-holder", dragPause);

  const lesson = [...firstLesson];
  for (const { name } of COURSE.slice(1)) lesson.push(...(await visit(`?lesson=${name}`, hover, drag)));
  const embed = [...defaultEmbed, ...(await visit("?scenario=leader-paused&ui=min", drag))];
  for (const name of scenarios) embed.push(...(await visit(`?scenario=${name}&ui=min`)));
  return { "first-lesson": firstLesson, "default-embed": defaultEmbed, "default-workbench": defaultWorkbench, lesson, embed };
}

/**
 * Returns the names of the called functions for each kind of visit in www/start/choose.js.
 * `overrides` replaces files of the site in `dir`, and must include the instrumented module.
 */
export async function profile(dir, overrides, scenarios) {
  const browser = await launch();
  const server = await serve(dir, { overrides });
  try {
    return await profileVisits(browser, server.url, scenarios);
  } finally {
    await browser.close();
    await server.close();
  }
}
