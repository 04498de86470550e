//! The two scales that face each other: the lease of the leader, and the promises of its followers.

use crate::view::gesture::{ScaleEnd, Speed};
use crate::view::group::Run;
use crate::view::group::paint::Paint;
use crate::view::{Anchor, Label, Point, Px, ScaleMark, Tone};
use leaseline::id::ProcessId;
use leaseline::protocol::ReadMode;
use leaseline::time::{Duration, Instant, TimeRange};
use leaseline::trace::history::{LeaseSpan, Promise};
use leaseline::trace::words::duration;

const MILLION: u64 = 1_000_000;

/// The leader's lease, from the sending of the last round that a majority answered. Red where it is
/// relied on although somebody else may lead, or after its end. It is faint if leaders do not answer from it.
pub(super) fn lease(run: &Run<'_>, paint: &mut Paint, y: Px) {
    let (change, thick) = (run.change, run.bands.scale);
    let Some(lease) = change.lease else { return };
    let hue = run.look(change.old.replica).hue;
    let is_used = run.info.reads == ReadMode::Lease;
    let class = format!("h{hue}-tint{}", if is_used { "" } else { " unused" });
    let before = TimeRange::new(change.old.range.from, lease.range.from);
    paint.area(before, (y, thick), &format!("{class} past"));
    paint.area(lease.range, (y, thick), &class);
    if !is_used {
        let says = format!("{}'s lease: reads do not use it", run.name(lease.leader));
        let says = [says, "not used".to_owned()];
        let at = Point::new(paint.at(lease.range.from) + Px::whole(8), y + thick - Px::whole(7));
        let room = paint.room(lease.range) - Px::whole(16);
        return paint.fitting(&says, at, room, (Tone::Faint, Anchor::Start), "");
    }
    ticks(run, paint, lease.leader, lease.range, (y + thick - tick(thick), y + thick));
    let bare = relied_too_long(run, &lease);
    if let Some(bare) = bare {
        paint.maybe_late(bare, (y, thick), "bare", true);
    }
    let post = format!("post h{hue}-line");
    paint.post(lease.range.to, (y - Px::whole(2), y + thick + Px::whole(2)), &post);
    lease_words(run, paint, y + thick, &lease, bare);
}

/// The end of the leader's lease, where it can be held to change what the lease allows for.
pub(super) fn lease_end(run: &Run<'_>, paint: &Paint, y: Px) -> Option<ScaleMark> {
    let can_move =
        |lease: &LeaseSpan| run.info.reads == ReadMode::Lease && !is_given_up(run, lease);
    let lease = run.change.lease.filter(can_move)?;
    let title = "The end of the lease. Drag it to change how much drift the lease allows for";
    let usual = run.info.lease;
    end(run, paint, (lease.leader, Speed::Allowance), (lease.range, usual), y, title.to_owned())
}

/// Whether its leader gave it up to hand over.
fn is_given_up(run: &Run<'_>, lease: &LeaseSpan) -> bool {
    run.group.given_up(lease.leader).any(|at| at == lease.range.to)
}

/// The end of a follower's promise, where it can be held to change the speed of its clock.
pub(super) fn promise_end(
    run: &Run<'_>,
    paint: &Paint,
    replica: ProcessId,
    y: Px,
) -> Option<ScaleMark> {
    let (promise, until) = last_promise(run, replica)?;
    let speed = Speed::Clock(replica.index() - run.run_info.n_clients);
    let title =
        format!("The end of {0}'s promise. Drag it to change {0}'s clock", run.name(replica));
    if promise.range.to > until {
        return None;
    }
    let usual = run.info.election_timeout;
    end(run, paint, (replica, speed), (promise.range, usual), y, title)
}

