//! Experiments in which the holder tries to keep its lease through an outage or a pause.

use crate::analysis::availability::lock::pair::{HOLDER, MAX_ATTEMPTS, Pair, open_ended};
use crate::analysis::availability::search::{GRAIN, Result, Runner, Threshold, around, peak};
use crate::analysis::availability::watch::{Loss, Watch};
use crate::analysis::availability::{AvailabilityMetric, Figure, FigureValue};
use crate::scenario::{Action, Cut, Fault, Pause, PauseStart, SERVICE, Scenario};
use crate::sim::protocol::CountedFrom;
use crate::sim::time::{Duration, Instant};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Disruption {
    None,
    /// The holder's process pauses while its clocks keep running.
    Pause,
    /// The holder cannot reach the lock service.
    Partition,
    /// The lock service is down, and comes back with its stored state.
    Restart,
}

/// The parameters of one experiment.
#[derive(Clone, Copy, Debug)]
struct Trial {
    disruption: Disruption,
    /// The start of the disruption on the baseline's timeline.
    at: Instant,
    duration: Duration,
    /// A shift of the whole experiment against periodic expiry and deadline checks.
    offset: Duration,
}

/// The outcome of an experiment in which the holder lost its lease.
#[derive(Clone, Copy, Debug)]
pub(super) struct Failure {
    at: Instant,
    pub(super) loss: Loss,
    /// Whether a renewal was denied after the disruption had ended.
    pub(super) was_denied: bool,
    /// The start time and retry interval of a successor that takes advantage of the loss.
    successor: (Instant, Duration),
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
        let is_tighter = |slack: &Duration| match figure.value {
            FigureValue::Time(time) => *slack <= time,
            value => value == FigureValue::Unlimited,
        };
        match self.holder.usage.work_slack.filter(is_tighter) {
            Some(slack) if metric == AvailabilityMetric::PauseTolerance => {
                figure = self.overlong_pause(slack)
            }
            Some(slack) => figure.sentence = self.explain_blocked_write(&figure.sentence, slack),
            None => {}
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
        let slack =
            self.holder.usage.work_slack.filter(|_| metric == AvailabilityMetric::PauseTolerance);
        if self.lease.renewal.work_limit.is_some()
            || slack.is_some_and(|slack| slack.saturating_sub(GRAIN) < length)
            || self.failure(self.calm(), runner)?.is_some()
            || self.step_down_after_waiting(runner)?.is_some()
        {
            return Ok(false);
        }
        if length == Duration::ZERO {
            return Ok(true);
        }
        let disruptions = Disruption::of(metric);
        let duration = Threshold::shortest_beyond(length.min(self.horizon));
        let endless = Trial { disruption: disruptions[0], duration: self.horizon, ..self.calm() };
        for phase in self.phases(endless, runner)? {
            for &disruption in disruptions {
                if self.failure(Trial { disruption, duration, ..phase }, runner)?.is_some() {
                    return Ok(false);
                }
            }
        }
        Ok(true)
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

    /// Returns the pause tolerance of a holder whose work leaves only `slack` of its work limit.
    fn overlong_pause(&self, slack: Duration) -> Figure {
        let metric = AvailabilityMetric::PauseTolerance;
        let work = self.margin();
        let time = slack.saturating_sub(GRAIN);
        let mut schedule = self.holding(Duration::ZERO, work, true);
        let holder = &mut schedule.clients[0];
        holder.lease.work_limit = Some(Some(slack + work));
        let start = PauseStart::At(self.acquired_at + GRAIN);
        holder.pauses.push(Pause {
            start,
            duration: slack + work.divided_by(2),
            ..Pause::default()
        });
        Figure::new(
            metric,
            FigureValue::Time(time),
            self.explain_work_slack(slack, time),
            open_ended(schedule),
        )
    }

    /// Finds the longest disruption that the holder's lease survives.
    fn renewal_tolerance(&self, metric: AvailabilityMetric, runner: &mut Runner) -> Result<Figure> {
        let disruptions = Disruption::of(metric);
        let calm = self.calm();
        if let Some(failure) = self.failure(calm, runner)? {
            let schedule = self.schedule(calm, Some(failure));
            return Ok(Figure::new(
                metric,
                FigureValue::Never,
                self.explain_calm_loss(failure.loss),
                schedule,
            ));
        }
        if let Some(schedule) = self.step_down_after_waiting(runner)? {
            return Ok(Figure::new(
                metric,
                FigureValue::Never,
                self.explain_used_up_deadline(),
                schedule,
            ));
        }
        let endless = Trial { disruption: disruptions[0], duration: self.horizon, ..calm };
        let phases = self.phases(endless, runner)?;
        let mut threshold = Threshold::new(self.horizon);
        let mut worst = endless;
        let mut without_restart = None;
        for &disruption in disruptions {
            without_restart =
                (worst.duration == threshold.fatal()).then_some(threshold.tolerance());
            for &phase in &phases {
                let trial = |duration| Trial { disruption, duration, ..phase };
                if threshold
                    .lower(&mut |duration| Ok(self.failure(trial(duration), runner)?.is_some()))?
                {
                    worst = trial(threshold.fatal());
                }
            }
        }
        let failure = self.failure(worst, runner)?;
        let schedule = self.schedule(worst, failure);
        let Some(failure) = failure else {
            return Ok(Figure::new(
                metric,
                FigureValue::Unlimited,
                self.explain_unlimited(metric),
                schedule,
            ));
        };
        let time = threshold.tolerance();
        let partition = without_restart.filter(|other| metric.round(*other) > metric.round(time));
        let wording = self.explain_tolerance(worst.disruption, failure, time, partition);
        Ok(Figure::new(metric, FigureValue::Time(time), wording, schedule))
    }

    /// Returns the figure of a holder whose program exceeds its work limit.
    fn overwork(&self, metric: AvailabilityMetric) -> Option<Figure> {
        let limit = self.lease.renewal.work_limit?;
        let schedule = self.holding(Duration::ZERO, limit + self.margin(), false);
        Some(Figure::new(
            metric,
            FigureValue::Never,
            self.explain_overwork(limit),
            open_ended(schedule),
        ))
    }

    /// Returns an experiment, if any, in which waiting for the lock uses up the holder's deadline.
    fn step_down_after_waiting(&self, runner: &mut Runner) -> Result<Option<Scenario>> {
        let counts_wait = self.lease.deadline.counted_from == CountedFrom::FirstRequest;
        let Some(ttl) = self.ttl.filter(|_| counts_wait && !self.holder.usage.polls) else {
            return Ok(None);
        };
        // The rival goes first, and keeps the lock for a full TTL.
        let waiting = self.working(self.acquired_at.since(Instant::ZERO), self.horizon);
        let mut scenario = self.with_successor(&waiting, Instant::ZERO, Vec::new(), ttl);
        scenario.clients[1].steps[1].action = Action::Work(ttl);
        let watch = runner.run(&scenario, &|watch| watch.loss.is_some())?;
        Ok(matches!(watch.loss, Some((_, Loss::StepDown(_)))).then_some(scenario))
    }

    /// Returns the candidates for the worst start of a disruption. Between two messages, a later
    /// start is always worse, so the candidates are next to the messages of the first renewals.
    fn phases(&self, endless: Trial, runner: &mut Runner) -> Result<Vec<Trial>> {
        let mut rounds: Vec<Vec<Instant>> = Vec::new();
        if self.lease.renew_every.is_some() {
            rounds.extend([1, 0].map(|round| around(self.baseline.round_times(round)).collect()));
            rounds.retain(|starts| !starts.is_empty());
        }
        if rounds.is_empty() {
            rounds.push(vec![endless.at]);
        }
        let mut phases = Vec::new();
        for starts in rounds {
            // The worst offset is the offset at which an endless disruption is noticed soonest.
            // The service's expiry scan and the holder's deadline check each have a worst offset.
            let soonness = |at: Option<Instant>, offset| {
                at.map_or(0, |at| Instant::MAX.since(at - offset).micros())
            };
            let first = Trial { at: starts[0], ..endless };
            let for_scan = peak(self.scan_interval, GRAIN, &mut |offset| {
                let (_, watch) = self.run_alone(Trial { offset, ..first }, runner)?;
                Ok(soonness(watch.loss.map(|(at, _)| at), offset))
            })?;
            let for_deadline = peak(self.lease.deadline.poll_interval, GRAIN, &mut |offset| {
                let trial = Trial { disruption: Disruption::Partition, offset, ..first };
                let scenario = self.disrupted(trial, trial.end().since(Instant::ZERO));
                let watch = runner.run(&scenario, &|watch| watch.loss_detected_at.is_some())?;
                Ok(soonness(watch.loss_detected_at, offset))
            })?;
            let has_second = for_deadline != for_scan && for_deadline > Duration::ZERO;
            for offset in [for_scan].into_iter().chain(has_second.then_some(for_deadline)) {
                phases.extend(starts.iter().map(|&at| Trial { at, offset, ..endless }));
            }
        }
        Ok(phases)
    }

    /// Returns the experiment for `trial`, in which a holder that renews works for `length`.
    fn disrupted(&self, trial: Trial, length: Duration) -> Scenario {
        let mut scenario = self.working(trial.offset, length);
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
                scenario.clients[0].pauses.push(pause);
            }
            Disruption::Partition => {
                let cut = Cut::Between([HOLDER.into(), SERVICE.into()]);
                scenario.faults.push(Fault::Partition { cut, at, duration });
            }
            Disruption::Restart => {
                let fault = "restart".to_owned();
                let node = self.holder.client.connects_to.clone();
                scenario.faults.push(Fault::Service { fault, node, at, duration, by: None });
            }
        }
        scenario
    }

    fn run_alone(&self, trial: Trial, runner: &mut Runner) -> Result<(Scenario, Watch)> {
        let scenario = self.disrupted(trial, trial.end().since(Instant::ZERO) + self.horizon);
        let watch = runner.run(&scenario, &|watch| watch.is_settled(trial.end()))?;
        Ok((scenario, watch))
    }

    /// Runs `trial`, first without a successor and then with the best-timed successor.
    fn failure(&self, trial: Trial, runner: &mut Runner) -> Result<Option<Failure>> {
        let (scenario, alone) = self.run_alone(trial, runner)?;
        let (since, silence) = alone.longest_silence().unwrap_or_default();

        if let Some((at, loss)) = alone.loss {
            let was_denied = alone.was_denied_after(trial.end());
            let starts = if self.has_client_side_expiry { since.min(at) } else { at };
            // A successor that times the lease itself must watch it for a full TTL.
            let watched = self.ttl.filter(|_| self.has_client_side_expiry).unwrap_or_default();
            let interval = self.slowest_retry().max(watched.divided_by(MAX_ATTEMPTS));
            return Ok(Some(Failure { at, loss, was_denied, successor: (starts, interval) }));
        }
        // No clock is fast enough to mistake half a TTL for a full TTL.
        if self.ttl.is_none_or(|ttl| silence + self.skew < ttl.divided_by(2)) {
            return Ok(None);
        }
        let successor @ (starts, interval) = self.best_timed_successor(since, silence);
        let mut contested = self.with_successor(&scenario, starts, Vec::new(), interval);
        // Once the holder has renewed, further attempts are denied.
        let last = since + silence + self.retry_period() + self.holder.one_way().times(8);
        contested.until = contested.until.min(Some(last));
        let watch = runner.run(&contested, &|watch| watch.is_settled(trial.end()))?;
        let was_denied = watch.was_denied_after(trial.end());
        Ok(watch.loss.map(|(at, loss)| Failure { at, loss, was_denied, successor }))
    }

    /// Returns the start time and retry interval with which the successor makes an attempt as late
    /// as possible within a period in which the holder does not renew.
    fn best_timed_successor(&self, since: Instant, silence: Duration) -> (Instant, Duration) {
        let one_way = self.successor.one_way();
        let slowest = self.slowest_retry();
        if !self.has_client_side_expiry {
            // The successor's commit must arrive before the holder's release. A renewal would wait
            // for the commit.
            let commits_first =
                self.base.service.features().has_transactions && self.lease.renew_every.is_none();
            let lead = one_way.times(if commits_first { 3 } else { 1 });
            return (since + silence - lead - GRAIN, slowest);
        }
        // The successor must see the last renewal first, and needs a round trip to take over.
        let round_trip = one_way.times(2);
        let span = silence.saturating_sub(round_trip + GRAIN.times(2));
        let attempts = span.micros().div_ceil((slowest + round_trip).micros()).max(1);
        let interval = span.divided_by(attempts).saturating_sub(round_trip);
        let is_possible = interval >= self.successor.usage.retry_every;
        let interval = if is_possible { interval } else { slowest };
        // Of many attempts, only the first and the last matter.
        let period = interval + round_trip;
        let skipped = if attempts > MAX_ATTEMPTS { span.micros() / period.micros() - 1 } else { 0 };
        (since + GRAIN - one_way, interval + period.times(skipped))
    }

    /// Returns the experiment for display, in which the holder's work ends soon after the outcome.
    fn schedule(&self, trial: Trial, failure: Option<Failure>) -> Scenario {
        let end = failure.map_or(trial.end(), |failure| failure.at.max(trial.end()));
        let paused =
            if trial.disruption == Disruption::Pause { trial.duration } else { Duration::ZERO };
        let length = end.since(self.acquired_at + trial.offset + paused) + self.margin();
        let mut scenario = self.disrupted(trial, length);
        scenario.until = Some(end + self.margin());
        if let Some(Failure { successor: (starts, interval), .. }) = failure {
            scenario = self.with_successor(&scenario, starts, Vec::new(), interval);
        }
        open_ended(scenario)
    }
}
