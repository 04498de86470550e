//! Detects stale reads of a Raft group's register: reads that miss a write that some client had
//! observed before the read was sent.

use crate::copy::clone_in_place;
use crate::id::RecordId;
use crate::property::{ClientSet, FindingId, RawFinding};
use crate::protocol::{MessageName, Note, Payload, RequestKind};
use crate::trace::{Record, RecordKind, RunInfo};

/// A version of the register, and the delivery that first revealed it to a client.
type Observation = (u32, Option<RecordId>);

#[derive(Debug, Default)]
pub(super) struct Register {
    node_count: usize,
    writes_externally: bool,
    newest: Observation,
    clients: Vec<Client>,
    /// Each response that a replica sent, with the version in it.
    responses: Vec<(RecordId, u32)>,
}

clone_in_place!(Register { node_count, writes_externally, newest, clients, responses });

#[derive(Clone, Copy, Debug, Default)]
struct Client {
    /// The attempt in flight. The client ignores responses to earlier attempts.
    pending: Option<MessageName>,
    /// The current read's sequence number, and the newest version that any client had observed
    /// when the read was first sent.
    read: Option<(u16, Observation)>,
}

impl Register {
    pub(super) fn reset(&mut self, run_info: &RunInfo, writes_externally: bool) {
        (self.node_count, self.writes_externally) = (run_info.node_count, writes_externally);
        self.newest = (0, None);
        self.clients.clear();
        self.clients.resize(run_info.client_count, Client::default());
        self.responses.clear();
    }

    pub(super) fn observe(&mut self, record: &Record, findings: &mut Vec<RawFinding>) {
        let is_resource = record.process.index() >= self.clients.len() + self.node_count;
        match (&record.kind, self.clients.get_mut(record.process.index())) {
            (RecordKind::Sent { payload, .. }, None) if !is_resource => match *payload {
                Payload::WriteResponse { .. } if self.writes_externally => {}
                Payload::ReadResponse { version, .. } | Payload::WriteResponse { version, .. } => {
                    self.responses.push((record.number, version));
                }
                _ => {}
            },
            (RecordKind::Sent { label, .. }, Some(client)) => {
                let name = MessageName::from_label(*label);
                let retried = client.read.filter(|(n, _)| *n == name.n);
                let read = retried.unwrap_or((name.n, self.newest));
                client.read = (name.kind == RequestKind::Read).then_some(read);
                client.pending = Some(name);
            }
            (RecordKind::Note { note: Note::TimedOut { .. }, .. }, Some(client)) => {
                client.pending = None
            }
            (RecordKind::Delivered { message, label, .. }, Some(client)) => {
                let name = MessageName::from_label(*label);
                let response = self.responses.iter().rfind(|(sent, _)| sent == message);
                let Some(&(_, version)) = response else { return };
                if client.pending.take_if(|request| request.response() == name).is_none() {
                    return;
                }
                if let Some((_, (newest, evidence))) = client.read.take()
                    && version < newest
                {
                    findings.push(RawFinding {
                        request: Some(name),
                        records: [evidence, Some(record.number)],
                        ..RawFinding::new(
                            FindingId::StaleRead,
                            record.at,
                            ClientSet::only(name.client),
                        )
                    });
                }
                if version > self.newest.0 {
                    self.newest = (version, Some(record.number));
                }
            }
            _ => {}
        }
    }
}
