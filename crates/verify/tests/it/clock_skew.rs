//! Tests leases whose expiry is stamped with one machine's clock and compared with another's.
//!
//! The holder or the lock service *stamps* the lease with an expiry time, and a rival or the lock
//! service later *compares* that time with its own clock. The holder counts its own deadline either
//! from its request or from the timestamp.

use fastrand::Rng;
use leaseline_analysis::Analyze as _;
use leaseline_engine::model::service::System;
use leaseline_engine::run::{compile, simulate};
use leaseline_engine::scenario::{Changes, Clock};
use leaseline_engine::sim::time::{Duration, Instant};
use leaseline_engine::trace::RecordKind;
use leaseline_engine::trace::describe::plain;
use leaseline_engine::{Run, Scenario};
use leaseline_verify::advice::{NO_SEARCH, changes};
use leaseline_verify::fixtures::{gallery_document, gallery_variant, parse, run};
use leaseline_verify::random::{self, Coordinator};
use serde_json::{Value, json};

const SYSTEMS_WITH_TIMESTAMPS: [&str; 3] = ["generic", "database", "object-store"];

// JSON Pointers to the processes of a `handover`.
const SERVICE: &str = "/service";
const HOLDER: &str = "/clients/0";
const RIVAL: &str = "/clients/1";
const PROCESSES: [&str; 3] = [SERVICE, HOLDER, RIVAL];

/// The TTL in a [`handover`].
const TTL_SECONDS: i64 = 20;

/// Returns a scenario in which A holds a 20 s lease until its deadline, while B keeps asking for
/// it.
fn handover(system: &str, counted_from: &str) -> Value {
    let lease = json!({
        "loss_detection": "deadline", "counted_from": counted_from, "in_flight": "cancel",
    });
    json!({
        "leaseline": 1,
        "until": "40s",
        "service": { "system": system, "ttl": "20s" },
        "clients": [
            { "name": "A", "lease": lease, "steps": [{ "acquire": {} }, { "work": "1m" }] },
            {
                "name": "B",
                "starts": "1100ms",
                "lease": { "retry_every": "1s" },
                "steps": [{ "acquire": {} }, { "work": "1m" }],
            },
        ],
    })
}

fn set_clock(file: &mut Value, process: &str, clock: Value) {
    file.pointer_mut(process).expect("a process")["clock"] = clock;
}

/// The whole seconds at which A stopped and B got the lock.
#[derive(Debug, PartialEq, Eq)]
struct Handover {
    stop: i64,
    takeover: i64,
}

impl Handover {
    fn of(run: &Run) -> Self {
        let seconds = |at: Instant| (at.micros() / 1_000_000) as i64;
        let history = &run.report.history;
        Self {
            stop: seconds(history.beliefs().next().expect("A gets the lock").range.to),
            takeover: seconds(history.grants[1].at),
        }
    }
}

/// Returns a handover for each way to stamp, compare and count the expiry.
fn designs(system: &str) -> Vec<Value> {
    let mut designs = Vec::new();
    for stamped_by in ["service", "client"] {
        for compared_by in ["service", "client"] {
            for counted_from in ["request", "timestamp"] {
                let mut file = handover(system, counted_from);
                file["service"]["stamped_by"] = json!(stamped_by);
                file["service"]["compared_by"] = json!(compared_by);
                designs.push(file);
            }
        }
    }
    designs
}

/// Computes the handover of one of the [`designs`], given each process's offset in seconds.
fn expected_handover(file: &Value, offset_of: impl Fn(&str) -> i64) -> Handover {
    // The setting `key` chooses between the clock of `client` and that of the service.
    let offset_by = |key: &str, client| {
        offset_of(if file["service"][key] == "client" { client } else { SERVICE })
    };

    // A clock that is ahead stamps a later expiry, and reaches a given expiry earlier.
    let expiry = TTL_SECONDS + offset_by("stamped_by", HOLDER);
    let reads_timestamp = file["clients"][0]["lease"]["counted_from"] == "timestamp";
    Handover {
        stop: if reads_timestamp { expiry - offset_of(HOLDER) } else { TTL_SECONDS },
        takeover: expiry - offset_by("compared_by", RIVAL),
    }
}

#[test]
fn an_offset_moves_the_handover_or_causes_a_warning() {
    let unmoved = Handover { stop: TTL_SECONDS, takeover: TTL_SECONDS };
    for design in SYSTEMS_WITH_TIMESTAMPS.into_iter().flat_map(designs) {
        for process in PROCESSES {
            for offset in [-5, 5] {
                let mut file = design.clone();
                set_clock(&mut file, process, json!({ "offset": format!("{offset}s") }));
                let run = run(&file);
                let expected =
                    expected_handover(&file, |other| if other == process { offset } else { 0 });
                assert_eq!(Handover::of(&run), expected, "{file}");

                // The clients could swap roles. So if the design reads the clock of either client,
                // an offset that has no effect in this run need not get a warning.
                let keys = ["stamped_by", "compared_by"];
                let reads_client_clock = keys.iter().any(|key| file["service"][key] == "client");
                let could_matter = process != SERVICE && reads_client_clock;
                if expected != unmoved {
                    assert!(run.warnings.is_empty(), "{file}");
                } else if !could_matter {
                    assert_eq!(run.warnings.len(), 1, "{file}");
                }
            }
        }
    }
}

