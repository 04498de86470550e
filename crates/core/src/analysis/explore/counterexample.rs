//! Ranks and shrinks harmful schedules.

use crate::analysis::explore::harness::Harness;
use crate::analysis::explore::moves::Move;
use crate::analysis::explore::runner::{RunSummary, Runner};
use crate::analysis::explore::search::Baseline;
use crate::check::RawFinding;
use crate::scenario::Scenario;
use crate::sim::time::{Duration, Instant};

/// Durations are rounded to whole milliseconds if that preserves the harm.
const MILLISECOND: u64 = 1000;
const SECOND: u64 = 1_000_000;

/// A schedule that does harm.
#[derive(Clone, Debug)]
pub(super) struct Counterexample {
    pub(super) baseline: Baseline,
    /// The scenario that replaces the baseline, if a race changed the clients or their start times.
    pub(super) staged: Option<Box<Harness>>,
    pub(super) moves: Vec<Move>,
    pub(super) harm: RawFinding,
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

    /// Returns a sort key for the distance from the original scenario: the number of changes, their
    /// rarity, the number of new faults, then their size. Removing the scenario's own faults counts
    /// as one change, and so does staging a race. Lock service faults rank last, because they
    /// would suggest that a more reliable service is the remedy.
    ///
    /// Extending an existing pause therefore ranks as nearer than adding even a tiny new pause.
    /// That is deliberate: a one-microsecond pause can reorder two simultaneous events, but such a
    /// counterexample teaches the user nothing.
    pub(super) fn distance(&self) -> (bool, usize, u8, usize, Duration, &[Move]) {
        let change_count =
            self.moves.len() + self.baseline as usize + usize::from(self.staged.is_some());
        let rarity = self.moves.iter().map(Move::rarity).sum();
        let magnitude = self.moves.iter().fold(Duration::ZERO, |sum, mv| sum + mv.magnitude());
        let is_new = |mv: &&Move| !matches!(mv, Move::Resize { .. });
        let new_count = self.moves.iter().filter(is_new).count();
        let has_service_fault = self.moves.iter().any(|mv| matches!(mv, Move::Service { .. }));
        (has_service_fault, change_count, rarity, new_count, magnitude, &self.moves)
    }

    /// Returns whether a move shortens one of the scenario's pauses. Sweeps find the shortest
    /// duration first, which is the largest change, so such a schedule must be shrunk before it is
    /// ranked.
    pub(super) fn shortens_pause(&self) -> bool {
        self.moves
            .iter()
            .any(|mv| matches!(mv, Move::Resize { original, duration, .. } if duration < original))
    }

    /// Minimizes each move by bisection, then rounds its duration.
    pub(super) fn shrink(&mut self, runner: &mut Runner, harness: &mut Harness) {
        for index in 0..self.moves.len() {
            let Some(duration) = self.moves[index].duration().map(Duration::micros) else {
                continue;
            };
            // Shrink an existing pause toward its original duration, and anything else toward 1 ms.
            let target = match self.moves[index] {
                Move::Resize { original, .. } => original.micros(),
                _ => MILLISECOND.min(duration),
            };
            let mut harmless = target;
            let mut harmful = duration;
            if self.try_duration(runner, harness, index, target) {
                continue;
            }
            while harmless.abs_diff(harmful) > 1 {
                let middle = harmless.midpoint(harmful);
                if self.try_duration(runner, harness, index, middle) {
                    harmful = middle;
                } else {
                    harmless = middle;
                }
            }
            let rounded = match harmless < harmful {
                true => harmful.div_ceil(MILLISECOND) * MILLISECOND,
                false => harmful / MILLISECOND * MILLISECOND,
            };
            self.try_duration(runner, harness, index, rounded);
        }
    }

    /// Changes a move's duration if that preserves the kind of harm, and returns whether it did.
    pub(super) fn try_duration(
        &mut self,
        runner: &mut Runner,
        harness: &mut Harness,
        index: usize,
        duration: u64,
    ) -> bool {
        let mut moves = self.moves.clone();
        moves[index] = moves[index].with_duration(duration);
        let RunSummary { harm, .. } = runner.run(harness, &moves);
        let Some(harm) = harm.filter(|harm| harm.id == self.harm.id && duration > 0) else {
            return false;
        };
        self.moves = moves;
        self.harm = harm;
        true
    }

    /// Converts the schedule to a scenario that ends shortly after the harm.
    pub(super) fn scenario(&self, harness: &Harness) -> Scenario {
        let original_end = harness.scenario.until;
        if self.moves.is_empty() && self.harm.at <= harness.end {
            return harness.scenario.clone();
        }
        let mut scenario = harness.to_scenario(&self.moves);
        let end = self.harm.at.micros() + self.harm.at.micros() / 10;
        let end = Instant::from_micros(end.div_ceil(SECOND) * SECOND);
        scenario.until = original_end.max(Some(end)).min(scenario.until);
        scenario
    }
}
