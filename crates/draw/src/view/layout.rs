//! How large the drawing is to be, and which way time runs.

use crate::view::{Bracket, Orientation};
use leaseline::time::TimeRange;

/// What the page asks of a drawing.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Layout {
    /// Its width in pixels. A drawing with more lanes than that can hold is wider.
    pub width: u32,
    pub orientation: Orientation,
    pub density: Density,
    /// Whether its rows are as low as can be read: a laptop's window has to show the reasons, too.
    pub low: bool,
    /// The stretch of time drawn; none: the whole run.
    pub range: Option<TimeRange>,
    /// Whether long stretches in which nothing happens are drawn short.
    pub collapse: bool,
    /// The length of the time axis in pixels where time runs down; none: what suits the run.
    pub length: Option<u32>,
    pub layers: Layers,
}

/// What is drawn beside the course of events. A lesson leaves out what it has not explained yet.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Layers {
    /// Fencing tokens, and the fence that compares them.
    pub tokens: bool,
    /// Who believes that it holds the lease.
    pub beliefs: bool,
    /// What is good to know, and not needed to follow the run.
    pub remarks: bool,
    /// Which requests in a row are one bracket.
    pub folds: Folding,
}

/// Which requests of one kind, with one result, are drawn as one bracket.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub enum Folding {
    /// None of them.
    #[default]
    Nothing,
    /// Those that the lock service refused.
    Refusals,
    /// Renewals and accepted writes, too.
    Repeats,
    /// The same, but those of one bracket are drawn one by one.
    But(Bracket),
}

/// How much a drawing shows.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub enum Density {
    #[default]
    Full,
    /// What an embedded drawing has room for.
    Min,
}

/// Up to this width time runs down.
const NARROW: u32 = 640;
/// An embedded drawing is expected to be small, so it turns later.
const NARROW_MIN: u32 = 480;

impl Layers {
    /// Everything.
    pub const ALL: Self =
        Self { tokens: true, beliefs: true, remarks: true, folds: Folding::Repeats };
}

impl Layout {
    /// A full drawing of that width.
    pub const fn full(width: u32) -> Self {
        Self::of(width, Density::Full, NARROW)
    }

    /// A drawing of that width to be embedded.
    pub const fn min(width: u32) -> Self {
        Self::of(width, Density::Min, NARROW_MIN)
    }

    const fn of(width: u32, density: Density, narrow: u32) -> Self {
        let orientation =
            if width <= narrow { Orientation::Vertical } else { Orientation::Horizontal };
        let layers = Layers::ALL;
        Self {
            width,
            orientation,
            density,
            low: false,
            range: None,
            collapse: false,
            length: None,
            layers,
        }
    }
}
