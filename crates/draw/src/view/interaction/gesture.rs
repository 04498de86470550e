//! Turns distances along the time axis into new times for an item.
//!
//! Every draggable item is a time interval. Times snap to multiples of a *tick*, which is
//! independent of the tick marks on the axis. An item's start never moves past its end.

use crate::view::geometry::scale::snap;
use leaseline_engine::sim::id::{ProcessId, StepId};
use leaseline_engine::sim::protocol::MessageName;
use leaseline_engine::sim::time::{Duration, Instant};

/// An item that can be selected and dragged.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum TimelineItem {
    /// A pause.
    Pause {
        /// The paused process.
        process: ProcessId,
        /// The index into that process's pauses in the scenario.
        index: usize,
    },
    /// A message's delay, from its normal arrival time to its actual one.
    Message(MessageName),
    /// The time from the start of the run until a client's step.
    Step {
        /// The client.
        process: ProcessId,
        /// The step.
        step: StepId,
    },
    /// A fault, by its index in the scenario.
    Fault(usize),
    /// A leader transfer, by its index in the group's list of transfers.
    Transfer(usize),
}

/// The part of an item that is dragged.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Part {
    /// The start. The end stays fixed.
    Start,
    /// The end. The start stays fixed.
    End,
    /// The whole item. Its duration stays fixed.
    Body,
}

/// The granularity of snapping.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub enum Precision {
    /// A tenth of a tick.
    Fine,
    /// One tick.
    #[default]
    Normal,
    /// Ten ticks.
    Coarse,
}

/// The state of an item at the start of a gesture.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Grip {
    /// The grabbed item.
    pub item: TimelineItem,
    /// The grabbed part.
    pub part: Part,
    /// The original start time.
    pub start: Instant,
    /// The original duration.
    pub duration: Duration,
    /// The snapping interval at [`Precision::Normal`].
    pub tick: Duration,
}

/// An item with its new times.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Change {
    /// The edited item.
    pub item: TimelineItem,
    /// The new start time.
    pub start: Instant,
    /// The new duration.
    pub duration: Duration,
}

/// Returns the snapping interval: 100 ms, or 10 ms for a run shorter than 5 s.
pub const fn default_tick(until: Instant) -> Duration {
    const SHORT_RUN_MICROS: u64 = 5_000_000;
    Duration::from_millis(if until.micros() < SHORT_RUN_MICROS { 10 } else { 100 })
}

impl Part {
    /// Returns the name of the part in the `data-grip` attribute.
    pub const fn keyword(self) -> &'static str {
        match self {
            Self::Start => "start",
            Self::End => "end",
            Self::Body => "body",
        }
    }
}

impl Precision {
    /// Returns the snapping interval, given the interval at [`Self::Normal`].
    pub const fn scale(self, tick: Duration) -> Duration {
        match self {
            Self::Fine => tick.divided_by(10),
            Self::Normal => tick,
            Self::Coarse => tick.times(10),
        }
    }
}

impl Change {
    /// Returns the new end time.
    pub fn end(self) -> Instant {
        self.start + self.duration
    }
}

impl Grip {
    const fn tick(&self, precision: Precision) -> Duration {
        precision.scale(self.tick)
    }

    /// Returns the original time of the grabbed part.
    pub fn position(&self) -> Instant {
        if self.part == Part::End { self.start + self.duration } else { self.start }
    }

    /// Returns a change that keeps the original times.
    pub const fn unchanged(&self) -> Change {
        let Self { item, start, duration, .. } = *self;
        Change { item, start, duration }
    }

    /// Returns whether the duration may be zero. An empty pause or fault could not be grabbed.
    const fn can_be_empty(&self) -> bool {
        matches!(self.item, TimelineItem::Message(_) | TimelineItem::Step { .. })
    }

