//! Default values for omitted settings.
//!
//! A client's lease settings come in three layers. Its own settings override those of the preset (a
//! client library), which override the defaults of the lock service.

use crate::model::service::{Features, KeywordSetting, ServiceSettings, SystemSetting};
use crate::scenario::{Client, Network, Pause, PauseCause, Scenario, Service};
use crate::sim::id::{FencingToken, ProcessId};
use crate::sim::kernel::ThrottleSlices;
use crate::sim::protocol::{
    LeaseOverrides, LeaseSettings, LossDetection, OnDeniedRenewal, OnDoubt, OnLoss, Ttl,
};
use crate::sim::setting::{SettingType as _, SettingValue};
use crate::sim::time::Duration;

pub(crate) const ELECTION_TIMEOUT: Duration = Duration::from_seconds(1);
/// The time between a Raft leader's heartbeats.
pub const HEARTBEAT: Duration = Duration::from_millis(100);
/// The clock drift that a leader's lease tolerates, in parts per million.
pub(crate) const DRIFT_ALLOWANCE_PPM: u32 = 100_000;
/// The time a replica takes to serve a read.
pub(crate) const READ_TIME: Duration = Duration::from_millis(1);

/// The one-way message delay.
pub(crate) const ONE_WAY: Duration = Duration::from_millis(1);
const THROTTLE_RUN: Duration = Duration::from_millis(10);
const THROTTLE_STALL: Duration = Duration::from_millis(90);

impl Network {
    /// Returns the one-way delay of links that are not listed.
    pub fn default_one_way(&self) -> Duration {
        self.one_way.unwrap_or(ONE_WAY)
    }
}

/// Returns the alternating run and stall times of a `cpu-throttle` pause.
pub(crate) fn throttle_slices(pause: &Pause) -> Option<ThrottleSlices> {
    let slices = ThrottleSlices {
        run: pause.run.unwrap_or(THROTTLE_RUN),
        stall: pause.stall.unwrap_or(THROTTLE_STALL),
    };
    (pause.cause == Some(PauseCause::CpuThrottle)).then_some(slices)
}

/// Returns the lock service's settings with defaults filled in.
pub(crate) fn service(service: &Service, first_node: ProcessId, node_count: u8) -> ServiceSettings {
    let value =
        |entry: &SystemSetting| service.configured(entry.setting.key).unwrap_or(entry.default);
    ServiceSettings {
        system: service.system,
        first_token: FencingToken(service.first_token.unwrap_or(service.system.first_token)),
        first_node,
        node_count,
        seed: 0,
        values: service.system.settings.iter().map(value).collect(),
        faults: Vec::new(),
    }
}

impl Service {
    /// Returns the TTL of clients that do not set their own.
    pub fn effective_ttl(&self) -> Ttl {
        self.ttl.unwrap_or_else(|| self.default_ttl())
    }

    /// Returns the TTL of the preset, or else the system's default.
    pub fn default_ttl(&self) -> Ttl {
        self.preset_value("ttl").and_then(Ttl::from_value).unwrap_or(self.system.ttl)
    }

    /// Returns the value that the preset gives to a general setting, if any.
    pub fn preset_value(&self, key: &str) -> Option<SettingValue> {
        self.preset.as_ref()?.general_value(key)
    }

    /// Returns the value that the scenario itself gives to a system-specific setting.
    pub(crate) fn explicit(&self, key: &str) -> Option<SettingValue> {
        self.settings.iter().find(|(other, _)| *other == key).map(|(_, value)| *value)
    }

    /// Returns the value that the scenario or its preset gives to a system-specific setting.
    pub fn configured(&self, key: &str) -> Option<SettingValue> {
        self.explicit(key).or_else(|| self.preset_value(key))
    }

    /// Sets system-specific settings to keywords. Returns whether any value changed.
    pub fn configure(&mut self, settings: &[KeywordSetting]) -> bool {
        let mut changed = false;
        for &KeywordSetting { key, keyword } in settings {
            let default = self.system.setting(key).map(|entry| entry.default);
            let current = self.configured(key).or(default);
            if current != Some(SettingValue::Keyword(keyword)) {
                self.set_setting(key, SettingValue::Keyword(keyword));
                changed = true;
            }
        }
        changed
    }

    /// Selects the system's most reliable source of fencing tokens, if it has any.
    pub fn use_best_token(&mut self) {
        if let Some(token) = self.system.vocabulary.token {
            self.configure(token.settings);
        }
    }

