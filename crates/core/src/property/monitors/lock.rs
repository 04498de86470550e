//! The monitors of a lock service and its clients.

use crate::copy::clone_in_place;
use crate::id::GrantNo;
use crate::property::monitors::availability::Availability;
use crate::property::monitors::beliefs::Beliefs;
use crate::property::monitors::handover::Handover;
use crate::property::monitors::truth::Truth;
use crate::property::{ClientSet, FindingId, Found};
use crate::protocol::{Note, Payload};
use crate::time::{Duration, Instant};
use crate::trace::{Record, RunInfo, What};

#[derive(Debug, Default)]
pub(super) struct Lock {
    ttl: Option<Duration>,
    pub(super) truth: Truth,
    pub(super) beliefs: Beliefs,
    pub(super) availability: Availability,
    handover: Handover,
}

clone_in_place!(Lock { ttl, truth, beliefs, availability, handover });

impl Lock {
    pub(super) fn reset(&mut self, run_info: &RunInfo, ttl: Option<Duration>) {
        self.ttl = ttl;
        self.truth.reset(run_info.n_clients);
        self.beliefs.reset(run_info.n_clients);
        self.availability.reset(run_info);
        self.handover = Handover::default();
    }

    #[inline]
    pub(super) fn observe(&mut self, record: &Record, found: &mut Vec<Found>) {
        self.availability.observe(record);
        match &record.what {
            What::Note { note, refers_to } => self.note(record, note, *refers_to, found),
            What::Sent { to, payload: Payload::LockFree, .. } => {
                self.handover.wakes(record, *to, found)
            }
            What::Crashed => self.beliefs.ended(record),
            _ => {}
        }
    }

    pub(super) fn finish(&mut self, end: Instant, found: &mut Vec<Found>) {
        self.beliefs.finish(end, &self.truth, found);
        self.handover.finish(end, self.availability.clients.waiting, found);
        self.availability.finish(end, self.ttl, found);
    }

    #[inline]
    fn note(
        &mut self,
        record: &Record,
        note: &Note,
        until: Option<Instant>,
        found: &mut Vec<Found>,
    ) {
        let (at, number, waiting) = (record.at, record.number, self.availability.clients.waiting);
        // Without a TTL, no expiry can be late.
        let expiry = self.ttl.and(until);
        let finding = |id, client, grant, earlier| Found {
            records: [earlier, Some(number)],
            grant: Some(grant),
            ..Found::new(id, at, ClientSet::only(client))
        };
        match *note {
            Note::WaitBegan => self.handover.wait_began(record),
            Note::Believed { grant, .. } => self.beliefs.began(record, grant, &self.truth),
            Note::BeliefEnded { .. } => self.beliefs.ended(record),
            Note::Granted { grant, client, token } => {
                if let Some(earlier) = self.truth.granted(client, token, number) {
                    found.push(finding(FindingId::DefectiveToken, client, grant, Some(earlier)));
                }
                self.truth_changed(grant, record);
                self.handover.close_delay(at, found);
                self.handover.promised(record, grant, expiry);
            }
            Note::Renewed { grant } => self.handover.promised(record, grant, expiry),
            Note::LockDelayed => self.handover.delayed(record, until.unwrap_or(at), waiting),
            Note::GrantEnded { grant, .. } => {
                self.handover.ended(at, Some(number), waiting, found);
                self.truth.ended(grant, number);
                self.truth_changed(grant, record);
            }
            Note::GrantRevived { grant } => {
                if let Some((client, end)) = self.truth.revived(grant) {
                    found.push(finding(FindingId::LeaseCameBack, client, grant, end));
                }
                self.truth_changed(grant, record);
                self.handover.promised(record, grant, expiry);
            }
            _ => {}
        }
    }

    fn truth_changed(&mut self, grant: GrantNo, record: &Record) {
        self.beliefs.truth_changed(grant, record.at, &self.truth);
        self.availability.update(record).holding = self.truth.holding;
    }
}
