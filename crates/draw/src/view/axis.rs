//! The time axis, the grid, and the playhead's chip.

use leaseline::sim::time::Instant;
use leaseline::trace::describe;

use super::frame::AXIS_TO_BASELINE;
use super::ticks::{ticks, without_unit};
use super::{Anchor, Area, Canvas, Depth, Frame, Label, Point, Px, Shape, Span, Tone, px};

/// Draws the axis and the grid, and returns the tick labels.
pub(super) fn draw(canvas: &mut Canvas<'_>) -> Vec<Label> {
    let Canvas { frame, metrics, strategy, .. } = *canvas;
    let grid_span = Span::new(frame.lanes.start, frame.lanes.end.max(frame.axis));
    let mut axis = vec![frame.full_line(frame.axis)];
    let mut grid = Vec::new();
    let mut labels = Vec::new();
    for tick in ticks(&frame.scale, frame.time_format, metrics.tick_spacing) {
        let length = if tick.text.is_some() { metrics.major_tick } else { metrics.minor_tick };
        axis.push(frame.line_at(tick.at, Span::with_length(frame.axis, length)));
        if let Some(text) = &tick.text {
            let text = if metrics.terse { without_unit(text) } else { text };
            grid.push(frame.line_at(tick.at, grid_span));
            labels.push(strategy.tick_label(frame, frame.along(tick.at), text));
        }
    }

    // The Simple view has no grid. It names its axis instead, unless that shows the time of day.
    if !canvas.is_simple() {
        canvas.add(Depth::Grid, Shape::lines(grid, "grid"));
    } else if frame.time_format.start.is_none() {
        let at = Point::new(frame.margin(), frame.axis + AXIS_TO_BASELINE);
        labels.push(Label::new("time →", at, Anchor::Start, Tone::Number).with_class("axis-name"));
    }
    canvas.add(Depth::Guides, Shape::lines(axis, "axis"));

    // Each collapsed interval is labeled with its true duration.
    for gap in frame.scale.gaps().iter() {
        let Some(area) = frame.area(gap, frame.lanes) else { continue };
        canvas.add(Depth::Grid, Shape::rect(area, "break"));
        let duration = describe::duration(gap.duration());
        labels.push(strategy.tick_label(frame, frame.span(gap).center(), &duration));
    }
    labels
}

impl Frame {
    /// Returns the area and the shapes of the chip that shows the playhead's time.
    pub(crate) fn playhead_chip(&self, at: Instant) -> (Area, [Shape; 3]) {
        const NOTCH_SIZE: Px = px(5);
        /// The distance by which the notch reaches into the chip.
        const NOTCH_OVERLAP: Px = Px::from_tenths(5);

        let orientation = self.orientation;
        let along = self.along(at);
        let time = self.time(at);
        let (area, text) = orientation.strategy().playhead_chip(self, along, &time);

        // The notch points at the lanes.
        let across = orientation.span_across(area);
        let (base, tip) = if across.start > self.axis {
            (across.start + NOTCH_OVERLAP, across.start - NOTCH_SIZE)
        } else {
            (across.end - NOTCH_OVERLAP, across.end + NOTCH_SIZE)
        };
        let (left, right) = orientation.line_along(Span::around(along, NOTCH_SIZE), base);
        // A triangle, from one end of its base to the tip and on to the other end.
        let notch = Shape::polyline(vec![left, orientation.point(along, tip), right], "chip");
        let label =
            Label::centered(text, area.middle(), Tone::Number).with_class("chip-text quiet");
        (area, [Shape::rounded(area, px(3), "chip"), notch, label.into()])
    }
}
