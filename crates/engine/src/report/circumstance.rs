//! The recorded facts that a headline may give as its reason.
//!
//! A circumstance is true of every row that the outcome counts. If the rows differ, there is none.

use crate::check::{RawFinding, Termination};
use crate::report::cause::Topic;
use crate::report::cut_off::CutOff;
use crate::report::facts::{Facts, only};
use crate::report::hindrance::Hindrance;
use crate::report::missing::{Loss, Stop};
use crate::report::outcome::{Omission, Outcome, Requests};
use crate::report::raft::RaftFacts;
use crate::report::table::{Ground, LeaseState, Row};
use crate::sim::id::{ProcessId, RecordId};
use crate::sim::kernel::LossCause;
use crate::sim::protocol::Outcome::Accepted;
use crate::sim::protocol::{
    BeliefEnd, LossSignal, MessageName, Note, ReadMode, RequestError, RequestKind, SkipCause,
};
use crate::sim::time::{Duration, Instant, TimeRange};
use crate::trace::history::Message;
use crate::trace::history::{IdleState, Operation, RegisterOperation};
use crate::trace::{RecordKind, WriteStep};
use crate::verdict::FindingId;

/// A fact of the trace about an [`Outcome`]. A lone [`ProcessId`] is the client that it is about.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Circumstance {
    CutOff(CutOff),
    /// A client that would have redone a rejected write heard no answer before its timeout.
    StoppedWaiting(ProcessId),

    /// These writes carried tokens to a resource that checks nothing.
    Unchecked {
        count: usize,
    },
    /// The client sent the newest token instead of its own.
    BorrowedToken(ProcessId),
    /// An old write passed the lock check, because its client held the lock again.
    SameOwner(ProcessId),
    /// A renewal got the client a new grant after it had read.
    Retaken(ProcessId),
    /// A write took from a stock without a condition.
    UncheckedSale,
    Denied(ProcessId),
    RequestLost(ProcessId),
    /// The network delivered this many writes again.
    Duplicated {
        count: usize,
    },
    Repeated {
        by: ProcessId,
        after: ProcessId,
        is_addition: bool,
    },
    /// A client repeated the work of one that had released the lock before it asked.
    AskedAfterRelease {
        by: ProcessId,
        after: ProcessId,
    },
    /// The client did its work again after its program had been ended and restarted.
    Rerun {
        client: ProcessId,
        after: Termination,
    },
    JobProgress {
        jobs: usize,
        landed: usize,
        planned: usize,
    },
    KeyReused {
        count: usize,
    },
    KeyKnown {
        count: usize,
    },
    SameLease,

    /// One request failed this check.
    Rejection {
        sender: ProcessId,
        ground: Ground,
    },
    /// Several writes all failed this kind of check.
    Rejections(Ground),
    /// This client's late write made the holder's version check fail.
    VersionTaken(ProcessId),
    /// Another attempt at the rejected write was accepted.
    Redone(ProcessId),
    /// Every write was rejected, although the run has no fault.
    FaultFree,
    /// A late write arrived before this newer holder's first read.
    NotReadYet(ProcessId),
    /// A late write was computed from a newer holder's data.
    ReadNewerData(ProcessId),
    NoNewerWrite,

    Lost {
        loss: Loss,
        count: usize,
    },
    Stopped {
        client: ProcessId,
        stop: Stop,
    },
    /// `delay` is zero if the successor already had the lock.
    Takeover {
        successor: ProcessId,
        delay: Duration,
    },
    /// The lock service was reachable before the lease ran out.
    Reachable,
    GaveUp {
        client: ProcessId,
        signal: LossSignal,
    },
    /// These clients then believed at the same time that they held the lock.
    Overlap(Vec<ProcessId>),
    SteppedDown(ProcessId),

    /// A write's condition was false.
    Skipped {
        client: ProcessId,
        cause: SkipCause,
    },
    /// The run's only fault paused a client that had nothing to do.
    IdlePause {
        client: ProcessId,
        state: IdleState,
    },
    /// Of the writes that met a fault, this one came nearest to the end of its lease.
    Margin {
        write: WriteStep,
        left: Duration,
    },
    RepeatedValue,
    AllFromHolder,

    /// A read of a Raft group's register was sent before this newer value was confirmed.
    Concurrent(String),
    Quorum,
    /// No newer leader could be elected while the read was in progress.
    Exclusive,
    NoNewerValue,
    Unreachable {
        client: ProcessId,
        replica: ProcessId,
    },
    NoMajority(ProcessId),
}

