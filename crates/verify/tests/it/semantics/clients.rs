//! Client behavior: requests, retries, renewals and lease loss.
//!
//! Unless a test says otherwise, a message takes 100 ms, the TTL is 10 s, and the run lasts 40 s.

use serde_json::{Value, json};

use super::assert_scenario;

#[test]
fn the_retry_interval_is_measured_between_sends() {
    assert_scenario(json!({
        "clients": [
            { "name": "A", "steps": [{ "acquire": {} }, { "work": "3s" }, { "release": {} }] },
            { "name": "B", "starts": "1s", "steps": [{ "acquire": { "retry_every": "700ms" } }] },
        ],
        // B sends requests at 1.0, 1.7, 2.4, 3.1 and 3.8 s. The lock is released at 3.3 s.
        "expect": {
            "grants": [{ "client": "A", "at": "100ms" }, { "client": "B", "at": "3900ms" }],
        },
    }));
}

#[test]
fn a_retry_waits_for_the_previous_response() {
    assert_scenario(json!({
        "network": { "one_way": "1s" },
        "clients": [
            { "name": "A", "steps": [{ "acquire": {} }, { "work": "2500ms" }, { "release": {} }] },
            {
                "name": "B",
                "starts": "600ms",
                "lease": { "retry_every": "100ms" },
                "steps": [{ "acquire": {} }],
            },
        ],
        // B sends at 0.6 s and retries on denial at 2.6 and 4.6 s. The lock is released at 5.5 s.
        "expect": { "grants": [{ "client": "A", "at": "1s" }, { "client": "B", "at": "5600ms" }] },
    }));
}

#[test]
fn a_late_grant_is_ignored_by_a_client_that_gave_up_waiting() {
    assert_scenario(json!({
        "resources": [{ "name": "storage", "check": "token" }],
        "clients": [{
            "name": "A",
            "lease": { "request_timeout": "1s" },
            "steps": [{ "acquire": {} }, { "wait": "5s" }, { "write": "a" }],
        }],
        "faults": [{ "delay": { "message": "A.acquire#1.reply", "by": "3s" } }],
        // A retries at 1 s, and its wait starts with the response at 1.2 s.
        "expect": {
            "grants": [{ "token": 1, "at": "100ms" }, { "token": 2, "at": "1100ms" }],
            "writes": [{ "outcome": "accepted", "at": "6300ms" }],
        },
    }));
}

#[test]
fn reacquiring_a_held_lock_issues_a_new_token() {
    assert_scenario(json!({
        "clients": [{ "name": "A", "steps": [{ "acquire": {} }, { "acquire": {} }] }],
        "expect": { "grants": [{ "token": 1 }, { "token": 2 }], "overlap": "0s" },
    }));
}

#[test]
fn a_renewal_is_denied_after_expiry() {
    assert_scenario(json!({
        "clients": [{
            "name": "A",
            "lease": { "renew_every": "12s" },
            "steps": [{ "acquire": {} }, { "work": "20s" }, { "write": "a" }],
        }],
        "expect": { "writes": [], "holder_at": { "10s": "A", "11s": null } },
    }));
}

#[test]
fn renewals_keep_the_lease_and_are_timed_from_the_last_response() {
    // Renewals are sent at 4.2 s, 8.4 s and so on. They continue after the client's last step.
    assert_scenario(json!({
        "clients": [
            { "name": "A", "lease": { "renew_every": "4s" }, "steps": [{ "acquire": {} }] },
            { "name": "B", "starts": "1s", "steps": [{ "acquire": {} }] },
        ],
        "faults": [{ "drop": { "message": "A.renew#9" } }],
        "expect": { "grants": [{ "client": "A", "token": 1 }], "holder_at": { "40s": "A" } },
    }));
}

#[test]
fn a_lost_renewal_is_retried_after_the_timeout_and_retry_interval() {
    let run = |retry_every: &str, holder: Value| {
        assert_scenario(json!({
            "service": { "ttl": "5s" },
            "until": "6s",
            "clients": [{
                "name": "A",
                "steps": [{ "acquire": {} }],
                "lease": {
                    "renew_every": "3s",
                    "request_timeout": "1s",
                    "retry_every": retry_every,
                },
            }],
            "faults": [{ "drop": { "message": "A.renew#1" } }],
            "expect": { "holder_at": { "5500ms": holder } },
        }));
    };
    // The renewal at 3.2 s is lost. A retry at 4.2 s arrives in time, but one at 5.2 s does not.
    run("500ms", json!("A"));
    run("2s", json!(null));
}

