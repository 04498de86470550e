//! The clients' reads and writes, and the value that the group stores.
//!
//! Each request is one vertical arrow between its client and a replica. If the leader asks a
//! majority whether it still leads before it answers, that *question* is drawn between the
//! replicas.

use std::collections::BTreeMap;

use leaseline_engine::sim::id::ProcessId;
use leaseline_engine::sim::protocol::MessageName;
use leaseline_engine::sim::time::{Instant, TimeRange};
use leaseline_engine::trace::describe::{self, capitalized, duration};
use leaseline_engine::trace::history::{History, Message, Operation, RegisterOperation};

use super::{
    ClientRow, Tracks, arrow, draw_bar, facing_edge, label_beside, label_mark_beside, peer_arrow,
};
use crate::view::canvas::heading::Heading;
use crate::view::canvas::{Canvas, Priority};
use crate::view::geometry::labels::{CENTER_TO_BASELINE, Tone};
use crate::view::geometry::mark::{Mark, MarkKind, Moment, Outline};
use crate::view::geometry::px::{Area, Point, Px, Span, px};
use crate::view::geometry::shape::{Arrow, Delivery, Depth, Figure, Shape, Sign, Subject};
use crate::view::geometry::site::Site;
use crate::view::geometry::size;
use crate::view::lanes::raft::{ConfirmedValue, Group, Replica, Row, client};
use crate::view::lanes::resource::ResourceTrack;
use crate::view::scene::Handle;

pub(super) fn draw(
    canvas: &mut Canvas<'_>,
    group: Group<'_>,
    tracks: &Tracks,
    resources: &[ResourceTrack],
) {
    for &ClientRow { client, row } in &tracks.clients {
        canvas.select_lane(Some(client));
        let mut tips = BTreeMap::new();
        for op in group.history.operations.iter().filter(|op| op.client == client) {
            let tip = draw_request(canvas, group, tracks, row, op);
            tips.extend(tip.map(|tip| (op.sent_record, tip)));
        }
        let edge_of = |replica| Some(tracks.replica(replica)?.role_bar.start);
        client::add_request_handles(canvas, client, row, &tips, edge_of);
    }
    for track in resources {
        for write in canvas.history.writes.iter().filter(|write| write.resource == track.process) {
            draw_forwarded_write(canvas, tracks, track, write);
        }
    }
    if let Some(y) = tracks.value {
        draw_values(canvas, group, tracks, y);
    }
}

/// Draws one arrow for a request: the answer to a read, or else the request itself. Returns the
/// place of its sign, or else of its end at the replica.
fn draw_request(
    canvas: &mut Canvas<'_>,
    group: Group<'_>,
    tracks: &Tracks,
    row: Row,
    op: &RegisterOperation,
) -> Option<Point> {
    let frame = canvas.frame;
    let message = canvas.history.message(op.sent_record)?;
    let replica = tracks.replica(op.responder.unwrap_or(message.to))?;
    if canvas.options.hidden_messages.contains(&message.name) {
        return None;
    }

    // The client's line shows how long it waits.
    let wait = TimeRange::new(op.sent_at, op.completed_at.unwrap_or(frame.until));
    if canvas.reserve(wait, Span::around(row.line, px(1))).is_some() {
        canvas.add(Depth::Activity, Shape::lines([frame.line(wait, row.line)], "idle"));
    }

    // The arrow of a completed request stands at the time of the response.
    let at = op.completed_at.unwrap_or(op.sent_at);
    if !frame.shows(at) {
        return None;
    }
    let is_lost = op.completed_at.is_none() && never_arrives(canvas.history, message);
    let caption = if is_lost {
        let kind = describe::request(message.name.kind);
        Caption::harmless(texts!["{kind} dropped", "dropped"], Tone::Bad)
    } else {
        Caption::new(canvas, group, op, replica)
    };
    let (mut on_client, mut on_replica) =
        frame.line_at(at, Span::new(row.line, replica.role_bar.start));
    let mut has_sign = false;
    // If the request's sign has to make room for another, the whole arrow moves.
    if caption.is_harmful || (op.is_write && op.completed_at.is_some()) {
        let sign = if caption.is_harmful {
            on_client
        } else {
            on_replica.toward(on_client, size::SIGN.get())
        };
        let moment = Moment::new(at, op.sent_record);
        // In a full row, the signs of the other harmless writes stand for this one too.
        has_sign = caption.is_harmful
            || canvas.symbols.free_spot(frame, sign, size::SIGN, moment).is_some();
        if has_sign {
            on_client.x = canvas.place_symbol(sign, size::SIGN, moment).x;
            on_replica.x = on_client.x;
        }
    }
    // An answer that coincides with a stale one would seem to come out of that one's sign.
    if !op.is_write && !caption.is_harmful && coincides_with_stale_read(canvas, group, at) {
        on_client.x += size::GAP_XL * 2;
        on_replica.x = on_client.x;
    }
    let path = RequestPath { name: message.name, on_client, on_replica, has_sign, is_lost };
    let mark = path.draw(canvas, op, replica, &caption);
    // Only the label shows what a request read or wrote, so even a harmless one ranks with faults.
    let priority = match caption.is_harmful {
        _ if canvas.run.report.focus.main == Some(op.sent_record) => Priority::Headline,
        true => Priority::Outcome,
        false => Priority::Fault,
    };
    canvas.placer.block(Area::around(frame.point(op.sent_at, row.line), size::DOT));
    let points = label_points(tracks, row, on_client.x);
    canvas.set_message(mark, message.name);
    label_mark_beside(canvas, Some(mark), priority, &points, caption.tone, caption.texts);

    if op.quorum_confirmed {
        draw_confirmation(canvas, tracks, replica, TimeRange::new(op.sent_at, at));
    } else if group.change.reads_without_quorum.contains(&op.sent_record) {
        draw_lost_question(canvas, tracks, replica, message.arrives_at.unwrap_or(op.sent_at));
    }
    Some(if caption.is_harmful {
        on_client
    } else {
        on_replica.toward(on_client, size::SIGN.get())
    })
}

