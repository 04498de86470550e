//! The reasons in a run's report, as values that carry their evidence.
//!
//! [`cause`](crate::analysis::cause) finds them and puts them into words afterward.
//! `leaseline_verify::reasons` tests each kind against the trace or a rerun.

use crate::check::{FindingId, Verdict};
use crate::sim::id::{GrantId, ProcessId, RecordId};
use crate::sim::kernel::Hop;
use crate::sim::protocol::{GrantEnd, MessageName};
use crate::sim::time::{Duration, Instant};
use crate::trace::WriteStep;

/// A record and its time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Event {
    pub record: RecordId,
    pub at: Instant,
}

/// The event with which a client got the lock, or a replica became the leader.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Succession {
    pub process: ProcessId,
    pub event: Event,
}

/// What a fault met. It is true of the run whether or not the fault mattered.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Circumstance {
    /// The fault starts after the end of the run.
    AfterEnd,
    /// The message that it targets was never sent.
    NeverSent(MessageName),
    /// No message was on these links during the fault.
    UnusedLinks(Vec<Hop>),
    /// A partition lost the message that was `sent`. `retry` is the next attempt of the same request.
    Lost { name: MessageName, sent: Event, retry: Option<Event> },
    /// The client was running no step when the fault started.
    Idle { client: ProcessId, state: IdleState },
    /// The replica was the leader when the fault started, and `next` led after it.
    Leader { replica: ProcessId, next: Option<Succession> },
    /// The replica was not the leader when the fault started.
    Follower(ProcessId),
    /// No grant of this client, or of any client, was active during the fault.
    NotHeld(Option<ProcessId>),
    /// The fault met the client's `grant`, or a write under it.
    Holder { client: ProcessId, grant: GrantId, fate: HolderFate },
}

/// The state of a client that is running no step.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum IdleState {
    NotStarted,
    Waiting,
    Finished,
    Quit,
    Down,
}

/// What became of a grant that a fault met, or of the next write under it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum HolderFate {
    /// The holder went down, and this was the next grant.
    Replaced(Option<Succession>),
    /// The holder sent this renewal during its pause, and the grant outlasted the pause.
    KeptAlive { renewal: RecordId },
    /// The last write under the grant arrived before the fault.
    HadWritten { write: RecordId },
    /// The grant ended without a release. `fresh_read` is the holder's first read of the resource
    /// that it then wrote without harm, if that read was sent after the fault.
    Ended { cause: GrantEnd, end: Event, fresh_read: Option<RecordId> },
    /// The holder concluded during the fault that it had lost the lease.
    GaveUp(RecordId),
    /// The write arrived after the grant's `end`.
    LateWrite { write: Event, end: Event },
    /// The write arrived before `expiry`, and the grant had never ended.
    TimelyWrite { write: Event, expiry: Instant },
    /// The write arrived after the grant had outlived an expiry without ever ending.
    OutlivedTtl { write: RecordId },
}

/// The most important difference between a run and its rerun without one fault.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Consequence {
    /// Only the run with the fault does harm.
    CausedHarm(FindingId),
    /// Only the rerun does harm.
    PreventedHarm(FindingId),
    /// Both runs do harm, but not the same.
    OtherHarm,
    /// A write's status is `actual` in the run and `otherwise` in the rerun.
    Write { write: WriteStep, actual: WriteStatus, otherwise: WriteStatus },
    /// Only the run with the fault is degraded, by this finding.
    Hindrance(FindingId),
    /// A write is accepted more often in the run (`is_caused`) or in the rerun.
    Repeat { write: WriteStep, is_caused: bool },
    /// The writes have the same outcomes, but this one first arrives later or sooner.
    Timing { write: WriteStep, by: Duration, is_later: bool },
    /// The writes are the same, but the rerun has this other verdict.
    OtherVerdict(Verdict),
    /// The verdict is the same, and so are the outcome and the first arrival of each write.
    Nothing,
}

/// What became of a write step. If it was delivered several times, the greatest status counts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum WriteStatus {
    Missing,
    InTime,
    Deduplicated,
    Late,
    Rejected,
    Harmful,
}

/// The evidence for a [`Cause`](super::Cause).
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Proof {
    /// In the entry of `Run::contrasts` at this index, the run without the cause has fewer or shorter
    /// findings of this kind, counting only those about `client` if it is set.
    Rerun { finding: FindingId, client: Option<ProcessId>, contrast: usize },
    /// The trace shows a flaw in the program that made this `write`.
    Flaw { flaw: Flaw, write: RecordId },
}

/// A flaw in a program.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Flaw {
    /// The write was sent under no grant.
    NoLock,
    /// The client had released the grant before it sent the write.
    EarlyRelease,
    /// The client's last read of the resource came before the grant.
    EarlyRead,
    /// Another client's write has the same effect, even without faults.
    SameWork { rival: ProcessId },
}
