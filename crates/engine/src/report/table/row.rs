//! The types of the table.

use crate::report::missing::{Fate, Loss, Stop};
use crate::sim::id::{FencingToken, KeyId, ProcessId, RecordId};
use crate::sim::protocol::{MessageName, Outcome, SkipCause};
use crate::sim::time::{Duration, Instant};
use crate::trace::WriteStep;
use crate::verdict::{FindingId, Severity};

/// The writes of one run.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Table {
    /// The rows in chronological order, followed by those of the writes that were never sent.
    pub rows: Vec<Row>,
    /// The updates that the final data lacks.
    pub(crate) erasures: Vec<Erasure>,
    /// The records of the writes that have a [`Row::spoils_read_of`], in ascending order.
    pub(crate) intrusions: Vec<RecordId>,
}

/// One delivery of a write, or writes that were not sent. A read has a row only if it was rejected
/// or stale, or went to a Raft group.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Row {
    /// The time of the decision, or else that at which the request was lost, sent or given up.
    pub at: Instant,
    /// The record of that event.
    pub record: RecordId,
    /// The client whose program has the read or write.
    pub client: ProcessId,
    /// Its target. A Raft group's first replica stands for the group's register.
    pub resource: ProcessId,
    /// The Raft replica that served or forwarded the request.
    pub replica: Option<ProcessId>,
    /// The name of the request, or of the first one that was not sent. A local read has none.
    pub request: Option<MessageName>,
    /// The record with which the request was sent.
    pub sent_record: Option<RecordId>,
    /// Whether the network delivered the same request before.
    pub is_duplicate: bool,
    /// Whether it is a retry. A program that has started over does not retry, but writes again.
    pub is_retry: bool,
    /// What the client asked for.
    pub intent: Intent,
    /// The fencing token or Raft term that the request carried.
    pub token: Option<FencingToken>,
    /// The state of the sender's lease at `at`. `None` if nothing decided, or nobody had a lease.
    pub lease: Option<LeaseState>,
    /// What became of the request.
    pub status: Status,
    /// Every check that an accepted write passed, or else the one thing that decided.
    pub grounds: Vec<Ground>,
    /// The resource's data afterward. `None` if the request never reached it.
    pub data: Option<Data>,
    /// The most specific finding about the effect on the data, which need not be harm.
    pub finding: Option<FindingId>,
    /// For a write that lost an update: what had made the read behind it out of date.
    pub outdated_by: Option<OtherWrite>,
    /// For a late write that landed between a newer holder's read and write, that holder. The finding
    /// is on the holder's row, where the update is lost, but this write is to blame.
    pub spoils_read_of: Option<ProcessId>,
}

/// The first write by another client that a read did not see.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct OtherWrite {
    /// The client that wrote.
    pub client: ProcessId,
    /// The time at which the resource accepted it.
    pub at: Instant,
}

/// What a client asks for.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Intent {
    /// Stores a sum.
    Add {
        /// The number that the client had seen.
        base: i64,
        /// The amount that it added.
        amount: i64,
    },
    /// Stores a value, appends it, or performs it as an effect.
    Set(String),
    /// Reads. The value is known only for a Raft group's response.
    Read(Option<String>),
    /// Nothing, because the writes with these numbers in its program were not sent.
    Unsent(Vec<u16>),
}

/// The state of a lease, or of a Raft replica's leadership, when a request was handled.
#[derive(Clone, Copy, Debug, PartialEq, Eq, strum::IntoStaticStr)]
#[strum(serialize_all = "kebab-case")]
#[non_exhaustive]
pub enum LeaseState {
    /// The client had never been granted the lock.
    Absent,
    /// The lease was valid, and had no known expiry.
    Held,
    /// The lease was valid, and this much of it was left.
    Left(Duration),
    /// The lease was this long past its expiry, but nothing had ended it yet.
    Overdue(Duration),
    /// The lease had ended this long before.
    Ended(Duration),
    /// The replica was the newest leader.
    Leader,
    /// A newer leader had been elected this long before.
    Replaced(Duration),
    /// The replica was not a leader.
    Follower,
}

