//! The lock service's lane: grants, denials, lock-delays and the wait queue.
//!
//! Each grant is a bar in its holder's color. A grant is in *overtime* while the lock service still
//! honors it after its TTL has run out. A *lock-delay* is a period after a grant in which the lock
//! service gives the lock to nobody.

use leaseline::sim::protocol::GrantEnd;
use leaseline::sim::sort::SortCompact as _;
use leaseline::sim::time::{Instant, TimeRange};
use leaseline::trace::history::{DeniedRequest, Grant, GrantEnding};
use leaseline::trace::{RunInfo, describe};

use super::{Tracks, nodes};
use crate::view::fault::Slot;
use crate::view::{
    Anchor, Appearance, Area, Canvas, Density, Depth, Figure, Font, Frame, Hatch, Heading, Label,
    Priority, Px, Room, Shape, Site, Span, Subject, Tone, px, size,
};

/// The description of the lane for screen readers.
pub(super) const SUMMARY: &str = "Lock service: who really holds the lease";

/// Returns the alternative headings of the lane.
pub(super) fn names(info: &RunInfo) -> Vec<String> {
    vec![describe::service_heading(info), "Lock".to_owned()]
}

/// Draws the lock service's lane in the Detailed view.
pub(super) fn draw(canvas: &mut Canvas<'_>, tracks: &Tracks) {
    let Canvas { history, layout, .. } = *canvas;
    let service = canvas.info.service();
    let bar = tracks.lease_bar;

    begin_lane(canvas, tracks);
    nodes::draw(canvas, tracks.nodes, Slot::at_edge(canvas, service, bar));
    draw_lock_delays(canvas, bar);
    for grant in &history.grants {
        for &held in &grant.held {
            draw_lease(canvas, grant, held, bar);
        }
    }
    for denied in &history.denials {
        draw_denial(canvas, denied, bar.start);
    }
    draw_queue(canvas, &tracks.queue);

    let has_room = layout.density == Density::Full && canvas.metrics.room > Room::Tight;
    if has_room && layout.layers.remarks {
        label_vacancies(canvas, bar);
    }
}

/// Begins the lane, with the TTL below its name.
fn begin_lane(canvas: &mut Canvas<'_>, tracks: &Tracks) {
    let service = canvas.info.service();
    let line = tracks.lease_bar.center();

    // `overriding_ttl` is set only if the lock service grants another TTL than the requested one.
    let requested_ttl = canvas.run.plan.ttl;
    let overriding_ttl = canvas.history.granted_ttl();
    let ttl_note = |ttl| format!("TTL {}", describe::duration(ttl));
    let effective_ttl = overriding_ttl.or(requested_ttl);
    let mut notes = vec![effective_ttl.map_or("leases never expire".to_owned(), ttl_note)];
    if overriding_ttl.is_some()
        && let Some(ttl) = requested_ttl
    {
        notes.push(format!("asked: {}", describe::duration(ttl)));
    }

    let heading = Heading {
        // The lane represents the whole service, even if that has several nodes.
        names: names(canvas.info),
        short_note: overriding_ttl.map(ttl_note),
        ..canvas.heading(service, tracks.service, line, notes)
    };
    canvas.begin_lane(service, "service", line, heading, SUMMARY.to_owned());
    canvas.draw_separator();
}

/// Draws one uninterrupted interval of a grant. A grant has several only if it was revived.
fn draw_lease(canvas: &mut Canvas<'_>, grant: &Grant, held: TimeRange, bar: Span) {
    let frame = canvas.frame;
    let appearance = Appearance::for_client(grant.client);
    let range = TimeRange::new(held.from, held.to.min(frame.until));
    let Some(area) = frame.visible_bar(range, bar) else { return };
    canvas.placer.block(area);
    let mut shapes = vec![Shape::rounded(area, size::CORNER, appearance.solid())];
    let mut ending = describe_end(frame, grant, held.to);
    let mut title = title(canvas, grant, held);

    // Overtime counts only if it ends this interval and the run has reached it.
    let overtime =
        grant.overtime().filter(|overtime| overtime.to == held.to && overtime.from < frame.until);
    if let Some(overtime) = overtime {
        let expiry = frame.time(overtime.from);
        let duration = describe::duration(overtime.duration());
        title += &format!(". Its TTL ran out {duration} earlier, at {expiry}");
        if let Some(area) = frame.area(overtime, bar) {
            shapes.push(Shape::rect(area, appearance.tint().with("overtime")));
            shapes.push(Shape::hatched(area, Hatch::Overtime, ""));
        }
        label_overtime(canvas, grant, overtime, bar);

        // The captions end where the overtime starts. If that is far from the end of the bar, they
        // give the end of the TTL instead.
        if frame.distance(overtime.from, overtime.to) > size::SHORT_LABEL {
            ending = Some(format!("TTL ends {expiry}"));
        }
    }

    let captions_end = overtime.map_or(range.to, |overtime| overtime.from);
    if let Some(within_ttl) = frame.area(TimeRange::new(range.from, captions_end), bar) {
        shapes.extend(lease_text(canvas, grant, within_ttl, ending));
    }
    canvas.add(Depth::Bars, figure(grant, area, shapes).title(title));
}

