//! Renders a report as plain text for a terminal.

use leaseline_engine::scenario::CodeBlock;
use leaseline_engine::trace::describe;
use textwrap::{Options, WordSplitter};

use crate::assessment::{Advice, DesignReport, Detail, Fix, FixGroup, Question};
use crate::availability::Tuning;
use crate::availability::{OUTAGE_AT_TICK, reason::Caveat};

/// The length of the longest label of a figure.
const LABEL_WIDTH: usize = 25;

impl DesignReport {
    /// Renders the two answers as plain text.
    pub fn answers_text(&self) -> String {
        let width = Question::Availability.text().len();
        let mut text = String::new();
        for card in self.cards() {
            text += &format!("{:width$}  {}\n", card.question.text(), card.title);
            text += &format!("  {}\n", card.sentence);
        }
        unmarked(&text)
    }

    /// Renders everything that follows [`DesignReport::answers_text`].
    pub fn details_text(&self, detail: Detail) -> String {
        let mut lines = self.assumption_lines();
        lines.extend(self.tuning_lines());
        if let Some(advice) = self.relevant_advice() {
            lines.extend(advice_lines(advice, detail));
        }

        // The figures form a table with aligned columns.
        lines.push(String::new());
        for figure in &self.figures {
            lines.push(format!("{:LABEL_WIDTH$}  {}", figure.metric.label(), figure.short_text()));
            if detail == Detail::Full {
                lines.push(format!("  {}", figure.sentence));
            } else if figure.explanation.caveats.contains(&Caveat::OutageAtTick) {
                lines.push(format!("  {OUTAGE_AT_TICK}."));
            }
        }

        if detail == Detail::Full {
            lines.extend(self.evidence_lines());
        }
        let text = unmarked(&(lines.join("\n") + "\n"));
        if detail == Detail::Full { text + &self.code_text() } else { text }
    }

    /// Renders the code for each proposed change, and for the design itself.
    fn code_text(&self) -> String {
        let mut lines = Vec::new();
        let fixes = self.relevant_advice().into_iter().flat_map(Advice::offered);
        for (index, fix) in fixes.enumerate() {
            lines.extend(section(&format!("Code for fix {}", index + 1), code_lines(&fix.code)));
        }
        if let Some(Tuning::Found(proposal)) = &self.tuning
            && self.fix_reference(proposal).is_none()
        {
            lines.extend(section("Code to meet your needs", code_lines(&proposal.code)));
        }
        lines.extend(section("Code for this design", code_lines(&self.code)));
        lines.into_iter().map(|line| line + "\n").collect()
    }

    fn tuning_lines(&self) -> Vec<String> {
        let Some(tuning) = &self.tuning else { return Vec::new() };
        let mut lines = vec![String::new()];
        match tuning {
            Tuning::Met => lines.push(self.needs_met_sentence()),
            Tuning::Found(proposal) => {
                if let Some(reference) = self.fix_reference(proposal) {
                    lines.push(format!("To meet your needs, {reference}"));
                } else {
                    lines.push(format!("To meet your needs: {}", proposal.title));
                    lines.push(format!("  {}", proposal.effect));
                }
            }
            Tuning::Conflict { sentence, closest } => {
                lines.push(sentence.clone());
                for option in closest {
                    lines.push(format!("  {}. {}", option.title, option.effect));
                }
            }
        }
        lines
    }

    fn assumption_lines(&self) -> Vec<String> {
        let assumptions = self.conclusion.assumes.iter().map(|assumed| {
            // `leaseline explore --why ID` shows the counterexample of an assumption.
            if assumed.is_simulated {
                format!("  {} (--why {})", assumed.sentence, assumed.id)
            } else {
                format!("  {} ({}, not simulated)", assumed.sentence, assumed.id)
            }
        });
        section("It assumes that", assumptions.collect())
    }

    fn evidence_lines(&self) -> Vec<String> {
        let indented = |text: &String| format!("  {text}");
        let facts = self.facts.iter().map(|fact| format!("  {}: {}", fact.topic, fact.text));
        [
            section("How it breaks", self.timing().iter().map(indented).collect()),
            section("The design", facts.collect()),
            section(
                "How this was checked",
                self.conclusion.coverage.lines().iter().map(indented).collect(),
            ),
            section("Not modeled", self.not_modeled.iter().map(indented).collect()),
        ]
        .concat()
    }
}

fn advice_lines(advice: &Advice, detail: Detail) -> Vec<String> {
    let entry = |fix: &Fix| [format!("  {}", fix.title), format!("    {}", fix.explanation())];
    let mut lines = Vec::new();
    let mut numbers = 1..;
    for list in advice.lists() {
        let mut items = Vec::new();
        for (fix, number) in list.offered.iter().zip(&mut numbers) {
            let text = if detail == Detail::Full { fix.explanation() } else { fix.summary() };
            items.extend([format!("  {number}. {}", fix.title), format!("     {text}")]);
        }
        items.extend(list.limits.iter().map(|limit| format!("  {}", limit.text)));
        match detail {
            Detail::Brief => items.extend(list.others.line().map(|line| format!("  {line}"))),
            Detail::Full => items.extend(list.others.changes.iter().flat_map(entry)),
        }
        lines.extend(section(list.heading, items));
    }
    if detail == Detail::Full {
        let safeguards =
            FixGroup { heading: "What the protection depends on", changes: &advice.safeguards };
        for FixGroup { heading, changes } in advice.insufficient_groups().chain([safeguards]) {
            lines.extend(section(heading, changes.iter().flat_map(entry).collect()));
        }
    }
    lines
}

fn code_lines(blocks: &[CodeBlock]) -> Vec<String> {
    let mut lines = Vec::new();
    for block in blocks {
        lines.push(format!("  {}:", block.title));
        lines.extend(block.code.lines().map(|line| format!("    {line}").trim_end().to_owned()));
    }
    lines
}

/// Puts a blank line and a heading before `lines`, unless there are none.
fn section(heading: &str, lines: Vec<String>) -> Vec<String> {
    if lines.is_empty() { lines } else { [vec![String::new(), heading.to_owned()], lines].concat() }
}

/// Wraps each line, and removes the backticks around code, which stays in one piece.
fn unmarked(text: &str) -> String {
    let unmark = |line: &str| -> String {
        let parts = line.split('`').zip([false, true].into_iter().cycle());
        parts
            .map(
                |(part, is_code)| {
                    if is_code { part.replace(' ', "\u{a0}") } else { part.to_owned() }
                },
            )
            .collect()
    };
    text.lines().map(|line| wrap(&unmark(line))).collect()
}

/// Wraps a line at 80 columns and keeps its indentation. The result ends with a newline.
pub fn wrap(line: &str) -> String {
    let text = line.trim_start();
    wrap_after(&line[..line.len() - text.len()], text)
}

/// Like [`wrap`], for `text` in a column to the right of `prefix`. It never breaks a word, such as a
/// link, or separates a number from its unit.
pub fn wrap_after(prefix: &str, text: &str) -> String {
    let indent = " ".repeat(textwrap::core::display_width(prefix));
    let options = Options::new(80)
        .initial_indent(prefix)
        .subsequent_indent(&indent)
        .break_words(false)
        .word_splitter(WordSplitter::NoHyphenation);
    describe::plain(&textwrap::fill(text, options)) + "\n"
}
