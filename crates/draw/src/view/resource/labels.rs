//! Labels for the outcomes and values of operations.
//!
//! These belong to the Detailed view, where each operation is a *sign* on the resource's chart.

use leaseline::sim::protocol::Reason;
use leaseline::trace::history::Operation;

use super::marks::PlacedSign;
use super::{highest_accepted, label_priority, size};
use crate::view::series::MAX_SPACING;
use crate::view::{Canvas, Density, Font, Priority, Px, Room, Sign, Site, Tone, px};

/// Labels the outcomes. In a dense series of like outcomes, only the first gets a label.
pub(super) fn draw_outcomes(canvas: &mut Canvas<'_>, signs: &[PlacedSign<'_>]) {
    let Canvas { run, frame, .. } = *canvas;
    let report = &run.report;
    let kind = |op: &Operation| (Sign::from_operation(report, op), op.is_write, op.timing());
    for (index, sign) in signs.iter().enumerate() {
        let previous = signs[..index].iter().rfind(|other| other.op.client == sign.op.client);
        let repeats = previous.is_some_and(|previous| {
            kind(previous.op) == kind(sign.op)
                && frame.distance(previous.op.decided_at, sign.op.decided_at) < MAX_SPACING
        });
        if !repeats || report.focus.main == Some(sign.op.record) {
            draw_outcome(canvas, sign);
        }
    }
}

/// Labels an operation unless it simply succeeded.
fn draw_outcome(canvas: &mut Canvas<'_>, sign: &PlacedSign<'_>) {
    let PlacedSign { op, at, mark } = *sign;
    let priority = label_priority(canvas, op, Priority::Outcome);
    let report = &canvas.run.report;
    if op.is_write
        && let Some(harm) = report.harm(op.record)
    {
        let texts = harm_texts(canvas, op, &harm.cost);
        return canvas.label_mark(mark, priority, Site::Outcome(at), Tone::Outcome, texts);
    }

    // The decision of a fence cannot be explained without tokens.
    if op.stale && !canvas.layout.layers.tokens && canvas.info.compares_tokens(op.resource) {
        return;
    }
    let (tone, texts) = match Sign::from_operation(report, op) {
        // Harmful writes are handled above.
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
    canvas.label_mark(mark, priority, Site::Outcome(at), tone, texts);
}

/// Returns the alternative labels of a write that did harm, such as "33 after 34: $20 lost".
fn harm_texts(canvas: &Canvas<'_>, write: &Operation, cost: &str) -> Vec<String> {
    let mut texts = Vec::new();
    if write.stale
        && canvas.shows_tokens(write.resource)
        && let Some(token) = write.token
        && let Some(newer) = highest_accepted(canvas.history, write)
    {
        texts.push(format!("{token} after {newer}: {cost}"));
    }
    texts.push(cost.to_owned());
    // The timing is "stale" or "late".
    texts.push(write.timing().unwrap_or("harm").to_owned());
    texts
}

/// Labels the written values. Adjacent writes share a label, because separate labels could not be
/// matched to their signs.
pub(super) fn draw_values(canvas: &mut Canvas<'_>, mut signs: Vec<PlacedSign<'_>>) {
    if canvas.layout.density == Density::Min || canvas.metrics.room == Room::Tight {
        return;
    }
    // A client that repeats a value gets one label for it.
    signs.dedup_by(|a, b| a.op.client == b.op.client && a.op.value == b.op.value);
    signs.retain(|sign| sign.op.is_write && !sign.op.value.is_empty());

    let mut labeled_values = Vec::new();
    for series in signs.chunk_by(are_adjacent) {
        let first = series[0];
        let last = series[series.len() - 1];
        let values: Vec<_> = series.iter().map(|sign| &sign.op.value).collect();
        // Each alternative truncates the values to a smaller width.
        let mut texts = match series.len() {
            1 => [px(220), px(120), px(70)].map(|width| quoted(first.op, width)).into(),
            _ if labeled_values.contains(&values) => texts!["same values", "again"],
            count => {
                let separator = if count == 2 { "and" } else { "to" };
                let both = |width| {
                    format!("{} {separator} {}", quoted(first.op, width), quoted(last.op, width))
                };
                vec![both(px(160)), both(px(100)), format!("{count} writes")]
            }
        };
        texts.dedup();
        labeled_values.push(values);
        canvas.queue_label(Priority::Remark, Site::Values(first.at, last.at), Tone::Plain, texts);
    }
}

/// Returns whether one client wrote two values at one level, without room for a label in between.
fn are_adjacent(first: &PlacedSign<'_>, second: &PlacedSign<'_>) -> bool {
    let needed = Font::LABEL.width(&quoted(first.op, size::QUOTE)) + size::WORD;
    first.op.client == second.op.client
        && first.at.y == second.at.y
        && second.at.x - first.at.x < needed
}

fn quoted(write: &Operation, max_width: Px) -> String {
    format!("“{}”", Font::LABEL.truncate(&write.value, max_width))
}
