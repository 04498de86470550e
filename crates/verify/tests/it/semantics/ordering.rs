//! The order of simultaneous events, and of overdue events after a pause.
//!
//! Unless a test says otherwise, a message takes 100 ms, the TTL is 10 s, and the run lasts 40 s.

use serde_json::json;

use super::assert_scenario;

#[test]
fn a_response_that_arrives_as_a_pause_starts_is_still_handled() {
    assert_scenario(json!({
        "clients": [{
            "name": "A",
            "steps": [{ "acquire": {} }, { "write": "a" }],
            "pauses": [{ "at": "200ms", "for": "5s" }],
        }],
        "expect": { "writes": [{ "client": "A", "at": "300ms" }] },
    }));
}

#[test]
fn a_pause_pinned_after_a_step_starts_before_the_next_step() {
    assert_scenario(json!({
        "clients": [{
            "name": "A",
            "steps": [{ "acquire": {} }, { "write": "a" }],
            "pauses": [{ "after": "acquire", "for": "5s" }],
        }],
        "expect": { "writes": [{ "client": "A", "at": "5300ms" }] },
    }));
}

#[test]
fn a_pause_pinned_after_the_last_step_still_starts() {
    // The renewer is paused too, so the lease expires at 10.1 s and B gets the lock.
    assert_scenario(json!({
        "clients": [
            {
                "name": "A",
                "lease": { "renew_every": "3s" },
                "steps": [{ "acquire": {} }],
                "pauses": [{ "after": "acquire", "for": "30s" }],
            },
            {
                "name": "B",
                "starts": "1s",
                "lease": { "retry_every": "1s" },
                "steps": [{ "acquire": {} }],
            },
        ],
        "expect": {
            "grants": [{ "client": "A", "at": "100ms" }, { "client": "B", "at": "10100ms" }],
        },
    }));
}

#[test]
fn a_write_after_a_pinned_pause_is_sent_before_the_deadline_fires() {
    assert_scenario(json!({
        "service": { "ttl": "3s" },
        "clients": [{
            "name": "A",
            "lease": { "loss_detection": "deadline" },
            "steps": [{ "acquire": {} }, { "check": "local" }, { "write": "a" }],
            "pauses": [{ "after": "check", "for": "5s" }],
        }],
        "expect": {
            "writes": [{ "outcome": "accepted", "at": "5300ms" }],
            "late_writes_accepted": 1,
        },
    }));
}

#[test]
fn a_wait_due_before_the_deadline_is_handled_first_on_waking() {
    // The wait is due at 2.2 s and the deadline at 3.2 s. The process resumes at 6 s.
    assert_scenario(json!({
        "service": { "ttl": "3s" },
        "clients": [{
            "name": "A",
            "lease": { "loss_detection": "deadline" },
            "steps": [{ "acquire": {} }, { "wait": "2s" }, { "write": "a" }],
            "pauses": [{ "at": "1s", "for": "5s" }],
        }],
        "expect": { "writes": [{ "at": "6100ms" }] },
    }));
}

#[test]
fn a_deadline_due_before_the_wait_is_handled_first_on_waking() {
    assert_scenario(json!({
        "service": { "ttl": "3s" },
        "clients": [{
            "name": "A",
            "lease": { "loss_detection": "deadline" },
            "steps": [{ "acquire": {} }, { "wait": "4s" }, { "write": "a" }],
            "pauses": [{ "at": "1s", "for": "5s" }],
        }],
        "expect": { "writes": [], "believed_after_expiry": "2900ms" },
    }));
}

#[test]
fn a_deadline_comes_before_a_step_due_at_the_same_instant() {
    // Both are due at 10.2 s, and timers fire before steps.
    assert_scenario(json!({
        "clients": [{
            "name": "A",
            "lease": { "loss_detection": "deadline" },
            "steps": [{ "acquire": {} }, { "wait": "10s" }, { "write": "a" }],
        }],
        "expect": { "writes": [] },
    }));
}

#[test]
fn simultaneous_timers_fire_in_creation_order_after_a_suspend() {
    // A's give-up and retry timers are both due at 3 s on its clock, which stopped for 300 ms. The
    // give-up timer was set first, so A never sends the retry that would succeed at 3.3 s.
    assert_scenario(json!({
        "clients": [
            { "name": "B", "steps": [{ "acquire": {} }, { "work": "3s" }, { "release": {} }] },
            {
                "name": "A",
                "starts": "1s",
                "steps": [{ "acquire": { "retry_every": "500ms", "give_up_after": "2s" } }],
                "pauses": [{ "at": "1600ms", "for": "300ms", "cause": "suspend" }],
            },
        ],
        "expect": { "grants": [{ "client": "B", "at": "100ms" }] },
    }));
}

#[test]
fn a_clock_step_does_not_reorder_overdue_timers() {
    // The deadline (3.2 s) and the wait (4.2 s) fall due while A is paused. The clock step at 5 s
    // moves neither, so the deadline fires first when A resumes and ends the program.
    assert_scenario(json!({
        "service": { "ttl": "3s" },
        "clients": [{
            "name": "A",
            "clock": { "steps": [{ "at": "5s", "by": "1s" }] },
            "lease": { "loss_detection": "deadline", "deadline_clock": "wall" },
            "steps": [{ "acquire": {} }, { "wait": "4s" }, { "write": "a" }],
            "pauses": [{ "at": "1s", "for": "8s" }],
        }],
        "expect": { "writes": [] },
    }));
}

#[test]
fn an_acquire_that_arrives_exactly_at_the_expiry_is_granted() {
    let with_start = |starts: &str| {
        json!([
            { "name": "A", "steps": [{ "acquire": {} }] },
            { "name": "B", "starts": starts, "steps": [{ "try_acquire": {} }] },
        ])
    };
    assert_scenario(json!({
        "clients": with_start("10s"),
        "expect": { "grants": [{ "client": "A" }, { "client": "B", "at": "10100ms" }] },
    }));
    assert_scenario(json!({
        "clients": with_start("9s999ms999us"),
        "expect": { "grants": [{ "client": "A" }] },
    }));
}

#[test]
fn overlapping_pauses_merge() {
    assert_scenario(json!({
        "clients": [{
            "name": "A",
            "steps": [{ "acquire": {} }, { "work": "2s" }, { "write": "a" }],
            "pauses": [
                { "at": "1s", "for": "4s" },
                { "at": "3s", "for": "1s" },
                { "at": "4s", "for": "3s" },
            ],
        }],
        // Together, the pauses last from 1 s to 7 s.
        "expect": { "writes": [{ "at": "8300ms" }] },
    }));
}

#[test]
fn messages_can_arrive_out_of_order() {
    assert_scenario(json!({
        "clients": [{
            "name": "A",
            "lease": { "request_timeout": "1s" },
            "steps": [{ "acquire": {} }, { "write": "first" }, { "write": "second" }],
        }],
        "faults": [{ "delay": { "message": "A.write#1", "by": "5s" } }],
        "expect": { "data": { "storage": ["second", "first"] } },
    }));
}
