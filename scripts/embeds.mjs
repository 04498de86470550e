// Tests the embed snippets in the tools they are written for: opens each result in Chromium and
// drags the pause until the verdict changes. `./dev embeds` installs the tools.
//
//   node scripts/embeds.mjs [TOOL]…      for example: mdbook hugo
//
// The snippet for Docusaurus is not covered.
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
import { serve } from "../e2e/support/server.mjs";
import { chapterFor } from "./chapter.mjs";

const TOOLS = path.resolve(".tools");
const BEFORE = "Read this first.\n\n";
const MKDOCS_CONFIG = `site_name: Notes
theme:
  name: material
  font: false
  palette:
    - { media: "(prefers-color-scheme: light)", scheme: default }
    - { media: "(prefers-color-scheme: dark)", scheme: slate }
`;
const AFTER = "\nAnd this after.\n";

/** Runs a command asynchronously, because MyST fetches an image from this process's server. */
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

// Each builder returns the output directory, the pages to open and the tool's version.

async function mdbook(dir, snippets, home) {
  write(dir, {
    "book.toml": '[book]\ntitle = "Notes"\n',
    "src/SUMMARY.md": "# Summary\n\n- [Leases](leases.md)\n- [Chapter](chapter.md)\n",
    "src/chapter.md": chapterFor(home),
    "src/leases.md": `# Leases\n\n${BEFORE}${snippets.mdBook}${AFTER}`,
  });
  const command = path.join(TOOLS, "bin/mdbook");
  await run(command, ["build"], dir);
  return {
    site: "book",
    pages: ["leases.html"],
    chapter: "chapter.html",
    by: await run(command, ["--version"]),
  };
}

async function mkdocs(dir, snippets, home) {
  write(dir, {
    "mkdocs.yml": MKDOCS_CONFIG,
    "docs/chapter.md": chapterFor(home),
    "docs/index.md": `# Leases\n\n${BEFORE}${snippets.MkDocs}${AFTER}`,
  });
  const command = path.join(TOOLS, "mkdocs/bin/mkdocs");
  await run(command, ["build", "--strict", "--quiet"], dir);
  return {
    site: "site",
    pages: ["index.html"],
    chapter: "chapter/index.html",
    by: (await run(command, ["--version"])).replace(/ from .*/, "").replace(", version", ""),
  };
}

async function hugo(dir, snippets) {
  // The snippet has two parts: a shortcode file and the page content.
  const parts = /^(layouts\S+), once:\n\n([\s\S]*?)\nIn the page:\n\n([\s\S]*)$/.exec(
    snippets.Hugo,
  );
  assert.ok(parts, `unexpected Hugo snippet format:\n${snippets.Hugo}`);
  const [, file, shortcode, inPage] = parts;
  write(dir, {
    "config.toml": 'title = "Notes"\nbaseURL = "/"\n',
    "layouts/index.html": "<!doctype html><title>{{ .Title }}</title><main>{{ .Content }}</main>\n",
    "content/_index.md": `---\ntitle: Leases\n---\n${BEFORE}${inPage}${AFTER}`,
    [file]: shortcode,
  });
  await run("hugo", ["--quiet", "--disableKinds", "taxonomy,term,RSS,sitemap"], dir);
  return {
    site: "public",
    pages: ["index.html"],
    by: /^hugo v[\d.]+/.exec(await run("hugo", ["version"]))[0],
  };
}

/**
 * Builds the content with MyST and renders the HTML here, because MyST's own HTML build
 * downloads a theme.
 */
