// Builds a figure into notes as docs/guides/embedding.md describes, opens each result in Chromium and
// drags the pause until the verdict changes. `./dev embeds` installs the tools.
//
//   node scripts/embeds.mjs [TOOL]…      for example: mdbook hugo
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { promisify } from "node:util";
import { launch, ready } from "../e2e/support/browser.mjs";
import { center, drag, verdict } from "../e2e/support/leaseline.mjs";
import { SITE, serve } from "../e2e/support/server.mjs";
import { runCli } from "../e2e/support/programs.mjs";

const TOOLS = path.resolve(".tools");
const FILE = "figs/mine.leaseline.svg";
const FIGURE_ARGUMENTS = ["paused-holder", "--variant", "fencing off", "--width", "760"];
const FIGURE = runCli("svg", ...FIGURE_ARGUMENTS);
const IMAGE = `![A's late write is accepted](${FILE})`;
const NOTES = `Read this first.\n\n${IMAGE}\n\nAnd this after.\n`;
const scriptTag = (home) => `<script src="${home}embed.js" async></script>`;

const mkdocsConfig = (home, siteUrl, features) => `site_name: Notes
site_url: ${siteUrl}
extra_javascript: ["${home}embed.js"]
theme:
  name: material
  font: false
  features: [${features}]
  palette:
    - { media: "(prefers-color-scheme: light)", scheme: default }
    - { media: "(prefers-color-scheme: dark)", scheme: slate }
`;

/** Runs a command and returns its output. */
async function run(command, args, cwd) {
  try {
    return (await promisify(execFile)(command, args, { cwd, encoding: "utf8", maxBuffer: 1 << 26 }))
      .stdout;
  } catch (error) {
    throw new Error(`${error.message}\n${error.stdout ?? ""}`);
  }
}

/** Writes files, keyed by their paths relative to `dir`. */
function write(dir, files) {
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(path.dirname(path.join(dir, name)), { recursive: true });
    writeFileSync(path.join(dir, name), text);
  }
}

// Each builder gets its directory, Leaseline's URL and the directory's URL. It returns the pages to
// open and the tool's version.

/** Follows the README: the site is a folder in the notes, and nothing else serves it. */
async function sphinx(dir) {
  const [, settings] = /```python\n(.*?)```/s.exec(readFileSync("README.md", "utf8"));
  write(dir, {
    "conf.py": settings.replace(/^ +/gm, ""),
    "index.rst": "Notes\n=====\n\n.. toctree::\n\n   week/leases\n",
    "week/leases.rst": `Leases\n======\n\n.. image:: /${FILE}\n\nAnd this after.\n`,
    [FILE]: FIGURE,
  });
  cpSync(SITE, path.join(dir, "_static/leaseline"), { recursive: true });
  const command = path.join(TOOLS, "sphinx/bin/sphinx-build");
  await run(command, ["--quiet", "--fail-on-warning", ".", "_build"], dir);
  return { pages: ["_build/week/leases.html"], by: await run(command, ["--version"]) };
}

async function mdbook(dir, home) {
  write(dir, {
    "book.toml": '[book]\ntitle = "Notes"\n',
    "theme/head.hbs": scriptTag(home),
    "src/SUMMARY.md": "- [Leases](leases.md)\n- [Chapter](chapter/leases-and-fencing.md)\n",
    "src/leases.md": `# Leases\n\n${NOTES}`,
    [`src/${FILE}`]: FIGURE,
  });
  cpSync("docs/chapter", path.join(dir, "src/chapter"), { recursive: true });
  const command = path.join(TOOLS, "bin/mdbook");
  await run(command, ["build"], dir);
  return {
    pages: ["book/leases.html"],
    chapter: "book/chapter/leases-and-fencing.html",
    by: await run(command, ["--version"]),
  };
}

