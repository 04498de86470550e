//! A client's lane: a line that is dotted while the client waits and thick while it works.
//!
//! Consecutive steps that look alike merge into one *stretch* of the line. Checks of the lease,
//! deadlines and exits are marks on top of it.

use leaseline::sim::id::ProcessId;
use leaseline::sim::protocol::{BeliefEnd, ExitCause, LossSignal, Note};
use leaseline::sim::time::{Instant, TimeRange};
use leaseline::trace::history::{BeliefPart, StepStart};
use leaseline::trace::{RecordKind, describe};

use super::ProgramTrack;
use crate::view::control::Target;
use crate::view::{
    Appearance, Area, CENTER_TO_BASELINE, Canvas, Depth, Figure, Heading, Point, Priority, Px,
    Shape, Site, Span, Tone, pause, px, resource,
};

/// The length of the shortest interval that gets a label.
const MIN_LABELED_WIDTH: Px = px(24);
/// The length of the shortest wait or unnoticed loss that is drawn.
const MIN_DRAWN_WIDTH: Px = px(10);

/// What a client is doing, as far as its line shows.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Phase {
    /// Acquiring the lock.
    Waiting,
    Working,
    /// Sleeping, or blocked on a slow response.
    Idle,
}

/// Consecutive steps in the same phase.
#[derive(Clone, Copy)]
struct Stretch {
    phase: Phase,
    range: TimeRange,
}

/// Draws a client's lane, except for its faults and arrows.
pub(super) fn draw(canvas: &mut Canvas<'_>, track: &ProgramTrack) {
    let info = canvas.info;
    let ProgramTrack { client, lane, line, .. } = *track;
    let heading = canvas.heading(client, lane, line + CENTER_TO_BASELINE, Vec::new());
    let heading = Heading { appearance: Some(Appearance::for_client(client)), ..heading };
    canvas.begin_lane(client, info.name(client), line, heading, describe::heading(info, client));
    canvas.draw_baseline(line);
    pause::draw(canvas, client, track.pause);
    let stretches = draw_steps(canvas, track);
    draw_activity(canvas, track, &stretches);
    draw_events(canvas, track);
    draw_local_reads(canvas, track);
}

/// Marks the reads that a client answers itself. Labels the first of each series of fresh or
/// stale reads.
fn draw_local_reads(canvas: &mut Canvas<'_>, track: &ProgramTrack) {
    const FRESH_LABEL_DX: Px = px(60);
    const FRESH_LABEL_DY: Px = px(22);

    let Canvas { frame, history, .. } = *canvas;
    let reads = history.reads.iter().filter(|read| {
        read.sent_record.is_none() && read.client == track.client && frame.shows(read.decided_at)
    });
    // Whether the previous read was stale, or `None` before the first read.
    let mut was_stale = None;
    for read in reads {
        let at = frame.point(read.decided_at, track.line);
        resource::draw_operation(canvas, read, at);
        if was_stale == Some(read.stale) {
            continue;
        }
        was_stale = Some(read.stale);

        if read.stale {
            let site = Site::Below(Area::around(at, track.pause.end - track.line + px(2)));
            canvas.queue_label(Priority::Outcome, site, Tone::BadStrong, texts!["stale read"]);
        } else {
            let after =
                Site::Beside(Area::around(at.shifted(FRESH_LABEL_DX, FRESH_LABEL_DY), Px::ZERO));
            let tone = Tone::Holder(Appearance::for_client(track.client).hue);
            canvas.queue_label(Priority::Event, after, tone, texts!["reads from memory"]);
        }
    }
}

/// Draws the client's steps, and returns the stretches that the steps form.
fn draw_steps(canvas: &mut Canvas<'_>, track: &ProgramTrack) -> Vec<Stretch> {
    let Canvas { frame, history, .. } = *canvas;
    let client = track.client;
    let client_history = &history.clients[client.index()];
    let mut stretches = Vec::<Stretch>::new();
    let mut last_answer = None;
    for (index, step) in client_history.steps.iter().enumerate() {
        let next = client_history.steps.get(index + 1);
        let range = step_range(canvas, client, step, next);
        canvas.draw_step(client, step, range, track.line);

        // A step is slow if it takes more than a fifth of the axis.
        let is_slow = frame.distance(range.from, range.to) > frame.plot().w / 5;
        let phase = match canvas.step_kind(client, step) {
            Some("acquire" | "try_acquire") => Phase::Waiting,
            Some("wait" | "wait_until") => Phase::Idle,
            Some("read" | "write") if is_slow => Phase::Idle,
            Some("release") => continue,
            Some("check") if frame.shows(step.at) => {
                let answer = check_result(canvas, step, next);
                draw_check(canvas, track, step, answer);
                // A check that repeats the previous answer needs no label.
                if answer != last_answer {
                    label_check(canvas, track, step, answer);
                }
                last_answer = answer;
                Phase::Working
            }
            _ => Phase::Working,
        };

        match stretches.last_mut() {
            Some(last) if last.phase == phase && last.range.to == range.from => {
                last.range.to = range.to
            }
            _ => stretches.push(Stretch { phase, range }),
        }
    }
    stretches
}

