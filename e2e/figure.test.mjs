// A figure's way from the Share dialog into notes on another origin. Native tests cover its file.
import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { test } from "node:test";
import { ready, useBrowser } from "./support/browser.mjs";
import { drag, fill, press, verdict, openFile, share } from "./support/leaseline.mjs";
import { runCli } from "./support/programs.mjs";
import { serve } from "./support/server.mjs";

const open = useBrowser();

/** Opens notes with the given body and files, on another origin than the page's. */
async function openNotes(t, page, body, files) {
  const overrides = { "notes.html": `<!doctype html><meta charset="utf-8">${body}`, ...files };
  const server = await serve(undefined, { overrides });
  t.after(server.close);
  const notes = await page.context().newPage();
  const warnings = [];
  notes.on("console", (message) => warnings.push(message.text()));
  await notes.setViewportSize({ width: 800, height: 3000 });
  await notes.goto(`${server.url}notes.html`);
  return { notes, warnings };
}

test("a figure is opened, edited, embedded, dragged and printed", async (t) => {
  const page = await open(t);
  const name = "tellers.leaseline.svg";
  const buffer = Buffer.from(runCli("svg", "two-deposits", "--width", "700", "--strip"));
  await openFile(page, { name, mimeType: "image/svg+xml", buffer });
  await fill(page, "ttl", "8");
  await share(page, "notes");
  const [saved] = await Promise.all([page.waitForEvent("download"), press(page, "share-download")]);
  assert.equal(saved.suggestedFilename(), name);
  assert.ok((await page.getByLabel("Markdown").inputValue()).endsWith(`](${name})`));

  // On loopback, the tag names a folder beside the notes.
  const tag = await page.getByLabel("Script tag").inputValue();
  const script = tag.replace('"leaseline/', `"${new URL(".", page.url())}`);
  const body = `${script}<p><a href="#"><img src="${name}?v=2" alt="Tellers"></a>`;
  const { notes } = await openNotes(t, page, body, { [name]: await readFile(await saved.path()) });
  const frame = await (await notes.waitForSelector("[live] iframe")).contentFrame();
  await ready(frame);
  assert.match(await frame.getByTestId("timeline").textContent(), /TTL 8\ss/);
  assert.equal(await frame.getByTestId("strip").count(), 1);
  assert.equal(await verdict(frame), "harmful");
  await drag(frame, frame.getByTestId("pause-A-1-end"), { x: -370, y: 0 });
  assert.equal(await verdict(frame), "harmless");

  assert.ok(await notes.getByAltText("Tellers").isHidden());
  await notes.emulateMedia({ media: "print" });
  assert.ok(await notes.getByAltText("Tellers").isVisible());
  assert.ok(await notes.locator("iframe").isHidden());
});

test("no lane moves when a figure comes alive", async (t) => {
  const page = await open(t, { isHost: true });
  const script = `<script src="${new URL("embed.js", page.url())}"></script>`;
  const lanesIn = (svg) =>
    [...svg.querySelectorAll("[data-testid^=lane-] text")].map((it) => it.getBoundingClientRect());
  for (const [scenario, width, column] of [
    ["two-deposits", "760", 700],
    ["two-deposits", "1034", 1100],
    ["paused-holder", "1034", 700],
    ["leader-paused", "760", 1100],
  ]) {
    const svg = runCli("svg", scenario, "--width", width);
    const body = `${script}<style>* { margin: 0 } svg, img { width: ${column}px; height: auto }</style>
      <div style="position: absolute; visibility: hidden">${svg}</div><img src="a.leaseline.svg">`;
    const { notes } = await openNotes(t, page, body, { "a.leaseline.svg": svg });
    const frame = await (await notes.waitForSelector("[live] iframe")).contentFrame();
    await ready(frame);
    const drawn = await notes.getByTestId("timeline").evaluate(lanesIn);
    const live = await frame.getByTestId("timeline").evaluate(lanesIn);
    assert.ok(drawn.length >= 4 && drawn.length === live.length);
    for (const [index, { x, y }] of drawn.entries()) {
      const distance = Math.hypot(live[index].x - x, live[index].y - y);
      assert.ok(distance <= 12, `${scenario} in ${column} px: a lane moved by ${distance} px`);
    }
    assert.equal(await frame.locator("main, h1").count(), 0, "the notes have their own");
    await notes.close();
  }
});

test("a bad figure stays a picture, and a bad element says what is wrong", async (t) => {
  const page = await open(t, { isHost: true });
  const svg = runCli("svg", "two-deposits", "--width", "400");
  const body = `<script src="${new URL("embed.js", page.url())}"></script>
    <img src="stripped.leaseline.1a2b.svg" alt="bad"><img src="typo.leaseline.svg" alt="bad">
    <img src="data:image/svg+xml;base64,${Buffer.from(svg).toString("base64")}">
    <lease-timeline src="mine.json"></lease-timeline>
    <lease-timeline>{ "leaseline": 1 }</lease-timeline>
    <lease-timeline src="#1.abc"></lease-timeline>`;
  const { notes, warnings } = await openNotes(t, page, body, {
    "stripped.leaseline.1a2b.svg": svg.replace(/<metadata.*<\/metadata>/s, ""),
    "typo.leaseline.svg": svg.replace('"ttl"', '"tll"'),
  });
  for (const reason of [/stripped.*no source/, /typo.*service\.tll/s]) {
    while (!warnings.some((text) => reason.test(text))) await notes.waitForEvent("console");
  }
  for (const message of ['cannot use "mine.json"', "cannot use its content", "could not be opened"])
    await notes.getByText(message).waitFor();
  await notes.locator("[live]:has(+ img[src^=data])").waitFor();
  assert.equal(await notes.locator("[live]").count(), 1);
  assert.equal(await notes.locator("[alt=bad]:visible").count(), 2);
});
