//! The student's progress at one step of a lesson.

use leaseline::scenario::{Paragraph, Scenario, Span};
use leaseline::time::Instant;
use std::rc::Rc;

/// The state of the current task or question.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Status {
    /// The student has not tried anything yet.
    Open,
    /// The latest attempt failed for this reason.
    NotYet(Paragraph),
    /// The attempt meets the goals and can be attacked.
    Ready,
    /// An attack is waiting for the search.
    Searching,
    /// The step's last task is solved.
    Solved,
}

/// The student's progress at one step.
#[derive(Clone, Debug)]
pub(crate) struct StepProgress {
    /// The index of the current task among the step's tasks.
    pub stage: usize,
    /// The state of the current task.
    pub status: Status,
    /// The success text of the previous task.
    pub previous_result: Paragraph,
    /// The indices of the answers chosen for the current question, oldest first.
    pub answers: Vec<usize>,
    /// Whether the hint is shown.
    pub shows_hint: bool,
    /// Whether an attack has defeated an attempt at the current task.
    pub was_defeated: bool,
    /// Whether an attack has shown that `attempt` is protected.
    pub is_protected: bool,
    /// The counterexample of the latest attack, if it differs from the attempt that was attacked.
    pub(super) replay: Option<Rc<Scenario>>,
    /// The scenario that the step started with.
    pub(super) start: Rc<Scenario>,
    /// The scenario that the current task started with.
    pub(super) stage_start: Rc<Scenario>,
    /// The scenario that `status` refers to.
    pub attempt: Rc<Scenario>,
    /// The playhead position that `status` refers to.
    pub(super) playhead: Instant,
    /// The latest attempt that solved the step. It survives later attempts that fail.
    pub(super) solution: Option<Rc<Scenario>>,
}

impl Status {
    pub(super) fn not_yet(reason: impl Into<String>) -> Self {
        Self::NotYet(vec![Span::Text(reason.into())])
    }
}

impl StepProgress {
    pub(super) fn new(start: Rc<Scenario>, playhead: Instant) -> Self {
        Self {
            stage: 0,
            status: Status::Open,
            previous_result: Vec::new(),
            answers: Vec::new(),
            shows_hint: false,
            was_defeated: false,
            is_protected: false,
            replay: None,
            stage_start: start.clone(),
            attempt: start.clone(),
            start,
            playhead,
            solution: None,
        }
    }

    /// Returns `true` if the student has not changed anything in the current task.
    pub(crate) fn is_untouched(&self) -> bool {
        self.status == Status::Open && self.attempt == self.stage_start
    }

    /// Starts the next task from the current attempt.
    pub(super) fn next_stage(&mut self, previous_result: Paragraph) {
        *self = Self {
            stage: self.stage + 1,
            previous_result,
            is_protected: self.is_protected,
            replay: self.replay.take(),
            start: self.start.clone(),
            ..Self::new(self.attempt.clone(), self.playhead)
        };
    }
}
