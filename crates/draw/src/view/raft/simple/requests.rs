//! The clients' reads and writes, and the value that the group stores.

use leaseline::sim::protocol::MessageName;
use leaseline::sim::time::{Instant, TimeRange};
use leaseline::trace::describe::{self, capitalized, duration};
use leaseline::trace::history::{Operation, RegisterOperation};

use super::{Tracks, arrow, draw_bar, facing_edge, label_beside};
use crate::view::raft::{Group, Replica, Row, client};
use crate::view::resource::{MARK_RADIUS, ResourceTrack};
use crate::view::{
    Area, Arrow, Canvas, Delivery, Depth, Figure, Heading, Point, Priority, Px, Shape, Sign, Span,
    Subject, Tone, center, px,
};

pub(super) fn draw(
    canvas: &mut Canvas<'_>,
    group: Group<'_>,
    tracks: &Tracks,
    resources: &[ResourceTrack],
) {
    for &(client, row) in &tracks.clients {
        canvas.select_lane(Some(client));
        for op in group.history.operations.iter().filter(|op| op.client == client) {
            draw_request(canvas, group, tracks, row, op);
        }
        let edge_of = |replica| Some(tracks.replica(replica)?.role_bar.0);
        client::add_request_handles(canvas, client, row, edge_of);
    }
    for track in resources {
        for write in canvas.history.writes.iter().filter(|write| write.resource == track.process) {
            draw_forwarded_write(canvas, tracks, track, write);
        }
    }
    if let Some(across) = tracks.value {
        draw_values(canvas, group, tracks, across);
    }
}

/// Draws one arrow for a request: the answer to a read, or else the request itself.
fn draw_request(
    canvas: &mut Canvas<'_>,
    group: Group<'_>,
    tracks: &Tracks,
    row: Row,
    op: &RegisterOperation,
) {
    let frame = canvas.frame;
    let Some(message) = canvas.history.message(op.sent_record) else { return };
    let Some(replica) = tracks.replica(op.responder.unwrap_or(message.to)) else { return };
    if canvas.options.hidden_messages.contains(&message.name) {
        return;
    }
    let wait = TimeRange::new(op.sent_at, op.completed_at.unwrap_or(frame.until));
    if canvas.reserve(wait, (row.line - px(1), row.line + px(1))).is_some() {
        canvas.add(Depth::Activity, Shape::lines([frame.line(wait, row.line)], "idle"));
    }
    let at = op.completed_at.unwrap_or(op.sent_at);
    if !frame.shows(at) {
        return;
    }
    let (texts, is_harmful) = describe(canvas, group, op, replica);
    let (client, server) = frame.line_at(at, (row.line, replica.role_bar.0));
    let client_end = client.toward(server, if is_harmful { 10.0 } else { 3.0 });
    let is_answer = !op.is_write && op.completed_at.is_some();
    let mut server_end = server;
    if op.is_write && op.completed_at.is_some() && !is_harmful {
        let mark = server.toward(client, MARK_RADIUS.get());
        server_end = mark.toward(client, MARK_RADIUS.get());
        canvas.placer.block(Area::around(mark, MARK_RADIUS));
        let sign = Shape::Sign { at: mark, radius: MARK_RADIUS - px(1), sign: Sign::Accepted };
        let test_id = format!("write-{}-{}", canvas.info.name(op.client), op.n);
        canvas.add(Depth::Marks, Figure::new(vec![sign]).test_id(test_id));
    }
    let (from, to) = if is_answer { (server, client_end) } else { (client_end, server_end) };
    let mut shapes = arrow(canvas, from, to, replica);
    if is_harmful {
        shapes = Shape::arrow(from, to, "m op bad".into(), "tip bad".into());
        canvas.placer.block(Area::around(client, px(9)));
        canvas.add(Depth::Marks, Shape::Sign { at: client, radius: px(8), sign: Sign::Harmful });
    }
    let figure = Figure::new(shapes.into()).subject(message_subject(message.name, from, to));
    canvas.add(Depth::BackLines, figure.title(texts[0].clone()).record(op.sent_record));

    let (priority, tone) = match op.completed_at {
        _ if is_harmful => (Priority::Outcome, Tone::BadStrong),
        Some(_) => (Priority::Fault, Tone::Holder(replica.appearance().hue)),
        None => (Priority::Fault, Tone::Strong),
    };
    // Only the last client's label can use the gap above the replicas without ambiguity.
    let gap = tracks.replicas[0].link;
    let sites = if row.lane.1 == gap.0 {
        [Point::new(client.x, center(gap) - px(2)), client]
    } else {
        [client, Point::new(client.x, row.lane.1)]
    };
    label_beside(canvas, priority, &sites, tone, texts);
    if op.quorum_confirmed {
        draw_confirmation(canvas, tracks, replica, TimeRange::new(op.sent_at, at));
    } else if group.change.reads_without_quorum.contains(&op.sent_record) {
        draw_lost_question(canvas, tracks, replica, message.arrives_at.unwrap_or(op.sent_at));
    }
}

