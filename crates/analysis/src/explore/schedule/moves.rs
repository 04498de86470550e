//! Moves: the injected faults that make up a schedule.
//!
//! The search describes a fault with process IDs and runs it directly on a compiled plan (see
//! `injector`). Only a schedule that is shown to the user is written back into a scenario, with
//! names in place of the IDs.

use leaseline_engine::model::service::{MANUAL_FAULTS, ROUTINE_FAULTS};
use leaseline_engine::scenario::{Cut, Fault, Pause, PauseStart, Scenario, Transfer, step_names};
use leaseline_engine::sim::id::{ProcessId, StepId};
use leaseline_engine::sim::protocol::MessageName;
use leaseline_engine::sim::time::{Duration, Instant, Offset};
use leaseline_engine::trace::RunInfo;

/// One injected fault. Every move can be expressed as an edit of the scenario.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Move {
    /// Changes one of the scenario's own pauses from `original` to `duration`. `index` counts only
    /// that process's pauses.
    Resize { process: ProcessId, index: u16, original: Duration, duration: Duration },
    /// Pauses a client or replica.
    Pause { process: ProcessId, start: Start, duration: Duration },
    /// Delays a message.
    Delay { message: MessageName, by: Duration },
    /// Drops a message.
    Drop { message: MessageName },
    /// Delivers a message twice.
    Duplicate { message: MessageName, after: Duration },
    /// Crashes a client or replica, and optionally restarts it.
    Crash { process: ProcessId, at: Instant, restart_after: Option<Duration> },
    /// Injects a system-specific fault into a lock service node.
    Service {
        /// The fault's keyword.
        fault: &'static str,
        node: ProcessId,
        at: Instant,
        duration: Option<Duration>,
        /// The size of the jump, if the fault steps the node's clock.
        by: Option<Offset>,
    },
    /// Cuts the link between two processes.
    Cut { between: [ProcessId; 2], at: Instant, duration: Duration },
    /// Cuts a replica off from its peers. Clients can still reach it.
    Isolate { replica: ProcessId, at: Instant, duration: Duration },
    /// Pauses a replica and stops its clock.
    Suspend { replica: ProcessId, at: Instant, duration: Duration },
    /// Changes a replica's clock rate, in parts per million relative to true time. `original` is
    /// the scenario's own rate.
    Drift { replica: ProcessId, original: i32, rate_ppm: i32 },
    /// Slows a link down for the rest of the run.
    SlowLink { between: [ProcessId; 2], at: Instant, one_way: Duration },
    /// Restarts a resource, which forgets its fence.
    ForgetFence { resource: ProcessId, at: Instant },
    /// Transfers leadership.
    Transfer { at: Instant, from: ProcessId, to: ProcessId },
}

/// The start of an injected pause.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Start {
    /// At an instant, after everything that is due then.
    At(Instant),
    /// Between this step and the next, even if both are due at one instant.
    After(StepId),
}

/// A move and the time at which it takes effect.
#[derive(Clone, Copy, Debug)]
pub(crate) struct TimedMove {
    pub(crate) mv: Move,
    pub(crate) from: Instant,
}

impl Move {
    /// Returns the size of the change to the scenario. Drift counts as the time gained or lost per
    /// second, so one part per million is one microsecond.
    pub(crate) fn magnitude(&self) -> Duration {
        let duration = self.duration().unwrap_or_default().micros();
        Duration::from_micros(match *self {
            Self::Resize { original, .. } => original.micros().abs_diff(duration),
            Self::Service { by: Some(by), .. } => duration + by.micros().unsigned_abs(),
            Self::Drift { original, rate_ppm, .. } => original.abs_diff(rate_ppm).into(),
            _ => duration,
        })
    }

    /// Ranks how unusual the fault is in production. Zero is an everyday event.
    pub(crate) fn rarity(&self) -> u8 {
        match self {
            Self::Resize { .. }
            | Self::Pause { .. }
            | Self::Delay { .. }
            | Self::Drop { .. }
            | Self::Cut { .. }
            | Self::SlowLink { .. }
            | Self::Isolate { .. } => 0,
            Self::Duplicate { .. } | Self::Crash { .. } | Self::Transfer { .. } => 1,
            Self::Suspend { .. } | Self::Drift { .. } => 2,
            Self::Service { fault, .. } if ROUTINE_FAULTS.contains(fault) => 2,
            Self::Service { fault, .. } if MANUAL_FAULTS.contains(fault) => 4,
            Self::Service { .. } | Self::ForgetFence { .. } => 3,
        }
    }

    /// Returns how long the fault lasts or delays, or `None` if the move has no duration.
    pub(crate) fn duration(&self) -> Option<Duration> {
        match *self {
            Self::Resize { duration, .. }
            | Self::Pause { duration, .. }
            | Self::Delay { by: duration, .. }
            | Self::Duplicate { after: duration, .. }
            | Self::Cut { duration, .. }
            | Self::SlowLink { one_way: duration, .. }
            | Self::Isolate { duration, .. }
            | Self::Suspend { duration, .. } => Some(duration),
            Self::Crash { restart_after: duration, .. } | Self::Service { duration, .. } => {
                duration
            }
            Self::Drop { .. }
            | Self::Drift { .. }
            | Self::ForgetFence { .. }
            | Self::Transfer { .. } => None,
        }
    }

