//! Layout of the current run.

use super::StageProps;
use super::controls::Controls;
use leaseline_draw::view::{Layout, Scene, SceneOptions};
use std::rc::Rc;
use yew::prelude::*;

/// Lays out the run up to the instant `now`, sharing unchanged parts with the previous scene.
#[hook]
pub(super) fn use_scene(
    props: &StageProps,
    controls: &Rc<Controls>,
    layout: Layout,
    is_pinned: bool,
) -> Rc<Scene> {
    let StageProps { shown, lesson, strip, now, .. } = props;
    let last = use_mut_ref(|| None::<Rc<Scene>>);
    let inputs =
        (shown.clone(), lesson.clone(), strip.clone(), controls.clone(), layout, *now, is_pinned);
    let scene = use_memo(inputs, |(shown, lesson, strip, controls, layout, now, is_pinned)| {
        let options = SceneOptions {
            // The position of a knob would give away what happens later.
            sliders: if now.is_some() { &[] } else { &controls.sliders },
            emphasis: controls.emphasis,
            switch: controls.lane_switch_slot(),
            strip: strip.as_deref(),
            marks_later_writes: *is_pinned,
            ..SceneOptions::default()
        };
        let now = now.unwrap_or(shown.plan().until());
        let scene = match lesson {
            Some(lesson) => lesson.lay_out(shown.run(), now, layout, options),
            None => Scene::at(shown.run(), now, layout, options),
        };
        match &*last.borrow() {
            Some(last) => scene.sharing(last),
            None => scene,
        }
    });
    *last.borrow_mut() = Some(scene.clone());
    scene
}

/// Returns the scene from before the drag in progress. The invisible handles come from that scene,
/// because rerendering them on every frame would be slow.
#[hook]
pub(super) fn use_handle_scene(is_dragging: bool, scene: &Rc<Scene>) -> Option<Rc<Scene>> {
    let previous = use_mut_ref(|| scene.clone());
    if is_dragging {
        return Some(previous.borrow().clone());
    }
    *previous.borrow_mut() = scene.clone();
    None
}
