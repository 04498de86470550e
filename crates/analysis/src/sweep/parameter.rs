//! The values of a scenario that a sweep can vary.
//!
//! Each of them is one end of a *span* on the time axis: a pause, a fault, the extra time that a
//! message takes, or a lease. Moving that end to a *position* sets the value.

use serde::{Deserialize, Serialize};

use leaseline_engine::scenario::{Changes, Fault, Names, PauseStart, Scenario};
use leaseline_engine::sim::id::ProcessId;
use leaseline_engine::sim::kernel::Label;
use leaseline_engine::sim::protocol::MessageName;
use leaseline_engine::sim::time::{Duration, Instant, TimeRange};
use leaseline_engine::trace::RunInfo;

/// A value of a scenario that has a place on the time axis.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Parameter {
    /// The timing of a pause.
    Pause {
        /// The index of the paused process. Clients come first, then nodes.
        process: usize,
        /// The index among that process's pauses.
        index: usize,
        /// The part that moves.
        edge: Edge,
    },
    /// The timing of a fault that has one, such as a crash.
    Fault {
        /// The index in the scenario's faults.
        index: usize,
        /// The part that moves.
        edge: Edge,
    },
    /// The arrival of a message. Create it with [`Parameter::delay`].
    Delay {
        /// The message's name, packed into one number.
        label: u64,
    },
    /// The start of a client.
    Start {
        /// The client's index.
        client: usize,
    },
    /// The end of a client's lease. This is the lock service's TTL, unless the client has its own.
    Ttl {
        /// The client's index.
        client: usize,
    },
}

/// The part of a pause or fault that moves.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Edge {
    /// The start. The end stays where it is.
    Start,
    /// The end. The start stays where it is.
    End,
    /// The start, and the end along with it.
    Both,
}

impl Parameter {
    /// Returns the parameter for the arrival of a message.
    pub fn delay(message: MessageName) -> Self {
        Self::Delay { label: message.label().0 }
    }

    /// Returns the message of a [`Parameter::Delay`].
    pub fn message(self) -> Option<MessageName> {
        let Self::Delay { label } = self else { return None };
        Some(MessageName::from_label(Label(label)))
    }

    /// Returns the process that a question about the parameter names, as in "If A wakes here".
    pub fn subject(self, run_info: &RunInfo) -> Option<ProcessId> {
        match self {
            Self::Pause { process, .. } | Self::Start { client: process } => {
                Some(ProcessId(process as u8))
            }
            Self::Fault { index, .. } => {
                run_info.faults.iter().rfind(|it| it.index == index)?.crashed
            }
            Self::Delay { .. } => self.message().map(|name| name.client),
            Self::Ttl { .. } => None,
        }
    }

    /// Returns the parameter's position in a scenario, or `None` if it has none there. `origin` is
    /// the start of its span, which matters only if the value is a duration.
    pub(super) fn position(self, scenario: &Scenario, origin: Instant) -> Option<Instant> {
        match self {
            Self::Pause { process, index, edge } => {
                let pause = scenario.pauses(process).get(index)?;
                match edge {
                    Edge::End => Some(origin + pause.duration),
                    // A pause that follows a step has the place that it had in the run.
                    Edge::Start | Edge::Both => pause.start.at().or(Some(origin)),
                }
            }
            Self::Fault { index, edge } => {
                let time = scenario.faults.get(index)?.time()?;
                match edge {
                    Edge::End => Some(time.start + time.duration?),
                    Edge::Start | Edge::Both => Some(time.start),
                }
            }
            Self::Delay { .. } => {
                let delays = scenario.faults.iter().filter_map(|it| self.delay_in(scenario, it));
                Some(delays.fold(origin, |arrival, delay| arrival + delay))
            }
            Self::Start { client } => {
                Some(scenario.clients.get(client)?.starts.unwrap_or_default())
            }
            Self::Ttl { client } => {
                let own_ttl = scenario.clients.get(client)?.lease.ttl;
                Some(origin + own_ttl.unwrap_or(scenario.service.effective_ttl()).duration()?)
            }
        }
    }

    /// Returns a copy of the scenario in which the parameter is at `position`, or `None` if the
    /// scenario lacks the parameter or rejects the value. `span` is the original one.
    pub(super) fn set(
        self,
        original: &Scenario,
        span: TimeRange,
        position: Instant,
    ) -> Option<Scenario> {
        let mut scenario = original.clone();
        let length = position.since(span.from);
        let length_to_end = span.to.since(position);
        match self {
            Self::Pause { process, index, edge } => {
                let pause = scenario.pauses_mut(process)?.get_mut(index)?;
                match edge {
                    Edge::Start => pause.duration = length_to_end,
                    Edge::End => pause.duration = length,
                    Edge::Both => {}
                }
                if edge != Edge::End {
                    pause.start = PauseStart::At(position);
                }
            }
            Self::Fault { index, edge } => {
                let fault = scenario.faults.get_mut(index)?;
                let mut time = fault.time()?;
                match edge {
                    Edge::Start => time.duration = Some(length_to_end),
                    Edge::End => time.duration = Some(length),
                    Edge::Both => {}
                }
                if edge != Edge::End {
                    time.start = position;
                }
                fault.set_time(time);
            }
            Self::Delay { .. } => {
                let name = self.message()?;
                let message = name.format(&original.clients.get(name.client.index())?.name);
                scenario.faults.retain(|fault| self.delay_in(original, fault).is_none());
                if length > Duration::ZERO {
                    scenario.faults.push(Fault::Delay { message, by: length, label: None });
                }
            }
            Self::Start { client } => scenario.clients.get_mut(client)?.starts = Some(position),
            Self::Ttl { client } => {
                let pointer = match original.clients.get(client)?.lease.ttl {
                    Some(_) => &format!("/clients/{client}/lease/ttl"),
                    None => "/service/ttl",
                };
                scenario =
                    Changes::single(pointer, length.to_string().into()).apply(original).ok()?;
                // If a preset has its own setting for the TTL, change that setting instead.
                scenario.fold_into_preset(original);
            }
        }
        Some(scenario)
    }

    /// Returns the delay that a fault adds to this parameter's message, if it adds any.
    fn delay_in(self, scenario: &Scenario, fault: &Fault) -> Option<Duration> {
        let Fault::Delay { message, by, .. } = fault else { return None };
        (Names::new(scenario).message(message).ok() == self.message()).then_some(*by)
    }
}
