//! A button that opens a small card with more controls below it.

use wasm_bindgen::JsCast as _;
use web_sys::{Element, HtmlElement};
use yew::prelude::*;

/// Renders a drop-down. Escape closes it and returns focus to its button.
pub(super) fn drop_down(testid: &'static str, title: &'static str, controls: Html) -> Html {
    let onkeydown = Callback::from(|event: KeyboardEvent| {
        if event.key() == "Escape" && close_enclosing(&event).is_some() {
            event.stop_propagation();
        }
    });
    html! {
        <details class="drop" data-testid={testid} {onkeydown}>
            <summary class="plain">{ title }</summary>
            { controls }
        </details>
    }
}

fn close_enclosing(event: &KeyboardEvent) -> Option<()> {
    let details = event.target_dyn_into::<Element>()?.closest("details[open]").ok()??;
    details.remove_attribute("open").ok()?;
    details.first_element_child()?.dyn_into::<HtmlElement>().ok()?.focus().ok()
}
