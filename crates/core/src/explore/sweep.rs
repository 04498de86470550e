//! Sweeps a move's length, visiting each distinct event order once.

use crate::explore::families::Family;
use crate::explore::harness::Harness;
use crate::explore::moves::Move;
use crate::explore::order::EventOrder;
use crate::explore::runner::{RunSummary, Runner};

/// A cursor over the lengths of one family of moves.
///
/// While the event order stays the same, every event time is linear in the length. The lengths that
/// share an order thus form an interval, and only the shortest needs checking.
#[derive(Debug)]
pub(super) struct Sweep {
    family: Family,
    /// The next length in microseconds, or `None` when the sweep is done.
    next: Option<u64>,
    /// The event order at the current length.
    current_order: EventOrder,
    /// The previous run's signature, when sweeping on a grid.
    last: Option<u64>,
    /// The shortest length known to change the order, with its result. It usually comes next.
    ahead: Option<(u64, RunSummary)>,
    order_ahead: EventOrder,
}

impl Sweep {
    pub(super) fn new(family: Family) -> Self {
        let (current_order, order_ahead) = Default::default();
        Self { family, next: Some(1), current_order, last: None, ahead: None, order_ahead }
    }

    /// Runs the moves in `before` plus the next length that changes the event order.
    pub(super) fn next(
        &mut self,
        runner: &mut Runner,
        harness: &mut Harness,
        before: &[Move],
    ) -> Option<(Move, RunSummary)> {
        let length = self.next?;
        let longest = self.family.longest.unwrap_or(0);
        if let Some(step) = harness.strategy.grid_step {
            return self.next_on_grid(runner, harness, before, step);
        }
        let mut moves = before.to_vec();
        moves.push(self.family.first);
        let from = self.family.from;
        let mut run = |runner: &mut Runner, length| {
            if let Some(last) = moves.last_mut() {
                *last = last.with_length(length);
            }
            runner.run_from(harness, &moves, from)
        };
        let summary = if let Some((_, summary)) = self.ahead.take_if(|(known, _)| *known == length)
        {
            std::mem::swap(&mut self.current_order, &mut self.order_ahead);
            summary
        } else {
            let summary = run(runner, length);
            runner.swap_order(&mut self.current_order);
            summary
        };
        let (ahead, order_ahead) = (&mut self.ahead, &mut self.order_ahead);
        let mut is_same = |runner: &mut Runner, length| {
            let other = run(runner, length);
            let is_same = other.signature == summary.signature;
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
            let slack = self.current_order.slack(runner.order());
            let guess = slack
                .map_or(longest, |slack| length.saturating_add(slack))
                .clamp(length + 1, longest);
            let same = last_same(length + 1, guess, &mut |length| is_same(runner, length));
            Some(same + 1).filter(|next| *next <= longest)
        };
        Some((self.family.first.with_length(length), summary))
    }

    /// Advances by `step` microseconds, or by 10% if that is more, until the event order changes.
    fn next_on_grid(
        &mut self,
        runner: &mut Runner,
        harness: &mut Harness,
        before: &[Move],
        step: u64,
    ) -> Option<(Move, RunSummary)> {
        let longest = self.family.longest.unwrap_or(0);
        let mut moves = before.to_vec();
        moves.push(self.family.first);
        while let Some(length) = self.next {
            let length = length.max(harness.strategy.min_length);
            let next = (length + step.max(length / 10)) / step * step;
            self.next = Some(next).filter(|next| *next <= longest);
            let mv = self.family.first.with_length(length);
            if let Some(last) = moves.last_mut() {
                *last = mv;
            }
            let summary = runner.run_from(harness, &moves, self.family.from);
            if self.last.replace(summary.signature) != Some(summary.signature) {
                return Some((mv, summary));
            }
        }
        None
    }
}

/// Returns the greatest length up to `guess` that has the same order as `same`.
fn last_same(mut same: u64, guess: u64, is_same: &mut dyn FnMut(u64) -> bool) -> u64 {
    if same >= guess || is_same(guess) {
        return guess.max(same);
    }
    // The guess is usually off by one, because two events coincide there.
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
