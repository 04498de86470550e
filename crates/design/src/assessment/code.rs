//! Chooses the code that a user can paste for a design, or for a change to it.
//!
//! The code that takes the lock comes from the library's preset. The code for the target's checks is
//! SQL that suits any library.

use leaseline_engine::model::resource::{Check, ResourceKind};
use leaseline_engine::scenario::{Action, CodeBlock, FenceOn, Resource, Scenario, Step};

use super::sql::{Placeholders, Table};
use crate::remedy::{any_step, is_blind};

/// Returns the code that `changed` has and `original` does not.
pub(super) fn change_code(original: &Scenario, changed: &Scenario) -> Vec<CodeBlock> {
    let unchanged = design_code(original);
    let mut blocks = design_code(changed);
    blocks.retain(|block| !unchanged.contains(block));
    blocks
}

/// Returns the code for a design's lock and its checks.
pub(super) fn design_code(scenario: &Scenario) -> Vec<CodeBlock> {
    let checks: Vec<_> =
        (0..scenario.resources.len()).map(|index| shown_checks(scenario, index)).collect();
    let library = scenario.service.preset.as_ref();
    let mut blocks =
        library.map(|library| library.configuration(&checks.concat())).unwrap_or_default();
    for (index, checks) in checks.iter().enumerate() {
        for block in target_code(scenario, index, checks) {
            if !blocks.contains(&block) {
                blocks.push(block);
            }
        }
    }
    blocks
}

/// Returns the checks of the resource at `index` that the code makes.
fn shown_checks(scenario: &Scenario, index: usize) -> Vec<Check> {
    let resource = &scenario.resources[index];
    let checks = resource.check.iter().flat_map(|checks| checks.as_slice());
    let shown: Vec<_> = checks
        .filter(|check| !check.is_noop() && is_as_in_code(scenario, resource, **check))
        .map(|check| if check.is_fence() { Check::Token } else { *check })
        .collect();

    // Only a library's code can check the lock, and only the SQL records a key. Either
    // write alone would be weaker than the design.
    match shown[..] {
        [Check::LockKey, Check::IdempotencyKey] | [Check::IdempotencyKey, Check::LockKey] => {
            Vec::new()
        }
        _ => shown,
    }
}

/// Returns whether a design makes `check` in the way that the code does, which is the most reliable
/// way. For a weaker variant, the code would show a better design than the user has.
fn is_as_in_code(scenario: &Scenario, resource: &Resource, check: Check) -> bool {
    let vocabulary = scenario.service.system.vocabulary;
    let has_settings = |settings| !scenario.service.clone().configure(settings);
    if check == Check::LockKey {
        return has_settings(vocabulary.own_store_settings);
    }
    if !check.is_fence() {
        return true;
    }
    let is_update = |step: &Step| matches!(&step.action, Action::Write(write) if !is_blind(write));
    let needs_fenced_reads =
        scenario.clients.iter().any(|client| any_step(&client.steps, &is_update));
    vocabulary.token.is_none_or(|token| has_settings(token.settings))
        && (resource.fence_on == Some(FenceOn::ReadsAndWrites) || !needs_fenced_reads)
}

/// Returns the code with which the resource at `index` makes `checks`.
fn target_code(scenario: &Scenario, index: usize, checks: &[Check]) -> Vec<CodeBlock> {
    let service = &scenario.service;
    let has_key = checks.contains(&Check::IdempotencyKey);
    if scenario.resource_kind(index) == ResourceKind::Effects {
        let title = "Send the provider the same key on every attempt";
        let request = include_str!("../../snippets/idempotency-key.http");
        return Vec::from_iter(has_key.then(|| CodeBlock::new(title, "http", request)));
    }
    if checks == [Check::LockKey] {
        // A preset has this check in its own templates.
        let applies = service.system.vocabulary.runs_lua_scripts && service.preset.is_none();
        let script = include_str!("../../snippets/lock-key.lua");
        return Vec::from_iter(
            applies.then(|| CodeBlock::new("Write while the lock is held", "lua", script)),
        );
    }

    let token_name = service.system.vocabulary.token.and_then(|token| token.name);
    let is_only_resource = scenario.resources.len() == 1;
    let table = Table {
        name: if is_only_resource { "report".to_owned() } else { format!("report_{}", index + 1) },
        resource: &scenario.resources[index].name,
        token: checks
            .contains(&Check::Token)
            .then(|| token_name.unwrap_or("the number that came with the lock")),
        version: checks.contains(&Check::Version).then_some(service.system.vocabulary.version),
        has_key,
        is_scheduled: scenario.period().is_some(),
        is_for_go: service
            .preset
            .iter()
            .flat_map(|library| &library.preset.templates)
            .any(|template| template.language == "go"),
        placeholders: service
            .preset
            .as_ref()
            .map(|library| Placeholders::of(library.preset))
            .unwrap_or_default(),
    };
    table.code()
}
