//! Detects stale and late writes, writes without the lock, lost updates, duplicates, stale reads of
//! a local copy, and rejected writes by the current holder.
//!
//! An *epoch* is the authority under which an operation was sent: a grant's ordinal or a Raft
//! leader's term. An operation is *stale* if the resource has already accepted a conflicting
//! operation of a later epoch, and *late* if its own epoch has ended. Staleness is known when the
//! resource decides. Lateness is known only once all records of that instant have been seen, so
//! decisions wait in `pending` until then.

use crate::check::monitors::additions::{Additions, Application};
use crate::check::monitors::confirmed::ConfirmedWrites;
use crate::check::monitors::coordinator::{CoordinatorMonitor, Epoch};
use crate::check::monitors::effects::Effects;
use crate::check::monitors::updates::{AcceptedWrite, Update, Updates};
use crate::check::{ClientSet, Evidence, RawFinding};
use crate::model::resource::ResourceKind;
use crate::sim::copy::clone_in_place;
use crate::sim::id::{ProcessId, RecordId, ResourceId};
use crate::sim::protocol::{Decision, GrantEnd, MessageName, Note, Outcome, Payload, RequestKind};
use crate::sim::time::Instant;
use crate::trace::{Record, RecordKind, RunInfo};
use crate::verdict::FindingId;

/// What the monitor found out about one read or write.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Classification {
    /// The record of the decision or of the local read.
    pub(crate) record: RecordId,
    /// Whether a later epoch superseded the operation (see `Resources::superseded_by`). A read of
    /// a local copy is stale if it missed a confirmed write.
    pub(crate) stale: bool,
    /// Whether the operation was handled after its epoch ended.
    pub(crate) late: bool,
    /// Whether the write should have left its register's number as it was.
    pub(crate) is_redundant: bool,
}

/// The monitor of all resources, used with both lock services and Raft groups.
#[derive(Debug, Default)]
pub(crate) struct Resources {
    resources: Vec<ResourceState>,
    /// The accepted writes that have an epoch, in order.
    writes: Vec<EpochWrite>,
    confirmed: ConfirmedWrites,
    effects: Effects,
    additions: Additions,
    /// The most recently sent of the accepted writes, indexed by resource and client.
    newest: Vec<Option<SentWrite>>,
    client_count: usize,
    node_count: usize,
    pub(super) classifications: Vec<Classification>,
    /// The decisions of the current instant, not yet classified as late. A later record of the
    /// same instant may still end their epoch.
    pending: Vec<PendingDecision>,
    /// The finding to report if no write is ever accepted. It is about the first rejection.
    first_rejection: Option<RawFinding>,
    /// Whether any program means to write.
    has_write_steps: bool,
}

clone_in_place!(Resources {
    resources,
    writes,
    confirmed,
    effects,
    additions,
    newest,
    client_count,
    node_count,
    classifications,
    pending,
    first_rejection,
    has_write_steps
});

#[derive(Clone, Copy, Debug, Default)]
struct ResourceState {
    /// Whether each write is a side effect, such as a charge, that must happen only once.
    has_effects: bool,
    /// The latest epoch in which a write was accepted.
    write_epoch: Option<EpochMark>,
    /// Like `write_epoch`, but includes reads that raised the fence.
    fence_epoch: Option<EpochMark>,
    updates: Updates,
}

/// An epoch and the record of its first accepted operation.
#[derive(Clone, Copy, Debug)]
struct EpochMark {
    epoch: Epoch,
    first_record: RecordId,
}

/// Moves `mark` to `epoch` if that is newer.
fn raise(mark: &mut Option<EpochMark>, epoch: Option<Epoch>, record: RecordId) {
    if let Some(epoch) = epoch
        && mark.is_none_or(|mark| epoch > mark.epoch)
    {
        *mark = Some(EpochMark { epoch, first_record: record });
    }
}

/// An accepted write, and the first version of the resource that contains it.
#[derive(Clone, Copy, Debug)]
struct EpochWrite {
    resource: ResourceId,
    epoch: Epoch,
    version: u32,
}

/// An accepted write's position in send order. A client's request names sort in the order they
/// were sent, as long as its program does not restart.
#[derive(Clone, Copy, Debug)]
struct SentWrite {
    epoch: Epoch,
    request: MessageName,
    record: RecordId,
}

