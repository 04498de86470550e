//! Drives an exploration through its phases.
//!
//! The work is divided into [`SearchTask`]s that can stop and resume, so the page can run them in
//! short slices and the command line can run them on several threads. Work is measured in simulated
//! trace *records*. The [parent module](super) describes the searches themselves.

use crate::explore::answer::assumption::TestedAssumption;
use crate::explore::answer::conclusion::Conclusion;
use crate::explore::schedule::design::design_of;
use crate::explore::schedule::options::Options;
use crate::explore::search::fuzzer::Fuzzer;
use crate::explore::search::race::Races;
use crate::explore::search::systematic::Search;
use crate::explore::search::task::SearchTask;
use leaseline_engine::scenario::{Errors, Scenario};
use leaseline_engine::verdict::Rating;

/// The number of records per step when nothing needs to happen between steps.
const STEP_RECORDS: u64 = 1_000_000;

/// A resumable exploration. Its result does not depend on how the work is sliced or distributed.
#[derive(Debug)]
pub struct Explorer {
    options: Options,
    phase: Phase,
    /// The scenario, until the search for an attack on it has started or turned out not to apply.
    target: Option<Scenario>,
    /// Whether the conclusion has an attack, rather than the smallest harmful fault.
    wants_attack: bool,
    /// The search around the scenario's own pauses and faults, which the design leaves out.
    attack_search: Option<Search>,
    /// The races and the single moves. The results of the other searches are merged into it.
    pub(crate) search: Search,
    /// The searches for pairs of moves, while they run. Each takes a share of the pairs.
    shards: Vec<Search>,
    /// The random search, which runs if the other searches leave the answer open.
    fuzzer: Option<Fuzzer>,
    /// The search for a counterexample to each assumption of a protected design.
    assumption_races: Vec<Races>,
}

/// The phases of an exploration, in order. Phases that do not apply are skipped.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Phase {
    /// Searching for harm. The rating is final once this phase has ended.
    Search,
    /// Breaking each assumption of a protected design to find a counterexample.
    Assumptions,
    /// Finished, or out of budget.
    Done,
}

impl Explorer {
    /// Runs the rest of the exploration.
    pub(crate) fn finish(mut self) -> Conclusion {
        while self.step(STEP_RECORDS) {}
        self.conclusion()
    }

    /// Starts rating a scenario's design.
    ///
    /// # Errors
    ///
    /// Returns the validation errors of an invalid scenario.
    pub fn new(scenario: &Scenario, options: Options) -> Result<Self, Errors> {
        // The design may be valid although one of the faults is not.
        options.bounds(scenario)?;
        let design = design_of(scenario);
        let mut search = Search::new(&design, options.bounds(&design)?, options.budget)?;
        search.shorten_cross_check();
        search.witness(scenario);
        Ok(Self {
            options,
            phase: Phase::Search,
            target: (design != *scenario).then(|| scenario.clone()),
            wants_attack: false,
            attack_search: None,
            search,
            shards: Vec::new(),
            fuzzer: None,
            assumption_races: Vec::new(),
        })
    }

    /// Looks for the harmful run closest to the scenario's own, instead of the smallest harmful
    /// fault. The rating is the same.
    #[must_use]
    pub fn with_attack(mut self) -> Self {
        self.wants_attack = true;
        if self.target.is_some() {
            self.search.stop_at_first_harm();
        }
        self
    }

    /// Simulates about `records` more records on this thread. Returns whether work remains.
    pub fn step(&mut self, records: u64) -> bool {
        // `step_with` never passes an empty list.
        self.step_with(|tasks| tasks[0].step(records))
    }

    /// Passes the current phase's unfinished tasks, if any, to `execute`, which may advance them in
    /// any order or in parallel. Returns whether work remains.
    pub fn step_with(&mut self, execute: impl FnOnce(&mut [&mut dyn SearchTask])) -> bool {
        let mut tasks = self.unfinished_tasks();
        if !tasks.is_empty() {
            execute(&mut tasks);
        }
        while self.phase != Phase::Done && self.unfinished_tasks().is_empty() {
            self.start_next_tasks();
        }
        self.phase != Phase::Done
    }

    /// Returns the current phase.
    pub fn phase(&self) -> Phase {
        self.phase
    }

    /// Returns the number of the scenario's schedules checked so far.
    pub fn schedules(&self) -> u64 {
        let pairs: u64 = self.shards.iter().map(SearchTask::schedules).sum();
        self.search.schedules() + pairs + self.fuzzer.as_ref().map_or(0, SearchTask::schedules)
    }

