//! The things that move while a run is in progress: countdowns and writes on their way.
//!
//! During playback the run is cut off at the present instant, [`Frame::now`]. Outside of playback
//! there is no such instant, and this module draws nothing.

use leaseline_engine::sim::id::ProcessId;
use leaseline_engine::sim::protocol::{Outcome, Payload};
use leaseline_engine::sim::time::{Instant, TimeRange};
use leaseline_engine::trace::describe;
use leaseline_engine::trace::history::Message;

use crate::view::canvas::Canvas;
use crate::view::geometry::frame::Frame;
use crate::view::geometry::labels::{Anchor, Label, Tone};
use crate::view::geometry::px::{Area, Point, Px, Span};
use crate::view::geometry::shape::{Appearance, Depth, Figure, Shape, Subject};
use crate::view::geometry::size;
use crate::view::geometry::text::Font;

/// The share of the way back to its client that a rejected write bounces.
const BOUNCE: f64 = 0.7;

/// Draws the countdown of the current lease, and the writes that have just been rejected.
pub(crate) fn draw(canvas: &mut Canvas<'_>) {
    let Some(now) = canvas.frame.now() else { return };
    draw_lease_countdown(canvas, now);
    draw_bounces(canvas);
}

/// Draws the countdown of the lock's current holder, if its lease expires.
fn draw_lease_countdown(canvas: &mut Canvas<'_>, now: Instant) {
    let Some(grant) = canvas.history.holder_at(now) else { return };
    let Some(expiry) = grant.expires_at else { return };
    let Some(bar) = canvas.lease_bar else { return };
    canvas.select_lane(Some(canvas.info.service()));
    draw_countdown(canvas, expiry, bar, Appearance::for_client(grant.client));
}

/// Outlines the rest of a lease if the run is in progress. The expiry is already known at that
/// instant, so it gives nothing away.
pub(crate) fn draw_countdown(
    canvas: &mut Canvas<'_>,
    expiry: Instant,
    bar: Span,
    appearance: Appearance,
) {
    let frame = canvas.frame;
    let Some(now) = frame.now().filter(|now| *now < expiry) else { return };
    let x_span = Span::new(frame.x(now), frame.x(expiry));
    if x_span.is_empty() {
        return;
    }
    let area = Area::from_spans(x_span, bar);
    canvas.placer.block(area);

    let time = frame.time(expiry);
    let texts = texts!["until {time}", "to {time}"];
    let room = x_span.inset(size::GAP_S, size::GAP_L);
    let label = frame.fit(&texts, room, bar.center(), Anchor::End, Tone::Holder(appearance.hue));
    let mut shapes = vec![Shape::rounded(area, size::CORNER, appearance.tint().with("time-left"))];
    shapes.extend(label.map(Shape::Text));
    canvas.add(Depth::Bars, Figure::new(shapes).subject(Subject::Countdown).test_id("countdown"));
}

/// Draws each rejected write on its way back from the fence, for as long as the response travels.
fn draw_bounces(canvas: &mut Canvas<'_>) {
    let Canvas { frame, history, .. } = *canvas;
    for response in &history.messages {
        let Some(progress) = bounce(frame, response) else { continue };
        let Some(request) = response.in_reply_to.and_then(|record| history.message(record)) else {
            continue;
        };
        let Some(mark) = canvas.sign_of_request(request.record) else { continue };
        let Some(line) = line_of(canvas, request.from) else { continue };
        let client = frame.point(frame.until, line);
        canvas.select_lane(Some(request.from));
        draw_packet(canvas, request, mark.lerp(client, progress * BOUNCE));
    }
}

/// Returns the progress of a response if it rejects a write and has left the fence.
pub(crate) fn bounce(frame: &Frame, response: &Message) -> Option<f64> {
    let is_rejection =
        matches!(response.payload, Payload::WriteResponse { outcome: Outcome::Rejected, .. });
    progress(frame, response).filter(|share| is_rejection && *share > 0.0)
}

fn line_of(canvas: &Canvas<'_>, process: ProcessId) -> Option<Px> {
    canvas.lanes().iter().find(|lane| lane.process == process).map(|lane| lane.line)
}

/// Returns the share of its way that a message has covered, if the run is in progress and the
/// message is in flight.
pub(crate) fn progress(frame: &Frame, message: &Message) -> Option<f64> {
    let now = frame.now().filter(|_| message.arrival.is_none())?;
    let flight = TimeRange::new(message.sent_at, message.arrives_at.unwrap_or(Instant::MAX));
    let covered = now.since(flight.from).micros() as f64;
    flight.contains(now).then(|| covered / flight.duration().micros() as f64)
}

/// Returns how far a message in flight has come between two points, or `None` if it is not in
/// flight. If the message is a write, also draws it there.
pub(crate) fn advance(
    canvas: &mut Canvas<'_>,
    message: &Message,
    from: Point,
    to: Point,
) -> Option<Point> {
    let frame = canvas.frame;
    let y = from.lerp(to, progress(frame, message)?).y;
    let position = frame.point(frame.until, y);
    if matches!(message.payload, Payload::Write(_)) && frame.shows(frame.until) {
        draw_packet(canvas, message, position);
    }
    Some(position)
}

/// Draws a write as a pill that holds its token, if it has one.
fn draw_packet(canvas: &mut Canvas<'_>, write: &Message, at: Point) {
    let appearance = Appearance::for_client(write.name.client);
    let token = describe::token_of(&write.payload).filter(|_| canvas.shows_tokens(write.to));
    let text = token.map(|token| token.to_string());
    let area = match &text {
        Some(text) => {
            let width = Font::LABEL.width(text) + size::GAP_S * 2;
            Area::centered(at, width.max(size::PILL), size::PILL)
        }
        None => Area::around(at, size::SIGN),
    };
    canvas.placer.block(area);

    let mut shapes = vec![Shape::rounded(area, area.h.half(), appearance.solid())];
    let label = text.map(|text| Label::centered(&text, at, Tone::Strong));
    shapes.extend(label.map(|label| Shape::Text(label.with_class(appearance.on_solid()))));
    canvas.add(Depth::Text, Figure::new(shapes).subject(Subject::Token(area)).test_id("packet"));
}
