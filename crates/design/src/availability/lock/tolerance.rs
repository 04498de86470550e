//! Experiments in which the holder tries to keep its lease through an outage or a pause.
//!
//! A tolerance is the longest fault that the holder survives *whenever* the fault starts. The
//! search has three parts:
//!
//! - [`Pair::phases`] lists the start times that can be the worst, such as just before a renewal.
//! - For each of them, a [`Threshold`] finds the shortest fatal duration by bisection.
//! - [`Pair::failure`] decides whether one such [`Trial`] costs the holder its lease.

use leaseline_engine::scenario::{Action, Cut, Fault, Pause, PauseStart, SERVICE, Scenario, Step};
use leaseline_engine::sim::protocol::CountedFrom;
use leaseline_engine::sim::time::{Duration, Instant, TimeRange};

use crate::availability::lock::pair::{
    Finish, HOLDER, MAX_ATTEMPTS, MAX_HANDOVER_MESSAGES, Pair, holder_mut, open_ended,
    successor_mut,
};
use crate::availability::reason::{Caveat, Disruption, Explanation, FigureReason};
use crate::availability::search::{GRAIN, Result, Runner, Threshold, around, peak};
use crate::availability::watch::{FIRST_RENEWAL, Loss, Lost, SECOND_RENEWAL, Watch};
use crate::availability::{AvailabilityMetric, Figure, FigureValue};

/// The parameters of one experiment.
#[derive(Clone, Copy, Debug)]
struct Trial {
    disruption: Disruption,
    /// The start of the disruption in [`Pair::baseline`], the run without faults or `offset`.
    at: Instant,
    duration: Duration,
    /// A delay of the holder and the disruption alike. It shifts both against the periodic checks
    /// for expired leases and deadlines.
    offset: Duration,
}

/// The outcome of an experiment in which the holder lost its lease.
#[derive(Clone, Copy, Debug)]
pub(super) struct Failure {
    /// The time of the loss.
    pub(super) at: Instant,
    pub(super) loss: Loss,
    /// Whether a renewal took effect unknown to the holder, and a later one was denied.
    pub(super) missed_own_renewal: bool,
    /// The time from the last extension of the lease to its loss.
    pub(super) unrenewed_for: Duration,
    /// The attempts of a successor that takes advantage of the loss.
    successor: Attempts,
}

/// The timing of a successor's requests for the lock.
#[derive(Clone, Copy, Debug)]
struct Attempts {
    first_at: Instant,
    interval: Duration,
}

impl Disruption {
    /// Returns the disruptions that a tolerance covers.
    const fn of(metric: AvailabilityMetric) -> &'static [Self] {
        match metric {
            AvailabilityMetric::PauseTolerance => &[Self::Pause],
            _ => &[Self::Partition, Self::Restart],
        }
    }
}

impl Trial {
    /// Returns the time at which the disruption ends.
    fn end(self) -> Instant {
        self.at + self.offset + self.duration
    }
}

