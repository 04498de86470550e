//! Harm done in a group of replicas: reads of the register that miss a write which somebody knew of, and
//! writes outside that come after those of a later leader. The report finds the same, and says more.

use crate::copy::clone_in_place;
use crate::id::{FencingToken, ProcessId, RecordNo};
use crate::property::{ClientSet, FindingId, Found};
use crate::protocol::{Decision, MessageName, Note, Outcome, Payload, RequestKind};
use crate::trace::{Record, RunInfo, What};

/// Watches what clients ask of a group, and what they are told.
#[derive(Debug, Default)]
pub(super) struct Register {
    /// Whether the run has a group.
    pub(super) is_there: bool,
    n_clients: usize,
    n_nodes: usize,
    writes_outside: bool,
    /// The newest write that any client knows of, and the record of the answer that told it.
    known: (u32, Option<RecordNo>),
    /// The reads, each with what was known when it was first sent.
    reads: Vec<Read>,
    /// By client: the attempt whose answer it waits for. Any other answer it ignores.
    awaited: Vec<Option<MessageName>>,
    /// The answers that replicas have sent, each with the version that it tells.
    answers: Vec<(RecordNo, u32)>,
    /// The highest term of which the resource outside has accepted a write.
    highest: FencingToken,
}

clone_in_place!(Register {
    is_there,
    n_clients,
    n_nodes,
    writes_outside,
    known,
    reads,
    awaited,
    answers,
    highest
});

#[derive(Clone, Copy, Debug)]
struct Read {
    client: ProcessId,
    n: u16,
    known: (u32, Option<RecordNo>),
}

impl Register {
    pub(super) fn reset(&mut self, run_info: &RunInfo) {
        self.is_there = run_info.group.is_some();
        (self.n_clients, self.n_nodes) = (run_info.n_clients, run_info.n_nodes);
        self.writes_outside = run_info.group.as_ref().is_some_and(|group| group.writes_outside);
        self.known = (0, None);
        self.reads.clear();
        self.awaited.clear();
        self.awaited.resize(self.n_clients, None);
        self.answers.clear();
        self.highest = FencingToken(0);
    }

    fn is_client(&self, process: ProcessId) -> bool {
        process.index() < self.n_clients
    }

    fn is_replica(&self, process: ProcessId) -> bool {
        (self.n_clients..self.n_clients + self.n_nodes).contains(&process.index())
    }

    pub(super) fn observe(&mut self, record: &Record, found: &mut Vec<Found>) {
        match record.what {
            What::Sent { to, label, .. }
                if self.is_client(record.process) && self.is_replica(to) =>
            {
                let name = MessageName::from_label(label);
                let MessageName { client, n, kind, .. } = name;
                self.awaited[record.process.index()] = Some(name);
                // A repetition is the same read.
                let is_known = self.reads.iter().any(|read| (read.client, read.n) == (client, n));
                if kind == RequestKind::Read && !is_known {
                    self.reads.push(Read { client, n, known: self.known });
                }
            }
            What::Note { note: Note::TimedOut { .. }, .. } if self.is_client(record.process) => {
                self.awaited[record.process.index()] = None;
            }
            What::Sent { payload: Payload::ReadAnswer { version, .. }, .. }
                if self.is_replica(record.process) =>
            {
                self.answers.push((record.number, version));
            }
            What::Sent { payload: Payload::WriteAnswer { version, .. }, .. }
                if self.is_replica(record.process) && !self.writes_outside =>
            {
                self.answers.push((record.number, version));
            }
            What::Delivered { message, label, .. } if self.is_client(record.process) => {
                let answer = self.answers.iter().find(|(sent, _)| *sent == message);
                if let Some(&(_, version)) = answer {
                    self.told(record, MessageName::from_label(label), version, found);
                }
            }
            What::Note { note: Note::Decided(ref decision), .. } => {
                self.decided(record, decision, found);
            }
            _ => {}
        }
    }

    /// A client has the answer to a read or a write.
    fn told(&mut self, record: &Record, name: MessageName, version: u32, found: &mut Vec<Found>) {
        let awaited = &mut self.awaited[name.client.index()];
        if awaited.take_if(|it| it.answer() == name).is_none() {
            return;
        }
        if name.kind == RequestKind::Read {
            let is_it = |read: &&Read| (read.client, read.n) == (name.client, name.n);
            let Some(read) = self.reads.iter().find(is_it) else { return };
            if version < read.known.0 {
                found.push(Found {
                    request: Some(name),
                    records: [read.known.1, Some(record.number)],
                    ..Found::new(FindingId::StaleRead, record.at, ClientSet::only(name.client))
                });
            }
        }
        if version > self.known.0 {
            self.known = (version, Some(record.number));
        }
    }

    /// The resource outside has decided about a write.
    fn decided(&mut self, record: &Record, decision: &Decision, found: &mut Vec<Found>) {
        let Some(term) = decision.token.filter(|_| decision.is_write) else { return };
        let is_accepted = decision.outcome == Outcome::Accepted;
        if term < self.highest {
            let id = match is_accepted {
                true => FindingId::StaleWriteAccepted,
                false => FindingId::StaleWriteRejected,
            };
            found.push(Found::about(id, record.at, decision, [None, Some(record.number)]));
        } else if is_accepted {
            self.highest = term;
        }
    }
}
