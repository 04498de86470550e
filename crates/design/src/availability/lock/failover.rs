//! Experiments in which the holder stops: failover times and stuck locks.
//!
//! A *handover* is the time from the holder's stop until a successor has the lock. It depends on
//! three timings, and [`Pair::failover`] finds the worst of each in turn:
//!
//! - how recently the holder renewed its lease;
//! - when the lock service next scans for expired leases;
//! - when the successor next asks for the lock.
//!
//! Each experiment first runs *alone*, without the successor, to learn when the lock becomes free.
//! With *client-side expiry*, the lock service never frees a crashed holder's lock. The successor
//! watches the lock instead, and takes it once it has seen no renewal for a TTL.

use leaseline_engine::model::client::Else;
use leaseline_engine::scenario::{Action, Client, Cut, Fault, Scenario};
use leaseline_engine::sim::protocol::{GrantEnd, RenewsUntil, TakeoverTtl, Ttl};
use leaseline_engine::sim::time::{Duration, Instant, TimeRange};

use crate::availability::lock::pair::{
    Finish, HOLDER, MAX_ATTEMPTS, Pair, holder_mut, open_ended, repeat, steps, successor_mut,
};
use crate::availability::reason::{Explanation, FigureReason, Mishap};
use crate::availability::search::{GRAIN, Result, Runner, peak, upper_bound};
use crate::availability::watch::{SECOND_RENEWAL, Watch};
use crate::availability::{AvailabilityMetric, Figure, FigureValue, MICROS_PER_MILLI};

/// One attempt to get the lock, after which the program continues either way.
const SINGLE_ATTEMPT: Action = Action::TryAcquire { on_failure: Some(Else::Continue) };

/// The way in which the holder stops.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Stop {
    Release,
    Crash,
}

/// An experiment in which a successor waits for a holder that has stopped.
struct Handover {
    scenario: Scenario,
    /// The same experiment without the successor.
    alone: Watch,
    /// The time from the stop until the takeover, or `None` if there is no takeover.
    time: Option<Duration>,
}

/// Tries differently timed successors against one stop of the holder.
struct HandoverSearch<'a> {
    pair: &'a Pair<'a>,
    /// The experiment without a successor.
    scenario: &'a Scenario,
    /// The run of `scenario`.
    alone: &'a Watch,
    runner: &'a mut Runner,
}

impl HandoverSearch<'_> {
    /// Runs the handover to a successor that starts asking for the lock at `starts`.
    fn run(&mut self, starts: Instant) -> Result<Handover> {
        self.run_with_prelude(starts, Vec::new())
    }

    /// Runs the handover to a successor whose program has `prelude` before its `acquire` step.
    fn run_with_prelude(&mut self, starts: Instant, mut prelude: Vec<Action>) -> Result<Handover> {
        let Self { pair, alone, .. } = *self;
        let interval = pair.slowest_retry();
        if pair.successor.usage.makes_single_attempts && !pair.has_client_side_expiry {
            // The service might queue an `acquire` and grant it as soon as the lock is free. The
            // real program would be denied, and would wait for its next attempt.
            let wait = interval.saturating_sub(pair.successor.round_trip()).max(GRAIN);
            prelude.extend([SINGLE_ATTEMPT, Action::Wait(wait)]);
        }
        if pair.has_client_side_expiry && alone.freed.is_none() {
            prelude.extend(pair.steps_that_skip_idle_attempts());
        }

        let scenario = pair.with_successor(self.scenario, starts, prelude, interval);
        let takeover = self.runner.takeover(&scenario)?;
        let time = takeover.map(|at| at.since(alone.stopped_at.unwrap_or(at)));
        Ok(Handover { scenario, alone: alone.clone(), time })
    }

    /// Returns the successor's start time within `candidates` that makes the handover slowest.
    fn worst_start(&mut self, candidates: TimeRange) -> Result<Instant> {
        let delay = peak(candidates.duration(), GRAIN, &mut |delay| {
            Ok(self.run(candidates.from + delay)?.score())
        })?;
        Ok(candidates.from + delay)
    }
}

impl Handover {
    /// Ranks handovers for [`peak`]: the time in microseconds. No takeover at all ranks highest.
    fn score(&self) -> u64 {
        self.time.map_or(u64::MAX, Duration::micros)
    }

    /// Returns whether the holder's release left nothing to take over, as with a finished job.
    fn is_unnecessary(&self) -> bool {
        self.time.is_none() && self.alone.freed.is_some_and(|freed| freed.by == GrantEnd::Release)
    }

