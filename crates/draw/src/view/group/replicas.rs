//! The replicas: what each of them is, with its name and its clock.

use crate::view::gesture::TimelineItem;
use crate::view::group::paint::Paint;
use crate::view::group::pauses::pauses;
use crate::view::group::{Run, links, scales};
use crate::view::scene::fault_bar;
use crate::view::{Anchor, FaultBar, Label, Lane, Point, Px, Tone};
use leaseline::id::ProcessId;
use leaseline::protocol::ReplicaRole;
use leaseline::time::TimeRange;
use leaseline::trace::history::{FaultSpan, RoleSpan};
use leaseline::trace::words::percent;

pub(super) fn draw(run: &Run<'_>, paint: &mut Paint, lanes: &mut [Lane]) {
    let (bands, replicas) = (&run.bands, run.replicas());
    links::heartbeats(run, paint, &replicas);
    for (place, replica) in replicas.iter().copied().enumerate() {
        let (bar, scale) = (bands.bar_at(place), bands.scale_at(place));
        let lane = &mut lanes[replica.index()];
        lane.area = paint.lane(bands.lane(place, replicas.len()));
        heading(run, lane, bar);
        paint.begin_section();
        for role in run.group.roles.iter().filter(|it| it.replica == replica) {
            self::role(run, paint, role, bar);
        }
        paint.divide_section();
        paint.begin_section();
        if place == 0 {
            scales::lease(run, paint, scale);
            lane.scale_end = scales::lease_end(run, paint, scale);
        } else {
            let apart = if paint.plane.is_down() { 3 } else { 8 };
            lane.faults = links::cuts(run, paint, replica, scale - Px::whole(apart));
            scales::promise(run, paint, replica, scale);
            lane.scale_end = scales::promise_end(run, paint, replica, scale);
        }
        paint.divide_section();
        lane.faults.extend(hand_overs(run, paint, replica, bar));
        lane.faults.extend(crashes(run, paint, replica, bar));
        lane.pauses = pauses(run, paint, replica, (bar, bands.bar));
        outages(run, paint, replica, bar);
    }
}

/// Badge, name and clock.
fn heading(run: &Run<'_>, lane: &mut Lane, bar: Px) {
    let (replica, bands) = (lane.process, &run.bands);
    let is_down = bands.plane.is_down();
    let whole = |x, y| Point::new(Px::whole(x), Px::whole(y));
    let (badge, name, clock, room) = match is_down {
        true => {
            let first = Point::new(bar + Px::whole(4), Px::whole(11));
            (first, first.shifted(Px::whole(9), Px::whole(5)), whole(-4, 29), Px::whole(30))
        }
        false => (whole(20, 8), whole(32, 12), whole(32, 27), bands.names - Px::whole(40)),
    };
    let place = |at: Point| if is_down { at } else { at.shifted(Px::ZERO, bar) };
    lane.badge = Some((run.look(replica), place(badge)));
    let name = Label::shortened(run.name(replica), place(name), Tone::Name, room);
    let rate = run.rate_ppm(replica);
    let (sign, way) = if rate < 0 { ("−", "slow") } else { ("+", "fast") };
    let amount = percent(rate.unsigned_abs());
    let text = match (rate, is_down) {
        (0, true) => "exact".to_owned(),
        (0, false) => "clock exact".to_owned(),
        (_, true) => format!("{sign}{amount} %"),
        (_, false) => format!("clock {amount} % {way}"),
    };
    let tone = if is_wrong(run, replica) { Tone::Bad } else { Tone::Faint };
    let at = if is_down { clock.shifted(bar, Px::ZERO) } else { place(clock) };
    lane.heading = vec![name, Label::fixed(text, at, Anchor::Start, tone)];
}

