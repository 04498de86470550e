// Measures frame times in Chromium while 200 pointer moves drag the end of the first pause. Prints
// the timings without asserting on them, followed by those of playback. Build the page first.
//
//   node scripts/frames.mjs [--baseline DIST] [QUERY OR FRAGMENT]…      e.g. "?scenario=paused-holder"
//
// By default it measures the opening scenario, 4 clients with about 200 records and 16 clients
// with about 2,000.
//
// With a baseline, it compares the two builds on the opening scenario or the given queries, each
// build in its own default view. Drags alternate between them, so both see the same machine load.
//
// script:      from the pointer event until the DOM is updated
// work:        from the pointer event until the frame ends, including style, layout and paint
// from input:  like "work", but from the event's timestamp, so it includes queueing
// main thread: CPU time in the frame, which excludes waiting for a processor
import { execFileSync } from "node:child_process";
import { mkdtempSync, writeFileSync } from "node:fs";
import { cpus, tmpdir } from "node:os";
import path from "node:path";
import { parseArgs } from "node:util";
import { launch, ready, DESKTOP } from "../e2e/support/browser.mjs";
import { serve } from "../e2e/support/server.mjs";

const MOVES = 200;
const ROUNDS = 5;
/** Names the scenario, because the bare URL opens a lesson on the first visit. */
const OPENING = "?scenario=paused-holder";

/** Records the timings and handle position for each move. Runs in the page. */
function watchFrames(handle) {
  const times = [];
  const { port1, port2 } = new MessageChannel();
  let pending = null;
  // A message posted in a frame's callbacks is handled when that frame has finished.
  port1.onmessage = () => {
    const now = performance.now();
    times.push({
      script: pending.changed - pending.received,
      work: now - pending.received,
      fromInput: now - pending.stamped,
    });
    pending = null;
    window.handlePositions.add(handle.getAttribute("aria-valuenow"));
  };
  window.handlePositions = new Set();
  window.addEventListener(
    "pointermove",
    (event) => {
      if (pending) return;
      pending = { received: performance.now(), stamped: event.timeStamp };
      requestAnimationFrame(() => {
        pending.changed = performance.now();
        port2.postMessage(null);
      });
    },
    { capture: true },
  );
  window.frameTimes = times;
}

const isMove = (event) => event.name === "EventDispatch" && event.args.data?.type === "pointermove";
const isAnimationFrame = (event) => event.name === "FireAnimationFrame";

/** Returns the main thread's CPU time for each frame that handled a matching event, in milliseconds. */
function mainThreadTimes(trace, isCause = isMove) {
  const { traceEvents } = JSON.parse(trace);
  const threads = traceEvents.filter(
    (event) => event.name === "thread_name" && event.args.name === "CrRendererMain",
  );
  const threadIds = new Set(threads.map((event) => `${event.pid} ${event.tid}`));
  const events = traceEvents.filter(
    (event) => event.ph === "X" && threadIds.has(`${event.pid} ${event.tid}`),
  );
  const causes = events.filter(isCause);
  const frames = events.filter((event) => event.name === "ProxyMain::BeginMainFrame");
  const hasCause = (frame) =>
    causes.some((cause) => cause.ts >= frame.ts && cause.ts < frame.ts + frame.dur);
  return frames.filter(hasCause).map((frame) => frame.tdur / 1000);
}

const quantile = (values, part) =>
  values.toSorted((a, b) => a - b)[Math.min(values.length - 1, Math.floor(values.length * part))];

function report(timings) {
  for (const [name, values] of Object.entries(timings)) {
    const at = (part) => quantile(values, part).toFixed(2);
    console.log(
      `  ${name}: median ${at(0.5)} ms, 95th percentile ${at(0.95)} ms, max ${at(1)} ms (${values.length} frames)`,
    );
  }
}

/** Returns a scenario in which clients contend for one lease and the first one pauses. */
function contendedScenario(clients, rounds) {
  const names = Array.from({ length: clients }, (_, n) => `C${n + 1}`);
  return JSON.stringify({
    leaseline: 1,
    title: `${clients} clients in turn`,
    until: "60s",
    service: { ttl: "10s" },
    resources: [{ name: "storage", check: "token" }],
    clients: names.map((name, n) => ({
      name,
      starts: `${n * 50}ms`,
      lease: { retry_every: "2s" },
      steps: [
        {
          repeat: {
            times: rounds,
            steps: [
              { acquire: {} },
              { work: "200ms" },
              { write: `by ${name}` },
              { release: {} },
              { work: "400ms" },
            ],
          },
        },
      ],
      pauses: n === 0 ? [{ at: "20s", for: "15s", cause: "gc" }] : [],
    })),
  });
}

