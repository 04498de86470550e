//! Ranks and shrinks harmful schedules.
//!
//! A schedule is a list of injected faults, called *moves*. The search usually finds many harmful
//! schedules, and shows the user the one that differs least from their own scenario.

use crate::explore::execute::runner::{RunSummary, Runner};
use crate::explore::schedule::injector::Injector;
use crate::explore::schedule::moves::Move;
use leaseline_engine::check::RawFinding;
use leaseline_engine::scenario::Scenario;
use leaseline_engine::sim::protocol::RequestKind;
use leaseline_engine::sim::time::{Duration, Instant};
use leaseline_engine::verdict::Verdict;

const MILLISECOND_MICROS: u64 = 1000;
const SECOND_MICROS: u64 = 1_000_000;

/// A schedule that does harm.
#[derive(Clone, Debug)]
pub(crate) struct Counterexample {
    /// The version of the scenario that the moves are added to.
    pub(crate) baseline: Baseline,
    /// The scenario that replaces the baseline, if the search changed the clients or their start
    /// times.
    pub(crate) staged: Option<Box<Injector>>,
    pub(crate) moves: Vec<Move>,
    /// The first harm that the schedule does.
    pub(crate) harm: RawFinding,
    /// Whether the harm comes before any holder has lost its lease.
    keeps_lease: bool,
}

/// How far a schedule is from the original scenario. The fields are compared in order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Distance<'a> {
    /// One fault is plainer than two, whatever its kind.
    has_several_faults: bool,
    /// A write that arrives twice ranks last, because it does its harm with any lock.
    repeats_write: bool,
    /// Lock service faults rank next to last, because they would suggest that a more reliable
    /// service is the remedy.
    has_service_fault: bool,
    /// The question is about the lock, so an added fault should cost a holder its lease.
    keeps_lease: bool,
    /// The number of moves. Removing the scenario's own faults counts as one more change, and so
    /// does staging a race.
    change_count: usize,
    /// The sum of [`Move::rarity`].
    rarity: u8,
    /// A pause explains the same harm more simply, even if it has to be a little longer.
    has_other_than_pause: bool,
    /// The number of messages that are lost, or are delayed on their way to or from the lock
    /// service. A late read or write is easier to follow.
    lock_message_count: usize,
    /// The number of moves that add a fault, rather than resize one of the scenario's pauses.
    ///
    /// Extending an existing pause therefore ranks as nearer than adding even a tiny new pause.
    /// That is deliberate: a one-microsecond pause can reorder two simultaneous events, but such a
    /// counterexample teaches the user nothing.
    new_fault_count: usize,
    /// The sum of [`Move::magnitude`].
    magnitude: Duration,
    /// Breaks ties.
    moves: &'a [Move],
}

impl Counterexample {
    pub(crate) fn new(baseline: Baseline, moves: &[Move], harm: RawFinding) -> Self {
        Self { baseline, staged: None, moves: moves.to_vec(), harm, keeps_lease: false }
    }

    /// Returns the counterexample that a run of `moves` is, if that run does harm.
    pub(crate) fn from_run(baseline: Baseline, moves: &[Move], run: RunSummary) -> Option<Self> {
        Some(Self { keeps_lease: run.keeps_lease, ..Self::new(baseline, moves, run.harm?) })
    }

    /// Returns whether the only fault is a write that arrives twice.
    pub(crate) fn repeats_write(&self) -> bool {
        matches!(
            self.moves[..],
            [Move::Duplicate { message, .. }] if message.kind == RequestKind::Write && !message.reply
        )
    }

    /// Removes each move that the harm does not depend on.
    pub(crate) fn remove_unneeded_moves(&mut self, runner: &mut Runner, injector: &mut Injector) {
        for index in (0..self.moves.len()).rev() {
            let mut moves = self.moves.clone();
            moves.remove(index);
            let run = runner.run(injector, &moves);
            if let Some(harm) = run.harm {
                self.moves = moves;
                self.harm = harm;
                self.keeps_lease = run.keeps_lease;
            }
        }
    }

