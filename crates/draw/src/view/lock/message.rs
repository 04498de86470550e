//! Message arrows and the tokens they carry.
//!
//! An arrow runs from the sender's lane at the time of sending to the recipient's lane at the time
//! of arrival. In the CSS classes, `m` is the shaft of any message, and `op` marks a read or write.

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
    Point, Px, Room, Shape, Span, Subject, Tone, motion, px, size,
};

/// One delivery of a message. A duplicated message has several.
#[derive(Clone, Copy)]
pub(super) struct Flight {
    /// The time at which the message arrives or is lost.
    pub end: Instant,
    pub delivery: Delivery,
    /// Whether an earlier flight carried the same message.
    pub is_duplicate: bool,
}

/// The CSS classes of an arrow.
#[derive(Clone, Copy)]
pub(super) struct ArrowClasses {
    pub shaft: Class,
    pub head: Class,
}

/// Arrows at one depth.
#[derive(Default)]
struct Batch {
    /// A stroke in the background color under each shaft. All of them form one shape, which lies
    /// behind the arrows.
    halos: Vec<(Point, Point)>,
    figures: Vec<Figure>,
}

impl Batch {
    fn draw(self, canvas: &mut Canvas<'_>, depth: Depth) {
        canvas.add(depth, Shape::lines(self.halos, "m-halo"));
        canvas.extend(depth, self.figures);
    }
}

/// A message and the arrow of its first delivery.
pub(super) struct DrawnMessage<'a> {
    pub message: &'a Message,
    pub arrow: Arrow,
}

/// Draws a client's requests and their responses. Returns the messages that are visible.
pub(super) fn draw<'a>(
    canvas: &mut Canvas<'a>,
    client: ProcessId,
    tracks: &Tracks,
    resources: &[ResourceTrack],
) -> Vec<DrawnMessage<'a>> {
    let Canvas { frame, info, history, .. } = *canvas;
    let visible = frame.scale.range();
    let mut drawn = Vec::new();
    let mut lock_traffic = Batch::default();
    let mut resource_traffic = Batch::default();

    for message in history.messages.iter().filter(|message| message.name.client == client) {
        // A response is folded away together with its request.
        let request = message.in_reply_to.unwrap_or(message.record);
        if canvas.folds.hides(request) || message.sent_at > visible.to {
            continue;
        }
        // An arrow meets a resource at the level of its operation's token, or at the top level if
        // the request was never decided.
        let endpoint = |process| match info.role(process) {
            Role::Client => tracks.clients[process.index()].line,
            Role::Service => tracks.lease_bar.start,
            Role::Resource(resource) => {
                let track = &resources[resource.index()];
                canvas.operation(request).map_or(track.levels.top(), |op| track.level(history, op))
            }
        };
        let across = Span::new(endpoint(message.from), endpoint(message.to));

        for flight in flights(frame, message).filter(|flight| flight.end >= visible.from) {
            let Some(arrow) = flight_arrow(canvas, message, across, flight) else { continue };
            let batch =
                if arrow.involves_resource { &mut resource_traffic } else { &mut lock_traffic };
            batch.halos.push((arrow.from, arrow.to.toward(arrow.from, Shape::HEAD_LENGTH)));
            batch.figures.push(figure(canvas, message, arrow, flight, classes(message, arrow)));
            if !flight.is_duplicate {
                drawn.push(DrawnMessage { message, arrow });
            }
            if canvas.metrics.room > Room::Tight {
                canvas.placer.avoid_line(arrow.from, arrow.to);
            }
        }
    }

    lock_traffic.draw(canvas, Depth::Lines);
    // Arrows to and from resources pass behind the lease bars.
    resource_traffic.draw(canvas, Depth::BackLines);
    drawn
}

/// Iterates over the deliveries of a message. A message that has not arrived yet has one.
pub(super) fn flights(frame: &Frame, message: &Message) -> impl Iterator<Item = Flight> {
    let ended = message.arrivals().enumerate().map(|(index, arrival)| Flight {
        end: arrival.at,
        delivery: if arrival.loss.is_some() { Delivery::Lost } else { Delivery::Arrived },
        is_duplicate: index > 0,
    });
    let pending = message.arrival.is_none().then(|| Flight {
        end: message.arrives_at.unwrap_or(frame.scale.range().to),
        delivery: Delivery::InFlight,
        is_duplicate: message.arrivals().next().is_some(),
    });
    ended.chain(pending)
}

