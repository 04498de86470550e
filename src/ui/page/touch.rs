//! Dragging handles by touch.

use gloo_events::{EventListener, EventListenerOptions};
use wasm_bindgen::JsCast as _;
use web_sys::Element;
use yew::prelude::*;

/// Returns whether a touch on `target` starts a drag instead of scrolling. An item must be tapped
/// first, unless its handle is visible or a lesson is open.
pub(super) fn is_touch_draggable(target: &Element) -> bool {
    let is_in = |selector: &str| matches!(target.closest(selector), Ok(Some(_)));
    let was_tapped = || {
        let item = target.closest("[tabindex]").ok().flatten();
        item.is_some()
            && item == target.owner_document().and_then(|document| document.active_element())
    };
    is_in("[data-grip]") && (is_in(".lesson, .playhead, .is-selected > .grip-edge") || was_tapped())
}

/// Prevents scrolling when a touch starts on a handle. The style sheet's `touch-action` is not
/// enough, because browsers ignore it inside an SVG, and Yew's own touch listeners are passive.
#[hook]
pub(super) fn use_touch_drag(node: &NodeRef) {
    let node = node.clone();
    use_effect_with((), move |()| {
        let listener = node.cast::<Element>().map(|element| {
            let options = EventListenerOptions::enable_prevent_default();
            EventListener::new_with_options(&element, "touchstart", options, |event| {
                let target = event.target().and_then(|target| target.dyn_into::<Element>().ok());
                if target.is_some_and(|target| is_touch_draggable(&target)) {
                    event.prevent_default();
                }
            })
        });
        move || drop(listener)
    });
}
