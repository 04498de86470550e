//! The events that processes record in the trace.

use serde::Serialize;

use crate::sim::id::{FencingToken, GrantId, KeyId, ProcessId, ResourceId, StepId, ValueId};
use crate::sim::protocol::{DenialReason, MessageName, Outcome, RaftNote, Reason, RequestKind};
use crate::sim::setting::keyword_enums;
use crate::sim::time::Instant;

/// An event that a process records about itself.
///
/// For grants, renewals and revivals, the enclosing record's `refers_to` is the expiry, if any.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Note {
    /// A client started a step.
    StepStarted {
        /// The index of the step.
        step: StepId,
        /// The scheduled time. It is earlier than the record's time if a pause delayed the step.
        scheduled_at: Instant,
    },
    /// A client completed its last step. Its process stays alive.
    ProgramEnded,
    /// A client started waiting for the lock.
    WaitStarted,
    /// A client stopped waiting, with or without the lock.
    WaitEnded,
    /// A client started to believe that it holds the lock.
    BeliefStarted {
        /// The grant concerned.
        grant: GrantId,
        /// The fencing token, if the system issues one.
        token: Option<FencingToken>,
    },
    /// A client received the confirmation of a renewal.
    RenewalConfirmed {
        /// The grant concerned.
        grant: GrantId,
    },
    /// A client stopped believing that it holds the lock.
    BeliefEnded {
        /// The grant concerned.
        grant: GrantId,
        /// The reason.
        reason: BeliefEnd,
    },
    /// A client has not heard from the lock service for too long.
    InDoubt {
        /// The grant concerned.
        grant: GrantId,
    },
    /// A client detected the loss of its lease. It may keep working anyway.
    LossDetected {
        /// The grant concerned.
        grant: GrantId,
        /// The evidence for the loss.
        signal: LossSignal,
    },
    /// A client checked its lease.
    Checked {
        /// Whether the client asked the lock service instead of reading its own clock.
        at_service: bool,
        /// Whether the check passed.
        holds: bool,
    },
    /// A client read its cached copy of a resource.
    CacheRead {
        /// The cached resource.
        resource: ResourceId,
        /// The version of the copy.
        version: u32,
    },
    /// A client stopped waiting for the response to a request.
    RequestFailed {
        /// The attempt that failed.
        request: MessageName,
        /// The reason.
        error: RequestError,
        /// Whether the retries are exhausted.
        is_final: bool,
    },
    /// A client's program ended early.
    Exited {
        /// The reason.
        reason: ExitCause,
    },
    /// A client restarted its program after a loss.
    ProgramRestarted,

    /// The service granted the lock.
    Granted {
        /// The grant concerned.
        grant: GrantId,
        /// The requesting client.
        client: ProcessId,
        /// The fencing token, if the system issues one.
        token: Option<FencingToken>,
    },
    /// The service added a waiter.
    Queued {
        /// The requesting client.
        client: ProcessId,
        /// The waiter's future token, if it is already assigned.
        token: Option<FencingToken>,
        /// Whether waiters are served in order instead of racing for the lock.
        is_fifo: bool,
    },
    /// The service removed a waiter.
    Dequeued {
        /// The former waiter.
        client: ProcessId,
    },
    /// The service denied a request.
    Denied {
        /// The requesting client.
        client: ProcessId,
        /// The kind of request.
        request: RequestKind,
        /// The reason.
        reason: DenialReason,
    },
    /// The service renewed a grant.
    Renewed {
        /// The grant concerned.
        grant: GrantId,
    },
    /// A grant ended at the service.
    GrantEnded {
        /// The grant concerned.
        grant: GrantId,
        /// The cause.
        by: GrantEnd,
    },
    /// A grant that had ended became valid again.
    GrantRevived {
        /// The grant concerned.
        grant: GrantId,
    },
    /// The service restarted a grant's TTL without a renewal, for example after a failover.
    TtlReset {
        /// The grant concerned.
        grant: GrantId,
    },
    /// The service denies all lock requests until the record's `refers_to`.
    LockDelayed,
    /// The service responded to a check.
    CheckServed {
        /// The requesting client.
        client: ProcessId,
        /// Whether the client holds the lock.
        holds: bool,
    },

    /// A resource handled a read or write.
    Decided(Decision),
    /// A resource rejects a client from now on.
    FencedOut {
        /// The rejected client.
        client: ProcessId,
    },

    /// An event at a Raft replica.
    Raft(RaftNote),

    /// A client did not send a write, because the read that the write depends on had failed.
    WriteSkipped,
    /// A resource restarted and lost its fence.
    FenceForgotten,
    /// A client's deadline passed, and it began to release the lock before reporting the loss.
    AutoReleaseStarted {
        /// The grant concerned.
        grant: GrantId,
    },
    /// A client's library gave up a grant, because the program worked too long without polling.
    WorkLimitExceeded {
        /// The grant concerned.
        grant: GrantId,
    },
    /// A lock request has to wait for another client's open transaction.
    Blocked {
        /// The requesting client.
        client: ProcessId,
        /// The client that has not committed yet.
        by: ProcessId,
    },
    /// A transaction that had blocked a lock request ended.
    Unblocked,
    /// A client stopped its work because it was asked to shut down. It exits after any release.
    ShutdownStarted,
    /// One of several independent nodes set its own copy of the lock key.
    KeySet {
        /// The requesting client.
        client: ProcessId,
    },
    /// Such a node deleted its key.
    KeyDeleted {
        /// The cause.
        by: GrantEnd,
    },
    /// A client did not send a write, because a condition was false. That counts as finished work.
    WriteNotNeeded {
        /// The number of the write in the program.
        first: u16,
        /// The number of the last write that the client skips along with it.
        last: u16,
        /// What the client had read.
        cause: SkipCause,
    },
    /// A client left out a round of a scheduled job, or the rest of one.
    RoundSkipped {
        /// The number of the round, starting at 1.
        round: u32,
        /// The step at which the client left the round.
        from: StepId,
        /// The first step after the round.
        to: StepId,
        /// The reason.
        cause: RoundSkip,
    },
}

