//! Reads and writes. Each gets one arrow, which points in the direction of the data flow.

use std::collections::BTreeMap;

use leaseline::model::client::OpKind;
use leaseline::model::resource::Check;
use leaseline::sim::protocol::{MessageName, Outcome, Payload};
use leaseline::sim::time::Instant;
use leaseline::trace::describe;
use leaseline::trace::history::{Balance, Message, Operation};

use super::ProgramTrack;
use crate::view::lock::message;
use crate::view::resource::ResourceTrack;
use crate::view::{
    Anchor, Appearance, Area, Arrow, Canvas, Class, Delivery, Depth, Figure, Font, Label,
    LabelRequest, Lane, Placement, Point, Priority, Px, Room, Shape, Sign, Site, Span, Subject,
    Tone, motion, px,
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
    stroke: Class,
    head: Class,
    tone: Tone,
}

/// Draws the requests of one client to one resource.
pub(super) fn draw(canvas: &mut Canvas<'_>, program: &ProgramTrack, resource: &ResourceTrack) {
    let Canvas { history, options, .. } = *canvas;
    let link = Link { program, resource, balances: history.balances(resource.process) };
    let between = |from, to| {
        history.messages.iter().filter(move |message| (message.from, message.to) == (from, to))
    };
    // The first response to each request, which may have been duplicated.
    let mut responses = BTreeMap::new();
    for response in between(resource.process, program.client) {
        if let Some(request) = response.in_reply_to {
            responses.entry(request).or_insert(response);
        }
    }
    let mut last_caption = None;
    let mut last_payload = None;
    for request in between(program.client, resource.process) {
        let is_repeat = last_payload.replace(request.payload) == Some(request.payload);
        let is_retry = is_repeat && request.name.attempt > 1;
        if options.hidden_messages.contains(&request.name) {
            continue;
        }
        // A crash already explains why the response to a write goes unseen.
        let is_down =
            |at| history.outages_of(program.client).any(|outage| outage.range.contains(at));
        let response = responses.get(&request.record).copied().filter(|response| {
            !(matches!(request.payload, Payload::Write(_))
                && response.arrives_at.is_some_and(is_down))
        });
        let Some(arrow) = link.draw_exchange(canvas, request, response) else { continue };
        // A moving write carries its token, and gets its label once it comes to rest.
        let is_moving = motion::progress(canvas.frame, request).is_some()
            || response.and_then(|response| motion::bounce(canvas.frame, response)).is_some();
        if canvas.metrics.room == Room::Tight || is_moving {
            continue;
        }
        let style = Style::new(canvas, request, canvas.operation(request.record));
        let is_harmful = style.tone == Tone::BadStrong;
        let texts = link.texts(canvas, request, response, is_harmful, is_retry);
        let tag_text = tag_text(canvas, request);
        // In a series of identical requests, only the first is labeled.
        let value = canvas.operation(request.record).map(|op| &op.value);
        let caption = Some((texts.clone(), tag_text.clone(), style.tone, value));
        if caption != last_caption || texts.is_empty() {
            let priority = if is_harmful { Priority::Outcome } else { Priority::State };
            let site = Site::Beside(link.draw_tag(canvas, tag_text, arrow));
            canvas.queue_label(priority, site, style.tone, texts);
            last_caption = caption;
        }
        label_delay(canvas, request, arrow, style.tone);
    }
    link.draw_unsent_writes(canvas);
}

impl Style {
    fn new(canvas: &Canvas<'_>, request: &Message, op: Option<&Operation>) -> Self {
        let appearance = Appearance::for_client(request.from);
        let is_write = matches!(request.payload, Payload::Write(_));
        let (stroke, head, tone) = match op.map(|op| Sign::from_operation(&canvas.run.report, op)) {
            Some(Sign::Harmful) => ("m op bad".into(), "tip bad".into(), Tone::BadStrong),
            Some(Sign::Rejected) => ("m op barred".into(), "tip barred".into(), Tone::Fence),
            _ => {
                let stroke = appearance.stroke().with(if is_write { "m op" } else { "m thin" });
                (stroke, appearance.arrowhead(), Tone::Holder(appearance.hue))
            }
        };
        Self { stroke, head, tone }
    }
}

