//! Checks the availability figures against plain sweeps that share no code with their search.

use leaseline::analysis::availability::{AvailabilityMetric, Design, Figure, FigureValue};
use leaseline::model::service::System;
use leaseline::run::{compile, simulate};
use leaseline::scenario::{Preset, parse_duration, print};
use leaseline::sim::protocol::{BeliefEnd, Note, RaftNote, ReplicaRole};
use leaseline::sim::time::{Duration, Instant};
use leaseline::trace::{Record, RecordKind};
use leaseline::{Document, Scenario};
use leaseline_verify::files;
use serde_json::{Value as Json, json};

const PHASES: u64 = 23;

fn parse(file: &Json) -> Scenario {
    Document::parse(&file.to_string()).expect("a valid scenario").scenario
}

fn lock(service: &Json, lease: &Json) -> Json {
    let steps = json!([{ "acquire": {} }, { "work": "500ms" }, { "release": {} }]);
    let clients = ["A", "B"].map(|name| json!({ "name": name, "lease": lease, "steps": steps }));
    json!({ "leaseline": 1, "service": service, "clients": clients })
}

fn group() -> Json {
    let replicas = ["A", "B", "C"].map(|name| json!({ "name": name }));
    json!({
        "leaseline": 1, "clients": [{ "name": "reader" }],
        "group": { "replicas": replicas, "start": { "leader": "A" } }
    })
}

/// Returns every system on its defaults, some custom clients, and a Raft group.
fn designs() -> Vec<Json> {
    let defaults = System::ALL.iter().map(|system| (system.keyword, json!({})));
    let custom = [
        ("redis", json!({ "ttl": "9s", "renew_every": "2s", "request_timeout": "700ms" })),
        (
            "database",
            json!({ "ttl": "9s", "renew_every": "3s", "safety_margin": "2s", "retry_jitter": "1s" }),
        ),
        ("etcd", json!({ "ttl": "30s", "safety_margin": "5s" })),
        ("consul", json!({ "ttl": "15s", "retry_jitter": "3s" })),
        ("redisson", json!({ "retry_jitter": "3s" })),
        ("zookeeper", json!({ "ttl": "10s", "on_doubt": "ignore" })),
        ("kubernetes", json!({ "ttl": "11s", "request_timeout": "1s" })),
    ];
    let locks =
        defaults.chain(custom).map(|(system, lease)| lock(&json!({ "system": system }), &lease));
    locks.chain([group()]).collect()
}

fn design(file: &Json) -> Design {
    Design::of(&parse(file)).expect("a valid scenario")
}

fn millis(file: &Json, metric: AvailabilityMetric) -> u64 {
    design(file).figure(metric).value.duration().expect("a time").micros() / 1000
}

/// Returns the figure's schedule after a round trip through the file format.
fn schedule(figure: &Figure) -> Scenario {
    let text = print(figure.schedule.as_ref().expect("a schedule")).to_string();
    Document::parse(&text).expect("a valid schedule").scenario
}

/// The times at which the first holder stops, loses its lease, and is replaced.
struct Events {
    stop: Option<Instant>,
    loss: Option<Instant>,
    takeover: Option<Instant>,
}

fn events(scenario: &Scenario) -> Events {
    let trace = simulate(&compile(scenario).expect("a valid scenario").plan);
    let holder = usize::from(scenario.group.is_some());
    let mut events = Events { stop: None, loss: None, takeover: None };
    for &Record { at, process, kind, .. } in &trace.records {
        let is_holder = process.index() == holder;
        let event = match kind {
            RecordKind::Crashed if is_holder => &mut events.stop,
            RecordKind::Note { note, .. } => match note {
                Note::BeliefEnded { reason: BeliefEnd::Released, .. }
                | Note::Raft(RaftNote::TransferStarted { .. }) => &mut events.stop,
                Note::BeliefStarted { .. } | Note::Raft(RaftNote::RoundAcked { .. })
                    if !is_holder =>
                {
                    &mut events.takeover
                }
                _ if events.stop.is_some() || at == Instant::ZERO => continue,
                Note::GrantEnded { .. } | Note::BeliefEnded { reason: BeliefEnd::Lost(_), .. } => {
                    &mut events.loss
                }
                Note::Raft(RaftNote::RoleChanged { role: ReplicaRole::Follower, .. })
                    if is_holder =>
                {
                    &mut events.loss
                }
                _ => continue,
            },
            _ => continue,
        };
        event.get_or_insert(at);
    }
    events
}

