//! Tests `leaseline grade`.

use leaseline::scenario::link::{self, Attempt};
use leaseline::scenario::{Changes, Document};
use leaseline_verify::files;
use serde_json::{Value, json};

use crate::commands::{assert_bad_input, parse_json, stdout, with_input};

const PAUSE: &str = "/clients/0/pauses/0/for";

fn exercise() -> Document {
    Document::parse(&files::read("src/app/state/exercise.json")).expect("a valid template")
}

fn exercise_link() -> String {
    format!("#{}", link::encode_lesson(&exercise()).expect("a short link"))
}

/// Returns a link to a solution that makes `changes`, given as values by JSON Pointer.
fn solution(changes: Value) -> String {
    let changes: Changes = serde_json::from_value(changes).expect("values by pointer");
    let scenario = changes.apply(&exercise().scenario).expect("a valid scenario");
    let steps = vec![vec![Attempt { scenario, choice: None, playhead: None }]];
    format!("https://a.example/#{}", link::encode_solution(&steps).expect("a short link"))
}

#[test]
fn every_student_gets_a_row_without_a_final_newline() {
    let correct = solution(json!({ PAUSE: "10s" }));
    let truncated = correct[..correct.len() - 20].to_owned();
    let scenario_link = link::encode(&link::decode(&correct).unwrap().scenario).unwrap();
    // Each student is named after the status that they should get.
    let rows = [
        ("not solved", solution(json!({ PAUSE: "4s" }))),
        ("tampered", solution(json!({ PAUSE: "10s", "/service/ttl": "9s" }))),
        ("tampered", solution(json!({ "/resources/0/highest_token": null }))),
        ("tampered", solution(json!({ "/clients/1": null }))),
        ("tampered", solution(json!({ "/clients/1/steps/-": { "release": {} } }))),
        ("other exercise", solution(json!({ "/title": "Week 2", "/service/ttl": "9s" }))),
        ("damaged", truncated),
        ("missing", String::new()),
        ("missing", exercise_link()),
        ("solved", scenario_link),
        ("solved", correct),
    ];

    let list = rows.each_ref().map(|(status, link)| format!("{status}\t{link}")).join("\n");
    let grades =
        parse_json(&with_input(&["grade", &exercise_link(), "-", "--json"], list.as_bytes()));
    assert_eq!(grades.as_array().unwrap().len(), rows.len());
    for grade in grades.as_array().unwrap() {
        assert_eq!(grade["status"], grade["name"], "{grade}");
    }
    assert!(grades[1]["details"].as_str().unwrap().contains("/service/ttl"));
}

#[test]
fn csv_quotes_names_and_disarms_formulas() {
    let list = format!(r#""=SUM(1,""2"")",{}"#, solution(json!({ PAUSE: "9s" })));
    let csv = stdout(&with_input(&["grade", &exercise_link(), "-", "--csv"], list.as_bytes()));
    let row = csv.lines().nth(1).unwrap();
    assert!(row.starts_with(r#""'=SUM(1,""2"")",solved,1,1,"9s","","#), "{row}");
}

#[test]
fn scenario_without_a_task_cannot_be_graded() {
    assert_bad_input(&with_input(&["grade", "paused-holder", "-"], b""), &["must have a task"]);
}
