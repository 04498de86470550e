//! Edits to one pause.
//!
//! A pause either starts at a fixed instant, or is *pinned* to a step and starts when that step
//! ends.

use crate::app::describe::{self, TimeFormat};
use crate::app::edit::{EditError, not_found};
use leaseline_engine::Run;
use leaseline_engine::scenario::{Pause, PauseCause, PauseStart, Scenario};
use leaseline_engine::sim::kernel::Thread;
use leaseline_engine::sim::time::{Duration, HORIZON, Instant, TimeRange};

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
    /// Sets the start and keeps the duration.
    Move(PauseStart),
    /// Sets the duration. A pinned pause stays pinned.
    Duration(Duration),
    /// Sets the start and the duration.
    Range(PauseStart, Duration),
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

    /// Makes the pause the last one of another process, with a new start.
    pub(super) fn move_to(
        self,
        scenario: &mut Scenario,
        process: usize,
        start: PauseStart,
    ) -> Result<(), EditError> {
        let mut pause = self.get_mut(scenario)?.clone();
        PauseEdit::Move(start).apply(&mut pause);
        self.remove(scenario)?;
        scenario.pauses_mut(process).ok_or_else(|| not_found("process"))?.push(pause);
        Ok(())
    }

    /// Joins the pause with those that overlap it in `run` and differ only in their times. Returns
    /// the joined pause, or `None` if there are no others.
    pub(crate) fn merge(self, scenario: &mut Scenario, run: &Run) -> Option<Self> {
        let own = self.get(scenario)?;
        let is_alike = |other: &Pause| {
            let timeless = |pause: &Pause| Pause {
                start: PauseStart::default(),
                duration: Duration::ZERO,
                cause: pause.cause.or(Some(PauseCause::Gc)),
                ..pause.clone()
            };
            timeless(own) == timeless(other)
        };
        let own_range = self.range(scenario, run)?;
        let mut joined = own_range;
        let mut members = Vec::new();
        let mut earliest = self.index;
        for (index, other) in scenario.pauses(self.process).iter().enumerate() {
            let Some(range) = Self { index, ..self }.range(scenario, run) else { continue };
            if is_alike(other) && range.from < own_range.to && own_range.from < range.to {
                if range.from < joined.from {
                    earliest = index;
                }
                joined = TimeRange::new(joined.from.min(range.from), joined.to.max(range.to));
                members.push(index);
            }
        }

        let (&index, absorbed) = members.split_first().filter(|_| members.len() > 1)?;
        let pauses = scenario.pauses_mut(self.process)?;
        // If the earliest pause is pinned to a step, so is the joined one.
        pauses[index] = Pause { duration: joined.duration(), ..pauses[earliest].clone() };
        for other in absorbed.iter().rev() {
            pauses.remove(*other);
        }
        Some(Self { index, ..self })
    }

    /// Returns when the pause starts in a run, if it does.
    pub(super) fn start_in(self, run: &Run) -> Option<Instant> {
        let first = run.report.history.pauses.iter().find(|span| {
            let info = &run.plan.run_info.pauses[usize::from(span.pause)];
            info.process.index() == self.process && info.index == self.index
        });
        first.map(|span| span.range.from)
    }

    /// Returns the time that the pause covers, or `None` if it never starts.
    fn range(self, scenario: &Scenario, run: &Run) -> Option<TimeRange> {
        let start = self.start_in(run)?;
        Some(TimeRange::new(start, start + self.get(scenario)?.duration))
    }

    /// Returns the pause, if it exists.
    pub(crate) fn get(self, scenario: &Scenario) -> Option<&Pause> {
        scenario.pauses(self.process).get(self.index)
    }
}

