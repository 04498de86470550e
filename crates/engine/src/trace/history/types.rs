//! The data types that make up a history.
//!
//! A grant is *revived* if it becomes active again after it has ended, for example because a late
//! renewal overwrites the lock record. Each end that a revival undid is a *lapse*.

use std::borrow::Cow;

use crate::model::resource::Numeric;
use crate::sim::id::{FencingToken, GrantId, KeyId, ProcessId, RecordId, StepId};
use crate::sim::kernel::LossCause;
use crate::sim::protocol::{
    DenialReason, GrantEnd, MessageName, Note, Outcome, Payload, Reason, RequestKind,
};
use crate::sim::time::{Instant, Offset, TimeRange};
use crate::trace::history::Activity;
use crate::trace::history::data::Addition;
use crate::trace::{Record, Trace};

/// One grant of the lease, as the lock service saw it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Grant {
    /// The grant's sequence number, starting at 1.
    pub id: GrantId,
    /// The holder.
    pub client: ProcessId,
    /// The fencing token, if the lock service issues one.
    pub token: Option<FencingToken>,
    /// The time of the grant.
    pub at: Instant,
    /// The original expiry; `None` if the lease never expires.
    pub first_expiry: Option<Instant>,
    /// The expiry after the last renewal; `None` if the lease never expires.
    pub expires_at: Option<Instant>,
    /// The time and cause of its end; `None` if it is active when the run ends.
    pub ended: Option<GrantEnding>,
    /// The record that ended it.
    pub end_record: Option<RecordId>,
    /// The intervals in which it was active. There are several only if it was revived.
    pub held: Vec<TimeRange>,
    /// The renewals, in order.
    pub renewals: Vec<GrantRenewal>,
    /// The record that created it.
    pub record: RecordId,
    /// The earlier ends that a revival undid, in order.
    pub(crate) lapses: Vec<Lapse>,
}

impl Grant {
    /// Returns the time of the grant's end, or `None` if it is active when the run ends.
    pub fn ended_at(&self) -> Option<Instant> {
        self.ended.map(|ending| ending.at)
    }

    /// Returns the cause of the grant's end, or `None` if it is active when the run ends.
    pub fn end_cause(&self) -> Option<GrantEnd> {
        self.ended.map(|ending| ending.cause)
    }

    /// Returns the grant as it was before any revival.
    pub fn first_period(&self) -> Cow<'_, Self> {
        self.before_revival(0)
    }

    /// Returns the grant as it was when it last ended before `record`. If it had not ended by then,
    /// returns its first period.
    pub(crate) fn period_before(&self, record: RecordId) -> Cow<'_, Self> {
        let ends = self.lapses.iter().map(|lapse| lapse.end_record).chain(self.end_record);
        let earlier_end_count = ends.filter(|end| *end < record).count();
        self.before_revival(earlier_end_count.saturating_sub(1))
    }

    /// Returns the grant as it was before the revival at `index`, or as it is if there is none.
    fn before_revival(&self, index: usize) -> Cow<'_, Self> {
        let Some(lapse) = self.lapses.get(index) else { return Cow::Borrowed(self) };
        let mut grant = self.clone();
        grant.ended = Some(lapse.ended);
        grant.end_record = Some(lapse.end_record);
        grant.expires_at = lapse.expires_at;
        grant.renewals.retain(|renewal| renewal.record < lapse.end_record);
        grant.held.truncate(index + 1);
        grant.lapses.truncate(index);
        Cow::Owned(grant)
    }

    /// Returns the request with which another client released the grant.
    pub fn foreign_release<'a>(&self, trace: &'a Trace) -> Option<&'a Record> {
        if self.end_cause() != Some(GrantEnd::Release) {
            return None;
        }
        let release = trace.originating_request(trace.get(self.end_record?))?;
        (release.process != self.client).then_some(release)
    }

    /// Returns the period in which the grant remained active after its expiry, if any.
    pub fn overtime(&self) -> Option<TimeRange> {
        let last = self.held.last()?;
        let since = self.expires_at?.max(last.from);
        (since < last.to).then(|| TimeRange::new(since, last.to))
    }

    /// Returns whether the grant is active at `at`.
    pub fn holds_at(&self, at: Instant) -> bool {
        // Ranges are half-open, but a grant that never ended also covers the run's last instant.
        let is_open = self.ended.is_none() && self.held.last().is_some_and(|last| last.from <= at);
        is_open || self.held.iter().any(|range| range.contains(at))
    }
}

