//! Findings and verdicts.
//!
//! Unless a test says otherwise, a message takes 100 ms, the TTL is 10 s, and the run lasts 40 s.

use serde_json::{Value, json};

use super::assert_scenario;

#[test]
fn a_late_write_is_safe_before_the_new_holder_writes() {
    assert_scenario(json!({
        "clients": [
            {
                "name": "A",
                "lease": { "loss_detection": "never" },
                "steps": [{ "acquire": {} }, { "wait_until": "11s" }, { "write": "a" }],
            },
            {
                "name": "B",
                "starts": "10s",
                "steps": [{ "acquire": {} }, { "wait_until": "12s" }, { "write": "b" }],
            },
        ],
        "expect": {
            "late_writes_accepted": 1,
            "stale_writes_accepted": 0,
            "verdict": "harmless",
            "progress": true,
            "findings": { "has": ["late-write-accepted", "overlap"] },
        },
    }));
}

#[test]
fn a_read_from_a_local_copy_can_be_stale() {
    struct Case {
        served_by: &'static str,
        stale_reads: u32,
        verdict: &'static str,
    }

    let cases = [
        Case { served_by: "own-copy", stale_reads: 1, verdict: "harmful" },
        Case { served_by: "resource", stale_reads: 0, verdict: "harmless" },
    ];

    for Case { served_by, stale_reads, verdict } in cases {
        assert_scenario(json!({
            "clients": [
                {
                    "name": "A",
                    "steps": [
                        { "read": {} },
                        { "wait_until": "2s" },
                        { "read": { "served_by": served_by } },
                    ],
                },
                { "name": "B", "starts": "1s", "steps": [{ "write": "b" }] },
            ],
            "expect": { "stale_reads": stale_reads, "verdict": verdict, "progress": true },
        }));
    }
}

#[test]
fn a_write_based_on_an_outdated_read_loses_an_update() {
    assert_scenario(json!({
        "clients": [
            {
                "name": "A",
                "steps": [
                    { "read": {} },
                    { "wait_until": "2s" },
                    { "write": { "value": "a", "depends_on_read": true } },
                ],
            },
            { "name": "B", "starts": "1s", "steps": [{ "write": "b" }] },
        ],
        "expect": { "lost_updates": 1, "verdict": "harmful" },
    }));
}

#[test]
fn an_in_flight_write_depends_only_on_earlier_reads() {
    // A's write is sent at 0.2 s and arrives at 10.3 s; A has read again by then.
    assert_scenario(json!({
        "clients": [
            {
                "name": "A",
                "lease": { "request_timeout": "1s" },
                "steps": [
                    { "read": {} },
                    { "write": { "value": "a", "depends_on_read": true } },
                    { "wait_until": "5s" },
                    { "read": {} },
                ],
            },
            { "name": "B", "starts": "3s", "steps": [{ "write": "b" }] },
        ],
        "faults": [{ "delay": { "message": "A.write#1", "by": "10s" } }],
        "expect": { "lost_updates": 1, "data": { "storage": ["b", "a"] } },
    }));
}

#[test]
fn a_late_write_based_on_the_latest_value_is_safe() {
    // A's lease expires at 10.1 s and B writes at 11 s. A reads at `read_at` and writes at 14 s.
    let run = |read_at: &str, expect: Value| {
        assert_scenario(json!({
            "clients": [
                {
                    "name": "A",
                    "lease": { "loss_detection": "never" },
                    "steps": [
                        { "acquire": {} },
                        { "wait_until": read_at },
                        { "read": {} },
                        { "wait_until": "14s" },
                        { "write": { "value": "a", "depends_on_read": true } },
                    ],
                },
                {
                    "name": "B",
                    "starts": "10s",
                    "steps": [{ "acquire": {} }, { "wait_until": "11s" }, { "write": "b" }],
                },
            ],
            "expect": expect,
        }))
    };
    run(
        "5s",
        json!({
            "verdict": "harmful",
            "stale_writes_accepted": 1,
            "lost_updates": 1,
            "late_writes_accepted": 1,
        }),
    );
    let report = run(
        "12s",
        json!({
            "verdict": "harmless",
            "progress": true,
            "stale_writes_accepted": 0,
            "lost_updates": 0,
            "late_writes_accepted": 1,
        }),
    );
    assert!(report.headline.to_string().contains("had read the newer data first"));
}

#[test]
fn writing_after_a_denied_lock_request_is_a_violation() {
    let run = |first: Value, expect: Value| {
        assert_scenario(json!({
            "clients": [
                { "name": "A", "steps": [{ "acquire": {} }] },
                { "name": "B", "starts": "1s", "steps": [first, { "write": "b" }] },
            ],
            "expect": expect,
        }))
    };
    run(
        json!({ "work": "1s" }),
        json!({ "verdict": "harmless", "progress": true, "writes_without_lock": 0 }),
    );
    let report = run(
        json!({ "try_acquire": { "else": "continue" } }),
        json!({ "verdict": "harmful", "writes_without_lock": 1 }),
    );
    assert_eq!(
        report.headline.to_string(),
        "Storage accepted B's write without the lock. B was denied the lock, but continued."
    );
}

#[test]
fn retrying_an_external_call_duplicates_its_effect() {
    // The response to A's charge is lost, so A retries.
    let run = |check: &str, mut expect: Value| {
        expect["data"] = json!({ "payments": ["charge", "charge"] });
        assert_scenario(json!({
            "resources": [{ "name": "payments", "check": check }],
            "clients": [{
                "name": "A",
                "lease": { "request_timeout": "1s", "retries": 1 },
                "steps": [{ "write": "charge" }],
            }],
            "faults": [{ "drop": { "message": "A.write#1.reply" } }],
            "expect": expect,
        }))
    };
    run("external", json!({ "verdict": "harmful", "duplicate_effects": 1 }));
    let report =
        run("none", json!({ "verdict": "harmless", "progress": true, "duplicate_effects": 0 }));
    assert_eq!(report.headline.reason.unwrap(), "The same value was written more than once.");
}

