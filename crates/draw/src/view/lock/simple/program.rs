//! A client's lane: a line that is dotted while the client waits and thick while it works.

use leaseline::sim::protocol::{BeliefEnd, ExitCause, LossSignal, Note};
use leaseline::sim::time::{Instant, TimeRange};
use leaseline::trace::history::StepStart;
use leaseline::trace::{RecordKind, describe};

use super::ProgramTrack;
use crate::view::control::Target;
use crate::view::{
    Appearance, Area, Canvas, Depth, Figure, Heading, Priority, Px, Shape, Site, Tone, pause, px,
    resource,
};

/// The length of the shortest interval that gets a label.
const MIN_LABELED_WIDTH: Px = px(24);

#[derive(Clone, Copy, PartialEq, Eq)]
enum Phase {
    Waiting,
    Working,
    /// Sleeping, or blocked on a slow response.
    Idle,
}

pub(super) fn draw(canvas: &mut Canvas<'_>, track: &ProgramTrack) {
    let info = canvas.info;
    let ProgramTrack { client, lane, line, .. } = *track;
    let heading = canvas.heading(client, lane, line + px(4), Vec::new());
    let heading = Heading { appearance: Some(Appearance::for_client(client)), ..heading };
    canvas.begin_lane(client, info.name(client), line, heading, describe::heading(info, client));
    canvas.draw_baseline(line);
    pause::draw(canvas, client, track.pause);
    let phases = draw_steps(canvas, track);
    draw_activity(canvas, track, &phases);
    draw_events(canvas, track);
    draw_local_reads(canvas, track);
}

/// Marks the reads that a client answers itself. Labels the first one, and the first stale one.
fn draw_local_reads(canvas: &mut Canvas<'_>, track: &ProgramTrack) {
    let Canvas { frame, history, .. } = *canvas;
    let reads = history.reads.iter().filter(|read| {
        read.sent_record.is_none() && read.client == track.client && frame.shows(read.decided_at)
    });
    let mut was_stale = None;
    for read in reads {
        let at = frame.point(read.decided_at, track.line);
        resource::draw_operation(canvas, read, at);
        if was_stale.replace(read.stale) == Some(read.stale) {
            continue;
        }
        let below = Site::Vacancy(Area::around(at, track.pause.1 - track.line + px(2)));
        if read.stale {
            canvas.queue_label(Priority::Outcome, below, Tone::BadStrong, texts!["stale read"]);
        } else {
            let after = Site::Beside(Area::around(at.shifted(px(60), px(22)), Px::ZERO));
            let tone = Tone::Holder(Appearance::for_client(track.client).hue);
            canvas.queue_label(Priority::Event, after, tone, texts!["reads from memory"]);
        }
    }
}

/// Draws the client's steps, and returns the phases that the steps form.
fn draw_steps(canvas: &mut Canvas<'_>, track: &ProgramTrack) -> Vec<(Phase, TimeRange)> {
    let Canvas { frame, info, history, .. } = *canvas;
    let client = track.client;
    let client_history = &history.clients[track.client.index()];
    let mut phases = Vec::<(Phase, TimeRange)>::new();
    let mut last_answer = None;
    let slow_response_width = Px(frame.plot().w.0 / 5);
    for (index, step) in client_history.steps.iter().enumerate() {
        let next = client_history.steps.get(index + 1);
        let end = next.map(|next| next.at).or(client_history.program_end).unwrap_or(frame.until);
        let crashes = history.outages_of(client).map(|outage| outage.range.from);
        let range =
            TimeRange::new(step.at, crashes.filter(|at| *at > step.at).fold(end, Instant::min));
        canvas.draw_step(client, step, range, track.line);
        let phase = match info.steps[client.index()].get(step.step.index()).map(|step| step.kind) {
            Some("acquire" | "try_acquire") => Phase::Waiting,
            Some("wait" | "wait_until") => Phase::Idle,
            Some("read" | "write")
                if frame.along(range.to) - frame.along(range.from) > slow_response_width =>
            {
                Phase::Idle
            }
            Some("release") => continue,
            Some("check") if frame.shows(step.at) => {
                let answer = check_result(canvas, step, next);
                draw_check(canvas, track, step, answer, answer != last_answer);
                last_answer = answer;
                Phase::Working
            }
            _ => Phase::Working,
        };
        match phases.last_mut() {
            Some((last, span)) if *last == phase && span.to == range.from => span.to = range.to,
            _ => phases.push((phase, range)),
        }
    }
    phases
}

