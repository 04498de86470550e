//! The choice between a lock service and a Raft group.

use crate::model::{raft, service};
use crate::sim::copy::clone_in_place;
use crate::sim::id::{GrantId, ProcessId};
use crate::sim::kernel::{Readings, Wake};
use crate::sim::protocol::{Effects, Membership, Payload};
use crate::sim::time::Duration;

/// The system that decides which process may act.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Coordinator {
    /// A lock service that grants leases to clients.
    Lock(service::ServiceSettings),
    /// A Raft group that elects a leader and replicates a register.
    Raft(raft::GroupSettings),
}

impl Coordinator {
    /// Returns the settings of the lock service, or `None` for a Raft group.
    pub const fn lock(&self) -> Option<&service::ServiceSettings> {
        match self {
            Self::Lock(service) => Some(service),
            Self::Raft(_) => None,
        }
    }

    /// Returns the settings of the Raft group, or `None` for a lock service.
    pub const fn raft(&self) -> Option<&raft::GroupSettings> {
        match self {
            Self::Lock(_) => None,
            Self::Raft(group) => Some(group),
        }
    }

    /// Returns how long a silent holder or leader can delay its successor.
    ///
    /// Returns zero for a lock without a `ttl`: it never expires, so waiting would not help.
    pub fn failover_time(&self, ttl: Option<Duration>) -> Duration {
        match self {
            Self::Lock(service) => service
                .idle_timeout()
                .or(ttl)
                .map_or(Duration::ZERO, |ttl| service.failover_time(ttl)),
            // A follower picks its timeout at random, up to twice the minimum.
            Self::Raft(group) => group.election_timeout.times(2),
        }
    }
}

/// The state of a [`Coordinator`]'s nodes.
///
/// A run uses only one field. The other keeps its buffers for later plans.
#[derive(Debug, Default)]
pub(super) struct Nodes {
    service: service::Service,
    group: raft::Replicas,
}

clone_in_place!(Nodes { service, group });

impl Nodes {
    /// Resets `node` for a new run. Nodes must be reset in order.
    pub(super) fn reset(
        &mut self,
        coordinator: &Coordinator,
        node: ProcessId,
        now: Readings,
        out: &mut Effects,
    ) {
        match coordinator {
            Coordinator::Lock(settings) => self.service.reset(settings, node, now, out),
            Coordinator::Raft(settings) => self.group.reset(settings, node, now, out),
        }
    }

    #[inline]
    pub(super) fn wake(
        &mut self,
        coordinator: &Coordinator,
        node: ProcessId,
        now: Readings,
        wake: Wake<Payload>,
        probe: service::Prober<'_>,
        out: &mut Effects,
    ) {
        match coordinator {
            Coordinator::Lock(settings) => self.service.wake(settings, node, now, wake, probe, out),
            Coordinator::Raft(settings) => self.group.wake(settings, node, now, wake, out),
        }
    }

    /// Returns whether a write under `grant` passes the `lock-key` check when the first
    /// node's clocks read `now`.
    pub(super) fn holds(
        &self,
        coordinator: &Coordinator,
        now: Readings,
        grant: Option<GrantId>,
        membership: Membership,
    ) -> bool {
        coordinator
            .lock()
            .is_some_and(|settings| self.service.holds(settings, now, grant, membership))
    }

    /// Notifies the lock service that its own store accepted a write under a `lock-key` check.
    pub(super) fn store_changed(&mut self, now: Readings) {
        self.service.store_changed(now);
    }

    pub(super) const fn group(&self) -> &raft::Replicas {
        &self.group
    }
}
