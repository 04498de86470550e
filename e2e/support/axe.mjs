// Accessibility checks with axe.
import AxeBuilder from "@axe-core/playwright";

const TAGS = ["wcag2a", "wcag2aa", "wcag21a", "wcag21aa", "wcag22aa", "best-practice"];

/** Returns one line per violation, with its selectors. Frames are tested separately. */
export async function axeViolations(page) {
  const axe = new AxeBuilder({ page }).withTags(TAGS).exclude("iframe");
  // The default mode opens a second page to collect frame results, which doubles the time.
  const { violations } = await axe.setLegacyMode().analyze();
  return violations.map(({ id, help, nodes }) => `${id}: ${help} (${nodes.map((node) => node.target).join(", ")})`);
}
