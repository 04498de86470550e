//! The band in which several clients think that they hold the lock.

use super::ProgramTrack;
use crate::view::canvas::{Canvas, Fallback, Remark};
use crate::view::geometry::frame::Frame;
use crate::view::geometry::labels::{Anchor, LabelRequest, Placement, Tone};
use crate::view::geometry::mark::{Mark, MarkKind, Outline};
use crate::view::geometry::px::{Area, Point, Px, Span};
use crate::view::geometry::shape::{Depth, Figure, Shape, Subject};
use crate::view::geometry::site::Site;
use crate::view::geometry::size;
use crate::view::lanes::resource::ResourceTrack;
use leaseline_engine::trace::describe;

/// Shades each overlap between the lines of its clients.
pub(super) fn draw(
    canvas: &mut Canvas<'_>,
    programs: &[ProgramTrack],
    resources: &[ResourceTrack],
) {
    let Canvas { run, frame, info, .. } = *canvas;
    // On a resource's lane, the label would seem to describe the fence.
    let is_clear = |placement: &Placement| {
        let y = placement.at.y;
        resources.iter().all(|track| y <= track.lane.start || track.lane.end < y)
    };
    for overlap in &run.report.overlaps {
        let tracks = programs.iter().filter(|track| overlap.clients.contains(&track.client));
        let lines = tracks.map(|track| Span::at(track.line)).reduce(Span::union);
        let Some(lines) = lines.filter(|lines| !lines.is_empty()) else { continue };
        let Some(area) = frame.area(overlap.range, lines) else { continue };

        let names: Vec<_> = overlap.clients.iter().map(|client| info.name(*client)).collect();
        let names = describe::list(&names);
        // Three clients need not all have believed it at the same time.
        let is_pair = overlap.clients.len() == 2;
        let subject =
            if is_pair { format!("{names} each") } else { format!("at least two of {names}") };
        let from = frame.time(overlap.range.from);
        let to = frame.time(overlap.range.to);
        let figure = Figure::new(vec![Shape::rect(area, "wash")])
            .subject(Subject::Overlap(area))
            .test_id("overlap")
            .title(format!("From {from} to {to}, {subject} think that they hold the lock"));
        canvas.add(Depth::Backdrop, figure);
        canvas.register_shading(area, "on-wash");

        let who = match info.client_count {
            2 => "both",
            _ if is_pair => &names,
            _ => "at least two",
        };
        let mut texts = texts![
            "{who} think they\nhold the lock",
            "{who} think\nthey hold\nthe lock",
            "{who}\nthink they\nhold it"
        ];

        // The length of an overlap that outlasts the run is unknown.
        if overlap.range.to < frame.until {
            let time = describe::short_duration(overlap.range.duration());
            texts.insert(0, format!("{who} think they hold\nthe lock, for {time}"));
        }
        let placements = placements(area).filter(is_clear).collect();
        let inside = LabelRequest::new(texts, Tone::Strong, placements, area).uncrossed();

        // If there is no room in the first band, its label points at it.
        let mut fallbacks = Vec::new();
        if run.report.overlaps.first() == Some(overlap) {
            let beside = |texts, x, anchor| {
                let placements = column(area, x, anchor).filter(is_clear).collect();
                let between_lines = Area::from_spans(frame.plot().x_span(), lines);
                let request = LabelRequest::new(texts, Tone::Plain, placements, between_lines);
                Fallback { request: request.uncrossed(), mark: None }
            };
            let before = texts![
                "{who} think they hold the lock →",
                "{who} think they hold it →",
                "{who} think they\nhold the lock →"
            ];
            let after = texts![
                "← {who} think they hold the lock",
                "← {who} think they hold it",
                "← {who} think they\nhold the lock"
            ];
            fallbacks.push(beside(before, area.x - size::GAP_L, Anchor::End));
            fallbacks.push(beside(after, area.right() + size::GAP_L, Anchor::Start));
            fallbacks.push(below(frame, area, who));
            fallbacks.push(callout(frame, area, who));
        }
        canvas.queue_remark(Remark::Overlap, inside, fallbacks);
    }
}

/// Returns a label that points up at the band from below its last client's line.
fn below(frame: &Frame, band: Area, who: &str) -> Fallback {
    let texts = texts!["↑ {who} think they hold the lock", "↑ {who} think they\nhold the lock"];
    let corner = Point::new(band.right(), band.bottom());
    let placements = vec![Placement::near(corner, -7, 19, Anchor::Start)];
    let request = LabelRequest::new(texts, Tone::Plain, placements, frame.plot());
    Fallback { request: request.uncrossed(), mark: None }
}

/// Returns a label that may stand anywhere, with a line that leads into the band.
fn callout(frame: &Frame, band: Area, who: &str) -> Fallback {
    let texts = texts!["{who} think they hold the lock", "{who} think they\nhold the lock"];
    let request = LabelRequest::new(texts, Tone::Plain, Site::Callout.placements(), frame.plot());
    // Nearer to the client's line, the leader would seem to point at that.
    let center = Point::new(band.middle().x, (band.y + size::ROW).min(band.middle().y));
    let outline = Outline::Disc { center, radius: size::GAP_XS };
    Fallback { request, mark: Some(Mark { kind: MarkKind::Event, outline }) }
}

/// Returns positions in the band: first down its middle, then along its sides.
fn placements(band: Area) -> impl Iterator<Item = Placement> {
    column(band, band.middle().x, Anchor::Middle)
        .chain(column(band, band.x + size::GAP_M, Anchor::Start))
        .chain(column(band, band.right() - size::GAP_M, Anchor::End))
}

/// Returns positions at `x`, from the top of the band to its bottom.
fn column(band: Area, x: Px, anchor: Anchor) -> impl Iterator<Item = Placement> {
    // The row right below a pause is the last resort.
    let baselines = (42..band.h.whole_pixels()).step_by(12).chain([28]);
    baselines.map(move |dy| Placement::near(Point::new(x, band.y), 0, dy, anchor))
}