/// The reason that a client skips a round of a scheduled job.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum RoundSkip {
    /// Its `try_acquire` was denied or got no response.
    Denied,
    /// It was paused, down or still busy at the round's tick.
    MissedTick,
    /// It had begun the round before its program started over.
    Restarted,
    /// It lost its lease during the round, or a check of the lease failed.
    LeaseLost,
}

/// The reason that the condition of a write is false.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum SkipCause {
    /// The stock is sold out.
    NoneLeft,
    /// The number would go below zero.
    NotEnough,
    /// The effect has happened.
    AlreadyDone,
}

impl SkipCause {
    /// Returns the clause that follows "B saw that".
    pub const fn clause(self) -> &'static str {
        match self {
            Self::NoneLeft => "none were left",
            Self::NotEnough => "not enough was left",
            Self::AlreadyDone => "the work was already done",
        }
    }

    /// Returns two words for a drawing or a line of code.
    pub const fn label(self) -> &'static str {
        match self {
            Self::NoneLeft => "none left",
            Self::NotEnough => "not enough",
            Self::AlreadyDone => "already done",
        }
    }
}

/// A resource's decision about one read or write.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Decision {
    /// The name of the request.
    pub request: MessageName,
    /// Whether the operation is a write.
    pub is_write: bool,
    /// The client that issued the operation.
    pub client: ProcessId,
    /// The client's latest grant when it sent the request.
    pub grant: Option<GrantId>,
    /// The fencing token in the request.
    pub token: Option<FencingToken>,
    /// The value to write. Meaningless for a read.
    pub value: ValueId,
    /// The idempotency key in the request.
    pub key: Option<KeyId>,
    /// The version in the response. Each accepted write increments the version.
    pub version: u32,
    /// Whether the writer's last lock request was denied or timed out.
    pub lock_denied: bool,
    /// For a read-modify-write, the version that was read, or 0 if the program has no read.
    pub computed_from: Option<u32>,
    /// The result.
    pub outcome: Outcome,
    /// The reason, if the operation was rejected.
    pub(crate) reason: Option<Reason>,
    /// The token that the resource compared against before the operation.
    pub highest_before: FencingToken,
    /// The token that the resource compares against after the operation.
    pub highest_after: FencingToken,
}

