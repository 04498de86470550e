//! Puts a task's goals into words, and says how a run misses them.
//!
//! A goal's expectation is split into requirements, so that the feedback can name just the first
//! one that is missed: "Right now, two writes arrive. The goal: one write arrives."

use leaseline_engine::run::Run;
use leaseline_engine::run::compare;
use leaseline_engine::scenario::{
    Bounds, Expectation, ExpectedFindings, ExpectedGrant, ExpectedLeader, ExpectedRead,
    ExpectedWrite, Goal,
};
use leaseline_engine::sim::protocol::Outcome;
use leaseline_engine::sim::time::{Duration, Instant};
use leaseline_engine::trace::describe::{TimeFormat, count, duration, list};
use leaseline_engine::trace::history::GroupHistory;
use leaseline_engine::verdict::{Metric, Verdict};

/// The maximum number of events that feedback lists.
const MAX_EVENTS: usize = 3;
/// The maximum number of a resource's values that feedback lists.
const MAX_VALUES: usize = 12;

/// One part of an expectation that can be checked by itself.
struct Requirement {
    /// The requirement as a clause, such as "nothing goes wrong".
    text: String,
    expect: Expectation,
}

/// States the first requirement of a goal that a run misses, and what happened instead.
pub(super) fn explain(goal: &Goal, run: &Run) -> Option<String> {
    let run_info = &run.plan.run_info;
    let is_missed = |part: &Requirement| !compare(&part.expect, &run.report, run_info).is_empty();
    let missed = requirements(&goal.expect, run_info.time).into_iter().find(is_missed)?;
    let context = match goal {
        Goal { sweep: Some(_), .. } => "In one case",
        Goal { without_faults: true, .. } => "When nothing goes wrong",
        _ => "Right now",
    };
    let actual = match describe_actual(&missed.expect, run) {
        Some(clause) => format!("{context}, {clause}."),
        None => run.report.headline.to_string(),
    };
    Some(format!("{actual} The goal: {}.", missed.text))
}

/// Returns the number of comparisons that [`explain`] makes at most.
pub(super) fn requirement_count(goal: &Goal, run: &Run) -> usize {
    requirements(&goal.expect, run.plan.run_info.time).len()
}

/// Splits an expectation into single requirements, each with a clause that describes it.
fn requirements(expect: &Expectation, time: TimeFormat) -> Vec<Requirement> {
    // Naming every field makes a new one a compile error here. One run cannot check the last two.
    let Expectation {
        verdict,
        progress,
        grants,
        leaders,
        reads,
        writes,
        data,
        tallies,
        metrics,
        findings,
        holder_at,
        protected: _,
        availability: _,
    } = expect.clone();

    let mut parts = Vec::new();
    let mut require = |text, expect| parts.push(Requirement { text, expect });
    let empty = Expectation::default;

    if let Some(expected) = verdict {
        let text = match expected {
            Verdict::Harmless => "the run is harmless",
            Verdict::Harmful => "the run is harmful",
        };
        require(text.to_owned(), Expectation { verdict, ..empty() });
    }
    if let Some(expected) = progress {
        let text = if expected {
            "no client is kept from working"
        } else {
            "a client is kept from working"
        };
        require(text.to_owned(), Expectation { progress, ..empty() });
    }
    if let Some(expected) = &grants {
        require(grants_text(expected, time), Expectation { grants, ..empty() });
    }
    if let Some(expected) = &leaders {
        require(leaders_text(expected, time), Expectation { leaders, ..empty() });
    }
    if let Some(expected) = &reads {
        require(reads_text(expected, time), Expectation { reads, ..empty() });
    }
    if let Some(expected) = &writes {
        require(writes_text(expected, time), Expectation { writes, ..empty() });
    }
    for (name, values) in data {
        let text = data_text(&name, &values);
        require(text, Expectation { data: vec![(name, values)], ..empty() });
    }
    for (name, effects) in tallies {
        for (effect, times) in effects {
            let text = tally_text(&effect, times);
            let tallies = [(name.clone(), [(effect, times)].into())].into();
            require(text, Expectation { tallies, ..empty() });
        }
    }
    for (metric, bounds) in metrics {
        let text = metric_text(metric, bounds);
        require(text, Expectation { metrics: vec![(metric, bounds)], ..empty() });
    }
    for id in findings.has {
        let text = format!("the run shows \"{}\"", id.keyword().replace('-', " "));
        let findings = ExpectedFindings { has: vec![id], lacks: Vec::new() };
        require(text, Expectation { findings, ..empty() });
    }
    for id in findings.lacks {
        let text = format!("the run does not show \"{}\"", id.keyword().replace('-', " "));
        let findings = ExpectedFindings { has: Vec::new(), lacks: vec![id] };
        require(text, Expectation { findings, ..empty() });
    }
    for (at, holder) in holder_at {
        let text = holder_text(holder.as_deref(), at, time);
        require(text, Expectation { holder_at: vec![(at, holder)], ..empty() });
    }
    parts
}

