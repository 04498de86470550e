//! Checks `leaseline explore` against a brute-force search of every gallery scenario. The search
//! tries every pause, crash, delay, drop and duplicate on a 100 ms grid and within a microsecond of
//! each event, plus a million random pairs of these changes.
//!
//! Usage: `./dev explore-check [SCENARIO [SAMPLE_SIZE]]`. A full run takes hours. `SAMPLE_SIZE`
//! limits the search to a random sample of single changes and pairs. `SCENARIO` may be `all`.

use fastrand::Rng;
use leaseline_analysis::Analyze as _;
use leaseline_analysis::explore::{Budget, Options};
use leaseline_course::gallery::gallery;
use leaseline_engine::scenario::{Document, Errors, Scenario};
use leaseline_engine::sim::time::Duration;
use leaseline_verify::brute_force::{
    BruteForce, Change, ChangeSpace, Grid, MutablePlan, without_faults,
};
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
            let Comparison { agrees, details } = compare(scenario, sample_size)?;
            failure_count += usize::from(!agrees);
            let status = if agrees { "ok" } else { "FAILED" };
            println!("{} {variant}: {status}{details}", entry.name);
        }
    }
    println!("{failure_count} failed");
    std::process::exit(i32::from(failure_count > 0));
}

/// The result of comparing the explorer with the brute-force search.
struct Comparison {
    agrees: bool,
    /// The text that follows "ok" or "FAILED" in the output.
    details: String,
}

fn compare(scenario: &Scenario, sample_size: Option<usize>) -> Result<Comparison, Errors> {
    let budget = Budget { singles: BUDGET, pairs: BUDGET, shards: 1 };
    let conclusion = scenario.explore(Options::default().with_budget(budget))?;
    let title = conclusion.rating.title();

    // If the explorer found harm, its counterexample must show that harm without further changes.
    let mut search = BruteForce::default();
    if let Some(counterexample) = &conclusion.counterexample {
        let mut plan = MutablePlan::new(counterexample, Duration::ZERO);
        let agrees = search.violates_safety(&mut plan, &[]);
        let complaint = if agrees { "" } else { ": the counterexample has no violation" };
        let details = format!("{complaint}, {title}: {}", conclusion.sentence);
        return Ok(Comparison { agrees, details });
    }

    // The explorer found no harm, so the brute-force search must not find any either.
    let mut grid = Grid {
        step: Duration::from_millis(100),
        max_duration: conclusion.coverage.bounds.max_duration,
    };
    let mut rng = Rng::with_seed(1);
    for base in [without_faults(scenario), scenario.clone()] {
        while ChangeSpace::new(&base, &grid).count() > MAX_SINGLE_CHANGES {
            grid.step = grid.step.times(2);
        }
        if let Some(changes) = find_violation(&mut search, &mut rng, &base, &grid, sample_size) {
            let details = format!(", {title}, but found a violation: {changes:?}");
            return Ok(Comparison { agrees: false, details });
        }
    }

    let details = format!(
        ", {title}: no violation in {} brute-force runs on a {} grid",
        search.run_count, grid.step
    );
    Ok(Comparison { agrees: true, details })
}

/// Tries single changes and then random pairs, and returns the first that violates safety.
fn find_violation(
    search: &mut BruteForce,
    rng: &mut Rng,
    scenario: &Scenario,
    grid: &Grid,
    sample_size: Option<usize>,
) -> Option<Vec<Change>> {
    let changes = ChangeSpace::new(scenario, grid);
    let mut plan = MutablePlan::new(scenario, grid.max_duration);
    let mut random_change = || changes.get(rng.usize(..changes.count()));

    for index in 0..sample_size.unwrap_or(changes.count()) {
        let change = if sample_size.is_some() { random_change() } else { changes.get(index) };
        if search.violates_safety(&mut plan, &[change]) {
            return Some(vec![change]);
        }
    }

    for _ in 0..sample_size.unwrap_or(PAIRS) {
        let pair = [random_change(), random_change()];
        if search.violates_safety(&mut plan, &pair) {
            return Some(pair.into());
        }
    }
    None
}
