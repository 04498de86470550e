//! What an author expects of a run, and where a run differs from it.

mod model;

use std::fmt;

pub use model::{
    Bounds, Expectation, ExpectedFindings, ExpectedGrant, ExpectedLeader, ExpectedRead,
    ExpectedWrite, Protection,
};

use crate::id::{FencingToken, ProcessId};
use crate::property::{FindingId, Report};
use crate::protocol::Reason;
use crate::time::{Duration, Instant, TimeRange};
use crate::trace::RunInfo;
use crate::trace::history::{GroupHistory, RegisterOperation, RoleSpan};

/// How much a time may differ from the one expected.
const TOLERANCE: u64 = 1000;

/// One difference between what was expected and what a run came to.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Mismatch {
    /// Where in the `expect` block: `grants[1].at`.
    pub path: String,
    pub expected: String,
    pub found: String,
}

impl Bounds {
    fn holds(self, value: u64, tolerance: u64) -> bool {
        self.min.is_none_or(|min| value.saturating_add(tolerance) >= min)
            && self.max.is_none_or(|max| value <= max.saturating_add(tolerance))
    }

    fn words(self, show: impl Fn(u64) -> String) -> String {
        match (self.min, self.max) {
            (Some(min), Some(max)) if min == max => show(min),
            (Some(min), Some(max)) => format!("{} to {}", show(min), show(max)),
            (Some(min), None) => format!("at least {}", show(min)),
            (None, Some(max)) => format!("at most {}", show(max)),
            (None, None) => "anything".to_owned(),
        }
    }
}

impl fmt::Display for Mismatch {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: expected {}, found {}", self.path, self.expected, self.found)
    }
}

/// Every place in which the run differs from what was expected, in the order of the format. This is
/// about one run; `protected` is about others.
pub fn compare(expected: &Expectation, report: &Report, run_info: &RunInfo) -> Vec<Mismatch> {
    let mut comparison = Comparison { run_info, mismatches: Vec::new() };
    if let Some(verdict) = expected.verdict {
        comparison.equal("verdict", verdict.word(), report.verdict.word());
    }
    if let Some(grants) = &expected.grants {
        comparison.grants(grants, report);
    }
    if let Some(writes) = &expected.writes {
        comparison.writes(writes, report);
    }
    if let Some(leaders) = &expected.leaders {
        comparison.leaders(leaders, report);
    }
    if let Some(reads) = &expected.reads {
        comparison.reads(reads, report);
    }
    comparison.data(&expected.data, report);
    for (metric, bounds) in &expected.metrics {
        comparison.bounds(
            metric.word(),
            *bounds,
            report.metrics.get(*metric),
            metric.is_duration(),
        );
    }
    comparison.findings(expected, report);
    for (at, holder) in &expected.holder_at {
        comparison.holder(*at, holder.as_deref(), report);
    }
    comparison.mismatches
}

struct Comparison<'a> {
    run_info: &'a RunInfo,
    mismatches: Vec<Mismatch>,
}

