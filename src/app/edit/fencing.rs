//! The fencing switch: whether resources check tokens.

use crate::app::describe;
use crate::app::edit::hands_out_tokens;
use crate::app::run::Shown;
use leaseline::resource::{Check, Checks};
use leaseline::scenario::Scenario;

/// Whether the switch can change what a resource checks. It leaves alone what cannot check a
/// token, and what its author protects in another way.
fn can_fence(checks: &Checks) -> bool {
    is_fenced(checks) || checks.only() == Some(Check::None)
}

fn is_fenced(checks: &Checks) -> bool {
    checks.as_slice().iter().any(|check| check.compares_tokens())
}

impl Shown {
    /// The position of the fencing switch: on if all resources that it can change check tokens;
    /// none where it can change nothing, and where there are no tokens to check.
    pub(crate) fn fencing(&self) -> Option<bool> {
        let all = self.plan().resources.iter().map(|it| &it.checks);
        let mut checks = all.filter(|it| can_fence(it)).peekable();
        let on = checks.peek().is_some().then(|| checks.all(is_fenced));
        on.filter(|on| *on || hands_out_tokens(self.run()) != Some(false))
    }

    /// The first resource that the switch can change.
    pub(crate) fn can_check_tokens(&self) -> Option<&str> {
        let resources = self.plan().run_info.resources().zip(&self.plan().resources);
        let mut able = resources.filter(|(_, settings)| can_fence(&settings.checks));
        able.next().map(|(resource, _)| self.plan().run_info.name(resource))
    }

    /// Why the switch can change nothing, and what helps instead.
    pub(crate) fn why_no_fencing(&self) -> Option<String> {
        let run_info = &self.plan().run_info;
        let (resource, settings) = run_info.resources().zip(&self.plan().resources).next()?;
        let name = describe::capitalized(run_info.name(resource));
        let has_no_tokens = hands_out_tokens(self.run()) == Some(false);
        self.fencing().is_none().then(|| match settings.checks.as_slice() {
            [Check::None] if has_no_tokens => format!(
                "{} hands out no token that {} could check.",
                self.scenario.service.system.name,
                run_info.name(resource)
            ),
            [Check::External] => format!(
                "{name} is an outside API and cannot check a token. What helps is an idempotency \
                 key that it recognizes."
            ),
            checks => format!(
                "{name} does not look at tokens. It has another check: {}.",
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
            let others = others.filter(|check| !check.compares_tokens() && !check.is_nothing());
            let checks: Vec<Check> = on.then_some(Check::Token).into_iter().chain(others).collect();
            resource.check =
                Some(if checks.is_empty() { Checks::default() } else { checks.into() });
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use leaseline::scenario::{Client, Resource};
    use std::rc::Rc;

    fn with(checks: &[Check]) -> Scenario {
        let resource = |(n, check): (usize, &Check)| Resource {
            name: format!("storage{n}").into(),
            check: Some((*check).into()),
            ..Default::default()
        };
        Scenario {
            resources: checks.iter().enumerate().map(resource).collect(),
            clients: vec![Client { name: "A".into(), ..Default::default() }],
            ..Default::default()
        }
    }

    fn shown(scenario: &Scenario) -> Shown {
        Shown::new(Rc::new(scenario.clone())).expect("compiles")
    }

    #[test]
    fn fencing_is_on_if_every_resource_that_could_check_tokens_does() {
        let mut scenario = with(&[Check::TokenEqual, Check::None, Check::External]);
        assert_eq!(shown(&scenario).fencing(), Some(false));
        set(&mut scenario, true);
        assert_eq!(shown(&scenario).fencing(), Some(true));
        let checks: Vec<_> = scenario.resources.iter().map(|it| it.check.clone()).collect();
        assert_eq!(checks, [Check::Token, Check::Token, Check::External].map(|it| Some(it.into())));
    }

    #[test]
    fn the_other_checks_of_a_fenced_resource_stay() {
        let mut scenario = with(&[Check::None]);
        let both = vec![Check::Token, Check::IdempotencyKey];
        scenario.resources[0].check = Some(both.into());
        assert_eq!(shown(&scenario).fencing(), Some(true));
        set(&mut scenario, false);
        assert_eq!(scenario.resources[0].check, Some(Check::IdempotencyKey.into()));
    }

    #[test]
    fn an_outside_api_is_never_fenced_and_the_page_says_what_helps() {
        for check in [Check::External, Check::Version, Check::IdempotencyKey, Check::LockKey] {
            let mut scenario = with(&[check]);
            let before = scenario.clone();
            set(&mut scenario, true);
            assert_eq!(scenario, before);
            assert_eq!(shown(&scenario).fencing(), None);
            assert!(shown(&scenario).why_no_fencing().is_some());
        }
        let why = shown(&with(&[Check::External])).why_no_fencing().unwrap_or_default();
        assert!(why.contains("cannot check a token") && why.contains("idempotency key"), "{why}");
        assert_eq!(shown(&with(&[Check::Token])).why_no_fencing(), None);
        assert_eq!(shown(&with(&[])).why_no_fencing(), None, "there is nothing to protect");
    }
}