/// Writes on the part of a bar that lies past the TTL.
fn label_overtime(canvas: &mut Canvas<'_>, grant: &Grant, overtime: TimeRange, bar: Span) {
    let frame = canvas.frame;
    let ended_at = grant.ended_at().filter(|at| *at <= frame.until);
    let until = ended_at.map_or(String::new(), |at| format!(" until {}", frame.time(at)));
    let texts = texts!["past TTL, still held{until}", "still held{until}", "still held"];
    let tone = Tone::Holder(Appearance::for_client(grant.client).hue);
    write_centered(canvas, &texts, overtime, bar, tone);
}

/// Groups the shapes of a grant's bar.
pub(super) fn figure(grant: &Grant, area: Area, shapes: Vec<Shape>) -> Figure {
    let appearance = Appearance::for_client(grant.client);
    Figure::new(shapes)
        .subject(Subject::Grant { number: grant.id, token: grant.token, appearance, area })
        .test_id(format!("grant-{}", grant.id))
        .record(grant.record)
}

/// Returns the tooltip of one uninterrupted interval of a grant.
pub(super) fn title(canvas: &Canvas<'_>, grant: &Grant, held: TimeRange) -> String {
    let frame = canvas.frame;
    let name = canvas.info.name(grant.client);
    let mut title = format!("Grant {}", grant.id);
    let token = grant.token.filter(|_| canvas.layout.layers.tokens);
    title.extend(token.map(|token| format!(", {} {token}", canvas.token_name())));
    title += &format!(": {name} holds the lease from {}", frame.time(held.from));
    title.extend(describe_end(frame, grant, held.to).map(|ending| format!(", {ending}")));
    title
}

/// Describes the end of a bar that lasts until `end`, such as "released 4.0 s". If the grant does
/// not end there, gives its scheduled expiry, if it has one.
fn describe_end(frame: &Frame, grant: &Grant, end: Instant) -> Option<String> {
    let ended = grant.ended.filter(|ending| ending.at <= frame.until && ending.at == end);
    let expiry = grant.expires_at.map(|at| GrantEnding { at, cause: GrantEnd::Expiry });
    let GrantEnding { at, cause } = ended.or(expiry)?;
    Some(format!("{} {}", end_cause(cause), frame.time(at)))
}

/// Returns the words for the end of a grant.
pub(super) const fn end_cause(cause: GrantEnd) -> &'static str {
    match cause {
        GrantEnd::Expiry => "expires",
        GrantEnd::Release => "released",
        GrantEnd::Reacquired => "reacquired",
        GrantEnd::Takeover => "taken over",
        GrantEnd::AdminRelease => "revoked",
        GrantEnd::Evicted => "evicted",
        GrantEnd::RecordDeleted => "record deleted",
        GrantEnd::StateLost => "state lost",
        GrantEnd::Disconnected => "disconnected",
        GrantEnd::WorkLimit => "no poll",
        GrantEnd::Rebalance => "rebalance",
        GrantEnd::IdleTimeout => "idle timeout",
    }
}

