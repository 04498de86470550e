// Saved files: scenarios, and images that match the CLI's.
import assert from "node:assert/strict";
import { mkdtemp, readdir, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { test } from "node:test";
import { inflateRawSync } from "node:zlib";
import { idle, ready, useBrowser } from "./support/browser.mjs";
import { choose, press, share } from "./support/leaseline.mjs";
import { runCli } from "./support/programs.mjs";

const open = useBrowser();
const PNG = [0x89, 0x50, 0x4e, 0x47, 0x0d, 0x0a, 0x1a, 0x0a];

/** Clicks an element and returns the downloaded file. */
async function clickAndDownload(page, locator) {
  const [download] = await Promise.all([page.waitForEvent("download"), locator.click()]);
  return { name: download.suggestedFilename(), bytes: await readFile(await download.path()) };
}

async function downloadImage(page, format) {
  await choose(page, "image-format", format);
  return clickAndDownload(page, page.getByTestId("share-download"));
}

const renderWithCli = (...args) => runCli("svg", "--tokens", ...args);

test("the exported SVG matches the CLI's in every theme", async (t) => {
  const page = await open(t, { query: "?scenario=paused-holder&variant=fencing%20off" });
  await share(page, "slides");
  assert.equal(await page.getByTestId("figure-theme").inputValue(), "light", "the default theme");
  for (const theme of ["light", "dark", "print"]) {
    await choose(page, "figure-theme", theme);
    const { name, bytes } = await downloadImage(page, "svg");
    assert.equal(name, "paused-holder-fencing-off.leaseline.svg");
    const svg = bytes.toString("utf8");
    assert.match(svg, /^<svg xmlns="http:\/\/www\.w3\.org\/2000\/svg" /);
    assert.doesNotMatch(svg, /var\(/);
    const expected = renderWithCli(
      "paused-holder",
      "--variant",
      "fencing off",
      "--theme",
      theme,
      "--width",
      "760px",
    );
    assert.deepEqual(svg, expected, theme);
  }
});

test("the PNG is a magnified figure of the chosen width", async (t) => {
  const page = await open(t, { query: "?scenario=tokens-33-34" });
  await share(page, "slides");
  await page.getByTestId("figure-width").fill("wide");
  await idle(page);
  assert.match(await page.getByTestId("figure-problem").innerText(), /such as 12cm/);
  assert.equal(await page.getByTestId("share-download").isDisabled(), true);
  await page.getByTestId("figure-width").fill("6.5 in");
  await idle(page);
  const size = await page
    .locator(".picture svg")
    .evaluate((svg) => [svg.width.baseVal.value, svg.height.baseVal.value]);
  const { name, bytes } = await downloadImage(page, "png");
  assert.equal(name, "tokens-33-34.png");
  assert.deepEqual([...bytes.subarray(0, 8)], PNG);
  assert.deepEqual([bytes.readUInt32BE(16), bytes.readUInt32BE(20)], [6.5 * 96 * 4, size[1] * 4]);
  assert.equal(await page.locator("#save-status").innerText(), "Saved.");
});

test("a slide is 16:9, and the dialog remembers its settings", async (t) => {
  const page = await open(t, { query: "?scenario=ddia-zombie" });
  await share(page, "slides");
  await page.getByRole("radio", { name: "Slide (16:9)" }).click();
  await page.getByTestId("figure-heading").uncheck();
  await page.reload();
  await ready(page);
  await share(page, "slides");
  const png = await downloadImage(page, "png");
  assert.equal(png.name, "ddia-zombie-slide-no-heading.png");
  assert.deepEqual([png.bytes.readUInt32BE(16), png.bytes.readUInt32BE(20)], [2560, 1440]);
  await page.getByTestId("figure-view").selectOption("detailed");
  const svg = await downloadImage(page, "svg");
  assert.equal(svg.name, "ddia-zombie-detailed-slide-no-heading.leaseline.svg");
  const expected = renderWithCli(
    "ddia-zombie",
    "--width",
    "slide",
    "--no-heading",
    "--view",
    "detailed",
  );
  assert.deepEqual(svg.bytes.toString("utf8"), expected);
});

/** Reads the files of a zip archive through its central directory. */
function unzip(zip) {
  const end = zip.length - 22;
  let entry = zip.readUInt32LE(end + 16);
  return Array.from({ length: zip.readUInt16LE(end + 10) }, () => {
    const nameLength = zip.readUInt16LE(entry + 28);
    const name = zip.toString("utf8", entry + 46, entry + 46 + nameLength);
    const start = zip.readUInt32LE(entry + 42) + 30 + nameLength;
    const bytes = inflateRawSync(zip.subarray(start, start + zip.readUInt32LE(entry + 20)));
    entry += 46 + nameLength;
    return { name, bytes };
  });
}

test("the story is a zip file of numbered images that match the CLI's", async (t) => {
  const directory = await mkdtemp(path.join(tmpdir(), "leaseline-story-"));
  t.after(() => rm(directory, { recursive: true }));
  renderWithCli("paused-holder", "--theme", "dark", "--width", "720", "--story", directory);
  const expected = (await readdir(directory)).sort();
  const page = await open(t, { query: "?scenario=paused-holder" });
  await share(page, "slides");
  await page.getByTestId("figure-theme").selectOption("dark");
  await page.getByTestId("figure-width").fill("720");
  await press(page, "image-story");

  const archive = await downloadImage(page, "svg");
  assert.equal(archive.name, "paused-holder-story-svg.zip");
  const files = unzip(archive.bytes);
  assert.deepEqual(
    files.map(({ name }) => name),
    expected.map((name) => `paused-holder-${name}`),
  );
  for (const index of [0, files.length - 1]) {
    const fromCli = await readFile(path.join(directory, expected[index]), "utf8");
    assert.deepEqual(files[index].bytes.toString("utf8"), fromCli);
  }

  const pngs = unzip((await downloadImage(page, "png")).bytes);
  assert.equal(pngs.length, files.length);
  assert.deepEqual([...pngs[0].bytes.subarray(0, 8)], PNG);
  const sizes = pngs.map(({ bytes }) => `${bytes.readUInt32BE(16)}x${bytes.readUInt32BE(20)}`);
  assert.equal(new Set(sizes).size, 1);
});

test("saves the edited scenario as JSON", async (t) => {
  const page = await open(t, { query: "?scenario=paused-holder" });
  await press(page, "fencing");
  await press(page, "more");
  const { name, bytes } = await clickAndDownload(page, page.getByTestId("save-json"));
  assert.match(name, /\.json$/);
  assert.equal(JSON.parse(bytes.toString("utf8")).leaseline, 1);
  assert.equal(await page.getByTestId("save-json").isVisible(), false);
});