impl Link<'_> {
    /// Draws a request, its response, or both. Returns the arrow to label, if any is visible.
    fn draw_exchange(
        &self,
        canvas: &mut Canvas<'_>,
        request: &Message,
        response: Option<&Message>,
    ) -> Option<Arrow> {
        let Canvas { frame, history, .. } = *canvas;
        let line = self.program.line;
        let op = canvas.operation(request.record);
        let endpoint = self.resource.arrow_endpoint(history, op, line);
        let style = Style::new(canvas, request, op);
        let returns_data = op.is_some_and(|op| !op.is_write && op.outcome == Outcome::Accepted);
        let is_fast =
            op.is_some_and(|op| frame.along(op.decided_at) - frame.along(op.sent_at) < MIN_SLANT);
        let return_span = (endpoint, if endpoint > line { line + px(2) } else { line - px(2) });
        if let Some(response) = response.filter(|_| returns_data && is_fast) {
            // The response stands for the whole read, so the arrow takes the name of the request.
            return draw_delivery(canvas, response, request.name, 0, return_span, style);
        }
        let request_arrow =
            draw_delivery(canvas, request, request.name, 0, (line, endpoint), style);
        for (index, copy) in request.duplicates.iter().enumerate() {
            let op = history
                .writes
                .iter()
                .rfind(|op| op.sent_record == Some(request.record) && op.decided_at == copy.at);
            let endpoint = self.resource.arrow_endpoint(history, op, line);
            let style = Style::new(canvas, request, op);
            draw_delivery(canvas, request, request.name, index + 1, (line, endpoint), style);
        }
        let Some(response) = response else { return request_arrow };
        if returns_data {
            return draw_delivery(canvas, response, response.name, 0, return_span, style)
                .or(request_arrow);
        }
        // Without the lost response, a retry would have no visible reason.
        if response.arrival.is_some_and(|arrival| arrival.loss.is_some()) {
            let stroke = Appearance::for_client(request.from).stroke().with("m thin reply");
            draw_delivery(
                canvas,
                response,
                response.name,
                0,
                return_span,
                Style { stroke, ..style },
            );
        }
        request_arrow
    }

    /// Returns the point of a line that is `offset` pixels beyond the row of labels in the lane.
    fn label_point(&self, from: Point, to: Point, offset: i32) -> Point {
        let ProgramTrack { lane, line, .. } = *self.program;
        let row = if self.resource.lane.0 > line {
            line.lerp(lane.1, 0.52) + px(offset)
        } else {
            line.lerp(lane.0, 0.52) - px(offset)
        };
        if from.y == to.y {
            return from;
        }
        from.lerp(to, ((row - from.y).get() / (to.y - from.y).get()).clamp(0.0, 1.0))
    }

    /// Puts the key, version or token of a request on its arrow. Returns the area to label.
    fn draw_tag(&self, canvas: &mut Canvas<'_>, text: Option<String>, arrow: Arrow) -> Area {
        let point = |offset| self.label_point(arrow.from, arrow.to, offset);
        let untagged_area = Area::between(point(-6), point(6)).grown(px(1));
        let Some(text) = text.filter(|_| arrow.delivery != Delivery::Lost) else {
            return untagged_area;
        };
        let text = Font::SMALL_BOLD.truncate(&text, px(90));
        let width = Font::SMALL_BOLD.width(&text) + px(8);
        let choices =
            [-4, -1, 2, -10, -16, 8, 14].map(|offset| Area::centered(point(offset), width, px(16)));
        let Some(area) = canvas.placer.place_area(choices.into_iter()) else {
            return untagged_area;
        };
        let appearance = Appearance::for_client(self.program.client);
        let label = Label::centered(&text, area.middle(), Tone::Holder(appearance.hue));
        let figure =
            Figure::new(vec![Shape::rounded(area, px(8), appearance.stroke()), label.into()]);
        canvas.add(Depth::Text, figure.class("tag").subject(Subject::Token(area)));
        area
    }

    /// Returns the alternative labels of a request.
    fn texts(
        &self,
        canvas: &Canvas<'_>,
        request: &Message,
        response: Option<&Message>,
        is_harmful: bool,
        is_retry: bool,
    ) -> Vec<String> {
        let info = canvas.info;
        let numeric = canvas.info.numeric(request.to);
        let balance_of =
            |version: u32| self.balances.get(version as usize).map(|balance| balance.actual);
        let verb = if is_retry { "retries" } else { "writes" };
        match (request.payload, response.map(|response| response.payload)) {
            _ if request.arrival.is_some_and(|arrival| arrival.loss.is_some()) => {
                vec![format!("{} lost", describe::request(request.name.kind)), "lost".to_owned()]
            }
            _ if response.and_then(|response| response.arrival?.loss).is_some() => {
                texts!["reply lost"]
            }
            (_, Some(Payload::ReadResponse { rejection: None, version })) => {
                let value = numeric.zip(balance_of(version)).map(|(numeric, n)| numeric.format(n));
                value.map_or_else(|| texts!["reads"], |value| texts!["reads {value}", "{value}"])
            }
            (Payload::Read { .. }, _) => texts!["reads"],
            // The row that the arrow points to already names the effect.
            (Payload::Write(_), _) if info.has_effects(request.to) && !is_retry => Vec::new(),
            (Payload::Write(write), _) => {
                let sum = write
                    .computed_from
                    .and_then(balance_of)
                    .zip(info.addition(request.from, request.name.n));
                let Some((numeric, (base, amount))) = numeric.zip(sum) else {
                    let value = info.value(write.value);
                    if Font::LABEL.width(value) > MAX_VALUE_WIDTH
                        || self.is_in_cell(canvas, request, value)
                    {
                        return texts!["{verb}"];
                    }
                    let value = describe::quoted(value);
                    return texts!["{verb} {value}", "{verb}"];
                };
                let sign = if amount < 0 { '−' } else { '+' };
                let [total, base, amount] =
                    [base + amount, base, amount.abs()].map(|n| numeric.format(n));
                let mut texts = texts!["{verb} {total}", "{total}"];
                if is_harmful {
                    texts.insert(0, format!("{verb} {base} {sign} {amount}"));
                }
                texts
            }
            _ => vec![describe::request(request.name.kind).to_owned()],
        }
    }

    /// Returns whether a write was accepted and the resource's lane shows its whole value.
    fn is_in_cell(&self, canvas: &Canvas<'_>, request: &Message, value: &str) -> bool {
        let op = canvas.operation(request.record);
        let lane = canvas.lanes().iter().find(|lane| lane.process == self.resource.process);
        let lines: Vec<_> =
            lane.into_iter().flat_map(Lane::labels).map(|label| &*label.text).collect();
        let is_value = |text: &str| text == value || text == format!("“{value}”");
        let is_shown = lines.iter().any(|line| is_value(line))
            || lines.windows(2).any(|pair| is_value(&pair.join(" ")));
        is_shown && op.is_some_and(|op| op.outcome == Outcome::Accepted)
    }

    /// Draws the outline of each write that the client was working toward when it went down.
    fn draw_unsent_writes(&self, canvas: &mut Canvas<'_>) {
        let Canvas { frame, history, .. } = *canvas;
        let ProgramTrack { client, line, .. } = *self.program;
        for outage in history.outages_of(client) {
            let due_at = self.next_write_time(canvas, outage.range.from);
            let Some(due_at) =
                due_at.filter(|due_at| outage.range.contains(*due_at) && frame.shows(*due_at))
            else {
                continue;
            };
            let (from, to) =
                frame.line_at(due_at, (line, self.resource.arrow_endpoint(history, None, line)));
            let shapes = Shape::arrow(from, to, "m ghost unsent".into(), "tip unsent".into());
            canvas.extend(Depth::Lines, shapes);
            canvas.placer.avoid_line(from, to);
            let site = Site::Beside(Area::around(self.label_point(from, to, 0), Px::ZERO));
            canvas.queue_label(
                Priority::Event,
                site,
                Tone::Faint,
                texts!["would have written", "unsent"],
            );
        }
    }

    /// Returns the end of the work in progress at `at`, if a write to the resource follows the
    /// work.
    fn next_write_time(&self, canvas: &Canvas<'_>, at: Instant) -> Option<Instant> {
        let history = canvas.history;
        let client = self.program.client;
        let step = history.clients[client.index()].steps.iter().rfind(|step| step.at < at)?;
        let program = &canvas.run.plan.clients[client.index()].program;
        let mut ops = program.iter().skip(step.step.index()).map(|op| &op.kind);
        let (OpKind::Work(work), OpKind::Write(write)) = (ops.next()?, ops.next()?) else {
            return None;
        };
        let is_paused = history.pauses_of(client).any(|pause| pause.range.to > step.at);
        (canvas.info.resource(write.to) == self.resource.process && !is_paused)
            .then(|| step.at + *work)
    }
}

