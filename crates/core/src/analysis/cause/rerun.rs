//! Reruns variations of a scenario within a budget, and collects their outcomes without a trace.

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use crate::check::{FindingId, Monitors, RawFinding, Severity, Verdict};
use crate::report::evidence::WriteStatus;
use crate::run::{Plan, Run, Simulator, compile};
use crate::scenario::Scenario;
use crate::sim::id::RecordId;
use crate::sim::kernel::{Label, Observer};
use crate::sim::protocol::{Note, Outcome, Payload};
use crate::sim::time::Instant;
use crate::trace::{Record, RecordKind, WriteStep};

/// The maximum number of reruns in one budget.
const MAX_RERUNS: usize = 48;
/// The number of records and compiled steps after which no further rerun starts. The page finds
/// causes on every frame of a drag, so this budget is a few milliseconds of work.
const MAX_WORK: usize = 60_000;

/// The reruns for one run. No scenario is simulated twice.
#[derive(Default)]
pub(super) struct Reruns {
    simulator: Simulator,
    monitors: Monitors,
    finished: Vec<Rerun>,
    /// The number of reruns that the current budget has paid for.
    count: usize,
    /// The work that the current budget has paid for, in the units of [`MAX_WORK`].
    work: usize,
}

struct Rerun {
    scenario: Scenario,
    outcomes: Rc<Outcomes>,
}

/// The reason that a rerun has no outcomes.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum RerunError {
    Invalid,
    /// The budget is used up, or the rerun reached the record limit.
    TooLarge,
}

impl Reruns {
    /// Starts a new budget. The original `run` counts against it, so that a huge run is not rerun.
    pub(super) fn renew_budget(&mut self, run: &Run) {
        self.count = 0;
        self.work = run.trace.records.len();
    }

    pub(super) fn run(&mut self, scenario: &Scenario) -> Result<Rc<Outcomes>, RerunError> {
        if let Some(rerun) = self.finished.iter().find(|rerun| rerun.scenario == *scenario) {
            return Ok(rerun.outcomes.clone());
        }
        if self.count == MAX_RERUNS || self.work > MAX_WORK {
            return Err(RerunError::TooLarge);
        }

        self.count += 1;
        let plan = compile(scenario).map_err(|_| RerunError::Invalid)?.plan;
        let mut collector = Collector::new(&plan, &mut self.monitors);
        self.work += self.simulator.run(&plan, &mut collector) as usize;
        self.work += plan.clients.iter().map(|client| client.program.len()).sum::<usize>();
        let outcomes = Rc::new(collector.finish(&plan));
        if outcomes.is_truncated() {
            return Err(RerunError::TooLarge);
        }
        self.finished.push(Rerun { scenario: scenario.clone(), outcomes: outcomes.clone() });
        Ok(outcomes)
    }

    /// Returns the outcomes of the original run, for comparison.
    pub(super) fn replay(&mut self, run: &Run) -> Outcomes {
        let mut collector = Collector::new(&run.plan, &mut self.monitors);
        run.trace.records.iter().for_each(|record| collector.observe(record));
        collector.finish(&run.plan)
    }
}

impl WriteStatus {
    /// Returns the resource's decision, or `None` if no resource saw the write.
    const fn outcome(self) -> Option<Outcome> {
        match self {
            Self::Missing => None,
            Self::InTime | Self::Late | Self::Harmful => Some(Outcome::Accepted),
            Self::Deduplicated => Some(Outcome::Deduplicated),
            Self::Rejected => Some(Outcome::Rejected),
        }
    }
}

/// The part of a run that tells whether a fault made a difference.
pub(super) struct Outcomes {
    pub(super) verdict: Verdict,
    /// The writes that a resource handled.
    pub(super) writes: BTreeMap<WriteStep, HandledWrite>,
    pub(super) findings: Vec<RawFinding>,
    /// The most specific harm.
    pub(super) damage: Option<FindingId>,
    /// The number of write steps in all programs.
    planned_count: usize,
}

#[derive(Clone, Copy)]
pub(super) struct HandledWrite {
    status: WriteStatus,
    /// The time at which it was first handled.
    pub(super) at: Instant,
    accepted_count: usize,
}

/// Collects writes, and passes all records on to the monitors.
struct Collector<'a> {
    monitors: &'a mut Monitors,
    decisions: Vec<WriteDecision>,
}

