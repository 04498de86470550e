//! The settings of the file format that a lock service acts on.

use crate::protocol::{ReleaseChecks, RenewAs};
use crate::time::Duration;

/// The optional behavior of a lock service. A scenario that asks for more gets a warning.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Features {
    /// Whether a lock can expire.
    pub(crate) has_ttl: bool,
    /// Whether clients, rather than the server, decide that a lock has expired.
    pub(crate) clients_judge_expiry: bool,
    /// Whether grants carry a token.
    pub(crate) has_tokens: bool,
    /// Whether the tokens start at a value that the scenario cannot choose.
    pub(crate) has_fixed_first_token: bool,
    /// Whether a lock request from the identity that holds the lock is treated differently.
    pub(crate) has_identities: bool,
    /// Whether the server can notify a holder of a lost lock.
    pub(crate) has_events: bool,
    /// The kinds of renewal that a client can choose from. Empty if there is no choice.
    pub(crate) renewals: &'static [RenewAs],
    /// The kinds of release that a client can choose from. Empty if there is no choice.
    pub(crate) releases: &'static [ReleaseChecks],
    /// A system-specific setting that the server limits, and the value that the server uses.
    pub(crate) limited: Option<(&'static str, Duration)>,
}
