//! Detects a job that is left half done, such as a transfer with a debit and no credit.
//!
//! A *job* is one round of a repeat, or the rest of a program. Each resource decides on its own
//! writes, so nothing makes the additions of a job succeed or fail together. In a program that
//! sells something, an effect such as the charge is part of the job too.

use crate::check::FindingId;
use crate::check::monitors::{ClientSet, Evidence, RawFinding};
use crate::model::resource::Check;
use crate::sim::copy::clone_in_place;
use crate::sim::id::{KeyId, ProcessId, RecordId, ValueId};
use crate::sim::protocol::{MessageName, Note, Outcome, Payload, RequestKind, SkipCause};
use crate::sim::time::Instant;
use crate::trace::{DepositId, Record, RecordKind, Round, RunInfo, WriteInfo, WriteStep};

#[derive(Debug, Default)]
pub(super) struct Jobs {
    /// Empty unless some program writes to several resources.
    parts: Vec<Part>,
    workers: Vec<Worker>,
    /// The writes that were sent, and neither handled nor lost.
    in_flight: Vec<MessageName>,
}

clone_in_place!(Jobs { parts, workers, in_flight });

/// One write of a job.
#[derive(Clone, Copy, Debug)]
struct Part {
    step: WriteStep,
    job: Option<Round>,
    resource: ProcessId,
    change: Change,
    /// The idempotency key, if the resource checks it.
    key: Option<KeyId>,
    /// The first record at which the resource accepted or deduplicated this step.
    applied: Option<RecordId>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Change {
    Addition(DepositId),
    Effect(ValueId),
}

#[derive(Clone, Copy, Debug)]
struct Worker {
    last_start: Instant,
    /// The event with which the client finished, quit or crashed, unless it has started again.
    stop: Option<Stop>,
}

#[derive(Clone, Copy, Debug)]
struct Stop {
    at: Instant,
    record: RecordId,
}

impl Part {
    /// Returns whether either write stands in for the other.
    fn is_same_work(&self, other: &Self) -> bool {
        self.resource == other.resource
            && (self.change == other.change || (self.key.is_some() && self.key == other.key))
    }

    fn is_sent_as(&self, name: MessageName) -> bool {
        self.step == WriteStep { client: name.client, n: name.n }
    }
}

impl Jobs {
    pub(super) fn reset(&mut self, run_info: &RunInfo) {
        self.parts.clear();
        self.workers.clear();
        self.in_flight.clear();
        if run_info.numeric.is_empty() || !run_info.has_job_across_resources() {
            return;
        }

        for (client, program) in run_info.clients().zip(&run_info.programs) {
            self.workers.push(Worker { last_start: program.last_start, stop: None });
            let sells = program.writes.iter().any(|write| write.is_sale);
            for &WriteInfo { n, job, resource, value, key, .. } in &program.writes {
                let step = WriteStep { client, n };
                let change = match run_info.additions.get(&step) {
                    Some(addition) => Change::Addition(addition.deposit),
                    // A Raft group's own register is not among the resources.
                    None if sells
                        && run_info
                            .resources()
                            .any(|it| it == resource && run_info.has_effects(it)) =>
                    {
                        Change::Effect(value)
                    }
                    None => continue,
                };
                let key = key.filter(|_| run_info.has_check(resource, Check::IdempotencyKey));
                self.parts.push(Part { step, job, resource, change, key, applied: None });
            }
        }
    }

    #[inline]
    pub(super) fn observe(&mut self, record: &Record) {
        if self.parts.is_empty() {
            return;
        }
        match (record.kind, self.workers.get_mut(record.process.index())) {
            (RecordKind::Sent { label, payload: Payload::Write(_), .. }, Some(_)) => {
                self.in_flight.push(MessageName::from_label(label));
            }
            (
                RecordKind::Note {
                    note: Note::WriteNotNeeded { first, cause: SkipCause::AlreadyDone, .. },
                    ..
                },
                _,
            ) => {
                let step = WriteStep { client: record.process, n: first };
                self.parts.retain(|part| part.step != step || part.applied.is_some());
            }
            (RecordKind::Lost { label, .. }, _) => self.in_flight.retain(|it| it.label() != label),
            (RecordKind::Note { note: Note::Decided(write), .. }, _) if write.is_write => {
                self.in_flight.retain(|name| *name != write.request);
                if write.outcome != Outcome::Rejected
                    && let Some(part) =
                        self.parts.iter_mut().find(|it| it.is_sent_as(write.request))
                {
                    part.applied.get_or_insert(record.number);
                }
            }
            (
                RecordKind::Crashed
                | RecordKind::Note { note: Note::ProgramEnded | Note::Exited { .. }, .. },
                Some(worker),
            ) => {
                worker.stop.get_or_insert(Stop { at: record.at, record: record.number });
            }
            (
                RecordKind::Restarted | RecordKind::Note { note: Note::ProgramRestarted, .. },
                Some(worker),
            ) => {
                worker.stop = None;
            }
            _ => {}
        }
    }

    /// Reports the first half-done job of each client. A finding's request is a missing write,
    /// and its earlier record is an applied one.
    pub(super) fn finish(&self, end: Instant, findings: &mut Vec<RawFinding>) {
        for parts in self.parts.chunk_by(|one, other| one.step.client == other.step.client) {
            let mut unapplied = parts.iter().filter(|part| part.applied.is_none());
            findings.extend(unapplied.find_map(|part| self.half_done(part, parts, end)));
        }
    }

    /// Returns a finding if `missing` leaves its job half done. `parts` are those of its client.
    fn half_done(&self, missing: &Part, parts: &[Part], end: Instant) -> Option<RawFinding> {
        let final_stop = |part: &Part| {
            let worker = self.workers[part.step.client.index()];
            worker.stop.filter(|_| worker.last_start <= end)
        };
        let is_in_flight = |part: &Part| self.in_flight.iter().any(|name| part.is_sent_as(*name));

        let stop = final_stop(missing)?;
        let job = || parts.iter().filter(|part| part.job == missing.job);
        let applied =
            job().filter(|it| it.resource != missing.resource).find_map(|it| it.applied)?;

        // Another worker may have made up for it, or may still do so.
        let mut stand_ins = self.parts.iter().filter(|part| part.is_same_work(missing));
        let is_settled = !job().any(|part| part.applied.is_none() && is_in_flight(part))
            && stand_ins
                .all(|it| it.applied.is_none() && !is_in_flight(it) && final_stop(it).is_some());

        let WriteStep { client, n } = missing.step;
        is_settled.then(|| RawFinding {
            request: Some(MessageName::new(client, RequestKind::Write, n)),
            evidence: Evidence { earlier: Some(applied), offending: Some(stop.record) },
            ..RawFinding::new(FindingId::HalfDone, stop.at, ClientSet::only(client))
        })
    }
}
