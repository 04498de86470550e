//! Builds a [`History`] from the records.

use std::collections::BTreeMap;

use crate::model::resource::ResourceKind;
use crate::sim::id::{FencingToken, GrantId, ProcessId, RecordId};
use crate::sim::kernel::{Label, LossCause};
use crate::sim::protocol::{
    Decision, ExitCause, GrantEnd, MessageName, Note, Outcome, RequestKind,
};
use crate::sim::time::{Instant, TimeRange};
use crate::trace::history::activity::ActivityTracker;
use crate::trace::history::data::Addition;
use crate::trace::history::types::Lapse;
use crate::trace::history::{
    Arrival, Belief, ClientHistory, ClientNote, ClockJump, DeniedRequest, FaultSpan, Fence, Grant,
    GroupHistory, History, Message, Operation, Outage, PauseSpan, ResourceHistory, ServiceState,
    StepStart, Wait, Waiter,
};
use crate::trace::{MonitorConfig, Record, RecordKind, Role, RunInfo, Trace};

impl History {
    /// Builds the history of a stored run.
    pub(crate) fn new(run_info: &RunInfo, config: &MonitorConfig, trace: &Trace) -> Self {
        let (end, is_truncated) = match trace.records.last() {
            Some(Record { at, kind: RecordKind::Truncated, .. }) => (*at, true),
            _ => (config.until, false),
        };
        let resources =
            run_info.resources().zip(&run_info.kinds).map(|(process, kind)| ResourceHistory {
                process,
                keeps_all_values: *kind != ResourceKind::Register,
                numeric: run_info.numeric(process).cloned(),
                fences: Vec::new(),
            });
        let history = Self {
            end,
            is_truncated,
            clients: vec![ClientHistory::default(); run_info.client_count],
            resources: resources.collect(),
            messages: Vec::with_capacity(trace.records.len() / 3),
            group: GroupHistory::new(run_info, trace, end),
            ..Self::default()
        };
        let mut builder = Builder {
            run_info,
            trace,
            history,
            message_indices: vec![0; trace.records.len()],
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
    /// The index into `history.messages` for each `Sent` record.
    message_indices: Vec<u32>,
    /// The latest request with each label to each recipient.
    requests: BTreeMap<(Label, ProcessId), RecordId>,
    /// The active grants.
    active_grants: Vec<GrantId>,
    /// The grants whose holders exceeded their work limit.
    abandoned_grants: Vec<GrantId>,
    newest_token: Option<FencingToken>,
    trackers: Vec<ActivityTracker>,
}

impl Builder<'_> {
    fn observe(&mut self, record: &Record) {
        let process = record.process;
        let at = record.at;
        let record_id = record.number;
        let end = self.history.end;
        match record.kind {
            RecordKind::Sent { to, label, payload, arrives_at } => {
                let name = MessageName::from_label(label);
                // Find a response's request by name. Following the record's cause would not work,
                // because another client's release can trigger the response.
                let request_name = MessageName { reply: false, ..name };
                let in_reply_to = if name.reply {
                    self.requests.get(&(request_name.label(), process)).copied()
                } else {
                    self.requests.insert((label, to), record_id);
                    None
                };
                self.message_indices[record_id.index()] = self.history.messages.len() as u32;
                self.history.messages.push(Message {
                    record: record_id,
                    name,
                    from: process,
                    to,
                    payload,
                    sent_at: at,
                    arrives_at,
                    in_reply_to,
                    arrival: None,
                    duplicates: Vec::new(),
                });
            }
            RecordKind::Delivered { message, .. } => self.on_arrival(message, record, None),
            RecordKind::Lost { message, reason, .. } => {
                self.on_arrival(message, record, Some(reason))
            }
            RecordKind::PauseStarted { pause, until } => {
                let range = TimeRange::new(at, until.min(end));
                let start_record = record_id;
                self.history.pauses.push(PauseSpan {
                    process,
                    pause,
                    range,
                    ends_at: until,
                    start_record,
                });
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
                self.start_outage(record, false);
                self.stop_believing(record);
                self.stop_waiting(record);
            }
            RecordKind::Restarted => self.on_restart(process, at),
            RecordKind::ClockStepped { by } => {
                self.history.clock_steps.push(ClockJump { process, at, by, record: record_id });
            }
            RecordKind::Note {
                note: ref note @ Note::Exited { reason: ExitCause::Shutdown },
                ..
            } => {
                self.start_outage(record, true);
                self.on_client_note(record, note);
            }
            RecordKind::Note { note: ref note @ Note::WorkLimitExceeded { grant }, .. } => {
                self.abandoned_grants.push(grant);
                self.on_client_note(record, note);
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

    fn start_outage(&mut self, record: &Record, is_shutdown: bool) {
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
        let process = record.process;
        let at = record.at;
        if let Some(tracker) = self.trackers.get_mut(process.index()) {
            tracker.observe(record);
            let activity = tracker.activity();
            let activities = &mut self.history.clients[process.index()].activities;
            match activities.last_mut() {
                Some((_, last)) if *last == activity => {}
                Some((since, last)) if *since == at => *last = activity,
                _ => activities.push((at, activity)),
            }
        }
    }

    fn on_arrival(&mut self, message: RecordId, record: &Record, loss: Option<LossCause>) {
        let arrival = Arrival { at: record.at, loss, record: record.number };
        let index = self.message_indices[message.index()] as usize;
        let Some(message) = self.history.messages.get_mut(index) else { return };
        match &mut message.arrival {
            first @ None => {
                *first = Some(arrival);
                // A retransmission may have delayed the message.
                message.arrives_at = message.arrives_at.map(|_| record.at);
            }
            Some(_) => message.duplicates.push(arrival),
        }
    }

    fn on_service_note(&mut self, record: &Record, note: &Note, refers_to: Option<Instant>) {
        let at = record.at;
        let record_id = record.number;
        // Intervals extend to the end of the run until a record closes them.
        let end = self.history.end;
        let grants = &mut self.history.grants;
        match *note {
            Note::Granted { grant: grant_id, client, token } => {
                grants.push(Grant {
                    id: grant_id,
                    client,
                    token,
                    at,
                    first_expiry: refers_to,
                    expires_at: refers_to,
                    ended: None,
                    end_record: None,
                    held: vec![TimeRange::new(at, end)],
                    renewals: Vec::new(),
                    lapses: Vec::new(),
                    record: record_id,
                });
                self.active_grants.push(grant_id);
                self.newest_token = token;
                self.dequeue(client, at);
            }
            Note::Renewed { grant } => {
                let Some(grant) = grants.get_mut(grant.index()) else { return };
                grant.expires_at = refers_to;
                grant.renewals.push((at, record_id));
            }
            Note::TtlReset { grant } => {
                let Some(grant) = grants.get_mut(grant.index()) else { return };
                grant.expires_at = refers_to;
            }
            Note::GrantEnded { grant: grant_id, by } => {
                let is_abandoned =
                    by == GrantEnd::Release && self.abandoned_grants.contains(&grant_id);
                let by = if is_abandoned { GrantEnd::WorkLimit } else { by };
                let is_held = self.active_grants.contains(&grant_id);
                let grant = grants.get_mut(grant_id.index()).filter(|_| is_held);
                let Some(grant) = grant else { return };
                grant.ended = Some((at, by));
                grant.end_record = Some(record_id);
                if let Some(held) = grant.held.last_mut() {
                    held.to = at;
                }
                self.active_grants.retain(|held| *held != grant_id);
                if matches!(by, GrantEnd::RecordDeleted | GrantEnd::StateLost) {
                    self.newest_token = None;
                }
            }
            Note::GrantRevived { grant: grant_id } => {
                let Some(grant) = grants.get_mut(grant_id.index()) else { return };
                if let Grant {
                    ended: Some(ended), end_record: Some(end_record), expires_at, ..
                } = *grant
                {
                    grant.lapses.push(Lapse {
                        expires_at,
                        ended,
                        end_record,
                        revival_record: record_id,
                    });
                }
                grant.ended = None;
                grant.end_record = None;
                grant.expires_at = refers_to;
                grant.held.push(TimeRange::new(at, end));
                self.active_grants.push(grant_id);
            }
            _ => return self.on_queue_note(record, note, refers_to),
        }
        self.record_service_state(at);
    }

    /// Handles the service notes that change no grant: queueing, lock-delays and denials.
    fn on_queue_note(&mut self, record: &Record, note: &Note, refers_to: Option<Instant>) {
        let at = record.at;
        let record = record.number;
        let end = self.history.end;
        match *note {
            // A client that retries while awaiting a notification keeps its existing entry. A FIFO
            // queue always gets a new entry, because a restarted client can be queued twice.
            Note::Queued { client, token, is_fifo }
                if is_fifo || self.history.waiters_at(at).all(|waiter| waiter.client != client) =>
            {
                let range = TimeRange::new(at, end);
                let waiter =
                    Waiter { client, in_queue: is_fifo, token, range, record, has_ended: false };
                self.history.waiters.push(waiter);
            }
            Note::Dequeued { client } => self.dequeue(client, at),
            Note::LockDelayed => {
                let delay = TimeRange::new(at, refers_to.unwrap_or(end));
                self.history.lock_delays.push(delay);
            }
            Note::Denied { client, request, reason } => {
                if request == RequestKind::Acquire {
                    self.dequeue(client, at);
                }
                self.history.denials.push(DeniedRequest { at, client, request, reason, record });
            }
            _ => {}
        }
    }

    fn dequeue(&mut self, client: ProcessId, at: Instant) {
        let mut waiters = self.history.waiters.iter_mut();
        if let Some(waiter) = waiters.find(|waiter| waiter.client == client && !waiter.has_ended) {
            waiter.range.to = at;
            waiter.has_ended = true;
        }
    }

    fn record_service_state(&mut self, since: Instant) {
        let grant = self.active_grants.iter().copied().max();
        let expires =
            grant.and_then(|grant| self.history.grant(grant)).and_then(|grant| grant.expires_at);
        let state =
            ServiceState { since, grant, expires_at: expires, newest_token: self.newest_token };
        match self.history.service.last_mut().filter(|last| last.since == since) {
            Some(last) => *last = state,
            None => self.history.service.push(state),
        }
    }

    fn on_client_note(&mut self, record: &Record, note: &Note) {
        let process = record.process;
        let at = record.at;
        let record_id = record.number;
        let range = TimeRange::new(at, self.history.end);
        let client = &mut self.history.clients[process.index()];
        match *note {
            Note::StepStarted { step, scheduled_at } => {
                client.steps.push(StepStart { step, at, due_at: scheduled_at, record: record_id });
                return;
            }
            Note::WaitStarted => {
                client.waits.push(Wait { range, start_record: record_id, has_ended: false });
                return;
            }
            Note::WaitEnded => {
                self.stop_waiting(record);
                return;
            }
            Note::BeliefStarted { grant, .. } => {
                client.notes.push(ClientNote { at, note: *note, record: record_id });
                self.stop_believing(record);
                let belief = Belief {
                    client: process,
                    grant,
                    range,
                    start_record: record_id,
                    end_record: None,
                };
                self.history.clients[process.index()].beliefs.push(belief);
                return;
            }
            Note::CacheRead { resource, .. } => {
                let read = cache_read(record, self.run_info.resource(resource));
                self.history.reads.push(read);
            }
            Note::ProgramEnded => client.program_end = Some(at),
            Note::ShutdownStarted => client.program_end = client.program_end.or(Some(at)),
            Note::ProgramRestarted => client.program_end = None,
            _ => {}
        }
        client.notes.push(ClientNote { at, note: *note, record: record_id });
        match note {
            Note::BeliefEnded { .. } => self.stop_believing(record),
            // The program ended when the shutdown started.
            Note::Exited { reason: ExitCause::Shutdown } => {}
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
                if !fences.is_empty() {
                    fences.push(Fence { since: record.at, highest: FencingToken::default() });
                }
            }
            _ => {}
        }
    }

    fn on_decision(&mut self, record: &Record, decision: &Decision) {
        let request = self.trace.originating_request(record);
        let at = record.at;
        let resource = record.process;
        let n = decision.request.n;
        let amount = self.run_info.addition(decision.client, n);
        let addition =
            decision.computed_from.zip(amount).map(|(base, amount)| Addition { base, amount });
        let operation = Operation {
            is_write: decision.is_write,
            client: decision.client,
            sender: request.map_or(decision.client, |request| request.process),
            resource,
            value: match decision.is_write {
                true => self.run_info.value(decision.value).to_owned(),
                false => String::new(),
            },
            effect: match decision.is_write {
                true => self.run_info.effect_name(resource, decision.value).to_owned(),
                false => String::new(),
            },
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
            stale: false,
            is_redundant: false,
            late: false,
            record: record.number,
            sent_record: request.map(|request| request.number),
        };
        let operations = match decision.is_write {
            true => &mut self.history.writes,
            false => &mut self.history.reads,
        };
        operations.push(operation);
        let mut resources = self.history.resources.iter_mut();
        let Some(resource_history) = resources.find(|history| history.process == resource) else {
            return;
        };
        let fences = &mut resource_history.fences;
        if fences.is_empty() {
            fences.push(Fence { since: Instant::ZERO, highest: decision.highest_before });
        }
        if fences.last().is_some_and(|fence| fence.highest != decision.highest_after) {
            fences.push(Fence { since: at, highest: decision.highest_after });
        }
    }
}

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
        highest_before: Default::default(),
        highest_after: Default::default(),
        stale: false,
        is_redundant: false,
        late: false,
        record: record.number,
        sent_record: None,
    }
}
