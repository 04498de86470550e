//! Intervals in which several clients believe they hold the lease.

use leaseline::trace::describe;

use super::ClientTrack;
use crate::view::{
    Anchor, Area, Canvas, Depth, Figure, LabelRequest, Placement, Point, Priority, Shape, Subject,
    Tone, center, px,
};

pub(super) fn draw(canvas: &mut Canvas<'_>, tracks: &[ClientTrack]) {
    let Canvas { frame, info, run, .. } = *canvas;
    canvas.select_lane(None);
    for overlap in &run.report.overlaps {
        let bands = overlap.clients.iter().map(|client| tracks[client.index()].belief);
        let Some(across) = bands.reduce(|a, b| (a.0.min(b.0), a.1.max(b.1))) else { continue };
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

/// Labels an overlap on the inside if possible, or else beside it.
fn label(canvas: &mut Canvas<'_>, area: Area, subject: &str, time: &str) {
    let texts = texts![
        "{subject} believe: {time}",
        "{subject} believe\n{time}",
        "{subject}\nbelieve\n{time}",
        "{subject}: {time}",
        "{time}"
    ];
    let top = |fraction| Point::new(area.x.lerp(area.right(), fraction), area.y);
    // The best rows lie between the labels of the first two clients.
    let rows = [3, 4, 2, 5, 1].into_iter().chain(6..(area.h.0 - 300) / 80).chain([0, -1]);
    let row = |n| {
        [0.5, 0.33, 0.67, 0.2, 0.8].map(|x| Placement::near(top(x), 0, 20 + 8 * n, Anchor::Middle))
    };
    let inside: Vec<_> = rows.flat_map(row).collect();
    for max_crossings in canvas.strategy.max_crossings(Priority::State)..=2 {
        for text in &texts {
            let request = LabelRequest::new(vec![text.clone()], Tone::Strong, inside.clone(), area);
            if let Some(label) = canvas.place(LabelRequest { max_crossings, ..request }) {
                return draw_dimension_arrows(canvas, area, label);
            }
        }
    }
    let row = |dy| {
        [
            Placement::near(top(1.0), 8, dy, Anchor::Start),
            Placement::near(top(0.0), -8, dy, Anchor::End),
        ]
    };
    let beside = (0..(area.h.0 / 100).max(1)).flat_map(|n| row(30 + 10 * n)).collect();
    canvas.place(LabelRequest::new(texts, Tone::Strong, beside, canvas.frame.plot()));
}

/// Draws arrows from a label to both ends of its overlap, unless something is in their way.
fn draw_dimension_arrows(canvas: &mut Canvas<'_>, overlap: Area, label: Area) {
    let orientation = canvas.frame.orientation;
    let (outer, _) = orientation.spans(overlap);
    let (inner, across) = orientation.spans(label);
    let arrows = [(inner.0 - px(10), outer.0 + px(3)), (inner.1 + px(10), outer.1 - px(3))]
        .map(|along| orientation.line_along(along, center(across)));
    let areas = arrows.map(|(from, to)| Area::between(from, to).grown(px(3)));
    let has_room = (inner.0 - outer.0).min(outer.1 - inner.1) >= px(23);
    if has_room && areas.iter().all(|area| canvas.placer.is_free(*area)) {
        areas.into_iter().for_each(|area| canvas.placer.block(area));
        for ((from, tip), back) in arrows.into_iter().zip([px(5), px(-5)]) {
            let barb = |side| (orientation.shift(tip, back, px(side)), tip);
            canvas.add(Depth::Guides, Shape::lines([(from, tip), barb(-3), barb(3)], "dim"));
        }
    }
}