/// The end of a scale that is as long as it usually is, by the clock of its process. Where something cut it
/// short, its length says nothing of a speed.
fn end(
    run: &Run<'_>,
    paint: &Paint,
    (process, speed): (ProcessId, Speed),
    (range, usual): (TimeRange, Duration),
    y: Px,
    title: String,
) -> Option<ScaleMark> {
    let rate = MILLION.saturating_add_signed(run.rate_ppm(process).into()).max(1);
    let truly = |own: Duration| own.micros() * MILLION / rate;
    let is_usual = range.length().micros().abs_diff(truly(usual)) < 1000;
    // What the scale would be at 0 %: of the lease by the leader's clock, of a promise by an exact one.
    let whole = match speed {
        Speed::Allowance => Duration::from_micros(truly(run.info.election_timeout)),
        Speed::Clock(_) => usual,
    };
    let (at, reach) = (paint.at(range.to), Px::whole(10));
    let area = paint.plane.area((at - reach, at + reach), (y, y + run.bands.scale));
    let is_seen = paint.scale.range().contains(range.to);
    let end = ScaleEnd { process, speed, whole };
    (is_usual && is_seen).then_some(ScaleMark { end, range, area, title })
}

/// When the old leader relied on its lease although nothing stood behind it, or although it was over.
fn relied_too_long(run: &Run<'_>, lease: &LeaseSpan) -> Option<TimeRange> {
    let relied = run.change.relied_until.unwrap_or(lease.range.to);
    // Behind a late answer, there may be a new lease.
    let relied = match (run.change.next, run.change.until) {
        (None, Some(answered)) => relied.min(answered),
        _ => relied,
    };
    let bare = TimeRange::new(run.change.alone_until().min(lease.range.to), relied);
    (run.info.reads == ReadMode::Lease && !bare.is_empty()).then_some(bare)
}

/// What the lease is and when it ends; `bare`: where it was relied on for too long.
fn lease_words(
    run: &Run<'_>,
    paint: &mut Paint,
    foot: Px,
    lease: &LeaseSpan,
    bare: Option<TimeRange>,
) {
    let (leader, long) = (run.name(lease.leader), duration(lease.range.length()));
    let (ends, alone_until) = (lease.range.to, run.change.alone_until());
    let is_too_long = bare.is_some() && ends > alone_until;
    let says = [
        format!(
            "{leader}'s lease: {long} from the sending of the last round that a majority answered"
        ),
        format!("{leader}'s lease: {long} from the last answered round"),
        format!("{leader}'s lease"),
    ];
    // What is wrong with its end is said behind it.
    let ends_how = if is_given_up(run, lease) { "given up" } else { "ends" };
    let end = if is_too_long {
        String::new()
    } else {
        format!("{ends_how} {}", run.run_info.time.hundredths(ends))
    };
    let within = TimeRange::new(lease.range.from, ends.min(run.report.history.end));
    // No letters on the hatch.
    let within = bare.map_or(within, |bare| {
        let before = TimeRange::new(within.from, bare.from.min(within.to));
        let behind = TimeRange::new(bare.to, within.to);
        if behind.length() > before.length() { behind } else { before }
    });
    let tone = Tone::Holder(run.look(lease.leader).hue);
    // A thin scale has no room between the letters and its ticks.
    let above = if run.bands.scale < Px::whole(20) { 5 } else { 7 };
    scale_words(paint, within, foot - Px::whole(above), (&says, &end), tone);
    let Some(bare) = bare else { return };
    let says = if is_too_long {
        let late = duration(ends.since(alone_until));
        [format!("ends {}: {late} too late", run.run_info.time.hundredths(ends)), late]
    } else {
        let after = duration(bare.to.since(ends));
        [format!("used {after} after its end"), after]
    };
    let at = Point::new(paint.at(bare.to.max(ends)) + Px::whole(9), foot - Px::whole(6));
    let room = paint.scale.end() - at.x;
    paint.fitting(&says, at, room, (Tone::Bad, Anchor::Start), "halo t-em");
}

