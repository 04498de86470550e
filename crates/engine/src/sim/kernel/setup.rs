//! The kernel's configuration, with names resolved to ids.

use std::ops::RangeInclusive;

use crate::sim::id::ProcessId;
use crate::sim::kernel::Label;
use crate::sim::time::{Duration, Instant, Offset};

/// A thread of a process. The lock service and resources have only [`Thread::Any`].
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Thread {
    /// The whole process, which can run as long as any of its threads can.
    #[default]
    Any,
    /// The thread that runs the program.
    Worker,
    /// The thread that renews the lease.
    Renewer,
}

/// Everything the kernel needs for one run.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Setup {
    /// The end of the run, inclusive.
    pub until: Instant,
    /// The processes, by [`ProcessId`].
    pub processes: Vec<ProcessSetup>,
    /// The latency from process `i` to process `j`, at index `i * processes.len() + j`.
    pub one_way: Vec<Duration>,
    /// The pauses of all processes.
    pub pauses: Vec<PauseSetup>,
    /// The faults that start at a fixed time.
    pub faults: Vec<FaultSetup>,
    /// Faults of individual messages. Must be sorted by label; labels may repeat.
    pub message_faults: Vec<MessageFaultSetup>,
    /// The requests that take several hops, such as writes that a Raft leader forwards.
    pub(crate) relayed: Vec<RelayedRequest>,
}

impl Setup {
    /// Returns the connections that carry messages in either direction between two processes.
    pub(crate) fn connections(&self, a: ProcessId, b: ProcessId) -> Option<&Connections> {
        self.connections_from(a, b).or_else(|| self.connections_from(b, a))
    }

    /// Returns the connections of `client`, if they include one to `peer` or to its host.
    fn connections_from(&self, client: ProcessId, peer: ProcessId) -> Option<&Connections> {
        let server = self.processes[peer.index()].hosted_by.unwrap_or(peer);
        let connections = self.processes[client.index()].connections.as_ref();
        connections.filter(|connections| connections.servers.contains(&server))
    }

    /// Returns whether `client` is told when its connection to `peer` is refused.
    pub(crate) fn fails_fast(&self, client: ProcessId, peer: ProcessId) -> bool {
        self.connections_from(client, peer).is_some_and(|connections| connections.fails_fast)
    }

    /// Returns whether a message's fault applies on the given hop.
    ///
    /// A relayed message keeps its label on every hop, but a fault must affect it only once. A
    /// delay or duplicate therefore applies only on the hop to or from the request's final
    /// destination. A drop applies on any hop, because a dropped message never takes a second one.
    pub(crate) fn fault_applies(&self, label: Label, fault: MessageFault, hop: Hop) -> bool {
        let relayed = self.relayed.iter().find(|request| request.labels.contains(&label));
        fault == MessageFault::Drop
            || relayed.is_none_or(|request| hop.touches(request.destination))
    }
}

/// One direction of the link between two processes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Hop {
    /// The sender.
    pub from: ProcessId,
    /// The recipient.
    pub to: ProcessId,
}

impl Hop {
    /// Returns the opposite direction of the same link.
    #[must_use]
    pub const fn reversed(self) -> Self {
        Self { from: self.to, to: self.from }
    }

    /// Returns this hop and its reverse.
    pub const fn both_ways(self) -> [Self; 2] {
        [self, self.reversed()]
    }

    /// Returns whether `process` is at either end.
    pub fn touches(self, process: ProcessId) -> bool {
        self.from == process || self.to == process
    }
}

/// A request whose messages keep their labels over several hops.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct RelayedRequest {
    /// The labels of all its attempts and their responses.
    pub(crate) labels: RangeInclusive<Label>,
    /// The process at the end of the last hop.
    pub(crate) destination: ProcessId,
}

