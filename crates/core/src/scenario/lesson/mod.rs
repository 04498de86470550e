//! Lessons, which walk through a scenario with questions and tasks.
//!
//! The types are generic over how they store text. They are deserialized with plain strings. The
//! markup in those strings is then parsed, and its links ([`Mark`]s) are resolved against the
//! scenario that each step shows.

mod resolve;
mod text;
mod verify;

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::Deserialize;

pub(super) use resolve::resolve;
pub use text::{Mark, Paragraph, Span};
pub use verify::verify_lesson;

use crate::codec::pairs;
use crate::property::Expectation;
use crate::scenario::Operation;
use crate::time::Instant;

/// A lesson. Its title is the scenario's.
#[derive(Clone, Debug, Default, PartialEq, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Lesson<Text = Vec<Paragraph>, Line: Default = Paragraph> {
    /// Labels for the rows of the drawing, by process name. The key `tokens` renames tokens.
    #[serde(default, deserialize_with = "pairs::deserialize")]
    #[schemars(with = "BTreeMap<String, String>", extend("x-kind" = "json"))]
    pub rows: Vec<(String, String)>,
    /// The steps.
    #[schemars(length(min = 1))]
    pub steps: Vec<LessonStep<Text, Line>>,
}

/// One step of a lesson: some text and an optional question or task.
#[derive(Clone, Debug, Default, PartialEq, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct LessonStep<Text = Vec<Paragraph>, Line: Default = Paragraph> {
    /// Paragraphs separated by blank lines. `[label](A.write#1)` links to the drawing, and `*term*`
    /// introduces a term.
    #[schemars(extend("x-kind" = "prose"))]
    pub say: Text,
    /// Hides the events after this instant (default: shows the whole run).
    pub until: Option<Instant>,
    /// The variant to show. In a file, it defaults to that of the previous step, and an empty
    /// string selects the base scenario.
    pub variant: Option<String>,
    /// The possible answers to the question in the last paragraph.
    #[serde(default)]
    pub ask: Vec<Answer<Line>>,
    /// A task to solve.
    pub task: Option<Task>,
}

/// A possible answer to a question.
#[derive(Clone, Debug, Default, PartialEq, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Answer<Line: Default = Paragraph> {
    /// The text of the answer.
    #[schemars(extend("x-kind" = "prose"))]
    pub answer: Line,
    /// The feedback for choosing it.
    #[serde(default)]
    #[schemars(extend("x-kind" = "prose"))]
    pub reply: Line,
    /// Whether the answer is correct (default `false`).
    #[serde(default)]
    pub right: bool,
    /// A variant that shows why the answer is wrong.
    pub variant: Option<String>,
}

/// An exercise: edit the scenario until its run meets an expectation.
#[derive(Clone, Debug, Default, PartialEq, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Task {
    /// The goal.
    #[schemars(extend("x-kind" = "json"))]
    pub expect: Expectation,
    /// A JSON Patch that solves the task.
    #[schemars(extend("x-kind" = "json"))]
    pub answer: Option<Vec<Operation>>,
    /// JSON Pointers to the values that may be edited (default: those that `answer` changes).
    #[serde(default)]
    #[schemars(extend("x-kind" = "json"))]
    pub change: Vec<String>,
    /// A hint.
    #[schemars(extend("x-kind" = "prose"))]
    pub hint: Option<String>,
    /// The text shown when the task is solved.
    #[schemars(extend("x-kind" = "prose"))]
    pub done: Option<String>,
}
