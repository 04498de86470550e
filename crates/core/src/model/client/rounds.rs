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

impl Rounds {
    pub(super) fn clear(&mut self) {
        self.repeats.clear();
    }

    /// Decides on `round` at the monotonic time `now`, and records any decision but to wait.
    pub(super) fn turn(&mut self, round: TimedRound, now: LocalTime) -> Turn {
        let TimedRound { repeat, index, every, is_scheduled, .. } = round;
        let started = Progress { repeat, index, started_at: now };
        let Some(last) = self.repeats.iter_mut().find(|it| it.repeat == repeat) else {
            self.repeats.push(started);
            return Turn::Start;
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
        // A fast clock can step over the microsecond of the tick.
        let is_missed = due_at + Duration::from_micros(1) < now;
        if is_missed { Turn::Skip(RoundSkip::MissedTick) } else { Turn::Start }
    }
}
