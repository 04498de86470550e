// The strip below the time axis. Native tests check its outcomes; these check that it reaches the
// worker, and that it follows the pointer and the focus.
import assert from "node:assert/strict";
import { test } from "node:test";
import { useBrowser } from "./support/browser.mjs";
import { drag, press, select } from "./support/leaseline.mjs";

const open = useBrowser({ searches: true });
const BANK = "?scenario=two-deposits";

/** Waits until the strip has this heading and is up to date, and returns its labels. */
async function stripLabels(page, heading) {
  const strip = page.locator("[data-testid=timeline] .strip:not(.is-pending)");
  await strip.filter({ hasText: heading }).waitFor();
  return (await strip.locator("text").allTextContents()).join(", ");
}

test("the strip follows the handle that is held or focused, and shows what fencing changes", async (t) => {
  const page = await open(t, { query: BANK });
  assert.match(await stripLabels(page, /If A\s*wakes/), /both deposits land.*money is lost$/);
  assert.match(
    await page.getByTestId("timeline").getAttribute("aria-label"),
    /If A wakes at another time.*money is lost/,
  );
  await press(page, "fencing");
  assert.match(
    await stripLabels(page, /If A\s*wakes/),
    /then redone, Without fencing.*money is lost$/,
  );
  await page.locator("[data-testid=timeline] .strip text").last().hover({ force: true });
  assert.match(await page.getByTestId("strip-tip").innerText(), /^Without fencing.*money is lost/);

  const pointerX = async () => (await page.getByTestId("strip-pointer").boundingBox()).x;
  const before = await pointerX();
  await drag(page, page.getByTestId("pause-A-1-end"), { x: -300, y: 0 }, async () => {
    assert.ok((await pointerX()) < before - 250);
    assert.equal(await page.locator(".strip.is-pending").count(), 0, "a drag needs no new sweep");
  });

  await page.getByTestId("control-service-ttl").first().focus();
  await stripLabels(page, /If the lease\s*ends/);
  // The pause is now too short for its start to matter, so the strip does not stay there.
  await drag(page, page.getByTestId("pause-A-1-body"), { x: -30, y: 0 }, () =>
    stripLabels(page, /If A’s\s*pause\s*starts/),
  );
  await stripLabels(page, /If A\s*wakes/);
  await select(page, "pause-A-1-body");
  assert.match(await page.getByTestId("effect").innerText(), /^The pause made /);
});

test("an embed has the strip only on request", async (t) => {
  const plain = await open(t, { query: `${BANK}&ui=min` });
  assert.equal(await plain.getByTestId("strip").count(), 0);
  const page = await open(t, { query: `${BANK}&ui=min&strip=1` });
  assert.match(await stripLabels(page, /If A\s*wakes/), /money is lost/);
});
