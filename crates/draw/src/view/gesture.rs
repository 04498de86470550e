//! Dragging something along the time axis, as a state machine over coordinates: the page feeds it
//! pointer positions and gets the edited item back.
//!
//! Every item is a stretch of time: pauses and faults have a beginning and an end, a message ends
//! when it arrives, and a step when the work before it ends. A press becomes a drag only
//! after a few pixels, so that a click selects and changes nothing. Times are snapped to ticks,
//! and the two ends of a stretch never cross.

use crate::view::{TimeScale, snap};
use leaseline::id::{ProcessId, StepNo};
use leaseline::protocol::MessageName;
use leaseline::time::{Duration, Instant};

/// How far, in pixels, a pointer may move before a press becomes a drag.
const THRESHOLD: f64 = 3.0;

/// What is held.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum TimelineItem {
    /// A pause.
    Pause {
        process: ProcessId,
        /// Its place in that process's own list in the scenario, from 0.
        place: usize,
    },
    /// A message: from when it would arrive if nothing delayed it to when it does.
    Message(MessageName),
    /// What comes before a step of a client's program: the work or wait that the step ends.
    Step { process: ProcessId, step: StepNo },
    /// A fault, by its place in the scenario's list.
    Fault(usize),
    /// A leader's handing over, by its place in the group's list.
    Transfer(usize),
    /// The end of a leader's lease, or of a follower's promise to it.
    ScaleEnd(ScaleEnd),
}

/// The end of a scale whose length follows from a speed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct ScaleEnd {
    /// Whose scale it is.
    pub process: ProcessId,
    /// What sets the length.
    pub speed: Speed,
    /// How long the scale is at a speed of 0 %.
    pub whole: Duration,
}

/// A speed in a group of replicas, as a difference from true time.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Speed {
    /// By how much clocks may differ for a lease to be safe.
    Allowance,
    /// That of a replica's clock, by its place in the group.
    Clock(usize),
}

/// Which part of it is held.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Part {
    /// The handle at its beginning: the end stays.
    Start,
    /// The handle at its end: the beginning stays.
    End,
    /// The block: its length stays.
    Body,
}

/// How finely times are snapped.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub enum Precision {
    Fine,
    #[default]
    Normal,
    Coarse,
}

/// An item as it was when it was grabbed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Grip {
    pub item: TimelineItem,
    pub part: Part,
    pub start: Instant,
    pub length: Duration,
    /// The tick that times are snapped to if nobody asks for a finer or coarser one.
    pub tick: Duration,
}

/// An item with its new times.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Change {
    pub item: TimelineItem,
    pub start: Instant,
    pub length: Duration,
}

/// The state of a gesture.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub enum Gesture {
    /// Nothing is held.
    #[default]
    Idle,
    /// Something is held, and nothing has been moved.
    Pressed {
        grip: Grip,
        /// Where it was pressed, in pixels along the time axis.
        at: f64,
    },
    /// It is being moved.
    Dragging {
        grip: Grip,
        at: f64,
        /// The item with its new times.
        change: Change,
    },
}

/// What a gesture came to when it ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Ended {
    /// Nothing was held.
    Nothing,
    /// It was not moved: select it.
    Click(Grip),
    /// It was moved: this is one edit.
    Drag(Change),
    /// It was cancelled: restore what was there.
    Cancel(Change),
}

/// The usual tick in a run: a tenth of a second, or a hundredth where a whole run lasts only seconds.
pub const fn usual_tick(until: Instant) -> Duration {
    const SHORT: u64 = 5_000_000;
    Duration::from_millis(if until.micros() < SHORT { 10 } else { 100 })
}

impl Speed {
    /// What it may be, in per cent.
    pub const fn bounds(self) -> (i32, i32) {
        match self {
            Self::Allowance => (0, 50),
            Self::Clock(_) => (-50, 50),
        }
    }
}

impl ScaleEnd {
    /// The speed, in whole per cent, at which the scale is about so long.
    pub fn percent(&self, length: Duration) -> i32 {
        let ratio = self.whole.micros() as f64 / length.micros().max(1) as f64;
        let (least, most) = self.speed.bounds();
        (((ratio - 1.0) * 100.0).round() as i32).clamp(least, most)
    }
}

impl Change {
    /// Begins at one of these instants if it would begin near it. A pause that begins between a check and
    /// what follows from it is what people look for, and a pixel is often longer than that.
    #[must_use]
    pub fn drawn_to(self, part: Part, instants: &[Instant]) -> Self {
        const NEAR: Duration = Duration::from_millis(15);
        let away = |at: &Instant| at.since(self.start).max(self.start.since(*at));
        let nearest = instants.iter().copied().min_by_key(away).filter(|at| away(at) <= NEAR);
        match (nearest, part) {
            (Some(start), Part::Body) => Self { start, ..self },
            (Some(start), Part::Start) if start < self.start + self.length => {
                Self { start, length: (self.start + self.length).since(start), ..self }
            }
            _ => self,
        }
    }
}

