//! Sweeps a move's duration, visiting each distinct event order once.
//!
//! A *move* is an injected fault, such as a pause, and its *family* is the same move with every
//! duration up to a limit. A run's *signature* is a hash of its order of events. For a lock
//! service, the sweep finds the exact microsecond at which the signature changes. For a Raft group,
//! that cannot be predicted, so the sweep samples durations on a grid.

use crate::explore::execute::event_order::EventOrder;
use crate::explore::execute::runner::{RunSummary, Runner};
use crate::explore::schedule::injector::Injector;
use crate::explore::schedule::moves::Move;
use crate::explore::search::candidates::Family;
use leaseline_engine::sim::time::Instant;

/// A cursor over the durations of one family of moves.
///
/// While the event order stays the same, every event time is linear in the duration. Durations
/// that share an order thus form an interval, and only the shortest needs checking. All durations
/// here are in microseconds.
#[derive(Debug)]
pub(crate) struct DurationSweep {
    family: Family,
    /// The next duration, or `None` when the sweep is done.
    next_duration: Option<u64>,
    /// The event order at the current duration.
    current_order: EventOrder,
    /// The previous run's signature, when sweeping on a grid.
    last_signature: Option<u64>,
    /// The shortest duration known to change the order. The sweep usually visits that duration
    /// next, so keeping the result saves a run.
    lookahead: Option<Lookahead>,
    /// The event order of `lookahead`. It is a separate field so that its allocations are reused.
    lookahead_order: EventOrder,
}

/// One of the family's moves, and the result of the schedule that ends with it.
pub(crate) struct SweepPoint {
    pub(crate) last_move: Move,
    pub(crate) summary: RunSummary,
}

/// The result of running a duration before the sweep has reached it.
#[derive(Debug)]
struct Lookahead {
    duration: u64,
    summary: RunSummary,
}

impl DurationSweep {
    pub(crate) fn new(family: Family) -> Self {
        Self {
            family,
            next_duration: Some(1),
            current_order: EventOrder::default(),
            last_signature: None,
            lookahead: None,
            lookahead_order: EventOrder::default(),
        }
    }

    /// Runs `prefix` plus the family's move, at the next duration that changes the event order.
    /// Returns `None` when no such duration is left.
    pub(crate) fn next(
        &mut self,
        runner: &mut Runner,
        injector: &mut Injector,
        prefix: &[Move],
    ) -> Option<SweepPoint> {
        let duration = self.next_duration?;
        let grid_step = injector.strategy.grid_step;
        let moves = [prefix, &[self.family.shortest_move]].concat();
        let mut schedule = Schedule { runner, injector, moves, from: self.family.from };
        if let Some(step) = grid_step {
            return self.next_on_grid(&mut schedule, step);
        }

        // Either way, `current_order` ends up with the order at `duration`.
        let summary = match self.lookahead.take_if(|lookahead| lookahead.duration == duration) {
            Some(lookahead) => {
                std::mem::swap(&mut self.current_order, &mut self.lookahead_order);
                lookahead.summary
            }
            None => {
                let summary = schedule.run(duration);
                schedule.runner.swap_order(&mut self.current_order);
                summary
            }
        };
        self.next_duration = self.next_change(&mut schedule, duration, summary.signature);
        Some(self.point(duration, summary))
    }

    fn point(&self, duration: u64, summary: RunSummary) -> SweepPoint {
        SweepPoint { last_move: self.family.shortest_move.with_duration(duration), summary }
    }

    /// Returns the longest duration to visit. Only families that have one are swept.
    fn max_duration(&self) -> u64 {
        self.family.max_duration.unwrap_or(0)
    }

    /// Returns the next duration to visit after `duration`, whose event order has `signature`.
    fn next_change(
        &mut self,
        schedule: &mut Schedule<'_>,
        duration: u64,
        signature: u64,
    ) -> Option<u64> {
        let max_duration = self.max_duration();
        if duration >= max_duration {
            return None;
        }
        let one_longer = duration + 1;
        if !self.has_order(schedule, one_longer, signature) {
            return Some(one_longer);
        }

        // The runner now holds the order at `one_longer`. Comparing it with the order at `duration`
        // predicts how long the order stays the same. Further runs then check that prediction.
        let slack = self.current_order.slack(schedule.runner.order());
        let guess = slack
            .map_or(max_duration, |slack| duration.saturating_add(slack))
            .clamp(one_longer, max_duration);
        let interval_end = last_with_same_order(one_longer, guess, &mut |duration| {
            self.has_order(schedule, duration, signature)
        });
        (interval_end < max_duration).then_some(interval_end + 1)
    }

    /// Runs `duration` and returns whether its event order has `signature`. If it does not, the run
    /// becomes the lookahead.
    fn has_order(&mut self, schedule: &mut Schedule<'_>, duration: u64, signature: u64) -> bool {
        let summary = schedule.run(duration);
        if summary.signature == signature {
            return true;
        }
        self.lookahead = Some(Lookahead { duration, summary });
        schedule.runner.swap_order(&mut self.lookahead_order);
        false
    }

    /// Advances by `step` microseconds, or by 10% if that is more, until the event order changes.
    fn next_on_grid(&mut self, schedule: &mut Schedule<'_>, step: u64) -> Option<SweepPoint> {
        let max_duration = self.max_duration();
        while let Some(duration) = self.next_duration {
            let duration = duration.max(schedule.injector.strategy.min_duration);
            let increment = step.max(duration / 10);
            // Round down to a multiple of `step`.
            let next_grid_point = (duration + increment) / step * step;
            self.next_duration = (next_grid_point <= max_duration).then_some(next_grid_point);

            let summary = schedule.run(duration);
            if self.last_signature != Some(summary.signature) {
                self.last_signature = Some(summary.signature);
                return Some(self.point(duration, summary));
            }
        }
        None
    }
}

/// A schedule that can be run with any duration of its last move.
struct Schedule<'a> {
    runner: &'a mut Runner,
    injector: &'a mut Injector,
    moves: Vec<Move>,
    /// The time at which the last move takes effect.
    from: Instant,
}

impl Schedule<'_> {
    fn run(&mut self, duration: u64) -> RunSummary {
        if let Some(last) = self.moves.last_mut() {
            *last = last.with_duration(duration);
        }
        self.runner.run_from(self.injector, &self.moves, self.from)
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
    // From here on, `low` has the same order and `high` does not.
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
