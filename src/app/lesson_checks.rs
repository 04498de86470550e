//! Describes a task's expectations as a checklist.

use crate::app::Run;
use crate::app::describe::{TimeFormat, capitalized, count, duration, list};
use leaseline::property::{
    Bounds, Expectation, ExpectedFindings, ExpectedGrant, ExpectedWrite, Metric,
};
use leaseline::protocol::Outcome;
use leaseline::scenario::Mark;
use leaseline::time::{Duration, Instant};
use leaseline::trace::history::Operation;

/// Splits an expectation into single requirements, each with a description.
pub(super) fn checks(expect: &Expectation, time: TimeFormat) -> Vec<(String, Expectation)> {
    let mut checks = Vec::new();
    let empty = Expectation::default;
    if let Some(verdict) = expect.verdict {
        let text = format!("The run is {}", verdict.title().to_lowercase());
        checks.push((text, Expectation { verdict: Some(verdict), ..empty() }));
    }
    if let Some(grants) = &expect.grants {
        checks.push((
            grants_text(grants, time),
            Expectation { grants: Some(grants.clone()), ..empty() },
        ));
    }
    if let Some(writes) = &expect.writes {
        checks.push((
            writes_text(writes, time),
            Expectation { writes: Some(writes.clone()), ..empty() },
        ));
    }
    for (name, data) in &expect.data {
        let text = format!("In the end, the {name} holds {}", list(data));
        checks.push((text, Expectation { data: vec![(name.clone(), data.clone())], ..empty() }));
    }
    for &(metric, bounds) in &expect.metrics {
        let text = metric_text(metric, bounds);
        checks.push((text, Expectation { metrics: vec![(metric, bounds)], ..empty() }));
    }
    for id in &expect.findings.has {
        let text = format!("Found: {}", id.keyword().replace('-', " "));
        let findings = ExpectedFindings { has: vec![*id], lacks: Vec::new() };
        checks.push((text, Expectation { findings, ..empty() }));
    }
    for id in &expect.findings.lacks {
        let text = format!("Not found: {}", id.keyword().replace('-', " "));
        let findings = ExpectedFindings { has: Vec::new(), lacks: vec![*id] };
        checks.push((text, Expectation { findings, ..empty() }));
    }
    for (at, holder) in &expect.holder_at {
        let name = holder.as_deref().unwrap_or("nobody");
        let text = format!("At {}, {name} holds the lock", time.instant(*at));
        checks.push((text, Expectation { holder_at: vec![(*at, holder.clone())], ..empty() }));
    }
    checks
}

/// Explains why a fenced resource accepted the write that `mark` refers to.
pub(super) fn explain_accepted_write(mark: &Mark, run: &Run) -> Option<String> {
    let Mark::Message(name) = mark else { return None };
    let (history, run_info) = (&run.report.history, &run.plan.run_info);
    let sent = history.messages.iter().find(|message| message.name == *name)?.record;
    let write = history.writes.iter().find(|write| write.sent_record == Some(sent))?;
    let passed = run_info.compares_tokens(write.resource) && write.outcome == Outcome::Accepted;
    passed.then(|| {
        let (resource, client) = (run_info.name(write.resource), run_info.name(write.client));
        let (at, highest) = (run.plan.run_info.time.instant(write.decided_at), write.highest_after);
        let accepted = format!("{resource} accepted {client}'s write at {at}");
        capitalized(&format!("{accepted}: it had seen no token above {highest}."))
    })
}

