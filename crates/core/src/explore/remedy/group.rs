//! The remedies for a group of replicas, one line each.

use crate::explore::remedy::registry::{Remedy, Site, remedy};
use crate::protocol::{ReadMode, SafetyRule};
use crate::resource::Check;
use crate::scenario::{Group, MAX_RATE_PPM, Scenario};

/// All of them. Their results are put in order afterwards.
pub(super) const REMEDIES: &[Remedy] = &[
    remedy("read-index", ask_majority),
    remedy("lease", look_at_clock),
    remedy("check-each-read", check_each_read),
    remedy("every-rule", keep_every_rule),
    remedy("drift-allowance", allow_more_drift),
    remedy("token", check_term),
];

const ASKS_MAJORITY: &str = "The leader asks a majority before each answer";
const LOOKS_AT_CLOCK: &str = "The leader answers only while its lease runs, by its own clock";

/// The group, if clients read from it.
fn register<'a>(site: &'a mut Site<'_>) -> Option<&'a mut Group> {
    site.scenario.group.as_mut().filter(|group| group.writes_to.is_none())
}

fn ask_majority(site: &mut Site<'_>) -> Option<String> {
    let group = register(site)?;
    if matches!(group.reads.unwrap_or_default(), ReadMode::ReadIndex | ReadMode::Log) {
        return None;
    }
    group.reads = Some(ReadMode::ReadIndex);
    Some(ASKS_MAJORITY.to_owned())
}

fn look_at_clock(site: &mut Site<'_>) -> Option<String> {
    let group = register(site)?;
    if !matches!(group.reads, Some(ReadMode::LeaseWithoutClock | ReadMode::Local)) {
        return None;
    }
    group.reads = Some(ReadMode::Lease);
    Some(LOOKS_AT_CLOCK.to_owned())
}

fn check_each_read(site: &mut Site<'_>) -> Option<String> {
    let group = site.scenario.group.as_mut()?;
    let before = group.without.len();
    group.without.retain(|rule| *rule != SafetyRule::CheckForEachRead);
    (group.without.len() < before).then(|| said(SafetyRule::CheckForEachRead).to_owned())
}

fn keep_every_rule(site: &mut Site<'_>) -> Option<String> {
    let group = site.scenario.group.as_mut()?;
    // One that has a remedy of its own need not be tried twice.
    if group.without.iter().all(|rule| *rule == SafetyRule::CheckForEachRead) {
        return None;
    }
    let left_out = std::mem::take(&mut group.without);
    let [rule] = left_out[..] else { return Some("Keep every safety rule".to_owned()) };
    Some(said(rule).to_owned())
}

/// What a group does that keeps this rule.
pub(in crate::explore) const fn said(rule: SafetyRule) -> &'static str {
    match rule {
        SafetyRule::VoteRefusal => "Whoever hears a leader votes for nobody else",
        SafetyRule::QuietRestart => {
            "Whoever restarts votes for nobody until every old lease has ended"
        }
        SafetyRule::LeaseEndsAtTransfer => "A leader gives up its lease before it hands over",
        SafetyRule::CheckForEachRead => {
            "The lease is checked for each read, after the read was taken"
        }
        SafetyRule::MonotonicClock => "The lease is measured with a clock that nobody sets",
    }
}

fn allow_more_drift(site: &mut Site<'_>) -> Option<String> {
    let most = MAX_RATE_PPM.unsigned_abs();
    let group = site.scenario.group.as_mut().filter(|it| it.reads == Some(ReadMode::Lease))?;
    if group.drift_allowance_ppm.is_some_and(|allowed| allowed >= most) {
        return None;
    }
    group.drift_allowance_ppm = Some(most);
    Some("Allow for 50 % drift: a shorter lease".to_owned())
}

fn check_term(site: &mut Site<'_>) -> Option<String> {
    site.scenario.group.as_ref()?.writes_to.as_ref()?;
    site.check(Check::Token)?;
    Some(format!("{} checks the term", crate::trace::words::capitalized(&site.resource().name)))
}

/// A group without what may protect it, each with a word for it and what it does.
pub(super) fn taken_away(scenario: &Scenario) -> Vec<(&'static str, String, Scenario)> {
    let Some(group) = scenario.group.as_ref().filter(|it| it.writes_to.is_none()) else {
        return Vec::new();
    };
    let with = |change: &dyn Fn(&mut Group)| {
        let mut group = group.clone();
        change(&mut group);
        Scenario { group: Some(group), ..scenario.clone() }
    };
    let without_clock = with(&|group| group.reads = Some(ReadMode::LeaseWithoutClock));
    match group.reads.unwrap_or_default() {
        ReadMode::ReadIndex | ReadMode::Log => {
            vec![("read-index", ASKS_MAJORITY.to_owned(), without_clock)]
        }
        ReadMode::Lease => {
            let kept = SafetyRule::ALL.into_iter().filter(|rule| !group.without.contains(rule));
            let rules = kept.map(|rule| {
                (rule.word(), said(rule).to_owned(), with(&|group| group.without.push(rule)))
            });
            [("lease", LOOKS_AT_CLOCK.to_owned(), without_clock)].into_iter().chain(rules).collect()
        }
        ReadMode::LeaseWithoutClock | ReadMode::Local => Vec::new(),
    }
}
