// Starts downloading the smallest module that covers this kind of visit. Every module can run the
// whole app, so a wrong guess only costs time. scripts/split/ inlines this file and provides MODULE_URLS.
function isReturningVisitor() {
  try {
    return localStorage.getItem("leaseline.draft.1") !== null;
  } catch {
    return false;
  }
}

/** Returns the name of the profile for this visit, or null if it needs the complete module. */
function kindOfVisit() {
  const query = new URLSearchParams(location.search);
  const [lesson, scenario] = [query.get("lesson"), query.get("scenario")];
  const isDefault = (scenario ?? "paused-holder") === "paused-holder";
  if (location.hash || query.has("variant") || query.has("view") || (query.get("step") ?? "1") !== "1") return null;
  if (lesson) return lesson === "two-holders" ? "first-lesson" : "lesson";
  if (["min", "none"].includes(query.get("ui"))) return isDefault ? "default-embed" : "embed";
  if (scenario) return isDefault ? "default-workbench" : null;
  return isReturningVisitor() ? null : "first-lesson";
}

const kind = kindOfVisit();
window.leaselineDownload = {
  primary: fetch(kind ? MODULE_URLS[kind] : `${MODULE_URLS.complete}.xz`),
  isComplete: !kind,
  completeUrl: MODULE_URLS.complete,
};
