//! Reads and writes. Each gets one arrow, which points in the direction of the data flow.
//!
//! A write points at the resource, and a successful read points back at the client. The other half
//! of the round trip is drawn only if it explains something: the request of a slow read, or a lost
//! response. An arrow can have a *tag*, which is a pill on the arrow with the request's token,
//! version or key, and a label beside it.

use std::collections::BTreeMap;

use leaseline_engine::model::resource::Check;
use leaseline_engine::sim::kernel::MessageFault;
use leaseline_engine::sim::protocol::{GrantEnd, MessageName, Outcome, Payload, RequestKind};
use leaseline_engine::trace::history::{Balance, History, Message, Operation};
use leaseline_engine::trace::{Role, describe};

use super::{ProgramTrack, leases};
use crate::view::canvas::series::{Band, Member};
use crate::view::canvas::{Canvas, Fallback, Priority};
use crate::view::geometry::labels::{Anchor, Label, LabelRequest, Placement, Tone};
use crate::view::geometry::mark::{Mark, MarkKind, Outline};
use crate::view::geometry::metrics::Room;
use crate::view::geometry::px::{Area, Point, Px, Span, px};
use crate::view::geometry::shape::{
    Appearance, Arrow, Delivery, Depth, Figure, Shape, Sign, Subject,
};
use crate::view::geometry::site::Site;
use crate::view::geometry::size;
use crate::view::geometry::text::Font;
use crate::view::lanes::lock::message::{self, ArrowClasses, fault_text, is_lost};
use crate::view::lanes::resource::ResourceTrack;
use crate::view::lanes::resource::is_victim;
use crate::view::lanes::{motion, pause};
use crate::view::scene::Lane;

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

/// An exchange that has an arrow.
struct DrawnExchange<'a> {
    exchange: Exchange<'a>,
    arrow: Arrow,
    /// The series for which the arrow stands.
    band: Option<Band>,
    /// The series that follows the arrow.
    sequel: Option<Band>,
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
pub(super) struct ArrowSpec<'a> {
    message: &'a Message,
    /// The message for which the arrow stands.
    name: MessageName,
    /// The delivery to draw: 0 for the original, and higher for a duplicate.
    flight_index: usize,
    /// The vertical positions of the tail and the head.
    y_span: Span,
    classes: ArrowClasses,
    /// The horizontal position of the head's sign, which may have made room for another.
    sign_x: Option<Px>,
}

/// Draws the requests of all clients to all resources.
pub(super) fn draw(
    canvas: &mut Canvas<'_>,
    programs: &[ProgramTrack],
    resources: &[ResourceTrack],
) {
    let mut links = Vec::new();
    for program in programs {
        canvas.select_lane(Some(program.client));
        for resource in resources {
            let link =
                Link { program, resource, balances: canvas.history.balances(resource.process) };
            let drawn = draw_exchanges(canvas, &link);
            links.push((link, drawn));
        }
    }

    // A tag can keep off the other arrows only once they are all drawn.
    if canvas.metrics.room > Room::Tight {
        for (link, drawn) in links {
            canvas.select_lane(Some(link.program.client));
            label_exchanges(canvas, &link, drawn);
        }
    }
}

/// Draws the arrows between one client and one resource.
fn draw_exchanges<'a>(canvas: &mut Canvas<'a>, link: &Link<'_>) -> Vec<DrawnExchange<'a>> {
    let Canvas { history, options, .. } = *canvas;
    let mut drawn = Vec::new();
    for exchange in link.exchanges(history) {
        let request = exchange.request;
        if options.hidden_messages.contains(&request.name) {
            continue;
        }
        let band = match canvas.series.member(request.record) {
            Some(Member::Hidden) => {
                link.add_handles(canvas, request);
                continue;
            }
            Some(Member::Shown(band)) => Some(band),
            None => None,
        };
        let Some(arrow) = link.draw_exchange(canvas, exchange) else { continue };
        let sequel = canvas.series.sequel(request.record);
        if let Some(band) = band.or(sequel) {
            link.draw_band(canvas, request, band, arrow);
        }

        drawn.push(DrawnExchange { exchange, arrow, band, sequel });
    }
    drawn
}