/// A resource's decision on a read or write, with the context that its record supplies.
#[derive(Clone, Copy)]
struct Access<'a> {
    decision: &'a Decision,
    resource: ResourceId,
    /// `None` if the sender had neither a grant nor a term.
    epoch: Option<Epoch>,
    at: Instant,
    record: RecordId,
}

impl Access<'_> {
    const fn write(&self) -> AcceptedWrite {
        AcceptedWrite { record: self.record, version: self.decision.version }
    }

    /// Reports a finding about this access if there is an `earlier` operation that it conflicts
    /// with.
    fn report(&self, id: FindingId, earlier: Option<RecordId>, findings: &mut Vec<RawFinding>) {
        if earlier.is_some() {
            let evidence = Evidence { earlier, offending: Some(self.record) };
            findings.push(RawFinding::from_decision(id, self.at, self.decision, evidence));
        }
    }
}

/// A decision that has yet to be checked for lateness and for a missing lock.
#[derive(Clone, Copy, Debug)]
struct PendingDecision {
    at: Instant,
    decision: Decision,
    /// The position in `Resources::classifications`.
    index: usize,
    /// Whether the write is harmful without the lock. A new effect is not, and neither is an update
    /// that builds on the current data.
    needs_lock: bool,
}

impl Resources {
    pub(crate) fn reset(&mut self, run_info: &RunInfo) {
        let resource_count = run_info.resource_count();
        self.resources.clear();
        self.resources.extend(run_info.kinds.iter().map(|kind| ResourceState {
            has_effects: *kind == ResourceKind::Effects,
            ..ResourceState::default()
        }));

        self.writes.clear();
        self.additions.reset(run_info);
        self.confirmed.reset(run_info.client_count, resource_count);
        self.effects.reset(run_info);

        self.client_count = run_info.client_count;
        self.node_count = run_info.node_count;
        self.newest.clear();
        self.newest.resize(resource_count * self.client_count, None);
        self.classifications.clear();
        self.pending.clear();
        self.first_rejection = None;
        self.has_write_steps = run_info.programs.iter().any(|it| !it.writes.is_empty());
    }

    /// Checks a record. Must be called before `coordinator` observes the record, because pending
    /// decisions are classified using the coordinator's state at the previous instant.
    #[inline]
    pub(super) fn observe(
        &mut self,
        record: &Record,
        coordinator: &CoordinatorMonitor,
        findings: &mut Vec<RawFinding>,
    ) {
        // A release follows the decisions before it, but a lease is over for the whole instant of
        // its expiry.
        let ends_grant_early = || match record.kind {
            RecordKind::Note { note: Note::GrantEnded { by, .. }, .. } => by != GrantEnd::Expiry,
            _ => false,
        };
        if self.pending.first().is_some_and(|pending| pending.at < record.at || ends_grant_early())
        {
            self.flush(coordinator, findings);
        }

        let client = record.process;
        match record.kind {
            RecordKind::Note { note: Note::Decided(ref decision), .. } => {
                self.on_decision(record, decision, coordinator.epoch(decision), findings);
            }
            // Clients are numbered first. The remaining arms apply only to them.
            _ if client.index() >= self.client_count => {}
            RecordKind::Sent { label, payload: Payload::Write(_), .. } => {
                self.confirmed.on_sent(label);
                self.additions.on_sent(MessageName::from_label(label));
            }
            RecordKind::Delivered { label, .. } => self.confirmed.on_delivered(client, label),
            RecordKind::Crashed => self.forget_client(client),
            RecordKind::Note { ref note, .. } => match *note {
                Note::Exited { .. } | Note::ProgramRestarted => self.forget_client(client),
                Note::RequestFailed { request, .. } if request.kind == RequestKind::Write => {
                    self.confirmed.abandon(client);
                }
                Note::CacheRead { resource, version } => {
                    self.on_cache_read(record, resource, version, findings);
                }
                _ => {}
            },
            _ => {}
        }
    }

