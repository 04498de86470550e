//! The possible answers to "Is the design safe?"

use crate::sim::setting::keyword_enums;

keyword_enums! {
    /// Whether a design is protected.
    pub enum Answer {
        /// The analysis covers every access, so no schedule within the assumptions does harm.
        Protected = "protected",
        /// The scenario does no harm, but another schedule of the same design does.
        Lucky = "lucky",
        /// The scenario does harm.
        Unsafe = "unsafe",
        /// No schedule does harm, but some client can never make progress.
        Blocked = "blocked",
        /// The analysis does not cover some access, but the search has found no harm.
        NotKnown = "not-known",
    }
}

impl Answer {
    /// Returns whether some schedule is known to do harm.
    pub const fn is_harmful(self) -> bool {
        matches!(self, Self::Lucky | Self::Unsafe)
    }

    /// Returns the display name.
    pub const fn title(self) -> &'static str {
        match self {
            Self::Protected => "Protected",
            Self::Lucky => "Lucky",
            Self::Unsafe => "Unsafe",
            Self::Blocked => "Blocked",
            Self::NotKnown => "Not known",
        }
    }
}