/// Adds the tags and labels of the arrows between one client and one resource.
fn label_exchanges(canvas: &mut Canvas<'_>, link: &Link<'_>, drawn: Vec<DrawnExchange<'_>>) {
    let frame = canvas.frame;
    let mut last_caption = None;
    for DrawnExchange { exchange, arrow, band, sequel } in drawn {
        let Exchange { request, response, .. } = exchange;
        let op = canvas.operation(request.record);
        let style = Style::new(canvas, request, op);
        let mut caption = Caption {
            texts: match (band, sequel) {
                (Some(band), _) => band_texts(request, band),
                (None, Some(Band { count, .. })) => {
                    let kind = describe::request(request.name.kind);
                    texts!["{kind}s, then {count} more", "+{count}"]
                }
                (None, None) => link.texts(canvas, exchange, style),
            },
            tag: tag_text(canvas, request),
            tone: style.tone,
            value: op.map(|op| op.value.as_str()),
        };
        // A moving write carries its token, and its label travels with it.
        if motion::progress(frame, request).is_some() {
            let kind = describe::request(request.name.kind);
            caption.texts.push(format!("{kind} in flight"));
            let placements = Site::Beside(Area::around(arrow.to, size::PILL.half())).placements();
            let within = frame.label_bounds(frame.lanes);
            let label = LabelRequest::new(caption.texts, caption.tone, placements, within);
            canvas.queue_label_request(Priority::Outcome, label);
            continue;
        }
        if response.is_some_and(|response| motion::bounce(frame, response).is_some()) {
            continue;
        }

        let is_main_read = op.is_some_and(|op| precedes_main_write(canvas, op));
        if is_main_read && is_fence_blamed(canvas, link.resource) {
            let read = &caption.texts[0];
            caption.texts = texts!["{read}, but the fence stays low", "{read}, no fence", "{read}"];
            caption.tone = Tone::Strong;
        }

        // In a series of identical requests, only the first is labeled. A request without a label
        // still gets its tag.
        if last_caption.as_ref() != Some(&caption) || caption.texts.is_empty() || band.is_some() {
            last_caption = Some(caption.clone());
            // Only a sum or a loss is worth a leader line.
            let is_harmful_sum = style.is_harmful() && op.is_some_and(|op| op.addition.is_some());
            let priority = match band.or(sequel) {
                Some(_) => Priority::Fault,
                None if is_main_read && !canvas.is_quiet() => Priority::Fault,
                None if is_harmful_sum || is_lost(request) => Priority::Outcome,
                None if request.name.kind == RequestKind::Write => Priority::State,
                None => Priority::Event,
            };
            // Before its arrow, the label of a band would lie on the previous band.
            let site = if sequel.is_some() { Site::After } else { Site::Beside };
            let tag = link.draw_tag(canvas, caption.tag, arrow);
            // The lane of an outer client may be too thin for a label that matters.
            let along = request_along(canvas, arrow, caption.tone, caption.texts.clone());
            let mut mark = arrow_mark(arrow);
            let point = |offset| link.label_point(arrow.from, arrow.to, offset);
            let mut anchor = Area::between(point(-6), point(6)).grown(px(1));
            if let Some(tag) = tag {
                // The label goes beside both the tag and the arrow.
                let on_arrow = tag.middle().projected(arrow.from, arrow.to);
                anchor = tag.union(Area::around(on_arrow, px(1)));
                mark = Mark { kind: MarkKind::Request, outline: Outline::Box(anchor) };
                canvas.add_token(anchor, request.name);
                canvas.set_message(mark, request.name);
            }
            let near = canvas.label_request(priority, site(anchor), caption.tone, caption.texts);
            if canvas.is_quiet() {
                let fallback = Fallback { request: along, mark: Some(arrow_mark(arrow)) };
                canvas.queue_either(priority, near, Some(mark), Some(fallback));
            } else if tag.is_none() && is_main_read && canvas.info.client_count > 2 {
                canvas.queue(priority, along, Some(mark));
            } else {
                canvas.queue(priority, near, Some(mark));
            }
        }
        label_delay(canvas, request, arrow, style.tone);
    }
}

