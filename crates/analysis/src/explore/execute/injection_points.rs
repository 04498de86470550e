//! Finds the points in a run where a fault can be injected.
//!
//! The search injects faults only at the events of a run, not at arbitrary times.
//! [`InjectionPoints`] watches one run and lists them. `families` then turns each point into
//! faults.

use std::collections::{BTreeMap, BTreeSet};

use crate::explore::execute::event_order::is_peer_traffic;
use leaseline_engine::sim::id::{ProcessId, StepId};
use leaseline_engine::sim::kernel::Observer;
use leaseline_engine::sim::protocol::{
    MessageName, Note, Payload, RaftMessage, RaftNote, ReplicaRole, RequestKind,
};
use leaseline_engine::sim::time::{Duration, Instant};
use leaseline_engine::trace::{Record, RecordKind, RunInfo};

/// An observer that collects injection points.
pub(crate) struct InjectionPoints {
    client_count: usize,
    node_count: usize,
    is_raft: bool,
    /// Events at clients: messages, steps and other notes.
    pub(crate) client_events: Vec<ProcessEvent>,
    /// Events at lock service nodes or replicas.
    pub(crate) node_events: Vec<ProcessEvent>,
    pub(crate) steps: Vec<StepStart>,
    /// The messages that a fault can name.
    pub(crate) messages: Vec<SentMessage>,
    /// The pauses that the run already has.
    pub(crate) pauses: Vec<StartedPause>,
    pub(crate) elections: Vec<Election>,
    /// The time of the last heartbeat that each replica handled since the latest election started,
    /// indexed by process.
    last_heartbeat: Vec<Option<Instant>>,
}

/// An event at which a process can be paused or crashed.
#[derive(Clone, Copy, Debug)]
pub(crate) struct ProcessEvent {
    pub(crate) process: ProcessId,
    pub(crate) at: Instant,
    /// The message that was sent or delivered, if any.
    message: Option<MessageName>,
}

/// The start of one of a client's steps.
#[derive(Clone, Copy, Debug)]
pub(crate) struct StepStart {
    pub(crate) client: ProcessId,
    pub(crate) step: StepId,
    pub(crate) at: Instant,
}

/// A message that was sent one or more times under one name.
#[derive(Clone, Copy, Debug)]
pub(crate) struct SentMessage {
    pub(crate) name: MessageName,
    pub(crate) first_sent_at: Instant,
    pub(crate) last_sent_at: Instant,
}

/// A pause that took place in the run.
#[derive(Clone, Copy, Debug)]
pub(crate) struct StartedPause {
    /// The index among all of the plan's pauses.
    pub(crate) index: usize,
    pub(crate) at: Instant,
}

/// A Raft election that produced a leader.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Election {
    pub(crate) leader: ProcessId,
    pub(crate) at: Instant,
}

impl InjectionPoints {
    pub(crate) fn new(run_info: &RunInfo) -> Self {
        Self {
            client_count: run_info.client_count,
            node_count: run_info.node_count,
            is_raft: run_info.group.is_some(),
            client_events: Vec::new(),
            node_events: Vec::new(),
            steps: Vec::new(),
            messages: Vec::new(),
            pauses: Vec::new(),
            elections: Vec::new(),
            last_heartbeat: vec![None; run_info.names.len()],
        }
    }

    /// Removes redundant points: most retries of a lock request, and all repetitions. Of the
    /// retries, about one per `sample_interval` is kept.
    pub(crate) fn prune(&mut self, sample_interval: Duration) {
        let kept_attempts = self.sample_acquire_attempts(sample_interval);
        // A response is kept or removed together with its request.
        let is_kept = |name: MessageName| {
            let request = MessageName { reply: false, ..name };
            !is_acquire_request(&request) || kept_attempts.binary_search(&request).is_ok()
        };

        self.messages.retain(|message| is_kept(message.name));
        self.merge_repeated_messages();

        for events in [&mut self.client_events, &mut self.node_events] {
            events.retain(|event| event.message.is_none_or(is_kept));
            events.dedup_by_key(|event| (event.process, event.at));
        }
    }

