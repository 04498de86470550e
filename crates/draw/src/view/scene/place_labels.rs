//! The labels that parts of the drawing ask for, and the order in which they find room.

use crate::view::{Anchor, Area, Ground, LabelRequest, Place, Placer, Point, Px};
use leaseline::id::ProcessId;
use leaseline::time::Instant;

use super::stage::Stage;
use super::{Context, Lane, OverlapArea, overlap};

/// Labels that are asked for, and what is in their way.
pub(super) struct LabelRequests {
    pub(super) placer: Placer,
    /// Whether time runs down, so that lines run along texts and not across them.
    down: bool,
    remarks: bool,
    list: Vec<(Urgency, usize, LabelRequest)>,
}

/// Which label comes first where several want the same room.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Urgency {
    /// What a resource decided.
    Outcome,
    /// How long several clients believe at the same time.
    Overlap,
    /// What a client does when it wakes, a crash, a fault.
    Wakes,
    /// What a client believes.
    Belief,
    /// What a client hears.
    News,
    /// The same once more.
    Repetition,
    /// What is good to know.
    Remark,
}

/// The most labels that are tried; a drawing with more requests is too full for the rest.
const MOST_LABELS: usize = 400;

impl LabelRequests {
    pub(super) fn new(stage: &Stage) -> Self {
        let (placer, down) = (Placer::new(stage.bounds()), stage.plane.is_down());
        Self { placer, down, remarks: stage.layers.remarks, list: Vec::new() }
    }

    pub(super) fn add(&mut self, urgency: Urgency, lane: ProcessId, mut request: LabelRequest) {
        if self.down {
            request.crossings = usize::from(urgency <= Urgency::Wakes);
        }
        if !request.texts.is_empty() && self.list.len() < MOST_LABELS * 4 {
            self.list.push((urgency, lane.index(), request));
        }
    }

    /// Asks for a label that nobody needs to follow the run.
    pub(super) fn add_remark(&mut self, urgency: Urgency, lane: ProcessId, request: LabelRequest) {
        if self.remarks {
            self.add(urgency, lane, request);
        }
    }

    /// Places the labels, most urgent first.
    pub(super) fn place(
        mut self,
        context: &Context<'_>,
        lanes: &mut [Lane],
        overlaps: &mut [OverlapArea],
    ) {
        self.list.sort_by_key(|(urgency, ..)| *urgency);
        let both = self.list.partition_point(|(urgency, ..)| *urgency < Urgency::Overlap);
        for (n, (_, lane, request)) in self.list.into_iter().take(MOST_LABELS).enumerate() {
            if n == both {
                overlap::label(overlaps, context, &mut self.placer);
            }
            let Some(mut label) = self.placer.place(request) else { continue };
            // Further nodes of the lock service have no lanes, so places and process numbers differ.
            let Some(lane) = lanes.iter_mut().find(|it| it.process.index() == lane) else {
                continue;
            };
            label.ground = ground(context, lane, overlaps, label.area());
            lane.labels.push(label);
        }
    }
}

/// The background of a label.
fn ground(context: &Context<'_>, lane: &Lane, overlaps: &[OverlapArea], area: Area) -> Ground {
    if let Some(overlap) = overlaps.iter().find(|overlap| overlap.area.overlaps(area)) {
        return if overlap.area.covers(area) { Ground::OverlapArea } else { Ground::Mixed };
    }
    let middle = area.middle();
    let ends = [Point::new(area.x, middle.y), Point::new(area.right(), middle.y)];
    let refuses = |at| lane.chart.as_ref().is_some_and(|it| it.refuses(context.stage.plane, at));
    match ends.map(refuses) {
        [false, false] => Ground::Surface,
        [true, true] => Ground::Fence,
        _ => Ground::Mixed,
    }
}

/// A place for a label near an instant on a line, from best to worst: beside the instant above
/// the line, `gap` pixels from it, then in the rows above that.
pub(super) fn near(stage: &Stage, at: Instant, line: Px, rows: i32, gap: i32) -> Vec<Place> {
    let along = stage.scale.x_clamped(at);
    let mut list = Vec::new();
    if stage.plane.is_down() {
        for shift in [4, 16, -8, 28] {
            let y = along + Px::whole(shift);
            list.push(Place::new(Point::new(line + Px::whole(8), y), Anchor::Start));
            list.push(Place::new(Point::new(line - Px::whole(8), y), Anchor::End));
        }
        return list;
    }
    let shifts = [gap, -gap, gap + 7, -gap - 7]
        .map(|it| (it, if it > 0 { Anchor::Start } else { Anchor::End }));
    let mut bare = Vec::new();
    for row in 0..rows {
        let y = line - Px::whole(9 + 16 * row);
        let lead = (Point::new(along, line - Px::whole(4)), Point::new(along, y - Px::whole(8)));
        for (shift, anchor) in shifts.into_iter().chain([(0, Anchor::Middle)]) {
            let place = Place::new(Point::new(along + Px::whole(shift), y), anchor);
            if row == 0 {
                list.push(place);
            } else if shift.abs() == gap {
                list.push(place.led(lead.0, lead.1));
                bare.push(place);
            }
        }
    }
    // Where something is in the way of a leader line, the label has none.
    list.append(&mut bare);
    list
}