impl Grip {
    const fn tick(&self, precision: Precision) -> Duration {
        match precision {
            Precision::Fine => self.tick.divided_by(10),
            Precision::Normal => self.tick,
            Precision::Coarse => self.tick.times(10),
        }
    }

    /// The item unchanged.
    pub const fn unchanged(&self) -> Change {
        let Self { item, start, length, .. } = *self;
        Change { item, start, length }
    }

    /// Whether its length may become zero. Pauses and faults stay long enough to be grabbed.
    const fn may_vanish(&self) -> bool {
        matches!(self.item, TimelineItem::Message(_) | TimelineItem::Step { .. })
    }

    /// The item after the held part is moved by so many microseconds.
    pub fn moved(&self, micros: f64, precision: Precision) -> Change {
        let tick = self.tick(precision);
        let shifted = |at: Instant| {
            let to = (at.micros() as f64 + micros).clamp(0.0, Instant::MAX.micros() as f64);
            snap(Instant::from_micros(to as u64), tick)
        };
        let end = self.start + self.length;
        let (start, length) = match self.part {
            Part::Body => (shifted(self.start), self.length),
            Part::Start => {
                // One tick before the end, or at the beginning of the run.
                let start = shifted(self.start).min(end - tick);
                (start, end.since(start))
            }
            Part::End => {
                // People read the length of a delay but the end of a pause.
                let end = if self.may_vanish() {
                    self.start + shifted(Instant::ZERO + self.length).since(Instant::ZERO)
                } else {
                    shifted(end).max(self.start + tick)
                };
                (self.start, end.since(self.start))
            }
        };
        Change { start, length, ..self.unchanged() }
    }

    /// The item after the held part is moved by so many ticks with a key.
    pub fn nudged(&self, ticks: i32, precision: Precision) -> Change {
        self.moved(f64::from(ticks) * self.tick(precision).micros() as f64, precision)
    }
}

impl Gesture {
    /// A part of something is pressed at `at`, in pixels along the time axis.
    pub fn press(&mut self, grip: Grip, at: f64) {
        *self = Self::Pressed { grip, at };
    }

    /// The pointer moved to `at`. Returns the item with its new times if they changed.
    pub fn moved(&mut self, at: f64, precision: Precision, scale: &TimeScale) -> Option<Change> {
        let (grip, from, before) = match *self {
            Self::Idle => return None,
            Self::Pressed { at: from, .. } if (at - from).abs() < THRESHOLD => return None,
            Self::Pressed { grip, at: from } => (grip, from, grip.unchanged()),
            Self::Dragging { grip, at: from, change } => (grip, from, change),
        };
        let change = grip.moved(scale.micros_in(at - from), precision);
        *self = Self::Dragging { grip, at: from, change };
        (change != before).then_some(change)
    }

    /// The pointer was released.
    pub fn release(&mut self) -> Ended {
        match std::mem::take(self) {
            Self::Idle => Ended::Nothing,
            Self::Pressed { grip, .. } => Ended::Click(grip),
            Self::Dragging { change, .. } => Ended::Drag(change),
        }
    }

    /// The gesture was cancelled: by Escape, or because the browser took the pointer.
    pub fn cancel(&mut self) -> Ended {
        match std::mem::take(self) {
            Self::Idle => Ended::Nothing,
            Self::Pressed { grip, .. } => Ended::Click(grip),
            Self::Dragging { grip, .. } => Ended::Cancel(grip.unchanged()),
        }
    }

    /// What is held.
    pub const fn grip(&self) -> Option<&Grip> {
        match self {
            Self::Idle => None,
            Self::Pressed { grip, .. } | Self::Dragging { grip, .. } => Some(grip),
        }
    }

