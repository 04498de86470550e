//! Clocks and their interaction with pauses.
//!
//! Unless a test says otherwise, a message takes 100 ms, the TTL is 10 s, and the run lasts 40 s.

use serde_json::{Value, json};

use super::assert_scenario;

#[test]
fn a_deadline_is_counted_from_the_request_or_from_the_reply() {
    let run = |counted_from: &str, writes: Value| {
        assert_scenario(json!({
            "network": { "one_way": "2s" },
            "clients": [{
                "name": "A",
                "lease": { "counted_from": counted_from, "loss_detection": "never" },
                "steps": [
                    { "acquire": {} },
                    { "wait_until": "12s" },
                    { "check": "local" },
                    { "write": "a" },
                ],
            }],
            "expect": { "writes": writes },
        }));
    };
    // A sends its request at 0 s and gets the response at 4 s, so the deadline is 10 s or 14 s.
    run("request", json!([]));
    run("reply", json!([{ "at": "14s" }]));
}

#[test]
fn a_clock_step_moves_a_wall_clock_deadline() {
    let run = |clock: &str, writes: Value| {
        assert_scenario(json!({
            "clients": [{
                "name": "A",
                "clock": { "steps": [{ "at": "2s", "by": "1h" }] },
                "lease": { "deadline_clock": clock, "loss_detection": "deadline" },
                "steps": [{ "acquire": {} }, { "wait": "5s" }, { "write": "a" }],
            }],
            "expect": { "writes": writes },
        }));
    };
    run("wall", json!([]));
    run("monotonic", json!([{ "at": "5300ms" }]));
}

#[test]
fn a_backward_clock_step_extends_belief_past_expiry() {
    assert_scenario(json!({
        "clients": [{
            "name": "A",
            "clock": { "steps": [{ "at": "2s", "by": "-1h" }] },
            "lease": { "deadline_clock": "wall", "loss_detection": "deadline" },
            "steps": [{ "acquire": {} }, { "wait": "15s" }, { "write": "a" }],
        }],
        "expect": { "late_writes_accepted": 1 },
    }));
}

#[test]
fn a_deadline_check_passes_after_a_suspend_but_not_on_the_wall_clock() {
    struct Case {
        cause: &'static str,
        deadline_clock: &'static str,
        writes: Value,
    }

    // A suspend or a migration stops the monotonic clock, so A does not notice the lost time.
    let cases = [
        Case {
            cause: "suspend",
            deadline_clock: "monotonic",
            writes: json!([{ "at": "16300ms" }]),
        },
        Case {
            cause: "vm-migration",
            deadline_clock: "monotonic",
            writes: json!([{ "at": "16300ms" }]),
        },
        Case { cause: "suspend", deadline_clock: "wall", writes: json!([]) },
        Case { cause: "gc", deadline_clock: "monotonic", writes: json!([]) },
    ];

    for Case { cause, deadline_clock, writes } in cases {
        assert_scenario(json!({
            "clients": [{
                "name": "A",
                "lease": { "deadline_clock": deadline_clock, "loss_detection": "reply" },
                "steps": [
                    { "acquire": {} },
                    { "work": "1s" },
                    { "check": "local" },
                    { "write": "a" },
                ],
                "pauses": [{ "at": "500ms", "for": "15s", "cause": cause }],
            }],
            "expect": { "writes": writes },
        }));
    }
}

#[test]
fn the_clock_key_overrides_the_default_for_the_pause_cause() {
    assert_scenario(json!({
        "clients": [{
            "name": "A",
            "steps": [{ "acquire": {} }, { "work": "1s" }, { "check": "local" }, { "write": "a" }],
            "pauses": [{ "at": "500ms", "for": "15s", "cause": "suspend", "clock": "runs" }],
        }],
        "expect": { "writes": [] },
    }));
}

#[test]
fn a_pause_extends_work_but_not_a_wait() {
    // Checks when the write that follows `step` arrives.
    let run = |step: Value, at: &str| {
        assert_scenario(json!({
            "clients": [{
                "name": "A",
                "steps": [{ "acquire": {} }, step, { "write": "a" }],
                "pauses": [{ "at": "1s", "for": "2s" }],
            }],
            "expect": { "writes": [{ "at": at }] },
        }));
    };
    // The step starts at 0.2 s, and the pause lasts from 1 s to 3 s.
    run(json!({ "work": "5s" }), "7300ms");
    run(json!({ "wait": "5s" }), "5300ms");
    run(json!({ "wait": "1s" }), "3100ms");
}

#[test]
fn a_suspend_extends_a_wait() {
    assert_scenario(json!({
        "clients": [{
            "name": "A",
            "steps": [{ "acquire": {} }, { "wait": "5s" }, { "write": "a" }],
            "pauses": [{ "at": "1s", "for": "2s", "cause": "suspend" }],
        }],
        "expect": { "writes": [{ "at": "7300ms" }] },
    }));
}

#[test]
fn a_throttled_process_runs_at_one_tenth_speed() {
    // The work starts at 200 ms and needs ten 10 ms slices, one every 100 ms.
    assert_scenario(json!({
        "clients": [{
            "name": "A",
            "steps": [{ "acquire": {} }, { "work": "100ms" }, { "write": "a" }],
            "pauses": [{ "at": "200ms", "for": "5s", "cause": "cpu-throttle" }],
        }],
        "expect": { "writes": [{ "at": "1210ms" }] },
    }));
}

#[test]
fn overlapping_throttles_merge_their_stalls() {
    // Adds a second throttle, and checks when A's write arrives.
    let run = |second: Value, at: &str| {
        let first = json!({ "at": "200ms", "for": "15s", "cause": "cpu-throttle" });
        assert_scenario(json!({
            "clients": [{
                "name": "A",
                "steps": [{ "acquire": {} }, { "work": "2s" }, { "write": "a" }],
                "pauses": [first, second],
            }],
            "expect": { "writes": [{ "at": at }] },
        }));
    };
    let second = |at: &str, scope: &str| {
        json!({
            "at": at,
            "for": "500ms",
            "cause": "cpu-throttle",
            "scope": scope,
        })
    };
    // If both throttles stall at the same times, the second has no effect: 1.5 s of work is done
    // by 15.2 s.
    run(second("1200ms", "process"), "15800ms");
    // A throttle that differs only in its times is a part of the first one.
    run(second("1250ms", "process"), "15800ms");
    // Shifted by 50 ms, another throttle blocks five of the 10 ms slices in which A would run.
    run(second("1250ms", "worker"), "15850ms");
    // Throttling the renewer does not affect the worker.
    run(second("1250ms", "renewer"), "15800ms");
}

#[test]
fn clock_drift_causes_early_expiry_and_late_detection() {
    assert_scenario(json!({
        "service": { "ttl": "10s", "clock": { "rate_ppm": 100_000 } },
        "clients": [{
            "name": "A",
            "clock": { "rate_ppm": -100_000 },
            "lease": { "loss_detection": "deadline" },
            "steps": [{ "acquire": {} }],
        }],
        // The lease expires at 0.1 + 10/1.1 s. The client stops at 0.2 + 10/0.9 s.
        "expect": {
            "holder_at": { "9180ms": "A", "9200ms": null },
            "believed_after_expiry": "2120ms202us",
        },
    }));
}
