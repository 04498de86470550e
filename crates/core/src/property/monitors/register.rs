//! Detects stale reads of a Raft group's register: reads that miss a write that some client had
//! observed before the read was sent.

use crate::copy::clone_in_place;
use crate::id::RecordNo;
use crate::property::{ClientSet, FindingId, Found};
use crate::protocol::{MessageName, Note, Payload, RequestKind};
use crate::trace::{Record, RunInfo, What};

/// A version of the register, and the delivery that first revealed it to a client.
type Observed = (u32, Option<RecordNo>);

#[derive(Debug, Default)]
pub(super) struct Register {
    n_nodes: usize,
    writes_outside: bool,
    newest: Observed,
    clients: Vec<Client>,
    /// Each response that a replica sent, with the version in it.
    responses: Vec<(RecordNo, u32)>,
}

clone_in_place!(Register { n_nodes, writes_outside, newest, clients, responses });

#[derive(Clone, Copy, Debug, Default)]
struct Client {
    /// The attempt in flight. The client ignores responses to any other.
    pending: Option<MessageName>,
    /// The number of the current read, and the newest version when it was first sent.
    read: Option<(u16, Observed)>,
}

impl Register {
    pub(super) fn reset(&mut self, run_info: &RunInfo, writes_outside: bool) {
        (self.n_nodes, self.writes_outside) = (run_info.n_nodes, writes_outside);
        self.newest = (0, None);
        self.clients.clear();
        self.clients.resize(run_info.n_clients, Client::default());
        self.responses.clear();
    }

    pub(super) fn observe(&mut self, record: &Record, found: &mut Vec<Found>) {
        let is_resource = record.process.index() >= self.clients.len() + self.n_nodes;
        match (&record.what, self.clients.get_mut(record.process.index())) {
            (What::Sent { payload, .. }, None) if !is_resource => match *payload {
                Payload::WriteAnswer { .. } if self.writes_outside => {}
                Payload::ReadAnswer { version, .. } | Payload::WriteAnswer { version, .. } => {
                    self.responses.push((record.number, version));
                }
                _ => {}
            },
            (What::Sent { label, .. }, Some(client)) => {
                let name = MessageName::from_label(*label);
                let retried = client.read.filter(|(n, _)| *n == name.n);
                let read = retried.unwrap_or((name.n, self.newest));
                client.read = (name.kind == RequestKind::Read).then_some(read);
                client.pending = Some(name);
            }
            (What::Note { note: Note::TimedOut { .. }, .. }, Some(client)) => client.pending = None,
            (What::Delivered { message, label, .. }, Some(client)) => {
                let name = MessageName::from_label(*label);
                let response = self.responses.iter().rfind(|(sent, _)| sent == message);
                let Some(&(_, version)) = response else { return };
                if client.pending.take_if(|request| request.answer() == name).is_none() {
                    return;
                }
                if let Some((_, (newest, revealed))) = client.read.take()
                    && version < newest
                {
                    found.push(Found {
                        request: Some(name),
                        records: [revealed, Some(record.number)],
                        ..Found::new(FindingId::StaleRead, record.at, ClientSet::only(name.client))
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
