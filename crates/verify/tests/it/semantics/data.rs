//! Harm as seen in the data: balances, effects, and the kinds of resources.
//!
//! Unless a test says otherwise, a message takes 100 ms, the TTL is 10 s, and the run lasts 40 s.

use leaseline_engine::model::resource::ResourceKind;
use leaseline_engine::report::Report;
use leaseline_engine::scenario::Document;
use leaseline_engine::sim::time::Instant;
use serde_json::{Value, json};

use super::assert_scenario;

/// Returns a scenario in which A adds $50 and B adds $20. A pauses between its read and its write.
fn bank(check: &str, pause: &str, expect: Value) -> Value {
    let steps = |add: i64| {
        json!([
            { "acquire": {} },
            { "read": {} },
            { "work": "3s" },
            { "write": { "add": add } },
            { "release": {} },
        ])
    };
    json!({
        "resources": [{ "name": "storage", "initial": 100, "unit": "$", "check": check }],
        "clients": [
            { "name": "A", "steps": steps(50), "pauses": [{ "at": "2s", "for": pause }] },
            { "name": "B", "starts": "3s", "steps": steps(20) },
        ],
        "expect": expect,
    })
}

/// Returns an `expect` block for a harmless run with progress, given the resource's final value.
fn ends_well(value: &str) -> Value {
    json!({ "verdict": "harmless", "progress": true, "data": { "storage": [value] } })
}

/// Returns an `expect` block for a harmful run, given the resource's final value.
fn ends_badly(value: &str) -> Value {
    json!({ "verdict": "harmful", "data": { "storage": [value] } })
}

/// The number in a register, and the number that it should hold.
#[derive(Debug, PartialEq, Eq)]
struct Balance {
    actual: i64,
    expected: i64,
}

fn correct(amount: i64) -> Balance {
    Balance { actual: amount, expected: amount }
}

/// Returns the balances of the resource that was written first: initially, and after each write.
fn balances(Report { history, .. }: &Report) -> Vec<Balance> {
    let balances = history.balances(history.writes[0].resource);
    balances
        .iter()
        .map(|balance| Balance { actual: balance.actual, expected: balance.expected })
        .collect()
}

/// Returns the harm that each write did, or an empty string if it did none.
fn costs(report: &Report) -> Vec<&str> {
    let cost = |record| report.harm(record).map_or("", |harm| harm.cost.as_str());
    report.history.writes.iter().map(|write| cost(write.record)).collect()
}

/// Returns the body of a write with an idempotency key.
fn keyed(value: &str, key: &str) -> Value {
    json!({ "value": value, "idempotency_key": key })
}

/// Returns a scenario in which B's write arrives first, although A held the lease before B.
fn overtaken(resource: Value, write_of_a: Value, write_of_b: Value, expect: Value) -> Value {
    json!({
        "resources": [resource],
        "clients": [
            {
                "name": "A",
                "steps": [{ "acquire": {} }, { "wait_until": "15s" }, { "write": write_of_a }],
            },
            { "name": "B", "starts": "11s", "steps": [{ "acquire": {} }, { "write": write_of_b }] },
        ],
        "expect": expect,
    })
}

#[test]
fn a_lost_update_shows_in_the_balance() {
    assert_scenario(bank("none", "3s", ends_well("$170")));

    // A resumes after B has written, and overwrites B's deposit.
    let report = assert_scenario(bank("none", "13s", ends_badly("$150")));
    assert_eq!(
        balances(&report),
        [correct(100), correct(120), Balance { actual: 150, expected: 170 }]
    );
    assert_eq!(costs(&report), ["", "$20 lost"]);

    // A writes between B's read and B's write, so the fence stops neither.
    let report = assert_scenario(bank("token", "9s", ends_badly("$120")));
    assert_eq!(costs(&report), ["", "$50 lost"]);
}

