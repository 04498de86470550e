//! The settings that the solver may change. A library's setting gets its role from the general
//! setting that the preset maps it to.

use crate::analysis::availability::{Design, MICROS_PER_MILLI, scaled};
use crate::scenario::defaults::{HEARTBEAT, lease_settings};
use crate::scenario::{Library, PresetSetting, Scenario};
use crate::sim::protocol::Ttl;
use crate::sim::setting::SettingValue;
use crate::sim::time::Duration;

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
const ROLES: [(&str, Role); 9] = [
    ("ttl", Role::Ttl),
    ("renew_deadline", Role::Limit),
    ("work_limit", Role::Limit),
    ("idle_timeout", Role::Limit),
    ("renew_every", Role::Renewal),
    ("retry_every", Role::Wait),
    ("lock_delay", Role::Wait),
    ("tick", Role::Ceiling),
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
        let service = &scenario.service;
        let Some(library) = &service.preset else {
            // Without a preset, only the TTL or the election timeout can change.
            let can_expire = service.features().has_ttl && service.system.vocabulary.ttl.is_some();
            let name = match scenario.group {
                Some(_) => "election_timeout",
                None if can_expire => "ttl",
                None => return Vec::new(),
            };
            let shortest = Duration::from_millis(100);
            return vec![Self { name, role: Role::Ttl, original: design.ttl(), shortest }];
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
        knobs
    }

    /// Returns `scenario` with another value for this knob. `original` is the scenario before any
    /// change. A `value` of `None` restores the original value.
    pub(super) fn set(
        self,
        scenario: &Scenario,
        value: Option<Duration>,
        original: &Scenario,
    ) -> Scenario {
        let value = value.filter(|value| Some(*value) != self.original);
        // Without a preset, this is the only knob, so `scenario` has no other change to keep.
        let Some(before) = &original.service.preset else {
            return value.map_or_else(|| original.clone(), |ttl| self.rescale(original, ttl));
        };
        let mut scenario = scenario.clone();
        if let Some(library) = &mut scenario.service.preset {
            library.replace(self.name, value.map(SettingValue::Duration).or(before.get(self.name)));
        }
        scenario
    }

    /// Sets the TTL of a scenario without a preset. Explicit intervals and deadlines follow it.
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
                lease.loss_detection = Some(old.loss.loss_detection);
                lease.renew_every = Some(old.renew_every);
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
                &mut lease.renew_every,
                &mut lease.renew_deadline,
                &mut lease.renewal_window,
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
pub(super) struct Change {
    pub(super) name: &'static str,
    /// The new value as the library takes it, or `None` if the setting is dropped.
    pub(super) text: Option<String>,
    /// Whether the setting belongs to the server rather than the library.
    pub(super) is_on_server: bool,
}

/// Returns the settings that the solver has changed.
pub(super) fn changes(before: &Scenario, after: &Scenario) -> Vec<Change> {
    match (&before.service.preset, &after.service.preset) {
        (Some(old), Some(new)) => library_changes(old, new),
        _ if before == after => Vec::new(),
        _ => general_changes(after),
    }
}

/// Returns the settings that the solver changes in a scenario without a preset.
fn general_changes(scenario: &Scenario) -> Vec<Change> {
    let change = |name, value: Option<Duration>| Change {
        name,
        text: value.map(Duration::with_one_unit),
        is_on_server: false,
    };
    match &scenario.group {
        Some(group) => vec![
            change("election_timeout", group.election_timeout),
            change("heartbeat", group.heartbeat),
        ],
        None => vec![change("ttl", scenario.service.effective_ttl().duration())],
    }
}

fn library_changes(old: &Library, new: &Library) -> Vec<Change> {
    let change = |setting: &'static PresetSetting| {
        let name = setting.name.as_str();
        let value =
            new.get_or_default(name).filter(|value| Some(*value) != old.get_or_default(name))?;
        let text = (value != SettingValue::Never).then(|| setting.format(value));
        let is_ceiling =
            |(key, role): &(&str, Role)| *role == Role::Ceiling && new.name_of(key) == Some(name);
        Some(Change { name, text, is_on_server: ROLES.iter().any(is_ceiling) })
    };
    new.preset.settings.iter().filter_map(change).collect()
}
