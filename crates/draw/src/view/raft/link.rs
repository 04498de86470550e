//! Heartbeats, which are drawn in the gap between two neighboring replicas, [`Replica::link`].

use leaseline::sim::id::ProcessId;
use leaseline::sim::protocol::{Payload, RaftMessage};
use leaseline::sim::time::Instant;

use super::{Group, Replica};
use crate::view::{Canvas, Depth, Frame, Px, Shape, Span, px};

/// Heartbeats that are closer than this would merge into a gray band.
pub(super) const MIN_SPACING: Px = px(5);

/// Draws a replica's heartbeats as short lines next to their recipients. The round that starts the
/// lease is thick, and lost heartbeats end halfway.
pub(super) fn draw_heartbeats(
    canvas: &mut Canvas<'_>,
    group: Group<'_>,
    sender: &Replica,
    replicas: &[Replica],
) {
    let frame = canvas.frame;
    let visible = frame.scale.range();
    let is_too_dense = are_heartbeats_too_dense(frame, group);
    let starts_lease = |sent_at| {
        let lease = group.change.lease;
        lease.is_some_and(|lease| lease.leader == sender.process && lease.range.from == sent_at)
    };

    let mut delivered = Vec::new();
    let mut lost = Vec::new();
    let mut lease_round = Vec::new();
    let sent = canvas.history.messages.iter().filter(|message| message.from == sender.process);
    for message in sent.filter(|message| visible.contains(message.sent_at)) {
        let Payload::Raft(RaftMessage::AppendEntries { .. }) = message.payload else { continue };
        let Some(link) = link_to(message.to, sender, replicas) else { continue };
        let tail = frame.point(message.sent_at, link.start);
        let head = |at: Instant| frame.point(at.min(visible.to), link.end);
        match message.arrival.filter(|arrival| arrival.loss.is_none()) {
            Some(arrival) if starts_lease(message.sent_at) => {
                lease_round.push((tail, head(arrival.at)));
            }
            // The round that starts the lease is drawn even if the others are too dense.
            _ if is_too_dense => {}
            Some(arrival) => delivered.push((tail, head(arrival.at))),
            None => lost.push((tail, frame.point(message.sent_at, link.center()))),
        }
    }

    let stroke = sender.appearance().stroke();
    canvas.add(Depth::BackLines, Shape::lines(delivered, stroke.with("beat")));
    canvas.add(Depth::BackLines, Shape::lines(lost, "beat unheard"));
    canvas.add(Depth::BackLines, Shape::lines(lease_round, stroke.with("beat counted")));
}

/// Returns whether consecutive rounds of heartbeats are less than [`MIN_SPACING`] apart.
pub(super) fn are_heartbeats_too_dense(frame: &Frame, group: Group<'_>) -> bool {
    let second_round = frame.scale.range().from + group.info.heartbeat;
    frame.along(second_round) - frame.scale.start() < MIN_SPACING
}

/// Returns the gap next to a recipient on the side of the sender, directed toward the recipient.
fn link_to(recipient: ProcessId, sender: &Replica, replicas: &[Replica]) -> Option<Span> {
    let index = replicas.iter().position(|replica| replica.process == recipient)?;
    Some(match replicas.get(index + 1) {
        // The sender comes after the recipient, so the heartbeat crosses the next gap backward.
        Some(next) if next.lane.start <= sender.lane.start => next.link.reversed(),
        _ => replicas[index].link,
    })
}
