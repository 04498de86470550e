// A translator changes the DOM behind Yew's back, which only a browser can show.
import assert from "node:assert/strict";
import { test } from "node:test";
import { idle, useBrowser } from "./support/browser.mjs";
import { COURSE, solve } from "./support/course.mjs";
import { mouse } from "./support/input.mjs";
import { choose, drag, press } from "./support/leaseline.mjs";

const open = useBrowser();

/** Translates into capitals. Like Chrome, it merges adjacent text nodes into one <font>. */
function translate() {
  for (const parent of document.querySelectorAll("#app *")) {
    if (!parent.translate || parent.closest("font, select, style, textarea")) continue;
    let font = null;
    for (const child of [...parent.childNodes]) {
      if (child.nodeType !== Node.TEXT_NODE) {
        font = null;
      } else if (child.data) {
        font ??= parent.insertBefore(document.createElement("font"), child);
        font.append(child.data.toUpperCase());
        child.remove();
      }
    }
  }
}

/** Plays `actions` without and with the translator, and compares the text of `region` after each. */
async function compare(t, { region = "#app", ...options }, actions) {
  const plays = [];
  for (const isTranslated of [false, true]) {
    const page = await open(t, options);
    const interfere = () => isTranslated && page.evaluate(translate);
    const texts = [];
    for (const action of actions) {
      await interfere();
      await action(page, interfere);
      await idle(page);
      texts.push((await page.locator(region).first().textContent()).toUpperCase());
    }
    assert.equal((await page.locator("font").count()) > 0, isTranslated);
    plays.push(texts);
  }
  assert.deepEqual(plays[1], plays[0]);
}

test("a translated lesson stays current", (t) =>
  compare(t, { query: "?lesson=two-holders" }, [
    (page) => solve(page, mouse, COURSE[0].steps[0]),
    (page) => press(page, "lesson-next"),
    (page) => solve(page, mouse, COURSE[0].steps[1]),
  ]));

test("a translated playground stays current, even during a drag or typing", (t) =>
  compare(t, { query: "?scenario=two-deposits&code=1" }, [
    (page, interfere) =>
      drag(page, page.getByTestId("pause-A-1-end"), { x: -300, y: 0 }, interfere),
    (page) => press(page, "fencing"),
    (page) => choose(page, "on_loss", "restart"),
    (page) => press(page, "renewal"),
    async (page, interfere) => {
      await page.getByTestId("client-renews").focus();
      for (const key of ["ControlOrMeta+a", "2", ".", "5", "Enter"]) {
        await page.keyboard.press(key);
        await interfere();
      }
      assert.equal(await page.getByTestId("client-renews").inputValue(), "2.5");
    },
    (page) => press(page, "fencing"),
    (page) => press(page, "undo"),
  ]));

test("a translated report stops saying Protected when the check is gone", (t) => {
  const region = "[data-testid=results][aria-busy=false] section[data-answer]";
  return compare(t, { query: "?scenario=two-deposits", searches: true, region }, [
    async (page) => {
      await press(page, "fencing");
      await page.getByRole("link", { name: "Check my design" }).first().click();
      await page.locator(`${region}[data-answer=protected]`).waitFor();
    },
    async (page) => {
      await press(page, "undo");
      await page.locator(`${region}:not([data-answer=protected])`).first().waitFor();
    },
  ]);
});
