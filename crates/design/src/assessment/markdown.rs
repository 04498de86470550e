//! Renders a report as GitHub-flavored Markdown, for a pull request or a design document.

use leaseline_engine::scenario::CodeBlock;
use leaseline_engine::trace::describe;

use crate::assessment::{Advice, DesignReport};
use crate::availability::{Figure, Proposal, Tuning};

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

        if let Some(timing) = self.timing() {
            blocks.extend(["### How it breaks".to_owned(), escaped(&timing)]);
        }
        if !self.conclusion.assumes.is_empty() {
            let clauses = self.conclusion.assumes.iter().map(|assumed| assumed.sentence.clone());
            blocks.extend(["### It assumes that".to_owned(), bullets(clauses)]);
        }

        blocks.extend(self.relevant_advice().into_iter().flat_map(advice_blocks));

        blocks.extend(["### Does work continue?".to_owned(), self.figure_table()]);
        blocks.extend(self.tuning.iter().flat_map(|tuning| self.tuning_blocks(tuning)));

        if !self.code.is_empty() {
            blocks.push("### Code for this design".to_owned());
            blocks.extend(self.code.iter().map(fenced));
        }

        if let Some(text) = &self.not_modeled {
            blocks.push(format!("Not modeled: {}", escaped(text)));
        }
        blocks.push(match link {
            Some(link) => format!("Simulated with Leaseline. [Open the report](<{link}>)"),
            None => "Simulated with Leaseline.".to_owned(),
        });
        describe::plain(&blocks.join("\n\n")) + "\n"
    }

    fn tuning_blocks(&self, tuning: &Tuning) -> Vec<String> {
        let summary =
            |proposal: &Proposal| escaped(&format!("{}. {}", proposal.title, proposal.effect));
        match tuning {
            Tuning::Met => vec![self.needs_met_sentence()],
            Tuning::Found(proposal) => {
                if let Some(reference) = self.fix_reference(proposal) {
                    return vec![format!("**To meet your needs,** {reference}")];
                }
                let change = format!("**To meet your needs:** {}", summary(proposal));
                [change].into_iter().chain(proposal.code.iter().map(fenced)).collect()
            }
            Tuning::Conflict { sentence, closest } => {
                let item = |proposal: &Proposal| list_item("-", &summary(proposal), &proposal.code);
                [escaped(sentence)].into_iter().chain(closest.iter().map(item)).collect()
            }
        }
    }

    fn figure_table(&self) -> String {
        let has_needs = !self.needs.is_empty();
        let row = |figure: &Figure| {
            let need = figure.meets(&self.needs).map(|is_met| {
                let verdict = if is_met { "met" } else { "**not met**" };
                let need = match figure.metric.need(&self.needs) {
                    Some(time) => describe::short_duration(time),
                    None if self.needs.stuck_lock == Some(true) => "Yes".to_owned(),
                    None => "No".to_owned(),
                };
                format!("{need} ({verdict})")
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

/// Returns the two numbered lists, and a paragraph for each remark about the other changes.
fn advice_blocks(advice: &Advice) -> Vec<String> {
    let mut blocks = Vec::new();
    let mut numbers = 1..;
    for list in advice.lists() {
        blocks.push(format!("### {}", list.heading));
        for (fix, number) in list.offered.iter().zip(&mut numbers) {
            let text = format!("**{}.** {}", escaped(&fix.title), escaped(&fix.explanation()));
            blocks.push(list_item(&format!("{number}."), &text, &fix.code));
        }
        blocks.extend(list.limits.iter().map(|limit| escaped(&limit.text)));
        blocks.extend(list.others.line().map(|line| escaped(&line)));
    }
    blocks.extend(advice.insufficient_groups().filter_map(|it| it.line()).map(|it| escaped(&it)));
    blocks
}

/// Renders a block of code below its title.
fn fenced(block: &CodeBlock) -> String {
    format!("{}:\n\n```{}\n{}\n```", escaped(&block.title), block.language, block.code)
}

/// Renders an item of a list, with its code indented below it.
fn list_item(marker: &str, text: &str, code: &[CodeBlock]) -> String {
    let mut item = format!("{marker} {text}");
    let indent = " ".repeat(marker.len() + 1);
    for block in code {
        item.push('\n');
        for line in fenced(block).lines() {
            item += format!("\n{indent}{line}").trim_end_matches(' ');
        }
    }
    item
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
