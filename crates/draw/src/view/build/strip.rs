//! Draws the [`Strip`] below the time axis.

use leaseline::analysis::sweep::{OutcomeClass, RunOutcome, Stretch};
use leaseline::sim::time::TimeRange;
use leaseline::trace::describe::{self};

use crate::view::canvas::Canvas;
use crate::view::geometry::labels::{Anchor, CENTER_TO_BASELINE, LINE_HEIGHT, Label, Tone};
use crate::view::geometry::px::{Area, Point, Px, Span, px};
use crate::view::geometry::scale::TimeScale;
use crate::view::geometry::shape::{Depth, Figure, Hatch, Shape};
use crate::view::geometry::size;
use crate::view::interaction::strip::{Strip, stretch_clause};

/// The space between the labels of the time axis and the bar, in which the pointer sits.
const TOP_MARGIN: Px = px(3);
const BAR_HEIGHT: Px = px(19);
const BOTTOM_MARGIN: Px = px(5);

/// Returns the height of a strip. Without a gutter that is wide enough, the heading gets a line.
pub(crate) fn height(scale: &TimeScale) -> Px {
    heading_height(scale) + TOP_MARGIN + BAR_HEIGHT + BOTTOM_MARGIN
}

fn heading_height(scale: &TimeScale) -> Px {
    if has_gutter(scale) { Px::ZERO } else { LINE_HEIGHT + px(2) }
}

fn has_gutter(scale: &TimeScale) -> bool {
    scale.start() >= px(100)
}

/// Draws a strip whose space starts at `top`.
pub(crate) fn draw(canvas: &mut Canvas<'_>, strip: &Strip, top: Px) {
    let frame = canvas.frame;
    let bar_top = top + heading_height(&frame.scale) + TOP_MARGIN;
    let bar = Span::with_length(bar_top, BAR_HEIGHT);
    let scale = frame.scale;
    let area = |range: TimeRange| {
        let x_span = Span::new(scale.x_clamped(range.from), scale.x_clamped(range.to));
        Area::from_spans(x_span, bar)
    };
    canvas.select_lane(None);
    canvas
        .placer
        .block(Area::between(Point::new(Px::ZERO, top), Point::new(frame.size.x, bar.end)));
    // During playback, the strip would give the ending away.
    if frame.is_in_progress {
        return;
    }

    let class = if strip.is_pending { "strip is-pending" } else { "strip" };
    let mut figures = vec![Figure::new(heading_labels(canvas, strip, bar)).test_id("strip")];
    for stretch in strip.stretches.iter() {
        let area = area(TimeRange::new(stretch.from, stretch.to));
        if area.w > Px::ZERO {
            let title = describe::capitalized(&stretch_clause(stretch, frame.time_format));
            figures.push(Figure::new(stretch_shapes(stretch, area)).title(title));
        }
    }
    if let Some(stretch) = strip.exception().filter(|stretch| frame.is_on_axis(stretch.from)) {
        let point = area(TimeRange::new(stretch.from, stretch.to));
        let sliver = Area { x: point.x - px(3), w: px(7), ..point };
        figures.push(Figure::new(stretch_shapes(&stretch, sliver)).test_id("strip-exception"));
    }
    canvas.extend(Depth::Bars, figures.into_iter().map(|figure| figure.class(class)));

    if let Some(at) = strip.pointer.filter(|at| frame.is_on_axis(*at)) {
        draw_pointer(canvas, strip, Point::new(scale.x_clamped(at), bar.start));
    }
}

/// Returns the heading, in the gutter if there is one and otherwise above the bar.
fn heading_labels(canvas: &Canvas<'_>, strip: &Strip, bar: Span) -> Vec<Shape> {
    let frame = canvas.frame;
    let x = frame.margin();
    if strip.heading.is_empty() {
        return Vec::new();
    }
    if !has_gutter(&frame.scale) {
        let text = strip.heading.clone();
        // The pointer passes between the heading and the bar.
        let at = Point::new(x, bar.start - px(8));
        return vec![Label::truncated(&text, at, Tone::Strong, frame.size.x - x * 2).into()];
    }

    let width = frame.gutter().length() - px(2);
    let line = |text: &str, baseline| {
        Label::truncated(text, Point::new(x, baseline), Tone::Strong, width).into()
    };
    let baseline = bar.center() + CENTER_TO_BASELINE;
    // A long heading breaks before its last two words, such as "wakes here".
    let split = strip.heading.rmatch_indices(' ').nth(1).map(|(index, _)| index);
    match split.filter(|_| Tone::Strong.font().width(&strip.heading) > width) {
        Some(index) => vec![
            line(&strip.heading[..index], bar.end - LINE_HEIGHT),
            line(&strip.heading[index + 1..], bar.end),
        ],
        None => vec![line(&strip.heading, baseline)],
    }
}

