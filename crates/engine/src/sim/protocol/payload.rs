//! Messages and their names.
//!
//! A message consists of a [`Payload`] and a [`MessageName`]. The name pairs a response with its
//! request, and lets a scenario aim a fault at one message. The kernel carries the name as an
//! opaque [`Label`].

use crate::sim::id::{FencingToken, GrantId, IdentityId, KeyId, ProcessId, ValueId};
use crate::sim::kernel::Label;
use crate::sim::protocol::{RaftMessage, ReleaseChecks, RenewalMode, Ttl};
use crate::sim::setting::keyword_enums;
use crate::sim::time::{Duration, LocalTime};
use serde::{Deserialize, Serialize};

/// The number of a connection or of a lock's version, which only some lock services compare.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub struct Serial(pub u16);

impl Serial {
    /// The value for a lock service that has no use for the number.
    pub const NONE: Self = Self(0);
    /// The version of a lock that has just been granted.
    pub(crate) const FIRST: Self = Self(1);

    /// Returns the following version, which is never [`Self::NONE`].
    pub(crate) fn next(self) -> Self {
        self.0.checked_add(1).map_or(Self::FIRST, Self)
    }
}

/// The contents of a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Payload {
    /// Requests the lock.
    Acquire {
        /// The client's identity.
        identity: IdentityId,
        /// The connection on which the request is sent. Each restart opens the next one.
        connection: Serial,
        /// The requested TTL.
        ttl: Ttl,
        /// Whether the client subscribes to loss events.
        watch: bool,
        /// Whether the service may queue the request.
        waits: bool,
        /// Whether to take over a lock that an earlier attempt of this request created.
        adopts: bool,
        /// The client's wall clock when it sent the request.
        wall: LocalTime,
    },
    /// Keeps a waiter's queue entry alive. The response is `Queued`, `Granted`, `LockAvailable` or
    /// `Denied`.
    KeepWaiting {
        /// The client's identity.
        identity: IdentityId,
    },
    /// Removes a waiter from the queue. Has no response.
    Withdraw {
        /// The client's identity.
        identity: IdentityId,
    },
    /// Requests a renewal.
    Renew {
        /// The client's identity.
        identity: IdentityId,
        /// The grant to renew.
        grant: GrantId,
        /// The version that the client expects the lock to have.
        version: Serial,
        /// The condition for renewing.
        renewal_mode: RenewalMode,
        /// The requested TTL.
        ttl: Ttl,
        /// Whether the client subscribes to loss events.
        watch: bool,
        /// The client's wall clock when it sent the request.
        wall: LocalTime,
    },
    /// Requests a release.
    Release {
        /// The client's identity.
        identity: IdentityId,
        /// The grant concerned.
        grant: GrantId,
        /// The version that the client expects the lock to have.
        version: Serial,
        /// The condition for releasing.
        checks: ReleaseChecks,
        /// The client's wall clock when it sent the request.
        wall: LocalTime,
    },
    /// Asks whether the client still holds the lock.
    Check {
        /// The client's identity.
        identity: IdentityId,
        /// The grant concerned.
        grant: GrantId,
    },
    /// Asks for the most recently issued token.
    GetLatestToken,

    /// Grants the lock.
    Granted {
        /// The grant concerned.
        grant: GrantId,
        /// The fencing token, if the system issues one.
        token: Option<FencingToken>,
        /// The wall clock reading from which the stored expiry counts, if clients can see it.
        stamped_at: Option<LocalTime>,
    },
    /// Confirms that a lock request is queued. `Granted` or `LockAvailable` follows.
    Queued,
    /// Announces, before a grant, that the service adjusted the requested TTL.
    TtlAdjusted {
        /// The effective TTL.
        ttl: Ttl,
    },
    /// Confirms a renewal.
    Renewed {
        /// The grant concerned.
        grant: GrantId,
        /// The wall clock reading from which the stored expiry counts, if clients can see it.
        stamped_at: Option<LocalTime>,
    },
    /// Confirms a release.
    Released {
        /// The grant concerned.
        grant: GrantId,
    },
    /// Confirms one release of a reentrant lock. The client has acquired the lock more times than
    /// it has released it, and therefore still holds it.
    StillHeld {
        /// The grant concerned.
        grant: GrantId,
        /// The fencing token, if the system issues one.
        token: Option<FencingToken>,
    },
    /// Denies a request to the lock service.
    Denied {
        /// The reason.
        reason: DenialReason,
    },
    /// The response to `Check`.
    CheckResponse {
        /// Whether the client holds the lock.
        holds: bool,
    },
    /// The response to `GetLatestToken`.
    LatestToken {
        /// The fencing token, if the system issues one.
        token: Option<FencingToken>,
    },
    /// Notifies a subscribed client that its grant has ended.
    LeaseLost {
        /// The grant concerned.
        grant: GrantId,
    },
    /// Notifies a client that its watch failed. The grant may still be valid.
    WatchFailed {
        /// The grant concerned.
        grant: GrantId,
    },
    /// Notifies a waiter that it should request the lock again.
    LockAvailable,
    /// A message between lock service nodes.
    Peer {
        /// A description for display, such as "copies its state".
        description: &'static str,
        /// System-specific data.
        data: [u64; 2],
    },
    /// A message between Raft replicas.
    Raft(RaftMessage),
    /// Redirects a client to the Raft leader.
    Redirect {
        /// The presumed leader.
        node: ProcessId,
    },

    /// Reads a resource.
    Read {
        /// The reader's latest grant.
        grant: Option<GrantId>,
        /// The fencing token, if the system issues one.
        token: Option<FencingToken>,
    },
    /// Writes to a resource.
    Write(WriteRequest),
    /// Tells a resource to reject a client from now on.
    FenceOut {
        /// The client to reject.
        client: ProcessId,
    },

    /// The response to `Read`.
    ReadResponse {
        /// The reason, if the read was rejected.
        rejection: Option<Reason>,
        /// The current version.
        version: u32,
    },
    /// The response to `Write`.
    WriteResponse {
        /// The resource's decision.
        outcome: Outcome,
        /// The reason, if the write was rejected.
        reason: Option<Reason>,
        /// The resulting version.
        version: u32,
    },
    /// The response to `FenceOut`.
    FencedOut {
        /// The client that is now rejected.
        client: ProcessId,
    },

    /// Reports that the connection has closed, because the client died or the server went down.
    Disconnected,

    /// The response to `Acquire` from a service that only stores a lock record.
    Record(LockRecord),
    /// Requests a compare-and-swap of the lock record.
    WriteRecord(RecordWrite),

    /// A vote in favor, from one of several independent nodes.
    Vote {
        /// The grant, once a majority has accepted the lock request.
        grant: Option<GrantId>,
    },
    /// Undoes a lock request that failed or timed out. Has no response.
    Rollback {
        /// The label of the failed request.
        attempt: Label,
    },

    /// Denies a lock request. `LockAvailable` follows if the holder releases early.
    HeldFor {
        /// The holder's remaining TTL.
        remaining: Duration,
    },

    /// Confirms that a lock request has updated the record in a transaction that is still open.
    Uncommitted {
        /// The connection that has the transaction open.
        connection: Serial,
    },
    /// Commits the client's transaction. The response is `Granted` or `Denied`.
    Commit {
        /// The connection that has the transaction open.
        connection: Serial,
    },

    /// Asks a holder to give up its grant at its next poll. `Revoked` follows.
    Revoke {
        /// The grant concerned.
        grant: GrantId,
    },
    /// Gives up a grant after `Revoke`, without leaving the group. Has no response.
    Revoked {
        /// The grant concerned.
        grant: GrantId,
    },

    /// Requests a release that is conditional on the version of the lock record.
    ReleaseRecord {
        /// The grant concerned.
        grant: GrantId,
        /// The last version that the client saw.
        version: Label,
    },
}

