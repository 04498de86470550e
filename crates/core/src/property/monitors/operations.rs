//! What resources let through: stale and late writes, writes without the lock, lost updates, stale
//! reads of a client's own copy, and rightful writes refused.

use crate::copy::clone_in_place;
use crate::id::{GrantNo, ProcessId, RecordNo, ResourceNo};
use crate::property::monitors::confirmed::Confirmed;
use crate::property::monitors::effects::Effects;
use crate::property::monitors::truth::Truth;
use crate::property::{ClientSet, FindingId, Found};
use crate::protocol::{Decision, MessageName, Outcome};
use crate::time::Instant;
use crate::trace::{Record, RunInfo};

/// What the monitor says about one operation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Judged {
    /// The record of the decision, or of the read of the own copy.
    pub record: RecordNo,
    /// The resource had already accepted a write of a later grant (see `Operations::overtaken`);
    /// of a read of the own copy: it lacked a confirmed write.
    pub stale: bool,
    /// Decided when the grant was over.
    pub late: bool,
}

/// The monitor of operations.
#[derive(Debug, Default)]
pub(crate) struct Operations {
    resources: Vec<ResourceState>,
    by_grant: Vec<ByGrant>,
    pub(crate) confirmed: Confirmed,
    effects: Effects,
    /// By resource and client: of its accepted writes the one that it sent last.
    newest: Vec<Option<Sent>>,
    n_clients: usize,
    judged: Vec<Judged>,
    /// Decisions of the present instant: whether they are late is known when it is over.
    open: Vec<Open>,
}

clone_in_place!(Operations {
    resources,
    by_grant,
    confirmed,
    effects,
    newest,
    n_clients,
    judged,
    open
});

#[derive(Clone, Copy, Debug, Default)]
struct ResourceState {
    checks_keys: bool,
    /// The latest grant under which a write was accepted, and the record of the first one.
    written: Option<(GrantNo, RecordNo)>,
    /// The same of writes, and of reads that raised the fence.
    fenced: Option<(GrantNo, RecordNo)>,
    /// The last accepted write, and whose.
    last: Option<(ProcessId, Written)>,
    /// The last accepted write by anybody else.
    before: Option<Written>,
}

/// An accepted write under a grant.
#[derive(Clone, Copy, Debug)]
struct ByGrant {
    resource: ResourceNo,
    grant: GrantNo,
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
    grant: GrantNo,
    request: MessageName,
    record: RecordNo,
}

#[derive(Clone, Copy, Debug)]
struct Open {
    at: Instant,
    decision: Decision,
    place: usize,
}

impl Operations {
    pub(crate) fn reset(&mut self, run_info: &RunInfo) {
        let n_resources = run_info.n_resources();
        self.resources.clear();
        self.resources.extend(run_info.resources().map(|resource| ResourceState {
            checks_keys: run_info.checks_keys(resource),
            ..ResourceState::default()
        }));
        self.by_grant.clear();
        self.confirmed.reset(run_info.n_clients, n_resources);
        self.effects.reset(run_info);
        self.n_clients = run_info.n_clients;
        self.newest.clear();
        self.newest.resize(n_resources * self.n_clients, None);
        self.judged.clear();
        self.open.clear();
    }

    pub(crate) fn judged(&self) -> &[Judged] {
        &self.judged
    }

    pub(crate) fn decided(
        &mut self,
        record: &Record,
        resource: ResourceNo,
        decision: &Decision,
        found: &mut Vec<Found>,
    ) {
        let (at, number) = (record.at, record.number);
        let overtaken = self.overtaken(resource, decision);
        if let Some(by) = overtaken.filter(|_| decision.is_write) {
            let id = match decision.outcome {
                Outcome::Accepted => Some(FindingId::StaleWriteAccepted),
                Outcome::Rejected => Some(FindingId::StaleWriteRejected),
                Outcome::Deduplicated => None,
            };
            found.extend(id.map(|id| Found::about(id, at, decision, [Some(by), Some(number)])));
        }
        if decision.grant.is_some() || decision.lock_refused {
            self.open.push(Open { at, decision: *decision, place: self.judged.len() });
        }
        self.judged.push(Judged { record: number, stale: overtaken.is_some(), late: false });
        if decision.outcome == Outcome::Accepted {
            self.accepted(record, resource, decision, found);
        }
        if decision.is_write {
            let effect = self.effects.decided(number, resource, decision);
            found.extend(effect.map(|(id, earlier)| {
                Found::about(id, at, decision, [Some(earlier), Some(number)])
            }));
        }
    }

