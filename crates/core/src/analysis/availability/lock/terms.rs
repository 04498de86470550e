//! The words in which a design is explained: the library's, or else the lock service's.

use crate::analysis::availability::AvailabilityMetric;
use crate::analysis::availability::lock::pair::Pair;
use crate::analysis::availability::switch::Switch;
use crate::model::service::{Keepalive, MIN_HOLD};
use crate::sim::setting::SettingValue;
use crate::sim::time::Duration;
use crate::trace::describe;

/// Formats the value of a setting without needless digits: "15 s", "2 h 10 min 5 s".
pub(super) fn amount(duration: Duration) -> String {
    if duration < Duration::from_seconds(120) {
        describe::short_duration(duration)
    } else {
        describe::duration(duration)
    }
}

/// Returns whether [`amount`] shows `duration` without rounding it.
pub(super) fn is_exact(duration: Duration) -> bool {
    AvailabilityMetric::Failover.round(duration) == duration
}

impl Pair<'_> {
    /// Returns the word for the holder, such as "leader".
    pub(super) fn holder_noun(&self) -> &'static str {
        let service = &self.base.service;
        let own = service.preset.as_ref().and_then(|library| library.preset.holder.as_deref());
        own.unwrap_or(service.system.vocabulary.holder)
    }

    pub(super) fn successor_noun(&self) -> &'static str {
        self.base.service.system.vocabulary.successor
    }

    /// Returns the name of the server, with its article if it needs one.
    pub(super) fn server(&self) -> &'static str {
        let system = self.base.service.system;
        system.vocabulary.endpoint.or(system.server).unwrap_or("the lock service")
    }

    /// Returns the library's name for the general setting `key`, in backticks. A `value` of `None`
    /// stands for "never".
    ///
    /// Returns `None` unless the library has that setting and has given it `value`. If the scenario
    /// overrides the value, the library's name would point the reader to the wrong place.
    pub(super) fn setting(&self, key: &str, value: Option<Duration>) -> Option<String> {
        let service = &self.base.service;
        let expected = value.map_or(SettingValue::Never, SettingValue::Duration);
        if service.preset_value(key)? != expected {
            return None;
        }
        service.setting_name(key).map(|name| format!("`{name}`"))
    }

    /// Returns the library's name for a setting as code, or else a noun phrase with its article.
    pub(super) fn setting_or_term(&self, key: &str, value: Duration) -> String {
        self.setting(key, Some(value)).unwrap_or_else(|| match key {
            "renew_every" => "the renewal interval".to_owned(),
            "renew_deadline" => "the renewal deadline".to_owned(),
            "work_limit" => "the time allowed between two polls".to_owned(),
            MIN_HOLD => "the minimum hold time".to_owned(),
            _ => format!("the {}", key.replace('_', " ")),
        })
    }

    /// Returns the name of a setting with its value: "`RetryPeriod` (5 s)".
    pub(super) fn setting_with_value(&self, key: &str, value: Duration) -> String {
        format!("{} ({})", self.setting_or_term(key, value), amount(value))
    }

    /// Returns the name of the library's switch that would improve the general setting `key`.
    pub(super) fn switch(&self, key: &str) -> Option<String> {
        let switches = Switch::all(self.base.service.preset.as_ref()?);
        let switch = switches.into_iter().find(|switch| switch.key == key)?;
        Some(format!("`{}`", switch.name))
    }

    /// Returns the name of the TTL without an article: "`SessionTTL`" or "session timeout".
    pub(super) fn ttl_name(&self) -> String {
        let general = self.base.service.system.vocabulary.ttl_term();
        self.setting("ttl", self.lease.ttl.duration()).unwrap_or(general)
    }

    /// Returns the name of the TTL with its article, if it needs one.
    fn ttl_noun(&self) -> String {
        describe::with_article(&self.ttl_name())
    }

    /// Returns the holder's granted TTL as a noun phrase: "`timeout` (5 s)" or "the TTL (5 s)".
    pub(super) fn ttl_phrase(&self) -> String {
        let granted = self.base.service.granted_ttl(self.lease.ttl);
        let remark = if granted == self.lease.ttl { "" } else { " granted" };
        format!("{} ({}{remark})", self.ttl_noun(), amount(granted.duration().unwrap_or_default()))
    }

    /// Returns a noun phrase for the time that the lock service keeps a lease without renewals.
    pub(super) fn lifetime(&self) -> String {
        if let Some(timeout) = self.idle_timeout() {
            return self.setting_with_value("idle_timeout", timeout);
        }
        match self.lease.ttl.duration().filter(|_| self.base.service.features().doubles_ttl) {
            Some(ttl) => format!("twice {} (2 × {})", self.ttl_noun(), amount(ttl)),
            None => self.ttl_phrase(),
        }
    }

    /// Returns the way the server probes its connections, if it does.
    pub(super) fn keepalive(&self) -> Option<Keepalive> {
        self.base.service.resolved().keepalive()
    }

    /// Returns the time after which the server closes a silent holder's connection.
    pub(super) fn idle_timeout(&self) -> Option<Duration> {
        self.base.service.resolved().idle_timeout()
    }
}

/// Returns the name of a setting in parentheses and with a leading space, or else nothing.
pub(super) fn aside(name: Option<String>) -> String {
    name.map(|name| format!(" ({name})")).unwrap_or_default()
}
