//! The resources that leases protect.

mod check;
mod machine;

pub use check::{Check, Checks};
pub use machine::Resource;

use crate::id::FencingToken;
use crate::setting::keyword_enums;
use crate::time::Duration;

keyword_enums! {
    /// The data model of a resource.
    pub enum Kind {
        /// Keeps only the last value.
        Register = "register",
        /// Appends every value.
        Log = "log",
    }
}

/// One resource's settings.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Settings {
    /// The checks applied to each write.
    pub checks: Checks,
    /// The data model.
    pub kind: Kind,
    /// The initial value of the highest token seen.
    pub highest_token: FencingToken,
    /// The time for which idempotency keys are kept. `None` keeps them forever.
    pub retention: Option<Duration>,
    /// Whether reads that carry a token are checked and raise the highest token seen, like writes.
    pub fence_on_reads: bool,
}
