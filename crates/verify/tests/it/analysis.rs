//! The rules of the guarantee analysis, and the promises of the lock services behind them.
//!
//! The analysis decides without simulating whether a check guards every read and write. If so, the
//! design is *covered*, perhaps under *assumptions* such as "the resource remembers its highest
//! token". Otherwise, each unguarded access has a *gap*, which says why.

use std::collections::BTreeSet;

use leaseline_analysis::Analyze as _;
use leaseline_analysis::explore::Options;
use leaseline_analysis::guarantee::{Gap, Guarantee, assumption_ids};
use leaseline_engine::sim::protocol::SafetyRule;
use leaseline_engine::{Document, Scenario, Verdict};
use leaseline_verify::files;
use serde_json::{Value, json};

/// The position of the write in the program "acquire write".
const WRITE_STEP: usize = 1;

fn parse(mut file: Value) -> Scenario {
    file["leaseline"] = json!(1);
    Document::from_value(file).unwrap_or_else(|errors| panic!("{errors}")).scenario
}

fn analyze(file: &Value) -> Guarantee {
    parse(file.clone()).guarantee().expect("a valid scenario")
}

/// The IDs of the assumptions if a design is covered, or else its first gap.
type Coverage = Result<Vec<&'static str>, Gap>;

fn coverage(file: &Value) -> Coverage {
    let guarantee = analyze(file);
    let ids: Vec<_> = guarantee.assumptions.iter().map(|assumption| assumption.id).collect();
    assert!(ids.iter().all(|id| assumption_ids().contains(id)), "{ids:?}");
    guarantee.gaps().next().map_or(Ok(ids), |(_, gap)| Err(gap))
}