/// The reason that a client stopped believing in a grant.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum BeliefEnd {
    /// The client sent a release.
    Released,
    /// The client reacted to a loss.
    Lost(LossSignal),
    /// The program ended early.
    Exited,
    /// The process crashed.
    Crashed,
    /// The client received another grant.
    Replaced,
}

/// The evidence from which a client concluded that it had lost its lease.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum LossSignal {
    /// A renewal was denied.
    RenewalDenied,
    /// A check at the lock service failed.
    CheckFailed,
    /// A release was denied.
    ReleaseDenied,
    /// A resource rejected a read or write because the client was not the current holder.
    WriteRejected,
    /// The client's deadline passed.
    Deadline,
    /// The lock service was silent for too long.
    Silence,
    /// The lock service sent a notification.
    Event,
    /// The client's watch on the lock failed.
    WatchFailed,
    /// The client polled after its library had given up the lock at the work limit.
    WorkLimit,
    /// The lock service closed the connection.
    Disconnected,
    /// The client polled after the lock service had revoked its grant.
    Revoked,
}

impl LossSignal {
    /// Returns whether the client only assumes the loss, so that its lease may still be valid.
    pub const fn is_guess(self) -> bool {
        matches!(self, Self::Deadline | Self::Silence | Self::WatchFailed | Self::Disconnected)
    }
}

/// The reason that a request got no response.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum RequestError {
    /// The request timed out. The receiver may have handled it.
    TimedOut,
    /// The server was down, so it did not handle the request.
    ConnectionRefused,
}

/// The reason that a program ended early.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum ExitCause {
    /// The program reached an `exit` step.
    Step,
    /// A `check` step failed.
    CheckFailed,
    /// A `try_acquire` step failed, or an `acquire` step ended with an error.
    NotGranted,
    /// An `acquire` step reached its time limit, or failed after a timeout.
    GaveUp,
    /// A write was rejected.
    WriteRejected,
    /// The lease was lost.
    Loss,
    /// The read that a write depends on failed.
    ReadFailed,
    /// The lock service reported that the work is already done.
    NoWork,
    /// The process was asked to shut down.
    Shutdown,
}

keyword_enums! {
    /// The reason that a grant ended at the lock service.
    pub enum GrantEnd {
        /// The lease or session expired.
        Expiry = "expiry",
        /// A client released the lock.
        Release = "release",
        /// The same identity acquired the lock again.
        Reacquired = "reacquired",
        /// Another client took over the lock, or a renewal in `overwrite` mode replaced the grant.
        Takeover = "takeover",
        /// An administrator revoked the grant.
        AdminRelease = "admin-release",
        /// The service lost the lock record.
        Evicted = "evict",
        /// The lock record was deleted, together with its token counter.
        RecordDeleted = "delete-record",
        /// The service lost its state in a crash or failover.
        StateLost = "state-lost",
        /// The holder's connection closed.
        Disconnected = "disconnected",
        /// The server closed the holder's connection, because the holder had sent nothing.
        IdleTimeout = "idle-timeout",
        /// The holder's library released the lock at the work limit. The lock service sees an
        /// ordinary release, so only the history has this cause.
        WorkLimit = "work-limit",
        /// The holder gave up the lock, because the lock service had assigned it to a waiter.
        Rebalance = "rebalance",
    }
}
