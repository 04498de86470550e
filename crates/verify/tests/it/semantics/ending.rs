//! The default end of a run, and runs that are cut off.

use leaseline_engine::report::{CutOff, Report};
use leaseline_engine::sim::id::ProcessId;
use leaseline_verify::fixtures;
use serde_json::{Value, json};

/// Runs clients A, B and C, which each write once under the lock, with `changes` to top-level keys.
fn run(work: &str, changes: &Value) -> Report {
    let clients = ["A", "B", "C"].map(|name| {
        json!({
            "name": name,
            "starts": "2s",
            "lease": { "renew_every": "3s" },
            "steps": [{ "acquire": {} }, { "work": work }, { "write": name }, { "release": {} }],
        })
    });
    let mut file =
        json!({ "leaseline": 1, "resources": [{ "name": "storage" }], "clients": clients });
    for (key, value) in changes.as_object().expect("an object") {
        file[key] = value.clone();
    }
    fixtures::run(&file).report
}

#[test]
fn default_end_comes_after_the_last_program_and_the_last_write() {
    for (work, faults) in [
        ("1m", json!([])),
        ("1s", json!([{ "service": "stall", "at": "1s", "for": "5m" }])),
        ("1s", json!([{ "partition": "B", "at": "1s", "for": "5m" }])),
        ("1s", json!([{ "delay": { "message": "A.write#1", "by": "1h" } }])),
        ("1s", json!([{ "crash": { "process": "A", "restart_after": "1h" }, "at": "2.5s" }])),
    ] {
        let report = run(work, &json!({ "faults": faults }));
        assert_eq!(report.history.writes.len(), 3, "{faults}");
        assert_eq!(report.cut_off, None, "{faults}");
    }
}

#[test]
fn headline_names_the_clients_that_were_cut_off() {
    let report = run("2s", &json!({ "until": "5s" }));
    assert_eq!(report.headline.reason.as_deref(), Some("The run ended before B and C finished."));
    assert_eq!(report.title(), "Harmless so far");
    assert!(!report.progress);
}

#[test]
fn write_in_flight_is_cut_off_even_beyond_the_horizon() {
    for by in ["1h", "720h"] {
        let faults = json!([{ "delay": { "message": "A.write#1", "by": by } }]);
        let report = run("1s", &json!({ "until": "1m", "faults": faults }));
        assert_eq!(report.cut_off, Some(CutOff::Before(vec![ProcessId(0)])));
    }
}

#[test]
fn client_that_is_blocked_forever_is_not_cut_off() {
    let report = run("1s", &json!({ "faults": [{ "partition": "B", "at": "1s" }] }));
    assert_eq!(report.history.end.to_string(), "23s");
    assert_eq!(report.cut_off, None);
}

#[test]
fn endless_program_is_cut_off_at_the_estimated_end() {
    let client = json!({
        "name": "A",
        "lease": { "loss_detection": "deadline", "on_loss": "restart" },
        "steps": [{ "acquire": {} }, { "write": "x" }, { "wait": "12s" }, { "write": "y" }],
    });
    let report = run("1s", &json!({ "clients": [client] }));
    assert_eq!(report.history.end.to_string(), "32s");
    assert!(report.cut_off.is_some());
}

#[test]
fn a_leaders_loop_is_cut_off_but_its_standby_is_not() {
    let cut_off = |job: Value| {
        let lease = json!({ "renew_every": "3s" });
        let clients = json!([
            { "name": "A", "lease": lease, "steps": [{ "acquire": {} }, job] },
            { "name": "B", "starts": "1s", "steps": [{ "acquire": {} }, { "write": "b" }] },
        ]);
        run("1s", &json!({ "until": "30s", "clients": clients })).cut_off
    };
    let writes = json!({ "repeat": { "times": 20, "every": "5s", "steps": [{ "write": "a" }] } });
    assert_eq!(cut_off(writes), Some(CutOff::Before(vec![ProcessId(0)])));
    for work in ["1m", "700h"] {
        assert_eq!(cut_off(json!({ "work": work })), None, "{work}");
    }
}