/// Whether a clock is the reason that a follower's gains more on the leader's than the lease allows for: then
/// a promise can end before the lease does. Of the two it is the one that is farther from true time.
fn is_wrong(run: &Run<'_>, replica: ProcessId) -> bool {
    const MILLION: i64 = 1_000_000;
    let speed = |replica| MILLION + i64::from(run.rate_ppm(replica));
    let error = |replica| run.rate_ppm(replica).unsigned_abs();
    let allowed = MILLION + i64::from(run.info.drift_allowance_ppm);
    let leader = run.change.old.replica;
    let gains_too_much = |follower| speed(follower) * MILLION > speed(leader) * allowed;
    if replica == leader {
        let mut followers = run.run_info.nodes().filter(|it| *it != leader);
        followers.any(|it| gains_too_much(it) && error(leader) > error(it))
    } else {
        gains_too_much(replica) && error(replica) >= error(leader)
    }
}

/// What a replica is for a while.
fn role(run: &Run<'_>, paint: &mut Paint, span: &RoleSpan, from: Px) {
    let bar = (from, run.bands.bar);
    match span.role {
        ReplicaRole::Leader => leader(run, paint, span, bar),
        ReplicaRole::Candidate => candidate(run, paint, span, bar),
        ReplicaRole::Follower => {
            paint.area(span.range, bar, "follower");
            let texts = [format!("Follower, term {}", span.term), format!("term {}", span.term)];
            let room = paint.room(before_pause(run, span)) - Px::whole(20);
            let at = Point::new(paint.at(span.range.from) + Px::whole(10), base_on(bar));
            paint.fitting(&texts, at, room, (Tone::Faint, Anchor::Start), "");
        }
    }
}

fn candidate(run: &Run<'_>, paint: &mut Paint, span: &RoleSpan, bar: (Px, Px)) {
    let hue = run.look(span.replica).hue;
    paint.area(span.range, bar, &format!("h{hue}-tint"));
    let mut roles = run.group.roles.iter().filter(|it| it.replica == span.replica);
    let wins = roles.any(|it| it.range.from == span.range.to && it.role == ReplicaRole::Leader);
    let texts: &[&str] = match wins {
        true => &["asks for votes"],
        false => &["asks for votes, but gets no majority", "gets no majority", "no majority"],
    };
    let texts: Vec<_> = texts.iter().map(|it| (*it).to_owned()).collect();
    let at = Point::new(paint.at(span.range.from) + Px::whole(8), base_on(bar));
    let room = paint.room(before_pause(run, span)) - Px::whole(12);
    paint.fitting(&texts, at, room, (Tone::Holder(hue), Anchor::Start), "");
}

fn leader(run: &Run<'_>, paint: &mut Paint, span: &RoleSpan, bar: (Px, Px)) {
    let look = run.look(span.replica);
    let hue = look.hue;
    paint.area(span.range, bar, &format!("h{hue}"));
    // Its color pales where it must ask a majority first.
    let own = run.change.old.record == span.record;
    let alone = run.change.relied_until.filter(|until| own && *until < span.range.to);
    if let Some(until) = alone {
        let rest = TimeRange::new(until, span.range.to);
        paint.area(rest, bar, "paper");
        paint.area(rest, bar, &format!("h{hue}-tint"));
        let texts = ["still leader, must ask a majority first", "must ask first"];
        let at = Point::new(paint.at(until) + Px::whole(10), base_on(bar));
        let room = paint.room(rest) - Px::whole(14);
        let style = (Tone::Holder(hue), Anchor::Start);
        paint.fitting(&texts.map(str::to_owned), at, room, style, "");
    }
    let (along, room) = (paint.at(span.range.from), paint.room(before_pause(run, span)));
    if room > Px::whole(24) {
        let at = Point::new(along + Px::whole(14), bar.0 + bar.1.half());
        paint.badge(look, at, format!("h{hue}-on"));
    }
    let texts = [format!("Leader, term {}", span.term), format!("term {}", span.term)];
    let at = Point::new(along + Px::whole(25), base_on(bar));
    paint.fitting(&texts, at, room - Px::whole(34), (Tone::Name, Anchor::Start), on(hue));
}

