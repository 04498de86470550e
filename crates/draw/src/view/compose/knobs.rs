//! The shapes and labels of knobs, and the space for switches.
//!
//! A knob has one of three looks. A *quiet* knob is a small pill that shows its value on hover. A
//! large knob is either a *ring* around the thing that it moves, or a *solid* pill at the end of a
//! bar.

use leaseline_engine::trace::Role;

use crate::view::canvas::anchor::{self, Event};
use crate::view::canvas::options::SwitchSlot;
use crate::view::canvas::{Canvas, Priority};
use crate::view::geometry::frame::Frame;
use crate::view::geometry::labels::{Anchor, Label, LabelRequest, Placement, Tone};
use crate::view::geometry::px::{Area, Point, Px, px};
use crate::view::geometry::shape::Shape;
use crate::view::geometry::size;
use crate::view::interaction::control::{ENDLESS, Emphasis, Knob, Slider, SliderValues, Target};
use crate::view::interaction::gesture::TimelineItem;
use crate::view::scene::Lane;

/// A size in pixels.
#[derive(Clone, Copy)]
struct Size {
    width: i32,
    height: i32,
}

const SMALL_BODY: Size = Size { width: 8, height: 18 };
const SMALL_TARGET: Size = Size { width: 16, height: 24 };
const LARGE_BODY: Size = Size { width: 14, height: 27 };
/// The space that labels leave free around a large solid knob.
const LARGE_CLEARANCE: Size = Size { width: 16, height: 27 };
/// The part of a ring and its arrows that must not cover text.
const RING_BODY: Size = Size { width: 40, height: 22 };
/// The space that labels leave free around a ring.
const RING_CLEARANCE: Size = Size { width: 42, height: 27 };
/// The outline of a ring that has the keyboard focus.
const RING_FOCUS: Size = Size { width: 48, height: 32 };
const RING_RADIUS: Px = px(12);

