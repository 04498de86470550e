//! A single-threaded raft-rs cluster. Time advances in ticks, and messages arrive instantly.

use std::collections::VecDeque;

use raft::eraftpb::Message;
use raft::storage::MemStorage;
use raft::{Config, RawNode, ReadOnlyOption, StateRole};

/// The minimum election timeout, in ticks.
pub const ELECTION_TICKS: usize = 10;

/// A fault injected into the first node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fault {
    /// The node works normally.
    Healthy,
    /// The node can neither send nor receive.
    Partition,
    /// The node is paused, and its incoming messages are queued.
    Pause,
    /// The node transfers leadership to the second node and receives no further messages.
    LeaderTransfer,
}

/// The result of a read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ReadResult {
    /// The read sees every write committed before it was sent.
    Fresh,
    /// The read misses a committed write.
    Stale,
    /// The node does not serve the read.
    NoResponse,
}

struct Node {
    raft: RawNode<MemStorage>,
    inbox: VecDeque<Message>,
    /// The read index of each read that is ready to be served.
    read_indexes: Vec<u64>,
}

/// A three-node Raft group, initially led by the first node.
pub struct Group {
    nodes: Vec<Node>,
    fault: Fault,
}

impl Group {
    /// Creates three nodes and elects the first one.
    pub fn new(read_mode: ReadOnlyOption) -> Self {
        let node = |id| {
            let config = Config {
                id,
                election_tick: ELECTION_TICKS,
                heartbeat_tick: 1,
                check_quorum: true,
                pre_vote: true,
                read_only_option: read_mode,
                ..Config::default()
            };
            let storage = MemStorage::new_with_conf_state((vec![1, 2, 3], vec![]));
            let logger = slog::Logger::root(slog::Discard, slog::o!());
            let raft = RawNode::new(&config, storage, &logger).expect("a valid configuration");
            Node { raft, inbox: VecDeque::new(), read_indexes: Vec::new() }
        };
        let mut group = Self { nodes: (1..=3).map(node).collect(), fault: Fault::Healthy };
        group.nodes[0].raft.campaign().expect("the node is a voter");
        group.deliver_all();
        assert!(group.is_leader(0), "the first node is elected");
        group
    }

    fn is_leader(&self, index: usize) -> bool {
        self.nodes[index].raft.raft.state == StateRole::Leader
    }

    /// Applies a fault to the first node.
    pub fn inject(&mut self, fault: Fault) {
        self.fault = fault;
        if fault == Fault::LeaderTransfer {
            self.nodes[0].raft.transfer_leader(2);
            self.deliver_all();
        }
    }

    /// Advances time by one tick.
    pub fn tick(&mut self) {
        for (index, node) in self.nodes.iter_mut().enumerate() {
            if index > 0 || self.fault != Fault::Pause {
                // Override the randomized timeout to keep the run deterministic.
                node.raft.raft.set_randomized_election_timeout(ELECTION_TICKS + 3 * index);
                node.raft.tick();
            }
        }
        self.deliver_all();
    }

    /// Delivers messages until none are in flight.
    fn deliver_all(&mut self) {
        loop {
            let mut is_idle = true;
            for index in 0..self.nodes.len() {
                if index == 0 && self.fault == Fault::Pause {
                    continue;
                }
                while let Some(message) = self.nodes[index].inbox.pop_front() {
                    // Errors are expected for stale messages.
                    let _ = self.nodes[index].raft.step(message);
                }
                for message in self.nodes[index].take_ready() {
                    is_idle = false;
                    let to = message.to as usize - 1;
                    let is_lost = match self.fault {
                        Fault::Partition => index == 0 || to == 0,
                        Fault::LeaderTransfer => to == 0,
                        Fault::Healthy | Fault::Pause => false,
                    };
                    if !is_lost {
                        self.nodes[to].inbox.push_back(message);
                    }
                }
            }
            if is_idle {
                return;
            }
        }
    }

    /// Writes to the new leader and returns its commit index, or `None` if there is no new leader.
    pub fn write(&mut self) -> Option<u64> {
        let leader = (1..self.nodes.len()).find(|index| self.is_leader(*index))?;
        self.nodes[leader].raft.propose(vec![], b"x = 2".to_vec()).ok()?;
        self.deliver_all();
        Some(self.nodes[leader].raft.raft.raft_log.committed)
    }

    /// Reads from the first node. A paused node resumes and handles the read before its inbox.
    /// `last_write` is the log index of the last acknowledged write.
    pub fn read(&mut self, last_write: Option<u64>) -> ReadResult {
        if self.fault == Fault::Pause {
            self.fault = Fault::Healthy;
        }
        self.nodes[0].raft.read_index(b"read".to_vec());
        let messages = self.nodes[0].take_ready();
        for message in messages.into_iter().filter(|_| self.fault != Fault::Partition) {
            let to = message.to as usize - 1;
            self.nodes[to].inbox.push_back(message);
        }
        self.deliver_all();
        match self.nodes[0].read_indexes.first() {
            None => ReadResult::NoResponse,
            Some(index) if last_write.is_some_and(|last_write| *index < last_write) => {
                ReadResult::Stale
            }
            Some(_) => ReadResult::Fresh,
        }
    }
}

impl Node {
    /// Persists and applies the node's `Ready` state, and returns its outgoing messages.
    fn take_ready(&mut self) -> Vec<Message> {
        let mut messages = Vec::new();
        while self.raft.has_ready() {
            let mut ready = self.raft.ready();
            let store = self.raft.raft.raft_log.store.clone();
            messages.extend(ready.take_messages());
            self.read_indexes.extend(ready.take_read_states().into_iter().map(|read| read.index));
            store.wl().append(ready.entries()).expect("entries are contiguous");
            if let Some(state) = ready.hs() {
                store.wl().set_hardstate(state.clone());
            }
            messages.extend(ready.take_persisted_messages());
            let mut light_ready = self.raft.advance(ready);
            if let Some(commit) = light_ready.commit_index() {
                store.wl().mut_hard_state().set_commit(commit);
            }
            messages.extend(light_ready.take_messages());
            self.raft.advance_apply();
        }
        messages
    }
}
