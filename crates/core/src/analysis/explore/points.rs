//! Finds the points in a run where a fault can be injected.

use std::collections::{BTreeMap, BTreeSet};

use crate::analysis::explore::raft;
use crate::sim::id::{ProcessId, StepId};
use crate::sim::kernel::Observer;
use crate::sim::protocol::{
    MessageName, Note, Payload, RaftMessage, RaftNote, ReplicaRole, RequestKind,
};
use crate::sim::time::{Duration, Instant};
use crate::trace::{Record, RecordKind, RunInfo};

/// An observer that collects injection points.
pub(super) struct InjectionPoints {
    client_count: usize,
    node_count: usize,
    is_raft: bool,
    /// Events at clients, each with the message involved.
    pub(super) client_events: Vec<(ProcessId, Instant, Option<MessageName>)>,
    /// Events at lock service nodes or replicas, each with the message involved.
    pub(super) node_events: Vec<(ProcessId, Instant, Option<MessageName>)>,
    pub(super) steps: Vec<(ProcessId, StepId, Instant)>,
    /// Message names, each with its first and last send time.
    pub(super) messages: Vec<(MessageName, Instant, Instant)>,
    pub(super) pauses: Vec<(u16, Instant)>,
    /// Raft leaders, each with the time of its election.
    pub(super) leaders: Vec<(ProcessId, Instant)>,
    /// For each replica, the last heartbeat it received since the latest election started.
    last_heartbeat: Vec<Option<Instant>>,
}

impl InjectionPoints {
    pub(super) fn new(run_info: &RunInfo) -> Self {
        Self {
            client_count: run_info.client_count,
            node_count: run_info.node_count,
            is_raft: run_info.group.is_some(),
            client_events: Vec::new(),
            node_events: Vec::new(),
            steps: Vec::new(),
            messages: Vec::new(),
            pauses: Vec::new(),
            leaders: Vec::new(),
            last_heartbeat: vec![None; run_info.names.len()],
        }
    }

    /// Removes redundant points.
    ///
    /// A waiting client may retry a thousand times, and nothing changes between denials. Only the
    /// first attempt, the last attempt, and one attempt per `interval` in between are kept.
    pub(super) fn prune(&mut self, interval: Duration) {
        let mut kept: Vec<MessageName> = Vec::new();
        let mut last_kept: Option<(MessageName, Instant)> = None;
        let mut attempts: Vec<_> =
            self.messages.iter().filter(|(name, ..)| is_acquire_request(name)).collect();
        attempts.sort_by_key(|(name, ..)| *name);
        for (index, (name, at, _)) in attempts.iter().enumerate() {
            let is_same_request =
                |other: &MessageName| (other.client, other.n) == (name.client, name.n);
            let is_last = attempts.get(index + 1).is_none_or(|(next, ..)| !is_same_request(next));
            let is_near = last_kept.is_some_and(|(other, sent_at)| {
                is_same_request(&other) && at.since(sent_at) < interval
            });
            if is_last || !is_near {
                kept.push(*name);
                last_kept = Some((*name, *at));
            }
        }
        let is_kept = |name: &MessageName| {
            let request = MessageName { reply: false, ..*name };
            !is_acquire_request(&request) || kept.binary_search(&request).is_ok()
        };
        let last_send_times: BTreeMap<_, _> =
            self.messages.iter().map(|(name, at, _)| (*name, *at)).collect();
        let mut seen = BTreeSet::new();
        self.messages.retain(|(name, ..)| is_kept(name) && seen.insert(*name));
        for (name, _, until) in &mut self.messages {
            *until = last_send_times.get(name).copied().unwrap_or(*until);
        }
        for events in [&mut self.client_events, &mut self.node_events] {
            events.retain(|(.., name)| name.as_ref().is_none_or(is_kept));
            events.dedup_by_key(|(process, at, _)| (*process, *at));
        }
    }
}

pub(super) fn is_acquire_request(name: &MessageName) -> bool {
    name.kind == RequestKind::Acquire && !name.reply
}

impl Observer<Payload, Note> for InjectionPoints {
    fn observe(&mut self, record: &Record) {
        let process = record.process;
        let at = record.at;
        if self.is_raft && raft::is_peer_traffic(&record.kind) {
            // One point per heartbeat round is enough.
            match record.kind {
                RecordKind::Sent {
                    payload: Payload::Raft(RaftMessage::AppendEntries { .. }),
                    ..
                } => {
                    self.node_events.push((process, at, None));
                }
                RecordKind::Note { .. } => self.last_heartbeat[process.index()] = Some(at),
                _ => {}
            }
            return;
        }
        let name = match record.kind {
            RecordKind::Sent { label, .. } | RecordKind::Delivered { label, .. } => {
                Some(MessageName::from_label(label))
            }
            RecordKind::Note { note: Note::StepStarted { step, .. }, .. } => {
                self.steps.push((process, step, at));
                None
            }
            RecordKind::PauseStarted { pause, .. } => {
                self.pauses.push((pause, at));
                return;
            }
            RecordKind::Note { note: Note::Denied { .. }, .. } => return,
            RecordKind::Note { note: Note::Raft(ref note), .. } => {
                match note {
                    RaftNote::RoleChanged { role: ReplicaRole::Leader, .. } => {
                        self.leaders.push((process, at));
                    }
                    // Whether a replica grants its vote depends on when it last received a
                    // heartbeat, so those times are injection points too.
                    RaftNote::RoleChanged { role: ReplicaRole::Candidate, .. } => {
                        let last_heartbeat = (0..).map(ProcessId).zip(&mut self.last_heartbeat);
                        let last = last_heartbeat
                            .filter_map(|(replica, at)| Some((replica, at.take()?, None)));
                        self.node_events.extend(last);
                    }
                    _ => {}
                }
                None
            }
            RecordKind::Note { .. } => None,
            _ => return,
        };
        let named = name.filter(|name| RequestKind::ADDRESSABLE.contains(&name.kind));
        if let (RecordKind::Sent { .. }, Some(name)) = (&record.kind, named) {
            self.messages.push((name, at, at));
        }
        if process.index() < self.client_count {
            self.client_events.push((process, at, name));
        } else if process.index() < self.client_count + self.node_count {
            self.node_events.push((process, at, name));
        }
    }
}
