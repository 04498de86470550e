//! A client's lane: a line that is dotted while the client waits and thick while it works.
//!
//! Consecutive steps that look alike merge into one *stretch* of the line. Checks of the lease,
//! deadlines and exits are marks on top of it.

use leaseline_engine::model::client::{OpKind, TimedRound};
use leaseline_engine::sim::id::{ProcessId, RecordId};
use leaseline_engine::sim::protocol::{
    BeliefEnd, CountedFrom, ExitCause, GrantEnd, LossSignal, Note, RequestKind, RoundSkip,
};
use leaseline_engine::sim::sort::SortCompact as _;
use leaseline_engine::sim::time::{Instant, TimeRange};
use leaseline_engine::trace::history::{BeliefPart, ClientNote, StepStart};
use leaseline_engine::trace::{RecordKind, describe};

use super::{ProgramTrack, draw_measure};
use crate::view::canvas::heading::Heading;
use crate::view::canvas::{Canvas, Priority, Remark};
use crate::view::geometry::labels::{Anchor, CENTER_TO_BASELINE, LabelRequest, Placement, Tone};
use crate::view::geometry::mark::{Mark, MarkKind, Moment, Outline};
use crate::view::geometry::px::{Area, Point, Px, Span, px};
use crate::view::geometry::shape::{Appearance, Depth, Figure, Shape};
use crate::view::geometry::site::Site;
use crate::view::geometry::size;
use crate::view::interaction::control::Target;
use crate::view::lanes::resource::Signs;
use crate::view::lanes::{pause, resource};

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

/// The answer to a check of the lease.
#[derive(Clone, Copy, PartialEq)]
struct Answer {
    holds: bool,
    source: Source,
}

/// What a check consults.
#[derive(Clone, Copy, PartialEq)]
enum Source {
    Service,
    Clock,
    /// A flag or a hold count.
    Memory,
}

/// Draws a client's lane, except for its faults and arrows.
pub(super) fn draw(canvas: &mut Canvas<'_>, track: &ProgramTrack) {
    let info = canvas.info;
    let ProgramTrack { client, lane, line, .. } = *track;
    let heading = canvas.heading(client, lane, line + CENTER_TO_BASELINE);
    let heading = Heading { appearance: Some(Appearance::for_client(client)), ..heading };
    canvas.begin_lane(client, info.name(client), line, heading, describe::heading(info, client));
    canvas.draw_baseline(line);
    pause::draw(canvas, client, track.pause);
    let stretches = draw_steps(canvas, track);
    draw_activity(canvas, track, &stretches);
    draw_ticks(canvas, track);
    draw_events(canvas, track);
    draw_local_reads(canvas, track);
}

/// Draws a notch above the line at each tick of a cron job. It is hollow if the client skipped the
/// round, and joined to the start of a round that came late.
fn draw_ticks(canvas: &mut Canvas<'_>, track: &ProgramTrack) {
    let Canvas { run, frame, history, .. } = *canvas;
    let own = &history.clients[track.client.index()];
    let appearance = Appearance::for_client(track.client);
    for (index, op) in run.plan.clients[track.client.index()].program.iter().enumerate() {
        let OpKind::AwaitRound(TimedRound { tick: Some(tick), end, .. }) = op.kind else {
            continue;
        };
        if !frame.shows(tick.at) {
            continue;
        }
        let is_denial = |entry: &ClientNote| match entry.note {
            Note::RoundSkipped { round, cause: RoundSkip::Denied, .. } => round == tick.round,
            _ => false,
        };
        let start = own.steps.iter().find(|it| (index..end.into()).contains(&it.step.index()));
        let has_run = start.is_some() && !own.notes.iter().any(is_denial);

        // The notch of a tick within a pause sits on the pause's block.
        let is_paused = history.pauses_of(track.client).any(|it| it.range.contains(tick.at));
        let tip =
            frame.point(tick.at, if is_paused { track.pause.start } else { track.line - px(3) });
        let top = tip.y - px(7);
        let corners =
            vec![tip, Point::new(tip.x - px(4), top), Point::new(tip.x + px(4), top), tip];
        let class = if has_run { appearance.solid() } else { appearance.stroke().with("m") };
        let mut shapes = vec![Shape::polyline(corners, class)];
        let delay = TimeRange::new(tick.at, start.map_or(tick.at, |it| it.at.max(tick.at)));
        if frame.distance(delay.from, delay.to) >= size::MIN_SLANT && frame.shows(delay.to) {
            let path = vec![
                Point::new(tip.x, top),
                frame.point(delay.to, top),
                frame.point(delay.to, track.line),
            ];
            shapes.push(Shape::polyline(path, appearance.stroke().with("m")));
            canvas.reserve(delay, Span::around(top, px(2)));
        }
        let area = Area::around(Point::new(tip.x, top + px(4)), px(4));
        canvas.placer.block(area);
        // One label explains them all. The first tick has no room, beside the client's start.
        if track.client == ProcessId(0) && tick.round == 2 {
            canvas.queue_label(
                Priority::Event,
                Site::Beside(area),
                Tone::Plain,
                texts!["cron tick", "tick"],
            );
        }

        let name = canvas.info.name(track.client);
        let fate = if has_run { "" } else { ", which it skips" };
        let title =
            format!("{}: {name}’s tick for round {}{fate}", frame.time(tick.at), tick.round);
        canvas.add(Depth::Marks, Figure::new(shapes).test_id("tick").title(title));
    }
}

