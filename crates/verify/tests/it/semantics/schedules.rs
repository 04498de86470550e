//! Repeats with `every` that take the lock: jobs on a schedule.

use leaseline_analysis::Analyze as _;
use leaseline_analysis::explore::Options;
use leaseline_design::assessment::Stage;
use leaseline_engine::Rating;
use leaseline_verify::fixtures::{explore_until_known, parse, safety_after};
use serde_json::{Value, json};

use super::assert_scenario;

/// Returns two nodes that run a job once a minute under ShedLock, 2 s apart.
fn cron(work: &str) -> Value {
    let write = json!({ "value": "report", "idempotency_key": "report" });
    let round =
        json!([{ "try_acquire": {} }, { "work": work }, { "write": write }, { "release": {} }]);
    let steps = json!([{ "repeat": { "times": 3, "every": "60s", "steps": round } }]);
    json!({
        "leaseline": 1,
        "until": "4m",
        "service": { "preset": "shedlock" },
        "network": { "one_way": "1ms" },
        "resources": [{ "name": "jobs", "kind": "effects" }],
        "clients": [
            { "name": "A", "steps": steps },
            { "name": "B", "starts": "2s", "steps": steps },
        ],
    })
}

/// Asserts that these clients, and no others, write in these seconds of the run.
#[track_caller]
fn assert_writes(mut scenario: Value, verdict: &str, writes: &[(&str, u32)]) {
    let write = |(client, second): &(&str, u32)| {
        let at = json!({ "min": format!("{second}s"), "max": format!("{second}.1s") });
        json!({ "client": client, "at": at })
    };
    let has_each_round = writes.len() >= 3;
    let writes: Value = writes.iter().map(write).collect();
    scenario["expect"] =
        json!({ "verdict": verdict, "progress": has_each_round, "writes": writes });
    assert_scenario(scenario);
}

#[test]
fn a_job_that_outlasts_the_other_tick_runs_once_per_round() {
    assert_writes(cron("5s"), "harmless", &[("A", 5), ("A", 65), ("A", 125)]);
}

#[test]
fn a_short_job_runs_twice_unless_the_lock_is_kept() {
    let mut scenario = cron("1s");
    let twice = [("A", 1), ("B", 3), ("A", 61), ("B", 63), ("A", 121), ("B", 123)];
    assert_writes(scenario.clone(), "harmful", &twice);

    scenario["service"]["preset"] = json!({ "name": "shedlock", "lockAtLeastFor": "30s" });
    assert_writes(scenario, "harmless", &[("A", 1), ("A", 61), ("A", 121)]);
}

#[test]
fn only_an_idempotency_key_protects_the_job() {
    let rating =
        |file: &Value| safety_after(&parse(file), Options::default(), Stage::Safety).rating;
    let mut scenario = cron("1s");
    scenario["service"]["preset"] = json!({ "name": "shedlock", "lockAtLeastFor": "30s" });
    assert_eq!(rating(&scenario), Rating::Unprotected);

    scenario["resources"][0]["check"] = json!("idempotency-key");
    assert_eq!(rating(&scenario), Rating::Protected);
    let conclusion = explore_until_known(&parse(&scenario), Options::default(), 10_000);
    assert_eq!(conclusion.rating, Rating::Protected);
}

#[test]
fn a_missed_tick_uses_up_its_round() {
    let mut scenario = cron("5s");
    scenario["clients"][0]["pauses"] = json!([{ "at": "50s", "for": "11s" }]);
    assert_writes(scenario, "harmless", &[("A", 5), ("B", 67), ("A", 125)]);

    assert_writes(cron("70s"), "harmless", &[("A", 70), ("A", 190)]);
}

#[test]
fn a_missed_first_tick_does_not_move_the_schedule() {
    let mut paused = cron("5s");
    paused["clients"][1]["pauses"] = json!([{ "at": "1.9s", "for": "5s" }]);
    let mut crashed = cron("5s");
    crashed["faults"] = json!([{ "at": "1s", "crash": { "process": "B", "restart_after": "6s" } }]);
    for scenario in [paused, crashed] {
        assert_writes(scenario, "harmless", &[("A", 5), ("A", 65), ("A", 125)]);
    }
}

#[test]
fn a_key_that_all_rounds_share_gets_a_warning() {
    let mut scenario = cron("5s");
    scenario["resources"] = json!([{ "name": "jobs", "check": "idempotency-key" }]);
    let warnings = parse(&scenario).run().expect("a valid scenario").warnings;
    assert_eq!(Vec::from_iter(warnings.iter().map(|it| &it.path)), ["resources[0].kind"]);
}

#[test]
fn a_restarted_node_goes_on_with_the_next_tick() {
    let mut scenario = cron("5s");
    scenario["faults"] =
        json!([{ "at": "30s", "crash": { "process": "A", "restart_after": "40s" } }]);
    assert_writes(scenario, "harmless", &[("A", 5), ("B", 67), ("A", 125)]);
}

#[test]
fn an_explicit_else_still_applies() {
    let mut scenario = cron("5s");
    scenario["clients"][0]["pauses"] = json!([{ "at": "50s", "for": "11s" }]);
    scenario["clients"][1]["steps"][0]["repeat"]["steps"][0] =
        json!({ "try_acquire": { "else": "exit" } });
    assert_writes(scenario, "harmless", &[("A", 5), ("A", 125)]);
}

#[test]
fn a_pause_in_a_skipped_round_does_not_hold_back_later_ones() {
    let mut scenario = cron("5s");
    scenario["clients"][0]["pauses"] = json!([
        { "at": "50s", "for": "11s" },
        { "after": "work#2", "for": "1s" },
        { "after": "work#3", "for": "3s" },
    ]);
    assert_writes(scenario, "harmless", &[("A", 5), ("B", 67), ("A", 128)]);
}

#[test]
fn the_analysis_follows_a_skipped_round() {
    let is_covered = |attempt: Value| {
        let round = json!([{ "try_acquire": attempt }, { "work": "1s" }]);
        let steps = json!([
            { "acquire": {} },
            { "release": {} },
            { "repeat": { "times": 1, "every": "1m", "steps": round } },
            { "write": "a" },
        ]);
        let design = parse(&json!({
            "leaseline": 1,
            "resources": [{ "name": "storage", "check": "token" }],
            "clients": [{ "name": "A", "steps": steps }],
        }));
        design.guarantee().expect("a valid scenario").is_covered()
    };
    assert!(is_covered(json!({ "else": "exit" })));
    // The write follows a denial.
    assert!(!is_covered(json!({})));
}
