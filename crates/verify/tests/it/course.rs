//! Checks which attempts solve the course's tasks.
//!
//! The command line's tests run `leaseline check` on the course. That command verifies each claim,
//! that each task starts unsolved, and that each task's own answer solves it.
//!
//! A student solves a task by changing its scenario with *handles*, which set a value, and
//! *switches*, which select an option. The result is an *attempt*. Some tasks then *attack* the
//! attempt with further faults. Steps are named by number: "5.3" is the third step of lesson 5.
//! The topics continue the numbering, as their files do.

use std::sync::LazyLock;

use leaseline_analysis::Analyze as _;
use leaseline_analysis::explore::{Budget, Options};
use leaseline_course::gallery::course;
use leaseline_course::judge::{attack, judge};
use leaseline_engine::Verdict;
use leaseline_engine::scenario::{Changes, Document, LessonStep, Scenario, Span, Task};
use serde_json::{Value, json};

// JSON Pointers to the values that the handles of several tasks change.
const PAUSE: &str = "/clients/0/pauses/0/for";
const FAULT: &str = "/faults/0/at";
const TTL: &str = "/service/ttl";
const CHECK: &str = "/resources/0/check";
const MARGIN: &str = "/clients/0/lease/safety_margin";
const RETENTION: &str = "/resources/0/retention";
const READ: &str = "/clients/0/steps/0/work";
const ALLOWANCE: &str = "/group/drift_allowance_ppm";

struct NumberedStep {
    /// The numbers of the lesson and the step, such as "5.3".
    number: String,
    step: LessonStep,
}

/// Every step of the course.
static STEPS: LazyLock<Vec<NumberedStep>> = LazyLock::new(|| {
    let mut steps = Vec::new();
    for (lesson_number, entry) in (1..).zip(course()) {
        let lesson = Document::parse(entry.json).expect("a valid file").lesson.expect("a lesson");
        for (step_number, step) in (1..).zip(lesson.steps) {
            steps.push(NumberedStep { number: format!("{lesson_number}.{step_number}"), step });
        }
    }
    steps
});

fn step(number: &str) -> &'static LessonStep {
    &STEPS.iter().find(|step| step.number == number).expect("a step of the course").step
}

/// Returns a step's start state with new values.
fn attempt(number: &str, values: Value) -> Scenario {
    let changes: Changes = serde_json::from_value(values).expect("values by JSON Pointer");
    changes.apply(&step(number).scenario).expect("a valid attempt")
}

/// Returns whether an attempt solves a task.
fn solves(task: &Task, attempt: &Scenario) -> bool {
    if judge(task, attempt, None).is_err() {
        return false;
    }
    if !task.has_attack() {
        return true;
    }

    // Without a search, the attack has a result only if the task's own schedules decide it.
    if let Some(result) = attack(task, attempt, None) {
        return result.passed;
    }
    // An attack that is meant to do harm must do so with those schedules, because the step's text
    // describes them.
    if !task.wants_protection() {
        return false;
    }

    // Protected comes from the analysis, so a short search gives the same result.
    let budget = Budget { singles: 1_000, pairs: 0, shards: 1 };
    let options = Options::default().with_budget(budget);
    let conclusion = attempt.explore(options).expect("a valid attempt");
    attack(task, attempt, Some(&conclusion)).is_some_and(|result| result.passed)
}

#[test]
fn every_step_has_one_instruction_and_claims_its_outcome() {
    for NumberedStep { number, step } in &*STEPS {
        // The instruction is the bold part of the text.
        let instructions = step.say.iter().flatten().filter(|span| matches!(span, Span::Strong(_)));
        assert_eq!(instructions.count(), 1, "{number}");
        assert!(step.task.is_some() || !step.recap.is_empty(), "{number} has nothing to do");
        assert!(step.claim.as_ref().is_some_and(|claim| claim.design.is_some()), "{number}");
        for task in step.tasks().filter(|task| task.answer.is_some() || task.has_attack()) {
            assert!(task.claim.is_some(), "{number}");
        }
    }
}

