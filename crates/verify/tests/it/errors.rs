//! Checks the error messages for invalid files: path, allowed values, actual value and suggestion.

use leaseline::model::service::System;
use leaseline::run::compile;
use leaseline::scenario::Document;
use serde_json::{Value, json};

/// Returns a valid file that uses most features of the format.
pub(crate) fn valid_file() -> Value {
    json!({
        "$schema": "scenario.schema.json", "leaseline": 1, "title": "t", "summary": "s",
        "source": { "label": "l", "url": "https://example.org" },
        "until": "30s", "seed": 1,
        "service": { "ttl": "10s", "first_token": 1, "clock": { "rate_ppm": 10, "steps": [ { "at": "1s", "by": "-1h" } ] } },
        "resources": [ { "name": "storage", "check": "token" }, { "name": "mail" } ],
        "network": { "one_way": "1ms", "links": [ { "between": ["A", "service"], "one_way": "2ms" } ] },
        "clients": [
            { "name": "A", "starts": "1s", "lease": { "renew_every": "3s" },
              "steps": [ { "acquire": {} }, { "check": "local" }, { "write": "x" }, { "repeat": { "times": 2, "every": "1s", "steps": [ { "work": "1s" } ] } } ],
              "pauses": [ { "at": "2s", "for": "3s" } ] },
            { "name": "B" } ],
        "faults": [ { "drop": { "message": "A.write#1" } }, { "at": "1s", "for": "2s", "partition": { "between": ["A", "service"] } } ]
    })
}

/// Returns the valid file with `value` at `pointer`. A null value removes the key.
fn file_with(pointer: &str, value: &Value) -> Value {
    let mut file = valid_file();
    let (parent, key) = pointer.rsplit_once('/').expect("a pointer");
    let parent = file.pointer_mut(parent).unwrap_or_else(|| panic!("no {pointer}"));
    match parent {
        Value::Object(map) if value.is_null() => drop(map.shift_remove(key)),
        Value::Object(map) => drop(map.insert(key.to_owned(), value.clone())),
        Value::Array(items) => match key.parse::<usize>() {
            Ok(i) if i < items.len() => items[i] = value.clone(),
            _ => items.push(value.clone()),
        },
        _ => panic!("the parent of {pointer} is a scalar"),
    }
    file
}

fn errors(file: &Value) -> String {
    match Document::parse(&file.to_string()) {
        Ok(_) => "no error".to_owned(),
        Err(errors) => errors.to_string(),
    }
}

/// Applies each edit to the valid file and checks the resulting errors.
#[track_caller]
fn assert_errors(cases: &[(&str, Value, &str)]) {
    // Built from the registry, so that adding a system does not break these tests.
    let systems: Vec<_> =
        System::ALL.iter().map(|system| format!("\"{}\"", system.keyword)).collect();
    let (last, others) = systems.split_last().expect("there is a lock service");
    let systems = match others {
        [] => last.clone(),
        others => format!("{} or {last}", others.join(", ")),
    };
    for (pointer, value, expected) in cases {
        let expected = expected.replace("SYSTEMS", &systems);
        assert_eq!(errors(&file_with(pointer, value)), expected, "{value} at {pointer}");
    }
}

