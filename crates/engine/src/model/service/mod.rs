//! Models of lock services.
//!
//! Each system has one file, with a [`Description`] that is listed in [`System::ALL`]. The rest of
//! the program knows a system only through that description.
//!
//! Most systems share one of three state machines: `lease` (the server checks an expiry time),
//! `sessions` (the lock belongs to a session) and `cas_store` (clients decide when the lock has
//! expired). A system configures its state machine with `Rules`, and implements `Hooks` for any
//! behavior of its own.

mod ballots;
mod cas_store;
mod connections;
mod description;
mod features;
mod lease;
mod node;
mod promises;
mod sessions;
#[cfg(test)]
mod tests;
mod timestamp;
mod transactions;
mod vocabulary;

use std::cell::{Cell, RefCell};

pub(crate) use connections::{Connection, Keepalive, Probe};
pub(crate) use description::ConfigError;
pub use description::{
    ClusterSize, Description, FaultEffect, Owner, ServiceFault, System, SystemSetting,
};
pub(crate) use features::{CappedSetting, Features};
pub(crate) use node::{AUTOCOMMIT, Prober};
pub use node::{IDLE_TIMEOUT, MIN_HOLD};
pub use node::{ScheduledFault, ServiceSettings};
pub use promises::Change;
pub use promises::{ComparedValue, Precondition, Promises, TokenReset, Tokens};
pub use raft_term::systems_using;
pub use vocabulary::{KeywordSetting, Vocabulary};

use crate::sim::copy::clone_in_place;
use crate::sim::id::{GrantId, ProcessId};
use crate::sim::kernel::{Readings, Wake};
use crate::sim::protocol::{Effects, Membership, Payload};

use ballots::Ballot;
use node::{Machine, Node, Requester, note_until, notify_about_grant, notify_client};

mod advisory;
mod azure;
mod consul;
mod database;
mod dynamodb;
mod etcd;
mod generic;
mod job_queue;
mod kafka;
mod kafka_controller;
mod kafka_group;
mod kubernetes;
mod object_store;
#[cfg(test)]
mod pair;
mod raft_term;
mod redis;
mod redisson;
mod redlock;
mod zookeeper;

/// The keywords of the service faults that need no failure and no administrator.
pub const ROUTINE_FAULTS: [&str; 1] = [kafka_group::REBALANCE.keyword];
/// The faults that only an administrator causes.
pub const MANUAL_FAULTS: [&str; 2] =
    [lease::faults::ADMIN_RELEASE.keyword, lease::faults::DELETE_RECORD.keyword];

impl System {
    /// Every lock service, in menu order. The first is the default.
    pub const ALL: &'static [Self] = &[
        Self(&generic::DESCRIPTION),
        Self(&database::DESCRIPTION),
        Self(&redis::DESCRIPTION),
        Self(&redisson::DESCRIPTION),
        Self(&redlock::DESCRIPTION),
        Self(&kafka::DESCRIPTION),
        Self(&kafka_controller::DESCRIPTION),
        Self(&kafka_group::DESCRIPTION),
        Self(&advisory::DESCRIPTION),
        Self(&azure::DESCRIPTION),
        Self(&raft_term::DESCRIPTION),
        Self(&etcd::DESCRIPTION),
        Self(&zookeeper::DESCRIPTION),
        Self(&consul::DESCRIPTION),
        Self(&kubernetes::DESCRIPTION),
        Self(&dynamodb::DESCRIPTION),
        Self(&object_store::DESCRIPTION),
        Self(&job_queue::DESCRIPTION),
        #[cfg(test)]
        Self(&pair::DESCRIPTION),
    ];
}

/// The prober of a node that is not handling an event, and so sends no probes.
const NO_PROBES: Prober<'static> = &|_| Probe::Unanswered;

/// The nodes of a run's lock service. Can be reused across runs.
#[derive(Debug, Default)]
pub(crate) struct Service {
    system: System,
    nodes: Vec<Box<dyn Machine>>,
    /// The number of grants across all nodes.
    grant_count: Cell<u32>,
    /// The votes of independent nodes, by attempt.
    ballots: RefCell<Vec<Ballot>>,
}

clone_in_place!(Service { system, nodes, grant_count, ballots });

impl Service {
    /// Resets the state that all nodes share, and creates any state machines that are missing.
    fn reset_shared_state(&mut self, settings: &ServiceSettings) {
        if self.system != settings.system {
            self.nodes.clear();
            self.system = settings.system;
        }
        let missing = usize::from(settings.node_count).saturating_sub(self.nodes.len());
        self.nodes.extend((0..missing).map(|_| (settings.system.machine)()));
        self.grant_count.set(0);
        self.ballots.get_mut().clear();
    }

    /// Resets node `me` for a new run. The first node must be reset before the others.
    pub(crate) fn reset(
        &mut self,
        settings: &ServiceSettings,
        me: ProcessId,
        now: Readings,
        out: &mut Effects,
    ) {
        if me == settings.first_node {
            self.reset_shared_state(settings);
        }
        let node = Node {
            settings,
            me,
            now,
            probe: NO_PROBES,
            grant_count: &self.grant_count,
            ballots: &self.ballots,
        };
        self.nodes[index_of(settings, me)].reset(&node, out);
    }

    /// Handles an event at node `me`.
    pub(crate) fn wake(
        &mut self,
        settings: &ServiceSettings,
        me: ProcessId,
        now: Readings,
        wake: Wake<Payload>,
        probe: Prober<'_>,
        out: &mut Effects,
    ) {
        let node = Node {
            settings,
            me,
            now,
            probe,
            grant_count: &self.grant_count,
            ballots: &self.ballots,
        };
        let own_index = index_of(settings, me);
        // The hosts of a shared store all use the first node's state machine.
        let index = if own_index > 0 && self.nodes[0].is_shared() { 0 } else { own_index };
        self.nodes[index].wake(&node, wake, out);
    }

    /// Returns whether a write made under `grant` passes the first node's `lock-key` check when
    /// that node's clocks read `now`.
    pub(crate) fn holds(
        &self,
        settings: &ServiceSettings,
        now: Readings,
        grant: Option<GrantId>,
        membership: Membership,
    ) -> bool {
        let me = settings.first_node;
        let node = Node {
            settings,
            me,
            now,
            probe: NO_PROBES,
            grant_count: &self.grant_count,
            ballots: &self.ballots,
        };
        let machine = &self.nodes[0];
        match grant {
            Some(grant) => {
                machine.holds(&node, grant) || machine.is_member(&node, grant, membership)
            }
            None => machine.accepts_write_without_grant(now),
        }
    }

    /// Reports that a resource in the service's own store accepted a write when the first node's
    /// clocks read `now`.
    pub(crate) fn store_changed(&mut self, now: Readings) {
        self.nodes[0].store_changed(now);
    }
}

/// Returns the zero-based index of a node within the service.
fn index_of(settings: &ServiceSettings, node: ProcessId) -> usize {
    node.index() - settings.first_node.index()
}
