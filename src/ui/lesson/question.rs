//! Multiple-choice questions.

use crate::app::describe::typeset;
use crate::app::{Command, LessonCommand, OpenLesson};
use crate::ui::lesson::text::MarkCounter;
use leaseline::scenario::{Answer, Span};
use yew::prelude::*;

/// Renders the answer buttons, with feedback below the revealed ones.
pub(super) fn answers(
    lesson: &OpenLesson,
    numbers: &mut MarkCounter,
    dispatch: &Callback<Command>,
) -> Html {
    let (step, selections) = (lesson.step(), lesson.answers());
    let reveal_all = lesson.shows_replies_inline() && lesson.tried_answer().is_none();
    let items = step.ask.iter().enumerate().map(|(n, answer)| {
        let is_selected = lesson.shows_replies_inline() && selections.contains(&n);
        let is_revealed = is_selected || reveal_all;
        let class = match (is_revealed, answer.right) {
            (true, true) => "answer is-right",
            (true, false) => "answer is-wrong",
            _ => "answer",
        };
        let onclick = dispatch.reform(move |_: MouseEvent| Command::Lesson(LessonCommand::Answer(n)));
        let is_latest = selections.last() == Some(&n) && lesson.tried_answer().is_some();
        html! {
            <li key={n}>
                <button type="button" {class} data-testid={format!("answer-{}", n + 1)} {onclick}
                    aria-pressed={if is_selected { "true" } else { "false" }}>
                    <span class="choice" aria-hidden="true" />
                    <span>{ numbers.spans(&answer.answer, true) }</span>
                </button>
                if is_revealed && (reveal_all || is_latest) && !answer.reply.is_empty() {
                    <p class="reply" data-testid="reply">{ verdict(answer) }{ plain_text(&answer.reply) }</p>
                }
            </li>
        }
    });
    html! {
        <div role="group" aria-labelledby="lesson-question"><ul class="answers">{ for items }</ul></div>
    }
}

fn verdict(answer: &Answer) -> Html {
    html! { <b>{ if answer.right { "Yes. " } else { "No. " } }</b> }
}

/// Renders the correct answer to the previous step's question.
pub(super) fn correct_answer(lesson: &OpenLesson) -> Html {
    let Some((wrong, correct)) = lesson.previous_answers() else { return Html::default() };
    html! {
        <div class="truth" data-testid="truth">
            if let Some(wrong) = wrong {
                <p><span class="thought">{ "You answered: " }{ plain_text(&wrong.answer) }{ ". " }</span>{ plain_text(&wrong.reply) }</p>
            }
            <p>
                <b>{ if lesson.answered_correctly() { "Right: " } else { "" } }{ plain_text(&correct.answer) }{ "." }</b>
                if !correct.reply.is_empty() { { " " }{ plain_text(&correct.reply) } }
            </p>
        </div>
    }
}

/// Returns the text of `spans` without markup.
fn plain_text(spans: &[Span]) -> String {
    let text = spans.iter().map(Span::text);
    typeset(&text.collect::<String>())
}
