//! The models answer as the real lock services did (`crates/conformance/answers/`, recorded by
//! `./dev conformance`).

use serde_json::Value;

use crate::documents::assert_up_to_date;
use leaseline_verify::conformance::{
    differences, differences_of, document, is_modeled, of_model, recorded, within,
};
use leaseline_verify::files;

/// In the order of the document.
const RECORDED: [&str; 7] =
    ["etcd", "zookeeper", "consul", "redis", "redlock", "database", "advisory-lock"];

fn answers() -> impl Iterator<Item = (&'static str, Value)> {
    let read = |word| files::read(&format!("crates/conformance/answers/{word}.json"));
    RECORDED.into_iter().map(move |word| (word, serde_json::from_str(&read(word)).expect("JSON")))
}

#[test]
fn the_models_answer_as_the_real_systems_did() {
    let compared = answers().filter(|(word, _)| is_modeled(word));
    let wrong: Vec<_> = compared.flat_map(|(word, it)| differences_of(word, &it)).collect();
    assert!(wrong.is_empty(), "\n{}", wrong.join("\n"));
}

/// The scenario with a change that breaks what the row is about: another rule, or the rule of another
/// system. Each key of `broken_by` says where, each value what stands there instead.
fn broken(scenario: &Value, broken_by: &Value) -> Value {
    let mut scenario = scenario.clone();
    for (place, value) in broken_by.as_object().expect("places with values") {
        let (parent, key) = place.rsplit_once('/').expect("a place");
        let parent = scenario.pointer_mut(parent).unwrap_or_else(|| panic!("no {parent}"));
        match parent {
            Value::Array(list) => list[key.parse::<usize>().expect("a number")] = value.clone(),
            _ => parent[key] = value.clone(),
        }
    }
    scenario
}

/// A row that a model passes without the rule that it is about would show nothing.
#[test]
fn each_row_notices_a_model_without_its_rule() {
    let mut passed = Vec::new();
    for (word, answers) in answers() {
        let tried = files::read(&format!("crates/conformance/behaviors/{word}.json"));
        let tried: Value = serde_json::from_str(&tried).expect("JSON");
        for behavior in answers["behaviors"].as_array().expect("a list") {
            let id = &behavior["id"];
            let its = tried.as_array().and_then(|tried| tried.iter().find(|it| it["id"] == *id));
            let scenario = broken(&behavior["scenario"], &its.expect("it is tried")["broken_by"]);
            match of_model(&scenario) {
                Err(errors) => passed.push(format!("{word}/{id}: {errors}")),
                Ok(given)
                    if differences(&recorded(behavior), &given, within(behavior)).is_empty() =>
                {
                    passed.push(format!("{word}/{id}: nothing is noticed"));
                }
                Ok(_) => {}
            }
        }
    }
    assert!(passed.is_empty(), "\n{}", passed.join("\n"));
}

#[test]
fn the_comparison_is_up_to_date() {
    assert_up_to_date("docs/conformance.md", &document(&answers().collect::<Vec<_>>()));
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
    for (word, answers) in answers() {
        for snippet in answers["snippets"].as_array().expect("a list") {
            let code = snippet["code"].as_str().expect("a text");
            let lines: Vec<_> = code.lines().map(str::trim).collect();
            let is_shown = programs.iter().any(|program| {
                let program: Vec<_> = program.lines().map(str::trim).collect();
                program.windows(lines.len()).any(|part| part == lines)
            });
            let title = &snippet["title"];
            assert!(is_shown, "{word}, {title}: was changed since; ./dev conformance {word}");
        }
    }
}