async function myst(dir, snippets) {
  write(dir, {
    "myst.yml":
      "version: 1\nproject:\n  title: Notes\n  toc:\n    - file: leases.md\nsite:\n  template: ./theme\n",
    "theme/template.yml":
      "myst: v1\nkind: site\ntitle: None\nversion: 1.0.0\nbuild:\n  install: node --version\n  start: node --version\n",
    "leases.md": `# Leases\n\n${BEFORE}${snippets["MyST, Jupyter Book"]}${AFTER}`,
  });
  const command = path.join(TOOLS, "myst/node_modules/.bin/myst");
  await run(command, ["build", "--site", "--strict"], dir);
  const content = JSON.parse(
    readFileSync(path.join(dir, "_build/site/content/index.json"), "utf8"),
  );
  const escapeHtml = (text) =>
    text.replace(/&/g, "&amp;").replace(/"/g, "&quot;").replace(/</g, "&lt;");
  const html = (node) => {
    const inside = () => (node.children ?? []).map(html).join("");
    switch (node.type) {
      case "text":
        return escapeHtml(node.value);
      case "paragraph":
        return `<p>${inside()}</p>`;
      case "container":
        return `<figure>${inside()}</figure>`;
      case "caption":
        return `<figcaption>${inside()}</figcaption>`;
      case "iframe": {
        const [placeholder] = node.children ?? [];
        assert.match(placeholder?.url ?? "", /\.svg$/, "MyST did not take the placeholder");
        return `<iframe src="${escapeHtml(node.src)}" style="width: ${escapeHtml(node.width)}; aspect-ratio: 5 / 3"></iframe>`;
      }
      default:
        return inside();
    }
  };
  write(dir, {
    "site/index.html": `<!doctype html><meta charset="utf-8"><title>Notes</title>${html(content.mdast)}`,
  });
  const version = await run(command, ["--version"]);
  return {
    site: "site",
    pages: ["index.html"],
    by: `MyST ${version.trim()}, content only, without its theme`,
  };
}

async function quarto(dir, snippets) {
  write(dir, {
    "notes.qmd": `---\ntitle: Leases\n---\n\n${BEFORE}${snippets.Quarto}${AFTER}`,
    "slides.qmd": `---\nformat: revealjs\n---\n\n## Leases\n\n${snippets.Quarto}\n## Tokens\n\n## Fences\n`,
  });
  // Quarto finds Pandoc and Deno through variables that its environment sets.
  const runQuarto = (...args) =>
    run("micromamba", ["run", "--prefix", path.join(TOOLS, "quarto"), "quarto", ...args], dir);
  for (const file of ["notes.qmd", "slides.qmd"]) await runQuarto("render", file);
  return {
    site: ".",
    pages: ["notes.html", "slides.html"],
    by: `Quarto ${await runQuarto("--version")}`,
  };
}

/** Runs the cell in a Python kernel and exports the notebook with its output. */
async function jupyter(dir, snippets) {
  const cell = {
    id: "timeline",
    cell_type: "code",
    source: snippets["Jupyter notebook"],
    metadata: {},
    outputs: [],
    execution_count: null,
  };
  write(dir, {
    "leases.ipynb": JSON.stringify({ nbformat: 4, nbformat_minor: 5, metadata: {}, cells: [cell] }),
  });
  const command = path.join(TOOLS, "jupyter/bin/jupyter-nbconvert");
  await run(command, ["--execute", "--to", "html", "leases.ipynb"], dir);
  return {
    site: ".",
    pages: ["leases.html"],
    by: `nbconvert ${await run(command, ["--version"])}`,
  };
}

/** Builds decks with the iframe and with the element, loaded from the same origin and from another. */
async function reveal(dir, snippets, home) {
  const library = path.join(TOOLS, "reveal/node_modules/reveal.js");
  cpSync(path.join(library, "dist"), path.join(dir, "reveal"), { recursive: true });
  symlinkSync(path.resolve("dist"), path.join(dir, "leaseline"));
  const deck = (slide) => `<!doctype html><meta charset="utf-8"><title>Slides</title>
    <link rel="stylesheet" href="reveal/reveal.css"><link rel="stylesheet" href="reveal/theme/white.css">
    <div class="reveal"><div class="slides">${slide}<section>Tokens</section><section>Fences</section></div></div>
    <script src="reveal/reveal.js"></script><script>Reveal.initialize({ transition: "none" })</script>`;
  const slides = {
    iframe: `<section>${snippets["Plain HTML: iframe"]}</section>`,
    element: snippets["reveal.js"],
  };
  const files = Object.fromEntries(
    Object.entries(slides).flatMap(([name, slide]) => [
      [`${name}-cross-origin.html`, deck(slide)],
      [`${name}-same-origin.html`, deck(slide.replaceAll(home, "leaseline/"))],
    ]),
  );
  write(dir, files);
  const { version } = JSON.parse(readFileSync(path.join(library, "package.json"), "utf8"));
  return { site: ".", pages: Object.keys(files), by: `reveal.js ${version}` };
}

const BUILDS = { mdbook, mkdocs, myst, hugo, quarto, jupyter, reveal };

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
async function testEmbed(browser, url) {
  const page = await browser.newPage({ viewport: { width: 1200, height: 900 } });
  try {
    // Some themes load fonts and MathJax from other hosts, which the test must not depend on.
    await page.route(/^https:/, (route) => route.abort());
    await page.goto(url);
    await page.locator("lease-timeline, iframe").first().scrollIntoViewIfNeeded();
    const iframe = page.locator("iframe").first();
    const frame = await (await iframe.elementHandle()).contentFrame();
    await frame.waitForURL(/scenario=/);
    await ready(frame);
    await page.locator("lease-timeline:not([live])").waitFor({ state: "detached" });
    assert.equal(await verdict(frame), "violated", "without fencing, A's late write is accepted");
    const handle = frame.getByTestId("pause-A-1-end");
    // Measure in the page's pixels, because a deck scales its slides.
    const [start, end] = [await center(frame.getByTestId("pause-A-1-start")), await center(handle)];
    // Scripts run in the frame, but the mouse belongs to the page.
    const input = { mouse: page.mouse, evaluate: (script) => frame.evaluate(script) };
    await drag(input, handle, { x: 0.75 * (start.x - end.x), y: 0.75 * (start.y - end.y) });
    assert.equal(await verdict(frame), "safe", "A wakes before its lease runs out");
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
  const written = await run("cargo", [
    "run",
    "--quiet",
    "--example",
    "embeds",
    "--",
    leaseline.url,
  ]);
  const snippets = JSON.parse(written);
  for (const name of chosen.length > 0 ? chosen : Object.keys(BUILDS)) {
    let notes;
    try {
      const { site, pages, chapter, by } = await BUILDS[name](
        path.join(dir, name),
        snippets,
        leaseline.url,
      );
      notes = await serve(path.join(dir, name, site) + path.sep);
      for (const page of pages)
        console.log(
          `${name}, ${page}: ${await testEmbed(browser, notes.url + page)} (${by.trim()})`,
        );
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
