// Builds each lock service's card from www/cards/ and the results and snippets recorded in
// crates/conformance/. Called by scripts/first-paint.mjs.
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";

const read = (file) => (existsSync(file) ? JSON.parse(readFileSync(file, "utf8")) : null);

/** Expands a reference to another lock service's snippet into that service's tested versions. */
const resolveSnippet = (snippet) =>
  snippet.as_run_for ? read(`crates/conformance/answers/${snippet.as_run_for}.json`).snippets.filter((entry) => entry.title === snippet.title) : [snippet];

/** Writes one file per lock service to `cards/` in the build directory. */
export function writeCards(dir) {
  const target = path.join(dir, "cards");
  mkdirSync(target, { recursive: true });
  for (const file of readdirSync("www/cards").filter((file) => file.endsWith(".json"))) {
    // Services without recorded results keep their untested snippets in a separate file.
    const answers = read(`crates/conformance/answers/${file}`);
    const { snippets = [] } = answers ?? read(`crates/conformance/snippets/${file}`) ?? {};
    const checked = answers && {
      against: `${answers.system} ${answers.version}`,
      results: [...answers.behaviors, ...(answers.found ?? [])].map((entry) => entry.title),
    };
    const card = { ...read(`www/cards/${file}`), checked, snippets: snippets.flatMap(resolveSnippet) };
    writeFileSync(path.join(target, file), JSON.stringify(card));
  }
}
