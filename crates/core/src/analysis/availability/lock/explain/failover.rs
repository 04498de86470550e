//! The sentences about failover times and stuck locks.

use crate::analysis::availability::figure::Wording;
use crate::analysis::availability::lock::failover::Mishap;
use crate::analysis::availability::lock::pair::Pair;
use crate::analysis::availability::lock::terms::{amount, aside, is_exact};
use crate::analysis::availability::watch::Watch;
use crate::analysis::availability::{AvailabilityMetric, FigureValue};
use crate::sim::protocol::GrantEnd;
use crate::sim::setting;
use crate::sim::time::Duration;
use crate::trace::describe::capitalized;

const UNTIL_AN_OPERATOR: &str = "nobody gets the lock until an operator steps in";

impl Pair<'_> {
    /// Explains a failover time. `alone` is the worst experiment without its successor.
    pub(in crate::analysis::availability::lock) fn explain_failover(
        &self,
        metric: AvailabilityMetric,
        value: FigureValue,
        alone: &Watch,
    ) -> Wording {
        let holder = self.holder_noun();
        let successor = self.successor_noun();
        let releases = self.releases(metric);
        let sentence = match value {
            FigureValue::NotApplicable => {
                format!("The {holder} finishes the job, which leaves nothing to take over.")
            }
            _ if metric == AvailabilityMetric::CleanFailover && !releases && self.ttl.is_some() => {
                match self.switch("auto_release") {
                    Some(switch) => {
                        format!("The {holder} does not release the lock, because {switch} is off.")
                    }
                    None => format!(
                        "The {holder} exits without releasing the lock, so a \
                         {successor} waits as after a crash."
                    ),
                }
            }
            FigureValue::Time(time) if releases => self.explain_release(time) + &self.assumption(),
            FigureValue::Time(_) if self.ttl.is_none() => format!(
                "A {successor} gets the lock as soon as it asks. Its startup time is not included."
            ),
            FigureValue::Time(time) => self.explain_expiry(time, alone) + &self.assumption(),
            _ if releases => format!("The {holder}'s release does not free the lock."),
            _ => self.explain_no_expiry(),
        };
        Wording { sentence, consequence: self.failover_consequence(metric, value) }
    }

    fn failover_consequence(&self, metric: AvailabilityMetric, value: FigureValue) -> String {
        let stop =
            if metric == AvailabilityMetric::CleanFailover { "shuts down" } else { "crashes" };
        let outcome = match value {
            FigureValue::Time(time) => {
                format!("a {} takes over within {}", self.successor_noun(), metric.format(time))
            }
            FigureValue::NotApplicable => {
                "its job is done, and nobody needs to take over".to_owned()
            }
            _ => UNTIL_AN_OPERATOR.to_owned(),
        };
        format!("If the {} {stop}, {outcome}.", self.holder_noun())
    }

    /// Returns an upper bound on the time that the messages of one handover take.
    fn trips(&self) -> Duration {
        self.holder.one_way().max(self.successor.one_way()).times(8) + Duration::from_millis(2)
    }

    /// Returns whether a successor that takes `time` to get a free lock has only waited for
    /// messages.
    fn is_prompt(&self, time: Duration) -> bool {
        time <= self.trips().min(self.slowest_retry().divided_by(2))
    }

    /// Returns the library's name for the interval between the successor's requests.
    fn retry_setting(&self) -> Option<String> {
        let heartbeat =
            self.successor_lease.renew_every.filter(|_| self.base.service.features().has_sessions);
        let retry = self.setting("retry_every", Some(self.successor.usage.retry_every));
        retry.or_else(|| self.setting("renew_every", Some(heartbeat?)))
    }

    fn explain_release(&self, time: Duration) -> String {
        let start = format!(
            "The {} releases the lock, and a {}",
            self.holder_noun(),
            self.successor_noun()
        );
        if self.is_prompt(time) {
            return format!("{start} gets it immediately.");
        }
        format!("{start} notices at its next request{}.", aside(self.retry_setting()))
    }

    /// Splits the displayed failover time into the settings that it consists of and a remainder.
    fn explain_expiry(&self, time: Duration, alone: &Watch) -> String {
        let total = AvailabilityMetric::Failover.round(time);
        let features = self.base.service.features();
        let ttl = self.awaited_ttl().unwrap_or_default();
        let lifetime = if features.doubles_ttl { ttl.times(2) } else { ttl };
        let delay = features.capped_setting.filter(|(_, delay)| *delay > Duration::ZERO);
        let fixed = lifetime + delay.map_or(Duration::ZERO, |(_, delay)| delay);
        let rest = total.saturating_sub(fixed);
        let delay_name = |key: &str| {
            self.base
                .service
                .setting_name(key)
                .map_or_else(|| key.replace('_', " "), |name| format!("`{name}`"))
        };
        let parts = [ttl, rest].into_iter().chain(delay.map(|(_, delay)| delay));
        if fixed > total || !self.has_true_clocks() || !parts.into_iter().all(is_exact) {
            let delay = delay.map(|(key, _)| format!(", and then for the {}", delay_name(key)));
            let clocks = if self.has_true_clocks() { "" } else { ", on clocks that disagree" };
            return format!(
                "A {} waits for {}{}{clocks}.",
                self.successor_noun(),
                self.lifetime(),
                delay.unwrap_or_default()
            );
        }
        let is_adjusted = self.base.service.granted_ttl(self.lease.ttl) != self.lease.ttl;
        let mut text = format!(
            "{}{} of {}{}",
            if features.doubles_ttl { "Twice the " } else { "" },
            amount(ttl),
            self.ttl_name(),
            if is_adjusted { " as granted" } else { "" }
        );
        if let Some((key, delay)) = delay {
            text += &format!(", plus {} of {}", amount(delay), delay_name(key));
        }
        if rest > Duration::ZERO {
            let expiry =
                alone.freed.filter(|(_, end)| *end == GrantEnd::Expiry).zip(alone.stopped_at);
            let scan = expiry
                .map_or(Duration::ZERO, |((at, _), stop)| at.since(stop).saturating_sub(lifetime));
            let poll = time.saturating_sub(fixed + scan);
            text += &format!(", plus up to {} {}", amount(rest), self.remainder(scan, poll));
        }
        text + "."
    }

    /// Names the end of a failover, in which the server takes `scan` to notice the expiry and the
    /// successor takes `poll` to notice the free lock.
    fn remainder(&self, scan: Duration, poll: Duration) -> String {
        let server = self.server();
        let successor = self.successor_noun();
        match (scan > self.trips(), !self.is_prompt(poll)) {
            (true, true) => format!("until {server} and a {successor} notice"),
            (true, false) => {
                format!("until {server} notices{}", aside(self.setting("tick", Some(self.tick()))))
            }
            // Such a successor loses time at both ends of the TTL, so no interval is named.
            (false, true) if self.has_client_side_expiry => format!("until a {successor} notices"),
            (false, true) => format!("until a {successor} notices{}", aside(self.retry_setting())),
            (false, false) => "for messages".to_owned(),
        }
    }

    /// Returns the interval of the server's expiry scan, if a setting determines it.
    fn tick(&self) -> Duration {
        match self.base.service.configured("tick") {
            Some(setting::SettingValue::Duration(tick)) => tick,
            _ => Duration::ZERO,
        }
    }

    /// Returns whether every clock that times the lease shows true time.
    fn has_true_clocks(&self) -> bool {
        let service = &self.base.service;
        let clocks = [&self.holder.client.clock, &self.successor.client.clock, &service.clock];
        let mut clocks = clocks.into_iter().chain(service.nodes.iter().map(|node| &node.clock));
        self.skew == Duration::ZERO && clocks.all(|clock| clock.rate_ppm.unwrap_or(0) == 0)
    }

    /// Returns a sentence, with a leading space, if the real successor does not wait indefinitely.
    fn assumption(&self) -> String {
        let usage = &self.successor.usage;
        match usage.patience {
            _ if usage.polls => {
                format!(" Assumes an attempt every {}.", amount(self.slowest_retry()))
            }
            Some(_) => " Assumes that it keeps trying.".to_owned(),
            None => String::new(),
        }
    }

    fn explain_no_expiry(&self) -> String {
        match self.setting("ttl", None) {
            _ if self.ttl.is_some() && self.lease.ttl.duration().is_some() => {
                "The lock is not freed when its lease ends.".to_owned()
            }
            Some(name) => format!("The lock never expires, because {name} sets no limit."),
            None => "The lock never expires.".to_owned(),
        }
    }

    /// Explains the failover of a lock that ends with its connection. `held_for` is the time that
    /// the lock outlives a machine that dies without closing that connection.
    pub(in crate::analysis::availability::lock) fn explain_disconnect(
        &self,
        held_for: Option<Duration>,
    ) -> String {
        let length = match held_for {
            Some(_) if self.idle_timeout().is_some() => format!("for {}", self.lifetime()),
            Some(time) => format!("for {}", amount(time)),
            None => "indefinitely".to_owned(),
        };
        format!(
            "The lock ends with its connection. If the whole machine dies, it stays held {length}."
        )
    }

    pub(in crate::analysis::availability::lock) fn explain_abandoned(
        &self,
        metric: AvailabilityMetric,
        patience: Duration,
    ) -> Wording {
        let habit = match patience {
            Duration::ZERO => format!("tries only once{}", aside(self.switch("acquire_attempts"))),
            _ => format!("gives up after {}", amount(patience)),
        };
        Wording {
            sentence: format!(
                "A {} must watch the lock for {}, but each one {habit}.",
                self.successor_noun(),
                self.ttl_phrase()
            ),
            consequence: self.failover_consequence(metric, FigureValue::Never),
        }
    }

    pub(in crate::analysis::availability::lock) fn explain_stuck(&self, mishap: Mishap) -> Wording {
        let holder = self.holder_noun();
        let renews = self.ttl.is_some() && self.lease.renew_every.is_some();
        let condition = match mishap {
            Mishap::Crash => format!("the {holder} crashes"),
            Mishap::DeadMachine => {
                format!("the {holder}'s machine dies without closing its connection")
            }
            Mishap::OpenTransaction => {
                "a client's machine dies before it commits its lock request".to_owned()
            }
            Mishap::LostGrant => "the response to a lock request never arrives".to_owned(),
            Mishap::RepeatedGrant => {
                "a client locks again after a lost response but unlocks only once".to_owned()
            }
            Mishap::LostRelease => "a release is lost".to_owned(),
        };
        let sentence = match mishap {
            Mishap::DeadMachine => {
                let reason = self
                    .setting("idle_timeout", None)
                    .map(|name| format!(", because {name} is off"));
                format!(
                    "{} keeps a dead machine's connection open{}.",
                    capitalized(self.server()),
                    reason.unwrap_or_default()
                )
            }
            Mishap::OpenTransaction => format!(
                "A machine that dies before its COMMIT keeps the row locked, even after {}.",
                self.ttl.map_or_else(|| "a long time".to_owned(), |_| self.ttl_phrase())
            ),
            Mishap::LostGrant if renews && self.lease.retry.request_timeout.is_none() => {
                "Lock requests have no timeout. If a response is lost on an open connection, the \
                 client waits and renews forever."
                    .to_owned()
            }
            Mishap::LostGrant if renews => {
                "A client whose response is lost keeps renewing a lock that it does not use."
                    .to_owned()
            }
            Mishap::RepeatedGrant if renews => {
                "A retried request locks twice, so the client keeps renewing after it unlocks."
                    .to_owned()
            }
            Mishap::LostRelease if renews => {
                format!("The {holder} keeps renewing the lock after its release is lost.")
            }
            _ => self.explain_no_expiry(),
        };
        Wording { sentence, consequence: format!("If {condition}, {UNTIL_AN_OPERATOR}.") }
    }

    pub(in crate::analysis::availability::lock) fn explain_recovery(&self) -> Wording {
        let sentence = if self.ttl.is_some() || self.idle_timeout().is_some() {
            format!("An abandoned lock can be taken after {}.", self.lifetime())
        } else {
            format!(
                "A {} does not have to wait for the old {}.",
                self.successor_noun(),
                self.holder_noun()
            )
        };
        let consequence =
            "Work resumes without an operator after a crash or a lost message.".to_owned();
        Wording { sentence, consequence }
    }
}
