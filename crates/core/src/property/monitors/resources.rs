//! What resources let through: stale and late writes, writes without the lock, lost updates, stale
//! reads of a client's own copy, and rightful writes refused.

use crate::copy::clone_in_place;
use crate::id::{ProcessId, RecordNo, ResourceNo};
use crate::property::monitors::confirmed::Confirmed;
use crate::property::monitors::coordinator::{CoordinatorMonitor, Epoch};
use crate::property::monitors::effects::Effects;
use crate::property::{ClientSet, FindingId, Found};
use crate::protocol::{Decision, MessageName, Note, Outcome, Payload, RequestKind};
use crate::time::Instant;
use crate::trace::{Record, RunInfo, What};

/// What the monitor says about one operation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Judged {
    /// The record of the decision, or of the read of the own copy.
    pub(crate) record: RecordNo,
    /// The resource had already accepted a write of a later epoch (see `Resources::overtaken`);
    /// of a read of the own copy: it lacked a confirmed write.
    pub(crate) stale: bool,
    /// Decided when its epoch was over.
    pub(crate) late: bool,
}

/// The monitor of all resources. Every run passes through it, whatever its coordinator.
#[derive(Debug, Default)]
pub(crate) struct Resources {
    resources: Vec<ResourceState>,
    writes: Vec<EpochWrite>,
    confirmed: Confirmed,
    effects: Effects,
    /// By resource and client: of its accepted writes the one that it sent last.
    newest: Vec<Option<Sent>>,
    n_clients: usize,
    n_nodes: usize,
    pub(super) judged: Vec<Judged>,
    /// Decisions of the present instant: whether they are late is known when it is over.
    open: Vec<Open>,
}

clone_in_place!(Resources {
    resources,
    writes,
    confirmed,
    effects,
    newest,
    n_clients,
    n_nodes,
    judged,
    open
});

#[derive(Clone, Copy, Debug, Default)]
struct ResourceState {
    checks_keys: bool,
    /// The latest epoch in which a write was accepted, and the record of the first one.
    written: Option<(Epoch, RecordNo)>,
    /// The same of writes, and of reads that raised the fence.
    fenced: Option<(Epoch, RecordNo)>,
    /// The last accepted write, and whose.
    last: Option<(ProcessId, Written)>,
    /// The last accepted write by anybody else.
    before: Option<Written>,
}

/// An accepted write in an epoch.
#[derive(Clone, Copy, Debug)]
struct EpochWrite {
    resource: ResourceNo,
    epoch: Epoch,
    version: u32,
}

/// An accepted write, and the version that it left behind.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Written {
    pub(crate) record: RecordNo,
    pub(crate) version: u32,
}

/// An accepted write by the order of sending. A client sends its writes in the order of their names,
/// until its program begins again.
#[derive(Clone, Copy, Debug)]
struct Sent {
    epoch: Epoch,
    request: MessageName,
    record: RecordNo,
}

#[derive(Clone, Copy, Debug)]
struct Open {
    at: Instant,
    decision: Decision,
    place: usize,
}

impl Resources {
    pub(crate) fn reset(&mut self, run_info: &RunInfo) {
        let n_resources = run_info.n_resources();
        self.resources.clear();
        self.resources.extend(run_info.resources().map(|resource| ResourceState {
            checks_keys: run_info.checks_keys(resource),
            ..ResourceState::default()
        }));
        self.writes.clear();
        self.confirmed.reset(run_info.n_clients, n_resources);
        self.effects.reset(run_info);
        (self.n_clients, self.n_nodes) = (run_info.n_clients, run_info.n_nodes);
        self.newest.clear();
        self.newest.resize(n_resources * self.n_clients, None);
        self.judged.clear();
        self.open.clear();
    }

    /// Judges a record. Must be called before the coordinator observes it.
    #[inline]
    pub(super) fn observe(
        &mut self,
        record: &Record,
        coordinator: &CoordinatorMonitor,
        found: &mut Vec<Found>,
    ) {
        if self.open.first().is_some_and(|open| open.at < record.at) {
            self.close(coordinator, found);
        }
        let client = record.process;
        match record.what {
            What::Note { note: Note::Decided(ref decision), .. } => {
                self.decided(record, decision, coordinator.epoch(decision), found);
            }
            _ if client.index() >= self.n_clients => {}
            What::Sent { label, payload: Payload::Write(_), .. } => self.confirmed.sent(label),
            What::Delivered { label, .. } => self.confirmed.arrived(client, label),
            What::Crashed => self.interrupted(client),
            What::Note { ref note, .. } => match *note {
                Note::Exited { .. } | Note::ProgramRestarted => self.interrupted(client),
                Note::TimedOut { request, .. } if request.kind == RequestKind::Write => {
                    self.confirmed.given_up(client);
                }
                Note::OwnCopyRead { resource, version } => {
                    let missed = self.confirmed.missing(resource, client, version);
                    let stale = missed.is_some();
                    self.judged.push(Judged { record: record.number, stale, late: false });
                    found.extend(stale.then(|| Found {
                        records: [missed, Some(record.number)],
                        ..Found::new(FindingId::StaleRead, record.at, ClientSet::only(client))
                    }));
                }
                _ => {}
            },
            _ => {}
        }
    }

