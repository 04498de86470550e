//! The lock's lane: a bar for each grant, with a notch for each renewal.
//!
//! A *knob* is the handle that edits a setting such as the TTL. This module sets the *rails*, the
//! lines along which those knobs slide.

use leaseline_engine::Run;
use leaseline_engine::sim::protocol::{GrantEnd, RequestKind};
use leaseline_engine::sim::sort::SortCompact as _;
use leaseline_engine::sim::time::{Duration, Instant, TimeRange};
use leaseline_engine::trace::describe::{self, short_duration};
use leaseline_engine::trace::history::{Grant, GrantEnding, GrantRenewal, Message};

use crate::view::canvas::anchor::has_unused_ttl;
use crate::view::canvas::heading::Heading;
use crate::view::canvas::{Canvas, Priority, distinctive_ending};
use crate::view::geometry::labels::{Anchor, CENTER_TO_BASELINE, LabelRequest, Placement, Tone};
use crate::view::geometry::mark::{MarkKind, Outline};
use crate::view::geometry::px::{Area, Point, Px, Span, px};
use crate::view::geometry::shape::{Appearance, Depth, Figure, Shape};
use crate::view::geometry::site::Site;
use crate::view::geometry::size;
use crate::view::interaction::control::{Emphasis, Target, lease_countdown_start};
use crate::view::lanes::clock;
use crate::view::lanes::lock::{nodes, service};

const RELEASED: &str = service::end_cause(GrantEnd::Release);

/// Draws the lock's lane. `bar` is the part of `lane` that the grants fill.
pub(super) fn draw(canvas: &mut Canvas<'_>, lane: Span, bar: Span) {
    let Canvas { info, history, .. } = *canvas;
    let process = info.service();
    let line = bar.center();
    let names = service::names(info);
    let heading = Heading { names, ..canvas.heading(process, lane, line + CENTER_TO_BASELINE) };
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

    let mut crosses = Vec::new();
    // With messages, the crosses are on the arrows.
    if !canvas.layout.layers.messages {
        for kind in [RequestKind::Renew, RequestKind::Release] {
            crosses.extend(draw_lost_requests(canvas, kind, bar.start));
        }
    }
    if let Some(first) = history.grants.first() {
        draw_ttl_bracket(canvas, first, bar, &crosses);
    }
}

