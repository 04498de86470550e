//! Limits the work of judging. A lesson can come from any link, and the page judges on its main
//! thread.

use leaseline_engine::run::Run;
use leaseline_engine::scenario::Scenario;

use crate::judge::UnmetGoal;

/// The work that judging may still do, in simulated records.
///
/// Work is counted rather than timed, so that an attempt gets the same result on every computer.
#[derive(Debug)]
pub struct WorkBudget {
    limit: u64,
    spent: u64,
}

/// The number of bytes of a scenario that take as long to edit and compile as one record takes to
/// simulate and check, roughly.
const BYTES_PER_RECORD: usize = 2;

impl WorkBudget {
    /// Returns the budget for judging or attacking one attempt.
    pub const fn task() -> Self {
        Self::new(400_000)
    }

    /// Returns a budget of `limit` records.
    pub const fn new(limit: u64) -> Self {
        Self { limit, spent: 0 }
    }

    /// Returns the work done so far. It can exceed the limit by the cost of one run.
    pub const fn spent(&self) -> u64 {
        self.spent
    }

    /// Returns whether more work was needed than the budget allows.
    pub const fn is_exhausted(&self) -> bool {
        self.spent > self.limit
    }

    /// Accounts for `records` of work, and fails if that exhausts the budget.
    pub(super) fn spend(&mut self, records: u64) -> Result<(), UnmetGoal> {
        self.spent += records;
        if self.is_exhausted() {
            return Err(UnmetGoal::new(
                "This task takes too long to check. It needs shorter runs or fewer goals.",
            ));
        }
        Ok(())
    }

    /// Accounts for editing or compiling a scenario.
    pub(super) fn spend_on(&mut self, scenario: &Scenario) -> Result<(), UnmetGoal> {
        self.spend((scenario.printed_size() / BYTES_PER_RECORD) as u64)
    }

    /// Runs a scenario, unless the budget is exhausted.
    pub(super) fn run(&mut self, scenario: &Scenario) -> Result<Run, UnmetGoal> {
        self.spend_on(scenario)?;
        let run = scenario.run()?;
        let steps = run.plan.clients.iter().map(|client| client.program.len() as u64);
        self.spend(u64::from(run.simulated_records) + steps.sum::<u64>())?;
        Ok(run)
    }
}
