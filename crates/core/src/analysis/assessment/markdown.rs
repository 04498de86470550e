//! Renders a report as GitHub-flavored Markdown, for a pull request or a design document.

use crate::analysis::assessment::{Advice, DesignReport};
use crate::analysis::availability::{Figure, Proposal, Tuning};
use crate::trace::describe;

impl DesignReport {
    /// Renders the report as Markdown. `link` is the URL that opens the report on the page.
    pub fn to_markdown(&self, link: Option<&str>) -> String {
        let title = if self.title.is_empty() { "Design report" } else { &self.title };
        let mut blocks = vec![format!("## {}", escaped(title))];
        for card in self.cards() {
            let answer = format!("**{} {}.**", card.question.text(), card.title);
            blocks.push(format!("{answer} {}", escaped(&card.sentence)));
        }
        let facts = self.facts.iter().map(|fact| format!("{}: {}", fact.topic, fact.text));
        blocks.push(bullets(facts));

        if let Some(timing) = &self.safety.timing {
            blocks.extend(["### How it breaks".to_owned(), escaped(timing)]);
        }
        if !self.safety.assumes.is_empty() {
            let clauses = self.safety.assumes.iter().map(|assumed| assumed.sentence.clone());
            blocks.extend(["### It assumes that".to_owned(), bullets(clauses)]);
        }

        let advice = self.relevant_advice().map(advice_blocks).unwrap_or_default();
        if !advice.is_empty() {
            blocks.push(format!("### {}", self.fixes_heading()));
            blocks.extend(advice);
        }

        blocks.extend(["### Does work continue?".to_owned(), self.figure_table()]);
        blocks.extend(self.tuning.iter().flat_map(tuning_blocks));

        if let Some(text) = &self.not_modeled {
            blocks.push(format!("Not modeled: {}", escaped(text)));
        }
        blocks.push(match link {
            Some(link) => format!("Simulated with Leaseline. [Open the report](<{link}>)"),
            None => "Simulated with Leaseline.".to_owned(),
        });
        describe::plain(&blocks.join("\n\n")) + "\n"
    }

    fn figure_table(&self) -> String {
        let has_needs = !self.needs.is_empty();
        let row = |figure: &Figure| {
            let need = figure.metric.need(&self.needs).map(|need| {
                let verdict =
                    if figure.meets(&self.needs) == Some(true) { "met" } else { "**not met**" };
                format!("{} ({verdict})", describe::short_duration(need))
            });
            let mut cells = vec![figure.metric.label().to_owned(), figure.short_text()];
            cells.extend(has_needs.then(|| need.unwrap_or_default()));
            cells.push(escaped(&figure.sentence));
            format!("| {} |", cells.join(" | "))
        };
        let header = if has_needs {
            "| Figure | Worst case | Needed | Why |\n|---|---|---|---|"
        } else {
            "| Figure | Worst case | Why |\n|---|---|---|"
        };
        let rows: Vec<_> = self.figures.iter().map(row).collect();
        format!("{header}\n{}", rows.join("\n"))
    }
}

/// Returns the numbered list of fixes, and a paragraph for each remark about the other changes.
fn advice_blocks(advice: &Advice) -> Vec<String> {
    let mut items = Vec::new();
    for (index, fix) in advice.fixes.iter().enumerate() {
        let title = escaped(&fix.title);
        items.push(format!("{}. **{title}.** {}", index + 1, escaped(&fix.explanation())));
    }

    let mut blocks = Vec::new();
    if !items.is_empty() {
        blocks.push(items.join("\n"));
    }
    blocks.extend(advice.limits.iter().map(|limit| escaped(limit)));
    blocks.extend(advice.others_line().map(|line| escaped(&line)));
    blocks
}

fn tuning_blocks(tuning: &Tuning) -> Vec<String> {
    let summary = |proposal: &Proposal| format!("{}. {}", proposal.title, proposal.effect);
    match tuning {
        Tuning::Met => vec!["These settings meet the needs.".to_owned()],
        Tuning::Found(proposal) => {
            vec![format!("**To meet the needs:** {}", escaped(&summary(proposal)))]
        }
        Tuning::Conflict { sentence, closest } if closest.is_empty() => vec![escaped(sentence)],
        Tuning::Conflict { sentence, closest } => {
            vec![escaped(sentence), bullets(closest.iter().map(summary))]
        }
    }
}

fn bullets(items: impl Iterator<Item = String>) -> String {
    items.map(|item| format!("- {}", escaped(&item))).collect::<Vec<_>>().join("\n")
}

/// Escapes the markup in a text that contains the user's names and values. Code spans stay.
fn escaped(text: &str) -> String {
    // A backtick that the user typed would turn the spans inside out, so then none is trusted.
    let has_spans = text.matches('`').count().is_multiple_of(2);
    let mut result = String::new();
    let mut is_code = false;
    for character in text.chars() {
        match character {
            '`' if has_spans => is_code = !is_code,
            // A pipe ends a table cell even inside a code span.
            '|' => result.push('\\'),
            '`' | '\\' | '*' | '_' | '[' | ']' | '<' | '>' | '&' | '~' | '@' | '#' if !is_code => {
                result.push('\\');
            }
            _ => {}
        }
        result.push(if character.is_control() { ' ' } else { character });
    }
    result
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn escapes_names_but_not_settings() {
        assert_eq!(escaped("<b>_x_ `retry_timeout` a|b"), r"\<b\>\_x\_ `retry_timeout` a\|b");
        assert_eq!(escaped("a` [b](c)\n# d"), r"a\` \[b\](c) \# d");
    }
}
