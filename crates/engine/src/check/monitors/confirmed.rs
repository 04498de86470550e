//! Tracks the writes whose response has reached the writer. A read is stale if it misses one of
//! these, but it may miss a write that is still in flight.

use crate::check::monitors::updates::AcceptedWrite;
use crate::sim::copy::clone_in_place;
use crate::sim::id::{ProcessId, RecordId, ResourceId};
use crate::sim::kernel::Label;
use crate::sim::protocol::{Decision, MessageName};

#[derive(Debug, Default)]
pub(crate) struct ConfirmedWrites {
    client_count: usize,
    /// Each client's write in flight.
    pending: Vec<Option<PendingWrite>>,
    /// The last confirmed write, indexed by resource and client.
    last_confirmed: Vec<Option<AcceptedWrite>>,
}

clone_in_place!(ConfirmedWrites { client_count, pending, last_confirmed });

#[derive(Clone, Copy, Debug)]
struct PendingWrite {
    /// The label of the response that will confirm the write.
    response: Label,
    /// `None` until a resource accepts the write.
    accepted: Option<Acceptance>,
}

#[derive(Clone, Copy, Debug)]
struct Acceptance {
    resource: ResourceId,
    write: AcceptedWrite,
}

impl ConfirmedWrites {
    pub(crate) fn reset(&mut self, client_count: usize, resource_count: usize) {
        self.client_count = client_count;
        self.pending.clear();
        self.pending.resize(client_count, None);
        self.last_confirmed.clear();
        self.last_confirmed.resize(client_count * resource_count, None);
    }

    pub(crate) fn on_sent(&mut self, request: Label) {
        let request = MessageName::from_label(request);
        let response = request.response().label();
        self.pending[request.client.index()] = Some(PendingWrite { response, accepted: None });
    }

    pub(crate) fn on_accepted(
        &mut self,
        resource: ResourceId,
        decision: &Decision,
        write: AcceptedWrite,
    ) {
        let response = decision.request.response().label();
        if let Some(pending) = &mut self.pending[decision.client.index()]
            && pending.response == response
        {
            pending.accepted = Some(Acceptance { resource, write });
        }
    }

    /// Confirms the client's pending write if `message` is its response.
    pub(crate) fn on_delivered(&mut self, client: ProcessId, message: Label) {
        let pending = &mut self.pending[client.index()];
        let completed = pending.take_if(|pending| pending.response == message);
        if let Some(Acceptance { resource, write }) = completed.and_then(|pending| pending.accepted)
        {
            self.last_confirmed[resource.index() * self.client_count + client.index()] =
                Some(write);
        }
    }

    /// Drops the pending write after a timeout, restart, exit or crash.
    pub(crate) fn abandon(&mut self, client: ProcessId) {
        self.pending[client.index()] = None;
    }

    /// Returns the latest confirmed write by another client, if it is newer than `version`.
    pub(crate) fn missed_write(
        &self,
        resource: ResourceId,
        reader: ProcessId,
        version: u32,
    ) -> Option<RecordId> {
        // The table has one row per resource and one column per client.
        let by_client = self.last_confirmed.chunks(self.client_count).nth(resource.index())?;
        let others = by_client.iter().enumerate().filter(|(writer, _)| *writer != reader.index());
        let newest = others.filter_map(|(_, write)| *write).max_by_key(|write| write.version);
        newest.filter(|write| write.version > version).map(|write| write.record)
    }
}