/// Returns whether a stale read was answered at a time that looks the same as `at`.
fn coincides_with_stale_read(canvas: &Canvas<'_>, group: Group<'_>, at: Instant) -> bool {
    let is_stale = |op: &&RegisterOperation| group.change.stale_reads.contains(&op.sent_record);
    let mut times =
        group.history.operations.iter().filter(is_stale).filter_map(|op| op.completed_at);
    times.any(|other| canvas.frame.distance(at.min(other), at.max(other)) < size::MIN_SLANT)
}

/// Returns whether a request and all its retries were lost.
fn never_arrives(history: &History, request: &Message) -> bool {
    let is_attempt = |other: &&Message| {
        other.from == request.from
            && other.name.kind == request.name.kind
            && other.name.n == request.name.n
    };
    let mut arrivals = history.messages.iter().filter(is_attempt).flat_map(Message::arrivals);
    request.arrival.is_some() && arrivals.all(|arrival| arrival.loss.is_some())
}

/// The line between a client and the replica that handles its request.
struct RequestPath {
    name: MessageName,
    on_client: Point,
    on_replica: Point,
    has_sign: bool,
    is_lost: bool,
}

impl RequestPath {
    /// Draws the arrow. Harm gets a sign at the client, and a harmless write one at the replica.
    /// Returns the mark to label.
    fn draw(
        &self,
        canvas: &mut Canvas<'_>,
        op: &RegisterOperation,
        replica: &Replica,
        caption: &Caption,
    ) -> Mark {
        // The distances in pixels by which the arrow stops short of the client's line.
        const LINE_GAP: f64 = 3.0;
        const SIGN_GAP: f64 = 10.0;

        let Self { name, on_client, on_replica, has_sign, is_lost } = *self;
        let is_completed = op.completed_at.is_some();

        let client_gap = if caption.is_harmful { SIGN_GAP } else { LINE_GAP };
        let client_end = on_client.toward(on_replica, client_gap);
        let mut replica_end = on_replica;
        if has_sign && !caption.is_harmful {
            // The sign touches the replica's bar, and the arrow ends at the sign's far edge.
            let mark = on_replica.toward(on_client, size::SIGN.get());
            replica_end = mark.toward(on_client, size::SIGN.get());
            canvas.add_mark(MarkKind::Outcome, Outline::Disc { center: mark, radius: size::SIGN });
            let sign = Shape::Sign { at: mark, radius: size::SIGN - px(1), sign: Sign::Accepted };
            let test_id = format!("write-{}-{}", canvas.info.name(op.client), op.n);
            canvas.add(Depth::Marks, Figure::new(vec![sign]).test_id(test_id));
        }

        if is_lost {
            replica_end = on_replica.toward(on_client, size::LABEL_ROW.get());
        }
        let is_answer = !op.is_write && is_completed;
        let (from, to) =
            if is_answer { (on_replica, client_end) } else { (client_end, replica_end) };
        let mut shapes = Vec::from(arrow(canvas, from, to, replica));
        let mut mark = canvas.add_mark(MarkKind::Request, Outline::Line { from, to });
        if caption.is_harmful {
            let outline = Outline::Disc { center: on_client, radius: size::SIGN + px(1) };
            mark = canvas.add_mark(MarkKind::Outcome, outline);
            let sign = Shape::Sign { at: on_client, radius: size::SIGN, sign: Sign::Harmful };
            let is_main = canvas.run.report.focus.main == Some(op.sent_record);
            canvas.add(
                Depth::Marks,
                Figure { class: is_main.then_some("is-main"), ..Figure::new(vec![sign]) },
            );
        }

        if is_lost {
            // A cross replaces the arrowhead.
            shapes[1] = Shape::cross(to, size::CROSS, "lost");
        }
        // Behind another replica's bar, the arrow would seem to start there.
        shapes.insert(0, Shape::lines([(from, to)], "m-halo"));
        let figure = Figure::new(shapes)
            .subject(message_subject(name, from, to))
            .title(caption.texts[0].clone())
            .record(op.sent_record);
        canvas.add(Depth::Arrows, figure);
        mark
    }
}

