//! Checks that the JSON Schema, the parser and the format reference agree.

use std::collections::BTreeSet;
use std::sync::LazyLock;

use jsonschema::Validator;
use leaseline_course::gallery::gallery;
use leaseline_course::judge::verify_lesson;
use leaseline_engine::scenario::{Document, print, schema};
use leaseline_engine::verdict::FindingId;
use leaseline_verify::strategy::scenarios;
use leaseline_verify::{cases, files, fuzz};
use proptest::prelude::*;
use serde_json::{Value, json};

use crate::group;

static VALIDATOR: LazyLock<Validator> =
    LazyLock::new(|| jsonschema::validator_for(&schema()).expect("the schema is valid"));

/// Returns the keys of the schema types whose names `include` accepts.
pub(crate) fn keys_of(include: impl Fn(&str) -> bool) -> BTreeSet<String> {
    vocabulary(include, "properties")
}

/// Collects the terms under the schema `keyword`, at any depth of the types that `include` accepts.
/// `properties` gives the keys of objects, and `enum` the allowed strings.
fn vocabulary(include: impl Fn(&str) -> bool, keyword: &str) -> BTreeSet<String> {
    let schema = schema();
    let types = schema["$defs"].as_object().into_iter().flatten();
    let mut pending: Vec<&Value> =
        types.filter(|(name, _)| include(name)).map(|(_, schema)| schema).collect();

    let mut terms = BTreeSet::new();
    while let Some(value) = pending.pop() {
        match &value[keyword] {
            Value::Object(properties) => terms.extend(properties.keys().cloned()),
            Value::Array(choices) => {
                terms.extend(choices.iter().filter_map(Value::as_str).map(str::to_owned))
            }
            _ => {}
        }
        pending.extend(value.as_array().into_iter().flatten());
        pending.extend(value.as_object().into_iter().flat_map(|object| object.values()));
    }
    terms
}

#[test]
fn reference_mentions_every_key_and_keyword() {
    let text = files::read("docs/reference/scenario-format.md");
    let is_mentioned = |term: &str| {
        [format!("`{term}`"), format!("\"{term}\"")].iter().any(|form| text.contains(form))
    };
    let mut terms = keys_of(|_| true);
    terms.extend(schema()["properties"].as_object().unwrap().keys().cloned());
    terms.extend(vocabulary(|name| matches!(name, "Checks" | "ExpectedFindings"), "enum"));

    let missing: Vec<_> = terms.iter().filter(|term| !is_mentioned(term)).collect();
    assert!(missing.is_empty(), "docs/reference/scenario-format.md does not mention {missing:?}");
}

#[test]
fn reference_lists_every_finding_severity() {
    let text = files::read("docs/reference/scenario-format.md");
    for id in FindingId::ALL {
        let row = format!("| `{}` | {} |", id.keyword(), id.severity().keyword());
        assert!(text.contains(&row), "no row starts with {row}");
    }
}

/// Returns the contents of the JSON code blocks in a Markdown text.
fn json_blocks(markdown: &str) -> impl Iterator<Item = &str> {
    markdown.split("```json\n").skip(1).filter_map(|rest| rest.split("```").next())
}

#[test]
fn reference_examples_are_valid() {
    let text = files::read("docs/reference/scenario-format.md");
    // The other examples are fragments of a file.
    let complete: Vec<&str> =
        json_blocks(&text).filter(|example| example.starts_with('{')).collect();
    assert_eq!(complete.len(), 2);
    for example in complete {
        Document::parse(example).unwrap_or_else(|errors| panic!("{example}\n{errors}"));
    }
}

#[test]
fn the_guides_exercises_can_be_solved() {
    let text = files::read("docs/guides/exercises.md");
    let problems =
        json_blocks(&text).map(|example| verify_lesson(&Document::parse(example).unwrap()));
    assert_eq!(problems.collect::<Vec<_>>(), [[], []], "two exercises without problems");
}

#[track_caller]
fn assert_matches_schema(value: &Value) {
    if let Err(error) = VALIDATOR.validate(value) {
        panic!("the parser accepts what the schema rejects: {}: {error}", error.instance_path);
    }
}

/// serde's defaults would accept `null` for an optional key, and a list for an object.
#[test]
fn rejects_null_and_lists_in_place_of_other_values() {
    fn collect_pointers(value: &Value, pointer: String, all: &mut Vec<String>) {
        for (key, value) in value.as_object().into_iter().flatten() {
            collect_pointers(value, format!("{pointer}/{key}"), all);
        }
        for (index, value) in value.as_array().into_iter().flatten().enumerate() {
            collect_pointers(value, format!("{pointer}/{index}"), all);
        }
        all.push(pointer);
    }

    let good = crate::errors::valid_file();
    let mut all = Vec::new();
    collect_pointers(&good, String::new(), &mut all);
    for pointer in all {
        for substitute in [json!(null), json!([[]])] {
            let mut bad = good.clone();
            *bad.pointer_mut(&pointer).unwrap() = substitute;
            assert!(!VALIDATOR.is_valid(&bad), "{pointer}");
            let error = Document::from_value(bad).expect_err(&pointer).to_string();
            assert!(error.contains("must ") && error.contains("(found "), "{pointer}: {error}");
        }
    }
}

#[test]
fn gallery_matches_the_schema() {
    for entry in gallery() {
        assert_matches_schema(&Document::parse(entry.json).unwrap().value);
    }
    for file in group::documents() {
        assert_matches_schema(&file.document.value);
    }
}

#[test]
fn schema_accepts_everything_the_parser_accepts() {
    // The fuzzer keeps the mutations that its callback accepts, and the last one. Accepting none
    // gives inputs with a single mutation, of which many are valid.
    let inputs = (0..cases(1500)).map(|seed| fuzz::input(seed, |_| false));
    let good: Vec<Document> = inputs.filter_map(|text| Document::parse(&text).ok()).collect();
    assert!(good.len() > cases(500), "too few inputs are valid");
    for document in good {
        assert_matches_schema(&document.value);
    }
}

/// Counts the objects in `value`, at any depth.
fn count_objects(value: &Value) -> usize {
    match value {
        Value::Array(items) => items.iter().map(count_objects).sum(),
        Value::Object(map) => 1 + map.values().map(count_objects).sum::<usize>(),
        _ => 0,
    }
}

/// Skips `to_skip` objects in preorder, counting down, and inserts an unknown key into the next.
/// Returns whether that object exists.
fn insert_unknown_key(value: &mut Value, to_skip: &mut usize) -> bool {
    match value {
        Value::Array(items) => items.iter_mut().any(|item| insert_unknown_key(item, to_skip)),
        Value::Object(map) => {
            if *to_skip == 0 {
                map.insert("unknown".into(), json!(1));
                return true;
            }
            *to_skip -= 1;
            map.values_mut().any(|inner| insert_unknown_key(inner, to_skip))
        }
        _ => false,
    }
}

proptest! {
    #[test]
    fn an_unknown_key_fails_in_both(
        scenario in scenarios(),
        target in any::<prop::sample::Index>(),
    ) {
        let good = print(&scenario);
        let mut bad = good.clone();
        prop_assert!(insert_unknown_key(&mut bad, &mut target.index(count_objects(&good))));
        assert_matches_schema(&good);
        prop_assert!(!VALIDATOR.is_valid(&bad));
        let errors = Document::from_value(bad).unwrap_err();
        prop_assert!(errors.to_string().contains("unknown"), "{errors}");
    }
}
