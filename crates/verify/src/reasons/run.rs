//! Checks the causes of a run and the effects of its faults.
//!
//! A check returns `None` if its evidence is missing, which counts as false.

use std::collections::BTreeSet;

use leaseline_analysis::cause::fault_impact;
use leaseline_engine::report::Finding;
use leaseline_engine::report::evidence::{Consequence, Flaw, Proof, WriteStatus};
use leaseline_engine::scenario::print;
use leaseline_engine::sim::protocol::{BeliefEnd, Decision, Note, Outcome};
use leaseline_engine::trace::history::PauseSpan;
use leaseline_engine::trace::{PauseInfo, WriteStep};
use leaseline_engine::{Cause, Document, Report, Run, Scenario, Severity, Verdict};
use serde_json::Value;

use super::records::{Entry, entry, life_of, notes, sent_name};
use crate::fixtures::has_finding;

/// Checks every reason in `run`, which must be the result of explaining `scenario`.
///
/// # Errors
///
/// Returns the first reason that its evidence does not support, with the scenario.
pub fn check_run(scenario: &Scenario, run: &Run) -> Result<(), String> {
    let scenario = &Scenario { until: Some(run.plan.until()), ..scenario.clone() };
    let require = |holds: Option<bool>, claim: String| match holds {
        Some(true) => Ok(()),
        _ => Err(format!("{claim} is false in {}", print(scenario))),
    };
    for path in &fault_paths(scenario) {
        let impact = fault_impact(run, scenario, path);
        // The raw records of a Raft group's own register are no decisions of a resource.
        let has_register = run.plan.run_info.group.as_ref().is_some_and(|it| !it.writes_externally);
        if let Some(consequence) = impact.and_then(|it| it.consequence).filter(|_| !has_register) {
            let rerun = rerun_without(scenario, &[path]);
            require(
                rerun.and_then(|rerun| differs_by(consequence, run, &rerun)),
                format!("{path}: {consequence:?}"),
            )?;
        }
    }
    check_blame(scenario, run)?;
    run.report.causes.iter().try_for_each(|cause| {
        require(is_proven(cause, scenario, run), format!("{}: “{cause}”", cause.path))
    })
}

/// Checks that a fault of a client or the network is a cause of harm exactly if the run is harmless
/// without it, and harmful with it alone. The exception is a pause or a crash that only gives
/// another client's late write its opening.
///
/// # Errors
///
/// Returns the first fault that breaks this rule, with the scenario.
pub fn check_blame(scenario: &Scenario, run: &Run) -> Result<(), String> {
    if run.report.verdict != Verdict::Harmful {
        return Ok(());
    }
    let scenario = &Scenario { until: Some(run.plan.until()), ..scenario.clone() };
    let does_harm = |rerun: Option<Run>| Some(rerun?.report.verdict == Verdict::Harmful);
    let all = fault_paths(scenario);
    for path in all.iter().filter(|path| is_ordinary(scenario, path)) {
        let joined = joined_with(run, path);
        let (own, others): (Vec<_>, Vec<_>) = all.iter().partition(|it| joined.contains(*it));
        let is_cause = does_harm(rerun_without(scenario, &own)) == Some(false)
            && does_harm(rerun_without(scenario, &others)) == Some(true);
        let is_listed = run.report.causes.iter().any(|cause| joined.contains(&cause.path));
        let is_untested = run.report.has_untested_causes && !is_listed;
        let is_excused = !is_listed && only_exposes_late_write(scenario, run, path);
        if is_listed != is_cause && !is_untested && !is_excused {
            return Err(format!("{path} is a cause: {is_cause}, in {}", print(scenario)));
        }
    }
    Ok(())
}

