//! Clean shutdowns, and the release at an `exit` step.
//!
//! Unless a test says otherwise, a message takes 100 ms, the TTL is 10 s, and the run lasts 40 s.

use leaseline_engine::report::Report;
use leaseline_engine::scenario::Document;
use leaseline_engine::sim::id::ProcessId;
use leaseline_engine::sim::time::TimeRange;
use serde_json::{Value, json};

use super::assert_scenario;

/// Returns a client that holds the lock while it works for 30 s, and then writes and releases.
fn holder() -> Value {
    json!({
        "name": "A",
        "lease": { "renew_every": "3s", "request_timeout": "1s" },
        "steps": [{ "acquire": {} }, { "work": "30s" }, { "write": "a" }, { "release": {} }],
    })
}

/// Returns a client that asks for the lock at 1 s, 2 s, and so on.
fn successor() -> Value {
    json!({
        "name": "B",
        "starts": "1s",
        "lease": { "retry_every": "1s" },
        "steps": [{ "acquire": {} }],
    })
}

fn shutdown(process: &str, at: &str) -> Value {
    json!({ "at": at, "shutdown": { "process": process } })
}

/// Returns the time from the first client's exit to its restart.
fn downtime(report: &Report) -> TimeRange {
    report.history.outages_of(ProcessId(0)).next().expect("the client exits").range
}

#[test]
fn a_program_with_a_release_step_releases_at_a_shutdown() {
    let report = assert_scenario(json!({
        "clients": [holder(), successor()],
        "faults": [shutdown("A", "4500ms")],
        "expect": {
            "verdict": "harmless",
            "progress": false,
            "writes": [],
            "grants": [{ "client": "A" }, { "client": "B", "at": "5100ms" }],
        },
    }));
    assert!(
        report.headline.to_string().contains("A shut down. B took over"),
        "{}",
        report.headline
    );
}

#[test]
fn any_other_program_releases_only_with_auto_release() {
    // The last renewal arrives at 3.3 s, so without a release the lease lasts until 13.3 s.
    for (auto_release, takeover) in [("off", "14100ms"), ("on-stop", "5100ms")] {
        assert_scenario(json!({
            "clients": [
                {
                    "name": "A",
                    "lease": { "renew_every": "3s", "auto_release": auto_release },
                    "steps": [{ "acquire": {} }, { "work": "30s" }],
                },
                successor(),
            ],
            "faults": [shutdown("A", "4500ms")],
            "expect": { "grants": [{ "client": "A" }, { "client": "B", "at": takeover }] },
        }));
    }
}

#[test]
fn auto_release_also_releases_at_an_exit_step() {
    assert_scenario(json!({
        "clients": [
            {
                "name": "A",
                "lease": { "auto_release": "on-stop" },
                "steps": [{ "acquire": {} }, { "work": "2s" }, { "exit": {} }],
            },
            successor(),
        ],
        "expect": { "grants": [{ "client": "A" }, { "client": "B", "at": "3100ms" }] },
    }));
}

#[test]
fn a_client_that_was_shut_down_restarts_from_its_first_step() {
    assert_scenario(json!({
        "clients": [holder()],
        "faults": [{ "at": "2s", "shutdown": { "process": "A", "restart_after": "3s" } }],
        "expect": {
            "grants": [{ "at": "100ms" }, { "at": "5100ms" }],
            "writes": [{ "at": "35300ms" }],
        },
    }));
}

#[test]
fn a_release_that_hangs_delays_the_exit_and_the_restart() {
    // The release times out at 6 s.
    let mut client = holder();
    client["lease"] = json!({ "request_timeout": "4s", "retries": 0, "retry_every": "1s" });
    let report = assert_scenario(json!({
        "clients": [client],
        "faults": [
            { "at": "2s", "shutdown": { "process": "A", "restart_after": "1s" } },
            { "drop": { "message": "A.release#2" } },
        ],
        "expect": { "grants": [{ "at": "100ms" }, { "at": "6100ms" }] },
    }));
    let outage = downtime(&report);
    assert_eq!(outage.from.micros(), 6_000_000);
    assert_eq!(outage.to, outage.from, "the restart is already due");
}