/// The label of a request.
struct Caption {
    /// The alternatives, from longest to shortest.
    texts: Vec<String>,
    tone: Tone,
    is_harmful: bool,
}

impl Caption {
    fn new(
        canvas: &Canvas<'_>,
        group: Group<'_>,
        op: &RegisterOperation,
        replica: &Replica,
    ) -> Self {
        let Some(completed_at) = op.completed_at else {
            let name = canvas.info.name(replica.process);
            let texts = if canvas.frame.is_in_progress {
                texts!["waiting"]
            } else if group.change.reads_without_quorum.contains(&op.sent_record) {
                texts![
                    "no answer: {name} can't reach a majority",
                    "no majority, no answer",
                    "no answer"
                ]
            } else {
                texts!["no answer"]
            };
            return Self::harmless(texts, Tone::Strong);
        };

        let value = describe::value(&op.value);
        let tone = Tone::Holder(replica.appearance().hue);
        if op.is_write {
            return match canvas.run.report.harm(op.sent_record).map(|harm| &harm.cost) {
                Some(cost) => Self::harmful(texts!["writes {value}: {cost}", "{cost}"]),
                None => {
                    // The arrow can cross other replicas on its way.
                    let name = canvas.info.name(replica.process);
                    let texts = texts!["writes {value} to {name}", "writes {value}", "writes"];
                    Self::harmless(texts, tone)
                }
            };
        }
        if group.change.stale_reads.contains(&op.sent_record) {
            return Self::harmful(texts!["reads {value}: stale", "{value}: stale", "stale"]);
        }

        let time = duration(completed_at.since(op.sent_at));
        let mut texts = texts!["reads {value} in {time}", "{value} in {time}", "{value}", "reads"];
        if op.quorum_confirmed {
            texts.insert(0, format!("reads {value} in {time}, majority asked"));
        }
        // A read may return the old value if it overlaps the write.
        let overlaps_newer_write = group.history.operations.iter().any(|write| {
            write.is_write
                && write.value != op.value
                && write.completed_at.is_some_and(|at| op.sent_at < at && at < completed_at)
        });
        if overlaps_newer_write && !group.change.stale_reads.is_empty() {
            // Without the name, "fine" could be taken for a verdict on the stale read.
            let name = canvas.info.name(op.client);
            texts.splice(
                ..0,
                texts!["{name} asked before the write: fine", "{name}'s read is fine"],
            );
        }
        Self::harmless(texts, tone)
    }

    const fn harmless(texts: Vec<String>, tone: Tone) -> Self {
        Self { texts, tone, is_harmful: false }
    }

