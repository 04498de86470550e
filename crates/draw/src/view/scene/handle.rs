//! The places at which items are grabbed.

use leaseline_engine::sim::id::RecordId;
use leaseline_engine::sim::protocol::MessageName;
use leaseline_engine::sim::time::{Duration, Instant, TimeRange};

use crate::view::geometry::frame::Frame;
use crate::view::geometry::px::{Area, Point, Px, Span, px};
use crate::view::geometry::shape::Appearance;
use crate::view::geometry::size;
use crate::view::interaction::gesture::{Part, TimelineItem};

/// A target for dragging an item along the time axis.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Handle {
    /// The item that a drag edits.
    pub(crate) item: TimelineItem,
    /// The item's bounding box.
    pub area: Area,
    /// The time that the item covers in this run. Empty for a point in time.
    pub range: TimeRange,
    /// The configured duration, if it can be changed. It may extend past the end of the run.
    pub(crate) duration: Option<Duration>,
    pub(crate) record: Option<RecordId>,
    pub(crate) test_id: String,
    /// The accessible name, if the handle is a slider.
    pub(crate) name: Option<String>,
    pub(crate) title: String,
    /// The color of the circle that makes a client's start visible.
    pub(crate) ring: Option<Appearance>,
    /// The read or write that a step sends.
    pub(crate) sends: Option<MessageName>,
    /// The center of the grip that shows that a delayed message can be dragged.
    pub(crate) grip: Option<Point>,
}

/// One end of a pause or a fault.
#[derive(Clone, Copy)]
pub(crate) struct Edge {
    pub part: Part,
    /// The grip, which only a pause shows.
    pub pill: Area,
    /// The area that takes a press.
    pub target: Area,
}

impl Handle {
    /// The minimum size of a pointer target.
    pub(crate) const MIN_TARGET: Px = px(24);
    /// The distance from the center of an operation's sign to the edge of its handle.
    pub(crate) const SIGN_REACH: Px = px(13);

    /// Creates a handle for a point in time.
    pub(crate) fn point(
        item: TimelineItem,
        test_id: String,
        title: String,
        record: RecordId,
        time: Instant,
        area: Area,
    ) -> Self {
        Self {
            item,
            area,
            range: TimeRange::new(time, time),
            duration: None,
            record: Some(record),
            test_id,
            name: None,
            title,
            ring: None,
            sends: None,
            grip: None,
        }
    }

    /// Returns the outline of a grip of full size.
    pub(crate) fn pill_at(center: Point) -> Area {
        Area::centered(center, size::GAP_S * 2, size::PILL)
    }

    pub(crate) const fn is_pause(&self) -> bool {
        matches!(self.item, TimelineItem::Pause { .. })
    }

    /// Returns the area that moves a whole pause, fault or leader transfer.
    pub(crate) fn body(&self) -> Option<Area> {
        /// A finger needs more than the few pixels of a thin bar.
        const MIN_THICKNESS: Px = px(18);

        match self.item {
            TimelineItem::Pause { .. } => Some(self.area),
            TimelineItem::Fault(_) | TimelineItem::Transfer(_) => {
                let area = self.area.grown(size::GAP_S);
                Some(Area::centered(area.middle(), area.w, area.h.max(MIN_THICKNESS)))
            }
            TimelineItem::Message(_) | TimelineItem::Step { .. } => None,
        }
    }

    /// Returns the ends at which a pause or fault can be resized. A short fault has none.
    pub(crate) fn edges(&self, frame: &Frame) -> Vec<Edge> {
        let Some(body) = self.body().filter(|_| self.duration.is_some()) else { return Vec::new() };
        if !self.is_pause() && body.w <= Self::MIN_TARGET {
            return Vec::new();
        }

        // On a short item the target extends outward, so that the body can still be grabbed.
        let width = if self.is_pause() { Self::MIN_TARGET } else { size::TAG };
        let inward = width.half().min(self.area.w / 4);
        let edge = |part, at: Instant| {
            let x = frame.scale.x_from_instant(at);
            let start = x - if part == Part::Start { width - inward } else { inward };
            let center = Point::new(x, body.middle().y);
            let y_span = Span::around(center.y, body.h.max(Self::MIN_TARGET).half());
            Edge {
                part,
                pill: Area::centered(center, size::GAP_S * 2, body.h.min(size::PILL)),
                target: Area::from_spans(Span::with_length(start, width), y_span),
            }
        };

        let mut edges = vec![edge(Part::Start, self.range.from)];
        // Where the playhead cuts an item off, it does not end. Nor does a pause that never started,
        // where a restart cuts it off.
        let is_cut_off = self.record.is_none() && self.duration > Some(self.range.duration());
        if frame.now() != Some(self.range.to) && !is_cut_off {
            edges.push(edge(Part::End, self.range.to));
        }
        edges
    }
}
