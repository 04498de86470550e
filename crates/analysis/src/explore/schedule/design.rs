//! The design of a scenario, as opposed to its own pauses and faults.

use std::collections::BTreeSet;

use crate::explore::schedule::injector::Injector;
use crate::explore::schedule::lineup::without_faults;
use crate::guarantee::{Gap, Guarantee};
use leaseline_engine::scenario::{Fault, Scenario};
use leaseline_engine::sim::protocol::{Note, Outcome};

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
    let Ok(injector) = Injector::new(scenario.clone()) else { return 0 };
    let report = injector.plan.run().report;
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
pub(crate) fn has_only_gaps(scenario: &Scenario, allowed: &[Gap]) -> bool {
    analyze(scenario).is_some_and(|it| it.gaps().all(|(_, gap)| allowed.contains(&gap)))
}

pub(crate) fn analyze(scenario: &Scenario) -> Option<Guarantee> {
    Guarantee::of(scenario).ok()
}
