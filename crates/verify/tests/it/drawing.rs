//! Tests that drawings do not mislead, on every shipped scenario and on random ones.

use fastrand::Rng;
use leaseline::Scenario;
use leaseline::scenario::ViewMode;
use leaseline_draw::view::Layout;
use leaseline_draw::view::Scene;
use leaseline_draw::view::Sign;
use leaseline_verify::drawing::{defects, layouts};
use leaseline_verify::fixtures::{load, versions};
use leaseline_verify::random::{self, Coordinator};
use leaseline_verify::reasons::crowded_run;
use leaseline_verify::{cases, files};
use serde_json::{Value, json};

fn all_defects(name: &str, scenario: &Scenario) -> Vec<String> {
    let run = scenario.explain().expect("the scenario is valid");
    let mut found = Vec::new();
    for layout in [ViewMode::Simple, ViewMode::Detailed].into_iter().flat_map(layouts) {
        let scene = Scene::new(&run, &layout);
        let place = format!("{name} at {}, messages: {}", layout.width, layout.layers.messages);
        found.extend(defects(&run, &scene).iter().map(|defect| format!("{place}: {defect}")));
    }
    found
}

#[test]
fn no_shipped_scenario_misleads() {
    let mut found = Vec::new();
    let paths = files::walk("scenarios");
    for path in paths.iter().filter(|path| path.ends_with(".json")) {
        for version in versions(&load(path)) {
            found.extend(all_defects(&format!("{path} {}", version.variant), version.scenario));
        }
    }
    assert!(found.is_empty(), "{} defects: {found:#?}", found.len());
}

#[test]
fn no_random_scenario_misleads() {
    let mut found = Vec::new();
    for seed in 0..cases(500) {
        let mut rng = Rng::with_seed(seed);
        let choices: Vec<_> = (0..400).map(|_| rng.u32(..)).collect();
        let coordinator = if seed % 5 == 0 { Coordinator::Raft } else { Coordinator::Lock };
        let document = random::document(coordinator, &choices);
        found.extend(all_defects(&format!("seed {seed}"), &document.scenario));
    }
    assert!(found.is_empty(), "{} defects: {found:#?}", found.len());
}

#[test]
fn no_crowded_run_misleads() {
    let found: Vec<_> = (0..cases(300))
        .flat_map(|seed| all_defects(&format!("seed {seed}"), &crowded_run(seed)))
        .collect();
    assert!(found.is_empty(), "{} defects: {found:#?}", found.len());
}

#[test]
fn a_stand_in_is_never_worded_as_a_fact() {
    for (name, label, stand_in) in [
        ("dynamolock-14-heartbeat-not-restarted", "heartbeat was never restarted", "paused"),
        (
            "consul-6793-autopilot-early-release",
            "new leader invalidated the session",
            "administrator",
        ),
    ] {
        let scenario = load(&format!("scenarios/cases/{name}.json")).scenario;
        let run = scenario.explain().unwrap();
        let story = run.story().into_iter().map(|link| link.text);
        let [laptop, ..] = layouts(ViewMode::Simple);
        let scene = Scene::new(&run, &laptop);
        for text in [
            run.report.headline.to_string(),
            story.collect(),
            scene.labels().map(|label| label.text.as_str()).collect(),
        ] {
            assert!(text.contains(label) && !text.contains(stand_in), "{text}");
        }
    }
}

#[test]
fn a_label_survives_saving_and_must_fit_on_a_line() {
    let file = |label: &str| {
        json!({
            "leaseline": 1,
            "clients": [{
                "name": "A",
                "steps": [{ "acquire": {} }],
                "pauses": [{ "at": "1s", "for": "1s", "label": "a bug" }],
            }],
            "faults": [{ "drop": { "message": "A.acquire#1" }, "label": label }],
        })
    };
    let scenario = leaseline::Document::from_value(file("a firewall")).unwrap().scenario;
    let saved = leaseline::scenario::print(&scenario);
    assert_eq!(saved["faults"][0]["label"], "a firewall");
    assert_eq!(saved["clients"][0]["pauses"][0]["label"], "a bug");

    for label in ["", "two\nlines", &"long ".repeat(20)] {
        let errors = leaseline::Document::from_value(file(label)).unwrap_err().to_string();
        assert!(errors.contains("faults[0].label") && errors.contains("1 to 60"), "{errors}");
    }
}

#[test]
fn the_page_lists_at_most_twenty_incidents() {
    let groups: Value = serde_json::from_str(&files::read("scripts/incidents.json")).unwrap();
    let lists = groups.as_object().unwrap().values();
    let names: Vec<_> = lists.flat_map(|names| names.as_array().unwrap()).collect();
    assert!(names.len() <= 20);
    for name in names {
        assert!(
            files::exists(&format!("scenarios/cases/{}.json", name.as_str().unwrap())),
            "{name}"
        );
    }
}

#[test]
fn a_busy_playground_leaves_the_writes_to_their_rows() {
    let layout = Layout { steady: true, has_table: true, ..Layout::full(1160) };
    for seed in 0..leaseline_verify::cases(300) {
        let run = leaseline_verify::reasons::crowded_run(seed).explain().unwrap();
        for write in run.writes() {
            let row = run.report.table.rows.iter().find(|row| row.record == write.record).unwrap();
            assert_eq!(Sign::from_row(row), Some(Sign::from_operation(&run.report, write)));
        }
        if run.plan.run_info.client_count < 4 {
            continue;
        }
        let scene = Scene::new(&run, &layout);
        let count = |word| scene.labels().filter(|label| label.text.contains(word)).count();
        assert_eq!(["accepted", "rejected"].map(count), [0, 0], "seed {seed}");
        assert!(
            ["waiting for", "working", "think"].map(count).iter().all(|n| *n <= 1),
            "seed {seed}"
        );
    }
}
