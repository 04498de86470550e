//! Lessons, which walk through a scenario with questions and tasks.
//!
//! The types are generic over how they store text. They are deserialized with plain strings. The
//! markup in those strings is then parsed, and its links ([`Mark`]s) are resolved against the
//! scenario that each step shows.

mod changes;
mod control;
mod resolve;
mod task;
mod text;

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::Deserialize;

pub use changes::Changes;
pub use control::{Control, SwitchOption, ValueRange};
pub(super) use resolve::resolve;
pub use task::{AnswerStyle, Claim, Goal, Task, TaskAnswer};
pub use text::{Mark, Paragraph, Span};

use crate::codec::pairs;
use crate::scenario::{Names, Scenario};
use crate::sim::protocol::MessageName;
use crate::sim::setting::keyword_enums;
use crate::sim::time::Instant;

/// A lesson. Its title is the scenario's, and also becomes the title of the page.
#[derive(Clone, Debug, Default, PartialEq, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Lesson<Text: Default = Vec<Paragraph>, Line: Default = Paragraph> {
    /// The language of the lesson's text, as a BCP 47 tag such as `de` or `pt-BR` (default `en`).
    pub lang: Option<String>,
    /// Whether students can have a task or question solved for them (default `true`).
    pub show_me: Option<bool>,
    /// Labels for the rows of the drawing, by process name. The key `tokens` renames tokens.
    #[serde(default, deserialize_with = "pairs::deserialize")]
    #[schemars(with = "BTreeMap<String, String>")]
    pub rows: Vec<(String, String)>,
    /// `detailed` also draws the lock's messages, or Raft's (default `simple`).
    pub view: Option<ViewMode>,
    /// The first and last instant on the time axis (default: the whole run).
    pub window: Option<[Instant; 2]>,
    /// What to leave out: `tokens`, `versions`, `badge`, `leases`, `promises`, processes, messages
    /// and kinds of request.
    pub hide: Option<Vec<String>>,
    /// The steps.
    #[schemars(length(min = 1))]
    pub steps: Vec<LessonStep<Text, Line>>,
}

/// One step of a lesson: some text and an optional question or task.
#[derive(Clone, Debug, Default, PartialEq, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct LessonStep<Text: Default = Vec<Paragraph>, Line: Default = Paragraph> {
    /// Paragraphs separated by blank lines. `[label](A.write#1)` links to the drawing, `*term*`
    /// introduces a term, and `**text**` is the instruction.
    pub say: Text,
    /// The text shown once every task is solved, with the same markup.
    #[serde(default)]
    pub done: Text,
    /// Hides the events after this instant (default: shows the whole run).
    pub until: Option<Instant>,
    /// The variant to show. In a file, it defaults to that of the previous step, and an empty
    /// string selects the base scenario.
    pub variant: Option<String>,
    /// Changes to the variant, for this step only.
    pub set: Option<Changes>,
    /// JSON Pointers to the values that carry over from the student's solution of the previous step.
    #[serde(default)]
    pub keep: Vec<String>,
    /// The variant with the step's changes.
    #[serde(skip)]
    pub scenario: Scenario,
    /// The outcome at the start of the step.
    pub claim: Option<Claim>,
    /// Labels for rows, in addition to the lesson's.
    #[serde(default, deserialize_with = "pairs::deserialize")]
    #[schemars(with = "BTreeMap<String, String>")]
    pub rows: Vec<(String, String)>,
    /// The style of the drawing (default: the lesson's).
    pub view: Option<ViewMode>,
    /// The first and last instant on the time axis (default: the lesson's).
    pub window: Option<[Instant; 2]>,
    /// What to leave out: `tokens`, `versions`, `badge`, `leases`, `promises`, processes, messages
    /// and kinds of request (default: the lesson's list).
    pub hide: Option<Vec<String>>,
    /// Whether to show the outcome for every position of the handle that the student holds, or else
    /// of the end of the first pause.
    #[serde(default)]
    pub strip: bool,
    /// The possible answers to the question in the last paragraph.
    #[serde(default)]
    pub ask: Vec<TaskAnswer<Line>>,
    /// A task to solve.
    pub task: Option<Task<Line>>,
    /// Further tasks, each of which starts where the previous task ended.
    #[serde(default)]
    pub then: Vec<Task<Line>>,
    /// Takeaways that link to built-in lessons.
    #[serde(default)]
    pub recap: Vec<Recap>,
}

/// A takeaway that links to a built-in lesson.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Recap {
    /// The text.
    pub say: String,
    /// The lesson's name in the gallery.
    pub lesson: String,
    /// The step to show, numbered from 1 (default 1).
    pub step: Option<usize>,
}

keyword_enums! {
    /// The amount of detail in a drawing.
    pub enum ViewMode {
        /// The lock, the programs and the data.
        Simple = "simple",
        /// Every message.
        Detailed = "detailed",
    }
}

impl LessonStep {
    /// Returns the scenario that the step starts with, given the student's solution of the previous
    /// step. Kept values that would make the scenario invalid are ignored.
    pub fn start(&self, previous: Option<&Scenario>) -> Scenario {
        match previous {
            Some(previous) if !self.keep.is_empty() => {
                let kept = Changes::copied_from(previous, self.keep.iter().map(String::as_str));
                kept.apply(&self.scenario).unwrap_or_else(|_| self.scenario.clone())
            }
            _ => self.scenario.clone(),
        }
    }

    /// Returns the tasks in the order in which the student solves them.
    pub fn tasks(&self) -> impl Iterator<Item = &Task> {
        self.task.iter().chain(&self.then)
    }

    /// Returns the number of tasks. A question in a step without tasks counts as one task.
    pub fn task_count(&self) -> usize {
        self.tasks().count().max(usize::from(!self.ask.is_empty()))
    }

    /// Returns whether the step has a task or a question that *Show me* could solve.
    pub fn has_solution(&self) -> bool {
        let is_solvable =
            |task: &Task| task.answer.is_some() || task.playhead.is_some() || !task.ask.is_empty();
        !self.ask.is_empty() || self.tasks().any(is_solvable)
    }

    /// Returns whether the step hides the part of the drawing or the process with this name.
    pub fn hides(&self, name: &str) -> bool {
        self.hide.iter().flatten().any(|hidden| hidden == name)
    }

    /// Returns those of `messages` that the step hides. Hiding a request also hides its reply.
    pub fn hidden_messages(&self, messages: impl Iterator<Item = MessageName>) -> Vec<MessageName> {
        let names = Names::new(&self.scenario);
        // The list also has names of other things, which do not parse as messages.
        let hidden: Vec<_> =
            self.hide.iter().flatten().filter_map(|name| names.message(name).ok()).collect();
        let is_hidden = |message: &MessageName| {
            let request = MessageName { reply: false, ..*message };
            self.hides(message.kind.keyword())
                || hidden.contains(message)
                || hidden.contains(&request)
        };
        messages.filter(is_hidden).collect()
    }
}