/// Draws the client's line. Only the first long wait and the work after it are labeled.
fn draw_activity(canvas: &mut Canvas<'_>, track: &ProgramTrack, phases: &[(Phase, TimeRange)]) {
    let frame = canvas.frame;
    let stroke = Appearance::for_client(track.client).stroke();
    let mut captions = vec![
        (Phase::Working, texts!["working"]),
        (Phase::Waiting, texts!["waiting for the lock", "waiting"]),
    ];
    for &(phase, range) in phases {
        let Some(area) = canvas.reserve(range, (track.line - px(2), track.line + px(2))) else {
            continue;
        };
        let class = match phase {
            Phase::Waiting if area.w < px(10) => continue,
            Phase::Waiting => "m waiting",
            Phase::Working => "m working",
            Phase::Idle => "m",
        };
        canvas.add(
            Depth::Activity,
            Shape::lines([frame.line(range, track.line)], stroke.with(class)),
        );
        if phase == Phase::Working && is_long_job(canvas, track, range) {
            captions.retain(|(next, _)| *next != Phase::Working);
            let time = describe::short_duration(range.duration());
            let site = Site::Vacancy(area.grown(px(3)));
            canvas.queue_label(Priority::Remark, site, Tone::Faint, texts!["working for {time}"]);
        } else if let Some((_, mut texts)) =
            captions.pop_if(|(next, _)| *next == phase && area.w >= MIN_LABELED_WIDTH)
        {
            texts.retain(|text| Tone::Faint.font().width(text) <= area.w + MIN_LABELED_WIDTH);
            canvas.queue_label(
                Priority::Remark,
                Site::Vacancy(area.grown(px(3))),
                Tone::Faint,
                texts,
            );
        }
    }
}

/// Returns whether uninterrupted work takes so much of the axis that its length is the story.
fn is_long_job(canvas: &Canvas<'_>, track: &ProgramTrack, range: TimeRange) -> bool {
    let Canvas { frame, history, layout, .. } = *canvas;
    let is_interrupted = history.pauses_of(track.client).next().is_some()
        || history.outages_of(track.client).next().is_some();
    let is_whole = frame.shows(range.from) && frame.shows(range.to) && range.to < frame.until;
    let (from, to) = frame.span(range);
    layout.layers.remarks && !is_interrupted && is_whole && to - from > Px(frame.plot().w.0 / 3)
}

/// Returns whether a check found the lease valid, or `None` if the check never completed.
fn check_result(canvas: &Canvas<'_>, step: &StepStart, next: Option<&StepStart>) -> Option<bool> {
    let trace = &canvas.run.trace;
    let client = trace.get(step.record).process;
    let end = next.map_or(trace.records.len(), |next| next.record.index());
    trace.records[step.record.index()..end].iter().find_map(|record| match record.kind {
        RecordKind::Note { note: Note::Checked { holds, .. }, .. } if record.process == client => {
            Some(holds)
        }
        _ => None,
    })
}

/// Draws a check as a diamond.
fn draw_check(
    canvas: &mut Canvas<'_>,
    track: &ProgramTrack,
    step: &StepStart,
    holds: Option<bool>,
    is_labeled: bool,
) {
    let at = canvas.frame.point(step.at, track.line);
    let appearance = Appearance::for_client(track.client);
    let corners = [(0, -8), (8, 0), (0, 8), (-8, 0), (0, -8)];
    let corners = corners.map(|(dx, dy)| at.shifted(px(dx), px(dy))).into();
    let answer = holds.map_or("no answer", |holds| if holds { "yes" } else { "no" });
    let time = canvas.frame.time(step.at);
    let name = canvas.info.name(track.client);
    let figure = Figure::new(vec![Shape::polyline(corners, appearance.stroke().with("diamond"))])
        .title(format!("{time}: {name} checks whether it still holds the lease: {answer}"));
    canvas.add(Depth::Marks, figure.record(step.record));
    canvas.placer.block(Area::around(at, px(8)));
    if is_labeled {
        let is_paused = canvas.history.pauses_of(track.client).next().is_some();
        let clearance = if is_paused { track.pause.1 - track.line } else { px(5) };
        let site = Site::Around(Area::around(at, clearance));
        let texts = texts!["still mine? {answer}", "{answer}"];
        canvas.queue_label(Priority::State, site, Tone::Holder(appearance.hue), texts);
    }
}

