//! Draws a Leaseline run as a timeline.
//!
//! [`view`] computes the geometry, [`render`] turns it into SVG with Yew, and [`pictures`] wraps
//! that SVG in a standalone file.

pub mod part;
#[cfg(not(target_arch = "wasm32"))]
pub mod pictures;
pub mod render;
mod shared;
pub mod view;
mod width;

pub use shared::Shared;
pub use width::Width;
