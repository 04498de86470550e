//! Requests, replies and events.

use crate::id::{FencingToken, GrantNo, IdentityId, KeyId, ProcessId, ValueId};
use crate::kernel::Label;
use crate::protocol::{RaftMessage, ReleaseChecks, RenewAs, Ttl};
use crate::setting::word_enums;
use crate::time::{Duration, LocalTime};

/// What travels in a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Payload {
    /// Client to lock service: give me the lease. With `watch`, it wants to be told of a loss.
    /// With `waits`, it may be put in a queue. `wall` is what the client's wall clock shows.
    Acquire { identity: IdentityId, ttl: Ttl, watch: bool, waits: bool, wall: LocalTime },
    /// Client to lock service: I am still there, and wait. The answer says what it may have missed:
    /// still queued, granted, or free.
    KeepPlace { identity: IdentityId },
    /// Client to lock service: I no longer want the lock.
    Withdraw { identity: IdentityId },
    /// Client to lock service: keep my lease alive.
    Renew {
        identity: IdentityId,
        grant: GrantNo,
        renew_as: RenewAs,
        ttl: Ttl,
        watch: bool,
        wall: LocalTime,
    },
    /// Client to lock service: I am done.
    Release { identity: IdentityId, grant: GrantNo, checks: ReleaseChecks },
    /// Client to lock service: do I still hold it?
    Check { identity: IdentityId, grant: GrantNo },
    /// Client to lock service: what is the newest token? (A writer that re-reads it.)
    AskNewestToken,

    /// Lock service to client: granted.
    Granted { grant: GrantNo, token: Option<FencingToken> },
    /// Lock service to client: you are in the queue, and will be answered when it is your turn, or
    /// told when to ask again.
    Queued,
    /// Lock service to client, before a grant: its TTL is not the one that you asked for.
    TtlGiven { ttl: Ttl },
    /// Lock service to client: renewed.
    Renewed { grant: GrantNo },
    /// Lock service to client: released.
    Released { grant: GrantNo },
    /// Lock service to client: you have released the lock once less than you took it, so it is still
    /// yours.
    StillHeld { grant: GrantNo, token: Option<FencingToken> },
    /// Lock service to client: no.
    Refused { why: Refusal },
    /// Lock service to client: the answer to a check.
    CheckAnswer { holds: bool },
    /// Lock service to client: the newest token handed out.
    NewestToken { token: Option<FencingToken> },
    /// Lock service to client, unasked: this grant is over.
    LeaseLost { grant: GrantNo },
    /// Lock service to client, unasked: the request with which it watches its lock has failed. It does
    /// not learn whether the lock is gone.
    WatchFailed { grant: GrantNo },
    /// Lock service to client, unasked: the lock may be free, ask again.
    LockFree,
    /// Node to node of one lock service. `what` says it in words, such as "copies its state"; what
    /// the numbers mean is the system's own.
    Peer { what: &'static str, data: [u64; 2] },
    /// Replica to replica of one group.
    Raft(RaftMessage),
    /// Replica to client: it does not lead, ask that one.
    AskInstead { node: ProcessId },

    /// Client to resource: read.
    Read { grant: Option<GrantNo>, token: Option<FencingToken> },
    /// Client to resource: write.
    Write(WriteRequest),
    /// Client to resource: refuse that client from now on.
    FenceOut { client: ProcessId },

    /// Resource to client: the answer to a read, with the version read.
    ReadAnswer { refused: Option<Reason>, version: u32 },
    /// Resource to client: the answer to a write, with the version it left behind.
    WriteAnswer { outcome: Outcome, reason: Option<Reason>, version: u32 },
    /// Resource to client: that client is refused from now on.
    FencedOut { client: ProcessId },

    /// Client to lock service: its operating system closes the connection of a process that is gone.
    Disconnected,

    /// Lock service to client, which wants the lock: this is its record, see whether it is free.
    Record(LockRecord),
    /// Client to lock service: replace the record, if it has not changed.
    WriteRecord(RecordWrite),

    /// One of several independent nodes to client: yes. The grant is there for observers, once a
    /// majority has said yes.
    Yes { grant: Option<GrantNo> },
    /// Client to independent nodes: that attempt failed, forget what was granted to it.
    TakeBack { attempt: Label },

    /// Lock service to client: no, somebody holds it for so long, and will be heard of when it is
    /// released before.
    HeldFor { left: Duration },
}

