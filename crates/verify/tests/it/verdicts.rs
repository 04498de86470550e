//! Missing money is never safe, and the fix that a headline implies is offered.

use std::collections::BTreeSet;

use fastrand::Rng;
use leaseline_analysis::Analyze as _;
use leaseline_analysis::explore::{Options, without_faults};
use leaseline_analysis::guarantee::Breach;
use leaseline_design::assessment::{Detail, assess};
use leaseline_engine::report::table::Status;
use leaseline_engine::scenario::{Client, Fault, Scenario};
use leaseline_engine::sim::protocol::Outcome;
use leaseline_engine::verdict::{FindingId, Severity};
use leaseline_engine::{Duration, Instant, Rating, Run, Verdict};
use leaseline_verify::cases;
use leaseline_verify::files::walk;
use leaseline_verify::fixtures::{load, parse, run};
use leaseline_verify::guarantees::harmful_schedules;
use serde_json::{Value, json};

use crate::reference::reference;

const DIRECTORY: &str = "crates/verify/tests/it/verdicts";

fn example(name: &str) -> Scenario {
    load(&format!("{DIRECTORY}/{name}.json")).scenario
}

fn options() -> Options {
    Options::default().with_moves(1)
}

#[test]
fn reported_designs_get_their_verdict_and_their_fix() {
    let others = [
        "crates/verify/tests/it/writes/foreign-release.json",
        "scenarios/half-a-transfer.json",
        "scenarios/cases/reinhardt-740-release-without-owner.json",
    ];
    let mut lines = Vec::new();
    for path in walk(DIRECTORY).into_iter().chain(others.map(str::to_owned)) {
        let scenario = load(&path).scenario;
        let run = scenario.explain().unwrap().report;
        let report = assess(&scenario, options(), Detail::Brief).unwrap();
        lines.push(format!("{}: {}", scenario.title, run.title()));
        lines.push(format!("  {}", run.headline));
        lines.push(format!(
            "  {}: {}",
            report.conclusion.rating.title(),
            report.conclusion.sentence
        ));
        for fix in report.advice.iter().flat_map(|advice| advice.offered()) {
            let verdict = fix.scenario.run().unwrap().report.title();
            lines.push(format!("  - {}\n    {} [{verdict}]", fix.title, fix.effect));
        }
    }
    insta::assert_snapshot!(lines.join("\n"));
}

#[test]
fn the_attack_on_a_fenced_job_comes_between_its_writes() {
    for name in ["worker-lives-on", "two-passengers"] {
        let design = Scenario { faults: Vec::new(), ..example(name) };
        let conclusion = design.explore(options()).unwrap();
        assert_eq!(conclusion.rating, Rating::Unprotected, "{name}");
        assert!(conclusion.sentence.contains("Fencing is not a transaction"), "{name}");

        let attack = conclusion.counterexample.unwrap();
        let [Fault::Crash { at, .. }] = attack.faults[..] else { panic!("{:?}", attack.faults) };
        let writes = design.run().unwrap().report.history.writes;
        assert!(writes[0].sent_at < at && at < writes[1].sent_at, "{name}");
        assert!(attack.run().unwrap().report.has_finding(FindingId::HalfDone), "{name}");
    }
}

#[test]
fn the_report_on_a_half_done_run_says_why_fencing_did_not_help() {
    let scenario = load("scenarios/half-a-transfer.json").scenario;
    let [safety, _] = assess(&scenario, options(), Detail::Brief).unwrap().cards();
    for sentence in [safety.sentence, scenario.explore(options()).unwrap().sentence] {
        assert!(sentence.contains("is not a transaction"), "{sentence}");
    }
}

#[test]
fn the_story_does_not_give_a_pause_a_length_that_a_crash_cut_short() {
    let file = json!({
        "leaseline": 1,
        "resources": [{ "name": "storage" }],
        "clients": [{
            "name": "A",
            "steps": [{ "acquire": {} }, { "work": "2s" }, { "write": "a" }],
            "pauses": [{ "at": "1s", "for": "60s" }],
        }],
        "faults": [{ "at": "3s", "crash": { "process": "A", "restart_after": "1s" } }],
    });
    assert_eq!(parse(&file).run().unwrap().story()[1].text, "A is paused until it crashes");
}

#[test]
fn keys_protect_a_job_only_if_someone_reruns_it() {
    let mut transfer = example("idempotent-transfer");
    let conclusion = transfer.explore(options()).unwrap();
    assert_eq!(conclusion.rating, Rating::Protected);
    let assumption = conclusion.assumes.iter().find(|it| it.id == "jobs-finish").unwrap();
    let abandoned = assumption.counterexample.as_ref().unwrap().run().unwrap();
    assert!(abandoned.report.has_finding(FindingId::HalfDone));

    transfer.clients.pop();
    assert_eq!(transfer.explore(options()).unwrap().rating, Rating::Unprotected);
    assert_eq!(
        assess(&transfer, options(), Detail::Brief).unwrap().conclusion.rating,
        Rating::Unprotected
    );
}

