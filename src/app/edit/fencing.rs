//! The fencing switch.
//!
//! A token check alone often rejects every write, or still loses updates. Turning fencing on
//! therefore also sets up what the check relies on, or says why nothing can.
//!
//! A resource's *fence* is the highest token that it has seen; it rejects lower ones. The `targets`
//! in this file are the indices of the resources that are to get a token check.

use std::rc::Rc;

use leaseline_analysis::Analyze as _;
use leaseline_design::remedy::with_keyed_additions;
use leaseline_engine::Verdict;
use leaseline_engine::model::client::TokenChoice;
use leaseline_engine::model::resource::{Check, Checks, ResourceKind};
use leaseline_engine::scenario::{FenceOn, Resource, Scenario, Service, Write};
use leaseline_engine::sim::protocol::{Outcome, ReadMode};

use crate::app::describe::list;
use crate::app::edit::operation::{for_each_write, writes};
use crate::app::edit::{EditError, not_found, system};

/// The reason that a design cannot be fenced, and the nearest design that works.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Refusal {
    /// One or two sentences.
    pub reason: String,
    pub alternative: Option<Alternative>,
}

/// A change that protects a design without a fencing token from its lock service.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Alternative {
    /// The change as an imperative, such as "Use idempotency keys".
    pub label: &'static str,
    pub scenario: Rc<Scenario>,
}

/// Returns `scenario` with the token checks that its `earlier` version had, flaws included. Returns
/// `None` if they no longer fit the design.
pub(in crate::app) fn restored(scenario: &Scenario, earlier: &Scenario) -> Option<Scenario> {
    if scenario.service.system != earlier.service.system {
        return None;
    }
    let mut restored = scenario.clone();
    for (resource, old) in restored.resources.iter_mut().zip(&earlier.resources) {
        let mut switched_off = old.clone();
        switched_off.remove_fence();
        if old.compares_tokens() && resource.checks() == switched_off.checks() {
            resource.check.clone_from(&old.check);
            resource.fence_on = old.fence_on;
        }
    }
    if restored == *scenario || (rejects_every_write(&restored) && !rejects_every_write(earlier)) {
        return None;
    }
    // Any resource that was added in the meantime still needs a check.
    turned_on(&restored).ok()
}

/// Returns the scenario with fencing on.
pub(crate) fn turned_on(scenario: &Scenario) -> Result<Scenario, Refusal> {
    if scenario.is_fenced() {
        return Ok(scenario.clone());
    }
    let targets = targets(scenario);
    let fenced = if targets.is_empty() {
        Err(why_no_target(scenario))
    } else {
        with_fences(scenario, &targets)
    };
    fenced.map_err(|reason| Refusal { reason, alternative: alternative(scenario, &targets) })
}

/// Chooses the resources that get a token check: those without any check. If every resource has
/// some other check, they all get the token check too, unless one of them is an external API.
fn targets(scenario: &Scenario) -> Vec<usize> {
    let resources = &scenario.resources;
    let all = 0..resources.len();
    let unchecked: Vec<_> = all.clone().filter(|index| resources[*index].is_unchecked()).collect();
    let has_external = resources.iter().any(|resource| is_external(scenario, resource));
    if unchecked.is_empty() && !has_external { all.collect() } else { unchecked }
}

/// Returns whether a resource is an API that cannot compare tokens, though it may recognize keys.
fn is_external(scenario: &Scenario, resource: &Resource) -> bool {
    let index = scenario.resources.iter().position(|other| other.name == resource.name);
    let has_effects =
        index.is_some_and(|index| scenario.resource_kind(index) == ResourceKind::Effects);
    let only_deduplicates = has_effects && resource.checks() == [Check::IdempotencyKey];
    resource.checks().contains(&Check::External) || only_deduplicates
}

/// Explains why no resource can be given a token check.
fn why_no_target(scenario: &Scenario) -> String {
    if let Some(api) = scenario.resources.iter().find(|resource| is_external(scenario, resource)) {
        let name = &api.name;
        return if api.checks().contains(&Check::IdempotencyKey) {
            format!(
                "{name} cannot check a token. It recognizes repeats by their idempotency key \
                 instead."
            )
        } else {
            format!("{name} is an external API, so it cannot check a token.")
        };
    }
    let reason = if scenario.group.is_some() {
        "The replicas already reject writes from an old term, and there is no other storage to \
         fence."
    } else {
        "No client writes, so there is nothing to fence. Add a write under More."
    };
    reason.to_owned()
}

