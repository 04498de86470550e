//! Pauses: the block, and the handles that are held.

use std::rc::Rc;

use yew::{Html, html};

use crate::Shared;
use crate::view::gesture::{Part, TimelineItem, usual_tick};
use crate::view::{Anchor, Area, Label, Lane, PauseMark, Plane, Point, Px, Scene, Tone};
use leaseline::time::{Duration, Instant};
use leaseline::trace::words;

use super::defs::Hatch;
use super::svg::{corners, label, path, seconds, turned};

/// A pause's block, without handles.
pub(super) fn block(pause: &PauseMark, id: &str) -> Html {
    let area = pause.area;
    let fill = if pause.throttled { Hatch::Throttle } else { Hatch::Pause }.fill(id);
    html! {
        <g data-record={pause.record.to_string()}>
            <rect class="pause" x={area.x} y={area.y} width={area.w} height={area.h} rx="2" fill={fill} />
            if !pause.due.is_empty() { <path class="due" d={path(&pause.due)} /> }
        </g>
    }
}

/// The sign and the words on a block.
pub(super) fn words_on(pause: &PauseMark) -> Html {
    html! {
        <>
            { for pause.sign.map(|at| html! { <path class="sign" d={sign(at)} /> }) }
            { for pause.labels.iter().map(|it| match pause.turned {
                true => turned(it, "on-pause"),
                false => label(it, "on-pause"),
            }) }
        </>
    }
}

/// Two upright bars.
fn sign(at: Point) -> String {
    let (x, y) = (at.x - Px::whole(5), at.y - Px(55));
    format!("M{x} {y}h3.5v11h-3.5ZM{} {y}h3.5v11h-3.5Z", x + Px(65))
}

/// How much longer a pause would have to last to do harm: drawn behind it.
pub(super) fn limit(scene: &Scene, item: TimelineItem, length: Duration) -> Option<Html> {
    let TimelineItem::Pause { process, place } = item else { return None };
    let lane = scene.lanes.iter().find(|lane| lane.process == process)?;
    let pause = lane.pauses.iter().find(|pause| pause.place == place)?;
    let (plane, area) = (scene.plane, pause.area);
    let ends = pause.range.from + length;
    if ends <= pause.range.to || !scene.scale.range().contains(ends) {
        return None;
    }
    let (from, to) = (plane.along(pause.end), scene.scale.x_clamped(ends));
    let across = if plane.is_down() { (area.x, area.right()) } else { (area.y, area.bottom()) };
    let more = plane.area((from, to), across);
    let said = format!("{} longer does harm", words::duration(length.saturating_sub(pause.lasts)));
    // Above it, where no other words stand.
    let above = |up: i32| {
        let (x, y) = (more.x.max(more.right() - Px::whole(12)), more.y - Px::whole(up));
        let corner = [Point::new(x, more.y), Point::new(x, y), Point::new(x + Px::whole(8), y)];
        let at = Point::new(x + Px::whole(12), y + Px::whole(4));
        let label = Label::fixed(said.clone(), at, Anchor::Start, Tone::Outcome);
        (corners(corner.iter()), label)
    };
    let is_free = |(_, label): &(String, Label)| {
        let area = label.area();
        area.y >= Px::ZERO && !lane.labels.iter().any(|other| other.area().overlaps(area))
    };
    // Where time runs down there is no room above, and in a group other words stand there.
    let has_room = !plane.is_down() && scene.shapes.is_empty();
    let text = [8, 14, 20, 26].into_iter().filter(|_| has_room).map(above).find(is_free);
    Some(html! {
        <g class="limit" data-testid="limit">
            <title>{ said }</title>
            <rect class="more" x={more.x} y={more.y} width={more.w} height={more.h} />
            { for text.iter().map(|(lead, text)| html! {
                <><path class="lead" d={lead.clone()} />{ label(text, "") }</>
            }) }
        </g>
    })
}

#[derive(PartialEq)]
pub(super) struct GripsProps {
    pub(super) lane: Shared<Lane>,
    /// The place of the selected pause.
    pub(super) selected: Option<usize>,
    /// The only parts that have handles; none: all.
    pub(super) only: Option<Rc<Vec<(TimelineItem, Part)>>>,
    pub(super) plane: Plane,
    pub(super) until: Instant,
    pub(super) time: words::TimeFormat,
}

/// What can be held of one process's pauses.
pub(super) fn grips(props: &GripsProps) -> Html {
    let pauses = props.lane.pauses.iter();
    pauses.map(|pause| grip(props, pause)).collect()
}

