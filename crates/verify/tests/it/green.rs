//! A run is green only if its work was done, once.

use std::fmt::Write as _;

use leaseline_analysis::Analyze as _;
use leaseline_analysis::explore::Options;
use leaseline_design::assessment::{DesignReport, Detail, assess};
use leaseline_design::availability::AvailabilityMetric;
use leaseline_design::questionnaire::{Questionnaire, Work};
use leaseline_design::remedy::with_keyed_additions;
use leaseline_engine::model::service::System;
use leaseline_engine::report::PieceState;
use leaseline_engine::scenario::{Check, Fault, Preset, print};
use leaseline_engine::sim::time::{Duration, Instant};
use leaseline_engine::trace::describe::plain;
use leaseline_engine::{Rating, Run, Scenario, Verdict};
use leaseline_verify::cases;
use leaseline_verify::fixtures::{
    self, NamedDocument, answers, documents_in, explore_until_known, load,
};
use leaseline_verify::guarantees::{Damage, damage};
use leaseline_verify::reasons::{crowded_run, random_run};
use serde_json::json;

const DIRECTORY: &str = "crates/verify/tests/it/regressions/green";

fn scenario(name: &str) -> Scenario {
    load(&format!("{DIRECTORY}/{name}.json")).scenario
}

fn run(scenario: &Scenario) -> Run {
    scenario.run().expect("a valid scenario")
}

fn report(name: &str) -> DesignReport {
    assess(&scenario(name), Options::default().with_moves(1), Detail::Brief)
        .expect("a valid design")
}

#[test]
fn runs_that_were_once_green_or_red_by_mistake() {
    let mut text = String::new();
    for NamedDocument { name, document } in documents_in(DIRECTORY) {
        let run = document.scenario.explain().unwrap();
        let name = &name[DIRECTORY.len() + 1..];
        writeln!(text, "{name}: {}: {}", run.report.title(), run.report.headline).unwrap();
        for reason in run.why_inconclusive() {
            writeln!(text, "  inconclusive: {reason}").unwrap();
        }
    }
    insta::assert_snapshot!(plain(&text));
}

#[test]
fn a_round_that_is_added_twice_is_cured_by_one_key_on_every_node() {
    for (name, balance) in [("round-added-twice", "$130"), ("key-per-node", "$110")] {
        assert!(damage(&run(&scenario(name))).contains(&Damage::RoundAddedTwice), "{name}");
        let report = report(name);
        assert_eq!(report.conclusion.rating, Rating::Unprotected, "{name}");

        let fix = &report.advice.unwrap().protects[0];
        assert_eq!(fix.rating, Rating::Protected, "{name}");
        assert_eq!(run(&fix.scenario).final_data("storage").unwrap(), [balance], "{name}");
    }
}

#[test]
fn jobs_with_different_periods_need_different_keys() {
    let mut design = scenario("two-periods");
    design.resources[0].check = Some(vec![Check::IdempotencyKey, Check::Version].into());
    let keyed = with_keyed_additions(&design, 0).unwrap();
    assert!(keyed.guarantee().unwrap().is_covered());

    for amount in [10, -3] {
        let mut file = print(&keyed);
        file["clients"][1]["steps"][0]["repeat"]["steps"][3]["write"] =
            json!({ "add": amount, "idempotency_key": "job 1" });
        assert!(!fixtures::parse(&file).guarantee().unwrap().is_covered(), "{amount}");
    }
}

#[test]
fn keys_that_differ_between_nodes_protect_nothing_whenever_the_nodes_start() {
    let mut design = scenario("key-per-node");
    design.clients[1].starts = Some(Instant::ZERO + Duration::from_seconds(600));
    assert!(!design.guarantee().unwrap().is_covered());
}

#[test]
fn only_another_node_can_redo_a_round() {
    let rating = |name| explore_until_known(&scenario(name), Options::default(), 20_000).rating;
    assert_eq!(rating("fenced-cron-unknown"), Rating::Protected);
    assert_eq!(rating("form-unknown"), Rating::Unprotected);
}

#[test]
fn a_lost_lease_costs_at_most_its_own_round_unless_the_client_is_set_to_stop() {
    let invoices = |file: &_| fixtures::run(file).final_data("payments").unwrap().len();
    let mut file = print(&scenario("quits-for-good"));
    assert_eq!(invoices(&file), 3);
    file["clients"][0]["lease"] = json!({ "on_loss": "stop" });
    assert_eq!(invoices(&file), 1);

    // Without the release, each lease runs out while the client waits for its next tick.
    file["clients"][0]["pauses"] = json!([]);
    file["clients"][0]["steps"][0]["repeat"]["steps"].as_array_mut().unwrap().pop();
    for in_flight in ["finish", "cancel"] {
        file["clients"][0]["lease"] =
            json!({ "loss_detection": "deadline", "in_flight": in_flight });
        assert_eq!(invoices(&file), 3, "{in_flight}");
    }
}

