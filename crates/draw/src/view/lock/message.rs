//! Message arrows and the tokens they carry.

use leaseline::sim::id::ProcessId;
use leaseline::sim::protocol::{Outcome, Payload, RequestKind};
use leaseline::sim::time::Instant;
use leaseline::trace::Role;
use leaseline::trace::describe::{self, EventFormatter};
use leaseline::trace::history::Message;

use super::Tracks;

use crate::view::resource::ResourceTrack;
use crate::view::{
    Appearance, Area, Arrow, Canvas, Class, Delivery, Depth, Figure, Font, Frame, Handle, Label,
    Px, Room, Shape, Span, Subject, Tone, motion, px,
};

/// Draws a client's requests and their responses. Returns the first arrow of each message.
pub(super) fn draw<'a>(
    canvas: &mut Canvas<'a>,
    client: ProcessId,
    tracks: &Tracks,
    resources: &[ResourceTrack],
) -> Vec<(&'a Message, Arrow)> {
    let Canvas { frame, info, history, .. } = *canvas;
    let mut arrows = Vec::new();
    let mut batches = [Depth::Lines, Depth::BackLines].map(|depth| (depth, Vec::new(), Vec::new()));
    for message in history.messages.iter().filter(|message| message.name.client == client) {
        let request = message.in_reply_to.unwrap_or(message.record);
        let visible = frame.scale.range();
        if canvas.folds.hides(request) || message.sent_at > visible.to {
            continue;
        }
        let endpoint = |process| match info.role(process) {
            Role::Client => tracks.clients[process.index()].line,
            Role::Service => tracks.lease_bar.0,
            Role::Resource(n) => {
                let track = &resources[n.index()];
                canvas.operation(request).map_or(track.levels.top(), |op| track.level(history, op))
            }
        };
        let across = (endpoint(message.from), endpoint(message.to));
        let ends = deliveries(frame, message);
        for (index, (end, delivery)) in
            ends.enumerate().filter(|(_, (end, _))| *end >= visible.from)
        {
            let Some(arrow) = delivery_arrow(canvas, message, across, end, delivery) else {
                continue;
            };
            let (_, halos, figures) = &mut batches[usize::from(arrow.involves_resource)];
            halos.push((arrow.from, arrow.to.toward(arrow.from, Shape::HEAD_LENGTH)));
            figures.push(figure(canvas, message, arrow, end, index > 0, classes(message, arrow)));
            arrows.extend((index == 0).then_some((message, arrow)));
            if canvas.metrics.room > Room::Tight {
                canvas.placer.avoid_line(arrow.from, arrow.to);
            }
        }
    }
    for (depth, halos, figures) in batches {
        canvas.add(depth, Shape::lines(halos, "m-halo"));
        canvas.extend(depth, figures);
    }
    arrows
}

/// Returns the time and the result of each delivery of a message.
pub(super) fn deliveries(
    frame: &Frame,
    message: &Message,
) -> impl Iterator<Item = (Instant, Delivery)> {
    let arrivals = message.arrivals().map(|arrival| {
        (arrival.at, if arrival.loss.is_some() { Delivery::Lost } else { Delivery::Arrived })
    });
    let in_flight = (message.arrives_at.unwrap_or(frame.scale.range().to), Delivery::InFlight);
    arrivals.chain(message.arrival.is_none().then_some(in_flight))
}

/// Returns the visible part of one delivery of a message.
fn delivery_arrow(
    canvas: &mut Canvas<'_>,
    message: &Message,
    across: Span,
    end: Instant,
    delivery: Delivery,
) -> Option<Arrow> {
    let Canvas { frame, info, .. } = *canvas;
    let is_resource = |process| matches!(info.role(process), Role::Resource(_));
    let from = frame.point(message.sent_at, across.0);
    let to = frame.point(end, across.1);
    let to = match delivery {
        // The message was lost as it was sent. Draw a short stub to keep it visible.
        Delivery::Lost if end == message.sent_at => {
            frame.orientation.shift(from.lerp(to, 0.4), px(6), Px::ZERO)
        }
        Delivery::Lost => from.lerp(to, 0.85),
        Delivery::Arrived if is_resource(message.to) => to.toward(from, 9.0),
        Delivery::Arrived => to,
        Delivery::InFlight => motion::advance(canvas, message, from, to).unwrap_or(to),
    };
    let involves_resource = is_resource(message.from) || is_resource(message.to);
    clip(frame, Arrow { name: message.name, from, to, delivery, involves_resource }, end)
}

/// Returns the visible part of an arrow whose head is at the instant `end`.
pub(super) fn clip(frame: &Frame, arrow: Arrow, end: Instant) -> Option<Arrow> {
    let Arrow { from, to, delivery, .. } = arrow;
    let (entry, exit) = frame.plot().grown(Px(5)).clip_line(from, to)?;
    (entry < exit).then(|| Arrow {
        from: from.lerp(to, entry),
        to: from.lerp(to, exit),
        delivery: if delivery == Delivery::Arrived && !frame.shows(end) {
            Delivery::InFlight
        } else {
            delivery
        },
        ..arrow
    })
}

/// Returns the classes of an arrow's shaft and head.
fn classes(message: &Message, arrow: Arrow) -> (Class, Class) {
    let name = arrow.name;
    let appearance = Appearance::for_client(arrow.name.client);
    let is_rejection = matches!(
        message.payload,
        Payload::WriteResponse { outcome: Outcome::Rejected, .. }
            | Payload::ReadResponse { rejection: Some(_), .. }
    );
    match (is_rejection, name.reply, arrow.involves_resource) {
        (true, ..) => ("m reply barred".into(), "tip barred".into()),
        (_, true, _) => (appearance.stroke().with("m reply"), appearance.arrowhead()),
        (_, _, true) => (appearance.stroke().with("m op"), appearance.arrowhead()),
        _ => (appearance.stroke().with("m"), appearance.arrowhead()),
    }
}

