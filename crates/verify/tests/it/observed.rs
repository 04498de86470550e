//! Checks the models against `observed/`, whose expectations come from real systems.

use leaseline::analysis::explore::Rating;
use leaseline_verify::advice::{NO_SEARCH, changes};
use std::collections::BTreeSet;

use leaseline::analysis::availability::{AvailabilityMetric, Design};
use leaseline::analysis::guarantee::Guarantee;
use leaseline::sim::protocol::Note;
use leaseline::sim::time::{Duration, Instant};
use leaseline::trace::RecordKind;
use leaseline::{Answer, Document, Options, Verdict};
use leaseline_verify::conformance::{Recording, recorded_systems};
use leaseline_verify::files;
use serde_json::{Value, json};

use crate::gallery::differences;

fn run(file: &Value) -> leaseline::Run {
    Document::from_value(file.clone()).and_then(|file| file.scenario.run()).expect("a valid file")
}

#[test]
fn every_file_meets_its_expectation() {
    let mut failures = Vec::new();
    for file in files::walk("crates/verify/tests/it/observed") {
        let document = Document::parse(&files::read(&file));
        let found = differences(&document.unwrap_or_else(|errors| panic!("{file}: {errors}")));
        failures.extend(found.iter().map(|difference| format!("{file}: {difference}")));
    }
    assert!(failures.is_empty(), "\n{}", failures.join("\n"));
}

/// Returns a scenario in which four clients compete, and the first keeps the lock for 6 s.
fn queue(system: &str, seed: u64) -> Value {
    let client = |(starts, name): (u32, &str)| {
        let steps = json!([{ "acquire": {} }, { "wait": "6s" }, { "release": {} }]);
        json!({ "name": name, "starts": format!("{starts}s"), "steps": steps })
    };
    let clients: Vec<_> = (0..).zip(["P", "Q", "R", "S"]).map(client).collect();
    json!({ "leaseline": 1, "seed": seed, "service": { "system": system }, "clients": clients })
}

#[test]
fn the_seed_decides_a_race_between_waiters() {
    let second_holder = |seed| run(&queue("consul", seed)).report.history.grants[1].client;
    assert_eq!((0..16).map(second_holder).collect::<BTreeSet<_>>().len(), 3);
}

#[test]
fn consecutive_seeds_give_unrelated_retry_gaps() {
    let gaps = |seed| {
        let mut file = queue("generic", seed);
        file["clients"][1]["lease"] = json!({ "retry_every": "100ms", "retry_jitter": "100ms" });
        let records = run(&file).trace.records.into_iter();
        let denials = records.filter_map(|record| match record.kind {
            RecordKind::Note { note: Note::Denied { client, .. }, .. } if client.0 == 1 => {
                Some(record.at)
            }
            _ => None,
        });
        let times: Vec<Instant> = denials.take(9).collect();
        times.windows(2).map(|pair| pair[1].since(pair[0])).collect::<Vec<_>>()
    };
    assert_eq!((0..4).flat_map(gaps).collect::<BTreeSet<_>>().len(), 4 * 8);
}

#[test]
fn a_database_host_with_a_slow_clock_still_honors_the_lease() {
    let path = "crates/verify/tests/it/observed/two-database-hosts.json";
    let mut file: Value = files::read(path).parse().unwrap();
    file["clients"][0]["connects_to"] = json!("west");
    file["clients"][1]["connects_to"] = json!("east");
    file["until"] = json!("20s");
    let takeover = run(&file).report.history.grants[1].at;
    assert_eq!(takeover.micros() / 1_000_000, 13);
}

/// Taking the pauses and faults out of a harmful run must not leave a design that looks safe.
#[test]
fn no_design_that_did_harm_is_protected_without_naming_the_assumption_it_broke() {
    let observed = files::walk("crates/verify/tests/it/observed").into_iter();
    let observed = observed.map(|file| (files::read(&file).parse().unwrap(), file));
    let recorded = recorded_systems().into_iter().flat_map(|system| {
        let observations = Recording::load(&system).behaviors.into_iter();
        observations.map(move |run| (run.scenario, format!("{system}/{}", run.id)))
    });
    let mut harmful_count = 0;
    let mut failures = Vec::new();
    for (file, name) in observed.chain(recorded) {
        let mut design = Document::from_value(file).unwrap().scenario;
        if design.run().unwrap().report.verdict != Verdict::Violated {
            continue;
        }
        harmful_count += 1;
        let broken = design.guarantee().unwrap().broken;
        design.faults.clear();
        design.clients.iter_mut().for_each(|client| client.pauses.clear());
        let guarantee = design.guarantee().unwrap();
        let is_shown = |id| guarantee.assumptions.iter().any(|assumption| assumption.id == id);
        if guarantee.is_covered() && !broken.iter().any(|assumption| is_shown(assumption.id)) {
            failures.push(name);
        }
    }
    assert!(harmful_count > 20 && failures.is_empty(), "{harmful_count}: {failures:?}");
}