/// Describes the actual outcome for an unmet expectation, or `None` if the run's summary suffices.
pub(super) fn describe_actual(expected: &Expectation, run: &Run) -> Option<String> {
    const MAX_CLAUSES: usize = 3;
    let (history, run_info) = (&run.report.history, &run.plan.run_info);
    let is_late = |write: &&Operation| write.late && write.outcome == Outcome::Accepted;
    let metric = expected.metrics.first();
    let at = |process, action: &str, at| {
        format!("{}{action} at {}", run_info.name(process), run.plan.run_info.time.instant(at))
    };
    let mut clauses = match metric {
        None if expected.grants.is_some() && history.grants.is_empty() => {
            vec!["Nobody got the lock".to_owned()]
        }
        None if expected.grants.is_some() => {
            let grants = history.grants.iter();
            grants.map(|grant| at(grant.client, " got the lock", grant.at)).collect()
        }
        Some((Metric::LateWritesAccepted, _)) => {
            let write = history.writes.iter().find(is_late)?;
            let lease_end = history.grant(write.grant?)?.held.last()?.to;
            let lease_end =
                format!("its lease had ended at {}", run.plan.run_info.time.instant(lease_end));
            vec![at(write.client, "'s write was accepted", write.decided_at), lease_end]
        }
        Some((Metric::StaleReads, _)) => {
            let read = history.reads.iter().find(|read| read.stale)?;
            vec![at(read.client, "'s answer was out of date", read.decided_at)]
        }
        None if expected.writes.is_some() => describe_writes(run),
        Some((Metric::StaleWritesAccepted, bounds)) if bounds.min > Some(0) => describe_writes(run),
        _ => return None,
    };
    if clauses.is_empty() {
        clauses.push("Nobody wrote".to_owned());
    }
    let omitted_count = clauses.len().saturating_sub(MAX_CLAUSES);
    clauses.truncate(MAX_CLAUSES);
    let suffix = if omitted_count > 0 { ", and so on" } else { "" };
    Some(format!(
        "{}{suffix}.",
        capitalized(&clauses.join(", then ")).replace(", then its", ", but its")
    ))
}

/// Describes the outcome of each write.
fn describe_writes(run: &Run) -> Vec<String> {
    let write = |write: &Operation| {
        let name = run.plan.run_info.name(write.client);
        format!(
            "{name}'s write was {} at {}",
            write.outcome.keyword(),
            run.plan.run_info.time.instant(write.decided_at)
        )
    };
    run.report.history.writes.iter().map(write).collect()
}

fn grants_text(grants: &[ExpectedGrant], time: TimeFormat) -> String {
    let clauses = grants.iter().enumerate().map(|(index, grant)| {
        let name = grant.client.as_deref().unwrap_or("somebody");
        let object = if index == 0 { "the lock" } else { "it" };
        format!("{name} gets {object}{}", time_phrase(grant.at, time))
    });
    sequence(clauses.collect(), "Nobody gets the lock")
}

fn writes_text(writes: &[ExpectedWrite], time: TimeFormat) -> String {
    if writes.len() > 1 && writes.iter().all(|write| *write == ExpectedWrite::default()) {
        return capitalized(&format!("{} writes arrive", count(writes.len())));
    }
    let clauses = writes.iter().map(|write| {
        let name = write.client.as_deref().unwrap_or("somebody");
        let time_suffix = time_phrase(write.at, time);
        match write.outcome {
            None => format!("{name} writes{time_suffix}"),
            Some(Outcome::Accepted) => format!("{name}'s write is accepted{time_suffix}"),
            Some(Outcome::Rejected) => format!("{name}'s write is rejected{time_suffix}"),
            Some(Outcome::Deduplicated) => format!("{name}'s write is deduplicated{time_suffix}"),
        }
    });
    sequence(clauses.collect(), "Nobody writes")
}

fn sequence(clauses: Vec<String>, fallback: &str) -> String {
    if clauses.is_empty() { fallback.to_owned() } else { capitalized(&clauses.join(", then ")) }
}

fn time_phrase(at: Option<Bounds<Instant>>, time: TimeFormat) -> String {
    let time = |at| time.instant(at);
    match at.map(|at| (at.min, at.max)) {
        Some((Some(min), Some(max))) if min == max => format!(" at {}", time(min)),
        Some((Some(min), Some(max))) => format!(" between {} and {}", time(min), time(max)),
        Some((Some(min), None)) => format!(" after {}", time(min)),
        Some((None, Some(max))) => format!(" before {}", time(max)),
        Some((None, None)) | None => String::new(),
    }
}

