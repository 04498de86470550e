//! The model behind the playground: the selection, the tools, the gestures, the text editor,
//! the strip of outcomes, edits to a Raft group, and comparisons with other runs and lock services.

pub(super) mod attack;
pub(super) mod compare;
#[cfg(test)]
mod drawn_tests;
#[cfg(test)]
mod gesture_tests;
pub(super) mod group;
pub(super) mod intent;
pub(super) mod placement;
pub(super) mod selection;
pub(super) mod source;
pub(super) mod strip;
pub(super) mod subject;
pub(super) mod systems;
pub(super) mod tool;
