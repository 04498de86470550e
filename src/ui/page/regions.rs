//! F6 leads from one part of the page to the next, as it does in other programs with several.

use crate::ui::page::effects::use_window_event;
use crate::web;
use wasm_bindgen::JsCast as _;
use web_sys::{Element, HtmlElement, KeyboardEvent};
use yew::prelude::*;

/// The parts, in the order in which they are read.
const PARTS: [&str; 8] = [
    ".top",
    ".stage",
    ".strip",
    ".why",
    ".details",
    ".design-answer",
    ".remedies:not(.checklist)",
    ".map .plot",
];

/// What can have the focus.
const STOPS: &str = "a[href],button:not([disabled]),select,input,summary,[tabindex='0']";

/// Listens to F6, and with Shift back, everywhere on the page.
#[hook]
pub(super) fn use_regions() {
    use_window_event("keydown", |event: &KeyboardEvent| {
        if event.key() == "F6" && focus_next(event.shift_key()).is_some() {
            event.prevent_default();
        }
    });
}

/// Focuses the next or previous region. Returns `None` if the page has no regions.
fn focus_next(back: bool) -> Option<()> {
    let page = web::document()?;
    let parts = PARTS.iter().filter_map(|part| page.query_selector(part).ok().flatten());
    let stops: Vec<(Element, HtmlElement)> =
        parts.filter_map(|part| Some((part.clone(), first_stop(&part)?))).collect();
    let active = page.active_element();
    let here = stops.iter().position(|(part, _)| part.contains(active.as_deref()));
    let n = stops.len();
    let next = match (here, back) {
        (None, false) => 0,
        (None, true) => n.checked_sub(1)?,
        (Some(here), false) => (here + 1) % n,
        (Some(here), true) => (here + n - 1) % n,
    };
    stops.get(next)?.1.focus().ok()
}

fn first_stop(part: &Element) -> Option<HtmlElement> {
    let own = part.matches(STOPS).ok()?.then(|| part.clone());
    let first = own.or_else(|| part.query_selector(STOPS).ok().flatten())?;
    // Shapes of the drawing have a focus of their own, and the same method.
    Some(first.unchecked_into())
}
