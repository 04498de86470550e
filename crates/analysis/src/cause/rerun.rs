//! Reruns variations of a scenario within a budget.

use leaseline_engine::check::{Monitors, RawFinding};
use leaseline_engine::run::{Plan, Run, Simulator, compile};
use leaseline_engine::scenario::Scenario;
use leaseline_engine::verdict::FindingId;

/// The maximum number of reruns in one budget.
const MAX_RERUNS: usize = 48;
/// The number of records and compiled steps after which no further rerun starts. The page finds
/// causes on every frame of a drag, so this budget is a few milliseconds of work.
const MAX_WORK: usize = 60_000;

/// The reruns for one run. A rerun has no result if its scenario is invalid or too large.
pub(super) struct Reruns {
    simulator: Simulator,
    monitors: Monitors,
    /// The number of reruns so far.
    count: usize,
    /// The work so far, in the units of [`MAX_WORK`].
    work: usize,
    /// Whether the budget ran out, or a rerun reached the record limit.
    pub(super) has_reached_limit: bool,
}

impl Reruns {
    /// Starts a budget. The original `run` counts against it, so that a huge run is not rerun.
    pub(super) fn new(run: &Run) -> Self {
        Self {
            simulator: Simulator::default(),
            monitors: Monitors::default(),
            has_reached_limit: false,
            count: 0,
            work: run.trace.records.len(),
        }
    }

    /// Returns a scenario's findings. This stores no trace, so it is the cheapest kind of rerun.
    pub(super) fn findings(&mut self, scenario: &Scenario) -> Option<&[RawFinding]> {
        let plan = self.plan(scenario)?;
        self.monitors.reset(&plan.run_info, &plan.config());
        self.work += self.simulator.run(&plan, &mut self.monitors) as usize;
        self.monitors.finish();
        let findings = self.monitors.findings();
        let is_truncated = findings.iter().any(|it| it.id == FindingId::RunTruncated);
        self.has_reached_limit |= is_truncated;
        (!is_truncated).then_some(findings)
    }

    /// Returns a scenario's whole run.
    pub(super) fn run(&mut self, scenario: &Scenario) -> Option<Run> {
        let run = self.plan(scenario)?.run();
        // The trace and the report cost about as much again as the simulation.
        self.work += 2 * run.simulated_records as usize;
        self.has_reached_limit |= run.report.history.is_truncated;
        (!run.report.history.is_truncated).then_some(run)
    }

    /// Compiles a scenario, if the budget allows another rerun.
    fn plan(&mut self, scenario: &Scenario) -> Option<Plan> {
        if self.count == MAX_RERUNS || self.work > MAX_WORK {
            self.has_reached_limit = true;
            return None;
        }
        self.count += 1;
        let plan = compile(scenario).ok()?.plan;
        self.work += plan.clients.iter().map(|client| client.program.len()).sum::<usize>();
        Some(plan)
    }
}
