//! The state of an open lesson: its current step, answers and tasks.

use crate::app::edit::PauseRef;
use crate::app::lesson_field::TaskField;
use crate::app::run::{Run, ShownScenario};
use crate::app::version::{Source, Version};
use crate::app::{describe, lesson_checks};
use leaseline::id::ProcessId;
use leaseline::property::{Expectation, compare};
use leaseline::scenario::{Answer, LessonStep, Mark, Scenario, Span, print};
use leaseline::time::Instant;
use leaseline_draw::Shared;
use leaseline_draw::view::gesture::{Part, TimelineItem};
use serde_json::Value;
use std::rc::Rc;

/// The gallery's lessons in teaching order.
pub(crate) const LESSONS: [&str; 9] = [
    "two-holders",
    "crashed-holder",
    "renew-every-third",
    "check-then-write",
    "two-holders-fenced",
    "stop-before-expiry",
    "billing-twice",
    "forgotten-counter",
    "old-leader",
];

/// A user action in a lesson.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum LessonCommand {
    /// Opens a gallery lesson at a step index. `None` opens the current scenario's lesson.
    Open(Option<String>, usize),
    /// Goes to the step at an index.
    GoTo(usize),
    /// Goes to the next step, or to the next lesson after the last step.
    Next,
    /// Goes to the previous step.
    Back,
    /// Chooses the answer at an index.
    Answer(usize),
    /// Shows the task's hint.
    Hint,
    /// Clears all progress and goes to the first step.
    Restart,
    /// Leaves the lesson for the workbench (the full editor), keeping the scenario on display.
    Leave,
}

/// A lesson and the user's progress in it.
#[derive(Clone, Debug)]
pub(crate) struct OpenLesson {
    /// The document that contains the lesson.
    pub(crate) source: Rc<Source>,
    /// The index of the current step.
    pub(crate) index: usize,
    /// The index of the step at which the lesson was opened.
    pub(crate) first_index: usize,
    /// Whether the user has switched to the workbench. Progress is kept for their return.
    pub(crate) is_suspended: bool,
    /// The progress at each step.
    pub(crate) progress: Vec<StepProgress>,
    /// The run up to the step's end time, or `None` if the whole run is visible.
    pub(crate) truncated: Option<Shared<ShownScenario>>,
    /// The previous step's end time, if this step continues the same run.
    pub(crate) animate_from: Option<Instant>,
    /// The unedited scenario of the step's task.
    pub(crate) original: Option<Shared<ShownScenario>>,
    /// Whether the lesson was restored from an earlier visit.
    pub(crate) is_resumed: bool,
}

/// The user's progress at one step.
#[derive(Clone, Debug, Default)]
pub(crate) struct StepProgress {
    /// The indices of the chosen answers, oldest first.
    pub(crate) answers: Vec<usize>,
    /// The latest attempt at the task.
    pub(crate) version: Option<Version>,
    /// Whether the hint is shown.
    pub(crate) hint: bool,
}

/// The result of checking a run against a task.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct TaskState {
    /// The description of each requirement, and whether it is met.
    pub checks: Vec<(String, bool)>,
    /// The actual outcome in one sentence.
    pub summary: String,
}

/// A lesson name and a one-based step number, as used in URLs.
pub(crate) type LessonPosition = (String, usize);

impl OpenLesson {
    pub(crate) fn new(source: Rc<Source>, index: usize) -> Option<Self> {
        let step_count = source.document.lesson.as_ref()?.steps.len();
        let progress = vec![StepProgress::default(); step_count];
        Some(Self {
            source,
            index: index.min(step_count - 1),
            first_index: index.min(step_count - 1),
            is_suspended: false,
            progress,
            truncated: None,
            animate_from: None,
            original: None,
            is_resumed: false,
        })
    }

    /// Returns all steps.
    pub(crate) fn steps(&self) -> &[LessonStep] {
        self.source.document.lesson.as_ref().map_or(&[], |lesson| &lesson.steps)
    }

    /// Returns the current step.
    pub(crate) fn step(&self) -> &LessonStep {
        &self.steps()[self.index]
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
        LESSONS.iter().position(|name| self.source.name.as_deref() == Some(name))
    }

    /// Returns the gallery name, if any, and the one-based step number.
    pub(crate) fn route(&self) -> (Option<String>, usize) {
        (self.source.name.clone(), self.index + 1)
    }

