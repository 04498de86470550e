//! Monitors observe a run and collect findings. They reuse their buffers, so the explorer can check
//! thousands of runs without allocating or storing a trace.

mod additions;
mod beliefs;
mod client_set;
mod confirmed;
mod coordinator;
mod disturbance;
mod effects;
mod grants;
mod handover;
mod interval;
mod jobs;
mod leaders;
mod linearizable;
mod lock;
mod register;
mod resources;
mod step_downs;
mod succession;
#[cfg(test)]
mod tests;
mod updates;
mod waits;

use crate::sim::copy::clone_in_place;
use crate::sim::id::{GrantId, RecordId};
use crate::sim::kernel::{Label, Observer};
use crate::sim::protocol::{Decision, MessageName, Note, Payload, RequestKind};
use crate::sim::sort::SortCompact as _;
use crate::sim::time::{Duration, Instant, TimeRange};
use crate::trace::{MonitorConfig, Record, RecordKind, RunInfo, Trace};
use crate::verdict::{FindingId, Metrics, Severity, Verdict};

use coordinator::CoordinatorMonitor;
use disturbance::Disturbance;
use interval::Interval;
use jobs::Jobs;
use resources::{Classification, Resources};
use waits::Waits;

pub use client_set::ClientSet;
pub use linearizable::is_linearizable;
pub use waits::{IdleHolder, Termination};
pub(crate) use waits::{LockState, Phase, span};

/// The records that prove a finding.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Evidence {
    /// The earlier event, such as the update that a write overwrote, or the start of a period.
    pub earlier: Option<RecordId>,
    /// The offending event, such as the write that overwrote an update, or the end of a period.
    pub offending: Option<RecordId>,
}

impl Evidence {
    /// Returns the records that are present, the earlier one first.
    pub(crate) fn records(self) -> impl Iterator<Item = RecordId> {
        self.earlier.into_iter().chain(self.offending)
    }
}

/// A finding as the monitors produce it, without an explanation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RawFinding {
    /// The kind of finding.
    pub id: FindingId,
    /// The time at which it occurred or started.
    pub at: Instant,
    /// The duration; `None` if it is instantaneous.
    pub duration: Option<Duration>,
    /// The clients involved.
    pub clients: ClientSet,
    /// The grant involved, if any.
    pub grant: Option<GrantId>,
    /// The offending read or write, such as `B.write#2`.
    pub request: Option<MessageName>,
    /// The records that prove it.
    pub evidence: Evidence,
}

/// All monitors, reusable across runs.
#[derive(Debug, Default)]
pub struct Monitors {
    /// The scheduled end of the run.
    until: Instant,
    disturbance: Disturbance,
    resources: Resources,
    jobs: Jobs,
    coordinator: CoordinatorMonitor,
    metrics: Metrics,
    findings: Vec<RawFinding>,
    /// The time at which the run reached the record limit, if it did.
    truncated_at: Option<Instant>,
}

clone_in_place!(Monitors {
    until,
    disturbance,
    resources,
    jobs,
    coordinator,
    metrics,
    findings,
    truncated_at
});

impl RawFinding {
    /// Returns the time range, which is empty for an instantaneous finding.
    pub fn range(&self) -> TimeRange {
        TimeRange::new(self.at, self.at + self.duration.unwrap_or_default())
    }

    pub(crate) const fn new(id: FindingId, at: Instant, clients: ClientSet) -> Self {
        let evidence = Evidence { earlier: None, offending: None };
        Self { id, at, duration: None, clients, grant: None, request: None, evidence }
    }

    /// Creates a finding that lasts for `range`.
    fn during(id: FindingId, range: TimeRange, clients: ClientSet, evidence: Evidence) -> Self {
        Self { duration: Some(range.duration()), evidence, ..Self::new(id, range.from, clients) }
    }

    /// Creates a finding about the read or write that a resource has decided on.
    fn from_decision(id: FindingId, at: Instant, decision: &Decision, evidence: Evidence) -> Self {
        let grant = decision.grant;
        let request = Some(decision.request);
        Self { grant, request, evidence, ..Self::new(id, at, ClientSet::only(decision.client)) }
    }
}

impl Monitors {
    /// Creates monitors for a run.
    pub fn new(run_info: &RunInfo, config: &MonitorConfig) -> Self {
        let mut monitors = Self::default();
        monitors.reset(run_info, config);
        monitors
    }

    /// Prepares for a new run, keeping the buffers.
    pub fn reset(&mut self, run_info: &RunInfo, config: &MonitorConfig) {
        self.until = config.until;
        self.disturbance.reset(run_info);
        self.resources.reset(run_info);
        self.jobs.reset(run_info);
        self.coordinator.reset(run_info, config.ttl);
        self.metrics = Metrics::default();
        self.findings.clear();
        self.truncated_at = None;
    }

    /// Overrides the end time passed to [`Monitors::reset`].
    pub fn set_end(&mut self, until: Instant) {
        self.until = until;
    }

    /// Checks a stored run, and sorts its findings by time.
    pub fn replay(run_info: &RunInfo, config: &MonitorConfig, trace: &Trace) -> Self {
        let mut monitors = Self::new(run_info, config);
        trace.records.iter().for_each(|record| monitors.observe(record));
        monitors.finish();

        monitors
            .findings
            .sort_compact_by_key(|finding| (finding.at, finding.id, finding.evidence.offending));
        monitors
    }

