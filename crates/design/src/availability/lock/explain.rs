//! Finds the [`FigureReason`] for each figure in its experiment. Where nothing proves one, there is none.

use leaseline_engine::scenario::{Scenario, Service};
use leaseline_engine::sim::protocol::{GrantEnd, LossSignal, Ttl};
use leaseline_engine::sim::setting::SettingValue;
use leaseline_engine::sim::time::Duration;

use super::pair::{MAX_HANDOVER_MESSAGES, Pair, holder_mut};
use super::tolerance::Failure;
use crate::availability::reason::{
    Caveat, Disruption, Explanation, FigureReason, Lag, Lifetime, Mishap, RenewalGap, Timeout,
};
use crate::availability::search::Runner;
use crate::availability::watch::{Loss, Watch};
use crate::availability::wording::Names;
use crate::availability::{AvailabilityMetric, FigureValue};

/// The precision of a measured time.
const MEASUREMENT_ERROR: Duration = Duration::from_millis(2);

impl Lifetime {
    /// Returns the lifetime of a lease with the `requested` TTL, or `None` if it has no end.
    pub(super) fn of(service: &Service, requested: Ttl) -> Option<Self> {
        if let Some(timeout) = service.resolved().idle_timeout() {
            return Some(Self::IdleTimeout(timeout));
        }
        let features = service.features();
        let granted = service.granted_ttl(requested).duration().filter(|_| features.has_ttl)?;
        Some(if features.doubles_ttl {
            Self::DoubledTtl(granted)
        } else if requested == Ttl::After(granted) {
            Self::Ttl(granted)
        } else {
            Self::GrantedTtl(granted)
        })
    }
}

