// Tests www/embed.js against a stub frame. frame.test.mjs covers the real page.
import assert from "node:assert/strict";
import { createServer } from "node:http";
import { readFile } from "node:fs/promises";
import { after, before, test } from "node:test";
import { gzipSync } from "node:zlib";
import { launch } from "./support/browser.mjs";

const SCRIPT = await readFile(new URL("../www/embed.js", import.meta.url));
const POLICY = "default-src 'self'; style-src 'none'; img-src 'self' data:";
const PLACEHOLDER = `<a href="./"><img alt="still" width="40" height="30" src="data:image/svg+xml,%3Csvg xmlns='http://www.w3.org/2000/svg'/%3E"></a>`;
// A frame that records its messages, answers a ping, and can send anything.
const FRAME = `<!doctype html><title>frame</title><script>
  const received = window.received = [];
  window.send = (message) => parent.postMessage(message, "*");
  addEventListener("message", ({ data }) => {
    received.push(data.leaseline);
    if (data.leaseline.type === "ping") send({ leaseline: { v: 1, type: "pong" } });
  });
</script>`;

const figure = (title) => `<svg xmlns="http://www.w3.org/2000/svg" width="400" height="200">
  <metadata id="leaseline">${JSON.stringify({ title })}</metadata></svg>`;

const shared = {};

before(async () => {
  shared.bodies = new Map();
  shared.server = createServer((request, response) => {
    const { pathname } = new URL(request.url, "http://localhost");
    const send = (type, body, headers = {}) => {
      response.writeHead(200, { "content-type": type, ...headers });
      response.end(body);
    };
    if (pathname === "/v1/embed.js") return send("text/javascript", SCRIPT);
    if (pathname === "/favicon.ico") return response.writeHead(204).end();
    if (pathname.endsWith(".svg")) return send("image/svg+xml", figure(pathname));
    if (request.url.includes("=missing")) return send("text/html", "<title>Other</title>");
    if (pathname === "/v1/frame.html") return send("text/html", FRAME);
    const body = shared.bodies.get(pathname);
    if (body === undefined) return response.writeHead(404).end();
    send("text/html", body, { "content-security-policy": POLICY });
  });
  await new Promise((resolve) => shared.server.listen(0, "127.0.0.1", resolve));
  shared.url = `http://127.0.0.1:${shared.server.address().port}`;
  shared.browser = await launch();
});

after(async () => {
  await shared.browser?.close();
  shared.server?.close();
  shared.server?.closeAllConnections();
});

/** Opens a host page with the given body. */
async function openHost(t, body, { html = "", ...context } = {}) {
  const name = `/host-${shared.bodies.size}.html`;
  shared.bodies.set(
    name,
    `<!doctype html><html lang="en" ${html}><title>notes</title><script src="/v1/embed.js"></script>
    <body>${body}</body></html>`,
  );
  const browserContext = await shared.browser.newContext(context);
  const page = await browserContext.newPage();
  const errors = [];
  page.on("pageerror", (error) => errors.push(String(error)));
  page.on("console", (message) => {
    if (message.type() === "error") errors.push(message.text());
  });
  t.after(async () => {
    await browserContext.close();
    assert.deepEqual(errors, []);
  });
  await page.goto(shared.url + name);
  return page;
}

/** Waits until the element is live and returns its frame. */
async function liveFrame(page, element = "lease-timeline") {
  await page.waitForFunction((name) => document.querySelector(name).hasAttribute("live"), element);
  const frame = await page.evaluateHandle(
    (name) => document.querySelector(name).shadowRoot.querySelector("iframe"),
    element,
  );
  return (await frame.asElement()).contentFrame();
}

const height = (page) =>
  page.evaluate(
    () => document.querySelector("lease-timeline").shadowRoot.querySelector("iframe").offsetHeight,
  );

