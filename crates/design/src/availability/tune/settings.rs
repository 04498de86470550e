//! The settings that the solver may change. A library's setting gets its role from the general
//! setting that the preset maps it to.

use std::cmp::Ordering;

use leaseline_engine::model::service::MIN_HOLD;
use leaseline_engine::scenario::defaults::{HEARTBEAT, lease_settings};
use leaseline_engine::scenario::{Client, Library, PresetSetting, Scenario, parse_duration};
use leaseline_engine::sim::protocol::Ttl;
use leaseline_engine::sim::setting::SettingValue;
use leaseline_engine::sim::time::Duration;
use leaseline_engine::trace::describe::short_duration;

use crate::availability::tune::limits::ttl_phrase;
use crate::availability::{Design, MICROS_PER_MILLI, scaled};

const SECOND: Duration = Duration::from_seconds(1);

/// The way in which a duration affects the figures.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Role {
    /// The TTL. A longer one tolerates more, and a shorter one speeds up failover.
    Ttl,
    /// Another limit on a silent holder. A longer one tolerates more.
    Limit,
    /// The interval between renewals. A shorter one tolerates more.
    Renewal,
    /// A setting of the server that caps the TTL. It changes only if the TTL must.
    Ceiling,
    /// The timeout of a request. With a longer one, a renewal can outlast an outage.
    Timeout,
    /// A wait of the successor. A shorter one speeds up failover.
    Wait,
}

/// The role of each general setting.
const ROLES: [(&str, Role); 10] = [
    ("ttl", Role::Ttl),
    ("renew_deadline", Role::Limit),
    ("work_limit", Role::Limit),
    ("idle_timeout", Role::Limit),
    ("renew_every", Role::Renewal),
    ("retry_every", Role::Wait),
    ("lock_delay", Role::Wait),
    (MIN_HOLD, Role::Wait),
    ("max_ttl", Role::Ceiling),
    ("request_timeout", Role::Timeout),
];

/// A duration that the solver may change.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Knob {
    pub(super) name: &'static str,
    pub(super) role: Role,
    /// The value before any change, or `None` for "never".
    pub(super) original: Option<Duration>,
    /// The shortest value to propose.
    pub(super) shortest: Duration,
}

impl Knob {
    /// Returns the knobs of a scenario, without those that the scenario overrides.
    pub(super) fn all(scenario: &Scenario, design: &Design) -> Vec<Self> {
        let Some(library) = &scenario.service.preset else {
            return Self::general(scenario, design);
        };

        let mut knobs: Vec<Self> = Vec::new();
        for (key, role) in ROLES {
            let Some(setting) = setting_for(library, key) else { continue };
            // One of the library's settings can stand for several general ones. Its first role
            // wins.
            if is_overridden(scenario, key) || knobs.iter().any(|knob| knob.name == setting.name) {
                continue;
            }
            let original = library.general_value(key).and_then(duration);
            let shortest = shortest_value(setting, role, original);
            knobs.push(Self { name: &setting.name, role, original, shortest });
        }
        for setting in &library.preset.settings {
            if knobs.iter().all(|knob| knob.name != setting.name) {
                knobs.extend(Self::indirect(scenario, library, setting));
            }
        }
        knobs
    }

    /// Returns the knob for a setting that is only a term in the formula of an interval.
    fn indirect(
        scenario: &Scenario,
        library: &Library,
        setting: &'static PresetSetting,
    ) -> Option<Self> {
        let name = setting.name.as_str();
        let current = library.get_or_default(name)?;
        let original = duration(current);
        if setting.can_be_unlimited || (original.is_none() && current != SettingValue::Never) {
            return None;
        }
        // Two values show in which direction the setting moves an interval.
        let trend = |key: &str| {
            let [short, long] = [SECOND.divided_by(2), SECOND].map(|time| {
                let mut changed = library.clone();
                changed.replace(name, Some(SettingValue::Duration(time)));
                changed.general_value(key).and_then(duration)
            });
            if is_overridden(scenario, key) { Ordering::Equal } else { long.cmp(&short) }
        };
        let role = match (trend("renew_every"), trend("retry_every")) {
            (Ordering::Greater, _) => Role::Renewal,
            // The time that is left at a renewal is the time that the holder may stay silent.
            (Ordering::Less, _) => Role::Limit,
            (_, Ordering::Greater) if original.is_some() => Role::Wait,
            _ => return None,
        };
        Some(Self { name, role, original, shortest: shortest_value(setting, role, original) })
    }