    /// Returns the result of moving the grabbed part by `micros` microseconds.
    pub fn moved(&self, micros: f64, precision: Precision) -> Change {
        let tick = self.tick(precision);
        let shifted = |at: Instant| {
            let to = (at.micros() as f64 + micros).clamp(0.0, Instant::MAX.micros() as f64);
            let snapped = snap(Instant::from_micros(to as u64), tick);
            // The nearest tick may lie in the other direction.
            let is_along = (snapped > at && micros > 0.0) || (snapped < at && micros < 0.0);
            if is_along { snapped } else { at }
        };

        let end = self.start + self.duration;
        let (start, duration) = match self.part {
            Part::Body => (shifted(self.start), self.duration),
            Part::Start => {
                // The subtraction saturates at the start of the run.
                let start = shifted(self.start).min(end - tick);
                (start, end.since(start))
            }
            Part::End => {
                // Snap the value that users look at: the duration of a delay, and the end time of
                // any other item.
                let end = if self.can_be_empty() {
                    let duration = shifted(Instant::ZERO + self.duration).since(Instant::ZERO);
                    self.start + duration
                } else {
                    shifted(end).max(self.start + tick)
                };
                (self.start, end.since(self.start))
            }
        };
        Change { start, duration, ..self.unchanged() }
    }

    /// Returns the result of moving the grabbed part by whole ticks, for keyboard input.
    pub fn nudged(&self, ticks: i32, precision: Precision) -> Change {
        self.moved(f64::from(ticks) * self.tick(precision).micros() as f64, precision)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::view::tests::tenths;

    /// Grabs an 11 s pause that starts at 4.2 s. The scale is 40 px per second.
    fn grip(part: Part) -> Grip {
        let item = TimelineItem::Pause { process: ProcessId(0), index: 0 };
        let start = tenths(42);
        let duration = Duration::from_seconds(11);
        Grip { item, part, start, duration, tick: default_tick(tenths(220)) }
    }

    fn drag(part: Part, pixels: f64, precision: Precision) -> Change {
        grip(part).moved(pixels * 25_000.0, precision)
    }

    #[test]
    fn snapping_never_goes_against_the_drag() {
        let grip = Grip { start: Instant::from_micros(4_210_000), ..grip(Part::Body) };
        assert_eq!(grip.moved(20_000.0, Precision::Normal).start, grip.start);
        assert_eq!(grip.moved(-20_000.0, Precision::Normal).start, tenths(42));
    }

    #[test]
    fn dragging_the_end_keeps_the_start() {
        let change = drag(Part::End, -200.0, Precision::Normal);
        assert_eq!((change.start, change.duration), (tenths(42), Duration::from_seconds(6)));
    }

    #[test]
    fn dragging_the_start_keeps_the_end() {
        let change = drag(Part::Start, 40.0, Precision::Normal);
        assert_eq!((change.start, change.duration), (tenths(52), Duration::from_seconds(10)));
    }

    #[test]
    fn dragging_the_body_keeps_the_duration() {
        let change = drag(Part::Body, 81.0, Precision::Normal);
        assert_eq!((change.start, change.duration), (tenths(62), Duration::from_seconds(11)));
        assert_eq!(drag(Part::Body, -999.0, Precision::Normal).start, Instant::ZERO);
    }

    #[test]
    fn the_ends_never_cross() {
        let tick = Duration::from_millis(100);
        assert_eq!(drag(Part::End, -900.0, Precision::Normal).duration, tick);
        let change = drag(Part::Start, 900.0, Precision::Normal);
        assert_eq!((change.start, change.duration), (tenths(151), tick));
    }

    #[test]
    fn step_can_shrink_to_zero() {
        let item = TimelineItem::Step { process: ProcessId(0), step: StepId(2) };
        let grip = Grip { item, ..grip(Part::End) };
        assert_eq!(grip.moved(-1e9, Precision::Normal).duration, Duration::ZERO);
    }

    #[test]
    fn modifiers_make_the_ticks_finer_and_coarser() {
        let micros = |change: Change| change.duration.micros();
        assert_eq!(micros(drag(Part::End, 11.0, Precision::Fine)), 11_280_000);
        assert_eq!(micros(drag(Part::End, 11.0, Precision::Normal)), 11_300_000);
        assert_eq!(micros(drag(Part::End, 51.0, Precision::Coarse)), 11_800_000, "ends at 16 s");
    }

    #[test]
    fn a_short_run_has_a_finer_tick() {
        let short = Grip { tick: default_tick(tenths(21)), ..grip(Part::End) };
        assert_eq!(short.nudged(1, Precision::Normal).duration.micros(), 11_010_000);
        assert_eq!(short.nudged(1, Precision::Coarse).duration.micros(), 11_100_000);
    }

    #[test]
    fn keys_move_by_ticks() {
        assert_eq!(grip(Part::Body).nudged(-1, Precision::Normal).start, tenths(41));
        assert_eq!(grip(Part::End).nudged(1, Precision::Coarse).duration.micros(), 11_800_000);
    }
}