/// Returns whether `op` is the read from which the headline's write was computed.
fn precedes_main_write(canvas: &Canvas<'_>, op: &Operation) -> bool {
    let Canvas { run, history, .. } = *canvas;
    let main = history.writes.iter().find(|write| Some(write.record) == run.report.focus.main);
    let read = main.and_then(|write| {
        history.reads.iter().rfind(|read| {
            read.client == write.client
                && read.resource == write.resource
                && read.decided_at <= write.sent_at
        })
    });
    read.is_some_and(|read| read.record == op.record)
}

/// Returns whether the harm happened because reads do not raise a resource's fence.
fn is_fence_blamed(canvas: &Canvas<'_>, resource: &ResourceTrack) -> bool {
    let path = format!("resources[{}].fence_on", canvas.info.resource_index(resource.process));
    canvas.run.report.causes.iter().any(|cause| cause.path == path)
}

/// Draws the messages between a client and the lock service that a fault affects. The lock's lane
/// ends at `lock_edge`.
pub(super) fn draw_lock_messages(canvas: &mut Canvas<'_>, program: &ProgramTrack, lock_edge: Px) {
    let Canvas { info, history, options, .. } = *canvas;
    let appearance = Appearance::for_client(program.client);
    let classes =
        ArrowClasses { shaft: appearance.stroke().with("m thin"), head: appearance.arrowhead() };
    for fault in info.message_faults.iter().filter(|it| it.message.client == program.client) {
        let name = fault.message;
        // The first copy stands for a message that goes to several servers.
        let Some(message) = history.messages.iter().find(|message| message.name == name) else {
            continue;
        };
        let involves_lock =
            [message.from, message.to].iter().any(|it| info.role(*it) == Role::Service);
        // The lock's bar has a cross for each of these.
        let is_on_bar = is_lost(message)
            && !name.reply
            && matches!(name.kind, RequestKind::Renew | RequestKind::Release);
        if !involves_lock || is_on_bar || options.hidden_messages.contains(&name) {
            continue;
        }

        let outbound = Span::new(program.line, lock_edge);
        let y_span = if name.reply { outbound.reversed() } else { outbound };
        let flight_index = usize::from(matches!(fault.fault, MessageFault::Duplicate(_)));
        let spec = ArrowSpec { flight_index, ..ArrowSpec::new(message, y_span, classes) };
        let Some(arrow) = spec.draw(canvas) else { continue };

        let subject = match name.kind {
            RequestKind::Acquire if name.reply => "reply to its lock request".to_owned(),
            RequestKind::Acquire => format!("{}’s lock request", canvas.info.name(name.client)),
            kind if name.reply => format!("reply to its {}", describe::request(kind)),
            kind => describe::request(kind).to_owned(),
        };
        let fate = fault_text(fault.fault);
        let texts = match &fault.label {
            Some(label) => canvas.free_text(label),
            None => texts!["{subject} {fate}", "{fate}"],
        };
        label_along(canvas, arrow, Priority::Fault, Tone::Holder(appearance.hue), texts);
    }
}

/// Draws the first grant that reaches a client during a pause, which explains why the client holds
/// a lock without knowing it. The lock's lane ends at `lock_edge`.
pub(super) fn draw_unread_grant(canvas: &mut Canvas<'_>, program: &ProgramTrack, lock_edge: Px) {
    let Canvas { info, history, layout, .. } = *canvas;
    // The arrow of a client below the resources would cross all other lanes.
    if !layout.layers.remarks || layout.layers.messages || program.lane.start != lock_edge {
        return;
    }
    let is_paused = |at| {
        history.pauses_of(program.client).any(|pause| pause.range.from < at && at < pause.range.to)
    };
    let unread = history.messages.iter().find(|message| {
        message.to == program.client
            && matches!(message.payload, Payload::Granted { .. } | Payload::Vote { grant: Some(_) })
            && message.arrival.is_some_and(|it| it.loss.is_none() && is_paused(it.at))
            && canvas.message_fault(message.name).is_none()
    });
    let Some(message) = unread else { return };

    let appearance = Appearance::for_client(program.client);
    let shaft = appearance.stroke().with("m thin reply");
    let classes = ArrowClasses { shaft, head: appearance.arrowhead() };
    let y_span = Span::new(lock_edge, program.line - size::GAP_XL);
    let Some(arrow) = ArrowSpec::new(message, y_span, classes).draw(canvas) else { return };
    let event = if info.node_count > 1 { "replies arrive" } else { "grant arrives" };
    let texts = texts!["{event} during the pause", "{event}"];
    label_along(canvas, arrow, Priority::State, Tone::Holder(appearance.hue), texts);
}

