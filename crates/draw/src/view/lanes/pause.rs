//! Pauses of clients and replicas.
//!
//! A pause is a hatched *block* on its process's line, with a handle for dragging it.

use leaseline_engine::sim::id::ProcessId;
use leaseline_engine::sim::kernel::Thread;
use leaseline_engine::sim::protocol::RequestKind;
use leaseline_engine::sim::time::{Duration, Instant, TimeRange};
use leaseline_engine::trace::history::{Message, PauseSpan};
use leaseline_engine::trace::{PauseInfo, describe};

use crate::view::canvas::{Canvas, LabelAction, Priority};
use crate::view::geometry::labels::{Anchor, Tone};
use crate::view::geometry::mark::{Mark, MarkKind, Moment, Outline};
use crate::view::geometry::metrics::Room;
use crate::view::geometry::px::{Area, Px, Span, px};
use crate::view::geometry::shape::{Depth, Figure, Hatch, Shape};
use crate::view::geometry::site::Site;
use crate::view::geometry::size;
use crate::view::interaction::gesture::TimelineItem;
use crate::view::scene::Handle;

/// Draws the pauses of a process as blocks that cover `y_span`.
pub(crate) fn draw(canvas: &mut Canvas<'_>, process: ProcessId, y_span: Span) {
    let Canvas { info: run_info, history, .. } = *canvas;
    let info_of = |pause: &PauseSpan| &run_info.pauses[usize::from(pause.pause)];
    let pauses: Vec<_> = history.pauses_of(process).collect();
    let mut blocks = Vec::new();
    for (index, &pause) in pauses.iter().enumerate() {
        let info = info_of(pause);
        // The line is the worker, and renewals happen on the side of the lock.
        let mut block = match info.scope {
            Thread::Renewer => {
                let end = y_span.center() - size::GAP_M;
                Span::new((end - size::TAG).max(canvas.lane_span().start), end)
            }
            _ => y_span,
        };
        // A pause that starts during another is thinner, so that both stay visible.
        let is_nested = pauses[..index].iter().any(|&earlier| {
            info_of(earlier).scope == info.scope && earlier.range.to > pause.range.from
        });
        if is_nested {
            // Taking a sixth from each side leaves two thirds.
            block = block.shrunk(block.length() / 6);
        }

        // Pauses are numbered only if the process has several.
        let number = if pauses.len() > 1 { format!(" {}", info.index + 1) } else { String::new() };
        let name = format!("{} pause{number}", run_info.name(process));
        blocks.extend(draw_block(canvas, pause, info, block, name));
    }

    // Text goes on a part of its block that no other block or text covers.
    for (index, block) in blocks.iter().enumerate() {
        let others = blocks.iter().enumerate().filter(|(other, _)| *other != index);
        let cover = others.filter(|(other, it)| *other > index || !it.area.covers(block.area));
        let outages =
            history.outages_of(process).filter_map(|it| canvas.frame.area(it.range, y_span));
        let room = uncovered_part(block.area, cover.map(|(_, other)| other.area).chain(outages));
        label_block(canvas, block, room);
    }
    draw_unstarted(canvas, process, y_span);
}

/// Returns the position nearest to `x` from which a write does not seem to leave a paused client.
pub(crate) fn tail_outside(canvas: &Canvas<'_>, message: &Message, x: Px) -> Px {
    let Canvas { info, history, frame, .. } = *canvas;
    let stops_write = |pause: &&PauseSpan| {
        message.name.kind == RequestKind::Write
            && !message.name.reply
            && info.pauses[usize::from(pause.pause)].scope != Thread::Renewer
    };
    let pauses = || history.pauses_of(message.from).filter(stops_write);
    let later = pauses().filter(|pause| pause.start_record > message.record);
    let earlier = pauses().filter(|pause| pause.range.to <= message.sent_at);

    // The grip reaches out of its block.
    let x = later.map(|it| frame.scale.x_from_instant(it.range.from) - size::DOT).fold(x, Px::min);
    earlier.map(|pause| frame.scale.x_from_instant(pause.range.to)).fold(x, Px::max)
}

