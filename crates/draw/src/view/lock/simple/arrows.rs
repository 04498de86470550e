//! Reads and writes. Each gets one arrow, which points in the direction of the data flow.
//!
//! A write points at the resource, and a successful read points back at the client. The other half
//! of the round trip is drawn only if it explains something: the request of a slow read, or a lost
//! response. An arrow can have a *tag*, which is a pill on the arrow with the request's token,
//! version or key, and a label beside it.

use std::collections::BTreeMap;

use leaseline::model::resource::Check;
use leaseline::sim::protocol::{MessageName, Outcome, Payload};
use leaseline::trace::describe;
use leaseline::trace::history::{Balance, History, Message, Operation};

use super::ProgramTrack;
use crate::view::lock::message::{self, ArrowClasses};
use crate::view::resource::ResourceTrack;
use crate::view::{
    Anchor, Appearance, Area, Arrow, Canvas, Delivery, Depth, Figure, Font, Label, LabelRequest,
    Lane, Placement, Point, Priority, Px, Room, Shape, Sign, Site, Span, Subject, Tone, motion, px,
};

/// An arrow that spans less than this distance along the time axis is drawn without a slant.
const MIN_SLANT: Px = px(7);

/// The width of the longest value that an arrow's label quotes.
const MAX_VALUE_WIDTH: Px = px(140);

/// The traffic between one client and one resource.
struct Link<'a> {
    program: &'a ProgramTrack,
    resource: &'a ResourceTrack,
    /// The resource's balance, indexed by version. Empty if the resource is not numeric.
    balances: Vec<Balance>,
}

/// The colors of an arrow and its label.
#[derive(Clone, Copy)]
struct Style {
    arrow: ArrowClasses,
    tone: Tone,
}

/// A request and the response that is drawn with it.
#[derive(Clone, Copy)]
struct Exchange<'a> {
    request: &'a Message,
    response: Option<&'a Message>,
    /// Whether the request is another attempt to send the same payload.
    is_retry: bool,
}

/// Everything that the label of a request says, for recognizing a repeated request.
#[derive(Clone, PartialEq)]
struct Caption<'a> {
    texts: Vec<String>,
    tag: Option<String>,
    tone: Tone,
    value: Option<&'a str>,
}

/// One arrow to draw for a message.
#[derive(Clone, Copy)]
struct ArrowSpec<'a> {
    message: &'a Message,
    /// The message for which the arrow stands.
    name: MessageName,
    /// The delivery to draw: 0 for the original, and higher for a duplicate.
    flight_index: usize,
    /// The positions of the tail and the head across the time axis.
    across: Span,
    classes: ArrowClasses,
}

/// Draws the requests of one client to one resource.
pub(super) fn draw(canvas: &mut Canvas<'_>, program: &ProgramTrack, resource: &ResourceTrack) {
    let Canvas { frame, history, options, .. } = *canvas;
    let link = Link { program, resource, balances: history.balances(resource.process) };
    let mut last_caption = None;
    for exchange in link.exchanges(history) {
        let Exchange { request, response, .. } = exchange;
        if options.hidden_messages.contains(&request.name) {
            continue;
        }
        let Some(arrow) = link.draw_exchange(canvas, exchange) else { continue };

        // A moving write carries its token, and gets its label once it comes to rest.
        let is_moving = motion::progress(frame, request).is_some()
            || response.is_some_and(|response| motion::bounce(frame, response).is_some());
        if canvas.metrics.room == Room::Tight || is_moving {
            continue;
        }

        let op = canvas.operation(request.record);
        let style = Style::new(canvas, request, op);
        let caption = Caption {
            texts: link.texts(canvas, exchange, style),
            tag: tag_text(canvas, request),
            tone: style.tone,
            value: op.map(|op| op.value.as_str()),
        };
        // In a series of identical requests, only the first is labeled. A request without a label
        // still gets its tag.
        if last_caption.as_ref() != Some(&caption) || caption.texts.is_empty() {
            last_caption = Some(caption.clone());
            let priority = if style.is_harmful() { Priority::Outcome } else { Priority::State };
            let site = Site::Beside(link.draw_tag(canvas, caption.tag, arrow));
            canvas.queue_label(priority, site, caption.tone, caption.texts);
        }
        label_delay(canvas, request, arrow, style.tone);
    }
}

