//! The ways in which products differ. Each lock service chooses its [`Rules`] in its own file.

use std::fmt;

use super::LeaseServer;
use crate::model::service::{Effects, Node};
use crate::sim::id::ProcessId;
use crate::sim::kernel::Readings;
use crate::sim::protocol::{ClockKind, DenialReason, Payload};

/// The parameters of one system.
#[derive(Clone, Copy, Debug)]
pub(in crate::model::service) struct Rules {
    /// The server clock that expiry times are compared with.
    pub(crate) clock: ClockKind,
    /// Whether the response to a grant or renewal includes its wall clock timestamp.
    pub(crate) has_timestamp: bool,
    /// Whether a TTL counts from the client's wall clock instead.
    pub(crate) is_stamped_by_client: bool,
    /// Whether a release sets the expiry to the current time, as ShedLock's does, instead of
    /// deleting it.
    pub(crate) stamps_release: bool,
    /// Whether lock requests and renewals compare the expiry with the client's wall clock instead.
    /// The server's clock then decides nothing, and the trace shows the expiry one TTL after the
    /// request.
    pub(crate) is_compared_by_client: bool,
    /// Whether the row identifies the grant, by a random value, instead of the holder.
    pub(crate) identifies_grant: bool,
    /// Whether each renewal changes a version that the next request must present, such as an ETag.
    pub(crate) has_versions: bool,
    /// Whether grants carry a fencing token.
    pub(crate) has_tokens: bool,
    /// Whether the server can notify a holder of a lost lock.
    pub(crate) has_events: bool,
    pub(crate) at_expiry: AtExpiry,
    /// Whether a crash loses the row.
    pub(crate) is_in_memory: bool,
    /// Whether the system can fail over to an asynchronous replica.
    pub(crate) has_replica: bool,
    /// Whether all nodes use one row, each with its own clock.
    pub(crate) is_shared: bool,
    /// Whether the system's own store accepts a write without a lease while the lock is free. Such
    /// a write prevents the renewal of an expired lease.
    pub(crate) is_writable_when_free: bool,
    pub(crate) hooks: &'static dyn Hooks,
}

impl Rules {
    /// A durable row with a token counter, checked against the monotonic clock.
    pub(crate) const DEFAULT: Self = Self {
        clock: ClockKind::Monotonic,
        has_timestamp: false,
        is_stamped_by_client: false,
        stamps_release: false,
        is_compared_by_client: false,
        identifies_grant: false,
        has_versions: false,
        has_tokens: true,
        has_events: true,
        at_expiry: AtExpiry::Ends,
        is_in_memory: false,
        has_replica: false,
        is_shared: false,
        is_writable_when_free: false,
        hooks: &(),
    };
}

/// System-specific behavior. A system that needs only the defaults uses `()`.
pub(in crate::model::service) trait Hooks: fmt::Debug + Sync {
    /// Returns the new hold count when the holder acquires again, or `None` to deny the request.
    /// By default, the new grant replaces the old one, so one release frees the lock.
    fn on_reentry(&self, _hold_count: u32) -> Option<u32> {
        Some(1)
    }

    /// Returns the response to a client that finds the lock held.
    fn on_contention(&self, _: &mut LeaseServer, _now: Readings, _client: ProcessId) -> Payload {
        Payload::Denied { reason: DenialReason::Held }
    }

    /// Returns whether [`Self::on_contention`] tells the client when to retry.
    fn reports_remaining_ttl(&self) -> bool {
        false
    }

    /// Called for a fault that the shared state machine does not handle.
    fn on_fault(&self, _: &mut LeaseServer, _: &Node<'_>, _fault: &str, _: &mut Effects) {}
}

impl Hooks for () {}

/// A lock that denies even its holder's requests.
#[derive(Debug)]
pub(crate) struct NotReentrant;

impl Hooks for NotReentrant {
    fn on_reentry(&self, _hold_count: u32) -> Option<u32> {
        None
    }
}

/// The behavior of a lease at its expiry time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum AtExpiry {
    /// The lease ends but its row remains, so setting the clock back revives it.
    Ends,
    /// The lease ends and its row is deleted.
    Deleted,
    /// The lease ends, but its holder can renew it until another client acquires it.
    Revivable,
    /// The lease remains valid until another client takes it over.
    Preemptible,
}
