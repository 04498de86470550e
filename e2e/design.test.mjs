// The report: search results and remedies.
import assert from "node:assert/strict";
import { test } from "node:test";
import { DESKTOP, PHONE, useBrowser } from "./support/browser.mjs";
import { mouse } from "./support/input.mjs";
import { press, setPauseLength, verdict } from "./support/leaseline.mjs";

const open = useBrowser({ searches: true });
const waitForAnswer = (page, answer) =>
  page.locator(`[data-testid=answer][data-answer=${answer}]`).waitFor();
const waitForRemedies = (page) => page.locator("[data-testid=results][aria-busy=false]").waitFor();
const FENCED = "?scenario=paused-holder&page=check";
const UNFENCED = `${FENCED}&variant=fencing%20off`;

/** Runs `action` in the playground and returns to the report. */
async function inPlayground(page, action) {
  await press(page, "playground");
  const result = await action();
  await press(page, "check-design");
  return result;
}

test("a harmless run of an unprotected design links to a harmful one", async (t) => {
  const page = await open(t, { query: "?scenario=paused-holder&variant=fencing%20off" });
  await setPauseLength(page, "3");
  assert.equal(await verdict(page), "harmless");
  await waitForAnswer(page, "unprotected");
  await press(page, "answer");
  await press(page, "show-harm");
  assert.equal(await verdict(page), "harmful");
  await press(page, "undo");
  assert.equal(await verdict(page), "harmless");
});

test("both answers fit a laptop, a fix links to its code, and a protected design exports a check", async (t) => {
  const viewport = { width: 1366, height: 650 };
  const page = await open(t, { query: UNFENCED, viewport });
  await waitForRemedies(page);
  const { y, height } = await page.locator(".summaries").boundingBox();
  assert.ok(y > 0 && y + height <= viewport.height, `the answers end at ${y + height}`);

  const fixes = await page.getByTestId("remedy-token").boundingBox();
  assert.ok(fixes.y + fixes.height <= viewport.height, "the first fix is on the first screen");

  await page.getByTestId("remedy-token").getByRole("button", { name: "Apply" }).click();
  await waitForAnswer(page, "protected");
  await press(page, "to-ci");
  await page.getByTestId("about-check").getByText("must stay protected").waitFor();
  assert.match(
    await page.getByTestId("about-check").innerText(),
    /leaseline check paused-holder\S*-check.json/,
  );
});

test("a search that fails to start or crashes is reported and can be retried", async (t) => {
  const page = await open(t, { query: "?page=examples", expectErrors: true });
  const retry = page.getByTestId("search-again");
  const bindings = /leaseline-web-\w+\.js/;
  await page.context().route(bindings, (route) => route.abort());
  // The fallback on the main thread must fail too.
  await page.evaluate(() => {
    WebAssembly.instantiate = () => Promise.reject(new Error("out of memory"));
  });
  await press(page, "example-paused-holder");
  await press(page, "answer");
  await waitForAnswer(page, "unknown");
  await page.context().unroute(bindings);
  await retry.click();
  await waitForAnswer(page, "protected");
  assert.equal(await retry.count(), 0);
  await page.workers()[0].evaluate(
    () =>
      void setTimeout(() => {
        throw new Error("a crash");
      }),
  );
  await retry.click();
  await inPlayground(page, () => press(page, "fencing"));
  await waitForAnswer(page, "unprotected");
  assert.equal(await retry.count(), 0);
});

test("the checklist links to its events", async (t) => {
  const page = await open(t, { query: UNFENCED });
  await waitForRemedies(page);
  const checklist = page.getByTestId("checklist");
  await checklist.locator("summary").click();
  await mouse.press(page, checklist.getByRole("button", { name: "Show" }).first());
  assert.ok(await page.getByTestId("playhead").isVisible());
});

test("an assumption is one click away from the run that breaks it", async (t) => {
  const page = await open(t, { query: FENCED });
  await page
    .getByTestId("tried")
    .getByText(/[\d,]+ schedules: none does harm/)
    .waitFor({ state: "attached" });
  await page.getByTestId("assumption-durable-fence").getByRole("button").click();
  await waitForAnswer(page, "unprotected");
  assert.match(await page.getByTestId("timeline").textContent(), /restart/i);
  await press(page, "undo");
  await waitForAnswer(page, "protected");
});

/** Init script that lists in `window.moved` the controls that move when a result is rendered. */
function trackControls() {
  const positions = () =>
    new Map(
      [...document.querySelectorAll("button, select, summary")].map((control) => {
        const { x, y } = control.getBoundingClientRect();
        return [control, `${x} ${y}`];
      }),
    );
  let start;
  const track = (onResponse, module) =>
    start(async (response) => {
      const before = positions();
      onResponse(response);
      // Yew renders in a microtask, which is queued ahead of this one.
      await Promise.resolve();
      for (const [control, position] of positions()) {
        if (!before.has(control)) window.appeared++;
        else if (before.get(control) !== position) window.moved.push(control.textContent);
      }
    }, module);
  Object.assign(window, { moved: [], appeared: 0 });
  Object.defineProperty(window, "leaselineExplorer", {
    get: () => track,
    set: (value) => (start = value),
  });
}

for (const viewport of [DESKTOP, PHONE]) {
  test(`no control moves while results arrive: ${viewport.width} px`, async (t) => {
    const page = await open(t, { query: FENCED, viewport });
    await page.addInitScript(trackControls);
    await page.reload();
    await waitForRemedies(page);
    await press(page, "playground");
    await press(page, "fencing");
    await press(page, "check-design");
    await waitForRemedies(page);
    assert.ok(await page.evaluate(() => window.appeared), "the tracker saw results being rendered");
    assert.deepEqual(await page.evaluate(() => window.moved), []);
  });
}