fn metric_text(metric: Metric, bounds: Bounds) -> String {
    let (singular, plural, predicate) = match metric {
        Metric::StaleWritesAccepted => ("outdated write", "outdated writes", "accepted"),
        Metric::StaleWritesRejected => ("outdated write", "outdated writes", "rejected"),
        Metric::LateWritesAccepted => ("write", "writes", "accepted after the lease has ended"),
        Metric::WritesWithoutLock => ("write", "writes", "accepted without the lock"),
        Metric::RightfulWritesRefused => {
            ("write by the holder", "writes by the holder", "rejected")
        }
        Metric::LostUpdates => ("change", "changes", "lost"),
        Metric::DuplicateEffects => ("action", "actions", "done twice"),
        Metric::StaleReads => ("answer", "answers", "out of date"),
        Metric::Overlap => {
            return duration_text("Several clients believe that they hold the lock", bounds);
        }
        Metric::LongestUnavailable => return duration_text("Nobody can get the lock", bounds),
        Metric::BelievedAfterExpiry => {
            return duration_text("A client believes it holds an expired lease", bounds);
        }
    };
    let quantity = |n: u64| match n {
        0 | 1 => format!("{} {singular} is", count(n as usize)),
        _ => format!("{} {plural} are", count(n as usize)),
    };
    let subject = match (bounds.min, bounds.max) {
        (Some(min), Some(max)) if min == max => quantity(min),
        (_, Some(0)) => quantity(0),
        (Some(min), None) => format!("at least {}", quantity(min)),
        (None, Some(max)) => format!("at most {}", quantity(max)),
        (Some(min), Some(max)) => format!("{min} to {max} {plural} are"),
        (None, None) => format!("any {singular} is"),
    };
    capitalized(&format!("{subject} {predicate}"))
}

fn duration_text(condition: &str, bounds: Bounds) -> String {
    let time = |micros| duration(Duration::from_micros(micros));
    match (bounds.min, bounds.max) {
        (Some(min), Some(max)) if min == max => format!("{condition} for {}", time(min)),
        (Some(min), Some(max)) => format!("{condition} for {} to {}", time(min), time(max)),
        (Some(min), None) => format!("{condition} for at least {}", time(min)),
        (None, Some(max)) => format!("{condition} for at most {}", time(max)),
        (None, None) => condition.to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::app::LESSONS;
    use crate::app::version::built_in;

    #[test]
    fn distinguishes_missing_grants_from_missing_writes() {
        let text =
            r#"{ "leaseline": 1, "clients": [{ "name": "A", "steps": [{ "work": "1s" }] }] }"#;
        let document = leaseline::Document::parse(text).expect("a valid scenario");
        let run = Run::from_scenario(&document.scenario).expect("the scenario runs");
        let grants =
            Expectation { grants: Some(vec![ExpectedGrant::default()]), ..Expectation::default() };
        assert_eq!(describe_actual(&grants, &run).as_deref(), Some("Nobody got the lock."));
        let writes =
            Expectation { writes: Some(vec![ExpectedWrite::default()]), ..Expectation::default() };
        assert_eq!(describe_actual(&writes, &run).as_deref(), Some("Nobody wrote."));
    }

    #[test]
    fn describes_every_task_as_a_checklist() {
        let mut texts = Vec::new();
        for name in LESSONS {
            let source = built_in(name).source;
            let lesson = source.document.lesson.as_ref().expect("has a lesson");
            let tasks = lesson.steps.iter().filter_map(|step| step.task.as_ref());
            texts.extend(
                tasks
                    .flat_map(|task| checks(&task.expect, TimeFormat::default()))
                    .map(|(text, _)| text),
            );
        }
        texts.dedup();
        assert_eq!(
            texts,
            [
                "Two writes arrive",
                "No change is lost",
                "A gets the lock, then B gets it between 7.0\u{a0}s and 14.0\u{a0}s",
                "A writes, then B writes",
                "No write is accepted after the lease has ended",
                "One outdated write is accepted",
                "One outdated write is rejected",
                "No write is accepted after the lease has ended",
                "No outdated write is accepted",
                "One outdated write is rejected",
                "No answer is out of date",
            ]
        );
    }
}
