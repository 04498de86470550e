//! Runs schedules one after the other and says what came of each, without storing any trace.

use crate::copy::clone_in_place;
use crate::explore::Move;
use crate::explore::base::Base;
use crate::explore::order::EventOrder;
use crate::id::ProcessId;
use crate::kernel::Observer;
use crate::property::{ClientSet, FindingId, Found, Monitors};
use crate::protocol::{ExitCause, Note, Outcome, Payload};
use crate::scenario::Simulator;
use crate::time::Instant;
use crate::trace::{Record, What};

/// What came of one schedule.
#[derive(Clone, Copy, Debug)]
pub(super) struct Ran {
    /// The same for schedules whose events have the same order.
    pub(super) signature: u64,
    /// The same for schedules in which the lock service and the resources did the same.
    pub(super) outcome: u64,
    /// The first harm done.
    pub(super) harm: Option<Found>,
    pub(super) missing: Missing,
    /// The run was cut short, and so says little.
    pub(super) is_cut: bool,
}

/// Who did not get what they wanted in a run.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Missing {
    /// Never got the lock.
    pub(super) lock: ClientSet,
    /// Never had a write accepted.
    pub(super) write: ClientSet,
}

/// Runs schedules, and keeps its memory from run to run.
#[derive(Debug, Default)]
pub(super) struct Runner {
    simulator: Simulator,
    watch: Watch,
    /// What schedules have in common that differ only in the length of the last move, if it is known.
    beginning: Beginning,
    has_beginning: bool,
    /// How many runs it has made, and how many records these had.
    pub(super) n_runs: u64,
    pub(super) n_records: u64,
}

/// A run that was stopped just before something in it is disturbed.
#[derive(Debug, Default)]
struct Beginning {
    simulator: Simulator,
    watch: Watch,
    n_records: u32,
}

#[derive(Debug, Default)]
struct Watch {
    monitors: Monitors,
    order: EventOrder,
    progress: Progress,
}

clone_in_place!(Watch { monitors, order, progress });

/// What each client got.
#[derive(Clone, Copy, Debug, Default)]
struct Progress {
    /// Was granted the lock.
    granted: ClientSet,
    /// Had a write accepted, now or earlier under the same key.
    wrote: ClientSet,
    /// Did not want to wait for the lock.
    declined: ClientSet,
}

impl Runner {
    /// Runs the base with these moves.
    pub(super) fn run(&mut self, base: &mut Base, moves: &[Move]) -> Ran {
        base.apply(moves);
        self.watch.begin(base);
        self.simulator.begin(&base.plan, &mut self.watch);
        self.finish(base, 0)
    }

    /// Runs the base with these moves, of which the last changes nothing before `from`. Until
    /// [`Runner::forget_beginning`], only its length may differ from run to run.
    pub(super) fn run_from(&mut self, base: &mut Base, moves: &[Move], from: Instant) -> Ran {
        let Some(before) = from.micros().checked_sub(1) else { return self.run(base, moves) };
        base.apply(moves);
        let Beginning { simulator, watch, n_records } = &mut self.beginning;
        if std::mem::replace(&mut self.has_beginning, true) {
            self.simulator.clone_from(simulator);
            self.watch.clone_from(watch);
            self.watch.monitors.ends_at(base.plan.until());
            let n_records = *n_records;
            return self.finish(base, n_records);
        }
        self.watch.begin(base);
        self.simulator.begin(&base.plan, &mut self.watch);
        let (until, rest) = (Instant::from_micros(before), Some(base.rest));
        *n_records = self.simulator.run_until(&base.plan, until, rest, &mut self.watch);
        simulator.clone_from(&self.simulator);
        watch.clone_from(&self.watch);
        self.finish(base, 0)
    }

    /// Call it before another move is tried.
    pub(super) fn forget_beginning(&mut self) {
        self.has_beginning = false;
    }

    /// Runs what is left of a run that had so many records before.
    fn finish(&mut self, base: &Base, n_records: u32) -> Ran {
        let (plan, rest) = (&base.plan, Some(base.rest));
        let n = self.simulator.run_until(plan, plan.until(), rest, &mut self.watch);
        self.n_runs += 1;
        self.n_records += u64::from(n - n_records);
        self.watch.monitors.finish();
        self.watch.order.finish();
        let Watch { monitors, order, progress } = &self.watch;
        Ran {
            signature: order.signature(),
            outcome: order.outcome(),
            harm: harm(monitors),
            missing: progress.missing(base),
            is_cut: monitors.findings().iter().any(|found| found.id == FindingId::RunCutShort),
        }
    }

