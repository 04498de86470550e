//! Limits the size of a drawing. Of a run that is too long to draw, only the beginning is shown.
//!
//! The limit counts the events that get shapes of their own. A long run that consists mostly of
//! renewals, denials or heartbeats is still drawn in full, because those are folded or thinned out.

use leaseline_engine::Run;
use leaseline_engine::sim::id::RecordId;
use leaseline_engine::sim::protocol::{Note, Payload, RaftNote};
use leaseline_engine::sim::time::{Instant, TimeRange};
use leaseline_engine::trace::{Record, RecordKind, describe};

use crate::view::canvas::Canvas;
use crate::view::canvas::fold::{FoldKind, Folds};
use crate::view::geometry::labels::{Label, Tone};
use crate::view::geometry::layout::{Folding, Layout};
use crate::view::geometry::px::{Point, Px, px};
use crate::view::geometry::shape::{Depth, Figure, Shape};

/// The maximum number of events in a drawing. Each becomes up to about five SVG elements. The
/// longest shipped scenario fits with all of its renewals unfolded.
const MAX_EVENTS: usize = 4_000;
/// The number of events before the visible range that count as one. They take time to lay out, but
/// get no shapes.
const SKIPPED_PER_EVENT: usize = 8;
/// The height of a line of the notice.
const LINE_HEIGHT: Px = px(18);
/// The height of the notice below the drawing.
pub(crate) const NOTICE_HEIGHT: Px = px(48);

/// Returns the beginning of `run` if the whole run has too many events for `layout`.
pub(crate) fn beginning(run: &Run, layout: &Layout) -> Option<Run> {
    let from = layout.range.map_or(Instant::ZERO, |range| range.from);
    let mut end = first_excess(run, layout, from)?;
    if run.trace.get(end).at <= from {
        // The visible range is out of reach, so the drawing starts at zero instead.
        end = first_excess(run, layout, Instant::ZERO)?;
    }
    Some(run.cut_short_at(end))
}

/// Returns the part of `range` that the `beginning` of a run covers, or else all of the beginning.
pub(crate) fn clamp(range: TimeRange, beginning: &Run) -> TimeRange {
    let end = beginning.plan.until();
    let from = if range.from < end { range.from } else { Instant::ZERO };
    TimeRange::new(from, range.to.min(end))
}

/// Returns the first record that does not fit into a drawing that starts at `from`.
fn first_excess(run: &Run, layout: &Layout, from: Instant) -> Option<RecordId> {
    if run.trace.records.len() <= MAX_EVENTS {
        return None;
    }

    let is_unfolded = layout.layers.messages && layout.layers.folds == Folding::Nothing;
    let folds = Folds::new(&run.trace, &run.report);
    let is_folded = |sent: &Record| {
        let message = run.report.history.message(sent.number);
        // A response is folded together with its request.
        let request = message.and_then(|message| message.in_reply_to).unwrap_or(sent.number);
        let Some(found) = folds.find(run.trace.get(request)) else { return false };
        // Every write keeps its handles.
        !is_unfolded && found.fold.bracket.result != FoldKind::Written
    };

    // Count in fractions of an event. One that is skipped, because it lies before the visible
    // range, costs 1.
    let budget = MAX_EVENTS * SKIPPED_PER_EVENT;
    let mut cost = 0;
    for record in run.trace.records.iter().filter(|record| !is_routine(record, is_folded)) {
        let is_skipped = record.at < from;
        cost += if is_skipped { 1 } else { SKIPPED_PER_EVENT };
        if cost > budget {
            return Some(record.number);
        }
    }
    None
}

/// Returns whether a record gets no shape of its own. When in doubt, a record is not routine.
fn is_routine(record: &Record, is_folded: impl Fn(&Record) -> bool) -> bool {
    match record.kind {
        RecordKind::Sent { payload: Payload::Raft(_), .. } => true,
        RecordKind::Sent { .. } => is_folded(record),
        // These are part of a message's arrow.
        RecordKind::Delivered { .. } | RecordKind::Lost { .. } => true,
        RecordKind::Note { note, .. } => matches!(
            note,
            Note::Renewed { .. }
                | Note::RenewalConfirmed { .. }
                | Note::Denied { .. }
                | Note::RequestFailed { .. }
                | Note::Raft(RaftNote::Promised { .. } | RaftNote::RoundAcked { .. })
        ),
        _ => false,
    }
}

/// The sentences that tell the reader where the drawing of a longer run ends.
pub(crate) struct Notice {
    pub problem: &'static str,
    /// The sentence that says how much of the run is shown.
    pub extent: String,
}

/// Returns the notice for a drawing that shows only the `beginning` of a run.
pub(crate) fn notice(beginning: &Run) -> Notice {
    let extent = match beginning.report.history.end.since(Instant::ZERO) {
        length if length.micros() == 0 => "Only its first events are shown.".to_owned(),
        length => format!("The drawing stops after {}.", describe::short_duration(length)),
    };
    Notice { problem: "This run is too long to draw.", extent }
}

/// Writes the notice at the bottom of the drawing, so that it is part of every export.
pub(crate) fn draw_notice(canvas: &mut Canvas<'_>, notice: &Notice) {
    let frame = canvas.frame;
    let mut at = Point::new(frame.margin(), frame.size.y - NOTICE_HEIGHT);
    let mut shapes = Vec::new();
    for (text, tone) in [(notice.problem, Tone::Strong), (notice.extent.as_str(), Tone::Plain)] {
        at = at.shifted(Px::ZERO, LINE_HEIGHT);
        let label = Label::truncated(text, at, tone, frame.size.x - at.x);
        canvas.placer.block(label.area());
        shapes.push(Shape::Text(label));
    }
    canvas.add(Depth::Text, Figure::new(shapes).test_id("too-long"));
}
