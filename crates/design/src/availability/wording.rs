//! Puts a figure's [`Explanation`] into words. The lock service and its library supply only names.

use leaseline_engine::scenario::Service;
use leaseline_engine::sim::setting::SettingValue;
use leaseline_engine::sim::time::Duration;
use leaseline_engine::trace::describe::{self, capitalized};

use super::figure::without_markup;
use super::reason::{
    Caveat, Disruption, Explanation, FigureReason, Lag, Lifetime, Mishap, RenewalGap, Timeout,
};
use super::{AvailabilityMetric, Figure, FigureValue};

/// The words for [`Caveat::OutageAtTick`], without which even a brief report would mislead.
pub(crate) const OUTAGE_AT_TICK: &str = "An outage at a tick can still cost that round";

/// The words for the parts of a design.
pub(super) struct Names<'a> {
    /// `None` for a Raft group.
    service: Option<&'a Service>,
    holder: &'static str,
    successor: &'static str,
    server: &'static str,
    lock: &'static str,
}

/// Formats the value of a setting without needless digits: "15 s", "2 h 10 min 5 s".
fn amount(duration: Duration) -> String {
    if duration < Duration::from_seconds(120) {
        describe::short_duration(duration)
    } else {
        describe::duration(duration)
    }
}

impl<'a> Names<'a> {
    pub(super) const RAFT: Self = Self {
        service: None,
        holder: "leader",
        successor: "new leader",
        server: "the majority",
        lock: "its leadership",
    };

    pub(super) fn of(service: &'a Service) -> Self {
        let vocabulary = service.system.vocabulary;
        let holder = service.preset.as_ref().and_then(|library| library.preset.holder.as_deref());
        Self {
            service: Some(service),
            holder: holder.unwrap_or(vocabulary.holder),
            successor: vocabulary.successor,
            server: vocabulary.endpoint.or(service.system.server).unwrap_or("the lock service"),
            lock: "the lock",
        }
    }

    pub(super) fn is_leader(&self) -> bool {
        matches!(self.holder, "leader" | "primary" | "controller")
    }

    /// Says what the model leaves out that can make a real tolerance lower than `figure`.
    fn omission(&self, figure: &Figure) -> Option<String> {
        let service = self.service.filter(|_| figure.metric.is_tolerance() && !figure.is_bad())?;
        if figure.metric == AvailabilityMetric::OutageTolerance && service.resolved().is_volatile()
        {
            return Some("A server crash can still erase the lock.".to_owned());
        }
        service.preset.as_ref()?.preset.tolerance_omission.clone()
    }

    /// Fills in the texts of a figure. Without a reason, its sentence only states the result.
    pub(super) fn word(&self, mut figure: Figure) -> Figure {
        let Explanation { reason, disruption, ref caveats, .. } = figure.explanation;
        let result = self.result(&figure);
        let scope = if figure.needs_longer_job() { "during a longer job, " } else { "" };
        figure.consequence = capitalized(&format!("{scope}{result}."));

        let opening = reason.map_or(result, |reason| self.reason(reason, disruption));
        let mut sentences = vec![capitalized(&opening) + "."];
        // Without a reason, the result has already spoken of the connection.
        let untold = caveats.iter().filter(|it| reason.is_some() || **it != Caveat::OpenConnection);
        sentences.extend(untold.map(|caveat| self.caveat(*caveat) + "."));
        figure.omission = self.omission(&figure);
        if figure.value == FigureValue::Unlimited
            && let Some(limits) = self.service.and_then(|it| it.system.vocabulary.tolerance_limits)
        {
            sentences.clear();
            figure.omission = Some(limits.to_owned());
        }
        sentences.extend(figure.omission.clone());
        figure.sentence = sentences.join(" ");

        if let Some(schedule) = &mut figure.schedule {
            let lead = if reason.is_some() { figure.consequence.as_str() } else { "" };
            schedule.title = figure.metric.title().to_owned();
            schedule.summary = without_markup(format!("{lead} {}", figure.sentence).trim());
        }
        figure
    }

