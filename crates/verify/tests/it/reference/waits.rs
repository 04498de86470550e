//! Computes the waits of a run and their states from its raw records, by looking back from each one.

use leaseline_engine::Scenario;
use leaseline_engine::check::{IdleHolder, Termination};
use leaseline_engine::report::{IdleWaiter, Wait, WaitPart, WaitState};
use leaseline_engine::run::Plan;
use leaseline_engine::sim::id::ProcessId;
use leaseline_engine::sim::kernel::{Hop, Thread};
use leaseline_engine::sim::protocol::{
    BeliefEnd, ExitCause, MessageName, Note, Payload, RequestKind,
};
use leaseline_engine::sim::time::{Duration, Instant, TimeRange};
use leaseline_engine::trace::{Record, RecordKind};

/// Ends the run of a queue before any worker releases. The reference knows nothing of finished jobs.
pub(crate) fn while_work_remains(scenario: Scenario) -> Scenario {
    if !scenario.service.is_job_queue() {
        return scenario;
    }
    let records = scenario.run().expect("a valid scenario").trace.records;
    let mut releases = records
        .iter()
        .filter(|it| matches!(it.kind, RecordKind::Sent { payload: Payload::Release { .. }, .. }));
    let until = releases.next().map(|it| it.at.max(Instant::ZERO + Duration::from_micros(1)));
    Scenario { until: until.or(scenario.until), ..scenario }
}

/// The waits of a run that ends at `end`.
pub(crate) fn waits(plan: &Plan, records: &[Record], end: Instant) -> Vec<Wait> {
    // A lock delay ends without a record, and so does a fault that has merged with another.
    let mut instants: Vec<_> = records.iter().map(|record| record.at).collect();
    for record in records {
        match record.kind {
            RecordKind::Note { note: Note::LockDelayed, refers_to } => instants.extend(refers_to),
            RecordKind::FaultStarted { fault } => {
                let duration = plan.run_info.faults[usize::from(fault)].duration;
                instants.extend(duration.map(|duration| record.at + duration));
            }
            _ => {}
        }
    }
    instants.retain(|at| *at < end);
    instants.push(end);
    instants.sort();
    instants.dedup();

    let mut waits: Vec<Wait> = Vec::new();
    for pair in instants.windows(2) {
        let range = TimeRange::new(pair[0], pair[1]);
        let count = records.partition_point(|record| record.at <= range.from);
        let Some(state) = (Past { plan, records: &records[..count] }).state(range.from) else {
            continue;
        };
        let wait = match waits.last_mut() {
            Some(last) if last.range.to == range.from => last,
            _ => waits.push_mut(Wait { range, parts: Vec::new() }),
        };
        wait.range.to = range.to;
        match wait.parts.last_mut() {
            Some(last) if last.state == state => last.range.to = range.to,
            _ => wait.parts.push(WaitPart { range, state }),
        }
    }
    waits
}

/// Returns whether a holder's state is what keeps the lock unused from `from` to the end of the run.
pub(crate) fn is_abandoned_from(plan: &Plan, records: &[Record], from: Instant) -> bool {
    let first = records.partition_point(|record| record.at <= from);
    (first..=records.len()).all(|count| Past { plan, records: &records[..count] }.is_abandoned())
}

const fn note(record: &Record) -> Option<Note> {
    if let RecordKind::Note { note, .. } = record.kind { Some(note) } else { None }
}

/// Returns the name of the request that a record sends, if it is of this kind.
fn request(record: &Record, kind: RequestKind) -> Option<MessageName> {
    let RecordKind::Sent { label, .. } = record.kind else { return None };
    Some(MessageName::from_label(label)).filter(|name| name.kind == kind && !name.reply)
}

const fn termination(record: &Record) -> Option<Termination> {
    match (record.kind, note(record)) {
        (RecordKind::Crashed, _) => Some(Termination::Crashed),
        (_, Some(Note::Exited { reason: ExitCause::Shutdown })) => Some(Termination::ShutDown),
        (_, Some(Note::Exited { .. })) => Some(Termination::Exited),
        _ => None,
    }
}

/// The records up to some point.
#[derive(Clone, Copy)]
struct Past<'a> {
    plan: &'a Plan,
    records: &'a [Record],
}

impl<'a> Past<'a> {
    /// Returns the state of the wait, if there is one `now`.
    fn state(self, now: Instant) -> Option<WaitState> {
        let clients = || self.plan.run_info.clients();
        let waiters: Vec<_> = clients().filter(|client| self.wants_lock(*client)).collect();
        waiters.first()?;
        if !self.holders().is_empty() {
            return self.idle_holder();
        }
        if let Some(owner) = self.open_transaction().map(|(_, owner)| owner).next() {
            return Some(WaitState::Uncommitted(owner));
        }
        let last_delay = self.records.iter().rev().find_map(|record| match record.kind {
            RecordKind::Note { note: Note::LockDelayed, refers_to } => refers_to,
            _ => None,
        });
        if last_delay.is_some_and(|end| now < end) {
            return Some(WaitState::LockDelay);
        }
        let states = waiters.iter().map(|client| (self.waiter_state(*client, now), *client));
        states.min().map(|(state, client)| WaitState::Free(client, state))
    }

