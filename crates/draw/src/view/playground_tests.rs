//! The properties of a drawing that is edited in place.
//!
//! Such a drawing is *steady*: its lanes must not move when the user drags a pause or flips a
//! switch.

use leaseline_course::gallery::{gallery, gallery_entry};
use leaseline_engine::Run;
use leaseline_engine::scenario::ViewMode;
use leaseline_engine::sim::id::ProcessId;
use leaseline_engine::sim::protocol::{MessageName, RequestKind};
use serde_json::{Value, json};

use crate::view::canvas::options::SceneOptions;
use crate::view::geometry::labels::Tone;
use crate::view::geometry::layout::{Folding, Layout};
use crate::view::geometry::px::{Area, Px, px};
use crate::view::geometry::shape::{Shape, Subject};
use crate::view::geometry::story_range::story_range;
use crate::view::interaction::gesture::{Part, TimelineItem};
use crate::view::scene::{Handle, Lane, Scene};
use crate::view::tests::{
    gallery_run, gallery_runs, has_text, label_defects, paused_holder, run_json,
};
use crate::view::{Pointer, PointerTarget};

const VIEWS: [ViewMode; 2] = [ViewMode::Simple, ViewMode::Detailed];
const LAPTOP: Layout = layout(1284, ViewMode::Simple);
const PHONE: Layout = layout(390, ViewMode::Simple);

const fn layout(width: u32, view: ViewMode) -> Layout {
    Layout { steady: true, ..Layout::full(width) }.with_view(view)
}

/// Runs a gallery scenario after editing its JSON. Its variants and expectations are dropped.
fn edited_run(name: &str, edit: impl FnOnce(&mut Value)) -> Run {
    let mut file: Value = serde_json::from_str(gallery_entry(name).unwrap().json).unwrap();
    file.as_object_mut().unwrap().retain(|key, _| key != "variants" && key != "expect");
    edit(&mut file);
    run_json(&file.to_string())
}

fn handles(scene: &Scene) -> impl Iterator<Item = &Handle> {
    scene.lanes.iter().flat_map(|lane| lane.handles.iter())
}

/// Returns the lines of a lane's name.
fn name_lines(lane: &Lane) -> Vec<&str> {
    let names = lane.labels().filter(|label| label.tone == Tone::Name);
    names.map(|label| label.text.as_str()).collect()
}

#[test]
fn every_write_has_a_mark_and_a_handle_in_both_views() {
    for (name, run) in gallery_runs() {
        let history = &run.report.history;
        for view in VIEWS {
            let mut layout = layout(1284, view);
            layout.layers.folds = Folding::Nothing;
            let scene = Scene::new(&run, &layout);
            for write in &history.writes {
                let mut marks =
                    scene.figures().filter(|figure| figure.record == Some(write.record));
                assert!(
                    marks.any(|figure| matches!(figure.subject, Subject::Operation { .. })),
                    "{name}, {view:?}: {write:?}"
                );
                let request = history.message(write.sent_record.unwrap()).unwrap();
                assert!(
                    scene.handle(TimelineItem::Message(request.name)).is_some(),
                    "{name}, {view:?}: {write:?}"
                );
            }
        }
    }
}

/// Returns runs of a gallery scenario with other pauses, and one with its fence switched.
fn edits_of(name: &str, original: &Run) -> Vec<Run> {
    let with_pauses = |process: usize, pauses: Value| {
        edited_run(name, |file| {
            let list = if file["group"].is_null() { "/clients" } else { "/group/replicas" };
            file.pointer_mut(list).unwrap()[process]["pauses"] = pauses;
        })
    };
    let share_of_run =
        |percent: u64| format!("{}us", original.plan.until().micros() * percent / 100);
    // A pause that starts `percent` of the way into the run, and lasts for 60% of it.
    let pause_at = |percent| json!([{ "at": share_of_run(percent), "for": share_of_run(60) }]);

    let has_tokens = original.report.history.grants.iter().any(|grant| grant.token.is_some());
    let switch_fence = |file: &mut Value| {
        let Some(check) = file.pointer_mut("/resources/0/check") else { return };
        match check.as_str() {
            Some("token") => *check = json!("none"),
            Some("none") if has_tokens => *check = json!("token"),
            _ => {}
        }
    };

    vec![
        with_pauses(0, json!([])),
        with_pauses(0, pause_at(5)),
        with_pauses(0, pause_at(30)),
        with_pauses(1, pause_at(20)),
        edited_run(name, switch_fence),
    ]
}

