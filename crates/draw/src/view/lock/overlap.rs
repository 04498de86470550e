//! Intervals in which several clients believe they hold the lease.
//!
//! Each overlap is shaded from the first of those clients' bands to the last, and labeled with its
//! duration like a dimension in a technical drawing.

use leaseline::trace::describe;

use super::ClientTrack;
use crate::view::{
    Anchor, Area, Canvas, Depth, Figure, LabelRequest, Placement, Point, Priority, Px, Shape, Span,
    Subject, Tone, size,
};

/// Draws every overlap of the run. `tracks` is indexed by client.
pub(super) fn draw(canvas: &mut Canvas<'_>, tracks: &[ClientTrack]) {
    let Canvas { frame, info, run, .. } = *canvas;
    canvas.select_lane(None);
    for overlap in &run.report.overlaps {
        let bands = overlap.clients.iter().map(|client| tracks[client.index()].belief);
        let Some(across) = bands.reduce(Span::union) else { continue };
        let Some(area) = frame.area(overlap.range, across) else { continue };

        let ends = [overlap.range.from, overlap.range.to];
        let names: Vec<_> = overlap.clients.iter().map(|client| info.name(*client)).collect();
        let [from, to] = ends.map(|at| frame.time(at));
        let time = describe::duration(overlap.range.duration());
        let clients = names.join(" and ");
        let title = format!("{clients} believe they hold the lease, from {from} to {to}: {time}");

        let edges = Shape::lines(ends.map(|at| frame.line_at(at, across)), "wash-edge");
        let figure = Figure::new(vec![Shape::rect(area, "wash"), edges]).title(title);
        canvas.add(Depth::Shading, figure.subject(Subject::Overlap(area)));
        canvas.mark_shaded(area, "on-wash");
        label(canvas, area, if names.len() > 2 { "several" } else { "both" }, &time);
    }
}

/// Labels an overlap on the inside if possible, or else beside it. `subject` is "both" or
/// "several".
fn label(canvas: &mut Canvas<'_>, area: Area, subject: &str, time: &str) {
    let texts = texts![
        "{subject} believe: {time}",
        "{subject} believe\n{time}",
        "{subject}\nbelieve\n{time}",
        "{subject}: {time}",
        "{time}"
    ];

    // Any text on the inside is better than one that more lines cross.
    let inside = placements_inside(area);
    let fewest_crossings = canvas.strategy.max_crossings(Priority::State);
    for max_crossings in fewest_crossings..=LabelRequest::DEFAULT_MAX_CROSSINGS {
        for text in &texts {
            let request = LabelRequest::new(vec![text.clone()], Tone::Strong, inside.clone(), area);
            if let Some(label) = canvas.place(LabelRequest { max_crossings, ..request }) {
                return draw_dimension_arrows(canvas, area, label);
            }
        }
    }
    canvas.place(LabelRequest::new(
        texts,
        Tone::Strong,
        placements_beside(area),
        canvas.frame.plot(),
    ));
}

/// Returns a grid of positions inside an overlap, best first. Distances are in pixels.
fn placements_inside(area: Area) -> Vec<Placement> {
    const ROW_ZERO_BASELINE: i32 = 20;
    const ROW_PITCH: i32 = 8;
    const VERTICAL_MARGINS: i32 = 30;
    /// Fractions of the overlap's width, from the middle outward.
    const COLUMNS: [f64; 5] = [0.5, 0.33, 0.67, 0.2, 0.8];
    /// The best rows lie between the labels of the first two clients.
    const BEST_ROWS: [i32; 5] = [3, 4, 2, 5, 1];
    const FIRST_LOWER_ROW: i32 = 6;
    /// The rows at the top edge are the last resort.
    const TOP_ROWS: [i32; 2] = [0, -1];

    let row_count = (area.h.whole_pixels() - VERTICAL_MARGINS) / ROW_PITCH;
    let rows = BEST_ROWS.into_iter().chain(FIRST_LOWER_ROW..row_count).chain(TOP_ROWS);
    let mut placements = Vec::new();
    for row in rows {
        let dy = ROW_ZERO_BASELINE + ROW_PITCH * row;
        for column in COLUMNS {
            let top = Point::new(area.x.lerp(area.right(), column), area.y);
            placements.push(Placement::near(top, 0, dy, Anchor::Middle));
        }
    }
    placements
}

/// Returns positions to the right and left of an overlap, from the top down. Distances are in
/// pixels.
fn placements_beside(area: Area) -> Vec<Placement> {
    const FIRST_BASELINE: i32 = 30;
    const ROW_PITCH: i32 = 10;
    const GAP: i32 = 8;

    let row_count = (area.h.whole_pixels() / ROW_PITCH).max(1);
    let mut placements = Vec::new();
    for row in 0..row_count {
        let dy = FIRST_BASELINE + ROW_PITCH * row;
        placements.push(Placement::near(Point::new(area.right(), area.y), GAP, dy, Anchor::Start));
        placements.push(Placement::near(Point::new(area.x, area.y), -GAP, dy, Anchor::End));
    }
    placements
}

/// Draws arrows from a label to both ends of its overlap, unless something is in their way.
fn draw_dimension_arrows(canvas: &mut Canvas<'_>, overlap: Area, label: Area) {
    let orientation = canvas.frame.orientation;
    let tips = orientation.span_along(overlap).shrunk(size::OVERHANG);
    let tails = orientation.span_along(label).grown(size::GAP_XL);
    let across = orientation.span_across(label).center();
    let backward = orientation.line_along(Span::new(tails.start, tips.start), across);
    let forward = orientation.line_along(Span::new(tails.end, tips.end), across);

    let has_room = (tails.start - tips.start).min(tips.end - tails.end) >= size::GAP_XL;
    let areas =
        [backward, forward].map(|(tail, tip)| Area::between(tail, tip).grown(size::OVERHANG));
    if !has_room || !areas.iter().all(|area| canvas.placer.is_free(*area)) {
        return;
    }

    for area in areas {
        canvas.placer.block(area);
    }
    let arrow = |(tail, tip): (Point, Point), toward_tail: Px| {
        let barb = |side| (orientation.shift(tip, toward_tail, side), tip);
        Shape::lines([(tail, tip), barb(-size::OVERHANG), barb(size::OVERHANG)], "dim")
    };
    canvas.extend(Depth::Guides, [arrow(backward, size::DOT), arrow(forward, -size::DOT)]);
}
