//! A drag along an empty stretch of a lane, which draws something new there.

use crate::view::geometry::px::Area;
use leaseline::sim::time::{Duration, Instant, TimeRange};

use crate::view::geometry::labels::{Anchor, CENTER_TO_BASELINE, Label, Tone};
use crate::view::geometry::px::{Point, Px, Span, px};
use crate::view::geometry::scale::{TimeScale, snap};
use crate::view::geometry::shape::Shape;
use crate::view::geometry::size;
use crate::view::interaction::gesture::Precision;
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

/// A press on a lane that may become a [`Stroke`]. Positions are in pixels along the time axis.
#[derive(Clone, Copy, Debug)]
pub struct StrokeDrag {
    tick: Duration,
    stroke: Stroke,
}

impl StrokeDrag {
    /// Starts tracking a press. Times snap to multiples of `tick`.
    pub fn new(pressed_at: f64, tick: Duration, scale: &TimeScale) -> Self {
        let stroke = Stroke::click(snap(scale.instant_from_x(pressed_at), tick));
        Self { tick, stroke }
    }

    /// Returns the stroke so far.
    pub const fn stroke(&self) -> Stroke {
        self.stroke
    }

    /// Handles a pointer move, and returns the stroke.
    pub fn move_to(&mut self, at: f64, precision: Precision, scale: &TimeScale) -> Stroke {
        let tick = precision.scale(self.tick);
        let mut to = snap(scale.instant_from_x(at), tick);
        // A drag that returns to its start must not turn into a click, which adds a long pause.
        if to == self.stroke.from {
            to += tick;
        }

        self.stroke.to = to;
        self.stroke
    }
}

impl Scene {
    /// Returns the preview of a press at `x` on a lane, with a `hint`. It covers the time `added` by a
    /// click. If a click adds nothing there, or nothing that lasts, the preview is a thin mark.
    pub fn ghost(&self, lane: &Lane, x: Px, added: Option<TimeRange>, hint: &str) -> Vec<Shape> {
        const MIN_LENGTH: Px = px(3);

        let frame = &self.frame;
        let x_span =
            added.map_or(Span::at(x), |range| Span::new(frame.x(range.from), frame.x(range.to)));
        let x_span = Span::with_length(x_span.start, x_span.length().max(MIN_LENGTH));
        let outline = Area::from_spans(x_span, Span::around(lane.line, size::HOVER));

        // The hint stays near the pointer, but clear of the cursor.
        let baseline = lane.line + CENTER_TO_BASELINE;
        let after = Point::new(x + size::TAG, baseline);
        let before = Point::new(x - size::TAG, baseline);
        let mut label = Label::new(hint, after, Anchor::Start, Tone::Strong);
        if label.area().right() + size::GAP_S > frame.size.x {
            label = Label::new(hint, before, Anchor::End, Tone::Strong);
        }
        vec![
            Shape::rounded(outline, size::CORNER, "ghost-stroke"),
            Shape::rounded(label.area().grown(size::GAP_S), size::CORNER, "ghost-hint"),
            Shape::Text(label),
        ]
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::view::geometry::px::{Px, px};

    fn at(millis: u64) -> Instant {
        Instant::ZERO + Duration::from_millis(millis)
    }

    /// Presses at 5 s on an axis with 100 pixels per second, and then moves through `positions`.
    fn drag(positions: &[f64]) -> StrokeDrag {
        let scale = TimeScale::new(TimeRange::new(at(0), at(10_000)), Px::ZERO, px(1000));
        let mut drag = StrokeDrag::new(500.0, Duration::from_millis(100), &scale);
        for position in positions {
            drag.move_to(*position, Precision::Normal, &scale);
        }
        drag
    }

    #[test]
    fn a_drag_covers_its_range_in_either_direction() {
        assert_eq!(drag(&[812.0]).stroke().range(), TimeRange::new(at(5000), at(8100)));
        assert_eq!(drag(&[800.0, -40.0]).stroke().range(), TimeRange::new(at(0), at(5000)));
    }

    #[test]
    fn a_drag_back_to_the_start_stays_a_drag() {
        assert!(!drag(&[800.0, 500.0]).stroke().range().is_empty());
    }
}