/// Returns the time from the start of a step until the `next` one starts, the program ends, or the
/// client goes down.
fn step_range(
    canvas: &Canvas<'_>,
    client: ProcessId,
    step: &StepStart,
    next: Option<&StepStart>,
) -> TimeRange {
    let Canvas { frame, history, .. } = *canvas;
    let program_end = history.clients[client.index()].program_end.unwrap_or(frame.until);
    let normal_end = next.map_or(program_end, |next| next.at);
    let crashes = history.outages_of(client).map(|outage| outage.range.from);
    let end = crashes.filter(|at| *at > step.at).fold(normal_end, Instant::min);
    TimeRange::new(step.at, end)
}

/// Draws the client's line. Only the first long wait and the work after it are labeled.
fn draw_activity(canvas: &mut Canvas<'_>, track: &ProgramTrack, stretches: &[Stretch]) {
    let frame = canvas.frame;
    let stroke = Appearance::for_client(track.client).stroke();
    // The phases that have yet to get a label, in the order in which they may get it.
    let mut unlabeled = vec![Phase::Waiting, Phase::Working];
    for &Stretch { phase, range } in stretches {
        let Some(area) = canvas.reserve(range, Span::around(track.line, px(2))) else { continue };
        let class = match phase {
            Phase::Waiting if area.w < MIN_DRAWN_WIDTH => continue,
            Phase::Waiting => "m waiting",
            Phase::Working => "m working",
            Phase::Idle => "m",
        };
        let line = frame.line(range, track.line);
        canvas.add(Depth::Activity, Shape::lines([line], stroke.with(class)));

        let texts = if phase == Phase::Working && is_long_job(canvas, track, range) {
            let time = describe::short_duration(range.duration());
            texts!["working for {time}"]
        } else if unlabeled.first() == Some(&phase) && area.w >= MIN_LABELED_WIDTH {
            let mut texts = match phase {
                Phase::Waiting => texts!["waiting for the lock", "waiting"],
                _ => texts!["working"],
            };
            // A label may be only a little wider than its stretch.
            texts.retain(|text| Tone::Faint.font().width(text) <= area.w + MIN_LABELED_WIDTH);
            texts
        } else {
            continue;
        };
        unlabeled.retain(|other| *other != phase);
        canvas.queue_label(Priority::Remark, Site::Below(area.grown(px(3))), Tone::Faint, texts);
    }
}

/// Returns whether uninterrupted work takes more than a third of the axis. Its length is then
/// likely to be the point of the scenario.
fn is_long_job(canvas: &Canvas<'_>, track: &ProgramTrack, range: TimeRange) -> bool {
    let Canvas { frame, history, layout, .. } = *canvas;
    let is_interrupted = history.pauses_of(track.client).next().is_some()
        || history.outages_of(track.client).next().is_some();
    let is_whole = frame.shows(range.from) && frame.shows(range.to) && range.to < frame.until;
    let is_long = frame.span(range).length() > frame.plot().w / 3;
    layout.layers.remarks && !is_interrupted && is_whole && is_long
}

/// Returns whether a check found the lease valid, or `None` if the check never completed.
fn check_result(canvas: &Canvas<'_>, step: &StepStart, next: Option<&StepStart>) -> Option<bool> {
    let trace = &canvas.run.trace;
    let client = trace.get(step.record).process;
    // The answer is a note among the records between this step and the next.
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
) {
    const RADIUS: Px = px(8);

    let at = canvas.frame.point(step.at, track.line);
    let appearance = Appearance::for_client(track.client);
    // Top, right, bottom, left, and back to the top.
    let directions = [(0, -1), (1, 0), (0, 1), (-1, 0), (0, -1)];
    let corners = directions.map(|(dx, dy)| at.shifted(RADIUS * dx, RADIUS * dy)).into();
    let answer = answer_text(holds);
    let time = canvas.frame.time(step.at);
    let name = canvas.info.name(track.client);
    let figure = Figure::new(vec![Shape::polyline(corners, appearance.stroke().with("diamond"))])
        .title(format!("{time}: {name} checks whether it still holds the lease: {answer}"));
    canvas.add(Depth::Marks, figure.record(step.record));
    canvas.placer.block(Area::around(at, RADIUS));
}

