//! The geometry of lock scenarios.

use leaseline::Run;
use leaseline::course::gallery::gallery_entry;
use leaseline::model::resource::{Check, ResourceKind};
use leaseline::model::service::System;
use leaseline::sim::id::ProcessId;
use leaseline::sim::time::TimeRange;
use leaseline::trace::describe::service_heading;

use crate::view::tests::{
    gallery_run, has_text, label_defects, paused_holder, points, rects, run_json, tenths,
    unfenced_paused_holder,
};
use crate::view::{
    Appearance, Area, Bracket, Figure, FoldKind, Folding, Lane, Layers, Layout, Point, Px, Scene,
    SceneOptions, Sign, Subject, px,
};

// The lanes of the textbook scenario, `paused_holder`, whose doc comment gives its times.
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

fn count_labels(lane: &Lane, text: &str) -> usize {
    lane.labels().filter(|label| label.text == text).count()
}

#[test]
fn pause_is_positioned_by_its_times() {
    let scene = wide_scene(&paused_holder());
    let pause = scene.lanes[LANE_A].pauses().next().unwrap();
    assert_eq!(pause.range, TimeRange::new(tenths(42), tenths(152)));
    // The axis starts at 132 px and maps 22 s to 878 px.
    let along = |seconds: f64| Px::nearest(132.0 + seconds / 22.0 * 878.0);
    assert_eq!((pause.area.x, pause.area.right()), (along(4.2), along(15.2)));
    // A's write falls due during the pause.
    assert_eq!(points(&scene, "due")[0].x, along(9.0));
}

#[test]
fn belief_is_split_at_the_true_expiry() {
    let scene = wide_scene(&paused_holder());
    let appearance = Appearance::nth(0);
    // A learns of its grant at 0.6 s, and of its loss at 15.4 s.
    let start = scene.frame.along(tenths(6));
    let expiry = scene.frame.along(tenths(105));
    let end = scene.frame.along(tenths(154));
    let correct = rects(&scene.lanes[LANE_A], appearance.tint())[0];
    let late = rects(&scene.lanes[LANE_A], "late")[0];
    assert_eq!([correct.x, correct.right(), late.x, late.right()], [start, expiry, expiry, end]);
    assert_eq!(points(&scene, "guide")[0].x, expiry);
    assert_eq!(rects(&scene.lanes[LANE_SERVICE], appearance.solid())[0].right(), expiry);
}

#[test]
fn overlap_spans_both_beliefs() {
    let scene = wide_scene(&paused_holder());
    let belief_a = rects(&scene.lanes[LANE_A], "late")[0];
    let belief_b = rects(&scene.lanes[LANE_B], Appearance::nth(1).tint())[0];
    let top_left = Point::new(belief_b.x, belief_a.y);
    let area = Area::between(top_left, Point::new(belief_a.right(), belief_b.bottom()));
    assert!(scene.figures().any(|figure| figure.subject == Subject::Overlap(area)));
    assert!(!points(&scene, "dim").is_empty(), "arrows mark the overlap's length");
}

#[test]
fn late_write_lands_below_the_raised_fence() {
    let scene = wide_scene(&paused_holder());
    // The fence's line has the class `step`. It rises with B's write at 12 s.
    let [_, low, high, _] = points(&scene, "step")[..] else { panic!("expected one rise") };
    let [(accepted, Sign::Accepted), (rejected, Sign::Rejected)] = signs(&scene)[..] else {
        panic!("expected an accepted write and then a rejected one")
    };
    assert_eq!([low.x, high.x], [scene.frame.along(tenths(120)); 2]);
    assert_eq!(rejected.x, scene.frame.along(tenths(153)));
    assert_eq!(accepted, high);
    assert!(high.y < low.y && high.y < rejected.y);
    assert_eq!(points(&scene, "tip barred").len(), 3, "the rejection has the fence's color");
    assert_eq!(
        count_labels(&scene.lanes[LANE_B], "34"),
        2,
        "the grant and the write carry the token"
    );
}

