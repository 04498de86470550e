//! Remedies and safeguards for Raft groups.
//!
//! Each remedy edits the scenario in an [`Editor`] and returns its title for the user, or returns
//! `None` if it does not apply. The caller then discards the edit, so a remedy may give up halfway.
//! A *safeguard* is the opposite: something that the design already has, which [`removals`] takes
//! away to show why it is needed.

use leaseline_engine::model::resource::Check;
use leaseline_engine::scenario::{Group, MAX_RATE_PPM, Scenario};
use leaseline_engine::sim::protocol::{ReadMode, SafetyRule};

use crate::remedy::combine::Proposal;
use crate::remedy::editor::Editor;
use crate::remedy::guard::add_check;

const READ_INDEX_TITLE: &str = "The leader asks a majority before each answer";
const LEASE_TITLE: &str = "The leader answers only while its own clock says the lease is valid";

/// Returns the group if clients read from its register.
fn register_group<'a>(editor: &'a mut Editor<'_>) -> Option<&'a mut Group> {
    editor.scenario.group.as_mut().filter(|group| group.writes_to.is_none())
}

/// Makes the leader confirm each read with a majority, which needs no clock.
pub(super) fn use_read_index(editor: &mut Editor<'_>) -> Option<String> {
    let group = register_group(editor)?;
    if matches!(group.reads.unwrap_or_default(), ReadMode::ReadIndex | ReadMode::Log) {
        return None;
    }
    group.reads = Some(ReadMode::ReadIndex);
    // Remove the lease settings, which no longer have any effect. The two rules about voting still
    // affect elections, so they stay as they are.
    group.drift_allowance_ppm = None;
    group
        .disabled_rules
        .retain(|rule| matches!(rule, SafetyRule::VoteRefusal | SafetyRule::QuietRestart));
    Some(READ_INDEX_TITLE.to_owned())
}

/// Replaces reads that never check the time with reads under a leader lease.
pub(super) fn use_lease(editor: &mut Editor<'_>) -> Option<String> {
    let group = register_group(editor)?;
    if !matches!(group.reads, Some(ReadMode::LeaseWithoutClock | ReadMode::Local)) {
        return None;
    }
    group.reads = Some(ReadMode::Lease);
    Some(LEASE_TITLE.to_owned())
}

pub(super) fn check_each_read(editor: &mut Editor<'_>) -> Option<String> {
    let group = editor.scenario.group.as_mut()?;
    let old_len = group.disabled_rules.len();
    group.disabled_rules.retain(|rule| *rule != SafetyRule::CheckForEachRead);
    (group.disabled_rules.len() < old_len)
        .then(|| rule_title(SafetyRule::CheckForEachRead).to_owned())
}

pub(super) fn enable_all_rules(editor: &mut Editor<'_>) -> Option<String> {
    let group = editor.scenario.group.as_mut()?;
    // If `CheckForEachRead` is the only disabled rule, `check_each_read` offers the same remedy.
    if group.disabled_rules.iter().all(|rule| *rule == SafetyRule::CheckForEachRead) {
        return None;
    }
    let disabled = std::mem::take(&mut group.disabled_rules);
    let [rule] = disabled[..] else { return Some("Enable every safety rule".to_owned()) };
    Some(rule_title(rule).to_owned())
}

/// Describes the behavior that a safety rule requires.
const fn rule_title(rule: SafetyRule) -> &'static str {
    match rule {
        SafetyRule::VoteRefusal => "A follower that hears from a leader votes for nobody else",
        SafetyRule::QuietRestart => {
            "A restarted replica does not vote until every old lease has expired"
        }
        SafetyRule::LeaseEndsAtTransfer => "A leader gives up its lease before a transfer",
        SafetyRule::CheckForEachRead => {
            "The lease is checked for each read, after the read is received"
        }
        SafetyRule::MonotonicClock => "The lease is measured with a monotonic clock",
    }
}

/// Raises a leader lease's drift allowance to the most that a scenario can have, which is 50%.
pub(super) fn allow_more_drift(editor: &mut Editor<'_>) -> Option<String> {
    let max = MAX_RATE_PPM.unsigned_abs();
    let group =
        editor.scenario.group.as_mut().filter(|group| group.reads == Some(ReadMode::Lease))?;
    if group.drift_allowance_ppm.is_some_and(|allowed| allowed >= max) {
        return None;
    }
    group.drift_allowance_ppm = Some(max);
    Some("The lease allows for 50% drift, and is shorter".to_owned())
}

/// Makes the resource that a leader forwards writes to use the leader's term as a fencing token.
pub(super) fn check_term(editor: &mut Editor<'_>) -> Option<String> {
    let forwards_writes = editor.scenario.group.as_ref()?.writes_to.is_some();
    if !forwards_writes || !editor.can_add_checks() || editor.checks_tokens() {
        return None;
    }
    let title = format!("Have {} check the term", editor.resource()?.name);
    add_check(editor, Check::Token, title)
}

/// Returns the scenario without each of its safeguards.
pub(super) fn removals(scenario: &Scenario) -> Vec<Proposal> {
    let Some(group) = scenario.group.as_ref().filter(|group| group.writes_to.is_none()) else {
        return Vec::new();
    };
    let edit_group = |change: &dyn Fn(&mut Group)| {
        let mut group = group.clone();
        change(&mut group);
        Scenario { group: Some(group), ..scenario.clone() }
    };
    let without_clock = edit_group(&|group| group.reads = Some(ReadMode::LeaseWithoutClock));
    match group.reads.unwrap_or_default() {
        ReadMode::ReadIndex | ReadMode::Log => {
            vec![Proposal::new("read-index", READ_INDEX_TITLE.to_owned(), without_clock)]
        }
        ReadMode::Lease => {
            let enabled_rules =
                SafetyRule::ALL.into_iter().filter(|rule| !group.disabled_rules.contains(rule));
            let rules = enabled_rules.map(|rule| {
                Proposal::new(
                    rule.keyword(),
                    rule_title(rule).to_owned(),
                    edit_group(&|group| group.disabled_rules.push(rule)),
                )
            });
            [Proposal::new("lease", LEASE_TITLE.to_owned(), without_clock)]
                .into_iter()
                .chain(rules)
                .collect()
        }
        ReadMode::LeaseWithoutClock | ReadMode::Local => Vec::new(),
    }
}
