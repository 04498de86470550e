//! `leaseline explore`: tries other schedules of a scenario.

use std::fmt::Write as _;
use std::sync::Mutex;

use serde_json::{Value, json};

use crate::parallel::in_parallel;
use crate::progress::Progress;
use crate::{BadInput, Output, input};
use leaseline::explore::{Bounds, Clocks, Conclusion, Exploration, Tested, sort_remedies};
use leaseline::scenario::{Errors, Scenario, parse_duration, print};
use leaseline::time::Duration;
use leaseline::trace::words;

#[derive(Debug, clap::Args)]
pub(crate) struct Arguments {
    /// A name of the gallery, a file, a link, or - for standard input.
    scenario: String,
    /// Explore this variant of it.
    #[arg(long, value_name = "NAME")]
    variant: Option<String>,
    /// Try pauses and delays up to this length, such as 60s. Without it: three times the longest
    /// TTL, or longer where the scenario names a longer time.
    #[arg(long, value_name = "LENGTH", value_parser = parse_duration)]
    within: Option<Duration>,
    /// How many pauses, delays, losses and crashes to try together.
    #[arg(long, value_name = "1|2", default_value_t = 2, value_parser = clap::value_parser!(u8).range(1..=2))]
    moves: u8,
    /// Let the lock service forget its fencing tokens, too. That breaks every fence.
    #[arg(long)]
    token_resets: bool,
    /// Let the clocks of a group's replicas gain up to 50 % on one another, and stand still in a
    /// pause. That breaks every lease of a leader.
    #[arg(long)]
    bad_clocks: bool,
    /// Print the result as a JSON object.
    #[arg(long)]
    json: bool,
}

/// How many records the runs may have together: a few seconds on an ordinary machine. Not a time,
/// so that every machine gives the same answer.
const BUDGET: u64 = 200_000_000;
/// The work is always divided like this, on however many processors.
const PARTS: usize = 16;
/// How many records are run between two reports of progress: a fraction of a second's work.
const SLICE: u64 = 1_000_000;

pub(crate) fn explore(arguments: &Arguments) -> Result<Output, BadInput> {
    let name = arguments.scenario.as_str();
    let document = input::variant(name, input::document(name)?, arguments.variant.as_deref())?;
    let wrong = |errors| input::bad_input(name, &errors);
    let usual = Bounds::usual(&document.scenario).map_err(wrong)?;
    let bounds = Bounds {
        longest: arguments.within.unwrap_or(usual.longest),
        moves: arguments.moves,
        resets_tokens: arguments.token_resets,
        clocks: if arguments.bad_clocks { Clocks::BAD } else { usual.clocks },
    };
    let mut exploration = explored(&document.scenario, bounds).map_err(wrong)?;
    let conclusion = exploration.conclusion();
    let remedies = remedies(&mut exploration);
    let result = if arguments.json {
        format!("{:#}\n", as_json(&conclusion, &remedies))
    } else {
        words::plain(&as_text(&conclusion, &remedies))
    };
    Ok(Output { result, ..Output::default() })
}

/// Explores a scenario on all processors: everything, or as much as the budget allows.
pub(crate) fn explored(scenario: &Scenario, bounds: Bounds) -> Result<Exploration, Errors> {
    let progress = Progress::new("Trying other schedules");
    let mut exploration = Exploration::new(scenario, bounds)?;
    go_on(&mut exploration, BUDGET, &progress, Exploration::single_moves);
    let Some(parts) = exploration.split(PARTS) else { return Ok(exploration) };
    let parts: Vec<_> = parts.into_iter().map(Mutex::new).collect();
    in_parallel(&parts, |part| {
        let mut part = part.lock().unwrap_or_else(|held| held.into_inner());
        go_on(&mut part, BUDGET / PARTS as u64, &progress, Exploration::step);
    });
    let parts = parts.into_iter();
    exploration.join(parts.map(|part| part.into_inner().unwrap_or_else(|held| held.into_inner())));
    Ok(exploration)
}

/// Goes on exploring until everything was tried or so many records were run.
fn go_on(
    exploration: &mut Exploration,
    budget: u64,
    progress: &Progress,
    step: fn(&mut Exploration, u64) -> bool,
) {
    let mut known = exploration.tried().schedules;
    for _ in 0..budget.div_ceil(SLICE) {
        let goes_on = step(exploration, SLICE);
        let now = exploration.tried().schedules;
        progress.add(now - known);
        known = now;
        if !goes_on {
            return;
        }
    }
}

fn remedies(exploration: &mut Exploration) -> Vec<Tested> {
    let progress = Progress::new("Trying what would prevent it");
    let trials: Vec<_> = exploration.remedies().into_iter().map(Mutex::new).collect();
    let results = in_parallel(&trials, |trial| {
        let mut trial = trial.lock().unwrap_or_else(|held| held.into_inner());
        let exploration = trial.exploration();
        go_on(exploration, BUDGET / 4, &progress, Exploration::single_moves);
        // As far as the scenario itself would be, so that both get the same answer.
        go_on(exploration, BUDGET, &progress, Exploration::step);
        for _ in 0..BUDGET.div_ceil(SLICE) {
            if !trial.step_with_readers(SLICE) {
                break;
            }
        }
        trial.result()
    });
    let mut tested: Vec<Tested> = results.into_iter().flatten().collect();
    sort_remedies(&mut tested);
    tested
}

fn as_json(conclusion: &Conclusion, remedies: &[Tested]) -> Value {
    let remedies = remedies.iter().map(|it| {
        json!({
            "id": it.id,
            "answer": it.answer.word(),
            "sentence": format!("{}. {}", it.title, words::plain(&it.sentence)),
            "patch": it.patch,
        })
    });
    json!({
        "answer": conclusion.answer.word(),
        "tried": conclusion.tried.schedules,
        "moves": conclusion.tried.moves,
        "within_us": conclusion.tried.bounds.longest.micros(),
        "sentence": words::plain(&conclusion.sentence),
        "nearest": conclusion.nearest.as_ref().map(print),
        "remedies": remedies.collect::<Vec<_>>(),
    })
}

fn as_text(conclusion: &Conclusion, remedies: &[Tested]) -> String {
    let mut text = format!("{}: {}\n", conclusion.answer.title(), conclusion.sentence);
    let _ = writeln!(text, "\nWhat was tried");
    for line in conclusion.tried.lines() {
        let _ = writeln!(text, "  {line}");
    }
    if !remedies.is_empty() {
        let _ = writeln!(text, "\nWhat would prevent it?");
    }
    for remedy in remedies {
        let _ = writeln!(text, "  {:<9}  {}", remedy.answer.title(), remedy.title);
        let _ = writeln!(text, "  {:<9}  {}", "", remedy.sentence);
    }
    if conclusion.nearest.is_some() {
        let _ = writeln!(text, "\nWith --json, the nearest harm is a scenario that you can open.");
    }
    text
}
