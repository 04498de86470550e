//! The library as its users see it.

use std::panic::{AssertUnwindSafe, catch_unwind};
use std::time::Duration;

use leaseline::{Check, Client, Decision, Rating, Scenario, Verdict, millis, secs};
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
            .resource("storage", Check::None)
            .set("/resources/0/initial", 5)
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
    let client = client.set("/lease/renew_every", "3s");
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
        (story().delay("A.write#1", Duration::from_nanos(1)), "faults[0].delay.by: "),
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

#[test]
#[should_panic = "a pause or a fault had no effect"]
fn a_mistyped_fault_does_not_pass_for_a_harmless_one() {
    story(Check::Token).delay("A.write#2", secs(1)).run().unwrap().assert_harmless();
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
