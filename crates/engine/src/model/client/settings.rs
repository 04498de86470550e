//! The configuration of a client, with names resolved to ids.

use crate::model::client::Behavior;
use crate::sim::id::{IdentityId, KeyId, ProcessId, ResourceId, ValueId};
use crate::sim::protocol::{LeaseSettings, WaitsFor};
use crate::sim::setting::keyword_enums;
use crate::sim::time::{Duration, Instant, LocalTime};

/// A pause that starts when a step completes. Pins are ordered by step, and then by pause.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct PinnedPause {
    /// The step's index in [`ClientSettings::program`].
    pub after_step: u16,
    /// The pause's index in [`Setup::pauses`](crate::sim::kernel::Setup::pauses).
    pub pause: u16,
}

/// The settings and program of one client.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ClientSettings {
    /// The identity presented to the lock service.
    pub identity: IdentityId,
    /// Whether the client gets a new identity when it restarts.
    pub new_identity_on_restart: bool,
    /// The lock service node or Raft replica that the client connects to.
    pub node: ProcessId,
    /// The time of the first step.
    pub starts_at: Instant,
    /// The seed for retry jitter.
    pub seed: u64,
    /// The way the client handles its lease.
    pub lease: LeaseSettings,
    /// The number of lock service nodes that receive each request. It is 1 unless the nodes are
    /// independent, in which case a majority decides.
    pub fanout: u8,
    /// Whether the lock service sees the connection close when the process dies.
    pub reports_disconnect: bool,
    /// Whether a lock request opens a session, which needs renewals before the response arrives.
    pub opens_session: bool,
    /// Whether each renewal changes a version, which the next renewal or release must present.
    pub tracks_version: bool,
    /// What the client does with these settings and this program.
    pub behavior: Behavior,
    /// The program, with repeats unrolled.
    pub program: Vec<Op>,
    /// The pauses that start after a step, sorted.
    pub pinned_pauses: Vec<PinnedPause>,
}

impl ClientSettings {
    /// Returns whether a single node that is down can delay the client's requests.
    pub(crate) fn waits_for_every_node(&self) -> bool {
        self.fanout == 1 || self.lease.retry.waits_for == WaitsFor::All
    }
}

/// One operation of a program.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Op {
    /// The action to perform.
    pub kind: OpKind,
    /// The 1-based number in the operation's message names (`write#2`), or 0 if it sends nothing.
    pub n: u16,
    /// The index of the top-level scenario step that this operation was compiled from.
    pub(crate) source: u16,
}

/// The action of an [`Op`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum OpKind {
    /// Requests the lock until it is granted.
    Acquire {
        /// Overrides the client's retry interval.
        retry_every: Option<Duration>,
        /// The time after which the client exits. `None` waits forever.
        give_up_after: Option<Duration>,
    },
    /// Requests the lock once.
    TryAcquire {
        /// The reaction to a denial or timeout.
        on_failure: OnDenial,
    },
    /// Computes for the given duration. Paused time does not count.
    Work(Duration),
    /// Sleeps for the given duration on the monotonic clock.
    Wait(Duration),
    /// Sleeps until an instant of true time.
    WaitUntil(Instant),
    /// Checks the lease without a request, by default against the client's deadline.
    CheckLocal {
        /// The reaction to a failed check.
        on_failure: Else,
    },
    /// Asks the lock service whether the client still holds the lock.
    CheckService {
        /// The reaction to a failed check or timeout.
        on_failure: Else,
    },
    /// Reads a resource.
    Read {
        /// The resource to read.
        from: ResourceId,
        /// Whether to use the client's cached copy instead of sending a request.
        cached: bool,
    },
    /// Writes to a resource.
    Write(WriteOp),
    /// Tells resources to reject a client from now on.
    FenceOut {
        /// The client to reject.
        client: ProcessId,
        /// The resource to tell, or `None` for all.
        from: Option<ResourceId>,
    },
    /// Releases the lock.
    Release,
    /// Ends the program without releasing the lock.
    Exit,
    /// Waits until a round of a repeat with `every` is due. Is not a step in the trace.
    AwaitRound(TimedRound),
}

/// One round of a repeat with `every`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TimedRound {
    /// The index in the program of the repeat's first operation, which identifies the repeat.
    pub repeat: u16,
    /// The number of earlier rounds.
    pub index: u16,
    /// For a scheduled job, the number of whole periods before its client starts.
    pub(crate) periods_before: u32,
    /// The index in the program of the first operation after the round.
    pub end: u16,
    /// The least time between the starts of two rounds.
    pub every: Duration,
    /// Whether the repeat takes the lock itself. It is then a *scheduled job*: each round has a fixed
    /// time, its *tick*, and is skipped if the client is down or busy at that time.
    pub is_scheduled: bool,
    /// Set if the scheduled job opens its program, which makes it a *cron job*.
    pub tick: Option<WallTick>,
}

