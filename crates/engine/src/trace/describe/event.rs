//! Descriptions of individual records.
//!
//! Each description is a clause in the present tense. Its `subject` is the name of the record's
//! process, or is empty if the caller displays that name separately.

use crate::sim::id::{FencingToken, GrantId, ProcessId, StepId};
use crate::sim::kernel::{MessageFault, Thread};
use crate::sim::protocol::{
    BeliefEnd, Decision, DenialReason, ErrorNames, ExitCause, GrantEnd, LockRecord, MessageName,
    Note, Outcome, Payload, Reason, ReleaseChecks, RequestError, RequestKind, RoundSkip, Ttl,
};
use crate::sim::time::Instant;
use crate::trace::describe::{
    TimeFormat, clock_step, denial, duration, exit_cause, grant_end, group, loss_cause,
    loss_signal, pause_effect, pause_subject, process, quoted, service,
};
use crate::trace::history::{History, Message, PauseSpan};
use crate::trace::{FaultInfo, Record, RecordKind, RunInfo};

/// A formatter for the events of one run: "A asks for the lease".
#[derive(Clone, Copy)]
pub struct EventFormatter<'a> {
    /// The run's names and settings.
    pub run_info: &'a RunInfo,
    /// The run's history.
    pub history: &'a History,
    /// The function that formats instants, either rounded or exact.
    pub time: fn(TimeFormat, Instant) -> String,
}

/// Returns the noun for a request, such as "renewal".
pub const fn request(kind: RequestKind) -> &'static str {
    match kind {
        RequestKind::Acquire => "request for the lease",
        RequestKind::Renew => "renewal",
        RequestKind::Release => "release",
        RequestKind::Check => "check",
        RequestKind::Read => "read",
        RequestKind::Write => "write",
        RequestKind::Token => "request for the newest token",
        RequestKind::FenceOut => "fence-out request",
        RequestKind::Event => "notification",
        RequestKind::Peer => "message",
    }
}

/// Returns the token that a message carries, if any.
pub const fn token_of(payload: &Payload) -> Option<FencingToken> {
    match payload {
        Payload::Granted { token, .. }
        | Payload::StillHeld { token, .. }
        | Payload::LatestToken { token }
        | Payload::Read { token, .. } => *token,
        Payload::Write(write) => write.token,
        _ => None,
    }
}

fn with_token(token: Option<FencingToken>) -> String {
    token.map_or(String::new(), |token| format!(" with token {token}"))
}

const fn yes_no(holds: bool) -> &'static str {
    if holds { "yes" } else { "no" }
}

impl<'a> EventFormatter<'a> {
    /// Creates a formatter that rounds times as the table of writes does.
    pub fn new(run_info: &'a RunInfo, history: &'a History) -> Self {
        let time =
            if run_info.group.is_some() { TimeFormat::hundredths } else { TimeFormat::instant };
        Self { run_info, history, time }
    }

