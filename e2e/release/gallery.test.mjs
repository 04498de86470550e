// The labels of the whole gallery, as the browser renders them. ../labels.test.mjs checks a sample.
import assert from "node:assert/strict";
import { test } from "node:test";
import { PHONE, useBrowser } from "../support/browser.mjs";
import { galleryDefects, LAPTOP } from "../support/layout.mjs";

const open = useBrowser();

for (const [size, viewport] of Object.entries({ laptop: LAPTOP, phone: PHONE })) {
  test(`no label of the gallery overlaps or is clipped on a ${size}`, async (t) => {
    const page = await open(t, { query: "?page=examples", viewport, reducedMotion: "reduce" });
    const links = await page
      .locator("[data-testid^=example-]")
      .evaluateAll((cards) => cards.map(({ search }) => search));
    // The incidents' links have a fragment instead.
    const scenarios = links
      .filter(Boolean)
      .map((search) => new URLSearchParams(search).get("scenario"));
    assert.ok(scenarios.includes("leader-paused"));
    assert.deepEqual(await galleryDefects(page, scenarios), []);
  });
}
