//! What a client hears and does, as labels near its line.

use crate::view::{Anchor, LabelRequest, Layers, Place, Point, Px, Tone};
use leaseline::id::ProcessId;
use leaseline::protocol::{BeliefEnd, ExitCause, Note, Payload, RequestKind};
use leaseline::time::Instant;
use leaseline::trace::history::{Message, StepBegun};
use leaseline::trace::words;

use super::client::info;
use super::stage::{ClientTrack, Room};
use super::{Context, LabelRequests, Urgency, near};

/// Requests the labels of one client.
pub(super) fn client_labels(
    context: &Context<'_>,
    client: ProcessId,
    track: ClientTrack,
    labels: &mut LabelRequests,
) {
    let stage = context.stage;
    let within = context.within(track.lane);
    let rows = if stage.room == Room::Ample { 3 } else { 1 };
    let request = |labels: &mut LabelRequests, urgency, tone, at, texts: Vec<String>| {
        if stage.shows(at) {
            let gap = if urgency == Urgency::Wakes { 10 } else { 6 };
            let mut places = near(stage, at, track.line, rows, gap);
            // Before somebody woke, the label would be said of the pause.
            let mut pauses = context.history.pauses_of(client).map(|it| it.range.to);
            let wakes = |woke: Instant| {
                woke <= at
                    && stage.scale.x_clamped(at) - stage.scale.x_clamped(woke) < Px::whole(40)
            };
            if !stage.plane.is_down() && pauses.any(wakes) {
                places.retain(|place| place.anchor == Anchor::Start);
            }
            labels.add(urgency, client, LabelRequest::new(texts, tone, places, within));
        }
    };
    let history = &context.history.clients[client.index()];
    for step in history.steps.iter().filter(|step| step.due < step.at) {
        let Some(info) = info(context, client, step.step) else { continue };
        if info.kind == "write" {
            let (texts, times) = wakes(context, client, step);
            request(labels, Urgency::Wakes, Tone::Strong, step.at, texts);
            let is_down = stage.plane.is_down();
            let places = if is_down { Vec::new() } else { below(stage, step.at, track.line) };
            let times = LabelRequest::new(times.into_iter().collect(), Tone::Plain, places, within);
            labels.add_remark(Urgency::Repetition, client, times);
        }
    }
    for at in queued(context, client).filter(|at| stage.shows(*at)) {
        let mut places = near(stage, at, track.line, rows, 6);
        // Left of it, it would be said of the time before.
        places.retain(|place| stage.plane.is_down() || place.anchor == Anchor::Start);
        let texts = vec!["waits in line".to_owned(), "waits".to_owned()];
        let request = LabelRequest::new(texts, Tone::Plain, places, within);
        labels.add(Urgency::News, client, request);
    }
    let mut request = |urgency, tone, at, texts| request(labels, urgency, tone, at, texts);
    refusals(context, client, &mut request);
    for outage in context.history.outages_of(client) {
        request(Urgency::Wakes, Tone::Strong, outage.range.from, vec!["crashes".to_owned()]);
        if outage.is_over {
            request(Urgency::News, Tone::Plain, outage.range.to, vec!["restarts".to_owned()]);
        }
    }
    let mut before = Vec::new();
    for noted in &history.notes {
        // Who waits has no lease to renew: it only says that it is still there.
        let keeps_place = matches!(noted.note, Note::TimedOut { request, .. }
            if request.kind == RequestKind::Renew && context.history.waits_at(client, noted.at));
        if keeps_place {
            continue;
        }
        let (urgency, texts) = note_texts(&noted.note, stage.layers);
        // The same label several times in a row is drawn once.
        if !texts.is_empty() && texts != before {
            request(urgency, Tone::Plain, noted.at, texts.clone());
            before = texts;
        }
    }
}

/// When a client heard that it has a place in line.
fn queued(context: &Context<'_>, client: ProcessId) -> impl Iterator<Item = Instant> {
    let in_line =
        context.history.waiters.iter().filter(move |it| it.in_line && it.client == client);
    in_line.filter_map(move |waiter| {
        let answers = context.history.messages.iter().filter(|it| it.record > waiter.record);
        let mut answers = answers.filter(|it| it.to == client && it.payload == Payload::Queued);
        answers.find_map(|it| it.arrivals().find(|it| it.lost.is_none()).map(|it| it.at))
    })
}

