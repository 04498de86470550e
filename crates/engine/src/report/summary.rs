//! Sums up the table of writes for the headline.

use std::collections::{BTreeMap, BTreeSet};

use crate::check::RawFinding;
use crate::report::circumstance::Circumstance;
use crate::report::facts::Facts;
use crate::report::hindrance::{Hindrance, MainHindrance};
use crate::report::missing::{Fate, MissingWrites, Stop};
use crate::report::outcome::{Omission, Outcome, Problem, Requests};
use crate::report::raft::RaftFacts;
use crate::report::subject::Subject;
use crate::report::table::{Intent, Row, Status, Table};
use crate::sim::id::ProcessId;
use crate::sim::protocol::{self, LossSignal, Note};
use crate::trace::history::Operation;
use crate::trace::{RecordKind, WriteStep};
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
    /// The deposits that did not land, apart from those that the outcome counts.
    pub(super) other_deposits: Vec<WriteStep>,
    /// The writes that did not land, although their work was not done.
    pub(super) failed_writes: Vec<WriteStep>,
    /// How the work was held up, whichever sentence of the headline says so.
    pub(crate) hindrance: Option<MainHindrance>,
    pub(super) circumstance: Option<Circumstance>,
    pub(crate) problem: Option<Problem>,
}

/// An outcome, with the rows that it counts.
struct Tally<'a> {
    outcome: Outcome,
    rows: Vec<&'a Row>,
}

/// A run and its table.
#[derive(Clone, Copy)]
struct Summarizer<'a> {
    facts: Facts<'a>,
    table: &'a Table,
    missing: &'a [MissingWrites],
    hindrance: Option<Hindrance>,
}

impl Summary {
    pub(super) fn new(
        facts: Facts<'_>,
        subject: Subject<'_>,
        hindrance: Option<&MainHindrance>,
        missing: &[MissingWrites],
        table: &Table,
    ) -> Self {
        let summarizer =
            Summarizer { facts, table, missing, hindrance: hindrance.map(|it| it.kind) };
        let Tally { outcome, rows } = summarizer.tally(subject);
        let finding = match subject {
            Subject::Finding(finding) => Some(finding),
            Subject::Hindrance(hindrance) => Some(&hindrance.finding),
            _ => None,
        };
        let is_bad = |finding: &&RawFinding| finding.id.severity() != Severity::Remark;
        let hindrance = hindrance.filter(|hindrance| match subject {
            Subject::Finding(finding) if is_bad(&finding) => false,
            _ => summarizer.adds_to(hindrance, &outcome),
        });

        let verdict = facts.monitors.verdict();
        // The harm may be yet to come.
        let caveat = facts
            .early_end()
            .filter(|_| verdict == Verdict::Harmless && facts.monitors.has_progress());
        let problem = match outcome {
            _ if caveat.is_some() => None,
            _ if let Some(hindrance) = hindrance => Some(Problem::Finding(hindrance.finding)),
            Outcome::Missing { .. } | Outcome::SeveralMissing { .. } => {
                Some(Problem::MissingWrites)
            }
            Outcome::Overlap(_) | Outcome::ForeignRelease { .. } => {
                finding.copied().map(Problem::Finding)
            }
            _ => finding.filter(is_bad).copied().map(Problem::Finding),
        };

        let other_harm =
            summarizer.rows(|row| row.is_harmful() && row.finding != finding.map(|it| it.id));
        let late_writes = summarizer
            .rows(|row| verdict == Verdict::Harmful && row.status == ACCEPTED && row.is_late());
        let failed_writes = summarizer.failed_writes();
        let is_counted = |step: &WriteStep| match &outcome {
            Outcome::Missing { writes, .. } => {
                writes.client == step.client && writes.numbers.contains(&step.n)
            }
            Outcome::SeveralMissing { .. } => summarizer
                .undone()
                .any(|it| it.client == step.client && it.numbers.contains(&step.n)),
            Outcome::HalfDone(clients) => clients.contains(&step.client),
            Outcome::Failures { .. } => table.sent_writes().any(|row| row.step() == Some(*step)),
            _ => rows.iter().any(|row| row.step() == Some(*step)),
        };
        let mut other_deposits = failed_writes.clone();
        other_deposits
            .retain(|it| facts.run_info.deposit(it.client, it.n).is_some() && !is_counted(it));
        Self {
            other_deposits,
            failed_writes,
            circumstance: caveat.or_else(|| facts.circumstance(&outcome, finding, &rows)),
            outcome,
            other_harm: Requests::new(&other_harm),
            late_writes: Requests::new(&late_writes),
            hindrance: hindrance.cloned(),
            problem,
        }
    }
}

