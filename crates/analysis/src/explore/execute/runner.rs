//! Runs schedules without storing their traces.
//!
//! A schedule is a list of injected faults, called *moves*. Observers see each record of the run
//! once and reduce it to a [`RunSummary`]. The search often runs one schedule many times with
//! different durations of its last move, so the runner can resume from just before that move.

use crate::explore::execute::event_order::EventOrder;
use crate::explore::schedule::injector::{Injector, PendingGoals};
use crate::explore::schedule::moves::Move;
use crate::guarantee::{Breach, Guarantee, duplicates_request};
use leaseline_engine::check::{ClientSet, Monitors, RawFinding};
use leaseline_engine::run::Simulator;
use leaseline_engine::sim::copy::clone_in_place;
use leaseline_engine::sim::id::ProcessId;
use leaseline_engine::sim::kernel::Observer;
use leaseline_engine::sim::protocol::{
    ExitCause, GrantEnd, Note, Outcome, Payload, RequestKind, RoundSkip,
};
use leaseline_engine::sim::time::{Duration, Instant};
use leaseline_engine::trace::{Record, RecordKind, Trace};
use leaseline_engine::verdict::FindingId;

/// The result of running one schedule.
#[derive(Clone, Copy, Debug)]
pub(crate) struct RunSummary {
    /// A hash of the order of events. See [`EventOrder::signature`].
    pub(crate) signature: u64,
    /// A hash of the grants and decisions alone. See [`EventOrder::outcome`].
    pub(crate) outcome: u64,
    /// The first harm done.
    pub(crate) harm: Option<RawFinding>,
    /// Whether no holder lost its lease before that harm.
    pub(crate) keeps_lease: bool,
    /// The clients that had made no progress by the end of the run.
    pub(crate) starved: PendingGoals,
    /// The clients that got the lock. Unlike `starved`, this does not excuse those that gave up.
    pub(crate) holders: ClientSet,
    /// Whether a resource accepted any write.
    pub(crate) has_accepted_write: bool,
    /// The clients that had a write rejected.
    pub(crate) rejected: ClientSet,
    /// Whether the run hit the record limit.
    pub(crate) is_truncated: bool,
}

/// Runs schedules, reusing its allocations.
#[derive(Debug, Default)]
pub(crate) struct Runner {
    simulator: Simulator,
    observers: Observers,
    /// The common prefix of schedules that differ only in the duration of their last move.
    checkpoint: Checkpoint,
    /// Whether `checkpoint` is current. An outdated one is kept for its allocations.
    has_checkpoint: bool,
    /// A finding that counts as harm although its severity is lower.
    extra_harm: Option<FindingId>,
    /// The requests that the design assumes to arrive only once. Harm does not count in a run that
    /// delivers one of them twice.
    single_deliveries: Vec<RequestKind>,
    /// Whether a duplicate does not count in a run that has a [`Breach::Rerun`].
    excuses_reruns: bool,
    /// Whether a half-done job does not count. Almost any fault can leave one behind, which would
    /// hide the other flaws of a design, so a race of its own looks for it.
    excuses_half_done: bool,
    /// The total number of records simulated.
    pub(crate) record_count: u64,
}

/// A run stopped just before a move takes effect.
#[derive(Debug, Default)]
struct Checkpoint {
    simulator: Simulator,
    observers: Observers,
    /// The number of records in the run up to this point.
    record_count: u32,
}

/// Everything that watches a run.
#[derive(Debug, Default)]
struct Observers {
    monitors: Monitors,
    order: EventOrder,
    progress: Progress,
}

clone_in_place!(Observers { monitors, order, progress });

/// The progress that clients made in a run.
#[derive(Clone, Copy, Debug, Default)]
struct Progress {
    /// Clients that acquired the lock.
    holders: ClientSet,
    /// Clients that had a write accepted or deduplicated.
    writers: ClientSet,
    /// Clients that had a write rejected.
    rejected: ClientSet,
    /// Clients that chose not to wait for the lock.
    gave_up: ClientSet,
    /// The first time that a lease ended without a release.
    first_loss: Option<Instant>,
}

impl Runner {
    /// Returns a runner that reports harm within the design's assumptions, except for `breaches`.
    pub(crate) fn new(guarantee: &Guarantee, breaches: &[Breach]) -> Self {
        let mut runner = Self { excuses_half_done: true, ..Self::default() };
        // Reordered writes normally rate below harm, but they are what this breach is about.
        if matches!(breaches, [Breach::OwnWritesReordered(_)]) {
            runner.extra_harm = Some(FindingId::OwnWritesReordered);
        }
        // A rerun repeats an addition under any lock and any check but a key. As a counterexample, it
        // would hide what is wrong with this design in particular.
        let mut allowed = guarantee.broken.iter().map(|it| &it.breach).chain(breaches);
        runner.excuses_reruns =
            !allowed.any(|it| matches!(it, Breach::Rerun | Breach::KeysExpire(_)));
        if guarantee.covers_each_resource() {
            let assumed = guarantee.assumptions.iter().map(|assumption| assumption.breach);
            let upheld = assumed.filter(|breach| !breaches.contains(breach));
            runner.single_deliveries = upheld.filter_map(Breach::duplicated_request).collect();
        }
        runner
    }

