//! Finds the causes and effects of a record, which the timeline highlights along with it.
//!
//! The trace gives each record at most one cause. That leaves out two links that a reader expects,
//! which [`DirectCauses::implicit`] adds.

use leaseline_engine::sim::id::{GrantId, RecordId};
use leaseline_engine::sim::protocol::{Note, Payload};
use leaseline_engine::sim::sort::SortCompact as _;
use leaseline_engine::trace::{Record, RecordKind, Trace};

/// The causes and effects of one record.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct CausalLinks {
    /// The direct and indirect causes, in chronological order.
    pub causes: Vec<RecordId>,
    /// The direct and indirect effects, in chronological order.
    pub effects: Vec<RecordId>,
}

impl CausalLinks {
    /// Finds the causes and effects of a record.
    pub(crate) fn new(trace: &Trace, origin: RecordId) -> Self {
        let direct = direct_causes(trace);
        Self { causes: all_causes(&direct, origin), effects: all_effects(trace, &direct, origin) }
    }
}

/// The direct causes of one record.
#[derive(Clone, Copy)]
struct DirectCauses {
    /// The cause that the trace records.
    recorded: Option<RecordId>,
    /// For the end of a pause, its start. For a read or write, the grant whose token it carries.
    implicit: Option<RecordId>,
}

impl DirectCauses {
    fn iter(self) -> impl Iterator<Item = RecordId> {
        self.recorded.into_iter().chain(self.implicit)
    }
}

/// Follows the direct causes backward from `origin`.
fn all_causes(direct: &[DirectCauses], origin: RecordId) -> Vec<RecordId> {
    let Some(first) = direct.get(origin.index()) else { return Vec::new() };
    let mut pending: Vec<RecordId> = first.iter().collect();
    let mut is_visited = vec![false; direct.len()];
    let mut causes = Vec::new();
    while let Some(record) = pending.pop() {
        if !is_visited[record.index()] {
            is_visited[record.index()] = true;
            causes.push(record);
            pending.extend(direct[record.index()].iter());
        }
    }
    causes.sort_compact();
    causes
}

/// Finds the effects of `origin`. A cause comes before its effects, so one pass finds them all.
fn all_effects(trace: &Trace, direct: &[DirectCauses], origin: RecordId) -> Vec<RecordId> {
    let mut is_effect = vec![false; direct.len()];
    let mut effects = Vec::new();
    for (index, record) in trace.records.iter().enumerate().skip(origin.index() + 1) {
        if direct[index].iter().any(|cause| cause == origin || is_effect[cause.index()]) {
            is_effect[index] = true;
            effects.push(record.number);
        }
    }
    effects
}

/// Returns the direct causes of each record, by index.
fn direct_causes(trace: &Trace) -> Vec<DirectCauses> {
    // The record at which each pause started, and at which each grant was made.
    let mut pauses: Vec<(u16, RecordId)> = Vec::new();
    let mut grants: Vec<(GrantId, RecordId)> = Vec::new();
    let causes_of = |record: &Record| {
        let implicit = match record.kind {
            RecordKind::PauseStarted { pause, .. } => {
                pauses.push((pause, record.number));
                None
            }
            RecordKind::PauseEnded { pause } => find_last(&pauses, pause),
            RecordKind::Note { note: Note::Granted { grant, .. }, .. } => {
                grants.push((grant, record.number));
                None
            }
            RecordKind::Sent { payload: Payload::Write(write), .. } => {
                write.grant.and_then(|grant| find_last(&grants, grant))
            }
            RecordKind::Sent { payload: Payload::Read { grant, .. }, .. } => {
                grant.and_then(|grant| find_last(&grants, grant))
            }
            _ => None,
        };
        DirectCauses { recorded: record.cause, implicit }
    };
    trace.records.iter().map(causes_of).collect()
}

fn find_last<T: PartialEq>(entries: &[(T, RecordId)], key: T) -> Option<RecordId> {
    entries.iter().rev().find(|(other, _)| *other == key).map(|(_, record)| *record)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::app::state::page;

    #[test]
    fn rejected_write_is_caused_by_the_pause_and_causes_its_response() {
        let app = page("paused-holder");
        let run = app.shown().run();
        let trace = &run.trace;
        let report = &run.report;
        let write = report.history.writes.iter().find(|write| write.stale).expect("A's write");
        let links = CausalLinks::new(trace, write.record);

        let pause_end = trace
            .records
            .iter()
            .find(|record| matches!(record.kind, RecordKind::PauseEnded { .. }));
        assert!(links.causes.contains(&pause_end.expect("A resumes").number));
        let pause_start = trace
            .records
            .iter()
            .find(|record| matches!(record.kind, RecordKind::PauseStarted { .. }));
        assert!(links.causes.contains(&pause_start.expect("A pauses").number));
        assert!(
            links.causes.contains(&report.history.grants[0].record),
            "the write carries that grant's token"
        );
        assert!(!links.causes.contains(&report.history.grants[1].record), "B's grant is unrelated");
        assert!(links.causes.iter().all(|id| *id < write.record));

        let delivered =
            |id: &&RecordId| matches!(trace.get(**id).kind, RecordKind::Delivered { .. });
        assert_eq!(links.effects.iter().filter(delivered).count(), 1, "the response reaches A");
        assert!(links.effects.iter().all(|id| *id > write.record));
    }
}
