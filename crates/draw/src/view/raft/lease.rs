//! The leader's lease and its followers' promises, each measured by its own clock.
//!
//! A follower that gets a heartbeat *promises* not to vote for anyone else for an election timeout.
//! The leader's lease is safe only if it ends before those promises stop blocking an election.
//! Relying on it beyond that point, or beyond its own end, is *misuse*, which is hatched.

use leaseline::sim::protocol::ReadMode;
use leaseline::sim::time::{Duration, Instant, TimeRange};
use leaseline::trace::describe::duration;

use super::{Group, MILLION, Replica};
use crate::view::control::Target;
use crate::view::{
    Anchor, Canvas, Class, Depth, Font, Hatch, Px, Shape, Span, Tone, motion, px, size,
};

/// The maximum number of ticks on a bar. More would merge into a gray band.
const MAX_TICKS: u64 = 100;

/// Draws the lease, which starts when the last acknowledged round of heartbeats was sent.
pub(super) fn draw_lease(canvas: &mut Canvas<'_>, group: Group<'_>, leader: &Replica) {
    let frame = canvas.frame;
    let change = group.change;
    let bar = leader.lease_bar;
    let appearance = leader.appearance();
    let Some(range) = change.lease.map(|lease| lease.range) else { return };
    let name = canvas.info.name(leader.process);
    // The earlier leases of the term form one pale bar.
    let earlier = TimeRange::new(change.old.range.from, range.from);

    if group.info.reads != ReadMode::Lease {
        canvas.draw_bar(earlier, bar, appearance.tint().with("unused"));
        canvas.draw_bar(range, bar, appearance.tint().with("unused"));
        let texts = texts!["{name}'s lease: reads do not use it", "not used"];
        return canvas.draw_bar_text(&texts, range, bar, Tone::Faint, "");
    }

    canvas.draw_bar(earlier, bar, appearance.tint().with("past"));
    canvas.draw_bar(range, bar, appearance.tint());
    motion::draw_countdown(canvas, range.to, bar, appearance);
    draw_ruler(canvas, group, leader, range, bar.end, appearance.stroke());

    let is_released = group.history.lease_releases(leader.process).any(|at| at == range.to);
    let end = frame.precise_time(range.to);
    let mut ending = if is_released { texts!["given up {end}"] } else { texts!["ends {end}"] };
    let mut caption_range = range;
    if let Some(misuse) = misuse_range(group, range) {
        draw_misuse(canvas, group, bar, range, misuse);
        if outlasts_promises(group, range) {
            // The label of the misuse already gives the end.
            ending.clear();
        }
        // The caption takes the longer of the two parts that are not hatched.
        let before = TimeRange::new(range.from, misuse.from);
        let after = TimeRange::new(misuse.to, range.to.min(frame.until));
        caption_range = if after.duration() > before.duration() { after } else { before };
    }

    let length = duration(range.duration());
    let texts = texts![
        "{name}'s lease: {length} from the start of the last round a majority acknowledged",
        "{name}'s lease: {length} from the last answered round",
        "{name}'s lease",
    ];
    let tone = Tone::Holder(appearance.hue);
    draw_caption(canvas, caption_range, bar.center() - px(1), &texts, &ending, tone);

    // The end of a lease that ran its course gets the knob for the drift allowance.
    if !is_released && has_full_duration(leader, range, group.info.lease) {
        canvas.set_rate_rail(Target::Allowance, leader.process, range, bar);
    }
}

/// Hatches the time in which a lease was misused, and says after the bar how long that was.
fn draw_misuse(
    canvas: &mut Canvas<'_>,
    group: Group<'_>,
    bar: Span,
    lease: TimeRange,
    misuse: TimeRange,
) {
    let frame = canvas.frame;
    let hatch = frame.area(misuse, bar).map(|area| Shape::hatched(area, Hatch::Late, "bare"));
    canvas.extend(Depth::Bars, hatch);

    let texts = if outlasts_promises(group, lease) {
        let end = frame.precise_time(lease.to);
        let excess = duration(lease.to.since(group.change.exclusive_until()));
        texts!["ends {end}: {excess} too late", "{excess}"]
    } else {
        let excess = duration(misuse.to.since(lease.to));
        texts!["used {excess} after expiry", "{excess}"]
    };
    let rest_of_axis = TimeRange::new(misuse.to.max(lease.to), frame.scale.range().to);
    canvas.draw_bar_text(&texts, rest_of_axis, bar, Tone::BadStrong, "halo");
}

/// Returns whether a lease is still running when another replica can be elected.
fn outlasts_promises(group: Group<'_>, lease: TimeRange) -> bool {
    lease.to > group.change.exclusive_until()
}

