// What is grabbed is what moves. Native tests check the hit test on generated runs. These check that
// the browser's cursor, focus and touches agree with it, at the places where things are painted.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { isDeepStrictEqual } from "node:util";
import { idle, useBrowser } from "./support/browser.mjs";
import { mouse, swipe, touch } from "./support/input.mjs";
import { deselect, paste, pointAt, press, verdict } from "./support/leaseline.mjs";

const open = useBrowser();
const BANK = "?scenario=two-deposits";

function gallery(name) {
  const file = JSON.parse(readFileSync(`scenarios/${name}.json`, "utf8"));
  return { ...file, expect: undefined, variants: undefined };
}

function crowdedBank() {
  const bank = gallery("two-deposits");
  const { steps } = bank.clients[1];
  bank.until = "40s";
  bank.clients.push(
    { name: "C", starts: "4s", steps, pauses: [{ at: "16s", for: "4s" }] },
    { name: "D", starts: "5s", steps },
    { name: "E", starts: "6s", steps },
  );
  bank.faults = [
    { at: "8s", crash: { process: "D" } },
    { at: "9s", for: "6s", partition: "E" },
    { delay: { message: "B.write#1", by: "2s" } },
  ];
  return bank;
}

/** Returns the scenario on display, from its saved draft. */
const scenarioOf = (page) =>
  page.evaluate(() => {
    const { scenario, base } = JSON.parse(history.state).draft;
    return scenario ?? base;
  });

/** Returns the middle of every arrow, token, label and handle, as `{ kind, name, x, y }`. */
function targetsIn(svg) {
  const selectors = {
    arrow: "[data-testid^=message-] > path:first-of-type",
    token: ".tag",
    label: ":not(.tag, .strip, .strip *) > text:not(.t-number)",
    handle: ".handle > rect, .grip > .hit, .knob-body",
  };
  return Object.entries(selectors).flatMap(([kind, selector]) =>
    [...svg.querySelectorAll(selector)].map((element) => {
      const { x, y, width, height } = element.getBoundingClientRect();
      const name = element.textContent || element.closest("[data-testid]").dataset.testid;
      return { kind, name, x: x + width / 2, y: y + height / 2 };
    }),
  );
}

/** Names what differs between two scenarios, one entry for each thing that a user could grab. */
function changes(before, after) {
  const found = [];
  const compare = (name, one, other) => isDeepStrictEqual(one, other) || found.push(name);
  const compareLists = (name, one = [], other = []) => {
    if (one.length < other.length) found.push(`new ${name}`);
    else for (const [index, item] of one.entries()) compare(name, item, other[index]);
  };
  const processes = (scenario) => [...scenario.clients, ...(scenario.group?.replicas ?? [])];
  const settings = ({ service, resources, network, group }) => [
    service,
    resources,
    network,
    { ...group, replicas: null },
  ];

  for (const [index, old] of processes(before).entries()) {
    const now = processes(after)[index];
    compareLists("pause", old.pauses, now.pauses);
    compare("program", [old.starts, old.steps], [now.starts, now.steps]);
    compare("setting", old.clock, now.clock);
  }
  compareLists("fault", before.faults, after.faults);
  compare("setting", settings(before), settings(after));
  return found;
}

/** The changes that each cursor promises. A new pause merges with one that it reaches. */
const PROMISES = {
  crosshair: ["new pause", "pause"],
  grab: ["pause", "fault"],
  "ew-resize": ["pause", "program", "fault", "new fault", "setting"],
};

/** Drags from one target, checks the result against its cursor, and undoes it. */
async function checkDrag(page, input, target, distance) {
  const where = `${target.kind} "${target.name}"`;
  const before = await scenarioOf(page);
  await page.mouse.move(target.x, target.y);
  const cursor = await page.evaluate(
    ({ x, y }) => getComputedStyle(document.elementFromPoint(x, y)).cursor,
    target,
  );

  const held = () => page.evaluate(() => document.activeElement.ariaValueNow);
  const from = { x: target.x, y: target.y };
  const pointer = await input.hold(page, from);
  const pressedAt = await held();
  for (const part of [0.5, 1]) await pointer.move({ x: from.x + distance * part, y: from.y });
  await idle(page);
  const movedTo = await held();
  await pointer.release();
  await idle(page);

  const after = await scenarioOf(page);
  const changed = changes(before, after);
  // A finger has no cursor, and a wider reach: beside a line or an arrow, it takes that.
  const isLoose = input === touch && target.kind !== "handle";
  const promised = isLoose ? Object.values(PROMISES).flat() : (PROMISES[cursor] ?? []);
  const isKept = changed.length <= 1 && changed.every((it) => promised.includes(it));
  assert.ok(isKept, `${where}, under the cursor "${cursor}", changed: ${changed}`);
  if (pressedAt !== null && movedTo !== null) {
    assert.ok((movedTo - pressedAt) * distance >= 0, `${where}: ${pressedAt} became ${movedTo}`);
  }

  if (isDeepStrictEqual(before, after)) return false;
  await page.keyboard.press("Control+z");
  await idle(page);
  assert.deepEqual(await scenarioOf(page), before, `${where} is one undo step`);
  return true;
}

