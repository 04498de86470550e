//! Asks Leaseline for the schedule that a behavior replays on real servers.

use anyhow::{Context as _, Result, bail};
use leaseline::analysis::assessment::Detail;
use leaseline::analysis::availability::{AvailabilityMetric, Design};
use leaseline::analysis::explore::Rating;
use leaseline::run::compile;
use leaseline::scenario::{Action, Fault, PauseStart, Step};
use leaseline::sim::protocol::Note;
use leaseline::sim::time::{Duration, Instant};
use leaseline::trace::RecordKind;
use leaseline::{Document, Options, Run, Scenario};
use leaseline_verify::conformance::{Behavior, Replay};
use serde_json::{Value, json};

/// The margin by which one event must precede another for real processes to keep their order.
const SLACK: Duration = Duration::from_millis(250);

/// Returns the scenario to run, and the title with `{remedy}`, `{predicted}` and `{measured}`
/// filled in.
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
    // A successor can be late twice: in seeing the last renewal, and in taking over.
    let margin = behavior.within.0 + jitter.times(2);
    let (mut scenario, title) = match replay {
        Replay::Counterexample => (adapt_pauses(counterexample(&design)?, margin)?, title),
        Replay::Remedy => {
            let report = counterexample(&design)?.assess(Options::default(), Detail::Brief)?;
            let fixes = report.advice.unwrap_or_default().fixes;
            let protective = fixes.into_iter().find(|fix| fix.rating == Rating::Protected);
            let remedy = protective.context("there is no remedy")?;
            (adapt_pauses(remedy.scenario, margin)?, title.replace("{remedy}", &remedy.title))
        }
        Replay::Failover => {
            let figure = Design::of(&design)?.figure(AvailabilityMetric::Failover);
            let title = title.replace("{predicted}", &figure.text());
            let mut schedule = figure.schedule.context("the failover time has no schedule")?;
            let crashes_at = adapt_failover(&mut schedule, jitter)?;
            let measured = format!("{{successor.acquire#1 after {crashes_at}}}");
            (schedule, title.replace("{measured}", &measured))
        }
    };
    scenario.until = None;
    let extra = if replay == Replay::Failover { margin } else { behavior.within.0 };
    scenario.until = Some(end_of_last_program(&scenario)? + extra + SLACK);
    Ok((serde_json::to_value(scenario)?, title))
}

fn counterexample(design: &Scenario) -> Result<Scenario> {
    design.explore(Options::default())?.counterexample.context("the search found no harm")
}

/// Makes the pauses of a counterexample hit real processes at the same point in their programs.
fn adapt_pauses(mut scenario: Scenario, margin: Duration) -> Result<Scenario> {
    let mut unpaused = scenario.clone();
    unpaused.clients.iter_mut().for_each(|client| client.pauses.clear());
    let Run { plan, trace, .. } = unpaused.run()?;
    for (index, client) in scenario.clients.iter_mut().enumerate() {
        let records = trace.records.iter().filter(|record| record.process.index() == index);
        let boundaries = records.filter_map(|record| match record.kind {
            RecordKind::Note { note: Note::StepStarted { step, .. }, .. } if step.index() > 0 => {
                Some((record.at, &plan.run_info.steps[index][..step.index()]))
            }
            _ => None,
        });
        for pause in &mut client.pauses {
            // The search returns the shortest harmful pause for one seed.
            pause.duration += margin;
            // Real requests take longer, so pin a pause near the end of a step to that step.
            let PauseStart::At(at) = pause.start else { continue };
            let distance = |end: Instant| end.since(at).max(at.since(end));
            if let Some((end, done @ [.., last])) =
                boundaries.clone().min_by_key(|(end, _)| distance(*end))
                && distance(end) < SLACK
            {
                let count = done.iter().filter(|step| step.kind == last.kind).count();
                pause.start = PauseStart::After(format!("{}#{count}", last.kind));
            }
        }
    }
    Ok(scenario)
}

/// Makes a failover schedule executable by a real library. Returns the time of the crash.
fn adapt_failover(schedule: &mut Scenario, jitter: Duration) -> Result<Instant> {
    let ([holder, successor], [Fault::Crash { at, .. }]) =
        (&mut schedule.clients[..], &mut schedule.faults[..])
    else {
        bail!("expected a holder, a successor and a crash");
    };
    // The crash must follow the holder's last request, and the successor's attempt must be early.
    *at += SLACK;
    let earliest = holder.starts.unwrap_or_default() + SLACK.times(2);
    successor.starts = successor.starts.map(|starts| starts.max(earliest + SLACK) - SLACK);
    let acquire = Action::Acquire { retry_every: None, give_up_after: None };
    // A finished program keeps its lock. The successor's schedule spells out the worst random
    // delays, but a library draws its own.
    for client in [holder, &mut *successor] {
        client.steps = vec![Step { label: None, action: acquire.clone() }];
    }
    if jitter > Duration::ZERO {
        successor.lease.retry_jitter = None;
    }
    Ok(*at)
}

fn end_of_last_program(scenario: &Scenario) -> Result<Instant> {
    let records = scenario.run()?.trace.records;
    let is_end = |note| matches!(note, Note::ProgramEnded | Note::Exited { .. });
    let mut clients = Vec::new();
    // A program that has ended can still exit later, when it detects a loss.
    let ends = records.iter().filter(|record| {
        let is_first = matches!(record.kind, RecordKind::Note { note, .. } if is_end(note))
            && !clients.contains(&record.process);
        clients.extend(is_first.then_some(record.process));
        is_first
    });
    ends.map(|record| record.at).max().context("no program ends")
}
