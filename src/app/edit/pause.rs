//! Edits of one pause.

use crate::app::edit::{Refused, gone};
use leaseline::kernel::Thread;
use leaseline::scenario::{Pause, PauseCause, PauseStart, Scenario};
use leaseline::time::{Duration, HORIZON, Instant, TimeRange};

/// The shortest pause or fault that the page makes: a shorter one could not be dragged.
pub(crate) const MIN_PAUSE: Duration = Duration::from_millis(10);

/// Identifies a pause of a scenario.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct PauseRef {
    /// The number of its process in a run: a client's place in the scenario, or that of a node behind
    /// all clients.
    pub client: usize,
    /// The pause's place in the client's list, from 0.
    pub place: usize,
}

/// What is changed about a pause.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum PauseEdit {
    /// Starts at this instant; the length stays. It no longer follows a step.
    Move(Instant),
    /// Lasts this long. If it follows a step, it still does.
    Length(Duration),
    /// Covers this interval. It no longer follows a step.
    Range(TimeRange),
    /// Starts after a step, given by its label or its kind and number.
    Pin(String),
    /// Has this cause. Only `cpu-throttle` keeps its slices.
    Cause(PauseCause),
    /// Freezes this part of the process.
    Scope(Thread),
    /// Whether it stops the monotonic clock; none: depends on the cause.
    StopsClock(Option<bool>),
}

impl PauseRef {
    pub(crate) fn find(self, scenario: &mut Scenario) -> Result<&mut Pause, Refused> {
        let pauses = scenario.pauses_mut(self.client);
        pauses.and_then(|pauses| pauses.get_mut(self.place)).ok_or_else(|| gone("pause"))
    }

    /// The pause, if it exists.
    pub(crate) fn get(self, scenario: &Scenario) -> Option<&Pause> {
        scenario.pauses(self.client).get(self.place)
    }
}

impl PauseEdit {
    pub(crate) fn apply(&self, pause: &mut Pause) {
        match self {
            Self::Move(at) => pause.start = PauseStart::At(in_horizon(*at)),
            Self::Length(length) => pause.length = long_enough(*length),
            Self::Range(range) => {
                pause.start = PauseStart::At(in_horizon(range.from));
                pause.length = long_enough(range.length());
            }
            Self::Pin(step) => pause.start = PauseStart::After(step.clone()),
            Self::Cause(cause) => {
                pause.cause = Some(*cause);
                if *cause != PauseCause::CpuThrottle {
                    (pause.run, pause.stall) = (None, None);
                }
            }
            Self::Scope(scope) => pause.scope = (*scope != Thread::Any).then_some(*scope),
            Self::StopsClock(stops) => pause.stops_clock = *stops,
        }
    }
}

/// A new pause: a garbage collection.
fn default_pause(at: Instant, length: Duration) -> Pause {
    Pause {
        start: PauseStart::At(at),
        length,
        cause: Some(PauseCause::Gc),
        scope: None,
        stops_clock: None,
        run: None,
        stall: None,
    }
}

/// A new pause that is long enough to matter in a scenario.
pub(crate) fn new_pause(scenario: &Scenario, at: Instant) -> Pause {
    let length = match &scenario.group {
        // After that, the others may elect somebody else.
        Some(group) => group.election_timeout.unwrap_or(Duration::from_seconds(1)),
        None => Duration::from_seconds(2),
    };
    default_pause(at, length)
}

pub(super) fn in_horizon(at: Instant) -> Instant {
    at.min(Instant::ZERO + HORIZON)
}

pub(super) fn long_enough(length: Duration) -> Duration {
    length.clamp(MIN_PAUSE, HORIZON)
}

#[cfg(test)]
mod tests {
    use super::*;

    const fn seconds(n: u64) -> Instant {
        Instant::from_micros(n * 1_000_000)
    }

    fn eleven_seconds() -> Pause {
        default_pause(seconds(4), Duration::from_seconds(11))
    }

    #[test]
    fn moving_keeps_the_length_and_resizing_keeps_the_start() {
        let mut pause = eleven_seconds();
        PauseEdit::Move(seconds(2)).apply(&mut pause);
        assert_eq!(pause, default_pause(seconds(2), Duration::from_seconds(11)));
        PauseEdit::Length(Duration::from_seconds(3)).apply(&mut pause);
        assert_eq!(pause, default_pause(seconds(2), Duration::from_seconds(3)));
    }

    #[test]
    fn a_pause_stays_big_enough_to_be_taken_hold_of() {
        let mut pause = eleven_seconds();
        PauseEdit::Range(TimeRange::new(seconds(5), seconds(5))).apply(&mut pause);
        assert_eq!(pause.length, MIN_PAUSE);
    }

    #[test]
    fn moving_a_pinned_pause_takes_the_pin_out_and_resizing_does_not() {
        let mut pause = eleven_seconds();
        PauseEdit::Pin("check".to_owned()).apply(&mut pause);
        PauseEdit::Length(Duration::from_seconds(3)).apply(&mut pause);
        assert_eq!(pause.start, PauseStart::After("check".to_owned()));
        PauseEdit::Move(seconds(1)).apply(&mut pause);
        assert_eq!(pause.start, PauseStart::At(seconds(1)));
    }

    #[test]
    fn another_cause_forgets_the_slices_of_a_throttled_process() {
        let mut pause = eleven_seconds();
        PauseEdit::Cause(PauseCause::CpuThrottle).apply(&mut pause);
        (pause.run, pause.stall) = (Some(MIN_PAUSE), Some(MIN_PAUSE));
        PauseEdit::Cause(PauseCause::Swap).apply(&mut pause);
        assert_eq!((pause.run, pause.stall), (None, None));
    }

    #[test]
    fn the_whole_process_is_written_as_no_scope_at_all() {
        let mut pause = eleven_seconds();
        PauseEdit::Scope(Thread::Worker).apply(&mut pause);
        assert_eq!(pause.scope, Some(Thread::Worker));
        PauseEdit::Scope(Thread::Any).apply(&mut pause);
        assert_eq!(pause.scope, None);
    }
}
