//! The state of an open lesson: its current step, answers, tasks and animations. The submodules
//! also hold the progress in the course.
//!
//! A lesson is a list of *steps*. A step shows a scenario, and may have a question or a series of
//! *tasks*. The student's *attempt* at a task is the scenario as they have changed it. Some tasks
//! end with an *attack*, which looks for pauses and faults that make the attempt do harm.

pub(crate) mod animation;
pub(crate) mod attack;
pub(crate) mod course_progress;
pub(crate) mod exercise;
pub(crate) mod field;

pub(crate) mod progress;
#[cfg(test)]
mod tests;

use crate::app::document::id::DocumentId;
use crate::app::document::version::{Source, Version};
use crate::app::lesson::animation::Animation;
use crate::app::lesson::attack::AttackFrame;
use crate::app::lesson::progress::{StepProgress, TaskStatus};
use crate::app::run::ShownScenario;
use leaseline_draw::Shared;
use leaseline_draw::pictures::stable_hash;
use leaseline_engine::scenario::link::Solution;
use leaseline_engine::scenario::{
    AnswerStyle, Control, LessonStep, Mark, Scenario, Span, Task, TaskAnswer, ViewMode, print,
};
use leaseline_engine::sim::sort::SortCompact as _;
use leaseline_engine::sim::time::Instant;
use leaseline_worker::DesignState;
use serde_json::Value;
use std::rc::Rc;

pub(crate) use leaseline_course::gallery::{COURSE_LENGTH, LESSONS};
use leaseline_course::gallery::{FIX_LESSON, FIX_STEP};

/// A user action in a lesson.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum LessonCommand {
    /// Opens a lesson at a step.
    Open {
        /// The name of a lesson of the course, or `None` for the open document's own lesson.
        name: Option<String>,
        step_index: usize,
    },
    /// Goes to the step at an index.
    GoTo(usize),
    /// Goes to the next step, or to the next lesson after the last step.
    Next,
    /// Goes to the previous step.
    Back,
    /// Shows the next action of the solution, or goes to the next step if there is none.
    /// A presentation clicker sends this command.
    Advance,
    /// Highlights the shape that a word refers to, or clears the highlight.
    Highlight(Option<Mark>),
    /// Clears all progress and goes to the first step.
    Restart,
    /// Leaves the lesson for the playground, keeping the scenario on display.
    Leave,
}

impl LessonCommand {
    /// Opens the open document's own lesson at its first step.
    pub(crate) const START_OWN: Self = Self::Open { name: None, step_index: 0 };

    /// Opens a lesson of the course at its first step.
    pub(crate) fn start(name: &str) -> Self {
        Self::Open { name: Some(name.to_owned()), step_index: 0 }
    }
}

/// An action in the current task or question.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum TaskCommand {
    /// Chooses the answer at an index.
    Answer(usize),
    /// Selects an option of one of the task's switches, both by index.
    Switch { control: usize, option: usize },
    /// Looks for faults that make the student's attempt cause harm.
    Attack,
    /// Delivers the finished search that an attack is waiting for. `None` means the search failed.
    SearchFinished(Option<Rc<DesignState>>),
    /// Performs the next action of the solution.
    ShowMe,
    /// Shows the hint.
    Hint,
    /// Returns from a counterexample to the student's own run.
    ShowAttempt,
    /// Shows the animation at a fraction of its length. A fraction of 1 ends the animation.
    Animate(f64),
}

impl TaskCommand {
    /// Skips to the end of the animation, if one is playing.
    pub(in crate::app) const END_ANIMATION: Self = Self::Animate(1.0);
}

/// A lesson and the user's progress in it.
#[derive(Clone, Debug)]
pub(crate) struct OpenLesson {
    /// The document that contains the lesson.
    pub(crate) source: Rc<Source>,
    /// The progress at the current step.
    pub(crate) progress: StepProgress,
    /// A counterexample or an animation frame that is displayed in place of the attempt.
    pub(crate) demo: Option<Shared<ShownScenario>>,
    /// The animation that is playing.
    pub(crate) animation: Option<Shared<Animation>>,
    /// The shape that the hovered word refers to.
    pub(crate) highlighted: Option<Mark>,
    /// Whether the user has switched to the playground. Progress is kept for their return.
    pub(in crate::app) is_suspended: bool,
    /// Whether the lesson was restored from an earlier visit and is still at that step.
    pub(in crate::app) is_resumed: bool,
    /// The index of the current step.
    index: usize,
    /// The index of the step at which the lesson was opened.
    first_index: usize,
    /// The progress at each step when the user last left that step.
    saved_progress: Vec<Option<StepProgress>>,
    /// The visible part of the run, if the step hides the rest.
    truncated: Option<Shared<ShownScenario>>,
}