async function mkdocs(dir, home, url) {
  write(dir, {
    "docs/index.md": "# Home\n\n[Go to the figure](leases.md)\n",
    "docs/leases.md": `# Leases\n\n${NOTES}`,
    [`docs/${FILE}`]: FIGURE,
  });
  cpSync("docs/chapter", path.join(dir, "docs/chapter"), { recursive: true });
  const command = path.join(TOOLS, "mkdocs/bin/mkdocs");
  for (const [site, features] of Object.entries({ plain: "", instant: "navigation.instant" })) {
    write(dir, { "mkdocs.yml": mkdocsConfig(home, `${url}${site}/`, features) });
    await run(command, ["build", "--strict", "--quiet", "--site-dir", site], dir);
  }
  return {
    pages: ["plain/leases/", "instant/"],
    chapter: "plain/chapter/leases-and-fencing/",
    by: (await run(command, ["--version"])).replace(/ from .*/, "").replace(", version", ""),
  };
}

async function hugo(dir, home) {
  write(dir, {
    "config.toml": 'title = "Notes"\nbaseURL = "/"\n',
    "layouts/index.html": `<!doctype html>${scriptTag(home)}<main>{{ .Content }}</main>\n`,
    "content/_index.md": `---\ntitle: Leases\n---\n${NOTES}`,
    [`static/${FILE}`]: FIGURE,
  });
  await run("hugo", ["--quiet", "--disableKinds", "taxonomy,term,RSS,sitemap"], dir);
  return { pages: ["public/"], by: /^hugo v[\d.]+/.exec(await run("hugo", ["version"]))[0] };
}

async function quarto(dir, home) {
  const header = (option) => `---\n${option}\nheader-includes: ${scriptTag(home)}\n---\n\n`;
  write(dir, {
    "notes.qmd": header("lightbox: true") + NOTES,
    "slides.qmd": `${header("format: revealjs")}## Leases\n\n${IMAGE}\n\n## Tokens\n\n## Fences\n`,
    [FILE]: FIGURE,
  });
  // Quarto finds Pandoc and Deno through variables that its environment sets.
  const runQuarto = (...args) =>
    run("micromamba", ["run", "--prefix", path.join(TOOLS, "quarto"), "quarto", ...args], dir);
  for (const file of ["notes.qmd", "slides.qmd"]) await runQuarto("render", file);
  return {
    pages: ["notes.html", "slides.html"],
    by: `Quarto ${await runQuarto("--version")}`,
  };
}

/** Builds decks with the iframe and with the figure, loaded from the same origin and from another. */
async function reveal(dir, home) {
  const library = path.join(TOOLS, "reveal/node_modules/reveal.js");
  cpSync(path.join(library, "dist"), path.join(dir, "reveal"), { recursive: true });
  symlinkSync(path.resolve("dist"), path.join(dir, "leaseline"));
  const deck = (slide) => `<!doctype html><meta charset="utf-8"><title>Slides</title>
    <link rel="stylesheet" href="reveal/reveal.css"><link rel="stylesheet" href="reveal/theme/white.css">
    <div class="reveal"><div class="slides">${slide}<section>Tokens</section><section>Fences</section></div></div>
    <script src="reveal/reveal.js"></script><script>Reveal.initialize({ transition: "none" })</script>`;
  const slides = {
    iframe: `<section><iframe src="${home}?ui=min&scenario=paused-holder&variant=fencing%20off" width="100%" height="440"></iframe></section>`,
    figure: `<section>${scriptTag(home)}<img src="${FILE}"></section>`,
  };
  const files = Object.fromEntries(
    Object.entries(slides).flatMap(([name, slide]) => [
      [`${name}-cross-origin.html`, deck(slide)],
      [`${name}-same-origin.html`, deck(slide.replaceAll(home, "leaseline/"))],
    ]),
  );
  write(dir, { ...files, [FILE]: FIGURE });
  const { version } = JSON.parse(readFileSync(path.join(library, "package.json"), "utf8"));
  return { pages: Object.keys(files), by: `reveal.js ${version}` };
}