    /// Classifies a client's read of its own copy of `resource`, which has the given `version`.
    fn on_cache_read(
        &mut self,
        record: &Record,
        resource: ResourceId,
        version: u32,
        findings: &mut Vec<RawFinding>,
    ) {
        let reader = record.process;
        let missed_write = self.confirmed.missed_write(resource, reader, version);
        self.classifications.push(Classification {
            record: record.number,
            stale: missed_write.is_some(),
            late: false,
            is_redundant: false,
        });
        if missed_write.is_some() {
            findings.push(RawFinding {
                evidence: Evidence { earlier: missed_write, offending: Some(record.number) },
                ..RawFinding::new(FindingId::StaleRead, record.at, ClientSet::only(reader))
            });
        }
    }

    /// Classifies a read or write. Inlining this would slow down the check of every other record.
    #[inline(never)]
    fn on_decision(
        &mut self,
        record: &Record,
        decision: &Decision,
        epoch: Option<Epoch>,
        findings: &mut Vec<RawFinding>,
    ) {
        // Resources are numbered after the clients and the nodes.
        let first_resource = self.client_count + self.node_count;
        let resource = ResourceId((record.process.index() - first_resource) as u8);
        let access = Access { decision, resource, epoch, at: record.at, record: record.number };

        let repetition = if decision.is_write {
            self.effects.on_decision(record.number, resource, decision)
        } else {
            None
        };
        // An effect that happens for the first time is harmless, whoever holds the lock by then.
        let is_new_effect = self.resources[resource.index()].has_effects
            && decision.outcome == Outcome::Accepted
            && repetition.is_none();
        let application = (decision.is_write && decision.outcome == Outcome::Accepted)
            .then(|| self.additions.on_accepted(resource, decision, access.write()));
        let replaces_nothing = is_new_effect || application == Some(Application::Unchanged);
        let superseded_by = match epoch {
            Some(epoch) if !replaces_nothing => self.superseded_by(resource, epoch, decision),
            _ => None,
        };

        let mut needs_lock = !is_new_effect;
        match decision.outcome {
            Outcome::Accepted if let Some(application) = application => {
                access.report(FindingId::StaleWriteAccepted, superseded_by, findings);
                let builds_on_current_data =
                    self.on_accepted_write(access, application, superseded_by.is_some(), findings);
                needs_lock &= !builds_on_current_data;
            }
            // A read that raised the fence.
            Outcome::Accepted if decision.highest_after > decision.highest_before => {
                raise(&mut self.resources[resource.index()].fence_epoch, epoch, record.number);
            }
            Outcome::Rejected => {
                if decision.is_write {
                    access.report(FindingId::StaleWriteRejected, superseded_by, findings);
                }
                self.first_rejection.get_or_insert_with(|| {
                    let evidence = Evidence { earlier: None, offending: Some(record.number) };
                    RawFinding::from_decision(
                        FindingId::AllWritesRejected,
                        record.at,
                        decision,
                        evidence,
                    )
                });
            }
            _ => {}
        }
        if let Some(repetition) = repetition {
            access.report(repetition.finding, Some(repetition.earlier), findings);
        }

        // `flush` fills in `late`.
        self.pending.push(PendingDecision {
            at: record.at,
            decision: *decision,
            index: self.classifications.len(),
            needs_lock,
        });
        self.classifications.push(Classification {
            record: record.number,
            stale: superseded_by.is_some(),
            late: false,
            is_redundant: application.is_some_and(Application::is_redundant),
        });
    }

    /// Tracks an accepted write. Reports it if it counts an addition twice, erases an update, or
    /// was overtaken by a later write of its own client.
    ///
    /// Returns whether it was computed from a read and erased no update.
    fn on_accepted_write(
        &mut self,
        access: Access<'_>,
        application: Application,
        is_stale: bool,
        findings: &mut Vec<RawFinding>,
    ) -> bool {
        let Access { decision, resource, epoch, record, .. } = access;
        let request = decision.request;
        let write = access.write();

        let state = &mut self.resources[resource.index()];
        raise(&mut state.write_epoch, epoch, record);
        raise(&mut state.fence_epoch, epoch, record);

        if let Application::CountedTwice(first) = application {
            access.report(FindingId::DuplicateEffect, Some(first), findings);
        }

        let update = Update { client: decision.client, n: request.n, base: decision.computed_from };
        let overwritten = match application {
            Application::Unchanged => None,
            _ => state.updates.apply(update, application.is_addition(), write),
        };
        let lost_update = match application {
            // A stale write has already been reported as such.
            Application::OutdatedSet(erased_addition) if !is_stale => Some(erased_addition),
            _ => overwritten,
        };
        access.report(FindingId::LostUpdate, lost_update, findings);

        self.confirmed.on_accepted(resource, decision, write);
        if let Some(epoch) = epoch {
            self.writes.push(EpochWrite { resource, epoch, version: state.updates.version() });
            let later = self.later_own_write(resource, SentWrite { epoch, request, record });
            if application != Application::Unchanged {
                access.report(FindingId::OwnWritesReordered, later, findings);
            }
        }

        update.base.is_some() && lost_update.is_none()
    }

