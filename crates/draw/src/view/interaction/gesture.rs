//! A state machine that turns pointer positions along the time axis into edits.
//!
//! Every draggable item is a time interval. A press becomes a drag only after a few pixels, so a
//! click selects an item without changing it. Times snap to multiples of a *tick*, which is
//! independent of the tick marks on the axis. An item's start never moves past its end.

use crate::view::geometry::scale::{TimeScale, snap};
use leaseline::sim::id::{ProcessId, StepId};
use leaseline::sim::protocol::MessageName;
use leaseline::sim::time::{Duration, Instant};

/// The distance in pixels at which a press becomes a drag.
pub(crate) const DRAG_THRESHOLD: f64 = 3.0;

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

/// The state of a gesture.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub enum Gesture {
    /// No gesture is in progress.
    #[default]
    Idle,
    /// The pointer is down but has not passed the drag threshold.
    Pressed {
        /// The pressed item.
        grip: Grip,
        /// The position of the press, in pixels along the time axis.
        at: f64,
    },
    /// A drag is in progress.
    Dragging {
        /// The item before the drag.
        grip: Grip,
        /// The position of the press, in pixels along the time axis.
        at: f64,
        /// The item with its new times.
        change: Change,
    },
}

/// The result of a finished gesture.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum GestureOutcome {
    /// No gesture was in progress.
    Nothing,
    /// The item was clicked and should be selected.
    Click(Grip),
    /// The item was dragged. The whole drag counts as one edit.
    Drag(Change),
    /// The drag was canceled. Applying the change restores the original times.
    Cancel(Change),
}

/// Returns the snapping interval: 100 ms, or 10 ms for a run shorter than 5 s.
pub const fn default_tick(until: Instant) -> Duration {
    const SHORT_RUN_MICROS: u64 = 5_000_000;
    Duration::from_millis(if until.micros() < SHORT_RUN_MICROS { 10 } else { 100 })
}

impl Precision {
    /// Returns the snapping interval, given the interval at [`Self::Normal`].
    pub(crate) const fn scale(self, tick: Duration) -> Duration {
        match self {
            Self::Fine => tick.divided_by(10),
            Self::Normal => tick,
            Self::Coarse => tick.times(10),
        }
    }
}

impl Change {
    /// Snaps the start to the nearest of `instants` within 15 ms. The window between a check and
    /// the action it guards is often narrower than a pixel, yet that is where a pause matters most.
    #[must_use]
    pub fn snapped_to(self, part: Part, instants: &[Instant]) -> Self {
        const SNAP_DISTANCE: Duration = Duration::from_millis(15);

        let distance = |at: &Instant| at.since(self.start).max(self.start.since(*at));
        let nearest = instants.iter().copied().min_by_key(distance);
        let Some(start) = nearest.filter(|at| distance(at) <= SNAP_DISTANCE) else { return self };

        let end = self.start + self.duration;
        match part {
            Part::Body => Self { start, ..self },
            Part::Start if start < end => Self { start, duration: end.since(start), ..self },
            Part::Start | Part::End => self,
        }
    }
}

impl Grip {
    const fn tick(&self, precision: Precision) -> Duration {
        precision.scale(self.tick)
    }

