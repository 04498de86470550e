//! A recap: one card per rule, with a thumbnail of the lesson step that taught the rule.

use crate::app::describe::typeset;
use crate::app::{Command, LessonCommand, OpenLesson, ShownScenario, Version};
use crate::ui::lesson::LessonDrawing;
use crate::ui::widgets::click;
use leaseline::scenario::{Recap, Scenario};
use leaseline::sim::time::Instant;
use leaseline_draw::Shared;
use leaseline_draw::part::part;
use leaseline_draw::render::{TimelineProps, timeline};
use leaseline_draw::view::{Layout, SceneOptions};
use std::rc::Rc;
use yew::prelude::*;

/// Renders the cards.
pub(super) fn recap(lines: &[Recap], dispatch: &Callback<Command>) -> Html {
    let cards =
        lines.iter().zip(1..).map(|(line, n)| part((n, line.clone(), dispatch.clone()), card));
    html! { <ol class="recap">{ for cards }</ol> }
}

fn card((number, line, dispatch): &(usize, Recap, Callback<Command>)) -> Html {
    let id = format!("recap-{number}");
    let index = line.step.unwrap_or(1).saturating_sub(1);
    let version = Version::lesson(&line.lesson).ok();
    let lesson = version.and_then(|version| OpenLesson::new(version.source, index));
    let open = Command::Lesson(LessonCommand::Open(Some(line.lesson.clone()), index));
    html! {
        <li>
            <button type="button" data-testid={id.clone()} onclick={click(dispatch, open)}>
                <span class="thumbnail" aria-hidden="true">{ lesson.as_ref().and_then(|lesson| thumbnail(lesson, id)) }</span>
                <b>{ typeset(&line.say) }</b>
                if let Some(index) = lesson.as_ref().and_then(OpenLesson::gallery_index) {
                    <small>{ format!("Lesson {}", index + 1) }</small>
                }
            </button>
        </li>
    }
}

/// Draws the lesson's current step with its answers applied.
fn thumbnail(lesson: &OpenLesson, id: String) -> Option<Html> {
    let mut scenario = Scenario::clone(&lesson.progress.attempt);
    for task in lesson.step().tasks() {
        if let Some(right) = task.ask.iter().find(|answer| answer.right) {
            scenario = right.scenario(&lesson.source.document, &scenario).ok()?;
        } else if let Some(answer) = &task.answer {
            scenario = answer.apply(&scenario).ok()?;
        }
    }
    let shown = Shared::new(ShownScenario::new(Rc::new(scenario)).ok()?);
    let drawing = LessonDrawing::new(lesson, &shown, false);
    let scene = drawing.lay_out(
        shown.run(),
        Instant::MAX,
        &Layout::full(LessonDrawing::WIDTH),
        SceneOptions::default(),
    );
    Some(timeline(&TimelineProps::picture(Rc::new(scene), id)))
}
