//! What a history is made of.

use crate::id::{FencingToken, GrantNo, ProcessId, RecordNo, StepNo};
use crate::kernel::LossCause;
use crate::protocol::{
    GrantEnd, MessageName, Note, Outcome, Payload, Reason, Refusal, RequestKind,
};
use crate::time::{Instant, Offset, TimeRange};
use crate::trace::history::Activity;

/// One grant of the lease, as the lock service saw it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Grant {
    pub ordinal: GrantNo,
    pub client: ProcessId,
    pub token: Option<FencingToken>,
    pub at: Instant,
    /// Until when it was granted at first; none: for ever.
    pub first_expiry: Option<Instant>,
    /// When it would have expired, as last renewed; none: never.
    pub expires: Option<Instant>,
    /// When and how it (last) ended.
    pub ended: Option<(Instant, GrantEnd)>,
    pub end_record: Option<RecordNo>,
    /// The intervals in which it held; more than one only after an overwrite.
    pub held: Vec<TimeRange>,
    /// Each renewal, with its record.
    pub renewals: Vec<(Instant, RecordNo)>,
    pub record: RecordNo,
}

/// What the lock service has decided, from an instant on.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ServiceState {
    pub since: Instant,
    /// The grant that holds; the latest, where a lock service fails to exclude.
    pub grant: Option<GrantNo>,
    /// When that grant will expire, as far as is known now; none: never.
    pub expires: Option<Instant>,
    /// The newest token handed out; none also where the lock service has forgotten it.
    pub newest_token: Option<FencingToken>,
}

/// Why nobody else can have the lock at an instant.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NotFree {
    /// A grant holds, and its time is not up.
    Held { grant: GrantNo, until: Option<Instant> },
    /// A grant still holds, although its time was up at `since`. The lock service ended it at
    /// `until`, if it did so before the run was over.
    Overdue { grant: GrantNo, since: Instant, until: Option<Instant> },
    /// Nobody holds it. After a holder that did not release it, the lock service waits.
    LockDelay { until: Instant },
}

/// A client that waits at the lock service: in its queue, or for word that the lock is free.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Waiter {
    pub client: ProcessId,
    /// Whether it gets the lock before those who asked later.
    pub in_line: bool,
    /// The token that it will have, if it has it already.
    pub token: Option<FencingToken>,
    pub range: TimeRange,
    pub record: RecordNo,
    /// Whether it ended before the run did.
    pub is_over: bool,
}

/// How a client's session with the lock service stands, as the client sees it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SessionState {
    /// It has heard from the lock service in time.
    Connected,
    /// It has heard nothing for so long that it is no longer sure of its lease.
    InDoubt,
    /// It knows that its lease is gone.
    Lost,
}

/// A change of a client's session.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SessionChange {
    pub at: Instant,
    pub state: SessionState,
    pub record: RecordNo,
}

/// What one resource has seen.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct ResourceHistory {
    pub(super) process: ProcessId,
    /// Whether it keeps all values, or else only the last one.
    pub(super) keeps_all: bool,
    /// Its highest token, from each change on.
    pub(super) fences: Vec<Fence>,
}

/// The highest token that a resource has seen, from an instant on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Fence {
    pub since: Instant,
    pub highest: FencingToken,
}

/// One write or read as its resource decided it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Operation {
    pub is_write: bool,
    pub client: ProcessId,
    /// The client itself, or the Raft leader that forwarded the request.
    pub sender: ProcessId,
    pub resource: ProcessId,
    pub value: String,
    pub grant: Option<GrantNo>,
    pub token: Option<FencingToken>,
    pub sent: Instant,
    pub decided: Instant,
    pub outcome: Outcome,
    pub reason: Option<Reason>,
    /// The highest token that the resource had seen before.
    pub highest_before: FencingToken,
    pub highest_after: FencingToken,
    /// The resource had accepted an operation of a later grant before; of a read of the own copy:
    /// it lacked a write. The monitors say so.
    pub stale: bool,
    /// Its grant was over when it was decided. The monitors say so.
    pub late: bool,
    pub record: RecordNo,
    /// The record of the request's sending; none for a read of the own copy.
    pub sent_record: Option<RecordNo>,
}

/// What one client did and believed.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ClientHistory {
    pub steps: Vec<StepBegun>,
    pub beliefs: Vec<Belief>,
    pub waits: Vec<Wait>,
    /// Everything else that it noted about itself.
    pub notes: Vec<ClientNote>,
    /// When its program was over, if it was at the end of the run.
    pub program_over: Option<Instant>,
    /// What it did, from each change on.
    pub(super) activities: Vec<(Instant, Activity)>,
}

