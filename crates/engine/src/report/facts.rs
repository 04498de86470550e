//! Lookups that the parts of a report share.
//!
//! These terms recur:
//!
//! - A *grant* is a lease as the lock service sees it. A *belief* is the period in which a client
//!   thinks that it holds that lease.
//! - A write is *late* if its lease had ended, and *stale* if a newer holder got there first.
//! - A resource's *fence* is the highest token that it has seen.
//! - A finding's evidence is up to two records: the `offending` event, and an `earlier` one that it
//!   conflicts with or follows from.
//!
//! Record ids increase through the trace, so comparing them orders events within one instant.

use crate::check::{Monitors, RawFinding};
use crate::model::resource::Check;
use crate::sim::id::{GrantId, ProcessId, RecordId};
use crate::sim::kernel::Thread;
use crate::sim::protocol::{BeliefEnd, Decision, ExitCause, Note, Outcome, Reason};
use crate::sim::sort::SortCompact as _;
use crate::sim::time::{Instant, TimeRange};
use crate::trace::history::{Grant, History, Operation, PauseSpan};
use crate::trace::{MonitorConfig, RecordKind, RunInfo, Trace};
use crate::verdict::FindingId;

/// A read-only view of one run.
#[derive(Clone, Copy)]
pub(super) struct Facts<'a> {
    pub(super) run_info: &'a RunInfo,
    pub(super) config: &'a MonitorConfig,
    pub(super) trace: &'a Trace,
    pub(super) history: &'a History,
    pub(super) monitors: &'a Monitors,
    /// The clients that would read or write if the run went on, or `None` if that is not known.
    pub(super) continuing: Option<&'a [ProcessId]>,
}

impl<'a> Facts<'a> {
    pub(super) fn operation(&self, record: Option<RecordId>) -> Option<&'a Operation> {
        self.history.operation(record?)
    }

    pub(super) fn grant(&self, grant: Option<GrantId>) -> Option<&'a Grant> {
        self.history.grant(grant?)
    }

    pub(super) fn decision(&self, record: RecordId) -> Option<&'a Decision> {
        match &self.trace.get(record).kind {
            RecordKind::Note { note: Note::Decided(decision), .. } => Some(decision),
            _ => None,
        }
    }

    /// Returns whether an operation carries a token that is reserved for its first user.
    pub(super) fn reuses_token(&self, operation: &Operation) -> bool {
        self.run_info.has_check(operation.resource, Check::TokenOneWriter)
            && operation.token == Some(operation.highest_before)
    }

    /// Returns the earlier operation that made `operation` stale or caused its rejection.
    ///
    /// For a rejection, this is the operation that set the fence or changed the version. Otherwise,
    /// it is the first operation accepted under a later grant or term.
    pub(super) fn superseding_operation(&self, operation: &Operation) -> Option<&'a Operation> {
        let all = self.history.writes.iter().chain(&self.history.reads);
        let earlier = all.filter(|other| {
            // A read of a client's own copy sends no request.
            let reached_resource = other.sent_record.is_some();
            other.resource == operation.resource
                && other.record < operation.record
                && reached_resource
                && other.outcome == Outcome::Accepted
        });
        let fence = Some(operation.highest_before);
        match operation.reason {
            Some(Reason::StaleToken | Reason::TokenDiffers | Reason::NotTheHolder) => {
                earlier.filter(|other| other.token == fence).min_by_key(|other| other.record)
            }
            Some(Reason::VersionChanged) => earlier
                .filter(|other| other.is_write && other.client != operation.client)
                .max_by_key(|other| other.record),
            Some(Reason::NoToken | Reason::FencedOut) => None,
            None => {
                // An epoch is the ordinal of a grant, or a Raft term.
                let epoch = operation.epoch()?;
                // Prefer a write, even if a read came first.
                earlier
                    .filter(|other| other.epoch() > Some(epoch))
                    .min_by_key(|other| (!other.is_write, other.record))
            }
        }
    }

    /// Returns the findings of one kind, in chronological order.
    pub(super) fn findings(&self, id: FindingId) -> impl Iterator<Item = &'a RawFinding> + use<'a> {
        self.monitors.findings().iter().filter(move |finding| finding.id == id)
    }

    /// Returns the pauses that stop or throttle a client's program, and not just its renewals.
    pub(super) fn worker_pauses(&self, client: ProcessId) -> impl Iterator<Item = &PauseSpan> {
        self.history.pauses_of(client).filter(|span| {
            let info = self.run_info.pauses.get(usize::from(span.pause));
            info.is_some_and(|info| info.scope != Thread::Renewer)
        })
    }

    /// Returns whether the holder of `grant` had sent its release by the time `at`.
    pub(super) fn has_released(&self, grant: &Grant, at: Instant) -> bool {
        self.history.clients[grant.client.index()].notes_between(grant.at, at).any(|entry| {
            matches!(entry.note, Note::BeliefEnded { reason: BeliefEnd::Released, .. })
        })
    }

    /// Returns the active grant, unless it belongs to `client`.
    pub(super) fn other_holder(&self, client: ProcessId, at: Instant) -> Option<&'a Grant> {
        self.history.holder_at(at).filter(|holder| holder.client != client)
    }

    /// Returns whether the holder of an active grant has stopped with its work undone. A holder that
    /// finishes and leaves its lock to expire keeps others from repeating that work.
    pub(super) fn is_abandoned(&self, grant: &Grant, at: Instant) -> bool {
        let client = &self.history.clients[grant.client.index()];
        let has_finished = client.notes_between(grant.at, at).any(|entry| {
            matches!(entry.note, Note::ProgramEnded | Note::Exited { reason: ExitCause::Step })
        });
        let has_stopped_believing = client.beliefs.iter().any(|belief| {
            belief.grant == grant.id && belief.end_record.is_some() && belief.range.to <= at
        });
        let has_released = self.has_released(grant, at);
        let has_crashed = self
            .history
            .outages_of(grant.client)
            .any(|outage| (grant.at..=at).contains(&outage.range.from));
        !has_finished && !has_released && (has_stopped_believing || has_crashed)
    }

    /// Returns the client that released the lock of one party to an overlap, and that party's grant.
    pub(super) fn foreign_release_before(
        &self,
        overlap: &RawFinding,
    ) -> Option<(ProcessId, &Grant)> {
        let beliefs = self.history.beliefs().filter(|it| it.range.overlaps(overlap.range()));
        beliefs.filter_map(|belief| self.history.grant(belief.grant)).find_map(|grant| {
            let release = grant.foreign_release(self.trace)?;
            (grant.ended_at()? <= overlap.at).then_some((release.process, grant))
        })
    }
}

/// Returns the value that all items have, if there are any.
pub(super) fn only<T: PartialEq>(mut items: impl Iterator<Item = T>) -> Option<T> {
    let first = items.next()?;
    items.all(|item| item == first).then_some(first)
}

/// Sorts ranges, and joins those that touch or overlap.
pub(super) fn merged(mut ranges: Vec<TimeRange>) -> Vec<TimeRange> {
    ranges.sort_compact_by_key(|range| range.from);
    let mut merged: Vec<TimeRange> = Vec::new();
    for range in ranges {
        match merged.last_mut().filter(|last| range.from <= last.to) {
            Some(last) => last.to = last.to.max(range.to),
            None => merged.push(range),
        }
    }
    merged
}