#[test]
fn a_rejected_deposit_is_not_expected_in_the_balance() {
    let mut expect = ends_well("$120");
    expect["progress"] = json!(false);
    let report = assert_scenario(bank("token", "13s", expect));
    assert_eq!(balances(&report), [correct(100), correct(120)]);
}

#[test]
fn a_write_that_arrives_twice_counts_once() {
    let run = |after: &str, expect| {
        let mut scenario = bank("none", "1s", expect);
        scenario["faults"] = json!([{ "duplicate": { "message": "A.write#1", "after": after } }]);
        balances(&assert_scenario(scenario))
    };
    // The copy arrives between B's read and B's write, and then after B's write. The first two
    // balances, which are skipped, are the initial one and the one after A's original write.
    assert_eq!(run("2s", ends_well("$170"))[2..], [correct(150), correct(170)]);
    assert_eq!(
        run("9s", ends_badly("$150"))[2..],
        [correct(170), Balance { actual: 150, expected: 170 }]
    );
}

#[test]
fn a_client_can_lose_its_own_deposit() {
    let run = |faults: Value, expect: Value| {
        assert_scenario(json!({
            "resources": [{ "name": "storage", "initial": 0, "unit": "seats" }],
            "clients": [{
                "name": "A",
                "steps": [
                    { "write": "10" },
                    { "read": {} },
                    { "write": { "add": -1 } },
                    { "write": { "add": -2 } },
                ],
            }],
            "faults": faults,
            "expect": expect,
        }))
    };
    run(json!([]), ends_well("7 seats"));
    let duplicate = json!([{ "duplicate": { "message": "A.write#2", "after": "1s" } }]);
    run(duplicate, ends_badly("9 seats"));
}

#[test]
fn the_headline_mentions_a_rollback_to_the_holders_own_older_value() {
    let report = assert_scenario(json!({
        "resources": [{ "name": "storage", "kind": "register", "check": "token" }],
        "clients": [
            { "name": "A", "steps": [{ "acquire": {} }, { "write": "v1" }, { "write": "v2" }] },
        ],
        "faults": [{ "duplicate": { "message": "A.write#1", "after": "1s" } }],
        "expect": ends_well("v1"),
    }));
    assert_eq!(report.headline.outcome, "A's older write landed after its newer one.");
}

#[test]
fn a_write_is_not_sent_if_its_read_failed() {
    for (reaction, data) in
        [("continue", json!(["next"])), ("exit", json!([])), ("again", json!(["update", "next"]))]
    {
        assert_scenario(json!({
            "clients": [{
                "name": "A",
                "lease": { "request_timeout": "1s" },
                "steps": [
                    { "read": {} },
                    { "read": {} },
                    { "write": { "value": "update", "depends_on_read": true, "else": reaction } },
                    { "write": "next" },
                ],
            }],
            "faults": [{ "drop": { "message": "A.read#2.reply" } }],
            "expect": { "data": { "storage": data } },
        }));
    }
}

#[test]
fn a_restart_takes_precedence_over_retrying_a_rejected_write() {
    let mut scenario = bank("token", "13s", ends_well("$170"));
    scenario["clients"][0]["lease"] = json!({ "on_loss": "restart", "in_flight": "finish" });
    scenario["clients"][0]["steps"][3]["write"]["else"] = json!("again");
    assert_eq!(assert_scenario(scenario).history.grants.len(), 3, "A acquires the lock again");
}

#[test]
fn a_resource_that_forgets_its_fence_accepts_a_stale_write() {
    let mut scenario = bank("token", "13s", ends_badly("$150"));
    scenario["faults"] = json!([{ "at": "16s", "forget_fence": { "resource": "storage" } }]);
    let history = assert_scenario(scenario).history;
    let fence = |micros| history.fence_at(history.writes[0].resource, Instant::from_micros(micros));
    // Just before the fault, and at the time of the fault.
    let tokens = [15_999_999, 16_000_000].map(|at| fence(at).map(|fence| fence.highest.0));
    assert_eq!(tokens, [Some(2), Some(0)]);
}