    /// Returns the default settings of a client that requests `ttl`. The client's timers are based
    /// on the TTL that the service grants, which may differ from the requested TTL.
    pub fn default_client(&self, ttl: Ttl) -> LeaseSettings {
        let granted = self.granted_ttl(ttl);
        let mut lease = (self.system.client_defaults)(granted);
        if let Some(library) = &self.preset {
            lease = library.with_ttl(granted).lease().or(&lease);
        }
        LeaseSettings { ttl, ..lease }
    }

    /// Returns the settings with defaults filled in, for queries that do not depend on the nodes.
    pub fn resolved(&self) -> ServiceSettings {
        let first_node = ProcessId(0);
        let node_count = 1;
        service(self, first_node, node_count)
    }

    /// Sets a system-specific setting. The settings stay in the order that parsing gives them.
    pub fn set_setting(&mut self, key: &'static str, value: SettingValue) {
        self.settings.retain(|(other, _)| *other != key);

        // Parsing sorts the settings by their position in the system's table.
        let declared = self.system.settings;
        let rank = |key: &str| declared.iter().position(|entry| entry.setting.key == key);
        let index = self.settings.iter().take_while(|(other, _)| rank(other) < rank(key)).count();
        self.settings.insert(index, (key, value));
    }

    /// Returns the capabilities of the service as it is configured.
    pub fn features(&self) -> Features {
        (self.system.machine)().features(&self.resolved())
    }

    /// Returns whether the clients are workers that compete for one job.
    pub fn is_job_queue(&self) -> bool {
        self.features().release_completes_job
    }

    /// Returns the TTL that the service grants to a client that requests `ttl`.
    pub fn granted_ttl(&self, ttl: Ttl) -> Ttl {
        (self.system.machine)().granted_ttl(&self.resolved(), ttl)
    }
}

/// Returns a client's lease settings with defaults filled in. A value that the lock service does not
/// support counts as omitted.
pub fn lease_settings(scenario: &Scenario, overrides: &LeaseOverrides) -> LeaseSettings {
    let features = scenario.service.features();
    let mut overrides = *overrides;
    for key in LeaseOverrides::KEYS {
        if !features.supports(key, &overrides) {
            overrides.clear(key);
        }
    }

    let service = &scenario.service;
    let default_ttl =
        if features.has_ttl { service.effective_ttl() } else { service.default_ttl() };
    let ttl = overrides.ttl.unwrap_or(default_ttl);
    let mut lease = overrides.or(&scenario.service.default_client(ttl));

    // Setting a deadline implies that the client enforces it.
    if overrides.loss_detection.is_none() && sets_deadline(&overrides) {
        lease.loss.loss_detection = lease.loss.loss_detection.max(LossDetection::Deadline);
    }
    // Asking for detection by reply implies that a denied renewal counts as a loss.
    if overrides.loss_detection == Some(LossDetection::Reply)
        && overrides.on_denied_renewal.is_none()
    {
        lease.loss.on_denied_renewal = OnDeniedRenewal::Loss;
    }
    // A client that never learns of a loss does not infer a loss from silence either.
    if overrides.loss_detection == Some(LossDetection::Never) && overrides.on_doubt.is_none() {
        lease.deadline.on_doubt = OnDoubt::Ignore;
    }
    lease
}

/// Like [`lease_settings`], with the default that depends on the program: a lost lease ends the
/// round of a scheduled job, unless the client or its library is set to exit.
pub fn client_settings(scenario: &Scenario, client: &Client) -> LeaseSettings {
    let mut lease = lease_settings(scenario, &client.lease);
    let library = scenario.service.preset.as_ref();
    let is_chosen = || client.lease.on_loss.or_else(|| library?.lease().on_loss).is_some();
    if lease.loss.on_loss == OnLoss::Stop && client.is_scheduled() && !is_chosen() {
        lease.loss.on_loss = OnLoss::Restart;
    }
    lease
}

/// Returns whether the client sets a local deadline explicitly.
fn sets_deadline(overrides: &LeaseOverrides) -> bool {
    let margin = overrides.safety_margin.unwrap_or_default();
    // `renew_deadline` is `Some(None)` if it is set to `never`.
    overrides.renew_deadline.flatten().is_some() || margin > Duration::ZERO
}
