//! The optional features of a lock service, which determine the settings that take effect.

use crate::sim::protocol::{
    AfterLoss, CountedFrom, LeaseOverrides, LossDetection, ReleaseChecks, RenewalMode,
};
use crate::sim::time::Duration;

/// The optional behavior of a lock service. Using an unsupported feature causes a warning.
#[derive(Clone, Copy, Debug, Default)]
pub struct Features {
    /// Whether a lock can expire.
    pub has_ttl: bool,
    /// Whether clients, rather than the server, decide that a lock has expired.
    pub has_client_side_expiry: bool,
    /// Whether the server waits for twice the TTL.
    pub doubles_ttl: bool,
    /// Whether every lock request is granted at once, which displaces the holder.
    pub always_grants: bool,
    /// Whether grants carry a token.
    pub(crate) has_tokens: bool,
    /// Whether the tokens start at a value that the scenario cannot choose.
    pub(crate) has_fixed_first_token: bool,
    /// Whether a lock request from the identity that holds the lock is treated differently.
    pub(crate) recognizes_holder: bool,
    /// Whether a check of the lock compares the holder's identity.
    pub(crate) checks_identity: bool,
    /// Whether an identity is only a label, so that sharing one has no effect.
    pub(crate) ignores_identity: bool,
    /// Whether a client can release or adopt the lock that an unanswered request created.
    pub(crate) tracks_requests: bool,
    /// Whether a denial tells the client when to retry.
    pub(crate) reports_remaining_ttl: bool,
    /// Whether the server can notify a holder of a lost lock.
    pub has_events: bool,
    /// Whether a lock request opens a session, which the client must keep alive from then on.
    pub has_sessions: bool,
    /// Whether a lock request opens a transaction, which ends with a commit or a disconnect.
    pub has_transactions: bool,
    /// Whether each renewal changes a version, which the next renewal or release must present.
    pub has_versions: bool,
    /// Whether a holder is told the wall clock timestamp from which its expiry counts.
    pub(crate) has_timestamp: bool,
    /// Whether the stored expiry comes from the requesting client's wall clock.
    pub stores_client_clocks: bool,
    /// Whether a lock request compares the stored expiry with the requesting client's wall clock.
    pub compares_client_clocks: bool,
    /// Whether all nodes use one record and one token counter.
    pub is_shared: bool,
    /// The kinds of renewal that a client can choose from. Empty if there is no choice.
    pub(crate) renewal_modes: &'static [RenewalMode],
    /// The kinds of release that a client can choose from. Empty if there is no choice.
    pub release_checks: &'static [ReleaseChecks],
    /// Whether a former holder's release reports success, which hides the loss from that client.
    pub(crate) confirms_stale_release: bool,
    /// Whether a release marks the work as done, so that nobody is granted the lock again.
    pub release_completes_job: bool,
    /// The interval at which the server deletes an unused lock, if it does. That can reset its
    /// token.
    pub cleanup_interval: Option<Duration>,
    /// The system-specific setting that the server caps, if any.
    pub capped_setting: Option<CappedSetting>,
}

impl Features {
    /// Returns whether the lock service supports the value that `lease` has for the setting `key`.
    pub(crate) fn supports(&self, key: &str, lease: &LeaseOverrides) -> bool {
        match key {
            "ttl" => self.has_ttl,
            "unknown_acquire" => self.tracks_requests,
            "after_loss" => self.has_sessions || lease.after_loss != Some(AfterLoss::Reacquire),
            "counted_from" => {
                self.has_timestamp || lease.counted_from != Some(CountedFrom::Timestamp)
            }
            "takeover_ttl" => self.has_client_side_expiry,
            "renewal_mode" => lease.renewal_mode.is_none_or(|it| self.renewal_modes.contains(&it)),
            "release_checks" => {
                lease.release_checks.is_none_or(|it| self.release_checks.contains(&it))
            }
            "loss_detection" => {
                self.has_events || lease.loss_detection != Some(LossDetection::Event)
            }
            _ => true,
        }
    }
}

/// A duration setting that the server may lower.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CappedSetting {
    pub(crate) key: &'static str,
    /// The value that the server uses.
    pub effective: Duration,
}