impl Payload {
    /// Returns the timestamp of a grant or renewal, as read from the clock that stamped it.
    pub const fn stamped_at(&self) -> Option<LocalTime> {
        match self {
            Self::Granted { stamped_at, .. } | Self::Renewed { stamped_at, .. } => *stamped_at,
            _ => None,
        }
    }
}

/// A lock record whose expiry is decided by clients.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct LockRecord {
    /// An opaque, unordered version, or `None` if the record does not exist.
    pub(crate) version: Option<Label>,
    /// The holder, if any.
    pub(crate) identity: Option<IdentityId>,
    /// The time for which the record must stay unchanged before a takeover.
    pub(crate) ttl: Ttl,
}

/// A compare-and-swap of a [`LockRecord`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct RecordWrite {
    /// The new holder.
    pub(crate) identity: IdentityId,
    /// The expected version, or `None` to create the record.
    pub(crate) replaces: Option<Label>,
    /// The grant being renewed, or `None` to acquire the lock.
    pub(crate) renews: Option<GrantId>,
    /// Whether the lease has expired by the writer's own clock.
    pub(crate) is_expired: bool,
    /// The TTL to store.
    pub(crate) ttl: Ttl,
}

/// A write to a resource.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct WriteRequest {
    /// The writer's latest grant. Used only by monitors and the `lock-key` check.
    pub grant: Option<GrantId>,
    /// The fencing token.
    pub token: Option<FencingToken>,
    /// The value to write.
    pub value: ValueId,
    /// The last version that the writer saw, or 0.
    pub version: u32,
    /// The idempotency key.
    pub key: Option<KeyId>,
    /// Whether the writer's last lock request was denied or timed out. Used only by monitors.
    pub lock_denied: bool,
    /// For a read-modify-write, the version that was read, or 0 if the program has no read. Used
    /// only by monitors.
    pub computed_from: Option<u32>,
    /// The writer's membership when it sent the write. Used only by a `lock-key` check that
    /// compares group membership.
    pub membership: Membership,
}

