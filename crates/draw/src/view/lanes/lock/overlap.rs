//! The band in which several clients think that they hold the lock.

use super::ProgramTrack;
use crate::view::canvas::Canvas;
use crate::view::canvas::Remark;
use crate::view::geometry::labels::{Anchor, LabelRequest, Placement, Tone};
use crate::view::geometry::px::{Area, Point, Px, Span};
use crate::view::geometry::shape::{Depth, Figure, Shape, Subject};
use crate::view::geometry::size;
use crate::view::lanes::resource::ResourceTrack;
use leaseline::trace::describe;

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
        let outside = (run.report.overlaps.first() == Some(overlap)).then(|| {
            let texts = texts!["{who} think they hold the lock →", "{who} think they hold it →"];
            let placements =
                column(area, area.x - size::GAP_L, Anchor::End).filter(is_clear).collect();
            LabelRequest::new(texts, Tone::Plain, placements, frame.plot()).uncrossed()
        });
        canvas.queue_remark(Remark::Overlap, inside, outside);
    }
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
