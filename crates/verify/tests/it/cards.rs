//! Every lock service has a card, `cards/<word>.json`: what a reader wants to know of the real
//! system, in a sentence or two for each question. The page loads it when somebody opens it.

use leaseline::lease::System;
use serde_json::Value;

use leaseline_verify::files;

/// More lines do not fit on a card.
const MOST_LINES: usize = 11;

const QUESTIONS: [&str; 5] = ["token", "grows", "checked_by", "at_expiry", "loser"];

#[test]
fn every_lock_service_has_a_card_that_answers_every_question() {
    let cards = files::below("www/cards");
    for system in System::ALL {
        let file = format!("www/cards/{}.json", system.word);
        assert!(cards.contains(&file), "{file} is missing");
    }
    for file in cards {
        let known = |it: &&System| file == format!("www/cards/{}.json", it.word);
        assert!(System::ALL.iter().any(|it| known(&it)), "{file}: there is no such lock service");
        let card: Value = serde_json::from_str(&files::read(&file)).expect("a card is JSON");
        let mut keys: Vec<&str> = QUESTIONS.to_vec();
        keys.push("sources");
        let found: Vec<&String> = card.as_object().expect("an object").keys().collect();
        assert_eq!(found, keys, "{file}");
        for question in QUESTIONS {
            let answer = card[question].as_str().unwrap_or_default();
            assert!(answer.ends_with('.') && answer.len() < 200, "{file}: {question}: {answer}");
        }
        let sources = card["sources"].as_array().expect("a list");
        let on_the_web = |it: &Value| it.as_str().is_some_and(|it| it.starts_with("https://"));
        assert!(!sources.is_empty() && sources.iter().all(on_the_web), "{file}: sources");
    }
}

/// What `scripts/cards.mjs` puts on the card: what was run for the system, or else what stands in a file.
fn code(word: &str) -> Vec<Value> {
    let files =
        ["answers", "snippets"].map(|place| format!("crates/conformance/{place}/{word}.json"));
    let known = files::below("crates/conformance");
    let file = files.iter().find(|file| known.contains(file));
    let file = file.unwrap_or_else(|| panic!("{word}: its card has no code"));
    let json: Value = serde_json::from_str(&files::read(file)).expect("JSON");
    json["snippets"].as_array().cloned().unwrap_or_default()
}

#[test]
fn every_card_has_code_and_says_which_was_run() {
    for system in System::ALL {
        let (word, snippets) = (system.word, code(system.word));
        assert!(!snippets.is_empty(), "{word}: its card has no code");
        for snippet in snippets {
            let title = &snippet["title"];
            if let Some(other) = snippet["as_run_for"].as_str() {
                let was_run = |it: &Value| it["title"] == *title && it["result"].is_string();
                assert!(code(other).iter().any(was_run), "{word}: {title} was not run for {other}");
                continue;
            }
            for key in ["title", "language", "client", "code"] {
                assert!(snippet[key].is_string(), "{word}: {title}: no {key}");
            }
            let n_lines = snippet["code"].as_str().map_or(0, |code| code.lines().count());
            assert!(n_lines <= MOST_LINES, "{word}: {title} has {n_lines} lines");
            let has_result = snippet["result"].is_string();
            let was_run = files::below("crates/conformance")
                .contains(&format!("crates/conformance/answers/{word}.json"));
            assert_eq!(has_result, was_run, "{word}: {title}");
        }
    }
}
