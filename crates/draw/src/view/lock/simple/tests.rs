//! The Simple view of lock scenarios.

use leaseline::Run;
use leaseline::sim::id::ProcessId;

use crate::view::tests::{has_text, points, run_json, tenths};
use crate::view::{
    Arrow, Delivery, Layout, Scene, SceneOptions, Shape, Sign, Subject, ViewMode, px,
};

/// Additions to the scenario of [`bank_run`], as fragments of JSON.
#[derive(Clone, Copy)]
struct Extras<'a> {
    /// Further keys of client A, each with a trailing comma.
    settings: &'a str,
    /// A step before A's write, with a trailing comma.
    step: &'a str,
    faults: &'a str,
}

const PLAIN: Extras<'static> = Extras { settings: "", step: "", faults: "" };
/// A pauses until its lease has expired and B has made its deposit.
const PAUSED: Extras<'static> =
    Extras { settings: r#""pauses":[{"at":"2s","for":"13s"}],"#, ..PLAIN };

/// Runs a scenario in which A deposits $50 and B deposits $20 into a balance of $100.
fn bank_run(Extras { settings, step, faults }: Extras<'_>) -> Run {
    run_json(&format!(
        r#"{{"leaseline":1,"until":"20s","service":{{"ttl":"10s"}},"network":{{"one_way":"100ms"}},
        "resources":[{{"name":"balance","check":"none","initial":100,"unit":"$"}}],
        "clients":[{{"name":"A",{settings}"steps":[{{"acquire":{{}}}},{{"read":{{}}}},
            {{"work":"3.5s"}},{step}{{"write":{{"add":50}}}},{{"release":{{}}}}]}},
          {{"name":"B","starts":"2s","steps":[{{"acquire":{{}}}},{{"read":{{}}}},{{"work":"3s"}},
            {{"write":{{"add":20}}}},{{"release":{{}}}}]}}],
        "faults":[{faults}]}}"#
    ))
}

const LAYOUT: Layout = Layout::full(868).with_view(ViewMode::Simple);

fn arrows(scene: &Scene) -> Vec<Arrow> {
    let arrow =
        |subject: &_| if let Subject::Message(arrow) = subject { Some(*arrow) } else { None };
    scene.figures().filter_map(|figure| arrow(&figure.subject)).collect()
}

#[track_caller]
fn assert_has_labels(run: &Run, texts: &[&str]) {
    let scene = Scene::new(run, &LAYOUT);
    for text in texts {
        assert!(has_text(&scene, text), "{text}");
    }
}

#[test]
fn the_data_lies_between_the_clients_at_every_width() {
    for width in [868, 390] {
        let layout = Layout::full(width).with_view(ViewMode::Simple);
        let mut scene = Scene::new(&bank_run(PAUSED), &layout);
        assert_eq!(scene.frame.pixel_size().x, px(width as i32));
        let points_down: Vec<_> =
            arrows(&scene).iter().map(|arrow| arrow.to.y > arrow.from.y).collect();
        // A reads and writes from above the data, and B from below.
        assert_eq!(points_down, [false, true, true, false]);

        scene.lanes.sort_by_key(|lane| lane.area.y);
        let names: Vec<_> = scene.lanes.iter().map(|lane| &lane.name).collect();
        assert_eq!(names, ["service", "A", "balance", "B"]);
    }
}

#[test]
fn key_events_are_labeled() {
    assert_has_labels(&bank_run(PLAIN), &["reads $150", "writes $170", "10-second limit"]);
    assert_has_labels(&bank_run(PAUSED), &["expires", "A has no idea", "writes $100 + $50"]);

    let check = r#"{"check":"service"},"#;
    assert_has_labels(&bank_run(Extras { step: check, ..PLAIN }), &["still mine? yes"]);
    assert_has_labels(&bank_run(Extras { step: check, ..PAUSED }), &["still mine? no", "quits"]);

    let crash = r#"{"at":"3s","crash":{"process":"A"}}"#;
    assert_has_labels(
        &bank_run(Extras { faults: crash, ..PLAIN }),
        &["crashes", "write never sent"],
    );
}

#[test]
fn a_delayed_write_slants() {
    let delay = r#"{"delay":{"message":"A.write#1","by":"2s"}}"#;
    let run = bank_run(Extras { faults: delay, ..PLAIN });
    let scene = Scene::new(&run, &LAYOUT);
    let [read, write, ..] = arrows(&scene)[..] else { panic!("arrows are missing") };
    assert_eq!(read.from.x, read.to.x);
    // The write leaves at 3.9 s, and takes 2 s longer than the usual 100 ms.
    assert_eq!([write.from.x, write.to.x], [39, 60].map(|at| scene.frame.along(tenths(at))));
}