#[test]
fn any_token_check_makes_a_fence() {
    let mut run = paused_holder();
    run.plan.run_info.checks[0].insert(0, Check::IdempotencyKey);
    assert!(!points(&wide_scene(&run), "step").is_empty());
}

#[test]
fn unfenced_stale_write_is_marked() {
    let scene = wide_scene(&unfenced_paused_holder());
    assert!(points(&scene, "step").is_empty() && has_text(&scene, "no fence"));
    let (_, late_write) = signs(&scene)[1];
    assert_eq!(late_write, Sign::Harmful);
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
    let writes = signs(&scene).into_iter().map(|(_, sign)| sign).filter(|sign| *sign != Sign::Read);
    assert_eq!(Vec::from_iter(writes), [Sign::Late, Sign::Harmful]);
    assert!(has_text(&scene, "$50 lost"));
}

#[test]
fn fence_rises_with_a_fenced_read_and_drops_with_a_restart() {
    let restart = r#"{ "at": "12.5s", "forget_fence": { "resource": "account" } }"#;
    let scene = wide_scene(&interleaved_deposits("reads-and-writes", restart));
    let fence = points(&scene, "step");
    // The y axis points down.
    let drop = fence.windows(2).find(|pair| pair[0].y < pair[1].y).expect("the fence drops");
    assert_eq!(drop[0].x, scene.frame.along(tenths(125)));
    assert_eq!(points(&scene, "lost crash")[0].x, drop[0].x);
}

#[test]
fn every_double_charge_is_marked_and_none_is_folded() {
    let run = gallery_run("billing-twice");
    let warnings = signs(&wide_scene(&run)).into_iter().filter(|(_, sign)| *sign == Sign::Harmful);
    assert!(run.report.metrics.duplicate_effects > 0);
    assert_eq!(warnings.count(), run.report.metrics.duplicate_effects as usize);
}

#[test]
fn vertical_layout_swaps_the_coordinates() {
    let scene = Scene::new(&paused_holder(), &Layout::full(390));
    let pause = scene.lanes[LANE_A].pauses().next().unwrap().area;
    assert_eq!((scene.frame.size.x, pause.y), (px(390), scene.frame.along(tenths(42))));
    assert!(has_text(&scene, "GC pause"));
    assert!(pause.h > pause.w && scene.lanes[LANE_A].area.x < scene.lanes[LANE_B].area.x);
}

