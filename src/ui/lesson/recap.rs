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

#[derive(PartialEq)]
struct CardProps {
    /// The card's position in the recap, starting at 1.
    number: usize,
    rule: Recap,
    dispatch: Callback<Command>,
}

/// Renders the cards.
pub(super) fn recap(rules: &[Recap], dispatch: &Callback<Command>) -> Html {
    let cards = rules.iter().zip(1..).map(|(rule, number)| {
        part(CardProps { number, rule: rule.clone(), dispatch: dispatch.clone() }, card)
    });
    html! { <ol class="recap">{ for cards }</ol> }
}

fn card(CardProps { number, rule, dispatch }: &CardProps) -> Html {
    let id = format!("recap-{number}");
    // The file counts steps from 1.
    let step_index = rule.step.unwrap_or(1).saturating_sub(1);
    let open = Command::Lesson(LessonCommand::Open { name: Some(rule.lesson.clone()), step_index });

    // If the lesson cannot be opened, the card has only its text.
    let lesson = Version::lesson(&rule.lesson)
        .ok()
        .and_then(|version| OpenLesson::new(version.source, step_index));
    let picture = lesson.as_ref().and_then(|lesson| thumbnail(lesson, id.clone()));
    let lesson_index = lesson.as_ref().and_then(OpenLesson::gallery_index);
    html! {
        <li>
            <button type="button" data-testid={id} onclick={click(dispatch, open)}>
                <span class="thumbnail" aria-hidden="true">{ picture }</span>
                <b>{ typeset(&rule.say) }</b>
                if let Some(index) = lesson_index {
                    <small>{ format!("Lesson {}", index + 1) }</small>
                }
            </button>
        </li>
    }
}

/// Draws the lesson's current step as it looks once its tasks are solved.
///
/// Returns `None` if an answer does not apply or run. The picture is only decoration, and
/// `leaseline check` is the place that reports a broken lesson.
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
    let drawing = LessonDrawing::new(lesson, &shown);
    let layout = Layout::full(LessonDrawing::WIDTH);
    let scene = drawing.lay_out(shown.run(), Instant::MAX, &layout, SceneOptions::default());
    Some(timeline(&TimelineProps::picture(Rc::new(scene), id)))
}
