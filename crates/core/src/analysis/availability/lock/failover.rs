//! Experiments in which the holder stops: failover times and stuck locks.

use crate::analysis::availability::lock::pair::{HOLDER, MAX_ATTEMPTS, Pair, open_ended, repeat};
use crate::analysis::availability::search::{GRAIN, Result, Runner, peak, upper_bound};
use crate::analysis::availability::watch::Watch;
use crate::analysis::availability::{AvailabilityMetric, Figure, FigureValue};
use crate::model::client::Else;
use crate::scenario::{Action, Cut, Fault, Scenario};
use crate::sim::protocol::{GrantEnd, RenewsUntil, TakeoverTtl};
use crate::sim::time::{Duration, Instant};

/// A single fault that might leave the lock held for good.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Mishap {
    Crash,
    /// The holder's machine dies without closing its connection.
    DeadMachine,
    /// A client's machine dies before it commits its lock request.
    OpenTransaction,
    LostGrant,
    /// A client locks again after a lost response, but unlocks only once.
    RepeatedGrant,
    LostRelease,
}

/// An experiment in which a successor waits for a holder that has stopped.
struct Handover {
    scenario: Scenario,
    /// The same experiment without the successor.
    alone: Watch,
    /// The time from the stop until the takeover, or `None` if there is no takeover.
    time: Option<Duration>,
}

impl Handover {
    fn score(&self) -> u64 {
        self.time.map_or(u64::MAX, Duration::micros)
    }

    /// Returns whether the holder's release left nothing to take over, as with a finished job.
    const fn is_unnecessary(&self) -> bool {
        self.time.is_none() && matches!(self.alone.freed, Some((_, GrantEnd::Release)))
    }
}