/// Returns whether the fault at `path` stops one client, while a late write of another was accepted.
fn only_exposes_late_write(scenario: &Scenario, run: &Run, path: &str) -> bool {
    let item = print(scenario).pointer(&pointer(path)).cloned().unwrap_or_default();
    let stopped = scenario.clients.iter().enumerate().position(|(index, client)| {
        path.starts_with(&format!("clients[{index}].pauses"))
            || ["crash", "shutdown"].iter().any(|it| item[it]["process"] == client.name.as_str())
    });
    let Some(stopped) = stopped else { return false };
    run.report.history.writes.iter().any(|write| {
        write.late && write.outcome == Outcome::Accepted && write.client.index() != stopped
    })
}

/// Returns the path of each pause, fault, clock step and leader transfer.
pub fn fault_paths(scenario: &Scenario) -> Vec<String> {
    let file = print(scenario);
    let items = |list: &str| {
        let count = file.pointer(&pointer(list)).and_then(Value::as_array).map_or(0, Vec::len);
        Vec::from_iter((0..count).map(|index| format!("{list}[{index}]")))
    };
    let processes = ["clients", "service.nodes", "group.replicas", "resources"].map(items).concat();
    let mut paths = ["faults", "group.transfers", "service.clock.steps"].map(items).concat();
    for process in processes {
        paths.extend(items(&format!("{process}.pauses")));
        paths.extend(items(&format!("{process}.clock.steps")));
    }
    paths
}

/// Returns whether `path` is that of a fault of a client or the network.
fn is_ordinary(scenario: &Scenario, path: &str) -> bool {
    let item = print(scenario).pointer(&pointer(path)).cloned().unwrap_or_default();
    let stops_client =
        |kind| scenario.clients.iter().any(|it| item[kind]["process"] == it.name.as_str());
    (path.starts_with("clients") && path.contains("pauses"))
        || ["crash", "shutdown"].into_iter().any(stops_client)
        || ["partition", "slow", "delay", "drop", "duplicate"].iter().any(|it| !item[it].is_null())
}

fn pointer(path: &str) -> String {
    format!("/{}", path.replace(['.', '['], "/").replace(']', ""))
}

/// Returns whether `repair` changes the setting that `scenario` has at `path`.
fn changes(repair: &Scenario, scenario: &Scenario, path: &str) -> bool {
    let [before, after] = [scenario, repair].map(print);
    let differs = |pointer: &str| before.pointer(pointer) != after.pointer(pointer);
    // A limit that the job exceeded is lifted by a lease setting instead.
    let is_lifted = |limit, key| {
        let name = scenario.service.setting_name(limit).unwrap_or(limit);
        let mut clients = 0..scenario.clients.len();
        (path.ends_with(limit) || path.ends_with(name))
            && clients.any(|client| differs(&format!("/clients/{client}/lease/{key}")))
    };
    differs(&pointer(path))
        || is_lifted("ttl", "renew_every")
        || is_lifted("idle_timeout", "renew_every")
        || is_lifted("work_limit", "work_limit")
}

/// Runs a scenario without the faults or clock errors at paths such as `clients[0].pauses[1]`.
fn rerun_without(scenario: &Scenario, paths: &[&String]) -> Option<Run> {
    let mut file = print(scenario);
    // Remove from the back, so that the indexes of the others stay valid.
    for path in paths.iter().rev() {
        let pointer = pointer(path);
        let (parent, key) = pointer.rsplit_once('/')?;
        match file.pointer_mut(parent)? {
            Value::Array(items) => items.remove(key.parse().ok()?),
            clock => clock.as_object_mut()?.remove(key)?,
        };
    }
    Document::from_value(file).ok()?.scenario.run().ok()
}

