//! Sweeps a move's duration, visiting each distinct event order once.

use crate::analysis::explore::families::Family;
use crate::analysis::explore::harness::Harness;
use crate::analysis::explore::moves::Move;
use crate::analysis::explore::order::EventOrder;
use crate::analysis::explore::runner::{RunSummary, Runner};

/// A cursor over the durations of one family of moves.
///
/// While the event order stays the same, every event time is linear in the duration. Durations
/// that share an order thus form an interval, and only the shortest needs checking.
#[derive(Debug)]
pub(super) struct Sweep {
    family: Family,
    /// The next duration in microseconds, or `None` when the sweep is done.
    next_duration: Option<u64>,
    /// The event order at the current duration.
    current_order: EventOrder,
    /// The previous run's signature, when sweeping on a grid.
    last_signature: Option<u64>,
    /// The shortest duration known to change the order, with its result. The sweep usually visits
    /// that duration next, so keeping the result saves a run.
    lookahead: Option<(u64, RunSummary)>,
    lookahead_order: EventOrder,
}

impl Sweep {
    pub(super) fn new(family: Family) -> Self {
        let (current_order, lookahead_order) = Default::default();
        Self {
            family,
            next_duration: Some(1),
            current_order,
            last_signature: None,
            lookahead: None,
            lookahead_order,
        }
    }

    /// Runs `prefix` plus the family's move, at the next duration that changes the event order.
    pub(super) fn next(
        &mut self,
        runner: &mut Runner,
        harness: &mut Harness,
        prefix: &[Move],
    ) -> Option<(Move, RunSummary)> {
        let duration = self.next_duration?;
        let max_duration = self.family.max_duration.unwrap_or(0);
        if let Some(step) = harness.strategy.grid_step {
            return self.next_on_grid(runner, harness, prefix, step);
        }
        let mut moves = prefix.to_vec();
        moves.push(self.family.shortest_move);
        let from = self.family.from;
        let mut run = |runner: &mut Runner, duration| {
            if let Some(last) = moves.last_mut() {
                *last = last.with_duration(duration);
            }
            runner.run_from(harness, &moves, from)
        };
        let summary =
            if let Some((_, summary)) = self.lookahead.take_if(|(known, _)| *known == duration) {
                std::mem::swap(&mut self.current_order, &mut self.lookahead_order);
                summary
            } else {
                let summary = run(runner, duration);
                runner.swap_order(&mut self.current_order);
                summary
            };
        let lookahead = &mut self.lookahead;
        let lookahead_order = &mut self.lookahead_order;
        let mut has_same_order = |runner: &mut Runner, duration| {
            let other = run(runner, duration);
            let has_same_order = other.signature == summary.signature;
            if !has_same_order {
                *lookahead = Some((duration, other));
                runner.swap_order(lookahead_order);
            }
            has_same_order
        };
        self.next_duration = if duration >= max_duration {
            None
        } else if !has_same_order(runner, duration + 1) {
            Some(duration + 1)
        } else {
            let slack = self.current_order.slack(runner.order());
            let guess = slack
                .map_or(max_duration, |slack| duration.saturating_add(slack))
                .clamp(duration + 1, max_duration);
            let interval_end = last_with_same_order(duration + 1, guess, &mut |duration| {
                has_same_order(runner, duration)
            });
            Some(interval_end + 1).filter(|next| *next <= max_duration)
        };
        Some((self.family.shortest_move.with_duration(duration), summary))
    }

    /// Advances by `step` microseconds, or by 10% if that is more, until the event order changes.
    fn next_on_grid(
        &mut self,
        runner: &mut Runner,
        harness: &mut Harness,
        prefix: &[Move],
        step: u64,
    ) -> Option<(Move, RunSummary)> {
        let max_duration = self.family.max_duration.unwrap_or(0);
        let mut moves = prefix.to_vec();
        moves.push(self.family.shortest_move);
        while let Some(duration) = self.next_duration {
            let duration = duration.max(harness.strategy.min_duration);
            let next = (duration + step.max(duration / 10)) / step * step;
            self.next_duration = Some(next).filter(|next| *next <= max_duration);
            let mv = self.family.shortest_move.with_duration(duration);
            if let Some(last) = moves.last_mut() {
                *last = mv;
            }
            let summary = runner.run_from(harness, &moves, self.family.from);
            if self.last_signature.replace(summary.signature) != Some(summary.signature) {
                return Some((mv, summary));
            }
        }
        None
    }
}

/// Returns the greatest duration up to `guess` that has the same order as `low`.
fn last_with_same_order(
    mut low: u64,
    guess: u64,
    has_same_order: &mut dyn FnMut(u64) -> bool,
) -> u64 {
    if low >= guess || has_same_order(guess) {
        return guess.max(low);
    }
    // Two events coincide at `guess` and may already have swapped, so the answer is usually
    // `guess - 1`. Try that before bisecting.
    let mut high = guess;
    let mut middle = guess - 1;
    while middle > low {
        if has_same_order(middle) {
            low = middle;
        } else {
            high = middle;
        }
        middle = low.midpoint(high);
    }
    low
}
