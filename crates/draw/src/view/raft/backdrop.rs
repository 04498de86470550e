//! The shading behind the replicas: when only one of them can lead, and when two serve reads.

use leaseline::sim::time::TimeRange;
use leaseline::trace::describe;

use super::Group;
use crate::view::{Anchor, Canvas, Depth, Figure, Shape, Span, Tone, px};

pub(super) fn draw(canvas: &mut Canvas<'_>, group: Option<Group<'_>>, lanes: Span) {
    let frame = canvas.frame;
    let edges =
        [lanes.0, lanes.1].map(|edge| frame.orientation.line_along(frame.edge_to_edge(), edge));
    canvas.add(Depth::Grid, Figure::new(vec![Shape::lines(edges, "sep")]).test_id("group"));
    let across = (lanes.0 + px(2), lanes.1 - px(2));
    let middle = lanes.0 + px(canvas.metrics.raft.padding[1]).half();
    let caption = |texts: &[String], (from, to): Span, anchor, class: &'static str| {
        let label = frame.fit(texts, (from + px(6), to - px(6)), middle, anchor, Tone::Strong)?;
        Some(label.with_class(class))
    };
    let Some(Group { change, .. }) = group else {
        let texts = if frame.is_in_progress {
            Vec::new()
        } else {
            texts!["Nobody is elected in this run."]
        };
        let along = frame.span(frame.scale.range());
        return canvas.extend(Depth::Text, caption(&texts, along, Anchor::Start, "halo"));
    };

    let leader = canvas.info.name(change.old.replica);
    for (index, range) in change.exclusive_ranges.iter().enumerate() {
        let Some(area) = frame.area(*range, across) else { continue };
        canvas.add(Depth::Backdrop, Shape::rect(area, "alone"));
        let ends = range.to < canvas.history.end;
        let end = frame.precise_time(range.to);
        if ends && frame.shows(range.to) {
            canvas.add(Depth::Shading, Shape::lines([frame.line_at(range.to, across)], "wall"));
        }
        let mut outages = canvas.history.outages_of(change.old.replica);
        let crashed =
            outages.any(|outage| outage.range.from < range.to && range.to <= outage.range.to);
        let texts = match (crashed, ends, index) {
            (true, ..) => texts!["nobody can lead before {end}", "nobody before {end}"],
            (_, false, _) => texts!["nobody but {leader} can lead", "only {leader}"],
            (.., 0) => {
                texts!["nobody but {leader} can lead before {end}", "only {leader} before {end}"]
            }
            _ => texts!["again, only {leader} can lead until {end}", "only {leader} until {end}"],
        };
        canvas.extend(
            Depth::BarText,
            caption(&texts, frame.span(*range), Anchor::End, "t-ok on-alone"),
        );
    }
    if let Some(overlap @ TimeRange { from, to }) = change.overlap
        && let Some(area) = frame.area(overlap, across)
    {
        canvas.add(Depth::Backdrop, Shape::rect(area, "wash"));
        let edges = [from, to].map(|at| frame.line_at(at, across));
        canvas.add(Depth::Shading, Shape::lines(edges, "wash-edge"));
        let time = describe::duration(overlap.duration());
        let texts = texts!["both would answer: {time}", "both: {time}"];
        let inside = caption(&texts, frame.span(overlap), Anchor::Middle, "on-wash");
        let after = || caption(&texts, (frame.along(to), frame.scale.end()), Anchor::Start, "halo");
        canvas.extend(Depth::BarText, inside.or_else(after));
    }
}
