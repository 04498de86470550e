//! The text of a lesson: paragraphs in which `[words](mark)` points at the drawing and `*word*`
//! introduces a word.

use crate::codec::quoted;
use crate::protocol::MessageName;
use crate::scenario::names::{Names, ordinal};
use crate::scenario::{Scenario, parse_duration};
use crate::time::Instant;

/// A paragraph.
pub type Paragraph = Vec<Span>;

/// A piece of text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Span {
    /// Plain words.
    Text(String),
    /// A word that is introduced here.
    Term(String),
    /// Words that point at the drawing.
    Mark(String, Mark),
}

/// What words of a lesson point at.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Mark {
    /// A process: `A`, `service`.
    Process(String),
    /// A message and what came of it: `A.write#1`.
    Message(MessageName),
    /// A client's pause, from 1 in the order of the scenario: `A.pause#1`.
    Pause(String, usize),
    /// A grant of the lease, from 1 in the order of granting: `grant#2`.
    Grant(usize),
    /// An instant: `15s`.
    Instant(Instant),
    /// What the clients believe.
    Beliefs,
    /// The fencing tokens.
    Tokens,
}

/// The paragraphs of a text, or what is wrong with it.
pub(super) fn paragraphs(text: &str, scenario: &Scenario) -> Result<Vec<Paragraph>, String> {
    text.split("\n\n").map(|paragraph| spans(paragraph, scenario)).collect()
}

/// The pieces of one paragraph.
pub(super) fn spans(text: &str, scenario: &Scenario) -> Result<Paragraph, String> {
    let mut spans = Vec::new();
    let mut rest = text;
    while let Some(at) = rest.find(['[', '*']) {
        if at > 0 {
            spans.push(Span::Text(rest[..at].to_owned()));
        }
        let inside = &rest[at + 1..];
        if rest[at..].starts_with('*') {
            let (term, after) = inside.split_once('*').ok_or("has a * without its second one")?;
            spans.push(Span::Term(term.to_owned()));
            rest = after;
            continue;
        }
        let (words, after) = inside.split_once(']').ok_or("has a [ without its ]")?;
        let place = after.strip_prefix('(').and_then(|after| after.split_once(')'));
        let (place, after) = place.ok_or_else(|| {
            format!("must say in round brackets what [{words}] points at, as in [A](A.write#1)")
        })?;
        spans.push(Span::Mark(words.to_owned(), parse_mark(place, scenario)?));
        rest = after;
    }
    if !rest.is_empty() {
        spans.push(Span::Text(rest.to_owned()));
    }
    Ok(spans)
}

/// The mark of that name in a scenario, or what is wrong with it.
pub fn parse_mark(text: &str, scenario: &Scenario) -> Result<Mark, String> {
    let names = Names::of(scenario);
    match text {
        "belief" => return Ok(Mark::Beliefs),
        "tokens" => return Ok(Mark::Tokens),
        _ => {}
    }
    if names.process(text).is_some() {
        return Ok(Mark::Process(text.to_owned()));
    }
    if let Some(n) = text.strip_prefix("grant#").and_then(ordinal) {
        return Ok(Mark::Grant(n.into()));
    }
    if let Some((client, n)) = text.split_once(".pause#")
        && let Some(n) = ordinal(n).map(usize::from)
    {
        let of = scenario.clients.iter().find(|it| it.name == client);
        let n_pauses = of.map_or(0, |client| client.pauses.len());
        return match n <= n_pauses {
            true => Ok(Mark::Pause(client.to_owned(), n)),
            false => Err(format!("points at {}, and there is no such pause", quoted(text))),
        };
    }
    if let Ok(at) = parse_duration(text) {
        return Ok(Mark::Instant(Instant::ZERO + at));
    }
    names.message(text).map(Mark::Message).map_err(|_| {
        format!(
            "points at {}; it can point at a process, a message (A.write#1), a pause (A.pause#1), \
             a grant (grant#2), an instant (15s), belief or tokens",
            quoted(text)
        )
    })
}
