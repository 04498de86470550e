//! Lays out a run as a [`Scene`]: lanes of [`Shape`]s and drag [`Handle`]s.
//!
//! A scene is plain data that [`crate::render`] turns into SVG; [`gesture`] maps pointer positions
//! back to times. Coordinates are whole tenths of a pixel ([`Px`]), so scenes can be compared and
//! are identical natively and in WebAssembly.
//!
//! Time runs to the right, along x. The lanes are stacked from the top down, along y.
//!
//! # Vocabulary
//!
//! - A *lane* is the strip of the drawing that belongs to one process. A *track* holds a lane's
//!   vertical positions, which are computed before anything is drawn.
//! - The *gutter* is the column of headings to the left of the axis.
//! - A *sign* is the symbol for the result of a read or write. A *mark* is anything that a label
//!   describes, such as a sign, an arrow or a pause.
//! - A *handle* drags an item such as a pause. A *knob* edits a value such as the TTL, and slides
//!   along a *rail*.
//! - A label is given as alternative texts, from longest to shortest, and the *site* that it
//!   annotates. The label of a mark is nearer to it than to any similar mark, or else has a
//!   *leader* line. Only labels that the headline does not depend on are ever dropped.
//! - A *steady* drawing is edited in place, so its lanes keep their sizes.
//!
//! Strings such as `"m thin"` are CSS classes from `www/drawing.css`.

/// Formats the alternative texts of a label, from longest to shortest.
macro_rules! texts {
    ($($text:literal),* $(,)?) => { vec![$(format!($text)),*] };
}

mod axis;
mod canvas;
mod clock;
pub mod control;
mod excerpt;
mod fault;
mod fold;
mod frame;
mod gaps;
pub mod gesture;
mod heading;
mod labels;
mod layout;
mod lock;
mod mark;
mod metrics;
mod motion;
mod original;
mod pause;
mod px;
mod raft;
mod resource;
mod scale;
mod scene;
mod series;
mod shape;
mod site;
pub(crate) mod size;
mod slides;
mod story;
mod story_range;
pub mod strip;
mod stroke;
mod summary;
mod text;
mod ticks;
mod unsent;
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
pub use original::OriginalOverlay;
pub use px::{Area, Point, Px, Span, px};
pub use scale::{TimeScale, snap, tick_for_range};
pub use scene::{ExtraLane, Handle, Lane, LeaseBars, Scene, SceneOptions, SwitchSlot, idle_gaps};
pub use shape::{Appearance, Arrow, Class, Delivery, Figure, Hatch, Shape, Sign, Subject};
pub use slides::Slide;
pub(crate) use slides::slides;
pub use story::{Beat, Story};
pub(crate) use story_range::picture_range;
pub use story_range::story_range;
pub use strip::Strip;
pub use stroke::{Stroke, StrokeDrag};
pub use summary::Summary;

pub(crate) use shape::Depth;
pub(crate) use text::Font;
pub(crate) use widescreen::Widescreen;

use canvas::{Canvas, LabelAction, Priority};
use heading::Heading;
use labels::{CENTER_TO_BASELINE, LabelRequest, Placement, Placer};
use mark::{Mark, MarkKind, Moment, Outline};
use metrics::{Metrics, Room};
use site::Site;