/// The record of a lock, as a lock service stores it that does not judge it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct LockRecord {
    /// Which write made it what it is; none: there is no record. It tells two states apart and has
    /// no order.
    pub version: Option<Label>,
    /// Whom it names as the holder.
    pub identity: Option<IdentityId>,
    /// How long it must have stood unchanged before somebody else may take it.
    pub ttl: Ttl,
}

/// A client's new state of the record.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct RecordWrite {
    pub identity: IdentityId,
    /// The version that it replaces, and no other.
    pub replaces: Option<Label>,
    /// The grant that the writer holds already and renews; none: it takes the lock.
    pub renews: Option<GrantNo>,
    pub ttl: Ttl,
}

/// Everything a write carries.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct WriteRequest {
    /// The grant the writer acts under. The resource does not look at it; observers do.
    pub grant: Option<GrantNo>,
    pub token: Option<FencingToken>,
    pub value: ValueId,
    /// The version it last learned of, 0 if none.
    pub version: u32,
    pub key: Option<KeyId>,
    /// Whether the writer's last request for the lock was refused, or not answered in time. For
    /// observers, too.
    pub lock_refused: bool,
    /// Where the value was computed from a read: the version that the writer's last answered read
    /// returned, 0 if none. The resource does not look at it either.
    pub computed_from: Option<u32>,
}

/// Why the lock service said no.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Refusal {
    Held,
    /// The grant named is over.
    Expired,
    NotHolder,
    /// Nobody gets the lock yet, because its last holder did not give it back.
    LockDelay,
    /// The connection broke before it could answer.
    Disconnected,
}

/// What a system's usual client library reports when the answer is no: an exception, a status code,
/// a return value. Empty: nothing of its own.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ErrorNames {
    /// Somebody else holds the lock.
    pub held: &'static str,
    /// A renewal or release by somebody who does not hold it, or no longer.
    pub lost: &'static str,
    /// A write, refused in the lock service's own store.
    pub write: &'static str,
    /// What it says of its session.
    pub session: SessionNames,
}

/// What a system's usual client library calls the states of its session or connection. Empty: it has
/// no such state.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct SessionNames {
    /// It has heard nothing for too long.
    pub in_doubt: &'static str,
    /// It has heard from the lock service again.
    pub back: &'static str,
    /// The session is over, and the lock with it.
    pub lost: &'static str,
}

impl ErrorNames {
    /// Those of a system that reports nothing of its own.
    pub const NONE: Self = Self {
        held: "",
        lost: "",
        write: "",
        session: SessionNames { in_doubt: "", back: "", lost: "" },
    };

    /// What is reported for that refusal.
    pub const fn of(&self, why: Refusal) -> &'static str {
        match why {
            Refusal::Held | Refusal::LockDelay => self.held,
            Refusal::Expired | Refusal::NotHolder => self.lost,
            Refusal::Disconnected => "",
        }
    }
}

word_enums! {
    /// What a resource did with an operation.
    pub enum Outcome {
        /// Applied (or, for a read, answered).
        Accepted = "accepted",
        Rejected = "rejected",
        /// A repetition: the first result was given back, nothing was applied.
        Deduplicated = "deduplicated",
    }
}

word_enums! {
    /// Why a resource refused.
    pub enum Reason {
        /// The token is lower than the highest one seen.
        StaleToken = "stale token",
        NoToken = "no token",
        /// The token is not the one that was adopted first.
        TokenDiffers = "token differs",
        /// The version is not the one the writer learned.
        VersionChanged = "version changed",
        NotTheHolder = "not the holder",
        FencedOut = "fenced out",
    }
}

impl Reason {
    /// Whether a client that hears it knows that its lease is gone.
    pub const fn tells_of_loss(self) -> bool {
        matches!(self, Self::StaleToken | Self::NotTheHolder)
    }
}

