//! Detects a job that is left half done, such as a transfer with a debit and no credit.
//!
//! Each resource decides on its own writes, so nothing makes the parts of a [`Job`] succeed or fail
//! together. A job is half done if one part was applied, and nothing can still apply another: neither
//! its own client, nor another one that does the same work.

use crate::check::monitors::{ClientSet, Evidence, RawFinding};
use crate::sim::copy::clone_in_place;
use crate::sim::id::{ProcessId, RecordId, StepId};
use crate::sim::protocol::{
    Decision, ExitCause, MessageName, Note, Outcome, Payload, RequestKind, SkipCause,
};
use crate::sim::time::Instant;
use crate::trace::{Job, Record, RecordKind, RunInfo, Work, WriteStep};
use crate::verdict::FindingId;

#[derive(Debug, Default)]
pub(super) struct Jobs {
    /// The writes of all programs, ordered by step. Empty unless some program has a job.
    writes: Vec<Write>,
    workers: Vec<Worker>,
    /// The writes that were sent, and neither handled nor lost.
    in_flight: Vec<MessageName>,
}

clone_in_place!(Jobs { writes, workers, in_flight });

/// A write in a program, and what became of it.
#[derive(Clone, Copy, Debug)]
struct Write {
    step: WriteStep,
    /// The index in [`RunInfo::jobs`] of the job that the write is a part of.
    job: Option<usize>,
    resource: ProcessId,
    work: Work,
    /// The last step at which the program may still send the write, or start its job over.
    last_chance: StepId,
    /// The first record at which the resource accepted the write.
    applied: Option<RecordId>,
    /// Whether the client has seen that the work was done before.
    is_unneeded: bool,
    /// Whether the program's latest decision was to skip the write, because too little was left.
    is_declined: bool,
    is_sent: bool,
    /// The amount that the write adds to a number, if it is an addition.
    amount: Option<i64>,
    /// The event with which the program went beyond `last_chance`, unless it has come back since.
    passed: Option<Event>,
    /// The time at which the latest attempt was handled or lost.
    settled_at: Instant,
}

#[derive(Clone, Copy, Debug, Default)]
struct Worker {
    last_start: Instant,
    restarts_on_loss: bool,
    /// The event with which the client quit or crashed, unless it has started again.
    stop: Option<Event>,
    /// Whether the program has reached its end, after which a restarted process does not rerun it.
    has_finished: bool,
    believes: bool,
    /// Whether a write was rejected in this run of the program.
    has_rejection: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Event {
    at: Instant,
    record: RecordId,
}

impl Write {
    /// Returns whether, of its program's `writes`, only additions that cancel out were sent before it.
    fn follows_balanced_work(&self, writes: &[Self]) -> bool {
        let sent = writes.iter().filter(|write| write.is_sent && write.step < self.step);
        sent.map(|write| write.amount.map(i128::from)).sum::<Option<i128>>() == Some(0)
    }

    fn does_same_as(&self, other: &Self) -> bool {
        self.resource == other.resource && self.work == other.work
    }
}

impl Worker {
    fn on_note(&mut self, note: Note, event: Event) {
        match note {
            Note::BeliefStarted { .. } => self.believes = true,
            Note::BeliefEnded { .. } => self.believes = false,
            Note::ProgramEnded => self.has_finished = true,
            Note::Exited { reason } => {
                self.has_finished |= reason == ExitCause::Step;
                self.stop.get_or_insert(event);
            }
            Note::ProgramRestarted => {
                self.has_finished = false;
                self.has_rejection = false;
            }
            _ => {}
        }
    }

