//! Tests the report on a design: its answers, its fixes, and how it is rendered.
//!
//! A report has two *cards*, which answer whether the data is safe and whether the work goes on. A
//! *fix* is a design change that the report proposes, with a sentence that claims its effect.

use std::collections::BTreeSet;
use std::sync::LazyLock;

use leaseline_analysis::Analyze as _;
use leaseline_analysis::explore::{Budget, Options};
use leaseline_design::assessment::{self, DesignReport, Detail, Fix, Question, Stage};
use leaseline_design::availability::{self, AvailabilityMetric, Design, FigureValue, Tuning};
use leaseline_design::questionnaire::{Questionnaire, TargetCheck, Work};
use leaseline_engine::model::resource::Check;
use leaseline_engine::model::service::System;
use leaseline_engine::scenario::{
    AvailabilityLimits, Fault, Library, Preset, Scenario, parse_duration,
};
use leaseline_engine::sim::protocol::Outcome;
use leaseline_engine::sim::time::Duration;
use leaseline_engine::trace::describe::plain;
use leaseline_engine::{Document, Rating, Report, Verdict};
use leaseline_verify::fixtures::{answers, gallery_document, gallery_variant, load, safety_after};
use leaseline_verify::{files, reports};
use regex::Regex;

/// Enough for the guided part of the search, which finds the usual counterexamples.
const BUDGET: Budget = Budget { singles: 10_000, pairs: 0, shards: 1 };
/// The command line adds one line to the report, and must fit in 30 rows of 80 columns.
const MAX_LINES: usize = 35;

pub(crate) fn assess(scenario: &Scenario) -> DesignReport {
    let options = Options::default().with_moves(1).with_budget(BUDGET);
    assessment::assess(scenario, options, Detail::Brief).expect("the scenario is valid")
}

pub(crate) fn duration(text: &str) -> Duration {
    parse_duration(text).expect("a duration")
}

pub(crate) fn text(report: &DesignReport) -> String {
    report.answers_text() + &report.details_text(Detail::Brief)
}

pub(crate) fn fixes(report: &DesignReport) -> Vec<&Fix> {
    report.advice.as_ref().expect("a finished report").offered().collect()
}

/// Returns the first entry of "What else helps".
pub(crate) fn first_help(report: &DesignReport) -> &Fix {
    &report.advice.as_ref().expect("a finished report").helps[0]
}

/// A public bug report, as its author would enter it.
struct Reporter {
    /// A preset and its settings.
    lock: &'static str,
    work: Work,
    /// The duration of the work.
    takes: &'static str,
    need: Option<Need>,
    /// Words that one of the two cards must contain.
    problem: &'static str,
    /// Words that the proposed settings or one of the fixes must contain.
    fix: &'static str,
}

/// A reporter's limit on one availability figure.
struct Need {
    metric: AvailabilityMetric,
    limit: &'static str,
}

/// The defaults for a reporter who has no data to protect.
const FAILOVER_ONLY: Reporter =
    Reporter { lock: "", work: Work::Failover, takes: "4s", need: None, problem: "", fix: "" };

