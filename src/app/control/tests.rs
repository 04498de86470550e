//! Drags knobs through real scenes and checks the scenarios that result.

use super::*;
use leaseline_course::gallery::gallery;
use leaseline_draw::view::interaction::control::{Emphasis, Knob};
use leaseline_draw::view::{Layout, Px, Scene, SceneOptions, SwitchSlot, px};
use leaseline_engine::scenario::{Changes, Document, Scenario, print};
use leaseline_engine::sim::time::Instant;
use serde_json::json;
use std::rc::Rc;

/// A drag, in seconds, that goes past the end of the drawing.
const PAST_THE_END: f64 = 99.0;

fn show(scenario: Scenario) -> ShownScenario {
    ShownScenario::new(Rc::new(scenario)).unwrap()
}

/// A reads, checks at 2.8 s and is paused from 4 s to 16 s. B reads at 11 s and writes at 14 s.
/// The TTL is 10 s, and the run lasts 24 s. Each of the `changes` is a JSON Pointer and its value.
fn bank(changes: &[(&str, Value)]) -> ShownScenario {
    let file = json!({
        "leaseline": 1, "until": "24s", "service": { "ttl": "10s" },
        "network": { "one_way": "100ms" }, "resources": [{ "name": "storage", "check": "token" }],
        "clients": [
            { "name": "A", "pauses": [{ "at": "4s", "for": "12s" }],
              "clock": { "steps": [{ "at": "5s", "by": "0s" }] },
              "steps": [{ "acquire": {} }, { "read": {} }, { "work": "2.4s" }, { "check": "local" },
                        { "work": "2s" }, { "write": "a" }] },
            { "name": "B", "starts": "10.7s", "lease": { "renew_every": "9s" },
              "steps": [{ "acquire": {} }, { "read": {} }, { "work": "2.8s" }, { "write": "b" }] }],
        "faults": [{ "at": "19s", "crash": { "process": "A" } },
                   { "delay": { "message": "B.write#1", "by": "0s" } },
                   { "at": "1s", "for": "2s", "partition": "B" }],
    });
    let mut scenario = Document::from_value(file).unwrap().scenario;
    for (pointer, value) in changes {
        scenario = Changes::single(*pointer, value.clone()).apply(&scenario).unwrap();
    }
    show(scenario)
}

fn control(pointer: &str) -> Control {
    Control { path: Some(pointer.to_owned()), ..Control::default() }
}

fn scene(shown: &ShownScenario, sliders: &[Slider], emphasis: Emphasis) -> Scene {
    let options = SceneOptions { sliders, emphasis, ..SceneOptions::default() };
    Scene::with_options(shown.run(), &Layout::full(1000), options)
}

/// Returns the knob of the first control.
fn knob(shown: &ShownScenario, controls: &[Control]) -> Knob {
    scene(shown, &sliders(controls, shown), Emphasis::Strong).knobs.remove(0)
}

fn edited(shown: &ShownScenario, edit: &Edit) -> ShownScenario {
    let mut scenario = Scenario::clone(&shown.scenario);
    edit.apply(&mut scenario).unwrap();
    show(scenario)
}

/// Drags the first knob by a signed number of seconds.
fn drag(shown: &ShownScenario, controls: &[Control], seconds: f64) -> ShownScenario {
    let frame = scene(shown, &[], Emphasis::Quiet).frame;
    let pixels_per_second = frame.x(Instant::from_micros(1_000_000)) - frame.scale.start();
    let distance = Px::nearest(seconds * pixels_per_second.get());
    let slider = knob(shown, controls).dragged(distance, Precision::Normal, &frame.scale);
    edited(shown, &Edit::Sliders(vec![slider]))
}

fn value(shown: &ShownScenario, pointer: &str) -> Value {
    print(&shown.scenario).pointer(pointer).cloned().unwrap_or_default()
}

