//! The writes that no resource handled.
//!
//! Every write step of a program ends up either in the history's writes, with the resource's
//! decision, or in one of these entries, unless its condition was false.

use std::collections::{BTreeMap, BTreeSet};

use crate::check::Termination;
use crate::report::facts::Facts;
use crate::sim::id::{ProcessId, RecordId};
use crate::sim::kernel::LossCause;
use crate::sim::protocol::{
    ExitCause, GrantEnd, LossSignal, Note, Outcome, RequestKind, RoundSkip,
};
use crate::sim::setting::keyword_enums;
use crate::sim::time::{Duration, Instant};
use crate::trace::history::{ClientNote, ClientStatus, Grant, Message};
use crate::trace::{WriteInfo, WriteStep};

keyword_enums! {
    /// What became of a write that no resource handled.
    #[non_exhaustive]
    pub enum Fate {
        /// Every attempt to send it was lost.
        Lost = "dropped",
        /// It was sent, and had not been handled when the run ended.
        InFlight = "in-flight",
        /// Its client stopped, or is blocked for good.
        NeverSent = "never-sent",
        /// The run ended before its client got that far.
        NotSentYet = "not-sent-yet",
        /// The lock did its job: the client stands by, or skipped its turn, because another client
        /// had the work.
        NotItsTurn = "not-its-turn",
    }
}

/// The writes of one client that share a [`Fate`].
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct MissingWrites {
    /// The client whose program has the writes.
    pub client: ProcessId,
    /// The resource that the first of them was meant for.
    pub resource: ProcessId,
    /// What became of them.
    pub fate: Fate,
    /// Their numbers in the program, as in `A.write#2`, in ascending order. There is at least one.
    /// Of a loop that outlasts the run, only the current round counts.
    pub numbers: Vec<u16>,
    /// The time at which the fate was settled, or else the end of the run.
    pub at: Instant,
    /// Why the client did not send them, or `None` if it did.
    pub stop: Option<Stop>,
    /// The record that settled the fate, or else the last record of the run.
    pub record: RecordId,
}

/// The reason that a client did not get through its program.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Stop {
    /// The run ended before the client started.
    NotStarted,
    /// The run ended while it was waiting for the lock.
    StillWaiting,
    /// The run ended during its program, or before its restart.
    Unfinished,
    /// It waited to the end, while this client worked under the lock.
    StoodBy(ProcessId),
    /// It tried once, while this client had the lock.
    SkippedTurn(ProcessId),
    /// It was paused, down or still busy when a round of its scheduled job was due.
    MissedTick,
    /// Its program started over during a round of its scheduled job, and went on with the next.
    LeftRound,
    /// The queue had no job left for it.
    NoWork,
    /// It crashed or was shut down.
    Terminated(Termination),
    /// It quit after a check of its lease failed.
    CheckFailed,
    /// It quit after a resource rejected its write.
    WriteRejected,
    /// A resource rejected the read that its write depends on.
    ReadRejected,
    /// It stopped waiting for the response to that read.
    ReadUnanswered(Option<Loss>),
    /// It gave up after waiting this long for the lock.
    GaveUpWaiting(Duration),
    /// It woke from a pause after its own deadline.
    Overslept,
    /// It learned that its lease had ended.
    LostLease(LossSignal),
    /// It took its lease for lost, although it still held it.
    GaveUpLease(LossSignal),
    /// It quit because its one attempt at the lock failed.
    NotGranted {
        /// Whether it had held the lock before.
        had_lock: bool,
    },
    /// It will wait for the lock forever.
    Blocked {
        /// Whether it had held the lock before.
        had_lock: bool,
        /// What stood in its way at the end of the run, if the trace shows that.
        by: Option<Obstacle>,
    },
}

/// What keeps a client from getting the lock.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Obstacle {
    /// The lock service lists this client as the holder.
    Holder(ProcessId),
    /// This client has finished its program, but keeps renewing its lease.
    Renewer(ProcessId),
    /// The last lock request, or the response to it, was lost.
    Lost(Loss),
}

