//! Sorts runs into the few classes that a sweep tells apart.

use serde::{Deserialize, Serialize};

use leaseline_engine::report::{Failure, Stage};
use leaseline_engine::run::Run;
use leaseline_engine::sim::id::ProcessId;
use leaseline_engine::sim::protocol::Outcome;
use leaseline_engine::verdict::{FindingId, Verdict};

/// The kind of a run's outcome, from the worst to the best. A run is in the first class that fits.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum OutcomeClass {
    /// The run is harmful.
    Harm,
    /// Some work is not done, or a write was rejected and not redone.
    Stopped,
    /// A write was accepted after its lease had ended, or two clients held the lock.
    Late,
    /// The run is harmless, but makes no progress.
    NoProgress,
    /// The run ended before the fate of some write was known.
    CutOff,
    /// None of the above.
    Fine,
}

/// The class of a run, and a few words on it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RunOutcome {
    /// The class.
    pub class: OutcomeClass,
    /// A clause in the present tense, such as "A's write is rejected".
    pub label: String,
    /// A word or two for where the label does not fit, such as "rejected".
    pub short_label: String,
}

impl RunOutcome {
    /// Classifies a run. Returns `None` if it reached the record limit before it did any harm.
    ///
    /// `subject` is the process that the reader is asking about. A short label names no client only
    /// if it is about that one.
    pub fn of(run: &Run, subject: Option<ProcessId>) -> Option<Self> {
        let report = &run.report;
        let writes = &report.history.writes;
        let outcome = |class, label: &str, short_label: &str| {
            Some(Self { class, label: label.to_owned(), short_label: short_label.to_owned() })
        };
        let about = |class, client: ProcessId, label: &str, short_label: &str| {
            let name = run.name(client);
            let prefix = if Some(client) == subject { "" } else { &format!("{name}: ") };
            outcome(class, label, &format!("{prefix}{short_label}"))
        };
        let stopped = |client: ProcessId, fate: &str| {
            about(
                OutcomeClass::Stopped,
                client,
                &format!("{}'s write is {fate}", run.name(client)),
                fate,
            )
        };

        if report.verdict == Verdict::Harmful {
            let harm = report.harms.iter().map(|harm| harm.finding).max();
            // A half-done job is the only harm that no single read or write does.
            let [label, short_label] = harm_labels(run, harm.unwrap_or(FindingId::HalfDone));
            return outcome(OutcomeClass::Harm, label, short_label);
        }
        if report.history.is_truncated {
            return None;
        }

        let failures = report.tally.failures();
        match report.tally.main_failure() {
            Some(_) if failures.count() > 1 => {
                let count = report.headline.outcome.trim_end_matches('.');
                return outcome(OutcomeClass::Stopped, count, "unfinished");
            }
            Some(Failure { stage: Stage::NoLock, write, .. }) => {
                let label = format!("{} does not get the lock", run.name(write.client));
                return about(OutcomeClass::Stopped, write.client, &label, "no lock");
            }
            Some(failure) => return stopped(failure.write.client, failure.participle()),
            None => {}
        }
        if report.cut_off.is_some() && !report.is_held_up() {
            return outcome(OutcomeClass::CutOff, "the run ends too soon to tell", "unknown");
        }
        // The work is done, but this shows a check at work.
        let failed = report.history.failed_writes();
        if let Some(write) = failed.min_by_key(|write| Some(write.client) != subject) {
            return stopped(write.client, "rejected");
        }

        let rejected = writes.iter().filter(|write| write.outcome == Outcome::Rejected);
        let (redone, repeats): (Vec<_>, Vec<_>) =
            rejected.partition(|write| report.history.was_redone(write));
        if let Some(write) = repeats.first() {
            let label = format!("a repeat of {}'s write is rejected", run.name(write.client));
            return about(OutcomeClass::Stopped, write.client, &label, "repeat rejected");
        }
        if let Some(write) = writes.iter().find(|it| it.late && it.outcome == Outcome::Accepted) {
            let label = format!("{}'s write is late, but accepted", run.name(write.client));
            return about(OutcomeClass::Late, write.client, &label, "late");
        }

        let has = |id| report.has_finding(id);
        let held_up =
            |label: &str, short_label| outcome(OutcomeClass::NoProgress, label, short_label);
        match report.is_held_up() {
            true if has(FindingId::WorkStopped) => held_up("the work stops", "stops"),
            true if has(FindingId::NeedlessStepDown) => {
                held_up("the holder steps down", "steps down")
            }
            true => held_up("no harm, but a long delay", "delay"),
            _ if let Some(write) = redone.first() => {
                let label = format!("{}'s write is rejected, then redone", run.name(write.client));
                about(OutcomeClass::Fine, write.client, &label, "redone")
            }
            _ if report.missing_writes.iter().any(|it| report.tally.lacks(it)) => {
                outcome(OutcomeClass::Fine, "no harm, but not every write arrives", "no harm")
            }
            _ if let Some(label) = writes_label(run) => outcome(OutcomeClass::Fine, label, "fine"),
            _ if has(FindingId::Overlap) && report.history.group.is_none() => {
                outcome(OutcomeClass::Late, "two clients hold the lock", "two holders")
            }
            _ => outcome(OutcomeClass::Fine, "nothing goes wrong", "fine"),
        }
    }
}

