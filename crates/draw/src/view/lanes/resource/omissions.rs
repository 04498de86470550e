//! The writes that a resource's data lacks, because they were rejected or never arrived.

use std::collections::BTreeSet;

use leaseline_engine::sim::id::ProcessId;
use leaseline_engine::sim::protocol::Outcome;
use leaseline_engine::sim::time::Instant;
use leaseline_engine::trace::describe;
use leaseline_engine::trace::history::Operation;
use leaseline_engine::{MissingWrites, Run};

use super::writes;

/// The omissions of one resource, as they stand at `now`.
#[derive(Clone, Copy)]
pub(crate) struct Omissions<'a> {
    pub run: &'a Run,
    pub resource: ProcessId,
    pub now: Instant,
}

impl<'a> Omissions<'a> {
    /// Names the rejected writes, or else those that were dropped or never sent.
    pub(crate) fn describe(self) -> Option<String> {
        self.describe_rejections().or_else(|| self.describe_missing())
    }

    /// Returns the ways to say it in a cell, longest first. None leaves out a kind of omission.
    pub(super) fn notes(self) -> Vec<String> {
        let clauses = [self.describe_rejections(), self.describe_missing()];
        let clauses: Vec<_> = clauses.into_iter().flatten().collect();
        let in_full = clauses.join("; ");
        let missing = self.run.report.missing_writes.iter().filter(|writes| self.concerns(writes));
        let count = self.rejections().len() + missing.map(|it| it.numbers.len()).sum::<usize>();
        let is_money =
            self.run.plan.run_info.numeric(self.resource).is_some_and(|it| it.is_money());
        let fate = match self.rejections().len() {
            rejected if rejected == count => "rejected",
            _ => "not done",
        };
        match count {
            0 => Vec::new(),
            1 if let Some(amount) = self.rejections().first().and_then(|op| self.amount(op))
                && is_money =>
            {
                texts!["{in_full}", "{amount} {fate}", "1 {fate}"]
            }
            1 => texts!["{in_full}", "1 write {fate}", "1 {fate}"],
            _ => texts!["{in_full}", "{count} writes {fate}", "{count} {fate}"],
        }
    }

    fn concerns(self, writes: &MissingWrites) -> bool {
        writes.is_failure() && writes.resource == self.resource && writes.at <= self.now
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

    pub(crate) fn describe_missing(self) -> Option<String> {
        let missing = self.run.report.missing_writes.iter().filter(|writes| self.concerns(writes));
        match missing.collect::<Vec<_>>()[..] {
            [] => None,
            [writes] => Some(describe::typeset(&writes.clause(&self.run.plan.run_info))),
            ref all => {
                let count: usize = all.iter().map(|writes| writes.numbers.len()).sum();
                Some(format!("{count} writes never arrived"))
            }
        }
    }

    /// Formats what a write adds, if that is more than nothing.
    fn amount(self, op: &Operation) -> Option<String> {
        let numeric = self.run.plan.run_info.numeric(self.resource)?;
        let addition = op.addition.filter(|addition| addition.amount > 0)?;
        Some(numeric.format(addition.amount))
    }

    fn describe_rejections(self) -> Option<String> {
        let info = &self.run.plan.run_info;
        let name = |op: &Operation| {
            let noun = self.amount(op).unwrap_or_else(|| "write".to_owned());
            format!("{}’s {noun}", info.name(op.client))
        };
        match self.rejections()[..] {
            [] => None,
            [only] => Some(format!("{} was rejected", name(only))),
            ref all => Some(format!("{} writes were rejected", all.len())),
        }
    }
}
