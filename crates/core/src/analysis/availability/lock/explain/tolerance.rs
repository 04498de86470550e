//! The sentences about outages and pauses.

use crate::analysis::availability::AvailabilityMetric;
use crate::analysis::availability::figure::{DURING_A_LONGER_JOB, Wording};
use crate::analysis::availability::lock::pair::Pair;
use crate::analysis::availability::lock::terms::{amount, aside};
use crate::analysis::availability::lock::tolerance::{Disruption, Failure};
use crate::analysis::availability::watch::Loss;
use crate::sim::protocol::{CountedFrom, DoubtCountedFrom, GrantEnd, LossSignal, OnLoss};
use crate::sim::time::Duration;
use crate::trace::describe::capitalized;

impl Pair<'_> {
    /// Explains a finite tolerance of `time`, beyond which `disruption` leads to `failure`.
    /// `partition` is the tolerance without restarts, if it is longer.
    pub(in crate::analysis::availability::lock) fn explain_tolerance(
        &self,
        disruption: Disruption,
        failure: Failure,
        time: Duration,
        partition: Option<Duration>,
    ) -> Wording {
        let Failure { loss, was_denied, .. } = failure;
        let server = self.server();
        let rounded = |time| AvailabilityMetric::OutageTolerance.format(time);
        let fails_at_any_restart = disruption == Disruption::Restart && time == Duration::ZERO;
        let fails_at_any_partition = disruption == Disruption::Partition
            && time == Duration::ZERO
            && matches!(loss, Loss::Takeover | Loss::Ended(GrantEnd::Expiry));

        let length = match time {
            Duration::ZERO => "even briefly".to_owned(),
            _ => format!("for more than {}", rounded(time)),
        };
        let condition = match disruption {
            Disruption::Restart if fails_at_any_restart => {
                format!("{server} restarts, however briefly")
            }
            Disruption::Restart => format!("{server} is down {length}"),
            Disruption::Partition => format!("{server} is unreachable {length}"),
            Disruption::Pause | Disruption::None => format!("it pauses {length}"),
        };
        // The figure is the worst case, so a longer fault at a better time may do nothing.
        let steps_down =
            matches!(loss, Loss::StepDown(_)) && self.lease.loss.on_loss != OnLoss::Ignore;
        let verb = if steps_down { "can step down" } else { "can lose the lock" };
        let consequence = format!("the {} {verb} if {condition}.", self.holder_noun());

        // These renewals present the version that the previous one left behind.
        let is_conditional =
            self.has_client_side_expiry || self.base.service.features().has_versions;
        let missed_own_renewal = was_denied
            && is_conditional
            && disruption == Disruption::Partition
            && matches!(
                loss,
                Loss::StepDown(LossSignal::RenewalDenied | LossSignal::Deadline)
                    | Loss::Takeover
                    | Loss::Ended(GrantEnd::Expiry)
            );
        let mut sentence = if fails_at_any_restart {
            self.explain_loss_at_restart(loss)
        } else if missed_own_renewal {
            let timeout = aside(self.setting("request_timeout", self.lease.retry.request_timeout));
            format!("If a renewal takes effect but times out{timeout}, the next one is denied.")
        } else if fails_at_any_partition && self.lease.renew_every.is_some() {
            format!("A lost renewal is retried too late for {}.", self.lifetime())
        } else {
            self.explain_loss(disruption, loss)
        };
        if fails_at_any_restart && let Some(partition) = partition {
            let usage = &self.holder.usage;
            let ends_first = usage.releases && usage.unpolled_for < partition;
            let scope = if ends_first { " for a longer job" } else { "" };
            let limit = rounded(partition);
            sentence += &format!(" If the server stays up, the limit{scope} is {limit}.");
        }
        if disruption == Disruption::Pause && loss == Loss::Takeover && self.outlasts_ttl(time) {
            sentence += &format!(" A {} notices a moment later.", self.successor_noun());
        }
        if self.delays_acknowledgment(disruption) {
            sentence += " Assumes that the acknowledgment is sent as soon as the outage ends.";
        }
        let job = self.shortest_affected_job(disruption, loss, time);
        self.for_jobs_from(job.filter(|_| !fails_at_any_restart), sentence, &consequence)
    }

    /// Returns whether a `pause` and the time since the last renewal visibly exceed the TTL, which
    /// a holder can survive if its successor times the lease.
    fn outlasts_ttl(&self, pause: Duration) -> bool {
        let age = self.holder.usage.busy_for.max(self.lease.renew_every.unwrap_or_default());
        let total = AvailabilityMetric::PauseTolerance.round(pause) + age;
        self.has_client_side_expiry && self.ttl.is_some_and(|ttl| total > ttl)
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
            _ if expires => self.idle_timeout().or(self.ttl),
            _ => Some(interval + time),
        }
    }

    /// Completes the wording for a loss that takes a job of at least `length`. `consequence` starts
    /// in lowercase.
    fn for_jobs_from(
        &self,
        length: Option<Duration>,
        sentence: String,
        consequence: &str,
    ) -> Wording {
        let usage = &self.holder.usage;
        if usage.releases && length.is_some_and(|length| usage.unpolled_for < length) {
            return Wording {
                sentence: format!("{sentence} Assumes a longer job than yours."),
                consequence: format!("{DURING_A_LONGER_JOB} {consequence}"),
            };
        }
        Wording { sentence, consequence: capitalized(consequence) }
    }

    /// Explains why even the briefest restart of the lock service costs the lease.
    fn explain_loss_at_restart(&self, loss: Loss) -> String {
        match loss {
            Loss::StepDown(
                LossSignal::Silence | LossSignal::WatchFailed | LossSignal::Disconnected,
            ) => {
                let switch = aside(self.switch("on_doubt"));
                format!("The {} gives up when its connection closes{switch}.", self.holder_noun())
            }
            Loss::StepDown(_) => self.explain_loss(Disruption::Restart, loss),
            Loss::Ended(GrantEnd::Disconnected | GrantEnd::StateLost) => {
                format!("A restart of {} releases the lock.", self.server())
            }
            Loss::Ended(_) | Loss::Takeover => {
                format!("A refused renewal is retried too late for {}.", self.lifetime())
            }
        }
    }

    /// Names the limit that a disruption runs into.
    fn explain_loss(&self, disruption: Disruption, loss: Loss) -> String {
        let holder = self.holder_noun();
        let deadline = &self.lease.deadline;
        let missed_own_deadline = loss == Loss::StepDown(LossSignal::Deadline);

        // A deadline that counts from the next renewal starts one interval into the lease.
        let counts_from_renewal = deadline.counted_from == CountedFrom::Renewal;
        let delay = self.lease.renew_every.filter(|_| counts_from_renewal).unwrap_or_default();
        if missed_own_deadline
            && let Some(limit) = deadline.renew_deadline
            && self.ttl.is_none_or(|ttl| delay + limit <= ttl)
        {
            let name = self.setting_or_term("renew_deadline", limit);
            if disruption == Disruption::Pause && counts_from_renewal {
                return format!("A pause in the middle of a renewal uses up {name}.");
            }
            return format!("The {holder} gives up when no renewal succeeds within {name}.");
        }
        if loss == Loss::StepDown(LossSignal::Silence)
            && let Some(timeout) = deadline.doubt_timeout
        {
            let mut sentence = format!(
                "The {holder} gives up after {} without a response{}.",
                amount(timeout),
                aside(self.switch("on_doubt"))
            );
            if deadline.doubt_counted_from == DoubtCountedFrom::Response
                && let Some(interval) = self.lease.renew_every
            {
                sentence += &format!(" The last one may already be {} old.", amount(interval));
            }
            return sentence;
        }
        if loss == Loss::Ended(GrantEnd::Disconnected) && self.keepalive().is_some() {
            return "The connection closes when its TCP keepalive probes go unanswered.".to_owned();
        }
        if self.ttl.is_none() && self.idle_timeout().is_none() {
            return format!("The {holder}'s connection fails, which ends the lock.");
        }

        if let Some(window) = self.short_renewal_window()
            && disruption != Disruption::Pause
            && !missed_own_deadline
        {
            let window = amount(window);
            return format!("The {holder} stops renewing after {window} without a response.");
        }

        // A holder's own deadline does not follow a server that waits for longer than the TTL.
        let lifetime = if missed_own_deadline { self.ttl_phrase() } else { self.lifetime() };
        let has_margin = missed_own_deadline && deadline.safety_margin > Duration::ZERO;
        let margin = if has_margin { ", less the safety margin" } else { "" };
        let work = self.holder.usage.busy_for;
        let fault = if disruption == Disruption::Pause { "pause" } else { "outage" };
        let Some(interval) = self.lease.renew_every else {
            return format!(
                "Nothing renews the lock, so the job ({}) and the {fault} \
                 must fit into {lifetime}{margin}.",
                amount(work)
            );
        };

        // The time since the last renewal when the disruption starts.
        let age = match self.setting("renew_every", Some(interval)) {
            _ if work > interval => format!("one step ({})", amount(work)),
            Some(name) => format!("{name} ({})", amount(interval)),
            None => format!("the renewal interval ({})", amount(interval)),
        };
        let sum = match disruption {
            Disruption::Pause => format!("The pause and {age}"),
            _ => format!("The outage, {age} and retry delays"),
        };
        format!("{sum} must fit into {lifetime}{margin}.")
    }

    /// Returns the time for which the holder retries a renewal, if its lease lasts longer.
    fn short_renewal_window(&self) -> Option<Duration> {
        let factor = if self.base.service.features().doubles_ttl { 2 } else { 1 };
        let lifetime = self.ttl?.times(factor);
        let window = self.lease.retry.renewal_window?;
        (self.lease.renew_every.is_some() && window < lifetime).then_some(window)
    }

    /// Explains why the holder loses the lock without any fault.
    pub(in crate::analysis::availability::lock) fn explain_calm_loss(
        &self,
        failure: Failure,
    ) -> Wording {
        let loss = failure.loss;
        let work = self.holder.usage.busy_for;
        let lifetime = self.idle_timeout().or(self.ttl);
        let messages = self.holder.round_trip().times(2);
        // Whether `time` and the messages around it outlast the lease.
        let exceeds = |time: Duration| lifetime.is_some_and(|lifetime| time + messages >= lifetime);
        let mut sentence = match self.lease.renew_every {
            interval if exceeds(work) => {
                let subject = if interval.is_some() { "One step of the job" } else { "The job" };
                // `work` includes the requests to read and to write.
                let is_longer = lifetime < Some(work.saturating_sub(messages));
                let verb = if is_longer { "takes" } else { "and its messages take" };
                format!("{subject} {verb} longer than {}.", self.lifetime())
            }
            Some(interval) if exceeds(interval) => {
                let setting = self.setting_with_value("renew_every", interval);
                capitalized(&format!("{setting} is too long for {}.", self.lifetime()))
            }
            _ if self.skew > Duration::ZERO && !matches!(loss, Loss::StepDown(_)) => {
                format!("The clocks disagree, so {} seems to pass too soon.", self.ttl_phrase())
            }
            _ if matches!(loss, Loss::StepDown(_)) => format!(
                "The {}'s own deadline passes before it renews or finishes.",
                self.holder_noun()
            ),
            _ => format!("The lease ends before the {} renews it or finishes.", self.holder_noun()),
        };
        if loss == Loss::Takeover && self.successor_gives_up_too_soon() {
            sentence += " Assumes a waiter that keeps trying.";
        }
        let held_for = self.lease.renew_every.map(|_| failure.at.since(self.acquired_at));
        self.without_fault(held_for, sentence)
    }

    /// Explains that the job exceeds the work limit, which is the longest time without polling.
    pub(in crate::analysis::availability::lock) fn explain_overwork(
        &self,
        limit: Duration,
    ) -> Wording {
        self.without_fault(None, format!("The job takes longer than {}.", self.work_limit(limit)))
    }

    pub(in crate::analysis::availability::lock) fn explain_used_up_deadline(&self) -> Wording {
        self.without_fault(
            None,
            "The deadline counts from the first request, so waiting for the lock uses it up."
                .to_owned(),
        )
    }

    /// Returns the wording for a lease that is lost without any fault, for the reason in
    /// `sentence`. `job` is the length of the shortest job that loses it, unless all do.
    fn without_fault(&self, job: Option<Duration>, sentence: String) -> Wording {
        let consequence =
            format!("the {} can lose the lock even without a fault.", self.holder_noun());
        self.for_jobs_from(job, sentence, &consequence)
    }

    fn work_limit(&self, limit: Duration) -> String {
        self.setting_with_value("work_limit", limit)
    }

    /// Explains a pause tolerance of `time`, which is what the job leaves of the work limit.
    pub(in crate::analysis::availability::lock) fn explain_work_slack(
        &self,
        slack: Duration,
        time: Duration,
    ) -> Wording {
        let work = self.holder.usage.unpolled_for;
        Wording {
            sentence: format!(
                "The job ({}) and the pause must fit into {}.",
                amount(work),
                self.work_limit(work + slack)
            ),
            consequence: format!(
                "The {} can lose the lock if it pauses for more than {}.",
                self.holder_noun(),
                AvailabilityMetric::PauseTolerance.format(time)
            ),
        }
    }

    /// Adds to `sentence` that an outage can also use up the `slack` of the work limit.
    pub(in crate::analysis::availability::lock) fn explain_blocked_write(
        &self,
        sentence: &str,
        slack: Duration,
    ) -> String {
        let name = self.setting_or_term("work_limit", self.holder.usage.unpolled_for + slack);
        let server = self.server();
        format!(
            "{sentence} If the job writes to {server}, a wait of {} exceeds {name}.",
            amount(slack)
        )
    }

    /// Explains why the holder survives an outage or a pause of any length.
    pub(in crate::analysis::availability::lock) fn explain_unlimited(
        &self,
        metric: AvailabilityMetric,
    ) -> Wording {
        let holder = self.holder_noun();
        let server = self.server();
        let is_pause = metric == AvailabilityMetric::PauseTolerance;
        let sentence = match self.base.service.system.vocabulary.tolerance_limits {
            Some(limits) => limits.to_owned(),
            None if is_pause && self.base.service.system.releases_on_disconnect => {
                "The lock lasts as long as its connection.".to_owned()
            }
            None if is_pause => format!("The lock does not expire while the {holder} is paused."),
            None if !self.holder_lease_expires() => format!(
                "The lock never expires, so the {holder} does not need {server} to keep it."
            ),
            None if self.lease.renew_every.is_none() => {
                format!(
                    "The {holder} never renews, so an outage does not shorten its lease. The job \
                     must still fit into {}, including any write that waits for {server}.",
                    self.ttl_phrase()
                )
            }
            None => format!("The {holder} keeps the lock although its renewals fail."),
        };
        let consequence = if is_pause {
            format!("A pause alone never costs the {holder} its lock.")
        } else {
            format!(
                "While {server} is unreachable, a running job continues but no new job can start."
            )
        };
        Wording { sentence, consequence }
    }
}
