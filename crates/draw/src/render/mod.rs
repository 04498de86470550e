//! Renders a [`Scene`] as SVG, both in the browser and for files.
//!
//! Colors are classes from `www/drawing.css` and positions are attributes. There are no `style`
//! attributes, so the page works under a strict content security policy. The caller handles events.

mod defs;
mod glyphs;
mod handles;
mod legend;
mod playhead;
mod shape;
mod summary;

#[cfg(test)]
mod tests;

use std::rc::Rc;

use leaseline_engine::sim::id::ProcessId;
use leaseline_engine::sim::time::Instant;
use yew::{AttrValue, Html, html};

use crate::Shared;
use crate::part::{keyed, part};
use crate::view::interaction::gesture::TimelineItem;
use crate::view::{Depth, Lane, Scene, Shape};
use handles::{KnobProps, LaneProps, PauseProps};
use playhead::{AxisProps, ChipProps, TickLabelProps};
use shape::Renderer;

pub use glyphs::{badge_icon, sign_icon};
pub use handles::KEY_HINT;
pub use legend::legend;
pub use shape::plain;
pub use summary::summary;

/// The properties of [`timeline`].
#[derive(Clone, PartialEq)]
pub struct TimelineProps {
    /// The scene to render.
    pub scene: Rc<Scene>,
    /// The scene from before the drag in progress. The invisible handles come from this scene:
    /// updating them is slow, and they cannot be used during a drag.
    pub before_drag: Option<Rc<Scene>>,
    /// The instant at which to draw the playhead. [`Scene::at`] hides what comes after it.
    pub playhead: Option<Instant>,
    /// The last event before the playhead, which screen readers announce with its time.
    pub passed_event: Option<AttrValue>,
    /// The selected item.
    pub selected: Option<TimelineItem>,
    /// The process whose lane is selected.
    pub selected_lane: Option<ProcessId>,
    /// Whether to render handles.
    pub editable: bool,
    /// What a press on a lane's line adds, such as "pause".
    pub tool: AttrValue,
    /// Whether the scene's knobs are the only handles, as in a lesson.
    pub knobs_only: bool,
    /// Whether to avoid the SVG features that converters and PDF viewers get wrong. The result
    /// looks the same, but browsers paint it more slowly.
    pub portable: bool,
    /// A prefix for element ids that is unique within the document.
    pub id: AttrValue,
}

impl TimelineProps {
    /// Returns the properties of a static picture, without playhead, selection or handles.
    pub fn picture(scene: Rc<Scene>, id: impl Into<AttrValue>) -> Self {
        Self {
            scene,
            before_drag: None,
            playhead: None,
            passed_event: None,
            selected: None,
            selected_lane: None,
            editable: false,
            tool: AttrValue::default(),
            knobs_only: false,
            portable: false,
            id: id.into(),
        }
    }

    /// Returns the properties of a picture that is saved as a file.
    pub fn file(scene: Rc<Scene>, id: impl Into<AttrValue>) -> Self {
        Self { portable: true, ..Self::picture(scene, id) }
    }
}

/// Renders a timeline.
pub fn timeline(props: &TimelineProps) -> Html {
    use Depth::{
        Activity, Arrows, BackLines, Backdrop, BarText, Bars, Folds, Grid, Guides, Heading, Lines,
        Marks, Pauses, Shading, Text,
    };
    let TimelineProps { scene, playhead, editable, id, .. } = props;
    let frame = &scene.frame;
    let view_box = format!("0 0 {} {}", frame.size.x, frame.size.y);
    let size = frame.pixel_size();
    let renderer = Renderer { id: id.clone(), editable: *editable, portable: props.portable };
    let draw = |depths| sections(scene, depths, &renderer);
    let tick_labels = TickLabelProps {
        labels: Rc::clone(&scene.tick_labels),
        chip: playhead.map(|at| frame.playhead_chip(at)).map(|(area, _)| area),
    };
    let chip = playhead.map(|at| ChipProps {
        frame: *frame,
        at,
        editable: *editable,
        passed_event: props.passed_event.clone(),
    });

    // The labels are in no useful order. A static picture hides them by its role.
    let mute = editable.then_some("true");
    // A file has a <title> instead, because some tools look for its size in the first kilobyte.
    let label = (!props.portable).then(|| scene.summary.clone());
    html! {
        <svg class="ll" data-testid="timeline" width={size.x} height={size.y}
            viewBox={view_box} role={if *editable { "group" } else { "img" }}
            aria-label={label}>
            { part(renderer.clone(), defs::hatches) }
            <g aria-hidden={mute}>{ draw(&[Grid, Backdrop, Heading, Shading]) }</g>
            if let Some(at) = *playhead { { playhead::line(frame, at) } }
            <g aria-hidden={mute}>{ draw(&[Activity, BackLines, Bars, Lines, BarText, Pauses, Arrows]) }</g>
            { markers(props) }
            <g aria-hidden={mute}>{ draw(&[Marks]) }</g>
            <g class="quiet" aria-hidden={mute}>{ draw(&[Guides, Text]) }</g>
            <g>{ draw(&[Folds]) }</g>
            { part(tick_labels, playhead::tick_labels) }
            { all_handles(props) }
            if let Some(chip) = chip { { part(chip, playhead::chip) } }
        </svg>
    }
}

