//! Builds a [`History`] from the records.
//!
//! The builder makes one pass over the trace. A period, such as a wait or a belief, is first added
//! as lasting to the end of the run, and is cut short when the record that ends it arrives.

use std::collections::BTreeMap;

use crate::model::resource::ResourceKind;
use crate::sim::id::{FencingToken, GrantId, ProcessId, RecordId};
use crate::sim::kernel::{Label, LossCause};
use crate::sim::protocol::{
    Decision, ExitCause, GrantEnd, MessageName, Note, Outcome, Payload, RequestKind,
};
use crate::sim::time::{Instant, TimeRange};
use crate::trace::history::activity::ActivityTracker;
use crate::trace::history::data::Addition;
use crate::trace::history::types::{ActivityChange, Lapse};
use crate::trace::history::{
    AcquireSpan, Arrival, Belief, ClientHistory, ClientNote, ClockJump, DeniedRequest, FaultSpan,
    FenceState, Grant, GrantEnding, GrantRenewal, GroupHistory, History, Message, NodeKey,
    Operation, Outage, PauseSpan, ResourceHistory, ServiceState, StepStart, Waiter,
};
use crate::trace::{MonitorConfig, Record, RecordKind, Role, RunInfo, Trace};

impl History {
    /// Builds the history of a stored run.
    pub(crate) fn new(run_info: &RunInfo, config: &MonitorConfig, trace: &Trace) -> Self {
        let truncation =
            trace.records.last().filter(|last| matches!(last.kind, RecordKind::Truncated));
        let end = truncation.map_or(config.until, |record| record.at);

        let resources =
            run_info.resources().zip(&run_info.kinds).map(|(process, kind)| ResourceHistory {
                process,
                keeps_all_values: *kind != ResourceKind::Register,
                numeric: run_info.numeric(process).cloned(),
                fences: Vec::new(),
            });
        let history = Self {
            end,
            is_truncated: truncation.is_some(),
            clients: vec![ClientHistory::default(); run_info.client_count],
            resources: resources.collect(),
            // An estimate: about one record in three is the sending of a message.
            messages: Vec::with_capacity(trace.records.len() / 3),
            group: GroupHistory::new(run_info, trace, end),
            ..Self::default()
        };

        let mut builder = Builder {
            run_info,
            trace,
            history,
            message_indices: vec![None; trace.records.len()],
            requests: BTreeMap::new(),
            active_grants: Vec::new(),
            abandoned_grants: Vec::new(),
            newest_token: None,
            trackers: vec![ActivityTracker::default(); run_info.client_count],
        };
        for record in &trace.records {
            builder.observe(record);
        }
        builder.history
    }
}

struct Builder<'a> {
    run_info: &'a RunInfo,
    trace: &'a Trace,
    history: History,
    /// For each record, its message's index in `history.messages`, if it is a `Sent` record.
    message_indices: Vec<Option<u32>>,
    /// The latest request with each label to each recipient.
    requests: BTreeMap<(Label, ProcessId), RecordId>,
    /// The grants that have not ended. There are several only if mutual exclusion has failed.
    active_grants: Vec<GrantId>,
    /// The grants whose holders exceeded their work limit.
    abandoned_grants: Vec<GrantId>,
    /// The token of the last grant, unless the lock service has lost its counter since.
    newest_token: Option<FencingToken>,
    /// One tracker per client.
    trackers: Vec<ActivityTracker>,
}

