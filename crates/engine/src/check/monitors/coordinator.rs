//! Dispatches to the monitors of the run's coordinator: a lock service or a Raft group.

use crate::check::RawFinding;
use crate::check::monitors::leaders::Leaders;
use crate::check::monitors::lock::LockMonitor;
use crate::check::monitors::register::RegisterMonitor;
use crate::sim::copy::clone_in_place;
use crate::sim::id::RecordId;
use crate::sim::protocol::Decision;
use crate::sim::time::{Duration, Instant};
use crate::trace::{Record, RunInfo};

/// The authority behind an operation: a grant's ordinal or a leader's term. Higher is newer.
pub(crate) type Epoch = u64;

/// The records that started and ended an epoch.
#[derive(Clone, Copy, Debug)]
pub(super) struct EpochRecords {
    pub(super) start: RecordId,
    /// `None` while the epoch lasts.
    pub(super) end: Option<RecordId>,
}

/// The monitors for both kinds of coordinator. A run uses only one kind, but an enum would drop
/// the other kind's buffers instead of keeping them for later runs.
#[derive(Debug, Default)]
pub(super) struct CoordinatorMonitor {
    pub(super) is_raft: bool,
    pub(super) lock: LockMonitor,
    pub(super) leaders: Leaders,
    register: RegisterMonitor,
}

clone_in_place!(CoordinatorMonitor { is_raft, lock, leaders, register });

impl CoordinatorMonitor {
    pub(super) fn reset(&mut self, run_info: &RunInfo, ttl: Option<Duration>) {
        self.is_raft = run_info.group.is_some();
        self.lock.reset(run_info, ttl);
        if let Some(group) = &run_info.group {
            self.leaders.reset(group);
            self.register.reset(run_info, group.writes_externally);
        }
    }

    #[inline]
    pub(super) fn observe(&mut self, record: &Record, findings: &mut Vec<RawFinding>) {
        if self.is_raft {
            self.leaders.observe(record, findings);
            self.register.observe(record, findings);
        } else {
            self.lock.observe(record, findings);
        }
    }

    /// Ends the run and returns the length of the longest wait.
    pub(super) fn finish(&mut self, end: Instant, findings: &mut Vec<RawFinding>) -> Duration {
        if self.is_raft {
            self.leaders.finish(end, findings);
            self.leaders.longest_gap
        } else {
            self.lock.finish(end, findings);
            self.lock.waits.longest()
        }
    }

    /// Returns the epoch of an operation. In a Raft group, the token is the leader's term.
    pub(super) fn epoch(&self, decision: &Decision) -> Option<Epoch> {
        let term = decision.token.filter(|_| self.is_raft).map(|token| token.0);
        decision.grant.map(|grant| grant.0.get().into()).or(term)
    }

    /// Returns the records that started and, if applicable, ended an operation's epoch.
    pub(super) fn epoch_records(&self, decision: &Decision) -> Option<EpochRecords> {
        if let Some(grant) = decision.grant {
            let grant = self.lock.grants.get(grant)?;
            return Some(EpochRecords { start: grant.record, end: grant.end_record });
        }

        // A term ends when a later term elects a leader.
        let epoch = self.epoch(decision)?;
        let terms = &self.leaders.terms;
        let current = terms.iter().find(|term| Epoch::from(term.number) == epoch)?;
        let next = terms.iter().find(|term| term.number > current.number);
        Some(EpochRecords {
            start: current.election_record,
            end: next.map(|term| term.election_record),
        })
    }
}
