//! Geometry in exact numbers.

use super::*;
use crate::view::tests::{Run, flagship, gallery_runs, hard_runs, run_text, tenths};
use crate::view::{Folding, Layers, Layout};
use leaseline::lease::System;
use leaseline::protocol::Outcome;
use leaseline::time::Duration;

fn scene(run: &Run, layout: Layout) -> Scene {
    Scene::new(&run.run_info, &run.config, &run.trace, &run.report, &layout)
}

fn wide() -> Scene {
    scene(&flagship(true), Layout::full(1034))
}

/// Every text of a scene, with the rectangle it fills.
fn texts(scene: &Scene) -> Vec<(String, Area)> {
    let mut list = Vec::new();
    let mut add = |label: &Label| list.push((label.text.clone(), label.area()));
    for lane in &scene.lanes {
        lane.heading.iter().chain(&lane.labels).for_each(&mut add);
        lane.pauses.iter().flat_map(|it| &it.labels).for_each(&mut add);
        lane.leases.iter().flat_map(|it| &it.labels).for_each(&mut add);
        lane.chart.iter().flat_map(|it| &it.numbers).for_each(&mut add);
    }
    scene.overlaps.iter().flat_map(|it| &it.labels).for_each(&mut add);
    scene.axis.numbers.iter().for_each(&mut add);
    let tags = scene.lanes.iter().flat_map(|lane| &lane.tags);
    list.extend(tags.map(|tag| (tag.text.clone(), tag.area)));
    list
}

#[test]
fn the_pause_stands_where_its_times_say() {
    let scene = wide();
    let pause = scene.pause(ProcessId(0), 0).unwrap();
    assert_eq!((pause.range.from, pause.range.to), (tenths(42), tenths(152)));
    // 878 px for 22 s from 132 px on.
    let along = |tenths: f64| Px::nearest(132.0 + tenths / 220.0 * 878.0);
    assert_eq!((pause.area.x, pause.area.right()), (along(42.0), along(152.0)));
    assert_eq!((pause.start.x, pause.end.x), (along(42.0), along(152.0)));
    assert_eq!(pause.due[0].0.x, along(90.0), "its write was due at 9.0 s");
}

#[test]
fn belief_is_split_at_the_true_expiry() {
    let scene = wide();
    let bands: Vec<_> =
        scene.lanes[0].beliefs.iter().map(|it| (it.range.from, it.range.to, it.late)).collect();
    assert_eq!(bands, [(tenths(6), tenths(105), false), (tenths(105), tenths(154), true)]);
    let expiry = scene.scale.x_from_instant(tenths(105));
    assert_eq!(scene.lanes[0].guides[0].0.x, expiry);
    assert_eq!(scene.lanes[2].leases[0].area.right(), expiry);
}

#[test]
fn both_believe_where_the_bands_overlap() {
    let scene = wide();
    let overlap = &scene.overlaps[0];
    assert_eq!(overlap.lasts, Duration::from_millis(4100));
    assert_eq!(overlap.area.x, scene.lanes[1].beliefs[0].area.x);
    assert_eq!(overlap.area.right(), scene.lanes[0].beliefs[1].area.right());
    assert_eq!(overlap.area.y, scene.lanes[0].beliefs[0].area.y);
    assert_eq!(overlap.area.bottom(), scene.lanes[1].beliefs[0].area.bottom());
    assert!(overlap.labels[0].text.contains("4.1\u{a0}s"));
    assert_eq!(overlap.arrows.len(), 2, "they measure how long");
}

#[test]
fn the_fence_rises_when_a_higher_token_is_accepted_and_the_late_write_lands_under_it() {
    let scene = wide();
    let chart = scene.lanes[3].chart.as_ref().unwrap();
    assert_eq!(chart.raised, [tenths(120)]);
    let x = scene.scale.x_from_instant(tenths(120));
    assert_eq!((chart.line[1].x, chart.line[2].x), (x, x));
    assert!(chart.line[2].y < chart.line[1].y);
    let [b, a] = &scene.lanes[3].operations[..] else { panic!() };
    assert_eq!((b.at, b.outcome), (chart.line[2], Outcome::Accepted));
    assert_eq!(a.outcome, Outcome::Rejected);
    assert_eq!(a.at.x, scene.scale.x_from_instant(tenths(153)));
    assert!(a.at.y > chart.line[3].y, "33 lies below 34");
}

