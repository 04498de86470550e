//! Tests that the rating describes the design rather than one timeline. The designs are the files in
//! `answers/`.

use fastrand::Rng;
use leaseline_analysis::Analyze as _;
use leaseline_analysis::explore::{Budget, Conclusion, Options, without_faults};
use leaseline_design::assessment::{Detail, assess};
use leaseline_engine::scenario::{Fault, Scenario, print};
use leaseline_engine::sim::protocol::ReadMode;
use leaseline_engine::sim::time::Instant;
use leaseline_engine::trace::describe::plain;
use leaseline_engine::verdict::{FindingId, Rating, Verdict};
use leaseline_verify::fixtures::{
    NamedDocument, Version, explore_until_known, gallery_document, gallery_documents,
    gallery_variant, has_finding, load, parse, replay, versions,
};
use serde_json::json;

fn design(name: &str) -> Scenario {
    load(&format!("crates/verify/tests/it/answers/{name}.json")).scenario
}

/// The number of records after which a search checks whether it knows the answer.
const RECORDS_PER_STEP: u64 = 10_000;

/// Explores on a fraction of the default budget. That is enough for the guided part of the search,
/// which races each access against a rival.
fn explore(scenario: &Scenario) -> Conclusion {
    let budget = Budget::QUICK.divided_by(20);
    let options = Options::default().with_moves(1).with_budget(budget);
    scenario.explore(options).expect("a valid scenario")
}

#[test]
fn a_harmless_timeline_does_not_hide_a_gap() {
    for (name, harm) in [
        ("unfenced-cron-job", FindingId::StaleWriteAccepted),
        ("late-second-client", FindingId::StaleWriteAccepted),
        ("unfenced-redlock", FindingId::StaleWriteAccepted),
        ("unfenced-advisory-lock", FindingId::StaleWriteAccepted),
        ("redis-counter", FindingId::StaleWriteAccepted),
        ("keys-on-a-register", FindingId::StaleWriteAccepted),
        ("single-client-update", FindingId::LostUpdate),
        ("update-with-unfenced-read", FindingId::LostUpdate),
        ("late-update-with-unfenced-read", FindingId::LostUpdate),
        ("single-client-raft-update", FindingId::LostUpdate),
        ("version-check-on-an-overwrite", FindingId::StaleWriteAccepted),
        ("lease-without-clock", FindingId::StaleRead),
    ] {
        let Conclusion { rating, sentence, counterexample, .. } = explore(&design(name));
        assert_eq!(rating, Rating::Unprotected, "{name}: {sentence}");
        assert!(has_finding(&replay(&counterexample.unwrap()), harm), "{name}: {sentence}");
    }
}

#[test]
fn an_everyday_pause_is_preferred_to_a_lock_service_fault() {
    let conclusion = design("unfenced-cron-job").explore(Options::default()).unwrap();
    let faults = conclusion.counterexample.unwrap().faults;
    assert!(!faults.iter().any(|fault| matches!(fault, Fault::Service { .. })), "{faults:?}");
}

#[test]
fn unguarded_writes_are_not_protected_even_if_no_harm_is_found() {
    assert_eq!(explore(&design("no-lock")).rating, Rating::Unknown);
}

#[test]
fn a_write_that_is_always_swallowed_is_blocked() {
    assert_eq!(explore(&design("one-key-for-two-values")).rating, Rating::Blocked);
}

#[test]
fn the_search_moves_a_read_earlier_to_expose_a_fast_clock() {
    let mut scenario = gallery_document("fast-follower-clock").scenario;
    scenario.group.as_mut().unwrap().disabled_rules.clear();
    let reader = scenario.clients.iter_mut().find(|client| client.name == "reader").unwrap();
    reader.starts = Some(Instant::from_micros(1_300_000));
    let conclusion = explore(&scenario);
    assert_eq!(conclusion.rating, Rating::Unprotected, "{}", conclusion.sentence);
    assert!(has_finding(&replay(&conclusion.counterexample.unwrap()), FindingId::StaleRead));
}

