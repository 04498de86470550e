//! Resource kinds and write checks.
//!
//! Unless a test says otherwise, a message takes 100 ms, the TTL is 10 s, and the run lasts 40 s.

use serde_json::{Value, json};

use super::assert_scenario;

/// Runs a scenario in which B takes over the lock at 10.1 s and writes, and then A writes at 13 s.
fn assert_late_write(resource: Value, expect: Value) {
    assert_scenario(json!({
        "resources": [resource],
        "clients": [
            {
                "name": "A",
                "lease": { "loss_detection": "never" },
                "steps": [
                    { "acquire": {} },
                    { "write": "a1" },
                    { "wait_until": "13s" },
                    { "write": "a2" },
                ],
            },
            { "name": "B", "starts": "10s", "steps": [{ "acquire": {} }, { "write": "b" }] },
        ],
        "expect": expect,
    }));
}

#[test]
fn a_fence_rejects_a_stale_token() {
    assert_late_write(
        json!({ "name": "storage", "check": "token" }),
        json!({
            "writes": [
                { "value": "a1", "outcome": "accepted" },
                { "value": "b", "outcome": "accepted" },
                { "value": "a2", "outcome": "rejected", "reason": "stale token" },
            ],
            "stale_writes_rejected": 1,
            "verdict": "harmless",
            "progress": true,
        }),
    );
}

#[test]
fn an_unchecked_resource_accepts_a_stale_write() {
    for check in ["none", "external"] {
        assert_late_write(
            json!({ "name": "storage", "kind": "log", "check": check }),
            json!({
                "data": { "storage": ["a1", "b", "a2"] },
                "stale_writes_accepted": 1,
                "verdict": "harmful",
            }),
        );
    }
}

#[test]
fn token_equality_rejects_the_new_holder() {
    assert_late_write(
        json!({ "name": "storage", "check": "token-equal" }),
        json!({
            "writes": [
                { "outcome": "accepted" },
                { "client": "B", "outcome": "rejected", "reason": "token differs" },
                { "client": "A", "outcome": "accepted" },
            ],
            "valid_writes_rejected": 1,
            "verdict": "harmless",
            "progress": false,
        }),
    );
}

#[test]
fn a_version_check_rejects_a_blind_write() {
    assert_late_write(
        json!({ "name": "storage", "check": "version" }),
        json!({
            "writes": [
                { "outcome": "accepted" },
                { "client": "B", "outcome": "rejected", "reason": "version changed" },
                { "client": "A", "outcome": "accepted" },
            ],
        }),
    );
}

#[test]
fn a_version_learned_from_a_read_passes() {
    assert_scenario(json!({
        "resources": [{ "name": "storage", "check": "version" }],
        "clients": [
            { "name": "A", "steps": [{ "write": "a" }] },
            {
                "name": "B",
                "starts": "1s",
                "steps": [{ "read": {} }, { "write": "b" }, { "write": "b2" }],
            },
        ],
        "expect": { "data": { "storage": ["a", "b", "b2"] } },
    }));
}

#[test]
fn a_version_conflict_can_be_retried_from_the_read() {
    assert_scenario(json!({
        "resources": [{ "name": "storage", "check": "version" }],
        "clients": [
            { "name": "A", "starts": "50ms", "steps": [{ "write": "a" }] },
            {
                "name": "B",
                "steps": [
                    { "read": {} },
                    { "write": { "value": "b", "depends_on_read": true, "else": "again" } },
                ],
            },
        ],
        // B reads at 100 ms and A writes at 150 ms. B's write is rejected at 300 ms, so B retries.
        "expect": {
            "writes": [
                { "client": "A" },
                { "client": "B", "outcome": "rejected" },
                { "client": "B", "outcome": "accepted", "at": "700ms" },
            ],
            "lost_updates": 0,
        },
    }));
}

#[test]
fn an_idempotency_key_deduplicates_during_its_retention_period() {
    struct Case {
        retention: &'static str,
        second_outcome: &'static str,
        duplicates: u32,
    }

    let cases = [
        Case { retention: "1h", second_outcome: "deduplicated", duplicates: 0 },
        Case { retention: "2s", second_outcome: "accepted", duplicates: 1 },
    ];

    for Case { retention, second_outcome, duplicates } in cases {
        assert_scenario(json!({
            "resources": [
                { "name": "storage", "check": "idempotency-key", "retention": retention },
            ],
            "clients": [{
                "name": "A",
                "steps": [
                    { "write": { "value": "a", "idempotency_key": "k" } },
                    { "wait": "5s" },
                    { "write": { "value": "a", "idempotency_key": "k" } },
                ],
            }],
            "expect": {
                "writes": [{ "outcome": "accepted" }, { "outcome": second_outcome }],
                "duplicate_effects": duplicates,
            },
        }));
    }
}