/// The loss of every copy of a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Loss {
    /// What kept it from arriving.
    pub cause: LossCause,
    /// The process that it was sent to.
    pub receiver: ProcessId,
    /// Whether the message was a response.
    pub is_response: bool,
}

/// A [`Stop`] and the event that settled it.
#[derive(Clone, Copy)]
pub(super) struct Ending {
    pub(super) stop: Stop,
    /// `None` stands for the end of the run.
    pub(super) record: Option<RecordId>,
}

impl MissingWrites {
    pub(super) fn includes(&self, write: WriteStep) -> bool {
        self.client == write.client && self.numbers.contains(&write.n)
    }

    /// Returns whether the client never got the lock from one that has finished, but keeps renewing.
    pub const fn awaits_forgotten_release(&self) -> bool {
        matches!(self.stop, Some(Stop::Blocked { had_lock: false, by: Some(Obstacle::Renewer(_)) }))
    }

    /// Returns whether the client never got the lock for these writes.
    pub(super) fn lacked_lock(&self) -> bool {
        let was_denied = matches!(
            self.stop,
            Some(Stop::GaveUpWaiting(_) | Stop::NotGranted { .. } | Stop::Blocked { .. })
        );
        was_denied || self.fate == Fate::NotItsTurn
    }
}

impl Fate {
    pub(super) const fn is_failure(self) -> bool {
        matches!(self, Self::Lost | Self::NeverSent)
    }
}

impl Stop {
    /// Returns what becomes of the client's remaining writes.
    pub const fn fate(self) -> Fate {
        match self {
            Self::NotStarted | Self::StillWaiting | Self::Unfinished => Fate::NotSentYet,
            Self::StoodBy(_) | Self::SkippedTurn(_) | Self::NoWork => Fate::NotItsTurn,
            _ => Fate::NeverSent,
        }
    }

    const fn at(self, record: RecordId) -> Ending {
        Ending { stop: self, record: Some(record) }
    }
}

impl Loss {
    /// Returns `None` if any copy of the message arrived, or is still on its way.
    pub(super) fn of(message: &Message) -> Option<Self> {
        let cause = message.arrival?.loss?;
        let loss = Self { cause, receiver: message.to, is_response: message.name.reply };
        message.arrivals().all(|arrival| arrival.loss.is_some()).then_some(loss)
    }
}

impl<'a> Facts<'a> {
    /// Returns the writes that no resource handled, in the order of their clients.
    pub(super) fn missing_writes(&self) -> Vec<MissingWrites> {
        let programs = self.run_info.clients().zip(&self.run_info.programs);
        let mut missing = Vec::new();
        for (client, program) in programs.filter(|(_, program)| !program.writes.is_empty()) {
            let attempts = self.write_attempts(client);
            let handled = self.handled_writes(client);
            let (lost, in_flight): (Vec<u16>, Vec<u16>) = attempts
                .keys()
                .filter(|n| !handled.contains(n))
                .partition(|n| attempts[n].iter().all(|request| Loss::of(request).is_some()));
            let first_loss = lost.first().and_then(|n| attempts[n].last()?.arrival);
            missing.extend(self.entry(client, lost, Fate::Lost, first_loss.map(|it| it.record)));
            missing.extend(self.entry(client, in_flight, Fate::InFlight, None));

            let mut unsent = Vec::from_iter(program.writes.iter().map(|write| write.n));
            unsent.retain(|n| !attempts.contains_key(n) && !self.was_skipped(client, *n));
            missing.extend(self.take_skipped_rounds(client, &mut unsent));
            // A loop that could not finish in any case stands for an endless one.
            if program.earliest_end > self.config.until {
                self.drop_later_rounds(client, &mut unsent);
            }
            if let Some(Ending { stop, record }) = self.ending(client)
                && let Some(entry) = self.entry(client, unsent, stop.fate(), record)
            {
                missing.push(MissingWrites { stop: Some(stop), ..entry });
            }
        }
        missing
    }