/// Returns `path`, with the plain pauses that keep the same threads stopped without a break.
fn joined_with(run: &Run, path: &str) -> BTreeSet<String> {
    let run_info = &run.plan.run_info;
    let info = |span: &PauseSpan| &run_info.pauses[usize::from(span.pause)];
    let path_of = |span: &PauseSpan| {
        let PauseInfo { process, index, .. } = info(span);
        let nodes = if run_info.group.is_some() { "group.replicas" } else { "service.nodes" };
        match process.index().checked_sub(run_info.client_count) {
            Some(node) => format!("{nodes}[{node}].pauses[{index}]"),
            None => format!("clients[{}].pauses[{index}]", process.index()),
        }
    };
    let is_plain = |it: &PauseInfo| it.label.is_none() && it.slices.is_none() && !it.stops_clock;
    let spans = Vec::from_iter(run.report.history.pauses.iter().filter(|it| is_plain(info(it))));
    let touch = |one: &PauseSpan, other: &PauseSpan| {
        info(one).process == info(other).process
            && info(one).scope == info(other).scope
            && one.range.from.max(other.range.from) <= one.ends_at.min(other.ends_at)
    };

    let mut joined = BTreeSet::from([path.to_owned()]);
    while let Some(next) = spans.iter().find(|span| {
        !joined.contains(&path_of(span))
            && spans.iter().any(|it| joined.contains(&path_of(it)) && touch(it, span))
    }) {
        joined.insert(path_of(next));
    }
    joined
}

/// Returns the earlier reads of the same resource by the client that made `write`.
fn reads_before(run: &Run, write: Entry) -> impl DoubleEndedIterator<Item = Entry> {
    let client = write.decision().map(|decision| decision.client);
    notes(run).filter(move |it| {
        it.process == write.process
            && it.record < write.record
            && it.decision().is_some_and(|read| !read.is_write && Some(read.client) == client)
    })
}

fn step_of(write: Decision) -> Option<WriteStep> {
    write.is_write.then_some(WriteStep { client: write.client, n: write.request.n })
}

fn deliveries(run: &Run, write: WriteStep) -> impl Iterator<Item = Entry> {
    notes(run).filter(move |entry| entry.decision().and_then(step_of) == Some(write))
}

/// Returns a write's status. Whether it was late or harmful is for the monitors to say.
fn status(run: &Run, write: WriteStep) -> WriteStatus {
    let is_late =
        |record| run.report.history.writes.iter().any(|it| it.record == record && it.late);
    let statuses = deliveries(run, write).filter_map(|entry| {
        Some(match entry.decision()?.outcome {
            Outcome::Rejected => WriteStatus::Rejected,
            Outcome::Deduplicated => WriteStatus::Deduplicated,
            Outcome::Accepted
                if run.report.harm(entry.record).is_some()
                    || run.report.is_intrusion(entry.record) =>
            {
                WriteStatus::Harmful
            }
            Outcome::Accepted if is_late(entry.record) => WriteStatus::Late,
            Outcome::Accepted => WriteStatus::InTime,
        })
    });
    statuses.max().unwrap_or(WriteStatus::Missing)
}

fn differs_by(consequence: Consequence, run: &Run, rerun: &Run) -> Option<bool> {
    let does_harm = |run: &Run| run.report.verdict == Verdict::Harmful;
    let arrival = |run, write| deliveries(run, write).next().map(|entry| entry.at);
    let landings = |run, write| {
        deliveries(run, write)
            .filter_map(|it| it.decision())
            .filter(|it| it.outcome == Outcome::Accepted)
            .count()
    };
    Some(match consequence {
        Consequence::CausedHarm(id) => has_finding(&run.report, id) && !does_harm(rerun),
        Consequence::PreventedHarm(id) => has_finding(&rerun.report, id) && !does_harm(run),
        Consequence::OtherHarm => {
            let harms = |run: &Run| {
                let findings = run.report.findings.iter().map(|finding| finding.id);
                let writes = notes(run).filter_map(|it| step_of(it.decision()?));
                (
                    BTreeSet::from_iter(findings.filter(|id| id.severity() == Severity::Harm)),
                    BTreeSet::from_iter(writes.map(|it| (it, status(run, it)))),
                )
            };
            does_harm(run) && does_harm(rerun) && harms(run) != harms(rerun)
        }
        Consequence::Write { write, actual, otherwise } => {
            actual != otherwise && status(run, write) == actual && status(rerun, write) == otherwise
        }
        Consequence::Hindrance(id) => has_finding(&run.report, id) && !rerun.report.is_held_up(),
        Consequence::Repeat { write, is_caused: true } => {
            landings(run, write) > landings(rerun, write)
        }
        Consequence::Repeat { write, is_caused: false } => {
            landings(run, write) < landings(rerun, write)
        }
        Consequence::Timing { write, by, is_later: true } => {
            arrival(run, write)? == arrival(rerun, write)? + by
        }
        Consequence::Timing { write, by, is_later: false } => {
            arrival(run, write)? + by == arrival(rerun, write)?
        }
        Consequence::PreventedHindrance => !run.report.is_held_up() && rerun.report.is_held_up(),
        Consequence::CausedOverlap => {
            !run.report.overlaps.is_empty() && rerun.report.overlaps.is_empty()
        }
        Consequence::Nothing => {
            let fate = |run, write| (status(run, write), arrival(run, write), landings(run, write));
            let mut writes =
                notes(run).chain(notes(rerun)).filter_map(|it| step_of(it.decision()?));
            run.report.verdict == rerun.report.verdict
                && writes.all(|write| fate(run, write) == fate(rerun, write))
        }
    })
}