    /// Returns the rating, once the rest of the search can only confirm it.
    pub fn rating(&self) -> Option<Rating> {
        let rating = self.search.rating();
        let is_known =
            rating == Rating::Unprotected || self.search.is_proven() || self.phase > Phase::Search;
        is_known.then_some(rating)
    }

    /// Returns the results so far. Two-move schedules count only after the search has ended.
    pub fn conclusion(&self) -> Conclusion {
        let mut conclusion = self.search.conclusion();
        self.add_counterexamples(&mut conclusion.assumes);
        if self.wants_attack && self.phase > Phase::Search {
            let nearest = self.attack_search.as_ref().and_then(Search::attack);
            conclusion.attack = nearest.or_else(|| self.search.attack());
        }
        conclusion
    }

    /// Returns whether some client's writes never take effect, even without a fault.
    pub fn drops_writes(&self) -> bool {
        self.search.dropped_writes().is_some()
    }

    /// Returns a sentence about clients that never get the lock, although nobody crashes.
    pub fn starvation(&self) -> Option<String> {
        self.search.starvation()
    }

    /// Adds the counterexamples found so far to the descriptions of the design's assumptions.
    fn add_counterexamples(&self, assumes: &mut [TestedAssumption]) {
        // The three lists are in the same order, but the races may not have started yet.
        let searched = self.search.guarantee.assumptions.iter().zip(&self.assumption_races);
        for (tested, (assumption, races)) in assumes.iter_mut().zip(searched) {
            *tested = self.search.describe_assumption(assumption, Some(races));
        }
    }

    fn unfinished_tasks(&mut self) -> Vec<&mut dyn SearchTask> {
        let searches =
            [&mut self.search].into_iter().chain(&mut self.shards).chain(&mut self.attack_search);
        searches
            .map(|search| search as &mut dyn SearchTask)
            .chain(self.fuzzer.iter_mut().map(|fuzzer| fuzzer as &mut dyn SearchTask))
            .chain(self.assumption_races.iter_mut().map(|races| races as &mut dyn SearchTask))
            .filter(|task| !task.is_done())
            .collect()
    }

    /// Moves on after every task has finished.
    fn start_next_tasks(&mut self) {
        if self.phase != Phase::Search {
            self.illustrate_assumptions();
            self.phase = Phase::Done;
        } else if self.attack_search.is_some() || !(self.continue_search() || self.start_attack()) {
            if !self.wants_attack {
                self.search.find_shortest();
            }
            for search in [&mut self.search].into_iter().chain(&mut self.attack_search) {
                let nearest = search.stats.nearest.as_ref();
                search.illustration = nearest.map(|it| search.illustrate(it, None));
            }
            self.start_assumption_races();
            self.phase = Phase::Assumptions;
        }
    }

    /// Merges the results of the search that has just ended, and starts the next one: pairs after
    /// single moves, then random schedules. Returns `false` if no search is left.
    fn continue_search(&mut self) -> bool {
        let Options { moves, budget, .. } = self.options;
        if let Some(fuzzer) = self.fuzzer.take() {
            // The random schedules have ended.
            self.search.merge_samples(fuzzer);
            return false;
        }

        if self.shards.is_empty() {
            // The single moves have ended. Their depth is 1 unless the budget ran out.
            let stats = &self.search.stats;
            let singles_were_harmless = stats.depth == 1 && stats.harmful == 0;
            if moves > 1 && singles_were_harmless {
                self.shards = self.search.shards(budget);
                return true;
            }
        } else {
            // The pairs have ended.
            self.search.merge(std::mem::take(&mut self.shards));
        }

        self.fuzzer = self.search.fuzzer(budget);
        self.fuzzer.is_some()
    }

    /// Starts the search for an attack, if a harmless run needs one. Returns whether it has started.
    fn start_attack(&mut self) -> bool {
        let is_needed = self.wants_attack
            && self.search.stats.nearest.is_some()
            && self.search.incident.is_none();
        self.attack_search = self.target.take().filter(|_| is_needed).and_then(|scenario| {
            Search::new(&scenario, self.options.bounds(&scenario).ok()?, self.options.budget).ok()
        });
        self.attack_search.is_some()
    }

    fn illustrate_assumptions(&mut self) {
        let assumptions = &self.search.guarantee.assumptions;
        for (assumption, races) in assumptions.iter().zip(&mut self.assumption_races) {
            if let Some(example) = &mut races.counterexample {
                *example = self.search.illustrate(example, Some(assumption.breach));
            }
        }
    }

    fn start_assumption_races(&mut self) {
        if self.search.data_rating() == Rating::Protected {
            let assumptions = self.search.guarantee.assumptions.iter();
            self.assumption_races = assumptions
                .map(|assumption| self.search.races_breaking(assumption, self.options.budget))
                .collect();
        }
    }
}
