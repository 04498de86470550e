//! The leader's lease and its followers' promises, each measured by its owner's clock.
//!
//! A follower that gets a heartbeat *promises* not to vote for anyone else for an election timeout.
//! A majority of those promises backs the leader's lease. Only the last lease and promises before
//! the change of leader are drawn in full; the earlier ones merge into pale bars.

use leaseline::sim::id::ProcessId;
use leaseline::sim::protocol::ReadMode;
use leaseline::sim::time::{Duration, Instant, TimeRange};
use leaseline::trace::describe::{duration, list};
use leaseline::trace::history::{LeaseSpan, Promise};

use super::{Tracks, arrow, draw_bar, label_beside};
use crate::view::canvas::BAR_TEXT_INDENT;
use crate::view::control::Target;
use crate::view::raft::lease::{has_full_duration, misuse_range, true_duration};
use crate::view::raft::{Group, Replica};
use crate::view::{
    Anchor, Canvas, Depth, Point, Priority, Px, Shape, Span, Tone, clock, motion, px, size,
};

/// The number of equal parts into which ticks divide a promise.
const RULER_PARTS: u64 = 10;

/// Draws the row below a replica's role bar, if the replica has such a row.
pub(super) fn draw(canvas: &mut Canvas<'_>, group: Group<'_>, replica: &Replica) {
    if replica.lease_bar.is_empty() {
        return;
    }
    // A clock that drifts is named in the column of headings.
    if replica.rate_ppm != 0 {
        let frame = canvas.frame;
        let texts = clock::rate_texts(replica.rate_ppm);
        let gutter = frame.gutter().inset(Px::ZERO, px(4));
        let label =
            frame.fit(&texts, gutter, replica.lease_bar.center(), Anchor::Start, Tone::Strong);
        canvas.extend(Depth::Text, label);
    }

    if replica.process != group.change.old.replica {
        return draw_promise(canvas, group, replica);
    }

    // A leader without a lease gets an outline that says how it serves reads instead.
    let texts = match group.info.reads {
        ReadMode::Lease => return draw_lease(canvas, group, replica),
        ReadMode::ReadIndex | ReadMode::Log => {
            texts!["no lease: asks a majority before each answer", "asks a majority first"]
        }
        ReadMode::LeaseWithoutClock => {
            texts!["answers alone for as long as it thinks it leads", "answers alone"]
        }
        ReadMode::Local => texts!["no lease: answers from its own copy", "answers alone"],
    };
    draw_bar(canvas, group.change.old.range, replica.lease_bar, "doubt");
    draw_caption(canvas, replica, group.change.old.range, &texts);
}

/// Draws the old leader's leases, with the knob for the drift allowance at the end.
fn draw_lease(canvas: &mut Canvas<'_>, group: Group<'_>, leader: &Replica) {
    let Some(lease) = group.change.lease else { return };
    let range = lease.range;
    let across = leader.lease_bar;
    let name = canvas.info.name(leader.process);

    let leases_of_term = group.history.leases.iter().filter(|other| {
        other.leader == leader.process && group.change.old.range.contains(other.range.from)
    });
    let texts = texts!["{name}'s lease, renewed by each heartbeat", "{name}'s lease"];
    draw_renewals(canvas, leader, leases_of_term.map(|lease| lease.range), range, &texts);

    motion::draw_countdown(canvas, range.to, across, leader.appearance());
    draw_bar(canvas, range, across, leader.appearance().tint());
    let texts = lease_texts(canvas, group, leader, lease);
    draw_caption(canvas, leader, range, &texts);

    if let Some(misuse) = misuse_range(group, range) {
        draw_overrun(canvas, leader, TimeRange::new(range.to, misuse.to));
    }
    if has_full_duration(leader, range, group.info.lease) {
        canvas.set_rate_rail(Target::Allowance, leader.process, range, across);
    }
}

/// Returns the alternative captions of a lease, which name the majority behind it.
fn lease_texts(
    canvas: &Canvas<'_>,
    group: Group<'_>,
    leader: &Replica,
    lease: LeaseSpan,
) -> Vec<String> {
    let name = canvas.info.name(leader.process);
    let is_backer = |node: &ProcessId| {
        *node == leader.process || acknowledged_at(group, lease, *node).is_some()
    };
    let backers: Vec<_> = canvas.info.nodes().filter(is_backer).collect();
    // A name without a lane would puzzle the reader.
    if backers.iter().any(|node| canvas.options.hidden_lanes.contains(node)) {
        return texts!["{name}'s lease, backed by a majority", "{name}'s lease"];
    }

    let names: Vec<_> = backers.iter().map(|node| canvas.info.name(*node)).collect();
    let names = list(&names);
    texts![
        "{name}'s lease, backed by a majority: {names}",
        "{name}'s lease, backed by {names}",
        "{name}'s lease"
    ]
}