/// Creates the knobs of the scene's sliders and labels them.
pub(crate) fn place_knobs(canvas: &mut Canvas<'_>) -> Vec<Knob> {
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

/// Creates a slider's knob. Returns `None` if the knob has no event or lane, or is quiet and out of
/// view.
fn place_knob(canvas: &mut Canvas<'_>, slider: &Slider) -> Option<Knob> {
    const DISTANCE_FROM_BLOCK_END: Px = px(16);

    let frame = canvas.frame;
    let Event { process, at, motion, area } = anchor::find(canvas, slider)?;
    let emphasis = match canvas.options.emphasis {
        // An endless value has its knob at the end of the axis.
        Emphasis::Quiet if !frame.is_on_axis(at) && slider.value != ENDLESS => return None,
        // Only the first knob invites a drag.
        Emphasis::Inviting if canvas.options.sliders.first() != Some(slider) => Emphasis::Strong,
        emphasis => emphasis,
    };

    // The knob sits on the line that its lane chose for it (its rail), or else on its event's
    // handle, or else on the lane's main line.
    let line = canvas.lanes().iter().find(|lane| lane.process == process)?.line;
    let rail = canvas.find_rail(slider.target).map(|rail| rail.y);
    let y = rail.or(area.map(|area| area.middle().y)).unwrap_or(line);

    let mut x = frame.x(at);
    let mut targets = Vec::new();
    if let Target::Start(item) = slider.target
        && let Some(block) = area
        && has_duration(canvas, item)
    {
        // The caption is at the start of the block, so the knob sits near the block's end.
        let span = block.x_span();
        x = (span.end - DISTANCE_FROM_BLOCK_END).max(span.center());
        targets.push(block);
    }

    // The knob may move away from this point to keep text readable.
    let symbol = Point::new(x, y);
    let look = Look::of(slider.target, emphasis);
    let center = match look {
        Look::Quiet | Look::Ring => move_off_text(canvas, symbol, look.body()),
        Look::Solid => symbol,
    };
    targets.push(match look {
        Look::Quiet => area_around(center, SMALL_TARGET),
        Look::Ring | Look::Solid => Area::around(center, size::PILL),
    });

    let mut shapes = Vec::from_iter(halo(center, emphasis));
    shapes.extend(targets.iter().map(|area| Shape::rect(*area, "knob-target")));
    match look {
        Look::Quiet => shapes.extend(small_shapes(center)),
        Look::Ring => {
            canvas.placer.block(area_around(center, RING_CLEARANCE));
            shapes.extend(tether(center, symbol));
            shapes.extend(ring_shapes(center));
        }
        Look::Solid => {
            canvas.placer.block(area_around(center, LARGE_CLEARANCE));
            shapes.extend(solid_shapes(center));
        }
    }
    let tooltip = match emphasis {
        Emphasis::Quiet => tooltip_shapes(frame, center, &slider.text()).into(),
        Emphasis::Strong | Emphasis::Inviting => Vec::new(),
    };

    let visible = frame.scale.range();
    let at = at.clamp(visible.from, visible.to);
    Some(Knob {
        slider: slider.clone(),
        process,
        at,
        center,
        emphasis,
        shapes,
        body: area_around(center, look.body()),
        targets,
        tooltip,
        motion,
        visible,
    })
}

#[derive(Clone, Copy)]
enum Look {
    Quiet,
    /// A large knob that moves a whole symbol or block.
    Ring,
    /// A large knob that moves the end of a bar or block.
    Solid,
}

impl Look {
    fn of(target: Target, emphasis: Emphasis) -> Self {
        if emphasis == Emphasis::Quiet {
            return Self::Quiet;
        }
        match target {
            Target::Start(_)
            | Target::Delay(_)
            | Target::WorkBefore(..)
            | Target::Margin(_)
            | Target::ClockStep(..)
            | Target::Renewal(_) => Self::Ring,
            _ => Self::Solid,
        }
    }

    const fn body(self) -> Size {
        match self {
            Self::Quiet => SMALL_BODY,
            Self::Ring => RING_BODY,
            Self::Solid => LARGE_BODY,
        }
    }
}

/// Moves a knob up or down by the shortest distance that uncovers all text and symbols and
/// keeps the knob inside the drawing. If there is no room, moves it along the axis.
fn move_off_text(canvas: &Canvas<'_>, center: Point, size: Size) -> Point {
    /// The longest move, in pixels.
    const MAX_SHIFT: i32 = 24;

    // Measuring text is slow, so skip the labels that are out of reach. A label may lie outside its
    // own lane.
    let reach = center.y - px(3 * MAX_SHIFT)..center.y + px(3 * MAX_SHIFT);
    let is_in_reach = |label: &&Label| reach.contains(&label.at.y);
    let labels = canvas.lanes().iter().flat_map(Lane::labels).filter(is_in_reach);
    let texts: Vec<_> = labels.map(Label::area).collect();
    let is_clear = |at: &Point| {
        let knob = area_around(*at, size);
        let is_inside = knob.y_span().start >= Px::ZERO;
        // A large knob is a ring around its symbol.
        let hides_symbol = size.width < RING_BODY.width && canvas.symbols.overlaps(knob);
        is_inside && !hides_symbol && !texts.iter().any(|text| text.overlaps(knob))
    };

    // Try ever longer moves, each in both directions.
    let offsets = (0..=MAX_SHIFT).step_by(4).flat_map(|distance| [px(-distance), px(distance)]);
    let moved_vertically = offsets.clone().map(|offset| center.shifted(Px::ZERO, offset));
    let moved_sideways = offsets.clone().map(|offset| center.shifted(offset, Px::ZERO));
    let moved_diagonally =
        offsets.clone().flat_map(|dx| offsets.clone().map(move |dy| center.shifted(dx, dy)));
    moved_vertically.chain(moved_sideways).chain(moved_diagonally).find(is_clear).unwrap_or(center)
}

fn has_duration(canvas: &Canvas<'_>, item: TimelineItem) -> bool {
    canvas.find_handle(item).is_some_and(|(_, handle)| handle.duration.is_some())
}

fn area_around(center: Point, size: Size) -> Area {
    Area::centered(center, px(size.width), px(size.height))
}

/// Returns the line from a ring to its symbol, if the ring has moved off the symbol.
fn tether(center: Point, symbol: Point) -> Option<Shape> {
    let is_off_symbol = center.distance(symbol) > RING_RADIUS.get();
    let rim = center.toward(symbol, RING_RADIUS.get());
    is_off_symbol.then(|| Shape::lines([(rim, symbol)], "knob-loop"))
}

/// Returns the halo of an inviting knob.
fn halo(center: Point, emphasis: Emphasis) -> Option<Shape> {
    (emphasis == Emphasis::Inviting).then(|| Shape::circle(center, px(21), "knob-halo"))
}

/// Returns a circle with an arrowhead on each side, and its focus outline.
fn ring_shapes(center: Point) -> [Shape; 4] {
    let arrowhead = |direction: i32| {
        let corner = |dx, dy| center.shifted(px(dx) * direction, px(dy));
        Shape::polyline(vec![corner(16, -4), corner(21, 0), corner(16, 4)], "knob-arrow")
    };
    [
        arrowhead(-1),
        arrowhead(1),
        Shape::circle(center, RING_RADIUS, "knob-loop"),
        Shape::rounded(area_around(center, RING_FOCUS), px(16), "ring"),
    ]
}

/// Returns a pill with two grooves, and its focus outline.
fn solid_shapes(center: Point) -> [Shape; 3] {
    let body = area_around(center, LARGE_BODY);
    let groove = |x| (center.shifted(x, px(-5)), center.shifted(x, px(5)));
    [
        Shape::rounded(body, px(6), "knob-body"),
        Shape::lines([groove(px(-2)), groove(px(2))], "knob-grooves"),
        Shape::rounded(body.grown(px(3)), px(10), "ring"),
    ]
}

/// Returns the body and the focus outline of a quiet knob.
fn small_shapes(center: Point) -> [Shape; 2] {
    let body = area_around(center, SMALL_BODY);
    [Shape::rounded(body, px(4), "knob-body"), Shape::rounded(body.grown(px(2)), px(6), "ring")]
}

/// Returns a box of text above a knob, moved as needed to stay inside the drawing.
fn tooltip_shapes(frame: &Frame, knob: Point, text: &str) -> [Shape; 2] {
    let half_width = Tone::Strong.font().width(text).half() + size::GAP_M;
    let x = knob.x.min(frame.size.x - half_width).max(half_width);
    let y = (knob.y - size::ROW).max(size::LABEL_ROW);
    let label = Label::centered(text, Point::new(x, y), Tone::Strong);
    [Shape::rounded(label.area().grown(size::GAP_S), px(4), ""), label.into()]
}

/// Writes the value, or the invitation to drag, next to a knob.
fn label_knob(canvas: &mut Canvas<'_>, knob: &Knob) {
    let text = knob.slider.text();
    let SliderValues { min, now, max } = knob.aria_values();
    // An arrow on either side of the text shows that the knob can move that way in time.
    let mut can_move_back = now > min;
    let mut can_move_forward = now < max;
    if knob.direction() < 0 {
        std::mem::swap(&mut can_move_back, &mut can_move_forward);
    }
    let back_arrow = if can_move_back { "← " } else { "" };
    let forward_arrow = if can_move_forward { " →" } else { "" };

    let texts = match (knob.slider.target, knob.emphasis) {
        (Target::Ttl(_), _) if knob.slider.value == ENDLESS => texts!["{back_arrow}Drag me"],
        (
            Target::Start(_) | Target::Length(_) | Target::WorkBefore(..) | Target::ClockStep(..),
            Emphasis::Inviting,
        ) => texts!["{back_arrow}Drag me{forward_arrow}", "Drag"],
        // The drawing already shows these values.
        (Target::ClockStep(..), _) if knob.slider.value != 0 => return,
        (Target::Start(_) | Target::Length(_) | Target::WorkBefore(..), _) => return,
        _ => texts!["{back_arrow}{text}{forward_arrow}", "{text}"],
    };

    let frame = canvas.frame;
    let within = Area::from_spans(frame.edge_to_edge(), frame.lanes);
    let request =
        || LabelRequest::new(texts.clone(), Tone::Strong, label_placements(knob.center), within);
    // The label lies across a line only if no spot is clear.
    if canvas.place(request().uncrossed()).is_none() {
        canvas.place(request());
    }
}

/// Returns the positions of a knob's label, best first.
fn label_placements(knob: Point) -> Vec<Placement> {
    // The distances in pixels from the knob down to the label's baseline.
    const NEAR_ROWS: [i32; 4] = [-26, 28, -19, 24];
    const SIDE_ROWS: [i32; 3] = [4, -3, -7];
    const FAR_ROWS: [i32; 3] = [36, -36, 46];

    let above_or_below = |dy| {
        [
            Placement::near(knob, 0, dy, Anchor::Middle),
            Placement::near(knob, -10, dy, Anchor::Start),
            Placement::near(knob, 10, dy, Anchor::End),
        ]
    };
    let mut placements = NEAR_ROWS.map(above_or_below).concat();
    placements.extend(SIDE_ROWS.map(|dy| Placement::either_side(knob, 24, dy)).concat());
    placements.extend(FAR_ROWS.map(above_or_below).concat());
    placements
}

/// Reserves space for the scene's switch next to the heading of its lane, if the switch fits there.
pub(crate) fn reserve_switch_area(canvas: &mut Canvas<'_>) -> Option<Area> {
    /// The distances from the lane's line at which the switch may stand, best first.
    const GAPS: [Px; 5] = [px(18), px(20), px(22), px(26), px(32)];

    let frame = canvas.frame;
    let SwitchSlot { lane: name, width } = canvas.options.switch?;
    let lane = canvas.lanes().iter().find(|lane| lane.name == name)?;
    if frame.is_narrow() || width > frame.size.x.half() {
        return None;
    }

    // The top edges of the candidates. A resource prefers those below its line.
    let above = GAPS.map(|gap| lane.line - gap - size::ROW);
    let below = GAPS.map(|gap| lane.line + gap);
    let is_resource = matches!(canvas.info.role(lane.process), Role::Resource(_));
    let tops = if is_resource { [below, above].concat() } else { [above, below].concat() };
    let candidates: Vec<_> = tops
        .into_iter()
        .map(|y| Area { x: frame.margin(), y, w: width, h: size::ROW })
        .filter(|area| frame.lanes.start <= area.y && area.bottom() <= frame.lanes.end)
        .filter(|area| canvas.placer.crossings(*area) == 0)
        .collect();
    canvas.placer.place_area(candidates.into_iter())
}