const REPORTERS: [Reporter; 8] = [
    Reporter {
        lock: "controller-runtime",
        need: Some(Need { metric: AvailabilityMetric::OutageTolerance, limit: "20s" }),
        problem: "Survives an outage of only 6.7 s",
        fix: "RenewDeadline",
        ..FAILOVER_ONLY
    },
    Reporter {
        lock: "controller-runtime LeaseDuration=137s RenewDeadline=107s RetryPeriod=26s",
        need: Some(Need { metric: AvailabilityMetric::CleanFailover, limit: "60s" }),
        problem: "Failover after a shutdown takes",
        fix: "LeaderElectionReleaseOnCancel=true",
        ..FAILOVER_ONLY
    },
    Reporter {
        lock: "patroni ttl=120 loop_wait=20 retry_timeout=10",
        need: Some(Need { metric: AvailabilityMetric::OutageTolerance, limit: "40s" }),
        problem: "retry_timeout",
        fix: "Set `retry_timeout=",
        ..FAILOVER_ONLY
    },
    Reporter {
        lock: "consul-session",
        need: Some(Need { metric: AvailabilityMetric::Failover, limit: "35s" }),
        problem: "LockDelay",
        fix: "Set `",
        ..FAILOVER_ONLY
    },
    Reporter {
        lock: "dynamodb-lock-client leaseDuration=1s heartbeatPeriod=200ms \
               shouldSkipBlockingWait=true",
        problem: "The lock can get stuck",
        fix: "blocking `acquireLock`",
        ..FAILOVER_ONLY
    },
    Reporter {
        lock: "redis-py timeout=5",
        work: Work::Update,
        takes: "8s",
        need: None,
        problem: "The job took longer than timeout (5 s).",
        fix: "Raise `timeout`",
    },
    Reporter {
        lock: "shedlock lockAtMostFor=PT2H",
        work: Work::Effect,
        takes: "2h10m",
        need: None,
        problem: "The job took longer than lockAtMostFor (2 h).",
        fix: "KeepAliveLockProvider",
    },
    Reporter {
        lock: "kafka-consumer",
        work: Work::Effect,
        takes: "7m",
        need: None,
        problem: "The job takes longer than max.poll.interval.ms (5 min).",
        fix: "Raise `max.poll.interval.ms`",
    },
];

#[test]
fn each_reporter_sees_their_problem_and_its_fix() {
    let mut texts = String::new();
    for reporter in REPORTERS {
        // `leaseline new` adds a pause or a crash, which must not affect the report.
        let mut scenario =
            answers(reporter.lock, reporter.work, reporter.takes).scenario().unwrap();
        if let Some(Need { metric, limit }) = reporter.need {
            metric.set_need(&mut scenario.needs, Some(duration(limit)));
        }

        let report = assess(&scenario);
        let cards = report.answers_text().replace("\n  ", " ");
        assert!(cards.contains(reporter.problem), "{}:\n{cards}", reporter.lock);

        let titles = match &report.tuning {
            Some(Tuning::Found(proposal)) => vec![&proposal.title],
            _ => fixes(&report).iter().map(|fix| &fix.title).collect(),
        };
        assert!(titles.iter().any(|title| title.contains(reporter.fix)), "{titles:?}");
        texts += &format!("# {}\n{}\n", reporter.lock, text(&report));
    }
    insta::assert_snapshot!(texts);
}

#[test]
fn each_report_written_by_hand_gets_its_real_fix() {
    for (name, fix) in [
        ("operator-exits-in-api-outage", "RenewDeadline"),
        ("successor-waits-after-clean-exit", "LeaderElectionReleaseOnCancel"),
        ("primary-demotes-before-ttl", "Set `retry_timeout="),
        ("slow-failover-after-kill", "LockDelay"),
        ("single-attempts-never-take-over", "blocking acquire"),
        ("task-outlasts-timeout", "Raise `timeout`"),
        ("job-outlasts-lock", "KeepAliveLockProvider"),
        ("message-outlasts-poll-interval", "max.poll.interval.ms"),
    ] {
        let document = load(&format!("crates/verify/tests/it/reports/{name}.json"));
        let report = assess(&document.scenario);
        assert!(first_help(&report).title.contains(fix), "{name}:\n{}", text(&report));
    }
}

#[test]
fn the_report_ignores_pauses_but_not_a_fault_that_breaks_an_assumption() {
    let unfenced = gallery_variant("paused-holder", "fencing off");
    let mut calm = unfenced.clone();
    calm.clients[0].pauses.clear();
    assert_eq!(assess(&unfenced).conclusion.rating, Rating::Unprotected);
    assert_eq!(assess(&unfenced).conclusion.sentence, assess(&calm).conclusion.sentence);

    // Here the lock service forgets its token counter, which the design assumes away.
    let reset = gallery_document("forgotten-counter").scenario;
    assert_eq!(reset.run().unwrap().report.verdict, Verdict::Harmful);
    assert_eq!(assess(&reset).conclusion.rating, Rating::Unprotected);
}