/// Asserts that the design is covered under exactly these assumptions, and does no harm in its run.
#[track_caller]
fn assert_covered_and_harmless(file: &Value, assumptions: &[&'static str]) {
    assert_eq!(coverage(file), Ok(assumptions.to_vec()));
    assert!(!does_harm(file), "{file}");
}

/// Asserts that the analysis finds `gap`, and that the run shows the gap to be real.
#[track_caller]
fn assert_harmful_gap(file: &Value, gap: Gap) {
    assert_eq!(coverage(file), Err(gap));
    assert!(does_harm(file), "{file}");
}

fn does_harm(file: &Value) -> bool {
    parse(file.clone()).run().expect("a valid scenario").report.verdict == Verdict::Harmful
}

/// Expands a program written as words, with one step for each word. A duration stands for a `work`
/// step, and `none` and `reread` for a write with that choice of token.
fn steps(program: &str) -> Value {
    let step = |word| match word {
        "acquire" | "release" | "read" | "exit" => json!({ word: {} }),
        "try" => json!({ "try_acquire": { "else": "continue" } }),
        "cached" => json!({ "read": { "served_by": "own-copy" } }),
        "write" => json!({ "write": "value" }),
        "update" => json!({ "write": { "value": "value", "depends_on_read": true } }),
        "add" => json!({ "write": { "add": 1 } }),
        "add-again" => json!({ "write": { "add": 1, "else": "again" } }),
        "update-again" => {
            json!({ "write": { "value": "value", "depends_on_read": true, "else": "again" } })
        }
        "try-or-exit" => json!({ "try_acquire": {} }),
        "none" | "reread" => json!({ "write": { "value": "value", "token": word } }),
        duration => json!({ "work": duration }),
    };
    program.split(' ').map(step).collect()
}

/// Returns a design in which A runs `program`, and B starts the same program two seconds later.
fn design(system: &str, check: &str, program: &str) -> Value {
    json!({
        "service": { "system": system },
        "resources": [{ "name": "storage", "kind": "register", "check": check }],
        "clients": [
            { "name": "A", "steps": steps(program) },
            { "name": "B", "starts": "2s", "steps": steps(program) },
        ],
    })
}

/// Returns a [`design`] in which A is paused for `duration` between its acquire and its write.
fn paused_writer(system: &str, check: &str, duration: &str) -> Value {
    let mut file = design(system, check, "acquire 3s write release");
    file["clients"][0]["pauses"] = json!([{ "at": "1s", "for": duration }]);
    file
}

#[test]
fn a_fence_is_only_as_good_as_the_tokens() {
    let cases = [
        (json!({ "system": "etcd" }), Ok(vec![])),
        (json!({ "system": "database" }), Ok(vec!["delete-record", "replica-failover"])),
        (json!({ "system": "kafka" }), Ok(vec!["expire-id"])),
        // The highest epoch of a Kafka producer, after which the epochs start over.
        (json!({ "system": "kafka", "first_token": 32_766 }), Err(Gap::TokensRepeat)),
        (json!({ "system": "kubernetes" }), Ok(vec!["delete-record"])),
        (json!({ "system": "kubernetes", "token_field": "resource-version" }), Ok(vec![])),
        (json!({ "system": "consul", "behavior": "delete" }), Err(Gap::TokensRepeat)),
        (json!({ "system": "redlock" }), Err(Gap::NoToken)),
        (
            json!({ "system": "redis", "token": "counter", "appendonly": "yes" }),
            Err(Gap::TokensReset("failover")),
        ),
        (
            json!({ "system": "zookeeper", "token_from": "sequence" }),
            Err(Gap::TokensReset("delete-parent")),
        ),
    ];
    for (service, expected) in cases {
        let mut file = design("generic", "token", "acquire write");
        file["service"] = service;
        // The cases list only the faults that reset the tokens. Every fence also assumes that the
        // resource remembers its highest token.
        let expected = expected.map(|resets| [resets, vec!["durable-fence"]].concat());
        assert_eq!(coverage(&file), expected, "{file}");
    }
}

#[test]
fn coverage_depends_on_the_order_of_the_steps() {
    struct Case {
        check: &'static str,
        program: &'static str,
        expected: Coverage,
    }

    let cases = [
        Case { check: "lock-key", program: "acquire read update", expected: Ok(vec![]) },
        Case {
            check: "lock-key",
            program: "read acquire update",
            expected: Err(Gap::ReadOutsideLock),
        },
        Case {
            check: "lock-key",
            program: "acquire read release acquire update",
            expected: Err(Gap::ReadOutsideLock),
        },
        Case {
            check: "lock-key",
            program: "acquire write write",
            expected: Ok(vec!["own-writes-in-order"]),
        },
        Case { check: "lock-key", program: "acquire write cached", expected: Err(Gap::CachedRead) },
        Case { check: "token", program: "acquire read update", expected: Err(Gap::ReadNotFenced) },
        Case {
            check: "token",
            program: "read acquire update",
            expected: Err(Gap::ReadOutsideLock),
        },
        Case { check: "token", program: "acquire reread", expected: Err(Gap::TokenReread) },
        Case { check: "token", program: "acquire none", expected: Err(Gap::NoToken) },
        Case { check: "token", program: "write acquire", expected: Err(Gap::NoLock) },
        Case { check: "token", program: "try write", expected: Ok(vec!["durable-fence"]) },
        Case { check: "token", program: "acquire release try write", expected: Err(Gap::NoLock) },
        Case { check: "version", program: "read update", expected: Ok(vec![]) },
        Case { check: "version", program: "acquire read write", expected: Err(Gap::BlindVersion) },
        Case { check: "none", program: "acquire exit write", expected: Ok(vec![]) },
    ];

    for Case { check, program, expected } in cases {
        assert_eq!(coverage(&design("etcd", check, program)), expected, "{check}: {program}");
    }
}

#[test]
fn only_a_version_orders_two_additions_under_one_grant() {
    let gap = |check, program| {
        let mut file = design("generic", check, program);
        file["resources"][0]["initial"] = json!(100);
        coverage(&file).err()
    };
    assert_eq!(gap("lock-key", "acquire read add add"), Some(Gap::OwnWritesUnordered));
    assert_eq!(gap("lock-key", "acquire read add acquire read add"), None);
    assert_eq!(gap("version", "acquire read add add"), None);
}

#[test]
fn a_renewal_that_retakes_the_lock_defeats_a_transaction() {
    for (mode, gap) in [("reacquire", Gap::TokenChanges), ("overwrite", Gap::GrantRevived)] {
        let mut file = design("generic", "lock-key", "acquire read 3s update release");
        file["clients"][0]["lease"] = json!({ "renew_every": "3s", "renewal_mode": mode });
        file["clients"][0]["pauses"] = json!([{ "at": "1s", "for": "20s" }]);
        assert_harmful_gap(&file, gap);
    }
}

#[test]
fn an_effect_needs_one_key_that_is_never_forgotten() {
    // A writes the value "a" with the key "1", and B writes the given value and key.
    let b_writes = |value: &str, key: &str| {
        let mut file = design("redis", "idempotency-key", "acquire write");
        file["resources"][0]["kind"] = json!("effects");
        file["clients"][0]["steps"][WRITE_STEP]["write"] =
            json!({ "value": "a", "idempotency_key": "1" });
        file["clients"][1]["steps"][WRITE_STEP]["write"] =
            json!({ "value": value, "idempotency_key": key });
        file
    };

    assert_eq!(coverage(&b_writes("a", "2")), Err(Gap::KeysDiffer));
    assert_eq!(coverage(&b_writes("b", "1")), Ok(vec!["keys-kept"]));

    // B now sends both values under one key: A's write takes the place of B's acquire.
    let mut file = b_writes("b", "1");
    file["clients"][1]["steps"][0] = file["clients"][0]["steps"][WRITE_STEP].clone();
    assert_eq!(coverage(&file), Err(Gap::KeyReused));

    // Both clients perform the same effect, which A computes from a read.
    let mut file = b_writes("a", "1");
    file["clients"][0]["steps"][WRITE_STEP]["write"]["depends_on_read"] = json!(true);
    assert_eq!(coverage(&file), Ok(vec!["keys-kept"]));

    file["resources"][0]["retention"] = json!("2h");
    let limit = "A's write to storage is safe unless a repeat comes more than 2\u{a0}h later.";
    assert_eq!(analyze(&file).reason, limit);
}

#[test]
fn a_fault_in_the_scenario_is_not_assumed_away() {
    struct Case<'a> {
        system: &'static str,
        check: &'static str,
        fault: &'a Value,
        /// The ID of the assumption that the fault breaks.
        assumption: &'static str,
    }

    let failover = json!({ "at": "1s", "service": "failover" });
    let restart = json!({ "at": "20s", "forget_fence": { "resource": "storage" } });
    let expiry = json!({ "at": "1s", "service": "expire-id" });
    let cases = [
        Case {
            system: "database",
            check: "token",
            fault: &failover,
            assumption: "replica-failover",
        },
        Case {
            system: "database",
            check: "lock-key",
            fault: &failover,
            assumption: "replica-failover",
        },
        Case { system: "database", check: "token", fault: &restart, assumption: "durable-fence" },
        Case { system: "kafka", check: "token", fault: &expiry, assumption: "expire-id" },
    ];

    for Case { system, check, fault, assumption } in cases {
        // Without the fault, the design is covered under the assumption.
        let mut file = paused_writer(system, check, "20s");
        file["clients"][1]["steps"] = steps("acquire write");
        file["clients"][1]["starts"] = json!("15s");
        assert!(coverage(&file).is_ok_and(|ids| ids.contains(&assumption)), "{file}");
        assert!(!does_harm(&file), "{file}");

        file["faults"] = json!([fault]);
        assert!(coverage(&file).is_err(), "{file}");
        assert!(does_harm(&file), "{file}");
        assert_eq!(analyze(&file).broken[0].id, assumption);
    }
}