    /// Takes the order of the last run's events, in exchange for memory that the next run writes to.
    pub(super) fn swap_order(&mut self, other: &mut EventOrder) {
        std::mem::swap(&mut self.watch.order, other);
    }

    /// The order of the last run's events.
    pub(super) fn order(&self) -> &EventOrder {
        &self.watch.order
    }

    /// Runs the base with these moves and shows every record to somebody.
    pub(super) fn show<O: Observer<Payload, Note>>(
        &mut self,
        base: &mut Base,
        moves: &[Move],
        observer: &mut O,
    ) {
        base.apply(moves);
        self.n_runs += 1;
        self.simulator.begin(&base.plan, observer);
        let n = self.simulator.run_until(&base.plan, base.plan.until(), Some(base.rest), observer);
        self.n_records += u64::from(n);
    }
}

impl Watch {
    fn begin(&mut self, base: &Base) {
        self.monitors.reset(&base.plan.run_info, &base.plan.config());
        self.order.reset(&base.plan.run_info);
        self.progress = Progress::default();
    }
}

impl Observer<Payload, Note> for Watch {
    fn timer(&mut self, process: ProcessId, slot: u8, due: Option<Instant>) {
        self.order.timer(process, slot, due);
    }

    fn observe(&mut self, record: &Record) {
        self.monitors.observe(record);
        self.order.observe(record);
        let What::Note { note, .. } = &record.what else { return };
        match note {
            Note::Believed { .. } => self.progress.granted.insert(record.process),
            Note::Decided(decision)
                if decision.is_write && decision.outcome != Outcome::Rejected =>
            {
                self.progress.wrote.insert(decision.client);
            }
            Note::Exited { why: ExitCause::NotGranted | ExitCause::GaveUp | ExitCause::Step } => {
                self.progress.declined.insert(record.process);
            }
            _ => {}
        }
    }
}

impl Progress {
    fn missing(&self, base: &Base) -> Missing {
        let wants = base.wants();
        Missing {
            lock: wants.lock.without(self.granted).without(self.declined),
            write: wants.write.without(self.wrote).without(self.declined),
        }
    }
}

impl Missing {
    /// Those who miss anything.
    pub(super) fn anything(&self) -> ClientSet {
        self.lock.union(self.write)
    }

    pub(super) fn without(&self, clients: ClientSet) -> Self {
        Self { lock: self.lock.without(clients), write: self.write.without(clients) }
    }
}

/// The first harm of a run. One write may do several: that it wiped something out says more than
/// that it was stale.
fn harm(monitors: &Monitors) -> Option<Found> {
    // Some harm is found out only later than what follows it.
    let first = monitors.harms().min_by_key(|found| found.at)?;
    let same = |other: &&Found| other.request == first.request && other.at == first.at;
    monitors.harms().filter(same).max_by_key(|found| found.id).copied()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::explore::Bounds;
    use crate::explore::families::families;
    use crate::scenario::{Document, gallery};

    #[test]
    fn a_run_with_a_known_beginning_is_like_a_whole_one() {
        for entry in gallery() {
            let scenario = Document::parse(entry.json).expect("the gallery is valid").scenario;
            let mut base = Base::new(scenario.clone()).expect("it can be run");
            let bounds = Bounds { resets_tokens: true, ..Bounds::usual(&scenario).unwrap() };
            let (mut whole, mut runner) = (Runner::default(), Runner::default());
            let all = families(&mut whole, &mut base, &[], Instant::ZERO, &bounds);
            let n_in_all = whole.n_records;
            for family in all.iter().filter(|it| it.longest.is_some()).step_by(3) {
                runner.forget_beginning();
                for length in [70_000, 1, 9_000_000, 2_500_000] {
                    let moves = [family.first.lasting(length)];
                    whole.run(&mut base, &moves);
                    runner.run_from(&mut base, &moves, family.from);
                    let seen = |runner: &Runner| format!("{:?}", runner.watch);
                    assert!(seen(&whole) == seen(&runner), "{}: {moves:?}", entry.name);
                }
            }
            assert!(runner.n_records < whole.n_records - n_in_all, "{}", entry.name);
        }
    }
}