for (const [name, scenario] of [
  ["two clients", gallery("two-deposits")],
  ["five clients with five faults", crowdedBank()],
  ["a Raft group", gallery("old-leader")],
]) {
  for (const [method, input, distance] of [
    ["mouse", mouse, -40],
    ["touch", touch, 40],
  ]) {
    test(`in a run of ${name}, each drag by ${method} changes only what it promised`, async (t) => {
      const page = await open(t, { hasTouch: input === touch });
      await paste(page, JSON.stringify(scenario));
      const kindsThatMoved = new Set();
      for (const target of await page.getByTestId("timeline").evaluate(targetsIn)) {
        if (await checkDrag(page, input, target, distance)) kindsThatMoved.add(target.kind);
        await deselect(page);
      }
      for (const kind of ["arrow", "label", "handle"]) assert.ok(kindsThatMoved.has(kind), kind);
    });
  }
}

for (const [method, input] of Object.entries({ mouse, touch })) {
  test(`a drag by ${method} from the foot of a write pauses just before it`, async (t) => {
    const page = await open(t, { hasTouch: input === touch });
    const bank = { ...gallery("two-deposits"), until: undefined };
    bank.clients[0].pauses = [];
    for (const offset of [-6, 0, 6]) {
      await paste(page, JSON.stringify(bank));
      const foot = await pointAt(page, "A", 2.9);
      const end = await pointAt(page, "A", 11);
      const pointer = await input.hold(page, { ...foot, x: foot.x + offset });
      await pointer.move(end);
      await page.getByText("just before the write", { exact: true }).waitFor();
      await pointer.release();
      await idle(page);
      assert.equal((await scenarioOf(page)).clients[0].pauses[0].after, "work#2");

      // The axis grows, but not under a mouse.
      const hasRefitted = async () => {
        const { x, width } = await page.getByTestId("pause-A-1").boundingBox();
        return x + width < end.x - 20;
      };
      assert.equal(await hasRefitted(), input === touch);
      await page.mouse.move(0, 0);
      await idle(page);
      assert.ok(await hasRefitted());
    }
  });
}

test("a finger leaves the playhead's mode by its button", async (t) => {
  const page = await open(t, { query: BANK, hasTouch: true });
  const exit = page.getByTestId("exit-playhead");
  assert.equal(await exit.count(), 0);
  await touch.press(page, page.getByTestId("time-axis"));
  await touch.press(page, exit);
  assert.equal(await exit.count(), 0);
  assert.equal(await verdict(page), "harmful");
});

test("a click on the first balance edits it, and Delete on a name removes the client", async (t) => {
  const page = await open(t, { query: BANK });
  const balance = await page.locator(".t-value", { hasText: "$100" }).boundingBox();
  await mouse.pressAt(page, { x: balance.x + 10, y: balance.y + balance.height / 2 });
  await page.locator("[data-testid=resource-initial]:focus").waitFor();
  await press(page, "name-B");
  await page.keyboard.press("Delete");
  await idle(page);
  assert.equal(await page.getByTestId("lane-B").count(), 0);
});

test("in a lesson, a tap on a row moves its handle, and a swipe up changes nothing", async (t) => {
  const query = "?lesson=two-holders&step=3";
  const page = await open(t, { query, hasTouch: true, reducedMotion: "reduce" });
  const knob = page.locator(".knob").first();
  const value = () => knob.getAttribute("aria-valuenow").then(Number);
  const before = await value();
  const box = await knob.locator(".knob-body").boundingBox();
  const beside = { x: box.x + 150, y: box.y + box.height / 2 };
  await swipe(page, beside, { x: 0, y: -80 });
  assert.equal(await value(), before);
  await touch.pressAt(page, beside);
  assert.ok((await value()) > before);
});