    /// Returns the knobs of a scenario without a preset: the TTL or the election timeout, and the
    /// renewal interval.
    fn general(scenario: &Scenario, design: &Design) -> Vec<Self> {
        let service = &scenario.service;
        let shortest = Duration::from_millis(100);
        let ttl = Self { name: "ttl", role: Role::Ttl, original: design.ttl(), shortest };
        if scenario.group.is_some() {
            return vec![ttl];
        }
        if !service.features().has_ttl || service.system.vocabulary.ttl.is_none() {
            return Vec::new();
        }

        let original = renewal_interval(scenario);
        let renewal = Self { name: "renew_every", role: Role::Renewal, original, shortest };
        // A holder that starts to renew, but never releases, would keep the lock.
        let can_renew = original.is_some() || design.releases();
        let is_knob = can_renew && !has_renew_deadline(scenario);
        [ttl].into_iter().chain(is_knob.then_some(renewal)).collect()
    }

    /// Gives this knob another value. Without a preset, the TTL must be set first.
    pub(super) fn set(self, scenario: &mut Scenario, value: Duration) {
        if let Some(library) = &mut scenario.service.preset {
            library.replace(self.name, Some(SettingValue::Duration(value)));
        } else if self.role == Role::Ttl {
            *scenario = self.rescale(scenario, value);
        } else {
            for client in scenario.clients.iter_mut().filter(|client| client.acquires()) {
                client.lease.renew_every = Some(Some(value));
            }
        }
    }

    /// Sets the TTL of a scenario without a preset. Explicit deadlines follow it.
    fn rescale(self, original: &Scenario, ttl: Duration) -> Scenario {
        let scale = |duration: &mut Duration| {
            let micros = scaled(*duration, self.original.unwrap_or(ttl), ttl).micros();
            *duration = Duration::from_millis(micros.div_ceil(MICROS_PER_MILLI));
        };
        let mut scenario = original.clone();
        if let Some(group) = &mut scenario.group {
            group.election_timeout = Some(ttl);
            scale(group.heartbeat.get_or_insert(HEARTBEAT));
            for follower in &mut group.start.followers {
                follower.first_timeout.iter_mut().for_each(scale);
                follower.since_heartbeat.iter_mut().for_each(scale);
            }
            return scenario;
        }

        scenario.service.ttl = Some(Ttl::After(ttl));
        for client in scenario.clients.iter_mut().filter(|client| client.acquires()) {
            let lease = &mut client.lease;
            let old = lease_settings(original, lease);
            // A renew deadline does not follow the TTL by itself, and the retries must fit into it.
            // Make these settings explicit, so that they are scaled too.
            if old.deadline.renew_deadline.is_some() {
                lease.renew_deadline = Some(old.deadline.renew_deadline);
                lease.keep_detection(&old);
                lease.renew_every = Some(old.renew_every);
                lease.renew_every.iter_mut().flatten().for_each(scale);
                lease.retry_every = Some(old.retry.retry_every);
                lease.retry_jitter = Some(old.retry.retry_jitter);
                lease.retry_every.iter_mut().chain(&mut lease.retry_jitter).for_each(scale);
            }

            // Scale a client's own TTL. If it cannot be scaled, fall back to the service's new TTL.
            match &mut lease.ttl {
                Some(Ttl::After(own)) if self.original.is_some() => scale(own),
                own => *own = None,
            }

            // Only a setting that is explicit, and is not "never", has a duration to scale.
            for setting in [
                &mut lease.renew_deadline,
                &mut lease.renewal_window,
                &mut lease.renewal_cutoff,
                &mut lease.doubt_timeout,
            ] {
                if let Some(Some(duration)) = setting {
                    scale(duration);
                }
            }
            lease.safety_margin.iter_mut().for_each(scale);
        }
        scenario
    }
}

/// Returns the longest interval at which a client renews, if any does.
fn renewal_interval(scenario: &Scenario) -> Option<Duration> {
    let holders = scenario.clients.iter().filter(|client| client.acquires());
    holders.filter_map(|client| lease_settings(scenario, &client.lease).renew_every).max()
}

/// Returns whether a client has a renew deadline, with which its intervals scale.
fn has_renew_deadline(scenario: &Scenario) -> bool {
    let mut leases = scenario.clients.iter().map(|client| lease_settings(scenario, &client.lease));
    leases.any(|lease| lease.deadline.renew_deadline.is_some())
}

/// Returns whether a change has also scaled settings of the clients that [`changes`] does not list.
pub(super) fn scales_deadlines(before: &Scenario, after: &Scenario) -> bool {
    let others = |client: &Client| {
        let mut lease = client.lease;
        lease.renew_every = None;
        lease
    };
    !before.clients.iter().map(others).eq(after.clients.iter().map(others))
}