impl Style {
    fn new(canvas: &Canvas<'_>, request: &Message, op: Option<&Operation>) -> Self {
        match op.map(|op| Sign::from_operation(&canvas.run.report, op)) {
            Some(Sign::Harmful) => Self {
                arrow: ArrowClasses { shaft: "m op bad".into(), head: "tip bad".into() },
                tone: Tone::BadStrong,
            },
            Some(Sign::Rejected) => Self {
                arrow: ArrowClasses { shaft: "m op barred".into(), head: "tip barred".into() },
                tone: Tone::Fence,
            },
            _ => {
                let appearance = Appearance::for_client(request.from);
                let is_write = matches!(request.payload, Payload::Write(_));
                let shaft = appearance.stroke().with(if is_write { "m op" } else { "m thin" });
                let arrow = ArrowClasses { shaft, head: appearance.arrowhead() };
                Self { arrow, tone: Tone::Holder(appearance.hue) }
            }
        }
    }

    fn is_harmful(self) -> bool {
        self.tone == Tone::BadStrong
    }
}

impl Link<'_> {
    /// Pairs each of the client's requests with its response.
    fn exchanges<'h>(&self, history: &'h History) -> Vec<Exchange<'h>> {
        let client = self.program.client;
        let resource = self.resource.process;
        let between = |from, to| {
            history.messages.iter().filter(move |message| message.from == from && message.to == to)
        };
        // The first response to each request, which may have been duplicated.
        let mut responses = BTreeMap::new();
        for response in between(resource, client) {
            if let Some(request) = response.in_reply_to {
                responses.entry(request).or_insert(response);
            }
        }

        let is_down = |at| history.outages_of(client).any(|outage| outage.range.contains(at));
        let mut exchanges = Vec::<Exchange<'h>>::new();
        for request in between(client, resource) {
            // A crash already explains why the response to a write goes unseen.
            let is_write = matches!(request.payload, Payload::Write(_));
            let is_unseen =
                |response: &Message| is_write && response.arrives_at.is_some_and(is_down);
            let response =
                responses.get(&request.record).copied().filter(|response| !is_unseen(response));
            let is_repeat =
                exchanges.last().is_some_and(|last| last.request.payload == request.payload);
            let is_retry = is_repeat && request.name.attempt > 1;
            exchanges.push(Exchange { request, response, is_retry });
        }
        exchanges
    }

    /// Draws a request, its response, or both. Returns the arrow to label, if any is visible.
    fn draw_exchange(&self, canvas: &mut Canvas<'_>, exchange: Exchange<'_>) -> Option<Arrow> {
        let frame = canvas.frame;
        let Exchange { request, response, .. } = exchange;
        let line = self.program.line;

        let op = canvas.operation(request.record);
        let outbound = self.request_arrow(canvas, request, op);
        // A response stops just short of the client's line.
        let endpoint = outbound.across.end;
        let landing = if endpoint > line { line + px(2) } else { line - px(2) };
        let inbound = response.map(|response| {
            ArrowSpec::new(response, Span::new(endpoint, landing), outbound.classes)
        });

        let returns_data = op.is_some_and(|op| !op.is_write && op.outcome == Outcome::Accepted);
        let is_fast = op.is_some_and(|op| frame.distance(op.sent_at, op.decided_at) < MIN_SLANT);
        // Both halves of a fast read would coincide.
        if returns_data
            && is_fast
            && let Some(inbound) = inbound
        {
            // The response stands for the whole read, so the arrow takes the name of the request.
            return ArrowSpec { name: request.name, ..inbound }.draw(canvas);
        }

        let drawn_request = outbound.draw(canvas);
        self.draw_duplicates(canvas, request);

        let Some(mut inbound) = inbound else { return drawn_request };
        if returns_data {
            return inbound.draw(canvas).or(drawn_request);
        }
        // Without the lost response, a retry would have no visible reason.
        if is_lost(inbound.message) {
            inbound.classes.shaft =
                Appearance::for_client(request.from).stroke().with("m thin reply");
            inbound.draw(canvas);
        }
        drawn_request
    }

    /// Describes the arrow of a request. `op` is the resource's decision, if there is one.
    fn request_arrow<'m>(
        &self,
        canvas: &Canvas<'_>,
        request: &'m Message,
        op: Option<&Operation>,
    ) -> ArrowSpec<'m> {
        let line = self.program.line;
        let across = Span::new(line, self.resource.arrow_endpoint(canvas.history, op, line));
        ArrowSpec::new(request, across, Style::new(canvas, request, op).arrow)
    }

    /// Draws the extra deliveries of a duplicated request, each in the color of its own outcome.
    fn draw_duplicates(&self, canvas: &mut Canvas<'_>, request: &Message) {
        for (duplicate, flight_index) in request.duplicates.iter().zip(1..) {
            let op = canvas.history.writes.iter().rfind(|op| {
                op.sent_record == Some(request.record) && op.decided_at == duplicate.at
            });
            ArrowSpec { flight_index, ..self.request_arrow(canvas, request, op) }.draw(canvas);
        }
    }

    /// Returns the point at which the line from `from` to `to` crosses the row of labels, which
    /// lies between the client's line and the resource. A positive `offset`, in pixels, moves the
    /// row toward the resource.
    fn label_point(&self, from: Point, to: Point, offset: i32) -> Point {
        /// The share of the way from the client's line to the edge of its lane at which labels sit.
        const ROW_FRACTION: f64 = 0.52;

        if from.y == to.y {
            return from;
        }
        let ProgramTrack { lane, line, .. } = *self.program;
        let is_resource_below = self.resource.lane.start > line;
        let row = if is_resource_below {
            line.lerp(lane.end, ROW_FRACTION) + px(offset)
        } else {
            line.lerp(lane.start, ROW_FRACTION) - px(offset)
        };
        let fraction = (row - from.y).get() / (to.y - from.y).get();
        from.lerp(to, fraction.clamp(0.0, 1.0))
    }

    /// Puts the key, version or token of a request on its arrow. Returns the area to label.
    fn draw_tag(&self, canvas: &mut Canvas<'_>, text: Option<String>, arrow: Arrow) -> Area {
        const MAX_TEXT_WIDTH: Px = px(90);
        /// The distances in pixels from the row of labels at which a tag may stand, best first.
        const OFFSETS: [i32; 7] = [-4, -1, 2, -10, -16, 8, 14];

        let point = |offset| self.label_point(arrow.from, arrow.to, offset);
        // Without a tag, the label goes beside a short stretch of the arrow.
        let untagged_area = Area::between(point(-6), point(6)).grown(px(1));
        let Some(text) = text.filter(|_| arrow.delivery != Delivery::Lost) else {
            return untagged_area;
        };

        let text = Font::SMALL_BOLD.truncate(&text, MAX_TEXT_WIDTH);
        let choices = OFFSETS.into_iter().map(|offset| message::tag_area(&text, point(offset)));
        let Some(area) = canvas.placer.place_area(choices) else { return untagged_area };

        let appearance = Appearance::for_client(self.program.client);
        let pill = Shape::rounded(area, area.h.half(), appearance.stroke());
        let label = Label::centered(&text, area.middle(), Tone::Holder(appearance.hue));
        let figure = Figure::new(vec![pill, label.into()]);
        canvas.add(Depth::Text, figure.class("tag").subject(Subject::Token(area)));
        area
    }

    /// Returns the alternative labels of a request.
    fn texts(&self, canvas: &Canvas<'_>, exchange: Exchange<'_>, style: Style) -> Vec<String> {
        let Exchange { request, response, is_retry } = exchange;
        let info = canvas.info;
        let kind = describe::request(request.name.kind);
        if is_lost(request) {
            return texts!["{kind} lost", "lost"];
        }
        if response.is_some_and(is_lost) {
            return texts!["reply lost"];
        }

        if let Some(response) = response
            && let Payload::ReadResponse { rejection: None, version } = response.payload
        {
            return self.read_texts(canvas, version);
        }

        let write = match request.payload {
            Payload::Read { .. } => return texts!["reads"],
            // The row that the arrow points to already names the effect.
            Payload::Write(_) if info.has_effects(request.to) && !is_retry => return Vec::new(),
            Payload::Write(write) => write,
            _ => return texts!["{kind}"],
        };
        let verb = if is_retry { "retries" } else { "writes" };

        // A write that adds to a balance that the client has read shows the new total.
        if let Some(numeric) = info.numeric(request.to)
            && let Some(base) = write.computed_from.and_then(|version| self.balance(version))
            && let Some(amount) = info.addition(request.from, request.name.n)
        {
            let total = numeric.format(base + amount);
            let mut texts = texts!["{verb} {total}", "{total}"];
            // A harmful write shows the balance from which it was computed.
            if style.is_harmful() {
                let sign = if amount < 0 { '−' } else { '+' };
                let sum =
                    format!("{} {sign} {}", numeric.format(base), numeric.format(amount.abs()));
                texts.insert(0, format!("{verb} {sum}"));
            }
            return texts;
        }

        // Any other write quotes its value, unless that is too long or already visible.
        let value = info.value(write.value);
        if Font::LABEL.width(value) > MAX_VALUE_WIDTH || self.is_in_cell(canvas, request, value) {
            return texts!["{verb}"];
        }
        let quoted = describe::quoted(value);
        texts!["{verb} {quoted}", "{verb}"]
    }

    /// Returns the alternative labels of a read that returned `version`. Only a balance is quoted.
    fn read_texts(&self, canvas: &Canvas<'_>, version: u32) -> Vec<String> {
        let numeric = canvas.info.numeric(self.resource.process);
        let Some((numeric, balance)) = numeric.zip(self.balance(version)) else {
            return texts!["reads"];
        };
        let value = numeric.format(balance);
        texts!["reads {value}", "{value}"]
    }

    /// Returns the balance that the resource held at a version.
    fn balance(&self, version: u32) -> Option<i64> {
        self.balances.get(version as usize).map(|balance| balance.actual)
    }

    /// Returns whether a write was accepted and the resource's lane shows its whole value.
    fn is_in_cell(&self, canvas: &Canvas<'_>, request: &Message, value: &str) -> bool {
        let op = canvas.operation(request.record);
        let lane = canvas.lanes().iter().find(|lane| lane.process == self.resource.process);
        let lines: Vec<_> =
            lane.into_iter().flat_map(Lane::labels).map(|label| &*label.text).collect();
        let is_value = |text: &str| text == value || text == format!("“{value}”");
        // A long value is wrapped onto two lines.
        let is_shown = lines.iter().any(|line| is_value(line))
            || lines.windows(2).any(|pair| is_value(&pair.join(" ")));
        is_shown && op.is_some_and(|op| op.outcome == Outcome::Accepted)
    }
}

