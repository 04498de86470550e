//! What can be dragged, and what a pointer position means. Nothing here draws.

pub mod control;
pub mod gesture;
pub mod strip;
