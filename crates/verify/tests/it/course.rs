//! Checks which attempts solve the course's tasks.
//!
//! The command line's tests run `leaseline check` on the course. That command verifies each claim,
//! that each task starts unsolved, and that each task's own answer solves it.

use std::sync::LazyLock;

use leaseline::analysis::explore::{Budget, Options};
use leaseline::course::gallery::course;
use leaseline::course::judge::{attack, judge};
use leaseline::scenario::{Changes, Document, LessonStep, Scenario, Span, Task};
use serde_json::{Value, json};

const PAUSE: &str = "/clients/0/pauses/0/for";
const FAULT: &str = "/faults/0/at";
const TTL: &str = "/service/ttl";
const CHECK: &str = "/resources/0/check";
const MARGIN: &str = "/clients/0/lease/safety_margin";
const RETENTION: &str = "/resources/0/retention";
const READ: &str = "/clients/0/steps/0/work";
const ALLOWANCE: &str = "/group/drift_allowance_ppm";

/// Every step with its number, such as "5.3".
static STEPS: LazyLock<Vec<(String, LessonStep)>> = LazyLock::new(|| {
    let lessons = course().iter().zip(1..).flat_map(|(entry, lesson)| {
        let steps =
            Document::parse(entry.json).expect("a valid file").lesson.expect("a lesson").steps;
        steps.into_iter().zip(1..).map(move |(step, n)| (format!("{lesson}.{n}"), step))
    });
    lessons.collect()
});

fn step(number: &str) -> &'static LessonStep {
    &STEPS.iter().find(|(own, _)| own == number).expect("a step of the course").1
}

/// Returns a step's start state with new values.
fn attempt(number: &str, values: Value) -> Scenario {
    let changes: Changes = serde_json::from_value(values).expect("values by JSON Pointer");
    changes.apply(&step(number).scenario).expect("a valid attempt")
}

/// Returns whether an attempt solves a task. An attack that is meant to succeed gets no search,
/// because the step's text describes the task's own schedule.
fn solves(task: &Task, attempt: &Scenario) -> bool {
    let search = || {
        // Protected comes from the analysis, so a short search gives the same result.
        let budget = Budget { singles: 1_000, pairs: 0, shards: 1 };
        let options = Options { budget, ..Options::default() };
        attack(task, attempt, Some(&attempt.explore(options).expect("a valid attempt").into()))
    };
    let result = || attack(task, attempt, None).or_else(|| task.wants_protection().then(search)?);
    judge(task, attempt, None).is_ok()
        && (!task.has_attack() || result().is_some_and(|result| result.passed))
}

#[test]
fn every_step_has_one_instruction_and_claims_its_outcome() {
    for (number, step) in &*STEPS {
        let instructions = step.say.iter().flatten().filter(|span| matches!(span, Span::Strong(_)));
        assert_eq!(instructions.count(), 1, "{number}");
        assert!(step.task.is_some() || !step.recap.is_empty(), "{number} has nothing to do");
        assert!(step.claim.as_ref().is_some_and(|claim| claim.design.is_some()), "{number}");
        for task in step.tasks().filter(|task| task.answer.is_some() || task.has_attack()) {
            assert!(task.claim.is_some(), "{number}");
        }
    }
}

#[test]
fn a_handle_solves_its_task_only_within_the_boundaries() {
    // Each row lists the values that solve the step's first task, and then values that do not.
    let boundaries = [
        ("1.1", PAUSE, json!([["7.1s", "15s"], ["7s"]])),
        ("1.3", PAUSE, json!([["1s", "7s"], ["7.1s"]])),
        ("2.1", FAULT, json!([["500ms", "4s"], ["4.2s"]])),
        ("2.2", TTL, json!([["4s", "7.9s"], ["1s", "3.9s", "8s"]])),
        ("2.3", TTL, json!([["4s", "7.9s"], []])),
        ("3.1", FAULT, json!([["5.3s", "9.2s"], ["5.2s", "9.4s"]])),
        ("3.2", "/clients/0/lease/renew_every", json!([["1s", "5.7s"], ["5.8s"]])),
        ("3.3", TTL, json!([["15.8s", "25s", "30s"], ["15.7s"]])),
        ("4.1", "/clients/0/pauses/0/at", json!([["2.9s", "4.8s"], ["2.7s", "5s"]])),
        ("4.3", "/faults/0/delay/by", json!([["6.1s", "14s"], ["6s"]])),
        ("6.1", MARGIN, json!([["1s", "2s"], ["0s", "3s", "9.9s"]])),
        ("6.2", "/clients/0/clock/steps/0/by", json!([["-1.9s", "-4s"], ["-1.8s"]])),
        ("7.1", PAUSE, json!([["23s", "50s"], ["22s"]])),
        ("7.3", RETENTION, json!([["5s", "32s"], ["33s"]])),
        ("8.1", FAULT, json!([["1s", "10.4s"], ["10.6s"]])),
        ("9.1", "/group/replicas/0/pauses/0/for", json!([["1.1s", "1.6s"], ["950ms"]])),
        ("9.4", READ, json!([["1.8s", "1.9s"], ["1.7s"]])),
        ("9.6", READ, json!([["400ms", "1.1s"], ["350ms", "1.25s"]])),
        ("9.7", "/group/replicas/1/clock/rate_ppm", json!([[210_000, 400_000], [200_000]])),
        ("9.8", ALLOWANCE, json!([[300_000, 500_000], [160_000, 250_000]])),
        ("10.3", ALLOWANCE, json!([[300_000, 450_000], [250_000, 500_000]])),
    ];
    let mut failures = Vec::new();
    for (number, pointer, values) in boundaries {
        let task = step(number).task.as_ref().unwrap();
        for (values, expected) in [(&values[0], true), (&values[1], false)] {
            for value in values.as_array().unwrap() {
                if solves(task, &attempt(number, json!({ pointer: value }))) != expected {
                    failures.push(format!("{number} with {value}: expected {expected}"));
                }
            }
        }
    }
    assert_eq!(failures, [""; 0]);
}