impl<'a> Tally<'a> {
    fn new(rows: Vec<&'a Row>, outcome: impl FnOnce(Requests) -> Outcome) -> Self {
        Self { outcome: outcome(Requests::new(&rows)), rows }
    }
}

impl From<Outcome> for Tally<'_> {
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

    fn tally(self, subject: Subject<'_>) -> Tally<'a> {
        match subject {
            Subject::Finding(finding) => self.finding(finding),
            Subject::Write(write) if write.reason.is_some() => self.rejection(write),
            Subject::Write(&Operation { resource, .. }) => {
                let rows = self.rows(|row| row.status == SKIPPED && row.resource == resource);
                let clients = self.clients(|client| rows.iter().any(|row| row.client == client));
                Tally { outcome: Outcome::Deduplicated { resource, clients }, rows }
            }
            Subject::Missing(writes) => self.missing(writes),
            Subject::SkippedRuns => Outcome::SkippedRuns(self.facts.skipped_runs().count()).into(),
            Subject::Hindrance(hindrance) => {
                self.done_once().unwrap_or(Outcome::Hindered(hindrance.kind)).into()
            }
            Subject::Nothing => self.uneventful(),
        }
    }

    fn finding(self, finding: &RawFinding) -> Tally<'a> {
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
                return Tally::new(late, Outcome::LateWrites);
            }
            FindingId::Overlap if let Some(outcome) = self.own_decision() => outcome,
            FindingId::Overlap => match facts.foreign_release_before(finding) {
                Some((by, grant)) => Outcome::ForeignRelease { by, holder: grant.client },
                None => Outcome::Overlap(finding.clients.iter().collect()),
            },
            _ if let Some(rejected) = operation => return self.rejection(rejected),
            _ => return self.uneventful(),
        };
        Tally { outcome, rows }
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

    /// Names a rejected request, or counts the failed writes if there are several.
    fn rejection(self, operation: &Operation) -> Tally<'a> {
        let rows = self.writes(REJECTED);
        // A lost attempt is no news if its retry landed.
        let has_losses = self.undone().any(|writes| writes.fate == Fate::Lost);
        if rows.len() <= 1 && !has_losses {
            let is_rightful = operation.is_rightful();
            let own = self.rows(|row| row.record == operation.record);
            return Tally::new(own, |requests| Outcome::Rejected { requests, is_rightful });
        }
        let lost = self.writes(LOST).len();
        Tally::new(rows, |requests| {
            if requests.are_late && requests.sender.is_some() && lost == 0 {
                return Outcome::Rejected { requests, is_rightful: false };
            }
            Outcome::Failures {
                sent: Requests::new(&Vec::from_iter(self.table.sent_writes())),
                rejected: requests.count,
                lost,
            }
        })
    }

    /// Names the `writes` that never arrived, or counts them if there are others.
    fn missing(self, writes: &MissingWrites) -> Tally<'a> {
        let failures = || self.undone();
        if failures().count() > 1 {
            let clients = self.clients(|client| failures().any(|it| it.client == client));
            let count = failures().map(|it| it.numbers.len()).sum();
            let have_written = self.table.sent_writes().any(|row| clients.contains(&row.client));
            return Outcome::SeveralMissing { clients, count, have_written }.into();
        }

        let client = writes.client;
        let step_down = match self.hindrance {
            Some(Hindrance::StepDown(it)) if it.client == client && writes.stop.is_some() => {
                Some(it)
            }
            _ => None,
        };
        let has_written = self.table.sent_writes().any(|row| row.client == client);
        let writes = Omission { client, numbers: writes.numbers.clone(), stop: writes.stop };
        Tally {
            outcome: Outcome::Missing { writes, has_written, step_down },
            rows: self.rows(|row| row.status == LOST && row.client == client),
        }
    }

    /// Returns whether a headline that starts with `outcome` should tell a hindrance.
    fn adds_to(self, hindrance: &MainHindrance, outcome: &Outcome) -> bool {
        let is_missing =
            matches!(outcome, Outcome::Missing { .. } | Outcome::SeveralMissing { .. });
        let is_blocked = self.undone().any(|it| matches!(it.stop, Some(Stop::Blocked { .. })));
        match (hindrance.kind, outcome) {
            // The outcome has already said that the client stopped.
            (Hindrance::Stopped { client, .. }, Outcome::Missing { writes, .. }) => {
                writes.client != client
            }
            // The others would read as the reason for the outcome.
            (Hindrance::StepDown(_), Outcome::Missing { step_down, .. }) => step_down.is_some(),
            (Hindrance::Overdue { .. }, _) => !is_missing,
            (Hindrance::Wait(_), _) if is_missing && is_blocked => {
                hindrance.range.to == self.facts.history.end
            }
            _ => true,
        }
    }

    /// Returns the missing writes whose work nobody did.
    fn undone(self) -> impl Iterator<Item = &'a MissingWrites> {
        self.missing.iter().filter(|writes| writes.is_failure())
    }

    /// Returns the writes that were rejected for good, lost or never sent.
    fn failed_writes(self) -> Vec<WriteStep> {
        let Facts { run_info, history, trace, .. } = self.facts;
        // A deposit is owed even if another client had the lock, unless it is part of a schedule.
        let is_owed = |writes: &&MissingWrites| {
            let is_round = matches!(
                trace.get(writes.record).kind,
                RecordKind::Note { note: Note::RoundSkipped { .. }, .. }
            );
            matches!(writes.stop, Some(Stop::StoodBy(_) | Stop::SkippedTurn(_)))
                && !is_round
                && writes.numbers.iter().all(|n| run_info.deposit(writes.client, *n).is_some())
        };
        let unsent = self.undone().chain(self.missing.iter().filter(is_owed));
        let mut steps: BTreeSet<_> =
            history.failed_writes().map(|it| WriteStep { client: it.client, n: it.n }).collect();
        for MissingWrites { client, numbers, .. } in unsent {
            steps.extend(numbers.iter().map(|n| WriteStep { client: *client, n: *n }));
        }
        steps.into_iter().filter(|it| !self.facts.is_work_done(it.client, it.n)).collect()
    }

    /// Returns the effects that happened, if the only missing writes would have repeated them.
    fn done_once(self) -> Option<Outcome> {
        let Facts { run_info, history, .. } = self.facts;
        let effects = self.writes(ACCEPTED);
        let is_all_done = !self.missing.is_empty()
            && self.missing.iter().all(|writes| writes.is_work_done)
            && effects.iter().all(|row| run_info.has_effects(row.resource));
        let first = history.operation(effects.first().filter(|_| is_all_done)?.record)?;
        Some(Outcome::DoneOnce { first: first.effect.clone(), count: effects.len() })
    }

    /// Returns a decision of a program that is news even if every write landed in time.
    fn own_decision(self) -> Option<Outcome> {
        let Facts { run_info, history, .. } = self.facts;
        let has_restarted = |client: &ProcessId| {
            history.clients[client.index()].notes.iter().any(|it| it.note == Note::ProgramRestarted)
        };
        let oversold = run_info.resources().find(|resource| self.is_oversold(*resource));
        let restarted = run_info.clients().find(has_restarted);
        oversold.map(Outcome::Oversold).or(restarted.map(Outcome::StartedOver))
    }

    fn uneventful(self) -> Tally<'a> {
        let Facts { run_info, history, .. } = self.facts;
        if let Some(outcome) = self.facts.raft().map(group_outcome).or_else(|| self.own_decision())
        {
            return outcome.into();
        }
        if let Some(write) = history.writes.iter().find(|write| write.grant.is_none()) {
            return Outcome::Unlocked(write.client).into();
        }
        if let Some(outcome) = self.done_once() {
            return Tally { outcome, rows: self.writes(ACCEPTED) };
        }
        if !history.writes.is_empty() {
            let are_deposits =
                history.writes.iter().all(|it| run_info.deposit(it.client, it.n).is_some());
            let is_complete = self.missing.is_empty() && history.first_skip().is_none();
            return Tally::new(self.writes(ACCEPTED), |writes| Outcome::Landed {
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
