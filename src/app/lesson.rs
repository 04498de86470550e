//! A lesson that is open: which step it shows, what was answered, and what became of each task.

use crate::app::edit::PauseRef;
use crate::app::lesson_field::TaskField;
use crate::app::run::{Run, Shown};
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

/// The gallery's scenarios that have a lesson, in the order in which they teach.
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

/// What can be done in a lesson.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum LessonCommand {
    /// Opens a lesson of the gallery, or that of the scenario on display, at a step counted from 0.
    Open(Option<String>, usize),
    /// Goes to a step, counted from 0.
    GoTo(usize),
    /// Goes to the next step; after the last one, to the next lesson.
    Next,
    /// Goes to the step before.
    Back,
    /// Answers the step's question with one of its answers.
    Answer(usize),
    /// Shows the task's hint.
    Hint,
    /// Goes to the first step and forgets what was done.
    Restart,
    /// Opens the workbench with the scenario on display.
    Leave,
}

/// A lesson that is open.
#[derive(Clone, Debug)]
pub(crate) struct OpenLesson {
    /// The document that tells it.
    pub(crate) source: Rc<Source>,
    /// The step on display, counted from 0.
    pub(crate) place: usize,
    /// The step at which it was opened.
    pub(crate) first: usize,
    /// Whether the workbench is shown instead. The lesson can be gone back to.
    pub(crate) is_left: bool,
    /// What was done at each step.
    pub(crate) done: Vec<StepProgress>,
    /// The run up to the step's instant; none where nothing is hidden.
    pub(crate) cut: Option<Shared<Shown>>,
    /// Where time stood before this step, if it runs on from there.
    pub(crate) runs_from: Option<Instant>,
    /// What the step's task began with.
    pub(crate) original: Option<Shared<Shown>>,
    /// Whether a new visit returned to it.
    pub(crate) is_resumed: bool,
}

/// What was done at a step.
#[derive(Clone, Debug, Default)]
pub(crate) struct StepProgress {
    /// The answers given, the newest last.
    pub(crate) answers: Vec<usize>,
    /// What a task was changed to.
    pub(crate) version: Option<Version>,
    /// Whether the hint is shown.
    pub(crate) hint: bool,
}

/// How far a task is.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct TaskState {
    /// What the run must come to, and whether it does.
    pub checks: Vec<(String, bool)>,
    /// What the run comes to, as a sentence.
    pub found: String,
}

/// A name for a lesson's step, as an address has it: the scenario's name, and the step from 1.
pub(crate) type LessonPlace = (String, usize);

impl OpenLesson {
    pub(crate) fn new(source: Rc<Source>, place: usize) -> Option<Self> {
        let n_steps = source.document.lesson.as_ref()?.steps.len();
        let done = vec![StepProgress::default(); n_steps];
        Some(Self {
            source,
            place: place.min(n_steps - 1),
            first: place.min(n_steps - 1),
            is_left: false,
            done,
            cut: None,
            runs_from: None,
            original: None,
            is_resumed: false,
        })
    }

    /// All steps.
    pub(crate) fn steps(&self) -> &[LessonStep] {
        self.source.document.lesson.as_ref().map_or(&[], |lesson| &lesson.steps)
    }

    /// The step on display.
    pub(crate) fn step(&self) -> &LessonStep {
        &self.steps()[self.place]
    }

    /// Its place, counted from 0.
    pub(crate) fn place(&self) -> usize {
        self.place
    }

    /// Whether a frame leads to the step before: course notes can begin with any step.
    pub(crate) fn goes_back_in_frame(&self) -> bool {
        self.place > self.first
    }

    /// The question that the lesson answers.
    pub(crate) fn title(&self) -> &str {
        &self.source.document.scenario.title
    }

    /// Its place among the gallery's lessons, counted from 0.
    pub(crate) fn number(&self) -> Option<usize> {
        LESSONS.iter().position(|name| self.source.name.as_deref() == Some(name))
    }

    /// The lesson's name, if it is in the gallery, and the step on display, from 1.
    pub(crate) fn address(&self) -> (Option<String>, usize) {
        (self.source.name.clone(), self.place + 1)
    }