/// The time and cause of a grant's end.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct GrantEnding {
    /// The time at which the grant ended.
    pub at: Instant,
    /// The reason that it ended.
    pub cause: GrantEnd,
}

/// A renewal that the lock service accepted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct GrantRenewal {
    /// The time at which the lock service extended the grant.
    pub at: Instant,
    /// The record of the extension.
    pub record: RecordId,
}

/// The end of a grant that was later revived.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Lapse {
    /// The grant's expiry when it ended.
    pub(super) expires_at: Option<Instant>,
    pub(crate) ended: GrantEnding,
    pub(crate) end_record: RecordId,
}

/// A period in which one of several independent nodes, as in Redlock, has a client's lock key.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct NodeKey {
    /// The node.
    pub node: ProcessId,
    /// The client that set the key.
    pub client: ProcessId,
    /// The period, clipped to the run.
    pub range: TimeRange,
    /// The reason that the key was deleted; `None` if it outlasts the run.
    pub end_cause: Option<GrantEnd>,
}

/// The lock service's state between two changes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ServiceState {
    /// The time of the change.
    pub(crate) since: Instant,
    /// The active grant, or the latest one if mutual exclusion has failed.
    pub(crate) grant: Option<GrantId>,
    /// That grant's current expiry, if it has one.
    pub expires_at: Option<Instant>,
    /// The newest token issued, unless the lock service has lost it.
    pub newest_token: Option<FencingToken>,
}

/// A client waiting at the lock service, either in a queue or for a notification.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Waiter {
    /// The waiting client.
    pub client: ProcessId,
    /// The token reserved for it, if any.
    pub(crate) token: Option<FencingToken>,
    /// The period of waiting.
    pub range: TimeRange,
    /// The record that started the wait.
    pub record: RecordId,
    /// Whether the wait ended before the run did.
    pub(crate) has_ended: bool,
}

/// The state of a session, from the client's point of view.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SessionState {
    /// The client has heard from the lock service recently.
    Connected,
    /// The lock service has been silent for so long that the lease may have expired.
    InDoubt,
    /// The client knows that it has lost its lease.
    Lost,
}

/// A state change of a client's session.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SessionChange {
    /// The time of the change.
    pub at: Instant,
    /// The new state.
    pub state: SessionState,
    /// The corresponding record.
    pub(crate) record: RecordId,
}

/// A resource's kind, and its fence over time. The fence is the highest token that it has seen.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct ResourceHistory {
    pub(super) process: ProcessId,
    /// Whether it keeps all values rather than only the last.
    pub(super) keeps_all_values: bool,
    /// The initial value and unit, if the resource is a numeric register.
    pub(super) numeric: Option<Numeric>,
    /// The fence after each change.
    pub(super) fences: Vec<FenceState>,
}

/// A resource's fence between two changes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct FenceState {
    /// The time of the change.
    pub since: Instant,
    /// The highest token that the resource has seen.
    pub highest: FencingToken,
}