#[test]
fn a_lock_that_can_stick_belongs_to_the_second_answer() {
    // One crash is enough to block the first three. The last needs a rarer fault.
    for (lock, rating) in [
        ("redis-py", "Blocked"),
        ("azure-storage-blob", "Blocked"),
        ("terraform-s3", "Blocked"),
        ("psycopg", "Protected"),
    ] {
        let answers =
            Questionnaire { guard: TargetCheck::Version, ..answers(lock, Work::Update, "4s") };
        let [safety, availability] = assess(&answers.design().unwrap()).cards();
        assert_eq!(safety.title, rating, "{lock}");
        assert_eq!(availability.title, "The lock can get stuck", "{lock}");
    }
}

#[test]
fn conflicting_needs_fit_the_terminal_and_appear_in_the_markdown() {
    let mut scenario = answers("etcd-concurrency", Work::Update, "4s").design().unwrap();
    scenario.needs = AvailabilityLimits {
        failover: Some(duration("10s")),
        outage_tolerance: Some(duration("60s")),
        ..AvailabilityLimits::default()
    };
    let report = assess(&scenario);
    assert!(matches!(&report.tuning, Some(Tuning::Conflict { closest, .. }) if closest.len() == 2));
    assert!(text(&report).lines().count() <= MAX_LINES, "{}", text(&report));
    insta::assert_snapshot!(report.to_markdown(Some("https://example.org/?page=check#1.x")));
}

#[test]
fn a_fix_that_misses_a_need_says_so() {
    let mut scenario = answers("redis-py", Work::Failover, "1m").design().unwrap();
    scenario.needs.failover = Some(duration("1ms"));
    let summary = plain(&fixes(&assess(&scenario))[0].summary());
    assert!(summary.ends_with("That misses your need to fail over within 1 ms."), "{summary}");
}

#[test]
fn a_setting_gets_one_value_although_it_serves_a_need_and_a_fix() {
    for need in ["60s", "10s"] {
        let mut scenario = answers("redis-py", Work::Failover, "1s").design().unwrap();
        scenario.needs.failover = Some(duration(need));
        let report = assess(&scenario);
        let Some(Tuning::Found(proposal)) = &report.tuning else { panic!("{}", text(&report)) };
        assert!(fixes(&report).iter().all(|fix| fix.scenario == proposal.scenario), "{need}");
    }
}

fn report_file(name: &str) -> Document {
    load(&format!("crates/verify/tests/it/reports/{name}.json"))
}

#[test]
fn needs_are_met_exactly_if_the_check_passes() {
    let mut designs = vec![load("crates/verify/tests/it/rules/stuck-need.json").scenario];
    for lock in ["psycopg", "redis-py timeout=2", "etcd-concurrency", "client-go"] {
        let mut design = answers(lock, Work::Overwrite, "4s").design().unwrap();
        design.needs.failover = Some(duration("30s"));
        designs.push(design.clone());
        design.needs.stuck_lock = Some(false);
        designs.push(design);
    }
    for design in designs {
        let report = assess(&design);
        let passes = availability::measure(&design).unwrap().shortfalls(&design.needs).is_empty();
        assert_eq!(report.tuning == Some(Tuning::Met), passes, "{}", text(&report));

        let has_problem = report
            .cards()
            .iter()
            .any(|card| card.question == Question::Availability && card.is_bad);
        let is_reassuring = text(&report).contains("Your settings meet your needs.");
        assert_eq!(is_reassuring, passes && !has_problem, "{}", text(&report));
    }
}

#[test]
fn a_change_that_ends_the_users_incident_is_offered_although_it_does_not_protect() {
    let scenario = report_file("blocked-event-loop").scenario;
    let report = assess(&scenario);
    assert_eq!(report.incident.as_ref().map(|it| &it.scenario), Some(&scenario));
    let longer =
        fixes(&report).into_iter().find(|fix| fix.id == "longer-ttl").expect("a longer lock");
    assert!(longer.scenario.run().unwrap().report.is_clean());
    insta::assert_snapshot!(report.to_markdown(None));
}

#[test]
fn the_schedule_that_comes_with_the_three_questions_is_not_the_users_incident() {
    let scenario = answers("redis-py timeout=5", Work::Update, "4s").scenario().unwrap();
    assert_eq!(scenario.run().unwrap().report.verdict, Verdict::Harmful);
    assert_eq!(assess(&scenario).incident, None);
}