#[test]
fn lease_reads_need_every_rule_and_bounded_relative_drift() {
    let mut file = json!({
        "group": {
            "replicas": [{ "name": "A" }, { "name": "B" }, { "name": "C" }],
            "reads": "lease",
        },
        "clients": [{ "name": "client", "steps": steps("write read") }],
    });
    file["group"]["replicas"][1]["clock"] = json!({ "rate_ppm": 100_000 });
    assert_eq!(coverage(&file), Ok(vec!["bounded-drift", "clocks-run"]));

    file["group"]["replicas"][0]["pauses"] =
        json!([{ "at": "1s", "for": "1s", "cause": "suspend" }]);
    assert_eq!(coverage(&file), Err(Gap::ClockStops));

    // The default allowance is 100,000 ppm, and the clocks now differ by one more.
    file["group"]["replicas"][0]["clock"] = json!({ "rate_ppm": -1 });
    assert_eq!(coverage(&file), Err(Gap::ClockDrift));

    file["group"]["without"] = json!(["quiet-restart"]);
    assert_eq!(coverage(&file), Err(Gap::RuleOff(SafetyRule::QuietRestart)));

    file["group"]["reads"] = json!("read-index");
    assert_eq!(coverage(&file), Ok(vec![]));
}

#[test]
fn azure_accepts_a_write_from_an_earlier_lease_with_the_same_id() {
    let mut file = design("azure-blob", "lock-key", "try-or-exit write release");
    file["clients"][1]["starts"] = json!("6s");
    file["faults"] = json!([{ "delay": { "message": "A.write#1", "by": "20s" } }]);
    assert_covered_and_harmless(&file, &["fresh-identity"]);

    // A holds the lease again, under the same ID, when its delayed write arrives.
    file["clients"][0]["steps"] = steps("acquire write release 5s acquire");
    assert_harmful_gap(&file, Gap::ComparesIdentity);
}

