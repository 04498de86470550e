//! What the search tells whoever changes a design: where it is weak, and whether a change helps.

use std::collections::BTreeSet;

use crate::explore::harness::Harness;
use crate::explore::progress::find_blocked;
use crate::explore::search::{Baseline, Search};
use crate::explore::{Conclusion, Explorer, Options, SearchTask, without_faults};
use crate::guarantee::{Gap, Guarantee, store_caveat};
use leaseline_engine::scenario::{Fault, Scenario};
use leaseline_engine::sim::protocol::{Note, Outcome};
use leaseline_engine::sim::time::Duration;
use leaseline_engine::trace::describe::capitalized;

/// Returns the scenario to search in order to rate its design.
///
/// That is the scenario without its own faults, unless those contradict an assumption that would
/// otherwise protect it. A user who enters such a fault says that it can happen. The pauses and crashes
/// of clients count only if the run does harm, so that moving one changes nothing else.
pub fn design_of(scenario: &Scenario) -> Scenario {
    let mut design = without_faults(scenario);
    design.clocks_mut().for_each(|clock| clock.steps.clear());
    let depends_on_faults = design != *scenario && is_covered(&design) && !is_covered(scenario);
    if !depends_on_faults {
        return design;
    }
    let mut design = scenario.clone();
    if !scenario.does_harm() {
        design.clients.iter_mut().for_each(|client| client.pauses.clear());
        design.faults.retain(|fault| match fault {
            Fault::Crash { process, .. } | Fault::Shutdown { process, .. } => {
                scenario.clients.iter().all(|client| client.name != *process)
            }
            _ => true,
        });
    }
    design
}

/// Returns the number of writes that succeed without harm when every client has time to finish.
pub fn finished_work(scenario: &Scenario) -> usize {
    let Ok(harness) = Harness::new(scenario.clone()) else { return 0 };
    let report = harness.plan.run().report;
    let writes = report.history.writes.iter();
    let good = writes
        .filter(|write| write.outcome != Outcome::Rejected && report.harm(write.record).is_none());
    // A queue's workers all run the same job.
    let has_own_job = !scenario.service.is_job_queue();
    let distinct: BTreeSet<_> =
        good.map(|write| (has_own_job.then_some(write.client), write.n)).collect();
    // A client that finds its work done has finished too, like one whose write is deduplicated.
    let notes = report.history.clients.iter().flat_map(|client| &client.notes);
    let unneeded = notes.filter(|it| has_own_job && matches!(it.note, Note::WriteNotNeeded { .. }));
    distinct.len() + unneeded.count()
}

/// Returns whether the scenario is valid and the guarantee analysis covers it.
pub fn is_covered(scenario: &Scenario) -> bool {
    analyze(scenario).is_some_and(|guarantee| guarantee.is_covered())
}

/// Like [`is_covered`], but allows for jobs across resources that can stay half done.
pub fn covers_each_resource(scenario: &Scenario) -> bool {
    has_only_gaps(scenario, &[])
}

/// Returns whether the scenario is valid and its accesses have no gaps other than those `allowed`.
fn has_only_gaps(scenario: &Scenario, allowed: &[Gap]) -> bool {
    analyze(scenario).is_some_and(|it| it.gaps().all(|(_, gap)| allowed.contains(&gap)))
}

fn analyze(scenario: &Scenario) -> Option<Guarantee> {
    Guarantee::of(scenario).ok()
}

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
