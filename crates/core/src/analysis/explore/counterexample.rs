//! Ranks and shrinks harmful schedules.
//!
//! A schedule is a list of injected faults, called *moves*. The search usually finds many harmful
//! schedules, and shows the user the one that differs least from their own scenario.

use crate::analysis::explore::harness::Harness;
use crate::analysis::explore::moves::Move;
use crate::analysis::explore::runner::Runner;
use crate::analysis::explore::search::Baseline;
use crate::check::RawFinding;
use crate::scenario::Scenario;
use crate::sim::time::{Duration, Instant};

const MILLISECOND_MICROS: u64 = 1000;
const SECOND_MICROS: u64 = 1_000_000;

/// A schedule that does harm.
#[derive(Clone, Debug)]
pub(super) struct Counterexample {
    /// The version of the scenario that the moves are added to.
    pub(super) baseline: Baseline,
    /// The scenario that replaces the baseline, if the search changed the clients or their start
    /// times.
    pub(super) staged: Option<Box<Harness>>,
    pub(super) moves: Vec<Move>,
    /// The first harm that the schedule does.
    pub(super) harm: RawFinding,
}

/// How far a schedule is from the original scenario. The fields are compared in order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Distance<'a> {
    /// Lock service faults rank last, because they would suggest that a more reliable service is
    /// the remedy.
    has_service_fault: bool,
    /// The number of moves. Removing the scenario's own faults counts as one more change, and so
    /// does staging a race.
    change_count: usize,
    /// The sum of [`Move::rarity`].
    rarity: u8,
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
    pub(super) fn new(baseline: Baseline, moves: &[Move], harm: RawFinding) -> Self {
        Self { baseline, staged: None, moves: moves.to_vec(), harm }
    }

    /// Removes each move that the harm does not depend on.
    pub(super) fn remove_unneeded_moves(&mut self, runner: &mut Runner, harness: &mut Harness) {
        for index in (0..self.moves.len()).rev() {
            let mut moves = self.moves.clone();
            moves.remove(index);
            if let Some(harm) = runner.run(harness, &moves).harm {
                self.moves = moves;
                self.harm = harm;
            }
        }
    }

    /// Returns the key by which counterexamples are ranked. The smallest is the best.
    pub(super) fn distance(&self) -> Distance<'_> {
        let moves = self.moves.as_slice();
        let removes_faults = self.baseline == Baseline::FaultFree;
        let is_staged = self.staged.is_some();
        Distance {
            has_service_fault: moves.iter().any(|mv| matches!(mv, Move::Service { .. })),
            change_count: moves.len() + usize::from(removes_faults) + usize::from(is_staged),
            rarity: moves.iter().map(Move::rarity).sum(),
            new_fault_count: moves.iter().filter(|mv| !matches!(mv, Move::Resize { .. })).count(),
            magnitude: moves.iter().fold(Duration::ZERO, |sum, mv| sum + mv.magnitude()),
            moves,
        }
    }

    /// Returns whether a move shortens one of the scenario's pauses. The search tries the
    /// shortest duration first, which is the largest change, so such a schedule must be shrunk
    /// before it is ranked.
    pub(super) fn shortens_pause(&self) -> bool {
        self.moves
            .iter()
            .any(|mv| matches!(mv, Move::Resize { original, duration, .. } if duration < original))
    }

    /// Makes each move as small as possible.
    pub(super) fn shrink(&mut self, runner: &mut Runner, harness: &mut Harness) {
        for index in 0..self.moves.len() {
            self.shrink_move(runner, harness, index);
        }
    }

    /// Minimizes one move by bisection, then rounds its duration to whole milliseconds if that
    /// preserves the harm.
    fn shrink_move(&mut self, runner: &mut Runner, harness: &mut Harness, index: usize) {
        let Some(duration) = self.moves[index].duration().map(Duration::micros) else { return };
        // Shrink an existing pause toward its original duration, and anything else toward 1 ms.
        let target = match self.moves[index] {
            Move::Resize { original, .. } => original.micros(),
            _ => MILLISECOND_MICROS.min(duration),
        };
        if self.try_duration(runner, harness, index, target) {
            return;
        }

        let mut harmless = target;
        let mut harmful = duration;
        while harmless.abs_diff(harmful) > 1 {
            let middle = harmless.midpoint(harmful);
            if self.try_duration(runner, harness, index, middle) {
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
        self.try_duration(runner, harness, index, millis * MILLISECOND_MICROS);
    }

    /// Changes a move's duration if that preserves the kind of harm, and returns whether it did.
    pub(super) fn try_duration(
        &mut self,
        runner: &mut Runner,
        harness: &mut Harness,
        index: usize,
        micros: u64,
    ) -> bool {
        let mut moves = self.moves.clone();
        moves[index] = moves[index].with_duration(micros);
        let harm = runner.run(harness, &moves).harm;
        let Some(harm) = harm else { return false };
        // Rounding down can give a duration of zero, which would be no fault at all.
        if harm.id != self.harm.id || micros == 0 {
            return false;
        }
        self.moves = moves;
        self.harm = harm;
        true
    }

    /// Converts the schedule to a scenario that ends shortly after the harm.
    pub(super) fn scenario(&self, harness: &Harness) -> Scenario {
        // The scenario already shows the harm as it is.
        if self.moves.is_empty() && self.harm.at <= harness.end {
            return harness.scenario.clone();
        }
        let mut scenario = harness.to_scenario(&self.moves);

        // Show a tenth more than the time of the harm, and at least the original run, but no more
        // than the search simulated.
        let padded_micros = self.harm.at.micros() + self.harm.at.micros() / 10;
        let after_harm = Instant::from_micros(padded_micros.next_multiple_of(SECOND_MICROS));
        let wanted_end = harness.scenario.until.map_or(after_harm, |end| end.max(after_harm));
        scenario.until = scenario.until.map(|searched_end| searched_end.min(wanted_end));
        scenario
    }
}
