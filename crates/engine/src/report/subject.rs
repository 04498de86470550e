//! Selects the event that explains the verdict.
//!
//! The data comes first. The event is a *harm* if there is one; otherwise a write that was rejected,
//! late or never made; and otherwise a *hindrance*, which is something that kept clients from
//! working.

use std::collections::BTreeSet;

use crate::check::RawFinding;
use crate::report::facts::Facts;
use crate::report::hindrance::MainHindrance;
use crate::report::missing::MissingWrites;
use crate::report::table::Table;
use crate::sim::id::RecordId;
use crate::sim::protocol::{MessageName, Outcome, RequestKind};
use crate::trace::history::{History, Operation};
use crate::verdict::{FindingId, Severity};

/// The event that the headline is about.
#[derive(Clone, Copy)]
pub(super) enum Subject<'a> {
    Finding(&'a RawFinding),
    /// A rejected or deduplicated write, if nothing worse happened.
    Write(&'a Operation),
    /// Writes that were lost or never sent.
    Missing(&'a MissingWrites),
    /// Clients that exited because the lock's holder had stopped without releasing it.
    SkippedRuns,
    Hindrance(&'a MainHindrance),
    /// An uneventful run.
    Nothing,
}

/// The reads and writes that a headline is about. Each is identified as in a
/// `Harm`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Focus {
    /// The operation that did harm, was rejected or was late.
    pub main: Option<RecordId>,
    /// The earlier operation that it conflicts with.
    pub earlier: Option<RecordId>,
}

impl Focus {
    /// Returns whether the headline is about the operation with this record.
    pub fn contains(self, record: RecordId) -> bool {
        [self.main, self.earlier].contains(&Some(record))
    }
}

impl<'a> Facts<'a> {
    /// Selects the earliest event of the most serious kind.
    pub(super) fn select_subject(
        &self,
        hindrance: Option<&'a MainHindrance>,
        missing: &'a [MissingWrites],
        table: &Table,
    ) -> Subject<'a> {
        let finding = |ids: &[FindingId]| self.first_finding(ids).map(Subject::Finding);
        let write = |outcome: Outcome| {
            self.history.writes.iter().find(|write| write.outcome == outcome).map(Subject::Write)
        };
        let failures = || missing.iter().filter(|writes| writes.is_failure());
        let first_failure = failures().min_by_key(|writes| (writes.at, writes.record));
        // One client that misses its write is named. Several that skip their run are counted.
        let skipped_count = self.skipped_runs().count();
        let has_skipped_runs = skipped_count > usize::from(first_failure.is_some());

        // A rejected write that was made again matters less than one that never landed.
        let mut rejected = self.history.writes.iter().filter(|it| it.outcome == Outcome::Rejected);
        let is_first_redone = rejected.next().is_some_and(|write| self.history.was_redone(write));
        let failed_write = || {
            self.history
                .failed_writes()
                .next()
                .map(Subject::Write)
                .or(first_failure.map(Subject::Missing))
        };

        // So does a harmless write, if an amount is missing from the balance.
        let missing_amount = failures().find(|writes| {
            writes.numbers.iter().any(|n| self.run_info.addition(writes.client, *n).is_some())
        });
        // Writes are late because of a release of another client's lock, and not the other way.
        let foreign_release =
            self.main_overlap().filter(|overlap| self.foreign_release_before(overlap).is_some());
        let late_write = finding(&[FindingId::LateWriteAccepted])
            .map(|late| foreign_release.map_or(late, Subject::Finding));
        let harmless_write = write(Outcome::Deduplicated).or(late_write);

        self.main_harm(table)
            .map(Subject::Finding)
            .or_else(|| finding(&[FindingId::HalfDone]))
            .or_else(|| finding(&[FindingId::KeyCollision, FindingId::ValidWriteRejected]))
            .or_else(|| finding(&[FindingId::AllWritesRejected]))
            .or_else(|| failed_write().filter(|_| is_first_redone))
            .or_else(|| finding(&[FindingId::StaleWriteRejected]))
            .or_else(|| write(Outcome::Rejected))
            .or_else(|| finding(&[FindingId::OwnWritesReordered]))
            .or(harmless_write.map(|write| missing_amount.map_or(write, Subject::Missing)))
            .or_else(|| has_skipped_runs.then_some(Subject::SkippedRuns))
            .or(first_failure.map(Subject::Missing))
            .or(hindrance.map(Subject::Hindrance))
            .or_else(|| self.main_overlap().map(Subject::Finding))
            .unwrap_or(Subject::Nothing)
    }

    pub(super) fn focus(&self, subject: Subject<'_>) -> Focus {
        let record_of = |record| self.operation(record).map(|operation| operation.record);
        match subject {
            Subject::Write(write) => Focus { main: Some(write.record), earlier: None },
            Subject::Finding(finding) => {
                // Only a harm can be an operation on a Raft group's register.
                let harm =
                    drawn_record(self.history, finding).filter(|_| is_harmful_operation(finding));
                let main = record_of(finding.evidence.offending).or(harm);
                Focus { main, earlier: record_of(finding.evidence.earlier) }
            }
            _ => Focus::default(),
        }
    }

    /// Returns the first finding of the first kind in `ids` that occurs in the run.
    fn first_finding(&self, ids: &[FindingId]) -> Option<&'a RawFinding> {
        ids.iter().find_map(|id| self.findings(*id).next())
    }

    /// Returns the harm that the headline describes.
    fn main_harm(&self, table: &Table) -> Option<&'a RawFinding> {
        let findings = self.monitors.findings();
        let harms = || findings.iter().filter(|finding| is_harmful_operation(finding));

        // Pick the first kind of harm in the order of `FindingId`. Within that kind, prefer a
        // writer whose lease another client released. Its story shows both failures: the
        // other client lost its own lease, and then released the writer's.
        let is_victim = |harm: &RawFinding| {
            self.grant(harm.grant).is_some_and(|grant| grant.foreign_release(self.trace).is_some())
        };
        // An overwritten update may come back, so a write that erased one for good comes first.
        let erasers: BTreeSet<_> = table.erasures.iter().map(|erasure| Some(erasure.by)).collect();
        let lasts = |harm: &RawFinding| erasers.contains(&harm.evidence.offending);
        let first = harms().min_by_key(|harm| (!lasts(harm), harm.id, !is_victim(harm)))?;
        let operation = first.evidence.offending;

        // One write can cause several findings. Prefer its consequence, such as a lost update, to
        // the fact that it was stale. Consequences come later in `FindingId`.
        harms().filter(|harm| harm.evidence.offending == operation).max_by_key(|harm| harm.id)
    }

    /// Returns the first overlap, unless one follows from a release of another client's lock.
    fn main_overlap(&self) -> Option<&'a RawFinding> {
        let overlaps = self.findings(FindingId::Overlap);
        overlaps.min_by_key(|overlap| self.foreign_release_before(overlap).is_none())
    }
}

/// Returns whether a finding is about a read or write that did harm, and not about a missing one.
fn is_harmful_operation(finding: &RawFinding) -> bool {
    finding.id.severity() == Severity::Harm && finding.id != FindingId::HalfDone
}

/// Returns the record at which a drawing shows the operation that `finding` is about.
pub(super) fn drawn_record(history: &History, finding: &RawFinding) -> Option<RecordId> {
    let record = finding.evidence.offending?;
    if history.operation(record).is_some() {
        return Some(record);
    }
    // The operation is on a Raft group's register rather than at a resource.
    let request = finding.request.and_then(|name| first_request(history, name));
    Some(request.unwrap_or(record))
}

/// Returns the record of the first attempt of an operation on a Raft group's register.
fn first_request(history: &History, name: MessageName) -> Option<RecordId> {
    let is_write = name.kind == RequestKind::Write;
    let mut operations = history.group.as_ref()?.operations.iter();
    let operation = operations
        .find(|op| op.client == name.client && op.n == name.n && op.is_write == is_write)?;
    Some(operation.sent_record)
}
