//! Laying out the run on display.

use super::StageProps;
use crate::app::{Selection, Shown};
use crate::ui::lesson::LessonDrawing;
use leaseline_draw::Shared;
use leaseline_draw::view::{Layout, Scene};
use std::rc::Rc;
use yew::prelude::*;

/// The run laid out. What has not changed is shared with the previous scene.
#[hook]
pub(super) fn use_scene(
    shown: &Shared<Shown>,
    lesson: &Option<Rc<LessonDrawing>>,
    layout: Layout,
) -> Rc<Scene> {
    let last = use_mut_ref(|| None::<Rc<Scene>>);
    let drawn = (shown.clone(), lesson.clone(), layout);
    let scene = use_memo(drawn, |(shown, lesson, layout)| {
        let scene = match lesson {
            Some(lesson) => lesson.lay_out(shown.run(), layout),
            None => Scene::new(shown.run(), layout),
        };
        match &*last.borrow() {
            Some(last) => scene.sharing(last),
            None => scene,
        }
    });
    *last.borrow_mut() = Some(scene.clone());
    scene
}

/// The scene whose messages and steps have handles, if it is not the drawn one: while a pause is
/// dragged, the handles stay as they were, because drawing many new ones would be slow.
#[hook]
pub(super) fn use_held(props: &StageProps, scene: &Rc<Scene>) -> Option<Rc<Scene>> {
    let before = use_mut_ref(|| scene.clone());
    let holds_pause = matches!(props.selection, Some(Selection::Pause(_)));
    if props.previewing && holds_pause {
        return Some(before.borrow().clone());
    }
    *before.borrow_mut() = scene.clone();
    None
}