/// States the TTL next to the lane's name, or its range if the clients differ. The other lanes must
/// have been drawn, because their names may take the room.
pub(super) fn draw_ttl_note(canvas: &mut Canvas<'_>, bar: Span) {
    let Canvas { run, frame, info, layout, options, .. } = *canvas;
    let grants = &options.complete_run.unwrap_or(run).report.history.grants;
    let expiring = grants.iter().filter(|grant| grant.first_expiry.is_some());
    let ttls =
        expiring.filter_map(|grant| run.plan.clients[grant.client.index()].lease.ttl.duration());
    // A lesson introduces the TTL in its own words, and the playground has it in the toolbar.
    let is_wanted = layout.layers.remarks && !layout.has_table && options.switch.is_none();
    let Some(shortest) = ttls.clone().min().filter(|_| is_wanted) else { return };
    let mut ttl = short_duration(shortest);
    if let Some(longest) = ttls.max().filter(|longest| *longest != shortest) {
        ttl = format!("{ttl} to {}", short_duration(longest));
    }

    let texts = [format!("TTL {ttl}")];
    let note = [px(17), px(-17)].into_iter().find_map(|offset| {
        let y = bar.center() + offset;
        let note = frame.fit(&texts, frame.gutter(), y, Anchor::Start, Tone::Plain)?;
        let mut labels = canvas.lanes().iter().flat_map(|lane| lane.labels());
        labels.all(|label| !label.area().overlaps(note.area())).then_some(note)
    });
    canvas.select_lane(Some(info.service()));
    canvas.extend(Depth::Text, note);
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
    /// The room that the ending leaves for the handle of the TTL.
    const HANDLE_CLEARANCE: Px = px(7);

    let frame = canvas.frame;
    let appearance = Appearance::for_client(grant.client);
    let range = TimeRange::new(held.from, held.to.min(frame.until));
    let Some(area) = frame.visible_bar(range, bar) else { return };
    let mark = canvas.add_mark(MarkKind::Value, Outline::Box(area));
    let mut shapes = vec![Shape::rounded(area, size::CORNER, appearance.solid())];

    let mut ending = ending_text(canvas, grant, held);
    let mut room = Span::new(area.x + size::GAP_L, area.right() - size::GAP_S);
    // If the lock service grants the lock twice, the later bar covers the end of this bar.
    if let Some(next) = next.filter(|next| held.contains(next.at)) {
        room.end = frame.x(next.at) - size::GAP_S;
        ending = None;
        // A strip of this bar stays in front.
        let strip = frame
            .area(TimeRange::new(next.at, range.to), Span::with_length(bar.start, size::GAP_M));
        canvas.extend(Depth::Lines, strip.map(|strip| Shape::rect(strip, appearance.solid())));
    }
    // The knob of the TTL would hide a short bar.
    if area.w < size::SIGN * 3 {
        canvas.set_rail(Target::Ttl(grant.client), bar.start - size::GAP_XL);
    }

    let name = canvas.info.name(grant.client);
    let noun = canvas.token_name();
    let mut holder = match grant.token.filter(|_| canvas.layout.layers.tokens) {
        Some(n) => {
            texts!["held by {name}, {noun} {n}", "{name}, {noun} {n}", "{name}, {n}", "{name}"]
        }
        None => texts!["held by {name}", "{name}"],
    };
    holder.extend(distinctive_ending(name, &canvas.info.names).map(str::to_owned));
    if let Some(count) = nodes::key_count(canvas.run, grant) {
        let total = canvas.info.node_count;
        holder.splice(
            ..0,
            texts!["held by {name}, on {count} of {total} nodes", "{name}, {count} of {total}"],
        );
    }
    // A token that was handed out before is the reason why a fence fails.
    let is_reissued = |earlier: &Grant| {
        earlier.at < grant.at && earlier.client != grant.client && earlier.token == grant.token
    };
    if let Some(n) = grant.token.filter(|_| canvas.layout.layers.tokens)
        && canvas.history.grants.iter().any(is_reissued)
    {
        holder.splice(..0, texts!["held by {name}, with {noun} {n} again!", "{name}, {n} again!"]);
    }
    let complete = canvas.options.complete_run.unwrap_or(canvas.run);
    let mut beliefs = complete.report.history.beliefs();
    if beliefs.all(|belief| belief.grant != grant.id) {
        holder.splice(..0, texts!["held by {name}, which does not know it", "{name}, unaware"]);
    }
    let ending_label = ending.and_then(|ending| {
        let room = room.inset(size::WORD, HANDLE_CLEARANCE);
        frame.fit(&[ending.to_owned()], room, bar.center(), Anchor::End, Tone::Strong)
    });
    if let Some(label) = &ending_label {
        room.end = label.area().x - size::GAP_M;
    }
    if let Some(ttl_end) = outlived_ttl(canvas, grant).filter(|at| range.contains(*at))
        && let Some(note) = overtime_shapes(canvas, grant, ttl_end, room, bar)
    {
        room.end = frame.x(ttl_end) - size::GAP_S;
        shapes.extend(note);
    }

    // A bar that is still growing is labeled above, until it has room for the whole text.
    let is_growing = frame.now() == Some(range.to);
    let on_bar = if is_growing { &holder[..1] } else { &holder };
    let holder_label = frame.fit(on_bar, room, bar.center(), Anchor::Start, Tone::Plain);

    let tone = Tone::Holder(appearance.hue);
    let previous = canvas.history.grants.iter().rfind(|earlier| earlier.at < grant.at);
    let is_repeat =
        previous.is_some_and(|it| it.client == grant.client && it.end_cause() == grant.end_cause());
    if ending == Some(RELEASED) && ending_label.is_none() && !is_repeat {
        let end = Area { x: area.right(), w: Px::ZERO, ..area };
        let mark = canvas.add_mark(MarkKind::Event, Outline::Box(end));
        canvas.label_mark(
            mark,
            Priority::Fault,
            Site::Around(end),
            tone,
            texts!["{name} releases"],
        );
    } else if holder_label.is_none() && is_growing {
        canvas.label_mark(mark, Priority::Outcome, Site::Around(area), tone, holder);
    } else if holder_label.is_none() {
        canvas.label_mark(mark, Priority::Remark, Site::Around(area), tone, texts!["{name}"]);
    }

    let labels = holder_label.into_iter().chain(ending_label);
    shapes.extend(labels.map(|label| Shape::Text(label.with_class(appearance.on_solid()))));
    let title = service::title(canvas, grant, held);
    canvas.add(Depth::Bars, service::figure(grant, area, shapes).title(title));
}