/** Builds a page with a plain image, one with an image for each theme, and the guide's snippets. */
async function docusaurus(dir, home, url) {
  const guide = readFileSync("docs/guides/embedding.md", "utf8");
  const snippets = [...guide.matchAll(/```html\n(.*?)```/gs)].map(([, html]) => html).join("\n");
  const { origin, pathname: baseUrl } = new URL("build/", url);
  const config = {
    title: "Notes",
    url: origin,
    baseUrl,
    favicon: FILE,
    scripts: [{ src: `${home}embed.js`, async: true }],
    presets: [["classic", { docs: { routeBasePath: "/" }, blog: false }]],
  };
  const sources = { light: baseUrl + FILE, dark: `${baseUrl}figs/dark.leaseline.svg` };
  write(dir, {
    "package.json": "{}",
    "docusaurus.config.js": `module.exports = ${JSON.stringify(config)};`,
    "docs/index.md": `# Snippets\n\n${snippets.replaceAll("https://a.example/v1/", home)}`,
    "docs/leases.md": `# Leases\n\n${NOTES.replace(FILE, `/${FILE}`)}`,
    "docs/themed.mdx": `import ThemedImage from "@theme/ThemedImage";\n\n# Themed\n
<ThemedImage alt="A late write" sources={${JSON.stringify(sources)}} />\n`,
    [`static/${FILE}`]: FIGURE,
    "static/figs/dark.leaseline.svg": runCli("svg", ...FIGURE_ARGUMENTS, "--theme", "dark"),
  });
  symlinkSync(path.join(TOOLS, "docusaurus/node_modules"), path.join(dir, "node_modules"));
  const command = path.join(dir, "node_modules/.bin/docusaurus");
  await run(command, ["build"], dir);
  return {
    pages: ["build/leases/", "build/themed/", "build/"],
    by: `Docusaurus ${await run(command, ["--version"], dir)}`,
  };
}

const BUILDS = { sphinx, mdbook, mkdocs, hugo, quarto, reveal, docusaurus };

/** Presses Docusaurus's switch until the page is dark, and waits for the figure to follow. */
async function switchToDark(page) {
  const toggle = page.getByRole("button", { name: /Switch between dark and light/ });
  for (let presses = 0; (await page.locator("html[data-theme=dark]").count()) === 0; presses++) {
    assert.ok(presses < 3, "the page does not get dark");
    await toggle.click();
  }
  const figure = page.locator("lease-timeline[live]");
  await figure.frameLocator("iframe").locator("html[data-theme=dark]").waitFor();
  assert.equal(await figure.count(), 1);
}

/** Goes from the first slide to the third and back. */
async function clickThrough(page, next, previous) {
  for (const [key, slide] of [
    [next, 1],
    [next, 2],
    [previous, 1],
    [previous, 0],
  ]) {
    await page.keyboard.press(key);
    await page.waitForFunction((slide) => Reveal.getIndices().h === slide, slide);
  }
}

/** Opens a page, drags the embedded pause and returns a summary of what was checked. */
async function testEmbed(browser, url, name) {
  const page = await browser.newPage({ viewport: { width: 1200, height: 900 } });
  const errors = [];
  page.on("pageerror", (error) => errors.push(String(error)));
  page.on("console", (message) => message.type() === "error" && errors.push(message.text()));
  try {
    // Some themes load fonts and MathJax from other hosts, which the test must not depend on.
    await page.route(/^https:/, (route) => route.abort());
    await page.goto(url, { waitUntil: "networkidle" });
    if (url.endsWith("instant/")) {
      await page.evaluate(() => (window.isSameDocument = true));
      await page.getByText("Go to the figure").click();
      await page.getByText("Read this first").waitFor();
      assert.ok(await page.evaluate(() => window.isSameDocument), "the page was reloaded");
    }
    await page.locator("lease-timeline, iframe").first().scrollIntoViewIfNeeded();
    const iframe = page.locator("iframe").first();
    const frame = await (await iframe.elementHandle()).contentFrame();
    await frame.waitForURL(/ui=min/);
    await ready(frame);
    await page.locator("lease-timeline:not([live])").waitFor({ state: "detached" });
    assert.equal(await verdict(frame), "harmful", "without fencing, A's late write is accepted");
    await page.screenshot({ path: `target/embeds/${name.replace(/\W+/g, "-")}.png` });
    const handle = frame.getByTestId("pause-A-1-end");
    // Measure in the page's pixels, because a deck scales its slides.
    const [start, end] = [await center(frame.getByTestId("pause-A-1-start")), await center(handle)];
    // Scripts run in the frame, but the mouse belongs to the page.
    const input = { mouse: page.mouse, evaluate: (script) => frame.evaluate(script) };
    await drag(input, handle, { x: 0.75 * (start.x - end.x), y: 0.75 * (start.y - end.y) });
    assert.equal(await verdict(frame), "harmless", "A wakes before its lease runs out");
    if (name.startsWith("docusaurus")) {
      await switchToDark(page);
      assert.deepEqual(errors, []);
      return "the drag and the dark switch work, without an error in the console";
    }
    if (!(await page.evaluate(() => "Reveal" in window))) return "the drag works";

    const dragged = await handle.getAttribute("aria-valuenow");
    for (const keys of [
      ["ArrowRight", "ArrowLeft"],
      ["PageDown", "PageUp"],
      ["Space", "PageUp"],
    ]) {
      await clickThrough(page, ...keys);
      await handle.click();
      assert.equal(await handle.getAttribute("aria-valuenow"), dragged, `${keys} edited the pause`);
    }
    await page.reload();
    await ready(await (await iframe.elementHandle()).contentFrame());
    await clickThrough(page, "PageDown", "PageUp");
    return "the drag works, and so does the clicker, with or without a drag";
  } finally {
    await page.close();
  }
}

