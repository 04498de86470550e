//! The time during which a client holds a read that is out of date, and then writes from it.

use leaseline_engine::sim::time::TimeRange;

use super::ProgramTrack;
use crate::view::canvas::{Canvas, Fallback, Priority};
use crate::view::geometry::labels::{Anchor, LabelRequest, Placement, Tone};
use crate::view::geometry::mark::{Mark, MarkKind, Outline};
use crate::view::geometry::metrics::Room;
use crate::view::geometry::px::{Point, Span, px};
use crate::view::geometry::shape::{Depth, Figure, Shape};
use crate::view::geometry::size;

/// Marks the read behind one lost update of a client: the headline's, or else its first.
///
/// The mark runs beside the client's line, from the write that the read missed to the client's own.
pub(super) fn draw(canvas: &mut Canvas<'_>, track: &ProgramTrack, is_above_data: bool) {
    let Canvas { frame, info, layout, options, .. } = *canvas;
    if !layout.layers.remarks || canvas.metrics.room == Room::Tight {
        return;
    }
    // During playback, the read goes out of date before it does harm.
    let report = &options.complete_run.unwrap_or(canvas.run).report;
    let rows = report.table.rows.iter().filter(|row| row.client == track.client);
    let losses = rows.filter_map(|row| Some((row, row.outdated_by?)));
    let is_main = |record| report.focus.main == Some(record);
    let Some((row, other)) = losses.min_by_key(|(row, _)| !is_main(row.record)) else { return };
    // A read that goes out of date while its write is in flight is no longer the client's concern.
    let request = row.sent_record.and_then(|record| report.history.message(record));
    let Some(sent_at) = request.map(|it| it.sent_at.min(frame.until)) else { return };
    if other.at > sent_at {
        return;
    }

    let y = if is_above_data { track.pause.end + px(5) } else { track.pause.start - px(5) };
    let range = TimeRange::new(other.at, sent_at);
    let Some(area) = frame.area(range, Span::around(y, size::GAP_S)) else { return };
    let start = Point::new(area.x, y);
    let end = Point::new(area.right(), y);
    let name = info.name(track.client);
    let title = format!(
        "{name}'s read is out of date from {}, when {}'s write lands",
        frame.time(other.at),
        info.name(other.client)
    );
    let lines = Shape::lines([area.y_span().vertical_at(area.x), (start, end)], "outdated");
    let figure = Figure::new(vec![lines]).test_id(format!("outdated-read-{name}"));
    canvas.select_lane(Some(track.client));
    canvas.add(Depth::Lines, figure.title(title));
    canvas.placer.avoid_line(start, end);

    let label = |texts, placements| {
        LabelRequest::new(texts, Tone::Bad, placements, frame.plot()).uncrossed()
    };
    // The offsets are in pixels, from an end of the mark to the label's first baseline.
    let whole = texts!["{name}'s read is out of date", "outdated read"];
    let below = Placement::near(start, 4, 13, Anchor::Start);
    let above = Placement::near(start, 4, -5, Anchor::Start);
    let mut texts = whole.clone();
    texts.insert(1, format!("{name}'s read is\nout of date"));
    let on_mark = label(texts, if is_above_data { vec![below, above] } else { vec![above, below] });
    let rows = [4, 13, -5].into_iter().flat_map(|dy| {
        [Placement::near(end, 8, dy, Anchor::Start), Placement::near(start, -6, dy, Anchor::End)]
    });
    let mark = Mark { kind: MarkKind::Event, outline: Outline::Line { from: start, to: end } };
    let beside = Fallback { request: label(whole, rows.collect()), mark: Some(mark) };
    let priority = if is_main(row.record) { Priority::Fault } else { Priority::State };
    canvas.queue_either(priority, on_mark, None, Some(beside));
}
