//! Laws that hold for every design, checked on generated ones.

use fastrand::Rng;
use leaseline_analysis::explore::{Budget, Options};
use leaseline_design::assessment::Stage;
use leaseline_engine::model::service::System;
use leaseline_engine::run::{compile, simulate};
use leaseline_engine::scenario::{Preset, print};
use leaseline_engine::sim::id::ProcessId;
use leaseline_engine::sim::kernel::LossCause;
use leaseline_engine::sim::protocol::{BeliefEnd, LeaseOverrides, Note};
use leaseline_engine::sim::time::{Duration, Instant};
use leaseline_engine::trace::{Record, RecordKind};
use leaseline_engine::{Document, Rating, Run, Scenario, Verdict, WarningKind};
use leaseline_verify::Validity;
use leaseline_verify::fixtures::{parse, replay, run, safety_after};
use leaseline_verify::guarantees::random_design;
use leaseline_verify::random::{self, Coordinator};
use serde_json::{Value, json};

/// Returns every lock service on its defaults, and every preset.
pub(super) fn services() -> Vec<Value> {
    let systems = System::ALL.iter().map(|system| json!({ "system": system.keyword }));
    systems.chain(Preset::names().into_iter().map(|name| json!({ "preset": name }))).collect()
}

/// Returns a run in which A leads for good while B stands by, and A is partitioned for a while.
fn partitioned_leader(service: &Value, at: Instant, length: Duration) -> Run {
    let steps = json!([{ "acquire": {} }, { "work": "1h" }]);
    let standby = json!([{ "acquire": { "retry_every": "5s" } }, { "work": "1h" }]);
    run(&json!({
        "leaseline": 1,
        "until": "5m",
        "service": service,
        "clients": [{ "name": "A", "steps": steps }, { "name": "B", "starts": "2s", "steps": standby }],
        "faults": [{ "at": at.to_string(), "for": length.to_string(), "partition": "A" }],
    }))
}

/// Returns the times at which A's first messages after its grant are in flight, and one more.
fn critical_instants(service: &Value) -> Vec<Instant> {
    let start = Instant::ZERO + Duration::from_seconds(3);
    let calm =
        partitioned_leader(service, start + Duration::from_seconds(290), Duration::from_seconds(1));
    let messages = calm.report.history.messages.iter();
    let own = messages.filter(|it| it.sent_at > start && it.name.client == ProcessId(0));
    let in_flight = own.take(2).map(|message| message.sent_at + Duration::from_micros(100));
    in_flight.chain([start]).collect()
}

fn outage_lengths() -> impl Iterator<Item = Duration> {
    [1, 4, 9, 14, 23, 37, 60, 110].into_iter().map(Duration::from_seconds)
}

#[test]
fn a_partition_that_has_ended_loses_no_later_message() {
    for service in services() {
        for at in critical_instants(&service) {
            for length in outage_lengths() {
                let run = partitioned_leader(&service, at, length);
                let mut later =
                    run.report.history.messages.iter().filter(|it| it.sent_at >= at + length);
                let lost = later.find(|message| {
                    message.arrival.is_some_and(|it| it.loss == Some(LossCause::Partition))
                });
                assert!(lost.is_none(), "{service}, at {at} for {length}: {lost:?}");
            }
        }
    }
}

#[test]
fn a_longer_outage_that_still_costs_the_lease_is_still_degraded() {
    let loses_lease = |run: &Run| {
        let notes = run.report.history.clients[0].notes.iter();
        notes
            .map(|it| it.note)
            .any(|note| matches!(note, Note::BeliefEnded { reason: BeliefEnd::Lost(_), .. }))
    };
    for service in services() {
        for at in critical_instants(&service) {
            let runs =
                outage_lengths().map(|length| (length, partitioned_leader(&service, at, length)));
            let mut was_degraded = false;
            for (length, run) in runs.filter(|(_, run)| loses_lease(run)) {
                let is_safe = run.report.is_clean();
                // The exception: a step-down is needless only if the outage ends before the lease.
                // After a longer one, a successor that takes over promptly is the lock at work.
                let is_replaced_promptly = run.report.history.grants.len() > 1
                    && run.report.waits.iter().all(|wait| wait.range.duration() < length);
                assert!(
                    !(was_degraded && is_safe) || is_replaced_promptly,
                    "{service}, at {at} for {length}: {}",
                    run.report.headline
                );
                was_degraded |= !is_safe;
            }
        }
    }
}

