//! The causal chain: the events that led to the verdict, in at most seven sentences.

mod lease;
mod operation;
mod raft;
mod waiting;

use crate::id::RecordNo;
use crate::property::explain::facts::{Facts, Pause};
use crate::property::explain::headline::Subject;
use crate::property::{ChainLink, FindingId};
use crate::time::Instant;
use crate::trace::describe;

const MAX_LINKS: usize = 7;

/// Collects candidate links, in any order.
struct Chain<'a> {
    facts: Facts<'a>,
    links: Vec<(Weight, ChainLink)>,
}

/// The importance of a link, highest first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Weight {
    Needed,
    Helpful,
    Aside,
}

/// Returns the most important links, in chronological order.
pub(super) fn explain(facts: Facts<'_>, subject: Subject<'_>) -> Vec<ChainLink> {
    let mut chain = Chain { facts, links: Vec::new() };
    let (found, operation) = match subject {
        Subject::Finding(found) => (Some(found), facts.operation(found.records[1])),
        Subject::Write(write) => (None, Some(write)),
        Subject::Nothing => (None, None),
    };
    if let Some(operation) = operation {
        chain.operation(found, operation);
    }
    match (facts.raft(), found) {
        (Some(raft), _) => chain.raft(raft, operation),
        _ if operation.is_some() => {}
        (None, Some(found)) if found.id == FindingId::Overlap => chain.overlap(found),
        (None, Some(found)) => chain.waiting(found),
        (None, None) => chain.all_grants(),
    }
    let mut kept: Vec<_> = chain.links.into_iter().enumerate().collect();
    kept.sort_by_key(|(_, (weight, _))| *weight);
    kept.truncate(MAX_LINKS);
    kept.sort_by_key(|(index, (_, link))| (link.at, link.record, *index));
    kept.into_iter().map(|(_, (_, link))| link).collect()
}

impl Chain<'_> {
    /// Adds "At 4.2 s {clause}.", with the time of `record`.
    fn add(&mut self, weight: Weight, record: RecordNo, clause: String) {
        self.add_at(weight, self.facts.trace.get(record).at, record, clause);
    }

    fn add_at(&mut self, weight: Weight, at: Instant, record: RecordNo, clause: String) {
        self.push(weight, at, record, format!("At {} {clause}.", self.facts.time(at)));
    }

    /// Adds a full sentence. A duplicate keeps the higher of its weights.
    fn push(&mut self, weight: Weight, at: Instant, record: RecordNo, sentence: String) {
        let link = ChainLink { at, sentence, record };
        match self.links.iter_mut().find(|(_, other)| *other == link) {
            Some((existing, _)) => *existing = weight.min(*existing),
            None => self.links.push((weight, link)),
        }
    }

    /// Adds "A was frozen for 11.0 s (GC pause){suffix}".
    fn pause(&mut self, weight: Weight, Pause { info, span }: Pause<'_>, suffix: &str) {
        let subject = describe::pause_subject(info, self.facts.name(span.process));
        let effect = describe::pause_effect(info, span.ends.since(span.range.from));
        self.add(weight, span.began, format!("{subject} was {effect}{suffix}"));
    }
}