#[test]
fn drift_and_steps_move_a_comparison_of_wall_clocks() {
    for system in SYSTEMS_WITH_TIMESTAMPS {
        let handover_with = |process, clock: &Value, deadline_clock: &str| {
            let mut file = handover(system, "timestamp");
            file["service"]["compared_by"] = json!("client");
            file["clients"][0]["lease"]["deadline_clock"] = json!(deadline_clock);
            set_clock(&mut file, process, clock.clone());
            Handover::of(&run(&file))
        };
        let forward = json!({ "steps": [{ "at": "3s", "by": "5s" }] });
        let back = json!({ "steps": [{ "at": "3s", "by": "-5s" }] });

        // A clock that is set back by 5 s, or runs 20% slow, stretches 20 s to 25 s.
        assert_eq!(handover_with(HOLDER, &back, "wall").stop, 25);
        assert_eq!(handover_with(HOLDER, &back, "monotonic").stop, 20);
        assert_eq!(handover_with(HOLDER, &json!({ "rate_ppm": -200_000 }), "wall").stop, 25);

        // A jump of 5 s shortens 20 s to 15 s, and a clock that runs 25% fast shortens it to 16 s.
        assert_eq!(handover_with(RIVAL, &forward, "wall").takeover, 15);
        let fast = json!({ "rate_ppm": 250_000 });
        assert_eq!(handover_with(RIVAL, &fast, "wall").takeover, 16);

        let after_stamping = handover_with(SERVICE, &forward, "wall");
        assert_eq!(after_stamping, Handover { stop: TTL_SECONDS, takeover: TTL_SECONDS });
    }
}

#[test]
fn each_renewal_gives_the_holder_a_new_timestamp() {
    for renewal_mode in ["grant", "reacquire", "overwrite"] {
        let mut file = handover("generic", "timestamp");
        file["clients"][0]["lease"]["renew_every"] = json!("4s");
        file["clients"][0]["lease"]["renewal_mode"] = json!(renewal_mode);
        file["faults"] = json!([{ "at": "10s", "partition": "A" }]);
        set_clock(&mut file, HOLDER, json!({ "offset": "-5s" }));
        let history = run(&file).report.history;
        let stop = history.clients[0].beliefs.last().expect("A gets the lock").range.to;
        // The last renewal is at 8 s and lasts 20 s, and the holder's clock is 5 s behind.
        assert_eq!(stop.micros() / 1_000_000, 8 + 20 + 5, "{renewal_mode}");
    }
}

#[test]
fn a_token_or_a_lock_check_rejects_a_holder_that_a_fast_clock_replaced() {
    for (system, check) in [("generic", "lock-key"), ("database", "lock-key"), ("generic", "token")]
    {
        let mut file = handover(system, "request");
        file["service"]["compared_by"] = json!("client");
        file["resources"] = json!([{ "name": "storage", "check": check }]);
        file["clients"][0]["steps"] =
            json!([{ "acquire": {} }, { "work": "15s" }, { "write": "a" }]);
        file["clients"][1]["steps"] =
            json!([{ "acquire": {} }, { "write": "b" }, { "work": "1m" }]);
        set_clock(&mut file, RIVAL, json!({ "offset": "10s" }));
        let story = story(&parse(&file));
        assert!(story.starts_with("Harmless: Storage rejected A's late write."), "{story}");
        assert!(story.contains("a new grant replaced it"), "{story}");
    }
}

#[test]
fn a_retry_adopts_its_own_lock_when_clients_compare_the_expiry() {
    let mut file = handover("object-store", "request");
    file["service"]["compared_by"] = json!("client");
    file["clients"][0]["lease"] = json!({ "unknown_acquire": "adopt", "request_timeout": "1s" });
    file["faults"] = json!([{ "drop": { "message": "A.acquire#1.reply" } }]);
    let history = run(&file).report.history;
    let start = history.clients[0].beliefs.first().map(|belief| belief.range.from);
    // The timeout of 1 s, plus the round trip of the retry.
    assert_eq!(start, Some(Instant::ZERO + Duration::from_millis(1002)));
}

/// Returns the headline, the chain and the notes of a scenario's run.
fn story(scenario: &Scenario) -> String {
    plain(&scenario.explain().expect("a valid scenario").description())
}

/// Leaves each client only its first and last step, so that two leaders overlap without writing.
fn without_writes(mut scenario: Scenario) -> Scenario {
    for client in &mut scenario.clients {
        let last = client.steps.len() - 1;
        client.steps.drain(1..last);
    }
    // The leader now works through the time at which it used to write.
    let work = Changes::single("/clients/0/steps/1/work", "90s".into());
    work.apply(&scenario).expect("the last step is work")
}