/// Returns the captions that fit on a bar. In order of importance: token, badge, holder, ending.
fn lease_text(canvas: &Canvas<'_>, grant: &Grant, bar: Area, ending: Option<String>) -> Vec<Shape> {
    /// The width below which the holder's name is not truncated.
    const MIN_HOLDER_WIDTH: Px = px(80);

    let frame = canvas.frame;
    let appearance = Appearance::for_client(grant.client);
    let class = appearance.on_solid();
    let along = frame.orientation.span_along(bar);
    let line = frame.orientation.span_across(bar).center();
    let on_bar = |label: Label| Shape::Text(label.with_class(class));
    let fit = |text, room, anchor, tone| frame.fit(&[text], room, line, anchor, tone).map(on_bar);
    // The space that no caption has taken yet.
    let mut room = along.inset(size::AFTER_BADGE, size::GAP_L);

    let token = canvas.layout.layers.tokens.then(|| match grant.token {
        Some(token) => format!("#{token}"),
        None => format!("grant {}", grant.id),
    });
    let token_width = token.as_ref().map_or(Px::ZERO, |token| Font::NAME.width(token));
    if token_width > room.length() {
        // A short bar gets at most its token, without the badge.
        let label = token.map(|token| Label::centered(&token, bar.middle(), Tone::Name));
        let fitting = label.filter(|label| bar.covers(label.area().grown(px(2))));
        return Vec::from_iter(fitting.map(on_bar));
    }

    let at = frame.orientation.point(along.start + size::BADGE_OFFSET, line);
    let mut shapes = vec![Shape::Badge { at, appearance, class }];
    if let Some(token) = token {
        shapes.extend(fit(token, room, Anchor::Start, Tone::Name));
        room.start += token_width + size::GAP_M;
        if canvas.layout.density == Density::Min {
            return shapes;
        }
    }

    // The ending goes at the end of the bar, but only if it leaves room for the holder's name.
    let holder = format!("held by {}", canvas.info.name(grant.client));
    let holder_width = Font::LABEL.width(&holder).min(MIN_HOLDER_WIDTH);
    let after_holder = room.inset(holder_width + size::GAP_XL, Px::ZERO);
    if let Some(ending) = ending
        && let Some(label) = fit(ending.clone(), after_holder, Anchor::End, Tone::Plain)
    {
        shapes.push(label);
        room.end = room.end - Font::LABEL.width(&ending) - size::GAP_XL;
    }
    if holder_width <= room.length() {
        let holder = Font::LABEL.truncate(&holder, room.length());
        shapes.extend(fit(holder, room, Anchor::Start, Tone::Plain));
    }
    shapes
}

/// Writes the first of `texts` that fits in the middle of a bar.
fn write_centered(
    canvas: &mut Canvas<'_>,
    texts: &[String],
    range: TimeRange,
    bar: Span,
    tone: Tone,
) {
    let along = canvas.frame.span(range).shrunk(px(4));
    canvas.extend(Depth::Text, canvas.frame.fit(texts, along, bar.center(), Anchor::Middle, tone));
}

/// Marks a denied request with a slashed circle.
fn draw_denial(canvas: &mut Canvas<'_>, denied: &DeniedRequest, across: Px) {
    const RADIUS: Px = Px::from_tenths(45);

    let Canvas { frame, info, run, .. } = *canvas;
    let sent = run.trace.originating_request(run.trace.get(denied.record));
    let is_folded = sent.is_some_and(|sent| canvas.folds.hides(sent.number));
    if is_folded || !frame.shows(denied.at) {
        return;
    }

    let holder = canvas.history.holder_at(denied.at).map(|grant| info.name(grant.client));
    let client = info.name(denied.client);
    let request = describe::request(denied.request);
    let reason = describe::denial(&info.errors, denied.reason, holder);
    let title = format!("{}: {client}'s {request} is denied: {reason}", frame.time(denied.at));

    let at = frame.point(denied.at, across);
    let slash =
        (at.shifted(-size::OVERHANG, size::OVERHANG), at.shifted(size::OVERHANG, -size::OVERHANG));
    let figure = Figure::new(vec![Shape::circle(at, RADIUS, ""), Shape::lines([slash], "")])
        .class("refusal");
    canvas.placer.block(Area::around(at, px(5)));
    canvas.add(Depth::Marks, figure.title(title).record(denied.record));
}

