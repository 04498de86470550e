// Choosing a lock service, viewing its card and comparing all services.
import assert from "node:assert/strict";
import { readdirSync } from "node:fs";
import { test } from "node:test";
import { PHONE, useBrowser } from "./support/browser.mjs";
import { choose, outcome, period, press, select } from "./support/leaseline.mjs";

const open = useBrowser();
const cards = readdirSync("www/cards").map((file) => file.replace(".json", ""));

/** Chooses a lock service in its tab, and opens its card. */
async function openCard(page, system) {
  await select(page, "name-service");
  await choose(page, "lock-system", system);
  await press(page, "about-system");
}

test("switching lock service keeps clients and pauses and lists other changes", async (t) => {
  const page = await open(t);
  const pause = await period(page, "pause-A-1");
  await choose(page, "service", "dynamodb");
  assert.match(
    await page.getByTestId("changed").innerText(),
    /DynamoDB issues no tokens, so storage has nothing to check\./,
  );
  assert.deepEqual(await period(page, "pause-A-1"), pause);
  await press(page, "undo");
  assert.equal(await page.getByTestId("changed").count(), 0);
  assert.equal(await outcome(page, "A"), "rejected");
});

test("an unset field shows its default", async (t) => {
  const page = await open(t);
  await press(page, "new");
  await choose(page, "service", "kubernetes");
  assert.equal(await page.getByTestId("ttl").getAttribute("placeholder"), "default 15 s");
  await select(page, "name-service");
  assert.equal(await page.getByTestId("all-renew").getAttribute("placeholder"), "default 2 s");
});

test("the card describes the token, marks untested code and fits a phone", async (t) => {
  const page = await open(t, { viewport: PHONE });
  await openCard(page, "kubernetes");
  const card = page.getByTestId("system");
  const close = () => press(page, "open-writes");
  await card.getByText("or its leaseTransitions").waitFor();
  await card.getByRole("heading", { name: /^Checked against kube-apiserver \d/ }).waitFor();
  await close();
  await openCard(page, "raft-term");
  await card
    .getByText(/^Not run/)
    .first()
    .waitFor();
  await card.getByRole("tab", { name: "Python" }).click();
  await card.getByText("Not written in Python yet. In Go:").first().waitFor();
  await close();
  await openCard(page, "redis");
  await card.getByRole("heading", { name: /^Checked against Redis .* with redis-py/ }).waitFor();
  assert.equal(await card.getByText("leaseTransitions").count(), 0);
  const box = await card.boundingBox();
  assert.ok(box.x >= 0 && box.x + box.width <= PHONE.width, "it fits");
  await close();
  assert.equal(await card.count(), 0);
});

test("every lock service has a card", async (t) => {
  const page = await open(t);
  const tokens = await page.evaluate(
    async (cards) =>
      Promise.all(
        cards.map(async (item) => (await (await fetch(`cards/${item}.json`)).json()).token),
      ),
    cards,
  );
  assert.ok(
    tokens.every((text) => text.length > 3),
    tokens,
  );
  const offered = await page
    .getByTestId("service")
    .locator("option")
    .evaluateAll((all) => all.map((item) => item.value));
  assert.deepEqual([...offered].sort(), [...cards].sort());
});