#[test]
fn the_report_counts_rounds() {
    let [_, card] = report("job-outlasts-period").cards();
    assert_eq!(card.title, "Rounds are missed without any fault");
    assert!(card.sentence.contains("2 of 3 rounds"), "{}", card.sentence);

    let report = report("outage-any-length");
    assert_eq!(report.missed_rounds, None);
    let outage = report.figure(AvailabilityMetric::OutageTolerance).unwrap();
    assert!(outage.sentence.contains("at a tick"), "{}", outage.sentence);
}

#[test]
fn a_forgotten_release_shows_in_the_report_and_after_a_loop() {
    assert!(report("forgotten-unlock").cards()[1].sentence.contains("without releasing"));
    assert_eq!(report("healthy-leader").starvation, None);

    let mut file = print(&scenario("forgotten-unlock"));
    for client in file["clients"].as_array_mut().unwrap() {
        let job = client["steps"].as_array_mut().unwrap().split_off(1);
        client["steps"] = json!([{ "acquire": {} }, { "repeat": { "times": 3, "steps": job } }]);
    }
    assert_eq!(fixtures::run(&file).report.headline.outcome, "3 of 6 deposits landed.");
}

#[test]
fn a_node_that_starts_later_runs_later_rounds() {
    let mut file = print(&scenario("form-unknown"));
    file["clients"][1]["starts"] = json!("10m");
    for client in file["clients"].as_array_mut().unwrap() {
        client["steps"].as_array_mut().unwrap().insert(0, json!({ "work": "1s" }));
    }
    let run = fixtures::run(&file);
    assert!(run.report.is_clean(), "{}", run.report.headline);
    assert_eq!(run.final_data("storage").unwrap(), ["$160"]);
}

#[test]
fn nothing_that_the_form_makes_is_cut_off() {
    let presets = Preset::all().iter().map(|preset| preset.name.as_str());
    for lock in presets.chain(System::ALL.iter().map(|system| system.keyword)) {
        for (work, takes) in [(Work::Update, "4s"), (Work::Effect, "90s"), (Work::Failover, "90s")]
        {
            for every in [None, Some(Duration::from_seconds(60))] {
                let answers = Questionnaire { every, ..answers(lock, work, takes) };
                for scenario in [answers.design().unwrap(), answers.scenario().unwrap()] {
                    assert_eq!(run(&scenario).report.cut_off, None, "{}", print(&scenario));
                }
            }
        }
    }
}

#[test]
fn no_incident_is_harmless_only_so_far() {
    for NamedDocument { name, document } in documents_in("scenarios/cases") {
        for version in fixtures::versions(&document) {
            assert_ne!(run(version.scenario).report.title(), "Harmless so far", "{name}");
        }
    }
}

/// Returns the start of the last fault, pause or clock step that has a fixed time.
fn last_fault(scenario: &Scenario, run: &Run) -> Instant {
    let kernel = &run.plan.kernel;
    let faults = scenario.faults.iter().filter_map(Fault::time).map(|time| time.start);
    let pauses = kernel.pauses.iter().filter_map(|pause| pause.at);
    let steps = scenario.clients.iter().flat_map(|client| &client.clock.steps);
    faults.chain(pauses).chain(steps.map(|step| step.at)).max().unwrap_or_default()
}

#[test]
fn a_harmless_run_with_progress_stays_harmless_when_it_is_extended() {
    let mut green_count = 0;
    let mut late_harm_count = 0;
    for seed in 0..cases(500) {
        let mut scheduled = crowded_run(seed);
        scheduled.clients.iter_mut().for_each(|it| it.schedule(Duration::from_seconds(20), 2));
        for scenario in [crowded_run(seed), random_run(seed), scheduled] {
            let Ok(whole) = scenario.run() else { continue };
            let is_harmful = whole.report.verdict == Verdict::Harmful;
            let last_fault = last_fault(&scenario, &whole);
            for fraction in [2, 4, 8, 20] {
                let rest = whole.report.history.end.since(last_fault).divided_by(fraction);
                let shorter = Scenario { until: Some(last_fault + rest), ..scenario.clone() };
                let Ok(Run { report, .. }) = shorter.run() else { continue };
                let has_open_work =
                    report.tally.pieces.iter().any(|it| it.state == PieceState::Open);
                assert!(!has_open_work || report.cut_off.is_some(), "{}", print(&shorter));
                assert!(!(report.is_clean() && is_harmful), "{}", print(&shorter));
                green_count += u64::from(report.is_clean());
                late_harm_count += u64::from(is_harmful && report.verdict == Verdict::Harmless);
            }
        }
    }
    assert!(
        green_count > cases(500) && late_harm_count > cases(100),
        "{green_count}, {late_harm_count}"
    );
}
