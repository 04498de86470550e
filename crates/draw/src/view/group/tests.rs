//! What is drawn of a group, for the scenarios of the gallery.

use serde_json::{Value, json};

use super::*;
use crate::view::Area;
use crate::view::gesture::{Speed, TimelineItem};
use crate::view::tests::{Run as Drawn, gallery_runs, run_text};
use leaseline::protocol::Outcome;

fn scene(run: &Drawn, layout: &Layout) -> Scene {
    Scene::of_group(GroupRun { run_info: &run.run_info, report: &run.report }, &[], layout)
}

/// The runs of the gallery that have a group.
fn groups() -> Vec<(String, Drawn)> {
    let mut runs = gallery_runs();
    runs.retain(|(_, run)| run.run_info.group.is_some());
    runs
}

fn gallery(name: &str) -> Scene {
    let found = groups().into_iter().find(|(it, _)| it == name);
    scene(&found.unwrap_or_else(|| panic!("no {name}")).1, &Layout::full(1300))
}

fn signs(scene: &Scene) -> Vec<Sign> {
    let signs =
        scene.shapes.iter().flat_map(|section| section.iter()).filter_map(|shape| match shape {
            Shape::Mark { sign, .. } => Some(*sign),
            _ => None,
        });
    signs.collect()
}

fn texts(scene: &Scene) -> Vec<String> {
    let shapes =
        scene.shapes.iter().flat_map(|section| section.iter()).filter_map(|shape| match shape {
            Shape::Text { label, .. } => Some(label.text.clone()),
            _ => None,
        });
    shapes.collect()
}

#[test]
fn a_late_write_that_is_accepted_is_marked_as_harmful() {
    use Sign::{Decided, Harmful};
    let scene = gallery("term-as-token, term not checked");
    assert_eq!(signs(&scene), [Harmful, Decided(Outcome::Accepted)]);
    let says = "accepted: term 7 after 8";
    assert!(texts(&scene).iter().any(|it| it == says), "{:?}", texts(&scene));
    assert_eq!(
        signs(&gallery("term-as-token")),
        [Decided(Outcome::Rejected), Decided(Outcome::Accepted)]
    );
}

#[test]
fn an_old_answer_to_a_read_sent_early_is_allowed_and_not_called_fresh() {
    let signs = signs(&gallery("leader-paused"));
    assert_eq!(signs, [Sign::OldButAllowed, Sign::Harmful, Sign::Decided(Outcome::Accepted)]);
}

/// From the gallery, with one more fault.
fn with_fault(name: &str, fault: Value) -> Scene {
    let entry = leaseline::scenario::gallery_entry(name).expect("the gallery has it");
    let mut value: serde_json::Value = serde_json::from_str(entry.json).expect("it is JSON");
    value["faults"].as_array_mut().expect("it has faults").push(fault);
    scene(&run_text(&value.to_string()), &Layout::full(1300))
}

#[test]
fn a_leader_that_crashed_has_no_lease_and_cannot_vote_for_another() {
    let crash = json!({ "at": "700ms", "crash": { "process": "A" } });
    let texts = texts(&with_fault("drift-within-allowance", crash));
    let says = |part: &str| texts.iter().any(|text| text.contains(part));
    assert!(says("ends 0.70") && says("nobody can lead before 1.15"), "{texts:?}");
}

#[test]
fn a_leader_that_hands_over_says_so_and_can_be_moved() {
    let scene = gallery("leader-transfer");
    let mark = scene.fault(TimelineItem::Transfer(0)).expect("it is drawn");
    assert_eq!((mark.begins.micros(), mark.name.as_str()), (510_000, "A hands over to B"));
    assert!(texts(&scene).iter().any(|text| text.ends_with("to B")));
}

/// What counts is how much a follower's clock gains on the leader's.
#[test]
fn a_clock_is_red_only_if_the_lease_does_not_allow_for_it() {
    let tone = |rates: [i32; 3]| {
        let clock = |name: &str, rate: i32| json!({ "name": name, "clock": { "rate_ppm": rate } });
        let replicas: Vec<Value> =
            ["A", "B", "C"].into_iter().zip(rates).map(|(name, rate)| clock(name, rate)).collect();
        let text = json!({
            "leaseline": 1, "title": "clocks", "until": "1s",
            "group": { "replicas": replicas, "reads": "lease", "start": { "leader": "A", "term": 1 } },
            "clients": [{ "name": "reader", "connects_to": "A", "steps": [{ "read": {} }] }]
        });
        let scene = scene(&run_text(&text.to_string()), &Layout::full(1300));
        scene.lanes[1..4].iter().map(|lane| lane.heading[1].tone == Tone::Bad).collect::<Vec<_>>()
    };
    assert_eq!(tone([0, -300_000, 300_000]), [false, false, true], "a slow follower waits longer");
    assert_eq!(tone([-90_000, 90_000, 0]), [false, true, false], "together they are too far apart");
    assert_eq!(tone([300_000, 400_000, 0]), [false, false, false]);
    assert_eq!(tone([-240_000, 0, 0]), [true, false, false], "the leader's own clock is slow");
}