    /// Runs a schedule and returns its records.
    pub(crate) fn trace(&mut self, injector: &mut Injector, moves: &[Move]) -> Vec<Record> {
        let mut trace = Trace::default();
        self.run_with(injector, moves, &mut trace);
        trace.records
    }

    /// Runs a schedule from the start.
    pub(crate) fn run(&mut self, injector: &mut Injector, moves: &[Move]) -> RunSummary {
        injector.apply(moves);
        self.rewind(injector);
        self.finish(injector, 0)
    }

    /// Runs a schedule whose last move has no effect before `from`, resuming from a checkpoint
    /// there. Only that move's duration may change until [`Runner::clear_checkpoint`] is called.
    pub(crate) fn run_from(
        &mut self,
        injector: &mut Injector,
        moves: &[Move],
        from: Instant,
    ) -> RunSummary {
        injector.apply(moves);
        if from == Instant::ZERO || injector.plan.kernel.has_union_across(from) {
            self.rewind(injector);
            return self.finish(injector, 0);
        }

        if self.has_checkpoint {
            self.simulator.clone_from(&self.checkpoint.simulator);
            self.observers.clone_from(&self.checkpoint.observers);
            // The end of the run depends on the duration of the move.
            self.observers.monitors.set_end(injector.plan.until());
            return self.finish(injector, self.checkpoint.record_count);
        }

        self.rewind(injector);
        let just_before = from - Duration::from_micros(1);
        let quiescence = Some(injector.quiescence);
        self.checkpoint.record_count =
            self.simulator.run_until(&injector.plan, just_before, quiescence, &mut self.observers);
        self.checkpoint.simulator.clone_from(&self.simulator);
        self.checkpoint.observers.clone_from(&self.observers);
        self.has_checkpoint = true;
        // This run has simulated its own prefix, so all of its records count.
        self.finish(injector, 0)
    }

    /// Prepares the simulator and the observers for a run from the start.
    fn rewind(&mut self, injector: &Injector) {
        self.observers.reset(injector);
        self.simulator.reset(&injector.plan, &mut self.observers);
    }

    /// Makes the next call to [`Runner::run_from`] take a new checkpoint.
    pub(crate) fn clear_checkpoint(&mut self) {
        self.has_checkpoint = false;
    }

    /// Completes a run whose first `reused_records` came from the checkpoint and cost no budget.
    fn finish(&mut self, injector: &Injector, reused_records: u32) -> RunSummary {
        let plan = &injector.plan;
        let quiescence = Some(injector.quiescence);
        let record_total =
            self.simulator.run_until(plan, plan.until(), quiescence, &mut self.observers);
        self.record_count += u64::from(record_total - reused_records);
        self.observers.monitors.finish();
        self.observers.order.finish();

        let Observers { monitors, order, progress } = &self.observers;
        let breaks_assumption =
            || self.single_deliveries.iter().any(|kind| duplicates_request(plan, *kind));
        let is_truncated =
            monitors.findings().iter().any(|finding| finding.id == FindingId::RunTruncated);
        let harm = first_harm(monitors, self.extra_harm)
            .filter(|harm| !breaks_assumption() && !self.excuses(harm));
        RunSummary {
            signature: order.signature(),
            outcome: order.outcome(),
            harm,
            keeps_lease: harm.is_some_and(|harm| progress.first_loss.is_none_or(|at| at > harm.at)),
            starved: progress.starved(injector, monitors),
            holders: progress.holders,
            has_accepted_write: !progress.writers.is_empty(),
            rejected: progress.rejected,
            is_truncated,
        }
    }

    /// Returns whether `harm`, from the last run, is of a kind that this runner does not look for.
    pub(crate) fn excuses(&self, harm: &RawFinding) -> bool {
        match harm.id {
            FindingId::DuplicateEffect => {
                self.excuses_reruns && self.simulator.has_rerun_addition()
            }
            FindingId::HalfDone => self.excuses_half_done,
            _ => false,
        }
    }

    /// Takes the last run's event order. The next run reuses the allocations of `other`.
    pub(crate) fn swap_order(&mut self, other: &mut EventOrder) {
        std::mem::swap(&mut self.observers.order, other);
    }

    /// Returns the last run's event order.
    pub(crate) fn order(&self) -> &EventOrder {
        &self.observers.order
    }

