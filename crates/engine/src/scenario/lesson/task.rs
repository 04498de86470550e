//! Tasks, with their goals and the answers to their questions.

use std::sync::Arc;

use schemars::JsonSchema;
use serde::Deserialize;

use crate::scenario::{
    Bounds, Changes, Control, Document, Errors, Expectation, Paragraph, Scenario, ValueRange,
};
use crate::sim::time::Instant;

/// Something for the student to do: meet goals, attack the design, or answer a question.
#[derive(Clone, Debug, Default, PartialEq, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Task<Line: Default = Paragraph> {
    /// The goal for the student's run. With `protected`, the design must also survive an attack.
    #[serde(default, skip_serializing_if = "crate::codec::is_default")]
    pub expect: Expectation,
    /// The text shown while `expect` is not met (default: the goal and what happened instead).
    pub feedback: Option<String>,
    /// Further goals, which are judged in order after `expect`.
    #[serde(default)]
    pub goals: Vec<Goal>,
    /// Whether every client must be able to finish its work without faults (default: yes, if the
    /// design must be protected or the task's `answer` lets every client finish).
    pub progress: Option<bool>,
    /// The place to which the student must move the playhead.
    pub playhead: Option<Bounds<Instant>>,
    /// The schedules that Attack tries on the student's attempt before it searches.
    pub attack: Option<Vec<Changes>>,
    /// The possible answers to a question. Choosing a right answer solves the task.
    #[serde(default)]
    pub ask: Vec<TaskAnswer<Line>>,
    /// The name of the thing to drop on a lane, or of the switch that offers the answers.
    pub label: Option<String>,
    /// The changes that solve the task.
    pub answer: Option<Changes>,
    /// The handles and switches that the student may use.
    #[serde(default)]
    pub controls: Vec<Control>,
    /// JSON Pointers to values that may be edited without limits (default: those that `answer`
    /// changes, unless there are `controls`).
    #[serde(default)]
    pub change: Vec<String>,
    /// A hint.
    pub hint: Option<String>,
    /// The text shown when the task is solved. If another task follows, `**text**` is its instruction.
    pub done: Option<String>,
    /// The outcome after the answer and the attack.
    pub claim: Option<Claim>,
    /// The scenario of the task's step, before any edits.
    #[serde(skip)]
    pub original: Arc<Scenario>,
}

/// A condition that the student's attempt must meet.
#[derive(Clone, Debug, Default, PartialEq, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Goal {
    /// The required outcome.
    #[serde(default, skip_serializing_if = "crate::codec::is_default")]
    pub expect: Expectation,
    /// Whether to judge the run without pauses, faults and clock steps (default `false`).
    #[serde(rename = "healthy", default)]
    pub without_faults: bool,
    /// A range of values, every one of which must give the outcome.
    #[serde(rename = "wherever")]
    pub sweep: Option<ValueRange>,
    /// Values that the attempt must have.
    #[serde(rename = "has")]
    pub required_values: Option<Changes>,
    /// The text shown while the goal is not met.
    pub feedback: Option<String>,
}

/// An outcome that a lesson's text claims. `leaseline check` verifies it.
#[derive(Clone, Debug, Default, PartialEq, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Claim {
    /// The outcome of the run.
    pub run: Option<Expectation>,
    /// The rating of the design.
    pub design: Option<crate::verdict::Rating>,
}

/// A possible answer to a question.
#[derive(Clone, Debug, Default, PartialEq, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct TaskAnswer<Line: Default = Paragraph> {
    /// The text of the answer.
    pub answer: Line,
    /// The feedback for choosing it.
    #[serde(default)]
    pub reply: Line,
    /// Whether the answer is correct (default `false`).
    #[serde(default)]
    pub right: bool,
    /// The variant to run when the answer is chosen.
    pub variant: Option<String>,
    /// The changes to make when the answer is chosen.
    pub set: Option<Changes>,
    /// The lane that stands for the answer: a process, or any other name for an extra lane.
    pub lane: Option<String>,
    /// The instant on the time axis that stands for the answer.
    pub at: Option<Instant>,
    /// The outcome of choosing the answer.
    pub claim: Option<Claim>,
}

/// The way in which a question offers its answers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum AnswerStyle {
    /// Buttons next to the text.
    Buttons,
    /// Lanes on which to drop something.
    Lanes,
    /// Instants on the time axis.
    Instants,
    /// A switch above the drawing.
    Switch,
}

impl Task {
    /// Returns whether the task ends with an attack.
    pub fn has_attack(&self) -> bool {
        self.attack.is_some() || self.wants_protection()
    }

    /// Returns whether the design must survive the attack.
    pub fn wants_protection(&self) -> bool {
        self.expect.protected.is_some()
    }

    /// Returns the way in which the task offers its answers.
    pub fn answer_style(&self) -> AnswerStyle {
        match self.ask.first() {
            Some(TaskAnswer { lane: Some(_), .. }) => AnswerStyle::Lanes,
            Some(TaskAnswer { at: Some(_), .. }) => AnswerStyle::Instants,
            _ if self.label.is_some() => AnswerStyle::Switch,
            _ => AnswerStyle::Buttons,
        }
    }

    /// Returns whether solving the task depends on the student's edits.
    pub fn has_goals(&self) -> bool {
        self.expect != Expectation::default() || !self.goals.is_empty()
    }
}

impl TaskAnswer {
    /// Returns the scenario that choosing the answer runs, in a task that began with `start`.
    ///
    /// # Errors
    ///
    /// Fails if the document lacks the answer's variant or the changed scenario is invalid.
    pub fn scenario(&self, document: &Document, start: &Scenario) -> Result<Scenario, Errors> {
        let scenario = match self.variant.as_deref() {
            None => start.clone(),
            Some("") => document.scenario.clone(),
            Some(name) => document.variant(name)?.scenario,
        };
        match &self.set {
            Some(set) => set.apply(&scenario),
            None => Ok(scenario),
        }
    }
}
