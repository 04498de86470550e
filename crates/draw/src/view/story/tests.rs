//! Tests of playback: captions, pace, and scenes that give nothing away.

use std::collections::BTreeSet;

use leaseline_engine::Run;
use leaseline_engine::scenario::ViewMode;
use leaseline_engine::sim::protocol::Outcome;
use leaseline_engine::sim::time::{Duration, Instant};

use super::Story;
use crate::view::canvas::options::SceneOptions;
use crate::view::geometry::layout::Layout;
use crate::view::geometry::px::{Point, Px, px};
use crate::view::geometry::shape::{Class, Shape, Subject};
use crate::view::geometry::story_range::story_range;
use crate::view::scene::Scene;
use crate::view::tests::{gallery_run, gallery_runs, paused_holder, run_json};

fn story(run: &Run) -> Story {
    Story::new(run, story_range(run))
}

fn scene_at(run: &Run, now: Instant, view: ViewMode) -> Scene {
    Scene::at(run, now, &Layout::full(1034).with_view(view), SceneOptions::default())
}

/// Returns the beats, the instants just before them, and the instants halfway between them.
fn instants(story: &Story) -> Vec<Instant> {
    let mut instants = vec![Instant::ZERO];
    let mut previous = Instant::ZERO;
    for stop in story.beats().iter().map(|beat| beat.at).chain([story.range().to]) {
        let halfway = previous + stop.since(previous).divided_by(2);
        instants.extend([halfway, stop - Duration::from_micros(1), stop]);
        previous = stop;
    }
    instants.retain(|at| *at < story.range().to);
    instants
}

/// Returns whether a class belongs to the axis, the lanes or a label, and thus to no instant.
fn is_furniture(class: &Class) -> bool {
    const FURNITURE: [&str; 8] = ["ground", "reach", "paper", "sep", "axis", "grid", "row", "lead"];
    FURNITURE.contains(&class.to_string().as_str())
}

/// Returns the position in time that a shape reaches. A mark or a tag counts by its left edge.
fn reach(shape: &Shape) -> Option<Px> {
    let farthest = |points: &[Point]| points.iter().map(|point| point.x).max();
    match shape {
        Shape::Rect { class, .. } | Shape::Lines { class, .. } if is_furniture(class) => None,
        // A rectangle that is small or well rounded is a mark or a tag, not an interval.
        Shape::Rect { area, radius, .. } if area.w <= px(60) || *radius >= px(8) => Some(area.x),
        Shape::Rect { area, .. } => Some(area.right()),
        Shape::Lines { lines, .. } => lines.iter().map(|(from, to)| from.x.max(to.x)).max(),
        Shape::Polyline { points, .. } => farthest(points),
        Shape::Circle { at, .. } | Shape::Badge { at, .. } | Shape::Sign { at, .. } => Some(at.x),
        Shape::Text(_) | Shape::Figure(_) => None,
    }
}

/// Returns the words that only an event after `now` could put into a label.
fn words_of_the_future(run: &Run, now: Instant) -> Vec<String> {
    let history = &run.report.history;
    let so_far = || run.trace.records.iter().take_while(|record| record.at <= now);
    let mut operations = history.writes.iter().chain(&history.reads);
    let mut words = Vec::new();
    if !operations.any(|op| op.decided_at <= now && op.outcome == Outcome::Rejected) {
        words.push(": rejected".to_owned());
    }
    if !so_far().any(|record| run.report.harm(record.number).is_some()) {
        words.extend(["should be", "0 lost", "charged again", ": stale"].map(str::to_owned));
    }
    for client in run.plan.run_info.clients() {
        if !history.grants.iter().any(|grant| grant.client == client && grant.at <= now) {
            words.push(format!("held by {}", run.plan.run_info.name(client)));
        }
    }
    let leaders = history.group.iter().flat_map(|group| group.leaders());
    let future_leaders = leaders.filter(|leader| leader.range.from > now);
    words.extend(future_leaders.map(|leader| format!("leader, term {}", leader.term)));
    words
}

#[test]
fn no_shipped_scenario_draws_anything_after_the_playhead() {
    let mut leaks = BTreeSet::new();
    for (name, run) in gallery_runs() {
        for view in [ViewMode::Simple, ViewMode::Detailed] {
            let whole = Scene::new(&run, &Layout::full(1034).with_view(view)).frame;
            for now in instants(&story(&run)) {
                let scene = scene_at(&run, now, view);
                if scene.frame.size != whole.size || scene.frame.scale != whole.scale {
                    leaks.insert(format!("{name}, {view:?}: the frame moves"));
                }
                for word in words_of_the_future(&run, now) {
                    if let Some(label) = scene.labels().find(|label| label.text.contains(&word)) {
                        leaks.insert(format!("{name}, {view:?}, at {now}: {}", label.text));
                    }
                }
                for shape in shapes_after(&scene, now) {
                    leaks.insert(format!("{name}, {view:?}, at {now}: {shape:?}"));
                }
            }
        }
    }
    assert!(leaks.is_empty(), "{leaks:#?}");
}

/// Returns the shapes on the axis that reach past `now`. Only a countdown may do so.
fn shapes_after(scene: &Scene, now: Instant) -> Vec<&Shape> {
    // A mark at `now` extends a little past it, and may have stepped aside for one other symbol.
    let limit = scene.frame.x(now) + px(26);
    let is_countdown = |shape: &Shape| {
        shape.as_figure().is_some_and(|figure| figure.subject == Subject::Countdown)
    };
    scene
        .stacks()
        .flat_map(|stack| stack.iter())
        .filter(|shape| !is_countdown(shape))
        .flat_map(Shape::parts)
        .filter(|shape| reach(shape).is_some_and(|x| limit < x && x <= scene.frame.scale.end()))
        .collect()
}

