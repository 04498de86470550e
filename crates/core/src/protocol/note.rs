//! What processes leave in the trace about themselves.

use crate::id::{FencingToken, GrantNo, KeyId, ProcessId, ResourceNo, StepNo, ValueId};
use crate::protocol::{MessageName, Outcome, RaftNote, Reason, Refusal, RequestKind};
use crate::setting::word_enums;
use crate::time::Instant;

/// One thing a process says happened to it. The record around it says who and when; for grants,
/// renewals and revivals the record's `refers_to` is the instant of expiry (none: never).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Note {
    /// Client: a step of the program began. `due` is earlier than the record where a pause
    /// held it up.
    StepBegan { step: StepNo, due: Instant },
    /// Client: the program's last step is over; the client lives on.
    ProgramEnded,
    /// Client: it wants the lock and does not have it.
    WaitBegan,
    /// Client: it no longer wants it (granted, or given up).
    WaitEnded,
    /// Client: it heard that it was granted and believes so.
    Believed { grant: GrantNo, token: Option<FencingToken> },
    /// Client: it heard that its lease was renewed.
    RenewalHeard { grant: GrantNo },
    /// Client: it no longer believes.
    BeliefEnded { grant: GrantNo, why: BeliefEnd },
    /// Client: it has heard nothing for so long that it is no longer sure of its lease.
    Doubted { grant: GrantNo },
    /// Client: it learned that its lease is gone. It may work on anyway.
    LossLearned { grant: GrantNo, how: LossSign },
    /// Client: it looked whether it still holds the lease.
    Checked { at_service: bool, holds: bool },
    /// Client: it read its own copy instead of asking the resource. `version` is that of the copy.
    OwnCopyRead { resource: ResourceNo, version: u32 },
    /// Client: a request got no answer in time. `last`: it will not be tried again.
    TimedOut { request: MessageName, last: bool },
    /// Client: the program ended before its last step.
    Exited { why: ExitCause },
    /// Client: after a loss, the program begins again.
    ProgramRestarted,

    /// Lock service: granted.
    Granted { grant: GrantNo, client: ProcessId, token: Option<FencingToken> },
    /// Lock service: a client waits for the lock; with the token that it will have, if it has one
    /// already. `in_line`: it gets the lock before those who ask later. Otherwise all who wait are
    /// told when it is free.
    Queued { client: ProcessId, token: Option<FencingToken>, in_line: bool },
    /// Lock service: a client that waited is no longer there.
    Unqueued { client: ProcessId },
    /// Lock service: said no.
    Refused { client: ProcessId, request: RequestKind, why: Refusal },
    /// Lock service: extended a grant.
    Renewed { grant: GrantNo },
    /// Lock service: a grant is over.
    GrantEnded { grant: GrantNo, by: GrantEnd },
    /// Lock service: a grant that was over holds again.
    GrantRevived { grant: GrantNo },
    /// Lock service: a grant has its whole time again, though its holder did not ask for it.
    Rearmed { grant: GrantNo },
    /// Lock service: it gives the lock to nobody until the record's `refers_to`.
    LockDelayed,
    /// Lock service: answered a check.
    CheckAnswered { client: ProcessId, holds: bool },

    /// Resource: decided about an operation.
    Decided(Decision),
    /// Resource: refuses that client from now on.
    FencedOut { client: ProcessId },

    /// Replica of a group.
    Raft(RaftNote),
}

/// A resource's decision about one read or write.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Decision {
    /// The request that it answers: the client's which write or read, and which attempt.
    pub request: MessageName,
    pub is_write: bool,
    pub client: ProcessId,
    pub grant: Option<GrantNo>,
    pub token: Option<FencingToken>,
    pub value: ValueId,
    pub key: Option<KeyId>,
    /// The version that a read returned or a write left behind; what was refused changed nothing.
    pub version: u32,
    /// Whether the writer had been refused the lock when it sent this.
    pub lock_refused: bool,
    /// Where a write depends on a read: the version read, as the writer knew it when it sent this.
    pub computed_from: Option<u32>,
    pub outcome: Outcome,
    pub reason: Option<Reason>,
    pub highest_before: FencingToken,
    pub highest_after: FencingToken,
}

/// Why a client stopped believing.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum BeliefEnd {
    Released,
    Lost(LossSign),
    Exited,
    Crashed,
    /// It was granted anew.
    Replaced,
}

/// How a client learned that its lease is gone.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum LossSign {
    RenewalRefused,
    CheckFailed,
    ReleaseRefused,
    /// A write or read was refused as stale or not the holder's.
    WriteRefused,
    Deadline,
    /// It heard nothing for so long that it took the lease for lost.
    Silence,
    /// The lock service said so.
    Event,
    /// The request with which it watches its lock has failed.
    WatchFailed,
}

/// Why a program ended early.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum ExitCause {
    /// It has an exit step.
    Step,
    CheckFailed,
    /// try_acquire was refused.
    NotGranted,
    /// It waited for the lock as long as it was willing to.
    GaveUp,
    WriteRefused,
    Loss,
}

word_enums! {
    /// How a grant ended in server truth.
    pub enum GrantEnd {
        Expiry = "expiry",
        Release = "release",
        /// The same identity was granted anew.
        Reacquired = "reacquired",
        /// Another client took it, or an overwrite displaced it.
        Takeover = "takeover",
        AdminRelease = "admin-release",
        /// The service lost the record.
        Evicted = "evict",
        RecordDeleted = "delete-record",
        StateLost = "state-lost",
        /// The connection that it was bound to is closed.
        Disconnected = "disconnected",
    }
}
