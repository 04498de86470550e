//! Helpers for testing lock services.

use serde_json::{Value, json};

use crate::run::{compile, simulate};
use crate::scenario::Document;
use crate::sim::protocol::{Note, Payload};
use crate::sim::time::Instant;
use crate::trace::{Record, RecordKind};

const MICROS_PER_TENTH: u64 = 100_000;

/// Runs a scenario with 100 ms links and returns one line per decision of the service or a
/// resource, such as `2.1 grants B #34`. Times are in seconds.
pub(super) fn decisions(scenario: Value) -> Vec<String> {
    let defaults = json!({ "leaseline": 1, "until": "2m", "network": { "one_way": "100ms" } });
    let text = with_overrides(defaults, scenario).to_string();
    let document = Document::parse(&text).unwrap_or_else(|errors| panic!("{errors}"));
    let plan = compile(&document.scenario).unwrap_or_else(|errors| panic!("{errors}")).plan;

    let info = &plan.run_info;
    // The name of each grant's client, by grant index.
    let mut holders = Vec::new();
    let mut log = Vec::new();
    for record in simulate(&plan).records {
        let line = match record.kind {
            RecordKind::Note { note, .. } => match note {
                Note::Granted { client, token, .. } => {
                    holders.push(info.name(client));
                    let token = token.map_or(String::new(), |token| format!(" #{token}"));
                    format!("grants {}{token}", info.name(client))
                }
                Note::Renewed { grant } => format!("renews {}", holders[grant.index()]),
                Note::GrantRevived { grant } => format!("revives {}", holders[grant.index()]),
                Note::GrantEnded { grant, by } => {
                    format!("ends {}: {}", holders[grant.index()], by.keyword())
                }
                Note::Queued { client, .. } => format!("queues {}", info.name(client)),
                Note::Denied { client, request, .. } => {
                    format!("denies {} {}", info.name(client), request.keyword())
                }
                Note::Decided(decision) => {
                    format!("storage {} {}", decision.outcome.keyword(), info.name(decision.client))
                }
                _ => continue,
            },
            RecordKind::Sent { payload: Payload::LeaseLost { .. }, to, .. } => {
                format!("notifies {}", info.name(to))
            }
            _ => continue,
        };

        let tenths = record.at.micros() / MICROS_PER_TENTH;
        log.push(format!("{}.{} {line}", tenths / 10, tenths % 10));
    }
    log
}

/// Returns a client that acquires the lock and then works for the given duration.
pub(super) fn holder(name: &str, starts: &str, work_time: &str) -> Value {
    json!({ "name": name, "starts": starts, "steps": [{ "acquire": {} }, { "work": work_time }] })
}

/// Appends a step to a client's program.
pub(super) fn push_step(client: &mut Value, step: Value) {
    client["steps"].as_array_mut().expect("the client has steps").push(step);
}

/// Replaces the top-level keys of `base` with those of `overrides`.
pub(super) fn with_overrides(mut base: Value, overrides: Value) -> Value {
    for (key, value) in overrides.as_object().expect("the overrides are an object") {
        base[key] = value.clone();
    }
    base
}

/// Runs a scenario with 50 ms links and returns its grants and beliefs, one per line, or its
/// validation errors.
pub(super) fn beliefs(scenario: Value) -> String {
    let defaults = json!({ "leaseline": 1, "until": "2m", "network": { "one_way": "50ms" } });
    let text = with_overrides(defaults, scenario).to_string();
    let plan = match Document::parse(&text).and_then(|document| compile(&document.scenario)) {
        Ok(compiled) => compiled.plan,
        Err(errors) => return errors.to_string(),
    };

    let line = |record: Record| {
        let RecordKind::Note { note, .. } = record.kind else { return None };
        let is_relevant = matches!(
            note,
            Note::Granted { .. }
                | Note::GrantEnded { .. }
                | Note::GrantRevived { .. }
                | Note::Denied { .. }
                | Note::BeliefStarted { .. }
                | Note::BeliefEnded { .. }
                | Note::LossDetected { .. }
                | Note::Checked { .. }
        );
        let at = record.at.since(Instant::ZERO);
        is_relevant.then(|| format!("{at} {}: {note:?}", plan.run_info.name(record.process)))
    };
    simulate(&plan).records.into_iter().filter_map(line).collect::<Vec<_>>().join("\n")
}