/// Describes the part of a run that a single requirement is about, so `part` has only one key.
/// Returns `None` if the run's headline is the best description.
fn describe_actual(part: &Expectation, run: &Run) -> Option<String> {
    let history = &run.report.history;
    let run_info = &run.plan.run_info;
    let resource = |name: &str| run_info.resources().find(|id| run_info.name(*id) == name);
    let time = run_info.time;

    if part.grants.is_some() {
        let grants = history.grants.iter().map(|grant| {
            format!("{} gets the lock at {}", run_info.name(grant.client), time.instant(grant.at))
        });
        return Some(join_first_events(grants, "nobody gets the lock"));
    }
    if part.leaders.is_some() {
        let roles = history.group.iter().flat_map(GroupHistory::leaders);
        let leaders =
            roles.map(|role| format!("{} leads term {}", run_info.name(role.replica), role.term));
        return Some(join_first_events(leaders, "nobody leads"));
    }
    if part.reads.is_some() {
        let reads = history.group.iter().flat_map(GroupHistory::reads).map(|read| {
            let name = run_info.name(read.client);
            match read.latency() {
                Some(latency) => format!("{name} reads {} in {}", read.value, duration(latency)),
                None => format!("{name} gets no answer"),
            }
        });
        return Some(join_first_events(reads, "nobody reads"));
    }
    if let Some(expected) = &part.writes {
        if is_only_a_count(expected) {
            return Some(write_count_text(history.writes.len()));
        }
        let writes = history.writes.iter().map(|write| {
            let name = run_info.name(write.client);
            let outcome = write.outcome.keyword();
            format!("{name}'s write is {outcome} at {}", time.instant(write.decided_at))
        });
        return Some(join_first_events(writes, "nobody writes"));
    }
    if let Some((name, _)) = part.data.first() {
        return Some(data_text(name, &history.data_at(resource(name)?, Instant::MAX)));
    }
    if let Some((name, effects)) = part.tallies.first_key_value() {
        let effect = effects.keys().next()?;
        return Some(tally_text(effect, Bounds::exactly(history.tally(resource(name)?, effect))));
    }
    if let Some(&(at, _)) = part.holder_at.first() {
        let holder = history.holder_at(at).map(|grant| run_info.name(grant.client));
        return Some(holder_text(holder, at, time));
    }
    let (metric, _) = *part.metrics.first()?;
    Some(metric_text(metric, Bounds::exactly(run.report.metrics.get(metric))))
}

/// Like [`join_with_then`], but ends with "and so on" after [`MAX_EVENTS`] clauses.
fn join_first_events(mut clauses: impl Iterator<Item = String>, fallback: &str) -> String {
    let text = join_with_then(clauses.by_ref().take(MAX_EVENTS), fallback);
    if clauses.next().is_some() { format!("{text}, and so on") } else { text }
}

/// Joins clauses with ", then", or returns `fallback` if there are none.
fn join_with_then(clauses: impl Iterator<Item = String>, fallback: &str) -> String {
    clauses
        .reduce(|text, clause| format!("{text}, then {clause}"))
        .unwrap_or_else(|| fallback.to_owned())
}

fn data_text(resource: &str, values: &[String]) -> String {
    let contents = match values.len() {
        0 => "nothing".to_owned(),
        1..=MAX_VALUES => list(values),
        len => format!("{} and {} more", values[..MAX_VALUES].join(", "), len - MAX_VALUES),
    };
    format!("{resource} ends up with {contents}")
}

fn tally_text(effect: &str, times: Bounds) -> String {
    let times = times.describe(|n| match n {
        1 => "once".to_owned(),
        2 => "twice".to_owned(),
        _ => format!("{n} times"),
    });
    format!("\"{effect}\" happens {times}")
}