/// Makes the resources at `targets` check tokens, and gives the clients tokens that work.
fn with_fences(scenario: &Scenario, targets: &[usize]) -> Result<Scenario, String> {
    let mut fenced = scenario.clone();
    if scenario.group.is_none() {
        if !scenario.service.can_issue_tokens() {
            return Err(format!(
                "{} issues no token that the storage could check.",
                scenario.service.system.name
            ));
        }
        fenced.service.use_best_token();
    }

    for &index in targets {
        add_check(&mut fenced, index, Check::Token);
        // If a write depends on a read, the read must raise the fence too. Otherwise an old holder
        // can write between a new holder's read and its write.
        let is_computed = |write: &Write| write.depends_on_read.unwrap_or(write.add.is_some());
        let mut all_writes = scenario.clients.iter().flat_map(|client| writes(&client.steps));
        if all_writes.any(|write| is_computed(write) && goes_to(scenario, write, index)) {
            fenced.resources[index].fence_on = Some(FenceOn::ReadsAndWrites);
        }
    }

    // Make every write carry its client's own token, which is the default.
    for client in &mut fenced.clients {
        for_each_write(&mut client.steps, &mut |write| {
            write.token.take_if(|token| *token != TokenChoice::Own);
        });
    }

    if rejects_every_write(&fenced) {
        // The scenario may set an initial fence for another lock service, whose tokens are higher.
        for &index in targets {
            fenced.resources[index].highest_token = None;
        }
    }
    if rejects_every_write(&fenced) {
        return Err(
            "The writes are sent without the lock, so they have no token to check.".to_owned()
        );
    }
    Ok(fenced)
}

/// Returns whether a write targets the resource at an index. The default target is the first one.
fn goes_to(scenario: &Scenario, write: &Write, resource: usize) -> bool {
    write.to.as_ref().map_or(resource == 0, |name| *name == scenario.resources[resource].name)
}

/// Returns whether there are writes, but none is accepted even without pauses and faults.
fn rejects_every_write(scenario: &Scenario) -> bool {
    let mut calm = Scenario { faults: Vec::new(), ..scenario.clone() };
    calm.clients.iter_mut().for_each(|client| client.pauses.clear());
    calm.run().is_ok_and(|run| {
        let writes = &run.report.history.writes;
        !writes.is_empty() && writes.iter().all(|write| write.outcome == Outcome::Rejected)
    })
}

/// Adds a check in front of a resource's other checks.
fn add_check(scenario: &mut Scenario, index: usize, check: Check) {
    let others = scenario.resources[index].checks().iter().copied();
    let others = others.filter(|other| !other.is_noop() && *other != check);
    let all: Vec<_> = [check].into_iter().chain(others).collect();
    replace_checks(scenario, index, all.into());
}

/// Replaces a resource's checks, and keeps its kind.
///
/// An omitted kind is inferred, in part from the checks, so the old kind may have to be written
/// down. An external API is the exception: it takes the kind that its check implies.
fn replace_checks(scenario: &mut Scenario, index: usize, checks: Checks) {
    let kind = scenario.resource_kind(index);
    let is_external = checks.contains(Check::External);
    scenario.resources[index].check = Some(checks);
    if !is_external && scenario.resource_kind(index) != kind {
        scenario.resources[index].kind = Some(kind);
    }
}

/// Makes `check` a resource's only check, apart from any check of idempotency keys.
pub(super) fn set_check(
    scenario: &mut Scenario,
    index: usize,
    check: Check,
) -> Result<(), EditError> {
    if index >= scenario.resources.len() {
        return Err(not_found("resource"));
    }
    let had_keys = scenario.resources[index].checks().contains(&Check::IdempotencyKey);
    replace_checks(scenario, index, check.into());
    if !check.compares_tokens() {
        scenario.resources[index].fence_on = None;
    } else if scenario.group.is_none() && rejects_every_write(scenario) {
        // The clients have no usable tokens yet. `with_fences` sets them up, but also adds the
        // plain token check, which `check` must replace again.
        let mut fenced = with_fences(scenario, &[index]).map_err(EditError)?;
        replace_checks(&mut fenced, index, check.into());
        *scenario = fenced;
    }
    if had_keys && check != Check::External {
        add_check(scenario, index, Check::IdempotencyKey);
    }
    Ok(())
}

