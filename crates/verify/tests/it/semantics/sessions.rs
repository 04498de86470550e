//! Session-based lock services: expiry, queueing and tokens.
//!
//! Unless a test says otherwise, a message takes 100 ms, the TTL is 10 s, and the run lasts 40 s.

use leaseline_engine::Report;
use leaseline_engine::scenario::Document;
use leaseline_engine::sim::id::ProcessId;
use leaseline_engine::sim::time::{Duration, Instant};
use leaseline_engine::trace::history::SessionState;
use serde_json::{Value, json};

use super::assert_scenario;

fn at(millis: u64) -> Instant {
    Instant::ZERO + Duration::from_millis(millis)
}

/// Runs a scenario in which A crashes while B waits for the lock. `faults` are added to the crash.
fn crash_holder(service: Value, faults: &[Value], expect: Value) -> Report {
    // A crashes before its first renewal.
    let crash = json!({ "crash": { "process": "A" }, "at": "1500ms" });
    let faults: Vec<&Value> = [&crash].into_iter().chain(faults).collect();
    assert_scenario(json!({
        "service": service,
        "until": "60s",
        "clients": [
            { "name": "A", "steps": [{ "acquire": {} }, { "work": "50s" }] },
            { "name": "B", "starts": "1s", "steps": [{ "acquire": {} }] },
        ],
        "faults": faults,
        "expect": expect,
    }))
}

/// Returns an `expect` block in which A gets the lock at the start, and B at the given time.
fn next_grant_at(at: &str) -> Value {
    json!({ "grants": [{ "client": "A", "at": "100ms" }, { "client": "B", "at": at }] })
}

/// The tokens of two consecutive grants. A repeated token must be reported as defective.
#[derive(Clone, Copy)]
enum Tokens {
    Increasing { first: u64, second: u64 },
    Repeated(u64),
}

/// Asserts the tokens that A gets when it acquires, releases, and reacquires after `wait`.
fn assert_tokens(service: Value, wait: &str, faults: Value, tokens: Tokens) {
    let expect = match tokens {
        Tokens::Increasing { first, second } => {
            json!({
                "grants": [{ "token": first }, { "token": second }],
                "findings": { "lacks": ["defective-token"] },
            })
        }
        Tokens::Repeated(token) => {
            json!({
                "grants": [{ "token": token }, { "token": token }],
                "findings": { "has": ["defective-token"] },
            })
        }
    };
    assert_scenario(json!({
        "service": service,
        "until": "100s",
        "faults": faults,
        "clients": [{
            "name": "A",
            "steps": [{ "acquire": {} }, { "release": {} }, { "wait": wait }, { "acquire": {} }],
        }],
        "expect": expect,
    }));
}

#[test]
fn etcd_checks_for_expired_leases_twice_a_second() {
    let etcd = json!({ "system": "etcd", "ttl": "10s" });
    crash_holder(etcd.clone(), &[], next_grant_at("10.5s"));
    // A new leader restarts the TTL and adds one second.
    let restart = json!({ "service": "restart", "at": "8s", "for": "1s" });
    crash_holder(etcd.clone(), &[restart], next_grant_at("20.5s"));
    let change = json!({ "service": "leader-change", "at": "8.3s" });
    crash_holder(etcd, &[change], next_grant_at("19.5s"));
}

#[test]
fn etcd_has_a_min_ttl_of_two_seconds() {
    let clients = json!([
        { "name": "A", "steps": [{ "acquire": {} }, { "work": "9s" }] },
        { "name": "B", "starts": "200ms", "steps": [{ "acquire": {} }] },
    ]);
    assert_scenario(json!({
        "service": { "system": "etcd", "ttl": "1s" },
        "clients": clients,
        "faults": [{ "crash": { "process": "A" }, "at": "300ms" }],
        "expect": next_grant_at("2.5s"),
    }));
}

