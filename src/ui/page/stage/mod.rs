//! The timeline with everything that pointer and keys do in it.
//!
//! The state of a drag stays here; the app gets previews and one commit. However fast the mouse
//! moves, the scenario is run only as often as the screen is drawn.

mod beside;
mod causal_links;
mod focus;
mod keys;
mod pointer;
mod scene;

use crate::app::{Command, Compared, Run, Selection, Shown};
use crate::ui::lesson::LessonDrawing;
use crate::ui::page::drag::Drag;
use crate::ui::page::effects::use_media;
use crate::ui::page::size::{LOW, use_width};
use crate::ui::page::touch::use_held_touches;
use beside::{beside, run_beside, use_outlines};
use causal_links::use_causal_links;
use focus::{use_end_of_gesture, use_kept_focus};
use leaseline::id::RecordNo;
use leaseline::time::{Duration, Instant, TimeRange};
use leaseline_draw::Shared;
use leaseline_draw::part::part;
use leaseline_draw::render::{TimelineProps, timeline};
use leaseline_draw::view::gesture::TimelineItem;
use leaseline_draw::view::{Folding, Layers, Layout};
use pointer::{StageState, use_wheel};
use scene::{use_held, use_scene};
use std::rc::Rc;
use yew::prelude::*;

/// Properties of [`Stage`].
#[derive(Clone, PartialEq, Properties)]
pub(super) struct StageProps {
    pub(super) shown: Shared<Shown>,
    pub(super) playhead: Instant,
    pub(super) selection: Option<Selection>,
    /// The run that is drawn in outlines where it differs.
    pub(super) outlined: Option<Shared<Run>>,
    /// The run to be drawn below, on the same axis.
    pub(super) compared: Rc<Option<Compared>>,
    pub(super) pointed: Option<RecordNo>,
    /// The time range that is drawn; none: the whole run.
    pub(super) window: Option<TimeRange>,
    /// Whether long stretches in which nothing happens are shortened.
    pub(super) collapse: bool,
    /// Whether refused requests in a row are drawn one by one.
    #[prop_or_default]
    pub(super) folding: Folding,
    /// How long a pause would have to last to do harm.
    #[prop_or_default]
    pub(super) limit: Option<(TimelineItem, Duration)>,
    pub(super) playing: bool,
    /// Whether a gesture is under way.
    pub(super) previewing: bool,
    pub(super) edit: bool,
    /// Whether single letters and signs are shortcuts.
    pub(super) shortcuts: bool,
    /// Whether to use the small layout for frames.
    pub(super) embedded: bool,
    /// What a lesson wants of the drawing.
    #[prop_or_default]
    pub(super) lesson: Option<Rc<LessonDrawing>>,
    pub(super) act: Callback<Command>,
    /// Shows the list of keys.
    pub(super) onhelp: Callback<()>,
}

/// The interactive timeline.
#[component]
pub(super) fn Stage(props: &StageProps) -> Html {
    let node = use_node_ref();
    let width = use_width(&node);
    let is_low = use_media(LOW) && !props.embedded && props.lesson.is_none();
    // A lesson's drawing is made smaller and then enlarged: its text is larger.
    let width = if props.lesson.is_some() && width > 760 { width * 17 / 20 } else { width };
    use_held_touches(&node);
    let held_range = use_state_eq(|| None::<TimeRange>);
    let until = |run: &Run| TimeRange::new(Instant::ZERO, run.plan.until());
    let common = props.compared.as_ref().as_ref().map(|other| {
        let (one, other) = (until(props.shown.run()), until(&other.run));
        TimeRange::new(Instant::ZERO, one.to.max(other.to))
    });
    let folds = props.folding;
    let layout = Layout {
        range: held_range.or(props.window).or(common),
        collapse: props.collapse,
        low: is_low,
        layers: Layers { folds, ..Layers::ALL },
        ..if props.embedded { Layout::min(width) } else { Layout::full(width) }
    };
    let scene = use_scene(&props.shown, &props.lesson, layout);
    let held = use_held(props, &scene);
    let drag = use_mut_ref(Drag::default);
    let stage = Rc::new(StageState {
        props: props.clone(),
        scene: scene.clone(),
        node: node.clone(),
        drag,
        held_range,
    });
    use_wheel(&node, &stage);
    use_causal_links(&node, props.shown.run(), props.pointed);
    let focused = use_kept_focus(&node, &scene);
    let onfocusin = {
        let stage = stage.clone();
        Callback::from(move |event: FocusEvent| {
            *focused.borrow_mut() = event.target_dyn_into();
            stage.point_at(event.target());
        })
    };
    use_end_of_gesture(&stage);
    let outlines = use_outlines(props, &scene, layout);
    let beside = use_memo((props.shown.clone(), props.compared.clone(), layout), |drawn| {
        let (shown, compared, layout) = drawn;
        beside(shown.run(), compared.as_ref().as_ref()?, layout)
    });
    let picture = TimelineProps {
        scene: scene.clone(),
        held,
        playhead: props.lesson.as_ref().map_or(Some(props.playhead), |lesson| lesson.now),
        hides_future: props.playing,
        selected: props.selection.and_then(Selection::item),
        limit: props.limit.filter(|_| !props.playing),
        original: outlines.clone(),
        differing: (*beside).as_ref().map_or_else(Rc::default, |(_, here, _)| here.clone()),
        editable: props.edit,
        only: props.lesson.as_ref().map(|lesson| lesson.handles.clone()),
        id: AttrValue::Static("ll"),
    };
    html! {
        <div ref={node} class="stage" tabindex="-1" onpointerdown={stage.on(StageState::press)}
            onpointermove={stage.on(StageState::moved)} onpointerup={stage.on(StageState::release)}
            onpointercancel={stage.on(StageState::give_up)} onlostpointercapture={stage.on(StageState::give_up)}
            onpointerover={stage.on(StageState::enter)} onpointerleave={stage.on(StageState::leave)}
            onkeydown={stage.on(StageState::key)} ondblclick={stage.on(StageState::double_click)}
            {onfocusin} onfocusout={stage.on(StageState::unfocus)}>
            { part(picture, timeline) }
            { for props.lesson.iter().map(|lesson| lesson.overlay(&scene, props.shown.run(), &props.act)) }
            { for props.compared.iter().zip(beside.iter()).map(|(compared, drawn)| {
                run_beside(compared, drawn, props)
            }) }
        </div>
    }
}
