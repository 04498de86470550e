//! Switches a scenario to another lock service (a `System`), or to a client library's preset.
//!
//! Lock services differ in their settings, faults and limits. Whatever the new one does not support
//! is dropped, so that the scenario stays valid.

use crate::app::edit::{cure, experiment};
use crate::app::run::Run;
use leaseline_engine::model::resource::Check;
use leaseline_engine::model::service::System;
use leaseline_engine::run::compile;
use leaseline_engine::scenario::{
    Fault, Library, Preset, Resource, Scenario, Service, settings_error,
};
use leaseline_engine::sim::protocol::{LeaseOverrides, Ttl};
use leaseline_engine::sim::setting::{SettingKind, SettingValue};

/// Switches to `system`. Fencing and Stop before expiry need different settings with each lock
/// service, so they go off first and come back on afterward, wherever they can.
pub(in crate::app) fn set(scenario: &mut Scenario, system: System) {
    let mut stopping = Vec::from_iter(0..scenario.clients.len());
    stopping.retain(|client| experiment::take_stop_before_expiry(scenario, *client));
    let fenced = cure::take_fences(scenario);

    replace_system(scenario, system);

    for client in stopping {
        experiment::restore_stop_before_expiry(scenario, client);
    }
    if let Ok(cured) = cure::with_fences(scenario, &fenced) {
        *scenario = cured;
    }
}

/// Returns the scenario without the settings that [`set`] carries over by itself.
pub(crate) fn without_switches(scenario: &Scenario) -> Scenario {
    let mut plain = scenario.clone();
    for client in 0..plain.clients.len() {
        experiment::take_stop_before_expiry(&mut plain, client);
    }
    if !cure::take_fences(&mut plain).is_empty()
        && let Some(token) = plain.service.system.vocabulary.token
    {
        plain.service.settings.retain(|(key, _)| token.settings.iter().all(|it| it.key != *key));
    }
    plain
}

/// Switches to `system` and drops the settings and faults that it does not support.
fn replace_system(scenario: &mut Scenario, system: System) {
    let service = &mut scenario.service;
    // A preset belongs to one system. Only its TTL carries over.
    if service.preset.as_ref().is_some_and(|library| library.preset.system != system) {
        service.ttl = Some(service.effective_ttl());
        service.preset = None;
    }
    service.system = system;
    service.settings.retain(|(key, value)| has_setting(system, key, *value));
    if service.nodes.len() > system.nodes.max {
        service.nodes.clear();
        scenario.clients.iter_mut().for_each(|client| client.connects_to = None);
    }

    if !system.supports_lock_key {
        scenario.resources.iter_mut().for_each(remove_lock_key_check);
    }
    scenario.faults.retain(|fault| match fault {
        Fault::Service { fault, .. } => system.fault(fault).is_some(),
        _ => true,
    });
    for client in 0..scenario.clients.len() {
        drop_invalid_lease_settings(scenario, client);
    }
    drop_invalid_faults(scenario);

    let Ok(run) = Run::from_scenario(scenario) else { return };
    if run.warnings.iter().any(|warning| warning.path == "service.first_token") {
        scenario.service.first_token = None;
    }
    // A TTL that the lock ignores would still be shown as its expiry.
    let never_expires = run.report.history.grants.first().is_some_and(|it| it.expires_at.is_none());
    let without_ttl = Service { ttl: None, ..scenario.service.clone() };
    if never_expires && without_ttl.effective_ttl() == Ttl::Never {
        scenario.service = without_ttl;
    }
}

/// Resets one setting after another until the lock service accepts the client's lease settings.
fn drop_invalid_lease_settings(scenario: &mut Scenario, client: usize) {
    while let Some(error) = settings_error(scenario, client) {
        // An error without a key is about the TTL that the client inherits from the service.
        if let Some(key) = error.key {
            scenario.clients[client].lease.clear(key);
        } else if scenario.service.ttl.is_some() {
            scenario.service.ttl = None;
        } else {
            // Reached only if a system rejects its own defaults, which none does.
            scenario.clients[client].lease = LeaseOverrides::default();
        }
    }
}

/// Switches to a preset, and drops the settings that would override the library's defaults.
pub(super) fn set_preset(scenario: &mut Scenario, preset: &'static Preset) {
    let library = Library::new(preset);
    let service = &mut scenario.service;
    service.settings.retain(|(key, _)| library.general_value(key).is_none());
    service.ttl = None;
    service.preset = Some(library);
    scenario.clients.iter_mut().for_each(|client| client.lease = LeaseOverrides::default());
    set(scenario, preset.system);
}