#[test]
fn errors_have_a_kind() {
    use leaseline::scenario::ErrorKind;
    for (text, kind) in [
        ("{", ErrorKind::Syntax),
        (r#"{ "leaseline": 1, "clients": [], "untill": "1s" }"#, ErrorKind::UnknownKey),
        (r#"{ "leaseline": 1, "clients": [], "until": "soon" }"#, ErrorKind::Malformed),
        (r#"{ "leaseline": 1, "clients": [{ "name": "", "steps": [] }] }"#, ErrorKind::Invalid),
    ] {
        let errors = leaseline::Document::parse(text).expect_err(text);
        assert_eq!(errors.0[0].kind, kind, "{errors}");
    }
}

#[test]
fn valid_file_compiles_without_warnings() {
    let document = Document::from_value(valid_file()).unwrap();
    assert_eq!(compile(&document.scenario).unwrap().warnings, [""; 0]);
}

#[test]
fn validation_errors_are_reported_together() {
    let mut file = valid_file();
    file["clients"][0]["pauses"][0]["for"] = json!("0s");
    file["clients"][1] = json!({ "name": "A" });
    file["network"]["links"][0]["between"][1] = json!("servcie");
    assert_eq!(
        errors(&file),
        "clients[1].name: duplicate name \"A\", already used by clients[0]\n\
         network.links[0].between[1]: must be the name of a process: \"A\", \"A\", \"service\", \
         \"storage\" or \"mail\" (found \"servcie\")\n\
         clients[0].pauses[0].for: must be longer than 0s (found \"0s\")"
    );
}

#[test]
fn incompatible_checks() {
    let pointer = "/resources/0/check";
    assert_errors(&[
        (
            pointer,
            json!([]),
            "resources[0].check: must have at least one check (found an empty list)",
        ),
        (
            pointer,
            json!(["token", 3]),
            "resources[0].check[1]: must be \"none\", \"token\", \"token-equal\", \"version\", \"idempotency-key\", \"token-one-writer\", \"lock-key\" or \"external\" (found 3)",
        ),
        (
            pointer,
            json!(["token", "version", "token"]),
            "resources[0].check[2]: duplicate check \"token\"",
        ),
        (
            pointer,
            json!(["version", "external"]),
            "resources[0].check[1]: cannot combine \"external\" with \"version\": one of them disables checking",
        ),
        (
            pointer,
            json!(["token", "token-equal"]),
            "resources[0].check[1]: cannot combine \"token-equal\" with \"token\": both compare the token",
        ),
    ]);
}

#[test]
fn lock_key_requires_a_transactional_store() {
    for system in System::ALL.iter().filter(|system| !system.supports_lock_key) {
        let mut file = file_with("/resources/0/check", &json!(["version", "lock-key"]));
        file["service"] = json!({ "system": system.keyword });
        let expected = format!(
            "resources[0].check: \"lock-key\" is not supported by {}, which cannot check the lock \
             and write data in one transaction",
            system.name
        );
        assert_eq!(errors(&file), expected);
    }
}

#[test]
fn keys_and_types() {
    assert_errors(&[
        ("/leaseline", Value::Null, "leaseline: is missing"),
        ("/leaseline", json!(2), "leaseline: must be 1, the version of the format (found 2)"),
        ("/clients", Value::Null, "clients: is missing"),
        ("/clients", json!([]), "clients: must have at least one client (found none)"),
        ("/clients", json!("A"), "clients: must be a list (found \"A\")"),
        ("/clients/1", json!(3), "clients[1]: must be an object (found 3)"),
        ("/untill", json!("3s"), "untill: unknown key; did you mean \"until\"?"),
        ("/expct", json!({}), "expct: unknown key; did you mean \"expect\"?"),
        ("/service/tll", json!("1s"), "service.tll: unknown key; did you mean \"ttl\"?"),
        ("/faults/1/at", Value::Null, "faults[1].at: is missing"),
        (
            "/service",
            json!({ "lock_dela": "1s", "system": "consul" }),
            "service.lock_dela: unknown key; did you mean \"lock_delay\"?",
        ),
        (
            "/service/clock/rate_ppm",
            json!(1_u64 << 40),
            "service.clock.rate_ppm: must be a whole number from -500000 to 500000 (found 1099511627776)",
        ),
        ("/title", json!(["t"]), "title: must be a string (found a list)"),
        ("/seed", json!(-1), "seed: must be a whole number, 0 or more (found -1)"),
        ("/seed", json!(0.5), "seed: must be a whole number, 0 or more (found 0.5)"),
        (
            "/seed",
            json!(1e30),
            "seed: must be a whole number, at most 18446744073709551615 (found 1e+30)",
        ),
        (
            "/clients/0/lease/retries",
            json!(70_000),
            "clients[0].lease.retries: must be a whole number from 0 to 1000 (found 70000)",
        ),
        (
            "/clients/0/lease/counted_from",
            json!("send"),
            "clients[0].lease.counted_from: must be \"request\", \"first-request\", \"reply\", \"renewal\" or \"timestamp\" (found \"send\")",
        ),
        (
            "/clients/0/lease/ttl",
            json!("ever"),
            "clients[0].lease.ttl: must be a duration in h, m, s, ms or us, such as \"10s\", \"1m30s\" or \"250us\" (found \"ever\")",
        ),
        (
            "/source",
            json!({ "label": "l", "url": "javascript:alert(1)" }),
            "source.url: must start with https:// or http:// (found \"javascript:alert(1)\")",
        ),
    ]);
}

#[test]
fn names_are_unique_legal_and_known() {
    assert_errors(&[
        (
            "/clients/0/name",
            json!("a#b"),
            "clients[0].name: may contain any text except control characters and \"#\", which numbers messages as in \"A.write#1\" (found \"a#b\")\nnetwork.links[0].between[0]: must be the name of a process: \"a#b\", \"B\", \"service\", \"storage\" or \"mail\" (found \"A\")\nfaults[0].drop.message: must start with the name of a client: \"a#b\" or \"B\" (found \"A.write#1\")\nfaults[1].partition.between[0]: must be the name of a process: \"a#b\", \"B\", \"service\", \"storage\" or \"mail\" (found \"A\")",
        ),
        (
            "/clients/1/name",
            json!("service"),
            "clients[1].name: must not be \"service\", which is reserved for the lock service",
        ),
        (
            "/clients/1/name",
            json!("storage"),
            "resources[0].name: duplicate name \"storage\", already used by clients[1]",
        ),
        ("/clients/1/name", json!(""), "clients[1].name: must not be empty"),
        (
            "/clients/1/name",
            json!("x".repeat(41)),
            "clients[1].name: must have at most 40 characters (found 41)",
        ),
        (
            "/resources/1/name",
            json!("é".repeat(41)),
            "resources[1].name: must have at most 40 characters (found 41)",
        ),
        ("/resources/1/name", Value::Null, "resources[1].name: is missing"),
        (
            "/network/links/0/between",
            json!(["A", "A"]),
            "network.links[0].between: must name two different processes (found \"A\" twice)",
        ),
        (
            "/network/links/0/between",
            json!(["A", 7]),
            "network.links[0].between[1]: must be a string (found 7)",
        ),
        (
            "/network/links/0/between",
            json!(["A"]),
            "network.links[0].between: must have 2 items (found 1)",
        ),
        (
            "/network/links/1",
            json!({ "between": ["service", "A"], "one_way": "1s" }),
            "network.links[1].between: duplicate link between \"service\" and \"A\"",
        ),
        (
            "/clients/0/steps/2",
            json!({ "write": { "value": "x", "to": "stroage" } }),
            "clients[0].steps[2].write.to: must be the name of a resource: \"storage\" or \"mail\" (found \"stroage\")",
        ),
        (
            "/clients/0/steps/2",
            json!({ "fence_out": { "client": "C", "from": "D" } }),
            "clients[0].steps[2].fence_out.client: must be the name of a client: \"A\" or \"B\" (found \"C\")\nclients[0].steps[2].fence_out.from: must be the name of a resource: \"storage\" or \"mail\" (found \"D\")",
        ),
        (
            "/resources",
            json!([]),
            "clients[0].steps[2].write: requires a resource, but the scenario has none",
        ),
    ]);
}

#[test]
fn durations_instants_and_ranges() {
    assert_errors(&[
        ("/until", json!("721h"), "until: must be at most 30 days (\"720h\") (found \"721h\")"),
        ("/until", json!("0s"), "until: must be later than 0s (found \"0s\")"),
        ("/until", json!("-1s"), "until: must not be negative (found \"-1s\")"),
        ("/until", json!("10"), "until: needs a unit; did you mean \"10s\"? (found \"10\")"),
        (
            "/service/ttl",
            json!(30_000),
            "service.ttl: needs a unit; did you mean \"30s\" or \"30000ms\"? (found 30000)",
        ),
        (
            "/service/clock/steps/0/by",
            json!(-500),
            "service.clock.steps[0].by: needs a unit; did you mean \"-500s\" or \"-500ms\"? (found -500)",
        ),
        ("/service/ttl", json!("0s"), "service.ttl: must be longer than 0s (found \"0s\")"),
        (
            "/service/clock/rate_ppm",
            json!(500_001),
            "service.clock.rate_ppm: must be from -500000 to 500000 (found 500001)",
        ),
        (
            "/service/clock/steps/0/by",
            json!("1.5us"),
            "service.clock.steps[0].by: must be a whole number of microseconds (found \"1.5us\")",
        ),
        (
            "/service/first_token",
            json!(1_u64 << 53),
            "service.first_token: must be at most 9007199254740991 (found 9007199254740992)",
        ),
        (
            "/clients/0/lease/renew_every",
            json!("0s"),
            "clients[0].lease.renew_every: must be longer than 0s (found \"0s\")",
        ),
        (
            "/clients/0/steps/3/repeat/times",
            json!(0),
            "clients[0].steps[3].repeat.times: must be at least 1 (found 0)",
        ),
        (
            "/clients/0/steps/3/repeat/steps",
            json!([]),
            "clients[0].steps[3].repeat.steps: must have at least one step (found none)",
        ),
        (
            "/clients/0/steps/3/repeat/steps",
            Value::Null,
            "clients[0].steps[3].repeat.steps: is missing",
        ),
        (
            "/title",
            json!("\u{1b}[31m"),
            "title: must not contain control characters (found \\u{1b})",
        ),
    ]);
}

#[test]
fn steps_pauses_and_messages() {
    assert_errors(&[
        (
            "/clients/0/steps/0",
            json!({ "aquire": {} }),
            "clients[0].steps[0].aquire: unknown key; did you mean \"acquire\"?",
        ),
        (
            "/clients/0/steps/0",
            json!({ "sleep": "1s" }),
            "clients[0].steps[0].sleep: unknown key; did you mean \"wait\" or \"work\"?",
        ),
        (
            "/clients/0/steps/0",
            json!({ "label": "l" }),
            "clients[0].steps[0]: must have \"acquire\", \"try_acquire\", \"work\", \"wait\", \"wait_until\", \"check\", \"read\", \"write\", \"fence_out\", \"release\", \"exit\" or \"repeat\"",
        ),
        (
            "/clients/0/steps/0",
            json!({ "work": "1s", "wait": "1s" }),
            "clients[0].steps[0]: must have only one of \"work\" and \"wait\"",
        ),
        (
            "/clients/0/steps/0",
            json!({ "release": { "now": true } }),
            "clients[0].steps[0].release.now: is not allowed here",
        ),
        (
            "/clients/0/steps/1",
            json!({ "check": "remote" }),
            "clients[0].steps[1].check: must be \"local\" or \"service\" (found \"remote\")",
        ),
        (
            "/clients/0/steps/2",
            json!({ "write": 3 }),
            "clients[0].steps[2].write: must be a string (found 3)",
        ),
        (
            "/clients/0/pauses/0",
            json!({ "for": "1s" }),
            "clients[0].pauses[0]: must have \"at\" or \"after\"",
        ),
        (
            "/clients/0/pauses/0",
            json!({ "at": "1s", "after": "check", "for": "1s" }),
            "clients[0].pauses[0]: must have only one of \"at\" and \"after\"",
        ),
        (
            "/clients/0/pauses/0",
            json!({ "after": "check#2", "for": "1s" }),
            "clients[0].pauses[0].after: must name a step of \"A\" by its label or by kind and number: acquire#1, check#1, write#1, work#1, work#2 (found \"check#2\")",
        ),
        (
            "/clients/1/pauses",
            json!([{ "after": "check", "for": "1s" }]),
            "clients[1].pauses[0].after: must name a step of \"B\" by its label or by kind and number: it has none (found \"check\")",
        ),
        (
            "/faults/0/drop/message",
            json!("A.write"),
            "faults[0].drop.message: must name a message as in \"A.write#1\", \"A.renew#2.reply\" or \"A.check#1.try2\" (found \"A.write\")",
        ),
        (
            "/faults/0/drop/message",
            json!("A.write#0"),
            "faults[0].drop.message: must name a message as in \"A.write#1\", \"A.renew#2.reply\" or \"A.check#1.try2\" (found \"A.write#0\")",
        ),
        (
            "/faults/0/drop/message",
            json!("C.write#1"),
            "faults[0].drop.message: must start with the name of a client: \"A\" or \"B\" (found \"C.write#1\")",
        ),
        (
            "/faults/0/drop/message",
            json!("A.wirte#1"),
            "faults[0].drop.message: must name one of these kinds: acquire, renew, release, check, read, write (found \"A.wirte#1\")",
        ),
    ]);
}

#[test]
fn faults() {
    assert_errors(&[
        (
            "/faults/0",
            json!({ "at": "1s" }),
            "faults[0]: must have \"delay\", \"drop\", \"duplicate\", \"partition\", \"slow\", \"crash\", \"shutdown\", \"forget_fence\" or \"service\"",
        ),
        (
            "/faults/0",
            json!({ "crsh": { "process": "A" } }),
            "faults[0].crsh: unknown key; did you mean \"crash\"?",
        ),
        (
            "/faults/0",
            json!({ "at": "1s", "drop": { "message": "A.write#1" } }),
            "faults[0].at: is not allowed here",
        ),
        (
            "/faults/0",
            json!({ "delay": { "message": "A.write#1" } }),
            "faults[0].delay.by: is missing",
        ),
        (
            "/faults/1",
            json!({ "at": "1s", "partition": "C" }),
            "faults[1].partition: must be the name of a process: \"A\", \"B\", \"service\", \"storage\" or \"mail\" (found \"C\")",
        ),
        (
            "/faults/1",
            json!({ "at": "1s", "partition": { "from": "A" } }),
            "faults[1].partition: must have either \"between\" with two names, or \"from\" and \"to\"",
        ),
        (
            "/faults/1",
            json!({ "at": "1s", "for": "1s", "crash": { "process": "A" } }),
            "faults[1].for: unknown key; expected \"at\"",
        ),
        (
            "/faults/1",
            json!({ "at": "1s", "service": "leader-change" }),
            "faults[1].service: must be \"stall\", \"clock-step\", \"restart\", \"restart-without-state\", \"evict\", \"admin-release\" or \"delete-record\" (found \"leader-change\")",
        ),
        (
            "/faults/1",
            json!({ "at": "1s", "service": "reboot" }),
            "faults[1].service: must be \"stall\", \"clock-step\", \"restart\", \"restart-without-state\", \"evict\", \"admin-release\" or \"delete-record\" (found \"reboot\")",
        ),
        ("/faults/1", json!({ "at": "1s", "service": "clock-step" }), "faults[1].by: is missing"),
        (
            "/faults/1",
            json!({ "at": "1s", "for": "0s", "service": "stall" }),
            "faults[1].for: must be longer than 0s (found \"0s\")",
        ),
    ]);
}

#[test]
fn unknown_systems_and_settings() {
    assert_errors(&[
        ("/service/system", json!("chubby"), "service.system: must be SYSTEMS (found \"chubby\")"),
        (
            "/service/system",
            json!("genric"),
            "service.system: must be SYSTEMS (found \"genric\"; did you mean \"generic\"?)",
        ),
        (
            "/service/lock_delay",
            json!("15s"),
            "service.lock_delay: is a setting of the Consul cluster, not of the generic lock service",
        ),
    ]);
}

#[test]
fn exceeding_a_limit_is_an_error() {
    let clients: Vec<Value> = (0..65).map(|i| json!({ "name": format!("c{i}") })).collect();
    let resources: Vec<Value> = (0..9).map(|i| json!({ "name": format!("r{i}") })).collect();
    let max_repeat = |steps: Value| json!([{ "repeat": { "times": u32::MAX, "steps": steps } }]);
    let endless = max_repeat(max_repeat(max_repeat(json!([{ "work": "1us" }]))));
    let throttled = json!({ "at": "1s", "for": "8h", "cause": "cpu-throttle" });
    let pauses: Vec<Value> = (0..257).map(|_| json!({ "at": "1s", "for": "1s" })).collect();
    let faults: Vec<Value> = (0..257).map(|_| json!({ "at": "1s", "service": "evict" })).collect();
    let repeat =
        |times: u64| json!([{ "repeat": { "times": times, "steps": [{ "work": "1s" }] } }]);
    let nested = json!([{ "repeat": { "times": 40, "steps": [{ "repeat": { "times": 26, "steps": [{ "work": "1us" }] } }] } }]);
    assert_errors(&[
        ("/resources", json!(resources), "resources: must have at most 8 resources (found 9)"),
        (
            "/clients/1/pauses",
            json!(pauses),
            "clients: must have at most 256 pauses in total (found 258)",
        ),
        ("/clients/1/pauses", json!([throttled]), "no error"),
        (
            "/clients/1/pauses",
            json!([throttled, throttled]),
            "clients[1].pauses: 2 cpu-throttle pauses must have at most 500000 slices in total (found 576002); a single pause has no limit",
        ),
        ("/faults", json!(faults), "faults: must have at most 256 faults (found 257)"),
        ("/clients/1/steps", repeat(995), "no error"),
        (
            "/clients/1/steps",
            repeat(996),
            "clients: must have at most 1000 steps in total after expanding repeats (found 1001)",
        ),
        (
            "/clients/1/steps",
            repeat(4_000_000_000),
            "clients: must have at most 1000 steps in total after expanding repeats (found 4000000005)",
        ),
        (
            "/clients/1/steps",
            endless,
            "clients: must have at most 1000 steps in total after expanding repeats (found too many to count)",
        ),
        (
            "/clients/1/steps",
            nested,
            "clients: must have at most 1000 steps in total after expanding repeats (found 1045)",
        ),
        ("/summary", json!("x".repeat(4097)), "summary: must have at most 4096 bytes (found 4097)"),
        (
            "/clients/0/steps/2",
            json!({ "write": "x".repeat(5000) }),
            "clients[0].steps[2].write: must have at most 4096 bytes (found 5000)",
        ),
    ]);
    let file = json!({ "leaseline": 1, "clients": clients });
    assert_eq!(errors(&file), "clients: must have at most 64 clients (found 65)");
}

#[test]
fn empty_repeats_count_toward_the_step_limit() {
    let repeat = |times: u32, steps| json!([{ "repeat": { "times": times, "steps": steps } }]);
    for innermost in [json!([]), repeat(0, json!([{ "work": "1s" }]))] {
        let steps = (0..6).fold(innermost, |steps, _| repeat(1000, steps));
        assert!(errors(&file_with("/clients/1/steps", &steps)).contains("at most 1000 steps"));
    }
}

#[test]
fn timed_repeats_have_a_nesting_limit() {
    let repeat = |steps, _| json!([{ "repeat": { "times": 1, "every": "1s", "steps": steps } }]);
    let nested = |depth| (0..depth).fold(json!([{ "work": "1s" }]), repeat);
    let error = "clients[1].steps: must not nest repeats with \"every\" more than 8 deep";
    assert_errors(&[
        ("/clients/1/steps", nested(8), "no error"),
        ("/clients/1/steps", nested(9), error),
    ]);
}

#[test]
fn a_group_rejects_lock_only_settings_and_unbounded_replicas() {
    let throttled = json!({ "at": "1s", "for": "8h", "cause": "cpu-throttle" });
    let file = json!({
        "leaseline": 1,
        "group": { "replicas": [
            { "name": "A", "clock": { "rate_ppm": i32::MIN } },
            { "name": "B", "pauses": [throttled, throttled] },
            { "name": "service" },
        ] },
        "clients": [{ "name": "P", "steps": [
            { "read": { "served_by": "own-copy" } },
        ] }],
    });
    let errors = Document::from_value(file).unwrap_err();
    let paths: Vec<&str> = errors.0.iter().map(|error| error.path.as_str()).collect();
    assert_eq!(
        paths,
        [
            "group.replicas[0].clock.rate_ppm",
            "group.replicas[1].pauses",
            "group.replicas[2].name",
            "clients[0].steps[0].read.served_by",
        ]
    );
}

#[test]
fn expectations() {
    let with_expect = |expect: Value| file_with("/expect", &expect);
    for (expect, expected) in [
        (
            json!({ "verdict": "unsafe" }),
            "expect.verdict: must be \"safe\", \"degraded\" or \"violated\" (found \"unsafe\"; the file format calls this \"violated\")",
        ),
        (
            json!({ "stale_write_accepted": 1 }),
            "expect.stale_write_accepted: unknown key; did you mean \"stale_writes_accepted\"?",
        ),
        (
            json!({ "stale_writes_accepted": "1" }),
            "expect.stale_writes_accepted: must be a whole number, 0 or more (found \"1\")",
        ),
        (json!({ "overlap": 3 }), "expect.overlap: needs a unit; did you mean \"3s\"? (found 3)"),
        (
            json!({ "overlap": {} }),
            "expect.overlap: must have \"min\" or \"max\" or both (found neither)",
        ),
        (
            json!({ "overlap": { "min": "2s", "max": "1s" } }),
            "expect.overlap: must have a min no greater than its max (found \"2s\" and \"1s\")",
        ),
        (
            json!({ "grants": [ { "client": "C" } ] }),
            "expect.grants[0].client: unknown client; expected \"A\" or \"B\" (found \"C\")",
        ),
        (
            json!({ "writes": [ { "reason": "stale" } ] }),
            "expect.writes[0].reason: must be \"stale token\", \"no token\", \"token differs\", \"version changed\", \"not the holder\" or \"fenced out\" (found \"stale\")",
        ),
        (
            json!({ "data": { "storage": "x" } }),
            "expect.data.storage: must be a list (found \"x\")",
        ),
        (
            json!({ "data": { "database": [] } }),
            "expect.data.database: unknown resource; expected \"storage\" or \"mail\" (found \"database\")",
        ),
        (
            json!({ "findings": { "has": [ "overlaps" ] } }),
            "expect.findings.has[0]: must be \"overlap\", \"stale-write-accepted\", \"stale-write-rejected\", \"late-write-accepted\", \"written-without-lock\", \"lost-update\", \"duplicate-effect\", \"stale-read\", \"repeated-write\", \"key-collision\", \"own-writes-reordered\", \"unavailable\", \"valid-write-rejected\", \"orphaned-lock\", \"stuck-holder\", \"unaware-holder\", \"needless-step-down\", \"work-stopped\", \"expired-late\", \"lock-delay\", \"thundering-herd\", \"never-stepped-down\", \"defective-token\", \"lease-resurrected\", \"two-leaders\", \"no-leader\" or \"run-truncated\" (found \"overlaps\"; did you mean \"overlap\"?)",
        ),
        (
            json!({ "holder_at": { "noon": "A" } }),
            "expect.holder_at.noon: must be a duration in h, m, s, ms or us, such as \"10s\", \"1m30s\" or \"250us\" (found \"noon\")",
        ),
        (
            json!({ "holder_at": { "1s": "C", "2s": null } }),
            "expect.holder_at.1s: unknown client; expected \"A\" or \"B\" (found \"C\")",
        ),
        (
            json!({ "grants": [ { "client": "A", "token": null, "at": { "min": "1s" } } ], "writes": [ { "reason": null } ] }),
            "no error",
        ),
    ] {
        assert_eq!(errors(&with_expect(expect.clone())), expected, "{expect}");
    }
}

#[test]
fn only_repeats_with_every_count_toward_the_nesting_limit() {
    let nested = |plain: usize, timed: usize| {
        let mut step = json!({ "work": "1s" });
        for level in 0..timed + plain {
            step = json!({ "repeat": { "times": 1, "steps": [step] } });
            if level < timed {
                step["repeat"]["every"] = json!("2s");
            }
        }
        errors(&file_with("/clients/1/steps", &json!([step])))
    };
    assert_eq!(nested(8, 1), "no error");
    assert_eq!(nested(1, 8), "no error");
    assert!(nested(0, 9).ends_with("more than 8 deep"));
}

#[test]
fn only_the_first_node_may_be_named_service() {
    let with_nodes = |names: [&str; 3]| {
        let nodes = names.map(|name| json!({ "name": name }));
        errors(&file_with("/service", &json!({ "system": "redlock", "nodes": nodes })))
    };
    assert_eq!(with_nodes(["service", "x", "y"]), "no error");
    assert_eq!(
        with_nodes(["service", "x", "x"]),
        r#"service.nodes[2].name: duplicate name "x", already used by service.nodes[1]"#
    );
    for first in ["service", "x"] {
        let error = with_nodes([first, "service", "y"]);
        assert!(error.starts_with(r#"service.nodes[1].name: must not be "service""#), "{error}");
    }
}
