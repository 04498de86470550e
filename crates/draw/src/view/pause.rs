//! Pauses of clients and replicas.
//!
//! A pause is a hatched *block* on its process's line, with a handle for dragging it. In the
//! Detailed view, a line on the block marks each step that fell due while the process could not
//! run.

use leaseline::sim::id::ProcessId;
use leaseline::sim::kernel::Thread;
use leaseline::sim::time::{Duration, Instant, TimeRange};
use leaseline::trace::history::PauseSpan;
use leaseline::trace::{PauseInfo, describe};

use super::gesture::TimelineItem;
use super::{
    Anchor, Area, Canvas, Depth, Figure, Handle, Hatch, Mark, MarkKind, Moment, Outline, Point,
    Priority, Px, Room, Shape, Site, Span, Tone, px, size,
};

/// A step that fell due during a pause.
struct DelayedStep {
    due_at: Instant,
    /// The alternative labels, from longest to shortest.
    texts: Vec<String>,
}

/// Draws the pauses of a process as blocks that cover `across`.
pub(super) fn draw(canvas: &mut Canvas<'_>, process: ProcessId, across: Span) {
    let Canvas { info: run_info, history, .. } = *canvas;
    let info_of = |pause: &PauseSpan| &run_info.pauses[usize::from(pause.pause)];
    let pauses: Vec<_> = history.pauses_of(process).collect();
    let mut blocks = Vec::new();
    for (index, &pause) in pauses.iter().enumerate() {
        let info = info_of(pause);
        // In the Simple view, the line is the worker, and renewals happen on the side of the lock.
        // Elsewhere, a pause of a single thread covers only that thread's half of the block.
        let mut block = match info.scope {
            Thread::Worker if canvas.is_simple() => across,
            Thread::Renewer if canvas.is_simple() => {
                let end = across.center() - size::GAP_M;
                Span::new((end - size::TAG).max(canvas.lane_span().start), end)
            }
            Thread::Worker => Span::new(across.start, across.center() - px(1)),
            Thread::Renewer => Span::new(across.center() + px(1), across.end),
            _ => across,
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
        let room = uncovered_part(canvas, block.area, cover.map(|(_, other)| other.area));
        if canvas.is_simple() {
            label_simple_block(canvas, block, room);
        } else {
            label_detailed_block(canvas, block, room);
        }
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
    delayed: Vec<DelayedStep>,
}

/// Returns the longest part of `block`, along the time axis, that none of `others` overlaps.
fn uncovered_part(canvas: &Canvas<'_>, block: Area, others: impl Iterator<Item = Area>) -> Area {
    let orientation = canvas.frame.orientation;
    let mut room = orientation.span_along(block);
    for other in others.filter(|other| other.overlaps(block)) {
        let taken = orientation.span_along(other);
        let before = Span::new(room.start, taken.start.min(room.end).max(room.start));
        let after = Span::new(taken.end.max(room.start).min(room.end), room.end);
        room = if before.length() >= after.length() { before } else { after };
    }
    orientation.area(room, orientation.span_across(block))
}

/// Draws one pause with its handle, whose accessible name is `name`. Returns `None` if it is out of
/// view.
fn draw_block<'a>(
    canvas: &mut Canvas<'_>,
    pause: &PauseSpan,
    info: &'a PauseInfo,
    across: Span,
    name: String,
) -> Option<Block<'a>> {
    let frame = canvas.frame;
    let process = info.process;
    // A crash ends the pause.
    let crashes = canvas.history.outages_of(process).map(|outage| outage.range.from);
    let end = crashes.filter(|at| *at > pause.range.from).fold(pause.range.to, Instant::min);
    let range = TimeRange::new(pause.range.from, end);
    let area = frame.area(range, across)?;
    let label_clearance = if canvas.metrics.room == Room::Ample { px(5) } else { px(2) };
    canvas.placer.block(area.grown(label_clearance));
    let mark = canvas.add_mark(MarkKind::Interval, Outline::Box(area));

    // Symbols keep clear of the grips. Whatever else happens at an edge happens outside the pause.
    let start = Moment { at: range.from, sequence: usize::MAX };
    let end = Moment { at: range.to, sequence: 0 };
    for moment in [start, end] {
        let grip = Span::around(frame.along(moment.at), size::GAP_M);
        canvas.symbols.add(frame.orientation.area(grip, across), moment);
    }

    let is_simple = canvas.is_simple();
    let delayed = if is_simple { Vec::new() } else { delayed_steps(canvas, process, range) };
    let inner = across.shrunk(px(1));
    let due_lines: Vec<_> = delayed.iter().map(|step| frame.line_at(step.due_at, inner)).collect();
    let hatch = Some(if info.slices.is_some() { Hatch::Throttle } else { Hatch::Pause });
    let rect = Shape::Rect { area, radius: px(2), class: "pause".into(), hatch };
    canvas.add(
        Depth::Pauses,
        Figure::new(vec![rect, Shape::lines(due_lines, "due")]).record(pause.start_record),
    );

    // While the pause is going on, its label counts up instead of revealing its length.
    let final_end = if range.to < pause.range.to { range.to } else { pause.ends_at };
    let ends_at = frame.now().map_or(final_end, |now| final_end.min(now));
    let duration = ends_at.since(range.from);

    let subject = describe::capitalized(&describe::pause_subject(info, canvas.info.name(process)));
    let from = frame.time(range.from);
    let to = frame.time(ends_at);
    let mut title =
        format!("{subject} is {}, from {from} to {to}", describe::pause_effect(info, duration));
    title.extend(delayed.iter().map(|step| format!("; {}", step.texts[0])));
    canvas.add_handle(Handle {
        item: TimelineItem::Pause { process, index: info.index },
        area,
        range,
        duration: Some(pause.ends_at.since(range.from)),
        record: Some(pause.start_record),
        test_id: format!("pause-{}-{}", canvas.info.name(process), info.index + 1),
        name: Some(name),
        title,
        ring: None,
        stem: None,
    });

    let priority = canvas.fault_priority(pause.start_record);
    let is_endless = pause.ends_at > frame.until;
    Some(Block { info, area, mark, priority, duration, is_endless, delayed })
}

