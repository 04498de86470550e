//! Checks `www/cards/`. Each card briefly answers the same questions about one lock service.

use leaseline_engine::Document;
use leaseline_engine::model::service::System;
use leaseline_verify::conformance::{Recording, recorded_systems};
use leaseline_verify::files;
use serde_json::Value;

/// The maximum number of code lines that fit on a card.
const MAX_LINES: usize = 14;

/// The length in bytes that an answer must stay below.
const ANSWER_LIMIT: usize = 250;

const QUESTIONS: [&str; 5] = ["token", "grows", "checked_by", "at_expiry", "loser"];

fn card_path(system: System) -> String {
    format!("www/cards/{}.json", system.keyword)
}

#[test]
fn every_lock_service_has_a_card_that_answers_every_question() {
    let cards = files::walk("www/cards");
    for system in System::ALL {
        let file = card_path(*system);
        assert!(cards.contains(&file), "{file} is missing");
    }
    for file in cards {
        let is_known = System::ALL.iter().any(|system| card_path(*system) == file);
        assert!(is_known, "{file}: there is no such lock service");

        let card: Value = serde_json::from_str(&files::read(&file)).expect("a card is JSON");
        let mut keys: Vec<&str> = QUESTIONS.to_vec();
        keys.push("sources");
        let actual_keys: Vec<&String> = card.as_object().expect("an object").keys().collect();
        assert_eq!(actual_keys, keys, "{file}");

        for question in QUESTIONS {
            let answer = card[question].as_str().unwrap_or_default();
            assert!(
                answer.ends_with('.') && answer.len() < ANSWER_LIMIT,
                "{file}: {question}: {answer}"
            );
        }

        let sources = card["sources"].as_array().expect("a list");
        let is_https_url =
            |source: &Value| source.as_str().is_some_and(|source| source.starts_with("https://"));
        assert!(!sources.is_empty() && sources.iter().all(is_https_url), "{file}: sources");
    }
}

/// Returns the recordings that are compared with a lock service.
pub(crate) fn recordings_of(system: System) -> Vec<Recording> {
    let is_match = |recording: &Recording| {
        let document = Document::from_value(recording.behaviors[0].scenario.clone());
        document.expect("a valid scenario").scenario.service.system == system
    };
    recorded_systems().iter().map(|name| Recording::load(name)).filter(is_match).collect()
}

#[test]
fn every_card_has_snippets_and_only_executed_ones_have_results() {
    for system in System::ALL {
        let keyword = system.keyword;
        let recordings = recordings_of(*system);
        let handwritten = format!("crates/conformance/snippets/{keyword}.json");
        if !recordings.is_empty() {
            assert!(!files::exists(&handwritten), "{handwritten}: the card shows recorded code");
            let has_code = recordings.iter().any(|recording| !recording.snippets.is_empty());
            assert!(has_code, "{keyword}: its card has no code");
            continue;
        }

        // A system without recordings has handwritten snippets.
        let file: Value = files::read(&handwritten).parse().unwrap();
        for snippet in file["snippets"].as_array().unwrap() {
            let title = &snippet["title"];
            // This snippet is borrowed from the recording of another system.
            if let Some(other) = snippet["as_run_for"].as_str() {
                let was_run = Recording::load(other).snippets.iter().any(|run| run.title == *title);
                assert!(was_run, "{keyword}: {title} was not run for {other}");
                continue;
            }

            for key in ["title", "language", "client", "code"] {
                assert!(snippet[key].is_string(), "{keyword}: {title}: no {key}");
            }
            let line_count = snippet["code"].as_str().map_or(0, |code| code.lines().count());
            assert!(line_count <= MAX_LINES, "{keyword}: {title} has {line_count} lines");
            assert!(snippet["result"].is_null(), "{keyword}: {title} was never run");
        }
    }
}
