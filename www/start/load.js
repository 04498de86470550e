// Starts the app from the download that choose.js began, and then fetches the remaining functions.
// scripts/split/ bundles this file, and provides `page-bindings` and SECONDARY_URL.
import init, { finalizeInit, getImports } from "page-bindings";
import { XzReadableStream } from "xz-decompress";

const compile = (stream) =>
  WebAssembly.compileStreaming(new Response(stream, { headers: { "content-type": "application/wasm" } }));

/** Downloads a file while blocking the page, because a WebAssembly call cannot wait for a promise. */
function fetchBlocking(url) {
  const request = new XMLHttpRequest();
  request.open("GET", url, false);
  // A synchronous request can only return text. This encoding keeps each byte in a character's low bits.
  request.overrideMimeType("text/plain; charset=x-user-defined");
  request.send();
  const text = request.responseText;
  return new Uint8Array(text.length).map((_, index) => text.charCodeAt(index));
}

function showFailure() {
  const notice = Object.assign(document.createElement("p"), { className: "failure card", role: "alert" });
  notice.textContent = "Leaseline could not finish loading. Check your connection and reload the page.";
  // After an interrupted call, the app's state is unusable.
  document.body.replaceChildren(notice);
}

async function start(module) {
  const imports = getImports();
  const background = new AbortController();
  let secondary;
  const link = (module) => (secondary ??= new WebAssembly.Instance(module, { ...imports, primary: primary.exports }));
  /** Runs the first time the app calls a function that the primary module lacks. */
  const load = () => {
    try {
      // Two downloads of the same file would share the bandwidth.
      background.abort();
      if (!secondary) link(new WebAssembly.Module(fetchBlocking(SECONDARY_URL)));
    } catch (error) {
      showFailure();
      throw error;
    }
  };
  const primary = await WebAssembly.instantiate(module, { ...imports, secondary: { load } });
  // If this download fails, `load` tries again.
  fetch(SECONDARY_URL, { signal: background.signal }).then(({ body }) => compile(body)).then(link).catch(() => {});
  finalizeInit(primary, module);
}

const { primary, isComplete, completeUrl } = window.leaselineDownload;
const startComplete = (module) => init({ module_or_path: module });
// Hosts rarely offer more than gzip, and xz is a fifth smaller. Some hosts refuse to serve .xz files.
if (primary) primary.then(({ body }) => compile(new XzReadableStream(body))).then(isComplete ? startComplete : start, () => startComplete(completeUrl));
else startComplete(completeUrl);