/// Returns copies of `file` with different seeds and start times, each with a time for a fault.
fn phases(file: &Json) -> Vec<(Json, Duration)> {
    let plan = compile(&parse(file)).expect("a valid scenario").plan;
    let scale = design(file).ttl().unwrap_or(Duration::from_seconds(1));
    let renews = plan.clients[0].lease.renew_every.is_some() || file["group"].is_object();
    let window = if renews { scale } else { Duration::from_millis(400) };
    let phase = |n: u64| {
        let part =
            |whole: Duration, stride: u64| whole.times(n * stride % PHASES).divided_by(PHASES);
        let mut file = file.clone();
        let starts = part(scale, 7);
        let acquired = starts + Duration::from_millis(10);
        file["seed"] = json!(n);
        file["until"] = json!(scale.times(7));
        if file["service"].is_object() {
            file["clients"][0]["starts"] = json!(starts);
            file["clients"][1]["starts"] = json!(acquired + part(part(window, 1), 5));
            if renews {
                file["clients"][0]["steps"][1] = json!({ "work": scale.times(8) });
                file["clients"][0]["lease"]["work_limit"] = json!("never");
            }
        }
        (file, acquired + part(window, 1))
    };
    (0..PHASES).map(phase).collect()
}

#[test]
fn the_holder_survives_each_tolerance_at_every_phase_and_fails_just_above_it() {
    for file in designs() {
        for metric in [AvailabilityMetric::OutageTolerance, AvailabilityMetric::PauseTolerance] {
            let figure = design(&file).figure(metric);
            let worst = schedule(&figure);
            let FigureValue::Time(time) = figure.value else {
                assert_eq!(
                    (figure.value, events(&worst).loss),
                    (FigureValue::Unlimited, None),
                    "{file}"
                );
                continue;
            };
            let plan = compile(&worst).expect("a valid schedule").plan;
            let faults = plan.run_info.faults.iter().filter_map(|fault| fault.duration);
            let length = faults.chain(plan.kernel.pauses.iter().map(|pause| pause.duration)).max();
            assert!(
                length.expect("a fault") < time + Duration::from_millis(2),
                "{metric:?} {file}"
            );
            assert!(events(&worst).loss.is_some(), "{metric:?} {file}");
            for (mut file, at) in phases(&file).into_iter().filter(|_| time > Duration::ZERO) {
                let pauses = json!([{ "at": at, "for": time }]);
                match (metric, file["group"].is_object()) {
                    (AvailabilityMetric::PauseTolerance, true) => {
                        file["group"]["replicas"][0]["pauses"] = pauses
                    }
                    (AvailabilityMetric::PauseTolerance, false) => {
                        file["clients"][0]["pauses"] = pauses
                    }
                    (_, is_group) => {
                        let cut = if is_group { "A" } else { "service" };
                        file["faults"] = json!([{ "at": at, "for": time, "partition": cut }]);
                    }
                }
                assert_eq!(events(&parse(&file)).loss, None, "{file}");
            }
        }
    }
}

#[test]
fn a_holder_that_exceeds_its_work_limit_tolerates_nothing() {
    let mut file = lock(&json!({ "system": "kafka-group" }), &json!({}));
    file["clients"][0]["steps"][1] = json!({ "work": "6m" });
    let figure = design(&file).figure(AvailabilityMetric::PauseTolerance);
    assert_eq!(figure.value, FigureValue::Never);
    assert!(events(&schedule(&figure)).loss.is_some());
}

