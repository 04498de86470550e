//! The sentences of proposals and conflicts.

use crate::availability::tune::settings::{Change, overridden};
use crate::availability::tune::solver::Need;
use crate::availability::{Availability, Figure, Metric, Value};
use crate::scenario::Scenario;
use crate::trace::describe::{capitalized, list, short_duration};

pub(super) fn title(changes: &[Change]) -> String {
    let dropped = changes.iter().filter(|change| change.text.is_none());
    let mut clauses: Vec<_> = dropped.map(|change| format!("drop `{}`", change.name)).collect();
    let assignment = |change: &Change| Some(format!("`{}={}`", change.name, change.text.as_ref()?));
    let assignments: Vec<_> = changes.iter().filter_map(assignment).collect();
    if !assignments.is_empty() {
        clauses.push(format!("set {}", list(&assignments)));
    }
    capitalized(&list(&clauses))
}

/// States the figures that were needed, and then those that get visibly worse.
pub(super) fn effect(needs: &[Need], before: &Availability, after: &Availability) -> String {
    let is_needed = |figure: &Figure| needs.iter().any(|need| need.metric == figure.metric);
    let needed: Vec<_> = after.figures.iter().filter(|figure| is_needed(figure)).collect();
    let pairs = after.figures.iter().zip(&before.figures);
    let worse = pairs.filter(|(new, old)| {
        !is_needed(new) && new.merit() < old.merit() && new.text() != old.text()
    });
    let worse: Vec<_> = worse.map(|(new, _)| new).collect();
    let sentences = [
        failovers(&needed, "takes"),
        tolerances(&needed).map(|faults| format!("Survives {faults}.")),
        failovers(&worse, "then takes"),
        tolerances(&worse).map(|faults| format!("It then survives only {faults}.")),
    ];
    sentences.into_iter().flatten().collect::<Vec<_>>().join(" ")
}

fn failovers(figures: &[&Figure], verb: &str) -> Option<String> {
    let text =
        |metric| figures.iter().find(|figure| figure.metric == metric).map(|figure| figure.text());
    Some(match (text(Metric::Failover), text(Metric::CleanFailover)) {
        (Some(crash), Some(clean)) if crash != clean => {
            format!("Failover {verb} {crash}, and {clean} after a shutdown.")
        }
        (Some(crash), _) => format!("Failover {verb} {crash}."),
        (None, clean) => format!("Failover after a shutdown {verb} {}.", clean?),
    })
}

fn tolerances(figures: &[&Figure]) -> Option<String> {
    let tolerances = figures.iter().filter(|figure| figure.metric.is_tolerance());
    let faults: Vec<_> =
        tolerances.map(|figure| format!("{} of {}", fault(figure.metric), figure.text())).collect();
    (!faults.is_empty()).then(|| list(&faults))
}

fn fault(metric: Metric) -> &'static str {
    if metric == Metric::OutageTolerance { "an outage" } else { "a pause" }
}

/// Returns a verb phrase for needs, which follows "No settings".
fn goal(needs: &[Need]) -> String {
    let phrase = |need: &Need| {
        let time = short_duration(need.time);
        match need.metric {
            Metric::Failover => format!("fail over within {time}"),
            Metric::CleanFailover => format!("fail over within {time} of a shutdown"),
            metric => format!("survive {} of {time}", fault(metric)),
        }
    };
    list(&needs.iter().map(phrase).collect::<Vec<_>>())
}

pub(super) fn conflict(failovers: &[Need], tolerances: &[Need]) -> String {
    format!(
        "No settings {} and also {}. A successor cannot tell a silent holder from a dead one.",
        goal(failovers),
        goal(tolerances)
    )
}

pub(super) fn not_measurable(need: Need) -> String {
    format!("Settings that {} are beyond what Leaseline can simulate.", goal(&[need]))
}

pub(super) fn harmful(needs: &[Need]) -> String {
    format!("No settings {} without breaking the lock in another way.", goal(needs))
}

/// Explains a need that even the `best` figure misses. `limit` is the rule that ended the search.
pub(super) fn out_of_reach(
    need: Need,
    scenario: &Scenario,
    best: &Figure,
    limit: Option<String>,
) -> String {
    let service = &scenario.service;
    let lacks_ttl = service.preset.is_some() && service.setting_name("ttl").is_none();
    // A tolerance of zero has a cause that no duration affects.
    let limit = limit.filter(|_| !(best.is_bad() && best.value != Value::Never));
    let reason = match overridden(scenario) {
        Some(name) => format!("The scenario overrides `{name}`."),
        None if best.value == Value::Never && lacks_ttl => {
            "The library has no setting that makes the lock expire.".to_owned()
        }
        None => limit.unwrap_or_else(|| best.consequence.clone()),
    };
    format!("No settings {}. {reason}", goal(&[need]))
}