/// A step of a gallery lesson, as URLs name it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct LessonPosition {
    /// The lesson's name.
    pub name: String,
    /// The one-based step number.
    pub step: usize,
}

impl OpenLesson {
    /// Opens a document's lesson at a step index. Returns `None` if the document has no lesson.
    pub(crate) fn new(source: Rc<Source>, index: usize) -> Option<Self> {
        let steps = &source.document.lesson.as_ref()?.steps;
        // A valid lesson has at least one step.
        let index = index.min(steps.len() - 1);
        Some(Self {
            progress: initial_progress(&steps[index], None),
            saved_progress: vec![None; steps.len()],
            source,
            demo: None,
            animation: None,
            highlighted: None,
            is_suspended: false,
            is_resumed: false,
            index,
            first_index: index,
            truncated: None,
        })
    }

    /// Goes to a step. The step resumes where the user left it, unless its start state has changed
    /// because of a new solution to the previous step.
    pub(in crate::app) fn go_to(&mut self, index: usize) {
        self.saved_progress[self.index] = Some(self.progress.clone());
        self.index = index.min(self.saved_progress.len() - 1);

        let previous =
            self.index.checked_sub(1).and_then(|step| self.saved_progress[step].as_ref());
        let previous_solution = previous.and_then(|progress| progress.solution.as_deref());
        let initial = initial_progress(self.step(), previous_solution);
        self.progress = match self.saved_progress[self.index].take() {
            Some(saved) if saved.start == initial.start => saved,
            _ => initial,
        };

        self.demo = None;
        self.animation = None;
        self.highlighted = None;
    }

    /// Returns the student's work on every step. As in [`Self::go_to`], a step's work no longer
    /// counts if a new solution to the previous step has changed the start state.
    pub(crate) fn solution(&self) -> Solution {
        let mut attempts_by_step = Vec::new();
        let mut previous_solution = None;
        for (index, step) in self.steps().iter().enumerate() {
            let latest = if index == self.index {
                Some(&self.progress)
            } else {
                self.saved_progress[index].as_ref()
            };
            let valid = latest.filter(|progress| *progress.start == step.start(previous_solution));
            previous_solution = valid.and_then(|progress| progress.solution.as_deref());
            attempts_by_step.push(valid.map_or_else(Vec::new, |progress| progress.attempts(step)));
        }
        attempts_by_step
    }

    /// Returns whether this is the screen of the fix, and the user came straight to it.
    pub(crate) fn has_skipped_to_fix(&self) -> bool {
        self.source.lesson_name() == Some(FIX_LESSON)
            && self.index == FIX_STEP
            && self.first_index == FIX_STEP
    }

    /// Returns all steps.
    pub(crate) fn steps(&self) -> &[LessonStep] {
        self.source.document.lesson.as_ref().map_or(&[], |lesson| &lesson.steps)
    }

    /// Returns the current step.
    pub(crate) fn step(&self) -> &LessonStep {
        &self.steps()[self.index]
    }

    /// Returns the view in which the current step is drawn.
    pub(crate) fn view(&self) -> ViewMode {
        self.step().view.unwrap_or(ViewMode::Simple)
    }

    /// Returns whether fencing tokens are drawn. They stay hidden until the lesson's text first
    /// points at them, and in a step that hides them. Solving a task reveals them if the step's
    /// success text, `done`, points at them.
    pub(crate) fn shows_tokens(&self) -> bool {
        let points_at_tokens =
            |text: &[Vec<Span>]| marks_in(text.iter().flatten()).contains(&Mark::Tokens);
        let has_solved_a_task = self.is_solved() || self.progress.task_index > 0;
        if has_solved_a_task && points_at_tokens(&self.step().done) {
            return true;
        }
        let introduction = self.steps().iter().position(|step| points_at_tokens(&step.say));
        let are_introduced_later = introduction.is_some_and(|index| index > self.index);
        !self.step().hides("tokens") && !are_introduced_later
    }

    /// Returns the index of the current step.
    pub(crate) fn index(&self) -> usize {
        self.index
    }