fn guarantee(service: &Value, check: &str, hosts: [Option<&str>; 2]) -> Guarantee {
    let client = |(name, host): (&str, Option<&str>)| {
        let mut client = json!({ "name": name, "steps": [{ "acquire": {} }, { "write": name }] });
        host.inspect(|host| client["connects_to"] = json!(host));
        client
    };
    let clients: Vec<_> = ["A", "B"].into_iter().zip(hosts).map(client).collect();
    let resources = json!([{ "name": "storage", "check": check }]);
    let file =
        json!({ "leaseline": 1, "service": service, "resources": resources, "clients": clients });
    Document::from_value(file).and_then(|file| file.scenario.guarantee()).expect("a valid file")
}

#[test]
fn hosts_of_one_database_share_their_token_counter() {
    let service =
        json!({ "system": "database", "nodes": [{ "name": "east" }, { "name": "west" }] });
    assert!(guarantee(&service, "token", [Some("east"), Some("west")]).is_covered());
}

/// Returns two Kafka clients that run `step` between their acquire and their write.
fn kafka_design(service: &Value, check: &str, step: &Value) -> leaseline::Scenario {
    let client = |name, starts| {
        let steps = json!([{ "acquire": {} }, step, { "write": name }, { "release": {} }]);
        json!({ "name": name, "starts": starts, "steps": steps })
    };
    let file = json!({
        "leaseline": 1, "service": service, "resources": [{ "name": "storage", "check": check }],
        "clients": [client("A", "0s"), client("B", "1s")],
    });
    Document::from_value(file).expect("a valid file").scenario
}

#[test]
fn a_kafka_transaction_lists_what_it_assumes_about_consumers() {
    let assumes = |service| {
        let design = kafka_design(&service, "lock-key", &json!({ "work": "4s" }));
        let options = Options { moves: 1, ..Options::default() };
        let assumes = design.explore(options).unwrap().assumes.into_iter();
        let verdict = |example: leaseline::Scenario| example.run().unwrap().report.verdict;
        let summaries = assumes
            .map(|assumed| (assumed.id, assumed.is_simulated, assumed.counterexample.map(verdict)));
        summaries.collect::<Vec<_>>()
    };
    let read_committed = ("read-committed".to_owned(), false, None);
    assert_eq!(assumes(json!({ "system": "kafka" })), std::slice::from_ref(&read_committed));
    assert_eq!(
        assumes(json!({ "system": "kafka-group", "group_metadata": "captured" })),
        [read_committed.clone(), ("rebalance-listener".to_owned(), true, Some(Verdict::Violated))]
    );
    assert_eq!(
        assumes(json!({ "preset": "kafka-consumer" })),
        [read_committed, ("no-poll-before-commit".to_owned(), true, Some(Verdict::Violated))]
    );
}

#[test]
fn the_search_finds_harm_that_needs_only_a_rebalance() {
    let service = json!({ "preset": "kafka-consumer" });
    let mut design = kafka_design(&service, "lock-key", &json!({ "wait": "20s" }));
    design.clients[1].steps.remove(1);
    // No pause of this length outlasts the session.
    let max_duration = Some(Duration::from_seconds(1));
    let options = Options { max_duration, moves: 1, ..Options::default() };
    let conclusion = design.explore(options).unwrap();
    assert_eq!(conclusion.answer, Answer::Lucky);
    assert!(conclusion.sentence.starts_with("If there is a rebalance"), "{}", conclusion.sentence);
}

#[test]
fn a_pause_defeats_the_generation_and_the_remedies_replace_its_check() {
    let service = json!({ "preset": "kafka-consumer" });
    let design = kafka_design(&service, "token", &json!({ "work": "4s" }));
    let harmful = leaseline::analysis::questionnaire::most_instructive(&design);
    assert_eq!((harmful.clients[0].pauses.len(), harmful.faults.len()), (1, 1));
    let conclusion = harmful.explore(Options { moves: 1, ..Options::default() }).unwrap();
    assert!(conclusion.sentence.contains("cleaned up empty groups"), "{}", conclusion.sentence);
    let best = changes(&harmful, NO_SEARCH).remove(0);
    assert_eq!((conclusion.answer, best.rating), (Answer::Unsafe, Rating::Protected));
    assert!(!best.scenario.run().unwrap().report.history.writes.is_empty());
}

#[test]
fn a_kafka_producers_unlimited_tolerance_excludes_open_transactions() {
    let design = kafka_design(&json!({ "system": "kafka" }), "lock-key", &json!({ "work": "4s" }));
    let sentence = Design::of(&design).unwrap().figure(AvailabilityMetric::PauseTolerance).sentence;
    assert!(sentence.contains("only between transactions"), "{sentence}");
}

#[test]
fn a_slow_consumer_is_offered_more_time_between_polls() {
    let document = Document::parse(&files::read("scenarios/slow-consumer.json")).unwrap();
    let remedies = changes(&document.scenario, NO_SEARCH);
    let remedy = remedies.iter().find(|remedy| remedy.id == "longer-work-limit").unwrap();
    assert_ne!(remedy.scenario.run().unwrap().report.verdict, Verdict::Violated);
}