/// What became of a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Status {
    /// A resource decided on it, or a Raft group committed it.
    Decided(Outcome),
    /// A read returned a value.
    Answered,
    /// A replica received the request, but the Raft group did not answer it.
    Unanswered,
    /// The client did not send the write, because its condition was false.
    NotNeeded,
    /// No resource handled the write.
    Missing(Fate),
}

/// A comparison that a resource made, or else the reason that the trace records.
#[derive(Clone, Copy, Debug, PartialEq, Eq, strum::IntoStaticStr)]
#[strum(serialize_all = "kebab-case")]
#[non_exhaustive]
pub enum Ground {
    /// The resource accepts everything.
    Unchecked,
    /// A token passes unless it is lower than the fence.
    Fence {
        /// The request's token.
        token: FencingToken,
        /// The highest token that the resource had seen.
        highest: FencingToken,
        /// What had set that token.
        origin: FenceOrigin,
    },
    /// A token passes if it is the first that the resource sees, or equal to that one.
    FirstToken {
        /// The request's token.
        token: FencingToken,
        /// The first token, if there was one before.
        first: Option<FencingToken>,
    },
    /// Another client had used this token, and the resource allows only one writer per token.
    SharedToken(FencingToken),
    /// The resource requires a token, and the request had none.
    NoToken,
    /// A write passes if the versions are equal.
    Version {
        /// The version that the writer had seen.
        expected: u32,
        /// The resource's version.
        current: u32,
    },
    /// The resource had a result stored for this idempotency key, and skipped the write.
    KnownKey(KeyId),
    /// No accepted write had had this idempotency key.
    NewKey(KeyId),
    /// The resource no longer remembered this idempotency key.
    ExpiredKey(KeyId),
    /// The resource checks idempotency keys, and the write had none.
    NoKey,
    /// The lock service vouched for the sender.
    Holder,
    /// It did not. This client held the lock, if any did.
    NotHolder(Option<ProcessId>),
    /// The resource had been told to reject the client.
    FencedOut,
    /// The client did not get as far as the write.
    Stopped(Stop),
    /// What the client had read made the write's condition false.
    Condition(SkipCause),
    /// The request never arrived.
    Lost(Loss),
    /// The run ended before anything handled the request.
    RunEnded,
    /// The client read its cached copy.
    OwnCopy,
    /// A majority of a Raft group stored the write.
    Committed {
        /// Whether the client received a response.
        is_confirmed: bool,
    },
    /// A Raft group had applied the same request before.
    KnownRequest,
    /// A majority confirmed the replica's leadership before it answered.
    Quorum,
    /// The replica answered because it had found its lease valid.
    LeaderLease,
    /// The replica answered without any check.
    LocalRead,
    /// This replica received the last attempt, and sent no response.
    NoResponse(ProcessId),
    /// This replica responded to the last attempt with a redirect.
    Redirected(ProcessId),
    /// This replica's response was lost, or came too late.
    MissedResponse(ProcessId),
}

/// What last changed a resource's fence.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FenceOrigin {
    /// Nothing has.
    Initial,
    /// A read by this process.
    Read(ProcessId),
    /// A write by this process.
    Write(ProcessId),
    /// A restart, in which the resource forgot it.
    Restart,
}

/// The state of a resource.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Data {
    /// What it holds.
    pub content: Content,
    /// The accepted updates that a register does not include.
    pub missing: Updates,
    /// The sum of the additions that went missing with the latest accepted write.
    pub(crate) newly_erased: i64,
    /// The additions that a register includes more than once.
    pub repeated: Updates,
}

