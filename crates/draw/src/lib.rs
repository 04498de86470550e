//! Draws a Leaseline run as a timeline.
//!
//! [`view`] computes the geometry, [`render`] turns it into SVG with Yew, and [`pictures`] wraps
//! that SVG in a standalone file. A [`figure`] is such a file that carries its scenario.

pub mod figure;
pub mod part;
pub mod pictures;
pub mod render;
mod shared;
pub mod view;
mod width;

pub use shared::Shared;
pub use width::{Placement, Width};
