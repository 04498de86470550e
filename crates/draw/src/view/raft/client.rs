//! The clients' view of a Raft group: confirmed values and the result of each request.

use leaseline::Run;
use leaseline::report::Report;
use leaseline::sim::id::ProcessId;
use leaseline::sim::sort::SortCompact as _;
use leaseline::sim::time::{Instant, TimeRange};
use leaseline::trace::describe::{duration, quoted};
use leaseline::trace::history::{Operation, RegisterOperation};

use super::{Group, Replica, Row, Tracks};
use crate::view::resource::{MARK_RADIUS, ResourceTrack, highest_accepted};
use crate::view::{
    Anchor, Appearance, Area, Canvas, Depth, Figure, Heading, Label, LabelRequest, Orientation,
    Point, Px, Shape, Sign, Site, Tone, center, pause, px,
};

/// A read or write, from request to response.
struct Request {
    sent: Instant,
    response: Option<(Instant, Sign)>,
    /// For a stale read, the time at which the newer value was confirmed.
    stale_since: Option<Instant>,
    texts: Vec<String>,
}

/// Begins a client's lane, with its pauses and steps.
pub(super) fn begin_lane(canvas: &mut Canvas<'_>, client: ProcessId, Row { lane, line }: Row) {
    let Canvas { info, history, .. } = *canvas;
    let name = info.name(client);
    let heading = canvas.heading(client, lane, line + px(4), Vec::new());
    canvas.begin_lane(client, name, line, heading, name.to_owned());
    pause::draw(canvas, client, (line - px(8), line + px(8)));
    for (index, step) in history.clients[client.index()].steps.iter().enumerate() {
        let info = info.steps[client.index()].get(step.step.index());
        if index == 0 || info.is_some_and(|info| matches!(info.kind, "read" | "write")) {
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
    let Canvas { run, frame, info, history, .. } = *canvas;
    let row = tracks.clients[client.index()];
    let mut requests = Vec::new();
    for op in group.history.operations.iter().filter(|op| op.client == client) {
        let value = quoted(&op.value);
        let by = op.responder.map_or("", |by| info.name(by));
        let mut request = Request::from_register_op(group, op);
        request.texts = match request.response {
            None if canvas.frame.is_in_progress => texts!["waiting"],
            None => texts!["no response"],
            _ if op.is_write => texts!["{value} is written", "written"],
            Some((_, Sign::Harmful)) => {
                texts!["{by} answers {value}: stale", "{value}: stale", "stale"]
            }
            Some((_, Sign::Concurrent)) => {
                texts!["{by} answers {value}: allowed, sent earlier", "allowed"]
            }
            _ => texts!["{by} answers {value}", "{value}"],
        };
        if let Some(harm) = run.report.harm(op.sent_record).filter(|_| op.is_write) {
            request.response = op.completed_at.map(|at| (at, Sign::Harmful));
            request.texts = vec![format!("{value} is written: {}", harm.cost), harm.cost.clone()];
        }
        requests.push(request);
        if let Some(replica) = op.responder.and_then(|by| tracks.replica(by))
            && let Some(at) = op.completed_at.filter(|at| frame.shows(*at))
        {
            let line = frame.line_at(at, (row.line, tracks.group.0));
            canvas.placer.avoid_line(line.0, line.1);
            canvas.add(
                Depth::BackLines,
                Shape::lines([line], replica.appearance().stroke().with("m")),
            );
        }
    }
    for write in history.writes.iter().filter(|write| write.client == client) {
        let Some(track) = resources.iter().find(|track| track.process == write.resource) else {
            continue;
        };
        requests.push(Request::from_resource_write(&run.report, write));
        let forwarded = write.sent_record.and_then(|sent| history.message(sent));
        if let Some(leader) = forwarded.and_then(|message| tracks.replica(message.from))
            && frame.shows(write.decided_at)
        {
            let line =
                frame.line_at(write.decided_at, (leader.role_bar.1, track.level(history, write)));
            canvas.placer.avoid_line(line.0, line.1);
            canvas
                .add(Depth::Lines, Shape::lines([line], leader.appearance().stroke().with("m op")));
        }
    }
    draw_row(canvas, row, requests);
    add_request_handles(canvas, client, row, |replica| Some(tracks.replica(replica)?.role_bar.0));
}

/// Adds the handles that move and delay a client's requests. `edge_of` returns the position at which
/// a request reaches a replica.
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
        canvas.add_tail_handle(request, tail, tail);
        // A write that went on to a resource is grabbed at its mark there.
        let forwarded = history.writes.iter().find(|write| {
            let message = write.sent_record.and_then(|sent| history.message(sent));
            message.is_some_and(|message| message.name == request.name)
        });
        let mark = forwarded.and_then(|write| canvas.mark_of(write.sent_record?));
        let arrival = request.arrives_at.unwrap_or(request.sent_at);
        let head = frame.orientation.point(frame.along(arrival), edge - MARK_RADIUS);
        canvas.add_head_handle(request, mark.unwrap_or(head), px(10));
    }
}

