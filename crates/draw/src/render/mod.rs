//! The drawing: a [`Scene`] as SVG. No browser is needed; the same components make the page's
//! drawing and static pictures.
//!
//! Colors are classes of `www/drawing.css`, positions are attributes; there is not one style
//! attribute, so a strict content security policy holds. Components are small and memoized by
//! their props: what a lane shows is redrawn only when that lane's data changed, and the playhead
//! moves alone. Whoever mounts the drawing handles events: what can be held carries
//! `data-grip`, `data-process` and `data-place`.

mod axis;
mod defs;
mod glyphs;
mod group;
mod handles;
mod lane;
mod messages;
mod pauses;
mod playhead;
mod service;
mod svg;

#[cfg(test)]
mod tests;

use std::rc::Rc;

use yew::{AttrValue, Html, html};

use crate::Shared;
use crate::part::{keyed, part};
use crate::view::gesture::{Part, TimelineItem};
use crate::view::{Area, Lane, OriginalOverlay, OverlapArea, Px, Scene};
use leaseline::id::RecordNo;
use leaseline::time::{Duration, Instant};

use axis::{axis_line, grid, numbers};
use defs::hatches;
use group::group;
use handles::{handles, ring};
use lane::{Layer, PartProps, pass};
use pauses::{GripsProps, grips};
use playhead::{chip_handle, curtain, playhead_line, veil};
use svg::{arrow_ends, label, path};

pub use glyphs::{badge_icon, outcome_icon, sign_icon};

/// What a drawing is drawn from.
#[derive(Clone, PartialEq)]
pub struct TimelineProps {
    /// The run, laid out.
    pub scene: Rc<Scene>,
    /// The run whose messages and steps can be held, while a pause is held that changes them:
    /// nobody can reach for them then, and there are many.
    pub held: Option<Rc<Scene>>,
    /// The instant inspected: what comes after it is dimmed.
    pub playhead: Option<Instant>,
    /// Whether what comes after it is hidden instead of dimmed.
    pub hides_future: bool,
    /// What is selected.
    pub selected: Option<TimelineItem>,
    /// The decisions that went another way in the run beside.
    pub differing: Rc<Vec<RecordNo>>,
    /// How long a pause would have to last to do harm.
    pub limit: Option<(TimelineItem, Duration)>,
    /// What the author wrote, where it is another thing.
    pub original: Rc<OriginalOverlay>,
    /// Whether pauses have handles. A picture has none.
    pub editable: bool,
    /// The only parts of pauses that have handles; none: everything has.
    pub only: Option<Rc<Vec<(TimelineItem, Part)>>>,
    /// Tells apart the drawings of one page.
    pub id: AttrValue,
}

impl TimelineProps {
    /// A picture of a run: without playhead, selection and handles.
    pub fn picture(scene: Rc<Scene>, id: impl Into<AttrValue>) -> Self {
        Self {
            scene,
            held: None,
            playhead: None,
            hides_future: false,
            selected: None,
            differing: Rc::default(),
            limit: None,
            original: Rc::default(),
            editable: false,
            only: None,
            id: id.into(),
        }
    }
}

