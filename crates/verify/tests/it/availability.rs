//! Checks the availability figures against plain sweeps that share no code with their search.
//!
//! A *figure* is a worst-case number for a design, such as its failover time, and comes with a
//! schedule that reaches it. A *sweep* repeats a fault at many *phases*, which are different
//! positions of the fault and the clients within a renewal cycle. No phase may be worse than the
//! figure.

use leaseline_design::availability::{AvailabilityMetric, Design, Figure, FigureValue};
use leaseline_engine::model::service::System;
use leaseline_engine::run::{compile, simulate};
use leaseline_engine::scenario::{Preset, print};
use leaseline_engine::sim::id::ProcessId;
use leaseline_engine::sim::protocol::{BeliefEnd, Note, RaftNote, ReplicaRole};
use leaseline_engine::sim::time::{Duration, Instant};
use leaseline_engine::trace::{Record, RecordKind};
use leaseline_engine::{Document, Scenario};
use leaseline_verify::files;
use leaseline_verify::fixtures::parse;
use serde_json::{Value, json};

/// The number of fault times that a sweep tries. It is prime, so every stride visits each phase.
const PHASES: u64 = 23;
/// The strides with which three times move through the phases. They differ, so that the times do
/// not move in step.
const FAULT_STRIDE: u64 = 1;
const RIVAL_STRIDE: u64 = 5;
const HOLDER_STRIDE: u64 = 7;

// The positions of steps in the programs of a [`lock`] design.
const ACQUIRE: usize = 0;
const WORK: usize = 1;

/// Returns a design in which A and B each hold the lock for 500 ms, with the same lease settings.
fn lock(service: &Value, lease: &Value) -> Value {
    let steps = json!([{ "acquire": {} }, { "work": "500ms" }, { "release": {} }]);
    let clients = ["A", "B"].map(|name| json!({ "name": name, "lease": lease, "steps": steps }));
    json!({ "leaseline": 1, "service": service, "clients": clients })
}

/// Returns a Raft group of three replicas, led by A.
fn group() -> Value {
    let replicas = ["A", "B", "C"].map(|name| json!({ "name": name }));
    json!({
        "leaseline": 1, "clients": [{ "name": "reader" }],
        "group": { "replicas": replicas, "start": { "leader": "A" } }
    })
}

