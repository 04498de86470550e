//! The drawings of the gallery's Raft groups.

use leaseline::Run;
use leaseline::course::gallery::gallery_entry;
use serde_json::{Value, json};

use crate::view::gesture::TimelineItem;
use crate::view::tests::{gallery_run, gallery_runs, has_text, points, rects, run_json};
use crate::view::{Appearance, Area, Depth, Lane, Layout, Point, Scene, Shape, Sign, Tone, px};

fn wide_scene(run: &Run) -> Scene {
    Scene::new(run, &Layout::full(1300))
}

fn gallery(name: &str) -> Scene {
    wide_scene(&gallery_run(name))
}

/// Runs a gallery scenario after editing its JSON.
pub(super) fn edited_run(name: &str, edit: impl FnOnce(&mut Value)) -> Run {
    let mut value = serde_json::from_str(gallery_entry(name).unwrap().json).unwrap();
    edit(&mut value);
    run_json(&value.to_string())
}

pub(super) fn raft_runs() -> impl Iterator<Item = (String, Run)> {
    gallery_runs().into_iter().filter(|(_, run)| run.plan.run_info.group.is_some())
}

/// Returns the signs of all operations, lane by lane.
pub(super) fn signs(scene: &Scene) -> Vec<Sign> {
    let sign =
        |shape: &Shape| if let Shape::Sign { sign, .. } = shape { Some(*sign) } else { None };
    scene.shapes().filter_map(sign).collect()
}

#[test]
fn late_write_is_marked_for_client_and_resource() {
    use Sign::{Accepted, Harmful, Rejected};
    let fenced = gallery("term-as-token");
    // The two writers' rows come first, and then the resource, where the late write arrives last.
    assert_eq!(signs(&fenced), [Rejected, Accepted, Accepted, Rejected]);
    assert_eq!(points(&fenced, "step").len(), 4, "the fence rises once");
    let storage = fenced.lanes.last().unwrap();
    let ids: Vec<_> = storage.figures().filter_map(|figure| figure.test_id.as_deref()).collect();
    // The first figure is the heading.
    assert_eq!(ids[1..], ["write-writer-2-1", "write-writer-1-1"]);

    let unfenced = gallery("term-as-token, term not checked");
    assert_eq!(signs(&unfenced), [Harmful, Accepted, Accepted, Harmful]);
    assert!(has_text(&unfenced, "accepted: term 7 after 8"));
}

#[test]
fn concurrent_read_is_neither_stale_nor_fresh() {
    assert_eq!(signs(&gallery("leader-paused")), [Sign::Concurrent, Sign::Harmful, Sign::Accepted]);
}

#[test]
fn crash_ends_the_lease_but_not_the_promises() {
    let crash = json!({ "at": "700ms", "crash": { "process": "A" } });
    let add_crash = |file: &mut Value| file["faults"].as_array_mut().unwrap().push(crash);
    let scene = wide_scene(&edited_run("drift-within-allowance", add_crash));
    assert!(has_text(&scene, "ends 0.70") && has_text(&scene, "nobody can lead before 1.15"));
}

#[test]
fn leader_transfer_has_a_label_and_a_handle() {
    let scene = gallery("leader-transfer");
    let handle = scene.handle(TimelineItem::Transfer(0)).unwrap();
    assert_eq!(handle.range.from.micros(), 110_000);
    assert_eq!(handle.name.as_deref(), Some("A transfers leadership to B"));
    assert!(has_text(&scene, "to B"));
}

#[test]
fn clock_is_red_only_if_it_exceeds_the_allowance() {
    // Given the drift of each replica's clock, the leader's first, returns which notes are red.
    let red = |rates: [i32; 3]| {
        let scene = wide_scene(&edited_run("fast-follower-clock", |file| {
            for (index, rate) in rates.into_iter().enumerate() {
                file["group"]["replicas"][index]["clock"] = json!({ "rate_ppm": rate });
            }
        }));
        // The replicas follow two clients. The note on a clock follows the replica's name.
        let clock_note = |lane: usize| scene.lanes[lane].labels().nth(1).unwrap();
        [2, 3, 4].map(|lane| clock_note(lane).tone == Tone::Bad)
    };
    assert_eq!(red([0, -300_000, 300_000]), [false, false, true], "a slow follower is safe");
    assert_eq!(red([-90_000, 90_000, 0]), [false, true, false], "the errors add up");
    assert_eq!(red([300_000, 400_000, 0]), [false, false, false]);
    assert_eq!(red([-240_000, 0, 0]), [true, false, false], "the leader is slow");
}

