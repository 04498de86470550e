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
    Anchor, Area, Canvas, Depth, Figure, Handle, Hatch, Point, Priority, Px, Room, Shape, Site,
    Span, Tone, px,
};

/// The thickness of the thinnest block that can hold text.
pub(super) const MIN_LABELED_THICKNESS: Px = px(13);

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
    for (index, &pause) in pauses.iter().enumerate() {
        let info = info_of(pause);
        // A pause of a single thread covers only that thread's half of the block.
        let mut block = match info.scope {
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
        draw_block(canvas, pause, info, block, name);
    }
}

/// Draws one pause with its labels and its handle, whose accessible name is `name`.
fn draw_block(
    canvas: &mut Canvas<'_>,
    pause: &PauseSpan,
    info: &PauseInfo,
    across: Span,
    name: String,
) {
    let frame = canvas.frame;
    let process = info.process;
    // A crash ends the pause.
    let crashes = canvas.history.outages_of(process).map(|outage| outage.range.from);
    let end = crashes.filter(|at| *at > pause.range.from).fold(pause.range.to, Instant::min);
    let range = TimeRange::new(pause.range.from, end);
    let Some(area) = frame.area(range, across) else { return };
    let label_clearance = if canvas.metrics.room == Room::Ample { px(5) } else { px(2) };
    canvas.placer.block(area.grown(label_clearance));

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
    let ends_at = frame.now().map_or(pause.ends_at, |now| pause.ends_at.min(now));
    let duration = ends_at.since(range.from);
    if is_simple {
        let texts = simple_texts(info, duration, canvas.layout.layers.remarks);
        label_simple_block(canvas, area, texts, info.scope);
    } else {
        label_detailed_block(canvas, area, info, duration, &delayed);
    }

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

/// Returns the alternative labels of a pause in the Simple view.
fn simple_texts(info: &PauseInfo, duration: Duration, shows_cause: bool) -> Vec<String> {
    let time = describe::short_duration(duration);
    let verb = if info.slices.is_some() { "throttled" } else { "paused" };
    let thread = match info.scope {
        Thread::Worker => "worker ",
        Thread::Renewer => "renewal thread ",
        _ => "",
    };
    let mut texts = texts!["{thread}{verb} for {time}", "{thread}{verb} {time}", "{verb}"];
    if info.stops_clock {
        texts.splice(..0, texts!["{verb} for {time}, clock stopped", "{verb}, clock stopped"]);
    }
    // A GC pause is the usual example, and "throttled" already gives the cause.
    let is_notable = matches!(
        info.cause,
        "sigstop" | "swap" | "debugger" | "disk-stall" | "vm-migration" | "suspend"
    );
    if shows_cause && is_notable {
        let cause = describe::pause_cause(info.cause);
        texts.insert(0, format!("{} ({cause})", texts[0]));
    }
    texts
}

/// Writes one of `texts` on a block, or next to a block that is too small.
fn label_simple_block(canvas: &mut Canvas<'_>, block: Area, mut texts: Vec<String>, scope: Thread) {
    const PADDING: Px = px(9);

    let frame = canvas.frame;
    let along = frame.orientation.span_along(block).shrunk(PADDING);
    let across = frame.orientation.span_across(block);
    if across.length() >= MIN_LABELED_THICKNESS
        && let Some(label) = frame.fit(&texts, along, across.center(), Anchor::Start, Tone::Pause)
    {
        canvas.add(Depth::Text, label.with_class("on-pause"));
    } else if scope == Thread::Any {
        // A block that is too short for its text gets only the shortest one beside it.
        let shortest = Vec::from_iter(texts.pop());
        canvas.queue_label(Priority::State, Site::Around(block), Tone::Faint, shortest);
    } else {
        // The block of one thread is too thin for text, however long it is.
        canvas.queue_label(Priority::Fault, Site::Around(block), Tone::Strong, texts);
    }
}

/// Writes the cause and the duration of a pause on its block. Whatever does not fit goes beside it.
fn label_detailed_block(
    canvas: &mut Canvas<'_>,
    block: Area,
    info: &PauseInfo,
    duration: Duration,
    delayed: &[DelayedStep],
) {
    let thread = match info.scope {
        Thread::Worker => "worker: ",
        Thread::Renewer => "renewal thread: ",
        _ => "",
    };
    let cause = describe::pause_cause(info.cause);
    let time = describe::duration(duration);
    let texts = texts!["{thread}{cause}, {time}", "{cause}, {time}", "{time}"];
    let inner_text = write_on_block(canvas, block, &texts, delayed);
    if canvas.metrics.room == Room::Tight {
        return;
    }

    let short_cause = if info.cause == "gc" { "GC" } else { cause };
    let outer_texts = match inner_text {
        None => texts!["{cause}\n{time}", "{short_cause}\n{time}", "{time}"],
        // Only the duration fit on the block, so the cause is still missing.
        Some(text) if text == time => texts!["{cause}", "{short_cause}"],
        Some(_) => return,
    };
    canvas.queue_label(Priority::State, Site::Pause(block), Tone::Strong, outer_texts);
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
    const END_MARGIN: Px = px(12);
    /// The space between text and the line that marks a due time.
    const DUE_GAP: Px = px(6);

    let frame = canvas.frame;
    let orientation = frame.orientation;
    let along = orientation.span_along(block);
    let across = orientation.span_across(block);
    if across.length() < MIN_LABELED_THICKNESS || along.length() < SYMBOL_OFFSET * 2 {
        return None;
    }
    let symbol = orientation.point(along.start + SYMBOL_OFFSET, across.center());
    canvas.extend(Depth::Text, pause_symbol(symbol));

    let fit = |texts: &[String], room: Span, tone| {
        let label = frame.fit(texts, room, across.center(), Anchor::Start, tone)?;
        Some(label.with_class("on-pause"))
    };
    // The pause's own text ends before the first due time if it can.
    let room = along.inset(TEXT_INDENT, END_MARGIN);
    let first_due = delayed.first().map_or(room.end, |step| frame.along(step.due_at) - DUE_GAP);
    let own_label = fit(texts, Span::new(room.start, first_due), Tone::Pause)
        .or_else(|| fit(texts, room, Tone::Pause))?;
    let own_text = own_label.text.clone();
    let mut text_end = orientation.span_along(own_label.area()).end;
    canvas.add(Depth::Text, own_label);

    // A step's label follows its due time, unless the previous label reaches past that time.
    for step in delayed {
        let due = frame.along(step.due_at);
        if text_end <= due
            && let Some(label) = fit(&step.texts, Span::new(due + DUE_GAP, room.end), Tone::Plain)
        {
            text_end = orientation.span_along(label.area()).end;
            canvas.add(Depth::Text, label);
        }
    }
    Some(own_text)
}

/// Returns two upright bars, as on a pause button.
fn pause_symbol(center: Point) -> [Shape; 2] {
    const BAR_WIDTH: Px = Px(35);
    const BAR_HEIGHT: Px = px(11);
    const HALF_GAP: Px = Px(15);

    let y = center.y - BAR_HEIGHT.half();
    let bar = |x| Shape::rect(Area { x, y, w: BAR_WIDTH, h: BAR_HEIGHT }, "sign");
    [bar(center.x - HALF_GAP - BAR_WIDTH), bar(center.x + HALF_GAP)]
}
