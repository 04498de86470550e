//! The leader's lease and its followers' promises, each measured by its owner's clock.
//!
//! A follower that gets a heartbeat *promises* not to vote for anyone else for an election timeout.
//! A majority of those promises backs the leader's lease. Only the last lease and promises before
//! the change of leader are drawn in full; the earlier ones merge into pale bars.

use leaseline_engine::sim::id::ProcessId;
use leaseline_engine::sim::protocol::ReadMode;
use leaseline_engine::sim::time::{Duration, Instant, TimeRange};
use leaseline_engine::trace::describe::{duration, list, percent};
use leaseline_engine::trace::history::{LeaseSpan, Promise};

use super::{Tracks, draw_bar, label_beside, peer_arrow};
use crate::view::canvas::{BAR_TEXT_INDENT, Canvas, Priority};
use crate::view::geometry::labels::{Anchor, CENTER_TO_BASELINE, LabelRequest, Placement, Tone};
use crate::view::geometry::mark::{MarkKind, Outline};
use crate::view::geometry::px::{Point, Px, Span, px};
use crate::view::geometry::shape::{Depth, Figure, Shape};
use crate::view::geometry::site::Site;
use crate::view::geometry::size;
use crate::view::interaction::control::Target;
use crate::view::lanes::raft::{Group, Replica};
use crate::view::lanes::{clock, motion};

/// The number of equal parts into which ticks divide a promise.
const RULER_PARTS: u64 = 10;
/// The speed of a correct clock, in parts per million.
pub(super) const MILLION: u64 = 1_000_000;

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
        let label = frame.fit(&texts, gutter, replica.lease_bar.center(), Anchor::Start, Tone::Bad);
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
            texts!["answers reads without asking a majority", "answers alone"]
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
    let y_span = leader.lease_bar;
    let name = canvas.info.name(leader.process);

    let leases_of_term = group.history.leases.iter().filter(|other| {
        other.leader == leader.process && group.change.old.range.contains(other.range.from)
    });
    let texts = texts!["{name}'s lease, renewed by each heartbeat", "{name}'s lease"];
    draw_renewals(canvas, leader, leases_of_term.map(|lease| lease.range), range, &texts);

    motion::draw_countdown(canvas, range.to, y_span, leader.appearance());
    draw_bar(canvas, range, y_span, leader.appearance().tint());
    let true_end = range.from + group.info.lease;
    let handover = group.history.transfers.iter().map(|it| it.at).find(|at| range.contains(*at));
    if leader.rate_ppm < 0 && true_end < range.to && !group.change.stale_reads.is_empty() {
        let length = duration(group.info.lease);
        let texts = texts!["{name}'s lease: a true {length}", "{name}'s lease"];
        draw_caption(canvas, leader, TimeRange::new(range.from, true_end), &texts);
        let texts = texts!["stretched by {name}'s slow clock", "slow clock"];
        draw_excess(canvas, leader, TimeRange::new(true_end, range.to), &texts);
    } else if let Some(handover) = handover.filter(|_| !group.change.stale_reads.is_empty()) {
        let texts = [format!("{name}'s lease")];
        draw_caption(canvas, leader, TimeRange::new(range.from, handover), &texts);
        let texts = texts!["{name} keeps its lease after handing over", "lease kept"];
        draw_excess(canvas, leader, TimeRange::new(handover, range.to), &texts);
    } else {
        let texts = lease_texts(canvas, group, leader, lease);
        draw_caption(canvas, leader, range, &texts);
    }

    if let Some(misuse) = misuse_range(group, range) {
        draw_overrun(canvas, leader, TimeRange::new(range.to, misuse.to));
    }
    if has_full_duration(leader, range, group.info.lease) {
        canvas.set_rate_rail(Target::Allowance, leader.process, range, y_span);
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
    // The length is in true time, like the axis.
    let subject = format!("{name}'s lease of {}", duration(lease.range.duration()));
    let is_backer = |node: &ProcessId| {
        *node == leader.process || acknowledged_at(group, lease, *node).is_some()
    };
    let backers: Vec<_> = canvas.info.nodes().filter(is_backer).collect();
    // A name without a lane would puzzle the reader.
    if backers.iter().any(|node| canvas.options.hidden_lanes.contains(node)) {
        return texts!["{subject}, backed by a majority", "{subject}", "{name}'s lease"];
    }

    let names: Vec<_> = backers.iter().map(|node| canvas.info.name(*node)).collect();
    let names = list(&names);
    let mut texts = texts![
        "{subject}, backed by a majority: {names}",
        "{subject}, backed by {names}",
        "{name}'s lease, backed by {names}",
        "{subject}",
        "{name}'s lease"
    ];
    // The allowance decides whether a wrong clock does harm. A lesson has a control for it.
    if canvas.layout.layers.remarks && group.info.rates_ppm.iter().any(|rate| *rate != 0) {
        let drift = percent(group.info.drift_allowance_ppm);
        texts.insert(0, format!("{subject}, backed by {names}. It allows for {drift}% drift"));
    }
    texts
}