#[test]
fn a_client_that_never_detects_the_loss_keeps_working() {
    assert_scenario(json!({
        "clients": [{
            "name": "A",
            "lease": { "renew_every": "12s", "loss_detection": "never" },
            "steps": [{ "acquire": {} }, { "work": "20s" }, { "write": "a" }],
        }],
        "expect": { "writes": [{ "outcome": "accepted" }], "late_writes_accepted": 1 },
    }));
}

#[test]
fn a_failed_service_check_ends_the_program() {
    assert_scenario(json!({
        "clients": [{
            "name": "A",
            "steps": [
                { "acquire": {} },
                { "wait": "11s" },
                { "check": "service" },
                { "write": "a" },
            ],
        }],
        "expect": { "writes": [] },
    }));
}

#[test]
fn a_check_timeout_ends_the_program_but_a_read_timeout_does_not() {
    struct Case {
        step: Value,
        lost_message: &'static str,
        writes: Value,
    }

    let cases = [
        Case { step: json!({ "check": "service" }), lost_message: "A.check#1", writes: json!([]) },
        Case {
            step: json!({ "read": { "from": "storage" } }),
            lost_message: "A.read#1",
            writes: json!([{ "at": "1300ms" }]),
        },
    ];

    for Case { step, lost_message, writes } in cases {
        assert_scenario(json!({
            "clients": [{
                "name": "A",
                "lease": { "request_timeout": "1s" },
                "steps": [{ "acquire": {} }, step, { "write": "a" }],
            }],
            "faults": [{ "drop": { "message": lost_message } }],
            "expect": { "writes": writes },
        }));
    }
}

#[test]
fn retries_are_named_by_attempt_number() {
    assert_scenario(json!({
        "clients": [{
            "name": "A",
            "lease": { "request_timeout": "1s", "retries": 2 },
            "steps": [{ "acquire": {} }, { "write": "a" }],
        }],
        "faults": [
            { "drop": { "message": "A.write#1" } },
            { "drop": { "message": "A.write#1.try2" } },
        ],
        // The attempts are sent at 0.2, 1.2 and 2.2 s.
        "expect": { "writes": [{ "outcome": "accepted", "at": "2300ms" }] },
    }));
}

#[test]
fn a_timed_out_write_may_have_been_applied() {
    assert_scenario(json!({
        "clients": [{
            "name": "A",
            "lease": { "request_timeout": "1s", "retries": 1 },
            "steps": [{ "acquire": {} }, { "write": { "value": "a", "idempotency_key": "k" } }],
        }],
        "faults": [{ "drop": { "message": "A.write#1.reply" } }],
        "expect": {
            "data": { "storage": ["a", "a"] },
            "duplicate_effects": 1,
            "verdict": "harmful",
        },
    }));
}

#[test]
fn giving_up_ends_the_program() {
    assert_scenario(json!({
        "clients": [
            { "name": "A", "steps": [{ "acquire": {} }] },
            {
                "name": "B",
                "starts": "1s",
                "steps": [{ "acquire": { "give_up_after": "3s" } }, { "write": "b" }],
            },
        ],
        "expect": { "grants": [{ "client": "A" }], "writes": [] },
    }));
}

#[test]
fn a_denied_try_acquire_runs_its_else_action() {
    let run = |step: Value, writes: Value| {
        assert_scenario(json!({
            "clients": [
                { "name": "A", "steps": [{ "acquire": {} }] },
                { "name": "B", "starts": "1s", "steps": [step, { "write": "b" }] },
            ],
            "expect": { "writes": writes },
        }));
    };
    run(json!({ "try_acquire": {} }), json!([]));
    run(
        json!({ "try_acquire": { "else": "continue" } }),
        json!([{ "client": "B", "at": "1300ms" }]),
    );
}

#[test]
fn in_flight_requests_are_finished_or_canceled() {
    let run = |in_flight: &str, writes: Value| {
        assert_scenario(json!({
            "service": { "ttl": "3s" },
            "clients": [{
                "name": "A",
                "steps": [
                    { "acquire": {} },
                    { "wait": "2s" },
                    { "write": "a" },
                    { "write": "more" },
                ],
                "lease": {
                    "loss_detection": "deadline",
                    "in_flight": in_flight,
                    "request_timeout": "2s",
                    "retries": 1,
                },
            }],
            "faults": [{ "drop": { "message": "A.write#1" } }],
            "expect": { "writes": writes },
        }));
    };
    // The write at 2.2 s is lost. The deadline passes at 3.2 s, and the retry is due at 4.2 s.
    run("finish", json!([{ "value": "a", "at": "4300ms" }]));
    run("cancel", json!([]));
}

