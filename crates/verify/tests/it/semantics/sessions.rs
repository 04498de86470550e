//! Lock services whose lock belongs to a session: when it ends, who is next, and with which token.

use leaseline::id::ProcessId;
use leaseline::scenario::Document;
use leaseline::time::{Duration, Instant};
use leaseline::trace::history::{NotFree, SessionState};
use serde_json::{Value, json};

use super::holds;

fn at(millis: u64) -> Instant {
    Instant::ZERO + Duration::from_millis(millis)
}

/// A crashes with the lock while B waits for it; the service has these faults.
fn crashed(service: Value, faults: &[Value], expect: Value) -> leaseline::property::Report {
    // Before it has renewed for the first time.
    let crash = json!({ "crash": { "process": "A" }, "at": "1500ms" });
    let faults: Vec<&Value> = [&crash].into_iter().chain(faults).collect();
    holds(json!({
        "service": service, "until": "60s",
        "clients": [ { "name": "A", "steps": [ {"acquire": {}}, {"work": "50s"} ] },
            { "name": "B", "starts": "1s", "steps": [ {"acquire": {}} ] } ],
        "faults": faults,
        "expect": expect
    }))
}

fn next_at(at: &str) -> Value {
    json!({ "grants": [ { "client": "A", "at": "100ms" }, { "client": "B", "at": at } ] })
}

/// A takes the lock and releases it, and takes it again after so long.
fn tokens(service: Value, wait: &str, faults: Value, tokens: [u64; 2], found: &str) {
    holds(json!({
        "service": service, "until": "100s", "faults": faults,
        "clients": [ { "name": "A", "steps":
            [ {"acquire": {}}, {"release": {}}, {"wait": wait}, {"acquire": {}} ] } ],
        "expect": { "grants": [ { "token": tokens[0] }, { "token": tokens[1] } ],
            "findings": { found: ["defective-token"] } }
    }));
}

#[test]
fn etcd_looks_twice_a_second_for_leases_that_are_over() {
    let etcd = json!({ "system": "etcd", "ttl": "10s" });
    crashed(etcd.clone(), &[], next_at("10.5s"));
    // Anew from the leader's first moment, with a second more.
    let down = json!({ "service": "restart", "at": "8s", "for": "1s" });
    crashed(etcd.clone(), &[down], next_at("20.5s"));
    let change = json!({ "service": "leader-change", "at": "8.3s" });
    crashed(etcd, &[change], next_at("19.5s"));
}

#[test]
fn etcd_gives_no_ttl_below_two_seconds() {
    let clients = json!([
        { "name": "A", "steps": [ {"acquire": {}}, {"work": "9s"} ] },
        { "name": "B", "starts": "200ms", "steps": [ {"acquire": {}} ] } ]);
    holds(json!({
        "service": { "system": "etcd", "ttl": "1s" }, "clients": clients,
        "faults": [ { "crash": { "process": "A" }, "at": "300ms" } ],
        "expect": next_at("2.5s")
    }));
}

#[test]
fn etcds_tokens_have_gaps_and_never_begin_again() {
    tokens(json!({ "system": "etcd" }), "1s", json!([]), [2, 4], "lacks");
    tokens(json!({ "system": "etcd" }), "70s", json!([]), [2, 4], "lacks");
}

#[test]
fn who_sleeps_in_the_queue_loses_its_place() {
    holds(json!({
        "service": { "system": "etcd", "ttl": "10s" }, "until": "60s",
        "clients": [
            { "name": "A", "steps": [ {"acquire": {}}, {"work": "30s"}, {"release": {}} ] },
            { "name": "B", "starts": "1s", "steps": [ {"acquire": {}} ],
                "pauses": [ { "at": "2s", "for": "20s" } ] },
            { "name": "C", "starts": "3s", "steps": [ {"acquire": {}}, {"release": {}} ] } ],
        "expect": { "grants": [ { "client": "A" }, { "client": "C", "at": "30.3s" }, { "client": "B" } ] }
    }));
}

