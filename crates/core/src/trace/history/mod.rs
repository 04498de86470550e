//! What happened in a run, put in order once: who held the lease and who believed so, who waited,
//! what the resources decided, and what each client did.
//!
//! Whoever wants to know such a thing of a stored run asks its [`History`] and does not walk the
//! records. What holds comes from the lock service's own notes; it is never computed from a TTL.
//! Sweeps store no records: there the monitors of `property` watch each run as it happens.

mod activity;
mod build;
mod group;
mod parts;
mod series;
#[cfg(test)]
mod tests;

pub use activity::{Activity, Doing};
pub use group::{
    CommittedWrite, GroupHistory, HandOver, LeaseSpan, Promise, RegisterOperation, RoleSpan,
};
use parts::ResourceHistory;
pub use parts::{
    Arrival, Belief, ClientHistory, ClientNote, ClockStep, FaultSpan, Fence, Grant, Message,
    NotFree, Operation, Outage, PauseSpan, RefusedRequest, ServiceState, SessionChange,
    SessionState, StepBegun, Wait, Waiter,
};
pub use series::PlaceInLine;

use crate::id::{GrantNo, ProcessId, RecordNo};
use crate::protocol::{LossSign, Note, Outcome, Payload};
use crate::time::{Duration, Instant, TimeRange};

/// Everything that happened in one run.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct History {
    pub end: Instant,
    /// Whether it ended early, at the limit of records.
    pub is_cut_short: bool,
    /// Every grant, at the place of its number.
    pub grants: Vec<Grant>,
    /// The writes that resources decided about, in the order of the decisions.
    pub writes: Vec<Operation>,
    /// The reads, likewise; also those of a client's own copy.
    pub reads: Vec<Operation>,
    pub clients: Vec<ClientHistory>,
    /// Every message, in the order of sending.
    pub messages: Vec<Message>,
    pub refusals: Vec<RefusedRequest>,
    /// The pauses of all processes, in the order in which they began.
    pub pauses: Vec<PauseSpan>,
    /// The faults that have an instant.
    pub faults: Vec<FaultSpan>,
    /// The times at which processes were down.
    pub outages: Vec<Outage>,
    pub clock_steps: Vec<ClockStep>,
    /// What its replicas did, where the run has a group of them.
    pub group: Option<GroupHistory>,
    /// Who waited at the lock service, in the order of asking.
    pub waiters: Vec<Waiter>,
    /// When the lock service gave the lock to nobody because of a lock-delay.
    pub lock_delays: Vec<TimeRange>,
    /// What the lock service had decided, from each change on.
    service: Vec<ServiceState>,
    resources: Vec<ResourceHistory>,
}

/// The last of a list in the order of time that is not after `at`.
fn last_at<T>(list: &[T], at: Instant, when: impl Fn(&T) -> Instant) -> Option<&T> {
    list[..list.partition_point(|item| when(item) <= at)].last()
}

// "At an instant" means: after everything that happened then.
impl History {
    /// What the lock service had decided.
    pub fn service_at(&self, at: Instant) -> ServiceState {
        last_at(&self.service, at, |state| state.since).copied().unwrap_or_default()
    }

    /// The grant that holds at an instant; the latest, if there are several.
    pub fn holder_at(&self, at: Instant) -> Option<&Grant> {
        self.grant(self.service_at(at).grant?)
    }

    /// Why the lock cannot be had by anybody else; none: it is free.
    pub fn not_free_at(&self, at: Instant) -> Option<NotFree> {
        let Some(holder) = self.holder_at(at) else {
            let delay = self.lock_delays.iter().rev().find(|delay| delay.contains(at));
            return delay.map(|delay| NotFree::LockDelay { until: delay.to });
        };
        let grant = holder.ordinal;
        Some(match self.service_at(at).expires {
            Some(since) if since <= at => {
                NotFree::Overdue { grant, since, until: holder.ended.map(|(ended, _)| ended) }
            }
            until => NotFree::Held { grant, until },
        })
    }

    /// Who waits at the lock service, in the order of asking.
    pub fn waiters_at(&self, at: Instant) -> impl Iterator<Item = &Waiter> {
        let waits = move |it: &&Waiter| it.range.contains(at) || !it.is_over && it.range.from <= at;
        self.waiters.iter().filter(waits)
    }

    /// The TTL that the lock service gave, where it was not the one asked for.
    pub fn ttl_given(&self) -> Option<Duration> {
        self.messages.iter().find_map(|message| match message.payload {
            Payload::TtlGiven { ttl } => ttl.length(),
            _ => None,
        })
    }

    /// How a client's session stood, from each change on.
    pub fn session_changes(&self, client: ProcessId) -> Vec<SessionChange> {
        let notes = self.clients.get(client.index()).map_or(&[][..], |client| &client.notes);
        let mut changes: Vec<SessionChange> = Vec::new();
        for &ClientNote { at, note, record } in notes {
            let state = match note {
                Note::Believed { .. } | Note::RenewalHeard { .. } => SessionState::Connected,
                Note::Doubted { .. } => SessionState::InDoubt,
                // It takes the lease for lost, and knows no more than before.
                Note::LossLearned { how: LossSign::Silence, .. } => continue,
                Note::LossLearned { .. } => SessionState::Lost,
                _ => continue,
            };
            if changes.last().is_none_or(|last| last.state != state) {
                changes.push(SessionChange { at, state, record });
            }
        }
        changes
    }

    /// How a client's session stands; none: it holds no lease, as far as it knows, and lost none.
    pub fn session_at(&self, client: ProcessId, at: Instant) -> Option<SessionState> {
        let changes = self.session_changes(client);
        let last = last_at(&changes, at, |change| change.at)?.state;
        let is_open = last != SessionState::Connected || self.belief_at(client, at).is_some();
        is_open.then_some(last)
    }

