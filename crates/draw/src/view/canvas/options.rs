//! What a caller can add to a drawing, or leave out of it.

use leaseline_engine::Run;
use leaseline_engine::sim::id::ProcessId;
use leaseline_engine::sim::protocol::MessageName;
use leaseline_engine::sim::time::Instant;

use crate::view::geometry::px::Px;
use crate::view::interaction::control::{Emphasis, Slider};
use crate::view::interaction::strip::Strip;

/// Optional inputs of a scene.
#[derive(Clone, Copy, Default)]
pub struct SceneOptions<'a> {
    /// The complete run, if only its beginning is drawn. Lanes are sized for the complete run.
    pub complete_run: Option<&'a Run>,
    /// The values that get a knob.
    pub sliders: &'a [Slider],
    /// The prominence of the knobs.
    pub emphasis: Emphasis,
    /// The space to reserve for a switch on a lane.
    pub switch: Option<SwitchSlot<'a>>,
    /// Replacement headings, by lane name.
    pub headings: &'a [(String, String)],
    /// The title above the drawing, or an empty string for none.
    pub title: &'a str,
    /// Whether to write the headline below the drawing, or at an earlier instant the state of the data.
    pub shows_summary: bool,
    /// Blank space above the drawing.
    pub top_margin: Px,
    /// A replacement for the word "token".
    pub token_name: Option<&'a str>,
    /// Fades the messages sent before this instant, except for those in `highlighted`.
    pub fade_before: Option<Instant>,
    /// Messages that are never faded.
    pub highlighted: &'a [MessageName],
    /// The processes that the timeline omits.
    pub hidden_lanes: &'a [ProcessId],
    /// The requests whose arrows the timeline omits.
    pub hidden_messages: &'a [MessageName],
    /// The leases and promises that the timeline of a Raft group draws.
    pub lease_bars: LeaseBars,
    /// The headings of thin, empty lanes that the timeline of a lock adds before the resources.
    pub extra_lanes: &'a [String],
    /// The strip below the time axis.
    pub strip: Option<&'a Strip>,
    /// Whether the writes after the end of the time axis leave a mark there.
    pub marks_later_writes: bool,
}

/// The bars that the timeline of a Raft group draws to explain a read.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum LeaseBars {
    /// The leader's lease and the followers' promises.
    #[default]
    All,
    /// Only the leader's lease.
    Leader,
    /// Neither the lease nor the promises.
    None,
}

/// The space that a switch needs on a lane.
#[derive(Clone, Copy, Debug)]
pub struct SwitchSlot<'a> {
    /// The name of the lane.
    pub lane: &'a str,
    /// The width of the switch.
    pub width: Px,
}
