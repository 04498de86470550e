//! The output of `run --json`. Processes appear by name, and times in microseconds.
//!
//! The private structs below define the format: their fields are its keys, in order.

use serde::Serialize;
use serde_json::{Map, Value, json};

use crate::report::run::Report;
use crate::report::story::story;
use crate::report::table::{self, Content, Ground, Intent, LeaseState, Status};
use crate::report::warning::Warning;
use crate::sim::id::ProcessId;
use crate::sim::time::{Duration, Instant, TimeRange};
use crate::trace::describe::plain;
use crate::trace::{Role, RunInfo, Trace, history};
use crate::verdict::Metric;

/// The scenario metadata that `run --json` prints with the report.
#[derive(Clone, Copy, Debug)]
pub struct ReportHeader<'a> {
    /// The scenario's title.
    pub title: &'a str,
    /// The variant's name; `None` for the base scenario.
    pub variant: Option<&'a str>,
    /// Warnings about the scenario.
    pub warnings: &'a [Warning],
}

#[derive(Serialize)]
struct Output<'a> {
    /// The version of the format.
    leaseline: u32,
    title: &'a str,
    variant: Option<&'a str>,
    verdict: &'a str,
    progress: bool,
    sentence: String,
    causes: Vec<Cause<'a>>,
    cut_off: bool,
    events: Vec<Event>,
    table: Vec<Row<'a>>,
    grants: Vec<Grant<'a>>,
    writes: Vec<Operation<'a>>,
    reads: Vec<Operation<'a>>,
    overlaps: Vec<Overlap<'a>>,
    unavailable: Vec<Range>,
    data: Map<String, Value>,
    findings: Vec<Finding<'a>>,
    metrics: Map<String, Value>,
    records: usize,
    trace_hash: String,
    warnings: Vec<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    group: Option<Group<'a>>,
}

#[derive(Serialize)]
struct Cause<'a> {
    kind: &'a str,
    path: &'a str,
    sentence: String,
}

impl<'a> From<&'a crate::report::cause::Cause> for Cause<'a> {
    fn from(cause: &'a crate::report::cause::Cause) -> Self {
        Self { kind: cause.kind.keyword(), path: &cause.path, sentence: plain(&cause.to_string()) }
    }
}

#[derive(Serialize)]
struct Event {
    at_us: u64,
    text: String,
    record: u32,
}

/// A row of the table. What does not apply to it is `null`.
#[derive(Default, Serialize)]
struct Row<'a> {
    at_us: Option<u64>,
    client: &'a str,
    resource: Option<&'a str>,
    replica: Option<&'a str>,
    request: &'a str,
    numbers: Vec<u16>,
    duplicate: bool,
    value: Option<&'a str>,
    base: Option<i64>,
    amount: Option<i64>,
    token: Option<u64>,
    lease: Option<&'a str>,
    lease_us: Option<u64>,
    decision: &'a str,
    grounds: Vec<Value>,
    because: String,
    data: Option<Value>,
    harm: Option<&'a str>,
}

#[derive(Serialize)]
struct Grant<'a> {
    ordinal: u32,
    client: &'a str,
    token: Option<u64>,
    at_us: u64,
    expires_at_us: Option<u64>,
    ended_at_us: Option<u64>,
    ended_by: Option<&'a str>,
}

#[derive(Serialize)]
struct Operation<'a> {
    client: &'a str,
    resource: &'a str,
    #[serde(skip_serializing_if = "Option::is_none")]
    value: Option<&'a str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    served_by: Option<&'a str>,
    token: Option<u64>,
    sent_at_us: u64,
    decided_at_us: u64,
    outcome: &'a str,
    reason: Option<&'a str>,
    highest_token_before: u64,
    stale: bool,
    late: bool,
}

#[derive(Serialize)]
struct Overlap<'a> {
    clients: Vec<&'a str>,
    #[serde(flatten)]
    range: Range,
}

#[derive(Serialize)]
struct Range {
    from_us: u64,
    to_us: u64,
}

#[derive(Serialize)]
struct Finding<'a> {
    id: &'a str,
    severity: &'a str,
    at_us: u64,
    clients: Vec<&'a str>,
    duration_us: Option<u64>,
    records: Vec<u32>,
}

