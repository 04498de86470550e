// Recovery from an internal error, and messages about what cannot be loaded, copied or saved.
import assert from "node:assert/strict";
import { test } from "node:test";
import { deflateRawSync } from "node:zlib";
import { ready, useBrowser } from "./support/browser.mjs";
import { period, press, setPauseLength, share } from "./support/leaseline.mjs";

const open = useBrowser();

test("an internal error preserves the scenario and offers a reload", async (t) => {
  const page = await open(t, { expectErrors: true });
  await press(page, "fencing");
  await setPauseLength(page, "3");
  // Make a DOM call fail once.
  await page.evaluate(() => {
    const set = Element.prototype.setAttribute;
    Element.prototype.setAttribute = function (name, value) {
      if (name !== "data-verdict") return set.call(this, name, value);
      Element.prototype.setAttribute = set;
      throw new Error("refused");
    };
  });
  await page.getByTestId("pause-length").fill("11");
  const card = page.locator(".failure");
  await card.waitFor();
  assert.match(await card.innerText(), /not in your scenario/);
  const file = await card.getByRole("link", { name: "Save the scenario" }).getAttribute("href");
  const saved = JSON.parse(decodeURIComponent(file.slice(file.indexOf(",") + 1)));
  assert.equal(saved.clients[0].pauses[0].for, "3s");
  await card.getByRole("link", { name: "Reload the page" }).click();
  await page.waitForFunction(() => document.documentElement.dataset.leaseline === "ready");
  assert.deepEqual(await period(page, "pause-A-1"), [4.2, 7.2], "the draft is there");
});

test("after an upgrade of the site, the search works and the exports suggest a reload", async (t) => {
  const page = await open(t, { query: "?page=examples", searches: true, expectErrors: true });
  await page
    .context()
    .route(/(explorer|leaseline-web)-\w+\.js|standalone\.js$/, (route) =>
      route.fulfill({ status: 404 }),
    );
  await press(page, "example-paused-holder");
  await page.locator("[data-testid=answer][data-answer=protected]").waitFor();
  await share(page, "offline");
  await page.getByTestId("share-html").click();
  await page.getByText(/Could not create the file: .* reload the page/).waitFor();
});

/** Replaces the page with a sandboxed frame that may only run scripts. */
async function mountSandbox(page, address, size) {
  await page.evaluate(
    (attributes) => {
      const frame = document.createElement("iframe");
      for (const [name, value] of Object.entries(attributes)) frame.setAttribute(name, value);
      document.body.replaceChildren(frame);
    },
    { sandbox: "allow-scripts", src: new URL(`./${address}`, page.url()).href, ...size },
  );
  const frame = await (await page.waitForSelector("iframe")).contentFrame();
  await ready(frame);
  return frame;
}

test("a sandboxed frame does not claim to have copied or saved", async (t) => {
  const page = await open(t, { expectErrors: true, isHost: true });
  const playground = await mountSandbox(page, "?scenario=paused-holder", {
    width: 1200,
    height: 900,
  });
  await press(playground, "fencing");
  assert.ok(await playground.getByTestId("unsaved").isVisible());
  await share(playground, "slides");
  assert.ok(await playground.getByTestId("download-notice").isVisible());
  await playground.getByTestId("share-download").click();
  await playground.locator("#save-status").getByText("If no file appears").waitFor();

  const exercise = {
    leaseline: 1,
    clients: [{ name: "A", steps: [{ acquire: {} }] }],
    lesson: {
      steps: [
        { say: "Who has the lock?", ask: [{ answer: "A", right: true }, { answer: "Nobody" }] },
      ],
    },
  };
  const link = deflateRawSync(JSON.stringify(exercise)).toString("base64url");
  const height = 420;
  const lesson = await mountSandbox(page, `?ui=min&workbench=0#1.${link}`, { width: 640, height });
  await press(lesson, "answer-1");
  await press(lesson, "copy-solution");
  await lesson.getByText("The browser blocked clipboard access").waitFor();
  const field = await lesson.getByTestId("solution-link").evaluate((input) => ({
    bottom: input.getBoundingClientRect().bottom,
    isSelected: input.selectionEnd - input.selectionStart === input.value.length,
  }));
  assert.ok(field.bottom <= height && field.isSelected, JSON.stringify(field));
});
