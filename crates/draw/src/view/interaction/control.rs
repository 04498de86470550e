//! Controls that bind a position on the time axis to a value in the scenario.
//!
//! A [`Slider`] names the value and its limits. After the lanes are drawn, each slider gets a
//! [`Knob`] at the event that the value determines, such as the end of a lease for the TTL. The
//! knob converts pointer positions and key presses back into values.

use leaseline_engine::Run;
use leaseline_engine::sim::id::{ProcessId, StepId};
use leaseline_engine::sim::protocol::{GrantEnd, MessageName};
use leaseline_engine::sim::time::{Duration, Instant, Offset, TimeRange};
use leaseline_engine::trace::describe::{self, short_duration};

use crate::view::geometry::px::{Area, Point, Px};
use crate::view::geometry::scale::TimeScale;
use crate::view::geometry::shape::Shape;
use crate::view::interaction::gesture::{Precision, TimelineItem};

/// The value of a lease that never expires, or of keys that are kept forever.
pub const ENDLESS: i64 = i64::MAX;

/// The value of a [`Target::Fence`] that only writes raise.
pub(crate) const FENCE_ON_WRITES: i64 = 0;
/// The value of a [`Target::Fence`] that reads raise too.
pub(crate) const FENCE_ON_READS: i64 = 1;

const MILLION: i64 = 1_000_000;

/// The meaning of a slider's value. Values are in microseconds unless stated otherwise.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Target {
    /// The start of a pause or fault.
    Start(TimelineItem),
    /// The duration of a pause or fault.
    Length(TimelineItem),
    /// The extra delay of a message.
    Delay(MessageName),
    /// The duration of the work that precedes a client's step.
    WorkBefore(ProcessId, StepId),
    /// The TTL of a client's lease.
    Ttl(ProcessId),
    /// A client's renewal interval.
    Renewal(ProcessId),
    /// The safety margin of a client's deadline.
    Margin(ProcessId),
    /// The signed size of the step that a client's wall clock takes at an instant.
    ClockStep(ProcessId, Instant),
    /// The drift of a replica's clock, in parts per million.
    ClockRate(ProcessId),
    /// The drift that a leader's lease allows for, in parts per million.
    Allowance,
    /// The time for which a resource remembers idempotency keys.
    Retention(ProcessId),
    /// Whether reads raise a resource's fence (1) or only writes do (0).
    Fence(ProcessId),
}

/// A value of the scenario that can be dragged.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Slider {
    /// The JSON Pointer to the value.
    pub pointer: String,
    /// The accessible name.
    pub name: String,
    /// The meaning and unit of the numbers.
    pub target: Target,
    /// The current value, or [`ENDLESS`].
    pub value: i64,
    /// The lowest value.
    pub min: i64,
    /// The highest value. `None` allows values up to the end of the visible range.
    pub max: Option<i64>,
    /// The positive interval to which values snap.
    pub step: i64,
    /// A second duration that shrinks as this one grows.
    pub complement: Option<Complement>,
}

/// A duration that makes up the difference between a slider's value and a fixed sum.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Complement {
    /// The JSON Pointer of the duration.
    pub pointer: String,
    /// The sum of the duration and the slider's value, in microseconds.
    pub sum: i64,
}

/// The prominence of knobs.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Emphasis {
    /// Small knobs, which show their values on hover and leave the layout unchanged.
    #[default]
    Quiet,
    /// Large knobs with labels. They stay in view regardless of their values.
    Strong,
    /// Like [`Self::Strong`], with an invitation to drag.
    Inviting,
}

/// A slider's handle in a scene.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Knob {
    /// The value that the knob edits.
    pub slider: Slider,
    /// The process on whose lane the knob sits.
    pub process: ProcessId,
    /// The visible instant that follows the pointer during a drag.
    pub at: Instant,
    /// The middle of the knob.
    pub center: Point,
    pub(crate) emphasis: Emphasis,
    pub(crate) shapes: Vec<Shape>,
    /// The visible part.
    pub(crate) body: Area,
    /// The areas that take a press: the knob with a margin, and any block that it moves.
    pub(crate) targets: Vec<Area>,
    /// The tooltip that shows the value of a quiet knob.
    pub tooltip: Vec<Shape>,
    pub(crate) motion: Motion,
    /// The range of the time axis.
    pub(crate) visible: TimeRange,
}

/// The limits and the current value of a slider.
#[derive(Clone, Copy)]
pub(crate) struct SliderValues<T> {
    pub min: T,
    pub now: T,
    pub max: T,
}

/// The relation between a knob's position and its value.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Motion {
    /// The value is the time since an origin, which is given in microseconds.
    Since(i64),
    /// The value is the time that remains until an instant.
    Until(Instant),
    /// The value changes by the distance from `origin`, not counting the `pauses`, which are
    /// disjoint.
    RunningTime { origin: Instant, pauses: Vec<TimeRange> },
    /// The value is a clock rate. A higher rate shortens the range in proportion.
    Rate(TimeRange),
    /// The value is [`FENCE_ON_READS`] before an instant and [`FENCE_ON_WRITES`] from then on.
    Threshold(Instant),
}

