//! Coordinates, scales, shapes and labels, and the placement of labels.

pub(super) mod frame;
pub(super) mod gaps;
pub(super) mod labels;
pub(super) mod layout;
pub(super) mod mark;
pub(super) mod metrics;
pub(super) mod px;
pub(super) mod scale;
pub(super) mod shape;
pub(super) mod site;
pub(crate) mod size;
pub(super) mod story_range;
pub(super) mod text;
pub(super) mod ticks;
