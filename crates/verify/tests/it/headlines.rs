//! Headlines are short, and keep names as the user typed them.

use leaseline_analysis::Analyze as _;
use leaseline_analysis::cause::with_causes;
use leaseline_engine::scenario::LessonStep;
use leaseline_engine::trace::describe::plain;
use leaseline_engine::{Document, Headline, Scenario};
use leaseline_verify::files;
use leaseline_verify::fixtures::{gallery_document, parse};
use leaseline_verify::strategy::scenarios;
use proptest::prelude::*;
use serde_json::{Value, json};

/// Returns a document's base scenario, its variants, and every run that its lesson shows.
fn all_scenarios(document: &Document) -> Vec<Scenario> {
    let mut all = vec![document.scenario.clone()];
    all.extend(document.variants.iter().map(|variant| variant.scenario.clone()));
    for step in document.lesson.iter().flat_map(|lesson| &lesson.steps) {
        all.extend(scenarios_of_step(document, step));
    }
    all
}

/// Returns every run that a student who solves the step's tasks in order can see. Choices and
/// attacks that give an invalid scenario are skipped.
fn scenarios_of_step(document: &Document, step: &LessonStep) -> Vec<Scenario> {
    let mut current = step.scenario.clone();
    let mut all = vec![current.clone()];
    // Each choice in a question can show a run of its own.
    all.extend(step.ask.iter().flat_map(|choice| choice.scenario(document, &current)));

    for task in step.tasks() {
        all.extend(task.ask.iter().flat_map(|choice| choice.scenario(document, &current)));
        if let Some(solution) = &task.answer {
            current = solution.apply(&current).expect("a valid answer");
            all.push(current.clone());
        }
        all.extend(task.attack.iter().flatten().flat_map(|attack| attack.apply(&current)));
    }
    all
}

/// Asserts that a scenario's headline is short, both before and after the search for causes.
fn assert_is_short(scenario: &Scenario) {
    let run = scenario.run().expect("a valid scenario");
    let unrefined = run.report.headline.clone();
    for headline in [unrefined, with_causes(run, scenario).report.headline] {
        assert!(headline.word_count() <= Headline::MAX_WORDS, "{}: {headline}", scenario.title);
    }
}

#[test]
fn shipped_headlines_are_short() {
    let paths = files::walk("scenarios");
    let paths: Vec<_> = paths.iter().filter(|path| path.ends_with(".json")).collect();
    assert!(paths.len() > 100, "{paths:?}");
    for path in paths {
        let document = Document::parse(&files::read(path)).expect("a valid file");
        all_scenarios(&document).iter().for_each(assert_is_short);
    }
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(100))]

    #[test]
    fn random_headlines_are_short(scenario in scenarios()) {
        assert_is_short(&scenario);
    }
}

/// Returns the headline of a run in which `cron-1` is paused past its TTL and then writes.
fn paused_holder(resource: &Value, rival_starts: &str) -> String {
    let file = json!({
        "leaseline": 1,
        "resources": [resource],
        "clients": [
            {
                "name": "cron-1",
                "steps": [{ "acquire": {} }, { "work": "2s" }, { "write": "a" }],
                "pauses": [{ "at": "1s", "for": "15s" }],
            },
            {
                "name": "cron-2",
                "starts": rival_starts,
                "steps": [{ "acquire": {} }, { "write": "b" }],
            },
        ],
    });
    headline(&file)
}

#[test]
fn the_outcome_comes_first_and_names_keep_their_spelling() {
    let resource = |name, check| json!({ "name": name, "kind": "register", "check": check });
    assert_eq!(
        paused_holder(&resource("storage", "token"), "11s"),
        "Storage rejected cron-1's late write. Token 1 is lower than 2."
    );
    assert_eq!(
        paused_holder(&resource("orders", "token"), "20s"),
        "Orders accepted cron-1's late write. No newer write had arrived."
    );
    assert_eq!(
        paused_holder(&resource("storage", "none"), "11s"),
        "cron-1's late write overwrote newer data. Nothing checked its token."
    );
    assert_eq!(
        paused_holder(&resource("storage", "external"), "11s"),
        "cron-1's late write overwrote newer data. cron-1 was paused for 15 s."
    );
}

fn headline(file: &Value) -> String {
    plain(&parse(file).explain().expect("a valid scenario").report.headline.to_string())
}