    /// Returns `true` if the lesson is past the step it was opened at. An embedded lesson does not
    /// let the user go back beyond that step.
    pub(crate) fn can_go_back_when_embedded(&self) -> bool {
        self.index > self.first_index
    }

    /// Returns the lesson's title.
    pub(crate) fn title(&self) -> &str {
        &self.source.document.scenario.title
    }

    /// Returns the lesson's index in [`LESSONS`].
    pub(crate) fn gallery_index(&self) -> Option<usize> {
        LESSONS.iter().position(|name| self.source.lesson_name() == Some(name))
    }

    /// Returns the name of the built-in lesson that follows this one. The course ends in the
    /// playground rather than in the first topic.
    pub(crate) fn successor(&self) -> Option<&'static str> {
        let index = self.gallery_index()? + 1;
        LESSONS.get(index).copied().filter(|_| index != COURSE_LENGTH)
    }

    /// See [`Source::is_exercise`].
    pub(crate) fn is_exercise(&self) -> bool {
        self.source.is_exercise()
    }

    /// Returns the current position, or `None` if the lesson is not from the gallery.
    pub(crate) fn position(&self) -> Option<LessonPosition> {
        let name = self.source.lesson_name()?.to_owned();
        Some(LessonPosition { name, step: self.index + 1 })
    }

    /// Returns the time after which events are hidden, if any are.
    pub(crate) fn visible_until(&self) -> Option<Instant> {
        self.truncated.as_ref().map(|shown| shown.plan().until())
    }

    /// Returns the visible part of the run, or `None` if all of it is visible.
    pub(crate) fn truncated(&self) -> Option<&Shared<ShownScenario>> {
        self.truncated.as_ref()
    }

    /// Returns `true` if the lesson was restored from an earlier visit and not used since.
    pub(crate) fn is_resumed(&self) -> bool {
        self.is_resumed
    }

    /// Returns the current task.
    pub(crate) fn task(&self) -> Option<&Task> {
        self.step().tasks().nth(self.progress.task_index)
    }

    /// Returns the current task's controls.
    pub(crate) fn controls(&self) -> &[Control] {
        self.task().map_or(&[], |task| &task.controls)
    }

    /// Returns `true` if the current task asks the student to move the playhead.
    pub(crate) fn has_playhead(&self) -> bool {
        self.task().is_some_and(|task| task.playhead.is_some())
    }

    /// Returns the answers to the current question, in file order. The question belongs to the
    /// current task, or to the step itself if it has no task.
    pub(crate) fn answers(&self) -> &[TaskAnswer] {
        self.task().map_or(&self.step().ask, |task| &task.ask)
    }

    /// Returns the way that the current question is answered, if there is a question.
    pub(crate) fn answer_style(&self) -> Option<AnswerStyle> {
        let style = || self.task().map_or(AnswerStyle::Buttons, Task::answer_style);
        (!self.answers().is_empty()).then(style)
    }

    /// Returns the answers with their indices, in display order. A task's answers are sorted by
    /// their instants, or else shuffled by their text, so that a whole class sees the same order.
    pub(crate) fn ordered_answers(&self) -> Vec<(usize, &TaskAnswer)> {
        let mut answers: Vec<_> = self.answers().iter().enumerate().collect();
        if self.task().is_some() {
            answers.sort_compact_by_key(|(_, answer)| {
                (answer.at, stable_hash(&plain_text(&answer.answer)))
            });
        }
        answers
    }

    /// Returns the latest answer to the current question.
    pub(crate) fn chosen_answer(&self) -> Option<&TaskAnswer> {
        self.answers().get(*self.progress.chosen_answers.last()?)
    }

    /// Returns `true` if the latest attempt solves the step.
    pub(crate) fn is_solved(&self) -> bool {
        self.progress.status == TaskStatus::Solved && !self.is_outcome_open()
    }

    /// Returns `true` while an animation plays whose end decides the task. A sweep only illustrates
    /// a success.
    pub(crate) fn is_outcome_open(&self) -> bool {
        self.animation.as_deref().is_some_and(|animation| !matches!(animation, Animation::Sweep(_)))
    }

    /// Returns `true` if the step has a task or question that the student has never solved.
    pub(crate) fn needs_solution(&self) -> bool {
        (self.task().is_some() || !self.answers().is_empty()) && self.progress.solution.is_none()
    }

    /// Returns `true` if an attack is waiting for the search.
    pub(crate) fn is_searching(&self) -> bool {
        self.progress.status == TaskStatus::Searching
    }

    /// Returns `true` if the run on display comes from an attack rather than from the student.
    pub(crate) fn is_attack_run(&self, displayed: &Scenario) -> bool {
        self.progress.attack_run.as_deref() == Some(displayed)
    }

    /// Returns the schedule on display while an attack is playing.
    pub(crate) fn attack_frame(&self) -> Option<&AttackFrame> {
        let Animation::Attack(reel) = self.animation.as_deref()? else { return None };
        reel.frames.iter().find(|frame| self.demo.as_ref() == Some(&frame.shown))
    }

    /// Returns `true` if help is available. A task that asks for a protected design and has a hint
    /// is a challenge, which offers no help until an attack has succeeded.
    pub(crate) fn offers_help(&self) -> bool {
        let is_challenge =
            self.task().is_some_and(|task| task.wants_protection() && task.hint.is_some());
        let withholds_help = is_challenge && !self.progress.was_defeated;
        self.needs_solution() && !withholds_help
    }

    /// Returns `true` if the file has a solution that [`TaskCommand::ShowMe`] may perform.
    pub(crate) fn has_solution(&self) -> bool {
        let lesson = self.source.document.lesson.as_ref();
        let is_known = self.answers().iter().any(|answer| answer.right)
            || self.task().is_some_and(|task| task.answer.is_some() || task.playhead.is_some());
        is_known && lesson.is_some_and(|lesson| lesson.show_me != Some(false))
    }

    /// Returns `true` if the current task allows this change.
    pub(crate) fn allows(&self, before: &Scenario, after: &Scenario) -> bool {
        // Without the values that the controls can change, the scenarios must be the same.
        let mut before = print(before);
        let mut after = print(after);
        for path in self.controls().iter().flat_map(Control::paths) {
            remove_pointer(&mut before, path);
            remove_pointer(&mut after, path);
        }
        before == after
    }

    /// Returns the attempt at this step. It counts as edited if it differs from the step's start.
    pub(in crate::app) fn version(&self) -> Version {
        let StepProgress { start, attempt, .. } = &self.progress;
        Version {
            id: DocumentId::unique(),
            source: self.source.clone(),
            // An empty name refers to the base scenario.
            variant: self.step().variant.clone().filter(|name| !name.is_empty()),
            edited: attempt != start,
            scenario: attempt.clone(),
        }
    }

    /// Hides the part of the run after the step's end time, which would give a question away.
    /// Nothing is hidden once the scenario has changed, or during a task without an open question.
    pub(in crate::app) fn truncate(&mut self, shown: &ShownScenario) {
        let is_open_question = !self.answers().is_empty() && self.progress.solution.is_none();
        let is_working_on_task = self.task().is_some() && !is_open_question;
        let has_changed_scenario = self.progress.attempt != self.progress.start;
        if is_working_on_task || has_changed_scenario {
            self.truncated = None;
            return;
        }
        let until = self.step().until.filter(|until| *until < shown.plan().until());
        self.truncated = until.map(|until| Shared::new(shown.truncated(until)));
    }
}

