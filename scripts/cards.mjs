// Builds each lock service's card from www/cards/ and the results and snippets recorded in
// crates/conformance/. Called by scripts/first-paint.mjs.
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";

const read = (file) => (existsSync(file) ? JSON.parse(readFileSync(file, "utf8")) : null);

const ANSWERS = "crates/conformance/answers";

/** Expands a reference to another recording's snippet into that snippet's tested versions. */
const resolveSnippet = (snippet) =>
  snippet.as_run_for
    ? read(`${ANSWERS}/${snippet.as_run_for}.json`).snippets.filter(
        (entry) => entry.title === snippet.title,
      )
    : [snippet];

/** Returns the keyword of the lock service that a recording is compared with. */
function systemOf({
  behaviors: [
    {
      scenario: { service },
    },
  ],
}) {
  return (
    service.system ??
    read(`crates/engine/presets/${service.preset.name ?? service.preset}.json`).system
  );
}

/** Summarizes a recording for a card. */
const summarize = ({ system, version, client, behaviors, found }) => ({
  against: `${system} ${version}${client ? ` with ${client}` : ""}`,
  results: [...behaviors.filter((entry) => !entry.not_modeled), ...found].map(
    (entry) => entry.title,
  ),
  not_modeled: behaviors
    .filter((entry) => entry.not_modeled)
    .map((entry) => `${entry.title}. ${entry.not_modeled}`),
});

/** Writes one file per lock service to `cards/` in the build directory. */
export function writeCards(dir) {
  const target = path.join(dir, "cards");
  mkdirSync(target, { recursive: true });
  const all = readdirSync(ANSWERS)
    .sort()
    .map((file) => read(`${ANSWERS}/${file}`));
  for (const file of readdirSync("www/cards").filter((file) => file.endsWith(".json"))) {
    const recordings = all.filter((recording) => `${systemOf(recording)}.json` === file);
    // Services without a server keep their snippets in a separate file.
    const sources =
      recordings.length > 0 ? recordings : [read(`crates/conformance/snippets/${file}`)];
    const snippets = sources.flatMap((source) => source.snippets).flatMap(resolveSnippet);
    const card = { ...read(`www/cards/${file}`), checked: recordings.map(summarize), snippets };
    writeFileSync(path.join(target, file), JSON.stringify(card));
  }
}
