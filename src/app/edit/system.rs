//! Another lock service in the place of the present one.

use crate::app::edit::fencing;
use crate::app::run::Run;
use leaseline::lease::System;
use leaseline::protocol::LeaseChoices;
use leaseline::resource::Check;
use leaseline::scenario::{Fault, Resource, Scenario, objection};
use leaseline::setting::{Kind, Value};

/// Clients and pauses stay. What the new lock service does not have or refuses is left out. If it hands
/// out no tokens, resources stop checking them: they would refuse everything.
pub(super) fn set(scenario: &mut Scenario, system: System) {
    let service = &mut scenario.service;
    service.system = system;
    service.settings.retain(|(key, value)| has_setting(system, key, *value));
    if service.nodes.len() > system.nodes.1 {
        service.nodes.clear();
        scenario.clients.iter_mut().for_each(|client| client.connects_to = None);
    }
    if !system.guards_own_store {
        scenario.resources.iter_mut().for_each(leave_lock_store);
    }
    scenario.faults.retain(|fault| match fault {
        Fault::Service { fault, .. } => system.fault(fault).is_some(),
        _ => true,
    });
    for client in 0..scenario.clients.len() {
        while let Some((key, _)) = objection(scenario, client) {
            match key {
                Some(key) => scenario.clients[client].lease.clear(key),
                None if scenario.service.ttl.take().is_some() => {}
                // It refuses what follows from its own defaults, which no system does.
                None => scenario.clients[client].lease = LeaseChoices::default(),
            }
        }
    }
    if Run::of(scenario).is_ok_and(|run| hands_out_tokens(&run) == Some(false)) {
        fencing::set(scenario, false);
    }
}

/// The resource can no longer be in the lock service's own store. Its other checks stay.
fn leave_lock_store(resource: &mut Resource) {
    let Some(checks) = resource.check.take() else { return };
    let others = checks.as_slice().iter().copied().filter(|check| *check != Check::LockKey);
    resource.check = Some(others.collect::<Vec<_>>()).filter(|it| !it.is_empty()).map(Into::into);
}

fn has_setting(system: System, key: &str, value: Value) -> bool {
    let setting = system.settings.iter().map(|(setting, _)| setting).find(|it| it.key == key);
    setting.is_some_and(|setting| match (setting.kind, value) {
        (Kind::Word(words), Value::Word(word)) => words().contains(&word),
        (Kind::Duration { never, .. }, Value::Never) => never,
        (Kind::Duration { .. }, Value::Duration(_)) | (Kind::Number(_), Value::Number(_)) => true,
        _ => false,
    })
}

/// Whether those who get the lock get a token with it; none: nobody got the lock.
pub(crate) fn hands_out_tokens(run: &Run) -> Option<bool> {
    run.report.history.grants.first().map(|grant| grant.token.is_some())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_resource_leaves_a_store_that_cannot_guard_it_and_keeps_its_other_checks() {
        let checks = |all: &[Check]| Some(all.to_vec().into());
        let resource = |check| Resource { check, ..Resource::default() };
        let both = resource(checks(&[Check::Version, Check::LockKey]));
        let resources = vec![both, resource(checks(&[Check::LockKey]))];
        for system in System::ALL.iter().filter(|system| !system.guards_own_store) {
            let mut scenario = Scenario { resources: resources.clone(), ..Scenario::default() };
            set(&mut scenario, *system);
            let left: Vec<_> = scenario.resources.into_iter().map(|it| it.check).collect();
            assert_eq!(left, [checks(&[Check::Version]), None], "{}", system.word);
        }
    }
}
