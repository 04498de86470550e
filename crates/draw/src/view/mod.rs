//! Lays out a run as a [`Scene`]: lanes of [`Shape`]s and drag [`Handle`]s.
//!
//! A scene is plain data that [`crate::render`] turns into SVG; [`interaction`] maps pointer positions
//! back to times. Coordinates are whole tenths of a pixel ([`Px`]), so scenes can be compared and
//! are identical natively and in WebAssembly.
//!
//! Time runs to the right, along x. The lanes are stacked from the top down, along y.
//!
//! # Layers
//!
//! Each folder imports only from those before it: `geometry`, `interaction`, `scene`, `canvas`,
//! `lanes`, `compose` and `story`. The exports below are for code outside this module.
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

mod canvas;
mod compose;
pub(crate) mod geometry;
pub mod interaction;
mod lanes;
mod scene;
mod story;

#[cfg(test)]
mod playground_tests;
#[cfg(test)]
pub(crate) mod tests;

pub use canvas::fold::{Bracket, Fold, FoldKind, FoldMatch, Folds};
pub use canvas::options::{LeaseBars, SceneOptions, SwitchSlot};
pub use compose::idle_gaps;
pub use compose::summary::Summary;
pub use geometry::frame::Frame;
pub use geometry::gaps::Gaps;
pub use geometry::labels::{Anchor, Label, Tone};
pub use geometry::layout::{Density, Folding, Layers, Layout};
pub use geometry::px::{Area, Point, Px, Span, px};
pub use geometry::scale::{TimeScale, snap, tick_for_range};
pub use geometry::shape::{
    Appearance, Arrow, Class, Delivery, Figure, Hatch, Shape, Sign, Subject,
};
pub use geometry::size::MIN_SLANT;
pub use geometry::story_range::{last_event, picture_range, story_range};
pub use interaction::strip::Strip;
pub use scene::stroke::Stroke;
pub use scene::target::{Pointer, PointerTarget};
pub use scene::{ExtraLane, Handle, Lane, Scene};
pub use story::slides::Slide;
pub(crate) use story::slides::slides;
pub use story::{Beat, Story};

pub(crate) use compose::widescreen::Widescreen;
pub(crate) use geometry::shape::Depth;
pub(crate) use geometry::text::Font;
pub(crate) use scene::Edge;
