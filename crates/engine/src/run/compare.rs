//! Compares a run with its scenario's `expect` block.

use std::fmt;

use crate::codec::{quoted_array, quoted_in_full};
use crate::report::Report;
use crate::scenario::{
    Bounds, Expectation, ExpectedGrant, ExpectedLeader, ExpectedRead, ExpectedWrite,
};
use crate::sim::id::{FencingToken, ProcessId};
use crate::sim::protocol::Reason;
use crate::sim::sort::SortCompact as _;
use crate::sim::time::{Duration, Instant, TimeRange};
use crate::trace::RunInfo;
use crate::trace::history::{Grant, GroupHistory, Operation, RegisterOperation, RoleSpan};
use crate::verdict::FindingId;

/// The allowed difference between an actual and an expected time.
const TOLERANCE_MICROS: u64 = 1000;

/// What a number stands for, which determines its tolerance and its format.
#[derive(Clone, Copy)]
enum Unit {
    Count,
    Micros,
}

impl Unit {
    const fn tolerance(self) -> u64 {
        match self {
            Self::Count => 0,
            Self::Micros => TOLERANCE_MICROS,
        }
    }

    fn format(self, value: u64) -> String {
        match self {
            Self::Count => value.to_string(),
            Self::Micros => Duration::from_micros(value).to_string(),
        }
    }
}

/// A difference between the expected and the actual outcome of a run.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Mismatch {
    /// The path within the `expect` block, such as `grants[1].at`.
    pub path: String,
    /// The expected value, formatted for display.
    pub expected: String,
    /// The actual value, formatted for display.
    pub actual: String,
}

impl Bounds {
    fn contains(self, value: u64, unit: Unit) -> bool {
        let tolerance = unit.tolerance();
        self.min.is_none_or(|min| value.saturating_add(tolerance) >= min)
            && self.max.is_none_or(|max| value <= max.saturating_add(tolerance))
    }
}

impl<T: Copy + Eq> Bounds<T> {
    /// Puts the bounds into words.
    pub fn describe(self, format_value: impl Fn(T) -> String) -> String {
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
    if let Some(progress) = expected.progress {
        comparison.check_eq("progress", &progress.to_string(), &report.progress.to_string());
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
        let unit = if metric.is_duration() { Unit::Micros } else { Unit::Count };
        comparison.check_bounds(metric.keyword(), *bounds, report.metrics.get(*metric), unit);
    }
    comparison.check_findings(expected, report);
    for (at, holder) in &expected.holder_at {
        comparison.check_holder(*at, holder.as_deref(), report);
    }
    comparison.mismatches
}

/// Collects the mismatches. The `path` that its methods take becomes [`Mismatch::path`].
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

    fn check_bounds(&mut self, path: &str, bounds: Bounds, actual: u64, unit: Unit) {
        if !bounds.contains(actual, unit) {
            self.add(path, bounds.describe(|value| unit.format(value)), unit.format(actual));
        }
    }

    fn check_instant(&mut self, path: &str, bounds: Bounds<Instant>, actual: Instant) {
        self.check_bounds(path, bounds.map(Instant::micros), actual.micros(), Unit::Micros);
    }

    /// Returns whether `actual` has `expected` items. If not, records a mismatch that lists them.
    fn check_len(&mut self, path: &str, expected: usize, actual: &[String]) -> bool {
        if expected != actual.len() {
            let list = if actual.is_empty() { "none".to_owned() } else { actual.join("; ") };
            let actual = format!("{}: {list}", actual.len());
            self.add(path, format!("{expected} in total"), actual);
        }
        expected == actual.len()
    }

    fn check_grants(&mut self, expected: &[ExpectedGrant], report: &Report) {
        let run_info = self.run_info;
        let describe = |grant: &Grant| {
            let client = run_info.name(grant.client);
            format!("{client} {} at {}", describe_token(grant.token), grant.at)
        };
        let actual: Vec<_> = report.history.grants.iter().map(describe).collect();
        if !self.check_len("grants", expected.len(), &actual) {
            return;
        }

        for (index, (want, got)) in expected.iter().zip(&report.history.grants).enumerate() {
            let path = |key: &str| format!("grants[{index}].{key}");
            if let Some(client) = &want.client {
                self.check_eq(&path("client"), client, run_info.name(got.client));
            }
            if let Some(token) = want.token {
                self.check_token(&path("token"), token, got.token);
            }
            if let Some(at) = want.at {
                self.check_instant(&path("at"), at, got.at);
            }
        }
    }

    /// Checks a grant's token. `None` expects a grant without a token.
    fn check_token(&mut self, path: &str, expected: Option<Bounds>, actual: Option<FencingToken>) {
        let expected = match (expected, actual) {
            (None, None) => return,
            (Some(bounds), Some(token)) if bounds.contains(token.0, Unit::Count) => return,
            (None, Some(_)) => describe_token(None),
            (Some(bounds), _) => bounds.describe(|token| describe_token(Some(FencingToken(token)))),
        };
        self.add(path, expected, describe_token(actual));
    }