#[test]
fn harmless_runs_that_miss_the_point_solve_nothing() {
    let shortcuts = [
        ("4.2", json!({ "/clients/0/steps/3/work": "3.5s", "/clients/0/steps/5/work": "100ms" })),
        ("5.4", json!({ PAUSE: "1s" })),
        ("6.4", json!({ CHECK: "token", MARGIN: "9.9s" })),
        ("7.3", json!({ RETENTION: "24h" })),
        ("8.2", json!({ FAULT: "19s" })),
        ("10.1", json!({ PAUSE: "1s" })),
        ("10.1", json!({ TTL: "18s" })),
        ("10.1", json!({ CHECK: "token" })),
        ("10.3", json!({ ALLOWANCE: 250_000 })),
    ];
    for (number, values) in shortcuts {
        let task = step(number).tasks().filter(|task| task.ask.is_empty()).last().unwrap();
        let attempt = attempt(number, values.clone());
        assert_ne!(
            attempt.run().unwrap().report.verdict.keyword(),
            "violated",
            "{number}: {values}"
        );
        assert!(!solves(task, &attempt), "{number}: {values}");
    }
}

#[test]
fn a_guided_fix_names_what_is_missing_before_any_attack() {
    let causes = [("5.4", "fence"), ("10.3", "lease")];
    for (number, cause) in causes {
        let step = step(number);
        let unmet = judge(step.task.as_ref().unwrap(), &step.scenario, None).expect_err(number);
        assert!(unmet.feedback.contains(cause), "{number}: {}", unmet.feedback);
    }
}

#[test]
fn the_length_of_an_answer_does_not_give_it_away() {
    for (number, step) in &*STEPS {
        for task in step.tasks().filter(|task| !task.ask.is_empty()) {
            let longest = |right: bool| {
                let answers = task.ask.iter().filter(|answer| answer.right == right);
                answers
                    .map(|answer| answer.answer.iter().map(|span| span.text().len()).sum::<usize>())
                    .max()
            };
            assert!(longest(true) <= longest(false), "{number}");
        }
    }
}

/// Tries every combination of a step's switches, and returns the labels of those that solve it.
fn solving_switches(number: &str, values: Value) -> Vec<Vec<&'static str>> {
    let task = step(number).task.as_ref().expect("a task");
    let mut attempts = vec![(Vec::new(), attempt(number, values))];
    for switch in task.controls.iter().filter(|control| control.is_switch()) {
        for (labels, scenario) in std::mem::take(&mut attempts) {
            for (index, option) in switch.options.iter().enumerate() {
                let selected = switch.select(index, &scenario).expect("a valid option");
                attempts.push(([&labels[..], &[option.label.as_str()]].concat(), selected));
            }
        }
    }
    attempts
        .into_iter()
        .filter(|(_, attempt)| solves(task, attempt))
        .map(|(labels, _)| labels)
        .collect()
}

#[test]
fn the_challenges_accept_only_sound_designs() {
    assert_eq!(solving_switches("10.1", json!({})), [["version"]]);
    assert_eq!(
        solving_switches("10.2", json!({})),
        [["token, reads too", "month"], ["version", "month"]]
    );
    assert_eq!(solving_switches("10.3", json!({ ALLOWANCE: 300_000 })), [["lease"]]);
}

#[test]
fn feedback_on_a_repeated_email_also_names_the_lost_money() {
    let task = step("10.2").task.as_ref().expect("a task");
    let result = attack(task, &step("10.2").scenario, None).expect("the run does harm");
    assert!(result.feedback.contains("$20 is missing"), "{}", result.feedback);
    assert!(result.feedback.contains("sent it again"), "{}", result.feedback);
}
