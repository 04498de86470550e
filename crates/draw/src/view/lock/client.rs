//! A client's lane in the Detailed view of a lock.
//!
//! The client's *line* shows when it is idle, running or working, and carries its steps and pauses.
//! A band next to the line shows its *beliefs*: the intervals in which the client thinks that it
//! holds the lease, whether or not it really does.

use leaseline::sim::id::ProcessId;
use leaseline::sim::kernel::Thread;
use leaseline::sim::sort::SortCompact as _;
use leaseline::sim::time::{Duration, Instant, TimeRange};
use leaseline::trace::describe;
use leaseline::trace::history::{Belief, BeliefPart, History, SessionState};

use super::{ClientTrack, events};
use crate::view::control::Target;
use crate::view::fault::Slot;
use crate::view::fold::PlacedFold;
use crate::view::resource::Signs;
use crate::view::{
    Appearance, Area, Canvas, Depth, Figure, FoldKind, Hatch, Heading, Priority, Px, Room, Shape,
    Site, Span, Subject, Tone, clock, fault, fold, pause, px, resource, size,
};

/// Draws a client's lane. `lease_bar` is the extent of the lock service's bars across the time
/// axis.
pub(super) fn draw(canvas: &mut Canvas<'_>, track: &ClientTrack, lease_bar: Span) {
    let Canvas { info, history, metrics, .. } = *canvas;
    let ClientTrack { process: client, lane, line, .. } = *track;

    let note = latency(history, client).map(|time| format!("{} one way", describe::duration(time)));
    let heading = canvas.heading(client, lane, line, Vec::from_iter(note));
    let heading = Heading { appearance: Some(Appearance::for_client(client)), ..heading };
    canvas.begin_lane(client, info.name(client), line, heading, describe::heading(info, client));
    canvas.draw_separator();

    pause::draw(canvas, client, track.pause);
    fault::draw_own(canvas, Slot::at_edge(canvas, client, track.pause));
    clock::draw_client_jumps(canvas, client, line);
    draw_brackets(canvas, track);
    draw_send_dots(canvas, track);
    draw_activity(canvas, track);
    draw_local_reads(canvas, track);

    if canvas.layout.layers.beliefs {
        for belief in &history.clients[client.index()].beliefs {
            draw_belief_band(canvas, track, belief, lease_bar);
        }
    }
    // A knob slides along a rail. Both of these knobs belong on the band of beliefs.
    canvas.set_rail(Target::Margin(client), track.belief.center());
    canvas.set_rail(Target::Renewal(client), track.belief.center());
    draw_session(canvas, track);

    if metrics.room > Room::Tight {
        events::label_all(canvas, track);
    }
}

/// Draws the brackets that stand for the client's repeated requests to the lock service. The
/// brackets of repeated writes belong to the resource's lane.
fn draw_brackets(canvas: &mut Canvas<'_>, track: &ClientTrack) {
    let Canvas { info, metrics, .. } = *canvas;
    let mut brackets = Vec::new();
    for &fold in canvas.folds.iter().filter(|fold| fold.bracket.client == track.process) {
        let offset = match fold.bracket.result {
            FoldKind::Denied => metrics.denials_offset,
            FoldKind::Renewed | FoldKind::RenewalLost => metrics.renewals_offset,
            FoldKind::Written => continue,
        };
        let across = (track.line + offset).min(track.lane.end);
        brackets.push(PlacedFold { fold, across });
    }
    fold::draw(canvas, info.name(track.process), &brackets);
}

/// Draws a dot wherever the client sends a message that is not folded.
fn draw_send_dots(canvas: &mut Canvas<'_>, track: &ClientTrack) {
    let Canvas { frame, history, .. } = *canvas;
    // Zero-length lines with round caps draw all the dots as one element.
    let dots: Vec<_> = history
        .messages
        .iter()
        .filter(|message| message.from == track.process && frame.shows(message.sent_at))
        .filter(|message| !canvas.folds.hides(message.record))
        .map(|message| frame.line_at(message.sent_at, Span::at(track.line)))
        .collect();
    canvas.add(Depth::Marks, Shape::lines(dots, "sends"));
}

/// Marks the reads that the client answers itself.
fn draw_local_reads(canvas: &mut Canvas<'_>, track: &ClientTrack) {
    let Canvas { frame, history, .. } = *canvas;
    let mut signs = Signs::default();
    for read in history.reads.iter().filter(|read| read.client == track.process) {
        if read.sent_record.is_none() && frame.shows(read.decided_at) {
            signs.draw(canvas, read, frame.point(read.decided_at, track.line));
        }
    }
    for sign in signs.finish(canvas).iter().filter(|sign| sign.op.stale) {
        let priority = resource::label_priority(canvas, sign.op, Priority::Outcome);
        canvas.label_mark(
            sign.mark,
            priority,
            Site::Outcome(sign.at),
            Tone::Outcome,
            texts!["stale read"],
        );
    }
}