#[test]
fn a_shared_identity_defeats_checks_that_rely_on_it() {
    let shared = |system, check| {
        let mut file = paused_writer(system, check, "30s");
        file["clients"][1]["steps"] = steps("acquire write");
        file["clients"][0]["identity"] = json!("host");
        file["clients"][1]["identity"] = json!("host");
        file
    };
    assert!(does_harm(&shared("dynamodb", "lock-key")));
    assert_eq!(coverage(&shared("dynamodb", "lock-key")), Err(Gap::ComparesIdentity));
    assert_eq!(coverage(&shared("kubernetes", "token")), Err(Gap::TokensRepeat));
    assert_eq!(coverage(&shared("kafka-group", "token")), Err(Gap::SharedSession));
    assert_eq!(coverage(&shared("redis", "lock-key")), Ok(vec!["no-resend"]));
}

#[test]
fn a_kafka_consumer_that_rejoins_can_commit_unless_it_captured_its_generation() {
    let mut file = paused_writer("kafka-group", "lock-key", "60s");
    assert_harmful_gap(&file, Gap::ComparesMembership);

    file["service"]["group_metadata"] = json!("captured");
    assert_covered_and_harmless(&file, &["read-committed", "rebalance-listener"]);
}

#[test]
fn a_classic_kafka_consumer_rejoins_only_when_it_polls() {
    let mut file = paused_writer("kafka-group", "lock-key", "60s");
    file["service"]["protocol"] = json!("classic");
    assert_covered_and_harmless(&file, &["read-committed", "no-poll-before-commit"]);

    // A consumer polls while it waits. Add a wait between the work and the write.
    file["clients"][0]["steps"].as_array_mut().unwrap().insert(2, json!({ "wait": "1s" }));
    assert_harmful_gap(&file, Gap::ComparesMembership);
}

#[test]
fn a_delayed_kafka_commit_carries_the_generation_with_which_it_was_sent() {
    let mut file = design("kafka-group", "lock-key", "acquire write");
    file["faults"] = json!([
        { "delay": { "message": "A.write#1", "by": "20s" } },
        { "at": "500ms", "service": "admin-release" },
    ]);
    assert!(!does_harm(&file));
}

#[test]
fn the_cleanup_of_an_empty_kafka_group_resets_the_generation() {
    let mut file = paused_writer("kafka-group", "token", "15m");
    assert!(!does_harm(&file));

    // An empty group is cleaned up every 10 minutes.
    file["clients"][1]["starts"] = json!("12m");
    assert_harmful_gap(&file, Gap::TokensReset("delete-group"));
}

#[test]
fn a_kubernetes_leader_that_silently_retakes_the_lease_keeps_its_token() {
    let mut file = design("kubernetes", "token", "acquire read 3s update release");
    file["resources"][0]["fence_on"] = json!("reads-and-writes");
    file["clients"][0]["pauses"] = json!([{ "at": "1s", "for": "100s" }]);
    assert!(coverage(&file).is_ok());
    assert!(!does_harm(&file));
}

