//! Heartbeats and partitions between replicas.

use leaseline::sim::id::ProcessId;
use leaseline::sim::protocol::{Payload, RaftMessage};

use super::{Group, Replica};
use crate::view::{Anchor, Canvas, Depth, Font, Px, Shape, Tone, center, fault, px};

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
    let visible = canvas.frame.scale.range();
    let spacing = frame.along(visible.from + group.info.heartbeat) - frame.scale.start();
    let lease_start = group.change.lease.map(|lease| (lease.leader, lease.range.from));
    let mut delivered = Vec::new();
    let mut lost = Vec::new();
    let mut lease_round = Vec::new();
    let sent = canvas.history.messages.iter().filter(|message| message.from == sender.process);
    for message in sent.filter(|message| visible.contains(message.sent_at)) {
        let Payload::Raft(RaftMessage::AppendEntries { .. }) = message.payload else { continue };
        let Some(to) = replicas.iter().position(|to| to.process == message.to) else { continue };
        let link = match replicas.get(to + 1) {
            Some(next) if next.lane <= sender.lane => (next.link.1, next.link.0),
            _ => replicas[to].link,
        };
        let arrival = message.arrival.filter(|arrival| arrival.loss.is_none());
        let (lines, end, across) = match arrival {
            Some(arrival) if lease_start == Some((message.from, message.sent_at)) => {
                (&mut lease_round, arrival.at, link.1)
            }
            _ if spacing < MIN_SPACING => continue,
            Some(arrival) => (&mut delivered, arrival.at, link.1),
            None => (&mut lost, message.sent_at, center(link)),
        };
        lines
            .push((frame.point(message.sent_at, link.0), frame.point(end.min(visible.to), across)));
    }
    let stroke = sender.appearance().stroke();
    canvas.add(Depth::BackLines, Shape::lines(delivered, stroke.with("beat")));
    canvas.add(Depth::BackLines, Shape::lines(lost, "beat unheard"));
    canvas.add(Depth::BackLines, Shape::lines(lease_round, stroke.with("beat counted")));
}

/// Draws the partitions between the leader and a follower as draggable lines.
pub(super) fn draw_partitions(canvas: &mut Canvas<'_>, leader: ProcessId, follower: &Replica) {
    let frame = canvas.frame;
    let link = follower.link;
    let across = (link.1 - px(8)).max(center(link));
    for fault in fault::find(canvas, |_, info| info.cuts.contains(&(leader, follower.process))) {
        let Some(area) = frame.area(fault.range, (across, across)) else { continue };
        canvas.add(Depth::Lines, Shape::lines([frame.line(fault.range, across)], "cut"));
        fault.add_handle(canvas, area);
        if across - link.0 < Font::LABEL.size {
            continue;
        }
        let [follower, leader] = [follower.process, leader].map(|id| canvas.info.name(id));
        let texts = texts!["{follower} is cut off from {leader}"];
        // If the line is too short, move the text past its end, where the handle cannot cover it.
        let (from, to) = frame.span(fault.range);
        let end = frame.scale.end();
        let label =
            [(from, to - px(10)), (to, end), (from, end)].into_iter().find_map(|(from, to)| {
                frame.fit(&texts, (from + px(10), to), across - px(8), Anchor::Start, Tone::Bad)
            });
        canvas.extend(Depth::BarText, label.map(|label| label.with_class("on-alone")));
    }
}