fn holder_text(holder: Option<&str>, at: Instant, time: TimeFormat) -> String {
    format!("{} holds the lock at {}", holder.unwrap_or("nobody"), time.instant(at))
}

fn leaders_text(leaders: &[ExpectedLeader], time: TimeFormat) -> String {
    let clauses = leaders.iter().map(|leader| {
        let name = leader.replica.as_deref().unwrap_or("somebody");
        let term = leader.term.map(|term| format!(" {}", term.describe(|n| format!("term {n}"))));
        format!("{name} leads{}{}", term.unwrap_or_default(), time_phrase(leader.at, time))
    });
    join_with_then(clauses, "nobody leads")
}

fn reads_text(reads: &[ExpectedRead], time: TimeFormat) -> String {
    let clauses = reads.iter().map(|read| {
        let name = read.client.as_deref().unwrap_or("somebody");
        let action = match &read.value {
            Some(Some(value)) => format!("reads {value}"),
            Some(None) => "gets no answer".to_owned(),
            None => "reads".to_owned(),
        };
        let latency = read.latency.map(|latency| format!(" in {}", latency.describe(duration)));
        format!("{name} {action}{}{}", latency.unwrap_or_default(), time_phrase(read.at, time))
    });
    join_with_then(clauses, "nobody reads")
}

/// Returns whether the expectation says nothing about the writes but their number.
fn is_only_a_count(writes: &[ExpectedWrite]) -> bool {
    writes.iter().all(|write| *write == ExpectedWrite::default())
}

fn write_count_text(writes: usize) -> String {
    format!("{} {}", count(writes), if writes == 1 { "write arrives" } else { "writes arrive" })
}

fn grants_text(grants: &[ExpectedGrant], time: TimeFormat) -> String {
    let clauses = grants.iter().enumerate().map(|(index, grant)| {
        let name = grant.client.as_deref().unwrap_or("somebody");
        let object = if index == 0 { "the lock" } else { "it" };
        format!("{name} gets {object}{}", time_phrase(grant.at, time))
    });
    join_with_then(clauses, "nobody gets the lock")
}

fn writes_text(writes: &[ExpectedWrite], time: TimeFormat) -> String {
    if is_only_a_count(writes) {
        return write_count_text(writes.len());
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
    join_with_then(clauses, "nobody writes")
}

/// Returns a phrase such as " after 5 s", with its leading space, or else nothing.
fn time_phrase(at: Option<Bounds<Instant>>, time: TimeFormat) -> String {
    let Some(at) = at else { return String::new() };
    let time = |at| time.instant(at);
    match (at.min, at.max) {
        (Some(min), Some(max)) if min == max => format!(" at {}", time(min)),
        (Some(min), Some(max)) => format!(" between {} and {}", time(min), time(max)),
        (Some(min), None) => format!(" after {}", time(min)),
        (None, Some(max)) => format!(" before {}", time(max)),
        (None, None) => String::new(),
    }
}

fn metric_text(metric: Metric, bounds: Bounds) -> String {
    // The words for a count, as in "two *stale writes* are *accepted*". Durations read differently.
    let (singular, plural, predicate) = match metric {
        Metric::StaleWritesAccepted => ("stale write", "stale writes", "accepted"),
        Metric::StaleWritesRejected => ("stale write", "stale writes", "rejected"),
        Metric::LateWritesAccepted => ("write", "writes", "accepted after the lease has ended"),
        Metric::WritesWithoutLock => ("write", "writes", "accepted without the lock"),
        Metric::ValidWritesRejected => ("write by the holder", "writes by the holder", "rejected"),
        Metric::LostUpdates => ("update", "updates", "lost"),
        Metric::DuplicateEffects => ("action", "actions", "done twice"),
        Metric::StaleReads => ("answer", "answers", "stale"),
        Metric::Overlap => {
            return duration_text("several clients believe that they hold the lock", bounds);
        }
        Metric::LongestUnavailable => return duration_text("nobody can get the lock", bounds),
        Metric::BelievedAfterExpiry => {
            return duration_text("a client believes it holds an expired lease", bounds);
        }
    };

    // Zero reads as "no stale write is".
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
    format!("{subject} {predicate}")
}

fn duration_text(condition: &str, bounds: Bounds) -> String {
    format!("{condition} for {}", bounds.describe(|micros| duration(Duration::from_micros(micros))))
}
