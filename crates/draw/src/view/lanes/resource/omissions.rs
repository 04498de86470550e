//! The writes that a resource's data lacks, because they were rejected or never arrived.

use std::collections::BTreeSet;

use leaseline_engine::Run;
use leaseline_engine::report::{Failure, Piece};
use leaseline_engine::sim::id::ProcessId;
use leaseline_engine::sim::protocol::Outcome;
use leaseline_engine::sim::time::Instant;
use leaseline_engine::trace::describe;
use leaseline_engine::trace::history::Operation;

use super::writes;

/// The omissions of one resource, as they stand at `now`.
#[derive(Clone, Copy)]
pub(crate) struct Omissions<'a> {
    pub run: &'a Run,
    pub resource: ProcessId,
    pub now: Instant,
}

impl<'a> Omissions<'a> {
    /// Names the work that is not done, or else the rejected writes.
    pub(crate) fn describe(self) -> Option<String> {
        self.notes().into_iter().next()
    }

    /// Returns the ways to say it in a cell, longest first.
    pub(super) fn notes(self) -> Vec<String> {
        let info = &self.run.plan.run_info;
        let pieces = self.run.report.tally.pieces.iter().filter(|it| it.resource == self.resource);
        let failures = pieces.filter_map(Piece::failure).filter(|it| it.at <= self.now);
        let failures = Vec::from_iter(failures);
        let deposit = |failure: &Failure| info.deposit(failure.write.client, failure.write.n);
        match (&failures[..], &self.rejections()[..]) {
            ([], []) => Vec::new(),
            ([], [write]) => {
                let noun =
                    info.deposit(write.client, write.n).unwrap_or_else(|| "write".to_owned());
                let name = info.name(write.client);
                texts!["{name}’s {noun} was rejected", "1 write rejected", "1 rejected"]
            }
            ([], writes) => {
                let count = writes.len();
                texts![
                    "{count} writes were rejected",
                    "{count} writes rejected",
                    "{count} rejected"
                ]
            }
            ([failure], _) => {
                let clause = describe::typeset(&failure.clause(info));
                let what = deposit(failure).unwrap_or_else(|| "1 write".to_owned());
                let fate = failure.participle();
                texts!["{clause}", "{what} {fate}", "1 {fate}", "1 not done"]
            }
            _ => {
                let count = failures.len();
                let are_deposits = failures.iter().all(|it| deposit(it).is_some());
                let noun = if are_deposits { "deposits" } else { "updates" };
                texts!["{count} {noun} did not land", "{count} not done"]
            }
        }
    }

    /// Returns each rejected write once, unless it succeeded in another attempt.
    pub(crate) fn rejections(self) -> Vec<&'a Operation> {
        let writes = writes(&self.run.report.history, self.resource);
        let so_far = writes.filter(|op| op.decided_at <= self.now);
        let (mut rejected, landed): (Vec<_>, Vec<_>) =
            so_far.partition(|op| op.outcome == Outcome::Rejected);
        // All attempts at one write have the same client and sequence number.
        let mut seen = BTreeSet::new();
        seen.extend(landed.iter().map(|op| (op.client, op.n)));
        rejected.retain(|op| seen.insert((op.client, op.n)));
        rejected
    }
}
