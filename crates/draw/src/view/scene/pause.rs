//! Pauses of one client.

use crate::view::{Anchor, Font, Label, LabelRequest, Place, Point, Px, Tone};
use leaseline::id::ProcessId;
use leaseline::kernel::Thread;
use leaseline::trace::history::PauseSpan;
use leaseline::trace::words;

use super::stage::{ClientTrack, Room};
use super::{Context, LabelRequests, PauseMark, Urgency};

/// The client's pauses, with room taken for their handles.
pub(super) fn pauses(
    context: &Context<'_>,
    client: ProcessId,
    track: ClientTrack,
    labels: &mut LabelRequests,
) -> Vec<PauseMark> {
    let mut list: Vec<PauseMark> = Vec::new();
    for span in context.history.pauses_of(client) {
        if let Some(mark) = pause(context, client, track, span, &list, labels) {
            list.push(mark);
        }
    }
    list
}

fn pause(
    context: &Context<'_>,
    client: ProcessId,
    track: ClientTrack,
    paused: &PauseSpan,
    before: &[PauseMark],
    labels: &mut LabelRequests,
) -> Option<PauseMark> {
    let stage = context.stage;
    let info = &context.run_info.pauses[usize::from(paused.pause)];
    // Threads share the lane: the worker above, the renewal thread below.
    let (from, to) = track.pause;
    let mut span = match info.scope {
        Thread::Worker => (from, track.line - Px::whole(1)),
        Thread::Renewer => (track.line + Px::whole(1), to),
        _ => track.pause,
    };
    // A pause inside another is drawn inside it.
    if before.iter().any(|it| it.range.to > paused.range.from && it.scope == info.scope) {
        let inset = Px((span.1 - span.0).0 / 6);
        span = (span.0 + inset, span.1 - inset);
    }
    let area = stage.area(paused.range, span)?;
    let reach = Px::whole(5);
    labels.placer.block(area.grown(if stage.room == Room::Ample { reach } else { Px::whole(2) }));
    let along = |at| stage.scale.x_from_instant(at);
    let middle = Px((span.0 + span.1).0 / 2);
    let cause = words::pause_cause(info.cause);
    // The whole length, even if the run ends earlier: its field shows the same.
    let lasts = paused.ends.since(paused.range.from);
    let length = words::duration(lasts);
    let mut due = Vec::new();
    let mut notes = Vec::new();
    for step in &context.history.clients[client.index()].steps {
        if step.due < step.at && paused.range.contains(step.due) && paused.range.from < step.due {
            let edge = Px::whole(1);
            due.push((
                stage.plane.point(along(step.due), span.0 + edge),
                stage.plane.point(along(step.due), span.1 - edge),
            ));
            let program = &context.run_info.steps[client.index()];
            let kind = program.get(step.step.index()).map_or("step", |it| it.kind);
            notes.push((
                along(step.due),
                kind.replace('_', " "),
                context.run_info.time.instant(step.due),
            ));
        }
    }
    let mut mark = PauseMark {
        process: client,
        place: info.place,
        record: paused.began,
        range: paused.range,
        cut: paused.range.to >= context.config.until,
        pinned: info.pinned,
        scope: info.scope,
        throttled: info.slices.is_some(),
        area,
        start: stage.plane.point(along(paused.range.from), middle),
        end: stage.plane.point(along(paused.range.to), middle),
        due,
        sign: None,
        labels: Vec::new(),
        turned: false,
        lasts,
        title: title(context, client, paused, &notes),
    };
    if stage.plane.is_down() {
        mark.sign = (area.h > Px::whole(30)).then(|| area.middle());
        beside(context, client, track, paused, [cause, &length], labels);
    } else {
        write_on(&mut mark, cause, &length, info.scope, &notes);
    }
    Some(mark)
}

