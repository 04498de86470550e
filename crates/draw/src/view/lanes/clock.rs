//! Clocks that jump, run at the wrong rate or show the wrong time.

use leaseline_engine::sim::id::ProcessId;
use leaseline_engine::sim::time::{Duration, Instant};
use leaseline_engine::trace::describe;
use leaseline_engine::trace::history::ClockJump;

use crate::view::canvas::Canvas;
use crate::view::geometry::labels::Tone;
use crate::view::geometry::mark::{MarkKind, Moment, Outline};
use crate::view::geometry::px::{Area, Px, Span, px};
use crate::view::geometry::shape::{Depth, Figure, Shape, Subject};
use crate::view::geometry::site::Site;
use crate::view::geometry::size;
use crate::view::interaction::control::{Emphasis, jump_text};

/// Returns the alternative labels of a clock that runs at the wrong rate.
pub(crate) fn rate_texts(rate_ppm: i32) -> Vec<String> {
    let drift = describe::percent(rate_ppm.unsigned_abs());
    let pace = if rate_ppm > 0 { "fast" } else { "slow" };
    texts!["clock {drift}% {pace}", "{drift}% {pace}"]
}

/// Iterates over the visible jumps of a process's clock.
fn jumps<'a>(
    canvas: &Canvas<'a>,
    process: ProcessId,
) -> impl Iterator<Item = &'a ClockJump> + use<'a> {
    let frame = canvas.frame;
    // A clock that the user is about to set is drawn even before it jumps.
    let has_knob = canvas.options.emphasis != Emphasis::Quiet;
    let jumps = canvas.history.clock_steps.iter();
    jumps.filter(move |jump| {
        jump.process == process && (jump.by.micros() != 0 || has_knob) && frame.shows(jump.at)
    })
}

/// Draws a clock face on a client's `line` at each jump, and a bracket to the time that the clock
/// shows afterward.
pub(crate) fn draw_client_jumps(canvas: &mut Canvas<'_>, client: ProcessId, line: Px) {
    let frame = canvas.frame;
    for jump in jumps(canvas, client) {
        let reading =
            Instant::from_micros(jump.at.micros().saturating_add_signed(jump.by.micros()));
        let leg = Span::new(line - size::GAP_XL, line);
        let (jump_top, jump_foot) = frame.line_at(jump.at, leg);
        let (reading_top, reading_foot) = frame.line_at(reading, leg);
        let bracket = [(jump_top, jump_foot), (jump_top, reading_top), (reading_top, reading_foot)];
        // A bracket that the axis cuts short would misstate the jump.
        if jump.at.micros().checked_add_signed(jump.by.micros()).is_some() {
            canvas.add(Depth::Lines, Shape::lines(bracket, "clock-step"));
            canvas.placer.block(Area::between(jump_top, reading_top).grown(px(1)));
        }

        let center = canvas.place_symbol(jump_foot, size::SIGN, Moment::new(jump.at, jump.record));
        let hands = vec![center.shifted(Px::ZERO, px(-5)), center, center.shifted(px(4), px(2))];
        let face = Shape::circle(center, size::SIGN, "clock-face");
        let figure = Figure::new(vec![face, Shape::polyline(hands, "clock-face")]);
        canvas
            .add(Depth::Marks, figure.subject(Subject::ClockJump { client, at: jump.at, center }));
        let mark = canvas.add_mark(MarkKind::Event, Outline::Disc { center, radius: size::SIGN });
        let site = Site::Around(mark.outline.bounds().grown(size::GAP_XS));
        let priority = canvas.fault_priority(jump.record);
        if jump.by.micros() != 0 {
            // Below the lock's bar, the clock could be taken for that of the lock service.
            let text = jump_text(jump.by);
            let name = canvas.info.name(client);
            // Two lines can be centered on the face even if other marks are near.
            let wrapped = text.replacen(' ', "\n", 1);
            let texts = texts!["{name}'s {wrapped}", "{name}'s {text}", "{text}"];
            canvas.label_mark(mark, priority, site, Tone::Strong, texts);
        }
    }
}

/// Draws a line across the `bar` of a server at each jump of its clock.
pub(crate) fn draw_server_jumps(canvas: &mut Canvas<'_>, server: ProcessId, bar: Span) {
    let Canvas { frame, info, .. } = *canvas;
    for jump in jumps(canvas, server) {
        let (from, to) = frame.line_at(jump.at, bar.grown(size::OVERHANG));
        let text = jump_text(jump.by);
        let owned_text = format!("{}'s {text}", describe::process(info, server));
        let line = Figure::new(vec![Shape::lines([(from, to)], "lost crash")]);
        canvas.add(Depth::Marks, line.title(format!("{}: {owned_text}", frame.time(jump.at))));

        let area = Area::between(from, to);
        let mark = canvas.add_mark(MarkKind::Event, Outline::Box(area.grown(size::GAP_XS)));
        let priority = canvas.fault_priority(jump.record);
        if bar.length() < size::TEXT_BOX {
            // Above or below a thin row, the label would be on another server's row.
            canvas.label_mark(mark, priority, Site::Beside(area), Tone::Bad, vec![text]);
        } else {
            let texts = if info.node_count > 1 { vec![owned_text, text] } else { vec![text] };
            canvas.label_mark(mark, priority, Site::Around(area), Tone::Bad, texts);
        }
    }
}

/// Returns the alternative labels of a process's clock if it is wrong throughout the run.
pub(crate) fn error_texts(canvas: &Canvas<'_>, process: ProcessId) -> Vec<String> {
    let clock = &canvas.run.plan.kernel.processes[process.index()];
    let offset = clock.offset.micros();
    if clock.rate_ppm != 0 {
        return rate_texts(clock.rate_ppm);
    }
    if offset == 0 {
        return Vec::new();
    }
    let size = describe::short_duration(Duration::from_micros(offset.unsigned_abs()));
    let (direction, sign) = if offset < 0 { ("behind", '−') } else { ("ahead", '+') };
    texts!["clock {size} {direction}", "{size} {direction}", "{sign}{size}"]
}

/// Notes below the name of a lane, whose line is at `line`, that its clock is wrong.
pub(crate) fn draw_error(canvas: &mut Canvas<'_>, process: ProcessId, line: Px) {
    canvas.note_below_heading(line, &error_texts(canvas, process));
}
