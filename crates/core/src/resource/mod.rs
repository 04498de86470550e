//! The things that leases protect, and what each of them checks.

mod check;
mod machine;

pub use check::{Check, Checks};
pub use machine::Resource;

use crate::id::FencingToken;
use crate::setting::word_enums;
use crate::time::Duration;

word_enums! {
    /// What a resource keeps.
    pub enum Kind {
        /// The last value.
        Register = "register",
        /// Every value.
        Log = "log",
    }
}

/// One resource's settings.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Settings {
    /// What it checks.
    pub checks: Checks,
    /// What it keeps.
    pub kind: Kind,
    /// The highest token it has seen before the run.
    pub highest_token: FencingToken,
    /// How long it remembers idempotency keys; none: for ever.
    pub retention: Option<Duration>,
    /// Whether reads that carry a token raise the fence and are refused when stale.
    pub fence_on_reads: bool,
}