    /// Describes a record in the present tense. `subject` names the record's process, and may be
    /// empty if the name is displayed separately.
    pub fn clause(&self, record: &Record, subject: &str) -> String {
        let run_info = self.run_info;
        let text = match &record.kind {
            RecordKind::Sent { .. } => {
                let message = self.history.message(record.number);
                message.map_or("sends a message".to_owned(), |message| {
                    self.describe_send(message, subject) + &self.message_faults(message.name)
                })
            }
            RecordKind::Delivered { from, label, .. } => {
                self.describe_delivery(record, subject, *from, MessageName::from_label(*label))
            }
            RecordKind::Lost { label, reason, .. } => {
                let message = self.message(record, MessageName::from_label(*label));
                format!("{subject} never receives {message} {}", loss_cause(*reason))
            }
            RecordKind::PauseStarted { pause, until } => {
                let Some(info) = run_info.pauses.get(usize::from(*pause)) else {
                    return "a pause starts".to_owned();
                };
                // The pause only stands for the event in its label.
                if let Some(label) = &info.label {
                    return label.clone();
                }
                let span = self.history.pauses.iter().find(|it| it.start_record == record.number);
                let effect = match span {
                    Some(span) if span.ends_at < *until => "paused until it crashes".to_owned(),
                    _ => pause_effect(info, until.since(record.at)),
                };
                format!("{} is {effect}", pause_subject(info, subject))
            }
            RecordKind::PauseEnded { .. } if record.cause.is_some() => {
                format!("the crash ends the pause of {subject}")
            }
            RecordKind::PauseEnded { .. } if self.is_paused(record) => {
                format!("{subject} stays paused: one of its pauses ends")
            }
            RecordKind::PauseEnded { .. } => format!("{subject} resumes"),
            RecordKind::Crashed if let Some(fault) = self.service_fault(record) => {
                format!("{subject} goes down ({fault})")
            }
            RecordKind::Crashed => format!("{subject} crashes"),
            RecordKind::Restarted if self.service_fault(record).is_some() => {
                format!("{subject} is back up")
            }
            RecordKind::Restarted => format!("{subject} restarts"),
            RecordKind::ClockStepped { by } => {
                let owner = if subject.is_empty() { "its" } else { &format!("{subject}'s") };
                format!("{owner} wall clock jumps {}", clock_step(*by))
            }
            RecordKind::FaultStarted { fault }
                if let Some(FaultInfo { label: Some(label), .. }) =
                    run_info.faults.get(usize::from(*fault)) =>
            {
                label.clone()
            }
            RecordKind::FaultStarted { fault } => format!("a fault starts: {}", self.fault(*fault)),
            RecordKind::FaultEnded { fault } => format!("a fault ends: {}", self.fault(*fault)),
            RecordKind::Note { note, refers_to } => self.note(record, subject, note, *refers_to),
            RecordKind::Truncated => "the run is cut short: too many records".to_owned(),
        };
        text.trim_start().to_owned()
    }

    /// Returns a suffix for each fault that the scenario aims at a message.
    fn message_faults(&self, name: MessageName) -> String {
        let faults = self.run_info.message_faults.iter().filter(|info| info.message == name);
        let suffixes = faults.map(|info| match info.fault {
            _ if let Some(label) = &info.label => format!("; {label}"),
            MessageFault::Delay(by) => format!("; the network delays it by {}", duration(by)),
            MessageFault::Drop => "; the network drops it".to_owned(),
            MessageFault::Duplicate(_) => "; the network duplicates it".to_owned(),
        });
        suffixes.collect()
    }

    fn describe_delivery(
        &self,
        record: &Record,
        subject: &str,
        from: ProcessId,
        name: MessageName,
    ) -> String {
        let is_notification = matches!(name.kind, RequestKind::Event | RequestKind::Peer);
        let from = process(self.run_info, from);
        let message = self.message(record, name);
        match (self.is_paused(record), is_notification) {
            (true, true) => format!("{subject} is paused: a message from {from} has to wait"),
            (true, false) => format!("{subject} is paused: {message} has to wait"),
            (false, true) => format!("{subject} hears from {from}"),
            (false, false) => format!("{subject} receives {message}"),
        }
    }

    /// Formats a message's name, value and arrival time. Returns `None` for other records.
    pub(crate) fn details(&self, record: &Record) -> Option<String> {
        let (RecordKind::Sent { label, .. }
        | RecordKind::Delivered { label, .. }
        | RecordKind::Lost { label, .. }) = record.kind
        else {
            return None;
        };
        let name = MessageName::from_label(label);
        let mut text = name.format(self.run_info.name(name.client));

        let RecordKind::Sent { payload, arrives_at, .. } = &record.kind else { return Some(text) };
        if let Payload::Write(write) = payload {
            text.push_str(&format!(", {}", quoted(self.run_info.value(write.value))));
            if let Some(key) = write.key {
                text.push_str(&format!(", key {}", quoted(self.run_info.key(key))));
            }
        }
        match arrives_at {
            Some(at) => text.push_str(&format!(", arrives at {}", self.instant(*at))),
            None => text.push_str(", dropped"),
        }
        Some(text)
    }

    fn instant(&self, at: Instant) -> String {
        (self.time)(self.run_info.time, at)
    }

    fn fault(&self, fault: u16) -> &str {
        self.run_info
            .faults
            .get(usize::from(fault))
            .map_or("a fault", |fault| fault.label.as_ref().unwrap_or(&fault.description))
    }