    /// Returns pairs of process name and lane label.
    pub(crate) fn lane_labels(&self) -> &[(String, String)] {
        self.source.document.lesson.as_ref().map_or(&[], |lesson| &lesson.rows)
    }

    /// Returns `true` if the hint is shown.
    pub(crate) fn shows_hint(&self) -> bool {
        self.progress[self.index].hint
    }

    /// Returns the time after which events are hidden, if any are.
    pub(crate) fn visible_until(&self) -> Option<Instant> {
        self.truncated.as_ref().map(|shown| shown.plan().until())
    }

    /// Returns the visible part of the run, or `None` if all of it is visible.
    pub(crate) fn truncated(&self) -> Option<&Shared<ShownScenario>> {
        self.truncated.as_ref()
    }

    /// Returns the previous step's end time, if this step continues the same run.
    pub(crate) fn animate_from(&self) -> Option<Instant> {
        self.animate_from
    }

    /// Returns `true` if the lesson was restored from an earlier visit and not used since.
    pub(crate) fn is_resumed(&self) -> bool {
        self.is_resumed
    }

    /// Returns the unedited scenario of the step's task.
    pub(crate) fn original(&self) -> Option<&Shared<ShownScenario>> {
        self.original.as_ref()
    }

    /// Returns the indices of the answers chosen at this step, oldest first.
    pub(crate) fn answers(&self) -> &[usize] {
        &self.progress[self.index].answers
    }

    /// Returns the latest answer if it has its own variant to show.
    pub(crate) fn tried_answer(&self) -> Option<&Answer> {
        let latest = self.answers().last()?;
        self.step().ask.get(*latest).filter(|answer| answer.variant.is_some())
    }

    /// Returns `true` if replies appear below the answers. Otherwise, answering advances the lesson
    /// and the reply appears at the top of the next step.
    pub(crate) fn shows_replies_inline(&self) -> bool {
        self.tried_answer().is_some()
            || (has_multiple_correct_answers(self.step()) && !self.answers().is_empty())
    }

    /// Returns the user's answer and the correct answer to the previous step's question. The user's
    /// answer is omitted if it was correct or its reply was already shown. Returns `None` unless
    /// the question has exactly one correct answer.
    pub(crate) fn previous_answers(&self) -> Option<(Option<&Answer>, &Answer)> {
        let before = self.index.checked_sub(1)?;
        let step = &self.steps()[before];
        if has_multiple_correct_answers(step) {
            return None;
        }
        let correct = step.ask.iter().find(|answer| answer.right)?;
        let user_answer =
            self.progress[before].answers.last().and_then(|index| step.ask.get(*index));
        Some((user_answer.filter(|answer| !answer.right && answer.variant.is_none()), correct))
    }

    /// Returns `true` if the previous step's question was answered correctly.
    pub(crate) fn answered_correctly(&self) -> bool {
        let before = self.index.checked_sub(1);
        before.is_some_and(|before| {
            let latest = self.progress[before].answers.last();
            latest.is_some_and(|index| self.steps()[before].ask[*index].right)
        })
    }

    /// Returns `true` if this or an earlier step has introduced fencing tokens.
    pub(crate) fn shows_tokens(&self) -> bool {
        self.steps()[..=self.index].iter().any(|step| has_mark(step, &Mark::Tokens))
    }

    /// Returns `true` if the timeline shows when each client believes that it holds the lock.
    pub(crate) fn shows_beliefs(&self) -> bool {
        has_mark(self.step(), &Mark::Beliefs)
    }

    /// Returns the timeline items that the text refers to, in order of appearance.
    pub(crate) fn marks(&self) -> Vec<Mark> {
        if self.tried_answer().is_some() {
            return Vec::new();
        }
        let step = self.step();
        let spans = step.say.iter().chain(step.ask.iter().map(|option| &option.answer)).flatten();
        spans.filter_map(span_mark).cloned().collect()
    }

    /// Returns the drag handles that the task enables.
    pub(crate) fn handles(&self) -> Vec<(TimelineItem, Part)> {
        let change = self.step().task.iter().flat_map(|task| &task.change);
        change.filter_map(|path| pause_part(path)).collect()
    }