#[test]
fn a_short_job_that_runs_twice_gets_lock_at_least_for() {
    let report = assess(&report_file("short-job-runs-twice").scenario);
    assert!(first_help(&report).title.contains("lockAtLeastFor"), "{}", text(&report));
}

#[test]
fn a_waiter_that_gives_up_during_the_job_is_reported_with_its_setting() {
    for (lock, takes, setting) in [
        ("redsync", "6s", "WithTries"),
        ("dynamodb-lock-client", "1m", "additionalTimeToWaitForLock"),
    ] {
        let report = assess(&answers(lock, Work::Update, takes).design().unwrap());
        assert_eq!(report.cards()[1].title, "A waiter gives up too soon");
        assert!(fixes(&report).iter().any(|fix| fix.title.contains(setting)), "{}", text(&report));
    }
    assert_eq!(assess(&answers("redsync", Work::Update, "2s").design().unwrap()).impatience, None);
}

pub(crate) fn design_report(answers: &Questionnaire) -> DesignReport {
    assess(&answers.design().expect("valid answers"))
}

#[test]
fn a_successor_whose_session_expires_while_it_waits_does_not_prevent_failover() {
    let failover = |lock| {
        let design = answers(lock, Work::Failover, "4s").design().expect("valid answers");
        Design::of(&design).expect("a valid design").figure(AvailabilityMetric::Failover)
    };
    assert!(failover("etcd ttl=30s renew_every=never").value.duration().is_some());
    // This successor hears of its assignment only in the response to a heartbeat.
    assert!(failover("kafka-group renew_every=never").sentence.contains("does not learn"));
}

#[test]
fn an_outage_that_costs_only_the_response_to_a_renewal_is_not_blamed_on_the_ttl() {
    let answers = answers("object-store ttl=55s renew_every=5s", Work::Failover, "4s");
    let report = design_report(&answers);
    let outage = report.figure(AvailabilityMetric::OutageTolerance).unwrap();
    assert!(outage.sentence.contains("the next one is denied."), "{}", outage.sentence);
}

#[test]
fn a_failover_that_needs_a_closed_connection_comes_with_the_case_of_a_dead_machine() {
    let report = design_report(&answers(
        "psycopg autocommit=true idle_session_timeout=60s",
        Work::Failover,
        "4s",
    ));
    assert!(report.answers_text().contains("machine dies"), "{}", report.answers_text());
}

#[test]
fn code_that_fences_reads_is_a_fix_for_a_design_that_does_not() {
    let plain = answers("etcd-concurrency WithTTL=10s", Work::Update, "4s");
    let report = design_report(&Questionnaire { guard: TargetCheck::Token, ..plain });
    assert!(report.code.iter().all(|block| !block.code.contains("fence")));

    let fix = fixes(&report).into_iter().find(|fix| fix.title.contains("on reads")).unwrap();
    assert!(fix.code.iter().any(|block| block.code.contains("fence")));
    assert!(fix.code.iter().all(|block| !report.code.contains(block)));
}

#[test]
fn no_code_makes_only_half_of_a_lock_check_with_a_key() {
    for mut answers in
        every_preset_and_check(Work::Update).filter(|it| it.guard == TargetCheck::LockKey).take(4)
    {
        let unchecked = Questionnaire { guard: TargetCheck::None, ..answers.clone() };
        answers.habits.target_checks = vec![Check::IdempotencyKey, Check::LockKey];
        assert_eq!(design_report(&answers).code, design_report(&unchecked).code);
    }
}

#[test]
fn a_job_that_its_renewal_thread_cannot_stop_is_harmed_by_a_pause_shorter_than_the_ttl() {
    for library in
        ["redis-py timeout=20 reacquire=8s", "azure-storage-blob lease_duration=20 renew=8s"]
    {
        let report = design_report(&answers(library, Work::Update, "16s"));
        let pause = report.conclusion.harmful_pause.unwrap();
        assert!(pause.micros() < 13_000_000, "{library}: {pause}");
    }
}

