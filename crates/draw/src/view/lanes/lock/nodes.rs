//! The servers of a lock service. If a grant needs a quorum, as in Redlock, each server gets a thin
//! row below the lock's bar that shows whose key it has.

use leaseline_engine::Run;
use leaseline_engine::sim::id::ProcessId;
use leaseline_engine::sim::protocol::GrantEnd;
use leaseline_engine::sim::time::TimeRange;
use leaseline_engine::trace::Role;
use leaseline_engine::trace::history::Grant;

use crate::view::canvas::{Canvas, Priority};
use crate::view::geometry::labels::{Anchor, Label, Tone};
use crate::view::geometry::mark::{MarkKind, Outline};
use crate::view::geometry::px::{Point, Px, Span, px};
use crate::view::geometry::shape::{Appearance, Depth, Figure, Shape};
use crate::view::geometry::site::Site;
use crate::view::geometry::size;
use crate::view::geometry::text::Font;
use crate::view::lanes::clock;
use crate::view::lanes::fault::{self, Slot};

/// The distance from one row to the next, which leaves room for a server's name.
const ROW_PITCH: Px = px(13);

/// Returns the thickness of all rows together.
pub(super) fn height(run: &Run) -> Px {
    if run.report.history.node_keys.is_empty() || !treats_servers_differently(run) {
        return Px::ZERO;
    }
    size::GAP_S + ROW_PITCH * run.plan.run_info.node_count as i32
}

/// Returns the number of servers that had the holder's key at the start of a grant, if the servers
/// have their own rows.
pub(super) fn key_count(run: &Run, grant: &Grant) -> Option<usize> {
    let keys = run.report.history.node_keys.iter();
    let own = keys.filter(|key| key.client == grant.client && key.range.contains(grant.at));
    (height(run) > Px::ZERO).then(|| own.count())
}

/// Returns whether a fault or a clock affects only some of the servers. Otherwise their rows would
/// all repeat the lock's bar.
fn treats_servers_differently(run: &Run) -> bool {
    let info = &run.plan.run_info;
    let history = &run.report.history;
    let is_partial = |is_affected: &dyn Fn(ProcessId) -> bool| {
        info.nodes().any(is_affected) && !info.nodes().all(is_affected)
    };
    let has_partial_fault = info.faults.iter().enumerate().any(|(index, fault)| {
        let mut spans = history.faults.iter().filter(|span| usize::from(span.fault) == index);
        if fault.cuts.is_empty() {
            return spans.any(|span| info.role(span.process) == Role::Service);
        }
        is_partial(&|node| fault.cuts.iter().any(|link| link.touches(node)))
    });
    has_partial_fault
        || is_partial(&|node| history.clock_steps.iter().any(|jump| jump.process == node))
        || is_partial(&|node| {
            let clock = &run.plan.kernel.processes[node.index()];
            clock.rate_ppm != 0 || clock.offset.micros() != 0
        })
}

/// Draws the servers' rows, which fill `rows`, and their faults. If there are no rows, or a fault
/// affects several servers, the fault goes to the `service` slot.
pub(super) fn draw(canvas: &mut Canvas<'_>, rows: Span, service: Slot) {
    let info = canvas.info;
    let mut faults = fault::find(canvas, |span, _| info.role(span.process) == Role::Service);
    for (node, index) in info.nodes().zip(0..) {
        if rows.is_empty() {
            clock::draw_server_jumps(canvas, node, service.bar);
            continue;
        }
        let row = Span::with_length(rows.start + size::GAP_S + ROW_PITCH * index, ROW_PITCH);
        let bar = row.shrunk(size::OVERHANG);
        draw_row(canvas, node, bar);
        clock::draw_server_jumps(canvas, node, bar);

        let is_own = |fault: &mut fault::Fault<'_>| {
            fault.process == node && fault.info.cuts.iter().all(|link| link.touches(node))
        };
        let own: Vec<_> = faults.extract_if(.., is_own).collect();
        fault::draw(canvas, &own, Slot { process: node, bar, row: row.shrunk(px(1)) });
    }
    fault::draw(canvas, &faults, service);
}

/// Draws a server's name and its keys.
fn draw_row(canvas: &mut Canvas<'_>, node: ProcessId, bar: Span) {
    let Canvas { frame, info, history, .. } = *canvas;
    let name = info.name(node);
    let gutter = frame.gutter().shrunk(size::GAP_L);
    let at = Point::new(gutter.end, bar.center() + size::GAP_S);
    let text = Font::SMALL.truncate(name, gutter.length());
    canvas.add(Depth::Text, Label::new(&text, at, Anchor::End, Tone::Number));
    canvas.draw_baseline(bar.center());

    for key in history.node_keys.iter().filter(|key| key.node == node) {
        let Some(area) = canvas.reserve(key.range, bar) else { continue };
        let [from, to] = [key.range.from, key.range.to].map(|at| frame.time(at));
        let ending = if key.end_cause == Some(GrantEnd::Expiry) { ", when it expires" } else { "" };
        let title =
            format!("{name} has {}'s key from {from} to {to}{ending}", info.name(key.client));
        let shape = Shape::rounded(area, size::GAP_XS, Appearance::for_client(key.client).solid());
        canvas.add(Depth::Bars, Figure::new(vec![shape]).title(title));
    }

    let texts = Vec::from_iter(
        clock::error_texts(canvas, node).iter().map(|text| format!("{name}: {text}")),
    );
    let whole_run = TimeRange::new(frame.scale.range().from, frame.until);
    if !texts.is_empty()
        && let Some(area) = frame.area(whole_run, bar)
    {
        let mark = canvas.add_mark(MarkKind::Value, Outline::Box(area));
        canvas.label_mark(mark, Priority::Fault, Site::Around(area), Tone::Bad, texts);
    }
}