#[test]
fn etcd_tokens_have_gaps_and_never_reset() {
    // A token is a revision of the store, and the release in between uses up a revision too.
    assert_tokens(
        json!({ "system": "etcd" }),
        "1s",
        json!([]),
        Tokens::Increasing { first: 2, second: 4 },
    );
    assert_tokens(
        json!({ "system": "etcd" }),
        "70s",
        json!([]),
        Tokens::Increasing { first: 2, second: 4 },
    );
}

#[test]
fn a_paused_waiter_loses_its_queue_position() {
    assert_scenario(json!({
        "service": { "system": "etcd", "ttl": "10s" },
        "until": "60s",
        "clients": [
            { "name": "A", "steps": [{ "acquire": {} }, { "work": "30s" }, { "release": {} }] },
            {
                "name": "B",
                "starts": "1s",
                "steps": [{ "acquire": {} }],
                "pauses": [{ "at": "2s", "for": "20s" }],
            },
            { "name": "C", "starts": "3s", "steps": [{ "acquire": {} }, { "release": {} }] },
        ],
        "expect": {
            "grants": [{ "client": "A" }, { "client": "C", "at": "30.3s" }, { "client": "B" }],
        },
    }));
}

#[test]
fn a_waiter_that_gives_up_leaves_the_queue() {
    assert_scenario(json!({
        "service": { "system": "etcd" },
        "clients": [
            { "name": "A", "steps": [{ "acquire": {} }, { "work": "9s" }, { "release": {} }] },
            { "name": "B", "starts": "1s", "steps": [{ "acquire": { "give_up_after": "3s" } }] },
            { "name": "C", "starts": "2s", "steps": [{ "acquire": {} }] },
        ],
        "expect": { "grants": [{ "client": "A" }, { "client": "C", "at": "9.3s" }] },
    }));
}

#[test]
fn a_restarted_client_waits_for_its_own_old_session() {
    assert_scenario(json!({
        "service": { "system": "etcd", "ttl": "10s" },
        "clients": [{ "name": "A", "steps": [{ "acquire": {} }, { "work": "3s" }] }],
        "faults": [{ "crash": { "process": "A", "restart_after": "1s" }, "at": "2s" }],
        "expect": { "grants": [{ "token": 2 }, { "token": 3, "at": "10.5s" }] },
    }));
}

#[test]
fn processes_that_share_a_session_share_the_lock() {
    // A's release frees the lock for C while B still believes that it is the holder.
    let report = assert_scenario(json!({
        "service": { "system": "etcd" },
        "clients": [
            {
                "name": "A",
                "identity": "job",
                "steps": [{ "acquire": {} }, { "work": "3s" }, { "release": {} }],
            },
            {
                "name": "B",
                "identity": "job",
                "starts": "1s",
                "steps": [{ "acquire": {} }, { "work": "9s" }],
            },
            { "name": "C", "starts": "2s", "steps": [{ "acquire": {} }] },
        ],
        "expect": {
            "grants": [{ "client": "A" }, { "client": "C", "at": "3.3s" }],
            "findings": { "has": ["overlap"] },
        },
    }));
    assert!(report.metrics.believed_after_expiry > Duration::ZERO);
}

#[test]
fn a_lock_key_check_passes_until_the_key_is_deleted() {
    let run = |pause: &str, outcome: &str| {
        assert_scenario(json!({
            "service": { "system": "etcd", "ttl": "10s" },
            "resources": [{ "name": "storage", "check": "lock-key" }],
            "clients": [{
                "name": "A",
                "steps": [{ "acquire": {} }, { "write": "a" }],
                "pauses": [{ "after": "acquire", "for": pause }],
            }],
            "expect": { "writes": [{ "outcome": outcome }] },
        }));
    };
    // The lease expires at 10.1 s, and the key is deleted at 10.5 s.
    run("10s", "accepted");
    run("10.3s", "rejected");
}

