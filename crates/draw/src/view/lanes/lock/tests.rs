//! The timeline of lock scenarios.

use leaseline_engine::Run;
use leaseline_engine::model::resource::Check;
use leaseline_engine::model::service::System;
use leaseline_engine::scenario::ViewMode;
use leaseline_engine::sim::id::ProcessId;
use leaseline_engine::sim::protocol::{MessageName, RequestKind};
use leaseline_engine::sim::time::TimeRange;
use leaseline_engine::trace::describe::service_heading;

use crate::view::canvas::options::SceneOptions;
use crate::view::geometry::layout::{Folding, Layout};
use crate::view::geometry::px::{Area, Point, Span, px};
use crate::view::geometry::shape::{Appearance, Arrow, Delivery, Figure, Shape, Sign, Subject};
use crate::view::interaction::gesture::TimelineItem;
use crate::view::scene::Scene;
use crate::view::tests::{
    gallery_run, has_text, label_defects, paused_holder, points, rects, run_json, tenths,
};
use crate::view::{Pointer, PointerTarget};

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

const LAYOUT: Layout = Layout::full(868);

// The lanes of a scenario with two clients.
const LANE_A: usize = 0;
const LANE_B: usize = 1;
const LANE_SERVICE: usize = 2;

fn wide_scene(run: &Run) -> Scene {
    Scene::new(run, &Layout::full(1034))
}

/// Returns the position and the symbol of each read and write.
fn signs(scene: &Scene) -> Vec<(Point, Sign)> {
    let sign = |figure: &Figure| match figure.subject {
        Subject::Operation { at, sign, .. } => Some((at, sign)),
        _ => None,
    };
    scene.figures().filter_map(sign).collect()
}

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
        let layout = Layout::full(width);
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
    assert_eq!([write.from.x, write.to.x], [39, 60].map(|at| scene.frame.x(tenths(at))));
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
        &["partition", "renewal dropped"],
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
    assert_has_labels(
        &bank_run(Extras { settings, faults, ..PLAIN }),
        &["no response", "released"],
    );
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

#[test]
fn any_token_check_makes_a_fence() {
    let mut run = paused_holder();
    run.plan.run_info.checks[0].insert(0, Check::IdempotencyKey);
    assert!(!points(&wide_scene(&run), "step").is_empty());
}

/// Returns a run in which A deposits $50 between B's read and B's deposit of $20.
fn interleaved_deposits(fence_on: &str, faults: &str) -> Run {
    run_json(&format!(
        r#"{{ "leaseline": 1, "until": "20s", "faults": [{faults}],
        "resources": [{{ "name": "account", "initial": 100, "unit": "$", "check": "token", "fence_on": "{fence_on}" }}],
        "clients": [
          {{ "name": "A", "pauses": [{{ "at": "1s", "for": "12s" }}],
             "steps": [{{ "acquire": {{}} }}, {{ "read": {{}} }}, {{ "work": "1s" }}, {{ "write": {{ "add": 50 }} }}] }},
          {{ "name": "B", "starts": "11s",
             "steps": [{{ "acquire": {{}} }}, {{ "read": {{}} }}, {{ "work": "4s" }}, {{ "write": {{ "add": 20 }} }}] }}] }}"#
    ))
}

#[test]
fn lost_update_is_marked_with_its_cost() {
    let scene = wide_scene(&interleaved_deposits("writes", ""));
    assert!(matches!(signs(&scene)[..], [.., (_, Sign::Harmful), (_, Sign::Harmful)]));
    assert!(has_text(&scene, "$50 lost"));
}

#[test]
fn fence_rises_with_a_fenced_read_and_drops_with_a_restart() {
    let restart = r#"{ "at": "12.5s", "forget_fence": { "resource": "account" } }"#;
    let scene = wide_scene(&interleaved_deposits("reads-and-writes", restart));
    let fence = points(&scene, "step");
    // The y axis points down.
    let drop = fence.windows(2).find(|pair| pair[0].y < pair[1].y).expect("the fence drops");
    assert_eq!(drop[0].x, scene.frame.x(tenths(125)));
    assert_eq!(points(&scene, "lost crash")[0].x, drop[0].x);
}

