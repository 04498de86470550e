// A static file server without fallbacks or rewrites. Like some real hosts, it serves the site
// under a URL prefix instead of at the root.
import { createServer } from "node:http";
import { readFile } from "node:fs/promises";
import path from "node:path";
import { gzipSync } from "node:zlib";
import { fileURLToPath } from "node:url";

/** The directory of the site under test. */
export const SITE = path.resolve(
  fileURLToPath(new URL("../../", import.meta.url)),
  process.env.LEASELINE_SITE ?? "dist",
);
const BASE_PATH = "/notes/leaseline/";
const TYPES = {
  ".css": "text/css",
  ".html": "text/html; charset=utf-8",
  ".ico": "image/x-icon",
  ".js": "text/javascript",
  ".json": "application/json",
  ".png": "image/png",
  ".svg": "image/svg+xml",
  ".wasm": "application/wasm",
};

/**
 * Serves `root` on a free loopback port and returns `{ url, requests, bytesSent, close }`. `requests`
 * lists the requested paths, and `bytesSent()` adds up the responses' bodies. `overrides` maps relative
 * paths to contents that are served in place of the files.
 */
export async function serve(root = SITE, { gzip = false, overrides = {} } = {}) {
  const requests = [];
  let bytesSent = 0;
  const compressed = new Map();
  const server = createServer(async (request, response) => {
    const { pathname } = new URL(request.url, "http://localhost");
    requests.push(pathname);
    const relativePath = pathname.startsWith(BASE_PATH)
      ? decodeURIComponent(pathname.slice(BASE_PATH.length))
      : null;
    const file =
      relativePath === null
        ? null
        : path.join(
            root,
            /(^|\/)$/.test(relativePath) ? `${relativePath}index.html` : relativePath,
          );
    try {
      if (!file?.startsWith(root)) throw new Error("outside");
      const plain = overrides[relativePath] ?? (await readFile(file));
      if (gzip && !compressed.has(file)) compressed.set(file, gzipSync(plain, { level: 9 }));
      const body = compressed.get(file) ?? plain;
      // Send the same CORS header as GitHub Pages. A sandboxed frame has an opaque origin, so all
      // of its requests are cross-origin.
      response.writeHead(200, {
        "access-control-allow-origin": "*",
        "content-type": TYPES[path.extname(file)] ?? "application/octet-stream",
        ...(gzip && { "content-encoding": "gzip" }),
      });
      bytesSent += Buffer.byteLength(body);
      response.end(body);
    } catch {
      response.writeHead(404, { "content-type": "text/plain" });
      response.end("not found");
    }
  });
  await new Promise((resolve, reject) => {
    server.once("error", reject);
    server.listen(0, "127.0.0.1", resolve);
  });
  return {
    url: `http://127.0.0.1:${server.address().port}${BASE_PATH}`,
    requests,
    bytesSent: () => bytesSent,
    close: () =>
      new Promise((resolve) => {
        server.close(resolve);
        server.closeAllConnections();
      }),
  };
}
