//! Checks the models against `observed/`, whose expectations come from real systems.

use std::collections::BTreeSet;

use leaseline_analysis::Analyze as _;
use leaseline_analysis::explore::{Options, TestedAssumption};
use leaseline_design::availability::{AvailabilityMetric, Design};
use leaseline_design::questionnaire::most_instructive;
use leaseline_engine::sim::id::ProcessId;
use leaseline_engine::sim::protocol::Note;
use leaseline_engine::sim::time::{Duration, Instant};
use leaseline_engine::trace::RecordKind;
use leaseline_engine::{Document, Rating, Scenario, Verdict};
use leaseline_verify::advice::{NO_SEARCH, changes};
use leaseline_verify::brute_force::without_faults;
use leaseline_verify::conformance::{Recording, recorded_systems};
use leaseline_verify::files;
use leaseline_verify::fixtures::{NamedDocument, documents_in, load, parse, run};
use serde_json::{Value, json};

use crate::gallery::differences;

const DIRECTORY: &str = "crates/verify/tests/it/observed";

#[test]
fn every_file_meets_its_expectation() {
    let mut failures = Vec::new();
    for NamedDocument { name, document } in documents_in(DIRECTORY) {
        let found = differences(&document.scenario, document.expect.as_ref());
        failures.extend(found.iter().map(|difference| format!("{name}: {difference}")));
    }
    assert!(failures.is_empty(), "\n{}", failures.join("\n"));
}

/// Returns a scenario in which four clients compete, and the first keeps the lock for 6 s.
fn queue(system: &str, seed: u64) -> Value {
    let client = |name: &str, starts: &str| {
        let steps = json!([{ "acquire": {} }, { "wait": "6s" }, { "release": {} }]);
        json!({ "name": name, "starts": starts, "steps": steps })
    };
    let clients = [client("P", "0s"), client("Q", "1s"), client("R", "2s"), client("S", "3s")];
    json!({ "leaseline": 1, "seed": seed, "service": { "system": system }, "clients": clients })
}

#[test]
fn the_seed_decides_a_race_between_waiters() {
    let second_holder = |seed| run(&queue("consul", seed)).report.history.grants[1].client;
    // Each of the three waiters wins with some seed.
    assert_eq!((0..16).map(second_holder).collect::<BTreeSet<_>>().len(), 3);
}

#[test]
fn consecutive_seeds_give_unrelated_retry_gaps() {
    const SEEDS: u64 = 4;
    const GAPS_PER_SEED: usize = 8;
    const Q: ProcessId = ProcessId(1);
    let gaps = |seed| {
        let mut file = queue("generic", seed);
        file["clients"][1]["lease"] = json!({ "retry_every": "100ms", "retry_jitter": "100ms" });
        let records = run(&file).trace.records.into_iter();
        let denials = records.filter_map(|record| match record.kind {
            RecordKind::Note { note: Note::Denied { client, .. }, .. } if client == Q => {
                Some(record.at)
            }
            _ => None,
        });
        let times: Vec<Instant> = denials.take(GAPS_PER_SEED + 1).collect();
        times.windows(2).map(|pair| pair[1].since(pair[0])).collect::<Vec<_>>()
    };
    let distinct_gaps: BTreeSet<_> = (0..SEEDS).flat_map(gaps).collect();
    assert_eq!(distinct_gaps.len(), SEEDS as usize * GAPS_PER_SEED);
}

#[test]
fn a_database_host_with_a_slow_clock_still_honors_the_lease() {
    let path = "crates/verify/tests/it/observed/two-database-hosts.json";
    let mut file: Value = files::read(path).parse().unwrap();
    file["clients"][0]["connects_to"] = json!("west");
    file["clients"][1]["connects_to"] = json!("east");
    file["until"] = json!("20s");
    // The clock at west is 5 s ahead, so east sees the lease of 8 s end at 13 s.
    let takeover = run(&file).report.history.grants[1].at;
    assert_eq!(takeover.micros() / 1_000_000, 13);
}

/// Taking the pauses and faults out of a harmful run must not leave a design that looks safe.
#[test]
fn no_design_that_did_harm_is_protected_without_naming_the_assumption_it_broke() {
    let mut runs: Vec<_> = documents_in(DIRECTORY).collect();
    for system in recorded_systems() {
        for observation in Recording::load(&system).behaviors {
            let document = Document::from_value(observation.scenario).unwrap();
            runs.push(NamedDocument { name: format!("{system}/{}", observation.id), document });
        }
    }

    let mut harmful_count = 0;
    let mut failures = Vec::new();
    for NamedDocument { name, document } in runs {
        let design = document.scenario;
        if design.run().unwrap().report.verdict != Verdict::Harmful {
            continue;
        }
        harmful_count += 1;

        // Without its faults, the design may be covered only if it lists an assumption that those
        // faults broke.
        let broken = design.guarantee().unwrap().broken;
        let guarantee = without_faults(&design).guarantee().unwrap();
        let is_shown = |id| guarantee.assumptions.iter().any(|assumption| assumption.id == id);
        if guarantee.is_covered() && !broken.iter().any(|assumption| is_shown(assumption.id)) {
            failures.push(name);
        }
    }
    assert!(harmful_count > 20, "only {harmful_count} runs did harm");
    assert!(failures.is_empty(), "{failures:?}");
}