#[test]
fn one_check_of_several_that_compares_tokens_makes_a_fence() {
    let mut run = flagship(true);
    run.run_info.checks[0].insert(0, leaseline::resource::Check::IdempotencyKey);
    let scene = scene(&run, Layout::full(1034));
    assert!(scene.lanes[3].chart.as_ref().unwrap().fenced);
    assert!(scene.lanes[3].summary.ends_with("idempotency key, fenced by token"));
}

#[test]
fn without_a_check_there_is_no_fence_and_the_stale_write_is_marked() {
    let scene = scene(&flagship(false), Layout::full(1034));
    let storage = &scene.lanes[3];
    assert!(!storage.chart.as_ref().unwrap().fenced);
    assert!(storage.operations[1].stale);
    assert_eq!(storage.operations[1].outcome, Outcome::Accepted);
    assert!(storage.labels.iter().any(|it| it.text.contains("no fence")));
}

#[test]
fn messages_carry_their_names_and_tokens() {
    let scene = wide();
    let ids: Vec<_> = scene.lanes[1].messages.iter().map(|it| it.id.as_str()).collect();
    assert_eq!(ids[..3], ["B.acquire#1", "B.acquire#1.reply", "B.acquire#1.try2"]);
    assert!(ids.contains(&"B.write#1"));
    let tags: Vec<_> = scene.lanes[1].tags.iter().map(|it| it.text.as_str()).collect();
    assert_eq!(tags, ["34", "34"]);
    assert_eq!(scene.lanes[3].operations[1].id, "A-1");
    assert!(scene.lanes[0].messages.last().unwrap().bad, "the refusal is red");
}

#[test]
fn time_running_down_swaps_the_coordinates() {
    let scene = scene(&flagship(true), Layout::full(390));
    let pause = scene.pause(ProcessId(0), 0).unwrap();
    assert_eq!(scene.size.x, Px::whole(390));
    assert_eq!(pause.area.y, scene.scale.x_from_instant(tenths(42)));
    assert!(pause.area.h > pause.area.w);
    assert!(scene.lanes[0].area.x < scene.lanes[1].area.x);
}

#[test]
fn the_most_important_labels_are_there_at_every_width() {
    for (width, layout) in
        [(1034, Layout::full(1034)), (980, Layout::full(980)), (760, Layout::min(760))]
    {
        let all: Vec<_> =
            texts(&scene(&flagship(true), layout)).into_iter().map(|it| it.0).collect();
        for text in ["33 < 34: rejected", "both believe: 4.1\u{a0}s", "#33", "#34"] {
            assert!(all.iter().any(|it| it == text), "{text} at {width}: {all:#?}");
        }
    }
}

#[test]
fn the_most_important_labels_are_there_where_time_runs_down() {
    let all = texts(&scene(&flagship(true), Layout::full(390)));
    for text in ["33 < 34: rejected", "believe", "4.1\u{a0}s", "#33", "#34", "GC pause"] {
        assert!(all.iter().any(|(it, _)| it.contains(text)), "{text}: {all:#?}");
    }
}

/// No text overlaps another or leaves the drawing.
fn assert_apart(name: &str, scene: &Scene) {
    let (bounds, layout) = (Area::between(Point::default(), scene.size), scene.layout);
    let texts = texts(scene);
    for (n, (text, area)) in texts.iter().enumerate() {
        assert!(bounds.covers(*area), "{name}: {text} is clipped at {layout:?}: {area:?}");
        for (other, there) in &texts[..n] {
            assert!(!area.overlaps(*there), "{name}: {text} / {other} at {layout:?}");
        }
    }
}

#[test]
fn no_text_overlaps_another_or_leaves_the_drawing() {
    for (name, run) in gallery_runs().into_iter().chain(hard_runs()) {
        for layout in [
            Layout::full(1440),
            Layout::full(1034),
            Layout { low: true, ..Layout::full(1026) },
            Layout::full(992),
            Layout::full(700),
            Layout::full(390),
            Layout::full(320),
            Layout::min(760),
            Layout::min(600),
        ] {
            assert_apart(&name, &scene(&run, layout));
        }
    }
}

#[test]
fn what_is_zoomed_to_is_drawn_and_the_rest_is_not() {
    let range = TimeRange::new(tenths(100), tenths(130));
    let run = flagship(true);
    let scene = scene(&run, Layout { range: Some(range), ..Layout::full(1034) });
    let plot = scene.axis.plot;
    assert_eq!(scene.lanes[2].leases[1].area.right(), plot.right(), "cut at the edge");
    assert_eq!(scene.lanes[3].operations.len(), 1);
    for message in scene.lanes.iter().flat_map(|lane| &lane.messages) {
        let fills = Area::between(message.from, message.to);
        assert!(plot.grown(Px::whole(1)).covers(fills), "{}: {fills:?}", message.id);
    }
}