#[test]
fn lanes_stay_in_place_when_pauses_or_fencing_change() {
    let geometry = |run: &Run, layout: &Layout| {
        let scene = Scene::new(run, layout);
        let y_span = |lane: &Lane| lane.area.y_span();
        (scene.frame.lanes, scene.lanes.iter().map(y_span).collect::<Vec<_>>())
    };
    let mut moved = Vec::new();
    for entry in gallery() {
        let original = gallery_run(entry.name);
        let edits = edits_of(entry.name, &original);
        for layout in [LAPTOP, PHONE, layout(1284, ViewMode::Detailed)] {
            let expected = geometry(&original, &layout);
            for (index, run) in edits.iter().enumerate() {
                if geometry(run, &layout) != expected {
                    moved.push(format!(
                        "{}, edit {index}, {:?}",
                        entry.name, layout.layers.messages
                    ));
                }
            }
        }
    }
    assert_eq!(moved, Vec::<String>::new());
}

#[test]
fn the_axis_covers_the_story_and_never_outlasts_the_run() {
    for (name, run) in gallery_runs() {
        let end = story_range(&run).to;
        let writes = run.report.history.writes.iter().map(|write| write.decided_at);
        let mut events = writes.chain(run.report.key_records.iter().map(|record| record.at));
        assert!(events.all(|at| at <= end) && end <= run.plan.until(), "{name}");
    }
}

#[test]
fn labels_are_neither_clipped_nor_overlapping() {
    let thumbnail = Layout::minimal(420);
    let mut defects = Vec::new();
    for (name, run) in gallery_runs() {
        for layout in [LAPTOP, PHONE, thumbnail] {
            defects.extend(label_defects(&name, &run, &layout));
        }
    }
    assert_eq!(defects, Vec::<String>::new());
}

#[test]
fn the_opening_scenario_is_short_and_shows_both_tokens() {
    let scene = Scene::new(&paused_holder(), &LAPTOP);
    assert!(scene.frame.pixel_size().y <= px(400));
    assert!(!has_text(&scene, "…"));
    let tokens = scene.figures().filter(|figure| matches!(figure.subject, Subject::Token(_)));
    assert_eq!(tokens.count(), 2);
}

#[test]
fn the_cause_of_each_story_is_labeled() {
    for (name, text) in [
        ("lease-row-and-clock", "clock jumps ahead 40"),
        ("lease-row-and-clock, clients write the expiry", "s behind"),
        ("old-leader, slow clock", "% slow"),
        ("old-leader, slow clock", "stale read"),
        ("release-without-owner-check", "A releases B's lock"),
        ("one-identity-two-processes", "has worker-1's identity"),
        ("renewal-thread-lives-on", "worker paused for 30"),
        ("renew-every-third", "renews"),
        ("job-delivered-twice, lost acknowledgment", "release dropped"),
        ("pause-causes, debugger", "(debugger)"),
        ("stop-before-expiry, wall clock set back", "clock jumps back"),
        ("write-in-flight", "delayed by 12"),
        ("redlock-clock-jump", "clock jumps ahead"),
        ("redlock-clock-jump", "partition from node-4 and node-5"),
        ("slow-consumer", "working for 6"),
        ("leader-transfer", "A hands over to B"),
        ("read-index-waits", "still the leader?"),
        ("leader-paused", "still mine? yes"),
        ("partitioned-leader", "A cannot reach B or C"),
        ("drift-within-allowance", "no new leader before 1.15"),
        ("cancel-or-finish", "carries on"),
        ("mit-2024-zookeeper", "not the holder"),
        ("two-leading-schedulers", "tries to release"),
        ("redlock-pause-in-acquire", "too old"),
        ("redlock-pause-in-acquire", "write never sent"),
        ("redlock-clock-jump", "on 3 of 5 nodes"),
        ("redlock-clock-jump", "majority lost"),
        ("any-ttl", "checks no token"),
        ("old-commit", "to shipping"),
        ("leader-paused", "fine"),
        ("drift-within-allowance", "allows for 10% drift"),
        ("crashed-holder", "no client can work for 10.7"),
        ("gray-cheriton-clocks", "s too late"),
        ("frangipani-margin", "s margin"),
        ("forgotten-counter", "33 again"),
        ("renewal-thread-lives-on", "keeps renewing"),
        ("fast-follower-clock", "cut short by B's clock"),
        ("raft-lease-reads", "stretched by A's slow clock"),
        ("leader-transfer", "keeps its lease after handing over"),
    ] {
        assert!(has_text(&Scene::new(&gallery_run(name), &LAPTOP), text), "{name}");
    }
}