/// Returns the visible part of one delivery of a message. During playback, it also draws a write
/// that is still on its way.
fn flight_arrow(
    canvas: &mut Canvas<'_>,
    message: &Message,
    across: Span,
    flight: Flight,
) -> Option<Arrow> {
    /// The share of its way that a lost message covers.
    const LOSS_FRACTION: f64 = 0.85;
    /// The share of its way that a message covers if it is lost as it is sent.
    const STUB_FRACTION: f64 = 0.4;
    /// The distance in pixels by which an arrow stops short of the center of an operation's sign.
    const SIGN_CLEARANCE: f64 = 9.0;

    let Canvas { frame, info, .. } = *canvas;
    let Flight { end, delivery, .. } = flight;
    let is_resource = |process| matches!(info.role(process), Role::Resource(_));
    let from = frame.point(message.sent_at, across.start);
    let target = frame.point(end, across.end);
    let to = match delivery {
        // The message was lost as it was sent. Draw a short stub to keep it visible.
        Delivery::Lost if end == message.sent_at => {
            frame.orientation.shift(from.lerp(target, STUB_FRACTION), size::GAP_M, Px::ZERO)
        }
        Delivery::Lost => from.lerp(target, LOSS_FRACTION),
        Delivery::Arrived if is_resource(message.to) => {
            // The sign may have made room for another.
            let sign = canvas.mark_of(message.record).filter(|_| !flight.is_duplicate);
            sign.unwrap_or(target).toward(from, SIGN_CLEARANCE)
        }
        Delivery::Arrived => target,
        Delivery::InFlight => motion::advance(canvas, message, from, target).unwrap_or(target),
    };
    let involves_resource = is_resource(message.from) || is_resource(message.to);
    clip(frame, Arrow { name: message.name, from, to, delivery, involves_resource }, end)
}

/// Returns the visible part of an arrow whose head is at the instant `end`.
pub(super) fn clip(frame: &Frame, arrow: Arrow, end: Instant) -> Option<Arrow> {
    /// Keeps an arrow that runs exactly along an edge of the plot.
    const TOLERANCE: Px = Px::from_tenths(5);

    let Arrow { from, to, delivery, .. } = arrow;
    let (entry, exit) = frame.plot().grown(TOLERANCE).clip_line(from, to)?;

    // An arrow whose head is out of view gets no arrowhead.
    let is_cut_off = delivery == Delivery::Arrived && !frame.shows(end);
    (entry < exit).then(|| Arrow {
        from: from.lerp(to, entry),
        to: from.lerp(to, exit),
        delivery: if is_cut_off { Delivery::InFlight } else { delivery },
        ..arrow
    })
}

/// Returns the classes of an arrow. A rejection has the fence's color, and any other message its
/// client's.
fn classes(message: &Message, arrow: Arrow) -> ArrowClasses {
    let is_rejection = matches!(
        message.payload,
        Payload::WriteResponse { outcome: Outcome::Rejected, .. }
            | Payload::ReadResponse { rejection: Some(_), .. }
    );
    if is_rejection {
        return ArrowClasses { shaft: "m reply barred".into(), head: "tip barred".into() };
    }

    let kind = if arrow.name.reply {
        "m reply"
    } else if arrow.involves_resource {
        "m op"
    } else {
        "m"
    };
    let appearance = Appearance::for_client(arrow.name.client);
    ArrowClasses { shaft: appearance.stroke().with(kind), head: appearance.arrowhead() }
}

/// Builds the figure of an arrow, and adds a handle if the message can be delayed.
pub(super) fn figure(
    canvas: &mut Canvas<'_>,
    message: &Message,
    arrow: Arrow,
    flight: Flight,
    classes: ArrowClasses,
) -> Figure {
    let Arrow { from, to, delivery, .. } = arrow;
    let shaft = || Shape::lines([(from, to)], classes.shaft);
    let shapes = match delivery {
        Delivery::Arrived => Shape::arrow(from, to, classes.shaft, classes.head).into(),
        Delivery::Lost => vec![shaft(), Shape::cross(to, size::CROSS, "lost")],
        Delivery::InFlight => vec![shaft()],
    };
    if message.name.is_addressable() && !flight.is_duplicate {
        add_handles(canvas, message, arrow);
    }

    let id = message.name.format(canvas.info.name(message.name.client));
    let suffix = if flight.is_duplicate { ".again" } else { "" };
    let is_faded = canvas.options.fade_before.is_some_and(|at| message.sent_at < at)
        && !canvas.options.highlighted.contains(&arrow.name);
    Figure { class: is_faded.then_some("pale"), ..Figure::new(shapes) }
        .subject(Subject::Message(arrow))
        .test_id(format!("message-{id}{suffix}"))
        .title(title(canvas, message, flight.end, delivery))
        .record(message.record)
}

/// Adds the handle that delays a message and, for a read or write, the one that moves it.
pub(super) fn add_handles(canvas: &mut Canvas<'_>, message: &Message, arrow: Arrow) {
    // The distances in pixels from the tip of an arrow back to the center of its handle. A drag on
    // a client's line draws a pause, so a response's handle stays off that line.
    const REQUEST_SETBACK: f64 = 1.0;
    const RESPONSE_SETBACK: f64 = 13.0;

    let is_operation = matches!(arrow.name.kind, RequestKind::Read | RequestKind::Write);
    if is_operation && !arrow.name.reply {
        add_operation_handles(canvas, message, arrow);
    } else if arrow.delivery != Delivery::InFlight {
        let setback = if message.name.reply { RESPONSE_SETBACK } else { REQUEST_SETBACK };
        canvas.add_head_handle(message, arrow.to.toward(arrow.from, setback), size::SIGN);
    }
}

