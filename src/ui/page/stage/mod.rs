//! The interactive timeline.
//!
//! Drag state is local to this component; the app receives previews and then one commit. Pointer
//! moves are throttled to the frame rate, because each one reruns the scenario.

mod causal_links;
mod comparison;
mod controls;
mod focus;
mod keys;
mod pointer;
mod scene;

use crate::app::{Command, ComparedRun, Run, Selection, ShownScenario};
use crate::ui::lesson::LessonDrawing;
use crate::ui::page::drag::Drag;
use crate::ui::page::effects::use_media_query;
use crate::ui::page::size::{SHORT_WINDOW, use_width};
use crate::ui::page::touch::use_touch_drag;
use causal_links::use_causal_links;
use comparison::{comparison_view, lay_out_comparison, use_outlines};
use controls::Controls;
use focus::{use_focus_recovery, use_gesture_cleanup};
use leaseline::id::RecordId;
use leaseline::time::{Duration, Instant, TimeRange};
use leaseline_draw::Shared;
use leaseline_draw::part::part;
use leaseline_draw::render::{TimelineProps, timeline};
use leaseline_draw::view::gesture::TimelineItem;
use leaseline_draw::view::{Folding, Layers, Layout, ViewMode};
use pointer::{StageState, use_wheel};
use scene::{use_handle_scene, use_scene};
use std::rc::Rc;
use yew::prelude::*;

/// Properties of [`Stage`].
#[derive(Clone, PartialEq, Properties)]
pub(super) struct StageProps {
    pub(super) shown: Shared<ShownScenario>,
    pub(super) playhead: Instant,
    pub(super) selection: Option<Selection>,
    /// The run to outline where it differs from the current one.
    pub(super) outlined: Option<Shared<Run>>,
    /// The run to be drawn below, on the same axis.
    pub(super) compared: Rc<Option<ComparedRun>>,
    pub(super) highlighted: Option<RecordId>,
    /// The visible time range. `None` shows the whole run.
    pub(super) window: Option<TimeRange>,
    /// Whether long idle periods are compressed.
    pub(super) collapse: bool,
    /// The folding of repeated requests into brackets.
    #[prop_or_default]
    pub(super) folding: Folding,
    /// A pause and the duration at which it becomes harmful.
    #[prop_or_default]
    pub(super) limit: Option<(TimelineItem, Duration)>,
    pub(super) playing: bool,
    /// Whether a gesture is in progress.
    pub(super) previewing: bool,
    pub(super) edit: bool,
    /// Whether single-key shortcuts are enabled.
    pub(super) shortcuts: bool,
    /// Whether to use the compact layout for embedding.
    pub(super) embedded: bool,
    /// The view, unless a lesson step chooses the view.
    #[prop_or(ViewMode::Detailed)]
    pub(super) view: ViewMode,
    /// The current lesson step's timeline options.
    #[prop_or_default]
    pub(super) lesson: Option<Rc<LessonDrawing>>,
    pub(super) dispatch: Callback<Command>,
    /// Opens the keyboard shortcuts dialog.
    pub(super) onhelp: Callback<()>,
}

impl StageProps {
    /// Returns whether the user can move the playhead. In a lesson, the task decides.
    fn can_scrub(&self) -> bool {
        self.lesson.as_ref().is_none_or(|lesson| lesson.has_playhead)
    }

    /// Returns the playhead's position, or the instant at which a lesson step stops the run.
    fn playhead_line(&self) -> Option<Instant> {
        if self.can_scrub() { Some(self.playhead) } else { self.lesson.as_ref()?.now }
    }
}