    /// Returns whether the program will run again from its start, after the run's `end`.
    fn will_start_over(&self, end: Instant) -> bool {
        let awaits_restart = self.last_start > end && !self.has_finished;
        // The loss of the lease makes such a client redo a job that it knows to be unfinished.
        let awaits_loss =
            self.restarts_on_loss && self.believes && self.stop.is_none() && self.has_rejection;
        awaits_restart || awaits_loss
    }
}

impl Jobs {
    pub(super) fn reset(&mut self, run_info: &RunInfo) {
        self.writes.clear();
        self.workers.clear();
        self.in_flight.clear();
        if run_info.jobs.is_empty() {
            return;
        }

        for (client, program) in run_info.clients().zip(&run_info.programs) {
            self.workers.push(Worker {
                last_start: program.last_start,
                restarts_on_loss: program.restarts_on_loss,
                ..Worker::default()
            });
            for write in &program.writes {
                let step = WriteStep { client, n: write.n };
                self.writes.push(Write {
                    step,
                    job: None,
                    resource: write.resource,
                    work: Work::of(run_info, step, write),
                    last_chance: program.last_chance(write),
                    applied: None,
                    is_unneeded: false,
                    is_declined: false,
                    is_sent: false,
                    amount: run_info.addition(client, write.n),
                    passed: None,
                    settled_at: Instant::ZERO,
                });
            }
        }
        for (index, job) in run_info.jobs.iter().enumerate() {
            self.add_job(index, job);
        }
    }

    fn add_job(&mut self, index: usize, job: &Job) {
        // Going backward lets each part stay open for as long as the later ones.
        let mut last_chance = StepId(0);
        for &n in job.parts.iter().rev() {
            if let Some(part) = self.write_mut(job.client, n) {
                last_chance = last_chance.max(part.last_chance);
                part.last_chance = last_chance;
                part.job = Some(index);
            }
        }
    }

    fn write_mut(&mut self, client: ProcessId, n: u16) -> Option<&mut Write> {
        let index = self.writes.binary_search_by_key(&WriteStep { client, n }, |it| it.step);
        self.writes.get_mut(index.ok()?)
    }

    /// Returns whether the run has any job to watch.
    pub(super) const fn is_active(&self) -> bool {
        !self.writes.is_empty()
    }

    #[inline]
    pub(super) fn observe(&mut self, record: &Record) {
        if !self.is_active() {
            return;
        }
        let event = Event { at: record.at, record: record.number };
        match (record.kind, self.workers.get_mut(record.process.index())) {
            (RecordKind::Sent { label, payload: Payload::Write(_), .. }, Some(_)) => {
                self.on_sent(MessageName::from_label(label));
            }
            (RecordKind::Lost { label, .. }, _) => {
                self.settle(MessageName::from_label(label), event.at)
            }
            (RecordKind::Note { note: Note::Decided(write), .. }, _) if write.is_write => {
                self.on_decided(&write, event)
            }
            (RecordKind::Note { note, .. }, Some(worker)) => {
                worker.on_note(note, event);
                self.on_progress(record.process, note, event);
            }
            (RecordKind::Crashed, Some(worker)) => {
                worker.stop.get_or_insert(event);
            }
            (RecordKind::Restarted, Some(worker)) => {
                *worker = Worker { stop: None, has_rejection: false, ..*worker };
                if !worker.has_finished {
                    self.move_to(record.process, Some(StepId(0)), event);
                }
            }
            _ => {}
        }
    }

    fn on_sent(&mut self, name: MessageName) {
        self.in_flight.push(name);
        for write in self.writes.iter_mut().filter(|write| write.step.client == name.client) {
            write.is_sent |= write.step.n == name.n;
            // A program that has gone back decides anew.
            write.is_declined &= write.step.n < name.n;
        }
    }

    fn on_decided(&mut self, decision: &Decision, event: Event) {
        let name = decision.request;
        self.settle(name, event.at);
        if let Some(worker) = self.workers.get_mut(name.client.index()) {
            worker.has_rejection |= decision.outcome == Outcome::Rejected;
        }
        if decision.outcome == Outcome::Accepted
            && let Some(write) = self.write_mut(name.client, name.n)
        {
            write.applied.get_or_insert(event.record);
        }
    }

    /// Records that a message is no longer in flight.
    fn settle(&mut self, name: MessageName, at: Instant) {
        let Some(index) = self.in_flight.iter().position(|it| *it == name) else { return };
        self.in_flight.swap_remove(index);
        if let Some(write) = self.write_mut(name.client, name.n) {
            write.settled_at = at;
        }
    }

