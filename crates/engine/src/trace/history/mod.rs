//! An index over a run's records: grants, beliefs, waits, operations and client activity.
//!
//! Query the [`History`] of a stored run instead of scanning its records. Lease state comes from
//! the lock service's notes and is never derived from a TTL. The explorer's runs store no records,
//! so they have no history and use only the monitors in `check`.

mod activity;
mod build;
mod data;
mod group;
#[cfg(test)]
mod tests;
mod types;

pub(crate) use activity::IdleState;
pub use activity::{Activity, ClientStatus};
pub use data::{Addition, Balance, EffectCount, Oversale};
pub use group::{
    CommittedWrite, GroupHistory, LeaderTransfer, LeaseCheck, LeaseSpan, Promise,
    RegisterOperation, RoleSpan,
};
use types::ResourceHistory;
pub use types::{
    AcquireSpan, Arrival, Belief, BeliefPart, ClientHistory, ClientNote, ClockJump, DeniedRequest,
    FaultSpan, FenceState, Grant, GrantEnding, GrantRenewal, Message, NodeKey, Operation, Outage,
    PauseSpan, ServiceState, SessionChange, SessionState, StepStart, Waiter,
};

use crate::sim::id::{GrantId, ProcessId, RecordId};
use crate::sim::protocol::{LossSignal, MessageName, Note, Payload};
use crate::sim::time::{Duration, Instant, TimeRange};

/// The indexed events of one run. Queries for an instant include all events at that instant.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct History {
    /// The time at which the run ended.
    pub end: Instant,
    /// Whether the run ended early because it reached the record limit.
    pub is_truncated: bool,
    /// All grants. Grant `n` is at index `n - 1`.
    pub grants: Vec<Grant>,
    /// The keys of the nodes, in the order they were set. Empty unless a grant needs a quorum.
    pub node_keys: Vec<NodeKey>,
    /// All writes, in the order the resources handled them.
    pub writes: Vec<Operation>,
    /// All reads, including those of a local copy, in the order they were handled.
    pub reads: Vec<Operation>,
    /// Each client's history, indexed by [`ProcessId`].
    pub clients: Vec<ClientHistory>,
    /// All messages, in the order they were sent.
    pub messages: Vec<Message>,
    /// The requests that the lock service denied.
    pub denials: Vec<DeniedRequest>,
    /// All pauses, ordered by start time.
    pub pauses: Vec<PauseSpan>,
    /// The timed faults, ordered by start time.
    pub faults: Vec<FaultSpan>,
    /// The periods in which processes were down.
    pub(crate) outages: Vec<Outage>,
    /// All wall clock steps, in chronological order.
    pub clock_steps: Vec<ClockJump>,
    /// The history of the Raft group, if the run has one.
    pub group: Option<GroupHistory>,
    /// The clients that waited at the lock service, in arrival order.
    pub waiters: Vec<Waiter>,
    /// The periods in which a lock-delay blocked new grants.
    pub lock_delays: Vec<TimeRange>,
    /// The lock service's state after each change.
    service: Vec<ServiceState>,
    resources: Vec<ResourceHistory>,
}

/// Returns the last item at or before `at`. The list must be sorted by time.
fn last_at<T>(list: &[T], at: Instant, time_of: impl Fn(&T) -> Instant) -> Option<&T> {
    list[..list.partition_point(|item| time_of(item) <= at)].last()
}

impl History {
    /// Returns the lock service's state.
    pub fn service_at(&self, at: Instant) -> ServiceState {
        last_at(&self.service, at, |state| state.since).copied().unwrap_or_default()
    }

    /// Returns the active grant, or the latest one if several are active.
    pub fn holder_at(&self, at: Instant) -> Option<&Grant> {
        self.grant(self.service_at(at).grant?)
    }

