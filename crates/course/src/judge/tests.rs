//! Tests the judge and the verifier against variations of one small lesson.
//!
//! In that lesson, A gets the lock and pauses from 1 s to 16 s. B takes over and writes, and then
//! the storage accepts A's stale write. The default task lets the student change the pause.

use leaseline_analysis::Analyze as _;
use leaseline_analysis::explore::{Budget, Conclusion, Options};
use leaseline_engine::Rating;
use leaseline_engine::scenario::{Changes, Document, LessonStep, Span};
use serde_json::{Value, json};

use super::*;

/// The JSON Pointer to the length of A's pause.
const PAUSE: &str = "/clients/0/pauses/0/for";
/// The JSON Pointer to the storage's check.
const CHECK: &str = "/resources/0/check";
const NO_PROBLEMS: [&str; 0] = [];

/// Returns a lesson about a paused holder whose stale write is accepted.
fn lesson(steps: impl std::fmt::Display) -> Result<Document, Errors> {
    Document::parse(&format!(
        r#"{{ "leaseline": 1, "until": "30s", "resources": [ {{ "name": "storage" }} ],
            "clients": [
              {{ "name": "A", "pauses": [ {{ "at": "1s", "for": "15s" }} ],
                 "steps": [ {{ "acquire": {{}} }}, {{ "work": "2s" }}, {{ "write": "a" }} ] }},
              {{ "name": "B", "starts": "2s",
                 "steps": [ {{ "acquire": {{}} }}, {{ "write": "b" }} ] }} ],
            "lesson": {{ "steps": [ {steps} ] }} }}"#
    ))
}

/// Returns the errors from parsing or verifying a lesson with the given steps.
fn problems(steps: impl std::fmt::Display) -> Vec<String> {
    // The scenario is small, so a fraction of the usual search is enough.
    let errors = match lesson(steps) {
        Ok(document) => verify_lesson_with_budget(&document, Budget::QUICK.divided_by(50)),
        Err(Errors(errors)) => errors,
    };
    errors.iter().map(ToString::to_string).collect()
}

/// Parses a step, which gets an empty text.
fn step(mut keys: Value) -> LessonStep {
    keys["say"] = "".into();
    lesson(keys).unwrap().lesson.unwrap().steps.remove(0)
}

/// Parses a task in which the student may change the pause.
fn task(mut keys: Value) -> Task {
    keys["change"] = json!([PAUSE]);
    step(json!({ "task": keys })).task.unwrap()
}

/// Returns the lesson's scenario with `changes`, a map from JSON Pointers to values.
fn attempt(changes: Value) -> Scenario {
    serde_json::from_value::<Changes>(changes).unwrap().apply(&step(json!({})).scenario).unwrap()
}

/// Returns the feedback for an attempt that must fail.
fn feedback(task: &Task, changes: Value) -> String {
    let unmet = judge(task, &attempt(changes), None).unwrap_err();
    leaseline_engine::trace::describe::plain(&unmet.feedback)
}

/// Returns a step whose task asks for `stale_writes`, and whose answer is a pause of `pause`.
fn shortening_step(stale_writes: u64, pause: &str) -> Value {
    let answer = json!([{ "op": "replace", "path": PAUSE, "value": pause }]);
    let task = json!({ "expect": { "stale_writes_accepted": stale_writes }, "answer": answer });
    json!({ "say": "Shorten it.", "task": task })
}

/// Returns a task that the student solves by shortening the pause, with the given controls.
fn task_with_controls(controls: Value) -> Value {
    json!({
        "expect": { "stale_writes_accepted": 0 },
        "answer": { PAUSE: "3s" },
        "controls": controls,
    })
}

/// Returns the result of a search that gave this rating.
fn search_result(rating: Rating) -> Conclusion {
    let mut conclusion = attempt(json!({})).explore(Options::default().with_moves(1)).unwrap();
    conclusion.rating = rating;
    conclusion
}

#[test]
fn valid_lesson_has_no_problems() {
    let say = r#"{ "say": "[A freezes](A.pause#1), a *pause*.", "until": "5s" }"#;
    assert_eq!(problems(say), NO_PROBLEMS);
    assert_eq!(problems(shortening_step(0, "3s")), NO_PROBLEMS);
}