/// Two runs that agree so far must look the same, labels included.
#[test]
fn the_length_of_a_pause_does_not_show_before_it_ends() {
    let run = |length: &str| {
        run_json(&format!(
            r#"{{"leaseline":1,"title":"t","until":"30s","service":{{"ttl":"5s"}},
            "resources":[{{"name":"storage"}}],"clients":[
            {{"name":"A","steps":[{{"acquire":{{}}}},{{"work":"2s"}},{{"write":"a"}}],
              "pauses":[{{"at":"1s","for":"{length}"}}]}}]}}"#
        ))
    };
    let now = Instant::from_micros(6_000_000);
    for view in [ViewMode::Simple, ViewMode::Detailed] {
        let texts = |run: &Run| -> Vec<String> {
            let scene = scene_at(run, now, view);
            let titles = scene.figures().filter_map(|figure| figure.title.clone());
            let pauses = scene.lanes[0].pauses().map(|pause| pause.title.clone());
            scene.labels().map(|label| label.text.clone()).chain(titles).chain(pauses).collect()
        };
        assert_eq!(texts(&run("8s")), texts(&run("17s")));
    }
}

#[test]
fn a_lease_counts_down_and_a_rejected_write_bounces() {
    let run = paused_holder();
    let history = &run.report.history;
    let expiry = history.grants[0].expires_at.unwrap();
    let scene = scene_at(&run, expiry - Duration::from_seconds(2), ViewMode::Simple);
    assert!(scene.labels().any(|label| label.text.ends_with(" 10.5\u{a0}s")));

    let write = history.writes.last().unwrap();
    let half_flight = write.decided_at.since(write.sent_at).divided_by(2);
    // Returns the height of the pill that shows the write on its way.
    let packet = |now| {
        let scene = scene_at(&run, now, ViewMode::Simple);
        let figure = scene.figures().find(|figure| figure.test_id.as_deref() == Some("packet"))?;
        let Subject::Token(area) = figure.subject else { return None };
        Some(area.middle().y)
    };
    let departure = packet(write.sent_at).unwrap();
    let approach = packet(write.decided_at - Duration::from_micros(1)).unwrap();
    let rebound = packet(write.decided_at + half_flight).unwrap();
    // A is above the resource, so y grows on the way there.
    assert!(departure < rebound && rebound < approach);
    assert_eq!(packet(write.decided_at + Duration::from_seconds(1)), None);
}

#[test]
fn playing_time_maps_to_simulated_time_and_back() {
    for (name, run) in gallery_runs() {
        let story = story(&run);
        assert!(story.duration() <= Duration::from_seconds(15), "{name}");
        assert_eq!(story.instant_after(Duration::ZERO), story.range().from, "{name}");
        assert_eq!(story.instant_after(story.duration()), story.range().to, "{name}");
        for beat in story.beats() {
            assert_eq!(story.instant_after(story.elapsed_at(beat.at)), beat.at, "{name}");
        }
    }
}

#[test]
fn the_textbook_story_has_a_caption_for_each_step() {
    let story = story(&paused_holder());
    let captions: Vec<_> = story.beats().iter().map(|beat| beat.caption.as_str()).collect();
    assert_eq!(
        captions,
        [
            "A gets the lock and token 33.",
            "A is paused, but its lease keeps running.",
            "A’s lease expires while A is paused.",
            "B gets the lock and token 34.",
            "B’s write is accepted.",
            "A wakes up and still thinks it holds the lock. A sends a write with token 33.",
            "A’s write is rejected: token 33 is lower than 34.",
        ]
    );
}

#[test]
fn a_story_can_avoid_the_word_lease() {
    let run = &gallery_run("two-holders");
    let story = Story::without_tokens(run, story_range(run));
    assert!(story.beats().iter().any(|beat| beat.caption.contains("A’s lock expires")));
    assert!(story.beats().iter().all(|beat| !beat.caption.contains(" lease")));
}

#[test]
fn a_raft_story_tells_who_leads_and_what_was_answered() {
    let story = story(&gallery_run("leader-paused"));
    let captions: Vec<_> = story.beats().iter().map(|beat| beat.caption.as_str()).collect();
    assert_eq!(
        captions,
        [
            "A is leader in term 7.",
            "A majority answers A’s heartbeat, which renews A’s lease.",
            "early-reader asks A for the value.",
            "A is paused.",
            "B is elected leader in term 8. B confirms a write of “x = 2”.",
            "reader asks A for the value.",
            "A wakes up.",
            "A hears of term 8 and steps down.",
            "A answers early-reader on its own: “x = 1”. A gives reader a stale answer: “x = 1”."
        ]
    );
}

#[test]
fn each_stop_shows_the_event_that_its_caption_names() {
    let mut hidden = Vec::new();
    for (name, run) in gallery_runs() {
        let history = &run.report.history;
        for beat in story(&run).beats() {
            let scene = scene_at(&run, beat.stop, ViewMode::Simple);
            let mut starts = Vec::new();
            if beat.caption.contains("is paused") && !beat.caption.contains("while") {
                starts.extend(history.pauses.iter().map(|pause| pause.range.from));
            }
            if beat.caption.contains("gets the lock") {
                starts.extend(history.grants.iter().map(|grant| grant.at));
            }
            if beat.caption.contains("is elected") {
                let leaders = history.group.iter().flat_map(|group| group.leaders());
                starts.extend(leaders.map(|leader| leader.range.from));
            }
            let start = starts.into_iter().filter(|at| *at <= beat.at).max();
            if start.is_some_and(|start| scene.frame.distance(start, beat.stop) < px(6)) {
                hidden.push(format!("{name}: {}", beat.caption));
            }
        }
    }
    assert!(hidden.is_empty(), "{hidden:#?}");
}
