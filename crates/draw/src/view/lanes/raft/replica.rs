//! What interrupts a replica's role: pauses, crashes and leader transfers.

use leaseline_engine::sim::time::TimeRange;
use leaseline_engine::trace::history::RoleSpan;

use super::{Group, Replica};
use crate::view::canvas::{Canvas, Priority};
use crate::view::geometry::labels::{Anchor, Tone};
use crate::view::geometry::px::{Area, Px};
use crate::view::geometry::shape::{Depth, Shape};
use crate::view::geometry::site::Site;
use crate::view::geometry::size;
use crate::view::interaction::gesture::TimelineItem;
use crate::view::lanes::pause;
use crate::view::scene::Handle;

/// Draws a replica's crashes, and its pauses as blocks that exceed the role bar by `overhang`.
pub(super) fn draw_interruptions(canvas: &mut Canvas<'_>, replica: &Replica, overhang: Px) {
    let Replica { process, role_bar: bar, .. } = *replica;
    let name = canvas.info.name(process);
    pause::draw(canvas, process, bar.grown(overhang));

    for outage in canvas.history.outages_of(process) {
        let texts = texts!["{name} is down", "down"];
        // The text starts after the crash's cross.
        let room = canvas.frame.span(outage.range).inset(size::SIGN + size::GAP_M, size::GAP_L);
        if let Some(label) = canvas.frame.fit(&texts, room, bar.center(), Anchor::Start, Tone::Bad)
        {
            canvas.placer.block(label.area());
            canvas.add(Depth::BarText, label.with_class("halo"));
        }
    }
}

/// Marks a replica's leader transfers on its role bar.
pub(super) fn draw_transfers(canvas: &mut Canvas<'_>, group: Group<'_>, replica: &Replica) {
    let bar = replica.role_bar;
    let frame = canvas.frame;
    let name = canvas.info.name(replica.process);
    let transfers = group.history.transfers.iter().filter(|transfer| frame.shows(transfer.at));
    for transfer in transfers.filter(|transfer| transfer.leader == replica.process) {
        let at = transfer.at;
        let target = canvas.info.name(transfer.to);
        let (top, bottom) = frame.line_at(at, bar);
        canvas.add(Depth::Lines, Shape::lines([(top, bottom)], "hands-over"));

        let texts = texts!["{name} hands over to {target}", "to {target}"];
        let site = Site::Around(Area::around(top, Px::ZERO));
        canvas.queue_label(Priority::Fault, site, Tone::Strong, texts);

        // A scenario has at most one transfer per replica.
        if let Some(index) = group.info.transfers.iter().position(|from| *from == replica.process) {
            let description = format!("{name} transfers leadership to {target}");
            canvas.add_handle(Handle {
                ring: None,
                sends: None,
                grip: None,
                item: TimelineItem::Transfer(index),
                area: Area::between(top, bottom),
                range: TimeRange::new(at, at),
                duration: None,
                record: Some(transfer.record),
                test_id: format!("transfer-{}", index + 1),
                title: format!("{description} at {}. Drag it to another time", frame.time(at)),
                name: Some(description),
            });
        }
    }
}

/// Ends `range` at a leader transfer during `role`, whose label takes the rest of the bar.
pub(super) fn before_transfer(group: Group<'_>, role: &RoleSpan, range: TimeRange) -> TimeRange {
    let transfers = group.history.transfers.iter();
    let end = transfers
        .filter(|transfer| transfer.leader == role.replica && role.range.contains(transfer.at))
        .fold(range.to, |end, transfer| end.min(transfer.at));
    TimeRange::new(range.from, end.max(range.from))
}

/// Returns the first part of `range` that no pause covers.
pub(super) fn unpaused_range(
    canvas: &Canvas<'_>,
    replica: &Replica,
    mut range: TimeRange,
) -> TimeRange {
    for pause in canvas.history.pauses_of(replica.process).map(|pause| pause.range) {
        if pause.from <= range.from {
            range.from = range.from.max(pause.to);
        } else {
            range.to = range.to.min(pause.from);
        }
    }
    range
}