#[test]
fn a_restarted_client_does_not_inherit_its_advisory_lock() {
    let mut file = design("advisory-lock", "lock-key", "acquire read add");
    file["resources"][0]["initial"] = json!(100);
    file["faults"] = json!([
        { "duplicate": { "message": "A.write#1", "after": "10s" } },
        { "at": "1s", "for": "2s", "partition": "A" },
        { "at": "2s", "crash": { "process": "A", "restart_after": "2s" } },
    ]);
    assert!(coverage(&file).is_ok());
    assert!(!does_harm(&file));
}

#[test]
fn a_persistent_redis_counter_is_lost_in_a_failover_but_not_in_a_restart() {
    let mut file = design("redis", "token", "acquire 1s write release");
    file["service"] = json!({ "system": "redis", "token": "counter", "appendonly": "yes" });
    let sentence = parse(file).explore(Options::default()).expect("a valid scenario").sentence;
    assert!(sentence.starts_with("A failover to a replica"), "{sentence}");
}

#[test]
fn a_client_that_may_be_granted_the_lock_twice_cannot_rely_on_its_owner_id() {
    struct Case {
        program: &'static str,
        lease: Value,
        expected: Coverage,
    }

    // A request that is sent again after a timeout can be granted a second time, with the same ID.
    let gap = Err(Gap::ComparesIdentity);
    let cases = [
        Case {
            program: "try-or-exit write",
            lease: json!({}),
            expected: Ok(vec!["fresh-identity"]),
        },
        Case {
            program: "try-or-exit write",
            lease: json!({ "retries": 1 }),
            expected: gap.clone(),
        },
        Case {
            program: "try-or-exit write",
            lease: json!({ "unknown_acquire": "adopt" }),
            expected: gap.clone(),
        },
        Case { program: "acquire write", lease: json!({}), expected: gap.clone() },
        Case {
            program: "acquire write",
            lease: json!({ "on_unanswered_acquire": "fail" }),
            expected: Ok(vec!["fresh-identity"]),
        },
        Case {
            program: "acquire write",
            lease: json!({ "request_timeout": "never" }),
            expected: Ok(vec!["fresh-identity"]),
        },
    ];

    for Case { program, lease, expected } in cases {
        let mut file = design("azure-blob", "lock-key", program);
        file["clients"][0]["lease"] = lease.clone();
        file["clients"][1]["lease"] = lease;
        assert_eq!(coverage(&file), expected, "{file}");
    }
}

#[test]
fn jumps_and_restarts_are_paths_like_any_other() {
    let gap = |program, lease: Value| {
        let mut file = design("generic", "token", program);
        file["resources"][0]["fence_on"] = json!("reads-and-writes");
        file["clients"][0]["lease"] = lease;
        coverage(&file).err()
    };
    assert_eq!(gap("acquire read update-again", json!({})), None);
    assert_eq!(gap("try write", json!({ "on_loss": "restart" })), Some(Gap::NoLock));
    assert_eq!(gap("try write", json!({ "after_restart": "believe" })), Some(Gap::NoLock));
    assert_eq!(gap("acquire read update", json!({ "on_loss": "restart" })), None);

    // If `try` is denied and the update fails, `again` jumps back to the read. Only that path
    // reaches the first write without the lock.
    let mut file = design("generic", "token", "acquire read write release try update-again");
    let gaps: Vec<_> =
        analyze(&file).gaps().map(|(access, gap)| (access.step.index(), gap)).collect();
    let first_write = 2;
    assert!(gaps.contains(&(first_write, Gap::NoLock)), "{gaps:?}");

    // Without the jump, only the update has a gap.
    file["clients"][0]["steps"] = steps("acquire read write release try update");
    file["clients"][1]["steps"] = steps("acquire write");
    let last_write = 5;
    assert!(analyze(&file).gaps().all(|(access, _)| access.step.index() == last_write));
}