/// The configuration of one process.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ProcessSetup {
    /// The drift of both clocks in parts per million; positive is fast.
    pub rate_ppm: i32,
    /// The initial offset of the wall clock; positive is ahead.
    pub offset: Offset,
    /// Steps of the wall clock, in order.
    pub clock_steps: Vec<ClockStepSetup>,
    /// The process's host, if any. The host's pauses and crashes also affect the hosted process.
    pub(crate) hosted_by: Option<ProcessId>,
    /// The process's TCP connections. On all other links, a partition loses messages.
    pub(crate) connections: Option<Connections>,
}

/// A scheduled step of a process's wall clock.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ClockStepSetup {
    pub(crate) at: Instant,
    /// The size of the step; positive is forward.
    pub(crate) by: Offset,
}

/// TCP connections from one process to a range of servers, and to the processes that they host.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Connections {
    /// The processes at the other end.
    pub(crate) servers: RangeInclusive<ProcessId>,
    /// The time for which a message is retransmitted if it has a connection of its own. This is
    /// the case without a `shared_timeout`, and whenever the server is down.
    pub(crate) timeout: Duration,
    /// Set if all messages on a link share one persistent connection, and so wait for each other.
    /// It is the time for which that connection retransmits during a partition, before it is
    /// abandoned along with its messages.
    pub(crate) shared_timeout: Option<Duration>,
    /// The labels of a server's unsolicited messages. No request timeout applies to them.
    pub(crate) notifications: RangeInclusive<Label>,
    /// Whether the process is told when a server is down, instead of waiting for it to restart.
    pub(crate) fails_fast: bool,
}

impl Connections {
    /// The time after which Linux gives up on a connection (`tcp_retries2`).
    pub(crate) const KERNEL_TIMEOUT: Duration = Duration::from_seconds(924);
}

/// A pause of one process.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PauseSetup {
    /// The process to pause.
    pub process: ProcessId,
    /// The start, or `None` if the process triggers the pause after a step.
    pub at: Option<Instant>,
    /// The duration in true time.
    pub duration: Duration,
    /// The thread to pause. [`Thread::Any`] pauses all of them.
    pub scope: Thread,
    /// Whether the monotonic clock stops too, as in a suspended VM.
    pub stops_clock: bool,
    /// Whether the pause belongs to the machine, so that it goes on after the process crashes.
    pub survives_crash: bool,
    /// The rhythm of a CPU throttle; `None` for a full pause.
    pub slices: Option<ThrottleSlices>,
}

/// The two durations that alternate while a process is throttled.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ThrottleSlices {
    /// The time that the process runs before each stall.
    pub run: Duration,
    /// The length of each stall.
    pub stall: Duration,
}

/// A fault that starts at a fixed time.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FaultSetup {
    /// The start of the fault.
    pub at: Instant,
    /// The duration, or `None` for the rest of the run.
    pub duration: Option<Duration>,
    /// The effect of the fault.
    pub kind: FaultKind,
}

/// The effect of a timed fault.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum FaultKind {
    /// Partitions the given links, each in one direction only.
    Partition(Vec<Hop>),
    /// Overrides the latency of the given links.
    Slow(
        Vec<Hop>,
        /// The new one-way latency, which may also be lower than the configured one.
        Duration,
    ),
    /// Crashes a process.
    Crash(
        ProcessId,
        /// The downtime before it restarts, or `None` if it stays down. This takes the place of
        /// [`FaultSetup::duration`].
        Option<Duration>,
    ),
    /// Asks a process to exit. If the fault has a duration, the process restarts when that has
    /// passed and it has exited.
    Shutdown(ProcessId),
    /// Pauses a process while its clocks keep running.
    Stall(ProcessId),
    /// Steps a process's wall clock.
    ClockStep(ProcessId, Offset),
    /// Notifies a process, which implements the fault itself.
    Custom(ProcessId),
}

/// A message fault and the message that it affects.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct MessageFaultSetup {
    /// The label of the message.
    pub label: Label,
    /// The effect on the message.
    pub fault: MessageFault,
}

/// A fault that affects one message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MessageFault {
    /// Adds to the latency.
    Delay(Duration),
    /// Loses the message.
    Drop,
    /// Delivers another copy this long after the original.
    Duplicate(Duration),
}