#[test]
fn the_same_writes_do_the_same_harm_under_every_check() {
    struct Case {
        kind: &'static str,
        /// The value that A writes after B has written "new".
        value: &'static str,
        cost: &'static str,
    }
    let cases = [
        Case { kind: "register", value: "old", cost: "overwrites newer data" },
        Case { kind: "log", value: "old", cost: "out of order" },
        Case { kind: "log", value: "new", cost: "done twice" },
        Case { kind: "effects", value: "old", cost: "" },
        Case { kind: "effects", value: "new", cost: "done twice" },
    ];
    for check in ["none", "idempotency-key", "external"] {
        for &Case { kind, value, cost } in &cases {
            let resource = json!({ "name": "storage", "kind": kind, "check": check });
            let scenario = overtaken(resource, keyed(value, "a"), keyed("new", "b"), json!({}));
            assert_eq!(costs(&assert_scenario(scenario)), ["", cost], "{kind}, {check}");
        }
    }
}

#[test]
fn tallies_count_effects_rather_than_keys() {
    let tallies = |write_of_a, write_of_b, verdict: &str| -> Vec<u32> {
        let resource = json!({ "name": "api", "kind": "effects", "check": "idempotency-key" });
        let expect = json!({ "verdict": verdict, "progress": true });
        let scenario = overtaken(resource, write_of_a, write_of_b, expect);
        let history = assert_scenario(scenario).history;
        let tallies = history.tallies_at(history.writes[0].resource, Instant::MAX);
        tallies.iter().map(|tally| tally.count).collect()
    };
    assert_eq!(tallies(keyed("invoice 1", "k"), keyed("invoice 1", "k"), "harmless"), [1]);
    assert_eq!(tallies(keyed("invoice 1", "a"), keyed("invoice 1", "b"), "harmful"), [2]);
    assert_eq!(tallies(keyed("sent by A", "k"), keyed("sent by B", "k"), "harmless"), [1]);
}

/// Parses a scenario with one resource, to which two clients write once each.
fn parse(mut resource: Value, [a, b]: [&Value; 2]) -> Result<Document, String> {
    resource["name"] = json!("storage");
    let clients = json!([
        { "name": "A", "steps": [{ "write": a }] },
        { "name": "B", "steps": [{ "write": b }] },
    ]);
    let file = json!({ "leaseline": 1, "resources": [resource], "clients": clients });
    Document::parse(&file.to_string()).map_err(|errors| errors.to_string())
}

#[test]
fn the_kind_of_a_resource_follows_from_its_description() {
    struct Case<'a> {
        resource: Value,
        /// The writes of A and B.
        writes: [&'a Value; 2],
        kind: ResourceKind,
    }

    let one = &json!("1");
    let two = &json!("2");
    let with_key = &keyed("1", "k");
    let cases = [
        Case { resource: json!({}), writes: [one, one], kind: ResourceKind::Log },
        Case {
            resource: json!({ "initial": 1, "check": "external" }),
            writes: [one, two],
            kind: ResourceKind::Register,
        },
        Case {
            resource: json!({ "check": "external" }),
            writes: [one, two],
            kind: ResourceKind::Effects,
        },
        Case {
            resource: json!({ "check": "external", "kind": "register" }),
            writes: [one, one],
            kind: ResourceKind::Register,
        },
        Case {
            resource: json!({ "check": "external", "kind": "log" }),
            writes: [one, one],
            kind: ResourceKind::Effects,
        },
        Case {
            resource: json!({ "check": "external", "kind": "log" }),
            writes: [one, two],
            kind: ResourceKind::Log,
        },
        Case {
            resource: json!({ "kind": "log" }),
            writes: [with_key, with_key],
            kind: ResourceKind::Effects,
        },
        Case {
            resource: json!({ "kind": "log" }),
            writes: [with_key, one],
            kind: ResourceKind::Log,
        },
    ];

    for Case { resource, writes, kind } in cases {
        let document = parse(resource.clone(), writes).expect("a valid scenario");
        assert_eq!(document.scenario.resource_kind(0), kind, "{resource} {writes:?}");
    }
}