fn initial_progress(step: &LessonStep, previous_solution: Option<&Scenario>) -> StepProgress {
    let playhead = step.window.map_or(Instant::ZERO, |[from, _]| from);
    StepProgress::new(Rc::new(step.start(previous_solution)), playhead)
}

/// Returns the shapes that a text refers to, in order.
pub(crate) fn marks_in<'a>(spans: impl IntoIterator<Item = &'a Span>) -> Vec<Mark> {
    spans.into_iter().flat_map(Span::marks).map(|(_, mark)| mark.clone()).collect()
}

/// Returns a text without its markup.
pub(crate) fn plain_text(spans: &[Span]) -> String {
    spans.iter().map(Span::text).collect()
}

/// Removes the value at a JSON Pointer, along with any parent objects that become empty.
fn remove_pointer(value: &mut Value, pointer: &str) {
    let Some((parent, key)) = pointer.rsplit_once('/') else { return };
    match value.pointer_mut(parent) {
        Some(Value::Object(map)) => {
            map.shift_remove(key);
            if map.is_empty() {
                remove_pointer(value, parent);
            }
        }
        Some(Value::Array(items)) => {
            // Removing the item would shift the items that other pointers refer to.
            if let Ok(index) = key.parse::<usize>()
                && let Some(item) = items.get_mut(index)
            {
                *item = Value::Null;
            }
        }
        _ => {}
    }
}
