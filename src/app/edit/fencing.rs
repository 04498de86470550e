//! The fencing switch: whether resources check tokens.

use crate::app::describe;
use crate::app::edit::{EditError, issues_tokens, not_found};
use crate::app::run::ShownScenario;
use leaseline::resource::{Check, Checks};
use leaseline::scenario::Scenario;

/// Returns `true` if the switch applies to a resource with these checks. The switch skips external
/// APIs and resources that are protected only by other means.
fn can_fence(checks: &Checks) -> bool {
    is_fenced(checks) || checks.only() == Some(Check::None)
}

fn is_fenced(checks: &Checks) -> bool {
    checks.as_slice().iter().any(|check| check.compares_tokens())
}

impl ShownScenario {
    /// Returns the state of the switch, which is on if all resources that it applies to check
    /// tokens. Returns `None` if there is no such resource, or if fencing is off and the lock
    /// service issues no tokens.
    pub(crate) fn fencing(&self) -> Option<bool> {
        let all_checks = self.plan().resources.iter().map(|resource| &resource.checks);
        let mut checks = all_checks.filter(|checks| can_fence(checks)).peekable();
        let on = checks.peek().is_some().then(|| checks.all(is_fenced));
        on.filter(|on| *on || issues_tokens(self.run()) != Some(false))
    }

    /// Explains why the switch is unavailable. Returns `None` if the switch is available or the
    /// scenario has no resources.
    pub(crate) fn no_fencing_reason(&self) -> Option<String> {
        let run_info = &self.plan().run_info;
        let (resource, settings) = run_info.resources().zip(&self.plan().resources).next()?;
        let name = describe::leading_name(run_info.name(resource));
        let has_no_tokens = issues_tokens(self.run()) == Some(false);
        self.fencing().is_none().then(|| match settings.checks.as_slice() {
            [Check::None] if has_no_tokens => format!(
                "{} issues no tokens for {} to check.",
                self.scenario.service.system.name,
                run_info.name(resource)
            ),
            [Check::External] => format!(
                "{name} is an external API and cannot check a token. Use an idempotency key \
                 instead."
            ),
            checks => format!(
                "{name} does not check tokens. It uses a different check: {}.",
                describe::lower_first(&describe::checks(checks))
            ),
        })
    }
}

pub(super) fn set(scenario: &mut Scenario, on: bool) {
    for resource in &mut scenario.resources {
        let checks = resource.check.clone().unwrap_or_default();
        if can_fence(&checks) {
            let others = checks.as_slice().iter().copied();
            let others = others.filter(|check| !check.compares_tokens() && !check.is_noop());
            let checks: Vec<Check> = on.then_some(Check::Token).into_iter().chain(others).collect();
            resource.check =
                Some(if checks.is_empty() { Checks::default() } else { checks.into() });
        }
    }
}

/// Replaces a resource's checks. If the old check implied the kind, the kind is made explicit.
pub(super) fn set_check(
    scenario: &mut Scenario,
    index: usize,
    check: Check,
) -> Result<(), EditError> {
    if index >= scenario.resources.len() {
        return Err(not_found("resource"));
    }
    let kind = scenario.resource_kind(index);
    scenario.resources[index].check = Some(check.into());
    if check != Check::External && scenario.resource_kind(index) != kind {
        scenario.resources[index].kind = Some(kind);
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use leaseline::scenario::{Client, Resource};
    use std::rc::Rc;

    fn with_checks(checks: &[Check]) -> Scenario {
        let resource = |(index, check): (usize, &Check)| Resource {
            name: format!("storage{index}").into(),
            check: Some((*check).into()),
            ..Default::default()
        };
        Scenario {
            resources: checks.iter().enumerate().map(resource).collect(),
            clients: vec![Client { name: "A".into(), ..Default::default() }],
            ..Default::default()
        }
    }

    fn shown(scenario: &Scenario) -> ShownScenario {
        ShownScenario::new(Rc::new(scenario.clone())).expect("compiles")
    }

    #[test]
    fn fencing_is_on_if_every_resource_that_could_check_tokens_does() {
        let mut scenario = with_checks(&[Check::TokenEqual, Check::None, Check::External]);
        assert_eq!(shown(&scenario).fencing(), Some(false));
        set(&mut scenario, true);
        assert_eq!(shown(&scenario).fencing(), Some(true));
        let checks: Vec<_> =
            scenario.resources.iter().map(|resource| resource.check.clone()).collect();
        assert_eq!(
            checks,
            [Check::Token, Check::Token, Check::External].map(|check| Some(check.into()))
        );
    }

    #[test]
    fn disabling_fencing_keeps_other_checks() {
        let mut scenario = with_checks(&[Check::None]);
        let both = vec![Check::Token, Check::IdempotencyKey];
        scenario.resources[0].check = Some(both.into());
        assert_eq!(shown(&scenario).fencing(), Some(true));
        set(&mut scenario, false);
        assert_eq!(scenario.resources[0].check, Some(Check::IdempotencyKey.into()));
    }

    #[test]
    fn explains_why_an_external_api_cannot_be_fenced() {
        for check in [Check::External, Check::Version, Check::IdempotencyKey, Check::LockKey] {
            let mut scenario = with_checks(&[check]);
            let before = scenario.clone();
            set(&mut scenario, true);
            assert_eq!(scenario, before);
            assert_eq!(shown(&scenario).fencing(), None);
            assert!(shown(&scenario).no_fencing_reason().is_some());
        }
        let reason =
            shown(&with_checks(&[Check::External])).no_fencing_reason().unwrap_or_default();
        assert!(
            reason.contains("cannot check a token") && reason.contains("idempotency key"),
            "{reason}"
        );
        assert_eq!(shown(&with_checks(&[Check::Token])).no_fencing_reason(), None);
        assert_eq!(
            shown(&with_checks(&[])).no_fencing_reason(),
            None,
            "there is nothing to protect"
        );
    }

    #[test]
    fn an_external_api_still_has_effects_under_another_check() {
        let mut scenario = with_checks(&[Check::External]);
        set_check(&mut scenario, 0, Check::Token).unwrap();
        assert_eq!(scenario.resource_kind(0), leaseline::resource::Kind::Effects);
    }
}
