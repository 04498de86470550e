//! Detects lost updates and stale reads in a Raft group's register. A read is stale if it misses a
//! write that some client had observed before the read was sent.

use crate::check::monitors::updates::{AcceptedWrite, Update, Updates};
use crate::check::{ClientSet, FindingId, RawFinding};
use crate::sim::copy::clone_in_place;
use crate::sim::id::{ProcessId, RecordId};
use crate::sim::protocol::{Command, MessageName, Note, Payload, RaftNote, RequestKind};
use crate::trace::{Record, RecordKind, RunInfo};

/// A version of the register, and the delivery that first revealed it to a client.
type Observation = (u32, Option<RecordId>);

#[derive(Debug, Default)]
pub(super) struct RegisterMonitor {
    node_count: usize,
    writes_externally: bool,
    newest: Observation,
    clients: Vec<ClientState>,
    /// Each response that a replica sent, with the version in it.
    responses: Vec<(RecordId, u32)>,
    /// The writes sent so far that depend on a read.
    dependent_writes: Vec<Update>,
    updates: Updates,
}

clone_in_place!(RegisterMonitor {
    node_count,
    writes_externally,
    newest,
    clients,
    responses,
    dependent_writes,
    updates
});

#[derive(Clone, Copy, Debug, Default)]
struct ClientState {
    /// The attempt in flight. The client ignores responses to earlier attempts.
    pending_request: Option<MessageName>,
    /// The current read's sequence number, and the newest version that any client had observed
    /// when the read was first sent.
    current_read: Option<(u16, Observation)>,
    /// The number of the last write that the group applied.
    last_applied: u16,
}

impl RegisterMonitor {
    pub(super) fn reset(&mut self, run_info: &RunInfo, writes_externally: bool) {
        self.node_count = run_info.node_count;
        self.writes_externally = writes_externally;
        self.newest = (0, None);
        self.clients.clear();
        self.clients.resize(run_info.client_count, ClientState::default());
        self.responses.clear();
        self.dependent_writes.clear();
        self.updates = Updates::default();
    }

    /// Tracks a write that a replica applied at log index `version`, and reports a lost update.
    fn on_applied(
        &mut self,
        record: &Record,
        version: u32,
        client: ProcessId,
        n: u16,
    ) -> Option<RawFinding> {
        // Every replica reports every entry, including the outdated retries that it ignores.
        let state = self.clients.get_mut(client.index()).filter(|state| n > state.last_applied)?;
        state.last_applied = n;
        let sent = self.dependent_writes.iter().rfind(|sent| (sent.client, sent.n) == (client, n));
        let update = sent.copied().unwrap_or(Update { client, n, restarts: 0, base: None });
        let write = AcceptedWrite { record: record.number, version };
        let lost = self.updates.apply(update, false, write)?;
        Some(RawFinding {
            request: Some(MessageName::new(client, RequestKind::Write, n)),
            records: [Some(lost), Some(record.number)],
            ..RawFinding::new(FindingId::LostUpdate, record.at, ClientSet::only(client))
        })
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
            (RecordKind::Note { note: Note::Raft(RaftNote::Applied { index, entry }), .. }, _) => {
                if let Command::Write { client, n, .. } = entry.command {
                    findings.extend(self.on_applied(record, *index, client, n));
                }
            }
            (RecordKind::Sent { label, payload, .. }, Some(client)) => {
                let name = MessageName::from_label(*label);
                let retried = client.current_read.filter(|(n, _)| *n == name.n);
                let current_read = retried.unwrap_or((name.n, self.newest));
                client.current_read = (name.kind == RequestKind::Read).then_some(current_read);
                client.pending_request = Some(name);
                if let Payload::Write(write) = payload
                    && write.computed_from.is_some()
                {
                    let update = Update {
                        client: name.client,
                        n: name.n,
                        restarts: 0,
                        base: write.computed_from,
                    };
                    self.dependent_writes.push(update);
                }
            }
            (RecordKind::Note { note: Note::RequestFailed { .. }, .. }, Some(client)) => {
                client.pending_request = None
            }
            (RecordKind::Delivered { message, label, .. }, Some(client)) => {
                let name = MessageName::from_label(*label);
                let response = self.responses.iter().rfind(|(sent, _)| sent == message);
                let Some(&(_, version)) = response else { return };
                if client.pending_request.take_if(|request| request.response() == name).is_none() {
                    return;
                }
                if let Some((_, (newest, evidence))) = client.current_read.take()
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
