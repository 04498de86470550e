//! A question with its answers.

use crate::app::describe::typeset;
use crate::app::{Command, LessonCommand, OpenLesson};
use crate::ui::lesson::text::Numbers;
use leaseline::scenario::{Answer, Span};
use yew::prelude::*;

/// The answers, each a button; replies stand below those that were given.
pub(super) fn answers(lesson: &OpenLesson, numbers: &mut Numbers, act: &Callback<Command>) -> Html {
    let (step, given) = (lesson.step(), lesson.answers());
    let all = lesson.replies_here() && lesson.tried().is_none();
    let each = step.ask.iter().enumerate().map(|(n, answer)| {
        let is_given = lesson.replies_here() && given.contains(&n);
        let is_known = is_given || all;
        let class = match (is_known, answer.right) {
            (true, true) => "answer is-right",
            (true, false) => "answer is-wrong",
            _ => "answer",
        };
        let onclick = act.reform(move |_: MouseEvent| Command::Lesson(LessonCommand::Answer(n)));
        let newest = given.last() == Some(&n) && lesson.tried().is_some();
        html! {
            <li key={n}>
                <button type="button" {class} data-testid={format!("answer-{}", n + 1)} {onclick}
                    aria-pressed={if is_given { "true" } else { "false" }}>
                    <span class="choice" aria-hidden="true" />
                    <span>{ numbers.spans(&answer.answer, true) }</span>
                </button>
                if is_known && (all || newest) && !answer.reply.is_empty() {
                    <p class="reply" data-testid="reply">{ verdict(answer) }{ plain(&answer.reply) }</p>
                }
            </li>
        }
    });
    html! {
        <div role="group" aria-labelledby="lesson-question"><ul class="answers">{ for each }</ul></div>
    }
}

fn verdict(answer: &Answer) -> Html {
    html! { <b>{ if answer.right { "Yes. " } else { "No. " } }</b> }
}

/// What is true, above the text of the step after a question.
pub(super) fn truth(lesson: &OpenLesson) -> Html {
    let Some((wrong, right)) = lesson.truth() else { return Html::default() };
    html! {
        <div class="truth" data-testid="truth">
            if let Some(wrong) = wrong {
                <p><span class="thought">{ "You thought: " }{ plain(&wrong.answer) }{ ". " }</span>{ plain(&wrong.reply) }</p>
            }
            <p>
                <b>{ if lesson.was_right() { "Right: " } else { "" } }{ plain(&right.answer) }{ "." }</b>
                if !right.reply.is_empty() { { " " }{ plain(&right.reply) } }
            </p>
        </div>
    }
}

/// The words alone.
fn plain(spans: &[Span]) -> String {
    let text = spans.iter().map(|span| match span {
        Span::Text(text) | Span::Term(text) | Span::Mark(text, _) => text.as_str(),
    });
    typeset(&text.collect::<String>())
}
