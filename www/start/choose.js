// Starts downloading the smallest module that covers this kind of visit. Every module can run the
// whole app, so a wrong guess only costs time. scripts/split/ inlines this file and provides MODULE_URLS.
function isReturningVisitor() {
  try {
    return localStorage.getItem("leaseline.draft.1") !== null;
  } catch {
    return false;
  }
}

function hasOfflineCopy() {
  try {
    return Boolean(navigator.serviceWorker.controller);
  } catch {
    return false; // Sandboxed frames and insecure origins have no service workers.
  }
}

function kindOfVisit() {
  const query = new URLSearchParams(location.search);
  const [lesson, scenario] = [query.get("lesson"), query.get("scenario")];
  const isDefault = (scenario ?? "paused-holder") === "paused-holder" && !query.has("variant") && !query.has("view");
  if (location.hash) return "any";
  if (lesson) return lesson === "two-holders" ? "first-lesson" : "lesson";
  if (["min", "none"].includes(query.get("ui"))) return isDefault ? "default-embed" : "embed";
  if (scenario) return isDefault ? "default-workbench" : "any";
  return isReturningVisitor() ? "any" : "first-lesson";
}

window.leaselineDownload = {
  primary: hasOfflineCopy() ? null : fetch(MODULE_URLS[kindOfVisit()]),
  completeUrl: MODULE_URLS.complete,
};
