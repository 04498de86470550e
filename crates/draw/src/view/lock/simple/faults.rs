//! Crashes, shutdowns, network outages and failures of the lock service.
//!
//! The Simple view always runs left to right, so most of this module uses x and y directly. The
//! Detailed view borrows the two functions that draw clock steps.

use leaseline::sim::id::ProcessId;
use leaseline::sim::time::{Duration, Instant};
use leaseline::trace::{Role, describe};

use super::ProgramTrack;
use crate::view::control::{clock_rate_texts, clock_step_text};
use crate::view::fault::{self, Fault};
use crate::view::pause::MIN_LABELED_THICKNESS;
use crate::view::{
    Anchor, Area, Canvas, Depth, Figure, LabelRequest, Placement, Point, Priority, Px, Room, Shape,
    Site, Span, Tone, px,
};

/// The distance by which the line of an instantaneous event extends past the lock's bar.
pub(super) const LINE_OVERHANG: Px = px(3);

/// Draws the lock service's faults across or above the lock's bar.
pub(super) fn draw_for_service(canvas: &mut Canvas<'_>, bar: Span) {
    const BLOCK_GAP: Px = px(9);
    const BLOCK_THICKNESS: Px = px(15);

    let info = canvas.info;
    draw_service_clock_steps(canvas, bar);
    draw_clock_error(canvas, info.service(), bar.center());
    for fault in fault::find(canvas, |span, _| info.role(span.process) == Role::Service) {
        let mut texts = vec![fault.info.label.clone()];
        texts.extend(fault.info.crashed.map(|_| "down".to_owned()));
        if fault.info.is_instantaneous || fault.range.is_empty() {
            draw_instantaneous(canvas, &fault, bar.grown(LINE_OVERHANG), texts);
        } else {
            let above_bar =
                Span::with_length(bar.start - BLOCK_GAP - BLOCK_THICKNESS, BLOCK_THICKNESS);
            draw_interval(canvas, &fault, above_bar, texts);
        }
    }
}

/// Draws a client's faults. Outages go on the side of the line that faces away from the data.
pub(super) fn draw_for_client(canvas: &mut Canvas<'_>, track: &ProgramTrack, is_above_data: bool) {
    const PAUSE_CLEARANCE: Px = px(4);
    const MAX_HALF_THICKNESS: Px = px(10);

    let frame = canvas.frame;
    draw_clock_steps(canvas, track.client, track.line);
    draw_clock_error(canvas, track.client, track.line);

    for fault in fault::find(canvas, |span, _| span.process == track.client) {
        let description = &fault.info.description;
        if fault.info.crashed.is_some() {
            draw_crash(canvas, &fault, track);
        } else if fault.info.is_instantaneous {
            draw_instantaneous(canvas, &fault, track.pause, texts!["{description}"]);
        } else {
            let side = if is_above_data {
                Span::new(track.lane.start, track.pause.start - PAUSE_CLEARANCE)
            } else {
                Span::new(track.pause.end, track.lane.end)
            };
            let half_thickness = side.length().half().clamp(px(2), MAX_HALF_THICKNESS);
            let texts = network_fault_texts(canvas, &fault, track.client);
            draw_interval(canvas, &fault, Span::around(side.center(), half_thickness), texts);
        }
    }

    for outage in canvas.history.outages_of(track.client) {
        if outage.has_ended && frame.shows(outage.range.to) {
            let site = Site::Around(Area::around(frame.point(outage.range.to, track.line), px(2)));
            canvas.queue_label(Priority::Event, site, Tone::Plain, texts!["restarts"]);
        }
    }
}

/// Returns the alternative labels of a fault that slows or cuts a client's links.
fn network_fault_texts(canvas: &Canvas<'_>, fault: &Fault<'_>, client: ProcessId) -> Vec<String> {
    let info = canvas.info;
    let description = &fault.info.description;
    let cuts = &fault.info.cuts;
    let is_service = |process| info.role(process) == Role::Service;
    let cuts_only_service = cuts.iter().all(|link| is_service(link.from) || is_service(link.to));

    // A fault that cuts no link only slows one.
    if cuts.is_empty() {
        texts!["{description}", "slow network", "slow"]
    } else if cuts_only_service && info.node_count == 1 {
        let name = info.name(client);
        texts!["outage between {name} and the lock service", "network outage", "outage"]
    } else {
        texts!["{description}", "network outage", "outage"]
    }
}

