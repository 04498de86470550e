//! Tests the report on a design: its answers, its fixes, and how it is rendered.
//!
//! A report has two *cards*, which answer whether the data is safe and whether the work goes on. A
//! *fix* is a design change that the report proposes, with a sentence that claims its effect.

use std::collections::BTreeSet;

use leaseline::analysis::assessment::{DesignReport, Detail, Fix, MAX_FIXES, Question};
use leaseline::analysis::availability::{AvailabilityMetric, Design, FigureValue, Tuning};
use leaseline::analysis::explore::{Budget, Options, Rating};
use leaseline::analysis::questionnaire::{Questionnaire, TargetCheck, Work};
use leaseline::report::AvailabilityLimits;
use leaseline::scenario::{Library, Preset, Scenario, parse_duration};
use leaseline::sim::protocol::Outcome;
use leaseline::sim::time::Duration;
use leaseline::trace::describe::plain;
use leaseline::{Report, Verdict};
use leaseline_verify::files;
use leaseline_verify::fixtures::{gallery_document, gallery_variant, load};
use regex::Regex;

use crate::cards::recordings_of;

/// Enough for the guided part of the search, which finds the usual counterexamples.
const BUDGET: Budget = Budget { singles: 10_000, pairs: 0, shards: 1 };
/// The command line adds one line to the report, and must fit in 25.
const MAX_LINES: usize = 24;

fn assess(scenario: &Scenario) -> DesignReport {
    let options = Options::default().with_moves(1).with_budget(BUDGET);
    scenario.assess(options, Detail::Brief).expect("the scenario is valid")
}

fn duration(text: &str) -> Duration {
    parse_duration(text).expect("a duration")
}

/// Answers the three questions of *Check my design*. `lock` is a preset and its settings, as for
/// `leaseline new`. For example: `redis-py timeout=5`.
fn answers(lock: &str, work: Work, takes: &str) -> Questionnaire {
    let mut words = lock.split(' ');
    let mut library = Library::new(words.next().and_then(Preset::named).expect("a preset"));
    for (name, value) in words.filter_map(|word| word.split_once('=')) {
        library.set(name, value).expect("a valid setting");
    }
    Questionnaire {
        service: library.into(),
        work,
        duration: duration(takes),
        guard: TargetCheck::None,
    }
}

fn text(report: &DesignReport) -> String {
    report.answers_text() + &report.details_text(Detail::Brief)
}

fn fixes(report: &DesignReport) -> &[Fix] {
    &report.advice.as_ref().expect("a finished report").fixes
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
        let cards = report.answers_text();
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
        assert!(fixes(&report)[0].title.contains(fix), "{name}:\n{}", text(&report));
    }
}

#[test]
fn the_report_ignores_pauses_but_not_a_fault_that_breaks_an_assumption() {
    let unfenced = gallery_variant("paused-holder", "fencing off");
    let mut calm = unfenced.clone();
    calm.clients[0].pauses.clear();
    assert_eq!(assess(&unfenced).safety.rating, Rating::Lucky);
    assert_eq!(assess(&unfenced).cards(), assess(&calm).cards());

    // Here the lock service forgets its token counter, which the design assumes away.
    let reset = gallery_document("forgotten-counter").scenario;
    assert_eq!(reset.run().unwrap().report.verdict, Verdict::Violated);
    assert_eq!(assess(&reset).safety.rating, Rating::Lucky);
}

#[test]
fn a_lock_that_can_stick_belongs_to_the_second_answer() {
    for lock in ["redis-py", "azure-storage-blob", "terraform-s3", "psycopg"] {
        let answers =
            Questionnaire { guard: TargetCheck::Version, ..answers(lock, Work::Update, "4s") };
        let [safety, availability] = assess(&answers.design().unwrap()).cards();
        assert_eq!(safety.title, "Protected", "{lock}");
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
    scenario.needs.failover = Some(duration("30s"));
    let summary = fixes(&assess(&scenario))[0].summary();
    assert!(summary.ends_with("That does not meet your needs."), "{summary}");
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
    assert_eq!(fix.rating.is_safe(), is_covered, "{context}");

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
        is_covered && report.verdict != Verdict::Violated
    } else if claims("The lock cannot get stuck") {
        figure(AvailabilityMetric::StuckLock).value == FigureValue::No
    } else if claims("The lease then lasts") {
        report.verdict == Verdict::Safe && report.metrics.late_writes_accepted == 0
    } else if claims("A run without faults") {
        report.verdict != Verdict::Violated
    } else if claims("Every client can then write") {
        report.history.writes.iter().all(|write| write.outcome == Outcome::Accepted)
    } else if claims("The holder then survives") {
        quotes_figure(AvailabilityMetric::OutageTolerance)
    } else if claims("Failover after a shutdown") {
        quotes_figure(AvailabilityMetric::CleanFailover)
    } else {
        panic!("{}: nothing checks the claim {effect:?}", fix.title);
    }
}

