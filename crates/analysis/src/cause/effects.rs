//! Finds out what one pause or fault did, by rerunning the scenario without it.

use std::collections::BTreeMap;

use crate::cause::faults;
use crate::cause::rerun::Reruns;
use leaseline_engine::report::Report;
use leaseline_engine::report::evidence::{Consequence, FaultImpact, WriteStatus};
use leaseline_engine::report::table::Status;
use leaseline_engine::run::Run;
use leaseline_engine::scenario::Scenario;
use leaseline_engine::sim::id::ProcessId;
use leaseline_engine::sim::protocol::Outcome;
use leaseline_engine::sim::time::{Duration, Instant};
use leaseline_engine::trace::{WriteStep, describe};
use leaseline_engine::verdict::{FindingId, Severity, Verdict};

/// Returns what the pause or fault at `path` did, or `None` if there is none at that path.
/// `scenario` must be the scenario that produced `run`.
pub fn fault_impact(run: &Run, scenario: &Scenario, path: &str) -> Option<FaultImpact> {
    let run_info = &run.plan.run_info;
    // Removing a fault must not move the default end of the run.
    let mut trial = Scenario { until: Some(run.plan.until()), ..scenario.clone() };
    let suspect = faults::suspects(&trial, run).into_iter().find(|it| it.cause.path == path)?;
    let occurrence = suspect.occurrence.as_ref()?;
    let noun = format!("the {}", occurrence.noun);
    if !occurrence.has_started {
        let text = describe::sentence(run_info, &format!("{noun} does not happen in this run"));
        return Some(FaultImpact { text, consequence: None });
    }

    (suspect.remove)(&mut trial);
    let rerun = Reruns::new(run).run(&trial).filter(|_| !run.report.history.is_truncated);
    let consequence = rerun.map(|rerun| {
        let actual = Outcomes::new(&run.report);
        difference(&actual, &Outcomes::new(&rerun.report), occurrence.process)
    });
    let clause = match consequence {
        Some(consequence) => consequence.clause(run_info, &noun),
        None => format!("the run is too large to test it without {noun}"),
    };

    let paused = occurrence.process.filter(|_| occurrence.kind == faults::OccurrenceKind::Pause);
    let idleness = paused.and_then(|client| {
        let state = run.report.history.idle_state(client, suspect.at)?;
        Some(state.pause_clause(run_info.name(client)))
    });
    let clauses = idleness.into_iter().chain([clause]);
    let sentences: Vec<_> = clauses.map(|it| describe::sentence(run_info, &it)).collect();
    Some(FaultImpact { text: sentences.join(" "), consequence })
}

/// The part of a run that tells whether a fault made a difference.
struct Outcomes<'a> {
    report: &'a Report,
    /// The writes that a resource handled, or a Raft group committed.
    writes: BTreeMap<WriteStep, HandledWrite>,
}

#[derive(Clone, Copy)]
struct HandledWrite {
    status: WriteStatus,
    /// The time at which it was first handled.
    at: Instant,
    /// A client that restarts makes its writes again.
    accepted_count: usize,
}

impl<'a> Outcomes<'a> {
    fn new(report: &'a Report) -> Self {
        let mut writes = BTreeMap::new();
        for row in report.table.sent_writes() {
            let (Status::Decided(outcome), Some(request)) = (row.status, row.request) else {
                continue;
            };
            let status = match outcome {
                Outcome::Rejected => WriteStatus::Rejected,
                Outcome::Deduplicated => WriteStatus::Deduplicated,
                Outcome::Accepted if row.is_harmful() => WriteStatus::Harmful,
                Outcome::Accepted if row.is_late() => WriteStatus::Late,
                Outcome::Accepted => WriteStatus::InTime,
            };
            let step = WriteStep { client: row.client, n: request.n };
            let first = HandledWrite { status, at: row.at, accepted_count: 0 };
            let handled = writes.entry(step).or_insert(first);
            handled.accepted_count += usize::from(outcome == Outcome::Accepted);
            handled.status = handled.status.max(status);
        }
        Self { report, writes }
    }

    fn findings(&self, severity: Severity) -> impl Iterator<Item = FindingId> {
        let ids = self.report.findings.iter().map(|finding| finding.id);
        ids.filter(move |id| id.severity() == severity)
    }

    fn accepted_count(&self, write: WriteStep) -> usize {
        self.writes.get(&write).map_or(0, |write| write.accepted_count)
    }

    fn status(&self, write: WriteStep) -> WriteStatus {
        self.writes.get(&write).map_or(WriteStatus::Missing, |write| write.status)
    }
}

/// Compares a run with its rerun without a fault. A write of the `affected` client comes first.
fn difference(
    actual: &Outcomes<'_>,
    rerun: &Outcomes<'_>,
    affected: Option<ProcessId>,
) -> Consequence {
    if let Some(consequence) = decisive_difference(actual, rerun, affected) {
        return consequence;
    }
    let shifts = actual.writes.iter().filter_map(|(write, outcome)| {
        let otherwise = rerun.writes.get(write)?.at;
        let by = outcome.at.since(otherwise).max(otherwise.since(outcome.at));
        (by > Duration::ZERO).then_some((*write, by, outcome.at > otherwise))
    });
    let has_overlap = |outcomes: &Outcomes<'_>| !outcomes.report.overlaps.is_empty();
    match shifts.max_by_key(|(write, by, _)| (affected == Some(write.client), *by)) {
        Some((write, by, is_later)) => Consequence::Timing { write, by, is_later },
        None if !actual.report.is_held_up() && rerun.report.is_held_up() => {
            Consequence::PreventedHindrance
        }
        None if has_overlap(actual) && !has_overlap(rerun) => Consequence::CausedOverlap,
        None => Consequence::Nothing,
    }
}

/// Returns a difference in the verdict or in the outcome of a write.
fn decisive_difference(
    actual: &Outcomes<'_>,
    rerun: &Outcomes<'_>,
    affected: Option<ProcessId>,
) -> Option<Consequence> {
    // Consequences come later in `FindingId` than their causes.
    match (actual.findings(Severity::Harm).max(), rerun.findings(Severity::Harm).max()) {
        (Some(harm), None) => return Some(Consequence::CausedHarm(harm)),
        (None, Some(harm)) => return Some(Consequence::PreventedHarm(harm)),
        (one, other) if one != other => return Some(Consequence::OtherHarm),
        _ => {}
    }

    let writes = actual.writes.keys().chain(rerun.writes.keys());
    let changed = writes.filter(|write| actual.status(**write) != rerun.status(**write));
    if let Some(&write) = changed.min_by_key(|write| (Some(write.client) != affected, **write)) {
        // News about one write would suggest that the run is safe without the fault.
        if actual.report.verdict == Verdict::Harmful {
            return Some(Consequence::OtherHarm);
        }
        // The other deliveries may have been in time in this run too.
        let otherwise = rerun.status(write);
        if otherwise == WriteStatus::InTime
            && actual.accepted_count(write) > rerun.accepted_count(write)
        {
            return Some(Consequence::Repeat { write, is_caused: true });
        }
        return Some(Consequence::Write { write, actual: actual.status(write), otherwise });
    }
    if actual.report.is_held_up()
        && !rerun.report.is_held_up()
        && let Some(finding) = actual.findings(Severity::Hindrance).next()
    {
        return Some(Consequence::Hindrance(finding));
    }
    actual.writes.keys().find_map(|&write| {
        let count = actual.accepted_count(write);
        let otherwise = rerun.accepted_count(write);
        (count != otherwise).then_some(Consequence::Repeat { write, is_caused: count > otherwise })
    })
}