impl ClientSettings {
    /// Returns the ticks of the client's cron job, in order.
    pub fn ticks(&self) -> impl Iterator<Item = WallTick> {
        self.program.iter().filter_map(|op| match op.kind {
            OpKind::AwaitRound(round) => round.tick,
            _ => None,
        })
    }
}

impl TimedRound {
    /// Returns the number that identifies the round's work, from 1.
    pub fn number(self) -> u32 {
        self.tick.map_or(self.periods_before.saturating_add(u32::from(self.index) + 1), |tick| {
            tick.round
        })
    }
}

/// A tick of a cron job.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct WallTick {
    /// The number of its round, from 1. It is the same on every client.
    pub round: u32,
    /// The reading of the client's wall clock at which it is due.
    pub(crate) reading: LocalTime,
    /// The true time of that reading, or the client's start if that is later.
    pub at: Instant,
}

/// The reaction to a `try_acquire` that fails.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum OnDenial {
    /// Ends the program.
    Exit,
    /// Goes on without the lock.
    Continue,
    /// Skips the rest of this round.
    SkipRound(TimedRound),
}

/// Returns a program up to its first `exit` step that no skipped round can bypass.
pub fn reachable(program: &[Op]) -> &[Op] {
    let mut skippable_until = 0;
    for (index, op) in program.iter().enumerate() {
        match op.kind {
            OpKind::AwaitRound(round) if round.is_scheduled => {
                skippable_until = skippable_until.max(usize::from(round.end));
            }
            OpKind::Exit if index >= skippable_until => return &program[..index],
            _ => {}
        }
    }
    program
}

/// Returns the innermost round of a scheduled job that contains the operation at `index`.
pub fn scheduled_round(program: &[Op], index: usize) -> Option<TimedRound> {
    program.get(..=index)?.iter().rev().find_map(|op| match op.kind {
        OpKind::AwaitRound(round) if round.is_scheduled && index < usize::from(round.end) => {
            Some(round)
        }
        _ => None,
    })
}

impl OpKind {
    /// Returns whether the operation requests the lock.
    pub const fn is_acquire(&self) -> bool {
        matches!(self, Self::Acquire { .. } | Self::TryAcquire { .. })
    }
}

/// The parameters of a write.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct WriteOp {
    /// The resource to write to.
    pub to: ResourceId,
    /// The resource that applies the write. Differs from `to` if a Raft leader forwards it.
    pub store: ResourceId,
    /// The value to write.
    pub value: ValueId,
    /// The amount to add to the number that the client last read or wrote.
    pub add: Option<i64>,
    /// The idempotency key.
    pub key: Option<KeyId>,
    /// The fencing token to send.
    pub token: TokenChoice,
    /// Whether the value was computed from the last read.
    pub depends_on_read: bool,
    /// What the client must have read in order to send the write.
    pub condition: Option<Condition>,
    /// The number of the last write in the same round of a repeat, or else in the program.
    pub last_in_round: u16,
    /// The reaction to a rejection.
    pub on_failure: WriteElse,
    /// The jump target for [`WriteElse::Again`]: the read that the write depends on, or the write
    /// itself.
    pub retry_from: u16,
}

keyword_enums! {
    /// The reaction to a failed check or a denied lock request.
    pub enum Else {
        /// Ends the program without releasing the lock.
        Exit = "exit",
        /// Ignores the failure.
        Continue = "continue",
    }

    /// The reaction to a rejected write.
    pub enum WriteElse {
        /// Ignores the rejection.
        Continue = "continue",
        /// Ends the program without releasing the lock.
        Exit = "exit",
        /// Repeats the read and the write.
        Again = "again",
    }

    /// A test of what a client last read, updated by its own accepted writes. The client makes the
    /// test itself, so the data can change before the write arrives.
    pub enum Condition {
        /// The number would not go below zero. Otherwise the client skips this write, and the
        /// remaining writes of its job or round.
        EnoughLeft = "enough-left",
        /// The effect has not happened yet. Otherwise the client skips only this write.
        NotDone = "not-done",
    }

    /// The fencing token that a write carries.
    pub enum TokenChoice {
        /// The token of the client's own grant.
        Own = "own",
        /// The latest token, fetched just before the write. This mistake defeats fencing.
        Reread = "reread",
        /// No token.
        Absent = "none",
    }
}
