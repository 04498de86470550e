//! The sizes that all parts of a drawing share. The thickness of each lane is in
//! [`Metrics`](super::Metrics), because it depends on the layout.

use super::{Px, px};

// The scale for gaps, margins and padding.
pub(crate) const GAP_XS: Px = px(2);
pub(crate) const GAP_S: Px = px(4);
pub(crate) const GAP_M: Px = px(6);
pub(crate) const GAP_L: Px = px(8);
pub(crate) const GAP_XL: Px = px(10);

/// The radius of the corners of bars, cells and boxes.
pub(crate) const CORNER: Px = px(3);
/// The radius of a sign, a check's diamond or a clock face.
pub(crate) const SIGN: Px = px(8);
/// The radius of a sign of lesser importance, such as that of a read.
pub(crate) const SMALL_SIGN: Px = px(6);
/// The radius of the cross at the end of a lost message.
pub(crate) const CROSS: Px = px(4);
/// The radius of a dot or ring on a line.
pub(crate) const DOT: Px = px(5);
/// The distance by which a line across a bar extends past it.
pub(crate) const OVERHANG: Px = px(3);
/// The thickness of the thinnest box that can hold text.
pub(crate) const TEXT_BOX: Px = px(15);
/// The length at which a bar or a fault is drawn if it is too short to see.
pub(crate) const MIN_BAR: Px = px(6);
/// The distance along the time axis below which two instants look like one.
pub(crate) const MIN_SLANT: Px = px(7);
