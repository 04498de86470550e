//! The clients' view of a Raft group: confirmed values and the result of each request.
//!
//! Each client has a *row*. A request is a line along it, from sending to the response, followed by
//! a sign for the result and a label. The comparison of read modes reuses these rows.

use leaseline::Run;
use leaseline::report::Report;
use leaseline::sim::id::ProcessId;
use leaseline::sim::sort::SortCompact as _;
use leaseline::sim::time::{Instant, TimeRange};
use leaseline::trace::describe::{duration, quoted};
use leaseline::trace::history::{Operation, RegisterOperation};

use super::{ConfirmedValue, Group, Replica, Row, Tracks};
use crate::view::resource::{ResourceTrack, highest_accepted};
use crate::view::{
    Anchor, Appearance, Area, CENTER_TO_BASELINE, Canvas, Depth, Figure, Frame, Heading, Label,
    LabelRequest, Moment, Orientation, Point, Px, Shape, Sign, Site, Span, Tone, pause, px, size,
};

/// A read or write, from request to response.
struct Request {
    sent: Instant,
    response: Option<Response>,
    /// For a stale read, the time at which the newer value was confirmed.
    stale_since: Option<Instant>,
    /// The alternative labels, from longest to shortest.
    texts: Vec<String>,
    /// The center of the sign, once it is drawn.
    sign_at: Option<Point>,
}

#[derive(Clone, Copy)]
struct Response {
    at: Instant,
    sign: Sign,
}

/// Begins a client's lane, with its pauses and steps.
pub(super) fn begin_lane(canvas: &mut Canvas<'_>, client: ProcessId, Row { lane, line }: Row) {
    let Canvas { info, history, .. } = *canvas;
    let name = info.name(client);
    let heading = canvas.heading(client, lane, line + CENTER_TO_BASELINE, Vec::new());
    canvas.begin_lane(client, name, line, heading, name.to_owned());
    pause::draw(canvas, client, Span::around(line, size::SIGN));

    // The first step is drawn whatever its kind, because it has the handle that moves the client.
    for (index, step) in history.clients[client.index()].steps.iter().enumerate() {
        if index == 0 || matches!(canvas.step_kind(client, step), Some("read" | "write")) {
            canvas.draw_step(client, step, TimeRange::new(step.at, step.at), line);
        }
    }
}

/// Draws a client's requests, each with a line in the color of the replica that served it.
pub(super) fn draw_requests(
    canvas: &mut Canvas<'_>,
    group: Group<'_>,
    tracks: &Tracks<'_>,
    client: ProcessId,
    resources: &[ResourceTrack],
) {
    let Canvas { run, history, .. } = *canvas;
    let row = tracks.clients[client.index()];
    let mut requests = Vec::new();

    for op in group.history.operations.iter().filter(|op| op.client == client) {
        requests.push(Request::labeled_register_op(canvas, group, op));
        draw_response_line(canvas, tracks, row, op);
    }
    for write in history.writes.iter().filter(|write| write.client == client) {
        if let Some(track) = resources.iter().find(|track| track.process == write.resource) {
            requests.push(Request::from_resource_write(&run.report, write));
            draw_forwarding_line(canvas, tracks, track, write);
        }
    }

    draw_row(canvas, row, requests);
    let edge_of = |replica| Some(tracks.replica(replica)?.role_bar.start);
    add_request_handles(canvas, client, row, edge_of);
}

/// Joins a client's row to the group at the time of a response, in the responder's color.
fn draw_response_line(
    canvas: &mut Canvas<'_>,
    tracks: &Tracks<'_>,
    row: Row,
    op: &RegisterOperation,
) {
    let frame = canvas.frame;
    let Some(replica) = op.responder.and_then(|responder| tracks.replica(responder)) else {
        return;
    };
    let Some(at) = op.completed_at.filter(|at| frame.shows(*at)) else { return };

    let (from, to) = frame.line_at(at, Span::new(row.line, tracks.group.start));
    canvas.placer.avoid_line(from, to);
    let class = replica.appearance().stroke().with("m");
    canvas.add(Depth::BackLines, Shape::lines([(from, to)], class));
}

