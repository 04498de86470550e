//! Tests that drawings do not mislead, on every shipped scenario and on random ones.

use fastrand::Rng;
use leaseline_analysis::Analyze as _;
use leaseline_draw::view::{Layers, Layout, Scene, SceneOptions, Shape, Sign, Strip, Subject, px};
use leaseline_engine::Run;
use leaseline_engine::Scenario;
use leaseline_engine::scenario::ViewMode;
use leaseline_engine::sim::time::Duration;
use leaseline_verify::drawing::{defects, layouts};
use leaseline_verify::fixtures::{load, parse, versions};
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
    let scenario = leaseline_engine::Document::from_value(file("a firewall")).unwrap().scenario;
    let saved = leaseline_engine::scenario::print(&scenario);
    assert_eq!(saved["faults"][0]["label"], "a firewall");
    assert_eq!(saved["clients"][0]["pauses"][0]["label"], "a bug");

    for label in ["", "two\nlines", &"long ".repeat(20)] {
        let errors = leaseline_engine::Document::from_value(file(label)).unwrap_err().to_string();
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
fn a_busy_playground_labels_only_harmful_and_rejected_writes() {
    let layout = Layout { steady: true, has_table: true, ..Layout::full(1160) };
    let mut eventful = 0;
    let mut labeled = 0;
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
        let signs = run.report.table.rows.iter().filter_map(Sign::from_row);
        let own = signs.filter(|sign| matches!(sign, Sign::Harmful | Sign::Rejected)).count();
        let is_decision = |text: &str| {
            text.starts_with("accepted") || text == "rejected" || text.contains(": rejected")
        };
        let labels = scene.labels().filter(|label| is_decision(&label.text)).count();
        assert!(labels <= own, "seed {seed}");
        eventful += own;
        labeled += labels;
        assert!(
            ["waiting for", "working", "think"].map(count).iter().all(|n| *n <= 1),
            "seed {seed}"
        );
    }
    assert!(labeled * 3 >= eventful * 2, "{labeled} of {eventful}");
}

fn texts(scene: &Scene) -> Vec<String> {
    scene.labels().map(|label| label.whole_text().to_owned()).collect()
}

#[test]
fn the_first_overlap_of_a_figure_always_has_its_label() {
    for seed in 0..cases(300) {
        let run = crowded_run(seed).explain().unwrap();
        let scene = Scene::new(&run, &Layout::full(760));
        let has_band = scene.figures().any(|it| matches!(it.subject, Subject::Overlap(_)));
        let has_label = texts(&scene).iter().any(|text| text.contains("think they"));
        assert_eq!(has_band, has_label, "seed {seed}");
    }
}

#[test]
fn a_figure_leaves_out_a_resource_that_nothing_uses() {
    let steps = json!([{ "acquire": {} }, { "work": "3s" }, { "release": {} }]);
    let file = json!({
        "leaseline": 1,
        "resources": [{ "name": "storage" }],
        "clients": [{ "name": "Server 3", "steps": steps }, { "name": "Server 7", "steps": steps }],
    });
    let run = parse(&file).explain().unwrap();
    let has_storage = |layers| {
        let scene = Scene::new(&run, &Layout { layers, ..Layout::full(760) });
        scene.lanes.iter().any(|lane| lane.name == "storage")
    };
    assert!(has_storage(Layers::DEFAULT));
    assert!(!has_storage(Layers::of_picture(&run, ViewMode::Simple)));
}

#[test]
fn a_balance_shows_an_outdated_read_and_a_deposit_that_is_still_owed() {
    let document = load("crates/verify/tests/it/pictures/early-pause.json");
    let layout = Layout { steady: true, has_table: true, ..Layout::full(1000) };
    let mut short = document.scenario.clone();
    short.clients[0].pauses[0].duration = Duration::from_millis(7600);
    let run = short.explain().unwrap();
    let is_note = |text: &String| text == "B's read is out of date" || text == "outdated read";
    assert!(texts(&Scene::new(&run, &layout)).iter().any(is_note));
    let [late, harmful] = &run.report.table.rows[..] else { panic!("two writes") };
    assert_eq!(harmful.outdated_by.map(|write| write.at), Some(late.at));
    assert!(harmful.cells(&run.plan.run_info).remark.contains("out of date after A's write"));

    let fenced = picture_run("harmless-missing");
    assert!(texts(&Scene::new(&fenced, &layout)).contains(&"A’s $50 was rejected".to_owned()));
    assert!(
        texts(&Scene::new(&fenced, &playground(390, 530))).contains(&"$50 rejected".to_owned())
    );
}