    /// Returns the name of the lock service's fault whose downtime starts or ends with a record.
    fn service_fault(&self, record: &Record) -> Option<&'static str> {
        self.run_info.faults.iter().find_map(|fault| {
            let is_edge = fault.at == record.at
                || fault.duration.is_some_and(|it| fault.at + it == record.at);
            fault.service_fault.filter(|_| is_edge && fault.crashed == Some(record.process))
        })
    }

    /// Returns whether the record's whole process is paused at the time of the record.
    fn is_paused(&self, record: &Record) -> bool {
        let stops_process = |pause: &PauseSpan| {
            let info = self.run_info.pauses.get(usize::from(pause.pause));
            let is_whole =
                info.is_some_and(|info| info.scope == Thread::Any && info.slices.is_none());
            let is_active = pause.start_record < record.number && pause.range.contains(record.at);
            is_whole && pause.process == record.process && is_active
        };
        self.history.pauses.iter().any(stops_process)
    }

    fn holder(&self, grant: GrantId) -> &str {
        let grant = self.history.grant(grant);
        grant.map_or("somebody", |grant| self.run_info.name(grant.client))
    }

    /// Names a message from the receiver's point of view: "A's write", "the response to its write".
    fn message(&self, record: &Record, name: MessageName) -> String {
        let request = request(name.kind);
        let client = self.run_info.name(name.client);
        if name.kind == RequestKind::Event {
            format!("{}'s {request}", service(self.run_info))
        } else if !name.reply {
            format!("{client}'s {request}")
        } else if name.client == record.process {
            format!("the response to its {request}")
        } else {
            format!("the response to {client}'s {request}")
        }
    }

    /// Describes a sent message in the same way as [`Self::clause`].
    pub fn describe_send(&self, message: &Message, subject: &str) -> String {
        let to = process(self.run_info, message.to);
        let again = if message.name.attempt > 1 { " again" } else { "" };
        match &message.payload {
            // Some locks release in two steps, and the first reads the record as a lock request
            // does.
            Payload::Acquire { .. } if message.name.kind == RequestKind::Release => {
                format!("{subject} reads the lock record in order to release it")
            }
            Payload::Release { checks: ReleaseChecks::Cached, .. } => {
                format!("{subject} releases the lease")
            }
            Payload::Acquire { .. } => format!("{subject} asks for the lease{again}"),
            Payload::Renew { .. } => format!("{subject} asks to renew its lease{again}"),
            Payload::KeepWaiting { .. } => format!("{subject} asks to stay in the queue{again}"),
            Payload::Withdraw { .. } => format!("{subject} withdraws its lock request"),
            Payload::TtlAdjusted { ttl } => format!("{subject} gives {to} {}", describe_ttl(*ttl)),
            Payload::Release { .. } | Payload::ReleaseRecord { .. } => {
                format!("{subject} releases the lease{again}")
            }
            Payload::Check { .. } => {
                format!("{subject} asks whether it still holds the lease{again}")
            }
            Payload::GetLatestToken => format!("{subject} asks for the newest token{again}"),
            Payload::WriteRecord(write) => {
                let verb = if write.renews.is_some() { "renews" } else { "claims" };
                format!("{subject} {verb} the lock record with a compare-and-set")
            }
            Payload::Commit { .. } => format!("{subject} commits its lock request"),
            Payload::Read { .. } => format!("{subject} sends a read to {to}{again}"),
            Payload::Write(write) => {
                let token = write.token.filter(|_| self.run_info.sees_tokens(message.to));
                format!("{subject} sends its write to {to}{}{again}", with_token(token))
            }
            Payload::FenceOut { client } => {
                format!("{subject} asks {to} to fence out {}", self.run_info.name(*client))
            }
            Payload::LeaseLost { .. } => format!("{subject} tells {to} that its lease is gone"),
            Payload::Revoke { .. } => format!("{subject} asks {to} to give up its lease"),
            Payload::Revoked { .. } => format!("{subject} gives up its lease"),
            Payload::WatchFailed { .. } => {
                format!("{to}'s watch on its lock fails")
            }
            Payload::LockAvailable => format!("{subject} tells {to} that the lock may be free"),
            Payload::Disconnected => format!("{subject} is disconnected from {to}"),
            Payload::Rollback { .. } => format!("{subject} cancels its request to {to}"),
            Payload::Peer { description, .. } => format!("{subject} to {to}: {description}"),
            Payload::Raft(message) => {
                format!("{subject} to {to}: {}", group::describe_message(message))
            }
            Payload::Redirect { node } => {
                format!("{subject} tells {to} to ask {}", self.run_info.name(*node))
            }
            response => {
                let holder = self.history.holder_at(message.sent_at);
                let holder = holder.map(|grant| self.run_info.name(grant.client));
                let errors = &self.run_info.errors;
                format!("{subject} answers {to}: {}", describe_response(errors, response, holder))
            }
        }
    }

    fn step_started(&self, record: &Record, subject: &str, step: StepId, due: Instant) -> String {
        let steps = self.run_info.steps.get(record.process.index());
        let info = steps.and_then(|steps| steps.get(step.index()));
        let kind = info.map_or("step", |info| info.kind);
        let label = match info.and_then(|info| info.label.as_deref()) {
            Some(label) => format!(" “{label}”"),
            None => String::new(),
        };
        let late =
            if due < record.at { format!(", due at {}", self.instant(due)) } else { String::new() };
        format!("{subject} starts step {}: {kind}{label}{late}", step.index() + 1)
    }

    /// Describes a client's or resource's note, and passes any other on to [`Self::service_note`].
    fn note(
        &self,
        record: &Record,
        subject: &str,
        note: &Note,
        refers_to: Option<Instant>,
    ) -> String {
        let name = |client| self.run_info.name(client);
        match note {
            Note::StepStarted { step, scheduled_at } => {
                self.step_started(record, subject, *step, *scheduled_at)
            }
            Note::ProgramEnded => format!("{subject} has finished its program"),
            Note::WaitStarted => format!("{subject} waits for the lock"),
            Note::WaitEnded => format!("{subject} stops waiting"),
            Note::BeliefStarted { token, .. } => {
                format!("{subject} learns that it holds the lease{}", with_token(*token))
            }
            Note::RenewalConfirmed { .. } => format!("{subject} learns that its lease was renewed"),
            Note::BeliefEnded { reason, .. } => {
                format!(
                    "{subject} no longer believes that it holds the lease: {}",
                    belief_end(*reason)
                )
            }
            Note::InDoubt { .. } => format!("{subject} is no longer sure that it holds the lease"),
            Note::ShutdownStarted => format!("{subject} begins to shut down"),
            Note::AutoReleaseStarted { .. } => {
                format!("{subject} gives up renewing, but keeps working until its release ends")
            }
            Note::WorkLimitExceeded { .. } => {
                format!("{subject} has not polled for too long, so its library releases the lease")
            }
            Note::LossDetected { signal, .. } => {
                let verb = if signal.is_guess() {
                    "gives up its lease"
                } else {
                    "learns that its lease is gone"
                };
                format!("{subject} {verb}: {}", loss_signal(*signal))
            }
            Note::Checked { at_service: true, holds: true } => {
                format!("{subject} learns that it still holds the lease")
            }
            Note::Checked { at_service: true, holds: false } => {
                format!("{subject} learns that it does not hold the lease")
            }
            // The remaining checks are local.
            Note::Checked { holds, .. } if !self.run_info.checks_clock(record.process) => {
                format!("{subject} asks its library whether it holds the lease: {}", yes_no(*holds))
            }
            Note::Checked { holds: true, .. } => format!("{subject} checks its clock: lease valid"),
            Note::Checked { .. } => format!("{subject} checks its clock: lease expired"),
            Note::CacheRead { resource, .. } => {
                format!(
                    "{subject} reads its own copy of {}",
                    name(self.run_info.resource(*resource))
                )
            }
            Note::RequestFailed { request: failed, error, is_final } => {
                self.request_failed(record, subject, failed.kind, *error, *is_final)
            }
            // The event before it already says how the lease was lost.
            Note::Exited { reason: ExitCause::Loss | ExitCause::Shutdown } => {
                format!("{subject} exits")
            }
            Note::Exited { reason } => format!("{subject} exits: {}", exit_cause(*reason)),
            Note::ProgramRestarted => format!("{subject} restarts its program"),
            Note::WriteNotNeeded { cause, .. } => {
                format!("{subject} skips its write because {}", cause.clause())
            }
            Note::RoundSkipped { round, cause, .. } => match cause {
                RoundSkip::Denied => {
                    format!("{subject} skips round {round}: it was not granted the lock")
                }
                RoundSkip::MissedTick => {
                    format!("{subject} skips round {round}: it missed the tick")
                }
                RoundSkip::LeaseLost => format!("{subject} ends round {round} early"),
                RoundSkip::Restarted => format!("{subject} does not run round {round} again"),
            },
            Note::WriteSkipped => format!("{subject} skips its write because its read failed"),
            Note::FenceForgotten => format!("{subject} restarts and forgets its fence"),
            Note::Decided(decision) => self.describe_decision(subject, decision),
            Note::FencedOut { client } => format!("{subject} fences out {}", name(*client)),
            _ => self.service_note(record, subject, note, refers_to),
        }
    }

    fn request_failed(
        &self,
        record: &Record,
        subject: &str,
        kind: RequestKind,
        error: RequestError,
        is_final: bool,
    ) -> String {
        let noun = request(kind);
        if error == RequestError::ConnectionRefused {
            let again = if is_final { "" } else { " and will retry" };
            format!("{subject} cannot connect to send its {noun}{again}")
        } else if kind == RequestKind::Renew
            && self.history.is_waiting_at(record.process, record.at)
        {
            format!("{subject} times out and asks again to stay in the queue")
        } else {
            let again = if is_final { "" } else { " and retries" };
            format!("{subject} stops waiting for the response to its {noun}{again}")
        }
    }

    /// Describes a note of a lock service node or Raft replica. `ends_at` is the end of the lease,
    /// delay or promise that the note is about.
    fn service_note(
        &self,
        record: &Record,
        subject: &str,
        note: &Note,
        ends_at: Option<Instant>,
    ) -> String {
        let name = |client| self.run_info.name(client);
        let until = match ends_at {
            Some(at) => format!("until {}", self.instant(at)),
            None => "with no expiry".to_owned(),
        };
        // The node that completes a majority records its decision.
        let is_majority = !subject.is_empty()
            && !self.history.node_keys.is_empty()
            && matches!(
                note,
                Note::Granted { .. } | Note::Renewed { .. } | Note::GrantRevived { .. }
            );
        let subject = if is_majority { "a majority of the nodes" } else { subject };
        match note {
            Note::Granted { client, token, .. } => {
                format!(
                    "{subject} grants {} the lease{} {until}",
                    name(*client),
                    with_token(*token)
                )
            }
            Note::Queued { client, token, is_fifo: true } => {
                format!("{subject} puts {} in its queue{}", name(*client), with_token(*token))
            }
            Note::Queued { client, .. } => {
                format!("{subject} adds {} to its waiters", name(*client))
            }
            Note::Dequeued { client } => {
                format!("{subject} removes {} from its waiters", name(*client))
            }
            Note::Denied { client, request: kind, reason } => {
                let holder = self.history.holder_at(record.at).map(|grant| name(grant.client));
                let reason = denial(&self.run_info.errors, *reason, holder);
                format!("{subject} denies {}'s {}: {reason}", name(*client), request(*kind))
            }
            Note::Renewed { grant } => {
                let holder = self.holder(*grant);
                match ends_at {
                    Some(_) => format!("{subject} renews {holder}'s lease {until}"),
                    None => format!("{subject} renews {holder}'s lease"),
                }
            }
            Note::GrantEnded { grant, by: GrantEnd::Expiry } => {
                format!("{}'s lease expires", self.holder(*grant))
            }
            Note::GrantEnded { grant, by } => {
                // A fault with a label only stands for another event, which has its own line.
                let is_stand_in =
                    self.run_info.faults.iter().any(|it| it.at == record.at && it.label.is_some());
                let cause =
                    if is_stand_in { String::new() } else { format!(": {}", grant_end(*by)) };
                format!("{}'s lease ends{cause}", self.holder(*grant))
            }
            Note::GrantRevived { grant } => {
                format!("{subject} revives {}'s old grant {until}", self.holder(*grant))
            }
            Note::TtlReset { grant } => {
                format!("{subject} resets the TTL of {}'s lease, {until}", self.holder(*grant))
            }
            Note::Blocked { client, by } => {
                format!(
                    "{subject} makes {} wait for {}'s open transaction",
                    name(*client),
                    name(*by)
                )
            }
            Note::KeySet { client } => {
                format!("{subject} sets its key for {}", self.run_info.name(*client))
            }
            Note::KeyDeleted { by } => format!("{subject} deletes its key: {}", grant_end(*by)),
            Note::Unblocked => format!("{subject} ends the open transaction"),
            Note::LockDelayed => format!("{subject} withholds the lock {until} (lock-delay)"),
            Note::CheckServed { client, holds } => {
                format!(
                    "{subject} checks whether {} holds the lease: {}",
                    name(*client),
                    yes_no(*holds)
                )
            }
            Note::Raft(note) => {
                let has_end = ends_at.is_some();
                group::describe_note(self.run_info, subject, note, has_end, &until)
            }
            // `Self::note` has described all other notes.
            _ => String::new(),
        }
    }

    fn describe_decision(&self, subject: &str, decision: &Decision) -> String {
        let noun = if decision.is_write { "write" } else { "read" };
        let operation = format!("{}'s {noun}", self.run_info.name(decision.client));
        let highest = decision.highest_before;
        match (decision.outcome, decision.reason) {
            (Outcome::Accepted, _) if decision.highest_after > highest => {
                let fence = decision.highest_after;
                format!(
                    "{subject} accepts {operation}; it rejects tokens below {fence} from now on"
                )
            }
            (Outcome::Accepted, _) => format!("{subject} accepts {operation}"),
            (Outcome::Deduplicated, _) => {
                format!("{subject} recognizes {operation} as a duplicate")
            }
            (Outcome::Rejected, Some(Reason::StaleToken)) => {
                let token = decision.token.unwrap_or_default();
                format!("{subject} rejects {operation}: {token} < {highest}")
            }
            (Outcome::Rejected, reason) => {
                format!(
                    "{subject} rejects {operation}: {}",
                    reason.map_or("rejected", Reason::keyword).replace('-', " ")
                )
            }
        }
    }
}

