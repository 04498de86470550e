//! The library as its users see it.

use std::panic::{AssertUnwindSafe, catch_unwind};
use std::time::Duration;

use leaseline::{Check, Client, Decision, Rating, Scenario, Verdict, Write, millis, secs};
use serde_json::{Value, json};

fn story(check: Check) -> Scenario {
    Scenario::with_lease(secs(10))
        .resource("storage", check)
        .client(Client::new("A").acquire().pause(secs(15)).write("a"))
        .client(Client::new("B").starts_at(secs(11)).acquire().write("b"))
}

/// Returns the file of a scenario that the real parser has accepted.
fn file(scenario: &Scenario) -> Value {
    scenario.to_json().expect("a valid scenario").parse().expect("valid JSON")
}

#[test]
fn each_step_is_its_json_and_can_be_followed_by_a_pause() {
    let client = || Client::new("A").acquire().read();
    for (client, step) in [
        (client().acquire(), json!({ "acquire": {} })),
        (client().try_acquire(), json!({ "try_acquire": {} })),
        (client().release(), json!({ "release": {} })),
        (client().work(millis(1500)), json!({ "work": "1.5s" })),
        (client().wait(secs(100)), json!({ "wait": "100s" })),
        (client().check_lease(), json!({ "check": "service" })),
        (client().check_clock(), json!({ "check": "local" })),
        (client().read(), json!({ "read": {} })),
        (client().write("7"), json!({ "write": "7" })),
        (client().write_plus(-2), json!({ "write": { "add": -2 } })),
        (
            client().write_with_key("7", "k"),
            json!({ "write": { "value": "7", "idempotency_key": "k" } }),
        ),
    ] {
        let scenario = Scenario::with_lease(secs(200))
            .balance("storage", 5, Check::None)
            .client(client.pause(secs(1)).work(secs(2)));
        assert_eq!(file(&scenario)["clients"][0]["steps"][2], step);

        // A label names the step without counting.
        let labeled = scenario
            .clone()
            .set("/clients/0/steps/2/label", "here")
            .set("/clients/0/pauses/0/after", "here");
        assert_eq!(scenario.run().unwrap().to_string(), labeled.run().unwrap().to_string());
    }
}

#[test]
fn a_pause_after_a_second_attempt_at_the_lock_follows_that_attempt() {
    let client = Client::new("A").try_acquire().release().acquire().pause(secs(1)).work(secs(1));
    let scenario = Scenario::with_lease(secs(10)).client(client).set("/network/one_way", "1s");
    let labeled = scenario
        .clone()
        .set("/clients/0/steps/2/label", "here")
        .set("/clients/0/pauses/0/after", "here");
    assert_eq!(scenario.run().unwrap().to_string(), labeled.run().unwrap().to_string());
}

#[test]
fn each_fault_is_its_json() {
    let story = || story(Check::None);
    let message = "A.write#1";
    for (scenario, fault) in [
        (story().delay(message, secs(2)), json!({ "delay": { "message": message, "by": "2s" } })),
        (story().drop(message), json!({ "drop": { "message": message } })),
        (
            story().duplicate(message, secs(2)),
            json!({ "duplicate": { "message": message, "after": "2s" } }),
        ),
        (story().crash("A", secs(0)), json!({ "at": "0s", "crash": { "process": "A" } })),
        (
            story().restart("A", secs(1), secs(2)),
            json!({ "at": "1s", "crash": { "process": "A", "restart_after": "2s" } }),
        ),
        (story().shut_down("A", secs(1)), json!({ "at": "1s", "shutdown": { "process": "A" } })),
        (
            story().partition("A", "service", secs(1), secs(2)),
            json!({ "at": "1s", "for": "2s", "partition": { "between": ["A", "service"] } }),
        ),
        (
            story().stall_service(secs(1), secs(2)),
            json!({ "at": "1s", "for": "2s", "service": "stall" }),
        ),
    ] {
        assert_eq!(file(&scenario)["faults"], json!([fault]));
    }
}

#[test]
fn the_file_has_only_what_was_asked_for() {
    let client = Client::new("A").starts_at(secs(1)).pause_at(secs(2), secs(3));
    let client = client.renew_every(secs(3));
    for (check, keyword) in [
        (Check::None, "none"),
        (Check::Token, "token"),
        (Check::Version, "version"),
        (Check::IdempotencyKey, "idempotency-key"),
        (Check::LockKey, "lock-key"),
    ] {
        let scenario = Scenario::with_lease(secs(10)).resource("db", check).client(client.clone());
        let expected = json!({
            "leaseline": 1,
            "service": { "ttl": "10s" },
            "resources": [{ "name": "db", "check": keyword }],
            "clients": [{
                "name": "A", "starts": "1s", "steps": [], "lease": { "renew_every": "3s" },
                "pauses": [{ "at": "2s", "for": "3s" }],
            }],
        });
        assert_eq!(file(&scenario), expected);
        assert_eq!(file(&Scenario::from_json(&expected.to_string()).unwrap()), expected);
    }
}

