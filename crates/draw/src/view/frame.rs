//! The coordinate system of a scene.

use leaseline::sim::time::{Instant, TimeRange};
use leaseline::trace::describe::TimeFormat;

use super::{
    Anchor, Area, Label, Orientation, Point, Px, Span, TimeScale, Tone, ViewMode, px, size,
};

/// The width below which a horizontal drawing has small margins and short headings.
pub(super) const NARROW_WIDTH: Px = px(520);

/// The thickness of a horizontal time axis with its labels.
pub(super) const AXIS_HEIGHT: Px = px(30);
/// The distance from a horizontal axis line down to the baseline of its labels.
pub(super) const AXIS_TO_BASELINE: Px = px(20);

/// Maps an instant, together with a position across the time axis, to screen coordinates.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Frame {
    /// The view that is drawn.
    pub view: ViewMode,
    /// The magnification of the whole drawing, in percent.
    pub(crate) zoom: i32,
    /// The size on the screen, if it does not follow from `zoom`.
    pub(crate) fixed_size: Option<Point>,
    /// The direction of the time axis.
    pub orientation: Orientation,
    /// The mapping from time to positions along the axis.
    pub scale: TimeScale,
    /// The width and height of the drawing, before magnification.
    pub size: Point,
    /// The extent of all lanes across the time axis.
    pub lanes: Span,
    /// The position of the axis line across the time axis.
    pub(crate) axis: Px,
    /// The end of the run, which may lie outside the visible range.
    pub(crate) until: Instant,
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

    /// Returns the CSS classes of the `<svg>` element.
    pub const fn svg_class(&self) -> &'static str {
        match self.view {
            ViewMode::Simple => "ll is-simple",
            ViewMode::Detailed => self.orientation.svg_class(),
        }
    }

    /// Returns whether the drawing is about as narrow as a phone.
    pub fn is_narrow(&self) -> bool {
        self.size.x < NARROW_WIDTH
    }

    /// Returns the space to the left of the headings in a horizontal layout.
    pub fn margin(&self) -> Px {
        px(if self.view == ViewMode::Simple && self.is_narrow() { 8 } else { 20 })
    }

    /// Returns the position of an instant along the time axis, clamped to the visible range.
    pub fn along(&self, at: Instant) -> Px {
        self.scale.x_clamped(at)
    }

    /// Returns the area of the whole drawing.
    pub fn bounds(&self) -> Area {
        Area::between(Point::default(), self.size)
    }

    /// Returns a line across the time axis.
    pub fn line_at(&self, at: Instant, across: Span) -> (Point, Point) {
        self.orientation.line_across(self.along(at), across)
    }

    /// Returns the first of `texts` that fits into `along`, written parallel to the time axis and
    /// centered on `across`.
    pub fn fit(
        &self,
        texts: &[String],
        along: Span,
        across: Px,
        anchor: Anchor,
        tone: Tone,
    ) -> Option<Label> {
        let index = texts.iter().position(|text| tone.font().width(text) <= along.length())?;
        let position = match anchor {
            Anchor::Start => along.start,
            Anchor::Middle => along.center(),
            Anchor::End => along.end,
        };
        let at = self.orientation.point(position, across);
        let label = Label::new(&texts[index], at, anchor, tone);
        let full = (index > 0).then(|| texts[0].clone());
        Some(self.orientation.strategy().align_with_axis(Label { full, ..label }))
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

    /// Returns the extent of the visible part of `range` along the time axis.
    pub(crate) fn span(&self, range: TimeRange) -> Span {
        let end = self.visible_range().to;
        Span::new(self.along(range.from.min(end)), self.along(range.to.min(end)))
    }

    /// Returns the extent of the whole time axis.
    pub(crate) fn axis_span(&self) -> Span {
        Span::new(self.scale.start(), self.scale.end())
    }

    /// Returns the space for headings, to the left of a horizontal time axis.
    pub(crate) fn gutter(&self) -> Span {
        Span::new(self.margin(), self.scale.start())
    }

    /// Returns the distance from one instant to another on the axis, even if the run has not
    /// reached them. The distance is negative if `to` is earlier.
    pub(crate) fn distance(&self, from: Instant, to: Instant) -> Px {
        self.along(to) - self.along(from)
    }

    /// Returns a line along the whole time axis.
    pub(crate) fn full_line(&self, across: Px) -> (Point, Point) {
        let axis = self.scale.range();
        self.orientation.line_along(Span::new(self.along(axis.from), self.along(axis.to)), across)
    }

    /// Returns the point of an instant, which may lie outside the plot.
    pub(crate) fn point(&self, at: Instant, across: Px) -> Point {
        self.orientation.point(self.scale.x_from_instant(at), across)
    }

    /// Returns a line along the visible part of `range`.
    pub(crate) fn line(&self, range: TimeRange, across: Px) -> (Point, Point) {
        self.orientation.line_along(self.span(range), across)
    }

    /// Returns the visible part of a bar, if any.
    pub(crate) fn area(&self, range: TimeRange, across: Span) -> Option<Area> {
        let visible = self.visible_range();
        let is_visible = range.from.max(visible.from) < range.to.min(visible.to);
        is_visible.then(|| self.orientation.area(self.span(range), across))
    }

    /// Like [`Self::area`], but widens a bar that would be too short to see.
    pub(crate) fn visible_bar(&self, range: TimeRange, across: Span) -> Option<Area> {
        let along = self.orientation.span_along(self.area(range, across)?);
        let widened = along.union(Span::around(along.center(), size::MIN_BAR.half()));
        Some(self.orientation.area(widened, across))
    }

    /// Returns the area of all lanes without their headings.
    pub(crate) fn plot(&self) -> Area {
        self.orientation.area(self.axis_span(), self.lanes)
    }

    /// Returns the area of the time axis and its labels.
    pub(crate) fn axis_area(&self) -> Area {
        let is_before_lanes = self.axis <= self.lanes.start;
        let across = if is_before_lanes {
            Span::new(Px::ZERO, self.axis)
        } else {
            Span::with_length(self.axis, AXIS_HEIGHT)
        };
        self.orientation.area(self.axis_span(), across)
    }

    /// Returns the extent of the whole drawing along the time axis.
    pub(crate) const fn edge_to_edge(&self) -> Span {
        Span::new(Px::ZERO, self.orientation.along(self.size))
    }
}
