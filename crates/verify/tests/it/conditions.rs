//! Writes that depend on what their client read, jobs that are left half done, and failed checks.

use std::collections::BTreeSet;

use fastrand::Rng;
use leaseline_analysis::Analyze as _;
use leaseline_analysis::explore::Options;
use leaseline_engine::model::resource::Numeric;
use leaseline_engine::sim::protocol::{ExitCause, Note, Outcome};
use leaseline_engine::verdict::FindingId;
use leaseline_engine::{Document, Rating, Run, Verdict};
use leaseline_verify::fixtures::{parse, run};
use serde_json::{Value, json};

fn sale() -> Value {
    json!({ "write": { "add": -1, "if": "enough-left" } })
}

fn charge(value: &str) -> Value {
    json!({ "write": { "value": value, "to": "cards", "if": "not-done" } })
}

/// Returns a shop with one seat, in which A and then B run `steps` under the lock.
fn shop(steps: &[Value]) -> Value {
    let steps = [&[json!({ "acquire": {} })], steps, &[json!({ "release": {} })]].concat();
    json!({
        "leaseline": 1,
        "resources": [
            { "name": "hall", "initial": 1, "unit": "seats" },
            { "name": "cards", "kind": "effects" },
            { "name": "till", "initial": 0, "unit": "$" },
        ],
        "clients": [{ "name": "A", "steps": steps }, { "name": "B", "starts": "1s", "steps": steps }],
    })
}

fn read(from: &str) -> Value {
    json!({ "read": { "from": from } })
}

fn writes(run: &Run) -> Vec<String> {
    let writes = run.report.history.writes.iter();
    writes.map(|write| format!("{} {}", run.name(write.client), write.value)).collect()
}

fn answer(file: &Value) -> Rating {
    parse(file).explore(Options::default().with_moves(1)).expect("a valid scenario").rating
}

#[test]
fn a_buyer_who_finds_none_left_skips_its_other_writes_and_has_finished() {
    let mut file =
        shop(&[read("hall"), read("till"), sale(), json!({ "write": { "add": 9, "to": "till" } })]);
    let sold = run(&file);
    assert_eq!(writes(&sold), ["A -1", "A +9"]);
    assert!(sold.report.is_clean());
    assert_eq!(sold.report.missing_writes, []);
    assert_eq!(sold.report.headline.reason.unwrap(), "B saw that none were left.");

    file["faults"] = json!([{ "drop": { "message": "A.read#1" } }]);
    assert_eq!(writes(&run(&file)), ["B -1", "B +9"]);
}

#[test]
fn a_skip_ends_with_its_round_and_counts_the_clients_own_writes() {
    let rounds = json!({ "repeat": { "times": 3, "steps": [sale()] } });
    let file = shop(&[read("hall"), rounds, json!({ "write": { "add": 2 } })]);
    assert_eq!(writes(&run(&file)), ["A -1", "A +2", "B -1", "B -1", "B +2"]);
}

#[test]
fn an_effect_that_has_happened_skips_only_itself() {
    let mut file = shop(&[read("cards"), charge("a"), charge("a"), charge("b")]);
    file["clients"][1]["steps"][4] = charge("c");
    assert_eq!(writes(&run(&file)), ["A a", "A b", "B c"]);
}

#[test]
fn a_condition_protects_nothing_and_costs_nothing() {
    let mut seats = shop(&[read("hall"), sale()]);
    assert_eq!(answer(&seats), Rating::Unprotected);
    seats["resources"][0]["check"] = json!("token");
    assert_eq!(answer(&seats), Rating::Unprotected);
    seats["resources"][0]["fence_on"] = json!("reads-and-writes");
    assert_eq!(answer(&seats), Rating::Protected);

    let mut effect = charge("a");
    effect["write"]["idempotency_key"] = json!("a");
    let mut charges = shop(&[read("cards"), effect]);
    assert_eq!(answer(&charges), Rating::Unprotected);
    charges["resources"][1]["check"] = json!("idempotency-key");
    assert_eq!(answer(&charges), Rating::Protected);
}

#[test]
fn a_condition_needs_a_read_of_its_own_resource() {
    let errors = Document::from_value(shop(&[read("till"), sale()])).unwrap_err().to_string();
    let expected = "clients[0].steps[2].write.if: requires an earlier step that reads \"hall\"";
    assert!(errors.contains(expected), "{errors}");
}

#[test]
fn one_of_a_thing_is_never_plural() {
    let one = |unit: &str| Numeric { initial: 0, unit: unit.to_owned() }.format(1);
    assert_eq!(
        ["seats", "boxes", "pairs of shoes", "rooms left", "kg", "ms", "copies"].map(one),
        ["1 seat", "1 box", "1 pair of shoes", "1 room left", "1 kg", "1 ms", "1"]
    );
}

