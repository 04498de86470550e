//! `leaseline explore`: tries other schedules of a scenario.

use std::fmt::Write as _;

use rayon::prelude::*;
use serde::Serialize;
use serde_json::Value;

use crate::Result;
use crate::input::{Input, ScenarioArgs};
use crate::output::Output;
use crate::progress::Progress;
use leaseline::explore::{Clocks, Explorer, Phase};
use leaseline::scenario::parse_duration;
use leaseline::time::Duration;
use leaseline::trace::describe;
use leaseline::{Answer, Conclusion, Options, Scenario};

#[derive(Debug, clap::Args)]
pub(crate) struct Arguments {
    #[command(flatten)]
    input: ScenarioArgs,
    /// The longest pause or delay to try, such as 60s. Defaults to three times the longest TTL, or
    /// more if the scenario has longer durations.
    #[arg(long, value_name = "DURATION", value_parser = parse_duration)]
    within: Option<Duration>,
    /// The number of pauses, delays, losses and crashes to combine.
    #[arg(long, value_name = "1|2", default_value_t = 2, value_parser = clap::value_parser!(u8).range(1..=2))]
    moves: u8,
    /// Also inject faults that reset the token counter. These defeat every fence.
    #[arg(long)]
    token_resets: bool,
    /// Let replica clocks drift by up to 50% and stop during pauses. This defeats every leader
    /// lease.
    #[arg(long)]
    bad_clocks: bool,
    /// Print the result as a JSON object.
    #[arg(long)]
    json: bool,
}

/// The number of records simulated between progress updates: a fraction of a second's work.
const RECORDS_PER_UPDATE: u64 = 1_000_000;

#[derive(Serialize)]
struct ConclusionJson {
    answer: Answer,
    tried: u64,
    moves: u8,
    within_us: u64,
    sentence: String,
    nearest: Option<Scenario>,
    remedies: Vec<RemedyJson>,
}

#[derive(Serialize)]
struct RemedyJson {
    id: &'static str,
    answer: Answer,
    sentence: String,
    patch: Value,
}

pub(crate) fn explore(arguments: &Arguments) -> Result<Output> {
    let input = arguments.input.load()?;
    let scenario = &input.document.scenario;
    let options = Options {
        max_duration: arguments.within,
        moves: arguments.moves,
        resets_tokens: arguments.token_resets,
        clocks: arguments.bad_clocks.then_some(Clocks::BAD),
        ..Options::default()
    };
    let conclusion = explore_in_parallel(&input, scenario, options)?;
    Ok(if arguments.json {
        Output::json(&to_json(scenario, &conclusion))
    } else {
        Output::text(describe::plain(&to_text(&conclusion)))
    })
}

/// Returns the same result as [`Scenario::explore`], but uses all cores and reports progress.
pub(crate) fn explore_in_parallel(
    input: &Input<'_>,
    scenario: &Scenario,
    options: Options,
) -> Result<Conclusion> {
    let mut explorer = Explorer::new(scenario, options).map_err(|errors| input.invalid(&errors))?;
    for (label, end) in
        [("Trying other schedules", Phase::Remedies), ("Trying remedies", Phase::Done)]
    {
        let progress = Progress::new(label);
        while explorer.phase() < end {
            explorer.step_with(|tasks| {
                // Tasks vary widely in cost, so rayon must not batch them.
                tasks.par_iter_mut().with_max_len(1).for_each(|task| {
                    while !task.is_done() {
                        let before = task.schedules();
                        task.step(RECORDS_PER_UPDATE);
                        progress.add(task.schedules() - before);
                    }
                });
            });
        }
    }
    Ok(explorer.conclusion())
}

fn to_json(scenario: &Scenario, conclusion: &Conclusion) -> ConclusionJson {
    let remedies = conclusion.remedies.iter().map(|remedy| RemedyJson {
        id: remedy.id,
        answer: remedy.answer,
        sentence: format!("{}. {}", remedy.title, describe::plain(&remedy.sentence)),
        patch: remedy.patch(scenario),
    });
    ConclusionJson {
        answer: conclusion.answer,
        tried: conclusion.coverage.schedules,
        moves: conclusion.coverage.moves,
        within_us: conclusion.coverage.bounds.max_duration.micros(),
        sentence: describe::plain(&conclusion.sentence),
        nearest: conclusion.counterexample.clone(),
        remedies: remedies.collect(),
    }
}

fn to_text(conclusion: &Conclusion) -> String {
    let remedies = &conclusion.remedies;
    let mut text = format!("{}: {}\n", conclusion.answer.title(), conclusion.sentence);
    let _ = writeln!(text, "\nWhat was tried");
    for line in conclusion.coverage.lines() {
        let _ = writeln!(text, "  {line}");
    }
    if !remedies.is_empty() {
        let _ = writeln!(text, "\nWhat would prevent it?");
    }
    for remedy in remedies {
        let _ = writeln!(text, "  {:<9}  {}", remedy.answer.title(), remedy.title);
        let _ = writeln!(text, "  {:<9}  {}", "", remedy.sentence);
    }
    if conclusion.counterexample.is_some() {
        let _ = writeln!(text, "\nUse --json to get the closest harmful schedule as a scenario.");
    }
    text
}