#[test]
fn each_assumption_has_a_counterexample() {
    let mut leader_lease = design("lease-without-clock");
    leader_lease.group.as_mut().unwrap().reads = Some(ReadMode::Lease);

    for (scenario, id) in [
        (design("database-counter"), "replica-failover"),
        (design("two-writes-by-one-holder"), "own-writes-in-order"),
        (design("two-rounds-in-one-session"), "own-writes-in-order"),
        (gallery_variant("external-api", "idempotent"), "keys-kept"),
        (design("compare-and-set-loop"), "writes-arrive-once"),
        (leader_lease, "bounded-drift"),
    ] {
        let Conclusion { rating, assumes, .. } = explore(&scenario);
        assert_eq!(rating, Rating::Protected, "{id}");
        assert!(assumes.iter().any(|assumed| assumed.id == id), "{id}");
        for assumed in assumes {
            let report = replay(&assumed.counterexample.expect(&assumed.id));
            let shows_why = match assumed.id.as_str() {
                "own-writes-in-order" => has_finding(&report, FindingId::OwnWritesReordered),
                _ => report.verdict == Verdict::Harmful,
            };
            assert!(shows_why, "{}: {:?}", assumed.id, assumed.consequence);
        }
    }
}

#[test]
fn every_gallery_design_has_a_known_rating() {
    let mut unknown = Vec::new();
    for NamedDocument { name, document } in gallery_documents() {
        for Version { variant, scenario, .. } in versions(&document) {
            let conclusion = explore_until_known(scenario, Options::default(), RECORDS_PER_STEP);
            if conclusion.rating == Rating::Unknown {
                unknown.push(format!("{name} {variant}"));
            }
        }
    }
    assert!(unknown.is_empty(), "{unknown:?}");
}

/// Such a client waits for a whole TTL after it first sees the lease.
#[test]
fn a_client_that_times_the_lease_itself_is_not_blocked() {
    let conclusion = explore(&gallery_variant("kubernetes-split-brain", "token checked"));
    assert_eq!(conclusion.rating, Rating::Protected, "{}", conclusion.sentence);
}

#[test]
fn the_answer_says_why_a_check_fails() {
    for (name, reason) in [
        ("update-with-unfenced-read", "a read that does not raise the fence."),
        ("write-without-a-token", "carries no token."),
    ] {
        let sentence = explore(&design(name)).sentence;
        assert!(plain(&sentence).ends_with(reason), "{sentence}");
    }
}

/// The analysis once covered each of these designs, or the search once missed its harm.
#[test]
fn unusual_programs_and_retries_are_unprotected() {
    for name in [
        "addition-reruns-under-a-revived-lease",
        "blind-effect-with-a-borrowed-token",
        "jump-back-after-a-denial",
        "paused-and-cut-off",
        "retried-lock-request",
        "two-additions-in-one-session",
    ] {
        // The `.harm` file has the same design with a schedule that does harm.
        let known_harm = design(&format!("{name}.harm"));
        let design = design(name);
        assert_eq!(known_harm.run().unwrap().report.verdict, Verdict::Harmful, "{name}");
        assert!(!design.guarantee().unwrap().is_covered(), "{name}");

        let options = Options::default().with_moves(1);
        let Conclusion { rating, sentence, counterexample, .. } =
            explore_until_known(&design, options, 5 * RECORDS_PER_STEP);
        assert_eq!(rating, Rating::Unprotected, "{name}: {sentence}");
        assert_eq!(
            replay(&counterexample.unwrap()).verdict,
            Verdict::Harmful,
            "{name}: {sentence}"
        );
    }
}

#[test]
fn two_delays_are_enough_to_defeat_a_check_of_the_owner_id() {
    let faults = explore(&design("retried-lock-request")).counterexample.unwrap().faults;
    assert!(matches!(faults[..], [Fault::Delay { .. }, Fault::Delay { .. }]), "{faults:?}");
    assert_eq!(
        replay(&design("retried-lock-request.harm")).headline.to_string(),
        "A's late write overwrote newer data. A's owner ID held the lock again."
    );
}