/// Draws the requests with which a client ends another's lease, or ends its own before a write.
/// The lock's lane ends at `lock_edge`.
pub(super) fn draw_harmful_lock_requests(
    canvas: &mut Canvas<'_>,
    program: &ProgramTrack,
    lock_edge: Px,
) {
    let Canvas { run, history, options, .. } = *canvas;
    let appearance = Appearance::for_client(program.client);
    let classes =
        ArrowClasses { shaft: appearance.stroke().with("m op"), head: appearance.arrowhead() };
    for grant in &history.grants {
        let Some(request) = leases::final_request(run, grant) else { continue };
        let verb = match request.name.kind {
            RequestKind::Release => "releases",
            RequestKind::Renew => "renews",
            _ => continue,
        };
        let is_harmful = if grant.client == program.client {
            let mut writes = history.writes.iter().filter(|it| it.grant == Some(grant.id));
            request.name.kind == RequestKind::Release
                && writes.any(|write| write.sent_record > Some(request.record))
        } else {
            // A lease that has run out may end during another client's request.
            matches!(grant.end_cause(), Some(GrantEnd::Release | GrantEnd::Takeover))
        };
        let has_own_arrow = canvas.message_fault(request.name).is_some();
        let is_hidden = options.hidden_messages.contains(&request.name);
        // The arrow of a client below the resources would cross all other lanes.
        let is_near = program.lane.start == lock_edge;
        if request.from != program.client || !is_harmful || !is_near || has_own_arrow || is_hidden {
            continue;
        }

        let spec = ArrowSpec::new(request, Span::new(program.line, lock_edge), classes);
        let Some(arrow) = spec.draw(canvas) else { continue };
        let site = Site::Beside(Area::around(arrow.from.lerp(arrow.to, 0.55), size::GAP_XS));
        let tone = Tone::Holder(appearance.hue);
        canvas.label_mark(arrow_mark(arrow), Priority::Fault, site, tone, texts!["{verb}"]);
    }
}

const fn arrow_mark(Arrow { from, to, .. }: Arrow) -> Mark {
    Mark { kind: MarkKind::Request, outline: Outline::Line { from, to } }
}

/// Returns the alternative labels of a series, of which `request` is a member.
fn band_texts(request: &Message, Band { count, .. }: Band) -> Vec<String> {
    let kind = describe::request(request.name.kind);
    let fate = if is_lost(request) { " dropped" } else { "" };
    texts!["{count} {kind}s{fate}", "×{count}"]
}

