//! Drag handles. Their `data-*` attributes tell the page's key handlers what has the focus. A pointer
//! goes by the scene's hit test instead.
//!
//! `data-grip` names the part of an item that a drag moves: its `start`, `end` or `body`. For
//! keyboards and screen readers, each handle is also an ARIA slider. In the CSS classes, `hit` is
//! an invisible pointer target, `pill` a visible grip, and `ring` the outline for focus or
//! selection.

use leaseline_engine::sim::id::ProcessId;
use leaseline_engine::sim::protocol::RequestKind;
use leaseline_engine::sim::time::Instant;
use leaseline_engine::trace::describe;
use yew::virtual_dom::VTag;
use yew::{AttrValue, Html, classes, html};

use super::shape::{plain, rect};
use crate::Shared;
use crate::view::geometry::size;
use crate::view::interaction::control::{Emphasis, Knob, SliderValues, Target};
use crate::view::interaction::gesture::{Part, TimelineItem, default_tick};
use crate::view::{Area, Edge, Frame, Handle, Px, Shape, Span, px};

/// The keys that are easy to miss on a focused handle.
pub const KEY_HINT: &str = "Page Up and Page Down take larger steps.";

const MIN_TARGET: Px = Handle::MIN_TARGET;
/// The corner radius that makes the handle of a step or a message round.
const POINT_HANDLE_RADIUS: Px = px(13);

#[derive(PartialEq)]
pub(super) struct LaneProps {
    pub tool: AttrValue,
    pub process: ProcessId,
    pub name: String,
    pub name_area: Option<Area>,
    /// The lane's line, if pauses can be drawn on it.
    pub line: Option<Px>,
    pub is_selected: bool,
    pub handles: Shared<Vec<Handle>>,
    pub frame: Frame,
}

/// Renders a lane's name and line as buttons, and its handles other than pauses. All of them are
/// invisible until focused.
pub(super) fn lane(props: &LaneProps) -> Html {
    let LaneProps { name, frame, .. } = props;
    let process = props.process.0.to_string();
    let line_area = props.line.map(|line| {
        let x_span = frame.axis_span();
        Area::from_spans(x_span, Span::around(line, MIN_TARGET.half()))
    });
    let others = props.handles.iter().filter(|handle| !handle.is_pause());
    html! {
        <g>
            if let Some(area) = props.name_area {
                <g class={classes!("lane-name", props.is_selected.then_some("is-selected"))}
                    data-lane={process.clone()} data-testid={format!("name-{name}")}
                    role="button" tabindex="0" aria-label={format!("Settings of {name}")}>
                    { rect(area, size::GAP_M, "") }
                </g>
            }
            if let Some(area) = line_area {
                <g class="lane-line" data-line={process} data-testid={format!("line-{name}")}
                    role="button" tabindex="0"
                    aria-label={format!("Add to the timeline of {name}: {}", props.tool)}>
                    { rect(area, size::GAP_M, "") }
                </g>
            }
            { for others.map(|handle| non_pause_handle(handle, frame)) }
        </g>
    }
}

/// Returns the shapes that show where a handle can be grabbed. Unlike the handle, they follow a
/// drag.
pub(super) fn markers(handle: &Handle) -> Vec<Shape> {
    const RING_RADIUS: Px = Px::from_tenths(55);

    let ring = handle.ring.map(|appearance| Shape::Circle {
        at: handle.area.middle(),
        radius: RING_RADIUS,
        class: appearance.stroke().with("start"),
    });
    let mut shapes = Vec::from_iter(ring);
    if let Some(center) = handle.grip {
        shapes.extend(grip_shapes(Handle::pill_at(center)));
    }
    shapes
}

/// Returns a pill with two grooves.
fn grip_shapes(pill: Area) -> [Shape; 2] {
    let center = pill.middle();
    let offset = Px::from_tenths(12);
    let y_span = Span::around(center.y, size::GAP_L.half());
    let grooves = [center.x - offset, center.x + offset].map(|x| y_span.vertical_at(x));
    [Shape::rounded(pill, px(3), "pill"), Shape::lines(grooves, "pill-lines")]
}

