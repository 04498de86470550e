//! Explanations name the faults and settings that the outcome depends on, and no others.

use leaseline_analysis::Analyze as _;
use leaseline_course::gallery::gallery;
use leaseline_design::questionnaire::most_instructive;
use leaseline_engine::report::CauseKind;
use leaseline_engine::trace::describe::plain;
use leaseline_engine::verdict::FindingId;
use leaseline_engine::{Document, Run, Verdict};
use leaseline_verify::files;
use leaseline_verify::fixtures::{has_finding, parse};
use serde_json::{Value, json};

/// Runs a scenario and looks for its causes. Unless it has resources, it gets one without checks.
fn explain(mut scenario: Value) -> Run {
    scenario["leaseline"] = json!(1);
    if scenario["resources"].is_null() {
        scenario["resources"] = json!([{ "name": "storage" }]);
    }
    explain_file(&scenario.to_string())
}

fn explain_file(text: &str) -> Run {
    Document::parse(text).expect("a valid file").scenario.explain().expect("a valid scenario")
}

/// Returns the places in the file that the report names as causes.
fn paths(run: &Run) -> Vec<&str> {
    run.report.causes.iter().map(|cause| cause.path.as_str()).collect()
}

#[track_caller]
fn assert_says(run: &Run, phrase: &str) {
    let rows = run.report.table.rows.iter().map(|row| row.sentences(&run.plan.run_info));
    let events = run.story().into_iter().map(|it| format!("At {}: {}", it.time, it.text));
    let text = plain(&format!(
        "{} {}",
        run.report.headline,
        Vec::from_iter(rows.chain(events)).join("\n")
    ));
    assert!(text.contains(phrase), "{text}");
}

/// Returns a scenario in which A is paused past its TTL and then writes after B.
fn paused_holder() -> Value {
    json!({
        "until": "60s",
        "clients": [
            {
                "name": "A",
                "steps": [{ "acquire": {} }, { "work": "2s" }, { "write": "a" }],
                "pauses": [{ "at": "1s", "for": "15s" }],
            },
            { "name": "B", "starts": "11s", "steps": [{ "acquire": {} }, { "write": "b" }] },
        ],
    })
}

#[test]
fn irrelevant_faults_and_settings_are_not_named() {
    let mut scenario = paused_holder();
    scenario["faults"] = json!([{ "at": "2s", "for": "1s", "partition": "B" }]);
    scenario["clients"][0]["lease"] = json!({ "after_restart": "believe" });
    scenario["clients"][1]["clock"] = json!({ "offset": "3s" });
    let run = explain(scenario);
    assert_eq!(paths(&run), ["clients[0].pauses[0]"]);
}

#[test]
fn neither_of_two_sufficient_faults_is_a_cause() {
    let mut scenario = paused_holder();
    scenario["faults"] = json!([{ "delay": { "message": "A.write#1", "by": "20s" } }]);
    assert_eq!(explain(scenario).report.causes, []);
}

#[test]
fn a_pause_is_not_blamed_if_the_work_outlasts_the_lease_anyway() {
    let mut scenario = paused_holder();
    scenario["clients"][0]["steps"][1] = json!({ "work": "14s" });
    scenario["clients"][0]["pauses"][0]["for"] = json!("1s");
    let run = explain(scenario);
    assert_eq!(paths(&run), ["service.ttl"]);
}

#[test]
fn a_lost_renewal_is_named() {
    let mut scenario = paused_holder();
    scenario["clients"][0] = json!({
        "name": "A",
        "lease": { "renew_every": "5s", "request_timeout": "9s" },
        "steps": [{ "acquire": {} }, { "work": "12s" }, { "write": "a" }],
    });
    scenario["faults"] = json!([{ "drop": { "message": "A.renew#1" } }]);
    assert_eq!(paths(&explain(scenario)), ["faults[0]", "clients[0].lease.loss_detection"]);
}

#[test]
fn reruns_are_limited_and_the_report_says_so() {
    let mut scenario = paused_holder();
    // Each fault needs a rerun, and the limit is 48 reruns.
    scenario["faults"] = vec![json!({ "at": "2s", "for": "1s", "partition": "B" }); 60].into();
    let run = explain(scenario);
    assert!(run.report.has_untested_causes);
    assert!(!paths(&run).contains(&"service.ttl"));
}

#[test]
fn a_lease_revived_by_an_overwriting_renewal_has_one_end() {
    let client = |name: &str, starts: &str| {
        json!({
            "name": name,
            "starts": starts,
            "lease": {
                "renew_every": "5s",
                "retry_every": "5s",
                "renewal_mode": "overwrite",
                "transport": "datagram",
            },
            "steps": [
                { "acquire": {} },
                { "repeat": { "times": 8, "every": "5s", "steps": [{ "write": name }] } },
            ],
        })
    };
    let run = explain(json!({
        "service": { "system": "redis", "ttl": "10s" },
        "clients": [client("A", "0s"), client("B", "1s")],
        "faults": [{ "partition": "A", "at": "6s", "for": "16s" }],
    }));
    assert!(paths(&run).contains(&"faults[0]"));
    assert!(paths(&run).contains(&"clients[0].lease.renewal_mode"));
    assert_says(&run, "At 15.0 s: A's lease expires");
}

