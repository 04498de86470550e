//! Pauses of clients and replicas.

use leaseline::sim::id::ProcessId;
use leaseline::sim::kernel::Thread;
use leaseline::sim::time::{Duration, Instant, TimeRange};
use leaseline::trace::history::PauseSpan;
use leaseline::trace::{PauseInfo, describe};

use super::gesture::TimelineItem;

use super::{
    Anchor, Area, Canvas, Depth, Figure, Handle, Hatch, Label, Point, Priority, Px, Room, Scene,
    Shape, Site, Span, Tone, center, px,
};

/// Draws the pauses of a process as blocks that cover `across`.
pub(super) fn draw(canvas: &mut Canvas<'_>, process: ProcessId, across: Span) {
    let info = |pause: &PauseSpan| &canvas.info.pauses[usize::from(pause.pause)];
    let pauses: Vec<_> =
        canvas.history.pauses_of(process).map(|pause| (pause, info(pause))).collect();
    for (index, &(pause, info)) in pauses.iter().enumerate() {
        // A pause of a single thread covers only that thread's half of the block.
        let (from, to, thread) = match info.scope {
            Thread::Worker => (across.0, center(across) - px(1), "worker: "),
            Thread::Renewer => (center(across) + px(1), across.1, "renewal thread: "),
            _ => (across.0, across.1, ""),
        };
        let mut earlier = pauses[..index].iter().filter(|(_, other)| other.scope == info.scope);
        let is_nested = earlier.any(|(outer, _)| outer.range.to > pause.range.from);
        let inset = if is_nested { Px((to - from).0 / 6) } else { Px::ZERO };
        let number = if pauses.len() > 1 { format!(" {}", info.index + 1) } else { String::new() };
        let name = format!("{} pause{number}", canvas.info.name(process));
        draw_block(canvas, pause, info, (from + inset, to - inset), thread, name);
    }
}

