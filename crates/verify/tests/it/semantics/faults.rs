//! Network, process and lock service faults.
//!
//! Unless a test says otherwise, a message takes 100 ms, the TTL is 10 s, and the run lasts 40 s.

use serde_json::{Value, json};

use super::assert_scenario;

#[test]
fn a_partition_drops_messages_that_arrive_during_it() {
    assert_scenario(json!({
        "clients": [
            { "name": "A", "lease": { "request_timeout": "1s" }, "steps": [{ "acquire": {} }] },
        ],
        "faults": [{ "partition": { "between": ["A", "service"] }, "at": "50ms", "for": "100ms" }],
        "expect": { "grants": [{ "at": "1100ms" }] },
    }));
}

#[test]
fn a_one_way_partition_blocks_only_one_direction() {
    // The lock is granted three times, because the first two responses are lost.
    assert_scenario(json!({
        "clients": [{
            "name": "A",
            "lease": { "request_timeout": "1s" },
            "steps": [{ "acquire": {} }, { "write": "a" }],
        }],
        "faults": [{ "partition": { "from": "service", "to": "A" }, "at": "0s", "for": "1500ms" }],
        "expect": {
            "grants": [{ "at": "100ms" }, { "at": "1100ms" }, { "at": "2100ms" }],
            "writes": [{ "at": "2300ms" }],
        },
    }));
}

#[test]
fn partitioning_a_process_cuts_all_its_links() {
    assert_scenario(json!({
        "clients": [{
            "name": "A",
            "lease": { "request_timeout": "1s" },
            "steps": [{ "acquire": {} }, { "write": "a" }, { "write": "b" }],
        }],
        "faults": [{ "partition": "A", "at": "250ms", "for": "500ms" }],
        "expect": { "writes": [{ "value": "b", "at": "1300ms" }] },
    }));
}

#[test]
fn a_slow_period_delays_messages_sent_during_it() {
    assert_scenario(json!({
        "clients": [
            { "name": "A", "steps": [{ "acquire": {} }, { "write": "a" }, { "write": "b" }] },
        ],
        "faults": [{
            "slow": { "between": ["A", "storage"], "one_way": "2s" },
            "at": "150ms",
            "for": "1s",
        }],
        "expect": {
            "writes": [{ "value": "a", "at": "2200ms" }, { "value": "b", "at": "2400ms" }],
        },
    }));
}

#[test]
fn a_duplicate_is_delivered_and_its_response_is_ignored() {
    assert_scenario(json!({
        "clients": [
            { "name": "A", "steps": [{ "acquire": {} }, { "write": "a" }, { "write": "b" }] },
        ],
        "faults": [{ "duplicate": { "message": "A.write#1", "after": "1s" } }],
        "expect": { "data": { "storage": ["a", "b", "a"] } },
    }));
}

#[test]
fn a_message_duplicated_twice_arrives_three_times() {
    assert_scenario(json!({
        "clients": [{ "name": "A", "steps": [{ "acquire": {} }, { "write": "a" }] }],
        "faults": [
            { "duplicate": { "message": "A.write#1", "after": "1s" } },
            { "duplicate": { "message": "A.write#1", "after": "3s" } },
        ],
        "expect": { "writes": [{ "at": "300ms" }, { "at": "1300ms" }, { "at": "3300ms" }] },
    }));
}

#[test]
fn a_crashed_client_stops_and_a_restarted_one_starts_over() {
    let run = |crash: Value, expect: Value| {
        assert_scenario(json!({
            "service": { "ttl": "5s" },
            "until": "9s",
            "clients": [
                { "name": "A", "steps": [{ "acquire": {} }, { "work": "2s" }, { "write": "a" }] },
            ],
            "faults": [crash],
            "expect": expect,
        }));
    };
    run(
        json!({ "crash": { "process": "A" }, "at": "1s" }),
        json!({ "writes": [], "holder_at": { "4s": "A", "6s": null } }),
    );
    run(
        json!({ "crash": { "process": "A", "restart_after": "1s" }, "at": "1s" }),
        json!({
            "grants": [{ "at": "100ms" }, { "at": "2100ms", "token": 2 }],
            "writes": [{ "at": "4300ms" }],
        }),
    );
}

