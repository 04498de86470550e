//! Checks that scenarios round-trip through the file format.

use std::collections::BTreeSet;

use leaseline_course::gallery::{gallery, gallery_entry};
use leaseline_engine::run::compile;
use leaseline_engine::scenario::{Document, Scenario, print};
use leaseline_verify::strategy::scenarios;
use proptest::prelude::*;
use proptest::strategy::ValueTree as _;
use proptest::test_runner::TestRunner;
use serde_json::{Value, json};

proptest! {
    #[test]
    fn scenarios_round_trip(scenario in scenarios()) {
        let text = serde_json::to_string(&scenario).unwrap();
        prop_assert_eq!(&serde_json::from_str::<Scenario>(&text).unwrap(), &scenario);
        let document = Document::parse(&text).unwrap_or_else(|errors| panic!("{errors}\n{text}"));
        prop_assert_eq!(&document.scenario, &scenario);
        prop_assert!(compile(&scenario).is_ok());
    }
}

#[test]
fn gallery_round_trips() {
    for entry in gallery() {
        let document = Document::parse(entry.json).unwrap();
        let printed = Document::from_value(print(&document.scenario)).unwrap();
        assert_eq!(printed.scenario, document.scenario, "{}", entry.name);
    }
}

#[test]
fn keys_are_printed_in_format_order() {
    let document = Document::parse(gallery_entry("paused-holder").unwrap().json).unwrap();
    let mut expected = document.value.clone();
    let map = expected.as_object_mut().unwrap();
    for key in ["variants", "expect", "faults"] {
        map.shift_remove(key);
    }
    // Defaults are not printed.
    map["service"].as_object_mut().unwrap().shift_remove("system");
    let text = |value: &Value| serde_json::to_string_pretty(value).unwrap();
    assert_eq!(text(&print(&document.scenario)), text(&expected));
}

#[test]
fn single_check_is_printed_as_a_string() {
    for (input, printed) in [
        (json!(["token"]), json!("token")),
        (json!(["token", "idempotency-key"]), json!(["token", "idempotency-key"])),
    ] {
        let resources = json!([ { "name": "storage", "check": input } ]);
        let file =
            json!({ "leaseline": 1, "resources": resources, "clients": [ { "name": "A" } ] });
        let document = Document::from_value(file).unwrap();
        assert_eq!(print(&document.scenario)["resources"][0]["check"], printed);
    }
}

#[test]
fn an_expected_token_may_be_a_range() {
    // The first token is 1, so only the first range includes it.
    for (min, mismatch_count) in [(1, 0), (2, 1)] {
        let file = json!({
            "leaseline": 1,
            "clients": [{ "name": "A", "steps": [{ "acquire": {} }] }],
            "expect": { "grants": [{ "token": { "min": min } }] },
        });
        let document = Document::from_value(file).unwrap();
        let run = document.scenario.run().unwrap();
        let mismatches = run.check(&document.expect.unwrap());
        assert_eq!(mismatches.len(), mismatch_count);
    }
}

/// Collects every key in a value, at any depth.
fn collect_keys(value: &Value, keys: &mut BTreeSet<String>) {
    match value {
        Value::Array(items) => items.iter().for_each(|item| collect_keys(item, keys)),
        Value::Object(map) => {
            keys.extend(map.keys().cloned());
            map.values().for_each(|item| collect_keys(item, keys));
        }
        _ => {}
    }
}

#[test]
fn random_scenarios_use_every_key() {
    let mut runner = TestRunner::deterministic();
    let mut used = BTreeSet::new();
    for _ in 0..2000 {
        let scenario = scenarios().new_tree(&mut runner).unwrap().current();
        collect_keys(&print(&scenario), &mut used);
    }

    // The schema types to leave out, by the start of their names. Most of them belong to variants,
    // expectations and lessons, which random scenarios do not have.
    let skipped = [
        "Variant",
        "FigureOptions",
        "PatchStep",
        "Expect",
        "Bounds",
        "Protection",
        "AvailabilityLimits",
        "Lesson",
        "TaskAnswer",
        "Task",
        "Claim",
        "Control",
        "Goal",
        "Recap",
        "SwitchOption",
        "ValueRange",
        "Service",
    ];
    let is_skipped = |name: &str| skipped.iter().any(|prefix| name.starts_with(prefix));
    let keys = crate::schema::keys_of(|name| !is_skipped(name));
    let missing: Vec<_> = keys.difference(&used).collect();
    assert!(missing.is_empty(), "random scenarios never use {missing:?}");
}