fn picture_run(name: &str) -> Run {
    load(&format!("crates/verify/tests/it/pictures/{name}.json"))
        .scenario
        .explain()
        .expect("a valid scenario")
}

fn playground(width: u32, height: u32) -> Layout {
    Layout { steady: true, has_table: true, max_height: Some(height), ..Layout::full(width) }
}

#[test]
fn four_clients_are_in_order_and_use_the_height_for_their_labels() {
    let scene = Scene::new(&picture_run("four-clients"), &playground(1086, 640));
    assert!(scene.lanes[..4].is_sorted_by_key(|lane| lane.line));
    assert!((px(560)..=px(640)).contains(&scene.frame.pixel_size().y));
    let all = texts(&scene).join("\n");
    for label in ["writes $150", "writes $190", "partition", "think they"] {
        assert!(all.contains(label), "{label}: {all}");
    }
}

#[test]
fn a_slow_link_to_every_server_names_none_and_a_repeated_release_has_one_label() {
    let all =
        texts(&Scene::new(&picture_run("redlock-slow-link"), &playground(1012, 490))).join("\n");
    assert!(all.contains("slow link") && !all.contains("node-1"), "{all}");
    assert_eq!(all.matches("B releases").count(), 1);
}

/// Returns the labels that a line with one of the `classes` comes within `margin` pixels of.
fn struck_labels(scene: &Scene, classes: &[&str], margin: i32) -> Vec<String> {
    let mut struck = Vec::new();
    for shape in scene.shapes() {
        let Shape::Lines { lines, class } = shape else { continue };
        if class.to_string().split(' ').any(|name| classes.contains(&name)) {
            for &(from, to) in lines {
                let near = scene
                    .labels()
                    .filter(|it| it.area().grown(px(margin)).intersects_line(from, to));
                struck.extend(near.map(|label| label.text.clone()));
            }
        }
    }
    struck
}

#[test]
fn labels_keep_off_leader_lines_and_the_lines_of_clients() {
    let document = load("scenarios/two-deposits.json");
    for scenario in [document.variant("fenced").unwrap().scenario, document.scenario] {
        let scene = Scene::new(&scenario.explain().unwrap(), &playground(390, 530));
        assert_eq!(struck_labels(&scene, &["lead", "outdated"], -1), [""; 0]);
    }
    for width in (600..=1000).step_by(40) {
        let scene = Scene::new(&picture_run("label-on-the-line"), &Layout::full(width));
        assert_eq!(struck_labels(&scene, &["working", "waiting"], 3), [""; 0], "{width}");
    }
}

#[test]
fn a_strip_has_bars_with_words() {
    let layout = Layout { steady: true, has_table: true, ..Layout::full(1000) };
    for seed in 0..cases(40) {
        let scenario = crowded_run(seed);
        let run = scenario.explain().unwrap();
        let strip = Strip::of_main_handle(&scenario, &run);
        let draw = |strip| {
            let options = SceneOptions { strip: Some(strip), ..SceneOptions::default() };
            Scene::with_options(&run, &layout, options)
        };
        let scene = draw(&strip);
        let empty = Strip::empty(&scenario);
        assert_eq!(scene.frame.size, draw(&empty).frame.size, "seed {seed}");

        let Some(area) = scene.strip_area else { continue };
        let labels: Vec<_> = scene.labels().filter(|it| area.covers(it.area())).collect();
        assert!(labels.iter().all(|it| it.text.contains(char::is_alphabetic)), "seed {seed}");
        for shape in scene.shapes() {
            if let Shape::Rect { area: bar, .. } = shape
                && area.covers(*bar)
                && bar.w > px(80)
            {
                assert!(labels.iter().any(|it| bar.overlaps(it.area())), "seed {seed}");
            }
        }
    }
}
