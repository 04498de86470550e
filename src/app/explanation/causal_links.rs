//! Causes and effects of a record.

use leaseline::sim::id::{GrantId, RecordId};
use leaseline::sim::protocol::{Note, Payload};
use leaseline::sim::sort::SortCompact as _;
use leaseline::trace::{Record, RecordKind, Trace};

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
        let mut links = Self::default();
        let causes = causes(trace);
        let mut pending: Vec<RecordId> = causes
            .get(origin.index())
            .map_or(Vec::new(), |direct| direct.iter().flatten().copied().collect());
        let mut is_cause = vec![false; trace.records.len()];
        while let Some(record) = pending.pop() {
            if !std::mem::replace(&mut is_cause[record.index()], true) {
                links.causes.push(record);
                pending.extend(causes[record.index()].into_iter().flatten());
            }
        }
        links.causes.sort_compact();
        // A cause comes before its effects, so one pass finds them all.
        let mut affected = vec![false; trace.records.len()];
        for (index, record) in trace.records.iter().enumerate().skip(origin.index()) {
            let is_affected = |cause: &RecordId| affected[cause.index()];
            affected[index] =
                record.number == origin || causes[index].iter().flatten().any(is_affected);
            if affected[index] && record.number != origin {
                links.effects.push(record.number);
            }
        }
        links
    }
}

/// Returns up to two direct causes of each record: the cause in the trace, and an implicit cause.
///
/// The end of a pause implicitly depends on the start of that pause. A read or write implicitly
/// depends on the grant whose token it carries.
fn causes(trace: &Trace) -> Vec<[Option<RecordId>; 2]> {
    let mut pauses: Vec<(u16, RecordId)> = Vec::new();
    let mut grants: Vec<(GrantId, RecordId)> = Vec::new();
    let direct_causes = |record: &Record| {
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
        [record.cause, implicit]
    };
    trace.records.iter().map(direct_causes).collect()
}

fn find_last<T: PartialEq>(entries: &[(T, RecordId)], key: T) -> Option<RecordId> {
    entries.iter().rev().find(|entry| entry.0 == key).map(|entry| entry.1)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::app::{App, Route};

    #[test]
    fn rejected_write_is_caused_by_the_pause_and_causes_its_response() {
        let app = App::new(&Route::default());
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