    /// Returns the time of the takeover, if the holder stopped and a successor took over.
    fn takeover_at(&self) -> Option<Instant> {
        Some(self.alone.stopped_at? + self.time?)
    }
}

impl Pair<'_> {
    /// Returns whether the holder releases the lock in the experiments for `metric`.
    pub(super) fn releases(&self, metric: AvailabilityMetric) -> bool {
        metric == AvailabilityMetric::CleanFailover && self.holder.usage.releases_at_shutdown
    }

    /// Returns whether the successor times the lease itself, but does not wait for a whole TTL.
    pub(super) fn successor_gives_up_too_soon(&self) -> bool {
        let limits = self.successor.usage.patience.zip(self.awaited_ttl());
        self.has_client_side_expiry
            && limits.is_some_and(|(patience, ttl)| patience <= ttl + self.successor.round_trip())
    }

    /// Returns the figure for successors that give up before a stopped holder's lease has expired,
    /// or `None` if one of them takes over.
    ///
    /// This happens only with client-side expiry, where each successor starts timing the lease from
    /// zero.
    pub(super) fn figure_if_successors_give_up(
        &self,
        metric: AvailabilityMetric,
        runner: &mut Runner,
    ) -> Result<Option<Figure>> {
        let (Some(patience), Some(ttl)) = (self.successor.usage.patience, self.awaited_ttl())
        else {
            return Ok(None);
        };
        if !self.successor_gives_up_too_soon() || metric.is_tolerance() || self.releases(metric) {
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
        let crashed = self.stopping(Duration::ZERO, self.margin(), Stop::Crash);
        // The first successor starts after the crash, and each gives up before the next starts.
        let first_at = self.acquired_at + self.margin().times(2);
        let schedule = self.with_callers(&crashed, &acquire, first_at, ttl + patience);
        if runner.takeover(&schedule)?.is_some() {
            return Ok(None);
        }

        let value = if metric == AvailabilityMetric::StuckLock {
            FigureValue::Yes
        } else {
            FigureValue::Never
        };
        Ok(Some(Figure::new(
            metric,
            value,
            self.awaited_lifetime().map(FigureReason::ImpatientWaiter),
            schedule,
        )))
    }

    /// Returns the TTL that must pass before the successor can take over, as a client requests it.
    pub(super) fn requested_ttl(&self) -> Ttl {
        let uses_own = self.has_client_side_expiry
            && self.successor_lease.ownership.takeover_ttl == TakeoverTtl::Own;
        if uses_own { self.successor_lease.ttl } else { self.lease.ttl }
    }

    fn awaited_ttl(&self) -> Option<Duration> {
        self.base.service.granted_ttl(self.requested_ttl()).duration()
    }

    /// Measures the failover time after a crash or a clean shutdown.
    pub(super) fn failover(
        &self,
        metric: AvailabilityMetric,
        runner: &mut Runner,
    ) -> Result<Figure> {
        let stop = if self.releases(metric) { Stop::Release } else { Stop::Crash };

        if let Some(figure) = self.failover_in_ticks(metric, stop, runner)? {
            return Ok(figure);
        }

        // A lease has the most time left just after it was granted or renewed, so try both.
        let mut worst = self.slowest_handover(GRAIN, stop, runner)?;
        let later_stop = match self.baseline.round_times(SECOND_RENEWAL).first() {
            Some(sent_at) => Some(sent_at.since(self.acquired_at)),
            // Without renewals, a later stop only shortens the wait for an expiry. It is worth
            // trying only if the successor does not wait for one.
            None if stop == Stop::Release || self.ttl.is_none() => Some(self.margin()),
            None => None,
        };
        if let Some(held_for) = later_stop {
            let later = self.slowest_handover(held_for + GRAIN, stop, runner)?;
            // Figures are whole milliseconds. In a tie, show the holder at work for longer.
            let millis = |handover: &Handover| handover.score().div_ceil(MICROS_PER_MILLI);
            if millis(&later) >= millis(&worst) {
                worst = later;
            }
        }

        let value = match worst.time {
            Some(time) => FigureValue::Time(upper_bound(time)),
            None => FigureValue::Never,
        };
        let mut explanation = self.explain_failover(metric, value, &worst.alone);
        if metric == AvailabilityMetric::Failover && self.base.service.system.releases_on_disconnect
        {
            // Such a lock is freed quickly only if the crash closes the connection, so the sentence
            // also covers a machine that dies silently.
            let dead = runner.run(&self.dying(GRAIN.times(2)), &|watch| watch.freed.is_some())?;
            let held_for = dead.freed.map(|freed| freed.at.since(self.acquired_at));
            if worst.alone.freed.is_some_and(|freed| freed.by == GrantEnd::Disconnected) {
                explanation.reason = Some(FigureReason::Disconnect { dead_machine: held_for });
            }
        }
        Ok(Figure::new(metric, value, explanation, open_ended(worst.scenario)))
    }

    /// Measures the failover between two cron jobs. Returns `None` unless the holder's tick decides
    /// when its lease ends: a renewal or a scan for sessions can put that end at any time.
    fn failover_in_ticks(
        &self,
        metric: AvailabilityMetric,
        stop: Stop,
        runner: &mut Runner,
    ) -> Result<Option<Figure>> {
        let ends_with_ttl = self.lease.renew_every.is_none()
            && !self.has_client_side_expiry
            && !self.base.service.features().has_sessions;
        let period = self.holder.usage.period.filter(|it| self.successor.usage.period == Some(*it));
        let Some(period) = period.filter(|_| ends_with_ttl) else { return Ok(None) };
        let times = self.horizon.micros().div_ceil(period.micros()).min(MAX_ATTEMPTS) as u16;
        let put_on_schedule = |client: &mut Client| {
            let attempt = Action::TryAcquire { on_failure: None };
            client.steps = steps(vec![attempt, Action::Work(self.margin()), Action::Release]);
            client.schedule(period, times.into());
        };

        // Only the second tick is sure to be on time, whatever the holder's clock.
        let mut holder = self.holder.client.clone();
        put_on_schedule(&mut holder);
        let Some(tick) = holder.tick(1) else { return Ok(None) };
        // Real timers fire a little late, so a TTL of exactly one period tends to cost another round.
        let offset = tick.at.since(Instant::ZERO) + GRAIN;
        let stopping = self.stopping(offset, GRAIN, stop);
        let alone = runner.run_to_end(&stopping)?;
        let mut scenario =
            self.with_successor(&stopping, self.acquired_at + offset, Vec::new(), period);
        put_on_schedule(successor_mut(&mut scenario));
        let (Some(stopped_at), Some(taken_at)) = (alone.stopped_at, runner.takeover(&scenario)?)
        else {
            return Ok(None);
        };

        let successor = successor_mut(&mut scenario);
        let last_tick =
            (0..times).filter_map(|index| successor.tick(index)).rfind(|it| it.at <= taken_at);
        let rounds =
            last_tick.map(|last| last.round.saturating_sub(tick.round)).filter(|it| *it > 0);
        let value = FigureValue::Time(upper_bound(taken_at.since(stopped_at)));
        let explanation =
            Explanation { caveats: Vec::new(), ..self.explain_failover(metric, value, &alone) };
        scenario.until = Some(taken_at + self.margin().times(2));
        Ok(Some(Figure { rounds, ..Figure::new(metric, value, explanation, scenario) }))
    }

    /// Returns an experiment in which the holder starts after `offset`, and releases the lock or
    /// crashes once it has held the lock for `held_for`.
    fn stopping(&self, offset: Duration, held_for: Duration, stop: Stop) -> Scenario {
        let at = self.acquired_at + offset + held_for;
        if stop == Stop::Crash {
            // The work must still be in progress at the crash.
            let work = held_for.times(2) + self.margin();
            return Scenario {
                faults: vec![crash(at)],
                ..self.holding(offset, work, Finish::KeepLock)
            };
        }

        let mut scenario = self.holding(offset, held_for, Finish::Release);
        if self.lease.renewal.renews_until == RenewsUntil::Forever {
            // These renewals end only with the process.
            let released_by = at + self.holder.usage.busy_for + self.holder.round_trip();
            scenario.faults.push(crash(released_by + GRAIN));
        }
        scenario
    }

    /// Returns an experiment in which the holder crashes without closing its connection.
    fn dying(&self, held_for: Duration) -> Scenario {
        let mut scenario = self.stopping(Duration::ZERO, held_for, Stop::Crash);
        // A partition just before the crash keeps the lock service from noticing the crash.
        let at = self.acquired_at + held_for - GRAIN;
        scenario.faults.push(Fault::Partition {
            cut: Cut::All(HOLDER.into()),
            at,
            duration: None,
            label: None,
        });
        scenario
    }

    /// Finds the worst phase of the lock service's expiry scan and of the successor's attempts.
    fn slowest_handover(
        &self,
        held_for: Duration,
        stop: Stop,
        runner: &mut Runner,
    ) -> Result<Handover> {
        let scenario = self.with_worst_scan_phase(held_for, stop, runner)?;
        let alone = runner.run_to_end(&scenario)?;
        let mut search = HandoverSearch { pair: self, scenario: &scenario, alone: &alone, runner };

        let candidates = self.successor_starts(&alone);
        let earliest = search.run(candidates.from)?;
        // No handover is worse than one that never happens.
        if earliest.time.is_none() {
            return Ok(earliest);
        }
        let starts = search.worst_start(candidates)?;
        // In this handover, the successor's attempts are evenly spaced.
        let steady = search.run(starts)?;

        let has_jitter = self.jitter > Duration::ZERO;
        if has_jitter && self.has_client_side_expiry && alone.freed.is_none() {
            return self.with_worst_jitter(steady, starts, &mut search);
        }
        let lock_delay = self.base.service.features().capped_setting.map(|it| it.effective);
        let has_lock_delay = stop == Stop::Crash && lock_delay > Some(Duration::ZERO);
        if (has_jitter || has_lock_delay)
            && let Some(takeover_at) = steady.takeover_at()
        {
            // If the service denies requests for a while after the lock is free, jitter or a late
            // arrival can put an attempt just before the end of that period.
            let last_period =
                TimeRange::new((takeover_at - self.retry_period()).max(starts), takeover_at);
            let late_start = search.worst_start(last_period)?;
            let late = search.run(late_start)?;
            // Both searches are precise only to a grain.
            if late.score() > steady.score() + GRAIN.times(2).micros() {
                return Ok(late);
            }
        }

        // Show the whole wait if starting whole intervals earlier gives the same result. It does
        // not if the successor's own session expires while it waits, and a later one takes over.
        let wait = starts.since(alone.stopped_at.unwrap_or(starts));
        let intervals = (wait.micros() / self.slowest_retry().micros()).min(MAX_ATTEMPTS);
        let waiting = search.run(starts - self.slowest_retry().times(intervals))?;
        let is_as_slow = waiting.time.is_some() && waiting.score() >= steady.score();
        Ok(if is_as_slow { waiting } else { steady })
    }

    /// Returns an experiment without a successor, shifted so that the lock service's expiry scan
    /// frees the lock as late as possible.
    fn with_worst_scan_phase(
        &self,
        held_for: Duration,
        stop: Stop,
        runner: &mut Runner,
    ) -> Result<Scenario> {
        let max_shift = if stop == Stop::Release { Duration::ZERO } else { self.scan_interval };
        // An earlier stop waits longer for the same scan, which is the sawtooth that `peak` needs.
        let stopping = |shift| self.stopping(max_shift.saturating_sub(shift), held_for, stop);
        let worst_shift = peak(max_shift, GRAIN, &mut |shift| {
            let watch = runner.run(&stopping(shift), &|watch| watch.freed.is_some())?;
            Ok(match (watch.stopped_at, watch.freed) {
                (Some(stopped_at), Some(freed)) => freed.at.since(stopped_at).micros(),
                _ => 0,
            })
        })?;
        Ok(stopping(worst_shift))
    }

    /// Returns a range of start times that covers every phase of a waiting successor's attempts.
    /// Attempts long before the lock is free do not need to be simulated.
    fn successor_starts(&self, alone: &Watch) -> TimeRange {
        let acquired = alone.acquired_at.unwrap_or(self.acquired_at);
        let stopped = alone.stopped_at.unwrap_or(acquired);
        let period = self.retry_period();
        match alone.freed {
            Some(freed) => {
                let min_hold = self.base.service.resolved().min_hold().unwrap_or_default();
                let held_until = freed.at.max(acquired + min_hold);
                // The last attempt that arrives while the lock is still held.
                let last = held_until - self.successor.shortest_one_way() - GRAIN;
                TimeRange::new((last - period).max(acquired), last)
            }
            // The lock neither becomes free nor expires, so the timing makes no difference.
            None if self.ttl.is_none() => TimeRange::new(stopped, stopped),
            // The successor must time the lease, starting when it sees the last renewal.
            None => {
                let last = self.first_attempt_after_last_renewal(stopped);
                let earliest = self.first_attempt_behind_holder(acquired);
                let first = (last - period).max(earliest);
                TimeRange::new(first, first + period.saturating_sub(GRAIN))
            }
        }
    }

    /// Returns the time from which the successor's requests reach the lock service no earlier than
    /// the holder's last renewal, which may have been sent just as the holder `stopped`.
    fn first_attempt_after_last_renewal(&self, stopped: Instant) -> Instant {
        let renewal_arrives = stopped + self.holder.one_way();
        renewal_arrives - self.successor.one_way()
    }

    /// Returns the time from which the successor's requests reach the lock service after that of
    /// the holder, which learned of its grant at `acquired`. An earlier one would get the lock.
    fn first_attempt_behind_holder(&self, acquired: Instant) -> Instant {
        let granted = acquired - self.holder.one_way();
        granted - self.successor.one_way() + GRAIN
    }

    /// Returns the longest time between two of the successor's requests.
    pub(super) fn retry_period(&self) -> Duration {
        self.slowest_retry() + self.successor.round_trip()
    }

    /// Returns the handover with the worst retry jitter, or `steady` if jitter cannot make it
    /// slower. In `steady`, the successor starts at `starts` and always waits its longest interval.
    ///
    /// A successor that times the lease itself can lose a full interval twice: before it sees the
    /// last renewal, and after the TTL. For the second loss, some intervals must be shorter, so
    /// that one attempt comes just before the TTL has passed. Almost no seed produces that jitter,
    /// so the attempts are written out as steps.
    fn with_worst_jitter(
        &self,
        steady: Handover,
        starts: Instant,
        search: &mut HandoverSearch,
    ) -> Result<Handover> {
        let (Some(stopped), Some(takeover_at)) = (steady.alone.stopped_at, steady.takeover_at())
        else {
            return Ok(steady);
        };
        let slowest = self.slowest_retry();
        let period = self.retry_period();

        // The intervals stay at their longest until an attempt can see the last renewal.
        let sees_renewal = self.first_attempt_after_last_renewal(stopped);
        let full_intervals = sees_renewal.since(starts).micros().div_ceil(period.micros());
        let all_intervals = takeover_at.since(starts).micros() / period.micros();
        // Jitter in this many intervals adds up to a whole period, so it can reach any phase.
        let enough = period.micros().div_ceil(self.jitter.micros()).min(MAX_ATTEMPTS);
        let short_intervals = all_intervals.saturating_sub(full_intervals).min(enough);
        if short_intervals == 0 {
            return Ok(steady);
        }

        // Search for the length of the short intervals. They all get the same length, so a change
        // of that length moves the later attempts `short_intervals` times as far.
        let max_extra = self.jitter.min(period.divided_by(short_intervals));
        let shortest = slowest.saturating_sub(max_extra);
        let prelude = |extra| {
            let mut steps = Vec::new();
            if full_intervals > 0 {
                steps.push(attempts(full_intervals, slowest));
            }
            steps.push(attempts(short_intervals, shortest + extra));
            steps
        };
        let extra = peak(max_extra, GRAIN.divided_by(short_intervals), &mut |extra| {
            Ok(search.run_with_prelude(starts, prelude(extra))?.score())
        })?;
        let jittered = search.run_with_prelude(starts, prelude(extra))?;
        Ok(if jittered.score() > steady.score() { jittered } else { steady })
    }

    /// Returns steps that replace most attempts during a long TTL with one sleep. A successor that
    /// times the lease itself learns nothing from those attempts.
    fn steps_that_skip_idle_attempts(&self) -> Vec<Action> {
        /// The number of attempts after which a successor has seen the last renewal.
        const FIRST_ATTEMPTS: u64 = 3;
        let attempts_per_ttl =
            self.awaited_ttl().unwrap_or_default().micros() / self.retry_period().micros();
        // Keep the first attempts, as many again to spare, and as many as a schedule can show.
        let kept = 2 * FIRST_ATTEMPTS + MAX_ATTEMPTS;
        let skipped = attempts_per_ttl.saturating_sub(kept);
        if skipped == 0 {
            return Vec::new();
        }
        let first = attempts(FIRST_ATTEMPTS, self.slowest_retry());
        vec![first, Action::Wait(self.retry_period().times(skipped))]
    }

    /// Looks for a single fault after which the successor never gets the lock.
    pub(super) fn stuck_lock(&self, runner: &mut Runner) -> Result<Figure> {
        let metric = AvailabilityMetric::StuckLock;
        let mut first_recovery = None;
        for (mishap, scenario) in self.single_faults() {
            let alone = runner.run_to_end(&scenario)?;
            // Only whether the successor gets the lock matters, so one start time is enough.
            let earliest = self.acquired_at + self.margin();
            let starts = self.successor_starts(&alone).from.max(earliest);
            let mut search =
                HandoverSearch { pair: self, scenario: &scenario, alone: &alone, runner };
            let handover = search.run(starts)?;
            if handover.time.is_none() && !handover.is_unnecessary() {
                let explanation = self.explain_stuck(mishap, &alone);
                return Ok(Figure::new(metric, FigureValue::Yes, explanation, handover.scenario));
            }
            first_recovery.get_or_insert(handover.scenario);
        }

        // The lock recovered from every fault. Show the first of them, a plain crash.
        let schedule = open_ended(first_recovery.unwrap_or_default());
        Ok(Figure::new(metric, FigureValue::No, None, schedule))
    }

    /// Returns an experiment for each fault that might orphan the lock.
    fn single_faults(&self) -> Vec<(Mishap, Scenario)> {
        let crashed = self.stopping(Duration::ZERO, self.margin(), Stop::Crash);
        let mut experiments =
            vec![(Mishap::Crash, crashed), (Mishap::DeadMachine, self.dying(self.margin()))];

        let has_transactions = self.base.service.features().has_transactions;
        if has_transactions {
            experiments.push((Mishap::OpenTransaction, self.dying_before_commit()));
        }

        // A client that times the lease itself reads the lock record before it writes it.
        let has_two_steps = self.has_client_side_expiry || has_transactions;
        let grant = if has_two_steps { "acquire#1.try2.reply" } else { "acquire#1.reply" };
        let asks_again = !self.holder.usage.gives_up && self.lease.retry.request_timeout.is_some();
        if !asks_again {
            experiments.push((Mishap::LostGrant, self.losing(grant)));
        }
        // The other faults only defeat a release.
        if self.holder.usage.releases {
            if asks_again {
                experiments.push((Mishap::RepeatedGrant, self.losing(grant)));
            }
            experiments.push((Mishap::LostRelease, self.losing("release#1")));
        }
        experiments
    }

    /// Returns an experiment in which the holder's machine dies just as it sends its commit.
    fn dying_before_commit(&self) -> Scenario {
        let at = Instant::ZERO + self.holder.round_trip() + GRAIN;
        let faults = vec![
            // The commit is the second request of the `acquire` step.
            Fault::Drop { message: format!("{HOLDER}.acquire#1.try2"), label: None },
            Fault::Partition { cut: Cut::All(HOLDER.into()), at, duration: None, label: None },
            crash(at + GRAIN),
        ];
        Scenario { faults, ..self.holding(Duration::ZERO, self.margin(), Finish::KeepLock) }
    }

    /// Returns an experiment in which the holder does its job, but one of its messages is lost.
    fn losing(&self, message: &str) -> Scenario {
        let acquire = if self.holder.usage.gives_up {
            Action::TryAcquire { on_failure: None }
        } else {
            // More frequent attempts would only make the run longer.
            const ATTEMPTS_PER_TTL: u64 = 5;
            let interval =
                self.margin().max(self.ttl.unwrap_or_default().divided_by(ATTEMPTS_PER_TTL));
            Action::Acquire { retry_every: Some(interval), give_up_after: None }
        };
        let mut scenario = self.holding(Duration::ZERO, self.margin(), Finish::Release);
        for step in &mut holder_mut(&mut scenario).steps {
            if matches!(step.action, Action::Acquire { .. }) {
                step.action = acquire.clone();
            }
        }
        // The holder may have to wait for its own orphaned lease before it can work.
        scenario.until = scenario.until.map(|until| until + self.horizon);
        scenario.faults.push(Fault::Drop { message: format!("{HOLDER}.{message}"), label: None });
        scenario
    }
}

/// Returns a step that makes `count` single attempts, and waits after each of them.
fn attempts(count: u64, wait: Duration) -> Action {
    repeat(count, vec![SINGLE_ATTEMPT, Action::Wait(wait)])
}

fn crash(at: Instant) -> Fault {
    Fault::Crash { process: HOLDER.into(), restart_after: None, at, label: None }
}
