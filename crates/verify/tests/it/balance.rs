//! The balance adds up, or the report says that it does not.

use std::collections::BTreeSet;

use fastrand::Rng;
use leaseline_analysis::Analyze as _;
use leaseline_analysis::explore::{Conclusion, Options};
use leaseline_analysis::sweep::{OutcomeClass, RunOutcome};
use leaseline_design::assessment::{Detail, Stage, assess};
use leaseline_design::questionnaire::{Questionnaire, TargetCheck, Work};
use leaseline_engine::sim::protocol::{Note, Outcome};
use leaseline_engine::sim::time::Duration;
use leaseline_engine::trace::RecordKind;
use leaseline_engine::{Rating, Run, Scenario, Verdict};
use leaseline_verify::cases;
use leaseline_verify::fixtures::{
    answers, documents_in, gallery_variant, load, parse, replay, run, safety_after, versions,
};
use serde_json::{Value, json};

use crate::gallery::differences;

const DIRECTORY: &str = "crates/verify/tests/it/balance";
const OPENING_BALANCE: i64 = 100;
/// What each client deposits. No two combinations of up to two deposits each have the same total.
const AMOUNTS: [i64; 3] = [1, 10, 1000];

fn example(name: &str) -> Scenario {
    load(&format!("{DIRECTORY}/{name}.json")).scenario
}

fn safety(scenario: &Scenario) -> Conclusion {
    safety_after(scenario, Options::default(), Stage::Assumptions)
}

fn pick<T: Copy>(rng: &mut Rng, options: &[T]) -> T {
    options[rng.usize(..options.len())]
}

fn time(rng: &mut Rng, max_seconds: u32) -> String {
    format!("{}ms", 50 * rng.u32(1..20 * max_seconds))
}

fn random_depositor(rng: &mut Rng, name: &str, amount: i64) -> Value {
    let write = json!({ "add": amount, "else": pick(rng, &["continue", "again", "exit"]) });
    let round = json!([{ "read": {} }, { "work": time(rng, 3) }, { "write": write }]);
    let rounds = json!({ "repeat": { "times": rng.u8(1..=2), "steps": round } });
    let last_step =
        if rng.u8(..4) == 0 { json!({ "wait": "5s" }) } else { json!({ "release": {} }) };
    let pauses: Vec<_> =
        (0..rng.u8(..3)).map(|_| json!({ "at": time(rng, 12), "for": time(rng, 15) })).collect();
    json!({
        "name": name,
        "starts": time(rng, 4),
        "steps": [{ "acquire": {} }, rounds, last_step],
        "pauses": pauses,
        "lease": {
            "on_loss": pick(rng, &["ignore", "stop", "restart"]),
            "in_flight": pick(rng, &["finish", "cancel"]),
            "loss_detection": pick(rng, &["reply", "deadline"]),
            "retries": rng.u8(..2),
        },
    })
}

fn random_bank(rng: &mut Rng, system: &str) -> Value {
    let mut clients = Vec::new();
    let mut faults = Vec::new();
    for (name, amount) in ["A", "B", "C"].into_iter().zip(AMOUNTS).take(rng.usize(2..=3)) {
        clients.push(random_depositor(rng, name, amount));
        if rng.u8(..3) == 0 {
            let crash = json!({ "process": name, "restart_after": time(rng, 5) });
            faults.push(json!({ "at": time(rng, 12), "crash": crash }));
        }
        if rng.u8(..3) == 0 {
            let message = format!("{name}.write#1{}", pick(rng, &["", ".reply"]));
            faults.push(json!({ "delay": { "message": message, "by": time(rng, 15) } }));
        }
    }
    json!({
        "leaseline": 1,
        "until": "90s",
        "service": { "system": system, "ttl": "8s" },
        "resources": [{
            "name": "bank",
            "initial": OPENING_BALANCE,
            "check": pick(rng, &["none", "token", "version"]),
            "fence_on": pick(rng, &["writes", "reads-and-writes"]),
        }],
        "clients": clients,
        "faults": faults,
    })
}

/// The result of adding up a run's deposits from its trace.
#[derive(Debug, PartialEq)]
struct Audit {
    actual: i64,
    expected: i64,
}

fn audit(run: &Run, is_queue: bool) -> Audit {
    let mut versions = vec![OPENING_BALANCE];
    let mut deposits = BTreeSet::new();
    let mut audit = Audit { actual: OPENING_BALANCE, expected: OPENING_BALANCE };
    for record in &run.trace.records {
        if let RecordKind::Note { note: Note::Decided(write), .. } = record.kind
            && write.is_write
            && write.outcome == Outcome::Accepted
        {
            let amount = AMOUNTS[write.client.index()];
            audit.actual = versions[write.computed_from.expect("a read") as usize] + amount;
            versions.push(audit.actual);

            let owner = (!is_queue).then_some(write.client);
            if deposits.insert((owner, write.request.n)) {
                audit.expected += amount;
            }
        }
    }
    audit
}

#[test]
fn no_wrong_balance_goes_unreported() {
    let mut outcomes = BTreeSet::new();
    for seed in 0..cases(3000) {
        let rng = &mut Rng::with_seed(seed);
        let system = pick(rng, &["generic", "generic", "etcd", "job-queue"]);
        let file = random_bank(rng, system);
        let run = run(&file);
        let audit = audit(&run, system == "job-queue");
        outcomes.insert(audit.actual.cmp(&audit.expected));

        if audit.actual != audit.expected {
            assert_eq!(run.report.verdict, Verdict::Harmful, "{audit:?}: {file}");
            assert!(!parse(&file).guarantee().unwrap().is_covered(), "{file}");
        }
        let bank = run.plan.run_info.resources().next().unwrap();
        let shown = run.report.history.balances(bank).pop().unwrap();
        assert_eq!(Audit { actual: shown.actual, expected: shown.expected }, audit, "{file}");
    }
    assert_eq!(outcomes.len(), 3, "balances must come out too low, right and too high");
}