#[derive(Serialize)]
struct Group<'a> {
    leaders: Vec<Leader<'a>>,
    operations: Vec<RegisterOperation<'a>>,
}

#[derive(Serialize)]
struct Leader<'a> {
    replica: &'a str,
    term: u32,
    held: Range,
}

#[derive(Serialize)]
struct RegisterOperation<'a> {
    client: &'a str,
    is_write: bool,
    value: Option<&'a str>,
    sent_at_us: u64,
    answered_at_us: Option<u64>,
    by: Option<&'a str>,
    asked_majority: bool,
}

impl Report {
    /// Serializes the report, with its keys in the documented order.
    pub fn to_json(&self, run_info: &RunInfo, trace: &Trace, header: &ReportHeader<'_>) -> Value {
        let history = &self.history;
        let names = |ids: &[ProcessId]| ids.iter().map(|id| run_info.name(*id)).collect();
        let events = story(run_info, trace, history).into_iter().map(|event| Event {
            at_us: event.at.micros(),
            text: plain(&event.text),
            record: event.record.0.get(),
        });
        let grants = history.grants.iter().map(|grant| Grant {
            ordinal: grant.id.0.get(),
            client: run_info.name(grant.client),
            token: grant.token.map(|token| token.0),
            at_us: grant.at.micros(),
            expires_at_us: grant.expires_at.map(Instant::micros),
            ended_at_us: grant.ended_at().map(Instant::micros),
            ended_by: grant.ended.map(|ending| ending.cause.keyword()),
        });
        let overlaps = self
            .overlaps
            .iter()
            .map(|span| Overlap { clients: names(&span.clients), range: range(&span.range) });
        let data = run_info.resources().map(|id| {
            let content = match history.balance_at(id, Instant::MAX) {
                Some(balance) => balance.actual.into(),
                None => history.data_at(id, Instant::MAX).into(),
            };
            (run_info.name(id).to_owned(), content)
        });
        let findings = self.findings.iter().map(|finding| Finding {
            id: finding.id.keyword(),
            severity: finding.id.severity().keyword(),
            at_us: finding.at.micros(),
            clients: names(&finding.clients),
            duration_us: finding.duration.map(Duration::micros),
            records: finding.records.iter().map(|record| record.0.get()).collect(),
        });
        let metrics = Metric::ALL.into_iter().map(|metric| {
            let unit = if metric.is_duration() { "_us" } else { "" };
            (format!("{}{unit}", metric.keyword()), self.metrics.get(metric).into())
        });

        let output = Output {
            leaseline: 1,
            title: header.title,
            variant: header.variant,
            verdict: self.verdict.keyword(),
            progress: self.progress,
            sentence: plain(&self.headline.to_string()),
            causes: self.causes.iter().map(Cause::from).collect(),
            cut_off: self.cut_off.is_some(),
            events: events.collect(),
            table: self.table.rows.iter().map(|it| row(run_info, it)).collect(),
            grants: grants.collect(),
            writes: history.writes.iter().map(|write| operation(run_info, write)).collect(),
            reads: history.reads.iter().map(|read| operation(run_info, read)).collect(),
            overlaps: overlaps.collect(),
            unavailable: self.waits.iter().map(|wait| range(&wait.range)).collect(),
            data: data.collect(),
            findings: findings.collect(),
            metrics: metrics.collect(),
            records: trace.records.len(),
            trace_hash: format!("{:016x}", trace.fingerprint()),
            warnings: header.warnings.iter().map(Warning::to_string).collect(),
            group: history.group.as_ref().map(|history| group(run_info, history)),
        };
        serde_json::to_value(output).expect("all keys are strings")
    }
}