#[test]
fn the_whole_row_of_a_replica_is_its_lane() {
    for layout in [Layout::full(1300), Layout::min(800), Layout::full(390)] {
        for (name, run) in groups() {
            let scene = scene(&run, &layout);
            let half = Px((scene.scale.start() + scene.scale.end()).0 / 2);
            for replica in run.run_info.nodes() {
                let lane = &scene.lanes[replica.index()];
                let across = scene.plane.across(lane.area.middle());
                let found = scene.lane_at(scene.plane.point(half, across));
                assert_eq!(found, Some(replica), "{name}");
                for pause in &lane.pauses {
                    assert!(
                        lane.area.covers(Area::around(pause.area.middle(), Px::ZERO)),
                        "{name}"
                    );
                }
            }
        }
    }
}

#[test]
fn a_cut_link_can_be_held_where_it_is_drawn() {
    let scene = gallery("fast-follower-clock");
    let items = scene.lanes.iter().map(|lane| lane.faults.iter().map(|it| it.item).collect());
    let cut = |place| vec![TimelineItem::Fault(place)];
    assert_eq!(items.collect::<Vec<Vec<_>>>(), [vec![], vec![], vec![], cut(1), cut(0)]);
}

#[test]
fn the_ends_of_lease_and_promise_can_be_held_where_they_follow_from_a_speed() {
    let ends = |name| {
        let lanes = gallery(name).lanes;
        let ends = lanes.iter().filter_map(|lane| lane.scale_end.as_ref());
        ends.map(|it| (it.end.speed, it.end.percent(it.range.length()))).collect::<Vec<_>>()
    };
    let allowance = (Speed::Allowance, 10);
    // C's promise began before the run.
    assert_eq!(ends("fast-follower-clock"), [allowance, (Speed::Clock(1), 30)]);
    let exact = [1, 2].map(|place| (Speed::Clock(place), 0));
    assert_eq!(ends("leader-paused"), [allowance, exact[0], exact[1]]);
    assert_eq!(ends("leader-paused, read-index"), exact, "then no lease is relied on");
}

#[test]
fn the_storage_has_a_row_with_the_highest_term_and_each_write() {
    let scene = gallery("term-as-token");
    let lane = scene.lanes.last().unwrap();
    let chart = lane.chart.as_ref().expect("a chart");
    assert!(chart.fenced && chart.line.len() == 4, "it rises once: {:?}", chart.line);
    let ids: Vec<_> = lane.operations.iter().map(|it| (it.id.as_str(), it.outcome)).collect();
    assert_eq!(ids, [("writer-2-1", Outcome::Accepted), ("writer-1-1", Outcome::Rejected)]);
    let unchecked = gallery("term-as-token, term not checked");
    assert!(unchecked.lanes.last().unwrap().operations[1].stale);
}

/// On wide screens, where texts are drawn as they are measured.
#[test]
fn no_text_is_written_over_another() {
    let low = Layout { low: true, ..Layout::full(1026) };
    let layouts =
        [Layout::full(1300), Layout::full(1000), low, Layout::full(760), Layout::min(760)];
    for layout in layouts {
        for (name, run) in groups() {
            let scene = scene(&run, &layout);
            let lanes = scene.lanes.iter().flat_map(|lane| lane.heading.iter().chain(&lane.labels));
            let shapes =
                scene.shapes.iter().flat_map(|section| section.iter()).filter_map(|shape| {
                    match shape {
                        Shape::Text { label, .. } => Some(label),
                        _ => None,
                    }
                });
            let all: Vec<_> = lanes.chain(shapes).collect();
            for (place, one) in all.iter().enumerate() {
                for other in &all[..place] {
                    let (here, there) = (one.area(), other.area());
                    assert!(
                        !here.overlaps(there),
                        "{name}, {layout:?}: {:?} {:?}",
                        one.text,
                        other.text
                    );
                }
            }
        }
    }
}