#[test]
fn the_first_failing_check_decides_the_outcome() {
    // B sends charge "one" with token 2. At 13 s, A repeats that charge with token 1 and then sends
    // a new charge, "two".
    let run = |check: Value, outcomes: [&str; 3], findings: Value| {
        let charge = |value: &str| json!({ "write": { "value": value, "idempotency_key": value } });
        assert_scenario(json!({
            "resources": [{ "name": "payments", "check": check }],
            "clients": [
                {
                    "name": "A",
                    "lease": { "loss_detection": "never" },
                    "steps": [
                        { "acquire": {} },
                        { "wait_until": "13s" },
                        charge("one"),
                        charge("two"),
                    ],
                },
                { "name": "B", "starts": "10s", "steps": [{ "acquire": {} }, charge("one")] },
            ],
            "expect": {
                "writes": outcomes.map(|outcome| json!({ "outcome": outcome })),
                "findings": findings,
                "verdict": "harmless",
                "progress": outcomes[2] == "accepted",
            },
        }))
    };
    let rejected = json!({ "has": ["stale-write-rejected"] });
    run(
        json!(["token", "idempotency-key"]),
        ["accepted", "rejected", "rejected"],
        rejected.clone(),
    );
    run(json!(["idempotency-key", "token"]), ["accepted", "deduplicated", "rejected"], rejected);
    let late = json!({ "has": ["late-write-accepted"], "lacks": ["stale-write-accepted"] });
    run(json!("idempotency-key"), ["accepted", "deduplicated", "accepted"], late);
}

#[test]
fn a_rejected_write_does_not_raise_the_fence() {
    // B has a newer token but the wrong version. If a version check rejects B's write, the fence
    // does not rise, and A's token stays valid.
    let run = |check: Value, last: &str| {
        assert_scenario(json!({
            "resources": [{ "name": "storage", "check": check }],
            "clients": [
                {
                    "name": "A",
                    "lease": { "loss_detection": "never" },
                    "steps": [
                        { "acquire": {} },
                        { "write": "a" },
                        { "wait_until": "13s" },
                        { "write": "a2" },
                    ],
                },
                { "name": "B", "starts": "10s", "steps": [{ "acquire": {} }, { "write": "b" }] },
            ],
            "expect": {
                "writes": [
                    { "outcome": "accepted" },
                    { "client": "B" },
                    { "client": "A", "outcome": last },
                ],
            },
        }))
    };
    run(json!(["token", "version"]), "accepted");
    run(json!(["token"]), "rejected");
}

#[test]
fn a_fence_rejects_a_write_without_a_token() {
    assert_scenario(json!({
        "resources": [{ "name": "storage", "check": "token" }],
        "clients": [{
            "name": "A",
            "steps": [{ "acquire": {} }, { "write": { "value": "a", "token": "none" } }],
        }],
        "expect": { "writes": [{ "outcome": "rejected", "reason": "no token" }] },
    }));
}

#[test]
fn rereading_the_latest_token_defeats_fencing() {
    assert_scenario(json!({
        "resources": [{ "name": "storage", "check": "token" }],
        "clients": [
            {
                "name": "A",
                "lease": { "loss_detection": "never" },
                "steps": [
                    { "acquire": {} },
                    { "wait_until": "13s" },
                    { "write": { "value": "a", "token": "reread" } },
                ],
            },
            { "name": "B", "starts": "10s", "steps": [{ "acquire": {} }, { "write": "b" }] },
        ],
        "expect": {
            "writes": [
                { "client": "B" },
                { "client": "A", "outcome": "accepted", "at": "13300ms" },
            ],
            "stale_writes_accepted": 1,
        },
    }));
}