/// Draws the first message that a leader sent after `since` to confirm its leadership, if the
/// message was lost. One arrow stands for the whole round.
fn draw_lost_question(canvas: &mut Canvas<'_>, tracks: &Tracks, leader: &Replica, since: Instant) {
    let Canvas { frame, history, .. } = *canvas;
    let lost = tracks.replicas.iter().find_map(|follower| {
        let question = history.messages.iter().find(|message| {
            message.from == leader.process
                && message.to == follower.process
                && message.sent_at >= since
        })?;
        question.arrival?.loss.map(|_| (follower, question.sent_at))
    });
    let Some((follower, sent_at)) = lost.filter(|(_, sent_at)| frame.shows(*sent_at)) else {
        return;
    };
    let near = facing_edge((leader.role_bar.0, leader.lease_bar.1), center(follower.role_bar));
    let from = frame.point(sent_at, near);
    let to = from.lerp(frame.point(sent_at, facing_edge(follower.role_bar, near)), 0.7);
    canvas.placer.avoid_line(from, to);
    canvas
        .add(Depth::BackLines, Shape::lines([(from, to)], leader.appearance().stroke().with("m")));
    canvas.add(Depth::Marks, Shape::cross(to, px(4), "lost"));
    canvas.placer.block(Area::around(to, px(5)));
    let texts = texts!["still the leader? no reply", "no reply"];
    let tone = Tone::Holder(leader.appearance().hue);
    label_beside(canvas, Priority::Fault, &[from.lerp(to, 0.45)], tone, texts);
}

/// Draws the round trips with which a leader confirmed its leadership while a read waited.
fn draw_confirmation(canvas: &mut Canvas<'_>, tracks: &Tracks, leader: &Replica, wait: TimeRange) {
    const MIN_WIDTH: Px = px(14);

    let Canvas { frame, history, .. } = *canvas;
    let first_delivery = |from, to, since| {
        let mut messages = history
            .messages
            .iter()
            .filter(|message| message.from == from && message.to == to && message.sent_at >= since);
        let message = messages.next()?;
        let arrival =
            message.arrival.filter(|arrival| arrival.loss.is_none() && arrival.at <= wait.to)?;
        Some(TimeRange::new(message.sent_at, arrival.at))
    };
    let mut sites = Vec::new();
    for follower in &tracks.replicas {
        let Some(out) = first_delivery(leader.process, follower.process, wait.from) else {
            continue;
        };
        let Some(back) = first_delivery(follower.process, leader.process, out.to) else { continue };
        // The arrows of a fast round trip would cover each other.
        if !frame.shows(out.from) || frame.along(back.to) - frame.along(out.from) < MIN_WIDTH {
            continue;
        }
        let near = facing_edge((leader.role_bar.0, leader.lease_bar.1), center(follower.role_bar));
        let far = facing_edge(follower.role_bar, near);
        let question = arrow(canvas, frame.point(out.from, near), frame.point(out.to, far), leader);
        let end = frame.point(back.to, near);
        let answer = arrow(canvas, frame.point(back.from, far), end, follower);
        canvas.extend(Depth::BackLines, question.into_iter().chain(answer));
        let outward = if far > near { 1 } else { -1 };
        sites.extend([20, 11].map(|gap| Point::new(end.x, end.y + px(outward * gap))));
    }
    let texts = texts!["still the leader? yes", "still leader?"];
    label_beside(canvas, Priority::Event, &sites, Tone::Holder(leader.appearance().hue), texts);
}