/// Returns the steps that a pause delayed, if they fell due in the visible range.
fn delayed_steps(canvas: &Canvas<'_>, process: ProcessId, pause: TimeRange) -> Vec<DelayedStep> {
    // A replica has no steps.
    let Some(client) = canvas.history.clients.get(process.index()) else { return Vec::new() };
    let mut delayed = Vec::new();
    for step in &client.steps {
        let due_at = step.due_at;
        let is_delayed = due_at < step.at && pause.from < due_at && pause.contains(due_at);
        if is_delayed
            && canvas.frame.shows(due_at)
            && let Some(kind) = canvas.step_kind(process, step)
        {
            let kind = kind.replace('_', " ");
            let due = canvas.frame.time(due_at);
            let texts = texts!["its {kind} was due at {due}", "{kind} due {due}", "{kind} due"];
            delayed.push(DelayedStep { due_at, texts });
        }
    }
    delayed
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

/// Returns the alternative labels of a pause in the Simple view.
fn simple_texts(canvas: &Canvas<'_>, block: &Block<'_>) -> Vec<String> {
    let info = block.info;
    let time = describe::short_duration(block.duration);
    let verb = if info.slices.is_some() { "throttled" } else { "paused" };
    let thread = match info.scope {
        Thread::Worker => "worker ",
        Thread::Renewer => "renewal thread ",
        _ => "",
    };
    let mut texts = if info.stops_clock {
        texts!["{verb} for {time}, clock stopped", "{verb}, clock stopped", "clock stopped"]
    } else {
        texts!["{thread}{verb} for {time}", "{thread}{verb} {time}", "{verb}"]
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
fn label_simple_block(canvas: &mut Canvas<'_>, block: &Block<'_>, room: Area) {
    let frame = canvas.frame;
    let texts = stand_in_texts(canvas, block).unwrap_or_else(|| simple_texts(canvas, block));
    let along = frame.orientation.span_along(room).shrunk(size::GAP_XL);
    let across = frame.orientation.span_across(room);
    let whole_lines =
        Vec::from_iter(texts.iter().filter(|text| !text.contains(['\n', '…'])).cloned());
    if across.length() >= size::TEXT_BOX
        && let Some(label) =
            frame.fit(&whole_lines, along, across.center(), Anchor::Start, Tone::Pause)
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

/// Writes the cause and the duration of a pause into `room` on its block. Whatever does not fit
/// goes beside it.
fn label_detailed_block(canvas: &mut Canvas<'_>, block: &Block<'_>, room: Area) {
    let info = block.info;
    let thread = match info.scope {
        Thread::Worker => "worker: ",
        Thread::Renewer => "renewal thread: ",
        _ => "",
    };
    let cause = describe::pause_reason(info);
    let time = describe::duration(block.duration);
    let texts = texts!["{thread}{cause}, {time}", "{cause}, {time}", "{time}"];
    let inner_text = write_on_block(canvas, room, &texts, &block.delayed);
    if canvas.metrics.room == Room::Tight {
        return;
    }

    let short_cause = if cause == describe::pause_cause("gc") { "GC" } else { cause };
    let outer_texts = match inner_text {
        None => texts!["{cause}\n{time}", "{short_cause}\n{time}", "{time}"],
        // Only the duration fit on the block, so the cause is still missing.
        Some(text) if text == time => texts!["{cause}", "{short_cause}"],
        Some(_) => return,
    };
    let priority =
        if block.priority == Priority::Headline { block.priority } else { Priority::State };
    canvas.label_mark(block.mark, priority, Site::Pause(block.area), Tone::Strong, outer_texts);
}

/// Writes the pause symbol, one of `texts`, and the delayed steps on a block. Returns the text that
/// fit, if any.
fn write_on_block(
    canvas: &mut Canvas<'_>,
    block: Area,
    texts: &[String],
    delayed: &[DelayedStep],
) -> Option<String> {
    /// The distance from the start of the block to the center of the symbol.
    const SYMBOL_OFFSET: Px = px(17);
    const TEXT_INDENT: Px = px(28);

    let frame = canvas.frame;
    let orientation = frame.orientation;
    let along = orientation.span_along(block);
    let across = orientation.span_across(block);
    if across.length() < size::TEXT_BOX || along.length() < SYMBOL_OFFSET * 2 {
        return None;
    }
    let symbol = orientation.point(along.start + SYMBOL_OFFSET, across.center());
    canvas.extend(Depth::Text, pause_symbol(symbol));

    let fit = |texts: &[String], room: Span, tone| {
        let label = frame.fit(texts, room, across.center(), Anchor::Start, tone)?;
        Some(label.with_class("on-pause"))
    };
    // The pause's own text ends before the first due time if it can.
    let room = along.inset(TEXT_INDENT, size::GAP_XL);
    let first_due = delayed.first().map_or(room.end, |step| frame.along(step.due_at) - size::GAP_M);
    let own_label = fit(texts, Span::new(room.start, first_due), Tone::Pause)
        .or_else(|| fit(texts, room, Tone::Pause))?;
    let own_text = own_label.text.clone();
    let mut text_end = orientation.span_along(own_label.area()).end;
    canvas.add(Depth::Text, own_label);

    // A step's label follows its due time, unless the previous label reaches past that time.
    for step in delayed {
        let due = frame.along(step.due_at);
        if text_end <= due
            && let Some(label) =
                fit(&step.texts, Span::new(due + size::GAP_M, room.end), Tone::Plain)
        {
            text_end = orientation.span_along(label.area()).end;
            canvas.add(Depth::Text, label);
        }
    }
    Some(own_text)
}

/// Returns two upright bars, as on a pause button.
fn pause_symbol(center: Point) -> [Shape; 2] {
    const BAR_WIDTH: Px = Px::from_tenths(35);
    const BAR_HEIGHT: Px = px(11);
    const HALF_GAP: Px = Px::from_tenths(15);

    let y = center.y - BAR_HEIGHT.half();
    let bar = |x| Shape::rect(Area { x, y, w: BAR_WIDTH, h: BAR_HEIGHT }, "sign");
    [bar(center.x - HALF_GAP - BAR_WIDTH), bar(center.x + HALF_GAP)]
}