#[test]
fn code_for_a_stricter_check_of_the_lock_is_a_fix_and_not_the_design() {
    let plain = answers("dynamodb-lock-client", Work::Update, "4s");
    let report = design_report(&Questionnaire { guard: TargetCheck::LockKey, ..plain });
    assert!(report.code.iter().all(|block| !block.code.contains("UUID")));
    let fix = fixes(&report).into_iter().find(|fix| fix.id == "lock-store").unwrap();
    assert!(fix.code.iter().any(|block| block.code.contains("UUID")));
}

#[test]
fn a_change_that_keeps_the_lease_is_offered_although_the_design_has_a_second_flaw() {
    let library = "kafka-consumer max.poll.interval.ms=30s group.protocol=consumer";
    let plain = answers(library, Work::Update, "2m");
    let report = design_report(&Questionnaire { guard: TargetCheck::Token, ..plain });
    assert!(fixes(&report).iter().any(|fix| fix.id == "longer-work-limit"), "{}", text(&report));
}

#[test]
fn an_idempotency_key_replaces_a_token_that_locks_clients_out() {
    let plain = answers("kafka-group", Work::Effect, "4s");
    let report = design_report(&Questionnaire { guard: TargetCheck::Token, ..plain });
    assert!(fixes(&report).iter().any(|fix| fix.id == "idempotency-key"), "{}", text(&report));
}

#[test]
fn a_lock_that_ignores_its_ttl_is_not_said_to_expire() {
    let report = design_report(&answers("kafka ttl=10s", Work::Failover, "4s"));
    assert!(report.facts.iter().any(|fact| fact.topic == "Expires" && fact.text == "never"));
}

#[test]
fn a_stated_reaction_to_a_lost_lease_takes_effect_and_comes_back_from_the_design() {
    let answers = answers("dynamodb on_loss=restart", Work::Overwrite, "4s");
    let design = answers.design().unwrap();
    assert_eq!(design.run().unwrap().warnings, []);
    assert_eq!(Questionnaire::describing(&design), Some(answers));
}

#[test]
fn a_renew_deadline_that_passes_after_the_lease_is_not_the_limit() {
    let lock = "kubernetes ttl=60s renew_every=30s renew_deadline=40s";
    let report = design_report(&answers(lock, Work::Failover, "4s"));
    let outage = report.figure(AvailabilityMetric::OutageTolerance).unwrap();
    assert!(outage.sentence.contains("must fit into"), "{}", outage.sentence);
}

#[test]
fn a_need_that_can_be_met_alone_is_not_called_out_of_reach() {
    let answers = answers("raft-term ttl=30s renew_every=10s", Work::Overwrite, "2m");
    let mut design = answers.design().unwrap();
    design.needs.clean_failover = Some(duration("20s"));
    design.needs.outage_tolerance = Some(duration("20s"));
    let report = assess(&design);
    assert!(!text(&report).contains("within 20 s of a shutdown."), "{}", text(&report));
}

#[test]
fn a_lock_that_sticks_because_waiters_give_up_is_fixed_by_waiting_longer() {
    for takes in ["1s", "20s"] {
        let answers = answers("dynamodb ttl=30s acquire_timeout=5s", Work::Failover, takes);
        let report = design_report(&answers);
        assert!(fixes(&report)[0].effect.contains("cannot get stuck"), "{}", text(&report));
        assert_eq!(report.advice.unwrap().limits, []);
    }
}

#[test]
fn a_counterexample_is_about_the_lock_or_says_that_it_is_not() {
    for preset in Preset::all() {
        for work in [Work::Overwrite, Work::Effect] {
            let design = answers(&preset.name, work, "4s").design().unwrap();
            let safety = safety_after(&design, Options::default().with_moves(1), Stage::Safety);
            let faults = &safety.counterexample.as_ref().expect("no check, so harm").faults;
            let is_repeat = matches!(faults[..], [Fault::Duplicate { .. }]);
            let says_so = safety.sentence.contains("nothing to do with the lock");
            assert_eq!(is_repeat, says_so, "{preset:?}: {}", safety.sentence);
            let expires = Design::of(&design).unwrap().ttl().is_some();
            assert!(!(is_repeat && expires && work == Work::Overwrite), "{preset:?}");
        }
    }
}

