//! Faults with an instant: partitions, slow links, crashes, and faults of the lock service.

use crate::view::gesture::TimelineItem;
use crate::view::{Anchor, Area, LabelRequest, Place, Point, Px, Tone};
use leaseline::id::ProcessId;
use leaseline::time::{Instant, TimeRange};
use leaseline::trace::history::FaultSpan;
use leaseline::trace::{FaultInfo, words};

use super::stage::Span;
use super::{Context, FaultBar, LabelRequests, Urgency};

/// The width of a fault that has no length.
const INSTANT: Px = Px::whole(6);

/// The faults of a process, as thin bars at its lane's edge.
pub(super) fn faults(
    context: &Context<'_>,
    process: ProcessId,
    lane: Span,
    labels: &mut LabelRequests,
) -> Vec<FaultBar> {
    let mut list: Vec<FaultBar> = Vec::new();
    for fault in context.history.faults.iter().filter(|fault| fault.process == process) {
        let Some(bar) = bar(context, fault, lane) else { continue };
        // A restart that takes time is two faults, one of them a crash: they share a bar.
        list.retain(|it| it.item != bar.item);
        list.push(bar);
    }
    for bar in &list {
        labels.placer.block(bar.area);
        if !bar.has_cross {
            name(context, process, lane, bar, labels);
        }
    }
    // A bar without a name is for whoever edits the fault.
    list.retain(|bar| context.stage.layers.remarks || !bar.has_cross);
    list
}

fn bar(context: &Context<'_>, fault: &FaultSpan, lane: Span) -> Option<FaultBar> {
    let (stage, number) = (context.stage, usize::from(fault.fault));
    let info = context.run_info.faults.get(number)?;
    let across = (lane.0 + Px::whole(3), lane.0 + Px::whole(7));
    let until = context.config.until;
    let ends = info.length.map_or(until, |length| (info.at + length).min(until));
    let area = if info.instant {
        let along = stage.scale.x_from_instant(info.at);
        let half = INSTANT.half();
        stage.shows(info.at).then(|| stage.plane.area((along - half, along + half), across))?
    } else {
        stage.area(TimeRange::new(info.at, ends), across)?
    };
    Some(fault_bar(context.run_info.time, fault, info, ends, area))
}

/// A fault that is seen to end at an instant, drawn there.
pub(in crate::view) fn fault_bar(
    time: words::TimeFormat,
    fault: &FaultSpan,
    info: &FaultInfo,
    ends: Instant,
    area: Area,
) -> FaultBar {
    let phrase = &info.phrase;
    let title = if info.instant {
        format!("{} at {}", words::capitalized(phrase), time.instant(info.at))
    } else {
        let (from, to) = (time.instant(info.at), time.instant(ends));
        format!("{}, from {from} to {to}", words::capitalized(phrase))
    };
    FaultBar {
        item: TimelineItem::Fault(info.place),
        has_cross: info.crashes_client,
        record: fault.began,
        name: phrase.clone(),
        begins: info.at,
        lasts: info.length,
        area,
        title,
    }
}

fn name(
    context: &Context<'_>,
    process: ProcessId,
    lane: Span,
    bar: &FaultBar,
    labels: &mut LabelRequests,
) {
    if context.stage.plane.is_down() {
        return;
    }
    let Area { x, .. } = bar.area;
    let y = bar.area.bottom() + Px::whole(11);
    let places = [(x, Anchor::Start), (bar.area.right(), Anchor::End)]
        .map(|(x, anchor)| Place::new(Point::new(x, y), anchor));
    let within = context.within(lane);
    let request = LabelRequest::new(vec![bar.name.clone()], Tone::Bad, places.to_vec(), within);
    labels.add(Urgency::Wakes, process, request);
}
