//! Drives an exploration through its phases.

use crate::explore::remedy::Trial;
use crate::explore::search::Search;
use crate::explore::{Answer, Bounds, Conclusion, Options, READ_FIRST_ID, Remedy};
use crate::scenario::{Errors, Scenario};

impl Scenario {
    /// Searches the scenario's other schedules for harm, and evaluates remedies if there is any.
    ///
    /// The result is deterministic. With the default options, this can take many seconds.
    ///
    /// # Errors
    ///
    /// Returns the validation errors of an invalid scenario.
    pub fn explore(&self, options: Options) -> Result<Conclusion, Errors> {
        let mut explorer = Explorer::new(self, options)?;
        while explorer.step(1_000_000) {}
        Ok(explorer.conclusion())
    }
}

/// A resumable exploration. Its result does not depend on how the work is sliced or distributed.
#[derive(Debug)]
pub struct Explorer {
    options: Options,
    phase: Phase,
    search: Search,
    shards: Vec<Search>,
    trials: Vec<Trial>,
}

/// The phases of an exploration, in order. Phases that do not apply are skipped.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Phase {
    /// Searching schedules with one move.
    Singles,
    /// Removing each safeguard in turn to see whether the design needs it. Applies only to a
    /// provisional search in which single moves left the design protected.
    Safeguards,
    /// Searching schedules with two moves, because no single move does harm.
    Pairs,
    /// Evaluating remedies for a harmful or blocked design.
    Remedies,
    /// Finished, or out of budget.
    Done,
}

/// A unit of work that is independent of the other tasks in its phase.
pub trait Task: Send {
    /// Simulates about `records` more records. The time taken is roughly proportional.
    fn step(&mut self, records: u64);

    /// Returns whether the task has finished or used up its budget.
    fn is_done(&self) -> bool;

    /// Returns the number of schedules checked so far.
    fn schedules(&self) -> u64;
}

impl Explorer {
    /// Starts exploring a scenario.
    ///
    /// # Errors
    ///
    /// Returns the validation errors of an invalid scenario.
    pub fn new(scenario: &Scenario, options: Options) -> Result<Self, Errors> {
        let bounds = Bounds { moves: 1, ..options.bounds(scenario)? };
        let search = Search::new(scenario, bounds, options.budget)?;
        Ok(Self { options, phase: Phase::Singles, search, shards: Vec::new(), trials: Vec::new() })
    }

    /// Simulates about `records` more records on this thread. Returns whether work remains.
    pub fn step(&mut self, records: u64) -> bool {
        self.step_with(|tasks| tasks[0].step(records))
    }

    /// Passes the current phase's unfinished tasks, if any, to `execute`, which may advance them in
    /// any order or in parallel. Returns whether work remains.
    pub fn step_with(&mut self, execute: impl FnOnce(&mut [&mut dyn Task])) -> bool {
        let mut tasks = self.tasks();
        if !tasks.is_empty() {
            execute(&mut tasks);
        }
        while self.phase != Phase::Done && self.tasks().is_empty() {
            self.next_phase();
        }
        self.phase != Phase::Done
    }

    /// Returns the current phase.
    pub fn phase(&self) -> Phase {
        self.phase
    }

    /// Returns the number of the scenario's schedules checked so far, not counting remedies.
    pub fn schedules(&self) -> u64 {
        self.search.schedules() + self.shards.iter().map(Task::schedules).sum::<u64>()
    }

    /// Returns the results so far. Pairs are included once their phase has ended.
    pub fn conclusion(&self) -> Conclusion {
        let mut conclusion = self.search.conclusion();
        conclusion.remedies.extend(self.trials.iter().filter_map(|trial| trial.result.clone()));
        conclusion.remedies.sort_by_key(Remedy::rank);
        if conclusion.remedies.iter().any(|remedy| remedy.id == READ_FIRST_ID) {
            conclusion.sentence += " That does not hold if clients read before they write.";
        }
        conclusion
    }

    fn tasks(&mut self) -> Vec<&mut dyn Task> {
        let searches = [&mut self.search].into_iter().chain(&mut self.shards);
        let trials = self.trials.iter_mut().map(|trial| trial as &mut dyn Task);
        searches
            .map(|search| search as &mut dyn Task)
            .chain(trials)
            .filter(|task| !task.is_done())
            .collect()
    }

    fn next_phase(&mut self) {
        let Options { moves, remedies, provisional, budget, .. } = self.options;
        let answer = self.search.answer();
        self.phase = match self.phase {
            Phase::Singles => {
                if provisional && answer == Answer::Protected {
                    self.trials = self.search.safeguard_trials(budget);
                }
                Phase::Safeguards
            }
            Phase::Safeguards => {
                if moves > 1 && !provisional {
                    self.search.bounds.moves = 2;
                }
                let is_undecided = if provisional {
                    answer == Answer::Protected
                } else {
                    self.search.stats.depth == 1 && !answer.is_harmful()
                };
                if moves > 1 && is_undecided {
                    self.shards = self.search.shards(budget);
                }
                Phase::Pairs
            }
            Phase::Pairs => {
                self.merge_shards();
                if self.search.answer() != Answer::Protected {
                    // Safeguard trials explain why a design is protected, so they no longer apply.
                    self.trials.clear();
                }
                if remedies {
                    self.trials.extend(self.search.remedy_trials(&self.options));
                }
                Phase::Remedies
            }
            Phase::Remedies | Phase::Done => Phase::Done,
        };
    }

    fn merge_shards(&mut self) {
        let shards = std::mem::take(&mut self.shards);
        let is_conclusive = shards.iter().any(|shard| shard.stats.harmful > 0)
            || shards.iter().all(|shard| shard.stats.depth == 2 && shard.stats.truncated == 0);
        if !shards.is_empty() && (is_conclusive || !self.options.provisional) {
            self.search.merge(shards);
        }
    }
}
