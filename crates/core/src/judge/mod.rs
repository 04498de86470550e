//! Judges a student's attempt at a lesson's task, verifies whole lessons, and grades solutions.
//!
//! The page and `leaseline check` call the same two functions: [`judge`] for a task's goals, and
//! then [`attack`] if the task has an attack. Neither function searches, so both are fast enough
//! for the page's main thread.

mod attack;
mod feedback;
mod grade;
mod progress;
mod reach;
#[cfg(test)]
mod tests;
mod verify;

pub use attack::{Assumption, Attack, SearchResult, attack};
pub use grade::{
    Grade, GradeStatus, Grader, MAX_SUBMISSIONS_BYTES, Submission, grades_to_csv,
    parse_submissions, summarize_grades,
};
pub use progress::requires_progress;
pub use verify::{verify_lesson, verify_lesson_with_budget};

use crate::scenario::{Errors, Goal, Scenario, Task};
use crate::time::Instant;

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
/// Returns the first goal that the attempt misses.
pub fn judge(task: &Task, attempt: &Scenario, playhead: Option<Instant>) -> Result<(), UnmetGoal> {
    let (expect, feedback) = (task.expect.clone(), task.feedback.clone());
    judge_goal(&Goal { expect, feedback, ..Goal::default() }, attempt)?;
    task.goals.iter().try_for_each(|goal| judge_goal(goal, attempt))?;
    if let Some(target) = task.playhead {
        let is_early = playhead.is_none() || playhead < target.min;
        if is_early || target.max.is_some_and(|max| playhead > Some(max)) {
            let direction =
                if is_early { "Look later in the run." } else { "Look earlier in the run." };
            return Err(UnmetGoal::new(task.feedback.as_deref().unwrap_or(direction)));
        }
    }
    if requires_progress(task) { progress::check(attempt) } else { Ok(()) }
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

fn judge_goal(goal: &Goal, attempt: &Scenario) -> Result<(), UnmetGoal> {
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
    let scenarios = match &goal.sweep {
        Some(range) => range.scenarios(&base)?,
        None => vec![base],
    };
    for scenario in scenarios {
        if let Some(explanation) = feedback::explain(goal, &scenario.run()?) {
            return Err(UnmetGoal {
                feedback: goal.feedback.clone().unwrap_or(explanation),
                example: (scenario != *attempt).then(|| Box::new(scenario)),
            });
        }
    }
    Ok(())
}