    fn on_progress(&mut self, client: ProcessId, note: Note, event: Event) {
        match note {
            Note::StepStarted { step, .. } => self.move_to(client, Some(step), event),
            Note::ProgramEnded => self.move_to(client, None, event),
            Note::WriteNotNeeded { first, cause: SkipCause::AlreadyDone, .. } => {
                if let Some(write) = self.write_mut(client, first) {
                    write.is_unneeded = true;
                }
            }
            Note::WriteNotNeeded { first, last, .. } => {
                for write in self.writes.iter_mut().filter(|write| write.step.client == client) {
                    write.is_declined |= (first..=last).contains(&write.step.n);
                }
            }
            _ => {}
        }
    }

    /// Records that a client is at `step`, or at the end of its program.
    fn move_to(&mut self, client: ProcessId, step: Option<StepId>, event: Event) {
        for write in self.writes.iter_mut().filter(|write| write.step.client == client) {
            let is_ahead = step.is_some_and(|step| step <= write.last_chance);
            write.passed = if is_ahead { None } else { write.passed.or(Some(event)) };
        }
    }

    /// Reports the first half-done job of each client. A finding's request is a missing write,
    /// and its earlier record is an applied one.
    pub(super) fn finish(&self, end: Instant, findings: &mut Vec<RawFinding>) {
        for writes in self.writes.chunk_by(|one, other| one.step.client == other.step.client) {
            let mut missing = writes.iter().filter(|it| it.job.is_some() && it.applied.is_none());
            findings.extend(missing.find_map(|part| self.half_done(part, writes, end)));
        }
    }

    /// Returns a finding if `missing` leaves its job half done. `writes` are those of its client.
    fn half_done(&self, missing: &Write, writes: &[Write], end: Instant) -> Option<RawFinding> {
        if missing.is_declined && !missing.is_sent && missing.follows_balanced_work(writes) {
            return None;
        }
        let given_up = self.given_up(missing, end)?;
        let parts = writes.iter().filter(|write| write.job == missing.job);
        let applied = parts
            .filter(|part| part.resource != missing.resource)
            .find(|part| part.applied.is_some())?;

        // Another worker may have made up for it, or may still do so.
        let is_stand_in =
            |it: &&Write| it.does_same_as(missing) && !self.is_in_other_job(it, applied);
        let mut at = applied.settled_at;
        for write in self.writes.iter().filter(is_stand_in) {
            at = at.max(write.settled_at).max(self.given_up(write, end)?.at);
        }

        let WriteStep { client, n } = missing.step;
        Some(RawFinding {
            request: Some(MessageName::new(client, RequestKind::Write, n)),
            evidence: Evidence { earlier: applied.applied, offending: Some(given_up.record) },
            ..RawFinding::new(FindingId::HalfDone, at, ClientSet::only(client))
        })
    }

    /// Returns whether `write` only shares a key with the job of `applied`: its own job does not do
    /// that work, and does something else instead. Two transfers with one key for their credits take
    /// twice and give once.
    fn is_in_other_job(&self, write: &Write, applied: &Write) -> bool {
        let parts = |job| self.writes.iter().filter(move |it| it.job.is_some() && it.job == job);
        let is_foreign = |part: &Write| !parts(applied.job).any(|own| own.does_same_as(part));
        matches!(write.work, Work::Keyed(..))
            && !parts(write.job).any(|part| part.does_same_as(applied))
            && parts(write.job).any(is_foreign)
    }

    /// Returns the event after which a client never sends `write` again, unless its work is done or
    /// an attempt is still on its way.
    fn given_up(&self, write: &Write, end: Instant) -> Option<Event> {
        let WriteStep { client, n } = write.step;
        let worker = &self.workers[client.index()];
        let is_in_flight = self.in_flight.iter().any(|it| it.client == client && it.n == n);
        let is_done = write.applied.is_some() || write.is_unneeded;
        if is_done || is_in_flight || worker.will_start_over(end) {
            return None;
        }
        write.passed.or(worker.stop)
    }
}
