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
    /// The cause, if the lock service has ended the grant.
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
            self.on_new_holder(record, grant, findings);
            return;
        }

        // An arm that does not return means that the holder has stopped. Its value is whether the
        // loss of the lease was the cause.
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

    /// Tracks a client that has learned of a grant. Reports the last stop if it was too long ago.
    fn on_new_holder(&mut self, record: &Record, grant: GrantId, findings: &mut Vec<RawFinding>) {
        let client = record.process;
        self.holder = Some(Holder { client, grant, ended_by: None, belief_end: None });

        if let Some(mut stop) = self.stop.take()
            && record.at.since(stop.at) > self.max_gap
        {
            stop.evidence.offending = Some(record.number);
            findings.push(stop);
        }
    }

    /// Reports a stop after which nobody took over, unless a waiter may still be about to.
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
    /// Returns whether the holder, which stops `now`, does so because of an outage.
    fn is_victim_of_outage(&self, now: Instant, step_downs: &StepDowns) -> bool {
        let has_service_lost_grant = match self.ended_by {
            // The lock service ended the grant on purpose.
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