impl Circumstance {
    /// Returns the rank that a cause must beat to take its place. Any cause beats `None`.
    pub(super) const fn topic(&self) -> Option<Topic> {
        match self {
            Self::Duplicated { .. }
            | Self::Repeated { is_addition: false, .. }
            | Self::AskedAfterRelease { .. }
            | Self::Lost { .. }
            | Self::Stopped { .. }
            | Self::Takeover { .. }
            | Self::Reachable
            | Self::AllFromHolder => None,
            // The drawing shows a pause or a crash, but not the check that is missing.
            Self::Unchecked { .. } => Some(Topic::Pause),
            _ => Some(Topic::Flaw),
        }
    }
}

impl<'a> Facts<'a> {
    /// Returns the timeout that kept a client from redoing a write that did not land.
    pub(super) fn stopped_waiting(
        &self,
        WriteStep { client, n }: WriteStep,
    ) -> Option<Circumstance> {
        let would_redo = self.run_info.programs[client.index()].restarts_on_loss
            || self.run_info.write_info(client, n)?.retry_from.is_some();
        let last_attempt = self.write_attempts(client).get(&n)?.last()?.name;
        let has_timed_out = self.history.clients[client.index()].notes.iter().any(|entry| {
            matches!(entry.note, Note::RequestFailed { request, error: RequestError::TimedOut, .. } if request == last_attempt)
        });
        (would_redo && has_timed_out).then_some(Circumstance::StoppedWaiting(client))
    }

