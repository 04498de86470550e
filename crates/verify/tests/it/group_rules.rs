//! What Raft demands of a replica in moments that the gallery has no scenario for.

use leaseline::property::{FindingId, Report};
use leaseline::scenario::{Document, compile, simulate};
use leaseline::time::Instant;

/// The report of a group that is described by its own keys and by those of the scenario.
fn report(group: &str, rest: &str) -> Report {
    let text = format!(
        r#"{{ "leaseline": 1, "network": {{ "one_way": "2ms" }},
            "group": {{ "value": "x = 1", {group} }}, {rest} }}"#
    );
    let document = Document::parse(&text).unwrap_or_else(|errors| panic!("{errors}"));
    let plan = compile(&document.scenario).expect("it can be run").plan;
    Report::new(&plan.run_info, &plan.config(), &simulate(&plan))
}

fn answers(report: &Report) -> Vec<(&str, Option<Instant>)> {
    let group = report.history.group.as_ref().expect("it has a group");
    group.operations.iter().map(|it| (it.value.as_str(), it.answered)).collect()
}

/// C hears of a newer term while it still owes A its promise. A's lease rests on that promise.
#[test]
fn a_replica_keeps_its_promise_when_it_hears_of_a_newer_term() {
    let report = report(
        r#""replicas": [ { "name": "A" }, { "name": "B", "pauses": [ { "at": "1.03s", "for": "2.03s" } ] },
             { "name": "C" } ],
           "reads": "lease",
           "start": { "leader": "A", "term": 7, "followers": [
             { "name": "B", "first_timeout": "1.02s" }, { "name": "C", "first_timeout": "1.05s" } ] }"#,
        r#""until": "4s",
           "clients": [
             { "name": "writer", "connects_to": "B", "starts": "2.9s", "steps": [ { "write": "x = 2" } ] },
             { "name": "reader", "connects_to": "A", "starts": "3.08s", "steps": [ { "read": {} } ] } ],
           "faults": [
             { "at": "50ms", "partition": { "between": ["A", "B"] } },
             { "at": "50ms", "for": "1.145s", "partition": { "between": ["A", "C"] } },
             { "at": "1.025s", "for": "10ms", "partition": { "from": "B", "to": "C" } } ]"#,
    );
    let is_stale = |id: FindingId| id == FindingId::StaleRead;
    assert!(!report.findings.iter().any(|it| is_stale(it.id)), "{}", report.sentence);
}

/// C has both writes, B the first one, and D and E are down: three of five have the first write, though
/// the leader never heard of a moment at which that was the last one.
#[test]
fn a_write_that_a_majority_has_is_confirmed_when_later_ones_are_not() {
    let report = report(
        r#""replicas": [ { "name": "A" }, { "name": "B" }, { "name": "C" }, { "name": "D" }, { "name": "E" } ],
           "start": { "leader": "A", "term": 7 }"#,
        r#""until": "800ms",
           "clients": [
             { "name": "one", "connects_to": "A", "starts": "100ms", "steps": [ { "write": "x = 2" } ] },
             { "name": "two", "connects_to": "A", "starts": "200ms", "steps": [ { "write": "x = 3" } ] } ],
           "faults": [
             { "at": "50ms", "crash": { "process": "D" } }, { "at": "50ms", "crash": { "process": "E" } },
             { "at": "60ms", "for": "290ms", "partition": { "from": "C", "to": "A" } },
             { "at": "150ms", "partition": { "between": ["A", "B"] } } ]"#,
    );
    let answers = answers(&report);
    assert!(answers[0].1.is_some() && answers[1].1.is_none(), "{answers:?}");
}

/// Otherwise the successor would stand with an incomplete log, and nobody would vote for it.
#[test]
fn a_leader_that_hands_over_takes_no_more_writes() {
    let report = report(
        r#""replicas": [ { "name": "A" }, { "name": "B" }, { "name": "C" } ],
           "start": { "leader": "A", "term": 7 }, "transfers": [ { "at": "510ms", "from": "A", "to": "B" } ]"#,
        r#""until": "2s",
           "clients": [
             { "name": "writer", "connects_to": "A", "starts": "509ms", "steps": [ { "write": "x = 2" } ] } ]"#,
    );
    let leaders: Vec<_> = report.history.group.as_ref().expect("a group").leaders().collect();
    assert_eq!(leaders.len(), 2);
    assert!(leaders[1].range.from < Instant::from_micros(530_000), "{}", report.sentence);
    assert!(answers(&report)[0].1.is_some_and(|at| at < Instant::from_micros(700_000)));
}

/// The client has given up: that an answer arrives tells it nothing.
#[test]
fn an_answer_that_nobody_waits_for_is_none() {
    let report = report(
        r#""replicas": [ { "name": "A", "pauses": [ { "at": "200ms", "for": "7s" } ] }, { "name": "B" },
             { "name": "C" } ],
           "reads": "lease", "without": ["check-for-each-read"], "start": { "leader": "A", "term": 7 }"#,
        r#""until": "8s",
           "clients": [
             { "name": "reader", "connects_to": "A", "starts": "190ms",
               "steps": [ { "read": {} }, { "read": {} } ] } ]"#,
    );
    assert!(
        report
            .history
            .group
            .as_ref()
            .expect("a group")
            .reads()
            .all(|read| { read.answered.is_none_or(|at| at < Instant::from_micros(7_000_000)) })
    );
}