/// Returns an instant at which the TTL of a grant ran out without ending it.
fn outlived_ttl(canvas: &Canvas<'_>, grant: &Grant) -> Option<Instant> {
    let ttl = canvas.run.plan.clients[grant.client.index()].lease.ttl.duration()?;
    let mut ttl_end = grant.first_expiry?;
    // A service that doubles the TTL still accepts a renewal after it.
    for renewal in grant.renewals.iter().filter(|_| canvas.info.doubles_ttl) {
        if renewal.at > ttl_end {
            return Some(ttl_end);
        }
        ttl_end = renewal.at + ttl;
    }
    grant.overtime().map(|overtime| overtime.from)
}

/// Returns a line at which the TTL of a grant runs out, and the words that explain the rest of its
/// bar. Returns `None` if they do not fit into `room`.
fn overtime_shapes(
    canvas: &Canvas<'_>,
    grant: &Grant,
    ttl_end: Instant,
    room: Span,
    bar: Span,
) -> Option<[Shape; 2]> {
    let Canvas { frame, info, .. } = *canvas;
    let texts = if info.doubles_ttl {
        let service = describe::service_heading(info);
        texts!["{service} waits up to twice the TTL", "waits twice the TTL", "2 × TTL"]
    } else {
        texts!["past its TTL"]
    };
    let x = frame.x(ttl_end);
    let rest = Span::new(x + size::GAP_L, room.end);
    let label = frame.fit(&texts, rest, bar.center(), Anchor::Start, Tone::Plain)?;
    let appearance = Appearance::for_client(grant.client);
    let line = Shape::lines([bar.vertical_at(x)], "clock-step");
    // The holder's name comes first.
    (x > room.start + size::WORD).then(|| [line, label.with_class(appearance.on_solid()).into()])
}

