//! Tests multiple nodes, timers, queues, events and custom settings with the test-only lock service
//! `pair`.

use crate::model::service::System;
use crate::run::{Plan, compile, simulate};
use crate::scenario::{Document, print};
use crate::sim::protocol::{GrantEnd, Note, Payload};
use crate::trace::{RecordKind, Trace};

/// Runs three clients on a pair of nodes. `service` adds keys to the lock service.
fn run(service: &str, faults: &str) -> (Plan, Trace) {
    let text = format!(
        r#"{{ "leaseline": 1, "until": "10s",
            "service": {{ "system": "pair", {service} }},
            "clients": [
              {{ "name": "A", "connects_to": "left", "lease": {{ "loss_detection": "event" }},
                "steps": [ {{ "acquire": {{}} }}, {{ "work": "5s" }}, {{ "release": {{}} }} ] }},
              {{ "name": "B", "connects_to": "right", "starts": "1s",
                "steps": [ {{ "acquire": {{}} }} ] }},
              {{ "name": "C", "connects_to": "left", "starts": "2s",
                "lease": {{ "retry_every": "1h" }},
                "steps": [ {{ "acquire": {{}} }} ] }} ],
            "faults": [ {faults} ] }}"#
    );

    let document = Document::parse(&text).unwrap_or_else(|errors| panic!("{errors}"));
    let reparsed = Document::from_value(print(&document.scenario)).unwrap();
    assert_eq!(reparsed.scenario, document.scenario, "custom settings round-trip");

    let plan = compile(&document.scenario).unwrap_or_else(|errors| panic!("{errors}")).plan;
    let trace = simulate(&plan);
    (plan, trace)
}

const NODES: &str = r#""nodes": [ { "name": "left" }, { "name": "right" } ]"#;

#[derive(Debug, PartialEq)]
struct Grant<'a> {
    client: &'a str,
    id: u32,
    /// The time of the grant, rounded down to whole seconds.
    second: u64,
}

fn grants<'a>(plan: &'a Plan, trace: &Trace) -> Vec<Grant<'a>> {
    let granted = trace.records.iter().filter_map(|record| match record.kind {
        RecordKind::Note { note: Note::Granted { grant, client, .. }, .. } => Some(Grant {
            client: plan.run_info.name(client),
            id: grant.0.get(),
            second: record.at.micros() / 1_000_000,
        }),
        _ => None,
    });
    granted.collect()
}

#[test]
fn nodes_issue_distinct_grant_ids_and_serve_the_queue_in_order() {
    let (plan, trace) = run(NODES, "");
    assert_eq!(plan.run_info.names, ["A", "B", "C", "left", "right"]);
    let expected = [
        Grant { client: "A", id: 1, second: 0 },
        Grant { client: "B", id: 2, second: 1 },
        Grant { client: "C", id: 3, second: 5 },
    ];
    assert_eq!(grants(&plan, &trace), expected);

    let queues_c =
        |note| matches!(note, Note::Queued { client, .. } if plan.run_info.name(client) == "C");
    assert!(notes(&trace).any(queues_c), "C waits in the queue");
    let is_timeout = |note| matches!(note, Note::RequestFailed { .. });
    assert!(!notes(&trace).any(is_timeout), "queued requests do not time out");
}

#[test]
fn denied_clients_are_notified_when_the_lock_is_free() {
    let (plan, trace) = run(&format!(r#"{NODES}, "queue": "no""#), "");
    // Without the notification, C would not retry for an hour.
    assert_eq!(grants(&plan, &trace)[2], Grant { client: "C", id: 3, second: 5 });
}

#[test]
fn partitioned_nodes_end_sessions_and_notify_clients() {
    let cut = r#"{ "at": "2500ms", "partition": { "between": ["left", "right"] } }"#;
    let (_, trace) = run(&format!(r#"{NODES}, "hello_every": "500ms""#), cut);

    let lost = |note: &Note| matches!(note, Note::GrantEnded { by: GrantEnd::StateLost, .. });
    assert_eq!(notes(&trace).filter(lost).count(), 3);

    let is_loss_event = |kind: &RecordKind| {
        matches!(kind, RecordKind::Sent { payload: Payload::LeaseLost { .. }, .. })
    };
    assert!(trace.records.iter().any(|record| is_loss_event(&record.kind)));
    assert!(notes(&trace).any(|note| matches!(note, Note::LossDetected { .. })), "A is notified");
}

fn notes(trace: &Trace) -> impl Iterator<Item = Note> {
    trace.records.iter().filter_map(|record| match record.kind {
        RecordKind::Note { note, .. } => Some(note),
        _ => None,
    })
}

#[test]
fn node_count_gives_default_names_and_is_validated() {
    let errors = |service: &str| {
        let text = format!(
            r#"{{ "leaseline": 1, "service": {{ {service} }},
                "clients": [ {{ "name": "A", "connects_to": "node-2" }} ] }}"#
        );
        Document::parse(&text).err().map(|errors| errors.to_string()).unwrap_or_default()
    };

    assert_eq!(errors(r#""system": "pair""#), "");
    assert_eq!(errors(r#""system": "pair", "nodes": 2"#), "");

    let too_many = errors(r#""system": "pair", "nodes": 3"#);
    assert_eq!(
        too_many,
        "service.nodes: must have at most 2 nodes for the pair of nodes (found 3)"
    );

    let single_node = errors("");
    assert_eq!(
        single_node,
        "clients[0].connects_to: must be the name of a node: \"service\" (found \"node-2\")"
    );

    let wrong_system = errors(r#""hello_every": "1s", "nodes": 1"#);
    let title = System::default().title;
    assert!(wrong_system.starts_with(&format!(
        "service.hello_every: is a setting of the pair of nodes, not of the {title}"
    )));
}