#[test]
fn every_point_of_a_lane_belongs_to_its_process() {
    for layout in [Layout::full(1034), Layout::full(390)] {
        let scene = scene(&flagship(true), layout);
        for lane in &scene.lanes {
            assert_eq!(scene.lane_at(lane.area.middle()), Some(lane.process));
        }
        let outside = Point::new(scene.size.x + Px::whole(1), scene.size.y + Px::whole(1));
        assert_eq!(scene.lane_at(outside), None);
    }
}

#[test]
fn lanes_that_did_not_change_stay_equal() {
    let (before, mut run) = (flagship(true), flagship(true));
    run.report.history.clients[0].beliefs.clear();
    let [before, after] = [before, run].map(|run| scene(&run, Layout::full(1034)));
    assert_ne!(before.lanes[0], after.lanes[0]);
    assert_eq!(before.lanes[2], after.lanes[2]);
    assert_eq!(before.lanes[3], after.lanes[3]);
    assert_eq!(before.axis, after.axis);
}

#[test]
fn a_scene_shares_what_is_the_same_in_the_one_before_and_nothing_else() {
    let scene = |fencing| scene(&flagship(fencing), Layout::full(1034));
    let (before, own) = (scene(false), scene(true));
    let shared = scene(true).sharing(&before);
    assert_eq!(shared, own);
    let mut n_shared = 0;
    for (lane, old) in shared.lanes.iter().zip(&before.lanes) {
        assert_eq!(Rc::ptr_eq(lane, old), lane == old, "{}", lane.name);
        n_shared += usize::from(lane == old);
    }
    assert!((1..shared.lanes.len()).contains(&n_shared), "{n_shared} lanes are the same");
    assert!(Rc::ptr_eq(&scene(true).sharing(&own).axis, &own.axis));
}

#[test]
fn an_outside_api_is_not_drawn_as_if_it_could_check() {
    let runs = gallery_runs();
    let named =
        |name: &str| &runs.iter().find(|(it, _)| it == name).expect("there is such a run").1;
    let run = named("billing-twice");
    let layout = Layout::full(1034);
    let scene = Scene::new(&run.run_info, &run.config, &run.trace, &run.report, &layout);
    let payments = scene.lanes.last().expect("a lane for the API");
    let chart = payments.chart.as_ref().expect("its writes are drawn");
    assert!(chart.line.is_empty() && chart.numbers.is_empty(), "{chart:?}");
    let to_it = |tag: &&Tag| tag.area.y > scene.lanes[2].area.bottom();
    assert_eq!(scene.lanes.iter().flat_map(|lane| &lane.tags).filter(to_it).count(), 0);
}

/// A is frozen with the lock, and B and C want it; B's answers take longer than a busy client waits
/// before it asks again.
fn three_clients(system: System) -> Run {
    run_text(&format!(
        r#"{{"leaseline":1,"title":"","until":"100s","service":{{"system":"{}"}},
        "resources":[{{"name":"storage","check":"none"}}],
        "network":{{"one_way":"100ms","links":[{{"between":["B","service"],"one_way":"300ms"}}]}},
        "clients":[{{"name":"A","steps":[{{"acquire":{{}}}},{{"work":"70s"}}],
                "pauses":[{{"at":"5s","for":"60s"}}]}},
            {{"name":"B","starts":"1s","steps":[{{"acquire":{{}}}},{{"work":"1s"}}]}},
            {{"name":"C","starts":"2s","steps":[{{"acquire":{{}}}},{{"work":"1s"}}]}}]}}"#,
        system.word,
    ))
}

#[test]
fn who_waits_in_line_is_drawn_so_and_is_not_said_to_lack_an_answer_to_its_renewal() {
    let mut n_with_lines = 0;
    for system in System::ALL {
        let run = three_clients(*system);
        let scene = scene(&run, Layout::full(1034));
        let history = &run.report.history;
        let lane = scene.lanes.iter().find(|lane| lane.kind == LaneKind::Service).unwrap();
        let told = |lane: &Lane, text: &str| lane.labels.iter().any(|it| it.text == text);
        let in_line = history.waiters.iter().any(|it| it.in_line);
        assert_eq!(told(lane, "next: B") && told(lane, "then: C"), in_line, "{}", system.word);
        assert_eq!(lane.queue.is_empty(), !in_line, "{}", system.word);
        n_with_lines += usize::from(in_line);
        if let Some(waiter) = history.waiters.iter().find(|it| it.client == ProcessId(1)) {
            let until = scene.scale.x_from_instant(waiter.range.to);
            let mut before = scene.lanes[1].labels.iter().filter(|it| it.at.x < until);
            assert!(!before.any(|it| it.text.contains("no answer")), "{}", system.word);
        }
    }
    assert!(n_with_lines > 1);
}

