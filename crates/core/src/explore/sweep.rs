//! Tries the lengths of one move, from one change of the events' order to the next.

use crate::explore::Move;
use crate::explore::base::Base;
use crate::explore::families::Family;
use crate::explore::order::EventOrder;
use crate::explore::runner::{Ran, Runner};

/// The lengths of one family of moves, one after the other.
///
/// While the order of events stays the same, every instant of a run is a linear function of the
/// length. So the lengths with one order have no gap: if two lengths give the same order, all
/// between them do, and only the shortest need be judged.
#[derive(Debug)]
pub(super) struct Sweep {
    family: Family,
    /// The next length, in microseconds; none: all were tried.
    next: Option<u64>,
    /// The order of events in the run with that length.
    here: EventOrder,
    /// In a group: what was the same in the last run as in those with the same order.
    last: Option<u64>,
    /// The shortest length that was found to have another order, and its run: most often the next one.
    ahead: Option<(u64, Ran)>,
    order_ahead: EventOrder,
}

impl Sweep {
    pub(super) fn new(family: Family) -> Self {
        let (here, order_ahead) = Default::default();
        Self { family, next: Some(1), here, last: None, ahead: None, order_ahead }
    }

    /// Runs the next length that can make a difference, together with the moves before it.
    pub(super) fn next(
        &mut self,
        runner: &mut Runner,
        base: &mut Base,
        before: &[Move],
    ) -> Option<(Move, Ran)> {
        let length = self.next?;
        let longest = self.family.longest.unwrap_or(0);
        if let Some(group) = base.plan.coordinator.raft() {
            let step = group.heartbeat.micros() / 2;
            return self.next_of_group(runner, base, before, step.max(1));
        }
        let mut moves = before.to_vec();
        moves.push(self.family.first);
        let from = self.family.from;
        let mut run = |runner: &mut Runner, length| {
            if let Some(last) = moves.last_mut() {
                *last = last.lasting(length);
            }
            runner.run_from(base, &moves, from)
        };
        let ran = if let Some((_, ran)) = self.ahead.take_if(|(known, _)| *known == length) {
            std::mem::swap(&mut self.here, &mut self.order_ahead);
            ran
        } else {
            let ran = run(runner, length);
            runner.swap_order(&mut self.here);
            ran
        };
        let (ahead, order_ahead) = (&mut self.ahead, &mut self.order_ahead);
        let mut is_same = |runner: &mut Runner, length| {
            let other = run(runner, length);
            let is_same = other.signature == ran.signature;
            if !is_same {
                *ahead = Some((length, other));
                runner.swap_order(order_ahead);
            }
            is_same
        };
        self.next = if length >= longest {
            None
        } else if !is_same(runner, length + 1) {
            Some(length + 1)
        } else {
            let room = self.here.room(runner.order());
            let guess =
                room.map_or(longest, |room| length.saturating_add(room)).clamp(length + 1, longest);
            let same = last_same(length + 1, guess, &mut |length| is_same(runner, length));
            Some(same + 1).filter(|next| *next <= longest)
        };
        Some((self.family.first.lasting(length), ran))
    }

    /// In a group, replicas compare their clocks without any timer, so that nothing tells when the outcome
    /// changes. Hardly anything lasts shorter than a heartbeat, so lengths are tried in steps of half of
    /// it, and long ones in steps of a tenth.
    fn next_of_group(
        &mut self,
        runner: &mut Runner,
        base: &mut Base,
        before: &[Move],
        step: u64,
    ) -> Option<(Move, Ran)> {
        let longest = self.family.longest.unwrap_or(0);
        let mut moves = before.to_vec();
        moves.push(self.family.first);
        while let Some(length) = self.next {
            // Nobody restarts faster.
            let length = length.max(1000);
            let next = (length + step.max(length / 10)) / step * step;
            self.next = Some(next).filter(|next| *next <= longest);
            let one = self.family.first.lasting(length);
            if let Some(last) = moves.last_mut() {
                *last = one;
            }
            let ran = runner.run_from(base, &moves, self.family.from);
            if self.last.replace(ran.signature) != Some(ran.signature) {
                return Some((one, ran));
            }
        }
        None
    }
}

/// The last of the lengths up to `guess` that gives the same order as `same`.
fn last_same(mut same: u64, guess: u64, is_same: &mut dyn FnMut(u64) -> bool) -> u64 {
    if same >= guess || is_same(guess) {
        return guess.max(same);
    }
    // Nearly always it is the one before: two events at one instant.
    let mut differs = guess;
    let mut middle = guess - 1;
    while middle > same {
        if is_same(middle) {
            same = middle;
        } else {
            differs = middle;
        }
        middle = same.midpoint(differs);
    }
    same
}
