//! Labeled inputs for the setup form.

use crate::app::Path;
use crate::ui::setup::FormContext;
use crate::ui::widgets::on_select;
use web_sys::{HtmlInputElement, HtmlTextAreaElement};
use yew::prelude::*;

/// Renders a single-line input that commits on blur or Enter.
pub(super) fn text_input(
    context: &FormContext,
    path: &Path,
    label: &str,
    (value, default): (&str, &str),
    set: impl Fn(String) + 'static,
) -> Html {
    let onchange = Callback::from(move |event: Event| {
        set(event.target_unchecked_into::<HtmlInputElement>().value());
    });
    labeled(context, path, label, value, |value, invalid, error_id| {
        html! {
            <input type="text" {value} data-place={path.to_string()} {onchange} spellcheck="false"
                placeholder={default.to_owned()} autocomplete="off" aria-invalid={invalid} aria-describedby={error_id} />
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
    labeled(context, path, label, value, |value, invalid, error_id| {
        let line_count = value.lines().map(|line| 1 + line.chars().count() / 60).sum::<usize>();
        html! {
            <textarea rows={line_count.clamp(1, 12).to_string()} {value} data-place={path.to_string()} {onchange}
                aria-invalid={invalid} aria-describedby={error_id} />
        }
    })
}

/// Renders a labeled field. Rejected input stays in the field, with the error below it.
fn labeled(
    context: &FormContext,
    path: &Path,
    label: &str,
    value: &str,
    field: impl FnOnce(String, Option<&'static str>, Option<String>) -> Html,
) -> Html {
    let rejection = context.rejection_at(path);
    let text = rejection.map_or(value, |error| error.text.as_str()).to_owned();
    let error_id = rejection.map(|_| format!("error-{path}"));
    html! {
        <label key={path.to_string()} class="line">
            <span class="label">{ label }</span>
            { field(text, rejection.map(|_| "true"), error_id.clone()) }
            { for rejection.map(|error| html! { <span class="error" id={error_id}>{ error.message.clone() }</span> }) }
        </label>
    }
}

/// Renders a menu of `(value, label)` pairs.
pub(super) fn choice(
    path: &Path,
    label: &str,
    value: &str,
    choices: &[(String, String)],
    set: impl Fn(String) + 'static,
) -> Html {
    let path_text = path.to_string();
    let onchange = on_select(value, set);
    html! {
        <label key={path_text.clone()} class="line">
            <span class="label">{ label }</span>
            <select ~value={value} data-place={path_text} {onchange}>
                { for choices.iter().map(|(keyword, text)| html! {
                    <option key={keyword.clone()} value={keyword.clone()} selected={keyword == value}>{ text }</option>
                }) }
            </select>
        </label>
    }
}