#[test]
fn a_wait_is_explained_by_an_outage_of_the_lock_service() {
    let crash = json!({ "at": "1s", "crash": { "process": "service", "restart_after": "30s" } });
    for fault in [crash, json!({ "at": "1s", "for": "30s", "service": "restart" })] {
        let run = explain(json!({
            "until": "60s",
            "faults": [fault],
            "clients": [{ "name": "A", "starts": "2s", "steps": [{ "acquire": {} }] }],
        }));
        assert_eq!(paths(&run), ["faults[0]"]);
        assert_says(
            &run,
            "No client could work for 30 s. The lock was free, but A could not reach",
        );
    }
}

#[test]
fn every_check_of_a_list_is_explained() {
    let mut scenario = paused_holder();
    scenario["resources"] = json!([{ "name": "storage", "check": ["idempotency-key", "token"] }]);
    scenario["clients"][0]["steps"][2] = json!({ "write": { "value": "a", "token": "reread" } });
    assert_says(&explain(scenario), "it has no key, token 2 ≥ fence 2");
}

#[test]
fn a_finished_client_whose_lease_expired_does_not_overlap_with_its_successor() {
    let mut scenario = paused_holder();
    // With its pause of 15 s and its 2 s of work, A finishes at 17 s.
    let overlap = explain(scenario.clone()).report.overlaps[0].range;
    assert_eq!(overlap.to.micros() / 1_000_000, 17);

    scenario["clients"][0]["pauses"] = json!([]);
    assert!(!has_finding(&explain(scenario).report, FindingId::Overlap));
}

#[test]
fn every_harmful_incident_and_gallery_scenario_has_a_cause() {
    let incidents = files::walk("scenarios/cases").into_iter().map(|file| files::read(&file));
    for text in incidents.chain(gallery().iter().map(|entry| entry.json.to_owned())) {
        let report = explain_file(&text).report;
        assert!(!report.has_untested_causes, "{}", report.headline);
        if report.verdict == Verdict::Harmful {
            let has_cause = report.causes.iter().any(|cause| cause.kind != CauseKind::Aggravating);
            assert!(has_cause, "{}", report.headline);
        }
    }
}

#[test]
fn headlines_of_the_incidents() {
    let incidents = files::walk("scenarios/cases");
    let line = |file: &String| {
        let name = file.trim_start_matches("scenarios/cases/").trim_end_matches(".json");
        let headline = explain_file(&files::read(file)).report.headline;
        format!("{name}\n  {}", plain(&headline.to_string()))
    };
    let headlines = incidents.iter().map(line).collect::<Vec<_>>().join("\n");
    insta::assert_snapshot!(headlines);
}

#[test]
fn a_duplicate_under_a_second_key_is_blamed_on_the_key() {
    let client = |name: &str| {
        json!({
            "name": name,
            "steps": [{ "write": { "value": "charge", "idempotency_key": name } }],
        })
    };
    let run = explain(json!({
        "clients": [client("A"), client("B")],
        "resources": [{ "name": "payments", "kind": "effects", "check": "idempotency-key" }],
    }));
    assert_says(&run, "key “B” is new");
}

#[test]
fn a_forgotten_fence_is_explained() {
    let mut scenario = paused_holder();
    scenario["resources"] = json!([{ "name": "storage", "check": "token" }]);
    scenario["faults"] = json!([{ "at": "14s", "forget_fence": { "resource": "storage" } }]);
    let run = explain(scenario);
    assert_eq!(paths(&run), ["faults[0]"]);
    assert_says(&run, "At 14.0 s: A fault starts: restart of storage");
    assert_says(&run, "fence 0 (after a restart)");
}

#[test]
fn a_stale_write_is_not_blamed_on_the_rightful_holders_deadline() {
    let client = |name: &str, starts: &str| {
        let steps =
            json!([{ "acquire": {} }, { "work": "4s" }, { "write": name }, { "release": {} }]);
        json!({ "name": name, "starts": starts, "steps": steps })
    };
    let design = json!({
        "leaseline": 1, "service": { "preset": "etcd-concurrency" },
        "resources": [{ "name": "storage", "check": "none" }],
        "clients": [client("A", "0s"), client("B", "1s")],
    });
    // `most_instructive` adds the schedule that best shows the design's weakness.
    let run = most_instructive(&parse(&design)).explain().unwrap();
    assert_eq!(run.report.verdict, Verdict::Harmful);
    assert!(paths(&run).iter().all(|path| !path.starts_with("clients[1]")), "{:?}", paths(&run));
}
