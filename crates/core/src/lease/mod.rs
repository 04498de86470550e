//! Lock services: one file each, with one line in the registry below.
//!
//! A file holds a [`Description`], which is all that the rest of the program knows of the system,
//! and the state machine of a node, which is woken with its clocks' readings and says what it wants
//! done.

// Fields and values that speak for themselves have no comment.
#![allow(missing_docs)]

mod ballots;
mod description;
mod node;
mod record;
mod sessions;
mod stored;
#[cfg(test)]
mod tests;

use std::cell::{Cell, RefCell};

pub use description::*;
pub use node::*;
pub use raft_term::systems_that_read_by;

use crate::copy::clone_in_place;
use crate::id::{GrantNo, ProcessId};
use crate::kernel::{Readings, Wake};
use crate::protocol::Payload;

use ballots::Ballot;

mod advisory;
mod azure;
mod consul;
mod database;
mod dynamodb;
mod etcd;
mod generic;
mod kafka;
mod kafka_controller;
mod kafka_group;
mod kubernetes;
#[cfg(test)]
mod pair;
mod raft_term;
mod redis;
mod redisson;
mod redlock;
mod zookeeper;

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
        #[cfg(test)]
        Self(&pair::DESCRIPTION),
    ];
}

/// The lock service of a run, with all its nodes. One value serves many runs and keeps its memory.
#[derive(Debug, Default)]
pub struct Service {
    system: System,
    nodes: Vec<Box<dyn Machine>>,
    n_grants: Cell<u32>,
    ballots: RefCell<Vec<Ballot>>,
}

clone_in_place!(Service { system, nodes, n_grants, ballots });

impl Service {
    /// Makes ready for a run with these settings. Each node begins on its own.
    fn prepare(&mut self, settings: &Settings) {
        if self.system != settings.system {
            self.nodes.clear();
            self.system = settings.system;
        }
        let missing = usize::from(settings.n_nodes).saturating_sub(self.nodes.len());
        self.nodes.extend((0..missing).map(|_| (settings.system.machine)()));
        self.n_grants.set(0);
        self.ballots.get_mut().clear();
    }

    /// Begins the run of one node.
    pub fn begin(&mut self, settings: &Settings, me: ProcessId, now: Readings, out: &mut Effects) {
        if me == settings.first_node {
            self.prepare(settings);
        }
        let node = Node { settings, me, now, n_grants: &self.n_grants, ballots: &self.ballots };
        self.nodes[place(settings, me)].begin(&node, out);
    }

    /// Handles what woke a node.
    pub fn wake(
        &mut self,
        settings: &Settings,
        me: ProcessId,
        now: Readings,
        wake: Wake<Payload>,
        out: &mut Effects,
    ) {
        let node = Node { settings, me, now, n_grants: &self.n_grants, ballots: &self.ballots };
        self.nodes[place(settings, me)].wake(&node, wake, out);
    }

    /// Whether the grant holds, as the first node sees it at this reading of its clocks.
    pub fn holds(&self, settings: &Settings, now: Readings, grant: GrantNo) -> bool {
        let me = settings.first_node;
        let node = Node { settings, me, now, n_grants: &self.n_grants, ballots: &self.ballots };
        self.nodes[0].holds(&node, grant)
    }

    /// Hears that a resource in its own store has accepted a write.
    pub fn store_changed(&mut self) {
        self.nodes[0].store_changed();
    }
}

fn place(settings: &Settings, node: ProcessId) -> usize {
    node.index() - settings.first_node.index()
}
