//! A step's text, whose words can highlight shapes in the drawing.
//!
//! Such a word is a *mark*. Hovering over it or tapping it highlights its shape. It is no tab stop,
//! because the highlight adds nothing that a screen reader could say.

use crate::app::command::Command;
use crate::app::describe::typeset;
use crate::app::lesson::{LessonCommand, OpenLesson, marks_in};
use crate::ui::lesson::recap::recap;
use leaseline_engine::scenario::{Mark, Paragraph, Span};
use yew::prelude::*;

/// The id of the element that holds the step's text and receives focus on each step.
pub(super) const TEXT_ID: &str = "lesson-text";

/// A renderer of lesson markup that numbers the marks for their test ids.
pub(super) struct MarkupRenderer<'a> {
    /// The number of marks that have been rendered so far.
    mark_count: usize,
    dispatch: &'a Callback<Command>,
}

impl<'a> MarkupRenderer<'a> {
    /// Creates a renderer for the text that follows `earlier`.
    pub(super) fn following(earlier: &[Paragraph], dispatch: &'a Callback<Command>) -> Self {
        Self { mark_count: marks_in(earlier.iter().flatten()).len(), dispatch }
    }

    pub(super) fn spans(&mut self, spans: &[Span]) -> Html {
        spans.iter().map(|span| self.span(span)).collect()
    }

    fn span(&mut self, span: &Span) -> Html {
        match span {
            Span::Text(text) => html! { { typeset(text) } },
            Span::Term(term) => html! { <dfn>{ typeset(term) }</dfn> },
            Span::Strong(spans) => html! { <strong>{ self.spans(spans) }</strong> },
            Span::Link(label, url) => {
                html! {
                    <a href={url.clone()} target="_blank" rel="noreferrer">{ typeset(label) }</a>
                }
            }
            Span::Mark(phrase, mark) => {
                self.mark_count += 1;
                html! {
                    <span class="points" tabindex="-1"
                        data-testid={format!("mark-{}", self.mark_count)}
                        onmouseenter={highlight_handler(self.dispatch, Some(mark))}
                        onmouseleave={highlight_handler(self.dispatch, None)}
                        onfocus={highlight_handler(self.dispatch, Some(mark))}
                        onblur={highlight_handler(self.dispatch, None)}>
                        { typeset(phrase) }
                    </span>
                }
            }
        }
    }
}

/// Returns an event handler that highlights a shape or clears the highlight.
pub(super) fn highlight_handler<E: 'static>(
    dispatch: &Callback<Command>,
    mark: Option<&Mark>,
) -> Callback<E> {
    let command = Command::Lesson(LessonCommand::Highlight(mark.cloned()));
    dispatch.reform(move |_| command.clone())
}

/// Renders a step's text. Bold text that ends a paragraph is an instruction, and becomes a
/// paragraph of its own. A recap comes before the last instruction.
pub(super) fn step_text(lesson: &OpenLesson, dispatch: &Callback<Command>) -> Html {
    let step = lesson.step();
    let mut markup = MarkupRenderer::following(&[], dispatch);
    let mut ids = Vec::new();
    let paragraphs = step.say.iter().enumerate().map(|(index, paragraph)| {
        let is_last = index + 1 == step.say.len();
        let (story, instruction): (&[Span], &[Span]) = match paragraph.split_last() {
            Some((Span::Strong(instruction), story)) => (story, instruction),
            // The last paragraph before a list of answers is the question.
            _ if is_last && !step.ask.is_empty() => (&[], paragraph),
            _ => (paragraph, &[]),
        };
        let story_id = format!("{TEXT_ID}-{index}");
        let instruction_id = format!("{story_id}-task");
        ids.extend((!story.is_empty()).then(|| story_id.clone()));
        ids.extend((!instruction.is_empty()).then(|| instruction_id.clone()));
        html! {
            <>
                if !story.is_empty() { <p id={story_id}>{ markup.spans(story) }</p> }
                if is_last && !step.recap.is_empty() { { recap(lesson, dispatch) } }
                if !instruction.is_empty() {
                    <p id={instruction_id} class="instruction">
                        <strong>{ markup.spans(instruction) }</strong>
                    </p>
                }
            </>
        }
    });
    let paragraphs: Html = paragraphs.collect();
    // A screen reader speaks the label and the description of the element that gets the focus.
    let label = format!("Step {} of {}", lesson.index() + 1, lesson.steps().len());
    html! {
        <section key={lesson.index()} id={TEXT_ID} class="lesson-text" tabindex="-1"
            aria-label={label} aria-describedby={ids.join(" ")}>
            { paragraphs }
        </section>
    }
}
