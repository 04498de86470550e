//! Describes what else changes when the scenario gets another lock service.

use crate::app::describe;
use crate::app::edit::{cure, issues_tokens, without_switches};
use crate::app::run::Run;
use leaseline_engine::scenario::{Fault, Scenario};
use leaseline_engine::sim::protocol::LeaseOverrides;

/// Describes each side effect of switching lock services in one sentence.
pub(super) fn side_effects(before: &Scenario, after: &Scenario) -> Option<String> {
    let name = after.service.system.name;
    // A scenario that cannot run has no effects to compare. The page shows its error elsewhere.
    let (Ok(old), Ok(new)) = (Run::from_scenario(before), Run::from_scenario(after)) else {
        return None;
    };

    let mut sentences = Vec::new();
    sentences.extend(describe_token_change(after, &old, &new));
    if after.is_fenced() {
        sentences.extend(cure::side_effects(before, after));
    }

    let faults = dropped_faults(before, after).join(", ");
    if !faults.is_empty() {
        sentences.push(format!("Removed faults that {name} does not support: {faults}."));
    }
    let settings = dropped_settings(&without_switches(before), after).join(", ");
    if !settings.is_empty() {
        sentences.push(format!("Reset settings that {name} does not support: {settings}."));
    }

    if old.plan.ttl != new.plan.ttl {
        let ttl = new.plan.ttl.map_or_else(
            || "never expires".to_owned(),
            |ttl| format!("expires after {}", describe::duration(ttl)),
        );
        sentences.push(format!("With {name}, a lease that is not renewed {ttl}."));
    }

    let renew_interval =
        |run: &Run| run.plan.clients.first().and_then(|client| client.lease.renew_every);
    match (renew_interval(&old), renew_interval(&new)) {
        (old_interval, Some(interval)) if old_interval != Some(interval) => {
            let interval = describe::duration(interval);
            sentences.push(format!("The default client for {name} renews every {interval}."));
        }
        (Some(_), None) => sentences.push(format!("The default client for {name} does not renew.")),
        _ => {}
    }
    (!sentences.is_empty()).then(|| sentences.join(" "))
}

/// Says that the lock service of `after` issues tokens, or does not, if that is a change.
fn describe_token_change(after: &Scenario, old: &Run, new: &Run) -> Option<String> {
    // A run without a grant does not show that tokens are missing.
    let may_have_tokens = |run: &Run| issues_tokens(run).unwrap_or(true);
    if may_have_tokens(old) == may_have_tokens(new) {
        return None;
    }

    let name = after.service.system.name;
    let first_resource = after.resources.first();
    if !may_have_tokens(new) {
        let storage = first_resource.map_or("storage", |resource| &resource.name);
        return Some(format!("{name} issues no tokens, so {storage} has nothing to check."));
    }

    let mut resources = after.resources.iter().zip(&new.plan.run_info.checks);
    let unchecked =
        resources.find(|(_, checks)| !checks.iter().any(|check| check.compares_tokens()));
    Some(if let Some((resource, _)) = unchecked {
        format!("{name} issues tokens, but {} does not check them.", resource.name)
    } else if let Some(resource) = first_resource {
        format!("{name} issues tokens, and {} checks them.", resource.name)
    } else {
        format!("{name} issues tokens.")
    })
}

/// Returns the titles of the faults that the new lock service does not support.
fn dropped_faults(before: &Scenario, after: &Scenario) -> Vec<&'static str> {
    let mut titles = Vec::new();
    for fault in before.faults.iter().filter(|fault| !after.faults.contains(fault)) {
        let title = match fault {
            Fault::Service { fault, .. } => {
                before.service.system.fault(fault).map(|fault| fault.title)
            }
            // Any other fault is dropped only if it has become invalid, as when its node is gone.
            _ => Some("faults of individual nodes"),
        };
        if let Some(title) = title
            && !titles.contains(&title)
        {
            titles.push(title);
        }
    }
    titles
}

