//! The timeline options of a lesson step.
//!
//! A step can stop the run at an instant, hide lanes and messages, rename headings, and offer
//! controls. Its text contains *marks*: words that refer to a shape in the drawing. This module
//! gathers all of that from the open lesson, so that the timeline needs no other part of it.

use crate::app::lesson::{OpenLesson, marks_in};
use crate::app::run::{Run, ShownScenario};
use crate::ui::lesson::figure::switches;
use crate::ui::lesson::targets::AnswerTarget;
use crate::ui::widgets::Switch;
use leaseline_draw::Shared;
use leaseline_draw::view::{Folding, Layers, Layout, LeaseBars, Scene, SceneOptions};
use leaseline_engine::scenario::{Control, LessonStep, Mark, ViewMode};
use leaseline_engine::sim::id::ProcessId;
use leaseline_engine::sim::protocol::MessageName;
use leaseline_engine::sim::time::{Instant, TimeRange};
use leaseline_engine::trace::RunInfo;

/// The name by which a lesson refers to the lock service, whatever its nodes are called.
const SERVICE_NAME: &str = "service";

/// The key among a step's headings that renames tokens instead of a lane.
const TOKENS_KEY: &str = "tokens";

/// The timeline options for one lesson step.
#[derive(Clone, PartialEq)]
pub(crate) struct LessonDrawing {
    /// The instant after which events are hidden. `None` shows the whole run.
    pub now: Option<Instant>,
    /// Whether the student can move the playhead.
    pub has_playhead: bool,
    /// The values that the student can drag.
    pub controls: Vec<Control>,
    /// The switches that sit on lanes.
    pub switches: Vec<Switch>,
    /// Whether the handles invite the student to drag them.
    pub shows_drag_hints: bool,
    /// Whether this is the step that the page shows while the app loads.
    pub is_prerendered: bool,
    /// The complete run. Lanes are sized for it, so that the layout is stable between steps.
    pub(super) untruncated: Shared<ShownScenario>,
    /// The shapes that the text refers to.
    pub(super) marks: Vec<Mark>,
    /// The shape that the hovered word refers to.
    pub(super) highlighted: Option<Mark>,
    /// The answers that are lanes or instants.
    pub(super) targets: Vec<AnswerTarget>,
    /// The message whose outcome the step's question is about.
    pub(super) question_message: Option<MessageName>,
    /// The range of the time axis.
    window: TimeRange,
    layers: Layers,
    /// Custom lane headings by process name. [`TOKENS_KEY`] sets the term used for tokens.
    headings: Vec<(String, String)>,
    hidden_lanes: Vec<ProcessId>,
    hidden_messages: Vec<MessageName>,
    lease_bars: LeaseBars,
    /// The headings of the lanes that exist only as answers.
    extra_lanes: Vec<String>,
    /// The instant before which messages are faded, because an earlier step covered them.
    fade_before: Option<Instant>,
}

impl LessonDrawing {
    /// The width of a lesson page's drawing on a laptop, in pixels.
    pub(crate) const WIDTH: u32 = 868;
    /// The same width on a phone.
    pub(super) const PHONE_WIDTH: u32 = 390;

    /// Creates the options for drawing `untruncated` in the current step.
    pub(crate) fn new(lesson: &OpenLesson, untruncated: &Shared<ShownScenario>) -> Self {
        let step = lesson.step();
        let run = untruncated.run();
        let run_info = &untruncated.plan().run_info;
        let [from, to] = step.window.unwrap_or([Instant::ZERO, untruncated.plan().until()]);

        let answer_texts = lesson.answers().iter().map(|answer| &answer.answer);
        let marks = marks_in(step.say.iter().chain(answer_texts).flatten());
        let ends_with_beliefs =
            lesson.is_solved() && marks_in(step.done.iter().flatten()).contains(&Mark::Beliefs);
        let messages = run.report.history.messages.iter().map(|message| message.name);
        let handles = lesson.controls().iter().filter(|control| !control.is_switch());
        let can_add_check = lesson.answers().iter().any(|answer| answer.lane.is_some())
            || switches(lesson).any(|switch| switch.is_toggle());

        Self {
            now: lesson.visible_until(),
            has_playhead: lesson.has_playhead(),
            controls: handles.cloned().collect(),
            switches: switches(lesson).filter(|switch| switch.lane.is_some()).collect(),
            shows_drag_hints: lesson.progress.is_untouched() && lesson.animation.is_none(),
            is_prerendered: lesson.gallery_index() == Some(0) && lesson.index() == 0,
            untruncated: untruncated.clone(),
            highlighted: lesson.highlighted.clone(),
            targets: AnswerTarget::all(lesson),
            question_message: question_message(lesson, run),
            window: TimeRange::new(from, to),
            layers: Layers {
                tokens: lesson.shows_tokens(),
                versions: !step.hides("versions"),
                beliefs: marks.contains(&Mark::Beliefs) || ends_with_beliefs,
                messages: lesson.view() == ViewMode::Detailed,
                remarks: false,
                unused_resources: true,
                fence_room: lesson.shows_tokens() && can_add_check,
                folds: Folding::Repeats,
            },
            marks,
            headings: step.rows.clone(),
            hidden_lanes: hidden_lanes(step, run_info),
            hidden_messages: step.hidden_messages(messages),
            lease_bars: lease_bars(step),
            extra_lanes: extra_lanes(lesson, run_info),
            fade_before: fade_before(lesson),
        }
    }

