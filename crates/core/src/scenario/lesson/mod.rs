//! A lesson: a scenario told step by step, with questions and tasks. It stands beside the scenario in
//! the same file, so that a teacher can write one, link it and embed it.

mod read;
mod text;
mod verify;

pub use text::{Mark, Paragraph, Span, parse_mark};
pub use verify::verify_lesson;

pub(super) use read::read;

use crate::property::Expectation;
use crate::scenario::json_patch::Operation;
use crate::time::Instant;

/// The steps of a lesson. Its question is the scenario's title.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Lesson {
    /// What rows of the drawing are called in this lesson, by the name of the process; and under
    /// `tokens`, what a token is called.
    pub rows: Vec<(String, String)>,
    /// At least one.
    pub steps: Vec<LessonStep>,
}

/// One step: a text beside the drawing, and perhaps a question or a task.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct LessonStep {
    /// What is said.
    pub say: Vec<Paragraph>,
    /// What comes later is hidden; none: nothing is.
    pub until: Option<Instant>,
    /// Which variant is shown; none: the scenario itself.
    pub variant: Option<String>,
    /// The answers to the question that the last paragraph asks.
    pub ask: Vec<Answer>,
    /// What is to be done before the step is over.
    pub task: Option<Task>,
}

/// An answer to a question.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Answer {
    /// What can be chosen.
    pub answer: Vec<Span>,
    /// What is said to whoever chose it.
    pub reply: Vec<Span>,
    /// Whether it is right.
    pub right: bool,
    /// The variant in which a wrong answer fails.
    pub variant: Option<String>,
}

/// Something to be changed in the scenario, until a run of it is as expected.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Task {
    /// What the run must come to.
    pub expect: Expectation,
    /// A change that solves the task; none where the author keeps it.
    pub answer: Option<Vec<Operation>>,
    /// The places in the scenario that may be changed, as JSON Pointers.
    pub change: Vec<String>,
    /// What helps.
    pub hint: Option<String>,
    /// What is said when it is solved.
    pub done: Option<String>,
}