/** Posts a message from the frame, and returns once the host page has handled it. */
async function postFromFrame(page, frame, payload) {
  // Messages arrive in order, so a second one shows that the first has been handled.
  await page.evaluate(() => {
    window.handled = new Promise((resolve) =>
      addEventListener("message", ({ data }) => data === "done" && resolve()),
    );
  });
  await frame.evaluate((data) => [data, "done"].forEach(window.send), payload);
  await page.evaluate(() => window.handled);
}

test("embed.js is at most 10 kB gzipped", () => {
  const size = gzipSync(SCRIPT, { level: 9 }).length;
  console.log(`embed.js: ${size} bytes gzipped`);
  assert.ok(size <= 10_000);
});

test("each attribute can be set as React sets it, and reaches the frame", async (t) => {
  const page = await openHost(t, "");
  const query =
    "scenario=a&variant=b+c&lesson=d&step=2&ui=none&edit=0&view=simple&strip=1&tokens=1&code=1&controls=fencing&t=0s&workbench=0&theme=dark";
  const settings = Object.fromEntries(new URLSearchParams(query));
  const others = { src: "#1.abc", height: 300, label: "Mine", loading: "eager", autoplay: "" };
  await page.evaluate(
    (props) => {
      const element = document.createElement("lease-timeline");
      for (const [name, value] of Object.entries(props)) {
        if (name in element) Object.assign(element, { [name]: value });
        else element.setAttribute(name, value);
      }
      document.body.append(element);
    },
    { ...settings, ...others },
  );
  assert.equal((await liveFrame(page)).url(), `${shared.url}/v1/frame.html?${query}#1.abc`);
  assert.equal((await page.getByTitle("Mine").boundingBox()).height, 300);

  await page.evaluate(() => {
    const element = document.querySelector("lease-timeline");
    element.setAttribute("height", 400);
    element.removeAttribute("edit");
    element.edit = false;
  });
  assert.match((await liveFrame(page)).url(), /&edit=0&/);
  assert.equal(await height(page), 400);
});

test("a figure that needs more room stays a picture, unless it is alone on its line", async (t) => {
  const image = (more) => `<img src="a.leaseline.svg" width="48%" ${more}>`;
  for (const [body, isLive] of [
    [`<details><h1>Closed</h1></details>${image("")}`, true],
    [`${image("")} <img src="b.svg" width="48%">`, false],
    [`${image('align="right"')} Text`, false],
  ]) {
    const page = await openHost(t, `<main>${body}</main>`);
    const frame = await liveFrame(page);
    const { width } = await page.locator("iframe").boundingBox();
    await postFromFrame(page, frame, { leaseline: { v: 1, type: "resize", width, height: 700 } });
    assert.equal(await page.locator("main > img").first().isHidden(), isLive, body);
    assert.equal((await height(page)) === 700, isLive, body);
  }
});

test("no src can run a script, or make the element throw", async (t) => {
  const sources = [
    "javascript:parent.ran=1//#1.x",
    "data:text/html,#1.x",
    "http://[#1.x",
    "/a#1.x",
  ];
  const element = (src) => `<lease-timeline loading="eager" src="${src}"></lease-timeline>`;
  const page = await openHost(t, sources.map(element).join(""));
  const urls = await page
    .locator("iframe")
    .evaluateAll((frames) => frames.map(({ src }) => src.split("?")[0]));
  assert.deepEqual(urls, Array(sources.length).fill(`${shared.url}/v1/frame.html`));
});