/** Shows a scenario as if it were pasted. Returns how many records its run has. */
async function show(page, scenario) {
  await page.evaluate(async (text) => {
    const clipboardData = new DataTransfer();
    clipboardData.setData("text/plain", text);
    document.body.dispatchEvent(new ClipboardEvent("paste", { bubbles: true, clipboardData }));
    await window.leaseline.idle();
  }, scenario);
  const file = path.join(mkdtempSync(path.join(tmpdir(), "leaseline-")), "crowd.json");
  writeFileSync(file, scenario);
  const trace = execFileSync(
    "cargo",
    ["run", "--quiet", "--bin", "leaseline", "--", "run", file, "--trace"],
    { encoding: "utf8", maxBuffer: 1e9 },
  );
  return trace.split("\n").filter((line) => /^ *\d+ /.test(line)).length;
}

/** Moves the pointer over 240 px, never twice to the same place in a row. */
async function sweep(page, x, y) {
  for (let move = 0; move < MOVES; move++) {
    const phase = move % 96;
    await page.mouse.move(x - 5 * Math.min(phase, 96 - phase) - 1, y);
  }
}

/** Drags the pause, and returns the frames' times in milliseconds for each kind of timing. */
async function measure(browser, url, scenario) {
  const context = await browser.newContext({ viewport: DESKTOP });
  const page = await context.newPage();
  await page.goto(url);
  await ready(page);
  if (scenario) console.log(`${await show(page, scenario)} records`);
  const handle = page.locator('[data-testid^="pause-"][data-testid$="-end"]').first();
  await handle.scrollIntoViewIfNeeded();
  const box = await handle.boundingBox();
  const [x, y] = [box.x + box.width / 2, box.y + box.height / 2];
  await handle.evaluate(watchFrames);
  await page.mouse.move(x, y);
  await page.mouse.down();
  await sweep(page, x, y);
  const { times, positions } = await page.evaluate(() => ({
    times: window.frameTimes,
    positions: window.handlePositions.size,
  }));
  // Trace in a separate pass, because tracing adds overhead.
  await browser.startTracing(page, { categories: ["cc", "devtools.timeline"] });
  await sweep(page, x, y);
  const cpuTimes = mainThreadTimes((await browser.stopTracing()).toString());
  await page.mouse.up();
  await context.close();
  if (positions < MOVES / 10)
    throw new Error("the handle hardly moved, so these times mean nothing");
  const pick = (key) => times.map((time) => time[key]);
  return {
    script: pick("script"),
    work: pick("work"),
    "from input": pick("fromInput"),
    "main thread": cpuTimes,
  };
}

/** Plays the whole story, and returns the main thread's CPU time for each frame. */
async function measurePlayback(browser, url) {
  const context = await browser.newContext({ viewport: DESKTOP });
  const page = await context.newPage();
  await page.goto(url);
  await ready(page);
  await browser.startTracing(page, { categories: ["cc", "devtools.timeline"] });
  await page.getByTestId("play").click();
  await page.getByTestId("answer").waitFor({ timeout: 120_000 });
  const cpuTimes = mainThreadTimes((await browser.stopTracing()).toString(), isAnimationFrame);
  await context.close();
  return { "main thread in playback": cpuTimes };
}

/** Measures two URLs in turn, and prints the ratio of their median times. */
async function compare(browser, url, baselineUrl) {
  const [ours, theirs] = [[], []];
  const builds = [
    [url, ours],
    [baselineUrl, theirs],
  ];
  for (let round = 0; round < ROUNDS; round++) {
    for (const [address, results] of builds) results.push(await measure(browser, address));
    builds.reverse();
  }
  for (const name of Object.keys(ours[0])) {
    const median = (...results) =>
      quantile(
        results.flatMap((timings) => timings[name]),
        0.5,
      );
    const [time, baseline] = [median(...ours), median(...theirs)];
    const ratios = ours.map((timings, round) => median(timings) / median(theirs[round]));
    const range = `${Math.min(...ratios).toFixed(2)} to ${Math.max(...ratios).toFixed(2)} in ${ROUNDS} rounds`;
    console.log(
      `  ${name}: median ${time.toFixed(2)} ms, ${(time / baseline).toFixed(2)} of the baseline's ${baseline.toFixed(2)} ms (${range})`,
    );
  }
}

const { values: options, positionals: queries } = parseArgs({
  options: { baseline: { type: "string" } },
  allowPositionals: true,
});
const server = await serve();
const baseline = options.baseline && (await serve(path.resolve(options.baseline)));
const browser = await launch();
try {
  console.log(`Chromium ${browser.version()} on ${cpus().length} x ${cpus()[0].model.trim()}`);
  for (const query of queries.length > 0 ? queries : [OPENING]) {
    console.log(query);
    if (baseline) await compare(browser, server.url + query, baseline.url + query);
    else report(await measure(browser, server.url + query));
    report(await measurePlayback(browser, server.url + query));
  }
  if (queries.length === 0 && !baseline) {
    for (const [clients, rounds] of [
      [4, 2],
      [16, 4],
    ]) {
      console.log(`${clients} clients`);
      report(await measure(browser, server.url + OPENING, contendedScenario(clients, rounds)));
    }
  }
} finally {
  await Promise.all([browser.close(), server.close(), baseline?.close()]);
}