fn draw_block(
    canvas: &mut Canvas<'_>,
    pause: &PauseSpan,
    info: &PauseInfo,
    across: Span,
    thread: &str,
    name: String,
) {
    let frame = canvas.frame;
    let process = info.process;
    // A crash ends the pause.
    let crashes = canvas.history.outages_of(process).map(|outage| outage.range.from);
    let end = crashes.filter(|at| *at > pause.range.from).fold(pause.range.to, Instant::min);
    let range = TimeRange::new(pause.range.from, end);
    let Some(area) = frame.area(range, across) else { return };
    canvas.placer.block(area.grown(px(if canvas.metrics.room == Room::Ample { 5 } else { 2 })));

    let is_simple = canvas.is_simple();
    let delayed = if is_simple { Vec::new() } else { delayed_steps(canvas, process, range) };
    let inner = (across.0 + px(1), across.1 - px(1));
    let due: Vec<_> = delayed.iter().map(|(at, _)| frame.line_at(*at, inner)).collect();
    let hatch = Some(if info.slices.is_some() { Hatch::Throttle } else { Hatch::Pause });
    let rect = Shape::Rect { area, radius: px(2), class: "pause".into(), hatch };
    canvas.add(
        Depth::Pauses,
        Figure::new(vec![rect, Shape::lines(due, "due")]).record(pause.start_record),
    );

    // While the pause is going on, its label counts up instead of revealing its length.
    let ends_at = frame.now().map_or(pause.ends_at, |now| pause.ends_at.min(now));
    let duration = ends_at.since(range.from);
    let cause = describe::pause_cause(info.cause);
    let time = describe::duration(duration);
    let texts = texts!["{thread}{cause}, {time}", "{cause}, {time}", "{time}"];
    if is_simple {
        let texts = simple_texts(info, duration, canvas.layout.layers.remarks);
        label_simple_block(canvas, area, texts, info.scope);
    } else {
        let inner_text = label_detailed_block(canvas, area, &texts, &delayed);
        let short = if info.cause == "gc" { "GC" } else { cause };
        let outer_texts = match inner_text {
            _ if canvas.metrics.room == Room::Tight => Vec::new(),
            None => texts!["{cause}\n{time}", "{short}\n{time}", "{time}"],
            Some(text) if text == time => texts!["{cause}", "{short}"],
            Some(_) => Vec::new(),
        };
        canvas.queue_label(Priority::State, Site::Pause(area), Tone::Strong, outer_texts);
    }

    let subject = describe::capitalized(&describe::pause_subject(info, canvas.info.name(process)));
    let from = frame.time(range.from);
    let to = frame.time(ends_at);
    let mut title =
        format!("{subject} is {}, from {from} to {to}", describe::pause_effect(info, duration));
    title.extend(delayed.iter().map(|(_, texts)| format!("; {}", texts[0])));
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

/// Returns the due time and the label of each step that a pause delayed.
fn delayed_steps(
    canvas: &Canvas<'_>,
    process: ProcessId,
    pause: TimeRange,
) -> Vec<(Instant, Vec<String>)> {
    let Some(client) = canvas.history.clients.get(process.index()) else { return Vec::new() };
    let steps =
        client.steps.iter().filter(|step| step.due_at < step.at && canvas.frame.shows(step.due_at));
    steps
        .filter(|step| pause.from < step.due_at && pause.contains(step.due_at))
        .filter_map(|step| {
            let info = canvas.info.steps[process.index()].get(step.step.index())?;
            let kind = info.kind.replace('_', " ");
            let due = canvas.frame.time(step.due_at);
            Some((
                step.due_at,
                texts!["its {kind} was due at {due}", "{kind} due {due}", "{kind} due"],
            ))
        })
        .collect()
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
    let ((start, end), across) = canvas.frame.orientation.spans(block);
    let along = (start + px(9), end - px(9));
    let label = canvas.frame.fit(&texts, along, center(across), Anchor::Start, Tone::Pause);
    if let Some(label) = label.filter(|_| across.1 - across.0 >= px(13)) {
        canvas.add(Depth::Text, label.with_class("on-pause"));
    } else if scope == Thread::Any {
        let shortest = Vec::from_iter(texts.pop());
        canvas.queue_label(Priority::State, Site::Around(block), Tone::Faint, shortest);
    } else {
        // The block of one thread is too thin for text, however long it is.
        canvas.queue_label(Priority::Fault, Site::Around(block), Tone::Strong, texts);
    }
}

/// Writes the pause symbol, one of `texts`, and the delayed steps on a block. Returns the text that
/// fit, if any.
fn label_detailed_block(
    canvas: &mut Canvas<'_>,
    block: Area,
    texts: &[String],
    delayed: &[(Instant, Vec<String>)],
) -> Option<String> {
    let frame = canvas.frame;
    let orientation = canvas.frame.orientation;
    let ((start, end), across) = orientation.spans(block);
    if across.1 - across.0 < px(13) || end - start < px(34) {
        return None;
    }
    let symbol = orientation.point(start + px(17), center(across));
    let bar = |dx| Area { x: symbol.x + dx, y: symbol.y - Px(55), w: Px(35), h: px(11) };
    canvas.extend(Depth::Text, [Px(-50), Px(15)].map(|dx| Shape::rect(bar(dx), "sign")));

    let fit = |texts: &[String], along, tone| {
        Some(frame.fit(texts, along, center(across), Anchor::Start, tone)?.with_class("on-pause"))
    };
    let start = start + px(28);
    let end = end - px(12);
    let first_due = delayed.first().map_or(end, |(at, _)| frame.along(*at) - px(6));
    let mut last_label =
        [first_due, end].into_iter().find_map(|end| fit(texts, (start, end), Tone::Pause))?;
    let text = last_label.text.clone();
    for (at, texts) in delayed {
        let due = frame.along(*at);
        let ((_, label_end), _) = orientation.spans(last_label.area());
        if let Some(next) = fit(texts, (due + px(6), end), Tone::Plain).filter(|_| label_end <= due)
        {
            canvas.add(Depth::Text, std::mem::replace(&mut last_label, next));
        }
    }
    canvas.add(Depth::Text, last_label);
    Some(text)
}

impl Scene {
    /// Draws the extension that would bring a pause to `harmful_duration`.
    pub(crate) fn harmful_extension(
        &self,
        item: TimelineItem,
        harmful_duration: Duration,
    ) -> Option<Shape> {
        let TimelineItem::Pause { process, .. } = item else { return None };
        let frame = &self.frame;
        let lane = self.lane(process)?;
        let pause = self.handle(item)?;
        let end = pause.range.from + harmful_duration;
        if end <= pause.range.to || !frame.shows(end) {
            return None;
        }
        let (_, across) = frame.orientation.spans(pause.area);
        let area = frame.area(TimeRange::new(pause.range.to, end), across)?;
        let text = format!(
            "{} longer does harm",
            describe::duration(harmful_duration.saturating_sub(pause.duration?))
        );
        let background = self.background.iter().filter_map(Shape::as_label);
        let occupied: Vec<_> = lane.labels().chain(background).map(Label::area).collect();
        let placements = frame.orientation.strategy().placements(frame, Site::Limit(area));
        let callout = placements.into_iter().find_map(|placement| {
            let label = Label::new(&text, placement.at, placement.anchor, Tone::Outcome);
            let area = label.area();
            let (from, to) = placement.connector?;
            let connector = Shape::polyline(vec![from, Point::new(from.x, to.y), to], "lead");
            let is_free = lane.area.grown(px(6)).covers(area)
                && area.y >= Px::ZERO
                && !occupied.iter().any(|other| other.overlaps(area));
            is_free.then(|| [connector, label.into()])
        });
        let mut shapes = vec![Shape::rect(area, "more")];
        shapes.extend(callout.into_iter().flatten());
        Some(Figure::new(shapes).class("limit").test_id("limit").title(text).into())
    }
}