#[test]
fn a_drag_sets_the_value_and_the_knob_follows_the_pointer() {
    let shown = bank(&[]);
    for (pointer, seconds, expected) in [
        ("/clients/0/pauses/0/for", -3.0, "9s"),
        ("/clients/0/pauses/0/at", 1.5, "5.5s"),
        ("/faults/0/at", -2.0, "17s"),
        ("/faults/1/delay/by", 2.0, "2s"),
        ("/faults/2/at", 2.0, "3s"),
        ("/faults/2/for", 1.0, "3s"),
        ("/service/ttl", -4.0, "6s"),
        ("/clients/1/lease/renew_every", -6.0, "3s"),
        ("/clients/0/lease/safety_margin", -2.0, "2s"),
        ("/clients/0/clock/steps/0/by", -1.9, "-1.9s"),
        // The knob has to cross A's pause of 12 s, which is not work.
        ("/clients/0/steps/2/work", 12.0 + 1.5, "3.9s"),
        ("/resources/0/fence_on", -3.0, "reads-and-writes"),
    ] {
        let controls = [control(pointer)];
        let after = drag(&shown, &controls, seconds);
        assert_eq!(value(&after, pointer), expected, "{pointer}");
        let knob_micros = |shown| knob(shown, &controls).at.micros() as i64;
        assert_eq!(
            knob_micros(&after) - knob_micros(&shown),
            (seconds * 1e6).round() as i64,
            "{pointer}"
        );
    }
}

#[test]
fn the_far_end_is_endless_unless_there_is_a_maximum() {
    let shown = bank(&[("/resources/0/retention", json!("5s"))]);
    // An endless knob sits at the end of the run, so dragging it back 4 s takes it to 20 s.
    for (pointer, endless, dragged_back, max) in [
        ("/service/ttl", json!("never"), "19.9s", "12s"),
        ("/resources/0/retention", Value::Null, "6s", "8s"),
    ] {
        let controls = [control(pointer)];
        let after = drag(&shown, &controls, PAST_THE_END);
        assert_eq!(value(&after, pointer), endless);
        assert_eq!(value(&drag(&after, &controls, -4.0), pointer), dragged_back);

        // One press of an arrow key leaves the endless value, and one press returns to it.
        let one_step_back = knob(&after, &controls).stepped(-1);
        let longest = edited(&after, &Edit::Sliders(vec![one_step_back]));
        assert_ne!(value(&longest, pointer), endless);
        assert_eq!(knob(&longest, &controls).stepped(1).value, ENDLESS);

        let limited = [Control { max: Some(json!(max)), ..control(pointer) }];
        assert_eq!(value(&drag(&shown, &limited, PAST_THE_END), pointer), max);
    }
}

#[test]
fn declared_steps_apply_to_drags_and_keys() {
    let shown = bank(&[]);
    let pointer = "/clients/0/lease/safety_margin";
    let controls = [Control { step: Some(json!("1s")), ..control(pointer) }];
    assert_eq!(value(&drag(&shown, &controls, -1.7), pointer), "2s");

    let micros_after = |steps| knob(&shown, &controls).stepped(steps).value;
    assert_eq!(micros_after(1), 1_000_000);
    assert_eq!(micros_after(i64::MIN), 0);
    assert_eq!(micros_after(i64::MAX), 9_000_000, "the last whole second below the TTL");
}

#[test]
fn a_step_slides_between_the_work_around_it() {
    let pointers = ["/clients/0/steps/2/work", "/clients/0/steps/4/work"];
    let after = drag(&bank(&[]), &pointers.map(control), PAST_THE_END);
    assert_eq!(pointers.map(|pointer| value(&after, pointer)), ["4.4s", "0s"]);
}

/// A rate's knob sits at the end of a bar that shows a timeout. A clock that is 30% fast finishes
/// 1 s in 1 / 1.3 s, which is 0.231 s early.
#[test]
fn a_shorter_bar_means_a_higher_rate() {
    let shown = show(Scenario::clone(crate::app::state::page("leader-paused").scenario()));
    let rate = "/group/replicas/1/clock/rate_ppm";
    let allowance = "/group/drift_allowance_ppm";
    for (pointer, seconds, ppm) in [
        (rate, -0.231, 300_000),
        (rate, 0.25, -200_000),
        (allowance, -0.109, 250_000),
        (allowance, 0.5, 0),
    ] {
        assert_eq!(value(&drag(&shown, &[control(pointer)], seconds), pointer), ppm);
    }
}