fn grip(props: &GripsProps, pause: &PauseMark) -> Html {
    let (name, place) = (&props.lane.name, pause.place);
    let id = format!("pause-{name}-{}", place + 1);
    let selected = props.selected == Some(place);
    // One pause needs no number.
    let called = match props.lane.pauses.len() {
        1 => format!("{name} pause"),
        _ => format!("{name} pause {}", place + 1),
    };
    let (process, area) = (props.lane.process.0.to_string(), pause.area);
    // In a frame, the bars of a group's replicas leave no room for more.
    let thick = if props.plane.is_down() { area.w } else { area.h };
    let ring = area.grown(Px::whole(if thick < Px::whole(28) { 0 } else { 5 }));
    let (from, length) = (pause.range.from, pause.lasts);
    let body = format!("starts {}, lasts {}", props.time.instant(from), words::duration(length));
    let orientation = props.plane.is_down().then_some("vertical");
    let item = TimelineItem::Pause { process: props.lane.process, place };
    let can = |part: Part| props.only.as_ref().is_none_or(|only| only.contains(&(item, part)));
    html! {
        <g key={place} class={if selected { "is-selected" } else { "" }} data-testid={id.clone()}
            data-record={pause.record.to_string()} role="group" aria-label={called.clone()}>
            <title>{ pause.title.clone() }</title>
            if !can(Part::Body) {
                <rect class="ring ring-body" x={ring.x} y={ring.y} width={ring.w} height={ring.h} rx="6" />
            } else {
            <g class="grip" data-testid={format!("{id}-body")} data-grip="body" data-process={process.clone()} data-place={place.to_string()}
                role="slider" tabindex="0" aria-label={called.clone()} aria-orientation={orientation}
                aria-valuemin="0" aria-valuemax={seconds(props.until)} aria-valuenow={seconds(from)} aria-valuetext={body}>
                <rect class="hit" x={area.x} y={area.y} width={area.w} height={area.h} />
                <rect class="ring ring-body" x={ring.x} y={ring.y} width={ring.w} height={ring.h} rx="6" />
            </g>
            }
            if can(Part::Start) { { handle(props, pause, &id, &called, true) } }
            if can(Part::End) { { handle(props, pause, &id, &called, false) } }
        </g>
    }
}

fn handle(props: &GripsProps, pause: &PauseMark, id: &str, called: &str, start: bool) -> Html {
    let tick = usual_tick(props.until);
    let (from, to) = (pause.range.from, pause.range.to);
    let (which, at, value) =
        if start { ("start", pause.start, from) } else { ("end", pause.end, to) };
    let (least, most) = if start { (Instant::ZERO, to - tick) } else { (from + tick, props.until) };
    let (least, most) = (least.min(value), most.max(value));
    let (hit, pill) = handle_areas(pause.area, at, props.plane, start);
    let lines = pill_lines(pill.middle(), props.plane);
    let ring = pill.grown(Px::whole(3));
    html! {
        <g class="grip grip-edge" data-testid={format!("{id}-{which}")} data-grip={which}
            data-process={props.lane.process.0.to_string()} data-place={pause.place.to_string()}
            role="slider" tabindex="0" aria-label={format!("{called} {which}")}
            aria-orientation={props.plane.is_down().then_some("vertical")}
            aria-valuemin={seconds(least)} aria-valuemax={seconds(most)} aria-valuenow={seconds(value)}
            aria-valuetext={props.time.instant(value)}>
            <rect class="hit" x={hit.x} y={hit.y} width={hit.w} height={hit.h} />
            <rect class="pill" x={pill.x} y={pill.y} width={pill.w} height={pill.h} rx="3" />
            <path class="pill-lines" d={lines} />
            <rect class="ring" x={ring.x} y={ring.y} width={ring.w} height={ring.h} rx="5" />
        </g>
    }
}

/// What reacts to the pointer, 24 px at least, and what is seen. On a short pause the first
/// reaches outwards, so that the two ends and the block stay apart.
fn handle_areas(block: Area, at: Point, plane: Plane, start: bool) -> (Area, Area) {
    let (length, height) = if plane.is_down() { (block.h, block.w) } else { (block.w, block.h) };
    let inner = Px::whole(12).min(Px(length.0 / 4));
    let outer = Px::whole(24) - inner;
    let (before, after) = if start { (outer, inner) } else { (inner, outer) };
    let around = |before: Px, after: Px, reach: Px| {
        let (along, across) = (plane.along(at), plane.across(at));
        plane.area((along - before, along + after), (across - reach, across + reach))
    };
    let (thick, long) = (Px::whole(4), Px::whole(11));
    let long = if plane.is_down() { long } else { long.min(height.half()) };
    (around(before, after, height.half().max(Px::whole(12))), around(thick, thick, long))
}

fn pill_lines(at: Point, plane: Plane) -> String {
    let (apart, reach) = (Px(12), Px::whole(4));
    let (along, across) = (plane.along(at), plane.across(at));
    let line = |along| (plane.point(along, across - reach), plane.point(along, across + reach));
    path(&[line(along - apart), line(along + apart)])
}
