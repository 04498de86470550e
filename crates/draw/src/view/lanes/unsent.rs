//! The marks of writes that were never sent.
//!
//! The writes that share a reason get one: the dashed stub of an arrow, where their fate was settled.
//! The mark is gray, because no harm was done.

use leaseline_engine::sim::protocol::{MessageName, RequestKind};
use leaseline_engine::sim::sort::SortCompact as _;
use leaseline_engine::{Fate, MissingWrites};

use crate::view::canvas::{Canvas, Priority};
use crate::view::geometry::labels::{Anchor, LabelRequest, Tone};
use crate::view::geometry::mark::{MarkKind, Moment, Outline};
use crate::view::geometry::px::{Area, Px, px};
use crate::view::geometry::shape::{Depth, Figure, Shape, Subject};
use crate::view::geometry::site::Site;
use crate::view::geometry::size;

/// The distance from the client's line to the center of the mark.
const REACH: Px = px(21);

/// Draws the marks. The lanes must already be there.
pub(crate) fn draw(canvas: &mut Canvas<'_>) {
    let run = canvas.run;
    for writes in run.report.missing_writes.iter().filter(|it| it.fate == Fate::NeverSent) {
        draw_mark(canvas, writes);
    }
    canvas.select_lane(None);
}

fn draw_mark(canvas: &mut Canvas<'_>, writes: &MissingWrites) {
    let frame = canvas.frame;
    let find_lane = |process| canvas.lanes().iter().find(|lane| lane.process == process);
    let Some(lane) = find_lane(writes.client).filter(|_| frame.shows(writes.at)) else { return };

    // The stub points to where the write would have gone, and stays within the client's lane.
    let y_span = lane.area.y_span().shrunk(size::DOT);
    let is_before_target = find_lane(writes.resource).is_none_or(|target| target.line > lane.line);
    let after = (lane.line + REACH).min(y_span.end);
    let before = (lane.line - REACH).max(y_span.start);
    let sides = if is_before_target { [after, before] } else { [before, after] };
    // Next to another write's arrow or token, the mark would seem to describe that write.
    let is_clear = |side: &Px| {
        let area = Area::around(frame.point(writes.at, *side), size::DOT + size::GAP_S);
        canvas.placer.is_free(area) && canvas.placer.crossings(area) == 0
    };
    let center = sides.into_iter().find(is_clear).unwrap_or(sides[0]);
    let tail = frame.point(writes.at, lane.line);
    let test_id = format!("unsent-{}", lane.name);
    let moment = Moment::new(writes.at, writes.record);
    let at = canvas.place_symbol(frame.point(writes.at, center), size::DOT, moment);

    let stub = Shape::lines([(tail, at.toward(tail, size::DOT.get()))], "unsent");
    let info = &canvas.run.plan.run_info;
    let reason = writes.stop.map(|stop| stop.reason(info, writes.client)).unwrap_or_default();
    let title = format!("{}: {reason}", writes.clause(info));
    let name = MessageName::new(writes.client, RequestKind::Write, writes.numbers[0]);
    let figure = Figure::new(vec![stub, Shape::circle(at, size::DOT, "unsent")])
        .subject(Subject::Unsent(at, name));
    canvas.select_lane(Some(writes.client));
    canvas.add(Depth::Marks, figure.test_id(test_id).title(title).record(writes.record));

    let area = Area::around(at, size::DOT);
    let mark = canvas.add_mark(MarkKind::Unsent, Outline::Disc { center: at, radius: size::DOT });
    let texts = match writes.numbers.len() {
        // Between the lines of two clients, the mark could belong to either.
        1 if canvas.info.client_count > 2 => {
            let name = canvas.info.name(writes.client);
            texts!["{name}'s write never sent", "{name}: never sent", "never sent"]
        }
        // The client's write to another resource may be right next to the mark.
        1 if canvas.info.resources().count() > 1 => {
            let name = canvas.info.name(writes.resource);
            texts!["write to {name} never sent", "never sent\nto {name}"]
        }
        1 => texts!["write never sent", "never sent"],
        count => texts!["{count} writes never sent", "{count} never sent", "×{count}"],
    };
    // Before its mark, the label would be among the writes that were sent.
    let mut placements = Site::Beside(area).placements();
    placements.sort_compact_by_key(|placement| placement.anchor != Anchor::Start);
    let within = frame.label_bounds(canvas.lane_span());
    // An arrow across the label would seem to be the write that was never sent.
    let request = LabelRequest::new(texts, Tone::Faint, placements, within).uncrossed();
    canvas.queue(Priority::Fault, request, Some(mark));
}
