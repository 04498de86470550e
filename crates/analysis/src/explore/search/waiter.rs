//! Finds out whether a client that waits for the lock gives up while the holder is still working.

use crate::explore::schedule::lineup::{Instance, with_lineup};
use leaseline_engine::model::client::{ClientSettings, OpKind};
use leaseline_engine::run::compile;
use leaseline_engine::scenario::Scenario;
use leaseline_engine::scenario::defaults::lease_settings;
use leaseline_engine::sim::id::ProcessId;
use leaseline_engine::sim::protocol::{ExitCause, Note};
use leaseline_engine::sim::time::{Duration, Instant};
use leaseline_engine::trace::RecordKind;
use leaseline_engine::trace::describe::short_duration;

/// The waiter's place in the experiment, after the holder.
const WAITER: ProcessId = ProcessId(1);

/// A waiter that gives up before a healthy holder has finished.
#[derive(Clone, Copy, Debug)]
pub struct ImpatientWaiter {
    /// The time for which it tried.
    patience: Duration,
    /// The holder's work.
    job: Duration,
    /// The library's name for the limit, if it has one.
    setting: Option<&'static str>,
}

impl ImpatientWaiter {
    /// Lets each client that can give up arrive just after the longest job has started.
    pub fn find(scenario: &Scenario) -> Option<Self> {
        let plan = compile(scenario).ok()?.plan;
        let clients = 0..scenario.clients.len();
        let holders = clients.clone().filter(|index| plan.clients[*index].behavior.acquires);
        let holder = holders.max_by_key(|index| scenario.clients[*index].job())?;
        let mut waiters = clients.filter(|index| has_limited_patience(&plan.clients[*index]));
        waiters.find_map(|waiter| Self::behind(scenario, holder, waiter))
    }

    fn behind(scenario: &Scenario, holder: usize, waiter: usize) -> Option<Self> {
        let job = scenario.clients[holder].job();
        let arrival = Instant::ZERO + job.divided_by(100);
        let lineup = [Instance::new(holder, Instant::ZERO), Instance::new(waiter, arrival)];
        let until = Some(Instant::ZERO + job);
        let mut experiment = Scenario { until, ..with_lineup(scenario, &lineup) };
        // A cron job would wait for its next tick.
        for client in &mut experiment.clients {
            client.steps = client.job_steps().to_vec();
        }

        // Wait for the mean of the random delay, so that the result is the typical one.
        let lease = &mut experiment.clients[WAITER.index()].lease;
        let retry = lease_settings(scenario, lease).retry;
        lease.retry_every = Some(retry.retry_every + retry.retry_jitter.divided_by(2));
        lease.retry_jitter = Some(Duration::ZERO);
        let run = experiment.run().ok()?;

        let gave_up = run.trace.records.iter().find(|record| {
            let RecordKind::Note { note, .. } = record.kind else { return false };
            record.process == WAITER && note == Note::Exited { reason: ExitCause::GaveUp }
        })?;
        let library = scenario.service.preset.as_ref();
        let mut keys = ["acquire_attempts", "acquire_timeout"].into_iter();
        let setting = keys.find_map(|key| library?.dedicated_setting(key));
        Some(Self { patience: gave_up.at.since(arrival), job, setting })
    }

    /// Returns the time for which the waiter tried.
    pub const fn patience(self) -> Duration {
        self.patience
    }

    /// Returns a sentence in Markdown.
    pub fn sentence(self) -> String {
        let setting = self.setting.map(|name| format!(" (`{name}`)")).unwrap_or_default();
        format!(
            "A waiter gives up after about {}{setting}, but the job takes up to {}.",
            short_duration(self.patience),
            short_duration(self.job)
        )
    }
}

/// Returns whether a client waits, but not forever. One that tries only once means to skip the job.
fn has_limited_patience(client: &ClientSettings) -> bool {
    let retry = client.lease.retry;
    let has_limit = retry.acquire_timeout.is_some() || retry.acquire_attempts > 0;
    let gives_up = |kind: &OpKind| match kind {
        OpKind::Acquire { give_up_after, .. } => has_limit || give_up_after.is_some(),
        _ => false,
    };
    retry.acquire_attempts != 1 && client.program.iter().any(|op| gives_up(&op.kind))
}
