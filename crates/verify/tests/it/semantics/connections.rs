//! Retransmission, refused connections and backoff.

use leaseline_design::availability::{AvailabilityMetric, Design, FigureValue};
use leaseline_engine::Run;
use leaseline_engine::run::compile;
use leaseline_engine::sim::protocol::{Note, RequestError};
use leaseline_engine::sim::time::{Duration, Instant};
use leaseline_engine::trace::RecordKind;
use leaseline_verify::fixtures::{parse, run};
use serde_json::{Value, json};

use Outcome::{Granted, Refused, TimedOut};

/// Returns the arrival times of the first three renewals in milliseconds, given a partition from
/// 0.5 s to 2.7 s. A renewal that never arrives gives `None`.
fn renewal_arrivals(transport: &str, timeout: &str) -> Vec<Option<u64>> {
    let lease = json!({
        "renew_every": "1s",
        "renewal_timeout": "900ms",
        "transport": transport,
        "request_timeout": timeout,
    });
    let file = json!({
        "leaseline": 1,
        "until": "6s",
        "network": { "one_way": "1us" },
        "clients": [{ "name": "A", "lease": lease, "steps": [{ "acquire": {} }] }],
        "faults": [{ "at": "500ms", "for": "2.2s", "partition": "A" }],
    });
    let messages = run(&file).report.history.messages;
    // The first request is the acquire.
    let renewals = messages.iter().filter(|message| !message.name.reply).skip(1).take(3);
    renewals.map(|message| Some(message.arrives_at?.micros() / 1000)).collect()
}

#[test]
fn tcp_retransmits_with_backoff_until_the_connection_is_abandoned() {
    // The renewals leave at 1.0 s, 1.9 s and 2.8 s. TCP resends a lost message after 0.21 s,
    // and the total delay doubles with each attempt. It reaches 3.36 s for the first renewal and
    // 0.84 s for the second.
    assert_eq!(renewal_arrivals("datagram", "5s"), [None, None, Some(2800)]);
    assert_eq!(renewal_arrivals("tcp", "5s"), [Some(4360), Some(2740), Some(3740)]);
    assert_eq!(renewal_arrivals("tcp", "2s"), [None, Some(2740), Some(3740)]);
    assert_eq!(renewal_arrivals("persistent-tcp", "2s"), [Some(4360); 3]);
}

/// Returns a scenario in which a client renews at 10 s, and repeats the renewal every second.
fn impatient_holder(fault: Value) -> Value {
    let lease = json!({
        "renew_every": "10s",
        "renewal_timeout": "1s",
        "request_timeout": "2s",
        "renew_deadline": "5s",
        "counted_from": "renewal",
    });
    json!({
        "leaseline": 1,
        "until": "19s",
        "service": { "ttl": "30s" },
        "faults": [fault],
        "clients": [{ "name": "A", "lease": lease, "steps": [{ "acquire": {} }] }],
    })
}

#[test]
fn a_repeated_renewal_accepts_the_earlier_response_until_that_request_times_out() {
    let steps_down = |one_way: &str| {
        let slow = json!({ "between": ["A", "service"], "one_way": one_way });
        let records = run(&impatient_holder(json!({ "at": "5s", "slow": slow }))).trace.records;
        records.iter().any(|record| {
            matches!(record.kind, RecordKind::Note { note: Note::LossDetected { .. }, .. })
        })
    };
    // The round trip takes 1.8 s or 2.2 s, and a request times out after 2 s.
    assert!(!steps_down("900ms"));
    assert!(steps_down("1100ms"));
}

/// Returns a scenario in which one client requests the lock once, with a 1 s round trip.
fn one_request(mut lease: Value, fault: Value) -> Value {
    lease["transport"] = json!("tcp");
    json!({
        "leaseline": 1,
        "until": "30s",
        "network": { "one_way": "500ms" },
        "faults": [fault],
        "clients": [{ "name": "A", "lease": lease, "steps": [{ "try_acquire": {} }] }],
    })
}

fn outage(duration: &str) -> Value {
    json!({ "at": "0s", "for": duration, "service": "restart" })
}

/// The result of a lock request, as the client saw it.
#[derive(Debug, PartialEq, Eq)]
enum Outcome {
    TimedOut { at_ms: u64 },
    Refused { at_ms: u64 },
    Granted { at_ms: u64 },
}

/// Lists the failed attempts and the grants that the clients saw.
fn outcomes(file: &Value) -> Vec<Outcome> {
    let outcomes = run(file).trace.records.into_iter().filter_map(|record| {
        let RecordKind::Note { note, .. } = record.kind else { return None };
        let at_ms = record.at.micros() / 1000;
        match note {
            Note::RequestFailed { error: RequestError::TimedOut, .. } => Some(TimedOut { at_ms }),
            Note::RequestFailed { error: RequestError::ConnectionRefused, .. } => {
                Some(Refused { at_ms })
            }
            Note::BeliefStarted { .. } => Some(Granted { at_ms }),
            _ => None,
        }
    });
    outcomes.collect()
}

