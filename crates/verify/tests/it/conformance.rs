//! Checks the models against the server responses that `./dev conformance` recorded.
//!
//! A *behavior* is a scenario that tests one rule of a lock service. An *observation* is its result
//! on real servers, and a *recording* holds all observations of one system.

use std::collections::BTreeSet;

use leaseline_design::availability::{AvailabilityMetric, Design};
use leaseline_engine::Verdict;
use leaseline_engine::scenario::Fault;
use leaseline_verify::conformance::{
    Behavior, EXEMPTIONS, Observation, Recording, Response, STANDARD_BEHAVIORS, Snippet, document,
    model_differences, recorded_systems,
};
use leaseline_verify::files;
use leaseline_verify::fixtures::{parse, run};
use serde_json::Value;

use crate::documents::assert_up_to_date;

#[test]
fn models_match_recorded_responses() {
    let differences = model_differences();
    assert!(differences.is_empty(), "\n{}", differences.join("\n"));
}

/// Sets the value at a JSON Pointer, which may add a key to an object.
fn set(file: &mut Value, pointer: &str, value: Value) {
    let (parent, key) = pointer.rsplit_once('/').expect("a JSON Pointer");
    match file.pointer_mut(parent).expect(parent) {
        Value::Array(items) => items[key.parse::<usize>().expect("an index")] = value,
        object => object[key] = value,
    }
}

/// A `Behavior` test case proves nothing if the model still passes with the tested rule disabled.
#[test]
fn each_behavior_fails_without_the_rule_it_tests() {
    let mut still_passing = Vec::new();
    for system in &recorded_systems() {
        let behaviors = Behavior::load(system);
        let recording = Recording::load(system);
        // Load a second copy, whose scenarios can be changed.
        for mut observation in Recording::load(system).behaviors {
            if observation.not_modeled.is_some() {
                continue;
            }
            let id = &observation.id;
            let behavior = behaviors.iter().find(|behavior| behavior.id == *id).unwrap();
            for (pointer, value) in behavior.broken_by.clone() {
                set(&mut observation.scenario, &pointer, value);
            }
            let responses = recording
                .simulate(&observation)
                .unwrap_or_else(|errors| panic!("{system}/{id}: {errors}"));
            if observation.differences(&responses).is_empty() {
                still_passing.push(format!("{system}/{id}"));
            }
        }
    }
    assert!(still_passing.is_empty(), "{still_passing:?}");
}

#[test]
fn every_behavior_is_recorded_with_a_complete_title() {
    for system in &recorded_systems() {
        let observations = Recording::load(system).behaviors;
        let ids: Vec<_> = Behavior::load(system).into_iter().map(|behavior| behavior.id).collect();
        assert!(observations.iter().map(|observation| &observation.id).eq(&ids), "{system}");
        for observation in observations {
            assert!(!observation.title.contains('{'), "{system}: {}", observation.title);
        }
    }
}

#[test]
fn every_library_suite_covers_the_standard_behaviors_unless_it_is_exempt() {
    let mut missing = BTreeSet::new();
    for system in recorded_systems() {
        let Recording { client: Some(_), behaviors, .. } = Recording::load(&system) else {
            continue;
        };
        let is_missing = |id: &&str| behaviors.iter().all(|behavior| behavior.id != *id);
        let ids = STANDARD_BEHAVIORS.into_iter().filter(is_missing);
        missing.extend(ids.map(|id| format!("{system}/{id}")));
    }
    let exempt = EXEMPTIONS
        .iter()
        .map(|exemption| format!("{}/{}", exemption.suite, exemption.behavior))
        .collect();
    assert_eq!(missing, exempt, "record the behavior, or update `EXEMPTIONS`");
}

/// Returns the recorded events whose names contain `name`.
fn events<'a>(observation: &'a Observation, name: &str) -> Vec<&'a Response> {
    observation.answers.iter().filter(|event| event.to.contains(name)).collect()
}

#[test]
fn counterexamples_and_remedies_work_on_real_servers() {
    struct Case {
        id: &'static str,
        is_harmful: bool,
        last_write: &'static str,
    }

    let cases = [
        Case { id: "counterexample", is_harmful: true, last_write: "accepted" },
        Case { id: "remedy", is_harmful: false, last_write: "rejected" },
    ];

    for system in ["redis-py", "etcd-concurrency", "curator", "kubernetes"] {
        let observations = Recording::load(system).behaviors;
        let find = |id| observations.iter().find(|observation| observation.id == id).expect(system);
        for &Case { id, is_harmful, last_write } in &cases {
            let writes: Vec<_> =
                events(find(id), ".write").iter().map(|write| write.answer.as_str()).collect();
            assert_eq!(writes, ["accepted", last_write], "{system}/{id}");
            let report = run(&find(id).scenario).report;
            assert_eq!(report.verdict == Verdict::Harmful, is_harmful, "{system}/{id}");
        }

        assert_failover_is_within_prediction(system, find("failover"));
    }
}

/// Asserts that a real successor took over no later than the failover figure predicts.
fn assert_failover_is_within_prediction(system: &str, observation: &Observation) {
    let scenario = parse(&observation.scenario);
    let [Fault::Crash { at: crashed_at, .. }] = scenario.faults[..] else {
        panic!("{system}: no crash")
    };
    let [_, latest_takeover] = events(observation, "successor.acquire")[0].at.bounds();
    let measured = latest_takeover.micros() - crashed_at.micros();

    let figure =
        Design::of(&scenario).expect("a valid scenario").figure(AvailabilityMetric::Failover);
    let predicted = figure.value.duration().expect("a failover time");
    assert!(measured <= predicted.micros(), "{system}: {measured} µs, {predicted:?}");
}

#[test]
fn recordings_round_trip() {
    for system in &recorded_systems() {
        let stored: Value = files::read(&Recording::path(system)).parse().unwrap();
        assert!(serde_json::to_value(Recording::load(system)).unwrap() == stored, "{system}");
    }
}

#[test]
fn the_comparison_is_up_to_date() {
    assert_up_to_date("docs/evidence/conformance.md", &document());
}

#[test]
fn corrections_link_to_recorded_evidence() {
    let table = files::read("docs/evidence/conformance.md");
    let text = files::read("docs/evidence/corrections.md");
    let links: Vec<_> = text.split("(conformance.md#").skip(1).collect();
    for link in &links {
        let (id, _) = link.split_once(')').expect("a closing parenthesis");
        let anchor = format!("<a id=\"{id}\"></a>");
        assert!(table.contains(&anchor), "docs/evidence/corrections.md: unknown anchor {id}");
    }

    // Each correction is a list item that starts in italics.
    for correction in text.split("\n- *").skip(1) {
        assert!(
            correction.contains("(conformance.md#"),
            "a correction without evidence: {correction}"
        );
    }
}

#[test]
fn recorded_snippets_match_their_sources() {
    let paths = ["snippets", "libraries"]
        .map(|dir| files::walk(&format!("crates/conformance/{dir}")))
        .concat();
    let programs: Vec<_> = paths.iter().map(|file| files::read(file)).collect();
    for system in &recorded_systems() {
        for Snippet { title, code, .. } in Recording::load(system).snippets {
            let lines: Vec<_> = code.lines().map(str::trim).collect();
            let is_in_source = programs.iter().any(|program| {
                let program: Vec<_> = program.lines().map(str::trim).collect();
                program.windows(lines.len()).any(|part| part == lines)
            });
            assert!(
                is_in_source,
                "{system}, {title}: out of date; run `./dev conformance {system}`"
            );
        }
    }
}
