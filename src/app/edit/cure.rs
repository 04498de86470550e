//! The switch for a design's [`Cure`]: Fencing, Idempotency keys or ReadIndex.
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
use leaseline_engine::scenario::{Client, Cure, FenceOn, Resource, Scenario, Service, Write};
use leaseline_engine::sim::protocol::{LeaseOverrides, LossDetection, OnLoss, Outcome, ReadMode};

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

/// Returns `scenario` with its switch as the `earlier` version had it, flaws included. Returns `None`
/// if that no longer fits the design, or if there is nothing to remember.
pub(in crate::app) fn restored(scenario: &Scenario, earlier: &Scenario) -> Option<Scenario> {
    if scenario.cure() != earlier.cure() {
        return None;
    }
    let mut restored = scenario.clone();
    if scenario.cure() == Cure::ReadIndex {
        restored.set_read_mode(earlier.group.as_ref()?.reads);
        return Some(restored);
    }
    if earlier.active_cure().is_none() || scenario.service.system != earlier.service.system {
        return None;
    }

    let mut switched_off = earlier.clone();
    switched_off.remove_cure();
    let positions = earlier.resources.iter().zip(&switched_off.resources);
    for (resource, (on, off)) in restored.resources.iter_mut().zip(positions) {
        if on != off && resource.checks() == off.checks() {
            resource.check.clone_from(&on.check);
            resource.fence_on = on.fence_on;
            resource.retention = on.retention;
        }
    }
    if restored == *scenario || (rejects_every_write(&restored) && !rejects_every_write(earlier)) {
        return None;
    }
    // Any resource that was added in the meantime still needs a check.
    turned_on(&restored).ok()
}

/// Returns the scenario with its cure on. Only fencing can be refused.
pub(crate) fn turned_on(scenario: &Scenario) -> Result<Scenario, Refusal> {
    let mut cured = scenario.clone();
    match scenario.cure() {
        _ if scenario.active_cure().is_some() => {}
        Cure::Fencing => {
            let targets = targets(scenario);
            let refusal = |reason| Refusal { reason, alternative: alternative(scenario, &targets) };
            return with_fences(scenario, &targets).map_err(refusal);
        }
        Cure::IdempotencyKeys => {
            for api in scenario.apis() {
                add_keys(&mut cured, api);
            }
        }
        Cure::ReadIndex => cured.set_read_mode(Some(ReadMode::ReadIndex)),
    }
    Ok(cured)
}

/// Chooses the resources that get a token check: those without any check, or else all that can
/// have one.
fn targets(scenario: &Scenario) -> Vec<usize> {
    let unchecked = resources_with(scenario, Check::None);
    if !unchecked.is_empty() {
        return unchecked;
    }
    let external = resources_with(scenario, Check::External);
    (0..scenario.resources.len()).filter(|index| !external.contains(index)).collect()
}

fn resources_with(scenario: &Scenario, check: Check) -> Vec<usize> {
    let has_check = |index: &usize| scenario.resources[*index].checks().contains(&check);
    (0..scenario.resources.len()).filter(has_check).collect()
}

/// Says that the resources at `indexes` cannot check a token, if there are any.
pub(crate) fn cannot_check(scenario: &Scenario, indexes: &[usize]) -> Option<String> {
    let names: Vec<_> =
        indexes.iter().map(|index| scenario.resources[*index].name.as_str()).collect();
    match names[..] {
        [] => None,
        [name] => Some(format!("Because it is external, {name} cannot check a token.")),
        _ => Some(format!("Because they are external, {} cannot check a token.", list(&names))),
    }
}

