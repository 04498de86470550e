//! Finds the writes that no resource handled, and the reason for each.
//!
//! A write that was sent is looked up among the messages. For the others, the state of their client
//! at the end of the run gives the reason. That state is a [`Stop`].

use std::collections::{BTreeMap, BTreeSet};

use crate::report::explain::Facts;
use crate::report::{Fate, MissingWrites};
use crate::sim::id::{ProcessId, RecordId};
use crate::sim::kernel::LossCause;
use crate::sim::protocol::{
    BeliefEnd, ExitCause, GrantEnd, LossSignal, Note, Outcome, RequestKind,
};
use crate::sim::time::{Duration, Instant};
use crate::trace::history::{ClientNote, ClientStatus, Grant, Message};
use crate::trace::{ProgramInfo, WriteInfo, describe};

/// The reason that a client did not get through its program.
pub(super) struct Stop {
    pub(super) fate: Fate,
    at: Instant,
    pub(super) record: RecordId,
    /// What the client did, as a clause that starts with its name: "A crashed".
    pub(super) event: String,
    /// What led to that, as a clause: "its own deadline had passed".
    pub(super) detail: Option<String>,
    /// Whether the client is alive, but will wait for the lock forever.
    pub(super) is_blocked: bool,
}

impl Stop {
    fn because(self, detail: impl Into<String>) -> Self {
        Self { detail: Some(detail.into()), ..self }
    }

    fn with_fate(self, fate: Fate) -> Self {
        Self { fate, ..self }
    }

    fn reason(&self) -> String {
        match &self.detail {
            Some(detail) => format!("{}; {detail}", self.event),
            None => self.event.clone(),
        }
    }
}

impl<'a> Facts<'a> {
    /// Returns the writes that no resource handled, in the order of their clients.
    pub(crate) fn missing_writes(&self) -> Vec<MissingWrites> {
        let programs = self.run_info.clients().zip(&self.run_info.programs);
        let mut missing = Vec::new();
        for (client, program) in programs.filter(|(_, program)| !program.writes.is_empty()) {
            let attempts = self.write_attempts(client);
            missing.extend(self.undelivered_writes(client, &attempts));

            let mut unsent = self.unsent_writes(program, &attempts);
            if !self.run_info.tested_resources.is_empty() {
                unsent.retain(|n| self.history.skip_cause(client, *n).is_none());
            }
            if !unsent.is_empty()
                && let Some(stop) = self.stop(client)
            {
                missing.push(self.entry(client, unsent, &stop));
            }
        }
        missing
    }

