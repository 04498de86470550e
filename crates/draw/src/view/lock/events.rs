//! Labels for the events on a client's line.
//!
//! The labels are queued with a priority and placed later, so some of them may not appear. Each has
//! several alternative texts, from longest to shortest.

use leaseline::sim::id::ProcessId;
use leaseline::sim::protocol::{BeliefEnd, ExitCause, Note, Payload, RequestError, RequestKind};
use leaseline::sim::time::Instant;
use leaseline::trace::describe;
use leaseline::trace::history::{History, Message};

use super::ClientTrack;
use crate::view::{Canvas, Priority, Room, Site, Tone, size};

/// The longest series of denials in which each denial gets a label.
const MAX_LABELED_DENIALS: usize = 4;
/// The number of rows that labels may use above the line of a roomy lane.
pub(super) const MAX_LABEL_ROWS: i32 = 3;
/// The distance from an event to its label, in pixels.
const LABEL_GAP: i32 = 6;
/// The same distance for an event that needs more clearance, such as a crash with its cross.
pub(super) const WIDE_LABEL_GAP: i32 = 10;

/// A denial as the client sees it.
struct Denial {
    received_at: Instant,
    /// The client that held the lock when the denial was sent.
    holder: Option<ProcessId>,
}

/// Queues the labels of all events on a client's line.
pub(super) fn label_all(canvas: &mut Canvas<'_>, track: &ClientTrack) {
    let client = track.process;
    for step in &canvas.history.clients[client.index()].steps {
        let is_delayed_write =
            step.due_at < step.at && canvas.step_kind(client, step) == Some("write");
        if is_delayed_write && canvas.frame.shows(step.at) {
            label_delayed_write(canvas, track, step.at);
        }
    }
    label_queuing(canvas, track);
    label_denials(canvas, track);
    label_notes(canvas, track);
}

/// Labels the moments at which the client learns that it is in the wait queue.
fn label_queuing(canvas: &mut Canvas<'_>, track: &ClientTrack) {
    let history = canvas.history;
    let client = track.process;
    for waiter in history.waiters.iter().filter(|waiter| waiter.in_queue && waiter.client == client)
    {
        let mut responses = history.messages.iter().filter(|response| {
            response.record > waiter.record
                && response.to == client
                && response.payload == Payload::Queued
        });
        if let Some(at) = responses.find_map(received_at) {
            label(canvas, track, Priority::Event, at, texts!["waits in line", "waits"]);
        }
    }
}

/// Labels the client's notes, except for those that would repeat the previous label.
fn label_notes(canvas: &mut Canvas<'_>, track: &ClientTrack) {
    let history = canvas.history;
    let client = track.process;
    let mut previous_texts = Vec::new();
    for entry in &history.clients[client.index()].notes {
        let priority = match entry.note {
            // A waiting client has no lease to renew; its renewals are only keep-alives.
            Note::RequestFailed { request, .. }
                if request.kind == RequestKind::Renew
                    && history.is_waiting_at(client, entry.at) =>
            {
                continue;
            }
            Note::RequestFailed { .. } => Priority::Repetition,
            _ => Priority::Event,
        };
        let texts = note_texts(canvas, client, &entry.note);
        if !texts.is_empty() && texts != previous_texts {
            label(canvas, track, priority, entry.at, texts.clone());
            previous_texts = texts;
        }
    }
}

/// Queues the label of an event on the client's line, if the event is visible.
fn label(
    canvas: &mut Canvas<'_>,
    track: &ClientTrack,
    priority: Priority,
    at: Instant,
    texts: Vec<String>,
) {
    let Canvas { frame, history, .. } = *canvas;
    if !frame.shows(at) {
        return;
    }
    let is_fault = priority == Priority::Fault;
    let gap_pixels = if is_fault { WIDE_LABEL_GAP } else { LABEL_GAP };
    let tone = if is_fault { Tone::Strong } else { Tone::Plain };
    let row_count = if canvas.metrics.room == Room::Ample { MAX_LABEL_ROWS } else { 1 };

    // If the client has just resumed or is in the wait queue, put the label after the event.
    // A label before the event would seem to describe the pause, or the time before queuing.
    let mut wakeups = history.pauses_of(track.process).map(|pause| pause.range.to);
    let has_just_resumed =
        wakeups.any(|wakeup| wakeup <= at && frame.distance(wakeup, at) < size::WORD);
    let is_queued = history.waiters.iter().any(|waiter| {
        waiter.in_queue && waiter.client == track.process && waiter.range.contains(at)
    });
    let must_follow = has_just_resumed || is_queued;

    let site = Site::Event { at: frame.point(at, track.line), row_count, gap_pixels, must_follow };
    canvas.queue_label(priority, site, tone, texts);
}

/// Returns the time of a message's first successful delivery.
fn received_at(message: &Message) -> Option<Instant> {
    message.arrivals().find(|arrival| arrival.loss.is_none()).map(|arrival| arrival.at)
}

