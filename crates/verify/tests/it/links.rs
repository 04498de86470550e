//! Checks that links round-trip, published links still open, and hostile links are rejected.

use std::collections::BTreeSet;

use leaseline_course::gallery::gallery;
use leaseline_engine::scenario::Document;
use leaseline_engine::scenario::link::{LinkError, MAX_LINK_LEN, decode, encode};
use leaseline_verify::hostile_links;
use leaseline_verify::strategy::scenarios;
use proptest::prelude::*;

/// One tab-separated verdict and link per line. Its header says when a line may change.
const PUBLISHED: &str = include_str!("links.txt");

fn verdict(document: &Document) -> &'static str {
    let report = document.scenario.run().expect("a scenario that runs").report;
    if report.is_held_up() { "harmless, no progress" } else { report.verdict.keyword() }
}

proptest! {
    #[test]
    fn links_round_trip(scenario in scenarios()) {
        match encode(&scenario) {
            Ok(link) => {
                prop_assert!(link.len() <= MAX_LINK_LEN);
                let document = decode(&link).unwrap_or_else(|error| panic!("{error}: {link}"));
                prop_assert_eq!(&document.scenario, &scenario);
                prop_assert_eq!(encode(&document.scenario), Ok(link), "encoding is stable");
            }
            Err(LinkError::TooLarge(length)) => prop_assert!(length > MAX_LINK_LEN),
            Err(error) => panic!("{error}"),
        }
    }

    #[test]
    fn ignores_trailing_punctuation(
        end in "(\\.|,|;|:|!|\\?|\\)|\\]|>|\"|'|”|»|…| |\n|%20|%22|%3E|%E2%80%9D){1,4}",
    ) {
        let link = encode(&Document::parse(gallery()[0].json).unwrap().scenario).unwrap();
        let fragment = format!("#{link}{end}");
        let in_parentheses = format!("(https://a.example/v1/?ui=min#{link}{end}");
        for link in [fragment, in_parentheses] {
            prop_assert!(decode(&link).is_ok(), "{link}");
        }
    }

    #[test]
    fn arbitrary_payloads_do_not_panic(packed in "[A-Za-z0-9_-]{0,200}") {
        if let Err(error) = decode(&format!("#1.{packed}")) {
            prop_assert!(!error.to_string().is_empty());
        }
    }
}

#[test]
fn gallery_links_round_trip() {
    for entry in gallery() {
        let document = Document::parse(entry.json).expect("valid");
        let variants = document.variants.iter().map(|variant| &variant.scenario);
        for scenario in variants.chain([&document.scenario]) {
            let link = encode(scenario).unwrap_or_else(|error| panic!("{}: {error}", entry.name));
            assert_eq!(decode(&link).expect("a valid link").scenario, *scenario, "{}", entry.name);
        }
    }
}

#[test]
fn every_published_link_opens_with_the_same_verdict() {
    let links: Vec<&str> = PUBLISHED.lines().filter(|line| !line.starts_with("//")).collect();
    let mut seen = BTreeSet::new();
    for line in &links {
        let (recorded, link) = line.split_once('\t').expect("a verdict, a tab, a link");
        let document = decode(link).unwrap_or_else(|error| panic!("{link}: {error}"));
        assert_eq!(verdict(&document), recorded, "{}: {link}", document.scenario.title);
        assert!(seen.insert(link), "listed twice: {link}");
    }
    let verdicts: BTreeSet<_> = links.iter().filter_map(|line| line.split('\t').next()).collect();
    assert_eq!(verdicts, BTreeSet::from(["harmful", "harmless", "harmless, no progress"]));
}

#[test]
fn hostile_links_are_rejected_with_a_reason() {
    for hostile in hostile_links::all() {
        let Err(error) = decode(&hostile.link) else {
            panic!("{}: opened", hostile.name);
        };
        let message = error.to_string();
        assert!(message.contains(hostile.expected_error), "{}: {message}", hostile.name);
        // The message must not repeat a huge input.
        assert!(message.len() < 20_000, "{}: {} bytes", hostile.name, message.len());
        let is_printable = |c: char| c == '\n' || !c.is_control();
        assert!(
            message.chars().all(is_printable),
            "{}: control character in {message:?}",
            hostile.name
        );
    }
}