/// Draws the pauses that never started as faint blocks, so that they can still be moved.
fn draw_unstarted(canvas: &mut Canvas<'_>, process: ProcessId, y_span: Span) {
    let Canvas { run, info, history, frame, .. } = *canvas;
    // A pause whose step is never reached stands just after the mark where its program stopped.
    let crash = history.outages_of(process).find(|it| !it.has_ended).map(|it| it.range.from);
    let stop = history.clients.get(process.index()).and_then(|it| it.program_end).or(crash);
    let after_stop = stop.map(|at| frame.scale.instant_from_x((frame.x(at) + size::ROW).get()));

    for (number, (pause, setup)) in info.pauses.iter().zip(&run.plan.kernel.pauses).enumerate() {
        let has_started = history.pauses.iter().any(|it| usize::from(it.pause) == number);
        let is_skipped = pause.process == process && !has_started && !frame.is_in_progress;
        let Some(start) = setup.at.or(after_stop).filter(|_| is_skipped) else { continue };
        // The block must not cover what a restarted process does.
        let outage = history.outages_of(process).find(|outage| outage.range.contains(start));
        let restart = outage.map_or(Instant::MAX, |outage| outage.range.to);
        let range = TimeRange::new(start, restart.min(start + setup.duration));
        let Some(area) = frame.area(range, y_span) else { continue };

        reserve_grips(canvas, range, y_span);
        canvas.add(Depth::Pauses, Shape::hatched(area, Hatch::Pause, "pause pale"));
        let mark = canvas.add_mark(MarkKind::Interval, Outline::Box(area));
        let texts = texts!["pause with no effect", "no effect"];
        canvas.label_mark(mark, Priority::State, Site::Around(area), Tone::Strong, texts);
        let name = info.name(process);
        canvas.add_handle(Handle {
            name: Some(format!("{name} pause {}, with no effect", pause.index + 1)),
            duration: Some(setup.duration),
            title: format!("This pause has no effect, because {name} is not running"),
            ..handle(canvas, pause, area, range)
        });
    }
}

/// Keeps symbols clear of the grips. Whatever else happens at an edge happens outside the pause.
fn reserve_grips(canvas: &mut Canvas<'_>, range: TimeRange, y_span: Span) {
    let start = Moment { at: range.from, sequence: usize::MAX };
    let end = Moment { at: range.to, sequence: 0 };
    for moment in [start, end] {
        let grip = Span::around(canvas.frame.x(moment.at), size::GAP_M);
        canvas.symbols.add(Area::from_spans(grip, y_span), moment);
    }
}

/// Returns the handle of a pause, without its duration and words.
fn handle(canvas: &Canvas<'_>, info: &PauseInfo, area: Area, range: TimeRange) -> Handle {
    Handle {
        item: TimelineItem::Pause { process: info.process, index: info.index },
        area,
        range,
        duration: None,
        record: None,
        test_id: format!("pause-{}-{}", canvas.info.name(info.process), info.index + 1),
        name: None,
        title: String::new(),
        ring: None,
        sends: None,
        grip: None,
    }
}

/// A pause that has been drawn, but not labeled.
struct Block<'a> {
    info: &'a PauseInfo,
    area: Area,
    mark: Mark,
    priority: Priority,
    /// The time that the pause has lasted so far.
    duration: Duration,
    /// Whether the pause outlasts the run.
    is_endless: bool,
}

/// Returns the longest part of `block`, along the time axis, that none of `others` overlaps.
fn uncovered_part(block: Area, others: impl Iterator<Item = Area>) -> Area {
    let mut room = block.x_span();
    for other in others.filter(|other| other.overlaps(block)) {
        let taken = other.x_span();
        let before = Span::new(room.start, taken.start.min(room.end).max(room.start));
        let after = Span::new(taken.end.max(room.start).min(room.end), room.end);
        room = if before.length() >= after.length() { before } else { after };
    }
    Area::from_spans(room, block.y_span())
}

