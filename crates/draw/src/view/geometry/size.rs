//! The sizes that all parts of a drawing share. The thickness of each lane is in
//! [`Metrics`](crate::view::geometry::metrics::Metrics), because it depends on the layout.

use crate::view::geometry::px::{Px, px};

// The scale for gaps, margins and padding.
pub(crate) const GAP_XS: Px = px(2);
pub(crate) const GAP_S: Px = px(4);
pub(crate) const GAP_M: Px = px(6);
pub(crate) const GAP_L: Px = px(8);
pub(crate) const GAP_XL: Px = px(10);

// Radii.

/// The corners of bars, cells and boxes.
pub(crate) const CORNER: Px = px(3);
/// The cross at the end of a lost message.
pub(crate) const CROSS: Px = px(4);
/// A dot or ring on a line.
pub(crate) const DOT: Px = px(5);
/// A sign of lesser importance, such as that of a read.
pub(crate) const SMALL_SIGN: Px = px(6);
/// A sign, a check's diamond or a clock face.
pub(crate) const SIGN: Px = px(8);
/// The area around a point or line that reacts to the pointer.
pub(crate) const HOVER: Px = px(12);

// Thicknesses.

/// The thinnest box that can hold text.
pub(crate) const TEXT_BOX: Px = px(15);
/// A tag on an arrow.
pub(crate) const TAG: Px = px(16);
/// A thin bar with a caption, or a grip.
pub(crate) const PILL: Px = px(22);
/// A row with a line of text or a control.
pub(crate) const ROW: Px = px(24);
/// The thinnest box that can hold two lines of text.
pub(crate) const TWO_LINES: Px = px(28);

// Lengths.

/// A bar or a fault that would be too short to see.
pub(crate) const MIN_BAR: Px = px(6);
/// The distance along the time axis below which two instants look like one.
pub const MIN_SLANT: Px = px(7);
/// The shortest interval that gets a label.
pub(crate) const MIN_LABELED: Px = px(24);
/// The room for one short word.
pub(crate) const WORD: Px = px(40);
/// The room for a short label.
pub(crate) const SHORT_LABEL: Px = px(60);
/// The longest value that a label quotes.
pub(crate) const QUOTE: Px = px(140);

// Offsets.

/// The distance by which a line across a bar extends past it.
pub(crate) const OVERHANG: Px = px(3);
/// From a bar to the middle of a label next to it.
pub(crate) const LABEL_ROW: Px = px(12);
/// The space below the caption of an exported image.
pub(crate) const BELOW_CAPTION: Px = px(14);