/// Returns the words at the end of a bar. A release is the normal end, so it gets none unless a
/// write of the holder arrives after it, or the holder acquires the lock again at once.
fn ending_text(canvas: &Canvas<'_>, grant: &Grant, held: TimeRange) -> Option<&'static str> {
    let Canvas { run, frame, history, .. } = *canvas;
    let visible_end = grant.ended.filter(|end| end.at == held.to && frame.shows(end.at));
    match visible_end.map(|end| end.cause) {
        Some(GrantEnd::Release) => {
            let has_late_write =
                history.writes.iter().any(|op| op.grant == Some(grant.id) && op.late);
            let is_own = final_request(run, grant).is_some_and(|it| it.name.client == grant.client);
            // Otherwise, two leases of one client in a row would look like one.
            let is_reacquired = history.grants.iter().any(|next| {
                next.client == grant.client
                    && next.at >= held.to
                    && frame.distance(held.to, next.at) < size::GAP_M
            });
            ((has_late_write || is_reacquired) && is_own).then_some(RELEASED)
        }
        Some(GrantEnd::Takeover)
            if final_request(run, grant).is_some_and(|it| it.name.kind == RequestKind::Renew) =>
        {
            Some("overwritten")
        }
        Some(GrantEnd::WorkLimit) => Some("no poll in time"),
        Some(GrantEnd::Expiry) if is_cut_short_by_clock(canvas, grant) => {
            Some("expires early, by this clock")
        }
        Some(GrantEnd::Expiry) if nodes::key_count(run, grant).is_some() => Some("majority lost"),
        Some(cause) => Some(service::end_cause(cause)),
        None => grant.expires_at.is_none().then_some("never expires →"),
    }
}

/// Returns whether a grant ended visibly before its TTL, because the lock service's clock is wrong.
fn is_cut_short_by_clock(canvas: &Canvas<'_>, grant: &Grant) -> bool {
    let Canvas { run, frame, info, layout, .. } = *canvas;
    let has_wrong_clock = !clock::error_texts(canvas, info.service()).is_empty();
    let start = grant.renewals.last().map_or(grant.at, |renewal| renewal.at);
    let ttl = run.plan.clients[grant.client.index()].lease.ttl.duration();
    let is_early = ttl.zip(grant.ended_at()).is_some_and(|(ttl, end)| {
        end < start + ttl && frame.distance(end, start + ttl) >= size::MIN_SLANT
    });
    // A lesson does not note the clock below the lane's heading.
    has_wrong_clock && is_early && info.node_count == 1 && layout.layers.remarks
}

/// Cuts a notch into a bar at each renewal. Returns the positions of the visible notches.
fn draw_notches(canvas: &mut Canvas<'_>, grant: &Grant, bar: Span) -> Vec<Point> {
    let frame = canvas.frame;
    let name = canvas.info.name(grant.client);
    let mut renewals: Vec<_> =
        grant.renewals.iter().filter(|renewal| frame.shows(renewal.at)).collect();
    // Closer notches would turn the bar into a saw.
    renewals.dedup_by(|next, kept| frame.distance(kept.at, next.at) < size::MIN_LABELED);

    for &&GrantRenewal { at, record } in &renewals {
        let edge = frame.point(at, bar.start - px(1));
        // A triangle that points down into the bar.
        let corners = [(-4, 0), (0, 6), (4, 0)].map(|(dx, dy)| edge.shifted(px(dx), px(dy)));
        let figure = Figure::new(vec![Shape::polyline(corners.into(), "notch")]);
        let title = format!("{}: {name} renews its lease", frame.time(at));
        canvas.add(Depth::Marks, figure.title(title).record(record));
    }
    renewals.iter().map(|renewal| frame.point(renewal.at, bar.start)).collect()
}

/// Labels one of the notches, of which there must be at least one.
fn label_notches(canvas: &mut Canvas<'_>, grant: &Grant, notches: &[Point]) {
    let Canvas { frame, history, .. } = *canvas;
    let tone = Tone::Holder(Appearance::for_client(grant.client).hue);
    let within = frame.label_bounds(canvas.lane_span());
    // The spot above a notch is left free for the knob of the renewal interval.
    let sides = |at: &Point| Placement::either_side(*at, 8, -5);

    // Renewals need an explanation while their client seems to stand still.
    let is_in_pause = |at: &&Point| {
        let mut spans = history.pauses_of(grant.client).map(|pause| frame.span(pause.range));
        spans.any(|span| span.start + size::MIN_LABELED < at.x && at.x < span.end)
    };
    let in_pause: Vec<_> = notches.iter().filter(is_in_pause).flat_map(sides).collect();
    if in_pause.len() > 2 {
        let name = canvas.info.name(grant.client);
        let texts = texts!["another thread of {name} keeps renewing", "still renews"];
        let request = LabelRequest::new(texts, Tone::Strong, in_pause, within);
        return canvas.queue_label_request(Priority::Fault, request.uncrossed());
    }

    // After the first notch, try those farthest from the label of the TTL's bracket.
    let (first, rest) = notches.split_at(1);
    let placements = first.iter().chain(rest.iter().rev()).flat_map(sides).collect();
    let request = LabelRequest::new(texts!["renews"], tone, placements, within);
    canvas.queue_label_request(Priority::Event, request.uncrossed());
}

/// Returns the request that ended a grant.
pub(super) fn final_request<'a>(run: &'a Run, grant: &Grant) -> Option<&'a Message> {
    let sent = run.trace.originating_request(run.trace.get(grant.end_record?))?;
    run.report.history.message(sent.number)
}

