//! Tests that the answer describes the design rather than one timeline.
//!
//! A design is *Protected* if the analysis covers it, *Unsafe* if its own run does harm, and
//! *Lucky* if only some other schedule does. The designs are the files in `answers/`.

use leaseline::analysis::explore::{Answer, Budget, Conclusion, Options};
use leaseline::check::{FindingId, Verdict};
use leaseline::scenario::{Fault, Scenario};
use leaseline::sim::protocol::ReadMode;
use leaseline::sim::time::Instant;
use leaseline::trace::describe::plain;
use leaseline_verify::fixtures::{
    NamedDocument, Version, explore_until_known, gallery_document, gallery_documents,
    gallery_variant, has_finding, load, replay, versions,
};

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
        let Conclusion { answer, sentence, counterexample, .. } = explore(&design(name));
        assert_eq!(answer, Answer::Lucky, "{name}: {sentence}");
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
    assert_eq!(explore(&design("no-lock")).answer, Answer::NotKnown);
}

#[test]
fn a_write_that_is_always_swallowed_is_blocked() {
    assert_eq!(explore(&design("one-key-for-two-values")).answer, Answer::Blocked);
}

#[test]
fn the_search_moves_a_read_earlier_to_expose_a_fast_clock() {
    let mut scenario = gallery_document("fast-follower-clock").scenario;
    scenario.group.as_mut().unwrap().disabled_rules.clear();
    let reader = scenario.clients.iter_mut().find(|client| client.name == "reader").unwrap();
    reader.starts = Some(Instant::from_micros(1_300_000));
    let conclusion = explore(&scenario);
    assert_eq!(conclusion.answer, Answer::Lucky, "{}", conclusion.sentence);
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
        let Conclusion { answer, assumes, .. } = explore(&scenario);
        assert_eq!(answer, Answer::Protected, "{id}");
        assert!(assumes.iter().any(|assumed| assumed.id == id), "{id}");
        for assumed in assumes {
            let report = replay(&assumed.counterexample.expect(&assumed.id));
            let shows_why = match assumed.id.as_str() {
                "own-writes-in-order" => has_finding(&report, FindingId::OwnWritesReordered),
                _ => report.verdict == Verdict::Violated,
            };
            assert!(shows_why, "{}: {:?}", assumed.id, assumed.consequence);
        }
    }
}

#[test]
fn every_gallery_design_has_a_known_answer() {
    let mut unknown = Vec::new();
    for NamedDocument { name, document } in gallery_documents() {
        for Version { variant, scenario, .. } in versions(&document) {
            let conclusion = explore_until_known(scenario, Options::default(), RECORDS_PER_STEP);
            if conclusion.answer == Answer::NotKnown {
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
    assert_eq!(conclusion.answer, Answer::Protected, "{}", conclusion.sentence);
}

#[test]
fn the_answer_says_why_a_check_fails() {
    for (name, reason) in [
        ("update-with-unfenced-read", "a read that does not raise the fence."),
        ("write-without-a-token", "carries no token."),
        ("own-writes-out-of-order", "own writes land out of order in this run."),
        ("redis-counter-lost", "because Redis crashed and was down for 0.1 s."),
    ] {
        let sentence = explore(&design(name)).sentence;
        assert!(plain(&sentence).ends_with(reason), "{sentence}");
    }
}

/// The analysis once covered each of these designs, or the search once missed its harm.
#[test]
fn unusual_programs_and_retries_are_lucky() {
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
        assert_eq!(known_harm.run().unwrap().report.verdict, Verdict::Violated, "{name}");
        assert!(!design.guarantee().unwrap().is_covered(), "{name}");

        let options = Options::default().with_moves(1);
        let Conclusion { answer, sentence, counterexample, .. } =
            explore_until_known(&design, options, 5 * RECORDS_PER_STEP);
        assert_eq!(answer, Answer::Lucky, "{name}: {sentence}");
        assert_eq!(
            replay(&counterexample.unwrap()).verdict,
            Verdict::Violated,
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