    /// What rows of the drawing are called, by the name of the process.
    pub(crate) fn rows(&self) -> &[(String, String)] {
        self.source.document.lesson.as_ref().map_or(&[], |lesson| &lesson.rows)
    }

    /// Whether the hint is shown.
    pub(crate) fn shows_hint(&self) -> bool {
        self.done[self.place].hint
    }

    /// Until when the drawing shows what happens; none: to the end.
    pub(crate) fn now(&self) -> Option<Instant> {
        self.cut.as_ref().map(|shown| shown.plan().until())
    }

    /// The run up to that instant, if something is hidden.
    pub(crate) fn cut(&self) -> Option<&Shared<Shown>> {
        self.cut.as_ref()
    }

    /// Where time stood before this step, if it runs on from there.
    pub(crate) fn runs_from(&self) -> Option<Instant> {
        self.runs_from
    }

    /// Whether a new visit returned to it, and nothing was done since.
    pub(crate) fn is_resumed(&self) -> bool {
        self.is_resumed
    }

    /// What the step's task began with.
    pub(crate) fn original(&self) -> Option<&Shared<Shown>> {
        self.original.as_ref()
    }

    /// The answers given at the step on display, the newest last.
    pub(crate) fn answers(&self) -> &[usize] {
        &self.done[self.place].answers
    }

    /// The answer whose run is shown.
    pub(crate) fn tried(&self) -> Option<&Answer> {
        let newest = self.answers().last()?;
        self.step().ask.get(*newest).filter(|answer| answer.variant.is_some())
    }

    /// Whether the replies to the step's question stand below its answers. Otherwise an answer leads
    /// to the next step, and the reply stands above that one's text.
    pub(crate) fn replies_here(&self) -> bool {
        self.tried().is_some() || (asks_for_several(self.step()) && !self.answers().is_empty())
    }

    /// What was answered to the question before this step, if it was wrong and its reply was not
    /// read yet, and the right answer.
    pub(crate) fn truth(&self) -> Option<(Option<&Answer>, &Answer)> {
        let before = self.place.checked_sub(1)?;
        let step = &self.steps()[before];
        if asks_for_several(step) {
            return None;
        }
        let right = step.ask.iter().find(|answer| answer.right)?;
        let given = self.done[before].answers.last().and_then(|place| step.ask.get(*place));
        Some((given.filter(|answer| !answer.right && answer.variant.is_none()), right))
    }

    /// Whether the answer to the question before was right.
    pub(crate) fn was_right(&self) -> bool {
        let before = self.place.checked_sub(1);
        before.is_some_and(|before| {
            let newest = self.done[before].answers.last();
            newest.is_some_and(|place| self.steps()[before].ask[*place].right)
        })
    }

    /// Whether fencing tokens are drawn: from the first step on that names them.
    pub(crate) fn shows_tokens(&self) -> bool {
        self.steps()[..=self.place].iter().any(|step| names(step, &Mark::Tokens))
    }

    /// Whether it is drawn what the clients believe.
    pub(crate) fn shows_beliefs(&self) -> bool {
        names(self.step(), &Mark::Beliefs)
    }

    /// What the text points at in the drawing, in the order of its numbers.
    pub(crate) fn marks(&self) -> Vec<Mark> {
        if self.tried().is_some() {
            return Vec::new();
        }
        let step = self.step();
        let spans = step.say.iter().chain(step.ask.iter().map(|it| &it.answer)).flatten();
        spans.filter_map(marked).cloned().collect()
    }

    /// Which parts of the drawing can be dragged.
    pub(crate) fn handles(&self) -> Vec<(TimelineItem, Part)> {
        let change = self.step().task.iter().flat_map(|task| &task.change);
        change.filter_map(|path| pause_part(path)).collect()
    }

    /// What can be changed in a field.
    pub(crate) fn fields(&self, scenario: &Scenario) -> Vec<TaskField> {
        let change = self.step().task.iter().flat_map(|task| &task.change);
        let fields = change.filter(|path| pause_part(path).is_none());
        fields.map(|path| TaskField::new(path, scenario)).collect()
    }