#[test]
fn an_animation_passes_through_the_values_in_between() {
    let pointer = "/service/ttl";
    let from = bank(&[(pointer, json!("never"))]);
    let to = bank(&[(pointer, json!("4s"))]);
    let at =
        |fraction| edited(&from, &interpolate_controls(&[control(pointer)], &from, &to, fraction));
    assert_eq!(value(&at(0.5), pointer), "14s", "halfway from the end of the run at 24 s");
    assert_eq!(value(&at(1.0), pointer), "4s");
}

#[test]
fn other_values_have_no_handle() {
    for pointer in
        ["", "/title", "/clients/9/lease/ttl", "/faults/1/at", "/group/drift_allowance_ppm"]
    {
        assert!(!has_handle(&control(pointer), &bank(&[])), "{pointer}");
    }
}

#[test]
fn every_playground_knob_of_the_gallery_edits_its_value() {
    for entry in gallery() {
        let shown = show(Document::parse(entry.json).unwrap().scenario);
        let clients = (0..shown.scenario.clients.len()).map(Tab::Process);
        let selections = clients.chain([Tab::Resource(0)]);
        let sliders: Vec<_> =
            selections.flat_map(|selection| playground_sliders(&shown, Some(selection))).collect();
        for knob in scene(&shown, &sliders, Emphasis::Quiet).knobs {
            let moved = knob.stepped(if knob.slider.value == ENDLESS { -1 } else { 1 });
            let name = entry.name;
            let pointer = &moved.pointer;
            let mut scenario = Scenario::clone(&shown.scenario);
            assert_eq!(
                Edit::Sliders(vec![moved.clone()]).apply(&mut scenario),
                Ok(()),
                "{name}: {pointer}"
            );
            let value = slider(pointer, &show(scenario)).map(|slider| slider.value);
            assert_eq!(value, Some(moved.value), "{name}: {pointer}");
        }
    }
}

#[test]
fn a_switch_finds_room_on_each_lane_except_on_a_phone() {
    let shown = bank(&[("/faults", json!([]))]);
    for lane in ["service", "A", "storage"] {
        let switch = Some(SwitchSlot { lane, width: px(200) });
        let options = SceneOptions { switch, ..SceneOptions::default() };
        let scene_at = |width| {
            let layout = Layout::full(width);
            Scene::with_options(shown.run(), &layout, options)
        };
        let laptop = scene_at(868);
        let phone = scene_at(390);
        let area = laptop.switch_area.expect(lane);
        assert!(laptop.labels().all(|label| !label.area().overlaps(area)), "{lane}");
        assert_eq!(phone.switch_area, None);
    }
}

#[test]
fn a_knob_that_avoids_text_stays_inside_the_drawing() {
    let entry = leaseline_course::gallery::gallery_entry("kubernetes-split-brain").unwrap();
    let shown = show(Document::parse(entry.json).unwrap().scenario);
    let sliders = &playground_sliders(&shown, Some(Tab::Process(0)));
    let options = SceneOptions { sliders, emphasis: Emphasis::Quiet, ..SceneOptions::default() };
    let layout = Layout::full(1000);
    for knob in Scene::with_options(shown.run(), &layout, options).knobs {
        assert!(knob.center.y >= px(9), "{}", knob.slider.pointer);
    }
}

#[test]
fn only_a_client_that_loses_its_lease_gets_a_deadline_knob() {
    let has_knob = |pause: &str| {
        let shown = bank(&[
            ("/clients/0/lease", json!({ "renew_every": "3s", "loss_detection": "deadline" })),
            ("/faults", json!([])),
            ("/clients/0/pauses/0/for", json!(pause)),
        ]);
        let sliders = playground_sliders(&shown, Some(Tab::Process(0)));
        sliders.iter().any(|slider| slider.pointer == "/clients/0/lease/safety_margin")
    };
    assert!(!has_knob("1s"));
    assert!(has_knob("12s"));
}
