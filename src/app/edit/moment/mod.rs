//! Edits that set the time of an event, typically to a time from a log.

#[cfg(test)]
mod tests;

use crate::app::describe;
use crate::app::edit::group::move_transfer;
use crate::app::edit::selection::Selection;
use crate::app::edit::tab::process_name;
use crate::app::edit::{EditError, FaultEdit, PauseEdit, PauseRef, not_found};
use leaseline_engine::scenario::{FirstClient, PauseStart, Timestamp};
use leaseline_engine::sim::time::{Duration, HORIZON, Instant, TimeRange};
use leaseline_engine::{Run, Scenario};

/// The least time for which an extended run continues after the moved event.
const MIN_TAIL: Duration = Duration::from_seconds(2);

/// An instant as the user typed it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum TypedTime {
    /// The time since the start of the run.
    Elapsed(Instant),
    /// A time of day, as in a log.
    Timestamp(Timestamp),
}

impl TypedTime {
    /// Parses a number of seconds, a duration with units, or a timestamp.
    pub(crate) fn parse(text: &str) -> Option<Self> {
        match describe::parse_duration_input(text) {
            Ok(elapsed) => (elapsed <= HORIZON).then(|| Self::Elapsed(Instant::ZERO + elapsed)),
            Err(_) => Timestamp::parse(text.trim()).map(Self::Timestamp),
        }
    }
}

/// An event whose time can be typed. Clients, faults and transfers are given by index.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Moment {
    Start(Period),
    End(Period),
    ClientStart(usize),
    /// The start of a leader transfer.
    Transfer(usize),
}

/// A part of a scenario that has a start and an end.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Period {
    Pause(PauseRef),
    Fault(usize),
}

impl Moment {
    /// Returns the time of the event in the scenario's run, or `None` if it never happens.
    pub(crate) fn time(self, scenario: &Scenario, run: &Run) -> Option<Instant> {
        match self {
            Self::Start(period) => period.start(scenario, run),
            Self::End(period) => Some(period.start(scenario, run)? + period.duration(scenario)?),
            Self::ClientStart(client) => {
                Some(scenario.clients.get(client)?.starts.unwrap_or_default())
            }
            Self::Transfer(index) => Some(Selection::Transfer(index).transfer(scenario)?.at),
        }
    }

    /// Moves the event to `time`, or explains why it cannot happen then.
    pub(super) fn set(self, scenario: &mut Scenario, time: TypedTime) -> Result<(), EditError> {
        let mut run = scenario.run()?;
        let at = match time {
            TypedTime::Elapsed(at) => at,
            TypedTime::Timestamp(timestamp) => {
                // If the scenario has no start time yet, the event stays where it is and gets this
                // time of day.
                let anchor = self.time(scenario, &run).unwrap_or(run.plan.until());
                let first_client = match self {
                    Self::ClientStart(_) => FirstClient::KeepsTimeOfDay,
                    _ => FirstClient::MovesWithStart,
                };
                let at = scenario.place_timestamp(timestamp, anchor, first_client)?;
                // Placing the timestamp may have moved the start of the run.
                run = scenario.run()?;
                at
            }
        };

        let current = self.time(scenario, &run);
        if current == Some(at) {
            return Ok(());
        }
        // A run without `until` already lasts beyond every event except the end of a fault.
        if scenario.until.is_some() || matches!(self, Self::End(Period::Fault(_))) {
            extend_run(scenario, run.plan.until(), current, at);
        }

        match self {
            Self::Start(period) => {
                // A log gives both ends of a period, and the end may have been typed first. A
                // timestamp therefore keeps the end, whereas an elapsed time keeps the duration.
                let is_from_log = matches!(time, TypedTime::Timestamp(_));
                let end = Self::End(period).time(scenario, &run);
                let kept_end = end.filter(|end| is_from_log && at < *end);
                period.set(scenario, at, kept_end)?;
            }
            Self::End(period) => period.set_end(scenario, &run, at)?,
            Self::ClientStart(client) => {
                let client = scenario.clients.get_mut(client).ok_or_else(|| not_found("client"))?;
                client.starts = Some(at);
            }
            Self::Transfer(index) => move_transfer(index, at).apply(scenario)?,
        }
        Ok(())
    }