/// Returns the one-way latency to the first process that the client contacts. The fastest message
/// stands for the link, so that a delayed message does not distort the number.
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
        if canvas.step_kind(client, step) == Some("work") {
            work.push(range);
        }
    }

    // A pause of a single thread leaves the client running, so it makes no gap.
    let mut gaps: Vec<_> = history
        .pauses_of(client)
        .filter(|pause| info.pauses[usize::from(pause.pause)].scope == Thread::Any)
        .map(|pause| pause.range)
        .chain(history.outages_of(client).map(|outage| outage.range))
        .collect();
    gaps.sort_compact_by_key(|gap| gap.from);

    let idle = [TimeRange::new(Instant::ZERO, start), TimeRange::new(end, frame.until)];
    draw_line(canvas, track, &idle, &gaps, "idle");
    draw_line(canvas, track, &[TimeRange::new(start, end)], &gaps, "runs");
    draw_line(canvas, track, &work, &gaps, "works");
}

/// Draws the parts of `ranges` that lie outside the `gaps`, which are sorted by their start.
fn draw_line(
    canvas: &mut Canvas<'_>,
    track: &ClientTrack,
    ranges: &[TimeRange],
    gaps: &[TimeRange],
    class: &'static str,
) {
    let frame = canvas.frame;
    let mut pieces = Vec::new();
    for range in ranges {
        let mut from = range.from;
        for gap in gaps.iter().filter(|gap| gap.to > range.from && gap.from < range.to) {
            pieces.push(TimeRange::new(from, gap.from));
            from = from.max(gap.to);
        }
        pieces.push(TimeRange::new(from, range.to));
    }
    // Drop the pieces that are empty, inverted or out of view.
    pieces.retain(|piece| frame.distance(piece.from, piece.to) > Px::ZERO);

    let lines: Vec<_> = pieces.iter().map(|piece| frame.line(*piece, track.line)).collect();
    for &(from, to) in &lines {
        canvas.placer.block(Area::between(from, to).grown(px(2)));
    }
    canvas.add(Depth::Activity, Shape::lines(lines, class));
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
    for BeliefPart { range, is_correct } in canvas.history.belief_parts(belief) {
        let Some(area) = canvas.reserve(range, track.belief) else { continue };
        let time = describe::duration(range.duration());
        let figure = if is_correct {
            Figure::new(vec![Shape::rect(area, appearance.tint())])
                .title(format!("{name} correctly believes it holds the lease for {time}"))
        } else {
            Figure::new(vec![Shape::hatched(area, Hatch::Late, "late")])
                .title(format!("{name} still believes it holds the lease, {time} after it ended"))
        };
        canvas.add(
            Depth::Activity,
            figure.subject(Subject::Belief(area)).record(belief.start_record),
        );

        // A guide joins the start of a wrong belief to the end of the lease.
        if !is_correct && frame.shows(range.from) {
            let across = Span::new(track.belief.start - size::GAP_S, lease_bar.start);
            canvas.add(Depth::Shading, Shape::lines([frame.line_at(range.from, across)], "guide"));
        }

        if canvas.metrics.room == Room::Tight {
            continue;
        }
        let site = Site::Belief(area);
        if is_correct {
            let texts = texts!["believes it is the holder", "believes"];
            canvas.queue_label(Priority::State, site, Tone::Holder(appearance.hue), texts);
        } else {
            let texts = texts![
                "still believes, {time} after expiry",
                "still believes, {time}",
                "still believes",
                "still\nbelieves"
            ];
            canvas.queue_label(Priority::Fault, site, Tone::Bad, texts);
        }
    }
}

/// Labels changes of the session state, and shades the periods when the session is in doubt but the
/// client still holds the lease.
fn draw_session(canvas: &mut Canvas<'_>, track: &ClientTrack) {
    let Canvas { frame, info, history, .. } = *canvas;
    let changes = history.session_changes(track.process);
    for (index, change) in changes.iter().enumerate() {
        // Connecting is only worth a label if it ends a period of doubt.
        let is_new_session = index == 0 || changes[index - 1].state == SessionState::Lost;
        let state = match change.state {
            SessionState::Connected if is_new_session => continue,
            SessionState::Connected => info.errors.session.reconnected,
            SessionState::InDoubt => info.errors.session.in_doubt,
            SessionState::Lost => info.errors.session.lost,
        };
        // Not every client library has a word for every state.
        if state.is_empty() {
            continue;
        }
        if frame.shows(change.at) {
            let at = frame.point(change.at, track.line);
            let site = Site::Event {
                at,
                row_count: events::MAX_LABEL_ROWS,
                gap_pixels: events::WIDE_LABEL_GAP,
                must_follow: false,
            };
            canvas.queue_label(Priority::Event, site, Tone::Plain, texts!["{state}"]);
        }
        if change.state == SessionState::InDoubt && canvas.layout.layers.beliefs {
            let end = changes.get(index + 1).map_or(frame.until, |next| next.at);
            shade_doubt(canvas, track, TimeRange::new(change.at, end));
        }
    }
}

/// Shades the part of a period of `doubt` in which the client still holds the lease.
fn shade_doubt(canvas: &mut Canvas<'_>, track: &ClientTrack, doubt: TimeRange) {
    let Canvas { frame, info, history, .. } = *canvas;
    let Some(belief) = history.belief_at(track.process, doubt.from) else { return };
    for BeliefPart { range: part, is_correct } in history.belief_parts(belief) {
        let range = TimeRange::new(part.from.max(doubt.from), part.to.min(doubt.to));
        if is_correct && let Some(area) = frame.area(range, track.belief) {
            let name = info.name(track.process);
            let time = describe::duration(range.duration());
            let title = format!("{name}'s session is in doubt for {time}");
            canvas.add(Depth::Activity, Figure::new(vec![Shape::rect(area, "doubt")]).title(title));
        }
    }
}
