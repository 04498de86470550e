//! The shapes and labels of knobs, and the space for switches.

use leaseline::trace::Role;

use super::anchor::{self, Event};
use super::{ENDLESS, Emphasis, Knob, Slider, Target};
use crate::view::gesture::TimelineItem;
use crate::view::{
    Anchor, Area, Canvas, Frame, Label, LabelRequest, Lane, Orientation, Placement, Point,
    Priority, Px, Shape, Tone, center, px,
};

/// Creates the knobs of the scene's sliders and labels them.
pub(in crate::view) fn place_knobs(canvas: &mut Canvas<'_>) -> Vec<Knob> {
    if canvas.options.emphasis == Emphasis::Quiet && canvas.options.switch.is_none() {
        // Place the labels first, so that small knobs can avoid them. Large knobs and switches
        // claim their space before the labels do.
        canvas.place_labels(Priority::Remark);
    }
    let sliders = canvas.options.sliders.iter();
    let knobs: Vec<_> = sliders.filter_map(|slider| place_knob(canvas, slider)).collect();
    for knob in knobs.iter().filter(|knob| knob.emphasis != Emphasis::Quiet) {
        canvas.select_lane(Some(knob.process));
        label_knob(canvas, knob);
    }
    knobs
}

fn place_knob(canvas: &mut Canvas<'_>, slider: &Slider) -> Option<Knob> {
    let frame = canvas.frame;
    let orientation = canvas.frame.orientation;
    let Event { process, at, motion, area } = anchor::find(canvas, slider)?;
    let emphasis = match canvas.options.emphasis {
        Emphasis::Quiet if !frame.is_on_axis(at) && slider.value != ENDLESS => return None,
        Emphasis::Inviting if canvas.options.sliders.first() != Some(slider) => Emphasis::Strong,
        emphasis => emphasis,
    };
    let line = canvas.lanes().iter().find(|lane| lane.process == process)?.line;
    let rail = canvas.find_rail(slider.target).map(|rail| rail.across);
    let across = rail.or(area.map(|area| orientation.across(area.middle()))).unwrap_or(line);
    let mut along = frame.along(at);
    let mut shapes = Vec::new();
    // A ring moves a whole symbol or block, whereas a solid knob moves the end of one.
    let mut is_ring = false;
    match (slider.target, area) {
        (Target::Start(item), Some(area)) if has_duration(canvas, item) => {
            // The caption is at the start of the block, so the knob sits near the block's end.
            let (span, _) = orientation.spans(area);
            along = (span.1 - px(16)).max(center(span));
            shapes.push(Shape::rect(area, "knob-target"));
            is_ring = true;
        }
        (
            Target::Start(_)
            | Target::Delay(_)
            | Target::WorkBefore(..)
            | Target::Margin(_)
            | Target::Renewal(_),
            _,
        ) => {
            is_ring = true;
        }
        _ => {}
    }
    let mut center = orientation.point(along, across);
    let mut tooltip = Vec::new();
    if emphasis == Emphasis::Quiet {
        center = move_off_text(canvas, center, 8, 18);
        shapes.extend(small_shapes(orientation, center));
        tooltip.extend(tooltip_shapes(frame, center, &slider.text()));
    } else {
        if is_ring {
            let symbol = center;
            center = move_off_text(canvas, symbol, 40, 22);
            // If the ring has moved off its symbol, connect the two with a line.
            let distance = center.distance(symbol);
            if distance > 12.0 {
                shapes.push(Shape::lines(
                    [(center.lerp(symbol, 12.0 / distance), symbol)],
                    "knob-loop",
                ));
            }
        }
        canvas.placer.block(area_around(orientation, center, if is_ring { 42 } else { 16 }, 27));
        if emphasis == Emphasis::Inviting {
            shapes.push(Shape::circle(center, px(21), "knob-halo"));
        }
        shapes.extend(large_shapes(orientation, center, is_ring));
    }
    let visible = frame.scale.range();
    let at = at.clamp(visible.from, visible.to);
    Some(Knob {
        slider: slider.clone(),
        process,
        at,
        center,
        emphasis,
        shapes,
        tooltip,
        motion,
        visible,
    })
}

