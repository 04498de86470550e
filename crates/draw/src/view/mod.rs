//! Lays out a run as a [`Scene`]: lanes of [`Shape`]s and drag [`Handle`]s.
//!
//! A scene is plain data that [`crate::render`] turns into SVG; [`gesture`] maps pointer positions
//! back to times. Coordinates are whole tenths of a pixel ([`Px`]), so scenes can be compared and
//! are identical natively and in WebAssembly.
//!
//! Layout code works in coordinates *along* and *across* the time axis. Only [`Orientation`] knows
//! which way time runs.

/// Formats the alternative texts of a label, from longest to shortest.
macro_rules! texts {
    ($($text:literal),* $(,)?) => { vec![$(format!($text)),*] };
}

mod axis;
mod canvas;
pub mod control;
mod excerpt;
mod fault;
mod fold;
mod frame;
mod gaps;
pub mod gesture;
mod labels;
mod layout;
mod lock;
mod motion;
mod orientation;
mod original;
mod pause;
mod px;
mod raft;
mod resource;
mod scale;
mod scene;
mod shape;
mod slides;
mod story;
mod story_range;
mod stroke;
mod summary;
mod text;
mod ticks;
mod widescreen;

#[cfg(test)]
mod playground_tests;
#[cfg(test)]
pub(crate) mod tests;

pub use fold::{Bracket, Fold, FoldKind, FoldMatch, Folds};
pub use frame::Frame;
pub use gaps::Gaps;
pub use labels::{Anchor, Label, Tone};
pub use layout::{Density, Folding, Layers, Layout};
pub use leaseline::scenario::ViewMode;
pub use orientation::Orientation;
pub use original::OriginalOverlay;
pub use px::{Area, Point, Px, Span, px};
pub use scale::{TimeScale, snap, tick_for_range};
pub use scene::{ExtraLane, Handle, Lane, LeaseBars, Scene, SceneOptions, SwitchSlot, idle_gaps};
pub use shape::{Appearance, Arrow, Class, Delivery, Figure, Hatch, Shape, Sign, Subject};
pub use slides::Slide;
pub(crate) use slides::slides;
pub use story::{Beat, Story};
pub use story_range::story_range;
pub use stroke::{Stroke, StrokeDrag};
pub use summary::Summary;

pub(crate) use shape::Depth;
pub(crate) use text::Font;
pub(crate) use widescreen::Widescreen;

use canvas::{Canvas, Priority};
use labels::{CENTER_TO_BASELINE, LabelRequest, Placement, Placer};
use orientation::{Heading, Metrics, Room, Site};
