//! Fixtures, and the properties that every scene must have.

use std::rc::Rc;

use leaseline_course::gallery::{gallery, gallery_entry};
use leaseline_engine::Run;
use leaseline_engine::scenario::Document;
use leaseline_engine::sim::time::Instant;

use crate::view::geometry::layout::Layout;
use crate::view::geometry::px::{Area, Point, px};
use crate::view::geometry::shape::{Class, Depth, Shape};
use crate::view::scene::{Lane, Scene};

/// Creates an instant from tenths of a second.
pub(crate) const fn tenths(tenths: u64) -> Instant {
    Instant::from_micros(tenths * 100_000)
}

fn run(document: &Document) -> Run {
    document.scenario.run().unwrap()
}

/// Runs a gallery scenario, given as "name" or "name, variant".
pub(crate) fn gallery_run(name: &str) -> Run {
    let document = |name| Document::parse(gallery_entry(name).unwrap().json).unwrap();
    match name.split_once(", ") {
        Some((name, variant)) => run(&document(name).variant(variant).unwrap()),
        None => run(&document(name)),
    }
}

/// Parses and runs a scenario.
pub(crate) fn run_json(text: &str) -> Run {
    run(&Document::parse(text).unwrap_or_else(|errors| panic!("{errors}")))
}

/// Returns the name and run of every gallery scenario and variant. The variants of the classic
/// figures are left out, because they add time but no new kind of drawing.
pub(crate) fn gallery_runs() -> Vec<(String, Run)> {
    let mut list = Vec::new();
    for entry in gallery() {
        let base = Document::parse(entry.json).unwrap();
        for variant in base.variants.iter().filter(|_| entry.group != "Classic figures") {
            let name = format!("{}, {}", entry.name, variant.name);
            list.push((name, run(&base.variant(&variant.name).unwrap())));
        }
        list.push((entry.name.to_owned(), run(&base)));
    }
    list
}

/// Runs the textbook scenario: A pauses from 4.2 s to 15.2 s, its lease with token 33 expires at
/// 10.5 s, and B writes with token 34. The fence rejects A's late write.
pub(crate) fn paused_holder() -> Run {
    gallery_run("paused-holder")
}

/// Runs [`paused_holder`] without the fence, so that A's late write is accepted.
pub(crate) fn unfenced_paused_holder() -> Run {
    gallery_run("paused-holder, fencing off")
}

/// Returns a scenario in which many clients contend for the lock and pause at staggered times.
fn many_clients(count: usize) -> String {
    let client = |n| {
        format!(
            r#"{{"name":"worker-{n}","starts":"{n}00ms","steps":[{{"acquire":{{}}}},{{"work":"1s"}},
            {{"write":"value {n}"}},{{"release":{{}}}}],"pauses":[{{"at":"{n}s","for":"2s"}}]}}"#
        )
    };
    let clients = (1..=count).map(client).collect::<Vec<_>>().join(",");
    format!(
        r#"{{"leaseline":1,"title":"many","until":"40s","service":{{"ttl":"3s"}},
        "resources":[{{"name":"storage","check":"token"}}],
        "network":{{"one_way":"50ms"}},"clients":[{clients}]}}"#
    )
}

/// Returns named runs that are hard to lay out.
pub(crate) fn stress_runs() -> Vec<(String, Run)> {
    // Names, values and tokens that are too long for their places.
    let long = r#"{"leaseline":1,"title":"long names","service":{"ttl":"4s","first_token":48219377},
        "resources":[{"name":"payments-database-primary-eu-west","check":"token"},
            {"name":"mail","check":"external","kind":"log"},{"name":"ledger","check":"version"}],
        "network":{"one_way":"120ms"},
        "clients":[{"name":"billing-worker-on-host-17-in-rack-9","steps":[{"acquire":{}},{"work":"2s"},
            {"write":{"value":"a rather long value that says what was charged to whom and why","to":"mail"}},
            {"write":{"value":"x","to":"payments-database-primary-eu-west"}},
            {"write":{"value":"y","to":"ledger"}}],
            "pauses":[{"after":"work","for":"6s","cause":"vm-migration"}]},
          {"name":"Z","starts":"1s","steps":[{"acquire":{}},{"work":"100ms"},
            {"write":{"value":"charge","to":"mail"}},{"write":{"value":"z","to":"ledger"}},
            {"write":{"value":"w","to":"payments-database-primary-eu-west"}}]}]}"#;

    // Overlapping pauses, and messages that are lost, duplicated and delayed.
    let faulty = r#"{"leaseline":1,"title":"faults","until":"30s","service":{"ttl":"5s"},
        "resources":[{"name":"storage","check":"token"}],"network":{"one_way":"200ms"},
        "clients":[{"name":"A","lease":{"request_timeout":"1s","retries":2},"steps":[{"acquire":{}},
            {"work":"1s"},{"write":"one"},{"work":"1s"},{"write":"two"},{"work":"4s"},{"write":"three"}],
            "pauses":[{"at":"3s","for":"500ms"},{"at":"5s","for":"4s"},{"at":"6s","for":"1s","scope":"worker"}]},
          {"name":"B","starts":"2s","steps":[{"acquire":{}},{"work":"1s"},{"write":"four"}]}],
        "faults":[{"drop":{"message":"A.write#1"}},{"duplicate":{"message":"A.write#2","after":"2s"}},
          {"delay":{"message":"B.write#1","by":"5s"}},{"drop":{"message":"A.acquire#1.reply"}},
          {"partition":{"between":["A","service"]},"at":"4s","for":"3s"}]}"#;

    // A run of less than a millisecond.
    let short = r#"{"leaseline":1,"title":"short","until":"900us","service":{"ttl":"200us"},
        "resources":[{"name":"s","check":"none"}],"network":{"one_way":"20us"},
        "clients":[{"name":"A","steps":[{"acquire":{}},{"write":"v"}],"pauses":[{"at":"45us","for":"300us"}]},
          {"name":"B","lease":{"retry_every":"50us"},"steps":[{"acquire":{}},{"write":"w"}]}]}"#;

    // A laptop whose lid is closed for half an hour.
    let suspended = r#"{"leaseline":1,"title":"lid","service":{"ttl":"10s"},
        "resources":[{"name":"s","check":"token"}],
        "clients":[{"name":"A","steps":[{"acquire":{}},{"work":"5s"},{"write":"v"}],
          "pauses":[{"at":"2s","for":"30m","cause":"suspend"}]},
          {"name":"B","starts":"3s","steps":[{"acquire":{}},{"write":"w"},{"release":{}}]}]}"#;

    let named = [
        ("10 clients", many_clients(10)),
        ("64 clients", many_clients(64)),
        ("long names", long.to_owned()),
        ("faults", faulty.to_owned()),
        ("short", short.to_owned()),
        ("lid", suspended.to_owned()),
    ];
    named.into_iter().map(|(name, text)| (name.to_owned(), run_json(&text))).collect()
}