#[test]
fn each_failover_time_is_reached_but_never_exceeded() {
    let failover = |scenario: &Scenario| {
        let Events { stop, takeover, .. } = events(scenario);
        Some(takeover?.since(stop?))
    };
    for file in designs() {
        for metric in [AvailabilityMetric::Failover, AvailabilityMetric::CleanFailover] {
            let figure = design(&file).figure(metric);
            let reached = failover(&schedule(&figure));
            let rounded = reached.map(|time| Duration::from_millis(time.micros().div_ceil(1000)));
            assert_eq!(rounded, figure.value.duration(), "{metric:?} {file}");
            let FigureValue::Time(bound) = figure.value else { continue };
            for (mut file, at) in phases(&file) {
                if metric == AvailabilityMetric::Failover {
                    file["faults"] = json!([{ "at": at, "crash": { "process": "A" } }]);
                } else if file["group"].is_object() {
                    file["group"]["transfers"] = json!([{ "at": at, "from": "A", "to": "B" }]);
                } else {
                    file["clients"][0]["steps"][1] = json!({ "wait_until": at });
                }
                if file["service"]["system"] == "dynamodb" {
                    assert!(figure.sentence.contains("Assumes that it keeps trying"), "{file}");
                    file["clients"][1]["lease"]["acquire_timeout"] = json!("never");
                }
                let time = failover(&parse(&file));
                assert!(time.is_some_and(|time| time <= bound), "{time:?} > {bound}: {file}");
            }
        }
    }
}

#[test]
fn the_kubernetes_failover_bound_covers_the_measured_times() {
    // A real API server took 15.7 s to 21.0 s. The bound is the lease plus two intervals of 4.4 s.
    let file = lock(&json!({ "system": "kubernetes" }), &json!({}));
    assert_eq!(millis(&file, AvailabilityMetric::Failover) / 100, 238);
}

#[test]
fn the_openshift_tolerance_depends_on_the_deadline_and_the_request_timeout() {
    for (counted_from, timeout, expected) in
        [("reply", "1s", 78_000), ("renewal", "1s", 104_000), ("renewal", "53500ms", 53_500)]
    {
        let lease = json!({
            "ttl": "137s", "renew_deadline": "107s", "renew_every": "26s", "retry_every": "26s",
            "counted_from": counted_from, "request_timeout": timeout, "transport": "datagram"
        });
        let found = millis(
            &lock(&json!({ "system": "kubernetes" }), &lease),
            AvailabilityMetric::OutageTolerance,
        );
        assert!(found.abs_diff(expected) < 5, "{found} with {lease}");
    }
}

#[test]
fn the_client_go_preset_has_the_documented_figures() {
    let tenths =
        |preset, metric| millis(&lock(&json!({ "preset": preset }), &json!({})), metric) / 100;
    let openshift = json!({ "name": "client-go", "LeaseDuration": 137, "RenewDeadline": 107, "RetryPeriod": 26 });
    assert_eq!(tenths(openshift, AvailabilityMetric::OutageTolerance), 803);
    assert_eq!(tenths(json!("client-go"), AvailabilityMetric::OutageTolerance), 67);
    assert_eq!(tenths(json!("client-go"), AvailabilityMetric::PauseTolerance), 99);
}

#[test]
fn release_on_cancel_shortens_the_failover_after_a_shutdown() {
    for (releases, expected) in [(false, 238), (true, 44)] {
        let service = json!({ "preset": { "name": "client-go", "ReleaseOnCancel": releases } });
        let clients = json!([{ "name": "A", "steps": [{ "acquire": {} }] }]);
        let file = json!({ "leaseline": 1, "service": service, "clients": clients });
        assert_eq!(millis(&file, AvailabilityMetric::CleanFailover) / 100, expected);
    }
}

