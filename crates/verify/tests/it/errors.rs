//! Checks the error messages for invalid files: path, allowed values, actual value and suggestion.

mod limits;

use leaseline_engine::model::service::System;
use leaseline_engine::run::compile;
use leaseline_engine::scenario::{Document, ErrorKind};
use serde_json::{Value, json};

/// The result for a valid file, in place of its errors.
const NO_ERROR: &str = "no error";

/// Returns a valid file that uses most features of the format.
pub(crate) fn valid_file() -> Value {
    json!({
        "$schema": "scenario.schema.json",
        "leaseline": 1,
        "title": "t",
        "summary": "s",
        "source": { "label": "l", "url": "https://example.org" },
        "until": "30s",
        "seed": 1,
        "service": {
            "ttl": "10s",
            "first_token": 1,
            "clock": { "rate_ppm": 10, "steps": [{ "at": "1s", "by": "-1h" }] },
        },
        "resources": [{ "name": "storage", "check": "token" }, { "name": "mail" }],
        "network": {
            "one_way": "1ms",
            "links": [{ "between": ["A", "service"], "one_way": "2ms" }],
        },
        "clients": [
            {
                "name": "A",
                "starts": "1s",
                "lease": { "renew_every": "3s" },
                "steps": [
                    { "acquire": {} },
                    { "check": "local" },
                    { "write": "x" },
                    { "repeat": { "times": 2, "every": "1s", "steps": [{ "work": "1s" }] } },
                ],
                "pauses": [{ "at": "2s", "for": "3s" }],
            },
            { "name": "B" },
        ],
        "faults": [
            { "drop": { "message": "A.write#1" } },
            { "at": "1s", "for": "2s", "partition": { "between": ["A", "service"] } },
        ],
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
        Ok(_) => NO_ERROR.to_owned(),
        Err(errors) => errors.to_string(),
    }
}

/// An edit of the valid file, and its result.
struct Case {
    pointer: &'static str,
    /// The value to put at `pointer`. `null` removes the key.
    value: Value,
    /// The errors, one per line, or [`NO_ERROR`]. `SYSTEMS` stands for the list of lock services.
    error: &'static str,
}

/// Applies each edit to the valid file and checks the resulting errors.
#[track_caller]
fn assert_errors(cases: &[Case]) {
    // Built from the registry, so that adding a system does not break these tests.
    let systems: Vec<_> =
        System::ALL.iter().map(|system| format!("\"{}\"", system.keyword)).collect();
    let (last, others) = systems.split_last().expect("there is a lock service");
    let systems = match others {
        [] => last.clone(),
        others => format!("{} or {last}", others.join(", ")),
    };

    for Case { pointer, value, error } in cases {
        let expected = error.replace("SYSTEMS", &systems);
        assert_eq!(errors(&file_with(pointer, value)), expected, "{value} at {pointer}");
    }
}

#[test]
fn errors_have_a_kind() {
    for (text, kind) in [
        ("{", ErrorKind::Syntax),
        (r#"{ "leaseline": 1, "clients": [], "untill": "1s" }"#, ErrorKind::UnknownKey),
        (r#"{ "leaseline": 1, "clients": [], "until": "soon" }"#, ErrorKind::Malformed),
        (r#"{ "leaseline": 1, "clients": [{ "name": "", "steps": [] }] }"#, ErrorKind::Invalid),
    ] {
        let errors = Document::parse(text).expect_err(text);
        assert_eq!(errors.0[0].kind, kind, "{errors}");
    }
}

#[test]
fn valid_file_compiles_without_warnings() {
    let document = Document::from_value(valid_file()).unwrap();
    assert_eq!(compile(&document.scenario).unwrap().warnings, []);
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
        Case {
            pointer,
            value: json!([]),
            error: "resources[0].check: must have at least one check (found an empty list)",
        },
        Case {
            pointer,
            value: json!(["token", 3]),
            error: "resources[0].check[1]: must be \"none\", \"token\", \"token-equal\", \
                    \"version\", \"idempotency-key\", \"token-one-writer\", \"lock-key\" or \
                    \"external\" (found 3)",
        },
        Case {
            pointer,
            value: json!(["token", "version", "token"]),
            error: "resources[0].check[2]: duplicate check \"token\"",
        },
        Case {
            pointer,
            value: json!(["version", "external"]),
            error: "resources[0].check[1]: cannot combine \"external\" with \"version\": one of \
                    them disables checking",
        },
        Case {
            pointer,
            value: json!(["token", "token-equal"]),
            error: "resources[0].check[1]: cannot combine \"token-equal\" with \"token\": both \
                    compare the token",
        },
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
fn missing_and_unknown_keys() {
    assert_errors(&[
        Case { pointer: "/leaseline", value: Value::Null, error: "leaseline: is missing" },
        Case { pointer: "/clients", value: Value::Null, error: "clients: is missing" },
        Case {
            pointer: "/untill",
            value: json!("3s"),
            error: "untill: unknown key; did you mean \"until\"?",
        },
        Case {
            pointer: "/expct",
            value: json!({}),
            error: "expct: unknown key; did you mean \"expect\"?",
        },
        Case {
            pointer: "/service/tll",
            value: json!("1s"),
            error: "service.tll: unknown key; did you mean \"ttl\"?",
        },
        Case { pointer: "/faults/1/at", value: Value::Null, error: "faults[1].at: is missing" },
        Case {
            pointer: "/service",
            value: json!({ "lock_dela": "1s", "system": "consul" }),
            error: "service.lock_dela: unknown key; did you mean \"lock_delay\"?",
        },
    ]);
}

#[test]
fn values_of_the_wrong_type_or_range() {
    assert_errors(&[
        Case {
            pointer: "/leaseline",
            value: json!(2),
            error: "leaseline: must be 1, the version of the format (found 2)",
        },
        Case {
            pointer: "/clients",
            value: json!([]),
            error: "clients: must have at least one client (found none)",
        },
        Case {
            pointer: "/clients",
            value: json!("A"),
            error: "clients: must be a list (found \"A\")",
        },
        Case {
            pointer: "/clients/1",
            value: json!(3),
            error: "clients[1]: must be an object (found 3)",
        },
        Case {
            pointer: "/service/clock/rate_ppm",
            value: json!(1_u64 << 40),
            error: "service.clock.rate_ppm: must be a whole number from -500000 to 500000 (found \
                    1099511627776)",
        },
        Case {
            pointer: "/title",
            value: json!(["t"]),
            error: "title: must be a string (found a list)",
        },
        Case {
            pointer: "/seed",
            value: json!(-1),
            error: "seed: must be a whole number, 0 or more (found -1)",
        },
        Case {
            pointer: "/seed",
            value: json!(0.5),
            error: "seed: must be a whole number, 0 or more (found 0.5)",
        },
        Case {
            pointer: "/seed",
            value: json!(1e30),
            error: "seed: must be a whole number, at most 18446744073709551615 (found 1e+30)",
        },
        Case {
            pointer: "/clients/0/lease/retries",
            value: json!(70_000),
            error: "clients[0].lease.retries: must be a whole number from 0 to 1000 (found 70000)",
        },
        Case {
            pointer: "/clients/0/lease/counted_from",
            value: json!("send"),
            error: "clients[0].lease.counted_from: must be \"request\", \"first-request\", \
                    \"reply\", \"renewal\" or \"timestamp\" (found \"send\")",
        },
        Case {
            pointer: "/clients/0/lease/ttl",
            value: json!("ever"),
            error: "clients[0].lease.ttl: must be a duration in d, h, m, s, ms or us, such as \
                    \"10s\", \"1m30s\" or \"250us\" (found \"ever\")",
        },
        Case {
            pointer: "/source",
            value: json!({ "label": "l", "url": "javascript:alert(1)" }),
            error: "source.url: must start with https:// or http:// (found \
                    \"javascript:alert(1)\")",
        },
    ]);
}

#[test]
fn names_are_unique_legal_and_known() {
    assert_errors(&[
        Case {
            pointer: "/clients/0/name",
            value: json!("a#b"),
            error: "clients[0].name: may contain any text except control characters and \"#\", \
                    which numbers messages as in \"A.write#1\" (found \"a#b\")\n\
                    network.links[0].between[0]: must be the name of a process: \"a#b\", \"B\", \
                    \"service\", \"storage\" or \"mail\" (found \"A\")\n\
                    faults[0].drop.message: must start with the name of a client: \"a#b\" or \"B\" \
                    (found \"A.write#1\")\n\
                    faults[1].partition.between[0]: must be the name of a process: \"a#b\", \"B\", \
                    \"service\", \"storage\" or \"mail\" (found \"A\")",
        },
        Case {
            pointer: "/clients/1/name",
            value: json!("service"),
            error: "clients[1].name: must not be \"service\", which is reserved for the lock \
                    service",
        },
        Case {
            pointer: "/clients/1/name",
            value: json!("storage"),
            error: "resources[0].name: duplicate name \"storage\", already used by clients[1]",
        },
        Case {
            pointer: "/clients/1/name",
            value: json!(""),
            error: "clients[1].name: must not be empty",
        },
        Case {
            pointer: "/clients/1/name",
            value: json!("x".repeat(41)),
            error: "clients[1].name: must have at most 40 characters (found 41)",
        },
        Case {
            pointer: "/resources/1/name",
            value: json!("é".repeat(41)),
            error: "resources[1].name: must have at most 40 characters (found 41)",
        },
        Case {
            pointer: "/resources/1/name",
            value: Value::Null,
            error: "resources[1].name: is missing",
        },
        Case {
            pointer: "/network/links/0/between",
            value: json!(["A", "A"]),
            error: "network.links[0].between: must name two different processes (found \"A\" \
                    twice)",
        },
        Case {
            pointer: "/network/links/0/between",
            value: json!(["A", 7]),
            error: "network.links[0].between[1]: must be a string (found 7)",
        },
        Case {
            pointer: "/network/links/0/between",
            value: json!(["A"]),
            error: "network.links[0].between: must have 2 items (found 1)",
        },
        Case {
            pointer: "/network/links/1",
            value: json!({ "between": ["service", "A"], "one_way": "1s" }),
            error: "network.links[1].between: duplicate link between \"service\" and \"A\"",
        },
        Case {
            pointer: "/clients/0/steps/2",
            value: json!({ "write": { "value": "x", "to": "stroage" } }),
            error: "clients[0].steps[2].write.to: must be the name of a resource: \"storage\" or \
                    \"mail\" (found \"stroage\")",
        },
        Case {
            pointer: "/clients/0/steps/2",
            value: json!({ "fence_out": { "client": "C", "from": "D" } }),
            error: "clients[0].steps[2].fence_out.client: must be the name of a client: \"A\" or \
                    \"B\" (found \"C\")\n\
                    clients[0].steps[2].fence_out.from: must be the name of a resource: \
                    \"storage\" or \"mail\" (found \"D\")",
        },
        Case {
            pointer: "/resources",
            value: json!([]),
            error: "clients[0].steps[2].write: requires a resource, but the scenario has none",
        },
    ]);
}

#[test]
fn durations_instants_and_ranges() {
    assert_errors(&[
        Case {
            pointer: "/until",
            value: json!("721h"),
            error: "until: must be at most 30 days (\"720h\") (found \"721h\")",
        },
        Case {
            pointer: "/until",
            value: json!("0s"),
            error: "until: must be later than 0s (found \"0s\")",
        },
        Case {
            pointer: "/until",
            value: json!("-1s"),
            error: "until: must not be negative (found \"-1s\")",
        },
        Case {
            pointer: "/until",
            value: json!("10"),
            error: "until: needs a unit; did you mean \"10s\"? (found \"10\")",
        },
        Case {
            pointer: "/service/ttl",
            value: json!(30_000),
            error: "service.ttl: needs a unit; did you mean \"30s\" or \"30000ms\"? (found 30000)",
        },
        Case {
            pointer: "/service/clock/steps/0/by",
            value: json!(-500),
            error: "service.clock.steps[0].by: needs a unit; did you mean \"-500s\" or \"-500ms\"? \
                    (found -500)",
        },
        Case {
            pointer: "/service/ttl",
            value: json!("0s"),
            error: "service.ttl: must be longer than 0s (found \"0s\")",
        },
        Case {
            pointer: "/service/clock/rate_ppm",
            value: json!(500_001),
            error: "service.clock.rate_ppm: must be from -500000 to 500000 (found 500001)",
        },
        Case {
            pointer: "/service/clock/steps/0/by",
            value: json!("1.5us"),
            error: "service.clock.steps[0].by: must be a whole number of microseconds (found \
                    \"1.5us\")",
        },
        Case {
            pointer: "/service/first_token",
            value: json!(1_u64 << 53),
            error: "service.first_token: must be at most 9007199254740991 (found 9007199254740992)",
        },
        Case {
            pointer: "/clients/0/lease/renew_every",
            value: json!("0s"),
            error: "clients[0].lease.renew_every: must be longer than 0s (found \"0s\")",
        },
        Case {
            pointer: "/clients/0/steps/3/repeat/times",
            value: json!(0),
            error: "clients[0].steps[3].repeat.times: must be at least 1 (found 0)",
        },
        Case {
            pointer: "/clients/0/steps/3/repeat/steps",
            value: json!([]),
            error: "clients[0].steps[3].repeat.steps: must have at least one step (found none)",
        },
        Case {
            pointer: "/clients/0/steps/3/repeat/steps",
            value: Value::Null,
            error: "clients[0].steps[3].repeat.steps: is missing",
        },
        Case {
            pointer: "/title",
            value: json!("\u{1b}[31m"),
            error: "title: must not contain control characters (found \\u{1b})",
        },
    ]);
}

#[test]
fn steps() {
    assert_errors(&[
        Case {
            pointer: "/clients/0/steps/0",
            value: json!({ "aquire": {} }),
            error: "clients[0].steps[0].aquire: unknown key; did you mean \"acquire\"?",
        },
        Case {
            pointer: "/clients/0/steps/0",
            value: json!({ "sleep": "1s" }),
            error: "clients[0].steps[0].sleep: unknown key; did you mean \"wait\" or \"work\"?",
        },
        Case {
            pointer: "/clients/0/steps/0",
            value: json!({ "label": "l" }),
            error: "clients[0].steps[0]: must have \"acquire\", \"try_acquire\", \"work\", \
                    \"wait\", \"wait_until\", \"check\", \"read\", \"write\", \"fence_out\", \
                    \"release\", \"exit\" or \"repeat\"",
        },
        Case {
            pointer: "/clients/0/steps/0",
            value: json!({ "work": "1s", "wait": "1s" }),
            error: "clients[0].steps[0]: must have only one of \"work\" and \"wait\"",
        },
        Case {
            pointer: "/clients/0/steps/0",
            value: json!({ "release": { "now": true } }),
            error: "clients[0].steps[0].release.now: is not allowed here",
        },
        Case {
            pointer: "/clients/0/steps/1",
            value: json!({ "check": "remote" }),
            error: "clients[0].steps[1].check: must be \"local\" or \"service\" (found \"remote\")",
        },
        Case {
            pointer: "/clients/0/steps/2",
            value: json!({ "write": 3 }),
            error: "clients[0].steps[2].write: must be a string (found 3)",
        },
    ]);
}

#[test]
fn pauses() {
    assert_errors(&[
        Case {
            pointer: "/clients/0/pauses/0",
            value: json!({ "for": "1s" }),
            error: "clients[0].pauses[0]: must have \"at\" or \"after\"",
        },
        Case {
            pointer: "/clients/0/pauses/0",
            value: json!({ "at": "1s", "after": "check", "for": "1s" }),
            error: "clients[0].pauses[0]: must have only one of \"at\" and \"after\"",
        },
        Case {
            pointer: "/clients/0/pauses/0",
            value: json!({ "after": "check#2", "for": "1s" }),
            error: "clients[0].pauses[0].after: must name a step of \"A\" by its label or by kind \
                    and number: acquire#1, check#1, write#1, work#1, work#2 (found \"check#2\")",
        },
        Case {
            pointer: "/clients/1/pauses",
            value: json!([{ "after": "check", "for": "1s" }]),
            error: "clients[1].pauses[0].after: must name a step of \"B\" by its label or by kind \
                    and number: it has none (found \"check\")",
        },
    ]);
}

#[test]
fn message_names() {
    assert_errors(&[
        Case {
            pointer: "/faults/0/drop/message",
            value: json!("A.write"),
            error: "faults[0].drop.message: must name a message as in \"A.write#1\", \
                    \"A.renew#2.reply\" or \"A.check#1.try2\" (found \"A.write\")",
        },
        Case {
            pointer: "/faults/0/drop/message",
            value: json!("A.write#0"),
            error: "faults[0].drop.message: must name a message as in \"A.write#1\", \
                    \"A.renew#2.reply\" or \"A.check#1.try2\" (found \"A.write#0\")",
        },
        Case {
            pointer: "/faults/0/drop/message",
            value: json!("C.write#1"),
            error: "faults[0].drop.message: must start with the name of a client: \"A\" or \"B\" \
                    (found \"C.write#1\")",
        },
        Case {
            pointer: "/faults/0/drop/message",
            value: json!("A.wirte#1"),
            error: "faults[0].drop.message: must name one of these kinds: acquire, renew, release, \
                    check, read, write (found \"A.wirte#1\")",
        },
    ]);
}

#[test]
fn faults() {
    assert_errors(&[
        Case {
            pointer: "/faults/0",
            value: json!({ "at": "1s" }),
            error: "faults[0]: must have \"delay\", \"drop\", \"duplicate\", \"partition\", \
                    \"slow\", \"crash\", \"shutdown\", \"forget_fence\" or \"service\"",
        },
        Case {
            pointer: "/faults/0",
            value: json!({ "crsh": { "process": "A" } }),
            error: "faults[0].crsh: unknown key; did you mean \"crash\"?",
        },
        Case {
            pointer: "/faults/0",
            value: json!({ "at": "1s", "drop": { "message": "A.write#1" } }),
            error: "faults[0].at: is not allowed here",
        },
        Case {
            pointer: "/faults/0",
            value: json!({ "delay": { "message": "A.write#1" } }),
            error: "faults[0].delay.by: is missing",
        },
        Case {
            pointer: "/faults/1",
            value: json!({ "at": "1s", "partition": "C" }),
            error: "faults[1].partition: must be the name of a process: \"A\", \"B\", \"service\", \
                    \"storage\" or \"mail\" (found \"C\")",
        },
        Case {
            pointer: "/faults/1",
            value: json!({ "at": "1s", "partition": { "from": "A" } }),
            error: "faults[1].partition: must have either \"between\" with two names, or \"from\" \
                    and \"to\"",
        },
        Case {
            pointer: "/faults/1",
            value: json!({ "at": "1s", "for": "1s", "crash": { "process": "A" } }),
            error: "faults[1].for: unknown key; expected \"at\"",
        },
        Case {
            pointer: "/faults/1",
            value: json!({ "at": "1s", "service": "leader-change" }),
            error: "faults[1].service: must be \"stall\", \"clock-step\", \"restart\", \
                    \"restart-without-state\", \"evict\", \"admin-release\" or \"delete-record\" \
                    (found \"leader-change\")",
        },
        Case {
            pointer: "/faults/1",
            value: json!({ "at": "1s", "service": "reboot" }),
            error: "faults[1].service: must be \"stall\", \"clock-step\", \"restart\", \
                    \"restart-without-state\", \"evict\", \"admin-release\" or \"delete-record\" \
                    (found \"reboot\")",
        },
        Case {
            pointer: "/faults/1",
            value: json!({ "at": "1s", "service": "clock-step" }),
            error: "faults[1].by: is missing",
        },
        Case {
            pointer: "/faults/1",
            value: json!({ "at": "1s", "for": "0s", "service": "stall" }),
            error: "faults[1].for: must be longer than 0s (found \"0s\")",
        },
    ]);
}

#[test]
fn unknown_systems_and_settings() {
    assert_errors(&[
        Case {
            pointer: "/service/system",
            value: json!("chubby"),
            error: "service.system: must be SYSTEMS (found \"chubby\")",
        },
        Case {
            pointer: "/service/system",
            value: json!("genric"),
            error: "service.system: must be SYSTEMS (found \"genric\"; did you mean \"generic\"?)",
        },
        Case {
            pointer: "/service/lock_delay",
            value: json!("15s"),
            error: "service.lock_delay: is a setting of the Consul cluster, not of the generic \
                    lock service",
        },
    ]);
}

#[test]
fn a_group_rejects_lock_only_settings_and_unbounded_replicas() {
    let throttled = json!({ "at": "1s", "for": "8h", "cause": "cpu-throttle" });
    let file = json!({
        "leaseline": 1,
        "group": {
            "replicas": [
                { "name": "A", "clock": { "rate_ppm": i32::MIN } },
                { "name": "B", "pauses": [throttled, throttled] },
                { "name": "service" },
            ],
        },
        "clients": [{ "name": "P", "steps": [{ "read": { "served_by": "own-copy" } }] }],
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
fn expectations_name_known_clients_and_resources() {
    let pointer = "/expect";
    assert_errors(&[
        Case {
            pointer,
            value: json!({ "grants": [{ "client": "C" }] }),
            error: "expect.grants[0].client: unknown client; expected \"A\" or \"B\" (found \"C\")",
        },
        Case {
            pointer,
            value: json!({ "data": { "database": [] } }),
            error: "expect.data.database: unknown resource; expected \"storage\" or \"mail\" \
                    (found \"database\")",
        },
        Case {
            pointer,
            value: json!({ "holder_at": { "1s": "C", "2s": null } }),
            error: "expect.holder_at.1s: unknown client; expected \"A\" or \"B\" (found \"C\")",
        },
    ]);
}

#[test]
fn expectations_have_known_keys_and_valid_values() {
    let pointer = "/expect";
    assert_errors(&[
        Case {
            pointer,
            value: json!({ "verdict": "unsafe" }),
            error: "expect.verdict: must be \"harmless\" or \"harmful\" (found \"unsafe\")",
        },
        Case {
            pointer,
            value: json!({ "stale_write_accepted": 1 }),
            error: "expect.stale_write_accepted: unknown key; did you mean \
                    \"stale_writes_accepted\"?",
        },
        Case {
            pointer,
            value: json!({ "stale_writes_accepted": "1" }),
            error: "expect.stale_writes_accepted: must be a whole number, 0 or more (found \"1\")",
        },
        Case {
            pointer,
            value: json!({ "overlap": 3 }),
            error: "expect.overlap: needs a unit; did you mean \"3s\"? (found 3)",
        },
        Case {
            pointer,
            value: json!({ "overlap": {} }),
            error: "expect.overlap: must have \"min\" or \"max\" or both (found neither)",
        },
        Case {
            pointer,
            value: json!({ "overlap": { "min": "2s", "max": "1s" } }),
            error: "expect.overlap: must have a min no greater than its max (found \"2s\" and \
                    \"1s\")",
        },
        Case {
            pointer,
            value: json!({ "writes": [{ "reason": "stale" }] }),
            error: "expect.writes[0].reason: must be \"stale token\", \"no token\", \"token \
                    differs\", \"version changed\", \"not the holder\" or \"fenced out\" (found \
                    \"stale\")",
        },
        Case {
            pointer,
            value: json!({ "data": { "storage": "x" } }),
            error: "expect.data.storage: must be a list (found \"x\")",
        },
        Case {
            pointer,
            value: json!({ "findings": { "has": ["overlaps"] } }),
            error: "expect.findings.has[0]: must be \"overlap\", \"stale-write-accepted\", \
                    \"stale-write-rejected\", \"late-write-accepted\", \"written-without-lock\", \
                    \"lost-update\", \"duplicate-effect\", \"stale-read\", \"repeated-write\", \
                    \"key-collision\", \"own-writes-reordered\", \"unavailable\", \
                    \"valid-write-rejected\", \"all-writes-rejected\", \
                    \"orphaned-lock\", \"stuck-holder\", \
                    \"unaware-holder\", \"needless-step-down\", \"work-stopped\", \"half-done\", \
                    \"expired-late\", \"lock-delay\", \"thundering-herd\", \"never-stepped-down\", \
                    \"defective-token\", \"lease-resurrected\", \"two-leaders\", \"no-leader\" or \
                    \"run-truncated\" (found \"overlaps\"; did you mean \"overlap\"?)",
        },
        Case {
            pointer,
            value: json!({ "holder_at": { "noon": "A" } }),
            error: "expect.holder_at.noon: must be a duration in d, h, m, s, ms or us, such as \
                    \"10s\", \"1m30s\" or \"250us\" (found \"noon\")",
        },
        Case {
            pointer,
            value: json!({
                "grants": [{ "client": "A", "token": null, "at": { "min": "1s" } }],
                "writes": [{ "reason": null }],
            }),
            error: NO_ERROR,
        },
    ]);
}

#[test]
fn only_the_first_node_may_be_named_service() {
    let with_nodes = |names: [&str; 3]| {
        let nodes = names.map(|name| json!({ "name": name }));
        errors(&file_with("/service", &json!({ "system": "redlock", "nodes": nodes })))
    };
    assert_eq!(with_nodes(["service", "x", "y"]), NO_ERROR);
    assert_eq!(
        with_nodes(["service", "x", "x"]),
        r#"service.nodes[2].name: duplicate name "x", already used by service.nodes[1]"#
    );
    for first in ["service", "x"] {
        let error = with_nodes([first, "service", "y"]);
        assert!(error.starts_with(r#"service.nodes[1].name: must not be "service""#), "{error}");
    }
}