/// Draws a crash or a shutdown on a client's line.
fn draw_crash(canvas: &mut Canvas<'_>, fault: &Fault<'_>, track: &ProgramTrack) {
    const MARK_RADIUS: Px = px(10);
    const CROSS_RADIUS: Px = px(9);
    const STOP_SIGN_RADIUS: Px = px(7);

    let frame = canvas.frame;
    if !frame.shows(fault.info.at) {
        return;
    }
    let at = frame.point(fault.info.at, track.line);
    let mark = Area::around(at, MARK_RADIUS);
    // If the client restarts, the handle covers the whole downtime.
    let downtime =
        fault.info.duration.and_then(|_| frame.area(fault.range, Span::new(mark.y, mark.bottom())));

    let is_paused =
        canvas.history.pauses_of(track.client).any(|pause| pause.range.contains(fault.info.at));
    let (shape, texts) = if !fault.info.is_shutdown {
        (Shape::cross(at, CROSS_RADIUS, "lost crash"), texts!["crashes"])
    } else if is_paused {
        // A paused client cannot act on the signal yet.
        (fault::stop_sign(at, STOP_SIGN_RADIUS), texts!["told to shut down", "shutdown"])
    } else {
        (fault::stop_sign(at, STOP_SIGN_RADIUS), texts!["shuts down"])
    };
    fault.draw(canvas, shape, downtime.unwrap_or(mark));
    canvas.placer.block(mark);
    canvas.queue_label(Priority::Fault, Site::Around(mark), Tone::BadStrong, texts);
}

/// Draws a fault that takes no time as a line across the lane.
fn draw_instantaneous(
    canvas: &mut Canvas<'_>,
    fault: &Fault<'_>,
    across: Span,
    texts: Vec<String>,
) {
    if canvas.frame.shows(fault.info.at) {
        let (from, to) = canvas.frame.line_at(fault.info.at, across);
        let area = Area::between(from, to);
        fault.draw(canvas, Shape::lines([(from, to)], "lost crash"), area.grown(px(3)));
        canvas.queue_label(Priority::Fault, Site::Around(area), Tone::Bad, texts);
    }
}

/// Draws a lasting fault as a block, with its label inside if there is room.
fn draw_interval(canvas: &mut Canvas<'_>, fault: &Fault<'_>, across: Span, texts: Vec<String>) {
    const TEXT_INDENT: Px = px(10);
    const END_MARGIN: Px = px(2);
    const CORNER_RADIUS: Px = px(3);

    let Some(area) = canvas.frame.area(fault.range, across) else { return };
    let along = Span::new(area.x, area.right()).inset(TEXT_INDENT, END_MARGIN);
    let label = canvas.frame.fit(&texts, along, across.center(), Anchor::Start, Tone::Bad);
    let is_thick_enough = area.h >= MIN_LABELED_THICKNESS;
    match label.filter(|label| is_thick_enough && canvas.placer.is_free(label.area())) {
        Some(label) => canvas.add(Depth::Text, label),
        None => canvas.queue_label(Priority::Fault, Site::Beside(area), Tone::Bad, texts),
    }
    fault.draw(canvas, Shape::rounded(area, CORNER_RADIUS, "fault"), area);
}

