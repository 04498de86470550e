//! The timing of repeats with `every`.
//!
//! A scheduled job keeps its schedule when its program starts over, as a cron job does. Any other
//! repeat begins again with its first round.

use crate::model::client::TimedRound;
use crate::sim::copy::clone_in_place;
use crate::sim::kernel::{Readings, When};
use crate::sim::protocol::RoundSkip;
use crate::sim::time::{Duration, LocalTime};

/// The progress of the repeats that a program has reached.
#[derive(Debug, Default)]
pub(super) struct Rounds {
    repeats: Vec<Progress>,
    /// Whether a cron job has been busy or down since it last waited for a tick.
    was_away: bool,
}

clone_in_place!(Rounds { repeats, was_away });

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
    WaitUntil(When),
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
        self.was_away = false;
    }

    /// Records that the process was down. It does not catch up on the ticks of that time.
    pub(super) const fn recover(&mut self) {
        self.was_away = true;
    }

    /// Decides on `round`, and records any decision but to wait.
    pub(super) fn turn(&mut self, round: TimedRound, now: Readings) -> Turn {
        let TimedRound { repeat, index, every, is_scheduled, .. } = round;
        let last = self.repeats.iter().find(|it| it.repeat == repeat).copied();
        if let Some(last) = last.filter(|last| is_scheduled && index <= last.index) {
            return if index == last.index { Turn::Skip(RoundSkip::Restarted) } else { Turn::Pass };
        }

        let due_at =
            last.filter(|_| index > 0).map_or(now.monotonic, |last| last.started_at + every);
        let turn = match round.tick {
            Some(tick) => self.cron_turn(tick.reading, every, now.wall),
            None if now.monotonic < due_at => Turn::WaitUntil(When::Monotonic(due_at)),
            None if is_scheduled => Turn::at_tick(due_at, now.monotonic),
            None => Turn::Start,
        };
        if !matches!(turn, Turn::WaitUntil(_)) {
            let started_at = if is_scheduled { due_at } else { now.monotonic };
            self.repeats.retain(|it| it.repeat != repeat);
            self.repeats.push(Progress { repeat, index, started_at });
        }
        turn
    }

    fn cron_turn(&mut self, tick: LocalTime, period: Duration, now: LocalTime) -> Turn {
        if now < tick {
            self.was_away = false;
            return Turn::WaitUntil(When::Wall(tick));
        }
        // A timer that a pause has held back fires once, as the latest round that is due.
        let is_held_back = !self.was_away && now < tick + period;
        let turn = if is_held_back { Turn::Start } else { Turn::at_tick(tick, now) };
        self.was_away |= matches!(turn, Turn::Start);
        turn
    }
}
