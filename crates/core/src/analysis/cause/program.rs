//! Flaws in a client's program. They are read from the trace, without a rerun.

use crate::analysis::cause::necessary;
use crate::check::{FindingId, RawFinding};
use crate::report::evidence::{Flaw, Proof};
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
    let cause = |operation: &Operation, flaw: Flaw| {
        let path = format!("clients[{}].steps", operation.client.index());
        let name = run_info.name(operation.client);
        let cause =
            Cause::new(CauseKind::Program, Topic::Flaw, path, name, flaw.predicate(run_info));
        Some(Cause { proof: Some(Proof::Flaw { flaw, write: operation.record }), ..cause })
    };

    // First look for a write that the lock did not cover at all.
    let Some(grant) = write.grant else {
        return cause(write, Flaw::NoLock).filter(|_| rival.is_some());
    };
    if let Some(rival) = rival.filter(|rival| rival.is_write && rival.grant.is_none()) {
        return cause(rival, Flaw::NoLock);
    }
    let release = Note::BeliefEnded { grant, reason: BeliefEnd::Released };
    let mut notes = history.clients[write.client.index()].notes.iter();
    if notes.any(|entry| entry.note == release && Some(entry.record) < write.sent_record) {
        return cause(write, Flaw::EarlyRelease);
    }

    match finding.id {
        LostUpdate => {
            let last_read = history.reads.iter().rfind(|read| {
                read.client == write.client
                    && read.resource == write.resource
                    && Some(read.record) < write.sent_record
            })?;
            let read_before_grant = last_read.record < history.grant(grant)?.record;
            cause(write, Flaw::EarlyRead).filter(|_| read_before_grant)
        }
        // If no fault or setting is needed for the duplicate, the programs simply repeat the work.
        DuplicateEffect if necessary(confirmed_causes).next().is_none() => {
            let rival = rival?;
            let rival_was_first = rival.grant < write.grant;
            let first = if rival_was_first { rival } else { write };
            let second = if rival_was_first { write } else { rival };
            // The holder of the later lease is not always the one whose write came second.
            cause(first, Flaw::SameWork { rival: second.client })
        }
        _ => None,
    }
}