    const fn harmful(texts: Vec<String>) -> Self {
        Self { texts, tone: Tone::BadStrong, is_harmful: true }
    }
}

/// Returns the points beside which to label a request whose arrow is at `x`.
fn label_points(tracks: &Tracks, row: Row, x: Px) -> [Point; 2] {
    let on_line = Point::new(x, row.line);
    match tracks.replicas.first().map(|replica| replica.link) {
        // Only the last client's label can use the gap above the replicas without ambiguity.
        Some(gap) if row.lane.end == gap.start => [Point::new(x, gap.center() - px(2)), on_line],
        _ => [on_line, Point::new(x, row.lane.end)],
    }
}

/// Draws the first message that a leader sent after `since` to confirm its leadership, if the
/// message was lost. One arrow stands for the whole round.
fn draw_lost_question(canvas: &mut Canvas<'_>, tracks: &Tracks, leader: &Replica, since: Instant) {
    /// The share of the way to the follower at which the line ends in a cross.
    const LOSS_FRACTION: f64 = 0.7;
    /// The share of the line at which the label stands.
    const LABEL_FRACTION: f64 = 0.45;

    let Canvas { frame, history, .. } = *canvas;
    let lost = tracks.replicas.iter().find_map(|follower| {
        let question = first_message(history, leader.process, follower.process, since)?;
        let is_lost = question.arrival?.loss.is_some();
        is_lost.then_some((follower, question.sent_at))
    });
    let Some((follower, sent_at)) = lost else { return };
    if !frame.shows(sent_at) {
        return;
    }

    let gap = gap_between(leader, follower);
    let from = frame.point(sent_at, gap.start);
    let to = from.lerp(frame.point(sent_at, gap.end), LOSS_FRACTION);
    canvas.placer.avoid_line(from, to);
    let class = leader.appearance().stroke().with("m");
    canvas.add(Depth::BackLines, Shape::lines([(from, to)], class));
    canvas.add(Depth::Marks, Shape::cross(to, size::CROSS, "lost"));
    canvas.placer.block(Area::around(to, size::CROSS + px(1)));

    let texts = texts!["still the leader? no reply", "no reply"];
    let tone = Tone::Holder(leader.appearance().hue);
    let points = [from.lerp(to, LABEL_FRACTION), to, to.shifted(Px::ZERO, size::GAP_S)];
    label_beside(canvas, Priority::Fault, &points, tone, texts);
}

/// Draws the round trips with which a leader confirmed its leadership while a read waited.
fn draw_confirmation(canvas: &mut Canvas<'_>, tracks: &Tracks, leader: &Replica, wait: TimeRange) {
    /// The arrows of a narrower round trip would cover each other.
    const MIN_WIDTH: Px = px(14);
    /// The distances from the leader's bars at which the label may stand, best first.
    const LABEL_OFFSETS: [Px; 2] = [px(20), px(11)];

    let Canvas { frame, history, .. } = *canvas;
    // The flight of the first message on a link, if it arrived while the read waited.
    let first_flight = |from: &Replica, to: &Replica, since| {
        let message = first_message(history, from.process, to.process, since)?;
        let arrival = message.arrival?;
        let is_in_time = arrival.loss.is_none() && arrival.at <= wait.to;
        is_in_time.then(|| TimeRange::new(message.sent_at, arrival.at))
    };

    let mut label_points = Vec::new();
    for follower in &tracks.replicas {
        let Some(asking) = first_flight(leader, follower, wait.from) else { continue };
        let Some(answering) = first_flight(follower, leader, asking.to) else { continue };
        if !frame.shows(asking.from) || frame.distance(asking.from, answering.to) < MIN_WIDTH {
            continue;
        }

        let gap = gap_between(leader, follower);
        let at_leader = |at| frame.point(at, gap.start);
        let at_follower = |at| frame.point(at, gap.end);
        let question = peer_arrow(canvas, at_leader(asking.from), at_follower(asking.to), leader);
        let answer =
            peer_arrow(canvas, at_follower(answering.from), at_leader(answering.to), follower);
        canvas.add(Depth::BackLines, question);
        canvas.add(Depth::BackLines, answer);

        let toward_follower = if gap.end > gap.start { 1 } else { -1 };
        let beside_answer =
            |offset: Px| at_leader(answering.to).shifted(Px::ZERO, offset * toward_follower);
        label_points.extend(LABEL_OFFSETS.map(beside_answer));
    }

    let texts = texts!["still the leader? yes", "still leader?"];
    let tone = Tone::Holder(leader.appearance().hue);
    label_beside(canvas, Priority::Event, &label_points, tone, texts);
}