    /// Returns whether a client left out a write because its condition was false.
    pub(super) fn was_skipped(&self, client: ProcessId, n: u16) -> bool {
        !self.run_info.tested_resources.is_empty() && self.history.skip_cause(client, n).is_some()
    }

    /// Removes the writes of skipped rounds from `unsent`, and returns one entry for each reason.
    fn take_skipped_rounds(&self, client: ProcessId, unsent: &mut Vec<u16>) -> Vec<MissingWrites> {
        let mut entries: Vec<MissingWrites> = Vec::new();
        for skip in &self.history.clients[client.index()].notes {
            let Note::RoundSkipped { from, to, cause, .. } = skip.note else { continue };
            let stop = match cause {
                RoundSkip::Denied => self.denial_stop(client, skip),
                RoundSkip::MissedTick => Stop::MissedTick,
                RoundSkip::Restarted => Stop::LeftRound,
                RoundSkip::LeaseLost => self.loss_stop(client, skip),
            };
            let is_skipped = |n: &mut u16| {
                self.run_info.write_info(client, *n).is_some_and(|it| (from..to).contains(&it.step))
            };
            let numbers: Vec<_> = unsent.extract_if(.., is_skipped).collect();
            match entries.iter_mut().find(|entry| entry.stop == Some(stop)) {
                Some(entry) => entry.numbers.extend(numbers),
                None => {
                    let entry = self.entry(client, numbers, stop.fate(), Some(skip.record));
                    entries.extend(entry.map(|it| MissingWrites { stop: Some(stop), ..it }));
                }
            }
        }
        entries
    }

    /// Returns the requests that a client sent for each of its writes, by the write's number.
    pub(super) fn write_attempts(&self, client: ProcessId) -> BTreeMap<u16, Vec<&'a Message>> {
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

    /// Keeps only the `unsent` writes of the current round, and of rounds that were due in the run.
    fn drop_later_rounds(&self, client: ProcessId, unsent: &mut Vec<u16>) {
        let write = |n: &u16| self.run_info.write_info(client, *n);
        let current_round = unsent.first().and_then(write).map(|it| it.round);
        let counts = |write: &WriteInfo| {
            Some(write.round) == current_round
                || write.tick.is_some_and(|it| it.at < self.history.end)
        };
        unsent.retain(|n| write(n).is_some_and(counts));
    }

    /// Returns `None` if there are no `numbers`. Without a `record`, the end of the run is the time.
    fn entry(
        &self,
        client: ProcessId,
        numbers: Vec<u16>,
        fate: Fate,
        record: Option<RecordId>,
    ) -> Option<MissingWrites> {
        let target = self.run_info.write_info(client, *numbers.first()?)?.resource;
        // A Raft group's own register has no process, so the group stands for it.
        let is_process = target.index() < self.run_info.names.len();
        Some(MissingWrites {
            client,
            resource: if is_process { target } else { self.run_info.service() },
            fate,
            numbers,
            at: record.map_or(self.history.end, |record| self.trace.get(record).at),
            stop: None,
            record: record.unwrap_or(self.trace.records.last()?.number),
        })
    }

    /// Returns why a client has not run all of its steps, or `None` if it has.
    pub(super) fn ending(&self, client: ProcessId) -> Option<Ending> {
        let end = self.history.end;
        let notes = &self.history.clients[client.index()].notes;
        let restarts_later =
            self.run_info.programs.get(client.index()).is_some_and(|info| info.last_start > end);

        let stop = match self.history.activity_at(client, end).status {
            ClientStatus::NotStarted => Stop::NotStarted,
            ClientStatus::Down if restarts_later => Stop::Unfinished,
            ClientStatus::Down | ClientStatus::Exited(_) | ClientStatus::Finished => {
                return self.final_ending(client, notes);
            }
            ClientStatus::WaitingForLock if !self.keeps_starting_over(client) => {
                self.endless_wait(client)
            }
            ClientStatus::WaitingForLock
            | ClientStatus::Step(_)
            | ClientStatus::AwaitingResponse(_) => {
                // A client that has lost its lease may finish its step before it quits.
                let loss = notes.iter().rfind(|it| matches!(it.note, Note::LossDetected { .. }));
                match loss.filter(|_| !self.may_continue(client)) {
                    Some(loss) => return Some(self.loss_stop(client, loss).at(loss.record)),
                    None => Stop::Unfinished,
                }
            }
        };
        Some(Ending { stop, record: None })
    }

