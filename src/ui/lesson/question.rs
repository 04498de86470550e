//! The answer buttons of a question.
//!
//! The buttons may be in another order than the answers in the lesson's file. `index` is always the
//! position in the file.

use crate::app::command::Command;
use crate::app::describe::typeset;
use crate::app::lesson::{OpenLesson, TaskCommand, marks_in, plain_text};
use crate::ui::lesson::press::press;
use crate::ui::lesson::text::highlight_handler;
use crate::ui::widgets::{Icon, icon};
use leaseline_engine::scenario::{AnswerStyle, Mark, TaskAnswer};
use yew::prelude::*;

/// Renders the answer buttons, unless the question is answered with a lane or a switch.
pub(super) fn answers(lesson: &OpenLesson, dispatch: &Callback<Command>) -> Html {
    if !matches!(lesson.answer_style(), Some(AnswerStyle::Buttons | AnswerStyle::Instants)) {
        return Html::default();
    }
    let items = lesson
        .ordered_answers()
        .into_iter()
        .map(|(index, answer)| answer_item(lesson, index, answer, dispatch));
    html! { <ul class="answers" aria-label="Answers">{ for items }</ul> }
}

fn answer_item(
    lesson: &OpenLesson,
    index: usize,
    answer: &TaskAnswer,
    dispatch: &Callback<Command>,
) -> Html {
    let text = typeset(&plain_text(&answer.answer));
    let time = lesson.progress.attempt.time_format();
    let onclick = press(&text, dispatch, Command::Task(TaskCommand::Answer(index)));
    // The shape that is highlighted while the answer is hovered or focused.
    let mark = answer.at.map(Mark::Instant).or_else(|| marks_in(&answer.answer).pop());

    // Whether the answer is right stays unknown until the student has tried it.
    let tried = &lesson.progress.chosen_answers;
    let is_latest = tried.last() == Some(&index);
    let is_right = tried.contains(&index).then_some(answer.right);
    let symbol = is_right.map(|is_right| icon(if is_right { Icon::CHECK } else { Icon::CLOSE }));

    html! {
        <li key={index}>
            <button type="button" class={classes!("answer", is_right.map(correctness_class))}
                data-testid={format!("answer-{}", index + 1)} aria-pressed={is_latest.to_string()}
                {onclick}
                onmouseenter={highlight_handler(dispatch, mark.as_ref())}
                onmouseleave={highlight_handler(dispatch, None)}
                onfocus={highlight_handler(dispatch, mark.as_ref())}
                onblur={highlight_handler(dispatch, None)}>
                <span class="choice">{ symbol }</span>
                <span>{ &text }</span>
                if let Some(at) = answer.at { <small>{ time.instant(at) }</small> }
                if let Some(is_right) = is_right {
                    <span class="hidden">{ if is_right { ", right" } else { ", wrong" } }</span>
                }
            </button>
        </li>
    }
}

/// Renders the right answers to the step's earlier questions, which remain in the step's text.
pub(super) fn earlier_answers(lesson: &OpenLesson) -> Html {
    let answers = lesson.step().tasks().take(lesson.progress.task_index).flat_map(|task| &task.ask);
    let lines = answers.filter(|answer| answer.right).map(|answer| {
        html! {
            <p class="answered is-right">
                <span class="choice">{ icon(Icon::CHECK) }</span>
                { typeset(&plain_text(&answer.answer)) }
            </p>
        }
    });
    lines.collect()
}

/// Returns the class of an answer that the student has tried.
pub(super) const fn correctness_class(is_right: bool) -> &'static str {
    if is_right { "is-right" } else { "is-wrong" }
}
