//! Detects stale and late writes, writes without the lock, lost updates, duplicates, stale reads of
//! a local copy, and rejected writes by the current holder.

use crate::check::monitors::additions::{Additions, Application};
use crate::check::monitors::confirmed::ConfirmedWrites;
use crate::check::monitors::coordinator::{CoordinatorMonitor, Epoch};
use crate::check::monitors::effects::Effects;
use crate::check::monitors::updates::{AcceptedWrite, Update, Updates};
use crate::check::{ClientSet, Evidence, FindingId, RawFinding};
use crate::model::resource::ResourceKind;
use crate::sim::copy::clone_in_place;
use crate::sim::id::{ProcessId, RecordId, ResourceId};
use crate::sim::protocol::{Decision, MessageName, Note, Outcome, Payload, RequestKind};
use crate::sim::time::Instant;
use crate::trace::{Record, RecordKind, RunInfo};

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
    pending
});

#[derive(Clone, Copy, Debug, Default)]
struct ResourceState {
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
        if self.pending.first().is_some_and(|pending| pending.at < record.at) {
            self.flush(coordinator, findings);
        }
        let client = record.process;
        match record.kind {
            RecordKind::Note { note: Note::Decided(ref decision), .. } => {
                self.on_decision(record, decision, coordinator.epoch(decision), findings);
            }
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
                    let missed = self.confirmed.missed_write(resource, client, version);
                    let stale = missed.is_some();
                    self.classifications.push(Classification {
                        record: record.number,
                        stale,
                        late: false,
                        is_redundant: false,
                    });
                    findings.extend(stale.then(|| RawFinding {
                        evidence: Evidence { earlier: missed, offending: Some(record.number) },
                        ..RawFinding::new(FindingId::StaleRead, record.at, ClientSet::only(client))
                    }));
                }
                _ => {}
            },
            _ => {}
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
        let Record { at, number: record, process, .. } = *record;
        let Decision { client, version, request, is_write, outcome, .. } = *decision;
        // Resources are numbered after the clients and the nodes.
        let resource = ResourceId((process.index() - self.client_count - self.node_count) as u8);
        // Each of these findings needs an earlier operation to conflict with.
        let mut report = |id, earlier: Option<RecordId>| {
            if earlier.is_some() {
                let evidence = Evidence { earlier, offending: Some(record) };
                findings.push(RawFinding::from_decision(id, at, decision, evidence));
            }
        };

        let repeat =
            is_write.then(|| self.effects.on_decision(record, resource, decision)).flatten();
        // An effect that happens for the first time is harmless, whoever holds the lock by then.
        let is_new_effect = self.resources[resource.index()].has_effects
            && outcome == Outcome::Accepted
            && repeat.is_none();
        let mut needs_lock = !is_new_effect;
        let superseded_by = epoch
            .filter(|_| needs_lock)
            .and_then(|epoch| self.superseded_by(resource, epoch, decision));

        let state = &mut self.resources[resource.index()];
        let mut application = Application::Set;
        match outcome {
            Outcome::Accepted if is_write => {
                report(FindingId::StaleWriteAccepted, superseded_by);
                raise(&mut state.write_epoch, epoch, record);
                raise(&mut state.fence_epoch, epoch, record);

                let accepted_write = AcceptedWrite { record, version };
                application = self.additions.on_accepted(resource, decision, accepted_write);
                let is_addition = application.is_addition();
                let restarts =
                    if is_addition { self.additions.restarts_before(request) } else { 0 };
                let update =
                    Update { client, n: request.n, restarts, base: decision.computed_from };
                let mut lost = state.updates.apply(update, is_addition, accepted_write);
                match application {
                    Application::CountedTwice(first) => {
                        report(FindingId::DuplicateEffect, Some(first))
                    }
                    // A stale write is reported as such.
                    Application::OutdatedSet(erased) if superseded_by.is_none() => {
                        lost = Some(erased)
                    }
                    _ => {}
                }
                report(FindingId::LostUpdate, lost);

                let version = state.updates.version();
                needs_lock &= update.base.is_none() || lost.is_some();
                self.confirmed.on_accepted(resource, decision, accepted_write);
                if let Some(epoch) = epoch {
                    self.writes.push(EpochWrite { resource, epoch, version });
                    let later =
                        self.later_own_write(resource, SentWrite { epoch, request, record });
                    report(FindingId::OwnWritesReordered, later);
                }
            }
            // A read that raised the fence.
            Outcome::Accepted if decision.highest_after > decision.highest_before => {
                raise(&mut state.fence_epoch, epoch, record);
            }
            Outcome::Rejected if is_write => report(FindingId::StaleWriteRejected, superseded_by),
            _ => {}
        }
        if let Some(repetition) = repeat {
            report(repetition.finding, Some(repetition.earlier));
        }

        let index = self.classifications.len();
        let stale = superseded_by.is_some();
        self.pending.push(PendingDecision { at, decision: *decision, index, needs_lock });
        let is_redundant = application.is_redundant();
        self.classifications.push(Classification { record, stale, late: false, is_redundant });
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

    /// Returns the accepted operation of a later epoch that makes `decision`'s operation stale.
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
            Outcome::Rejected | Outcome::Deduplicated => state.fence_epoch,
        };
        let latest = latest.filter(|mark| mark.epoch > epoch)?;

        let mut later = self.writes.iter().filter(|op| op.resource == resource && op.epoch > epoch);
        let read = decision.computed_from.filter(|_| decision.outcome == Outcome::Accepted);
        let misses_later_write = read.is_none_or(|read| later.any(|write| write.version > read));
        misses_later_write.then_some(latest.first_record)
    }

    /// Classifies the pending decisions using the coordinator's state at the end of their instant.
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
            match (decision.is_write, decision.outcome, epoch.end) {
                (true, Outcome::Accepted, Some(end)) => report(FindingId::LateWriteAccepted, end),
                (true, Outcome::Rejected, None) => {
                    report(FindingId::ValidWriteRejected, epoch.start)
                }
                _ => {}
            }
        }
    }
}