    /// Whether the step's task allows this change; without a task, nothing may change.
    pub(crate) fn allows(&self, before: &Scenario, after: &Scenario) -> bool {
        let Some(task) = &self.step().task else { return false };
        let [mut before, mut after] = [print(before), print(after)];
        for path in &task.change {
            take_out(&mut before, path);
            take_out(&mut after, path);
        }
        before == after
    }

    /// What was left at the step, or else what it begins with.
    pub(crate) fn version(&self) -> Option<Version> {
        self.done[self.place].version.clone().or_else(|| self.first_version())
    }

    /// The version that the step begins with.
    pub(crate) fn first_version(&self) -> Option<Version> {
        let variant = self.tried().map_or(&self.step().variant, |answer| &answer.variant);
        // The scenario itself is the variant without a name.
        let variant = variant.clone().filter(|name| !name.is_empty());
        Version::of(self.source.clone(), variant).ok()
    }

    /// Until when the step shows what happens, if something comes later.
    pub(crate) fn until(&self, end: Instant) -> Option<Instant> {
        let hides = self.step().task.is_none() && self.tried().is_none();
        self.step().until.filter(|until| hides && *until < end)
    }
}

impl TaskState {
    /// What a run means for the task of a step, if it has one.
    pub(crate) fn new(step: &LessonStep, run: &Run) -> Option<Self> {
        let holds = |part: &Expectation| compare(part, &run.report, &run.plan.run_info).is_empty();
        let checks = lesson_checks::checks(&step.task.as_ref()?.expect, run.plan.run_info.time);
        let marks = step.say.iter().flatten().filter_map(marked);
        let past_fence = marks.filter_map(|mark| lesson_checks::past_the_fence(mark, run)).next();
        // About the first thing that is missing.
        let missing = checks.iter().find(|(_, part)| !holds(part));
        let instead = || lesson_checks::instead(&missing?.1, run);
        let found = past_fence.or_else(instead);
        Some(Self {
            checks: checks.into_iter().map(|(text, part)| (text, holds(&part))).collect(),
            found: found.unwrap_or_else(|| describe::capitalized(&run.report.sentence)),
        })
    }

    /// Whether the task is solved.
    pub(crate) fn is_solved(&self) -> bool {
        self.checks.iter().all(|(_, holds)| *holds)
    }
}

/// What a piece of text points at.
pub(crate) fn marked(span: &Span) -> Option<&Mark> {
    match span {
        Span::Mark(_, mark) => Some(mark),
        Span::Text(_) | Span::Term(_) => None,
    }
}

fn names(step: &LessonStep, layer: &Mark) -> bool {
    step.say.iter().flatten().filter_map(marked).any(|mark| mark == layer)
}

/// Whether a question has more than one right answer; then all replies are worth reading.
fn asks_for_several(step: &LessonStep) -> bool {
    step.ask.iter().filter(|answer| answer.right).count() > 1
}

/// The part of a pause that a JSON Pointer names.
fn pause_part(pointer: &str) -> Option<(TimelineItem, Part)> {
    let mut keys = pointer.strip_prefix("/clients/")?.split('/');
    let (client, list, place) = (keys.next()?, keys.next()?, keys.next()?);
    let pause = PauseRef { client: client.parse().ok()?, place: place.parse().ok()? };
    let process = ProcessId(u8::try_from(pause.client).ok()?);
    let part = match keys.next() {
        Some("for") => Part::End,
        Some("at") => Part::Body,
        _ => return None,
    };
    (list == "pauses").then_some((TimelineItem::Pause { process, place: pause.place }, part))
}

/// Takes out what a JSON Pointer names, with the objects that are empty without it.
fn take_out(value: &mut Value, pointer: &str) {
    let Some((parent, key)) = pointer.rsplit_once('/') else { return };
    match value.pointer_mut(parent) {
        Some(Value::Object(map)) => {
            map.shift_remove(key);
            if map.is_empty() {
                take_out(value, parent);
            }
        }
        Some(Value::Array(items)) => {
            if let Some(item) = key.parse().ok().and_then(|place: usize| items.get_mut(place)) {
                *item = Value::Null;
            }
        }
        _ => {}
    }
}