fn title(
    context: &Context<'_>,
    client: ProcessId,
    paused: &PauseSpan,
    notes: &[(Px, String, String)],
) -> String {
    let info = &context.run_info.pauses[usize::from(paused.pause)];
    let subject = words::pause_subject(info, words::process(context.run_info, client));
    let mut title = format!(
        "{} is {}, from {} to {}",
        words::capitalized(&subject),
        words::pause_effect(info, paused.ends.since(paused.range.from)),
        context.run_info.time.instant(paused.range.from),
        context.run_info.time.instant(paused.ends),
    );
    for (_, kind, due) in notes {
        title.push_str(&format!("; its {kind} was due at {due}"));
    }
    title
}

/// Writes onto the block what fits: cause and length at its beginning, then the steps due in it.
fn write_on(
    mark: &mut PauseMark,
    cause: &str,
    length: &str,
    scope: Thread,
    notes: &[(Px, String, String)],
) {
    let area = mark.area;
    if area.h < Px::whole(13) {
        return;
    }
    let y = area.middle().y + Px::whole(4);
    let (left, right) = (area.x + Px::whole(12), area.right() - Px::whole(12));
    let whose = match scope {
        Thread::Worker => "worker: ",
        Thread::Renewer => "renewal thread: ",
        _ => "",
    };
    // The room for cause and length ends at the first step that was due.
    let first = notes.first().map_or(right, |note| note.0 - Px::whole(6));
    let font = Font::PAUSE;
    let all = format!("{whose}{cause}, {length}");
    let texts = [all.clone(), format!("{cause}, {length}"), length.to_owned()];
    let sign = Px::whole(16);
    let fits = |text: &String, room: Px| font.width(text) <= room;
    let own = texts.iter().find(|text| fits(text, first - left - sign));
    let own = own.or_else(|| texts.iter().find(|text| fits(text, right - left - sign)));
    let mut from = left;
    if let Some(text) = own {
        mark.sign = Some(Point::new(left + Px::whole(5), area.middle().y));
        let mut label =
            Label::fixed(text.clone(), Point::new(left + sign, y), Anchor::Start, Tone::Pause);
        label.full = (*text != all).then_some(all);
        from = label.area().right() + Px::whole(6);
        mark.labels.push(label);
    }
    for (at, kind, due) in notes {
        let x = *at + Px::whole(6);
        if x < from {
            continue;
        }
        let full = format!("its {kind} was due at {due}");
        let texts = [full.clone(), format!("{kind} due {due}"), format!("{kind} due")];
        let room = right - x;
        if let Some(text) = texts.iter().find(|text| Font::LABEL.width(text) <= room) {
            let mut label =
                Label::fixed(text.clone(), Point::new(x, y), Anchor::Start, Tone::PauseNote);
            label.full = (*text != full).then_some(full);
            from = label.area().right() + Px::whole(6);
            mark.labels.push(label);
        }
    }
}

/// Where time runs down, a block is too narrow for text, which goes beside it.
fn beside(
    context: &Context<'_>,
    client: ProcessId,
    track: ClientTrack,
    paused: &PauseSpan,
    texts: [&str; 2],
    labels: &mut LabelRequests,
) {
    let stage = context.stage;
    if stage.room == Room::Tight {
        return;
    }
    let (from, to) =
        (stage.scale.x_clamped(paused.range.from), stage.scale.x_clamped(paused.range.to));
    let rows = ((to - from).0 / 280).clamp(1, 8);
    let x = track.belief.1 + Px::whole(5);
    for (n, (text, tone)) in texts.into_iter().zip([Tone::Strong, Tone::Plain]).enumerate() {
        let places = (0..rows)
            .map(|row| from + Px::whole(14 + 15 * n as i32 + 28 * row))
            .map(|y| Place::new(Point::new(x, y), Anchor::Start))
            .collect();
        let within = context.within(track.lane);
        let short = text.strip_suffix(" pause").map(str::to_owned);
        let texts = [text.to_owned()].into_iter().chain(short).collect();
        labels.add(Urgency::Belief, client, LabelRequest::new(texts, tone, places, within));
    }
}
