//! Checks the causes of a run and the effects of its faults.
//!
//! A check returns `None` if its evidence is missing, which counts as false.

use std::collections::BTreeSet;

use leaseline::report::evidence::{Consequence, Flaw, Proof, WriteStatus};
use leaseline::report::{Cause, CauseKind, FaultEvent};
use leaseline::run::Contrast;
use leaseline::scenario::print;
use leaseline::sim::protocol::{BeliefEnd, Decision, Note, Outcome};
use leaseline::trace::WriteStep;
use leaseline::{Run, Scenario, Severity, Verdict};

use super::records::{Entry, entry, life_of, notes, sent_name};
use crate::fixtures::{has_finding, parse};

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
    for fault in &run.report.faults {
        let impact = run.fault_impact(scenario, &fault.path);
        // The raw records of a Raft group's own register are no decisions of a resource.
        let has_register = run.plan.run_info.group.as_ref().is_some_and(|it| !it.writes_externally);
        if let Some(consequence) = impact.and_then(|it| it.consequence).filter(|_| !has_register) {
            let rerun = without(scenario, &[&fault.path]).and_then(|changed| changed.run().ok());
            require(
                rerun.and_then(|rerun| differs_by(consequence, run, &rerun)),
                format!("{}: {consequence:?}", fault.path),
            )?;
        }
        require(is_blamed_rightly(fault, scenario, run), format!("“{}”", run.report.headline))?;
    }
    run.report.causes.iter().try_for_each(|cause| {
        require(is_proven(cause, scenario, run), format!("{}: “{cause}”", cause.path))
    })
}

/// Returns whether the headline either does not give `fault` as its reason, or has the right to.
fn is_blamed_rightly(fault: &FaultEvent, scenario: &Scenario, run: &Run) -> Option<bool> {
    let Some(blame) = run.report.blame.as_ref().filter(|blame| blame.path == fault.path) else {
        return Some(true);
    };
    let claims = &run.report.claims;
    let claim = if blame.is_about_wait { claims.last() } else { claims.first() }?;
    let reports_it = |removed: &[&str]| {
        Some(without(scenario, removed)?.run().ok()?.report.claims.contains(claim))
    };
    let paths = run.report.faults.iter().map(|other| other.path.as_str());
    let others: Vec<_> = paths.filter(|path| *path != fault.path).collect();

    let item = print(scenario).pointer(&pointer(&fault.path))?.clone();
    let crashed = item["crash"]["process"].as_str();
    let is_ordinary = (fault.path.starts_with("clients") && fault.path.contains("pauses"))
        || scenario.clients.iter().any(|client| Some(client.name.as_str()) == crashed)
        || !item["partition"].is_null();
    let must_suffice = is_ordinary || run.report.verdict == Verdict::Degraded;
    Some(!reports_it(&[&fault.path])? && (!must_suffice || reports_it(&others)?))
}

fn pointer(path: &str) -> String {
    format!("/{}", path.replace(['.', '['], "/").replace(']', ""))
}

/// Returns whether the two sides of `contrast` differ in what `scenario` has at `path`.
fn differs_in(contrast: &Contrast, scenario: &Scenario, path: &str) -> Option<bool> {
    let [file, with, without] = [scenario, &contrast.with, &contrast.without].map(print);
    let pointer = pointer(path);
    if !path.ends_with(']') {
        let differs = |pointer: &str| with.pointer(pointer) != without.pointer(pointer);
        // A limit that the job exceeded is lifted by a lease setting instead.
        let is_lifted = |limit, key| {
            let name = scenario.service.setting_name(limit).unwrap_or(limit);
            let mut clients = 0..scenario.clients.len();
            (path.ends_with(limit) || path.ends_with(name))
                && clients.any(|client| differs(&format!("/clients/{client}/lease/{key}")))
        };
        return Some(
            differs(&pointer)
                || is_lifted("ttl", "renew_every")
                || is_lifted("idle_timeout", "renew_every")
                || is_lifted("work_limit", "work_limit"),
        );
    }

    // Other items may be missing from both sides, so this one need not be at its index.
    let item = file.pointer(&pointer)?;
    let (list, _) = pointer.rsplit_once('/')?;
    let count = |side: &serde_json::Value| {
        let items = side.pointer(list).and_then(|it| it.as_array());
        items.into_iter().flatten().filter(|other| *other == item).count()
    };
    Some(count(&without) < count(&with))
}

/// Removes the list items at paths such as `clients[0].pauses[1]`.
fn without(scenario: &Scenario, paths: &[&str]) -> Option<Scenario> {
    let mut file = print(scenario);
    // Removing an item at once would renumber the others.
    for path in paths {
        *file.pointer_mut(&pointer(path))? = serde_json::Value::Null;
    }
    for path in paths {
        let pointer = pointer(path);
        let (list, _) = pointer.rsplit_once('/')?;
        file.pointer_mut(list)?.as_array_mut()?.retain(|item| !item.is_null());
    }
    Some(parse(&file))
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
            Outcome::Accepted if run.report.harm(entry.record).is_some() => WriteStatus::Harmful,
            Outcome::Accepted if is_late(entry.record) => WriteStatus::Late,
            Outcome::Accepted => WriteStatus::InTime,
        })
    });
    statuses.max().unwrap_or(WriteStatus::Missing)
}

fn differs_by(consequence: Consequence, run: &Run, rerun: &Run) -> Option<bool> {
    let does_harm = |run: &Run| run.report.verdict == Verdict::Violated;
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
        Consequence::Hindrance(id) => {
            has_finding(&run.report, id) && rerun.report.verdict == Verdict::Safe
        }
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
        Consequence::OtherVerdict(verdict) => {
            rerun.report.verdict == verdict && run.report.verdict != verdict
        }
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
        Proof::Claim { claim, contrast } => {
            let contrast = run.contrasts.get(*contrast)?;
            let reports_it =
                |scenario: &Scenario| Some(scenario.run().ok()?.report.claims.contains(claim));
            Some(
                differs_in(contrast, scenario, &cause.path)?
                    && reports_it(scenario)?
                    && reports_it(&contrast.with)?
                    && !reports_it(&contrast.without)?,
            )
        }
        Proof::Rerun { finding, client, contrast } => {
            let contrast = run.contrasts.get(*contrast)?;
            let Contrast { with, without } = contrast;
            let size = |scenario: &Scenario| {
                let mut findings = scenario.run().ok()?.report.findings;
                findings.retain(|it| {
                    it.id == *finding && client.is_none_or(|client| it.clients.contains(&client))
                });
                Some((findings.iter().filter_map(|it| it.duration).max(), findings.len()))
            };
            // A setting must matter in the user's own run. A fault may be one of several that suffice.
            let is_relevant = cause.kind == CauseKind::Fault || with == scenario;
            Some(
                is_relevant
                    && differs_in(contrast, scenario, &cause.path)?
                    && size(without)? < size(with)?,
            )
        }
        Proof::Flaw { flaw, write } => has_flaw(run, *flaw, entry(run.trace.get(*write))?),
    }
}

fn has_flaw(run: &Run, flaw: Flaw, write: Entry) -> Option<bool> {
    let decision = write.decision().filter(|decision| decision.is_write)?;
    let sent = run.trace.records.iter().find(|it| sent_name(it) == Some(decision.request))?;
    Some(match flaw {
        Flaw::NoLock => decision.grant.is_none(),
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
