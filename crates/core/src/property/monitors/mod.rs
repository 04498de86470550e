//! Monitors: they watch a run as it happens and keep what is wrong in it, as ids and record
//! numbers. Once warm they allocate nothing, so that a sweep can judge thousands of runs without
//! storing a trace.

mod availability;
mod beliefs;
mod confirmed;
mod effects;
mod handover;
mod operations;
mod register;
mod set;
mod stretch;
#[cfg(test)]
mod tests;
mod truth;

use crate::copy::clone_in_place;
use crate::id::{GrantNo, RecordNo, ResourceNo};
use crate::kernel::Observer;
use crate::kernel::Thread;
use crate::property::{FindingId, Metrics, Severity, Verdict};
use crate::protocol::{Decision, MessageName, Note, Payload, RequestKind};
use crate::time::{Duration, Instant, TimeRange};
use crate::trace::{MonitorConfig, PauseInfo, Record, RunInfo, What};

use availability::Availability;
use beliefs::Beliefs;
use handover::Handover;
use operations::Operations;
use register::Register;
use truth::Truth;

pub use operations::Judged;
pub use set::ClientSet;
pub use stretch::Stretch;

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
    /// The records that prove it: what went before, and the thing itself.
    pub records: [Option<RecordNo>; 2],
}

/// Watches one run after another.
#[derive(Debug, Default)]
pub struct Monitors {
    config: MonitorConfig,
    n_clients: usize,
    n_nodes: usize,
    /// Whether each pause freezes a client's worker. A throttled one still runs in turns.
    freezes: Vec<bool>,
    truth: Truth,
    beliefs: Beliefs,
    availability: Availability,
    handover: Handover,
    operations: Operations,
    register: Register,
    metrics: Metrics,
    found: Vec<Found>,
    /// When the run was cut short.
    cut: Option<Instant>,
}

clone_in_place!(Monitors {
    config,
    n_clients,
    n_nodes,
    freezes,
    truth,
    beliefs,
    availability,
    handover,
    operations,
    register,
    metrics,
    found,
    cut
});

impl Found {
    /// From its beginning to its end; empty for what happened at an instant.
    pub(crate) fn range(&self) -> TimeRange {
        TimeRange::new(self.at, self.at + self.lasts.unwrap_or_default())
    }

    pub(crate) const fn new(id: FindingId, at: Instant, clients: ClientSet) -> Self {
        Self { id, at, lasts: None, clients, grant: None, request: None, records: [None; 2] }
    }

    pub(crate) const fn about(
        id: FindingId,
        at: Instant,
        decision: &Decision,
        records: [Option<RecordNo>; 2],
    ) -> Self {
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
        self.config = *config;
        (self.n_clients, self.n_nodes) = (run_info.n_clients, run_info.n_nodes);
        self.freezes.clear();
        let freezes = |pause: &PauseInfo| {
            let is_clients = pause.process.index() < run_info.n_clients;
            is_clients && pause.slices.is_none() && pause.scope != Thread::Renewer
        };
        self.freezes.extend(run_info.pauses.iter().map(freezes));
        self.truth.reset(run_info.n_clients);
        self.beliefs.reset(run_info.n_clients);
        self.availability.reset(run_info.n_clients);
        self.handover.reset();
        self.operations.reset(run_info);
        self.register.reset(run_info);
        self.metrics = Metrics::default();
        self.found.clear();
        self.cut = None;
    }

    /// The run ends then, and not when [`Monitors::reset`] was told.
    pub fn ends_at(&mut self, until: Instant) {
        self.config.until = until;
    }

    /// A grant was given or renewed. A lock without a TTL has no end that could be late.
    fn promised(&mut self, record: &Record, grant: GrantNo, until: Option<Instant>) {
        let until = until.filter(|_| self.config.ttl.is_some());
        self.handover.promised(record, grant, until);
    }

