//! Compares a run with its scenario's `expect` block.

mod model;

use std::fmt;

pub use model::{
    AvailabilityLimits, Bounds, Expectation, ExpectedFindings, ExpectedGrant, ExpectedLeader,
    ExpectedRead, ExpectedWrite, Protection,
};

use crate::check::FindingId;
use crate::report::Report;
use crate::sim::id::{FencingToken, ProcessId};
use crate::sim::protocol::Reason;
use crate::sim::sort::SortCompact as _;
use crate::sim::time::{Duration, Instant, TimeRange};
use crate::trace::RunInfo;
use crate::trace::history::{GroupHistory, RegisterOperation, RoleSpan};

/// The allowed difference between an actual and an expected time.
const TOLERANCE_MICROS: u64 = 1000;

/// A difference between the expected and the actual outcome of a run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Mismatch {
    /// The path within the `expect` block, such as `grants[1].at`.
    pub path: String,
    /// The expected value, formatted for display.
    pub expected: String,
    /// The actual value, formatted for display.
    pub actual: String,
}

impl Bounds {
    fn contains(self, value: u64, tolerance: u64) -> bool {
        self.min.is_none_or(|min| value.saturating_add(tolerance) >= min)
            && self.max.is_none_or(|max| value <= max.saturating_add(tolerance))
    }
}

impl<T: Copy + Eq> Bounds<T> {
    pub(crate) fn describe(self, format_value: impl Fn(T) -> String) -> String {
        match (self.min, self.max) {
            (Some(min), Some(max)) if min == max => format_value(min),
            (Some(min), Some(max)) => format!("{} to {}", format_value(min), format_value(max)),
            (Some(min), None) => format!("at least {}", format_value(min)),
            (None, Some(max)) => format!("at most {}", format_value(max)),
            (None, None) => "anything".to_owned(),
        }
    }
}

impl fmt::Display for Mismatch {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: expected {}, found {}", self.path, self.expected, self.actual)
    }
}

/// Returns all mismatches, in the key order of the file format. Ignores [`Expectation::protected`],
/// which a single run cannot verify.
pub fn compare(expected: &Expectation, report: &Report, run_info: &RunInfo) -> Vec<Mismatch> {
    let mut comparison = Comparison { run_info, mismatches: Vec::new() };
    if let Some(verdict) = expected.verdict {
        comparison.check_eq("verdict", verdict.keyword(), report.verdict.keyword());
    }
    if let Some(grants) = &expected.grants {
        comparison.check_grants(grants, report);
    }
    if let Some(writes) = &expected.writes {
        comparison.check_writes(writes, report);
    }
    if let Some(leaders) = &expected.leaders {
        comparison.check_leaders(leaders, report);
    }
    if let Some(reads) = &expected.reads {
        comparison.check_reads(reads, report);
    }
    comparison.check_data(&expected.data, report);
    comparison.check_tallies(expected, report);
    for (metric, bounds) in &expected.metrics {
        comparison.check_bounds(
            metric.keyword(),
            *bounds,
            report.metrics.get(*metric),
            metric.is_duration(),
        );
    }
    comparison.check_findings(expected, report);
    for (at, holder) in &expected.holder_at {
        comparison.check_holder(*at, holder.as_deref(), report);
    }
    comparison.mismatches
}

struct Comparison<'a> {
    run_info: &'a RunInfo,
    mismatches: Vec<Mismatch>,
}