/// The state of a client's group membership since its latest grant.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub enum Membership {
    /// The client still uses the membership under which it got the lock.
    #[default]
    Original,
    /// A renewal was denied, and the client has not polled since. Some libraries rejoin anyway.
    Removed,
    /// The client has polled after its grant ended, which makes every library rejoin.
    Rejoined,
}

/// The reason that a lock service denied a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum DenialReason {
    /// The lock is already held.
    Held,
    /// The grant has expired.
    Expired,
    /// The client does not hold the lock.
    NotHolder,
    /// A lock delay is in effect, because the last holder did not release the lock.
    LockDelay,
    /// The connection closed while the request was waiting.
    Disconnected,
    /// The work that the lease stands for is done, so the lease is never granted again.
    Done,
    /// The renewal would take the grant past its maximum lifetime.
    TooLong,
}

/// The exceptions, status codes or return values of a system's standard client library.
///
/// An empty string means that the library has no specific error.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ErrorNames {
    /// The error when the lock is already held.
    pub(crate) held: &'static str,
    /// The error for a renewal or release by a client that is not the holder.
    pub(crate) lost: &'static str,
    /// The error for a write that the service's own store rejects.
    pub(crate) write: &'static str,
    /// The names of session states.
    pub session: SessionNames,
}

/// A client library's names for session states. An empty string means that it has no such state.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct SessionNames {
    /// The service has been silent for too long.
    pub(crate) in_doubt: &'static str,
    /// The session has ended and the lock is lost.
    pub lost: &'static str,
}

impl ErrorNames {
    /// No specific errors.
    pub(crate) const NONE: Self =
        Self { held: "", lost: "", write: "", session: SessionNames { in_doubt: "", lost: "" } };

    /// Returns the error reported for a denial.
    pub(crate) const fn for_denial(&self, reason: DenialReason) -> &'static str {
        match reason {
            DenialReason::Held | DenialReason::LockDelay => self.held,
            DenialReason::Expired | DenialReason::NotHolder => self.lost,
            DenialReason::Disconnected | DenialReason::Done | DenialReason::TooLong => "",
        }
    }
}

keyword_enums! {
    /// The result of an operation on a resource.
    pub enum Outcome {
        /// The write was applied or the read was served.
        Accepted = "accepted",
        /// A check failed.
        Rejected = "rejected",
        /// The idempotency key was known, so the original result was returned.
        Deduplicated = "deduplicated",
    }
}

keyword_enums! {
    /// The reason that a resource rejected an operation.
    pub enum Reason {
        /// The token is lower than the highest one seen.
        StaleToken = "stale token",
        /// The required token is missing.
        NoToken = "no token",
        /// The token differs from the first one accepted.
        TokenDiffers = "token differs",
        /// The resource has changed since the writer last saw it.
        VersionChanged = "version changed",
        /// The client does not hold the lock.
        NotTheHolder = "not the holder",
        /// The client has been fenced out explicitly.
        FencedOut = "fenced out",
    }
}

impl Reason {
    /// Returns whether this rejection proves to a client that it has lost its lease.
    pub(crate) const fn implies_loss(self) -> bool {
        matches!(self, Self::StaleToken | Self::NotTheHolder)
    }
}