/// Makes the clients send idempotency keys and a resource check them, or removes that check.
pub(super) fn set_keys(
    scenario: &mut Scenario,
    index: usize,
    is_on: bool,
) -> Result<(), EditError> {
    let resource = scenario.resources.get(index).ok_or_else(|| not_found("resource"))?;
    if !is_on {
        let mut others = resource.checks().to_vec();
        others.retain(|check| *check != Check::IdempotencyKey);
        replace_checks(
            scenario,
            index,
            if others.is_empty() { Checks::default() } else { others.into() },
        );
        return Ok(());
    }

    if resource.initial.is_some() {
        let refusal = "The program is too long to give each addition its own key.";
        *scenario = with_keyed_additions(scenario, index).ok_or(EditError(refusal.to_owned()))?;
    }
    add_check(scenario, index, Check::IdempotencyKey);
    send_keys(scenario, index);
    Ok(())
}

/// Gives each write to a resource a key that names its work, unless it has a key.
fn send_keys(scenario: &mut Scenario, index: usize) {
    let unchanged = scenario.clone();
    for client in &mut scenario.clients {
        for_each_write(&mut client.steps, &mut |write| {
            if goes_to(&unchanged, write, index) && !write.value.is_empty() {
                write.idempotency_key.get_or_insert_with(|| write.value.clone());
            }
        });
    }
}

/// Returns the smallest change that protects the design or, failing that, stops this run's harm.
fn alternative(scenario: &Scenario, targets: &[usize]) -> Option<Alternative> {
    let is_covered =
        |scenario: &Scenario| scenario.guarantee().is_ok_and(|it| it.covers_each_resource());
    let is_harmless = |scenario: &Scenario| {
        scenario.run().is_ok_and(|run| run.report.verdict != Verdict::Harmful)
    };

    let mut working = candidates(scenario, targets);
    working.retain(|candidate| {
        let changed = &*candidate.scenario;
        changed != scenario && is_harmless(changed) && !rejects_every_write(changed)
    });
    if let Some(protecting) = working.iter().find(|candidate| is_covered(&candidate.scenario)) {
        return Some(protecting.clone());
    }
    // A change that protects nothing is worth offering only if there is harm to stop.
    let smallest = working.into_iter().next()?;
    (!is_harmless(scenario)).then_some(smallest)
}

/// Returns the changes that could take the place of a token check at `targets`, smallest first.
/// A change that does not apply yields the same scenario, which [`alternative`] filters out.
fn candidates(scenario: &Scenario, targets: &[usize]) -> Vec<Alternative> {
    let mut with_keys = scenario.clone();
    for index in 0..with_keys.resources.len() {
        if with_keys.resource_kind(index) == ResourceKind::Effects {
            add_check(&mut with_keys, index, Check::IdempotencyKey);
            send_keys(&mut with_keys, index);
            with_keys.resources[index].retention = None;
        }
    }

    let mut with_read_index = scenario.clone();
    if let Some(group) = &mut with_read_index.group {
        group.reads = Some(ReadMode::ReadIndex);
    }

    let with_check = |check| {
        let mut checked = scenario.clone();
        for &index in targets {
            add_check(&mut checked, index, check);
        }
        checked
    };

    let mut with_default_lock = scenario.clone();
    if scenario.group.is_none() {
        system::set(&mut with_default_lock, Service::default().system);
    }

    let candidate = |label, scenario| Alternative { label, scenario: Rc::new(scenario) };
    let mut candidates = vec![
        candidate("Use idempotency keys", with_keys),
        candidate("Read with ReadIndex", with_read_index),
        candidate("Use compare-and-set", with_check(Check::Version)),
        candidate("Check the lock with each write", with_check(Check::LockKey)),
    ];
    if !targets.is_empty()
        && let Ok(fenced) = with_fences(&with_default_lock, targets)
    {
        candidates.push(candidate("Use a lock that issues tokens", fenced));
    }
    candidates
}