#[test]
fn stop_after_delays_the_reaction_to_a_lost_lease() {
    struct Case {
        stop_delay: &'static str,
        writes: Value,
        overlap: &'static str,
    }

    let cases = [
        // A's deadline is at 3.2 s and its write is due at 4.2 s. B learns of its grant at 3.2 s.
        Case {
            stop_delay: "2s",
            writes: json!([{ "client": "A", "at": "4300ms" }]),
            overlap: "2s",
        },
        Case { stop_delay: "500ms", writes: json!([]), overlap: "500ms" },
    ];

    for Case { stop_delay, writes, overlap } in cases {
        assert_scenario(json!({
            "service": { "ttl": "3s" },
            "clients": [
                {
                    "name": "A",
                    "steps": [
                        { "acquire": {} },
                        { "wait": "4s" },
                        { "write": "a" },
                        { "wait": "4s" },
                    ],
                    "lease": { "loss_detection": "deadline", "stop_delay": stop_delay },
                },
                { "name": "B", "starts": "3s", "steps": [{ "acquire": {} }] },
            ],
            "expect": { "writes": writes, "overlap": overlap },
        }));
    }
}

#[test]
fn a_program_restarts_on_loss() {
    assert_scenario(json!({
        "service": { "ttl": "3s" },
        "until": "6s",
        "clients": [{
            "name": "A",
            "steps": [{ "acquire": {} }, { "wait": "8s" }, { "write": "a" }],
            "lease": { "loss_detection": "deadline", "on_loss": "restart", "in_flight": "cancel" },
        }],
        "expect": {
            "grants": [{ "token": 1, "at": "100ms" }, { "token": 2, "at": "3300ms" }],
            "writes": [],
        },
    }));
}

#[test]
fn a_live_renewal_thread_keeps_a_stuck_workers_lease() {
    let run = |scope: &str, holder: &str| {
        assert_scenario(json!({
            "clients": [
                {
                    "name": "A",
                    "lease": { "renew_every": "3s" },
                    "steps": [{ "acquire": {} }, { "work": "1s" }, { "release": {} }],
                    "pauses": [{ "at": "500ms", "for": "30s", "scope": scope }],
                },
                { "name": "B", "starts": "1s", "steps": [{ "acquire": {} }] },
            ],
            "expect": { "holder_at": { "20s": holder } },
        }));
    };
    // A pause of only the worker leaves the renewal thread running.
    run("worker", "A");
    run("process", "B");
}

#[test]
fn a_paused_renewer_loses_the_lease_while_the_worker_runs() {
    assert_scenario(json!({
        "clients": [{
            "name": "A",
            "lease": { "renew_every": "3s" },
            "steps": [{ "acquire": {} }, { "work": "20s" }, { "write": "a" }],
            "pauses": [{ "at": "500ms", "for": "30s", "scope": "renewer" }],
        }],
        "expect": { "late_writes_accepted": 1, "holder_at": { "12s": null } },
    }));
}

#[test]
fn a_worker_renews_only_between_steps() {
    let run = |steps: Value, holder: Value| {
        assert_scenario(json!({
            "clients": [{
                "name": "A",
                "lease": { "renew_every": "3s", "renewed_by": "worker" },
                "steps": steps,
            }],
            "expect": { "holder_at": { "14s": holder } },
        }));
    };
    // Three short steps leave room for renewals. One long step outlasts the TTL.
    run(
        json!([
            { "acquire": {} },
            { "work": "5s" },
            { "work": "5s" },
            { "work": "5s" },
        ]),
        json!("A"),
    );
    run(json!([{ "acquire": {} }, { "work": "15s" }]), json!(null));
}

#[test]
fn a_late_release_can_end_the_lease_of_the_next_holder() {
    let run = |checks: &str, holder: Value| {
        assert_scenario(json!({
            "clients": [
                {
                    "name": "A",
                    "lease": { "release_checks": checks, "loss_detection": "never" },
                    "steps": [{ "acquire": {} }, { "wait": "12s" }, { "release": {} }],
                },
                { "name": "B", "starts": "10s", "steps": [{ "acquire": {} }] },
            ],
            "expect": { "holder_at": { "11s": "B", "13s": holder } },
        }));
    };
    // A's release arrives after B has taken over. Only an unchecked release ends B's lease.
    run("none", json!(null));
    run("owner", json!("B"));
    run("grant", json!("B"));
}

#[test]
fn processes_that_share_an_identity_take_the_lease_from_each_other() {
    assert_scenario(json!({
        "clients": [
            {
                "name": "A1",
                "identity": "A",
                "steps": [{ "acquire": {} }, { "wait": "3s" }, { "write": "one" }],
            },
            {
                "name": "A2",
                "identity": "A",
                "starts": "1s",
                "steps": [{ "acquire": {} }, { "write": "two" }],
            },
        ],
        "expect": {
            "grants": [{ "client": "A1", "token": 1 }, { "client": "A2", "token": 2 }],
            "stale_writes_accepted": 1,
        },
    }));
}

