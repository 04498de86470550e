// Packs the site into one HTML file that needs no server. The Share dialog and
// scripts/standalone.mjs both use this module.
//
// The file holds an archive: one line of JSON that lists the site's files, followed by their
// contents. The archive is gzipped and encoded in base 85, which is 6% smaller than base 64.
// A release build also provides the WebAssembly module as xz, which is a quarter smaller than gzip.

/** Lists the files to pack. The build writes it (scripts/hosting.mjs). */
const MANIFEST = "standalone.json";

/** The digits of base 85. They exclude characters that are special in HTML or in page templates. */
const DIGITS =
  "0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ!#$%()*+,-./:;=?@[]^_|~";

/** The file never uses the network. */
const POLICY =
  "default-src 'none'; script-src 'unsafe-inline' 'wasm-unsafe-eval' blob: data:; style-src 'unsafe-inline'; img-src blob: data:; base-uri 'none'; form-action 'none'";

/** Encodes every four bytes as five digits. The last group is padded with zeros. */
function encode(bytes) {
  const text = new Uint8Array(Math.ceil(bytes.length / 4) * 5);
  for (let group = 0; group * 4 < bytes.length; group++) {
    let value = 0;
    for (let i = 0; i < 4; i++) value = value * 256 + (bytes[group * 4 + i] ?? 0);
    for (let i = 4; i >= 0; i--) {
      text[group * 5 + i] = DIGITS.charCodeAt(value % 85);
      value = Math.floor(value / 85);
    }
  }
  return text;
}

/** Escapes text as ASCII, so that it survives a server that declares the wrong character set. */
const escapeHtml = (text) =>
  text.replace(/[^\w ]/gu, (character) => `&#${character.codePointAt(0)};`);

/**
 * Returns the HTML file as a Blob. `read` resolves a path in the site to a Blob.
 *
 * The file opens `scenario`, a JSON text, with the URL parameters in `query`. Without either, it
 * opens the course.
 */
export async function pack(read, { title = "Leaseline", query = "", scenario = "" } = {}) {
  const manifest = JSON.parse(await (await read(MANIFEST)).text());
  const { styles, scripts, bindings, wasm, xzDecoder, data } = manifest;
  const xzName = `${wasm}.xz`;
  // Some hosts refuse to serve .xz files.
  const xz = xzDecoder && (await read(xzName).catch(() => undefined));
  const module = xz ? [xzDecoder, xzName] : [wasm];
  const names = [MANIFEST, ...styles, ...scripts, bindings, ...data, ...module];
  const contents = await Promise.all(names.map((name) => (name === xzName ? xz : read(name))));
  const sizes = names.map((name, i) => [name, contents[i].size]);
  const archive = new Blob([
    JSON.stringify({ manifest, query, scenario, sizes }),
    "\n",
    ...contents,
  ]);
  const compressed = await new Response(
    archive.stream().pipeThrough(new CompressionStream("gzip")),
  ).arrayBuffer();
  const head = `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="${POLICY}">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<meta name="darkreader-lock">
<title>${escapeHtml(title)}</title>
<link rel="icon" href="data:image/svg+xml,${encodeURIComponent(await contents[names.indexOf(manifest.icon)].text())}">
</head>
<body>
<main id="first-paint" style="display: block; max-width: 36em; margin: 20vh auto 0; padding: 16px; font: 16px/1.5 system-ui">
<h1>${escapeHtml(title)}</h1>
<p role="status">Loading&hellip; If this message stays, download the file and open it in a browser with JavaScript enabled.</p>
</main>
<div id="app"></div>
<script id="archive" type="text/plain">`;
  const tail = `</script>
<script>
(${unpack})("${DIGITS}", ${compressed.byteLength}).then(${start}).catch(${showFailure});
</script>
</body>
</html>
`;
  return new Blob([head, encode(new Uint8Array(compressed)), tail], { type: "text/html" });
}

// The functions below run in the HTML file. Their source text is copied there, so they must not
// refer to anything else in this module.

/** Decodes the archive, which has `length` bytes when compressed. */
async function unpack(digits, length) {
  const text = document.getElementById("archive").textContent;
  const values = new Uint8Array(128);
  for (const [value, digit] of [...digits].entries()) values[digit.charCodeAt(0)] = value;
  const decoded = new DataView(new ArrayBuffer(Math.ceil(length / 4) * 4));
  for (let group = 0; group * 4 < length; group++) {
    let value = 0;
    for (let i = 0; i < 5; i++) value = value * 85 + values[text.charCodeAt(group * 5 + i)];
    decoded.setUint32(group * 4, value);
  }
  const stream = new Response(decoded.buffer.slice(0, length)).body.pipeThrough(
    new DecompressionStream("gzip"),
  );
  const archive = new Uint8Array(
    await new Response(stream).arrayBuffer().catch(() => {
      throw new Error("the file is damaged");
    }),
  );
  let offset = archive.indexOf("\n".charCodeAt(0)) + 1;
  const { sizes, ...index } = JSON.parse(new TextDecoder().decode(archive.subarray(0, offset)));
  const files = new Map(
    sizes.map(([name, size]) => [name, archive.slice(offset, (offset += size))]),
  );
  return { ...index, files };
}

/** Starts the page, with the archive in place of a server. */
async function start({ manifest, query, scenario, files }) {
  const text = (name) => new TextDecoder().decode(files.get(name));
  // Browsers restrict `blob:` modules on pages without an origin, but they allow `data:` modules.
  const moduleUrl = (name) => `data:text/javascript,${encodeURIComponent(text(name))}`;
  const decompress = async (name) => {
    const { XzReadableStream } = await import(moduleUrl(manifest.xzDecoder));
    return new Response(new XzReadableStream(new Response(files.get(name)).body)).arrayBuffer();
  };
  const wasm = files.get(manifest.wasm) ?? (await decompress(`${manifest.wasm}.xz`));

  window.fetch = async (name) =>
    new Response(files.get(name), { status: files.has(name) ? 200 : 404 });
  window.leaselineFile = { query, scenario, moduleUrl };
  window.leaselineBindings = moduleUrl(manifest.bindings);
  const add = (tag, name) =>
    document.head.append(Object.assign(document.createElement(tag), { textContent: text(name) }));
  for (const name of manifest.styles) add("style", name);
  for (const name of manifest.scripts) add("script", name);
  const { default: init, startPage } = await import(window.leaselineBindings);
  await init({ module_or_path: wasm });
  startPage();
}

function showFailure(error) {
  const status = document.querySelector("#first-paint [role=status]");
  status.textContent = `Leaseline could not start (${error.message}). Download the file again and open it in a current browser.`;
}