    /// The item being dragged, with its new times.
    pub const fn change(&self) -> Option<&Change> {
        match self {
            Self::Dragging { change, .. } => Some(change),
            _ => None,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    use crate::view::px;
    use leaseline::time::TimeRange;

    fn seconds(tenths: u64) -> Instant {
        Instant::from_micros(tenths * 100_000)
    }

    fn scale() -> TimeScale {
        TimeScale::new(TimeRange::new(seconds(0), seconds(220)), px(132), px(880))
    }

    /// The flagship's pause: from 4.2 s, 11 s long; 40 px are one second.
    fn grip(part: Part) -> Grip {
        let item = TimelineItem::Pause { process: ProcessId(0), place: 0 };
        let (start, length) = (seconds(42), Duration::from_seconds(11));
        Grip { item, part, start, length, tick: usual_tick(seconds(220)) }
    }

    fn drag(part: Part, pixels: f64, precision: Precision) -> Change {
        let mut gesture = Gesture::default();
        gesture.press(grip(part), 500.0);
        gesture.moved(500.0 + pixels, precision, &scale());
        match gesture.release() {
            Ended::Drag(change) => change,
            other => panic!("{other:?}"),
        }
    }

    #[test]
    fn a_trembling_press_is_a_click() {
        let mut gesture = Gesture::default();
        gesture.press(grip(Part::Body), 500.0);
        assert_eq!(gesture.moved(502.0, Precision::Normal, &scale()), None);
        assert_eq!(gesture.release(), Ended::Click(grip(Part::Body)));
        assert_eq!(gesture, Gesture::Idle);
    }

    #[test]
    fn the_end_moves_and_the_beginning_stays() {
        let change = drag(Part::End, -200.0, Precision::Normal);
        assert_eq!((change.start, change.length), (seconds(42), Duration::from_seconds(6)));
    }

    #[test]
    fn the_beginning_moves_and_the_end_stays() {
        let change = drag(Part::Start, 40.0, Precision::Normal);
        assert_eq!((change.start, change.length), (seconds(52), Duration::from_seconds(10)));
    }

    #[test]
    fn the_block_moves_and_keeps_its_length() {
        let change = drag(Part::Body, 81.0, Precision::Normal);
        assert_eq!((change.start, change.length), (seconds(62), Duration::from_seconds(11)));
        assert_eq!(drag(Part::Body, -999.0, Precision::Normal).start, Instant::ZERO);
    }

    #[test]
    fn the_ends_never_cross() {
        let tick = Duration::from_millis(100);
        assert_eq!(drag(Part::End, -900.0, Precision::Normal).length, tick);
        let change = drag(Part::Start, 900.0, Precision::Normal);
        assert_eq!((change.start, change.length), (seconds(151), tick));
    }

    #[test]
    fn a_message_can_lose_all_of_its_delay_and_a_pause_keeps_a_tick() {
        let item = TimelineItem::Step { process: ProcessId(0), step: StepNo(2) };
        let grip = Grip { item, ..grip(Part::End) };
        assert_eq!(grip.moved(-1e9, Precision::Normal).length, Duration::ZERO);
    }

    #[test]
    fn modifiers_make_the_ticks_finer_and_coarser() {
        let micros = |change: Change| change.length.micros();
        assert_eq!(micros(drag(Part::End, 11.0, Precision::Fine)), 11_280_000);
        assert_eq!(micros(drag(Part::End, 11.0, Precision::Normal)), 11_300_000);
        assert_eq!(micros(drag(Part::End, 51.0, Precision::Coarse)), 11_800_000, "ends at 16 s");
    }

    #[test]
    fn a_pause_begins_just_after_a_check_if_it_begins_near_one() {
        let millis = |millis: u64| Instant::from_micros(millis * 1000);
        let change = |at| Change { start: millis(at), ..grip(Part::Body).unchanged() };
        let checks = [millis(252), millis(900)];
        let begins = |at| change(at).drawn_to(Part::Body, &checks).start;
        assert_eq!([240, 260, 270].map(begins), [252, 252, 270].map(millis));
        let longer = change(260).drawn_to(Part::Start, &checks);
        assert_eq!(longer.length, Duration::from_millis(11_008), "its end stays");
        assert_eq!(change(260).drawn_to(Part::End, &checks), change(260));
    }

    #[test]
    fn the_end_of_a_scale_says_how_fast_a_clock_is() {
        let whole = Duration::from_seconds(1);
        let end = |speed| ScaleEnd { process: ProcessId(3), speed, whole };
        let percent = |speed, millis| end(speed).percent(Duration::from_millis(millis));
        assert_eq!(percent(Speed::Clock(1), 769), 30);
        assert_eq!(percent(Speed::Clock(1), 1250), -20);
        assert_eq!(percent(Speed::Allowance, 909), 10);
        assert_eq!((percent(Speed::Allowance, 1300), percent(Speed::Allowance, 0)), (0, 50));
    }

    #[test]
    fn a_short_run_has_a_finer_tick() {
        let short = Grip { tick: usual_tick(seconds(21)), ..grip(Part::End) };
        assert_eq!(short.nudged(1, Precision::Normal).length.micros(), 11_010_000);
        assert_eq!(short.nudged(1, Precision::Coarse).length.micros(), 11_100_000);
    }

    #[test]
    fn the_same_place_again_is_no_news_and_cancelling_puts_back_what_was() {
        let mut gesture = Gesture::default();
        gesture.press(grip(Part::End), 500.0);
        assert!(gesture.moved(540.0, Precision::Normal, &scale()).is_some());
        assert_eq!(gesture.moved(540.4, Precision::Normal, &scale()), None);
        assert_eq!(gesture.cancel(), Ended::Cancel(grip(Part::End).unchanged()));
    }

    #[test]
    fn keys_move_by_ticks() {
        assert_eq!(grip(Part::Body).nudged(-1, Precision::Normal).start, seconds(41));
        assert_eq!(grip(Part::End).nudged(1, Precision::Coarse).length.micros(), 11_800_000);
    }
}