/// Says how long a write was in flight, if that took a large part of the axis.
fn label_delay(canvas: &mut Canvas<'_>, request: &Message, arrow: Arrow, tone: Tone) {
    let frame = canvas.frame;
    let Some(op) = canvas.operation(request.record).filter(|op| op.is_write) else { return };
    if !canvas.layout.layers.remarks || arrow.to.x - arrow.from.x < Px(frame.plot().w.0 / 4) {
        return;
    }
    let time = describe::short_duration(op.decided_at.since(request.sent_at));
    // The corner between the arrow and the resource is empty.
    let dy = if arrow.to.y > arrow.from.y { 14 } else { -7 };
    let beside =
        |fraction| Placement::near(arrow.from.lerp(arrow.to, fraction), 0, dy, Anchor::End);
    let placements = [0.6, 0.75, 0.45, 0.9].map(beside).into();
    let texts = texts!["in flight for {time}", "{time}"];
    let label = LabelRequest::new(texts, tone, placements, frame.plot());
    canvas.queue_label_request(Priority::Event, LabelRequest { max_crossings: 0, ..label });
}

/// Returns the text of a request's tag: its token, expected version and idempotency key, if
/// relevant.
fn tag_text(canvas: &Canvas<'_>, request: &Message) -> Option<String> {
    let info = canvas.info;
    let resource = request.to;
    let by_key = info.checks_keys(resource);
    let by_version = info.has_check(resource, Check::Version);
    let ignores_tokens =
        !info.compares_tokens(resource) && (by_key || by_version || info.has_effects(resource));
    let token = describe::token_of(&request.payload)
        .filter(|_| canvas.shows_tokens(resource) && !ignores_tokens);
    let mut parts = Vec::from_iter(token.map(|token| token.to_string()));
    if let Payload::Write(write) = request.payload {
        parts.extend(by_version.then(|| format!("if v{}", write.version)));
        parts.extend(write.key.filter(|_| by_key).map(|key| info.key(key).to_owned()));
    }
    (!parts.is_empty()).then(|| parts.join(", "))
}