#[test]
fn a_slow_link_names_its_other_end() {
    for (peer, text) in [("storage", "slow link to storage"), ("service", "slow link to the lock")]
    {
        let file = json!({
            "leaseline": 1,
            "resources": [{ "name": "storage" }],
            "clients": [{ "name": "A", "steps": [{ "acquire": {} }, { "write": "x" }] }],
            "faults": [{ "at": "0s", "slow": { "between": ["A", peer], "one_way": "2s" } }],
        });
        let run = run_json(&file.to_string());
        assert!(has_text(&Scene::new(&run, &LAPTOP), text), "{peer}");
    }
}

/// Returns a run of five clients, in which E's delayed write arrives just after C's.
fn crowded_run() -> Run {
    edited_run("two-deposits", |file| {
        let other = file["clients"][1].clone();
        for (name, starts) in [("C", "3.9s"), ("D", "4.9s"), ("E", "5.9s")] {
            let mut client = other.clone();
            client["name"] = json!(name);
            client["starts"] = json!(starts);
            file["clients"].as_array_mut().unwrap().push(client);
        }
        file["until"] = json!("40s");
        file["clients"][2]["pauses"] = json!([{ "at": "16s", "for": "11s" }]);
        file["faults"] = json!([
            { "at": "12.5s", "crash": { "process": "B" } },
            { "at": "20s", "for": "9s", "partition": { "between": ["D", "service"] } },
            { "delay": { "message": "E.write#1", "by": "9s" } },
        ]);
    })
}

#[test]
fn nothing_of_another_client_covers_an_arrow_or_a_start() {
    let scene = Scene::new(&crowded_run(), &LAPTOP);
    let [of_c, of_e] = [2, 4].map(|client| {
        scene.message(MessageName::new(ProcessId(client), RequestKind::Write, 1)).unwrap()
    });

    let beside_tip = of_e.to.toward(of_e.from, 6.0).shifted(px(-2), px(-5));
    let target = scene.targets_at(beside_tip, Pointer::Mouse)[0];
    assert_eq!(target, PointerTarget::Item(TimelineItem::Message(of_e.name), Part::End));

    let mut grips = handles(&scene).filter_map(|handle| handle.grip).map(Handle::pill_at);
    assert!(!grips.any(|grip| grip.intersects_line(of_c.from, of_c.to)));
    let tokens = &scene.lane(of_c.name.client).unwrap().tokens;
    assert!(!tokens.iter().any(|token| token.area.intersects_line(of_e.from, of_e.to)));

    for start in handles(&scene).filter(|handle| handle.ring.is_some()) {
        let ring = Area::around(start.area.middle(), px(4));
        assert_eq!(scene.labels().find(|label| label.area().overlaps(ring)), None);
    }
}