/// Draws one row of the comparison of read modes: the result that this run's key read
/// (`LeaderChange::key_read`) gets in the `other` run.
pub(super) fn draw_read_mode(canvas: &mut Canvas<'_>, group: Group<'_>, other: &Run, row: Row) {
    let Some(other) = Group::from_run(other) else { return };
    let frame = canvas.frame;
    let is_current = other.info.reads == group.info.reads;
    if is_current {
        let area = frame.orientation.area((px(6), frame.scale.end() + px(22)), row.lane);
        canvas.add(Depth::Backdrop, Shape::rect(area, "row-on"));
        canvas.mark_shaded(area, "");
    }
    let tone = if is_current { Tone::Strong } else { Tone::Plain };
    let at = frame.orientation.point(px(20), row.line + px(4));
    let width = frame.scale.start() - px(24);
    canvas.add(Depth::Text, Label::truncated(other.info.reads.keyword(), at, tone, width));
    let across = (row.line - px(9), row.line + px(9));
    if let Some(area) = other.change.overlap.and_then(|overlap| frame.area(overlap, across)) {
        canvas.add(Depth::Backdrop, Shape::rect(area, "wash"));
        canvas.mark_shaded(area, "on-wash");
    }

    let key = group.history.reads().find(|read| Some(read.sent_record) == group.change.key_read);
    // Record numbers differ between runs, so match the read by its client and sequence number.
    let key = key.map(|read| (read.client, read.n));
    let Some(read) = other.history.reads().find(|read| Some((read.client, read.n)) == key) else {
        return;
    };
    let texts = read.completed_at.map_or(
        texts!["no majority, no response", "no response"],
        |completed_at| {
            let value = quoted(&read.value);
            let time = duration(completed_at.since(read.sent_at));
            let asked = if read.quorum_confirmed { "a majority" } else { "nobody" };
            texts!["{value} after {time}, asks {asked}", "{value}, {time}", "{value}"]
        },
    );
    let request = Request { texts, stale_since: None, ..Request::from_register_op(other, read) };
    draw_row(canvas, row, vec![request]);
}

