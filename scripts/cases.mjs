// Generates cases.html, which lists real incidents and links each to a timeline. It is static HTML
// to keep the cases out of the WebAssembly bundle.
import { createHash } from "node:crypto";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";

// scenarios/group holds the replica group cases.
const DIRS = ["scenarios/cases", "scenarios/group"];
const MARKS = {
  violated: ["harm", '<path d="M8 2 15 14H1Z"/><path d="M8 6.5v3.5M8 12v.2"/>'],
  degraded: ["no harm, but availability suffered", '<circle cx="8" cy="8" r="6"/><path d="M5 8h6"/>'],
  safe: ["no harm", '<circle cx="8" cy="8" r="6"/><path d="m5 8.2 2 2 4-4.4"/>'],
};

const escape = (text) => text.replace(/&/g, "&amp;").replace(/</g, "&lt;").replace(/"/g, "&quot;");
const anchor = (text) => text.toLowerCase().replace(/[^a-z0-9]+/g, "-");

const run = ({ title, verdict, sentence, link }) => {
  const [meaning, shape] = MARKS[verdict];
  return `<li><svg class="icon ${verdict}" width="16" height="16" viewBox="0 0 16 16" role="img" aria-label="${meaning}">${shape}</svg>
    <div><a href="./#${link}">${escape(title ?? "What happened")}</a><p>${escape(sentence)}</p></div></li>`;
};

const article = ({ title, summary, source, runs }) => `<article>
  <h3>${escape(title)}</h3>
  <p>${escape(summary)}</p>
  <ul class="runs">${runs.map(run).join("\n")}</ul>
  ${source ? `<p class="source">Source: <a href="${escape(source.url)}">${escape(source.label)}</a></p>` : ""}
</article>`;

/** Renders the page from the output of `leaseline cases`. */
export function casesPage(cases, styles, icon) {
  const reports = cases.filter(({ source }) => source).length;
  const services = [...new Set(cases.map(({ service }) => service))];
  const links = services.map((service) => `<a href="#${anchor(service)}">${escape(service)}</a>`).join("\n");
  const sections = services.map((service) => `<section>
<h2 id="${anchor(service)}">${escape(service)}</h2>
${cases.filter((incident) => incident.service === service).map(article).join("\n")}
</section>`);
  return `<!doctype html>
<html lang="en">
<head>
  <meta charset="utf-8">
  <meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'self'; img-src 'self'; base-uri 'none'">
  <meta name="viewport" content="width=device-width, initial-scale=1">
  <meta name="color-scheme" content="light dark">
  <title>Real-world lease incidents: Leaseline</title>
  <meta name="description" content="${reports} public reports of lease failures, each with an editable timeline.">
  <link rel="icon" href="${icon}">
  ${styles.map((file) => `<link rel="stylesheet" href="${file}">`).join("\n  ")}
</head>
<body>
<header class="top"><a class="brand" href="./">Leaseline</a></header>
<main class="cases">
<h1>Real-world lease incidents</h1>
<p>${reports} public reports, simulated with their remedies. Open a timeline and edit it to see what
  would have helped.</p>
<nav aria-label="Lock services">
${links}
</nav>
${sections.join("\n")}
</main>
</body>
</html>
`;
}

/** Writes the page to the build directory. `leaseline` is a function that runs the CLI. */
export function writeCases(staging, leaseline) {
  const files = DIRS.flatMap((dir) => readdirSync(dir).sort().map((file) => `${dir}/${file}`));
  const cases = JSON.parse(leaseline("cases", ...files));
  const text = readFileSync("www/cases.css");
  const stylesheet = `cases-${createHash("sha256").update(text).digest("hex").slice(0, 16)}.css`;
  writeFileSync(path.join(staging, stylesheet), text);
  const built = readdirSync(staging);
  const shared = ["tokens", "page"].map((name) => built.find((file) => file.startsWith(name) && file.endsWith(".css")));
  const icon = built.find((file) => /^icon.*\.svg$/.test(file));
  writeFileSync(path.join(staging, "cases.html"), casesPage(cases, [...shared, stylesheet], icon));
}
