//! `leaseline explore`: decides whether a design is protected, and whether work continues.

use std::fmt::Write as _;
use std::io::ErrorKind;

use rayon::prelude::*;
use serde::Serialize;
use serde_json::Value;

use crate::input::ScenarioArgs;
use crate::output::Output;
use crate::progress::Progress;
use crate::{Error, Result, availability};
use leaseline::availability::{Availability, Design, Metric};
use leaseline::explore::{Budget, Clocks, Explorer, Phase, RemedyKind};
use leaseline::property::Verdict;
use leaseline::scenario::{Keyword as _, parse_duration};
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
    /// Search much longer for a harmful schedule. Whether a design is protected does not depend on
    /// the length of the search.
    #[arg(long)]
    thorough: bool,
    /// Print a scenario that shows what happens if the assumption with this id does not hold,
    /// or the schedule behind an availability figure, such as failover.
    #[arg(long, value_name = "ID", conflicts_with = "json")]
    why: Option<String>,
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
    assumes: Vec<AssumptionJson>,
    availability: Value,
}

#[derive(Serialize)]
struct AssumptionJson {
    id: &'static str,
    sentence: String,
    simulated: bool,
    consequence: Option<String>,
    counterexample: Option<Scenario>,
}

#[derive(Serialize)]
struct RemedyJson {
    id: &'static str,
    kind: &'static str,
    answer: Answer,
    sentence: String,
    availability: String,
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
        budget: if arguments.thorough { Budget::THOROUGH } else { Budget::QUICK },
        safeguards: false,
        ..Options::default()
    };
    let mut output = Output::default();
    let run = input.run(scenario)?;
    output.warn(input.name, &run.warnings);
    let design = Design::of(scenario).map_err(|errors| input.invalid(&errors))?;
    if let Some(metric) = arguments.why.as_deref().and_then(Metric::from_keyword) {
        let figure = design.figure(metric);
        let missing = || input.error(format!("there is no schedule to show. {}", figure.sentence));
        let schedule = figure.schedule.as_ref().ok_or_else(missing)?;
        return Ok(Output { stderr: output.stderr, ..Output::json(schedule) });
    }
    let mut explorer = Explorer::new(scenario, options).map_err(|errors| input.invalid(&errors))?;
    if let Some(id) = &arguments.why {
        let conclusion = finish_phase(&mut explorer, Phase::Assumptions);
        let example = counterexample(&conclusion, id).map_err(|message| input.error(message))?;
        return Ok(Output { stderr: output.stderr, ..Output::json(example) });
    }
    let conclusion = finish_phase(&mut explorer, Phase::Search);
    let needs_remedies =
        conclusion.answer != Answer::Protected || run.report.verdict == Verdict::Degraded;
    if arguments.json {
        let last_phase = if needs_remedies { Phase::Remedies } else { Phase::Assumptions };
        let json = to_json(scenario, &finish_phase(&mut explorer, last_phase), &design.measure());
        return Ok(Output { stderr: output.stderr, ..Output::json(&json) });
    }
    output.stdout = describe::plain(&answer_text(&conclusion, &design.measure()));
    if !needs_remedies {
        return Ok(output);
    }
    // The remedies take most of the time, so the answer does not wait for them.
    match output.print() {
        Ok(()) => {}
        Err(error) if error.kind() == ErrorKind::BrokenPipe => return Ok(Output::default()),
        Err(error) => return Err(Error(format!("leaseline: cannot write: {error}"))),
    }
    let conclusion = finish_phase(&mut explorer, Phase::Remedies);
    Ok(Output::text(describe::plain(&remedies_text(&conclusion))))
}

/// Advances the explorer to the end of `last_phase`, using all cores and reporting progress.
pub(crate) fn finish_phase(explorer: &mut Explorer, last_phase: Phase) -> Conclusion {
    for (phase, label) in [
        (Phase::Search, "Trying other schedules"),
        (Phase::Assumptions, "Testing the assumptions"),
        (Phase::Remedies, "Trying remedies"),
    ] {
        let progress = Progress::new(label);
        while explorer.phase() == phase && phase <= last_phase {
            explorer.step_with(|tasks| {
                // Tasks vary widely in cost, so rayon must not batch them.
                tasks.par_iter_mut().with_max_len(1).for_each(|task| {
                    while !task.is_done() {
                        let before = task.schedules();
                        task.step(RECORDS_PER_UPDATE);
                        progress.add(task.schedules().saturating_sub(before));
                    }
                });
            });
        }
    }
    explorer.conclusion()
}

