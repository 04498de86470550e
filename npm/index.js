const NAME = "lease-timeline";
// Bundlers treat a string literal in `new URL(…, import.meta.url)` as a file to bundle.
const packagedSite = () => import.meta.url.replace(/[^/]*$/, "site/");

// The element's code is loaded from the site so that the two always have the same version.
export async function define(site = packagedSite()) {
  if (typeof document === "undefined" || customElements.get(NAME)) return;
  const script = document.createElement("script");
  script.src = String(site).replace(/\/?$/, "/embed.js");
  await new Promise((resolve, reject) => {
    script.onload = resolve;
    script.onerror = () =>
      reject(
        new Error(`Could not load ${script.src}. Pass define() the URL of your Leaseline site.`),
      );
    document.head.append(script);
  });
  await customElements.whenDefined(NAME);
}
