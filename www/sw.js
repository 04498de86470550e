// Lets the page open offline after the first visit. The build inserts the list of its files and a
// version made from their content (scripts/hosting.mjs).
//
// When online, the page is never stale: HTML comes from the network, and only files with hashed
// names come from the cache. All cached files belong to the same build.
const FILES = [/* files */];
const VERSION = "/* version */";
const CACHE_PREFIX = `leaseline ${registration.scope} `;

addEventListener("install", (event) => {
  const fresh = FILES.map((file) => new Request(file, { cache: "reload" }));
  event.waitUntil(caches.open(CACHE_PREFIX + VERSION).then((cache) => cache.addAll(fresh)).then(() => skipWaiting()));
});

addEventListener("activate", (event) => {
  const isOutdated = (name) => name.startsWith(CACHE_PREFIX) && name !== CACHE_PREFIX + VERSION;
  event.waitUntil(caches.keys().then((names) => Promise.all(names.filter(isOutdated).map((name) => caches.delete(name)))));
});

/** Returns the cached response to a request. Page navigations ignore the query string. */
const fromCache = async (request) =>
  (await caches.open(CACHE_PREFIX + VERSION)).match(request, { ignoreSearch: request.mode === "navigate" });

const isHashed = (url) => /-[0-9a-f]{8,}(_bg)?\.\w+$/.test(url);

async function respond(request) {
  if (isHashed(request.url)) return (await fromCache(request)) ?? fetch(request);
  try {
    return await fetch(request);
  } catch (error) {
    const response = await fromCache(request);
    if (response) return response;
    throw error;
  }
}

addEventListener("fetch", (event) => {
  const { request } = event;
  if (request.method === "GET" && request.url.startsWith(registration.scope)) event.respondWith(respond(request));
});