impl Style {
    fn new(canvas: &Canvas<'_>, request: &Message, op: Option<&Operation>) -> Self {
        let appearance = Appearance::for_client(request.from);
        let (weight, tone) = match op.map(|op| Sign::from_operation(&canvas.run.report, op)) {
            Some(Sign::Harmful) if !op.is_some_and(|op| is_victim(canvas, op)) => {
                ("m op loud", Tone::BadStrong)
            }
            Some(Sign::Rejected) => ("m op loud", Tone::Fence),
            _ if matches!(request.payload, Payload::Write(_)) => {
                ("m op", Tone::Holder(appearance.hue))
            }
            _ => ("m thin", Tone::Holder(appearance.hue)),
        };
        // Among several clients, only its color says whose arrow it is.
        let shaft = appearance.stroke().with(weight);
        Self { arrow: ArrowClasses { shaft, head: appearance.arrowhead() }, tone }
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
            let is_retry = is_repeat && history.is_retry(request);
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
        let endpoint = outbound.y_span.end;
        let landing = if endpoint > line { line + px(2) } else { line - px(2) };
        let inbound = response.map(|response| {
            ArrowSpec::new(response, Span::new(endpoint, landing), outbound.classes)
        });

        let returns_data = op.is_some_and(|op| !op.is_write && op.outcome == Outcome::Accepted);
        let is_fast =
            op.is_some_and(|op| frame.distance(op.sent_at, op.decided_at) < size::MIN_SLANT);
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

    /// Adds the handles of a request that has no arrow.
    fn add_handles(&self, canvas: &mut Canvas<'_>, request: &Message) {
        let frame = canvas.frame;
        let y = self.request_arrow(canvas, request, canvas.operation(request.record)).y_span;
        let from = frame.point(request.sent_at, y.start);
        let to = frame.point(request.arrives_at.unwrap_or(request.sent_at), y.end);
        let delivery = Delivery::Arrived;
        if request.name.is_addressable() {
            let arrow = Arrow { name: request.name, from, to, delivery };
            message::add_handles(canvas, request, arrow);
        }
    }

    /// Shades the area that the arrows of a series would fill. `arrow` is that of `request`.
    fn draw_band(&self, canvas: &mut Canvas<'_>, request: &Message, band: Band, arrow: Arrow) {
        let frame = canvas.frame;
        let line = self.program.line;
        let op = canvas.operation(request.record);
        let sign = op.and_then(|op| canvas.sign_of(op)).unwrap_or(arrow.to);
        // The band includes the sign.
        let rim = if op.is_some_and(|op| op.is_write) { size::SIGN } else { Px::ZERO };
        let end = if sign.y > line { sign.y + rim } else { sign.y - rim };

        let tails = frame.span(band.sent).grown(px(1));
        let heads = frame.span(band.arrived).grown(px(1));
        let corners = vec![
            Point::new(tails.start, line),
            Point::new(tails.end, line),
            Point::new(heads.end, end),
            Point::new(heads.start, end),
        ];
        let class = match op.map(|op| Sign::from_operation(&canvas.run.report, op)) {
            Some(Sign::Harmful) => "band harmful".into(),
            Some(Sign::Rejected) => "band rejected".into(),
            Some(_) => Appearance::for_client(self.program.client).tint().with("band"),
            None => "band missing".into(),
        };
        canvas.register_shading(Area::between(corners[0], corners[2]), "");
        let figure = Figure::new(vec![Shape::polyline(corners, class)]).test_id("series");
        canvas.add(Depth::Backdrop, figure.title(band_texts(request, band).swap_remove(0)));
    }

    /// Describes the arrow of a request. `op` is the resource's decision, if there is one.
    fn request_arrow<'m>(
        &self,
        canvas: &Canvas<'_>,
        request: &'m Message,
        op: Option<&Operation>,
    ) -> ArrowSpec<'m> {
        let line = self.program.line;
        let y_span = Span::new(line, self.resource.arrow_endpoint(op, line));
        let sign_x = op.and_then(|op| canvas.sign_of(op)).map(|at| at.x);
        ArrowSpec {
            sign_x,
            ..ArrowSpec::new(request, y_span, Style::new(canvas, request, op).arrow)
        }
    }

    /// Draws the extra deliveries of a duplicated request, each up to its own sign.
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

    /// Puts the key, version or token of a request on its arrow, and returns the tag's area. The tag
    /// stands beside its arrow if it would hide most of it, or cover another.
    fn draw_tag(
        &self,
        canvas: &mut Canvas<'_>,
        text: Option<String>,
        arrow: Arrow,
    ) -> Option<Area> {
        const MAX_TEXT_WIDTH: Px = px(90);
        /// The distances in pixels from the row of labels at which a tag may stand, best first.
        const OFFSETS: [i32; 7] = [-4, -1, 2, -10, -16, 8, 14];

        let text = text.filter(|_| arrow.delivery != Delivery::Lost)?;
        let text = Font::SMALL_BOLD.truncate(&text, MAX_TEXT_WIDTH);
        let on_arrow = OFFSETS
            .map(|offset| message::tag_area(&text, self.label_point(arrow.from, arrow.to, offset)));
        let aside = on_arrow[0].w.half() + size::GAP_S;
        let is_short = arrow.from.distance(arrow.to) < size::SHORT_LABEL.get();
        // On a very short arrow, the tag must also clear the write's mark.
        let past_mark = aside + size::GAP_S;
        let beside = [aside, -aside, past_mark, -past_mark]
            .into_iter()
            .flat_map(|dx| on_arrow.map(|area| Area { x: area.x + dx, ..area }));
        // Next to another arrow, the tag would seem to belong to that one.
        let is_clear = |area: &Area| {
            let outward = if area.x > on_arrow[0].x { size::GAP_XL } else { -size::GAP_XL };
            let foot = Area::around(area.middle().projected(arrow.from, arrow.to), Px::ZERO);
            canvas.placer.crossings(area.union(Area { x: area.x + outward, ..*area })) == 0
                && canvas.placer.crossings(area.union(foot)) <= 1
        };
        let must_move = is_short || canvas.placer.crossings(on_arrow[0]) > 1;
        let beside: Vec<_> = beside.filter(|area| must_move && is_clear(area)).collect();
        // The headings leave only a little room before the axis.
        let min_x = canvas.frame.scale.start() - size::GAP_XS;
        let choices =
            beside.into_iter().chain(on_arrow).map(|area| Area { x: area.x.max(min_x), ..area });
        let area = canvas.placer.place_area(choices)?;

        let appearance = Appearance::for_client(self.program.client);
        let pill = Shape::rounded(area, area.h.half(), appearance.stroke());
        let label = Label::centered(&text, area.middle(), Tone::Holder(appearance.hue));
        let figure = Figure::new(vec![pill, label.into()]);
        canvas.add(Depth::Text, figure.class("tag").subject(Subject::Token(area)));
        Some(area)
    }

    /// Returns the alternative labels of a request.
    fn texts(&self, canvas: &Canvas<'_>, exchange: Exchange<'_>, style: Style) -> Vec<String> {
        let Exchange { request, response, is_retry } = exchange;
        let info = canvas.info;
        let kind = describe::request(request.name.kind);
        if is_lost(request) {
            return texts!["{kind} dropped", "dropped"];
        }
        if response.is_some_and(is_lost) {
            return texts!["reply dropped"];
        }

        if let Some(response) = response
            && let Payload::ReadResponse { rejection: None, version } = response.payload
        {
            return self.read_texts(canvas, version);
        }

        let write = match request.payload {
            Payload::Read { .. } => return texts!["reads"],
            // On its way, the arrow may cross a fence that is not meant for it.
            Payload::Write(_)
                if style.is_harmful()
                    && !info.sees_tokens(request.to)
                    && info.resources().any(|other| info.compares_tokens(other)) =>
            {
                let name = info.name(request.to);
                return texts!["to {name}, which has no fence", "to {name}: no fence", "no fence"];
            }
            // Without a label, the arrow would take that of a write to another resource.
            Payload::Write(_)
                if info.has_effects(request.to) && info.resources().count() > 1 && !is_retry =>
            {
                let name = info.name(request.to);
                return texts!["to {name}"];
            }
            // The row that the arrow points to already names the effect.
            Payload::Write(_) if info.has_effects(request.to) && !is_retry => return Vec::new(),
            Payload::Write(write) => write,
            _ => return texts!["{kind}"],
        };
        let verb = if is_retry { "retries" } else { "writes" };

        if let Some(owner) = token_lender(canvas, request) {
            return texts!["{verb} with {owner}'s token", "{owner}'s token", "{verb}"];
        }

        // A write that adds to a balance that the client has read shows the new total.
        if let Some(numeric) = info.numeric(request.to)
            && let Some(base) = write.computed_from.and_then(|version| self.balance(version))
            && let Some(amount) = info.addition(request.from, request.name.n)
        {
            let total = numeric.format(base + amount);
            let mut texts = with_verb(verb, &total);
            // A harmful write shows the balance from which it was computed.
            if style.is_harmful() && (numeric.is_money() || numeric.unit.is_empty()) {
                let sign = if amount < 0 { '−' } else { '+' };
                let sum =
                    format!("{} {sign} {}", numeric.format(base), numeric.format(amount.abs()));
                texts.insert(0, format!("{verb} {sum}"));
            }
            return texts;
        }

        // Any other write quotes its value, unless that is too long or already visible.
        let value = info.value(write.value);
        if Font::LABEL.width(value) > size::QUOTE || self.is_in_cell(canvas, request, value) {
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
        with_verb("reads", &numeric.format(balance))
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
        let is_value =
            |text: &str| text.trim_start_matches("+\u{a0}").trim_matches(['“', '”']) == value;
        // A long value is wrapped onto two lines.
        let is_shown = lines.iter().any(|line| is_value(line))
            || lines.windows(2).any(|pair| is_value(&pair.join(" ")));
        is_shown && op.is_some_and(|op| op.outcome == Outcome::Accepted)
    }
}