/// Values of a handle on both sides of the boundaries of a step's first task.
struct Boundary {
    number: &'static str,
    pointer: &'static str,
    solving: Value,
    failing: Value,
}

/// Returns the boundaries in the lessons on lock services.
fn lock_boundaries() -> Vec<Boundary> {
    vec![
        Boundary {
            number: "1.1",
            pointer: PAUSE,
            solving: json!(["7.1s", "15s"]),
            failing: json!(["7s"]),
        },
        Boundary {
            number: "1.3",
            pointer: PAUSE,
            solving: json!(["1s", "7s"]),
            failing: json!(["7.1s"]),
        },
        Boundary {
            number: "2.1",
            pointer: FAULT,
            solving: json!(["500ms", "4s"]),
            failing: json!(["4.2s"]),
        },
        Boundary {
            number: "2.2",
            pointer: TTL,
            solving: json!(["4s", "7.9s"]),
            failing: json!(["1s", "3.9s", "8s"]),
        },
        Boundary {
            number: "2.3",
            pointer: TTL,
            solving: json!(["4s", "7.9s"]),
            failing: json!([]),
        },
        Boundary {
            number: "3.1",
            pointer: FAULT,
            solving: json!(["5.3s", "9.2s"]),
            failing: json!(["5.2s", "9.4s"]),
        },
        Boundary {
            number: "3.2",
            pointer: "/clients/0/lease/renew_every",
            solving: json!(["1s", "5.7s"]),
            failing: json!(["5.8s"]),
        },
        Boundary {
            number: "3.3",
            pointer: TTL,
            solving: json!(["15.8s", "25s", "30s"]),
            failing: json!(["15.7s"]),
        },
        Boundary {
            number: "4.1",
            pointer: "/clients/0/pauses/0/at",
            solving: json!(["2.9s", "4.8s"]),
            failing: json!(["2.7s", "5s"]),
        },
        Boundary {
            number: "4.3",
            pointer: "/faults/0/delay/by",
            solving: json!(["6.1s", "14s"]),
            failing: json!(["6s"]),
        },
        Boundary {
            number: "6.1",
            pointer: MARGIN,
            solving: json!(["1s", "2s"]),
            failing: json!(["0s", "3s", "9.9s"]),
        },
        Boundary {
            number: "6.2",
            pointer: "/clients/0/clock/steps/0/by",
            solving: json!(["-1.9s", "-4s"]),
            failing: json!(["-1.8s"]),
        },
        Boundary {
            number: "7.1",
            pointer: PAUSE,
            solving: json!(["23s", "50s"]),
            failing: json!(["22s"]),
        },
        Boundary {
            number: "7.3",
            pointer: RETENTION,
            solving: json!(["5s", "32s"]),
            failing: json!(["33s"]),
        },
        Boundary {
            number: "8.1",
            pointer: FAULT,
            solving: json!(["1s", "10.4s"]),
            failing: json!(["10.6s"]),
        },
    ]
}

/// Returns the boundaries in the tasks on Raft groups.
fn raft_boundaries() -> Vec<Boundary> {
    vec![
        Boundary {
            number: "9.1",
            pointer: "/group/replicas/0/pauses/0/for",
            solving: json!(["1.1s", "1.6s"]),
            failing: json!(["950ms"]),
        },
        Boundary {
            number: "10.1",
            pointer: READ,
            solving: json!(["1.8s", "1.9s"]),
            failing: json!(["1.7s"]),
        },
        Boundary {
            number: "10.3",
            pointer: READ,
            solving: json!(["400ms", "1.1s"]),
            failing: json!(["350ms", "1.25s"]),
        },
        Boundary {
            number: "10.4",
            pointer: "/group/replicas/1/clock/rate_ppm",
            solving: json!([210_000, 400_000]),
            failing: json!([200_000]),
        },
        Boundary {
            number: "10.5",
            pointer: ALLOWANCE,
            solving: json!([300_000, 500_000]),
            failing: json!([160_000, 250_000]),
        },
    ]
}