#[test]
fn the_story_names_the_wrong_clock() {
    let stories = [
        gallery_variant("ddia-lease-loop", "clock 15 s behind"),
        without_writes(gallery_document("morling-clocks").scenario),
        without_writes(gallery_variant("morling-clocks", "other ahead")),
        without_writes(gallery_variant(
            "morling-clocks",
            "leader behind, as a row that it stamps itself",
        )),
    ];
    insta::assert_snapshot!(stories.each_ref().map(story).join("\n\n"));
}

#[test]
fn a_clock_is_not_blamed_for_an_overlap_that_a_pause_caused() {
    let mut file = handover("generic", "timestamp");
    file["clients"][0]["pauses"] = json!([{ "at": "1s", "for": "35s" }]);
    set_clock(&mut file, HOLDER, json!({ "offset": "-5s" }));
    let report = parse(&file).explain().expect("a valid scenario").report;
    assert!(!report.overlaps.is_empty());
    assert!(report.causes.iter().all(|cause| !cause.path.contains("clock")));
}

#[test]
fn a_remedy_stops_the_holder_from_trusting_the_timestamp() {
    let scenario = gallery_variant("ddia-lease-loop", "clock 15 s behind");
    let remedies = changes(&scenario, NO_SEARCH);
    let remedy = remedies.iter().find(|remedy| remedy.id == "server-clock").expect("a remedy");
    assert!(remedy.scenario.run().unwrap().report.overlaps.is_empty());
}

/// Returns the times and processes of a run's records, with the notes. The contents of messages are
/// left out, because they include clock readings.
fn behavior(scenario: &Scenario) -> Vec<String> {
    let plan = compile(scenario).expect("a valid scenario").plan;
    let records = simulate(&plan).records.into_iter();
    let events = records.map(|record| match record.kind {
        RecordKind::Note { .. } => format!("{record:?}"),
        _ => format!("{:?} {:?}", record.at, record.process),
    });
    events.collect()
}

/// Removes the offsets that are said to have no effect, and asserts that the run stays the same.
/// Returns their number.
fn assert_warnings_are_true(scenario: &Scenario) -> usize {
    let compiled = compile(scenario).expect("a valid scenario");
    // The default end of a run depends on the clock errors, so give both runs the same end.
    let original = Scenario { until: Some(compiled.plan.until()), ..scenario.clone() };

    // `correct` removes the offset of the clock at `path` if a warning says that it has no effect.
    let mut corrected = original.clone();
    let mut count = 0;
    let mut correct = |path: String, clock: &mut Clock| {
        let prefix = format!("{path}.clock.offset: has no effect");
        if compiled.warnings.iter().any(|warning| warning.to_string().starts_with(&prefix)) {
            clock.offset = None;
            count += 1;
        }
    };

    correct("service".to_owned(), &mut corrected.service.clock);
    for (index, node) in corrected.service.nodes.iter_mut().enumerate() {
        correct(format!("service.nodes[{index}]"), &mut node.clock);
    }
    let replicas = corrected.group.iter_mut().flat_map(|group| &mut group.replicas);
    for (index, replica) in replicas.enumerate() {
        correct(format!("group.replicas[{index}]"), &mut replica.clock);
    }
    for (index, client) in corrected.clients.iter_mut().enumerate() {
        correct(format!("clients[{index}]"), &mut client.clock);
    }

    let file = || leaseline_engine::scenario::print(&original);
    assert!(count == 0 || behavior(&original) == behavior(&corrected), "{}", file());
    count
}

#[test]
fn every_lock_service_says_that_it_ignores_offsets_by_default() {
    for system in System::ALL {
        let mut file = handover(system.keyword, "request");
        for (process, offset) in PROCESSES.into_iter().zip(["-1h1ms", "7300ms", "-9100ms"]) {
            set_clock(&mut file, process, json!({ "offset": offset }));
        }
        assert_eq!(assert_warnings_are_true(&parse(&file)), PROCESSES.len(), "{system:?}");
    }
}

#[test]
fn an_offset_that_is_said_to_have_no_effect_has_none_in_random_scenarios() {
    let mut count = 0;
    for seed in 0..80 {
        let mut rng = Rng::with_seed(seed);
        let choices: Vec<u32> = (0..600).map(|_| rng.u32(..)).collect();
        let coordinator = if seed % 8 == 0 { Coordinator::Raft } else { Coordinator::Lock };
        count += assert_warnings_are_true(&random::document(coordinator, &choices).scenario);
    }
    // The test proves little unless many offsets got the warning.
    assert!(count > 20, "{count}");
}

#[test]
fn a_jump_of_a_clock_that_the_client_never_reads_gets_a_warning() {
    let warnings = |lease: Value| {
        let client = json!({
            "name": "A",
            "clock": { "steps": [{ "at": "1s", "by": "-5s" }] },
            "lease": lease,
            "steps": [{ "acquire": {} }, { "work": "12s" }, { "check": "local" }],
        });
        parse(&json!({ "leaseline": 1, "clients": [client] })).run().unwrap().warnings
    };
    assert!(
        warnings(json!({}))[0].to_string().starts_with("clients[0].clock.steps: has no effect")
    );
    assert_eq!(warnings(json!({ "deadline_clock": "wall" })), []);
}
