// Collects the license texts of the crates that are compiled into a release.
import { readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { run } from "./files.mjs";

function licenseTexts({ manifest_path, license, authors, repository }) {
  const directory = path.dirname(manifest_path);
  const texts = readdirSync(directory, { withFileTypes: true })
    .filter((entry) => entry.isFile() && /^(licen[cs]e|copying|copyright|notice)/i.test(entry.name))
    .map((entry) => readFileSync(path.join(directory, entry.name), "utf8").trim());
  // Some crates are published without their license files.
  return texts.length > 0
    ? texts
    : [[`Licensed under ${license}.`, ...authors, repository].join("\n")];
}

/**
 * Returns the notices for the dependencies that the `cargo tree` arguments in `selection` select.
 * `packages` comes from `cargo metadata`.
 */
export function thirdPartyNotices(packages, selection) {
  const tree = run("cargo", [
    "tree",
    "--locked",
    "--edges=normal,no-proc-macro",
    "--prefix=none",
    ...selection,
  ]);
  const linked = new Set(tree.match(/^\S+ v\S+/gm));
  const cratesByText = new Map();
  for (const crate of packages) {
    const id = `${crate.name} v${crate.version}`;
    if (!crate.source || !linked.has(id)) continue;
    for (const text of licenseTexts(crate)) {
      cratesByText.set(text, [...(cratesByText.get(text) ?? []), `${id} (${crate.license})`]);
    }
  }
  const sections = [...cratesByText].map(([text, crates]) => `${crates.join("\n")}\n\n${text}\n`);
  const heading =
    "Leaseline includes Rust's standard library (MIT OR Apache-2.0) and the following crates.\n";
  return [heading, ...sections].join(`\n${"=".repeat(80)}\n`);
}

/** Returns the notices for the npm packages in the page. The xz decoder has no license file. */
export function npmNotices() {
  const read = (file) => readFileSync(new URL(`../../${file}`, import.meta.url), "utf8");
  const { version, license, author } = JSON.parse(read("node_modules/xz-decompress/package.json"));
  const [credits] = read("node_modules/xz-decompress/dist/package/xz-decompress.js").match(
    /\/\*![\s\S]*?\*\//,
  );
  const [terms] = read("LICENSE-MIT").match(/Permission is hereby granted[\s\S]*/);
  const notices = [
    `xz-decompress v${version} (${license}), an npm package by ${author}\n\n${credits}\n\n${terms}`,
    `@oddbird/popover-polyfill, an npm package\n\n${read("node_modules/@oddbird/popover-polyfill/LICENSE")}`,
  ];
  return notices.map((notice) => `\n${"=".repeat(80)}\n${notice}`).join("");
}
