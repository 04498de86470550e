//! The answer buttons of a question.

use crate::app::describe::typeset;
use crate::app::{Command, OpenLesson, TaskCommand, marks_in, plain_text};
use crate::ui::lesson::press::press;
use crate::ui::lesson::text::highlight_handler;
use crate::ui::widgets::{Icon, icon};
use leaseline::scenario::{AnswerStyle, Mark};
use yew::prelude::*;

/// Renders the answer buttons, unless the question is answered with a lane or a switch.
pub(super) fn answers(lesson: &OpenLesson, dispatch: &Callback<Command>) -> Html {
    if !matches!(lesson.answer_style(), Some(AnswerStyle::Buttons | AnswerStyle::Instants)) {
        return Html::default();
    }
    let chosen = &lesson.progress.chosen_answers;
    let time = lesson.progress.attempt.time_format();
    let items = lesson.ordered_answers().into_iter().map(|(index, answer)| {
        let is_right = chosen.contains(&index).then_some(answer.right);
        let mark = answer.at.map(Mark::Instant).or_else(|| marks_in(&answer.answer).pop());
        let mark = mark.as_ref();
        let text = typeset(&plain_text(&answer.answer));
        html! {
            <li key={index}>
                <button type="button" class={classes!("answer", is_right.map(correctness_class))}
                    data-testid={format!("answer-{}", index + 1)}
                    aria-pressed={(chosen.last() == Some(&index)).to_string()}
                    onclick={press(&text, dispatch, Command::Task(TaskCommand::Answer(index)))}
                    onmouseenter={highlight_handler(dispatch, mark)} onmouseleave={highlight_handler(dispatch, None)}
                    onfocus={highlight_handler(dispatch, mark)} onblur={highlight_handler(dispatch, None)}>
                    <span class="choice">{ is_right.map(|right| icon(if right { Icon::CHECK } else { Icon::CLOSE })) }</span>
                    <span>{ &text }</span>
                    if let Some(at) = answer.at { <small>{ time.instant(at) }</small> }
                    if let Some(right) = is_right { <span class="hidden">{ if right { ", right" } else { ", wrong" } }</span> }
                </button>
            </li>
        }
    });
    html! { <ul class="answers" aria-label="Answers">{ for items }</ul> }
}

/// Renders the right answers to the step's earlier questions, which remain in the step's text.
pub(super) fn earlier_answers(lesson: &OpenLesson) -> Html {
    let answers = lesson.step().tasks().take(lesson.progress.task_index).flat_map(|task| &task.ask);
    let lines = answers.filter(|answer| answer.right).map(|answer| html! {
        <p class="answered is-right">
            <span class="choice">{ icon(Icon::CHECK) }</span>{ typeset(&plain_text(&answer.answer)) }
        </p>
    });
    lines.collect()
}

/// Returns the class of an answer that the student has tried.
pub(super) const fn correctness_class(is_right: bool) -> &'static str {
    if is_right { "is-right" } else { "is-wrong" }
}
