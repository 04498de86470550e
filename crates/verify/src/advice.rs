//! Shorthands for tests of design changes.

use leaseline_analysis::explore::{Budget, Options};
use leaseline_design::assessment::{Detail, Fix, assess};
use leaseline_engine::Scenario;

/// A budget without any search. It is enough to rate a change by the guarantee analysis and by a
/// run without faults.
pub const NO_SEARCH: Budget = Budget { singles: 0, pairs: 0, shards: 1 };

/// Returns every change that the report on a scenario simulates, best first.
///
/// # Panics
///
/// Panics if the scenario is invalid.
pub fn changes(scenario: &Scenario, budget: Budget) -> Vec<Fix> {
    let options = Options::default().with_moves(1).with_budget(budget);
    let report = assess(scenario, options, Detail::Brief).expect("the scenario is valid");
    report.advice.expect("a finished report has advice").changes().cloned().collect()
}