#[test]
fn a_refused_request_is_retried_after_the_backoff_until_no_attempts_are_left() {
    let lease = json!({ "connect_attempts": 2, "retry_backoff": "8s", "retries": 5 });
    let outcomes = |downtime| outcomes(&one_request(lease.clone(), outage(downtime)));
    assert_eq!(outcomes("2s"), [Refused { at_ms: 1000 }, Granted { at_ms: 10_000 }]);
    assert_eq!(outcomes("12s"), [Refused { at_ms: 1000 }, Refused { at_ms: 10_000 }]);
}

#[test]
fn a_client_without_a_limit_on_attempts_waits_for_the_server() {
    // A retransmission gets through after 1.68 s, and the round trip takes 1 s.
    assert_eq!(outcomes(&one_request(json!({}), outage("2s"))), [Granted { at_ms: 2680 }]);
}

#[test]
fn a_paused_client_sees_a_refusal_when_it_resumes() {
    let mut file = one_request(json!({ "connect_attempts": 1 }), outage("2s"));
    file["clients"][0]["pauses"] = json!([{ "at": "100ms", "for": "3s" }]);
    assert_eq!(outcomes(&file), [Refused { at_ms: 3100 }]);
}

#[test]
fn a_partition_hides_a_refusal() {
    let mut file = one_request(json!({ "connect_attempts": 1 }), outage("20s"));
    let partition = json!({ "at": "0s", "partition": { "from": "service", "to": "A" } });
    file["faults"] = json!([outage("20s"), partition]);
    assert_eq!(outcomes(&file), [TimedOut { at_ms: 5000 }]);
}

#[test]
fn a_response_that_arrives_during_the_backoff_is_ignored() {
    let lease = json!({ "retries": 1, "retry_backoff": "8s" });
    let delay = json!({ "delay": { "message": "A.acquire#1.reply", "by": "6s" } });
    assert_eq!(
        outcomes(&one_request(lease, delay)),
        [TimedOut { at_ms: 5000 }, Granted { at_ms: 14_000 }]
    );
}

#[test]
fn a_long_backoff_limits_the_outage_tolerance() {
    let tolerated_seconds = |lease_duration: &str| {
        let preset = json!({
            "name": "azure-storage-blob",
            "lease_duration": lease_duration,
            "renew": "10s",
        });
        let file = json!({
            "leaseline": 1,
            "service": { "preset": preset },
            "network": { "one_way": "1ms" },
            "clients": [{ "name": "A", "steps": [{ "acquire": {} }] }],
        });
        let design = Design::of(&parse(&file)).unwrap();
        let tolerance = design.figure(AvailabilityMetric::OutageTolerance).value;
        tolerance.duration().unwrap().micros() / 1_000_000
    };
    // The retry comes 31 s after the last successful renewal.
    assert_eq!(tolerated_seconds("30s"), 0);
    assert!(tolerated_seconds("40s") > 20);
}

#[test]
fn a_step_cannot_set_the_retry_interval_of_a_client_that_is_told_when_to_retry() {
    let file = json!({
        "leaseline": 1,
        "service": { "preset": "redisson" },
        "clients": [{ "name": "A", "steps": [{ "acquire": { "retry_every": "2s" } }] }],
    });
    let scenario = parse(&file);
    let warnings = compile(&scenario).unwrap().warnings;
    assert!(
        matches!(&warnings[..], [only] if only.path.contains("acquire.retry_every")),
        "{warnings:?}"
    );
}

#[test]
fn a_client_without_a_request_timeout_can_keep_the_lock_forever() {
    let client = |name| {
        json!({
            "name": name,
            "steps": [{ "acquire": {} }, { "write": name }, { "release": {} }],
        })
    };
    let mut file = json!({
        "leaseline": 1,
        "service": { "preset": "consul-session" },
        "resources": [{ "name": "storage" }],
        "clients": [client("A"), client("B")],
    });
    let design = Design::of(&parse(&file)).unwrap();
    assert_eq!(design.figure(AvailabilityMetric::StuckLock).value, FigureValue::Yes);

    // The run still ends by itself, although A's request never does.
    file["faults"] = json!([{ "drop": { "message": "A.acquire#1.reply" } }]);
    let Run { plan, report, .. } = run(&file);
    assert_eq!(report.history.grants.len(), 1);
    assert!(report.is_held_up());
    assert!(plan.until() < Instant::ZERO + Duration::from_seconds(600), "{:?}", plan.until());

    // A write does not go through the lock library, so it has a timeout.
    file["faults"] = json!([{ "drop": { "message": "A.write#1" } }]);
    assert_eq!(run(&file).report.history.grants.len(), 2);
}

#[test]
fn a_pause_counts_toward_the_work_limit() {
    let file = json!({
        "leaseline": 1,
        "service": { "preset": { "name": "kafka-consumer", "max.poll.interval.ms": "10s" } },
        "clients": [
            { "name": "A", "steps": [{ "acquire": {} }, { "work": "4s" }, { "release": {} }] },
        ],
    });
    let design = Design::of(&parse(&file)).unwrap();
    let figure = design.figure(AvailabilityMetric::PauseTolerance);
    // Just under the limit of 10 s, less 4 s of work.
    assert_eq!(figure.value.duration().unwrap().micros() / 100_000, 59);
    let records = figure.schedule.unwrap().run().unwrap().trace.records;
    let is_exceeded =
        |kind: &_| matches!(kind, RecordKind::Note { note: Note::WorkLimitExceeded { .. }, .. });
    assert!(records.iter().any(|record| is_exceeded(&record.kind)));
}
