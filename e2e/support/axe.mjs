// Accessibility checks with axe.
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";

const SOURCE = readFileSync(createRequire(import.meta.url).resolve("axe-core/axe.min.js"), "utf8");
const TAGS = ["wcag2a", "wcag2aa", "wcag21a", "wcag21aa", "wcag22aa", "best-practice"];
/** The rules whose results depend on the theme. */
const COLOR_RULES = ["color-contrast", "link-in-text-block"];

/** Returns one line per violation, with its selectors. Frames are tested separately. */
export async function axeViolations(page, tagsOrRules = TAGS) {
  if (await page.evaluate(() => !window.axe)) await page.evaluate(`${SOURCE};null`);
  return page.evaluate(async (runOnly) => {
    // Describing the elements that pass would take longer than checking them.
    const { violations } = await window.axe.run(
      { exclude: "iframe" },
      { runOnly, resultTypes: ["violations"] },
    );
    return violations.map(
      ({ id, help, nodes }) => `${id}: ${help} (${nodes.map((node) => node.target).join(", ")})`,
    );
  }, tagsOrRules);
}

/** Checks the colors of the dark theme, and then every rule in the light theme. */
export async function axeViolationsInBothThemes(page) {
  // Reduced motion turns off the transitions between the colors of the two themes.
  await page.emulateMedia({ colorScheme: "dark", reducedMotion: "reduce" });
  const dark = await axeViolations(page, COLOR_RULES);
  await page.emulateMedia({ colorScheme: "light" });
  return [...(await axeViolations(page)), ...dark.map((violation) => `dark theme: ${violation}`)];
}