/// Moves a knob across the time axis by the shortest distance that uncovers all text and keeps the
/// knob inside the drawing. If there is no room, moves it along the axis. Its size is in pixels.
fn move_off_text(canvas: &Canvas<'_>, center: Point, along: i32, across: i32) -> Point {
    let orientation = canvas.frame.orientation;
    let reach = area_around(orientation, center, along, 72);
    // Measuring text is slow, so skip the lanes that are out of reach.
    let lanes = canvas.lanes().iter().filter(|lane| lane.area.overlaps(reach));
    let texts: Vec<_> = lanes.flat_map(Lane::labels).map(Label::area).collect();
    let is_clear = |at: &Point| {
        let knob = area_around(orientation, *at, along, across);
        let (_, (near_edge, _)) = orientation.spans(knob);
        near_edge >= Px::ZERO && !texts.iter().any(|text| text.overlaps(knob))
    };
    let offsets = (0..=24).step_by(4).flat_map(|distance| [px(-distance), px(distance)]);
    let moved_across = offsets.clone().map(|offset| orientation.shift(center, Px::ZERO, offset));
    let moved_along = offsets.map(|offset| orientation.shift(center, offset, Px::ZERO));
    moved_across.chain(moved_along).find(is_clear).unwrap_or(center)
}

fn has_duration(canvas: &Canvas<'_>, item: TimelineItem) -> bool {
    canvas.find_handle(item).is_some_and(|(_, handle)| handle.duration.is_some())
}

/// Returns an area around `center`, given its size in pixels along and across the time axis.
fn area_around(orientation: Orientation, center: Point, along: i32, across: i32) -> Area {
    let size = orientation.point(px(along), px(across));
    Area::centered(center, size.x, size.y)
}

fn large_shapes(orientation: Orientation, center: Point, is_ring: bool) -> Vec<Shape> {
    let near = |along: i32, across: i32| {
        let offset = orientation.point(px(along), px(across));
        center.shifted(offset.x, offset.y)
    };
    let mut shapes = vec![Shape::rect(Area::around(center, px(22)), "knob-target")];
    if is_ring {
        let arrow = |side: i32| vec![near(16 * side, -4), near(21 * side, 0), near(16 * side, 4)];
        shapes.extend([-1, 1].map(|side| Shape::polyline(arrow(side), "knob-arrow")));
        shapes.push(Shape::circle(center, px(12), "knob-loop"));
        shapes.push(Shape::rounded(area_around(orientation, center, 48, 32), px(16), "ring"));
    } else {
        let body = area_around(orientation, center, 14, 27);
        shapes.push(Shape::rounded(body, px(6), "knob-body"));
        shapes.push(Shape::lines([-2, 2].map(|at| (near(at, -5), near(at, 5))), "knob-grooves"));
        shapes.push(Shape::rounded(body.grown(px(3)), px(10), "ring"));
    }
    shapes
}

fn small_shapes(orientation: Orientation, center: Point) -> [Shape; 3] {
    let body = area_around(orientation, center, 8, 18);
    [
        Shape::rect(area_around(orientation, center, 16, 24), "knob-target"),
        Shape::rounded(body, px(4), "knob-body"),
        Shape::rounded(body.grown(px(2)), px(6), "ring"),
    ]
}

fn tooltip_shapes(frame: &Frame, knob: Point, text: &str) -> [Shape; 2] {
    let half = Tone::Strong.font().width(text).half() + px(6);
    let x = knob.x.min(frame.size.x - half).max(half);
    let label = Label::centered(text, Point::new(x, (knob.y - px(24)).max(px(11))), Tone::Strong);
    [Shape::rounded(label.area().grown(px(4)), px(4), ""), label.into()]
}