    /// Returns whether a client has lost the lock again after getting it back, and will get no
    /// further. The run can end at any point of that cycle, so its last wait explains nothing.
    fn keeps_starting_over(&self, client: ProcessId) -> bool {
        let notes = self.history.clients[client.index()].notes.iter();
        let losses = notes.filter(|it| matches!(it.note, Note::LossDetected { .. }));
        losses.count() > 1 && !self.may_continue(client)
    }

    /// Returns the event that ended a client's last attempt at its program. A client that has quit
    /// can still crash, but then the crash is not the reason.
    fn final_ending(&self, client: ProcessId, notes: &[ClientNote]) -> Option<Ending> {
        let outages = || self.history.outages_of(client);
        let restarts =
            outages().filter(|outage| outage.has_ended).map(|outage| outage.start_record);
        // A process that restarts after the end of its program does not run it again.
        let last_attempt = notes.iter().rev().take_while(|it| it.note != Note::ProgramRestarted);
        let is_end = |it: &&ClientNote| {
            matches!(it.note, Note::ProgramEnded | Note::Exited { reason: ExitCause::Step })
        };
        let end = last_attempt.clone().filter(is_end).last();
        let last_restart = restarts.filter(|it| end.is_none_or(|end| *it < end.record)).max();
        let since_restart = last_attempt.take_while(|entry| Some(entry.record) > last_restart);

        // A skipped write comes before the program's end, so it is the first reason.
        if let Some(entry) = since_restart.clone().find(|entry| entry.note == Note::WriteSkipped) {
            return Some(self.exit_stop(client, entry, ExitCause::ReadFailed).at(entry.record));
        }
        for entry in since_restart.filter(|entry| !is_end(entry)) {
            if let Note::Exited { reason } = entry.note {
                return Some(self.exit_stop(client, entry, reason).at(entry.record));
            }
        }
        if end.is_some() {
            return None;
        }
        let crash = outages().last()?;
        Some(Stop::Terminated(Termination::Crashed).at(crash.start_record))
    }

    fn exit_stop(&self, client: ProcessId, exit: &ClientNote, cause: ExitCause) -> Stop {
        let history = &self.history.clients[client.index()];
        match cause {
            ExitCause::Loss => self.loss_stop(client, exit),
            ExitCause::CheckFailed => Stop::CheckFailed,
            ExitCause::WriteRejected => Stop::WriteRejected,
            ExitCause::ReadFailed => {
                let mut reads = self.history.reads.iter();
                let read = reads.rfind(|read| read.client == client && read.record < exit.record);
                if read.is_some_and(|read| read.outcome == Outcome::Rejected) {
                    Stop::ReadRejected
                } else {
                    Stop::ReadUnanswered(self.last_loss(client, RequestKind::Read, exit.at))
                }
            }
            ExitCause::GaveUp => {
                let wait = history.waits.iter().rfind(|wait| wait.start_record < exit.record);
                Stop::GaveUpWaiting(exit.at.since(wait.map_or(exit.at, |wait| wait.range.from)))
            }
            ExitCause::NotGranted => self.denial_stop(client, exit),
            ExitCause::NoWork => Stop::NoWork,
            ExitCause::Shutdown | ExitCause::Step => Stop::Terminated(Termination::ShutDown),
        }
    }

