//! Partitions and other faults, drawn just above the bar of the replica that they affect.

use leaseline::sim::id::ProcessId;
use leaseline::sim::kernel::Hop;
use leaseline::trace::Role;

use super::{ClientRow, Tracks, label_beside};
use crate::view::fault::{self, Fault};
use crate::view::raft::Replica;
use crate::view::{Area, Canvas, Depth, Point, Priority, Px, Shape, Span, Tone, px};

/// The distance from the center of a crash's cross up to its label.
const CRASH_LABEL_RISE: Px = px(11);

/// Draws each fault on the client that it involves, or else above each follower that it cuts off
/// from the old leader, or else above one replica.
pub(super) fn draw(canvas: &mut Canvas<'_>, tracks: &Tracks) {
    // The old leader comes first, unless its lane is hidden.
    let Some(leader) = tracks.replicas.first() else { return };
    let info = canvas.info;
    let name = info.name(leader.process);
    for replica in &tracks.replicas {
        draw_crashes(canvas, replica);
    }

    // The replicas' crashes are already drawn, and a resource draws its own faults.
    let faults = fault::find(canvas, |span, fault| {
        fault.crashed.is_none_or(|process| info.role(process) == Role::Client)
            && !matches!(info.role(span.process), Role::Resource(_))
    });
    for fault in faults {
        let description = vec![fault.info.description.clone()];
        let involved = tracks.clients.iter().find(|row| involves(&fault, row.client));
        if let Some(&ClientRow { client, row }) = involved {
            draw_fault(canvas, &fault, client, row.line, description);
            continue;
        }

        let cuts = &fault.info.cuts;
        let is_cut_off =
            |replica: &&Replica| cuts.contains(&Hop { from: leader.process, to: replica.process });
        let cut_off: Vec<_> = tracks.replicas.iter().filter(is_cut_off).collect();
        for follower in &cut_off {
            draw_above(canvas, &fault, follower, texts!["cut off from {name}", "cut off"]);
        }

        // Any other fault is drawn once, above the replica that recorded it.
        let is_hidden = |process| canvas.options.hidden_lanes.contains(process);
        let cuts_only_hidden_links = !cuts.is_empty()
            && cuts.iter().all(|link| is_hidden(&link.from) || is_hidden(&link.to));
        if cut_off.is_empty() && !cuts_only_hidden_links {
            let replica = tracks.replica(fault.process).unwrap_or(leader);
            draw_above(canvas, &fault, replica, description);
        }
    }
}

/// Marks the start of each gap in a role bar, because a quick restart leaves no visible gap.
fn draw_crashes(canvas: &mut Canvas<'_>, replica: &Replica) {
    const HANDLE_RADIUS: Px = px(8);
    const CROSS_RADIUS: Px = px(5);

    let frame = canvas.frame;
    canvas.select_lane(Some(replica.process));
    for crash in fault::find(canvas, |_, fault| fault.crashed == Some(replica.process)) {
        let cross = Area::around(frame.point(crash.info.at, replica.role_bar.start), HANDLE_RADIUS);
        let restarts = crash.info.duration.is_some();
        let downtime = frame.area(crash.range, replica.role_bar).filter(|_| restarts);
        crash.add_handle(canvas, downtime.unwrap_or(cross));
    }

    let outages = canvas.history.outages_of(replica.process);
    for outage in outages.filter(|outage| frame.shows(outage.range.from)) {
        let at = frame.point(outage.range.from, replica.role_bar.start);
        canvas.add(Depth::Marks, Shape::cross(at, CROSS_RADIUS, "lost"));
        let above_cross = at.shifted(Px::ZERO, Px::ZERO - CRASH_LABEL_RISE);
        label_beside(canvas, Priority::Fault, &[above_cross], Tone::Bad, texts!["crashes"]);
    }
}

/// Returns whether a fault crashes a client, or cuts links of only that client.
fn involves(fault: &Fault<'_>, client: ProcessId) -> bool {
    let cuts = &fault.info.cuts;
    let cuts_only_client = !cuts.is_empty() && cuts.iter().all(|link| link.touches(client));
    fault.info.crashed == Some(client) || cuts_only_client
}

fn draw_above(canvas: &mut Canvas<'_>, fault: &Fault<'_>, replica: &Replica, texts: Vec<String>) {
    const GAP: Px = px(5);

    draw_fault(canvas, fault, replica.process, replica.role_bar.start - GAP, texts);
}

/// Draws a fault as a dashed line at `across` in the lane of a process.
fn draw_fault(
    canvas: &mut Canvas<'_>,
    fault: &Fault<'_>,
    process: ProcessId,
    across: Px,
    texts: Vec<String>,
) {
    const CROSS_RADIUS: Px = px(3);
    const LABEL_RISE: Px = px(8);

    let frame = canvas.frame;
    let start = Point::new(frame.along(fault.range.from), across);
    let area = if fault.info.is_instantaneous {
        frame.shows(fault.range.from).then(|| Area::around(start, CROSS_RADIUS))
    } else {
        frame.area(fault.range, Span::at(across))
    };
    let Some(area) = area else { return };

    canvas.select_lane(Some(process));
    if !fault.info.is_instantaneous {
        canvas.add(Depth::Lines, Shape::lines([frame.line(fault.range, across)], "severed"));
    }
    // The cross borrows the style of a request's line.
    canvas.add(Depth::Lines, Shape::cross(start, CROSS_RADIUS, "asks"));
    fault.add_handle(canvas, area);

    // The label goes above the line, at its start or else further along.
    let sites = [0.0, 0.3, 0.6]
        .map(|fraction| Point::new(area.x.lerp(area.right(), fraction), across - LABEL_RISE));
    label_beside(canvas, Priority::Fault, &sites, Tone::Faint, texts);
}
