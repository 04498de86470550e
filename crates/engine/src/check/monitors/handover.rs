//! Detects problems in passing the lock on: late expiry, lock-delay and thundering herds.
//!
//! A *lock-delay* is a period after a grant ends in which the lock service grants the lock to
//! nobody. A *thundering herd* is a group of clients that are all woken for one free lock.

use crate::check::monitors::Waits;
use crate::check::{ClientSet, Evidence, RawFinding};
use crate::sim::id::{GrantId, ProcessId, RecordId};
use crate::sim::time::{Instant, TimeRange};
use crate::trace::Record;
use crate::verdict::FindingId;

/// The number of simultaneously notified clients that counts as a thundering herd.
const MIN_HERD_SIZE: u32 = 3;

#[derive(Clone, Debug, Default)]
pub(crate) struct Handover {
    /// The current grant, if it has an expiry.
    lease: Option<Lease>,
    /// The current lock-delay.
    delay: Option<RawFinding>,
    /// The clients notified at the most recent instant.
    herd: Option<RawFinding>,
    /// The number of notifications in `herd`. A client that is notified twice counts twice.
    herd_size: u32,
}

#[derive(Clone, Copy, Debug)]
struct Lease {
    grant: GrantId,
    /// The period from the grant or its last renewal to the expiry.
    validity: TimeRange,
    /// The record of the grant or its last renewal.
    renewal_record: RecordId,
}

impl Handover {
    /// Records the expiry of a new or renewed grant.
    pub(crate) fn set_expiry(&mut self, record: &Record, grant: GrantId, until: Option<Instant>) {
        self.lease = until.map(|until| Lease {
            grant,
            validity: TimeRange::new(record.at, until),
            renewal_record: record.number,
        });
    }

    /// Ends the grant. Reports it if it overran by more than half a TTL.
    pub(crate) fn on_grant_ended(
        &mut self,
        at: Instant,
        record: Option<RecordId>,
        findings: &mut Vec<RawFinding>,
    ) {
        let Some(Lease { grant, validity, renewal_record }) = self.lease.take() else { return };
        let overrun = at.since(validity.to);
        if overrun.times(2) > validity.duration() {
            findings.push(RawFinding {
                duration: Some(overrun),
                grant: Some(grant),
                evidence: Evidence { earlier: Some(renewal_record), offending: record },
                ..RawFinding::new(FindingId::ExpiredLate, validity.to, ClientSet::EMPTY)
            });
        }
    }

    /// Starts a lock-delay.
    pub(crate) fn start_delay(&mut self, record: &Record, until: Instant) {
        self.delay = Some(RawFinding {
            duration: Some(until.since(record.at)),
            evidence: Evidence { earlier: Some(record.number), offending: None },
            ..RawFinding::new(FindingId::LockDelay, record.at, ClientSet::EMPTY)
        });
    }

    /// Records that a client was notified of a free lock.
    pub(crate) fn on_notified(
        &mut self,
        record: &Record,
        client: ProcessId,
        findings: &mut Vec<RawFinding>,
    ) {
        if self.herd.is_none_or(|herd| herd.at != record.at) {
            self.close_herd(findings);
            self.herd = Some(RawFinding {
                evidence: Evidence { earlier: Some(record.number), offending: None },
                ..RawFinding::new(FindingId::ThunderingHerd, record.at, ClientSet::EMPTY)
            });
        }
        if let Some(herd) = &mut self.herd {
            herd.clients.insert(client);
            herd.evidence.offending = Some(record.number);
            self.herd_size += 1;
        }
    }

    fn close_herd(&mut self, findings: &mut Vec<RawFinding>) {
        let herd_size = std::mem::take(&mut self.herd_size);
        findings.extend(self.herd.take().filter(|_| herd_size >= MIN_HERD_SIZE));
    }

    /// Ends the lock-delay, either at the next grant or at the end of the run.
    pub(crate) fn close_delay(&mut self, at: Instant, findings: &mut Vec<RawFinding>) {
        if let Some(mut delay) = self.delay.take() {
            delay.duration = delay.duration.map(|duration| duration.min(at.since(delay.at)));
            findings.push(delay);
        }
    }

    /// Ends the run. A late expiry or a lock-delay counts only for as long as it is one of `waits`.
    pub(crate) fn finish(&mut self, end: Instant, waits: &Waits, findings: &mut Vec<RawFinding>) {
        self.on_grant_ended(end, None, findings);
        self.close_delay(end, findings);
        self.close_herd(findings);
        findings.retain_mut(|finding| match finding.id {
            FindingId::ExpiredLate | FindingId::LockDelay => {
                let Some(narrowed) = waits.narrow(finding) else { return false };
                *finding = narrowed;
                true
            }
            _ => true,
        });
    }
}
