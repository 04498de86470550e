//! Editing the scenario as a text. Its errors are listed beside it; the last valid scenario stays
//! on display.

use crate::app::{Command, Problem, SourceText};
use crate::ui::panel::click;
use crate::web;
use wasm_bindgen::JsCast as _;
use web_sys::HtmlTextAreaElement;
use yew::prelude::*;

/// The id of the text field.
pub(crate) const TEXT_FIELD: &str = "source-text";

/// The text with its errors.
pub(crate) fn text_card((source, act): &(SourceText, Callback<Command>)) -> Html {
    let SourceText { text, problems } = source;
    let oninput = act.reform(|event: InputEvent| {
        Command::CheckText(event.target_unchecked_into::<HtmlTextAreaElement>().value())
    });
    let show = click(act, Command::Load(text.clone()));
    let close = click(act, Command::CloseText);
    html! {
        <section class="card text-card" aria-labelledby="text-title" data-testid="text">
            <h2 id="text-title">{ "Scenario as text" }</h2>
            <div class="text-and-problems">
                <textarea id={TEXT_FIELD} rows="22" spellcheck="false" aria-label="Scenario as JSON"
                    aria-invalid={(!problems.is_empty()).then_some("true")} value={text.clone()}
                    {oninput} />
                <div class="problems" role="region" aria-label="Errors in the text">
                    if problems.is_empty() {
                        <p>{ "No errors." }</p>
                    } else {
                        <ol>{ for problems.iter().map(problem) }</ol>
                    }
                </div>
            </div>
            <p class="row">
                <button type="button" class="button" disabled={!problems.is_empty()} onclick={show}
                    data-testid="text-show">{ "Run it" }</button>
                <button type="button" class="button" onclick={close}>{ "Close" }</button>
            </p>
        </section>
    }
}

/// An error. A click selects its place in the text.
fn problem(problem: &Problem) -> Html {
    let range = problem.range.clone();
    let onclick = Callback::from(move |_: MouseEvent| mark(range.start as u32, range.end as u32));
    html! {
        <li><button type="button" class="plain" {onclick}>
            <b>{ format!("Line {}: ", problem.line) }</b>{ &problem.message }
        </button></li>
    }
}

fn mark(from: u32, to: u32) {
    let document = web::document();
    let field = document.and_then(|it| it.get_element_by_id(TEXT_FIELD));
    if let Some(field) = field.and_then(|it| it.dyn_into::<HtmlTextAreaElement>().ok()) {
        let _ = field.focus();
        let _ = field.set_selection_range(from, to);
    }
}