/// Labels for the lock service's refusals: one for each while there are few, else one for each
/// holder, with their number.
fn refusals(
    context: &Context<'_>,
    client: ProcessId,
    request: &mut impl FnMut(Urgency, Tone, Instant, Vec<String>),
) {
    let replies = context.history.messages.iter().filter(|it| {
        it.to == client
            && it.name.kind == RequestKind::Acquire
            && matches!(it.payload, Payload::Refused { .. })
    });
    let heard = |it: &Message| it.arrivals().find(|it| it.lost.is_none()).map(|it| it.at);
    let holder = |at| context.history.holder_at(at).map(|it| it.client);
    // Refusals in a row under the same holder.
    let mut rows: Vec<(Option<ProcessId>, Vec<Instant>)> = Vec::new();
    for (reply, at) in replies.filter_map(|it| Some((it, heard(it)?))) {
        let holder = holder(reply.sent);
        match rows.last_mut() {
            Some((before, row)) if *before == holder => row.push(at),
            _ => rows.push((holder, vec![at])),
        }
    }
    for (holder, row) in rows {
        let few = row.len() <= 4;
        // A bracket says it.
        if !few && context.folds.refuses(client) {
            continue;
        }
        let times = if few { String::new() } else { format!(" {} times", row.len()) };
        let why =
            holder.map(|it| format!("refused{times}: {} holds it", context.run_info.name(it)));
        let texts = why.into_iter().chain([format!("refused{times}")]).collect();
        request(Urgency::News, Tone::Plain, row[0], texts);
        for &again in row.iter().skip(1).filter(|_| few) {
            let texts = vec!["refused again".to_owned(), "refused".to_owned()];
            request(Urgency::Repetition, Tone::Plain, again, texts);
        }
    }
}

/// Places right below the line.
fn below(stage: &super::Stage, at: Instant, line: Px) -> Vec<Place> {
    let (x, y) = (stage.scale.x_clamped(at), line + Px::whole(16));
    let ends = [(8, Anchor::Start), (-8, Anchor::End)];
    ends.map(|(shift, anchor)| Place::new(Point::new(x + Px::whole(shift), y), anchor)).to_vec()
}

/// Labels for a write that leaves later than it was due, and its times.
fn wakes(
    context: &Context<'_>,
    client: ProcessId,
    step: &StepBegun,
) -> (Vec<String>, Option<String>) {
    let mut messages = context.history.messages.iter();
    let write = messages
        .find(|it| it.from == client && it.sent >= step.at && it.name.kind == RequestKind::Write);
    let token = write.and_then(|it| words::token_of(&it.payload));
    let token = token.filter(|_| write.is_some_and(|it| context.shows_tokens(it.to)));
    let short = "wakes, writes".to_owned();
    let times = write.and_then(|it| {
        Some(format!(
            "sent {}, arrives {}",
            context.run_info.time.instant(it.sent),
            context.run_info.time.instant(it.arrives?)
        ))
    });
    let texts = match token {
        Some(token) => vec![format!("wakes and writes with token {token}"), short],
        None => vec!["wakes and writes".to_owned(), short],
    };
    (texts, times)
}

/// The label for a client's note, from long to short; most have none.
fn note_texts(note: &Note, layers: Layers) -> (Urgency, Vec<String>) {
    let texts = |list: &[&str]| list.iter().map(|&text| text.to_owned()).collect::<Vec<_>>();
    let texts = match *note {
        Note::Believed { .. } if !layers.tokens => texts(&["gets the lock", "gets it"]),
        Note::Believed { token: Some(token), .. } => {
            vec![format!("granted token {token}"), format!("granted {token}")]
        }
        Note::Believed { grant, .. } => vec![format!("granted (grant {grant})"), "granted".into()],
        Note::Checked { holds: true, at_service: true } => {
            texts(&["check: still the holder", "check: yes"])
        }
        Note::Checked { holds: true, .. } => texts(&["own clock: still in time", "in time"]),
        Note::Checked { holds: false, at_service: true } => {
            texts(&["check: no longer the holder", "check: no"])
        }
        Note::Checked { .. } => texts(&["own clock: too late", "too late"]),
        Note::Exited { .. } if !layers.remarks => Vec::new(),
        Note::Exited { why: ExitCause::Step } => texts(&["exits"]),
        Note::Exited { why } => {
            vec![format!("exits: {}", words::exit_cause(why)), "exits".to_owned()]
        }
        Note::BeliefEnded { why: BeliefEnd::Released, .. } => {
            texts(&["releases the lease", "releases"])
        }
        Note::TimedOut { request, .. } => {
            let long = format!("no answer yet to its {}", words::request(request.kind));
            return (Urgency::Repetition, vec![long, "no answer yet".to_owned()]);
        }
        _ => Vec::new(),
    };
    (Urgency::News, texts)
}