#[test]
fn key_labels_appear_at_every_width() {
    for layout in [Layout::full(1034), Layout::full(980), Layout::minimal(760), Layout::full(390)] {
        let scene = Scene::new(&paused_holder(), &layout);
        for text in ["33 < 34: rejected", "both", "4.1\u{a0}s", "#33", "#34"] {
            assert!(has_text(&scene, text), "{text} at {}", layout.width);
        }
    }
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

#[test]
fn external_api_has_no_token_chart() {
    let scene = wide_scene(&gallery_run("billing-twice, never asks"));
    assert!(["step", "no-fence", "level"].iter().all(|class| points(&scene, *class).is_empty()));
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
fn waiters_are_drawn_in_the_queue_without_timeout_labels() {
    let mut queues = 0;
    for system in System::ALL {
        let run = three_clients(*system);
        let scene = wide_scene(&run);
        let waiters = &run.report.history.waiters;
        let has_queue = waiters.iter().any(|waiter| waiter.in_queue);
        for text in ["next: B", "then: C"] {
            assert_eq!(has_text(&scene, text), has_queue, "{}", system.keyword);
        }
        queues += usize::from(has_queue);

        // B's slow responses must not be labeled as timeouts while it waits.
        if let Some(waiter) = waiters.iter().find(|waiter| waiter.client == ProcessId(1)) {
            let until = scene.frame.along(waiter.range.to);
            let mut earlier = scene.lanes[LANE_B].labels().filter(|label| label.at.x < until);
            assert!(!earlier.any(|label| label.text.contains("no response")), "{}", system.keyword);
        }
    }
    assert!(queues > 1, "several lock services have a queue");
}

#[test]
fn overtime_and_lock_delay_are_distinct() {
    let mut overtimes = 0;
    let mut delays = 0;
    for system in System::ALL {
        let run = three_clients(*system);
        let scene = wide_scene(&run);
        let history = &run.report.history;
        let service = scene.lane(run.plan.run_info.service()).unwrap();
        let drawn = rects(service, Appearance::nth(0).tint().with("overtime"));
        let drawn_span = drawn.first().map(|area| scene.frame.orientation.span_along(*area));
        let expected = history.grants[0].overtime().map(|range| scene.frame.span(range));
        assert_eq!(drawn_span, expected, "{}", system.keyword);
        assert_eq!(rects(service, "delay").len(), history.lock_delays.len());
        overtimes += drawn.len();
        delays += history.lock_delays.len();
    }
    assert!(overtimes > 1 && delays > 0, "{overtimes}, {delays}");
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
fn adjacent_writes_share_a_label() {
    let mut run = gallery_run("billing-twice, never asks");
    run.plan.run_info.kinds[0] = ResourceKind::Log;
    let scene = wide_scene(&run);
    for text in ["“charge customer 1” to “charge customer 3”", "same values"] {
        assert_eq!(count_labels(scene.lanes.last().unwrap(), text), 1, "{text}");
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
fn truncated_names_stay_distinct() {
    let mut run = paused_holder();
    run.plan.run_info.service = Some("Some service");
    run.plan.run_info.names.splice(..2, texts!["controller-1", "controller-2"]);
    let headings = |width| -> Vec<_> {
        let lanes = Scene::new(&run, &Layout::full(width)).lanes;
        lanes.iter().map(|lane| lane.labels().next().unwrap().text.clone()).collect()
    };
    assert_eq!(headings(1034)[..3], ["controller-1", "controller-2", "Some service"]);
    let narrow = headings(390);
    assert!(narrow[LANE_A].ends_with("…1") && narrow[LANE_B].ends_with("…2"), "{narrow:?}");
    assert_eq!(narrow[LANE_SERVICE], "Lock");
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

/// The first write stays visible because the verdict's explanation refers to it.
#[test]
fn only_uneventful_repeats_are_folded() {
    let entry = gallery_entry("stop-before-expiry").expect("the gallery has it");
    let folded = |text: &str, folds: Folding| {
        let layout = Layout::full(1034);
        let layout = Layout { layers: Layers { folds, ..layout.layers }, ..layout };
        let scene = Scene::new(&run_json(text), &layout);
        let folds = scene.labels().filter(|label| label.text.contains(" more "));
        folds.map(|label| label.text.clone()).collect::<Vec<_>>()
    };
    let renewals = "4 more renewals lost";
    let denials = "37 more requests denied";
    let writes = "8 more writes accepted";
    assert_eq!(folded(entry.json, Folding::Repeats), [renewals, denials, writes]);
    assert_eq!(folded(entry.json, Folding::Denials), [denials]);
    assert!(folded(entry.json, Folding::Nothing).is_empty());

    let waiting_client = ProcessId(1);
    let service = ProcessId(2);
    let expanded = Bracket { client: waiting_client, to: service, result: FoldKind::Denied };
    assert_eq!(Bracket::parse(&expanded.encode()), Some(expanded));
    assert_eq!(folded(entry.json, Folding::Except(expanded)), [renewals, writes]);

    // A delayed write breaks the series.
    let delay = r#""faults": [ { "delay": { "message": "A.write#6", "by": "1s" } },"#;
    let late = folded(&entry.json.replacen("\"faults\": [", delay, 1), Folding::Repeats);
    assert!(!late.iter().any(|text| text == writes), "{late:?}");
}
