// Tries the site, the course and the npm package in release/, each from an empty directory.
import assert from "node:assert/strict";
import { cpSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import path from "node:path";
import { after, test } from "node:test";
import { pathToFileURL } from "node:url";
import { DESKTOP, launch, ready } from "../../e2e/support/browser.mjs";
import { COURSE, solve } from "../../e2e/support/course.mjs";
import { mouse } from "../../e2e/support/input.mjs";
import { serve } from "../../e2e/support/server.mjs";
import { FILES, emptyDirectory, run } from "./files.mjs";

const TSC = path.resolve(".tools/typescript/node_modules/.bin/tsc");

const browser = await launch();
after(() => browser.close());

// Leave only these programs on PATH.
const programs = emptyDirectory();
symlinkSync(process.execPath, path.join(programs, "node"));
for (const name of ["npm", "unzip"])
  symlinkSync(run("sh", ["-c", `command -v ${name}`]).trim(), path.join(programs, name));
process.env.PATH = programs;

async function host(t, directory) {
  const server = await serve(directory);
  t.after(server.close);
  return server.url;
}

/** Calls `use` with a page at `url`. Fails on uncaught errors and missing files. */
async function visit(url, use) {
  const page = await browser.newPage({ viewport: DESKTOP, offline: url.startsWith("file:") });
  const errors = [];
  page.on("pageerror", (error) => errors.push(String(error)));
  page.on("response", (response) => response.status() >= 400 && errors.push(response.url()));
  await page.goto(url);
  await use(page);
  await page.close();
  assert.deepEqual(errors, []);
}

/** Plays the first lesson, then waits for the report's search to find a remedy. */
async function learnAndSearch(url) {
  await visit(url, async (page) => {
    await ready(page);
    for (const step of COURSE[0].steps) {
      if (step.task) await solve(page, mouse, step);
      await mouse.press(page, page.getByTestId("lesson-next"));
    }
  });
  await visit(`${url}?scenario=paused-holder&variant=fencing%20off&page=check`, (page) =>
    page.locator("[data-testid^=remedy-][data-answer=protected]").first().waitFor(),
  );
}

function installPackage() {
  const cwd = emptyDirectory();
  writeFileSync(path.join(cwd, "package.json"), '{ "type": "module" }');
  run("npm", ["install", "--offline", "--no-audit", "--no-fund", FILES.npm], { cwd });
  return cwd;
}

test("the site works on a static server", async (t) => {
  const cwd = emptyDirectory();
  run("unzip", ["-q", FILES.site], { cwd });
  assert.match(
    readFileSync(path.join(cwd, "leaseline/THIRD-PARTY-LICENSES.txt"), "utf8"),
    /^yew v/m,
  );
  await learnAndSearch(`${await host(t, cwd)}leaseline/`);
});

test("the course works offline from a file", async () => {
  const file = path.join(emptyDirectory(), "course.html");
  cpSync(FILES.course, file);
  await learnAndSearch(pathToFileURL(file).href);
});

test("the npm package can be imported on a server", () => {
  run(
    "node",
    ["--input-type=module", "--eval", 'import { define } from "lease-timeline"; await define();'],
    { cwd: installPackage() },
  );
});

test("a TypeScript program that uses the npm package compiles and runs", async (t) => {
  const cwd = installPackage();
  cpSync("scripts/release/consumer.ts", path.join(cwd, "consumer.ts"));
  run(TSC, ["--strict", "--module", "nodenext", "--target", "es2022", "consumer.ts"], {
    cwd,
    stdio: "inherit",
  });
  writeFileSync(
    path.join(cwd, "index.html"),
    `<!doctype html>
    <link rel="icon" href="data:,">
    <script type="importmap">{ "imports": { "lease-timeline": "./node_modules/lease-timeline/index.js" } }</script>
    <script type="module" src="consumer.js"></script>`,
  );
  await visit(await host(t, cwd), async (page) => {
    // Like a bundler's development server, refuse to serve the site's directory URL.
    await page.route(
      ({ pathname }) => pathname.endsWith("/site/"),
      (route) => route.abort(),
    );
    await page.reload();
    await page
      .locator("lease-timeline[live]")
      .frameLocator("iframe")
      .getByTestId("fencing")
      .click();
    await page.waitForFunction(() => document.title === "harmful");
  });
});
