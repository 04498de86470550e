//! The nearest schedule that does harm, made as small and as round as it can be.

use crate::explore::Move;
use crate::explore::base::Base;
use crate::explore::runner::{Ran, Runner};
use crate::explore::search::Around;
use crate::property::Found;
use crate::scenario::Scenario;
use crate::time::{Duration, Instant};

/// Lengths are rounded up to a whole millisecond, where the rounded length does the same harm.
const TICK: u64 = 1000;
const SECOND: u64 = 1_000_000;

/// The nearest schedule found that does harm.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Nearest {
    pub(super) around: Around,
    pub(super) moves: Vec<Move>,
    pub(super) harm: Found,
}

impl Nearest {
    /// How far it is from the scenario on display: first the number of changes, then how rare they
    /// are, then how many add something that the scenario does not have, then the time that they add.
    /// To leave out the scenario's own pauses and faults is one change.
    ///
    /// So a longer pause is nearer than a second one, however short: where two events of the scenario
    /// fall on one instant, a microsecond somewhere decides, and that explains nothing.
    pub(super) fn distance(&self) -> (usize, u8, usize, Duration, &[Move]) {
        let n = self.moves.len() + self.around as usize;
        let rarity = self.moves.iter().map(rarity).sum();
        let added = self.moves.iter().fold(Duration::ZERO, |sum, one| sum + one.added());
        let is_new = |one: &&Move| !matches!(one, Move::Resize { .. });
        let n_new = self.moves.iter().filter(is_new).count();
        (n, rarity, n_new, added, &self.moves)
    }

    /// Whether it is a shorter pause of the scenario's own. Of these the search tries the shortest
    /// first, which is the farthest.
    pub(super) fn is_shorter(&self) -> bool {
        self.moves.iter().any(|one| matches!(one, Move::Resize { was, length, .. } if length < was))
    }

    /// Makes its lengths as short as they can be, and round.
    pub(super) fn shrink(&mut self, runner: &mut Runner, base: &mut Base) {
        for place in 0..self.moves.len() {
            let Some(length) = self.moves[place].length().map(Duration::micros) else { continue };
            // A pause of the scenario's own is to change as little as possible, any other to be short.
            let nothing = match self.moves[place] {
                Move::Resize { was, .. } => was.micros(),
                _ => TICK.min(length),
            };
            let (mut harmless, mut harmful) = (nothing, length);
            if self.try_length(runner, base, place, nothing) {
                continue;
            }
            while harmless.abs_diff(harmful) > 1 {
                let middle = harmless.midpoint(harmful);
                if self.try_length(runner, base, place, middle) {
                    harmful = middle;
                } else {
                    harmless = middle;
                }
            }
            let round = match harmless < harmful {
                true => harmful.div_ceil(TICK) * TICK,
                false => harmful / TICK * TICK,
            };
            self.try_length(runner, base, place, round);
        }
    }

    /// Gives a move another length, if the same kind of harm is done then.
    fn try_length(
        &mut self,
        runner: &mut Runner,
        base: &mut Base,
        place: usize,
        length: u64,
    ) -> bool {
        let mut moves = self.moves.clone();
        moves[place] = moves[place].lasting(length);
        let Ran { harm, .. } = runner.run(base, &moves);
        let Some(harm) = harm.filter(|harm| harm.id == self.harm.id && length > 0) else {
            return false;
        };
        (self.moves, self.harm) = (moves, harm);
        true
    }

    /// The schedule as a scenario that one can open. It ends a little after the harm.
    pub(super) fn scenario(&self, base: &mut Base) -> Scenario {
        let own = base.scenario.until;
        if self.moves.is_empty() && self.harm.at <= base.ends {
            return base.scenario.clone();
        }
        let mut scenario = base.edited(&self.moves);
        let enough = self.harm.at.micros() + self.harm.at.micros() / 10;
        let enough = Instant::from_micros(enough.div_ceil(SECOND) * SECOND);
        scenario.until = own.max(Some(enough)).min(scenario.until);
        scenario
    }
}

/// Pauses and slow networks are a matter of every day, lock services that fail are not.
const fn rarity(one: &Move) -> u8 {
    match one {
        Move::Resize { .. } | Move::Pause { .. } | Move::Delay { .. } | Move::Drop { .. } => 0,
        Move::Duplicate { .. } | Move::Crash { .. } => 1,
        Move::Group(one) => one.rarity(),
        Move::Service { .. } => 3,
    }
}