#[test]
fn partition_handles_are_in_the_followers_lanes() {
    let scene = gallery("fast-follower-clock");
    // The replicas A, B and C have lanes 2 to 4. Fault 0 cuts off C, and fault 1 cuts off B.
    for (fault, lane) in [(0, 4), (1, 3)] {
        let area = scene.handle(TimelineItem::Fault(fault)).unwrap().area;
        assert!(scene.lanes[lane].area.overlaps(area) && area.bottom() < scene.lanes[lane].line);
    }
}

#[test]
fn text_avoids_grips_and_hatches_and_ends_with_the_axis() {
    /// Returns the hatched areas of a lane, and the grips at both ends of its faults.
    fn obstacles(lane: &Lane) -> Vec<Area> {
        let mut areas = rects(lane, "bare");
        let sliders = lane.handles.iter().filter(|handle| handle.name.is_some());
        for fault in sliders.filter(|handle| !handle.is_pause()) {
            let ends = [fault.area.x, fault.area.right()];
            areas.extend(ends.map(|x| Area::around(Point::new(x, fault.area.y), px(5))));
        }
        areas
    }

    for (name, run) in raft_runs() {
        for width in [1300, 1026, 900] {
            let scene = Scene::new(&run, &Layout::full(width));
            let obstacles: Vec<_> = scene.lanes.iter().flat_map(obstacles).collect();
            let sections = scene.stacks().filter_map(|stack| stack.get(Depth::BarText));
            for label in sections.flat_map(|shapes| shapes.iter()).filter_map(Shape::as_label) {
                let is_covered = obstacles.iter().any(|area| area.overlaps(label.area()));
                let fits = label.area().right() <= scene.frame.scale.end();
                assert!(fits && !is_covered, "{name} at {width}: {}", label.text);
            }
        }
    }
}

/// An embed is 420 px high, of which the title takes 34 and the verdict 47.
#[test]
fn three_replicas_fit_in_an_embed_and_on_a_phone() {
    for (name, run) in raft_runs().filter(|(_, run)| run.plan.run_info.node_count == 3) {
        assert!(
            Scene::new(&run, &Layout::minimal(760)).frame.size.y <= px(420 - 34 - 47),
            "{name}"
        );
        assert_eq!(Scene::new(&run, &Layout::full(390)).frame.size.x, px(390), "{name}");
    }
}

/// A is paused past its lease, but C's promise prevents an election until A resumes.
#[test]
fn expired_lease_is_drawn_even_if_a_new_one_follows() {
    let clock = json!({ "rate_ppm": 300_000 });
    let scene = wide_scene(&edited_run("leader-paused", |file| {
        file["group"]["replicas"][1]["clock"] = clock
    }));
    assert!(has_text(&scene, "ends 1.11") && has_text(&scene, "used 0.54\u{a0}s after expiry"));
}

#[test]
fn unused_lease_is_labeled() {
    let is_unused = |name| has_text(&gallery(name), "reads do not use it");
    assert!(is_unused("leader-paused, read-index") && !is_unused("leader-paused"));
}

/// C still hears from A and denies B its vote.
#[test]
fn failed_election_is_labeled_and_only_one_promise_ends() {
    let scene = wide_scene(&edited_run("fast-follower-clock", |file| {
        file["faults"].as_array_mut().unwrap().retain(|fault| !fault.to_string().contains("\"C\""));
    }));
    assert!(has_text(&scene, "gets no majority"));
    // A post is the line, with two points, that ends a promise. The leader's lease has none.
    assert_eq!(points(&scene, "post").len(), 2);
    assert_eq!(points(&scene, Appearance::nth(0).stroke().with("post")), []);
}

/// With this pause, the client named `early-reader` is the only reader that gets a response.
#[test]
fn explanation_and_headline_refer_to_the_same_read() {
    let pauses = json!([{ "at": "950ms", "for": "1.3s" }]);
    let run = edited_run("leader-paused", |file| file["group"]["replicas"][0]["pauses"] = pauses);
    assert!(run.report.headline.outcome.contains("x = "), "{}", run.report.headline);
    assert!(!run.report.chain.iter().any(|link| link.sentence.contains("got no response")));
}
