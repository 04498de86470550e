//! The text of a step. Words that point at the drawing carry the number that stands there.

use crate::app::OpenLesson;
use crate::app::describe::{count, typeset};
use leaseline::scenario::{LessonStep, Paragraph, Span};
use yew::prelude::*;

/// Counts the marks of a step, so that text and drawing number them alike.
#[derive(Default)]
pub(super) struct Numbers {
    pub(super) last: usize,
    /// Whether the drawing shows another run, in which nothing has a number.
    pub(super) hidden: bool,
}

impl Numbers {
    /// A paragraph's text. The numbers in a button have no focus of their own.
    pub(super) fn spans(&mut self, paragraph: &Paragraph, in_button: bool) -> Html {
        paragraph.iter().map(|span| self.span(span, in_button)).collect()
    }

    fn span(&mut self, span: &Span, in_button: bool) -> Html {
        match span {
            Span::Text(text) => html! { { typeset(text) } },
            Span::Term(word) => html! { <b>{ typeset(word) }</b> },
            Span::Mark(words, _) => {
                if self.hidden {
                    return html! { { typeset(words) } };
                }
                self.last += 1;
                // The number stays on the line of the last word.
                let words = typeset(words);
                let (start, last) = words.rsplit_once(' ').map_or(("", words.as_str()), |it| it);
                let inside = html! {
                    <>
                        if !start.is_empty() { { start }{ " " } }
                        <span class="last-word">{ last }<span class="mark-number">{ self.last }</span></span>
                    </>
                };
                let class = format!("points m{}", self.last);
                if in_button {
                    return html! { <span {class}>{ inside }</span> };
                }
                html! { <span {class} role="button" tabindex="0">{ inside }</span> }
            }
        }
    }
}

/// The question that the lesson answers, and below it where the reader is.
pub(super) fn head(lesson: &OpenLesson) -> Html {
    let (place, n_steps) = (lesson.place(), lesson.steps().len());
    let about = if place == 0 && n_steps > 1 {
        beginning(lesson)
    } else {
        format!("Step {} of {n_steps}", place + 1)
    };
    html! { <div class="lesson-head"><h1>{ typeset(lesson.title()) }</h1><p>{ about }</p></div> }
}

/// What awaits the reader, below the question.
fn beginning(lesson: &OpenLesson) -> String {
    let steps = lesson.steps();
    let changes = match (steps.last(), steps.iter().any(|step| step.task.is_some())) {
        (Some(last), _) if last.task.is_some() => " In the last one, you change how it ends.",
        (_, true) => " In some of them, you change what happens.",
        _ => "",
    };
    format!("A story in {} short steps.{changes}", count(steps.len()))
}

/// The text of a step. Its question, if it asks one, is the last paragraph.
pub(super) fn paragraphs(step: &LessonStep, numbers: &mut Numbers) -> Html {
    let asks = (!step.ask.is_empty()).then(|| step.say.len().saturating_sub(1));
    let paragraph = |(n, paragraph)| {
        let text = numbers.spans(paragraph, false);
        if Some(n) == asks {
            return html! { <p key={n} id="lesson-question" class="question">{ text }</p> };
        }
        let is_call = step.task.is_some() && n == 0;
        html! { <p key={n}>if is_call { <b>{ "Your turn. " }</b> }{ text }</p> }
    };
    step.say.iter().enumerate().map(paragraph).collect()
}