/// Returns the rectangles of a class in a lane.
pub(super) fn rects(lane: &Lane, wanted: impl Into<Class>) -> Vec<Area> {
    let wanted = wanted.into();
    let area = |shape: &Shape| match shape {
        Shape::Rect { area, class, .. } if *class == wanted => Some(*area),
        _ => None,
    };
    lane.stack.iter().flat_map(Shape::parts).filter_map(area).collect()
}

/// Returns the points of all lines of a class.
pub(super) fn points(scene: &Scene, wanted: impl Into<Class>) -> Vec<Point> {
    let wanted = wanted.into();
    let points = |shape: &Shape| match shape {
        Shape::Polyline { points, class, .. } if *class == wanted => points.clone(),
        Shape::Lines { lines, class } if *class == wanted => {
            lines.iter().flat_map(|&(from, to)| [from, to]).collect()
        }
        _ => Vec::new(),
    };
    scene.shapes().flat_map(points).collect()
}

pub(super) fn has_text(scene: &Scene, text: &str) -> bool {
    scene.labels().any(|label| label.whole_text().contains(text))
}

/// Describes each label that is clipped or overlaps another.
pub(super) fn label_defects(name: &str, run: &Run, layout: &Layout) -> Vec<String> {
    let scene = Scene::new(run, layout);
    let name = format!("{name} at {}", layout.width);
    let labels: Vec<_> = scene.labels().map(|label| (&label.text, label.area())).collect();
    let mut defects = Vec::new();
    for (n, (text, area)) in labels.iter().enumerate() {
        if !scene.frame.bounds().covers(*area) {
            defects.push(format!("{name}: {text} is clipped"));
        }
        let overlapping = labels[..n].iter().filter(|(_, other)| area.overlaps(*other));
        defects.extend(overlapping.map(|(other, _)| format!("{name}: {text} overlaps {other}")));
    }
    defects
}

#[test]
fn labels_are_neither_clipped_nor_overlapping() {
    let mut layouts = [1440, 1034, 992, 700, 390, 320].map(Layout::full).to_vec();
    layouts.extend([
        Layout { steady: true, ..Layout::full(1026) },
        Layout::minimal(760),
        Layout::minimal(600),
        Layout::full(868),
        Layout::full(390),
    ]);
    let mut defects = Vec::new();
    for (name, run) in gallery_runs().into_iter().chain(stress_runs()) {
        defects.extend(layouts.iter().flat_map(|layout| label_defects(&name, &run, layout)));
    }
    assert!(defects.is_empty(), "{defects:#?}");
}

#[test]
fn lanes_contain_their_pauses() {
    for (name, run) in gallery_runs() {
        for layout in [Layout::full(1300), Layout::minimal(800), Layout::full(390)] {
            let scene = Scene::new(&run, &layout);
            for lane in &scene.lanes {
                for area in lane.pauses().map(|pause| pause.area).chain([lane.area]) {
                    let found = scene.lane_at(area.middle()).map(|found| found.process);
                    assert_eq!(found, Some(lane.process), "{name}");
                }
            }
            assert_eq!(scene.lane_at(scene.frame.size.shifted(px(1), px(1))), None);
        }
    }
}

#[test]
fn only_unchanged_sections_are_shared() {
    for (name, variant) in [("paused-holder", "fencing off"), ("leader-paused", "shorter pause")] {
        let scene = |name: &str| Scene::new(&gallery_run(name), &Layout::full(1034));
        let before = scene(name);
        let after = scene(&format!("{name}, {variant}"));
        let shared = after.clone().sharing(&before);
        assert_eq!(shared, after);
        assert!(Rc::ptr_eq(&scene(name).sharing(&before).tick_labels, &before.tick_labels));

        // A section is shared if and only if it is unchanged, and both cases occur.
        let mut reused = Vec::new();
        for (new, old) in shared.stacks().zip(before.stacks()) {
            for depth in [Depth::Heading, Depth::Bars, Depth::Text] {
                let Some((new, old)) = new.get(depth).zip(old.get(depth)) else { continue };
                assert_eq!(Rc::ptr_eq(new, old), new == old, "{name}");
                reused.push(new == old);
            }
        }
        assert!(reused.contains(&true) && reused.contains(&false), "{name}");
    }
}