#[test]
fn a_stuck_lock_comes_with_its_cause() {
    let leaked_renewals = json!({ "renew_every": "1s", "renews_until": "for-ever" });
    for (service, lease, value, cause) in [
        (json!({}), json!({}), FigureValue::No, "resumes"),
        (json!({ "ttl": "24h" }), json!({}), FigureValue::No, "resumes"),
        (json!({ "ttl": "never" }), json!({}), FigureValue::Yes, "crashes"),
        (json!({ "system": "advisory-lock" }), json!({}), FigureValue::Yes, "machine dies"),
        (json!({ "system": "database" }), json!({}), FigureValue::No, "resumes"),
        (
            json!({ "system": "database", "autocommit": "no" }),
            json!({}),
            FigureValue::Yes,
            "commits",
        ),
        (json!({}), leaked_renewals, FigureValue::Yes, "release is lost"),
    ] {
        let figure = design(&lock(&service, &lease)).figure(AvailabilityMetric::StuckLock);
        assert!(figure.value == value && figure.consequence.contains(cause), "{figure:?}");
        assert_eq!(events(&schedule(&figure)).takeover.is_none(), value == FigureValue::Yes);
    }
}

#[test]
fn a_design_without_a_number_says_why() {
    let pause_tolerance =
        |file: &Json| design(file).figure(AvailabilityMetric::PauseTolerance).value;
    for (lease, expected) in [
        (json!({ "ttl": "400ms" }), FigureValue::Never),
        (json!({ "ttl": "5s", "renew_every": "5s" }), FigureValue::Never),
        (
            json!({ "loss_detection": "deadline", "counted_from": "first-request" }),
            FigureValue::Never,
        ),
        (json!({ "ttl": "never" }), FigureValue::Unlimited),
        (json!({ "ttl": "700h" }), FigureValue::NotKnown),
    ] {
        assert_eq!(pause_tolerance(&lock(&json!({}), &lease)), expected, "{lease}");
    }
    let no_lock = json!({ "leaseline": 1, "clients": [{ "name": "A" }] });
    assert_eq!(pause_tolerance(&no_lock), FigureValue::NotApplicable);
}

#[test]
fn a_client_that_polls_does_not_benefit_from_the_services_queue() {
    for system in ["advisory-lock", "etcd", "redisson"] {
        let mut file = lock(&json!({ "system": system }), &json!({ "retry_every": "10s" }));
        let waiting = millis(&file, AvailabilityMetric::Failover);
        file["clients"][1]["steps"][0] = json!({ "try_acquire": {} });
        let polling = millis(&file, AvailabilityMetric::Failover);
        assert!(polling.abs_diff(waiting + 10_000) < 10, "{system}: {waiting}, {polling}");
    }
}

#[test]
fn the_worst_phase_of_the_deadline_check_is_found() {
    // A 15.05 s pause at 10.99 s makes a holder step down if it started at 0.99 s.
    let file = lock(&json!({ "system": "etcd", "ttl": "30s" }), &json!({ "safety_margin": "5s" }));
    assert!(millis(&file, AvailabilityMetric::PauseTolerance) < 15_050);
}

#[test]
fn the_worst_client_decides() {
    let mut file = lock(&json!({ "ttl": "10s" }), &json!({}));
    file["clients"][0]["lease"] = json!({ "ttl": "20s" });
    file["clients"][1]["lease"] = json!({ "retry_every": "3s" });
    assert_eq!(millis(&file, AvailabilityMetric::Failover), 23_000);
    assert_eq!(millis(&file, AvailabilityMetric::PauseTolerance) / 10, 949);
}

#[test]
fn the_schedule_is_not_part_of_the_design() {
    let file = lock(&json!({}), &json!({}));
    for (mut other, at) in phases(&file) {
        other["faults"] = json!([{ "at": at, "crash": { "process": "A" } }]);
        other["clients"][1]["pauses"] = json!([{ "at": at, "for": "1s" }]);
        assert_eq!(design(&other), design(&file));
    }
}

#[test]
fn a_shorter_ttl_leaves_time_to_retry_before_the_deadline() {
    let series = design(&lock(&json!({ "preset": "client-go" }), &json!({}))).ttl_series();
    let tolerance = series[0].outage_tolerance.duration();
    assert!(tolerance > Some(Duration::from_seconds(1)), "{tolerance:?}");
}