    /// Closes what is open; call it when the run is over, before asking for anything.
    pub fn finish(&mut self) {
        let end = self.cut.unwrap_or(self.config.until);
        // What was decided in the last instant is judged by the truth at its end.
        self.operations.close(Instant::MAX, &self.truth, &mut self.found);
        self.beliefs.finish(end, &self.truth, &mut self.found);
        self.handover.finish(end, self.availability.waiting, &mut self.found);
        self.availability.finish(end, self.config.ttl, &mut self.found);
        self.metrics = Metrics::default();
        for found in &self.found {
            self.metrics.count(found.id);
        }
        self.metrics.overlap = self.beliefs.overlaps.total();
        self.metrics.believed_after_expiry = self.beliefs.after_expiry;
        self.metrics.longest_unavailable = self.availability.unavailable.longest();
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
    pub fn overlaps(&self) -> &[Stretch] {
        self.beliefs.overlaps.as_slice()
    }

    /// The intervals in which somebody waited and nobody who held could work; with those who waited.
    pub fn unavailable(&self) -> &[Stretch] {
        self.availability.unavailable.as_slice()
    }

    /// Every operation, in the order of the decisions.
    pub fn operations(&self) -> &[Judged] {
        self.operations.judged()
    }

    fn freezes(&self, pause: u16) -> bool {
        self.freezes.get(pause as usize).is_some_and(|freezes| *freezes)
    }

    fn is_client(&self, record: &Record) -> bool {
        record.process.index() < self.n_clients
    }

    fn truth_changed(&mut self, grant: GrantNo, record: &Record) {
        self.beliefs.truth_changed(grant, record.at, &self.truth);
        self.availability.holders_are(record, self.truth.holding);
    }

    fn note(&mut self, record: &Record, note: &Note, refers_to: Option<Instant>) {
        let (at, number) = (record.at, record.number);
        match *note {
            Note::WaitBegan => {
                self.availability.wait_began(record);
                self.handover.wait_began(record);
            }
            Note::WaitEnded => self.availability.wait_ended(record),
            Note::Believed { grant, .. } => {
                self.beliefs.began(record, grant, &self.truth);
                self.availability.belief_began(record);
            }
            Note::BeliefEnded { .. } => {
                self.beliefs.ended(record);
                self.availability.belief_ended(record);
            }
            Note::Exited { .. } => {
                self.operations.interrupted(record.process);
                self.availability.died(record);
            }
            Note::ProgramRestarted => {
                self.operations.interrupted(record.process);
                self.availability.lives(record);
            }
            Note::TimedOut { request, .. } if request.kind == RequestKind::Write => {
                self.operations.confirmed.given_up(record.process);
            }
            Note::Granted { grant, client, token } => {
                self.operations.close(at, &self.truth, &mut self.found);
                if let Some(earlier) = self.truth.granted(client, token, number) {
                    self.found.push(Found {
                        records: [Some(earlier), Some(number)],
                        grant: Some(grant),
                        ..Found::new(FindingId::DefectiveToken, at, ClientSet::only(client))
                    });
                }
                self.truth_changed(grant, record);
                self.handover.close_delay(at, &mut self.found);
                self.promised(record, grant, refers_to);
            }
            Note::Renewed { grant } => self.promised(record, grant, refers_to),
            Note::LockDelayed => {
                let until = refers_to.unwrap_or(at);
                self.handover.delayed(record, until, self.availability.waiting);
            }
            Note::GrantEnded { grant, .. } => {
                let waiting = self.availability.waiting;
                self.handover.ended(at, Some(number), waiting, &mut self.found);
                self.operations.close(at, &self.truth, &mut self.found);
                self.truth.ended(grant, number);
                self.truth_changed(grant, record);
            }
            Note::GrantRevived { grant } => {
                self.operations.close(at, &self.truth, &mut self.found);
                if let Some((client, end)) = self.truth.revived(grant) {
                    self.found.push(Found {
                        records: [end, Some(number)],
                        grant: Some(grant),
                        ..Found::new(FindingId::LeaseCameBack, at, ClientSet::only(client))
                    });
                }
                self.truth_changed(grant, record);
                self.promised(record, grant, refers_to);
            }
            Note::Decided(ref decision) => {
                let resource = self.resource(record);
                self.operations.decided(record, resource, decision, &mut self.found);
            }
            Note::OwnCopyRead { resource, version } => {
                self.operations.own_copy_read(record, resource, version, &mut self.found);
            }
            _ => {}
        }
    }

    fn resource(&self, record: &Record) -> ResourceNo {
        let n_before = self.n_clients + self.n_nodes;
        ResourceNo((record.process.index() - n_before) as u8)
    }
}

impl Observer<Payload, Note> for Monitors {
    /// What is frequent and says nothing about harm is named here.
    #[inline]
    fn wants_note(&self, note: &Note) -> bool {
        use Note::{CheckAnswered, Checked, Refused, RenewalHeard, StepBegan};
        let is_dull = matches!(
            note,
            StepBegan { .. }
                | Refused { .. }
                | Checked { .. }
                | CheckAnswered { .. }
                | RenewalHeard { .. }
        );
        !is_dull || self.register.is_there
    }

    #[inline]
    fn wants_message(&self, payload: &Payload) -> bool {
        matches!(payload, Payload::Write(_) | Payload::LockFree) || self.register.is_there
    }

    #[inline]
    fn observe(&mut self, record: &Record) {
        // Of answers, only those to writes matter.
        let is_dull = match record.what {
            What::Delivered { label, .. } => !MessageName::is_of(label, RequestKind::Write),
            _ => false,
        };
        if !is_dull || self.register.is_there {
            self.judge(record);
        }
    }
}

impl Monitors {
    fn judge(&mut self, record: &Record) {
        if self.register.is_there && !matches!(record.what, What::CutShort) {
            self.register.observe(record, &mut self.found);
            return;
        }
        match &record.what {
            What::Note { note, refers_to } => self.note(record, note, *refers_to),
            What::Sent { label, payload: Payload::Write(_), .. } => {
                self.operations.confirmed.sent(*label);
            }
            What::Sent { to, payload: Payload::LockFree, .. } => {
                self.handover.wakes(record, *to, &mut self.found);
            }
            What::Delivered { label, .. } if self.is_client(record) => {
                self.operations.confirmed.arrived(record.process, *label);
            }
            What::PauseBegan { pause, .. } if self.freezes(*pause) => {
                self.availability.froze(record);
            }
            What::PauseEnded { pause } if self.freezes(*pause) => self.availability.woke(record),
            What::Crashed if self.is_client(record) => {
                self.beliefs.ended(record);
                self.availability.belief_ended(record);
                self.operations.interrupted(record.process);
                self.availability.died(record);
            }
            What::Restarted if self.is_client(record) => self.availability.lives(record),
            What::CutShort => {
                self.cut = Some(record.at);
                self.found.push(Found {
                    records: [Some(record.number), None],
                    ..Found::new(FindingId::RunCutShort, record.at, ClientSet::EMPTY)
                });
            }
            _ => {}
        }
    }
}