    /// Returns the clients waiting at the lock service, in arrival order.
    pub fn waiters_at(&self, at: Instant) -> impl Iterator<Item = &Waiter> {
        let is_waiting = move |waiter: &&Waiter| {
            // Ranges are half-open, but a wait that never ended also covers the run's last instant.
            waiter.range.contains(at) || (!waiter.has_ended && waiter.range.from <= at)
        };
        self.waiters.iter().filter(is_waiting)
    }

    /// Returns the TTL that the lock service granted, if it differs from the requested one.
    pub fn granted_ttl(&self) -> Option<Duration> {
        self.messages.iter().find_map(|message| match message.payload {
            Payload::TtlAdjusted { ttl } => ttl.duration(),
            _ => None,
        })
    }

    /// Returns the state changes of a client's session, in order.
    pub(crate) fn session_changes(&self, client: ProcessId) -> Vec<SessionChange> {
        let notes = self.clients.get(client.index()).map_or(&[][..], |client| &client.notes);
        let mut changes: Vec<SessionChange> = Vec::new();
        for &ClientNote { at, note, record } in notes {
            let state = match note {
                Note::BeliefStarted { .. } | Note::RenewalConfirmed { .. } => {
                    SessionState::Connected
                }
                Note::InDoubt { .. } => SessionState::InDoubt,
                // Without a connection, the client only assumes that its lease is lost. Nothing has
                // confirmed the loss, so the session state does not change.
                Note::LossDetected {
                    signal: LossSignal::Silence | LossSignal::Disconnected,
                    ..
                } => continue,
                Note::LossDetected { .. } => SessionState::Lost,
                _ => continue,
            };
            if changes.last().is_none_or(|last| last.state != state) {
                changes.push(SessionChange { at, state, record });
            }
        }
        changes
    }

    /// Returns a client's session state. Returns `None` before its first lease, and while it is
    /// connected but does not believe that it holds a lease.
    pub fn session_at(&self, client: ProcessId, at: Instant) -> Option<SessionState> {
        let changes = self.session_changes(client);
        let last = last_at(&changes, at, |change| change.at)?.state;
        let is_open = last != SessionState::Connected || self.belief_at(client, at).is_some();
        is_open.then_some(last)
    }

    /// Returns the grant with the given id.
    pub fn grant(&self, grant: GrantId) -> Option<&Grant> {
        self.grants.get(grant.index())
    }

    /// Returns the client's belief that it holds the lease, if it has one.
    pub fn belief_at(&self, client: ProcessId, at: Instant) -> Option<&Belief> {
        let beliefs = &self.clients.get(client.index())?.beliefs;
        let last = last_at(beliefs, at, |belief| belief.range.from)?;
        (last.end_record.is_none() || at < last.range.to).then_some(last)
    }

    /// Returns the time at which a belief became wrong, or `None` if it is correct at `at`.
    pub fn wrong_since(&self, belief: &Belief, at: Instant) -> Option<Instant> {
        let grant = self.grant(belief.grant).filter(|grant| !grant.holds_at(at))?;
        let ended_at = grant.held.iter().rev().map(|held| held.to).find(|end| *end <= at)?;
        // The grant may have ended before the client even learned of it.
        Some(ended_at.max(belief.range.from))
    }

    /// Splits a belief into the parts in which its grant was active and those in which it was not.
    pub fn belief_parts(&self, belief: &Belief) -> Vec<BeliefPart> {
        let TimeRange { mut from, to: end } = belief.range;
        let periods = self.grant(belief.grant).map_or(&[][..], |grant| &grant.held);

        let wrong = |from, to| BeliefPart { range: TimeRange::new(from, to), is_correct: false };
        let correct = |from, to| BeliefPart { range: TimeRange::new(from, to), is_correct: true };

        // `from` advances to the end of each part.
        let mut parts = Vec::new();
        for held in periods.iter().filter(|held| held.from < end) {
            // The belief is wrong before this period, and correct during it.
            if from < held.from {
                parts.push(wrong(from, held.from));
                from = held.from;
            }
            let held_until = held.to.min(end);
            if from < held_until {
                parts.push(correct(from, held_until));
                from = held_until;
            }
        }
        if from < end {
            parts.push(wrong(from, end));
        }
        parts
    }