    /// Returns the stop of a client that did not get the lock, and reacted to that at `reaction`.
    fn denial_stop(&self, client: ProcessId, reaction: &ClientNote) -> Stop {
        if self.has_slept_through_grant(client, reaction) {
            return Stop::Overslept;
        }
        match self.other_holder(client, reaction.at) {
            Some(holder) if !self.is_abandoned(holder, reaction.at) => {
                Stop::SkippedTurn(holder.client)
            }
            _ => {
                let is_repeat = matches!(reaction.note, Note::RoundSkipped { .. });
                let beliefs = &self.history.clients[client.index()].beliefs;
                Stop::NotGranted { had_lock: !is_repeat && !beliefs.is_empty() }
            }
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

    /// Returns the stop of a client that left its work at `exit` because it considered its lease lost.
    fn loss_stop(&self, client: ProcessId, exit: &ClientNote) -> Stop {
        let notes = self.history.clients[client.index()].notes.iter();
        let mut earlier = notes.filter(|entry| entry.record <= exit.record);
        let loss = earlier.rfind(|entry| matches!(entry.note, Note::LossDetected { .. }));
        let Some(&ClientNote { at, note: Note::LossDetected { signal, .. }, .. }) = loss else {
            // A check also fails if there is no lease to lose.
            return Stop::GaveUpLease(LossSignal::CheckFailed);
        };

        let has_just_resumed = self.history.pauses_of(client).any(|pause| pause.range.to == at);
        let was_holding = self.history.holder_at(at).is_some_and(|it| it.client == client);
        match signal {
            LossSignal::CheckFailed if matches!(exit.note, Note::Exited { .. }) => {
                Stop::CheckFailed
            }
            LossSignal::Deadline if has_just_resumed => Stop::Overslept,
            _ if was_holding => Stop::GaveUpLease(signal),
            _ => Stop::LostLease(signal),
        }
    }

    /// Returns the stop of a client that is still waiting for the lock when the run ends.
    fn endless_wait(&self, client: ProcessId) -> Stop {
        let end = self.history.end;
        let holder = self.other_holder(client, end);
        let is_working = |holder: &&Grant| {
            // A program that fills nearly all of the run stands for one that goes on.
            let near_end = end - end.since(Instant::ZERO).divided_by(10);
            let program_end = self.history.clients[holder.client.index()].program_end;
            // An elected leader goes on leading after its last step.
            let still_leads = self.run_info.programs[client.index()].is_candidate
                && self.history.activity_at(holder.client, end).status == ClientStatus::Finished;
            let has_finished = !still_leads && program_end.is_some_and(|at| at < near_end);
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
            return Stop::StoodBy(holder.client);
        }
        if self.may_continue(client) {
            return Stop::StillWaiting;
        }

        let renews_in_vain = |grant: &Grant| {
            let program_end = self.history.clients[grant.client.index()].program_end;
            program_end.is_some_and(|at| grant.renewals.iter().any(|renewal| renewal.at > at))
        };
        let by = match self.history.holder_at(end) {
            Some(grant) if renews_in_vain(grant) => Some(Obstacle::Renewer(grant.client)),
            Some(grant) => Some(Obstacle::Holder(grant.client)),
            None => self.last_loss(client, RequestKind::Acquire, end).map(Obstacle::Lost),
        };
        Stop::Blocked { had_lock: !self.history.clients[client.index()].beliefs.is_empty(), by }
    }

    /// Returns how a client's last request or response of one kind up to `until` was lost, if it was.
    pub(super) fn last_loss(
        &self,
        client: ProcessId,
        kind: RequestKind,
        until: Instant,
    ) -> Option<Loss> {
        let messages = self.history.messages.iter();
        let mut own = messages.filter(|it| it.name.client == client && it.name.kind == kind);
        Loss::of(own.rfind(|it| it.sent_at <= until && it.arrival.is_some())?)
    }

    /// Returns whether a client might get further if the run went on.
    pub(super) fn may_continue(&self, client: ProcessId) -> bool {
        self.history.is_truncated || self.continuing.is_none_or(|clients| clients.contains(&client))
    }
}
