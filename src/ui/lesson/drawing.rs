//! What a lesson changes about the timeline: less is drawn, and what the text names has a number.

use crate::app::{OpenLesson, Run, Shown, marked};
use leaseline::id::ProcessId;
use leaseline::protocol::MessageName;
use leaseline::scenario::{Answer, Mark};
use leaseline::time::{Instant, TimeRange};
use leaseline::trace::RunInfo;
use leaseline_draw::Shared;
use leaseline_draw::view::gesture::{Part, TimelineItem};
use leaseline_draw::view::{Folding, Layers, Layout, Scene, SceneOptions};
use std::rc::Rc;

/// What a lesson's step wants of the timeline.
#[derive(Clone, PartialEq)]
pub(crate) struct LessonDrawing {
    /// The whole run. Lanes have the size that it needs, so that nothing moves between steps.
    pub whole: Shared<Shown>,
    /// What comes later is hidden; none: nothing is.
    pub now: Option<Instant>,
    /// What has a number, in the order of the numbers.
    pub marks: Vec<Mark>,
    /// What can be dragged.
    pub handles: Rc<Vec<(TimelineItem, Part)>>,
    /// From when on time runs to what is shown; none: it is there at once.
    pub runs_from: Option<Instant>,
    /// Whether arrows show where to drag.
    pub invites: bool,
    /// Whether it is drawn what the clients believe.
    pub beliefs: bool,
    /// Whether tokens are drawn.
    pub tokens: bool,
    /// What rows are called, by the name of the process, and what tokens are.
    pub rows: Vec<(String, String)>,
    /// Messages sent before this are pale: an earlier step was about them.
    pub told_until: Option<Instant>,
    /// The message whose outcome the step's question is about.
    pub asks_about: Option<MessageName>,
    /// The answer that each mark stands in, in the order of the marks.
    pub answers: Vec<Option<usize>>,
}

impl LessonDrawing {
    /// The drawing of the step on display.
    pub(crate) fn new(lesson: &OpenLesson, whole: &Shared<Shown>, invites: bool) -> Self {
        Self {
            whole: whole.clone(),
            now: lesson.now(),
            marks: marks(lesson, whole.run()),
            handles: Rc::new(lesson.handles()),
            runs_from: lesson.runs_from(),
            invites,
            beliefs: lesson.shows_beliefs(),
            tokens: lesson.shows_tokens(),
            rows: lesson.rows().to_vec(),
            told_until: told_until(lesson),
            asks_about: asks_about(lesson, whole.run()),
            answers: answers(lesson),
        }
    }

    /// Whether a part of something can be dragged.
    pub(crate) fn allows(&self, item: TimelineItem, part: Part) -> bool {
        self.handles.contains(&(item, part))
    }

    /// Lays out a run over the time of the whole one.
    pub(crate) fn lay_out(&self, run: &Run, layout: &Layout) -> Scene {
        let whole = TimeRange::new(Instant::ZERO, self.whole.plan().until());
        // Where time runs down, a question fits below the drawing.
        let length = Some(300);
        let layers = Layers {
            tokens: self.tokens,
            beliefs: self.beliefs,
            remarks: false,
            folds: Folding::Refusals,
        };
        let layout = Layout { range: layout.range.or(Some(whole)), length, layers, ..*layout };
        let message = |mark: &Mark| if let Mark::Message(name) = mark { Some(*name) } else { None };
        let token_name = self.rows.iter().find(|(row, _)| row == "tokens");
        let options = SceneOptions {
            complete_run: Some(self.whole.run()),
            headings: &self.rows,
            token_name: token_name.map(|(_, name)| name.as_str()),
            fade_before: self.told_until,
            highlighted: &self.marks.iter().filter_map(message).collect::<Vec<_>>(),
            ..SceneOptions::default()
        };
        Scene::with_options(run, &layout, options)
    }
}

/// When the step before ended, if this one goes on with its run.
fn told_until(lesson: &OpenLesson) -> Option<Instant> {
    let before = &lesson.steps()[lesson.place().checked_sub(1)?];
    let step = lesson.step();
    let goes_on = step.variant == before.variant && step.task.is_none() && lesson.tried().is_none();
    before.until.filter(|_| goes_on)
}

/// The first message that the next step names and whose outcome is still hidden. Where answers point
/// at the drawing, nothing else has to.
fn asks_about(lesson: &OpenLesson, whole: &Run) -> Option<MessageName> {
    let (step, next) = (lesson.step(), lesson.steps().get(lesson.place() + 1)?);
    let is_open = !step.ask.is_empty() && !lesson.replies_here();
    if !is_open || step.variant != next.variant || answers(lesson).iter().any(Option::is_some) {
        return None;
    }
    let now = lesson.now()?;
    let arrives_later = |name: &MessageName| {
        let mut messages = whole.report.history.messages.iter();
        let message = messages.find(|message| message.name == *name);
        message.is_some_and(|it| it.arrival.is_none_or(|arrival| arrival.at > now))
    };
    let named = next.say.iter().flatten().filter_map(marked).filter_map(|mark| match mark {
        Mark::Message(name) => Some(*name),
        _ => None,
    });
    named.into_iter().find(arrives_later)
}

/// The answer that each mark stands in; none for those of the text.
fn answers(lesson: &OpenLesson) -> Vec<Option<usize>> {
    let step = lesson.step();
    let said = step.say.iter().flatten().filter_map(marked).map(|_| None);
    let of = |(n, answer): (usize, &Answer)| {
        let marks = answer.answer.iter().filter_map(marked).count();
        vec![Some(n); marks]
    };
    said.chain(step.ask.iter().enumerate().flat_map(of)).collect()
}

/// What has a number. Answers point at moments, so their numbers stand at an instant.
fn marks(lesson: &OpenLesson, whole: &Run) -> Vec<Mark> {
    let mut marks = lesson.marks();
    let n_said = lesson.step().say.iter().flatten().filter_map(marked).count();
    let (history, run_info) = (&whole.report.history, &whole.plan.run_info);
    for mark in marks.iter_mut().skip(n_said) {
        let at = match mark {
            Mark::Grant(n) => history.grants.get(*n - 1).map(|grant| grant.at),
            Mark::Pause(client, n) => process_named(run_info, client)
                .and_then(|process| history.pauses_of(process).nth(*n - 1))
                .map(|pause| pause.range.from),
            _ => None,
        };
        *mark = at.map_or(mark.clone(), Mark::Instant);
    }
    marks
}

/// The process of that name; "service" is the lock service.
pub(super) fn process_named(run_info: &RunInfo, name: &str) -> Option<ProcessId> {
    if name == "service" {
        return Some(run_info.service());
    }
    let place = run_info.names.iter().position(|it| it == name)?;
    Some(ProcessId(u8::try_from(place).ok()?))
}
