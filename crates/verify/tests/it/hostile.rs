//! Checks that valid links cannot ask for unlimited drawing or judging.

use leaseline_course::judge::{Grader, grades_to_csv, parse_submissions};
use leaseline_draw::view::{Folding, Layout, Scene};
use leaseline_engine::Document;
use leaseline_engine::scenario::ViewMode;
use leaseline_engine::scenario::link::decode;
use leaseline_engine::sim::time::{Instant, TimeRange};
use leaseline_engine::verdict::FindingId;
use leaseline_verify::fixtures::run;
use leaseline_verify::fuzz::{assert_draws, assert_judges};
use leaseline_verify::{files, hostile_links};
use serde_json::json;

const NOTICE: &str = "This run is too long to draw.";
/// The widths of the timeline on a phone and on a desktop, in pixels.
const NARROW: u32 = 390;
const WIDE: u32 = 1034;
const VIEWS: [ViewMode; 2] = [ViewMode::Simple, ViewMode::Detailed];

fn has_notice(scene: &Scene) -> bool {
    scene.labels().any(|label| label.text == NOTICE)
}

#[test]
fn a_run_that_is_too_long_to_draw_says_so() {
    for file in hostile_links::long_runs() {
        let scenario = decode(&file.link()).expect(file.name).scenario;
        let run = scenario.run().expect(file.name);
        for view in VIEWS {
            let svg = assert_draws(&scenario, &run, &Layout::full(NARROW).with_view(view));
            assert!(svg.contains(NOTICE), "{}, {view:?}", file.name);
        }
    }
}

#[test]
fn a_long_run_is_drawn_in_full_while_its_renewals_are_folded() {
    // Folding draws a series of repeated requests as one shape.
    let file = json!({
        "leaseline": 1,
        "resources": [{ "name": "db" }],
        "clients": [
            {
                "name": "A",
                "lease": { "renew_every": "1s" },
                "steps": [
                    { "acquire": {} },
                    { "work": "1200s" },
                    { "write": "a" },
                    { "release": {} },
                ],
            },
            {
                "name": "B",
                "starts": "1s",
                "lease": { "retry_every": "1s" },
                "steps": [{ "acquire": {} }],
            },
        ],
    });
    let run = run(&file);
    for view in VIEWS {
        assert!(!has_notice(&Scene::new(&run, &Layout::full(WIDE).with_view(view))), "{view:?}");
    }

    let mut unfolded = Layout::full(WIDE).with_view(ViewMode::Detailed);
    unfolded.layers.folds = Folding::Nothing;
    assert!(has_notice(&Scene::new(&run, &unfolded)));

    let seconds = |seconds: u64| Instant::from_micros(seconds * 1_000_000);
    let window = TimeRange::new(seconds(1190), seconds(1200));
    let zoomed = Scene::new(&run, &Layout { range: Some(window), ..unfolded });
    assert_eq!(zoomed.frame.scale.range(), window, "zooming in reaches the rest");
    assert!(!has_notice(&zoomed));
}

#[test]
fn no_shipped_scenario_is_too_long_to_draw() {
    let mut layout = Layout::full(WIDE).with_view(ViewMode::Detailed);
    layout.layers.folds = Folding::Nothing;
    for path in files::walk("scenarios").into_iter().filter(|path| path.ends_with(".json")) {
        let document = Document::parse(&files::read(&path)).expect(&path);
        let variants = document.variants.iter().map(|variant| &variant.scenario);
        let steps = document.lesson.iter().flat_map(|lesson| &lesson.steps);
        for scenario in variants.chain(steps.map(|step| &step.scenario)).chain([&document.scenario])
        {
            assert!(!has_notice(&Scene::new(&scenario.run().expect(&path), &layout)), "{path}");
        }
    }
}

#[test]
fn a_task_that_is_too_long_to_judge_says_so() {
    for file in hostile_links::long_tasks() {
        let feedback = assert_judges(&decode(&file.link()).expect(file.name));
        assert!(
            feedback.as_ref().is_some_and(|text| text.contains("too long")),
            "{}: {feedback:?}",
            file.name
        );
    }
}

#[test]
fn a_solution_cannot_hide_a_formula_after_a_semicolon() {
    let read = |extension| {
        files::read(&format!("crates/verify/hostile/formula-after-semicolon.{extension}"))
    };
    let mut grader = Grader::new(Document::parse(&read("json")).unwrap()).unwrap();
    let submissions = parse_submissions(&read("txt")).unwrap();
    let csv = grades_to_csv(&[grader.grade(&submissions[0])]);

    // Some spreadsheets split cells at semicolons. An apostrophe keeps a cell from being a formula.
    assert!(csv.contains(";'="), "{csv}");
    assert!(
        !csv.split([',', ';']).any(|cell| cell.trim_start_matches('"').starts_with('=')),
        "{csv}"
    );
}

#[test]
fn timers_that_leave_no_record_cannot_keep_a_run_going() {
    let file = json!({
        "leaseline": 1,
        "service": { "system": "advisory-lock", "keepalive_idle": "1us" },
        "clients": [{ "name": "A", "steps": [{ "acquire": {} }, { "work": "10s" }] }],
    });
    let report = Document::from_value(file).unwrap().scenario.run().unwrap().report;
    assert!(report.findings.iter().any(|finding| finding.id == FindingId::RunTruncated));
}
