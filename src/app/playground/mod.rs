//! The state behind the playground: the selection, the tools, and what the panels list.

pub(super) mod compare;
pub(super) mod group;
pub(super) mod selection;
pub(super) mod source;
pub(super) mod systems;
pub(super) mod tool;
pub(super) mod writes;
