//! The causal chain: the events that led to the verdict, in at most seven sentences ("links").

mod lease;
mod operation;
mod raft;
mod shutdown;
mod step_down;
mod waiting;

use crate::check::FindingId;
use crate::report::ChainLink;
use crate::report::explain::facts::{Facts, Pause};
use crate::report::explain::verdict::Subject;
use crate::sim::id::RecordId;
use crate::sim::sort::SortCompact as _;
use crate::sim::time::Instant;
use crate::trace::describe;

const MAX_LINKS: usize = 7;

/// Collects candidate links, in any order.
struct Chain<'a> {
    facts: Facts<'a>,
    links: Vec<(Priority, ChainLink)>,
}

/// The importance of a link, highest first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Priority {
    Essential,
    Helpful,
    Optional,
}

/// Returns the most important links, in chronological order.
pub(super) fn explain(facts: Facts<'_>, subject: Subject<'_>) -> Vec<ChainLink> {
    let mut chain = Chain { facts, links: Vec::new() };
    let (finding, operation) = match subject {
        Subject::Finding(finding) => (Some(finding), facts.operation(finding.records[1])),
        Subject::Write(write) => (None, Some(write)),
        Subject::Nothing => (None, None),
    };
    if let Some(operation) = operation {
        chain.add_operation(finding, operation);
    }
    match (facts.raft(), finding) {
        (Some(raft), Some(finding)) if let Some(writes) = raft.lost_update(finding) => {
            chain.add_lost_register_update(raft, writes);
        }
        (Some(raft), _) => chain.add_raft(raft, operation),
        _ if operation.is_some() => {}
        (None, Some(finding)) if finding.id == FindingId::Overlap => chain.add_overlap(finding),
        (None, Some(finding))
            if matches!(finding.id, FindingId::NeedlessStepDown | FindingId::WorkStopped) =>
        {
            chain.add_step_down(finding)
        }
        (None, Some(finding)) => chain.add_wait(finding),
        (None, None) => chain.add_all_grants(),
    }
    let is_uneventful = matches!(subject, Subject::Nothing);
    let last_link = chain.links.iter().map(|(_, link)| link.at).max().filter(|_| !is_uneventful);
    chain.add_shutdowns(last_link.unwrap_or(Instant::MAX));
    let mut links: Vec<_> = chain.links.into_iter().enumerate().collect();
    links.sort_compact_by_key(|(_, (priority, _))| *priority);
    links.truncate(MAX_LINKS);
    links.sort_compact_by_key(|(index, (_, link))| (link.at, link.record, *index));
    links.into_iter().map(|(_, (_, link))| link).collect()
}

impl Chain<'_> {
    /// Adds "At 4.2 s {clause}.", with the time of `record`.
    fn add(&mut self, priority: Priority, record: RecordId, clause: String) {
        self.add_at(priority, self.facts.trace.get(record).at, record, clause);
    }

    /// Adds a link. If it already exists, it gets the higher of the two priorities.
    fn add_at(&mut self, priority: Priority, at: Instant, record: RecordId, clause: String) {
        let time = self.facts.time(at);
        let text = describe::sentence(self.facts.run_info, &clause);
        let sentence = format!("At {time} {clause}.");
        let link = ChainLink { at, time, text, sentence, record };
        match self.links.iter_mut().find(|(_, other)| *other == link) {
            Some((existing, _)) => *existing = priority.min(*existing),
            None => self.links.push((priority, link)),
        }
    }

    /// Adds "A was paused for 11.0 s (GC pause){suffix}".
    fn add_pause(&mut self, priority: Priority, Pause { info, span }: Pause<'_>, suffix: &str) {
        let subject = describe::pause_subject(info, self.facts.name(span.process));
        let effect = describe::pause_effect(info, span.ends_at.since(span.range.from));
        self.add(priority, span.start_record, format!("{subject} was {effect}{suffix}"));
    }
}
