//! The size and level of detail of a drawing.

use leaseline_engine::Run;
use leaseline_engine::scenario::ViewMode;
use leaseline_engine::sim::time::TimeRange;

/// The settings for laying out a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Layout {
    /// The width in pixels. The drawing exceeds it if the lanes do not fit.
    pub width: u32,
    /// The level of detail.
    pub density: Density,
    /// Whether the drawing is edited in place. Its lanes are then short enough for a laptop screen,
    /// and keep their size whatever happens in the run.
    pub steady: bool,
    /// Whether the playground's table of writes and toolbar are at hand, so that the drawing need not
    /// repeat them. Its text and shapes then grow with its width.
    pub has_table: bool,
    /// The height in pixels at which they stop growing.
    pub max_height: Option<u32>,
    /// The magnification in percent that [`Self::max_height`] allows, once the lanes are measured.
    pub max_zoom: i32,
    /// The pixels that it allows on each side of a client's line, beyond the usual.
    pub lane_padding: i32,
    /// The visible time range, or `None` for the [`story_range`](crate::view::geometry::story_range::story_range).
    pub range: Option<TimeRange>,
    /// Whether to collapse long idle intervals.
    pub collapse: bool,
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
    /// The lock's requests and responses, or Raft's.
    pub messages: bool,
    /// The band in which several clients think that they hold the lock.
    pub beliefs: bool,
    /// Secondary labels, such as latencies.
    pub remarks: bool,
    /// The resources that no program reads or writes.
    pub unused_resources: bool,
    /// The empty room for a fence that the reader is about to add.
    pub fence_room: bool,
    /// The repeated requests to fold.
    pub folds: Folding,
}

/// Whether a series of like requests is drawn as one.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub enum Folding {
    /// Every request has its arrow.
    #[default]
    Nothing,
    /// One arrow stands for each series.
    Repeats,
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

/// The minimum width at which a drawing is magnified, in pixels.
const MIN_MAGNIFIED_WIDTH: u32 = 700;

impl Layers {
    /// Everything but the messages.
    pub const DEFAULT: Self = Self {
        tokens: true,
        versions: true,
        messages: false,
        beliefs: true,
        remarks: true,
        unused_resources: true,
        fence_room: false,
        folds: Folding::Repeats,
    };

    /// Returns the default content of a picture. It has tokens only if something checks them, and
    /// only the resources that the programs use.
    pub fn of_picture(run: &Run, view: ViewMode) -> Self {
        let tokens = run.plan.run_info.uses_tokens();
        let messages = view == ViewMode::Detailed;
        Self { tokens, messages, unused_resources: false, ..Self::DEFAULT }
    }
}

impl Layout {
    /// Creates a fully detailed layout, `width` pixels wide.
    pub const fn full(width: u32) -> Self {
        Self::new(width, Density::Full)
    }

    /// Creates a layout for an embed, `width` pixels wide.
    pub const fn minimal(width: u32) -> Self {
        Self::new(width, Density::Min)
    }

    /// Turns [`Layers::messages`] on or off, as the setting `view` asks.
    pub const fn with_view(mut self, view: ViewMode) -> Self {
        self.layers.messages = matches!(view, ViewMode::Detailed);
        self
    }

    /// Returns the magnification in percent. A wide drawing has room for larger text and shapes.
    pub(crate) fn zoom(&self) -> i32 {
        match self.width {
            _ if self.density == Density::Min => 100,

            // Laid out at 920 px, the default run has room for each label beside its mark.
            width if self.has_table => (width as i32 * 100 / 920).min(self.max_zoom).max(100),
            MIN_MAGNIFIED_WIDTH.. => 125,
            _ => 100,
        }
    }

    const fn new(width: u32, density: Density) -> Self {
        let layers = Layers::DEFAULT;
        Self {
            width,
            density,
            steady: false,
            has_table: false,
            max_height: None,
            max_zoom: 200,
            lane_padding: 0,
            range: None,
            collapse: false,
            layers,
        }
    }
}
