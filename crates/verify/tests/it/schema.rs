//! The JSON Schema that editors use says what the parser says.

use std::collections::BTreeSet;
use std::sync::LazyLock;

use jsonschema::Validator;
use leaseline::property::FindingId;
use leaseline::scenario::{Document, gallery, print, schema, verify_lesson};
use proptest::prelude::*;
use serde_json::{Value, json};

use crate::group;
use leaseline_verify::strategy::scenarios;
use leaseline_verify::{files, fuzz};

static VALIDATOR: LazyLock<Validator> =
    LazyLock::new(|| jsonschema::validator_for(&schema()).expect("the schema is valid"));

/// Returns the keys (`properties`) or strings (`enum`) of the schema types that `include` accepts.
pub(crate) fn vocabulary(include: impl Fn(&str) -> bool, keyword: &str) -> BTreeSet<String> {
    let schema = schema();
    let types = schema["$defs"].as_object().into_iter().flatten();
    let mut pending: Vec<&Value> =
        types.filter(|(name, _)| include(name)).map(|(_, schema)| schema).collect();
    let mut words = BTreeSet::new();
    while let Some(value) = pending.pop() {
        match &value[keyword] {
            Value::Object(properties) => words.extend(properties.keys().cloned()),
            Value::Array(choices) => {
                words.extend(choices.iter().filter_map(Value::as_str).map(str::to_owned))
            }
            _ => {}
        }
        pending.extend(value.as_array().into_iter().flatten());
        pending.extend(value.as_object().into_iter().flat_map(|object| object.values()));
    }
    words
}

#[test]
fn the_document_names_every_key_and_word() {
    let text = files::read("docs/scenario-format.md");
    let quoted = |word: &str| {
        [format!("`{word}`"), format!("\"{word}\"")].iter().any(|form| text.contains(form))
    };
    let mut words = vocabulary(|_| true, "properties");
    words.extend(schema()["properties"].as_object().unwrap().keys().cloned());
    words.extend(vocabulary(|name| matches!(name, "Checks" | "ExpectedFindings"), "enum"));
    let missing: Vec<_> = words.iter().filter(|word| !quoted(word)).collect();
    assert!(missing.is_empty(), "docs/scenario-format.md does not say {missing:?}");
}

#[test]
fn the_document_gives_each_finding_its_severity() {
    let text = files::read("docs/scenario-format.md");
    for id in FindingId::ALL {
        let row = format!("| `{}` | {} |", id.word(), id.severity().word());
        assert!(text.contains(&row), "no row begins with {row}");
    }
}

#[test]
fn the_documents_examples_are_scenarios() {
    let text = files::read("docs/scenario-format.md");
    let examples = text.split("```json\n").skip(1).map(|rest| rest.split("```").next().unwrap());
    let whole: Vec<&str> = examples.filter(|example| example.starts_with('{')).collect();
    assert_eq!(whole.len(), 2);
    for example in whole {
        Document::parse(example).unwrap_or_else(|errors| panic!("{example}\n{errors}"));
    }
}

#[test]
fn the_guides_exercise_can_be_solved() {
    let text = files::read("docs/exercises.md");
    let example = text.split("```json\n").nth(1).and_then(|rest| rest.split("```").next());
    let document = Document::parse(example.expect("an example")).unwrap();
    assert_eq!(verify_lesson(&document), [""; 0]);
}

#[track_caller]
fn fits(value: &Value) {
    if let Err(error) = VALIDATOR.validate(value) {
        panic!("the parser accepts what the schema rejects: {}: {error}", error.instance_path);
    }
}

/// serde's defaults would accept `null` for an optional key, and a list for an object.
#[test]
fn null_and_lists_are_no_substitute_for_other_values() {
    fn pointers(value: &Value, pointer: String, all: &mut Vec<String>) {
        for (key, value) in value.as_object().into_iter().flatten() {
            pointers(value, format!("{pointer}/{key}"), all);
        }
        for (index, value) in value.as_array().into_iter().flatten().enumerate() {
            pointers(value, format!("{pointer}/{index}"), all);
        }
        all.push(pointer);
    }

    let (good, mut all) = (crate::errors::good(), Vec::new());
    pointers(&good, String::new(), &mut all);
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
fn the_gallery_fits() {
    for entry in gallery() {
        fits(&Document::parse(entry.json).unwrap().value);
    }
    for (_, document) in group::documents() {
        fits(&document.value);
    }
}

#[test]
fn whatever_the_parser_accepts_fits() {
    let good: Vec<Document> =
        (0..1500).filter_map(|n| Document::parse(&fuzz::input(n, |_| false)).ok()).collect();
    assert!(good.len() > 500);
    for document in good {
        fits(&document.value);
    }
}

/// Puts an unknown key into object number `n` of those that the format knows.
fn spoil(value: &mut Value, n: &mut usize) -> bool {
    match value {
        Value::Array(items) => items.iter_mut().any(|item| spoil(item, n)),
        Value::Object(map) => {
            if *n == 0 {
                map.insert("unknown".into(), json!(1));
                return true;
            }
            *n -= 1;
            map.values_mut().any(|inner| spoil(inner, n))
        }
        _ => false,
    }
}

proptest! {
    #[test]
    fn an_unknown_key_fails_in_both(scenario in scenarios(), place in any::<prop::sample::Index>()) {
        let good = print(&scenario);
        let objects = (0..).take_while(|n| spoil(&mut good.clone(), &mut n.clone())).count();
        let mut bad = good.clone();
        prop_assert!(spoil(&mut bad, &mut place.index(objects)));
        fits(&good);
        prop_assert!(!VALIDATOR.is_valid(&bad));
        let errors = Document::from_value(bad).unwrap_err();
        prop_assert!(errors.to_string().contains("unknown"), "{errors}");
    }
}
