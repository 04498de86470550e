//! The coordinate system of a scene.

use leaseline_engine::sim::time::{Instant, TimeRange};
use leaseline_engine::trace::describe::TimeFormat;

use crate::view::geometry::labels::{Anchor, CENTER_TO_BASELINE, Label, Tone};
use crate::view::geometry::px::{Area, Point, Px, Span, px};
use crate::view::geometry::scale::TimeScale;
use crate::view::geometry::size;

/// The width below which the drawing has small margins and short headings.
pub(crate) const NARROW_WIDTH: Px = px(520);

/// The thickness of the time axis with its labels.
pub(crate) const AXIS_HEIGHT: Px = px(30);
/// The distance from the axis line down to the baseline of its labels.
pub(crate) const AXIS_TO_BASELINE: Px = px(20);

/// Maps an instant and a y to screen coordinates.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Frame {
    /// The magnification of the whole drawing, in percent.
    pub(crate) zoom: i32,
    /// The size on the screen, if it does not follow from `zoom`.
    pub(crate) fixed_size: Option<Point>,
    /// The mapping from time to positions along the axis.
    pub scale: TimeScale,
    /// The width and height of the drawing, before magnification.
    pub size: Point,
    /// The vertical extent of all lanes.
    pub lanes: Span,
    /// The vertical position of the axis line.
    pub axis: Px,
    /// The end of the run, which may lie outside the visible range.
    pub until: Instant,
    /// Whether the run goes on after `until`, as it does during playback.
    pub(crate) is_in_progress: bool,
    pub(crate) time_format: TimeFormat,
}

impl Frame {
    /// Returns the width and height of the drawing on the screen.
    pub const fn pixel_size(&self) -> Point {
        if let Some(size) = self.fixed_size {
            return size;
        }
        Point::new(
            Px::from_tenths(self.size.x.tenths() * self.zoom / 100),
            Px::from_tenths(self.size.y.tenths() * self.zoom / 100),
        )
    }

    /// Returns whether the drawing is about as narrow as a phone.
    pub fn is_narrow(&self) -> bool {
        self.size.x < NARROW_WIDTH
    }

    /// Returns the space to the left of the headings.
    pub fn margin(&self) -> Px {
        px(if self.is_narrow() { 8 } else { 20 })
    }

    /// Returns the horizontal position of an instant, clamped to the visible range.
    pub fn x(&self, at: Instant) -> Px {
        self.scale.x_clamped(at)
    }

    /// Returns the area of the whole drawing.
    pub fn bounds(&self) -> Area {
        Area::between(Point::default(), self.size)
    }

    /// Returns a vertical line.
    pub fn line_at(&self, at: Instant, y_span: Span) -> (Point, Point) {
        y_span.vertical_at(self.x(at))
    }

    /// Returns the first of `texts` that fits into `x_span`, written parallel to the time axis and
    /// centered on `y`.
    pub fn fit(
        &self,
        texts: &[String],
        x_span: Span,
        y: Px,
        anchor: Anchor,
        tone: Tone,
    ) -> Option<Label> {
        let index = texts.iter().position(|text| tone.font().width(text) <= x_span.length())?;
        let position = match anchor {
            Anchor::Start => x_span.start,
            Anchor::Middle => x_span.center(),
            Anchor::End => x_span.end,
        };
        let at = Point::new(position, y + CENTER_TO_BASELINE);
        let label = Label::new(&texts[index], at, anchor, tone);
        let full = (index > 0).then(|| texts[0].clone());
        Some(Label { full, ..label })
    }

    /// Formats an instant.
    pub fn time(&self, at: Instant) -> String {
        self.time_format.instant(at)
    }

    /// Formats an instant to a hundredth of a second.
    pub(crate) fn precise_time(&self, at: Instant) -> String {
        self.time_format.hundredths(at)
    }

    /// Returns the instant that the run has reached, if it is still in progress.
    pub(crate) fn now(&self) -> Option<Instant> {
        self.is_in_progress.then_some(self.until)
    }

    /// Returns the part of the time axis on which events are drawn.
    pub(crate) fn visible_range(&self) -> TimeRange {
        let axis = self.scale.range();
        TimeRange::new(axis.from, self.now().map_or(axis.to, |now| now.clamp(axis.from, axis.to)))
    }

    /// Returns whether an event at this instant is drawn.
    pub(crate) fn shows(&self, at: Instant) -> bool {
        self.is_on_axis(at) && self.now().is_none_or(|now| at <= now)
    }

    /// Returns whether an instant lies on the time axis, even if the run has not reached it.
    pub(crate) fn is_on_axis(&self, at: Instant) -> bool {
        let range = self.scale.range();
        range.from <= at && at <= range.to
    }

    /// Returns the horizontal extent of the visible part of `range`.
    pub(crate) fn span(&self, range: TimeRange) -> Span {
        let end = self.visible_range().to;
        Span::new(self.x(range.from.min(end)), self.x(range.to.min(end)))
    }

    /// Returns the extent of the whole time axis.
    pub(crate) fn axis_span(&self) -> Span {
        Span::new(self.scale.start(), self.scale.end())
    }

    /// Returns the space for headings, to the left of the time axis.
    pub(crate) fn gutter(&self) -> Span {
        Span::new(self.margin(), self.scale.start())
    }

    /// Returns the distance from one instant to another on the axis, even if the run has not
    /// reached them. The distance is negative if `to` is earlier.
    pub(crate) fn distance(&self, from: Instant, to: Instant) -> Px {
        self.x(to) - self.x(from)
    }

    /// Returns a line along the whole time axis.
    pub(crate) fn full_line(&self, y: Px) -> (Point, Point) {
        let axis = self.scale.range();
        Span::new(self.x(axis.from), self.x(axis.to)).horizontal_at(y)
    }

    /// Returns the point of an instant, which may lie outside the plot.
    pub(crate) fn point(&self, at: Instant, y: Px) -> Point {
        Point::new(self.scale.x_from_instant(at), y)
    }

    /// Returns a line along the visible part of `range`.
    pub(crate) fn line(&self, range: TimeRange, y: Px) -> (Point, Point) {
        self.span(range).horizontal_at(y)
    }

    /// Returns the visible part of a bar, if any.
    pub(crate) fn area(&self, range: TimeRange, y_span: Span) -> Option<Area> {
        let visible = self.visible_range();
        let is_visible = range.from.max(visible.from) < range.to.min(visible.to);
        is_visible.then(|| Area::from_spans(self.span(range), y_span))
    }

    /// Like [`Self::area`], but widens a bar that would be too short to see.
    pub(crate) fn visible_bar(&self, range: TimeRange, y_span: Span) -> Option<Area> {
        let x_span = self.area(range, y_span)?.x_span();
        let widened = x_span.union(Span::around(x_span.center(), size::MIN_BAR.half()));
        Some(Area::from_spans(widened, y_span))
    }

    /// Returns the area of all lanes without their headings.
    pub(crate) fn plot(&self) -> Area {
        Area::from_spans(self.axis_span(), self.lanes)
    }

    /// Returns the area of the time axis and its labels.
    pub(crate) fn axis_area(&self) -> Area {
        let y_span = Span::with_length(self.axis, AXIS_HEIGHT);
        Area::from_spans(self.axis_span(), y_span)
    }

    /// Returns the horizontal extent of the whole drawing.
    pub(crate) const fn edge_to_edge(&self) -> Span {
        Span::new(Px::ZERO, self.size.x)
    }
}
