//! The models answer as the real lock services did (`crates/conformance/answers/`, recorded by
//! `./dev conformance`).

use serde_json::Value;

use crate::documents::assert_up_to_date;
use leaseline_verify::conformance::{
    Behavior, RECORDED, Recording, Snippet, document, model_answers, model_differences,
};
use leaseline_verify::files;

#[test]
fn the_models_answer_as_the_real_systems_did() {
    let differences = model_differences();
    assert!(differences.is_empty(), "\n{}", differences.join("\n"));
}

/// A behavior proves nothing if the model also passes it without the rule under test.
#[test]
fn each_row_notices_a_model_without_its_rule() {
    for system in RECORDED {
        let behaviors = Behavior::load(system);
        for mut observed in Recording::load(system).behaviors {
            let id = &observed.id;
            let behavior = behaviors.iter().find(|behavior| behavior.id == *id).unwrap();
            for (pointer, value) in behavior.broken_by.clone() {
                let (parent, key) = pointer.rsplit_once('/').unwrap();
                match observed.scenario.pointer_mut(parent).expect(parent) {
                    Value::Array(items) => items[key.parse::<usize>().unwrap()] = value,
                    object => object[key] = value,
                }
            }
            let answers = model_answers(&observed.scenario)
                .unwrap_or_else(|errors| panic!("{system}/{id}: {errors}"));
            assert!(!observed.differences(&answers).is_empty(), "{system}/{id} still passes");
        }
    }
}

#[test]
fn recordings_serialize_as_they_are_stored() {
    for system in RECORDED {
        let stored: Value = files::read(&Recording::path(system)).parse().unwrap();
        assert!(serde_json::to_value(Recording::load(system)).unwrap() == stored, "{system}");
    }
}

#[test]
fn the_comparison_is_up_to_date() {
    assert_up_to_date("docs/conformance.md", &document());
}

/// Each correction has its evidence: a row of the comparison.
#[test]
fn corrections_lead_to_what_was_tried() {
    let (table, text) = (files::read("docs/conformance.md"), files::read("docs/corrections.md"));
    let links: Vec<_> = text.split("(conformance.md#").skip(1).collect();
    for link in &links {
        let (row, _) = link.split_once(')').expect("a link ends");
        let anchor = format!("<a id=\"{row}\"></a>");
        assert!(table.contains(&anchor), "docs/corrections.md: nothing tried is called {row}");
    }
    for point in text.split("\n- *").skip(1) {
        assert!(point.contains("(conformance.md#"), "a correction without evidence: {point}");
    }
}

/// The code that the page shows is what was run.
#[test]
fn snippets_are_as_they_were_run() {
    let folders = files::below("crates/conformance/snippets");
    let programs: Vec<_> = folders.iter().map(|file| files::read(file)).collect();
    for word in RECORDED {
        for Snippet { title, code, .. } in Recording::load(word).snippets {
            let lines: Vec<_> = code.lines().map(str::trim).collect();
            let is_shown = programs.iter().any(|program| {
                let program: Vec<_> = program.lines().map(str::trim).collect();
                program.windows(lines.len()).any(|part| part == lines)
            });
            assert!(is_shown, "{word}, {title}: was changed since; ./dev conformance {word}");
        }
    }
}
