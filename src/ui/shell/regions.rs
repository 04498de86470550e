//! F6 navigation between page regions.

use crate::ui::shell::effects::use_window_event;
use crate::web;
use wasm_bindgen::JsCast as _;
use web_sys::{Element, HtmlElement, KeyboardEvent};
use yew::prelude::*;

/// The regions' CSS selectors, in reading order.
const REGIONS: [&str; 10] = [
    ".top",
    ".intro",
    ".toolbar",
    ".stage",
    ".popover",
    ".tools",
    ".story",
    ".all-settings",
    ".design-form",
    ".findings-column",
];
/// The CSS selector for focusable elements.
const FOCUSABLE: &str = "a[href],button:not([disabled]),select,input,summary,[tabindex='0']";

/// Handles F6 and Shift+F6 anywhere on the page.
#[hook]
pub(super) fn use_region_keys() {
    use_window_event("keydown", |event: &KeyboardEvent| {
        if event.key() == "F6" && focus_next(event.shift_key()).is_some() {
            event.prevent_default();
        }
    });
}

/// Focuses the next or previous region. Returns `None` if the page has no regions.
fn focus_next(backward: bool) -> Option<()> {
    let document = web::document()?;
    let regions =
        REGIONS.iter().filter_map(|region| document.query_selector(region).ok().flatten());
    let stops: Vec<(Element, HtmlElement)> =
        regions.filter_map(|region| Some((region.clone(), first_focusable(&region)?))).collect();
    let active = document.active_element();
    let current = stops.iter().position(|(region, _)| region.contains(active.as_deref()));
    let count = stops.len();
    let next = match (current, backward) {
        (None, false) => 0,
        (None, true) => count.checked_sub(1)?,
        (Some(current), false) => (current + 1) % count,
        (Some(current), true) => (current + count - 1) % count,
    };
    stops.get(next)?.1.focus().ok()
}

fn first_focusable(region: &Element) -> Option<HtmlElement> {
    let root = region.matches(FOCUSABLE).ok()?.then(|| region.clone());
    let first = root.or_else(|| region.query_selector(FOCUSABLE).ok().flatten())?;
    // SVG elements are not `HtmlElement`s, but they have the same `focus` method.
    Some(first.unchecked_into())
}
