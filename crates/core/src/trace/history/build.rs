//! The one pass over the records that makes a [`History`].

use crate::id::{FencingToken, GrantNo, ProcessId, RecordNo};
use crate::kernel::LossCause;
use crate::protocol::{Decision, GrantEnd, MessageName, Note, Outcome, RequestKind};
use crate::resource::Kind;
use crate::time::{Instant, TimeRange};
use crate::trace::history::activity::Progress;
use crate::trace::history::{
    Arrival, Belief, ClientHistory, ClientNote, ClockStep, FaultSpan, Fence, Grant, GroupHistory,
    History, Message, Operation, Outage, PauseSpan, RefusedRequest, ResourceHistory, ServiceState,
    StepBegun, Wait, Waiter,
};
use crate::trace::{MonitorConfig, Record, Role, RunInfo, Trace, What};

impl History {
    /// Puts the records of a run in order.
    pub fn new(run_info: &RunInfo, config: &MonitorConfig, trace: &Trace) -> Self {
        let (end, is_cut_short) = match trace.records.last() {
            Some(Record { at, what: What::CutShort, .. }) => (*at, true),
            _ => (config.until, false),
        };
        let resources = run_info.resources().zip(&run_info.kinds).map(|(process, kind)| {
            ResourceHistory { process, keeps_all: *kind != Kind::Register, fences: Vec::new() }
        });
        let history = Self {
            end,
            is_cut_short,
            clients: vec![ClientHistory::default(); run_info.n_clients],
            resources: resources.collect(),
            messages: Vec::with_capacity(trace.records.len() / 3),
            group: GroupHistory::new(run_info, trace, end),
            ..Self::default()
        };
        let mut builder = Builder {
            run_info,
            trace,
            history,
            message_places: vec![0; trace.records.len()],
            holding: Vec::new(),
            newest_token: None,
            progress: vec![Progress::default(); run_info.n_clients],
        };
        for record in &trace.records {
            builder.read(record);
        }
        builder.history
    }
}

struct Builder<'a> {
    run_info: &'a RunInfo,
    trace: &'a Trace,
    history: History,
    /// Where in the list of messages the message is that a record sent.
    message_places: Vec<u32>,
    /// The grants that hold now.
    holding: Vec<GrantNo>,
    newest_token: Option<FencingToken>,
    /// Where each client is.
    progress: Vec<Progress>,
}