/// The interactive timeline.
#[component]
pub(super) fn Stage(props: &StageProps) -> Html {
    let node = use_node_ref();
    let width = use_width(&node);
    let is_short = use_media_query(SHORT_WINDOW) && !props.embedded && props.lesson.is_none();
    // A wider lesson page, such as a presentation, magnifies the drawing along with its labels.
    let is_lesson_page = props.lesson.is_some() && !props.embedded;
    let width = if is_lesson_page { width.min(LessonDrawing::WIDTH) } else { width };
    use_touch_drag(&node);
    let pinned_range = use_state_eq(|| None::<TimeRange>);
    let full_range = |run: &Run| TimeRange::new(Instant::ZERO, run.plan.until());
    let common_range = props.compared.as_ref().as_ref().map(|other| {
        let (current, other) = (full_range(props.shown.run()), full_range(&other.run));
        TimeRange::new(Instant::ZERO, current.to.max(other.to))
    });
    let folds = props.folding;
    let layout = Layout {
        range: pinned_range.or(props.window).or(common_range),
        collapse: props.collapse,
        compact: is_short,
        layers: Layers { folds, ..Layers::ALL },
        ..if props.embedded { Layout::minimal(width) } else { Layout::full(width) }
    }
    .with_view(props.view);
    let controls =
        use_memo((props.shown.clone(), props.lesson.clone(), props.edit), |_| Controls::new(props));
    let scene = use_scene(&props.shown, &props.lesson, &controls, layout);
    let before_drag = use_handle_scene(props, &scene);
    let drag = use_mut_ref(Drag::default);
    let stage = Rc::new(StageState {
        props: props.clone(),
        scene: scene.clone(),
        node: node.clone(),
        drag,
        pinned_range,
    });
    use_wheel(&node, &stage);
    use_causal_links(&node, props.shown.run(), props.highlighted);
    let focused = use_focus_recovery(&node, &scene);
    let onfocusin = {
        let stage = stage.clone();
        Callback::from(move |event: FocusEvent| {
            *focused.borrow_mut() = event.target_dyn_into();
            stage.highlight(event.target());
        })
    };
    use_gesture_cleanup(&stage);
    let outlines = use_outlines(props, &scene, layout);
    let comparison = use_memo((props.shown.clone(), props.compared.clone(), layout), |inputs| {
        let (shown, compared, layout) = inputs;
        Some(lay_out_comparison(shown.run(), compared.as_ref().as_ref()?, layout))
    });
    let timeline_props = TimelineProps {
        scene: scene.clone(),
        before_drag,
        playhead: props.playhead_line(),
        hides_future: props.playing,
        selected: props.selection.and_then(Selection::item),
        limit: props.limit.filter(|_| !props.playing),
        original: outlines.clone(),
        differing: (*comparison).as_ref().map_or_else(Rc::default, |(_, ours, _)| ours.clone()),
        editable: props.edit,
        knobs_only: props.lesson.is_some(),
        portable: false,
        id: AttrValue::Static("ll"),
    };
    let drawing = html! {
        <div ref={node} class="stage" tabindex="-1" onpointerdown={stage.callback(StageState::pointer_down)}
            onpointermove={stage.callback(StageState::pointer_move)} onpointerup={stage.callback(StageState::pointer_up)}
            onpointercancel={stage.callback(StageState::pointer_cancel)} onlostpointercapture={stage.callback(StageState::pointer_cancel)}
            onpointerover={stage.callback(StageState::pointer_over)} onpointerleave={stage.callback(StageState::pointer_leave)}
            onkeydown={stage.callback(StageState::key_down)} ondblclick={stage.callback(StageState::double_click)}
            {onfocusin} onfocusout={stage.callback(StageState::focus_out)}>
            { part(timeline_props, timeline) }
            { for props.lesson.iter().map(|lesson| lesson.overlay(&scene, props.shown.run(), &props.dispatch)) }
            { for controls.lane_overlay(&scene, &props.dispatch) }
            { for props.compared.iter().zip(comparison.iter()).map(|(compared, comparison)| {
                comparison_view(compared, comparison, props)
            }) }
        </div>
    };
    html! { <>{ controls.top_switches(&scene, &props.dispatch) }{ drawing }</> }
}
