//! Other schedules of groups of replicas: which designs are protected, and for each assumption that a
//! leader's lease rests on a schedule that does harm without it.

use leaseline::explore::{Answer, Budget, Clocks, Conclusion, Options};
use leaseline::property::{FindingId, Report, Verdict};
use leaseline::protocol::ReadMode;
use leaseline::scenario::{Document, Fault, Scenario, compile, gallery_entry, print, simulate};

use leaseline_verify::files;

fn document(file: &str) -> Document {
    // The counterexamples that are not in the gallery have a folder of their own.
    let in_gallery = gallery_entry(file).map(|entry| entry.json.to_owned());
    let text = in_gallery.unwrap_or_else(|| files::read(&format!("scenarios/group/{file}.json")));
    Document::parse(&text).unwrap_or_else(|errors| panic!("{file}:\n{errors}"))
}

/// Explores all single moves.
fn explore(scenario: &Scenario, clocks: Option<Clocks>) -> Conclusion {
    let options = Options { moves: 1, clocks, remedies: false, ..Options::default() };
    scenario.explore(options).expect("a valid scenario")
}

/// The report of the nearest schedule as a person would open it: printed and read again.
fn opened(conclusion: &Conclusion) -> (Scenario, Report) {
    let nearest = conclusion.counterexample.as_ref().expect("a schedule that does harm");
    let scenario = Document::from_value(print(nearest)).expect("it is valid").scenario;
    let plan = compile(&scenario).expect("it is valid").plan;
    let report = Report::new(&plan.run_info, &plan.config(), &simulate(&plan));
    (scenario, report)
}

/// The faults, however long a link stays cut: a story goes on for longer than the least that does harm.
fn kinds(mut faults: Vec<Fault>) -> Vec<Fault> {
    for fault in &mut faults {
        if let Fault::Partition { length, .. } = fault {
            *length = None;
        }
    }
    faults
}

/// One scenario for each assumption that can be dropped, and what clocks may do then. Its schedule is the
/// nearest one that the search finds from its variant "undisturbed".
const COUNTEREXAMPLES: [(&str, Option<Clocks>); 7] = [
    ("vote-in-spite-of-leader", None),
    ("forgotten-promise", None),
    ("leader-transfer", None),
    ("partitioned-leader", None),
    ("slow-leader-clock", None),
    ("clock-set-back", None),
    ("clock-stands-still", Some(Clocks { drift_ppm: 100_000, may_stop: true })),
];

#[test]
fn without_any_assumption_of_leases_a_stale_read_is_found() {
    for (file, clocks) in COUNTEREXAMPLES {
        let kept = document(file);
        let undisturbed = kept.variant("undisturbed").expect("it has this variant").scenario;
        let conclusion = explore(&undisturbed, clocks);
        assert_eq!(conclusion.answer, Answer::Lucky, "{file}: {}", conclusion.sentence);
        let (found, report) = opened(&conclusion);
        assert!(report.findings.iter().any(|it| it.id == FindingId::StaleRead), "{file}");
        let scenario = kept.scenario;
        assert_eq!(
            (found.group, kinds(found.faults)),
            (scenario.group, kinds(scenario.faults)),
            "{file}"
        );
    }
}

/// With an exact clock, the same cuts do no harm.
#[test]
fn a_clock_that_is_too_fast_is_named_among_the_causes() {
    let scenario = document("fast-follower-clock").scenario;
    let sentence = explore(&scenario, None).sentence;
    assert!(sentence.starts_with("The faults and B's clock are the cause"), "{sentence}");
}

/// The pause of a leader between its check and its answer is found, too, in reads and in writes outside.
#[test]
fn a_check_that_is_not_made_for_each_request_does_harm() {
    for (file, variant, harm) in [
        ("leader-paused", "shorter pause", FindingId::StaleRead),
        ("term-as-token", "term not checked", FindingId::StaleWriteAccepted),
    ] {
        let mut scenario = document(file).variant(variant).expect("it has this variant").scenario;
        scenario.group.iter_mut().for_each(|it| it.replicas[0].pauses.clear());
        let conclusion = explore(&scenario, None);
        assert_eq!(conclusion.answer, Answer::Lucky, "{file}: {}", conclusion.sentence);
        let (_, report) = opened(&conclusion);
        assert_eq!(report.verdict, Verdict::Violated, "{file}");
        assert!(report.findings.iter().any(|it| it.id == harm), "{file}");
    }
}

/// What files say of their design is what the search says. `leaseline check scenarios/group/*.json` looks at
/// all of them.
#[test]
fn what_is_said_to_be_protected_is_so() {
    for (file, variant) in [
        ("drift-within-allowance", ""),
        ("leader-paused", "check for each read"),
        ("read-index-waits", ""),
        ("read-index-waits", "log"),
    ] {
        let document = document(file);
        let document = match variant {
            "" => document,
            _ => document.variant(variant).expect("it has this variant"),
        };
        let expect = document.expect.expect("it expects something");
        assert!(expect.protected.is_some(), "{file} {variant}");
        let conclusion = explore(&document.scenario, None);
        let answer = conclusion.answer;
        assert_eq!(answer, Answer::Protected, "{file} {variant}: {}", conclusion.sentence);
    }
}

#[test]
fn asking_a_majority_prevents_a_stale_read_and_a_shorter_lease_does_not() {
    let scenario = document("leader-paused").scenario;
    let budget = Budget { singles: 100_000, pairs: 100_000, shards: 1 };
    let conclusion = scenario.explore(Options { budget, ..Options::default() }).unwrap();
    assert_eq!(conclusion.answer, Answer::Unsafe);
    let mut answers = Vec::new();
    for remedy in conclusion.remedies {
        let reads = remedy.scenario.group.and_then(|group| group.reads);
        assert_eq!(reads == Some(ReadMode::ReadIndex), remedy.id == "read-index");
        answers.push((remedy.id, remedy.answer.is_harmful()));
    }
    let expected = [("read-index", false), ("check-each-read", false), ("drift-allowance", true)];
    assert_eq!(answers, expected);
}

#[test]
fn what_a_token_check_protects_does_not_rest_on_clocks() {
    let conclusion = explore(&document("term-as-token").scenario, None);
    assert_eq!(conclusion.answer, Answer::Protected, "{}", conclusion.sentence);
    assert!(!conclusion.sentence.contains("clock"), "{}", conclusion.sentence);
}

#[test]
fn a_duplicated_effect_behind_a_leader_is_unsafe() {
    let text = r#"{
        "leaseline": 1, "until": "2s",
        "group": {
            "replicas": [{ "name": "A" }, { "name": "B" }, { "name": "C" }],
            "writes_to": "api", "start": { "leader": "A" }
        },
        "resources": [{ "name": "api", "check": "token" }],
        "clients": [{ "name": "w", "steps": [{ "write": { "value": "x", "idempotency_key": "k" } }] }],
        "faults": [{ "duplicate": { "message": "w.write#1", "after": "100ms" } }]
    }"#;
    let mut scenario = Document::parse(text).unwrap().scenario;
    assert_eq!(explore(&scenario, None).answer, Answer::Unsafe);
    scenario.faults.clear();
    assert_eq!(explore(&scenario, None).answer, Answer::Lucky);
}
