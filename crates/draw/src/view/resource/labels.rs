//! Labels for the outcomes and values of operations.

use leaseline::sim::protocol::Reason;
use leaseline::trace::history::Operation;

use super::highest_accepted;
use crate::view::{Canvas, Density, Font, Point, Priority, Room, Sign, Site, Tone, px};

/// Labels an operation unless it simply succeeded.
pub(super) fn draw_outcome(canvas: &mut Canvas<'_>, op: &Operation, at: Point) {
    let report = &canvas.run.report;
    if let Some(harm) = report.harm(op.record).filter(|_| op.is_write) {
        let token = op.token.filter(|_| op.stale && canvas.shows_tokens(op.resource));
        let order = token.zip(highest_accepted(canvas.history, op));
        let long = order.map(|(old, new)| format!("{old} after {new}: {}", harm.cost));
        let short = op.timing().unwrap_or("harm");
        let texts = long.into_iter().chain([harm.cost.clone(), short.to_owned()]).collect();
        return canvas.queue_label(Priority::Outcome, Site::Outcome(at), Tone::Outcome, texts);
    }
    // The decision of a fence cannot be explained without tokens.
    if op.stale && !canvas.layout.layers.tokens && canvas.info.compares_tokens(op.resource) {
        return;
    }
    let (tone, texts) = match Sign::from_operation(report, op) {
        Sign::Harmful => (Tone::Outcome, texts!["a stale read", "stale"]),
        Sign::Rejected => {
            let long = match op.reason {
                Some(Reason::StaleToken) => {
                    op.token.map(|token| format!("{token} < {}: rejected", op.highest_before))
                }
                reason => reason.map(|reason| format!("rejected: {}", reason.keyword())),
            };
            (Tone::FenceStrong, long.into_iter().chain(texts!["rejected"]).collect())
        }
        Sign::Deduplicated if canvas.info.has_effects(op.resource) => {
            (Tone::Fence, texts!["skipped"])
        }
        Sign::Deduplicated => {
            (Tone::Strong, texts!["duplicate: not applied again", "deduplicated"])
        }
        _ if let Some(timing) =
            op.timing().filter(|_| op.is_write && canvas.layout.layers.remarks) =>
        {
            (Tone::Strong, texts!["{timing}, but accepted", "{timing}"])
        }
        _ => return,
    };
    canvas.queue_label(Priority::Outcome, Site::Outcome(at), tone, texts);
}

/// Labels the written values. Adjacent writes share a label, because separate labels could not be
/// matched to their signs.
pub(super) fn draw_values(canvas: &mut Canvas<'_>, mut ops: Vec<(Point, &Operation)>) {
    if canvas.layout.density == Density::Min || canvas.metrics.room == Room::Tight {
        return;
    }
    ops.dedup_by(|(_, a), (_, b)| a.client == b.client && a.value == b.value);
    ops.retain(|(_, op)| op.is_write && !op.value.is_empty());
    let quoted =
        |op: &Operation, width| format!("“{}”", Font::LABEL.truncate(&op.value, px(width)));
    let are_adjacent = |(a, first): &(Point, &Operation), (b, second): &(Point, &Operation)| {
        let width = Font::LABEL.width(&quoted(first, 120)) + px(40);
        first.client == second.client && a.y == b.y && b.x - a.x < width
    };
    let mut labeled = Vec::new();
    for series in ops.chunk_by(are_adjacent) {
        let (from, first) = series[0];
        let (to, last) = series[series.len() - 1];
        let values: Vec<_> = series.iter().map(|(_, write)| &write.value).collect();
        let mut texts = match series.len() {
            1 => [220, 120, 70].map(|width| quoted(first, width)).into(),
            _ if labeled.contains(&values) => texts!["same values", "again"],
            n => {
                let separator = if n == 2 { "and" } else { "to" };
                let both =
                    |width| format!("{} {separator} {}", quoted(first, width), quoted(last, width));
                vec![both(160), both(100), format!("{n} writes")]
            }
        };
        texts.dedup();
        labeled.push(values);
        canvas.queue_label(Priority::Remark, Site::Values(from, to), Tone::Plain, texts);
    }
}