/// Returns the first message on a link that was sent at or after `since`.
fn first_message(
    history: &History,
    from: ProcessId,
    to: ProcessId,
    since: Instant,
) -> Option<&Message> {
    let mut messages = history.messages.iter();
    messages.find(|message| message.from == from && message.to == to && message.sent_at >= since)
}

/// Returns the span from a leader's bars to a follower's role bar, which may point upward.
fn gap_between(leader: &Replica, follower: &Replica) -> Span {
    let leader_bars = Span::new(leader.role_bar.start, leader.lease_bar.end);
    let leader_edge = facing_edge(leader_bars, follower.role_bar.center());
    Span::new(leader_edge, facing_edge(follower.role_bar, leader_edge))
}

const fn message_subject(name: MessageName, from: Point, to: Point) -> Subject {
    Subject::Message(Arrow { name, from, to, delivery: Delivery::Arrived })
}

/// Draws a write that a leader forwarded to a resource, and the client's request for that write.
fn draw_forwarded_write(
    canvas: &mut Canvas<'_>,
    tracks: &Tracks,
    track: &ResourceTrack,
    write: &Operation,
) {
    /// The distance in pixels from the tail of the arrow to its label.
    const LABEL_DISTANCE: f64 = 18.0;
    /// The distance from the end of the group's lanes up to the row for the label.
    const LABEL_ROW_RISE: Px = px(20);

    let Canvas { frame, history, .. } = *canvas;
    let Some(message) = write.sent_record.and_then(|sent| history.message(sent)) else { return };
    let Some(leader) = tracks.replica(message.from) else {
        return draw_direct_write(canvas, tracks, track, write);
    };
    let tone = Tone::Holder(leader.appearance().hue);

    // The leader forwards a request under the name that the client gave it.
    let request = history.messages.iter().rfind(|earlier| {
        earlier.record < message.record
            && earlier.from == write.client
            && earlier.to == leader.process
            && earlier.name.kind == message.name.kind
            && earlier.name.n == message.name.n
    });
    if request.is_some_and(|request| canvas.options.hidden_messages.contains(&request.name)) {
        return;
    }
    if let Some(request) = request {
        draw_request_to_forward(canvas, tracks, leader, request);
    }

    if frame.shows(write.decided_at) {
        canvas.select_lane(Some(leader.process));
        let from = Point::new(frame.x(message.sent_at), leader.role_bar.end);
        let mut to = frame.point(write.decided_at, track.arrow_endpoint(Some(write), from.y));
        to.x = canvas.sign_of(write).map_or(to.x, |sign| sign.x);
        // Behind another replica's bar, the arrow would seem to start there.
        let mut shapes = vec![Shape::lines([(from, to)], "m-halo")];
        shapes.extend(arrow(canvas, from, to, leader));
        // The client's request stands for both arrows.
        let name = request.unwrap_or(message).name;
        let figure = Figure::new(shapes).subject(message_subject(name, from, to));
        canvas.add(Depth::Arrows, figure.record(message.record));
        let mark = canvas.add_mark(MarkKind::Request, Outline::Line { from, to });
        canvas.set_message(mark, name);

        let term = write.token.unwrap_or_default();
        let name = canvas.info.name(leader.process);
        let texts = texts!["{name} writes, term {term}", "writes, term {term}", "term {term}"];
        let below_replicas = Point::new(to.x, tracks.end - LABEL_ROW_RISE);
        let near_tail = from.toward(to, LABEL_DISTANCE);
        let points = [below_replicas, near_tail];
        label_mark_beside(canvas, Some(mark), Priority::State, &points, tone, texts);
    }
}

