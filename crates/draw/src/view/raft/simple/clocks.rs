//! The leader's lease and its followers' promises, each measured by its owner's clock.

use leaseline::sim::id::ProcessId;
use leaseline::sim::protocol::ReadMode;
use leaseline::sim::time::{Duration, Instant, TimeRange};
use leaseline::trace::describe::{duration, list};
use leaseline::trace::history::LeaseSpan;

use super::{Tracks, arrow, draw_bar, fits_on_bar, label_beside};
use crate::view::control::{Target, clock_rate_texts};
use crate::view::raft::lease::{has_full_duration, misuse_range, true_duration};
use crate::view::raft::{Group, Replica};
use crate::view::{Anchor, Canvas, Depth, Point, Priority, Shape, Tone, center, motion, px};

/// The number of equal parts into which ticks divide a promise.
const RULER_PARTS: u64 = 10;

/// Draws the row below a replica's role bar, if the replica has such a row.
pub(super) fn draw(canvas: &mut Canvas<'_>, group: Group<'_>, replica: &Replica) {
    if replica.lease_bar.0 == replica.lease_bar.1 {
        return;
    }
    if replica.rate_ppm != 0 {
        let frame = canvas.frame;
        let texts = clock_rate_texts(replica.rate_ppm);
        let gutter = (frame.margin(), frame.scale.start() - px(4));
        let label =
            frame.fit(&texts, gutter, center(replica.lease_bar), Anchor::Start, Tone::Strong);
        canvas.extend(Depth::Text, label);
    }
    if replica.process != group.change.old.replica {
        return draw_promise(canvas, group, replica);
    }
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

fn draw_lease(canvas: &mut Canvas<'_>, group: Group<'_>, leader: &Replica) {
    let Some(lease @ LeaseSpan { range, .. }) = group.change.lease else { return };
    let across = leader.lease_bar;
    let name = canvas.info.name(leader.process);
    let all_spans = group.history.leases.iter().filter(|other| {
        other.leader == leader.process && group.change.old.range.contains(other.range.from)
    });
    let texts = texts!["{name}'s lease, renewed by each heartbeat", "{name}'s lease"];
    draw_renewals(canvas, leader, all_spans.map(|lease| lease.range), range, &texts);
    motion::draw_countdown(canvas, range.to, across, leader.appearance());
    draw_bar(canvas, range, across, leader.appearance().tint());
    let is_backer = |node: &ProcessId| {
        *node == leader.process || acknowledged_at(group, lease, *node).is_some()
    };
    let backers: Vec<_> = canvas.info.nodes().filter(is_backer).collect();
    // A name without a lane would puzzle the reader.
    let texts = if backers.iter().any(|node| canvas.options.hidden_lanes.contains(node)) {
        texts!["{name}'s lease, backed by a majority", "{name}'s lease"]
    } else {
        let names = list(&backers.iter().map(|node| canvas.info.name(*node)).collect::<Vec<_>>());
        texts![
            "{name}'s lease, backed by a majority: {names}",
            "{name}'s lease, backed by {names}",
            "{name}'s lease"
        ]
    };
    draw_caption(canvas, leader, range, &texts);

    if let Some(overrun) =
        misuse_range(group, range).map(|misuse| TimeRange::new(range.to, misuse.to))
    {
        draw_bar(canvas, overrun, across, "cell-wrong");
        let texts = texts!["{name} still trusts it", "trusted"];
        let (from, to) = canvas.frame.span(overrun);
        if fits_on_bar(canvas, &texts[0], overrun, Tone::BadStrong) {
            canvas.draw_bar_text(&texts, overrun, across, Tone::BadStrong, "");
        } else if from < to {
            let at = Point::new(to, center(across));
            label_beside(canvas, Priority::Outcome, &[at], Tone::BadStrong, texts);
        }
    }
    if has_full_duration(leader, range, group.info.lease) {
        canvas.set_rate_rail(Target::Allowance, leader.process, range, across);
    }
}

/// Returns the time at which a follower acknowledged the round of heartbeats behind a lease.
fn acknowledged_at(group: Group<'_>, lease: LeaseSpan, follower: ProcessId) -> Option<Instant> {
    let mut times = group.promises(follower).map(|promise| promise.range.from);
    times.find(|at| lease.range.from < *at && *at <= lease.acked_at)
}

fn draw_promise(canvas: &mut Canvas<'_>, group: Group<'_>, follower: &Replica) {
    let Some(range) = group.last_promise(follower.process).map(|promise| promise.range) else {
        return;
    };
    let frame = canvas.frame;
    let across = follower.lease_bar;
    let timeout = group.info.election_timeout;
    let name = canvas.info.name(follower.process);
    let appearance = follower.appearance();
    let all_spans = group.promises(follower.process).map(|promise| promise.range);
    let texts = texts!["{name}'s promise, renewed by each heartbeat", "{name}'s promise"];
    draw_renewals(canvas, follower, all_spans, range, &texts);

    let (local_text, true_time_texts) = if timeout == Duration::from_seconds(1) {
        ("one second".to_owned(), texts!["a true second", "true 1\u{a0}s"])
    } else {
        let time = duration(timeout);
        (time.clone(), texts!["a true {time}"])
    };
    let is_full_length = has_full_duration(follower, range, timeout);
    let true_end = range.from + timeout;
    if is_full_length && range.to < true_end {
        draw_bar(canvas, TimeRange::new(range.from, true_end), across, "doubt");
        let at = Point::new(frame.along(true_end), center(across));
        label_beside(canvas, Priority::State, &[at], Tone::Faint, true_time_texts);
    }
    draw_bar(canvas, range, across, appearance.tint());
    if !is_full_length {
        return draw_caption(canvas, follower, range, &texts[1..]);
    }
    let texts = texts![
        "{name}'s promise: “{local_text}” by its own clock",
        "{name}'s promise: “{local_text}”",
        "{name}'s promise"
    ];
    draw_caption(canvas, follower, range, &texts);
    let tick_interval = true_duration(follower, timeout).micros() / RULER_PARTS;
    let times = (1..RULER_PARTS).map(|n| range.from + Duration::from_micros(tick_interval * n));
    let ticks = times
        .filter(|at| frame.shows(*at))
        .map(|at| frame.line_at(at, (across.1 - px(4), across.1)));
    canvas.add(Depth::Lines, Shape::lines(ticks.collect::<Vec<_>>(), appearance.stroke()));
    canvas.set_rate_rail(Target::ClockRate(follower.process), follower.process, range, across);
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
    let mut merged = Vec::<TimeRange>::new();
    for range in ranges.filter(|range| range.from < last.from) {
        let end = range.to.min(last.from);
        match merged.last_mut().filter(|previous| range.from <= previous.to) {
            Some(previous) => previous.to = previous.to.max(end),
            None => merged.push(TimeRange::new(range.from, end)),
        }
    }
    let frame = canvas.frame;
    let width = |range: TimeRange| frame.along(range.to) - frame.along(range.from);
    for range in merged {
        draw_bar(canvas, range, replica.lease_bar, replica.appearance().tint().with("unused"));
        if width(range) > width(last) {
            draw_caption(canvas, replica, range, texts);
        }
    }
}

/// Writes a caption on the bar of a lease or promise, leaving room for a knob at its end.
fn draw_caption(canvas: &mut Canvas<'_>, replica: &Replica, range: TimeRange, texts: &[String]) {
    let (from, to) = canvas.frame.span(range);
    let tone = Tone::Holder(replica.appearance().hue);
    let along = (from + px(9), to - px(10));
    let across = center(replica.lease_bar) - px(1);
    canvas.extend(Depth::BarText, canvas.frame.fit(texts, along, across, Anchor::Start, tone));
}

/// Draws the heartbeat that started the last lease, unless the leader keeps renewing its lease.
pub(super) fn draw_last_heartbeat(canvas: &mut Canvas<'_>, group: Group<'_>, tracks: &Tracks) {
    let frame = canvas.frame;
    let is_final =
        |lease: &LeaseSpan| group.change.until.is_some() || lease.range.to < canvas.history.end;
    let Some(lease) = group.change.lease.filter(is_final) else { return };
    let Some(leader) = tracks.replica(lease.leader).filter(|_| frame.shows(lease.range.from))
    else {
        return;
    };
    canvas.select_lane(Some(leader.process));
    let from = frame.point(lease.range.from, leader.role_bar.1);
    for follower in &tracks.replicas {
        let Some(at) = acknowledged_at(group, lease, follower.process) else { continue };
        let shapes = arrow(canvas, from, Point::new(frame.along(at), follower.role_bar.0), leader);
        canvas.extend(Depth::BackLines, shapes);
    }
    let at = Point::new(from.x, leader.lease_bar.1 + px(12));
    let tone = Tone::Holder(leader.appearance().hue);
    let mut texts = texts!["last heartbeat a majority answered", "last heartbeat"];
    // A lesson leaves out remarks, and the lease's own caption names the majority.
    if frame.is_narrow() || !canvas.layout.layers.remarks {
        texts.remove(0);
    }
    label_beside(canvas, Priority::Event, &[at], tone, texts);
}

/// Shades the time in which both the old and the new leader would answer reads without a quorum.
pub(super) fn draw_overlap(canvas: &mut Canvas<'_>, group: Group<'_>, tracks: &Tracks) {
    let Some((range, next)) = group.change.overlap.zip(group.change.next) else { return };
    let Some((old, new)) =
        tracks.replica(group.change.old.replica).zip(tracks.replica(next.replica))
    else {
        return;
    };
    let Some(area) = canvas.frame.area(range, (old.role_bar.1, new.role_bar.0)) else { return };
    canvas.select_lane(None);
    canvas.add(Depth::Backdrop, Shape::rect(area, "wash"));
    canvas.mark_shaded(area, "on-wash");
    let row = |dy| [area.right(), area.x].map(|x| Point::new(x, old.lease_bar.1 + px(dy)));
    let old_name = canvas.info.name(old.process);
    let new_name = canvas.info.name(new.process);
    let texts = match group.info.reads {
        ReadMode::Lease => {
            texts!["{old_name} trusts its lease, but {new_name} leads", "two leaders"]
        }
        _ => texts!["two leaders", "both lead"],
    };
    label_beside(canvas, Priority::Event, &[row(31), row(12)].concat(), Tone::Plain, texts);
}