/// Writes the value, or the invitation to drag, next to a knob.
fn label_knob(canvas: &mut Canvas<'_>, knob: &Knob) {
    let text = knob.slider.text();
    let [min, now, max] = knob.aria_values();
    let mut can_move_back = now > min;
    let mut can_move_forward = now < max;
    if knob.direction() < 0 {
        (can_move_back, can_move_forward) = (can_move_forward, can_move_back);
    }
    let arrows = match canvas.frame.orientation {
        Orientation::Horizontal => ["← ", " →"],
        Orientation::Vertical => ["↑ ", " ↓"],
    };
    let back_arrow = if can_move_back { arrows[0] } else { "" };
    let forward_arrow = if can_move_forward { arrows[1] } else { "" };
    let texts = match (knob.slider.target, knob.emphasis) {
        (Target::Ttl(_), _) if knob.slider.value == ENDLESS => texts!["{back_arrow}Drag me"],
        (Target::Start(_) | Target::Length(_) | Target::WorkBefore(..), Emphasis::Inviting) => {
            texts!["{back_arrow}Drag me{forward_arrow}", "Drag"]
        }
        // The drawing already shows these values.
        (Target::ClockStep(..), _) if canvas.is_simple() && knob.slider.value != 0 => return,
        (Target::Start(_) | Target::Length(_) | Target::WorkBefore(..), _) => return,
        _ => texts!["{back_arrow}{text}{forward_arrow}", "{text}"],
    };
    let near = |(dx, dy, anchor)| Placement::near(knob.center, dx, dy, anchor);
    let row = |dy| [(0, dy, Anchor::Middle), (-10, dy, Anchor::Start), (10, dy, Anchor::End)];
    let beside =
        [4, -3, -7].into_iter().flat_map(|dy| [(24, dy, Anchor::Start), (-24, dy, Anchor::End)]);
    let spots = [-26, 28, -19, 24].into_iter().flat_map(row).chain(beside);
    let placements: Vec<_> =
        spots.chain([36, -36, 46].into_iter().flat_map(row)).map(near).collect();
    let frame = canvas.frame;
    let within = frame.orientation.area(frame.edge_to_edge(), frame.lanes);
    let request = || LabelRequest::new(texts.clone(), Tone::Strong, placements.clone(), within);
    // The label lies across a line only if no spot is clear.
    if canvas.place(LabelRequest { max_crossings: 0, ..request() }).is_none() {
        canvas.place(request());
    }
}

/// Reserves space for the scene's switch next to the heading of its lane, if the switch fits there.
pub(in crate::view) fn reserve_switch_area(canvas: &mut Canvas<'_>) -> Option<Area> {
    const HEIGHT: Px = px(24);
    let frame = canvas.frame;
    let (name, w) = canvas.options.switch?;
    let lane = canvas.lanes().iter().find(|lane| lane.name == name)?;
    if frame.orientation == Orientation::Vertical || frame.is_narrow() || w > frame.size.x.half() {
        return None;
    }
    let is_resource = matches!(canvas.info.role(lane.process), Role::Resource(_));
    let gaps = [18, 20, 22, 26, 32].map(px);
    let above = gaps.map(|gap| lane.line - gap - HEIGHT);
    let below = gaps.map(|gap| lane.line + gap);
    let rows = if is_resource { [below, above] } else { [above, below] }.into_iter().flatten();
    let rows = rows.filter(|y| frame.lanes.0 <= *y && *y + HEIGHT <= frame.lanes.1);
    let areas = rows.map(|y| Area { x: frame.margin(), y, w, h: HEIGHT });
    let uncrossed_areas: Vec<_> =
        areas.filter(|area| canvas.placer.crossings(*area) == 0).collect();
    canvas.placer.place_area(uncrossed_areas.into_iter())
}
