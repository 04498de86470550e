// Measures search latency in Chromium by toggling fencing in the default scenario. Prints the
// timings without asserting on them. Build the page first.
//
//   node scripts/answers.mjs
import { DESKTOP, launch, ready } from "../e2e/support/browser.mjs";
import { serve } from "../e2e/support/server.mjs";

const RUNS = 7;

/** Optionally toggles fencing and opens the report, then returns the milliseconds until `selector` matches. */
async function timeUntil([selector, clicks]) {
  const click = (testId) => document.querySelector(`[data-testid=${testId}]`).click();
  if (clicks) {
    click("playground");
    await window.leaseline.idle();
  }
  const start = performance.now();
  if (clicks) {
    click("fencing");
    click("check-design");
    await Promise.resolve(); // Yew renders in a microtask.
  }
  while (!document.querySelector(selector)) {
    await new Promise((resolve) => {
      const observer = new MutationObserver(() => {
        observer.disconnect();
        resolve();
      });
      observer.observe(document.body, { subtree: true, childList: true, attributes: true });
    });
  }
  return performance.now() - start;
}

const sorted = (values) => [...values].sort((a, b) => a - b);
const report = (label, values) => {
  const all = sorted(values);
  console.log(`  ${`${label}:`.padEnd(52)}median ${all[Math.floor(all.length / 2)].toFixed(0)} ms, max ${all.at(-1).toFixed(0)} ms`);
};

const server = await serve();
const browser = await launch();
try {
  const page = await browser.newPage({ viewport: DESKTOP });
  await page.goto(`${server.url}?scenario=paused-holder&page=check`);
  await ready(page);
  const answerSelector = (answer) => `[data-testid=answer][data-answer=${answer}]`;
  const finished = "[data-testid=results][aria-busy=false]";
  report("after loading, including worker startup", [await page.evaluate(timeUntil, [answerSelector("protected"), false])]);
  const [answers, fixes, assumptions] = [[], [], []];
  for (let n = 0; n < RUNS; n++) {
    answers.push(await page.evaluate(timeUntil, [answerSelector("lucky"), true]));
    fixes.push(answers.at(-1) + (await page.evaluate(timeUntil, [finished, false])));
    assumptions.push(await page.evaluate(timeUntil, [`${finished}:has(${answerSelector("protected")})`, true]));
  }
  report("fence off: both answers", answers);
  report("fence off: every fix was tried", fixes);
  report("fence on: every assumption was tested", assumptions);
} finally {
  await browser.close();
  await server.close();
}