    /// Returns the most telling fact about an outcome, given its finding and the rows that it counts.
    pub(super) fn circumstance(
        &self,
        outcome: &Outcome,
        finding: Option<&RawFinding>,
        rows: &[&Row],
    ) -> Option<Circumstance> {
        let count = rows.len();
        let of_all = |find: &dyn Fn(&Row, &Operation) -> Option<Circumstance>| {
            only(rows.iter().map(|row| find(row, self.history.operation(row.record)?)))?
        };
        match outcome {
            _ if finding.is_some_and(|it| it.id == FindingId::AllWritesRejected) => {
                Some(Circumstance::FaultFree)
            }
            Outcome::Oversold(resource) if rows.is_empty() => {
                let mut writes = self.history.accepted_writes(*resource);
                let is_unchecked = |write: &Operation| {
                    write.addition.is_some_and(|addition| addition.amount < 0)
                        && self
                            .run_info
                            .write_info(write.client, write.n)
                            .is_some_and(|it| !it.is_sale)
                };
                writes.any(is_unchecked).then_some(Circumstance::UncheckedSale)
            }
            Outcome::LostUpdates(_) | Outcome::OutdatedReads(_) | Outcome::Oversold(_) => {
                of_all(&|_, write| {
                    self.was_retaken_after_read(write)
                        .then_some(Circumstance::Retaken(write.client))
                })
            }
            Outcome::StaleWrites(_) => of_all(&|row, write| self.missing_check(row, write, count)),
            Outcome::WrittenWithoutLock(_) => of_all(&|_, write| self.failed_attempt(write)),
            Outcome::RepeatedAdditions { .. } | Outcome::RepeatedEffects { .. } => {
                if rows.iter().any(|row| row.is_duplicate) {
                    return of_all(&|row, _| {
                        row.is_duplicate.then_some(Circumstance::Duplicated { count })
                    });
                }
                only(self.findings(FindingId::DuplicateEffect).map(|repeat| {
                    let write = self.operation(repeat.evidence.offending)?;
                    Some(self.repetition(self.operation(repeat.evidence.earlier)?, write))
                }))?
            }
            Outcome::HalfDone(_) => self.job_progress(),
            Outcome::KeyCollisions(_) => Some(Circumstance::KeyReused { count }),
            Outcome::Deduplicated(_) => Some(Circumstance::KeyKnown { count }),
            Outcome::Reordered(Requests { count: 1, .. }) => Some(Circumstance::SameLease),
            Outcome::Rejected { .. } if count == 1 => of_all(&|row, it| self.rejection(row, it)),
            Outcome::Rejected { .. } | Outcome::Rejections { .. } => {
                let mut grounds = rows.iter().flat_map(|row| &row.grounds);
                only(grounds.clone().map(std::mem::discriminant))?;
                grounds.next().copied().map(Circumstance::Rejections)
            }
            Outcome::LateWrites(_) => of_all(&|_, write| self.luck(write)),
            Outcome::ForeignRelease { .. } | Outcome::Hindered(Hindrance::StepDown(_))
                if let Some(overlap) = self.overlap_after(finding?) =>
            {
                Some(overlap)
            }
            Outcome::Hindered(Hindrance::StepDown(step_down)) if !step_down.is_needless => {
                let signal = self.loss_signal(finding?.evidence.earlier)?;
                Some(Circumstance::GaveUp { client: step_down.client, signal })
            }
            Outcome::Missing { step_down: Some(step_down), .. }
            | Outcome::Hindered(Hindrance::StepDown(step_down))
                if step_down.is_needless =>
            {
                Some(Circumstance::Reachable)
            }
            Outcome::Missing { writes: Omission { client, stop: Some(stop), .. }, .. }
            | Outcome::Interrupted { client, stop } => self.aftermath(*client, *stop),
            Outcome::Missing { writes, .. } => match only(rows.iter().map(|row| &row.grounds))?[..]
            {
                // The outcome says as much as that the network dropped it.
                [Ground::Lost(loss)] if loss.cause != LossCause::Dropped => {
                    Some(Circumstance::Lost { loss, count: writes.numbers.len() })
                }
                _ => None,
            },
            Outcome::Landed { .. }
            | Outcome::DoneOnce { .. }
            | Outcome::Overlap(_)
            | Outcome::StartedOver(_)
            | Outcome::Unlocked(_)
            | Outcome::NothingWritten => self.remark(rows),
            Outcome::Answered { .. } | Outcome::Unanswered => self.raft()?.circumstance(),
            _ => None,
        }
    }

    /// Returns how `write` came to repeat the work of an `earlier` one.
    fn repetition(&self, earlier: &Operation, write: &Operation) -> Circumstance {
        let between = TimeRange::new(earlier.sent_at, write.sent_at);
        let mut outages = self.history.outages_of(write.client);
        match outages.find(|it| between.contains(it.range.from)) {
            Some(outage) if earlier.client == write.client => Circumstance::Rerun {
                client: write.client,
                after: if outage.is_shutdown {
                    Termination::ShutDown
                } else {
                    Termination::Crashed
                },
            },
            _ if self.asked_after_release(earlier, write) == Some(true) => {
                Circumstance::AskedAfterRelease { by: write.client, after: earlier.client }
            }
            _ => Circumstance::Repeated {
                by: write.client,
                after: earlier.client,
                is_addition: write.addition.is_some(),
            },
        }
    }

    /// Returns whether the client of `write` began to ask for the lock only after another had made
    /// the `earlier` write and released.
    fn asked_after_release(&self, earlier: &Operation, write: &Operation) -> Option<bool> {
        let granted = self.grant(write.grant)?.record;
        let steps = &self.history.clients[write.client.index()].steps;
        let asked_at = steps.iter().rfind(|step| step.record < granted)?.at;
        Some(
            earlier.client != write.client
                && self.has_released(self.grant(earlier.grant)?, asked_at),
        )
    }