#[test]
fn one_decision_to_skip_several_writes_has_one_row() {
    let table = example("second-payment-declined").run().unwrap().report.table;
    assert_eq!(table.rows.iter().filter(|row| row.status == Status::NotNeeded).count(), 2);
}

#[test]
fn the_search_finds_a_restart_that_keeps_its_token() {
    let design = without_faults(&example("harm-not-known"));
    assert_eq!(design.explore(options()).unwrap().rating, Rating::Unprotected);
}

#[test]
fn rerunning_each_interrupted_transfer_makes_the_money_add_up() {
    let mut file = json!(without_faults(&example("idempotent-transfer")));
    // B makes a transfer of its own, so it cannot finish A's.
    file["clients"][1] = file["clients"][1].to_string().replace("t1-", "t2-").parse().unwrap();
    let design = parse(&file);
    let breaches = design.guarantee().unwrap().assumptions.into_iter().map(|it| it.breach);
    let excluded: Vec<_> = breaches.filter(|breach| *breach != Breach::JobAbandoned).collect();

    let mut rerun_count = 0;
    for attack in harmful_schedules(&mut Rng::with_seed(0), &design, &excluded, cases(2000)) {
        let mut scenario = attack.scenario;
        let end = scenario.until.take().unwrap();
        // No rerun can finish while a server stays down.
        for fault in &mut scenario.faults {
            if let Fault::Crash { process, restart_after, .. } = fault
                && scenario.clients.iter().all(|client| client.name != *process)
            {
                restart_after.get_or_insert(Duration::from_seconds(300));
            }
        }
        for client in &design.clients {
            let name = format!("{} again", client.name).into();
            let starts = Some(end + Duration::from_seconds(600));
            scenario.clients.push(Client { name, starts, ..client.clone() });
        }

        let Run { plan, report, .. } = scenario.run().unwrap();
        let balance = |account| report.history.balances(account).last().unwrap().actual;
        let balances: Vec<_> = plan.run_info.resources().map(balance).collect();
        assert_eq!(balances, [80, 120], "{}", json!(scenario));
        assert_ne!(report.verdict, Verdict::Harmful, "{}", json!(scenario));
        rerun_count += 1;
    }
    assert!(rerun_count >= cases(100), "{rerun_count}");
}

#[test]
fn a_crash_ends_a_pause_unless_the_pause_belongs_to_the_machine() {
    let write_time = |cause: &str, fault: &str| {
        let mut file = json!(example("pause-outlives-crash"));
        file["clients"][0]["pauses"][0]["cause"] = json!(cause);
        file["faults"] = json!([{ "at": "3s", fault: { "process": "A", "restart_after": "1s" } }]);
        run(&file).report.history.writes.last().unwrap().sent_at
    };
    let pause_end = Instant::from_micros(61_000_000);
    for cause in ["gc", "sigstop", "swap", "debugger", "disk-stall"] {
        assert!(write_time(cause, "crash") < Instant::from_micros(13_000_000), "{cause}");
        assert!(write_time(cause, "shutdown") > pause_end, "{cause}");
    }
    for cause in ["suspend", "vm-migration"] {
        assert!(write_time(cause, "crash") > pause_end, "{cause}");
    }
    assert!(write_time("cpu-throttle", "crash") > Instant::from_micros(20_000_000));
}

/// The number of seats for sale, or of dollars in each account.
const STOCK: i64 = 3;

/// Returns the steps of a transfer from `from` to `to`, or of a sale with its ticket.
fn job(rng: &mut Rng, client: &str, is_sale: bool) -> Vec<Value> {
    let on_rejection = |rng: &mut Rng| rng.choice(["continue", "exit"]);
    let work = json!({ "work": format!("{}ms", rng.u32(1..2500)) });
    let condition = is_sale.then_some("enough-left");
    let take = json!({ "to": "from", "add": -1, "if": condition, "else": on_rejection(rng) });
    let give = if is_sale {
        json!({ "to": "to", "value": client })
    } else {
        json!({ "to": "to", "add": 1, "else": on_rejection(rng) })
    };
    vec![
        json!({ "acquire": {} }),
        json!({ "read": { "from": "from" } }),
        json!({ "write": without_nulls(take) }),
        work,
        json!({ "read": { "from": "to" } }),
        json!({ "write": give }),
        json!({ "release": {} }),
    ]
}