/// Returns the names of the settings that were reset to their defaults.
fn dropped_settings(before: &Scenario, after: &Scenario) -> Vec<&'static str> {
    let old = &before.service;
    let new = &after.service;
    let mut names = Vec::new();
    if old.preset.is_some() && new.preset.is_none() {
        names.push("preset");
    }
    if old.nodes.len() > new.nodes.len() {
        names.push("nodes");
    }
    let is_kept = |key: &str| new.settings.iter().any(|(other, _)| *other == key);
    names.extend(old.settings.iter().map(|(key, _)| *key).filter(|key| !is_kept(key)));

    for (old_client, new_client) in before.clients.iter().zip(&after.clients) {
        let is_dropped =
            |key: &&str| old_client.lease.get(key).is_some() && new_client.lease.get(key).is_none();
        for key in LeaseOverrides::KEYS.iter().copied().filter(is_dropped) {
            if !names.contains(&key) {
                names.push(key);
            }
        }
    }
    names
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::app::command::Command;
    use crate::app::edit::{self, Edit};
    use crate::app::state::page;
    use leaseline_course::gallery::gallery;
    use leaseline_engine::model::resource::Check;
    use leaseline_engine::model::service::System;
    use leaseline_engine::scenario::Document;
    use leaseline_engine::sim::setting::SettingValue;
    use serde_json::{Value, json};

    fn run_with(scenario: &Scenario, system: System) -> Result<Run, String> {
        let mut changed = scenario.clone();
        crate::app::edit::system::set(&mut changed, system);
        Run::from_scenario(&changed).map_err(|errors| errors.to_string())
    }

    /// Returns the first lock service after the default whose run of `paused-holder` matches.
    fn find_system(predicate: impl Fn(&Run) -> bool) -> System {
        let scenario = page("paused-holder").scenario().clone();
        let first_match = System::ALL
            .iter()
            .skip(1)
            .find(|system| run_with(&scenario, **system).is_ok_and(|run| predicate(&run)));
        *first_match.expect("a matching lock service")
    }

    #[test]
    fn switching_keeps_clients_and_is_one_undo_step() {
        let mut app = page("paused-holder");
        let before = app.scenario().clone();
        assert_eq!(app.document.side_effect(), None);
        app.apply(Command::Edit(Edit::System(find_system(|run| issues_tokens(run) == Some(true)))));
        let after = app.scenario();
        assert_eq!(after.clients, before.clients);
        assert_eq!(after.resources, before.resources);

        app.apply(Command::Undo);
        assert_eq!(*app.scenario(), before);
    }

    #[test]
    fn without_a_token_storage_has_nothing_to_check() {
        let mut app = page("two-deposits");
        let needs_counter = |system: &&System| {
            let run = run_with(app.scenario(), **system).unwrap();
            issues_tokens(&run) == Some(false) && system.vocabulary.token.is_some()
        };
        let system = *System::ALL.iter().find(needs_counter).unwrap();
        app.apply(Command::Edit(Edit::System(system)));
        let summary = app.document.side_effect().unwrap_or_default();
        assert!(
            summary.contains(" issues no tokens, so storage has nothing to check."),
            "{summary}"
        );
        app.apply(Command::Edit(Edit::Cure(true)));
        let side_effect = app.document.side_effect().expect("the lock needs a counter");
        assert!(side_effect.starts_with("The token is now "), "{side_effect}");
    }

    #[test]
    fn every_check_that_compares_tokens_counts_as_checking_them() {
        let tokenless = find_system(|run| issues_tokens(run) == Some(false));
        for check in [Check::Token, Check::TokenOneWriter, Check::TokenEqual] {
            let mut after = Scenario::clone(page("paused-holder").scenario());
            after.resources[0].check = Some(check.into());
            let old = run_with(&after, tokenless).unwrap();
            let new = run_with(&after, after.service.system).unwrap();
            let sentence = describe_token_change(&after, &old, &new).unwrap();
            assert!(sentence.ends_with("and storage checks them."), "{check:?}: {sentence}");
        }
    }

    fn has_leader_changes(system: &System) -> bool {
        system.fault("leader-change").is_some()
    }

    /// Switches from `service` to the lock service `to`, and describes the side effects. The
    /// scenario has a leader change, and one client with the settings in `lease`.
    fn summarize(service: &Value, lease: &Value, to: System) -> String {
        let file = json!({
            "leaseline": 1, "until": "1m", "service": service,
            "clients": [{ "name": "A", "lease": lease, "steps": [{ "acquire": {} }] }],
            "faults": [{ "at": "5s", "service": "leader-change" }]
        });
        let before =
            Document::from_value(file).unwrap_or_else(|errors| panic!("{errors}")).scenario;
        let mut after = before.clone();
        edit::system::set(&mut after, to);
        side_effects(&before, &after).unwrap_or_default()
    }

    #[test]
    fn summary_lists_every_side_effect() {
        // Start from a lock service with leader changes, and spell out one of its own settings.
        let mut systems = System::ALL.iter().filter(|system| has_leader_changes(system));
        let from = systems.find_map(|system| {
            let first = system.settings.first()?;
            let SettingValue::Keyword(keyword) = first.default else { return None };
            let key = first.setting.key;
            Some((key, json!({ "system": system.keyword, key: keyword })))
        });
        let (key, service) = from.expect("a lock service whose first setting is a keyword");

        // Switch to one that has neither leader changes nor tokens.
        let to = find_system(|run| {
            let system = run.plan.coordinator.lock().unwrap().system;
            issues_tokens(run) == Some(false) && !has_leader_changes(&system)
        });
        let summary = summarize(&service, &json!({}), to);
        for part in [" issues no tokens", "lock service leader change", key] {
            assert!(summary.contains(part), "{part}: {summary}");
        }
    }

    #[test]
    fn summary_lists_unsupported_client_settings() {
        let from = System::ALL.iter().copied().find(has_leader_changes).expect("a match");
        let service = json!({ "system": from.keyword });
        // Some lock services require the renewal interval to be shorter than the TTL.
        let lease = json!({ "ttl": "10s", "renew_every": "10s" });
        let mut summaries = System::ALL.iter().map(|to| summarize(&service, &lease, *to));
        assert!(summaries.any(|summary| summary.contains("renew_every")));
    }

    #[test]
    fn reports_explain_late_writes() {
        let scenario = page("paused-holder").scenario().clone();
        let reports = System::ALL.iter().filter_map(|system| run_with(&scenario, *system).ok());
        let reports: Vec<_> = reports.map(|run| run.report.clone()).collect();
        let accepted = |sentence: &str| sentence.contains("accepted A's late write.");
        assert!(reports.iter().any(|report| accepted(&report.headline.to_string())));
    }

    #[test]
    fn every_gallery_scenario_runs_with_every_lock_service() {
        for entry in gallery() {
            let scenario = page(entry.name).scenario().clone();
            // A Raft group has no lock service.
            if scenario.group.is_some() {
                continue;
            }
            for system in System::ALL {
                let run = run_with(&scenario, *system).map(|_| ());
                assert_eq!(run, Ok(()), "{} with {}", entry.name, system.name);
            }
        }
    }
}
