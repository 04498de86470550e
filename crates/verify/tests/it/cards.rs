//! Checks `www/cards/`. Each card briefly answers the same questions about one lock service.

use leaseline::lease::System;
use serde_json::Value;

use leaseline_verify::files;

/// The maximum number of code lines that fit on a card.
const MAX_LINES: usize = 14;

const QUESTIONS: [&str; 5] = ["token", "grows", "checked_by", "at_expiry", "loser"];

#[test]
fn every_lock_service_has_a_card_that_answers_every_question() {
    let cards = files::walk("www/cards");
    for system in System::ALL {
        let file = format!("www/cards/{}.json", system.keyword);
        assert!(cards.contains(&file), "{file} is missing");
    }
    for file in cards {
        let matches_file = |system: &&System| file == format!("www/cards/{}.json", system.keyword);
        assert!(
            System::ALL.iter().any(|system| matches_file(&system)),
            "{file}: there is no such lock service"
        );
        let card: Value = serde_json::from_str(&files::read(&file)).expect("a card is JSON");
        let mut keys: Vec<&str> = QUESTIONS.to_vec();
        keys.push("sources");
        let actual_keys: Vec<&String> = card.as_object().expect("an object").keys().collect();
        assert_eq!(actual_keys, keys, "{file}");
        for question in QUESTIONS {
            let answer = card[question].as_str().unwrap_or_default();
            assert!(answer.ends_with('.') && answer.len() < 200, "{file}: {question}: {answer}");
        }
        let sources = card["sources"].as_array().expect("a list");
        let is_https_url =
            |source: &Value| source.as_str().is_some_and(|source| source.starts_with("https://"));
        assert!(!sources.is_empty() && sources.iter().all(is_https_url), "{file}: sources");
    }
}

/// Loads the recorded snippets, falling back to handwritten ones, as `scripts/cards.mjs` does.
fn load_snippets(keyword: &str) -> Vec<Value> {
    let files =
        ["answers", "snippets"].map(|dir| format!("crates/conformance/{dir}/{keyword}.json"));
    let existing = files::walk("crates/conformance");
    let file = files.iter().find(|file| existing.contains(file));
    let file = file.unwrap_or_else(|| panic!("{keyword}: its card has no code"));
    let json: Value = serde_json::from_str(&files::read(file)).expect("JSON");
    json["snippets"].as_array().cloned().unwrap_or_default()
}

#[test]
fn every_card_has_snippets_and_only_executed_ones_have_results() {
    for system in System::ALL {
        let (keyword, snippets) = (system.keyword, load_snippets(system.keyword));
        assert!(!snippets.is_empty(), "{keyword}: its card has no code");
        for snippet in snippets {
            let title = &snippet["title"];
            if let Some(other) = snippet["as_run_for"].as_str() {
                let was_run = |candidate: &Value| {
                    candidate["title"] == *title && candidate["result"].is_string()
                };
                assert!(
                    load_snippets(other).iter().any(was_run),
                    "{keyword}: {title} was not run for {other}"
                );
                continue;
            }
            for key in ["title", "language", "client", "code"] {
                assert!(snippet[key].is_string(), "{keyword}: {title}: no {key}");
            }
            let line_count = snippet["code"].as_str().map_or(0, |code| code.lines().count());
            assert!(line_count <= MAX_LINES, "{keyword}: {title} has {line_count} lines");
            let has_result = snippet["result"].is_string();
            let was_run = files::walk("crates/conformance")
                .contains(&format!("crates/conformance/answers/{keyword}.json"));
            assert_eq!(has_result, was_run, "{keyword}: {title}");
        }
    }
}