impl Comparison<'_> {
    fn add(&mut self, path: &str, expected: String, found: String) {
        self.mismatches.push(Mismatch { path: path.to_owned(), expected, found });
    }

    fn equal(&mut self, path: &str, expected: &str, found: &str) {
        if expected != found {
            self.add(path, expected.to_owned(), found.to_owned());
        }
    }

    fn bounds(&mut self, path: &str, bounds: Bounds, found: u64, is_time: bool) {
        if bounds.holds(found, if is_time { TOLERANCE } else { 0 }) {
            return;
        }
        let show = |value: u64| match is_time {
            true => Duration::from_micros(value).to_string(),
            false => value.to_string(),
        };
        self.add(path, bounds.words(show), show(found));
    }

    fn instant(&mut self, path: &str, bounds: Bounds<Instant>, found: Instant) {
        self.bounds(path, bounds.map(Instant::micros), found.micros(), true);
    }

    /// Whether two lists are equally long; a list is complete, so anything else is a difference.
    fn length(&mut self, path: &str, expected: usize, found: &[String]) -> bool {
        if expected != found.len() {
            let listed = if found.is_empty() { "none".to_owned() } else { found.join("; ") };
            let found = format!("{}: {listed}", found.len());
            self.add(path, format!("{expected} in all"), found);
        }
        expected == found.len()
    }

    fn grants(&mut self, expected: &[ExpectedGrant], report: &Report) {
        let shown = |token: Option<FencingToken>| match token {
            Some(token) => format!("token {token}"),
            None => "no token".to_owned(),
        };
        let all: Vec<String> = (report.history.grants.iter())
            .map(|g| format!("{} {} at {}", self.run_info.name(g.client), shown(g.token), g.at))
            .collect();
        if !self.length("grants", expected.len(), &all) {
            return;
        }
        for (place, (want, got)) in expected.iter().zip(&report.history.grants).enumerate() {
            if let Some(client) = &want.client {
                let found = self.run_info.name(got.client).to_owned();
                self.equal(&format!("grants[{place}].client"), client, &found);
            }
            if let Some(token) = want.token {
                let matches = match (token, got.token) {
                    (Some(bounds), Some(found)) => bounds.holds(found.0, 0),
                    (expected, found) => expected.is_none() && found.is_none(),
                };
                if !matches {
                    let expected = token.map_or(shown(None), |bounds| {
                        bounds.words(|token| shown(Some(FencingToken(token))))
                    });
                    self.add(&format!("grants[{place}].token"), expected, shown(got.token));
                }
            }
            if let Some(at) = want.at {
                self.instant(&format!("grants[{place}].at"), at, got.at);
            }
        }
    }

    fn writes(&mut self, expected: &[ExpectedWrite], report: &Report) {
        let all: Vec<String> = (report.history.writes.iter())
            .map(|w| {
                let (client, at) = (self.run_info.name(w.client), w.decided);
                format!("{client} {} at {at}", w.outcome.word())
            })
            .collect();
        if !self.length("writes", expected.len(), &all) {
            return;
        }
        for (place, (want, got)) in expected.iter().zip(&report.history.writes).enumerate() {
            let path = |key: &str| format!("writes[{place}].{key}");
            let run_info = self.run_info;
            if let Some(client) = &want.client {
                self.equal(&path("client"), client, run_info.name(got.client));
            }
            if let Some(resource) = &want.resource {
                self.equal(&path("resource"), resource, run_info.name(got.resource));
            }
            if let Some(value) = &want.value {
                self.equal(&path("value"), value, &got.value);
            }
            if let Some(outcome) = want.outcome {
                self.equal(&path("outcome"), outcome.word(), got.outcome.word());
            }
            if let Some(reason) = want.reason {
                let word = |reason: Option<Reason>| reason.map_or("none", Reason::word);
                self.equal(&path("reason"), word(reason), word(got.reason));
            }
            if let Some(at) = want.at {
                self.instant(&path("at"), at, got.decided);
            }
        }
    }

    fn leaders(&mut self, expected: &[ExpectedLeader], report: &Report) {
        let leaders = report.history.group.iter().flat_map(GroupHistory::leaders);
        let leaders: Vec<_> = leaders.collect();
        let run_info = self.run_info;
        let told = |it: &&RoleSpan| {
            format!("{} in term {} from {}", run_info.name(it.replica), it.term, it.range.from)
        };
        if !self.length("leaders", expected.len(), &leaders.iter().map(told).collect::<Vec<_>>()) {
            return;
        }
        for (place, (want, got)) in expected.iter().zip(leaders).enumerate() {
            if let Some(replica) = &want.replica {
                let path = format!("leaders[{place}].replica");
                self.equal(&path, replica, run_info.name(got.replica));
            }
            if let Some(term) = want.term {
                let path = format!("leaders[{place}].term");
                self.bounds(&path, term, got.term.into(), false);
            }
            if let Some(at) = want.at {
                self.instant(&format!("leaders[{place}].at"), at, got.range.from);
            }
        }
    }

    fn reads(&mut self, expected: &[ExpectedRead], report: &Report) {
        let reads = report.history.group.iter().flat_map(GroupHistory::reads);
        let reads: Vec<_> = reads.collect();
        let run_info = self.run_info;
        let value = |it: &RegisterOperation| match it.answered {
            Some(_) => format!("{:?}", it.value),
            None => "no answer".to_owned(),
        };
        let told = |it: &&RegisterOperation| format!("{} {}", run_info.name(it.client), value(it));
        if !self.length("reads", expected.len(), &reads.iter().map(told).collect::<Vec<_>>()) {
            return;
        }
        for (place, (want, got)) in expected.iter().zip(reads).enumerate() {
            if let Some(client) = &want.client {
                let path = format!("reads[{place}].client");
                self.equal(&path, client, run_info.name(got.client));
            }
            if let Some(wanted) = &want.value {
                let wanted = wanted.as_ref();
                let wanted = wanted.map_or("no answer".to_owned(), |it| format!("{it:?}"));
                self.equal(&format!("reads[{place}].value"), &wanted, &value(got));
            }
            if let Some(at) = want.at {
                let path = format!("reads[{place}].at");
                match got.answered {
                    Some(answered) => self.instant(&path, at, answered),
                    None => self.add(&path, "an answer".to_owned(), "no answer".to_owned()),
                }
            }
        }
    }

    fn data(&mut self, expected: &[(String, Vec<String>)], report: &Report) {
        for (name, want) in expected {
            let run_info = self.run_info;
            let resource = run_info.resources().find(|process| run_info.name(*process) == name);
            let data = |resource| report.history.data_at(resource, Instant::MAX);
            let got = resource.map(data);
            if got.as_ref() != Some(want) {
                let found = got.map_or("no such resource".to_owned(), |got| format!("{got:?}"));
                self.add(&format!("data.{name}"), format!("{want:?}"), found);
            }
        }
    }

    /// Somebody holds who holds at any instant within the tolerance; nobody holds if there is an
    /// instant within it at which nobody does.
    fn holder(&mut self, at: Instant, expected: Option<&str>, report: &Report) {
        let tolerance = Duration::from_micros(TOLERANCE);
        let (from, to) = (at - tolerance, at + tolerance);
        let mut holders: Vec<(TimeRange, ProcessId)> = (report.history.grants.iter())
            .flat_map(|grant| grant.held.iter().map(|range| (*range, grant.client)))
            .filter(|(range, _)| !range.is_empty() && range.from <= to && range.to >= from)
            .collect();
        holders.sort_by_key(|it| *it);
        let holds = match expected {
            Some(name) => holders.iter().any(|(_, client)| self.run_info.name(*client) == name),
            None => {
                let held_until = holders.iter().fold(from, |until, (range, _)| {
                    if range.from <= until { until.max(range.to) } else { until }
                });
                held_until <= to
            }
        };
        if !holds {
            let names: Vec<&str> = holders.iter().map(|(_, c)| self.run_info.name(*c)).collect();
            let found = if names.is_empty() { "nobody".to_owned() } else { names.join(", ") };
            let expected = expected.unwrap_or("nobody").to_owned();
            self.add(&format!("holder_at[\"{at}\"]"), expected, found);
        }
    }

    fn findings(&mut self, expected: &Expectation, report: &Report) {
        let there = |id: FindingId| report.findings.iter().any(|finding| finding.id == id);
        for id in expected.findings.has.iter().filter(|id| !there(**id)) {
            let mut all: Vec<&str> = report.findings.iter().map(|f| f.id.word()).collect();
            all.dedup();
            let found = if all.is_empty() { "none".to_owned() } else { all.join(", ") };
            self.add("findings.has", id.word().to_owned(), found);
        }
        for id in expected.findings.lacks.iter().filter(|id| there(**id)) {
            self.add("findings.lacks", format!("no {}", id.word()), id.word().to_owned());
        }
    }
}