    /// Returns whether a write was sent under a grant that a renewal obtained after the last read.
    fn was_retaken_after_read(&self, write: &Operation) -> bool {
        let Some(grant) = self.grant(write.grant) else { return false };
        let request = self.trace.originating_request(self.trace.get(grant.record));
        let Some(RecordKind::Sent { label, .. }) = request.map(|it| it.kind) else { return false };
        MessageName::has_kind(label, RequestKind::Renew)
            && self.history.read_before(write).is_some_and(|read| read.record < grant.record)
    }

    /// Returns why no check stopped one of `count` stale writes.
    fn missing_check(&self, row: &Row, write: &Operation, count: usize) -> Option<Circumstance> {
        let Operation { client, resource, token, .. } = *write;
        let is_borrowed = self.grant(write.grant).is_some_and(|grant| grant.token != token);
        let holder = self.history.holder_at(write.decided_at);
        let holds_again = holder.is_some_and(|it| it.client == client && Some(it.id) > write.grant);
        row.grounds.iter().find_map(|ground| match ground {
            Ground::Unchecked if token.is_some() && self.run_info.sees_tokens(resource) => {
                Some(Circumstance::Unchecked { count })
            }
            Ground::Fence { .. } if is_borrowed => Some(Circumstance::BorrowedToken(client)),
            Ground::Holder if holds_again => Some(Circumstance::SameOwner(client)),
            _ => None,
        })
    }

    /// Returns what became of the lock request before a write without the lock.
    fn failed_attempt(&self, write: &Operation) -> Option<Circumstance> {
        let Operation { client, sent_at, .. } = *write;
        if let Some(loss) = self.last_loss(client, RequestKind::Acquire, sent_at) {
            return (!loss.is_response).then_some(Circumstance::RequestLost(client));
        }
        let mut denials =
            self.history.denials.iter().filter(|it| it.request == RequestKind::Acquire);
        denials
            .any(|it| it.client == client && it.at <= sent_at)
            .then_some(Circumstance::Denied(client))
    }

    /// Counts the writes of the jobs that are half done.
    fn job_progress(&self) -> Option<Circumstance> {
        let mut landed = 0;
        let mut planned = 0;
        for finding in self.findings(FindingId::HalfDone) {
            let MessageName { client, n, .. } = finding.request?;
            let mut jobs = self.run_info.jobs.iter();
            let job = jobs.find(|job| job.client == client && job.parts.contains(&n))?;
            let has_landed = |n: &&u16| {
                let mut writes = self.history.writes.iter();
                writes.any(|it| it.client == client && it.n == **n && it.outcome == Accepted)
            };
            landed += job.parts.iter().filter(has_landed).count();
            planned += job.parts.len();
        }
        let jobs = self.findings(FindingId::HalfDone).count();
        Some(Circumstance::JobProgress { jobs, landed, planned })
    }

    fn rejection(&self, row: &Row, operation: &Operation) -> Option<Circumstance> {
        let Operation { sender, client, resource, n, .. } = *operation;
        let mut accepted = self.history.accepted_writes(resource);
        let landing = accepted.find(|it| it.client == client && it.n == n);
        if landing.is_some_and(|it| it.sent_at > operation.decided_at) && self.raft().is_none() {
            return Some(Circumstance::Redone(sender));
        }
        let late_rival = self.superseding_operation(operation).filter(|earlier| earlier.late);
        Some(match *row.grounds.first()? {
            Ground::Version { .. }
                if operation.is_rightful()
                    && let Some(rival) = late_rival =>
            {
                Circumstance::VersionTaken(rival.sender)
            }
            ground => Circumstance::Rejection { sender, ground },
        })
    }