    fn accepted(
        &mut self,
        record: &Record,
        resource: ResourceNo,
        decision: &Decision,
        found: &mut Vec<Found>,
    ) {
        let (at, record) = (record.at, record.number);
        let client = decision.client;
        let version = decision.version;
        let state = &mut self.resources[resource.index()];
        let raised = decision.highest_after > decision.highest_before;
        let marks = [
            (&mut state.written, decision.is_write),
            (&mut state.fenced, decision.is_write || raised),
        ];
        for (mark, _) in marks.into_iter().filter(|(_, counts)| *counts) {
            if let Some(grant) = decision.grant.filter(|g| mark.is_none_or(|(last, _)| *g > last)) {
                *mark = Some((grant, record));
            }
        }
        if !decision.is_write {
            return;
        }
        if let Some(later) = self.overtaken_by_own(record, resource, decision) {
            let records = [Some(later), Some(record)];
            found.push(Found::about(FindingId::OwnWritesReordered, at, decision, records));
        }
        let state = &mut self.resources[resource.index()];
        self.by_grant.extend(decision.grant.map(|grant| ByGrant { resource, grant, version }));
        let lost = decision.computed_from.and_then(|read| state.missed(client, read));
        let written = Written { record, version };
        self.confirmed.accepted(resource, decision, written);
        match &mut state.last {
            Some((last, write)) if *last == client => *write = written,
            last => {
                state.before = last.map(|(_, write)| write);
                *last = Some((client, written));
            }
        }
        if let Some(other) = lost {
            let records = [Some(other), Some(record)];
            found.push(Found::about(FindingId::LostUpdate, at, decision, records));
        }
    }

    /// The accepted write that the client sent later, under the same grant.
    fn overtaken_by_own(
        &mut self,
        record: RecordNo,
        resource: ResourceNo,
        decision: &Decision,
    ) -> Option<RecordNo> {
        let (grant, request) = (decision.grant?, decision.request);
        let place = resource.index() * self.n_clients + decision.client.index();
        let newest = &mut self.newest[place];
        if let Some(later) = newest.filter(|it| (it.grant, it.request) > (grant, request)) {
            return (later.grant == grant).then_some(later.record);
        }
        *newest = Some(Sent { grant, request, record });
        None
    }

    /// The client gives up what it was doing: it is gone, or its program begins again.
    pub(crate) fn interrupted(&mut self, client: ProcessId) {
        self.confirmed.given_up(client);
        for of_resource in self.newest.chunks_mut(self.n_clients) {
            of_resource[client.index()] = None;
        }
    }

    pub(crate) fn own_copy_read(
        &mut self,
        record: &Record,
        resource: ResourceNo,
        version: u32,
        found: &mut Vec<Found>,
    ) {
        let Record { process: client, at, number: record, .. } = *record;
        let missed = self.confirmed.missing(resource, client, version);
        self.judged.push(Judged { record, stale: missed.is_some(), late: false });
        if missed.is_some() {
            found.push(Found {
                records: [missed, Some(record)],
                ..Found::new(FindingId::StaleRead, at, ClientSet::only(client))
            });
        }
    }

    /// The accepted operation of a later grant that makes this one stale. Reading spoils nothing,
    /// so a later holder's read makes no accepted write stale. And where keys are checked, a write
    /// with a key may come late, as long as its effect takes place once.
    fn overtaken(&self, resource: ResourceNo, decision: &Decision) -> Option<RecordNo> {
        let own = decision.grant?;
        let state = &self.resources[resource.index()];
        let by_effect = state.checks_keys && decision.key.is_some();
        let latest = match decision.outcome {
            Outcome::Accepted if by_effect || !decision.is_write => None,
            Outcome::Accepted => state.written,
            Outcome::Rejected | Outcome::Deduplicated => state.fenced,
        };
        let (_, first) = latest.filter(|(later, _)| *later > own)?;
        let is_known = decision.outcome == Outcome::Accepted && self.knew(resource, own, decision);
        (!is_known).then_some(first)
    }

    /// Whether a write was computed from a read of everything that later grants had written: then it
    /// builds on that, and nothing is lost.
    fn knew(&self, resource: ResourceNo, own: GrantNo, decision: &Decision) -> bool {
        let later = |it: &&ByGrant| it.resource == resource && it.grant > own;
        let mut later = self.by_grant.iter().filter(later);
        decision.computed_from.is_some_and(|read| later.all(|write| write.version <= read))
    }

    /// Judges what was decided before `now` by the truth as it was; call it before that changes.
    pub(crate) fn close(&mut self, now: Instant, truth: &Truth, found: &mut Vec<Found>) {
        if self.open.first().is_none_or(|open| open.at >= now) {
            return;
        }
        // Decisions come in order, so those of the present instant are the last ones.
        let n_over = self.open.partition_point(|open| open.at < now);
        for Open { at, decision, place } in self.open.drain(..n_over) {
            let judged = &mut self.judged[place];
            let mut report = |id, proof: Option<RecordNo>| {
                found.push(Found::about(id, at, &decision, [proof, Some(judged.record)]));
            };
            let is_accepted = decision.outcome == Outcome::Accepted;
            let holder = truth.held_by_another(decision.client);
            if let Some(holder) = holder.filter(|_| is_accepted && decision.lock_refused) {
                report(FindingId::WrittenWithoutLock, Some(holder.record));
            }
            let Some(own) = decision.grant else { continue };
            let holds = truth.holds(own);
            judged.late = !holds;
            if !decision.is_write {
                continue;
            }
            let grant = truth.get(own);
            if is_accepted && !holds {
                report(FindingId::LateWriteAccepted, grant.and_then(|grant| grant.end));
            } else if decision.outcome == Outcome::Rejected && holds {
                report(FindingId::RightfulWriteRefused, grant.map(|grant| grant.record));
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
