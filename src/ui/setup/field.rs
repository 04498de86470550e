//! Labeled inputs for the setup form.

use crate::app::Path;
use crate::ui::setup::FormContext;
use crate::ui::widgets::{Choice, input_text, on_select};
use web_sys::HtmlTextAreaElement;
use yew::prelude::*;

/// The number of characters that are assumed to fit on a line of a text area.
const CHARS_PER_ROW: usize = 60;
const MAX_ROWS: usize = 12;

/// The attributes of an input that depend on whether its last edit was rejected.
struct InputState {
    /// The rejected text, or else the current value.
    text: String,
    aria_invalid: Option<&'static str>,
    /// The id of the error message.
    error_id: Option<String>,
}

/// Renders a single-line input that commits on blur or Enter.
pub(super) fn text_input(
    context: &FormContext,
    path: &Path,
    label: &str,
    value: &str,
    placeholder: &str,
    set: impl Fn(String) + 'static,
) -> Html {
    let onchange = Callback::from(move |event: Event| set(input_text(event)));
    labeled(context, path, label, value, |InputState { text, aria_invalid, error_id }| {
        html! {
            <input type="text" value={text} data-place={path.to_string()} {onchange}
                spellcheck="false" placeholder={placeholder.to_owned()} autocomplete="off"
                aria-invalid={aria_invalid} aria-describedby={error_id} />
        }
    })
}

/// Renders a multiline input that commits on blur.
pub(super) fn text_area(
    context: &FormContext,
    path: &Path,
    label: &str,
    value: &str,
    set: impl Fn(String) + 'static,
) -> Html {
    let onchange = Callback::from(move |event: Event| {
        set(event.target_unchecked_into::<HtmlTextAreaElement>().value());
    });
    labeled(context, path, label, value, |InputState { text, aria_invalid, error_id }| {
        let row_count: usize =
            text.lines().map(|line| 1 + line.chars().count() / CHARS_PER_ROW).sum();
        html! {
            <textarea rows={row_count.clamp(1, MAX_ROWS).to_string()} value={text}
                data-place={path.to_string()} {onchange} aria-invalid={aria_invalid}
                aria-describedby={error_id} />
        }
    })
}

/// Renders a labeled field. Rejected input stays in the field, with the error below it.
fn labeled(
    context: &FormContext,
    path: &Path,
    label: &str,
    value: &str,
    input: impl FnOnce(InputState) -> Html,
) -> Html {
    let rejection = context.rejection_at(path);
    let error_id = rejection.map(|_| format!("error-{path}"));
    let state = InputState {
        text: rejection.map_or(value, |error| error.text.as_str()).to_owned(),
        aria_invalid: rejection.map(|_| "true"),
        error_id: error_id.clone(),
    };
    let message = rejection.map(|error| {
        html! { <span class="error" id={error_id}>{ error.message.clone() }</span> }
    });
    html! {
        <label key={path.to_string()} class="line">
            <span class="label">{ label }</span>
            { input(state) }
            { for message }
        </label>
    }
}

/// Returns a menu option whose label is its value.
pub(super) fn plain_choice(keyword: &str) -> Choice {
    Choice::new(keyword.to_owned(), keyword.to_owned())
}

/// Renders a labeled menu.
pub(super) fn choice(
    path: &Path,
    label: &str,
    value: &str,
    choices: &[Choice],
    set: impl Fn(String) + 'static,
) -> Html {
    let path_text = path.to_string();
    let onchange = on_select(value, set);
    let options = choices.iter().map(|choice| {
        html! {
            <option key={choice.value.to_string()} value={&choice.value}
                selected={*choice.value == *value}>{ &choice.label }</option>
        }
    });
    html! {
        <label key={path_text.clone()} class="line">
            <span class="label">{ label }</span>
            <select ~value={value} data-place={path_text} {onchange}>
                { for options }
            </select>
        </label>
    }
}