/// Joins the leader that forwarded a write to the write's sign in the resource's lane.
fn draw_forwarding_line(
    canvas: &mut Canvas<'_>,
    tracks: &Tracks<'_>,
    resource: &ResourceTrack,
    write: &Operation,
) {
    let Canvas { frame, history, .. } = *canvas;
    let forwarded = write.sent_record.and_then(|sent| history.message(sent));
    let Some(leader) = forwarded.and_then(|message| tracks.replica(message.from)) else { return };
    if !frame.shows(write.decided_at) {
        return;
    }

    let across = Span::new(leader.role_bar.end, resource.level(history, write));
    let (from, to) = frame.line_at(write.decided_at, across);
    canvas.placer.avoid_line(from, to);
    let class = leader.appearance().stroke().with("m op");
    canvas.add(Depth::Lines, Shape::lines([(from, to)], class));
}

/// Adds the handles that move and delay a client's requests. `edge_of` returns the position at
/// which a request reaches a replica.
pub(super) fn add_request_handles(
    canvas: &mut Canvas<'_>,
    client: ProcessId,
    row: Row,
    edge_of: impl Fn(ProcessId) -> Option<Px>,
) {
    let Canvas { frame, history, .. } = *canvas;
    canvas.select_lane(Some(client));
    let requests = history.messages.iter().filter(|message| {
        message.from == client && message.name.attempt == 1 && frame.shows(message.sent_at)
    });
    for request in requests {
        let Some(edge) = edge_of(request.to) else { continue };
        let tail = frame.point(request.sent_at, row.line);
        // There is no arrow to lie on, so the handle surrounds the start of the request.
        canvas.add_tail_handle(request, tail, tail);

        // A write that went on to a resource is grabbed at its mark there.
        let forwarded = history.writes.iter().find(|write| {
            let message = write.sent_record.and_then(|sent| history.message(sent));
            message.is_some_and(|message| message.name == request.name)
        });
        let mark = forwarded.and_then(|write| canvas.mark_of(write.sent_record?));
        let arrival = request.arrives_at.unwrap_or(request.sent_at);
        let head = frame.orientation.point(frame.along(arrival), edge - size::SIGN);
        canvas.add_head_handle(request, mark.unwrap_or(head), size::GAP_XL);
    }
}

/// Draws one row of the comparison of read modes. `other_run` is the same scenario in that mode.
/// The row shows what becomes there of the *key read*, which determines this run's verdict.
pub(super) fn draw_read_mode(canvas: &mut Canvas<'_>, group: Group<'_>, other_run: &Run, row: Row) {
    /// The distance by which the highlight extends past the end of the axis.
    const HIGHLIGHT_OVERHANG: Px = px(22);
    const NAME_START: Px = px(20);

    let Some(other) = Group::from_run(other_run) else { return };
    let frame = canvas.frame;
    let is_current = other.info.reads == group.info.reads;
    if is_current {
        let along = Span::new(size::GAP_M, frame.scale.end() + HIGHLIGHT_OVERHANG);
        let area = frame.orientation.area(along, row.lane);
        canvas.add(Depth::Backdrop, Shape::rect(area, "row-on"));
        // Labels on the highlight get no outline.
        canvas.mark_shaded(area, "");
    }

    let tone = if is_current { Tone::Strong } else { Tone::Plain };
    let at = frame.orientation.point(NAME_START, row.line + CENTER_TO_BASELINE);
    let width = frame.scale.start() - NAME_START - px(4);
    canvas.add(Depth::Text, Label::truncated(other.info.reads.keyword(), at, tone, width));

    let across = Span::around(row.line, size::SIGN);
    if let Some(area) = other.change.overlap.and_then(|overlap| frame.area(overlap, across)) {
        canvas.add(Depth::Backdrop, Shape::rect(area, "wash"));
        canvas.mark_shaded(area, "on-wash");
    }

    let Some(read) = key_read_in(group, other) else { return };
    let texts = match read.completed_at {
        Some(completed_at) => {
            let value = quoted(&read.value);
            let time = duration(completed_at.since(read.sent_at));
            let asked = if read.quorum_confirmed { "a majority" } else { "nobody" };
            texts!["{value} after {time}, asks {asked}", "{value}, {time}", "{value}"]
        }
        None => texts!["no majority, no response", "no response"],
    };
    let request = Request { texts, stale_since: None, ..Request::from_register_op(other, read) };
    draw_row(canvas, row, vec![request]);
}

