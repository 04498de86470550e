//! Judges a student's attempt at a lesson's task, verifies whole lessons, and grades solutions.
//!
//! The page and `leaseline check` call the same two functions: [`judge`] for a task's goals, and
//! then `attack` if the task has an attack. Neither function searches, and each stays within a
//! [`WorkBudget`], so both are fast enough for the page's main thread.
//!
//! An *attempt* is the scenario as the student has edited it. A *goal* is an expectation that the
//! attempt's run must meet. An *attack* then tries other schedules of pauses and faults against the
//! attempt.

mod attack;
mod budget;
mod direction;
mod feedback;
mod grade;
mod progress;
mod reach;
#[cfg(test)]
mod tests;
mod verify;
mod volley;

pub use attack::{Attack, attack};
pub use budget::WorkBudget;
pub use direction::suggest_direction;
pub use grade::{
    Grade, GradeStatus, Grader, MAX_SUBMISSIONS_BYTES, Submission, grades_to_csv,
    parse_submissions, summarize_grades,
};
pub use progress::requires_progress;
pub use verify::{verify_lesson, verify_lesson_with_budget};
pub use volley::{Trial, Volley, describe_schedule};

use leaseline_engine::scenario::{Errors, Goal, Scenario, Task};
use leaseline_engine::sim::time::Instant;
use leaseline_engine::verdict::FindingId;

/// The number of records that can be scanned in the time that one takes to simulate, roughly.
const SCAN_SPEEDUP: usize = 256;

/// The first goal that an attempt misses.
#[derive(Clone, Debug, PartialEq)]
pub struct UnmetGoal {
    /// An explanation for the student.
    pub feedback: String,
    /// The scenario that misses the goal, if that scenario is not the attempt itself.
    pub example: Option<Box<Scenario>>,
}

impl UnmetGoal {
    fn new(feedback: impl Into<String>) -> Self {
        Self { feedback: feedback.into(), example: None }
    }
}

impl From<Errors> for UnmetGoal {
    fn from(errors: Errors) -> Self {
        Self::new(format!("This scenario cannot run: {errors}"))
    }
}

/// Checks an attempt against a task's goals. An attempt that meets them solves the task, unless the
/// task has an attack or a question.
///
/// # Errors
///
/// Returns the first goal that the attempt misses. An attempt also fails if judging it takes more
/// than [`WorkBudget::task`].
pub fn judge(task: &Task, attempt: &Scenario, playhead: Option<Instant>) -> Result<(), UnmetGoal> {
    judge_with_budget(task, attempt, playhead, &mut WorkBudget::task())
}

/// Works like [`judge`], but takes its work out of `budget`.
///
/// # Errors
///
/// Returns the first goal that the attempt misses, or says that the budget is exhausted.
pub fn judge_with_budget(
    task: &Task,
    attempt: &Scenario,
    playhead: Option<Instant>,
    budget: &mut WorkBudget,
) -> Result<(), UnmetGoal> {
    // A task's own `expect` is its first goal.
    let own_goal =
        Goal { expect: task.expect.clone(), feedback: task.feedback.clone(), ..Goal::default() };
    judge_goal(&own_goal, attempt, budget)?;
    for goal in &task.goals {
        judge_goal(goal, attempt, budget)?;
    }
    judge_playhead(task, playhead)?;
    if requires_progress(task, budget) { progress::check(attempt, budget) } else { Ok(()) }
}

/// Checks the position of the playhead, if the task asks for one.
fn judge_playhead(task: &Task, playhead: Option<Instant>) -> Result<(), UnmetGoal> {
    const LOOK_LATER: &str = "Look later in the run.";
    let Some(target) = task.playhead else { return Ok(()) };
    let hint = match playhead {
        None => LOOK_LATER,
        Some(at) if target.min.is_some_and(|min| at < min) => LOOK_LATER,
        Some(at) if target.max.is_some_and(|max| at > max) => "Look earlier in the run.",
        Some(_) => return Ok(()),
    };
    Err(UnmetGoal::new(task.feedback.as_deref().unwrap_or(hint)))
}

/// Checks the values that an attempt has changed since `start` against the limits of their handles.
///
/// # Errors
///
/// Returns the first limit that the attempt exceeds.
pub fn check_limits(task: &Task, start: &Scenario, attempt: &Scenario) -> Result<(), UnmetGoal> {
    task.controls.iter().try_for_each(|control| match control.exceeded_limit(start, attempt) {
        Some(limit) => Err(UnmetGoal::new(format!("{} must be {limit}.", control.name()))),
        None => Ok(()),
    })
}

fn judge_goal(goal: &Goal, attempt: &Scenario, budget: &mut WorkBudget) -> Result<(), UnmetGoal> {
    if goal.required_values.as_ref().is_some_and(|values| !values.is_applied_to(attempt)) {
        return Err(UnmetGoal::new(
            goal.feedback.as_deref().unwrap_or("That is not the setting that the task asks for."),
        ));
    }
    let base = if goal.without_faults {
        progress::without_faults_or_clock_steps(attempt)
    } else {
        attempt.clone()
    };
    match &goal.sweep {
        Some(range) => range
            .scenarios(&base)?
            .try_for_each(|scenario| judge_run(goal, scenario?, attempt, budget)),
        None => judge_run(goal, base, attempt, budget),
    }
}

/// Checks the run of one of the scenarios that a goal derives from `attempt`.
fn judge_run(
    goal: &Goal,
    scenario: Scenario,
    attempt: &Scenario,
    budget: &mut WorkBudget,
) -> Result<(), UnmetGoal> {
    let run = budget.run(&scenario)?;
    // Each requirement scans the run, which takes a fraction of the time of simulating it.
    let scan_cost = 1 + run.trace.records.len() / SCAN_SPEEDUP;
    budget.spend((feedback::requirement_count(goal, &run) * scan_cost) as u64)?;

    let feedback = match feedback::explain(goal, &run) {
        Some(explanation) => goal.feedback.clone().unwrap_or(explanation),
        // The rest of such a run is unknown, so it meets a goal only if the goal asks for it.
        None if run.report.history.is_truncated
            && !goal.expect.findings.has.contains(&FindingId::RunTruncated) =>
        {
            "The run is too long to finish, so this task cannot be checked.".to_owned()
        }
        None => return Ok(()),
    };
    Err(UnmetGoal { feedback, example: (scenario != *attempt).then(|| Box::new(scenario)) })
}
