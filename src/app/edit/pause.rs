//! Edits to one pause.
//!
//! A pause either starts at a fixed instant, or is *pinned* to a step and starts when that step
//! ends.

use crate::app::edit::{EditError, not_found};
use leaseline::scenario::{Pause, PauseCause, PauseStart, Scenario};
use leaseline::sim::kernel::Thread;
use leaseline::sim::time::{Duration, HORIZON, Instant, TimeRange};

/// The minimum duration of an edited pause or fault. Anything shorter is too small to drag.
pub(crate) const MIN_PAUSE: Duration = Duration::from_millis(10);

/// Identifies a pause of a scenario.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct PauseRef {
    /// The process index. Clients come first, then nodes.
    pub process: usize,
    /// The index among the process's pauses.
    pub index: usize,
}

/// A change to a pause.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum PauseEdit {
    /// Sets the start and keeps the duration. Unpins the pause.
    Move(Instant),
    /// Sets the duration. A pinned pause stays pinned.
    Duration(Duration),
    /// Sets the start and the end. Unpins the pause.
    Range(TimeRange),
    /// Pins the pause, so that it starts when a step ends. The string is the step's label, or the
    /// step's kind and number.
    Pin(String),
    /// Sets the cause. Any cause but `cpu-throttle` clears the `run` and `stall` durations.
    Cause(PauseCause),
    /// Sets the threads that are paused.
    Scope(Thread),
    /// Sets whether the monotonic clock stops. `None` uses the default for the cause.
    StopsClock(Option<bool>),
}

impl PauseRef {
    pub(crate) fn get_mut(self, scenario: &mut Scenario) -> Result<&mut Pause, EditError> {
        let pauses = scenario.pauses_mut(self.process);
        pauses.and_then(|pauses| pauses.get_mut(self.index)).ok_or_else(|| not_found("pause"))
    }

    pub(super) fn remove(self, scenario: &mut Scenario) -> Result<(), EditError> {
        let pauses = scenario.pauses_mut(self.process).filter(|pauses| self.index < pauses.len());
        pauses.ok_or_else(|| not_found("pause"))?.remove(self.index);
        Ok(())
    }

    /// Returns the pause, if it exists.
    pub(crate) fn get(self, scenario: &Scenario) -> Option<&Pause> {
        scenario.pauses(self.process).get(self.index)
    }
}

impl PauseEdit {
    pub(crate) fn apply(&self, pause: &mut Pause) {
        match self {
            Self::Move(at) => pause.start = PauseStart::At(clamp_instant(*at)),
            Self::Duration(duration) => pause.duration = clamp_duration(*duration),
            Self::Range(range) => {
                pause.start = PauseStart::At(clamp_instant(range.from));
                pause.duration = clamp_duration(range.duration());
            }
            Self::Pin(step) => pause.start = PauseStart::After(step.clone()),
            Self::Cause(cause) => {
                pause.cause = Some(*cause);
                if *cause != PauseCause::CpuThrottle {
                    pause.run = None;
                    pause.stall = None;
                }
            }
            Self::Scope(scope) => pause.scope = (*scope != Thread::Any).then_some(*scope),
            Self::StopsClock(stops) => pause.stops_clock = *stops,
        }
    }
}

pub(super) fn clamp_instant(at: Instant) -> Instant {
    at.min(Instant::ZERO + HORIZON)
}

pub(super) fn clamp_duration(duration: Duration) -> Duration {
    duration.clamp(MIN_PAUSE, HORIZON)
}

#[cfg(test)]
mod tests {
    use super::*;

    const fn seconds(n: u64) -> Instant {
        Instant::from_micros(n * 1_000_000)
    }

    fn default_pause(at: Instant, duration: Duration) -> Pause {
        Pause { start: PauseStart::At(at), duration, ..Pause::default() }
    }

    fn eleven_seconds() -> Pause {
        default_pause(seconds(4), Duration::from_seconds(11))
    }

    #[test]
    fn moving_keeps_the_duration_and_resizing_keeps_the_start() {
        let mut pause = eleven_seconds();
        PauseEdit::Move(seconds(2)).apply(&mut pause);
        assert_eq!(pause, default_pause(seconds(2), Duration::from_seconds(11)));
        PauseEdit::Duration(Duration::from_seconds(3)).apply(&mut pause);
        assert_eq!(pause, default_pause(seconds(2), Duration::from_seconds(3)));
    }

    #[test]
    fn pause_stays_long_enough_to_drag() {
        let mut pause = eleven_seconds();
        PauseEdit::Range(TimeRange::new(seconds(5), seconds(5))).apply(&mut pause);
        assert_eq!(pause.duration, MIN_PAUSE);
    }

    #[test]
    fn moving_unpins_a_pause_but_resizing_does_not() {
        let mut pause = eleven_seconds();
        PauseEdit::Pin("check".to_owned()).apply(&mut pause);
        PauseEdit::Duration(Duration::from_seconds(3)).apply(&mut pause);
        assert_eq!(pause.start, PauseStart::After("check".to_owned()));
        PauseEdit::Move(seconds(1)).apply(&mut pause);
        assert_eq!(pause.start, PauseStart::At(seconds(1)));
    }

    #[test]
    fn changing_the_cause_clears_throttle_slices() {
        let mut pause = eleven_seconds();
        PauseEdit::Cause(PauseCause::CpuThrottle).apply(&mut pause);
        pause.run = Some(MIN_PAUSE);
        pause.stall = Some(MIN_PAUSE);
        PauseEdit::Cause(PauseCause::Swap).apply(&mut pause);
        assert_eq!((pause.run, pause.stall), (None, None));
    }

    #[test]
    fn default_scope_is_omitted() {
        let mut pause = eleven_seconds();
        PauseEdit::Scope(Thread::Worker).apply(&mut pause);
        assert_eq!(pause.scope, Some(Thread::Worker));
        PauseEdit::Scope(Thread::Any).apply(&mut pause);
        assert_eq!(pause.scope, None);
    }
}