/// Returns the read of the `other` run that corresponds to the key read of `group`.
fn key_read_in<'a>(group: Group<'_>, other: Group<'a>) -> Option<&'a RegisterOperation> {
    let key = group.history.reads().find(|read| Some(read.sent_record) == group.change.key_read)?;
    // Record numbers differ between runs, so match the read by its client and sequence number.
    other.history.reads().find(|read| read.client == key.client && read.n == key.n)
}

/// Draws the newest value that any writer knows to be committed.
pub(super) fn draw_confirmed_values(
    canvas: &mut Canvas<'_>,
    group: Group<'_>,
    tracks: &Tracks<'_>,
) {
    let Some(lane) = tracks.strip else { return };
    let frame = canvas.frame;
    let names = texts!["confirmed"];
    let baseline = lane.center() + CENTER_TO_BASELINE;
    let heading = Heading { lane, baseline, names, ..Heading::default() };
    canvas.extend(Depth::Heading, canvas.strategy.heading(frame, &heading));

    for (index, confirmed) in group.confirmed_values(frame.until).into_iter().enumerate() {
        let ConfirmedValue { value, range, leader, .. } = confirmed;
        let appearance = leader
            .and_then(|id| tracks.replica(id))
            .map_or(Appearance::default(), Replica::appearance);
        let value = quoted(value);
        let at = frame.precise_time(range.from);
        let texts =
            if index == 0 { vec![value] } else { texts!["{value}, confirmed at {at}", "{value}"] };
        canvas.draw_bar(range, lane, appearance.tint());
        canvas.draw_bar_text(&texts, range, lane, Tone::Holder(appearance.hue), "t-em");
    }
}

/// Draws the lines and signs of all requests in a row, and then fits their labels in between.
fn draw_row(canvas: &mut Canvas<'_>, row: Row, mut requests: Vec<Request>) {
    let frame = canvas.frame;
    let visible = frame.scale.range();
    requests.retain(|request| request.sent <= visible.to && visible.from <= request.end(frame));

    for (sequence, request) in requests.iter_mut().enumerate() {
        let (from, to) = frame.line(TimeRange::new(request.sent, request.end(frame)), row.line);
        let class = if request.response.is_some() { "asks" } else { "asks open" };
        canvas.placer.block(Area::between(from, to).grown(px(1)));
        canvas.add(Depth::Activity, Shape::lines([(from, to)], class));
        let tick = frame.line_at(request.sent, Span::around(row.line, size::OVERHANG));
        canvas.add(Depth::Activity, Shape::lines([tick], "sends"));

        if let Some(Response { sign, .. }) = request.response {
            let moment = Moment { at: request.end(frame), sequence };
            let at = canvas.place_symbol(request.sign_position(frame, row), size::SIGN, moment);
            request.sign_at = Some(at);
            let figure = Figure::new(vec![Shape::Sign { at, radius: size::SIGN, sign }]);
            canvas.placer.block(Area::around(at, size::SIGN));
            canvas.add(Depth::Marks, figure.title(request.texts[0].clone()));
        }
    }

    // Harmful and rejected requests get the first choice of space. (`false` sorts first.)
    requests.sort_compact_by_key(|request| request.tone() != Tone::Outcome);
    for request in &requests {
        request.label(canvas, row);
    }
}