/// Describes what else had to change for a token check to work.
pub(crate) fn side_effects(before: &Scenario, after: &Scenario) -> Option<String> {
    let mut sentences = Vec::new();
    if before.service != after.service {
        // Repeat the change on a copy to learn the token's name.
        if let Some(token) = before.service.clone().use_best_token() {
            sentences.push(format!("The token is now {token}."));
        }
    }

    let fences_reads = |resource: &Resource| resource.fence_on == Some(FenceOn::ReadsAndWrites);
    let mut pairs = before.resources.iter().zip(&after.resources);
    if pairs.any(|(old, new)| !fences_reads(old) && fences_reads(new)) {
        sentences.push("Reads raise the fence too, because the writes depend on them.".to_owned());
    }

    let external =
        after.resources.iter().filter(|resource| resource.checks().contains(&Check::External));
    let external: Vec<_> = external.map(|resource| resource.name.as_str()).collect();
    if !external.is_empty() {
        sentences.push(format!("{} cannot check a token.", list(&external)));
    }
    (!sentences.is_empty()).then(|| sentences.join(" "))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::app::command::Command;
    use crate::app::edit::Edit;
    use crate::app::state::page;
    use leaseline_course::gallery::gallery;
    use leaseline_engine::model::service::System;
    use leaseline_engine::scenario::Document;

    fn with_checks(checks: &[Check]) -> Scenario {
        let mut scenario = Scenario::clone(page("paused-holder").scenario());
        scenario.resources[0].check = Some(checks.to_vec().into());
        scenario
    }

    #[test]
    fn turning_fencing_off_keeps_other_checks() {
        let mut scenario = with_checks(&[Check::Token, Check::IdempotencyKey]);
        assert!(scenario.is_fenced());
        scenario.remove_fences();
        assert_eq!(scenario.resources[0].checks(), [Check::IdempotencyKey]);
    }

    #[test]
    fn switching_off_and_on_gives_back_the_design() {
        for entry in gallery() {
            let mut app = page(entry.name);
            let variants = app.document.version().source.document.variants.clone();
            for variant in variants.into_iter().map(|it| Some(it.name)).chain([None]) {
                app.apply(Command::SelectVariant(variant));
                let before = Scenario::clone(app.scenario());
                if before.is_fenced() {
                    app.apply(Command::Edit(Edit::Fencing(false)));
                    app.apply(Command::Edit(Edit::Fencing(true)));
                    let after = Scenario { until: before.until, ..Scenario::clone(app.scenario()) };
                    assert_eq!(after, before, "{}", entry.name);
                }
            }
        }
    }

    #[test]
    fn switching_on_again_sets_up_the_tokens_again() {
        for example in ["two-deposits", "paused-holder"] {
            for system in System::ALL {
                let mut app = page(example);
                app.apply(Command::Edit(Edit::System(*system)));
                app.apply(Command::Edit(Edit::Fencing(true)));
                let first = app.scenario().clone();
                app.apply(Command::Edit(Edit::Fencing(false)));
                app.apply(Command::Edit(Edit::Fencing(true)));
                assert_eq!(*app.scenario(), first, "{example} with {}", system.name);
            }
        }
    }

    #[test]
    fn one_unchecked_resource_turns_the_switch_off() {
        let mut scenario = with_checks(&[Check::Token]);
        scenario.resources.push(Resource { name: "cache".into(), ..Resource::default() });
        assert!(!scenario.is_fenced());
        assert!(turned_on(&scenario).unwrap().is_fenced());
    }

    #[test]
    fn an_external_api_is_offered_idempotency_keys() {
        for name in ["external-api", "billing-twice"] {
            let refusal = turned_on(page(name).scenario()).unwrap_err();
            assert!(refusal.reason.contains("cannot check a token"), "{refusal:?}");
            assert_eq!(
                refusal.alternative.map(|alternative| alternative.label),
                Some("Use idempotency keys")
            );
        }
    }

    #[test]
    fn an_external_api_still_has_effects_under_another_check() {
        let mut scenario = with_checks(&[Check::External]);
        scenario.resources[0] =
            Resource { kind: None, highest_token: None, ..scenario.resources[0].clone() };
        set_check(&mut scenario, 0, Check::Token).unwrap();
        assert_eq!(scenario.resource_kind(0), ResourceKind::Effects);
    }

    #[test]
    fn with_every_lock_service_fencing_stops_the_harm_or_an_alternative_does() {
        for name in ["paused-holder", "two-holders"] {
            for &lock in System::ALL {
                let mut scenario = Scenario::clone(page(name).scenario());
                scenario.remove_fences();
                system::set(&mut scenario, lock);
                let protected = turned_on(&scenario).unwrap_or_else(|refusal| {
                    let alternative =
                        refusal.alternative.unwrap_or_else(|| panic!("{name} on {}", lock.name));
                    Scenario::clone(&alternative.scenario)
                });
                assert_ne!(
                    protected.run().unwrap().report.verdict,
                    Verdict::Harmful,
                    "{name} on {}",
                    lock.name
                );
                assert!(!rejects_every_write(&protected), "{name} on {}", lock.name);
            }
        }
    }

    #[test]
    fn the_switch_works_both_ways_or_refuses_throughout_the_gallery() {
        for entry in gallery() {
            let mut scenario = Document::parse(entry.json).unwrap().scenario;
            scenario.remove_fences();
            assert!(!scenario.is_fenced(), "{}", entry.name);
            if let Ok(fenced) = turned_on(&scenario) {
                assert!(fenced.is_fenced(), "{}", entry.name);
                assert!(fenced.run().is_ok() && !rejects_every_write(&fenced), "{}", entry.name);
            }
        }
    }
}
