//! A replica's lane: its clock, roles, pauses and crashes.
//!
//! The *role bar* shows whether the replica leads, follows or asks for votes. A crash leaves a gap
//! in it.

use leaseline::sim::protocol::ReplicaRole;
use leaseline::sim::time::TimeRange;
use leaseline::trace::describe;
use leaseline::trace::history::RoleSpan;

use super::{Group, Replica};
use crate::view::gesture::TimelineItem;
use crate::view::{
    Anchor, Area, Canvas, Depth, Handle, Heading, Priority, Px, Shape, Site, Tone, pause, px, size,
};

/// Begins a replica's lane. If `exceeds_allowance` is true, the clock rate is highlighted as
/// unsafe.
pub(super) fn begin_lane(canvas: &mut Canvas<'_>, replica: &Replica, exceeds_allowance: bool) {
    let Replica { process, role_bar: bar, .. } = *replica;
    let name = canvas.info.name(process);
    let drift = describe::percent(replica.rate_ppm.unsigned_abs());
    let (long, short) = match replica.rate_ppm {
        ..0 => (format!("clock {drift}% slow"), format!("−{drift}%")),
        0 => ("clock exact".to_owned(), "exact".to_owned()),
        1.. => (format!("clock {drift}% fast"), format!("+{drift}%")),
    };
    let heading = Heading {
        lane: replica.lane,
        baseline: bar.center() - px(1),
        // In a vertical layout, the name lines up with the role bar and the badge precedes both.
        indent: bar.start - replica.lane.start - size::BADGE_OFFSET,
        names: vec![name.to_owned()],
        appearance: Some(replica.appearance()),
        notes: vec![long],
        short_note: Some(short),
        is_warning: exceeds_allowance,
        ..Heading::default()
    };
    canvas.begin_lane(process, name, bar.center(), heading, name.to_owned());

    // A pause stops just short of the promise next to the role bar.
    draw_interruptions(canvas, replica, canvas.metrics.raft.promise_gap - px(1));
}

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

/// Draws the bar of a replica's roles, and its leader transfers.
pub(super) fn draw_roles(canvas: &mut Canvas<'_>, group: Group<'_>, replica: &Replica) {
    let bar = replica.role_bar;
    let appearance = replica.appearance();
    let mut remaining = group.roles(replica.process);
    while let Some(span) = remaining.next() {
        let text_range = unpaused_range(canvas, replica, span.range);
        let term = span.term;
        match span.role {
            ReplicaRole::Leader => draw_leader_bar(canvas, group, replica, span),
            ReplicaRole::Candidate => {
                // A candidacy is won if it turns directly into leadership.
                let mut adjacent =
                    remaining.clone().take_while(|next| next.range.from == span.range.to);
                let wins = adjacent.any(|next| next.role == ReplicaRole::Leader);
                let texts = if wins {
                    texts!["asks for votes"]
                } else {
                    texts![
                        "asks for votes, but gets no majority",
                        "gets no majority",
                        "no majority"
                    ]
                };
                canvas.draw_bar(span.range, bar, appearance.tint());
                canvas.draw_bar_text(&texts, text_range, bar, Tone::Holder(appearance.hue), "");
            }
            ReplicaRole::Follower => {
                let texts = texts!["Follower, term {term}", "term {term}"];
                canvas.draw_bar(span.range, bar, "follower");
                canvas.draw_bar_text(&texts, text_range, bar, Tone::Faint, "");
            }
        }
    }
    draw_transfers(canvas, group, replica);
}

/// Marks a replica's leader transfers on its role bar.
pub(super) fn draw_transfers(canvas: &mut Canvas<'_>, group: Group<'_>, replica: &Replica) {
    let bar = replica.role_bar;
    let appearance = replica.appearance();
    let frame = canvas.frame;
    let name = canvas.info.name(replica.process);
    let transfers = group.history.transfers.iter().filter(|transfer| frame.shows(transfer.at));
    for transfer in transfers.filter(|transfer| transfer.leader == replica.process) {
        let at = transfer.at;
        let target = canvas.info.name(transfer.to);
        let (top, bottom) = frame.line_at(at, bar);
        canvas.add(Depth::Lines, Shape::lines([(top, bottom)], "hands-over"));

        if canvas.is_simple() {
            let texts = texts!["{name} hands over to {target}", "to {target}"];
            let site = Site::Around(Area::around(top, Px::ZERO));
            canvas.queue_label(Priority::Fault, site, Tone::Strong, texts);
        } else {
            // The label takes the rest of the role's bar.
            let role = group.roles(replica.process).find(|span| span.range.contains(at));
            let role_end = role.map_or(at, |span| span.range.to);
            let range = unpaused_range(canvas, replica, TimeRange::new(at, role_end));
            let texts = texts!["transfers to {target}", "to {target}"];
            canvas.draw_bar_text(&texts, range, bar, Tone::Name, appearance.on_solid());
        }

        // A scenario has at most one transfer per replica.
        if let Some(index) = group.info.transfers.iter().position(|from| *from == replica.process) {
            let description = format!("{name} transfers leadership to {target}");
            canvas.add_handle(Handle {
                ring: None,
                stem: None,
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

/// Draws one period of leadership, with the replica's badge and term.
fn draw_leader_bar(canvas: &mut Canvas<'_>, group: Group<'_>, replica: &Replica, span: &RoleSpan) {
    let frame = canvas.frame;
    let bar = replica.role_bar;
    let appearance = replica.appearance();
    canvas.draw_bar(span.range, bar, appearance.solid());
    let mut solid_part = frame.span(unpaused_range(canvas, replica, span.range));

    // The color fades once the leader stops relying on its lease.
    if let Some(until) = group.change.relied_until
        && group.change.old.record == span.record
    {
        let rest = TimeRange::new(until, span.range.to);
        // Erase the solid color before tinting.
        canvas.draw_bar(rest, bar, "paper");
        canvas.draw_bar(rest, bar, appearance.tint());
        let texts = texts!["still leader, must ask a majority first", "must ask first"];
        let text_range = unpaused_range(canvas, replica, before_transfer(group, span, rest));
        canvas.draw_bar_text(&texts, text_range, bar, Tone::Holder(appearance.hue), "");
        solid_part.end = solid_part.end.min(frame.along(until));
    }

    if solid_part.length() > size::MIN_LABELED {
        let at = frame.orientation.point(solid_part.start + size::BADGE_OFFSET, bar.center());
        canvas.add(Depth::BarText, Shape::Badge { at, appearance, class: appearance.on_solid() });
    }
    let term = span.term;
    let texts = texts!["Leader, term {term}", "term {term}"];
    let room = solid_part.inset(size::AFTER_BADGE, size::GAP_L);
    let label = frame.fit(&texts, room, bar.center(), Anchor::Start, Tone::Name);
    canvas.extend(Depth::BarText, label.map(|label| label.with_class(appearance.on_solid())));
}
