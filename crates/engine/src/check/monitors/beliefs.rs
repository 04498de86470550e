//! Detects overlapping beliefs, belief after expiry, and clients that never step down.
//!
//! A *belief* is a client's own view that it holds a grant. It is mistaken once the lock service
//! has ended that grant.

use crate::check::monitors::grants::GrantTable;
use crate::check::monitors::interval::{Cursor, Intervals};
use crate::check::{ClientSet, Evidence, RawFinding};
use crate::sim::copy::clone_in_place;
use crate::sim::id::{GrantId, ProcessId, RecordId};
use crate::sim::time::{Duration, Instant};
use crate::trace::Record;
use crate::verdict::FindingId;

#[derive(Debug, Default)]
pub(crate) struct Beliefs {
    /// Each client's current belief.
    by_client: Vec<Option<Belief>>,
    /// The clients that have a belief.
    believing: ClientSet,
    /// The clients whose programs have finished.
    finished: ClientSet,
    /// The clients that believe they hold a grant that has ended.
    mistaken: ClientSet,
    cursor: Cursor,
    /// The intervals in which two or more clients had a belief.
    pub(crate) overlaps: Intervals,
    /// The total time that clients spent in `mistaken`.
    pub(crate) after_expiry: Duration,
}

clone_in_place!(Beliefs {
    by_client,
    believing,
    finished,
    mistaken,
    cursor,
    overlaps,
    after_expiry
});

/// A client's belief that it holds a grant.
#[derive(Clone, Copy, Debug)]
struct Belief {
    grant: GrantId,
    start_record: RecordId,
}

impl Beliefs {
    pub(crate) fn reset(&mut self, client_count: usize) {
        self.by_client.clear();
        self.by_client.resize(client_count, None);
        self.believing = ClientSet::EMPTY;
        self.finished = ClientSet::EMPTY;
        self.mistaken = ClientSet::EMPTY;
        self.cursor = Cursor::default();
        self.overlaps.clear();
        self.after_expiry = Duration::ZERO;
    }

    pub(crate) fn on_belief_started(
        &mut self,
        record: &Record,
        grant: GrantId,
        grants: &GrantTable,
    ) {
        let client = record.process;
        self.advance(record.at, Some(record.number));
        if let Some(belief) = self.by_client.get_mut(client.index()) {
            *belief = Some(Belief { grant, start_record: record.number });
            self.believing.insert(client);
            self.update_mistaken(client, grant, grants);
        }
    }

    pub(crate) fn on_belief_ended(&mut self, record: &Record) {
        let client = record.process;
        if self.by_client.get(client.index()).is_some_and(Option::is_some) {
            self.advance(record.at, Some(record.number));
            self.by_client[client.index()] = None;
            self.believing.remove(client);
            self.mistaken.remove(client);
        }
    }

    pub(crate) fn on_program_ended(&mut self, record: &Record) {
        self.advance(record.at, Some(record.number));
        self.finished.insert(record.process);
    }

    /// Handles a restart of a process or of its program.
    pub(crate) fn on_restarted(&mut self, record: &Record) {
        if record.process.index() < self.by_client.len() {
            self.advance(record.at, Some(record.number));
            self.finished.remove(record.process);
        }
    }

    /// Rechecks every client that believes it holds `grant`. There can be several, because clients
    /// that share a session also share the grant.
    pub(crate) fn on_grant_changed(
        &mut self,
        grant: GrantId,
        record: &Record,
        grants: &GrantTable,
    ) {
        for index in 0..self.by_client.len() {
            if self.by_client[index].is_some_and(|belief| belief.grant == grant) {
                let client = ProcessId(index as u8);
                // The change can start or end an overlap only if the client has finished.
                let is_finished = self.finished.contains(client);
                self.advance(record.at, is_finished.then_some(record.number));
                self.update_mistaken(client, grant, grants);
            }
        }
    }

    pub(crate) fn finish(
        &mut self,
        at: Instant,
        grants: &GrantTable,
        findings: &mut Vec<RawFinding>,
    ) {
        self.advance(at, None);
        for overlap in self.overlaps.as_slice() {
            findings.push(overlap.finding(FindingId::Overlap));
        }

        // Report each client that has been replaced, but still believes that it holds the lease.
        for client in self.mistaken.iter() {
            let Some(Belief { grant, start_record }) = self.by_client[client.index()] else {
                continue;
            };
            if let Some(successor) = grants.successor(grant) {
                findings.push(RawFinding {
                    evidence: Evidence {
                        earlier: Some(start_record),
                        offending: Some(successor.record),
                    },
                    grant: Some(grant),
                    ..RawFinding::new(FindingId::NeverSteppedDown, at, ClientSet::only(client))
                });
            }
        }
    }

    fn update_mistaken(&mut self, client: ProcessId, grant: GrantId, grants: &GrantTable) {
        if grants.is_active(grant) {
            self.mistaken.remove(client);
        } else {
            self.mistaken.insert(client);
        }
    }

    /// Accounts for the time up to `at`. Must be called before the client sets change.
    fn advance(&mut self, at: Instant, record: Option<RecordId>) {
        let Some(mut elapsed) = self.cursor.advance(at, record) else { return };
        // A finished client cannot act on a mistaken belief, so it counts only while it really
        // holds the lease.
        let harmless = self.mistaken.intersection(self.finished);
        elapsed.clients = self.believing.difference(harmless);
        if elapsed.clients.len() >= 2 {
            self.overlaps.add(elapsed);
        }
        self.after_expiry += elapsed.range.duration().times(self.mistaken.len().into());
    }
}