#[test]
fn a_mistake_is_reported_with_its_place() {
    let story = || story(Check::None);
    for (scenario, place) in [
        (story().set("service/ttl", "1s"), "service/ttl: must start with a slash"),
        (story().set("/clients/2/name", "C"), "/clients/2/name: no item 2 in a list of 2"),
        (story().set("/faults/3/at", "1s"), "/faults/3/at: no item 3 in a list of 0"),
        (story().client(Client::new("C").set("starts", "1s")), "client \"C\": starts: must start"),
        (story().set("/service/ttl/x", 1), "/service/ttl/x: \"10s\" has no key \"x\""),
        (story().crash("C", secs(1)), "faults[0].crash.process: "),
        (story().client(Client::new("C").pause(secs(1))), "clients[2].pauses[0]"),
        (story().service("ectd"), "service.system: "),
        (story().preset("client-go").option("LeaseDuratoin", secs(1)), "service.preset."),
        (story().delay("A.write#1", Duration::MAX), "faults[0].delay.by: "),
    ] {
        let error = scenario.run().unwrap_err().to_string();
        assert!(error.starts_with(place), "{error}");
    }
}

#[test]
fn each_write_has_a_decision() {
    let decision = |scenario: Scenario| {
        let run = scenario.run().unwrap();
        run.writes().iter().find(|write| write.client == "A").unwrap().decision
    };
    assert_eq!(decision(story(Check::None)), Decision::Accepted);
    assert_eq!(decision(story(Check::Token)), Decision::Rejected);
    assert_eq!(decision(story(Check::None).drop("A.write#1")), Decision::Dropped);
    assert_eq!(decision(story(Check::None).crash("A", secs(1))), Decision::NotSent);
    let unfinished = story(Check::None).delay("A.write#1", secs(9)).set("/until", "20s");
    assert_eq!(decision(unfinished), Decision::Undecided);
}

#[test]
fn a_failed_assertion_prints_a_harmful_run_that_can_be_rerun() {
    let lucky = story(Check::None).set("/clients/0/pauses/0/for", "1s");
    lucky.run().unwrap().assert_harmless();

    let exploration = lucky.explore().unwrap();
    assert_eq!(exploration.rating(), Rating::Unprotected);
    let harmful = exploration.counterexample().unwrap();
    assert_eq!(harmful.scenario().run().unwrap().verdict(), Verdict::Harmful);

    let assertions: [&dyn Fn(); 2] =
        [&|| exploration.assert_protected(), &|| harmful.assert_harmless()];
    for assertion in assertions {
        let panic = catch_unwind(AssertUnwindSafe(assertion)).unwrap_err();
        assert!(panic.downcast_ref::<String>().unwrap().ends_with(&harmful.to_string()));
    }
}

/// Returns the message with which an assertion fails.
fn failure(assertion: impl Fn()) -> String {
    let panic = catch_unwind(AssertUnwindSafe(assertion)).expect_err("the assertion should fail");
    *panic.downcast().expect("a formatted message")
}

#[test]
fn a_fault_that_never_happens_does_not_pass_for_a_harmless_one() {
    let story = || story(Check::Token);
    for scenario in [
        story().delay("A.write#2", secs(1)),
        story().set("/clients/1/lease/renew_every", "3s").drop("B.renew#70"),
        story().drop("A.acquire#1.try2"),
        story().shut_down("A", secs(16)),
        story().crash("A", secs(16)),
        story().crash("A", secs(1)).restart("A", secs(2), secs(1)),
        story().partition("A", "storage", secs(16), secs(1)),
        story().client(Client::new("C").work(secs(1))).restart("C", secs(2), secs(1)),
        story().stall_service(secs(30), secs(1)),
        story().crash("A", secs(60)).set("/until", "50s"),
        story().client(Client::new("C").work(secs(1)).pause_at(secs(2), secs(1))),
    ] {
        let run = scenario.run().unwrap();
        assert_eq!(run.warnings().len(), 1, "{run}");
        assert!(failure(|| run.assert_harmless()).starts_with("a pause or a fault had no effect"));
        assert!(failure(|| run.assert_progress()).starts_with("a pause or a fault had no effect"));
    }
}

#[test]
fn an_ignored_setting_of_a_pause_does_not_fail_a_test() {
    let run = story(Check::Token).set("/clients/0/pauses/0/stall", "1s").run().unwrap();
    assert_eq!(run.warnings().len(), 1);
    run.assert_harmless();
}

#[test]
fn a_run_whose_writes_are_all_rejected_is_harmless_without_progress() {
    let run = story(Check::Token).set("/resources/0/highest_token", 99).run().unwrap();
    run.assert_harmless();
    assert!(failure(|| run.assert_progress()).contains("Harmless, but unfinished: "));
    story(Check::Token).run().unwrap().assert_progress();
}

