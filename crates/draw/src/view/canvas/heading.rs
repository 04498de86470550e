//! The name and the badge of a lane, in the gutter.

use crate::view::geometry::frame::Frame;
use crate::view::geometry::labels::{LINE_HEIGHT, Label, Tone};
use crate::view::geometry::px::{Point, Px, Span, px};
use crate::view::geometry::shape::{Appearance, Shape};

/// The heading of a lane.
#[derive(Default)]
pub(crate) struct Heading {
    pub lane: Span,
    /// The baseline of the name.
    pub baseline: Px,
    /// Whether a name on two lines must end at the baseline, because text follows it.
    pub wraps_upward: bool,
    /// Alternative names, from longest to shortest.
    pub names: Vec<String>,
    /// The appearance of the badge before the name, if there is one.
    pub appearance: Option<Appearance>,
    /// The width that the name leaves free. If negative, the name may reach past the gutter.
    pub reserved_width: Px,
}

impl Heading {
    /// The room for a badge before the name.
    pub(crate) const BADGE_INDENT: Px = px(18);

    pub(crate) fn shapes(&self, frame: &Frame) -> Vec<Shape> {
        let indent = if self.appearance.is_some() { Self::BADGE_INDENT } else { Px::ZERO };
        let at = Point::new(frame.margin() + indent, self.baseline);
        let gap = if frame.is_narrow() { Px::ZERO } else { px(6) };
        self.wrapped_name_and_badge(at, frame.scale.start() - at.x - self.reserved_width - gap)
    }

    /// Returns the badge, and the first name that fits `width` with its baseline starting at `at`.
    fn name_and_badge(&self, at: Point, width: Px) -> Vec<Shape> {
        /// The center of the badge, relative to the start of the name's baseline.
        const BADGE_OFFSET: Point = Point::new(Px::from_tenths(-115), Px::from_tenths(-45));

        let mut shapes = Vec::new();
        if let Some(appearance) = self.appearance {
            let center = at.shifted(BADGE_OFFSET.x, BADGE_OFFSET.y);
            shapes.push(Shape::Badge { at: center, appearance, class: appearance.solid() });
        }
        let fitting = self.names.iter().find(|name| Tone::Name.font().width(name) <= width);
        if let Some(name) = fitting.or(self.names.last()) {
            shapes.push(Label::truncated(name, at, Tone::Name, width).into());
        }
        shapes
    }

    /// Like [`Self::name_and_badge`], but a name that would be cut takes two lines instead.
    fn wrapped_name_and_badge(&self, at: Point, width: Px) -> Vec<Shape> {
        const TWO_LINES: Px = px(26);

        let font = Tone::Name.font();
        let mut shapes = self.name_and_badge(at, width);
        let is_cut = self.names.iter().all(|name| font.width(name) > width);
        let has_room = self.lane.length() >= TWO_LINES;
        let Some(name) = self.names.last().filter(|_| is_cut && has_room) else { return shapes };

        // The last line keeps the baseline if text follows it. Otherwise the lines are centered.
        let rise = if self.wraps_upward { LINE_HEIGHT } else { LINE_HEIGHT.half() };
        let mut line_start = at.shifted(Px::ZERO, -rise);
        shapes.retain(|shape| shape.as_label().is_none());
        for line in font.split_in_two(name, width) {
            shapes.push(Label::truncated(line, line_start, Tone::Name, width).into());
            line_start.y += LINE_HEIGHT;
        }
        shapes
    }
}