/// Writes the answer of a check above or below its diamond.
fn label_check(
    canvas: &mut Canvas<'_>,
    track: &ProgramTrack,
    step: &StepStart,
    holds: Option<bool>,
) {
    const CLEARANCE: Px = px(5);

    // If the client has pauses, the label stays clear of their blocks.
    let has_pauses = canvas.history.pauses_of(track.client).next().is_some();
    let clearance = if has_pauses { track.pause.end - track.line } else { CLEARANCE };
    let site = Site::Around(Area::around(canvas.frame.point(step.at, track.line), clearance));

    let answer = answer_text(holds);
    let texts = texts!["still mine? {answer}", "{answer}"];
    let tone = Tone::Holder(Appearance::for_client(track.client).hue);
    canvas.queue_label(Priority::State, site, tone, texts);
}

const fn answer_text(holds: Option<bool>) -> &'static str {
    match holds {
        Some(true) => "yes",
        Some(false) => "no",
        None => "no answer",
    }
}

/// Marks the moments at which the client gives up or starts over.
fn draw_events(canvas: &mut Canvas<'_>, track: &ProgramTrack) {
    const KNOB_RISE: Px = px(18);
    const MARK_RADIUS: Px = px(5);

    let Canvas { frame, history, .. } = *canvas;
    let appearance = Appearance::for_client(track.client);
    // The knob that moves the deadline slides at the height of the deadline's flag.
    canvas.set_rail(Target::Margin(track.client), track.line - KNOB_RISE);
    let notes = &history.clients[track.client.index()].notes;
    for entry in notes.iter().filter(|entry| frame.shows(entry.at)) {
        let at = frame.point(entry.at, track.line);
        let area = Area::around(at, MARK_RADIUS);
        let (site, texts) = match entry.note {
            Note::BeliefEnded { reason: BeliefEnd::Lost(LossSignal::Deadline), .. } => {
                let flag = draw_flag(canvas, at, appearance);
                // A client that is paused at its deadline notices only when it resumes.
                let is_late =
                    history.pauses_of(track.client).any(|pause| pause.range.to == entry.at);
                let texts = if is_late { texts!["past its deadline"] } else { texts!["deadline"] };
                (Site::Beside(flag), texts)
            }
            // Only an exit that cuts the work short gets a mark. A shutdown is drawn as a fault.
            Note::Exited { reason: ExitCause::Step | ExitCause::Shutdown } => continue,
            Note::Exited { .. } if is_releasing(canvas, track, entry.at) => continue,
            Note::Exited { reason } => {
                let stop = frame.line_at(entry.at, Span::new(area.y, area.bottom()));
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

/// Draws a flag on a pole that stands at `foot`. Returns the area that labels must avoid.
fn draw_flag(canvas: &mut Canvas<'_>, foot: Point, appearance: Appearance) -> Area {
    let top = foot.shifted(Px::ZERO, px(-24));
    let tip = foot.shifted(px(11), px(-20));
    let hem = foot.shifted(Px::ZERO, px(-16));
    let class = appearance.solid().with("flag");
    canvas.add(Depth::Marks, Shape::polyline(vec![foot, top, tip, hem], class));

    let area = Area::between(top, Point::new(tip.x, foot.y - px(8)));
    canvas.placer.block(area);
    area
}

/// Returns whether a client has done its work and is releasing the lock.
fn is_releasing(canvas: &Canvas<'_>, track: &ProgramTrack, at: Instant) -> bool {
    let steps = &canvas.history.clients[track.client.index()].steps;
    let current = steps.iter().rfind(|step| step.at <= at);
    current.and_then(|step| canvas.step_kind(track.client, step)) == Some("release")
}

/// Connects the end of each lease to its holder's line, if the holder carries on without noticing.
pub(super) fn draw_unnoticed_losses(canvas: &mut Canvas<'_>, track: &ProgramTrack, lock_edge: Px) {
    let Canvas { frame, info, history, .. } = *canvas;
    let client_history = &history.clients[track.client.index()];
    let program_end = client_history.program_end.unwrap_or(frame.until);
    let appearance = Appearance::for_client(track.client);
    let name = info.name(track.client);

    let parts = client_history.beliefs.iter().flat_map(|belief| history.belief_parts(belief));
    for BeliefPart { range, is_correct } in parts {
        let is_brief = frame.distance(range.from, range.to.min(program_end)) < MIN_DRAWN_WIDTH;
        if is_correct || is_brief || !frame.shows(range.from) {
            continue;
        }

        let (from, to) = frame.line_at(range.from, Span::new(lock_edge, track.line));
        let class = appearance.stroke().with("m thin ghost");
        canvas.add(Depth::BackLines, Shape::lines([(from, to)], class));
        canvas.placer.avoid_line(from, to);

        let above_pauses = Span::new(track.lane.start, track.pause.start);
        let (top, bottom) = frame.line_at(range.from, above_pauses);
        let site = Site::Beside(Area::between(top, bottom));
        let texts = texts!["{name} has no idea", "unaware"];
        canvas.queue_label(Priority::Event, site, Tone::Holder(appearance.hue), texts);
    }
}