impl PauseEdit {
    pub(crate) fn apply(&self, pause: &mut Pause) {
        match self {
            Self::Move(PauseStart::At(at)) => pause.start = PauseStart::At(clamp_instant(*at)),
            Self::Move(start) => pause.start = start.clone(),
            Self::Duration(duration) => pause.duration = clamp_duration(*duration),
            Self::Range(start, duration) => {
                Self::Move(start.clone()).apply(pause);
                Self::Duration(*duration).apply(pause);
            }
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

/// Describes a pause edit as a verb phrase for the status line.
pub(super) fn describe_pause_edit(edit: &PauseEdit, time: TimeFormat) -> String {
    let starts = |start: &PauseStart| match start {
        PauseStart::At(at) => format!("starts at {}", time.instant(*at)),
        PauseStart::After(step) => format!("starts after {step}"),
    };
    let lasts = |duration: &Duration| format!("lasts {}", describe::duration(*duration));
    match edit {
        PauseEdit::Move(start) => starts(start),
        PauseEdit::Duration(duration) => lasts(duration),
        PauseEdit::Range(start, duration) => format!("{} and {}", starts(start), lasts(duration)),
        PauseEdit::Cause(new_cause) => format!("has a new cause: {}", describe::cause(*new_cause)),
        PauseEdit::Scope(new_scope) => format!("has a new scope: {}", describe::scope(*new_scope)),
        PauseEdit::StopsClock(None) => "may stop the clock, depending on its cause".to_owned(),
        PauseEdit::StopsClock(Some(true)) => "stops the clock".to_owned(),
        PauseEdit::StopsClock(Some(false)) => "lets the clock run".to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::app::command::Command;
    use crate::app::edit::Edit;
    use crate::app::edit::selection::Selection;
    use crate::app::edit::tool::Tool;
    use crate::app::state::{App, page};
    use serde_json::{Value, json};

    fn eleven_seconds() -> Pause {
        Pause { duration: Duration::from_seconds(11), ..Pause::default() }
    }

    #[test]
    fn pause_stays_long_enough_to_drag() {
        let mut pause = eleven_seconds();
        PauseEdit::Range(PauseStart::default(), Duration::ZERO).apply(&mut pause);
        assert_eq!(pause.duration, MIN_PAUSE);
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

    const SECOND_PAUSE: PauseRef = PauseRef { process: 0, index: 1 };

    /// Opens a client that has `first` and a pause of 4 s, and drags the latter to 3 s.
    fn drag_across(first: Value) -> App {
        let pauses = json!([first, { "at": "10s", "for": "4s" }]);
        let client = json!({ "name": "A", "steps": [{ "work": "1s" }], "pauses": pauses });
        let mut app = page("two-deposits");
        app.apply(Command::Load(json!({ "leaseline": 1, "clients": [client] }).to_string()));
        let edit = PauseEdit::Move(PauseStart::At(Instant::from_micros(3_000_000)));
        app.apply(Command::Drag(Edit::Pause(SECOND_PAUSE, edit)));
        assert_eq!(app.scenario().pauses(0).len(), 2, "nothing merges before the release");
        app.apply(Command::Commit);
        app
    }

    #[test]
    fn pauses_merge_in_the_undo_step_of_the_drag() {
        let mut app = drag_across(json!({ "after": "work", "for": "4s" }));
        let [merged] = app.scenario().pauses(0) else { panic!("expected one pause") };
        assert_eq!(merged.start, PauseStart::After("work".to_owned()));
        assert_eq!(merged.duration, Duration::from_seconds(6));
        app.apply(Command::Undo);
        assert_eq!(app.scenario().pauses(0)[1].start.at(), Some(Instant::from_micros(10_000_000)));
    }

    #[test]
    fn pauses_that_differ_in_more_than_their_times_stay_apart() {
        let app = drag_across(json!({ "at": "1s", "for": "4s", "cause": "vm-migration" }));
        assert_eq!(app.scenario().pauses(0).len(), 2);
    }

    #[test]
    fn choosing_a_tool_closes_the_popover_of_a_pause() {
        let mut app = page("two-deposits");
        app.apply(Command::Select(Some(Selection::Pause(PauseRef { process: 0, index: 0 }))));
        app.apply(Command::SetTool(Tool::Write));
        assert_eq!(app.selection(), None);
    }
}