/// Renders the definitions of the hatched fills, for drawings that borrow them without a timeline.
/// A fill is then `url(#ID-fence)` or `url(#ID-late)`.
pub fn hatches(id: &'static str) -> Html {
    defs::hatches(&Renderer { id: id.into(), ..Renderer::default() })
}

/// A *section*: the shapes of one lane, or of the background, at one depth. Each section is
/// memoized, so a drag re-renders only those that changed.
#[derive(PartialEq)]
struct SectionProps {
    shapes: Shared<Vec<Shape>>,
    renderer: Renderer,
}

/// Renders the sections at `depths`.
fn sections(scene: &Scene, depths: &'static [Depth], renderer: &Renderer) -> Html {
    let slots = depths.iter().flat_map(|depth| scene.stacks().map(|stack| stack.get(*depth)));
    // Empty slots are numbered too, so that the keys are stable during a drag.
    let rendered = slots.enumerate().filter_map(|(key, shapes)| {
        let props = SectionProps { shapes: Rc::clone(shapes?).into(), renderer: renderer.clone() };
        Some(keyed(key, props, section))
    });
    rendered.collect()
}

/// Renders one section. Yew locates a component by its first element, which the `<g>` keeps stable.
fn section(SectionProps { shapes, renderer }: &SectionProps) -> Html {
    html! { <g>{ renderer.shapes(shapes) }</g> }
}

/// Renders the shapes that show where handles are. They lie below the marks, which say more.
fn markers(props: &TimelineProps) -> Html {
    let has_handles = props.editable && !props.knobs_only;
    let handles = props.scene.lanes.iter().flat_map(|lane| lane.handles.iter());
    let shapes: Vec<_> = handles.filter(|_| has_handles).flat_map(handles::markers).collect();
    html! { <g class="quiet markers">{ plain(&shapes) }</g> }
}

/// Renders all handles. Their order never changes, because moving an element takes its focus away.
fn all_handles(props: &TimelineProps) -> Html {
    let TimelineProps { scene, before_drag, selected, .. } = props;
    // Knobs need only `props.editable`. This flag governs all other handles.
    let editable = props.editable && !props.knobs_only;

    // A lane's handles are invisible and slow to update, so they stay as they were before a drag.
    let before_drag = before_drag.as_ref().unwrap_or(scene);
    let lanes = before_drag.lanes.iter().filter(|_| editable).map(|lane| {
        let props = LaneProps {
            process: lane.process,
            name: lane.name.clone(),
            name_area: lane.name_area,
            tool: props.tool.clone(),
            line: lane.can_pause.then_some(lane.line),
            is_selected: props.selected_lane == Some(lane.process),
            handles: Rc::clone(&lane.handles).into(),
            frame: before_drag.frame,
        };
        keyed(lane.process.0, props, handles::lane)
    });

    let axis = editable.then(|| {
        part(
            AxisProps {
                frame: scene.frame,
                playhead: props.playhead,
                passed_event: props.passed_event.clone(),
            },
            playhead::axis,
        )
    });

    let pauses = scene.lanes.iter().flat_map(Lane::pauses).map(|pause| {
        let frame = scene.frame;
        let selected = *selected == Some(pause.item);
        let props = PauseProps { pause: pause.clone(), frame, selected, editable };
        keyed(pause.test_id.as_str(), props, handles::pause)
    });

    let knob_count = if props.editable { scene.knobs.len() } else { 0 };
    let knobs = (0..knob_count).filter_map(|index| knob(scene, index));

    // This takes one slot even if it is absent. Otherwise Yew would recreate the lanes' handles.
    let outline = selected.and_then(|item| scene.handle(item)).map(handles::selection);
    html! {
        <>
            <g>{ for lanes }</g>
            { outline.unwrap_or_default() }
            <g>{ for pauses }</g>
            <g>{ for knobs }</g>
            <g>{ axis }</g>
        </>
    }
}

/// Renders one of the scene's knobs, keyed by the value that it edits.
fn knob(scene: &Scene, index: usize) -> Option<Html> {
    let knob = &scene.knobs[index];
    let pointer = &knob.slider.pointer;
    // Several knobs can edit one value, but their keys must differ.
    let is_repeat = scene.knobs[..index].iter().any(|other| other.slider.pointer == *pointer);
    let key = if is_repeat { format!("{pointer}#{index}") } else { pointer.clone() };
    let lane = scene.lane(knob.process)?.name.clone();
    let props = KnobProps { knob: knob.clone(), index, is_repeat, lane };
    Some(keyed(key, props, handles::knob))
}