#[test]
fn a_long_job_is_blamed_on_the_limit_as_its_library_calls_it() {
    struct Case {
        service: Value,
        /// The name by which the headline must refer to the limit of 20 s.
        limit: &'static str,
    }

    // For a preset, the limit's name is also the key that sets it.
    let preset = |name: &str, limit: &'static str| Case {
        service: json!({ "preset": { "name": name, limit: "20s" } }),
        limit,
    };
    let system =
        |name: &str, limit| Case { service: json!({ "system": name, "ttl": "20s" }), limit };
    for Case { service, limit } in [
        preset("azure-storage-blob", "lease_duration"),
        preset("kafka-consumer", "max.poll.interval.ms"),
        // A connection with an open transaction never counts as idle.
        Case {
            service: json!({
                "preset": { "name": "psycopg", "idle_session_timeout": "20s", "autocommit": true },
            }),
            limit: "idle_session_timeout",
        },
        preset("redis-py", "timeout"),
        preset("redisson", "leaseTime"),
        preset("redsync", "WithExpiry"),
        preset("shedlock", "lockAtMostFor"),
        preset("sqs", "VisibilityTimeout"),
        system("generic", "the lease"),
        system("job-queue", "the visibility timeout"),
    ] {
        // With three clients, changing only one of them would not prevent the harm.
        let clients = [("A", "0s"), ("B", "25s"), ("C", "50s")].map(|(name, starts)| {
            json!({
                "name": name,
                "starts": starts,
                "steps": [
                    { "try_acquire": {} },
                    { "read": {} },
                    { "work": "1m" },
                    { "write": { "value": "1", "depends_on_read": true } },
                    { "release": {} },
                ],
            })
        });
        let text = headline(&json!({
            "leaseline": 1,
            "service": service,
            "clients": clients,
            "resources": [{ "name": "storage", "initial": 0 }],
        }));
        assert!(text.ends_with(&format!(". The job took longer than {limit} (20 s).")), "{text}");
    }
}

#[test]
fn a_wait_lasts_until_the_successor_has_the_lock() {
    // The lease expires at 12.5 s, because the service's clock is slow, but B asks only every 25 s.
    let service = json!({ "ttl": "10s", "clock": { "rate_ppm": -200_000 } });
    let text = headline(&json!({
        "leaseline": 1,
        "service": service,
        "clients": [
            { "name": "A", "steps": [{ "acquire": {} }, { "work": "1m" }] },
            { "name": "B", "starts": "1s", "steps": [{ "acquire": { "retry_every": "25s" } }] },
        ],
        "faults": [{ "at": "1s", "crash": { "process": "A" } }],
    }));
    assert!(text.starts_with("No client could work for 25 s."), "{text}");
}

#[test]
fn a_check_that_did_its_job_is_not_blamed_for_a_wait() {
    // B waits for two TTLs. If it then works for a minute, A's late write is accepted.
    for (check, rival_works) in
        [("token", "0s"), ("lock-key", "0s"), ("version", "0s"), ("token", "1m")]
    {
        let file = json!({
            "leaseline": 1,
            "service": { "ttl": "10s" },
            "resources": [{ "name": "storage", "kind": "register", "check": check }],
            "clients": [
                {
                    "name": "A",
                    "steps": [{ "acquire": {} }, { "work": "2s" }, { "write": "a" }],
                    "pauses": [{ "at": "1s", "for": "30s" }],
                },
                {
                    "name": "B",
                    "starts": "1s",
                    "steps": [
                        { "acquire": { "retry_every": "20s" } },
                        { "work": rival_works },
                        { "write": "b" },
                    ],
                },
            ],
        });
        let report = parse(&file).explain().expect("a valid scenario").report;
        let text = plain(&report.headline.to_string());
        assert!(report.is_held_up(), "{check}: {text}");
        assert!(report.headline.outcome.contains("late write"), "{text}");
        assert!(text.contains(" client could work for "), "{text}");
    }
}

#[test]
fn the_exam_question_blames_the_pause_for_the_wait_and_credits_the_guard() {
    let scenario = gallery_document("mit-2024-zookeeper").scenario;
    let report = scenario.explain().expect("a valid scenario").report;
    let text = plain(&report.headline.to_string());
    assert!(text.contains("for 11 s") && text.contains("paused"), "{text}");
    assert!(text.starts_with("2 late writes by S1 were rejected."), "{text}");
}