#[test]
fn an_in_flight_write_outlives_its_sender() {
    assert_scenario(json!({
        "clients": [{ "name": "A", "steps": [{ "acquire": {} }, { "write": "a" }] }],
        "faults": [
            { "delay": { "message": "A.write#1", "by": "3s" } },
            { "crash": { "process": "A" }, "at": "1s" },
        ],
        "expect": { "writes": [{ "outcome": "accepted", "at": "3300ms" }] },
    }));
}

#[test]
fn a_crashed_resource_drops_requests() {
    assert_scenario(json!({
        "clients": [{
            "name": "A",
            "steps": [{ "acquire": {} }, { "write": "a" }],
            "lease": { "request_timeout": "1s", "retries": 1 },
        }],
        "faults": [{ "crash": { "process": "storage", "restart_after": "500ms" }, "at": "0s" }],
        "expect": { "writes": [{ "at": "1300ms" }] },
    }));
}

#[test]
fn a_stalled_service_responds_late() {
    assert_scenario(json!({
        "clients": [{ "name": "A", "steps": [{ "acquire": {} }] }],
        "faults": [{ "service": "stall", "at": "50ms", "for": "2s" }],
        "expect": { "grants": [{ "at": "2050ms" }] },
    }));
}

#[test]
fn a_service_that_loses_its_state_reuses_tokens() {
    struct Case {
        fault: &'static str,
        /// The token of B, after A got token 1.
        next_token: u64,
        findings: Value,
    }

    let cases = [
        Case {
            fault: "restart-without-state",
            next_token: 1,
            findings: json!({ "has": ["defective-token"] }),
        },
        Case {
            fault: "delete-record",
            next_token: 1,
            findings: json!({ "has": ["defective-token"] }),
        },
        Case { fault: "evict", next_token: 2, findings: json!({ "lacks": ["defective-token"] }) },
        Case {
            fault: "admin-release",
            next_token: 2,
            findings: json!({ "lacks": ["defective-token"] }),
        },
    ];

    for Case { fault, next_token, findings } in cases {
        assert_scenario(json!({
            "clients": [
                {
                    "name": "A",
                    "lease": { "loss_detection": "never" },
                    "steps": [{ "acquire": {} }, { "work": "30s" }],
                },
                { "name": "B", "starts": "3s", "steps": [{ "acquire": {} }] },
            ],
            "faults": [{ "service": fault, "at": "2s" }],
            "expect": {
                "grants": [
                    { "client": "A", "token": 1 },
                    { "client": "B", "token": next_token, "at": "3100ms" },
                ],
                "findings": findings,
            },
        }));
    }
}

#[test]
fn a_restart_with_state_remembers_the_holder() {
    assert_scenario(json!({
        "clients": [
            { "name": "A", "steps": [{ "acquire": {} }] },
            { "name": "B", "starts": "3s", "steps": [{ "try_acquire": {} }] },
        ],
        "faults": [{ "service": "restart", "at": "2s" }],
        "expect": { "grants": [{ "client": "A" }] },
    }));
}

#[test]
fn a_service_clock_step_does_not_affect_expiry() {
    assert_scenario(json!({
        "clients": [{ "name": "A", "steps": [{ "acquire": {} }] }],
        "faults": [{ "service": "clock-step", "at": "2s", "by": "1h" }],
        "expect": { "holder_at": { "9s": "A", "11s": null } },
    }));
}

#[test]
fn a_lock_without_a_ttl_stays_held_after_a_crash() {
    assert_scenario(json!({
        "service": { "ttl": "never" },
        "clients": [
            { "name": "A", "steps": [{ "acquire": {} }, { "work": "20s" }] },
            { "name": "B", "starts": "1s", "steps": [{ "acquire": {} }] },
        ],
        "faults": [{ "crash": { "process": "A" }, "at": "2s" }],
        "expect": {
            "grants": [{ "client": "A" }],
            "verdict": "harmless",
            "progress": false,
            "findings": { "has": ["orphaned-lock"] },
        },
    }));
}