/// Offers an amount with its verb, and then alone. A number without a unit never stands alone,
/// because it would read as a token.
fn with_verb(verb: &str, amount: &str) -> Vec<String> {
    if amount.parse::<i64>().is_ok() {
        return texts!["{verb} {amount}"];
    }
    texts!["{verb} {amount}", "{amount}"]
}

/// Returns the name of the client whose token a request carries, if that is not its sender.
fn token_lender<'a>(canvas: &Canvas<'a>, request: &Message) -> Option<&'a str> {
    let op = canvas.operation(request.record).filter(|op| canvas.shows_tokens(op.resource))?;
    let token = op.token?;
    let owners = || canvas.history.grants.iter().filter(|grant| grant.token == Some(token));
    let is_own = owners().any(|grant| grant.client == op.client);
    owners().next().filter(|_| !is_own).map(|grant| canvas.info.name(grant.client))
}

/// Names the fault that delays or duplicates a request. Without a fault, says how long a write was
/// in flight, if that took at least a quarter of the axis.
fn label_delay(canvas: &mut Canvas<'_>, request: &Message, arrow: Arrow, tone: Tone) {
    if !canvas.layout.layers.remarks {
        return;
    }
    let reply = MessageName { reply: true, ..request.name };
    if let Some(fault) = canvas.message_fault(request.name).or(canvas.message_fault(reply)) {
        let subject = if fault.message.reply { "reply " } else { "" };
        let texts = match &fault.label {
            Some(label) => canvas.free_text(label),
            // The request's own label says so.
            None if fault.fault == MessageFault::Drop => return,
            None => vec![format!("{subject}{}", fault_text(fault.fault))],
        };
        return label_along(canvas, arrow, Priority::Fault, tone, texts);
    }

    let is_slow = arrow.to.x - arrow.from.x >= canvas.frame.plot().w / 4;
    if let Some(op) = canvas.operation(request.record).filter(|op| op.is_write && is_slow) {
        let time = describe::short_duration(op.decided_at.since(request.sent_at));
        label_along(canvas, arrow, Priority::Event, tone, texts!["in flight for {time}", "{time}"]);
    }
}

