//! The timing of repeats with `every`.
//!
//! A scheduled job keeps its schedule when its program starts over, as a cron job does. Any other
//! repeat begins again with its first round.

use crate::model::client::TimedRound;
use crate::sim::copy::clone_in_place;
use crate::sim::protocol::RoundSkip;
use crate::sim::time::{Duration, LocalTime};

/// The progress of the repeats that a program has reached.
#[derive(Debug, Default)]
pub(super) struct Rounds {
    repeats: Vec<Progress>,
}

clone_in_place!(Rounds { repeats });

/// The last round of a repeat that has started or been skipped.
#[derive(Clone, Copy, Debug)]
struct Progress {
    /// See [`TimedRound::repeat`].
    repeat: u16,
    index: u16,
    /// The monotonic time at which the round started. For a scheduled job, this is its tick.
    started_at: LocalTime,
}

/// What to do about a round.
pub(super) enum Turn {
    Start,
    WaitUntil(LocalTime),
    Skip(RoundSkip),
    /// The program has started over, and this round has long been dealt with.
    Pass,
}

impl Turn {
    fn at_tick(tick: LocalTime, now: LocalTime) -> Self {
        // A fast clock can step over the microsecond of the tick.
        let is_missed = tick + Duration::from_micros(1) < now;
        if is_missed { Self::Skip(RoundSkip::MissedTick) } else { Self::Start }
    }
}

impl Rounds {
    pub(super) fn clear(&mut self) {
        self.repeats.clear();
    }

    /// Decides on `round` at the monotonic time `now`, and records any decision but to wait.
    /// `start` is the time at which the client was due to start.
    pub(super) fn turn(&mut self, round: TimedRound, now: LocalTime, start: LocalTime) -> Turn {
        let TimedRound { repeat, index, every, is_scheduled, .. } = round;
        let started = Progress { repeat, index, started_at: now };
        let Some(last) = self.repeats.iter_mut().find(|it| it.repeat == repeat) else {
            // A schedule that opens the program does not move with a pause or a crash at the start.
            let tick = if is_scheduled && repeat == 0 { start.min(now) } else { now };
            self.repeats.push(Progress { started_at: tick, ..started });
            return Turn::at_tick(tick, now);
        };
        if is_scheduled && index <= last.index {
            return if index == last.index { Turn::Skip(RoundSkip::Restarted) } else { Turn::Pass };
        }

        let due_at = if index == 0 { now } else { last.started_at + every };
        if now < due_at {
            return Turn::WaitUntil(due_at);
        }
        if !is_scheduled {
            *last = started;
            return Turn::Start;
        }

        *last = Progress { started_at: due_at, ..started };
        Turn::at_tick(due_at, now)
    }
}