/// A read or write, with the resource's decision.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Operation {
    /// Whether this is a write rather than a read.
    pub is_write: bool,
    /// The requesting client.
    pub client: ProcessId,
    /// The client itself, or the Raft leader that forwarded the request.
    pub sender: ProcessId,
    /// The target resource.
    pub resource: ProcessId,
    /// The value written; empty for a read.
    pub value: String,
    /// The name of the write's effect; see
    /// [`RunInfo::effect_name`](crate::trace::RunInfo::effect_name).
    pub effect: String,
    /// The computation behind the value, if this is a write with `add`.
    pub addition: Option<Addition>,
    /// The idempotency key in the request.
    pub key: Option<KeyId>,
    /// The grant under which the client sent the request.
    pub grant: Option<GrantId>,
    /// The fencing token in the request.
    pub token: Option<FencingToken>,
    /// The time at which the request was sent.
    pub sent_at: Instant,
    /// The time at which the resource handled it.
    pub decided_at: Instant,
    /// The resource's decision.
    pub outcome: Outcome,
    /// The reason for a rejection.
    pub reason: Option<Reason>,
    /// The resource's highest token before the operation.
    pub highest_before: FencingToken,
    /// The resource's highest token after the operation.
    pub highest_after: FencingToken,
    /// Whether an operation under a later grant or term superseded it. A read of a local copy is
    /// stale if it missed a confirmed write. Set by the monitors.
    pub stale: bool,
    /// Whether it was handled after its grant or term ended. Set by the monitors.
    pub late: bool,
    /// Whether it should have left a register's number as it was, because it repeats an addition or
    /// is an outdated write that erases one. Set by the monitors.
    pub is_redundant: bool,
    /// The number of its step, as in `A.write#2`, or 0 for a read of a local copy.
    pub n: u16,
    /// The record of the decision or local read.
    pub record: RecordId,
    /// The request's `Sent` record; `None` for a local read.
    pub sent_record: Option<RecordId>,
}

impl Operation {
    /// Returns "stale" if a newer holder's operation came first, "late" if the operation only
    /// arrived after its lease had ended, and `None` if it was in time.
    pub const fn timing(&self) -> Option<&'static str> {
        if self.stale {
            Some("stale")
        } else if self.late {
            Some("late")
        } else {
            None
        }
    }

    /// Returns whether the sender still had its grant or its term when the operation was handled.
    pub(crate) fn is_rightful(&self) -> bool {
        self.epoch().is_some() && !self.late
    }

    /// Returns the ordinal of the sender's grant or, for a forwarded write, the leader's term.
    pub(crate) fn epoch(&self) -> Option<u64> {
        match self.grant {
            Some(grant) => Some(grant.0.get().into()),
            // A leader forwards a write with its term as the token.
            None if self.sender != self.client => self.token.map(|term| term.0),
            None => None,
        }
    }
}

/// The history of one client. All lists are in chronological order.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ClientHistory {
    /// The steps that it started.
    pub steps: Vec<StepStart>,
    /// The periods in which it believed it held the lease.
    pub beliefs: Vec<Belief>,
    /// The periods in which it waited for the lock.
    pub(crate) waits: Vec<AcquireSpan>,
    /// Its notes, except those about steps and waits.
    pub notes: Vec<ClientNote>,
    /// The time at which its program finished or exited, unless it restarted afterward.
    pub program_end: Option<Instant>,
    /// Its activity after each change.
    pub(super) activities: Vec<ActivityChange>,
}

impl ClientHistory {
    /// Returns the client's notes in `from..=to`.
    pub(crate) fn notes_between(
        &self,
        from: Instant,
        to: Instant,
    ) -> impl Iterator<Item = &ClientNote> {
        let first = self.notes.partition_point(|note| note.at < from);
        self.notes[first..].iter().take_while(move |note| note.at <= to)
    }
}

/// The start of a client's next activity.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct ActivityChange {
    pub(super) since: Instant,
    pub(super) activity: Activity,
}

/// The start of a step in a client's program.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct StepStart {
    /// The step.
    pub step: StepId,
    /// The actual start time.
    pub at: Instant,
    /// The scheduled start time, which is earlier than `at` if a pause delayed the step.
    pub due_at: Instant,
    /// The corresponding record.
    pub record: RecordId,
}

/// An interval in which one client believed that it held the lease.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Belief {
    /// The client.
    pub client: ProcessId,
    /// The grant that it believed it held.
    pub grant: GrantId,
    /// The interval.
    pub range: TimeRange,
    /// The record that started the belief.
    pub start_record: RecordId,
    /// The record that ended the belief; `None` if it lasted until the end of the run.
    pub(crate) end_record: Option<RecordId>,
}