#[test]
fn else_again_must_not_repeat_an_addition_that_succeeded() {
    struct Case {
        system: &'static str,
        checks: Value,
        program: &'static str,
        retries: u32,
        expected: Option<Gap>,
    }

    let gap = Some(Gap::CountedTwice);
    let cases = [
        Case {
            system: "generic",
            checks: json!("version"),
            program: "read add-again",
            retries: 0,
            expected: None,
        },
        Case {
            system: "generic",
            checks: json!("version"),
            program: "read add-again",
            retries: 1,
            expected: gap,
        },
        Case {
            system: "generic",
            checks: json!("version"),
            program: "read add add-again",
            retries: 0,
            expected: gap,
        },
        Case {
            system: "generic",
            checks: json!("token"),
            program: "acquire read add-again",
            retries: 1,
            expected: None,
        },
        Case {
            system: "etcd",
            checks: json!("lock-key"),
            program: "acquire read add-again",
            retries: 1,
            expected: None,
        },
        Case {
            system: "database",
            checks: json!("lock-key"),
            program: "acquire read add-again",
            retries: 0,
            expected: gap,
        },
        Case {
            system: "database",
            checks: json!(["token", "lock-key"]),
            program: "acquire read add-again",
            retries: 0,
            expected: gap,
        },
    ];

    for Case { system, checks, program, retries, expected } in cases {
        let mut file = design(system, "none", program);
        file["resources"][0] = json!({
            "name": "storage",
            "check": checks,
            "initial": 0,
            "fence_on": "reads-and-writes",
        });
        file["clients"][0]["lease"] = json!({ "retries": retries });
        assert_eq!(coverage(&file).err(), expected, "{file}");
    }
}

#[test]
fn a_log_with_one_operation_needs_only_its_key() {
    let mut file = design("generic", "idempotency-key", "acquire write");
    file["resources"][0]["kind"] = json!("log");
    for (client, value) in ["mail from A", "mail from B"].into_iter().enumerate() {
        file["clients"][client]["steps"][WRITE_STEP]["write"] =
            json!({ "value": value, "idempotency_key": "mail" });
    }
    assert_eq!(coverage(&file), Ok(vec!["keys-kept"]));

    file["clients"][1]["steps"][WRITE_STEP]["write"]["idempotency_key"] = json!("another mail");
    assert_eq!(coverage(&file), Err(Gap::Unchecked));
}

#[test]
fn a_guarantee_that_depends_on_timing_does_not_claim_to_survive_every_delay() {
    assert_eq!(
        analyze(&design("etcd", "token", "acquire write")).reason,
        "The fence at storage rejects writes with an old token, so no pause or delay can let a \
         stale write through."
    );
    assert_eq!(
        analyze(&design("etcd", "token", "acquire write write")).reason,
        "The fence at storage rejects writes with an old token. The protection lasts as long as each \
         holder's own writes arrive in order."
    );

    let lease_reads = json!({
        "group": {
            "replicas": [{ "name": "A" }, { "name": "B" }, { "name": "C" }],
            "reads": "lease",
        },
        "clients": [{ "name": "client", "steps": steps("write read") }],
    });
    assert!(
        analyze(&lease_reads).reason.ends_with("as long as the clocks stay within their limits.")
    );
}

/// Whoever adds a key or keyword to the format must decide whether it affects the analysis, and
/// record that in `analysis.txt`. The compiler forces this only for the fields of a struct. This
/// test also sees the settings and faults that a lock service declares in a table.
#[test]
fn every_key_and_keyword_of_a_scenario_has_been_considered() {
    const LIST: &str = "crates/verify/tests/it/analysis.txt";
    let text = files::read(LIST);
    let lines = text.lines().filter(|line| !line.starts_with('#'));
    let considered: BTreeSet<_> =
        lines.flat_map(str::split_whitespace).map(str::to_owned).collect();

    let schema = leaseline_engine::scenario::schema();
    let mut terms = BTreeSet::new();
    collect_terms(&schema, &schema, "Scenario", &mut terms);

    let new: Vec<_> = terms.difference(&considered).collect();
    assert!(
        new.is_empty(),
        "decide what {new:?} means for the guarantee analysis, and say so in {LIST}"
    );
    let removed: Vec<_> = considered.difference(&terms).collect();
    assert!(removed.is_empty(), "remove {removed:?} from {LIST}");
}