#[test]
fn options_rename_lanes_and_tokens() {
    let headings = &[("service".to_owned(), "voters".to_owned())];
    let options = SceneOptions { headings, token_name: Some("term"), ..SceneOptions::default() };
    let scene = Scene::with_options(&paused_holder(), &Layout::full(1034), options);
    assert!(
        has_text(&scene, "Voters") && has_text(&scene, "term 34") && !has_text(&scene, "token")
    );
}

#[test]
fn zooming_clips_to_the_visible_range() {
    let range = Some(TimeRange::new(tenths(100), tenths(130)));
    let scene = Scene::new(&paused_holder(), &Layout { range, ..Layout::full(1034) });
    let plot = scene.frame.plot();
    assert_eq!(
        rects(&scene.lanes[LANE_SERVICE], Appearance::nth(1).solid())[0].right(),
        plot.right()
    );
    assert_eq!(signs(&scene).len(), 1);
    for figure in scene.figures() {
        if let Subject::Message(arrow) = figure.subject {
            assert!(plot.grown(px(1)).covers(Area::between(arrow.from, arrow.to)), "{arrow:?}");
        }
    }
}

/// Runs a scenario in which A pauses while holding the lock, and B and C wait for the lock.
/// B's round trip is longer than the retry interval of a polling client.
fn three_clients(system: System) -> Run {
    run_json(&format!(
        r#"{{"leaseline":1,"title":"","until":"100s","service":{{"system":"{}"}},
        "resources":[{{"name":"storage","check":"none"}}],
        "network":{{"one_way":"100ms","links":[{{"between":["B","service"],"one_way":"300ms"}}]}},
        "clients":[{{"name":"A","steps":[{{"acquire":{{}}}},{{"work":"70s"}}],
                "pauses":[{{"at":"5s","for":"60s"}}]}},
            {{"name":"B","starts":"1s","steps":[{{"acquire":{{}}}},{{"work":"1s"}}]}},
            {{"name":"C","starts":"2s","steps":[{{"acquire":{{}}}},{{"work":"1s"}}]}}]}}"#,
        system.keyword,
    ))
}

#[test]
fn labels_do_not_overlap_with_any_lock_service() {
    for system in System::ALL {
        let run = three_clients(*system);
        for layout in [Layout::full(1034), Layout::full(390), Layout::minimal(760)] {
            assert_eq!(label_defects(system.keyword, &run, &layout), Vec::<String>::new());
        }
    }
}

#[test]
fn narrow_headings_drop_the_words_that_names_share() {
    let mut run = paused_holder();
    run.plan.run_info.names.splice(..2, texts!["warehouse-worker-oslo", "warehouse-worker-rio"]);
    let lanes = Scene::new(&run, &Layout::full(390)).lanes;
    let heading = |lane: usize| lanes[lane].labels().next().unwrap().text.clone();
    assert_eq!([LANE_A, LANE_B].map(heading), ["oslo", "rio"]);
}

#[test]
fn service_lane_is_not_named_after_its_first_node() {
    let run = run_json(
        r#"{ "leaseline": 1, "service": { "system": "redlock" },
             "clients": [{ "name": "A", "steps": [{ "acquire": {} }] }] }"#,
    );
    let scene = Scene::new(&run, &Layout::full(1034));
    let info = &run.plan.run_info;
    let heading = scene.lane(info.service()).unwrap().labels().next().unwrap();
    assert_eq!(heading.text, service_heading(info));
}

#[test]
fn the_band_covers_the_time_in_which_both_think_they_hold_the_lock() {
    let run = bank_run(PAUSED);
    let scene = wide_scene(&run);
    let belief_b = run.report.history.clients[LANE_B].beliefs[0].range;
    let lines = Span::new(scene.lanes[LANE_A].line, scene.lanes[LANE_B].line);
    let band = Subject::Overlap(scene.frame.area(belief_b, lines).unwrap());
    assert!(scene.figures().any(|figure| figure.subject == band));
    assert!(has_text(&scene, "both think"));
    assert!(!has_text(&wide_scene(&bank_run(PLAIN)), "both"));
}

