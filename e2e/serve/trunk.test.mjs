// Starts plain `trunk serve`, with whichever Trunk is on PATH, and uses the page that it serves.
// The weekly workflow runs this with the newest Trunk. It edits a source file, so it works in a clone
// of the last commit.
//
//   node --test e2e/serve/trunk.test.mjs
import assert from "node:assert/strict";
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { appendFileSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { createInterface } from "node:readline";
import { test } from "node:test";
import { DESKTOP, launch, ready } from "../support/browser.mjs";
import { mouse } from "../support/input.mjs";
import { press, verdict } from "../support/leaseline.mjs";

const HOME = "http://127.0.0.1:8080/";

/** For the steps that wait for the compiler. */
const BUILD = { timeout: 30 * 60_000 };

/** Resolves when Trunk prints its address, which it does after the first build. */
function listening(trunk) {
  return new Promise((resolve, reject) => {
    trunk.on("error", reject);
    trunk.on("exit", (code) => reject(new Error(`trunk exited with code ${code}`)));
    createInterface(trunk.stdout).on("line", (line) => {
      console.log(line);
      if (line.includes(HOME)) resolve();
    });
  });
}

test("trunk serve gives a working page, adds the chapter, and reloads after an edit", async (t) => {
  const browser = await launch();
  t.after(() => browser.close());

  const clone = mkdtempSync(path.join(tmpdir(), "leaseline-clone-"));
  execFileSync("git", ["clone", "--quiet", ".", clone]);
  const trunk = spawn("trunk", ["serve"], { cwd: clone, stdio: ["ignore", "pipe", "inherit"] });
  t.after(async () => {
    if (trunk.kill()) await once(trunk, "close");
    rmSync(clone, { recursive: true });
  });
  await listening(trunk);

  const page = await browser.newPage({ viewport: DESKTOP });
  await page.goto(`${HOME}?scenario=two-deposits`);
  await ready(page);
  assert.equal(await verdict(page), "harmful");
  await mouse.shift(page, page.getByTestId("pause-A-1-end"), -11);
  assert.equal(await verdict(page), "harmless");
  await press(page, "fencing");
  await page.locator("[data-testid=answer][data-answer=protected]").waitFor();

  const chapter = await browser.newPage();
  await chapter.goto(`${HOME}chapter.html`);
  await chapter.locator("lease-timeline").first().waitFor(BUILD);

  const reloaded = page.waitForEvent("load", BUILD);
  appendFileSync(path.join(clone, "src/main.rs"), "// An edit.\n");
  await reloaded;
  await ready(page);
});