    /// Ends the run. Must be called before reading any results.
    pub fn finish(&mut self) {
        let end = self.truncated_at.unwrap_or(self.until);
        self.resources.flush(&self.coordinator, &mut self.findings);
        self.jobs.finish(end, &mut self.findings);
        // A rejected holder is a hindrance already. After a fault, a rejection is the check at work.
        let is_reported = self.findings.iter().any(|it| it.id == FindingId::ValidWriteRejected);
        if !self.disturbance.is_disturbed() && !is_reported && !self.coordinator.is_raft {
            self.findings.extend(self.resources.all_writes_rejected());
        }
        self.metrics = Metrics {
            longest_unavailable: self.coordinator.finish(end, &mut self.findings),
            overlap: self.coordinator.lock.beliefs.overlaps.total(),
            believed_after_expiry: self.coordinator.lock.beliefs.after_expiry,
            ..Metrics::default()
        };
        self.findings.iter().for_each(|finding| self.metrics.increment(finding.id));
    }

    /// Returns whether the run did harm.
    pub fn verdict(&self) -> Verdict {
        if self.harms().next().is_some() { Verdict::Harmful } else { Verdict::Harmless }
    }

    /// Returns whether some finding has [`Severity::Hindrance`].
    pub fn has_hindrance(&self) -> bool {
        self.findings.iter().any(|finding| finding.id.severity() == Severity::Hindrance)
    }

    /// Returns the findings with [`Severity::Harm`].
    pub fn harms(&self) -> impl Iterator<Item = &RawFinding> {
        self.findings.iter().filter(|finding| finding.id.severity() == Severity::Harm)
    }

    /// Returns the run's metrics.
    pub(crate) const fn metrics(&self) -> &Metrics {
        &self.metrics
    }

    /// Returns all findings, in no particular order.
    pub fn findings(&self) -> &[RawFinding] {
        &self.findings
    }

    /// Returns the intervals in which two or more clients believed they held the lease.
    pub(crate) fn overlaps(&self) -> &[Interval] {
        self.coordinator.lock.beliefs.overlaps.as_slice()
    }

    /// Returns the waits, in which clients wanted the lock and no holder was using it.
    pub(crate) const fn waits(&self) -> &Waits {
        &self.coordinator.lock.waits
    }

    /// Returns the classification of every operation, in the order they were handled.
    pub(crate) fn classifications(&self) -> &[Classification] {
        &self.resources.classifications
    }

    /// Returns the time until which a term's leader would have acted without contacting a quorum,
    /// or `None` if it always needed a quorum.
    pub(crate) fn lease_reliance_end(&self, term: u32) -> Option<Instant> {
        let leaders = &self.coordinator.leaders;
        let term = leaders.terms.iter().find(|other| other.number == term)?;
        leaders.lease_reliance_end(term)
    }

    fn dispatch(&mut self, record: &Record) {
        self.resources.observe(record, &self.coordinator, &mut self.findings);
        self.jobs.observe(record);
        self.disturbance.observe(record);
        self.coordinator.observe(record, &mut self.findings);
        if matches!(record.kind, RecordKind::Truncated) {
            self.truncated_at = Some(record.at);
            self.findings.push(RawFinding {
                evidence: Evidence { earlier: Some(record.number), offending: None },
                ..RawFinding::new(FindingId::RunTruncated, record.at, ClientSet::EMPTY)
            });
        }
    }
}

/// Skips frequent records that no monitor reads.
impl Observer<Payload, Note> for Monitors {
    #[inline]
    fn wants_note(&self, note: &Note) -> bool {
        if matches!(note, Note::StepStarted { .. }) {
            return self.jobs.is_active();
        }
        !matches!(
            note,
            Note::Denied { .. }
                | Note::RenewalConfirmed { .. }
                | Note::Checked { .. }
                | Note::CheckServed { .. }
                | Note::KeySet { .. }
                | Note::KeyDeleted { .. }
        )
    }

    #[inline]
    fn wants_message(&self, payload: &Payload) -> bool {
        match payload {
            Payload::Read { .. } | Payload::ReadResponse { .. } | Payload::WriteResponse { .. } => {
                self.coordinator.is_raft || self.disturbance.wants_messages()
            }
            Payload::Write(_)
            | Payload::LockAvailable
            | Payload::StillHeld { .. }
            | Payload::Release { .. }
            | Payload::Released { .. }
            | Payload::ReleaseRecord { .. }
            | Payload::Withdraw { .. }
            | Payload::Rollback { .. }
            | Payload::Acquire { waits: false, .. } => true,
            _ => self.disturbance.wants_messages(),
        }
    }

    #[inline]
    fn wants_delivery(&self, label: Label) -> bool {
        MessageName::has_kind(label, RequestKind::Write)
            || MessageName::has_kind(label, RequestKind::Read)
    }

    #[inline]
    fn observe(&mut self, record: &Record) {
        // A stored trace, or an observer that wraps this one, has not filtered its records.
        let is_wanted = match &record.kind {
            RecordKind::Delivered { label, .. } => self.wants_delivery(*label),
            RecordKind::Sent { payload, .. } => self.wants_message(payload),
            _ => true,
        };
        if is_wanted {
            self.dispatch(record);
        }
    }
}
