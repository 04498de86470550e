//! What a run says about writes that were not made, and about faults that did little or nothing.

use leaseline_analysis::Analyze as _;
use leaseline_analysis::sweep::RunOutcome;
use leaseline_engine::table::Stop;
use leaseline_engine::trace::describe::plain;
use leaseline_engine::{Fate, FindingId, Run, Scenario, Verdict};
use leaseline_verify::fixtures::{
    NamedDocument, Version, documents_in, has_finding, load, parse, run, versions,
};
use serde_json::{Value, json};

const DIRECTORY: &str = "crates/verify/tests/it/outcomes";

fn explain(scenario: &Scenario) -> Run {
    scenario.explain().expect("a valid scenario")
}

fn headline(run: &Run) -> String {
    plain(&run.report.headline.to_string())
}

#[test]
fn runs_that_users_made_are_told_in_full() {
    let mut text = String::new();
    for NamedDocument { name, document } in documents_in(DIRECTORY) {
        for Version { variant, scenario, expect } in versions(&document) {
            let run = explain(scenario);
            let mismatches = expect.map(|expect| run.check(expect)).unwrap_or_default();
            assert!(mismatches.is_empty(), "{name} {variant}: {mismatches:?}");

            let title =
                format!("{} {variant}", name.trim_start_matches(DIRECTORY).trim_start_matches('/'));
            text += &format!("{}\n{}: {}\n", title.trim(), run.report.title(), run.report.headline);
            for event in run.story() {
                text += &format!("  {}  {}\n", event.time, event.text);
            }
            text.push('\n');
        }
    }
    insta::assert_snapshot!(plain(&text));
}

#[test]
fn an_outage_that_demotes_the_primary_is_degraded_at_every_length() {
    let mut scenario = load(&format!("{DIRECTORY}/primary-demoted.json")).scenario;
    for seconds in 14..=45 {
        let mut time = scenario.faults[0].time().expect("a stall has a time");
        time.duration = Some(leaseline_engine::Duration::from_seconds(seconds));
        scenario.faults[0].set_time(time);
        assert!(explain(&scenario).report.is_held_up(), "{seconds} s");
    }
}

/// Returns the bank account without a pause, as JSON.
fn bank() -> Value {
    let mut file = leaseline_engine::scenario::print(
        &load("crates/verify/tests/it/pictures/early-pause.json").scenario,
    );
    file["clients"][0]["pauses"] = json!([]);
    file
}

fn with_pause(mut file: Value, client: usize, at: &str, duration: &str) -> Value {
    file["clients"][client]["pauses"] = json!([{ "at": at, "for": duration }]);
    file
}

#[test]
fn the_closest_call_leads_whichever_pause_was_drawn_first() {
    let near = json!({ "at": "2s", "for": "5s" });
    let far = json!({ "at": "15s", "for": "1s" });
    for pauses in [json!([near, far]), json!([far, near])] {
        let mut file = bank();
        file["clients"][0]["pauses"] = pauses;
        assert!(headline(&explain(&parse(&file))).ends_with("with 1.1 s of its lease left."));
    }
}

#[test]
fn a_late_write_that_beats_a_read_says_so() {
    let mut file = with_pause(bank(), 0, "2s", "6.5s");
    file["resources"][0]["check"] = json!("token");
    file["resources"][0]["fence_on"] = json!("reads-and-writes");
    assert_eq!(
        headline(&explain(&parse(&file))),
        "Storage accepted A's late write. B had not read yet."
    );
}

#[test]
fn a_crash_is_degraded_only_if_nobody_takes_over() {
    let crash = |process: &str, at: &str| {
        let mut file = bank();
        file["faults"] = json!([{ "at": at, "crash": { "process": process } }]);
        explain(&parse(&file))
    };
    let replaced = crash("A", "2s");
    assert!(!replaced.report.is_held_up());
    assert_eq!(headline(&replaced), "1 of 2 deposits landed. A crashed. B took over 8.5 s later.");

    let last = crash("B", "6s");
    assert!(has_finding(&last.report, FindingId::WorkStopped));
    assert_eq!(headline(&last), "1 of 2 deposits landed. B crashed.");
    assert!(crash("B", "15s").report.is_clean(), "its work was done");
}

#[test]
fn pauses_that_do_harm_only_together_are_not_blamed() {
    let mut file = bank();
    file["clients"][0]["pauses"] =
        json!([{ "at": "1.5s", "for": "3.5s" }, { "at": "6s", "for": "6s" }]);
    assert_eq!(
        headline(&explain(&parse(&file))),
        "A's update was lost. Storage accepted A's late write."
    );
}

#[test]
fn a_stop_is_not_blamed_on_the_pause_of_another_client() {
    let mut file = with_pause(bank(), 0, "2s", "13s");
    file["faults"] = json!([{ "at": "12.5s", "crash": { "process": "B" } }]);
    assert_eq!(headline(&explain(&parse(&file))), "1 of 2 deposits landed. B crashed.");
}