#[test]
fn one_writer_per_token_rejects_a_second_process() {
    let run = |check: &str, outcome: &str| {
        assert_scenario(json!({
            "resources": [{ "name": "storage", "check": check }],
            "clients": [
                {
                    "name": "A",
                    "lease": { "loss_detection": "never" },
                    "steps": [{ "acquire": {} }, { "wait_until": "3s" }, { "write": "a" }],
                },
                { "name": "B", "starts": "4s", "steps": [{ "acquire": {} }, { "write": "b" }] },
            ],
            "faults": [{ "service": "restart-without-state", "at": "3500ms" }],
            "expect": {
                "writes": [
                    { "client": "A", "outcome": "accepted" },
                    { "client": "B", "outcome": outcome },
                ],
            },
        }));
    };
    // The lock service loses its state, so B gets the same token as A.
    run("token", "accepted");
    run("token-one-writer", "rejected");
}

#[test]
fn a_lock_key_check_rejects_an_expired_lease_with_no_successor() {
    let run = |wait: &str, expect: Value| {
        assert_scenario(json!({
            "resources": [{ "name": "storage", "check": "lock-key" }],
            "clients": [
                { "name": "A", "steps": [{ "acquire": {} }, { "wait": wait }, { "write": "a" }] },
            ],
            "expect": { "writes": [expect] },
        }));
    };
    run("5s", json!({ "outcome": "accepted" }));
    run("12s", json!({ "outcome": "rejected", "reason": "not the holder" }));
}

#[test]
fn reads_raise_the_fence_when_configured() {
    struct Case {
        fence_on: &'static str,
        /// The outcome of A's late write.
        outcome: &'static str,
        lost_updates: u32,
    }

    let cases = [
        Case { fence_on: "writes", outcome: "accepted", lost_updates: 1 },
        Case { fence_on: "reads-and-writes", outcome: "rejected", lost_updates: 0 },
    ];

    for Case { fence_on, outcome, lost_updates } in cases {
        assert_scenario(json!({
            "resources": [
                { "name": "storage", "check": "token", "kind": "register", "fence_on": fence_on },
            ],
            "clients": [
                {
                    "name": "A",
                    "lease": { "loss_detection": "never" },
                    "steps": [{ "acquire": {} }, { "wait_until": "11s" }, { "write": "a" }],
                },
                {
                    "name": "B",
                    "starts": "10s",
                    "steps": [
                        { "acquire": {} },
                        { "read": {} },
                        { "work": "1s" },
                        { "write": { "value": "b", "depends_on_read": true } },
                    ],
                },
            ],
            "expect": {
                "writes": [
                    { "client": "A", "outcome": outcome },
                    { "client": "B", "outcome": "accepted" },
                ],
                "lost_updates": lost_updates,
            },
        }));
    }
}

#[test]
fn writes_from_a_fenced_out_client_are_rejected() {
    assert_scenario(json!({
        "resources": [{ "name": "storage" }, { "name": "other" }],
        "clients": [
            {
                "name": "A",
                "lease": { "loss_detection": "never" },
                "steps": [
                    { "wait_until": "2s" },
                    { "write": "a" },
                    { "write": { "value": "a", "to": "other" } },
                ],
            },
            { "name": "B", "steps": [{ "fence_out": { "client": "A", "from": "storage" } }] },
        ],
        "expect": {
            "writes": [
                { "resource": "storage", "outcome": "rejected", "reason": "fenced out" },
                { "resource": "other", "outcome": "accepted" },
            ],
        },
    }));
}

#[test]
fn a_register_keeps_the_last_value_and_a_log_keeps_all() {
    let run = |kind: &str, data: Value| {
        assert_scenario(json!({
            "resources": [{ "name": "storage", "kind": kind }],
            "clients": [{ "name": "A", "steps": [{ "write": "1" }, { "write": "2" }] }],
            "expect": { "data": { "storage": data } },
        }));
    };
    run("register", json!(["2"]));
    run("log", json!(["1", "2"]));
}

#[test]
fn the_attempts_to_fence_a_client_out_are_numbered_without_gaps() {
    let scenario = leaseline_verify::fixtures::parse(&json!({
        "leaseline": 1,
        "resources": [{ "name": "storage" }],
        "clients": [
            { "name": "A", "steps": [] },
            {
                "name": "B",
                "lease": { "request_timeout": "1s", "retries": 2 },
                "steps": [{ "fence_out": { "client": "A" } }],
            },
        ],
        "faults": [{ "at": "0s", "partition": { "between": ["B", "storage"] } }],
        "until": "10s",
    }));
    let messages = scenario.run().unwrap().report.history.messages;
    assert_eq!(Vec::from_iter(messages.iter().map(|it| it.name.attempt)), [1, 2, 3]);
}
