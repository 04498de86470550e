//! The wording of a half-done job.

use crate::check::{FindingId, RawFinding};
use crate::report::Topic;
use crate::report::explain::Facts;
use crate::report::explain::headline::Draft;
use crate::sim::id::ProcessId;
use crate::sim::protocol::Outcome;

impl Facts<'_> {
    /// Counts the clients that left a job half done, and tells the halves of one of those jobs.
    pub(super) fn half_done_headline(&self, finding: &RawFinding) -> Draft {
        let name = self.names(finding.clients);
        let count = self.monitors.harms().filter(|it| it.id == FindingId::HalfDone).count();
        let (outcome, subject) = match count {
            ..=1 => (format!("{name}'s job is half done"), "it"),
            _ => (format!("{count} clients left a job half done"), name.as_str()),
        };
        let reason = self.job_halves(finding).map(|halves| format!("{subject} {halves}"));
        Draft { reason, ..Draft::new(outcome) }.ranked_as(Topic::Flaw)
    }
    /// Returns "took $10 from checking, but never added $10 to savings" for a half-done job.
    pub(super) fn job_halves(&self, finding: &RawFinding) -> Option<String> {
        let missing = finding.request?;
        let applied = self.operation(finding.evidence.earlier)?;
        let done = self.job_progress(missing.client, applied.n)?;
        let undone = self.job_progress(missing.client, missing.n)?;
        Some(format!("{done}, but {undone}"))
    }

    /// Says how much of its job a client did at the resource of its write `n`, and in that write's
    /// direction: "took $10 from checking", "added only $5 of $10 to savings" or "never wrote to log".
    fn job_progress(&self, client: ProcessId, n: u16) -> Option<String> {
        let Self { history, run_info, .. } = self;
        let resource_of = |n| Some(run_info.write_info(client, n)?.resource);
        let is_applied = |n| {
            let mut own = history.writes.iter().filter(|it| it.client == client && it.n == n);
            own.any(|write| write.outcome == Outcome::Accepted)
        };
        let resource = resource_of(n)?;
        let name = self.name(resource);
        let Some(amount) = run_info.addition(client, n) else {
            let never = if is_applied(n) { "" } else { "never " };
            return Some(format!("{never}wrote to {name}"));
        };

        let job =
            run_info.jobs.iter().find(|job| job.client == client && job.parts.contains(&n))?;
        let mut planned = 0;
        let mut applied = 0;
        for &part in job.parts.iter().filter(|part| resource_of(**part) == Some(resource)) {
            let change =
                run_info.addition(client, part).filter(|it| it.signum() == amount.signum());
            let size = change.unwrap_or(0).abs();
            planned += size;
            applied += if is_applied(part) { size } else { 0 };
        }

        let numeric = run_info.numeric(resource)?;
        let verb = if amount < 0 { "took" } else { "added" };
        let action = if is_applied(n) {
            format!("{verb} {}", numeric.format(applied))
        } else if applied == 0 {
            format!("never {verb} {}", numeric.format(planned))
        } else {
            format!("{verb} only {} of {}", numeric.format(applied), numeric.format(planned))
        };
        let preposition = if amount < 0 { "from" } else { "to" };
        Some(format!("{action} {preposition} {name}"))
    }
}