    /// Returns whether a client is waiting for the lock.
    pub fn is_waiting_at(&self, client: ProcessId, at: Instant) -> bool {
        let waits = self.clients.get(client.index()).map_or(&[][..], |client| &client.waits);
        last_at(waits, at, |wait| wait.range.from)
            .is_some_and(|wait| !wait.has_ended || at < wait.range.to)
    }

    /// Returns a client's activity.
    pub fn activity_at(&self, client: ProcessId, at: Instant) -> Activity {
        let client = self.clients.get(client.index());
        let last = client.and_then(|client| last_at(&client.activities, at, |change| change.since));
        last.map_or_else(Activity::default, |change| change.activity)
    }

    /// Returns a resource's fence, or `None` if it handles no operation in the whole run.
    pub fn fence_at(&self, resource: ProcessId, at: Instant) -> Option<FenceState> {
        last_at(self.fences(resource), at, |fence| fence.since).copied()
    }

    /// Returns a resource's initial fence and its fence after each change, in chronological order.
    pub fn fences(&self, resource: ProcessId) -> &[FenceState] {
        self.resource(resource).map_or(&[], |resource| &resource.fences)
    }

    fn resource(&self, process: ProcessId) -> Option<&ResourceHistory> {
        self.resources.iter().find(|resource| resource.process == process)
    }

    /// Returns the operation for the record of a decision or local read.
    pub fn operation(&self, record: RecordId) -> Option<&Operation> {
        [&self.writes, &self.reads].into_iter().find_map(|operations| {
            let index = operations.binary_search_by_key(&record, |operation| operation.record);
            index.ok().map(|index| &operations[index])
        })
    }

    /// Returns the read or write with this record, so that the monitors can classify it.
    pub(crate) fn operation_mut(&mut self, record: RecordId) -> Option<&mut Operation> {
        [&mut self.writes, &mut self.reads].into_iter().find_map(|operations| {
            let index = operations.binary_search_by_key(&record, |op| op.record).ok()?;
            operations.get_mut(index)
        })
    }

    /// Returns the message for a `Sent` record.
    pub fn message(&self, record: RecordId) -> Option<&Message> {
        let index = self.messages.binary_search_by_key(&record, |message| message.record).ok()?;
        self.messages.get(index)
    }

    /// Returns whether a request repeats an attempt from the same run of its client's program.
    pub fn is_retry(&self, request: &Message) -> bool {
        let name = request.name;
        let previous = MessageName { attempt: name.attempt.saturating_sub(1), ..name };
        let earlier =
            &self.messages[..self.messages.partition_point(|it| it.record < request.record)];
        let previous = (name.attempt > 1).then(|| earlier.iter().rfind(|it| it.name == previous));
        previous.flatten().is_some_and(|previous| {
            let between = previous.record..request.record;
            let mut notes =
                self.clients[name.client.index()].notes_between(previous.sent_at, request.sent_at);
            !self.outages_of(name.client).any(|outage| between.contains(&outage.start_record))
                && !notes.any(|it| it.note == Note::ProgramRestarted)
        })
    }

    /// Returns all beliefs, grouped by client.
    pub fn beliefs(&self) -> impl Iterator<Item = &Belief> {
        self.clients.iter().flat_map(|client| &client.beliefs)
    }

    /// Returns a process's pauses, in order.
    pub fn pauses_of(&self, process: ProcessId) -> impl Iterator<Item = &PauseSpan> {
        self.pauses.iter().filter(move |pause| pause.process == process)
    }

    /// Returns a process's outages, in order.
    pub fn outages_of(&self, process: ProcessId) -> impl Iterator<Item = &Outage> {
        self.outages.iter().filter(move |outage| outage.process == process)
    }
}
