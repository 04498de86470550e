//! The lock's lane: a bar for each grant, with a notch for each renewal.
//!
//! A *knob* is the handle that edits a setting such as the TTL. This module sets the *rails*, the
//! lines along which those knobs slide.

use leaseline::sim::protocol::{GrantEnd, RequestKind};
use leaseline::sim::time::{Duration, TimeRange};
use leaseline::trace::describe::{self, short_duration};
use leaseline::trace::history::{Grant, GrantEnding, GrantRenewal, Message};

use super::faults::LINE_OVERHANG;
use crate::view::control::{Target, longest_renewal_gap_start};
use crate::view::lock::service;
use crate::view::{
    Anchor, Appearance, Area, CENTER_TO_BASELINE, Canvas, Depth, Figure, Frame, Heading,
    LabelRequest, Placement, Point, Priority, Px, Shape, Site, Span, Tone, px,
};

/// The smallest distance between two notches or crosses. Closer marks would blur together.
const MARK_SPACING: Px = px(12);

/// Draws the lock's lane. `bar` is the part of `lane` that the grants fill.
pub(super) fn draw(canvas: &mut Canvas<'_>, lane: Span, bar: Span) {
    let Canvas { info, history, .. } = *canvas;
    let process = info.service();
    let line = bar.center();
    let names = service::names(info);
    let heading =
        Heading { names, ..canvas.heading(process, lane, line + CENTER_TO_BASELINE, Vec::new()) };
    canvas.begin_lane(process, "service", line, heading, service::SUMMARY.to_owned());
    canvas.draw_baseline(line);
    service::draw_lock_delays(canvas, bar);

    let mut has_renewal_label = false;
    for (index, grant) in history.grants.iter().enumerate() {
        canvas.set_rail(Target::Renewal(grant.client), bar.start - px(3));
        for held in &grant.held {
            draw_lease(canvas, grant, *held, bar, history.grants.get(index + 1));
        }
        label_foreign_end(canvas, grant, bar);
        let notches = draw_notches(canvas, grant, bar);
        // One label is enough to explain all notches.
        if !notches.is_empty() && !has_renewal_label {
            label_notches(canvas, grant, &notches);
            has_renewal_label = true;
        }
    }

    if let Some(first) = history.grants.first() {
        draw_ttl_bracket(canvas, first, bar);
    }
    for kind in [RequestKind::Renew, RequestKind::Release] {
        draw_lost_requests(canvas, kind, bar.start);
    }
}

/// Draws one uninterrupted interval of a grant, with its holder at the start and the cause of its
/// end at the end. `next` is the following grant.
fn draw_lease(
    canvas: &mut Canvas<'_>,
    grant: &Grant,
    held: TimeRange,
    bar: Span,
    next: Option<&Grant>,
) {
    const TEXT_INDENT: Px = px(8);
    const END_MARGIN: Px = px(4);
    /// The room that the ending leaves for the holder's name.
    const MIN_HOLDER_WIDTH: Px = px(40);
    /// The room that the ending leaves for the handle of the TTL.
    const HANDLE_CLEARANCE: Px = px(7);
    const GAP_BEFORE_ENDING: Px = px(6);

    let frame = canvas.frame;
    let appearance = Appearance::for_client(grant.client);
    let range = TimeRange::new(held.from, held.to.min(frame.until));
    let Some(area) = canvas.reserve(range, bar) else { return };
    let mut shapes = vec![Shape::rounded(area, px(3), appearance.solid())];

    let mut ending = ending_text(frame, grant, held);
    let mut room = Span::new(area.x + TEXT_INDENT, area.right() - END_MARGIN);
    // If the lock service grants the lock twice, the later bar covers the end of this bar.
    if let Some(next) = next.filter(|next| held.contains(next.at)) {
        room.end = frame.along(next.at) - END_MARGIN;
        ending = None;
    }

    let name = canvas.info.name(grant.client);
    let noun = canvas.token_name();
    let holder = match grant.token.filter(|_| canvas.layout.layers.tokens) {
        Some(n) => texts!["held by {name}, {noun} {n}", "{name}, {noun} {n}", "{name}, {n}", "{n}"],
        None => texts!["held by {name}", "{name}"],
    };
    let ending_label = ending.and_then(|ending| {
        let room = room.inset(MIN_HOLDER_WIDTH, HANDLE_CLEARANCE);
        frame.fit(&[ending.to_owned()], room, bar.center(), Anchor::End, Tone::Strong)
    });
    if let Some(label) = &ending_label {
        room.end = label.area().x - GAP_BEFORE_ENDING;
    }
    let holder_label = frame.fit(&holder, room, bar.center(), Anchor::Start, Tone::Plain);

    let labels = holder_label.into_iter().chain(ending_label);
    shapes.extend(labels.map(|label| Shape::Text(label.with_class(appearance.on_solid()))));
    let title = service::title(canvas, grant, held);
    canvas.add(Depth::Bars, service::figure(grant, area, shapes).title(title));
}