fn is_proven(cause: &Cause, scenario: &Scenario, run: &Run) -> Option<bool> {
    match cause.proof.as_ref()? {
        Proof::Fault => {
            // Without the fault, some finding must be gone, or some write must fare differently.
            let joined = joined_with(run, &cause.path);
            let rerun = rerun_without(scenario, &Vec::from_iter(&joined))?.report;
            let fates = |report: &Report| {
                let rows = report.table.rows.iter().map(|row| (row.request, row.status));
                let stops = report.missing_writes.iter().map(|writes| writes.stop);
                (Vec::from_iter(rows), Vec::from_iter(stops))
            };
            let recurs = |finding: &Finding| {
                rerun.findings.iter().any(|it| it.id == finding.id && it.clients == finding.clients)
            };
            Some(!run.report.findings.iter().all(recurs) || fates(&run.report) != fates(&rerun))
        }
        // The tests of waits check the state itself. Here, the fault only has to have happened.
        Proof::Recorded => {
            let rerun = rerun_without(scenario, &[&cause.path])?;
            Some(run.report.is_held_up() && rerun.trace.records != run.trace.records)
        }
        Proof::Setting { finding, client, repair } => {
            let repair = run.repairs.get(*repair)?;
            let size = |scenario: &Scenario| {
                let mut findings = scenario.run().ok()?.report.findings;
                findings.retain(|it| {
                    it.id == *finding && client.is_none_or(|client| it.clients.contains(&client))
                });
                Some((findings.iter().filter_map(|it| it.duration).max(), findings.len()))
            };
            Some(changes(repair, scenario, &cause.path) && size(repair)? < size(scenario)?)
        }
        Proof::Flaw { flaw, write } => has_flaw(run, *flaw, entry(run.trace.get(*write))?),
    }
}

fn has_flaw(run: &Run, flaw: Flaw, write: Entry) -> Option<bool> {
    let decision = write.decision().filter(|decision| decision.is_write)?;
    let sent = run.trace.records.iter().find(|it| sent_name(it) == Some(decision.request))?;
    Some(match flaw {
        Flaw::NoLock => decision.grant.is_none() || decision.lock_denied,
        Flaw::EarlyRelease => {
            let release = Note::BeliefEnded { grant: decision.grant?, reason: BeliefEnd::Released };
            notes(run).any(|it| it.note == release && it.record < sent.number)
        }
        Flaw::EarlyRead => {
            let granted = life_of(run, decision.grant?).next()?.record;
            !reads_before(run, write).any(|read| (granted..sent.number).contains(&read.record))
        }
        Flaw::SameWork { rival } => {
            let mut others =
                notes(run).filter(|it| it.process == write.process).filter_map(|it| it.decision());
            let is_same = |it: Decision| {
                it.value == decision.value || (it.key.is_some() && it.key == decision.key)
            };
            others.any(|it| {
                it.client == rival && it.is_write && it.outcome == Outcome::Accepted && is_same(it)
            })
        }
    })
}