/// Renders the handle of a step, a message, a fault or a leader transfer.
fn non_pause_handle(handle: &Handle, frame: &Frame) -> Html {
    let mut group = item_group(handle.item, "handle", handle.test_id.clone());
    group.add_child(html! { <title>{ &handle.title }</title> });
    // Browsers do not tell a screen reader when the text of a `<title>` changes.
    group.add_attribute("aria-description", handle.title.clone());
    if let Some(record) = handle.record {
        group.add_attribute("data-record", record.to_string());
    }
    let name = handle.name.as_deref().unwrap_or(&handle.title);
    make_time_slider(&mut group, frame, name, within_run(frame, handle.range.from));
    if let TimelineItem::Message(message) = handle.item
        && (message.reply || !matches!(message.kind, RequestKind::Read | RequestKind::Write))
    {
        // Lock traffic would add hundreds of tab stops. The M key reaches it.
        group.add_attribute("tabindex", "-1");
    }

    if let Some(body) = handle.body() {
        group.add_child(fault_grips(handle, body, frame));
    } else {
        group.add_attribute("data-grip", "end");
        group.add_child(rect(handle.area, POINT_HANDLE_RADIUS, ""));
        let grip = handle.grip.map(|center| Area::around(center, MIN_TARGET.half()));
        group.add_children(grip.map(|grip| rect(grip, POINT_HANDLE_RADIUS, "")));
    }
    group.into()
}

/// Renders the targets that move a fault and, if it is long enough, those that resize it.
fn fault_grips(handle: &Handle, body: Area, frame: &Frame) -> Html {
    let grip = |part: Part, class: Option<&'static str>, Area { x, y, w, h }| {
        html! { <rect {class} data-grip={part.keyword()} {x} {y} width={w} height={h} rx="3" /> }
    };

    // A leader transfer is only a line, so it needs a visible grip.
    let is_line = handle.area.w.min(handle.area.h) == Px::ZERO;
    let edges = handle.edges(frame).into_iter().map(|edge| grip(edge.part, None, edge.target));
    html! {
        <>
            { grip(Part::Body, None, body) }
            { for edges }
            if is_line { { grip(Part::Body, Some("pill"), Area::centered(body.middle(), body.w, size::TAG)) } }
        </>
    }
}

