//! Moves: the single disturbances of which schedules are made. Each is an edit of the scenario in
//! its own format.

use crate::explore::GroupMove;
use crate::id::{ProcessId, StepNo};
use crate::protocol::MessageName;
use crate::scenario::{Fault, Pause, PauseStart, Scenario, step_names};
use crate::time::{Duration, Instant, Offset};
use crate::trace::RunInfo;

/// One way in which a schedule differs from the scenario.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Move {
    /// One of the scenario's own pauses, by its place in its process's list, lasts so long instead.
    Resize { process: ProcessId, place: u16, was: Duration, length: Duration },
    /// A client or a replica is paused once more.
    Pause { process: ProcessId, start: Start, length: Duration },
    /// A message takes longer.
    Delay { message: MessageName, by: Duration },
    /// A message is lost.
    Drop { message: MessageName },
    /// A message arrives a second time.
    Duplicate { message: MessageName, after: Duration },
    /// A client or a replica crashes, and perhaps comes back.
    Crash { process: ProcessId, at: Instant, restart_after: Option<Duration> },
    /// Something happens to a node of the lock service.
    Service {
        fault: &'static str,
        node: ProcessId,
        at: Instant,
        length: Option<Duration>,
        by: Option<Offset>,
    },
    /// Something happens to a group of replicas.
    Group(GroupMove),
}

/// When an additional pause begins.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Start {
    /// At an instant, after everything that is due then.
    At(Instant),
    /// Between this step and the next, even if both are due at one instant.
    After(StepNo),
}

impl Move {
    /// The time that it adds to the scenario, or takes away.
    pub fn added(&self) -> Duration {
        match *self {
            Self::Resize { was, length, .. } => {
                Duration::from_micros(was.micros().abs_diff(length.micros()))
            }
            Self::Pause { length, .. } => length,
            Self::Delay { by, .. } => by,
            Self::Duplicate { after, .. } => after,
            Self::Crash { restart_after, .. } => restart_after.unwrap_or_default(),
            Self::Service { length, by, .. } => {
                let by = by.map_or(0, |by| by.micros().unsigned_abs());
                length.unwrap_or_default() + Duration::from_micros(by)
            }
            Self::Group(one) => one.added(),
            Self::Drop { .. } => Duration::ZERO,
        }
    }

    /// The same move with another length.
    pub(super) fn lasting(self, micros: u64) -> Self {
        let new = Duration::from_micros(micros);
        match self {
            Self::Resize { process, place, was, .. } => {
                Self::Resize { process, place, was, length: new }
            }
            Self::Pause { process, start, .. } => Self::Pause { process, start, length: new },
            Self::Delay { message, .. } => Self::Delay { message, by: new },
            Self::Duplicate { message, .. } => Self::Duplicate { message, after: new },
            Self::Crash { process, at, .. } => {
                Self::Crash { process, at, restart_after: Some(new) }
            }
            Self::Group(one) => Self::Group(one.lasting(new)),
            Self::Service { fault, node, at, by, .. } => {
                Self::Service { fault, node, at, length: Some(new), by }
            }
            Self::Drop { .. } => self,
        }
    }

    /// Its length, where it has one.
    pub(super) fn length(&self) -> Option<Duration> {
        match *self {
            Self::Resize { length, .. } | Self::Pause { length, .. } => Some(length),
            Self::Delay { by, .. } => Some(by),
            Self::Duplicate { after, .. } => Some(after),
            Self::Crash { restart_after, .. } => restart_after,
            Self::Service { length, .. } => length,
            Self::Group(one) => one.length(),
            Self::Drop { .. } => None,
        }
    }

    /// Makes the same change to a scenario.
    pub(super) fn edit(&self, scenario: &mut Scenario, run_info: &RunInfo) {
        let message_name = |name: MessageName| name.text(run_info.name(name.client));
        let fault = match *self {
            Self::Resize { process, place, length, .. } => {
                if let Some(pauses) = scenario.pauses_mut(process.index()) {
                    pauses[usize::from(place)].length = length;
                }
                return;
            }
            Self::Pause { process, start, length } => {
                let start = match start {
                    Start::At(at) => PauseStart::At(at),
                    // A step without a name is never paused after: see `families`.
                    Start::After(step) => {
                        let names = step_names(&scenario.clients[process.index()]);
                        let name = names.into_iter().nth(step.index()).flatten();
                        PauseStart::After(name.unwrap_or_default())
                    }
                };
                let pause = Pause { start, length, ..Pause::default() };
                scenario
                    .pauses_mut(process.index())
                    .into_iter()
                    .for_each(|it| it.push(pause.clone()));
                return;
            }
            Self::Group(one) => {
                one.edit(scenario, run_info);
                return;
            }
            Self::Delay { message, by } => Fault::Delay { message: message_name(message), by },
            Self::Drop { message } => Fault::Drop { message: message_name(message) },
            Self::Duplicate { message, after } => {
                Fault::Duplicate { message: message_name(message), after }
            }
            Self::Crash { process, at, restart_after } => {
                Fault::Crash { process: run_info.name(process).into(), restart_after, at }
            }
            Self::Service { fault, node, at, length, by } => Fault::Service {
                fault: fault.to_owned(),
                node: (run_info.n_nodes > 1).then(|| run_info.name(node).into()),
                at,
                length,
                by,
            },
        };
        scenario.faults.push(fault);
    }
}