impl Builder<'_> {
    fn observe(&mut self, record: &Record) {
        let Record { process, at, number: record_id, .. } = *record;
        match record.kind {
            RecordKind::Sent { to, label, payload, arrives_at } => {
                self.on_send(record, to, label, payload, arrives_at);
            }
            RecordKind::Delivered { message, .. } => self.on_arrival(message, record, None),
            RecordKind::Lost { message, reason, .. } => {
                self.on_arrival(message, record, Some(reason))
            }
            RecordKind::PauseStarted { pause, until } => {
                self.history.pauses.push(PauseSpan {
                    process,
                    pause,
                    range: TimeRange::new(at, until.min(self.history.end)),
                    ends_at: until,
                    start_record: record_id,
                });
            }
            RecordKind::PauseEnded { pause } => {
                if let Some(span) = self.history.pauses.iter_mut().rfind(|it| it.pause == pause) {
                    span.range.to = at;
                    span.ends_at = at;
                }
            }
            RecordKind::FaultStarted { fault } => {
                self.history.faults.push(FaultSpan { process, fault, at, start_record: record_id });
                let info = self.run_info.faults.get(usize::from(fault));
                if info.is_some_and(|info| info.forgets_tokens) {
                    self.newest_token = None;
                    self.record_service_state(at);
                }
            }
            RecordKind::Crashed => {
                self.start_outage(record);
                self.stop_believing(record);
                self.stop_waiting(record);
            }
            RecordKind::Restarted => self.on_restart(process, at),
            RecordKind::ClockStepped { by } => {
                self.history.clock_steps.push(ClockJump { process, at, by, record: record_id });
            }
            RecordKind::Note { ref note, refers_to } => match self.run_info.role(process) {
                Role::Client => self.on_client_note(record, note),
                Role::Service => self.on_service_note(record, note, refers_to),
                Role::Resource(_) => self.on_resource_note(record, note),
            },
            _ => {}
        }
        self.track_activity(record);
    }

    fn on_send(
        &mut self,
        record: &Record,
        to: ProcessId,
        label: Label,
        payload: Payload,
        arrives_at: Option<Instant>,
    ) {
        let name = MessageName::from_label(label);
        // Find a response's request by name. Following the record's cause would not work, because
        // another client's release can trigger the response.
        let in_reply_to = if name.reply {
            let request = MessageName { reply: false, ..name };
            self.requests.get(&(request.label(), record.process)).copied()
        } else {
            self.requests.insert((label, to), record.number);
            None
        };

        self.message_indices[record.number.index()] = Some(self.history.messages.len() as u32);
        self.history.messages.push(Message {
            record: record.number,
            name,
            from: record.process,
            to,
            payload,
            sent_at: record.at,
            arrives_at,
            in_reply_to,
            arrival: None,
            duplicates: Vec::new(),
        });
    }

    /// Starts the outage of a process, given the record of its crash or of its exit at a shutdown.
    fn start_outage(&mut self, record: &Record) {
        let is_shutdown = !matches!(record.kind, RecordKind::Crashed);
        self.history.outages.push(Outage {
            process: record.process,
            range: TimeRange::new(record.at, self.history.end),
            start_record: record.number,
            has_ended: false,
            is_shutdown,
        });
    }

    fn on_restart(&mut self, process: ProcessId, at: Instant) {
        let mut outages = self.history.outages.iter_mut().rev();
        if let Some(outage) = outages.find(|outage| outage.process == process) {
            outage.range.to = at;
            outage.has_ended = true;
        }
        if let Some(client) = self.history.clients.get_mut(process.index()) {
            client.program_end = None;
        }
    }

    fn track_activity(&mut self, record: &Record) {
        let client = record.process.index();
        // Only clients have a tracker.
        let Some(tracker) = self.trackers.get_mut(client) else { return };
        tracker.observe(record);

        let activity = tracker.activity();
        let changes = &mut self.history.clients[client].activities;
        match changes.last_mut() {
            Some(last) if last.activity == activity => {}
            // Keep only the last change at each instant.
            Some(last) if last.since == record.at => last.activity = activity,
            _ => changes.push(ActivityChange { since: record.at, activity }),
        }
    }

    /// Handles the delivery or the `loss` of the message whose `Sent` record is `sent`.
    fn on_arrival(&mut self, sent: RecordId, record: &Record, loss: Option<LossCause>) {
        let arrival = Arrival { at: record.at, loss, record: record.number };
        let Some(index) = self.message_indices[sent.index()] else { return };
        let message = &mut self.history.messages[index as usize];
        if message.arrival.is_some() {
            message.duplicates.push(arrival);
            return;
        }

        message.arrival = Some(arrival);
        // A retransmission may have delayed the message.
        if let Some(arrives_at) = &mut message.arrives_at {
            *arrives_at = record.at;
        }
    }

    /// Handles a note of the lock service. `until` is the end of the period that the note starts: a
    /// lease or a lock-delay.
    fn on_service_note(&mut self, record: &Record, note: &Note, until: Option<Instant>) {
        let at = record.at;
        match *note {
            Note::Granted { grant, client, token } => {
                self.on_granted(record, grant, client, token, until);
            }
            Note::Renewed { grant } => {
                if let Some(grant) = self.history.grants.get_mut(grant.index()) {
                    grant.renewals.push(GrantRenewal { at, record: record.number });
                }
                self.set_expiry(grant, at, until);
            }
            Note::TtlReset { grant } => self.set_expiry(grant, at, until),
            Note::GrantEnded { grant, by } => self.on_grant_ended(record, grant, by),
            Note::GrantRevived { grant } => self.on_grant_revived(record, grant, until),
            Note::Queued { client, token, is_fifo } => self.enqueue(record, client, token, is_fifo),
            Note::Dequeued { client } => self.dequeue(client, at),
            Note::KeySet { client } => {
                let range = TimeRange::new(at, self.history.end);
                let key = NodeKey { node: record.process, client, range, end_cause: None };
                self.history.node_keys.push(key);
            }
            Note::KeyDeleted { by } => {
                let mut keys = self.history.node_keys.iter_mut();
                if let Some(key) = keys.rfind(|key| key.node == record.process) {
                    key.range.to = at;
                    key.end_cause = Some(by);
                }
            }
            Note::LockDelayed => {
                let delay = TimeRange::new(at, until.unwrap_or(self.history.end));
                self.history.lock_delays.push(delay);
            }
            Note::Denied { client, request, reason } => {
                if request == RequestKind::Acquire {
                    self.dequeue(client, at);
                }
                let denial = DeniedRequest { at, client, request, reason, record: record.number };
                self.history.denials.push(denial);
            }
            _ => {}
        }
    }

    fn on_granted(
        &mut self,
        record: &Record,
        id: GrantId,
        client: ProcessId,
        token: Option<FencingToken>,
        expires_at: Option<Instant>,
    ) {
        let at = record.at;
        self.history.grants.push(Grant {
            id,
            client,
            token,
            at,
            first_expiry: expires_at,
            expires_at,
            ended: None,
            end_record: None,
            held: vec![TimeRange::new(at, self.history.end)],
            renewals: Vec::new(),
            lapses: Vec::new(),
            record: record.number,
        });

        self.active_grants.push(id);
        self.newest_token = token;
        self.dequeue(client, at);
        self.record_service_state(at);
    }

    fn set_expiry(&mut self, grant_id: GrantId, at: Instant, expires_at: Option<Instant>) {
        let Some(grant) = self.history.grants.get_mut(grant_id.index()) else { return };
        grant.expires_at = expires_at;
        self.record_service_state(at);
    }

    fn on_grant_ended(&mut self, record: &Record, grant_id: GrantId, by: GrantEnd) {
        if !self.active_grants.contains(&grant_id) {
            return;
        }
        let Some(grant) = self.history.grants.get_mut(grant_id.index()) else { return };

        // To the lock service, a release at the work limit looks like any other.
        let is_abandoned = by == GrantEnd::Release && self.abandoned_grants.contains(&grant_id);
        let cause = if is_abandoned { GrantEnd::WorkLimit } else { by };
        grant.ended = Some(GrantEnding { at: record.at, cause });
        grant.end_record = Some(record.number);
        if let Some(held) = grant.held.last_mut() {
            held.to = record.at;
        }

        self.active_grants.retain(|active| *active != grant_id);
        if matches!(cause, GrantEnd::RecordDeleted | GrantEnd::StateLost) {
            self.newest_token = None;
        }
        self.record_service_state(record.at);
    }

    fn on_grant_revived(
        &mut self,
        record: &Record,
        grant_id: GrantId,
        expires_at: Option<Instant>,
    ) {
        let Some(grant) = self.history.grants.get_mut(grant_id.index()) else { return };
        if let Some(ended) = grant.ended
            && let Some(end_record) = grant.end_record
        {
            grant.lapses.push(Lapse { expires_at: grant.expires_at, ended, end_record });
        }
        grant.ended = None;
        grant.end_record = None;
        grant.expires_at = expires_at;
        grant.held.push(TimeRange::new(record.at, self.history.end));

        self.active_grants.push(grant_id);
        self.record_service_state(record.at);
    }

    /// Adds a waiter, which is either in a first-in, first-out queue or awaits a notification.
    fn enqueue(
        &mut self,
        record: &Record,
        client: ProcessId,
        token: Option<FencingToken>,
        is_fifo: bool,
    ) {
        // A client that retries while awaiting a notification keeps its existing entry. A FIFO
        // queue always gets a new entry, because a restarted client can be queued twice.
        if !is_fifo && self.history.waiters_at(record.at).any(|waiter| waiter.client == client) {
            return;
        }
        self.history.waiters.push(Waiter {
            client,
            token,
            range: TimeRange::new(record.at, self.history.end),
            record: record.number,
            has_ended: false,
        });
    }

    fn dequeue(&mut self, client: ProcessId, at: Instant) {
        let mut waiters = self.history.waiters.iter_mut();
        if let Some(waiter) = waiters.find(|waiter| waiter.client == client && !waiter.has_ended) {
            waiter.range.to = at;
            waiter.has_ended = true;
        }
    }

    /// Appends the lock service's current state, after a change at `since`.
    fn record_service_state(&mut self, since: Instant) {
        let grant = self.active_grants.iter().copied().max();
        let expires_at = grant.and_then(|grant| self.history.grant(grant)?.expires_at);
        let state = ServiceState { since, grant, expires_at, newest_token: self.newest_token };

        // Keep only the last state at each instant.
        match self.history.service.last_mut().filter(|last| last.since == since) {
            Some(last) => *last = state,
            None => self.history.service.push(state),
        }
    }

    fn on_client_note(&mut self, record: &Record, note: &Note) {
        let Record { process, at, number: record_id, .. } = *record;
        let range = TimeRange::new(at, self.history.end);
        let client = &mut self.history.clients[process.index()];

        // Steps and waits have their own lists.
        if !matches!(note, Note::StepStarted { .. } | Note::WaitStarted | Note::WaitEnded) {
            client.notes.push(ClientNote { at, note: *note, record: record_id });
        }

        match *note {
            Note::StepStarted { step, scheduled_at } => {
                client.steps.push(StepStart { step, at, due_at: scheduled_at, record: record_id });
            }
            Note::WaitStarted => {
                client.waits.push(AcquireSpan { range, start_record: record_id, has_ended: false });
            }
            Note::WaitEnded => self.stop_waiting(record),
            Note::BeliefStarted { grant, .. } => {
                self.stop_believing(record);
                let belief = Belief {
                    client: process,
                    grant,
                    range,
                    start_record: record_id,
                    end_record: None,
                };
                self.history.clients[process.index()].beliefs.push(belief);
            }
            Note::BeliefEnded { .. } => self.stop_believing(record),
            Note::CacheRead { resource, .. } => {
                let read = cache_read(record, self.run_info.resource(resource));
                self.history.reads.push(read);
            }
            Note::WorkLimitExceeded { grant } => self.abandoned_grants.push(grant),
            Note::ProgramEnded => client.program_end = Some(at),
            Note::ProgramRestarted => client.program_end = None,
            Note::ShutdownStarted => client.program_end = client.program_end.or(Some(at)),
            // The program ended when the shutdown started, but the process is down only now.
            Note::Exited { reason: ExitCause::Shutdown } => self.start_outage(record),
            Note::Exited { .. } => {
                client.program_end = Some(at);
                self.stop_waiting(record);
            }
            _ => {}
        }
    }

    fn stop_believing(&mut self, record: &Record) {
        let client = self.history.clients.get_mut(record.process.index());
        let last = client.and_then(|client| client.beliefs.last_mut());
        if let Some(belief) = last.filter(|belief| belief.end_record.is_none()) {
            belief.range.to = record.at;
            belief.end_record = Some(record.number);
        }
    }

    fn stop_waiting(&mut self, record: &Record) {
        let client = self.history.clients.get_mut(record.process.index());
        let last = client.and_then(|client| client.waits.last_mut());
        if let Some(wait) = last.filter(|wait| !wait.has_ended) {
            wait.range.to = record.at;
            wait.has_ended = true;
        }
    }

    fn on_resource_note(&mut self, record: &Record, note: &Note) {
        match note {
            Note::Decided(decision) => self.on_decision(record, decision),
            Note::FenceForgotten => {
                let index = self.run_info.resource_index(record.process);
                let fences = &mut self.history.resources[index].fences;
                // Before its first operation, a resource has no fence in the history to reset.
                if !fences.is_empty() {
                    fences.push(FenceState { since: record.at, highest: FencingToken::default() });
                }
            }
            _ => {}
        }
    }

    fn on_decision(&mut self, record: &Record, decision: &Decision) {
        // The request comes from the client, or from the Raft leader that forwarded it.
        let request = self.trace.originating_request(record);
        let at = record.at;
        let resource = record.process;
        let amount = self.run_info.addition(decision.client, decision.request.n);
        let addition =
            decision.computed_from.zip(amount).map(|(base, amount)| Addition { base, amount });
        let mut operation = Operation {
            is_write: decision.is_write,
            client: decision.client,
            sender: request.map_or(decision.client, |request| request.process),
            resource,
            value: String::new(),
            effect: String::new(),
            addition,
            key: decision.key,
            grant: decision.grant,
            token: decision.token,
            sent_at: request.map_or(at, |request| request.at),
            decided_at: at,
            outcome: decision.outcome,
            reason: decision.reason,
            highest_before: decision.highest_before,
            highest_after: decision.highest_after,
            // The monitors set these three flags later.
            stale: false,
            is_redundant: false,
            n: decision.request.n,
            late: false,
            record: record.number,
            sent_record: request.map(|request| request.number),
        };

        if decision.is_write {
            operation.value = self.run_info.value(decision.value).to_owned();
            operation.effect = self.run_info.effect_name(resource, decision.value).to_owned();
            self.history.writes.push(operation);
        } else {
            self.history.reads.push(operation);
        }
        self.track_fence(resource, at, decision);
    }

    /// Records the resource's fence, if `decision` is its first or has changed the fence.
    fn track_fence(&mut self, resource: ProcessId, at: Instant, decision: &Decision) {
        let mut resources = self.history.resources.iter_mut();
        let Some(resource_history) = resources.find(|history| history.process == resource) else {
            return;
        };
        let fences = &mut resource_history.fences;
        if fences.is_empty() {
            fences.push(FenceState { since: Instant::ZERO, highest: decision.highest_before });
        }
        if fences.last().is_some_and(|fence| fence.highest != decision.highest_after) {
            fences.push(FenceState { since: at, highest: decision.highest_after });
        }
    }
}

/// Returns the operation for a read of the client's own copy of `resource`.
fn cache_read(record: &Record, resource: ProcessId) -> Operation {
    Operation {
        is_write: false,
        client: record.process,
        sender: record.process,
        resource,
        value: String::new(),
        effect: String::new(),
        addition: None,
        key: None,
        grant: None,
        token: None,
        sent_at: record.at,
        decided_at: record.at,
        outcome: Outcome::Accepted,
        reason: None,
        highest_before: FencingToken::default(),
        highest_after: FencingToken::default(),
        stale: false,
        is_redundant: false,
        n: 0,
        late: false,
        record: record.number,
        sent_record: None,
    }
}
