//! Detects work that stops because a fault ends the holder and nobody takes over.
//!
//! The other monitors count only long waits. They miss a fault that leaves no client to wait, and an
//! outage that interrupts the work for less than a TTL.

use crate::check::monitors::step_downs::StepDowns;
use crate::check::{ClientSet, Evidence, RawFinding};
use crate::sim::copy::clone_in_place;
use crate::sim::id::{GrantId, ProcessId, RecordId};
use crate::sim::protocol::{BeliefEnd, ExitCause, GrantEnd, LossSignal, MessageName, Note};
use crate::sim::time::{Duration, Instant};
use crate::trace::{Record, RunInfo};
use crate::verdict::FindingId;

#[derive(Debug, Default)]
pub(super) struct Succession {
    /// The longest acceptable time without a holder.
    max_gap: Duration,
    /// The time at which the last client starts or restarts.
    last_start: Instant,
    /// For each client, the number of the write that completes its work.
    final_writes: Vec<Option<u16>>,
    /// The client that was the last to learn of a grant, until it stops.
    holder: Option<Holder>,
    /// The last holder's stop, until a client learns of a grant.
    stop: Option<Stop>,
}

clone_in_place!(Succession { max_gap, last_start, final_writes, holder, stop });

#[derive(Clone, Copy, Debug)]
struct Holder {
    client: ProcessId,
    grant: GrantId,
    /// The cause, if the lock service has ended the grant.
    ended_by: Option<GrantEnd>,
    /// The record that ended its belief, if the program is exiting.
    belief_end: Option<RecordId>,
    /// Whether its program has anything left to do, apart from releasing the lock.
    has_work: bool,
}

/// The end of a holder's work, which counts as a finding unless somebody takes over in time.
#[derive(Clone, Copy, Debug)]
struct Stop {
    finding: RawFinding,
    cause: StopCause,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum StopCause {
    /// The holder crashed, shut down or was paused. Any takeover is in time.
    OwnFault,
    /// The holder had trouble with the lock service. A takeover within one TTL is in time.
    Outage,
    /// No client could reach the lock service, so that no takeover is in time.
    TotalOutage,
}

impl Succession {
    pub(super) fn reset(&mut self, run_info: &RunInfo, max_gap: Duration) {
        let programs = &run_info.programs;
        self.max_gap = max_gap;
        self.last_start = programs.iter().map(|it| it.last_start).max().unwrap_or_default();
        self.final_writes.clear();
        self.final_writes.extend(programs.iter().map(|program| program.final_write));
        self.holder = None;
        self.stop = None;
    }

    pub(super) fn on_write_sent(&mut self, write: MessageName) {
        let is_final = self.final_writes.get(write.client.index()) == Some(&Some(write.n));
        if let Some(holder) = &mut self.holder
            && holder.client == write.client
            && is_final
        {
            holder.has_work = false;
        }
    }

    /// Handles a crash, or the start of a clean shutdown.
    pub(super) fn on_terminated(&mut self, record: &Record) {
        if let Some(holder) = self.holder.take_if(|holder| holder.client == record.process)
            && holder.has_work
        {
            self.stop = Some(holder.stop(record, StopCause::OwnFault));
        }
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
            Note::ShutdownStarted => return self.on_terminated(record),
            Note::ProgramEnded => {
                holder.has_work = false;
                return;
            }
            Note::WriteNotNeeded { last, .. } => {
                holder.has_work &=
                    self.final_writes.get(holder.client.index()) != Some(&Some(last));
                return;
            }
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

        if has_lost_lease && let Some(cause) = holder.loss_cause(record.at, step_downs) {
            self.stop = Some(holder.stop(record, cause));
        }
        self.holder = None;
    }

    /// Tracks a client that has learned of a grant. Reports the last stop if it was too long ago.
    fn on_new_holder(&mut self, record: &Record, grant: GrantId, findings: &mut Vec<RawFinding>) {
        let client = record.process;
        self.holder =
            Some(Holder { client, grant, ended_by: None, belief_end: None, has_work: true });

        let Some(Stop { mut finding, cause }) = self.stop.take() else { return };
        let gap = record.at.since(finding.at);
        // A needless step-down already says that the work was interrupted.
        let is_same_step_down = |other: &RawFinding| {
            other.id == FindingId::NeedlessStepDown && other.grant == finding.grant
        };
        let is_too_late = match cause {
            StopCause::OwnFault => false,
            StopCause::Outage => gap > self.max_gap,
            StopCause::TotalOutage => gap > self.max_gap || !findings.iter().any(is_same_step_down),
        };
        if is_too_late {
            finding.evidence.offending = Some(record.number);
            findings.push(finding);
        }
    }

    /// Reports a stop after which nobody took over, unless another client may still be about to.
    pub(super) fn finish(
        &mut self,
        end: Instant,
        waiting: ClientSet,
        findings: &mut Vec<RawFinding>,
    ) {
        let Some(Stop { finding, cause }) = self.stop else { return };
        let has_stopped = match cause {
            // If somebody waits in vain, the monitor of waits reports that.
            StopCause::OwnFault => waiting.is_empty() && self.last_start <= end,
            StopCause::Outage => waiting.is_empty() || end.since(finding.at) > self.max_gap,
            StopCause::TotalOutage => true,
        };
        if has_stopped {
            findings.push(finding);
        }
    }
}

impl Holder {
    fn stop(&self, record: &Record, cause: StopCause) -> Stop {
        let finding = RawFinding {
            grant: Some(self.grant),
            evidence: Evidence {
                earlier: self.belief_end.or(Some(record.number)),
                offending: None,
            },
            ..RawFinding::new(FindingId::WorkStopped, record.at, ClientSet::only(self.client))
        };
        Stop { finding, cause }
    }

    /// Returns the fault that cost the holder its lease, if it was a fault. The holder stops `now`.
    fn loss_cause(&self, now: Instant, step_downs: &StepDowns) -> Option<StopCause> {
        let has_service_lost_grant = match self.ended_by {
            // The lock service ended the grant on purpose.
            Some(GrantEnd::AdminRelease | GrantEnd::Rebalance | GrantEnd::WorkLimit) => {
                return None;
            }
            Some(
                GrantEnd::StateLost
                | GrantEnd::Disconnected
                | GrantEnd::Evicted
                | GrantEnd::RecordDeleted,
            ) => true,
            _ => false,
        };
        if !step_downs.is_service_to_blame(self.client, now, has_service_lost_grant) {
            let is_pause_to_blame = self.has_work && step_downs.was_paused(self.client, now);
            return is_pause_to_blame.then_some(StopCause::OwnFault);
        }
        let is_total = self.has_work && step_downs.is_unreachable_for_all(now);
        Some(if is_total { StopCause::TotalOutage } else { StopCause::Outage })
    }
}
