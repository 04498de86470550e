//! Weakens a design, to find out which safeguards it depends on.

use crate::explore::remedy::combine::{Proposal, is_covered};
use crate::explore::remedy::editor::{
    Target, checks, checks_tokens, preserve_kinds, remove_checks,
};
use crate::explore::remedy::guard::check_title;
use crate::explore::remedy::raft;
use crate::resource::{Check, Kind};
use crate::scenario::{FenceOn, Scenario};

/// Returns the design with read-modify-writes in place of blind writes, if a token check does not
/// cover those. Most real programs read first, and a token does not reveal that a read is stale.
pub(super) fn with_unfenced_reads(scenario: &Scenario) -> Option<Scenario> {
    let index = scenario.resources.iter().position(checks_tokens)?;
    let mut changed = scenario.clone();
    let was_blind = Target::new(scenario, index)?.base_writes_on_reads(&mut changed);
    (scenario.group.is_none() && was_blind && !is_covered(&changed)).then_some(changed)
}

/// Returns the design without each safeguard that the guarantee analysis relies on.
pub(super) fn removals(scenario: &Scenario) -> Vec<Proposal> {
    let rules = raft::removals(scenario).into_iter();
    rules
        .map(|(id, title, scenario)| Proposal { id, title, scenario })
        .chain(Check::ALL.into_iter().filter_map(|check| without_check(scenario, check)))
        .chain(without_read_fences(scenario))
        .filter(|proposal| !is_covered(&proposal.scenario))
        .collect()
}

fn without_check(original: &Scenario, check: Check) -> Option<Proposal> {
    let (mut scenario, mut titles) = (original.clone(), Vec::new());
    for (index, resource) in scenario.resources.iter_mut().enumerate() {
        if checks(resource).contains(&check) {
            titles.push(check_title(resource, check, original.service.system.vocabulary)?);
            remove_checks(resource, |other| other == check);
            if original.resource_kind(index) == Kind::Effects && checks(resource) == [Check::None] {
                resource.check = Some(Check::External.into());
            }
        }
    }
    preserve_kinds(original, &mut scenario);
    (!titles.is_empty()).then(|| Proposal {
        id: check.keyword(),
        title: titles.join(". "),
        scenario,
    })
}

fn without_read_fences(original: &Scenario) -> Option<Proposal> {
    let mut scenario = original.clone();
    for resource in &mut scenario.resources {
        resource.fence_on.take_if(|fence_on| *fence_on == FenceOn::ReadsAndWrites);
    }
    let title = "Reads are fenced too".to_owned();
    (scenario != *original).then_some(Proposal { id: "fence-reads", title, scenario })
}