#[test]
fn zookeeper_expires_sessions_on_tick_boundaries() {
    let zookeeper = json!({ "system": "zookeeper", "ttl": "5s", "tick": "2s" });
    crash_holder(zookeeper.clone(), &[], next_grant_at("6s"));
    let change = json!({ "service": "leader-change", "at": "4s" });
    crash_holder(zookeeper, &[change], next_grant_at("10s"));
    // The timeout is clamped to between 2 and 20 ticks.
    crash_holder(
        json!({ "system": "zookeeper", "ttl": "1s", "tick": "2s" }),
        &[],
        next_grant_at("6s"),
    );
    crash_holder(
        json!({ "system": "zookeeper", "ttl": "1h", "tick": "1s" }),
        &[],
        next_grant_at("21s"),
    );
}

#[test]
fn zookeeper_tokens_depend_on_their_source() {
    let zookeeper = |token: &str| json!({ "system": "zookeeper", "token_from": token });

    // A czxid is the ID of the transaction that created the lock node. Other transactions, such as
    // creating its parents or deleting the node, use up IDs too.
    assert_tokens(zookeeper("czxid"), "1s", json!([]), Tokens::Increasing { first: 6, second: 9 });

    // The upper 32 bits of a zxid are the leader's epoch.
    let change = json!([{ "service": "leader-change", "at": "600ms" }]);
    assert_tokens(
        zookeeper("czxid"),
        "1s",
        change,
        Tokens::Increasing { first: 6, second: (1 << 32) + 1 },
    );

    // The sequence starts over once the empty parent node has been deleted, which the server
    // does once a minute.
    assert_tokens(
        zookeeper("sequence"),
        "10s",
        json!([]),
        Tokens::Increasing { first: 0, second: 1 },
    );
    assert_tokens(zookeeper("sequence"), "70s", json!([]), Tokens::Repeated(0));

    // The version of a new node is always 0.
    assert_tokens(zookeeper("version"), "1s", json!([]), Tokens::Repeated(0));
}

#[test]
fn a_partitioned_session_is_suspended_and_then_lost() {
    let run = |lease: Value, believed_after_expiry: &str| {
        assert_scenario(json!({
            "service": { "system": "zookeeper" },
            "until": "120s",
            "clients": [
                { "name": "A", "lease": lease, "steps": [{ "acquire": {} }, { "work": "115s" }] },
            ],
            "faults": [{ "partition": { "between": ["A", "service"] }, "at": "1s" }],
            "expect": {
                "holder_at": { "62.9s": "A", "63s": null },
                "believed_after_expiry": believed_after_expiry,
            },
        }))
    };
    // By default, A steps down when its session is in doubt, which is before the session expires.
    // If A ignores the doubt, it believes in its lease until it takes the session for lost.
    run(json!({ "in_flight": "cancel" }), "0s");
    let report = run(json!({ "in_flight": "cancel", "on_doubt": "ignore" }), "37.4s");
    let state_at = |millis| report.history.session_at(ProcessId(0), at(millis));
    assert_eq!(state_at(100), None);
    assert_eq!(state_at(40_100), Some(SessionState::Connected));
    assert_eq!(state_at(40_300), Some(SessionState::InDoubt));
    assert_eq!(state_at(100_300), Some(SessionState::Lost));
}

#[test]
fn consul_frees_a_lock_long_after_the_ttl() {
    let consul = json!({ "system": "consul", "ttl": "10s" });
    // The lock is free after twice the TTL, plus 5 ms to commit the expiry, plus a 15 s lock delay.
    // B retries every 5 s.
    let mut expect = next_grant_at("35.305s");
    expect["findings"] = json!({ "has": ["expired-late", "lock-delay"] });
    let report = crash_holder(consul.clone(), &[], expect);

    // B's request arrives at 1.1 s. It stops being a waiter soon after A's session has expired.
    let waiter_count = |millis| report.history.waiters_at(at(millis)).count();
    assert_eq!([1000, 1100, 20_200, 20_400].map(waiter_count), [0, 1, 1, 0]);

    // Consul's log does not record when the lock delay began, so a restart starts the delay over.
    let restart = json!({ "service": "restart", "at": "34s" });
    crash_holder(consul, &[restart], next_grant_at("50.305s"));
}