impl Pair<'_> {
    /// Returns whether the holder releases the lock in the experiments for `metric`.
    pub(super) fn releases(&self, metric: AvailabilityMetric) -> bool {
        metric == AvailabilityMetric::CleanFailover && self.holder.releases(&self.lease)
    }

    /// Returns the figure for successors that must time the lease themselves, but give up before
    /// it has passed. Each of them starts counting again, so none replaces a holder that has
    /// stopped.
    pub(super) fn abandoned(
        &self,
        metric: AvailabilityMetric,
        runner: &mut Runner,
    ) -> Result<Option<Figure>> {
        let Some((patience, ttl)) = self.successor.usage.patience.zip(self.awaited_ttl()) else {
            return Ok(None);
        };
        let is_too_short =
            self.has_client_side_expiry && patience <= ttl + self.successor.one_way().times(2);
        if !is_too_short || metric.is_tolerance() || self.releases(metric) {
            return Ok(None);
        }
        let acquire = match patience {
            Duration::ZERO => Action::TryAcquire { on_failure: None },
            _ => {
                let interval =
                    self.successor.usage.retry_every.max(patience.divided_by(MAX_ATTEMPTS));
                Action::Acquire { retry_every: Some(interval), give_up_after: Some(patience) }
            }
        };
        let crashed = self.stopping(Duration::ZERO, self.margin(), false);
        let first = self.acquired_at + self.margin().times(2);
        let schedule = self.with_callers(&crashed, &acquire, first, ttl + patience);
        if runner.run(&schedule, &|watch| watch.takeover_at.is_some())?.takeover_at.is_some() {
            return Ok(None);
        }
        let value = if metric == AvailabilityMetric::StuckLock {
            FigureValue::Yes
        } else {
            FigureValue::Never
        };
        Ok(Some(Figure::new(metric, value, self.explain_abandoned(metric, patience), schedule)))
    }

    /// Returns the granted TTL that must pass before the successor can take over.
    pub(super) fn awaited_ttl(&self) -> Option<Duration> {
        let uses_own = self.has_client_side_expiry
            && self.successor_lease.ownership.takeover_ttl == TakeoverTtl::Own;
        let requested = if uses_own { self.successor_lease.ttl } else { self.lease.ttl };
        self.ttl.and(self.base.service.granted_ttl(requested).duration())
    }

    pub(super) fn failover(
        &self,
        metric: AvailabilityMetric,
        runner: &mut Runner,
    ) -> Result<Figure> {
        let releases = self.releases(metric);
        // A lease has the most time left just after it was renewed or granted.
        let renewed = self.baseline.round_times(1).first().map(|at| at.since(self.acquired_at));
        let mut worst = self.slowest_handover(GRAIN, releases, runner)?;
        if let Some(held_for) = renewed.or((releases || self.ttl.is_none()).then(|| self.margin()))
        {
            let later = self.slowest_handover(held_for + GRAIN, releases, runner)?;
            if later.score().div_ceil(1000) >= worst.score().div_ceil(1000) {
                worst = later;
            }
        }
        let value = match worst.time {
            Some(time) => FigureValue::Time(upper_bound(time)),
            None if worst.is_unnecessary() => FigureValue::NotApplicable,
            None => FigureValue::Never,
        };
        let mut wording = self.explain_failover(metric, value, &worst.alone);
        if metric == AvailabilityMetric::Failover && self.base.service.system.releases_on_disconnect
        {
            let dead = runner.run(&self.dying(GRAIN.times(2)), &|watch| watch.freed.is_some())?;
            let held_for = dead.freed.map(|(at, _)| at.since(self.acquired_at));
            wording.sentence = self.explain_disconnect(held_for);
        }
        Ok(Figure::new(metric, value, wording, open_ended(worst.scenario)))
    }

    /// Returns an experiment in which the holder releases the lock or crashes after `held_for`.
    fn stopping(&self, offset: Duration, held_for: Duration, releases: bool) -> Scenario {
        let at = self.acquired_at + offset + held_for;
        if !releases {
            return Scenario {
                faults: vec![crash(at)],
                ..self.holding(offset, held_for.times(2) + self.margin(), false)
            };
        }
        let mut scenario = self.holding(offset, held_for, true);
        if self.lease.renewal.renews_until == RenewsUntil::Forever {
            // These renewals end only with the process.
            scenario.faults.push(crash(
                at + self.holder.usage.busy_for + self.holder.one_way().times(2) + GRAIN,
            ));
        }
        scenario
    }

    /// Returns an experiment in which the holder crashes without closing its connection.
    fn dying(&self, held_for: Duration) -> Scenario {
        let mut scenario = self.stopping(Duration::ZERO, held_for, false);
        let at = self.acquired_at + held_for - GRAIN;
        scenario.faults.push(Fault::Partition { cut: Cut::All(HOLDER.into()), at, duration: None });
        scenario
    }

    /// Finds the worst phase of the lock service's expiry scan and of the successor's attempts.
    fn slowest_handover(
        &self,
        held_for: Duration,
        releases: bool,
        runner: &mut Runner,
    ) -> Result<Handover> {
        let range = if releases { Duration::ZERO } else { self.scan_interval };
        let stopping = |earlier| self.stopping(range.saturating_sub(earlier), held_for, releases);
        let earlier = peak(range, GRAIN, &mut |earlier| {
            let watch = runner.run(&stopping(earlier), &|watch| watch.freed.is_some())?;
            let times = watch.freed.zip(watch.stopped_at);
            Ok(times.map_or(0, |((freed, _), stopped)| freed.since(stopped).micros()))
        })?;
        let scenario = stopping(earlier);
        let alone = runner.run(&scenario, &|_| false)?;
        let (first, range) = self.successor_starts(&alone);
        let mut run = |starts, prelude| self.handover(&scenario, &alone, starts, prelude, runner);
        let earliest = run(first, Vec::new())?;
        if earliest.time.is_none() {
            return Ok(earliest);
        }
        let starts =
            first + peak(range, GRAIN, &mut |later| Ok(run(first + later, Vec::new())?.score()))?;
        let steady = run(starts, Vec::new())?;
        if self.has_client_side_expiry && alone.freed.is_none() && self.jitter > Duration::ZERO {
            return self.with_worst_jitter(steady, starts, &mut run);
        }
        if self.jitter > Duration::ZERO
            && let Some((stopped, time)) = alone.stopped_at.zip(steady.time)
        {
            // If the service denies requests for a while after the lock is free, jitter can put an
            // attempt just before the end of that period.
            let first = (stopped + time - self.retry_period()).max(starts);
            let range = (stopped + time).since(first);
            let later =
                peak(range, GRAIN, &mut |later| Ok(run(first + later, Vec::new())?.score()))?;
            let late = run(first + later, Vec::new())?;
            if late.score() > steady.score() + GRAIN.times(2).micros() {
                return Ok(late);
            }
        }
        // Show the whole wait if starting whole intervals earlier gives the same result.
        let wait = starts.since(alone.stopped_at.unwrap_or(starts));
        let intervals = wait.micros() / self.slowest_retry().micros();
        let waiting =
            run(starts - self.slowest_retry().times(intervals.min(MAX_ATTEMPTS)), Vec::new())?;
        Ok(if waiting.score() >= steady.score() { waiting } else { steady })
    }

    /// Returns the start and length of a range of start times that covers every phase of a waiting
    /// successor's attempts. Attempts long before the lock is free do not need to be simulated.
    fn successor_starts(&self, alone: &Watch) -> (Instant, Duration) {
        let acquired = alone.acquired_at.unwrap_or(self.acquired_at);
        let stopped = alone.stopped_at.unwrap_or(acquired);
        let period = self.retry_period();
        match alone.freed {
            Some((freed, _)) => {
                let nearest = self.successor.delays.iter().map(|(_, delay)| *delay).min();
                let last = freed - nearest.unwrap_or_default() - GRAIN;
                let first = (last - period).max(acquired);
                (first, last.since(first))
            }
            None if self.ttl.is_none() => (stopped, Duration::ZERO),
            None => {
                // The last renewal may still be in flight when the holder stops.
                let last = stopped + self.holder.one_way() - self.successor.one_way();
                let granted = acquired - self.holder.one_way() - self.successor.one_way() + GRAIN;
                ((last - period).max(granted), period.saturating_sub(GRAIN))
            }
        }
    }

    /// Returns the longest time between two of the successor's requests.
    pub(super) fn retry_period(&self) -> Duration {
        self.slowest_retry() + self.successor.one_way().times(2)
    }

    /// Shortens the successor's intervals so that one attempt comes just too early.
    ///
    /// A successor that times the lease itself can lose a full interval twice: before it sees the
    /// last renewal, and after the TTL. Almost no seed produces that jitter, so the attempts are
    /// written out as steps.
    fn with_worst_jitter(
        &self,
        steady: Handover,
        starts: Instant,
        run: &mut dyn FnMut(Instant, Vec<Action>) -> Result<Handover>,
    ) -> Result<Handover> {
        let Some((stopped, time)) = steady.alone.stopped_at.zip(steady.time) else {
            return Ok(steady);
        };
        let slowest = self.slowest_retry();
        let period = self.retry_period();
        let renewed = stopped + self.holder.one_way() - self.successor.one_way();
        let before = renewed.since(starts).micros().div_ceil(period.micros());
        let total = (stopped + time).since(starts).micros() / period.micros();
        let needed = period.micros().div_ceil(self.jitter.micros()).min(MAX_ATTEMPTS);
        let count = total.saturating_sub(before).min(needed);
        if count == 0 {
            return Ok(steady);
        }
        let range = self.jitter.min(period.divided_by(count));
        let prelude = |longer| {
            let attempt = Action::TryAcquire { on_failure: Some(Else::Continue) };
            let parts = [(before, slowest), (count, slowest.saturating_sub(range) + longer)];
            let parts = parts.into_iter().filter(|(times, _)| *times > 0);
            parts
                .map(|(times, wait)| repeat(times, vec![attempt.clone(), Action::Wait(wait)]))
                .collect()
        };
        let longer = peak(range, GRAIN.divided_by(count), &mut |longer| {
            Ok(run(starts, prelude(longer))?.score())
        })?;
        let jittered = run(starts, prelude(longer))?;
        Ok(if jittered.score() > steady.score() { jittered } else { steady })
    }

    fn handover(
        &self,
        scenario: &Scenario,
        alone: &Watch,
        starts: Instant,
        mut prelude: Vec<Action>,
        runner: &mut Runner,
    ) -> Result<Handover> {
        if self.successor.usage.polls && !self.has_client_side_expiry {
            // A blocking request might be granted as soon as the lock is free.
            let attempt = Action::TryAcquire { on_failure: Some(Else::Continue) };
            let round_trip = self.successor.one_way().times(2);
            let wait = Action::Wait(self.slowest_retry().saturating_sub(round_trip).max(GRAIN));
            prelude.extend([attempt, wait]);
        }
        if self.has_client_side_expiry && alone.freed.is_none() {
            prelude.extend(self.shortcut());
        }
        let scenario = self.with_successor(scenario, starts, prelude, self.slowest_retry());
        let takeover = runner.run(&scenario, &|watch| watch.takeover_at.is_some())?.takeover_at;
        let time = takeover.map(|at| at.since(alone.stopped_at.unwrap_or(at)));
        Ok(Handover { scenario, alone: alone.clone(), time })
    }

    /// Returns steps that replace most attempts during a long TTL with one sleep. A successor that
    /// times the lease itself learns nothing from those attempts.
    fn shortcut(&self) -> Vec<Action> {
        /// The number of attempts after which a successor has seen the last renewal.
        const FIRST_ATTEMPTS: u64 = 3;
        let attempts =
            self.awaited_ttl().unwrap_or_default().micros() / self.retry_period().micros();
        // The other steps of the successor may make as many attempts as a schedule can show.
        let skipped = attempts.saturating_sub(MAX_ATTEMPTS + 2 * FIRST_ATTEMPTS);
        if skipped == 0 {
            return Vec::new();
        }
        let attempt = Action::TryAcquire { on_failure: Some(Else::Continue) };
        let first = repeat(FIRST_ATTEMPTS, vec![attempt, Action::Wait(self.slowest_retry())]);
        vec![first, Action::Wait(self.retry_period().times(skipped))]
    }

    pub(super) fn stuck_lock(&self, runner: &mut Runner) -> Result<Figure> {
        let mut recovery = None;
        for (mishap, scenario) in self.single_faults() {
            let alone = runner.run(&scenario, &|_| false)?;
            let earliest = self.acquired_at + self.margin();
            let starts = self.successor_starts(&alone).0.max(earliest);
            let handover = self.handover(&scenario, &alone, starts, Vec::new(), runner)?;
            if handover.time.is_none() && !handover.is_unnecessary() {
                let wording = self.explain_stuck(mishap);
                return Ok(Figure::new(
                    AvailabilityMetric::StuckLock,
                    FigureValue::Yes,
                    wording,
                    handover.scenario,
                ));
            }
            recovery.get_or_insert(handover.scenario);
        }

        let schedule = open_ended(recovery.unwrap_or_default());
        Ok(Figure::new(
            AvailabilityMetric::StuckLock,
            FigureValue::No,
            self.explain_recovery(),
            schedule,
        ))
    }

    /// Returns an experiment for each fault that might orphan the lock.
    fn single_faults(&self) -> Vec<(Mishap, Scenario)> {
        let crashed = self.stopping(Duration::ZERO, self.margin(), false);
        let mut experiments =
            vec![(Mishap::Crash, crashed), (Mishap::DeadMachine, self.dying(self.margin()))];
        let has_transactions = self.base.service.features().has_transactions;
        if has_transactions {
            let commit = Fault::Drop { message: format!("{HOLDER}.acquire#1.try2") };
            let at = Instant::ZERO + self.holder.one_way().times(2) + GRAIN;
            let cut = Fault::Partition { cut: Cut::All(HOLDER.into()), at, duration: None };
            let faults = vec![commit, cut, crash(at + GRAIN)];
            let holding = self.holding(Duration::ZERO, self.margin(), false);
            experiments.push((Mishap::OpenTransaction, Scenario { faults, ..holding }));
        }
        // A client that times the lease itself reads the lock record before it writes the record.
        let has_two_steps = self.has_client_side_expiry || has_transactions;
        let grant = if has_two_steps { "acquire#1.try2.reply" } else { "acquire#1.reply" };
        let lost_grant = if self.holder.usage.gives_up || self.lease.retry.request_timeout.is_none()
        {
            Mishap::LostGrant
        } else {
            Mishap::RepeatedGrant
        };
        let losses = [(lost_grant, grant), (Mishap::LostRelease, "release#1")];
        for (mishap, message) in losses.into_iter().filter(|_| self.holder.usage.releases) {
            let mut scenario = self.holding(Duration::ZERO, self.margin(), true);
            scenario.clients[0].steps[0].action = if self.holder.usage.gives_up {
                Action::TryAcquire { on_failure: None }
            } else {
                // More frequent attempts would only make the run longer.
                let interval = self.margin().max(self.ttl.unwrap_or_default().divided_by(5));
                Action::Acquire { retry_every: Some(interval), give_up_after: None }
            };
            // The holder may have to wait for its own orphaned lease before it can work.
            scenario.until = scenario.until.map(|until| until + self.horizon);
            scenario.faults.push(Fault::Drop { message: format!("{HOLDER}.{message}") });
            experiments.push((mishap, scenario));
        }
        experiments
    }
}

fn crash(at: Instant) -> Fault {
    Fault::Crash { process: HOLDER.into(), restart_after: None, at }
}
