//! What protects a design: a check without which other schedules do harm.

use crate::explore::remedy::group;
use crate::explore::remedy::registry::{Site, read_first};
use crate::resource::{Check, Checks};
use crate::scenario::{Action, Scenario, Step};
use crate::trace::words;

/// What a resource does that makes this check; none for what protects nobody.
pub(super) const fn phrase(check: Check) -> Option<&'static str> {
    Some(match check {
        Check::Token | Check::TokenOneWriter => "checks the token",
        Check::Version => "compares the version that the writer read",
        Check::IdempotencyKey => "recognizes a repetition by its idempotency key",
        Check::LockKey => "accepts only writes of the lock's holder",
        Check::None | Check::External | Check::TokenEqual => return None,
    })
}

/// The scenario with writers that read before they write, where a token check is all that protects it and
/// nobody reads: most programs do, and a token cannot tell that what they have read is outdated.
pub(super) fn with_reads(scenario: &Scenario) -> Option<Scenario> {
    let is_open = |checks: &Checks| {
        checks.as_slice().iter().any(|it| it.compares_tokens()) && !checks.has(Check::Version)
    };
    let place = scenario.resources.iter().position(|it| it.check.as_ref().is_some_and(is_open))?;
    let mut changed = scenario.clone();
    let mut site = Site { scenario: &mut changed, resource: place, ttl: None };
    if scenario.group.is_some() || !read_first(&mut site) {
        return None;
    }
    changed.clients.iter_mut().for_each(|client| depends_on_read(&mut client.steps));
    Some(changed)
}

/// What is written was computed from what was read.
pub(super) fn depends_on_read(steps: &mut [Step]) {
    for step in steps {
        match &mut step.action {
            Action::Write(write) => write.depends_on_read = Some(true),
            Action::Repeat { steps, .. } => depends_on_read(steps),
            _ => {}
        }
    }
}

/// The scenario without each of its checks, with the check's word and what the resource does.
pub(super) fn taken_away(scenario: &Scenario) -> Vec<(&'static str, String, Scenario)> {
    let mut found = group::taken_away(scenario);
    for (place, resource) in scenario.resources.iter().enumerate() {
        let checks = resource.check.iter().flat_map(Checks::as_slice).copied();
        for (check, phrase) in checks.filter_map(|check| Some((check, phrase(check)?))) {
            let mut without = scenario.clone();
            let others = resource.check.iter().flat_map(Checks::as_slice).copied();
            let others: Vec<Check> = others.filter(|it| *it != check).collect();
            without.resources[place].check = Some(match others[..] {
                // Who recognizes repetitions by their key, and no more, is usually an outside API.
                [] if check == Check::IdempotencyKey => Check::External.into(),
                [] => Check::None.into(),
                _ => others.into(),
            });
            found.push((
                check.word(),
                words::capitalized(&format!("{} {phrase}", resource.name)),
                without,
            ));
        }
    }
    found
}