/// Draws the intervals in which the lock is withheld because its holder did not release it.
pub(super) fn draw_lock_delays(canvas: &mut Canvas<'_>, bar: Span) {
    let frame = canvas.frame;
    let delays = &canvas.history.lock_delays;
    for (index, delay) in delays.iter().enumerate() {
        // A restart can start the delay over.
        let next_start = delays.get(index + 1).map_or(frame.until, |next| next.from);
        let range = TimeRange::new(delay.from, delay.to.min(next_start));
        let Some(area) = canvas.reserve(range, bar) else { continue };

        let from = frame.time(range.from);
        let to = frame.time(range.to);
        let texts =
            texts!["lock-delay: nobody gets it until {to}", "lock-delay until {to}", "lock-delay"];
        write_centered(canvas, &texts, range, bar, Tone::Plain);
        let title = format!("Lock-delay: nobody gets the lock from {from} to {to}");
        let figure = Figure::new(vec![Shape::rounded(area, px(2), "delay")]);
        canvas.add(Depth::Bars, figure.test_id("lock-delay").title(title));
    }
}

/// Draws the waiting clients, one per row. If there are too few rows, the last row is shared.
fn draw_queue(canvas: &mut Canvas<'_>, rows: &[Span]) {
    /// The distance from the start of a bar to the center of its badge.
    const BADGE_OFFSET: Px = px(8);

    let Canvas { frame, info, history, .. } = *canvas;
    for slot in history.queue_slots(rows.len()) {
        let range = TimeRange::new(slot.range.from, slot.range.to.min(frame.until));
        let row = rows[slot.position];
        let Some(area) = canvas.reserve(range, row) else { continue };
        let names: Vec<_> = slot.waiters.iter().map(|waiter| info.name(waiter.client)).collect();

        // A shared row has no client's color.
        let is_shared = names.len() != 1;
        let appearance = (!is_shared).then(|| Appearance::for_client(slot.waiters[0].client));
        let fill = appearance.map_or("delay".into(), Appearance::tint);
        let mut shapes = vec![Shape::rounded(area, px(2), fill)];

        // A row that is too thin for text gets a badge instead.
        let along = frame.span(range);
        if row.length() >= Font::LABEL.size {
            let turn = if slot.position == 0 { "next" } else { "then" };
            let all = names.join(", then ");
            let mut texts = texts!["{turn}: {all}", "{all}"];
            texts.extend(is_shared.then(|| format!("{} waiting", names.len())));
            let tone = appearance.map_or(Tone::Plain, |appearance| Tone::Holder(appearance.hue));
            let room = along.inset(size::GAP_M, size::GAP_S);
            canvas.extend(Depth::Text, frame.fit(&texts, room, row.center(), Anchor::Start, tone));
        } else if along.length() >= BADGE_OFFSET * 2
            && let Some(appearance) = appearance
        {
            let at = frame.orientation.point(along.start + BADGE_OFFSET, row.center());
            shapes.push(Shape::Badge { at, appearance, class: appearance.ink() });
        }

        let title = queue_title(frame, &names, slot.position, range);
        canvas.add(Depth::Bars, Figure::new(shapes).test_id("in-line").title(title));
    }
}

/// Returns the tooltip of the clients that wait in one row. `ahead` counts the clients before them.
fn queue_title(frame: &Frame, names: &[&str], ahead: usize, range: TimeRange) -> String {
    let clients = describe::list(names);
    let verb = if names.len() == 1 { "waits" } else { "wait" };
    let position = match ahead {
        0 => "next to get the lock".to_owned(),
        1 => "behind 1 other".to_owned(),
        n => format!("behind {n} others"),
    };
    let from = frame.time(range.from);
    let to = frame.time(range.to);
    format!("{clients} {verb} in line, {position}, from {from} to {to}")
}

/// Labels the intervals between grants in which the lock is available.
fn label_vacancies(canvas: &mut Canvas<'_>, bar: Span) {
    let Canvas { frame, history, .. } = *canvas;
    let held = history.grants.iter().flat_map(|grant| &grant.held);
    let mut unavailable: Vec<_> = held.chain(&history.lock_delays).collect();
    unavailable.sort_compact_by_key(|range| range.from);

    // The ranges may overlap, so track the latest end so far. The time before the first grant gets
    // no label.
    let Some(mut free_from) = unavailable.first().map(|range| range.to) else { return };
    for next in unavailable {
        let along = Span::new(frame.along(free_from), frame.along(next.from));
        if frame.shows(free_from) && along.length() > px(1) {
            let time = describe::duration(next.from.since(free_from));
            let site = Site::Below(frame.orientation.area(along, bar));
            let texts = texts!["free for {time}", "free"];
            canvas.queue_label(Priority::Remark, site, Tone::Plain, texts);
        }
        free_from = free_from.max(next.to);
    }
}