/// Adds `Type.key` for each key in `schema`, and `Type.key=keyword` for each keyword.
fn collect_terms(root: &Value, schema: &Value, path: &str, terms: &mut BTreeSet<String>) {
    // These describe runs instead of changing them. A preset only sets other keys.
    const NOT_PART_OF_A_DESIGN: [&str; 4] =
        ["Scenario.expect", "Scenario.lesson", "Scenario.variants", "Service.preset"];
    if NOT_PART_OF_A_DESIGN.contains(&path) {
        return;
    }

    // Follow a reference to another type, unless a type refers to itself, as a step does in
    // `repeat`.
    let referenced = schema["$ref"].as_str().and_then(|target| target.strip_prefix("#/$defs/"));
    if let Some(name) = referenced.filter(|name| !path.starts_with(&format!("{name}."))) {
        collect_terms(root, &root["$defs"][name], name, terms);
    }

    for (key, value) in schema["properties"].as_object().into_iter().flatten() {
        let path = format!("{path}.{key}");
        collect_terms(root, value, &path, terms);
        terms.insert(path);
    }

    let keywords = schema["enum"].as_array().into_iter().flatten().filter_map(Value::as_str);
    terms.extend(keywords.map(|keyword| format!("{path}={keyword}")));

    let alternatives =
        ["anyOf", "oneOf"].into_iter().filter_map(|key| schema[key].as_array()).flatten();
    for inner in alternatives.chain(schema.get("items")) {
        collect_terms(root, inner, path, terms);
    }
}

/// A late response to a background lock request once replaced the program's token.
#[test]
fn a_lock_that_is_regained_in_the_background_does_not_change_the_programs_token() {
    let mut file = design("zookeeper", "token", "acquire read 20s add release");
    file["service"]["ttl"] = json!("9s");
    file["resources"][0]["initial"] = json!(100);
    file["resources"][0]["fence_on"] = json!("reads-and-writes");
    file["clients"][0]["pauses"] = json!([{ "at": "1s", "for": "15s" }]);
    file["clients"][1] =
        json!({ "name": "B", "starts": "1s", "steps": steps("acquire read 1s add release") });
    file["faults"] = json!([
        { "delay": { "message": "A.renew#2.reply", "by": "6500ms" } },
        { "delay": { "message": "A.renew#4", "by": "2s" } },
    ]);
    assert!(coverage(&file).is_ok());
    assert!(!does_harm(&file));
}

#[test]
fn a_renewal_that_recognizes_its_owner_name_can_revive_a_replaced_grant() {
    let mut file = design("dynamodb", "lock-key", "acquire read 15s update release");
    let lease =
        json!({ "renewal_mode": "owner", "request_timeout": "2s", "acquire_timeout": "never" });
    file["service"]["condition"] = json!("nonce");
    file["clients"][0]["lease"] = lease.clone();
    file["clients"][0]["pauses"] = json!([{ "at": "1s", "for": "30s" }]);
    file["clients"][1] = json!({
        "name": "B",
        "starts": "1s",
        "lease": lease,
        "steps": steps("acquire read 1s update release"),
    });
    file["faults"] = json!([{ "drop": { "message": "A.renew#1.try2.reply" } }]);
    assert_harmful_gap(&file, Gap::GrantRevived);
}

#[test]
fn tokens_that_start_over_after_idle_days_are_a_matter_of_timing() {
    let guarantee = analyze(&design("kafka", "token", "acquire write"));
    assert!(guarantee.depends_on_timing && !guarantee.reason.contains("no pause or delay"));
}

#[test]
fn a_term_does_not_order_a_retried_write_and_another_clients_write() {
    let replicas = ["R1", "R2", "R3"].map(|name| json!({ "name": name }));
    let mut file = json!({
        "group": { "replicas": replicas, "writes_to": "storage" },
        "resources": [{ "name": "storage", "kind": "register", "check": "token" }],
        "clients": [
            { "name": "A", "lease": { "retries": 0 }, "steps": [{ "write": "old" }] },
            { "name": "B", "lease": { "retries": 0 }, "steps": [{ "write": "new" }] },
        ],
    });
    assert_eq!(coverage(&file), Ok(vec!["durable-fence"]));

    file["clients"][0]["lease"]["retries"] = json!(1);
    assert_eq!(coverage(&file), Ok(vec!["durable-fence", "own-writes-in-order"]));
}