    /// Tracks `write`. Returns an already accepted write that the same client sent after `write`
    /// in the same epoch, if there is one.
    fn later_own_write(&mut self, resource: ResourceId, write: SentWrite) -> Option<RecordId> {
        let SentWrite { epoch, request, .. } = write;
        let newest =
            &mut self.newest[resource.index() * self.client_count + request.client.index()];
        if let Some(later) = newest.filter(|sent| (sent.epoch, sent.request) > (epoch, request)) {
            return (later.epoch == epoch).then_some(later.record);
        }
        *newest = Some(write);
        None
    }

    /// Forgets the writes of a client that crashed, exited or restarted its program.
    fn forget_client(&mut self, client: ProcessId) {
        self.confirmed.abandon(client);
        self.additions.on_restart(client);
        for by_client in self.newest.chunks_mut(self.client_count) {
            by_client[client.index()] = None;
        }
    }

    /// Returns the accepted operation of a later holder that makes `decision`'s operation stale.
    /// Holders are ordered by `epoch`, which is a grant's ordinal or a leader's term.
    ///
    /// An accepted write is not stale if nothing is lost: later epochs have only read, or the write
    /// was computed from everything that later epochs wrote.
    fn superseded_by(
        &self,
        resource: ResourceId,
        epoch: Epoch,
        decision: &Decision,
    ) -> Option<RecordId> {
        let state = &self.resources[resource.index()];
        let latest = match decision.outcome {
            Outcome::Accepted if !decision.is_write => None,
            Outcome::Accepted => state.write_epoch,
            // A later holder's read can be enough to raise the fence.
            Outcome::Rejected | Outcome::Deduplicated => state.fence_epoch,
        };
        let latest = latest.filter(|mark| mark.epoch > epoch)?;

        if decision.outcome == Outcome::Accepted
            && let Some(version_read) = decision.computed_from
        {
            let is_later = |write: &&EpochWrite| write.resource == resource && write.epoch > epoch;
            let mut later_writes = self.writes.iter().filter(is_later);
            if later_writes.all(|write| write.version <= version_read) {
                return None;
            }
        }
        Some(latest.first_record)
    }

    /// Returns a finding if there were writes, and each was rejected or had its read rejected.
    pub(super) fn all_writes_rejected(&self) -> Option<RawFinding> {
        let is_untouched = self.resources.iter().all(|state| state.updates.version() == 0);
        self.first_rejection.filter(|_| self.has_write_steps && is_untouched)
    }

    /// Classifies the pending decisions using the coordinator's current state.
    pub(super) fn flush(
        &mut self,
        coordinator: &CoordinatorMonitor,
        findings: &mut Vec<RawFinding>,
    ) {
        for PendingDecision { at, decision, index, needs_lock } in self.pending.drain(..) {
            let classification = &mut self.classifications[index];
            let mut report = |id, earlier| {
                let evidence =
                    Evidence { earlier: Some(earlier), offending: Some(classification.record) };
                findings.push(RawFinding::from_decision(id, at, &decision, evidence));
            };

            if decision.lock_denied
                && needs_lock
                && decision.outcome == Outcome::Accepted
                && let Some(holder) = coordinator.lock.grants.held_by_another(decision.client)
            {
                report(FindingId::WrittenWithoutLock, holder.record);
            }

            let Some(epoch) = coordinator.epoch_records(&decision) else {
                continue;
            };
            classification.late = epoch.end.is_some();
            match (decision.outcome, epoch.end) {
                _ if !decision.is_write => {}
                (Outcome::Accepted, Some(end)) => report(FindingId::LateWriteAccepted, end),
                (Outcome::Rejected, None) => report(FindingId::ValidWriteRejected, epoch.start),
                _ => {}
            }
        }
    }
}