    /// A grant by its number.
    pub fn grant(&self, grant: GrantNo) -> Option<&Grant> {
        self.grants.get(grant.index())
    }

    /// The grant given by that record.
    pub fn grant_of(&self, record: RecordNo) -> Option<&Grant> {
        let place = self.grants.binary_search_by_key(&record, |grant| grant.record).ok()?;
        self.grants.get(place)
    }

    /// What a client believes: by which grant it holds the lease.
    pub fn belief_at(&self, client: ProcessId, at: Instant) -> Option<&Belief> {
        let beliefs = &self.clients.get(client.index())?.beliefs;
        let last = last_at(beliefs, at, |belief| belief.range.from)?;
        (last.ended.is_none() || at < last.range.to).then_some(last)
    }

    /// Since when a belief has been wrong, if it is at that instant.
    pub fn wrong_since(&self, belief: &Belief, at: Instant) -> Option<Instant> {
        let grant = self.grant(belief.grant).filter(|grant| !grant.holds_at(at))?;
        let over = grant.held.iter().rev().map(|held| held.to).find(|over| *over <= at);
        over.map(|over| over.max(belief.range.from))
    }

    /// A belief cut where its grant began or ceased to hold: each part, and whether it is right.
    pub fn belief_parts(&self, belief: &Belief) -> Vec<(TimeRange, bool)> {
        let TimeRange { mut from, to: end } = belief.range;
        let mut parts = Vec::new();
        let held = self.grant(belief.grant).map_or(&[][..], |grant| &grant.held);
        for held in held.iter().filter(|held| held.from < end) {
            for (to, is_right) in [(held.from, false), (held.to.min(end), true)] {
                if from < to {
                    parts.push((TimeRange::new(from, to), is_right));
                    from = to;
                }
            }
        }
        if from < end {
            parts.push((TimeRange::new(from, end), false));
        }
        parts
    }

    /// Whether a client waits for the lock.
    pub fn waits_at(&self, client: ProcessId, at: Instant) -> bool {
        let waits = self.clients.get(client.index()).map_or(&[][..], |client| &client.waits);
        last_at(waits, at, |wait| wait.range.from)
            .is_some_and(|wait| !wait.is_over || at < wait.range.to)
    }

    /// What a client does.
    pub fn activity_at(&self, client: ProcessId, at: Instant) -> Activity {
        let client = self.clients.get(client.index());
        let last = client.and_then(|client| last_at(&client.activities, at, |(since, _)| *since));
        last.map_or_else(Activity::default, |(_, activity)| *activity)
    }

    /// The highest token that a resource has seen; none if it never decided about anything.
    pub fn fence_at(&self, resource: ProcessId, at: Instant) -> Option<Fence> {
        let fences = &self.resource(resource)?.fences;
        last_at(fences, at, |fence| fence.since).copied()
    }

    /// The last operation that a resource decided about.
    pub fn last_operation_at(&self, resource: ProcessId, at: Instant) -> Option<&Operation> {
        let last = |list: &'_ [Operation]| {
            let before = list.partition_point(|operation| operation.decided <= at);
            list[..before]
                .iter()
                .rposition(|it| it.resource == resource && it.sent_record.is_some())
        };
        let write = last(&self.writes).map(|place| &self.writes[place]);
        let read = last(&self.reads).map(|place| &self.reads[place]);
        write.into_iter().chain(read).max_by_key(|operation| operation.record)
    }

    /// What a resource holds: all accepted values, or the last one.
    pub fn data_at(&self, resource: ProcessId, at: Instant) -> Vec<String> {
        let keeps_all = self.resource(resource).is_some_and(|it| it.keeps_all);
        let accepted = self
            .writes
            .iter()
            .take_while(|write| write.decided <= at)
            .filter(|write| write.resource == resource && write.outcome == Outcome::Accepted);
        let text = |write: &Operation| write.value.clone();
        match keeps_all {
            true => accepted.map(text).collect(),
            false => accepted.last().map(text).into_iter().collect(),
        }
    }

    fn resource(&self, process: ProcessId) -> Option<&ResourceHistory> {
        self.resources.iter().find(|resource| resource.process == process)
    }

    /// The operation decided (or read of the own copy made) by that record.
    pub fn operation(&self, record: RecordNo) -> Option<&Operation> {
        [&self.writes, &self.reads].into_iter().find_map(|operations| {
            let place = operations.binary_search_by_key(&record, |operation| operation.record);
            place.ok().map(|place| &operations[place])
        })
    }

    /// Notes what monitors found out about an operation.
    pub(crate) fn judge(&mut self, record: RecordNo, stale: bool, late: bool) {
        for operations in [&mut self.writes, &mut self.reads] {
            if let Ok(place) = operations.binary_search_by_key(&record, |it| it.record) {
                (operations[place].stale, operations[place].late) = (stale, late);
            }
        }
    }

    /// The message that a record sent.
    pub fn message(&self, record: RecordNo) -> Option<&Message> {
        let place = self.messages.binary_search_by_key(&record, |message| message.record).ok()?;
        self.messages.get(place)
    }

    /// Every belief, client by client.
    pub fn beliefs(&self) -> impl Iterator<Item = &Belief> {
        self.clients.iter().flat_map(|client| &client.beliefs)
    }

    /// The pauses of one process, in order.
    pub fn pauses_of(&self, process: ProcessId) -> impl Iterator<Item = &PauseSpan> {
        self.pauses.iter().filter(move |pause| pause.process == process)
    }

    /// The times at which one process was down, in order.
    pub fn outages_of(&self, process: ProcessId) -> impl Iterator<Item = &Outage> {
        self.outages.iter().filter(move |outage| outage.process == process)
    }
}