#[test]
fn a_crash_ends_a_shutdown_and_cancels_its_restart() {
    assert_scenario(json!({
        "clients": [holder()],
        "faults": [
            { "at": "2s", "shutdown": { "process": "A", "restart_after": "3s" } },
            { "at": "2050ms", "crash": { "process": "A" } },
        ],
        "expect": { "grants": [{ "at": "100ms" }] },
    }));
}

#[test]
fn a_paused_leader_handles_the_signal_on_waking_and_clears_its_successors_lease() {
    let steps = json!([{ "acquire": {} }, { "work": "2m" }]);
    let report = assert_scenario(json!({
        "service": { "preset": { "name": "client-go", "ReleaseOnCancel": true } },
        "clients": [
            { "name": "A", "steps": steps, "pauses": [{ "at": "3s", "for": "30s" }] },
            { "name": "B", "starts": "1s", "steps": steps },
        ],
        "faults": [shutdown("A", "10s")],
        "expect": {},
    }));
    let ended_at = report.history.grants[1].ended_at().expect("A releases B's Lease");
    // A resumes at 33 s.
    assert_eq!(ended_at.micros(), 33_300_000);
}

#[test]
fn only_a_client_of_a_lock_service_can_shut_down() {
    let error = |coordinator: &str, settings: Value, process: &str| {
        let file = json!({
            "leaseline": 1,
            coordinator: settings,
            "faults": [shutdown(process, "1s")],
            "clients": [{ "name": "A", "steps": [{ "work": "1s" }] }],
        });
        Document::from_value(file).expect_err("the scenario is invalid").to_string()
    };
    assert_eq!(
        error("service", json!({}), "service").trim_end(),
        r#"faults[0].shutdown.process: must be the name of a client: "A" (found "service")"#
    );
    let replicas = ["S1", "S2", "S3"].map(|name| json!({ "name": name }));
    let in_group = error("group", json!({ "replicas": replicas }), "S1");
    assert!(in_group.contains("faults[0].shutdown: requires a lock service"), "{in_group}");
}

#[test]
fn a_waiter_leaves_the_queue() {
    let client = |name, starts| {
        json!({
            "name": name,
            "starts": starts,
            "steps": [{ "acquire": {} }, { "work": "5s" }, { "release": {} }],
        })
    };
    assert_scenario(json!({
        "service": { "system": "etcd", "ttl": "30s" },
        "clients": [client("A", "0s"), client("B", "1s"), client("C", "2s")],
        "faults": [shutdown("B", "3s")],
        "expect": { "verdict": "harmless", "progress": true, "grants": [{ "client": "A" }, { "client": "C" }] },
    }));
}

#[test]
fn a_write_in_flight_can_land_after_the_release() {
    assert_scenario(json!({
        "clients": [
            { "name": "A", "steps": [{ "acquire": {} }, { "write": "a" }, { "release": {} }] },
            { "name": "B", "starts": "1s", "steps": [{ "acquire": {} }, { "write": "b" }] },
        ],
        "faults": [shutdown("A", "250ms"), { "delay": { "message": "A.write#1", "by": "2s" } }],
        "expect": { "stale_writes_accepted": 1 },
    }));
}

#[test]
fn a_release_in_progress_is_not_sent_again() {
    let report = assert_scenario(json!({
        "clients": [
            { "name": "A", "steps": [{ "acquire": {} }, { "release": {} }, { "write": "a" }] },
        ],
        "faults": [shutdown("A", "250ms")],
        "expect": { "writes": [] },
    }));
    // One request and one response each, for the acquire and the release.
    assert_eq!(report.history.messages.len(), 4);
    assert_eq!(downtime(&report).from.micros(), 400_000);
}

#[test]
fn a_worker_does_not_acknowledge_the_job_that_it_abandons() {
    assert_scenario(json!({
        "service": { "system": "job-queue", "ttl": "10s" },
        "clients": [holder(), successor()],
        "faults": [shutdown("A", "2s")],
        "expect": { "grants": [{ "client": "A" }, { "client": "B" }] },
    }));
}
