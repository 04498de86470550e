// Starts a release build from the download that index.html began. scripts/startup.mjs bundles this
// file, and provides wasm-bindgen's script (`page-bindings`, at BINDINGS_URL) and MODULE_URL (the
// uncompressed module).
import init, { startPage } from "page-bindings";
import { XzReadableStream } from "xz-decompress";

/** Decompresses and compiles the module while it downloads. */
async function compile(download) {
  const { body } = await download;
  const headers = { "content-type": "application/wasm" };
  return WebAssembly.compileStreaming(new Response(new XzReadableStream(body), { headers }));
}

window.leaselineBindings = BINDINGS_URL;
compile(window.leaselineDownload)
  // Some hosts refuse to serve .xz files, or alter them.
  .catch(() => MODULE_URL)
  .then((module) => init({ module_or_path: module }))
  .then(startPage)
  .catch(window.leaselineFailed);