#[test]
fn a_longer_ttl_trades_failover_time_for_tolerance() {
    for file in [lock(&json!({ "system": "kubernetes" }), &json!({})), group()] {
        let (design, series) = (design(&file), design(&file).ttl_series());
        assert_eq!(series.len(), 5);
        assert_eq!(series[2].failover, design.figure(AvailabilityMetric::Failover).value);
        for pair in series.windows(2) {
            assert!(pair[0].failover.duration() < pair[1].failover.duration());
            assert!(pair[0].pause_tolerance.duration() < pair[1].pause_tolerance.duration());
        }
    }
}

/// Returns a design in which a client of a library works once.
pub(crate) fn library(preset: &Json, work: &str) -> Json {
    let name = preset.get("name").unwrap_or(preset).as_str().expect("a name");
    let description = Preset::named(name).expect("a preset");
    let acquire = if description.tries_once { "try_acquire" } else { "acquire" };
    let mut steps = vec![json!({ acquire: {} }), json!({ "work": work })];
    steps.extend((!description.keeps_lock).then(|| json!({ "release": {} })));
    json!({ "leaseline": 1, "service": { "preset": preset }, "clients": [{ "name": "A", "steps": steps }] })
}

fn sentence(file: &Json, metric: AvailabilityMetric) -> String {
    design(file).figure(metric).sentence.replace('\u{a0}', " ")
}

/// Adds up the durations in a text, as a reader would.
fn displayed_total(text: &str) -> Duration {
    let words: Vec<_> = text.split([' ', '\u{a0}']).collect();
    let part = |pair: &[&str]| match pair[1] {
        "min" => parse_duration(&format!("{}m", pair[0])).ok(),
        "d" => Some(parse_duration(&format!("{}h", pair[0])).ok()?.times(24)),
        unit => parse_duration(&format!("{}{unit}", pair[0])).ok(),
    };
    words.windows(2).filter_map(part).fold(Duration::ZERO, |sum, part| sum + part)
}

#[test]
fn the_displayed_parts_of_a_failover_time_add_up() {
    let defaults = Preset::names().into_iter().map(|name| json!(name));
    let others = [
        json!({ "name": "client-go", "LeaseDuration": 137, "RenewDeadline": 107, "RetryPeriod": 26 }),
        json!({ "name": "consul-session", "SessionTTL": "70s", "LockDelay": "1500ms" }),
        json!({ "name": "curator", "sessionTimeoutMs": "5m" }),
        json!({ "name": "etcd-concurrency", "WithTTL": "2500ms" }),
        json!({ "name": "redis-py", "timeout": "0.75s" }),
        json!({ "name": "redisson", "leaseTime": "24h" }),
        json!({ "name": "azure-storage-blob", "lease_duration": 15 }),
        json!({ "name": "sqs", "VisibilityTimeout": "1h1s" }),
    ];
    let mut without_sum = Vec::new();
    for preset in defaults.chain(others) {
        let figure = design(&library(&preset, "4s")).figure(AvailabilityMetric::Failover);
        let sum = figure.sentence.split(". ").next().expect("a sentence");
        if !sum.contains(" of `") {
            without_sum.push(preset);
            continue;
        }
        let part =
            |text: &str| displayed_total(text).times(if text.starts_with("Twice") { 2 } else { 1 });
        let total = sum.split(", plus ").map(part).fold(Duration::ZERO, |sum, part| sum + part);
        assert_eq!(total, displayed_total(&figure.text()), "{sum}");
    }
    let without_ttl =
        ["redis-py", "psycopg", "kafka-producer", "azure-storage-blob", "terraform-s3"];
    assert_eq!(without_sum, without_ttl);
}

#[test]
fn no_sum_is_shown_if_rounding_or_clocks_would_make_it_wrong() {
    let odd = library(&json!({ "name": "redis-py", "timeout": "10.04s" }), "4s");
    let mut drifting = library(&json!({ "name": "redis-py", "timeout": "10s" }), "4s");
    drifting["service"]["clock"] = json!({ "rate_ppm": -100_000 });
    for file in [odd, drifting] {
        let sentence = sentence(&file, AvailabilityMetric::Failover);
        assert!(sentence.starts_with("A successor waits for `timeout`"), "{sentence}");
    }
}

