//! The lock's lane: a bar for each grant, with a notch for each renewal.

use leaseline::sim::protocol::{GrantEnd, RequestKind};
use leaseline::sim::time::{Duration, TimeRange};
use leaseline::trace::describe::{self, short_duration};

use leaseline::trace::history::Grant;

use crate::view::control::{Target, longest_renewal_gap_start};
use crate::view::lock::service;

use crate::view::{
    Anchor, Appearance, Area, Canvas, Depth, Figure, Heading, LabelRequest, Placement, Point,
    Priority, Px, Shape, Site, Span, Tone, center, px,
};

/// The smallest distance between two notches or crosses. Closer marks would blur together.
const MARK_SPACING: Px = px(12);

pub(super) fn draw(canvas: &mut Canvas<'_>, lane: Span, bar: Span) {
    let Canvas { info, history, .. } = *canvas;
    let process = info.service();
    let line = center(bar);
    let names = service::names(info);
    let heading = Heading { names, ..canvas.heading(process, lane, line + px(4), Vec::new()) };
    canvas.begin_lane(process, "service", line, heading, service::SUMMARY.to_owned());
    canvas.draw_baseline(line);
    service::draw_lock_delays(canvas, bar);
    let mut has_renewal_label = false;
    for (index, grant) in history.grants.iter().enumerate() {
        canvas.set_rail(Target::Renewal(grant.client), bar.0 - px(3));
        for held in &grant.held {
            draw_lease(canvas, grant, *held, bar, history.grants.get(index + 1));
        }
        label_foreign_end(canvas, grant, bar);
        let notches = draw_notches(canvas, grant, bar);
        if !notches.is_empty() && !has_renewal_label {
            label_notches(canvas, grant, &notches);
            has_renewal_label = true;
        }
    }
    if let Some(first) = history.grants.first() {
        draw_ttl_bracket(canvas, first, bar);
    }
    for kind in [RequestKind::Renew, RequestKind::Release] {
        draw_lost_requests(canvas, kind, bar.0);
    }
}

/// Draws one uninterrupted interval of a grant.
fn draw_lease(
    canvas: &mut Canvas<'_>,
    grant: &Grant,
    held: TimeRange,
    bar: Span,
    next: Option<&Grant>,
) {
    let frame = canvas.frame;
    let appearance = Appearance::for_client(grant.client);
    let range = TimeRange::new(held.from, held.to.min(frame.until));
    let Some(area) = canvas.reserve(range, bar) else { return };
    let mut shapes = vec![Shape::rounded(area, px(3), appearance.solid())];
    let cause = grant.ended.filter(|(at, _)| *at == held.to && frame.shows(*at));
    let mut ending = match cause {
        Some((_, GrantEnd::Release)) => None,
        Some((_, GrantEnd::WorkLimit)) => Some("no poll in time"),
        Some((_, cause)) => Some(service::end_cause(cause)),
        None => grant.expires_at.is_none().then_some("never expires →"),
    };
    let start = area.x + px(8);
    let mut end = area.right() - px(4);
    // If the lock service grants the lock twice, the later bar covers the end of this bar.
    if let Some(next) = next.filter(|next| held.contains(next.at)) {
        end = frame.along(next.at) - px(4);
        ending = None;
    }

    let name = canvas.info.name(grant.client);
    let noun = canvas.token_name();
    let holder = match grant.token.filter(|_| canvas.layout.layers.tokens) {
        Some(n) => texts!["held by {name}, {noun} {n}", "{name}, {noun} {n}", "{name}, {n}", "{n}"],
        None => texts!["held by {name}", "{name}"],
    };
    let ending = Vec::from_iter(ending.map(str::to_owned));
    // The margin at the end leaves room for the handle of the TTL.
    let along = (start + px(40), end - px(7));
    let ending = frame.fit(&ending, along, center(bar), Anchor::End, Tone::Strong);
    let end = ending.as_ref().map_or(end, |label| label.area().x - px(6));
    let holder = frame.fit(&holder, (start, end), center(bar), Anchor::Start, Tone::Plain);
    let labels = holder.into_iter().chain(ending);
    shapes.extend(labels.map(|label| Shape::Text(label.with_class(appearance.on_solid()))));
    let title = service::title(canvas, grant, held);
    canvas.add(Depth::Bars, service::figure(grant, area, shapes).title(title));
}

/// Cuts a notch into a bar at each renewal. Returns the positions of the visible notches.
fn draw_notches(canvas: &mut Canvas<'_>, grant: &Grant, bar: Span) -> Vec<Point> {
    let frame = canvas.frame;
    let name = canvas.info.name(grant.client);
    let mut renewals: Vec<_> = grant.renewals.iter().filter(|(at, _)| frame.shows(*at)).collect();
    renewals.dedup_by(|next, kept| frame.along(next.0) - frame.along(kept.0) < MARK_SPACING);
    for &&(at, record) in &renewals {
        let edge = frame.point(at, bar.0 - px(1));
        let corners = [(-4, 0), (0, 7), (4, 0)].map(|(dx, dy)| edge.shifted(px(dx), px(dy)));
        let figure = Figure::new(vec![Shape::polyline(corners.into(), "notch")]);
        let title = format!("{}: {name} renews its lease", frame.time(at));
        canvas.add(Depth::Marks, figure.title(title).record(record));
    }
    renewals.iter().map(|(at, _)| frame.point(*at, bar.0)).collect()
}

