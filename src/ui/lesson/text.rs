//! A step's text, with numbered references to the drawing.

use crate::app::OpenLesson;
use crate::app::describe::{count, typeset};
use leaseline::scenario::{LessonStep, Paragraph, Span};
use yew::prelude::*;

/// A counter that numbers a step's marks in the same order as the drawing.
#[derive(Default)]
pub(super) struct MarkCounter {
    pub(super) last: usize,
    /// Whether numbers are hidden because the drawing shows a different run.
    pub(super) hidden: bool,
}

impl MarkCounter {
    /// Renders a paragraph. Marks inside a button are not focusable.
    pub(super) fn spans(&mut self, paragraph: &Paragraph, in_button: bool) -> Html {
        paragraph.iter().map(|span| self.span(span, in_button)).collect()
    }

    fn span(&mut self, span: &Span, in_button: bool) -> Html {
        match span {
            Span::Text(text) => html! { { typeset(text) } },
            Span::Term(term) => html! { <b>{ typeset(term) }</b> },
            Span::Strong(spans) => html! { <b>{ self.spans(spans, in_button) }</b> },
            Span::Link(label, url) => html! { <a href={url.clone()}>{ typeset(label) }</a> },
            Span::Mark(phrase, _) => {
                if self.hidden {
                    return html! { { typeset(phrase) } };
                }
                self.last += 1;
                // Keep the number on the same line as the last word.
                let phrase = typeset(phrase);
                let (start, last) =
                    phrase.rsplit_once(' ').map_or(("", phrase.as_str()), |parts| parts);
                let content = html! {
                    <>
                        if !start.is_empty() { { start }{ " " } }
                        <span class="last-word">{ last }<span class="mark-number">{ self.last }</span></span>
                    </>
                };
                let class = format!("points m{}", self.last);
                if in_button {
                    return html! { <span {class}>{ content }</span> };
                }
                html! { <span {class} role="button" tabindex="0">{ content }</span> }
            }
        }
    }
}

/// Renders the lesson's title and the reader's progress.
pub(super) fn heading(lesson: &OpenLesson) -> Html {
    let (index, step_count) = (lesson.index(), lesson.steps().len());
    let subtitle = if index == 0 && step_count > 1 {
        introduction(lesson)
    } else {
        format!("Step {} of {step_count}", index + 1)
    };
    html! { <div class="lesson-head"><h1>{ typeset(lesson.title()) }</h1><p>{ subtitle }</p></div> }
}

/// Returns the subtitle for the first step.
fn introduction(lesson: &OpenLesson) -> String {
    let steps = lesson.steps();
    let task_note = match (steps.last(), steps.iter().any(|step| step.task.is_some())) {
        (Some(last), _) if last.task.is_some() => " In the last one, you change how it ends.",
        (_, true) => " In some of them, you change what happens.",
        _ => "",
    };
    format!("A story in {} short steps.{task_note}", count(steps.len()))
}

/// Renders a step's text. If the step offers answers, its last paragraph is the question.
pub(super) fn paragraphs(step: &LessonStep, numbers: &mut MarkCounter) -> Html {
    let question_index = (!step.ask.is_empty()).then(|| step.say.len().saturating_sub(1));
    let paragraph = |(n, paragraph)| {
        let text = numbers.spans(paragraph, false);
        if Some(n) == question_index {
            return html! { <p key={n} id="lesson-question" class="question">{ text }</p> };
        }
        let is_task_prompt = step.task.is_some() && n == 0;
        html! { <p key={n}>if is_task_prompt { <b>{ "Your turn. " }</b> }{ text }</p> }
    };
    step.say.iter().enumerate().map(paragraph).collect()
}