#[test]
fn hosts_of_one_database_share_their_token_counter() {
    let client = |name: &str, host: &str| {
        json!({
            "name": name,
            "connects_to": host,
            "steps": [{ "acquire": {} }, { "write": name }],
        })
    };
    let file = json!({
        "leaseline": 1,
        "service": { "system": "database", "nodes": [{ "name": "east" }, { "name": "west" }] },
        "resources": [{ "name": "storage", "check": "token" }],
        "clients": [client("A", "east"), client("B", "west")],
    });
    assert!(parse(&file).guarantee().unwrap().is_covered());
}

/// Returns two Kafka clients that run `step` between their acquire and their write.
fn kafka_design(service: &Value, check: &str, step: &Value) -> Scenario {
    let client = |name, starts| {
        let steps = json!([{ "acquire": {} }, step, { "write": name }, { "release": {} }]);
        json!({ "name": name, "starts": starts, "steps": steps })
    };
    let file = json!({
        "leaseline": 1, "service": service, "resources": [{ "name": "storage", "check": check }],
        "clients": [client("A", "0s"), client("B", "1s")],
    });
    parse(&file)
}

#[test]
fn a_kafka_transaction_lists_what_it_assumes_about_consumers() {
    #[derive(Debug, PartialEq)]
    struct Assumed {
        id: String,
        is_simulated: bool,
        /// The verdict of the counterexample, if there is one.
        verdict: Option<Verdict>,
    }
    let summarize = |assumption: TestedAssumption| Assumed {
        id: assumption.id,
        is_simulated: assumption.is_simulated,
        verdict: assumption.counterexample.map(|example| example.run().unwrap().report.verdict),
    };
    let assumes = |service| -> Vec<Assumed> {
        let design = kafka_design(&service, "lock-key", &json!({ "work": "4s" }));
        let options = Options::default().with_moves(1);
        design.explore(options).unwrap().assumes.into_iter().map(summarize).collect()
    };
    let not_simulated =
        |id: &str| Assumed { id: id.to_owned(), is_simulated: false, verdict: None };
    let harmful_if_broken = |id: &str| Assumed {
        id: id.to_owned(),
        is_simulated: true,
        verdict: Some(Verdict::Harmful),
    };

    assert_eq!(assumes(json!({ "system": "kafka" })), [not_simulated("read-committed")]);
    assert_eq!(
        assumes(json!({ "system": "kafka-group", "group_metadata": "captured" })),
        [not_simulated("read-committed"), harmful_if_broken("rebalance-listener")]
    );
    assert_eq!(
        assumes(json!({ "preset": "kafka-consumer" })),
        [not_simulated("read-committed"), harmful_if_broken("no-poll-before-commit")]
    );
}

#[test]
fn the_search_finds_harm_that_needs_only_a_rebalance() {
    let service = json!({ "preset": "kafka-consumer" });
    let mut design = kafka_design(&service, "lock-key", &json!({ "wait": "20s" }));
    // Only A waits. B writes right after it has acquired the lock.
    design.clients[1].steps.remove(1);
    // No pause of this length outlasts the session.
    let max_duration = Some(Duration::from_seconds(1));
    let options = Options::default().with_max_duration(max_duration).with_moves(1);
    let conclusion = design.explore(options).unwrap();
    assert_eq!(conclusion.rating, Rating::Unprotected);
    assert!(conclusion.sentence.starts_with("A rebalance can"), "{}", conclusion.sentence);
}

#[test]
fn a_pause_defeats_the_generation_and_the_remedies_replace_its_check() {
    let service = json!({ "preset": "kafka-consumer" });
    let design = kafka_design(&service, "token", &json!({ "work": "4s" }));
    // This adds the schedule that best shows the design's weakness.
    let harmful = most_instructive(&design);
    assert_eq!(harmful.clients[0].pauses.len(), 1);
    assert_eq!(harmful.faults.len(), 1);

    let conclusion = harmful.explore(Options::default().with_moves(1)).unwrap();
    assert!(conclusion.sentence.contains("cleanup of the empty"), "{}", conclusion.sentence);

    let best = changes(&harmful, NO_SEARCH).remove(0);
    assert_eq!(conclusion.rating, Rating::Unprotected);
    assert_eq!(best.rating, Rating::Protected);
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
    let document = load("scenarios/slow-consumer.json");
    let remedies = changes(&document.scenario, NO_SEARCH);
    let remedy = remedies.iter().find(|remedy| remedy.id == "longer-work-limit").unwrap();
    assert_ne!(remedy.scenario.run().unwrap().report.verdict, Verdict::Harmful);
}