#[test]
fn no_much_shorter_pause_does_harm_and_no_fix_breaks_the_job() {
    let reported = [
        answers("node-redlock duration=60000", Work::Update, "2m"),
        answers("bullmq", Work::Update, "4s"),
        answers("psycopg idle_session_timeout=2s", Work::Update, "3s"),
        answers("zookeeper ttl=18s renew_every=16.2s", Work::Update, "45s"),
        Questionnaire {
            guard: TargetCheck::LockKey,
            ..answers("kafka-group ttl=53s renew_every=15.9s", Work::Update, "12s")
        },
    ];
    let reported = reported.map(|answers| answers.design().unwrap());
    for design in reported.into_iter().chain((0..6).map(reports::random_design)) {
        reports::check_report(&design).unwrap_or_else(|claim| panic!("{claim}"));
    }
    let report = assess(&report_file("shorter-pause").scenario);
    assert!(report.conclusion.harmful_pause.unwrap() <= duration("1.3s"));
}

#[test]
fn the_pause_tolerance_is_below_a_pause_that_cost_a_real_client_its_lock() {
    let tolerance = |lock| {
        let report = design_report(&answers(lock, Work::Failover, "10m"));
        report.figure(AvailabilityMetric::PauseTolerance).unwrap().value.duration().unwrap()
    };
    assert!(
        (duration("1.4s")..duration("1.85s")).contains(&tolerance("etcd-concurrency WithTTL=3"))
    );
    let redlock = tolerance("node-redlock duration=180000 automaticExtensionThreshold=2500");
    assert!((duration("2s")..duration("3.5s")).contains(&redlock));
}

#[test]
fn protection_names_what_it_needs_of_the_connection() {
    for (lock, guard, id) in [
        ("redis", TargetCheck::LockKey, "no-resend"),
        ("redis-py", TargetCheck::LockKey, "no-resend"),
        ("advisory-lock", TargetCheck::TokenOnReads, "committed-token"),
    ] {
        let report = design_report(&Questionnaire { guard, ..answers(lock, Work::Update, "4s") });
        assert!(report.conclusion.assumes.iter().any(|assumed| assumed.id == id), "{lock}");
    }
}

#[test]
fn a_failover_that_no_waiter_stays_for_does_not_meet_a_need() {
    let mut scenario = report_file("retries-end-too-soon").scenario;
    scenario.needs.failover = Some(duration("15s"));
    let report = assess(&scenario);
    assert!(matches!(report.tuning, Some(Tuning::Found(_))), "{}", text(&report));
}

#[test]
fn the_change_that_ends_a_problem_is_offered() {
    let offers = |report: DesignReport, id| fixes(&report).iter().any(|fix| fix.id == id);
    assert!(offers(assess(&report_file("unchecked-release").scenario), "release-own"));
    assert!(offers(design_report(&answers("advisory-lock", Work::Overwrite, "4s")), "leases-end"));
}

#[test]
fn a_change_that_leaves_the_users_job_undone_does_not_help() {
    let report = assess(&load("crates/verify/tests/it/sentences/blocked-event-loop.json").scenario);
    assert!(report.advice.unwrap().insufficient.iter().any(|fix| fix.id == "cancel"));
}

/// Checks what a fix claims, without the code that made the claim.
fn check_fix(design: &Scenario, fix: &Fix) {
    let context = format!("{} {}: {}", design.title, design.summary, fix.title);
    assert_ne!(fix.scenario, *design, "{context}");

    // Running validates the settings against the preset's rules.
    let run = fix.scenario.run().unwrap_or_else(|errors| panic!("{context}: {errors}"));
    assert_eq!(run.warnings, design.run().expect("a valid design").warnings, "{context}");
    if !design.resources.is_empty() {
        let mut writes = run.report.history.writes.iter();
        assert!(writes.any(|write| write.outcome == Outcome::Accepted), "{context}");
    }

    let is_covered = fix.scenario.guarantee().expect("a valid scenario").is_covered();
    let is_safe = matches!(fix.rating, Rating::Protected | Rating::NoData);
    assert!(is_safe == is_covered || fix.rating == Rating::Blocked, "{context}");

    assert!(is_claim_true(fix, &run.report, is_covered), "{context}: {}", fix.effect);
}