/// Marks the moments at which the client gives up or starts over.
fn draw_events(canvas: &mut Canvas<'_>, track: &ProgramTrack) {
    let Canvas { frame, history, .. } = *canvas;
    let appearance = Appearance::for_client(track.client);
    canvas.set_rail(Target::Margin(track.client), track.line - px(18));
    let notes = &history.clients[track.client.index()].notes;
    for entry in notes.iter().filter(|entry| frame.shows(entry.at)) {
        let at = frame.point(entry.at, track.line);
        let area = Area::around(at, px(5));
        let (site, texts) = match entry.note {
            Note::BeliefEnded { reason: BeliefEnd::Lost(LossSignal::Deadline), .. } => {
                let corners = [(0, 0), (0, -24), (11, -20), (0, -16)];
                let corners = corners.map(|(dx, dy)| at.shifted(px(dx), px(dy))).into();
                canvas.add(Depth::Marks, Shape::polyline(corners, appearance.solid().with("flag")));
                let flag = Area::between(at.shifted(Px::ZERO, px(-24)), at.shifted(px(11), px(-8)));
                canvas.placer.block(flag);
                let is_late =
                    history.pauses_of(track.client).any(|pause| pause.range.to == entry.at);
                (
                    Site::Beside(flag),
                    if is_late { texts!["past its deadline"] } else { texts!["deadline"] },
                )
            }
            Note::Exited { reason: ExitCause::Step | ExitCause::Shutdown } => continue,
            Note::Exited { .. } if is_releasing(canvas, track, entry.at) => continue,
            Note::Exited { reason } => {
                let stop = frame.line_at(entry.at, (area.y, area.bottom()));
                canvas.add(Depth::Activity, Shape::lines([stop], appearance.stroke().with("m op")));
                let texts = match reason {
                    ExitCause::NotGranted => texts!["no lock, so it quits", "quits"],
                    ExitCause::NoWork => texts!["nothing left to do", "quits"],
                    _ => texts!["quits"],
                };
                (Site::Beside(area), texts)
            }
            Note::ProgramRestarted => (Site::Around(area), texts!["starts over"]),
            _ => continue,
        };
        canvas.queue_label(Priority::Event, site, Tone::Holder(appearance.hue), texts);
    }
}

/// Returns whether a client has done its work and is releasing the lock.
fn is_releasing(canvas: &Canvas<'_>, track: &ProgramTrack, at: Instant) -> bool {
    let client = track.client.index();
    let step = canvas.history.clients[client].steps.iter().rfind(|step| step.at <= at);
    let info = step.and_then(|step| canvas.info.steps[client].get(step.step.index()));
    info.is_some_and(|info| info.kind == "release")
}

/// Connects the end of each lease to its holder's line, if the holder carries on without noticing.
pub(super) fn draw_unnoticed_losses(canvas: &mut Canvas<'_>, track: &ProgramTrack, lock_edge: Px) {
    let Canvas { frame, info, history, .. } = *canvas;
    let client_history = &history.clients[track.client.index()];
    let appearance = Appearance::for_client(track.client);
    for (range, is_correct) in
        client_history.beliefs.iter().flat_map(|belief| history.belief_parts(belief))
    {
        let end = range.to.min(client_history.program_end.unwrap_or(frame.until));
        if is_correct
            || !frame.shows(range.from)
            || frame.along(end) - frame.along(range.from) < px(10)
        {
            continue;
        }
        let (from, to) = frame.line_at(range.from, (lock_edge, track.line));
        canvas.add(
            Depth::BackLines,
            Shape::lines([(from, to)], appearance.stroke().with("m thin ghost")),
        );
        canvas.placer.avoid_line(from, to);
        let (top, bottom) = frame.line_at(range.from, (track.lane.0, track.pause.0));
        let site = Site::Beside(Area::between(top, bottom));
        let name = info.name(track.client);
        canvas.queue_label(
            Priority::Event,
            site,
            Tone::Holder(appearance.hue),
            texts!["{name} has no idea", "unaware"],
        );
    }
}