#[test]
fn the_tail_of_a_write_leaves_the_line_and_the_mark_free() {
    for layout in [LAPTOP, PHONE] {
        let scene = Scene::new(&paused_holder(), &layout);
        let handle = |id: &str| handles(&scene).find(|handle| handle.test_id == id).unwrap();
        // `hold-A-5` moves A's fifth step, which is its write. `head-…` delays that write.
        for (lane, tail_id, head_id) in
            [(0, "hold-A-5", "head-A.write#1"), (1, "hold-B-3", "head-B.write#1")]
        {
            let tail = handle(tail_id);
            let line = scene.lanes[lane].line;
            let near_line = Area { x: Px::ZERO, y: line - px(8), w: scene.frame.size.x, h: px(16) };
            assert!(!tail.area.overlaps(near_line) && !tail.area.overlaps(handle(head_id).area));
            assert!(tail.area.w >= Handle::MIN_TARGET && tail.area.h >= px(16));
        }
    }
}

#[test]
fn a_name_button_covers_the_badge_and_fits_a_finger() {
    for layout in [LAPTOP, PHONE, layout(390, ViewMode::Detailed)] {
        for lane in Scene::new(&paused_holder(), &layout).lanes {
            let area = lane.name_area.unwrap();
            assert!(area.w.min(area.h) >= Handle::MIN_TARGET, "{}", lane.name);
            let heading =
                lane.figures().find(|figure| matches!(figure.subject, Subject::Heading(_)));
            for shape in &heading.unwrap().shapes {
                if let Shape::Badge { at, .. } = shape {
                    assert!(area.covers(Area::around(*at, px(5))), "{}", lane.name);
                }
            }
        }
    }
}

#[test]
fn narrow_names_break_between_words() {
    let lines = |name: &str| {
        let mut run = paused_holder();
        run.plan.run_info.names[0] = name.to_owned();
        name_lines(&Scene::new(&run, &PHONE).lanes[0]).join("/")
    };
    assert_eq!(lines("controller-1"), "controller-1");
    assert_eq!(lines("payment gateway"), "payment/gateway");
    assert_eq!(lines("nightly-billing-job"), "nightly-/billing-job");
    assert_eq!(lines("Überweisungsdienst 1").replace('/', ""), "Überweisungsdienst 1");
}

#[test]
fn a_custom_heading_of_the_lock_wraps() {
    let headings = &[("service".to_owned(), "ロックサービス".to_owned())];
    let options = SceneOptions { headings, ..SceneOptions::default() };
    let scene = Scene::with_options(&paused_holder(), &PHONE, options);
    let lock = scene.lanes.iter().find(|lane| lane.name == "service").unwrap();
    assert_eq!(name_lines(lock).concat(), "ロックサービス");
}

#[test]
fn a_logged_sentence_is_quoted_and_not_repeated_on_its_arrow() {
    let scene = Scene::new(&edited_run("paused-holder", |_| ()), &LAPTOP);
    let texts = scene.labels().map(|label| label.text.as_str());
    let mentions: Vec<_> = texts.filter(|text| text.contains("valid lease")).collect();
    assert_eq!(mentions, ["+\u{a0}“B: write under valid lease”"]);
}

/// Draws the default scenario after `edit` has changed its file.
fn edited_deposits(edit: impl FnOnce(&mut Value)) -> Scene {
    Scene::new(&edited_run("two-deposits", edit), &LAPTOP)
}

#[test]
fn a_value_without_room_stays_off_the_next_write() {
    let scene = edited_deposits(|file| file["clients"][0]["pauses"][0]["for"] = "11.1s".into());
    assert!(has_text(&scene, "$120 →"));
}

#[test]
fn a_crash_ends_a_pause_and_its_label_says_so() {
    let scene = edited_deposits(|file| {
        file["faults"] = json!([{ "at": "8.9s", "crash": { "process": "A" } }]);
    });
    assert!(has_text(&scene, "paused for 6"));
}

#[test]
fn overlapping_partitions_stay_apart() {
    let cut = json!({ "between": ["B", "service"] });
    let scene = edited_deposits(|file| {
        file["faults"] = json!([
            { "at": "4s", "for": "8s", "partition": cut },
            { "at": "6s", "for": "8s", "partition": cut },
        ]);
    });
    let area = |index| scene.handle(TimelineItem::Fault(index)).unwrap().area;
    assert!(!area(0).overlaps(area(1)));
}
