//! The interactive timeline.
//!
//! Drag state is local to this component; the app receives previews and then one commit. Pointer
//! moves are throttled to the frame rate, because each one reruns the scenario.
//!
//! The *stage* is the element around the drawing, which receives all input. A `Scene` is the run
//! laid out as shapes. A *knob* is a handle for one value, such as a TTL, and an *item* is
//! something that is dragged as a whole or by its ends, such as a pause or a message.

mod causal_links;
mod controls;
mod drag;
mod element;
mod exits;
mod focus;
mod hover;
mod key_events;
mod key_queue;
mod keys;
mod pointer;
mod scene;
mod size;
mod spotlight;
mod touch;
mod transcript;

pub(crate) use size::{use_scaled_width, use_width};

use crate::app::code::Spot;
use crate::app::command::Command;
use crate::app::edit::selection::Selection;
use crate::app::edit::tab::Tab;
use crate::app::edit::tool::Tool;
use crate::app::playground::intent::Intent;
use crate::app::route::FigureControls;
use crate::app::run::ShownScenario;
use crate::ui::lesson::LessonDrawing;
use crate::ui::widgets::play_button;
use crate::web;
use causal_links::use_causal_links;
use controls::Controls;
use drag::Drag;
use focus::{use_focus_recovery, use_gesture_cleanup, use_new_item_focus};
use key_queue::use_key_queue;
use leaseline_draw::part::part;
use leaseline_draw::render::{TimelineProps, timeline};
use leaseline_draw::view::{Folding, Layers, Layout, Point, Pointer, Scene, Strip};
use leaseline_draw::{Placement, Shared};
use leaseline_engine::scenario::ViewMode;
use leaseline_engine::sim::id::RecordId;
use leaseline_engine::sim::time::{Instant, TimeRange};
use pointer::{StageState, use_wheel};
use scene::{use_handle_scene, use_scene};
use std::rc::Rc;
use touch::use_touch_drag;
use transcript::{Transcript, use_transcript};
use yew::prelude::*;

/// The prefix of the element ids in the drawing, such as those of its hatch patterns.
pub(crate) const DRAWING_ID: &str = "ll";

/// Returns the width at which to lay out a presented drawing, which is then stretched to `width`.
/// The smallest labels grow from 11 px to 18 px on a 1024 px screen and to 24 px on a 1920 px one.
fn presented_width(width: u32) -> u32 {
    // A drawing that fills the window is laid out at a width that grows more slowly than the
    // window: 616 px in a 1024 px window, and 858 px in a 1920 px one.
    const BASE_WIDTH_PX: f64 = 340.0;
    const GROWTH_PER_WINDOW_PX: f64 = 0.27;

    let window_width = web::window_width().unwrap_or(f64::from(width));
    let full_layout_width = BASE_WIDTH_PX + GROWTH_PER_WINDOW_PX * window_width;
    let magnification = window_width / full_layout_width;
    (f64::from(width) / magnification) as u32
}

/// Properties of [`Stage`].
#[derive(Clone, PartialEq, Properties)]
pub(crate) struct StageProps {
    /// The scenario to draw, with its run.
    pub shown: Shared<ShownScenario>,
    /// The playhead's position, or `None` at rest.
    pub playhead: Option<Instant>,
    /// The instant after which playback hides the run.
    pub now: Option<Instant>,
    /// The time of the event at which a presentation has stopped, which is just before `now`.
    #[prop_or_default]
    pub stopped_event: Option<Instant>,
    /// The part of the scenario whose settings are open.
    #[prop_or_default]
    pub selection: Option<Selection>,
    /// The selected tab of the code panel.
    #[prop_or_default]
    pub tab: Option<Tab>,
    /// The parts of the drawing that belong to the line of code under the pointer.
    #[prop_or_default]
    pub spots: Vec<Spot>,
    /// The record of the row under the pointer in the table of writes.
    #[prop_or_default]
    pub pointed_row: Option<RecordId>,
    /// The thing that a drag on a lane draws.
    #[prop_or(Tool::Pause)]
    pub tool: Tool,
    /// The record whose causes and effects are highlighted.
    #[prop_or_default]
    pub highlighted: Option<RecordId>,
    /// The visible time range. `None` shows the whole story.
    #[prop_or_default]
    pub window: Option<TimeRange>,
    /// Whether long idle periods are compressed.
    #[prop_or_default]
    pub collapses_gaps: bool,
    /// The folding of repeated requests.
    #[prop_or_default]
    pub folding: Folding,
    /// The strip below the time axis.
    #[prop_or_default]
    pub strip: Option<Rc<Strip>>,
    /// Whether the playhead is advancing by itself.
    #[prop_or_default]
    pub playing: bool,
    /// Whether a gesture is in progress.
    pub previewing: bool,
    /// Whether the user may change the scenario: anything in the playground, or the values that a
    /// task offers in a lesson.
    pub can_edit: bool,
    /// The controls to which an embedded figure is limited.
    #[prop_or_default]
    pub figure: Option<FigureControls>,
    /// Whether the user has changed the scenario. Until then, a figure's handle invites a drag.
    #[prop_or_default]
    pub is_edited: bool,
    /// Whether single-key shortcuts are enabled.
    #[prop_or_default]
    pub shortcuts: bool,
    /// Whether to use the compact layout for embedding.
    pub embedded: bool,
    /// Whether tokens are drawn. A lesson step overrides it.
    #[prop_or_default]
    pub shows_tokens: bool,
    /// The picture whose place a live figure takes.
    #[prop_or_default]
    pub picture: Option<Placement>,
    /// Whether the drawing is enlarged for a presentation.
    #[prop_or_default]
    pub magnified: bool,
    /// Whether messages are drawn. A lesson step overrides it.
    #[prop_or(ViewMode::Simple)]
    pub view: ViewMode,
    /// The current lesson step's timeline options.
    #[prop_or_default]
    pub lesson: Option<Rc<LessonDrawing>>,
    pub dispatch: Callback<Command>,
    /// Opens the keyboard shortcuts dialog.
    #[prop_or_default]
    pub onhelp: Callback<()>,
}