#[test]
fn only_harm_lets_a_pause_a_start_or_a_crash_change_the_rating() {
    let designs = [
        gallery_document("two-deposits").scenario,
        gallery_document("two-holders-fenced").scenario,
        gallery_variant("fence-not-yet-raised", "compare and set"),
        gallery_variant("crashed-holder", "ttl never"),
        gallery_variant("external-api", "idempotent"),
    ];
    let rating = |scenario: &Scenario| {
        explore_until_known(scenario, Options::default().with_moves(1), RECORDS_PER_STEP).rating
    };
    let rng = &mut Rng::with_seed(0);
    let mut harmful_count = 0;
    for design in designs.iter().map(without_faults) {
        let expected = rating(&design);
        let mut file = print(&design);
        for _ in 0..40 {
            let index = rng.usize(..design.clients.len());
            let at = format!("{}ms", rng.u32(..6_000));
            let length = format!("{}ms", rng.u32(1..20_000));
            let crash = json!({ "process": design.clients[index].name, "restart_after": length });
            match rng.u8(..3) {
                0 => file["clients"][index]["starts"] = json!(at),
                1 => file["clients"][index]["pauses"] = json!([{ "at": at, "for": length }]),
                _ => file["faults"] = json!([{ "at": at, "crash": crash }]),
            }
            let edited = parse(&file);
            let is_harmful = edited.run().unwrap().report.verdict == Verdict::Harmful;
            harmful_count += usize::from(is_harmful);
            assert_eq!(
                rating(&edited),
                if is_harmful { Rating::Unprotected } else { expected },
                "{file}"
            );
        }
    }
    assert!((1..150).contains(&harmful_count), "{harmful_count}");
}

#[test]
fn a_harmful_run_names_the_assumption_that_it_broke() {
    let mut file =
        print(&load("crates/verify/tests/it/regressions/waits/rerun-after-crash.json").scenario);
    file["resources"][0]["check"] = json!("version");
    let conclusion = explore(&parse(&file));
    assert_eq!(conclusion.rating, Rating::Unprotected);
    assert!(conclusion.sentence.contains("redo an update"), "{}", conclusion.sentence);
}

#[test]
fn a_blocked_design_still_says_that_its_data_is_safe() {
    let conclusion = explore(&gallery_variant("crashed-holder", "ttl never"));
    assert_eq!(conclusion.rating, Rating::Blocked);
    assert!(conclusion.sentence.starts_with("The data is safe, but"), "{}", conclusion.sentence);
    assert!(!conclusion.assumes.is_empty());
}

#[test]
fn a_design_needs_data_to_be_protected() {
    let clients = json!([{ "name": "A", "steps": [{ "acquire": {} }, { "release": {} }] }]);
    assert_eq!(
        explore(&parse(&json!({ "leaseline": 1, "clients": clients }))).rating,
        Rating::NoData
    );
    assert_eq!(explore(&gallery_document("read-index-waits").scenario).rating, Rating::Protected);
}

#[test]
fn a_change_that_answers_the_headline_is_offered_first() {
    for (name, id) in [("skewed-clock", "server-clock"), ("waits/dead-holder", "short-lease")] {
        let scenario = load(&format!("crates/verify/tests/it/regressions/{name}.json")).scenario;
        let report = assess(&scenario, Options::default().with_moves(1), Detail::Brief).unwrap();
        let advice = report.advice.unwrap();
        assert_eq!(advice.helps.first().map(|fix| fix.id.as_str()), Some(id));
        assert!(advice.protects.iter().all(|fix| fix.rating == Rating::Protected), "{name}");
    }
}

#[test]
fn harm_that_needs_no_fault_is_shown_without_one() {
    let scenario = load("crates/verify/tests/it/regressions/other-evidence.json").scenario;
    let example = scenario.explore(Options::default()).unwrap().counterexample.unwrap();
    assert_eq!(without_faults(&example), example);
    assert_eq!(replay(&example).verdict, Verdict::Harmful);
}