/// Returns every system on its defaults, some custom clients, and a Raft group.
fn designs() -> Vec<Value> {
    let defaults = System::ALL.iter().map(|system| (system.keyword, json!({})));
    let custom = [
        ("redis", json!({ "ttl": "9s", "renew_every": "2s", "request_timeout": "700ms" })),
        (
            "database",
            json!({
                "ttl": "9s",
                "renew_every": "3s",
                "safety_margin": "2s",
                "retry_jitter": "1s",
            }),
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

fn design(file: &Value) -> Design {
    Design::of(&parse(file)).expect("a valid scenario")
}

fn millis(file: &Value, metric: AvailabilityMetric) -> u64 {
    design(file).figure(metric).value.duration().expect("a time").micros() / 1000
}

/// Returns a figure in tenths of a second, rounded down.
fn tenths(file: &Value, metric: AvailabilityMetric) -> u64 {
    millis(file, metric) / 100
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
    // Clients come first, so replica A follows the only client of a group.
    let holder = if scenario.group.is_some() { ProcessId(1) } else { ProcessId(0) };

    let mut events = Events { stop: None, loss: None, takeover: None };
    for record in &trace.records {
        let is_holder = record.process == holder;
        // A lease that ends after its holder has stopped is not a loss. Nor is the role that a
        // replica takes at the start.
        let can_lose = events.stop.is_none() && record.at != Instant::ZERO;
        if is_stop(record, is_holder) {
            events.stop.get_or_insert(record.at);
        } else if !is_holder && starts_to_lead(record) {
            events.takeover.get_or_insert(record.at);
        } else if can_lose && is_loss(record, is_holder) {
            events.loss.get_or_insert(record.at);
        }
    }
    events
}

/// Returns whether the record is the holder's crash, a release, or a transfer of leadership.
fn is_stop(record: &Record, is_holder: bool) -> bool {
    match record.kind {
        RecordKind::Crashed => is_holder,
        RecordKind::Note { note, .. } => matches!(
            note,
            Note::BeliefEnded { reason: BeliefEnd::Released, .. }
                | Note::Raft(RaftNote::TransferStarted { .. })
        ),
        _ => false,
    }
}

fn starts_to_lead(record: &Record) -> bool {
    let RecordKind::Note { note, .. } = record.kind else { return false };
    matches!(note, Note::BeliefStarted { .. } | Note::Raft(RaftNote::RoundAcked { .. }))
}

fn is_loss(record: &Record, is_holder: bool) -> bool {
    let RecordKind::Note { note, .. } = record.kind else { return false };
    match note {
        Note::GrantEnded { .. } | Note::BeliefEnded { reason: BeliefEnd::Lost(_), .. } => true,
        Note::Raft(RaftNote::RoleChanged { role: ReplicaRole::Follower, .. }) => is_holder,
        _ => false,
    }
}

/// A copy of a design with its own seed and start times.
struct Phase {
    file: Value,
    /// A time for a fault, at which A holds the lock.
    fault_at: Duration,
}

/// Returns copies of `file` that spread the start times and the time of the fault evenly.
fn phases(file: &Value) -> Vec<Phase> {
    let plan = compile(&parse(file)).expect("a valid scenario").plan;
    // The times are fractions or multiples of the TTL, if there is one.
    let scale = design(file).ttl().unwrap_or(Duration::from_seconds(1));
    let renews = plan.clients[0].lease.renew_every.is_some() || file["group"].is_object();
    // The fault must come while A holds the lock, which is for 500 ms if A does not renew.
    let window = if renews { scale } else { Duration::from_millis(400) };

    let phase = |n: u64| {
        // Returns a fraction of `whole`. As `n` grows, it takes each multiple of 1 / PHASES once.
        let part =
            |whole: Duration, stride: u64| whole.times(n * stride % PHASES).divided_by(PHASES);
        let holder_starts = part(scale, HOLDER_STRIDE);
        // By this time, A's first request has been answered.
        let acquired = holder_starts + Duration::from_millis(10);
        let until_fault = part(window, FAULT_STRIDE);
        let rival_starts = acquired + part(until_fault, RIVAL_STRIDE);

        let mut file = file.clone();
        file["seed"] = json!(n);
        file["until"] = json!(scale.times(7));
        if file["service"].is_object() {
            file["clients"][0]["starts"] = json!(holder_starts);
            file["clients"][1]["starts"] = json!(rival_starts);
            if renews {
                // A works beyond the end of the run.
                file["clients"][0]["steps"][WORK] = json!({ "work": scale.times(8) });
                file["clients"][0]["lease"]["work_limit"] = json!("never");
            }
        }
        Phase { file, fault_at: acquired + until_fault }
    };
    (0..PHASES).map(phase).collect()
}

/// Returns the duration of the longest fault or pause in a schedule.
fn longest_disturbance(schedule: &Scenario) -> Duration {
    let plan = compile(schedule).expect("a valid schedule").plan;
    let faults = plan.run_info.faults.iter().filter_map(|fault| fault.duration);
    let pauses = plan.kernel.pauses.iter().map(|pause| pause.duration);
    faults.chain(pauses).max().expect("a fault")
}

/// Returns the phase's file with the pause or the outage that `metric` is about.
fn disturbed(phase: Phase, metric: AvailabilityMetric, duration: Duration) -> Value {
    let Phase { mut file, fault_at } = phase;
    let is_group = file["group"].is_object();
    if metric == AvailabilityMetric::PauseTolerance {
        let holder =
            if is_group { &mut file["group"]["replicas"][0] } else { &mut file["clients"][0] };
        holder["pauses"] = json!([{ "at": fault_at, "for": duration }]);
    } else {
        let cut_off = if is_group { "A" } else { "service" };
        file["faults"] = json!([{ "at": fault_at, "for": duration, "partition": cut_off }]);
    }
    file
}

#[test]
fn the_holder_survives_each_tolerance_at_every_phase_and_fails_just_above_it() {
    for file in designs() {
        for metric in [AvailabilityMetric::OutageTolerance, AvailabilityMetric::PauseTolerance] {
            let figure = design(&file).figure(metric);
            let worst = schedule(&figure);
            let FigureValue::Time(tolerance) = figure.value else {
                assert_eq!(figure.value, FigureValue::Unlimited, "{file}");
                assert_eq!(events(&worst).loss, None, "{file}");
                continue;
            };

            // The figure's own schedule is barely longer than the tolerance, and loses the lease.
            let just_above = tolerance + Duration::from_millis(2);
            assert!(longest_disturbance(&worst) < just_above, "{metric:?} {file}");
            assert!(events(&worst).loss.is_some(), "{metric:?} {file}");

            // A disturbance of exactly the tolerance never does. It cannot have a length of zero.
            if tolerance == Duration::ZERO {
                continue;
            }
            for phase in phases(&file) {
                let file = disturbed(phase, metric, tolerance);
                assert_eq!(events(&parse(&file)).loss, None, "{file}");
            }
        }
    }
}

#[test]
fn the_failover_of_a_scheduled_job_includes_the_wait_for_a_tick() {
    let mut file = lock(&json!({ "preset": "shedlock" }), &json!({}));
    for client in file["clients"].as_array_mut().unwrap() {
        client["steps"][ACQUIRE] = json!({ "try_acquire": {} });
        client["steps"] =
            json!([{ "repeat": { "times": 2, "every": "1h", "steps": client["steps"] } }]);
    }
    let figure = design(&file).figure(AvailabilityMetric::Failover);
    let FigureValue::Time(failover) = figure.value else { panic!("{figure:?}") };
    assert!(failover >= Duration::from_seconds(3600), "{failover}");
}

#[test]
fn a_holder_that_exceeds_its_work_limit_tolerates_nothing() {
    let mut file = lock(&json!({ "system": "kafka-group" }), &json!({}));
    file["clients"][0]["steps"][WORK] = json!({ "work": "6m" });
    let figure = design(&file).figure(AvailabilityMetric::PauseTolerance);
    assert_eq!(figure.value, FigureValue::Never);
    assert!(events(&schedule(&figure)).loss.is_some());
}

/// Returns the phase's file, in which A crashes or hands over cleanly, depending on `metric`.
fn with_holder_stopped(phase: Phase, metric: AvailabilityMetric) -> Value {
    let Phase { mut file, fault_at: at } = phase;
    if metric == AvailabilityMetric::Failover {
        file["faults"] = json!([{ "at": at, "crash": { "process": "A" } }]);
    } else if file["group"].is_object() {
        file["group"]["transfers"] = json!([{ "at": at, "from": "A", "to": "B" }]);
    } else if file["service"]["system"] == "job-queue" {
        // A release would finish the job, but a worker that shuts down leaves it in the queue.
        file["faults"] = json!([{ "at": at, "shutdown": { "process": "A" } }]);
    } else {
        // A's next step is its release.
        file["clients"][0]["steps"][WORK] = json!({ "wait_until": at });
    }
    file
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
            for phase in phases(&file) {
                let mut file = with_holder_stopped(phase, metric);
                // This client gives up by default, but the figure is about one that does not.
                if file["service"]["system"] == "dynamodb" {
                    assert!(!figure.explanation.caveats.is_empty(), "{file}");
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
    assert_eq!(tenths(&file, AvailabilityMetric::Failover), 238);
}

#[test]
fn the_openshift_tolerance_depends_on_the_deadline_and_the_request_timeout() {
    struct Case {
        counted_from: &'static str,
        timeout: &'static str,
        expected_ms: u64,
    }

    let cases = [
        Case { counted_from: "reply", timeout: "1s", expected_ms: 78_000 },
        Case { counted_from: "renewal", timeout: "1s", expected_ms: 104_000 },
        Case { counted_from: "renewal", timeout: "53500ms", expected_ms: 53_500 },
    ];

    for Case { counted_from, timeout, expected_ms } in cases {
        let lease = json!({
            "ttl": "137s", "renew_deadline": "107s", "renew_every": "26s", "retry_every": "26s",
            "counted_from": counted_from, "request_timeout": timeout, "transport": "datagram"
        });
        let found = millis(
            &lock(&json!({ "system": "kubernetes" }), &lease),
            AvailabilityMetric::OutageTolerance,
        );
        assert!(found.abs_diff(expected_ms) < 5, "{found} with {lease}");
    }
}

#[test]
fn the_client_go_preset_has_the_documented_figures() {
    let tuned = lock(&json!({ "preset": openshift("client-go") }), &json!({}));
    assert_eq!(tenths(&tuned, AvailabilityMetric::OutageTolerance), 803);

    let defaults = lock(&json!({ "preset": "client-go" }), &json!({}));
    assert_eq!(tenths(&defaults, AvailabilityMetric::OutageTolerance), 67);
    assert_eq!(tenths(&defaults, AvailabilityMetric::PauseTolerance), 99);
}

#[test]
fn release_on_cancel_shortens_the_failover_after_a_shutdown() {
    // With a release, the successor waits for one retry interval of 4.4 s instead of the lease.
    for (releases, expected_tenths) in [(false, 238), (true, 44)] {
        let service = json!({ "preset": { "name": "client-go", "ReleaseOnCancel": releases } });
        let clients = json!([{ "name": "A", "steps": [{ "acquire": {} }] }]);
        let file = json!({ "leaseline": 1, "service": service, "clients": clients });
        assert_eq!(tenths(&file, AvailabilityMetric::CleanFailover), expected_tenths);
    }
}

#[test]
fn a_stuck_lock_comes_with_a_schedule_that_shows_it() {
    struct Case {
        service: Value,
        lease: Value,
        is_stuck: FigureValue,
    }

    let leaked_renewals = json!({ "renew_every": "1s", "renews_until": "for-ever" });
    let cases = [
        Case { service: json!({}), lease: json!({}), is_stuck: FigureValue::No },
        Case { service: json!({ "ttl": "24h" }), lease: json!({}), is_stuck: FigureValue::No },
        Case { service: json!({ "ttl": "never" }), lease: json!({}), is_stuck: FigureValue::Yes },
        Case {
            service: json!({ "system": "advisory-lock" }),
            lease: json!({}),
            is_stuck: FigureValue::Yes,
        },
        Case {
            service: json!({ "system": "database" }),
            lease: json!({}),
            is_stuck: FigureValue::No,
        },
        Case {
            service: json!({ "system": "database", "autocommit": "no" }),
            lease: json!({}),
            is_stuck: FigureValue::Yes,
        },
        Case { service: json!({}), lease: leaked_renewals, is_stuck: FigureValue::Yes },
    ];

    for Case { service, lease, is_stuck } in cases {
        let figure = design(&lock(&service, &lease)).figure(AvailabilityMetric::StuckLock);
        assert!(figure.value == is_stuck, "{figure:?}");
        assert_eq!(events(&schedule(&figure)).takeover.is_none(), is_stuck == FigureValue::Yes);
    }
}

#[test]
fn a_design_without_a_number_says_why() {
    let pause_tolerance =
        |file: &Value| design(file).figure(AvailabilityMetric::PauseTolerance).value;
    for (lease, expected) in [
        (json!({ "ttl": "400ms" }), FigureValue::Never),
        (json!({ "ttl": "5s", "renew_every": "5s" }), FigureValue::Never),
        (
            json!({ "loss_detection": "deadline", "counted_from": "first-request" }),
            FigureValue::Never,
        ),
        (json!({ "ttl": "never" }), FigureValue::Unlimited),
        (json!({ "ttl": "700h" }), FigureValue::Unknown),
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
        file["clients"][1]["steps"][ACQUIRE] = json!({ "try_acquire": {} });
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

    // A's TTL of 20 s, plus B's retry interval of 3 s.
    assert_eq!(millis(&file, AvailabilityMetric::Failover), 23_000);
    // Just under B's TTL of 10 s, less 500 ms of work.
    assert!((9_490..9_500).contains(&millis(&file, AvailabilityMetric::PauseTolerance)));
}

#[test]
fn the_schedule_is_not_part_of_the_design() {
    let file = lock(&json!({}), &json!({}));
    for Phase { file: mut other, fault_at: at } in phases(&file) {
        other["faults"] = json!([{ "at": at, "crash": { "process": "A" } }]);
        other["clients"][1]["pauses"] = json!([{ "at": at, "for": "1s" }]);
        assert_eq!(design(&other), design(&file));
    }
}

/// Returns a Kubernetes preset with the leader election settings that OpenShift uses.
pub(crate) fn openshift(preset: &str) -> Value {
    json!({ "name": preset, "LeaseDuration": 137, "RenewDeadline": 107, "RetryPeriod": 26 })
}

/// Returns a design in which a client of a library works once.
pub(crate) fn library(preset: &Value, work: &str) -> Value {
    let name = preset.get("name").unwrap_or(preset).as_str().expect("a name");
    let description = Preset::named(name).expect("a preset");
    let acquire = if description.tries_once { "try_acquire" } else { "acquire" };
    let mut steps = vec![json!({ acquire: {} }), json!({ "work": work })];
    steps.extend((!description.keeps_lock).then(|| json!({ "release": {} })));
    json!({
        "leaseline": 1,
        "service": { "preset": preset },
        "clients": [{ "name": "A", "steps": steps }],
    })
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
            assert_ne!(figure.value, FigureValue::Unknown, "{:?} {preset}", figure.metric);
        }
    }
}

#[test]
fn callers_that_never_watch_a_whole_lease_leave_the_lock_stuck() {
    struct Case {
        file: Value,
        is_stuck: bool,
    }

    let report = files::read("crates/verify/tests/it/reports/single-attempts-never-take-over.json");
    let report: Value = serde_json::from_str(&report).expect("JSON");

    // The report's fix replaces B's steps, so that B remembers what it saw between attempts.
    let mut remembers = report.clone();
    let patch = report["variants"]["fixed"]["patch"].as_array().expect("a list");
    let replacement = patch.iter().find(|step| step["op"] == "replace").expect("new steps");
    remembers["clients"][1]["steps"] = replacement["value"].clone();
    remembers["variants"] = json!({});

    let impatient = lock(&json!({ "system": "kubernetes" }), &json!({ "acquire_timeout": "10s" }));
    let mut with_patient_client = impatient.clone();
    with_patient_client["clients"][1]["lease"] = json!({ "retry_every": "3s" });

    let skips = json!({ "name": "dynamodb-lock-client", "shouldSkipBlockingWait": true });

    let cases = [
        Case { file: report, is_stuck: true },
        Case { file: remembers, is_stuck: false },
        Case { file: library(&skips, "4s"), is_stuck: true },
        Case { file: impatient, is_stuck: true },
        Case { file: with_patient_client, is_stuck: false },
        Case {
            file: lock(&json!({ "system": "redis" }), &json!({ "acquire_attempts": 1 })),
            is_stuck: false,
        },
    ];

    for Case { file, is_stuck } in cases {
        let figure = design(&file).figure(AvailabilityMetric::StuckLock);
        assert_eq!(figure.value == FigureValue::Yes, is_stuck, "{file}");
        assert_eq!(events(&schedule(&figure)).takeover.is_none(), is_stuck, "{file}");
        assert_eq!(
            design(&file).figure(AvailabilityMetric::Failover).value == FigureValue::Never,
            is_stuck
        );
    }
}

#[test]
fn every_figures_schedule_reproduces_that_figure() {
    for service in crate::laws::services() {
        let file = lock(&service, &json!({}));
        let design = design(&file);
        for metric in [AvailabilityMetric::Failover, AvailabilityMetric::CleanFailover] {
            let figure = design.figure(metric);
            let mut schedule = schedule(&figure);
            let Events { stop, takeover, .. } = events(&schedule);
            let took = |stop: Option<Instant>, at: Option<Instant>| {
                Some(at?.since(stop?).micros().div_ceil(1000))
            };
            let expected = figure.value.duration().map(|time| time.micros() / 1000);
            assert_eq!(took(stop, takeover), expected, "{service}: {metric:?}");

            // The schedule stands for a shutdown with a release or a crash. A real shutdown of the
            // same program at the same time must take as long.
            if metric == AvailabilityMetric::CleanFailover {
                let at = stop.expect("the holder stops").to_string();
                let mut file = print(&schedule);
                let steps = json!([{ "acquire": {} }, { "work": "1h" }, { "release": {} }]);
                file["clients"][0]["steps"] = steps;
                let holder = file["clients"][0]["name"].clone();
                file["faults"] = json!([{ "at": at, "shutdown": { "process": holder } }]);
                file["until"] = compile(&schedule).unwrap().plan.until().to_string().into();
                schedule = parse(&file);
                assert_eq!(took(stop, events(&schedule).takeover), expected, "{service}: shutdown");
            }
        }
        for metric in [AvailabilityMetric::OutageTolerance, AvailabilityMetric::PauseTolerance] {
            let figure = design.figure(metric);
            let schedule = schedule(&figure);
            let is_lost = events(&schedule).loss.is_some();
            assert_eq!(is_lost, figure.value != FigureValue::Unlimited, "{service}: {metric:?}");
            if let FigureValue::Time(time) = figure.value {
                let excess = longest_disturbance(&schedule).saturating_sub(time);
                assert!(excess < Duration::from_millis(2), "{service}: {metric:?} is {excess} off");
            }
        }
        let stuck = design.figure(AvailabilityMetric::StuckLock);
        let is_stuck = events(&schedule(&stuck)).takeover.is_none();
        assert_eq!(is_stuck, stuck.value == FigureValue::Yes, "{service}");
    }
}
