//! Weakens a design, to find out which safeguards it depends on.
//!
//! A *safeguard* is a check or rule without which the guarantee analysis no longer covers the
//! design. Each weakened design is returned as a [`Proposal`], so that it can be tested in the same
//! way as a remedy.

use leaseline_analysis::explore::is_covered;
use leaseline_engine::model::resource::{Check, ResourceKind};
use leaseline_engine::scenario::{FenceOn, Scenario};

use crate::remedy::combine::Proposal;
use crate::remedy::editor::{Target, checks, checks_tokens, preserve_kinds, remove_checks};
use crate::remedy::guard::check_title;
use crate::remedy::raft;

/// The identifier of the change that makes clients read before they write.
pub const READ_FIRST_ID: &str = "reads";

/// Returns the ways to weaken a protected design. Each title names what the design has now.
pub(crate) fn weakenings(scenario: &Scenario) -> Vec<Proposal> {
    let title = "Clients write without reading first";
    let reads = with_unfenced_reads(scenario)
        .map(|changed| Proposal::new(READ_FIRST_ID, title.to_owned(), changed));
    removals(scenario).into_iter().chain(reads).collect()
}

/// Returns the design with read-modify-writes in place of blind writes, if a token check does not
/// cover those. Most real programs read first, and a token does not reveal that a read is stale.
fn with_unfenced_reads(scenario: &Scenario) -> Option<Scenario> {
    let index = scenario.resources.iter().position(checks_tokens)?;
    let mut changed = scenario.clone();
    let was_blind = Target::new(scenario, index)?.base_writes_on_reads(&mut changed);
    let has_lock_service = scenario.group.is_none();
    (has_lock_service && was_blind && !is_covered(&changed)).then_some(changed)
}

/// Returns the design without each safeguard that the guarantee analysis relies on.
fn removals(scenario: &Scenario) -> Vec<Proposal> {
    raft::removals(scenario)
        .into_iter()
        .chain(Check::ALL.into_iter().filter_map(|check| without_check(scenario, check)))
        .chain(without_read_fences(scenario))
        .filter(|proposal| !is_covered(&proposal.scenario))
        .collect()
}

/// Removes `check` from every resource. Returns `None` if none has it, or if it is no safeguard.
fn without_check(original: &Scenario, check: Check) -> Option<Proposal> {
    let mut scenario = original.clone();
    let mut titles = Vec::new();
    for (index, resource) in scenario.resources.iter_mut().enumerate() {
        if !checks(resource).contains(&check) {
            continue;
        }
        titles.push(check_title(resource, check, original.service.system.vocabulary)?);
        remove_checks(resource, |other| other == check);

        // A target of side effects that has no check left counts as an external system.
        let is_unchecked = checks(resource) == [Check::None];
        if is_unchecked && original.resource_kind(index) == ResourceKind::Effects {
            resource.check = Some(Check::External.into());
        }
    }
    preserve_kinds(original, &mut scenario);
    (!titles.is_empty()).then(|| Proposal::new(check.keyword(), titles.join(". "), scenario))
}

/// Checks tokens only on writes. Returns `None` if no resource checks them on reads.
fn without_read_fences(original: &Scenario) -> Option<Proposal> {
    let mut scenario = original.clone();
    for resource in &mut scenario.resources {
        resource.fence_on.take_if(|fence_on| *fence_on == FenceOn::ReadsAndWrites);
    }
    let title = "Reads are fenced too".to_owned();
    (scenario != *original).then(|| Proposal::new("fence-reads", title, scenario))
}
