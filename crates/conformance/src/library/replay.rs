//! Asks Leaseline for the schedule that a behavior replays on real servers.

use anyhow::{Context as _, Result};
use leaseline::availability::{Design, Metric};
use leaseline::{Document, Options, Scenario};
use leaseline_verify::conformance::{Behavior, Replay, Time};
use serde_json::{Value, json};

/// Returns the scenario to run, and the title with `{remedy}` or `{predicted}` filled in.
pub fn scenario_and_title(behavior: &Behavior) -> Result<(Value, String)> {
    let mut design = json!({ "leaseline": 1 });
    for (key, value) in behavior.scenario.as_object().into_iter().flatten() {
        design[key] = value.clone();
    }
    let title = behavior.title.clone();
    let Some(replay) = behavior.replay else { return Ok((design, title)) };
    let design = Document::from_value(design)?.scenario;
    let (scenario, title) = match replay {
        Replay::Counterexample => (counterexample(&design)?, title),
        Replay::Remedy => {
            let remedies = counterexample(&design)?.explore(Options::default())?.remedies;
            let remedy = remedies.into_iter().next().context("there is no remedy")?;
            (remedy.scenario, title.replace("{remedy}", &remedy.title))
        }
        Replay::Failover => {
            let figure = Design::of(&design)?.figure(Metric::Failover);
            let title = title.replace("{predicted}", &figure.text());
            (figure.schedule.context("the failover time has no schedule")?, title)
        }
    };
    let until = scenario.run()?.plan.config().until.since(leaseline::time::Instant::ZERO);
    let mut scenario = serde_json::to_value(scenario)?;
    scenario["until"] = json!(Time(until));
    Ok((scenario, title))
}

fn counterexample(design: &Scenario) -> Result<Scenario> {
    design.explore(Options::default())?.counterexample.context("the search found no harm")
}