/// Draws a bracket from each step of the client's clock to the time that the clock shows afterward.
pub(in crate::view) fn draw_clock_steps(canvas: &mut Canvas<'_>, client: ProcessId, line: Px) {
    const BRACKET_HEIGHT: Px = px(10);
    /// The distance in pixels from the clock face down to the baseline of a label below it.
    const BELOW_FACE: i32 = 26;
    const MAX_CROSSINGS: usize = 3;

    let Canvas { frame, history, strategy, .. } = *canvas;
    let steps = history.clock_steps.iter().filter(|step| step.process == client);
    for step in steps.filter(|step| step.by.micros() != 0 && frame.shows(step.at)) {
        let clock_reading =
            Instant::from_micros(step.at.micros().saturating_add_signed(step.by.micros()));
        let leg = Span::new(line - BRACKET_HEIGHT, line);
        let (step_top, step_foot) = frame.line_at(step.at, leg);
        let (reading_top, reading_foot) = frame.line_at(clock_reading, leg);
        let bracket = [(step_top, step_foot), (step_top, reading_top), (reading_top, reading_foot)];
        canvas.add(Depth::Lines, Shape::lines(bracket, "clock-step"));
        draw_clock_face(canvas, step_foot);
        let crossbar = Area::between(step_top, reading_top).grown(px(1));
        canvas.placer.block(crossbar);

        // A long bracket has no room beside it, so also try above and below the clock face.
        let mut placements = strategy.placements(frame, Site::Beside(crossbar));
        let corner = Area::around(step_top, Px::ZERO);
        placements.extend(strategy.placements(frame, Site::Around(corner)));
        placements.push(Placement::near(step_foot, 0, BELOW_FACE, Anchor::Middle));
        let request = LabelRequest {
            texts: vec![clock_step_text(step.by.micros())],
            tone: Tone::Strong,
            placements,
            within: strategy.label_bounds(frame, canvas.lane_span()),
            max_crossings: MAX_CROSSINGS,
        };
        canvas.queue_label_request(Priority::Fault, request);
    }
}

fn draw_clock_face(canvas: &mut Canvas<'_>, at: Point) {
    const RADIUS: Px = px(8);

    let hands = vec![at.shifted(Px::ZERO, px(-5)), at, at.shifted(px(4), px(2))];
    let face = [Shape::circle(at, RADIUS, "clock-face"), Shape::polyline(hands, "clock-face")];
    canvas.extend(Depth::Marks, face);
    canvas.placer.block(Area::around(at, RADIUS));
}

/// Draws a line across the lock's bar at each step of a lock server's clock.
pub(in crate::view) fn draw_service_clock_steps(canvas: &mut Canvas<'_>, bar: Span) {
    let Canvas { frame, info, history, .. } = *canvas;
    let steps = history.clock_steps.iter().filter(|step| info.role(step.process) == Role::Service);
    for step in steps.filter(|step| step.by.micros() != 0 && frame.shows(step.at)) {
        let (from, to) = frame.line_at(step.at, bar.grown(LINE_OVERHANG));
        let text = clock_step_text(step.by.micros());
        let title =
            format!("{}: {}, {text}", frame.time(step.at), describe::process(info, step.process));
        let line = Figure::new(vec![Shape::lines([(from, to)], "lost crash")]);
        canvas.add(Depth::Marks, line.title(title));
        let site = Site::Around(Area::between(from, to));
        canvas.queue_label(Priority::Fault, site, Tone::Bad, vec![text]);
    }
}

/// Notes below a lane's name that its clock runs at the wrong rate or shows the wrong time.
fn draw_clock_error(canvas: &mut Canvas<'_>, process: ProcessId, line: Px) {
    const NOTE_OFFSET: Px = px(20);

    let Canvas { run, frame, layout, .. } = *canvas;
    let clock = &run.plan.kernel.processes[process.index()];
    let offset = clock.offset.micros();
    let texts = if clock.rate_ppm != 0 {
        clock_rate_texts(clock.rate_ppm)
    } else if offset != 0 {
        let size = describe::short_duration(Duration::from_micros(offset.unsigned_abs()));
        let direction = if offset < 0 { "behind" } else { "ahead" };
        texts!["clock {size} {direction}", "{size} {direction}"]
    } else {
        return;
    };
    // Lessons hide remarks. There, the knob that sets the clock has its own caption.
    if layout.layers.remarks && canvas.metrics.room > Room::Tight {
        let gutter = frame.gutter().inset(Px::ZERO, px(2));
        let label = frame.fit(&texts, gutter, line + NOTE_OFFSET, Anchor::Start, Tone::Bad);
        canvas.extend(Depth::Text, label);
    }
}