/// Draws the newest value that any writer knows to be committed.
pub(super) fn draw_confirmed_values(
    canvas: &mut Canvas<'_>,
    group: Group<'_>,
    tracks: &Tracks<'_>,
) {
    let (frame, Some(lane)) = (canvas.frame, tracks.strip) else { return };
    let names = texts!["confirmed"];
    let baseline = center(lane) + px(4);
    let heading = Heading { lane, baseline, names, ..Heading::default() };
    canvas.extend(Depth::Heading, canvas.strategy.heading(frame, &heading));

    for (index, (range, leader, value)) in
        group.confirmed_values(frame.until).into_iter().enumerate()
    {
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
    let visible = canvas.frame.scale.range();
    let end = |request: &Request| request.response.map_or(frame.until, |(at, _)| at);
    let sign_at =
        |request: &Request| frame.orientation.point(frame.along(end(request)) + px(12), row.line);
    requests.retain(|request| request.sent <= visible.to && visible.from <= end(request));
    for request in &requests {
        let line = frame.line(TimeRange::new(request.sent, end(request)), row.line);
        let class = if request.response.is_some() { "asks" } else { "asks open" };
        canvas.placer.block(Area::between(line.0, line.1).grown(px(1)));
        canvas.add(Depth::Activity, Shape::lines([line], class));
        let start = frame.line_at(request.sent, (row.line - px(3), row.line + px(3)));
        canvas.add(Depth::Activity, Shape::lines([start], "sends"));
        if let Some((_, sign)) = request.response {
            let at = sign_at(request);
            let radius = px(8);
            let figure = Figure::new(vec![Shape::Sign { at, radius, sign }]);
            canvas.placer.block(Area::around(at, radius));
            canvas.add(Depth::Marks, figure.title(request.texts[0].clone()));
        }
    }
    requests.sort_compact_by_key(|request| request.tone() != Tone::Outcome);
    requests.iter().for_each(|request| request.label(canvas, row, sign_at(request)));
}

impl Request {
    /// Converts an operation on the group's register, leaving `texts` empty.
    fn from_register_op(group: Group<'_>, op: &RegisterOperation) -> Self {
        let stale = group.change.stale_reads.iter().find(|(read, _)| *read == op.sent_record);
        let mut completed =
            group.history.operations.iter().filter(|other| other.completed_at.is_some());
        let supersedes = |other: &RegisterOperation| {
            other.version > op.version && other.completed_at < op.completed_at
        };
        let sign = match stale {
            Some(_) => Sign::Harmful,
            None if !op.is_write && completed.any(supersedes) => Sign::Concurrent,
            None => Sign::Accepted,
        };
        let response = op.completed_at.map(|at| (at, sign));
        let stale_since = stale.map(|(_, at)| *at);
        Self { sent: op.sent_at, response, stale_since, texts: Vec::new() }
    }

    /// Converts a write that a leader forwarded to an external resource.
    fn from_resource_write(report: &Report, write: &Operation) -> Self {
        let history = &report.history;
        // Find the client's request, which may have been sent long before the leader forwarded it.
        let original = write.sent_record.and_then(|sent| {
            let name = history.message(sent)?.name;
            let mut sent = history.messages.iter().filter(|message| message.from == write.client);
            sent.find(|message| (message.name.kind, message.name.n) == (name.kind, name.n))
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
        Self { sent, response: Some((write.decided_at, sign)), stale_since: None, texts }
    }

    const fn tone(&self) -> Tone {
        match self.response {
            None => Tone::Strong,
            Some((_, Sign::Harmful | Sign::Rejected)) => Tone::Outcome,
            Some(_) => Tone::Plain,
        }
    }

    /// Places the label after the sign if possible, or else before the request.
    fn label(&self, canvas: &mut Canvas<'_>, row: Row, sign: Point) {
        let Canvas { frame, strategy, .. } = *canvas;
        let start = frame.orientation.point(frame.along(self.sent), row.line);
        let tone = self.tone();
        let along = (frame.scale.start(), frame.scale.end() + px(2));
        let within = frame.orientation.area(along, (row.lane.0 - px(4), row.lane.1));
        let mut place = |site, texts: &[String]| {
            let texts = texts.iter().map(|text| strategy.wrap(text, tone, row.lane)).collect();
            let placements = strategy.placements(frame, site);
            let area = canvas.place(LabelRequest {
                texts,
                tone,
                placements,
                within,
                max_crossings: usize::MAX,
            });
            // Hide the lines of other clients' responses behind the text.
            let crossed = area.filter(|area| canvas.placer.crossings(*area) > 0);
            canvas.extend(Depth::Bars, crossed.map(|area| Shape::rect(area, "paper")));
            area.is_some()
        };
        if self.response.is_none() {
            place(Site::Pending(start), &self.texts);
            return;
        }
        let staleness = self.stale_since.map(|since| TimeRange::new(since, self.sent));
        // The shortest text omits the value, so it is the last resort.
        let (long, short) = self.texts.split_at(self.texts.len() - 1);
        if !place(Site::Response(sign), long) {
            // A label before the request leaves no room for the line that shows how stale the read
            // is, so add that duration to the text.
            let suffix = staleness
                .map_or(String::new(), |range| format!(" by {}", duration(range.duration())));
            let long: Vec<_> = long.iter().map(|text| format!("{text}{suffix}")).collect();
            if place(Site::Request(start), &long)
                || (!place(Site::Response(sign), short) && place(Site::Request(start), short))
            {
                return;
            }
        }
        if let Some(range) = staleness {
            canvas.add(Depth::Activity, Shape::lines([frame.line(range, row.line)], "late-dim"));
            let texts = [duration(range.duration())];
            let across = row.line - px(10);
            let label = frame.fit(&texts, frame.span(range), across, Anchor::Middle, Tone::Bad);
            // Columns are narrow, so the label could reach into the text of the next one.
            let is_horizontal = frame.orientation == Orientation::Horizontal;
            let label = label.filter(|label| is_horizontal || within.covers(label.area()));
            label.iter().for_each(|label| canvas.placer.block(label.area()));
            canvas.extend(Depth::Text, label.map(|label| label.with_class("halo t-em")));
        }
    }
}