#[test]
fn numbers_require_a_numeric_register() {
    struct Case {
        resource: Value,
        write: Value,
        error: &'static str,
    }

    let cases = [
        Case {
            resource: json!({}),
            write: json!({ "add": 1 }),
            error: "write.add: requires a resource with",
        },
        Case { resource: json!({ "unit": "$" }), write: json!("a"), error: "unit: requires" },
        Case {
            resource: json!({ "initial": 1, "kind": "log" }),
            write: json!("1"),
            error: "initial: requires the kind",
        },
        Case {
            resource: json!({ "initial": 1 }),
            write: json!({ "add": i64::MIN }),
            error: "write.add: must be from",
        },
        Case {
            resource: json!({ "initial": 1 }),
            write: json!({ "add": 1, "depends_on_read": false }),
            error: "must be true",
        },
    ];

    for Case { resource, write, error } in cases {
        let errors = parse(resource, [&write, &write]).err().unwrap_or_default();
        assert!(errors.contains(error), "{errors}");
    }
}

#[test]
fn consensus_does_not_prevent_a_lost_update() {
    let run = |b_starts: &str, lost_updates: u32| {
        let steps = |value: &str| {
            json!([
                { "read": {} },
                { "work": "200ms" },
                { "write": { "value": value, "depends_on_read": true } },
            ])
        };
        assert_scenario(json!({
            "service": {},
            "resources": [],
            "network": { "one_way": "2ms" },
            "until": "2s",
            "group": {
                "replicas": [{ "name": "X" }, { "name": "Y" }, { "name": "Z" }],
                "start": { "leader": "X" },
            },
            "clients": [
                { "name": "A", "steps": steps("a") },
                { "name": "B", "starts": b_starts, "steps": steps("b") },
            ],
            // The replicas log this copy after B's write, but they do not apply it.
            "faults": [{ "duplicate": { "message": "A.write#1", "after": "1s" } }],
            "expect": { "lost_updates": lost_updates },
        }))
    };
    run("500ms", 0);
    let report = run("100ms", 1);
    assert_eq!(report.headline.to_string(), "A's update was lost.");
    let write = report.history.group.as_ref().and_then(|group| group.operations.last());
    assert!(write.is_some_and(|write| report.harm(write.sent_record).is_some()));
}

#[test]
fn writes_with_the_same_key_are_the_same_operation() {
    let reminder = |text| keyed(text, "reminder 7");
    for kind in ["effects", "log"] {
        let run = |check: &str, expect: Value| {
            let resource = json!({ "name": "mail", "kind": kind, "check": check });
            assert_scenario(overtaken(
                resource,
                reminder("reminder sent by A"),
                reminder("reminder sent by B"),
                expect,
            ))
        };
        let report = run("external", json!({ "verdict": "harmful", "duplicate_effects": 1 }));
        assert_eq!(costs(&report), ["", "done twice"]);
        assert_eq!(report.headline.outcome, "“reminder 7” happened twice.");
        run("idempotency-key", json!({ "verdict": "harmless", "progress": true }));
    }
}

#[test]
fn a_key_that_one_program_uses_for_two_values_does_not_name_an_operation() {
    let write = |value| json!({ "write": { "value": value, "idempotency_key": "bakery" } });
    for kind in ["effects", "log"] {
        for (check, progress) in [("none", true), ("idempotency-key", false)] {
            assert_scenario(json!({
                "resources": [{ "name": "payments", "kind": kind, "check": check }],
                "clients": [{ "name": "A", "steps": [write("invoice 1"), write("invoice 3")] }],
                "expect": { "verdict": "harmless", "progress": progress },
            }));
        }
    }
}

