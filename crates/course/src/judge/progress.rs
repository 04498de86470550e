//! Rejects attempts that avoid harm by doing no work.

use leaseline_analysis::explore::without_faults;
use leaseline_engine::run::Run;
use leaseline_engine::scenario::{Scenario, Task};
use leaseline_engine::sim::id::ProcessId;
use leaseline_engine::sim::protocol::{ExitCause, Note, Outcome};
use leaseline_engine::verdict::FindingId;

use crate::judge::{UnmetGoal, WorkBudget};

/// Returns whether a task requires every client to finish its work when nothing goes wrong. By
/// default, it does if the task asks for protection or if its own answer makes progress. It also
/// does if `budget` runs out, so that doing no work never solves a task by accident.
pub fn requires_progress(task: &Task, budget: &mut WorkBudget) -> bool {
    if let Some(is_required) = task.progress {
        return is_required;
    }
    if task.wants_protection() {
        return true;
    }
    let Some(answer) = &task.answer else { return false };
    if budget.is_exhausted() {
        return true;
    }
    // The answer of a later task may not apply until the earlier tasks are solved.
    let solution = answer.apply(&task.original);
    let makes_progress = check(solution.as_ref().unwrap_or(&task.original), budget).is_ok();
    makes_progress || budget.is_exhausted()
}

/// Returns a scenario without its pauses, faults and clock steps.
pub(super) fn without_faults_or_clock_steps(scenario: &Scenario) -> Scenario {
    let mut scenario = without_faults(scenario);
    let replicas = scenario.group.iter_mut().flat_map(|group| &mut group.replicas);
    for node in scenario.service.nodes.iter_mut().chain(replicas) {
        node.clock.steps.clear();
    }
    for client in &mut scenario.clients {
        client.clock.steps.clear();
    }
    for resource in &mut scenario.resources {
        resource.clock.steps.clear();
    }
    scenario.service.clock.steps.clear();
    scenario
}

/// Checks that each client finishes its work without faults. Each client runs alone, because a
/// standby that rightly waits or skips its turn would otherwise look stuck.
pub(super) fn check(attempt: &Scenario, budget: &mut WorkBudget) -> Result<(), UnmetGoal> {
    let mut idle = Scenario { until: None, ..without_faults_or_clock_steps(attempt) };
    for client in &mut idle.clients {
        client.steps.clear();
    }

    for (index, client) in attempt.clients.iter().enumerate() {
        let mut solo_scenario = idle.clone();
        solo_scenario.clients[index].steps.clone_from(&client.steps);
        let run = budget.run(&solo_scenario)?;
        if let Some(unfinished_work) = unfinished_work(&run, ProcessId(index as u8)) {
            let feedback = format!(
                "The work still has to get done. Even when nothing goes wrong, {unfinished_work}."
            );
            return Err(UnmetGoal { feedback, example: Some(Box::new(solo_scenario)) });
        }
    }
    Ok(())
}

/// Describes the work that the only active client of a run fails to do.
fn unfinished_work(run: &Run, client: ProcessId) -> Option<String> {
    let history = &run.report.history;
    let name = run.plan.run_info.name(client);
    let notes = history.clients[client.index()].notes.iter().map(|entry| entry.note);
    // A client that skips a write or fails a check before its end has not done its work.
    let is_end =
        |note| matches!(note, Note::ProgramEnded | Note::Exited { reason: ExitCause::Step });
    let is_failure = |note| matches!(note, Note::WriteSkipped | Note::Checked { holds: false, .. });
    let finishes = notes.take_while(|note| !is_failure(*note)).any(is_end);

    let mut requests = history.group.iter().flat_map(|group| &group.operations);
    if history.writes.iter().any(|write| write.outcome == Outcome::Rejected) {
        Some(format!("{name}'s write is rejected"))
    } else if history.reads.iter().any(|read| read.outcome == Outcome::Rejected) {
        Some(format!("{name}'s read is rejected"))
    } else if run.report.findings.iter().any(|finding| finding.id == FindingId::KeyCollision) {
        Some(format!("one of {name}'s writes is mistaken for a repeat"))
    } else if requests.any(|request| request.completed_at.is_none()) {
        Some(format!("{name} gets no answer"))
    } else {
        (!finishes).then(|| format!("{name} does not finish"))
    }
}
