//! Crashes, network outages and failures of the lock service.

use leaseline::time::Instant;
use leaseline::trace::Role;

use super::ProgramTrack;
use crate::view::control::clock_step_text;
use crate::view::fault::{self, Fault};
use crate::view::{Anchor, Area, Canvas, Depth, Priority, Shape, Site, Span, Tone, center, px};

pub(super) fn draw_for_service(canvas: &mut Canvas<'_>, bar: Span) {
    let info = canvas.info;
    for fault in fault::find(canvas, |span, _| info.role(span.process) == Role::Service) {
        let mut texts = vec![fault.info.label.clone()];
        texts.extend(fault.info.crashed.map(|_| "down".to_owned()));
        if fault.info.is_instantaneous || fault.range.is_empty() {
            draw_instantaneous(canvas, &fault, (bar.0 - px(3), bar.1 + px(3)), texts);
        } else {
            draw_interval(canvas, &fault, (bar.0 - px(24), bar.0 - px(9)), texts);
        }
    }
}

/// Draws a client's faults. Outages go on the side of the line that faces away from the data.
pub(super) fn draw_for_client(canvas: &mut Canvas<'_>, track: &ProgramTrack, is_above_data: bool) {
    let Canvas { frame, info, .. } = *canvas;
    draw_clock_steps(canvas, track);
    for fault in fault::find(canvas, |span, _| span.process == track.client) {
        let description = &fault.info.description;
        if fault.info.crashed.is_some() {
            draw_crash(canvas, &fault, track);
        } else if fault.info.is_instantaneous {
            draw_instantaneous(canvas, &fault, track.pause, texts!["{description}"]);
        } else {
            let cuts = &fault.info.cuts;
            let cuts_only_service = cuts.iter().all(|(from, to)| {
                info.role(*from) == Role::Service || info.role(*to) == Role::Service
            });
            let texts = match (cuts.is_empty(), cuts_only_service && info.node_count == 1) {
                (true, _) => texts!["{description}", "slow network", "slow"],
                (false, true) => texts!["network outage", "outage"],
                (false, false) => texts!["{description}", "network outage", "outage"],
            };
            let side = if is_above_data {
                (track.lane.0, track.pause.0 - px(4))
            } else {
                (track.pause.1, track.lane.1)
            };
            let (middle, half) = (center(side), (side.1 - side.0).half().clamp(px(2), px(10)));
            draw_interval(canvas, &fault, (middle - half, middle + half), texts);
        }
    }
    for outage in canvas.history.outages_of(track.client) {
        if outage.has_ended && frame.shows(outage.range.to) {
            let site = Site::Around(Area::around(frame.point(outage.range.to, track.line), px(2)));
            canvas.queue_label(Priority::Event, site, Tone::Plain, texts!["restarts"]);
        }
    }
}

/// Draws a cross on a client's line.
fn draw_crash(canvas: &mut Canvas<'_>, fault: &Fault<'_>, track: &ProgramTrack) {
    let frame = canvas.frame;
    if !frame.shows(fault.info.at) {
        return;
    }
    let at = frame.point(fault.info.at, track.line);
    let cross = Area::around(at, px(10));
    let downtime =
        fault.info.duration.and_then(|_| frame.area(fault.range, (cross.y, cross.bottom())));
    fault.draw(canvas, Shape::cross(at, px(9), "lost crash"), downtime.unwrap_or(cross));
    canvas.placer.block(cross);
    canvas.queue_label(Priority::Fault, Site::Around(cross), Tone::BadStrong, texts!["crashes"]);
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
    let Some(area) = canvas.frame.area(fault.range, across) else { return };
    let along = (area.x + px(10), area.right() - px(2));
    let label = canvas.frame.fit(&texts, along, center(across), Anchor::Start, Tone::Bad);
    match label.filter(|label| area.h >= px(13) && canvas.placer.is_free(label.area())) {
        Some(label) => canvas.add(Depth::Text, label),
        None => canvas.queue_label(Priority::Fault, Site::Beside(area), Tone::Bad, texts),
    }
    fault.draw(canvas, Shape::rounded(area, px(3), "fault"), area);
}

/// Draws a bracket from each step of the client's clock to the time that the clock shows afterward.
fn draw_clock_steps(canvas: &mut Canvas<'_>, track: &ProgramTrack) {
    let Canvas { frame, history, .. } = *canvas;
    let steps = history.clock_steps.iter().filter(|step| step.process == track.client);
    for step in steps.filter(|step| step.by.micros() != 0 && frame.shows(step.at)) {
        let clock_reading =
            Instant::from_micros(step.at.micros().saturating_add_signed(step.by.micros()));
        let [from, to] =
            [step.at, clock_reading].map(|at| frame.line_at(at, (track.line - px(10), track.line)));
        canvas.add(Depth::Lines, Shape::lines([from, (from.0, to.0), to], "clock-step"));
        let top = Area::between(from.0, to.0).grown(px(1));
        canvas.placer.block(top);
        canvas.queue_label(
            Priority::Fault,
            Site::Beside(top),
            Tone::Strong,
            vec![clock_step_text(step.by.micros())],
        );
    }
}
