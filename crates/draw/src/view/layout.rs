//! The size, orientation and level of detail of a drawing.

use crate::view::{Bracket, Orientation};
use leaseline::scenario::ViewMode;
use leaseline::sim::time::TimeRange;

/// The settings for laying out a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Layout {
    /// The width in pixels. The drawing exceeds it if the lanes do not fit.
    pub width: u32,
    /// The view. Set it with [`Self::with_view`], which also adjusts the orientation.
    pub view: ViewMode,
    /// The direction of the time axis.
    pub orientation: Orientation,
    /// The level of detail.
    pub density: Density,
    /// Whether the drawing is edited in place. Its lanes are then short enough for a laptop screen,
    /// and keep their size whatever happens in the run.
    pub steady: bool,
    /// The visible time range, or `None` for the [`story_range`](super::story_range).
    pub range: Option<TimeRange>,
    /// Whether to collapse long idle intervals.
    pub collapse: bool,
    /// The length of a vertical time axis in pixels, or `None` to derive it from the run.
    pub axis_length: Option<u32>,
    /// The optional content to draw.
    pub layers: Layers,
}

/// The optional content of a drawing. Lessons hide concepts that they have yet to introduce.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Layers {
    /// Fencing tokens, and each resource's token check.
    pub tokens: bool,
    /// The versions that a resource counts and that writes expect.
    pub versions: bool,
    /// The intervals in which clients believe they hold the lease.
    pub beliefs: bool,
    /// Secondary labels, such as latencies.
    pub remarks: bool,
    /// The repeated requests to fold.
    pub folds: Folding,
}

/// The kinds of repeated requests that are folded into brackets.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub enum Folding {
    /// No requests.
    #[default]
    Nothing,
    /// Denied requests only.
    Denials,
    /// Denied requests, renewals and accepted writes.
    Repeats,
    /// Like [`Self::Repeats`], but with one bracket expanded.
    Except(Bracket),
}

/// The level of detail of a drawing.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub enum Density {
    /// Full detail.
    #[default]
    Full,
    /// Reduced detail, for embeds.
    Min,
}

/// The maximum width of a vertical layout, in pixels.
const MAX_VERTICAL_WIDTH: u32 = 640;
/// The corresponding limit for embeds, which need less width.
const MAX_VERTICAL_EMBED_WIDTH: u32 = 480;
/// The minimum width at which the Simple view is magnified, in pixels.
const MIN_MAGNIFIED_WIDTH: u32 = 700;

impl Layers {
    /// All layers enabled.
    pub const ALL: Self = Self {
        tokens: true,
        versions: true,
        beliefs: true,
        remarks: true,
        folds: Folding::Repeats,
    };
}

impl Layout {
    /// Creates a fully detailed layout, `width` pixels wide.
    pub const fn full(width: u32) -> Self {
        Self::new(width, Density::Full, MAX_VERTICAL_WIDTH)
    }

    /// Creates a layout for an embed, `width` pixels wide.
    pub const fn minimal(width: u32) -> Self {
        Self::new(width, Density::Min, MAX_VERTICAL_EMBED_WIDTH)
    }

    /// Selects a view. In the Simple view, time runs to the right at every width.
    pub const fn with_view(self, view: ViewMode) -> Self {
        match view {
            ViewMode::Simple => Self { view, orientation: Orientation::Horizontal, ..self },
            ViewMode::Detailed => Self { view, ..self },
        }
    }

    /// Returns whether the layout is for the Simple view.
    pub const fn is_simple(&self) -> bool {
        matches!(self.view, ViewMode::Simple)
    }

    /// Returns the magnification in percent. The Simple view has room for larger text and shapes.
    pub(super) fn zoom(&self) -> i32 {
        let has_room = self.density == Density::Full && self.width >= MIN_MAGNIFIED_WIDTH;
        if self.is_simple() && has_room { 125 } else { 100 }
    }

    const fn new(width: u32, density: Density, max_vertical_width: u32) -> Self {
        let orientation = if width <= max_vertical_width {
            Orientation::Vertical
        } else {
            Orientation::Horizontal
        };
        let layers = Layers::ALL;
        Self {
            width,
            view: ViewMode::Detailed,
            orientation,
            density,
            steady: false,
            range: None,
            collapse: false,
            axis_length: None,
            layers,
        }
    }
}
