// What the page shows of each lock service when its card is opened: the facts from cards/, what a real
// server answered and the code to use, both from crates/conformance/. The build's hook calls this
// (scripts/first-paint.mjs).
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";

const read = (file) => (existsSync(file) ? JSON.parse(readFileSync(file, "utf8")) : null);

/** Code that does not depend on the lock service was run for another one, in one or two languages. */
const asRun = (snippet) =>
  snippet.as_run_for ? read(`crates/conformance/answers/${snippet.as_run_for}.json`).snippets.filter((it) => it.title === snippet.title) : [snippet];

/** Writes a file for each lock service into the folder `cards` of the built page. */
export function writeCards(folder) {
  const target = path.join(folder, "cards");
  mkdirSync(target, { recursive: true });
  for (const file of readdirSync("www/cards").filter((file) => file.endsWith(".json"))) {
    // Where no server was asked, the code stands in a file of its own and was not run.
    const answers = read(`crates/conformance/answers/${file}`);
    const { snippets = [] } = answers ?? read(`crates/conformance/snippets/${file}`) ?? {};
    const checked = answers && {
      against: `${answers.system} ${answers.version}`,
      results: [...answers.behaviors, ...(answers.found ?? [])].map((it) => it.title),
    };
    const card = { ...read(`www/cards/${file}`), checked, snippets: snippets.flatMap(asRun) };
    writeFileSync(path.join(target, file), JSON.stringify(card));
  }
}