#[test]
fn who_gives_up_leaves_the_queue() {
    holds(json!({
        "service": { "system": "etcd" },
        "clients": [
            { "name": "A", "steps": [ {"acquire": {}}, {"work": "9s"}, {"release": {}} ] },
            { "name": "B", "starts": "1s", "steps": [ {"acquire": { "give_up_after": "3s" }} ] },
            { "name": "C", "starts": "2s", "steps": [ {"acquire": {}} ] } ],
        "expect": { "grants": [ { "client": "A" }, { "client": "C", "at": "9.3s" } ] }
    }));
}

#[test]
fn a_restarted_client_waits_for_its_own_old_session() {
    holds(json!({
        "service": { "system": "etcd", "ttl": "10s" },
        "clients": [ { "name": "A", "steps": [ {"acquire": {}}, {"work": "3s"} ] } ],
        "faults": [ { "crash": { "process": "A", "restart_after": "1s" }, "at": "2s" } ],
        "expect": { "grants": [ { "token": 2 }, { "token": 3, "at": "10.5s" } ] }
    }));
}

#[test]
fn processes_that_share_a_session_share_the_lock() {
    // A's release frees the lock for C, while B still believes.
    let report = holds(json!({
        "service": { "system": "etcd" },
        "clients": [
            { "name": "A", "identity": "job", "steps": [ {"acquire": {}}, {"work": "3s"}, {"release": {}} ] },
            { "name": "B", "identity": "job", "starts": "1s", "steps": [ {"acquire": {}}, {"work": "9s"} ] },
            { "name": "C", "starts": "2s", "steps": [ {"acquire": {}} ] } ],
        "expect": { "grants": [ { "client": "A" }, { "client": "C", "at": "3.3s" } ],
            "findings": { "has": ["overlap"] } }
    }));
    assert!(report.metrics.believed_after_expiry > Duration::ZERO);
}

#[test]
fn a_guard_in_the_same_store_lasts_as_long_as_the_key() {
    let run = |pause: &str, outcome: &str| {
        holds(json!({
            "service": { "system": "etcd", "ttl": "10s" },
            "resources": [ { "name": "storage", "check": "lock-key" } ],
            "clients": [ { "name": "A", "steps": [ {"acquire": {}}, {"write": "a"} ],
                "pauses": [ { "after": "acquire", "for": pause } ] } ],
            "expect": { "writes": [ { "outcome": outcome } ] }
        }));
    };
    // The TTL ends at 10.1 s, and the key is deleted at 10.5 s.
    run("10s", "accepted");
    run("10.3s", "rejected");
}

#[test]
fn zookeeper_ends_sessions_at_a_tick() {
    let zookeeper = json!({ "system": "zookeeper", "ttl": "5s", "tick": "2s" });
    crashed(zookeeper.clone(), &[], next_at("6s"));
    let change = json!({ "service": "leader-change", "at": "4s" });
    crashed(zookeeper, &[change], next_at("10s"));
    // At least two ticks, and at most twenty.
    crashed(json!({ "system": "zookeeper", "ttl": "1s", "tick": "2s" }), &[], next_at("6s"));
    crashed(json!({ "system": "zookeeper", "ttl": "1h", "tick": "1s" }), &[], next_at("21s"));
}

#[test]
fn zookeepers_tokens_depend_on_what_is_taken_for_one() {
    let of = |token: &str| json!({ "system": "zookeeper", "token_from": token });
    tokens(of("czxid"), "1s", json!([]), [6, 9], "lacks");
    let change = json!([ { "service": "leader-change", "at": "600ms" } ]);
    tokens(of("czxid"), "1s", change, [6, (1 << 32) + 1], "lacks");
    tokens(of("sequence"), "10s", json!([]), [0, 1], "lacks");
    tokens(of("sequence"), "70s", json!([]), [0, 0], "has");
    tokens(of("version"), "1s", json!([]), [0, 0], "has");
}

#[test]
fn a_client_cut_off_is_suspended_first_and_lost_later() {
    let run = |lease: Value, believed_after_expiry: &str| {
        holds(json!({
            "service": { "system": "zookeeper" }, "until": "100s",
            "clients": [ { "name": "A", "lease": lease, "steps": [ {"acquire": {}}, {"work": "95s"} ] } ],
            "faults": [ { "partition": { "between": ["A", "service"] }, "at": "1s" } ],
            "expect": { "holder_at": { "62.9s": "A", "63s": null },
                "believed_after_expiry": believed_after_expiry }
        }))
    };
    run(json!({ "in_flight": "cancel" }), "0s");
    let lost = run(json!({ "in_flight": "cancel", "on_doubt": "ignore" }), "17.2s");
    let state = |millis| lost.history.session_at(ProcessId(0), at(millis));
    let states = [100, 40_100, 40_300, 80_300].map(state);
    let [connected, in_doubt] = [SessionState::Connected, SessionState::InDoubt].map(Some);
    assert_eq!(states, [None, connected, in_doubt, Some(SessionState::Lost)]);
}

