//! Copying text to the clipboard.

use crate::app::panels::CopyAttempt;
use crate::ui::pending::Pending;
use wasm_bindgen_futures::{JsFuture, spawn_local};
use web_sys::{Clipboard, HtmlInputElement};
use yew::prelude::*;

#[derive(PartialEq, Properties)]
pub(super) struct Props {
    /// The field's name for screen readers.
    pub label: &'static str,
    /// The test id of the field. Its button's has the ending `-copy`.
    pub testid: &'static str,
    pub text: String,
    /// Whether the button is the main one of its dialog.
    #[prop_or_default]
    pub is_main: bool,
}

/// A text with the button that copies it. The main button's text gets several lines.
#[component]
pub(super) fn CopyField(Props { label, testid, text, is_main }: &Props) -> Html {
    let attempt = use_state(|| None::<CopyAttempt>);
    let result = match attempt.as_ref().filter(|attempt| attempt.text == *text) {
        Some(CopyAttempt { succeeded: true, .. }) => "Copied.",
        Some(_) => "The browser blocked clipboard access. Select the text and copy it manually.",
        None => "",
    };
    let onclick = {
        let text = text.clone();
        move |_| {
            let attempt = attempt.clone();
            let copied = text.clone();
            let report =
                move |succeeded| attempt.set(Some(CopyAttempt { text: copied.clone(), succeeded }));
            copy(text.clone(), report.into());
        }
    };
    html! {
        <div class={classes!("copy-line", is_main.then_some("is-main"))}>
            <textarea class="copy" readonly=true rows={if *is_main { "4" } else { "1" }}
                aria-label={*label} data-testid={*testid} value={text.clone()}
                onfocus={select_on_focus()} />
            <button type="button" class={classes!("button", is_main.then_some("primary"))}
                data-testid={format!("{testid}-copy")} {onclick}>{ "Copy" }</button>
            <span role="status" data-testid="copy-result">{ result }</span>
        </div>
    }
}

/// Returns a focus handler that selects the field's contents.
pub(crate) fn select_on_focus() -> Callback<FocusEvent> {
    Callback::from(|event: FocusEvent| {
        event.target_unchecked_into::<HtmlInputElement>().select();
    })
}

/// Copies `text` to the clipboard and reports whether it succeeded. The clipboard is unavailable in
/// insecure contexts and may be blocked in frames.
pub(crate) fn copy(text: String, on_result: Callback<bool>) {
    let pending = Pending::start();
    spawn_local(async move {
        let is_copied = match clipboard() {
            Some(clipboard) => JsFuture::from(clipboard.write_text(&text)).await.is_ok(),
            None => false,
        };
        on_result.emit(is_copied);
        drop(pending);
    });
}

/// Returns the clipboard. `web_sys` assumes that it exists, but it can be `undefined`.
fn clipboard() -> Option<Clipboard> {
    let clipboard = web_sys::window()?.navigator().clipboard();
    clipboard.is_object().then_some(clipboard)
}
