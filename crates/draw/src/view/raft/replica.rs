//! A replica's lane: its clock, roles, pauses and crashes.

use leaseline::sim::protocol::ReplicaRole;
use leaseline::sim::time::TimeRange;
use leaseline::trace::describe;
use leaseline::trace::history::RoleSpan;

use super::{Group, Replica};
use crate::view::gesture::TimelineItem;
use crate::view::{
    Anchor, Area, Canvas, Depth, Handle, Heading, Priority, Px, Shape, Site, Tone, center, fault,
    pause, px,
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
        baseline: center(bar) - px(1),
        indent: bar.0 - replica.lane.0 - px(14),
        names: vec![name.to_owned()],
        appearance: Some(replica.appearance()),
        notes: vec![long],
        short_note: Some(short),
        is_warning: exceeds_allowance,
        ..Heading::default()
    };
    canvas.begin_lane(process, name, center(bar), heading, name.to_owned());
    draw_interruptions(canvas, replica, px(canvas.metrics.raft.gaps[1] - 1));
}

/// Draws a replica's crashes, and its pauses as blocks that exceed the role bar by `overhang`.
pub(super) fn draw_interruptions(canvas: &mut Canvas<'_>, replica: &Replica, overhang: Px) {
    let Replica { process, role_bar: bar, .. } = *replica;
    let frame = canvas.frame;
    let name = canvas.info.name(process);
    pause::draw(canvas, process, (bar.0 - overhang, bar.1 + overhang));
    for crash in fault::find(canvas, |span, info| {
        span.process == process && info.cuts.is_empty() && frame.shows(info.at)
    }) {
        let (from, to) = frame.line_at(crash.info.at, bar);
        crash.add_handle(canvas, Area::between(from, to));
    }
    for outage in canvas.history.outages_of(process) {
        let texts = texts!["{name} is down", "down"];
        canvas.draw_bar_text(&texts, outage.range, bar, Tone::Bad, "halo");
    }
}

/// Draws the bar of a replica's roles, and its leader transfers.
pub(super) fn draw_roles(canvas: &mut Canvas<'_>, group: Group<'_>, replica: &Replica) {
    let bar = replica.role_bar;
    let appearance = replica.appearance();
    let mut remaining = group.roles(replica.process);
    while let Some(span) = remaining.next() {
        let unpaused_range = unpaused_range(canvas, replica, span.range);
        let term = span.term;
        match span.role {
            ReplicaRole::Leader => draw_leader_bar(canvas, group, replica, span),
            ReplicaRole::Candidate => {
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
                canvas.draw_bar_text(&texts, unpaused_range, bar, Tone::Holder(appearance.hue), "");
            }
            ReplicaRole::Follower => {
                let texts = texts!["Follower, term {term}", "term {term}"];
                canvas.draw_bar(span.range, bar, "follower");
                canvas.draw_bar_text(&texts, unpaused_range, bar, Tone::Faint, "");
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
        let line = frame.line_at(at, bar);
        canvas.add(Depth::Lines, Shape::lines([line], "hands-over"));
        let end = group
            .roles(replica.process)
            .find(|span| span.range.contains(at))
            .map_or(at, |span| span.range.to);
        if canvas.is_simple() {
            let texts = texts!["{name} hands over to {target}", "to {target}"];
            let site = Site::Around(Area::around(line.0, Px::ZERO));
            canvas.queue_label(Priority::Fault, site, Tone::Strong, texts);
        } else {
            let range = unpaused_range(canvas, replica, TimeRange::new(at, end));
            let texts = texts!["transfers to {target}", "to {target}"];
            canvas.draw_bar_text(&texts, range, bar, Tone::Name, appearance.on_solid());
        }
        // A scenario has at most one transfer per replica.
        if let Some(index) = group.info.transfers.iter().position(|from| *from == replica.process) {
            let name = format!("{name} transfers leadership to {target}");
            canvas.add_handle(Handle {
                ring: None,
                stem: None,
                item: TimelineItem::Transfer(index),
                area: Area::between(line.0, line.1),
                range: TimeRange::new(at, at),
                duration: None,
                record: Some(transfer.record),
                test_id: format!("transfer-{}", index + 1),
                title: format!("{name} at {}. Drag it to another time", frame.time(at)),
                name: Some(name),
            });
        }
    }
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

fn draw_leader_bar(canvas: &mut Canvas<'_>, group: Group<'_>, replica: &Replica, span: &RoleSpan) {
    let frame = canvas.frame;
    let bar = replica.role_bar;
    let appearance = replica.appearance();
    let term = span.term;
    canvas.draw_bar(span.range, bar, appearance.solid());
    let (start, mut end) = frame.span(unpaused_range(canvas, replica, span.range));
    // The color fades once the leader stops relying on its lease.
    if let Some(until) = group.change.relied_until
        && group.change.old.record == span.record
    {
        let rest = TimeRange::new(until, span.range.to);
        let texts = texts!["still leader, must ask a majority first", "must ask first"];
        canvas.draw_bar(rest, bar, "paper");
        canvas.draw_bar(rest, bar, appearance.tint());
        canvas.draw_bar_text(
            &texts,
            unpaused_range(canvas, replica, rest),
            bar,
            Tone::Holder(appearance.hue),
            "",
        );
        end = end.min(frame.along(until));
    }
    if end - start > px(24) {
        let at = frame.orientation.point(start + px(14), center(bar));
        canvas.add(Depth::BarText, Shape::Badge { at, appearance, class: appearance.on_solid() });
    }
    let texts = texts!["Leader, term {term}", "term {term}"];
    let along = (start + px(25), end - px(9));
    let label = frame.fit(&texts, along, center(bar), Anchor::Start, Tone::Name);
    canvas.extend(Depth::BarText, label.map(|label| label.with_class(appearance.on_solid())));
}