/// Marks the reads that a client answers itself. Labels the first of each series of fresh or
/// stale reads.
fn draw_local_reads(canvas: &mut Canvas<'_>, track: &ProgramTrack) {
    let Canvas { frame, history, .. } = *canvas;
    let reads = history.reads.iter().filter(|read| {
        read.sent_record.is_none() && read.client == track.client && frame.shows(read.decided_at)
    });
    let mut signs = Signs::default();
    for read in reads {
        signs.draw(canvas, read, frame.point(read.decided_at, track.line));
    }

    // Whether the previous read was stale, or `None` before the first read.
    let mut was_stale = None;
    for sign in signs.finish(canvas) {
        let is_stale = sign.op.stale;
        let usual = if is_stale { Priority::Outcome } else { Priority::Fault };
        let priority = resource::label_priority(canvas, sign.op, usual);
        if was_stale.replace(is_stale) == Some(is_stale) && priority == usual {
            continue;
        }
        // The labels of checks are above the line.
        let site = Site::Below(Area::around(sign.at, size::SIGN));
        if is_stale {
            canvas.label_mark(sign.mark, priority, site, Tone::BadStrong, texts!["stale read"]);
        } else {
            let tone = Tone::Holder(Appearance::for_client(track.client).hue);
            canvas.label_mark(sign.mark, priority, site, tone, texts!["reads from memory"]);
        }
    }
}