/** Scrolls through the chapter on each screen, and saves screenshots and a PDF in target/embeds/. */
async function testChapter(browser, url, tool) {
  const screens = {
    light: { viewport: { width: 1280, height: 900 }, colorScheme: "light" },
    dark: { viewport: { width: 1280, height: 900 }, colorScheme: "dark" },
    phone: { viewport: { width: 360, height: 740 }, colorScheme: "light", hasTouch: true },
  };
  for (const [name, screen] of Object.entries(screens)) {
    const page = await browser.newPage({ ...screen, reducedMotion: "reduce" });
    await page.goto(url);
    const figures = await page.locator("lease-timeline").all();
    assert.ok(figures.length >= 8, `${figures.length} figures`);
    if (name === "light") await page.pdf({ path: `target/embeds/${tool}.pdf` });
    for (const figure of figures.toReversed()) {
      await figure.evaluate((element) => element.scrollIntoView({ block: "center" }));
      await figure.and(page.locator("[live]")).waitFor();
      assert.equal(await figure.evaluate((element) => element.theme), screen.colorScheme);
    }
    assert.equal(
      await page.evaluate(() => document.documentElement.scrollWidth),
      screen.viewport.width,
    );
    await page.screenshot({ path: `target/embeds/${tool}-${name}.png` });
    await page.close();
  }
  return "every figure runs in light, in dark and on a phone";
}

const chosen = process.argv.slice(2);
for (const name of chosen)
  assert.ok(
    Object.hasOwn(BUILDS, name),
    `unknown tool ${name}; expected one of ${Object.keys(BUILDS).join(", ")}`,
  );
const leaseline = await serve();
const browser = await launch();
const dir = mkdtempSync(path.join(tmpdir(), "leaseline-embeds-"));
let failed = 0;
try {
  for (const name of chosen.length > 0 ? chosen : Object.keys(BUILDS)) {
    let notes;
    try {
      const folder = path.join(dir, name);
      notes = await serve(folder + path.sep);
      const { pages, chapter, by } = await BUILDS[name](folder, leaseline.url, notes.url);
      const requestCount = leaseline.requests.length;
      for (const page of pages)
        console.log(
          `${name}, ${page}: ${await testEmbed(browser, notes.url + page, `${name} ${page}`)} (${by.trim()})`,
        );
      if (name === "sphinx")
        assert.equal(leaseline.requests.length, requestCount, "the notes use a second host");
      if (chapter)
        console.log(
          `${name}, ${chapter}: ${await testChapter(browser, notes.url + chapter, name)}`,
        );
    } catch (error) {
      failed += 1;
      console.error(`${name}: FAILED: ${error.message}`);
    } finally {
      await notes?.close();
    }
  }
} finally {
  rmSync(dir, { recursive: true });
  await browser.close();
  await leaseline.close();
}
process.exitCode = failed === 0 ? 0 : 1;