/// Says how long a write was in flight, if that took at least a quarter of the axis.
fn label_delay(canvas: &mut Canvas<'_>, request: &Message, arrow: Arrow, tone: Tone) {
    /// The shares of the arrow at which the label may stand, best first.
    const FRACTIONS: [f64; 4] = [0.6, 0.75, 0.45, 0.9];
    // The offsets in pixels from the arrow to the label's baseline.
    const BELOW: i32 = 14;
    const ABOVE: i32 = -7;

    let frame = canvas.frame;
    let Some(op) = canvas.operation(request.record).filter(|op| op.is_write) else { return };
    let is_slow = arrow.to.x - arrow.from.x >= frame.plot().w / 4;
    if !is_slow || !canvas.layout.layers.remarks {
        return;
    }

    let time = describe::short_duration(op.decided_at.since(request.sent_at));
    // The corner between the arrow and the resource is empty.
    let dy = if arrow.to.y > arrow.from.y { BELOW } else { ABOVE };
    let beside =
        |fraction| Placement::near(arrow.from.lerp(arrow.to, fraction), 0, dy, Anchor::End);
    let placements = FRACTIONS.map(beside).into();
    let texts = texts!["in flight for {time}", "{time}"];
    let label = LabelRequest::new(texts, tone, placements, frame.plot());
    canvas.queue_label_request(Priority::Event, label.uncrossed());
}