/// Returns whether a fix has the effect that it claims, given the report on its run. The first
/// words of the claim tell what to measure.
fn is_claim_true(fix: &Fix, report: &Report, is_covered: bool) -> bool {
    let effect = plain(&fix.effect);
    let claims = |words: &str| effect.starts_with(words);
    let figure = |metric| Design::of(&fix.scenario).expect("a valid scenario").figure(metric);
    let quotes_figure = |metric| effect.contains(&plain(&figure(metric).text()));

    if claims("Protects the data") {
        is_covered && report.verdict != Verdict::Harmful
    } else if claims("The lock cannot get stuck") {
        figure(AvailabilityMetric::StuckLock).value == FigureValue::No
    } else if claims("The lease then lasts") {
        report.is_clean() && report.metrics.late_writes_accepted == 0
    } else if claims("A run without faults") {
        report.verdict != Verdict::Harmful
    } else if claims("Every client can then write") {
        report.history.writes.iter().all(|write| write.outcome == Outcome::Accepted)
    } else if claims("A waiter then") {
        assess(&fix.scenario).impatience.is_none()
    } else if claims("The holder then survives") {
        quotes_figure(AvailabilityMetric::OutageTolerance)
    } else if claims("Failover after a shutdown") {
        quotes_figure(AvailabilityMetric::CleanFailover)
    } else {
        panic!("{}: nothing checks the claim {effect:?}", fix.title);
    }
}

/// Checks the report on each design, and returns the distinct sentences with `T` for each duration.
fn check_reports(designs: impl Iterator<Item = Questionnaire>) -> String {
    // Matches durations such as "1.5 s", "2h10m" and "5 min 30 s".
    let time =
        Regex::new(r"\d[\d.]*( h| min| ms| s|ms|m|s|h)( ?\d+ ?(min|s|m))*\b").expect("a pattern");
    let mut sentences = BTreeSet::new();
    for answers in designs {
        let design = answers.design().expect("valid answers");
        let report = assess(&design);
        check_report(&answers, &report);

        let advice = report.advice.as_ref().expect("a finished report");
        let mut texts: Vec<_> = advice.limits.iter().map(|limit| limit.text.clone()).collect();
        texts.push(report.conclusion.sentence.clone());
        for fix in advice.offered() {
            check_fix(&design, fix);
            check_code(&design, fix);
            texts.push(format!("{}. {}", fix.title, fix.explanation()));
        }

        for change in advice.changes().chain(&advice.safeguards) {
            let stays = Questionnaire::describing(&change.scenario).is_some();
            assert!(stays, "{answers:?}: the form is lost after {}", change.title);
        }

        for text in texts {
            let masked = time.replace_all(&plain(&text), "T").into_owned();
            sentences
                .extend(masked.split_inclusive(". ").map(|sentence| sentence.trim().to_owned()));
        }
    }
    sentences.into_iter().collect::<Vec<_>>().join("\n")
}

/// Checks that a report is short and complete, and that it offers something for every problem.
fn check_report(answers: &Questionnaire, report: &DesignReport) {
    let advice = report.advice.as_ref().expect("a finished report");
    assert!(advice.lists().all(|list| list.offered.len() <= 2), "{answers:?}");
    assert!(text(report).lines().count() <= MAX_LINES, "{}", text(report));
    for figure in &report.figures {
        assert_ne!(figure.value, FigureValue::Unknown, "{answers:?}");
    }

    // A user who has never seen a scenario file cannot follow its keys.
    static KEYS: LazyLock<Regex> = LazyLock::new(|| {
        let keys = "renew_every|renew_deadline|acquire_timeout|safety_margin|work_limit|on_loss|\
            request_timeout|give_up_after";
        Regex::new(&format!(r"clients\[|service\.\w|check: |{keys}")).expect("a pattern")
    });
    assert!(!KEYS.is_match(&text(report)), "{}", text(report));

    assert!(!KEYS.is_match(report.not_modeled.as_deref().unwrap_or_default()), "{answers:?}");
    assert!(advice.insufficient.iter().all(|fix| !fix.effect.contains("there may be one")));

    let cards = report.cards();
    let leads_with_availability = cards[0].question == Question::Availability;
    assert_eq!(leads_with_availability, answers.work == Work::Failover, "{answers:?}");
    if cards.iter().any(|card| card.is_bad) {
        assert!(advice.lists().next().is_some(), "{answers:?}");
    }
}