/// Returns whether the reference card of a scenario's lock service has a snippet with this title.
fn has_snippet(scenario: &Scenario, title: &str) -> bool {
    let recordings = recordings_of(scenario.service.system);
    recordings
        .iter()
        .flat_map(|recording| &recording.snippets)
        .any(|snippet| snippet.title == title)
}

/// Checks the report on each design, and returns the distinct sentences with `T` for each duration.
fn check_reports(designs: impl Iterator<Item = Questionnaire>) -> String {
    // Matches durations such as "1.5 s", "2h10m" and "5 min 30 s".
    let time =
        Regex::new(r"\d[\d.]*( h| min| ms| s|ms|m|s|h)( ?\d+ ?(min|s|m))*\b").expect("a pattern");
    let mut sentences = BTreeSet::new();
    let mut checked_snippets = BTreeSet::new();
    for answers in designs {
        let design = answers.design().expect("valid answers");
        let report = assess(&design);
        check_report(&answers, &report);

        let advice = report.advice.as_ref().expect("a finished report");
        let mut texts = advice.limits.clone();
        texts.push(report.safety.sentence.clone());
        for fix in &advice.fixes {
            check_fix(&design, fix);
            check_form_stays(&answers, &design, fix);
            for title in &fix.snippets {
                // Loading the recordings is slow, so each snippet is looked up only once.
                let is_new =
                    checked_snippets.insert(format!("{}: {title}", design.service.system.keyword));
                assert!(!is_new || has_snippet(&design, title), "{}: {title}", design.title);
            }
            texts.push(format!("{}. {}", fix.title, fix.explanation()));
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
    assert!(advice.fixes.len() <= MAX_FIXES, "{answers:?}");
    assert!(text(report).lines().count() <= MAX_LINES, "{answers:?}");
    for figure in &report.figures {
        assert_ne!(figure.value, FigureValue::NotKnown, "{answers:?}");
    }

    let cards = report.cards();
    let leads_with_availability = cards[0].question == Question::Availability;
    assert_eq!(leads_with_availability, answers.work == Work::Failover, "{answers:?}");
    if cards.iter().any(|card| card.is_bad) {
        assert!(!advice.fixes.is_empty() || !advice.limits.is_empty(), "{answers:?}");
    }
}

/// Checks that the questionnaire can still describe the design after a fix, so that the page keeps
/// showing the form. A fix that needs a second check or extra client code is exempt.
fn check_form_stays(answers: &Questionnaire, design: &Scenario, fix: &Fix) {
    let checks = fix.scenario.resources.first().and_then(|resource| resource.check.as_ref());
    let has_single_check = checks.is_none_or(|checks| checks.as_slice().len() == 1);
    let keeps_client_code = fix.scenario.clients[0].lease == design.clients[0].lease;
    if answers.guard == TargetCheck::None && has_single_check && keeps_client_code {
        assert!(Questionnaire::describing(&fix.scenario).is_some(), "{answers:?}: {}", fix.title);
    }
}

fn every_preset_and_check(work: Work) -> impl Iterator<Item = Questionnaire> {
    Preset::all().iter().flat_map(move |preset| {
        let guards = TargetCheck::choices(preset.system, work).into_iter();
        guards.map(move |guard| Questionnaire { guard, ..answers(&preset.name, work, "4s") })
    })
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
        let first = &fixes(&report)[0];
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
    let catalog = files::read("crates/core/src/analysis/explore/remedy/catalog.rs");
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
