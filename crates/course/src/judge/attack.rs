//! Attacks a student's attempt with a task's own schedules, and then with the search.
//!
//! An attack looks for a schedule of pauses and faults under which the attempt does harm. Its
//! meaning depends on the task:
//!
//! - If the task asks for protection, harm fails the attempt, and only a Protected rating passes
//!   it.
//! - Otherwise, the task is to expose a weakness, and harm solves it.

use leaseline_analysis::explore::{Conclusion, Explorer, Options, TestedAssumption};
use leaseline_engine::run::Run;
use leaseline_engine::scenario::{Errors, Scenario, Task};
use leaseline_engine::sim::protocol::Outcome;
use leaseline_engine::trace::describe::quoted;
use leaseline_engine::verdict::{FindingId, Rating, Verdict};

use crate::judge::WorkBudget;

/// The result of an attack.
#[derive(Clone, Debug, PartialEq)]
pub struct Attack {
    /// Whether the task is solved.
    pub passed: bool,
    /// A description of the harm, or the reason that there is none.
    pub feedback: String,
    /// The student's design under a schedule that does harm.
    pub replay: Option<Scenario>,
    /// The scenario that the student keeps editing. It is the replay only if one of the task's own
    /// schedules solved the task, because the search may remove the values that controls point to.
    pub next: Scenario,
}

/// Rates an attempt and looks for an attack on it, on this thread, as the page's worker does.
pub(super) fn search(scenario: &Scenario, options: Options) -> Result<Conclusion, Errors> {
    let mut explorer = Explorer::new(scenario, options)?.with_attack();
    while explorer.step(u64::MAX) {}
    Ok(explorer.conclusion())
}

/// Finished searches, by the scenario that was searched.
#[derive(Debug, Default)]
pub(super) struct SearchCache {
    entries: Vec<(Scenario, Conclusion)>,
}

impl SearchCache {
    pub(super) fn get(&self, scenario: &Scenario) -> Option<&Conclusion> {
        self.entries.iter().find(|(searched, _)| searched == scenario).map(|(_, result)| result)
    }

    pub(super) fn insert(&mut self, scenario: &Scenario, result: Conclusion) {
        self.entries.push((scenario.clone(), result));
    }
}

/// Attacks an attempt that [`judge`](super::judge) has accepted. An attempt never counts as
/// protected if one of the task's schedules cannot be applied to the attempt.
///
/// Returns `None` if the result depends on a search of the attempt and `search` is `None`.
pub fn attack(task: &Task, attempt: &Scenario, search: Option<&Conclusion>) -> Option<Attack> {
    attack_with_budget(task, attempt, search, &mut WorkBudget::task())
}

/// Works like [`attack`], but takes its work out of `budget`.
pub(super) fn attack_with_budget(
    task: &Task,
    attempt: &Scenario,
    search: Option<&Conclusion>,
    budget: &mut WorkBudget,
) -> Option<Attack> {
    let failure =
        |feedback| Attack { passed: false, feedback, replay: None, next: attempt.clone() };

    // Try the task's schedules, and then the attempt's own.
    let task_schedules = task.attack.iter().flatten().map(|schedule| schedule.apply(attempt));
    let mut first_errors = None;
    for schedule in task_schedules.chain([Ok(attempt.clone())]) {
        let schedule = match schedule {
            Ok(schedule) => schedule,
            Err(errors) => {
                first_errors.get_or_insert(errors);
                continue;
            }
        };
        let run = match budget.run(&schedule) {
            Ok(run) => run,
            Err(unmet) if budget.is_exhausted() => return Some(failure(unmet.feedback)),
            // A schedule that cannot run shows no harm.
            Err(_) => continue,
        };
        if let Some(feedback) = describe_harm(&run) {
            let passed = !task.wants_protection();
            let next = if passed { schedule.clone() } else { attempt.clone() };
            return Some(Attack { passed, feedback, replay: Some(schedule), next });
        }
    }

    if let Some(errors) = first_errors
        && task.wants_protection()
    {
        let feedback = format!("One of the attacks cannot run against this design: {errors}");
        return Some(failure(feedback));
    }

    search.map(|search| judge_search(task, attempt, search))
}

/// Decides an attack in which none of the fixed schedules did harm.
fn judge_search(task: &Task, attempt: &Scenario, search: &Conclusion) -> Attack {
    let next = attempt.clone();
    if let Some(assumed) = disallowed_assumption(task, search) {
        let feedback = format!("This design is protected only if {}.", assumed.sentence);
        return Attack { passed: false, feedback, replay: assumed.counterexample.clone(), next };
    }
    let wanted = if task.wants_protection() { Rating::Protected } else { Rating::Unprotected };
    let attack = search.attack.as_ref();
    Attack {
        passed: search.rating == wanted,
        feedback: attack.map_or(&search.sentence, |it| &it.sentence).clone(),
        replay: attack.map(|it| it.scenario.clone()),
        next,
    }
}

/// Returns an assumption that the task does not allow, preferably one with a counterexample.
fn disallowed_assumption<'a>(task: &Task, search: &'a Conclusion) -> Option<&'a TestedAssumption> {
    let allowed = task.expect.protected.as_ref()?.assumes.as_ref()?;
    let mut disallowed = search.assumes.iter().filter(|assumed| !allowed.contains(&assumed.id));
    let with_example = disallowed.clone().find(|assumed| assumed.counterexample.is_some());
    with_example.or_else(|| disallowed.next())
}

/// Describes the harm that a run does, if any.
fn describe_harm(run: &Run) -> Option<String> {
    if run.report.verdict != Verdict::Harmful {
        return None;
    }
    // A duplicate gets its own wording. The headline describes any other harm.
    let Some(repeat) = describe_repeat(run) else { return Some(run.report.headline.to_string()) };
    Some(match describe_loss(run) {
        Some(loss) => format!("{loss} {repeat}"),
        None => repeat,
    })
}

/// Describes the first balance that ends lower than it should.
fn describe_loss(run: &Run) -> Option<String> {
    let info = &run.plan.run_info;
    let history = &run.report.history;
    info.resources().find_map(|resource| {
        let numeric = info.numeric(resource)?;
        let balance = history.balance_at(resource, history.end)?;
        let loss = balance.expected - balance.actual;
        (loss > 0).then(|| format!("An update was lost: {} is missing.", numeric.format(loss)))
    })
}

/// Describes the first duplicate effect in a student's words.
fn describe_repeat(run: &Run) -> Option<String> {
    let mut findings = run.report.findings.iter();
    let finding = findings.find(|finding| finding.id == FindingId::DuplicateEffect)?;
    let history = &run.report.history;
    let write = history.writes.iter().find(|write| {
        write.decided_at == finding.at && history.tally(write.resource, &write.effect) > 1
    })?;
    let effect = quoted(&write.effect);
    let client = run.plan.run_info.name(write.client);
    let repeat = format!("{effect} had already gone through, and {client} sent it again.");

    let had_seen_key = history.writes.iter().any(|earlier| {
        earlier.resource == write.resource
            && earlier.record < write.record
            && earlier.outcome == Outcome::Accepted
            && earlier.key.is_some_and(|key| write.key == Some(key))
    });
    if had_seen_key && run.plan.run_info.checks_keys(write.resource) {
        return Some(format!("{repeat} By then, its key had been forgotten."));
    }
    Some(repeat)
}