impl StageProps {
    /// Returns whether the toolbar and the table of writes come with the drawing.
    const fn is_playground(&self) -> bool {
        !self.embedded && !self.magnified && self.lesson.is_none()
    }

    /// Returns whether playback is hiding the end of the run.
    const fn is_in_playback(&self) -> bool {
        self.now.is_some()
    }

    /// Returns whether the user can move the playhead. In a lesson, the task decides.
    fn can_scrub(&self) -> bool {
        self.lesson.as_ref().map_or(self.figure.is_none(), |lesson| lesson.has_playhead)
    }

    /// Returns whether only the knobs that a lesson or a figure has chosen can be dragged.
    const fn has_only_knobs(&self) -> bool {
        self.lesson.is_some() || self.figure.is_some()
    }

    /// Returns where to draw the playhead's line: at the instant that playback has reached, or else
    /// at the playhead, or where a lesson step without a playhead stops the run.
    fn playhead_line(&self) -> Option<Instant> {
        let at_rest = || if self.can_scrub() { self.playhead } else { self.lesson.as_ref()?.now };
        self.stopped_event.or(self.now).or_else(at_rest)
    }

    /// Returns the width at which to lay out the drawing. A presentation or a wide lesson page uses
    /// less than `available`, and then magnifies the drawing along with its labels.
    fn layout_width(&self, available: u32) -> u32 {
        let is_lesson_page = self.lesson.is_some() && !self.embedded;
        if self.magnified {
            available.min(presented_width(available))
        } else if is_lesson_page {
            available.min(LessonDrawing::WIDTH)
        } else {
            available
        }
    }

    /// Returns the layout for a width. `pinned_range` is the range at the start of a drag.
    fn layout(&self, available_width: u32, pinned_range: Option<TimeRange>) -> Layout {
        let width = self.layout_width(available_width);
        let base = match self.picture {
            Some(picture) if picture.is_legible_at(width) => picture.layout,
            _ if self.embedded => Layout::minimal(width),
            _ => Layout { has_table: self.is_playground(), ..Layout::full(width) },
        };
        let unedited_range = base.range.filter(|_| !self.is_edited);

        let shows_tokens = self.shows_tokens || self.view == ViewMode::Detailed;
        let layout = Layout {
            range: pinned_range.or(self.window).or(unedited_range),
            collapse: self.collapses_gaps,
            steady: self.lesson.is_none(),
            layers: Layers {
                tokens: shows_tokens,
                unused_resources: !self.embedded,
                folds: self.folding,
                ..Layers::DEFAULT
            },
            ..base
        };
        layout.with_view(self.view)
    }
}