    /// Returns the past up to just before `record`.
    fn before(self, record: &Record) -> Self {
        Self { records: &self.records[..record.number.index()], ..self }
    }

    fn own(self, process: ProcessId) -> impl DoubleEndedIterator<Item = &'a Record> {
        self.records.iter().filter(move |record| record.process == process)
    }

    fn holders(self) -> Vec<ProcessId> {
        let mut owners = Vec::new();
        let mut active = Vec::new();
        for note in self.records.iter().filter_map(note) {
            match note {
                Note::Granted { grant, client, .. } => {
                    owners.push(client);
                    active.push(grant);
                }
                Note::GrantRevived { grant } => active.push(grant),
                Note::GrantEnded { grant, .. } => active.retain(|other| *other != grant),
                _ => {}
            }
        }
        active.iter().map(|grant| owners[grant.index()]).collect()
    }

    /// Returns the state of the first holder, if there is one and none of them works.
    fn idle_holder(self) -> Option<WaitState> {
        let holders = self.holders();
        if holders.iter().any(|holder| self.holder_state(*holder).is_none()) {
            return None;
        }
        let first = holders.into_iter().min()?;
        Some(WaitState::Held(first, self.holder_state(first)?))
    }

    fn is_abandoned(self) -> bool {
        self.idle_holder().is_some_and(|it| !matches!(it, WaitState::Held(_, IdleHolder::Paused)))
    }

    fn holder_state(self, client: ProcessId) -> Option<IdleHolder> {
        let departure = self.departure(client);
        let is_working = departure.is_none() && self.believes(client);
        match departure {
            _ if !is_working && self.has_released(client) => Some(IdleHolder::Releasing),
            Some(departure) => Some(departure),
            None if self.is_paused(client) => Some(IdleHolder::Paused),
            None if is_working => None,
            None => Some(IdleHolder::Unaware),
        }
    }

    fn believes(self, client: ProcessId) -> bool {
        let last = self.own(client).rev().find(|record| {
            termination(record).is_some()
                || matches!(
                    note(record),
                    Some(Note::BeliefStarted { .. } | Note::BeliefEnded { .. })
                )
        });
        matches!(last.and_then(note), Some(Note::BeliefStarted { .. }))
    }

    /// Returns the first way in which a client left the lock behind since it last got it.
    fn departure(self, client: ProcessId) -> Option<IdleHolder> {
        let mut first = None;
        for record in self.records.iter().rev() {
            let is_own = record.process == client;
            let believed = || self.before(record).believes(client);
            match note(record) {
                Some(Note::Granted { client: grantee, .. }) if grantee == client && !believed() => {
                    return self.before(record).death(client).map(IdleHolder::Gone).or(first);
                }
                _ if !is_own => {}
                Some(Note::BeliefStarted { .. }) => break,
                Some(Note::ProgramRestarted) if believed() => break,
                Some(Note::BeliefEnded { reason: BeliefEnd::Lost(_), .. }) => {
                    first = Some(IdleHolder::GaveUp);
                }
                Some(Note::ProgramEnded) if believed() && !self.before(record).leads(client) => {
                    first = Some(IdleHolder::Gone(Termination::Finished));
                }
                _ => first = termination(record).map(IdleHolder::Gone).or(first),
            }
        }
        first
    }

    /// Returns how a client ended, unless it is running.
    fn death(self, client: ProcessId) -> Option<Termination> {
        let mut life = self.own(client).rev().take_while(|record| {
            record.kind != RecordKind::Restarted && note(record) != Some(Note::ProgramRestarted)
        });
        life.find_map(termination)
    }

    /// Returns whether a client that finishes now is a leader, rather than leaking its lock.
    fn leads(self, client: ProcessId) -> bool {
        self.plan.clients[client.index()].lease.renew_every.is_some()
            && !self.records.iter().any(|record| is_partial_release(record, client))
    }

    fn has_released(self, client: ProcessId) -> bool {
        let mut since_grant = self.records.iter().rev().take_while(|record| match note(record) {
            Some(Note::Granted { client: grantee, .. }) => grantee != client,
            Some(Note::BeliefStarted { .. }) => record.process != client,
            _ => !is_partial_release(record, client),
        });
        since_grant.any(|it| it.process == client && request(it, RequestKind::Release).is_some())
    }

    /// Returns whether the program of a process is stopped. Throttling only slows it down.
    fn is_paused(self, process: ProcessId) -> bool {
        let mut open = Vec::new();
        for record in self.own(process) {
            match record.kind {
                RecordKind::PauseStarted { pause, .. } => open.push(pause),
                RecordKind::PauseEnded { pause } => open.retain(|other| *other != pause),
                _ => {}
            }
        }
        let mut pauses = open.iter().map(|pause| &self.plan.run_info.pauses[usize::from(*pause)]);
        pauses.any(|pause| pause.slices.is_none() && pause.scope != Thread::Renewer)
    }

    /// Returns each client that the open transaction has blocked, and the transaction's owner.
    fn open_transaction(self) -> impl Iterator<Item = (ProcessId, ProcessId)> {
        let notes = self.records.iter().rev().filter_map(note);
        notes.take_while(|note| *note != Note::Unblocked).filter_map(|note| match note {
            Note::Blocked { client, by } => Some((client, by)),
            _ => None,
        })
    }

    fn wants_lock(self, client: ProcessId) -> bool {
        let last_change = self.own(client).rev().find(|record| {
            termination(record).is_some()
                || matches!(note(record), Some(Note::WaitStarted | Note::WaitEnded))
        });
        let is_try = |record: &&Record| {
            request(record, RequestKind::Acquire).is_some()
                && matches!(
                    record.kind,
                    RecordKind::Sent { payload: Payload::Acquire { waits: false, .. }, .. }
                )
        };
        let is_turned_away = |attempt: &Record| {
            let mut counts = (attempt.number.index()..=self.records.len()).rev();
            counts.all(|count| Self { records: &self.records[..count], ..self }.is_abandoned())
        };
        last_change.and_then(note) == Some(Note::WaitStarted)
            || self.open_transaction().any(|(blocked, _)| blocked == client)
            || self.own(client).rfind(is_try).is_some_and(is_turned_away)
    }

    fn waiter_state(self, client: ProcessId, now: Instant) -> IdleWaiter {
        if self.is_paused(client) {
            return IdleWaiter::Paused;
        }
        let settings = &self.plan.clients[client.index()];
        let nodes = (0..settings.fanout).map(|index| ProcessId(settings.node.0 + index));
        let reachable = nodes.filter(|node| self.can_reach(client, *node, now)).count();
        if 2 * reachable <= usize::from(settings.fanout) {
            return IdleWaiter::CutOff;
        }

        let mut requests = self.own(client).rev();
        let last = requests.find_map(|it| Some((it, request(it, RequestKind::Acquire)?)));
        let Some((sent, name)) = last else { return IdleWaiter::NotAsking };
        let mut outcome = IdleWaiter::NotAsking;
        for record in &self.records[sent.number.index()..] {
            match (record.kind, note(record)) {
                (RecordKind::Delivered { label, .. }, _) if label == name.response().label() => {
                    return outcome;
                }
                (_, Some(Note::RequestFailed { request, .. })) if request == name => {
                    return outcome;
                }
                (_, Some(Note::Denied { client: denied, request: RequestKind::Acquire, .. }))
                    if denied == client && self.before(record).holders().is_empty() =>
                {
                    outcome = IdleWaiter::Denied;
                }
                _ => {}
            }
        }
        IdleWaiter::Asking
    }

    fn can_reach(self, client: ProcessId, node: ProcessId, now: Instant) -> bool {
        let is_link = |hop: &Hop| {
            [hop.from, hop.to] == [client, node] || [hop.to, hop.from] == [client, node]
        };
        let ttl = self.plan.clients[client.index()].lease.ttl.duration();
        let outlasts_ttl = |one_way: Duration| ttl.is_some_and(|ttl| one_way + one_way >= ttl);
        let is_blocking = |record: &Record| {
            let RecordKind::FaultStarted { fault } = record.kind else { return false };
            let fault = &self.plan.run_info.faults[usize::from(fault)];
            let is_over =
                fault.is_instantaneous || fault.duration.is_some_and(|it| record.at + it <= now);
            let blocks = match fault.slow_link {
                Some(slow) => is_link(&slow.link) && outlasts_ttl(slow.one_way),
                // Any other fault of the node is a stall or a crash.
                None if fault.cuts.is_empty() => record.process == node,
                None => fault.cuts.iter().any(is_link),
            };
            blocks && !is_over
        };
        !self.is_paused(node) && !self.records.iter().any(is_blocking)
    }
}

/// Returns whether a record tells a client that a reentrant lock is still held after its release.
fn is_partial_release(record: &Record, client: ProcessId) -> bool {
    matches!(record.kind, RecordKind::Sent { to, payload: Payload::StillHeld { .. }, .. } if to == client)
}
