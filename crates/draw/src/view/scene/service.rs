//! The lock service's lane: who really holds the lease.

use crate::view::{Anchor, Area, Density, Label, LabelRequest, Place, Point, Px, Tone};
use leaseline::time::{Instant, TimeRange};
use leaseline::trace::history::RefusedRequest;
use leaseline::trace::words;

use super::stage::Room;
use super::{
    Context, DelayBar, LabelRequests, Lane, LaneKind, RefusalMark, Urgency, bar_text, fault, lease,
    queue,
};

/// The lane, and requests for its labels.
pub(super) fn lane(context: &Context<'_>, labels: &mut LabelRequests) -> Lane {
    let stage = context.stage;
    let service = context.run_info.service();
    let line = Px((stage.bar.0 + stage.bar.1).0 / 2);
    let given = context.history.ttl_given();
    let ttl = given.or(context.config.ttl).map(|ttl| format!("TTL {}", words::duration(ttl)));
    let asked = context.config.ttl.filter(|_| given.is_some());
    let asked = asked.map(|asked| format!("asked: {}", words::duration(asked)));
    let ttl = ttl.unwrap_or_else(|| "leases never expire".to_owned());
    let notes: Vec<&str> =
        [Some(&ttl), asked.as_ref()].into_iter().flatten().map(String::as_str).collect();
    let mut lane = Lane {
        process: service,
        name: "service".to_owned(),
        kind: LaneKind::Service,
        area: stage.lane_area(stage.service),
        summary: "Lock service: who really holds the lease".to_owned(),
        heading: context.heading(service, stage.service, line, &notes),
        faults: fault::faults(context, service, stage.service, labels),
        ..Lane::default()
    };
    for grant in &context.history.grants {
        for held in &grant.held {
            lease::bar(context, grant, *held, &mut lane, labels);
        }
    }
    for refused in &context.history.refusals {
        let request = context.trace.request_behind(context.trace.get(refused.record));
        let is_folded = request.is_some_and(|request| context.folds.hides(request.number));
        if !stage.shows(refused.at) || is_folded {
            continue;
        }
        let at = stage.point(refused.at, stage.bar.0);
        labels.placer.block(Area::around(at, Px::whole(5)));
        lane.refusals.push(RefusalMark {
            at,
            record: refused.record,
            title: refusal(context, refused),
        });
    }
    if let Some(ttl) = given.filter(|_| stage.plane.is_down()) {
        let at = Point::new(line, Px::whole(28));
        let text = format!("TTL {}", words::duration(ttl));
        lane.heading.push(Label::fixed(text, at, Anchor::Middle, Tone::Number));
    }
    delays(context, &mut lane, labels);
    queue::places(context, &mut lane, labels);
    free(context, labels);
    lane
}

fn refusal(context: &Context<'_>, refused: &RefusedRequest) -> String {
    let holder = context.history.holder_at(refused.at);
    let holder = holder.map(|grant| context.run_info.name(grant.client));
    format!(
        "{}: {}'s {} is refused: {}",
        context.run_info.time.instant(refused.at),
        context.run_info.name(refused.client),
        words::request(refused.request),
        words::refusal(&context.run_info.errors, refused.why, holder),
    )
}

/// The times in which nobody gets the lock because its last holder did not release it.
fn delays(context: &Context<'_>, lane: &mut Lane, labels: &mut LabelRequests) {
    let stage = context.stage;
    let delays = &context.history.lock_delays;
    for (n, delay) in delays.iter().enumerate() {
        // A restart can begin it again.
        let next = delays.get(n + 1).map_or(context.config.until, |next| next.from);
        let range = TimeRange::new(delay.from, delay.to.min(next));
        let Some(area) = stage.area(range, stage.bar) else { continue };
        labels.placer.block(area);
        let to = context.run_info.time.instant(range.to);
        let texts = [
            format!("lock-delay: nobody gets it until {to}"),
            format!("lock-delay until {to}"),
            "lock-delay".to_owned(),
        ];
        bar_text::write(context, lane, area, Tone::Plain, texts, ["lock-", "delay"]);
        let from = context.run_info.time.instant(range.from);
        let title = format!("Lock-delay: nobody gets the lock from {from} to {to}");
        lane.delays.push(DelayBar { area, title });
    }
}

/// Labels the gaps between two grants, in which anybody could have the lock.
fn free(context: &Context<'_>, labels: &mut LabelRequests) {
    let stage = context.stage;
    if stage.density == Density::Min || stage.room == Room::Tight {
        return;
    }
    let held = context.history.grants.iter().flat_map(|it| &it.held);
    let mut taken: Vec<TimeRange> = held.chain(&context.history.lock_delays).copied().collect();
    taken.sort_by_key(|range| range.from);
    let Some(first) = taken.first() else { return };
    let mut to = first.to;
    for next in &taken[1..] {
        // What nobody can see needs no label.
        let seen = stage.scale.x_clamped(next.from) - stage.scale.x_clamped(to) > Px::whole(1);
        if next.from > to && stage.shows(to) && seen {
            let gap = TimeRange::new(to, next.from);
            let length = words::duration(gap.length());
            let texts = vec![format!("free for {length}"), "free".to_owned()];
            let middle = Instant::from_micros((gap.from.micros() + gap.to.micros()) / 2);
            let along = stage.scale.x_clamped(middle);
            let places = if stage.plane.is_down() {
                vec![Place::new(Point::new(stage.bar.0, along + Px::whole(4)), Anchor::Start)]
            } else {
                let y = stage.bar.1 + Px::whole(14);
                vec![Place::new(Point::new(along, y), Anchor::Middle)]
            };
            let (tone, within) = (Tone::Plain, context.within(stage.service));
            let request = LabelRequest::new(texts, tone, places, within);
            labels.add_remark(Urgency::Remark, context.run_info.service(), request);
        }
        to = to.max(next.to);
    }
}
