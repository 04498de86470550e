//! The sentences about failover times and stuck locks.

use crate::analysis::availability::figure::{WAITER_NEVER_STARTS, Wording};
use crate::analysis::availability::lock::failover::Mishap;
use crate::analysis::availability::lock::pair::{MAX_HANDOVER_MESSAGES, Pair};
use crate::analysis::availability::lock::terms::{amount, aside, is_exact};
use crate::analysis::availability::watch::Watch;
use crate::analysis::availability::{AvailabilityMetric, FigureValue};
use crate::model::service::{CappedSetting, MIN_HOLD};
use crate::sim::protocol::GrantEnd;
use crate::sim::setting::SettingValue;
use crate::sim::time::Duration;
use crate::trace::describe::capitalized;

const UNTIL_AN_OPERATOR: &str = "nobody gets the lock until an operator steps in.";

/// The precision of a measured time.
const MEASUREMENT_ERROR: Duration = Duration::from_millis(2);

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
            _ if metric == AvailabilityMetric::CleanFailover
                && self.base.service.features().release_completes_job
                && self.ttl.is_some() =>
            {
                format!("The {holder} abandons its job, so a {successor} waits as after a crash.")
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
            FigureValue::Time(time) if releases && !self.needs_no_release(time) => {
                self.explain_release(time) + &self.assumption()
            }
            FigureValue::Time(_) if self.ttl.is_none() => format!(
                "A {successor} gets the lock as soon as it asks. Its startup time is not included."
            ),
            FigureValue::Time(time) => self.explain_expiry(time, alone) + &self.assumption(),
            _ if releases && alone.freed.is_none() => {
                format!("The {holder}'s release does not free the lock.")
            }
            _ => self.explain_no_expiry(),
        };
        Wording { sentence, consequence: self.failover_consequence(metric, value) }
    }

    fn failover_consequence(&self, metric: AvailabilityMetric, value: FigureValue) -> String {
        let stop =
            if metric == AvailabilityMetric::CleanFailover { "shuts down" } else { "crashes" };
        let outcome = match value {
            FigureValue::Time(time) => {
                format!("a {} takes over within {}.", self.successor_noun(), metric.format(time))
            }
            _ if self.waiter_misses_grant() => WAITER_NEVER_STARTS.to_owned(),
            _ => UNTIL_AN_OPERATOR.to_owned(),
        };
        format!("If the {} {stop}, {outcome}", self.holder_noun())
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

    /// Returns whether a successor that took only `time` would have got the lock without a release.
    /// Otherwise, one that makes single attempts would have had to wait for its next.
    fn needs_no_release(&self, time: Duration) -> bool {
        let is_inferred = self.ttl.is_none()
            && self.successor.usage.makes_single_attempts
            && self.is_prompt(time);
        is_inferred || self.base.service.features().always_grants
    }

    /// Returns the library's name for the interval between the successor's requests.
    fn retry_setting(&self) -> Option<String> {
        // No setting of the library times the attempts of a client that tries only once.
        if self.successor.usage.patience == Some(Duration::ZERO) {
            return None;
        }
        let interval = self.successor.usage.retry_every;
        if let Some(name) = self.setting("retry_every", Some(interval)) {
            return Some(name);
        }
        // The interval can also be a multiple of a setting.
        let service = &self.base.service;
        if service.preset_value("retry_every") == Some(SettingValue::Duration(interval))
            && let Some(name) = service.preset.as_ref()?.dedicated_setting("retry_every")
        {
            return Some(format!("`{name}`"));
        }
        // A client with a session also hears from the server at each heartbeat.
        let has_sessions = service.features().has_sessions;
        let heartbeat = self.successor_lease.renew_every.filter(|_| has_sessions)?;
        self.setting("renew_every", Some(heartbeat))
    }

    /// Explains a failover that takes `time` after the holder has released the lock.
    fn explain_release(&self, time: Duration) -> String {
        if let Some(min_hold) = self.base.service.resolved().min_hold() {
            let name = self.setting_with_value(MIN_HOLD, min_hold);
            return format!("A release does not free the lock until {name} after its grant.");
        }
        let start = format!(
            "The {} releases the lock, and a {}",
            self.holder_noun(),
            self.successor_noun()
        );
        if self.is_prompt(time) {
            return format!("{start} gets it immediately.");
        }
        if self.successor.usage.patience == Some(Duration::ZERO) {
            // A successor that is queued hears of its turn only when it renews its session.
            let is_queued = self.base.service.features().has_sessions
                && time > self.slowest_retry() + self.message_time();
            let occasion = if is_queued { "renewal" } else { "attempt" };
            return format!("{start} notices at its next {occasion}.");
        }
        format!("{start} notices at its next request{}.", aside(self.retry_setting()))
    }

    /// Splits the displayed failover time into the settings that it consists of and a remainder:
    /// "15 s of `LeaseDuration`, plus up to 4 s until a standby notices."
    fn explain_expiry(&self, time: Duration, alone: &Watch) -> String {
        let total = AvailabilityMetric::Failover.round(time);
        let features = self.base.service.features();
        let ttl = self.awaited_ttl().unwrap_or_default();
        let lifetime = if features.doubles_ttl { ttl.times(2) } else { ttl };
        // The lock delay, for which some services keep an expired lock unavailable.
        let delay = features.capped_setting.map_or(Duration::ZERO, |capped| capped.effective);
        let fixed = lifetime + delay;
        let rest = total.saturating_sub(fixed);

        // Show a sum only if the displayed parts add up to the displayed total.
        let adds_up = fixed <= total
            && self.has_true_clocks()
            && [ttl, delay, rest].into_iter().all(is_exact);
        if !adds_up {
            return self.explain_expiry_without_sum();
        }

        let factor = if features.doubles_ttl { "Twice the " } else { "" };
        let is_adjusted = self.base.service.granted_ttl(self.lease.ttl) != self.lease.ttl;
        let remark = if is_adjusted { " as granted" } else { "" };
        let mut text = format!("{factor}{} of {}{remark}", amount(ttl), self.ttl_name());
        if let Some(name) = self.lock_delay_name() {
            text += &format!(", plus {} of {name}", amount(delay));
        }

        if rest > Duration::ZERO {
            // The server accounts for the time from the end of the lease until it frees the lock.
            // The successor accounts for the remainder.
            let scan = match (alone.stopped_at, alone.freed) {
                (Some(stopped_at), Some(freed)) if freed.by == GrantEnd::Expiry => {
                    freed.at.since(stopped_at).saturating_sub(lifetime)
                }
                _ => Duration::ZERO,
            };
            let retry = time.saturating_sub(fixed + scan);
            text += &format!(", plus up to {} {}", amount(rest), self.remainder(scan, retry));
        }
        text + "."
    }

    /// Names what a successor waits for, without claiming that the parts add up.
    fn explain_expiry_without_sum(&self) -> String {
        let successor = self.successor_noun();
        let delay = self.lock_delay_name().map(|name| format!(", and then for the {name}"));
        let clocks = if self.has_true_clocks() { "" } else { ", on clocks that disagree" };
        format!("A {successor} waits for {}{}{clocks}.", self.lifetime(), delay.unwrap_or_default())
    }

    /// Returns the name of the setting that keeps an expired lock unavailable, unless it is zero.
    fn lock_delay_name(&self) -> Option<String> {
        let service = &self.base.service;
        // The only setting that a lock service caps is its lock delay.
        let CappedSetting { key, effective: delay } = service.features().capped_setting?;
        (delay > Duration::ZERO).then(|| match service.setting_name(key) {
            Some(name) => format!("`{name}`"),
            None => key.replace('_', " "),
        })
    }

    /// Names the end of a failover, in which the server takes `scan` to notice the expiry and the
    /// successor takes `retry` to notice the free lock.
    fn remainder(&self, scan: Duration, retry: Duration) -> String {
        let server = self.server();
        let successor = self.successor_noun();
        let server_is_slow = scan > self.message_time();
        let successor_is_slow = !self.is_prompt(retry);
        match (server_is_slow, successor_is_slow) {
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
            Some(SettingValue::Duration(tick)) => tick,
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
            _ if usage.makes_single_attempts => {
                format!(" Assumes an attempt every {}.", amount(self.slowest_retry()))
            }
            Some(Duration::ZERO) => {
                format!(" Assumes a new attempt every {}.", amount(self.slowest_retry()))
            }
            Some(_) => " Assumes a waiter that keeps trying.".to_owned(),
            None => String::new(),
        }
    }

    /// Returns whether the successor would hear of its grant only in the response to a renewal,
    /// which it never sends.
    fn waiter_misses_grant(&self) -> bool {
        self.holder_lease_expires()
            && self.base.service.features().has_sessions
            && self.successor_lease.renew_every.is_none()
    }

    /// Explains why waiting does not free the lock.
    fn explain_no_expiry(&self) -> String {
        if self.waiter_misses_grant() {
            let successor = self.successor_noun();
            return format!("A waiting {successor} that never renews does not learn of its turn.");
        }
        if self.holder_lease_expires() {
            return "The lock is not freed when its lease ends.".to_owned();
        }
        match self.setting("ttl", None) {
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
            Some(time) if self.keepalive().is_some() => {
                let time = AvailabilityMetric::Failover.format(time);
                format!("for up to {time}, until TCP keepalive notices")
            }
            Some(time) => format!("for {}", amount(time)),
            None => "indefinitely".to_owned(),
        };
        format!(
            "A crashed process closes its connection, which frees the lock. If the whole machine dies, it stays held {length}."
        )
    }

    /// Explains that each successor gives up after `patience`, before the lease has expired.
    pub(in crate::analysis::availability::lock) fn explain_abandoned(
        &self,
        metric: AvailabilityMetric,
        patience: Duration,
    ) -> Wording {
        let habit = match patience {
            Duration::ZERO => format!("tries only once{}", aside(self.switch("acquire_attempts"))),
            // The wait ends with an attempt, so it can be longer than `patience`.
            _ => "gives up sooner".to_owned(),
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

    /// Explains why the lock stays held for good after `mishap`.
    pub(in crate::analysis::availability::lock) fn explain_stuck(&self, mishap: Mishap) -> Wording {
        let holder = self.holder_noun();
        // A lock with a TTL can also get stuck, if a client keeps renewing it by mistake.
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

        let is_connected =
            matches!(mishap, Mishap::LostGrant | Mishap::RepeatedGrant | Mishap::LostRelease);
        if is_connected && self.base.service.system.releases_on_disconnect && !renews {
            return Wording {
                sentence: format!(
                    "If {condition}, the lock is held for as long as the client stays connected."
                ),
                consequence: format!(
                    "If {condition}, the client keeps the lock until its connection closes."
                ),
            };
        }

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
                if self.ttl.is_some() { self.ttl_phrase() } else { "a long time".to_owned() }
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
        let outcome = match mishap {
            Mishap::OpenTransaction => format!(
                "nobody gets the lock until {} drops that connection, which can take hours.",
                self.server()
            ),
            _ if self.waiter_misses_grant() => WAITER_NEVER_STARTS.to_owned(),
            _ => UNTIL_AN_OPERATOR.to_owned(),
        };
        Wording { sentence, consequence: format!("If {condition}, {outcome}") }
    }

    /// Explains why no single fault leaves the lock stuck.
    pub(in crate::analysis::availability::lock) fn explain_recovery(&self) -> Wording {
        let sentence = if self.ttl.is_some() || self.idle_timeout().is_some() {
            let delay = self.lock_delay_name().map(|name| format!(" and the {name}"));
            let delay = delay.unwrap_or_default();
            format!("An abandoned lock can be taken after {}{delay}.", self.lifetime())
        } else if let Some(keepalive) = self.keepalive() {
            let time = AvailabilityMetric::Failover.format(keepalive.longest_wait());
            format!("TCP keepalive frees the lock of a dead machine, but only after up to {time}.")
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
