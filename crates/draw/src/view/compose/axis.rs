//! The time axis and the playhead's chip.

use leaseline_engine::sim::time::Instant;
use leaseline_engine::trace::describe;

use crate::view::canvas::Canvas;
use crate::view::geometry::frame::{AXIS_TO_BASELINE, Frame};
use crate::view::geometry::labels::{Anchor, Label, Tone};
use crate::view::geometry::px::{Area, Point, Px, Span, px};
use crate::view::geometry::shape::{Depth, Shape};
use crate::view::geometry::text::Font;
use crate::view::geometry::ticks::ticks;

/// Draws the axis, and returns the tick labels.
pub(crate) fn draw(canvas: &mut Canvas<'_>) -> Vec<Label> {
    let Canvas { frame, metrics, .. } = *canvas;
    let mut axis = vec![frame.full_line(frame.axis)];
    let mut labels = Vec::new();
    for tick in ticks(&frame.scale, frame.time_format, metrics.tick_spacing) {
        let length = if tick.text.is_some() { px(5) } else { Px::ZERO };
        axis.push(frame.line_at(tick.at, Span::with_length(frame.axis, length)));
        if let Some(text) = &tick.text {
            labels.push(tick_label(frame, frame.x(tick.at), text));
        }
    }

    // An axis that shows the time of day needs no name. In the playground, Play takes its place.
    if frame.time_format.start.is_none() && !canvas.layout.has_table {
        let at = Point::new(frame.margin(), frame.axis + AXIS_TO_BASELINE);
        labels.push(Label::new("time →", at, Anchor::Start, Tone::Number).with_class("axis-name"));
    }
    canvas.add(Depth::Guides, Shape::lines(axis, "axis"));

    // Each collapsed interval is labeled with its true duration.
    for gap in frame.scale.gaps().iter() {
        let Some(area) = frame.area(gap, frame.lanes) else { continue };
        canvas.add(Depth::Grid, Shape::rect(area, "break"));
        let duration = describe::duration(gap.duration());
        labels.push(tick_label(frame, frame.span(gap).center(), &duration));
    }
    labels
}

fn tick_label(frame: &Frame, x: Px, text: &str) -> Label {
    let max_x = frame.size.x - px(2) - Font::SMALL.width(text).half();
    let at = Point::new(x.min(max_x), frame.axis + AXIS_TO_BASELINE);
    Label::new(text, at, Anchor::Middle, Tone::Number)
}

impl Frame {
    /// Returns the area and the shapes of the chip that shows the playhead's time.
    pub(crate) fn playhead_chip(&self, at: Instant) -> (Area, [Shape; 3]) {
        const NOTCH_SIZE: Px = px(5);
        /// The distance by which the notch reaches into the chip.
        const NOTCH_OVERLAP: Px = Px::from_tenths(5);

        let x = self.x(at);
        let time = self.time(at);
        let w = Font::SMALL_BOLD.width(&time).max(px(34)) + px(14);
        let left = (x - w.half()).min(self.size.x - w);
        let area = Area { x: left, y: self.axis + NOTCH_SIZE, w, h: px(20) };

        // The notch points at the lanes.
        let base = area.y + NOTCH_OVERLAP;
        let tip = area.y - NOTCH_SIZE;
        let (left, right) = Span::around(x, NOTCH_SIZE).horizontal_at(base);
        // A triangle, from one end of its base to the tip and on to the other end.
        let notch = Shape::polyline(vec![left, Point::new(x, tip), right], "chip");
        let label =
            Label::centered(&time, area.middle(), Tone::Number).with_class("chip-text quiet");
        (area, [Shape::rounded(area, px(3), "chip"), notch, label.into()])
    }
}
