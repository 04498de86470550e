//! Sums up the table of writes for the headline.

use std::collections::BTreeMap;

use crate::check::RawFinding;
use crate::report::circumstance::Circumstance;
use crate::report::cut_off::CutOff;
use crate::report::facts::Facts;
use crate::report::hindrance::{Hindrance, MainHindrance};
use crate::report::missing::{Fate, MissingWrites, Stop};
use crate::report::outcome::{Omission, Outcome, Requests};
use crate::report::raft::RaftFacts;
use crate::report::subject::Subject;
use crate::report::table::{Intent, Row, Status, Table};
use crate::report::tally::{Count, PieceState, Stage, Tally};
use crate::sim::id::ProcessId;
use crate::sim::protocol::{self, LossSignal, Note};
use crate::trace::WriteStep;
use crate::trace::history::Operation;
use crate::verdict::{FindingId, Severity, Verdict};

const ACCEPTED: Status = Status::Decided(protocol::Outcome::Accepted);
const REJECTED: Status = Status::Decided(protocol::Outcome::Rejected);
const SKIPPED: Status = Status::Decided(protocol::Outcome::Deduplicated);
const LOST: Status = Status::Missing(Fate::Lost);

/// Everything that a headline may say, except for the causes that reruns find.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Summary {
    pub(crate) outcome: Outcome,
    /// The requests that did another kind of harm than the outcome's.
    pub(super) other_harm: Requests,
    /// The accepted late writes of a run that did harm.
    pub(super) late_writes: Requests,
    /// How much got done, if the run is harmless but unfinished. The outcome is then its reason.
    pub(super) count: Option<Count>,
    /// The other reasons for that count, or else a lost write that the outcome leaves out.
    pub(super) other_reasons: Vec<Outcome>,
    /// How the work was held up, whichever sentence of the headline says so.
    pub(crate) hindrance: Option<MainHindrance>,
    pub(super) circumstance: Option<Circumstance>,
    /// The harm, hindrance or overlap that a cause would explain.
    pub(crate) problem: Option<RawFinding>,
}

/// An outcome, with the rows that it counts.
struct Counted<'a> {
    outcome: Outcome,
    rows: Vec<&'a Row>,
}

/// A run and its table.
#[derive(Clone, Copy)]
struct Summarizer<'a> {
    facts: Facts<'a>,
    table: &'a Table,
    missing: &'a [MissingWrites],
    tally: &'a Tally,
    hindrance: Option<Hindrance>,
}

impl Summary {
    pub(super) fn new(
        facts: Facts<'_>,
        subject: Subject<'_>,
        hindrance: Option<&MainHindrance>,
        missing: &[MissingWrites],
        table: &Table,
        tally: &Tally,
        cut_off: Option<&CutOff>,
    ) -> Self {
        let summarizer =
            Summarizer { facts, table, missing, tally, hindrance: hindrance.map(|it| it.kind) };
        let verdict = facts.monitors.verdict();
        let count = tally.count(facts.run_info).filter(|_| verdict == Verdict::Harmless);
        let mut reasons = match count {
            Some(_) => summarizer.reasons_for_count(hindrance).into_iter(),
            None => Vec::new().into_iter(),
        };
        let Counted { outcome, rows } =
            reasons.next().unwrap_or_else(|| summarizer.outcome(subject));
        let finding = match subject {
            Subject::Finding(finding) => Some(finding),
            Subject::Hindrance(hindrance) => Some(&hindrance.finding),
            _ => None,
        };
        let is_bad = |finding: &&RawFinding| finding.id.severity() != Severity::Remark;
        let hindrance = hindrance.filter(|hindrance| match subject {
            _ if matches!(outcome, Outcome::Hindered(_)) => true,
            Subject::Finding(finding) if is_bad(&finding) => false,
            // The count has already said that the work stopped.
            _ if count.is_some() => {
                matches!(hindrance.kind, Hindrance::Wait(_))
                    && hindrance.finding.id != FindingId::WorkStopped
            }
            _ => adds_to(hindrance.kind, &outcome),
        });
        // The harm may be yet to come.
        let is_clean =
            verdict == Verdict::Harmless && count.is_none() && !facts.monitors.has_hindrance();
        let caveat = cut_off.filter(|_| is_clean).cloned().map(Circumstance::CutOff);
        let problem = match outcome {
            _ if caveat.is_some() => None,
            _ if let Some(hindrance) = hindrance => Some(hindrance.finding),
            Outcome::Overlap(_) | Outcome::ForeignRelease { .. } => finding.copied(),
            _ => finding.filter(is_bad).copied(),
        };

        let other_harm = summarizer
            .rows(|row| row.own_harm().is_some() && row.finding != finding.map(|it| it.id));
        let late_writes = summarizer
            .rows(|row| verdict == Verdict::Harmful && row.status == ACCEPTED && row.is_late());
        let explained =
            if matches!(outcome, Outcome::Hindered(_)) { problem.as_ref() } else { finding };

        let is_about_write = !matches!(outcome, Outcome::Hindered(_));
        let timeout =
            count.filter(|_| is_about_write).and_then(|it| facts.stopped_waiting(it.example));

        let mut other_reasons = Vec::from_iter(reasons.map(|reason| reason.outcome));
        // The tally is content with one plain write, but the reader should hear of one that was lost.
        if is_clean && !matches!(outcome, Outcome::Missing { .. }) {
            let lost = missing.iter().find(|it| it.fate == Fate::Lost && tally.lacks(it));
            other_reasons.extend(lost.map(|writes| summarizer.missing(writes).outcome));
        }

        Self {
            count,
            other_reasons,
            circumstance: caveat
                .or(timeout)
                .or_else(|| facts.circumstance(&outcome, explained, &rows)),
            outcome,
            other_harm: Requests::new(&other_harm),
            late_writes: Requests::new(&late_writes),
            hindrance: hindrance.cloned(),
            problem,
        }
    }
}