#[test]
fn repeated_denials_are_one_arrow_until_they_are_unfolded() {
    let run = bank_run(PAUSED);
    let is_request_of_b = |name: MessageName| {
        name.client == ProcessId(1) && name.kind == RequestKind::Acquire && !name.reply
    };
    let sent = run.report.history.messages.iter().filter(|it| is_request_of_b(it.name)).count();
    let drawn = |scene| arrows(scene).iter().filter(|arrow| is_request_of_b(arrow.name)).count();

    let mut layout = LAYOUT.with_view(ViewMode::Detailed);
    let folded = Scene::new(&run, &layout);
    assert_eq!(drawn(&folded), 2, "the first denial, and the grant");
    assert!(has_text(&folded, &format!("B: denied, {} times", sent - 1)));

    layout.layers.folds = Folding::Nothing;
    let unfolded = Scene::new(&run, &layout);
    assert_eq!(drawn(&unfolded), sent);
}

#[test]
fn messages_move_no_lane_and_each_has_a_handle() {
    for system in System::ALL {
        let run = three_clients(*system);
        let scene = Scene::new(&run, &LAYOUT.with_view(ViewMode::Detailed));
        assert_eq!(scene.frame, Scene::new(&run, &LAYOUT).frame);
        assert!(!arrows(&scene).is_empty(), "{}", system.keyword);
        for Arrow { name, delivery, .. } in arrows(&scene) {
            if name.is_addressable() && delivery == Delivery::Arrived {
                assert!(scene.handle(TimelineItem::Message(name)).is_some(), "{name:?}");
            }
        }
    }
}

#[test]
fn the_arrow_and_the_labels_of_a_write_stand_for_it() {
    let scene = wide_scene(&bank_run(PAUSED));
    let write = arrows(&scene)[1];
    assert_eq!(write.name.kind, RequestKind::Write);
    let target_at = |at| scene.targets_at(at, Pointer::Mouse)[0];
    let message = PointerTarget::Message(write.name);
    assert_eq!(target_at(write.from.lerp(write.to, 0.7)), message);
    for text in ["$100 + $50", "$20 lost"] {
        let label = scene.labels().find(|label| label.text.contains(text)).unwrap();
        assert_eq!(target_at(label.area().middle()), message, "{text}");
    }
    let on_line = target_at(scene.frame.point(tenths(60), scene.lanes[LANE_B].line));
    assert!(matches!(on_line, PointerTarget::Lane { is_on_line: true, .. }));
}

#[test]
fn a_lease_that_outlasts_its_ttl_says_why() {
    let range = Some(TimeRange::new(tenths(0), tenths(400)));
    let explains = |system: &System| {
        let scene = Scene::new(&three_clients(*system), &Layout { range, ..Layout::full(1300) });
        has_text(&scene, "twice the TTL")
    };
    assert_eq!(System::ALL.iter().filter(|system| explains(system)).count(), 1);
}

#[test]
fn remarks_name_what_was_checked() {
    let scene = wide_scene(&gallery_run("ddia-lease-loop"));
    assert!(has_text(&scene, "says its clock") && has_text(&scene, "s margin"));
    assert!(has_text(&wide_scene(&gallery_run("one-invoice")), "cannot check"));
}

#[test]
fn a_denied_renewal_is_marked_when_it_arrives() {
    let settings = &format!(r#"{}"lease":{{"renew_every":"3s"}},"#, PAUSED.settings);
    let scene = wide_scene(&bank_run(Extras { settings, ..PLAIN }));
    let label = scene.labels().find(|label| label.text == "renewal denied").unwrap();
    assert!(label.area().x < scene.frame.x(tenths(165)));
}

#[test]
fn a_pause_is_drawn_up_to_the_crash_that_ends_it() {
    let faults = r#"{"at":"5s","crash":{"process":"A","restart_after":"3s"}}"#;
    let scene = wide_scene(&bank_run(Extras { faults, ..PAUSED }));
    assert_eq!(scene.lanes[LANE_A].pauses().next().unwrap().range.to, tenths(50));
}
