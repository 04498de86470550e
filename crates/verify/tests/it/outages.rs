//! Tests the findings and remedies for needless step-downs and stuck locks.
//!
//! A holder *steps down* when it gives up its lease. A *remedy* is a design change that the report
//! proposes.

use leaseline_design::assessment::Fix;
use leaseline_design::availability::{AvailabilityMetric, Design};
use leaseline_engine::Rating;
use leaseline_engine::report::Report;
use leaseline_engine::scenario::{Document, Scenario};
use leaseline_engine::verdict::FindingId;
use leaseline_verify::advice::{NO_SEARCH, changes};
use leaseline_verify::files;
use leaseline_verify::fixtures::{has_finding, parse};
use serde_json::{Value, json};

fn report(scenario: &Scenario) -> Report {
    scenario.run().expect("the scenario is valid").report
}

fn has(file: &Value, id: FindingId) -> bool {
    has_finding(&report(&parse(file)), id)
}

fn remedies(scenario: &Scenario) -> Vec<Fix> {
    changes(scenario, NO_SEARCH)
}

/// Builds a scenario in which one leader works for a minute under a 15 s lease.
fn leader(system: &str, lease: &Value, faults: &Value) -> Value {
    json!({
        "leaseline": 1,
        "service": { "system": system, "ttl": "15s" },
        "faults": faults,
        "resources": [{ "name": "storage" }],
        "clients": [
            { "name": "A", "lease": lease, "steps": [{ "acquire": {} }, { "work": "1m" }] },
        ],
    })
}

/// Builds a scenario in which A tries the lock at the start, and B tries it 9 s later.
fn two_jobs(service: &Value, lease: &Value, faults: &Value) -> Value {
    let steps = |name| json!([{ "try_acquire": {} }, { "write": name }, { "release": {} }]);
    json!({
        "leaseline": 1,
        "service": service,
        "faults": faults,
        "resources": [{ "name": "storage" }],
        "clients": [
            { "name": "A", "lease": lease, "steps": steps("A") },
            { "name": "B", "starts": "9s", "steps": steps("B") },
        ],
    })
}

#[test]
fn reported_outages_are_flagged_and_their_real_fixes_are_among_the_first_remedies() {
    for (path, fix) in [
        ("crates/verify/tests/it/outages/hung-renewal", "shorter-timeout"),
        ("crates/verify/tests/it/outages/hung-renewal-without-a-rival", "shorter-timeout"),
        ("crates/verify/tests/it/outages/renewal-at-expiry", "longer-ttl"),
        ("crates/verify/tests/it/outages/retry-denied-by-own-lock", "adopt-unknown"),
        ("crates/verify/tests/it/outages/unanswered-acquire", "release-unknown"),
        ("scenarios/cases/greptimedb-7670-timeout-leaks-lock", "release-unknown"),
        ("scenarios/cases/noderedlock-296-expired-when-granted", "count-from-request"),
    ] {
        let file: Value = files::read(&format!("{path}.json")).parse().unwrap();
        let document = Document::from_value(file.clone()).unwrap();
        assert!(report(&document.scenario).is_held_up(), "{path}");
        if file["variants"]["fixed"].is_object() {
            let fixed = report(&document.variant("fixed").unwrap().scenario);
            assert!(fixed.is_clean(), "{path}");
            assert!(!fixed.history.writes.is_empty(), "{path}");
        }

        // The real fix must be one of the two that the list shows.
        let remedies = remedies(&document.scenario);
        let helps = remedies.iter().filter(|remedy| !remedy.adds_protection);
        let remedy = helps.take(2).find(|remedy| remedy.id == fix).expect(path);
        assert!(report(&remedy.scenario).is_clean(), "{path}");
    }
}

#[test]
fn a_step_down_is_needless_only_if_the_outage_ends_before_the_lease() {
    for (length, is_needless) in [("13s", true), ("15s", false)] {
        for fault in [
            json!({ "at": "1s", "for": length, "partition": "A" }),
            json!({ "at": "1s", "crash": { "process": "service", "restart_after": length } }),
        ] {
            let file = leader("kubernetes", &json!({}), &json!([fault]));
            assert_eq!(has(&file, FindingId::NeedlessStepDown), is_needless, "{fault}");
        }
    }
}

#[test]
fn a_holder_that_was_paused_revoked_or_not_renewing_has_to_step_down() {
    let lease = json!({ "renew_every": "5s", "loss_detection": "deadline" });
    let mut paused = leader("generic", &lease, &json!([]));
    paused["clients"][0]["pauses"] = json!([{ "at": "1s", "for": "20s" }]);
    let revoked = leader("generic", &lease, &json!([{ "at": "1s", "service": "admin-release" }]));
    let not_renewing = leader("generic", &json!({ "safety_margin": "3s" }), &json!([]));
    for file in [paused, revoked, not_renewing] {
        assert!(!has(&file, FindingId::NeedlessStepDown), "{file}");
    }
}

#[test]
fn a_design_without_writes_gets_remedies_for_its_outage() {
    let partition = json!([{ "at": "4s", "for": "5s", "partition": "A" }]);
    let best = remedies(&parse(&leader("zookeeper", &json!({}), &partition))).remove(0);
    assert_eq!((best.id.as_str(), best.rating), ("tolerate-suspension", Rating::NoData));
}