    fn decided(
        &mut self,
        record: &Record,
        decision: &Decision,
        epoch: Option<Epoch>,
        found: &mut Vec<Found>,
    ) {
        let Record { at, number: record, process, .. } = *record;
        let Decision { client, version, request, is_write, outcome, .. } = *decision;
        let resource = ResourceNo((process.index() - self.n_clients - self.n_nodes) as u8);
        let mut report = |id, earlier: Option<RecordNo>| {
            found.extend(earlier.map(|_| Found::about(id, at, decision, [earlier, Some(record)])));
        };
        let overtaken = epoch.and_then(|epoch| self.overtaken(resource, epoch, decision));
        self.open.push(Open { at, decision: *decision, place: self.judged.len() });
        self.judged.push(Judged { record, stale: overtaken.is_some(), late: false });
        let state = &mut self.resources[resource.index()];
        let raise = |mark: &mut Option<(Epoch, RecordNo)>| {
            if epoch > mark.map(|(newest, _)| newest) {
                *mark = epoch.zip(Some(record));
            }
        };
        match outcome {
            Outcome::Accepted if is_write => {
                report(FindingId::StaleWriteAccepted, overtaken);
                raise(&mut state.written);
                raise(&mut state.fenced);
                let lost = decision.computed_from.and_then(|read| state.missed(client, read));
                report(FindingId::LostUpdate, lost);
                let written = Written { record, version };
                if let Some((writer, last)) = state.last.replace((client, written))
                    && writer != client
                {
                    state.before = Some(last);
                }
                self.confirmed.accepted(resource, decision, written);
                if let Some(epoch) = epoch {
                    self.writes.push(EpochWrite { resource, epoch, version });
                    let later = self.overtaken_by_own(resource, Sent { epoch, request, record });
                    report(FindingId::OwnWritesReordered, later);
                }
            }
            Outcome::Accepted if decision.highest_after > decision.highest_before => {
                raise(&mut state.fenced);
            }
            Outcome::Rejected if is_write => report(FindingId::StaleWriteRejected, overtaken),
            _ => {}
        }
        if is_write && let Some((id, earlier)) = self.effects.decided(record, resource, decision) {
            report(id, Some(earlier));
        }
    }

    /// Returns an accepted write that the same client sent later in the same epoch.
    fn overtaken_by_own(&mut self, resource: ResourceNo, write: Sent) -> Option<RecordNo> {
        let Sent { epoch, request, .. } = write;
        let newest = &mut self.newest[resource.index() * self.n_clients + request.client.index()];
        if let Some(later) = newest.filter(|sent| (sent.epoch, sent.request) > (epoch, request)) {
            return (later.epoch == epoch).then_some(later.record);
        }
        *newest = Some(write);
        None
    }

    /// Forgets the writes of a client that crashed, exited or restarted its program.
    fn interrupted(&mut self, client: ProcessId) {
        self.confirmed.given_up(client);
        for of_resource in self.newest.chunks_mut(self.n_clients) {
            of_resource[client.index()] = None;
        }
    }

    /// Returns the accepted operation of a later epoch that makes this one stale.
    ///
    /// An accepted write is not stale if nothing is lost: later epochs have only read, the resource
    /// deduplicates by key, or the write was computed from everything that later epochs wrote.
    fn overtaken(&self, resource: ResourceNo, own: Epoch, decision: &Decision) -> Option<RecordNo> {
        let state = &self.resources[resource.index()];
        let by_effect = state.checks_keys && decision.key.is_some();
        let latest = match decision.outcome {
            Outcome::Accepted if by_effect || !decision.is_write => None,
            Outcome::Accepted => state.written,
            Outcome::Rejected | Outcome::Deduplicated => state.fenced,
        };
        let (_, first) = latest.filter(|(later, _)| *later > own)?;
        let mut later = self.writes.iter().filter(|op| op.resource == resource && op.epoch > own);
        let read = decision.computed_from.filter(|_| decision.outcome == Outcome::Accepted);
        read.is_none_or(|read| later.any(|write| write.version > read)).then_some(first)
    }

    /// Judges the decisions of an instant by the coordinator's state at the end of that instant.
    pub(super) fn close(&mut self, coordinator: &CoordinatorMonitor, found: &mut Vec<Found>) {
        for Open { at, decision, place } in self.open.drain(..) {
            let judged = &mut self.judged[place];
            let mut report = |id, proof| {
                found.push(Found::about(id, at, &decision, [Some(proof), Some(judged.record)]));
            };
            if decision.lock_refused
                && decision.outcome == Outcome::Accepted
                && let Some(holder) = coordinator.lock.truth.held_by_another(decision.client)
            {
                report(FindingId::WrittenWithoutLock, holder.record);
            }
            let Some((began, ended)) = coordinator.tenure(&decision) else { continue };
            judged.late = ended.is_some();
            match (decision.is_write, decision.outcome, ended) {
                (true, Outcome::Accepted, Some(end)) => report(FindingId::LateWriteAccepted, end),
                (true, Outcome::Rejected, None) => report(FindingId::RightfulWriteRefused, began),
                _ => {}
            }
        }
    }
}

impl ResourceState {
    /// The last accepted write of another client, if it came after a version that the client knows.
    fn missed(&self, client: ProcessId, known: u32) -> Option<RecordNo> {
        let others = match self.last {
            Some((last, write)) if last != client => Some(write),
            _ => self.before,
        };
        others.filter(|write| write.version > known).map(|write| write.record)
    }
}
