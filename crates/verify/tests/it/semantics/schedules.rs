//! Repeats with `every` that take the lock: jobs on a schedule.

use std::fmt::Write as _;

use leaseline_analysis::Analyze as _;
use leaseline_analysis::explore::Options;
use leaseline_design::assessment::{Detail, Stage, assess};
use leaseline_design::availability;
use leaseline_design::questionnaire::{Questionnaire, Work};
use leaseline_engine::trace::describe::plain;
use leaseline_engine::{Duration, Rating};
use leaseline_verify::fixtures::{
    NamedDocument, answers, documents_in, explore_until_known, parse, run, safety_after,
};
use proptest::prelude::*;
use serde_json::{Value, json};

use super::assert_scenario;

/// Returns two nodes that run a job once a minute under ShedLock. B's clock is 2 s behind.
fn cron(work: &str) -> Value {
    let write = json!({ "value": "report", "idempotency_key": "report" });
    let round =
        json!([{ "try_acquire": {} }, { "work": work }, { "write": write }, { "release": {} }]);
    let steps = json!([{ "repeat": { "times": 3, "every": "60s", "steps": round } }]);
    json!({
        "leaseline": 1,
        "until": "4m",
        "service": { "preset": { "name": "shedlock", "usingDbTime": true } },
        "network": { "one_way": "1ms" },
        "resources": [{ "name": "jobs", "kind": "effects" }],
        "clients": [
            { "name": "A", "steps": steps },
            { "name": "B", "clock": { "offset": "-2s" }, "steps": steps },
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

    scenario["service"]["preset"]["lockAtLeastFor"] = json!("30s");
    assert_writes(scenario, "harmless", &[("A", 1), ("A", 61), ("A", 121)]);
}

#[test]
fn only_an_idempotency_key_protects_the_job() {
    let rating =
        |file: &Value| safety_after(&parse(file), Options::default(), Stage::Safety).rating;
    let mut scenario = cron("1s");
    scenario["service"]["preset"]["lockAtLeastFor"] = json!("30s");
    assert_eq!(rating(&scenario), Rating::Unprotected);

    scenario["resources"][0]["check"] = json!("idempotency-key");
    assert_eq!(rating(&scenario), Rating::Protected);
    let conclusion = explore_until_known(&parse(&scenario), Options::default(), 10_000);
    assert_eq!(conclusion.rating, Rating::Protected);
}

#[test]
fn a_key_names_its_round_in_a_log_too() {
    let mut scenario = cron("5s");
    scenario["resources"] = json!([{ "name": "jobs", "check": "idempotency-key" }]);
    let run = parse(&scenario).run().expect("a valid scenario");
    assert_eq!(run.warnings, []);
    assert_eq!(run.final_data("jobs").unwrap().len(), 3);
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
    scenario["faults"] =
        json!([{ "at": "50s", "crash": { "process": "A", "restart_after": "11s" } }]);
    scenario["clients"][1]["steps"][0]["repeat"]["steps"][0] =
        json!({ "try_acquire": { "else": "exit" } });
    assert_writes(scenario, "harmless", &[("A", 5), ("A", 125)]);
}

#[test]
fn a_pause_in_a_skipped_round_does_not_hold_back_later_ones() {
    let mut scenario = cron("5s");
    scenario["clients"][0]["pauses"] = json!([
        { "at": "50s", "for": "13s" },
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

#[test]
fn a_job_that_writes_to_a_log_gets_a_warning() {
    let mut scenario = spring("100ms", "0s");
    scenario["resources"][0]["kind"] = json!("log");
    let warnings = run(&scenario).warnings;
    assert_eq!(Vec::from_iter(warnings.iter().map(|it| &it.path)), ["resources[0].kind"]);
}

/// Returns the setup of `docs/evidence/schedulers.md`: a period of 10 s, and a TTL of 8 s.
fn spring(job: &str, hold: &str) -> Value {
    let round =
        json!([{ "try_acquire": {} }, { "work": job }, { "write": "report" }, { "release": {} }]);
    let steps = json!([{ "repeat": { "times": 4, "every": "10s", "steps": round } }]);
    let preset = json!({ "name": "shedlock", "lockAtMostFor": "8s", "lockAtLeastFor": hold });
    json!({
        "leaseline": 1,
        "until": "39s",
        "service": { "preset": preset },
        "resources": [{ "name": "mail", "kind": "effects" }],
        "clients": [{ "name": "A", "steps": steps }, { "name": "B", "steps": steps }],
    })
}

/// Returns the whole seconds in which a node began the job, and the number of repeated reports.
fn runs(file: &Value) -> (Vec<u64>, u64) {
    let report = run(file).report;
    let seconds = report.history.grants.iter().map(|grant| grant.at.micros() / 1_000_000);
    (seconds.collect(), report.metrics.duplicate_effects.into())
}

#[test]
fn a_node_that_starts_late_joins_the_next_tick() {
    for (starts, first_tick) in [("4s", 10), ("12s", 20)] {
        let mut file = spring("100ms", "0s");
        file["clients"][1]["starts"] = json!(starts);
        assert_eq!(runs(&file), (vec![0, 10, 20, 30], 0));
        assert_eq!(
            run(&file).report.history.clients[1].steps[0].at.micros(),
            first_tick * 1_000_000
        );
    }
}

#[test]
fn a_lagging_node_repeats_the_job_only_under_the_servers_clock_and_without_a_hold() {
    for (uses_db_time, hold, repeats) in [(true, "0s", 4), (true, "3s", 0), (false, "0s", 0)] {
        let mut file = spring("100ms", hold);
        file["service"]["preset"]["usingDbTime"] = json!(uses_db_time);
        file["clients"][1]["clock"] = json!({ "offset": "-2s" });
        assert_eq!(runs(&file).1, repeats, "{file}");
        assert_eq!(run(&file).warnings, []);
    }
}

#[test]
fn a_node_that_is_paused_across_ticks_fires_once_when_it_wakes() {
    for (hold, wakes, expected) in [
        ("0s", "10.7s", [0, 10, 10, 20, 30]),
        ("3s", "15s", [0, 10, 15, 20, 30]),
        ("3s", "25s", [0, 10, 20, 25, 30]),
    ] {
        let mut file = spring("100ms", hold);
        file["clients"][1]["pauses"] = json!([{ "at": "8s", "until": wakes }]);
        assert_eq!(runs(&file), (expected.to_vec(), 1));
        let headline = parse(&file).explain().unwrap().report.headline.to_string();
        assert!(
            headline.contains("B was paused") && headline.ends_with("when B asked."),
            "{headline}"
        );
    }
}

#[test]
fn a_node_that_is_busy_or_down_skips_the_tick() {
    let alone = |job| {
        let mut file = spring(job, "0s");
        file["clients"].as_array_mut().unwrap().pop();
        file
    };
    assert_eq!(runs(&alone("13s")).0, [0, 20]);
    assert_eq!(run(&alone("13s")).report.headline.outcome, "2 of 4 rounds finished.");

    let mut killed = alone("100ms");
    killed["faults"] = json!([{ "at": "8s", "crash": { "process": "A", "restart_after": "5s" } }]);
    assert_eq!(runs(&killed).0, [0, 20, 30]);
}

#[test]
fn after_a_crash_the_job_resumes_at_the_first_tick_after_the_expiry() {
    let crash = |ttl| {
        let mut file = spring("100ms", "0s");
        file["service"]["preset"]["lockAtMostFor"] = json!(ttl);
        file["faults"] = json!([{ "at": "50ms", "crash": { "process": "A" } }]);
        file
    };
    assert_eq!(runs(&crash("8s")).0, [0, 10, 20, 30]);
    assert_eq!(runs(&crash("15s")).0, [0, 20, 30]);
    for (ttl, failover) in
        [("8s", "10.0 s (1 round)"), ("10s", "20.0 s (2 rounds)"), ("15s", "20.0 s (2 rounds)")]
    {
        let figures = availability::measure(&parse(&crash(ttl))).unwrap().figures;
        assert_eq!(plain(&figures[0].text()), format!("up to {failover}"));
    }
}

proptest! {
    /// The run starts at a tick, so only a clock that is ahead can make a first round late.
    #[test]
    fn rounds_begin_when_the_wall_clock_says_so(starts in 0..40_000_i64, offset in -25_000..25_000_i64) {
        let mut file = spring("100ms", "0s");
        file["until"] = json!("2m");
        file["clients"].as_array_mut().unwrap().pop();
        file["clients"][0]["starts"] = json!(format!("{starts}ms"));
        file["clients"][0]["clock"] = json!({ "offset": format!("{offset}ms") });
        let history = run(&file).report.history;
        prop_assert!(starts == 0 || history.writes.len() == 4);
        for (steps, write) in history.clients[0].steps.chunks(4).zip(&history.writes) {
            let wall = steps[0].at.micros() as i64 / 1000 + offset;
            prop_assert!(wall % 10_000 == 0 || steps[0].at.micros() == 0);
            let round = wall / 10_000 + 1;
            let suffix = if round == 1 { String::new() } else { format!(" (round {round})") };
            prop_assert_eq!(&write.value, &format!("report{suffix}"));
        }
    }
}

#[test]
fn the_search_needs_a_pause_across_a_tick_to_break_a_correct_design() {
    let mut file = spring("100ms", "3s");
    file["clients"][1]["starts"] = json!("200ms");
    let attack =
        explore_until_known(&parse(&file), Options::default(), 10_000).counterexample.unwrap();
    assert_eq!(attack.clients.iter().flat_map(|client| &client.pauses).count(), 1);
    assert_eq!(attack.faults, []);
}

#[test]
fn the_forms_cron_job_outlives_a_lost_lease() {
    let daily = Questionnaire {
        every: Some(Duration::from_seconds(24 * 3600)),
        ..answers("redis-py timeout=1h", Work::Effect, "18h")
    };
    let design = daily.design().unwrap();
    assert_eq!(design.run().unwrap().writes().len(), 3);
    assert_eq!(Questionnaire::describing(&design), Some(daily));

    let attack = design.explore(Options::default().with_moves(1)).unwrap().counterexample.unwrap();
    assert_eq!(attack.faults, [], "a pause is enough");
}

#[test]
fn the_advice_knows_the_schedule() {
    let mut text = String::new();
    for NamedDocument { name, document } in
        documents_in("crates/verify/tests/it/regressions/schedules")
    {
        writeln!(text, "{}", name.rsplit('/').next().unwrap()).unwrap();
        let report =
            assess(&document.scenario, Options::default().with_moves(1), Detail::Brief).unwrap();
        for fix in report.advice.iter().flat_map(|advice| advice.offered()) {
            writeln!(text, "  {}\n    {}", fix.title, fix.effect).unwrap();
        }
    }
    insta::assert_snapshot!(plain(&text));
}