    /// Describes the event and its time in one sentence.
    pub(super) fn describe(self, scenario: &Scenario, time: TypedTime) -> String {
        let name = |process| process_name(scenario, process);
        let noun = |period| match period {
            Period::Pause(pause) => format!("{}'s pause", name(pause.process)),
            Period::Fault(_) => "The fault".to_owned(),
        };
        let event = match self {
            Self::Start(period) => format!("{} starts", noun(period)),
            Self::End(period) => format!("{} ends", noun(period)),
            Self::ClientStart(client) => format!("{} starts", name(client)),
            Self::Transfer(_) => "The transfer starts".to_owned(),
        };
        match time {
            TypedTime::Elapsed(at) => format!("{event} at {}.", scenario.time_format().instant(at)),
            TypedTime::Timestamp(timestamp) => format!("{event} at {timestamp}."),
        }
    }
}

/// Keeps the consequences of an event in the run when the event moves from `old` to `new`. If the
/// move uses up more than half of the remaining time, the end of the run, `until`, moves along.
fn extend_run(scenario: &mut Scenario, until: Instant, old: Option<Instant>, new: Instant) {
    // The part of the run that follows the event.
    let tail = match old {
        Some(old) if old < until => until.since(old),
        _ => MIN_TAIL,
    };
    if new + tail.divided_by(2) > until {
        let new_until = new + tail.max(MIN_TAIL);
        scenario.until = Some(new_until.min(Instant::ZERO + HORIZON));
    }
}

impl Period {
    fn start(self, scenario: &Scenario, run: &Run) -> Option<Instant> {
        match self {
            Self::Fault(index) => Some(scenario.faults.get(index)?.time()?.start),
            // A pause that is pinned to a step has a start time only in the run.
            Self::Pause(pause) => pause.get(scenario)?.start.at().or_else(|| pause.start_in(run)),
        }
    }

    fn duration(self, scenario: &Scenario) -> Option<Duration> {
        match self {
            Self::Fault(index) => scenario.faults.get(index)?.time()?.duration,
            Self::Pause(pause) => Some(pause.get(scenario)?.duration),
        }
    }

    /// Sets the start and the end. Without an `end`, the period keeps its duration.
    fn set(
        self,
        scenario: &mut Scenario,
        start: Instant,
        end: Option<Instant>,
    ) -> Result<(), EditError> {
        let range = end.map(|end| TimeRange::new(start, end));
        match self {
            Self::Fault(index) => {
                range.map_or(FaultEdit::Move(start), FaultEdit::Range).apply(scenario, index)
            }
            Self::Pause(pause) => {
                let pause = pause.get_mut(scenario)?;
                let duration = range.map_or(pause.duration, TimeRange::duration);
                PauseEdit::Range(PauseStart::At(start), duration).apply(pause);
                Ok(())
            }
        }
    }

    /// Sets the end. If that is not after the start, the whole period moves.
    fn set_end(self, scenario: &mut Scenario, run: &Run, end: Instant) -> Result<(), EditError> {
        let Some(start) = self.start(scenario, run).filter(|start| *start < end) else {
            let duration = self.duration(scenario).unwrap_or_default();
            return self.set(scenario, end - duration, Some(end));
        };
        match self {
            Self::Fault(_) => self.set(scenario, start, Some(end)),
            // Setting only the duration keeps a pause pinned to its step.
            Self::Pause(pause) => {
                PauseEdit::Duration(end.since(start)).apply(pause.get_mut(scenario)?);
                Ok(())
            }
        }
    }
}