    /// Returns the key by which counterexamples are ranked. The smallest is the best.
    pub(crate) fn distance(&self) -> Distance<'_> {
        let moves = self.moves.as_slice();
        let removes_faults = self.baseline == Baseline::FaultFree;
        let is_staged = self.staged.is_some();
        let is_about_lock_message = |mv: &&Move| match mv {
            Move::Delay { message, .. } => {
                !matches!(message.kind, RequestKind::Read | RequestKind::Write)
            }
            _ => matches!(mv, Move::Drop { .. }),
        };
        Distance {
            has_several_faults: moves.len() > 1,
            has_other_than_pause: moves
                .iter()
                .any(|mv| !matches!(mv, Move::Pause { .. } | Move::Resize { .. })),
            repeats_write: self.repeats_write(),
            keeps_lease: self.keeps_lease && !moves.is_empty(),
            has_service_fault: moves.iter().any(|mv| matches!(mv, Move::Service { .. })),
            change_count: moves.len() + usize::from(removes_faults) + usize::from(is_staged),
            rarity: moves.iter().map(Move::rarity).sum(),
            lock_message_count: moves.iter().filter(is_about_lock_message).count(),
            new_fault_count: moves.iter().filter(|mv| !matches!(mv, Move::Resize { .. })).count(),
            magnitude: moves.iter().fold(Duration::ZERO, |sum, mv| sum + mv.magnitude()),
            moves,
        }
    }

    /// Returns whether a move shortens one of the scenario's pauses. The search tries the
    /// shortest duration first, which is the largest change, so such a schedule must be shrunk
    /// before it is ranked.
    pub(crate) fn shortens_pause(&self) -> bool {
        self.moves
            .iter()
            .any(|mv| matches!(mv, Move::Resize { original, duration, .. } if duration < original))
    }

    /// Makes each move as small as possible.
    pub(crate) fn shrink(&mut self, runner: &mut Runner, injector: &mut Injector) {
        for index in 0..self.moves.len() {
            self.shrink_move(runner, injector, index);
        }
    }

    /// Minimizes one move by bisection, then rounds its duration to whole milliseconds if that
    /// preserves the harm.
    fn shrink_move(&mut self, runner: &mut Runner, injector: &mut Injector, index: usize) {
        let Some(duration) = self.moves[index].duration().map(Duration::micros) else { return };
        // Shrink an existing pause toward its original duration, and anything else toward 1 ms.
        let target = match self.moves[index] {
            Move::Resize { original, .. } => original.micros(),
            _ => MILLISECOND_MICROS,
        };
        if self.try_duration(runner, injector, index, target) {
            return;
        }

        let mut harmless = target;
        let mut harmful = duration;
        while harmless.abs_diff(harmful) > 1 {
            let middle = harmless.midpoint(harmful);
            if self.try_duration(runner, injector, index, middle) {
                harmful = middle;
            } else {
                harmless = middle;
            }
        }

        // Round away from the harmless side, which is the longer one if the move shortens a pause.
        let millis = if harmless < harmful {
            harmful.div_ceil(MILLISECOND_MICROS)
        } else {
            harmful / MILLISECOND_MICROS
        };
        self.try_duration(runner, injector, index, millis * MILLISECOND_MICROS);
    }

    /// Changes a move's duration if that preserves the kind of harm, and returns whether it did.
    fn try_duration(
        &mut self,
        runner: &mut Runner,
        injector: &mut Injector,
        index: usize,
        micros: u64,
    ) -> bool {
        let mut moves = self.moves.clone();
        moves[index] = moves[index].with_duration(micros);
        let run = runner.run(injector, &moves);
        let Some(harm) = run.harm else { return false };
        // Rounding down can give a duration of zero, which would be no fault at all.
        if harm.id != self.harm.id || micros == 0 {
            return false;
        }
        self.keeps_lease = run.keeps_lease;
        self.moves = moves;
        self.harm = harm;
        true
    }

    /// Returns whether the schedule also does harm as an ordinary scenario, which is how the user
    /// gets it. The file format does not allow every combination, such as two faults on one message.
    pub(crate) fn replays(&self, injector: &Injector) -> bool {
        let Ok(run) = self.scenario(injector).run() else { return false };
        // Breaking an assumption can cause a harm that is only a warning in an ordinary run.
        run.report.verdict == Verdict::Harmful
            || run.report.findings.iter().any(|finding| finding.id == self.harm.id)
    }

    /// Converts the schedule to a scenario that ends shortly after the harm.
    pub(crate) fn scenario(&self, injector: &Injector) -> Scenario {
        // The scenario already shows the harm as it is.
        if self.moves.is_empty() && self.harm.at <= injector.end {
            return injector.scenario.clone();
        }
        let mut scenario = injector.to_scenario(&self.moves);

        // Show a tenth more than the time of the harm, and at least the original run, but no more
        // than the search simulated.
        let padded_micros = self.harm.at.micros() + self.harm.at.micros() / 10;
        let after_harm = Instant::from_micros(padded_micros.next_multiple_of(SECOND_MICROS));
        let wanted_end = injector.scenario.until.map_or(after_harm, |end| end.max(after_harm));
        scenario.until = scenario.until.map(|searched_end| searched_end.min(wanted_end));
        scenario
    }
}

/// The version of the scenario that moves are added to.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Baseline {
    /// The scenario as written.
    Original = 0,
    /// The scenario without its own pauses and faults, since they can mask a weakness.
    FaultFree = 1,
}