/// Returns the words at the end of a bar. A release is the normal end, so it gets none.
fn ending_text(frame: &Frame, grant: &Grant, held: TimeRange) -> Option<&'static str> {
    let visible_end = grant.ended.filter(|end| end.at == held.to && frame.shows(end.at));
    match visible_end.map(|end| end.cause) {
        Some(GrantEnd::Release) => None,
        Some(GrantEnd::WorkLimit) => Some("no poll in time"),
        Some(cause) => Some(service::end_cause(cause)),
        None => grant.expires_at.is_none().then_some("never expires →"),
    }
}

/// Cuts a notch into a bar at each renewal. Returns the positions of the visible notches.
fn draw_notches(canvas: &mut Canvas<'_>, grant: &Grant, bar: Span) -> Vec<Point> {
    let frame = canvas.frame;
    let name = canvas.info.name(grant.client);
    let mut renewals: Vec<_> =
        grant.renewals.iter().filter(|renewal| frame.shows(renewal.at)).collect();
    renewals.dedup_by(|next, kept| frame.distance(kept.at, next.at) < MARK_SPACING);

    for &&GrantRenewal { at, record } in &renewals {
        let edge = frame.point(at, bar.start - px(1));
        // A triangle that points down into the bar.
        let corners = [(-4, 0), (0, 7), (4, 0)].map(|(dx, dy)| edge.shifted(px(dx), px(dy)));
        let figure = Figure::new(vec![Shape::polyline(corners.into(), "notch")]);
        let title = format!("{}: {name} renews its lease", frame.time(at));
        canvas.add(Depth::Marks, figure.title(title).record(record));
    }
    renewals.iter().map(|renewal| frame.point(renewal.at, bar.start)).collect()
}

/// Labels one of the notches, of which there must be at least one.
fn label_notches(canvas: &mut Canvas<'_>, grant: &Grant, notches: &[Point]) {
    let tone = Tone::Holder(Appearance::for_client(grant.client).hue);
    // The spot above a notch is left free for the knob of the renewal interval.
    let sides = |at: &Point| Placement::either_side(*at, 8, -5);
    // After the first notch, try those farthest from the label of the TTL's bracket.
    let (first, rest) = notches.split_at(1);
    let placements = first.iter().chain(rest.iter().rev()).flat_map(sides).collect();
    let within = canvas.strategy.label_bounds(canvas.frame, canvas.lane_span());
    let request = LabelRequest::new(texts!["renews"], tone, placements, within);
    canvas.queue_label_request(Priority::Event, request.uncrossed());
}

/// Explains the end of a grant that another client caused.
fn label_foreign_end(canvas: &mut Canvas<'_>, grant: &Grant, bar: Span) {
    let Canvas { run, frame, info, history, .. } = *canvas;
    let Some(GrantEnding { at, cause }) = grant.ended.filter(|end| frame.shows(end.at)) else {
        return;
    };

    // Follow the causes of the end back to the request that started them.
    let Some(end_record) = grant.end_record else { return };
    let Some(sent) = run.trace.originating_request(run.trace.get(end_record)) else { return };
    let Some(request) = history.message(sent.number) else { return };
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
    let (from, to) = frame.line_at(at, bar.grown(LINE_OVERHANG));
    canvas.add(Depth::Marks, Shape::lines([(from, to)], "lost crash"));
    canvas.queue_label(Priority::Fault, Site::Around(Area::between(from, to)), Tone::Bad, texts);
}