/// Adds the handles at both ends of the arrow that stands for a read or write.
fn add_operation_handles(canvas: &mut Canvas<'_>, message: &Message, arrow: Arrow) {
    // The Simple view draws a fast read as its response, which points at the client. The handles
    // still edit the request.
    let answered = message.in_reply_to.and_then(|request| canvas.history.message(request));
    let request = answered.unwrap_or(message);
    let (client_end, resource_end) =
        if answered.is_some() { (arrow.to, arrow.from) } else { (arrow.from, arrow.to) };

    let mark = canvas.mark_of(request.record).unwrap_or(resource_end);
    if canvas.frame.shows(request.sent_at) {
        canvas.add_tail_handle(request, client_end, mark);
    }
    canvas.add_head_handle(request, mark, Handle::MARK_REACH);
}

/// Returns the tooltip of an arrow whose flight ends at `end`.
fn title(canvas: &Canvas<'_>, message: &Message, end: Instant, delivery: Delivery) -> String {
    let Canvas { frame, info, history, .. } = *canvas;
    let mut message = message.clone();
    // A lesson that has not introduced tokens yet keeps them out of the tooltips too.
    if !canvas.layout.layers.tokens {
        match &mut message.payload {
            Payload::Granted { token, .. } | Payload::Read { token, .. } => *token = None,
            Payload::Write(write) => write.token = None,
            _ => {}
        }
    }

    let formatter = EventFormatter { run_info: info, history, time: describe::TimeFormat::instant };
    let event = formatter.describe_send(&message, describe::process(info, message.from));
    let fate = match delivery {
        Delivery::Arrived => format!("arrives {}", frame.time(end)),
        Delivery::Lost => format!("lost {}", frame.time(end)),
        Delivery::InFlight => "still in flight".to_owned(),
    };
    format!("{} (sent {}, {fate})", describe::capitalized(&event), frame.time(message.sent_at))
}

/// Draws the token of a grant or write in a box on its arrow.
pub(super) fn draw_token_tag(
    canvas: &mut Canvas<'_>,
    message: &Message,
    arrow: Arrow,
    lease_bar: Span,
) {
    let has_room = canvas.metrics.shows_extras && canvas.metrics.room > Room::Tight;
    // During playback, a message gets its tag once it has arrived.
    let is_moving = motion::progress(canvas.frame, message).is_some();
    let reports_latest_token = matches!(message.payload, Payload::LatestToken { .. });
    if !has_room || is_moving || reports_latest_token || !canvas.shows_tokens(message.to) {
        return;
    }
    let Some(token) = describe::token_of(&message.payload) else { return };

    let text = token.to_string();
    let positions = tag_positions(canvas.frame, arrow, lease_bar);
    let Some(area) = canvas.placer.place_area(positions.map(|at| tag_area(&text, at))) else {
        return;
    };

    let appearance = Appearance::for_client(arrow.name.client);
    let label = Label::centered(&text, area.middle(), Tone::Holder(appearance.hue));
    let figure = Figure::new(vec![Shape::rounded(area, px(3), appearance.stroke()), label.into()]);
    canvas.select_lane(Some(arrow.name.client));
    canvas.add(Depth::Text, figure.class("tag").subject(Subject::Token(area)));
}

/// Returns the box of a tag that is centered on `at`.
pub(super) fn tag_area(text: &str, at: Point) -> Area {
    Area::centered(at, Font::SMALL_BOLD.width(text) + size::GAP_S * 2, size::TAG)
}

/// Returns the points of an arrow at which its tag may stand, best first. Tags are easiest to
/// compare when they line up next to the lease bars, so the points start there and move away.
fn tag_positions(
    frame: &Frame,
    arrow: Arrow,
    lease_bar: Span,
) -> impl Iterator<Item = Point> + use<> {
    const COUNT: i32 = 4;
    const DISTANCE_FROM_BAR: Px = px(18);
    const SPACING: Px = px(19);

    let start = frame.orientation.across(arrow.from);
    let rise = (frame.orientation.across(arrow.to) - start).get();
    let avoid_ends = |fraction: f64| fraction.clamp(0.1, 0.9);
    // Both are fractions of the arrow. An arrow that runs along the axis starts from its middle.
    let (first, step) = if rise == 0.0 {
        (0.5, 0.12)
    } else {
        let preferred = lease_bar.start - DISTANCE_FROM_BAR;
        (avoid_ends((preferred - start).get() / rise), SPACING.get() / rise)
    };
    (0..COUNT).map(move |n| arrow.from.lerp(arrow.to, avoid_ends(first - f64::from(n) * step)))
}
