//! Draws each process onto the canvas. The *coordinator* is the lock service or the Raft group.

pub(super) mod clock;
pub(super) mod fault;
pub(super) mod later;
pub(super) mod lock;
pub(super) mod motion;
pub(super) mod pause;
pub(super) mod raft;
pub(super) mod resource;
pub(super) mod unsent;

use leaseline_engine::sim::id::ProcessId;

use crate::view::canvas::Canvas;
use crate::view::geometry::px::{Px, Span};
use crate::view::lanes::resource::ResourceTrack;

/// The lanes of a lock service or a Raft group, including those of its clients.
pub(crate) trait CoordinatorLanes {
    /// Returns the vertical position at which the resources start.
    fn end(&self) -> Px;

    /// Positions the lanes that follow the resources, and returns the end of all lanes.
    fn arrange_after_resources(&mut self, resources_end: Px) -> Px {
        resources_end
    }

    /// Returns whether a client's lane comes after the resources.
    fn follows_resources(&self, _client: ProcessId) -> bool {
        false
    }

    /// Returns the lanes that belong to no process.
    fn extra_lanes(&self) -> &[ExtraTrack] {
        &[]
    }

    /// Draws the lanes, and the messages that go to the `resources`, which are already drawn.
    fn draw(&self, canvas: &mut Canvas<'_>, resources: &[ResourceTrack]);
}

/// The space that the layout sets aside for an [`ExtraLane`](crate::view::scene::ExtraLane).
pub(crate) struct ExtraTrack {
    pub name: String,
    /// The vertical extent.
    pub y_span: Span,
}
