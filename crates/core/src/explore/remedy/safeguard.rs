//! Weakens a design, to find out which safeguards it depends on.

use crate::explore::remedy::lock::{Site, insert_reads};
use crate::explore::remedy::raft;
use crate::resource::{Check, Checks};
use crate::scenario::{Action, Scenario, Step};
use crate::trace::describe;

/// Describes a check as a verb phrase, or returns `None` if it offers no protection.
pub(super) const fn describe_check(check: Check) -> Option<&'static str> {
    Some(match check {
        Check::Token | Check::TokenOneWriter => "checks the token",
        Check::Version => "compares the version that the writer read",
        Check::IdempotencyKey => "detects duplicates by idempotency key",
        Check::LockKey => "accepts writes only from the lock holder",
        Check::None | Check::External | Check::TokenEqual => return None,
    })
}

/// Turns blind writes into read-modify-writes if only a token check guards them. Most real programs
/// read first, and a token does not reveal that the value they read is stale.
pub(super) fn with_reads(scenario: &Scenario) -> Option<Scenario> {
    let is_token_only = |checks: &Checks| {
        checks.as_slice().iter().any(|check| check.compares_tokens())
            && !checks.contains(Check::Version)
    };
    let index = scenario
        .resources
        .iter()
        .position(|resource| resource.check.as_ref().is_some_and(is_token_only))?;
    let mut changed = scenario.clone();
    let mut site = Site { scenario: &mut changed, resource: index, ttl: None };
    if scenario.group.is_some() || !insert_reads(&mut site) {
        return None;
    }
    changed.clients.iter_mut().for_each(|client| mark_writes_dependent(&mut client.steps));
    Some(changed)
}

/// Marks every write as computed from the preceding read.
pub(super) fn mark_writes_dependent(steps: &mut [Step]) {
    for step in steps {
        match &mut step.action {
            Action::Write(write) => write.depends_on_read = Some(true),
            Action::Repeat { steps, .. } => mark_writes_dependent(steps),
            _ => {}
        }
    }
}

/// Returns each safeguard's id and title, and the scenario without it.
pub(super) fn removals(scenario: &Scenario) -> Vec<(&'static str, String, Scenario)> {
    let mut removals = raft::removals(scenario);
    for (index, resource) in scenario.resources.iter().enumerate() {
        let checks = resource.check.iter().flat_map(Checks::as_slice).copied();
        for (check, phrase) in checks.filter_map(|check| Some((check, describe_check(check)?))) {
            let mut weakened = scenario.clone();
            let others = resource.check.iter().flat_map(Checks::as_slice).copied();
            let others: Vec<Check> = others.filter(|other| *other != check).collect();
            weakened.resources[index].check = Some(match others[..] {
                // A resource that only checks idempotency keys is usually an external API.
                [] if check == Check::IdempotencyKey => Check::External.into(),
                [] => Check::None.into(),
                _ => others.into(),
            });
            removals.push((
                check.keyword(),
                describe::capitalized(&format!("{} {phrase}", resource.name)),
                weakened,
            ));
        }
    }
    removals
}