    /// Lays out `run` up to the instant `now`, in the step's view and time window.
    pub(crate) fn lay_out(
        &self,
        run: &Run,
        now: Instant,
        layout: &Layout,
        options: SceneOptions<'_>,
    ) -> Scene {
        let layout =
            Layout { range: layout.range.or(Some(self.window)), layers: self.layers, ..*layout };
        let marked_messages: Vec<_> = self.marks.iter().filter_map(marked_message).collect();
        let token_name = self.headings.iter().find(|(key, _)| key == TOKENS_KEY);
        let options = SceneOptions {
            complete_run: Some(self.untruncated.run()),
            headings: &self.headings,
            token_name: token_name.map(|(_, name)| name.as_str()),
            fade_before: self.fade_before,
            highlighted: &marked_messages,
            hidden_lanes: &self.hidden_lanes,
            hidden_messages: &self.hidden_messages,
            lease_bars: self.lease_bars,
            extra_lanes: &self.extra_lanes,
            ..options
        };
        Scene::at(run, now, &layout, options)
    }
}

/// Returns the processes whose lanes the step hides.
fn hidden_lanes(step: &LessonStep, run_info: &RunInfo) -> Vec<ProcessId> {
    let names = run_info.names.iter().map(String::as_str).chain([SERVICE_NAME]);
    names.filter(|name| step.hides(name)).filter_map(|name| find_process(run_info, name)).collect()
}

/// Returns the lanes that the answers name, but that belong to no process of the run.
fn extra_lanes(lesson: &OpenLesson, run_info: &RunInfo) -> Vec<String> {
    let lanes = lesson.answers().iter().filter_map(|answer| answer.lane.clone());
    lanes.filter(|lane| find_process(run_info, lane).is_none()).collect()
}

/// Returns the message that a mark refers to, if it refers to one.
const fn marked_message(mark: &Mark) -> Option<MessageName> {
    match mark {
        Mark::Message(name) => Some(*name),
        _ => None,
    }
}

/// Returns whether to draw a Raft leader's lease, and with it the followers' promises.
fn lease_bars(step: &LessonStep) -> LeaseBars {
    if step.hides("leases") {
        LeaseBars::None
    } else if step.hides("promises") {
        LeaseBars::Leader
    } else {
        LeaseBars::All
    }
}

/// Returns the end of the previous step if the current step continues the same run.
fn fade_before(lesson: &OpenLesson) -> Option<Instant> {
    let previous = &lesson.steps()[lesson.index().checked_sub(1)?];
    let is_same_scenario = *lesson.progress.attempt == previous.scenario;
    if is_same_scenario && lesson.task().is_none() { previous.until } else { None }
}

/// Returns the message that the step's question is about, which gets a question mark.
///
/// That is the first message that the question marks and that has not arrived yet. Returns `None` if
/// the answers have marks of their own.
fn question_message(lesson: &OpenLesson, complete_run: &Run) -> Option<MessageName> {
    let step = lesson.step();
    let answers_have_marks =
        !marks_in(step.ask.iter().flat_map(|answer| &answer.answer)).is_empty();
    let is_question = !step.ask.is_empty();
    if !is_question || answers_have_marks {
        return None;
    }

    let now = lesson.visible_until()?;
    let is_undelivered = |name: &MessageName| {
        let mut messages = complete_run.report.history.messages.iter();
        let message = messages.find(|message| message.name == *name);
        message.is_some_and(|message| message.arrival.is_none_or(|arrival| arrival.at > now))
    };
    marks_in(step.say.iter().flatten()).iter().filter_map(marked_message).find(is_undelivered)
}

/// Looks up a process by name. [`SERVICE_NAME`] refers to the lock service.
pub(super) fn find_process(run_info: &RunInfo, name: &str) -> Option<ProcessId> {
    if name == SERVICE_NAME {
        return Some(run_info.service());
    }
    let index = run_info.names.iter().position(|candidate| candidate == name)?;
    Some(ProcessId(u8::try_from(index).ok()?))
}