impl Request {
    /// Converts an operation on the group's register, leaving `texts` empty.
    fn from_register_op(group: Group<'_>, op: &RegisterOperation) -> Self {
        let stale_read =
            group.change.stale_reads.iter().find(|read| read.request == op.sent_record);
        let stale_since = stale_read.map(|read| read.stale_since);
        // A read that is not stale may still miss a write that completed while it was in progress.
        let supersedes_op = |other: &RegisterOperation| {
            other.completed_at.is_some()
                && other.completed_at < op.completed_at
                && other.version > op.version
        };
        let sign = if stale_since.is_some() {
            Sign::Harmful
        } else if !op.is_write && group.history.operations.iter().any(supersedes_op) {
            Sign::Concurrent
        } else {
            Sign::Accepted
        };
        let response = op.completed_at.map(|at| Response { at, sign });
        Self { sent: op.sent_at, response, stale_since, texts: Vec::new(), sign_at: None }
    }

    /// Converts an operation on the group's register, with labels that give its result.
    fn labeled_register_op(canvas: &Canvas<'_>, group: Group<'_>, op: &RegisterOperation) -> Self {
        let mut request = Self::from_register_op(group, op);
        let value = quoted(&op.value);
        if op.is_write
            && let Some(harm) = canvas.run.report.harm(op.sent_record)
        {
            request.response = op.completed_at.map(|at| Response { at, sign: Sign::Harmful });
            request.texts = vec![format!("{value} is written: {}", harm.cost), harm.cost.clone()];
            return request;
        }

        let replica = op.responder.map_or("", |responder| canvas.info.name(responder));
        request.texts = match request.response.map(|response| response.sign) {
            None if canvas.frame.is_in_progress => texts!["waiting"],
            None => texts!["no response"],
            Some(_) if op.is_write => texts!["{value} is written", "written"],
            Some(Sign::Harmful) => {
                texts!["{replica} answers {value}: stale", "{value}: stale", "stale"]
            }
            Some(Sign::Concurrent) => {
                texts!["{replica} answers {value}: allowed, sent earlier", "allowed"]
            }
            Some(_) => texts!["{replica} answers {value}", "{value}"],
        };
        request
    }

    /// Converts a write that a leader forwarded to an external resource.
    fn from_resource_write(report: &Report, write: &Operation) -> Self {
        let history = &report.history;
        // Find the client's request, which may have been sent long before the leader forwarded it.
        let original = write.sent_record.and_then(|sent| {
            let name = history.message(sent)?.name;
            history.messages.iter().find(|message| {
                message.from == write.client
                    && message.name.kind == name.kind
                    && message.name.n == name.n
            })
        });

        let term = write.token.unwrap_or_default();
        let fence = write.highest_before;
        let sign = Sign::from_operation(report, write);
        let texts = match (sign, highest_accepted(history, write)) {
            (Sign::Rejected, _) if term < fence => {
                texts!["rejected: term {term} < {fence}", "rejected"]
            }
            (Sign::Harmful, Some(newer)) if write.stale => {
                texts!["accepted: term {term} after {newer}", "accepted"]
            }
            _ => {
                let outcome = write.outcome.keyword();
                texts!["{outcome}, term {term}", "{outcome}"]
            }
        };
        let sent = original.map_or(write.sent_at, |message| message.sent_at);
        let response = Some(Response { at: write.decided_at, sign });
        Self { sent, response, stale_since: None, texts, sign_at: None }
    }

    /// Returns the time of the response, or else the end of the run.
    fn end(&self, frame: &Frame) -> Instant {
        self.response.map_or(frame.until, |response| response.at)
    }

