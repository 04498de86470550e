//! Keeps the focus and a drag meaningful when elements appear or disappear.

use super::element::{FocusedHandle, handle_of, selector};
use super::pointer::StageState;
use crate::web;
use leaseline_draw::view::interaction::gesture::{Part, TimelineItem};
use leaseline_draw::view::{PointerTarget, Scene};
use std::cell::RefCell;
use std::rc::Rc;
use web_sys::Element;
use yew::prelude::*;

/// The element that got the focus last.
#[derive(Clone)]
pub(super) struct Focused {
    element: Element,
    /// What it stood for at the time. A render can reuse it for another handle.
    handle: Option<FocusedHandle>,
}

impl Focused {
    pub(super) fn new(element: Element) -> Self {
        Self { handle: handle_of(&element), element }
    }
}

/// Keeps the focus on its handle when a zoom or an edit removes or reuses the focused element, or
/// else gives it to the timeline, so that keys keep working. The caller must fill the returned cell.
#[hook]
pub(super) fn use_focus_recovery(
    node: &NodeRef,
    scene: &Rc<Scene>,
) -> Rc<RefCell<Option<Focused>>> {
    let focused = use_mut_ref(|| None::<Focused>);
    let last_focused = focused.clone();
    let node = node.clone();
    use_effect_with(scene.clone(), move |scene| {
        let Some(Focused { element, handle }) = last_focused.borrow().clone() else { return };
        let Some(stage) = node.cast::<Element>() else { return };
        let is_removed = !element.is_connected() && is_focus_lost();
        let is_reused =
            web::active_element().as_ref() == Some(&element) && handle_of(&element) != handle;
        if is_removed || is_reused {
            let successor = || {
                let FocusedHandle::TimelineItem(item, part) = handle? else { return None };
                web::find_in(&stage, &selector(scene, PointerTarget::Item(item, part))?)
            };
            web::focus_closest(successor().as_ref().unwrap_or(&stage));
        }
    });
    focused
}

/// Gives the focus to a pause or fault that has just been drawn, so that Delete and the arrow keys
/// apply to it. `settled` is the scene, or during a drag the one from before.
#[hook]
pub(super) fn use_new_item_focus(node: &NodeRef, settled: &Rc<Scene>, is_whole_run: bool) {
    let previous = use_mut_ref(|| None::<Rc<Scene>>);
    let node = node.clone();
    // Playback and zooming also bring items into view.
    use_effect_with(is_whole_run.then(|| settled.clone()), move |scene| {
        let (Some(previous), Some(scene)) = (previous.replace(scene.clone()), scene) else {
            return;
        };
        let mut drawable = scene
            .items()
            .filter(|item| !matches!(item, TimelineItem::Step { .. } | TimelineItem::Message(_)));
        let is_drawing = |it: Element| web::matches(&it, ".stage, .lane-line");
        if web::active_element().is_some_and(is_drawing)
            && let Some(item) = drawable.find(|item| previous.handle(*item).is_none())
            && let Some(selector) = selector(scene, PointerTarget::Item(item, Part::End))
            && let Some(handle) = node.cast().and_then(|stage| web::find_in(&stage, &selector))
        {
            web::focus_closest(&handle);
        }
    });
}

/// Returns whether the focus has fallen back to the body, or to nothing at all.
fn is_focus_lost() -> bool {
    let Some(document) = web::document() else { return false };
    let body = document.body().map(Element::from);
    document.active_element().is_none_or(|active| Some(active) == body)
}

/// Cancels a drag when the timeline unmounts or changes its width, because the drag's screen
/// coordinates no longer apply.
#[hook]
pub(super) fn use_gesture_cleanup(stage: &Rc<StageState>) {
    // The app can discard the preview mid-drag, such as when another scenario opens. End the drag.
    let was_previewing = use_mut_ref(|| false).replace(stage.props.previewing);
    let has_preview_ended = was_previewing && !stage.props.previewing;
    if has_preview_ended && stage.drag.borrow().has_previewed() {
        stage.drag.borrow_mut().discard();
        stage.pinned_range.set(None);
    }

    // A field can change the run while the mouse rests on the drawing.
    if stage.props.previewing {
        stage.refit();
    }

    let drag = stage.drag.clone();
    let dispatch = stage.props.dispatch.clone();
    let pinned_range = stage.pinned_range.setter();
    use_effect_with(stage.scene.frame.size.x, move |_| {
        // The effect is only a cleanup, which runs on a new width and on unmount.
        move || {
            if drag.borrow_mut().cancel(&dispatch) {
                pinned_range.set(None);
            }
        }
    });
}