impl Builder<'_> {
    fn read(&mut self, record: &Record) {
        let (process, at, number) = (record.process, record.at, record.number);
        let end = self.history.end;
        match record.what {
            What::Sent { to, label, payload, arrives } => {
                let name = MessageName::from_label(label);
                // By its name: what made a queued client's answer possible was another's release.
                let asked = MessageName { reply: false, ..name };
                let mut earlier = self.history.messages.iter().rev();
                // A request looks for nothing: it would go through all messages in vain.
                let is_request = |it: &&Message| it.name == asked && it.to == process;
                let request = if name.reply { earlier.find(is_request) } else { None };
                let answers = request.map(|it| it.record);
                self.message_places[number.index()] = self.history.messages.len() as u32;
                self.history.messages.push(Message {
                    record: number,
                    name,
                    from: process,
                    to,
                    payload,
                    sent: at,
                    arrives,
                    answers,
                    arrival: None,
                    repeated: Vec::new(),
                });
            }
            What::Delivered { message, .. } => self.arrived(message, record, None),
            What::Lost { message, why, .. } => self.arrived(message, record, Some(why)),
            What::PauseBegan { pause, until } => {
                let range = TimeRange::new(at, until.min(end));
                let began = number;
                self.history.pauses.push(PauseSpan { process, pause, range, ends: until, began });
            }
            What::FaultBegan { fault } => {
                self.history.faults.push(FaultSpan { process, fault, at, began: number });
                let info = self.run_info.faults.get(usize::from(fault));
                if info.is_some_and(|info| info.forgets_tokens) {
                    self.newest_token = None;
                    self.service_changed(at);
                }
            }
            What::Crashed => {
                let range = TimeRange::new(at, end);
                self.history.outages.push(Outage { process, range, began: number, is_over: false });
                self.stop_believing(record);
                self.stop_waiting(record);
            }
            What::Restarted => {
                let mut outages = self.history.outages.iter_mut().rev();
                if let Some(outage) = outages.find(|outage| outage.process == process) {
                    (outage.range.to, outage.is_over) = (at, true);
                }
                if let Some(client) = self.history.clients.get_mut(process.index()) {
                    client.program_over = None;
                }
            }
            What::ClockStepped { by } => {
                self.history.clock_steps.push(ClockStep { process, at, by, record: number });
            }
            What::Note { ref note, refers_to } => match self.run_info.role(process) {
                Role::Client => self.client_noted(record, note),
                Role::Service => self.service_noted(record, note, refers_to),
                Role::Resource(_) => {
                    if let Note::Decided(decision) = note {
                        self.decided(record, decision);
                    }
                }
            },
            _ => {}
        }
        if let Some(progress) = self.progress.get_mut(process.index()) {
            progress.follow(record);
            let activity = progress.activity();
            let activities = &mut self.history.clients[process.index()].activities;
            match activities.last_mut() {
                Some((_, last)) if *last == activity => {}
                Some((since, last)) if *since == at => *last = activity,
                _ => activities.push((at, activity)),
            }
        }
    }

    fn arrived(&mut self, message: RecordNo, record: &Record, lost: Option<LossCause>) {
        let arrival = Arrival { at: record.at, lost, record: record.number };
        let place = self.message_places[message.index()] as usize;
        let Some(message) = self.history.messages.get_mut(place) else { return };
        match &mut message.arrival {
            first @ None => *first = Some(arrival),
            Some(_) => message.repeated.push(arrival),
        }
    }

    fn service_noted(&mut self, record: &Record, note: &Note, refers_to: Option<Instant>) {
        let (at, number) = (record.at, record.number);
        // What begins lasts to the end of the run, as long as no record ends it.
        let end = self.history.end;
        let grants = &mut self.history.grants;
        match *note {
            Note::Granted { grant: ordinal, client, token } => {
                grants.push(Grant {
                    ordinal,
                    client,
                    token,
                    at,
                    first_expiry: refers_to,
                    expires: refers_to,
                    ended: None,
                    end_record: None,
                    held: vec![TimeRange::new(at, end)],
                    renewals: Vec::new(),
                    record: number,
                });
                self.holding.push(ordinal);
                self.newest_token = token;
                self.no_longer_waits(client, at);
            }
            Note::Renewed { grant } => {
                let Some(grant) = grants.get_mut(grant.index()) else { return };
                grant.expires = refers_to;
                grant.renewals.push((at, number));
            }
            Note::Rearmed { grant } => {
                let Some(grant) = grants.get_mut(grant.index()) else { return };
                grant.expires = refers_to;
            }
            Note::GrantEnded { grant: ordinal, by } => {
                let is_held = self.holding.contains(&ordinal);
                let grant = grants.get_mut(ordinal.index()).filter(|_| is_held);
                let Some(grant) = grant else { return };
                (grant.ended, grant.end_record) = (Some((at, by)), Some(number));
                if let Some(held) = grant.held.last_mut() {
                    held.to = at;
                }
                self.holding.retain(|held| *held != ordinal);
                if matches!(by, GrantEnd::RecordDeleted | GrantEnd::StateLost) {
                    self.newest_token = None;
                }
            }
            Note::GrantRevived { grant: ordinal } => {
                let Some(grant) = grants.get_mut(ordinal.index()) else { return };
                (grant.ended, grant.end_record, grant.expires) = (None, None, refers_to);
                grant.held.push(TimeRange::new(at, end));
                self.holding.push(ordinal);
            }
            _ => return self.others_noted(record, note, refers_to),
        }
        self.service_changed(at);
    }

    /// What the lock service noted that changes no grant: who waits, and who was refused.
    fn others_noted(&mut self, record: &Record, note: &Note, refers_to: Option<Instant>) {
        let (at, record, end) = (record.at, record.number, self.history.end);
        match *note {
            // Who asks again while it waits for word goes on waiting. In a line, each place counts: a
            // client that was restarted can have two.
            Note::Queued { client, token, in_line }
                if in_line || self.history.waiters_at(at).all(|it| it.client != client) =>
            {
                let range = TimeRange::new(at, end);
                let waiter = Waiter { client, in_line, token, range, record, is_over: false };
                self.history.waiters.push(waiter);
            }
            Note::Unqueued { client } => self.no_longer_waits(client, at),
            Note::LockDelayed => {
                let delay = TimeRange::new(at, refers_to.unwrap_or(end));
                self.history.lock_delays.push(delay);
            }
            Note::Refused { client, request, why } => {
                if request == RequestKind::Acquire {
                    self.no_longer_waits(client, at);
                }
                self.history.refusals.push(RefusedRequest { at, client, request, why, record });
            }
            _ => {}
        }
    }

    fn no_longer_waits(&mut self, client: ProcessId, at: Instant) {
        let mut waiters = self.history.waiters.iter_mut();
        if let Some(waiter) = waiters.find(|it| it.client == client && !it.is_over) {
            (waiter.range.to, waiter.is_over) = (at, true);
        }
    }

    fn service_changed(&mut self, since: Instant) {
        let grant = self.holding.iter().copied().max();
        let expires = grant.and_then(|grant| self.history.grant(grant)).and_then(|it| it.expires);
        let state = ServiceState { since, grant, expires, newest_token: self.newest_token };
        match self.history.service.last_mut().filter(|last| last.since == since) {
            Some(last) => *last = state,
            None => self.history.service.push(state),
        }
    }

    fn client_noted(&mut self, record: &Record, note: &Note) {
        let (process, at, number) = (record.process, record.at, record.number);
        let range = TimeRange::new(at, self.history.end);
        let client = &mut self.history.clients[process.index()];
        match *note {
            Note::StepBegan { step, due } => {
                client.steps.push(StepBegun { step, at, due, record: number });
                return;
            }
            Note::WaitBegan => {
                client.waits.push(Wait { range, began: number, is_over: false });
                return;
            }
            Note::WaitEnded => {
                self.stop_waiting(record);
                return;
            }
            Note::Believed { grant, .. } => {
                client.notes.push(ClientNote { at, note: *note, record: number });
                self.stop_believing(record);
                let belief = Belief { client: process, grant, range, began: number, ended: None };
                self.history.clients[process.index()].beliefs.push(belief);
                return;
            }
            Note::OwnCopyRead { resource, .. } => {
                let read = own_copy_read(record, self.run_info.resource(resource));
                self.history.reads.push(read);
            }
            Note::ProgramEnded => client.program_over = Some(at),
            Note::ProgramRestarted => client.program_over = None,
            _ => {}
        }
        client.notes.push(ClientNote { at, note: *note, record: number });
        match note {
            Note::BeliefEnded { .. } => self.stop_believing(record),
            Note::Exited { .. } => {
                client.program_over = Some(at);
                self.stop_waiting(record);
            }
            _ => {}
        }
    }

    fn stop_believing(&mut self, record: &Record) {
        let client = self.history.clients.get_mut(record.process.index());
        let last = client.and_then(|client| client.beliefs.last_mut());
        if let Some(belief) = last.filter(|belief| belief.ended.is_none()) {
            (belief.range.to, belief.ended) = (record.at, Some(record.number));
        }
    }

    fn stop_waiting(&mut self, record: &Record) {
        let client = self.history.clients.get_mut(record.process.index());
        let last = client.and_then(|client| client.waits.last_mut());
        if let Some(wait) = last.filter(|wait| !wait.is_over) {
            (wait.range.to, wait.is_over) = (record.at, true);
        }
    }

    fn decided(&mut self, record: &Record, decision: &Decision) {
        let sent = self.trace.request_behind(record);
        let (at, resource) = (record.at, record.process);
        let operation = Operation {
            is_write: decision.is_write,
            client: decision.client,
            sender: sent.map_or(decision.client, |sent| sent.process),
            resource,
            value: match decision.is_write {
                true => self.run_info.value(decision.value).to_owned(),
                false => String::new(),
            },
            grant: decision.grant,
            token: decision.token,
            sent: sent.map_or(at, |sent| sent.at),
            decided: at,
            outcome: decision.outcome,
            reason: decision.reason,
            highest_before: decision.highest_before,
            highest_after: decision.highest_after,
            stale: false,
            late: false,
            record: record.number,
            sent_record: sent.map(|sent| sent.number),
        };
        let operations = match decision.is_write {
            true => &mut self.history.writes,
            false => &mut self.history.reads,
        };
        operations.push(operation);
        let mut resources = self.history.resources.iter_mut();
        let Some(seen) = resources.find(|it| it.process == resource) else { return };
        let fences = &mut seen.fences;
        if fences.is_empty() {
            fences.push(Fence { since: Instant::ZERO, highest: decision.highest_before });
        }
        if fences.last().is_some_and(|fence| fence.highest != decision.highest_after) {
            fences.push(Fence { since: at, highest: decision.highest_after });
        }
    }
}

fn own_copy_read(record: &Record, resource: ProcessId) -> Operation {
    Operation {
        is_write: false,
        client: record.process,
        sender: record.process,
        resource,
        value: String::new(),
        grant: None,
        token: None,
        sent: record.at,
        decided: record.at,
        outcome: Outcome::Accepted,
        reason: None,
        highest_before: Default::default(),
        highest_after: Default::default(),
        stale: false,
        late: false,
        record: record.number,
        sent_record: None,
    }
}
