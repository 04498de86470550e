//! Scenarios in which two copies of one rule once disagreed. `laws.rs` generalizes several of them.

use leaseline_analysis::explore::{Conclusion, Options};
use leaseline_analysis::guarantee::assumption_ids;
use leaseline_course::judge::verify_lesson;
use leaseline_design::assessment::Stage;
use leaseline_design::availability::{AvailabilityMetric, Design};
use leaseline_engine::scenario::Keyword as _;
use leaseline_engine::sim::protocol::{GrantEnd, Note};
use leaseline_engine::sim::time::Duration;
use leaseline_engine::trace::RecordKind;
use leaseline_engine::{Rating, Run, Scenario, Verdict};
use leaseline_verify::fixtures::{load, parse, replay, safety_after};
use serde_json::{Value, json};

fn scenario(name: &str) -> Scenario {
    load(&format!("crates/verify/tests/it/rules/{name}.json")).scenario
}

fn run(name: &str) -> Run {
    scenario(name).run().expect("a valid scenario")
}

fn safety(scenario: &Scenario) -> Conclusion {
    safety_after(scenario, Options::default(), Stage::Assumptions)
}

fn assert_has_replayable_harm(safety: &Conclusion) {
    let example = safety.counterexample.as_ref().expect("a counterexample");
    assert_eq!(replay(example).verdict, Verdict::Harmful, "{}", json!(example));
}

#[test]
fn a_partition_that_has_ended_does_not_cost_the_session() {
    assert!(run("ended-partition").report.is_clean());
    let mutex = parse(&job(json!({ "preset": "curator-mutex" }), "none"));
    let outage = Design::of(&mutex).unwrap().figure(AvailabilityMetric::OutageTolerance);
    assert!(outage.value.duration() >= Some(Duration::from_seconds(30)), "{outage:?}");
}

#[test]
fn a_dead_clients_request_opens_no_transaction() {
    assert!(run("dead-client-transaction").report.is_clean());
}

#[test]
fn an_old_connections_disconnect_leaves_the_new_transaction_alone() {
    let run = run("late-disconnect");
    let is_denial = |kind| matches!(kind, RecordKind::Note { note: Note::Denied { .. }, .. });
    assert!(!run.trace.records.iter().any(|record| is_denial(record.kind)));
    assert_eq!(run.report.history.grants.len(), 2);
}

#[test]
fn a_holder_that_missed_a_new_etag_can_neither_renew_nor_release() {
    let run = run("lost-renewal-response");
    let grant = &run.report.history.grants[0];
    assert_eq!(grant.renewals.len(), 1);
    assert_eq!(grant.end_cause(), Some(GrantEnd::Expiry));
}

#[test]
fn a_pause_after_a_step_without_a_name_replays() {
    assert_has_replayable_harm(&safety(&scenario("unnamed-step")));
}

#[test]
fn a_client_that_acquires_twice_uses_its_safety_margin() {
    let warnings = run("acquire-twice").warnings;
    assert!(!warnings.iter().any(|it| it.to_string().contains("safety_margin")), "{warnings:?}");
}

#[test]
fn a_pointer_that_a_task_may_change_must_exist() {
    let problems = verify_lesson(&load("crates/verify/tests/it/rules/change-pointer.json"));
    let problems: Vec<_> = problems.iter().map(ToString::to_string).collect();
    assert!(problems.iter().any(|problem| problem.contains("task.change[0]")), "{problems:?}");
}

#[test]
fn a_hold_that_a_failover_revives_does_not_make_the_clients_next_write_stale() {
    assert_ne!(run("revived-hold").report.verdict, Verdict::Harmful);
}

#[test]
fn every_name_that_why_accepts_is_unique() {
    for id in assumption_ids() {
        assert!(id != "harm" && AvailabilityMetric::from_keyword(id).is_none(), "{id}");
    }
    let assumed = safety(&scenario("why-failover")).assumes;
    assert!(assumed.iter().any(|assumption| assumption.id == "replica-failover"));
}

#[test]
fn harm_after_the_end_of_the_run_still_counts_as_harm_without_a_fault() {
    let safety = safety(&scenario("until-changes-rating"));
    assert_eq!(safety.rating, Rating::Unprotected);
    assert!(safety.needs_no_fault);
    assert_has_replayable_harm(&safety);
}

#[test]
fn a_queue_worker_that_shuts_down_abandons_its_job() {
    let design = Design::of(&scenario("queue-shutdown")).unwrap();
    let after_shutdown = design.figure(AvailabilityMetric::CleanFailover);
    assert_eq!(after_shutdown.value, design.figure(AvailabilityMetric::Failover).value);
}

/// Returns a design in which two clients each overwrite a value under the lock.
fn job(service: Value, check: &str) -> Value {
    let client = |name: &str, starts: &str| {
        let steps =
            json!([{ "acquire": {} }, { "work": "4s" }, { "write": name }, { "release": {} }]);
        json!({ "name": name, "starts": starts, "steps": steps })
    };
    json!({
        "leaseline": 1,
        "service": service,
        "resources": [{ "name": "storage", "kind": "register", "check": check }],
        "clients": [client("A", "0s"), client("B", "1s")],
    })
}

#[test]
fn redissons_owner_id_and_an_uncommitted_sequence_are_unprotected() {
    for design in [
        job(json!({ "preset": "redisson" }), "lock-key"),
        job(json!({ "preset": "psycopg", "sequence": "yes" }), "token"),
    ] {
        let safety = safety(&parse(&design));
        assert_eq!(safety.rating, Rating::Unprotected, "{design}");
        assert_has_replayable_harm(&safety);
    }
}

#[test]
fn a_committed_sequence_is_protected_unless_a_lagging_replica_takes_over() {
    let service =
        json!({ "preset": { "name": "psycopg", "autocommit": "true" }, "sequence": "yes" });
    let safety = safety(&parse(&job(service, "token")));
    assert_eq!(safety.rating, Rating::Protected);
    let failover = safety.assumes.iter().find(|it| it.id == "replica-failover").unwrap();
    assert_eq!(replay(failover.counterexample.as_ref().unwrap()).verdict, Verdict::Harmful);
}

#[test]
fn a_pause_does_not_count_as_consuls_silence() {
    let service = json!({ "preset": { "name": "consul-session", "SessionTTL": "10m" } });
    let design = Design::of(&parse(&job(service, "none"))).unwrap();
    let pause = design.figure(AvailabilityMetric::PauseTolerance);
    assert!(pause.value.duration() > Some(Duration::from_seconds(600)), "{pause:?}");
}