#[test]
fn a_charge_with_a_key_can_be_followed_by_a_fenced_record() {
    let charge = |name| Client::new(name).acquire().write_with_key("charge", "invoice-7");
    let record = |client: Client, amount| client.target("ledger").read().write_plus(amount);
    let run = Scenario::with_lease(secs(10))
        .effects("payments", Check::IdempotencyKey)
        .balance("ledger", 100, Check::TokenOnReadsAndWrites)
        .client(charge("A").pause(secs(15)).target("ledger").write("0"))
        .client(record(charge("B"), 20).starts_at(secs(1)))
        .client(charge("C").target("ledger").starts_at(secs(30)))
        .crash("C", secs(30))
        .run()
        .unwrap();
    let describe = |it: &Write| format!("{} {:?} {:?}", it.resource, it.value, it.decision);
    assert_eq!(
        Vec::from_iter(run.writes().iter().map(describe)),
        [
            r#"payments Some("charge") Accepted"#,
            r#"payments Some("charge") Skipped"#,
            r#"ledger Some("120") Accepted"#,
            r#"ledger Some("0") Rejected"#,
            "payments None NotSent",
        ]
    );
}

#[test]
fn a_sweep_from_zero_finds_the_longest_pause_that_a_renewing_lock_survives() {
    let survives = |pause: &Duration| {
        let holder = Client::new("A").renew_every(secs(10) / 3).acquire().work(secs(3));
        let scenario = Scenario::with_lease(secs(10))
            .resource("storage", Check::Token)
            .client(holder.pause(*pause).work(secs(1)).write("a").release())
            .client(Client::new("B").acquire().write("b").release())
            .partition("B", "storage", secs(1), Duration::ZERO)
            .stall_service(secs(1), Duration::ZERO);
        scenario.run().unwrap().writes()[0].client == "A"
    };
    // The last request that set the expiry is three seconds old when the pause starts.
    let pauses = (0..20).map(|count| millis(800) * count);
    assert_eq!(pauses.take_while(survives).last(), Some(millis(6400)));
}

#[test]
fn the_longest_wait_follows_a_presets_options() {
    let failover = |lease| {
        let replica = |name| Client::new(name).acquire().work(secs(200));
        let scenario = Scenario::default().preset("client-go").option("LeaseDuration", lease);
        let scenario = scenario.client(replica("A")).client(replica("B")).crash("A", secs(30));
        scenario.run().unwrap().longest_wait()
    };
    assert!((secs(13)..secs(25)).contains(&failover(secs(15))));
    assert!((secs(58)..secs(70)).contains(&failover(secs(60))));
}

#[test]
fn a_pause_finds_its_step_after_a_repeat() {
    let rounds = || Client::new("A").work(secs(1)).set("/steps/0/label", "job").every(secs(2), 3);
    for (client, step) in [(rounds(), "work#3"), (rounds().work(secs(1)), "work#4")] {
        let scenario = Scenario::default().client(client.pause(secs(1)));
        assert_eq!(file(&scenario)["clients"][0]["pauses"][0]["after"], step);
    }
}

#[test]
fn set_reaches_into_short_forms() {
    let scenario = Scenario::default()
        .resource("db", Check::Token)
        .client(Client::new("A").acquire().check_clock().write("a"));
    let with_preset = scenario.clone().set("/service/preset", "client-go");
    let with_nodes = scenario.clone().service("redlock").set("/service/nodes", 3);
    for (scenario, pointer, value) in [
        (&scenario, "/clients/0/steps/1/check/else", "continue"),
        (&scenario, "/clients/0/steps/2/write/else", "exit"),
        (&scenario, "/resources/0/check/-", "idempotency-key"),
        (&with_preset, "/service/preset/LeaseDuration", "20s"),
        (&with_nodes, "/service/nodes/2/clock/offset", "1s"),
    ] {
        let changed = file(&scenario.clone().set(pointer, value));
        assert_eq!(changed.pointer(&pointer.replace('-', "1")), Some(&json!(value)));
    }
}

#[test]
#[should_panic = "the run ended too soon to tell"]
fn a_run_that_ends_before_the_harm_does_not_pass_for_a_harmless_one() {
    let delayed = Scenario::with_lease(secs(10))
        .resource("storage", Check::None)
        .client(Client::new("A").acquire().write("a"))
        .delay("A.write#1", secs(15));
    delayed.set("/until", "12s").run().unwrap().assert_harmless();
}

#[test]
fn calls_take_effect_in_their_order() {
    let scenario = story(Check::None).crash("A", secs(1)).set("/faults", json!([]));
    let faults = json!([{ "drop": { "message": "A.write#1" } }]);
    assert_eq!(file(&scenario.drop("A.write#1"))["faults"], faults);
}

#[test]
#[should_panic = "the run ended too soon to tell"]
fn a_run_that_ends_before_a_client_gives_up_does_not_pass_for_progress() {
    let client = Client::new("A").acquire().read().work(secs(15)).check_lease().write_plus(1);
    let scenario = Scenario::with_lease(secs(10)).balance("account", 0, Check::None).client(client);
    scenario.set("/until", "12s").run().unwrap().assert_progress();
}
