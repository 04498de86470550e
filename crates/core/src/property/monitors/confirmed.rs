//! Which writes their writers know to be accepted. A read that lacks one of these is stale; one
//! that lacks a write still under way is not, since nobody could know of that write.

use crate::copy::clone_in_place;
use crate::id::{ProcessId, RecordNo, ResourceNo};
use crate::kernel::Label;
use crate::property::monitors::resources::Written;
use crate::protocol::{Decision, MessageName};

/// The writes confirmed so far.
#[derive(Debug, Default)]
pub(crate) struct Confirmed {
    n_clients: usize,
    /// By client: the write whose answer it awaits.
    awaited: Vec<Option<Awaited>>,
    /// By resource and client: the client's last confirmed write.
    last: Vec<Option<Written>>,
}

clone_in_place!(Confirmed { n_clients, awaited, last });

#[derive(Clone, Copy, Debug)]
struct Awaited {
    answer: Label,
    accepted: Option<(ResourceNo, Written)>,
}

impl Confirmed {
    pub(crate) fn reset(&mut self, n_clients: usize, n_resources: usize) {
        self.n_clients = n_clients;
        self.awaited.clear();
        self.awaited.resize(n_clients, None);
        self.last.clear();
        self.last.resize(n_clients * n_resources, None);
    }

    /// A client sent a write.
    pub(crate) fn sent(&mut self, request: Label) {
        let request = MessageName::from_label(request);
        let answer = request.answer().label();
        self.awaited[request.client.index()] = Some(Awaited { answer, accepted: None });
    }

    /// A resource accepted a write.
    pub(crate) fn accepted(&mut self, resource: ResourceNo, decision: &Decision, write: Written) {
        let awaited = self.awaited[decision.client.index()].as_mut();
        if let Some(awaited) = awaited.filter(|it| it.answer == decision.request.answer().label()) {
            awaited.accepted = Some((resource, write));
        }
    }

    /// A message arrived at a client.
    pub(crate) fn arrived(&mut self, client: ProcessId, message: Label) {
        let awaited = &mut self.awaited[client.index()];
        let answered = awaited.take_if(|awaited| awaited.answer == message);
        if let Some((resource, write)) = answered.and_then(|awaited| awaited.accepted) {
            self.last[resource.index() * self.n_clients + client.index()] = Some(write);
        }
    }

    /// A client no longer waits for an answer: it gave up, restarted, or is gone.
    pub(crate) fn given_up(&mut self, client: ProcessId) {
        self.awaited[client.index()] = None;
    }

    /// The newest confirmed write of another client that a version lacks.
    pub(crate) fn missing(
        &self,
        resource: ResourceNo,
        reader: ProcessId,
        version: u32,
    ) -> Option<RecordNo> {
        let of_resource = self.last.chunks(self.n_clients).nth(resource.index())?;
        let others = of_resource.iter().enumerate().filter(|(writer, _)| *writer != reader.index());
        let newest = others.filter_map(|(_, write)| *write).max_by_key(|write| write.version);
        newest.filter(|write| write.version > version).map(|write| write.record)
    }
}