#[test]
fn a_rating_does_not_depend_on_until_and_its_counterexample_replays() {
    let options = Options::default().with_budget(Budget { singles: 20_000, pairs: 1, shards: 1 });
    for seed in 0..60 {
        let design = random_design(seed);
        let rate = |until| {
            let safety =
                safety_after(&Scenario { until, ..design.clone() }, options, Stage::Safety);
            if let Some(example) = &safety.counterexample {
                assert_eq!(replay(example).verdict, Verdict::Harmful, "{}", json!(example));
            }
            safety.rating
        };
        let ratings = [rate(Some(Instant::ZERO + Duration::from_millis(1))), rate(design.until)];
        // The exception: a search with a budget may give up before it finds a harmful schedule.
        let is_open = ratings.contains(&Rating::Unknown) && ratings.contains(&Rating::Unprotected);
        assert!(ratings[0] == ratings[1] || is_open, "{ratings:?}: {}", json!(design));
    }
}

/// Returns what happens in a run, apart from the contents of messages, which can carry a setting
/// that the server ignores.
fn notes(scenario: &Scenario) -> Vec<(Instant, ProcessId, Note)> {
    let note = |Record { at, process, kind, .. }| match kind {
        RecordKind::Note { note, .. } => Some((at, process, note)),
        _ => None,
    };
    simulate(&compile(scenario).expect("a valid scenario").plan)
        .records
        .into_iter()
        .filter_map(note)
        .collect()
}

/// Asserts that the run is the same without each lease setting that is said to have no effect.
/// Returns the number of those settings.
fn check_ineffective_settings(scenario: &Scenario, validity: &mut Validity) -> usize {
    let compiled = compile(scenario).expect("a valid scenario");
    let scenario = Scenario { until: Some(compiled.plan.until()), ..scenario.clone() };
    let original = notes(&scenario);
    let mut count = 0;
    for index in 0..scenario.clients.len() {
        for key in LeaseOverrides::KEYS {
            let path = format!("clients[{index}].lease.{key}");
            let mut warnings = compiled.warnings.iter();
            if !warnings.any(|it| it.path == path && it.kind == WarningKind::IgnoredSetting) {
                continue;
            }
            let mut changed = scenario.clone();
            changed.clients[index].lease.clear(key);
            // The lock service may reject the other settings without this one.
            if validity.keep(Document::from_value(print(&changed))).is_some() {
                assert!(notes(&changed) == original, "{path}: {}", json!(scenario));
                count += 1;
            }
        }
    }
    count
}

#[test]
fn a_setting_that_is_said_to_have_no_effect_changes_no_run() {
    let mut validity = Validity::default();
    let mut count = 0;
    for seed in 0..300 {
        let mut rng = Rng::with_seed(seed);
        let choices: Vec<_> = (0..500).map(|_| rng.u32(..)).collect();
        let scenario = random::document(Coordinator::Lock, &choices).scenario;
        count += check_ineffective_settings(&scenario, &mut validity);
    }
    assert!(count > 100, "only {count} settings were tried");
    validity.assert_at_most(10);

    // Random scenarios rarely lose the response to a holder's second lock request.
    for service in services() {
        let scenario = parse(&json!({
            "leaseline": 1,
            "until": "1m",
            "service": service,
            "clients": [{
                "name": "A",
                "lease": {
                    "safety_margin": "9s", "loss_detection": "never",
                    "unknown_acquire": "adopt", "request_timeout": "1s",
                },
                "steps": [{ "acquire": {} }, { "work": "2s" }, { "try_acquire": {} }],
            }],
            "faults": [{ "drop": { "message": "A.acquire#2.reply" } }],
        }));
        check_ineffective_settings(&scenario, &mut validity);
    }
}