/// The kind of request that a message belongs to.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum RequestKind {
    /// A lock request, blocking or not.
    Acquire = 1,
    /// A renewal.
    Renew = 2,
    /// A release.
    Release = 3,
    /// A check at the lock service.
    Check = 4,
    /// A read.
    Read = 5,
    /// A write.
    Write = 6,
    /// A request for the latest token.
    Token = 7,
    /// A request to fence out a client.
    FenceOut = 8,
    /// A one-way notification.
    Event = 9,
    /// A message between nodes or replicas.
    Peer = 10,
}

/// A message name, written as `<client>.<kind>#<n>[.try<attempt>][.reply]`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct MessageName {
    /// The client involved, or the sender of a peer message.
    pub client: ProcessId,
    /// The kind of request.
    pub kind: RequestKind,
    /// The 1-based number among the client's steps of this kind, or among its renewals.
    pub n: u16,
    /// The attempt number, starting at 1.
    pub attempt: u16,
    /// Whether this is the response.
    pub reply: bool,
}

impl RequestKind {
    /// The kinds that a fault in a scenario file can refer to.
    pub const ADDRESSABLE: [Self; 6] =
        [Self::Acquire, Self::Renew, Self::Release, Self::Check, Self::Read, Self::Write];

    /// Returns the name used in scenario files.
    pub const fn keyword(self) -> &'static str {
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

    /// Returns the kind with this discriminant. Any other code counts as an event.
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

// The positions of a name's fields in a label. The lowest bit marks a response.
const CLIENT_SHIFT: u32 = 48;
const KIND_SHIFT: u32 = 40;
const NUMBER_SHIFT: u32 = 24;
const ATTEMPT_SHIFT: u32 = 8;

impl MessageName {
    /// Returns the name of the first attempt of a request.
    pub const fn new(client: ProcessId, kind: RequestKind, n: u16) -> Self {
        Self { client, kind, n, attempt: 1, reply: false }
    }

    /// Returns whether a fault in a scenario file can refer to this message.
    pub const fn is_addressable(self) -> bool {
        !matches!(self.kind, RequestKind::Token | RequestKind::FenceOut | RequestKind::Event)
    }

    /// Packs the name into a kernel label.
    pub const fn label(self) -> Label {
        Label(
            (self.client.0 as u64) << CLIENT_SHIFT
                | (self.kind as u64) << KIND_SHIFT
                | (self.n as u64) << NUMBER_SHIFT
                | (self.attempt as u64) << ATTEMPT_SHIFT
                | self.reply as u64,
        )
    }

    /// Returns whether `label` has the given kind, without unpacking it.
    pub(crate) const fn has_kind(label: Label, kind: RequestKind) -> bool {
        label.0 >> KIND_SHIFT & 0xff == kind as u64
    }

    /// Unpacks a label made by [`MessageName::label`].
    pub const fn from_label(label: Label) -> Self {
        Self {
            client: ProcessId((label.0 >> CLIENT_SHIFT) as u8),
            kind: RequestKind::from_code(label.0 >> KIND_SHIFT & 0xff),
            n: (label.0 >> NUMBER_SHIFT) as u16,
            attempt: (label.0 >> ATTEMPT_SHIFT) as u16,
            reply: label.0 & 1 == 1,
        }
    }

    /// Returns whether `label` names the attempt `last`, or an earlier attempt of the same request.
    pub(crate) fn is_attempt_up_to(label: Label, last: Label) -> bool {
        let name = Self::from_label(label);
        let last = Self::from_label(last);
        let is_same_request = Self { attempt: last.attempt, ..name } == last;
        is_same_request && name.attempt <= last.attempt
    }

    /// Returns the name of the response to this request.
    pub const fn response(self) -> Self {
        Self { reply: true, ..self }
    }

    /// Formats the name as in scenario files: `A.write#1`, `A.acquire#1.try2.reply`.
    pub fn format(self, client: &str) -> String {
        let attempt =
            if self.attempt > 1 { format!(".try{}", self.attempt) } else { String::new() };
        let reply = if self.reply { ".reply" } else { "" };
        format!("{client}.{}#{}{attempt}{reply}", self.kind.keyword(), self.n)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn message_names_match_the_file_format() {
        let client = ProcessId(1);
        let kind = RequestKind::Write;
        let name = MessageName { client, kind, n: 2, attempt: 1, reply: false };
        assert_eq!(name.format("B"), "B.write#2");
        // A token request that precedes the write's first attempt has attempt number 0.
        assert_eq!(MessageName { attempt: 0, ..name }.format("B"), "B.write#2");
        let retry = MessageName { attempt: 3, ..name }.response();
        assert_eq!(retry.format("B"), "B.write#2.try3.reply");
    }
}
