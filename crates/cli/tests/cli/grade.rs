//! Tests `leaseline grade`.
//!
//! The exercise is the first example in the guide for teachers. Its one task lets the student change
//! only the length of A's pause, and a pause of 9 s or 10 s solves it.

use leaseline_engine::scenario::link::{self, Attempt};
use leaseline_engine::scenario::{Changes, Document};
use leaseline_verify::files;
use serde_json::{Value, json};

use crate::commands::{assert_bad_input, parse_json, stdout, with_input};

/// The JSON Pointer to the length of A's pause.
const PAUSE: &str = "/clients/0/pauses/0/for";

fn exercise() -> Document {
    let guide = files::read("docs/guides/exercises.md");
    let example = guide.split("```json\n").nth(1).and_then(|rest| rest.split("```").next());
    Document::parse(example.expect("the guide has an example")).expect("a valid example")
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
    // A link to the solved scenario, as Share makes it, counts as a solution too.
    let scenario_link = link::encode(&link::decode(&correct).unwrap().scenario).unwrap();
    // Each student is named after the status that they should get.
    let rows = [
        ("not solved", solution(json!({ PAUSE: "4s" }))),
        // These change something that the task does not offer. `null` removes a value.
        ("tampered", solution(json!({ PAUSE: "10s", "/service/ttl": "9s" }))),
        ("tampered", solution(json!({ "/resources/0/highest_token": null }))),
        ("tampered", solution(json!({ "/clients/1": null }))),
        ("tampered", solution(json!({ "/clients/1/steps/-": { "release": {} } }))),
        ("other exercise", solution(json!({ "/title": "Week 2", "/service/ttl": "9s" }))),
        ("damaged", truncated),
        ("missing", String::new()),
        // The exercise's own link contains no solution.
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
    let first_tampered =
        grades.as_array().unwrap().iter().find(|grade| grade["name"] == "tampered");
    assert!(first_tampered.unwrap()["details"].as_str().unwrap().contains("/service/ttl"));
}

#[test]
fn csv_quotes_names_and_disarms_formulas() {
    // The student's name is the formula `=SUM(1,"2")`, quoted as a CSV field.
    let list = format!(r#""=SUM(1,""2"")",{}"#, solution(json!({ PAUSE: "9s" })));
    let csv = stdout(&with_input(&["grade", &exercise_link(), "-", "--csv"], list.as_bytes()));
    let row = csv.lines().nth(1).unwrap();
    // The leading apostrophe makes a spreadsheet treat the name as text.
    assert!(row.starts_with(r#""'=SUM(1,""2"")",solved,1,1,"9s","","#), "{row}");
}

#[test]
fn scenario_without_a_task_cannot_be_graded() {
    assert_bad_input(&with_input(&["grade", "paused-holder", "-"], b""), &["must have a task"]);
}
