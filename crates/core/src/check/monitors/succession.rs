//! Detects work that stops because an outage ends the holder and nobody takes over.
//!
//! The other monitors count only the time that clients spend waiting, so they miss an outage that
//! leaves no client to wait.

use crate::check::monitors::step_downs::StepDowns;
use crate::check::{ClientSet, Evidence, FindingId, RawFinding};
use crate::sim::id::{GrantId, ProcessId, RecordId};
use crate::sim::protocol::{BeliefEnd, ExitCause, GrantEnd, LossSignal, Note};
use crate::sim::time::{Duration, Instant};
use crate::trace::Record;

#[derive(Clone, Debug, Default)]
pub(super) struct Succession {
    /// The longest acceptable time without a holder.
    max_gap: Duration,
    /// The client that was the last to learn of a grant, until it stops.
    holder: Option<Holder>,
    /// The last holder's stop, until a client learns of a grant.
    stop: Option<RawFinding>,
}

#[derive(Clone, Copy, Debug)]
struct Holder {
    client: ProcessId,
    grant: GrantId,
    ended_by: Option<GrantEnd>,
    /// The record that ended its belief, if the program is exiting.
    belief_end: Option<RecordId>,
}

impl Succession {
    pub(super) fn new(max_gap: Duration) -> Self {
        Self { max_gap, ..Self::default() }
    }

    #[inline]
    pub(super) fn on_note(
        &mut self,
        record: &Record,
        note: &Note,
        step_downs: &StepDowns,
        findings: &mut Vec<RawFinding>,
    ) {
        if let Note::BeliefStarted { grant, .. } = *note {
            let client = record.process;
            self.holder = Some(Holder { client, grant, ended_by: None, belief_end: None });
            let stop = self.stop.take().filter(|stop| record.at.since(stop.at) > self.max_gap);
            findings.extend(stop.map(|stop| RawFinding {
                evidence: Evidence {
                    earlier: stop.evidence.earlier,
                    offending: Some(record.number),
                },
                ..stop
            }));
            return;
        }
        let Some(holder) = &mut self.holder else { return };
        let has_lost_lease = match *note {
            Note::GrantEnded { grant, by } if grant == holder.grant => {
                holder.ended_by = Some(by);
                return;
            }
            _ if record.process != holder.client => return,
            // The `Exited` note that follows has the cause.
            Note::BeliefEnded { reason: BeliefEnd::Exited, .. } => {
                holder.belief_end = Some(record.number);
                return;
            }
            Note::BeliefEnded { reason: BeliefEnd::Lost(signal), .. } => {
                !matches!(signal, LossSignal::WorkLimit | LossSignal::Revoked)
            }
            Note::Exited { reason: ExitCause::CheckFailed } => true,
            Note::Exited { reason: ExitCause::WriteRejected | ExitCause::ReadFailed } => {
                holder.ended_by.is_some()
            }
            Note::BeliefEnded { .. } | Note::Exited { .. } => false,
            _ => return,
        };
        if has_lost_lease && holder.is_victim_of_outage(record.at, step_downs) {
            let clients = ClientSet::only(holder.client);
            self.stop = Some(RawFinding {
                grant: Some(holder.grant),
                evidence: Evidence {
                    earlier: holder.belief_end.or(Some(record.number)),
                    offending: None,
                },
                ..RawFinding::new(FindingId::WorkStopped, record.at, clients)
            });
        }
        self.holder = None;
    }

    /// Reports a stop that nobody made up for, unless a waiter has had too little time to do so.
    pub(super) fn finish(
        &mut self,
        end: Instant,
        waiting: ClientSet,
        findings: &mut Vec<RawFinding>,
    ) {
        let is_overdue = |stop: &RawFinding| end.since(stop.at) > self.max_gap;
        findings.extend(self.stop.filter(|stop| waiting.is_empty() || is_overdue(stop)));
    }
}

impl Holder {
    fn is_victim_of_outage(&self, now: Instant, step_downs: &StepDowns) -> bool {
        let has_service_lost_grant = match self.ended_by {
            Some(GrantEnd::AdminRelease | GrantEnd::Rebalance | GrantEnd::WorkLimit) => {
                return false;
            }
            Some(
                GrantEnd::StateLost
                | GrantEnd::Disconnected
                | GrantEnd::Evicted
                | GrantEnd::RecordDeleted,
            ) => true,
            _ => false,
        };
        step_downs.is_service_to_blame(self.client, now, has_service_lost_grant)
    }
}