    /// States the figure as a clause that can stand alone.
    fn result(&self, figure: &Figure) -> String {
        let Self { holder, successor, .. } = self;
        let stop = match (figure.metric, figure.explanation.mishap) {
            (metric, _) if metric.is_tolerance() => return self.tolerance(figure),
            (AvailabilityMetric::CleanFailover, _) => &format!("the {holder} shuts down"),
            (_, None | Some(Mishap::Crash)) => &format!("the {holder} crashes"),
            (_, Some(Mishap::DeadMachine)) => {
                &format!("the {holder}'s machine dies without closing its connection")
            }
            (_, Some(Mishap::OpenTransaction)) => {
                "a client's machine dies before it commits its lock request"
            }
            (_, Some(Mishap::LostGrant)) => "the response to a lock request never arrives",
            (_, Some(Mishap::RepeatedGrant)) => {
                "a client locks again after a dropped response but unlocks only once"
            }
            (_, Some(Mishap::LostRelease)) => "a release is lost",
        };
        let outcome = match figure.value {
            FigureValue::No => {
                return format!("a {successor} took over after each fault that we tried");
            }
            FigureValue::Time(time) => {
                let is_raft = figure.schedule.as_ref().is_some_and(|it| it.group.is_some());
                let exception = if is_raft && figure.metric == AvailabilityMetric::Failover {
                    ", unless the vote splits"
                } else {
                    ""
                };
                &format!(
                    "a {successor} takes over within {}{exception}",
                    figure.metric.format(time)
                )
            }
            _ if figure.blocks_only_waiters() => "a client that is already waiting never starts",
            _ if figure.explanation.caveats.contains(&Caveat::OpenConnection) => {
                "the lock is held until the connection closes"
            }
            _ => "nobody else gets the lock",
        };
        format!("if {stop}, {outcome}")
    }

    fn tolerance(&self, figure: &Figure) -> String {
        let Self { holder, server, lock, .. } = self;
        let length = match figure.value {
            FigureValue::Unlimited if figure.metric == AvailabilityMetric::PauseTolerance => {
                return format!("a pause alone never costs the {holder} {lock}");
            }
            FigureValue::Unlimited => {
                return format!("the {holder} keeps {lock} while {server} is unreachable");
            }
            FigureValue::Time(Duration::ZERO) => "even briefly".to_owned(),
            _ => format!("for more than {}", figure.text()),
        };
        let condition = match figure.explanation.disruption {
            Disruption::None => "even without a fault".to_owned(),
            Disruption::Pause => format!("if it pauses {length}"),
            Disruption::Partition => format!("if {server} is unreachable {length}"),
            Disruption::Restart if figure.is_bad() => {
                format!("if {server} restarts, however briefly")
            }
            Disruption::Restart => format!("if {server} is down {length}"),
        };
        // The figure is the worst case, so a longer fault at a better time may do nothing.
        let loss =
            if figure.explanation.steps_down { "step down" } else { &format!("lose {lock}") };
        format!("the {holder} can {loss} {condition}")
    }

