//! The timeline of the gallery's Raft groups.

use leaseline_course::gallery::gallery_entry;
use leaseline_engine::Run;
use leaseline_engine::scenario::ViewMode;
use serde_json::{Value, json};

use crate::view::canvas::options::{LeaseBars, SceneOptions};
use crate::view::geometry::layout::Layout;
use crate::view::geometry::shape::{Shape, Sign};
use crate::view::interaction::gesture::TimelineItem;
use crate::view::scene::Scene;
use crate::view::tests::{gallery_run, gallery_runs, has_text, label_defects, run_json};

fn layout(width: u32) -> Layout {
    Layout::full(width)
}

/// Runs a gallery scenario after editing its JSON.
fn edited_run(name: &str, edit: impl FnOnce(&mut Value)) -> Run {
    let mut value = serde_json::from_str(gallery_entry(name).unwrap().json).unwrap();
    edit(&mut value);
    run_json(&value.to_string())
}

fn raft_runs() -> impl Iterator<Item = (String, Run)> {
    gallery_runs().into_iter().filter(|(_, run)| run.plan.run_info.group.is_some())
}

/// Returns the signs of all operations, lane by lane.
fn signs(scene: &Scene) -> Vec<Sign> {
    let sign =
        |shape: &Shape| if let Shape::Sign { sign, .. } = shape { Some(*sign) } else { None };
    scene.shapes().filter_map(sign).collect()
}

fn without_clients(run: &Run, layout: &Layout) -> Scene {
    let hidden_lanes = &run.plan.run_info.clients().collect::<Vec<_>>();
    Scene::with_options(run, layout, SceneOptions { hidden_lanes, ..SceneOptions::default() })
}

#[test]
fn stale_read_is_explained_on_a_laptop_and_on_a_phone() {
    let run = gallery_run("fast-follower-clock");
    for width in [868, 390] {
        let scene = Scene::new(&run, &layout(width));
        for text in [": stale", "A's lease", "A and B", "B's promise", "partition", "term 8"] {
            assert!(has_text(&scene, text), "{text} at {width}");
        }
        assert!(has_text(&scene, "but B leads") || has_text(&scene, "two leaders"));
        assert_eq!(signs(&scene), [Sign::Harmful, Sign::Accepted]);
    }
}

#[test]
fn unanswered_read_is_blamed_on_the_majority_only_if_the_leader_asked_for_one() {
    let blames_majority = |run: &Run| {
        let scene = Scene::new(run, &layout(868));
        has_text(&scene, "can't reach a majority") || has_text(&scene, "no majority, no answer")
    };
    let read_index =
        edited_run("fast-follower-clock", |file| file["group"]["reads"] = json!("read-index"));
    assert!(blames_majority(&read_index));

    let isolation = json!([{ "at": "300ms", "partition": "A" }]);
    let isolated = edited_run("read-index-waits", |file| file["faults"] = isolation);
    assert!(!blames_majority(&isolated));
}

#[test]
fn drawing_without_readers_shows_each_replica_rejecting_the_old_term() {
    let run = gallery_run("leader-paused");
    let mut layout = layout(868);
    let scene = without_clients(&run, &layout);
    assert_eq!(signs(&scene), [Sign::Rejected; 2]);
    assert!(has_text(&scene, "7 < 8: rejected") && has_text(&scene, "2 of 3"));
    assert!(!has_text(&scene, "lease"));

    layout.layers.tokens = false;
    let scene = without_clients(&run, &layout);
    assert!(signs(&scene).is_empty() && has_text(&scene, "A's orders"));
}

#[test]
fn rows_stay_in_place_when_the_read_mode_or_a_clock_changes() {
    let lines = |run: &Run| -> Vec<_> {
        Scene::new(run, &layout(868)).lanes.iter().map(|lane| lane.line).collect()
    };
    let changed = edited_run("fast-follower-clock", |file| {
        file["group"]["reads"] = json!("read-index");
        file["group"]["replicas"][1]["clock"] = json!({ "rate_ppm": 0 });
    });
    assert_eq!(lines(&changed), lines(&gallery_run("fast-follower-clock")));
}

#[test]
fn labels_are_neither_clipped_nor_overlapping() {
    let defects = raft_runs().flat_map(|(name, run)| {
        [868, 390, 320].map(|width| label_defects(&name, &run, &layout(width))).concat()
    });
    assert_eq!(defects.collect::<Vec<_>>(), Vec::<String>::new());
}

#[test]
fn promises_and_leases_can_be_left_out() {
    let run = gallery_run("fast-follower-clock");
    let drawn = |lease_bars| {
        let options = SceneOptions { lease_bars, ..SceneOptions::default() };
        let scene = Scene::with_options(&run, &layout(868), options);
        ["A's lease", "B's promise"].map(|text| has_text(&scene, text))
    };
    assert_eq!(drawn(LeaseBars::Leader), [true, false]);
    assert_eq!(drawn(LeaseBars::None), [false, false]);
}

#[test]
fn cut_off_leader_is_seen_asking_for_a_majority() {
    let asks = |run: &Run| has_text(&Scene::new(run, &layout(868)), "no reply");
    assert!(asks(&edited_run("fast-follower-clock", |file| {
        file["group"]["reads"] = json!("read-index");
    })));
    assert!(!asks(&gallery_run("fast-follower-clock")));
}

#[test]
fn a_lost_write_is_not_drawn_as_delivered() {
    let run = edited_run("fast-follower-clock", |file| {
        file["faults"] = json!([{ "at": "500ms", "partition": { "between": ["writer", "B"] } }]);
    });
    assert!(has_text(&Scene::new(&run, &layout(868)), "write dropped"));
}

#[test]
fn leader_transfer_has_a_label_and_a_handle() {
    let scene = Scene::new(&gallery_run("leader-transfer"), &layout(1300));
    let handle = scene.handle(TimelineItem::Transfer(0)).unwrap();
    assert_eq!(handle.range.from.micros(), 110_000);
    assert_eq!(handle.name.as_deref(), Some("A transfers leadership to B"));
    assert!(has_text(&scene, "to B"));
}

#[test]
fn leases_and_promises_state_their_lengths() {
    let scene = Scene::new(&gallery_run("fast-follower-clock"), &layout(1300));
    assert!(has_text(&scene, "A's lease of 0.91") && has_text(&scene, "really 0.77"));
}

#[test]
fn the_messages_layer_counts_repeated_heartbeats() {
    let run = gallery_run("fast-follower-clock");
    let has_count = |view| {
        has_text(&Scene::new(&run, &layout(1300).with_view(view)), "heartbeat dropped, 5 times")
    };
    assert!(has_count(ViewMode::Detailed) && !has_count(ViewMode::Simple));
}