struct WriteDecision {
    write: WriteStep,
    outcome: Outcome,
    at: Instant,
    record: RecordId,
}

impl Outcomes {
    pub(super) fn is_truncated(&self) -> bool {
        self.findings.iter().any(|finding| finding.id == FindingId::RunTruncated)
    }

    /// Returns whether both runs have the same verdict, and the same decision for each write.
    pub(super) fn has_same_decisions(&self, other: &Self) -> bool {
        let mut writes = self.writes.keys().chain(other.writes.keys());
        self.verdict == other.verdict
            && writes.all(|&write| {
                self.status(write).outcome() == other.status(write).outcome()
                    && self.accepted_count(write) == other.accepted_count(write)
            })
    }

    /// Returns the finding that makes the run degraded, or would without its harm.
    pub(super) fn hindrance(&self) -> Option<FindingId> {
        let mut ids = self.findings.iter().map(|finding| finding.id);
        ids.find(|id| id.severity() == Severity::Hindrance)
    }

    /// Returns how often a write was accepted. A client that restarts makes its writes again.
    pub(super) fn accepted_count(&self, write: WriteStep) -> usize {
        self.writes.get(&write).map_or(0, |write| write.accepted_count)
    }

    pub(super) fn status(&self, write: WriteStep) -> WriteStatus {
        self.writes.get(&write).map_or(WriteStatus::Missing, |write| write.status)
    }

    /// Returns whether the run is safe, and all of its writes landed in time.
    pub(super) fn is_uneventful(&self) -> bool {
        self.verdict == Verdict::Safe
            && self.writes.len() == self.planned_count
            && self.writes.values().all(|write| write.status == WriteStatus::InTime)
    }
}

impl<'a> Collector<'a> {
    fn new(plan: &Plan, monitors: &'a mut Monitors) -> Self {
        monitors.reset(&plan.run_info, &plan.config());
        Self { monitors, decisions: Vec::new() }
    }

    fn finish(self, plan: &Plan) -> Outcomes {
        let monitors = self.monitors;
        monitors.finish();
        let harmful: BTreeSet<_> = monitors.harms().map(|harm| harm.evidence.offending).collect();
        let late = monitors.classifications().iter().filter(|operation| operation.late);
        let late: BTreeSet<_> = late.map(|operation| operation.record).collect();

        // Consequences come later in `FindingId` than their causes.
        let damage = monitors.harms().map(|harm| harm.id).max();

        let mut writes = BTreeMap::new();
        for WriteDecision { write, outcome, at, record } in self.decisions {
            let status = match outcome {
                Outcome::Rejected => WriteStatus::Rejected,
                Outcome::Deduplicated => WriteStatus::Deduplicated,
                Outcome::Accepted if harmful.contains(&Some(record)) => WriteStatus::Harmful,
                Outcome::Accepted if late.contains(&record) => WriteStatus::Late,
                Outcome::Accepted => WriteStatus::InTime,
            };
            let handled =
                writes.entry(write).or_insert(HandledWrite { status, at, accepted_count: 0 });
            handled.accepted_count += usize::from(outcome == Outcome::Accepted);
            handled.status = handled.status.max(status);
        }
        Outcomes {
            verdict: monitors.verdict(),
            writes,
            findings: monitors.findings().to_vec(),
            damage,
            planned_count: plan.run_info.programs.iter().map(|it| it.writes.len()).sum(),
        }
    }
}

impl Observer<Payload, Note> for Collector<'_> {
    fn observe(&mut self, record: &Record) {
        self.monitors.observe(record);
        if let RecordKind::Note { note: Note::Decided(decision), .. } = record.kind
            && decision.is_write
        {
            self.decisions.push(WriteDecision {
                write: WriteStep { client: decision.client, n: decision.request.n },
                outcome: decision.outcome,
                at: record.at,
                record: record.number,
            });
        }
    }

    fn wants_note(&self, note: &Note) -> bool {
        self.monitors.wants_note(note)
    }

    fn wants_message(&self, payload: &Payload) -> bool {
        self.monitors.wants_message(payload)
    }

    fn wants_delivery(&self, label: Label) -> bool {
        self.monitors.wants_delivery(label)
    }
}
