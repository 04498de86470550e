//! What the arrows of all messages share: their deliveries, tooltips and handles.
//!
//! An arrow runs from the sender's lane at the time of sending to the recipient's lane at the time
//! of arrival. In the CSS classes, `m` is the shaft of any message, and `op` marks a read or write.

use leaseline_engine::sim::id::ProcessId;
use leaseline_engine::sim::kernel::MessageFault;
use leaseline_engine::sim::protocol::{Payload, RequestKind};
use leaseline_engine::sim::time::Instant;
use leaseline_engine::trace::describe::{self, EventFormatter};
use leaseline_engine::trace::history::Message;

use crate::view::canvas::Canvas;
use crate::view::geometry::frame::Frame;
use crate::view::geometry::px::{Area, Point, Px, Span};
use crate::view::geometry::shape::{Arrow, Class, Delivery, Figure, Shape, Subject};
use crate::view::geometry::size;
use crate::view::geometry::text::Font;
use crate::view::scene::{Handle, Lane};

/// Returns whether the first delivery of a message failed.
pub(super) fn is_lost(message: &Message) -> bool {
    message.arrival.is_some_and(|arrival| arrival.loss.is_some())
}

/// Says what a fault does to its message.
pub(super) fn fault_text(fault: MessageFault) -> String {
    match fault {
        MessageFault::Delay(by) => format!("delayed by {}", describe::short_duration(by)),
        MessageFault::Drop => "dropped".to_owned(),
        MessageFault::Duplicate(_) => "duplicated".to_owned(),
    }
}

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

/// Returns the position of a client's first read or write from `start` on, or the end of the axis.
/// A response that arrives at `start` must not be drawn after it.
pub(super) fn next_access_x(canvas: &Canvas<'_>, client: ProcessId, start: Instant) -> Px {
    let Canvas { frame, history, .. } = *canvas;
    let later = &history.messages[history.messages.partition_point(|it| it.sent_at < start)..];
    let access = later.iter().find(|message| {
        message.from == client
            && matches!(message.name.kind, RequestKind::Read | RequestKind::Write)
    });
    let end = frame.scale.end();
    access.map_or(end, |access| frame.x(access.sent_at).min(end))
}

/// Returns the point on its way at which a message is shown to be lost.
pub(super) fn loss_point(canvas: &Canvas<'_>, message: &Message, from: Point, to: Point) -> Point {
    // The cross would look like a crash of another client, or like a loss at another resource.
    let is_clear = |at: &Point| {
        let is_passed = |lane: &&Lane| ![message.from, message.to].contains(&lane.process);
        canvas.lanes().iter().filter(is_passed).all(|lane| {
            let reach = if lane.can_pause { size::HOVER } else { size::ROW };
            !Span::around(lane.line, reach).contains(at.y)
        })
    };
    let points = [0.6, 0.4, 0.75, 0.25].map(|fraction| from.lerp(to, fraction));
    points.into_iter().find(is_clear).unwrap_or(points[0])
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
    // The timeline draws a fast read as its response, which points at the client. The handles
    // still edit the request.
    let answered = message.in_reply_to.and_then(|request| canvas.history.message(request));
    let request = answered.unwrap_or(message);
    let (client_end, resource_end) =
        if answered.is_some() { (arrow.to, arrow.from) } else { (arrow.from, arrow.to) };

    let mark = canvas.sign_of_request(request.record).unwrap_or(resource_end);
    if canvas.frame.shows(request.sent_at) {
        canvas.add_tail_handle(request, client_end, mark);
    }
    canvas.add_head_handle(request, mark, Handle::SIGN_REACH);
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
        Delivery::Lost => format!("dropped {}", frame.time(end)),
        Delivery::InFlight => "still in flight".to_owned(),
    };
    format!("{} (sent {}, {fate})", describe::capitalized(&event), frame.time(message.sent_at))
}

/// Returns the box of a tag that is centered on `at`.
pub(super) fn tag_area(text: &str, at: Point) -> Area {
    Area::centered(at, Font::SMALL_BOLD.width(text) + size::GAP_S * 2, size::TAG)
}
