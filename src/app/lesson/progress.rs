//! The student's progress at one step of a lesson.
//!
//! A step has a series of tasks. An *attempt* is the scenario as the student has changed it. An
//! *attack* runs the attempt under other pauses and faults (*schedules*) to look for harm. A task
//! either wants the attack to succeed, or wants protection against it.

use leaseline_engine::scenario::link::Attempt;
use leaseline_engine::scenario::{Changes, Control, LessonStep, Paragraph, Scenario, Span};
use leaseline_engine::sim::time::Instant;
use std::rc::Rc;

/// The state of the current task or question.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum TaskStatus {
    /// The student has not tried anything yet.
    Unattempted,
    /// The latest attempt failed for this reason.
    Failed(Paragraph),
    /// The attempt meets the goals and can be attacked.
    ReadyToAttack,
    /// An attack is waiting for the search.
    Searching,
    /// The step's last task is solved.
    Solved,
}

/// The student's progress at one step.
#[derive(Clone, Debug)]
pub(crate) struct StepProgress {
    /// The index of the current task among the step's tasks.
    pub task_index: usize,
    /// The state of the current task.
    pub status: TaskStatus,
    /// The success text of the previous task.
    pub previous_success: Paragraph,
    /// The indices of the answers chosen for the current question, oldest first.
    pub chosen_answers: Vec<usize>,
    /// Whether the hint is shown.
    pub shows_hint: bool,
    /// Whether an attack has defeated an attempt at the current task.
    pub was_defeated: bool,
    /// Whether an attack has shown that `attempt` is protected.
    pub is_protected: bool,
    /// The number of schedules that `attempt` survived, if it has won an attack.
    pub survived: Option<u64>,
    /// The schedule that the latest attack ended on, if it differs from the attempt.
    pub(in crate::app) attack_run: Option<Rc<Scenario>>,
    /// The scenario that the step started with.
    pub(in crate::app) start: Rc<Scenario>,
    /// The scenario that the current task started with.
    pub(in crate::app) task_start: Rc<Scenario>,
    /// The scenario that `status` refers to.
    pub attempt: Rc<Scenario>,
    /// The playhead position that `status` refers to.
    pub(in crate::app) playhead: Instant,
    /// The latest attempt that solved the step. It survives later attempts that fail.
    pub(in crate::app) solution: Option<Rc<Scenario>>,
    /// The latest attempt that solved each of the tasks so far.
    solved_attempts: Vec<Rc<Attempt>>,
}

impl TaskStatus {
    pub(in crate::app) fn failed(reason: impl Into<String>) -> Self {
        Self::Failed(vec![Span::Text(reason.into())])
    }
}

impl StepProgress {
    pub(in crate::app) fn new(start: Rc<Scenario>, playhead: Instant) -> Self {
        Self {
            task_index: 0,
            status: TaskStatus::Unattempted,
            previous_success: Vec::new(),
            chosen_answers: Vec::new(),
            shows_hint: false,
            was_defeated: false,
            is_protected: false,
            survived: None,
            attack_run: None,
            task_start: start.clone(),
            attempt: start.clone(),
            start,
            playhead,
            solution: None,
            solved_attempts: Vec::new(),
        }
    }

    /// Returns `true` if the student has not changed anything in the current task.
    pub(crate) fn is_untouched(&self) -> bool {
        self.status == TaskStatus::Unattempted && self.attempt == self.task_start
    }

    /// Records that `scenario` solves the current task of `step`.
    pub(in crate::app) fn record_solution(&mut self, step: &LessonStep, scenario: &Scenario) {
        let mut attempt = self.to_attempt(step, scenario);
        // A successful attack leaves its schedule in the scenario. If the student then solves the
        // task again, that schedule must not look like a change to values that the task locks.
        if let Some(earlier) = self.solved_attempts.get(self.task_index)
            && let Some(task) = step.tasks().nth(self.task_index)
            && task.has_attack()
            && !task.wants_protection()
        {
            // Carry only the values of the controls over to the earlier solution.
            let edits =
                Changes::copied_from(scenario, task.controls.iter().flat_map(Control::paths));
            // If the new values do not fit the earlier solution, that solution stays.
            let Ok(rebased) = edits.apply(&earlier.scenario) else { return };
            attempt.scenario = rebased;
        }
        self.solved_attempts.truncate(self.task_index);
        self.solved_attempts.push(Rc::new(attempt));
    }

    /// Returns the solution of each solved task, followed by any failed attempt at the next task.
    pub(in crate::app) fn attempts(&self, step: &LessonStep) -> Vec<Attempt> {
        let has_failed = self.solution.is_none() && matches!(self.status, TaskStatus::Failed(_));
        let failed = has_failed.then(|| self.to_attempt(step, &self.attempt));
        self.solved_attempts.iter().map(|attempt| Attempt::clone(attempt)).chain(failed).collect()
    }

    fn to_attempt(&self, step: &LessonStep, scenario: &Scenario) -> Attempt {
        let task = step.tasks().nth(self.task_index);
        let judges_playhead = task.is_some_and(|task| task.playhead.is_some());
        Attempt {
            scenario: scenario.clone(),
            choice: self.chosen_answers.last().copied(),
            playhead: judges_playhead.then_some(self.playhead),
        }
    }

    /// Starts the next task from the current attempt.
    pub(in crate::app) fn next_task(&mut self, previous_success: Paragraph) {
        *self = Self {
            task_index: self.task_index + 1,
            previous_success,
            is_protected: self.is_protected,
            attack_run: self.attack_run.take(),
            start: self.start.clone(),
            solved_attempts: std::mem::take(&mut self.solved_attempts),
            ..Self::new(self.attempt.clone(), self.playhead)
        };
    }
}