/// A step of a client's program as it began.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct StepBegun {
    pub step: StepNo,
    pub at: Instant,
    /// When it was due: earlier, where a pause held it up.
    pub due: Instant,
    pub record: RecordNo,
}

/// An interval in which one client believed that it held the lease.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Belief {
    pub client: ProcessId,
    pub grant: GrantNo,
    pub range: TimeRange,
    pub began: RecordNo,
    /// The record at which it ended; none: it believed to the end of the run.
    pub ended: Option<RecordNo>,
}

/// An interval in which one client waited for the lock.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Wait {
    pub range: TimeRange,
    pub began: RecordNo,
    /// Whether it ended before the run did.
    pub is_over: bool,
}

/// Something that a client noted about itself.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ClientNote {
    pub at: Instant,
    pub note: Note,
    pub record: RecordNo,
}

/// A message from its sending to its arrival or loss.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Message {
    /// The record of its sending, by which it is known.
    pub record: RecordNo,
    pub name: MessageName,
    pub from: ProcessId,
    pub to: ProcessId,
    pub payload: Payload,
    pub sent: Instant,
    /// When it should arrive if nothing happens to it.
    pub arrives: Option<Instant>,
    /// The request that it answers.
    pub answers: Option<RecordNo>,
    /// Its arrival or loss; none if the run ended before.
    pub arrival: Option<Arrival>,
    /// Its further arrivals, if it was duplicated.
    pub repeated: Vec<Arrival>,
}

/// One end of a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Arrival {
    pub at: Instant,
    /// Why it was lost, if it was.
    pub lost: Option<LossCause>,
    pub record: RecordNo,
}

/// A request that the lock service refused.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RefusedRequest {
    pub at: Instant,
    pub client: ProcessId,
    pub request: RequestKind,
    pub why: Refusal,
    pub record: RecordNo,
}

/// A pause as it happened.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PauseSpan {
    pub process: ProcessId,
    /// Its number, by which [`RunInfo::pauses`](crate::trace::RunInfo::pauses) knows it.
    pub pause: u16,
    /// When, within the run.
    pub range: TimeRange,
    /// When it ends, which may be after the run does.
    pub ends: Instant,
    pub began: RecordNo,
}

/// A fault with an instant, as it happened.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct FaultSpan {
    /// In whose lane it is recorded.
    pub process: ProcessId,
    /// Its number, by which [`RunInfo::faults`](crate::trace::RunInfo::faults) knows it.
    pub fault: u16,
    pub at: Instant,
    pub began: RecordNo,
}

/// A time at which a process was down.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Outage {
    pub process: ProcessId,
    /// From the crash to the restart, or to the end of the run.
    pub range: TimeRange,
    pub began: RecordNo,
    /// Whether the process came back.
    pub is_over: bool,
}

/// A step of a process's wall clock.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ClockStep {
    pub process: ProcessId,
    pub at: Instant,
    pub by: Offset,
    pub record: RecordNo,
}

impl Operation {
    /// Returns the ordinal of the sender's grant or, for a forwarded write, the leader's term.
    pub fn epoch(&self) -> Option<u64> {
        let term = self.token.filter(|_| self.sender != self.client).map(|token| token.0);
        self.grant.map(|grant| grant.0.get().into()).or(term)
    }
}

impl Grant {
    /// When it still held although its time was up; none: it ended in time, or has time left.
    pub fn overtime(&self) -> Option<TimeRange> {
        let last = self.held.last()?;
        let since = self.expires?.max(last.from);
        (since < last.to).then(|| TimeRange::new(since, last.to))
    }

    /// Whether it holds at an instant.
    pub fn holds_at(&self, at: Instant) -> bool {
        // What has not ended when the run ends holds at its last instant too.
        let is_open = self.ended.is_none() && self.held.last().is_some_and(|last| last.from <= at);
        is_open || self.held.iter().any(|range| range.contains(at))
    }
}

impl ClientHistory {
    /// What the client noted in an interval, both ends included.
    pub fn notes_between(&self, from: Instant, to: Instant) -> impl Iterator<Item = &ClientNote> {
        let first = self.notes.partition_point(|note| note.at < from);
        self.notes[first..].iter().take_while(move |note| note.at <= to)
    }
}

impl Message {
    /// Each of its arrivals: more than one if it was duplicated.
    pub fn arrivals(&self) -> impl Iterator<Item = &Arrival> {
        self.arrival.iter().chain(&self.repeated)
    }
}