/// Outlines the selected item, unless it is a pause. [`pause`] outlines pauses.
pub(super) fn selection(handle: &Handle) -> Html {
    match handle.item {
        TimelineItem::Pause { .. } => Html::default(),
        TimelineItem::Message(_) | TimelineItem::Step { .. } => {
            rect(handle.area, POINT_HANDLE_RADIUS, "selected")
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
}

/// Renders the tooltip of a pause, and sliders for its body and both ends.
pub(super) fn pause(props: &PauseProps) -> Html {
    const RING_RADIUS: Px = px(6);

    let PauseProps { pause, frame, .. } = props;
    let name = pause.name.as_deref().unwrap_or_default();
    // A thin pause lies close to other shapes, so its selection ring gets no margin.
    let is_thin = pause.area.y_span().length() < size::TWO_LINES;
    let ring_area = if is_thin { pause.area } else { pause.area.grown(size::GAP_S) };
    let ring = rect(ring_area, RING_RADIUS, "ring ring-body");
    let hit = rect(pause.area, Px::ZERO, "hit");

    let body = if props.editable {
        let mut group = item_group(pause.item, "grip", format!("{}-body", pause.test_id));
        let start = pause.range.from;
        let duration = describe::duration(pause.duration.unwrap_or_default());
        make_time_slider(&mut group, frame, name, within_run(frame, start));
        group.add_attribute(
            "aria-valuetext",
            format!("starts {}, lasts {duration}", frame.time(start)),
        );
        group.add_attribute("data-grip", "body");
        group.add_children([hit, ring]);
        group.into()
    } else {
        hit
    };
    html! {
        <g class={props.selected.then_some("is-selected")} data-testid={pause.test_id.clone()}
            data-record={pause.record.map(|record| record.to_string())}
            role="group" aria-label={name.to_owned()} aria-description={pause.title.clone()}>
            <title>{ &pause.title }</title>
            { body }
            if props.editable {
                { for pause.edges(frame).into_iter().map(|edge| pause_edge(pause, frame, name, edge)) }
            }
        </g>
    }
}

/// Renders the slider at the start or the end of a pause.
fn pause_edge(pause: &Handle, frame: &Frame, name: &str, edge: Edge) -> Html {
    let Edge { part, pill, target } = edge;
    let range = pause.range;
    let is_start = part == Part::Start;
    let edge = part.keyword();
    // A pause lasts at least one tick.
    let tick = default_tick(frame.until);
    let values = if is_start {
        SliderValues { min: Instant::ZERO, now: range.from, max: range.to - tick }
    } else {
        SliderValues { min: range.from + tick, now: range.to, max: frame.until }
    };
    let [body, grooves] = grip_shapes(pill);

    let mut group = item_group(pause.item, "grip", format!("{}-{edge}", pause.test_id));
    make_time_slider(&mut group, frame, &format!("{name} {edge}"), values);
    group.add_attribute("data-grip", edge);
    group.add_child(plain(&[
        Shape::rect(target, "hit"),
        body,
        grooves,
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
    }
    group
}

#[derive(PartialEq)]
pub(super) struct KnobProps {
    pub knob: Knob,
    /// The position in [`Scene::knobs`](crate::view::Scene::knobs).
    pub index: usize,
    /// Whether an earlier knob edits the same value, as the ends of two leases do.
    pub is_repeat: bool,
    /// The name of the lane that the knob sits on.
    pub lane: String,
}

/// Renders the knob of a slider.
pub(super) fn knob(KnobProps { knob, index, is_repeat, lane }: &KnobProps) -> Html {
    let slider = &knob.slider;
    let mut group = VTag::new("g");
    let edge = if matches!(slider.target, Target::Start(_)) { "body" } else { "end" };
    let test_id = match slider.target {
        Target::Start(TimelineItem::Pause { index, .. })
        | Target::Length(TimelineItem::Pause { index, .. }) => {
            format!("pause-{lane}-{}-{edge}", index + 1)
        }
        Target::ClockRate(_) | Target::Allowance => format!("scale-end-{lane}"),
        _ => format!("control{}", slider.pointer.replace('/', "-")),
    };

    let is_quiet = knob.emphasis == Emphasis::Quiet;
    group.add_attribute("class", if is_quiet { "grip knob is-quiet" } else { "grip knob" });
    if !is_repeat {
        group.add_attribute("data-testid", test_id);
    }
    group.add_attribute("data-knob", index.to_string());
    group.add_attribute("data-grip", edge);
    group.add_attribute("data-control", slider.pointer.clone());
    group.add_attribute("data-value", slider.file_value().unwrap_or_default());
    group.add_attribute("data-direction", knob.direction().to_string());
    add_slider_attributes(&mut group, &slider.name, knob.aria_values(), slider.text());
    if !is_quiet {
        group.add_attribute("aria-description", KEY_HINT);
    }
    group.add_child(plain(&knob.shapes));
    html! {
        <g>
            { Html::from(group) }
            <g class="knob-tip" aria-hidden="true">{ plain(&knob.tooltip) }</g>
        </g>
    }
}

/// Returns the values of a slider that can move over the whole run.
pub(super) const fn within_run(frame: &Frame, now: Instant) -> SliderValues<Instant> {
    SliderValues { min: Instant::ZERO, now, max: frame.until }
}

/// Adds the ARIA attributes of a slider whose value is an instant.
pub(super) fn make_time_slider(
    group: &mut VTag,
    frame: &Frame,
    name: &str,
    SliderValues { min, now, max }: SliderValues<Instant>,
) {
    let micros = |at: Instant| at.micros() as i64;
    let values =
        SliderValues { min: micros(min.min(now)), now: micros(now), max: micros(max.max(now)) };
    add_slider_attributes(group, name, values, frame.time(now));
}

/// Adds the ARIA attributes of a slider. The numbers are in millionths.
fn add_slider_attributes(
    group: &mut VTag,
    name: &str,
    SliderValues { min, now, max }: SliderValues<i64>,
    text: String,
) {
    group.add_attribute("role", "slider");
    group.add_attribute("tabindex", "0");
    group.add_attribute("aria-label", name.to_owned());

    group.add_attribute("aria-valuemin", format_millionths(min));
    group.add_attribute("aria-valuemax", format_millionths(max));
    group.add_attribute("aria-valuenow", format_millionths(now));
    group.add_attribute("aria-valuetext", text);
}

/// Formats millionths as a decimal. Uses integers to keep float formatting code out of the binary.
fn format_millionths(millionths: i64) -> String {
    let sign = if millionths < 0 { "-" } else { "" };
    let size = millionths.unsigned_abs();
    let text = format!("{sign}{}.{:06}", size / 1_000_000, size % 1_000_000);
    text.trim_end_matches('0').trim_end_matches('.').to_owned()
}