fn row<'a>(run_info: &'a RunInfo, row: &'a table::Row) -> Row<'a> {
    use LeaseState::{Ended, Left, Overdue, Replaced};
    let is_resource = matches!(run_info.role(row.resource), Role::Resource(_));
    let common = Row {
        at_us: row.has_time().then_some(row.at.micros()),
        client: run_info.name(row.client),
        resource: is_resource.then(|| run_info.name(row.resource)),
        replica: row.replica.map(|replica| run_info.name(replica)),
        request: if row.is_read() { "read" } else { "write" },
        numbers: Vec::from_iter(row.request.map(|request| request.n)),
        duplicate: row.is_duplicate,
        token: row.token.map(|token| token.0),
        lease: row.lease.map(Into::into),
        lease_us: match row.lease {
            Some(Left(time) | Overdue(time) | Ended(time) | Replaced(time)) => Some(time.micros()),
            _ => None,
        },
        decision: match row.status {
            Status::Decided(outcome) => outcome.keyword(),
            Status::Answered => "answered",
            Status::Unanswered => "unanswered",
            Status::NotNeeded => "not-needed",
            Status::Missing(fate) => fate.keyword(),
        },
        grounds: row.grounds.iter().map(|it| ground(run_info, *it)).collect(),
        because: plain(&row.cells(run_info).because),
        data: row.data.as_ref().map(data),
        harm: row.harm().map(|id| id.keyword()),
        ..Row::default()
    };
    match &row.intent {
        Intent::Add { base, amount } => Row { base: Some(*base), amount: Some(*amount), ..common },
        Intent::Set(value) => Row { value: Some(value), ..common },
        Intent::Read(value) => Row { value: value.as_deref(), ..common },
        Intent::Unsent(numbers) => {
            let amount = numbers.iter().map(|n| run_info.addition(row.client, *n)).sum();
            Row { numbers: numbers.clone(), amount, ..common }
        }
    }
}

fn ground(run_info: &RunInfo, ground: Ground) -> Value {
    let kind: &str = ground.into();
    match ground {
        Ground::Fence { highest, .. } => json!({ "kind": kind, "highest": highest }),
        Ground::FirstToken { first, .. } => json!({ "kind": kind, "first": first }),
        Ground::Version { expected, current } => {
            json!({ "kind": kind, "expected": expected, "current": current })
        }
        Ground::KnownKey(key) | Ground::NewKey(key) | Ground::ExpiredKey(key) => {
            json!({ "kind": kind, "key": run_info.key(key) })
        }
        _ => json!({ "kind": kind }),
    }
}

fn data(data: &table::Data) -> Value {
    match &data.content {
        Content::Number(number) => json!({
            "number": number,
            "missing_updates": data.missing.count,
            "missing_amount": data.missing.total,
            "repeated_amount": data.repeated.total,
        }),
        Content::Value(value) => json!({ "value": value, "missing_updates": data.missing.count }),
        Content::Entries { count, duplicates } => {
            json!({ "entries": count, "duplicates": duplicates })
        }
        Content::Effect(count) => json!({ "times": count }),
    }
}

fn group<'a>(run_info: &'a RunInfo, group: &'a history::GroupHistory) -> Group<'a> {
    let leaders = group.leaders().map(|leader| Leader {
        replica: run_info.name(leader.replica),
        term: leader.term,
        held: range(&leader.range),
    });
    let operations = group.operations.iter().map(|op| RegisterOperation {
        client: run_info.name(op.client),
        is_write: op.is_write,
        value: (op.is_write || op.completed_at.is_some()).then_some(&op.value),
        sent_at_us: op.sent_at.micros(),
        answered_at_us: op.completed_at.map(Instant::micros),
        by: op.responder.map(|by| run_info.name(by)),
        asked_majority: op.quorum_confirmed,
    });
    Group { leaders: leaders.collect(), operations: operations.collect() }
}

fn operation<'a>(run_info: &'a RunInfo, op: &'a history::Operation) -> Operation<'a> {
    // A read of the client's own copy sends no request.
    let source = if op.sent_record.is_some() { "resource" } else { "own-copy" };
    Operation {
        client: run_info.name(op.client),
        resource: run_info.name(op.resource),
        value: op.is_write.then_some(&op.value),
        served_by: (!op.is_write).then_some(source),
        token: op.token.map(|token| token.0),
        sent_at_us: op.sent_at.micros(),
        decided_at_us: op.decided_at.micros(),
        outcome: op.outcome.keyword(),
        reason: op.reason.map(|reason| reason.keyword()),
        highest_token_before: op.highest_before.0,
        stale: op.stale,
        late: op.late,
    }
}

fn range(range: &TimeRange) -> Range {
    Range { from_us: range.from.micros(), to_us: range.to.micros() }
}