fn without_nulls(mut value: Value) -> Value {
    value.as_object_mut().expect("an object").retain(|_, field| !field.is_null());
    value
}

/// Returns a fenced design with random faults, which has come to rest long before its end.
fn random_business(rng: &mut Rng, is_sale: bool) -> Value {
    let time = |rng: &mut Rng, seconds: u32| format!("{}ms", rng.u32(1..seconds * 1000));
    let mut clients = Vec::new();
    let mut faults = Vec::new();
    for name in &["A", "B", "C"][..rng.usize(1..=3)] {
        let mut steps = job(rng, name, is_sale);
        if rng.bool() {
            steps = vec![json!({ "repeat": { "times": rng.u8(2..=3), "steps": steps } })];
        }
        if rng.bool() {
            steps.push(json!({ "wait": "1h" }));
        }
        let pause = rng.bool().then(|| json!({ "at": time(rng, 6), "for": time(rng, 12) }));
        let lease = json!({
            "on_loss": rng.choice(["ignore", "ignore", "stop", "restart"]),
            "request_timeout": rng.choice(["500ms", "5s", "never"]),
            "retries": rng.u8(..2),
        });
        clients.push(json!({ "name": name, "starts": time(rng, 3), "lease": lease, "steps": steps, "pauses": Vec::from_iter(pause) }));

        let message = format!("{name}.{}#{}", ["read", "write"][rng.usize(..2)], rng.u8(1..=2));
        let restart_after = rng.bool().then(|| time(rng, 10));
        let stop = without_nulls(json!({ "process": name, "restart_after": restart_after }));
        faults.extend(match rng.u8(..7) {
            0 => Some(json!({ "at": time(rng, 8), "crash": stop })),
            1 => Some(json!({ "at": time(rng, 8), "shutdown": stop })),
            2 => Some(json!({ "drop": { "message": message } })),
            3 => Some(json!({ "delay": { "message": message, "by": time(rng, 12) } })),
            _ => None,
        });
    }

    let mut to = json!({ "name": "to", "check": "token", "fence_on": "reads-and-writes" });
    let mut from = to.clone();
    from["name"] = json!("from");
    from["initial"] = json!(STOCK);
    if is_sale {
        to["kind"] = json!("log");
    } else {
        to["initial"] = json!(STOCK);
    }
    json!({
        "leaseline": 1,
        "until": "5m",
        "service": { "ttl": "5s" },
        "network": { "one_way": "50ms" },
        "resources": [from, to],
        "clients": clients,
        "faults": faults,
    })
}

/// Returns whether the accounts still hold their total, or each seat is either free or has a ticket.
fn adds_up(run: &Run, is_sale: bool) -> bool {
    let [from, to] = Vec::from_iter(run.plan.run_info.resources())[..] else { unreachable!() };
    let history = &run.report.history;
    let number = |resource| history.balances(resource).last().expect("a balance").actual;
    if !is_sale {
        return number(from) + number(to) == 2 * STOCK;
    }
    // A retry can write one ticket twice.
    let tickets =
        history.writes.iter().filter(|it| it.resource == to && it.outcome == Outcome::Accepted);
    let tickets = BTreeSet::from_iter(tickets.map(|it| (it.client, it.n)));
    number(from) + tickets.len() as i64 == STOCK
}

/// Returns whether some job has exactly one accepted write. Writes 1 and 2 are a job, and so on.
fn has_lone_part(run: &Run) -> bool {
    let accepted = || run.report.history.writes.iter().filter(|it| it.outcome == Outcome::Accepted);
    accepted().any(|write| {
        let other_part = if write.n % 2 == 1 { write.n + 1 } else { write.n - 1 };
        !accepted().any(|it| it.client == write.client && it.n == other_part)
    })
}

#[test]
fn a_run_that_does_not_add_up_is_unsafe() {
    let mut half_done_count = 0;
    for seed in 0..cases(2000) {
        let is_sale = seed % 2 == 0;
        let file = random_business(&mut Rng::with_seed(seed), is_sale);
        let run = parse(&file).run().unwrap();
        let is_half_done = run.report.has_finding(FindingId::HalfDone);
        assert_eq!(is_half_done, has_lone_part(&run), "{file}");
        if run.trace.records.len() < 150 {
            assert_eq!(is_half_done, reference(&run.plan, &run.trace).is_half_done, "{file}");
        }
        if !adds_up(&run, is_sale) {
            assert_eq!(run.report.verdict, Verdict::Harmful, "{file}");
            let mut harms =
                run.report.findings.iter().filter(|it| it.id.severity() == Severity::Harm);
            half_done_count += u32::from(harms.all(|harm| harm.id == FindingId::HalfDone));
        }
    }
    assert!(half_done_count >= cases(100), "{half_done_count}");
}
