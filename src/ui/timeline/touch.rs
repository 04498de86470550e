//! Decides whether a touch drags something or scrolls the page.
//!
//! The style sheet lets a vertical swipe scroll, which suffices while time runs to the right.
//! Browsers ignore `touch-action` inside an SVG, and Yew's own touch listeners are passive, so the
//! exceptions need listeners of their own.

use crate::ui::timeline::drag::Drag;
use gloo_events::{EventListener, EventListenerOptions};
use std::cell::RefCell;
use std::rc::Rc;
use wasm_bindgen::JsCast as _;
use web_sys::Element;
use yew::prelude::*;

/// Returns whether a touch on `target` never scrolls, whatever its direction.
pub(super) fn blocks_scrolling(target: &Element) -> bool {
    is_in(target, ":is(.lesson, .is-down) [data-grip]")
}

fn is_in(element: &Element, selector: &str) -> bool {
    matches!(element.closest(selector), Ok(Some(_)))
}

/// Keeps the browser from acting on the touches that the timeline uses.
#[hook]
pub(super) fn use_touch_drag(node: &NodeRef, drag: &Rc<RefCell<Drag>>) {
    let node = node.clone();
    let drag = drag.clone();
    use_effect_with((), move |()| {
        let listeners = node.cast::<Element>().map(|stage| {
            let held = drag.clone();
            [
                prevent(&stage, "touchstart", blocks_scrolling),
                prevent(&stage, "touchmove", move |_| drag.borrow().is_following()),
                prevent(&stage, "contextmenu", move |_| held.borrow().is_following()),
                // The click that follows a tap would land on the popover that the tap has opened.
                prevent(&stage, "touchend", |target| !is_in(target, ".lesson")),
            ]
        });
        move || drop(listeners)
    });
}

/// Prevents an event's default action if its target satisfies `applies`.
fn prevent(
    stage: &Element,
    name: &'static str,
    applies: impl Fn(&Element) -> bool + 'static,
) -> EventListener {
    let options = EventListenerOptions::enable_prevent_default();
    EventListener::new_with_options(stage, name, options, move |event| {
        let target = event.target().and_then(|target| target.dyn_into::<Element>().ok());
        if event.cancelable() && target.is_some_and(|target| applies(&target)) {
            event.prevent_default();
        }
    })
}
