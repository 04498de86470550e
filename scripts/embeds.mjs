// Tests the embed snippets in sites built by mdBook, MkDocs, MyST and Hugo: opens each in Chromium
// and drags the pause until the verdict changes. `./dev embeds` installs the tools.
//
//   node scripts/embeds.mjs [TOOL]…      for example: mdbook hugo
//
// The snippets for plain HTML, Docusaurus and Quarto are not covered.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { promisify } from "node:util";
import { launch, ready } from "../e2e/support/browser.mjs";
import { drag, pixelsPerSecond, verdict } from "../e2e/support/leaseline.mjs";
import { serve } from "../e2e/support/server.mjs";

const TOOLS = path.resolve(".tools");
const BEFORE = "Read this first.\n\n";
const AFTER = "\nAnd this after.\n";

/** Runs a command asynchronously, because MyST fetches an image from this process's server. */
async function run(command, args, cwd) {
  try {
    return (await promisify(execFile)(command, args, { cwd, encoding: "utf8", maxBuffer: 1 << 26 })).stdout;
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

// Each builder returns the output directory, the page to open and the tool's version.

async function mdbook(dir, snippets) {
  write(dir, {
    "book.toml": '[book]\ntitle = "Notes"\n',
    "src/SUMMARY.md": "# Summary\n\n- [Leases](leases.md)\n",
    "src/leases.md": `# Leases\n\n${BEFORE}${snippets.mdBook}${AFTER}`,
  });
  const command = path.join(TOOLS, "bin/mdbook");
  await run(command, ["build"], dir);
  return { site: "book", page: "leases.html", by: await run(command, ["--version"]) };
}

async function mkdocs(dir, snippets) {
  write(dir, {
    "mkdocs.yml": "site_name: Notes\n",
    "docs/index.md": `# Leases\n\n${BEFORE}${snippets.MkDocs}${AFTER}`,
  });
  const command = path.join(TOOLS, "mkdocs/bin/mkdocs");
  await run(command, ["build", "--strict", "--quiet"], dir);
  return { site: "site", page: "", by: (await run(command, ["--version"])).replace(/ from .*/, "").replace(", version", "") };
}

async function hugo(dir, snippets) {
  // The snippet has two parts: a shortcode file and the page content.
  const parts = /^(layouts\S+), once:\n\n([\s\S]*?)\nIn the page:\n\n([\s\S]*)$/.exec(snippets.Hugo);
  assert.ok(parts, `unexpected Hugo snippet format:\n${snippets.Hugo}`);
  const [, file, shortcode, inPage] = parts;
  write(dir, {
    "config.toml": 'title = "Notes"\nbaseURL = "/"\n',
    "layouts/index.html": "<!doctype html><title>{{ .Title }}</title><main>{{ .Content }}</main>\n",
    "content/_index.md": `---\ntitle: Leases\n---\n${BEFORE}${inPage}${AFTER}`,
    [file]: shortcode,
  });
  await run("hugo", ["--quiet", "--disableKinds", "taxonomy,term,RSS,sitemap"], dir);
  return { site: "public", page: "", by: /^hugo v[\d.]+/.exec(await run("hugo", ["version"]))[0] };
}

/**
 * Builds the content with MyST and renders the HTML here, because MyST's own HTML build
 * downloads a theme.
 */
async function myst(dir, snippets) {
  write(dir, {
    "myst.yml": "version: 1\nproject:\n  title: Notes\n  toc:\n    - file: leases.md\nsite:\n  template: ./theme\n",
    "theme/template.yml": "myst: v1\nkind: site\ntitle: None\nversion: 1.0.0\nbuild:\n  install: node --version\n  start: node --version\n",
    "leases.md": `# Leases\n\n${BEFORE}${snippets["MyST, Jupyter Book"]}${AFTER}`,
  });
  const command = path.join(TOOLS, "myst/node_modules/.bin/myst");
  await run(command, ["build", "--site", "--strict"], dir);
  const content = JSON.parse(readFileSync(path.join(dir, "_build/site/content/index.json"), "utf8"));
  const escape = (text) => text.replace(/&/g, "&amp;").replace(/"/g, "&quot;").replace(/</g, "&lt;");
  const html = (node) => {
    const inside = () => (node.children ?? []).map(html).join("");
    switch (node.type) {
      case "text": return escape(node.value);
      case "paragraph": return `<p>${inside()}</p>`;
      case "container": return `<figure>${inside()}</figure>`;
      case "caption": return `<figcaption>${inside()}</figcaption>`;
      case "iframe": {
        const [placeholder] = node.children ?? [];
        assert.match(placeholder?.url ?? "", /\.svg$/, "MyST did not take the placeholder");
        return `<iframe src="${escape(node.src)}" style="width: ${escape(node.width)}; aspect-ratio: 5 / 3"></iframe>`;
      }
      default: return inside();
    }
  };
  write(dir, { "site/index.html": `<!doctype html><meta charset="utf-8"><title>Notes</title>${html(content.mdast)}` });
  const version = await run(command, ["--version"]);
  return { site: "site", page: "", by: `MyST ${version.trim()}, content only, without its theme` };
}

const BUILDS = { mdbook, mkdocs, myst, hugo };

/** Opens the site, drags the embedded pause and returns the verdicts before and after. */
async function testEmbed(browser, url, home) {
  const page = await browser.newPage({ viewport: { width: 1200, height: 900 } });
  try {
    await page.goto(url);
    const iframe = page.locator("iframe").first();
    await iframe.scrollIntoViewIfNeeded();
    const frame = await (await iframe.elementHandle()).contentFrame();
    await frame.waitForURL(`${home}**`);
    await ready(frame);
    await page.locator("lease-timeline:not([live])").waitFor({ state: "detached" });
    const before = await verdict(frame);
    assert.equal(before, "violated", "without fencing, A's late write is accepted");
    const scale = await pixelsPerSecond(frame, "pause-A-1", 11);
    // Scripts run in the frame, but the mouse belongs to the page.
    const input = { mouse: page.mouse, evaluate: (script) => frame.evaluate(script) };
    await drag(input, frame.getByTestId("pause-A-1-end"), { x: -8 * scale.x, y: -8 * scale.y });
    const after = await verdict(frame);
    assert.equal(after, "safe", "A wakes before its lease runs out");
    return `${before}, dragged, ${after}`;
  } finally {
    await page.close();
  }
}

const chosen = process.argv.slice(2);
for (const name of chosen) assert.ok(Object.hasOwn(BUILDS, name), `unknown tool ${name}; expected one of ${Object.keys(BUILDS).join(", ")}`);
const leaseline = await serve();
const browser = await launch();
const dir = mkdtempSync(path.join(tmpdir(), "leaseline-embeds-"));
let failed = 0;
try {
  const written = await run("cargo", ["run", "--quiet", "--example", "embeds", "--", leaseline.url]);
  const snippets = JSON.parse(written);
  for (const name of chosen.length > 0 ? chosen : Object.keys(BUILDS)) {
    let notes;
    try {
      const { site, page, by } = await BUILDS[name](path.join(dir, name), snippets);
      notes = await serve(path.join(dir, name, site) + path.sep);
      console.log(`${name}: ${await testEmbed(browser, notes.url + page, leaseline.url)} (${by.trim()})`);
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
