//! A lesson's simplified timeline, with numbered marks for the items that the text mentions.

use crate::app::{OpenLesson, Run, ShownScenario, Switch, span_mark};
use leaseline::id::ProcessId;
use leaseline::protocol::MessageName;
use leaseline::scenario::{Answer, Control, Mark};
use leaseline::time::{Instant, TimeRange};
use leaseline::trace::RunInfo;
use leaseline_draw::Shared;
use leaseline_draw::view::{Folding, Layers, Layout, Scene, SceneOptions};

/// The timeline options for one lesson step.
#[derive(Clone, PartialEq)]
pub(crate) struct LessonDrawing {
    /// The complete run. Lanes are sized for it, so that the layout is stable between steps.
    pub complete: Shared<ShownScenario>,
    /// The instant after which events are hidden. `None` shows the whole run.
    pub now: Option<Instant>,
    /// The numbered items, in order.
    pub marks: Vec<Mark>,
    /// The task's handles and switches.
    pub controls: Vec<Control>,
    /// Further switches, such as one whose options are answers.
    pub switches: Vec<Switch>,
    /// The instant from which an animation reveals the run. `None` disables the animation.
    pub animate_from: Option<Instant>,
    /// Whether arrows show where to drag.
    pub drag_hints: bool,
    /// Whether client beliefs are drawn.
    pub beliefs: bool,
    /// Whether tokens are drawn.
    pub tokens: bool,
    /// Custom lane headings by process name. The key `tokens` sets the term used for tokens.
    pub headings: Vec<(String, String)>,
    /// The instant before which messages are faded, because an earlier step covered them.
    pub fade_before: Option<Instant>,
    /// The message whose outcome the step's question is about.
    pub question_message: Option<MessageName>,
    /// The index of the answer that contains each mark, parallel to `marks`.
    pub answers: Vec<Option<usize>>,
}

impl LessonDrawing {
    /// Creates the options for the current step.
    pub(crate) fn new(
        lesson: &OpenLesson,
        complete: &Shared<ShownScenario>,
        drag_hints: bool,
    ) -> Self {
        Self {
            complete: complete.clone(),
            now: lesson.visible_until(),
            marks: marks(lesson, complete.run()),
            controls: lesson.step().task.iter().flat_map(|task| task.controls.clone()).collect(),
            switches: Vec::new(),
            animate_from: lesson.animate_from(),
            drag_hints,
            beliefs: lesson.shows_beliefs(),
            tokens: lesson.shows_tokens(),
            headings: lesson.lane_labels().to_vec(),
            fade_before: fade_before(lesson),
            question_message: question_message(lesson, complete.run()),
            answers: answer_indices(lesson),
        }
    }

    /// Lays out `run` on the complete run's time axis.
    pub(crate) fn lay_out(&self, run: &Run, layout: &Layout, options: SceneOptions<'_>) -> Scene {
        let full_range = TimeRange::new(Instant::ZERO, self.complete.plan().until());
        // In the vertical layout, leave room for a question below the drawing.
        let axis_length = Some(300);
        let layers = Layers {
            tokens: self.tokens,
            beliefs: self.beliefs,
            remarks: false,
            folds: Folding::Denials,
        };
        let layout =
            Layout { range: layout.range.or(Some(full_range)), axis_length, layers, ..*layout };
        let message = |mark: &Mark| if let Mark::Message(name) = mark { Some(*name) } else { None };
        let token_name = self.headings.iter().find(|(row, _)| row == "tokens");
        let options = SceneOptions {
            complete_run: Some(self.complete.run()),
            headings: &self.headings,
            token_name: token_name.map(|(_, name)| name.as_str()),
            fade_before: self.fade_before,
            highlighted: &self.marks.iter().filter_map(message).collect::<Vec<_>>(),
            ..options
        };
        Scene::with_options(run, &layout, options)
    }
}

/// Returns the end of the previous step if the current step continues the same run.
fn fade_before(lesson: &OpenLesson) -> Option<Instant> {
    let previous = &lesson.steps()[lesson.index().checked_sub(1)?];
    let step = lesson.step();
    let continues =
        step.variant == previous.variant && step.task.is_none() && lesson.tried_answer().is_none();
    previous.until.filter(|_| continues)
}

/// Returns the first message that the next step mentions and whose outcome is still hidden.
/// Returns `None` if the answers have marks of their own.
fn question_message(lesson: &OpenLesson, complete_run: &Run) -> Option<MessageName> {
    let (step, next) = (lesson.step(), lesson.steps().get(lesson.index() + 1)?);
    let is_unanswered = !step.ask.is_empty() && !lesson.shows_replies_inline();
    if !is_unanswered
        || step.variant != next.variant
        || answer_indices(lesson).iter().any(Option::is_some)
    {
        return None;
    }
    let now = lesson.visible_until()?;
    let arrives_later = |name: &MessageName| {
        let mut messages = complete_run.report.history.messages.iter();
        let message = messages.find(|message| message.name == *name);
        message.is_some_and(|message| message.arrival.is_none_or(|arrival| arrival.at > now))
    };
    let mentioned_messages =
        next.say.iter().flatten().filter_map(span_mark).filter_map(|mark| match mark {
            Mark::Message(name) => Some(*name),
            _ => None,
        });
    mentioned_messages.into_iter().find(arrives_later)
}

/// Returns the index of the answer that contains each mark, or `None` for marks in the text.
fn answer_indices(lesson: &OpenLesson) -> Vec<Option<usize>> {
    let step = lesson.step();
    let in_text = step.say.iter().flatten().filter_map(span_mark).map(|_| None);
    let in_answer = |(n, answer): (usize, &Answer)| {
        let marks = answer.answer.iter().filter_map(span_mark).count();
        vec![Some(n); marks]
    };
    in_text.chain(step.ask.iter().enumerate().flat_map(in_answer)).collect()
}

/// Returns the step's marks. Grants and pauses in answers are marked at their start times.
fn marks(lesson: &OpenLesson, complete_run: &Run) -> Vec<Mark> {
    let mut marks = lesson.marks();
    let text_mark_count = lesson.step().say.iter().flatten().filter_map(span_mark).count();
    let (history, run_info) = (&complete_run.report.history, &complete_run.plan.run_info);
    for mark in marks.iter_mut().skip(text_mark_count) {
        let at = match mark {
            Mark::Grant(n) => history.grants.get(*n - 1).map(|grant| grant.at),
            Mark::Pause(client, n) => find_process(run_info, client)
                .and_then(|process| history.pauses_of(process).nth(*n - 1))
                .map(|pause| pause.range.from),
            _ => None,
        };
        *mark = at.map_or(mark.clone(), Mark::Instant);
    }
    marks
}

/// Looks up a process by name. `service` refers to the lock service.
pub(super) fn find_process(run_info: &RunInfo, name: &str) -> Option<ProcessId> {
    if name == "service" {
        return Some(run_info.service());
    }
    let index = run_info.names.iter().position(|candidate| candidate == name)?;
    Some(ProcessId(u8::try_from(index).ok()?))
}