/// Explains the end of a grant that another client caused.
fn label_foreign_end(canvas: &mut Canvas<'_>, grant: &Grant, bar: Span) {
    let Canvas { run, frame, info, .. } = *canvas;
    let Some(GrantEnding { at, cause }) = grant.ended.filter(|end| frame.shows(end.at)) else {
        return;
    };

    let Some(request) = final_request(run, grant) else { return };
    if request.name.client == grant.client {
        return;
    }
    let holder = info.name(grant.client);
    let other = info.name(request.name.client);
    let texts = match cause {
        GrantEnd::Takeover if request.name.kind == RequestKind::Renew => {
            texts!["{other}'s renewal overwrites {holder}'s lock", "overwritten by {other}"]
        }
        GrantEnd::Release => texts!["{other} releases {holder}'s lock", "released by {other}"],
        GrantEnd::Reacquired => texts![
            "{other} has {holder}'s identity, so it is granted the lock too",
            "same identity, so {other} gets it too",
            "same identity"
        ],
        _ => return,
    };
    let (from, to) = frame.line_at(at, bar.grown(size::OVERHANG));
    canvas.add(Depth::Marks, Shape::lines([(from, to)], "lost crash"));
    let line = Area::between(from, to);
    let mark = canvas.add_mark(MarkKind::Event, Outline::Box(line.grown(size::GAP_XS)));
    canvas.label_mark(mark, Priority::Fault, Site::Around(line), Tone::Bad, texts);
}

/// Draws a bracket of the TTL's length, from the last renewal, over a lease whose bar does not end
/// with its TTL. That is needed if the lease was released, or to explain the TTL's knob.
/// `crosses` are the positions of the lost requests on the bar.
fn draw_ttl_bracket(canvas: &mut Canvas<'_>, grant: &Grant, bar: Span, crosses: &[Px]) {
    let Canvas { run, frame, options, .. } = *canvas;
    let appearance = Appearance::for_client(grant.client);
    let Some(expiry) = grant.expires_at else { return };
    let Some(start) = lease_countdown_start(run, grant.client, None) else { return };
    // The countdown of an earlier renewal would have ended that much earlier.
    let expiry = expiry - grant.renewals.last().map_or(start, |last| last.at).since(start);
    let end = grant.ended_at().unwrap_or(frame.until);
    let has_knob = options.sliders.iter().any(|it| it.target == Target::Ttl(grant.client));
    let ends_with_ttl = frame.distance(end.min(expiry), end.max(expiry)) < size::MIN_SLANT;
    let is_released = grant.end_cause() == Some(GrantEnd::Release);
    if !is_released && (ends_with_ttl || !has_knob || frame.is_in_progress) {
        return;
    }
    if has_unused_ttl(canvas.history, grant) && (options.emphasis == Emphasis::Quiet || !has_knob) {
        return;
    }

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
    let mut texts = texts!["{name}'s {length} limit", "{length} limit"];
    if grant.renewals.last().is_some_and(|last| last.at == start) {
        texts.insert(0, format!("{name}'s {length} limit, from its last renewal"));
    }
    if end > expiry && grant.ended.is_some() && !ends_with_ttl {
        let delay = short_duration(end.since(expiry));
        texts.insert(0, format!("{length} limit, enforced {delay} later"));
    }
    // The knob sits at the end of the bracket.
    let end = Point::new(area.right(), area.y);
    let beside = Placement::near(end, 8, 3, Anchor::Start);
    let mut placements = vec![Placement::near(end, -8, -5, Anchor::End), beside];
    // Above a cross, the label would seem to describe it.
    let room = widest_gap(Span::new(area.x, area.right()), crosses);
    // Beside the bracket, the label would be over the next holder's bar.
    let fits_above = |text: &String| Tone::Plain.font().width(text) < room.length() + size::GAP_XL;
    if texts.iter().any(fits_above) {
        texts.retain(fits_above);
    } else {
        placements.reverse();
    }
    let is_followed = canvas
        .history
        .grants
        .iter()
        .any(|next| next.at > grant.at && frame.x(next.at) < area.right() + size::SHORT_LABEL);
    if is_followed {
        placements.retain(|placement| *placement != beside);
    }
    placements.push(Placement::near(Point::new(room.center(), area.y), 0, -5, Anchor::Middle));
    let within = frame.label_bounds(canvas.lane_span());
    let request = LabelRequest::new(texts, Tone::Holder(appearance.hue), placements, within);
    canvas.queue_label_request(Priority::State, request.uncrossed());
}

