//! Draws the chapter's figures, and checks their captions against their scenarios. The gallery's
//! tests check each `expect` against a run.

use std::collections::BTreeSet;

use leaseline_analysis::Analyze as _;
use leaseline_course::gallery::gallery_entry;
use leaseline_draw::figure::FigureFile;
use leaseline_engine::scenario::{Document, FigureOptions, PictureTheme, print};
use leaseline_verify::files;
use serde_json::Value;

use crate::documents::assert_up_to_date;

const CHAPTER: &str = "docs/chapter/leases-and-fencing.md";

/// A figure of the chapter, and the gallery's scenario that it shows.
struct ChapterFigure {
    file: &'static str,
    scenario: &'static str,
    variant: Option<&'static str>,
    /// The one control that the caption mentions, or an empty string.
    control: &'static str,
}

const FIGURES: [ChapterFigure; 9] = [
    ChapterFigure { file: "crash", scenario: "two-deposits", variant: Some("crash"), control: "" },
    ChapterFigure {
        file: "pause",
        scenario: "two-deposits",
        variant: None,
        control: "/clients/0/pauses/0/for",
    },
    ChapterFigure {
        file: "check-first",
        scenario: "two-deposits",
        variant: Some("checks first"),
        control: "/clients/0/pauses/0/at",
    },
    ChapterFigure {
        file: "slow-write",
        scenario: "two-deposits",
        variant: Some("slow write"),
        control: "/faults/0/delay/by",
    },
    ChapterFigure {
        file: "fenced",
        scenario: "two-deposits",
        variant: Some("fenced writes"),
        control: "fencing",
    },
    ChapterFigure {
        file: "fence-too-late",
        scenario: "two-deposits",
        variant: Some("fence too late"),
        control: "/resources/0/fence_on",
    },
    ChapterFigure {
        file: "charged-twice",
        scenario: "one-invoice",
        variant: None,
        control: "/clients/0/pauses/0/for",
    },
    ChapterFigure {
        file: "idempotency-key",
        scenario: "one-invoice",
        variant: Some("idempotency key"),
        control: "",
    },
    ChapterFigure {
        file: "fast-clock",
        scenario: "fast-follower-clock",
        variant: None,
        control: "/group/replicas/1/clock/rate_ppm",
    },
];

#[test]
fn the_figures_are_up_to_date() {
    for ChapterFigure { file, scenario, variant, control } in FIGURES {
        let mut document = Document::parse(gallery_entry(scenario).unwrap().json).unwrap();
        let mut figure = FigureFile::new(&document);
        if let Some(name) = variant {
            figure = FigureFile::of_variant(&document, name).unwrap();
            document = document.variant(name).unwrap();
        }
        figure.options = FigureOptions {
            width: Some("760px".to_owned()),
            theme: Some(PictureTheme::Auto),
            code: Some(file == "check-first"),
            controls: Some(control.split_whitespace().map(str::to_owned).collect()),
            ..FigureOptions::default()
        };
        let picture = figure.picture(&document.scenario.explain().unwrap()).unwrap();
        assert_up_to_date(&format!("docs/chapter/figs/{file}.leaseline.svg"), &picture.to_svg());
    }
}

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
    let sections: Vec<_> = chapter.split("](figs/").skip(1).collect();
    assert_eq!(sections.len(), FIGURES.len());
    for ((text, figure), number) in sections.into_iter().zip(FIGURES).zip(1..) {
        assert!(text.starts_with(&format!("{}.leaseline.svg)", figure.file)), "figure {number}");
        let name = figure.scenario;
        let caption = between(text, &format!("> **Figure {number}.**"), "\n\n").expect("a caption");

        let mut known = facts(name, figure.variant);
        // A caption may also say what happens after a change.
        if let Some(variant) = between(caption, "<!-- Also checked by: ", " -->") {
            known += &facts(name, Some(variant));
        }
        let unchecked: Vec<_> = numbers(caption).difference(&numbers(&known)).copied().collect();
        assert!(unchecked.is_empty(), "figure {number} claims {unchecked:?}");
    }
}