#[test]
fn a_job_is_half_done_only_once_nothing_can_complete_it() {
    let payment = json!({ "write": { "add": 9, "to": "till" } });
    let is_half_done = |fault: Value, until: &str| {
        let mut file =
            shop(&[read("hall"), read("till"), sale(), json!({ "work": "2s" }), payment.clone()]);
        file["faults"] = json!([fault]);
        file["until"] = json!(until);
        run(&file).report.has_finding(FindingId::HalfDone)
    };
    assert!(is_half_done(json!({ "at": "1s", "crash": { "process": "A" } }), "20s"));
    assert!(!is_half_done(
        json!({ "at": "1s", "crash": { "process": "A", "restart_after": "1m" } }),
        "20s"
    ));
    assert!(is_half_done(json!({ "drop": { "message": "A.write#2" } }), "20s"));
    assert!(!is_half_done(json!({ "drop": { "message": "A.write#2" } }), "3s"));
    assert!(!is_half_done(json!({ "drop": { "message": "A.write#2.reply" } }), "20s"));
    assert!(!is_half_done(json!({ "delay": { "message": "A.write#2", "by": "1m" } }), "20s"));
}

#[test]
fn a_charge_without_its_seat_is_half_done() {
    let mut file = shop(&[read("hall"), read("cards"), sale(), charge("a")]);
    assert!(run(&file).report.is_clean());
    file["faults"] = json!([{ "drop": { "message": "A.write#1" } }]);
    assert_eq!(
        run(&file).report.headline.to_string(),
        "A's job is half done. Only 1 of its 2 writes landed."
    );
}

#[test]
fn both_kinds_of_check_react_alike() {
    for how in ["local", "service"] {
        for on_loss in ["ignore", "stop", "restart"] {
            for fallback in ["exit", "continue"] {
                let check = json!({ "check": { "how": how, "else": fallback } });
                let mut file = shop(&[read("hall"), check, sale()]);
                file["clients"][0]["lease"] = json!({ "on_loss": on_loss });
                file["clients"][0]["pauses"] = json!([{ "after": "read", "for": "15s" }]);

                let history = run(&file).report.history;
                let has_written = history.writes.len() == 2;
                let mut notes = history.clients[0].notes.iter().map(|entry| entry.note);
                let reaction = notes.find_map(|note| match note {
                    _ if has_written => Some("continue"),
                    Note::ProgramRestarted => Some("restart"),
                    Note::Exited { reason: ExitCause::Loss | ExitCause::CheckFailed } => {
                        Some("exit")
                    }
                    _ => None,
                });
                let expected =
                    if fallback == "exit" && on_loss == "restart" { on_loss } else { fallback };
                assert_eq!(reaction, Some(expected), "{file}");
            }
        }
    }
}

/// Returns buyers who read and write under the lock, with random pauses, crashes and restarts.
fn random_shop(rng: &mut Rng, stock: usize) -> Value {
    let time = |rng: &mut Rng, seconds: u64| format!("{}ms", rng.u64(1..seconds * 1000));
    let mut clients = Vec::new();
    let mut faults = Vec::new();
    for name in &["A", "B", "C", "D"][..rng.usize(2..=4)] {
        let round = json!([{ "acquire": {} }, read("hall"), { "work": time(rng, 3) }, sale(), { "release": {} }]);
        let pause = rng.bool().then(|| json!({ "at": time(rng, 6), "for": time(rng, 25) }));
        clients.push(json!({
            "name": name,
            "starts": time(rng, 3),
            "lease": { "on_loss": rng.choice(["ignore", "stop", "restart"]) },
            "steps": [{ "repeat": { "times": rng.u8(1..=2), "steps": round } }],
            "pauses": Vec::from_iter(pause),
        }));
        if rng.u8(..4) == 0 {
            let restart_after = time(rng, 100);
            faults.push(json!({ "at": time(rng, 15), "crash": { "process": name, "restart_after": restart_after } }));
        }
    }
    let check = rng.choice(["none", "none", "token", "version"]);
    let fence_on = if check == Some("token") && rng.bool() { "reads-and-writes" } else { "writes" };
    json!({
        "leaseline": 1,
        "until": "80s",
        "service": { "ttl": "5s" },
        "resources": [{ "name": "hall", "initial": stock, "unit": "seats", "check": check, "fence_on": fence_on }],
        "clients": clients,
        "faults": faults,
    })
}

#[test]
fn every_oversold_run_is_unsafe_and_unprotected() {
    let mut oversold_count = 0;
    let mut protected_count = 0;
    for seed in 0..2000 {
        let rng = &mut Rng::with_seed(seed);
        let stock = rng.usize(1..=3);
        let file = random_shop(rng, stock);
        let scenario = parse(&file);
        let report = scenario.run().unwrap().report;
        let is_protected = scenario.guarantee().unwrap().is_covered();
        protected_count += usize::from(is_protected);

        let accepted = report.history.writes.iter().filter(|it| it.outcome == Outcome::Accepted);
        let sales: BTreeSet<_> = accepted.map(|write| (write.client, write.n)).collect();
        if sales.len() > stock {
            oversold_count += 1;
            assert_eq!(report.verdict, Verdict::Harmful, "{file}");
            assert!(!is_protected, "{file}");
            let claim = format!("{} seats were sold, but", sales.len());
            assert!(report.headline.outcome.contains(&claim), "{file}");
        } else {
            assert!(!report.headline.outcome.contains("sold"), "{file}");
        }
    }
    assert!(oversold_count >= 100 && protected_count >= 100, "{oversold_count}, {protected_count}");
}