#[test]
fn a_lease_after_the_end_of_its_ttl_and_a_lock_delay_are_told_apart() {
    let (mut n_late, mut n_delayed) = (0, 0);
    for system in System::ALL {
        let run = three_clients(*system);
        let scene = scene(&run, Layout::full(1034));
        let history = &run.report.history;
        let lane = scene.lanes.iter().find(|lane| lane.kind == LaneKind::Service).unwrap();
        for (bar, grant) in lane.leases.iter().zip(&history.grants) {
            let Some(over) = grant.overtime() else {
                assert_eq!(bar.overtime, None, "{}", system.word);
                continue;
            };
            let area = bar.overtime.expect("it is drawn");
            assert_eq!(area.x, scene.scale.x_from_instant(over.from), "{}", system.word);
            assert_eq!(area.right(), bar.area.right(), "{}", system.word);
            n_late += 1;
        }
        assert_eq!(lane.delays.len(), history.lock_delays.len(), "{}", system.word);
        n_delayed += lane.delays.len();
    }
    assert!(n_late > 3 && n_delayed > 0, "{n_late}, {n_delayed}");
}

#[test]
fn no_text_overlaps_another_whatever_the_lock_service() {
    for system in System::ALL {
        let run = three_clients(*system);
        for layout in [Layout::full(1034), Layout::full(390), Layout::min(760)] {
            assert_apart(system.word, &scene(&run, layout));
        }
    }
}

#[test]
fn writes_that_stand_close_together_share_the_label_of_their_values() {
    let runs = gallery_runs();
    let (_, run) = runs.iter().find(|(name, _)| name == "billing-twice").unwrap();
    let scene = scene(run, Layout::full(1034));
    let payments = scene.lanes.last().unwrap();
    let told = |text: &str| payments.labels.iter().filter(|it| it.text == text).count();
    assert_eq!(told("“charge customer 1” to “charge customer 3”"), 1, "{:?}", payments.labels);
    assert_eq!(told("the same again"), 1, "{:?}", payments.labels);
}

#[test]
fn names_that_are_too_long_for_a_phone_can_still_be_told_apart() {
    let mut run = flagship(true);
    run.run_info.service = Some("Some service");
    for (name, long) in run.run_info.names.iter_mut().zip(["controller-1", "controller-2"]) {
        *name = long.to_owned();
    }
    let heads = |width| {
        let scene = scene(&run, Layout::full(width));
        scene.lanes.iter().map(|lane| lane.heading[0].text.clone()).collect::<Vec<_>>()
    };
    assert_eq!(heads(1034)[..3], ["controller-1", "controller-2", "Some service"]);
    let narrow = heads(390);
    assert!(narrow[0].ends_with("…1") && narrow[1].ends_with("…2"), "{narrow:?}");
    assert_eq!(narrow[2], "Lock");
}

/// Of the writes, the first is named by the reasons.
#[test]
fn what_repeats_itself_is_one_bracket_unless_something_is_the_matter_with_it() {
    let entry =
        leaseline::scenario::gallery_entry("stop-before-expiry").expect("the gallery has it");
    let folded = |text: &str, folds: Folding| {
        let layout = Layout::full(1034);
        let layout = Layout { layers: Layers { folds, ..layout.layers }, ..layout };
        let lanes = scene(&run_text(text), layout).lanes;
        let folds = lanes.iter().flat_map(|lane| lane.folds.iter());
        folds.map(|fold| fold.label.text.clone()).collect::<Vec<_>>()
    };
    let all = ["4 more renewals lost", "37 more requests refused", "8 more writes accepted"];
    assert_eq!(folded(entry.json, Folding::Repeats), all);
    assert_eq!(folded(entry.json, Folding::Refusals), all[1..2]);
    assert_eq!(folded(entry.json, Folding::Nothing), [""; 0]);
    let lock = Bracket { client: ProcessId(1), to: ProcessId(2), result: Repeated::Refused };
    assert_eq!(Bracket::parse(&lock.text()), Some(lock));
    assert_eq!(folded(entry.json, Folding::But(lock)), [all[0], all[2]]);
    let late = r#""faults": [ { "delay": { "message": "A.write#6", "by": "1s" } },"#;
    let late = folded(&entry.json.replacen("\"faults\": [", late, 1), Folding::Repeats);
    assert!(!late.iter().any(|text| text == all[2]), "{late:?}");
}