/// Draws the time in which the leader relies on a lease that has expired.
fn draw_overrun(canvas: &mut Canvas<'_>, leader: &Replica, overrun: TimeRange) {
    let across = leader.lease_bar;
    draw_bar(canvas, overrun, across, "cell-wrong");

    let name = canvas.info.name(leader.process);
    let texts = texts!["{name} still trusts it", "trusted"];
    let along = canvas.frame.span(overrun);
    if canvas.fits_on_bar(&texts[0], overrun, Tone::BadStrong) {
        canvas.draw_bar_text(&texts, overrun, across, Tone::BadStrong, "");
    } else if !along.is_empty() {
        let at = Point::new(along.end, across.center());
        label_beside(canvas, Priority::Outcome, &[at], Tone::BadStrong, texts);
    }
}

/// Returns the time at which a follower acknowledged the round of heartbeats behind a lease.
fn acknowledged_at(group: Group<'_>, lease: LeaseSpan, follower: ProcessId) -> Option<Instant> {
    // The lease starts when the round is sent, and a promise starts when a heartbeat arrives.
    let mut times = group.promises(follower).map(|promise| promise.range.from);
    times.find(|at| lease.range.from < *at && *at <= lease.acked_at)
}

/// Draws a follower's promises to the old leader, with the knob for its clock rate at the end.
fn draw_promise(canvas: &mut Canvas<'_>, group: Group<'_>, follower: &Replica) {
    let Some(&Promise { range, .. }) = group.last_promise(follower.process) else { return };
    let frame = canvas.frame;
    let across = follower.lease_bar;
    let timeout = group.info.election_timeout;
    let name = canvas.info.name(follower.process);
    let appearance = follower.appearance();
    let all_spans = group.promises(follower.process).map(|promise| promise.range);
    let texts = texts!["{name}'s promise, renewed by each heartbeat", "{name}'s promise"];
    draw_renewals(canvas, follower, all_spans, range, &texts);

    let is_one_second = timeout == Duration::from_seconds(1);
    let timeout_text = if is_one_second { "one second".to_owned() } else { duration(timeout) };
    let is_full_length = has_full_duration(follower, range, timeout);

    // A fast clock ends the promise early. An outline shows how long it should have lasted.
    let true_end = range.from + timeout;
    if is_full_length && range.to < true_end {
        draw_bar(canvas, TimeRange::new(range.from, true_end), across, "doubt");
        let at = Point::new(frame.along(true_end), across.center());
        let texts = if is_one_second {
            texts!["a true second", "true 1\u{a0}s"]
        } else {
            texts!["a true {timeout_text}"]
        };
        label_beside(canvas, Priority::State, &[at], Tone::Faint, texts);
    }

    draw_bar(canvas, range, across, appearance.tint());
    if !is_full_length {
        // A promise that was cut short says nothing about the clock.
        return draw_caption(canvas, follower, range, &[format!("{name}'s promise")]);
    }
    let texts = texts![
        "{name}'s promise: “{timeout_text}” by its own clock",
        "{name}'s promise: “{timeout_text}”",
        "{name}'s promise"
    ];
    draw_caption(canvas, follower, range, &texts);
    draw_ruler(canvas, follower, range.from, timeout);
    canvas.set_rate_rail(Target::ClockRate(follower.process), follower.process, range, across);
}

/// Draws ticks that divide a promise into equal parts. It lasts `timeout` on the follower's clock.
fn draw_ruler(canvas: &mut Canvas<'_>, follower: &Replica, start: Instant, timeout: Duration) {
    const TICK_LENGTH: Px = px(4);

    let frame = canvas.frame;
    let across = Span::new(follower.lease_bar.end - TICK_LENGTH, follower.lease_bar.end);
    let interval_micros = true_duration(follower, timeout).micros() / RULER_PARTS;
    let ticks: Vec<_> = (1..RULER_PARTS)
        .map(|n| start + Duration::from_micros(interval_micros * n))
        .filter(|at| frame.shows(*at))
        .map(|at| frame.line_at(at, across))
        .collect();
    canvas.add(Depth::Lines, Shape::lines(ticks, follower.appearance().stroke()));
}

