// Assembles versioned builds into one site.
//
//   node scripts/site.mjs SITE CURRENT BUILD…
//
// SITE must not exist yet. Each BUILD is a directory named after its version, such as v1, and is
// copied unchanged. The root redirects to CURRENT.
import { existsSync, readFileSync, mkdirSync, writeFileSync } from "node:fs";
import path from "node:path";
import { copyForPublishing } from "./hosting.mjs";

const fail = (reason) => {
  console.error(`site: ${reason}`);
  process.exit(1);
};

const [site, current, ...builds] = process.argv.slice(2);
if (!site || !current || builds.length === 0)
  fail("usage: node scripts/site.mjs SITE CURRENT BUILD…");
if (existsSync(site)) fail(`${site} already exists`);
const names = builds.map((build) => path.basename(build));
for (const name of names)
  if (!/^v\d+$/.test(name)) fail(`a build directory must be named v1, v2, …, not ${name}`);
if (!names.includes(current)) fail(`there is no build for ${current} among ${names.join(", ")}`);

mkdirSync(site, { recursive: true });
for (const build of builds) copyForPublishing(build, path.join(site, path.basename(build)));

// The redirect preserves the query and fragment, except in the no-script fallback.
writeFileSync(
  path.join(site, "index.html"),
  `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<title>Leaseline</title>
<link rel="canonical" href="${current}/">
<script>location.replace("${current}/" + location.search + location.hash)</script>
<noscript><meta http-equiv="refresh" content="0; url=${current}/"></noscript>
<p>Leaseline is at <a href="${current}/">${current}/</a>.</p>
</html>
`,
);
const notFoundPage = path.join(builds[names.indexOf(current)], "404.html");
if (existsSync(notFoundPage))
  writeFileSync(path.join(site, "404.html"), readFileSync(notFoundPage));
// Without this file, GitHub Pages omits files whose names begin with an underscore.
writeFileSync(path.join(site, ".nojekyll"), "");
console.log(`${site}: ${names.join(", ")}; the root redirects to ${current}`);
