//! Compares what `leaseline explore` says with a slow search, on the whole gallery: every pause,
//! crash, delay, loss and doubling on a grid of 100 ms and a microsecond around each event, and a
//! million random pairs of them.
//!
//! `./dev explore-check` runs it with optimization. It takes hours; a name runs one scenario, and a
//! number after it so many changes of each kind, drawn at random.

use leaseline_verify::slow_search;

use leaseline::explore::{Budget, Options};
use leaseline::scenario::{Document, Errors, Scenario, gallery};
use leaseline::time::Duration;
use slow_search::{Changeable, Changes, Grid, Slow, undisturbed};

/// Around the design without a disturbance, and as many around the run shown.
const PAIRS: usize = 500_000;
/// How many single changes are tried. Where a lease lasts for hours, the grid is coarser, and the result says so.
const MOST: usize = 3_000_000;
/// How many records the fast search may use for one scenario.
const BUDGET: u64 = 50_000_000;

fn main() -> Result<(), Errors> {
    let mut arguments = std::env::args().skip(1);
    let only = arguments.next();
    let sample = arguments.next().and_then(|n| n.parse().ok());
    let mut n_wrong = 0;
    for entry in gallery()
        .iter()
        .filter(|it| only.as_deref().is_none_or(|name| name == it.name || name == "all"))
    {
        let document = Document::parse(entry.json)?;
        let variants = document.variants.iter().map(|it| (it.name.as_str(), &it.scenario));
        for (variant, scenario) in [("", &document.scenario)].into_iter().chain(variants) {
            let result = compare(scenario, sample)?;
            n_wrong += usize::from(result.starts_with("WRONG"));
            println!("{} {variant}: {result}", entry.name);
        }
    }
    println!("{n_wrong} wrong");
    std::process::exit(i32::from(n_wrong > 0));
}

fn compare(scenario: &Scenario, sample: Option<usize>) -> Result<String, Errors> {
    let budget = Budget { singles: BUDGET, pairs: BUDGET, shards: 1 };
    let conclusion = scenario.explore(Options { budget, remedies: false, ..Options::default() })?;
    let title = conclusion.answer.title();
    let mut slow = Slow::default();
    if let Some(nearest) = &conclusion.counterexample {
        let harm = slow.does_harm(&mut Changeable::new(nearest, Duration::ZERO), &[]);
        let word = if harm { "right" } else { "WRONG: its nearest schedule does no harm" };
        return Ok(format!("{word}, {title}: {}", conclusion.sentence));
    }
    let mut grid =
        Grid { step: Duration::from_millis(100), longest: conclusion.coverage.bounds.longest };
    let mut rng = fastrand::Rng::with_seed(1);
    for base in [undisturbed(scenario), scenario.clone()] {
        while Changes::new(&base, &grid).count() > MOST {
            grid.step = grid.step.times(2);
        }
        let changes = Changes::new(&base, &grid);
        let mut base = Changeable::new(&base, grid.longest);
        for place in 0..sample.unwrap_or(changes.count()) {
            let place = if sample.is_some() { rng.usize(..changes.count()) } else { place };
            let change = [changes.get(place)];
            if slow.does_harm(&mut base, &change) {
                return Ok(format!("WRONG, {title}, but this does harm: {change:?}"));
            }
        }
        for _ in 0..sample.unwrap_or(PAIRS) {
            let pair = [0, 1].map(|_| changes.get(rng.usize(..changes.count())));
            if slow.does_harm(&mut base, &pair) {
                return Ok(format!("WRONG, {title}, but this does harm: {pair:?}"));
            }
        }
    }
    Ok(format!(
        "right, {title}: {} slow runs on a grid of {} do no harm either",
        slow.n_runs, grid.step
    ))
}
