//! Monitors: they watch a run as it happens and keep what is wrong in it, as ids and record
//! numbers. Once warm they allocate nothing, so that a sweep can judge thousands of runs without
//! storing a trace.

mod availability;
mod beliefs;
mod confirmed;
mod coordinator;
mod effects;
mod handover;
mod interval;
mod leaders;
mod linearizable;
mod lock;
mod register;
mod resources;
mod set;
#[cfg(test)]
mod tests;
mod truth;

use crate::copy::clone_in_place;
use crate::id::{GrantNo, RecordNo};
use crate::kernel::Observer;
use crate::property::{FindingId, Metrics, Severity, Verdict};
use crate::protocol::{Decision, MessageName, Note, Payload, RequestKind};
use crate::time::{Duration, Instant, TimeRange};
use crate::trace::{MonitorConfig, Record, RunInfo, Trace, What};

use coordinator::CoordinatorMonitor;
use interval::Stretch;
use resources::{Judged, Resources};

pub(super) use linearizable::counterexample;
pub use linearizable::is_linearizable;
pub use set::ClientSet;

/// The records that prove a finding: an earlier event, and the offending one.
type Evidence = [Option<RecordNo>; 2];

/// One thing found, without words.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Found {
    pub id: FindingId,
    /// When, or since when.
    pub at: Instant,
    /// How long, for what lasts.
    pub lasts: Option<Duration>,
    pub clients: ClientSet,
    pub grant: Option<GrantNo>,
    /// The write or read, where a resource decided about one: `B.write#2`.
    pub request: Option<MessageName>,
    pub records: Evidence,
}

/// Watches one run after another.
#[derive(Debug, Default)]
pub struct Monitors {
    until: Instant,
    resources: Resources,
    coordinator: CoordinatorMonitor,
    metrics: Metrics,
    found: Vec<Found>,
    /// When the run was cut short.
    cut: Option<Instant>,
}

clone_in_place!(Monitors { until, resources, coordinator, metrics, found, cut });

impl Found {
    /// From its beginning to its end; empty for what happened at an instant.
    pub(crate) fn range(&self) -> TimeRange {
        TimeRange::new(self.at, self.at + self.lasts.unwrap_or_default())
    }

    pub(crate) const fn new(id: FindingId, at: Instant, clients: ClientSet) -> Self {
        Self { id, at, lasts: None, clients, grant: None, request: None, records: [None; 2] }
    }

    fn during(id: FindingId, range: TimeRange, clients: ClientSet, records: Evidence) -> Self {
        Self { lasts: Some(range.length()), records, ..Self::new(id, range.from, clients) }
    }

    fn about(id: FindingId, at: Instant, decision: &Decision, records: Evidence) -> Self {
        let (grant, request) = (decision.grant, Some(decision.request));
        Self { grant, request, records, ..Self::new(id, at, ClientSet::only(decision.client)) }
    }
}

impl Monitors {
    /// Monitors that have seen nothing; [`Monitors::reset`] makes them ready for a run.
    pub fn new(run_info: &RunInfo, config: &MonitorConfig) -> Self {
        let mut monitors = Self::default();
        monitors.reset(run_info, config);
        monitors
    }

    /// Makes ready for a run of these, keeping the buffers.
    pub fn reset(&mut self, run_info: &RunInfo, config: &MonitorConfig) {
        self.until = config.until;
        self.resources.reset(run_info);
        self.coordinator.reset(run_info, config.ttl);
        self.metrics = Metrics::default();
        self.found.clear();
        self.cut = None;
    }

    /// The run ends then, and not when [`Monitors::reset`] was told.
    pub fn ends_at(&mut self, until: Instant) {
        self.until = until;
    }

    /// Judges a stored run.
    pub(crate) fn replay(run_info: &RunInfo, config: &MonitorConfig, trace: &Trace) -> Self {
        let mut monitors = Self::new(run_info, config);
        trace.records.iter().for_each(|record| monitors.observe(record));
        monitors.finish();
        monitors.found.sort_by_key(|found| (found.at, found.id, found.records[1]));
        monitors
    }