    /// Returns the task's input fields.
    pub(crate) fn fields(&self, scenario: &Scenario) -> Vec<TaskField> {
        let change = self.step().task.iter().flat_map(|task| &task.change);
        let fields = change.filter(|path| pause_part(path).is_none());
        fields.map(|path| TaskField::new(path, scenario)).collect()
    }

    /// Returns `true` if the step has a task that allows this change.
    pub(crate) fn allows(&self, before: &Scenario, after: &Scenario) -> bool {
        let Some(task) = &self.step().task else { return false };
        let [mut before, mut after] = [print(before), print(after)];
        for path in &task.change {
            remove_pointer(&mut before, path);
            remove_pointer(&mut after, path);
        }
        before == after
    }

    /// Returns the saved attempt at this step, or else the initial version.
    pub(crate) fn version(&self) -> Option<Version> {
        self.progress[self.index].version.clone().or_else(|| self.initial_version())
    }

    /// Returns the version that the step starts with.
    pub(crate) fn initial_version(&self) -> Option<Version> {
        let variant = self.tried_answer().map_or(&self.step().variant, |answer| &answer.variant);
        // An empty name refers to the base scenario.
        let variant = variant.clone().filter(|name| !name.is_empty());
        Version::new(self.source.clone(), variant).ok()
    }

    /// Returns the step's end time, if the step hides the part of the run between then and `end`.
    pub(crate) fn until(&self, end: Instant) -> Option<Instant> {
        let hides_rest = self.step().task.is_none() && self.tried_answer().is_none();
        self.step().until.filter(|until| hides_rest && *until < end)
    }
}

impl TaskState {
    /// Checks a run against the step's task, if it has one.
    pub(crate) fn new(step: &LessonStep, run: &Run) -> Option<Self> {
        let is_met = |part: &Expectation| compare(part, &run.report, &run.plan.run_info).is_empty();
        let checks = lesson_checks::checks(&step.task.as_ref()?.expect, run.plan.run_info.time);
        let marks = step.say.iter().flatten().filter_map(span_mark);
        let fence_explanation =
            marks.filter_map(|mark| lesson_checks::explain_accepted_write(mark, run)).next();
        // Explain only the first unmet requirement.
        let first_unmet = checks.iter().find(|(_, part)| !is_met(part));
        let actual = || lesson_checks::describe_actual(&first_unmet?.1, run);
        let summary = fence_explanation.or_else(actual);
        Some(Self {
            checks: checks.into_iter().map(|(text, part)| (text, is_met(&part))).collect(),
            // The run's own headline names the causes, which would give away the answer.
            summary: summary
                .unwrap_or_else(|| describe::capitalized(&run.plan.clone().run().report.sentence)),
        })
    }

    /// Returns `true` if every requirement is met.
    pub(crate) fn is_solved(&self) -> bool {
        self.checks.iter().all(|(_, is_met)| *is_met)
    }
}

/// Returns the mark that a span of text refers to, if any.
pub(crate) fn span_mark(span: &Span) -> Option<&Mark> {
    match span {
        Span::Mark(_, mark) => Some(mark),
        Span::Text(_) | Span::Term(_) => None,
    }
}

fn has_mark(step: &LessonStep, target: &Mark) -> bool {
    step.say.iter().flatten().filter_map(span_mark).any(|mark| mark == target)
}

fn has_multiple_correct_answers(step: &LessonStep) -> bool {
    step.ask.iter().filter(|answer| answer.right).count() > 1
}

/// Returns the pause handle that edits the value at a JSON Pointer.
fn pause_part(pointer: &str) -> Option<(TimelineItem, Part)> {
    let mut keys = pointer.strip_prefix("/clients/")?.split('/');
    let (client, list, index) = (keys.next()?, keys.next()?, keys.next()?);
    let pause = PauseRef { process: client.parse().ok()?, index: index.parse().ok()? };
    let process = ProcessId(u8::try_from(pause.process).ok()?);
    let part = match keys.next() {
        Some("for") => Part::End,
        Some("at") => Part::Body,
        _ => return None,
    };
    (list == "pauses").then_some((TimelineItem::Pause { process, index: pause.index }, part))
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
            if let Some(item) = key.parse().ok().and_then(|index: usize| items.get_mut(index)) {
                *item = Value::Null;
            }
        }
        _ => {}
    }
}
