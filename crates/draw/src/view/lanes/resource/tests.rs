//! Tests of the data in resource lanes and of its summary.

use leaseline_engine::Run;

use super::omissions::Omissions;
use crate::view::canvas::options::SceneOptions;
use crate::view::compose::summary::Summary;
use crate::view::geometry::layout::Layout;
use crate::view::geometry::shape::{Sign, Subject};
use crate::view::scene::Scene;
use crate::view::tests::{gallery_run, has_text, label_defects, points, rects, run_json, tenths};

const SIMPLE: Layout = Layout::full(868);
const LAYOUTS: [Layout; 4] = [SIMPLE, Layout::full(390), Layout::full(1034), Layout::full(390)];

/// Returns a run in which A deposits $50 after a pause, and B deposits $20 at 13 s. `check` is the
/// account's check, `pause` the length of A's pause, and `lease` holds A's lease settings.
fn bank_run(check: &str, pause: &str, lease: &str) -> Run {
    run_json(&format!(
        r#"{{ "leaseline": 1, "until": "26s",
        "resources": [{{ "name": "account", "initial": 100, "unit": "$", "check": "{check}" }}],
        "clients": [
          {{ "name": "A", "pauses": [{{ "at": "1s", "for": "{pause}" }}], "lease": {{ {lease} }},
             "steps": [{{ "acquire": {{}} }}, {{ "read": {{}} }}, {{ "work": "2s" }}, {{ "write": {{ "add": 50 }} }}] }},
          {{ "name": "B", "starts": "11s",
             "steps": [{{ "acquire": {{}} }}, {{ "read": {{}} }}, {{ "work": "2s" }}, {{ "write": {{ "add": 20 }} }}, {{ "release": {{}} }}] }}] }}"#
    ))
}

/// Returns a run in which A overwrites B's deposit.
fn lost_update() -> Run {
    bank_run("none", "16s", "")
}

/// Returns a run in which A and, 20 s later, B charge one invoice for each letter of `keys`.
fn billing_run(keys: &str, retention: &str) -> Run {
    let charge = |(n, key)| {
        format!(
            r#"{{ "work": "1s" }}, {{ "write": {{ "value": "invoice {n}", "idempotency_key": "{key}" }} }}"#
        )
    };
    let steps = (1..).zip(keys.chars()).map(charge).collect::<Vec<_>>().join(",");
    run_json(&format!(
        r#"{{ "leaseline": 1, "until": "40s",
        "resources": [{{ "name": "pay", "kind": "effects", "unit": "charged", "check": "idempotency-key", "retention": "{retention}" }}],
        "clients": [{{ "name": "A", "steps": [{{ "acquire": {{}} }}, {steps}] }},
          {{ "name": "B", "starts": "20s", "steps": [{{ "acquire": {{}} }}, {steps}] }}] }}"#
    ))
}

/// Returns the parts of the first summary, joined with bars. `at` is in tenths of a second.
fn summary(run: &Run, at: Option<u64>) -> String {
    let Summary { prefix, value, note, cost } = Summary::all(run, at.map(tenths)).remove(0);
    format!("{prefix}|{value}|{note}|{}", cost.unwrap_or_default())
}

#[test]
fn summary_explains_the_balance() {
    let lost = lost_update();
    let restart = r#""on_loss": "restart""#;
    for (run, at, expected) in [
        (&bank_run("none", "1s", ""), None, "Final balance|$170|= $100 + $50 + $20|"),
        (&lost, None, "Final balance|$150|should be $170|$20 lost"),
        (&lost, Some(150), "Balance|$120|= $100 + $20|"),
        (&bank_run("token", "16s", ""), None, "Final balance|$120|A’s $50 was rejected|"),
        (&bank_run("token", "16s", restart), None, "Final balance|$170|= $100 + $20 + $50|"),
    ] {
        assert_eq!(summary(run, at).replace('\u{a0}', " "), expected);
    }
}

#[test]
fn a_narrow_cell_says_how_much_was_rejected() {
    let run = bank_run("token", "16s", "");
    let resource = run.report.history.writes[0].resource;
    let omissions = Omissions { run: &run, resource, now: run.report.history.end };
    assert_eq!(omissions.notes()[..2], ["A’s $50 was rejected", "$50 rejected"]);
}

#[test]
fn summary_corrects_a_stale_read() {
    let text = summary(&gallery_run("leader-paused"), None);
    assert!(text.contains(" answered|") && text.contains("|should be "), "{text}");
}

#[test]
fn every_view_shows_the_balance_and_what_it_should_be() {
    for layout in LAYOUTS {
        let scene = Scene::new(&lost_update(), &layout);
        let lane = scene.lanes.last().unwrap();
        for amount in ["$100", "$120", "$150", "$170"] {
            assert!(lane.labels().any(|label| label.text.contains(amount)), "{amount}: {layout:?}");
        }
        assert_eq!(rects(lane, "cell-wrong").len(), 1);
        assert!(has_text(&Scene::new(&bank_run("version", "16s", ""), &layout), "v1"));
    }
}

#[test]
fn every_view_tallies_each_effect() {
    // With the keys "aba", the third invoice reuses the first one's key and is skipped. A retention
    // of 5 s forgets the keys before B repeats the charges.
    for (keys, retention, tallies, expected) in [
        ("abc", "1h", "1×1×1×", "Charged exactly once|3 of 3||"),
        ("aba", "1h", "1×1×0×", "Invoice 3: charged|0×|should be once|never charged"),
        ("abc", "5s", "2×2×2×", "Charged exactly once|0 of 3||charged twice"),
    ] {
        let run = billing_run(keys, retention);
        assert_eq!(summary(&run, None), expected);
        for layout in LAYOUTS {
            let scene = Scene::new(&run, &layout);
            let texts = scene.labels().map(|label| label.text.as_str());
            assert_eq!(texts.filter(|text| text.ends_with('×')).collect::<String>(), tallies);
        }
    }
}

#[test]
fn excess_effects_share_a_row_that_shows_the_wrong_tally() {
    let run = billing_run("abcdefgha", "1h");
    for layout in LAYOUTS {
        let scene = Scene::new(&run, &layout);
        assert!(has_text(&scene, " more") && has_text(&scene, "0×"));
        assert_eq!(label_defects("billing", &run, &layout), Vec::<String>::new());
    }
}

#[test]
fn key_tail_ends_with_the_retention_period() {
    let run = billing_run("a", "5s");
    let scene = Scene::new(&run, &SIMPLE);
    let end = run.report.history.writes[0].decided_at + run.plan.resources[0].retention.unwrap();
    assert_eq!(rects(scene.lanes.last().unwrap(), "key-tail")[0].right(), scene.frame.x(end));
}

#[test]
fn stale_write_stops_at_the_fence() {
    let scene = Scene::new(&bank_run("token", "16s", ""), &SIMPLE);
    let top = points(&scene, "step").last().unwrap().y;
    assert!(scene.figures().any(|figure| {
        matches!(figure.subject, Subject::Operation { at, sign: Sign::Rejected, .. } if at.y == top)
    }));
    assert!(has_text(&scene, "rejected"));
}

#[test]
fn picture_has_the_headline_below_its_lanes() {
    let options = SceneOptions { shows_summary: true, ..SceneOptions::default() };
    for layout in LAYOUTS {
        let scene = Scene::with_options(&lost_update(), &layout, options);
        let area = scene.labels().find(|label| label.text.ends_with("lost.")).unwrap().area();
        assert!(scene.frame.bounds().covers(area) && area.y > scene.frame.axis);
    }
}
