//! The geometry of the drawing, computed from a run and its report.
//!
//! [`Scene`] is plain data that the components of `ui::draw` turn into SVG; [`gesture`] turns
//! pointer positions back into times. Nothing here touches the browser, and nothing runs a
//! scenario again. Coordinates are whole tenths of a pixel ([`Px`]), so a scene is `Eq` and prints
//! the same natively and in WebAssembly.

// Fields and values that speak for themselves have no comment.
#![allow(missing_docs)]

mod gaps;
pub mod gesture;
mod group;
mod labels;
mod layout;
mod plane;
mod px;
mod scale;
mod scene;
mod text;
mod ticks;

#[cfg(test)]
pub(crate) mod tests;

pub use gaps::*;
pub use group::*;
pub use labels::*;
pub use layout::*;
pub use plane::*;
pub use px::*;
pub use scale::*;
pub use scene::*;
pub use text::*;
pub use ticks::*;