    fn reason(&self, reason: FigureReason, disruption: Disruption) -> String {
        let Self { holder, successor, server, .. } = self;
        match reason {
            FigureReason::Expiry { lifetime, lock_delay, rest, lag } => {
                self.sum(lifetime, lock_delay, rest, lag)
            }
            FigureReason::NoRelease => format!("the {holder} exits without releasing the lock"),
            FigureReason::Release { is_prompt } => {
                let pickup =
                    if is_prompt { "gets it immediately" } else { "takes this long to notice" };
                format!("the {holder} releases the lock, and a {successor} {pickup}")
            }
            FigureReason::MinHold(length) => {
                let setting = self.setting("min_hold", length, "the minimum hold time");
                format!("a release does not free the lock until {setting} after its grant")
            }
            FigureReason::Preemption => format!(
                "a {successor} gets the lock as soon as it asks. Its startup time is not included"
            ),
            FigureReason::Disconnect { dead_machine } => {
                let length = dead_machine.map_or("indefinitely".to_owned(), |time| {
                    format!("for {}", AvailabilityMetric::Failover.format(time))
                });
                format!(
                    "a crashed process closes its connection, which frees the lock. If the whole \
                     machine dies, it stays held {length}"
                )
            }
            FigureReason::NoExpiry => "the lock never expires".to_owned(),
            FigureReason::UnawareWaiter => {
                format!("a {successor} that never renews does not learn of its turn")
            }
            FigureReason::ImpatientWaiter(lifetime) => format!(
                "a {successor} must watch the lock for {}, but each one gives up sooner",
                self.lifetime(lifetime)
            ),
            FigureReason::EndlessRenewal => {
                "after a dropped message, a client keeps renewing a lock that it does not use"
                    .to_owned()
            }
            FigureReason::Budget { gap, lifetime, margin } => {
                self.budget(disruption, gap, lifetime, margin)
            }
            FigureReason::Overrun { gap, lifetime } => {
                format!("{} is too long for {}", self.gap(gap), self.lifetime(lifetime))
            }
            FigureReason::Unrenewed(lifetime) => {
                format!("the lease ends when it is not renewed within {}", self.lifetime(lifetime))
            }
            FigureReason::ClockSkew(lifetime) => format!(
                "the clocks disagree, so {} seems to pass too soon",
                self.lifetime(lifetime)
            ),
            FigureReason::Timeout { timeout, length } => {
                format!("the {holder} {}", self.timeout(timeout, length))
            }
            FigureReason::OwnDeadline => {
                format!("the {holder}'s own deadline passes before it renews or finishes")
            }
            FigureReason::UnconfirmedRenewal => {
                "if a renewal takes effect but times out, the next one is denied".to_owned()
            }
            FigureReason::Dropped if disruption == Disruption::Restart => {
                format!("a restart of {server} releases the lock")
            }
            FigureReason::Dropped => {
                format!("the {holder}'s connection closes, which ends the lock")
            }
            FigureReason::Silence => {
                format!("the {holder} gives up when it hears nothing from {server} for too long")
            }
            FigureReason::ConnectionLost => {
                format!("the {holder} gives up when its connection fails")
            }
            FigureReason::WorkLimit { limit, job } => {
                let limit = self.setting("work_limit", limit, "the time allowed between two polls");
                match job {
                    Some(job) => {
                        format!("the job ({}) and the pause must fit into {limit}", amount(job))
                    }
                    None => format!("the job takes longer than {limit}"),
                }
            }
            FigureReason::NeverRenews(lifetime) => format!(
                "the {holder} never renews, so an outage does not shorten its lease. The job must \
                 still fit into {}, including any write that waits for {server}",
                self.lifetime(lifetime)
            ),
            FigureReason::Election => {
                "a follower waits for up to twice `election_timeout`".to_owned()
            }
            FigureReason::Transfer => {
                "the leader transfers its leadership before it exits".to_owned()
            }
            FigureReason::MissedHeartbeats => {
                "a heartbeat must get through within `election_timeout`".to_owned()
            }
        }
    }

    /// Words a [`FigureReason::Budget`].
    fn budget(
        &self,
        disruption: Disruption,
        gap: RenewalGap,
        lifetime: Lifetime,
        margin: Duration,
    ) -> String {
        let fault = if disruption == Disruption::Pause { "pause" } else { "outage" };
        let term = self.gap(gap);
        let parts = match (gap, disruption) {
            (RenewalGap::Job(_), _) => {
                format!("nothing renews the lock, so {term} and the {fault}")
            }
            (_, Disruption::Pause) => format!("the pause and {term}"),
            _ => format!("the outage, {term} and retry delays"),
        };
        let margin = if margin > Duration::ZERO { ", less the safety margin" } else { "" };
        format!("{parts} must fit into {}{margin}", self.lifetime(lifetime))
    }

    /// Returns a sum such as "15 s of `LeaseDuration`, plus up to 4 s until a standby notices".
    fn sum(&self, lifetime: Lifetime, lock_delay: Duration, rest: Duration, lag: Lag) -> String {
        let Self { successor, server, .. } = self;
        let mut parts = vec![match lifetime {
            Lifetime::Ttl(ttl) => format!("{} of {}", amount(ttl), self.ttl(ttl)),
            Lifetime::DoubledTtl(ttl) => format!("twice the {} of {}", amount(ttl), self.ttl(ttl)),
            Lifetime::GrantedTtl(ttl) => format!("{} of {} as granted", amount(ttl), self.ttl(ttl)),
            Lifetime::IdleTimeout(_) => self.lifetime(lifetime),
        }];
        if lock_delay > Duration::ZERO {
            let name = self.library_name("lock_delay", lock_delay).unwrap_or("lock delay".into());
            parts.push(format!("{} of {name}", amount(lock_delay)));
        }
        if rest > Duration::ZERO {
            let purpose = match (lag.server, lag.successor) {
                (true, true) => format!("until {server} and a {successor} notice"),
                (true, false) => format!("until {server} notices"),
                (false, true) => format!("until a {successor} notices"),
                (false, false) => "for messages".to_owned(),
            };
            parts.push(format!("up to {} {purpose}", amount(rest)));
        }
        parts.join(", plus ")
    }

