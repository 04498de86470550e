//! F6 leads from one part of the page to the next, as it does in other programs with several.

use crate::web;
use gloo_events::{EventListener, EventListenerOptions};
use wasm_bindgen::JsCast as _;
use web_sys::{Document, Element, HtmlElement, KeyboardEvent};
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
    use_effect_with((), |()| {
        let page = web::document();
        let listener = page.map(|page| {
            let options = EventListenerOptions::enable_prevent_default();
            EventListener::new_with_options(&page.clone(), "keydown", options, move |event| {
                let Some(event) = event.dyn_ref::<KeyboardEvent>() else { return };
                if event.key() == "F6" && go_on(&page, event.shift_key()).is_some() {
                    event.prevent_default();
                }
            })
        });
        move || drop(listener)
    });
}

/// Gives the focus to the next part that is there; none: the page has no such parts.
fn go_on(page: &Document, back: bool) -> Option<()> {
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