#[test]
fn a_figure_names_the_setting_that_limits_it() {
    for (preset, metric, setting) in [
        (json!("controller-runtime"), AvailabilityMetric::OutageTolerance, "`RenewDeadline`"),
        (
            json!("controller-runtime"),
            AvailabilityMetric::CleanFailover,
            "`LeaderElectionReleaseOnCancel`",
        ),
        (json!("curator"), AvailabilityMetric::OutageTolerance, "`connectionStateErrorPolicy`"),
        (json!("redis-py"), AvailabilityMetric::StuckLock, "`timeout`"),
        (json!("dynamodb-lock-client"), AvailabilityMetric::OutageTolerance, "`leaseDuration`"),
        (
            json!({ "name": "dynamodb-lock-client", "leaseDuration": "2m" }),
            AvailabilityMetric::OutageTolerance,
            "`socketTimeout`",
        ),
    ] {
        let sentence = sentence(&library(&preset, "4s"), metric);
        assert!(sentence.contains(setting), "{sentence}");
    }
    let mut overridden = library(&json!("redsync"), "4s");
    overridden["service"]["ttl"] = json!("20s");
    assert!(sentence(&overridden, AvailabilityMetric::Failover).starts_with("20 s of TTL"));
}

#[test]
fn a_job_that_outlasts_its_lock_is_named_as_the_cause() {
    for (preset, work, limit) in [
        (json!({ "name": "shedlock", "lockAtMostFor": "PT2H" }), "2h10m", "`lockAtMostFor` (2 h)"),
        (json!("kafka-consumer"), "7m", "`max.poll.interval.ms` (5 min)"),
        (json!({ "name": "redisson", "leaseTime": 10 }), "20s", "`leaseTime` (10 s)"),
    ] {
        for metric in [AvailabilityMetric::OutageTolerance, AvailabilityMetric::PauseTolerance] {
            let expected = format!("The job takes longer than {limit}.");
            assert_eq!(sentence(&library(&preset, work), metric), expected);
        }
    }
}

#[test]
fn every_figure_is_known_for_a_lease_of_hours() {
    for preset in [
        json!({ "name": "shedlock", "lockAtMostFor": "PT2H", "KeepAliveLockProvider": true }),
        json!({ "name": "client-go", "LeaseDuration": "24h" }),
        json!({ "name": "etcd-concurrency", "WithTTL": "24h" }),
        json!({ "name": "dynamodb-lock-client", "leaseDuration": "24h" }),
    ] {
        for figure in design(&library(&preset, "2h10m")).measure().figures {
            assert_ne!(figure.value, FigureValue::NotKnown, "{:?} {preset}", figure.metric);
        }
    }
}

#[test]
fn callers_that_never_watch_a_whole_lease_leave_the_lock_stuck() {
    let report = files::read("crates/verify/tests/it/reports/single-attempts-never-take-over.json");
    let report: Json = serde_json::from_str(&report).expect("JSON");
    let mut remembers = report.clone();
    remembers["clients"][1]["steps"] = report["variants"]["fixed"]["patch"][2]["value"].clone();
    remembers["variants"] = json!({});
    let impatient = lock(&json!({ "system": "kubernetes" }), &json!({ "acquire_timeout": "10s" }));
    let mut with_patient_client = impatient.clone();
    with_patient_client["clients"][1]["lease"] = json!({ "retry_every": "3s" });
    let skips = json!({ "name": "dynamodb-lock-client", "shouldSkipBlockingWait": true });
    for (file, is_stuck) in [
        (report, true),
        (remembers, false),
        (library(&skips, "4s"), true),
        (impatient, true),
        (with_patient_client, false),
        (lock(&json!({ "system": "redis" }), &json!({ "acquire_attempts": 1 })), false),
    ] {
        let figure = design(&file).figure(AvailabilityMetric::StuckLock);
        assert_eq!(figure.value == FigureValue::Yes, is_stuck, "{file}");
        assert_eq!(events(&schedule(&figure)).takeover.is_none(), is_stuck, "{file}");
        assert_eq!(
            design(&file).figure(AvailabilityMetric::Failover).value == FigureValue::Never,
            is_stuck
        );
    }
}