    /// Returns the order of events that kept a late write from doing harm.
    fn luck(&self, write: &Operation) -> Option<Circumstance> {
        if let Some(read) = self.decisive_read_after(write) {
            let mut earlier = self.history.reads.iter().take_while(|it| it.record < write.record);
            let has_read =
                earlier.any(|it| it.client == read.client && it.resource == read.resource);
            return (!has_read).then_some(Circumstance::NotReadYet(read.client));
        }
        match self.superseding_operation(write).filter(|newer| newer.is_write) {
            Some(newer) => (self.history.read_before(write)?.record > newer.record)
                .then_some(Circumstance::ReadNewerData(write.client)),
            None => Some(Circumstance::NoNewerWrite),
        }
    }

    /// Returns the read by a newer holder that a late write only just beat. Had the read come first,
    /// it would have raised the fence, or its client would have missed the write.
    fn decisive_read_after(&self, write: &Operation) -> Option<&'a Operation> {
        let operations = self.history.reads.iter().chain(&self.history.writes);
        let first_newer = operations
            .filter(|other| other.resource == write.resource && other.sent_record.is_some())
            .filter(|other| other.client != write.client && other.epoch() > write.epoch())
            .min_by_key(|other| other.record)?;
        let raises_fence = first_newer.highest_after > first_newer.highest_before;
        let is_built_on = self.history.writes.iter().any(|later| {
            later.client == first_newer.client
                && later.resource == write.resource
                && self.decision(later.record).is_some_and(|it| it.computed_from.is_some())
        });
        let is_later_read = !first_newer.is_write && first_newer.record > write.record;
        (is_later_read && (raises_fence || is_built_on)).then_some(first_newer)
    }

    /// Returns who took over from a holder that quit, or else what made the client stop.
    fn aftermath(&self, client: ProcessId, stop: Stop) -> Option<Circumstance> {
        if !matches!(stop, Stop::Terminated(_) | Stop::CheckFailed | Stop::Overslept) {
            return Some(Circumstance::Stopped { client, stop });
        }
        let exit = self.trace.get(self.ending(client)?.record?).at;
        let history = &self.history.clients[client.index()];
        let belief = history.beliefs.last()?;
        // A shutdown releases the lock before it exits.
        let mut notes = history.notes_between(belief.range.from, belief.range.to);
        let was_holder =
            belief.range.to >= exit || notes.any(|it| it.note == Note::ShutdownStarted);
        let next = self.history.grants.get(belief.grant.index() + 1)?;
        let delay = next.at.since(exit.min(belief.range.to));
        (was_holder && next.client != client)
            .then_some(Circumstance::Takeover { successor: next.client, delay })
    }

    /// Returns the first overlap from a finding's start on that involves one of its clients.
    fn overlap_after(&self, finding: &RawFinding) -> Option<Circumstance> {
        let mut later = self.findings(FindingId::Overlap).filter(|it| it.at >= finding.at);
        let overlap = later.find(|it| !it.clients.intersection(finding.clients).is_empty())?;
        Some(Circumstance::Overlap(overlap.clients.iter().collect()))
    }

    /// Returns the signal on which a client stopped believing in its lease, if `record` says so.
    fn loss_signal(&self, record: Option<RecordId>) -> Option<LossSignal> {
        match self.trace.get(record?).kind {
            RecordKind::Note {
                note: Note::BeliefEnded { reason: BeliefEnd::Lost(signal), .. },
                ..
            } => Some(signal),
            _ => None,
        }
    }

    /// Returns the first client that left its work while it still held the lease.
    fn early_step_down(&self) -> Option<Circumstance> {
        self.history.beliefs().find_map(|belief| {
            self.loss_signal(belief.end_record)?;
            let TimeRange { from, to } = belief.range;
            let mut notes = self.history.clients[belief.client.index()].notes_between(from, to);
            let is_early = self.history.grant(belief.grant)?.holds_at(to)
                && notes.all(|entry| entry.note != Note::ProgramEnded);
            is_early.then_some(Circumstance::SteppedDown(belief.client))
        })
    }

    /// Returns what stands out in a run whose writes all came in time. `rows` are those that landed.
    fn remark(&self, rows: &[&Row]) -> Option<Circumstance> {
        if self.findings(FindingId::RepeatedWrite).next().is_some() {
            return Some(Circumstance::RepeatedValue);
        }
        if let Some((client, cause)) = self.history.first_skip()
            && (!rows.is_empty() || self.history.writes.is_empty())
        {
            return Some(Circumstance::Skipped { client, cause });
        }
        let is_write = |it: &&Message| it.name.kind == RequestKind::Write && !it.name.reply;
        let have_arrived =
            self.history.messages.iter().filter(is_write).all(|it| Loss::of(it).is_none());
        let are_rightful =
            only(self.history.writes.iter().map(Operation::is_rightful))? && have_arrived;
        self.idle_pause()
            .filter(|_| !rows.is_empty())
            .or_else(|| self.closest_call(rows))
            .or_else(|| self.early_step_down())
            .or(are_rightful.then_some(Circumstance::AllFromHolder))
    }

    fn idle_pause(&self) -> Option<Circumstance> {
        let Self { run_info, history, .. } = self;
        let has_other_faults = !run_info.faults.is_empty()
            || !run_info.message_faults.is_empty()
            || !history.clock_steps.is_empty();
        let pause =
            history.pauses.first().filter(|_| run_info.pauses.len() == 1 && !has_other_faults)?;
        let state = history.idle_state(pause.process, pause.range.from)?;
        Some(Circumstance::IdlePause { client: pause.process, state })
    }

    /// Returns the smallest margin of a write that met a fault. One that met a pause comes first.
    fn closest_call(&self, rows: &[&Row]) -> Option<Circumstance> {
        let Self { run_info, history, .. } = self;
        let margins = rows.iter().filter_map(|row| {
            let LeaseState::Left(left) = row.lease? else { return None };
            let Operation { client, n, grant, .. } = *history.operation(row.record)?;
            let exposure = TimeRange::new(self.grant(grant)?.at, row.at);
            let was_paused = self.worker_pauses(client).any(|pause| pause.range.overlaps(exposure));
            let met_fault = history.faults.iter().any(|fault| exposure.contains(fault.at))
                || run_info.message_faults.iter().any(|fault| fault.message.client == client);
            let rank = (!was_paused, left);
            (was_paused || met_fault)
                .then_some((rank, Circumstance::Margin { write: WriteStep { client, n }, left }))
        });
        margins.min_by_key(|(rank, _)| *rank).map(|(_, margin)| margin)
    }
}

