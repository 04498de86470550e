//! Flaws in a client's program. They are read from the trace, without a rerun.

use crate::analysis::cause::necessary;
use crate::analysis::cause::settings::NEVER_NOTICED;
use crate::check::{FindingId, RawFinding};
use crate::report::{Cause, CauseKind, Report, Topic};
use crate::run::Plan;
use crate::sim::protocol::{BeliefEnd, Note};
use crate::trace::history::Operation;

/// Returns the flaw behind a harmful write, if there is one. `confirmed_causes` lists the faults
/// and settings that the reruns confirmed.
pub(super) fn flaw(
    plan: &Plan,
    report: &Report,
    finding: &RawFinding,
    confirmed_causes: &[Cause],
) -> Option<Cause> {
    use FindingId::{DuplicateEffect, LostUpdate, StaleWriteAccepted};
    let run_info = &plan.run_info;
    let history = &report.history;
    if run_info.group.is_some()
        || !matches!(finding.id, StaleWriteAccepted | LostUpdate | DuplicateEffect)
    {
        return None;
    }

    let write = history.operation(finding.evidence.offending?)?;
    // The operation that the write conflicts with, if another client made it.
    let earlier = finding.evidence.earlier.and_then(|record| history.operation(record));
    let rival = earlier.filter(|earlier| earlier.client != write.client);
    let cause = |operation: &Operation, predicate: &str| {
        let path = format!("clients[{}].steps", operation.client.index());
        let name = run_info.name(operation.client);
        Some(Cause::new(CauseKind::Program, Topic::Flaw, path, name, predicate))
    };

    // First look for a write that the lock did not cover at all.
    let Some(grant) = write.grant else {
        return cause(write, &format!("raced {} without a lock", run_info.name(rival?.client)));
    };
    if let Some(rival) = rival.filter(|rival| rival.grant.is_none()) {
        return cause(rival, "wrote without the lock");
    }
    let release = Note::BeliefEnded { grant, reason: BeliefEnd::Released };
    let mut notes = history.clients[write.client.index()].notes.iter();
    if notes.any(|entry| entry.note == release && Some(entry.record) < write.sent_record) {
        return cause(write, "released the lock before it wrote");
    }

    match finding.id {
        LostUpdate => {
            let last_read = history.reads.iter().rfind(|read| {
                read.client == write.client
                    && read.resource == write.resource
                    && Some(read.record) < write.sent_record
            })?;
            let read_before_grant = last_read.record < history.grant(grant)?.record;
            cause(write, "did not reread after acquiring the lock").filter(|_| read_before_grant)
        }
        // If no fault or setting is needed for the duplicate, the programs simply repeat the work.
        DuplicateEffect if necessary(confirmed_causes).next().is_none() => {
            let rival = rival?;
            let rival_was_first = rival.grant < write.grant;
            let first = if rival_was_first { rival } else { write };
            let second = if rival_was_first { write } else { rival };
            // The holder of the later lease is not always the one whose write came second.
            cause(first, &format!("and {} did the same work", run_info.name(second.client)))
        }
        StaleWriteAccepted => {
            // A paused client could not have noticed anyway.
            let was_paused = history.pauses_of(write.client).next().is_some();
            let lease = &plan.clients[write.client.index()].lease;
            let missed_loss = write.late && !was_paused && !lease.detects_loss();
            let is_known = confirmed_causes.iter().any(|cause| cause.predicate == NEVER_NOTICED);
            let cause = cause(write, NEVER_NOTICED).filter(|_| missed_loss && !is_known)?;
            Some(Cause { topic: Topic::LeaseSetting, ..cause })
        }
        _ => None,
    }
}