/// Returns the denials of a client's lock requests that reached the client, in order.
fn denials_received(history: &History, client: ProcessId) -> Vec<Denial> {
    let mut denials = Vec::new();
    for response in history.messages.iter().filter(|message| message.to == client) {
        if response.name.kind == RequestKind::Acquire
            && matches!(response.payload, Payload::Denied { .. })
            && let Some(received_at) = received_at(response)
        {
            let holder = history.holder_at(response.sent_at).map(|grant| grant.client);
            denials.push(Denial { received_at, holder });
        }
    }
    denials
}

/// Labels denied lock requests. A long series of denials gets at most one label, as long as the
/// lock's holder stays the same.
fn label_denials(canvas: &mut Canvas<'_>, track: &ClientTrack) {
    let denials = denials_received(canvas.history, track.process);
    for series in denials.chunk_by(|a, b| a.holder == b.holder) {
        let [first, later @ ..] = series else { continue };
        let is_long = series.len() > MAX_LABELED_DENIALS;
        // A bracket already says how many requests were denied.
        if is_long && canvas.folds.has_denials(track.process) {
            continue;
        }

        let denied =
            if is_long { format!("denied {} times", series.len()) } else { "denied".into() };
        let texts = match first.holder.map(|holder| canvas.info.name(holder)) {
            Some(holder) => texts!["{denied}: {holder} holds it", "{denied}"],
            None => vec![denied],
        };
        label(canvas, track, Priority::Event, first.received_at, texts);
        if !is_long {
            for denial in later {
                let texts = texts!["denied again", "denied"];
                label(canvas, track, Priority::Repetition, denial.received_at, texts);
            }
        }
    }
}

/// Labels a write that a pause delayed until `at`.
fn label_delayed_write(canvas: &mut Canvas<'_>, track: &ClientTrack, at: Instant) {
    let frame = canvas.frame;
    let write = canvas.history.messages.iter().find(|message| {
        message.from == track.process
            && message.sent_at >= at
            && message.name.kind == RequestKind::Write
    });
    let token = write
        .filter(|write| canvas.shows_tokens(write.to))
        .and_then(|write| describe::token_of(&write.payload));
    let token_suffix =
        token.map_or(String::new(), |token| format!(" with {} {token}", canvas.token_name()));
    let texts = texts!["wakes and writes{token_suffix}", "wakes, writes"];
    label(canvas, track, Priority::Fault, at, texts);

    // A second label gives the times, but during playback only once the write has arrived.
    if let Some(&Message { sent_at: sent, arrives_at: Some(arrives), .. }) = write
        && canvas.layout.layers.remarks
        && frame.now().is_none_or(|now| arrives <= now)
    {
        let text = format!("sent {}, arrives {}", frame.time(sent), frame.time(arrives));
        let site = Site::Detail(frame.point(at, track.line));
        canvas.queue_label(Priority::Repetition, site, Tone::Plain, vec![text]);
    }
}

/// Returns the alternative texts of a note's label. Most notes have no label.
fn note_texts(canvas: &Canvas<'_>, client: ProcessId, note: &Note) -> Vec<String> {
    let layers = canvas.layout.layers;
    match *note {
        Note::BeliefStarted { .. } if !layers.tokens => texts!["gets the lock", "gets it"],
        Note::BeliefStarted { token: Some(token), .. } => match canvas.options.token_name {
            Some(noun) => texts!["{noun} {token}"],
            None => texts!["granted token {token}", "granted {token}"],
        },
        Note::BeliefStarted { grant, .. } => texts!["granted (grant {grant})", "granted"],
        Note::Checked { holds, at_service: false } if canvas.info.checks_clock(client) => {
            if holds {
                texts!["own clock: still valid", "valid"]
            } else {
                texts!["own clock: expired", "expired"]
            }
        }
        Note::Checked { holds: true, .. } => texts!["check: still the holder", "check: yes"],
        Note::Checked { .. } => texts!["check: no longer the holder", "check: no"],
        Note::Exited { reason: ExitCause::Shutdown } => Vec::new(),
        Note::Exited { .. } if !layers.remarks => Vec::new(),
        Note::Exited { reason: ExitCause::Step | ExitCause::Loss } => texts!["exits"],
        Note::Exited { reason } => {
            vec![format!("exits: {}", describe::exit_cause(reason)), "exits".into()]
        }
        Note::BeliefEnded { reason: BeliefEnd::Released, .. } => {
            texts!["releases the lease", "releases"]
        }
        Note::RequestFailed { error: RequestError::ConnectionRefused, .. } => {
            texts!["connection refused", "server down"]
        }
        Note::RequestFailed { request, .. } => {
            let request = describe::request(request.kind);
            texts!["no response to its {request}", "no response"]
        }
        _ => Vec::new(),
    }
}
