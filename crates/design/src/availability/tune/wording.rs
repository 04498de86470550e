//! The sentences of proposals and conflicts.

use leaseline_engine::scenario::Scenario;
use leaseline_engine::sim::time::Duration;
use leaseline_engine::trace::describe::{capitalized, list, short_duration};

use crate::availability::tune::limits::{Refusal, server_subject, ttl_name};
use crate::availability::tune::settings::{Change, overridden};
use crate::availability::tune::solver::{Direction, Extreme, Need};
use crate::availability::{Availability, AvailabilityMetric, Figure, FigureValue};

/// States a change. `scales_clients` says whether the clients' own settings have changed along with
/// the TTL.
pub(super) fn title(changes: &[Change], scales_clients: bool) -> String {
    let mut clauses = Vec::new();
    let mut assignments = Vec::new();
    for change in changes {
        match change {
            Change::Drop(name) => clauses.push(format!("drop `{name}`")),
            Change::Set(assignment) => assignments.push(assignment.as_str()),
        }
    }
    if !assignments.is_empty() {
        clauses.push(format!("set {}", list(&assignments)));
    }
    if scales_clients {
        clauses.push("scale the timers that must fit into it".to_owned());
    }
    capitalized(&list(&clauses))
}

/// States the figures that were needed, and then those that get visibly worse.
pub(super) fn effect(needs: &[Need], before: &Availability, after: &Availability) -> String {
    let is_needed = |figure: &Figure| needs.iter().any(|need| need.metric == figure.metric);
    let needed: Vec<_> = after.figures.iter().filter(|figure| is_needed(figure)).collect();

    // Without a release, the two failover times are the same, so one mention is enough.
    let repeats_failover = |figure: &Figure| {
        figure.metric == AvailabilityMetric::CleanFailover
            && figure.value == after.value(AvailabilityMetric::Failover)
            && needed.iter().any(|other| other.metric == AvailabilityMetric::Failover)
    };
    let mut worse = Vec::new();
    for (new, old) in after.figures.iter().zip(&before.figures) {
        if old.is_visibly_better_than(new) && !is_needed(new) && !repeats_failover(new) {
            worse.push(new);
        }
    }

    let is_about_sticking = |figure: &&Figure| figure.metric == AvailabilityMetric::StuckLock;
    let unsticks = !needs.is_empty()
        && before.value(AvailabilityMetric::StuckLock) == FigureValue::Yes
        && after.value(AvailabilityMetric::StuckLock) == FigureValue::No;
    let mentions_sticking = unsticks || needed.iter().any(is_about_sticking);
    // After a sentence about a shutdown, "failover" alone would seem to mean the same figure.
    let follows_shutdown =
        needed.iter().any(|figure| figure.metric == AvailabilityMetric::CleanFailover);
    let is_crash_worse = worse.iter().any(|figure| figure.metric == AvailabilityMetric::Failover);
    let verb =
        if follows_shutdown && is_crash_worse { "after a crash then takes" } else { "then takes" };
    let outlasts_waiter = |it: &Availability| it.figures.iter().any(Figure::outlasts_waiter);
    let loses_waiter = outlasts_waiter(after) && !outlasts_waiter(before);
    let sentences = [
        mentions_sticking.then(|| "The lock cannot get stuck.".to_owned()),
        failovers(&needed, "takes"),
        tolerances(&needed, |_| "").map(|faults| format!("Survives {faults}.")),
        failovers(&worse, verb),
        worse
            .iter()
            .find(|figure| figure.value == FigureValue::Never)
            .map(|figure| format!("Nobody can then take over. {}", figure.sentence)),
        loses_waiter.then(|| "A waiter may give up before it can take over.".to_owned()),
        lower_tolerances(&worse),
    ];
    sentences.into_iter().flatten().collect::<Vec<_>>().join(" ")
}

impl Availability {
    /// Describes the figures that are visibly worse than `before`, if any.
    pub(crate) fn cost_since(&self, before: &Self) -> Option<String> {
        Some(effect(&[], before, self)).filter(|sentences| !sentences.is_empty())
    }
}

/// Returns a sentence about the failover times among `figures`, if there are any.
fn failovers(figures: &[&Figure], verb: &str) -> Option<String> {
    let times = || figures.iter().filter(|figure| figure.value != FigureValue::Never);
    let text = |metric| times().find(|figure| figure.metric == metric).map(|figure| figure.text());
    Some(match (text(AvailabilityMetric::Failover), text(AvailabilityMetric::CleanFailover)) {
        (Some(crash), Some(clean)) if crash != clean => {
            format!("Failover {verb} {crash}, and {clean} after a shutdown.")
        }
        (Some(crash), _) => format!("Failover {verb} {crash}."),
        (None, clean) => format!("Failover after a shutdown {verb} {}.", clean?),
    })
}

