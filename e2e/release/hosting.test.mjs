// Static hosting: the content security policy, link previews and versioned directories.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { test } from "node:test";
import { fileURLToPath } from "node:url";
import {
  setPreviewUrls,
  injectGallery,
  addContentSecurityPolicy,
  writeStandaloneManifest,
} from "../../scripts/hosting.mjs";
import { SITE } from "../support/server.mjs";

const ASSEMBLER = fileURLToPath(new URL("../../scripts/site.mjs", import.meta.url));

test("the policy allows inline scripts by hash only", () => {
  const inlineScript = "import init from './a.js'; init();";
  const page = `<head><meta charset="utf-8"><script type="module">${inlineScript}</script><script src="b.js"></script></head>`;
  const policy = /content="([^"]*)"/.exec(addContentSecurityPolicy(page))[1];
  const hash = createHash("sha256").update(inlineScript).digest("base64");
  assert.ok(policy.includes(`script-src 'self' 'wasm-unsafe-eval' 'sha256-${hash}';`), policy);
  assert.equal(policy.match(/sha256-/g).length, 1);
  assert.ok(policy.startsWith("default-src 'none'"));
  assert.doesNotMatch(policy.replace(/style-src [^;]*;/, ""), /unsafe-inline/);
  assert.doesNotMatch(policy, /'unsafe-eval'|\*|https?:/);
  assert.throws(() => addContentSecurityPolicy("<head></head>"), /charset/);
});

test("the policy allows the reload script of trunk serve", () => {
  const reload = "const address = '{{__TRUNK_ADDRESS__}}';";
  const policy = /content="([^"]*)"/.exec(
    addContentSecurityPolicy(`<meta charset="utf-8"><script>${reload}</script>`),
  )[1];
  // If there is a hash, browsers ignore 'unsafe-inline'.
  assert.match(policy, /script-src 'self' 'wasm-unsafe-eval' 'unsafe-inline';/);
});

test("a gallery title cannot close the inline script", () => {
  const html = injectGallery("<script>const g = {/* gallery */};</script>", {
    x: { title: "</script>$&", pictures: {} },
  });
  assert.equal(
    html,
    '<script>const g = {"x":{"title":"\\u003c/script>$&","pictures":{}}};</script>',
  );
  assert.throws(() => injectGallery("", {}), /gallery/);
});

test("preview URLs are absolute when the home URL is known", () => {
  const html = '<meta property="og:image" content="preview.png">';
  assert.equal(setPreviewUrls(html, undefined), html);
  assert.match(
    setPreviewUrls(html, "https://a.example/v1/"),
    /og:url" content="https:\/\/a\.example\/v1\/"[\s\S]*og:image" content="https:\/\/a\.example\/v1\/preview\.png"/,
  );
  assert.throws(() => setPreviewUrls(html, "https://a.example/v1"), /end in \//);
});

test("the link preview and the touch icon exist and have their declared sizes", () => {
  const html = readFileSync(path.join(SITE, "index.html"), "utf8");
  const meta = (name) => new RegExp(`property="og:${name}" content="([^"]+)"`).exec(html)[1];
  /** Reads the dimensions from a PNG header. */
  const size = (file) => {
    const bytes = readFileSync(path.join(SITE, file));
    assert.equal(bytes.toString("latin1", 1, 4), "PNG", file);
    assert.ok(bytes.length < 200_000, `${file} has ${bytes.length} bytes`);
    return `${bytes.readUInt32BE(16)}x${bytes.readUInt32BE(20)}`;
  };
  assert.ok(meta("title") && meta("description"));
  assert.equal(
    size(path.posix.basename(meta("image"))),
    `${meta("image:width")}x${meta("image:height")}`,
  );
  assert.equal(size(/rel="apple-touch-icon" href="([^"]+)"/.exec(html)[1]), "192x192");
});

function temporaryDirectory(t) {
  const dir = mkdtempSync(path.join(tmpdir(), "leaseline-site-"));
  t.after(() => rmSync(dir, { recursive: true }));
  return dir;
}

/** Writes the files of a small build, and returns its page as Trunk would write it. */
function writeBuild(dir, { bindings, wasm }) {
  for (const name of [bindings, wasm, "icon-1.svg", "page-2.css", "slides.js", "standalone.js"]) {
    writeFileSync(path.join(dir, name), "");
  }
  const [, pattern] = /^pattern_script = "(.*)"/m.exec(readFileSync("Trunk.toml", "utf8"));
  const startup = pattern.replace("{js}", bindings).replace("{wasm}", wasm);
  return `<link rel="icon" href="./icon-1.svg"/><link href="./page-2.css" rel="stylesheet"/>${startup}`;
}

test("the bindings and the module are told apart, whichever hash sorts first", (t) => {
  for (const wasm of [
    "leaseline-web-1_bg.wasm",
    "leaseline-web-5_bg.wasm",
    "leaseline-web-9_bg.wasm",
  ]) {
    const dir = temporaryDirectory(t);
    const bindings = "leaseline-web-5.js";
    writeStandaloneManifest(dir, writeBuild(dir, { bindings, wasm }), { isRelease: false });
    const manifest = JSON.parse(readFileSync(path.join(dir, "standalone.json"), "utf8"));
    assert.equal(manifest.bindings, bindings);
    assert.equal(manifest.wasm, wasm);
    assert.deepEqual(manifest.styles, ["page-2.css"]);
  }
});

test("a build that refers to a missing file fails, and names the file", (t) => {
  for (const name of ["app.js", "app.wasm", "page-2.css"]) {
    const dir = temporaryDirectory(t);
    writeFileSync(
      path.join(dir, "index.html"),
      writeBuild(dir, { bindings: "app.js", wasm: "app.wasm" }),
    );
    rmSync(path.join(dir, name));
    const options = { env: { TRUNK_STAGING_DIR: dir }, stdio: "pipe" };
    const runHook = () => execFileSync(process.execPath, ["scripts/first-paint.mjs"], options);
    assert.throws(runHook, new RegExp(`lacks: ${name}`));
  }
});

test("publishing a version preserves older ones and redirects the root", (t) => {
  const dir = temporaryDirectory(t);
  const build = (name, text) => {
    mkdirSync(path.join(dir, name, "pictures"), { recursive: true });
    writeFileSync(path.join(dir, name, "index.html"), text);
    writeFileSync(path.join(dir, name, "pictures", "x.svg"), text);
    writeFileSync(path.join(dir, name, ".trunk-lock"), "");
    return path.join(dir, name);
  };
  const site = (name) => path.join(dir, name);
  const assemble = (...args) =>
    execFileSync(process.execPath, [ASSEMBLER, ...args], { encoding: "utf8", stdio: "pipe" });
  const [one, two] = [build("v1", "first \0 bytes"), build("v2", "second")];
  assemble(site("before"), "v1", one);
  assemble(site("after"), "v2", one, two);
  for (const file of ["index.html", "pictures/x.svg"]) {
    const read = (which) => readFileSync(path.join(site(which), "v1", file));
    assert.deepEqual(read("after"), read("before"));
  }
  assert.ok(!existsSync(path.join(site("after"), "v2", ".trunk-lock")));
  const root = readFileSync(path.join(site("after"), "index.html"), "utf8");
  assert.match(root, /location\.replace\("v2\/" \+ location\.search \+ location\.hash\)/);
  assert.match(root, /<a href="v2\/">/);
  assert.throws(() => assemble(site("after"), "v1", one), /already exists/);
  assert.throws(() => assemble(site("third"), "v3", one), /no build for v3/);
});