/// Drops the faults that have become invalid, such as those of a node that no longer exists.
fn drop_invalid_faults(scenario: &mut Scenario) {
    if compile(scenario).is_ok() {
        return;
    }
    // If the scenario is invalid even without faults, they are not to blame.
    let base = Scenario { faults: Vec::new(), ..scenario.clone() };
    if compile(&base).is_err() {
        return;
    }
    scenario.faults.retain(|fault| {
        let with_only_this_fault = Scenario { faults: vec![fault.clone()], ..base.clone() };
        compile(&with_only_this_fault).is_ok()
    });
}

fn remove_lock_key_check(resource: &mut Resource) {
    let Some(checks) = resource.check.take() else { return };
    let others = checks.as_slice().iter().copied().filter(|check| *check != Check::LockKey);
    let others: Vec<_> = others.collect();
    resource.check = (!others.is_empty()).then(|| others.into());
}

/// Returns `true` if `system` has a setting called `key` that takes this kind of value.
fn has_setting(system: System, key: &str, value: SettingValue) -> bool {
    let setting = system.setting(key).map(|entry| &entry.setting);
    setting.is_some_and(|setting| match (setting.kind, value) {
        (SettingKind::Keyword(keywords), SettingValue::Keyword(keyword)) => {
            keywords().contains(&keyword)
        }
        (SettingKind::Duration { allow_never, .. }, SettingValue::Never) => allow_never,
        (SettingKind::Duration { .. }, SettingValue::Duration(_))
        | (SettingKind::Number(_), SettingValue::Number(_)) => true,
        _ => false,
    })
}

/// Returns whether grants carry tokens, or `None` if the lock was never granted.
pub(crate) fn issues_tokens(run: &Run) -> Option<bool> {
    run.report.history.grants.first().map(|grant| grant.token.is_some())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_lock_warns_about_the_first_token_of_another() {
        for system in System::ALL {
            let mut scenario =
                leaseline_verify::fixtures::gallery_document("two-deposits").scenario;
            set(&mut scenario, *system);
            let warnings = scenario.run().unwrap().warnings;
            assert!(warnings.iter().all(|it| it.path != "service.first_token"), "{warnings:?}");
        }
    }

    #[test]
    fn removes_only_the_unsupported_lock_key_check() {
        let checks = |all: &[Check]| Some(all.to_vec().into());
        let resource = |check| Resource { check, ..Resource::default() };
        let both = resource(checks(&[Check::Version, Check::LockKey]));
        let resources = vec![both, resource(checks(&[Check::LockKey]))];
        for system in System::ALL.iter().filter(|system| !system.supports_lock_key) {
            let mut scenario = Scenario { resources: resources.clone(), ..Scenario::default() };
            set(&mut scenario, *system);
            let remaining: Vec<_> =
                scenario.resources.into_iter().map(|resource| resource.check).collect();
            assert_eq!(remaining, [checks(&[Check::Version]), None], "{}", system.keyword);
        }
    }

    #[test]
    fn a_lock_that_never_expires_keeps_no_ttl() {
        let page = crate::app::state::page("two-deposits");
        for system in System::ALL {
            let mut scenario = Scenario::clone(page.scenario());
            set(&mut scenario, *system);
            let warnings = format!("{:?}", scenario.run().unwrap().warnings);
            assert!(!warnings.contains("never expires"), "{}: {warnings}", system.keyword);
        }
    }

    #[test]
    fn edits_use_the_presets_settings_until_the_system_changes() {
        use crate::app::edit::{Edit, Path, ValueEdit};
        use serde_json::json;

        let mut scenario: Scenario =
            serde_json::from_value(json!({ "leaseline": 1, "clients": [{ "name": "A" }] }))
                .unwrap();
        let mut apply = |edit: Edit| {
            edit.apply(&mut scenario).unwrap();
            leaseline_engine::scenario::print(&scenario)["service"].clone()
        };
        apply(Edit::Preset(Preset::named("client-go").unwrap()));
        let path = Path::default().key("service").key("preset").key("RetryPeriod");
        apply(Edit::Value(path, ValueEdit::Put("1".into())));
        let service = apply(Edit::Ttl(serde_json::from_value(json!("20s")).unwrap()));
        let preset = json!({ "name": "client-go", "LeaseDuration": "20s", "RetryPeriod": "1s" });
        assert_eq!(service["preset"], preset);
        assert_eq!(service.get("ttl"), None);

        assert_eq!(apply(Edit::System(System::default())), json!({ "ttl": "20s" }));
    }
}
