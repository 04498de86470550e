//! Selects the event that explains the verdict.
//!
//! The data comes first. The event is a *harm* if there is one; otherwise what left work undone;
//! otherwise a write that was rejected, late or never made; and otherwise a *hindrance*, which is
//! something that kept clients from working.

use std::collections::BTreeSet;

use crate::check::RawFinding;
use crate::report::facts::Facts;
use crate::report::hindrance::MainHindrance;
use crate::report::missing::MissingWrites;
use crate::report::table::Table;
use crate::report::tally::{Failure, Tally};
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
        tally: &Tally,
    ) -> Subject<'a> {
        let finding = |ids: &[FindingId]| self.first_finding(ids).map(Subject::Finding);
        let write = |outcome: Outcome| {
            self.history.writes.iter().find(|write| write.outcome == outcome).map(Subject::Write)
        };
        // A client that stopped says more than the messages that were lost before.
        let omissions = missing.iter().filter(|writes| tally.lacks(writes));
        let first_omission = omissions.min_by_key(|it| (it.stop.is_none(), it.at, it.record));

        // Writes are late because of a release of another client's lock, and not the other way.
        let foreign_release =
            self.main_overlap().filter(|overlap| self.foreign_release_before(overlap).is_some());
        let late_write = finding(&[FindingId::LateWriteAccepted])
            .map(|late| foreign_release.map_or(late, Subject::Finding));
        let harmless_write = write(Outcome::Deduplicated).or(late_write);

        self.main_harm(table)
            .map(Subject::Finding)
            .or_else(|| finding(&[FindingId::HalfDone]))
            .or_else(|| self.failure_subject(tally.main_failure()?, missing))
            .or_else(|| finding(&[FindingId::KeyCollision, FindingId::ValidWriteRejected]))
            .or_else(|| finding(&[FindingId::AllWritesRejected]))
            .or_else(|| finding(&[FindingId::StaleWriteRejected]))
            .or_else(|| write(Outcome::Rejected))
            .or_else(|| finding(&[FindingId::OwnWritesReordered]))
            .or(harmless_write)
            .or(first_omission.map(Subject::Missing))
            .or(hindrance.map(Subject::Hindrance))
            .or_else(|| self.main_overlap().map(Subject::Finding))
            .unwrap_or(Subject::Nothing)
    }

    /// Returns the event that ended a write whose work is not done.
    pub(super) fn failure_subject(
        &self,
        failure: Failure,
        missing: &'a [MissingWrites],
    ) -> Option<Subject<'a>> {
        if let Some(writes) = missing.iter().find(|it| it.includes(failure.write)) {
            return Some(Subject::Missing(writes));
        }
        let findings = self.monitors.findings().iter();
        let own = findings.filter(|it| it.evidence.offending == Some(failure.record));
        match own.min_by_key(|it| it.id.severity() != Severity::Hindrance) {
            Some(finding) => Some(Subject::Finding(finding)),
            None => self.history.operation(failure.record).map(Subject::Write),
        }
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