    fn timeout(&self, timeout: Timeout, length: Duration) -> String {
        match timeout {
            Timeout::RenewDeadline => {
                let setting = self.setting(timeout.keyword(), length, "the renewal deadline");
                format!("gives up when no renewal succeeds within {setting}")
            }
            Timeout::Doubt => format!("gives up after {} without a response", amount(length)),
            Timeout::RenewalCutoff => "does not renew after its own deadline has passed".to_owned(),
            Timeout::RenewalWindow => {
                format!("stops renewing after {} without a response", amount(length))
            }
        }
    }

    fn caveat(&self, caveat: Caveat) -> String {
        match caveat {
            Caveat::AttemptEvery(interval) => {
                format!("Assumes an attempt every {}", amount(interval))
            }
            Caveat::PersistentWaiter => "Assumes a waiter that keeps trying".to_owned(),
            Caveat::WaiterGivesUp(patience) => {
                format!("But a waiter tries for at most {}", amount(patience))
            }
            Caveat::OpenConnection => "Assumes that the connection stays open".to_owned(),
            // A session is already being renewed while its client waits.
            Caveat::LongerJob if self.service.is_some_and(|it| it.features().has_sessions) => {
                "Assumes a longer job, or queuing first".to_owned()
            }
            Caveat::LongerJob => "Assumes a longer job than yours".to_owned(),
            Caveat::PromptAcknowledgment => {
                "Assumes that the acknowledgment is sent as soon as the outage ends".to_owned()
            }
            Caveat::SlowRetries(interval) => {
                format!("Measured with retries {} apart", amount(interval))
            }
            Caveat::WithoutRestart(limit) => format!(
                "If the server stays up, it survives {}",
                AvailabilityMetric::OutageTolerance.format(limit)
            ),
            Caveat::OutageAtTick => OUTAGE_AT_TICK.to_owned(),
            Caveat::BlockedWrite(slack) => format!(
                "Assumes that no write waits more than {} for {}",
                amount(slack),
                self.server
            ),
        }
    }

    fn gap(&self, gap: RenewalGap) -> String {
        match gap {
            RenewalGap::Job(length) => format!("the job ({})", amount(length)),
            RenewalGap::Step(length) => format!("one step ({})", amount(length)),
            RenewalGap::Interval(length) => {
                self.setting("renew_every", length, "the renewal interval")
            }
        }
    }

    fn lifetime(&self, lifetime: Lifetime) -> String {
        let noun = |ttl| describe::with_article(&self.ttl(ttl));
        match lifetime {
            Lifetime::Ttl(ttl) => format!("{} ({})", noun(ttl), amount(ttl)),
            Lifetime::GrantedTtl(ttl) => format!("{} ({} as granted)", noun(ttl), amount(ttl)),
            Lifetime::DoubledTtl(ttl) => format!("twice {} (2 × {})", noun(ttl), amount(ttl)),
            Lifetime::IdleTimeout(length) => {
                self.setting("idle_timeout", length, "the idle timeout")
            }
        }
    }

    /// Returns the name of the TTL without an article: "`SessionTTL`" or "session timeout".
    fn ttl(&self, value: Duration) -> String {
        let general = self.service.map(|service| service.system.vocabulary.ttl_term());
        self.library_name("ttl", value).or(general).unwrap_or_default()
    }

    /// Returns a setting's name, or else `term`, with its value: "`RetryPeriod` (5 s)".
    fn setting(&self, key: &str, value: Duration, term: &str) -> String {
        format!("{} ({})", self.library_name(key, value).as_deref().unwrap_or(term), amount(value))
    }

    /// Returns the library's name for a general setting. If the library has not given it `value`,
    /// that name would point the reader to the wrong place, so there is none.
    fn library_name(&self, key: &str, value: Duration) -> Option<String> {
        let service = self
            .service
            .filter(|it| it.preset_value(key) == Some(SettingValue::Duration(value)))?;
        service.setting_name(key).map(|name| format!("`{name}`"))
    }
}