/// Returns the text of a request's tag: its token, expected version and idempotency key, if
/// relevant.
fn tag_text(canvas: &Canvas<'_>, request: &Message) -> Option<String> {
    let info = canvas.info;
    let resource = request.to;
    let checks_key = info.checks_keys(resource);
    let checks_version = info.has_check(resource, Check::Version);

    // An unchecked token is left out if the story is about keys, versions or effects.
    let ignores_tokens = !info.compares_tokens(resource)
        && (checks_key || checks_version || info.has_effects(resource));
    let token = describe::token_of(&request.payload)
        .filter(|_| canvas.shows_tokens(resource) && !ignores_tokens);

    let mut parts = Vec::from_iter(token.map(|token| token.to_string()));
    if let Payload::Write(write) = request.payload {
        parts.extend(checks_version.then(|| format!("if v{}", write.version)));
        parts.extend(write.key.filter(|_| checks_key).map(|key| info.key(key).to_owned()));
    }
    (!parts.is_empty()).then(|| parts.join(", "))
}

/// Returns whether the first delivery of a message failed.
fn is_lost(message: &Message) -> bool {
    message.arrival.is_some_and(|arrival| arrival.loss.is_some())
}

impl<'a> ArrowSpec<'a> {
    /// Describes the arrow of a message's first delivery.
    const fn new(message: &'a Message, across: Span, classes: ArrowClasses) -> Self {
        Self { message, name: message.name, flight_index: 0, across, classes }
    }