#[test]
fn lost_messages_stay_visible() {
    for message in ["A.read#1", "A.read#1.reply", "A.write#1", "A.write#1.reply"] {
        let fault = format!(r#"{{"drop":{{"message":"{message}"}}}}"#);
        let run = bank_run(Extras { faults: &fault, ..PLAIN });
        let arrows = arrows(&Scene::new(&run, &LAYOUT));
        assert!(arrows.iter().any(|arrow| arrow.delivery == Delivery::Lost), "{message}");
    }
}

#[test]
fn renewals_are_notches() {
    let renews = r#""lease":{"renew_every":"3s"},"#;
    let scene = Scene::new(&bank_run(Extras { settings: renews, ..PLAIN }), &LAYOUT);
    assert_eq!(points(&scene, "notch").len(), 3, "one notch, which has three corners");
    assert_eq!(arrows(&scene).len(), 4, "only the reads and writes have arrows");

    let outage = r#"{"at":"2s","for":"5s","partition":{"between":["A","service"]}}"#;
    assert_has_labels(
        &bank_run(Extras { settings: renews, faults: outage, ..PLAIN }),
        &["partition", "renewal lost"],
    );
}

#[test]
fn lanes_and_messages_can_be_hidden() {
    let run = bank_run(PLAIN);
    let all = arrows(&Scene::new(&run, &LAYOUT));
    let options = SceneOptions {
        hidden_lanes: &[ProcessId(1)],
        hidden_messages: &[all[0].name],
        ..SceneOptions::default()
    };
    let scene = Scene::with_options(&run, &LAYOUT, options);
    assert_eq!(scene.lanes.len(), 3);
    assert_eq!(arrows(&scene), [all[1]], "only A's write is left");
}

#[test]
fn a_delayed_lock_request_is_drawn() {
    let delay = r#"{"delay":{"message":"A.acquire#1","by":"4s"}}"#;
    assert_has_labels(&bank_run(Extras { faults: delay, ..PLAIN }), &["lock request delayed by 4"]);
}

#[test]
fn a_client_that_gives_up_on_its_write_is_seen_to_release() {
    let settings = r#""lease":{"request_timeout":"3s","retries":0},"#;
    let faults = r#"{"delay":{"message":"A.write#1","by":"12s"}}"#;
    assert_has_labels(&bank_run(Extras { settings, faults, ..PLAIN }), &["gives up", "released"]);
}

#[test]
fn a_series_of_writes_is_a_band_that_leaves_out_the_first_harm() {
    let run = run_json(
        r#"{"leaseline":1,"until":"20s","service":{"ttl":"10s"},"network":{"one_way":"1ms"},
        "resources":[{"name":"storage","check":"none"}],
        "clients":[{"name":"A","lease":{"loss_detection":"never"},"steps":[{"acquire":{}},
            {"repeat":{"times":36,"steps":[{"work":"500ms"},{"write":"a"}]}}]},
          {"name":"B","starts":"10.2s","steps":[{"acquire":{}},{"write":"b"}]}]}"#,
    );
    let harm_count = |scene: &Scene| {
        let is_harm = |shape: &&Shape| matches!(shape, Shape::Sign { sign: Sign::Harmful, .. });
        scene.shapes().filter(is_harm).count()
    };
    let wide = Scene::new(&run, &Layout { width: 1284, ..LAYOUT });
    assert_eq!(harm_count(&wide), 2);
    assert!(has_text(&wide, "15 writes") && arrows(&wide).len() <= 5);

    // A short band shares the arrow and the labels of the first harm.
    let narrow = Scene::new(&run, &Layout { width: 700, ..LAYOUT });
    assert_eq!(harm_count(&narrow), 1);
    assert!(has_text(&narrow, "then 15 more"));
}

#[test]
fn clients_read_in_order_and_the_first_stays_in_place() {
    let run = crate::view::tests::gallery_run("release-without-owner-check");
    let mut scene = Scene::new(&run, &Layout { steady: true, ..LAYOUT });
    scene.lanes.sort_by_key(|lane| lane.area.y);
    let names: Vec<_> = scene.lanes.iter().map(|lane| &lane.name).collect();
    assert_eq!(names, ["service", "A", "storage", "B", "C"]);
}