/// Returns the bar of a stretch, with the longest label that fits on it.
fn stretch_shapes(stretch: &Stretch, area: Area) -> Vec<Shape> {
    let Some(outcome) = &stretch.outcome else {
        let bar = Shape::hatched(area, Hatch::Pause, "unknown");
        return [bar]
            .into_iter()
            .chain(fitting_label(&["not known", "?"].map(str::to_owned), area, "on-pause"))
            .collect();
    };

    let Look { class, text_class, inset } = Look::of(outcome.class);
    // Adjacent bars of one class stay apart, unless that would hide a narrow one.
    let gap = if area.w > px(4) { px(1) } else { Px::ZERO };
    let bar = Area { y: area.y + inset, w: area.w - gap, h: area.h - inset * 2, ..area };
    let RunOutcome { label, short_label, .. } = outcome;
    let texts = match outcome.class {
        OutcomeClass::Harm => [label.clone(), short_label.clone(), "!".to_owned()].to_vec(),
        OutcomeClass::Stopped => texts!["× {label}", "× {short_label}", "×"].to_vec(),
        OutcomeClass::Late | OutcomeClass::Degraded => vec![label.clone(), short_label.clone()],
        OutcomeClass::Unfinished => vec![label.clone(), short_label.clone(), "?".to_owned()],
        OutcomeClass::Fine => texts!["✓ {label}", "✓ {short_label}", "✓"].to_vec(),
    };
    let bar_shape = Shape::rounded(bar, px(2).min(bar.w.half()), class);
    [bar_shape].into_iter().chain(fitting_label(&texts, bar, text_class)).collect()
}

fn fitting_label(texts: &[String], area: Area, class: &'static str) -> Option<Shape> {
    let text = texts.iter().find(|text| Tone::Strong.font().width(text) + px(4) <= area.w)?;
    let at = area.middle().shifted(Px::ZERO, CENTER_TO_BASELINE);
    Some(Label::new(text, at, Anchor::Middle, Tone::Strong).with_class(class).into())
}

/// The appearance of a class of outcomes.
struct Look {
    class: &'static str,
    text_class: &'static str,
    /// The distance by which the bar stays inside the strip, above and below.
    inset: Px,
}

impl Look {
    const fn of(class: OutcomeClass) -> Self {
        let light = Self { class: "fine", text_class: "", inset: px(2) };
        match class {
            OutcomeClass::Harm => Self { class: "harm", text_class: "inverse", inset: Px::ZERO },
            OutcomeClass::Stopped => Self { class: "stopped", text_class: "inverse", inset: px(1) },
            OutcomeClass::Late => Self { class: "late-write", ..light },
            OutcomeClass::Degraded => Self { class: "stalled", ..light },
            OutcomeClass::Unfinished => Self { class: "unfinished", ..light },
            OutcomeClass::Fine => light,
        }
    }
}

/// Draws a triangle that points down at `tip`, and a line up to the handle.
fn draw_pointer(canvas: &mut Canvas<'_>, strip: &Strip, tip: Point) {
    let corners =
        vec![tip, tip.shifted(-size::DOT, -size::DOT), tip.shifted(size::DOT, -size::DOT), tip];
    let figure = Figure::new(vec![Shape::polyline(corners, "pointer")]);
    canvas.add(Depth::Marks, figure.test_id("strip-pointer"));

    let lane = canvas.lanes().iter().find(|lane| Some(lane.process) == strip.process);
    if let Some(lane) = lane {
        // The line stops at the axis, because it would cross the axis's labels.
        let line = (Point::new(tip.x, lane.line), Point::new(tip.x, canvas.frame.axis));
        canvas.add(Depth::BackLines, Shape::lines([line], "plumb"));
    }
}