    /// Draws the arrow and returns its visible part, if any.
    fn draw(self, canvas: &mut Canvas<'_>) -> Option<Arrow> {
        /// The share of its way that a lost message covers.
        const LOSS_FRACTION: f64 = 0.6;
        /// The slant that keeps a lost response off the arrow of its request.
        const LOST_RESPONSE_SLANT: Px = px(10);

        let Self { message, name, flight_index, across, classes } = self;
        let frame = canvas.frame;
        let flight = message::flights(frame, message).nth(flight_index)?;
        let mut from = frame.point(message.sent_at, across.start);
        let mut to = frame.point(flight.end, across.end);
        if flight.delivery == Delivery::Lost {
            to = from.lerp(to, LOSS_FRACTION);
            let min_slant = if name.reply { LOST_RESPONSE_SLANT } else { Px::ZERO };
            to.x = to.x.max(from.x + min_slant);
        } else if let Some(position) = motion::advance(canvas, message, from, to) {
            // During playback, the arrow ends where the message is now.
            to = position;
        } else if to.x - from.x < MIN_SLANT {
            // Move only the client's end of the arrow. The other end must line up with the data.
            if message.name.reply {
                to.x = from.x;
            } else {
                from.x = to.x;
            }
        }

        let arrow = Arrow { name, from, to, delivery: flight.delivery, involves_resource: true };
        let arrow = message::clip(frame, arrow, flight.end)?;
        let figure = message::figure(canvas, message, arrow, flight, classes);
        canvas.add(Depth::Lines, figure);
        canvas.placer.avoid_line(arrow.from, arrow.to);
        Some(arrow)
    }
}