impl Pair<'_> {
    /// Measures the pause tolerance or the outage tolerance.
    pub(super) fn tolerance(
        &self,
        metric: AvailabilityMetric,
        runner: &mut Runner,
    ) -> Result<Figure> {
        if let Some(figure) = self.overwork(metric) {
            return Ok(figure);
        }
        let mut figure = self.renewal_tolerance(metric, runner)?;

        // The experiments ignore the work limit, which is the longest time that a library lets its
        // holder work without polling. A fault may use up the rest of that limit first.
        let Some(slack) = self.holder.usage.work_slack else { return Ok(figure) };
        let slack_ends_first = match figure.value {
            FigureValue::Time(time) => slack <= time,
            value => value == FigureValue::Unlimited,
        };
        if slack_ends_first {
            if metric == AvailabilityMetric::PauseTolerance {
                return Ok(self.overlong_pause(slack));
            }
            figure.explanation.caveats.push(Caveat::BlockedWrite(slack));
        }
        Ok(figure)
    }

    /// Returns whether the tolerance is at least `length`, by trying only faults of that length.
    pub(super) fn survives(
        &self,
        metric: AvailabilityMetric,
        length: Duration,
        runner: &mut Runner,
    ) -> Result<bool> {
        let slack = self.holder.usage.work_slack;
        let pause_exceeds_slack = metric == AvailabilityMetric::PauseTolerance
            && slack.is_some_and(|slack| slack.saturating_sub(GRAIN) < length);
        if self.exceeded_work_limit().is_some() || pause_exceeds_slack {
            return Ok(false);
        }

        let fails_without_fault = self.failure(self.calm(), runner)?.is_some()
            || self.step_down_after_waiting(runner)?.is_some();
        if fails_without_fault {
            return Ok(false);
        }
        if length == Duration::ZERO {
            return Ok(true);
        }

        let duration = Threshold::shortest_beyond(length.min(self.horizon));
        for phase in self.phases(self.endless(metric), runner)? {
            for &disruption in Disruption::of(metric) {
                if self.failure(Trial { disruption, duration, ..phase }, runner)?.is_some() {
                    return Ok(false);
                }
            }
        }
        Ok(true)
    }

    /// Returns the holder's work limit if its program exceeds that limit even without a fault.
    fn exceeded_work_limit(&self) -> Option<Duration> {
        // A `Contender` drops a limit that its program stays within, and keeps only `work_slack`.
        self.lease.renewal.work_limit
    }

    /// Returns the trial without a disruption.
    fn calm(&self) -> Trial {
        Trial {
            disruption: Disruption::None,
            at: self.acquired_at + GRAIN,
            duration: Duration::ZERO,
            offset: Duration::ZERO,
        }
    }

    /// Returns a trial whose pause or partition outlasts every timeout.
    fn endless(&self, metric: AvailabilityMetric) -> Trial {
        let is_pause = metric == AvailabilityMetric::PauseTolerance;
        let disruption = if is_pause { Disruption::Pause } else { Disruption::Partition };
        Trial { disruption, duration: self.horizon, ..self.calm() }
    }

    /// Returns the pause tolerance of a holder whose work leaves only `slack` of its work limit.
    fn overlong_pause(&self, slack: Duration) -> Figure {
        let metric = AvailabilityMetric::PauseTolerance;
        let work = self.margin();
        let time = slack.saturating_sub(GRAIN);

        // The schedule shows a short job with the same slack, and a pause that exceeds the slack.
        let mut schedule = self.holding(Duration::ZERO, work, Finish::Release);
        let holder = holder_mut(&mut schedule);
        holder.lease.work_limit = Some(Some(slack + work));
        let start = PauseStart::At(self.acquired_at + GRAIN);
        let duration = slack + work.divided_by(2);
        holder.pauses.push(Pause { start, duration, ..Pause::default() });

        let job = self.holder.usage.unpolled_for;
        let reason = FigureReason::WorkLimit { limit: job + slack, job: Some(job) };
        let explanation = Explanation { disruption: Disruption::Pause, ..reason.into() };
        Figure::new(metric, FigureValue::Time(time), explanation, open_ended(schedule))
    }

    /// Finds the longest disruption that the holder's lease survives.
    fn renewal_tolerance(&self, metric: AvailabilityMetric, runner: &mut Runner) -> Result<Figure> {
        if let Some(figure) = self.loss_without_fault(metric, runner)? {
            return Ok(figure);
        }

        let endless = self.endless(metric);
        let phases = self.phases(endless, runner)?;
        let mut threshold = Threshold::new(self.horizon);
        let mut worst =
            self.lower_threshold(&mut threshold, endless.disruption, &phases, runner)?;

        // An outage is a partition, which has just been tried, or a restart of the lock service.
        let mut partition_tolerance = None;
        if metric == AvailabilityMetric::OutageTolerance {
            partition_tolerance = worst.is_some().then_some(threshold.tolerance());
            let restart =
                self.lower_threshold(&mut threshold, Disruption::Restart, &phases, runner)?;
            worst = restart.or(worst);
        }

        // If no trial was fatal, show the holder surviving the longest one.
        let worst = worst.unwrap_or(endless);
        let failure = self.failure(worst, runner)?;
        let schedule = self.schedule(worst, failure);
        let Some(failure) = failure else {
            let explanation = self.explain_unlimited(metric);
            return Ok(Figure::new(metric, FigureValue::Unlimited, explanation, schedule));
        };

        let time = threshold.tolerance();
        let is_visibly_longer = |other: &Duration| metric.round(*other) > metric.round(time);
        let partition = partition_tolerance.filter(is_visibly_longer);
        let mut explanation =
            self.explain_tolerance(worst.disruption, failure, time, &schedule, runner);
        explanation
            .caveats
            .extend(partition.filter(|_| time == Duration::ZERO).map(Caveat::WithoutRestart));
        Ok(Figure::new(metric, FigureValue::Time(time), explanation, schedule))
    }

    /// Lowers `threshold` to the shortest fatal `disruption` in any of `phases`, and returns that
    /// trial. Returns `None` if the holder survives everything below the threshold.
    fn lower_threshold(
        &self,
        threshold: &mut Threshold,
        disruption: Disruption,
        phases: &[Trial],
        runner: &mut Runner,
    ) -> Result<Option<Trial>> {
        let mut worst = None;
        for &phase in phases {
            let trial = |duration| Trial { disruption, duration, ..phase };
            let mut is_fatal = |duration| Ok(self.failure(trial(duration), runner)?.is_some());
            if threshold.lower(&mut is_fatal)? {
                worst = Some(trial(threshold.fatal()));
            }
        }
        Ok(worst)
    }

    /// Returns the figure of a holder that loses its lease without any disruption.
    fn loss_without_fault(
        &self,
        metric: AvailabilityMetric,
        runner: &mut Runner,
    ) -> Result<Option<Figure>> {
        let never = |explanation: Explanation, schedule| {
            Figure::new(metric, FigureValue::Never, explanation, schedule)
        };
        if let Some(failure) = self.failure(self.calm(), runner)? {
            let schedule = self.schedule(self.calm(), Some(failure));
            return Ok(Some(never(self.explain_calm_loss(failure), schedule)));
        }
        let schedule = self.step_down_after_waiting(runner)?;
        Ok(schedule.map(|schedule| never(FigureReason::OwnDeadline.into(), schedule)))
    }

    /// Returns the figure of a holder whose program exceeds its work limit.
    fn overwork(&self, metric: AvailabilityMetric) -> Option<Figure> {
        let limit = self.exceeded_work_limit()?;
        let schedule = self.holding(Duration::ZERO, limit + self.margin(), Finish::KeepLock);
        let explanation = FigureReason::WorkLimit { limit, job: None };
        Some(Figure::new(metric, FigureValue::Never, explanation, open_ended(schedule)))
    }

    /// Returns an experiment, if any, in which waiting for the lock uses up the holder's deadline.
    fn step_down_after_waiting(&self, runner: &mut Runner) -> Result<Option<Scenario>> {
        let counts_wait = self.lease.deadline.counted_from == CountedFrom::FirstRequest
            && !self.holder.usage.makes_single_attempts;
        let Some(ttl) = self.ttl.filter(|_| counts_wait) else { return Ok(None) };

        // The successor goes first, and keeps the lock for a full TTL.
        let waiting = self.working(self.acquired_at.since(Instant::ZERO), self.horizon);
        let mut scenario = self.with_successor(&waiting, Instant::ZERO, Vec::new(), ttl);
        for step in &mut successor_mut(&mut scenario).steps {
            if let Action::Work(length) = &mut step.action {
                *length = ttl;
            }
        }

        let watch = runner.run(&scenario, &|watch| watch.loss.is_some())?;
        let steps_down = matches!(watch.loss, Some(Lost { how: Loss::StepDown(_), .. }));
        Ok(steps_down.then_some(scenario))
    }

    /// Returns the candidates for the worst start of a disruption. Between two messages, a later
    /// start is always worse, so the candidates are next to the messages of the first renewals.
    fn phases(&self, endless: Trial, runner: &mut Runner) -> Result<Vec<Trial>> {
        let mut rounds: Vec<Vec<Instant>> = Vec::new();
        if self.lease.renew_every.is_some() {
            // In a tie, the earlier candidate wins, so the schedule shows a typical renewal.
            for round in [SECOND_RENEWAL, FIRST_RENEWAL] {
                rounds.push(around(self.baseline.round_times(round)).collect());
            }
            rounds.retain(|starts| !starts.is_empty());
        }
        // Without renewals, the disruption starts just in time to block an acknowledgment, or else
        // right after the grant.
        if self.delays_acknowledgment(endless.disruption) {
            let work = self.holder.usage.busy_for.saturating_sub(GRAIN.times(2));
            rounds.push(vec![endless.at + work]);
        } else if rounds.is_empty() {
            rounds.push(vec![endless.at]);
        }

        let mut phases = Vec::new();
        for starts in rounds {
            for offset in self.worst_offsets(Trial { at: starts[0], ..endless }, runner)? {
                phases.extend(starts.iter().map(|&at| Trial { at, offset, ..endless }));
            }
        }
        Ok(phases)
    }

    /// Returns the offsets at which an endless disruption is noticed soonest: one for the service's
    /// expiry scan, and possibly another for the holder's deadline check.
    fn worst_offsets(&self, endless: Trial, runner: &mut Runner) -> Result<Vec<Duration>> {
        // `peak` looks for the highest score, so an earlier time must score higher.
        let score = |noticed_at: Option<Instant>, offset| {
            noticed_at.map_or(0, |at| Instant::MAX.since(at - offset).micros())
        };
        let for_scan = peak(self.scan_interval, GRAIN, &mut |offset| {
            let (_, watch) = self.run_alone(Trial { offset, ..endless }, runner)?;
            Ok(score(watch.loss.map(|loss| loss.at), offset))
        })?;
        let for_deadline = peak(self.lease.deadline.poll_interval, GRAIN, &mut |offset| {
            let trial = Trial { disruption: Disruption::Partition, offset, ..endless };
            let scenario = self.disrupted(trial, trial.end().since(Instant::ZERO));
            let watch = runner.run(&scenario, &|watch| watch.loss_detected_at.is_some())?;
            Ok(score(watch.loss_detected_at, offset))
        })?;

        let mut offsets = vec![for_scan];
        if for_deadline != for_scan && for_deadline > Duration::ZERO {
            offsets.push(for_deadline);
        }
        Ok(offsets)
    }

    /// Returns whether `disruption` holds up the release of a job that nobody renews. Such a job is
    /// delivered again unless its lease lasts until that release gets through.
    pub(super) fn delays_acknowledgment(&self, disruption: Disruption) -> bool {
        matches!(disruption, Disruption::Partition | Disruption::Restart)
            && self.base.service.features().release_completes_job
            && self.lease.renew_every.is_none()
    }

    /// Returns the experiment for `trial`, in which a holder that renews works for `length`.
    fn disrupted(&self, trial: Trial, length: Duration) -> Scenario {
        let mut scenario = self.working(trial.offset, length);
        if self.delays_acknowledgment(trial.disruption) {
            let steps = &mut holder_mut(&mut scenario).steps;
            let wait = Step { label: None, action: Action::WaitUntil(trial.end()) };
            steps.insert(steps.len() - 1, wait);
        }

        let at = trial.at + trial.offset;
        let duration = Some(trial.duration);
        match trial.disruption {
            Disruption::None => {}
            Disruption::Pause => {
                let pause = Pause {
                    start: PauseStart::At(at),
                    duration: trial.duration,
                    ..Pause::default()
                };
                holder_mut(&mut scenario).pauses.push(pause);
            }
            Disruption::Partition => {
                let cut = Cut::Between([HOLDER.into(), SERVICE.into()]);
                scenario.faults.push(Fault::Partition { cut, at, duration, label: None });
            }
            Disruption::Restart => {
                let fault = "restart".to_owned();
                let node = self.holder.client.connects_to.clone();
                scenario.faults.push(Fault::Service {
                    fault,
                    node,
                    at,
                    duration,
                    by: None,
                    label: None,
                });
            }
        }
        scenario
    }

    /// Runs `trial` without a successor, and returns the experiment with its events.
    fn run_alone(&self, trial: Trial, runner: &mut Runner) -> Result<(Scenario, Watch)> {
        let scenario = self.disrupted(trial, trial.end().since(Instant::ZERO) + self.horizon);
        let watch = runner.run(&scenario, &|watch| watch.is_settled(trial.end()))?;
        Ok((scenario, watch))
    }

    /// Returns how the holder loses its lease in `trial`, or `None` if it keeps the lease.
    ///
    /// The trial first runs without a successor. Some leases end only when a rival asks for the
    /// lock, so it then runs with the best-timed successor.
    fn failure(&self, trial: Trial, runner: &mut Runner) -> Result<Option<Failure>> {
        let (scenario, alone) = self.run_alone(trial, runner)?;
        let silence =
            alone.longest_silence().unwrap_or(TimeRange::new(Instant::ZERO, Instant::ZERO));
        let failure_in = |watch: &Watch, successor| {
            let Lost { at, how } = watch.loss?;
            Some(Failure {
                at,
                loss: how,
                missed_own_renewal: watch.was_denied_after(trial.end())
                    && watch.has_unconfirmed_renewal(),
                unrenewed_for: watch.unrenewed_for(at),
                successor,
            })
        };

        // If the lease is lost anyway, the successor is only needed for the schedule on display.
        if let Some(loss) = alone.loss {
            let mut successor = Attempts { first_at: loss.at, interval: self.slowest_retry() };
            if self.has_client_side_expiry {
                // A successor that times the lease itself must watch it for a full TTL.
                let ttl = self.ttl.unwrap_or_default();
                successor.first_at = successor.first_at.min(silence.from);
                successor.interval = successor.interval.max(ttl.divided_by(MAX_ATTEMPTS));
            }
            return Ok(failure_in(&alone, successor));
        }

        // Skip the second run if the lease cannot have seemed expired. No clock is fast enough to
        // mistake half a TTL for a full TTL.
        if self.ttl.is_none_or(|ttl| silence.duration() + self.skew < ttl.divided_by(2)) {
            return Ok(None);
        }

        let successor = self.best_timed_successor(silence);
        let mut contested =
            self.with_successor(&scenario, successor.first_at, Vec::new(), successor.interval);
        // Once the holder has renewed, further attempts are denied.
        let messages = self.holder.one_way().times(MAX_HANDOVER_MESSAGES);
        contested.until = contested.until.min(Some(silence.to + self.retry_period() + messages));
        let watch = runner.run(&contested, &|watch| watch.is_settled(trial.end()))?;
        Ok(failure_in(&watch, successor))
    }

    /// Times the successor so that one attempt comes as late as possible within `silence`, in
    /// which the holder does not renew.
    fn best_timed_successor(&self, silence: TimeRange) -> Attempts {
        if self.has_client_side_expiry {
            return self.attempts_spanning(silence);
        }

        // The lock service times the lease, so one request that arrives at the end is enough.
        // With transactions, the successor's commit must also arrive before the holder's release,
        // which takes another round trip. A renewal would wait for the commit.
        let commits_first =
            self.base.service.features().has_transactions && self.lease.renew_every.is_none();
        let one_way = self.successor.one_way();
        let lead = if commits_first { self.successor.round_trip() + one_way } else { one_way };
        Attempts { first_at: silence.to - lead - GRAIN, interval: self.slowest_retry() }
    }

    /// Times a successor that decides by itself when the lease has expired. Its first attempt sees
    /// the holder's last renewal, and a later one comes as close to the end of `silence` as it can.
    fn attempts_spanning(&self, silence: TimeRange) -> Attempts {
        let round_trip = self.successor.round_trip();
        let first_at = silence.from + GRAIN - self.successor.one_way();
        // The time from the first attempt to the last, which needs a round trip to take over.
        let span = silence.duration().saturating_sub(round_trip + GRAIN.times(2));

        // Jitter may allow an interval that divides the span evenly. If attempts are 2 to 3 s
        // apart, then 10 s take at least 4 periods, and periods of 2.5 s end exactly on time.
        let fewest_periods = span.micros().div_ceil(self.retry_period().micros()).max(1);
        let even_interval = span.divided_by(fewest_periods).saturating_sub(round_trip);
        let is_possible = even_interval >= self.successor.usage.retry_every;
        let interval = if is_possible { even_interval } else { self.slowest_retry() };
        if fewest_periods <= MAX_ATTEMPTS {
            return Attempts { first_at, interval };
        }

        // Of many attempts, only the first and the last matter. If 500 periods fit into the span,
        // one long wait replaces the 499 attempts in between.
        let period = interval + round_trip;
        let skipped = span.micros() / period.micros() - 1;
        Attempts { first_at, interval: interval + period.times(skipped) }
    }

    /// Returns the experiment for display, in which the holder's work ends soon after the outcome.
    fn schedule(&self, trial: Trial, failure: Option<Failure>) -> Scenario {
        let end = failure.map_or(trial.end(), |failure| failure.at.max(trial.end()));
        // Work makes no progress during a pause, so the pause does not count toward its length.
        let paused =
            if trial.disruption == Disruption::Pause { trial.duration } else { Duration::ZERO };
        let length = end.since(self.acquired_at + trial.offset + paused) + self.margin();
        let mut scenario = self.disrupted(trial, length);
        scenario.until = Some(end + self.margin());
        if let Some(failure) = failure {
            let Attempts { first_at, interval } = failure.successor;
            scenario = self.with_successor(&scenario, first_at, Vec::new(), interval);
        }
        open_ended(scenario)
    }
}
