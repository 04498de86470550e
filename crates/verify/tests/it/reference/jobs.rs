//! The definition of a half-done job, applied to a complete trace.

use std::collections::BTreeSet;

use leaseline_engine::model::client::{Op, OpKind, WriteElse, WriteOp};
use leaseline_engine::sim::id::ProcessId;
use leaseline_engine::sim::kernel::FaultKind;
use leaseline_engine::sim::protocol::{
    ExitCause, MessageName, Note, OnLoss, Outcome, Payload, SkipCause,
};
use leaseline_engine::trace::{Job, RecordKind};

use super::{Checker, Operation};

/// A write in a client's program.
#[derive(Clone, Copy)]
struct PlannedWrite<'a> {
    client: ProcessId,
    n: u16,
    /// The index in the program.
    step: usize,
    op: &'a WriteOp,
}

impl<'a> Checker<'a> {
    pub(super) fn has_half_done_job(&self) -> bool {
        self.run_info.jobs.iter().any(|job| {
            let parts = self.parts(job);
            parts.iter().filter(|part| !self.is_waived(**part)).any(|missing| {
                let is_applied_elsewhere = |part: &&PlannedWrite<'_>| {
                    part.op.store != missing.op.store && self.accepted(**part).is_some()
                };
                parts.iter().find(is_applied_elsewhere).is_some_and(|applied| {
                    self.planned_writes()
                        .filter(|it| self.is_same_work(*it, *missing))
                        .filter(|it| !self.only_shares_key(*it, job, *applied))
                        .all(|it| self.is_hopeless(it))
                })
            })
        })
    }

    /// Returns whether a program chose to skip `write`, after nothing but additions that cancel out.
    fn is_waived(&self, write: PlannedWrite<'_>) -> bool {
        let mut sent = BTreeSet::new();
        let mut is_skipped = false;
        for record in self.records.iter().filter(|record| record.process == write.client) {
            match record.kind {
                RecordKind::Sent { label, payload: Payload::Write(_), .. } => {
                    let n = MessageName::from_label(label).n;
                    sent.insert(n);
                    is_skipped &= n > write.n;
                }
                RecordKind::Note { note: Note::WriteNotNeeded { first, last, .. }, .. } => {
                    is_skipped |= (first..=last).contains(&write.n);
                }
                _ => {}
            }
        }
        let amounts = sent.range(..write.n).map(|n| self.run_info.addition(write.client, *n));
        is_skipped && !sent.contains(&write.n) && amounts.sum::<Option<i64>>() == Some(0)
    }

    /// Returns whether `write` has a key, but is part of a job that differs from `job` in `applied`.
    fn only_shares_key(
        &self,
        write: PlannedWrite<'_>,
        job: &Job,
        applied: PlannedWrite<'_>,
    ) -> bool {
        let resource = self.run_info.resource(write.op.store);
        let has_key = write.op.key.is_some()
            && self.run_info.checks_keys(resource)
            && !self.run_info.has_effects(resource);
        let mut others = self.run_info.jobs.iter().filter(|other| *other != job);
        let Some(other) =
            others.find(|it| it.client == write.client && it.parts.contains(&write.n))
        else {
            return false;
        };
        let is_in = |job: &Job, part| self.parts(job).iter().any(|it| self.is_same_work(*it, part));
        has_key && !is_in(other, applied) && self.parts(other).iter().any(|it| !is_in(job, *it))
    }

    fn planned_writes(&self) -> impl Iterator<Item = PlannedWrite<'a>> {
        self.run_info.clients().zip(&self.plan.clients).flat_map(|(client, settings)| {
            let reachable = settings.program.iter().take_while(|op| op.kind != OpKind::Exit);
            reachable.enumerate().filter_map(move |(step, op)| match &op.kind {
                OpKind::Write(write) => Some(PlannedWrite { client, n: op.n, step, op: write }),
                _ => None,
            })
        })
    }

    fn parts(&self, job: &Job) -> Vec<PlannedWrite<'a>> {
        self.planned_writes()
            .filter(|it| it.client == job.client && job.parts.contains(&it.n))
            .collect()
    }

    fn accepted(&self, write: PlannedWrite<'_>) -> Option<Operation<'a>> {
        let mut applied = self.applied_writes(self.run_info.resource(write.op.store));
        applied.find(|op| op.decision.client == write.client && op.decision.request.n == write.n)
    }

    fn is_same_work(&self, a: PlannedWrite<'_>, b: PlannedWrite<'_>) -> bool {
        let resource = self.run_info.resource(a.op.store);
        let name = |write: PlannedWrite<'_>| self.run_info.effect_name(resource, write.op.value);
        let key =
            |write: PlannedWrite<'_>| write.op.key.filter(|_| self.run_info.checks_keys(resource));
        // The workers of a queue make the same additions.
        let queue_addition = |write: PlannedWrite<'_>| {
            let service = self.plan.coordinator.lock()?;
            let is_worker = service.system.keyword == "job-queue"
                && self.plan.clients[write.client.index()].behavior.acquires;
            let adds = |n: &u16| self.run_info.addition(write.client, *n).is_some();
            (is_worker && adds(&write.n)).then(|| (1..write.n).filter(adds).count())
        };
        if a.op.store != b.op.store {
            false
        } else if a.client == b.client && a.n == b.n {
            true
        } else if self.run_info.has_effects(resource) {
            name(a) == name(b)
        } else if key(a).is_some() || key(b).is_some() {
            key(a) == key(b)
                && (a.op.value == b.op.value || (a.client != b.client && name(a) == name(b)))
        } else {
            queue_addition(a).is_some() && queue_addition(a) == queue_addition(b)
        }
    }

    /// Returns whether a write's work is not done, and its client will not do it any more.
    fn is_hopeless(&self, write: PlannedWrite<'_>) -> bool {
        let is_unneeded = self.records.iter().any(|record| {
            record.process == write.client && matches!(record.kind, RecordKind::Note { note: Note::WriteNotNeeded { first, cause: SkipCause::AlreadyDone, .. }, .. } if first == write.n)
        });
        if is_unneeded || self.accepted(write).is_some() || self.is_in_flight(write) {
            return false;
        }

        let settings = &self.plan.clients[write.client.index()];
        let state = self.final_state(write.client);
        let restarts_later = self.plan.kernel.faults.iter().any(|fault| match fault.kind {
            FaultKind::Crash(target, Some(downtime)) => {
                target == write.client && fault.at + downtime > self.end()
            }
            FaultKind::Shutdown(target) => {
                target == write.client
                    && fault.duration.is_some_and(|it| fault.at + it > self.end())
            }
            _ => false,
        });
        let restarts_at_loss = settings.lease.loss.on_loss == OnLoss::Restart
            && self.believed_grant(write.client, self.end()).is_some()
            && state.has_rejection;
        if (restarts_later && !state.has_finished) || restarts_at_loss {
            return false;
        }
        state.has_stopped || state.step > self.last_chance(write)
    }

    fn is_in_flight(&self, write: PlannedWrite<'_>) -> bool {
        self.records.iter().any(|sent| {
            let RecordKind::Sent { label, payload: Payload::Write(_), .. } = sent.kind else {
                return false;
            };
            let name = MessageName::from_label(label);
            let is_settled = self.records.iter().any(|record| match record.kind {
                RecordKind::Lost { message, .. } => message == sent.number,
                RecordKind::Note { note: Note::Decided(decision), .. } => decision.request == name,
                _ => false,
            });
            name.client == write.client && name.n == write.n && !is_settled
        })
    }

    /// Returns the last step of a write's job, or a later one that can jump back into the job.
    fn last_chance(&self, write: PlannedWrite<'_>) -> usize {
        let mut jobs = self.run_info.jobs.iter();
        let job = jobs.find(|job| job.client == write.client && job.parts.contains(&write.n));
        let end = job.and_then(|job| self.parts(job).pop()).unwrap_or(write).step;
        let jumps = self.planned_writes().filter(|it| {
            it.client == write.client
                && it.op.on_failure == WriteElse::Again
                && self.last_read_before(*it) <= end
        });
        jumps.map(|it| it.step).fold(end, usize::max)
    }

    /// Returns the step to which `else: again` goes back.
    fn last_read_before(&self, write: PlannedWrite<'_>) -> usize {
        let earlier = &self.plan.clients[write.client.index()].program[..write.step];
        let reads =
            |op: &Op| matches!(op.kind, OpKind::Read { from, .. } if from == write.op.store);
        earlier.iter().rposition(reads).unwrap_or(write.step)
    }

    fn final_state(&self, client: ProcessId) -> ProgramState {
        let mut state = ProgramState::default();
        for record in self.records {
            match record.kind {
                RecordKind::Note { note: Note::Decided(it), .. } if it.client == client => {
                    state.has_rejection |= it.is_write && it.outcome == Outcome::Rejected;
                }
                _ if record.process != client => {}
                RecordKind::Crashed => state.has_stopped = true,
                RecordKind::Restarted if state.has_finished => {
                    state = ProgramState {
                        step: state.step,
                        has_finished: true,
                        ..ProgramState::default()
                    };
                }
                RecordKind::Restarted => state = ProgramState::default(),
                RecordKind::Note { note, .. } => state.on_note(note),
                _ => {}
            }
        }
        state
    }
}

/// How far a client's program has got.
#[derive(Default)]
struct ProgramState {
    /// The index of the current step, or `usize::MAX` after the last one.
    step: usize,
    has_finished: bool,
    has_stopped: bool,
    has_rejection: bool,
}

impl ProgramState {
    fn on_note(&mut self, note: Note) {
        match note {
            Note::StepStarted { step, .. } => self.step = step.index(),
            Note::ProgramEnded => {
                self.step = usize::MAX;
                self.has_finished = true;
            }
            Note::Exited { reason } => {
                self.has_stopped = true;
                self.has_finished |= reason == ExitCause::Step;
            }
            Note::ProgramRestarted => *self = Self::default(),
            _ => {}
        }
    }
}