/// What a request asks for; with a client and a number it names a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum RequestKind {
    /// `acquire` (and try_acquire).
    Acquire = 1,
    Renew = 2,
    Release = 3,
    /// `check` at the service.
    Check = 4,
    Read = 5,
    Write = 6,
    /// Asking for the newest token before a write; has no name in the format.
    Token = 7,
    /// `fence_out`; has no name in the format.
    FenceOut = 8,
    /// The service's unasked word that a lease is lost; has no name in the format.
    Event = 9,
    /// From one node of the lock service to another; has no name in the format.
    Peer = 10,
}

/// A message's name in parts: `<client>.<kind>#<n>.try<k>[.reply]`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct MessageName {
    pub client: ProcessId,
    pub kind: RequestKind,
    /// Which step of that kind, from 1 (renewals: in the order sent).
    pub n: u16,
    /// Which attempt, from 1.
    pub attempt: u16,
    pub reply: bool,
}

impl RequestKind {
    /// The format's word for it.
    pub const fn word(self) -> &'static str {
        match self {
            Self::Acquire => "acquire",
            Self::Renew => "renew",
            Self::Release => "release",
            Self::Check => "check",
            Self::Read => "read",
            Self::Write => "write",
            Self::Token => "token",
            Self::FenceOut => "fence_out",
            Self::Event => "event",
            Self::Peer => "peer",
        }
    }

    const fn from_code(code: u64) -> Self {
        match code {
            1 => Self::Acquire,
            2 => Self::Renew,
            3 => Self::Release,
            4 => Self::Check,
            5 => Self::Read,
            6 => Self::Write,
            7 => Self::Token,
            8 => Self::FenceOut,
            10 => Self::Peer,
            _ => Self::Event,
        }
    }
}

impl MessageName {
    /// Returns the name of the first attempt of a request.
    pub const fn new(client: ProcessId, kind: RequestKind, n: u16) -> Self {
        Self { client, kind, n, attempt: 1, reply: false }
    }

    /// Returns whether a fault in a scenario file can refer to this message.
    pub const fn can_be_named(self) -> bool {
        !matches!(self.kind, RequestKind::Token | RequestKind::FenceOut | RequestKind::Event)
    }

    /// The name as the kernel's opaque label.
    pub const fn label(self) -> Label {
        Label(
            (self.client.0 as u64) << 48
                | (self.kind as u64) << 40
                | (self.n as u64) << 24
                | (self.attempt as u64) << 8
                | self.reply as u64,
        )
    }

    /// Whether a label names a message about a request of that kind.
    pub const fn is_of(label: Label, kind: RequestKind) -> bool {
        label.0 >> 40 & 0xff == kind as u64
    }

    /// The name behind a label made by [`MessageName::label`].
    pub const fn from_label(label: Label) -> Self {
        Self {
            client: ProcessId((label.0 >> 48) as u8),
            kind: RequestKind::from_code(label.0 >> 40 & 0xff),
            n: (label.0 >> 24) as u16,
            attempt: (label.0 >> 8) as u16,
            reply: label.0 & 1 == 1,
        }
    }

    /// The name of the answer.
    pub const fn answer(self) -> Self {
        Self { reply: true, ..self }
    }

    /// The name as the format writes it: `A.write#1`, `A.acquire#1.try2.reply`.
    pub fn text(self, client: &str) -> String {
        let attempt =
            if self.attempt > 1 { format!(".try{}", self.attempt) } else { String::new() };
        let reply = if self.reply { ".reply" } else { "" };
        format!("{client}.{}#{}{attempt}{reply}", self.kind.word(), self.n)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn messages_have_the_formats_names() {
        let (client, kind) = (ProcessId(1), RequestKind::Write);
        let name = MessageName { client, kind, n: 2, attempt: 1, reply: false };
        assert_eq!(name.text("B"), "B.write#2");
        // A question for the newest token is no attempt.
        assert_eq!(MessageName { attempt: 0, ..name }.text("B"), "B.write#2");
        let again = MessageName { attempt: 3, ..name }.answer();
        assert_eq!(again.text("B"), "B.write#2.try3.reply");
    }
}