/// Says what the lost updates did to the first number that they leave wrong.
fn loss_labels(run: &Run) -> Option<[&'static str; 2]> {
    let info = &run.plan.run_info;
    let history = &run.report.history;
    info.numeric.iter().find_map(|(&resource, numeric)| {
        if history.oversale(info, resource, history.end).is_some() {
            return Some(if numeric.is_money() {
                ["too much is withdrawn", "overdrawn"]
            } else {
                ["too many are sold", "oversold"]
            });
        }
        let last = history.balances(resource).pop().filter(|_| numeric.is_money())?;
        match last.expected - last.actual {
            0 => None,
            1.. => Some(["money is lost", "loss"]),
            _ => Some(["the balance is too high", "too high"]),
        }
    })
}

/// Sums up the writes of a run without failures, if there is anything to say about them.
fn writes_label(run: &Run) -> Option<&'static str> {
    let info = &run.plan.run_info;
    let history = &run.report.history;
    if info.resources().any(|resource| history.oversale(info, resource, history.end).is_some()) {
        return Some("the count goes below zero");
    }
    let mut deposits = Vec::new();
    for (client, program) in info.clients().zip(&info.programs) {
        deposits.extend(program.writes.iter().map(|write| info.deposit(client, write.n)));
    }
    let are_deposits = deposits.iter().all(Option::is_some);
    Some(match deposits.len() {
        _ if history.writes.iter().any(|it| it.outcome == Outcome::Deduplicated) => {
            "repeats are skipped"
        }
        _ if !run.report.missing_writes.is_empty() => return None,
        _ if history.first_skip().is_some() => return None,
        0 | 1 => return None,
        2 if are_deposits => "both deposits land",
        2 => "both writes land",
        _ if are_deposits => "all deposits land",
        _ => "all writes land",
    })
}

/// Returns the label and the short label of a harm.
fn harm_labels(run: &Run, finding: FindingId) -> [&'static str; 2] {
    match finding {
        FindingId::LostUpdate => loss_labels(run).unwrap_or(["an update is lost", "loss"]),
        FindingId::DuplicateEffect => ["work is done twice", "twice"],
        FindingId::HalfDone => ["a job is left half done", "half done"],
        FindingId::StaleRead => ["a read is stale", "stale"],
        FindingId::WrittenWithoutLock => ["a write lacks the lock", "no lock"],
        _ => ["a stale write is accepted", "stale"],
    }
}
