//! The links between replicas: heartbeats, and where a link is cut.

use crate::view::gesture::TimelineItem;
use crate::view::group::Run;
use crate::view::group::paint::Paint;
use crate::view::scene::fault_bar;
use crate::view::{Anchor, FaultBar, Point, Px, Tone};
use leaseline::id::ProcessId;
use leaseline::protocol::{Payload, RaftMessage};
use leaseline::trace::history::Message;

/// Heartbeats nearer than this to each other would be a gray band.
const APART: Px = Px::whole(5);

/// The heartbeats of each leader, as short lines before those who are to hear them. The round that the old
/// leader's lease counts from is thick. Lost ones end halfway.
pub(super) fn heartbeats(run: &Run<'_>, paint: &mut Paint, replicas: &[ProcessId]) {
    let range = paint.scale.range();
    let each = paint.scale.x_from_instant(range.from + run.info.heartbeat) - paint.scale.start();
    let counts = run.change.lease.map(|lease| (lease.leader, lease.range.from));
    for leader in replicas {
        let (mut heard, mut lost, mut counted) = (Vec::new(), Vec::new(), Vec::new());
        let sent = run.report.history.messages.iter().filter(|it| it.from == *leader);
        for beat in sent.filter(|it| is_heartbeat(it) && range.contains(it.sent)) {
            let Some(line) = line(run, paint, replicas, beat) else { continue };
            let has_come = beat.arrival.is_some_and(|it| it.lost.is_none());
            match counts == Some((beat.from, beat.sent)) && has_come {
                true => counted.push(line),
                false if each < APART => {}
                false if has_come => heard.push(line),
                false => lost.push(line),
            }
        }
        let hue = run.look(*leader).hue;
        paint.begin_section();
        paint.lines(heard, &format!("beat h{hue}-line"));
        paint.lines(lost, "beat unheard");
        paint.lines(counted, &format!("beat counted h{hue}-line"));
    }
}

const fn is_heartbeat(message: &Message) -> bool {
    matches!(message.payload, Payload::Raft(RaftMessage::AppendEntries { .. }))
}

/// From its sending to its arrival, in the free room on the sender's side of the receiver.
fn line(
    run: &Run<'_>,
    paint: &Paint,
    replicas: &[ProcessId],
    beat: &Message,
) -> Option<(Point, Point)> {
    let place = |process| replicas.iter().position(|it| *it == process);
    let (from, to) = (place(beat.from)?, place(beat.to)?);
    let (above, below) = run.bands.link_at(if from < to { to } else { to + 1 });
    let (near, far) = if from < to { (above, below) } else { (below, above) };
    let at = Point::new(paint.at(beat.sent), near);
    Some(match beat.arrival.filter(|it| it.lost.is_none()) {
        Some(arrival) => (at, Point::new(paint.at(arrival.at), far)),
        None => (at, Point::new(at.x, Px((near + far).0 / 2))),
    })
}

/// Where the link of a follower to the old leader is cut: a line that can be moved, as other faults can.
pub(super) fn cuts(run: &Run<'_>, paint: &mut Paint, replica: ProcessId, y: Px) -> Vec<FaultBar> {
    let (leader, end) = (run.change.old.replica, run.report.history.end);
    let mut bars: Vec<FaultBar> = Vec::new();
    for fault in &run.report.history.faults {
        let Some(info) = run.run_info.faults.get(usize::from(fault.fault)) else { continue };
        // One fault can be noted by several processes.
        let is_known = bars.iter().any(|bar| bar.item == TimelineItem::Fault(info.place));
        if is_known || !info.cuts.contains(&(leader, replica)) {
            continue;
        }
        let ends = info.length.map_or(end, |length| (info.at + length).min(end));
        let (from, to) = (paint.at(info.at), paint.at(ends));
        if from >= to {
            continue;
        }
        paint.line(Point::new(from, y), Point::new(to, y), "cut");
        bars.push(fault_bar(
            run.run_info.time,
            fault,
            info,
            ends,
            paint.plane.area((from, to), (y, y)),
        ));
        // Where time runs down, there is room for the line alone.
        if !paint.plane.is_down() {
            let text = format!("{} is cut off from {}", run.name(replica), run.name(leader));
            // Above a short line, the text would lie under the line's own end.
            let (gap, width) = (Px::whole(10), Tone::Bad.font().width(&text));
            let inside = to - from >= width + gap + gap;
            let behind = !inside && paint.scale.end() - to >= width + gap;
            let at = Point::new(if behind { to } else { from } + gap, y - Px::whole(4));
            let room = paint.scale.end() - at.x;
            paint.fitting(&[text], at, room, (Tone::Bad, Anchor::Start), "on-alone");
        }
    }
    bars
}