/// Draws a bracket of the TTL's length over a lease that was released in time. Its bar does not
/// show the TTL, so the bracket starts at the renewal after which the lease came closest to
/// expiring.
fn draw_ttl_bracket(canvas: &mut Canvas<'_>, grant: &Grant, bar: Span) {
    let frame = canvas.frame;
    let appearance = Appearance::for_client(grant.client);
    if grant.end_cause() != Some(GrantEnd::Release) {
        return;
    }
    let Some(last_expiry) = grant.expires_at else { return };
    let last_renewal = grant.renewals.last().map_or(grant.at, |renewal| renewal.at);
    let ttl = last_expiry.since(last_renewal);
    let start = longest_renewal_gap_start(grant, frame.until);
    let expiry = start + ttl;

    let above_bar = Span::new(bar.start - px(8), bar.start - px(4));
    canvas.set_rail(Target::Ttl(grant.client), above_bar.center());
    let area = frame.area(TimeRange::new(start, expiry), above_bar);
    let Some(area) = area.filter(|_| frame.shows(expiry)) else { return };
    let corners = vec![
        Point::new(area.x, area.bottom()),
        Point::new(area.x, area.y),
        Point::new(area.right(), area.y),
        Point::new(area.right(), area.bottom()),
    ];
    canvas.add(Depth::Lines, Shape::polyline(corners, appearance.stroke().with("m thin")));
    canvas.placer.block(area.grown(px(2)));

    let name = canvas.info.name(grant.client);
    let length = duration_adjective(expiry.since(start));
    let site = Site::Beside(Area::around(Point::new(area.right(), area.y - px(1)), Px::ZERO));
    let texts = texts!["{name}'s {length} limit", "{length} limit"];
    canvas.queue_label(Priority::State, site, Tone::Holder(appearance.hue), texts);
}

/// Formats a duration for use before a noun: "10-second", "2.5 s".
fn duration_adjective(duration: Duration) -> String {
    const TWO_MINUTES: Duration = Duration::from_seconds(120);

    let seconds = duration.micros() / 1_000_000;
    let is_whole_seconds = duration == Duration::from_seconds(seconds);
    if is_whole_seconds && duration < TWO_MINUTES {
        format!("{seconds}-second")
    } else {
        short_duration(duration)
    }
}

/// Draws a cross for each of the holder's requests that was lost on its way to the lock service.
fn draw_lost_requests(canvas: &mut Canvas<'_>, kind: RequestKind, across: Px) {
    const BACKGROUND_RADIUS: Px = px(6);
    const CROSS_RADIUS: Px = px(3);
    const LABEL_CLEARANCE: Px = px(4);

    let Canvas { frame, info, history, options, .. } = *canvas;
    let position = |message: &Message| frame.point(message.sent_at, across);
    let is_from_holder = |message: &Message| {
        history.holder_at(message.sent_at).is_some_and(|grant| grant.client == message.from)
    };
    let is_shown = |message: &Message| {
        frame.shows(message.sent_at) && !options.hidden_messages.contains(&message.name)
    };
    let mut lost: Vec<_> = history
        .messages
        .iter()
        .filter(|message| message.name.kind == kind && !message.name.reply)
        .filter(|message| message.arrival.is_some_and(|arrival| arrival.loss.is_some()))
        .filter(|message| is_from_holder(message) && is_shown(message))
        .collect();
    lost.dedup_by(|next, kept| position(next).x - position(kept).x < MARK_SPACING);

    let request = describe::request(kind);
    for message in &lost {
        let at = position(message);
        let time = frame.time(message.sent_at);
        let name = info.name(message.from);
        let shapes = vec![
            Shape::circle(at, BACKGROUND_RADIUS, "notch"),
            Shape::cross(at, CROSS_RADIUS, "lost"),
        ];
        let figure = Figure::new(shapes).title(format!("{time}: {name}'s {request} is lost"));
        canvas.add(Depth::Marks, figure.record(message.record));
        canvas.placer.block(Area::around(at, LABEL_CLEARANCE));
    }

    if let Some(first) = lost.first() {
        let site = Site::Around(Area::around(position(first), Px::ZERO));
        canvas.queue_label(Priority::Fault, site, Tone::Bad, texts!["{request} lost"]);
    }
}