/// Draws the leases or promises before `last` as pale bars. A pale bar gets one of `texts` if the
/// bar is wider than the visible part of `last`.
fn draw_renewals(
    canvas: &mut Canvas<'_>,
    replica: &Replica,
    ranges: impl Iterator<Item = TimeRange>,
    last: TimeRange,
    texts: &[String],
) {
    // Renewals that overlap form one bar.
    let mut merged = Vec::<TimeRange>::new();
    for range in ranges.filter(|range| range.from < last.from) {
        let end = range.to.min(last.from);
        match merged.last_mut().filter(|previous| range.from <= previous.to) {
            Some(previous) => previous.to = previous.to.max(end),
            None => merged.push(TimeRange::new(range.from, end)),
        }
    }

    let frame = canvas.frame;
    let width = |range: TimeRange| frame.distance(range.from, range.to);
    for range in merged {
        draw_bar(canvas, range, replica.lease_bar, replica.appearance().tint().with("unused"));
        if width(range) > width(last) {
            draw_caption(canvas, replica, range, texts);
        }
    }
}

/// Writes a caption on the bar of a lease or promise, leaving room for a knob at its end.
fn draw_caption(canvas: &mut Canvas<'_>, replica: &Replica, range: TimeRange, texts: &[String]) {
    let tone = Tone::Holder(replica.appearance().hue);
    let along = canvas.frame.span(range).inset(BAR_TEXT_INDENT, size::GAP_XL);
    let across = replica.lease_bar.center() - px(1);
    canvas.extend(Depth::BarText, canvas.frame.fit(texts, along, across, Anchor::Start, tone));
}

/// Draws the heartbeat that started the last lease, unless the leader keeps renewing its lease.
pub(super) fn draw_last_heartbeat(canvas: &mut Canvas<'_>, group: Group<'_>, tracks: &Tracks) {
    const LABEL_DROP: Px = px(12);

    let frame = canvas.frame;
    let is_final =
        |lease: &LeaseSpan| group.change.until.is_some() || lease.range.to < canvas.history.end;
    let Some(lease) = group.change.lease.filter(is_final) else { return };
    let Some(leader) = tracks.replica(lease.leader) else { return };
    if !frame.shows(lease.range.from) {
        return;
    }

    canvas.select_lane(Some(leader.process));
    let from = frame.point(lease.range.from, leader.role_bar.end);
    for follower in &tracks.replicas {
        let Some(at) = acknowledged_at(group, lease, follower.process) else { continue };
        let shapes =
            arrow(canvas, from, Point::new(frame.along(at), follower.role_bar.start), leader);
        canvas.extend(Depth::BackLines, shapes);
    }

    // A lesson leaves out remarks, and the lease's own caption names the majority.
    let texts = if frame.is_narrow() || !canvas.layout.layers.remarks {
        texts!["last heartbeat"]
    } else {
        texts!["last heartbeat a majority answered", "last heartbeat"]
    };
    let at = Point::new(from.x, leader.lease_bar.end + LABEL_DROP);
    let tone = Tone::Holder(leader.appearance().hue);
    label_beside(canvas, Priority::Event, &[at], tone, texts);
}

/// Shades the time in which both the old and the new leader would answer reads without a quorum.
pub(super) fn draw_overlap(canvas: &mut Canvas<'_>, group: Group<'_>, tracks: &Tracks) {
    const FIRST_LABEL_ROW: Px = px(12);
    const SECOND_LABEL_ROW: Px = px(31);

    let Some(range) = group.change.overlap else { return };
    let Some(old) = tracks.replica(group.change.old.replica) else { return };
    let Some(new) = group.change.next.and_then(|next| tracks.replica(next.replica)) else { return };
    let between_leaders = Span::new(old.role_bar.end, new.role_bar.start);
    let Some(area) = canvas.frame.area(range, between_leaders) else { return };
    canvas.select_lane(None);
    canvas.add(Depth::Backdrop, Shape::rect(area, "wash"));
    canvas.mark_shaded(area, "on-wash");

    let old_name = canvas.info.name(old.process);
    let new_name = canvas.info.name(new.process);
    let texts = match group.info.reads {
        ReadMode::Lease => {
            texts!["{old_name} trusts its lease, but {new_name} leads", "two leaders"]
        }
        _ => texts!["two leaders", "both lead"],
    };
    // Try both edges of the shading, first in the second row below the lease, then in the first.
    let edges_at = |dy| [area.right(), area.x].map(|x| Point::new(x, old.lease_bar.end + dy));
    let points = [edges_at(SECOND_LABEL_ROW), edges_at(FIRST_LABEL_ROW)].concat();
    label_beside(canvas, Priority::Event, &points, Tone::Plain, texts);
}
