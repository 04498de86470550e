//! A client's lane: its activity, steps, beliefs and session.

use leaseline::sim::id::ProcessId;
use leaseline::sim::kernel::Thread;
use leaseline::sim::sort::SortCompact as _;
use leaseline::sim::time::{Duration, Instant, TimeRange};
use leaseline::trace::describe;
use leaseline::trace::history::{Belief, History, SessionState};

use super::{ClientTrack, events};
use crate::view::control::Target;
use crate::view::{
    Appearance, Area, Canvas, Depth, Figure, FoldKind, Hatch, Heading, Priority, Room, Shape, Site,
    Span, Subject, Tone, center, fault, fold, pause, px, resource,
};

pub(super) fn draw(canvas: &mut Canvas<'_>, track: &ClientTrack, lease_bar: Span) {
    let Canvas { frame, info, history, metrics, .. } = *canvas;
    let ClientTrack { process: client, lane, line, .. } = *track;
    let note = latency(history, client).map(|time| format!("{} one way", describe::duration(time)));
    let heading = canvas.heading(client, lane, line, Vec::from_iter(note));
    let heading = Heading { appearance: Some(Appearance::for_client(client)), ..heading };
    canvas.begin_lane(client, info.name(client), line, heading, describe::heading(info, client));
    canvas.draw_separator();
    fault::draw(canvas, client);
    pause::draw(canvas, client, track.pause);
    super::simple::faults::draw_clock_steps(canvas, client, line);
    fold::draw(canvas, info.name(client), |_, fold| {
        let offset = match fold.bracket.result {
            FoldKind::Denied => metrics.fold_offsets[0],
            FoldKind::Renewed | FoldKind::RenewalLost => metrics.fold_offsets[1],
            FoldKind::Written => return None,
        };
        (fold.bracket.client == client).then(|| (line + px(offset)).min(lane.1))
    });

    // Zero-length lines with round caps draw all the dots as one element.
    let sent_messages = history.messages.iter().filter(|message| {
        message.from == client
            && frame.shows(message.sent_at)
            && !canvas.folds.hides(message.record)
    });
    let dots: Vec<_> =
        sent_messages.map(|message| frame.line_at(message.sent_at, (line, line))).collect();
    canvas.add(Depth::Marks, Shape::lines(dots, "sends"));
    draw_activity(canvas, track);
    for outage in history.outages_of(client).filter(|outage| frame.shows(outage.range.from)) {
        let at = frame.point(outage.range.from, line);
        let mark = match outage.is_shutdown {
            true => fault::stop_sign(at, px(4)),
            false => Shape::cross(at, px(5), "lost"),
        };
        canvas.add(Depth::Marks, mark);
    }
    let local_reads = history.reads.iter().filter(|read| read.sent_record.is_none());
    for read in local_reads.filter(|read| read.client == client && frame.shows(read.decided_at)) {
        resource::draw_operation(canvas, read, frame.point(read.decided_at, line));
    }
    if canvas.layout.layers.beliefs {
        for belief in &history.clients[client.index()].beliefs {
            draw_belief_band(canvas, track, belief, lease_bar);
        }
    }
    canvas.set_rail(Target::Margin(client), center(track.belief));
    canvas.set_rail(Target::Renewal(client), center(track.belief));
    draw_session(canvas, track);
    if metrics.room > Room::Tight {
        events::label_all(canvas, track);
    }
}

/// Returns the latency to the client's first peer. Uses the fastest message, because faults can
/// only add delay.
fn latency(history: &History, client: ProcessId) -> Option<Duration> {
    let sent_messages = history.messages.iter().filter(|message| message.from == client);
    let peer = sent_messages.clone().next()?.to;
    let to_peer = sent_messages.filter(|message| message.to == peer);
    to_peer.filter_map(|message| Some(message.arrives_at?.since(message.sent_at))).min()
}

