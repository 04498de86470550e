//! Drag handles. Their `data-*` attributes tell the page's event handlers what is being dragged.

use std::rc::Rc;

use leaseline::time::Instant;
use leaseline::trace::describe;
use yew::virtual_dom::VTag;
use yew::{Html, html};

use super::shape::{plain, rect};
use crate::Shared;
use crate::view::gesture::{Part, RateSetting, TimelineItem, default_tick};
use crate::view::{Area, Frame, Handle, Px, Shape, center, px};

/// The minimum size of a pointer target.
const MIN_TARGET: Px = px(24);

/// Renders a lane's handles other than pauses. They are invisible until hovered or focused.
pub(super) fn others((handles, frame): &(Shared<Vec<Handle>>, Frame)) -> Html {
    let others = handles.iter().filter(|handle| !handle.is_pause());
    html! { <g>{ for others.map(|handle| other(handle, frame)) }</g> }
}

fn other(handle: &Handle, frame: &Frame) -> Html {
    let mut group = item_group(handle.item, "handle", handle.test_id.clone());
    group.add_child(html! { <title>{ &handle.title }</title> });
    if let Some(record) = handle.record {
        group.add_attribute("data-record", record.to_string());
        group.add_attribute("tabindex", "-1");
    }
    if let Some(name) = &handle.name {
        slider(&mut group, frame, name, [Instant::ZERO, handle.range.from, frame.until]);
        group.add_child(fault_grips(handle, frame));
    } else {
        group.add_attribute("data-grip", "end");
        group.add_child(rect(handle.area, px(9), ""));
    }
    group.into()
}

fn fault_grips(handle: &Handle, frame: &Frame) -> Html {
    let ((from, to), across) = frame.orientation.spans(handle.area.grown(px(4)));
    let grip = |part: &'static str, class: Option<&'static str>, along, across| {
        let Area { x, y, w, h } = frame.orientation.area(along, across);
        html! { <rect {class} data-grip={part} {x} {y} width={w} height={h} rx="3" /> }
    };
    // A fault that is drawn as a line needs visible grips.
    let is_line = handle.area.w.min(handle.area.h) == Px::ZERO;
    let pill = (center(across) - px(9), center(across) + px(9));
    let edge = |part, at: Px| {
        grip(part, is_line.then_some("pill"), (at, at + px(8)), if is_line { pill } else { across })
    };
    html! {
        <>
            { grip("body", None, (from, to), across) }
            if handle.duration.is_some() && to - from > MIN_TARGET {
                { edge("start", from) }
                { edge("end", to - px(8)) }
            } else if is_line {
                { edge("body", from) }
            }
        </>
    }
}

/// Outlines the selected item, unless it is a lease end or a pause. [`pause`] outlines pauses.
pub(super) fn selection(handle: &Handle) -> Html {
    match handle.item {
        TimelineItem::Pause { .. } | TimelineItem::LeaseEnd(_) => Html::default(),
        TimelineItem::Message(_) | TimelineItem::Step { .. } => {
            rect(handle.area, px(9), "selected")
        }
        TimelineItem::Fault(_) | TimelineItem::Transfer(_) => {
            rect(handle.area.grown(px(3)), px(3), "selected")
        }
    }
}

#[derive(PartialEq)]
pub(super) struct PauseProps {
    pub pause: Handle,
    pub frame: Frame,
    pub selected: bool,
    pub editable: bool,
    pub enabled_parts: Option<Rc<Vec<(TimelineItem, Part)>>>,
}

/// Renders the tooltip of a pause, and sliders for its body and both ends.
pub(super) fn pause(props: &PauseProps) -> Html {
    let PauseProps { pause, frame, .. } = props;
    let name = pause.name.as_deref().unwrap_or_default();
    let allows = |part| {
        props.editable
            && props
                .enabled_parts
                .as_ref()
                .is_none_or(|enabled_parts| enabled_parts.contains(&(pause.item, part)))
    };
    // A thin pause lies close to other shapes, so its selection ring gets no margin.
    let (_, (near, far)) = frame.orientation.spans(pause.area);
    let ring = pause.area.grown(px(if far - near < px(28) { 0 } else { 5 }));
    let (hit, ring) = (rect(pause.area, Px::ZERO, "hit"), rect(ring, px(6), "ring ring-body"));
    let body = if allows(Part::Body) {
        let mut group = item_group(pause.item, "grip", format!("{}-body", pause.test_id));
        let (start, duration) =
            (pause.range.from, describe::duration(pause.duration.unwrap_or_default()));
        slider(&mut group, frame, name, [Instant::ZERO, start, frame.until]);
        group.add_attribute(
            "aria-valuetext",
            format!("starts {}, lasts {duration}", frame.time(start)),
        );
        group.add_attribute("data-grip", "body");
        group.add_children([hit, ring]);
        group.into()
    } else if props.editable {
        ring
    } else {
        hit
    };
    html! {
        <g class={props.selected.then_some("is-selected")} data-testid={pause.test_id.clone()}
            data-record={pause.record.map(|record| record.to_string())}
            role="group" aria-label={name.to_owned()}>
            <title>{ &pause.title }</title>
            { body }
            if allows(Part::Start) { { pause_edge(pause, frame, name, Part::Start) } }
            if allows(Part::End) { { pause_edge(pause, frame, name, Part::End) } }
        </g>
    }
}