test("a figure's image stays in its place, and the element follows it", async (t) => {
  const image = (name) => `<img src="${name}.leaseline.svg" width="320">`;
  const page = await openHost(
    t,
    `<p id="notes" align="center">${image("a")}</p><div contenteditable>${image("draft")}</div>`,
  );
  const picture = page.locator("#notes > img");
  const first = (await liveFrame(page)).url();
  assert.deepEqual(await page.locator("iframe").boundingBox(), await picture.boundingBox());
  assert.equal(await page.locator("[contenteditable] > *").count(), 1);

  await picture.evaluate((image) => (image.hidden = true));
  await page.locator("iframe").waitFor({ state: "hidden" });
  await picture.evaluate((image) => {
    image.hidden = false;
    image.style.marginLeft = "200px";
  });
  await page.locator("iframe").waitFor();
  assert.deepEqual(await page.locator("iframe").boundingBox(), await picture.boundingBox());

  await picture.evaluate((image) => (image.src = "b.leaseline.svg"));
  await page.locator(`[live] iframe:not([src="${first}"])`).waitFor();
  await picture.evaluate((image) => window.notes.removeChild(image));
  await page.locator("lease-timeline").waitFor({ state: "detached" });
});

test("a figure in a grid takes no cell, and moves with the text above it", async (t) => {
  const page = await openHost(
    t,
    `<textarea id="above"></textarea><figure id="grid"><img src="a.leaseline.svg"><i>Caption</i></figure>`,
  );
  await liveFrame(page);
  await page.evaluate(() => (window.grid.style.cssText = "display: grid; grid: auto / 3fr 1fr"));
  await page.evaluate(
    () => new Promise((resolve) => requestAnimationFrame(() => requestAnimationFrame(resolve))),
  );
  const picture = await page.locator("#grid > img").boundingBox();
  assert.equal(picture.x, (await page.locator("#grid").boundingBox()).x);
  assert.deepEqual(await page.locator("iframe").boundingBox(), picture);

  // No observer reports this change.
  await page.evaluate(() => (window.above.rows = 10));
  assert.deepEqual(
    await page.locator("iframe").boundingBox(),
    await page.locator("#grid > img").boundingBox(),
  );
});

test("a figure in a flexbox is cut off by the box that it scrolls in", async (t) => {
  const page = await openHost(
    t,
    `<textarea rows="10"></textarea>
    <div id="box"><p id="row"><img src="a.leaseline.svg"><i>Caption</i></p></div>`,
  );
  await liveFrame(page);
  await page.evaluate(async () => {
    window.row.style.display = "flex";
    window.box.style.cssText = "overflow: auto; height: 100px";
    window.box.scrollTop = 100;
    await new Promise((resolve) => requestAnimationFrame(() => requestAnimationFrame(resolve)));
  });
  const { x, y } = await page.locator("#box").boundingBox();
  const tagAt = (point) =>
    page.evaluate(({ x, y }) => document.elementFromPoint(x, y).localName, point);
  assert.equal(await tagAt({ x: x + 20, y: y + 20 }), "lease-timeline");
  assert.equal(await tagAt({ x: x + 20, y: y - 20 }), "textarea");
});

test("the placeholder shows until the frame responds, and in print", async (t) => {
  const page = await openHost(
    t,
    `<lease-timeline scenario="x" loading="touch">${PLACEHOLDER}</lease-timeline>`,
  );
  const placeholder = page.getByAltText("still");
  assert.ok(await placeholder.isVisible());
  assert.equal(page.frames().length, 1, "it waits to be touched");
  await placeholder.hover();
  await liveFrame(page);
  assert.ok(!(await placeholder.isVisible()));
  await page.emulateMedia({ media: "print" });
  assert.ok(await placeholder.isVisible());
});

test("the placeholder and its link show without JavaScript", async (t) => {
  const page = await openHost(t, `<lease-timeline scenario="x">${PLACEHOLDER}</lease-timeline>`, {
    javaScriptEnabled: false,
  });
  assert.ok(await page.getByAltText("still").isVisible());
  assert.ok(await page.getByRole("link").isVisible());
});

test("offscreen frames load lazily", async (t) => {
  const gap = `<svg width="10" height="9000"></svg>`;
  const page = await openHost(
    t,
    `${gap}<lease-timeline scenario="x">${PLACEHOLDER}</lease-timeline>`,
  );
  await page.evaluate(
    () => new Promise((resolve) => requestAnimationFrame(() => requestAnimationFrame(resolve))),
  );
  assert.equal(page.frames().length, 1);
  await page.evaluate(() => document.querySelector("lease-timeline").scrollIntoView());
  await liveFrame(page);
});

