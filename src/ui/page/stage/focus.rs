//! When the focused or dragged element disappears.

use super::pointer::StageState;
use crate::web;
use leaseline_draw::view::Scene;
use std::cell::RefCell;
use std::rc::Rc;
use web_sys::{Element, HtmlElement};
use yew::prelude::*;

/// Keeps the focus in the drawing when the focused element disappears, by zooming or by an edit.
/// Otherwise keys would stop working. The caller stores the focused element in what this returns.
#[hook]
pub(super) fn use_kept_focus(node: &NodeRef, scene: &Rc<Scene>) -> Rc<RefCell<Option<Element>>> {
    let focused = use_mut_ref(|| None::<Element>);
    let (had, node) = (focused.clone(), node.clone());
    use_effect_with(scene.clone(), move |_| {
        let is_gone = had.borrow().as_ref().is_some_and(|it| !it.is_connected());
        let document = web::document();
        let nothing_has_it = document.is_some_and(|document| {
            let body = document.body().map(Element::from);
            document.active_element().is_none_or(|active| Some(active) == body)
        });
        if is_gone
            && nothing_has_it
            && let Some(stage) = node.cast::<HtmlElement>()
        {
            let _ = stage.focus();
        }
    });
    focused
}

/// Cancels a drag when the drawing goes away, or turns with a phone: it would end somewhere else.
#[hook]
pub(super) fn use_end_of_gesture(stage: &Rc<StageState>) {
    // Its preview is gone, though it has not ended: another scenario was opened.
    let previewed = use_mut_ref(|| false).replace(stage.props.previewing);
    if previewed && !stage.props.previewing {
        stage.drag.borrow_mut().forget();
    }
    let (drag, act) = (stage.drag.clone(), stage.props.act.clone());
    let held_range = stage.held_range.setter();
    use_effect_with(stage.scene.frame.orientation, move |_| {
        move || {
            if drag.borrow_mut().give_up(None, &act) {
                held_range.set(None);
            }
        }
    });
}