fn pause_edge(pause: &Handle, frame: &Frame, name: &str, part: Part) -> Html {
    let (orientation, range, tick) = (frame.orientation, pause.range, default_tick(frame.until));
    let ((start, end), across) = orientation.spans(pause.area);
    // On a short pause the target extends outward, so that the body can still be grabbed.
    let inward = MIN_TARGET.half().min(Px((end - start).0 / 4));
    let (edge, values, before) = match part {
        Part::Start => ("start", [Instant::ZERO, range.from, range.to - tick], MIN_TARGET - inward),
        _ => ("end", [range.from + tick, range.to, frame.until], inward),
    };
    let (at, thickness) = (frame.scale.x_from_instant(values[1]), across.1 - across.0);
    let centered = |size: Px| (center(across) - size.half(), center(across) + size.half());
    let hit = orientation
        .area((at - before, at - before + MIN_TARGET), centered(thickness.max(MIN_TARGET)));
    let pill = orientation.area((at - px(4), at + px(4)), centered(thickness.min(px(22))));
    let grooves = [at - Px(12), at + Px(12)].map(|at| orientation.line_across(at, centered(px(8))));

    let mut group = item_group(pause.item, "grip grip-edge", format!("{}-{edge}", pause.test_id));
    slider(&mut group, frame, &format!("{name} {edge}"), values);
    group.add_attribute("data-grip", edge);
    group.add_child(plain(&[
        Shape::rect(hit, "hit"),
        Shape::rounded(pill, px(3), "pill"),
        Shape::lines(grooves, "pill-lines"),
        Shape::rounded(pill.grown(px(3)), px(5), "ring"),
    ]));
    group.into()
}

/// Returns a `<g>` whose attributes identify `item`.
fn item_group(item: TimelineItem, class: &'static str, test_id: String) -> VTag {
    let mut group = VTag::new("g");
    let mut set = |key, value: &dyn ToString| group.add_attribute(key, value.to_string());
    set("class", &class);
    set("data-testid", &test_id);
    match item {
        TimelineItem::Message(name) => set("data-message", &name.label().0),
        TimelineItem::Fault(index) => set("data-fault", &index),
        TimelineItem::Transfer(index) => set("data-transfer", &index),
        TimelineItem::Pause { process, index } => {
            set("data-process", &process.0);
            set("data-place", &index);
        }
        TimelineItem::Step { process, step } => {
            set("data-process", &process.0);
            set("data-step", &step.0);
        }
        TimelineItem::LeaseEnd(end) => {
            set("data-process", &end.process.0);
            set("data-whole", &end.nominal.micros());
            match end.rate {
                RateSetting::Allowance => set("data-speed", &"allowance"),
                RateSetting::Clock(index) => set("data-speed", &index),
            }
        }
    }
    group
}

/// Adds the ARIA attributes of a slider.
pub(super) fn slider(group: &mut VTag, frame: &Frame, name: &str, [min, now, max]: [Instant; 3]) {
    group.add_attribute("role", "slider");
    group.add_attribute("tabindex", "0");
    group.add_attribute("aria-label", name.to_owned());
    group.add_attribute("aria-orientation", frame.orientation.aria());
    group.add_attribute("aria-valuemin", seconds(min.min(now)));
    group.add_attribute("aria-valuemax", seconds(max.max(now)));
    group.add_attribute("aria-valuenow", seconds(now));
    group.add_attribute("aria-valuetext", frame.time(now));
}

/// Formats an instant in seconds. Uses integers to keep float formatting code out of the binary.
fn seconds(at: Instant) -> String {
    let text = format!("{}.{:06}", at.micros() / 1_000_000, at.micros() % 1_000_000);
    text.trim_end_matches('0').trim_end_matches('.').to_owned()
}