/// Returns the scenario that breaks the assumption `id`, or an error message.
fn counterexample<'a>(conclusion: &'a Conclusion, id: &str) -> Result<&'a Scenario, String> {
    let ids: Vec<_> = conclusion.assumes.iter().map(|assumed| assumed.id).collect();
    let mut matching = conclusion.assumes.iter().filter(|assumed| assumed.id == id);
    matching.find_map(|assumed| assumed.counterexample.as_ref()).ok_or_else(|| {
        let figures = Metric::keywords().join(", ");
        if conclusion.assumes.iter().any(|assumed| assumed.id == id && !assumed.is_simulated) {
            format!("there is no counterexample for {id:?}, because it is not simulated")
        } else if ids.contains(&id) {
            format!("the search found no counterexample for {id:?}; try --thorough")
        } else if ids.is_empty() {
            format!(
                "the answer is {} and rests on no assumptions; --why also accepts {figures}",
                conclusion.answer.title()
            )
        } else {
            format!("--why must be one of {}, {figures} (found {id:?})", ids.join(", "))
        }
    })
}

fn to_json(scenario: &Scenario, conclusion: &Conclusion, figures: &Availability) -> ConclusionJson {
    let remedies = conclusion.remedies.iter().map(|remedy| RemedyJson {
        id: remedy.id,
        kind: remedy.kind.keyword(),
        answer: remedy.answer,
        sentence: format!("{}. {}", remedy.title, describe::plain(&remedy.sentence)),
        availability: describe::plain(&remedy.availability),
        patch: remedy.patch(scenario),
    });
    let assumes = conclusion.assumes.iter().map(|assumed| AssumptionJson {
        id: assumed.id,
        sentence: describe::plain(&assumed.sentence),
        simulated: assumed.is_simulated,
        consequence: assumed.consequence.as_deref().map(describe::plain),
        counterexample: assumed.counterexample.clone(),
    });
    ConclusionJson {
        answer: conclusion.answer,
        tried: conclusion.coverage.schedules,
        moves: conclusion.coverage.moves,
        within_us: conclusion.coverage.bounds.max_duration.micros(),
        sentence: describe::plain(&conclusion.sentence),
        nearest: conclusion.counterexample.clone(),
        remedies: remedies.collect(),
        assumes: assumes.collect(),
        availability: availability::to_json(figures),
    }
}

fn answer_text(conclusion: &Conclusion, figures: &Availability) -> String {
    let mut text = format!("{}: {}\n", conclusion.answer.title(), conclusion.sentence);
    if !conclusion.assumes.is_empty() {
        let _ = writeln!(text, "\nAssumes that");
        for assumed in &conclusion.assumes {
            let (sentence, id) = (&assumed.sentence, assumed.id);
            let _ = if assumed.is_simulated {
                writeln!(text, "  {sentence} (--why {id})")
            } else {
                writeln!(text, "  {sentence} ({id}, not simulated)")
            };
        }
    }
    let _ = writeln!(text, "\nWhat was tried");
    for line in conclusion.coverage.lines() {
        let _ = writeln!(text, "  {line}");
    }
    if conclusion.answer == Answer::NotKnown {
        let _ = writeln!(text, "  Use --thorough or --within to search further.");
    }
    text + &availability::text(figures)
}

fn remedies_text(conclusion: &Conclusion) -> String {
    let mut text = String::new();
    let mut has_outage = false;
    for remedies in conclusion.remedies.chunk_by(|left, right| left.kind == right.kind) {
        let heading = match remedies[0].kind {
            RemedyKind::Availability => "What would prevent the outage?",
            _ if has_outage => "What would protect the data?",
            _ => "What would prevent it?",
        };
        has_outage |= remedies[0].kind == RemedyKind::Availability;
        let _ = writeln!(text, "\n{heading}");
        for remedy in remedies {
            let _ = writeln!(text, "  {:<9}  {}", remedy.answer.title(), remedy.title);
            let _ = writeln!(text, "  {:<9}  {}", "", remedy.sentence);
            let _ = writeln!(text, "  {:<9}  {}", "", remedy.availability);
        }
    }
    if conclusion.counterexample.is_some() {
        let _ = writeln!(text, "\nUse --json to get the closest harmful schedule as a scenario.");
    }
    text
}
