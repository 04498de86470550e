//! Likely mistakes in a valid scenario.

use std::fmt;

/// A likely mistake that does not make a scenario invalid. It displays as "path: message".
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Warning {
    /// What it means for the run.
    pub kind: WarningKind,
    /// Its place in the scenario, such as `service.ttl`.
    pub path: String,
    /// A lowercase phrase, such as "has no effect: every client sets its own TTL".
    pub message: String,
}

/// What a [`Warning`] means for the run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum WarningKind {
    /// The run is the same without this setting.
    IgnoredSetting,
    /// This pause or fault never happens, or comes after the work, so the run does not test it.
    UnusedFault,
    /// This takes effect, but probably not in the way that was meant.
    Caveat,
}

impl fmt::Display for Warning {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", self.path, self.message)
    }
}
