// A user of the npm package. check-web.mjs compiles this file and runs it in a browser.
import { define, type LeaseTimelineAttributes } from "lease-timeline";

await define();
const attributes: LeaseTimelineAttributes = { scenario: "paused-holder", loading: "touch" };
const timeline = document.createElement("lease-timeline");
for (const [name, value] of Object.entries(attributes)) timeline.setAttribute(name, String(value));
document.body.append(timeline);
timeline.load();

document.addEventListener("leaseline-change", ({ detail }) => {
  document.title = detail.verdict;
  // @ts-expect-error The types must reject a verdict that does not exist.
  if (detail.verdict === "broken") throw new Error(timeline.url.href);
});