/// The whole drawing.
pub fn timeline(props: &TimelineProps) -> Html {
    let TimelineProps { scene, held, playhead, selected, differing, original, editable, .. } =
        props;
    let TimelineProps { only, id, hides_future, limit, .. } = props;
    let (w, h) = (scene.size.x, scene.size.y);
    let class = if scene.plane.is_down() { "ll is-down" } else { "ll" };
    let after: AttrValue = format!("{id}-after").into();
    let clip = playhead.map(|_| AttrValue::from(format!("url(#{after})")));
    let layer = |layer: Layer| {
        let of = |lane: &Rc<Lane>| {
            let props = PartProps { lane: Rc::clone(lane).into(), layer, id: id.clone() };
            keyed(lane.process.0, props, pass)
        };
        scene.lanes.iter().map(of).collect::<Html>()
    };
    // From back to front. Texts come after the veil, so that the dimmed part stays legible.
    html! {
        <svg class={class} data-testid="timeline" width={w} height={h} viewBox={format!("0 0 {w} {h}")}
            role={if *editable { "group" } else { "img" }} aria-label={scene.summary.clone()}>
            { part(id.clone(), hatches) }
            { part(Rc::clone(&scene.axis), grid) }
            if !scene.shapes.is_empty() { { group(&scene.shapes, id) } }
            { layer(Layer::Ground) }
            { part(Rc::clone(&scene.overlaps), overlaps) }
            { layer(Layer::Chart) }
            if let Some(at) = *playhead {
                { part((Rc::clone(scene), at), playhead_line) }
            }
            { layer(Layer::Belief) }
            { layer(Layer::Operations) }
            { layer(Layer::Bars) }
            { layer(Layer::Messages) }
            { layer(Layer::Marks) }
            if let Some(at) = *playhead {
                { part((Rc::clone(scene), at, after), veil) }
            }
            { part(Rc::clone(&scene.axis), axis_line) }
            <g class="quiet" clip-path={clip.clone()}>
                if clip.is_some() { { layer(Layer::BarTextsAfter) } }
            </g>
            { layer(Layer::Texts) }
            { layer(Layer::Folds { editable: *editable }) }
            { part(Rc::clone(&scene.overlaps), wash_texts) }
            { part((Rc::clone(&scene.axis), playhead.map(|at| playhead::covers(scene, at))), numbers) }
            { for limit.and_then(|(item, length)| pauses::limit(scene, item, length)) }
            if !original.pauses.is_empty() || !original.marks.is_empty() { { as_written(original) } }
            { for differs(scene, differing) }
            if *editable {
                if only.is_none() { { for held.as_ref().unwrap_or(scene).lanes.iter().map(|lane| {
                    keyed(lane.process.0, (Shared::from(Rc::clone(lane)), scene.plane, scene.until, scene.time), handles)
                }) } }
                { ring(scene, *selected) }
                { all_grips(scene, *selected, only.as_ref()) }
            } else {
                // In a picture, pauses have their names and no handles.
                { layer(Layer::PauseNames) }
            }
            if let Some(at) = playhead.filter(|_| *hides_future) {
                { part((Rc::clone(scene), at), curtain) }
            }
            if let Some(at) = *playhead {
                { part((Rc::clone(scene), at, *editable), chip_handle) }
            }
        </svg>
    }
}

/// The handles of all pauses. They keep their order whatever is selected: an element that is moved
/// in the document loses the focus, and Yew can lose itself in parts that change places.
fn all_grips(
    scene: &Rc<Scene>,
    selected: Option<TimelineItem>,
    only: Option<&Rc<Vec<(TimelineItem, Part)>>>,
) -> Html {
    let of = |lane: &Rc<Lane>| {
        let selected = match selected {
            Some(TimelineItem::Pause { process, place }) if process == lane.process => Some(place),
            _ => None,
        };
        let (only, plane, until) = (only.cloned(), scene.plane, scene.until);
        let props = GripsProps {
            lane: Rc::clone(lane).into(),
            selected,
            only,
            plane,
            until,
            time: scene.time,
        };
        keyed(lane.process.0, props, grips)
    };
    scene.lanes.iter().map(of).collect()
}

/// What the author wrote, in outlines.
fn as_written(original: &OriginalOverlay) -> Html {
    html! {
        <g class="as-written quiet" data-testid="as-written">
            { for original.pauses.iter().map(|it| html! {
                <rect x={it.x} y={it.y} width={it.w} height={it.h} rx="2" />
            }) }
            <g class="ghost-mark">
                { for original.marks.iter().map(|&(at, outcome, stale)| glyphs::outcome(at, outcome, stale, 65)) }
            </g>
        </g>
    }
}

/// Squares around what went another way in the run beside.
fn differs<'a>(scene: &'a Scene, records: &'a [RecordNo]) -> impl Iterator<Item = Html> + 'a {
    let marks = scene.lanes.iter().flat_map(|lane| &lane.operations);
    let differing = marks.filter(|mark| records.contains(&mark.record));
    differing.map(|mark| {
        let area = Area::around(mark.at, Px::whole(12));
        html! {
            <rect class="differs" data-testid={format!("differs-{}", mark.id)} x={area.x} y={area.y}
                width={area.w} height={area.h} />
        }
    })
}

/// Where several clients believe.
fn overlaps(overlaps: &Rc<Vec<OverlapArea>>) -> Html {
    let overlap = |overlap: &OverlapArea| {
        let edges = path(&overlap.edges);
        html! {
            <g>
                <title>{ overlap.title.clone() }</title>
                <rect class="wash" x={overlap.area.x} y={overlap.area.y} width={overlap.area.w} height={overlap.area.h} />
                <path class="wash-edge" d={edges} />
            </g>
        }
    };
    overlaps.iter().map(overlap).collect()
}

/// How long several clients believe.
fn wash_texts(overlaps: &Rc<Vec<OverlapArea>>) -> Html {
    let texts = |overlap: &OverlapArea| {
        html! {
            <g class="quiet">
                if !overlap.arrows.is_empty() { <path class="dim" d={arrow_ends(&overlap.arrows)} /> }
                { for overlap.labels.iter().map(|it| label(it, "")) }
            </g>
        }
    };
    overlaps.iter().map(texts).collect()
}