/// Returns a scenario in which A deposits 50 with a compare-and-set, and the response is lost.
fn unconfirmed_deposit(expect: Value) -> Value {
    json!({
        "resources": [{ "name": "storage", "check": "version", "initial": 100 }],
        "clients": [{
            "name": "A",
            "lease": { "retries": 1 },
            "steps": [
                { "acquire": {} },
                { "read": {} },
                { "write": { "add": 50, "else": "again" } },
            ],
        }],
        "faults": [{ "drop": { "message": "A.write#1.reply" } }],
        "expect": expect,
    })
}

#[test]
fn an_addition_that_runs_again_after_it_succeeded_is_counted_twice() {
    let report = assert_scenario(unconfirmed_deposit(ends_badly("200")));
    assert_eq!(
        balances(&report),
        [correct(100), correct(150), Balance { actual: 200, expected: 150 }]
    );
    // The writes are the original, its rejected retry, and the addition after a new read.
    assert_eq!(costs(&report), ["", "", "50 added twice"]);
    assert_eq!(
        report.headline.to_string(),
        "One addition of 50 was applied twice. A repeated its own work."
    );
}

#[test]
fn the_next_round_of_a_loop_is_a_new_addition() {
    let mut repeated = unconfirmed_deposit(ends_well("200"));
    let round = repeated["clients"][0]["steps"].take();
    repeated["clients"][0]["steps"] = json!([{ "repeat": { "times": 2, "steps": round } }]);
    repeated["faults"] = json!([]);
    assert_eq!(balances(&assert_scenario(repeated))[2], correct(200));
}

#[test]
fn an_addition_after_a_restart_is_the_same_deposit() {
    let report = assert_scenario(json!({
        "resources": [{ "name": "storage", "initial": 100 }],
        "clients": [{ "name": "A", "steps": [{ "read": {} }, { "write": { "add": 50 } }] }],
        "faults": [
            { "delay": { "message": "A.write#1", "by": "10s" } },
            { "at": "2s", "crash": { "process": "A", "restart_after": "1s" } },
        ],
        "expect": ends_well("150"),
    }));
    assert_eq!(balances(&report), [correct(100), correct(150), correct(150)]);
}

#[test]
fn a_late_copy_of_a_write_that_sets_the_number_erases_an_addition() {
    let report = assert_scenario(json!({
        "resources": [{ "name": "storage", "initial": 0 }],
        "clients": [{
            "name": "A",
            "steps": [{ "write": "100" }, { "read": {} }, { "write": { "add": 50 } }],
        }],
        "faults": [{ "duplicate": { "message": "A.write#1", "after": "5s" } }],
        "expect": ends_badly("100"),
    }));
    assert_eq!(costs(&report), ["", "", "50 lost"]);
}

#[test]
fn one_key_for_every_round_of_a_loop_drops_the_later_additions() {
    let round = json!([{ "read": {} }, { "write": { "add": 50, "idempotency_key": "deposit" } }]);
    assert_scenario(json!({
        "resources": [
            { "name": "storage", "initial": 100, "check": ["idempotency-key", "version"] },
        ],
        "clients": [{ "name": "A", "steps": [{ "repeat": { "times": 3, "steps": round } }] }],
        "expect": { "verdict": "harmless", "progress": false, "data": { "storage": ["150"] } },
    }));
}

#[test]
fn a_rerun_that_has_read_an_addition_does_not_erase_it() {
    assert_scenario(json!({
        "resources": [{ "name": "storage", "initial": 0, "check": "version" }],
        "clients": [
            {
                "name": "A",
                "steps": [
                    { "read": {} },
                    { "write": { "value": "5", "depends_on_read": true } },
                    { "work": "3s" },
                    { "write": { "add": 1, "else": "again" } },
                ],
            },
            { "name": "B", "starts": "1s", "steps": [{ "read": {} }, { "write": { "add": 20 } }] },
        ],
        "expect": { "lost_updates": 0, "data": { "storage": ["6"] } },
    }));
}
