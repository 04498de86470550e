//! What the search tells whoever changes a design: where it is weak, and whether a change helps.

use crate::explore::answer::conclusion::Conclusion;
use crate::explore::answer::explorer::Explorer;
use crate::explore::execute::counterexample::Baseline;
use crate::explore::schedule::design::{design_of, has_only_gaps};
use crate::explore::schedule::options::Options;
use crate::explore::search::liveness::find_blocked;
use crate::explore::search::systematic::Search;
use crate::explore::search::task::SearchTask;
use crate::guarantee::{Gap, store_caveat};
use leaseline_engine::scenario::Scenario;
use leaseline_engine::sim::time::Duration;
use leaseline_engine::trace::describe::capitalized;

impl Explorer {
    /// Returns the longest TTL, or `None` if leases never expire.
    pub fn ttl(&self) -> Option<Duration> {
        self.search.original().plan.ttl
    }

    /// Returns whether some client makes no progress, although nobody crashes.
    pub fn is_blocked_without_faults(&self) -> bool {
        // The search does not look for blocked clients if the scenario does harm. Check for them
        // here, because a token check that blocks them would still block them after a remedy.
        let checks_tokens = self
            .search
            .original()
            .plan
            .resources
            .iter()
            .flat_map(|resource| resource.checks.as_slice())
            .any(|check| check.compares_tokens());
        let blocked = match &self.search.blocked {
            None if checks_tokens => find_blocked(self.search.original()),
            blocked => blocked.clone(),
        };
        blocked.is_some_and(|blocked| blocked.after_crash_of.is_none())
    }

    /// Returns the index of each resource: the harmed one, the uncovered ones, then the others.
    pub fn resources_by_urgency(&self) -> Vec<usize> {
        let harmed = self.search.harmed_resource();
        let has_gap = |index| {
            self.search.guarantee.gaps().any(|(access, _)| access.resource.index() == index)
        };
        // The extra index stands for a Raft group's register, or for a design without resources.
        let mut resources: Vec<_> = (0..=self.search.original().scenario.resources.len()).collect();
        // `false` sorts before `true`.
        resources.sort_by_key(|&index| (harmed != Some(index), !has_gap(index)));
        resources
    }
}

/// The search for harm in a changed design. It stops at the first counterexample.
#[derive(Debug)]
pub struct Trial {
    search: Search,
}

/// The fate of the writes in a run without faults.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Writes {
    /// Every client that gets its turn has a write accepted, or no client writes.
    Succeed,
    /// Some client gets its turn, but has no write accepted.
    SomeFail,
    /// No client has a write accepted.
    AllFail,
}

impl Trial {
    /// Starts a trial, or returns `None` if the changed scenario is invalid.
    pub fn new(changed: &Scenario, options: Options) -> Option<Self> {
        let design = design_of(changed);
        let bounds = options.bounds(&design).ok()?;
        // Without a gap that a run could show, the search is only a cross-check.
        let budget = if has_only_gaps(&design, &[Gap::OffsetUncommitted]) {
            options.budget.divided_by(10)
        } else {
            options.budget
        };
        let mut search = Search::new(&design, bounds, budget).ok()?;
        search.witness(changed);
        search.stop_at_first_harm();
        Some(Self { search })
    }

    /// Returns the rating of the changed design.
    pub fn conclusion(&self) -> Conclusion {
        self.search.conclusion()
    }

    /// Names the harmful fault that the trial has found, if any.
    pub fn weakness(&self) -> Option<String> {
        self.search.weakness()
    }

    /// Returns a warning if the data would live in a store that can lose it.
    pub fn store_caveat(&self) -> Option<String> {
        let clause = store_caveat(&self.search.original().plan, &self.search.guarantee.accesses)?;
        Some(format!("{}.", capitalized(clause)))
    }

    /// Returns whether some client never gets the lock, although nobody crashes.
    pub fn starves(&self) -> bool {
        self.search.starvation().is_some()
    }

    /// Returns what happens to the writes of the changed design in a run without faults.
    pub fn writes(&self) -> Writes {
        let run = self.search.baseline_run(Baseline::FaultFree);
        let has_lock_service = self.search.original().scenario.group.is_none();
        if has_lock_service && self.search.guarantee.has_writes() && !run.has_accepted_write {
            Writes::AllFail
        } else if run.starved.failed_writers().is_empty() {
            Writes::Succeed
        } else {
            Writes::SomeFail
        }
    }
}

impl SearchTask for Trial {
    fn step(&mut self, records: u64) {
        self.search.step(records);
        if self.search.is_done() {
            self.search.find_shortest();
        }
    }

    fn is_done(&self) -> bool {
        self.search.is_done()
    }

    fn schedules(&self) -> u64 {
        self.search.schedules()
    }
}