    /// Returns a change that keeps the original times.
    pub(crate) const fn unchanged(&self) -> Change {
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
            snap(Instant::from_micros(to as u64), tick)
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

impl Gesture {
    /// Starts a gesture at `at`, in pixels along the time axis.
    pub fn press(&mut self, grip: Grip, at: f64) {
        *self = Self::Pressed { grip, at };
    }

    /// Handles a pointer move. Returns the item's new times if they changed.
    pub fn move_to(&mut self, at: f64, precision: Precision, scale: &TimeScale) -> Option<Change> {
        let (grip, pressed_at, previous) = match *self {
            Self::Idle => return None,
            Self::Pressed { at: pressed_at, .. } if (at - pressed_at).abs() < DRAG_THRESHOLD => {
                return None;
            }
            Self::Pressed { grip, at } => (grip, at, grip.unchanged()),
            Self::Dragging { grip, at, change } => (grip, at, change),
        };
        let change = grip.moved(scale.micros_in(at - pressed_at), precision);
        *self = Self::Dragging { grip, at: pressed_at, change };
        (change != previous).then_some(change)
    }

    /// Ends the gesture when the pointer is released.
    pub fn release(&mut self) -> GestureOutcome {
        match std::mem::take(self) {
            Self::Idle => GestureOutcome::Nothing,
            Self::Pressed { grip, .. } => GestureOutcome::Click(grip),
            Self::Dragging { change, .. } => GestureOutcome::Drag(change),
        }
    }

    /// Cancels the gesture, on Escape or `pointercancel`.
    pub fn cancel(&mut self) -> GestureOutcome {
        match std::mem::take(self) {
            Self::Idle => GestureOutcome::Nothing,
            Self::Pressed { grip, .. } => GestureOutcome::Click(grip),
            Self::Dragging { grip, .. } => GestureOutcome::Cancel(grip.unchanged()),
        }
    }

    /// Returns the pressed or dragged item, if any.
    pub const fn grip(&self) -> Option<&Grip> {
        match self {
            Self::Idle => None,
            Self::Pressed { grip, .. } | Self::Dragging { grip, .. } => Some(grip),
        }
    }
}

#[cfg(test)]
mod tests {
    use leaseline::sim::time::TimeRange;

    use super::*;
    use crate::view::geometry::px::px;
    use crate::view::tests::tenths;

    fn scale() -> TimeScale {
        TimeScale::new(TimeRange::new(tenths(0), tenths(220)), px(132), px(880))
    }

    /// Grabs an 11 s pause that starts at 4.2 s. The scale is 40 px per second.
    fn grip(part: Part) -> Grip {
        let item = TimelineItem::Pause { process: ProcessId(0), index: 0 };
        let start = tenths(42);
        let duration = Duration::from_seconds(11);
        Grip { item, part, start, duration, tick: default_tick(tenths(220)) }
    }

    fn drag(part: Part, pixels: f64, precision: Precision) -> Change {
        let mut gesture = Gesture::default();
        gesture.press(grip(part), 500.0);
        gesture.move_to(500.0 + pixels, precision, &scale());
        match gesture.release() {
            GestureOutcome::Drag(change) => change,
            other => panic!("{other:?}"),
        }
    }

    #[test]
    fn small_movement_is_a_click() {
        let mut gesture = Gesture::default();
        gesture.press(grip(Part::Body), 500.0);
        assert_eq!(gesture.move_to(502.0, Precision::Normal, &scale()), None);
        assert_eq!(gesture.release(), GestureOutcome::Click(grip(Part::Body)));
        assert_eq!(gesture, Gesture::Idle);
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
    fn pause_snaps_to_a_nearby_check() {
        let millis = |millis: u64| Instant::from_micros(millis * 1000);
        let change = |at| Change { start: millis(at), ..grip(Part::Body).unchanged() };
        let checks = [millis(252), millis(900)];
        let start = |at| change(at).snapped_to(Part::Body, &checks).start;
        assert_eq!([240, 260, 270].map(start), [252, 252, 270].map(millis));
        let longer = change(260).snapped_to(Part::Start, &checks);
        assert_eq!(longer.duration, Duration::from_millis(11_008), "its end stays");
        assert_eq!(change(260).snapped_to(Part::End, &checks), change(260));
    }

    #[test]
    fn a_short_run_has_a_finer_tick() {
        let short = Grip { tick: default_tick(tenths(21)), ..grip(Part::End) };
        assert_eq!(short.nudged(1, Precision::Normal).duration.micros(), 11_010_000);
        assert_eq!(short.nudged(1, Precision::Coarse).duration.micros(), 11_100_000);
    }

    #[test]
    fn repeated_position_is_ignored_and_cancel_reverts() {
        let mut gesture = Gesture::default();
        gesture.press(grip(Part::End), 500.0);
        assert!(gesture.move_to(540.0, Precision::Normal, &scale()).is_some());
        assert_eq!(gesture.move_to(540.4, Precision::Normal, &scale()), None);
        assert_eq!(gesture.cancel(), GestureOutcome::Cancel(grip(Part::End).unchanged()));
    }

    #[test]
    fn keys_move_by_ticks() {
        assert_eq!(grip(Part::Body).nudged(-1, Precision::Normal).start, tenths(41));
        assert_eq!(grip(Part::End).nudged(1, Precision::Coarse).duration.micros(), 11_800_000);
    }
}