/// Draws the part of a lease that should not exist, with one of `texts` that says why it does.
fn draw_excess(canvas: &mut Canvas<'_>, leader: &Replica, excess: TimeRange, texts: &[String]) {
    draw_bar(canvas, excess, leader.lease_bar, "cell-wrong");

    // The successor's first write tends to cross the start of the bar, and a knob is at its end.
    let room = canvas.frame.span(excess).inset(size::GAP_L, size::GAP_XL);
    let y = leader.lease_bar.center();
    let label = canvas.frame.fit(texts, room, y, Anchor::End, Tone::BadStrong);
    canvas.extend(Depth::BarText, label);
}

/// Draws the time in which the leader relies on a lease that has expired.
fn draw_overrun(canvas: &mut Canvas<'_>, leader: &Replica, overrun: TimeRange) {
    let y_span = leader.lease_bar;
    draw_bar(canvas, overrun, y_span, "cell-wrong");

    let name = canvas.info.name(leader.process);
    let texts = texts!["{name} still trusts it", "trusted"];
    let x_span = canvas.frame.span(overrun);
    if canvas.fits_on_bar(&texts[0], overrun, Tone::BadStrong) {
        // The successor's first write tends to cross the start of the bar.
        let room = x_span.shrunk(size::GAP_L);
        let label = canvas.frame.fit(&texts, room, y_span.center(), Anchor::End, Tone::BadStrong);
        canvas.extend(Depth::BarText, label);
    } else if !x_span.is_empty() {
        let at = Point::new(x_span.end, y_span.center());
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
    let y_span = follower.lease_bar;
    let timeout = group.info.election_timeout;
    let name = canvas.info.name(follower.process);
    let appearance = follower.appearance();
    let all_spans = group.promises(follower.process).map(|promise| promise.range);
    let texts = texts!["{name}'s promise, renewed by each heartbeat", "{name}'s promise"];
    // Without a lease or a successor, the last promise is no different from the others.
    let is_routine = group.info.reads != ReadMode::Lease && range.to > canvas.history.end;
    if is_routine && !frame.is_in_progress {
        let end = TimeRange::new(frame.until, frame.until);
        return draw_renewals(canvas, follower, all_spans, end, &texts);
    }
    draw_renewals(canvas, follower, all_spans, range, &texts);

    let is_one_second = timeout == Duration::from_seconds(1);
    let timeout_text = if is_one_second { "one second".to_owned() } else { duration(timeout) };
    let is_full_length = has_full_duration(follower, range, timeout);

    // A fast clock ends the promise early. An outline shows how long it should have lasted.
    let true_end = range.from + timeout;
    if is_full_length && range.to < true_end {
        let missing = TimeRange::new(range.to, true_end);
        let is_blamed = !group.change.stale_reads.is_empty();
        draw_bar(canvas, missing, y_span, if is_blamed { "cell-wrong" } else { "doubt" });

        let tone = if is_blamed { Tone::BadStrong } else { Tone::Faint };
        // Below a leader's bar, a label without its subject would seem to be about the term.
        let mut texts =
            texts!["promise cut short by {name}'s clock", "promise cut short", "cut short"];
        if is_blamed {
            texts.insert(1, format!("cut short by {name}'s clock"));
        }
        let room = frame.span(missing).inset(size::GAP_L, size::GAP_XS);
        match frame.fit(&texts, room, y_span.center(), Anchor::Start, tone) {
            Some(label) => canvas.add(Depth::BarText, label),
            None => {
                let at = Point::new(frame.x(true_end), y_span.center());
                label_beside(canvas, Priority::State, &[at], tone, texts);
            }
        }
    }

    draw_bar(canvas, range, y_span, appearance.tint());
    let length = duration(range.duration());
    if !is_full_length {
        // The promise was cut short, or made before the run. Its bar is only a part of it.
        let texts = texts!["{name}'s promise"];
        return draw_caption(canvas, follower, range, &texts);
    }
    let mut texts = texts![
        "{name}'s promise: “{timeout_text}” by its own clock",
        "{name}'s promise: “{timeout_text}”",
        "{name}'s promise"
    ];
    if length != duration(timeout) {
        let longest = format!("{}, really {length}", texts[0]);
        texts.insert(0, longest);
    }
    draw_caption(canvas, follower, range, &texts);
    draw_ruler(canvas, follower, range.from, timeout);
    canvas.set_rate_rail(Target::ClockRate(follower.process), follower.process, range, y_span);
}

/// Draws ticks that divide a promise into equal parts. It lasts `timeout` on the follower's clock.
fn draw_ruler(canvas: &mut Canvas<'_>, follower: &Replica, start: Instant, timeout: Duration) {
    let frame = canvas.frame;
    let y_span = Span::new(follower.lease_bar.end - size::GAP_S, follower.lease_bar.end);
    let interval_micros = true_duration(follower, timeout).micros() / RULER_PARTS;
    let ticks: Vec<_> = (1..RULER_PARTS)
        .map(|n| start + Duration::from_micros(interval_micros * n))
        .filter(|at| frame.shows(*at))
        .map(|at| frame.line_at(at, y_span))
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
    let x_span = canvas.frame.span(range).inset(BAR_TEXT_INDENT, size::GAP_XL);
    let y = replica.lease_bar.center() - px(1);
    canvas.extend(Depth::BarText, canvas.frame.fit(texts, x_span, y, Anchor::Start, tone));
}

/// Draws the heartbeat that started the last lease, unless the leader keeps renewing its lease.
pub(super) fn draw_last_heartbeat(canvas: &mut Canvas<'_>, group: Group<'_>, tracks: &Tracks) {
    let frame = canvas.frame;
    let is_final = |lease: &LeaseSpan| {
        frame.is_in_progress || group.change.until.is_some() || lease.range.to < canvas.history.end
    };
    let Some(lease) = group.change.lease.filter(is_final) else { return };
    let Some(leader) = tracks.replica(lease.leader) else { return };
    // After a transfer, it no longer matters when the lease began.
    let is_handed_over = group.history.transfers.iter().any(|it| lease.range.contains(it.at));
    if !frame.shows(lease.range.from) || is_handed_over {
        return;
    }

    canvas.select_lane(Some(leader.process));
    let from = frame.point(lease.range.from, leader.role_bar.end);
    for follower in &tracks.replicas {
        let Some(at) = acknowledged_at(group, lease, follower.process) else { continue };
        let to = Point::new(frame.x(at), follower.role_bar.start);
        let heartbeat = peer_arrow(canvas, from, to, leader);
        canvas.add(Depth::BackLines, heartbeat);
    }

    // A lesson leaves out remarks, and the lease's own caption names the majority.
    let texts = if frame.is_narrow() || !canvas.layout.layers.remarks {
        texts!["last heartbeat"]
    } else {
        texts!["last heartbeat a majority answered", "last heartbeat"]
    };
    let points = label_rows(leader, tracks).map(|y| Point::new(from.x, y));
    let tone = Tone::Holder(leader.appearance().hue);
    label_beside(canvas, Priority::Event, &points, tone, texts);
}

/// Returns the rows for labels in the gap after the leader's bars: right after them, and right
/// before the next replica's. A partition may take up the space in between.
fn label_rows(leader: &Replica, tracks: &Tracks) -> [Px; 2] {
    let first = leader.lease_bar.end + size::LABEL_ROW;
    let next = tracks.replicas.iter().find(|it| it.role_bar.start > leader.lease_bar.end);
    [first, next.map_or(first, |next| next.role_bar.start - size::LABEL_ROW + px(1))]
}

/// Marks the end of the last promise that protects a lease, if the lease ended before it.
pub(super) fn draw_safety_gap(canvas: &mut Canvas<'_>, group: Group<'_>, tracks: &Tracks) {
    let Canvas { frame, layout, .. } = *canvas;
    let change = group.change;
    let at = change.exclusive_until();
    let is_safe = change.overlap.is_none()
        && change.stale_reads.is_empty()
        && change.lease.is_some_and(|lease| lease.range.to <= at);
    let Some(old) = tracks.replica(change.old.replica) else { return };
    let Some(new) = change.next.and_then(|next| tracks.replica(next.replica)) else { return };
    if !is_safe || group.info.reads != ReadMode::Lease || !frame.shows(at) || !layout.layers.remarks
    {
        return;
    }

    // The line runs from the end of the lease to that of the promise, and the margin is shaded.
    let y_span = Span::new(old.lease_bar.start, new.lease_bar.end);
    let (from, to) = frame.line_at(at, Span::new(y_span.start, y_span.end + size::LABEL_ROW));
    let margin =
        change.lease.and_then(|lease| frame.area(TimeRange::new(lease.range.to, at), y_span));
    canvas.select_lane(None);
    canvas.extend(Depth::Backdrop, margin.map(|area| Shape::rect(area, "alone")));
    canvas.add(Depth::Lines, Shape::lines([(from, to)], "wall"));
    canvas.placer.avoid_line(from, to);

    // The line's own label is at its foot, where nothing else can claim it.
    let time = frame.precise_time(at);
    let foot = to.shifted(Px::ZERO, -size::GAP_S);
    let texts = texts!["no new leader before {time}", "{time}"];
    label_beside(canvas, Priority::Fault, &[foot], Tone::Strong, texts);

    if let Some(margin) = margin {
        let name = canvas.info.name(old.process);
        let [first_row, last_row] = label_rows(old, tracks);
        let points = [last_row, first_row].map(|y| Point::new(margin.x, y));
        label_beside(
            canvas,
            Priority::Event,
            &points,
            Tone::Strong,
            texts!["{name}'s lease ends first"],
        );
    }
}

/// Marks the check of the lease on which a stale read relied, if it was visibly earlier.
pub(super) fn draw_reused_check(canvas: &mut Canvas<'_>, group: Group<'_>, tracks: &Tracks) {
    let frame = canvas.frame;
    let Some(leader) = tracks.replica(group.change.old.replica) else { return };
    let Some(stale) = group.change.stale_reads.first() else { return };
    let read = group.history.operations.iter().find(|op| op.sent_record == *stale);
    let Some(answered_at) = read.and_then(|read| read.completed_at) else { return };
    let mut checks = group.history.lease_checks.iter();
    let check = checks.rfind(|it| it.replica == leader.process && it.at <= answered_at);
    let Some(check) = check.filter(|it| it.is_valid && frame.shows(it.at)) else { return };
    if frame.distance(check.at, answered_at) < size::MIN_LABELED {
        return;
    }

    let center = frame.point(check.at, leader.role_bar.start - size::SIGN - size::GAP_XS);
    let appearance = leader.appearance();
    canvas.select_lane(Some(leader.process));
    let diamond = Figure::new(vec![Shape::diamond(center, appearance.stroke())]);
    canvas.add(Depth::Marks, diamond);
    let mark = canvas.add_mark(MarkKind::Check, Outline::Disc { center, radius: size::SIGN });
    let texts = texts!["still mine? yes, and it does not check again", "still mine? yes"];
    let site = Site::Beside(mark.outline.bounds());
    canvas.label_mark(mark, Priority::Fault, site, Tone::BadStrong, texts);
}

/// Shades the time in which both the old and the new leader would answer reads without a quorum.
pub(super) fn draw_overlap(canvas: &mut Canvas<'_>, group: Group<'_>, tracks: &Tracks) {
    let Some(range) = group.change.overlap else { return };
    let Some(old) = tracks.replica(group.change.old.replica) else { return };
    let Some(new) = group.change.next.and_then(|next| tracks.replica(next.replica)) else { return };
    let between_leaders = Span::new(old.role_bar.end, new.role_bar.start);
    let Some(area) = canvas.frame.area(range, between_leaders) else { return };
    canvas.select_lane(None);
    canvas.add(Depth::Backdrop, Shape::rect(area, "wash"));
    canvas.register_shading(area, "on-wash");

    let old_name = canvas.info.name(old.process);
    let new_name = canvas.info.name(new.process);
    let texts = match group.info.reads {
        ReadMode::Lease => {
            texts!["{old_name} trusts its lease, but {new_name} leads", "two leaders"]
        }
        _ => texts!["two leaders", "both lead"],
    };
    let [first_row, last_row] = label_rows(old, tracks);
    let rows = [last_row, first_row];
    // The sign of the successor's first write often stands at the start of the shading.
    let room = area.w - size::SIGN * 4;
    if let Some(text) = texts.iter().find(|text| Tone::Strong.font().width(text) <= room) {
        let at = |y| Point::new(area.right() - size::GAP_M, y + CENTER_TO_BASELINE);
        let placements = rows.map(|y| Placement::near(at(y), 0, 0, Anchor::End)).into();
        let request = LabelRequest::new(vec![text.clone()], Tone::Strong, placements, area);
        return canvas.queue_label_request(Priority::Fault, request);
    }

    // Outside the shading, the label points at it.
    let has_room_after = canvas.frame.size.x - area.right() > size::SHORT_LABEL * 3 / 2;
    let beside = |row: Px| match has_room_after {
        true => Placement::near(Point::new(area.right(), row), 3, 4, Anchor::Start),
        false => Placement::near(Point::new(area.x, row), -14, 4, Anchor::End),
    };
    let pointing =
        |text: &String| if has_room_after { format!("← {text}") } else { format!("{text} →") };
    let placements = rows.map(beside).into();
    let texts = texts.iter().map(pointing).collect();
    let within = canvas.frame.label_bounds(canvas.frame.lanes);
    let request = LabelRequest::new(texts, Tone::Plain, placements, within);
    canvas.queue_label_request(Priority::State, request.uncrossed());
}

/// Returns the time in which the leader relied on a lease that had expired or lost its majority.
fn misuse_range(group: Group<'_>, lease: TimeRange) -> Option<TimeRange> {
    // `relied_until` is when the leader stopped serving reads without asking a quorum.
    let mut end = group.change.relied_until.unwrap_or(lease.to);
    // Without a successor, the leader may get a new lease after its late response. Relying on the
    // new lease is not misuse, so end the range at the response.
    if let (None, Some(response)) = (group.change.next, group.change.until) {
        end = end.min(response);
    }
    let misuse = TimeRange::new(group.change.exclusive_until().min(lease.to), end);
    (!misuse.is_empty()).then_some(misuse)
}

/// Converts a duration on a replica's clock to true time.
fn true_duration(replica: &Replica, local: Duration) -> Duration {
    Duration::from_micros(local.micros() * MILLION / replica.clock_speed())
}

/// Returns whether `range` lasts for `local` on the replica's clock, to within 1 ms. If a lease or
/// promise was cut short, its end does not depend on a clock rate and cannot be dragged.
fn has_full_duration(replica: &Replica, range: TimeRange, local: Duration) -> bool {
    const TOLERANCE_MICROS: u64 = 1000;

    range.duration().micros().abs_diff(true_duration(replica, local).micros()) < TOLERANCE_MICROS
}
