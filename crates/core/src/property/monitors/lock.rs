//! The monitors of a lock service and its clients.

use crate::copy::clone_in_place;
use crate::id::GrantId;
use crate::property::monitors::availability::Availability;
use crate::property::monitors::beliefs::Beliefs;
use crate::property::monitors::grants::GrantTable;
use crate::property::monitors::handover::Handover;
use crate::property::{ClientSet, FindingId, RawFinding};
use crate::protocol::{Note, Payload};
use crate::time::{Duration, Instant};
use crate::trace::{Record, RecordKind, RunInfo};

#[derive(Debug, Default)]
pub(super) struct Lock {
    ttl: Option<Duration>,
    pub(super) grants: GrantTable,
    pub(super) beliefs: Beliefs,
    pub(super) availability: Availability,
    handover: Handover,
}

clone_in_place!(Lock { ttl, grants, beliefs, availability, handover });

impl Lock {
    pub(super) fn reset(&mut self, run_info: &RunInfo, ttl: Option<Duration>) {
        self.ttl = ttl;
        self.grants.reset(run_info.client_count);
        self.beliefs.reset(run_info.client_count);
        self.availability.reset(run_info);
        self.handover = Handover::default();
    }

    #[inline]
    pub(super) fn observe(&mut self, record: &Record, found: &mut Vec<RawFinding>) {
        self.availability.observe(record);
        match &record.kind {
            RecordKind::Note { note, refers_to } => self.note(record, note, *refers_to, found),
            RecordKind::Sent { to, payload: Payload::LockFree, .. } => {
                self.handover.notified(record, *to, found)
            }
            RecordKind::Crashed => self.beliefs.ended(record),
            _ => {}
        }
    }

    pub(super) fn finish(&mut self, end: Instant, found: &mut Vec<RawFinding>) {
        self.beliefs.finish(end, &self.grants, found);
        self.handover.finish(end, self.availability.clients.waiting, found);
        self.availability.finish(end, self.ttl, found);
    }

    #[inline]
    fn note(
        &mut self,
        record: &Record,
        note: &Note,
        until: Option<Instant>,
        found: &mut Vec<RawFinding>,
    ) {
        let (at, number, waiting) = (record.at, record.number, self.availability.clients.waiting);
        // Without a TTL, no expiry can be late.
        let expiry = self.ttl.and(until);
        let finding = |id, client, grant, earlier| RawFinding {
            records: [earlier, Some(number)],
            grant: Some(grant),
            ..RawFinding::new(id, at, ClientSet::only(client))
        };
        match *note {
            Note::WaitStarted => self.handover.wait_started(record),
            Note::BeliefStarted { grant, .. } => self.beliefs.started(record, grant, &self.grants),
            Note::BeliefEnded { .. } => self.beliefs.ended(record),
            Note::Granted { grant, client, token } => {
                if let Some(earlier) = self.grants.granted(client, token, number) {
                    found.push(finding(FindingId::DefectiveToken, client, grant, Some(earlier)));
                }
                self.grant_changed(grant, record);
                self.handover.close_delay(at, found);
                self.handover.set_expiry(record, grant, expiry);
            }
            Note::Renewed { grant } => self.handover.set_expiry(record, grant, expiry),
            Note::LockDelayed => self.handover.delayed(record, until.unwrap_or(at), waiting),
            Note::GrantEnded { grant, .. } => {
                self.handover.ended(at, Some(number), waiting, found);
                self.grants.ended(grant, number);
                self.grant_changed(grant, record);
            }
            Note::GrantRevived { grant } => {
                if let Some((client, end)) = self.grants.revived(grant) {
                    found.push(finding(FindingId::LeaseCameBack, client, grant, end));
                }
                self.grant_changed(grant, record);
                self.handover.set_expiry(record, grant, expiry);
            }
            _ => {}
        }
    }

    fn grant_changed(&mut self, grant: GrantId, record: &Record) {
        self.beliefs.grant_changed(grant, record.at, &self.grants);
        self.availability.update(record).holding = self.grants.holding;
    }
}