/// Returns the longest part of `span` that has none of `positions` inside it.
fn widest_gap(span: Span, positions: &[Px]) -> Span {
    let inside = positions.iter().copied().filter(|at| span.start < *at && *at < span.end);
    let mut edges: Vec<_> = inside.chain([span.start, span.end]).collect();
    edges.sort_compact_by_key(|at| *at);
    let gaps = edges.array_windows().map(|&[start, end]| Span::new(start, end));
    gaps.max_by_key(|gap| gap.length()).unwrap_or(span)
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
/// Returns the horizontal positions of the crosses.
fn draw_lost_requests(canvas: &mut Canvas<'_>, kind: RequestKind, y: Px) -> Vec<Px> {
    let Canvas { frame, info, history, options, .. } = *canvas;
    let position = |message: &Message| frame.point(message.sent_at, y);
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
    let has_retries = lost.array_windows().any(|[first, next]| {
        let interval = canvas.run.plan.clients[first.from.index()].lease.renew_every;
        let is_early =
            |interval: Duration| next.sent_at < first.sent_at + interval - interval.divided_by(10);
        next.name.attempt > 1
            || (first.from == next.from
                && next.sent_at > first.sent_at
                && interval.is_some_and(is_early))
    });
    lost.dedup_by(|next, kept| position(next).x - position(kept).x < size::SMALL_SIGN * 2);

    let request = describe::request(kind);
    for message in &lost {
        let at = position(message);
        let time = frame.time(message.sent_at);
        let name = info.name(message.from);
        let shapes = vec![
            Shape::circle(at, size::SMALL_SIGN, "notch"),
            Shape::cross(at, size::CROSS, "lost"),
        ];
        let figure = Figure::new(shapes).title(format!("{time}: {name}'s {request} is dropped"));
        canvas.add(Depth::Marks, figure.record(message.record));
        canvas.placer.block(Area::around(at, size::GAP_S));
    }

    if let Some(first) = lost.first() {
        let center = position(first);
        let mark = canvas.add_mark(MarkKind::Event, Outline::Disc { center, radius: size::CROSS });
        let mut texts = texts!["{request} dropped"];
        if has_retries {
            texts.insert(0, format!("{request} and retries dropped"));
        }
        canvas.label_mark(
            mark,
            Priority::Fault,
            Site::Around(Area::around(center, Px::ZERO)),
            Tone::Bad,
            texts,
        );
    }
    lost.into_iter().map(|message| position(message).x).collect()
}
