//! The same writes get the same findings under a lock and through a Raft leader.

use serde_json::{Value, json};

use crate::check::Monitors;
use crate::fixtures;
use crate::report::Report;
use crate::run::Simulator;
use crate::scenario::Document;
use crate::verdict::FindingId;

/// Runs a scenario, and checks that monitors reach the same result without a stored trace.
fn run(scenario: &Value) -> Report {
    let run = Document::parse(&scenario.to_string()).unwrap().scenario.run().unwrap();
    let mut monitors = Monitors::new(&run.plan.run_info, &run.plan.config());
    Simulator::default().run(&run.plan, &mut monitors);
    monitors.finish();
    assert_eq!(monitors.verdict(), run.report.verdict);
    assert_eq!(*monitors.metrics(), run.report.metrics);
    run.report
}

/// Runs a scenario under a lock, and then through a Raft leader. Client `w` runs `steps`, and
/// client `v` runs `other_step` half a second later.
fn run_both(check: &str, steps: Value, other_step: &Value, faults: &Value) -> [Report; 2] {
    let mut lock = json!({
        "leaseline": 1, "until": "2s", "faults": faults,
        "resources": [{ "name": "api", "check": check }],
        "clients": [
            { "name": "w", "steps": steps },
            { "name": "v", "starts": "500ms", "steps": [other_step] },
        ],
    });
    let mut raft = lock.clone();
    let replicas = ["A", "B", "C"].map(|name| json!({ "name": name }));
    raft["group"] = json!({ "replicas": replicas, "writes_to": "api", "start": { "leader": "A" } });

    // Under a lock, `w` must first acquire it.
    let writer_steps = lock["clients"][0]["steps"].as_array_mut().unwrap();
    writer_steps.insert(0, json!({ "acquire": {} }));
    [run(&lock), run(&raft)]
}

#[test]
fn resource_findings_do_not_depend_on_the_coordinator() {
    let keyed = |value| json!({ "write": { "value": value, "idempotency_key": "k" } });
    let write = json!({ "write": "x" });
    let wait = json!({ "wait": "1s" });
    let read = json!({ "read": { "from": "api" } });
    let cached = json!({ "read": { "from": "api", "served_by": "own-copy" } });
    let update = json!({ "write": { "value": "y", "depends_on_read": true } });
    let duplicate = json!([{ "duplicate": { "message": "w.write#1", "after": "100ms" } }]);
    let none = json!([]);

    // Each case has the resource's check, the steps of `w`, the step of `v`, the faults, and the
    // ids of the findings.
    for (check, steps, other_step, faults, expected_findings) in [
        ("token", json!([keyed("a")]), &wait, &duplicate, "duplicate-effect"),
        ("external", json!([write]), &wait, &duplicate, "duplicate-effect"),
        ("none", json!([write, write]), &wait, &duplicate, "repeated-write own-writes-reordered"),
        ("idempotency-key", json!([keyed("a")]), &wait, &duplicate, ""),
        ("idempotency-key", json!([keyed("a")]), &keyed("b"), &none, ""),
        ("idempotency-key", json!([keyed("a"), keyed("b")]), &wait, &none, "key-collision"),
        ("none", json!([read, wait, update]), &write, &none, "lost-update"),
        ("version", json!([read, wait, update]), &write, &none, "valid-write-rejected"),
        ("version", json!([wait, read, update]), &write, &none, ""),
        ("none", json!([read, wait, cached]), &write, &none, "stale-read"),
    ] {
        for report in run_both(check, steps, other_step, faults) {
            let ids: Vec<_> = report.findings.iter().map(|finding| finding.id.keyword()).collect();
            assert_eq!(ids.join(" "), expected_findings, "{check}: {}", report.headline);
        }
    }
}

#[test]
fn a_fault_applies_once_to_a_forwarded_write() {
    // Returns the times at which the resource handled writes, in tenths of a second.
    let write_times = |fault| {
        let steps = json!([{ "write": "x" }, { "write": "y" }]);
        let idle = json!({ "wait": "1s" });
        let tenths = |report: Report| -> Vec<_> {
            report.history.writes.iter().map(|write| write.decided_at.micros() / 100_000).collect()
        };
        let [lock, raft] = run_both("token", steps, &idle, &json!([fault])).map(tenths);
        assert_eq!(lock, raft);
        raft
    };

    let delay = |message| json!({ "delay": { "message": message, "by": "100ms" } });
    // The client sends its second write only after the response to its first.
    assert_eq!(write_times(delay("w.write#1")), [1, 1]);
    assert_eq!(write_times(delay("w.write#1.reply")), [0, 1]);
    assert_eq!(write_times(json!({ "drop": { "message": "w.write#2" } })), [0]);
    let duplicate = json!({ "duplicate": { "message": "w.write#1", "after": "100ms" } });
    assert_eq!(write_times(duplicate), [0, 0, 1]);
}

fn gallery(name: &str) -> Value {
    fixtures::document(name).value
}

#[test]
fn a_deposed_leaders_write_is_stale_and_late() {
    let report = run(&gallery("term-as-token"));
    // The new leader's write arrives first.
    let old_leaders_write = &report.history.writes[1];
    assert!(old_leaders_write.stale && old_leaders_write.late);
    assert!(report.findings.iter().any(|finding| finding.id == FindingId::StaleWriteRejected));
}

#[test]
fn a_group_without_a_quorum_is_degraded() {
    let mut scenario = gallery("term-as-token");
    scenario["until"] = json!("5s");
    scenario["faults"] =
        ["B", "C"].map(|id| json!({ "at": "1s", "crash": { "process": id } })).into();
    assert!(run(&scenario).is_held_up());
}

#[test]
fn raft_sentences_use_the_time_of_day() {
    let mut scenario = gallery("leader-paused");
    scenario["began"] = json!("2026-02-28T03:00:00Z");
    let story = Document::from_value(scenario).unwrap().scenario.run().unwrap().story();
    assert!(!story.is_empty() && story.iter().all(|event| event.time.starts_with("03:00:0")));
}