/// Returns the time in which the leader relied on a lease that had expired or lost its majority.
pub(super) fn misuse_range(group: Group<'_>, lease: TimeRange) -> Option<TimeRange> {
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

/// Draws a follower's last promise to the leader not to vote for anyone else.
pub(super) fn draw_promise(canvas: &mut Canvas<'_>, group: Group<'_>, follower: &Replica) {
    let change = group.change;
    let bar = follower.lease_bar;
    let timeout = group.info.election_timeout;
    let Some(promise) = group.last_promise(follower.process) else { return };
    // The election of a successor ends the promise.
    let election = change.next.map_or(Instant::MAX, |next| next.range.from);
    let range = TimeRange::new(promise.range.from, promise.range.to.min(election));
    canvas.draw_bar(TimeRange::new(Instant::ZERO, range.from), bar, "promise past");
    canvas.draw_bar(range, bar, "promise");
    draw_ruler(canvas, group, follower, range, bar.start, Class::default());

    let name = canvas.info.name(follower.process);
    let short = format!("{name} votes for nobody else");
    let long = format!("{short} for {}", duration(timeout));
    let actual = duration(range.duration());
    let texts = if range.from == Instant::ZERO {
        // The promise started before the run, so its duration is not visible.
        vec![short]
    } else if range.duration() == timeout {
        texts!["{long} after a heartbeat", "{long}", "{short}"]
    } else {
        texts![
            "{long} after a heartbeat. In true time: {actual}",
            "{long}, really {actual}",
            "{short}"
        ]
    };
    let ending = [format!("until {}", canvas.frame.precise_time(range.to))];
    draw_caption(canvas, range, bar.end - size::GAP_L, &texts, &ending, Tone::Plain);

    // The end of a promise that ran its course gets the knob for the follower's clock rate.
    if range == promise.range && has_full_duration(follower, range, timeout) {
        canvas.set_rate_rail(Target::ClockRate(follower.process), follower.process, range, bar);
    }
}

/// Converts a duration on a replica's clock to true time.
pub(super) fn true_duration(replica: &Replica, local: Duration) -> Duration {
    Duration::from_micros(local.micros() * MILLION / replica.clock_speed())
}

/// Returns whether `range` lasts for `local` on the replica's clock, to within 1 ms. If a lease or
/// promise was cut short, its end does not depend on a clock rate and cannot be dragged.
pub(super) fn has_full_duration(replica: &Replica, range: TimeRange, local: Duration) -> bool {
    const TOLERANCE_MICROS: u64 = 1000;

    range.duration().micros().abs_diff(true_duration(replica, local).micros()) < TOLERANCE_MICROS
}

/// Draws a tick along `edge` for each heartbeat interval on the replica's clock, and a line across
/// the bar at the end of `range`. A fast clock has visibly closer ticks.
fn draw_ruler(
    canvas: &mut Canvas<'_>,
    group: Group<'_>,
    replica: &Replica,
    range: TimeRange,
    edge: Px,
    color: Class,
) {
    const THIN_BAR: Px = px(20);

    let frame = canvas.frame;
    let bar = replica.lease_bar;
    let interval = true_duration(replica, group.info.heartbeat).micros().max(1);
    let count = range.duration().micros() / interval;
    // Long ticks would touch the text on a thin bar.
    let is_thin = bar.length() < THIN_BAR;
    let share_to_center = if is_thin { 0.25 } else { 0.5 };
    let across = Span::new(edge, edge.lerp(bar.center(), share_to_center));
    if count <= MAX_TICKS {
        let times = (1..=count).map(|n| range.from + Duration::from_micros(interval * n));
        let ticks: Vec<_> =
            times.filter(|at| frame.shows(*at)).map(|at| frame.line_at(at, across)).collect();
        canvas.add(Depth::Lines, Shape::lines(ticks, "tick"));
    }
    if frame.visible_range().contains(range.to) {
        let post = frame.line_at(range.to, bar.grown(size::GAP_XS));
        canvas.add(Depth::Lines, Shape::lines([post], color.with("post")));
    }
}

/// Writes `ending` at the end of a bar, and one of `texts` in the remaining space.
fn draw_caption(
    canvas: &mut Canvas<'_>,
    range: TimeRange,
    across: Px,
    texts: &[String],
    ending: &[String],
    tone: Tone,
) {
    const GAP: Px = px(16);

    let frame = canvas.frame;
    let mut room = frame.span(range).shrunk(size::GAP_L);
    if let Some(label) = frame.fit(ending, room, across, Anchor::End, Tone::Strong) {
        room.end = room.end - Font::STRONG.width(&label.text) - GAP;
        canvas.add(Depth::BarText, label);
    }
    canvas.extend(Depth::BarText, frame.fit(texts, room, across, Anchor::Start, tone));
}