#[test]
fn an_unanswered_acquire_can_be_released_or_adopted() {
    // Each system, and the response that tells A of its grant.
    for (system, response) in [
        ("redis", "A.acquire#1.reply"),
        ("redisson", "A.acquire#1.reply"),
        ("zookeeper", "A.acquire#1.reply"),
        ("dynamodb", "A.acquire#1.try2.reply"),
    ] {
        // A lock that A ignores also stops B. A release lets B write, and adoption lets both write.
        for (mode, write_count) in [("ignore", 0), ("release", 1), ("adopt", 2)] {
            let lease = json!({ "unknown_acquire": mode, "request_timeout": "1s", "retries": 0 });
            let faults = json!([{ "drop": { "message": response } }]);
            let file = two_jobs(&json!({ "system": system }), &lease, &faults);
            assert_eq!(report(&parse(&file)).history.writes.len(), write_count, "{system} {mode}");
        }
    }
}

#[test]
fn releasing_or_adopting_leaves_another_clients_lock_alone() {
    for mode in ["release", "adopt"] {
        let lease = json!({ "unknown_acquire": mode, "request_timeout": "10s" });
        let faults = json!([{ "drop": { "message": "A.acquire#1" } }]);
        let mut file = two_jobs(&json!({ "system": "redis", "ttl": "never" }), &lease, &faults);
        file["clients"][1]["steps"] = json!([{ "acquire": {} }, { "work": "20s" }]);
        let grants = report(&parse(&file)).history.grants;
        // B's grant is the only one, and it lasts.
        assert_eq!(grants.len(), 1, "{mode}");
        assert_eq!(grants[0].ended, None, "{mode}");
    }
}

#[test]
fn a_denied_try_acquire_counts_as_waiting_only_if_the_lock_is_unused() {
    let mut file = two_jobs(&json!({ "ttl": "never" }), &json!({}), &json!([]));
    file["clients"][0]["steps"] = json!([{ "acquire": {} }, { "work": "1m" }, { "release": {} }]);
    assert!(report(&parse(&file)).is_clean());

    file["clients"][0]["steps"] = json!([{ "acquire": {} }, { "work": "1s" }]);
    assert!(has(&file, FindingId::OrphanedLock));

    file["faults"] = json!([{ "at": "1m", "service": "admin-release" }]);
    assert!(has(&file, FindingId::OrphanedLock), "a long wait counts even if it ends");
}

#[test]
fn a_retry_that_reenters_the_lock_leaves_it_stuck() {
    let faults = json!([{ "drop": { "message": "A.acquire#1.reply" } }]);
    let mut file = two_jobs(&json!({ "system": "redisson" }), &json!({ "retries": 1 }), &faults);
    assert!(has(&file, FindingId::OrphanedLock));
    file["clients"][0]["lease"]["unknown_acquire"] = json!("adopt");
    assert!(report(&parse(&file)).is_clean());
}

#[test]
fn a_remedy_makes_no_claim_about_data_that_the_scenario_lacks() {
    let file = json!({
        "leaseline": 1, "service": { "preset": "client-go" },
        "clients": [{ "name": "A", "steps": [{ "acquire": {} }] }],
    });
    let design = Design::of(&parse(&file)).unwrap();
    let figure = design.figure(AvailabilityMetric::OutageTolerance);
    let remedies = remedies(&figure.schedule.unwrap());
    assert!(!remedies.is_empty());
    assert!(remedies.iter().all(|remedy| !remedy.explanation().contains("data")), "{remedies:?}");
}

/// Returns each way to cut A off from the lock service at 5 s: for 35 s, for 2 min, and forever.
fn outages() -> Vec<Value> {
    let one_way = json!({ "from": "service", "to": "A" });
    let mut outages = vec![
        json!({ "at": "5s", "service": "stall" }),
        json!({ "at": "5s", "crash": { "process": "service" } }),
        json!({ "at": "5s", "partition": "A" }),
        json!({ "at": "5s", "partition": one_way }),
    ];
    for duration in ["35s", "2m"] {
        outages.extend([
            json!({ "at": "5s", "for": duration, "service": "stall" }),
            json!({ "at": "5s", "for": duration, "service": "restart" }),
            json!({ "at": "5s", "for": duration, "partition": "A" }),
            json!({ "at": "5s", "for": duration, "partition": one_way }),
        ]);
    }
    outages
}

#[test]
fn an_outage_that_ends_the_only_holder_is_degraded_however_long_it_lasts() {
    let lease = json!({
        "renew_every": "3s",
        "renew_deadline": "10s",
        "loss_detection": "deadline",
        "on_loss": "stop",
    });
    for system in ["generic", "etcd", "zookeeper", "consul", "redis", "kubernetes", "dynamodb"] {
        for fault in outages() {
            let file = leader(system, &lease, &json!([fault]));
            assert!(has(&file, FindingId::WorkStopped), "{file}");
        }
    }
}

#[test]
fn work_has_not_stopped_if_a_successor_takes_over_or_no_fault_is_to_blame() {
    let lease = json!({ "renew_every": "3s", "loss_detection": "deadline", "on_loss": "stop" });
    let partition = json!([{ "at": "5s", "partition": "A" }]);
    let with_successor = |starts: &str| {
        let mut file = leader("generic", &lease, &partition);
        let successor = json!({ "name": "B", "starts": starts, "steps": [{ "acquire": {} }] });
        file["clients"].as_array_mut().expect("a list").push(successor);
        file
    };
    assert!(!has(&with_successor("1s"), FindingId::WorkStopped));
    assert!(has(&with_successor("50s"), FindingId::WorkStopped));

    // After a pause, any takeover is in time.
    let mut paused = with_successor("50s");
    paused["faults"] = json!([]);
    paused["clients"][0]["pauses"] = json!([{ "at": "5s", "for": "20s" }]);
    assert!(!has(&paused, FindingId::WorkStopped));
    paused["clients"].as_array_mut().expect("a list").pop();
    assert!(has(&paused, FindingId::WorkStopped));

    let never_renews = json!({ "loss_detection": "deadline", "on_loss": "stop" });
    assert!(!has(&leader("generic", &never_renews, &partition), FindingId::WorkStopped));
}
