//! Three nodes of raft-rs in one thread. Time passes in ticks; messages take none.

use std::collections::VecDeque;

use raft::eraftpb::Message;
use raft::storage::MemStorage;
use raft::{Config, RawNode, ReadOnlyOption, StateRole};

/// How many ticks a follower waits for its leader at least.
pub const ELECTION_TICKS: usize = 10;

/// What keeps the first node from its followers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Disturbance {
    /// The node works normally.
    Nothing,
    /// It can neither send nor receive.
    CutOff,
    /// It stands still. What is sent to it waits.
    Paused,
    /// It tells the second node to take over, and hears nothing any more.
    HandsOver,
}

/// What a read came to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Read {
    /// It sees the last write that was committed before it was asked for.
    Fresh,
    /// The read misses a committed write.
    Stale,
    /// The node does not serve the read.
    NoAnswer,
}

struct Node {
    raft: RawNode<MemStorage>,
    inbox: VecDeque<Message>,
    /// Where its reads may be answered: each with the index that must be applied.
    reads: Vec<u64>,
}

/// The group. The first node leads when it begins.
pub struct Group {
    nodes: Vec<Node>,
    disturbance: Disturbance,
}

impl Group {
    /// Creates three nodes and elects the first one.
    pub fn new(reads: ReadOnlyOption) -> Self {
        let node = |id| {
            let config = Config {
                id,
                election_tick: ELECTION_TICKS,
                heartbeat_tick: 1,
                check_quorum: true,
                pre_vote: true,
                read_only_option: reads,
                ..Config::default()
            };
            let storage = MemStorage::new_with_conf_state((vec![1, 2, 3], vec![]));
            let silent = slog::Logger::root(slog::Discard, slog::o!());
            let raft = RawNode::new(&config, storage, &silent).expect("a valid configuration");
            Node { raft, inbox: VecDeque::new(), reads: Vec::new() }
        };
        let mut group =
            Self { nodes: (1..=3).map(node).collect(), disturbance: Disturbance::Nothing };
        group.nodes[0].raft.campaign().expect("the node is a voter");
        group.settle();
        assert!(group.leads(0), "the first node is elected");
        group
    }

    fn leads(&self, index: usize) -> bool {
        self.nodes[index].raft.raft.state == StateRole::Leader
    }

    /// Applies a fault to the first node.
    pub fn disturb(&mut self, disturbance: Disturbance) {
        self.disturbance = disturbance;
        if disturbance == Disturbance::HandsOver {
            self.nodes[0].raft.transfer_leader(2);
            self.settle();
        }
    }

    /// Lets a tick pass.
    pub fn tick(&mut self) {
        for (index, node) in self.nodes.iter_mut().enumerate() {
            if index > 0 || self.disturbance != Disturbance::Paused {
                // The library draws its timeouts by chance.
                node.raft.raft.set_randomized_election_timeout(ELECTION_TICKS + 3 * index);
                node.raft.tick();
            }
        }
        self.settle();
    }

    /// Lets messages go to and fro until there are none.
    fn settle(&mut self) {
        loop {
            let mut is_quiet = true;
            for index in 0..self.nodes.len() {
                if index == 0 && self.disturbance == Disturbance::Paused {
                    continue;
                }
                while let Some(message) = self.nodes[index].inbox.pop_front() {
                    // What comes too late is refused, and that is right.
                    let _ = self.nodes[index].raft.step(message);
                }
                for message in self.nodes[index].take_ready() {
                    is_quiet = false;
                    let to = message.to as usize - 1;
                    let is_lost = match self.disturbance {
                        Disturbance::CutOff => index == 0 || to == 0,
                        Disturbance::HandsOver => to == 0,
                        Disturbance::Nothing | Disturbance::Paused => false,
                    };
                    if !is_lost {
                        self.nodes[to].inbox.push_back(message);
                    }
                }
            }
            if is_quiet {
                return;
            }
        }
    }

    /// Writes at whoever leads beside the first node. Returns how far the log is committed then; none:
    /// nobody else leads yet.
    pub fn write(&mut self) -> Option<u64> {
        let leader = (1..self.nodes.len()).find(|index| self.leads(*index))?;
        self.nodes[leader].raft.propose(vec![], b"x = 2".to_vec()).ok()?;
        self.settle();
        Some(self.nodes[leader].raft.raft.raft_log.committed)
    }

    /// Asks the first node, which wakes if it was paused: the request comes before all that has waited
    /// longer. `written` is the last write that somebody knows of.
    pub fn read(&mut self, written: Option<u64>) -> Read {
        if self.disturbance == Disturbance::Paused {
            self.disturbance = Disturbance::Nothing;
        }
        self.nodes[0].raft.read_index(b"read".to_vec());
        let messages = self.nodes[0].take_ready();
        for message in messages.into_iter().filter(|_| self.disturbance != Disturbance::CutOff) {
            let to = message.to as usize - 1;
            self.nodes[to].inbox.push_back(message);
        }
        self.settle();
        match self.nodes[0].reads.first() {
            None => Read::NoAnswer,
            Some(index) if written.is_some_and(|written| *index < written) => Read::Stale,
            Some(_) => Read::Fresh,
        }
    }
}

impl Node {
    /// Stores and applies what the library has ready, and returns what it wants to send.
    fn take_ready(&mut self) -> Vec<Message> {
        let mut messages = Vec::new();
        while self.raft.has_ready() {
            let mut ready = self.raft.ready();
            let store = self.raft.raft.raft_log.store.clone();
            messages.extend(ready.take_messages());
            self.reads.extend(ready.take_read_states().into_iter().map(|read| read.index));
            store.wl().append(ready.entries()).expect("entries follow each other");
            if let Some(state) = ready.hs() {
                store.wl().set_hardstate(state.clone());
            }
            messages.extend(ready.take_persisted_messages());
            let mut rest = self.raft.advance(ready);
            if let Some(commit) = rest.commit_index() {
                store.wl().mut_hard_state().set_commit(commit);
            }
            messages.extend(rest.take_messages());
            self.raft.advance_apply();
        }
        messages
    }
}
