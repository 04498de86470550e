//! A single-threaded raft-rs cluster. Time advances in ticks, and messages arrive instantly.
//!
//! The first node starts as the leader, and then suffers a [`Fault`]. A test writes to its
//! successor and reads from the first node, to see whether a deposed leader serves stale data.

use std::collections::VecDeque;

use raft::eraftpb::Message;
use raft::storage::MemStorage;
use raft::{Config, RawNode, ReadOnlyOption, StateRole};

/// The minimum election timeout, in ticks.
pub const ELECTION_TICKS: usize = 10;

/// The amount by which each node's election timeout exceeds the previous node's, in ticks.
const ELECTION_STAGGER_TICKS: usize = 3;

/// The index of the first node, which is the initial leader and the target of the fault. The
/// raft-rs ID of a node is its index plus one.
const FIRST: usize = 0;

/// The raft-rs ID of the second node.
const SECOND_ID: u64 = 2;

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
    raw: RawNode<MemStorage>,
    inbox: VecDeque<Message>,
    /// For each read that is ready to be served, the log index up to which it sees writes.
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
            let voters = vec![1, 2, 3];
            let learners = Vec::new();
            let storage = MemStorage::new_with_conf_state((voters, learners));
            let logger = slog::Logger::root(slog::Discard, slog::o!());
            let raw = RawNode::new(&config, storage, &logger).expect("a valid configuration");
            Node { raw, inbox: VecDeque::new(), read_indexes: Vec::new() }
        };

        let mut group = Self { nodes: (1..=3).map(node).collect(), fault: Fault::Healthy };
        group.nodes[FIRST].raw.campaign().expect("the node is a voter");
        group.deliver_all();
        assert!(group.is_leader(FIRST), "the first node is elected");
        group
    }

    fn is_leader(&self, index: usize) -> bool {
        self.nodes[index].raw.raft.state == StateRole::Leader
    }

    /// Applies a fault to the first node.
    pub fn inject(&mut self, fault: Fault) {
        self.fault = fault;
        if fault == Fault::LeaderTransfer {
            self.nodes[FIRST].raw.transfer_leader(SECOND_ID);
            self.deliver_all();
        }
    }

    /// Advances time by one tick.
    pub fn tick(&mut self) {
        for (index, node) in self.nodes.iter_mut().enumerate() {
            if index != FIRST || self.fault != Fault::Pause {
                // Override the randomized timeout to keep the run deterministic.
                node.raw.raft.set_randomized_election_timeout(
                    ELECTION_TICKS + ELECTION_STAGGER_TICKS * index,
                );
                node.raw.tick();
            }
        }
        self.deliver_all();
    }

    /// Delivers messages until none are in flight.
    fn deliver_all(&mut self) {
        loop {
            let mut is_idle = true;
            for index in 0..self.nodes.len() {
                if index == FIRST && self.fault == Fault::Pause {
                    continue;
                }
                while let Some(message) = self.nodes[index].inbox.pop_front() {
                    // Errors are expected for stale messages.
                    let _ = self.nodes[index].raw.step(message);
                }
                for message in self.nodes[index].take_ready() {
                    is_idle = false;
                    let to = recipient_index(&message);
                    let is_lost = match self.fault {
                        Fault::Partition => index == FIRST || to == FIRST,
                        Fault::LeaderTransfer => to == FIRST,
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

    /// Writes to the new leader and returns its commit index. Returns `None` if there is no new
    /// leader, or if it drops the proposal.
    pub fn write(&mut self) -> Option<u64> {
        let leader = (FIRST + 1..self.nodes.len()).find(|index| self.is_leader(*index))?;
        let context = Vec::new();
        self.nodes[leader].raw.propose(context, b"x = 2".to_vec()).ok()?;
        self.deliver_all();
        Some(self.nodes[leader].raw.raft.raft_log.committed)
    }

    /// Reads from the first node. A paused node resumes and handles the read before its inbox.
    /// `last_write` is the log index of the last acknowledged write.
    pub fn read(&mut self, last_write: Option<u64>) -> ReadResult {
        if self.fault == Fault::Pause {
            self.fault = Fault::Healthy;
        }

        // The bytes are a request ID. Send the resulting messages before any delivery, so that the
        // node has not yet heard of a successor.
        self.nodes[FIRST].raw.read_index(b"read".to_vec());
        let messages = self.nodes[FIRST].take_ready();
        if self.fault != Fault::Partition {
            for message in messages {
                self.nodes[recipient_index(&message)].inbox.push_back(message);
            }
        }
        self.deliver_all();

        match self.nodes[FIRST].read_indexes.first() {
            None => ReadResult::NoResponse,
            Some(index) if last_write.is_some_and(|last_write| *index < last_write) => {
                ReadResult::Stale
            }
            Some(_) => ReadResult::Fresh,
        }
    }
}

/// Converts the raft-rs ID of a message's recipient to an index.
fn recipient_index(message: &Message) -> usize {
    message.to as usize - 1
}

impl Node {
    /// Persists and applies the node's `Ready` state, and returns its outgoing messages. The steps
    /// and their order are those that raft-rs requires of an application.
    fn take_ready(&mut self) -> Vec<Message> {
        let mut messages = Vec::new();
        while self.raw.has_ready() {
            let mut ready = self.raw.ready();
            let store = self.raw.raft.raft_log.store.clone();
            messages.extend(ready.take_messages());
            self.read_indexes.extend(ready.take_read_states().into_iter().map(|read| read.index));

            store.wl().append(ready.entries()).expect("entries are contiguous");
            if let Some(state) = ready.hs() {
                store.wl().set_hardstate(state.clone());
            }
            messages.extend(ready.take_persisted_messages());

            let mut light_ready = self.raw.advance(ready);
            if let Some(commit) = light_ready.commit_index() {
                store.wl().mut_hard_state().set_commit(commit);
            }
            messages.extend(light_ready.take_messages());
            self.raw.advance_apply();
        }
        messages
    }
}