/// Checks that a fix comes with code if it changes a library's settings, or adds a check.
fn check_code(design: &Scenario, fix: &Fix) {
    let context = format!("{}: {}", design.title, fix.title);
    if let Some(library) = &fix.scenario.service.preset
        && Some(library) != design.service.preset.as_ref()
    {
        let mut templates = library.preset.templates.iter();
        assert!(
            templates.any(|it| fix.code.iter().any(|block| block.title == it.title)),
            "{context}"
        );
    }
    let adds_version =
        fix.id == "compare-and-set" && fix.scenario.resources[0].check != design.resources[0].check;
    if adds_version || ["token", "idempotency-key"].contains(&fix.id.as_str()) {
        assert!(!fix.code.is_empty(), "{context}");
    }
}

fn every_preset_and_check(work: Work) -> impl Iterator<Item = Questionnaire> {
    Preset::all().iter().flat_map(move |preset| {
        let plain = answers(&preset.name, work, "4s");
        let guards = TargetCheck::choices(&plain.service, work).into_iter();
        guards.map(move |guard| Questionnaire { guard, ..plain.clone() })
    })
}

#[test]
fn every_fix_for_any_other_library_does_what_it_claims() {
    let others = System::ALL.iter().filter(|system| Preset::named(system.keyword).is_none());
    let defaults = others.map(|system| answers(system.keyword, Work::Overwrite, "4s"));
    let configured = [
        answers("redis ttl=30s renew_every=15s on_loss=ignore", Work::Update, "2m"),
        answers("redis ttl=30s acquire_timeout=5s", Work::Overwrite, "2m"),
        answers("job-queue ttl=30s renew_every=15s", Work::Effect, "2m"),
        answers("database ttl=10s renew_every=20s", Work::Effect, "1m"),
    ];
    insta::assert_snapshot!(check_reports(defaults.chain(configured)));
}

#[test]
fn every_fix_for_an_overwrite_does_what_it_claims() {
    insta::assert_snapshot!(check_reports(every_preset_and_check(Work::Overwrite)));
}

#[test]
fn every_fix_for_an_update_does_what_it_claims() {
    insta::assert_snapshot!(check_reports(every_preset_and_check(Work::Update)));
}

#[test]
fn every_fix_for_an_effect_does_what_it_claims() {
    insta::assert_snapshot!(check_reports(every_preset_and_check(Work::Effect)));
}

#[test]
fn every_fix_for_failover_does_what_it_claims() {
    insta::assert_snapshot!(check_reports(every_preset_and_check(Work::Failover)));
}

#[test]
fn a_job_that_outlasts_its_lease_gets_the_change_that_stops_that_first() {
    let designs = [
        answers("redis-py timeout=5", Work::Overwrite, "1m"),
        answers("redisson leaseTime=10", Work::Update, "15s"),
        answers("redsync", Work::Update, "10s"),
        answers("shedlock lockAtMostFor=20s", Work::Update, "30s"),
        answers("azure-storage-blob lease_duration=60", Work::Update, "90s"),
        answers("sqs", Work::Effect, "45s"),
    ];
    for answers in &designs {
        let report = assess(&answers.design().unwrap());
        let first = first_help(&report);
        assert!(first.effect.starts_with("The lease then lasts"), "{}", text(&report));
        assert!(
            Questionnaire::describing(&first.scenario).is_some(),
            "the form stays: {}",
            first.title
        );
    }
    insta::assert_snapshot!(check_reports(designs.into_iter()));
}

#[test]
fn a_preset_declares_only_remedies_that_exist() {
    let catalog = files::read("crates/design/src/remedy/catalog.rs");
    for preset in Preset::all() {
        for remedy in &preset.remedies {
            // The catalog is private, so look for an entry such as `("renew", Role::` in its
            // source.
            assert!(
                catalog.contains(&format!("({:?}, Role::", remedy.id)),
                "{preset:?}: {}",
                remedy.id
            );
            for (name, value) in &remedy.sets {
                assert_eq!(Library::new(preset).set(name, value), Ok(()), "{preset:?}");
            }
        }
    }
}
