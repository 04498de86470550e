//! A drag along an empty stretch of a lane, which draws something new there.

use leaseline_engine::sim::time::{Instant, TimeRange};

use crate::view::geometry::labels::{Anchor, CENTER_TO_BASELINE, Label, Tone};
use crate::view::geometry::mark::Outline;
use crate::view::geometry::px::{Area, Point, Px, Span, px};
use crate::view::geometry::shape::Shape;
use crate::view::geometry::size;
use crate::view::scene::{Lane, Scene};

/// The two ends of a drag along the time axis. A click has the same instant at both ends.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Stroke {
    /// The instant at which the pointer was pressed.
    pub from: Instant,
    /// The instant at which the pointer is now. It is before `from` in a backward drag.
    pub to: Instant,
}

impl Stroke {
    /// Creates the stroke of a click.
    pub const fn click(at: Instant) -> Self {
        Self { from: at, to: at }
    }

    /// Returns the time that the stroke covers, which is empty for a click.
    pub fn range(self) -> TimeRange {
        TimeRange::new(self.from.min(self.to), self.from.max(self.to))
    }
}

impl Scene {
    /// Returns the preview of a press on a lane, which covers the time `added` by a click. If that
    /// is empty, the preview is a thin mark.
    pub fn ghost(&self, lane: &Lane, added: TimeRange) -> Shape {
        let x_span = self.frame.span(added);
        let x_span = Span::with_length(x_span.start, x_span.length().max(size::CORNER));
        let outline = Area::from_spans(x_span, Span::around(lane.line, size::HOVER));
        Shape::rounded(outline, size::CORNER, "ghost-stroke")
    }

    /// Returns a hint about the position `x` on a lane's line, in the nearest place where it covers
    /// neither the cursor nor a mark. If there is no such place, the result is empty, unless the hint
    /// `is_essential`.
    pub fn hint(&self, lane: &Lane, x: Px, text: &str, is_essential: bool) -> Vec<Shape> {
        let mut places = Vec::new();
        for dx in (1..=12).map(|step| size::TAG * step) {
            for dy in [0, -8, 8, -26, 26, -36, 36].map(px) {
                let y = lane.line + CENTER_TO_BASELINE + dy;
                places.push(Label::new(text, Point::new(x + dx, y), Anchor::Start, Tone::Strong));
                places.push(Label::new(text, Point::new(x - dx, y), Anchor::End, Tone::Strong));
            }
        }

        let marks = self.marks();
        let plate = |label: &Label| label.area().grown(size::GAP_XS);
        places.retain(|label| self.frame.bounds().covers(plate(label)));
        let is_free = |label: &Label| {
            let area = plate(label);
            let covers = |mark: &Outline| match *mark {
                Outline::Line { from, to } => area.intersects_line(from, to),
                _ => area.overlaps(mark.bounds()),
            };
            lane.area.grown(size::GAP_M).covers(area) && !marks.iter().any(covers)
        };
        let last_resort = places.first().filter(|_| is_essential).cloned();
        let Some(label) = places.into_iter().find(is_free).or(last_resort) else {
            return Vec::new();
        };
        vec![Shape::rounded(plate(&label), size::CORNER, "ghost-hint"), Shape::Text(label)]
    }
}