impl<'a> Counted<'a> {
    fn new(rows: Vec<&'a Row>, outcome: impl FnOnce(Requests) -> Outcome) -> Self {
        Self { outcome: outcome(Requests::new(&rows)), rows }
    }
}

impl From<Outcome> for Counted<'_> {
    fn from(outcome: Outcome) -> Self {
        Self { outcome, rows: Vec::new() }
    }
}

impl<'a> Summarizer<'a> {
    fn rows(self, is_match: impl Fn(&Row) -> bool) -> Vec<&'a Row> {
        self.table.rows.iter().filter(|row| is_match(row)).collect()
    }

    fn writes(self, status: Status) -> Vec<&'a Row> {
        self.rows(|row| row.status == status && !row.is_read())
    }

    fn clients(self, is_match: impl Fn(ProcessId) -> bool) -> Vec<ProcessId> {
        self.facts.run_info.clients().filter(|client| is_match(*client)).collect()
    }

    fn outcome(self, subject: Subject<'_>) -> Counted<'a> {
        match subject {
            Subject::Finding(finding) => self.finding(finding),
            Subject::Write(write) if write.reason.is_some() => self.rejection(write),
            Subject::Write(&Operation { resource, .. }) => {
                let rows = self.rows(|row| row.status == SKIPPED && row.resource == resource);
                Counted::new(rows, Outcome::Deduplicated)
            }
            Subject::Missing(writes) => self.missing(writes),
            Subject::Hindrance(hindrance) => {
                self.done_once().unwrap_or(Outcome::Hindered(hindrance.kind)).into()
            }
            Subject::Nothing => self.uneventful(),
        }
    }

    /// Returns the different reasons for work that is not done, beginning with the main failure's.
    fn reasons_for_count(self, hindrance: Option<&MainHindrance>) -> Vec<Counted<'a>> {
        if let Some(MainHindrance { kind: kind @ Hindrance::Wait(wait), range, .. }) = hindrance {
            let was_kept_out = |writes: &MissingWrites| {
                let mut steps =
                    writes.numbers.iter().map(|&n| WriteStep { client: writes.client, n });
                writes.lacked_lock()
                    && (range.from..=range.to).contains(&writes.at)
                    && steps
                        .any(|step| self.tally.piece(step).is_some_and(|it| it.failure().is_some()))
            };
            if wait.duration.is_none() || self.missing.iter().any(was_kept_out) {
                return vec![Outcome::Hindered(*kind).into()];
            }
        }

        let mut failures =
            Vec::from_iter(self.tally.main_failure().into_iter().chain(self.tally.failures()));
        // Rejections are counted together, and a client's unsent writes share their record.
        failures.dedup_by_key(|it| {
            (it.stage, it.write.client, (it.stage < Stage::Skipped).then_some(it.record))
        });
        let mut reasons: Vec<Counted<'_>> = Vec::new();
        for subject in
            failures.iter().filter_map(|it| self.facts.failure_subject(*it, self.missing))
        {
            let mut reason = self.outcome(subject);
            // The count has already said that writes are missing.
            if let Outcome::Missing {
                writes: Omission { client, stop: Some(stop), .. },
                step_down,
                ..
            } = reason.outcome
            {
                reason.outcome = match step_down {
                    Some(step_down) => Outcome::Hindered(Hindrance::StepDown(step_down)),
                    None => Outcome::Interrupted { client, stop },
                };
            }
            if reasons.iter().all(|known| known.outcome != reason.outcome) {
                reasons.push(reason);
            }
        }
        reasons
    }

    fn finding(self, finding: &RawFinding) -> Counted<'a> {
        let facts = self.facts;
        let operation = facts.operation(finding.evidence.offending);
        let rows = self.rows(|row| row.finding == Some(finding.id));
        let requests = Requests::new(&rows);
        let outcome = match finding.id {
            FindingId::LostUpdate
                if let Some(write) = operation
                    && self.is_oversold(write.resource) =>
            {
                Outcome::Oversold(write.resource)
            }
            FindingId::LostUpdate if self.table.erasures.is_empty() => {
                Outcome::OutdatedReads(requests)
            }
            FindingId::LostUpdate => {
                let erasures = self.table.erasures.iter();
                Outcome::LostUpdates(erasures.map(|it| it.update.step.client).collect())
            }
            FindingId::StaleWriteAccepted => Outcome::StaleWrites(requests),
            FindingId::WrittenWithoutLock => Outcome::WrittenWithoutLock(requests),
            FindingId::StaleRead => {
                let value = rows.iter().find_map(|row| match &row.intent {
                    Intent::Read(value) => value.clone(),
                    _ => None,
                });
                Outcome::StaleReads { reads: requests, value }
            }
            FindingId::DuplicateEffect if let Some(write) = operation => match write.addition {
                Some(addition) => {
                    Outcome::RepeatedAdditions { writes: requests, amount: addition.amount }
                }
                None => self.repeated_effects(write, &rows),
            },
            FindingId::HalfDone => Outcome::HalfDone(self.clients(|client| {
                facts.findings(FindingId::HalfDone).any(|job| job.clients.contains(client))
            })),
            FindingId::KeyCollision => Outcome::KeyCollisions(requests),
            FindingId::OwnWritesReordered => Outcome::Reordered(requests),
            FindingId::LateWriteAccepted => {
                let late = self.rows(|row| row.status == ACCEPTED && row.is_late());
                return Counted::new(late, Outcome::LateWrites);
            }
            FindingId::Overlap if let Some(outcome) = self.own_decision() => outcome,
            FindingId::Overlap => match facts.foreign_release_before(finding) {
                Some((by, grant)) => Outcome::ForeignRelease { by, holder: grant.client },
                None => Outcome::Overlap(finding.clients.iter().collect()),
            },
            _ if let Some(rejected) = operation => return self.rejection(rejected),
            _ => return self.uneventful(),
        };
        Counted { outcome, rows }
    }

    fn is_oversold(self, resource: ProcessId) -> bool {
        let Facts { run_info, history, .. } = self.facts;
        history.oversale(run_info, resource, history.end).is_some()
    }

    fn repeated_effects(self, first: &Operation, rows: &[&Row]) -> Outcome {
        let mut repeats = BTreeMap::<_, usize>::new();
        for repeat in rows.iter().filter_map(|row| self.facts.history.operation(row.record)) {
            *repeats.entry((repeat.resource, &repeat.effect)).or_default() += 1;
        }
        Outcome::RepeatedEffects {
            first: first.effect.clone(),
            count: repeats.len(),
            are_all_twice: repeats.values().all(|count| *count == 1),
        }
    }

    /// Names a rejected request, or counts the rejected writes if none stands out.
    fn rejection(self, operation: &Operation) -> Counted<'a> {
        let rows = self.writes(REJECTED);
        let mut for_good = self.facts.history.failed_writes();
        let is_only_failure =
            self.tally.main_failure().is_some() && for_good.all(|it| it.record == operation.record);
        if rows.len() <= 1 || is_only_failure {
            let is_rightful = operation.is_rightful();
            let own = self.rows(|row| row.record == operation.record);
            return Counted::new(own, |requests| Outcome::Rejected { requests, is_rightful });
        }
        Counted::new(rows, |requests| {
            if requests.are_late && requests.sender.is_some() {
                return Outcome::Rejected { requests, is_rightful: false };
            }
            Outcome::Rejections {
                sent: Requests::new(&Vec::from_iter(self.table.sent_writes())),
                rejected: requests.count,
            }
        })
    }

    /// Names the `writes` that never arrived.
    fn missing(self, writes: &MissingWrites) -> Counted<'a> {
        let client = writes.client;
        let step_down = match self.hindrance {
            Some(Hindrance::StepDown(it)) if it.client == client && writes.stop.is_some() => {
                Some(it)
            }
            _ => None,
        };
        let has_written = self.table.sent_writes().any(|row| row.client == client);
        let writes = Omission { client, numbers: writes.numbers.clone(), stop: writes.stop };
        Counted {
            outcome: Outcome::Missing { writes, has_written, step_down },
            rows: self.rows(|row| row.status == LOST && row.client == client),
        }
    }

    /// Returns the effects that happened, if the only missing writes would have repeated them.
    fn done_once(self) -> Option<Outcome> {
        let Facts { run_info, history, .. } = self.facts;
        let effects = self.writes(ACCEPTED);
        let is_all_done = !self.missing.is_empty()
            && !self.tally.pieces.is_empty()
            && self.tally.pieces.iter().all(|piece| piece.state == PieceState::Done)
            && !self.missing.iter().any(|writes| self.tally.lacks(writes))
            && effects.iter().all(|row| run_info.has_effects(row.resource));
        let first = history.operation(effects.first().filter(|_| is_all_done)?.record)?;
        Some(Outcome::DoneOnce { first: first.effect.clone(), count: effects.len() })
    }

    /// Returns a decision of a program that is news even if every write landed in time.
    fn own_decision(self) -> Option<Outcome> {
        let Facts { run_info, history, .. } = self.facts;
        let has_restarted = |client: &ProcessId| {
            let notes = &history.clients[client.index()].notes;
            notes.iter().any(|it| it.note == Note::ProgramRestarted)
        };
        let oversold = run_info.resources().find(|resource| self.is_oversold(*resource));
        let restarted = run_info.clients().find(has_restarted);
        oversold.map(Outcome::Oversold).or(restarted.map(Outcome::StartedOver))
    }

    fn uneventful(self) -> Counted<'a> {
        let Facts { run_info, history, .. } = self.facts;
        if let Some(outcome) = self.facts.raft().map(group_outcome).or_else(|| self.own_decision())
        {
            return outcome.into();
        }
        if let Some(write) = history.writes.iter().find(|write| write.grant.is_none()) {
            return Outcome::Unlocked(write.client).into();
        }
        if let Some(outcome) = self.done_once() {
            return Counted { outcome, rows: self.writes(ACCEPTED) };
        }
        if !history.writes.is_empty() {
            let are_deposits =
                history.writes.iter().all(|it| run_info.deposit(it.client, it.n).is_some());
            let is_complete = self.missing.is_empty() && history.first_skip().is_none();
            return Counted::new(self.writes(ACCEPTED), |writes| Outcome::Landed {
                writes,
                are_deposits,
                is_complete,
            });
        }
        if run_info.programs.iter().any(|program| !program.writes.is_empty()) {
            return Outcome::NothingWritten.into();
        }

        let interruption = run_info.clients().find_map(|client| {
            let stop = self.facts.ending(client)?.stop;
            // A client whose release is denied has done its work.
            let is_early =
                stop.fate().is_failure() && stop != Stop::LostLease(LossSignal::ReleaseDenied);
            is_early.then_some(Outcome::Interrupted { client, stop })
        });
        let holders = self.clients(|client| !history.clients[client.index()].beliefs.is_empty());
        interruption.unwrap_or(Outcome::Held(holders)).into()
    }
}

/// Returns whether a headline that starts with `outcome` should tell a hindrance.
fn adds_to(hindrance: Hindrance, outcome: &Outcome) -> bool {
    let Outcome::Missing { writes, step_down, .. } = outcome else { return true };
    match hindrance {
        // The outcome has already said that the client stopped.
        Hindrance::Stopped { client, .. } => writes.client != client,
        // The others would read as the reason for the outcome.
        Hindrance::StepDown(_) => step_down.is_some(),
        Hindrance::Overdue { .. } => false,
        Hindrance::Wait(wait) => {
            wait.is_ongoing || !matches!(writes.stop, Some(Stop::Blocked { .. }))
        }
        Hindrance::NoLeader { .. } => true,
    }
}

/// Returns the outcome of a Raft group's run in which nothing went wrong.
fn group_outcome(raft: RaftFacts<'_>) -> Outcome {
    match raft.key_read() {
        Some(read) => match read.responder.filter(|_| read.completed_at.is_some()) {
            Some(replica) => Outcome::Answered { replica, value: read.value.clone() },
            None => Outcome::Unanswered,
        },
        None if raft.info.writes_externally => Outcome::InTermOrder,
        None => Outcome::NoReads,
    }
}