#[test]
fn a_handle_solves_its_task_only_within_the_boundaries() {
    let mut failures = Vec::new();
    for Boundary { number, pointer, solving, failing } in
        lock_boundaries().into_iter().chain(raft_boundaries())
    {
        let task = step(number).task.as_ref().unwrap();
        let is_solved_by =
            |value: &Value| solves(task, &attempt(number, json!({ pointer: value })));
        for value in solving.as_array().unwrap() {
            if !is_solved_by(value) {
                failures.push(format!("{value} should solve {number}"));
            }
        }
        for value in failing.as_array().unwrap() {
            if is_solved_by(value) {
                failures.push(format!("{value} should not solve {number}"));
            }
        }
    }
    assert!(failures.is_empty(), "{failures:#?}");
}

#[test]
fn harmless_runs_that_miss_the_point_solve_nothing() {
    let shortcuts = [
        ("4.2", json!({ "/clients/0/steps/3/work": "3.5s", "/clients/0/steps/5/work": "100ms" })),
        ("5.5", json!({ PAUSE: "1s" })),
        ("6.4", json!({ CHECK: "token", MARGIN: "9.9s" })),
        ("8.2", json!({ FAULT: "19s" })),
        ("11.1", json!({ PAUSE: "1s" })),
        ("11.1", json!({ TTL: "18s" })),
        ("11.1", json!({ CHECK: "token" })),
    ];
    for (number, values) in shortcuts {
        // The last task of the step that is not a question.
        let task = step(number).tasks().filter(|task| task.ask.is_empty()).last().unwrap();
        let attempt = attempt(number, values.clone());
        assert_ne!(attempt.run().unwrap().report.verdict, Verdict::Harmful, "{number}: {values}");
        assert!(!solves(task, &attempt), "{number}: {values}");
    }
}

#[test]
fn a_guided_fix_names_what_is_missing_before_any_attack() {
    let causes = [("5.5", "fence"), ("10.5", "lease")];
    for (number, cause) in causes {
        let step = step(number);
        let unmet = judge(step.task.as_ref().unwrap(), &step.scenario, None).expect_err(number);
        assert!(unmet.feedback.contains(cause), "{number}: {}", unmet.feedback);
    }
}

/// An attempt, and the labels of the options that were selected to get it.
struct Selection {
    labels: Vec<&'static str>,
    scenario: Scenario,
}

/// Tries every combination of a step's switches, and returns the labels of those that solve it.
fn solving_switches(number: &str, values: Value) -> Vec<Vec<&'static str>> {
    let task = step(number).task.as_ref().expect("a task");
    let mut selections = vec![Selection { labels: Vec::new(), scenario: attempt(number, values) }];
    // Each switch multiplies the selections by its options.
    for switch in task.controls.iter().filter(|control| control.is_switch()) {
        for earlier in std::mem::take(&mut selections) {
            for (index, option) in switch.options.iter().enumerate() {
                let mut labels = earlier.labels.clone();
                labels.push(&option.label);
                let scenario = switch.select(index, &earlier.scenario).expect("a valid option");
                selections.push(Selection { labels, scenario });
            }
        }
    }
    selections.retain(|selection| solves(task, &selection.scenario));
    selections.into_iter().map(|selection| selection.labels).collect()
}

#[test]
fn the_challenges_accept_only_sound_designs() {
    assert_eq!(solving_switches("11.1", json!({})), [["version"]]);
    assert_eq!(
        solving_switches("11.2", json!({})),
        [["token, reads too", "month"], ["version", "month"]]
    );
}

#[test]
fn feedback_on_a_repeated_email_also_names_the_lost_money() {
    let task = step("11.2").task.as_ref().expect("a task");
    let result = attack(task, &step("11.2").scenario, None).expect("the run does harm");
    assert!(result.feedback.contains("$20 is missing"), "{}", result.feedback);
    assert!(result.feedback.contains("sent it again"), "{}", result.feedback);
}