    /// Closes what is open; call it when the run is over, before asking for anything.
    pub fn finish(&mut self) {
        let end = self.cut.unwrap_or(self.until);
        self.resources.close(&self.coordinator, &mut self.found);
        self.metrics = Metrics {
            longest_unavailable: self.coordinator.finish(end, &mut self.found),
            overlap: self.coordinator.lock.beliefs.overlaps.total(),
            believed_after_expiry: self.coordinator.lock.beliefs.after_expiry,
            ..Metrics::default()
        };
        self.found.iter().for_each(|found| self.metrics.count(found.id));
    }

    /// What the run amounts to.
    pub fn verdict(&self) -> Verdict {
        match self.found.iter().map(|found| found.id.severity()).min() {
            Some(Severity::Harm) => Verdict::Violated,
            Some(Severity::Hindrance) => Verdict::Degraded,
            Some(Severity::Remark) | None => Verdict::Safe,
        }
    }

    /// The harms done: what, by whose which write, and when.
    pub fn harms(&self) -> impl Iterator<Item = &Found> {
        self.found.iter().filter(|found| found.id.severity() == Severity::Harm)
    }

    /// Counts and durations.
    pub const fn metrics(&self) -> &Metrics {
        &self.metrics
    }

    /// Everything found, in no particular order.
    pub fn findings(&self) -> &[Found] {
        &self.found
    }

    /// The intervals in which two or more clients believed.
    pub(crate) fn overlaps(&self) -> &[Stretch] {
        self.coordinator.lock.beliefs.overlaps.as_slice()
    }

    /// The intervals in which somebody waited and nobody who held could work; with those who waited.
    pub(crate) fn unavailable(&self) -> &[Stretch] {
        self.coordinator.lock.availability.unavailable.as_slice()
    }

    /// Every operation, in the order of the decisions.
    pub(crate) fn operations(&self) -> &[Judged] {
        &self.resources.judged
    }

    /// Returns when a term's leader stopped acting without a quorum, if it ever did so.
    pub(crate) fn lease_reliance_end(&self, term: u32) -> Option<Instant> {
        let leaders = &self.coordinator.leaders;
        leaders.lease_reliance_end(leaders.terms.iter().find(|other| other.number == term)?)
    }

    fn judge(&mut self, record: &Record) {
        self.resources.observe(record, &self.coordinator, &mut self.found);
        self.coordinator.observe(record, &mut self.found);
        if matches!(record.what, What::CutShort) {
            self.cut = Some(record.at);
            self.found.push(Found {
                records: [Some(record.number), None],
                ..Found::new(FindingId::RunCutShort, record.at, ClientSet::EMPTY)
            });
        }
    }
}

/// Skips frequent records that no monitor reads.
impl Observer<Payload, Note> for Monitors {
    #[inline]
    fn wants_note(&self, note: &Note) -> bool {
        use Note::{CheckAnswered, Checked, Refused, RenewalHeard, StepBegan};
        !matches!(note, StepBegan { .. } | Refused { .. } | RenewalHeard { .. })
            && !matches!(note, Checked { .. } | CheckAnswered { .. })
    }

    #[inline]
    fn wants_message(&self, payload: &Payload) -> bool {
        use Payload::{LockFree, Read, ReadAnswer, Write, WriteAnswer};
        match payload {
            Read { .. } | ReadAnswer { .. } | WriteAnswer { .. } => self.coordinator.is_raft,
            _ => matches!(payload, Write(_) | LockFree),
        }
    }

    #[inline]
    fn observe(&mut self, record: &Record) {
        let is_wanted = match &record.what {
            What::Delivered { label, .. } => {
                MessageName::is_of(*label, RequestKind::Write)
                    || MessageName::is_of(*label, RequestKind::Read)
            }
            What::Sent { payload, .. } => self.wants_message(payload),
            _ => true,
        };
        if is_wanted {
            self.judge(record);
        }
    }
}