#[test]
fn the_examples_meet_their_expectations() {
    for file in documents_in(DIRECTORY) {
        for version in versions(&file.document) {
            let mismatches = differences(version.scenario, version.expect);
            assert!(mismatches.is_empty(), "{}: {mismatches:?}", file.name);
        }
    }
}

#[test]
fn a_client_that_starts_over_is_protected_and_each_assumption_is_needed() {
    let safety = safety(&example("confirmed-then-denied"));
    assert_eq!(safety.rating, Rating::Protected);
    assert!(safety.assumes.iter().any(|assumption| assumption.id == "no-rerun"));
    for assumption in safety.assumes {
        let schedule = assumption.counterexample.expect(&assumption.id);
        assert_eq!(replay(&schedule).verdict, Verdict::Harmful);
    }
}

#[test]
fn only_a_crash_that_causes_a_rerun_breaks_the_assumption() {
    assert_eq!(safety(&example("crash-after-finishing")).rating, Rating::Protected);
    assert_eq!(safety(&example("crash-before-confirmation")).rating, Rating::Unprotected);
}

#[test]
fn a_leader_campaigns_again_without_repeating_its_deposit() {
    let crash = json!({ "at": "5s", "crash": { "process": "A", "restart_after": "20s" } });
    let run = run(&json!({
        "leaseline": 1,
        "until": "90s",
        "resources": [{ "name": "bank", "initial": 0 }],
        "clients": [{
            "name": "A",
            "lease": { "renew_every": "3s", "on_loss": "restart" },
            "steps": [{ "acquire": {} }, { "read": {} }, { "write": { "add": 1 } }],
            "pauses": [{ "at": "40s", "for": "20s" }],
        }],
        "faults": [crash],
    }));
    assert_eq!(run.report.history.grants.len(), 3);
    assert_eq!(run.report.history.writes.len(), 1);
}

#[test]
fn a_queue_needs_a_key_as_well_as_a_version() {
    let mut answers =
        Questionnaire { guard: TargetCheck::Version, ..answers("bullmq", Work::Update, "4s") };
    assert_eq!(safety(&answers.design().unwrap()).rating, Rating::Unprotected);
    answers.habits.target_checks = TargetCheck::Version.with_key().unwrap();
    assert_eq!(safety(&answers.design().unwrap()).rating, Rating::Protected);
}

#[test]
fn a_design_whose_writes_are_all_rejected_is_blocked() {
    assert_eq!(safety(&example("every-commit-rejected")).rating, Rating::Blocked);
}

#[test]
fn a_run_that_ends_before_a_write_is_not_fine() {
    let mut scenario = gallery_variant("two-deposits", "pause before the check");
    scenario.clients[0].pauses[0].duration = Duration::from_seconds(17);
    assert_eq!(RunOutcome::of(&scenario.run().unwrap(), None).unwrap().class, OutcomeClass::CutOff);
}

#[test]
fn only_a_key_is_offered_against_a_rerun() {
    let report =
        assess(&example("crash-before-confirmation"), Options::default(), Detail::Full).unwrap();
    let ids: Vec<_> = report.advice.unwrap().protects.into_iter().map(|fix| fix.id).collect();
    assert_eq!(ids, ["idempotency-key"]);
}

#[test]
fn a_design_whose_reads_are_all_rejected_is_degraded() {
    let mut scenario = example("rejected-then-redone");
    scenario.clients.remove(0);
    scenario.resources[0].highest_token = Some(99);
    assert!(replay(&scenario).is_held_up());
}

#[test]
fn the_strip_does_not_show_a_redone_write_as_a_failure() {
    let run = example("rejected-then-redone").run().unwrap();
    let outcome = RunOutcome::of(&run, None).unwrap();
    assert_eq!(outcome.label, "A's write is rejected, then redone");
    assert_eq!(outcome.class, OutcomeClass::Fine);
}

#[test]
fn a_rejection_that_was_redone_does_not_hide_one_that_was_not() {
    let mut file = json!(example("rejected-then-redone"));
    assert!(run(&file).report.headline.to_string().ends_with("A tried again and succeeded."));
    file["clients"][1]["pauses"] = json!([{ "at": "12s", "for": "11s" }]);
    let headline = run(&file).report.headline.to_string();
    assert!(
        headline.starts_with("1 of 2 deposits landed. Storage rejected B's late write. Token"),
        "{headline}"
    );
}

#[test]
fn a_harmless_late_write_does_not_hide_a_deposit_that_never_landed() {
    let mut file = json!(example("rejected-then-redone"));
    file["clients"][0]["pauses"] = json!([{ "at": "2s", "until": "8.5s" }]);
    file["faults"] = json!([{ "drop": { "message": "B.write#1" } }]);
    let headline = run(&file).report.headline.to_string();
    assert!(headline.starts_with("1 of 2 deposits landed. B's"), "{headline}");
}

#[test]
fn a_deposit_that_is_skipped_for_another_deposits_key_is_not_fine() {
    let mut file = json!(example("rejected-then-redone"));
    file["resources"][0]["check"] = json!(["idempotency-key", "token"]);
    for client in 0..2 {
        file["clients"][client]["steps"][4]["write"]["idempotency_key"] = json!("shared");
    }
    let outcome = RunOutcome::of(&run(&file), None).unwrap();
    assert_eq!(outcome.label, "A's write is wrongly skipped");
}