/// A part of a [`Belief`] that is either correct or wrong throughout.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct BeliefPart {
    /// The period that the part covers.
    pub range: TimeRange,
    /// Whether the grant was active.
    pub is_correct: bool,
}

/// An interval in which one client waited for the lock.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct AcquireSpan {
    /// The period of waiting.
    pub(crate) range: TimeRange,
    /// The record that started the wait.
    pub(crate) start_record: RecordId,
    /// Whether the wait ended before the run did.
    pub(crate) has_ended: bool,
}

/// A note recorded by a client.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ClientNote {
    /// The time of the note.
    pub at: Instant,
    /// The note.
    pub note: Note,
    /// The corresponding record.
    pub record: RecordId,
}

/// A message and its delivery or loss.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Message {
    /// The `Sent` record, which identifies the message.
    pub record: RecordId,
    /// The name that faults use to refer to it, such as `A.write#2`.
    pub name: MessageName,
    /// The sender.
    pub from: ProcessId,
    /// The receiver.
    pub to: ProcessId,
    /// The contents.
    pub payload: Payload,
    /// The time at which it was sent.
    pub sent_at: Instant,
    /// The time of its first arrival, or the scheduled time if it was still in flight when the run
    /// ended. `None` if it was lost when sent.
    pub arrives_at: Option<Instant>,
    /// The request's `Sent` record, if this is a response.
    pub in_reply_to: Option<RecordId>,
    /// The first delivery or loss; `None` if it was still in flight when the run ended.
    pub arrival: Option<Arrival>,
    /// The deliveries or losses of its duplicates.
    pub duplicates: Vec<Arrival>,
}

impl Message {
    /// Returns every delivery or loss, including those of duplicates.
    pub fn arrivals(&self) -> impl Iterator<Item = &Arrival> {
        self.arrival.iter().chain(&self.duplicates)
    }
}

/// The delivery or loss of a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Arrival {
    /// The time of the delivery or loss.
    pub at: Instant,
    /// The cause of the loss; `None` if the message was delivered.
    pub loss: Option<LossCause>,
    /// The corresponding record.
    pub record: RecordId,
}

/// A request that the lock service denied.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct DeniedRequest {
    /// The time of the denial.
    pub at: Instant,
    /// The requesting client.
    pub client: ProcessId,
    /// The kind of request.
    pub request: RequestKind,
    /// The reason for the denial.
    pub reason: DenialReason,
    /// The corresponding record.
    pub record: RecordId,
}

/// An occurrence of a pause.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PauseSpan {
    /// The paused process.
    pub(crate) process: ProcessId,
    /// The index into [`RunInfo::pauses`](crate::trace::RunInfo::pauses).
    pub pause: u16,
    /// The period of the pause, clipped to the run.
    pub range: TimeRange,
    /// The end, which may be after the end of the run. A crash can bring it forward.
    pub ends_at: Instant,
    /// The record that started the pause.
    pub start_record: RecordId,
}

/// The start of a timed fault. Its duration is in the [`FaultInfo`](crate::trace::FaultInfo).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct FaultSpan {
    /// The process in whose lane the fault is recorded.
    pub process: ProcessId,
    /// The index into [`RunInfo::faults`](crate::trace::RunInfo::faults).
    pub fault: u16,
    /// The start time.
    pub(crate) at: Instant,
    /// The record that started the fault.
    pub start_record: RecordId,
}

/// A period in which a process was down.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Outage {
    /// The process that was down.
    pub(crate) process: ProcessId,
    /// From the crash or exit to the restart, or to the end of the run.
    pub range: TimeRange,
    /// The record of the crash or exit.
    pub(crate) start_record: RecordId,
    /// Whether the process restarted.
    pub has_ended: bool,
    /// Whether the process shut down cleanly.
    pub is_shutdown: bool,
}

/// A sudden jump (a "step") of a process's wall clock.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ClockJump {
    /// The affected process.
    pub process: ProcessId,
    /// The true time of the step.
    pub at: Instant,
    /// The size of the step; negative if the clock was set back.
    pub by: Offset,
    /// The corresponding record.
    pub record: RecordId,
}
