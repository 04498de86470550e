//! The JSON editor. While the text has errors, the page keeps showing the last valid scenario.

use crate::app::command::Command;
use crate::app::document::source::{Problem, SourceText};
use crate::ui::widgets::click;
use crate::web;
use wasm_bindgen::JsCast as _;
use web_sys::HtmlTextAreaElement;
use yew::prelude::*;

/// The id of the editor's text area.
pub(crate) const TEXT_FIELD_ID: &str = "source-text";

/// Properties of [`text_editor`].
#[derive(PartialEq)]
pub(crate) struct TextEditorProps {
    pub source: SourceText,
    /// How the text differs from the timeline, if it does.
    pub status: Option<&'static str>,
    pub dispatch: Callback<Command>,
}

/// Renders the editor and its error list.
pub(crate) fn text_editor(TextEditorProps { source, status, dispatch }: &TextEditorProps) -> Html {
    let SourceText { text, problems } = source;
    let oninput = dispatch.reform(|event: InputEvent| {
        Command::CheckText(event.target_unchecked_into::<HtmlTextAreaElement>().value())
    });
    let show = click(dispatch, Command::RunText);

    html! {
        <section class="text-card" aria-label="Scenario as text" data-testid="text">
            <div class="text-and-problems">
                <textarea id={TEXT_FIELD_ID} rows="22" spellcheck="false"
                    aria-label="Scenario as JSON"
                    aria-invalid={(!problems.is_empty()).then_some("true")} value={text.clone()}
                    {oninput} />
                <div class="problems" role="region" aria-label="Errors in the text">
                    if problems.is_empty() && source.mentions_lesson() {
                        { exercise_guide() }
                    } else if problems.is_empty() {
                        <p>{ "No errors." }</p>
                    } else {
                        <ol>{ for problems.iter().map(problem_item) }</ol>
                    }
                </div>
            </div>
            <p class="row">
                <button type="button" class="button" disabled={!problems.is_empty()} onclick={show}
                    data-testid="text-show">{ "Run it" }</button>
                if let Some(status) = status {
                    <span class="grow" role="status" data-testid="text-status">{ *status }</span>
                    <button type="button" class="button" data-testid="text-discard"
                        onclick={click(dispatch, Command::DiscardText)}>{ "Discard it" }</button>
                }
            </p>
        </section>
    }
}

/// Explains the keys of a task.
fn exercise_guide() -> Html {
    let entry = |key: &str, meaning: &str| html! { <><dt>{ key }</dt><dd>{ meaning }</dd></> };
    let entries = [
        entry(
            "clients",
            "Each client’s program and pauses. Click “Run it” to see them on the timeline.",
        ),
        entry("say", "What students should change and achieve."),
        entry(
            "expect",
            "The goal, such as \"verdict\": \"harmful\", \"stale_writes_accepted\": 0 or \
             \"protected\": true.",
        ),
        entry(
            "answer",
            "Values that solve the task, such as \"/service/ttl\": \"20s\". Lists count from 0. \
             Students can edit only these values.",
        ),
        entry("hint", "Shown when a student asks for it."),
        entry("done", "Shown when the task is solved."),
    ];
    html! { <dl class="exercise-guide">{ for entries }</dl> }
}

/// Renders an error as a button that selects the offending text.
pub(crate) fn problem_item(problem: &Problem) -> Html {
    let range = problem.range.clone();
    let onclick =
        Callback::from(move |_: MouseEvent| select_range(range.start as u32, range.end as u32));
    html! {
        <li><button type="button" class="plain" {onclick}>
            <b>{ format!("Line {}: ", problem.line) }</b>{ &problem.message }
        </button></li>
    }
}

/// Focuses the editor and selects a range of its text.
fn select_range(from: u32, to: u32) {
    if let Some(element) = web::find_by_id(TEXT_FIELD_ID)
        && let Some(editor) = element.dyn_ref::<HtmlTextAreaElement>()
    {
        web::focus(editor);
        web::ok_or_log("select the error", editor.set_selection_range(from, to));
    }
}