/// Returns the alternative labels of a request, and whether the request did harm.
fn describe(
    canvas: &Canvas<'_>,
    group: Group<'_>,
    op: &RegisterOperation,
    replica: &Replica,
) -> (Vec<String>, bool) {
    let value = describe::value(&op.value);
    let name = canvas.info.name(replica.process);
    let Some(time) = op.completed_at.map(|at| duration(at.since(op.sent_at))) else {
        if canvas.frame.is_in_progress {
            return (texts!["waiting"], false);
        }
        let lacks_majority = group.change.reads_without_quorum.contains(&op.sent_record);
        let mut texts = texts![
            "no answer: {name} can't reach a majority",
            "no majority, no answer",
            "no answer"
        ];
        return (texts.split_off(if lacks_majority { 0 } else { 2 }), false);
    };
    if op.is_write {
        return match canvas.run.report.harm(op.sent_record).map(|harm| &harm.cost) {
            Some(cost) => (texts!["writes {value}: {cost}", "{cost}"], true),
            None => (texts!["writes {value}", "writes"], false),
        };
    }
    if group.change.stale_reads.iter().any(|(read, _)| *read == op.sent_record) {
        return (texts!["reads {value}: stale", "{value}: stale", "stale"], true);
    }
    let mut texts = texts!["reads {value} in {time}", "{value} in {time}", "{value}", "reads"];
    if op.quorum_confirmed {
        texts.insert(0, format!("reads {value} in {time}, majority asked"));
    }
    (texts, false)
}

const fn message_subject(name: MessageName, from: Point, to: Point) -> Subject {
    Subject::Message(Arrow {
        name,
        from,
        to,
        delivery: Delivery::Arrived,
        involves_resource: false,
    })
}

/// Draws a write that a leader forwarded to a resource, and the client's request for that write.
fn draw_forwarded_write(
    canvas: &mut Canvas<'_>,
    tracks: &Tracks,
    track: &ResourceTrack,
    write: &Operation,
) {
    let Canvas { frame, history, .. } = *canvas;
    let Some(message) = write.sent_record.and_then(|sent| history.message(sent)) else { return };
    let Some(leader) = tracks.replica(message.from) else { return };
    let tone = Tone::Holder(leader.appearance().hue);
    let key = (write.client, leader.process, message.name.kind, message.name.n);
    let client_request = history.messages.iter().rfind(|other| {
        (other.from, other.to, other.name.kind, other.name.n) == key
            && other.record < message.record
    });
    if client_request
        .is_some_and(|client_request| canvas.options.hidden_messages.contains(&client_request.name))
    {
        return;
    }
    if let Some(client_request) =
        client_request.filter(|client_request| frame.shows(client_request.sent_at))
        && let Some((_, row)) = tracks.clients.iter().find(|(client, _)| *client == write.client)
    {
        canvas.select_lane(Some(write.client));
        let (from, to) = frame.line_at(client_request.sent_at, (row.line, leader.role_bar.0));
        let figure = Figure::new(arrow(canvas, from, to, leader).into());
        canvas
            .add(Depth::BackLines, figure.subject(message_subject(client_request.name, from, to)));
        label_beside(
            canvas,
            Priority::Event,
            &[from.toward(to, 12.0)],
            tone,
            texts!["asks to write"],
        );
    }
    if frame.shows(write.decided_at) {
        canvas.select_lane(Some(leader.process));
        let from = Point::new(frame.along(message.sent_at), leader.role_bar.1);
        let to = frame.point(write.decided_at, track.arrow_endpoint(history, Some(write), from.y));
        let figure = Figure::new(arrow(canvas, from, to, leader).into());
        canvas.add(Depth::BackLines, figure.record(message.record));
        let term = write.token.unwrap_or_default();
        let sites = [Point::new(to.x, tracks.end - px(20)), from.toward(to, 18.0)];
        label_beside(
            canvas,
            Priority::State,
            &sites,
            tone,
            texts!["writes, term {term}", "term {term}"],
        );
    }
}

/// Draws the newest value that any writer knows to be committed.
fn draw_values(canvas: &mut Canvas<'_>, group: Group<'_>, tracks: &Tracks, across: Span) {
    let frame = canvas.frame;
    let title = canvas.options.headings.iter().find(|(row, _)| row == "value");
    let names = vec![capitalized(title.map_or("value", |(_, title)| title))];
    let heading =
        Heading { lane: across, baseline: center(across) + px(4), names, ..Heading::default() };
    canvas.select_lane(None);
    canvas.extend(Depth::Heading, canvas.strategy.heading(frame, &heading));
    for (index, (range, leader, value)) in
        group.confirmed_values(frame.until).into_iter().enumerate()
    {
        let value = describe::value(value);
        if let Some(leader) = leader.filter(|_| index > 0).and_then(|leader| tracks.replica(leader))
        {
            let name = canvas.info.name(leader.process);
            let appearance = leader.appearance();
            draw_bar(canvas, range, across, appearance.tint());
            let texts = texts!["{value}, written by {name}", "{value}"];
            canvas.draw_bar_text(&texts, range, across, Tone::Name, appearance.ink());
        } else {
            draw_bar(canvas, range, across, "cell");
            canvas.draw_bar_text(&[value], range, across, Tone::Name, "");
        }
    }
}
