//! The headline: a one-sentence explanation of the verdict.

use crate::property::explain::findings::FindingFormatter;
use crate::property::explain::{Facts, chain};
use crate::property::{ChainLink, FindingId, Problem, RawFinding, Severity, Verdict};
use crate::protocol::{ExitCause, Note, Outcome};
use crate::trace::describe;
use crate::trace::history::Operation;

/// The event that the headline and the causal chain explain.
#[derive(Clone, Copy)]
pub(crate) enum Subject<'a> {
    Finding(&'a RawFinding),
    /// A rejected or deduplicated write, if nothing worse happened.
    Write(&'a Operation),
    /// An uneventful run.
    Nothing,
}

impl Facts<'_> {
    /// Returns the verdict's headline and the causal chain behind it.
    pub(crate) fn explain_verdict(&self) -> (String, Vec<ChainLink>) {
        let (verdict, findings) = (self.monitors.verdict(), self.monitors.findings());
        let subject = select_subject(self, verdict, findings);
        (headline(self, verdict, subject, findings), chain::explain(*self, subject))
    }

    /// Returns the harm or hindrance that the headline describes, if any.
    pub(crate) fn problem(&self) -> Option<Problem> {
        let formatter = FindingFormatter { facts: *self, with_times: false };
        match select_subject(self, self.monitors.verdict(), self.monitors.findings()) {
            Subject::Finding(finding) if finding.id.severity() != Severity::Remark => {
                Some(Problem {
                    finding: *finding,
                    clause: formatter.clause(finding),
                    consequence: formatter.consequence(finding),
                })
            }
            _ => None,
        }
    }
}

/// Selects the earliest event of the most serious kind.
fn select_subject<'a>(
    facts: &Facts<'a>,
    verdict: Verdict,
    findings: &'a [RawFinding],
) -> Subject<'a> {
    use FindingId::{
        ExpiredLate, HeldByAStuckWorker, HeldByTheDead, HeldWithoutKnowing, LateWriteAccepted,
        LockDelay, NeedlessStepDown, Overlap, RightfulWriteRefused, StaleWriteRejected,
        Unavailability, WriteSwallowed,
    };
    let first = |id: &FindingId| findings.iter().find(|raw| raw.id == *id);
    let finding = |ids: &[FindingId]| ids.iter().find_map(first).map(Subject::Finding);
    let write = |outcome: Outcome| {
        let mut writes = facts.history.writes.iter();
        writes.find(|write| write.outcome == outcome).map(Subject::Write)
    };
    let chosen = match verdict {
        Verdict::Violated => {
            let harms = || findings.iter().filter(|raw| raw.id.severity() == Severity::Harm);
            // Prefer a writer whose lease another client released. Its causal chain shows both
            // failures: the other client lost its own lease, and then released the writer's.
            let is_victim = |raw: &RawFinding| {
                facts
                    .grant(raw.grant)
                    .is_some_and(|grant| grant.foreign_release(facts.trace).is_some())
            };
            let worst = harms().min_by_key(|raw| (raw.id, !is_victim(raw)));
            // One write can cause several findings. Prefer its consequence, such as a lost update,
            // to the fact that it was stale. Consequences come later in `FindingId`.
            let is_same_operation =
                |raw: &&RawFinding| worst.is_some_and(|worst| worst.records[1] == raw.records[1]);
            harms().filter(is_same_operation).max_by_key(|raw| raw.id).map(Subject::Finding)
        }
        Verdict::Degraded => {
            // Late writes take precedence, because they matter most to the user and unavailability
            // is shown next to the headline anyway.
            let is_late_rejection =
                |write: &&Operation| write.outcome == Outcome::Rejected && write.late;
            let rejected =
                || facts.history.writes.iter().find(is_late_rejection).map(Subject::Write);
            // A step-down explains the wait that follows it.
            let is_stepped_down = |dead: &RawFinding| {
                first(&NeedlessStepDown).is_some_and(|step_down| step_down.at <= dead.at)
            };
            (first(&HeldByTheDead).filter(|dead| !is_stepped_down(dead)).map(Subject::Finding))
                .or_else(|| finding(&[WriteSwallowed, RightfulWriteRefused, NeedlessStepDown]))
                .or_else(rejected)
                .or_else(|| finding(&[LateWriteAccepted, HeldByAStuckWorker, HeldWithoutKnowing]))
                .or_else(|| finding(&[Unavailability, ExpiredLate, LockDelay]))
        }
        Verdict::Safe => finding(&[StaleWriteRejected])
            .or_else(|| write(Outcome::Rejected))
            .or_else(|| write(Outcome::Deduplicated))
            .or_else(|| finding(&[LateWriteAccepted, Overlap])),
    };
    chosen.unwrap_or(Subject::Nothing)
}