/// Draws one pause with its handle, whose accessible name is `name`. Returns `None` if it is out of
/// view.
fn draw_block<'a>(
    canvas: &mut Canvas<'_>,
    pause: &PauseSpan,
    info: &'a PauseInfo,
    y_span: Span,
    name: String,
) -> Option<Block<'a>> {
    let frame = canvas.frame;
    let process = info.process;
    // A crash hides the rest of the pause, unless the process restarts in time to be held up by it.
    let outages = canvas.history.outages_of(process);
    let crashes =
        outages.filter(|outage| outage.range.to >= pause.range.to).map(|outage| outage.range.from);
    let end = crashes.filter(|at| *at > pause.range.from).fold(pause.range.to, Instant::min);
    let range = TimeRange::new(pause.range.from, end);
    let area = frame.area(range, y_span)?;
    let label_clearance = if canvas.metrics.room == Room::Ample { px(5) } else { px(2) };
    canvas.placer.block(area.grown(label_clearance));
    let mark = canvas.add_mark(MarkKind::Interval, Outline::Box(area));

    reserve_grips(canvas, range, y_span);

    let hatch = Some(if info.slices.is_some() { Hatch::Throttle } else { Hatch::Pause });
    let has_nothing_to_stop = canvas.history.clients.get(process.index()).is_some_and(|client| {
        client.program_end.is_some_and(|end| end <= range.from)
            && client.beliefs.iter().all(|belief| belief.range.to <= range.from)
    });
    let class = if has_nothing_to_stop { "pause pale" } else { "pause" };
    let rect = Shape::Rect { area, radius: px(2), class: class.into(), hatch };
    canvas.add(Depth::Pauses, Figure::new(vec![rect]).record(pause.start_record));

    // While the pause is going on, its tooltip counts up instead of revealing its length.
    let final_end = if range.to < pause.range.to { range.to } else { pause.ends_at };
    let ends_at = frame.now().map_or(final_end, |now| final_end.min(now));
    let duration = ends_at.since(range.from);

    let subject = describe::capitalized(&describe::pause_subject(info, canvas.info.name(process)));
    let from = frame.time(range.from);
    let to = frame.time(ends_at);
    let title =
        format!("{subject} is {}, from {from} to {to}", describe::pause_effect(info, duration));
    let handle = Handle {
        duration: Some(pause.ends_at.since(range.from)),
        record: Some(pause.start_record),
        name: Some(name),
        title,
        ..handle(canvas, info, area, range)
    };
    canvas.set_label_action(mark, LabelAction::Grab(handle.item));
    canvas.add_handle(handle);

    let priority = canvas.fault_priority(pause.start_record);
    let is_endless = pause.ends_at > frame.until;
    Some(Block { info, area, mark, priority, duration, is_endless })
}

/// Returns the alternative labels of a pause that only stands for the event in its label.
fn stand_in_texts(canvas: &Canvas<'_>, block: &Block<'_>) -> Option<Vec<String>> {
    let label = block.info.label.as_ref()?;
    let mut texts = canvas.free_text(label);
    // The length of a pause that outlasts the run is arbitrary.
    if !block.is_endless {
        texts.insert(0, format!("{label} ({})", describe::short_duration(block.duration)));
    }
    Some(texts)
}

/// Returns the alternative labels of a pause.
fn pause_texts(canvas: &Canvas<'_>, block: &Block<'_>) -> Vec<String> {
    let info = block.info;
    let time = describe::short_duration(block.duration);
    let verb = if info.slices.is_some() { "throttled" } else { "paused" };
    let thread = match info.scope {
        Thread::Worker => "worker ",
        Thread::Renewer => "renewal thread ",
        _ => "",
    };
    // During playback, a pause gets its length when it ends.
    let has_length = !(block.is_endless && canvas.frame.is_in_progress);
    let mut texts = match (info.stops_clock, has_length) {
        (true, true) => {
            texts!["{verb} for {time}, clock stopped", "{verb}, clock stopped", "clock stopped"]
        }
        (true, false) => texts!["{verb}, clock stopped", "clock stopped"],
        (false, true) => texts!["{thread}{verb} for {time}", "{thread}{verb} {time}", "{verb}"],
        (false, false) => texts!["{verb}"],
    };
    // A GC pause is the usual example, and "throttled" already gives the cause.
    let is_notable = !matches!(info.cause, "gc" | "cpu-throttle");
    if canvas.layout.layers.remarks && is_notable {
        let cause = describe::pause_cause(info.cause);
        texts.insert(0, format!("{} ({cause})", texts[0]));
    }
    texts
}

/// Writes a pause's label into `room` on its block, or next to a block that is too small.
fn label_block(canvas: &mut Canvas<'_>, block: &Block<'_>, room: Area) {
    let frame = canvas.frame;
    let texts = stand_in_texts(canvas, block).unwrap_or_else(|| pause_texts(canvas, block));
    let x_span = room.x_span().shrunk(size::GAP_XL);
    let y_span = room.y_span();
    let whole_lines =
        Vec::from_iter(texts.iter().filter(|text| !text.contains(['\n', '…'])).cloned());
    if y_span.length() >= size::TEXT_BOX
        && let Some(label) =
            frame.fit(&whole_lines, x_span, y_span.center(), Anchor::Start, Tone::Pause)
    {
        canvas.add(Depth::Text, label.with_class("on-pause"));
    } else {
        canvas.label_mark(
            block.mark,
            block.priority,
            Site::Around(block.area),
            Tone::Strong,
            texts,
        );
    }
}
