//! Interrupts a job between two of its writes.

use crate::explore::counterexample::Counterexample;
use crate::explore::harness::Harness;
use crate::explore::moves::Move;
use crate::explore::race::Races;
use crate::explore::runner::Runner;
use crate::explore::search::Baseline;
use crate::explore::staging::{Instance, with_lineup, without_faults};
use leaseline_engine::sim::time::Instant;
use leaseline_engine::trace::history::Operation;
use leaseline_engine::verdict::FindingId;

/// The maximum number of crashes to try with one lineup.
const MAX_CRASHES: usize = 8;

impl Races {
    /// Looks for a crash that leaves a job half done. This takes a few runs, and needs no budget.
    pub(super) fn interrupt_jobs(&mut self) {
        let design = without_faults(&self.original.scenario);
        let jobs = &self.original.plan.run_info.jobs;
        let mut clients: Vec<_> = jobs.iter().map(|job| job.client.index()).collect();
        clients.dedup();

        // If the other clients finish the job, or keep it from starting, a client runs alone.
        let alone = |client| with_lineup(&design, &[Instance::new(client, Instant::ZERO)]);
        let lineups = std::iter::once(design.clone()).chain(clients.into_iter().map(alone));
        self.counterexample = lineups.flat_map(Harness::new).find_map(|mut harness| {
            let mut example = self.try_crashes(&mut harness)?;
            example.staged = (harness.scenario != design).then(|| Box::new(harness));
            Some(example)
        });
    }

    fn try_crashes(&mut self, harness: &mut Harness) -> Option<Counterexample> {
        let mut runner = Runner::default();
        crashes_between_parts(harness).into_iter().take(MAX_CRASHES).find_map(|crash| {
            self.schedules += 1;
            let run = runner.run(harness, &[crash]);
            let example = Counterexample::from_run(Baseline::FaultFree, &[crash], run)?;
            (example.harm.id == FindingId::HalfDone && example.replays(harness)).then_some(example)
        })
    }
}

/// Returns a crash halfway between each two writes of a job, as they are timed without faults.
fn crashes_between_parts(harness: &Harness) -> Vec<Move> {
    let Some(report) = harness.report() else { return Vec::new() };
    let mut crashes = Vec::new();
    for job in &harness.plan.run_info.jobs {
        let sent = |n: &u16| {
            report.history.writes.iter().find(|write| write.client == job.client && write.n == *n)
        };
        let parts: Vec<&Operation> = job.parts.iter().filter_map(sent).collect();
        for [first, second] in parts.array_windows() {
            let at = first.sent_at + second.sent_at.since(first.sent_at).divided_by(2);
            crashes.push(Move::Crash { process: job.client, at, restart_after: None });
        }
    }
    crashes
}