/// Draws the client's steps, and returns the stretches that the steps form.
fn draw_steps(canvas: &mut Canvas<'_>, track: &ProgramTrack) -> Vec<Stretch> {
    let Canvas { frame, history, .. } = *canvas;
    let client = track.client;
    let client_history = &history.clients[client.index()];
    let mut stretches = Vec::<Stretch>::new();
    let main_check = check_before_main_operation(canvas, client);
    let mut last_answer = None;
    let mut last_drawn_at = None;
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
                // A check that repeats the previous answer needs no label, and in a crowd no diamond.
                let is_news = answer != last_answer || main_check == Some(step.record);
                let has_room =
                    last_drawn_at.is_none_or(|at| frame.distance(at, step.at) > size::SIGN * 3);
                if is_news || has_room {
                    let mark = draw_check(canvas, track, step, answer);
                    last_drawn_at = Some(step.at);
                    if is_news {
                        label_check(canvas, track, mark, answer);
                    }
                }
                if main_check == Some(step.record)
                    && answer.is_some_and(|it| it.source == Source::Clock)
                {
                    draw_checked_margin(canvas, client, step.at);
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

/// Returns the record of the client's last check before the operation that the headline is about.
fn check_before_main_operation(canvas: &Canvas<'_>, client: ProcessId) -> Option<RecordId> {
    let history = canvas.history;
    let main = canvas.run.report.focus.main?;
    let mut operations = history.writes.iter().chain(&history.reads);
    let op = operations.find(|op| op.record == main && op.client == client)?;
    let start = op.sent_record.unwrap_or(op.record);
    let mut steps = history.clients[client.index()].steps.iter();
    let check =
        steps.rfind(|step| step.record < start && canvas.step_kind(client, step) == Some("check"));
    Some(check?.record)
}

/// Returns the time from the start of a step until the `next` one starts, the program ends, or the
/// client goes down or skips its round.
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
    let mut notes = history.clients[client.index()].notes.iter();
    let skip =
        notes.find(|it| it.record > step.record && matches!(it.note, Note::RoundSkipped { .. }));
    let end = crashes
        .filter(|at| *at > step.at)
        .chain(skip.map(|it| it.at))
        .fold(normal_end, Instant::min);
    TimeRange::new(step.at, end)
}

/// Draws the client's line. Only the first long wait and the work after it are labeled.
fn draw_activity(canvas: &mut Canvas<'_>, track: &ProgramTrack, stretches: &[Stretch]) {
    let frame = canvas.frame;
    let stroke = Appearance::for_client(track.client).stroke();
    // The phases that have yet to get a label, in the order in which they may get it.
    let mut unlabeled = vec![Phase::Waiting, Phase::Working];
    for &Stretch { phase, range } in stretches {
        // The outline of a label's letters would cut into a line that is any closer.
        let Some(area) = canvas.reserve(range, Span::around(track.line, px(4))) else { continue };
        let class = match phase {
            Phase::Waiting if area.w < size::GAP_XL => continue,
            Phase::Waiting => "m waiting",
            Phase::Working => "m working",
            Phase::Idle => "m",
        };
        let line = frame.line(range, track.line);
        canvas.add(Depth::Activity, Shape::lines([line], stroke.with(class)));

        let texts = if phase == Phase::Working && is_long_job(canvas, track, range) {
            let time = describe::short_duration(range.duration());
            texts!["working for {time}"]
        } else if unlabeled.first() == Some(&phase) && area.w >= size::MIN_LABELED {
            let mut texts = match phase {
                Phase::Waiting => texts!["waiting for the lock", "waiting"],
                _ => texts!["working"],
            };
            // A label may be only a little wider than its stretch.
            texts.retain(|text| Tone::Faint.font().width(text) <= area.w + size::MIN_LABELED);
            texts
        } else {
            continue;
        };
        unlabeled.retain(|other| *other != phase);
        let site = Site::Below(area.grown(px(1)));
        let request = canvas.label_request(Priority::Remark, site, Tone::Faint, texts);
        let remark = if phase == Phase::Waiting { Remark::Waiting } else { Remark::Working };
        canvas.queue_remark(remark, request, Vec::new());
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
    // Among the marks of local reads, the label would seem to describe one of them.
    let has_marks =
        history.reads.iter().any(|read| read.client == track.client && read.sent_record.is_none());
    layout.layers.remarks && !is_interrupted && !has_marks && is_whole && is_long
}

/// Returns the answer to a check, or `None` if the check never completed.
fn check_result(canvas: &Canvas<'_>, step: &StepStart, next: Option<&StepStart>) -> Option<Answer> {
    let trace = &canvas.run.trace;
    let client = trace.get(step.record).process;
    // The answer is a note among the records between this step and the next.
    let end = next.map_or(trace.records.len(), |next| next.record.index());
    trace.records[step.record.index()..end].iter().find_map(|record| match record.kind {
        RecordKind::Note { note: Note::Checked { holds, at_service }, .. }
            if record.process == client =>
        {
            let source = if at_service {
                Source::Service
            } else if canvas.info.checks_clock(client) {
                Source::Clock
            } else {
                Source::Memory
            };
            Some(Answer { holds, source })
        }
        _ => None,
    })
}

/// Draws a check as a diamond.
fn draw_check(
    canvas: &mut Canvas<'_>,
    track: &ProgramTrack,
    step: &StepStart,
    answer: Option<Answer>,
) -> Mark {
    let moment = Moment::new(step.at, step.record);
    let at = canvas.place_symbol(canvas.frame.point(step.at, track.line), size::SIGN, moment);
    let appearance = Appearance::for_client(track.client);
    let answer = answer_texts(answer).swap_remove(0);
    let time = canvas.frame.time(step.at);
    let name = canvas.info.name(track.client);
    let figure = Figure::new(vec![Shape::diamond(at, appearance.stroke())])
        .title(format!("{time}: {name} checks whether it still holds the lease: {answer}"));
    canvas.add(Depth::Marks, figure.record(step.record));
    canvas.add_mark(MarkKind::Check, Outline::Disc { center: at, radius: size::SIGN })
}

/// Measures the safety margin at the end of the lease that a client has checked by its clock.
fn draw_checked_margin(canvas: &mut Canvas<'_>, client: ProcessId, checked_at: Instant) {
    let Canvas { run, frame, history, layout, .. } = *canvas;
    let Some(bar) = canvas.lease_bar.filter(|_| layout.layers.remarks) else { return };
    let Some(grant) = history.holder_at(checked_at).filter(|it| it.client == client) else {
        return;
    };
    let Some(end) = grant.ended.filter(|end| end.cause == GrantEnd::Expiry) else { return };

    let margin = run.plan.clients[client.index()].lease.deadline.safety_margin;
    let range = TimeRange::new(end.at - margin, end.at);
    // Without a pause, the client reaches its deadline, and the margin is measured from there.
    let is_paused = history.pauses_of(client).next().is_some();
    if is_paused && frame.shows(range.from) && frame.shows(range.to) {
        let length = describe::short_duration(margin);
        let y = bar.start - size::LABEL_ROW;
        if !draw_measure(canvas, frame.span(range), y, &format!("{length} margin")) {
            draw_measure(canvas, frame.span(range), y, &length);
        }
    }
}

/// Writes the answer of a check above or below its diamond.
fn label_check(canvas: &mut Canvas<'_>, track: &ProgramTrack, mark: Mark, answer: Option<Answer>) {
    // If the client has pauses, the label stays clear of their blocks.
    let has_pauses = canvas.history.pauses_of(track.client).next().is_some();
    let clearance = if has_pauses { track.pause.end - track.line } else { size::DOT };
    let site = Site::Around(Area::around(mark.outline.bounds().middle(), clearance));

    let mut texts: Vec<_> =
        answer_texts(answer).iter().map(|text| format!("still mine? {text}")).collect();
    // On a short axis, the source of the answer would crowd out labels that matter more.
    if canvas.frame.plot().w < px(450) {
        texts.drain(..texts.len() - 1);
    }
    let tone = Tone::Holder(Appearance::for_client(track.client).hue);
    canvas.label_mark(mark, Priority::Fault, site, tone, texts);
}

/// Returns an answer with its source, and then without.
fn answer_texts(answer: Option<Answer>) -> Vec<String> {
    let Some(Answer { holds, source }) = answer else { return texts!["no answer"] };
    let word = if holds { "yes" } else { "no" };
    let source = match source {
        Source::Service => "the service",
        Source::Clock => "its clock",
        Source::Memory => "its memory",
    };
    texts!["{word}, says {source}", "{word}"]
}

/// Marks the moments at which the client gives up, carries on regardless or starts over.
fn draw_events(canvas: &mut Canvas<'_>, track: &ProgramTrack) {
    let Canvas { frame, history, .. } = *canvas;
    let appearance = Appearance::for_client(track.client);
    // The knob that moves the deadline slides at the height of the deadline's flag.
    canvas.set_rail(Target::Margin(track.client), track.line - px(18));

    let notes = history.clients[track.client.index()].notes.iter();
    let mut events: Vec<_> = notes
        .filter_map(|entry| Event::from_note(canvas, track, entry))
        .chain(Event::futile_release(canvas, track))
        .chain(Event::late_countdown(canvas, track))
        .filter(|event| frame.shows(event.at))
        .collect();
    events.sort_compact_by_key(|event| event.at);
    let mut last_texts = Vec::new();
    // Events that coincide share one mark, and one label that names the first and the last.
    for group in events.chunk_by(|a, b| frame.distance(a.at, b.at) < size::MIN_SLANT) {
        let first = &group[0];
        let last = &group[group.len() - 1];
        let at = frame.point(first.at, track.line);
        let mut area = Area::around(at, size::DOT);
        let offset = group.iter().find_map(|event| DeadlineOffset::new(canvas, track, event));
        let unmeasured = offset.filter(|offset| !offset.draw(canvas, track));
        // A measured margin starts at the deadline, so a flag would only crowd it.
        let is_measured = offset.is_some() && unmeasured.is_none();
        let has_deadline = group.iter().any(Event::is_deadline);
        if has_deadline && !is_measured {
            area = draw_flag(canvas, at, track);
        } else {
            let tick = frame.line_at(first.at, Span::around(track.line, size::DOT));
            canvas.add(Depth::Activity, Shape::lines([tick], appearance.stroke().with("m op")));
        }

        let outcome = last.texts[last.texts.len() - 1];
        let quits = last.kind == EventKind::Quits;
        let is_implied = first.kind == EventKind::GivesUp && quits;
        let mut texts: Vec<_> = if first.texts == last.texts || is_implied {
            first.texts.iter().map(|&text| text.to_owned()).collect()
        } else if has_deadline && group.iter().any(|event| event.kind == EventKind::CarriesOn) {
            texts!["reaches its deadline, but carries on", "carries on"]
        } else if last.is_deadline() {
            last.texts.iter().map(|&text| text.to_owned()).collect()
        } else if first.kind == EventKind::Deadline && quits {
            texts!["quits at its own deadline", "deadline, quits", "quits"]
        } else {
            let both = first.texts.iter().map(|cause| format!("{cause}, {outcome}"));
            both.chain([outcome.to_owned()]).collect()
        };
        if let Some(offset) = unmeasured
            && (last.is_deadline() || quits)
        {
            let verb = if quits { "quits at " } else { "" };
            let distance = offset.text();
            texts.splice(..0, texts!["{verb}its deadline, {distance}", "deadline, {distance}"]);
        }
        if is_measured && first.texts == last.texts {
            // The margin's own label explains the mark.
            texts.clear();
        } else if is_measured {
            // A longer label would reach the other end of the margin, and seem to describe that.
            texts = texts!["{outcome}"];
        }
        let priority = if texts == last_texts { Priority::Repetition } else { Priority::Fault };
        last_texts.clone_from(&texts);
        let mark = canvas.add_mark(MarkKind::Event, Outline::Box(area));
        // Before its mark, a label would seem to describe earlier work.
        let mut placements = Site::Beside(area).placements();
        placements.sort_compact_by_key(|placement| placement.anchor != Anchor::Start);
        if !last.is_deadline() && !quits && last.kind != EventKind::GivesUp {
            placements.retain(|placement| placement.anchor == Anchor::Start);
        }
        // Level with the flag's cloth, the label would touch the lock's bar.
        if has_deadline {
            // A client that has quit leaves room on its own line.
            let on_line = quits.then(|| Placement::near(at, 15, 4, Anchor::Start));
            let above = [-14, -7].map(|dy| Placement::near(at, 15, dy, Anchor::Start));
            let below = Placement::near(at, 9, 16, Anchor::Start);
            let near_pole = above.into_iter().chain(on_line).chain([below]);
            placements.splice(..0, near_pole);
        }
        if last.kind == EventKind::LateCountdown {
            // The space above the line belongs to the arrow of the grant.
            placements.insert(0, Placement::near(at, 4, 16, Anchor::Start));
        }
        let is_futile_release = last.kind == EventKind::FutileRelease;
        if is_futile_release {
            draw_work_after_release(canvas, track, first.at);
            placements.push(Placement::near(at, 0, 18, Anchor::Middle));
        }
        let within = frame.label_bounds(track.lane);
        // Working on after a release is the mistake itself.
        let tone = if is_futile_release { Tone::Bad } else { Tone::Holder(appearance.hue) };
        let request = LabelRequest {
            max_crossings: priority.strict_crossing_limit(),
            ..LabelRequest::new(texts, tone, placements, within)
        };
        canvas.queue(priority, request, Some(mark));
    }
}

/// Colors the line of a client that goes on working after it has tried to release its lease.
fn draw_work_after_release(canvas: &mut Canvas<'_>, track: &ProgramTrack, released_at: Instant) {
    let Canvas { frame, history, .. } = *canvas;
    let Some(belief) = history.belief_at(track.client, released_at) else { return };
    let range = TimeRange::new(released_at, belief.range.to.min(frame.until));
    canvas.add(Depth::Activity, Shape::lines([frame.line(range, track.line)], "m op loud bad"));
}

/// The visible distance between a client's deadline and the end of its lease.
#[derive(Clone, Copy)]
struct DeadlineOffset {
    deadline: Instant,
    lease_end: Instant,
}

impl DeadlineOffset {
    fn new(canvas: &Canvas<'_>, track: &ProgramTrack, event: &Event) -> Option<Self> {
        let Canvas { frame, history, layout, .. } = *canvas;
        // A pause would explain the distance better than the deadline does.
        if !event.is_deadline() || history.pauses_of(track.client).next().is_some() {
            return None;
        }
        let mut grants = history.grants.iter();
        let grant = grants.rfind(|grant| grant.client == track.client && grant.at <= event.at)?;
        let lease_end = grant.ended.filter(|end| end.cause == GrantEnd::Expiry)?.at;
        let is_renewed = grant.renewals.last().is_some_and(|renewal| renewal.at > event.at);
        let distance = frame.distance(event.at.min(lease_end), event.at.max(lease_end));
        // A lesson has its own control for the safety margin.
        let is_wanted = lease_end < event.at || layout.layers.remarks;
        (is_wanted && !is_renewed && distance >= size::MIN_LABELED && frame.shows(lease_end))
            .then_some(Self { deadline: event.at, lease_end })
    }

    fn is_late(self) -> bool {
        self.lease_end < self.deadline
    }

    fn range(self) -> TimeRange {
        TimeRange::new(self.deadline.min(self.lease_end), self.deadline.max(self.lease_end))
    }

    fn text(self) -> String {
        let time = describe::short_duration(self.range().duration());
        if self.is_late() { format!("{time} too late") } else { format!("{time} margin") }
    }

    /// Shades the time for which a deadline is late, or measures the margin that it leaves. Returns
    /// whether the drawing now states the distance.
    fn draw(self, canvas: &mut Canvas<'_>, track: &ProgramTrack) -> bool {
        let frame = canvas.frame;
        if !self.is_late() {
            // A client that has quit leaves room on its own line.
            let rows = [track.line, track.line - size::LABEL_ROW];
            let x_span = frame.span(self.range());
            let text = self.text();
            // A text that hides most of its line would not show where the margin starts.
            let has_room = Tone::Plain.font().width(&text) + size::WORD <= x_span.length();
            return has_room
                && rows.into_iter().any(|row| draw_measure(canvas, x_span, row, &text));
        }
        if let Some(area) = frame.area(self.range(), Span::new(track.lane.start, track.line)) {
            canvas.register_shading(area, "");
            canvas.add(Depth::Backdrop, Shape::rect(area, "band harmful"));
        }
        false
    }
}

/// Returns the alternative labels of a client that works on although it considers its lease lost.
const fn carrying_on_texts(is_gone: bool, has_just_resumed: bool) -> &'static [&'static str] {
    match (is_gone, has_just_resumed) {
        (false, _) => &["doubts its lease, but carries on", "carries on"],
        // The pause's handle hides the mark, so the label says where it is.
        (true, true) => {
            &["wakes, sees its lease is gone, but carries on", "wakes and carries on", "carries on"]
        }
        (true, false) => &["learns its lease is gone, but carries on", "carries on"],
    }
}

/// Something that a client learns or decides.
struct Event {
    at: Instant,
    kind: EventKind,
    /// The alternative labels, of which there is at least one.
    texts: Vec<&'static str>,
}

/// The kinds of event that differ in their mark, or in how their labels are joined and placed.
#[derive(Clone, Copy, PartialEq, Eq)]
enum EventKind {
    /// The client reaches its own deadline.
    Deadline,
    /// The client wakes up after its own deadline.
    MissedDeadline,
    CarriesOn,
    GivesUp,
    Quits,
    FutileRelease,
    LateCountdown,
    Other,
}

impl Event {
    const fn is_deadline(&self) -> bool {
        matches!(self.kind, EventKind::Deadline | EventKind::MissedDeadline)
    }

    fn from_note(canvas: &Canvas<'_>, track: &ProgramTrack, entry: &ClientNote) -> Option<Self> {
        let Canvas { frame, history, .. } = *canvas;
        let at = entry.at;
        let is_deadline = matches!(
            entry.note,
            Note::BeliefEnded { reason: BeliefEnd::Lost(LossSignal::Deadline), .. }
        );
        let writes = || history.writes.iter().filter(|write| write.client == track.client);
        let has_just_written = || {
            writes()
                .any(|it| it.sent_at <= at && frame.distance(it.sent_at, at) < size::MIN_LABELED)
        };
        let carries_on = |grant| {
            let is_later = |time| frame.distance(at, time) > size::MIN_LABELED;
            let believes =
                history.belief_at(track.client, at).is_some_and(|it| is_later(it.range.to));
            let runs = history.clients[track.client.index()].program_end.is_none_or(is_later);
            let writes_again = writes().any(|it| it.grant == Some(grant) && is_later(it.sent_at));
            (believes && runs) || writes_again
        };
        let has_missing_writes =
            || canvas.run.report.missing_writes.iter().any(|it| it.client == track.client);
        let was_paused = || history.pauses_of(track.client).any(|it| it.range.to == at);
        let event = |kind, texts: &[&'static str]| Some(Self { at, kind, texts: texts.to_vec() });
        match entry.note {
            // The deadline passed when the release began, which has its own mark.
            _ if is_deadline
                && Self::futile_release(canvas, track).is_some_and(|release| release.at < at) =>
            {
                None
            }
            // The write came first. A flag on the same spot would suggest the opposite.
            _ if is_deadline && was_paused() && has_just_written() => None,
            // A client that is paused at its deadline notices only when it resumes.
            _ if is_deadline && was_paused() => {
                event(EventKind::MissedDeadline, &["past its deadline", "deadline"])
            }
            _ if is_deadline => event(EventKind::Deadline, &["its own deadline", "deadline"]),
            Note::LossDetected { grant, .. } if carries_on(grant) => {
                let is_gone = history.holder_at(at).is_none_or(|holder| holder.id != grant);
                event(EventKind::CarriesOn, carrying_on_texts(is_gone, was_paused()))
            }
            // These explain why the client quits or starts over. With messages, their arrows do.
            Note::LossDetected { signal, .. }
                if !canvas.layout.layers.messages
                    && !is_releasing(canvas, track, at)
                    && (has_missing_writes() || !has_just_written()) =>
            {
                match signal {
                    LossSignal::RenewalDenied => event(EventKind::Other, &["renewal denied"]),
                    LossSignal::Event => event(EventKind::Other, &["told of the loss"]),
                    LossSignal::Disconnected => event(EventKind::Other, &["disconnected"]),
                    _ => None,
                }
            }
            Note::RequestFailed { request, is_final: true, .. } => match request.kind {
                RequestKind::Read | RequestKind::Write => {
                    event(EventKind::Other, &["no response, stops waiting", "no response"])
                }
                // An acquire step may go on to ask again.
                RequestKind::Acquire if canvas.message_fault(request).is_some() => {
                    event(EventKind::Other, &["no response"])
                }
                _ => None,
            },
            // Only an exit that cuts the work short gets a mark. A shutdown is drawn as a fault.
            Note::Exited { reason: ExitCause::Step | ExitCause::Shutdown } => None,
            Note::Exited { .. } if is_releasing(canvas, track, at) => None,
            Note::Exited { reason: ExitCause::NotGranted }
                if was_paused() && history.grants.iter().any(|it| it.client == track.client) =>
            {
                event(EventKind::Quits, &["its grant is too old, so it quits", "quits"])
            }
            Note::Exited { reason: ExitCause::NotGranted } => {
                event(EventKind::Quits, &["no lock, so it quits", "quits"])
            }
            Note::Exited { reason: ExitCause::GaveUp } => {
                event(EventKind::GivesUp, &["gives up waiting", "gives up"])
            }
            Note::Exited { reason: ExitCause::NoWork } => {
                event(EventKind::Quits, &["nothing left to do", "quits"])
            }
            // Above the write's own labels, the exit would be read first. It matters only if it
            // leaves work undone.
            Note::Exited { .. } if has_just_written() && !has_missing_writes() => None,
            Note::Exited { reason: ExitCause::Loss } if has_just_written() => {
                event(EventKind::Quits, &["notices the loss and quits", "then quits", "quits"])
            }
            Note::Exited { .. } if has_just_written() => {
                event(EventKind::Quits, &["then quits", "quits"])
            }
            Note::Exited { .. } => event(EventKind::Quits, &["quits"]),
            Note::RoundSkipped { cause: RoundSkip::Denied, .. } => {
                event(EventKind::Other, &["no lock, so it skips the round", "skips"])
            }
            Note::RoundSkipped { cause: RoundSkip::LeaseLost, .. } => {
                event(EventKind::Other, &["ends the round", "round ends"])
            }
            Note::ProgramRestarted => event(EventKind::Other, &["starts over"]),
            // Writes that are skipped together get one mark.
            Note::WriteNotNeeded { first, last, cause } if first == last => {
                event(EventKind::Other, &[cause.label()])
            }
            _ => None,
        }
    }

    /// Returns the arrival of the client's first grant, if counting from there caused the harm.
    fn late_countdown(canvas: &Canvas<'_>, track: &ProgramTrack) -> Option<Self> {
        let Canvas { run, history, .. } = *canvas;
        let index = track.client.index();
        let path = format!("clients[{index}].lease.counted_from");
        let is_blamed = run.report.causes.iter().any(|cause| cause.path == path)
            && run.plan.clients[index].lease.deadline.counted_from == CountedFrom::Reply;
        let belief = history.clients[index].beliefs.first().filter(|_| is_blamed)?;
        let texts = vec!["counts the whole TTL from here", "counts from here"];
        Some(Self { at: belief.range.from, kind: EventKind::LateCountdown, texts })
    }

    /// Returns the first release after which the client goes on as if it held the lock.
    fn futile_release(canvas: &Canvas<'_>, track: &ProgramTrack) -> Option<Self> {
        let Canvas { frame, history, .. } = *canvas;
        let mut releases = history.messages.iter().filter(|message| {
            message.from == track.client && message.name.kind == RequestKind::Release
        });
        let release = releases.find(|release| {
            let belief = history.belief_at(track.client, release.sent_at);
            belief.is_some_and(|belief| {
                belief.range.from < release.sent_at
                    && frame.distance(release.sent_at, belief.range.to) > size::MIN_LABELED
            })
        })?;
        let texts = vec![
            "tries to release, but keeps working",
            "releasing, yet working",
            "tries to release",
        ];
        Some(Self { at: release.sent_at, kind: EventKind::FutileRelease, texts })
    }
}

/// Draws a flag on a pole that stands at `foot`. Returns the area that labels must avoid.
fn draw_flag(canvas: &mut Canvas<'_>, foot: Point, track: &ProgramTrack) -> Area {
    // A lower flag stays below the box of a partition. It points at its own label.
    let has_fault = canvas.history.faults.iter().any(|span| span.process == track.client);
    let top = foot.shifted(Px::ZERO, px(if has_fault { -15 } else { -24 }));
    let tip = top.shifted(px(11), px(4));
    let hem = top.shifted(Px::ZERO, px(8));
    let class = Appearance::for_client(track.client).solid().with("flag");
    canvas.add(Depth::Marks, Shape::polyline(vec![foot, top, tip, hem], class));

    Area::between(top, Point::new(tip.x, foot.y - size::GAP_L))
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
    let main = canvas.run.report.focus.main;
    let is_main_client = history.pauses_of(track.client).next().is_none()
        && history.writes.iter().any(|op| Some(op.record) == main && op.client == track.client);

    let parts = client_history.beliefs.iter().flat_map(|belief| history.belief_parts(belief));
    for BeliefPart { range, is_correct } in parts {
        let is_brief = frame.distance(range.from, range.to.min(program_end)) < size::GAP_XL;
        if is_correct || is_brief || !frame.shows(range.from) {
            continue;
        }

        // No lease ends where a client restarts with its old belief, or wakes to an expired grant.
        if history.outages_of(track.client).any(|outage| outage.range.to == range.from)
            || history.pauses_of(track.client).any(|pause| pause.range.to == range.from)
        {
            continue;
        }

        let (from, to) = frame.line_at(range.from, Span::new(lock_edge, track.line));
        let class = appearance.stroke().with("m thin ghost");
        canvas.add(Depth::BackLines, Shape::lines([(from, to)], class));
        let mark = canvas.add_mark(MarkKind::Guide, Outline::Line { from, to });

        let above_pauses = Span::new(track.lane.start, track.pause.start);
        let (top, bottom) = frame.line_at(range.from, above_pauses);
        let mut placements = Site::Beside(Area::between(top, bottom)).placements();
        // Below a later fault of the lock service, the label would seem to be about that fault.
        let precedes_fault = history.faults.iter().any(|span| {
            let at = canvas.run.trace.get(span.start_record).at;
            span.process != track.client && range.from < at && at < range.to
        });
        if precedes_fault {
            placements.sort_compact_by_key(|placement| placement.anchor == Anchor::Start);
        }
        // A fault may take up that space.
        placements.extend(Placement::either_side(to, 6, 16));
        let has_noticed = client_history.notes.iter().any(|entry| {
            let is_loss = matches!(entry.note, Note::LossDetected { .. });
            is_loss
                && entry.at <= range.from
                && history.belief_at(track.client, entry.at)
                    == history.belief_at(track.client, range.from)
        });
        let has_given_up =
            Event::futile_release(canvas, track).is_some_and(|release| release.at <= range.from);
        // The flag of a deadline that comes too late already says so.
        let has_late_deadline = history.pauses_of(track.client).next().is_none()
            && client_history.notes.iter().any(|entry| {
                let deadline = BeliefEnd::Lost(LossSignal::Deadline);
                entry.at == range.to
                    && matches!(entry.note, Note::BeliefEnded { reason, .. } if reason == deadline)
            });
        if has_noticed
            || has_given_up
            || has_late_deadline
            || frame.span(range).length() < size::MIN_LABELED
        {
            continue;
        }
        let texts = texts!["{name} has no idea", "unaware"];
        // The headline's cause is often that this client did not notice.
        let priority = if is_main_client { Priority::Fault } else { Priority::Event };
        let within = frame.label_bounds(track.lane);
        let request = LabelRequest::new(texts, Tone::Holder(appearance.hue), placements, within);
        canvas.queue(priority, request.uncrossed(), Some(mark));
    }
}
