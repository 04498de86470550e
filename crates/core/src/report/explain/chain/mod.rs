//! The causal chain: the events that led to the verdict, in at most seven sentences ("links").
//!
//! The submodules add every link that might help, each with a [`Priority`]. The chain keeps the
//! most important ones.

mod lease;
mod operation;
mod raft;
mod shutdown;
mod step_down;
mod waiting;

use crate::check::{FindingId, RawFinding};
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
    candidates: Vec<Candidate>,
}

/// A link that the chain includes if there is room.
struct Candidate {
    link: ChainLink,
    priority: Priority,
    /// The position among the candidates, which orders the links about one record.
    order: usize,
}

/// The importance of a link, highest first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Priority {
    /// The story makes no sense without it.
    Essential,
    /// It explains another link.
    Helpful,
    /// It is background.
    Optional,
}

/// Returns the most important links, in chronological order.
///
/// `wait` is the hindrance of a degraded run whose subject is a write.
pub(super) fn explain(
    facts: Facts<'_>,
    subject: Subject<'_>,
    wait: Option<&RawFinding>,
) -> Vec<ChainLink> {
    let mut chain = Chain { facts, candidates: Vec::new() };
    let finding = match subject {
        Subject::Finding(finding) => Some(finding).filter(|it| it.id != FindingId::HalfDone),
        // Nothing happened to these at a resource, so the story is that of the lock.
        Subject::Missing(writes) => wait.or_else(|| facts.overlap_of(writes.client)),
        Subject::StepDown(..) | Subject::SkippedRuns => wait,
        Subject::Write(_) | Subject::Nothing => None,
    };
    // The read or write at a resource that the subject is about, if any.
    let operation = match subject {
        Subject::Finding(RawFinding {
            id: FindingId::HalfDone, request: Some(missing), ..
        }) => facts
            .history
            .failed_writes()
            .find(|it| it.client == missing.client && it.n == missing.n),
        Subject::Finding(finding) => facts.operation(finding.evidence.offending),
        Subject::Write(write) => Some(write),
        _ => None,
    };

    if let Some(operation) = operation {
        chain.add_operation(finding, operation);
    }
    if let Some(raft) = facts.raft() {
        match finding.and_then(|finding| raft.lost_update(finding)) {
            Some(update) => chain.add_lost_register_update(raft, update),
            None => chain.add_raft(raft, operation),
        }
    } else if operation.is_none() {
        chain.add_lock(finding);
    } else if wait.is_some() {
        // Among links of equal priority, those about the write come first.
        chain.add_lock(wait);
    }

    // A shutdown after the last link has no bearing on the subject.
    let last_link_at = match subject {
        Subject::Missing(_) | Subject::SkippedRuns | Subject::Nothing => None,
        _ => chain.candidates.iter().map(|candidate| candidate.link.at).max(),
    };
    chain.add_shutdowns(last_link_at.unwrap_or(Instant::MAX));
    chain.into_links()
}

impl Chain<'_> {
    /// Adds the links for a run with a lock service, if its subject is not a read or write.
    fn add_lock(&mut self, finding: Option<&RawFinding>) {
        let Some(finding) = finding else { return self.add_all_grants() };
        match finding.id {
            FindingId::Overlap => self.add_overlap(finding),
            FindingId::NeedlessStepDown | FindingId::WorkStopped => self.add_step_down(finding),
            _ => self.add_wait(finding),
        }
    }

    /// Keeps the most important candidates, and puts them in chronological order.
    fn into_links(self) -> Vec<ChainLink> {
        let mut candidates = self.candidates;
        candidates.sort_compact_by_key(|candidate| candidate.priority);
        candidates.truncate(MAX_LINKS);
        candidates
            .sort_compact_by_key(|Candidate { link, order, .. }| (link.at, link.record, *order));
        candidates.into_iter().map(|candidate| candidate.link).collect()
    }

    /// Adds "At 4.2 s {clause}.", with the time of `record`.
    fn add(&mut self, priority: Priority, record: RecordId, clause: String) {
        self.add_at(priority, self.facts.trace.get(record).at, record, clause);
    }

    /// Adds a link. If it already exists, it gets the higher of the two priorities.
    fn add_at(&mut self, priority: Priority, at: Instant, record: RecordId, clause: String) {
        let link = ChainLink::new(self.facts.run_info, at, record, &clause);
        let order = self.candidates.len();
        match self.candidates.iter_mut().find(|candidate| candidate.link == link) {
            Some(existing) => existing.priority = existing.priority.min(priority),
            None => self.candidates.push(Candidate { link, priority, order }),
        }
    }

    /// Adds "A was paused for 11.0 s (GC pause)", unless a link already says that or more.
    fn add_pause(&mut self, priority: Priority, pause: Pause<'_>) {
        let record = pause.span.start_record;
        match self.candidates.iter_mut().find(|candidate| candidate.link.record == record) {
            Some(existing) => existing.priority = existing.priority.min(priority),
            None => self.add_pause_with_suffix(priority, pause, ""),
        }
    }

    /// Like [`Self::add_pause`], but appends `suffix` to the clause.
    fn add_pause_with_suffix(&mut self, priority: Priority, pause: Pause<'_>, suffix: &str) {
        let Pause { info, span } = pause;
        let subject = describe::pause_subject(info, self.facts.name(span.process));
        let effect = describe::pause_effect(info, span.ends_at.since(span.range.from));
        let clause =
            info.label.clone().unwrap_or_else(|| format!("{subject} was {effect}{suffix}"));
        self.add(priority, span.start_record, clause);
    }
}