/// Draws the client's steps and line. The line has gaps where the client is paused or down.
fn draw_activity(canvas: &mut Canvas<'_>, track: &ClientTrack) {
    let Canvas { frame, info, history, .. } = *canvas;
    let client = track.process;
    let steps = &history.clients[client.index()].steps;
    let start = steps.first().map_or(frame.until, |step| step.at);
    let end = history.clients[client.index()].program_end.unwrap_or(frame.until);
    let mut work = Vec::new();
    for (index, step) in steps.iter().enumerate() {
        let range = TimeRange::new(step.at, steps.get(index + 1).map_or(end, |next| next.at));
        canvas.draw_step(client, step, range, track.line);
        if info.steps[client.index()].get(step.step.index()).is_some_and(|step| step.kind == "work")
        {
            work.push(range);
        }
    }
    let mut gaps: Vec<_> = history
        .pauses_of(client)
        .filter(|pause| info.pauses[usize::from(pause.pause)].scope == Thread::Any)
        .map(|pause| pause.range)
        .chain(history.outages_of(client).map(|outage| outage.range))
        .collect();
    gaps.sort_compact_by_key(|gap| gap.from);

    let idle = vec![TimeRange::new(Instant::ZERO, start), TimeRange::new(end, frame.until)];
    for (class, ranges) in
        [("idle", idle), ("runs", vec![TimeRange::new(start, end)]), ("works", work)]
    {
        let mut pieces = Vec::new();
        for range in ranges {
            let mut from = range.from;
            for gap in gaps.iter().filter(|gap| gap.to > range.from && gap.from < range.to) {
                pieces.push(TimeRange::new(from, gap.from));
                from = from.max(gap.to);
            }
            pieces.push(TimeRange::new(from, range.to));
        }
        pieces.retain(|piece| frame.along(piece.from) < frame.along(piece.to));
        let lines: Vec<_> = pieces.iter().map(|piece| frame.line(*piece, track.line)).collect();
        for (from, to) in &lines {
            canvas.placer.block(Area::between(*from, *to).grown(px(2)));
        }
        canvas.add(Depth::Activity, Shape::lines(lines, class));
    }
}

/// Draws an interval in which the client believes it holds the lease. The part that outlasts the
/// lease is hatched.
fn draw_belief_band(
    canvas: &mut Canvas<'_>,
    track: &ClientTrack,
    belief: &Belief,
    lease_bar: Span,
) {
    let frame = canvas.frame;
    let name = canvas.info.name(belief.client);
    let appearance = Appearance::for_client(belief.client);
    for (range, is_correct) in canvas.history.belief_parts(belief) {
        let Some(area) = canvas.reserve(range, track.belief) else { continue };
        let time = describe::duration(range.duration());
        let (band, title, priority, tone, texts) = if is_correct {
            let title = format!("{name} correctly believes it holds the lease for {time}");
            let texts = texts!["believes it is the holder", "believes"];
            (
                Shape::rect(area, appearance.tint()),
                title,
                Priority::State,
                Tone::Holder(appearance.hue),
                texts,
            )
        } else {
            let title = format!("{name} still believes it holds the lease, {time} after it ended");
            let texts = texts![
                "still believes, {time} after expiry",
                "still believes, {time}",
                "still believes",
                "still\nbelieves"
            ];
            (Shape::hatched(area, Hatch::Late, "late"), title, Priority::Fault, Tone::Bad, texts)
        };
        if !is_correct && frame.shows(range.from) {
            let guide = frame.line_at(range.from, (track.belief.0 - px(4), lease_bar.0));
            canvas.add(Depth::Shading, Shape::lines([guide], "guide"));
        }
        let figure = Figure::new(vec![band]).subject(Subject::Belief(area));
        canvas.add(Depth::Activity, figure.title(title).record(belief.start_record));
        if canvas.metrics.room > Room::Tight {
            canvas.queue_label(priority, Site::Belief(area), tone, texts);
        }
    }
}

/// Labels changes of the session state, and shades the periods when the session is in doubt but the
/// client still holds the lease.
fn draw_session(canvas: &mut Canvas<'_>, track: &ClientTrack) {
    let Canvas { frame, info, history, .. } = *canvas;
    let changes = history.session_changes(track.process);
    for (n, change) in changes.iter().enumerate() {
        let state = match change.state {
            SessionState::Connected if n == 0 || changes[n - 1].state == SessionState::Lost => "",
            SessionState::Connected => info.errors.session.reconnected,
            SessionState::InDoubt => info.errors.session.in_doubt,
            SessionState::Lost => info.errors.session.lost,
        };
        if state.is_empty() {
            continue;
        }
        if frame.shows(change.at) {
            let at = frame.point(change.at, track.line);
            let site = Site::Event { at, rows: 3, gap: 10, after: false };
            canvas.queue_label(Priority::Event, site, Tone::Plain, texts!["{state}"]);
        }
        if change.state != SessionState::InDoubt || !canvas.layout.layers.beliefs {
            continue;
        }
        let Some(belief) = history.belief_at(track.process, change.at) else { continue };
        let end = changes.get(n + 1).map_or(frame.until, |next| next.at);
        for (part, is_correct) in history.belief_parts(belief) {
            let range = TimeRange::new(part.from.max(change.at), part.to.min(end));
            if let Some(area) = frame.area(range, track.belief).filter(|_| is_correct) {
                let name = info.name(track.process);
                let time = describe::duration(range.duration());
                let title = format!("{name}'s session is in doubt for {time}");
                canvas.add(
                    Depth::Activity,
                    Figure::new(vec![Shape::rect(area, "doubt")]).title(title),
                );
            }
        }
    }
}
