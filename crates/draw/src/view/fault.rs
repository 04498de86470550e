//! Scheduled faults: partitions, slow links, crashes, shutdowns, and failures of the lock service.

use leaseline::sim::id::{ProcessId, RecordId};
use leaseline::sim::time::TimeRange;
use leaseline::trace::history::FaultSpan;
use leaseline::trace::{FaultInfo, Role, describe};

use super::gesture::TimelineItem;
use super::{
    Area, Canvas, Depth, Figure, Handle, Point, Priority, Px, Shape, Site, Span, Tone, px,
};

/// A fault that occurred in the run.
pub(super) struct Fault<'a> {
    pub info: &'a FaultInfo,
    /// The process that recorded the fault.
    pub process: ProcessId,
    /// The time in which the fault is active. A fault without a duration lasts to the end of the
    /// run.
    pub range: TimeRange,
    record: RecordId,
}

/// Returns the faults that match `filter`, at most one for each entry in the scenario.
pub(super) fn find<'a>(
    canvas: &Canvas<'a>,
    filter: impl Fn(&FaultSpan, &FaultInfo) -> bool,
) -> Vec<Fault<'a>> {
    let mut faults = Vec::<Fault<'_>>::new();
    let until = canvas.frame.until;
    for span in &canvas.history.faults {
        let info = canvas.info.faults.get(usize::from(span.fault));
        let Some(info) = info.filter(|info| filter(span, info)) else { continue };
        let end = info.duration.map_or(until, |duration| (info.at + duration).min(until));
        // One scenario entry can have several spans: several processes may record it, and a slow
        // restart also records a crash. Keep only the last span.
        faults.retain(|fault| fault.info.index != info.index);
        faults.push(Fault {
            info,
            process: span.process,
            range: TimeRange::new(info.at, end),
            record: span.start_record,
        });
    }
    faults
}

/// Draws the faults of a process as thin bars at the edge of the current lane.
pub(super) fn draw(canvas: &mut Canvas<'_>, process: ProcessId) {
    const EDGE_GAP: Px = px(3);
    const THICKNESS: Px = px(4);
    /// Half the length of the bar of a fault that takes no time.
    const INSTANT_RADIUS: Px = px(3);

    let frame = canvas.frame;
    let across = Span::with_length(canvas.lane_span().start + EDGE_GAP, THICKNESS);
    for fault in find(canvas, |span, _| span.process == process) {
        let info = fault.info;
        let area = if info.is_instantaneous {
            let along = Span::around(frame.along(info.at), INSTANT_RADIUS);
            frame.shows(info.at).then(|| frame.orientation.area(along, across))
        } else {
            frame.area(fault.range, across)
        };
        let Some(area) = area else { continue };

        // A client's crash or shutdown is labeled on the client's line, so its bar needs no label.
        let stops_client = info.crashed.is_some_and(|id| canvas.info.role(id) == Role::Client);
        if !stops_client {
            let texts = vec![info.description.clone()];
            canvas.queue_label(Priority::Fault, Site::Fault(area), Tone::Bad, texts);
        }
        if !stops_client || canvas.layout.layers.remarks {
            fault.draw(canvas, Shape::rect(area, "fault"), area);
        }
    }
}

/// Returns the mark of a clean shutdown: a square, as on a stop button.
pub(super) fn stop_sign(center: Point, radius: Px) -> Shape {
    Shape::rounded(Area::around(center, radius), px(2), "shutdown")
}

impl Fault<'_> {
    /// Draws the fault as `shape`, with a handle that covers `area`.
    pub(super) fn draw(&self, canvas: &mut Canvas<'_>, shape: Shape, area: Area) {
        canvas.placer.block(area);
        let figure = Figure::new(vec![shape]).title(self.title(canvas));
        canvas.add(Depth::Pauses, figure.record(self.record));
        self.add_handle(canvas, area);
    }

    /// Adds the handle that moves or resizes the fault, for a caller that draws the fault itself.
    pub(super) fn add_handle(&self, canvas: &mut Canvas<'_>, area: Area) {
        canvas.add_handle(Handle {
            item: TimelineItem::Fault(self.info.index),
            area,
            range: self.range,
            duration: self.info.duration,
            record: Some(self.record),
            test_id: format!("fault-{}", self.info.index + 1),
            name: Some(self.info.description.clone()),
            title: format!("{}. Drag to move or resize it", self.title(canvas)),
            ring: None,
            stem: None,
        });
    }

    fn title(&self, canvas: &Canvas<'_>) -> String {
        let name = describe::capitalized(&self.info.description);
        let [from, to] = [self.range.from, self.range.to].map(|at| canvas.frame.time(at));
        if self.info.is_instantaneous {
            format!("{name} at {from}")
        } else {
            format!("{name}, from {from} to {to}")
        }
    }
}