/// Queues a label at one of several points along an arrow, which may be slanted.
fn label_along(
    canvas: &mut Canvas<'_>,
    arrow: Arrow,
    priority: Priority,
    tone: Tone,
    texts: Vec<String>,
) {
    canvas.queue(priority, request_along(canvas, arrow, tone, texts), Some(arrow_mark(arrow)));
}

fn request_along(
    canvas: &Canvas<'_>,
    arrow: Arrow,
    tone: Tone,
    texts: Vec<String>,
) -> LabelRequest {
    // The corners on both sides of a slanted arrow are empty.
    let (before, after) = if arrow.to.y > arrow.from.y { (14, -5) } else { (-5, 14) };
    let beside = |fraction| {
        let at = arrow.from.lerp(arrow.to, fraction);
        [Placement::near(at, -4, before, Anchor::End), Placement::near(at, 4, after, Anchor::Start)]
    };
    let placements = [0.6, 0.75, 0.45, 0.3, 0.9].map(beside).concat();
    LabelRequest::new(texts, tone, placements, canvas.frame.plot()).uncrossed()
}

/// Returns the text of a request's tag: its token, expected version and idempotency key, if
/// relevant.
fn tag_text(canvas: &Canvas<'_>, request: &Message) -> Option<String> {
    let info = canvas.info;
    let resource = request.to;
    let checks_key = info.checks_keys(resource);
    let checks_version = info.has_check(resource, Check::Version);

    // An unchecked token is left out if the story is about keys, versions or effects.
    // On a read, a series or one of many arrows, it would only compete with the other numbers.
    let is_crowded = request.name.kind != RequestKind::Write
        || canvas.series.member(request.record).is_some()
        || canvas.series.sequel(request.record).is_some()
        || info.client_count > 3;
    let ignores_tokens = !info.compares_tokens(resource)
        && (checks_key || checks_version || info.has_effects(resource) || is_crowded);
    let token = describe::token_of(&request.payload)
        .filter(|_| canvas.shows_tokens(resource) && !ignores_tokens);

    let mut parts = Vec::from_iter(token.map(|token| token.to_string()));
    // Beside "writes", a bare digit would read as a count.
    if let [digit] = &mut parts[..]
        && digit.len() == 1
        && !canvas.frame.is_narrow()
    {
        *digit = format!("{} {digit}", canvas.token_name());
    }
    if let Payload::Write(write) = request.payload {
        let shows_version = checks_version && canvas.layout.layers.versions;
        parts.extend(shows_version.then(|| format!("if v{}", write.version)));
        parts.extend(write.key.filter(|_| checks_key).map(|key| info.key(key).to_owned()));
    }
    (!parts.is_empty()).then(|| parts.join(", "))
}