/// Builds the headline, without the verdict's title.
fn headline(
    facts: &Facts<'_>,
    verdict: Verdict,
    subject: Subject<'_>,
    findings: &[RawFinding],
) -> String {
    let formatter = FindingFormatter { facts: *facts, with_times: false };
    let mut text = match subject {
        Subject::Finding(finding) => {
            let more_count = findings.iter().filter(|other| other.id == finding.id).count() - 1;
            let text = formatter.clause(finding);
            match more_count {
                _ if finding.id == FindingId::Overlap => {
                    format!("{text}, but no write came from a client whose lease had ended")
                }
                0 => text,
                _ => format!("{text} (and {more_count} more like it)"),
            }
        }
        Subject::Write(write) if write.outcome == Outcome::Rejected => {
            formatter.rejected_write(write)
        }
        Subject::Write(write) => format!(
            "{} recognized the key of {}'s repeated write and returned the original result, so the \
             effect happened once",
            facts.name(write.resource),
            facts.name(write.client),
        ),
        Subject::Nothing => {
            facts.raft().map_or_else(|| uneventful_headline(facts), |raft| raft.safe_headline())
        }
    };
    let caveats = [FindingId::RepeatedWrite, FindingId::OwnWritesReordered];
    let caveat = findings.iter().find(|raw| caveats.contains(&raw.id));
    if let Some(caveat) = caveat.filter(|_| verdict == Verdict::Safe) {
        text.push_str(&format!("; however, {}", formatter.clause(caveat)));
    }
    if facts.history.is_truncated {
        text.push_str(&format!(
            " (the run was cut short at {}; the rest is unknown)",
            facts.time(facts.history.end)
        ));
    }
    text.push('.');
    text
}

fn uneventful_headline(facts: &Facts<'_>) -> String {
    let history = facts.history;
    if let Some(write) = history.writes.iter().find(|write| write.grant.is_none()) {
        return format!(
            "nothing went wrong, although {} wrote without holding a lease",
            facts.name(write.client)
        );
    }
    if !history.writes.is_empty() {
        let text = "every write came from the client that held the lease at that moment";
        let step_down = history.beliefs().find_map(|belief| facts.early_step_down(belief));
        return step_down.map_or(text.to_owned(), |clause| format!("{text}; {clause}"));
    }
    if history.grants.is_empty() {
        return "nobody was granted the lease, and nobody wrote".to_owned();
    }
    // An early exit, such as after a failed check, explains why nothing was written.
    let notes = history.clients.iter().zip(facts.run_info.clients()).flat_map(|(client, id)| {
        client.notes.iter().map(move |entry| (entry.record, id, entry.note))
    });
    let exits = notes.filter_map(|(record, client, note)| match note {
        Note::Exited { reason } if reason != ExitCause::Step => Some((record, client, reason)),
        _ => None,
    });
    match exits.min_by_key(|(record, ..)| *record) {
        Some((_, client, reason)) => {
            format!(
                "no write reached a resource; {} {}",
                facts.name(client),
                describe::exited(reason)
            )
        }
        None if facts.run_info.steps.iter().flatten().any(|step| step.kind == "write") => {
            "no write reached a resource".to_owned()
        }
        None => "no write reached a resource, so there was nothing to protect".to_owned(),
    }
}