pub(crate) fn micros(at: Instant) -> i64 {
    at.micros() as i64
}

impl Slider {
    /// Returns whether the far end of the slider is [`ENDLESS`].
    pub const fn can_be_endless(&self) -> bool {
        matches!(self.target, Target::Ttl(_) | Target::Retention(_)) && self.max.is_none()
    }

    /// Returns the value as a scenario file spells it, or `None` if the file omits the key.
    pub fn file_value(&self) -> Option<String> {
        Some(match (self.target, self.value) {
            (Target::Retention(_), ENDLESS) => return None,
            (_, ENDLESS) => "never".to_owned(),
            (Target::ClockRate(_) | Target::Allowance, ppm) => ppm.to_string(),
            (Target::Fence(_), FENCE_ON_WRITES) => "writes".to_owned(),
            (Target::Fence(_), _) => "reads-and-writes".to_owned(),
            (_, value) => Offset::from_micros(value).to_string(),
        })
    }

    /// Describes the value in a few words, such as "30% fast".
    pub fn text(&self) -> String {
        let time = short_duration(Duration::from_micros(self.value.unsigned_abs()));
        let percent = describe::percent(self.value.unsigned_abs() as u32);
        match (self.target, self.value) {
            (Target::Start(_), _) => format!("at {time}"),
            (Target::Length(_), _) => format!("for {time}"),
            (Target::Delay(_), 0) => "no delay".to_owned(),
            (Target::Delay(_), _) => format!("delayed {time}"),
            (Target::WorkBefore(..), _) => format!("after {time} of work"),
            (Target::Ttl(_), ENDLESS) => "never expires".to_owned(),
            (Target::Ttl(_), _) => format!("TTL {time}"),
            (Target::Renewal(_), _) => format!("renews every {time}"),
            (Target::Margin(_), 0) => "deadline at expiry".to_owned(),
            (Target::Margin(_), _) => format!("deadline {time} early"),
            (Target::ClockStep(..) | Target::ClockRate(_), 0) => "clock on time".to_owned(),
            (Target::ClockStep(..), by) => jump_text(Offset::from_micros(by)),
            (Target::ClockRate(_), ..0) => format!("{percent}% slow"),
            (Target::ClockRate(_), _) => format!("{percent}% fast"),
            (Target::Allowance, _) => format!("covers {percent}% drift"),
            (Target::Retention(_), ENDLESS) => "kept forever".to_owned(),
            (Target::Retention(_), _) => format!("kept {time}"),
            (Target::Fence(_), FENCE_ON_WRITES) => "rises on writes".to_owned(),
            (Target::Fence(_), _) => "rises on reads too".to_owned(),
        }
    }

    /// Returns the slider with `value` rounded to a step and kept within the limits.
    #[must_use]
    pub fn snapped(&self, value: i64, precision: Precision) -> Self {
        let step = self.step(precision);
        let value = value.saturating_add(step / 2).div_euclid(step) * step;
        self.with_value(value.min(self.max.unwrap_or(ENDLESS)).max(self.min))
    }

    fn with_value(&self, value: i64) -> Self {
        Self { value, ..self.clone() }
    }

    /// Returns the snapping interval. A fence has only two values, so its interval never changes.
    fn step(&self, precision: Precision) -> i64 {
        match precision {
            _ if matches!(self.target, Target::Fence(_)) => 1,
            Precision::Fine => (self.step / 10).max(1),
            Precision::Normal => self.step,
            Precision::Coarse => self.step * 10,
        }
    }
}

impl Knob {
    /// Returns 1 if moving the knob to a later time raises the value, and -1 otherwise.
    pub const fn direction(&self) -> i64 {
        match self.motion {
            Motion::Since(_) | Motion::RunningTime { .. } => 1,
            Motion::Until(_) | Motion::Rate(_) | Motion::Threshold(_) => -1,
        }
    }

    /// Returns whether a point is on the knob itself.
    pub fn is_at(&self, point: Point) -> bool {
        self.body.nearest_point(point) == point
    }

    /// Returns the slider after the knob was dragged by a signed distance.
    pub fn dragged(&self, distance: Px, precision: Precision, scale: &TimeScale) -> Slider {
        let x = scale.x_from_instant(self.at) + distance;
        let slider = self.moved_to(scale.instant_from_x(x.get()), precision);
        // The nearest step may lie in the other direction.
        let change = slider.value.cmp(&self.slider.value) as i64;
        let is_along = change * self.direction() * i64::from(distance.tenths()) > 0;
        if is_along { slider } else { self.slider.clone() }
    }

