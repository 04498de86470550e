//! The lock's lane: a bar for each grant, with a notch for each renewal.

use leaseline::protocol::{GrantEnd, RequestKind};
use leaseline::time::TimeRange;
use leaseline::trace::describe;
use leaseline::trace::history::Grant;

use crate::view::control::{Target, longest_renewal_gap_start};
use crate::view::lock::service;
use crate::view::text::short_duration;
use crate::view::{
    Anchor, Appearance, Area, Canvas, Depth, Figure, Heading, Point, Priority, Px, Shape, Site,
    Span, Tone, center, px,
};

/// The smallest distance between two notches or crosses. Closer marks would blur together.
const MARK_SPACING: Px = px(6);

pub(super) fn draw(canvas: &mut Canvas<'_>, lane: Span, bar: Span) {
    let Canvas { info, history, .. } = *canvas;
    let (process, line) = (info.service(), center(bar));
    let names = vec![describe::service_heading(info), "Lock".to_owned()];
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
        if let Some(first) = draw_notches(canvas, grant, bar).filter(|_| !has_renewal_label) {
            let tone = Tone::Holder(Appearance::for_client(grant.client).hue);
            // The spot above the first notch is left free for the knob of the renewal interval.
            let knob = Area::around(Point::new(first.middle().x, bar.0 - px(9)), px(2));
            canvas.queue_label(Priority::Event, Site::Beside(knob), tone, texts!["renews"]);
            has_renewal_label = true;
        }
    }
    if let Some(first) = history.grants.first() {
        draw_ttl_bracket(canvas, first, bar);
    }
    draw_lost_renewals(canvas, bar.0);
}

/// Draws one uninterrupted interval of a grant.
fn draw_lease(
    canvas: &mut Canvas<'_>,
    grant: &Grant,
    held: TimeRange,
    bar: Span,
    next: Option<&Grant>,
) {
    let (frame, appearance) = (canvas.frame, Appearance::for_client(grant.client));
    let range = TimeRange::new(held.from, held.to.min(frame.until));
    let Some(area) = canvas.reserve(range, bar) else { return };
    let mut shapes = vec![Shape::rounded(area, px(3), appearance.solid())];
    let cause = grant.ended.filter(|(at, _)| *at == held.to && frame.shows(*at));
    let mut ending = match cause {
        Some((_, GrantEnd::Release)) => None,
        Some((_, cause)) => Some(service::end_cause(cause)),
        None => grant.expires_at.is_none().then_some("never expires →"),
    };
    let (start, mut end) = (area.x + px(8), area.right() - px(4));
    // If the lock service grants the lock twice, the later bar covers the end of this bar.
    if let Some(next) = next.filter(|next| held.contains(next.at)) {
        (end, ending) = (frame.along(next.at) - px(4), None);
    }

    let (name, noun) = (canvas.info.name(grant.client), canvas.token_name());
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

/// Cuts a notch into a bar at each renewal. Returns the position of the first visible notch.
fn draw_notches(canvas: &mut Canvas<'_>, grant: &Grant, bar: Span) -> Option<Area> {
    let (frame, name) = (canvas.frame, canvas.info.name(grant.client));
    let mut renewals: Vec<_> = grant.renewals.iter().filter(|(at, _)| frame.shows(*at)).collect();
    renewals.dedup_by(|next, kept| frame.along(next.0) - frame.along(kept.0) < MARK_SPACING);
    for &&(at, record) in &renewals {
        let edge = frame.point(at, bar.0 - px(1));
        let corners = [(-4, 0), (0, 7), (4, 0)].map(|(dx, dy)| edge.shifted(px(dx), px(dy)));
        let figure = Figure::new(vec![Shape::polyline(corners.into(), "notch")]);
        let title = format!("{}: {name} renews its lease", frame.time(at));
        canvas.add(Depth::Marks, figure.title(title).record(record));
    }
    renewals.first().map(|(at, _)| Area::around(frame.point(*at, bar.0 + px(3)), Px::ZERO))
}

/// Draws a bracket over the countdown in which a released lease came closest to expiring.
fn draw_ttl_bracket(canvas: &mut Canvas<'_>, grant: &Grant, bar: Span) {
    let (frame, appearance) = (canvas.frame, Appearance::for_client(grant.client));
    let (Some((_, GrantEnd::Release)), Some(expiry)) = (grant.ended, grant.expires_at) else {
        return;
    };
    let start = longest_renewal_gap_start(grant, frame.until);
    let expiry = start + expiry.since(grant.renewals.last().map_or(grant.at, |(at, _)| *at));
    canvas.set_rail(Target::Ttl(grant.client), bar.0 - px(6));
    let area = frame.area(TimeRange::new(start, expiry), (bar.0 - px(8), bar.0 - px(4)));
    let Some(area) = area.filter(|_| frame.shows(expiry)) else { return };
    let (left, right, top, bottom) = (area.x, area.right(), area.y, area.bottom());
    let corners = [(left, bottom), (left, top), (right, top), (right, bottom)];
    let corners = corners.map(|(x, y)| Point::new(x, y)).into();
    canvas.add(Depth::Lines, Shape::polyline(corners, appearance.stroke().with("m thin")));
    canvas.placer.block(area.grown(px(2)));

    let (name, ttl) = (canvas.info.name(grant.client), short_duration(expiry.since(start)));
    let ttl = ttl.replace("\u{a0}s", "-second");
    let site = Site::Beside(Area::around(Point::new(right, top - px(1)), Px::ZERO));
    let texts = texts!["{name}'s {ttl} limit", "{ttl} limit"];
    canvas.queue_label(Priority::State, site, Tone::Holder(appearance.hue), texts);
}

/// Draws a cross for each of the holder's renewals that was lost on its way to the lock service.
fn draw_lost_renewals(canvas: &mut Canvas<'_>, across: Px) {
    let Canvas { frame, info, history, options, .. } = *canvas;
    let mut lost: Vec<_> = history
        .messages
        .iter()
        .filter(|message| message.name.kind == RequestKind::Renew && !message.name.reply)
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
        let (time, name) = (frame.time(message.sent_at), info.name(message.from));
        let figure =
            Figure::new(vec![Shape::circle(at, px(6), "notch"), Shape::cross(at, px(3), "lost")])
                .record(message.record);
        canvas.add(Depth::Marks, figure.title(format!("{time}: {name}'s renewal is lost")));
        canvas.placer.block(Area::around(at, px(4)));
        if n == 0 {
            let above = Area::around(at, Px::ZERO);
            canvas.queue_label(
                Priority::Fault,
                Site::Around(above),
                Tone::Bad,
                texts!["renewal lost"],
            );
        }
    }
}