#[test]
fn consul_frees_a_lock_long_after_the_ttl() {
    let consul = json!({ "system": "consul", "ttl": "10s" });
    // Twice the TTL, 5 ms to write that the session is over, 15 s of lock-delay, and B asks every 5 s.
    let mut expect = next_at("35.305s");
    expect["findings"] = json!({ "has": ["expired-late", "lock-delay"] });
    let report = crashed(consul.clone(), &[], expect);
    let why = |millis| report.history.not_free_at(at(millis));
    let grant = report.history.grants[0].ordinal;
    assert_eq!(why(5000), Some(NotFree::Held { grant, until: Some(at(10_100)) }));
    let (since, until) = (at(10_100), Some(at(20_105)));
    assert_eq!(why(15_000), Some(NotFree::Overdue { grant, since, until }));
    assert_eq!(why(25_000), Some(NotFree::LockDelay { until: at(35_105) }));
    assert_eq!(why(35_200), None);
    let waits = |millis| report.history.waiters_at(at(millis)).count();
    assert_eq!([1000, 1100, 20_200, 20_400].map(waits), [0, 1, 1, 0]);
    // Its log says that there was a lock-delay, and not when.
    let restart = json!({ "service": "restart", "at": "34s" });
    crashed(consul, &[restart], next_at("50.305s"));
}

#[test]
fn consul_gives_on_at_once_what_was_released() {
    holds(json!({
        "service": { "system": "consul" },
        "clients": [
            { "name": "A", "steps": [ {"acquire": {}}, {"work": "2s"}, {"release": {}} ] },
            { "name": "B", "starts": "1s", "steps": [ {"acquire": {}} ] },
            { "name": "C", "starts": "1s", "steps": [ {"acquire": {}} ] },
            { "name": "D", "starts": "1s", "steps": [ {"acquire": {}} ] } ],
        "expect": { "grants": [ { "client": "A", "token": 1 }, { "client": "B", "token": 2, "at": "2.5s" } ],
            "findings": { "has": ["thundering-herd"], "lacks": ["lock-delay", "expired-late"] } }
    }));
}

#[test]
fn consul_refuses_a_ttl_below_ten_seconds() {
    let scenario = json!({ "leaseline": 1, "clients": [ { "name": "A" } ],
        "service": { "system": "consul", "ttl": "9s" } });
    let errors = Document::parse(&scenario.to_string()).expect_err("the TTL is too short");
    let message = "Invalid Session TTL, must be between [10s=24h0m0s] (found \"9s\")";
    assert_eq!(errors.to_string(), format!("service.ttl: {message}"));
}

#[test]
fn consuls_lock_index_begins_again_with_a_new_key() {
    let run = |settings: Value, token: u64| {
        let mut consul = json!({ "system": "consul", "ttl": "10s", "lock_delay": "0s" });
        for (key, value) in settings.as_object().expect("an object") {
            consul[key] = value.clone();
        }
        let grants = json!([ { "token": 1 }, { "token": token, "at": "20.305s" } ]);
        crashed(consul, &[], json!({ "grants": grants }));
    };
    run(json!({}), 2);
    run(json!({ "behavior": "delete" }), 1);
    run(json!({ "behavior": "delete", "index": "modify" }), 3);
}

#[test]
fn consul_says_yes_to_renewals_that_come_too_late() {
    holds(json!({
        "service": { "system": "consul", "ttl": "10s" }, "until": "50s",
        "clients": [ { "name": "A", "steps": [ {"acquire": {}}, {"work": "45s"} ] } ],
        "faults": [ { "service": "stall", "at": "1s", "for": "30s" } ],
        "expect": { "holder_at": { "30.9s": "A", "31.1s": null } }
    }));
}
