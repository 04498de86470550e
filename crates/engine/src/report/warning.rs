//! Likely mistakes in a valid scenario.

use std::fmt;

/// A likely mistake that does not make a scenario invalid. It displays as "path: message".
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Warning {
    /// Its place in the scenario, such as `service.ttl`. Empty if the message names the place.
    pub path: String,
    /// A lowercase phrase, such as "has no effect: every client sets its own TTL".
    pub message: String,
}

impl fmt::Display for Warning {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let separator = if self.path.is_empty() { "" } else { ": " };
        write!(f, "{}{separator}{}", self.path, self.message)
    }
}