    /// Sets the duration in microseconds, if the move can have one.
    pub(crate) fn with_duration(mut self, micros: u64) -> Self {
        let new = Duration::from_micros(micros);
        match &mut self {
            Self::Resize { duration, .. }
            | Self::Pause { duration, .. }
            | Self::Delay { by: duration, .. }
            | Self::Duplicate { after: duration, .. }
            | Self::Cut { duration, .. }
            | Self::SlowLink { one_way: duration, .. }
            | Self::Isolate { duration, .. }
            | Self::Suspend { duration, .. } => *duration = new,
            Self::Crash { restart_after: duration, .. } | Self::Service { duration, .. } => {
                *duration = Some(new)
            }
            Self::Drop { .. }
            | Self::Drift { .. }
            | Self::ForgetFence { .. }
            | Self::Transfer { .. } => {}
        }
        self
    }

    /// Writes the move into a scenario.
    pub(crate) fn apply_to(&self, scenario: &mut Scenario, run_info: &RunInfo) {
        let name = |process| run_info.name(process).into();
        let message_name = |message: MessageName| message.format(run_info.name(message.client));
        let faults = &mut scenario.faults;
        match *self {
            Self::Resize { process, index, duration, .. } => {
                if let Some(pauses) = scenario.pauses_mut(process.index()) {
                    pauses[usize::from(index)].duration = duration;
                }
            }
            Self::Pause { process, start, duration } => {
                let start = match start {
                    Start::At(at) => PauseStart::At(at),
                    // Moves are meant to follow only steps that have a name. An empty name would
                    // make the scenario fail validation.
                    Start::After(step) => {
                        let names = step_names(&scenario.clients[process.index()]);
                        let name = names.into_iter().nth(step.index()).flatten();
                        PauseStart::After(name.unwrap_or_default())
                    }
                };
                add_pause(scenario, process, Pause { start, duration, ..Pause::default() });
            }
            Self::Suspend { replica, at, duration } => {
                let start = PauseStart::At(at);
                let pause = Pause { start, duration, stops_clock: Some(true), ..Pause::default() };
                add_pause(scenario, replica, pause);
            }
            Self::Delay { message, by } => {
                faults.push(Fault::Delay { message: message_name(message), by, label: None })
            }
            Self::Drop { message } => {
                faults.push(Fault::Drop { message: message_name(message), label: None })
            }
            Self::Duplicate { message, after } => {
                faults.push(Fault::Duplicate {
                    message: message_name(message),
                    after,
                    label: None,
                });
            }
            Self::Crash { process, at, restart_after } => {
                faults.push(Fault::Crash {
                    process: name(process),
                    restart_after,
                    at,
                    label: None,
                });
            }
            Self::Service { fault, node, at, duration, by } => {
                // A service with a single node needs no name for it.
                let node = (run_info.node_count > 1).then(|| name(node));
                faults.push(Fault::Service {
                    fault: fault.to_owned(),
                    node,
                    at,
                    duration,
                    by,
                    label: None,
                });
            }
            Self::Cut { at, duration, .. } | Self::Isolate { at, duration, .. } => {
                for link in cut_links(self, run_info) {
                    let cut = Cut::Between(link.map(name));
                    faults.push(Fault::Partition {
                        cut,
                        at,
                        duration: Some(duration),
                        label: None,
                    });
                }
            }
            Self::SlowLink { between, at, one_way } => {
                faults.push(Fault::Slow {
                    between: between.map(name),
                    one_way,
                    at,
                    duration: None,
                    label: None,
                });
            }
            Self::ForgetFence { resource, at } => {
                faults.push(Fault::ForgetFence { resource: name(resource), at, label: None })
            }
            Self::Drift { replica, rate_ppm, .. } => {
                if let Some(group) = &mut scenario.group {
                    // Replicas are numbered after the clients.
                    let index = replica.index() - run_info.client_count;
                    group.replicas[index].clock.rate_ppm = Some(rate_ppm);
                }
            }
            Self::Transfer { at, from, to } => {
                if let Some(group) = &mut scenario.group {
                    group.transfers.push(Transfer { at, from: name(from), to: name(to) });
                }
            }
        }
    }
}

/// Returns the links that a move cuts.
pub(crate) fn cut_links(mv: &Move, run_info: &RunInfo) -> Vec<[ProcessId; 2]> {
    match *mv {
        Move::Cut { between, .. } => vec![between],
        Move::Isolate { replica, .. } => {
            run_info.nodes().filter(|peer| *peer != replica).map(|peer| [replica, peer]).collect()
        }
        _ => Vec::new(),
    }
}

/// Appends a pause to those of a client, node or replica.
fn add_pause(scenario: &mut Scenario, process: ProcessId, pause: Pause) {
    if let Some(pauses) = scenario.pauses_mut(process.index()) {
        pauses.push(pause);
    }
}