/// Returns a sentence about the tolerances among the figures that get `worse`, if there are any.
fn lower_tolerances(worse: &[&Figure]) -> Option<String> {
    if worse.iter().any(|figure| figure.metric.is_tolerance() && figure.value == FigureValue::Never)
    {
        return Some("The holder can then lose its lease without any fault.".to_owned());
    }
    let mut lowered = worse.iter().filter(|figure| figure.metric.is_tolerance());
    if lowered.all(|figure| figure.needs_longer_job()) {
        let faults = tolerances(worse, |_| "")?;
        return Some(format!("During a longer job, the holder then survives only {faults}."));
    }
    let scope = |figure: &Figure| if figure.needs_longer_job() { " (in a longer job)" } else { "" };
    Some(format!("The holder then survives only {}.", tolerances(worse, scope)?))
}

/// Lists the tolerances among `figures`, each followed by its `remark`: "an outage of 5 s and a
/// pause of 9 s".
fn tolerances(figures: &[&Figure], remark: fn(&Figure) -> &'static str) -> Option<String> {
    let phrase = |figure: &&Figure| {
        format!("{} of {}{}", fault(figure.metric), figure.text(), remark(figure))
    };
    let faults: Vec<_> =
        figures.iter().filter(|figure| figure.metric.is_tolerance()).map(phrase).collect();
    (!faults.is_empty()).then(|| list(&faults))
}

fn fault(metric: AvailabilityMetric) -> &'static str {
    if metric == AvailabilityMetric::OutageTolerance { "an outage" } else { "a pause" }
}

/// Returns a verb phrase for needs, which follows "settings that".
fn goal(needs: &[Need]) -> String {
    list(&phrases(needs))
}

/// Returns a verb phrase for each need.
fn phrases(needs: &[Need]) -> Vec<String> {
    let has = |metric| needs.iter().any(|need| need.metric == metric);
    let has_both_failovers =
        has(AvailabilityMetric::Failover) && has(AvailabilityMetric::CleanFailover);
    let phrase = |need: &Need| {
        let time = short_duration(need.time);
        match need.metric {
            AvailabilityMetric::Failover if has_both_failovers => {
                format!("fail over within {time} of a crash")
            }
            AvailabilityMetric::Failover => format!("fail over within {time}"),
            AvailabilityMetric::CleanFailover => format!("fail over within {time} of a shutdown"),
            AvailabilityMetric::StuckLock => "keep the lock from getting stuck".to_owned(),
            metric => format!("survive {} of {time}", fault(metric)),
        }
    };
    needs.iter().rev().map(phrase).collect()
}

/// Explains that the `failovers` and the `tolerances` can each be met, but not together.
pub(super) fn conflict(scenario: &Scenario, failovers: &[Need], tolerances: &[Need]) -> String {
    let name = match scenario.group {
        Some(_) => "election timeout".to_owned(),
        None => ttl_name(&scenario.service),
    };
    format!(
        "We found no settings that {} and also {}. A longer {name} tolerates more, but slows \
         failover.",
        goal(failovers),
        goal(tolerances),
    )
}

/// Warns that a change gives up needs that the current settings meet.
pub(super) fn no_longer_met(needs: &[Need]) -> String {
    format!("These settings no longer {}.", phrases(needs).join(" or "))
}

/// Warns that a fix leaves needs unmet.
pub(super) fn missed(needs: &[Need]) -> String {
    format!("That misses your need to {}.", goal(needs))
}

pub(super) fn not_measurable(need: Need) -> String {
    format!("Settings that {} are beyond what Leaseline can simulate.", goal(&[need]))
}

/// Explains needs that only settings with some other defect would meet.
pub(super) fn harmful(needs: &[Need]) -> String {
    format!("We found no settings that {} without breaking the lock in another way.", goal(needs))
}

/// Explains a need that is missed even by `best`, which is the figure of the `extreme` settings.
pub(super) fn out_of_reach(need: Need, extreme: &Extreme, best: &Figure) -> String {
    let service = &extreme.scenario.service;
    let name = service.setting_name("ttl");
    let reason = match (overridden(&extreme.scenario), &extreme.end) {
        (Some(name), _) => format!("The scenario overrides `{name}`."),
        _ if best.value == FigureValue::Never && service.preset.is_some() && name.is_none() => {
            "The library has no setting that makes the lock expire.".to_owned()
        }
        // No duration affects a tolerance of zero.
        _ if best.value == FigureValue::Time(Duration::ZERO) => best.consequence.clone(),
        _ if extreme.is_beyond_ttl(need, best) => {
            format!("No {} is short enough, because a successor needs time too.", ttl_name(service))
        }
        (_, Some(Refusal::Limit(sentence) | Refusal::Mismatch(sentence))) => sentence.clone(),
        (_, Some(Refusal::Invalid)) if extreme.scenario.group.is_none() => format!(
            "{} accepts no {} {} than {}.",
            server_subject(service),
            ttl_name(service),
            if extreme.direction == Direction::Longer { "longer" } else { "shorter" },
            short_duration(service.effective_ttl().duration().unwrap_or_default())
        ),
        _ if best.value.duration().is_some() => {
            format!("The best that was found is {}.", best.short_text())
        }
        _ => best.sentence.clone(),
    };
    format!("We found no settings that {}. {reason}", goal(&[need]))
}
