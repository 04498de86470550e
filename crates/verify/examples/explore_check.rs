//! Checks `leaseline explore` against a brute-force search of every gallery scenario. The search
//! tries every pause, crash, delay, drop and duplicate on a 100 ms grid and within a microsecond of
//! each event, plus a million random pairs of these changes.
//!
//! Usage: `./dev explore-check [SCENARIO [SAMPLE_SIZE]]`. A full run takes hours. `SAMPLE_SIZE`
//! limits the search to a random sample of single changes and pairs.

use leaseline::analysis::explore::{Budget, Options};
use leaseline::course::gallery::gallery;
use leaseline::scenario::{Document, Errors, Scenario};
use leaseline::sim::time::Duration;
use leaseline_verify::brute_force::{BruteForce, ChangeSpace, Grid, MutablePlan, without_faults};
use leaseline_verify::fixtures::{Version, versions};

/// The number of random pairs to try, both with and without the scenario's own faults.
const PAIRS: usize = 500_000;
/// The grid is coarsened until it has at most this many changes.
const MAX_SINGLE_CHANGES: usize = 3_000_000;
/// The number of trace records that the explorer may simulate per phase.
const BUDGET: u64 = 50_000_000;

fn main() -> Result<(), Errors> {
    let mut arguments = std::env::args().skip(1);
    let name_filter = arguments.next().filter(|name| name != "all");
    let sample_size = arguments.next().and_then(|n| n.parse().ok());

    let mut failure_count = 0;
    for entry in gallery() {
        if name_filter.as_ref().is_some_and(|name| name != entry.name) {
            continue;
        }
        let document = Document::parse(entry.json)?;
        for Version { variant, scenario, .. } in versions(&document) {
            let result = compare(scenario, sample_size)?;
            failure_count += usize::from(result.starts_with("FAILED"));
            println!("{} {variant}: {result}", entry.name);
        }
    }
    println!("{failure_count} failed");
    std::process::exit(i32::from(failure_count > 0));
}

/// Compares the explorer with the brute-force search. Returns a line that starts with "ok" or
/// "FAILED".
fn compare(scenario: &Scenario, sample_size: Option<usize>) -> Result<String, Errors> {
    let budget = Budget { singles: BUDGET, pairs: BUDGET, shards: 1 };
    let conclusion = scenario.explore(Options::default().with_budget(budget))?;
    let title = conclusion.answer.title();

    let mut search = BruteForce::default();
    if let Some(counterexample) = &conclusion.counterexample {
        let is_violated =
            search.violates_safety(&mut MutablePlan::new(counterexample, Duration::ZERO), &[]);
        let status = if is_violated { "ok" } else { "FAILED: the counterexample has no violation" };
        return Ok(format!("{status}, {title}: {}", conclusion.sentence));
    }

    // The explorer found no harm, so the brute-force search must not find any either.
    let mut grid = Grid {
        step: Duration::from_millis(100),
        max_duration: conclusion.coverage.bounds.max_duration,
    };
    let mut rng = fastrand::Rng::with_seed(1);
    for base in [without_faults(scenario), scenario.clone()] {
        while ChangeSpace::new(&base, &grid).count() > MAX_SINGLE_CHANGES {
            grid.step = grid.step.times(2);
        }
        let changes = ChangeSpace::new(&base, &grid);
        let mut plan = MutablePlan::new(&base, grid.max_duration);

        for index in 0..sample_size.unwrap_or(changes.count()) {
            let index = if sample_size.is_some() { rng.usize(..changes.count()) } else { index };
            let change = [changes.get(index)];
            if search.violates_safety(&mut plan, &change) {
                return Ok(format!("FAILED, {title}, but found a violation: {change:?}"));
            }
        }

        for _ in 0..sample_size.unwrap_or(PAIRS) {
            let mut random_change = || changes.get(rng.usize(..changes.count()));
            let pair = [random_change(), random_change()];
            if search.violates_safety(&mut plan, &pair) {
                return Ok(format!("FAILED, {title}, but found a violation: {pair:?}"));
            }
        }
    }
    Ok(format!(
        "ok, {title}: no violation in {} brute-force runs on a {} grid",
        search.run_count, grid.step
    ))
}
