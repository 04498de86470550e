//! The parameters and hooks with which a system configures the session state machine.
//!
//! An *entry* is the key or node with which a session claims the lock.

use std::fmt;

use super::{ExpiredWaiter, Session, Sessions, SharedIdentity};
use crate::model::service::{Effects, Node, Requester};
use crate::sim::kernel::Readings;
use crate::sim::protocol::Ttl;
use crate::sim::time::{Duration, LocalTime};

/// The parameters of one system.
#[derive(Clone, Copy, Debug)]
pub(in crate::model::service) struct Rules {
    /// Requested TTLs are clamped to the range from `min_ttl` to `max_ttl`.
    pub(crate) min_ttl: Duration,
    pub(crate) max_ttl: Duration,
    /// TTLs are rounded up to a multiple of this.
    pub(crate) ttl_unit: Duration,
    /// The number of TTLs that a session survives without a renewal.
    pub(crate) ttl_multiplier: u64,
    /// Sessions expire only at multiples of this interval. Zero means that they expire on time.
    pub(crate) scan_interval: Duration,
    /// The extra time that a new leader gives every session.
    pub(crate) failover_grace: Duration,
    /// The time between the decision to expire a session and its effect.
    pub(crate) commit_time: Duration,
    /// The time for which [`Sessions::start_lock_delay`] makes a free lock unavailable.
    pub(crate) lock_delay: Duration,
    /// Whether a session can be renewed between the end of its TTL and its actual expiry.
    pub(crate) renews_after_ttl: bool,
    /// Whether waiters get the lock in order. Otherwise all are notified and race for it.
    pub(crate) is_fair: bool,
    pub(crate) expired_waiter: ExpiredWaiter,
    /// Whether a waiter is told of its grant immediately, instead of at its next keep-alive.
    pub(crate) pushes_grants: bool,
    pub(crate) shared_identity: SharedIdentity,
    /// See [`Features::ignores_identity`](crate::model::service::Features::ignores_identity).
    pub(crate) ignores_identity: bool,
    /// The interval at which the server deletes an unused lock, for hooks that model this.
    pub(crate) cleanup_interval: Duration,
    pub(crate) token_source: TokenSource,
    /// Whether the system ignores the `first_token` setting.
    pub(crate) has_fixed_first_token: bool,
    pub(crate) hooks: &'static dyn Hooks,
}

impl Rules {
    /// A fair lock whose sessions expire exactly one TTL after their last renewal.
    pub(crate) const DEFAULT: Self = Self {
        min_ttl: Duration::ZERO,
        max_ttl: Duration::from_micros(u64::MAX),
        ttl_unit: Duration::from_millis(1),
        ttl_multiplier: 1,
        scan_interval: Duration::ZERO,
        failover_grace: Duration::ZERO,
        commit_time: Duration::ZERO,
        lock_delay: Duration::ZERO,
        renews_after_ttl: false,
        is_fair: true,
        expired_waiter: ExpiredWaiter::Forgotten,
        pushes_grants: true,
        shared_identity: SharedIdentity::SharesSession,
        ignores_identity: false,
        cleanup_interval: Duration::ZERO,
        token_source: TokenSource::Counter,
        has_fixed_first_token: false,
        hooks: &(),
    };

    pub(super) fn granted_ttl(&self, requested: Ttl) -> Ttl {
        let Some(ttl) = requested.duration() else { return requested };
        let rounded = Duration::from_micros(ttl.micros().next_multiple_of(self.ttl_unit.micros()));
        Ttl::After(rounded.clamp(self.min_ttl, self.max_ttl))
    }
}

/// System-specific behavior. A system that needs only the defaults uses `()`.
pub(in crate::model::service) trait Hooks: fmt::Debug + Sync {
    /// Called at the start of a run, after the state has been reset.
    fn on_reset(&self, _: &mut Sessions) {}

    /// Called before a session is opened.
    fn on_open(&self, _: &mut Sessions) {}

    /// Called before a lock entry is written.
    fn on_create_entry(&self, _: &mut Sessions, _now: LocalTime) {}

    /// Called when the holder requests the lock again.
    fn on_reentry(&self, _: &mut Session, _: Requester) {}

    /// Returns whether to acknowledge a renewal that came too late to have any effect.
    ///
    /// By default, the renewal is denied once the session has closed.
    fn on_late_renewal(&self, session: &mut Session, requester: Requester) -> bool {
        session.late_renewal = Some(requester);
        false
    }

    /// Called before expired sessions are closed.
    fn on_scan(&self, _: &mut Sessions, _now: Readings) {}

    /// Called when the holder's session has expired or been revoked, before the lock passes on.
    fn on_invalidate(&self, _: &mut Sessions, _: &Node<'_>, _: &mut Effects) {}

    /// Called when the server or its leader goes down.
    fn on_shutdown(&self, _: &mut Sessions, _: &mut Effects) {}

    /// Called after a new leader has taken over the sessions.
    fn on_new_leader(&self, _: &mut Sessions, _: &Node<'_>, _: &mut Effects) {}

    /// Called after the wall clock was stepped.
    fn on_clock_step(&self, _: &mut Sessions, _now: Readings, _: &mut Effects) {}

    /// Called for a fault that the shared state machine does not handle.
    fn on_fault(&self, _: &mut Sessions, _: &Node<'_>, _fault: &str, _: &mut Effects) {}
}

impl Hooks for () {}

/// The source of fencing tokens.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::model::service) enum TokenSource {
    /// The store revision at which the client's entry was created.
    Revision,
    /// A counter that is stored with the lock and deleted with it.
    Counter,
    /// Always zero.
    Constant,
}
