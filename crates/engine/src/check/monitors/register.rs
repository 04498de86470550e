//! Detects lost updates and stale reads in a Raft group's register. A read is stale if it misses a
//! write that some client had observed before the read was sent.
//!
//! A *version* of the register is the log index of the write that produced it.

use crate::check::monitors::updates::{AcceptedWrite, Update, Updates};
use crate::check::{ClientSet, Evidence, RawFinding};
use crate::sim::copy::clone_in_place;
use crate::sim::id::{ProcessId, RecordId};
use crate::sim::protocol::{Command, MessageName, Note, Payload, RaftNote, RequestKind};
use crate::trace::{Record, RecordKind, RunInfo};
use crate::verdict::FindingId;

/// A version of the register that some client has seen.
#[derive(Clone, Copy, Debug, Default)]
struct Observation {
    version: u32,
    /// The delivery that first revealed the version, or `None` for the initial one.
    delivery: Option<RecordId>,
}

/// A response that a replica sent.
#[derive(Clone, Copy, Debug)]
struct Response {
    sent: RecordId,
    version: u32,
}

/// A read that has not been answered yet.
#[derive(Clone, Copy, Debug)]
struct PendingRead {
    /// The number of the read in the client's program.
    n: u16,
    /// The newest version that any client had observed when the read was first sent.
    must_include: Observation,
}

#[derive(Debug, Default)]
pub(super) struct RegisterMonitor {
    node_count: usize,
    /// Whether the leader forwards writes to a resource instead of applying them to the register.
    writes_externally: bool,
    /// The newest version that has reached any client.
    newest: Observation,
    clients: Vec<ClientState>,
    /// The responses sent so far. A delivery has no payload, so its version is looked up here.
    responses: Vec<Response>,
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
    /// The client's read, from its first attempt to its response.
    current_read: Option<PendingRead>,
    /// The number of the last write that the group applied.
    last_applied: u16,
}

impl RegisterMonitor {
    pub(super) fn reset(&mut self, run_info: &RunInfo, writes_externally: bool) {
        self.node_count = run_info.node_count;
        self.writes_externally = writes_externally;
        self.newest = Observation::default();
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

        // A write that depends on no read has no base, so it cannot lose an update.
        let sent = self.dependent_writes.iter().rfind(|sent| (sent.client, sent.n) == (client, n));
        let update = sent.copied().unwrap_or(Update { client, n, base: None });
        let write = AcceptedWrite { record: record.number, version };
        // Only a resource can hold a number to add to.
        let is_addition = false;
        let lost = self.updates.apply(update, is_addition, write)?;
        Some(RawFinding {
            request: Some(MessageName::new(client, RequestKind::Write, n)),
            evidence: Evidence { earlier: Some(lost), offending: Some(record.number) },
            ..RawFinding::new(FindingId::LostUpdate, record.at, ClientSet::only(client))
        })
    }

    pub(super) fn observe(&mut self, record: &Record, findings: &mut Vec<RawFinding>) {
        // Clients are numbered first, then replicas, then resources.
        let process = record.process.index();
        let is_client = process < self.clients.len();
        let is_replica = !is_client && process < self.clients.len() + self.node_count;
        match &record.kind {
            RecordKind::Sent { payload, .. } if is_replica => self.on_replica_sent(record, payload),
            RecordKind::Sent { label, payload, .. } if is_client => {
                self.on_request(record.process, MessageName::from_label(*label), payload);
            }
            RecordKind::Delivered { message, label, .. } if is_client => {
                let name = MessageName::from_label(*label);
                findings.extend(self.on_response(record, *message, name));
            }
            RecordKind::Note { note: Note::RequestFailed { .. }, .. } if is_client => {
                self.clients[process].pending_request = None;
            }
            RecordKind::Note { note: Note::Raft(RaftNote::Applied { index, entry }), .. } => {
                if let Command::Write { client, n, .. } = entry.command {
                    findings.extend(self.on_applied(record, *index, client, n));
                }
            }
            _ => {}
        }
    }

    fn on_replica_sent(&mut self, record: &Record, payload: &Payload) {
        match *payload {
            // The version is that of the external resource, not of the register.
            Payload::WriteResponse { .. } if self.writes_externally => {}
            Payload::ReadResponse { version, .. } | Payload::WriteResponse { version, .. } => {
                self.responses.push(Response { sent: record.number, version });
            }
            _ => {}
        }
    }

    fn on_request(&mut self, sender: ProcessId, name: MessageName, payload: &Payload) {
        let client = &mut self.clients[sender.index()];
        // A retry has to include only what was known at the first attempt.
        let retried = client.current_read.filter(|read| read.n == name.n);
        let read = retried.unwrap_or(PendingRead { n: name.n, must_include: self.newest });
        client.current_read = (name.kind == RequestKind::Read).then_some(read);
        client.pending_request = Some(name);

        if let Payload::Write(write) = payload
            && write.computed_from.is_some()
        {
            let update = Update { client: name.client, n: name.n, base: write.computed_from };
            self.dependent_writes.push(update);
        }
    }

    /// Tracks the delivery of the message from record `sent`, and reports a stale read.
    fn on_response(
        &mut self,
        record: &Record,
        sent: RecordId,
        name: MessageName,
    ) -> Option<RawFinding> {
        let version = self.responses.iter().rfind(|response| response.sent == sent)?.version;
        let client = &mut self.clients[record.process.index()];
        // The client ignores the response to an earlier attempt, so it observes nothing.
        let is_awaited = client.pending_request.is_some_and(|request| request.response() == name);
        if !is_awaited {
            return None;
        }
        client.pending_request = None;

        if version > self.newest.version {
            self.newest = Observation { version, delivery: Some(record.number) };
        }

        // There is no current read if the response is to a write.
        let required = client.current_read.take()?.must_include;
        (version < required.version).then(|| RawFinding {
            request: Some(name),
            evidence: Evidence { earlier: required.delivery, offending: Some(record.number) },
            ..RawFinding::new(FindingId::StaleRead, record.at, ClientSet::only(name.client))
        })
    }
}
