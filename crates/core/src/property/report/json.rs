//! The report as the object that `run --json` prints.

use serde_json::{Map, Value, json};

use crate::id::ProcessId;
use crate::property::{Metric, Report};
use crate::time::{Instant, TimeRange};
use crate::trace::history::{Grant, GroupHistory, Operation, RegisterOperation};
use crate::trace::words::plain;
use crate::trace::{RunInfo, Trace};

/// What `run --json` prints beside the report.
#[derive(Clone, Copy, Debug)]
pub struct Heading<'a> {
    /// The scenario's title.
    pub title: &'a str,
    /// The variant's name; none: the scenario as it is.
    pub variant: Option<&'a str>,
    /// What the scenario's author should look at.
    pub warnings: &'a [String],
}

impl Report {
    /// The whole report as one JSON object, with its keys in the format's order.
    pub fn to_json(&self, run_info: &RunInfo, trace: &Trace, heading: &Heading<'_>) -> Value {
        let name = |process: ProcessId| run_info.name(process);
        let operation = |operation| operation_json(run_info, operation);
        let chain = self.chain.iter().map(|link| {
            json!({
                "at_us": link.at.micros(),
                "sentence": plain(&link.sentence),
                "record": link.record.0.get(),
            })
        });
        let findings = self.findings.iter().map(|finding| {
            json!({
                "id": finding.id.word(),
                "severity": finding.id.severity().word(),
                "at_us": finding.at.micros(),
                "clients": finding.clients.iter().map(|client| name(*client)).collect::<Vec<_>>(),
                "sentence": plain(&finding.sentence),
                "records": finding.records.iter().map(|r| r.0.get()).collect::<Vec<_>>(),
            })
        });
        let overlaps = self.overlaps.iter().map(|overlap| {
            json!({
                "clients": overlap.clients.iter().map(|client| name(*client)).collect::<Vec<_>>(),
                "from_us": overlap.range.from.micros(),
                "to_us": overlap.range.to.micros(),
            })
        });
        let mut report = json!({
            "leaseline": 1,
            "title": heading.title,
            "variant": heading.variant,
            "verdict": self.verdict.word(),
            "sentence": plain(&self.sentence),
            "chain": chain.collect::<Vec<_>>(),
            "grants": self.history.grants.iter().map(|grant| grant_json(run_info, grant)).collect::<Vec<_>>(),
            "writes": self.history.writes.iter().map(operation).collect::<Vec<_>>(),
            "reads": self.history.reads.iter().map(operation).collect::<Vec<_>>(),
            "overlaps": overlaps.collect::<Vec<_>>(),
            "unavailable": self.unavailable.iter().map(range_json).collect::<Vec<_>>(),
            "data": self.data_json(run_info),
            "findings": findings.collect::<Vec<_>>(),
            "metrics": self.metrics_json(),
            "records": trace.records.len(),
            "trace_hash": format!("{:016x}", trace.fingerprint()),
            "warnings": heading.warnings,
        });
        if let Some(group) = &self.history.group {
            report["group"] = group_json(run_info, group);
        }
        report
    }

    fn data_json(&self, run_info: &RunInfo) -> Value {
        let mut data = Map::new();
        for resource in run_info.resources() {
            let values = self.history.data_at(resource, Instant::MAX);
            data.insert(run_info.name(resource).to_owned(), json!(values));
        }
        Value::Object(data)
    }

    fn metrics_json(&self) -> Value {
        let mut metrics = Map::new();
        for metric in Metric::ALL {
            let unit = if metric.is_duration() { "_us" } else { "" };
            metrics.insert(format!("{}{unit}", metric.word()), self.metrics.get(metric).into());
        }
        Value::Object(metrics)
    }
}

/// Who led, and what clients were told of the register.
fn group_json(run_info: &RunInfo, group: &GroupHistory) -> Value {
    let leaders = group.leaders().map(|it| {
        let replica = run_info.name(it.replica);
        json!({ "replica": replica, "term": it.term, "held": range_json(&it.range) })
    });
    let operation = |it: &RegisterOperation| {
        json!({
            "client": run_info.name(it.client),
            "is_write": it.is_write,
            "value": (it.is_write || it.answered.is_some()).then_some(&it.value),
            "sent_at_us": it.sent.micros(),
            "answered_at_us": it.answered.map(Instant::micros),
            "by": it.by.map(|by| run_info.name(by)),
            "asked_majority": it.asked_majority,
        })
    };
    json!({
        "leaders": leaders.collect::<Vec<_>>(),
        "operations": group.operations.iter().map(operation).collect::<Vec<_>>(),
    })
}

fn grant_json(run_info: &RunInfo, grant: &Grant) -> Value {
    json!({
        "ordinal": grant.ordinal.0.get(),
        "client": run_info.name(grant.client),
        "token": grant.token.map(|token| token.0),
        "at_us": grant.at.micros(),
        "expires_at_us": grant.expires.map(Instant::micros),
        "ended_at_us": grant.ended.map(|(at, _)| at.micros()),
        "ended_by": grant.ended.map(|(_, by)| by.word()),
    })
}

fn operation_json(run_info: &RunInfo, operation: &Operation) -> Value {
    let (key, value) = match (operation.is_write, operation.sent_record) {
        (true, _) => ("value", operation.value.as_str()),
        (false, Some(_)) => ("served_by", "resource"),
        (false, None) => ("served_by", "own-copy"),
    };
    json!({
        "client": run_info.name(operation.client),
        "resource": run_info.name(operation.resource),
        key: value,
        "token": operation.token.map(|token| token.0),
        "sent_at_us": operation.sent.micros(),
        "decided_at_us": operation.decided.micros(),
        "outcome": operation.outcome.word(),
        "reason": operation.reason.map(|reason| reason.word()),
        "highest_token_before": operation.highest_before.0,
        "stale": operation.stale,
        "late": operation.late,
    })
}

fn range_json(range: &TimeRange) -> Value {
    json!({ "from_us": range.from.micros(), "to_us": range.to.micros() })
}