    fn check_writes(&mut self, expected: &[ExpectedWrite], report: &Report) {
        let run_info = self.run_info;
        let describe = |write: &Operation| {
            let client = run_info.name(write.client);
            format!("{client} {} at {}", write.outcome.keyword(), write.decided_at)
        };
        let actual: Vec<_> = report.history.writes.iter().map(describe).collect();
        if !self.check_len("writes", expected.len(), &actual) {
            return;
        }

        for (index, (want, got)) in expected.iter().zip(&report.history.writes).enumerate() {
            let path = |key: &str| format!("writes[{index}].{key}");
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
        let run_info = self.run_info;
        let leaders = || report.history.group.iter().flat_map(GroupHistory::leaders);
        let describe = |leader: &RoleSpan| {
            let name = run_info.name(leader.replica);
            format!("{name} in term {} from {}", leader.term, leader.range.from)
        };
        let actual: Vec<_> = leaders().map(describe).collect();
        if !self.check_len("leaders", expected.len(), &actual) {
            return;
        }

        for (index, (want, got)) in expected.iter().zip(leaders()).enumerate() {
            let path = |key: &str| format!("leaders[{index}].{key}");
            if let Some(replica) = &want.replica {
                self.check_eq(&path("replica"), replica, run_info.name(got.replica));
            }
            if let Some(term) = want.term {
                self.check_bounds(&path("term"), term, got.term.into(), Unit::Count);
            }
            if let Some(at) = want.at {
                self.check_instant(&path("at"), at, got.range.from);
            }
        }
    }

    fn check_reads(&mut self, expected: &[ExpectedRead], report: &Report) {
        let run_info = self.run_info;
        let reads = || report.history.group.iter().flat_map(GroupHistory::reads);
        let describe_value = |value: Option<&str>| match value {
            Some(value) => quoted_in_full(value),
            None => "no response".to_owned(),
        };
        let result = |read: &RegisterOperation| {
            describe_value(read.completed_at.is_some().then_some(&read.value))
        };
        let actual: Vec<_> = reads()
            .map(|read| format!("{} {}", run_info.name(read.client), result(read)))
            .collect();
        if !self.check_len("reads", expected.len(), &actual) {
            return;
        }

        for (index, (want, got)) in expected.iter().zip(reads()).enumerate() {
            if let Some(client) = &want.client {
                let path = format!("reads[{index}].client");
                self.check_eq(&path, client, run_info.name(got.client));
            }
            if let Some(value) = &want.value {
                let path = format!("reads[{index}].value");
                self.check_eq(&path, &describe_value(value.as_deref()), &result(got));
            }
            if let Some(bounds) = want.latency {
                let path = format!("reads[{index}].takes");
                let bounds = bounds.map(Duration::micros);
                match got.latency() {
                    Some(latency) => {
                        self.check_bounds(&path, bounds, latency.micros(), Unit::Micros)
                    }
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
                let actual = got.map_or("no such resource".to_owned(), |got| quoted_array(&got));
                self.add(&format!("data.{name}"), quoted_array(want), actual);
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
                let path = format!("{path}[{}]", quoted_in_full(effect));
                self.check_bounds(&path, *bounds, count, Unit::Count);
            }
        }
    }

    /// Checks that `expected` holds the lock at some instant within the tolerance around `at`.
    /// `None` expects the lock to be free.
    fn check_holder(&mut self, at: Instant, expected: Option<&str>, report: &Report) {
        let tolerance = Duration::from_micros(TOLERANCE_MICROS);
        let from = at - tolerance;
        let to = at + tolerance;

        let mut tenures = Vec::new();
        for grant in &report.history.grants {
            let is_near =
                |held: &&TimeRange| !held.is_empty() && held.from <= to && held.to >= from;
            let nearby = grant.held.iter().filter(is_near);
            tenures.extend(nearby.map(|&held| Tenure { held, client: grant.client }));
        }
        tenures.sort_compact();
        let names: Vec<&str> =
            tenures.iter().map(|tenure| self.run_info.name(tenure.client)).collect();

        let matches = match expected {
            Some(name) => names.contains(&name),
            // The lock was free at some point unless it was held throughout.
            None => held_until(&tenures, from) <= to,
        };
        if !matches {
            let actual = if names.is_empty() { "nobody".to_owned() } else { names.join(", ") };
            let expected = expected.unwrap_or("nobody").to_owned();
            self.add(&format!("holder_at[\"{at}\"]"), expected, actual);
        }
    }

    fn check_findings(&mut self, expected: &Expectation, report: &Report) {
        let is_reported = |id: FindingId| report.findings.iter().any(|finding| finding.id == id);
        for id in expected.findings.has.iter().filter(|id| !is_reported(**id)) {
            let mut reported_ids: Vec<&str> =
                report.findings.iter().map(|finding| finding.id.keyword()).collect();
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

/// A period in which one client held the lock.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Tenure {
    held: TimeRange,
    client: ProcessId,
}

/// Returns the first instant from `from` on at which the lock is free. `tenures` must be sorted.
fn held_until(tenures: &[Tenure], from: Instant) -> Instant {
    let mut until = from;
    for Tenure { held, .. } in tenures {
        if held.from <= until {
            until = until.max(held.to);
        }
    }
    until
}

fn describe_token(token: Option<FencingToken>) -> String {
    match token {
        Some(token) => format!("token {token}"),
        None => "no token".to_owned(),
    }
}