/// Where a handle or a hatch lies on letters, nobody can read them, and behind the playhead they are pale.
#[test]
fn no_text_lies_under_a_handle_or_a_hatch_or_reaches_beyond_the_end() {
    for layout in [Layout::full(1300), Layout::full(1026), Layout::full(900)] {
        for (name, run) in groups() {
            let scene = scene(&run, &layout);
            let shapes: Vec<_> = scene.shapes.iter().flat_map(|section| section.iter()).collect();
            let hatches = shapes.iter().filter_map(|shape| match shape {
                Shape::Area { area, late: true, .. } => Some(*area),
                _ => None,
            });
            let reach = Px::whole(5);
            let handles = scene.lanes.iter().flat_map(|lane| &lane.faults).flat_map(|bar| {
                let Area { x, y, w, .. } = bar.area;
                [x, x + w].map(|x| Area::around(Point::new(x, y), reach))
            });
            let blocked: Vec<_> = hatches.chain(handles).collect();
            let texts = shapes.iter().filter_map(|shape| match shape {
                Shape::Text { label, .. } => Some(label),
                _ => None,
            });
            for label in texts {
                let (area, text) = (label.area(), &label.text);
                let place = format!("{name}, {layout:?}: {text:?}");
                assert!(area.x + area.w <= scene.scale.end() + Px::whole(2), "{place} is too long");
                assert!(!blocked.iter().any(|it| it.overlaps(area)), "{place} is covered");
            }
        }
    }
}

/// A frame is 420 px high; its title takes 34 of them, and its verdict 47.
#[test]
fn three_replicas_fit_in_a_frame_of_the_usual_height() {
    let three = groups().into_iter().filter(|(_, run)| run.run_info.nodes().count() == 3);
    for (name, run) in three {
        let height = scene(&run, &Layout::min(760)).size.y;
        assert!(height <= Px::whole(339), "{name}: {height:?}");
    }
}

#[test]
fn another_pause_leaves_sections_as_they_are() {
    let before = gallery("leader-paused");
    let after = gallery("leader-paused, shorter pause").sharing(&before);
    assert_eq!(after.shapes.len(), before.shapes.len(), "each section keeps its place");
    let same = after.shapes.iter().zip(&before.shapes).filter(|(new, old)| Rc::ptr_eq(new, old));
    let n_same = same.count();
    assert!((1..after.shapes.len()).contains(&n_same), "{n_same} sections are the same");
}

/// A is paused past its lease, and with C's promise B is not elected before A is back.
#[test]
fn a_lease_that_ended_before_the_answer_is_drawn_although_a_new_one_follows() {
    let found =
        leaseline::scenario::gallery().iter().find(|it| it.name == "leader-paused").unwrap();
    let mut text: Value = serde_json::from_str(found.json).unwrap();
    text["group"]["replicas"][1]["clock"] = json!({ "rate_ppm": 300_000 });
    let scene = scene(&run_text(&text.to_string()), &Layout::full(1300));
    let texts = texts(&scene);
    for part in ["ends 1.11\u{a0}s", "used 0.54\u{a0}s after its end"] {
        assert!(texts.iter().any(|it| it.contains(part)), "{part}: {texts:?}");
    }
}

#[test]
fn a_lease_that_reads_do_not_use_says_so() {
    let says = |name| texts(&gallery(name)).iter().any(|it| it.ends_with("reads do not use it"));
    assert!(says("leader-paused, read-index") && !says("leader-paused"));
}

/// C hears from A and refuses its vote, so B asks in vain.
#[test]
fn a_candidate_says_that_it_gets_no_majority_and_what_goes_on_has_no_end() {
    let found = leaseline::scenario::gallery().iter().find(|it| it.name == "fast-follower-clock");
    let mut text: Value = serde_json::from_str(found.unwrap().json).unwrap();
    text["faults"].as_array_mut().unwrap().retain(|it| !it.to_string().contains("\"C\""));
    let scene = scene(&run_text(&text.to_string()), &Layout::full(1300));
    assert!(texts(&scene).iter().any(|it| it.contains("gets no majority")), "{:?}", texts(&scene));
    let posts = scene.shapes.iter().flat_map(|section| section.iter());
    let posts = posts
        .filter(|shape| matches!(shape, Shape::Lines { class, .. } if class.starts_with("post")));
    assert_eq!(posts.count(), 1, "only B's promise ends within the run");
}

/// The reader's own request has no answer; that of early-reader has.
#[test]
fn the_reasons_are_about_the_read_of_the_sentence() {
    let found =
        leaseline::scenario::gallery().iter().find(|it| it.name == "leader-paused").unwrap();
    let mut text: Value = serde_json::from_str(found.json).unwrap();
    text["group"]["replicas"][0]["pauses"] = json!([{ "at": "950ms", "for": "1.3s" }]);
    let report = run_text(&text.to_string()).report;
    assert!(report.sentence.contains("answered"), "{}", report.sentence);
    let no_answer = report.chain.iter().find(|link| link.sentence.contains("got no answer"));
    assert_eq!(no_answer, None);
}