/// The interactive timeline.
#[component]
pub(crate) fn Stage(props: &StageProps) -> Html {
    // Lay out the run. A drag pins the axis, so that it does not move under the pointer.
    let node = use_node_ref();
    let pinned_range = use_state_eq(|| None::<TimeRange>);
    let available_width = use_width(&node);
    let is_prerendered = props.lesson.as_ref().is_some_and(|lesson| lesson.is_prerendered);
    let placeholder_width = size::use_placeholder_width().filter(|_| is_prerendered);
    let scaled_width = use_scaled_width(available_width).filter(|_| !props.magnified);
    let width = scaled_width.or(placeholder_width).unwrap_or(available_width);
    let max_height = size::use_drawing_height(&node).filter(|_| props.is_playground());
    let layout = Layout { max_height, ..props.layout(width, *pinned_range) };
    let control_inputs =
        (props.shown.clone(), props.lesson.clone(), props.can_edit, props.is_edited, props.tab);
    let controls = use_memo(control_inputs, |_| Controls::new(props));

    // Keys and fields preview edits too.
    let drag = use_mut_ref(Drag::default);
    let is_dragging = props.previewing && drag.borrow().is_active();
    let marks_later_writes = is_dragging || (pinned_range.is_some() && props.window.is_none());
    let scene = use_scene(props, &controls, layout, marks_later_writes);
    let before_drag = use_handle_scene(is_dragging, &scene);

    // Handle the pointer, the keyboard and the focus.
    use_touch_drag(&node, &drag);
    let hover = use_state_eq(|| None);
    let stage = Rc::new(StageState {
        props: props.clone(),
        scene: scene.clone(),
        node: node.clone(),
        drag,
        keys: use_key_queue(),
        pinned_range,
        hover: hover.setter(),
    });
    use_wheel(&node, &stage);
    use_causal_links(&node, props.shown.run(), props.highlighted);
    let focused = use_focus_recovery(&node, &scene);
    let is_whole_run = props.now.is_none() && props.window.is_none();
    use_new_item_focus(&node, before_drag.as_ref().unwrap_or(&scene), is_whole_run);
    let follow_focus = stage.callback(StageState::follow_focus);
    let onfocusin = Callback::from(move |event: FocusEvent| {
        *focused.borrow_mut() = event.target_dyn_into().map(focus::Focused::new);
        follow_focus.emit(event.into());
    });
    use_gesture_cleanup(&stage);
    let rendered = stage.clone();
    use_effect(move || rendered.adjust());

    // Describe the drawing.
    let transcript = Transcript::new(props, &scene);
    let is_moving = props.previewing || props.playing;
    let event_list = use_transcript(&transcript, is_moving);
    let timeline_props = TimelineProps {
        scene: scene.clone(),
        before_drag,
        playhead: props.playhead_line(),
        passed_event: props
            .playhead_line()
            .filter(|_| !is_moving)
            .and_then(|at| transcript.event_before(at)),
        selected: props.selection.and_then(Selection::item),
        selected_lane: props.tab.and_then(|tab| tab.lane(&props.shown)),
        editable: props.can_edit,
        tool: props.tool.label(&props.shown).to_lowercase().into(),
        knobs_only: props.has_only_knobs(),
        portable: false,
        id: AttrValue::Static(DRAWING_ID),
    };

    // Render what goes on top of the drawing and below it.
    let held_cursor = stage.drag.borrow().cursor();
    let hovered = hover.filter(|_| !is_dragging && !props.playing);
    let intent = hovered.and_then(|at| stage.surface().intent(at, Pointer::Mouse));
    let is_on_edge_mark = marks_later_writes && hovered.is_some_and(|at| stage.is_at_edge(at));
    let cursor = held_cursor
        .or(is_on_edge_mark.then_some("pointer"))
        .or(intent.as_ref().map(Intent::cursor));
    let promise = intent.zip(hovered).map(|(it, at)| hover::promise(&scene, props, &it, at));
    let promise = promise.or_else(|| hover::snap_hint(&scene, stage.drag.borrow().snap_point()?));
    let lesson = props.lesson.as_ref().filter(|_| !props.is_in_playback());
    let invites_scrub = lesson.is_some_and(|it| it.has_playhead && it.shows_drag_hints);
    let promise = promise
        .or_else(|| Some(hover::playhead_hint(&scene, props.playhead.filter(|_| invites_scrub)?)));
    let lesson_overlay =
        lesson.map(|lesson| lesson.overlay(&scene, props.shown.run(), &props.dispatch));
    let lane_switch = controls.lane_overlay(&scene, &props.dispatch);

    // Every child takes one slot even if it is absent. Otherwise Yew would recreate the drawing,
    // which loses the focus and any touch in progress.
    let class = classes!(
        "stage",
        props.playing.then_some("is-playing"),
        is_dragging.then_some("is-dragging"),
        scaled_width.map(|_| "is-scaled"),
    );
    let drawing = html! {
        <div ref={node} {class} data-cursor={cursor}
            tabindex="-1" role="group" aria-label="Drawing"
            onpointerdown={stage.callback(StageState::pointer_down)}
            onpointermove={stage.callback(StageState::pointer_move)}
            onpointerup={stage.callback(StageState::pointer_up)}
            onpointercancel={stage.callback(StageState::pointer_cancel)}
            onlostpointercapture={stage.callback(StageState::pointer_cancel)}
            onpointerleave={stage.callback(StageState::pointer_leave)}
            onkeydown={stage.callback(StageState::key_down)}
            {onfocusin}
            onfocusout={stage.callback(StageState::focus_out)}>
            { part(timeline_props, timeline) }
            { promise.unwrap_or_default() }
            { spotlight::spotlight(&scene, &props.spots) }
            { spotlight::pointed_row(&scene, props) }
            { lesson_overlay.unwrap_or_default() }
            { lane_switch.unwrap_or_default() }
            { exits::exits(props) }
            { event_list }
        </div>
    };
    let play = if props.is_playground() { play_at_axis(&scene, props) } else { Html::default() };
    html! { <>{ controls.top_switches(&scene, &props.dispatch) }{ drawing }{ play }</> }
}

/// Renders Play at the start of the time axis.
fn play_at_axis(scene: &Scene, props: &StageProps) -> Html {
    let style = hover::position(scene, Point::new(scene.frame.margin(), scene.frame.axis));
    html! { <div class="axis-play" {style}>{ play_button(props.playing, &props.dispatch) }</div> }
}