impl<'a> ArrowSpec<'a> {
    /// Describes the arrow of a message's first delivery.
    pub(super) const fn new(message: &'a Message, y_span: Span, classes: ArrowClasses) -> Self {
        Self { message, name: message.name, flight_index: 0, y_span, classes, sign_x: None }
    }

    /// Draws the arrow and returns its visible part, if any.
    pub(super) fn draw(self, canvas: &mut Canvas<'_>) -> Option<Arrow> {
        let Self { message, name, flight_index, y_span, classes, sign_x } = self;
        let frame = canvas.frame;
        let flight = message::flights(frame, message).nth(flight_index)?;
        let involves_resource = [message.from, message.to]
            .iter()
            .any(|it| matches!(canvas.info.role(*it), Role::Resource(_)));
        let mut from = frame.point(message.sent_at, y_span.start);
        let mut to = frame.point(flight.end, y_span.end);
        to.x = sign_x.unwrap_or(to.x);
        if flight.delivery == Delivery::Lost {
            to = if involves_resource || (to.y - from.y).get().abs() < size::SHORT_LABEL.get() {
                message::loss_point(canvas, message, from, to)
            } else if from.y < to.y {
                // A long arrow is lost near the lock. Halfway, the storage would seem to block it.
                from.toward(to, size::TEXT_BOX.get())
            } else {
                to.toward(from, size::GAP_L.get())
            };
            let min_slant = if name.reply { size::GAP_XL } else { Px::ZERO };
            to.x = to.x.max(from.x + min_slant);
        } else if let Some(position) = motion::advance(canvas, message, from, to) {
            // During playback, the arrow ends where the message is now.
            to = position;
        } else if !involves_resource && canvas.layout.layers.messages {
            // A request and its response spread apart at the client's end, or they would coincide.
            if canvas.info.role(message.to) == Role::Client {
                let limit = message::next_access_x(canvas, message.to, flight.end);
                to.x = to.x.max((from.x + size::GAP_M).min(limit));
            }
        } else if to.x - from.x < size::MIN_SLANT {
            // Move only the client's end of the arrow. The other end must line up with the data.
            if message.name.reply {
                to.x = from.x;
            } else {
                from.x = to.x;
            }
        }
        from.x = pause::tail_outside(canvas, message, from.x);

        let arrow = Arrow { name, from, to, delivery: flight.delivery };
        // A sign that has moved aside may stand just outside the plot.
        let is_in_view = sign_x.is_some() && frame.shows(message.sent_at);
        let arrow = if is_in_view { arrow } else { message::clip(frame, arrow, flight.end)? };
        let figure = message::figure(canvas, message, arrow, flight, classes);
        if involves_resource {
            canvas.add(Depth::Arrows, figure);
            canvas.placer.add_mark(arrow_mark(arrow));
        } else {
            // Behind another client's pause, the arrow would seem to end there.
            canvas.add(Depth::Marks, figure);
            // Only labels near the lock give way, so that the data keeps its own.
            let [top, bottom] =
                if from.y < to.y { [arrow.from, arrow.to] } else { [arrow.to, arrow.from] };
            let length = top.distance(bottom).min(size::ROW.get());
            let border = top.toward(bottom, length);
            canvas.placer.avoid_line(top, border);
            canvas.placer.avoid_faint_line(border, bottom);
        }
        canvas.set_message(arrow_mark(arrow), name);
        Some(arrow)
    }
}