/// Draws a write that a client sent to a resource itself.
fn draw_direct_write(
    canvas: &mut Canvas<'_>,
    tracks: &Tracks,
    track: &ResourceTrack,
    write: &Operation,
) {
    let Some(sender) = tracks.clients.iter().find(|row| row.client == write.sender) else { return };
    let Some(sign) = canvas.sign_of(write) else { return };
    let from = Point::new(canvas.frame.x(write.sent_at), sender.row.line);
    let to = Point::new(sign.x, track.arrow_endpoint(Some(write), from.y));
    canvas.select_lane(Some(sender.client));
    canvas.placer.avoid_line(from, to);
    let mut figure = Figure::new(Shape::arrow(from, to, "asks".into(), "dot".into()).into());
    if let Some(request) = write.sent_record.and_then(|sent| canvas.history.message(sent)) {
        figure = figure.subject(message_subject(request.name, from, to));
        canvas.add_tail_handle(request, from, sign);
        canvas.add_head_handle(request, sign, Handle::SIGN_REACH);
    }
    canvas.add(Depth::BackLines, figure);
}

/// Draws the arrow with which a client asks a leader to write to a resource.
fn draw_request_to_forward(
    canvas: &mut Canvas<'_>,
    tracks: &Tracks,
    leader: &Replica,
    request: &Message,
) {
    /// The distance in pixels from the tail of the arrow to its label.
    const LABEL_DISTANCE: f64 = 12.0;

    let frame = canvas.frame;
    let sender = tracks.clients.iter().find(|row| row.client == request.from);
    let Some(&ClientRow { client, row }) = sender else { return };
    if !frame.shows(request.sent_at) {
        return;
    }

    canvas.select_lane(Some(client));
    let (from, to) = frame.line_at(request.sent_at, Span::new(row.line, leader.role_bar.start));
    let figure = Figure::new(arrow(canvas, from, to, leader).into());
    canvas.add(Depth::Arrows, figure.subject(message_subject(request.name, from, to)));

    let near_tail = from.toward(to, LABEL_DISTANCE);
    let tone = Tone::Holder(leader.appearance().hue);
    let mark = canvas.add_mark(MarkKind::Traffic, Outline::Line { from, to });
    canvas.set_message(mark, request.name);
    label_mark_beside(
        canvas,
        Some(mark),
        Priority::Event,
        &[near_tail],
        tone,
        texts!["asks to write"],
    );
}

/// Draws the newest value that is known to be committed.
fn draw_values(canvas: &mut Canvas<'_>, group: Group<'_>, tracks: &Tracks, y_span: Span) {
    /// The number of values that are always shown: the old one, and the one that a read may miss.
    const MAX_CALLOUTS: usize = 2;

    let frame = canvas.frame;
    // The row is not a lane, but the options can rename it like one.
    let title = canvas.options.headings.iter().find(|(row, _)| row == "value");
    let names = vec![capitalized(title.map_or("value", |(_, title)| title))];
    let heading = Heading {
        lane: y_span,
        baseline: y_span.center() + CENTER_TO_BASELINE,
        names,
        ..Heading::default()
    };
    canvas.select_lane(None);
    canvas.extend(Depth::Heading, heading.shapes(frame));

    for (index, confirmed) in group.confirmed_values(frame.until).into_iter().enumerate() {
        let ConfirmedValue { value, range, leader, .. } = confirmed;
        let value = describe::value(value);
        let is_initial = index == 0;
        // A value that has no room in its cell is written next to it.
        if !canvas.fits_on_bar(&value, range, Tone::Name)
            && !canvas.squeeze_bar_text(&value, range, y_span, Tone::Strong)
            && let Some(area) = frame.area(range, y_span)
        {
            let mark = canvas.add_mark(MarkKind::Value, Outline::Box(area));
            let priority = if index < MAX_CALLOUTS { Priority::Headline } else { Priority::Fault };
            canvas.label_mark(mark, priority, Site::Callout, Tone::Strong, vec![value.clone()]);
        }
        if !is_initial && let Some(leader) = leader.and_then(|leader| tracks.replica(leader)) {
            let name = canvas.info.name(leader.process);
            let appearance = leader.appearance();
            draw_bar(canvas, range, y_span, appearance.tint());
            let texts = texts!["{value}, written by {name}", "{value}"];
            canvas.draw_bar_text(&texts, range, y_span, Tone::Name, appearance.ink());
        } else {
            draw_bar(canvas, range, y_span, "cell");
            canvas.draw_bar_text(&[value], range, y_span, Tone::Name, "");
        }
    }
}