/// Builds the figure of an arrow, and adds a handle if the message can be delayed.
pub(super) fn figure(
    canvas: &mut Canvas<'_>,
    message: &Message,
    arrow: Arrow,
    end: Instant,
    is_duplicate: bool,
    (stroke, head): (Class, Class),
) -> Figure {
    let Arrow { from, to, delivery, .. } = arrow;
    let name = message.name;
    let shaft = |to| Shape::lines([(from, to)], stroke);
    let shapes = match delivery {
        Delivery::Arrived => Shape::arrow(from, to, stroke, head).into(),
        Delivery::Lost => vec![shaft(to), Shape::cross(to, px(4), "lost")],
        Delivery::InFlight => vec![shaft(to)],
    };
    let id = name.format(canvas.info.name(name.client));
    let title = title(canvas, message, end, delivery);
    if name.is_addressable() && !is_duplicate {
        add_handles(canvas, message, arrow);
    }
    let is_faded = canvas.options.fade_before.is_some_and(|at| message.sent_at < at)
        && !canvas.options.highlighted.contains(&arrow.name);
    Figure { class: is_faded.then_some("pale"), ..Figure::new(shapes) }
        .subject(Subject::Message(arrow))
        .test_id(format!("message-{id}{}", if is_duplicate { ".again" } else { "" }))
        .title(title)
        .record(message.record)
}

/// Adds the handle that delays a message and, for a read or write, the one that moves it.
fn add_handles(canvas: &mut Canvas<'_>, message: &Message, arrow: Arrow) {
    const ARROWHEAD_REACH: Px = px(8);
    let is_operation = matches!(arrow.name.kind, RequestKind::Read | RequestKind::Write);
    if is_operation && !arrow.name.reply {
        // The Simple view draws a fast read as its response, which points at the client.
        let request = message.in_reply_to.and_then(|request| canvas.history.message(request));
        let (tail, head) =
            if request.is_some() { (arrow.to, arrow.from) } else { (arrow.from, arrow.to) };
        let request = request.unwrap_or(message);
        let mark = canvas.mark_of(request.record).unwrap_or(head);
        if canvas.frame.shows(request.sent_at) {
            canvas.add_tail_handle(request, tail, mark);
        }
        canvas.add_head_handle(request, mark, Handle::MARK_REACH);
    } else if arrow.delivery != Delivery::InFlight {
        // A drag on a client's line draws a pause, so a response's handle stays off that line.
        let setback = if message.name.reply { ARROWHEAD_REACH.get() + 5.0 } else { 1.0 };
        canvas.add_head_handle(message, arrow.to.toward(arrow.from, setback), ARROWHEAD_REACH);
    }
}

fn title(canvas: &Canvas<'_>, message: &Message, end: Instant, delivery: Delivery) -> String {
    let Canvas { frame, info, history, .. } = *canvas;
    let mut message = message.clone();
    match &mut message.payload {
        _ if canvas.layout.layers.tokens => {}
        Payload::Granted { token, .. } | Payload::Read { token, .. } => *token = None,
        Payload::Write(write) => write.token = None,
        _ => {}
    }
    let formatter = EventFormatter { run_info: info, history, time: describe::TimeFormat::instant };
    let event = formatter.describe_send(&message, describe::process(info, message.from));
    let end = match delivery {
        Delivery::Arrived => format!("arrives {}", frame.time(end)),
        Delivery::Lost => format!("lost {}", frame.time(end)),
        Delivery::InFlight => "still in flight".to_owned(),
    };
    format!("{} (sent {}, {end})", describe::capitalized(&event), frame.time(message.sent_at))
}

/// Draws the token of a grant or write in a box on its arrow.
pub(super) fn draw_token_tag(
    canvas: &mut Canvas<'_>,
    message: &Message,
    arrow: Arrow,
    lease_bar: Span,
) {
    let is_shown = canvas.metrics.shows_extras
        && canvas.metrics.room > Room::Tight
        && motion::progress(canvas.frame, message).is_none()
        && canvas.shows_tokens(message.to)
        && !matches!(message.payload, Payload::LatestToken { .. });
    let Some(token) = describe::token_of(&message.payload).filter(|_| is_shown) else { return };
    let text = token.to_string();
    let appearance = Appearance::for_client(arrow.name.client);
    let width = Font::SMALL_BOLD.width(&text) + px(8);
    // Tags are easiest to compare when they line up next to the lease bars.
    let [from, to] = [arrow.from, arrow.to].map(|end| canvas.frame.orientation.across(end));
    let (fraction, step) = match (to - from).get() {
        0.0 => (0.5, 0.12),
        length => (((lease_bar.0 - px(18) - from).get() / length).clamp(0.1, 0.9), 19.0 / length),
    };
    let fractions = (0..4).map(|n| (fraction - f64::from(n) * step).clamp(0.1, 0.9));
    let boxes = fractions
        .map(|fraction| Area::centered(arrow.from.lerp(arrow.to, fraction), width, px(16)));
    let Some(area) = canvas.placer.place_area(boxes) else { return };
    let label = Label::centered(&text, area.middle(), Tone::Holder(appearance.hue));
    let figure = Figure::new(vec![Shape::rounded(area, px(3), appearance.stroke()), label.into()]);
    canvas.select_lane(Some(arrow.name.client));
    canvas.add(Depth::Text, figure.class("tag").subject(Subject::Token(area)));
}
