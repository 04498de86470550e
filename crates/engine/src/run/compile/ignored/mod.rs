//! Warns about settings that the lock service lacks, or that other settings make irrelevant.
//!
//! These are warnings rather than errors, so that a scenario stays valid when one choice changes.

mod clocks;
mod lease;

use std::fmt::Display;

use crate::model::client::{ClientSettings, TokenChoice};
use crate::model::resource::{Check, ResourceKind};
use crate::model::service::{CappedSetting, Features, IDLE_TIMEOUT};
use crate::report::WarningKind;
use crate::run::compile::Compiler;
use crate::scenario::error::Path;
use crate::scenario::program::takes_lock;
use crate::scenario::{Action, Client, FenceOn, Group, Pause, PauseCause, Resource, Step, Write};
use crate::sim::kernel::Thread;
use crate::sim::protocol::{LeaseSettings, ReadMode, RenewedBy, SafetyRule, Ttl};
use crate::sim::setting::SettingValue;
use crate::sim::time::Duration;

use lease::{RETRIES_AT_EXPIRY, retries_at_expiry};

impl Compiler<'_> {
    pub(super) fn warn_about_ignored_settings(&mut self, clients: &[ClientSettings]) {
        let scenario = self.scenario;
        let root = Path::Root;
        let features = (self.service.system.machine)().features(&self.service);
        match &scenario.group {
            Some(group) => self.check_group(&root.key("group"), group),
            None => self.check_service(&root.key("service"), features),
        }
        for (index, resource) in scenario.resources.iter().enumerate() {
            self.check_resource(&root.key("resources").item(index), resource);
        }

        let list = root.key("clients");
        for (index, (client, settings)) in scenario.clients.iter().zip(clients).enumerate() {
            let path = list.item(index);
            if client.connects_to.is_some() && self.service.system.needs_client_quorum {
                self.warn_no_effect(path.key("connects_to"), "the client connects to every node");
            }
            self.check_lease(&path, client, settings, features);
            let lease = &settings.lease;
            self.check_steps(&path.key("steps"), &client.steps, lease, features);
            let has_renewer =
                lease.renew_every.is_some() && lease.renewal.renewed_by == RenewedBy::Thread;
            self.check_pauses(&path, &client.pauses, has_renewer);
        }

        self.check_clocks(clients, features);
    }

    fn warn_no_effect(&mut self, path: Path<'_>, reason: impl Display) {
        self.warn(WarningKind::IgnoredSetting, path, &format!("has no effect: {reason}"));
    }

    fn check_service(&mut self, path: &Path<'_>, features: Features) {
        let service = &self.scenario.service;
        if let Some(ttl) = service.ttl {
            let overrides_ttl = |client: &Client| client.lease.ttl.is_some_and(|own| own != ttl);
            if self.scenario.clients.iter().all(overrides_ttl) {
                self.warn_no_effect(path.key("ttl"), "every client sets its own TTL");
            } else {
                self.check_ttl(path.key("ttl"), ttl, features);
            }
        }
        self.check_preset(&path.key("preset"), features);
        self.check_connection_settings(path);

        if service.first_token.is_some() {
            let path = path.key("first_token");
            if !features.has_tokens {
                self.warn_no_effect(path, "this lock issues no tokens");
            } else if features.has_fixed_first_token {
                self.warn_no_effect(path, "this kind of token has a fixed first value");
            }
        }

        // The server can limit one of its settings to an `effective` value.
        if let Some(CappedSetting { key, effective }) = features.capped_setting
            && service.explicit(key).is_some_and(|value| value != SettingValue::Duration(effective))
        {
            self.warn(
                WarningKind::Caveat,
                path.key(key),
                &format!("the server changes it to {effective}"),
            );
        }

        let handles_renewals = true;
        for (index, node) in service.nodes.iter().enumerate() {
            self.check_pauses(&path.key("nodes").item(index), &node.pauses, handles_renewals);
        }
    }

    /// Checks the settings of a lock that belongs to a connection.
    fn check_connection_settings(&mut self, path: &Path<'_>) {
        let service = &self.scenario.service;
        let has_timeout =
            matches!(service.configured(IDLE_TIMEOUT), Some(SettingValue::Duration(_)));
        if has_timeout && self.service.idle_timeout().is_none() {
            let reason = "a connection with an open transaction is not idle; turn on autocommit";
            match service.setting_name(IDLE_TIMEOUT) {
                Some(name) if service.explicit(IDLE_TIMEOUT).is_none() => {
                    self.warn_no_effect(path.key("preset").key(name), reason);
                }
                _ => self.warn_no_effect(path.key(IDLE_TIMEOUT), reason),
            }
        }
        for key in ["keepalive_interval", "keepalive_count"] {
            if service.explicit(key).is_some() && self.service.keepalive().is_none() {
                self.warn_no_effect(path.key(key), "no probes are sent; set keepalive_idle");
            }
        }
    }

    /// Checks the settings of the client library, which act only through the general settings
    /// (`keys`) that the preset derives from them.
    fn check_preset(&mut self, path: &Path<'_>, features: Features) {
        let service = &self.scenario.service;
        let clients = &self.scenario.clients;
        let Some(library) = &service.preset else { return };
        let is_overridden = |key: &&str| {
            (*key == "ttl" && service.ttl.is_some())
                || service.explicit(key).is_some()
                || clients.iter().all(|client| client.lease.get(key).is_some())
        };

        for name in library.ignored.keys() {
            self.warn(
                WarningKind::IgnoredSetting,
                path.key(name),
                "is not simulated, so the results leave it out",
            );
        }
        for (name, value) in library.entries() {
            let keys = library.keys_depending_on(name);
            if keys.is_empty() {
                self.warn_no_effect(path.key(name), "the simulation does not use it");
            } else if keys.iter().all(is_overridden) {
                self.warn_no_effect(path.key(name), format!("\"{}\" overrides it", keys[0]));
            } else if let Some(CappedSetting { key, effective }) = features.capped_setting
                && keys.contains(&key)
                && value != SettingValue::Duration(effective)
            {
                self.warn(
                    WarningKind::Caveat,
                    path.key(name),
                    &format!("the server changes it to {effective}"),
                );
            }
        }

        if let Some(name) = service.setting_name("ttl")
            && !is_overridden(&"ttl")
        {
            self.check_ttl(path.key(name), service.default_ttl(), features);
        }
    }

    /// Warns if the lock service ignores the requested `ttl` or grants a different one.
    fn check_ttl(&mut self, path: Path<'_>, ttl: Ttl, features: Features) {
        /// Servers round a TTL up by less than this. Only larger changes deserve a warning.
        const ROUNDING: Duration = Duration::from_seconds(1);
        let system = self.service.system;
        let granted = (system.machine)().granted_ttl(&self.service, ttl);
        let (Ttl::After(ttl), Ttl::After(granted)) = (ttl, granted) else { return };

        if self.service.idle_timeout().is_some() {
            self.warn(WarningKind::Caveat, path, "only idle_timeout limits this lock");
        } else if !features.has_ttl {
            let title = system.title;
            self.warn(
                WarningKind::IgnoredSetting,
                path,
                &format!("not supported by the {title}; the lock never expires"),
            );
        } else if !(ttl..ttl + ROUNDING).contains(&granted) {
            self.warn(WarningKind::Caveat, path, &format!("the server changes it to {granted}"));
        }
    }

    fn check_group(&mut self, path: &Path<'_>, group: &Group) {
        let reads = group.reads.unwrap_or_default();
        let reason = format!("\"{}\" reads do not depend on it", reads.keyword());
        if group.drift_allowance_ppm.is_some() && reads != ReadMode::Lease {
            self.warn(WarningKind::IgnoredSetting, path.key("drift_allowance_ppm"), &reason);
        }
        for (index, rule) in group.disabled_rules.iter().enumerate() {
            let applies = match rule {
                SafetyRule::VoteRefusal => true,
                SafetyRule::QuietRestart => reads != ReadMode::LeaseWithoutClock,
                SafetyRule::CheckForEachRead => {
                    matches!(reads, ReadMode::Lease | ReadMode::LeaseWithoutClock)
                }
                SafetyRule::LeaseEndsAtTransfer | SafetyRule::MonotonicClock => {
                    reads == ReadMode::Lease
                }
            };
            if !applies {
                self.warn(WarningKind::IgnoredSetting, path.key("without").item(index), &reason);
            }
        }

        for (index, transfer) in group.transfers.iter().enumerate() {
            if transfer.at > self.kernel.until {
                let message = format!("has no effect: the run ends at {}", self.kernel.until);
                self.warn(WarningKind::UnusedFault, path.key("transfers").item(index), &message);
            }
        }

        let handles_renewals = false;
        for (index, replica) in group.replicas.iter().enumerate() {
            self.check_pauses(&path.key("replicas").item(index), &replica.pauses, handles_renewals);
        }
    }

    fn check_resource(&mut self, path: &Path<'_>, resource: &Resource) {
        let checks = resource.check.clone().unwrap_or_default();
        if resource.fence_on == Some(FenceOn::ReadsAndWrites) && checks.fence().is_none() {
            self.warn_no_effect(path.key("fence_on"), "the resource has no \"token\" check");
        }
        if resource.retention.is_some() && !checks.contains(Check::IdempotencyKey) {
            self.warn_no_effect(
                path.key("retention"),
                "the resource has no \"idempotency-key\" check",
            );
        }
        self.check_resource_clock(&path.key("clock"), resource);
    }

    fn check_resource_clock(&mut self, path: &Path<'_>, resource: &Resource) {
        const NEVER_READ: &str = "a resource never reads its wall clock";
        let clock = &resource.clock;
        if clock.rate_ppm.is_some() && resource.retention.is_none() {
            let reason = "a resource measures only its retention period";
            self.warn_no_effect(path.key("rate_ppm"), reason);
        }
        if clock.offset.is_some() {
            self.warn_no_effect(path.key("offset"), NEVER_READ);
        }
        if !clock.steps.is_empty() {
            self.warn_no_effect(path.key("steps"), NEVER_READ);
        }
    }

    fn check_steps(
        &mut self,
        list: &Path<'_>,
        steps: &[Step],
        lease: &LeaseSettings,
        features: Features,
    ) {
        for (index, step) in steps.iter().enumerate() {
            let path = list.item(index);
            let path = path.key(step.action.keyword());
            match &step.action {
                Action::Acquire { retry_every: Some(interval), .. }
                    if *interval != lease.retry.retry_every
                        && retries_at_expiry(lease, features) =>
                {
                    self.warn(WarningKind::Caveat, path.key("retry_every"), RETRIES_AT_EXPIRY);
                }
                Action::Write(write) => self.check_write(&path, write, features),
                Action::Repeat { times, every, steps } => {
                    if *times == 1 && every.is_some() && !takes_lock(steps) {
                        self.warn_no_effect(path.key("every"), "there is only one round");
                    }
                    self.check_steps(&path.key("steps"), steps, lease, features);
                }
                Action::Exit if index + 1 < steps.len() => {
                    self.warn_no_effect(list.item(index + 1), "the program exits first");
                    return;
                }
                _ => {}
            }
        }
    }

    fn check_write(&mut self, path: &Path<'_>, write: &Write, features: Features) {
        let scenario = self.scenario;
        // There is no resource if the write goes to the register of a Raft group.
        let resource = scenario.resource_written_by(write).map(|index| &scenario.resources[index]);
        let has_token = scenario.group.is_none() && features.has_tokens;
        if write.token == Some(TokenChoice::Absent) && !has_token {
            self.warn_no_effect(path.key("token"), "the client never has a token");
        }

        let checks = resource.and_then(|resource| resource.check.as_ref());
        let checks_keys = checks.is_some_and(|checks| checks.contains(Check::IdempotencyKey));
        // Except on a register, even an unchecked key marks the write as a side effect.
        let is_register = resource.is_none_or(|resource| {
            resource.kind == Some(ResourceKind::Register) || resource.initial.is_some()
        });
        if write.idempotency_key.is_some() && !checks_keys && is_register {
            let path = path.key("idempotency_key");
            self.warn(WarningKind::Caveat, path, "the target has no \"idempotency-key\" check");
        }

        if write.on_failure.is_some() && resource.is_none() {
            self.warn_no_effect(path.key("else"), "the group's register rejects no writes");
        }
    }

    /// Checks the pauses of the process at `path`. `handles_renewals` is whether the process sends
    /// or serves renewals, without which a pause of only its renewer does nothing.
    fn check_pauses(&mut self, path: &Path<'_>, pauses: &[Pause], handles_renewals: bool) {
        let list = path.key("pauses");
        for (index, pause) in pauses.iter().enumerate() {
            let path = list.item(index);
            for (key, value) in [("run", pause.run), ("stall", pause.stall)] {
                if value.is_some() && pause.cause != Some(PauseCause::CpuThrottle) {
                    self.warn_no_effect(path.key(key), "the cause is not \"cpu-throttle\"");
                }
            }
            if pause.scope == Some(Thread::Renewer) && !handles_renewals {
                let path = path.key("scope");
                self.warn(
                    WarningKind::UnusedFault,
                    path,
                    "the process has no renewal thread to pause",
                );
            }
        }
    }
}
