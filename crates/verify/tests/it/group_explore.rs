//! Tests the explorer on Raft groups, with a counterexample for each leader lease assumption.

use leaseline_analysis::Analyze as _;
use leaseline_analysis::explore::{Budget, Clocks, Conclusion, Options};
use leaseline_course::gallery::gallery_entry;
use leaseline_engine::Rating;
use leaseline_engine::report::Report;
use leaseline_engine::scenario::{Document, Scenario};
use leaseline_engine::sim::protocol::ReadMode;
use leaseline_engine::verdict::{FindingId, Verdict};
use leaseline_verify::advice::changes;
use leaseline_verify::fixtures::{gallery_document, has_finding, load, parse, replay};
use serde_json::json;

fn document(file: &str) -> Document {
    // Some counterexamples are not in the gallery.
    match gallery_entry(file) {
        Some(_) => gallery_document(file),
        None => load(&format!("scenarios/group/{file}.json")),
    }
}

fn explore(scenario: &Scenario) -> Conclusion {
    explore_with_clocks(scenario, None)
}

use crate::assessment::assess;

/// Runs the guided search and a small sample of single faults. `clocks` overrides the default
/// limits on clock errors.
fn explore_with_clocks(scenario: &Scenario, clocks: Option<Clocks>) -> Conclusion {
    let budget = Budget::QUICK.divided_by(10);
    let options = Options::default().with_moves(1).with_clocks(clocks).with_budget(budget);
    scenario.explore(options).expect("a valid scenario")
}

/// Serializes, parses and runs the counterexample, as if a user had opened it from a file.
fn replay_counterexample(conclusion: &Conclusion) -> Report {
    replay(conclusion.counterexample.as_ref().expect("a counterexample"))
}

/// One scenario per leader lease assumption. Each drops that assumption.
const COUNTEREXAMPLES: [&str; 7] = [
    "vote-in-spite-of-leader",
    "forgotten-promise",
    "leader-transfer",
    "partitioned-leader",
    "slow-leader-clock",
    "clock-set-back",
    "clock-stands-still",
];

#[test]
fn dropping_any_lease_assumption_allows_a_stale_read() {
    // Start from each file's harmless variant, so that the explorer has to find the faults itself.
    for file in COUNTEREXAMPLES {
        // That variant has no stopped clock, so the explorer must be told to try one.
        let stopping_clocks = Clocks { drift_ppm: 100_000, may_stop: true };
        let clocks = (file == "clock-stands-still").then_some(stopping_clocks);

        let baseline = document(file).variant("undisturbed").expect("the variant exists").scenario;
        let conclusion = explore_with_clocks(&baseline, clocks);
        assert_eq!(conclusion.rating, Rating::Unprotected, "{file}: {}", conclusion.sentence);
        let report = replay_counterexample(&conclusion);
        assert!(has_finding(&report, FindingId::StaleRead), "{file}");
    }
}

/// The scenario's partitions are harmless without clock drift, so the clock is a cause too.
#[test]
fn a_fast_clock_is_reported_as_a_cause() {
    let scenario = document("fast-follower-clock").scenario;
    let sentence = assess(&scenario).cards()[0].sentence.clone();
    assert!(sentence.contains("B's clock ran 30% fast"), "{sentence}");
}

/// The explorer finds a pause after the leader checks its lease, but before it serves a read or
/// writes to an external resource.
#[test]
fn skipping_the_per_request_check_violates_safety() {
    struct Case {
        file: &'static str,
        variant: &'static str,
        violation: FindingId,
    }

    let cases = [
        Case { file: "leader-paused", variant: "shorter pause", violation: FindingId::StaleRead },
        Case {
            file: "term-as-token",
            variant: "term not checked",
            violation: FindingId::StaleWriteAccepted,
        },
    ];

    for Case { file, variant, violation } in cases {
        let mut scenario = document(file).variant(variant).expect("the variant exists").scenario;
        scenario.group.iter_mut().for_each(|group| group.replicas[0].pauses.clear());
        let conclusion = explore(&scenario);
        assert_eq!(conclusion.rating, Rating::Unprotected, "{file}: {}", conclusion.sentence);
        let report = replay_counterexample(&conclusion);
        assert_eq!(report.verdict, Verdict::Harmful, "{file}");
        assert!(has_finding(&report, violation), "{file}");
    }
}

/// Checks a sample. `leaseline check scenarios/group/*.json` checks the whole directory.
#[test]
fn the_explorer_confirms_protected_expectations() {
    // An empty variant stands for the base scenario.
    for (file, variant) in [
        ("drift-within-allowance", ""),
        ("leader-paused", "check for each read"),
        ("read-index-waits", ""),
        ("read-index-waits", "log"),
    ] {
        let document = document(file);
        let document = match variant {
            "" => document,
            _ => document.variant(variant).expect("the variant exists"),
        };
        let expect = document.expect.expect("an `expect` block");
        assert!(expect.protected.is_some(), "{file} {variant}");
        let conclusion = explore(&document.scenario);
        let answer = conclusion.rating;
        assert_eq!(answer, Rating::Protected, "{file} {variant}: {}", conclusion.sentence);
    }
}

#[test]
fn read_index_prevents_a_stale_read_but_a_shorter_lease_does_not() {
    let scenario = document("leader-paused").scenario;
    let budget = Budget { singles: 100_000, pairs: 100_000, shards: 1 };
    let mut answers = Vec::new();
    for remedy in changes(&scenario, budget) {
        let reads = remedy.scenario.group.and_then(|group| group.reads);
        assert_eq!(reads == Some(ReadMode::ReadIndex), remedy.id == "read-index");
        answers.push(format!("{}: {}", remedy.id, remedy.rating.keyword()));
    }
    let expected =
        ["check-each-read: protected", "read-index: protected", "drift-allowance: unprotected"];
    assert_eq!(answers, expected);
}

#[test]
fn token_checks_do_not_depend_on_clocks() {
    let conclusion = explore(&document("term-as-token").scenario);
    assert_eq!(conclusion.rating, Rating::Protected, "{}", conclusion.sentence);
    assert!(conclusion.assumes.iter().all(|assumed| !assumed.sentence.contains("clock")));
}

#[test]
fn a_duplicate_write_forwarded_by_the_leader_is_unsafe() {
    let file = json!({
        "leaseline": 1,
        "until": "2s",
        "group": {
            "replicas": [{ "name": "A" }, { "name": "B" }, { "name": "C" }],
            "writes_to": "api",
            "start": { "leader": "A" },
        },
        "resources": [{ "name": "api", "check": "token" }],
        "clients": [
            { "name": "w", "steps": [{ "write": { "value": "x", "idempotency_key": "k" } }] },
        ],
        "faults": [{ "duplicate": { "message": "w.write#1", "after": "100ms" } }],
    });
    let mut scenario = parse(&file);
    assert_eq!(explore(&scenario).rating, Rating::Unprotected);
    scenario.faults.clear();
    assert_eq!(explore(&scenario).rating, Rating::Unprotected);
}