#[test]
fn consul_skips_the_lock_delay_after_a_release() {
    assert_scenario(json!({
        "service": { "system": "consul" },
        "clients": [
            { "name": "A", "steps": [{ "acquire": {} }, { "work": "2s" }, { "release": {} }] },
            { "name": "B", "starts": "1s", "steps": [{ "acquire": {} }] },
            { "name": "C", "starts": "1s", "steps": [{ "acquire": {} }] },
            { "name": "D", "starts": "1s", "steps": [{ "acquire": {} }] },
        ],
        "expect": {
            "grants": [{ "client": "A", "token": 1 }, { "client": "B", "token": 2, "at": "2.5s" }],
            "findings": { "has": ["thundering-herd"], "lacks": ["lock-delay", "expired-late"] },
        },
    }));
}

#[test]
fn consul_rejects_a_ttl_below_ten_seconds() {
    let scenario = json!({
        "leaseline": 1,
        "clients": [{ "name": "A" }],
        "service": { "system": "consul", "ttl": "9s" },
    });
    let errors = Document::parse(&scenario.to_string()).expect_err("the TTL is too short");
    let message = "Invalid Session TTL, must be between [10s=24h0m0s] (found \"9s\")";
    assert_eq!(errors.to_string(), format!("service.ttl: {message}"));
}

#[test]
fn consul_resets_the_lock_index_for_a_new_key() {
    // Checks the token that B gets after A's session has expired.
    let run = |settings: Value, token: u64| {
        let mut consul = json!({ "system": "consul", "ttl": "10s", "lock_delay": "0s" });
        for (key, value) in settings.as_object().expect("an object") {
            consul[key] = value.clone();
        }
        let grants = json!([{ "token": 1 }, { "token": token, "at": "20.305s" }]);
        crash_holder(consul, &[], json!({ "grants": grants }));
    };
    run(json!({}), 2);
    run(json!({ "behavior": "delete" }), 1);
    run(json!({ "behavior": "delete", "index": "modify" }), 3);
}

#[test]
fn late_renewals_do_not_save_a_consul_session() {
    assert_scenario(json!({
        "service": { "system": "consul", "ttl": "10s" },
        "until": "50s",
        "clients": [{ "name": "A", "steps": [{ "acquire": {} }, { "work": "45s" }] }],
        "faults": [{ "service": "stall", "at": "1s", "for": "30s" }],
        "expect": { "holder_at": { "30.9s": "A", "31.1s": null } },
    }));
}

/// B's session is already in the queue when its `try_acquire` arrives. B once stayed queued after
/// the grant, and requested the lock again after its last step.
#[test]
fn a_try_acquire_that_was_queued_leaves_the_queue_when_it_is_granted() {
    let round = json!([{ "try_acquire": {} }, { "read": {} }, { "read": {} }, { "work": "21s" }]);
    assert_scenario(json!({
        "until": "8m",
        "service": { "system": "zookeeper" },
        "network": { "one_way": "600ms" },
        "clients": [
            {
                "name": "B",
                "starts": "1m56s321ms2us",
                "clock": { "rate_ppm": -370_586 },
                "lease": { "on_loss": "restart" },
                "steps": [{ "repeat": { "times": 2, "steps": round } }],
                "pauses": [{ "after": "read#1", "for": "1m34s878ms999us" }],
            },
            {
                "name": "C",
                "starts": "2m46s28ms97us",
                "steps": [
                    { "acquire": {} },
                    { "read": {} },
                    { "read": {} },
                    { "work": "3s" },
                    { "write": "x" },
                    { "write": "y" },
                    { "release": {} },
                ],
                "pauses": [{ "after": "work#1", "for": "3.000001s" }],
            },
        ],
        "faults": [{ "at": "2m3s389ms622us", "for": "21.731381s", "service": "restart" }],
        "expect": { "data": { "storage": ["x", "y"] } },
    }));
}
