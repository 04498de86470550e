//! Asks Leaseline for the schedule that a behavior replays on real servers.
//!
//! A *schedule* is a design with the pauses and faults that show its worst case. Leaseline's
//! schedules are exact to the microsecond, so this module adds enough slack for real processes to
//! produce the same order of events.

use std::collections::BTreeMap;

use anyhow::{Context as _, Result, bail};
use leaseline_analysis::Analyze as _;
use leaseline_analysis::explore::Options;
use leaseline_design::assessment::{Detail, assess};
use leaseline_design::availability::{AvailabilityMetric, Design};
use leaseline_engine::run::compile;
use leaseline_engine::scenario::{Action, Fault, PauseStart, Step};
use leaseline_engine::sim::protocol::Note;
use leaseline_engine::sim::time::{Duration, Instant};
use leaseline_engine::trace::RecordKind;
use leaseline_engine::{Document, Run, Scenario};
use leaseline_verify::conformance::{Behavior, Replay};
use serde_json::{Value, json};

/// The margin by which one event must precede another for real processes to keep their order.
const SLACK: Duration = Duration::from_millis(250);

/// Returns the scenario to run, and the title with `{remedy}`, `{predicted}` and `{measured}`
/// filled in. A behavior without `replay` runs its scenario as it is.
pub fn scenario_and_title(behavior: &Behavior) -> Result<(Value, String)> {
    let mut design = json!({ "leaseline": 1 });
    for (key, value) in behavior.scenario.as_object().into_iter().flatten() {
        design[key] = value.clone();
    }
    let title = behavior.title.clone();
    let Some(replay) = behavior.replay else { return Ok((design, title)) };

    let design = Document::from_value(design)?.scenario;
    let clients = compile(&design)?.plan.clients;
    let jitter =
        clients.iter().map(|client| client.lease.retry.retry_jitter).max().unwrap_or_default();
    let tolerance = behavior.within.0;
    // A successor can be late twice: in seeing the last renewal, and in taking over.
    let margin = tolerance + jitter.times(2);

    let (mut scenario, title) = match replay {
        Replay::Counterexample => (adapt_pauses(counterexample(&design)?, margin)?, title),
        Replay::Remedy => {
            let report = assess(&counterexample(&design)?, Options::default(), Detail::Brief)?;
            let protective = report.advice.unwrap_or_default().protects.into_iter().next();
            let remedy = protective.context("there is no remedy")?;
            (adapt_pauses(remedy.scenario, margin)?, title.replace("{remedy}", &remedy.title))
        }
        Replay::Failover => {
            let figure = Design::of(&design)?.figure(AvailabilityMetric::Failover);
            let title = title.replace("{predicted}", &figure.text());
            let mut schedule = figure.schedule.context("the failover time has no schedule")?;
            let crashes_at = adapt_failover(&mut schedule, jitter)?;
            // The time is not known yet, so leave a placeholder that `render_title` fills in.
            let measured = format!("{{successor.acquire#1 after {crashes_at}}}");
            (schedule, title.replace("{measured}", &measured))
        }
    };

    // Remove the old end first, so that the programs can finish.
    scenario.until = None;
    let extra = if replay == Replay::Failover { margin } else { tolerance };
    scenario.until = Some(end_of_last_program(&scenario)? + extra + SLACK);
    Ok((serde_json::to_value(scenario)?, title))
}

fn counterexample(design: &Scenario) -> Result<Scenario> {
    design.explore(Options::default())?.counterexample.context("the search found no harm")
}

/// Makes the pauses of a counterexample hit real processes at the same point in their programs.
fn adapt_pauses(mut scenario: Scenario, margin: Duration) -> Result<Scenario> {
    // Find out when each step ends if nothing is paused.
    let mut unpaused = scenario.clone();
    for client in &mut unpaused.clients {
        client.pauses.clear();
    }
    let run = unpaused.run()?;

    for (index, client) in scenario.clients.iter_mut().enumerate() {
        let step_ends = step_ends(&run, index);
        for pause in &mut client.pauses {
            // The search returns the shortest harmful pause for one seed.
            pause.duration += margin;

            // Real requests take longer, so pin a pause near the end of a step to that step.
            let PauseStart::At(at) = pause.start else { continue };
            let distance = |end: &StepEnd| end.at.since(at).max(at.since(end.at));
            if let Some(nearest) = step_ends.iter().min_by_key(|end| distance(end))
                && distance(nearest) < SLACK
            {
                pause.start = PauseStart::After(nearest.step_name.clone());
            }
        }
    }
    Ok(scenario)
}

/// The end of a step of a program.
struct StepEnd {
    at: Instant,
    /// The name by which a pause refers to the step, such as `write#2`.
    step_name: String,
}

/// Returns the ends of a client's steps. A step ends when the next one starts.
fn step_ends(run: &Run, client: usize) -> Vec<StepEnd> {
    let steps = &run.plan.run_info.steps[client];
    let mut ends = Vec::new();
    for record in run.trace.records.iter().filter(|record| record.process.index() == client) {
        if let RecordKind::Note { note: Note::StepStarted { step: next, .. }, .. } = record.kind
            && let finished @ [.., last] = &steps[..next.index()]
        {
            // `last` is the step that has just ended.
            let number = finished.iter().filter(|step| step.kind == last.kind).count();
            ends.push(StepEnd { at: record.at, step_name: format!("{}#{number}", last.kind) });
        }
    }
    ends
}

/// Makes a failover schedule executable by a real library. Returns the time of the crash.
fn adapt_failover(schedule: &mut Scenario, jitter: Duration) -> Result<Instant> {
    let ([holder, successor], [Fault::Crash { at, .. }]) =
        (&mut schedule.clients[..], &mut schedule.faults[..])
    else {
        bail!("expected a holder, a successor and a crash");
    };

    // The crash must follow the holder's last request.
    *at += SLACK;
    // The successor starts `SLACK` earlier, so that its attempt is early, but it must still start
    // well after the holder.
    let earliest = holder.starts.unwrap_or_default() + SLACK.times(2);
    successor.starts = successor.starts.map(|starts| starts.max(earliest + SLACK) - SLACK);

    let acquire = Action::Acquire { retry_every: None, give_up_after: None };
    // A finished program keeps its lock, so a single step is enough.
    for client in [holder, &mut *successor] {
        client.steps = vec![Step { label: None, action: acquire.clone() }];
    }
    // The schedule spells out the successor's worst random delays, but a library draws its own.
    if jitter > Duration::ZERO {
        successor.lease.retry_jitter = None;
    }
    Ok(*at)
}

/// Returns the time at which the last client finishes or exits in the model.
fn end_of_last_program(scenario: &Scenario) -> Result<Instant> {
    // A program that has ended can still exit later, when it detects a loss. Keep the first end.
    let mut first_ends = BTreeMap::new();
    for record in scenario.run()?.trace.records {
        if let RecordKind::Note { note: Note::ProgramEnded | Note::Exited { .. }, .. } = record.kind
        {
            first_ends.entry(record.process.index()).or_insert(record.at);
        }
    }
    first_ends.into_values().max().context("no program ends")
}