impl RaftFacts<'_> {
    /// Returns why the decisive read was not stale, or got no response.
    fn circumstance(self) -> Option<Circumstance> {
        let read = self.key_read()?;
        let Some(at) = read.completed_at else {
            return match self.unreachable_replica(read) {
                Some(replica) => Some(Circumstance::Unreachable { client: read.client, replica }),
                None => self.leader_without_quorum(read).map(Circumstance::NoMajority),
            };
        };
        let concurrent = self.group.operations.iter().find(|write| {
            write.is_write
                && write.version > read.version
                && write.response_record.is_some_and(|record| Some(record) < read.response_record)
        });
        Some(match concurrent {
            Some(write) => Circumstance::Concurrent(write.value.clone()),
            None if read.quorum_confirmed => Circumstance::Quorum,
            None if self.info.reads != ReadMode::Local && self.was_exclusive(read, at) => {
                Circumstance::Exclusive
            }
            None => Circumstance::NoNewerValue,
        })
    }

    /// Returns whether elections were impossible from a read's request to its response `at`. The
    /// leader may have checked its lease at any point in between.
    fn was_exclusive(self, read: &RegisterOperation, at: Instant) -> bool {
        self.group
            .leaders()
            .filter(|role| role.range.contains(at) && Some(role.replica) == read.responder)
            .flat_map(|leader| self.exclusive_ranges(leader, self.facts.history.end))
            .any(|range| range.contains(read.sent_at) && range.contains(at))
    }
}
