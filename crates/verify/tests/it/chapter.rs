//! Checks the chapter's captions against the scenarios that its figures show. The gallery's tests
//! check each `expect` against a run.

use std::collections::BTreeSet;

use leaseline::course::gallery::gallery_entry;
use leaseline::scenario::{Document, print};
use leaseline_verify::files;
use serde_json::Value;

const CHAPTER: &str = "www/chapter/leases-and-fencing.md";

/// Returns the text between the first `start` and the next `end`.
fn between<'a>(text: &'a str, start: &str, end: &str) -> Option<&'a str> {
    let (_, rest) = text.split_once(start)?;
    let (inner, _) = rest.split_once(end)?;
    Some(inner)
}

/// Returns every run of digits in `text`.
fn numbers(text: &str) -> BTreeSet<&str> {
    text.split(|c: char| !c.is_ascii_digit()).filter(|number| !number.is_empty()).collect()
}

/// Returns the inputs and the expected outcome of a scenario or variant, without any prose.
fn facts(name: &str, variant: Option<&str>) -> String {
    let json = gallery_entry(name).unwrap_or_else(|| panic!("no scenario {name}")).json;
    let file: Value = serde_json::from_str(json).expect("valid JSON");
    let document = Document::parse(json).expect("a valid scenario");
    let expect = variant.map_or(&file["expect"], |variant| &file["variants"][variant]["expect"]);
    assert!(expect.is_object(), "{name}, {variant:?} has no `expect`");

    let mut inputs = match variant {
        Some(variant) => print(&document.variant(variant).expect("a variant").scenario),
        None => print(&document.scenario),
    };
    inputs["summary"] = Value::Null;
    format!("{inputs} {expect}")
}

#[test]
fn every_number_in_a_caption_is_an_input_or_an_expected_outcome() {
    let chapter = files::read(CHAPTER);
    let figures: Vec<_> = chapter.split("<lease-timeline").skip(1).collect();
    assert!(figures.len() >= 8, "the figures were not found");
    for (figure, number) in figures.into_iter().zip(1..) {
        let (tag, text) = figure.split_once("</lease-timeline>").expect("an end tag");
        let name = between(tag, "scenario=\"", "\"").expect("a scenario");
        let caption = between(text, &format!("> **Figure {number}.**"), "\n\n").expect("a caption");

        let mut known = facts(name, between(tag, "variant=\"", "\""));
        // A caption may also say what happens after a change.
        if let Some(variant) = between(caption, "<!-- Also checked by: ", " -->") {
            known += &facts(name, Some(variant));
        }
        let unchecked: Vec<_> = numbers(caption).difference(&numbers(&known)).copied().collect();
        assert!(unchecked.is_empty(), "figure {number} claims {unchecked:?}");
    }
}