/// Labels one of the notches, of which there must be at least one.
fn label_notches(canvas: &mut Canvas<'_>, grant: &Grant, notches: &[Point]) {
    let tone = Tone::Holder(Appearance::for_client(grant.client).hue);
    // The spot above a notch is left free for the knob of the renewal interval.
    let sides = |at: &Point| {
        [Placement::near(*at, 8, -5, Anchor::Start), Placement::near(*at, -8, -5, Anchor::End)]
    };
    // After the first notch, try those farthest from the label of the TTL's bracket.
    let (first, rest) = notches.split_at(1);
    let placements = first.iter().chain(rest.iter().rev()).flat_map(sides).collect();
    let within = canvas.strategy.label_bounds(canvas.frame, canvas.lane_span());
    let request = LabelRequest::new(texts!["renews"], tone, placements, within);
    canvas.queue_label_request(Priority::Event, LabelRequest { max_crossings: 0, ..request });
}

/// Explains the end of a grant that another client caused.
fn label_foreign_end(canvas: &mut Canvas<'_>, grant: &Grant, bar: Span) {
    let Canvas { run, frame, info, history, .. } = *canvas;
    let Some((at, cause)) = grant.ended.filter(|(at, _)| frame.shows(*at)) else { return };
    let request =
        grant.end_record.and_then(|end| run.trace.originating_request(run.trace.get(end)));
    let Some(request) = request.and_then(|request| history.message(request.number)) else { return };
    if request.name.client == grant.client {
        return;
    }
    let holder = info.name(grant.client);
    let other = info.name(request.name.client);
    let texts = match cause {
        GrantEnd::Release => texts!["{other} releases {holder}'s lock", "released by {other}"],
        GrantEnd::Reacquired => texts!["same identity, so {other} gets it too", "same identity"],
        _ => return,
    };
    let (from, to) = frame.line_at(at, (bar.0 - px(3), bar.1 + px(3)));
    canvas.add(Depth::Marks, Shape::lines([(from, to)], "lost crash"));
    canvas.queue_label(Priority::Fault, Site::Around(Area::between(from, to)), Tone::Bad, texts);
}

/// Draws a bracket over the countdown in which a released lease came closest to expiring.
fn draw_ttl_bracket(canvas: &mut Canvas<'_>, grant: &Grant, bar: Span) {
    let frame = canvas.frame;
    let appearance = Appearance::for_client(grant.client);
    let (Some((_, GrantEnd::Release)), Some(expiry)) = (grant.ended, grant.expires_at) else {
        return;
    };
    let start = longest_renewal_gap_start(grant, frame.until);
    let expiry = start + expiry.since(grant.renewals.last().map_or(grant.at, |(at, _)| *at));
    canvas.set_rail(Target::Ttl(grant.client), bar.0 - px(6));
    let area = frame.area(TimeRange::new(start, expiry), (bar.0 - px(8), bar.0 - px(4)));
    let Some(area) = area.filter(|_| frame.shows(expiry)) else { return };
    let left = area.x;
    let right = area.right();
    let top = area.y;
    let bottom = area.bottom();
    let corners = [(left, bottom), (left, top), (right, top), (right, bottom)];
    let corners = corners.map(|(x, y)| Point::new(x, y)).into();
    canvas.add(Depth::Lines, Shape::polyline(corners, appearance.stroke().with("m thin")));
    canvas.placer.block(area.grown(px(2)));

    let name = canvas.info.name(grant.client);
    let ttl = duration_adjective(expiry.since(start));
    let site = Site::Beside(Area::around(Point::new(right, top - px(1)), Px::ZERO));
    let texts = texts!["{name}'s {ttl} limit", "{ttl} limit"];
    canvas.queue_label(Priority::State, site, Tone::Holder(appearance.hue), texts);
}

/// Formats a duration for use before a noun: "10-second", "2.5 s".
fn duration_adjective(duration: Duration) -> String {
    let seconds = duration.micros() / 1_000_000;
    if duration == Duration::from_seconds(seconds) && seconds < 120 {
        format!("{seconds}-second")
    } else {
        short_duration(duration)
    }
}

/// Draws a cross for each of the holder's requests that was lost on its way to the lock service.
fn draw_lost_requests(canvas: &mut Canvas<'_>, kind: RequestKind, across: Px) {
    let request = describe::request(kind);
    let Canvas { frame, info, history, options, .. } = *canvas;
    let mut lost: Vec<_> = history
        .messages
        .iter()
        .filter(|message| message.name.kind == kind && !message.name.reply)
        .filter(|message| message.arrival.is_some_and(|arrival| arrival.loss.is_some()))
        .filter(|message| {
            history.holder_at(message.sent_at).is_some_and(|grant| grant.client == message.from)
        })
        .filter(|message| {
            frame.shows(message.sent_at) && !options.hidden_messages.contains(&message.name)
        })
        .map(|message| (frame.point(message.sent_at, across), message))
        .collect();
    lost.dedup_by(|next, kept| next.0.x - kept.0.x < MARK_SPACING);
    for (n, (at, message)) in lost.into_iter().enumerate() {
        let time = frame.time(message.sent_at);
        let name = info.name(message.from);
        let figure =
            Figure::new(vec![Shape::circle(at, px(6), "notch"), Shape::cross(at, px(3), "lost")])
                .record(message.record);
        canvas.add(Depth::Marks, figure.title(format!("{time}: {name}'s {request} is lost")));
        canvas.placer.block(Area::around(at, px(4)));
        if n == 0 {
            let above = Area::around(at, Px::ZERO);
            canvas.queue_label(
                Priority::Fault,
                Site::Around(above),
                Tone::Bad,
                texts!["{request} lost"],
            );
        }
    }
}