impl Pair<'_> {
    fn lifetime(&self) -> Option<Lifetime> {
        Lifetime::of(&self.base.service, self.lease.ttl)
    }

    pub(super) fn awaited_lifetime(&self) -> Option<Lifetime> {
        Lifetime::of(&self.base.service, self.requested_ttl())
    }

    fn gap(&self) -> RenewalGap {
        let work = self.holder.usage.busy_for;
        match self.lease.renew_every {
            None => RenewalGap::Job(work),
            Some(interval) if work > interval => RenewalGap::Step(work),
            Some(interval) => RenewalGap::Interval(interval),
        }
    }

    /// Returns an upper bound on the time that the messages of one handover take.
    fn message_time(&self) -> Duration {
        let one_way = self.holder.one_way().max(self.successor.one_way());
        one_way.times(MAX_HANDOVER_MESSAGES) + MEASUREMENT_ERROR
    }

    /// Returns whether a successor that takes `time` to get a free lock has only waited for
    /// messages.
    fn is_prompt(&self, time: Duration) -> bool {
        time <= self.message_time().min(self.slowest_retry().divided_by(2))
    }

    /// Returns whether every clock that times the lease shows true time.
    fn has_true_clocks(&self) -> bool {
        let service = &self.base.service;
        let clocks = [&self.holder.client.clock, &self.successor.client.clock, &service.clock];
        let mut clocks = clocks.into_iter().chain(service.nodes.iter().map(|node| &node.clock));
        self.skew == Duration::ZERO && clocks.all(|clock| clock.rate_ppm.unwrap_or(0) == 0)
    }

    /// Explains a failover time. `alone` is the worst experiment without its successor.
    pub(super) fn explain_failover(
        &self,
        metric: AvailabilityMetric,
        value: FigureValue,
        alone: &Watch,
    ) -> Explanation {
        let Some(time) = value.duration() else { return self.why_nobody_takes_over().into() };
        if self.base.service.features().always_grants {
            return FigureReason::Preemption.into();
        }
        let reason =
            if self.releases(metric) {
                let min_hold = self.base.service.resolved().min_hold();
                let is_released = alone.freed.is_some_and(|freed| freed.by == GrantEnd::Release);
                match min_hold {
                    Some(length) => (length <= time + self.message_time())
                        .then_some(FigureReason::MinHold(length)),
                    None => is_released
                        .then(|| FigureReason::Release { is_prompt: self.is_prompt(time) }),
                }
            } else if metric == AvailabilityMetric::CleanFailover {
                self.ttl.map(|_| FigureReason::NoRelease)
            } else {
                self.split_wait(time, alone)
            };

        let usage = &self.successor.usage;
        let caveat = if usage.makes_single_attempts || usage.patience == Some(Duration::ZERO) {
            Some(Caveat::AttemptEvery(self.slowest_retry()))
        } else {
            usage.patience.map(|patience| {
                if patience < time {
                    Caveat::WaiterGivesUp(patience)
                } else {
                    Caveat::PersistentWaiter
                }
            })
        };
        Explanation { caveats: Vec::from_iter(caveat), ..reason.into() }
    }

    /// Splits a failover time into its parts, if they add up as they are displayed.
    fn split_wait(&self, time: Duration, alone: &Watch) -> Option<FigureReason> {
        let round = |time| AvailabilityMetric::Failover.round(time);
        let lifetime = self.awaited_lifetime().filter(|_| self.has_true_clocks())?;
        // The only setting that a lock service caps is its lock delay.
        let lock_delay =
            self.base.service.features().capped_setting.map_or(Duration::ZERO, |it| it.effective);
        let fixed = lifetime.length() + lock_delay;
        let rest = round(time).saturating_sub(fixed);
        let adds_up = fixed <= round(time)
            && [lifetime.length(), lock_delay, rest].into_iter().all(|part| round(part) == part);

        // The server accounts for the time from the end of the lease until it frees the lock.
        let expiry = alone.freed.filter(|freed| freed.by == GrantEnd::Expiry).zip(alone.stopped_at);
        let scan = expiry.map_or(Duration::ZERO, |(freed, stop)| {
            freed.at.since(stop).saturating_sub(lifetime.length())
        });
        let lag = Lag {
            server: scan > self.message_time(),
            successor: !self.is_prompt(time.saturating_sub(fixed + scan)),
        };
        adds_up.then_some(FigureReason::Expiry { lifetime, lock_delay, rest, lag })
    }

    fn why_nobody_takes_over(&self) -> Option<FigureReason> {
        if self.lifetime().is_none() {
            return Some(FigureReason::NoExpiry);
        }
        // Such a waiter would hear of its grant only in the response to a renewal.
        let is_unaware =
            self.base.service.features().has_sessions && self.successor_lease.renew_every.is_none();
        is_unaware.then_some(FigureReason::UnawareWaiter)
    }

    /// Explains why the lock stays held after `mishap`. `alone` is the run without a successor.
    pub(super) fn explain_stuck(&self, mishap: Mishap, alone: &Watch) -> Explanation {
        let is_renewing = alone.loss.is_none()
            && self.lifetime().is_some_and(|it| alone.is_renewing(it.length()));
        let reason = match mishap {
            Mishap::OpenTransaction => None,
            Mishap::LostGrant | Mishap::RepeatedGrant | Mishap::LostRelease if is_renewing => {
                Some(FigureReason::EndlessRenewal)
            }
            _ => self.why_nobody_takes_over(),
        };
        let is_connected = mishap == Mishap::OpenTransaction
            || (mishap != Mishap::Crash && self.base.service.system.releases_on_disconnect);
        let caveats = Vec::from_iter(is_connected.then_some(Caveat::OpenConnection));
        Explanation { mishap: Some(mishap), caveats, ..reason.into() }
    }

    /// Explains a tolerance of `time`, beyond which `disruption` leads to the `failure` in `schedule`.
    pub(super) fn explain_tolerance(
        &self,
        disruption: Disruption,
        failure: Failure,
        time: Duration,
        schedule: &Scenario,
        runner: &mut Runner,
    ) -> Explanation {
        let is_restart_fatal = disruption == Disruption::Restart && time == Duration::ZERO;
        // These renewals present the version that the previous one left behind.
        let is_conditional =
            self.has_client_side_expiry || self.base.service.features().has_versions;
        let reason = match failure.loss {
            Loss::Ended(GrantEnd::Disconnected | GrantEnd::StateLost) => {
                Some(FigureReason::Dropped)
            }
            Loss::StepDown(LossSignal::WatchFailed | LossSignal::Disconnected) => {
                Some(FigureReason::ConnectionLost)
            }
            _ if is_conditional
                && failure.missed_own_renewal
                && disruption == Disruption::Partition =>
            {
                Some(FigureReason::UnconfirmedRenewal)
            }
            _ => self
                .blame_timeout(schedule, runner)
                .or_else(|| self.budget(disruption, failure, time))
                .or_else(|| self.plain_loss(failure)),
        };

        let needed_job = self.shortest_affected_job(disruption, failure.loss, time);
        let caveats = [
            self.delays_acknowledgment(disruption).then_some(Caveat::PromptAcknowledgment),
            self.longer_job(needed_job.filter(|_| !is_restart_fatal)),
        ];
        Explanation {
            disruption,
            steps_down: matches!(failure.loss, Loss::StepDown(_)),
            caveats: caveats.into_iter().flatten().collect(),
            ..reason.into()
        }
    }

    /// Returns the first of the holder's timeouts for which a longer value postpones its loss.
    fn blame_timeout(&self, schedule: &Scenario, runner: &mut Runner) -> Option<FigureReason> {
        let mut lost_at = |scenario: &Scenario| {
            let watch = runner.run(scenario, &|watch| watch.loss.is_some()).ok()?;
            Some(watch.loss.map(|loss| loss.at))
        };
        Timeout::ALL.into_iter().find_map(|timeout| {
            let length = match timeout {
                Timeout::RenewDeadline => self.lease.deadline.renew_deadline,
                Timeout::Doubt => self.lease.deadline.doubt_timeout,
                Timeout::RenewalWindow => self.lease.retry.renewal_window,
                Timeout::RenewalCutoff => self.lease.retry.renewal_cutoff,
            }?;
            let original = lost_at(schedule)??;
            // A library may reject the larger change, and a retry interval may hide the smaller.
            let helps = [length, length.divided_by(50)].into_iter().any(|extra| {
                let mut changed = schedule.clone();
                holder_mut(&mut changed)
                    .lease
                    .set(timeout.keyword(), SettingValue::Duration(length + extra));
                lost_at(&changed).is_some_and(|at| at.is_none_or(|at| at > original))
            });
            helps.then_some(FigureReason::Timeout { timeout, length })
        })
    }

    /// Returns the sum that accounts for a tolerance of `time`, if the measurement bears it out.
    fn budget(
        &self,
        disruption: Disruption,
        failure: Failure,
        time: Duration,
    ) -> Option<FigureReason> {
        let mut lifetime = self.lifetime().filter(|_| time > Duration::ZERO)?;
        let mut margin = Duration::ZERO;
        if failure.loss == Loss::StepDown(LossSignal::Deadline) {
            margin = self.lease.deadline.safety_margin;
            // A holder's own deadline does not follow a server that waits for longer.
            if let Lifetime::DoubledTtl(ttl) = lifetime {
                lifetime = Lifetime::Ttl(ttl);
            }
        } else if !self.has_run_out(failure, lifetime) {
            return None;
        }

        let gap = self.gap();
        let used = time + gap.length() + margin;
        let fits = used <= lifetime.length() + self.message_time();
        let has_retries = disruption != Disruption::Pause && !matches!(gap, RenewalGap::Job(_));
        let is_full = used + self.message_time() >= lifetime.length().times(19).divided_by(20);
        (fits && (is_full || has_retries)).then_some(FigureReason::Budget { gap, lifetime, margin })
    }

    /// Returns whether the lease went without a renewal for all of its lifetime.
    fn has_run_out(&self, failure: Failure, lifetime: Lifetime) -> bool {
        failure.unrenewed_for + self.message_time() >= lifetime.length()
    }

    /// Returns what the loss itself shows.
    fn plain_loss(&self, failure: Failure) -> Option<FigureReason> {
        let lifetime = self.lifetime()?;
        match failure.loss {
            Loss::StepDown(LossSignal::Deadline) => Some(FigureReason::OwnDeadline),
            Loss::StepDown(LossSignal::Silence) => Some(FigureReason::Silence),
            _ if self.has_run_out(failure, lifetime) => Some(FigureReason::Unrenewed(lifetime)),
            Loss::Takeover if self.skew > Duration::ZERO => Some(FigureReason::ClockSkew(lifetime)),
            _ => None,
        }
    }

    /// Explains why the holder loses the lock without any fault.
    pub(super) fn explain_calm_loss(&self, failure: Failure) -> Explanation {
        let gap = self.gap();
        let is_overrun = |lifetime: &Lifetime| {
            gap.length() + self.holder.round_trip().times(2) >= lifetime.length()
        };
        let overrun = self
            .lifetime()
            .filter(is_overrun)
            .map(|lifetime| FigureReason::Overrun { gap, lifetime });

        let needs_waiter = failure.loss == Loss::Takeover && self.successor_gives_up_too_soon();
        let held_for = self.lease.renew_every.map(|_| failure.at.since(self.acquired_at));
        let caveats = [needs_waiter.then_some(Caveat::PersistentWaiter), self.longer_job(held_for)];
        Explanation {
            caveats: caveats.into_iter().flatten().collect(),
            ..overrun.or_else(|| self.plain_loss(failure)).into()
        }
    }

    /// Explains why the holder survives an outage or a pause of any length.
    pub(super) fn explain_unlimited(&self, metric: AvailabilityMetric) -> Explanation {
        let Some(lifetime) = self.lifetime() else { return FigureReason::NoExpiry.into() };
        let is_outage = metric == AvailabilityMetric::OutageTolerance;
        (is_outage && self.lease.renew_every.is_none())
            .then_some(FigureReason::NeverRenews(lifetime))
            .into()
    }

    /// Returns how long a holder that renews must work to suffer `loss` from a disruption beyond
    /// `time`, or `None` if any job does. The experiments let it work for as long as it takes.
    fn shortest_affected_job(
        &self,
        disruption: Disruption,
        loss: Loss,
        time: Duration,
    ) -> Option<Duration> {
        let interval = self.lease.renew_every?;
        let expires = matches!(loss, Loss::Takeover | Loss::Ended(GrantEnd::Expiry));
        let times_out = matches!(
            loss,
            Loss::StepDown(LossSignal::Deadline | LossSignal::RenewalDenied | LossSignal::Silence)
        );
        match disruption {
            _ if !expires && !times_out => None,
            // A pause stops the job as well, whereas a job runs on during an outage.
            Disruption::Pause => Some(interval),
            _ if expires => self.lifetime().map(Lifetime::length),
            _ => Some(interval + time),
        }
    }

    /// Returns a caveat if the user's job ends before `needed`.
    fn longer_job(&self, needed: Option<Duration>) -> Option<Caveat> {
        let usage = &self.holder.usage;
        // A leader keeps its lease between jobs.
        let has_job = usage.releases && !Names::of(&self.base.service).is_leader();
        (has_job && usage.unpolled_for < needed?).then_some(Caveat::LongerJob)
    }
}