    /// Runs a schedule with a custom observer.
    pub(crate) fn run_with<O: Observer<Payload, Note>>(
        &mut self,
        injector: &mut Injector,
        moves: &[Move],
        observer: &mut O,
    ) {
        injector.apply(moves);
        self.simulator.reset(&injector.plan, observer);
        let record_total = self.simulator.run_until(
            &injector.plan,
            injector.plan.until(),
            Some(injector.quiescence),
            observer,
        );
        self.record_count += u64::from(record_total);
    }
}

impl Observers {
    fn reset(&mut self, injector: &Injector) {
        self.monitors.reset(&injector.plan.run_info, &injector.plan.config());
        self.order.reset(&injector.plan.run_info);
        self.progress = Progress::default();
    }
}

impl Observer<Payload, Note> for Observers {
    fn timer_changed(&mut self, process: ProcessId, slot: u8, due: Option<Instant>) {
        self.order.timer_changed(process, slot, due);
    }

    fn observe(&mut self, record: &Record) {
        self.monitors.observe(record);
        self.order.observe(record);
        let RecordKind::Note { note, .. } = &record.kind else { return };
        match note {
            Note::BeliefStarted { .. } => self.progress.holders.insert(record.process),
            Note::GrantEnded { by, .. } if *by != GrantEnd::Release => {
                self.progress.first_loss.get_or_insert(record.at);
            }
            Note::Decided(decision)
                if decision.is_write && decision.outcome != Outcome::Rejected =>
            {
                self.progress.writers.insert(decision.client);
            }
            Note::Decided(decision) if decision.is_write => {
                self.progress.rejected.insert(decision.client)
            }
            Note::WriteNotNeeded { .. } => self.progress.writers.insert(record.process),
            Note::Exited {
                reason:
                    ExitCause::NotGranted | ExitCause::GaveUp | ExitCause::NoWork | ExitCause::Step,
            }
            | Note::RoundSkipped { cause: RoundSkip::Denied, .. } => {
                self.progress.gave_up.insert(record.process);
            }
            _ => {}
        }
    }
}

impl Progress {
    /// Returns the goals that clients have neither reached nor given up on.
    fn starved(&self, injector: &Injector, monitors: &Monitors) -> PendingGoals {
        let goals = injector.goals;
        let collisions =
            monitors.findings().iter().filter(|finding| finding.id == FindingId::KeyCollision);
        PendingGoals {
            swallowed: collisions
                .fold(ClientSet::default(), |all, finding| all.union(finding.clients)),
            lock: goals.lock.difference(self.holders).difference(self.gave_up),
            write: goals.write.difference(self.writers).difference(self.gave_up),
        }
    }
}

/// Returns a run's first harm. If one write does several kinds of harm, returns the most specific:
/// for example, a lost update rather than a stale write.
pub(crate) fn first_harm(monitors: &Monitors, extra_harm: Option<FindingId>) -> Option<RawFinding> {
    let is_extra_harm = |finding: &&RawFinding| Some(finding.id) == extra_harm;
    let harms = || monitors.harms().chain(monitors.findings().iter().filter(is_extra_harm));

    // Monitors do not report findings in time order. A harmful write says more than a missing one.
    let first = harms().min_by_key(|finding| (finding.id == FindingId::HalfDone, finding.at))?;
    let is_same_write = |other: &&RawFinding| {
        other.request == first.request
            && other.at == first.at
            && other.evidence.offending == first.evidence.offending
    };
    // `FindingId` declares the more specific harms later.
    harms().filter(is_same_write).max_by_key(|finding| finding.id).copied()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::explore::schedule::options::Options;
    use crate::explore::search::candidates::families;
    use crate::fixtures;

    #[test]
    fn resuming_from_a_checkpoint_matches_a_full_run() {
        for name in fixtures::names() {
            let scenario = fixtures::document(&name).scenario;
            let mut injector = Injector::new(scenario.clone()).unwrap();
            let options = Options { resets_tokens: true, ..Options::default() };
            let bounds = options.bounds(&scenario).unwrap();
            let mut full = Runner::default();
            let mut resuming = Runner::default();
            let all = families(&mut full, &mut injector, &[], Instant::ZERO, &bounds);
            let setup_records = full.record_count;

            // A third of the families keeps the test fast.
            let sweeps = all.iter().filter(|family| family.max_duration.is_some());
            for family in sweeps.step_by(3) {
                resuming.clear_checkpoint();
                // The first run takes the checkpoint. The others are both shorter and longer.
                for micros in [70_000, 1, 9_000_000, 2_500_000] {
                    let moves = [family.shortest_move.with_duration(micros)];
                    full.run(&mut injector, &moves);
                    resuming.run_from(&mut injector, &moves, family.from);
                    let state = |runner: &Runner| format!("{:?}", runner.observers);
                    assert!(state(&full) == state(&resuming), "{name}: {moves:?}");
                }
            }

            let full_records = full.record_count - setup_records;
            assert!(resuming.record_count < full_records, "{name}: no work was saved");
        }
    }
}