#[test]
fn an_overwriting_renewal_revives_the_old_grant() {
    assert_scenario(json!({
        "clients": [
            {
                "name": "A",
                "lease": { "renew_every": "12s", "renewal_mode": "overwrite" },
                "steps": [{ "acquire": {} }],
            },
            { "name": "B", "starts": "10s", "steps": [{ "acquire": {} }] },
        ],
        "expect": {
            "grants": [{ "client": "A" }, { "client": "B" }],
            "holder_at": { "11s": "B", "13s": "A" },
        },
    }));
}

#[test]
fn repeat_starts_each_iteration_on_schedule() {
    assert_scenario(json!({
        "clients": [{
            "name": "A",
            "steps": [
                { "acquire": {} },
                { "repeat": { "times": 3, "every": "1s", "steps": [{ "write": "a" }] } },
            ],
        }],
        "expect": { "writes": [{ "at": "300ms" }, { "at": "1300ms" }, { "at": "2300ms" }] },
    }));
}

#[test]
fn an_event_notifies_the_old_holder_of_a_new_grant() {
    assert_scenario(json!({
        "clients": [
            {
                "name": "A",
                "lease": { "loss_detection": "event", "safety_margin": "0s", "ttl": "never" },
                "steps": [{ "acquire": {} }, { "work": "20s" }, { "write": "a" }],
            },
            { "name": "B", "starts": "4s", "steps": [{ "acquire": {} }, { "write": "b" }] },
        ],
        "faults": [{ "service": "admin-release", "at": "3s" }],
        "expect": { "writes": [{ "client": "B" }], "overlap": "0s" },
    }));
}

#[test]
fn acquire_timeout_allows_one_last_attempt_unless_the_client_is_queued() {
    // Q's timeout ends at 3 s, and P releases at about 4 s. With Redis, Q polls, and its last
    // attempt at 6 s succeeds. With etcd, Q leaves the queue at the timeout, so the lock goes to R.
    for (system, holder) in [("redis", "Q"), ("etcd", "R")] {
        assert_scenario(json!({
            "service": { "system": system, "ttl": "30s" },
            "clients": [
                { "name": "P", "steps": [{ "acquire": {} }, { "wait": "4s" }, { "release": {} }] },
                {
                    "name": "Q",
                    "starts": "1s",
                    "lease": { "acquire_timeout": "2s", "retry_every": "5s" },
                    "steps": [{ "acquire": {} }],
                },
                { "name": "R", "starts": "8s", "steps": [{ "acquire": {} }] },
            ],
            "expect": { "holder_at": { "10s": holder } },
        }));
    }
}

#[test]
fn candidate_with_a_wall_clock_takes_over_early_after_a_clock_step() {
    for system in ["kubernetes", "dynamodb"] {
        assert_scenario(json!({
            "service": { "system": system, "ttl": "30s" },
            "clients": [
                {
                    "name": "P",
                    "lease": { "renew_every": "15s", "renew_deadline": "25s" },
                    "steps": [{ "acquire": {} }],
                },
                {
                    "name": "Q",
                    "starts": "1s",
                    "clock": { "steps": [{ "at": "7s", "by": "5m" }] },
                    "lease": { "deadline_clock": "wall" },
                    "steps": [{ "acquire": {} }],
                },
            ],
            "expect": { "holder_at": { "13s": "Q" } },
        }));
    }
}

#[test]
fn unchecked_release_frees_a_successors_keys_on_all_nodes() {
    assert_scenario(json!({
        "service": { "system": "redlock", "ttl": "20s" },
        "network": {},
        "until": "8s",
        "clients": [
            {
                "name": "P",
                "lease": { "ttl": "2s", "release_checks": "none" },
                "steps": [{ "acquire": {} }, { "wait": "4s" }, { "release": {} }],
            },
            { "name": "Q", "starts": "3s", "steps": [{ "acquire": {} }] },
            { "name": "R", "starts": "5s", "steps": [{ "acquire": {} }] },
        ],
        "expect": { "holder_at": { "6s": "R" } },
    }));
}

#[test]
fn client_that_never_learns_of_a_loss_ignores_silence() {
    assert_scenario(json!({
        "service": { "system": "zookeeper", "ttl": "9s" },
        "clients": [
            {
                "name": "P",
                "lease": { "loss_detection": "never" },
                "steps": [{ "acquire": {} }, { "wait": "25s" }, { "write": "old" }],
            },
            { "name": "Q", "starts": "2s", "steps": [{ "acquire": {} }, { "write": "new" }] },
        ],
        "faults": [{ "at": "1s", "partition": { "between": ["P", "service"] } }],
        "expect": { "verdict": "harmful" },
    }));
}
