//! The shading behind the replicas: when only one of them can lead, and when two serve reads.
//!
//! A follower that hears from the leader *promises* not to vote for anyone else for an election
//! timeout. A range is *exclusive* while enough of those promises hold to block every other
//! candidate.

use leaseline::sim::time::TimeRange;
use leaseline::trace::describe;

use super::Group;
use crate::view::{Anchor, Canvas, Depth, Figure, Frame, Label, Px, Shape, Span, Tone, px, size};

/// Draws the shading behind `lanes`. `group` is `None` if no leader was elected.
pub(super) fn draw(canvas: &mut Canvas<'_>, group: Option<Group<'_>>, lanes: Span) {
    let frame = canvas.frame;
    let edge = |across| frame.orientation.line_along(frame.edge_to_edge(), across);
    let edges = Shape::lines([edge(lanes.start), edge(lanes.end)], "sep");
    canvas.add(Depth::Grid, Figure::new(vec![edges]).test_id("group"));

    let backdrop = Backdrop {
        frame,
        across: lanes.shrunk(px(2)),
        caption_line: lanes.start + canvas.metrics.raft.before_replicas.half(),
    };
    if let Some(group) = group {
        backdrop.draw_exclusive_ranges(canvas, group);
        if let Some(overlap) = group.change.overlap {
            backdrop.draw_overlap(canvas, overlap);
        }
    } else if !frame.is_in_progress {
        let texts = texts!["Nobody is elected in this run."];
        let along = frame.span(frame.scale.range());
        canvas.extend(Depth::Text, backdrop.caption(&texts, along, Anchor::Start, "halo"));
    }
}

struct Backdrop<'a> {
    frame: &'a Frame,
    /// The extent of the shading across the time axis.
    across: Span,
    /// The position of the captions across the time axis.
    caption_line: Px,
}

impl Backdrop<'_> {
    /// Shades each period in which promises keep anyone but the old leader from being elected.
    fn draw_exclusive_ranges(&self, canvas: &mut Canvas<'_>, group: Group<'_>) {
        let frame = self.frame;
        let leader = group.change.old.replica;
        let name = canvas.info.name(leader);
        for (index, &range) in group.change.exclusive_ranges.iter().enumerate() {
            let Some(area) = frame.area(range, self.across) else { continue };
            canvas.add(Depth::Backdrop, Shape::rect(area, "alone"));
            let has_ended = range.to < canvas.history.end;
            if has_ended && frame.shows(range.to) {
                let wall = frame.line_at(range.to, self.across);
                canvas.add(Depth::Shading, Shape::lines([wall], "wall"));
            }

            let mut outages = canvas.history.outages_of(leader);
            let is_down_at_end =
                outages.any(|outage| outage.range.from < range.to && range.to <= outage.range.to);
            let end = frame.precise_time(range.to);
            let texts = if is_down_at_end {
                texts!["nobody can lead before {end}", "nobody before {end}"]
            } else if !has_ended {
                texts!["nobody but {name} can lead", "only {name}"]
            } else if index == 0 {
                texts!["nobody but {name} can lead before {end}", "only {name} before {end}"]
            } else {
                texts!["again, only {name} can lead until {end}", "only {name} until {end}"]
            };
            let caption = self.caption(&texts, frame.span(range), Anchor::End, "t-ok on-alone");
            add_caption(canvas, caption);
        }
    }

    /// Shades the period in which two leaders would answer reads.
    fn draw_overlap(&self, canvas: &mut Canvas<'_>, overlap: TimeRange) {
        let frame = self.frame;
        let Some(area) = frame.area(overlap, self.across) else { return };
        canvas.add(Depth::Backdrop, Shape::rect(area, "wash"));
        let edges = [overlap.from, overlap.to].map(|at| frame.line_at(at, self.across));
        canvas.add(Depth::Shading, Shape::lines(edges, "wash-edge"));

        let time = describe::duration(overlap.duration());
        let texts = texts!["both would answer: {time}", "both: {time}"];
        let after = Span::new(frame.along(overlap.to), frame.scale.end());
        let caption = self
            .caption(&texts, frame.span(overlap), Anchor::Middle, "on-wash")
            .or_else(|| self.caption(&texts, after, Anchor::Start, "halo"));
        add_caption(canvas, caption);
    }

    /// Returns the first of `texts` that fits into `along`.
    fn caption(
        &self,
        texts: &[String],
        along: Span,
        anchor: Anchor,
        class: &'static str,
    ) -> Option<Label> {
        let room = along.shrunk(size::GAP_M);
        let label = self.frame.fit(texts, room, self.caption_line, anchor, Tone::Strong)?;
        Some(label.with_class(class))
    }
}

/// Draws a caption, if it fit, and keeps labels off it.
fn add_caption(canvas: &mut Canvas<'_>, caption: Option<Label>) {
    if let Some(caption) = caption {
        canvas.placer.block(caption.area());
        canvas.add(Depth::BarText, caption);
    }
}
