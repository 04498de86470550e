//! Short runs for the tests of lock services, told in a line for each decision.

use serde_json::{Value, json};

use crate::protocol::{Note, Payload};
use crate::scenario::{Document, compile, simulate};
use crate::time::Instant;
use crate::trace::What;

/// What the lock service and the resources decide in a scenario where messages take 100 ms, each with
/// its time in seconds: `2.1 grants B #34`, `3.0 storage accepts A`. A client is its name and its
/// steps, and what else it has; it wants the lock as often as its steps say.
pub(super) fn story(scenario: Value) -> Vec<String> {
    let mut whole = json!({ "leaseline": 1, "until": "2m", "network": { "one_way": "100ms" } });
    for (key, value) in scenario.as_object().expect("an object") {
        whole[key] = value.clone();
    }
    let document = Document::parse(&whole.to_string()).unwrap_or_else(|errors| panic!("{errors}"));
    let plan = compile(&document.scenario).unwrap_or_else(|errors| panic!("{errors}")).plan;
    let info = &plan.run_info;
    let mut holders = Vec::new();
    let mut told = Vec::new();
    for record in simulate(&plan).records {
        let line = match record.what {
            What::Note { note, .. } => match note {
                Note::Granted { client, token, .. } => {
                    holders.push(info.name(client));
                    let token = token.map_or(String::new(), |token| format!(" #{token}"));
                    format!("grants {}{token}", info.name(client))
                }
                Note::Renewed { grant } => format!("renews {}", holders[grant.index()]),
                Note::GrantRevived { grant } => format!("revives {}", holders[grant.index()]),
                Note::GrantEnded { grant, by } => {
                    format!("ends {}: {}", holders[grant.index()], by.word())
                }
                Note::Queued { client, .. } => format!("queues {}", info.name(client)),
                Note::Refused { client, request, .. } => {
                    format!("refuses {} {}", info.name(client), request.word())
                }
                Note::Decided(decision) => {
                    format!("storage {} {}", decision.outcome.word(), info.name(decision.client))
                }
                _ => continue,
            },
            What::Sent { payload: Payload::LeaseLost { .. }, to, .. } => {
                format!("tells {}", info.name(to))
            }
            _ => continue,
        };
        let tenths = record.at.since(Instant::ZERO).micros() / 100_000;
        told.push(format!("{}.{} {line}", tenths / 10, tenths % 10));
    }
    told
}

/// A client that asks for the lock once and then works for so long.
pub(super) fn holder(name: &str, starts: &str, works: &str) -> Value {
    json!({ "name": name, "starts": starts, "steps": [{ "acquire": {} }, { "work": works }] })
}

/// What the lock service decides and what clients believe, a line each, without renewals; or why the
/// scenario is refused.
pub(super) fn beliefs(service: &str, clients: &str) -> String {
    let text = format!(
        r#"{{ "leaseline": 1, "until": "2m", "network": {{ "one_way": "50ms" }},
            "service": {{ {service} }}, "clients": [ {clients} ] }}"#
    );
    let plan = Document::parse(&text).and_then(|document| compile(&document.scenario));
    let plan = match plan {
        Ok(compiled) => compiled.plan,
        Err(errors) => return errors.to_string(),
    };
    let line = |record: crate::trace::Record| {
        let What::Note { note, .. } = record.what else { return None };
        let is_told = matches!(
            note,
            Note::Granted { .. }
                | Note::GrantEnded { .. }
                | Note::GrantRevived { .. }
                | Note::Refused { .. }
                | Note::Believed { .. }
                | Note::BeliefEnded { .. }
                | Note::LossLearned { .. }
                | Note::Checked { .. }
        );
        let at = record.at.since(Instant::ZERO);
        is_told.then(|| format!("{at} {}: {note:?}", plan.run_info.name(record.process)))
    };
    simulate(&plan).records.into_iter().filter_map(line).collect::<Vec<_>>().join("\n")
}