/// Makes the resources at `targets` check tokens, and gives the clients tokens that work.
pub(super) fn with_fences(scenario: &Scenario, targets: &[usize]) -> Result<Scenario, String> {
    if targets.is_empty() {
        let no_resource = "No client writes, so there is nothing to fence. Add a write under More.";
        let external = resources_with(scenario, Check::External);
        return Err(cannot_check(scenario, &external).unwrap_or(no_resource.to_owned()));
    }
    let Some(check) = scenario.service.fencing_check() else {
        let lock = scenario.service.system.name;
        return Err(format!("{lock} issues no token that the storage could check."));
    };

    let mut fenced = scenario.clone();
    fenced.service.use_best_token();
    for &index in targets {
        add_check(&mut fenced, index, check);
        fence_reads(&mut fenced, index);
    }

    // Make every write carry its client's own token, which is the default.
    for client in &mut fenced.clients {
        for_each_write(&mut client.steps, &mut |write| {
            write.token.take_if(|token| *token != TokenChoice::Own);
        });
    }
    heed_rejections(&mut fenced);

    if !check.is_fence() || rejects_every_write(&fenced) {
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

/// Makes reads raise a resource's fence too, if it has one and a write depends on a read. Otherwise an
/// old holder can write between a new holder's read and its write.
fn fence_reads(scenario: &mut Scenario, index: usize) {
    let has_fence = scenario.resources[index].checks().iter().any(|check| check.is_fence());
    let is_computed = |write: &Write| write.depends_on_read.unwrap_or(write.add.is_some());
    let needs_read = scenario
        .clients
        .iter()
        .flat_map(|client| writes(&client.steps))
        .any(|write| is_computed(write) && goes_to(scenario, write, index));
    if has_fence && needs_read {
        scenario.resources[index].fence_on = Some(FenceOn::ReadsAndWrites);
    }
}

/// Returns the settings of the fenced clients that are meant to start over, although their library
/// never reports a lost lease.
fn uninformed_clients(scenario: &mut Scenario) -> impl Iterator<Item = &mut LeaseOverrides> {
    let typical = scenario.service.default_client(scenario.service.effective_ttl());
    let applies = scenario.is_fenced() && !typical.heeds_responses();
    let leases = scenario.clients.iter_mut().map(|client| &mut client.lease);
    leases.filter(move |lease| applies && lease.on_loss == Some(OnLoss::Restart))
}

/// Makes those clients take a rejected write as the news that their lease is lost.
pub(super) fn heed_rejections(scenario: &mut Scenario) {
    uninformed_clients(scenario).for_each(|lease| lease.detect_by_default(LossDetection::Reply));
}

/// Turns fencing off, with what it set up in the clients. Returns the resources that were fenced.
pub(super) fn take_fences(scenario: &mut Scenario) -> Vec<usize> {
    uninformed_clients(scenario).for_each(|lease| lease.forget_detection(LossDetection::Reply));
    let fenced = scenario.resources.clone();
    scenario.remove_fences();
    (0..fenced.len()).filter(|index| fenced[*index] != scenario.resources[*index]).collect()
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
    let had_fence = scenario.resources[index].checks().iter().any(|check| check.is_fence());
    if check.compares_tokens() && !had_fence {
        // This sets up what any token check relies on. `check` then replaces the plain one.
        *scenario = with_fences(scenario, &[index]).map_err(EditError)?;
    }
    replace_checks(scenario, index, check.into());
    if !check.is_fence() {
        scenario.resources[index].fence_on = None;
    } else if !had_fence {
        fence_reads(scenario, index);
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
        if others.is_empty() {
            // Without its keys, an API still cannot check a token.
            let is_api = scenario.apis().contains(&index);
            others.push(if is_api { Check::External } else { Check::None });
        }
        replace_checks(scenario, index, others.into());
        return Ok(());
    }

    if resource.initial.is_some() {
        let refusal = "The program is too long to give each addition its own key.";
        *scenario = with_keyed_additions(scenario, index).ok_or(EditError(refusal.to_owned()))?;
    }
    add_keys(scenario, index);
    Ok(())
}

/// Makes a resource check keys, and gives each write without one a key that names its work.
fn add_keys(scenario: &mut Scenario, index: usize) {
    add_check(scenario, index, Check::IdempotencyKey);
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
            add_keys(&mut with_keys, index);
            with_keys.resources[index].retention = None;
        }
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
        candidate("Use compare-and-set", with_check(Check::Version)),
        candidate("Check the lock with each write", with_check(Check::LockKey)),
    ];
    // Another lock may not have the faults that did the harm, and would then prove nothing.
    if with_default_lock.faults == scenario.faults
        && let Ok(fenced) = with_fences(&with_default_lock, targets)
    {
        candidates.push(candidate("Use a lock that issues tokens", fenced));
    }
    if let Ok(fenced) = with_fences(scenario, &resources_with(scenario, Check::External)) {
        candidates.push(candidate("See what happens if it could", fenced));
    }
    candidates
}

/// Says what the switch uses as the token of a lock service, unless that is just called a token.
fn describe_token(service: &Service) -> Option<String> {
    let system = service.system;
    Some(match system.vocabulary.token {
        Some(token) => format!("The token is now {}.", token.name?),
        None => format!("The data is now in {}, which checks the token itself.", system.server?),
    })
}

/// Describes what else had to change for a token check to work.
pub(crate) fn side_effects(before: &Scenario, after: &Scenario) -> Option<String> {
    let mut sentences = Vec::new();
    let is_in_own_store =
        after.is_fenced() && !after.resources.iter().any(Resource::compares_tokens);
    if before.service != after.service || is_in_own_store {
        sentences.extend(describe_token(&after.service));
    }

    let fences_reads = |resource: &Resource| resource.fence_on == Some(FenceOn::ReadsAndWrites);
    let mut pairs = before.resources.iter().zip(&after.resources);
    if pairs.any(|(old, new)| !fences_reads(old) && fences_reads(new)) {
        sentences.push("Reads raise the fence too, because the writes depend on them.".to_owned());
    }

    if after.is_fenced() {
        let heeds = |client: &Client| client.lease.loss_detection == Some(LossDetection::Reply);
        if before.clients.iter().zip(&after.clients).any(|(old, new)| !heeds(old) && heeds(new)) {
            sentences.push("A client now takes a rejection as a lost lease.".to_owned());
        }
        sentences.extend(cannot_check(after, &resources_with(after, Check::External)));
    }
    (!sentences.is_empty()).then(|| sentences.join(" "))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::app::command::Command;
    use crate::app::edit::Edit;
    use crate::app::state::page;
    use leaseline_engine::model::service::System;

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
    fn switching_on_again_sets_up_the_tokens_again() {
        for example in ["two-deposits", "paused-holder"] {
            for system in System::ALL {
                let mut app = page(example);
                app.apply(Command::Edit(Edit::System(*system)));
                app.apply(Command::Edit(Edit::Cure(true)));
                let first = app.scenario().clone();
                app.apply(Command::Edit(Edit::Cure(false)));
                app.apply(Command::Edit(Edit::Cure(true)));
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
}