#[test]
fn reusing_an_idempotency_key_on_a_register_drops_the_second_value() {
    let report = assert_scenario(json!({
        "resources": [{ "name": "storage", "kind": "register", "check": "idempotency-key" }],
        "clients": [
            { "name": "A", "steps": [{ "write": { "value": "a", "idempotency_key": "k" } }] },
            {
                "name": "B",
                "starts": "1s",
                "steps": [{ "write": { "value": "b", "idempotency_key": "k" } }],
            },
        ],
        "expect": {
            "verdict": "harmless",
            "progress": false,
            "data": { "storage": ["a"] },
            "findings": { "has": ["key-collision"] },
        },
    }));
    assert_eq!(
        report.headline.to_string(),
        "B's write was mistaken for a duplicate. A different write had used the same key."
    );
}

#[test]
fn overlap_is_the_total_time_with_concurrent_beliefs() {
    // A believes that it holds the lock from 0.2 s, and B from 10.2 s, both until the run ends.
    assert_scenario(json!({
        "until": "25s",
        "clients": [
            { "name": "A", "steps": [{ "acquire": {} }, { "work": "30s" }] },
            { "name": "B", "starts": "10s", "steps": [{ "acquire": {} }, { "work": "30s" }] },
        ],
        "expect": {
            "overlap": "14800ms",
            "believed_after_expiry": "19800ms",
            "findings": { "has": ["overlap", "never-stepped-down"] },
            "verdict": "harmless",
            "progress": true,
        },
    }));
}

#[test]
fn a_paused_holder_blocks_waiting_clients() {
    // A's worker pauses at 1 s, but its renewals continue. B starts waiting at 2 s.
    assert_scenario(json!({
        "until": "22s",
        "clients": [
            {
                "name": "A",
                "lease": { "renew_every": "3s" },
                "steps": [{ "acquire": {} }],
                "pauses": [{ "at": "1s", "for": "30s", "scope": "worker" }],
            },
            { "name": "B", "starts": "2s", "steps": [{ "acquire": {} }] },
        ],
        "expect": {
            "longest_unavailable": "20s",
            "verdict": "harmless",
            "progress": false,
            "findings": { "has": ["unavailable", "stuck-holder"], "lacks": ["orphaned-lock"] },
        },
    }));
}

#[test]
fn a_renewal_thread_that_outlives_its_program_keeps_the_lock() {
    let run = |until: &str, progress: bool| {
        assert_scenario(json!({
            "until": "30s",
            "clients": [
                {
                    "name": "A",
                    "lease": { "renew_every": "3s", "renews_until": until },
                    "steps": [{ "acquire": {} }, { "work": "1s" }, { "exit": {} }],
                },
                { "name": "B", "starts": "5s", "steps": [{ "acquire": {} }] },
            ],
            "expect": { "verdict": "harmless", "progress": progress },
        }));
    };
    run("for-ever", false);
    run("exit", true);
}

#[test]
fn a_lost_grant_response_blocks_other_clients_for_a_ttl() {
    // A tries once and gives up, unaware of its grant. B waits until that lease expires.
    assert_scenario(json!({
        "clients": [
            { "name": "C", "steps": [{ "acquire": {} }, { "work": "2s" }, { "release": {} }] },
            {
                "name": "A",
                "starts": "2600ms",
                "steps": [{ "try_acquire": { "else": "continue" } }],
            },
            {
                "name": "B",
                "starts": "1s",
                "lease": { "retry_every": "4s" },
                "steps": [{ "acquire": {} }],
            },
        ],
        "faults": [{ "drop": { "message": "A.acquire#1.reply" } }],
        "expect": {
            "verdict": "harmless",
            "progress": false,
            "findings": { "has": ["unaware-holder"], "lacks": ["orphaned-lock"] },
        },
    }));
}

#[test]
fn waiting_less_than_one_ttl_still_counts_as_progress() {
    assert_scenario(json!({
        "clients": [
            { "name": "A", "steps": [{ "acquire": {} }, { "work": "20s" }] },
            { "name": "B", "starts": "2s", "steps": [{ "acquire": {} }] },
        ],
        "faults": [{ "crash": { "process": "A" }, "at": "1s" }],
        "expect": {
            "verdict": "harmless",
            "progress": true,
            "longest_unavailable": { "min": "8s", "max": "8600ms" },
            "findings": { "lacks": ["unavailable", "orphaned-lock"] },
        },
    }));
}

#[test]
fn a_run_stops_at_the_record_limit() {
    assert_scenario(json!({
        "until": "10h",
        "network": { "one_way": "0s" },
        "clients": [
            { "name": "A", "lease": { "renew_every": "1ms" }, "steps": [{ "acquire": {} }] },
        ],
        "expect": { "findings": { "has": ["run-truncated"] } },
    }));
}

#[test]
fn holder_at_has_a_tolerance_of_one_millisecond() {
    // A holds the lock from 0.1 s to 10.1 s.
    let run = |at: &str, holder: Value| {
        let mut scenario = json!({ "clients": [{ "name": "A", "steps": [{ "acquire": {} }] }] });
        scenario["expect"] = json!({ "holder_at": { at: holder } });
        assert_scenario(scenario);
    };
    // Within a millisecond of either end, both answers are accepted.
    run("99ms", json!("A"));
    run("99ms", json!(null));
    run("5s", json!("A"));
    run("10.101s", json!("A"));
    run("10.099s", json!(null));
}