    /// Returns the center of the sign, which follows the request's line.
    fn sign_position(&self, frame: &Frame, row: Row) -> Point {
        self.sign_at.unwrap_or(
            frame.orientation.point(frame.along(self.end(frame)) + size::LABEL_ROW, row.line),
        )
    }

    const fn tone(&self) -> Tone {
        match self.response {
            None => Tone::Strong,
            Some(Response { sign: Sign::Harmful | Sign::Rejected, .. }) => Tone::Outcome,
            Some(_) => Tone::Plain,
        }
    }

    /// Places the label after the sign if possible, or else before the request.
    fn label(&self, canvas: &mut Canvas<'_>, row: Row) {
        let frame = canvas.frame;
        let start = frame.orientation.point(frame.along(self.sent), row.line);
        if self.response.is_none() {
            self.try_label(canvas, row, Site::Pending(start), &self.texts);
            return;
        }

        let before = Site::Request(start);
        let after = Site::Response(self.sign_position(frame, row));
        let staleness = self.stale_since.map(|since| TimeRange::new(since, self.sent));
        // The shortest text omits the value, so it is the last resort.
        let (long, short) = self.texts.split_at(self.texts.len() - 1);
        // A label before the request leaves no room for the line that shows how stale the read is,
        // so add that duration to the text.
        let suffix =
            staleness.map_or(String::new(), |range| format!(" by {}", duration(range.duration())));
        let long_with_staleness: Vec<_> =
            long.iter().map(|text| format!("{text}{suffix}")).collect();

        let choices =
            [(after, long), (before, &long_with_staleness[..]), (after, short), (before, short)];
        let mut is_label_before = false;
        for (site, texts) in choices {
            if self.try_label(canvas, row, site, texts) {
                is_label_before = matches!(site, Site::Request(_));
                break;
            }
        }
        if !is_label_before && let Some(range) = staleness {
            draw_staleness(canvas, row, range);
        }
    }

    /// Places one of `texts` at `site`, and returns whether there was room.
    fn try_label(&self, canvas: &mut Canvas<'_>, row: Row, site: Site, texts: &[String]) -> bool {
        let Canvas { frame, strategy, .. } = *canvas;
        let tone = self.tone();
        let request = LabelRequest {
            texts: texts.iter().map(|text| strategy.wrap(text, tone, row.lane)).collect(),
            tone,
            placements: strategy.placements(frame, site),
            within: label_bounds(frame, row),
            max_crossings: usize::MAX,
        };
        let Some(area) = canvas.place(request) else { return false };

        // Hide the lines of other clients' responses behind the text.
        if canvas.placer.crossings(area) > 0 {
            canvas.add(Depth::Bars, Shape::rect(area, "paper"));
        }
        true
    }
}

/// Returns the area available to a row's labels, which is slightly larger than the row.
fn label_bounds(frame: &Frame, row: Row) -> Area {
    let along = Span::new(frame.scale.start(), frame.scale.end() + px(2));
    let across = Span::new(row.lane.start - px(4), row.lane.end);
    frame.orientation.area(along, across)
}

/// Draws the time from the confirmation of a newer value to the start of a stale read.
fn draw_staleness(canvas: &mut Canvas<'_>, row: Row, range: TimeRange) {
    let frame = canvas.frame;
    canvas.add(Depth::Activity, Shape::lines([frame.line(range, row.line)], "late-dim"));

    let texts = [duration(range.duration())];
    let above_line = row.line - px(10);
    let label = frame.fit(&texts, frame.span(range), above_line, Anchor::Middle, Tone::Bad);
    let Some(label) = label else { return };
    // Columns are narrow, so the label could reach into the text of the next one.
    if frame.orientation == Orientation::Horizontal || label_bounds(frame, row).covers(label.area())
    {
        canvas.placer.block(label.area());
        canvas.add(Depth::Text, label.with_class("halo t-em"));
    }
}