#[test]
fn the_number_of_steps_is_limited() {
    let steps = [r#"{ "say": "Again." }"#; 101].join(",");
    assert_eq!(problems(steps), ["lesson.steps: must have at most 100 steps (found 101)"]);
}

#[test]
fn task_must_start_unsolved_and_be_solved_by_its_answer() {
    let errors = problems(shortening_step(0, "14s"));
    assert!(errors[0].starts_with("lesson.steps[0].task.answer: does not solve the task"));

    let errors = problems(shortening_step(1, "3s"));
    assert_eq!(errors[0], "lesson.steps[0].task: is already solved");
}

#[test]
fn checks_answers_and_mark_targets() {
    let ask = r#"{ "say": "Well?", "ask": [ { "answer": "no" } ] }"#;
    assert_eq!(problems(ask), ["lesson.steps[0].ask: must have an answer marked \"right\""]);
    let late = problems(r#"{ "say": "[B writes](B.write#1)", "until": "5s" }"#);
    assert!(late[0].contains("but the step ends at 5s"), "{late:?}");
    let never = problems(r#"{ "say": "[so](grant#9)" }"#);
    assert!(never[0].contains("does not happen"), "{never:?}");
    let unknown = problems(r#"{ "say": "[C](C)" }"#);
    assert!(unknown[0].contains("unknown target \"C\"; expected"), "{unknown:?}");
}

#[test]
fn feedback_names_the_goal_and_what_happened() {
    for (expect, expected) in [
        (
            json!({ "stale_writes_accepted": 0 }),
            "Right now, one stale write is accepted. The goal: no stale write is accepted.",
        ),
        (json!({ "writes": [{}] }), "Right now, two writes arrive. The goal: one write arrives."),
        (
            json!({ "tallies": { "storage": { "a": 2 } } }),
            r#"Right now, "a" happens once. The goal: "a" happens twice."#,
        ),
    ] {
        assert_eq!(feedback(&task(json!({ "expect": expect })), json!({})), expected);
    }
}

#[test]
fn avoiding_harm_by_doing_no_work_is_not_a_solution() {
    let mut task =
        task(json!({ "expect": { "stale_writes_accepted": 0 }, "answer": { PAUSE: "3s" } }));

    // A gives up almost as soon as it has the lock.
    let timid =
        json!({ "/clients/0/lease": { "loss_detection": "deadline", "safety_margin": "9.9s" } });
    assert!(feedback(&task, timid.clone()).ends_with("A does not finish."));

    // The storage rejects every write by A, stale or not.
    let tokenless =
        json!({ CHECK: "token", "/clients/0/steps/2/write": { "value": "a", "token": "none" } });
    assert!(feedback(&task, tokenless).ends_with("A's write is rejected."));
    assert_eq!(judge(&task, &attempt(json!({ CHECK: "token" })), None), Ok(()));

    // A task whose own answer does no work cannot ask more of the student.
    task.answer = serde_json::from_value(timid.clone()).unwrap();
    assert_eq!(judge(&task, &attempt(timid), None), Ok(()));
}

#[test]
fn a_goal_can_cover_a_range_of_values() {
    let range = json!({ "path": PAUSE, "min": "5s", "max": "15s", "step": "5s" });
    let task =
        task(json!({ "goals": [{ "wherever": range, "expect": { "late_writes_accepted": 0 } }] }));
    let with = |ttl, pause| attempt(json!({ "/service/ttl": ttl, PAUSE: pause }));

    // The attempt's own pause is harmless, but the longest in the range outlasts the lease.
    let unmet = judge(&task, &with("14s", "1s"), None).unwrap_err();
    assert_eq!(unmet.example.as_deref(), Some(&with("14s", "15s")));
    assert_eq!(judge(&task, &with("20s", "1s"), None), Ok(()));
}

#[test]
fn a_healthy_goal_ignores_faults() {
    let goal =
        json!({ "healthy": true, "expect": { "late_writes_accepted": 0 }, "feedback": "Short." });
    let task = task(json!({ "goals": [goal] }));
    assert_eq!(judge(&task, &attempt(json!({})), None), Ok(()));
    assert_eq!(feedback(&task, json!({ "/service/ttl": "1s" })), "Short.");
}

#[test]
fn required_values_are_compared_by_meaning() {
    let task = task(json!({ "goals": [{ "has": { PAUSE: "1500ms" } }] }));
    let passes = |pause| judge(&task, &attempt(json!({ PAUSE: pause })), None).is_ok();
    assert!(passes("1.5s"));
    assert!(!passes("1.6s"));
}

#[test]
fn the_playhead_must_be_within_its_bounds() {
    let task = task(json!({ "playhead": { "min": "2us", "max": "3us" } }));
    let passes = |at| judge(&task, &attempt(json!({})), Some(Instant::from_micros(at))).is_ok();
    assert!(passes(2) && passes(3));
    assert!(!passes(1) && !passes(4));
}

#[test]
fn an_attack_replays_the_first_harmful_schedule_against_the_attempt() {
    // With a TTL of 20 s, the second pause is the first that outlasts the lease.
    let task = task(json!({ "attack": [{ PAUSE: "16s" }, { PAUSE: "24s" }, { PAUSE: "26s" }] }));
    let result = attack(&task, &attempt(json!({ "/service/ttl": "20s" })), None).unwrap();
    assert_eq!(result.next, attempt(json!({ "/service/ttl": "20s", PAUSE: "24s" })));
    assert!(result.passed);
    assert_eq!(result.replay, Some(result.next));

    // No schedule outlasts this lease, so only a search can decide.
    assert_eq!(attack(&task, &attempt(json!({ "/service/ttl": "60s" })), None), None);
}

#[test]
fn only_a_protected_design_survives_an_attack() {
    let task = task(json!({ "expect": { "protected": true } }));
    let attempt = attempt(json!({ PAUSE: "1s" }));
    for rating in Rating::ALL {
        let result = attack(&task, &attempt, Some(&search_result(rating))).unwrap();
        assert_eq!(result.passed, rating == Rating::Protected);
    }
}

#[test]
fn each_task_starts_where_the_previous_task_ended() {
    let step = json!({
        "say": "", "set": { PAUSE: "1s" }, "claim": { "run": { "verdict": "harmless" }, "design": "unprotected" },
        "task": { "attack": [{ PAUSE: "15s" }], "claim": { "run": { "verdict": "harmful" }, "design": "unprotected" } },
        "then": [{ "expect": { "protected": true }, "answer": { CHECK: "token" },
                   "claim": { "run": { "stale_writes_rejected": 1 }, "design": "protected" } }],
    });
    assert_eq!(problems(step), NO_PROBLEMS);
}

#[test]
fn a_step_keeps_only_the_listed_values() {
    let previous = attempt(json!({ "/service/ttl": "4s", PAUSE: "1s" }));
    let start = step(json!({ "keep": ["/service/ttl"] })).start(Some(&previous));
    assert_eq!(start, attempt(json!({ "/service/ttl": "4s" })));
}

#[test]
fn a_raft_task_can_limit_read_latency() {
    // The empty pointer replaces the whole scenario.
    let group = json!({ "": {
        "leaseline": 1, "until": "1s", "network": { "one_way": "2ms" },
        "group": {
            "replicas": [{ "name": "A" }, { "name": "B" }, { "name": "C" }],
            "start": { "leader": "A" },
        },
        "clients": [
            { "name": "reader", "connects_to": "A", "starts": "150ms", "steps": [{ "read": {} }] },
        ],
    } });
    let task = json!({
        "expect": { "reads": [{ "takes": { "max": "6ms" } }] }, "progress": true,
        "answer": { "/group/reads": "lease" },
    });
    assert_eq!(problems(json!({ "say": "[C](C)", "set": group, "task": task })), NO_PROBLEMS);
}

#[test]
fn an_instruction_can_contain_links() {
    let document = lesson(r#"{ "say": "**Drag [it](A).**[Why?](https://a.example)" }"#).unwrap();
    let spans = &document.lesson.unwrap().steps[0].say[0];
    assert!(matches!(spans[..], [Span::Strong(_), Span::Link(..)]));
    assert_eq!(spans[0].text(), "Drag it.");
    assert_eq!(spans[0].marks().len(), 1);
}

#[test]
fn mistakes_are_reported_with_their_paths() {
    let fix = |control| json!({ "task": task_with_controls(json!([control])) });
    let protect = |protected, answer| {
        let task = json!({ "expect": { "protected": protected }, "answer": answer });
        json!({ "task": task })
    };
    let range = json!({ "path": PAUSE, "min": "0s", "max": "1h", "step": "1us" });
    let answer = json!({ "answer": "Yes", "right": true, "claim": { "run": { "verdict": "harmless", "progress": true } } });
    for (mut step, expected) in [
        (
            json!({ "claim": { "design": "protected" } }),
            "claim.design: expected protected, found unprotected",
        ),
        (
            json!({ "task": { "ask": [answer] } }),
            "task.ask[0].claim.run: verdict: expected harmless",
        ),
        (json!({ "set": { "/clients/7/name": "C" } }), "set: the scenario has no place"),
        (json!({ "hide": ["C"] }), "hide[0]: must be"),
        (json!({ "window": ["2s", "1s"] }), "window: must start"),
        (json!({ "done": "[Go](javascript:x)" }), "done: unknown target"),
        (json!({ "recap": [{ "say": "", "lesson": "none" }] }), "recap[0]: must name"),
        (json!({ "task": { "attack": [{ PAUSE: "1s" }] } }), "task.attack: has no schedule"),
        (
            json!({ "task": { "goals": [{ "has": {}, "wherever": range }] } }),
            "task.goals[0].wherever: must span",
        ),
        (fix(json!({ "path": PAUSE, "min": "4s" })), "task.answer: has a value that controls[0]"),
        (fix(json!({ "path": "/service/ttl" })), "task.answer: changes no value"),
        (
            fix(json!({ "path": PAUSE, "options": [{ "label": "short", "value": "3s" }] })),
            "task.controls[0]: has no option",
        ),
        (protect(json!(true), json!({ PAUSE: "1s" })), "task.answer: does not solve"),
        (
            protect(json!({ "assumes": [] }), json!({ CHECK: "token" })),
            "task.answer: does not solve the task. This design is protected only if",
        ),
    ] {
        step["say"] = "".into();
        let problems = problems(step).join("\n");
        assert!(
            problems.starts_with(&format!("lesson.steps[0].{expected}")),
            "{expected}: {problems}"
        );
    }
}

#[test]
fn a_task_that_students_cannot_play_is_reported() {
    let pause = json!({ "path": PAUSE });
    let pause_task = task_with_controls(json!([pause]));
    let with_control =
        |control: Value| json!({ "task": task_with_controls(json!([pause, control])) });
    let ask =
        |key: &str, value: &str| json!({ "ask": [{ "answer": "Yes", "right": true, key: value }] });
    let mut uncontrolled = pause_task.clone();
    uncontrolled["answer"][CHECK] = "token".into();
    for (mut step, expected) in [
        (
            with_control(json!({ "path": "/service/tll" })),
            "controls[1].path: service.tll: unknown key",
        ),
        (
            with_control(json!({ "path": "/clients/7/starts" })),
            "controls[1].path: the scenario has no",
        ),
        (with_control(json!({ "path": "/service/ttl", "max": "long" })), "controls[1].max: makes"),
        (with_control(json!({ "path": PAUSE, "step": "2s" })), "controls[1] does not offer"),
        (json!({ "task": uncontrolled }), "which has no control"),
        (json!({ "keep": ["/service/tll"] }), "keep[0]: service.tll: unknown key"),
        (json!({ "window": ["40s", "50s"] }), "window: must start before the run ends"),
        (json!({ "hide": ["A"], "task": pause_task }), "controls[0]: is on the lane"),
        (json!({ "hide": ["A"], "task": ask("lane", "A") }), "ask[0]: is on the lane"),
        (json!({ "task": ask("at", "40s") }), "ask[0].at: must be on"),
        (
            json!({ "window": ["0s", "5s"], "task": { "playhead": { "min": "6s" } } }),
            "playhead: must be on",
        ),
    ] {
        step["say"] = "".into();
        let problems = problems(step).join("\n");
        assert!(problems.contains(expected), "{expected}: {problems}");
    }
}

#[test]
fn steps_do_not_repeat_the_errors_of_the_base_scenario() {
    let file = json!({
        "leaseline": 1, "clients": [{ "name": "batch #1" }],
        "lesson": { "steps": [{ "say": "", "set": { "/until": "5s" } }] },
    });
    let Errors(errors) = Document::from_value(file).unwrap_err();
    assert_eq!(errors.len(), 1);
}

#[test]
fn a_schedule_that_cannot_be_applied_is_not_survived() {
    let mut task = task(json!({ "expect": { "protected": true } }));
    task.attack = serde_json::from_value(json!([{ PAUSE: "15s" }])).unwrap();
    let search = search_result(Rating::Protected);
    let passes = |changes| attack(&task, &attempt(changes), Some(&search)).unwrap().passed;
    assert!(passes(json!({ CHECK: "token" })));
    assert!(!passes(json!({ CHECK: "token", "/clients/0/pauses": [] })));
}

#[test]
fn an_attack_describes_a_duplicate_effect_in_plain_words() {
    let repeat =
        attempt(json!({ "/resources/0/kind": "effects", "/clients/1/steps/1/write": "a" }));
    let result = attack(&task(json!({ "expect": { "protected": true } })), &repeat, None).unwrap();
    assert_eq!(result.feedback, "“a” had already gone through, and A sent it again.");
}

#[test]
fn an_attack_says_that_a_key_was_forgotten() {
    let write = json!({ "value": "a", "idempotency_key": "k" });
    let repeat = attempt(json!({
        "/resources/0/kind": "effects", CHECK: "idempotency-key", "/resources/0/retention": "1ms",
        "/clients/0/steps": [{ "write": write }, { "work": "1s" }, { "write": write }],
        "/clients/1/steps": []
    }));
    let result = attack(&task(json!({ "expect": { "protected": true } })), &repeat, None).unwrap();
    assert!(result.feedback.ends_with("its key had been forgotten."), "{}", result.feedback);
}

#[test]
fn verification_stops_when_its_budget_is_exhausted() {
    let document = lesson([r#"{ "say": "" }"#; 20].join(",")).unwrap();
    let problems = verify::verify_within(&document, Budget::QUICK, WorkBudget::new(2_000));
    let [problem] = &problems[..] else { panic!("{problems:?}") };
    assert!(problem.to_string().contains("takes too long to verify"), "{problem}");
}

#[test]
fn an_attack_that_exhausts_its_budget_fails() {
    let task = task(json!({ "attack": [{ PAUSE: "15s" }] }));
    let passes = |mut budget| {
        attack::attack_with_budget(&task, &attempt(json!({})), None, &mut budget).unwrap().passed
    };
    assert!(passes(WorkBudget::task()));
    assert!(!passes(WorkBudget::new(10)));
}

#[test]
fn a_pause_that_is_too_short_and_one_that_is_too_long_get_opposite_advice() {
    let advice = |expect: Value, pause: &str| {
        let task = task(json!({ "expect": expect }));
        suggest_direction(&task, &attempt(json!({ PAUSE: pause })), None)
    };
    let stale = || json!({ "stale_writes_accepted": 1 });
    assert_eq!(advice(stale(), "3s").as_deref(), Some("Try a longer pause."));
    // The run ends before A writes.
    assert_eq!(advice(stale(), "40s").as_deref(), Some("Try a shorter pause."));
    assert_eq!(advice(json!({ "stale_writes_rejected": 1 }), "3s"), None, "no pause helps");
}

#[test]
fn the_language_of_a_lesson_must_be_a_tag() {
    let parse = |lang: &str| {
        Document::from_value(json!({ "leaseline": 1, "clients": [{ "name": "A", "steps": [] }],
            "lesson": { "lang": lang, "steps": [{ "say": "Hallo." }] } }))
    };
    for lang in ["de", "pt-BR", "zh-Hant-TW", "es-419"] {
        assert_eq!(parse(lang).unwrap().lesson.unwrap().lang.as_deref(), Some(lang));
    }
    for lang in ["", "German", "de_DE", "de-"] {
        let error = parse(lang).unwrap_err().to_string();
        assert!(error.starts_with("lesson.lang: must be a language tag"), "{error}");
    }
}