/// Draws the arrow called `name` for the `index`th delivery of a message.
fn draw_delivery(
    canvas: &mut Canvas<'_>,
    message: &Message,
    name: MessageName,
    index: usize,
    across: Span,
    style: Style,
) -> Option<Arrow> {
    let frame = canvas.frame;
    let (end, delivery) = message::deliveries(frame, message).nth(index)?;
    let mut from = frame.point(message.sent_at, across.0);
    let mut to = frame.point(end, across.1);
    if delivery == Delivery::Lost {
        to = from.lerp(to, 0.6);
        // The slant keeps a lost response off the arrow of its request.
        to.x = to.x.max(from.x + if name.reply { px(10) } else { Px::ZERO });
    } else if let Some(position) = motion::advance(canvas, message, from, to) {
        to = position;
    } else if to.x - from.x < MIN_SLANT {
        // Move only the client's end of the arrow. The other end must line up with the data.
        let x = if message.name.reply { from.x } else { to.x };
        from.x = x;
        to.x = x;
    }
    let arrow = Arrow { name, from, to, delivery, involves_resource: true };
    let arrow = message::clip(frame, arrow, end)?;
    let figure =
        message::figure(canvas, message, arrow, end, index > 0, (style.stroke, style.head));
    canvas.add(Depth::Lines, figure);
    canvas.placer.avoid_line(arrow.from, arrow.to);
    Some(arrow)
}