fn describe_ttl(ttl: Ttl) -> String {
    match ttl.duration() {
        Some(value) => format!("a TTL of {}", duration(value)),
        None => "a lease with no expiry".to_owned(),
    }
}

/// Describes a response. `holder` is the lease holder at the time it was sent.
fn describe_response(errors: &ErrorNames, payload: &Payload, holder: Option<&str>) -> String {
    let describe_outcome = |outcome: Outcome, reason: Option<Reason>| match reason {
        Some(reason) => format!("{}: {}", outcome.keyword(), reason.keyword()),
        None => outcome.keyword().to_owned(),
    };
    match payload {
        Payload::Granted { token, .. } => format!("granted{}", with_token(*token)),
        Payload::Record(LockRecord { identity: None, .. }) => "nobody holds it".to_owned(),
        Payload::Record(_) => denial(&ErrorNames::NONE, DenialReason::Held, holder),
        Payload::Vote { .. } => "yes".to_owned(),
        Payload::HeldFor { .. } => format!("no, {}", denial(errors, DenialReason::Held, holder)),
        Payload::Uncommitted { .. } => "updated, not yet committed".to_owned(),
        Payload::Queued => "queued".to_owned(),
        Payload::Renewed { .. } => "renewed".to_owned(),
        Payload::Released { .. } => "released".to_owned(),
        Payload::StillHeld { .. } => "released once, still held".to_owned(),
        Payload::Denied { reason } => format!("no, {}", denial(errors, *reason, holder)),
        Payload::CheckResponse { holds } => yes_no(*holds).to_owned(),
        Payload::LatestToken { token: Some(token) } => format!("token {token}"),
        Payload::LatestToken { token: None } => "there is none".to_owned(),
        Payload::ReadResponse { rejection: Some(reason), .. } => {
            describe_outcome(Outcome::Rejected, Some(*reason))
        }
        Payload::WriteResponse { outcome, reason, .. } => describe_outcome(*outcome, *reason),
        Payload::ReadResponse { .. } => "the data".to_owned(),
        _ => "done".to_owned(),
    }
}

/// Describes why a client stopped believing it held the lease.
const fn belief_end(reason: BeliefEnd) -> &'static str {
    match reason {
        BeliefEnd::Released => "it released the lease",
        BeliefEnd::Lost(signal) => loss_signal(signal),
        BeliefEnd::Exited => "its program ended",
        BeliefEnd::Crashed => "it crashed",
        BeliefEnd::Replaced => "it was granted the lease again",
    }
}