    /// Returns the slider after the knob was put at an instant.
    pub fn moved_to(&self, at: Instant, precision: Precision) -> Slider {
        let Self { slider, visible, .. } = self;
        // The last hundredth of the axis counts as its end, so that a finger can reach the end.
        if slider.can_be_endless() && at >= visible.to - visible.duration().divided_by(100) {
            return slider.with_value(ENDLESS);
        }
        // A lesson sets its own step size, because finer values could defeat the purpose of a task.
        let precision =
            if self.emphasis == Emphasis::Quiet { precision } else { Precision::Normal };
        slider.snapped(self.value_at(at.clamp(visible.from, visible.to)), precision)
    }

    /// Returns the slider after its value was raised by a signed number of steps.
    pub fn stepped(&self, steps: i64) -> Slider {
        let slider = &self.slider;
        let max = self.max();
        let value = self.finite_value().saturating_add(steps.saturating_mul(slider.step));
        if value > max && slider.can_be_endless() {
            return slider.with_value(ENDLESS);
        }
        // The limits themselves need not be multiples of the step.
        if value <= slider.min {
            slider.with_value(slider.min)
        } else if value >= max {
            slider.with_value(max)
        } else {
            slider.snapped(value, Precision::Normal)
        }
    }

    /// Returns the minimum, the value and the maximum for assistive technology, in millionths of a
    /// second or of a percent.
    pub(crate) fn aria_values(&self) -> SliderValues<i64> {
        let slider = &self.slider;
        let now = self.finite_value();
        let max = self.max() + if slider.can_be_endless() { slider.step } else { 0 };
        let scale = match slider.target {
            // One part per million is 100 millionths of a percent.
            Target::ClockRate(_) | Target::Allowance => 100,
            Target::Fence(_) => MILLION,
            _ => 1,
        };
        SliderValues {
            min: slider.min.min(now) * scale,
            now: now * scale,
            max: max.max(now) * scale,
        }
    }

    /// Returns the value, counting [`ENDLESS`] as one step past the maximum.
    fn finite_value(&self) -> i64 {
        if self.slider.value == ENDLESS { self.max() + self.slider.step } else { self.slider.value }
    }

    /// Returns the highest finite value.
    fn max(&self) -> i64 {
        let Slider { value, min, max, step, .. } = self.slider;
        if let Some(max) = max {
            return max;
        }
        // Allow every step that the axis can show, and the current value even if it is out of view.
        let reach = self.value_at(self.visible.from).max(self.value_at(self.visible.to));
        let current = if value == ENDLESS { min } else { value };
        (reach / step * step).max(current)
    }

    /// Returns the value that would put the knob at an instant.
    fn value_at(&self, at: Instant) -> i64 {
        match &self.motion {
            Motion::Since(origin) => micros(at) - origin,
            Motion::Until(end) => micros(*end) - micros(at),
            Motion::RunningTime { origin, pauses } => {
                // The microseconds from the start of the run in which the client was not paused.
                let running = |until: Instant| {
                    let paused = pauses.iter().map(|pause| until.min(pause.to).since(pause.from));
                    micros(paused.fold(until, |rest, pause| rest - pause))
                };
                self.slider.value + running(at) - running(*origin)
            }
            Motion::Rate(range) => {
                // To end the range in half the time, a clock must run twice as fast. Its speed is
                // a million plus its drift, in parts per million.
                let new_length = at.since(range.from).micros().max(1);
                let speedup = range.duration().micros() as f64 / new_length as f64;
                let speed = MILLION + self.slider.value;
                (speed as f64 * speedup) as i64 - MILLION
            }
            Motion::Threshold(middle) if at < *middle => FENCE_ON_READS,
            Motion::Threshold(_) => FENCE_ON_WRITES,
        }
    }
}

/// Describes a jump of a clock: "clock jumps back 20 s".
pub(crate) fn jump_text(by: Offset) -> String {
    format!("clock jumps {}", describe::clock_step(by))
}

/// Returns the instant from which the knob of a client's `ttl` measures it.
pub(crate) fn lease_countdown_start(
    run: &Run,
    client: ProcessId,
    ttl: Option<Duration>,
) -> Option<Instant> {
    let grant = run.report.history.grants.iter().find(|grant| grant.client == client)?;
    // A shorter lease would expire during the holder's longest pause. Counting from any later renewal
    // would make the knob jump as soon as the lease outlasts that pause.
    let is_released = grant.end_cause() == Some(GrantEnd::Release);
    let pauses = run.report.history.pauses_of(client).map(|pause| pause.range);
    let while_held = pauses
        .filter(|pause| is_released && grant.held.iter().any(|held| held.contains(pause.from)));
    let limit =
        while_held.max_by_key(|pause| pause.duration()).map_or(Instant::MAX, |pause| pause.to);
    let renewal = grant.renewals.iter().rfind(|renewal| renewal.at < limit);
    let last_renewal = renewal.map_or(grant.at, |renewal| renewal.at);
    Some(match grant.expires_at.zip(ttl) {
        Some((expiry, ttl)) if grant.end_cause() == Some(GrantEnd::Expiry) => expiry - ttl,
        _ => last_renewal,
    })
}