/// A follower's last promise to the old leader: it votes for nobody else for so long.
pub(super) fn promise(run: &Run<'_>, paint: &mut Paint, replica: ProcessId, y: Px) {
    let thick = run.bands.scale;
    let Some((promise, until)) = last_promise(run, replica) else { return };
    // With its vote for the next leader it is over.
    let range = TimeRange::new(promise.range.from, promise.range.to.min(until));
    paint.area(TimeRange::new(Instant::ZERO, range.from), (y, thick), "promise past");
    paint.area(range, (y, thick), "promise");
    ticks(run, paint, replica, range, (y, y + tick(thick)));
    paint.post(range.to, (y - Px::whole(2), y + thick + Px::whole(2)), "post");
    let (name, own) = (run.name(replica), duration(run.info.election_timeout));
    let is_usual = range.length() == run.info.election_timeout;
    let says = match (range.from == Instant::ZERO, is_usual) {
        // It began before the run, so it is longer than what is drawn.
        (true, _) => vec![],
        (_, true) => vec![
            format!("{name} votes for nobody else for {own} after a heartbeat"),
            format!("{name} votes for nobody else for {own}"),
        ],
        _ => {
            let really = duration(range.length());
            vec![
                format!(
                    "{name} votes for nobody else for {own} after a heartbeat. Really that is {really}"
                ),
                format!("{name} votes for nobody else for {own}, really {really}"),
            ]
        }
    };
    let says = [says, vec![format!("{name} votes for nobody else")]].concat();
    let end = format!("until {}", run.run_info.time.hundredths(range.to));
    scale_words(paint, range, y + thick - Px::whole(4), (&says, &end), Tone::Plain);
}

/// A follower's last promise to the old leader, and when the next leader's term ended it.
fn last_promise(run: &Run<'_>, replica: ProcessId) -> Option<(Promise, Instant)> {
    let until = run.change.next.map_or(Instant::MAX, |next| next.range.from);
    let (old, counts_until) = (run.change.old.replica, run.change.until.unwrap_or(Instant::MAX));
    let is_it =
        |it: &&Promise| it.replica == replica && it.leader == old && it.range.from <= counts_until;
    Some((*run.group.promises.iter().rev().find(is_it)?, until))
}

/// What a scale is, at its beginning, and when it ends, at its end.
fn scale_words(
    paint: &mut Paint,
    range: TimeRange,
    base: Px,
    (says, end): (&[String], &str),
    tone: Tone,
) {
    let room = paint.room(range);
    let end_room = Tone::Strong.font().width(end) + Px::whole(16);
    if end_room < room && !end.is_empty() {
        let at = Point::new(paint.at(range.to) - Px::whole(8), base);
        paint.label(Label::fixed(end, at, Anchor::End, Tone::Strong), "");
    }
    let at = Point::new(paint.at(range.from) + Px::whole(8), base);
    paint.fitting(says, at, room - end_room - Px::whole(16), (tone, Anchor::Start), "");
}

/// How long a tick is: on a thin scale it would cross the letters.
fn tick(thick: Px) -> Px {
    Px::whole(if thick < Px::whole(20) { 2 } else { 5 })
}

/// A tick for each heartbeat interval of the replica's own clock: those of a fast one are narrow.
fn ticks(run: &Run<'_>, paint: &mut Paint, replica: ProcessId, range: TimeRange, across: (Px, Px)) {
    let rate = MILLION.saturating_add_signed(run.rate_ppm(replica).into());
    let each = run.info.heartbeat.micros() * MILLION / rate.max(1);
    let n = range.length().micros() / each.max(1);
    // Too many would be a gray band.
    if n == 0 || n > 100 {
        return;
    }
    let lines = (1..=n).map(|n| {
        let x = paint.at(range.from + Duration::from_micros(each * n));
        (Point::new(x, across.0), Point::new(x, across.1))
    });
    let lines = lines.collect();
    paint.lines(lines, "tick");
}