    /// Returns the requests that a client sent for each of its writes, by the write's number.
    fn write_attempts(&self, client: ProcessId) -> BTreeMap<u16, Vec<&'a Message>> {
        let mut attempts = BTreeMap::<u16, Vec<&Message>>::new();
        for message in &self.history.messages {
            let name = message.name;
            if name.kind == RequestKind::Write && !name.reply && message.from == client {
                attempts.entry(name.n).or_default().push(message);
            }
        }
        attempts
    }

    /// Returns the numbers of a client's writes that a resource handled or a Raft group committed.
    pub(super) fn handled_writes(&self, client: ProcessId) -> BTreeSet<u16> {
        let history = self.history;
        let decided = history.writes.iter().filter(|write| write.client == client);
        let requests = decided.filter_map(|write| history.message(write.sent_record?));
        let committed = history.group.iter().flat_map(|group| &group.writes);
        let committed = committed.filter(|write| write.client == client);
        requests.map(|request| request.name.n).chain(committed.map(|write| write.n)).collect()
    }

    /// Returns an entry for the client's lost writes, and one for those that are on their way.
    fn undelivered_writes(
        &self,
        client: ProcessId,
        attempts: &BTreeMap<u16, Vec<&Message>>,
    ) -> Vec<MissingWrites> {
        let handled = self.handled_writes(client);
        let is_lost = |request: &&Message| {
            request.arrival.is_some() && request.arrivals().all(|arrival| arrival.loss.is_some())
        };
        let (lost, on_the_way): (Vec<u16>, Vec<u16>) = attempts
            .keys()
            .filter(|n| !handled.contains(n))
            .partition(|n| attempts[n].iter().all(is_lost));

        let mut entries = Vec::new();
        if let Some(first) = lost.first()
            && let Some(request) = attempts[first].last()
            && let Some(arrival) = request.arrival
            && let Some(loss) = self.describe_loss(request, "it")
        {
            let stop = self.stop_at(arrival.record, loss);
            entries.push(self.entry(client, lost, &stop.with_fate(Fate::Lost)));
        }
        if !on_the_way.is_empty() {
            let reason = match self.history.group {
                Some(_) => "no replica had confirmed it when the run ended",
                None => "the run ended first",
            };
            let stop = self.stop_at_end(Fate::InFlight, reason.to_owned());
            entries.extend(stop.map(|stop| self.entry(client, on_the_way, &stop)));
        }
        entries
    }

    /// Returns the numbers of the writes that a client never tried to send.
    fn unsent_writes(
        &self,
        program: &ProgramInfo,
        attempts: &BTreeMap<u16, Vec<&Message>>,
    ) -> Vec<u16> {
        let unsent = || program.writes.iter().filter(|write| !attempts.contains_key(&write.n));
        // A loop that could not finish in any case stands for an endless one.
        let is_endless = program.earliest_end > self.config.until;
        let current_round = unsent().next().map(|write| write.round);
        let counts = |write: &&WriteInfo| !is_endless || Some(write.round) == current_round;
        unsent().filter(counts).map(|write| write.n).collect()
    }

    fn entry(&self, client: ProcessId, numbers: Vec<u16>, stop: &Stop) -> MissingWrites {
        let name = self.name(client);
        let subject = match numbers[..] {
            [n] => match self.run_info.deposit(client, n) {
                Some(amount) => format!("{name}'s {amount}"),
                None => format!("{name}'s {}", self.run_info.write_noun(client, n)),
            },
            _ => format!("{} of {name}'s writes", numbers.len()),
        };
        let first = numbers.first().and_then(|n| self.run_info.write_info(client, *n));
        // A Raft group's own register has no process, so the group stands for it.
        let resource =
            first.map(|write| write.resource).filter(|it| it.index() < self.run_info.names.len());
        let resource = resource.unwrap_or(self.run_info.service());
        let Stop { fate, at, record, .. } = *stop;
        MissingWrites {
            client,
            resource,
            fate,
            numbers,
            at,
            subject,
            reason: stop.reason(),
            record,
        }
    }

    fn stop_at(&self, record: RecordId, event: String) -> Stop {
        Stop {
            fate: Fate::NeverSent,
            at: self.trace.get(record).at,
            record,
            event,
            detail: None,
            is_blocked: false,
        }
    }

    /// Returns `None` only if the trace is empty.
    fn stop_at_end(&self, fate: Fate, event: String) -> Option<Stop> {
        let record = self.trace.records.last()?.number;
        Some(Stop { fate, at: self.history.end, record, event, detail: None, is_blocked: false })
    }

    /// Returns why a client has not run all of its steps, or `None` if it has.
    pub(super) fn stop(&self, client: ProcessId) -> Option<Stop> {
        let name = self.name(client);
        let end = self.history.end;
        let notes = &self.history.clients[client.index()].notes;
        let pending = |event: String| self.stop_at_end(Fate::NotSentYet, event);
        let restarts_later =
            self.run_info.programs.get(client.index()).is_some_and(|info| info.last_start > end);

        match self.history.activity_at(client, end).status {
            ClientStatus::NotStarted => pending(format!("the run ended before {name} started")),
            ClientStatus::Down if restarts_later => {
                pending(format!("the run ended before {name} restarted"))
            }
            ClientStatus::Down | ClientStatus::Exited(_) | ClientStatus::Finished => {
                self.final_stop(client, notes)
            }
            ClientStatus::WaitingForLock => self.endless_wait(client),
            ClientStatus::Step(_) | ClientStatus::AwaitingResponse(_) => {
                // A client that has lost its lease may finish its step before it quits.
                let loss = notes.iter().rfind(|it| matches!(it.note, Note::LossDetected { .. }));
                match loss.filter(|_| !self.may_continue(client)) {
                    Some(loss) => Some(self.loss_stop(client, loss)),
                    None => pending(format!("the run ended before {name} got that far")),
                }
            }
        }
    }

    /// Returns the event that ended a client's last attempt at its program. A client that has quit
    /// can still crash, but then the crash is not the reason.
    fn final_stop(&self, client: ProcessId, notes: &[ClientNote]) -> Option<Stop> {
        let name = self.name(client);
        let outages = || self.history.outages_of(client);
        let restarts =
            outages().filter(|outage| outage.has_ended).map(|outage| outage.start_record);
        let last_restart = restarts.max();
        let since_restart = notes.iter().rev().take_while(|entry| {
            Some(entry.record) > last_restart && entry.note != Note::ProgramRestarted
        });

        // A skipped write comes before the program's end, so it is the first reason.
        if let Some(entry) = since_restart.clone().find(|entry| entry.note == Note::WriteSkipped) {
            return Some(self.exit_stop(client, entry, ExitCause::ReadFailed));
        }
        let mut has_finished = false;
        for entry in since_restart {
            match entry.note {
                Note::Exited { reason: ExitCause::Step } | Note::ProgramEnded => {
                    has_finished = true
                }
                Note::Exited { reason } => return Some(self.exit_stop(client, entry, reason)),
                _ => {}
            }
        }
        if has_finished {
            return None;
        }
        let crash = outages().last()?;
        Some(self.stop_at(crash.start_record, format!("{name} crashed")))
    }

    fn exit_stop(&self, client: ProcessId, exit: &ClientNote, cause: ExitCause) -> Stop {
        let name = self.name(client);
        let stop = |action: &str| self.stop_at(exit.record, format!("{name} {action}"));
        match cause {
            ExitCause::Loss => self.loss_stop(client, exit),
            ExitCause::CheckFailed => stop("quit after a failed check"),
            ExitCause::WriteRejected => stop("quit after a rejected write"),
            ExitCause::ReadFailed => {
                let mut reads = self.history.reads.iter();
                let read = reads.rfind(|read| read.client == client && read.record < exit.record);
                match read.filter(|read| read.outcome == Outcome::Rejected) {
                    Some(read) => {
                        stop("had its read rejected").because(self.short_rejection_reason(read))
                    }
                    None if let Some(wait) = self.late_read_response(client, exit) => {
                        let wait = describe::short_duration(wait);
                        stop("gave up on its read").because(format!("the response took {wait}"))
                    }
                    None => Stop {
                        detail: self.last_loss(client, RequestKind::Read),
                        ..stop("got no response to its read")
                    },
                }
            }
            ExitCause::GaveUp => stop("gave up waiting").because(self.wait_limit(client, exit)),
            ExitCause::NotGranted if self.has_slept_through_grant(client, exit) => {
                stop("quit").because("its grant had expired before it woke up")
            }
            ExitCause::NotGranted => match self.other_holder(client, exit.at) {
                Some(holder) if self.is_abandoned(holder, exit.at) => stop("was denied the lock")
                    .because(format!(
                        "{} had stopped, but still held it",
                        self.name(holder.client)
                    )),
                Some(holder) => stop("skipped its turn")
                    .because(format!("{} had the lock", self.name(holder.client)))
                    .with_fate(Fate::NotItsTurn),
                None => stop("failed to get the lock"),
            },
            ExitCause::NoWork => stop("found the job already done").with_fate(Fate::NotItsTurn),
            ExitCause::Shutdown | ExitCause::Step => stop("shut down"),
        }
    }

    /// Returns whether a client gave up at `exit` on waking from a pause in which its grant ran out.
    fn has_slept_through_grant(&self, client: ProcessId, exit: &ClientNote) -> bool {
        let mut pauses = self.history.pauses_of(client);
        let Some(pause) = pauses.find(|pause| pause.range.to == exit.at) else { return false };
        self.history.grants.iter().any(|grant| {
            grant.client == client
                && grant.end_cause() == Some(GrantEnd::Expiry)
                && grant.ended_at().is_some_and(|at| pause.range.contains(at))
        })
    }

    /// Describes a client that stopped at `exit` because it considered its lease lost.
    fn loss_stop(&self, client: ProcessId, exit: &ClientNote) -> Stop {
        let stop =
            |action: &str| self.stop_at(exit.record, format!("{} {action}", self.name(client)));
        let notes = self.history.clients[client.index()].notes.iter();
        let loss = notes.rev().find_map(|entry| match entry.note {
            Note::LossDetected { signal, .. } if entry.record <= exit.record => {
                Some((entry, signal))
            }
            _ => None,
        });
        let Some((entry, signal)) = loss else { return stop("lost its lease") };

        let has_just_resumed = self.pauses(client).any(|pause| pause.span.range.to == entry.at);
        let was_holding = self.history.holder_at(entry.at).is_some_and(|it| it.client == client);
        match signal {
            LossSignal::CheckFailed => stop("quit after a failed check"),
            LossSignal::Deadline if has_just_resumed => stop("woke up past its deadline"),
            _ if was_holding => stop("gave up its lease").because(self.loss_reason(client, signal)),
            _ => stop("lost its lease").because(self.loss_reason(client, signal)),
        }
    }

    /// Says how long a client waited before it gave up, and which setting limited that.
    fn wait_limit(&self, client: ProcessId, exit: &ClientNote) -> String {
        let waits = &self.history.clients[client.index()].waits;
        let wait = waits.iter().rfind(|wait| wait.start_record < exit.record);
        let since = wait.map_or(exit.at, |it| it.range.from);
        let duration = describe::short_duration(exit.at.since(since));
        // The lock may have changed hands during the wait.
        let holder = self.other_holder(client, exit.at).filter(|holder| holder.at <= since);
        let holder = holder.map_or(String::new(), |it| format!(" for {}", self.name(it.client)));
        let program = self.run_info.programs.get(client.index());
        let limit = program.and_then(|program| program.wait_limit_name);
        let limit = limit.map_or(String::new(), |name| format!(", until {name} ran out"));
        format!("it waited {duration}{holder}{limit}")
    }

    /// Describes a client that is still waiting for the lock when the run ends.
    fn endless_wait(&self, client: ProcessId) -> Option<Stop> {
        let name = self.name(client);
        let end = self.history.end;
        let holder = self.other_holder(client, end);
        let is_working = |holder: &&Grant| {
            // A program that fills nearly all of the run stands for one that goes on.
            let near_end = end - end.since(Instant::ZERO).divided_by(10);
            let program_end = self.history.clients[holder.client.index()].program_end;
            let has_finished = program_end.is_some_and(|at| at < near_end);
            let is_paused = self.history.activity_at(holder.client, end).pause.is_some();
            !has_finished && !is_paused && !self.is_abandoned(holder, end)
        };
        // A client that has started its job over is no standby.
        let has_restarted = self.history.clients[client.index()]
            .notes
            .iter()
            .any(|it| it.note == Note::ProgramRestarted);
        if let Some(holder) =
            holder.filter(is_working).filter(|_| !has_restarted || !self.may_continue(client))
        {
            let stop = self.stop_at_end(Fate::NotItsTurn, format!("{name} stood by"))?;
            return Some(stop.because(format!("{} had the lock", self.name(holder.client))));
        }
        if self.may_continue(client) {
            let event = format!("the run ended while {name} was waiting for the lock");
            return self.stop_at_end(Fate::NotSentYet, event);
        }

        let had_lock = !self.history.clients[client.index()].beliefs.is_empty();
        let event = format!("{name} never got the lock{}", if had_lock { " back" } else { "" });
        let stop = Stop { is_blocked: true, ..self.stop_at_end(Fate::NeverSent, event)? };
        Some(match self.history.holder_at(end) {
            Some(holder) if holder.client == client && !had_lock => {
                stop.because("its grant did not reach it in time")
            }
            Some(holder) if holder.client == client => {
                stop.because("its own earlier lease was still active")
            }
            Some(holder) => stop.because(self.describe_blocker(holder)),
            None if let Some(loss) = self.last_loss(client, RequestKind::Acquire) => {
                stop.because(loss)
            }
            None => stop.because(format!("{} did not grant it", describe::service(self.run_info))),
        })
    }

    /// Returns how long the response took to the last read that a client gave up on before `exit`,
    /// if that response arrived at all.
    fn late_read_response(&self, client: ProcessId, exit: &ClientNote) -> Option<Duration> {
        let notes = self.history.clients[client.index()].notes.iter();
        let mut earlier = notes.rev().filter(|entry| entry.record < exit.record);
        let name = earlier.find_map(|entry| match entry.note {
            Note::RequestFailed { request, .. } if request.kind == RequestKind::Read => {
                Some(request)
            }
            _ => None,
        })?;
        let messages = &self.history.messages;
        let request = messages.iter().find(|it| it.name == name)?;
        let response = messages.iter().find(|it| it.in_reply_to == Some(request.record))?;
        let arrival = response.arrivals().find(|arrival| arrival.loss.is_none())?;
        Some(arrival.at.since(request.sent_at))
    }

    /// Says how the last message of one kind to or from a client was lost, if it was.
    fn last_loss(&self, client: ProcessId, kind: RequestKind) -> Option<String> {
        let mut messages = self.history.messages.iter();
        let last = messages
            .rfind(|it| it.name.client == client && it.name.kind == kind && it.arrival.is_some())?;
        let noun = if last.name.reply { "response" } else { "request" };
        self.describe_loss(last, &format!("the {noun}"))
    }

    /// Says how a message was lost, given the words for it. Returns `None` if any copy arrived.
    pub(crate) fn describe_loss(&self, message: &Message, noun: &str) -> Option<String> {
        let cause =
            message.arrival?.loss.filter(|_| message.arrivals().all(|it| it.loss.is_some()))?;
        Some(match cause {
            LossCause::Partition => format!("a partition blocked {noun}"),
            LossCause::Dropped => format!("the network dropped {noun}"),
            LossCause::ReceiverDown => {
                format!("{} was down", describe::process(self.run_info, message.to))
            }
        })
    }

    /// Says why a grant that nobody uses is still active at the end of the run.
    fn describe_blocker(&self, grant: &Grant) -> String {
        let name = self.name(grant.client);
        let end = self.history.end;
        let has_finished =
            self.history.activity_at(grant.client, end).status == ClientStatus::Finished;
        let termination = self.terminations(grant.client, grant.at, end).next();
        let action = match termination.map(|termination| termination.verb) {
            Some(verb) => format!("{name} {verb} without releasing it"),
            None if has_finished => format!("{name} finished without releasing it"),
            None => format!("{name} holds it without using it"),
        };
        match grant.expires_at {
            _ if has_finished && !grant.renewals.is_empty() => action + ", and keeps renewing",
            None => action + ", and it never expires",
            Some(_) => action,
        }
    }

    /// Returns the active grant, unless it belongs to `client`.
    pub(super) fn other_holder(&self, client: ProcessId, at: Instant) -> Option<&'a Grant> {
        self.history.holder_at(at).filter(|holder| holder.client != client)
    }

    /// Returns whether the holder of an active grant has stopped with its work undone. A holder that
    /// finishes and leaves its lock to expire keeps others from repeating that work.
    pub(super) fn is_abandoned(&self, grant: &Grant, at: Instant) -> bool {
        let client = &self.history.clients[grant.client.index()];
        let has_finished = client.notes_between(grant.at, at).any(|entry| {
            matches!(entry.note, Note::ProgramEnded | Note::Exited { reason: ExitCause::Step })
        });
        let has_stopped_believing = client.beliefs.iter().any(|belief| {
            belief.grant == grant.id && belief.end_record.is_some() && belief.range.to <= at
        });
        let has_released = client.notes_between(grant.at, at).any(|entry| {
            matches!(entry.note, Note::BeliefEnded { reason: BeliefEnd::Released, .. })
        });
        let has_crashed = self
            .history
            .outages_of(grant.client)
            .any(|outage| (grant.at..=at).contains(&outage.range.from));
        !has_finished && !has_released && (has_stopped_believing || has_crashed)
    }

    /// Returns whether a client might get further if the run went on.
    fn may_continue(&self, client: ProcessId) -> bool {
        self.history.is_truncated || self.cut_off.is_none_or(|clients| clients.contains(&client))
    }
}