/// Returns the shortest value to propose for a library's setting, whose value is `original`.
fn shortest_value(setting: &PresetSetting, role: Role, original: Option<Duration>) -> Duration {
    // Many libraries accept a TTL or a bare number only in whole seconds.
    let is_bare_number = setting.is_number && setting.unit.is_none();
    let is_interval = matches!(role, Role::Renewal | Role::Wait);
    let is_below_a_second = original.is_some_and(|value| Duration::ZERO < value && value < SECOND);
    if is_below_a_second {
        Duration::ZERO
    } else if is_interval && !is_bare_number {
        SECOND.divided_by(10)
    } else {
        SECOND
    }
}

/// Returns the library's setting that stands for the general setting `key`.
fn setting_for(library: &Library, key: &str) -> Option<&'static PresetSetting> {
    // A value such as 0 can stand for the default, which hides the setting from the formulas.
    let name = library.name_of(key).or_else(|| {
        let name = Library::new(library.preset).name_of(key)?;
        (library.get(name) == Some(SettingValue::Duration(Duration::ZERO))).then_some(name)
    })?;
    library.preset.settings.iter().find(|setting| setting.name == name)
}

/// Returns whether the scenario sets the general setting `key`, so that its preset has no say.
fn is_overridden(scenario: &Scenario, key: &str) -> bool {
    let service = &scenario.service;
    let is_set_by_service = service.settings.iter().any(|(other, _)| *other == key)
        || (key == "ttl" && service.ttl.is_some());
    let mut contenders = scenario.clients.iter().filter(|client| client.acquires());
    is_set_by_service || contenders.all(|client| client.lease.get(key).is_some())
}

/// Returns the library's name for a setting that the solver would change, but the scenario
/// overrides.
pub(super) fn overridden(scenario: &Scenario) -> Option<&'static str> {
    let limits = ROLES.into_iter().filter(|(_, role)| matches!(role, Role::Ttl | Role::Limit));
    let mut keys = limits.map(|(key, _)| key).filter(|key| is_overridden(scenario, key));
    keys.find_map(|key| scenario.service.setting_name(key))
}

const fn duration(value: SettingValue) -> Option<Duration> {
    match value {
        SettingValue::Duration(duration) => Some(duration),
        _ => None,
    }
}

/// A setting that differs between two scenarios.
pub(super) enum Change {
    /// A new value as a noun phrase in Markdown: "`ttl=30`" or "the TTL to 30 s".
    Set(String),
    /// The name of a library's setting that goes back to "never".
    Drop(&'static str),
}

/// Returns the settings that the solver has changed.
pub(super) fn changes(before: &Scenario, after: &Scenario) -> Vec<Change> {
    match (&before.service.preset, &after.service.preset) {
        (Some(old), Some(new)) => library_changes(old, new),
        _ if before == after => Vec::new(),
        _ => general_changes(before, after),
    }
}

/// Returns the settings that the solver changes in a scenario without a preset.
fn general_changes(before: &Scenario, after: &Scenario) -> Vec<Change> {
    let change = |name: &str, value: &dyn Fn(&Scenario) -> Option<Duration>| {
        let time = value(after).filter(|time| Some(*time) != value(before))?;
        Some(Change::Set(format!("{name} to {}", exact_duration(time))))
    };
    let changes = if after.group.is_some() {
        [
            change("the election timeout", &|it| it.group.as_ref()?.election_timeout),
            change("the heartbeat interval", &|it| it.group.as_ref()?.heartbeat),
        ]
    } else {
        // An interval that is not set follows the TTL by itself.
        let sets_interval = after.clients.iter().any(|client| client.lease.renew_every.is_some())
            && !has_renew_deadline(after);
        [
            change(&ttl_phrase(&after.service), &|it| it.service.effective_ttl().duration()),
            change("the renewal interval", &renewal_interval).filter(|_| sets_interval),
        ]
    };
    changes.into_iter().flatten().collect()
}

/// Formats a value to configure, which must not be rounded.
fn exact_duration(time: Duration) -> String {
    let short = short_duration(time);
    if parse_duration(&short) == Ok(time) { short } else { time.with_one_unit() }
}

fn library_changes(old: &Library, new: &Library) -> Vec<Change> {
    let change = |setting: &'static PresetSetting| {
        let name = setting.name.as_str();
        let value =
            new.get_or_default(name).filter(|value| Some(*value) != old.get_or_default(name))?;
        if value == SettingValue::Never {
            return Some(Change::Drop(name));
        }
        let is_ceiling =
            |(key, role): &(&str, Role)| *role == Role::Ceiling && new.name_of(key) == Some(name);
        let place = if ROLES.iter().any(is_ceiling) { "the server's " } else { "" };
        Some(Change::Set(format!("{place}{}", new.assignment(name)?)))
    };
    new.preset.settings.iter().filter_map(change).collect()
}