    /// Returns the attempts to acquire the lock that are worth disturbing, sorted by name.
    ///
    /// A waiting client may retry a thousand times, and nothing changes between denials. Only the
    /// first attempt, the last attempt, and one attempt per `interval` in between are kept.
    fn sample_acquire_attempts(&self, interval: Duration) -> Vec<MessageName> {
        let mut attempts: Vec<&SentMessage> =
            self.messages.iter().filter(|message| is_acquire_request(&message.name)).collect();
        // This puts the attempts of each request next to each other, in order.
        attempts.sort_by_key(|attempt| attempt.name);
        let is_same_request = |one: &&SentMessage, other: &&SentMessage| {
            one.name.client == other.name.client && one.name.n == other.name.n
        };

        let mut kept = Vec::new();
        for request_attempts in attempts.chunk_by(is_same_request) {
            let mut last_kept_at = None;
            for (index, attempt) in request_attempts.iter().enumerate() {
                let is_due =
                    last_kept_at.is_none_or(|at| attempt.first_sent_at.since(at) >= interval);
                let is_last = index + 1 == request_attempts.len();
                if is_due || is_last {
                    kept.push(attempt.name);
                    last_kept_at = Some(attempt.first_sent_at);
                }
            }
        }
        kept
    }

    /// Leaves one entry per message name, because a fault affects every message with that name.
    fn merge_repeated_messages(&mut self) {
        // Later entries overwrite earlier ones.
        let last_send_times: BTreeMap<MessageName, Instant> =
            self.messages.iter().map(|message| (message.name, message.last_sent_at)).collect();

        let mut seen = BTreeSet::new();
        self.messages.retain(|message| seen.insert(message.name));
        for message in &mut self.messages {
            message.last_sent_at = last_send_times[&message.name];
        }
    }

    /// Handles the routine traffic between replicas. One point per heartbeat round is enough.
    fn observe_peer_traffic(&mut self, record: &Record) {
        let Record { process, at, .. } = *record;
        match record.kind {
            RecordKind::Sent {
                payload: Payload::Raft(RaftMessage::AppendEntries { .. }), ..
            } => {
                self.node_events.push(ProcessEvent { process, at, message: None });
            }
            // The only notes that count as peer traffic are a follower's promise not to vote and
            // the acknowledgment of a heartbeat round.
            RecordKind::Note { .. } => self.last_heartbeat[process.index()] = Some(at),
            _ => {}
        }
    }

    /// Adds the last heartbeat of each replica as a point when an election starts. Whether a
    /// replica grants its vote depends on when it received that heartbeat.
    fn add_last_heartbeats(&mut self) {
        for (index, heartbeat) in self.last_heartbeat.iter_mut().enumerate() {
            if let Some(at) = heartbeat.take() {
                let process = ProcessId(index as u8);
                self.node_events.push(ProcessEvent { process, at, message: None });
            }
        }
    }
}

fn is_acquire_request(name: &MessageName) -> bool {
    name.kind == RequestKind::Acquire && !name.reply
}

impl Observer<Payload, Note> for InjectionPoints {
    fn observe(&mut self, record: &Record) {
        if self.is_raft && is_peer_traffic(&record.kind) {
            self.observe_peer_traffic(record);
            return;
        }

        let Record { process, at, .. } = *record;
        // The arms that do not return make the record a point, below.
        let mut event = ProcessEvent { process, at, message: None };
        match record.kind {
            RecordKind::Sent { label, .. } => {
                let name = MessageName::from_label(label);
                event.message = Some(name);
                if RequestKind::ADDRESSABLE.contains(&name.kind) {
                    self.messages.push(SentMessage { name, first_sent_at: at, last_sent_at: at });
                }
            }
            RecordKind::Delivered { label, .. } => {
                event.message = Some(MessageName::from_label(label));
            }
            RecordKind::PauseStarted { pause, .. } => {
                self.pauses.push(StartedPause { index: pause.into(), at });
                return;
            }
            RecordKind::Note { ref note, .. } => match *note {
                // A denial changes nothing, and a waiting client may get a thousand of them.
                Note::Denied { .. } => return,
                Note::StepStarted { step, .. } => {
                    self.steps.push(StepStart { client: process, step, at });
                }
                Note::Raft(RaftNote::RoleChanged { role: ReplicaRole::Leader, .. }) => {
                    self.elections.push(Election { leader: process, at });
                }
                Note::Raft(RaftNote::RoleChanged { role: ReplicaRole::Candidate, .. }) => {
                    self.add_last_heartbeats();
                }
                _ => {}
            },
            _ => return,
        }

        // Clients come first among the processes, then nodes, then resources.
        if process.index() < self.client_count {
            self.client_events.push(event);
        } else if process.index() < self.client_count + self.node_count {
            self.node_events.push(event);
        }
    }
}