test("the height is clamped and only follows valid messages from the frame", async (t) => {
  const page = await openHost(t, `<lease-timeline scenario="x" loading="eager"></lease-timeline>`);
  const frame = await liveFrame(page);
  const resize = (height, v = 1) =>
    postFromFrame(page, frame, { leaseline: { v, type: "resize", height } });
  for (const [payload, expected] of [
    [640, 640],
    [5, 120],
    [99_999, 2000],
    [333.2, 334],
  ]) {
    await resize(payload);
    assert.equal(await height(page), expected);
  }
  for (const [payload, v] of [
    ["500", 1],
    [null, 1],
    [Number.NaN, 1],
    [Infinity, 1],
    [500, 2],
  ]) {
    await resize(payload, v);
    assert.equal(await height(page), 334, `${payload}, version ${v}`);
  }
  for (const payload of [null, 7, "resize", {}, { leaseline: null }, { leaseline: { v: 1 } }])
    await postFromFrame(page, frame, payload);
  // The same message from the page itself must have no effect.
  await page.evaluate(() =>
    window.postMessage({ leaseline: { v: 1, type: "resize", height: 700 } }, "*"),
  );
  await postFromFrame(page, frame, {});
  assert.equal(await height(page), 334);
});

test("only well-formed change messages dispatch an event", async (t) => {
  const page = await openHost(t, `<lease-timeline scenario="x" loading="eager"></lease-timeline>`);
  const frame = await liveFrame(page);
  await page.evaluate(() => {
    window.changes = [];
    document.addEventListener("leaseline-change", ({ detail }) => window.changes.push(detail));
  });
  const change = (fields) =>
    postFromFrame(page, frame, { leaseline: { v: 1, type: "change", ...fields } });
  await change({ verdict: "harmful", findings: ["overlap", 7, "stale-write-accepted"] });
  await change({ verdict: 3, findings: [] });
  await change({ verdict: "harmless" });
  assert.deepEqual(await page.evaluate(() => window.changes), [
    { verdict: "harmful", findings: ["overlap", "stale-write-accepted"] },
  ]);
});

test("the theme follows the color of the page's text, whatever the system prefers", async (t) => {
  const page = await openHost(t, `<lease-timeline scenario="x" loading="eager"></lease-timeline>`, {
    colorScheme: "dark",
  });
  const frame = await liveFrame(page);
  assert.equal(new URL(frame.url()).searchParams.get("theme"), "light");
  for (const [color, theme] of [
    ["#eee", "dark"],
    ["rgba(0, 0, 0, 0.87)", "light"],
    ["oklch(0.9 0.02 250)", "dark"],
  ]) {
    await page.evaluate((color) => (document.body.style.color = color), color);
    await frame.waitForFunction((theme) => window.received.at(-1).theme === theme, theme);
  }
});

test("a reserved height changes only if the figure is in use or would be unreadable", async (t) => {
  const page = await openHost(
    t,
    `<lease-timeline scenario="x" height="400" loading="eager"></lease-timeline>`,
  );
  const frame = await liveFrame(page);
  const resize = async (wanted) => {
    await postFromFrame(page, frame, { leaseline: { v: 1, type: "resize", height: wanted } });
    return height(page);
  };
  assert.deepEqual([await resize(300), await resize(450), await resize(700)], [400, 400, 700]);
  await page.locator("lease-timeline").click();
  assert.equal(await resize(750), 750);
});

test("a failure keeps the picture, and says what to do", async (t) => {
  const page = await openHost(
    t,
    `<lease-timeline scenario="missing" label="still" loading="eager"></lease-timeline>`,
  );
  await page.getByRole("button", { name: "Try again" }).waitFor();
  assert.match(await page.getByRole("status").innerText(), /could not load/);
  assert.ok(await page.getByAltText("still").isVisible());
});
