//! Decides whether a touch drags something or scrolls the page.
//!
//! The style sheet lets a vertical swipe scroll.
//! Browsers ignore `touch-action` inside an SVG, and Yew's own touch listeners are passive, so the
//! exceptions need listeners of their own.

use crate::ui::timeline::drag::Drag;
use crate::web::is_inside;
use gloo_events::{EventListener, EventListenerOptions};
use std::cell::RefCell;
use std::rc::Rc;
use web_sys::Element;
use yew::prelude::*;

/// Returns whether a touch on `target` never scrolls, whatever its direction.
pub(super) fn blocks_scrolling(target: &Element) -> bool {
    is_inside(target, ".lesson [data-grip]")
}

/// Keeps the browser from acting on the touches that the timeline uses.
#[hook]
pub(super) fn use_touch_drag(node: &NodeRef, drag: &Rc<RefCell<Drag>>) {
    let node = node.clone();
    let drag = drag.clone();
    use_effect_with((), move |()| {
        let listeners = node.cast::<Element>().map(|stage| {
            let is_dragging = move |_: &Element| drag.borrow().is_following();
            [
                prevent(&stage, "touchstart", blocks_scrolling),
                prevent(&stage, "touchmove", is_dragging.clone()),
                prevent(&stage, "contextmenu", is_dragging),
                // The click that follows a tap would land on the popover that the tap has opened.
                prevent(&stage, "touchend", |target| !is_inside(target, ".lesson, .exits")),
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
        let target = event.target_dyn_into::<Element>();
        if event.cancelable() && target.is_some_and(|target| applies(&target)) {
            event.prevent_default();
        }
    })
}
