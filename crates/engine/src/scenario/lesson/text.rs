//! Lesson markup: `[label](mark)` links to the drawing or a web page, `*term*` introduces a term,
//! and `**text**` is the instruction.

use crate::codec::quoted;
use crate::scenario::names::{Names, parse_ordinal};
use crate::scenario::{Scenario, parse_duration};
use crate::sim::protocol::MessageName;
use crate::sim::time::Instant;

/// A paragraph.
pub type Paragraph = Vec<Span>;

/// A piece of text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Span {
    /// Plain text.
    Text(String),
    /// A newly introduced term.
    Term(String),
    /// A label that links to the drawing.
    Mark(String, Mark),
    /// The instruction.
    Strong(Vec<Self>),
    /// A label and its address, which starts with `https://`.
    Link(String, String),
}

impl Span {
    /// Returns the text without markup.
    pub fn text(&self) -> String {
        match self {
            Self::Text(text) | Self::Term(text) | Self::Mark(text, _) | Self::Link(text, _) => {
                text.clone()
            }
            Self::Strong(spans) => spans.iter().map(Self::text).collect(),
        }
    }

    /// Returns the links to the drawing, each with its label.
    pub fn marks(&self) -> Vec<(&str, &Mark)> {
        match self {
            Self::Mark(label, mark) => vec![(label, mark)],
            Self::Strong(spans) => spans.iter().flat_map(Self::marks).collect(),
            Self::Text(_) | Self::Term(_) | Self::Link(..) => Vec::new(),
        }
    }
}

/// The target of a link in a lesson.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Mark {
    /// A process: `A`, `service`.
    Process(String),
    /// A message and its outcome: `A.write#1`.
    Message(MessageName),
    /// A pause of a client or replica, numbered from 1 in file order: `A.pause#1`.
    Pause(String, usize),
    /// A grant, numbered from 1 in chronological order: `grant#2`.
    Grant(usize),
    /// An instant: `15s`.
    Instant(Instant),
    /// The periods during which clients believe that they hold the lock: `belief`.
    Beliefs,
    /// The fencing tokens.
    Tokens,
}

/// Parses paragraphs separated by blank lines.
pub(super) fn parse_paragraphs(text: &str, scenario: &Scenario) -> Result<Vec<Paragraph>, String> {
    text.split("\n\n").map(|paragraph| parse_spans(paragraph, scenario)).collect()
}

/// Parses one paragraph.
pub(super) fn parse_spans(text: &str, scenario: &Scenario) -> Result<Paragraph, String> {
    let mut spans = Vec::new();
    let mut rest = text;
    while let Some(at) = rest.find(['[', '*']) {
        if at > 0 {
            spans.push(Span::Text(rest[..at].to_owned()));
        }
        let (span, after) = split_markup(&rest[at..], scenario)?;
        spans.push(span);
        rest = after;
    }
    if !rest.is_empty() {
        spans.push(Span::Text(rest.to_owned()));
    }
    Ok(spans)
}

/// Parses the markup at the start of `text`, which is `*` or `[`. Also returns the remaining text.
fn split_markup<'a>(text: &'a str, scenario: &Scenario) -> Result<(Span, &'a str), String> {
    if let Some(inside) = text.strip_prefix("**") {
        let (instruction, rest) = inside.split_once("**").ok_or("has an unclosed \"**\"")?;
        return Ok((Span::Strong(parse_spans(instruction, scenario)?), rest));
    }
    if let Some(inside) = text.strip_prefix('*') {
        let (term, rest) = inside.split_once('*').ok_or("has an unclosed \"*\"")?;
        return Ok((Span::Term(term.to_owned()), rest));
    }

    let (label, after_label) = text["[".len()..].split_once(']').ok_or("has an unclosed \"[\"")?;
    let Some((target, rest)) = after_label.strip_prefix('(').and_then(split_at_closing_parenthesis)
    else {
        return Err(format!(
            "[{label}] must be followed by a target in parentheses, as in [A](A.write#1)"
        ));
    };
    let link = if target.starts_with("https://") {
        Span::Link(label.to_owned(), target.to_owned())
    } else {
        Span::Mark(label.to_owned(), parse_mark(target, scenario)?)
    };
    Ok((link, rest))
}

/// Splits text at its first unmatched `)`, so that a target can be a name such as `A (old)`.
fn split_at_closing_parenthesis(text: &str) -> Option<(&str, &str)> {
    let mut depth = 0_usize;
    for (index, c) in text.char_indices() {
        match c {
            '(' => depth += 1,
            ')' if depth == 0 => return Some((&text[..index], &text[index + 1..])),
            ')' => depth -= 1,
            _ => {}
        }
    }
    None
}

/// Parses a link target such as `A.write#1`.
///
/// # Errors
///
/// Fails if `text` is malformed, or names a process that `scenario` does not have.
fn parse_mark(text: &str, scenario: &Scenario) -> Result<Mark, String> {
    let names = Names::new(scenario);
    match text {
        "belief" => return Ok(Mark::Beliefs),
        "tokens" => return Ok(Mark::Tokens),
        _ => {}
    }
    if names.process(text).is_some() {
        return Ok(Mark::Process(text.to_owned()));
    }
    if let Some(n) = text.strip_prefix("grant#").and_then(parse_ordinal) {
        return Ok(Mark::Grant(n.into()));
    }
    if let Some((owner, number)) = text.split_once(".pause#")
        && let Some(n) = parse_ordinal(number)
        && names.process(owner).is_some()
    {
        return Ok(Mark::Pause(owner.to_owned(), n.into()));
    }
    if let Ok(at) = parse_duration(text) {
        return Ok(Mark::Instant(Instant::ZERO + at));
    }
    names.message(text).map(Mark::Message).map_err(|_| {
        format!(
            "unknown target {}; expected a process, a message (A.write#1), a pause (A.pause#1), \
             a grant (grant#2), an instant (15s), belief, tokens or an https:// address",
            quoted(text)
        )
    })
}