#[test]
fn several_lost_updates_are_summed_up_by_what_is_missing_at_the_end() {
    let mut file = with_pause(bank(), 0, "2s", "13s");
    file["until"] = json!("30s");
    let mut third = file["clients"][1].clone();
    third["name"] = json!("C");
    third["starts"] = json!("3.9s");
    file["clients"].as_array_mut().expect("a list").push(third);
    // A overwrites B's deposit, and then C overwrites A's with a sum that includes B's.
    let run = explain(&parse(&file));
    assert_eq!(run.report.headline.outcome, "A's update was lost.");
    let costs: Vec<_> = run.report.harms.iter().map(|harm| &harm.cost).collect();
    assert_eq!(costs, ["erases $20", "$50 lost"]);
}

#[test]
fn a_write_whose_read_timed_out_is_not_blamed_on_what_came_later() {
    let mut file = with_pause(bank(), 0, "2s", "13s");
    file["faults"] = json!([{ "delay": { "message": "A.read#1", "by": "7s" } }]);
    let run = explain(&parse(&file));
    let stop = Some(Stop::ReadUnanswered(None));
    assert_eq!(run.report.missing_writes[0].stop, stop);

    // A later read that succeeds does not stand in for the one that failed.
    file["clients"][0]["steps"].as_array_mut().expect("a list").push(json!({ "read": {} }));
    let run = explain(&parse(&file));
    assert_eq!(run.report.missing_writes[0].stop, stop);
}

#[test]
fn a_ttl_that_the_lock_service_ignores_is_not_blamed() {
    let mut file = bank();
    file["service"] = json!({ "system": "kafka", "ttl": "10s" });
    let run = explain(&parse(&file));
    assert_eq!(run.report.verdict, Verdict::Harmful);
    assert_eq!(run.report.causes, []);
}

#[test]
fn a_client_that_leaves_the_work_to_the_holder_is_not_headlined() {
    for (acquire, until) in [("try_acquire", "10m"), ("acquire", "1m")] {
        let steps = json!([{ acquire: {} }, { "write": "x" }, { "work": "5m" }, { "release": {} }]);
        let client = |name: &str, starts: &str| json!({ "name": name, "starts": starts, "lease": { "renew_every": "3s" }, "steps": steps });
        let run = explain(&parse(&json!({
            "leaseline": 1,
            "until": until,
            "resources": [{ "name": "storage" }],
            "clients": [client("A", "0s"), client("B", "1s")],
        })));
        let fates: Vec<_> = run.report.missing_writes.iter().map(|writes| writes.fate).collect();
        assert_eq!(fates, [Fate::NotItsTurn], "{acquire}");
        assert_eq!(run.report.headline.outcome, "A's write landed.");
    }
}

#[test]
fn a_loop_that_outlasts_the_run_counts_only_its_current_round() {
    let unsent = |times: u32| {
        let round = json!([{ "work": "1s" }, { "write": "x" }, { "write": "y" }]);
        let run = explain(&parse(&json!({
            "leaseline": 1,
            "until": "20s",
            "resources": [{ "name": "storage" }],
            "clients": [{
                "name": "A",
                "steps": [{ "acquire": {} }, { "repeat": { "times": times, "steps": round } }],
            }],
            "faults": [{ "at": "2.5s", "crash": { "process": "A" } }],
        })));
        run.report.missing_writes[0].numbers.clone()
    };
    assert_eq!(unsent(4), [5, 6, 7, 8]);
    assert_eq!(unsent(200), [5, 6]);
}

#[test]
fn no_write_is_given_up_because_the_run_is_shown_only_in_part() {
    let run = explain(&parse(&with_pause(bank(), 0, "2s", "13s")));
    for seconds in 0..20 {
        let now =
            leaseline_engine::Instant::ZERO + leaseline_engine::Duration::from_seconds(seconds);
        let mut plan = run.plan.clone();
        plan.kernel.until = now;
        for report in [run.so_far(now).report, plan.run().report] {
            assert!(report.missing_writes.iter().all(|it| !report.tally.lacks(it)), "{now}");
        }
    }
}

#[test]
fn an_unchecked_release_makes_two_holders_and_is_not_simulated_after_a_denial() {
    let client = |name: &str, starts: &str, work: &str| {
        let steps = json!([{ "acquire": {} }, { "work": work }, { "release": {} }]);
        json!({ "name": name, "starts": starts, "lease": { "release_checks": "none" }, "steps": steps })
    };
    let clients = [client("A", "0s", "14s"), client("B", "11s", "8s"), client("C", "15s", "2s")];
    let mut file = json!({ "leaseline": 1, "clients": clients });
    assert_eq!(RunOutcome::of(&run(&file), None).unwrap().label, "two clients hold the lock");
    assert_eq!(run(&file).warnings, []);

    file["clients"][1]["steps"][0] = json!({ "try_acquire": { "else": "continue" } });
    assert!(run(&file).warnings[0].message.contains("is not simulated"));
}