impl Comparison<'_> {
    fn add(&mut self, path: &str, expected: String, actual: String) {
        self.mismatches.push(Mismatch { path: path.to_owned(), expected, actual });
    }

    fn check_eq(&mut self, path: &str, expected: &str, actual: &str) {
        if expected != actual {
            self.add(path, expected.to_owned(), actual.to_owned());
        }
    }

    fn check_bounds(&mut self, path: &str, bounds: Bounds, actual: u64, is_duration: bool) {
        if bounds.contains(actual, if is_duration { TOLERANCE_MICROS } else { 0 }) {
            return;
        }
        let format_value = |value: u64| match is_duration {
            true => Duration::from_micros(value).to_string(),
            false => value.to_string(),
        };
        self.add(path, bounds.describe(format_value), format_value(actual));
    }

    fn check_instant(&mut self, path: &str, bounds: Bounds<Instant>, actual: Instant) {
        self.check_bounds(path, bounds.map(Instant::micros), actual.micros(), true);
    }

    /// Returns whether the lengths match, and records a mismatch if they do not.
    fn check_len(&mut self, path: &str, expected: usize, actual: &[String]) -> bool {
        if expected != actual.len() {
            let list = if actual.is_empty() { "none".to_owned() } else { actual.join("; ") };
            let actual = format!("{}: {list}", actual.len());
            self.add(path, format!("{expected} in total"), actual);
        }
        expected == actual.len()
    }

    fn check_grants(&mut self, expected: &[ExpectedGrant], report: &Report) {
        let describe_token = |token: Option<FencingToken>| match token {
            Some(token) => format!("token {token}"),
            None => "no token".to_owned(),
        };
        let actual: Vec<String> = (report.history.grants.iter())
            .map(|g| {
                format!("{} {} at {}", self.run_info.name(g.client), describe_token(g.token), g.at)
            })
            .collect();
        if !self.check_len("grants", expected.len(), &actual) {
            return;
        }
        for (index, (want, got)) in expected.iter().zip(&report.history.grants).enumerate() {
            if let Some(client) = &want.client {
                let actual_client = self.run_info.name(got.client).to_owned();
                self.check_eq(&format!("grants[{index}].client"), client, &actual_client);
            }
            if let Some(token) = want.token {
                let matches = match (token, got.token) {
                    (Some(bounds), Some(actual_token)) => bounds.contains(actual_token.0, 0),
                    (expected, actual_token) => expected.is_none() && actual_token.is_none(),
                };
                if !matches {
                    let expected = token.map_or(describe_token(None), |bounds| {
                        bounds.describe(|token| describe_token(Some(FencingToken(token))))
                    });
                    self.add(
                        &format!("grants[{index}].token"),
                        expected,
                        describe_token(got.token),
                    );
                }
            }
            if let Some(at) = want.at {
                self.check_instant(&format!("grants[{index}].at"), at, got.at);
            }
        }
    }

    fn check_writes(&mut self, expected: &[ExpectedWrite], report: &Report) {
        let actual: Vec<String> = (report.history.writes.iter())
            .map(|w| {
                let client = self.run_info.name(w.client);
                let at = w.decided_at;
                format!("{client} {} at {at}", w.outcome.keyword())
            })
            .collect();
        if !self.check_len("writes", expected.len(), &actual) {
            return;
        }
        for (index, (want, got)) in expected.iter().zip(&report.history.writes).enumerate() {
            let path = |key: &str| format!("writes[{index}].{key}");
            let run_info = self.run_info;
            if let Some(client) = &want.client {
                self.check_eq(&path("client"), client, run_info.name(got.client));
            }
            if let Some(resource) = &want.resource {
                self.check_eq(&path("resource"), resource, run_info.name(got.resource));
            }
            if let Some(value) = &want.value {
                self.check_eq(&path("value"), value, &got.value);
            }
            if let Some(outcome) = want.outcome {
                self.check_eq(&path("outcome"), outcome.keyword(), got.outcome.keyword());
            }
            if let Some(reason) = want.reason {
                let keyword = |reason: Option<Reason>| reason.map_or("none", Reason::keyword);
                self.check_eq(&path("reason"), keyword(reason), keyword(got.reason));
            }
            if let Some(at) = want.at {
                self.check_instant(&path("at"), at, got.decided_at);
            }
        }
    }

    fn check_leaders(&mut self, expected: &[ExpectedLeader], report: &Report) {
        let leaders = report.history.group.iter().flat_map(GroupHistory::leaders);
        let leaders: Vec<_> = leaders.collect();
        let run_info = self.run_info;
        let describe = |leader: &&RoleSpan| {
            format!(
                "{} in term {} from {}",
                run_info.name(leader.replica),
                leader.term,
                leader.range.from
            )
        };
        if !self.check_len(
            "leaders",
            expected.len(),
            &leaders.iter().map(describe).collect::<Vec<_>>(),
        ) {
            return;
        }
        for (index, (want, got)) in expected.iter().zip(leaders).enumerate() {
            if let Some(replica) = &want.replica {
                let path = format!("leaders[{index}].replica");
                self.check_eq(&path, replica, run_info.name(got.replica));
            }
            if let Some(term) = want.term {
                let path = format!("leaders[{index}].term");
                self.check_bounds(&path, term, got.term.into(), false);
            }
            if let Some(at) = want.at {
                self.check_instant(&format!("leaders[{index}].at"), at, got.range.from);
            }
        }
    }

    fn check_reads(&mut self, expected: &[ExpectedRead], report: &Report) {
        let reads = report.history.group.iter().flat_map(GroupHistory::reads);
        let reads: Vec<_> = reads.collect();
        let run_info = self.run_info;
        let value = |read: &RegisterOperation| match read.completed_at {
            Some(_) => format!("{:?}", read.value),
            None => "no response".to_owned(),
        };
        let describe =
            |read: &&RegisterOperation| format!("{} {}", run_info.name(read.client), value(read));
        if !self.check_len("reads", expected.len(), &reads.iter().map(describe).collect::<Vec<_>>())
        {
            return;
        }
        for (index, (want, got)) in expected.iter().zip(reads).enumerate() {
            if let Some(client) = &want.client {
                let path = format!("reads[{index}].client");
                self.check_eq(&path, client, run_info.name(got.client));
            }
            if let Some(expected_value) = &want.value {
                let expected_value = expected_value.as_ref();
                let expected_value =
                    expected_value.map_or("no response".to_owned(), |value| format!("{value:?}"));
                self.check_eq(&format!("reads[{index}].value"), &expected_value, &value(got));
            }
            if let Some(bounds) = want.latency {
                let path = format!("reads[{index}].takes");
                let bounds = bounds.map(Duration::micros);
                match got.latency() {
                    Some(latency) => self.check_bounds(&path, bounds, latency.micros(), true),
                    None => self.add(&path, "a response".to_owned(), "no response".to_owned()),
                }
            }
            if let Some(at) = want.at {
                let path = format!("reads[{index}].at");
                match got.completed_at {
                    Some(completed_at) => self.check_instant(&path, at, completed_at),
                    None => self.add(&path, "a response".to_owned(), "no response".to_owned()),
                }
            }
        }
    }

    fn check_data(&mut self, expected: &[(String, Vec<String>)], report: &Report) {
        for (name, want) in expected {
            let run_info = self.run_info;
            let resource = run_info.resources().find(|process| run_info.name(*process) == name);
            let data = |resource| report.history.data_at(resource, Instant::MAX);
            let got = resource.map(data);
            if got.as_ref() != Some(want) {
                let actual = got.map_or("no such resource".to_owned(), |got| format!("{got:?}"));
                self.add(&format!("data.{name}"), format!("{want:?}"), actual);
            }
        }
    }

    fn check_tallies(&mut self, expected: &Expectation, report: &Report) {
        let run_info = self.run_info;
        for (name, effects) in &expected.tallies {
            let path = format!("tallies.{name}");
            let Some(resource) = run_info.resources().find(|id| run_info.name(*id) == name) else {
                self.add(&path, "a resource".to_owned(), "no such resource".to_owned());
                continue;
            };
            for (effect, bounds) in effects {
                let count = report.history.tally(resource, effect);
                self.check_bounds(&format!("{path}[{effect:?}]"), *bounds, count, false);
            }
        }
    }

    /// Checks that `expected` holds the lock at some instant within the tolerance around `at`.
    /// `None` expects the lock to be free.
    fn check_holder(&mut self, at: Instant, expected: Option<&str>, report: &Report) {
        let tolerance = Duration::from_micros(TOLERANCE_MICROS);
        let from = at - tolerance;
        let to = at + tolerance;
        let mut holders: Vec<(TimeRange, ProcessId)> = (report.history.grants.iter())
            .flat_map(|grant| grant.held.iter().map(|range| (*range, grant.client)))
            .filter(|(range, _)| !range.is_empty() && range.from <= to && range.to >= from)
            .collect();
        holders.sort_compact_by_key(|holder| *holder);
        let matches = match expected {
            Some(name) => holders.iter().any(|(_, client)| self.run_info.name(*client) == name),
            None => {
                let held_until = holders.iter().fold(from, |until, (range, _)| {
                    if range.from <= until { until.max(range.to) } else { until }
                });
                held_until <= to
            }
        };
        if !matches {
            let names: Vec<&str> = holders.iter().map(|(_, c)| self.run_info.name(*c)).collect();
            let actual = if names.is_empty() { "nobody".to_owned() } else { names.join(", ") };
            let expected = expected.unwrap_or("nobody").to_owned();
            self.add(&format!("holder_at[\"{at}\"]"), expected, actual);
        }
    }

    fn check_findings(&mut self, expected: &Expectation, report: &Report) {
        let is_reported = |id: FindingId| report.findings.iter().any(|finding| finding.id == id);
        for id in expected.findings.has.iter().filter(|id| !is_reported(**id)) {
            let mut reported_ids: Vec<&str> =
                report.findings.iter().map(|f| f.id.keyword()).collect();
            reported_ids.dedup();
            let actual =
                if reported_ids.is_empty() { "none".to_owned() } else { reported_ids.join(", ") };
            self.add("findings.has", id.keyword().to_owned(), actual);
        }
        for id in expected.findings.lacks.iter().filter(|id| is_reported(**id)) {
            self.add("findings.lacks", format!("no {}", id.keyword()), id.keyword().to_owned());
        }
    }
}
