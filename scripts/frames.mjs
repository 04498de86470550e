// How long a drag's frame takes, measured in Chromium on the built page: 200 pointer moves drag
// the first pause's end to and fro. Printed, never asserted; build the page first.
//
//   node scripts/frames.mjs [QUERY OR FRAGMENT]…      e.g. "?scenario=paused-holder"
//
// Without one it measures the opening scenario, 4 clients with about 200 records and 16 clients
// with about 2,000.
//
// "script" runs from the page's being told of the move until the document is changed; "work" until
// the end of the frame that shows it, as far as a page can see: with style, layout and paint
// records. "from input" also counts the wait for that frame, from the time stamp that the browser
// gave the move. "its thread" is what the page's thread itself worked in such a frame: what is more
// in "work", it waited for a processor, which it shares with the drawing of pixels and this program.
import { execFileSync } from "node:child_process";
import { mkdtempSync, writeFileSync } from "node:fs";
import { cpus, tmpdir } from "node:os";
import path from "node:path";
import { launch, ready, DESKTOP } from "../e2e/support/browser.mjs";
import { serve } from "../e2e/support/server.mjs";

const MOVES = 200;

/** Runs in the page: takes the times of each move, and where the handle is then. */
function watchFrames(handle) {
  const times = [];
  const { port1, port2 } = new MessageChannel();
  let pending = null;
  // A message posted in a frame's callbacks is handled when that frame is through.
  port1.onmessage = () => {
    const now = performance.now();
    times.push({ script: pending.changed - pending.told, work: now - pending.told, fromInput: now - pending.stamped });
    pending = null;
    window.takenPlaces.add(handle.getAttribute("aria-valuenow"));
  };
  window.takenPlaces = new Set();
  window.addEventListener(
    "pointermove",
    (event) => {
      if (pending) return;
      pending = { told: performance.now(), stamped: event.timeStamp };
      requestAnimationFrame(() => {
        pending.changed = performance.now();
        port2.postMessage(null);
      });
    },
    { capture: true },
  );
  window.takenTimes = times;
}

/** How long the page's thread worked in each frame in which it handled a move, in milliseconds. */
function ownWork(trace) {
  const { traceEvents } = JSON.parse(trace);
  const threads = traceEvents.filter((event) => event.name === "thread_name" && event.args.name === "CrRendererMain");
  const ofPage = new Set(threads.map((event) => `${event.pid} ${event.tid}`));
  const events = traceEvents.filter((event) => event.ph === "X" && ofPage.has(`${event.pid} ${event.tid}`));
  const moves = events.filter((event) => event.name === "EventDispatch" && event.args.data?.type === "pointermove");
  const frames = events.filter((event) => event.name === "ProxyMain::BeginMainFrame");
  const has = (frame) => moves.some((move) => move.ts >= frame.ts && move.ts < frame.ts + frame.dur);
  return frames.filter(has).map((frame) => frame.tdur / 1000);
}

function line(name, values) {
  const sorted = [...values].sort((a, b) => a - b);
  const at = (share) => sorted[Math.min(sorted.length - 1, Math.floor(sorted.length * share))].toFixed(2);
  return `  ${name}: median ${at(0.5)} ms, 95th percentile ${at(0.95)} ms, most ${at(1)} ms`;
}

/** Clients that take turns for one lease, work and write; the first one is paused. */
function crowd(clients, rounds) {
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
            steps: [{ acquire: {} }, { work: "200ms" }, { write: `by ${name}` }, { release: {} }, { work: "400ms" }],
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
  const trace = execFileSync("cargo", ["run", "--quiet", "--bin", "leaseline", "--", "run", file, "--trace"], { encoding: "utf8", maxBuffer: 1e9 });
  return trace.split("\n").filter((line) => /^ *\d+ /.test(line)).length;
}

/** Moves the pointer over 240 px, never twice to the same place in a row. */
async function toAndFro(page, x, y) {
  for (let move = 0; move < MOVES; move++) {
    const phase = move % 96;
    await page.mouse.move(x - 5 * Math.min(phase, 96 - phase) - 1, y);
  }
}

async function measure(browser, address, scenario) {
  const context = await browser.newContext({ viewport: DESKTOP });
  const page = await context.newPage();
  await page.goto(address);
  await ready(page);
  if (scenario) console.log(`${await show(page, scenario)} records`);
  const handle = page.locator('[data-testid^="pause-"][data-testid$="-end"]').first();
  await handle.scrollIntoViewIfNeeded();
  const box = await handle.boundingBox();
  const [x, y] = [box.x + box.width / 2, box.y + box.height / 2];
  await handle.evaluate(watchFrames);
  await page.mouse.move(x, y);
  await page.mouse.down();
  await toAndFro(page, x, y);
  const { times, places } = await page.evaluate(() => ({ times: window.takenTimes, places: window.takenPlaces.size }));
  // Once more for this measure alone: taking it costs time, too.
  await browser.startTracing(page, { categories: ["cc", "devtools.timeline"] });
  await toAndFro(page, x, y);
  const own = ownWork((await browser.stopTracing()).toString());
  await page.mouse.up();
  await context.close();
  console.log(`${times.length} frames for ${MOVES} moves, ${places} places of the handle`);
  console.log(line("script", times.map((time) => time.script)));
  console.log(line("work", times.map((time) => time.work)));
  console.log(line("from input", times.map((time) => time.fromInput)));
  console.log(line("its thread", own));
  if (places < MOVES / 10) throw new Error("the handle hardly moved, so these times mean nothing");
}

const server = await serve();
// The first visit would open a lesson.
const opening = `${server.url}?scenario=paused-holder`;
const browser = await launch();
try {
  console.log(`Chromium ${browser.version()} on ${cpus().length} x ${cpus()[0].model.trim()}`);
  const addresses = process.argv.slice(2);
  for (const address of addresses) {
    console.log(address);
    await measure(browser, server.url + address);
  }
  if (addresses.length === 0) {
    console.log("the opening scenario");
    await measure(browser, opening);
    for (const [clients, rounds] of [[4, 2], [16, 4]]) {
      console.log(`${clients} clients`);
      await measure(browser, opening, crowd(clients, rounds));
    }
  }
} finally {
  await browser.close();
  await server.close();
}