/// The baseline of a text in the middle of a bar.
fn base_on((from, thick): (Px, Px)) -> Px {
    from + thick.half() + Px::whole(4)
}

/// The part of a bar on which a text can be read.
fn before_pause(run: &Run<'_>, span: &RoleSpan) -> TimeRange {
    let pauses = run.report.history.pauses_of(span.replica).map(|it| it.range.from);
    let first = pauses.filter(|at| *at >= span.range.from).min();
    TimeRange::new(span.range.from, first.map_or(span.range.to, |at| at.min(span.range.to)))
}

/// When a leader told others to take over: a line across its bar, which can be moved.
fn hand_overs(run: &Run<'_>, paint: &mut Paint, replica: ProcessId, bar: Px) -> Vec<FaultBar> {
    let mut bars = Vec::new();
    // A leader hands over only once.
    let place = run.info.transfers.iter().position(|it| *it == replica);
    let item = place.map(TimelineItem::Transfer);
    let own = run.group.hand_overs.iter().filter(|it| it.leader == replica);
    let shown = paint.scale.range();
    for it in own.filter(|it| shown.contains(it.at)) {
        let (leader, to) = (run.name(replica), run.name(it.to));
        let along = paint.at(it.at);
        let across = (bar, bar + run.bands.bar);
        paint.line(Point::new(along, across.0), Point::new(along, across.1), "hands-over");
        let at = Point::new(along + Px::whole(9), base_on((bar, run.bands.bar)));
        let leads = run
            .group
            .roles
            .iter()
            .find(|role| role.replica == replica && role.range.contains(it.at));
        let ends = leads.map_or(it.at, |role| role.range.to);
        let room = paint.room(TimeRange::new(it.at, ends)) - Px::whole(12);
        let texts = [format!("hands over to {to}"), format!("to {to}")];
        paint.fitting(&texts, at, room, (Tone::Name, Anchor::Start), on(run.look(replica).hue));
        bars.extend(item.map(|item| FaultBar {
            item,
            has_cross: false,
            record: it.record,
            name: format!("{leader} hands over to {to}"),
            begins: it.at,
            lasts: None,
            area: paint.plane.area((along, along), across),
            title: format!("{leader} hands over to {to} at {}", run.run_info.time.instant(it.at)),
        }));
    }
    bars
}

/// Where a replica crashes: its bar ends there, and that can be moved.
fn crashes(run: &Run<'_>, paint: &Paint, replica: ProcessId, bar: Px) -> Vec<FaultBar> {
    let own = run.report.history.faults.iter().filter(|it| it.process == replica);
    let crash = |fault: &FaultSpan| {
        let info = run.run_info.faults.get(usize::from(fault.fault))?;
        let is_crash = info.cuts.is_empty() && paint.scale.range().contains(info.at);
        let along = paint.at(info.at);
        let area = paint.plane.area((along, along), (bar, bar + run.bands.bar));
        is_crash.then(|| fault_bar(run.run_info.time, fault, info, info.at, area))
    };
    own.filter_map(crash).collect()
}

/// The class of letters on a leader's own color.
fn on(hue: u8) -> &'static str {
    let on = ["h0-on on", "h1-on on", "h2-on on", "h3-on on", "h4-on on", "h5-on on"];
    on[usize::from(hue) % on.len()]
}

/// Where a replica is down.
fn outages(run: &Run<'_>, paint: &mut Paint, replica: ProcessId, bar: Px) {
    let base = base_on((bar, run.bands.bar));
    for outage in run.report.history.outages_of(replica) {
        let at = Point::new(paint.at(outage.range.from) + Px::whole(8), base);
        let room = paint.room(outage.range) - Px::whole(10);
        let texts = [format!("{} is down", run.name(replica)), "down".to_owned()];
        paint.fitting(&texts, at, room, (Tone::Bad, Anchor::Start), "halo");
    }
}
