//! The monitors of a lock service and its clients.
//!
//! [`LockMonitor`] passes each record on to the monitors that need it. It reports only defective
//! tokens and revived grants itself.

use crate::check::monitors::beliefs::Beliefs;
use crate::check::monitors::grants::{GrantState, GrantTable};
use crate::check::monitors::handover::Handover;
use crate::check::monitors::step_downs::StepDowns;
use crate::check::monitors::succession::Succession;
use crate::check::monitors::waits::{MAX_WAIT_WITHOUT_TTL, Waits};
use crate::check::{ClientSet, Evidence, RawFinding};
use crate::sim::copy::clone_in_place;
use crate::sim::id::GrantId;
use crate::sim::protocol::{MessageName, Note, Payload};
use crate::sim::time::{Duration, Instant};
use crate::trace::{Record, RecordKind, RunInfo};
use crate::verdict::FindingId;

#[derive(Debug, Default)]
pub(super) struct LockMonitor {
    ttl: Option<Duration>,
    pub(super) grants: GrantTable,
    pub(super) beliefs: Beliefs,
    pub(super) waits: Waits,
    handover: Handover,
    step_downs: StepDowns,
    succession: Succession,
}

clone_in_place!(LockMonitor { ttl, grants, beliefs, waits, handover, step_downs, succession });

impl LockMonitor {
    pub(super) fn reset(&mut self, run_info: &RunInfo, ttl: Option<Duration>) {
        self.ttl = ttl;
        self.grants.reset(run_info.client_count);
        self.beliefs.reset(run_info.client_count);
        self.waits.reset(run_info);
        self.step_downs.reset(run_info);
        self.handover = Handover::default();
        self.succession.reset(run_info, ttl.unwrap_or(MAX_WAIT_WITHOUT_TTL));
    }

    #[inline]
    pub(super) fn observe(&mut self, record: &Record, findings: &mut Vec<RawFinding>) {
        self.waits.observe(record);
        match &record.kind {
            RecordKind::Note { note, refers_to } => {
                // The order matters: each call reads the state that the previous one has updated.
                self.on_note(record, note, *refers_to, findings);
                self.step_downs.on_note(record, note, *refers_to, &self.grants, findings);
                self.succession.on_note(record, note, &self.step_downs, findings);
            }
            RecordKind::PauseStarted { until, .. } => {
                self.step_downs.on_paused(record.process, *until)
            }
            RecordKind::PauseEnded { .. } if record.cause.is_some() => {
                self.step_downs.on_pause_cut_short(record.process, record.at)
            }
            RecordKind::Sent { to, payload: Payload::LockAvailable, .. }
                if self.waits.waiting.contains(*to) =>
            {
                self.handover.on_notified(record, *to, findings)
            }
            RecordKind::Restarted => self.beliefs.on_restarted(record),
            RecordKind::Sent { label, payload: Payload::Write(_), .. } => {
                self.succession.on_write_sent(MessageName::from_label(*label))
            }
            RecordKind::Crashed => {
                self.beliefs.on_belief_ended(record);
                self.succession.on_terminated(record);
            }
            _ => {}
        }
    }

    pub(super) fn finish(&mut self, end: Instant, findings: &mut Vec<RawFinding>) {
        self.beliefs.finish(end, &self.grants, findings);
        self.succession.finish(end, self.waits.waiting, findings);
        self.waits.finish(end, self.ttl, findings);
        self.handover.finish(end, &self.waits, findings);
    }

    /// Handles a note. `until` is the time that the note refers to, such as an expiry.
    #[inline]
    fn on_note(
        &mut self,
        record: &Record,
        note: &Note,
        until: Option<Instant>,
        findings: &mut Vec<RawFinding>,
    ) {
        let at = record.at;
        let record_id = record.number;
        // Without a TTL, no expiry can be late.
        let expiry = self.ttl.and(until);
        let finding = |id, client, grant, earlier| RawFinding {
            evidence: Evidence { earlier, offending: Some(record_id) },
            grant: Some(grant),
            ..RawFinding::new(id, at, ClientSet::only(client))
        };

        match *note {
            Note::BeliefStarted { grant, .. } => {
                self.beliefs.on_belief_started(record, grant, &self.grants)
            }
            Note::BeliefEnded { .. } => self.beliefs.on_belief_ended(record),
            Note::ProgramEnded => self.beliefs.on_program_ended(record),
            Note::ProgramRestarted => self.beliefs.on_restarted(record),
            Note::Granted { grant, client, token } => {
                if let Some(earlier) = self.grants.add(client, token, record_id) {
                    findings.push(finding(FindingId::DefectiveToken, client, grant, Some(earlier)));
                }
                self.on_grant_changed(grant, record);
                self.handover.close_delay(at, findings);
                self.handover.set_expiry(record, grant, expiry);
            }
            Note::Renewed { grant } => self.handover.set_expiry(record, grant, expiry),
            Note::LockDelayed => self.handover.start_delay(record, until.unwrap_or(at)),
            Note::GrantEnded { grant, .. } => {
                self.handover.on_grant_ended(at, Some(record_id), findings);
                self.grants.end(grant, record_id);
                self.on_grant_changed(grant, record);
            }
            Note::GrantRevived { grant } => {
                if let Some(GrantState { client, end_record, .. }) = self.grants.revive(grant) {
                    findings.push(finding(FindingId::LeaseResurrected, client, grant, end_record));
                }
                self.on_grant_changed(grant, record);
                self.handover.set_expiry(record, grant, expiry);
            }
            _ => {}
        }
    }

    fn on_grant_changed(&mut self, grant: GrantId, record: &Record) {
        self.beliefs.on_grant_changed(grant, record, &self.grants);
        self.waits.set_holders(record, self.grants.holders);
    }
}