/// What a resource holds.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Content {
    /// The number in a register.
    Number(i64),
    /// The value in a register, unless it is still empty.
    Value(Option<String>),
    /// The entries of a log.
    Entries {
        /// The number of entries.
        count: usize,
        /// The number of entries that repeat an earlier one.
        duplicates: usize,
    },
    /// The number of times that the row's own effect has happened.
    Effect(usize),
}

/// A set of updates. Only the first few are listed, so that a long run's table stays small.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Updates {
    /// The number of updates.
    pub count: usize,
    /// The amount that the register lacks or has too much of, from those that are additions.
    pub total: i64,
    /// The first updates, at most [`Updates::MAX_LISTED`].
    pub listed: Vec<Update>,
}

/// An accepted write to a register, however often it was sent.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Update {
    /// The step that first made it.
    pub step: WriteStep,
    /// The amount, if it is an addition.
    pub amount: Option<i64>,
    /// The number of times that the register includes it.
    pub times: u32,
}

/// An update that the final data lacks.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Erasure {
    pub(crate) update: Update,
    /// The write that erased it for good.
    pub(crate) by: RecordId,
}

impl Updates {
    /// The most updates that are listed by name.
    pub const MAX_LISTED: usize = 3;
}

impl Table {
    /// Returns the rows about a request. Those of its retries come too, because they continue it.
    pub fn rows_of(&self, request: MessageName) -> impl Iterator<Item = &Row> {
        self.rows.iter().filter(move |row| {
            let Some(own) = row.request else { return false };
            let has_number = match &row.intent {
                Intent::Unsent(numbers) => numbers.contains(&request.n),
                _ => own.n == request.n,
            };
            own.client == request.client && own.kind == request.kind && has_number
        })
    }

    /// Returns the rows of the writes that were sent.
    pub fn sent_writes(&self) -> impl Iterator<Item = &Row> + Clone {
        self.rows.iter().filter(|row| matches!(row.intent, Intent::Add { .. } | Intent::Set(_)))
    }
}

impl Row {
    /// Creates the row of an accepted request, without any details.
    pub(super) const fn new(
        at: Instant,
        record: RecordId,
        client: ProcessId,
        resource: ProcessId,
        intent: Intent,
    ) -> Self {
        Self {
            at,
            record,
            client,
            resource,
            replica: None,
            request: None,
            sent_record: None,
            is_duplicate: false,
            is_retry: false,
            intent,
            token: None,
            lease: None,
            status: Status::Decided(Outcome::Accepted),
            grounds: Vec::new(),
            data: None,
            finding: None,
            outdated_by: None,
            spoils_read_of: None,
        }
    }

    /// Returns whether something happened to the write at one time. One that was never sent has none.
    pub const fn has_time(&self) -> bool {
        !matches!(
            self.status,
            Status::Missing(Fate::NeverSent | Fate::NotSentYet | Fate::NotItsTurn)
        )
    }

    /// Returns whether the request was handled after its lease or its leader's term had ended.
    pub const fn is_late(&self) -> bool {
        matches!(self.lease, Some(LeaseState::Ended(_) | LeaseState::Replaced(_)))
    }

    /// Returns the replica that served or forwarded the request, or else the client.
    pub fn sender(&self) -> ProcessId {
        self.replica.unwrap_or(self.client)
    }

    /// Returns whether the row is about a read.
    pub const fn is_read(&self) -> bool {
        matches!(self.intent, Intent::Read(_))
    }

    /// Returns the harm that a monitor found in this request.
    pub fn own_harm(&self) -> Option<FindingId> {
        self.finding.filter(|id| id.severity() == Severity::Harm)
    }

    /// Returns the harm that the request did, or led a newer holder to do.
    pub fn harm(&self) -> Option<FindingId> {
        self.own_harm().or(self.spoils_read_of.map(|_| FindingId::LostUpdate))
    }

    /// Returns whether the request is part of some harm.
    pub fn is_harmful(&self) -> bool {
        self.harm().is_some()
    }
}
