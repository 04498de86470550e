//! Interrupts a job between two of its writes.

use crate::explore::execute::counterexample::{Baseline, Counterexample};
use crate::explore::execute::runner::Runner;
use crate::explore::schedule::injector::Injector;
use crate::explore::schedule::lineup::{Instance, with_lineup, without_faults};
use crate::explore::schedule::moves::Move;
use crate::explore::search::race::Races;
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
        self.counterexample = lineups.flat_map(Injector::new).find_map(|mut injector| {
            let mut example = self.try_crashes(&mut injector)?;
            example.staged = (injector.scenario != design).then(|| Box::new(injector));
            Some(example)
        });
    }

    fn try_crashes(&mut self, injector: &mut Injector) -> Option<Counterexample> {
        let mut runner = Runner::default();
        crashes_between_parts(injector).into_iter().take(MAX_CRASHES).find_map(|crash| {
            self.schedules += 1;
            let run = runner.run(injector, &[crash]);
            let example = Counterexample::from_run(Baseline::FaultFree, &[crash], run)?;
            (example.harm.id == FindingId::HalfDone && example.replays(injector)).then_some(example)
        })
    }
}

/// Returns a crash halfway between each two writes of a job, as they are timed without faults.
fn crashes_between_parts(injector: &Injector) -> Vec<Move> {
    let Some(report) = injector.report() else { return Vec::new() };
    let mut crashes = Vec::new();
    for job in &injector.plan.run_info.jobs {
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
