//! What happens in a run that a move could disturb.

use std::collections::{BTreeMap, BTreeSet};

use crate::explore::group;
use crate::id::{ProcessId, StepNo};
use crate::kernel::Observer;
use crate::protocol::{
    MessageName, Note, Payload, RaftMessage, RaftNote, ReplicaRole, RequestKind,
};
use crate::time::{Duration, Instant};
use crate::trace::{Record, RunInfo, What};

/// Watches a run for what can be disturbed.
pub(super) struct Occasions {
    n_clients: usize,
    n_nodes: usize,
    is_group: bool,
    /// Instants at which something happens to a client, with the attempt that it was.
    pub(super) of_clients: Vec<(ProcessId, Instant, Option<MessageName>)>,
    /// The same of the lock service's nodes.
    pub(super) of_service: Vec<(ProcessId, Instant, Option<MessageName>)>,
    pub(super) steps: Vec<(ProcessId, StepNo, Instant)>,
    /// Messages, with the instants at which those of one name were sent first and last.
    pub(super) messages: Vec<(MessageName, Instant, Instant)>,
    pub(super) pauses: Vec<(u16, Instant)>,
    /// Who leads a group, from when on.
    pub(super) leaders: Vec<(ProcessId, Instant)>,
    /// By replica: when it last heard from its leader, since somebody stood.
    heard: Vec<Option<Instant>>,
}

impl Occasions {
    pub(super) fn new(run_info: &RunInfo) -> Self {
        Self {
            n_clients: run_info.n_clients,
            n_nodes: run_info.n_nodes,
            is_group: run_info.group.is_some(),
            of_clients: Vec::new(),
            of_service: Vec::new(),
            steps: Vec::new(),
            messages: Vec::new(),
            pauses: Vec::new(),
            leaders: Vec::new(),
            heard: vec![None; run_info.names.len()],
        }
    }

    /// Leaves out what is like something else.
    ///
    /// A client that waits for the lock may ask a thousand times, and between two refusals
    /// everything is as before. So only its first attempt counts, the last one, and one in each
    /// longest length.
    pub(super) fn thin_out(&mut self, longest: Duration) {
        let mut counted: Vec<MessageName> = Vec::new();
        let mut last: Option<(MessageName, Instant)> = None;
        let mut attempts: Vec<_> =
            self.messages.iter().filter(|(name, ..)| is_attempt(name)).collect();
        attempts.sort_by_key(|(name, ..)| *name);
        for (place, (name, at, _)) in attempts.iter().enumerate() {
            let same = |other: &MessageName| (other.client, other.n) == (name.client, name.n);
            let is_last = attempts.get(place + 1).is_none_or(|(next, ..)| !same(next));
            let is_near =
                last.is_some_and(|(other, then)| same(&other) && at.since(then) < longest);
            if is_last || !is_near {
                counted.push(*name);
                last = Some((*name, *at));
            }
        }
        let counts = |name: &MessageName| {
            let request = MessageName { reply: false, ..*name };
            !is_attempt(&request) || counted.binary_search(&request).is_ok()
        };
        let last: BTreeMap<_, _> = self.messages.iter().map(|(name, at, _)| (*name, *at)).collect();
        let mut known = BTreeSet::new();
        self.messages.retain(|(name, ..)| counts(name) && known.insert(*name));
        for (name, _, until) in &mut self.messages {
            *until = last.get(name).copied().unwrap_or(*until);
        }
        for instants in [&mut self.of_clients, &mut self.of_service] {
            instants.retain(|(.., name)| name.as_ref().is_none_or(counts));
            instants.dedup_by_key(|(process, at, _)| (*process, *at));
        }
    }
}

/// Whether it asks for the lock.
pub(super) fn is_attempt(name: &MessageName) -> bool {
    name.kind == RequestKind::Acquire && !name.reply
}

impl Observer<Payload, Note> for Occasions {
    fn observe(&mut self, record: &Record) {
        let (process, at) = (record.process, record.at);
        if self.is_group && group::is_routine(&record.what) {
            // Between two calls of a leader, nothing changes.
            match record.what {
                What::Sent {
                    payload: Payload::Raft(RaftMessage::AppendEntries { .. }), ..
                } => {
                    self.of_service.push((process, at, None));
                }
                What::Note { .. } => self.heard[process.index()] = Some(at),
                _ => {}
            }
            return;
        }
        let name = match record.what {
            What::Sent { label, .. } | What::Delivered { label, .. } => {
                Some(MessageName::from_label(label))
            }
            What::Note { note: Note::StepBegan { step, .. }, .. } => {
                self.steps.push((process, step, at));
                None
            }
            What::PauseBegan { pause, .. } => {
                self.pauses.push((pause, at));
                return;
            }
            What::Note { note: Note::Refused { .. }, .. } => return,
            What::Note { note: Note::Raft(ref note), .. } => {
                match note {
                    RaftNote::RoleChanged { role: ReplicaRole::Leader, .. } => {
                        self.leaders.push((process, at));
                    }
                    // What the others have heard last says whether they vote.
                    RaftNote::RoleChanged { role: ReplicaRole::Candidate, .. } => {
                        let heard = (0..).map(ProcessId).zip(&mut self.heard);
                        let last = heard.filter_map(|(it, at)| Some((it, at.take()?, None)));
                        self.of_service.extend(last);
                    }
                    _ => {}
                }
                None
            }
            What::Note { .. } => None,
            _ => return,
        };
        if let (What::Sent { .. }, Some(name)) = (&record.what, name.filter(has_name)) {
            self.messages.push((name, at, at));
        }
        if process.index() < self.n_clients {
            self.of_clients.push((process, at, name));
        } else if process.index() < self.n_clients + self.n_nodes {
            self.of_service.push((process, at, name));
        }
    }
}

/// Whether the format has a name for the message, so that a fault can be put on it.
fn has_name(name: &MessageName) -> bool {
    use RequestKind::{Acquire, Check, Read, Release, Renew, Write};
    matches!(name.kind, Acquire | Renew | Release | Check | Read | Write)
}
